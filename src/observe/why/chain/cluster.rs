//! The steps of a chain of events that concern hosts, nodes and managers: heartbeats, elections and Raft membership.

pub(crate) mod election;
mod host;
pub(crate) mod managers;
mod members;
mod nodes;
