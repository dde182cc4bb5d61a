//! SWIM failure detection. One member is probed each second: directly, and then indirectly and over TCP.
//!
//! Follows networking.md §2.4.

use super::message::{Body, MemberUpdate, Packet, Transport};
use super::node::Gossip;
use super::spread::sample;
use super::stream::Purpose;
use super::timers::TimerKind;
use super::timing::{MAX_HEALTH_SCORE, PROBE_INTERVAL, PROBE_TIMEOUT};
use super::{GossipOutput, MemberState, Peer};
use crate::engine::{Duration, Time};
use std::sync::Arc;

/// The failure detector's state.
#[derive(Clone, Debug, Default)]
pub(super) struct Prober {
    /// The probe order of this round. Some members may have failed since it began.
    pub(super) order: Vec<Peer>,
    next: usize,
    current: Option<Probe>,
    /// Indirect probes in progress for other nodes.
    relays: Vec<Relay>,
    /// The Lifeguard health score. It lengthens the probe interval by this many seconds, so that a node with local
    /// problems does not blame others.
    pub(super) health: u32,
}

/// The probe in progress.
#[derive(Clone, Debug)]
struct Probe {
    number: u32,
    target: Peer,
    incarnation: u32,
    started: Time,
    deadline: Time,
    /// Whether indirect probes were requested.
    indirect: bool,
    /// Number of indirect probes requested, and of nacks received.
    expected_nacks: u32,
    nacks: u32,
    /// The TCP fallback succeeded: UDP is being lost, but the member is alive.
    tcp_ack: bool,
}

/// An indirect probe on behalf of another node.
#[derive(Clone, Debug)]
struct Relay {
    number: u32,
    /// The requesting host and its sequence number.
    requester: u16,
    requester_number: u32,
    deadline: Time,
}

impl Prober {
    /// Whether the node is healthy and no probe is overdue.
    pub(super) fn is_quiet(&self, now: Time) -> bool {
        self.health == 0 && self.current.as_ref().is_none_or(|probe| now - probe.started < PROBE_TIMEOUT)
    }
}

impl<V: Clone> Gossip<V> {
    /// Starts a round with the live members in random order.
    pub(super) fn begin_round(&mut self, now: Time) {
        self.reap_members(now);
        let me = self.me;
        let order = &mut self.prober.order;
        order.clear();
        order.extend(
            self.members
                .iter()
                .filter(|member| member.is_alive_or_suspect() && member.peer != me)
                .map(|member| member.peer),
        );
        self.rng.shuffle(order);
        self.prober.next = 0;
    }

    /// Moves to a random position in the round, after sleep mode.
    pub(super) fn skip_part_of_round(&mut self) {
        self.prober.next = self.rng.below(self.prober.order.len() as u64 + 1) as usize;
    }

    pub(super) fn advance_probe(&mut self, now: Time, out: &mut GossipOutput<V>) {
        match &self.prober.current {
            None => self.probe_next(now, out),
            Some(probe) if !probe.indirect => self.probe_indirectly(now, out),
            Some(probe) if probe.tcp_ack => self.end_probe(now, -1),
            Some(_) => self.suspect_target(now),
        }
    }

    fn probe_next(&mut self, now: Time, out: &mut GossipOutput<V>) {
        if self.outbound_blocked {
            return self.timers.tick(TimerKind::Probe, now);
        }
        let mut rounds = 0;
        let target = loop {
            let Some(&peer) = self.prober.order.get(self.prober.next) else {
                rounds += 1;
                if rounds > 1 {
                    return self.timers.tick(TimerKind::Probe, now);
                }
                self.begin_round(now);
                continue;
            };
            self.prober.next += 1;
            if let Some(member) = self.member(peer).filter(|member| member.is_alive_or_suspect()) {
                break *member;
            }
        };
        let number = self.next_sequence();
        let interval = Duration::from_nanos(PROBE_INTERVAL.as_nanos() * i64::from(self.prober.health + 1));
        self.prober.current = Some(Probe {
            number,
            target: target.peer,
            incarnation: target.incarnation,
            started: now,
            deadline: now + interval,
            indirect: false,
            expected_nacks: 0,
            nacks: 0,
            tcp_ack: false,
        });
        if target.standing == MemberState::Suspect {
            // Notify the suspect directly, so that it can refute at once.
            let updates = vec![MemberUpdate::Suspect(target.peer, target.incarnation, self.me)];
            let packet = Packet { from: self.me, direct: false, rumours: updates, body: Body::Rumours };
            let (transport, after) = (Transport::Datagram, Duration::ZERO);
            out.sends.push(super::Send { to: target.peer.host, by: transport, after, packet: Arc::new(packet) });
        }
        self.send(target.peer.host, Transport::Datagram, Body::Ping { number, target: target.peer }, out);
        self.timers.set(TimerKind::Probe, now + PROBE_TIMEOUT);
    }

