//! Dissemination of updates: to a few random peers on each tick or, in sleep mode, directly to all peers with the
//! delays that gossip would have had.
//!
//! Follows networking.md §2.2.

use super::members::find;
use super::message::{Body, MemberUpdate, Packet, Send, Transport};
use super::network_membership::Joined;
use super::node::Gossip;
use super::suspicion::digits;
use super::timers::TimerKind;
use super::timing::{FAN_OUT, MEMBER_UPDATE_BYTES, PACKET_BYTES, PROPAGATION_WINDOW, RECORD_BYTES, RETRANSMIT_FACTOR};
use super::wave::gossip_delays;
use super::{GossipOutput, Key, NetworkId, Peer, Record};
use crate::engine::{Duration, Stream, Time};
use std::sync::Arc;

/// Membership updates per packet.
const UPDATES_PER_PACKET: usize = PACKET_BYTES / MEMBER_UPDATE_BYTES;
/// Records per packet.
const RECORDS_PER_PACKET: usize = PACKET_BYTES / RECORD_BYTES;

impl<V: Clone> Joined<V> {
    /// Whether any broadcasts are queued.
    pub(super) fn has_broadcasts(&self) -> bool {
        !self.local_queue.is_empty() || !self.relay_queue.is_empty()
    }

    /// The keys of this node's recent changes, which may still be propagating.
    pub(super) fn recent_keys(&self, now: Time) -> impl Iterator<Item = Key> {
        self.recent.iter().filter(move |(changed_at, _)| now - *changed_at < PROPAGATION_WINDOW).map(|(_, key)| *key)
    }

    /// Requeues this node's recent changes on going to sleep, since peers will no longer relay them.
    pub(super) fn requeue_recent(&mut self, now: Time, me: Peer) {
        self.relay_queue.clear();
        let keys: Vec<Key> = self.recent_keys(now).collect();
        for key in keys {
            if let Some(entry) = self.table.get(me, key) {
                let entry = entry.clone();
                self.local_queue.push(key, Record { owner: me, key, entry });
            }
        }
    }
}

impl<V: Clone> Gossip<V> {
    /// Queues a membership update for broadcast.
    pub(super) fn broadcast(&mut self, now: Time, update: MemberUpdate) {
        if !self.suppress_rebroadcast {
            self.broadcasts.push(update.key(), update);
            self.timers.tick(TimerKind::MemberGossip, now);
        }
    }

    /// Sends a packet, piggybacking queued updates if it is a datagram.
    pub(super) fn send(&mut self, to: u16, transport: Transport, body: Body<V>, out: &mut GossipOutput<V>) {
        let mut updates = Vec::new();
        if transport == Transport::Datagram && !self.asleep && !self.broadcasts.is_empty() {
            self.broadcasts.take(UPDATES_PER_PACKET - 1, RETRANSMIT_FACTOR * digits(self.size), &mut updates);
        }
        let packet = Arc::new(Packet { from: self.me, direct: false, rumours: updates, body });
        out.sends.push(Send { to, by: transport, after: Duration::ZERO, packet });
    }

    /// A round of gossip about members.
    pub(super) fn gossip_members(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let limit = RETRANSMIT_FACTOR * digits(self.size);
        if self.asleep {
            // The retransmit limit for membership updates counts packets rather than rounds.
            let to: Vec<u16> = self
                .members
                .iter()
                .filter(|m| m.is_alive_or_suspect() && m.peer != self.me)
                .map(|m| m.peer.host)
                .collect();
            let mut updates = Vec::new();
            self.broadcasts.take(UPDATES_PER_PACKET, 1, &mut updates);
            self.send_to_all(&to, limit, updates, Body::Rumours, out);
        } else {
            let members = self.members.clone();
            let is_target = |at: usize| members[at].is_gossip_target(now) && members[at].peer != self.me;
            for at in sample(&mut self.rng, members.len(), is_target) {
                let mut updates = Vec::new();
                self.broadcasts.take(UPDATES_PER_PACKET, limit, &mut updates);
                if updates.is_empty() {
                    break;
                }
                let packet = Arc::new(Packet { from: self.me, direct: false, rumours: updates, body: Body::Rumours });
                out.sends.push(Send {
                    to: members[at].peer.host,
                    by: Transport::Datagram,
                    after: Duration::ZERO,
                    packet,
                });
            }
            if members.len() == 1 {
                self.broadcasts.clear();
            }
        }
        if !self.broadcasts.is_empty() {
            self.timers.tick(TimerKind::MemberGossip, now);
        }
    }

