//! The model of Docker Engine in Swarm mode.
//!
//! Modules have SwarmKit's names where they can. `object` and `store` hold the cluster's state. `allocator`, `scheduler`,
//! `orchestrator`, `dispatcher`, `logbroker` and `ca` are the leader's loops, which a `manager` runs on top of Raft. `agent`
//! is a node's side of the session, and `daemon` is the engine of one host, which serves `api`. `network` and `requests`
//! describe traffic between programs, and `cpu` what it costs.
//! `world` holds all hosts and routes events between these components.
//!
//! docs/internals/architecture.md §2 lists the modules in dependency order.

pub mod agent;
pub mod allocator;
pub mod api;
pub(crate) mod autoscaler;
pub mod ca;
mod client;
mod clock;
pub mod component;
pub(crate) mod controlapi;
pub(crate) mod cpu;
pub mod daemon;
pub mod dispatcher;
pub(crate) mod filesystem;
mod invariants;
pub mod logbroker;
pub mod manager;
pub mod network;
pub mod networkdb;
pub mod object;
pub mod orchestrator;
pub(crate) mod proxy;
pub(crate) mod rebalancer;
pub(crate) mod requests;
mod rpc;
pub(crate) mod rules;
pub mod scheduler;
mod settings;
pub mod store;
pub mod world;
