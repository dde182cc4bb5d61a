//! A manager: a Raft member, its applied store and, on the leader, the control loops.
//!
//! As in SwarmKit, each pass takes Raft's `Ready`, writes it to disk, sends messages, applies entries and advances.
//! Inputs are queued while a disk write is pending. A new Raft leader starts its loops and accepts proposals only once
//! its whole log is applied.
//!
//! A manager has no access to its host or the simulation. Each step borrows a `Context` and emits messages, timers and
//! trace events, which `world::manager` executes.
//!
//! Source: raft-and-security.md §1.3-§1.6, §7.

mod apply;
mod authority;
mod connection;
pub(crate) mod context;
mod disk;
mod leader;
mod links;
mod members;
mod peers;
mod relay;
mod roles;
pub(crate) mod send_queue;
mod startup;
mod steady;
pub mod steps;

pub(crate) use crate::net::SEND_TIMEOUT;
pub use disk::SwarmFailure;
pub use leader::{Leader, ReplyTarget};
pub use members::MembersView;
pub(crate) use members::RAFT_JOIN_TIMEOUT;
pub use peers::{Peer, Peers};
pub(crate) use steady::SessionService;

use super::store::{LineageId, Proposal, Staged, State};
use crate::engine::{Duration, Stream, Time};
use crate::net::HostId;
use crate::raft::{
    ConfChange, ConfChangeKind, Config, EntryKind, Index, MemberId, Message, Raft, Ready, Role, Stored, Term, Timeouts,
};
use crate::swarm::object::{Member, NodeKey};
use context::{Audit, Context, Output, Trace};
use links::VoteCheck;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// After more ticks than this without a known leader, requests fail at once instead of waiting for one.
const LEADERLESS_TICKS: u32 = 10;

/// Randomised election timeouts, drawn from the manager's own stream.
#[derive(Clone, Debug)]
pub struct ElectionTimeoutRng(pub Stream);

impl Timeouts for ElectionTimeoutRng {
    fn draw(&mut self, low: u32, high: u32) -> u32 {
        low + u32::try_from(self.0.below(u64::from(high - low) + 1)).expect("below a 32-bit bound")
    }
}

/// A manager's persistent Raft state.
#[derive(Clone, Debug)]
pub struct RaftDisk {
    /// The manager's Raft ID.
    pub member: MemberId,
    /// The lineage that its log belongs to.
    pub lineage: LineageId,
    /// Log and hard state.
    pub stored: Stored<Arc<Proposal>>,
}

/// An input to the manager's Raft loop.
#[derive(Clone, Debug)]
pub enum Input {
    /// A second has passed.
    Tick,
    /// A Raft message from a peer.
    Message(Message<Arc<Proposal>>),
    /// A proposal from the leader's loops.
    Propose(Arc<Proposal>),
    /// A membership change from the leader's loops.
    ProposeMember(ConfChange),
    /// A send to this member failed.
    Unreachable(MemberId),
    /// Whether a snapshot was delivered to this member.
    SnapshotSent(MemberId, bool),
    /// Transfer leadership to this member.
    Transfer(MemberId),
    /// Start an election now.
    Campaign,
}

/// A summary of a manager's observable state, used to tell whether cached views are still valid. Peer reachability is
/// tracked separately.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ManagerSummary {
    /// Whether it is the active leader.
    pub leads: bool,
    role: Role,
    term: Term,
    commit: Index,
    applied: (Index, Index),
    last_index: Index,
    vote: MemberId,
}

impl ManagerSummary {
    /// The commit index.
    pub fn commit(&self) -> Index {
        self.commit
    }

    /// Whether nothing but the log and the vote can differ.
    pub(crate) fn agrees_with(&self, other: &Self) -> bool {
        *self == Self { last_index: self.last_index, vote: self.vote, ..*other }
    }
}

