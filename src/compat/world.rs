//! Released paths in `swarm::daemon` and `swarm::network` whose items need the whole world or have no caller left.

mod api_call;
pub mod arithmetic;
pub mod caller;
pub mod condition;
pub mod daemon;
pub mod exec;
pub mod network;
