//! Dispatches each event to its host or component, and each packet to its receiver.

use super::event::{Body, Event, Packet, SEND_TIMEOUT};
use super::{ClientEvent, DaemonState, Env, Host, World};
use crate::engine::work;
use crate::net::{EPHEMERAL, HostId, HostState};
use crate::raft::Role;
use crate::swarm::agent::AgentTimer;
use crate::swarm::daemon::EngineTimer;
use crate::swarm::dispatcher::ToAgent;
use crate::swarm::manager::{Manager, ManagerSummary};
use crate::swarm::network::spread::Timer;
use std::sync::Arc;

impl World {
    /// Packets, ticks and agent timers make up 90% of all events, so they have a separate fast path.
    #[inline]
    pub(super) fn handle(&mut self, event: Event) {
        match event {
            Event::Packet(packet) => self.on_packet(packet),
            Event::Tick(host, boot) => self.on_host(host, |host, env| host.tick(boot, env)),
            Event::Agent(host, boot, timer) => {
                self.env.changes.containers += u64::from(matches!(timer, AgentTimer::Task(..)));
                self.on_host(host, |host, env| host.on_agent_timer(boot, timer, env));
            }
            _ => self.handle_other(event),
        }
    }

    #[inline(never)]
    fn handle_other(&mut self, event: Event) {
        work::charge(work::COMPLEX_EVENT);
        match &event {
            // A request or a resumed call can stop or remove containers immediately. Its other effects show in the
            // host's manager.
            Event::Engine(..) | Event::Request { .. } | Event::Call(..) => self.env.changes.containers += 1,
            Event::DaemonUp(..) | Event::SwarmUp(..) | Event::Flap(..) | Event::Reset { .. } => self.env.changes.all(),
            _ => {}
        }
        match event {
            Event::Packet(_) | Event::Tick(..) | Event::Agent(..) => self.handle(event),
            Event::Resend { stream, attempt } => {
                self.env.on_retransmission_timer(stream, attempt);
                self.retransmit_raft_call(stream.0, stream.1);
            }
            Event::Answer { client, number, answer: response } => {
                self.env.client_events.push(ClientEvent::Answer { client, number, answer: response });
            }
            Event::ClientTimer { client, number } => self.env.client_events.push(ClientEvent::Timer { client, number }),
            Event::Flap(a, b, number) => {
                self.flap(a, b, number);
                self.gossip_connectivity_changed();
            }
            Event::GossipDelivery { from, to } => self.gossip_timer(Timer::Deliver { from, to }),
            Event::SuspicionTimeout { host, peer, since } => self.gossip_timer(Timer::Suspicion { host, peer, since }),
            Event::KeyCheck => self.gossip_connectivity_changed(),
            Event::Gossip(event) => self.handle_gossip_event(event),
            Event::RequestTimer(number) => self.on_request_timer(number),
            Event::LoadTimer(load) => self.on_load_timer(load),
            Event::DaemonUp(host, _) => {
                self.on_host(host, |host, env| host.handle(event, env));
                self.gossip_connectivity_changed();
            }
            Event::Engine(host, EngineTimer::Exec(number)) => self.on_exec_timer(host, number),
            Event::Request { .. } | Event::Engine(..) if self.distribute(&event) => {}
            Event::DiskDone(host, _)
            | Event::Leader(host, ..)
            | Event::Renewer(host, ..)
            | Event::TlsFailed { host, .. }
            | Event::Engine(host, _)
            | Event::Call(host, ..)
            | Event::Role(host, ..)
            | Event::Network(host, ..)
            | Event::SwarmUp(host, _)
            | Event::Reset { host, .. }
            | Event::SendFailed { host, .. }
            | Event::SendDone { host, .. }
            | Event::Request { host, .. } => {
                self.on_host(host, |host, env| host.handle(event, env));
            }
        }
    }

    /// Runs a handler on a host, and notes whether its manager's observable state changed.
    pub(in crate::swarm) fn on_host(&mut self, id: HostId, handler: impl FnOnce(&mut Host, &mut Env)) {
        let (host, env) = self.host_mut(id);
        let before = host.manager.as_ref().map(Manager::outlook);
        handler(host, env);
        if before != host.manager.as_ref().map(Manager::outlook) {
            self.manager_changed(id, before);
        }
    }