/// A running manager.
#[derive(Clone, Debug)]
pub struct Manager {
    /// The manager's Raft ID.
    pub member: MemberId,
    /// The Raft state machine.
    pub raft: Raft<Arc<Proposal>, ElectionTimeoutRng>,
    /// The lineage that its log belongs to.
    pub lineage: LineageId,
    /// The applied store.
    pub state: Arc<State>,
    /// The other members.
    pub peers: Peers,
    pub(crate) send_queues: send_queue::SendQueues,
    /// Ticks since a leader was known.
    pub leaderless_ticks: u32,
    /// The control loops, while this manager is the leader.
    pub leader: Option<Box<Leader>>,
    /// The agent sessions that it forwards, from the agent's host to the leader's.
    pub relayed: BTreeMap<HostId, HostId>,
    /// The number of forwarded sessions that it has ended.
    closed_relays: u64,
    /// The result of the transaction that it has proposed last.
    staged: Option<Box<Staged>>,
    pending_ready: Option<Ready<Arc<Proposal>>>,
    inbox: VecDeque<Input>,
    role: Role,
    known_leader: MemberId,
    known_term: u64,
    /// The term of the last election that a leadership transfer made it start.
    transfer_term: Option<u64>,
    /// The term of the last election that its timer made it start.
    timeout_term: Option<u64>,
    observed: steps::Observed,
    last_refusal: Option<Arc<steps::RefusedVote>>,
    ticks: u64,
    /// The tick at which the CheckQuorum window last restarted: on election, membership change or leadership transfer.
    leads_since: u64,
    /// Vote requests waiting for a health check of their sender.
    vote_checks: Vec<VoteCheck>,
    vote_check_count: u64,
    /// Requests to join Raft that wait for a leader to be forwarded to.
    waiting_joins: Vec<members::WaitingJoin>,
    /// When it last stopped being the leader.
    pub led_until: Option<Time>,
    /// Whether it has learned of its removal from the cluster.
    removed: bool,
    /// The serial of the certificate last refused for each host, so that the trace reports it once.
    denied: BTreeMap<HostId, u64>,
}

impl Manager {
    /// Starts a manager from its persistent state.
    pub fn start(disk: &RaftDisk, timeouts: ElectionTimeoutRng, config: Config) -> Self {
        let raft = Raft::new(config, timeouts, disk.stored.clone());
        let mut manager = Self {
            member: disk.member,
            observed: steps::Observed::of(&raft),
            raft,
            lineage: disk.lineage,
            state: disk.stored.snapshot.as_ref().map_or_else(Arc::default, |snapshot| snapshot.data.clone()),
            peers: Peers::default(),
            send_queues: send_queue::SendQueues::default(),
            leaderless_ticks: 0,
            leader: None,
            relayed: BTreeMap::new(),
            closed_relays: 0,
            staged: None,
            pending_ready: None,
            inbox: VecDeque::new(),
            role: Role::Follower,
            known_leader: crate::raft::NONE,
            known_term: 0,
            transfer_term: None,
            timeout_term: None,
            last_refusal: None,
            ticks: 0,
            leads_since: 0,
            vote_checks: Vec::new(),
            vote_check_count: 0,
            waiting_joins: Vec::new(),
            led_until: None,
            removed: false,
            denied: BTreeMap::new(),
        };
        let members = manager.state.members.clone();
        manager.meet(&members);
        // Like SwarmKit, load the members from the log before replaying its entries.
        for entry in disk.stored.log.iter_from(disk.stored.log.first_index()) {
            let EntryKind::ConfChange(change) = &entry.kind else { continue };
            if change.kind != ConfChangeKind::RemoveMember {
                manager.meet(&[member_of(change)]);
            } else if entry.index <= disk.stored.hard_state.commit {
                manager.peers.remove(change.member);
            }
        }
        manager
    }

    /// Adds `members` as peers, or updates their hosts.
    pub fn meet(&mut self, members: &[Member]) {
        for member in members.iter().filter(|member| member.raft != self.member) {
            match self.peers.get_mut(member.raft) {
                Some(peer) => peer.host = member.host,
                None => {
                    self.peers.put(member.raft, Peer::new(member.host, self.ticks));
                }
            }
        }
    }

    /// The current summary of its observable state.
    #[inline]
    pub fn outlook(&self) -> ManagerSummary {
        ManagerSummary {
            leads: self.leads(),
            role: self.raft.role(),
            term: self.raft.term(),
            commit: self.raft.commit(),
            applied: (self.raft.applied(), self.state.index),
            last_index: self.raft.last_index(),
            vote: self.raft.vote(),
        }
    }

