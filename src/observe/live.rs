//! The replicas of a service that really run, whatever the managers report.

use super::feed::{ElementId, Feed};
use super::world::ContainerStatus;
use super::{Container, ObjectRef, Root, Service, Text, View, WorldView};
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
    // A world's containers are read in place, because the list of a view includes their files.
    let Some(world) = view.as_world() else { return replicas_among(&view.containers(), view, service) };
    let mut live = BTreeSet::new();
    let mut has_container = false;
    for container in world.hosts().iter().flat_map(|host| host.engine.containers.values()) {
        let Some(task) = container.task().filter(|task| &*task.service_name == service) else { continue };
        has_container = true;
        let status = ContainerStatus::of(container);
        if is_live(status.state, status.health) {
            live.insert(task.name());
        }
    }
    if has_container { Ok(live.len() as u64) } else { without_containers(view, service) }
}

/// Like [`replicas`], for a caller that already has the view's `containers`.
pub(crate) fn replicas_among(containers: &[Container], view: &dyn View, service: &str) -> Result<u64, String> {
    let own = Vec::from_iter(containers.iter().filter(|container| &*container.service == service));
    if own.is_empty() {
        return without_containers(view, service);
    }
    let live = own.iter().filter(|container| is_live(&container.state, &container.health));
    Ok(BTreeSet::from_iter(live.map(|container| &container.task)).len() as u64)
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

/// The running containers of one task name.
#[derive(Clone, Debug, Default)]
struct Slot {
    /// Whether each is live.
    containers: BTreeMap<ElementId, bool>,
}

impl Slot {
    /// What it adds to `live`, and how many further containers run beside that one.
    fn counts(&self) -> (u64, u64) {
        if self.containers.values().any(|is_live| *is_live) { (1, self.containers.len() as u64 - 1) } else { (0, 0) }
    }
}

/// The containers of one service.
#[derive(Clone, Debug, Default)]
struct Replicas {
    containers: usize,
    /// The name of the task of each running container.
    running: BTreeMap<ElementId, Text>,
    slots: BTreeMap<Text, Slot>,
    /// These two are the sums of the slots' counts.
    live: u64,
    surplus: u64,
}

impl Replicas {
    /// `None` without containers.
    fn count(&self) -> Option<u64> {
        (self.containers > 0).then_some(self.live)
    }

    fn set_running(&mut self, id: ElementId, container: Option<&Container>) {
        let old = self.running.remove(&id);
        let Some(task) = old.or_else(|| Some(container?.task.clone())) else { return };
        let mut slot = self.slots.remove(&task).unwrap_or_default();
        let (old_live, old_surplus) = slot.counts();
        slot.containers.remove(&id);
        if let Some(container) = container {
            slot.containers.insert(id, is_live(&container.state, &container.health));
            self.running.insert(id, task.clone());
        }
        let (live, surplus) = slot.counts();
        self.live = self.live + live - old_live;
        self.surplus = self.surplus + surplus - old_surplus;
        if !slot.containers.is_empty() {
            self.slots.insert(task, slot);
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
    surplus: u64,
    revision: u64,
}

impl LiveCounts {
    pub(crate) fn new() -> Self {
        Self {
            feed: Feed::new(Root::Containers, false),
            owners: BTreeMap::new(),
            services: BTreeMap::new(),
            surplus: 0,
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
            let old_surplus = replicas.surplus;
            replicas.containers += usize::from(container.is_some());
            replicas.containers -= usize::from(owner.is_some());
            replicas.set_running(id, container.filter(|container| &*container.state == "running"));
            self.surplus = self.surplus + replicas.surplus - old_surplus;
            self.revision += u64::from(replicas.count() != before || replicas.surplus != old_surplus);
        });
    }

    /// The containers that `live` leaves out because they share a slot with one that it counts.
    pub(crate) fn surplus(&self, service: &str) -> u64 {
        self.services.get(service).map_or(0, |replicas| replicas.surplus)
    }

    pub(crate) fn has_surplus(&self) -> bool {
        self.surplus > 0
    }

    pub(crate) fn replicas(&self, view: &dyn View, service: &str) -> Result<u64, String> {
        self.services.get(service).and_then(Replicas::count).map_or_else(|| without_containers(view, service), Ok)
    }
}

/// Whether the leader counts tasks on hosts that are off and marked Down, while a service lacks replicas that really run.
pub(crate) fn hides_missing_replicas(view: WorldView<'_>, name: &str) -> bool {
    let Some((_, leader)) = view.leader() else { return false };
    let state = &leader.state;
    let Some(service) = state.service_named(name) else { return false };
    let tasks = || state.tasks_of_service(service.key);
    let running_nodes = tasks().filter(|task| task.status.state == TaskState::Running).filter_map(|task| task.node);
    let has_lost_task = running_nodes
        .filter_map(|node| state.nodes.get(node))
        .any(|node| node.is_invalid() && view.0.host(node.host).daemon == DaemonState::Off);
    // A global service wants no task once all its nodes are Down.
    let wanted = || tasks().filter(|task| task.desired <= TaskState::Running).count().max(1) as u64;
    has_lost_task && replicas(&view, name).is_ok_and(|live| live < wanted())
}
