//! Raft: one consensus member as a deterministic state machine.
//!
//! A [`Raft`] holds one member's state. It takes ticks, messages and proposals, and returns a [`Ready`]: what to
//! persist, send and apply. Its owner supplies the clock, network, disk and randomness, so the same calls produce the
//! same output.
//!
//! # The owner's loop
//!
//! 1. Call [`Raft::tick`] once per tick and [`Raft::step`] for each message that arrives.
//! 2. While [`Raft::has_ready`], take a [`Ready`] and then, in this order:
//!    write its snapshot, entries and hard state to the disk ([`Stored::write`]; `must_sync` says whether this needs a
//!    flush); send its messages; restore from its snapshot; apply its committed entries, giving every configuration
//!    change among them to [`Raft::apply_conf_change`]. If one of them removes the leader that it follows, it may call
//!    [`Raft::campaign`] at once, as SwarmKit does.
//! 3. Call [`Raft::advance`]. The member's own vote and its copy of an entry count only now that they are durable.
//! 4. Now and then, make a snapshot of what is applied: [`Raft::create_snapshot`] and [`Stored::put_snapshot`], then
//!    [`Raft::compact`] and [`Stored::compact`].
//!
//! A removed leader keeps sending heartbeats until its owner stops it, but has no vote and rejects proposals. The owner
//! may stop it after processing the Ready that removed it, which also carries the commit to the followers. If that
//! message is lost in a two-member group, the remaining member is stuck, as in etcd; SwarmKit transfers leadership
//! first.
//!
//! # Where to look
//!
//! | part            | what it holds                                                                   |
//! |-----------------|---------------------------------------------------------------------------------|
//! | `entry`         | log entries and configuration changes                                           |
//! | `message`       | what members say to each other                                                  |
//! | `stored`        | what is on the disk: hard state, snapshot, log                                  |
//! | `log`           | the log itself, in chunks that clones share                                     |
//! | `progress`      | what a leader knows of one follower, and its flow control                       |
//! | `member`        | the machine's state, its roles, its tick, its read access                       |
//! | `step`          | a message arrives: terms first, then the role's own handling                    |
//! | `election`      | campaigns, votes, the lease, CheckQuorum                                        |
//! | `replication`   | appends, heartbeats, the commit rule                                            |
//! | `snapshot`      | snapshots sent and received, compaction                                         |
//! | `membership`    | configuration changes, one at a time                                            |
//! | `transfer`      | handing the leadership to a chosen member                                       |
//! | `ready`         | the contract with the owner                                                     |
//! | `mutant`        | deliberate faults that prove that the tests bite                                |
//!
//! It follows the Raft paper ("In Search of an Understandable Consensus Algorithm") and, where the paper leaves a
//! choice, etcd/raft as SwarmKit configures it: CheckQuorum on, no PreVote, no learners, no joint consensus, no read
//! index. This module has no dependencies.

mod election;
mod entry;
mod log;
mod member;
mod membership;
mod message;
mod mutant;
mod progress;
mod ready;
mod replication;
mod snapshot;
mod steady;
mod step;
mod stored;
#[cfg(test)]
mod tests;
mod transfer;

pub use election::{VoteDecision, VoteRefusal};
pub use entry::{ConfChange, ConfChangeKind, Entry, EntryKind};
pub use log::Log;
pub use member::{Raft, Role};
pub use message::{Message, MessageKind};
#[cfg(any(test, feature = "mutants"))]
pub use mutant::Mutant;
pub use progress::{Progress, ProgressState};
pub use ready::Ready;
#[cfg(test)]
use replication::ProposeError;
pub use stored::{HardState, Snapshot, Stored};

/// A member's ID. IDs are never reused, and [`NONE`] is reserved.
pub type MemberId = u64;

/// A log index. The first entry has index 1.
pub type Index = u64;

/// A term: the logical time of elections. At most one leader exists in each.
pub type Term = u64;

/// The [`MemberId`] that stands for "no member".
pub const NONE: MemberId = 0;

/// The application data in a log entry. Opaque to Raft, except for its size.
pub trait Payload: Clone {
    /// What a snapshot carries: usually a handle to the whole state of the owner's state machine.
    type State: Clone + std::fmt::Debug;

    /// The number of bytes this would take on the wire. It decides how many entries fit into one message.
    fn size(&self) -> usize;
}

/// The source of randomised election timeouts, supplied by the owner.
pub trait Timeouts: Clone {
    /// A number of ticks in `low..=high`.
    fn draw(&mut self, low: u32, high: u32) -> u32;
}

/// How a member is set up. [`Config::swarm`] is what Docker Swarm uses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// This member's ID; never [`NONE`].
    pub id: MemberId,
    /// Election timeout in ticks: the lower bound of the randomised timeout, and the length of the leader lease and the
    /// CheckQuorum window.
    pub election_tick: u32,
    /// Ticks between two heartbeats of a leader.
    pub heartbeat_tick: u32,
    /// Whether a leader that hears from no majority steps down, and whether followers of a live leader refuse to vote.
    pub check_quorum: bool,
    /// Maximum bytes of entries per append message and per batch of committed entries; one entry always fits.
    pub max_message_size: usize,
    /// Maximum number of unacknowledged append messages per follower.
    pub max_inflight: usize,
}

impl Config {
    /// SwarmKit's configuration: a heartbeat each tick, elections after 10 to 19 ticks, CheckQuorum on, messages of
    /// 65,535 bytes, 256 of them in flight.
    pub fn swarm(id: MemberId) -> Self {
        Config {
            id,
            election_tick: 10,
            heartbeat_tick: 1,
            check_quorum: true,
            max_message_size: 65_535,
            max_inflight: 256,
        }
    }
}
