//! The steps of a chain of events that concern one task or container: why it waits, started slowly, failed or ended.

pub(crate) mod addresses;
mod blame;
mod containers;
pub(crate) mod pending;
mod port;
pub(crate) mod queue;
mod replaced;
mod settings;
mod slow;
