//! The model of Docker Engine in Swarm mode.
//!
//! The folders carry SwarmKit's own names, so that a reader can move between this model and the real code:
//! `object` (what a swarm knows), `store` (where it is kept and how it is written), `control` (what users ask for),
//! `allocator`, `scheduler`, `orchestrator`, `dispatcher`, `logbroker` (the leader's loops, with `component` for what they share),
//! `ca` (certificates, tokens and keys), `network` (what nodes know of each other's containers, and the way of a request),
//! `manager` (a Raft member and its loops), `agent` (a node's side), `daemon` (the engine on one host, its API, which is `api`),
//! and `world` (all hosts, their wires and their clock).

pub mod agent;
pub mod allocator;
pub mod api;
pub mod ca;
mod client;
mod clock;
#[path = "compat"]
mod compat {
    pub mod world;
}
pub mod component;
pub mod control;
pub(crate) mod controlapi;
pub mod daemon;
pub mod dispatcher;
mod filesystem;
mod invariants;
pub mod logbroker;
pub mod manager;
pub mod network;
pub(crate) mod networkdb;
pub mod object;
pub mod orchestrator;
pub(crate) mod rebalancer;
pub(crate) mod requests;
mod rpc;
pub mod scheduler;
mod settings;
pub mod store;
pub mod world;
