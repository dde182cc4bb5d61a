//! Display names of tasks.

use crate::swarm::object::Task;
use crate::swarm::world::World;

/// A task's short name: `web.1`, or `agent.w1` in global mode, where Docker shows the node id instead.
pub fn mention(service: &str, slot: u32, by_node: bool, node: Option<&str>) -> String {
    match node.filter(|_| by_node) {
        Some(node) => format!("{service}.{node}"),
        None => format!("{service}.{slot}"),
    }
}

/// A task's name as `docker service ps` shows it: `SERVICE.SLOT`, or `SERVICE.NODE_ID` if the slot is 0.
///
/// The node's name stands in for an unknown id. Without a node, the name ends with the dot.
pub fn docker_name(world: &World, service: &str, slot: u32, node: Option<&str>) -> String {
    if slot != 0 {
        return format!("{service}.{slot}");
    }
    let Some(node) = node else { return format!("{service}.") };
    let stored = || {
        let (_, manager) = super::WorldView(world).leader()?;
        let nodes = manager.state.nodes.values().filter(|other| **world.env.name(other.host) == *node);
        nodes.max_by_key(|other| other.key).map(|other| other.id)
    };
    let id_on_disk = || world.host(world.host_named(node)?).disk.node.as_ref().map(|node| node.id);
    id_on_disk().or_else(stored).map_or_else(|| format!("{service}.{node}"), |id| format!("{service}.{id}"))
}

/// Like [`docker_name`] for a stored task. It uses the task's own node id, since a host gets a new one when it rejoins.
pub fn docker_name_of(task: &Task) -> String {
    if task.slot == 0 && task.node_id.is_none() { format!("{}.", task.service_name) } else { task.name() }
}
