//! Packets on their way: what arrives, what vanishes and is sent again, and connections that end.
//!
//! What vanishes is noticed by the sender of a Raft message after a while; everything else is a stream, which the sender's
//! kernel repairs in order until it gives up.
//!
//! Source: networking.md; raft-and-security.md §1.

use super::event::{Body, Event, Packet, SEND_TIMEOUT};
use super::record::What;
use super::{Env, StreamKey};
use crate::engine::Duration;
use crate::net::{Boot, EPHEMERAL, HostId, Transit};
use crate::swarm::dispatcher::ToDispatcher;
use std::sync::Arc;

/// The first pause before a segment that vanished is sent again...
const RESEND: Duration = Duration::from_millis(200);
/// ... and how often it is: after 25 s in all, every call has ended by its own time-out.
const RESENDS: u32 = 7;
/// A SYN is sent again after 1 s and 3 s. The agent gives up before the next one is due.
const SYN_RESENDS: u32 = 2;
/// Stands for the peer in the key of an agent's connection attempt, which is not part of any stream yet.
const CONNECTING: HostId = HostId(u16::MAX);

impl Env {
    /// Sends a packet on its way. What vanishes is noticed by the sender of a Raft message after [`SEND_TIMEOUT`]; everything
    /// else is sent again by the sender's kernel, until the way is open or whoever waits for an answer has given up.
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
            if *attempt == RESENDS && registers && packet.body.dials() {
                return self.connect(packet, 0);
            }
            // Nothing overtakes on a stream.
            Arc::make_mut(stalled).push(packet);
            return;
        }
        self.transmit(packet);
    }

    /// Sends an agent's registration. A real session has a new connection, which never waits behind the previous one.
    ///
    /// Sharing the old stream is close enough until its last pause, which at 12.8 s outlasts two whole attempts.
    #[cold]
    fn connect(&mut self, packet: Arc<Packet>, attempt: u32) {
        let Packet { from, to, .. } = *packet;
        let stream = (from, CONNECTING, true);
        if !self.net.passable(from, to, self.swarm_port(to)) || !self.net.passable(to, from, EPHEMERAL) {
            self.record(What::Dropped { from, to });
            if attempt < SYN_RESENDS {
                self.stalled.insert(stream, (attempt + 1, Arc::new(vec![packet])));
                self.kernel
                    .schedule_in(Duration::from_secs(1 << attempt), Event::Resend { stream, attempt: attempt + 1 });
            }
            return;
        }
        self.stalled.remove(&stream);
        for stream in [(from, to, true), (to, from, false)] {
            if let Some(&(attempt, _)) = self.stalled.get(&stream) {
                self.resend(stream, attempt);
            }
        }
        self.transmit(packet);
    }

    fn transmit(&mut self, packet: Arc<Packet>) {
        let Packet { from, from_boot, to, .. } = *packet;
        let now = self.kernel.now();
        let to_server = packet.body.is_request();
        let port = if to_server { self.swarm_port(to) } else { EPHEMERAL };
        if packet.body.dials() && self.net.passable(from, to, port) && !self.net.passable(to, from, EPHEMERAL) {
            // A new connection needs an answer before anything is said on it; the agent gives up and tries again.
            self.record(What::Dropped { from, to });
            return;
        }
        match self.net.stream(now, from, to, port) {
            Transit::Arrives(at) => {
                if to_server && from != to && !self.net.holds(from, from_boot, to) {
                    self.net.open(from, from_boot, to, self.boots[to.index()]);
                }
                if matches!(packet.body, Body::Raft(_)) && at > now + SEND_TIMEOUT {
                    // On its way for longer than the sender waits.
                    self.kernel
                        .schedule(now + SEND_TIMEOUT, Event::SendFailed { host: from, boot: from_boot, peer: to });
                }
                self.kernel.schedule(at, Event::Packet(packet));
            }
            Transit::Vanishes => self.vanished(packet),
        }
    }

    pub(super) fn vanished(&mut self, packet: Arc<Packet>) {
        let Packet { from, from_boot, to, .. } = *packet;
        self.record(What::Dropped { from, to });
        if matches!(packet.body, Body::Raft(_)) {
            self.kernel.schedule_in(SEND_TIMEOUT, Event::SendFailed { host: from, boot: from_boot, peer: to });
            return self.packets.recycle(packet);
        }
        let stream = (from, to, packet.body.is_request());
        if let Some((_, stalled)) = self.stalled.get_mut(&stream) {
            Arc::make_mut(stalled).push(packet);
        } else {
            self.stalled.insert(stream, (1, Arc::new(vec![packet])));
            self.kernel.schedule_in(RESEND, Event::Resend { stream, attempt: 1 });
        }
    }

    /// What vanished on a stream is sent again, in order, as far as the processes that sent it are still there. The pause
    /// doubles each time, until the sender's kernel gives up.
    pub(super) fn resend(&mut self, stream: StreamKey, attempt: u32) {
        let (from, to, to_server) = stream;
        // A new connection may have emptied the stream since this timer was set.
        if self.stalled.get(&stream).is_none_or(|(expected, _)| *expected != attempt) {
            return;
        }
        let boot = self.boots[from.index()];
        let port = if to_server && to != CONNECTING { self.swarm_port(to) } else { EPHEMERAL };
        let Some((expected, stalled)) = self.stalled.get_mut(&stream) else { return };
        if stalled.iter().any(|packet| packet.from_boot != boot) {
            Arc::make_mut(stalled).retain(|packet| packet.from_boot == boot);
        }
        let is_blocked = to != CONNECTING && !self.net.passable(from, to, port);
        if is_blocked && attempt < RESENDS && !stalled.is_empty() {
            *expected = attempt + 1;
            self.kernel.schedule_in(RESEND * (1 << attempt), Event::Resend { stream, attempt: attempt + 1 });
            return;
        }
        let Some((_, stalled)) = self.stalled.remove(&stream).filter(|_| !is_blocked) else { return };
        for packet in Arc::unwrap_or_clone(stalled) {
            match self.stalled.get_mut(&stream) {
                _ if to == CONNECTING => self.connect(packet, attempt),
                Some((_, stalled)) => Arc::make_mut(stalled).push(packet),
                None => self.transmit(packet),
            }
        }
    }

    /// The end of a connection is gone: its other end, whichever process holds it now, is told.
    pub(in crate::swarm) fn reset_by(&mut self, from: HostId, to: HostId) {
        self.reset(from, to, self.boots[to.index()], false);
    }

    /// The kernel of `from` tells the process on `to` that its connection is no more.
    pub(super) fn reset(&mut self, from: HostId, to: HostId, boot: Boot, refused: bool) {
        if let Transit::Arrives(at) = self.net.stream(self.kernel.now(), from, to, EPHEMERAL) {
            self.kernel.schedule(at, Event::Reset { host: to, boot, peer: from, refused });
        }
    }
}

impl Body {
    /// It goes to a server's port, rather than back from it.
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
