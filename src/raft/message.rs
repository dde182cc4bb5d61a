//! Messages between members.
//!
//! The Raft paper's RPCs, split into requests and responses as in etcd/raft. All kinds share one struct; fields that a
//! kind does not use are zero.

use std::sync::Arc;

use super::{Entry, Index, MemberId, NONE, Payload, Snapshot, Term};

/// The message type. There is no PreVote, because SwarmKit disables it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MessageKind {
    /// Entries to append. `index` and `log_term` name the entry before them; `commit` is the leader's.
    Append = 0,
    /// Response to `Append`. `index` is the last matching index or, with `reject`, the rejected one; `reject_hint` and
    /// `log_term` then identify an entry where the logs may match.
    AppendResponse = 1,
    /// A candidate's vote request. `index` and `log_term` identify its last entry.
    Vote = 2,
    /// Response to `Vote`: granted unless `reject` is set.
    VoteResponse = 3,
    /// The leader is alive. `commit` is capped at what the receiver is known to hold.
    Heartbeat = 4,
    HeartbeatResponse = 5,
    /// A snapshot, in place of entries that the leader no longer has.
    Snapshot = 6,
    /// Leadership transfer: the receiver must campaign immediately.
    TimeoutNow = 7,
    /// A follower hands a transfer request on to its leader; `from` is the member that should lead.
    TransferLeader = 8,
}

/// A message from one member to another.
#[derive(Clone, Debug)]
pub struct Message<D: Payload> {
    /// The message type.
    pub kind: MessageKind,
    /// The receiver.
    pub to: MemberId,
    /// The sender.
    pub from: MemberId,
    /// The sender's term (of a granted vote: the term of the request).
    pub term: Term,
    /// The term of the entry at `index`, or at `reject_hint` in a rejection.
    pub log_term: Term,
    /// A log index; its meaning depends on the kind.
    pub index: Index,
    /// The entries of an append, consecutive from `index + 1`.
    pub entries: Vec<Entry<D>>,
    /// A commit index.
    pub commit: Index,
    /// Whether the request was rejected.
    pub reject: bool,
    /// In a rejected append: where to try next.
    pub reject_hint: Index,
    /// In a vote request: the campaign is a leadership transfer, so the lease does not apply.
    pub campaign_transfer: bool,
    /// The snapshot of a snapshot message.
    pub snapshot: Option<Arc<Snapshot<D>>>,
}

impl<D: Payload> Message<D> {
    /// A message of this kind to this member, everything else zero. The machine fills in sender and term on sending.
    pub fn new(kind: MessageKind, to: MemberId) -> Self {
        Message {
            kind,
            to,
            from: NONE,
            term: 0,
            log_term: 0,
            index: 0,
            entries: Vec::new(),
            commit: 0,
            reject: false,
            reject_hint: 0,
            campaign_transfer: false,
            snapshot: None,
        }
    }

    /// Whether this is a response to a request.
    pub fn is_response(&self) -> bool {
        matches!(self.kind, MessageKind::AppendResponse | MessageKind::VoteResponse | MessageKind::HeartbeatResponse)
    }
}
