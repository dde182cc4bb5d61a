//! Packet delivery: loss, retransmission and connection resets.
//!
//! A lost Raft message is reported to its sender after a timeout, unless `raft_calls` retransmits it. All other traffic
//! is a TCP stream, which the sender's kernel retransmits in order until it gives up. Each retransmission meets the cuts
//! and the loss of its own time.
//!
//! Source: networking.md; raft-and-security.md §1.

use super::event::{Body, Event, Packet, SEND_TIMEOUT};
use super::record::TraceEvent;
use super::{Env, StreamKey};
use crate::engine::{Duration, EventId, Time};
use crate::net::{ARP_TIMEOUT, Boot, EPHEMERAL, HostId, LinkSpec, MAX_RTO, MIN_RTO, Transit, Transmission};
use crate::swarm::agent::CALL_TIMEOUT;
use crate::swarm::dispatcher::ToDispatcher;
use crate::swarm::networkdb::gossip::plane::Event as Gossiped;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Retransmissions end after this time, by which every call has timed out.
const RETRANSMISSION_SPAN: Duration = Duration::from_secs(25);
/// The first retransmission timeout of a SYN.
const SYN_TIMEOUT: Duration = Duration::from_secs(1);
/// A SYN is retransmitted after 1 s and 3 s. The agent gives up before the next one is due.
const MAX_SYN_RETRANSMITS: u32 = 2;
/// Placeholder peer in the stream key of an agent's connection attempt.
const CONNECTING: HostId = HostId(u16::MAX);

/// Packets in their order, each with its landmark in the trace.
type Segments = Vec<(Arc<Packet>, EventId)>;

/// The round trips that a stream can begin in one instant, each with its own draw.
#[derive(Clone, Copy, Hash)]
enum Exchange {
    TcpHandshake = 0,
    TlsHandshake = 1,
    Data = 2,
}

/// A stream that waits for a retransmission.
#[derive(Clone, Debug)]
pub(super) struct Backoff {
    /// The number of the next retransmission.
    attempt: u32,
    due: Time,
    first_timeout: Duration,
    /// Whether the retransmitted segment has arrived, so that only its acknowledgement is missing.
    has_arrived: bool,
    undelivered: Arc<Segments>,
}

impl Backoff {
    /// Whether no retransmission follows the one that is due.
    fn is_last(&self) -> bool {
        self.first_timeout * ((1 << self.attempt) - 1) >= RETRANSMISSION_SPAN
    }
}

impl Env {
    /// Whether a request from one host to another waits for a retransmission.
    pub(crate) fn has_stalled_request(&self, from: HostId, to: HostId) -> bool {
        self.stalled.contains_key(&(from, to, true))
    }

    /// Whether a packet is on a link, or waits for a retransmission.
    pub(super) fn is_under_way(&self, is_meant: impl Fn(&Packet) -> bool) -> bool {
        let mut stalled = self.stalled.values().flat_map(|backoff| backoff.undelivered.iter());
        let on_link = |event: &Event| matches!(event, Event::Packet(packet) if is_meant(packet)).then_some(());
        stalled.any(|(packet, _)| is_meant(packet)) || !self.kernel.waiting(on_link).is_empty()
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
        if packet.body.opens_session() && self.needs_own_connection(from, to) {
            self.drop_session_packets(from, to);
            return self.connect(packet, 0);
        }
        if !self.stalled.is_empty()
            && !matches!(packet.body, Body::Raft(_))
            && let Some(backoff) = self.stalled.get(&packet.stream())
        {
            if backoff.is_last() && packet.body.opens_session() {
                return self.connect(packet, 0);
            }
            if backoff.attempt > 1 || !backoff.undelivered.is_empty() {
                return self.transmit_in_order(packet);
            }
            // Until its first timeout, the sender goes on, and the next acknowledgement covers the one that was lost.
            self.stalled.remove(&packet.stream());
        }
        self.transmit(packet);
    }

    /// Whether a new session would wait too long if it shared the streams of the previous one.
    #[cold]
    fn needs_own_connection(&self, agent: HostId, manager: HostId) -> bool {
        let streams = [(agent, manager, true), (manager, agent, false)];
        let mut backoffs = streams.iter().filter_map(|stream| self.stalled.get(stream));
        self.net.loss(agent, manager, ()).is_some() || backoffs.any(|backoff| backoff.first_timeout > MIN_RTO)
    }

    /// Sends a request that stays in the sender's kernel until the retransmission at `leaves`.
    #[cold]
    pub(super) fn send_queued(&mut self, packet: Arc<Packet>, leaves: Time) {
        let now = self.kernel.now();
        match self.net.lone_segment(now, packet.from, packet.to, self.swarm_port(packet.to), SEND_TIMEOUT) {
            Transit::Arrives(at) => _ = self.kernel.schedule(leaves + (at - now), Event::Packet(packet)),
            Transit::Vanishes => self.on_packet_lost(packet),
        }
    }

