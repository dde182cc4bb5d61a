//! Gossip over TCP: joins, push/pull exchanges, bulk syncs and reconnects to failed nodes.
//!
//! A connection to an unresponsive host is retried at 0, 1, 3 and 7 seconds, like a SYN, and times out after ten. A
//! node is therefore rediscovered a few seconds after its link is healed, not immediately.
//!
//! Follows networking.md §2.2, §2.5.

use super::message::{Body, MembershipState, Packet, Send, Transport};
use super::node::Gossip;
use super::records::Table;
use super::timers::TimerKind;
use super::timing::{DIAL_TIMEOUT, PUSH_PULL_INTERVAL, PUSH_PULL_SCALE_THRESHOLD, RECONNECT_INTERVAL};
use super::{GossipOutput, MemberState, NetworkId, Peer};
use crate::engine::{Duration, Time};
use std::sync::Arc;

/// Why a connection is made.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Purpose {
    /// To join the cluster.
    Join,
    /// The periodic push/pull.
    Exchange,
    /// To reconnect to a failed node. Only one attempt runs at a time.
    Reconnect,
    /// The TCP fallback of a probe.
    Probe,
    /// A bulk sync.
    Sync,
    /// The first bulk sync of a network.
    FirstSync(NetworkId),
}

/// A connection that is waiting for its response.
#[derive(Clone, Debug)]
pub(super) struct Dial<V> {
    number: u32,
    to: u16,
    purpose: Purpose,
    started: Time,
    attempts: u32,
    deadline: Time,
    packet: Arc<Packet<V>>,
}

impl<V> Dial<V> {
    pub(super) fn is_probe(&self, number: u32) -> bool {
        self.purpose == Purpose::Probe && self.number == number
    }

    /// Whether it targets a host that may not be a live member.
    pub(super) fn is_discovery(&self) -> bool {
        matches!(self.purpose, Purpose::Reconnect | Purpose::Join)
    }

    /// The time of the next SYN retry or of the timeout.
    fn next(&self) -> Time {
        (self.started + Duration::from_secs((1 << self.attempts) - 1)).min(self.deadline)
    }
}

impl<V: Clone> Gossip<V> {
    /// Connects and sends a request. The response echoes its sequence number.
    pub(super) fn dial(
        &mut self,
        now: Time,
        to: u16,
        purpose: Purpose,
        deadline: Time,
        body: Body<V>,
        out: &mut GossipOutput<V>,
    ) {
        let number = body.number();
        let packet = Arc::new(Packet { from: self.me, direct: false, rumours: Vec::new(), body });
        out.sends.push(Send { to, by: Transport::Stream, after: Duration::ZERO, packet: packet.clone() });
        self.dials.push(Dial { number, to, purpose, started: now, attempts: 1, deadline, packet });
        self.arm_dial_timer();
    }

    fn arm_dial_timer(&mut self) {
        self.timers.set(TimerKind::Dial, self.dials.iter().map(Dial::next).min().unwrap_or(Time::MAX));
    }

    pub(super) fn redial(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let expired: Vec<u32> = self.dials.iter().filter(|dial| dial.deadline <= now).map(|dial| dial.number).collect();
        for number in expired {
            self.end_dial(now, number);
        }
        for dial in self.dials.iter_mut().filter(|dial| dial.next() <= now) {
            dial.attempts += 1;
            let (transport, after) = (Transport::Stream, Duration::ZERO);
            out.sends.push(Send { to: dial.to, by: transport, after, packet: dial.packet.clone() });
        }
        self.arm_dial_timer();
    }

    /// Handles a refused connection by ending all dials to that host.
    pub fn refused(&mut self, now: Time, host: u16) {
        while let Some(dial) = self.dials.iter().find(|dial| dial.to == host) {
            self.end_dial(now, dial.number);
        }
    }

