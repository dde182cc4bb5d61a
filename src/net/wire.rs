//! One direction of a link: its quality, packet counters and arrival times.
//!
//! A link has no generator state: the random values for its n-th packet are a pure function of its ends and n.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Datagram, HostId};
use crate::engine::{Duration, Key, Time};

/// The quality of a link in one direction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, Debug)]
pub struct LinkSpec {
    /// The minimum delay of a packet.
    pub latency: Duration,
    /// An extra delay is drawn uniformly from `0..jitter`.
    pub jitter: Duration,
    /// Packets lost per million.
    pub loss_per_million: u32,
    /// Datagrams duplicated per million. Streams never deliver duplicates.
    pub duplicate_per_million: u32,
    /// The MTU in bytes; 0 means the default of 1500.
    pub mtu: u16,
}

impl LinkSpec {
    /// The effective MTU in bytes.
    pub fn mtu(&self) -> u16 {
        if self.mtu == 0 { DEFAULT_MTU } else { self.mtu }
    }

    pub(super) fn loses_everything(&self) -> bool {
        u64::from(self.loss_per_million) >= MILLION
    }

    pub(crate) fn is_lossy(&self) -> bool {
        self.loss_per_million > 0
    }

    #[inline]
    pub(super) fn loses_some(&self) -> bool {
        self.loss_per_million > 0 && !self.loses_everything()
    }

    /// The upper bound of a packet's delay.
    pub(crate) fn longest_delay(&self) -> Duration {
        self.latency + self.jitter.max(Duration::ZERO)
    }
}

/// The Ethernet MTU.
pub const DEFAULT_MTU: u16 = 1_500;

const MILLION: u64 = 1_000_000;
/// Counter values reserved per packet, so that an extra random value for one packet does not affect the next.
const COUNTERS_PER_PACKET: u64 = 32;

/// The default link quality and its per-pair overrides.
#[derive(Clone, Debug)]
pub(super) struct Links {
    default: LinkSpec,
    overrides: Arc<BTreeMap<(HostId, HostId), LinkSpec>>,
    /// Whether some link has ever lost every packet, or delayed replies. Every packet asks, and mostly neither holds.
    had_total_loss: bool,
    had_delays: bool,
}

impl Links {
    pub(super) fn new(default: LinkSpec) -> Links {
        let mut links = Links { default, overrides: Arc::default(), had_total_loss: false, had_delays: false };
        links.note(default);
        links
    }

    fn note(&mut self, spec: LinkSpec) {
        self.had_total_loss |= spec.loses_everything();
        self.had_delays |= spec.delays_replies();
    }

    #[inline]
    pub(super) fn may_have_total_loss(&self) -> bool {
        self.had_total_loss
    }

    #[inline]
    pub(super) fn delays_replies(&self, a: HostId, b: HostId) -> bool {
        self.had_delays && self.get(a, b).delays_replies()
    }

    /// Whether every link has always been fast and lossless.
    pub(super) fn were_always_ideal(&self) -> bool {
        !self.had_total_loss && !self.had_delays
    }

    pub(super) fn default_link(&self) -> LinkSpec {
        self.default
    }

    pub(super) fn overridden(&self) -> impl Iterator<Item = (HostId, HostId, LinkSpec)> {
        self.overrides.iter().map(|(&(a, b), &spec)| (a, b, spec))
    }

    pub(super) fn set_default(&mut self, spec: LinkSpec) {
        self.note(spec);
        self.default = spec;
    }

    pub(super) fn set(&mut self, a: HostId, b: HostId, spec: LinkSpec) {
        self.note(spec);
        let overrides = Arc::make_mut(&mut self.overrides);
        overrides.insert((a, b), spec);
        overrides.insert((b, a), spec);
    }

    pub(super) fn reset(&mut self, a: HostId, b: HostId) {
        let overrides = Arc::make_mut(&mut self.overrides);
        overrides.remove(&(a, b));
        overrides.remove(&(b, a));
    }

