//! A manager's Raft peers, with their reachability and dial backoff.
//!
//! There are few peers and every Raft message looks one up, so a flat list is faster than a map.
//!
//! Source: raft-and-security.md §1.2, §1.6.

use super::connection::Connection;
use super::context::Context;
use crate::engine::{Duration, Key, Time};
use crate::net::{HostId, SEND_TIMEOUT};
use crate::raft::MemberId;

/// Backoff after the first failed dial. Each further failure multiplies it by 1.6.
const BACKOFF: Duration = Duration::from_secs(1);
/// Upper bound of the backoff, before ±20 % jitter.
const BACKOFF_MAX: Duration = Duration::from_secs(8);

/// Another Raft member.
#[derive(Clone, Copy, Debug)]
pub struct Peer {
    /// The peer's host.
    pub host: HostId,
    /// Whether the last send succeeded.
    pub active: bool,
    /// Number of consecutive failed dials.
    failed_dials: u32,
    /// The manager's tick at the last message from this peer.
    pub(super) last_heard: u64,
    /// The end of the dial backoff. Sends fail immediately until then.
    dial_at: Time,
    /// `None` until the manager has dialled the peer.
    pub(crate) connection: Option<Connection>,
}

impl Peer {
    /// Creates an inactive peer whose last contact is the given tick.
    pub fn new(host: HostId, tick: u64) -> Self {
        Self { host, active: false, failed_dials: 0, last_heard: tick, dial_at: Time::MIN, connection: None }
    }

    /// Accounts for a message on the peer's connection. Returns false if it times out behind a retransmission.
    #[inline]
    pub(super) fn transmit(&mut self, cx: &Context<'_>) -> bool {
        let key = || cx.seed.key("raft.retransmission", &cx.host);
        self.connection.as_mut().is_none_or(|connection| connection.send(cx.now, cx.rules, key))
            || !cx.rules.connections_wait_for_tcp
            || self.queued_until(cx.now).is_some()
    }

    /// The retransmission that a message waits for, if that comes before the send times out.
    #[inline]
    pub(crate) fn queued_until(&self, now: Time) -> Option<Time> {
        self.connection.as_ref()?.retries_at(now).filter(|at| *at - now < SEND_TIMEOUT)
    }

    /// When messages get through again, if the network has recovered but TCP has yet to retransmit.
    pub(crate) fn resumes_at(&self, now: Time) -> Option<Time> {
        self.connection?.resumes_at(now)
    }

    /// Whether a message can be sent: a connection exists, or the dial backoff has elapsed.
    pub fn may_send(&self, connected: bool, now: Time) -> bool {
        connected || now >= self.dial_at
    }

    /// Records a successful send and resets the backoff.
    pub fn reached(&mut self) {
        self.failed_dials = 0;
        self.dial_at = Time::MIN;
        self.active = true;
    }

    /// Marks the peer inactive without a backoff. Returns whether it was active.
    pub fn lost(&mut self) -> bool {
        std::mem::replace(&mut self.active, false)
    }

    /// Records a refused connection and increases the backoff.
    pub fn refused(&mut self, now: Time, key: Key) {
        let mut pause = BACKOFF.as_nanos();
        for _ in 0..self.failed_dials.min(8) {
            pause = (pause * 8 / 5).min(BACKOFF_MAX.as_nanos());
        }
        let jitter = key.below(u64::from(self.failed_dials), (pause / 5 * 2) as u64) as i64;
        self.failed_dials += 1;
        self.connection.iter_mut().for_each(Connection::refused);
        self.dial_at = now + Duration::from_nanos(pause - pause / 5 + jitter);
    }
}

/// The other members, sorted by Raft ID.
#[derive(Clone, Debug, Default)]
pub struct Peers(Vec<(MemberId, Peer)>);

impl Peers {
    /// Adds or replaces a peer.
    pub fn put(&mut self, member: MemberId, peer: Peer) {
        match self.0.binary_search_by_key(&member, |(id, _)| *id) {
            Ok(index) => self.0[index].1 = peer,
            Err(index) => self.0.insert(index, (member, peer)),
        }
    }

    /// Removes a peer.
    pub fn remove(&mut self, member: MemberId) {
        self.0.retain(|(id, _)| *id != member);
    }

    /// Keeps only the peers for which `keep` returns true.
    pub fn retain(&mut self, keep: impl Fn(MemberId) -> bool) {
        self.0.retain(|(id, _)| keep(*id));
    }

    /// Iterates over the peers in ID order.
    pub fn iter(&self) -> impl Iterator<Item = (MemberId, &Peer)> {
        self.0.iter().map(|(member, peer)| (*member, peer))
    }

    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut Peer> {
        self.0.iter_mut().map(|(_, peer)| peer)
    }

    /// Looks up a peer.
    pub fn get(&self, member: MemberId) -> Option<&Peer> {
        self.0.iter().find(|(id, _)| *id == member).map(|(_, peer)| peer)
    }

    /// The peers on a host. There are several if the host left and rejoined.
    pub fn on(&self, host: HostId) -> impl Iterator<Item = &Peer> {
        self.0.iter().map(|(_, peer)| peer).filter(move |peer| peer.host == host)
    }

    /// The peers on a host, mutably and with their IDs.
    pub fn on_mut(&mut self, host: HostId) -> impl Iterator<Item = (MemberId, &mut Peer)> {
        self.0.iter_mut().filter(move |(_, peer)| peer.host == host).map(|(member, peer)| (*member, peer))
    }

    /// Looks up a peer mutably.
    pub fn get_mut(&mut self, member: MemberId) -> Option<&mut Peer> {
        self.0.iter_mut().find(|(id, _)| *id == member).map(|(_, peer)| peer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Seed;

    #[test]
    fn dial_backoff_grows_to_eight_seconds() {
        let mut peer = Peer::new(HostId(1), 0);
        let key = Seed(1).key("test", &0u8);
        let mut pauses = Vec::new();
        for _ in 0..8 {
            peer.refused(Time::ZERO, key);
            pauses.push((peer.dial_at - Time::ZERO).as_nanos() as f64 / 1e9);
        }
        for (pause, expected) in pauses.iter().zip([1.0, 1.6, 2.56, 4.096, 6.5536, 8.0, 8.0, 8.0]) {
            assert!((pause / expected - 1.0).abs() <= 0.2, "{pause} is not about {expected}");
        }
        peer.reached();
        assert!(peer.active && peer.may_send(false, Time::ZERO));
    }
}