    /// Ends a dial after its response, refusal or timeout.
    fn end_dial(&mut self, now: Time, number: u32) -> Option<Purpose> {
        let at = self.dials.iter().position(|dial| dial.number == number)?;
        let dial = self.dials.remove(at);
        self.arm_dial_timer();
        match dial.purpose {
            Purpose::Reconnect if !self.asleep => {
                self.timers.set(TimerKind::Reconnect, now.max(dial.started + RECONNECT_INTERVAL));
            }
            Purpose::FirstSync(id) if !self.dials.iter().any(|other| other.purpose == dial.purpose) => {
                self.mark_synced(id);
            }
            _ => {}
        }
        Some(dial.purpose)
    }

    fn mark_synced(&mut self, id: NetworkId) {
        if let Some(joined) = self.networks.get_mut(&id).and_then(|network| network.joined.as_mut()) {
            joined.synced = true;
        }
    }

    fn push_pull_with(&mut self, now: Time, host: u16, purpose: Purpose, out: &mut GossipOutput<V>) {
        let number = self.next_sequence();
        let body = Body::Exchange { number, answer: false, known: self.local_state() };
        self.dial(now, host, purpose, now + DIAL_TIMEOUT, body, out);
    }

    /// Dials all bootstrap hosts except this one.
    pub(super) fn join_hosts(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let (hosts, me) = (self.bootstrap.clone(), self.me.host);
        for &host in hosts.iter().filter(|host| **host != me) {
            self.push_pull_with(now, host, Purpose::Join, out);
        }
    }

    /// Rejoins the bootstrap hosts if none of them is a live member. This merges partitions that have forgotten each
    /// other.
    pub(super) fn rejoin(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let me = self.me.host;
        let other = |host: u16| host != me && self.bootstrap.contains(&host);
        if !self.members.iter().any(|member| member.is_alive_or_suspect() && other(member.peer.host)) {
            self.join_hosts(now, out);
        }
        self.timers.tick(TimerKind::Rejoin, now);
    }

    /// Tries to reconnect to one random failed node, unless an attempt is in progress.
    pub(super) fn reconnect(&mut self, now: Time, out: &mut GossipOutput<V>) {
        if self.dials.iter().any(|dial| dial.purpose == Purpose::Reconnect) {
            return;
        }
        let failed = |member: &&super::Member| member.standing == MemberState::Failed;
        let count = self.members.iter().filter(failed).count() as u64;
        if count > 0 {
            let index = self.rng.below(count) as usize;
            let host = self.members.iter().filter(failed).nth(index).expect("it was counted").peer.host;
            self.push_pull_with(now, host, Purpose::Reconnect, out);
        }
    }

    /// The periodic push/pull, which is less frequent in a large cluster.
    pub(super) fn push_pull(&mut self, now: Time, out: &mut GossipOutput<V>) {
        if let Some(peer) = self.random_live_peer(|_| true) {
            self.push_pull_with(now, peer.host, Purpose::Exchange, out);
        }
        // Add one interval for each doubling of the cluster size above the threshold.
        let doublings = self.size.max(1).div_ceil(PUSH_PULL_SCALE_THRESHOLD).next_power_of_two().ilog2();
        self.timers.set(
            TimerKind::PushPull,
            now + Duration::from_nanos(PUSH_PULL_INTERVAL.as_nanos() * i64::from(doublings + 1)),
        );
    }

    fn random_live_peer(&mut self, is_eligible: impl Fn(Peer) -> bool) -> Option<Peer> {
        let members = self.members.clone();
        let me = self.me;
        let is_eligible =
            |at: usize| members[at].is_alive_or_suspect() && members[at].peer != me && is_eligible(members[at].peer);
        super::spread::sample(&mut self.rng, members.len(), is_eligible).first().map(|&at| members[at].peer)
    }