    #[inline]
    pub(super) fn get(&self, a: HostId, b: HostId) -> LinkSpec {
        if self.overrides.is_empty() {
            return self.default;
        }
        self.overrides.get(&(a, b)).copied().unwrap_or(self.default)
    }
}

/// The state of the links between one host and lower-numbered hosts. A direction is added on first use.
#[derive(Clone, Default, Debug)]
pub(super) struct LinkStates {
    /// Twice the peer's index, plus one for the outgoing direction. Sorted, and stored apart from `states` so that a
    /// search touches few cache lines.
    routes: Vec<u32>,
    states: Vec<LinkState>,
}

impl LinkStates {
    #[inline]
    pub(super) fn get(&mut self, peer: HostId, outgoing: bool, key: impl FnOnce() -> Key) -> &mut LinkState {
        let route = route(peer, outgoing);
        let at = self.routes.binary_search(&route).unwrap_or_else(|at| self.insert(at, route, key()));
        &mut self.states[at]
    }

    #[cold]
    fn insert(&mut self, at: usize, route: u32, key: Key) -> usize {
        self.routes.insert(at, route);
        self.states.insert(at, LinkState { segments: 0, datagrams: 0, last_arrival: Time::MIN, key });
        at
    }

    pub(super) fn weight(&self) -> usize {
        self.states.len() * (size_of::<LinkState>() + size_of::<u32>())
    }
}

#[inline]
fn route(peer: HostId, outgoing: bool) -> u32 {
    u32::from(peer.0) * 2 + u32::from(outgoing)
}

/// One direction between two hosts.
#[derive(Clone, Debug)]
pub(super) struct LinkState {
    segments: u64,
    datagrams: u64,
    /// When the last segment sent arrives.
    last_arrival: Time,
    /// The random key for segments.
    pub(super) key: Key,
}

#[inline]
pub(super) fn occurs(key: &Key, counter: u64, per_million: u32) -> bool {
    per_million > 0 && key.below(counter, MILLION) < u64::from(per_million)
}

#[inline]
fn latency(key: &Key, counter: u64, spec: &LinkSpec) -> Duration {
    let jitter = spec.jitter.max(Duration::ZERO).as_nanos() as u64;
    spec.latency + Duration::from_nanos(key.below(counter, jitter) as i64)
}

impl LinkState {
    /// Reserves the random values of the next segment.
    #[inline]
    pub(super) fn next_counter(&mut self) -> u64 {
        self.segments += 1;
        (self.segments - 1) * COUNTERS_PER_PACKET
    }

    /// When a segment arrives: after its latency, and not before the previous one.
    #[inline]
    pub(super) fn arrival(&mut self, sent: Time, counter: u64, spec: &LinkSpec) -> Time {
        self.last_arrival = self.last_arrival.max(sent + latency(&self.key, counter, spec));
        self.last_arrival
    }

    pub(super) fn limit_arrivals(&mut self, latest: Time) {
        self.last_arrival = self.last_arrival.min(latest);
    }

    /// Sends a datagram. `key` is called only if the link has jitter, loss or duplication.
    #[inline]
    pub(super) fn datagram(&mut self, now: Time, spec: &LinkSpec, key: impl FnOnce() -> Key) -> Datagram {
        let counter = self.datagrams * COUNTERS_PER_PACKET;
        self.datagrams += 1;
        if spec.jitter <= Duration::ZERO && spec.loss_per_million == 0 && spec.duplicate_per_million == 0 {
            return Datagram::Arrives(now + spec.latency);
        }
        let key = key();
        if occurs(&key, counter + 1, spec.loss_per_million) {
            return Datagram::Lost;
        }
        let at = now + latency(&key, counter, spec);
        if occurs(&key, counter + 2, spec.duplicate_per_million) {
            return Datagram::Twice(at, now + latency(&key, counter + 3, spec));
        }
        Datagram::Arrives(at)
    }
}
