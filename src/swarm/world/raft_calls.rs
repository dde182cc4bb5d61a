//! Drives a manager's send queues: starts each call, sets its timers and puts its message on the network.
//!
//! Source: raft-and-security.md §1.10.

use super::event::{Body, Event, Packet};
use super::record::TraceEvent;
use super::{Env, Host, World};
use crate::engine::Time;
use crate::net::{EPHEMERAL, HostId, Transit, Transmission};
use crate::swarm::manager::Input;
use crate::swarm::manager::send_queue::{Call, Delivery, QueuedMessage, SendQueue};
use std::sync::Arc;

fn is_snapshot(packet: &Packet) -> bool {
    matches!(&packet.body, Body::Raft(message) if message.snapshot.is_some())
}

/// The event that tells the sender of a Raft message about the reply.
fn reply_to(packet: &Packet) -> Event {
    Event::SendDone { host: packet.from, boot: packet.from_boot, peer: packet.to, snapshot: is_snapshot(packet) }
}

impl Host {
    #[inline]
    pub(super) fn needs_send_queue(&self, peer: HostId, env: &Env) -> bool {
        self.manager.as_ref().is_some_and(|manager| manager.send_queues.is_needed(&env.net, self.id, peer))
    }

    fn send_queue(&mut self, peer: HostId) -> Option<&mut SendQueue> {
        self.manager.as_mut()?.send_queues.get_mut(peer)
    }

    fn raft_call(&self, peer: HostId) -> Option<&Call> {
        self.manager.as_ref()?.send_queues.call(peer)
    }

    #[cold]
    pub(super) fn enqueue_raft_message(&mut self, packet: Arc<Packet>, env: &mut Env) {
        let Some(manager) = &mut self.manager else { return };
        let now = env.kernel.now();
        let peer = packet.to;
        if !manager.send_queues.push(QueuedMessage { packet, queued: now, landmark: env.kernel.next_landmark() }) {
            self.with_manager(env, |manager, cx| manager.peer_failed(peer, false, cx));
        }
        // A paused host drops timers once its buffer is full.
        if self.raft_call(peer).is_some_and(|call| call.deadline() < now) {
            return self.manager_peer_failed(peer, false, env);
        }
        self.start_raft_call(peer, env);
    }

    /// Starts the call for the next message, unless one is in progress.
    fn start_raft_call(&mut self, peer: HostId, env: &mut Env) {
        let now = env.kernel.now();
        while let Some(manager) = &mut self.manager
            && let Some(queue) = manager.send_queues.get_mut(peer)
            && queue.call.is_none()
            && let Some(next) = queue.waiting.pop_front()
            && let Body::Raft(message) = &next.packet.body
        {
            let member = if env.net.has_earlier_model() { None } else { manager.peers.get(message.to) };
            let Some(member) = member else {
                // A removed member still gets the messages that were queued for it, and earlier models have no queue.
                env.send_packet(next.packet);
                continue;
            };
            if member.may_send(env.net.holds(self.id, self.boot, peer), now) {
                let deadline = queue.start_call(next, now);
                env.kernel.schedule(deadline, Event::SendFailed { host: self.id, boot: self.boot, peer });
                self.transmit_raft_call(peer, env);
            } else if message.snapshot.is_some() {
                self.manager_input(Input::SnapshotSent(message.to, false), env);
            }
        }
    }

    /// Sends or retransmits the message of the current call.
    fn transmit_raft_call(&mut self, peer: HostId, env: &mut Env) {
        let Some(manager) = &mut self.manager else { return };
        let Some(SendQueue { call: Some(call), waiting, .. }) = manager.send_queues.get_mut(peer) else { return };
        let packet = call.message.packet.clone();
        let Body::Raft(message) = &packet.body else { return };
        let now = env.kernel.now();
        let round_trip = env.net.link(self.id, peer).round_trip();
        let mut transmission = Transmission::Acknowledged;
        call.retry_at = None;
        if let Some(connection) = manager.peers.get_mut(message.to).and_then(|member| member.connection.as_mut()) {
            let timers = env.seed.key("raft.retransmission", &self.id);
            transmission = connection.transmit(now, call.started, round_trip, timers);
            call.retry_at = connection.next_retransmission().filter(|at| *at < call.deadline());
            if connection.is_closed() {
                // Without a connection, gRPC fails calls at once, so no backlog builds up.
                waiting.clear();
            }
        }
        let cause = env.kernel.follow((call.message.landmark, false));
        if let Some(at) = call.retry_at {
            // The connection counts its own retransmissions.
            env.kernel.schedule(at, Event::Resend { stream: (self.id, peer, true), attempt: 0 });
        }
        match call.on_transmission(transmission) {
            Delivery::Message => env.deliver(packet),
            Delivery::Reply if now + round_trip < call.deadline() => {
                env.kernel.schedule(now + round_trip, reply_to(&packet));
            }
            Delivery::Nothing if now == call.started => env.record(TraceEvent::Dropped { from: self.id, to: peer }),
            Delivery::Reply | Delivery::Nothing => {}
        }
        env.kernel.follow(cause);
    }

    /// Ends the current call, if any, and starts the next.
    pub(super) fn end_raft_call(&mut self, peer: HostId, env: &mut Env) {
        if let Some(queue) = self.send_queue(peer) {
            queue.call = None;
            self.start_raft_call(peer, env);
        }
    }

    pub(super) fn on_raft_timeout(&mut self, peer: HostId, env: &mut Env) {
        if self.send_queue(peer).is_none_or(|queue| queue.on_timeout(env.kernel.now())) {
            // On a bad link the quorum depends on the backoff and the queue, even if the peer is already Unreachable.
            if env.net.delays_replies(self.id, peer) {
                env.changes.raft += 1;
            }
            self.manager_peer_failed(peer, false, env);
        }
    }

    pub(super) fn on_raft_reply(&mut self, peer: HostId, snapshot: bool, env: &mut Env) {
        let call = self.send_queue(peer).and_then(|queue| queue.call.as_mut());
        if call.is_none_or(Call::on_reply) {
            self.end_raft_call(peer, env);
            self.manager_peer_reached(peer, snapshot, env);
        }
    }

    /// Until when this host waits for the reply to one of its Raft messages. `None` if the reply would change nothing.
    #[inline]
    fn awaits_reply(&self, packet: &Arc<Packet>, env: &Env) -> Option<Time> {
        if self.needs_send_queue(packet.to, env) {
            let call = self.raft_call(packet.to)?;
            return Arc::ptr_eq(&call.message.packet, packet).then(|| call.deadline());
        }
        (is_snapshot(packet) || self.manager_misses(packet.to)).then_some(Time::MAX)
    }
}

impl World {
    /// Replies to a Raft message that has arrived. The sender ignores a reply that comes after its timeout.
    #[inline]
    pub(super) fn reply_to_raft_message(&mut self, packet: &Arc<Packet>) {
        if let Some(deadline) = self.host(packet.from).awaits_reply(packet, &self.env)
            && let Transit::Arrives(at) = self.env.net.segment(self.now(), packet.to, packet.from, EPHEMERAL)
            && at < deadline
        {
            self.env.kernel.schedule(at, reply_to(packet));
        }
    }

    /// Retransmits the Raft message from one host to another, if that is due.
    pub(super) fn retransmit_raft_call(&mut self, from: HostId, to: HostId) {
        if self.host(from).raft_call(to).is_some_and(|call| call.retry_at == Some(self.now())) {
            self.on_host(from, |host, env| host.transmit_raft_call(to, env));
        }
    }
}