    /// Ends the retransmissions of an agent's previous connection. Other calls share its streams, and start again.
    #[cold]
    fn drop_session_packets(&mut self, agent: HostId, manager: HostId) {
        for stream in [(agent, manager, true), (manager, agent, false)] {
            let Some(backoff) = self.stalled.remove(&stream) else { continue };
            let mut others = Arc::unwrap_or_clone(backoff.undelivered);
            others.retain(|(packet, _)| packet.body.agent() != Some(agent));
            if !others.is_empty() {
                self.back_off(stream, 1, false, others);
            }
        }
    }

    /// Sends an agent's registration. A real session has a new connection, which never waits behind the previous one.
    ///
    /// On a fast, lossless link, sharing the old stream is a good approximation until its last backoff, which at 12.8 s
    /// outlasts two whole attempts.
    #[cold]
    fn connect(&mut self, packet: Arc<Packet>, attempt: u32) {
        let Packet { from, to, .. } = *packet;
        let stream = (from, CONNECTING, true);
        let landmark = self.kernel.next_landmark();
        let is_open = self.net.passable(from, to, self.swarm_port(to)) && self.net.passable(to, from, EPHEMERAL);
        if !is_open || self.draw(packet.stream(), Exchange::TcpHandshake) != Transmission::Acknowledged {
            self.record(TraceEvent::Dropped { from, to });
            if attempt < MAX_SYN_RETRANSMITS {
                self.back_off(stream, attempt + 1, false, vec![(packet, landmark)]);
            }
            return;
        }
        self.stalled.remove(&stream);
        self.retransmit((from, to, true));
        self.retransmit((to, from, false));
        if self.draw(packet.stream(), Exchange::TlsHandshake) != Transmission::Acknowledged {
            self.await_acknowledgement(packet.stream());
        }
        self.transmit_in_order(packet);
    }

    fn transmit_in_order(&mut self, packet: Arc<Packet>) {
        match self.stalled.get_mut(&packet.stream()) {
            Some(backoff) => Arc::make_mut(&mut backoff.undelivered).push((packet, self.kernel.next_landmark())),
            None => self.transmit(packet),
        }
    }

    /// What random loss does to a segment that leaves now.
    #[inline]
    fn draw(&self, (from, to, to_server): StreamKey, exchange: Exchange) -> Transmission {
        match self.net.loss(from, to, (to_server, exchange)) {
            Some(loss) => loss.draw(self.kernel.now()),
            None => Transmission::Acknowledged,
        }
    }

    #[inline]
    fn transmit(&mut self, packet: Arc<Packet>) {
        let stream = packet.stream();
        match self.draw(stream, Exchange::Data) {
            Transmission::Acknowledged => self.deliver(packet),
            Transmission::Lost => self.on_packet_lost(packet),
            Transmission::Unacknowledged => {
                self.deliver(packet);
                self.await_acknowledgement(stream);
            }
        }
    }

