//! Node attachments: one load balancer address for each network in use on a node.
//!
//! A node is always attached to the ingress network, and to an overlay network while one of its live tasks uses it.
//! Usage is counted incrementally from task events.
//!
//! Standalone containers on attachable networks also get their addresses here. They need the load balancer too, which
//! is allocated after them.
//!
//! Source: networking.md §1.4, §1.7, control-plane.md §9 (`allocator/network.go`, `reallocateNode`).

use super::network::Networks;
use crate::swarm::object::{Attachment, ContainerAttachment, NetworkKey, Node, NodeKey, Task, TaskState};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Tracks which networks each node needs.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeNetworkUsage {
    /// Per node: the number of live tasks on each network, in order of first use.
    task_counts: BTreeMap<NodeKey, Vec<(NetworkKey, u32)>>,
    /// Nodes whose attachment failed. They are retried at their next event.
    unallocated: BTreeSet<NodeKey>,
    /// Per node: the networks on which its standalone containers have addresses.
    containers: BTreeMap<NodeKey, Vec<NetworkKey>>,
    /// Nodes with a standalone container whose allocation failed.
    unallocated_containers: BTreeSet<NodeKey>,
}

/// A bit for each network key, up to the highest one in the set.
#[derive(PartialEq)]
struct NetworkSet(Vec<u64>);

impl NetworkSet {
    fn of(keys: impl Iterator<Item = NetworkKey>) -> Self {
        let mut words = Vec::new();
        keys.for_each(|NetworkKey(key)| {
            let word = key as usize / 64;
            if words.len() <= word {
                words.resize(word + 1, 0);
            }
            words[word] |= 1 << (key % 64);
        });
        Self(words)
    }

    fn contains(&self, NetworkKey(key): NetworkKey) -> bool {
        self.0.get(key as usize / 64).is_some_and(|word| word >> (key % 64) & 1 == 1)
    }
}

/// The node and attachments of a live, assigned task that has networks.
fn attachments_in_use(task: &Task) -> Option<(NodeKey, &Arc<[Attachment]>)> {
    let node = task.node.filter(|_| task.status.state <= TaskState::Running)?;
    (!task.networks.is_empty()).then_some((node, &task.networks))
}

/// Whether the attachment needs an on-demand load balancer. The ingress network has one on every node.
fn needs_load_balancer(attachment: &Attachment) -> bool {
    !attachment.network.is_node_local() && !attachment.network.spec.ingress
}

impl NodeNetworkUsage {
    /// Updates the counts for a task change. Returns the task's node if it must be reallocated.
    pub(super) fn on_task_change(&mut self, old: Option<&Task>, new: Option<&Task>) -> Option<NodeKey> {
        let (before, after) = (old.and_then(attachments_in_use), new.and_then(attachments_in_use));
        let mut changed = None;
        match (before, after) {
            (None, Some((node, networks))) => {
                let node_counts = self.task_counts.entry(node).or_default();
                for attachment in networks.iter().filter(|attachment| needs_load_balancer(attachment)) {
                    let key = attachment.network.key;
                    match node_counts.iter_mut().find(|(network, _)| *network == key) {
                        Some((_, users)) => *users += 1,
                        None => {
                            node_counts.push((key, 1));
                            changed = Some(node);
                        }
                    }
                }
            }
            (Some((node, networks)), None) => {
                let node_counts = self.task_counts.entry(node).or_default();
                for attachment in networks.iter().filter(|attachment| needs_load_balancer(attachment)) {
                    let Some(index) = node_counts.iter().position(|(network, _)| *network == attachment.network.key)
                    else {
                        continue;
                    };
                    node_counts[index].1 -= 1;
                    if node_counts[index].1 == 0 {
                        node_counts.remove(index);
                        changed = Some(node);
                    }
                }
                if node_counts.is_empty() {
                    self.task_counts.remove(&node);
                }
            }
            _ => {}
        }
        let node = new.or(old)?.node?;
        changed.or_else(|| self.unallocated.contains(&node).then_some(node))
    }