    /// A round of gossip about records: one packet for each network with queued updates.
    pub(super) fn gossip_records(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let networks: Vec<NetworkId> = self.networks.keys().copied().collect();
        for id in networks {
            let network = self.networks.get_mut(&id).expect("it was just there");
            let Some(joined) = network.joined.as_mut().filter(|joined| joined.has_broadcasts()) else { continue };
            let limit = RETRANSMIT_FACTOR * digits(network.memberships.iter().filter(|a| a.here).count() as u32);
            let transmit_limit = if self.asleep { 1 } else { limit };
            let mut records = Vec::new();
            joined.local_queue.take(RECORDS_PER_PACKET, transmit_limit, &mut records);
            joined.relay_queue.take(RECORDS_PER_PACKET - records.len(), transmit_limit, &mut records);
            if joined.has_broadcasts() {
                self.timers.tick(TimerKind::RecordGossip, now);
            }
            let (memberships, members, me) = (network.memberships.clone(), &self.members, self.me);
            let is_target = |at: usize| {
                let membership = memberships[at];
                membership.here
                    && membership.peer != me
                    && find(members, membership.peer).is_some_and(|member| member.is_alive_or_suspect())
            };
            let body = Body::Records(id, records);
            if self.asleep {
                let to: Vec<u16> =
                    (0..memberships.len()).filter(|&at| is_target(at)).map(|at| memberships[at].peer.host).collect();
                // Include the join event: a peer that has not seen it would discard the records.
                let join_event = memberships
                    .iter()
                    .find(|membership| membership.peer == me)
                    .map(|&membership| MemberUpdate::Attends(id, membership));
                self.send_to_all(&to, limit * FAN_OUT as u32, join_event.into_iter().collect(), body, out);
            } else {
                let packet = Arc::new(Packet { from: me, direct: false, rumours: Vec::new(), body });
                for at in sample(&mut self.rng, memberships.len(), is_target) {
                    let (to, packet) = (memberships[at].peer.host, packet.clone());
                    out.sends.push(Send { to, by: Transport::Datagram, after: Duration::ZERO, packet });
                }
            }
        }
    }

    /// Sends to each of `to` with the delay that gossip would take if every node retransmitted `budget` times.
    fn send_to_all(
        &mut self,
        to: &[u16],
        budget: u32,
        updates: Vec<MemberUpdate>,
        body: Body<V>,
        out: &mut GossipOutput<V>,
    ) {
        let packet = Arc::new(Packet { from: self.me, direct: true, rumours: updates, body });
        let delays = gossip_delays(&mut self.rng, to.len(), budget);
        let sends = to.iter().zip(delays);
        out.sends.extend(sends.map(|(&to, after)| Send { to, by: Transport::Datagram, after, packet: packet.clone() }));
    }

    /// Syncs with a node that has just joined a network. In sleep mode nothing is relayed, so it may have missed this
    /// node's recent changes.
    pub(super) fn sync_new_member(&mut self, now: Time, id: NetworkId, peer: Peer, out: &mut GossipOutput<V>) {
        let joined = self.networks.get(&id).and_then(|network| network.joined.as_ref());
        if self.asleep && joined.is_some_and(|joined| joined.recent_keys(now).next().is_some()) {
            self.sync_with(now, peer, vec![id], out);
        }
    }
}

/// Up to [`FAN_OUT`] distinct random indices below `n` that satisfy `is_eligible`.
pub(super) fn sample(rng: &mut Stream, n: usize, is_eligible: impl Fn(usize) -> bool) -> Vec<usize> {
    let mut found = Vec::with_capacity(FAN_OUT);
    if n <= 4 * FAN_OUT {
        let mut eligible: Vec<usize> = (0..n).filter(|&at| is_eligible(at)).collect();
        while found.len() < FAN_OUT && !eligible.is_empty() {
            found.push(eligible.swap_remove(rng.below(eligible.len() as u64) as usize));
        }
        return found;
    }
    // Like memberlist's `kRandomNodes`, this may find none if few are eligible.
    for _ in 0..3 * n {
        let at = rng.below(n as u64) as usize;
        if !found.contains(&at) && is_eligible(at) {
            found.push(at);
            if found.len() == FAN_OUT {
                break;
            }
        }
    }
    found
}