    pub(super) fn handle_push_pull(
        &mut self,
        now: Time,
        from: Peer,
        number: u32,
        is_response: bool,
        state: &MembershipState,
        out: &mut GossipOutput<V>,
    ) {
        let purpose = if is_response {
            self.end_dial(now, number)
        } else {
            // Reply with the state from before the merge.
            self.send(
                from.host,
                Transport::Stream,
                Body::Exchange { number, answer: true, known: self.local_state() },
                out,
            );
            None
        };
        self.merge(now, state, out);
        if purpose == Some(Purpose::Reconnect) {
            let networks = self.common_networks(from);
            self.sync_with(now, from, networks, out);
        }
    }

    fn common_networks(&self, peer: Peer) -> Vec<NetworkId> {
        let common = self.networks.iter().filter(|(_, network)| network.joined.is_some() && network.has(peer));
        common.map(|(&id, _)| id).collect()
    }

    fn tables(&self, networks: impl IntoIterator<Item = NetworkId>) -> Vec<(NetworkId, Arc<Table<V>>)> {
        let table = |id| Some((id, self.networks.get(&id)?.joined.as_ref()?.table.clone()));
        networks.into_iter().filter_map(table).collect()
    }

    /// Bulk sync with one peer, both ways.
    pub(super) fn sync_with(&mut self, now: Time, peer: Peer, networks: Vec<NetworkId>, out: &mut GossipOutput<V>) {
        self.dial_sync(now, peer, networks, Purpose::Sync, out);
    }

    fn dial_sync(
        &mut self,
        now: Time,
        peer: Peer,
        networks: Vec<NetworkId>,
        purpose: Purpose,
        out: &mut GossipOutput<V>,
    ) {
        let tables = self.tables(networks);
        if !tables.is_empty() {
            let number = self.next_sequence();
            let body = Body::Sync { number, answer: false, tables };
            self.dial(now, peer.host, purpose, now + DIAL_TIMEOUT, body, out);
        }
    }

    /// Bulk syncs with every live member of a network that this node has just joined.
    pub(super) fn sync_all(&mut self, now: Time, id: NetworkId, out: &mut GossipOutput<V>) {
        let memberships = self.networks.get(&id).map(|network| network.memberships.clone()).unwrap_or_default();
        let me = self.me;
        for membership in memberships.iter().filter(|membership| membership.here && membership.peer != me) {
            if self.member(membership.peer).is_some_and(super::Member::is_alive_or_suspect) {
                self.dial_sync(now, membership.peer, vec![id], Purpose::FirstSync(id), out);
            }
        }
        if !self.dials.iter().any(|dial| dial.purpose == Purpose::FirstSync(id)) {
            self.mark_synced(id);
        }
    }

    /// The periodic bulk sync. For each network not yet covered, syncs all common networks with one random peer.
    pub(super) fn sync(&mut self, now: Time, out: &mut GossipOutput<V>) {
        self.reap_entries(now);
        let mut waiting: Vec<NetworkId> =
            self.networks.iter().filter(|(_, network)| network.joined.is_some()).map(|(&id, _)| id).collect();
        while let Some(id) = waiting.pop() {
            let memberships = self.networks[&id].memberships.clone();
            let is_member = |peer| {
                memberships
                    .binary_search_by_key(&peer, |membership| membership.peer)
                    .is_ok_and(|at| memberships[at].here)
            };
            if let Some(peer) = self.random_live_peer(is_member) {
                let common = self.common_networks(peer);
                waiting.retain(|id| !common.contains(id));
                self.sync_with(now, peer, common, out);
            }
        }
        self.timers.tick(TimerKind::Sync, now);
    }

    pub(super) fn handle_bulk_sync(
        &mut self,
        now: Time,
        from: Peer,
        number: u32,
        is_response: bool,
        tables: &[(NetworkId, Arc<Table<V>>)],
        out: &mut GossipOutput<V>,
    ) {
        if is_response {
            self.end_dial(now, number);
        } else {
            let tables = self.tables(tables.iter().map(|(id, _)| *id));
            self.send(from.host, Transport::Stream, Body::Sync { number, answer: true, tables }, out);
        }
        for (id, table) in tables {
            self.merge_table(now, *id, table, out);
        }
    }
}
