//! A host's persistent state (Raft log, node identity, agent tasks), and the effect of crashes and failed writes on its
//! manager.

use super::event::Event;
use super::record::TraceEvent;
use super::{Env, Host};
use crate::engine::Duration;
use crate::net::HostId;
use crate::swarm::agent::AgentTask;
use crate::swarm::api::ApiError;
use crate::swarm::ca::Credentials;
use crate::swarm::manager::{RaftDisk, SwarmFailure};
use crate::swarm::object::{Id, NodeKey, Role, TaskKey};
use crate::swarm::store::LineageId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The state that survives a crash of the host.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// Time for a write to become durable.
    pub latency: Duration,
    /// Whether the disk is full.
    pub full: bool,
    /// The last flushed commit index, if a newer one has been written without a flush.
    pub unsynced_commit: Option<u64>,
    /// A manager's log and hard state.
    pub raft: Option<RaftDisk>,
    /// The host's identity in its swarm.
    pub node: Option<NodeIdentity>,
    /// Its certificate and keys.
    pub credentials: Option<Credentials>,
    /// The agent's tasks, while its daemon is not running.
    pub tasks: BTreeMap<TaskKey, AgentTask>,
}

/// A host's identity in its swarm.
#[derive(Clone, Debug)]
pub struct NodeIdentity {
    /// The node's key in the store.
    pub node: NodeKey,
    /// The node ID.
    pub id: Id,
    /// The role in its certificate.
    pub role: Role,
    /// The Raft history that its cluster belongs to.
    pub lineage: LineageId,
    /// The last known managers.
    pub managers: Vec<(NodeKey, HostId)>,
}

impl Host {
    /// Completes pending writes when the process dies but the kernel keeps running.
    pub fn raft_flushed(&mut self) {
        let pending = self.manager.as_mut().and_then(|manager| manager.take_pending_write());
        if let (Some(ready), Some(disk), false) = (pending, &mut self.disk.raft, self.disk.full) {
            disk.stored.write(&ready);
        }
        self.disk.unsynced_commit = None;
    }

    /// Discards unflushed writes on a power cut.
    pub fn raft_unflushed_lost(&mut self) {
        if let (Some(commit), Some(disk)) = (self.disk.unsynced_commit.take(), &mut self.disk.raft) {
            disk.stored.hard_state.commit = commit.min(disk.stored.hard_state.commit);
        }
    }

    /// Stops the swarm node after a fatal error of its manager, and schedules its restart. Containers keep running.
    pub(super) fn on_swarm_failure(&mut self, error: Arc<str>, env: &mut Env) {
        let node_failure = SwarmFailure::after(self.broken.as_ref(), error);
        // If the first start fails, no state is kept and `swarm init` returns the error.
        let is_first_start = self.initialises();
        let text =
            "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.";
        let api_error =
            if is_first_start { ApiError::new(500, &*node_failure.error) } else { ApiError::new(503, text) };
        self.stop_swarm_node(&api_error, env);
        for peer in env.net.process_died(self.id) {
            env.reset_by(self.id, peer);
        }
        env.record(TraceEvent::SwarmStopped { host: self.id, error: node_failure.error.clone() });
        env.changes.all();
        if is_first_start {
            return self.forget_swarm(env);
        }
        env.kernel.schedule_in(self.clock.timer(node_failure.restart_delay()), Event::SwarmUp(self.id, self.boot));
        self.broken = Some(node_failure);
        // A daemon that is starting stops waiting for its swarm node.
        self.serve(env);
    }

    /// Restarts the swarm node after its backoff delay.
    pub(crate) fn restart_swarm(&mut self, env: &mut Env) {
        if let Some(failure) = self.broken.as_mut().filter(|failure| failure.waits) {
            failure.waits = false;
            env.changes.all();
            self.start_swarm(env);
        }
    }
}
