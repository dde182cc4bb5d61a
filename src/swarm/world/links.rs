//! Packet delivery: loss, retransmission and connection resets.
//!
//! A lost Raft message is reported to its sender after a timeout. All other traffic is a TCP stream, which the sender's
//! kernel retransmits in order until it gives up.
//!
//! Source: networking.md; raft-and-security.md §1.

use super::event::{Body, Event, Packet, SEND_TIMEOUT};
use super::record::TraceEvent;
use super::{Env, StreamKey};
use crate::engine::{Duration, Time};
use crate::net::{ARP_TIMEOUT, Boot, EPHEMERAL, HostId, Transit};
use crate::swarm::dispatcher::ToDispatcher;
use std::sync::Arc;

/// Initial retransmission timeout.
const INITIAL_RTO: Duration = Duration::from_millis(200);
/// Maximum number of retransmissions. They span 25 s, by which time every call has timed out.
const MAX_RETRANSMITS: u32 = 7;
/// A SYN is retransmitted after 1 s and 3 s. The agent gives up before the next one is due.
const MAX_SYN_RETRANSMITS: u32 = 2;
/// Placeholder peer in the stream key of an agent's connection attempt.
const CONNECTING: HostId = HostId(u16::MAX);

impl Env {
    /// Whether a request from one host to another waits for a retransmission.
    pub(crate) fn has_stalled_request(&self, from: HostId, to: HostId) -> bool {
        self.stalled.contains_key(&(from, to, true))
    }

    /// Sends a packet. If it is lost, the sender of a Raft message is notified after [`SEND_TIMEOUT`]; other packets
    /// are retransmitted until they get through or the kernel gives up.
    #[inline]
    pub fn send(&mut self, from: HostId, from_boot: Boot, to: HostId, to_boot: Option<Boot>, body: Body) {
        let packet = self.packets.allocate(Packet { from, from_boot, to, to_boot, body });
        self.send_packet(packet);
    }

    pub(super) fn send_packet(&mut self, packet: Arc<Packet>) {
        let Packet { from, to, .. } = *packet;
        let stream = (from, to, packet.body.is_request());
        if !self.stalled.is_empty()
            && !matches!(packet.body, Body::Raft(_))
            && let Some((attempt, stalled)) = self.stalled.get_mut(&stream)
        {
            let registers = matches!(packet.body, Body::ToDispatcher { message: ToDispatcher::Register { .. }, .. });
            if *attempt == MAX_RETRANSMITS && registers && packet.body.opens_connection() {
                return self.connect(packet, 0);
            }
            // Preserve the stream's order.
            Arc::make_mut(stalled).push((packet, self.kernel.next_landmark()));
            return;
        }
        self.transmit(packet);
    }

    /// Sends a request that stays in the sender's kernel until the retransmission at `leaves`.
    #[cold]
    pub(super) fn send_queued(&mut self, packet: Arc<Packet>, leaves: Time) {
        let now = self.kernel.now();
        match self.net.stream(now, packet.from, packet.to, self.swarm_port(packet.to)) {
            Transit::Arrives(at) => _ = self.kernel.schedule(leaves + (at - now), Event::Packet(packet)),
            Transit::Vanishes => self.on_packet_lost(packet),
        }
    }

    /// Sends an agent's registration. A real session has a new connection, which never waits behind the previous one.
    ///
    /// Sharing the old stream is a good approximation until its last backoff, which at 12.8 s outlasts two whole
    /// attempts.
    #[cold]
    fn connect(&mut self, packet: Arc<Packet>, attempt: u32) {
        let Packet { from, to, .. } = *packet;
        let stream = (from, CONNECTING, true);
        if !self.net.passable(from, to, self.swarm_port(to)) || !self.net.passable(to, from, EPHEMERAL) {
            let landmark = self.kernel.next_landmark();
            self.record(TraceEvent::Dropped { from, to });
            if attempt < MAX_SYN_RETRANSMITS {
                self.stalled.insert(stream, (attempt + 1, Arc::new(vec![(packet, landmark)])));
                self.kernel
                    .schedule_in(Duration::from_secs(1 << attempt), Event::Resend { stream, attempt: attempt + 1 });
            }
            return;
        }
        self.stalled.remove(&stream);
        for stream in [(from, to, true), (to, from, false)] {
            if let Some(&(attempt, _)) = self.stalled.get(&stream) {
                self.retransmit(stream, attempt);
            }
        }
        self.transmit(packet);
    }

