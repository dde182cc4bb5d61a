//! The replicas of a service that really run, whatever the managers report.

use super::feed::{ElementId, Feed};
use super::world::ContainerStatus;
use super::{ObjectRef, Root, Service, Text, View, WorldView};
use crate::swarm::object::TaskState;
use crate::swarm::world::DaemonState;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The reason why the reported state is unknown.
pub(crate) const NO_LEADER: &str = "there is no leader";

fn is_live(state: &str, health: &str) -> bool {
    state == "running" && matches!(health, "" | "healthy")
}

/// The number of slots, or nodes of a global service, with a running container that is neither starting nor unhealthy.
///
/// It needs no leader. It fails if neither the store nor any host knows the service.
pub(crate) fn replicas(view: &dyn View, service: &str) -> Result<u64, String> {
    let (mut live, mut has_container) = (BTreeSet::new(), false);
    let mut count = |state: &str, health: &str, replica: &dyn Fn() -> String| {
        has_container = true;
        if is_live(state, health) {
            live.insert(replica());
        }
    };
    // A world's containers are read in place, because the list of a view includes their files.
    match view.as_world() {
        Some(world) => {
            for container in world.hosts().iter().flat_map(|host| host.engine.containers.values()) {
                if let Some(task) = container.task().filter(|task| &*task.service_name == service) {
                    let status = ContainerStatus::of(container);
                    count(status.state, status.health, &|| task.name());
                }
            }
        }
        None => {
            for container in view.containers().iter().filter(|container| &*container.service == service) {
                count(&container.state, &container.health, &|| container.task.to_string());
            }
        }
    }
    if has_container {
        return Ok(live.len() as u64);
    }
    without_containers(view, service)
}

/// [`replicas`] of a service that has no container.
fn without_containers(view: &dyn View, service: &str) -> Result<u64, String> {
    // This spares building the whole list for each such service.
    if view.as_world().is_some_and(|world| WorldView(world).named(Root::Services, service).is_some()) {
        return Ok(0);
    }
    let services = view.services().map_or_else(|| stored_services(view), Ok)?;
    if services.iter().any(|known| &*known.name == service) {
        Ok(0)
    } else {
        Err(format!("there is no service {service:?}"))
    }
}

/// The services of a swarm that has no leader, as they were last committed.
pub(crate) fn stored_services(view: &dyn View) -> Result<Arc<Vec<Service>>, String> {
    let world = view.reported_world().ok_or(NO_LEADER)?;
    match world.last_committed() {
        Some(state) if world.env.rules.services_outlast_leader => Ok(WorldView::services_of(state)),
        _ => Err(NO_LEADER.into()),
    }
}

/// The containers of one service.
#[derive(Clone, Debug, Default)]
struct Replicas {
    containers: usize,
    /// The name of the task of each live container.
    live_tasks: BTreeMap<ElementId, Text>,
    /// The number of live containers of each task name that has any.
    live_slots: BTreeMap<Text, usize>,
}

impl Replicas {
    /// `None` without containers.
    fn count(&self) -> Option<u64> {
        (self.containers > 0).then_some(self.live_slots.len() as u64)
    }

    fn set_live(&mut self, id: ElementId, task: Option<&Text>) {
        if let Some(old) = self.live_tasks.remove(&id) {
            match self.live_slots.get_mut(&old) {
                Some(count) if *count > 1 => *count -= 1,
                _ => _ = self.live_slots.remove(&old),
            }
        }
        if let Some(task) = task {
            self.live_tasks.insert(id, task.clone());
            *self.live_slots.entry(task.clone()).or_default() += 1;
        }
    }
}

/// [`replicas`] for every service, kept up to date from the containers that change.
#[derive(Clone, Debug)]
pub(crate) struct LiveCounts {
    feed: Feed,
    /// The service of each task's container.
    owners: BTreeMap<ElementId, Text>,
    services: BTreeMap<Text, Replicas>,
    revision: u64,
}

impl LiveCounts {
    pub(crate) fn new() -> Self {
        Self {
            feed: Feed::new(Root::Containers, false),
            owners: BTreeMap::new(),
            services: BTreeMap::new(),
            revision: 0,
        }
    }

    /// Increases whenever an update changes a count.
    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    pub(crate) fn update(&mut self, view: WorldView<'_>) {
        self.feed.poll(view, &mut |id, element| {
            let container = match &element {
                Some(ObjectRef::Container(list, at)) if !list[*at].service.is_empty() => Some(&list[*at]),
                _ => None,
            };
            let owner = match container {
                Some(container) => self.owners.insert(id, container.service.clone()),
                None => self.owners.remove(&id),
            };
            let Some(service) = owner.as_ref().or(container.map(|container| &container.service)) else { return };
            let replicas = self.services.entry(service.clone()).or_default();
            let before = replicas.count();
            replicas.containers += usize::from(container.is_some());
            replicas.containers -= usize::from(owner.is_some());
            let live = container.filter(|container| is_live(&container.state, &container.health));
            replicas.set_live(id, live.map(|container| &container.task));
            self.revision += u64::from(replicas.count() != before);
        });
    }

    pub(crate) fn replicas(&self, view: &dyn View, service: &str) -> Result<u64, String> {
        self.services.get(service).and_then(Replicas::count).map_or_else(|| without_containers(view, service), Ok)
    }
}

/// Whether the leader counts running tasks of a service, although all of them are on hosts that are off and marked Down.
pub(crate) fn is_only_reported(view: WorldView<'_>, service: &str) -> bool {
    let Some((_, leader)) = view.leader() else { return false };
    let state = &leader.state;
    let Some(service) = state.services.values().find(|known| &**known.name() == service) else { return false };
    let mut running =
        state.tasks_of_service(service.key).filter(|task| task.status.state == TaskState::Running).peekable();
    running.peek().is_some()
        && running.all(|task| {
            let node = task.node.and_then(|node| state.nodes.get(node));
            node.is_some_and(|node| node.is_invalid() && view.0.host(node.host).daemon == DaemonState::Off)
        })
}