    /// Whether it is the leader and has started its loops.
    pub fn leads(&self) -> bool {
        self.leader.is_some()
    }

    /// The host of the known Raft leader. `local_host` is this manager's host.
    pub fn leader_host(&self, local_host: HostId) -> Option<HostId> {
        match self.raft.leader() {
            crate::raft::NONE => None,
            leader if leader == self.member => Some(local_host),
            leader => self.peers.get(leader).map(|peer| peer.host),
        }
    }

    /// Whether a peer on `host` is reachable.
    pub fn is_active(&self, host: HostId) -> bool {
        self.peers.on(host).any(|peer| peer.active)
    }

    /// Whether there has been no leader for so long that requests fail immediately.
    pub fn has_lost_quorum(&self) -> bool {
        self.raft.leader() == crate::raft::NONE && self.leaderless_ticks > LEADERLESS_TICKS
    }
}

/// Encodes a node and its host as the context of a conf change.
pub fn member_context(node: NodeKey, host: HostId) -> u64 {
    u64::from(node.0) << 32 | u64::from(host.0)
}

/// Decodes the member that a conf change refers to.
fn member_of(change: &ConfChange) -> Member {
    Member {
        raft: change.member,
        node: NodeKey(u32::try_from(change.context >> 32).expect("32 bits")),
        host: HostId(u16::try_from(change.context & 0xffff).expect("16 bits")),
    }
}

impl Manager {
    /// Handles an input, or queues it while a disk write is pending.
    pub(crate) fn input(&mut self, input: Input, cx: &mut Context<'_>) {
        if self.pending_ready.is_some() {
            self.inbox.push_back(input);
            return;
        }
        self.handle(input, cx);
        self.process_ready(cx);
    }

    /// A faster equivalent of `input(Input::Tick)`.
    pub(crate) fn tick(&mut self, cx: &mut Context<'_>) {
        if self.pending_ready.is_some() {
            return self.inbox.push_back(Input::Tick);
        }
        self.advance_clock(cx);
        self.process_ready(cx);
    }

    fn advance_clock(&mut self, cx: &mut Context<'_>) {
        if self.raft.leader() == crate::raft::NONE {
            self.leaderless_ticks += 1;
        } else {
            self.leaderless_ticks = 0;
        }
        let term = self.raft.term();
        self.raft.tick();
        if self.raft.term() != term {
            self.timeout_term = Some(self.raft.term());
        }
        self.ticks += 1;
        if let Some(silent) = self.silent_majority() {
            cx.audit(Audit::SilentMajority(silent));
        }
        self.leader_unwedge(cx);
        self.expire_member_changes(cx);
        self.retry_waiting_joins(cx);
    }

    fn handle(&mut self, input: Input, cx: &mut Context<'_>) {
        match input {
            Input::Tick => self.advance_clock(cx),
            Input::Message(message) => self.step(&message, cx),
            Input::Propose(proposal) => match self.raft.propose(proposal.clone()) {
                Ok((term, index)) => {
                    if let Some(call) = self.leader.as_ref().and_then(|leader| leader.call_of(proposal.id)) {
                        cx.trace(Trace::Proposed { call, lineage: self.lineage, term, index });
                    }
                }
                Err(_) => self.leader_proposal_lost(proposal.id, cx),
            },
            Input::ProposeMember(change) => {
                if self.raft.propose_conf_change(change).is_err() {
                    return self.member_change_lost(cx);
                }
                let changes = self.raft.log().iter_from(self.raft.applied() + 1);
                let changes = changes.filter(|entry| matches!(entry.kind, EntryKind::ConfChange(_))).count();
                if changes > 1 {
                    cx.audit(Audit::PendingChanges(changes));
                }
            }
            Input::Unreachable(member) => {
                self.raft.report_unreachable(member);
                self.raft.report_snapshot(member, false);
            }
            Input::SnapshotSent(member, done) => self.raft.report_snapshot(member, done),
            Input::Transfer(member) => {
                // A transfer begins a new window of CheckQuorum.
                self.leads_since = self.ticks;
                self.raft.transfer_leader(member);
            }
            Input::Campaign => self.raft.campaign(),
        }
    }

