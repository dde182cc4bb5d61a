//! Dissemination of updates: to a few random peers on each tick or, in sleep mode, directly to all peers with the
//! delays that gossip would have had.
//!
//! Follows networking.md §2.2.

use super::alarm::Task;
use super::attendance::Joined;
use super::members::find;
use super::message::{Body, Packet, Rumour, Send, Transport};
use super::node::Gossip;
use super::suspicion::digits;
use super::timing::{FAN_OUT, PACKET_BYTES, RECORD_BYTES, RETRANSMIT_FACTOR, RUMOUR_BYTES, TELLING};
use super::wave::wave;
use super::{Key, NetworkId, Out, Peer, Record};
use crate::engine::{Duration, Stream, Time};
use std::sync::Arc;

/// Membership updates per packet.
const RUMOURS: usize = PACKET_BYTES / RUMOUR_BYTES;
/// Records per packet.
const RECORDS: usize = PACKET_BYTES / RECORD_BYTES;

impl<V: Clone> Joined<V> {
    /// Whether any broadcasts are queued.
    pub(super) fn has_news(&self) -> bool {
        !self.own.is_empty() || !self.relayed.is_empty()
    }

    /// The keys of this node's recent changes, which may still be propagating.
    pub(super) fn told_lately(&self, now: Time) -> impl Iterator<Item = Key> {
        self.recent.iter().filter(move |(told, _)| now - *told < TELLING).map(|(_, key)| *key)
    }

    /// Requeues this node's recent changes on going to sleep, since peers will no longer relay them.
    pub(super) fn tell_again(&mut self, now: Time, me: Peer) {
        self.relayed.clear();
        let lately: Vec<Key> = self.told_lately(now).collect();
        for key in lately {
            if let Some(entry) = self.table.get(me, key) {
                let entry = entry.clone();
                self.own.push(key, Record { owner: me, key, entry });
            }
        }
    }
}

impl<V: Clone> Gossip<V> {
    /// Queues a membership update for broadcast.
    pub(super) fn tell(&mut self, now: Time, rumour: Rumour) {
        if !self.is_told_by_all {
            self.rumours.push(rumour.subject(), rumour);
            self.alarms.tick(Task::Rumours, now);
        }
    }

    /// Sends a packet, piggybacking queued updates if it is a datagram.
    pub(super) fn send(&mut self, to: u16, by: Transport, body: Body<V>, out: &mut Out<V>) {
        let mut rumours = Vec::new();
        if by == Transport::Datagram && !self.asleep && !self.rumours.is_empty() {
            self.rumours.take(RUMOURS - 1, RETRANSMIT_FACTOR * digits(self.size), &mut rumours);
        }
        let packet = Arc::new(Packet { from: self.me, direct: false, rumours, body });
        out.sends.push(Send { to, by, after: Duration::ZERO, packet });
    }

    /// A round of gossip about members.
    pub(super) fn tell_rumours(&mut self, now: Time, out: &mut Out<V>) {
        let limit = RETRANSMIT_FACTOR * digits(self.size);
        if self.asleep {
            // The retransmit limit for membership updates counts packets rather than rounds.
            let to: Vec<u16> =
                self.members.iter().filter(|m| m.lives() && m.peer != self.me).map(|m| m.peer.host).collect();
            let mut rumours = Vec::new();
            self.rumours.take(RUMOURS, 1, &mut rumours);
            self.tell_directly(&to, limit, rumours, Body::Rumours, out);
        } else {
            let members = self.members.clone();
            let told = |at: usize| members[at].is_told(now) && members[at].peer != self.me;
            for at in sample(&mut self.chance, members.len(), told) {
                let mut rumours = Vec::new();
                self.rumours.take(RUMOURS, limit, &mut rumours);
                if rumours.is_empty() {
                    break;
                }
                let packet = Arc::new(Packet { from: self.me, direct: false, rumours, body: Body::Rumours });
                out.sends.push(Send {
                    to: members[at].peer.host,
                    by: Transport::Datagram,
                    after: Duration::ZERO,
                    packet,
                });
            }
            if members.len() == 1 {
                self.rumours.clear();
            }
        }
        if !self.rumours.is_empty() {
            self.alarms.tick(Task::Rumours, now);
        }
    }

