//! The Raft transport of a manager: sending and receiving messages, health checks of candidates, and peer reachability.
//!
//! Source: raft-and-security.md §1.5, §1.6.

use super::connection::Connection;
use super::context::{Audit, Context, Output, Trace};
use super::send_queue::SendQueues;
use super::{Input, Manager, Peers, SEND_TIMEOUT};
use crate::engine::Time;
use crate::net::HostId;
use crate::raft::{Message, MessageKind, Role};
use crate::swarm::object::NodeKey;
use crate::swarm::rpc::{Body, SWARM_PORT};
use crate::swarm::store::Proposal;
use std::collections::VecDeque;
use std::sync::Arc;

/// A vote request waiting for its sender's health check.
#[derive(Clone, Debug)]
pub(super) struct VoteCheck {
    number: u64,
    until: Time,
    message: Message<Arc<Proposal>>,
}

/// Sends a Raft message. It is dropped while the peer is in dial backoff, or the next retransmission is too late for it.
pub(super) fn send(
    message: Message<Arc<Proposal>>,
    peers: &mut Peers,
    queues: &SendQueues,
    inbox: &mut VecDeque<Input>,
    cx: &mut Context<'_>,
) {
    let now = cx.now;
    let Some(peer) = peers.get_mut(message.to) else { return send_to_unknown(message, peers, cx) };
    let connected = cx.net.holds(cx.host, cx.boot, peer.host);
    // A queued message meets the connection when its turn comes.
    let is_queued = queues.is_needed(cx.net, cx.host, peer.host);
    if !peer.may_send(connected, now) || !(is_queued || peer.transmit(cx)) {
        if message.kind == MessageKind::Snapshot {
            inbox.push_back(Input::SnapshotSent(message.to, false));
        }
        return;
    }
    if let Some(snapshot) = &message.snapshot {
        cx.trace(Trace::SnapshotSent { peer: peer.host, index: snapshot.index });
    }
    cx.send(peer.host, Body::Raft(message));
}

/// Sends to a member whose addition this manager has missed, such as a new leader. SwarmKit gets the address from an
/// active peer (`resolvePeer` in raft/transport/transport.go); the model takes it from the newest store.
#[cold]
fn send_to_unknown(message: Message<Arc<Proposal>>, peers: &Peers, cx: &mut Context<'_>) {
    let mut members = cx.lineages.iter().filter_map(|lineage| lineage.latest()).flat_map(|state| state.members.iter());
    let host = members.find(|member| member.raft == message.to).map(|member| member.host);
    if let Some(host) = host.filter(|_| peers.iter().any(|(_, peer)| peer.active)) {
        cx.send(host, Body::Raft(message));
    }
}

impl Manager {
    /// Connects to the peers that this manager has just learned of.
    pub(crate) fn dial_new_peers(&mut self, cx: &mut Context<'_>) {
        for peer in self.peers.values_mut().filter(|peer| peer.connection.is_none()) {
            let port = cx.ports.get(&peer.host).map_or(SWARM_PORT, |(listen, _)| *listen);
            let connection = Connection::dial(cx.net.path(cx.host, peer.host, port));
            peer.connection = Some(connection.on_link(cx.net, cx.host, peer.host, cx.now));
        }
    }

    /// Handles a Raft message from the network.
    pub(crate) fn receive(&mut self, message: &Message<Arc<Proposal>>, from: HostId, cx: &mut Context<'_>) {
        if self.state.removed_members.contains(&message.from) {
            let body = Body::RemovedMember { member: message.from };
            return cx.send(from, body);
        }
        if message.to != self.member {
            return;
        }
        if message.kind == MessageKind::Vote {
            return self.check_vote(message.clone(), cx);
        }
        let last = self.raft.last_index();
        if message.kind == MessageKind::Heartbeat && message.term >= self.raft.term() && message.commit > last {
            return cx.emit(Output::Failed(super::disk::log_lost(message.commit, last)));
        }
        if self.pending_ready.is_some() {
            return self.inbox.push_back(Input::Message(message.clone()));
        }
        self.step(message, cx);
        self.process_ready(cx);
    }

    /// Passes a message to Raft, and audits that a vote request does not break the leader lease.
    pub(super) fn step(&mut self, message: &Message<Arc<Proposal>>, cx: &mut Context<'_>) {
        let ticks = self.ticks;
        if let Some(peer) = self.peers.get_mut(message.from) {
            peer.last_heard = ticks;
        }
        let raft = &self.raft;
        let (elapsed, term) = (raft.election_elapsed(), raft.term());
        let leased = message.kind == MessageKind::Vote
            && !message.campaign_transfer
            && raft.leader() != crate::raft::NONE
            && elapsed < raft.config().election_tick;
        let is_transfer = message.kind == MessageKind::TimeoutNow;
        self.receive_observed(message, cx);
        if is_transfer && self.raft.term() > term {
            self.transfer_term = Some(self.raft.term());
        }
        if leased && self.raft.term() != term {
            cx.audit(Audit::LeaseBroken(elapsed));
        }
    }