    /// Puts a packet that random loss has spared on its link.
    pub(super) fn deliver(&mut self, packet: Arc<Packet>) {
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
        match steady.map_or_else(|| self.net.segment(now, from, to, port), |delay| Transit::Arrives(now + delay)) {
            Transit::Arrives(at) => {
                if to_server && from != to && !self.net.holds(from, from_boot, to) {
                    self.net.open(from, from_boot, to, self.boots[to.index()]);
                }
                if matches!(packet.body, Body::Raft(_)) && at > now + SEND_TIMEOUT && !self.net.delays_replies(from, to)
                {
                    // No send queue times this message, and it arrives after the sender's timeout.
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
        match self.stalled.get_mut(&packet.stream()) {
            Some(backoff) => Arc::make_mut(&mut backoff.undelivered).push((packet, landmark)),
            None => self.back_off(packet.stream(), 1, false, vec![(packet, landmark)]),
        }
    }

    fn await_acknowledgement(&mut self, stream: StreamKey) {
        if !self.stalled.contains_key(&stream) {
            self.back_off(stream, 1, true, Vec::new());
        }
    }

    /// Sets the timer for a stream's retransmission number `attempt`. The timeout doubles with each one.
    fn back_off(&mut self, stream: StreamKey, attempt: u32, has_arrived: bool, undelivered: Segments) {
        let first_timeout = match stream {
            (_, CONNECTING, _) => SYN_TIMEOUT,
            (from, to, _) => self.net.retransmission_timeout(self.net.link(from, to).round_trip()),
        };
        let due = self.kernel.now() + (first_timeout * (1 << (attempt - 1))).min(MAX_RTO);
        self.stalled
            .insert(stream, Backoff { attempt, due, first_timeout, has_arrived, undelivered: Arc::new(undelivered) });
        self.kernel.schedule(due, Event::Resend { stream, attempt });
    }

    pub(super) fn on_retransmission_timer(&mut self, stream: StreamKey, attempt: u32) {
        // A new connection or an acknowledgement may have ended the backoff for which this timer was set.
        if self
            .stalled
            .get(&stream)
            .is_some_and(|backoff| backoff.attempt == attempt && backoff.due == self.kernel.now())
        {
            self.retransmit(stream);
        }
    }

    /// Retransmits a stream's first segment, and sends those behind it once it is acknowledged. The packets of dead
    /// processes are dropped, and so are all when the kernel gives up.
    fn retransmit(&mut self, stream: StreamKey) {
        let (from, to, to_server) = stream;
        let Some(backoff) = self.stalled.remove(&stream) else { return };
        let is_last = backoff.is_last();
        let Backoff { attempt, mut has_arrived, undelivered, .. } = backoff;
        let mut segments = Arc::unwrap_or_clone(undelivered);
        segments.retain(|(packet, _)| packet.from_boot == self.boots[from.index()]);
        if to == CONNECTING {
            return self.for_each_segment(segments, |env, packet| env.connect(packet, attempt));
        }
        let port = if to_server { self.swarm_port(to) } else { EPHEMERAL };
        let transmission =
            if self.net.passable(from, to, port) { self.draw(stream, Exchange::Data) } else { Transmission::Lost };
        if transmission == Transmission::Acknowledged {
            return self.for_each_segment(segments, Self::transmit_in_order);
        }
        if transmission == Transmission::Unacknowledged && !has_arrived && !segments.is_empty() {
            self.for_each_segment(vec![segments.remove(0)], Self::deliver);
            has_arrived = true;
        }
        if !is_last && (has_arrived || !segments.is_empty()) {
            self.back_off(stream, attempt + 1, has_arrived, segments);
        }
    }

    /// Sends packets that have waited, each with its own cause in the trace.
    fn for_each_segment(&mut self, segments: Segments, send: impl Fn(&mut Self, Arc<Packet>)) {
        for (packet, landmark) in segments {
            let timer = self.kernel.follow((landmark, false));
            send(self, packet);
            self.kernel.follow(timer);
        }
    }

    /// Changes the link between two hosts.
    pub(super) fn set_link(&mut self, a: HostId, b: HostId, spec: LinkSpec) {
        let is_faster = spec.longest_delay() < self.net.link(a, b).longest_delay();
        if spec == self.net.default_link() {
            self.net.reset_link(a, b);
        } else {
            self.net.set_link(a, b, spec);
        }
        if is_faster {
            self.retime_packets(&[(a, b), (b, a)]);
        }
    }

    /// Lets the packets in flight on these routes arrive at their link's present speed. Really, new segments overtake
    /// them, and the gap makes TCP retransmit.
    fn retime_packets(&mut self, routes: &[(HostId, HostId)]) {
        let now = self.kernel.now();
        let mut deadlines = BTreeMap::new();
        for &(from, to) in routes {
            deadlines.insert((from, to), self.net.limit_arrivals(now, from, to));
        }
        self.kernel.bring_forward(|event| deadlines.get(&event.route()?).copied());
    }

    /// Calls [`Self::retime_packets`] for every packet in flight.
    pub(super) fn retime_all_packets(&mut self) {
        let routes = self.kernel.waiting(Event::route).into_iter().flat_map(|(_, (a, b))| [(a, b), (b, a)]);
        self.retime_packets(&Vec::from_iter(routes));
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
        if let Transit::Arrives(at) = self.net.lone_segment(self.kernel.now(), from, to, EPHEMERAL, CALL_TIMEOUT) {
            self.kernel.schedule(at, Event::Reset { host: to, boot, peer: from, refused });
        }
    }
}

impl Event {
    /// The sender and the receiver, if this is the arrival of a packet.
    fn route(&self) -> Option<(HostId, HostId)> {
        match self {
            Event::Packet(packet) => Some((packet.from, packet.to)),
            Event::Reset { host, peer, .. }
            | Event::TlsFailed { host, peer, .. }
            | Event::SendDone { host, peer, .. } => Some((*peer, *host)),
            Event::Gossip(Some(event)) => match &**event {
                Gossiped::Packet { to, packet, .. } => Some((HostId(packet.from.host), HostId(*to))),
                Gossiped::Refused { to, host } => Some((HostId(*host), HostId(*to))),
                Gossiped::Wake { .. } | Gossiped::Look => None,
            },
            _ => None,
        }
    }
}

impl Packet {
    #[inline]
    fn stream(&self) -> StreamKey {
        (self.from, self.to, self.body.is_request())
    }
}

impl Body {
    /// Whether this is an agent's registration, as it leaves the agent.
    #[inline]
    fn opens_session(&self) -> bool {
        matches!(self, Body::ToDispatcher { route, message: ToDispatcher::Register { .. } } if route.via.is_none())
    }

    /// The host of the agent whose session this message belongs to.
    fn agent(&self) -> Option<HostId> {
        match self {
            Body::ToDispatcher { route, .. } | Body::ToAgent { route, .. } => Some(route.host),
            _ => None,
        }
    }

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
