//! A host's persistent state (Raft log, node identity, agent tasks), and the effect of crashes and disk faults on it.

use super::event::Event;
use super::{Env, Host, World};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::HostId;
use crate::swarm::agent::AgentTask;
use crate::swarm::ca::Credentials;
use crate::swarm::manager::RaftDisk;
use crate::swarm::object::{Id, NodeKey, Role, TaskKey};
use crate::swarm::rules::Rules;
use crate::swarm::store::LineageId;
use std::collections::BTreeMap;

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

impl World {
    /// Whether a host's disk is full, and stays so when it is slowed down.
    pub(crate) fn keeps_disk_full(&self, host: HostId) -> bool {
        self.host(host).disk.full && self.env.rules.slow_disks_stay_full
    }
}

impl Host {
    /// Whether a write to the Raft log fails. A full disk spares a log that exists (raft-and-security.md §1.11).
    #[inline]
    pub(crate) fn is_log_full(&self, rules: &Rules) -> bool {
        self.disk.full && (self.log_exhausted || self.initialises() || !rules.raft_log_is_preallocated)
    }

    pub(super) fn fill_disk(&mut self, env: &mut Env) {
        self.disk.full = true;
        env.assume(t!(assume_full_disk));
    }

    /// Sets the time of a write, and frees the disk's space.
    pub(super) fn reset_disk(&mut self, latency: Duration, env: &mut Env) {
        self.disk.full = false;
        self.log_exhausted = false;
        self.set_disk_latency(latency, env);
    }

    pub(super) fn set_disk_latency(&mut self, latency: Duration, env: &mut Env) {
        // Keep the latency above zero, or a write would complete in the middle of the pass that issued it.
        self.disk.latency = latency.max(Duration::from_micros(1));
        // The engine's own times already include the writes of a sound disk.
        let delay = (latency - env.settings.disk_latency).max(Duration::ZERO);
        for (at, timer) in self.engine.set_disk_delay(delay, env.kernel.now()) {
            env.kernel.schedule(at, Event::Engine(self.id, timer));
        }
    }

    /// Completes pending writes when the process dies but the kernel keeps running.
    pub fn raft_flushed(&mut self) {
        let pending = self.manager.as_mut().and_then(|manager| manager.take_pending_write());
        if let (Some(ready), Some(disk)) = (pending, &mut self.disk.raft) {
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
}