    /// Starts the indirect probes and the TCP fallback after the direct probe has timed out.
    fn probe_indirectly(&mut self, now: Time, out: &mut GossipOutput<V>) {
        let Some(Probe { number, target, deadline, .. }) = self.prober.current else { return };
        let members = self.members.clone();
        let me = self.me;
        let can_help = |at: usize| {
            let member = members[at];
            member.standing == MemberState::Alive && member.peer != me && member.peer != target
        };
        let others = sample(&mut self.rng, members.len(), can_help);
        let probe = self.prober.current.as_mut().expect("it was just there");
        (probe.indirect, probe.expected_nacks) = (true, others.len() as u32);
        for at in others {
            self.send(members[at].peer.host, Transport::Datagram, Body::PingFor { number, target }, out);
        }
        self.dial(now, target.host, Purpose::Probe, deadline, Body::Ping { number, target }, out);
        self.timers.set(TimerKind::Probe, deadline);
    }

    /// Suspects the target after all probes have failed.
    fn suspect_target(&mut self, now: Time) {
        let Some(Probe { target, incarnation, expected_nacks, nacks, .. }) = self.prober.current else { return };
        // Missing nacks suggest a local problem. Without any helpers, assume one.
        let health_delta = if expected_nacks > 0 { expected_nacks.saturating_sub(nacks) as i32 } else { 1 };
        self.end_probe(now, health_delta);
        self.handle_suspect(now, target, incarnation, self.me);
    }

    fn end_probe(&mut self, now: Time, health_delta: i32) {
        let Some(probe) = self.prober.current.take() else { return };
        self.dials.retain(|dial| !dial.is_probe(probe.number));
        self.prober.health = self.prober.health.saturating_add_signed(health_delta).min(MAX_HEALTH_SCORE);
        // Make up for at most one missed tick.
        let next = self.timers.after(TimerKind::Probe, probe.started);
        self.timers.set(TimerKind::Probe, next.max(now));
    }

    pub(super) fn handle_ack(&mut self, now: Time, transport: Transport, number: u32, out: &mut GossipOutput<V>) {
        if let Some(at) = self.prober.relays.iter().position(|relay| relay.number == number) {
            let relay = self.prober.relays.swap_remove(at);
            return self.send(relay.requester, Transport::Datagram, Body::Ack { number: relay.requester_number }, out);
        }
        match self.prober.current.as_mut().filter(|probe| probe.number == number) {
            Some(probe) if transport == Transport::Stream => probe.tcp_ack = true,
            Some(_) => self.end_probe(now, -1),
            None => {}
        }
    }

    pub(super) fn handle_nack(&mut self, number: u32) {
        if let Some(probe) = self.prober.current.as_mut().filter(|probe| probe.number == number) {
            probe.nacks += 1;
        }
    }

    /// Handles a request to probe `target` indirectly.
    pub(super) fn handle_indirect_ping(
        &mut self,
        now: Time,
        requester: u16,
        requester_number: u32,
        target: Peer,
        out: &mut GossipOutput<V>,
    ) {
        let number = self.next_sequence();
        self.prober.relays.push(Relay { number, requester, requester_number, deadline: now + PROBE_TIMEOUT });
        self.arm_relay_timer();
        self.send(target.host, Transport::Datagram, Body::Ping { number, target }, out);
    }

    pub(super) fn expire_relays(&mut self, now: Time, out: &mut GossipOutput<V>) {
        while let Some(at) = self.prober.relays.iter().position(|relay| relay.deadline <= now) {
            let relay = self.prober.relays.remove(at);
            self.send(relay.requester, Transport::Datagram, Body::Nack { number: relay.requester_number }, out);
        }
        self.arm_relay_timer();
    }

    fn arm_relay_timer(&mut self) {
        let first = self.prober.relays.iter().map(|relay| relay.deadline).min();
        self.timers.set(TimerKind::Relay, first.unwrap_or(Time::MAX));
    }
}
