//! What a link's settings mean for the hosts that use it. The model, conditions, views and `why` all ask here.
//!
//! Source: raft-and-security.md §1.10.

use super::{HostId, LinkSpec, Net};
use crate::engine::Duration;

/// The longest round trip at which Raft's messages need no queue, because a manager sends too few to fill it.
pub(super) const NEGLIGIBLE_ROUND_TRIP: Duration = Duration::from_millis(10);
/// From this round trip on, gossip's probes time out, and a pending write's two Raft messages a second fill the queue.
const UNSTABLE_ROUND_TRIP: Duration = Duration::from_millis(500);
/// How long a Raft message or a health check may take: `SendTimeout` of SwarmKit's transport.
pub(crate) const SEND_TIMEOUT: Duration = Duration::from_secs(2);
/// The loss rate, per million, from which one round trip in ten is retransmitted.
const UNSTABLE_LOSS: u32 = 50_000;
/// The loss rate, per million, from which most round trips fail. Each failure doubles TCP's timeout, so a connection
/// then spends most of its time in backoff.
const HEAVY_LOSS: u32 = 300_000;
/// The loss rate, per million, from which gossip fails. Real nodes stayed in touch at 50 % and not at 90 %; this is midway.
const EXTREME_LOSS: u32 = 700_000;

/// The effect of a link's latency, jitter and loss, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Quality {
    /// It loses nothing, and causes no timeout.
    Sound,
    /// It loses a few packets, which TCP hides.
    Lossy,
    /// Heartbeats and writes can time out.
    Unstable,
    /// Raft's messages arrive, but most replies come after the sender's timeout.
    TooSlow,
    /// Most round trips fail.
    TooLossy,
    /// Even gossip, which repeats its messages many times, takes the peer for dead.
    NearlyDead,
    /// It loses every packet, which is the same as a cut.
    Dead,
}

impl LinkSpec {
    /// The mean time of a packet and its reply.
    pub(crate) fn round_trip(&self) -> Duration {
        self.latency * 2 + self.jitter.max(Duration::ZERO)
    }

    /// How long the first gRPC call on a connection takes, if that was dialled `head_start` earlier. TCP, TLS and the
    /// server's HTTP/2 preface take one round trip each, and the call a fourth.
    pub(crate) fn first_call_time(&self, head_start: Duration) -> Duration {
        let handshakes = self.round_trip() * 3;
        (handshakes - head_start).max(Duration::ZERO) + self.round_trip()
    }

    pub(crate) fn quality(&self) -> Quality {
        if self.loses_everything() {
            Quality::Dead
        } else if self.loss_per_million >= EXTREME_LOSS {
            Quality::NearlyDead
        } else if self.loss_per_million >= HEAVY_LOSS {
            Quality::TooLossy
        } else if self.round_trip() >= SEND_TIMEOUT {
            Quality::TooSlow
        } else if self.loss_per_million >= UNSTABLE_LOSS || self.longest_delay() * 2 >= UNSTABLE_ROUND_TRIP {
            Quality::Unstable
        } else if self.loss_per_million > 0 {
            Quality::Lossy
        } else {
            Quality::Sound
        }
    }

    #[inline]
    pub(super) fn delays_replies(&self) -> bool {
        self.loses_some() || self.round_trip() > NEGLIGIBLE_ROUND_TRIP
    }
}

impl Net {
    /// The quality of the link between two hosts, whether or not it is cut.
    pub(crate) fn quality(&self, a: HostId, b: HostId) -> Quality {
        if a == b {
            return Quality::Sound;
        }
        self.quality_of(self.link(a, b))
    }

    /// The quality that a link with these settings has in this network.
    pub(crate) fn quality_of(&self, link: LinkSpec) -> Quality {
        match self.earlier_model {
            Some(model) => model.quality(link),
            None => link.quality(),
        }
    }

    /// Whether enough packets cross the link for gossip's failure detector, unless it is cut.
    pub(crate) fn carries_gossip(&self, a: HostId, b: HostId) -> bool {
        !self.delays_replies(a, b) || self.quality(a, b) < Quality::NearlyDead
    }

    /// Whether no packet gets from `a` to `b`, because the link is cut or loses them all.
    pub(crate) fn is_severed(&self, a: HostId, b: HostId) -> bool {
        self.is_cut(a, b) || self.is_dead(a, b)
    }

    #[inline]
    pub(super) fn is_dead(&self, a: HostId, b: HostId) -> bool {
        self.links.may_have_total_loss() && self.earlier_model.is_none() && self.quality(a, b) == Quality::Dead
    }

    /// Whether a reply can take so long that it matters whether the sender waits for it.
    #[inline]
    pub(crate) fn delays_replies(&self, a: HostId, b: HostId) -> bool {
        self.links.delays_replies(a, b) && a != b && self.earlier_model.is_none()
    }
}
