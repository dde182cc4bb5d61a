//! The tasks and services of a diagram. Each task combines what the leader reports with what its container does.

use super::{Builder, Name};
use crate::observe::world::ContainerStatus;
use crate::swarm::control;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::without_digest;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::{NodeState, Task, TaskKey, TaskState, UpdateState};
use crate::swarm::orchestrator::DirtyTest;
use crate::swarm::world::Host;
use serde::Serialize;
use std::collections::BTreeMap;

/// A task, or a standalone container.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct TaskChip {
    /// The ID of the task, or of a standalone container.
    id: String,
    name: String,
    /// Empty for a standalone container.
    service: Name,
    #[serde(skip)]
    slot: u32,
    pub status: TaskStatus,
    /// The image's tag, while its service is being updated.
    version: Option<Version>,
    served: u64,
    failed: u64,
    /// The requests that wait for a worker of the container.
    queued: u32,
    /// CPU use in percent of one core, as in `docker stats`.
    cpu: i64,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum TaskStatus {
    Starting,
    Running,
    Unhealthy,
    Paused,
    Stopping,
    /// The leader reports it as running, but its container does not run.
    ReportedOnly,
    /// Its container runs, but the leader has written it off.
    ActualOnly,
}

#[derive(Serialize)]
struct Version {
    tag: String,
    /// Whether the service is moving to this task's specification.
    current: bool,
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ServiceSummary {
    name: Name,
    colour: usize,
    /// The running and desired tasks, as in `docker service ls`. `None` without a leader.
    replicas: Option<(u64, u64)>,
    /// The containers that run.
    actual: u64,
    /// The tasks that have no node.
    pending: u64,
    ports: Vec<u16>,
    update: Option<Rollout>,
}

/// An update or a rollback that has not finished.
#[derive(Serialize)]
struct Rollout {
    state: &'static str,
    /// The tag that the service is moving to.
    tag: String,
    /// The running tasks that have the new specification.
    done: u64,
}

/// The ID under which a container appears in a diagram.
pub(super) fn chip_id(container: &Container) -> String {
    container.task().map_or_else(|| container.id.text(), |task| task.id.text())
}

/// The tag of an image, without its colon.
pub(crate) fn tag(image: &str) -> String {
    let tag = without_digest(image).rsplit_once(':').map(|(_, tag)| tag).filter(|tag| !tag.contains('/'));
    tag.unwrap_or("latest").to_owned()
}

fn status_of(container: &Container) -> TaskStatus {
    match ContainerStatus::of(container) {
        ContainerStatus { state: "paused", .. } => TaskStatus::Paused,
        ContainerStatus { health: "unhealthy", .. } => TaskStatus::Unhealthy,
        ContainerStatus { health: "starting", .. } => TaskStatus::Starting,
        _ => TaskStatus::Running,
    }
}

impl Builder<'_> {
    /// The tasks of each host, and the services.
    pub(super) fn tasks(&self) -> (Vec<Vec<TaskChip>>, Vec<ServiceSummary>) {
        let mut services = self.reported_services();
        let mut chips: Vec<Vec<TaskChip>> = self.world.hosts().iter().map(|_| Vec::new()).collect();
        let mut running: BTreeMap<TaskKey, (&Host, &Container)> = BTreeMap::new();
        for host in self.world.hosts() {
            for container in host.engine.containers.values().filter(|container| container.runs()) {
                let Some(task) = container.task() else {
                    chips[host.id.index()].push(self.chip(host, None, Some(container), status_of(container)));
                    continue;
                };
                running.insert(task.key, (host, container));
                let name = &task.service_name;
                services.entry(name.clone()).or_insert_with(|| self.summary(name)).actual += 1;
            }
        }
        for (state, task) in self.reported.iter().flat_map(|state| state.tasks.values().map(move |task| (state, task)))
        {
            let service = services.get_mut(&task.service_name);
            let is_desired = task.desired <= TaskState::Complete && !task.status.state.is_terminal();
            let Some(node) = task.node.and_then(|node| state.nodes.get(node)) else {
                service.into_iter().for_each(|service| service.pending += u64::from(is_desired));
                continue;
            };
            let (host, container) = (self.world.host(node.host), running.remove(&task.key).map(|(_, found)| found));
            let status = match container {
                Some(container) if is_desired => status_of(container),
                Some(_) if node.status.state == NodeState::Down => TaskStatus::ActualOnly,
                Some(_) => TaskStatus::Stopping,
                None if !is_desired => continue,
                None if task.status.state == TaskState::Running => TaskStatus::ReportedOnly,
                None => TaskStatus::Starting,
            };
            let mut chip = self.chip(host, Some(task), container, status);
            if let Some(update) = service.and_then(|service| service.update.as_mut()) {
                let current = state
                    .services
                    .get(task.service)
                    .is_some_and(|service| !DirtyTest::new(service, state).is_task_dirty(task));
                update.done += u64::from(current && status == TaskStatus::Running);
                chip.version = Some(Version { tag: tag(&task.spec.image), current });
            }
            chips[host.id.index()].push(chip);
        }
        for (host, container) in running.into_values() {
            let is_shown_swarm =
                host.disk.node.as_ref().is_none_or(|node| {
                    self.world.swarm_leader().is_some_and(|(_, leader)| leader.lineage == node.lineage)
                });
            let is_stray = self.reported.is_some() && is_shown_swarm;
            let status = if is_stray { TaskStatus::ActualOnly } else { status_of(container) };
            chips[host.id.index()].push(self.chip(host, container.task().map(|task| &**task), Some(container), status));
        }
        chips.iter_mut().for_each(|chips| chips.sort_by(|a, b| (&a.service, a.slot).cmp(&(&b.service, b.slot))));
        (chips, services.into_values().collect())
    }