    #[inline(never)]
    fn manager_changed(&mut self, id: HostId, before: Option<ManagerSummary>) {
        let (host, env) = (&self.hosts[id.index()], &mut self.env);
        let after = host.manager.as_ref().map(Manager::outlook);
        env.changes.raft += 1;
        if before.zip(after).is_some_and(|(before, after)| before.agrees_with(&after)) {
            return;
        }
        if [before, after].into_iter().flatten().any(|summary| summary.leads) {
            env.changes.reported += 1;
        }
        if let Some(manager) = &host.manager {
            env.check_reached(id, host.boot, manager);
            if manager.raft.role() == Role::Leader
                && before.is_none_or(|before| before.commit() != manager.raft.commit())
            {
                self.check_commit(id, before.map_or(0, |before| before.commit()));
            }
        }
    }

    fn on_packet(&mut self, packet: Arc<Packet>) {
        let (from, to) = (packet.from, packet.to);
        let assigns = matches!(packet.body, Body::ToAgent { message: ToAgent::Assignments { .. }, .. });
        self.env.changes.containers += u64::from(assigns);
        if let Body::ToDispatcher { route, .. } = &packet.body {
            // A delayed message of an earlier session can replace the current one.
            self.wake_session(route.host);
        }
        let to_server = packet.body.is_request();
        let port = if to_server { self.env.swarm_port(to) } else { EPHEMERAL };
        if !self.env.net.passable(from, to, port) {
            return self.env.on_packet_lost(packet);
        }
        let receiver = &self.hosts[to.index()];
        // A worker does not listen on the swarm port.
        let serves = !to_server || from == to || receiver.serves_raft();
        let serves = serves && receiver.daemon == DaemonState::Running && !receiver.has_ended();
        let listens = serves && !receiver.is_paused();
        if !listens {
            return self.on_unaccepted_packet(packet, serves);
        }
        if packet.to_boot.is_some_and(|boot| boot != receiver.boot) {
            return;
        }
        let connection = if to_server && from != to { self.env.net.connection(from, to) } else { None };
        if connection.is_some_and(|ends| ends.server.is_none()) {
            if matches!(packet.body, Body::MemberJoin { via: None, .. }) {
                // This request has a connection of its own.
                self.env.net.open(from, packet.from_boot, to, self.env.boots[to.index()]);
                return self.on_packet(packet);
            }
            // The server process has restarted, so its kernel resets the unknown connection.
            self.env.net.close(from, to);
            self.env.reset(to, from, packet.from_boot, true);
            return;
        }
        self.check_locked_sender(&packet);
        let is_secured = connection.is_some_and(|ends| ends.secured)
            && !packet.body.opens_connection()
            && !self.is_from_removed_node(&packet);
        if to_server && from != to && !is_secured && !self.handshake(&packet) {
            return;
        }
        if matches!(packet.body, Body::Raft(_)) {
            self.reply_to_raft_message(&packet);
        } else if matches!(packet.body, Body::Join { .. }) && self.refuses_root(&packet) {
            return;
        }
        self.on_host(to, |receiver, env| receiver.deliver(&packet, env));
        self.env.packets.recycle(packet);
    }

    /// Handles a packet for a daemon that is paused or not listening.
    #[cold]
    fn on_unaccepted_packet(&mut self, packet: Arc<Packet>, serves: bool) {
        let (from, to, to_server) = (packet.from, packet.to, packet.body.is_request());
        if self.env.net.host(to) == HostState::Paused && serves {
            if matches!(packet.body, Body::Raft(_)) {
                // The kernel accepts the segment but the process does not reply, so the send times out.
                let failed = Event::SendFailed { host: from, boot: packet.from_boot, peer: to };
                self.env.kernel.schedule_in(SEND_TIMEOUT, failed);
            }
            let (receiver, _) = self.host_mut(to);
            receiver.defer(Event::Packet(packet));
        } else if to_server {
            // Nothing is listening, so the kernel refuses the connection.
            self.env.net.close(from, to);
            self.env.reset(to, from, packet.from_boot, true);
        }
    }
}