    /// Records the networks of the node's standalone containers.
    pub(super) fn containers(&mut self, node: &Node) {
        let allocated = node.container_attachments.iter().filter(|container| container.place.address.is_some());
        let networks: Vec<NetworkKey> = allocated.map(|container| container.place.network.key).collect();
        if networks.is_empty() {
            self.containers.remove(&node.key);
        } else {
            self.containers.insert(node.key, networks);
        }
    }

    /// Takes the set of nodes with a standalone container whose allocation failed.
    pub(super) fn take_unallocated_containers(&mut self) -> BTreeSet<NodeKey> {
        std::mem::take(&mut self.unallocated_containers)
    }

    /// Allocates addresses for standalone containers that lack one. Returns the new list if it changed.
    pub(super) fn allocate_containers(
        &mut self,
        node: &Node,
        networks: &mut Networks,
    ) -> Option<Arc<[ContainerAttachment]>> {
        let mut containers = node.container_attachments.to_vec();
        let mut changed = false;
        for container in containers.iter_mut().filter(|container| container.place.address.is_none()) {
            let attachment = match container.wanted {
                Some(address) => networks.attach_at(container.place.network.key, address),
                None => networks.attach(container.place.network.key),
            };
            match attachment {
                Ok(attachment) => (container.place, changed) = (attachment, true),
                Err(_) => {
                    self.unallocated_containers.insert(node.key);
                }
            }
        }
        changed.then(|| containers.into())
    }

    /// Drops the counts of a removed network, including those of tasks that are still stopping.
    pub(super) fn remove_network(&mut self, network: NetworkKey) {
        for node_counts in self.task_counts.values_mut() {
            node_counts.retain(|(key, _)| *key != network);
        }
    }

    /// Drops the state of a removed node.
    pub(super) fn remove_node(&mut self, node: NodeKey) {
        self.unallocated.remove(&node);
        self.containers.remove(&node);
        self.unallocated_containers.remove(&node);
    }

    fn networks(&self, node: NodeKey) -> impl Iterator<Item = NetworkKey> {
        let container_networks = self.containers.get(&node).into_iter().flatten().copied();
        self.task_counts.get(&node).into_iter().flatten().map(|(network, _)| *network).chain(container_networks)
    }

    /// Whether the node has exactly the attachments that it needs.
    pub(super) fn is_allocated(&self, node: &Node, ingress: Option<NetworkKey>) -> bool {
        let wanted = NetworkSet::of(self.networks(node.key).chain(ingress));
        let attached = NetworkSet::of(node.attachments.iter().map(|attachment| attachment.network.key));
        node.container_attachments.iter().all(|container| container.place.address.is_some()) && wanted == attached
    }

    /// Reconciles a node's attachments: keeps those still needed, appends new ones (ingress last) and releases the
    /// rest. Returns the new list if it changed, and whether anything was released.
    pub(super) fn allocate(
        &mut self,
        node: &Node,
        ingress: Option<NetworkKey>,
        networks: &mut Networks,
    ) -> (Option<Arc<[Attachment]>>, bool) {
        let wanted = || self.networks(node.key).chain(ingress);
        let (mut added, mut failed) = (Vec::new(), false);
        let attached = NetworkSet::of(node.attachments.iter().map(|attachment| attachment.network.key));
        for key in wanted().filter(|key| !attached.contains(*key)) {
            if added.iter().any(|attachment: &Attachment| attachment.network.key == key) {
                continue;
            }
            match networks.attach(key) {
                Ok(attachment) => added.push(attachment),
                // SwarmKit logs the error. The node's tasks wait 30 s and are then rejected.
                Err(_) => failed = true,
            }
        }
        let wanted = NetworkSet::of(wanted());
        let is_wanted = |attachment: &&Attachment| wanted.contains(attachment.network.key);
        let mut freed = false;
        for attachment in node.attachments.iter().filter(|attachment| !is_wanted(attachment)) {
            networks.detach(attachment);
            freed = true;
        }
        let changed = freed || !added.is_empty();
        let attachments = changed.then(|| node.attachments.iter().filter(is_wanted).cloned().chain(added).collect());
        if failed {
            self.unallocated.insert(node.key);
        } else {
            self.unallocated.remove(&node.key);
        }
        (attachments, freed)
    }
}
