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
use crate::swarm::object::{Attachment, Guest, NetworkKey, Node, NodeKey, Task, TaskState};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Tracks which networks each node needs.
#[derive(Clone, Debug, Default)]
pub(super) struct Users {
    /// Per node: the number of live tasks on each network, in order of first use.
    counts: BTreeMap<NodeKey, Vec<(NetworkKey, u32)>>,
    /// Nodes whose attachment failed. They are retried at their next event.
    wanting: BTreeSet<NodeKey>,
    /// Per node: the networks on which its standalone containers have addresses.
    guests: BTreeMap<NodeKey, Vec<NetworkKey>>,
    /// Nodes with a standalone container whose allocation failed.
    waiting_guests: BTreeSet<NodeKey>,
}

/// The node and attachments of a live, assigned task that has networks.
fn used(task: &Task) -> Option<(NodeKey, &Arc<[Attachment]>)> {
    let node = task.node.filter(|_| task.status.state <= TaskState::Running)?;
    (!task.networks.is_empty()).then_some((node, &task.networks))
}

/// Whether the attachment needs an on-demand load balancer. The ingress network has one on every node.
fn counts(attachment: &Attachment) -> bool {
    !attachment.network.is_node_local() && !attachment.network.spec.ingress
}

impl Users {
    /// Updates the counts for a task change. Returns the task's node if it must be reallocated.
    pub(super) fn task(&mut self, old: Option<&Task>, new: Option<&Task>) -> Option<NodeKey> {
        let (before, after) = (old.and_then(used), new.and_then(used));
        let mut changed = None;
        match (before, after) {
            (None, Some((node, networks))) => {
                let known = self.counts.entry(node).or_default();
                for attachment in networks.iter().filter(|attachment| counts(attachment)) {
                    let key = attachment.network.key;
                    match known.iter_mut().find(|(network, _)| *network == key) {
                        Some((_, users)) => *users += 1,
                        None => {
                            known.push((key, 1));
                            changed = Some(node);
                        }
                    }
                }
            }
            (Some((node, networks)), None) => {
                let known = self.counts.entry(node).or_default();
                for attachment in networks.iter().filter(|attachment| counts(attachment)) {
                    let Some(place) = known.iter().position(|(network, _)| *network == attachment.network.key) else {
                        continue;
                    };
                    known[place].1 -= 1;
                    if known[place].1 == 0 {
                        known.remove(place);
                        changed = Some(node);
                    }
                }
                if known.is_empty() {
                    self.counts.remove(&node);
                }
            }
            _ => {}
        }
        let node = new.or(old)?.node?;
        changed.or_else(|| self.wanting.contains(&node).then_some(node))
    }

    /// Records the networks of the node's standalone containers.
    pub(super) fn guests(&mut self, node: &Node) {
        let there = node.guests.iter().filter(|guest| guest.place.address.is_some());
        let networks: Vec<NetworkKey> = there.map(|guest| guest.place.network.key).collect();
        if networks.is_empty() {
            self.guests.remove(&node.key);
        } else {
            self.guests.insert(node.key, networks);
        }
    }

    /// Takes the set of nodes with a standalone container whose allocation failed.
    pub(super) fn with_waiting_guests(&mut self) -> BTreeSet<NodeKey> {
        std::mem::take(&mut self.waiting_guests)
    }

    /// Allocates addresses for standalone containers that lack one. Returns the new list if it changed.
    pub(super) fn allocate_guests(&mut self, node: &Node, networks: &mut Networks) -> Option<Arc<[Guest]>> {
        let mut guests = node.guests.to_vec();
        let mut given = false;
        for guest in guests.iter_mut().filter(|guest| guest.place.address.is_none()) {
            let place = match guest.wanted {
                Some(address) => networks.attach_at(guest.place.network.key, address),
                None => networks.attach(guest.place.network.key),
            };
            match place {
                Ok(place) => (guest.place, given) = (place, true),
                Err(_) => {
                    self.waiting_guests.insert(node.key);
                }
            }
        }
        given.then(|| guests.into())
    }

    /// Drops the counts of a removed network, including those of tasks that are still stopping.
    pub(super) fn forget_network(&mut self, network: NetworkKey) {
        for known in self.counts.values_mut() {
            known.retain(|(key, _)| *key != network);
        }
    }

    /// Drops the state of a removed node.
    pub(super) fn forget(&mut self, node: NodeKey) {
        self.wanting.remove(&node);
        self.guests.remove(&node);
        self.waiting_guests.remove(&node);
    }

    fn networks(&self, node: NodeKey) -> impl Iterator<Item = NetworkKey> {
        let guests = self.guests.get(&node).into_iter().flatten().copied();
        self.counts.get(&node).into_iter().flatten().map(|(network, _)| *network).chain(guests)
    }

    /// Whether the node has exactly the attachments that it needs.
    pub(super) fn is_allocated(&self, node: &Node, ingress: Option<NetworkKey>) -> bool {
        let has = |key: NetworkKey| node.attachments.iter().any(|attachment| attachment.network.key == key);
        let wanted = |key: NetworkKey| Some(key) == ingress || self.networks(node.key).any(|used| used == key);
        node.guests.iter().all(|guest| guest.place.address.is_some())
            && self.networks(node.key).chain(ingress).all(has)
            && node.attachments.iter().all(|attachment| wanted(attachment.network.key))
    }

    /// Reconciles a node's attachments: keeps those still needed, appends new ones (ingress last) and releases the
    /// rest. Returns the new list if it changed, and whether anything was released.
    pub(super) fn allocate(
        &mut self,
        node: &Node,
        ingress: Option<NetworkKey>,
        networks: &mut Networks,
    ) -> (Option<Arc<[Attachment]>>, bool) {
        // With a full address pool this runs at every task change on the node, so that case avoids heap allocation.
        let wanted = || self.networks(node.key).chain(ingress);
        let (mut added, mut lacks) = (Vec::new(), false);
        for key in wanted() {
            if node.attachments.iter().chain(&added).any(|attachment| attachment.network.key == key) {
                continue;
            }
            match networks.attach(key) {
                Ok(attachment) => added.push(attachment),
                // SwarmKit logs the error. The node's tasks wait 30 s and are then rejected.
                Err(_) => lacks = true,
            }
        }
        let is_wanted = |attachment: &&Attachment| wanted().any(|key| key == attachment.network.key);
        let mut freed = false;
        for attachment in node.attachments.iter().filter(|attachment| !is_wanted(attachment)) {
            networks.detach(attachment);
            freed = true;
        }
        let changed = freed || !added.is_empty();
        let places = changed.then(|| node.attachments.iter().filter(is_wanted).cloned().chain(added).collect());
        if lacks {
            self.wanting.insert(node.key);
        } else {
            self.wanting.remove(&node.key);
        }
        (places, freed)
    }
}