    /// A round of gossip about records: one packet for each network with queued updates.
    pub(super) fn tell_records(&mut self, now: Time, out: &mut Out<V>) {
        let networks: Vec<NetworkId> = self.networks.keys().copied().collect();
        for id in networks {
            let network = self.networks.get_mut(&id).expect("it was just there");
            let Some(joined) = network.joined.as_mut().filter(|joined| joined.has_news()) else { continue };
            let limit = RETRANSMIT_FACTOR * digits(network.attendance.iter().filter(|a| a.here).count() as u32);
            let told = if self.asleep { 1 } else { limit };
            let mut records = Vec::new();
            joined.own.take(RECORDS, told, &mut records);
            joined.relayed.take(RECORDS - records.len(), told, &mut records);
            if joined.has_news() {
                self.alarms.tick(Task::Records, now);
            }
            let (attendance, members, me) = (network.attendance.clone(), &self.members, self.me);
            let reached = |at: usize| {
                let there = attendance[at];
                there.here && there.peer != me && find(members, there.peer).is_some_and(|member| member.lives())
            };
            let body = Body::Records(id, records);
            if self.asleep {
                let to: Vec<u16> =
                    (0..attendance.len()).filter(|&at| reached(at)).map(|at| attendance[at].peer.host).collect();
                // Include the join event: a peer that has not seen it would discard the records.
                let mine = attendance.iter().find(|there| there.peer == me).map(|&there| Rumour::Attends(id, there));
                self.tell_directly(&to, limit * FAN_OUT as u32, mine.into_iter().collect(), body, out);
            } else {
                let packet = Arc::new(Packet { from: me, direct: false, rumours: Vec::new(), body });
                for at in sample(&mut self.chance, attendance.len(), reached) {
                    let (to, packet) = (attendance[at].peer.host, packet.clone());
                    out.sends.push(Send { to, by: Transport::Datagram, after: Duration::ZERO, packet });
                }
            }
        }
    }

    /// Sends to each of `to` with the delay that gossip would take if every node retransmitted `budget` times.
    fn tell_directly(&mut self, to: &[u16], budget: u32, rumours: Vec<Rumour>, body: Body<V>, out: &mut Out<V>) {
        let packet = Arc::new(Packet { from: self.me, direct: true, rumours, body });
        let delays = wave(&mut self.chance, to.len(), budget);
        let sends = to.iter().zip(delays);
        out.sends.extend(sends.map(|(&to, after)| Send { to, by: Transport::Datagram, after, packet: packet.clone() }));
    }

    /// Syncs with a node that has just joined a network. In sleep mode nothing is relayed, so it may have missed this
    /// node's recent changes.
    pub(super) fn greet(&mut self, now: Time, id: NetworkId, peer: Peer, out: &mut Out<V>) {
        let joined = self.networks.get(&id).and_then(|network| network.joined.as_ref());
        if self.asleep && joined.is_some_and(|joined| joined.told_lately(now).next().is_some()) {
            self.sync_with(now, peer, vec![id], out);
        }
    }
}

/// Up to [`FAN_OUT`] distinct random indices below `n` that satisfy `fits`.
pub(super) fn sample(chance: &mut Stream, n: usize, fits: impl Fn(usize) -> bool) -> Vec<usize> {
    let mut found = Vec::with_capacity(FAN_OUT);
    if n <= 4 * FAN_OUT {
        let mut fitting: Vec<usize> = (0..n).filter(|&at| fits(at)).collect();
        while found.len() < FAN_OUT && !fitting.is_empty() {
            found.push(fitting.swap_remove(chance.below(fitting.len() as u64) as usize));
        }
        return found;
    }
    // Like memberlist's `kRandomNodes`, this may find none if few are eligible.
    for _ in 0..3 * n {
        let at = chance.below(n as u64) as usize;
        if !found.contains(&at) && fits(at) {
            found.push(at);
            if found.len() == FAN_OUT {
                break;
            }
        }
    }
    found
}
