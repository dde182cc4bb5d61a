//! SWIM failure detection. One member is probed each second: directly, and then indirectly and over TCP.
//!
//! Follows networking.md §2.4.

use super::alarm::Task;
use super::message::{Body, Packet, Rumour, Transport};
use super::node::Gossip;
use super::spread::sample;
use super::stream::Purpose;
use super::timing::{PROBE_INTERVAL, PROBE_TIMEOUT, WORST_HEALTH};
use super::{Out, Peer, Standing};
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
    began: Time,
    ends: Time,
    /// Whether indirect probes were requested.
    indirect: bool,
    /// Number of indirect probes requested, and of nacks received.
    asked: u32,
    nacks: u32,
    /// The TCP fallback succeeded: UDP is being lost, but the member is alive.
    saved: bool,
}

/// An indirect probe on behalf of another node.
#[derive(Clone, Debug)]
struct Relay {
    number: u32,
    /// The requesting host and its sequence number.
    asker: u16,
    asked: u32,
    ends: Time,
}

impl Prober {
    /// Whether the node is healthy and no probe is overdue.
    pub(super) fn is_quiet(&self, now: Time) -> bool {
        self.health == 0 && self.current.as_ref().is_none_or(|probe| now - probe.began < PROBE_TIMEOUT)
    }
}

impl<V: Clone> Gossip<V> {
    /// Starts a round with the live members in random order.
    pub(super) fn begin_round(&mut self, now: Time) {
        self.recount(now);
        let me = self.me;
        let order = &mut self.prober.order;
        order.clear();
        order
            .extend(self.members.iter().filter(|member| member.lives() && member.peer != me).map(|member| member.peer));
        self.chance.shuffle(order);
        self.prober.next = 0;
    }

    /// Moves to a random position in the round, after sleep mode.
    pub(super) fn skip_part_of_round(&mut self) {
        self.prober.next = self.chance.below(self.prober.order.len() as u64 + 1) as usize;
    }

    pub(super) fn go_on_probing(&mut self, now: Time, out: &mut Out<V>) {
        match &self.prober.current {
            None => self.probe_next(now, out),
            Some(probe) if !probe.indirect => self.ask_others(now, out),
            Some(probe) if probe.saved => self.end_probe(now, -1),
            Some(_) => self.suspect_target(now),
        }
    }

    fn probe_next(&mut self, now: Time, out: &mut Out<V>) {
        if self.muted {
            return self.alarms.tick(Task::Probe, now);
        }
        let mut rounds = 0;
        let target = loop {
            let Some(&peer) = self.prober.order.get(self.prober.next) else {
                rounds += 1;
                if rounds > 1 {
                    return self.alarms.tick(Task::Probe, now);
                }
                self.begin_round(now);
                continue;
            };
            self.prober.next += 1;
            if let Some(member) = self.member(peer).filter(|member| member.lives()) {
                break *member;
            }
        };
        let number = self.number();
        let interval = Duration::from_nanos(PROBE_INTERVAL.as_nanos() * i64::from(self.prober.health + 1));
        self.prober.current = Some(Probe {
            number,
            target: target.peer,
            incarnation: target.incarnation,
            began: now,
            ends: now + interval,
            indirect: false,
            asked: 0,
            nacks: 0,
            saved: false,
        });
        if target.standing == Standing::Suspect {
            // Notify the suspect directly, so that it can refute at once.
            let rumours = vec![Rumour::Suspect(target.peer, target.incarnation, self.me)];
            let packet = Packet { from: self.me, direct: false, rumours, body: Body::Rumours };
            let (by, after) = (Transport::Datagram, Duration::ZERO);
            out.sends.push(super::Send { to: target.peer.host, by, after, packet: Arc::new(packet) });
        }
        self.send(target.peer.host, Transport::Datagram, Body::Ping { number, target: target.peer }, out);
        self.alarms.set(Task::Probe, now + PROBE_TIMEOUT);
    }

    /// Starts the indirect probes and the TCP fallback after the direct probe has timed out.
    fn ask_others(&mut self, now: Time, out: &mut Out<V>) {
        let Some(Probe { number, target, ends, .. }) = self.prober.current else { return };
        let members = self.members.clone();
        let me = self.me;
        let can_help = |at: usize| {
            let member = members[at];
            member.standing == Standing::Alive && member.peer != me && member.peer != target
        };
        let others = sample(&mut self.chance, members.len(), can_help);
        let probe = self.prober.current.as_mut().expect("it was just there");
        (probe.indirect, probe.asked) = (true, others.len() as u32);
        for at in others {
            self.send(members[at].peer.host, Transport::Datagram, Body::PingFor { number, target }, out);
        }
        self.dial(now, target.host, Purpose::Probe, ends, Body::Ping { number, target }, out);
        self.alarms.set(Task::Probe, ends);
    }

    /// Suspects the target after all probes have failed.
    fn suspect_target(&mut self, now: Time) {
        let Some(Probe { target, incarnation, asked, nacks, .. }) = self.prober.current else { return };
        // Missing nacks suggest a local problem. Without any helpers, assume one.
        let worse = if asked > 0 { asked.saturating_sub(nacks) as i32 } else { 1 };
        self.end_probe(now, worse);
        self.hear_suspect(now, target, incarnation, self.me);
    }

    fn end_probe(&mut self, now: Time, worse: i32) {
        let Some(probe) = self.prober.current.take() else { return };
        self.dials.retain(|dial| !dial.is_probe(probe.number));
        self.prober.health = self.prober.health.saturating_add_signed(worse).min(WORST_HEALTH);
        // Make up for at most one missed tick.
        let next = self.alarms.after(Task::Probe, probe.began);
        self.alarms.set(Task::Probe, next.max(now));
    }

    pub(super) fn hear_ack(&mut self, now: Time, by: Transport, number: u32, out: &mut Out<V>) {
        if let Some(at) = self.prober.relays.iter().position(|relay| relay.number == number) {
            let relay = self.prober.relays.swap_remove(at);
            return self.send(relay.asker, Transport::Datagram, Body::Ack { number: relay.asked }, out);
        }
        match self.prober.current.as_mut().filter(|probe| probe.number == number) {
            Some(probe) if by == Transport::Stream => probe.saved = true,
            Some(_) => self.end_probe(now, -1),
            None => {}
        }
    }

    pub(super) fn hear_nack(&mut self, number: u32) {
        if let Some(probe) = self.prober.current.as_mut().filter(|probe| probe.number == number) {
            probe.nacks += 1;
        }
    }

    /// Handles a request to probe `target` indirectly.
    pub(super) fn ping_for(&mut self, now: Time, asker: u16, asked: u32, target: Peer, out: &mut Out<V>) {
        let number = self.number();
        self.prober.relays.push(Relay { number, asker, asked, ends: now + PROBE_TIMEOUT });
        self.watch_relays();
        self.send(target.host, Transport::Datagram, Body::Ping { number, target }, out);
    }

    pub(super) fn give_up_relays(&mut self, now: Time, out: &mut Out<V>) {
        while let Some(at) = self.prober.relays.iter().position(|relay| relay.ends <= now) {
            let relay = self.prober.relays.remove(at);
            self.send(relay.asker, Transport::Datagram, Body::Nack { number: relay.asked }, out);
        }
        self.watch_relays();
    }

    fn watch_relays(&mut self) {
        let first = self.prober.relays.iter().map(|relay| relay.ends).min();
        self.alarms.set(Task::Relay, first.unwrap_or(Time::MAX));
    }
}
