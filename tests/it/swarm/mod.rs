//! Cluster behaviour: Raft, membership, security, orchestration and recovery from faults.

mod autolock;
mod certificates;
mod leader_failover;
mod node_status;
mod raft;
mod recovery;
mod service_modes;
