//! Store transactions on the leader, and the Raft proposals that carry them.
//!
//! The first write makes a private copy of the state, so the writer reads its own writes. Others see them once Raft
//! commits the proposal. An empty transaction is not proposed.

use super::state::{Change, Event, State};
use crate::engine::Time;
use crate::raft::Payload;
use crate::swarm::object::{
    Cluster, FileKey, Network, NetworkKey, Node, NodeKey, Service, ServiceKey, StoredFile, Task, TaskKey,
};
use std::sync::Arc;

/// The payload of a Raft log entry.
#[derive(Debug)]
pub struct Proposal {
    /// Unique within a simulation. Lets the proposer recognise its entry when it commits.
    pub id: u64,
    /// The proposed operation.
    pub kind: ProposalKind,
}

/// The operation in a proposal.
#[derive(Debug)]
pub enum ProposalKind {
    /// Object changes in order, each with its reason for the trace.
    Changes(Vec<(Change, ChangeReason)>),
}

impl PartialEq for Proposal {
    fn eq(&self, other: &Self) -> bool {
        self.id == other.id
    }
}

impl Payload for Arc<Proposal> {
    type State = Arc<State>;

    fn size(&self) -> usize {
        // An estimate for flow control: a SwarmKit task is about 512 bytes in protobuf.
        match &self.kind {
            ProposalKind::Changes(changes) => 64 + 512 * changes.len(),
        }
    }
}

/// Summary of a scheduling decision. Per-node details are recomputed on demand by rewinding to the decision.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default)]
pub struct Decision {
    /// When the scheduler decided. The change commits later.
    pub at: Time,
    /// Number of nodes that passed all filters.
    pub candidates: u32,
    /// The service's active tasks on the chosen node before the placement.
    pub of_service: u32,
    /// All active tasks on the chosen node before the placement.
    pub active: u32,
    /// Number of nodes rejected by each filter, in evaluation order.
    pub stopped: [u16; 7],
    /// The definition of the policy that ranked the nodes, as `policy` takes it. `None` for Swarm's own.
    pub policy: Option<Arc<str>>,
}

/// The reason for a change to an object. It appears in the trace for `why`, but is not stored in the object.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum ChangeReason {
    /// Cluster creation, or a new leader creating missing defaults.
    Setup = 0,
    /// A user's request.
    Request = 1,
    /// The allocator assigned ports, subnets or addresses.
    Allocated = 2,
    /// The scheduler chose the node.
    Placed(Decision) = 3,
    /// No node passed the scheduler's filters.
    Unplaceable = 4,
    /// A slot was empty.
    FillSlot = 5,
    /// An eligible node had no task of a global service.
    FillNode = 6,
    /// The node is drained, down or removed, or fails the service's constraints.
    NodeUnfit = 7,
    /// A node had a surplus or outdated task of a global service.
    Surplus = 8,
    /// The job was updated, and the task belongs to an earlier iteration.
    JobAgain = 9,
    /// The node no longer satisfies the task's constraints or reservations.
    NonCompliant = 10,
    /// The service was scaled down.
    ScaleDown = 11,
    ServiceRemoved = 12,
    /// The given task terminated, and its restart policy applies.
    Restart(TaskKey) = 13,
    /// The given task's node is down, drained or removed.
    NodeInvalid(TaskKey) = 14,
    /// The restart delay has elapsed and the old task has stopped.
    DelayOver = 15,
    /// A rolling update replaces this task.
    Update = 16,
    /// A rolling update started, completed, paused or rolled back.
    UpdateProgress = 17,
    /// An agent reported the task's status.
    Reported = 18,
    /// The node registered or missed its heartbeats, or the leader changed.
    Heartbeats = 19,
    /// The task exceeded the history limit.
    History = 20,
    /// The task had desired state REMOVE and has stopped.
    Gone = 21,
    /// The task's node was down for a day, or was removed.
    Orphaned = 22,
    /// A node joined.
    Joined = 23,
    /// A node's certificate was renewed.
    Renewed = 24,
    /// The root CA is being rotated.
    RootRotation = 25,
    /// The role manager reconciled a node's role with its spec.
    Role = 26,
    /// The rebalancer is moving the task.
    Rebalanced = 27,
}

/// The store after a transaction with a single change, kept so that the leader need not compute it again on commit.
#[derive(Clone, Debug)]
pub(crate) struct Staged {
    pub state: State,
    pub event: Event,
}

impl Staged {
    /// Whether `changes` are those of its transaction, and `base` is the state that the transaction began with.
    pub(crate) fn is_result_of(&self, base: &State, changes: &[(Change, ChangeReason)]) -> bool {
        let is_same_change = match (changes, &self.event) {
            ([(Change::Task(task), _)], Event::Task { new: Some(new), .. }) => Arc::ptr_eq(task, new),
            ([(Change::Service(service), _)], Event::Service { new: Some(new), .. }) => Arc::ptr_eq(service, new),
            _ => false,
        };
        is_same_change && self.state.index == base.index
    }
}

/// An open transaction.
#[derive(Debug)]
pub struct Transaction<'a> {
    before: &'a State,
    /// The private copy of the state, created by the first write.
    after: Option<State>,
    last_event: Option<Event>,
    now: Time,
    wall: Time,
    version: u64,
    changes: Vec<(Change, ChangeReason)>,
}

