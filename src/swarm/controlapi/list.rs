//! List requests and their filters (cli.md §5.2, §5.3, §9).

use super::{ReadContext, nodes, polled, present, services};
use crate::swarm::api::{self, ApiError, Filters};
use crate::swarm::object::{Mode, Service, Task, TaskState};
use crate::swarm::orchestrator::DirtyTest;
use crate::swarm::store::State;
use std::sync::Arc;

/// Rejects unsupported filter keys.
pub(super) fn check_keys(filters: &Filters, supported: &[&str]) -> Result<(), ApiError> {
    match filters.0.keys().find(|key| !supported.contains(&key.as_str())) {
        Some(key) => Err(ApiError::new(400, format!("invalid filter '{key}'"))),
        None => Ok(()),
    }
}

/// Whether the filter `key` is absent or any of its values passes `test`.
pub(super) fn matches_any(filters: &Filters, key: &str, test: impl Fn(&str) -> bool) -> bool {
    let values = filters.get(key);
    values.is_empty() || values.iter().any(|value| test(value))
}

/// Like [`matches_any`], but ignores empty values.
fn matches_any_nonempty(filters: &Filters, key: &str, test: impl Fn(&str) -> bool) -> bool {
    let mut values = filters.get(key).iter().filter(|value| !value.is_empty()).peekable();
    values.peek().is_none() || values.any(|value| test(value))
}

/// Whether the labels match all values of the filter `key`, each either `name` or `name=value`.
pub(super) fn matches_labels(filters: &Filters, key: &str, labels: &api::Labels) -> bool {
    filters.get(key).iter().all(|wanted| match wanted.split_once('=') {
        Some((name, value)) => labels.get(name).is_some_and(|found| found == value),
        None => labels.contains_key(wanted),
    })
}

/// Validates the filters of `docker node ls`.
pub fn check_node_filters(filters: &Filters) -> Result<(), ApiError> {
    check_keys(filters, &["id", "label", "node.label", "membership", "name", "role"])?;
    // Enum values are case-insensitive, and empty ones are ignored.
    for role in filters.get("role") {
        if !matches!(role.to_ascii_lowercase().as_str(), "worker" | "manager" | "") {
            return Err(ApiError::new(400, format!("Invalid role filter: '{role}'")));
        }
    }
    for membership in filters.get("membership") {
        if !matches!(membership.to_ascii_lowercase().as_str(), "accepted" | "pending" | "") {
            return Err(ApiError::new(400, format!("Invalid membership filter: '{membership}'")));
        }
    }
    Ok(())
}

/// Lists the nodes that match `filters`.
pub fn nodes(filters: &Filters, view: &ReadContext<'_>) -> Vec<api::Node> {
    let state = view.state;
    let mut nodes: Vec<api::Node> = state
        .nodes
        .values()
        .filter(|node| {
            matches_any(filters, "id", |id| node.id.text().starts_with(id))
                && matches_any(filters, "name", |name| node.display_name().starts_with(name))
                && matches_any_nonempty(filters, "role", |role| role.eq_ignore_ascii_case(node.role.as_str()))
                && matches_any_nonempty(filters, "membership", |membership| membership.eq_ignore_ascii_case("accepted"))
                && matches_labels(filters, "node.label", &node.spec.labels)
                && matches_labels(filters, "label", &node.description.engine_labels)
        })
        .map(|node| present::node(node, view))
        .collect();
    // SwarmKit's store returns nodes in ID order.
    nodes.sort_by(|a, b| a.id.cmp(&b.id));
    nodes
}

/// Validates the filters of `docker service ls`.
pub fn check_service_filters(filters: &Filters) -> Result<(), ApiError> {
    check_keys(filters, &["id", "label", "mode", "name", "runtime"])
}

/// Lists the services that match `filters`, with task counts if `status` is set.
pub fn services(filters: &Filters, status: bool, state: &State) -> Vec<api::Service> {
    state
        .services
        .values()
        .filter(|service| {
            matches_any(filters, "id", |id| service.id.text().starts_with(id))
                // Plugin services are not simulated.
                && matches_any(filters, "runtime", |runtime| runtime == "container")
                && matches_any(filters, "name", |name| service.name().starts_with(name))
                && matches_labels(filters, "label", &service.spec.api.labels)
                && matches_any(filters, "mode", |mode| mode == service.spec.mode.as_str())
        })
        .map(|service| {
            let mut listed = present::service(service, false);
            if status {
                listed.service_status = Some(counts(service, state));
            }
            listed
        })
        .collect()
}

