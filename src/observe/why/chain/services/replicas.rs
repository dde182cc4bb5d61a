//! The headline of a service: its replica count as in `docker service ls`, the tasks that are missing or should have
//! stopped, and the containers that actually run.
//!
//! Source: control-plane.md §2.6 (what is counted), §4.3 (jobs).

use super::rollout::update_wait_note;
use crate::i18n::{Text, ToText, t};
use crate::observe::release::{Progress, Release};
use crate::observe::why::base::explanation::{Explanation, Line, state_name};
use crate::observe::why::base::history::History;
use crate::observe::why::chain::tasks::addresses::describe_address_problem;
use crate::observe::why::chain::tasks::pending::{
    job_awaits_node_note, no_restart_reason, no_retry_note, waiting_note,
};
use crate::observe::words::docker_name_of;
use crate::observe::{Task, View, WorldView};
use crate::swarm::controlapi;
use crate::swarm::object::{self as swarm, Mode, NodeKey, NodeState, Service, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Whether a task should be running but is not.
pub(super) fn is_missing(task: &swarm::Task) -> bool {
    let state = task.status.state;
    let done = state == TaskState::Complete && task.desired == TaskState::Complete;
    state != TaskState::Running && task.desired <= TaskState::Complete && !done
}

/// Describes the state of a service's update.
fn update_status_text(state: &State, service: &Service) -> Option<Text> {
    service.update_status.as_ref()?;
    let rollout = Release::of(state, service).rollout();
    Some(match (rollout.is_rollback, rollout.progress) {
        (false, Progress::Running) => t!(why_status_updating),
        (false, Progress::Paused) => t!(why_status_update_paused),
        (false, Progress::Ended) => t!(why_status_updated),
        (true, Progress::Running) => t!(why_status_rolling_back),
        (true, Progress::Paused) => t!(why_status_rollback_paused),
        (true, Progress::Ended) => t!(why_status_rolled_back),
    })
}

/// The last tasks of the slots or nodes whose task has ended and will not be replaced.
pub(super) fn abandoned_tasks<'s>(state: &'s State, service: &Service) -> Vec<&'s Arc<swarm::Task>> {
    let mut slots: BTreeMap<(u32, Option<NodeKey>), &Arc<swarm::Task>> = BTreeMap::new();
    for task in state.tasks_of_service(service.key) {
        let slot = (task.slot, task.node.filter(|_| service.spec.mode.is_by_node()));
        let newest = slots.entry(slot).or_insert(task);
        // Prefer a task that is still desired to a newer one.
        if (task.desired <= TaskState::Complete, task.key) > (newest.desired <= TaskState::Complete, newest.key) {
            *newest = task;
        }
    }
    slots.into_values().filter(|task| no_restart_reason(task).is_some()).collect()
}

/// For a global job, each node's newest task if it was shut down without completing.
pub(super) fn unfinished_job_tasks<'s>(state: &'s State, service: &Service) -> Vec<&'s Arc<swarm::Task>> {
    if !service.spec.mode.is_job() || !service.spec.mode.is_by_node() {
        return Vec::new();
    }
    let mut newest: BTreeMap<Option<NodeKey>, &Arc<swarm::Task>> = BTreeMap::new();
    let iteration = service.job_status.map(|status| status.iteration);
    for task in state.tasks_of_service(service.key).filter(|task| task.job_iteration == iteration) {
        let latest = newest.entry(task.node).or_insert(task);
        if task.key > latest.key {
            *latest = task;
        }
    }
    let is_abandoned =
        |task: &&Arc<swarm::Task>| task.desired > TaskState::Complete && task.status.state != TaskState::Complete;
    newest.into_values().filter(is_abandoned).collect()
}

/// Describes a replicated job's tasks that still count as running on nodes that are down.
fn job_tasks_on_down_nodes(world: &World, state: &State, service: &Service) -> Vec<Text> {
    if !service.spec.mode.is_job() || service.spec.mode.is_by_node() {
        return Vec::new();
    }
    let lost = state.tasks_of_service(service.key).filter_map(|task| {
        let node = state.nodes.get(task.node?).filter(|node| node.status.state == NodeState::Down)?;
        let runs = task.status.state == TaskState::Running && task.desired <= TaskState::Complete;
        let (task_name, name) = (docker_name_of(task), world.env.name(node.host));
        runs.then(|| t!(why_job_task_on_down_node, task = task_name, node = name, outlook = job_awaits_node_note(name)))
    });
    lost.take(3).collect()
}

/// A service's running containers that no running task accounts for, because they were restarted by hand or their node
/// was removed.
fn uncounted_containers(world: &World, state: &State, service: &Service) -> Vec<Text> {
    let is_counted = |task: &swarm::Task| {
        state
            .tasks
            .get(task.key)
            .is_some_and(|stored| stored.id == task.id && stored.status.state == TaskState::Running)
    };
    let of_host = |host: &crate::swarm::world::Host| {
        let runs = host.engine.containers.values().filter(|container| container.runs());
        let extra = runs.filter(|container| {
            container.task().is_some_and(|task| task.service_id == service.id && !is_counted(task))
        });
        extra.map(|container| t!(why_located, name = container.name, node = host.name)).collect::<Vec<_>>()
    };
    world.hosts().iter().flat_map(|host| of_host(host)).collect()
}

