//! The containers of one host. A copy of the host shares each of them until it changes.

use super::Container;
use crate::swarm::object::ContainerId;
use std::collections::BTreeMap;
use std::ops::Index;
use std::sync::Arc;

/// A map of containers in the order of their IDs.
#[derive(Clone, Debug, Default)]
pub struct Containers(BTreeMap<ContainerId, Arc<Container>>);

impl Containers {
    /// The number of containers in any state.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The container with this ID.
    pub fn get(&self, id: &ContainerId) -> Option<&Container> {
        self.0.get(id).map(Arc::as_ref)
    }

    pub(crate) fn contains_key(&self, id: &ContainerId) -> bool {
        self.0.contains_key(id)
    }

    /// Copies the container if it is shared.
    pub(crate) fn get_mut(&mut self, id: &ContainerId) -> Option<&mut Container> {
        self.0.get_mut(id).map(Arc::make_mut)
    }

    /// Changes a container, unless it has been removed.
    pub(crate) fn update(&mut self, id: ContainerId, change: impl FnOnce(&mut Container)) {
        if let Some(container) = self.get_mut(&id) {
            change(container);
        }
    }

    /// All containers.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &Container> + Clone {
        self.0.values().map(Arc::as_ref)
    }

    /// Copies each shared container that it yields.
    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut Container> {
        self.0.values_mut().map(Arc::make_mut)
    }

    pub(crate) fn insert(&mut self, container: Container) {
        self.0.insert(container.id, Arc::new(container));
    }

    pub(crate) fn remove(&mut self, id: &ContainerId) -> Option<Container> {
        self.0.remove(id).map(Arc::unwrap_or_clone)
    }
}

impl Index<&ContainerId> for Containers {
    type Output = Container;

    fn index(&self, id: &ContainerId) -> &Container {
        &self.0[id]
    }
}
