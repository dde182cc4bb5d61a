//! One direction of a link: its quality, packet counters and arrival times.
//!
//! A link has no generator state: the random values for its n-th packet are a pure function of its ends and n.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{Datagram, HostId, Transit};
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

    pub(crate) fn loses_everything(&self) -> bool {
        u64::from(self.loss_per_million) >= MILLION
    }
}

/// The Ethernet MTU.
pub const DEFAULT_MTU: u16 = 1_500;

const MILLION: u64 = 1_000_000;
/// Linux's TCP_RTO_MIN: the initial retransmission timeout on a fast link.
const RTO_MIN: Duration = Duration::from_millis(200);
/// Linux's TCP_RTO_MAX: the upper bound of the exponential backoff.
const RTO_MAX: Duration = Duration::from_secs(120);
/// Linux's net.ipv4.tcp_retries2.
const RETRIES: u64 = 15;
/// Counter values reserved per packet, so that an extra random value for one packet does not affect the next.
const COUNTERS_PER_PACKET: u64 = 32;

/// The default link quality and its per-pair overrides.
#[derive(Clone, Debug)]
pub(super) struct Links {
    default: LinkSpec,
    overrides: Arc<BTreeMap<(HostId, HostId), LinkSpec>>,
}

impl Links {
    pub(super) fn new(default: LinkSpec) -> Links {
        Links { default, overrides: Arc::default() }
    }

    pub(super) fn default_link(&self) -> LinkSpec {
        self.default
    }

    pub(super) fn overridden(&self) -> impl Iterator<Item = (HostId, HostId, LinkSpec)> {
        self.overrides.iter().map(|(&(a, b), &spec)| (a, b, spec))
    }

    pub(super) fn set_default(&mut self, spec: LinkSpec) {
        self.default = spec;
    }

    pub(super) fn set(&mut self, a: HostId, b: HostId, spec: LinkSpec) {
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

    /// When the last segment to or from a peer arrives, if any has been sent.
    pub(super) fn last_arrival(&self, peer: HostId) -> Option<Time> {
        let routes = [false, true].map(|outgoing| route(peer, outgoing));
        let used = routes.iter().filter_map(|route| self.routes.binary_search(route).ok());
        used.map(|at| self.states[at].last_arrival).max()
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
    key: Key,
}

#[inline]
fn occurs(key: &Key, counter: u64, per_million: u32) -> bool {
    per_million > 0 && key.below(counter, MILLION) < u64::from(per_million)
}

#[inline]
fn latency(key: &Key, counter: u64, spec: &LinkSpec) -> Duration {
    let jitter = spec.jitter.max(Duration::ZERO).as_nanos() as u64;
    spec.latency + Duration::from_nanos(key.below(counter, jitter) as i64)
}

impl LinkState {
    /// Sends a segment, retransmitting it on loss.
    #[inline]
    pub(super) fn stream(&mut self, now: Time, spec: &LinkSpec) -> Transit {
        let counter = self.segments * COUNTERS_PER_PACKET;
        self.segments += 1;
        let mut delay = spec.latency;
        if spec.jitter > Duration::ZERO || spec.loss_per_million > 0 {
            let key = self.key;
            delay = latency(&key, counter, spec);
            let (mut rto, mut tries) = (RTO_MIN, 0);
            while occurs(&key, counter + 1 + tries, spec.loss_per_million) {
                delay += rto;
                rto = (rto * 2).min(RTO_MAX);
                tries += 1;
                if tries > RETRIES {
                    return Transit::Vanishes;
                }
            }
        }
        self.last_arrival = self.last_arrival.max(now + delay);
        Transit::Arrives(self.last_arrival)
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
