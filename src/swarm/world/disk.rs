//! What of a host survives a crash: its manager's log, who it is, its agent's tasks. Also what a crash or a failed write
//! does to the manager.

use super::event::Event;
use super::record::What;
use super::{Env, Host};
use crate::engine::Duration;
use crate::net::HostId;
use crate::swarm::agent::AgentTask;
use crate::swarm::api::ApiError;
use crate::swarm::ca::Credentials;
use crate::swarm::manager::{Broken, RaftDisk};
use crate::swarm::object::{Id, NodeKey, Role, TaskKey};
use crate::swarm::store::LineageId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// What survives a crash of the host.
#[derive(Clone, Debug, Default)]
pub struct Disk {
    /// From a write to its being safe.
    pub latency: Duration,
    /// Nothing more can be written.
    pub full: bool,
    /// The commit index as it was last flushed, where it has been written without a flush since.
    pub unsynced_commit: Option<u64>,
    /// A manager's log and hard state.
    pub raft: Option<RaftDisk>,
    /// Who this host is in its swarm.
    pub node: Option<NodeIdentity>,
    /// By what it is known there.
    pub credentials: Option<Credentials>,
    /// The agent's tasks, while its daemon is not running.
    pub tasks: BTreeMap<TaskKey, AgentTask>,
}

/// Who a host is in its swarm.
#[derive(Clone, Debug)]
pub struct NodeIdentity {
    /// Its row.
    pub node: NodeKey,
    /// Its id.
    pub id: Id,
    /// What its certificate says.
    pub role: Role,
    /// On which line of history its cluster is.
    pub lineage: LineageId,
    /// The managers that it knew last.
    pub managers: Vec<(NodeKey, HostId)>,
}

impl Host {
    /// The process ends and its kernel lives: what it had been given to write is written.
    pub fn raft_flushed(&mut self) {
        let writing = self.manager.as_mut().and_then(|manager| manager.take_pending_write());
        if let (Some(ready), Some(disk), false) = (writing, &mut self.disk.raft, self.disk.full) {
            disk.stored.write(&ready);
        }
        self.disk.unsynced_commit = None;
    }

    /// The power goes: what was not flushed is lost.
    pub fn raft_unflushed_lost(&mut self) {
        if let (Some(commit), Some(disk)) = (self.disk.unsynced_commit.take(), &mut self.disk.raft) {
            disk.stored.hard_state.commit = commit.min(disk.stored.hard_state.commit);
        }
    }

    /// Stops the swarm node after a fatal error of its manager, and schedules its restart. Containers keep running.
    pub(super) fn swarm_ended(&mut self, error: Arc<str>, env: &mut Env) {
        let broken = Broken::after(self.broken.as_ref(), error);
        // A first start that fails leaves nothing behind, and `swarm init` says why.
        let first = self.initialises();
        let text =
            "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.";
        let failure = if first { ApiError::new(500, &*broken.error) } else { ApiError::new(503, text) };
        self.stop_swarm_node(&failure, env);
        for peer in env.net.process_died(self.id) {
            env.reset_by(self.id, peer);
        }
        env.record(What::SwarmStopped { host: self.id, error: broken.error.clone() });
        env.changes.all();
        if first {
            return self.forget_swarm(env);
        }
        env.kernel.schedule_in(self.clock.timer(broken.pause()), Event::SwarmUp(self.id, self.boot));
        self.broken = Some(broken);
        // A daemon that is starting stops waiting for its swarm node.
        self.serve(env);
    }

    /// The pause is over.
    pub(crate) fn swarm_up(&mut self, env: &mut Env) {
        if let Some(broken) = self.broken.as_mut().filter(|broken| broken.waits) {
            broken.waits = false;
            env.changes.all();
            self.start_swarm(env);
        }
    }
}
