//! Compatibility paths in `swarm::daemon` and `swarm::network`, for public items that take the whole world or are
//! unused internally.

pub mod arithmetic;
pub mod caller;
pub mod condition;
pub mod daemon;
pub mod exec;
pub mod network;
