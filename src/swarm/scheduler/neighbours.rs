//! The services that share a node, for scores that express affinity or anti-affinity. Swarm mode has neither.

use super::mirror::Mirror;
use crate::swarm::object::{NodeKey, Service, ServiceKey};
use crate::swarm::store::Table;
use std::collections::BTreeMap;
use std::sync::Arc;

pub(super) type Services = Table<ServiceKey, Arc<Service>>;

/// The other services on each node, with their numbers of active tasks. Placing tasks of the one service that is left
/// out does not change them.
#[derive(Default)]
pub(super) struct Neighbours(BTreeMap<NodeKey, Vec<(Arc<Service>, u32)>>);

impl Neighbours {
    /// Visits only the services that have a task on a node, so finished and waiting jobs cost nothing.
    pub(super) fn of(own: ServiceKey, mirror: &Mirror, services: &Services) -> Self {
        let mut neighbours = Self::default();
        for key in mirror.placed_services().filter(|key| *key != own) {
            let Some(service) = services.get(key) else { continue };
            for (node, count) in mirror.replicas(key) {
                neighbours.0.entry(node.key).or_default().push((Arc::clone(service), count));
            }
        }
        neighbours
    }

    pub(super) fn on(&self, node: NodeKey) -> &[(Arc<Service>, u32)] {
        self.0.get(&node).map_or(&[], Vec::as_slice)
    }
}