    fn transmit(&mut self, packet: Arc<Packet>) {
        let Packet { from, from_boot, to, .. } = *packet;
        let now = self.kernel.now();
        let to_server = packet.body.is_request();
        let port = if to_server { self.swarm_port(to) } else { EPHEMERAL };
        if packet.body.opens_connection()
            && self.net.passable(from, to, port)
            && !self.net.passable(to, from, EPHEMERAL)
        {
            // The SYN-ACK is lost, so no data is sent. The agent times out and retries.
            self.record(TraceEvent::Dropped { from, to });
            return;
        }
        if matches!(packet.body, Body::Raft(_))
            && !self.net.passable(to, from, EPHEMERAL)
            && self.rules.connections_wait_for_tcp
        {
            // TCP delivers nothing for long without acknowledgements.
            return self.on_packet_lost(packet);
        }
        let steady = if packet.body.is_heartbeat() { self.net.steady_delay(from, to, port) } else { None };
        match steady.map_or_else(|| self.net.stream(now, from, to, port), |delay| Transit::Arrives(now + delay)) {
            Transit::Arrives(at) => {
                if to_server && from != to && !self.net.holds(from, from_boot, to) {
                    self.net.open(from, from_boot, to, self.boots[to.index()]);
                }
                if matches!(packet.body, Body::Raft(_)) && at > now + SEND_TIMEOUT {
                    // The packet arrives after the sender's timeout.
                    self.kernel
                        .schedule(now + SEND_TIMEOUT, Event::SendFailed { host: from, boot: from_boot, peer: to });
                }
                match steady {
                    Some(_) => self.schedule_ranked(at, Event::Packet(packet)),
                    None => _ = self.kernel.schedule(at, Event::Packet(packet)),
                }
            }
            Transit::Vanishes => self.on_packet_lost(packet),
        }
    }

    pub(super) fn on_packet_lost(&mut self, packet: Arc<Packet>) {
        let Packet { from, from_boot, to, .. } = *packet;
        let landmark = self.kernel.next_landmark();
        self.record(TraceEvent::Dropped { from, to });
        if matches!(packet.body, Body::Raft(_)) {
            self.kernel.schedule_in(SEND_TIMEOUT, Event::SendFailed { host: from, boot: from_boot, peer: to });
            return self.packets.recycle(packet);
        }
        let stream = (from, to, packet.body.is_request());
        if let Some((_, stalled)) = self.stalled.get_mut(&stream) {
            Arc::make_mut(stalled).push((packet, landmark));
        } else {
            self.stalled.insert(stream, (1, Arc::new(vec![(packet, landmark)])));
            self.kernel.schedule_in(INITIAL_RTO, Event::Resend { stream, attempt: 1 });
        }
    }

    /// Retransmits a stream's lost packets in order, dropping those of dead processes. The timeout doubles with each
    /// attempt until the kernel gives up.
    pub(super) fn retransmit(&mut self, stream: StreamKey, attempt: u32) {
        let (from, to, to_server) = stream;
        // A new connection may have emptied the stream since this timer was set.
        if self.stalled.get(&stream).is_none_or(|(expected, _)| *expected != attempt) {
            return;
        }
        let boot = self.boots[from.index()];
        let port = if to_server && to != CONNECTING { self.swarm_port(to) } else { EPHEMERAL };
        let Some((expected, stalled)) = self.stalled.get_mut(&stream) else { return };
        if stalled.iter().any(|(packet, _)| packet.from_boot != boot) {
            Arc::make_mut(stalled).retain(|(packet, _)| packet.from_boot == boot);
        }
        let is_blocked = to != CONNECTING && !self.net.passable(from, to, port);
        if is_blocked && attempt < MAX_RETRANSMITS && !stalled.is_empty() {
            *expected = attempt + 1;
            self.kernel.schedule_in(INITIAL_RTO * (1 << attempt), Event::Resend { stream, attempt: attempt + 1 });
            return;
        }
        let Some((_, stalled)) = self.stalled.remove(&stream).filter(|_| !is_blocked) else { return };
        for (packet, landmark) in Arc::unwrap_or_clone(stalled) {
            let timer = self.kernel.follow((landmark, false));
            match self.stalled.get_mut(&stream) {
                _ if to == CONNECTING => self.connect(packet, attempt),
                Some((_, stalled)) => Arc::make_mut(stalled).push((packet, landmark)),
                None => self.transmit(packet),
            }
            self.kernel.follow(timer);
        }
    }

    /// When a connection attempt that began at `dialled` fails with "no route to host", if it does.
    pub(super) fn no_route_at(&self, from: HostId, to: HostId, dialled: Time) -> Option<Time> {
        let now = self.kernel.now();
        let fails = self.rules.dials_fail && self.net.path(from, to, self.swarm_port(to)).is_unroutable(now);
        fails.then(|| now.max(dialled + ARP_TIMEOUT))
    }

    /// Resets the connection to whichever process currently runs on `to`.
    pub(in crate::swarm) fn reset_by(&mut self, from: HostId, to: HostId) {
        self.reset(from, to, self.boots[to.index()], false);
    }

    /// Sends a TCP reset from the kernel of `from` to the process on `to`.
    pub(super) fn reset(&mut self, from: HostId, to: HostId, boot: Boot, refused: bool) {
        if let Transit::Arrives(at) = self.net.stream(self.kernel.now(), from, to, EPHEMERAL) {
            self.kernel.schedule(at, Event::Reset { host: to, boot, peer: from, refused });
        }
    }
}

impl Body {
    /// Whether the message is addressed to a server port, rather than being a response.
    pub(super) fn is_request(&self) -> bool {
        matches!(
            self,
            Body::Raft(_)
                | Body::ToDispatcher { .. }
                | Body::Call { .. }
                | Body::Logs { .. }
                | Body::Join { .. }
                | Body::MemberJoin { .. }
                | Body::HealthCheck { .. }
                | Body::Renew { .. }
        )
    }
}
