//! The replicas of a service that really run, whatever the managers report.

use super::world::ContainerStatus;
use super::{View, WorldView};
use crate::swarm::object::TaskState;
use crate::swarm::world::DaemonState;
use std::collections::BTreeSet;

/// The number of slots, or nodes of a global service, with a running container that is neither starting nor unhealthy.
///
/// It needs no leader. It fails if neither the leader nor any host knows the service.
pub(crate) fn replicas(view: &dyn View, service: &str) -> Result<u64, String> {
    let (mut live, mut has_container) = (BTreeSet::new(), false);
    let mut count = |state: &str, health: &str, replica: &dyn Fn() -> String| {
        has_container = true;
        if state == "running" && matches!(health, "" | "healthy") {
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
    let services = view.services().ok_or("there is no leader")?;
    services
        .iter()
        .find(|known| &*known.name == service)
        .map(|_| 0)
        .ok_or_else(|| format!("there is no service {service:?}"))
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
