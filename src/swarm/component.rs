//! Types shared by the leader's control loops: write turns, timers and ID generation.
//!
//! Each loop (allocator, scheduler, orchestrators, dispatcher, reaper) is a sequential process fed by the store's watch
//! queue. To write, it requests a turn ([`Outbox::turn`]) and is later called with a [`super::store::Transaction`] on
//! the current store. The turn is held until the write commits or leadership is lost, so a leader's proposals are
//! strictly serial, and all loops stall without a quorum.
//!
//! Source: control-plane.md §0, §11.

use super::object::{ContainerId, FileKind, Id, NodeKey, ServiceKey, TaskKey};
use crate::engine::{Seed, Time};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A component that can request a turn to write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writer {
    /// The initial writes of a new leader, before its loops start.
    Setup,
    /// The API call with this number.
    Api(u64),
    /// The join request with this call number.
    Join(u64),
    /// The dispatcher's batch of status and node updates.
    Dispatcher,
    /// The allocator, which makes new tasks pending and assigns ports.
    Allocator,
    /// The scheduler's decisions of one tick.
    Scheduler,
    /// The CA: certificate renewals and root rotation.
    Authority,
    /// The task reaper's deletions.
    Reaper,
    /// An orchestrator's queued restarts, then its reconciliations.
    Orchestrator(OrchestratorKind),
    /// An orchestrator's delayed starts that are due.
    Restart(OrchestratorKind),
    /// The rolling update of one service.
    Update(ServiceKey),
    /// The constraint enforcer.
    Enforcer,
    /// The role manager.
    Roles,
    /// Swarm does not have it.
    Rebalancer,
}

impl Writer {
    /// The number of the API or join request that is writing.
    pub(crate) fn call(self) -> Option<u64> {
        let (Self::Api(call) | Self::Join(call)) = self else { return None };
        Some(call)
    }
}

/// The orchestrators, each with its own restart supervisor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OrchestratorKind {
    /// The replicated service orchestrator.
    Replicated,
    /// The orchestrator of replicated and global jobs.
    Jobs,
    /// The global service orchestrator.
    Global,
}

/// A timer of the leader's loops. Timers are never cancelled; a stale one has no effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum LeaderTimer {
    /// The scheduler's debounce.
    Scheduler = 0,
    /// Check the progress of a root CA rotation.
    RootRotation = 1,
    /// The reaper's batch.
    Reaper = 2,
    /// The restart delay of this replacement task has elapsed.
    RestartDelay(TaskKey) = 3,
    /// This replacement task has timed out waiting for its predecessor to stop.
    RestartGiveUp(TaskKey) = 4,
    /// An update's delay or monitor period has elapsed. The number distinguishes updates of one service.
    Update(ServiceKey, u32) = 5,
    /// The dispatcher's batch of status and node updates.
    DispatcherFlush = 6,
    /// Check a node's heartbeat deadline.
    Heartbeat(NodeKey) = 7,
    /// A node's assignments are due.
    Assignments(NodeKey) = 8,
    /// A node has been down for a day.
    Orphan(NodeKey) = 9,
    /// The role manager's ticker.
    Roles = 10,
    /// The health check of a prospective Raft member has timed out.
    MemberCheck(u64) = 11,
    /// The deadline for an agent to acknowledge a log subscription in this session.
    LogStream(NodeKey, u64) = 12,
}

/// The requests that a loop makes while handling an event.
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    /// Requested turns, in order. A writer that is already waiting is not queued again.
    pub turns: Vec<Writer>,
    /// Timers to set.
    pub timers: Vec<(Time, LeaderTimer)>,
}

impl Outbox {
    /// Requests a turn to write.
    pub fn turn(&mut self, writer: Writer) {
        self.turns.push(writer);
    }

    /// Sets a timer.
    pub(crate) fn set_timer(&mut self, at: Time, timer: LeaderTimer) {
        self.timers.push((at, timer));
    }
}

/// Deterministic ID generator. An ID depends on the seed and the object's identity (a service's name, or a slot and its
/// task count), not on creation order, so adding an object changes no other ID.
#[derive(Clone, Debug)]
pub struct Ids {
    seed: Seed,
    /// The number of IDs drawn per owner, split into [`SHARDS`] shards by the top bits of the owner's hash, so that the
    /// first draw after a clone copies only one shard.
    counts: Arc<Vec<Option<Arc<DrawCounts>>>>,
}

/// Number of shards of the draw counters.
const SHARDS: usize = 256;

/// How many ids each owner has drawn, by the hash of the owner.
type DrawCounts = BTreeMap<u64, u32>;

impl Ids {
    /// Creates a generator for a world's seed.
    pub fn new(seed: Seed) -> Self {
        Self { seed, counts: Arc::new(vec![None; SHARDS]) }
    }

    fn draw(&mut self, purpose: &'static str, owner: &impl std::hash::Hash) -> u128 {
        let key = self.seed.key(purpose, owner);
        let owner_hash = key.at(u64::MAX);
        let shard = &mut Arc::make_mut(&mut self.counts)[(owner_hash >> 56) as usize];
        let count = Arc::make_mut(shard.get_or_insert_default()).entry(owner_hash).or_insert(0);
        let draw = key.at_u128(u64::from(*count));
        *count += 1;
        draw
    }

    /// The ID of a service.
    pub fn service(&mut self, name: &str) -> Id {
        Id(self.draw("id.service", &name))
    }

    /// The ID of a swarm network.
    pub fn network(&mut self, name: &str) -> Id {
        Id(self.draw("id.network", &name))
    }

    /// The ID of a local network (64 hex digits).
    pub fn local_network(&mut self, host: &str, name: &str) -> String {
        let draw = self.draw("id.network.local", &(host, name));
        ContainerId(draw).text()
    }

    /// The ID of a secret or config.
    pub fn file(&mut self, kind: FileKind, name: &str) -> Id {
        Id(self.draw("id.file", &(kind, name)))
    }

    /// The ID of a slot's next task.
    pub fn task(&mut self, service_name: &str, slot: u32) -> Id {
        Id(self.draw("id.task", &(service_name, slot)))
    }

    /// The ID of a global service's next task on a node.
    pub fn task_on(&mut self, service_name: &str, node: Id) -> Id {
        Id(self.draw("id.task", &(service_name, node.0)))
    }

    /// The node ID of a host.
    pub fn node(&mut self, host: &str) -> Id {
        Id(self.draw("id.node", &host))
    }

    /// A random value for a cluster created on `host`, such as a token secret or root CA ID.
    pub fn secret(&mut self, purpose: &'static str, host: &str) -> Id {
        Id(self.draw(purpose, &host))
    }

    /// A cluster's 32-byte unlock key.
    pub fn unlock_key(&mut self, cluster: Id) -> [u128; 2] {
        [self.draw("secret.unlock", &cluster.0), self.draw("secret.unlock", &cluster.0)]
    }

    /// The ID of a task's container.
    pub fn container(&mut self, task: Id) -> ContainerId {
        ContainerId(self.draw("id.container", &task.0))
    }

    /// The ID of a standalone container. `name` may be empty.
    pub fn own_container(&mut self, host: &str, name: &str) -> ContainerId {
        ContainerId(self.draw("id.container.own", &(host, name)))
    }

    /// A non-zero Raft member ID.
    pub fn member(&mut self, host: &str) -> u64 {
        (self.draw("id.member", &host) as u64 >> 1) | 1
    }
}
