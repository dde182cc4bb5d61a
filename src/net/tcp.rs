//! Linux's retransmission timers, and the draw that decides each transmission on a lossy link.
//!
//! The network keeps no lost segment. The connection that sent it does, and asks again when its retry is due.
//!
//! Source: raft-and-security.md §1.10.

use super::quality::NEGLIGIBLE_ROUND_TRIP;
use super::wire::occurs;
use super::{HostId, LinkSpec, Net, Transit};
use crate::engine::{Duration, Key, Time};
use std::hash::Hash;

/// Linux's `TCP_RTO_MIN`.
pub(crate) const MIN_RTO: Duration = Duration::from_millis(200);
/// Linux's `TCP_RTO_MAX`.
pub(crate) const MAX_RTO: Duration = Duration::from_secs(120);
/// When Linux gives up retransmitting, with the default `tcp_retries2`.
pub(crate) const RETRANSMISSION_LIMIT: Duration = Duration::from_secs(924);

/// The time until a lost segment is first sent again.
pub(crate) fn first_timeout(round_trip: Duration) -> Duration {
    (MIN_RTO + round_trip).min(MAX_RTO)
}

/// The outcome of sending a segment once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transmission {
    Lost,
    /// The segment arrives, but its acknowledgement is lost.
    Unacknowledged,
    Acknowledged,
}

/// The random loss that one connection meets on a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Loss {
    per_million: u32,
    key: Key,
}

impl Loss {
    /// Everything that a connection sends in one instant is one segment, and so has one outcome.
    pub(crate) fn draw(&self, at: Time) -> Transmission {
        let counter = (at.nanos() as u64).wrapping_mul(2);
        if occurs(&self.key, counter, self.per_million) {
            Transmission::Lost
        } else if occurs(&self.key, counter + 1, self.per_million) {
            Transmission::Unacknowledged
        } else {
            Transmission::Acknowledged
        }
    }
}

impl Net {
    /// The [`first_timeout`] of a connection whose timers are not modelled to the kernel's tick, as Raft's are.
    pub(crate) fn retransmission_timeout(&self, round_trip: Duration) -> Duration {
        if round_trip <= NEGLIGIBLE_ROUND_TRIP || self.ignores_round_trips {
            return MIN_RTO;
        }
        first_timeout(round_trip)
    }

    /// When a segment that was first sent at `since`, and has been lost again `now`, is sent next. The timeout doubles.
    pub(crate) fn next_retransmission(&self, since: Time, now: Time, round_trip: Duration) -> Time {
        now + (now - since + self.retransmission_timeout(round_trip)).min(MAX_RTO)
    }

    /// The loss of a connection from `a` to `b`, if their link loses some packets but not all.
    #[inline]
    pub(crate) fn loss(&self, a: HostId, b: HostId, connection: impl Hash) -> Option<Loss> {
        if !self.delays_replies(a, b) {
            return None;
        }
        self.loss_on(self.link(a, b), (a, b, connection))
    }

    /// Like [`Self::loss`], for a link that need not be between two hosts.
    #[inline]
    pub(crate) fn loss_on(&self, link: LinkSpec, connection: impl Hash) -> Option<Loss> {
        if !link.loses_some() || self.earlier_model.is_some() {
            return None;
        }
        Some(Loss { per_million: link.loss_per_million, key: self.seed.key("link loss", &connection) })
    }

    /// Sends a segment that no other waits behind, such as a reset. Its retransmissions are drawn at once, but only
    /// those within `timeout`.
    pub(crate) fn lone_segment(&mut self, now: Time, a: HostId, b: HostId, port: u16, timeout: Duration) -> Transit {
        let Transit::Arrives(arrival) = self.segment(now, a, b, port) else { return Transit::Vanishes };
        let Some(loss) = self.loss(a, b, port) else { return Transit::Arrives(arrival) };
        let mut sent = now;
        while sent - now < timeout {
            if loss.draw(sent) != Transmission::Lost {
                return Transit::Arrives(arrival + (sent - now));
            }
            sent = self.next_retransmission(now, sent, self.link(a, b).round_trip());
        }
        Transit::Vanishes
    }
}
