//! Released paths in `swarm::daemon` and `swarm::network` whose items need a host or the whole world.

pub mod caller;
pub mod exec;
pub mod network;