    /// Health-checks a candidate before handling its vote request. A member that can send but not receive would
    /// otherwise disrupt the cluster with elections.
    #[cold]
    fn check_vote(&mut self, message: Message<Arc<Proposal>>, cx: &mut Context<'_>) {
        let now = cx.now;
        let Some(peer) = self.peers.get_mut(message.from) else { return };
        let host = peer.host;
        if !peer.may_send(cx.net.holds(cx.host, cx.boot, host), now) || !peer.transmit(cx) {
            return;
        }
        self.vote_check_count += 1;
        let number = self.vote_check_count;
        self.vote_checks.retain(|check| check.until > now);
        self.vote_checks.push(VoteCheck { number, until: now + SEND_TIMEOUT, message });
        cx.send(host, Body::HealthCheck { number });
    }

    /// Handles a successful health check.
    pub(crate) fn on_health_check_ok(&mut self, number: u64, cx: &mut Context<'_>) {
        let now = cx.now;
        match self.vote_checks.iter().position(|check| check.number == number) {
            Some(index) => {
                let check = self.vote_checks.remove(index);
                if check.until > now {
                    self.input(Input::Message(check.message), cx);
                }
            }
            None => self.member_healthy(number, cx),
        }
    }

    /// Handles a peer's notice that `member` was removed. Ignored if that is an earlier Raft ID of this manager.
    pub(crate) fn on_removed(&mut self, member: u64, cx: &mut Context<'_>) {
        if self.member == member {
            self.removed = true;
            self.process_ready(cx);
        }
    }

    /// Handles a failed send to a peer: refused, reset or timed out.
    pub(crate) fn peer_failed(&mut self, host: HostId, refused: bool, cx: &mut Context<'_>) {
        let (local_host, now) = (cx.host, cx.now);
        let mut members = Vec::new();
        let mut changed = false;
        for (member, peer) in self.peers.on_mut(host) {
            changed |= peer.lost();
            if refused {
                peer.refused(now, cx.seed.key("raft.dial", &(local_host.0, cx.boot, host.0)));
            }
            members.push(member);
        }
        if changed {
            cx.trace(Trace::Reachable { peer: host, active: false });
        }
        for member in members {
            self.input(Input::Unreachable(member), cx);
        }
    }

    /// Handles a successful send to a host. Its manager also accepts, and discards, the messages for earlier members at
    /// its address, so those are reachable too.
    pub(crate) fn peer_reached(&mut self, host: HostId, snapshot: bool, cx: &mut Context<'_>) {
        let mut changed = false;
        for (_, peer) in self.peers.on_mut(host) {
            if !cx.rules.connections_wait_for_tcp || peer.resumes_at(cx.now).is_none() {
                changed |= !peer.active;
                peer.reached();
            }
        }
        if changed {
            cx.trace(Trace::Reachable { peer: host, active: true });
        }
        if snapshot && let Some(member) = self.member_on_host(host) {
            self.input(Input::SnapshotSent(member, true), cx);
        }
    }

    /// Whether a member on `host` is marked unreachable, so that a successful send must be reported.
    pub(crate) fn is_unreachable(&self, host: HostId) -> bool {
        self.peers.on(host).any(|peer| !peer.active)
    }

    /// On the leader: the number of ticks without contact from a majority, if that exceeds what CheckQuorum allows.
    pub(super) fn silent_majority(&self) -> Option<u64> {
        if self.raft.role() != Role::Leader {
            return None;
        }
        let limit = 2 * u64::from(self.raft.config().election_tick);
        let silences = || {
            self.raft.voters().map(|member| {
                let last_heard = self.peers.get(member).map_or(self.ticks, |peer| peer.last_heard);
                self.ticks - last_heard.max(self.leads_since)
            })
        };
        let majority = self.raft.voters().len() / 2 + 1;
        if self.ticks - self.leads_since <= limit || silences().filter(|ticks| *ticks <= limit).count() >= majority {
            return None;
        }
        let mut silent: Vec<u64> = silences().collect();
        silent.sort_unstable();
        // The longest silence within the most recently heard majority.
        silent.get(majority - 1).copied()
    }

    /// The member currently running on `host`: the one with the newest node. An earlier member on that host stays
    /// listed until it is demoted.
    fn member_on_host(&self, host: HostId) -> Option<u64> {
        let node = |member: u64| {
            let entry = self.state.members.iter().find(|entry| entry.raft == member);
            entry.map_or(NodeKey(u32::MAX), |entry| entry.node)
        };
        self.peers.iter().filter(|(_, peer)| peer.host == host).map(|(member, _)| member).max_by_key(|&m| node(m))
    }
}