/// The task counts of `docker service ls`. Running tasks count regardless of their desired state and node
/// (control-plane.md §2.6).
pub fn counts(service: &Service, state: &State) -> api::ServiceStatus {
    let iteration = service.job_status.map(|status| status.iteration);
    let indexed = state.task_counts(service.key);
    let tasks = || state.tasks_of_service(service.key).filter(|task| task.job_iteration == iteration);
    let count = |test: &dyn Fn(&Task) -> bool| tasks().filter(|task| test(task)).count() as u64;
    let desired_tasks = match service.spec.mode {
        Mode::Replicated { replicas } => u64::from(replicas),
        Mode::Global => indexed.desired,
        Mode::ReplicatedJob { max_concurrent, .. } => u64::from(max_concurrent),
        Mode::GlobalJob => {
            count(&|task| task.desired == TaskState::Complete && task.status.state != TaskState::Complete)
        }
    };
    api::ServiceStatus {
        running_tasks: if iteration.is_some() {
            count(&|task| task.status.state == TaskState::Running)
        } else {
            indexed.running
        },
        desired_tasks,
        completed_tasks: if iteration.is_some() { count(&|task| task.status.state == TaskState::Complete) } else { 0 },
    }
}

/// Lists the tasks that match `filters`.
///
/// # Errors
///
/// A filter is invalid or names an unknown service or node.
pub fn tasks(filters: &Filters, state: &State) -> Result<Arc<Vec<api::Task>>, ApiError> {
    check_keys(filters, &["name", "id", "label", "service", "node", "desired-state", "_up-to-date", "runtime"])?;
    for desired in filters.get("desired-state") {
        if !desired.is_empty() && TaskState::named(desired).is_none() {
            return Err(ApiError::new(400, format!("Invalid desired-state filter: '{desired}'")));
        }
    }
    let mut wanted_services = Vec::new();
    for name in filters.get("service") {
        wanted_services.push(services::find(state, name)?.key);
    }
    let mut wanted_nodes = Vec::new();
    for name in filters.get("node") {
        wanted_nodes.push(nodes::find(state, name)?.key);
    }
    let up_to_date = filters.get("_up-to-date").iter().any(|value| value == "true");
    // The `label` filter matches the labels of a task's service, not of its container. Tasks do not store a copy
    // of them, so once the service is removed the container's stand in: a stack sets its namespace label on both.
    let has_labels = |task: &Task| {
        let service = state.services.get(task.service);
        matches_labels(
            filters,
            "label",
            service.map_or(&task.spec.api.container_spec.labels, |service| &service.spec.api.labels),
        )
    };
    let matches_filters = |task: &Task| {
        (wanted_services.is_empty() || wanted_services.contains(&task.service))
            && (wanted_nodes.is_empty() || task.node.is_some_and(|node| wanted_nodes.contains(&node)))
            && matches_any(filters, "id", |id| task.id.text().starts_with(id))
            && matches_any(filters, "name", |name| format!("{}.{}", task.name(), task.id).starts_with(name))
            && has_labels(task)
            && matches_any(filters, "runtime", |runtime| runtime == "container")
            && matches_any_nonempty(filters, "desired-state", |desired| {
                desired.eq_ignore_ascii_case(task.desired.as_str())
            })
    };
    // Up to date means not dirty, so tasks of an older spec version still match after scaling.
    if up_to_date
        && let [key] = wanted_services[..]
        && let Some(service) = state.services.get(key)
    {
        let mut dirty = DirtyTest::new(service, state);
        return Ok(polled::tasks(filters, service, state, &mut |task| {
            !dirty.is_task_dirty(task) && matches_filters(task)
        }));
    }
    let is_up_to_date = |task: &Task| {
        state.services.get(task.service).is_some_and(|service| !DirtyTest::new(service, state).is_task_dirty(task))
    };
    let all: Box<dyn Iterator<Item = &Arc<Task>>> = match wanted_services.as_slice() {
        [service] => Box::new(state.tasks_of_service(*service)),
        _ => Box::new(state.tasks.values()),
    };
    let matching = all.filter(|task| matches_filters(task) && (!up_to_date || is_up_to_date(task)));
    Ok(Arc::new(matching.map(|task| present::task(task, state)).collect()))
}

/// Looks up a task by ID or unique ID prefix.
///
/// # Errors
///
/// The engine's "not found" or "ambiguous" error.
pub fn find_task(state: &State, name: &str) -> Result<Arc<Task>, ApiError> {
    let mut matches = state.tasks.values().filter(|task| !name.is_empty() && task.id.text().starts_with(name));
    match (matches.next(), matches.count()) {
        (Some(task), 0) => Ok(task.clone()),
        (Some(_), more) => Err(ApiError::new(400, format!("task {name} is ambiguous ({} matches found)", more + 1))),
        (None, _) => Err(ApiError::new(404, format!("task {name} not found"))),
    }
}