impl<'a> Transaction<'a> {
    /// Opens a transaction on `state`.
    pub fn new(state: &'a State, now: Time) -> Self {
        Self { before: state, after: None, last_event: None, now, wall: now, version: state.index, changes: Vec::new() }
    }

    /// The state with this transaction's own writes.
    pub fn state(&self) -> &State {
        self.after.as_ref().unwrap_or(self.before)
    }

    /// Sets the leader's wall-clock time, which is used for object timestamps.
    pub fn shown(mut self, wall: Time) -> Self {
        self.wall = wall;
        self
    }

    /// The leader's monotonic time, as used by timers.
    pub fn now(&self) -> Time {
        self.now
    }

    /// The leader's wall-clock time, used for timestamps and certificate validity.
    pub fn wall(&self) -> Time {
        self.wall
    }

    /// The version assigned to objects written in this transaction.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// The number of changes so far.
    pub fn len(&self) -> usize {
        self.changes.len()
    }

    /// Whether the transaction has no changes.
    pub fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    /// The changes so far, in order.
    pub fn changes(&self) -> &[(Change, ChangeReason)] {
        &self.changes
    }

    /// Consumes the transaction and returns the changes to propose.
    #[cfg(feature = "internals")]
    pub fn into_changes(self) -> Vec<(Change, ChangeReason)> {
        self.changes
    }

    /// Like [`Self::into_changes`], and also returns the resulting store if there is a single change.
    pub(crate) fn finish(self) -> (Vec<(Change, ChangeReason)>, Option<Box<Staged>>) {
        let staged = match (self.after, self.last_event) {
            (Some(state), Some(event)) if self.changes.len() == 1 => Some(Box::new(Staged { state, event })),
            _ => None,
        };
        (self.changes, staged)
    }

    fn record(&mut self, change: Change, reason: ChangeReason) {
        self.last_event = Some(self.after.get_or_insert_with(|| self.before.clone()).apply(&change));
        self.changes.push((change, reason));
    }

    /// Creates or replaces the cluster object.
    pub fn put_cluster(&mut self, mut cluster: Cluster, reason: ChangeReason) {
        if self.state().cluster.is_none() {
            cluster.meta.created_at = self.wall;
        }
        cluster.meta.version = self.version;
        cluster.meta.updated_at = self.wall;
        self.record(Change::Cluster(Arc::new(cluster)), reason);
    }

    /// Creates (with [`super::Table::next_key`]) or replaces a node.
    pub fn put_node(&mut self, mut node: Node, reason: ChangeReason) {
        if self.state().nodes.get(node.key).is_none() {
            node.meta.created_at = self.wall;
        }
        node.meta.version = self.version;
        node.meta.updated_at = self.wall;
        self.record(Change::Node(Arc::new(node)), reason);
    }

    /// Deletes a node.
    pub fn remove_node(&mut self, key: NodeKey, reason: ChangeReason) {
        self.record(Change::RemoveNode(key), reason);
    }

    /// Creates (with [`super::Table::next_key`]) or replaces a service.
    pub fn put_service(&mut self, mut service: Service, reason: ChangeReason) {
        if self.state().services.get(service.key).is_none() {
            service.meta.created_at = self.wall;
        }
        service.meta.version = self.version;
        service.meta.updated_at = self.wall;
        self.record(Change::Service(Arc::new(service)), reason);
    }

    /// Deletes a service.
    pub fn remove_service(&mut self, key: ServiceKey, reason: ChangeReason) {
        self.record(Change::RemoveService(key), reason);
    }

    /// Creates (with [`super::Table::next_key`]) or replaces a task.
    pub fn put_task(&mut self, mut task: Task, reason: ChangeReason) {
        if self.state().tasks.get(task.key).is_none() {
            task.meta.created_at = self.wall;
        }
        for stamp in [&mut task.status.timestamp, &mut task.status.applied_at] {
            if *stamp == self.now {
                *stamp = self.wall;
            }
        }
        task.meta.version = self.version;
        task.meta.updated_at = self.wall;
        self.record(Change::Task(Arc::new(task)), reason);
    }

    /// Deletes a task.
    pub fn remove_task(&mut self, key: TaskKey, reason: ChangeReason) {
        self.record(Change::RemoveTask(key), reason);
    }

    /// Creates (with [`super::Table::next_key`]) or replaces a network.
    pub fn put_network(&mut self, mut network: Network, reason: ChangeReason) {
        if self.state().networks.get(network.key).is_none() {
            network.meta.created_at = self.wall;
        }
        network.meta.version = self.version;
        network.meta.updated_at = self.wall;
        self.record(Change::Network(Arc::new(network)), reason);
    }

    /// Deletes a network.
    pub fn remove_network(&mut self, key: NetworkKey, reason: ChangeReason) {
        self.record(Change::RemoveNetwork(key), reason);
    }

    /// Creates (with [`super::Table::next_key`]) or replaces a secret or a config.
    pub fn put_file(&mut self, mut file: StoredFile, reason: ChangeReason) {
        if self.state().files.get(file.key).is_none() {
            file.meta.created_at = self.wall;
        }
        file.meta.version = self.version;
        file.meta.updated_at = self.wall;
        self.record(Change::File(Arc::new(file)), reason);
    }

    /// Deletes a secret or a config.
    pub fn remove_file(&mut self, key: FileKey, reason: ChangeReason) {
        self.record(Change::RemoveFile(key), reason);
    }
}
