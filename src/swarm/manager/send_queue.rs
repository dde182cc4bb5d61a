//! The Raft messages that wait for one peer.
//!
//! SwarmKit's transport (`raft/transport/peer.go`) makes one call at a time, and waits up to [`SEND_TIMEOUT`] for its
//! reply. A slow link therefore limits the rate of messages, and does not only delay them.
//!
//! Source: raft-and-security.md §1.10.

use crate::engine::{EventId, Time};
use crate::net::{HostId, Net, SEND_TIMEOUT, Transmission};
use crate::swarm::rpc::Packet;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// The size of SwarmKit's channel for each peer.
const CAPACITY: usize = 4096;

/// A manager's queues, by the peer's host.
#[derive(Clone, Debug, Default)]
pub(crate) struct SendQueues(BTreeMap<HostId, SendQueue>);

impl SendQueues {
    /// Whether a message goes through the queue. Otherwise the reply is immediate, and the message is simply sent.
    #[inline]
    pub(crate) fn is_needed(&self, net: &Net, from: HostId, to: HostId) -> bool {
        net.delays_replies(from, to) || self.call(to).is_some()
    }

    #[inline]
    pub(crate) fn call(&self, peer: HostId) -> Option<&Call> {
        if self.0.is_empty() {
            return None;
        }
        self.0.get(&peer)?.call.as_ref()
    }

    /// Whether messages to this peer have waited for longer than one call may take.
    pub(crate) fn has_backlog(&self, peer: HostId, now: Time) -> bool {
        self.call(peer).is_some_and(|call| now - call.message.queued > SEND_TIMEOUT)
    }

    /// The number of messages to this peer whose calls have yet to start.
    pub(crate) fn length(&self, peer: HostId) -> usize {
        self.0.get(&peer).map_or(0, |queue| queue.waiting.len())
    }

    pub(crate) fn get_mut(&mut self, peer: HostId) -> Option<&mut SendQueue> {
        self.0.get_mut(&peer)
    }

    /// Returns false, and drops the message, if the queue is full.
    pub(crate) fn push(&mut self, message: QueuedMessage) -> bool {
        let waiting = &mut self.0.entry(message.packet.to).or_default().waiting;
        if waiting.len() == CAPACITY {
            return false;
        }
        waiting.push_back(message);
        true
    }
}

#[derive(Clone, Debug)]
pub(crate) struct QueuedMessage {
    pub(crate) packet: Arc<Packet>,
    pub(crate) queued: Time,
    /// Its cause in the trace.
    pub(crate) landmark: EventId,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct SendQueue {
    pub(crate) waiting: VecDeque<QueuedMessage>,
    pub(crate) call: Option<Call>,
    /// The deadlines of calls whose timers have yet to fire. A timer cannot be cancelled when its call ends.
    timers: VecDeque<Time>,
}

impl SendQueue {
    /// Starts a call, and returns the time for which the caller must set a timer.
    pub(crate) fn start_call(&mut self, message: QueuedMessage, now: Time) -> Time {
        let call = self.call.insert(Call { message, started: now, retry_at: None, progress: Progress::Unsent });
        self.timers.push_back(call.deadline());
        call.deadline()
    }

    /// Handles a timeout, and returns whether a send has failed: the current call, or one that bypassed the queue.
    pub(crate) fn on_timeout(&mut self, now: Time) -> bool {
        let is_own_timer = self.timers.front().is_some_and(|deadline| *deadline <= now);
        if is_own_timer {
            self.timers.pop_front();
        }
        match &self.call {
            Some(call) => call.deadline() <= now,
            None => !is_own_timer,
        }
    }
}

/// The message whose reply the sender waits for.
#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub(crate) message: QueuedMessage,
    pub(crate) started: Time,
    /// The connection's next retransmission, if the call waits for it.
    pub(crate) retry_at: Option<Time>,
    progress: Progress,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// No copy has got through.
    Unsent,
    /// A copy has got through, but whatever comes back is lost.
    Unacknowledged,
    /// Likewise, and the peer has replied.
    ReplyLost,
    /// The peer's reply will get through.
    Acknowledged,
}

/// What a transmission carries across the link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Nothing,
    Message,
    Reply,
}

impl Call {
    pub(crate) fn deadline(&self) -> Time {
        self.started + SEND_TIMEOUT
    }

    pub(crate) fn on_transmission(&mut self, transmission: Transmission) -> Delivery {
        let (progress, delivery) = match (self.progress, transmission) {
            (Progress::Unsent, Transmission::Unacknowledged) => (Progress::Unacknowledged, Delivery::Message),
            (Progress::Unsent, Transmission::Acknowledged) => (Progress::Acknowledged, Delivery::Message),
            (Progress::ReplyLost, Transmission::Acknowledged) => (Progress::Acknowledged, Delivery::Reply),
            (_, Transmission::Acknowledged) => (Progress::Acknowledged, Delivery::Nothing),
            (progress, _) => (progress, Delivery::Nothing),
        };
        self.progress = progress;
        delivery
    }

    /// Returns whether the peer's reply reaches the sender.
    pub(crate) fn on_reply(&mut self) -> bool {
        if self.progress == Progress::Unacknowledged {
            self.progress = Progress::ReplyLost;
        }
        self.progress == Progress::Acknowledged
    }
}