    /// Completes the pending `Ready` once the disk has flushed it.
    pub(crate) fn on_disk_flushed(&mut self, cx: &mut Context<'_>) {
        let Some(ready) = self.pending_ready.take() else { return };
        if cx.storage.full {
            return cx.emit(Output::Failed(disk::DISK_FULL_ERROR.into()));
        }
        cx.emit(Output::Flushed);
        self.finish(ready, cx);
        // Handle all queued inputs before the next pass, as a busy event loop would.
        while let Some(input) = self.inbox.pop_front() {
            self.handle(input, cx);
        }
        self.process_ready(cx);
    }

    /// Processes `Ready`s until there are none or a disk flush is pending.
    pub(crate) fn process_ready(&mut self, cx: &mut Context<'_>) {
        loop {
            self.note_changes(cx);
            if self.removed {
                return cx.emit(Output::Removed);
            }
            if self.pending_ready.is_some() || !self.raft.has_ready() {
                break;
            }
            let Some(messages) = self.raft.only_messages() else {
                self.start_ready(cx);
                continue;
            };
            for message in messages {
                links::send(message, &mut self.peers, &self.send_queues, &mut self.inbox, cx);
            }
            self.end_pass(cx);
        }
        self.leader_grant(cx);
    }

    /// Takes the next Ready. It is finished at once unless it has to be flushed.
    #[inline(never)]
    fn start_ready(&mut self, cx: &mut Context<'_>) {
        let ready = self.raft.ready();
        if ready.must_sync && (cx.storage.latency > Duration::ZERO || cx.storage.full) {
            self.pending_ready = Some(ready);
            cx.emit(Output::Flush);
        } else {
            self.finish(ready, cx);
        }
    }

    fn finish(&mut self, mut ready: Ready<Arc<Proposal>>, cx: &mut Context<'_>) {
        disk::write(&ready, cx);
        for message in ready.messages.drain(..) {
            links::send(message, &mut self.peers, &self.send_queues, &mut self.inbox, cx);
        }
        self.raft.recycle(ready.messages);
        if let Some(snapshot) = &ready.snapshot {
            self.restore(snapshot, cx);
        }
        self.track_role(cx);
        let version = |state: &State| state.cluster.as_ref().map(|cluster| cluster.meta.version);
        let before = version(&self.state);
        for entry in &ready.committed {
            self.apply(entry, cx);
        }
        if before != version(&self.state) {
            self.update_disk_keys(cx.storage.credentials);
        }
        self.raft.advance();
        self.end_pass(cx);
    }

    fn end_pass(&mut self, cx: &mut Context<'_>) {
        if self.raft.role() == Role::Leader && self.leader.is_none() && self.raft.applied() >= self.raft.last_index() {
            self.leader_start(cx);
        }
        self.maybe_snapshot(cx);
        self.propose_next_member_change(cx);
    }

    fn track_role(&mut self, cx: &mut Context<'_>) {
        let (role, leader, term) = (self.raft.role(), self.raft.leader(), self.raft.term());
        let is_transfer = self.transfer_term == Some(term);
        if role == Role::Candidate && self.role == Role::Candidate && term != self.known_term {
            cx.trace(Trace::Candidate { term, is_transfer });
        }
        let same_term = std::mem::replace(&mut self.known_term, term) == term;
        if role != self.role {
            let before = std::mem::replace(&mut self.role, role);
            match role {
                Role::Candidate => cx.trace(Trace::Candidate { term, is_transfer }),
                Role::Leader => {
                    self.leads_since = self.ticks;
                    cx.trace(Trace::Elected { term });
                }
                _ if before == Role::Leader => {
                    // The term is unchanged only if the leader stepped down because it lost quorum.
                    cx.trace(Trace::SteppedDown { term, no_quorum: same_term });
                }
                _ => {}
            }
            if role != Role::Leader && self.leader.is_some() {
                self.leader_stop(cx);
            }
        }
        if leader != self.known_leader {
            self.known_leader = leader;
            // Sessions forwarded to the old leader are invalid with the new one.
            self.close_relayed(None, cx);
        }
    }
}
