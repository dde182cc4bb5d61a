//! Rules about one task: it is pending, cannot pull its image, does not start, exits, is unhealthy or was evicted.

pub(super) mod deadlock;
pub(super) mod dependency;
pub(crate) mod eviction;
pub(crate) mod exit;
pub(crate) mod failure;
mod former_node;
pub(crate) mod image;
pub(crate) mod placement;
pub(crate) mod plain_registry;
pub(super) mod running;