/// Summarises a service: the counts of `docker service ls`, tasks counted despite a shutdown request, tasks that should
/// run but do not, and the actual containers.
pub(in crate::observe::why::chain) fn service_summary(history: &History<'_>, name: &str) -> Explanation {
    let world = history.world;
    let view = WorldView(world);
    let Some((_, manager)) = view.leader() else { return Explanation::default() };
    let Some(service) = manager.state.service_named(name) else {
        return Explanation::default();
    };
    let counts = controlapi::counts(service, &manager.state);
    let (running, completed) = (counts.running_tasks, counts.completed_tasks);
    let status = match (service.job_status, service.spec.mode) {
        (Some(_), Mode::ReplicatedJob { total, .. }) => t!(why_job_status, service = name, running, completed, total),
        (Some(_), _) => t!(why_global_job_status, service = name, running, completed),
        (None, _) => t!(why_service_status, service = name, running, desired = counts.desired_tasks),
    };
    let update = update_status_text(&manager.state, service);
    let mut text = Explanation::from(Text::join(std::iter::once(status).chain(update), "; "));
    if Release::of(&manager.state, service).rollout().progress == Progress::Paused {
        text.detail(t!(why_paused_update_hint));
    }
    text.extend(update_wait_note(world, service).map(Line::Detail));
    let (mut unwanted, mut missing) = (Vec::new(), Vec::new());
    let mut service_tasks: Vec<&Arc<swarm::Task>> = manager.state.tasks_of_service(service.key).collect();
    service_tasks.sort_by_key(|task| (task.slot, task.key));
    for task in service_tasks {
        let node = task.node.and_then(|node| manager.state.nodes.get(node));
        let name = docker_name_of(task);
        let located = match node.map(|node| (world.env.name(node.host), node.status.state)) {
            None => name.to_text(),
            Some((node, NodeState::Ready)) => t!(why_located, name, node),
            Some((node, state)) => t!(why_task_on_lost_node, task = name, node, state = state_name(state.as_str())),
        };
        let state = task.status.state;
        if state == TaskState::Running && task.desired > TaskState::Complete {
            unwanted.push(located);
        } else if is_missing(task) {
            missing.push(t!(why_task_with_state, task = located, state = state_name(state.as_str())));
        }
    }
    let list = |names: &[Text]| match names.len() {
        0..=3 => Text::join(names, "; "),
        all => t!(why_list_more, names = Text::join(&names[..3], "; "), count = all - 3),
    };
    if !unwanted.is_empty() {
        text.detail(t!(why_counted_but_shut_down, tasks = list(&unwanted)));
    }
    if !missing.is_empty() {
        text.detail(t!(why_not_running, tasks = list(&missing)));
        let tasks = view.tasks().unwrap_or_default();
        let service_tasks =
            |task: &&Task| *task.service == *name && matches!(&*task.desired, "running" | "ready" | "complete");
        let mut hint_shown = service.spec.mode.is_by_node();
        for task in tasks.iter().filter(service_tasks).filter(|task| &*task.state != "running").take(3) {
            let task_name = match (task.slot, task.node.is_empty()) {
                (0, true) => format!("{name}."),
                _ => task.name.to_string(),
            };
            if let Some(note) = describe_address_problem(world, task).or_else(|| waiting_note(history, task)) {
                text.detail(t!(why_task_note, task = task_name, note));
            } else if &*task.state == "pending" && !task.error.is_empty() && !std::mem::replace(&mut hint_shown, true) {
                text.detail(t!(why_pending_hint, task = task_name));
            }
        }
    }
    text.extend(job_tasks_on_down_nodes(world, &manager.state, service).into_iter().map(Line::Detail));
    for task in unfinished_job_tasks(&manager.state, service).into_iter().take(3) {
        let (task_name, state) = (docker_name_of(task), task.status.state.as_str());
        let node = task.node.and_then(|node| manager.state.nodes.get(node)).map(|node| world.env.name(node.host));
        let reason = no_retry_note(node.map_or_else(|| t!(why_its_node), ToText::to_text), name);
        text.detail(t!(why_job_task_incomplete, task = task_name, state = state_name(state), reason));
    }
    let mut empty = abandoned_tasks(&manager.state, service);
    // A global job was handled above, and a job's completed tasks are not missing.
    let is_missing_slot = |task: &&Arc<swarm::Task>| {
        !service.spec.mode.is_job() || (!service.spec.mode.is_by_node() && task.status.state != TaskState::Complete)
    };
    empty.retain(is_missing_slot);
    if !empty.is_empty() {
        let is_job = service.spec.mode.is_job();

        for task in empty.iter().take(3) {
            let (task_name, state) = (docker_name_of(task), task.status.state.as_str());
            let reason = no_restart_reason(task).unwrap_or_default();
            text.detail(t!(why_slot_not_restarted, task = task_name, state = state_name(state), is_job, reason));
        }
        if empty.len() > 3 {
            text.detail(t!(why_more_not_restarted, count = empty.len() - 3, is_job));
        }
        if is_job {
            text.detail(t!(why_job_replaces_later));
        }
    }
    let running = world.running_containers().filter_map(|(_, container)| container.task());
    let actual = running.filter(|task| *task.service_name == *name).count() as u64;
    if actual != counts.running_tasks {
        let uncounted = uncounted_containers(world, &manager.state, service);
        let uncounted = (!uncounted.is_empty()).then(|| t!(why_uncounted_containers, containers = list(&uncounted)));
        text.detail(Text::join(std::iter::once(t!(why_actual_containers, count = actual)).chain(uncounted), "; "));
    }
    text
}