    fn summary(&self, name: &Name) -> ServiceSummary {
        let colour = self.options.colours.get(name).copied().unwrap_or(0);
        ServiceSummary { name: name.clone(), colour, ..ServiceSummary::default() }
    }

    fn reported_services(&self) -> BTreeMap<Name, ServiceSummary> {
        let mut summaries = BTreeMap::new();
        let Some(state) = self.reported else { return summaries };
        for service in state.services.values() {
            let counts = control::counts(service, state);
            let update = service.update_status.as_ref().map(|status| status.state);
            let update =
                update.filter(|state| !matches!(state, UpdateState::Completed | UpdateState::RollbackCompleted));
            let ports = service.endpoint.ports.iter().flat_map(|ports| ports.iter());
            let summary = ServiceSummary {
                replicas: Some((counts.running_tasks, counts.desired_tasks)),
                ports: ports.map(|port| port.published).filter(|port| *port != 0).collect(),
                update: update.map(|state| Rollout {
                    state: state.as_str(),
                    tag: tag(&service.spec.task.image),
                    done: 0,
                }),
                ..self.summary(service.name())
            };
            summaries.insert(service.name().clone(), summary);
        }
        summaries
    }

    fn chip(&self, host: &Host, task: Option<&Task>, container: Option<&Container>, status: TaskStatus) -> TaskChip {
        let activity = &self.world.env.requests().traffic.activity;
        let endpoint = container.map(|container| Endpoint::new(host.id, container.id));
        let requests = endpoint.and_then(|endpoint| activity.backends.get(&endpoint));
        let requests = requests.filter(|_| activity.is_current(self.world.now())).copied().unwrap_or_default();
        let (id, name) = match (task, container) {
            // Docker names a global task after its node's ID, which is too long to show.
            (Some(task), _) if task.slot == 0 => (task.id.text(), task.service_name.to_string()),
            (Some(task), _) => (task.id.text(), task.name()),
            (None, container) => container.map(|found| (chip_id(found), found.name.to_string())).unwrap_or_default(),
        };
        TaskChip {
            id,
            name,
            service: task.map(|task| task.service_name.clone()).unwrap_or_default(),
            slot: task.map_or(0, |task| task.slot),
            status,
            version: None,
            served: requests.served,
            failed: requests.failed,
            queued: endpoint.map_or(0, |endpoint| self.world.cpu_usage(endpoint).queued),
            cpu: endpoint.map_or(0, |endpoint| self.world.cpu_cores(endpoint) / 10_000_000),
        }
    }
}
