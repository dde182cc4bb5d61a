//! The Ready/advance interface: what the owner must persist, send and apply.
//!
//! Follows etcd/raft's synchronous mode: each Ready is fully processed before the next, and a member's self-addressed
//! responses are delivered only afterwards.

use std::sync::Arc;
use std::vec::Drain;

use super::mutant::Mutant;
use super::{Entry, HardState, Index, MemberId, Message, Payload, Raft, Role, Snapshot, Term, Timeouts};

/// What the owner has to do next: write (the snapshot first, if there is one), send, restore, apply; then it calls
/// [`Raft::advance`].
#[derive(Clone, Debug)]
pub struct Ready<D: Payload> {
    /// The role and the known leader, if one of them changed. For information.
    #[cfg_attr(not(feature = "internals"), expect(dead_code, reason = "tests compare it with the Ready of etcd/raft"))]
    pub soft_state: Option<(Role, MemberId)>,
    /// To write to the disk, if it changed.
    pub hard_state: Option<HardState>,
    /// To append to the log on the disk, replacing what overlaps. After the snapshot, if there is one.
    pub entries: Vec<Entry<D>>,
    /// A snapshot from the leader: to write to the disk in place of the whole log, and to restore from.
    pub snapshot: Option<Arc<Snapshot<D>>>,
    /// To send once all of the above is durable. As in SwarmKit, a snapshot lists the current voters rather than those
    /// at its index, because a member that joined later would reject a snapshot that omits it. This requires that IDs
    /// are never reused.
    pub messages: Vec<Message<D>>,
    /// To apply, in order.
    pub committed: Vec<Entry<D>>,
    /// Whether the disk must have flushed the write before anything is sent: a term, a vote, an entry or a snapshot
    /// is new. A mere advance of the commit index may be lost.
    pub must_sync: bool,
}

/// State to update when the owner calls `advance`.
#[derive(Clone, Debug)]
pub(super) struct Outstanding<D: Payload> {
    last_entry: Option<(Index, Term)>,
    snapshot: Option<Index>,
    applied: Index,
    /// Self-addressed responses: this member's vote and acknowledgements of its own entries.
    self_responses: Vec<Message<D>>,
}

impl<D: Payload, T: Timeouts> Raft<D, T> {
    /// Whether there is something to do. Never while a Ready is being worked on.
    #[inline]
    pub fn has_ready(&self) -> bool {
        self.outstanding.is_none() && (!self.messages.is_empty() || self.has_more_than_messages())
    }

    /// Whether there is something to write, to restore, to apply or to announce.
    #[inline]
    fn has_more_than_messages(&self) -> bool {
        !self.messages_after_append.is_empty()
            || self.stable < self.log.last_index()
            || self.can_apply()
            || self.unstable_snapshot.is_some()
            || self.hard_state() != self.prev_hard_state
            || (self.role, self.leader) != self.prev_soft_state
    }

    /// Hands out the messages if the next Ready would hold nothing else, as after most ticks and heartbeats. No
    /// [`Raft::advance`] follows.
    #[inline]
    pub(crate) fn only_messages(&mut self) -> Option<Drain<'_, Message<D>>> {
        // A snapshot's voters are filled in by `ready`.
        let plain = self.outstanding.is_none() && self.messages.iter().all(|message| message.snapshot.is_none());
        (plain && !self.has_more_than_messages()).then(|| self.messages.drain(..))
    }

    /// Whether committed entries wait to be applied and may be: a snapshot goes first.
    fn can_apply(&self) -> bool {
        self.unstable_snapshot.is_none() && self.applied < self.may_apply_to()
    }

    fn may_apply_to(&self) -> Index {
        if self.has(Mutant::ApplyUncommitted) { self.log.last_index() } else { self.commit }
    }

    /// Hands out everything there is to do.
    pub fn ready(&mut self) -> Ready<D> {
        assert!(self.outstanding.is_none(), "one Ready at a time: advance comes before the next");
        let max_size = self.config.max_message_size;
        let late = self.has(Mutant::ReplyBeforeWrite) && !self.messages_after_append.is_empty();
        let first_unstable = if late { self.log.last_index() } else { self.stable } + 1;
        let entries = if first_unstable > self.log.last_index() {
            Vec::new()
        } else {
            self.log.iter_from(first_unstable).cloned().collect()
        };
        let committed = if self.can_apply() {
            let committed = self.log.entries(self.applied + 1, self.may_apply_to() + 1, max_size);
            committed.expect("entries stay in the log until they are applied")
        } else {
            Vec::new()
        };
        let (hard_state, soft_state) = (self.hard_state(), (self.role, self.leader));
        let prev = self.prev_hard_state;
        let mut messages = std::mem::replace(&mut self.messages, self.spare_lists.pop().unwrap_or_default());
        let mut self_responses = self.spare_lists.pop().unwrap_or_default();
        for message in self.messages_after_append.drain(..) {
            if message.to == self.config.id { self_responses.push(message) } else { messages.push(message) }
        }
        for snapshot in messages.iter_mut().filter_map(|message| message.snapshot.as_mut()) {
            if !self.voters().eq(snapshot.voters.iter().copied()) {
                Arc::make_mut(snapshot).voters = self.voters().collect();
            }
        }
        let ready = Ready {
            soft_state: (soft_state != self.prev_soft_state).then_some(soft_state),
            hard_state: (hard_state != prev).then_some(hard_state),
            must_sync: !entries.is_empty()
                || self.unstable_snapshot.is_some()
                || (hard_state.term, hard_state.vote) != (prev.term, prev.vote),
            snapshot: self.unstable_snapshot.clone(),
            entries,
            messages,
            committed,
        };
        self.prev_hard_state = hard_state;
        self.prev_soft_state = soft_state;
        self.outstanding = Some(Outstanding {
            last_entry: ready.entries.last().map(|entry| (entry.index, entry.term)),
            snapshot: ready.snapshot.as_ref().map(|snapshot| snapshot.index),
            applied: ready.committed.last().map_or(0, |entry| entry.index),
            self_responses,
        });
        ready
    }

    /// Takes back [`Ready::messages`] once they are sent, so that the next Ready need not allocate. Optional.
    pub(crate) fn recycle(&mut self, mut messages: Vec<Message<D>>) {
        messages.clear();
        self.spare_lists.push(messages);
    }

    /// Signals that the owner has processed the last Ready.
    pub fn advance(&mut self) {
        let done = self.outstanding.take().expect("advance follows a Ready");
        for response in &done.self_responses {
            self.receive(response);
        }
        self.recycle(done.self_responses);
        if let Some((index, term)) = done.last_entry
            && self.log.matches(index, term)
        {
            // If it does not match, the entry was replaced while it was being written.
            self.stable = self.stable.max(index);
        }
        if let Some(index) = done.snapshot {
            if self.unstable_snapshot.as_ref().is_some_and(|snapshot| snapshot.index == index) {
                self.snapshot = self.unstable_snapshot.take();
            }
            self.applied = self.applied.max(index);
        }
        self.applied = self.applied.max(done.applied);
        if std::mem::take(&mut self.campaign_wanted) {
            self.hup(false);
        }
    }
}
