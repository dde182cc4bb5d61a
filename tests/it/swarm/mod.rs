//! Cluster behaviour: Raft, membership, security, orchestration and recovery from faults.

mod certificates;
mod findings;
mod leader_failover;
mod promises;
mod quirks;
mod raft;
mod recovery;
mod service_modes;
mod tokens_and_locks;
