//! The mutual TLS handshake between two daemons. Each side verifies the other's certificate against its own clock and
//! trust root (raft-and-security.md §6.6).
//!
//! Certificates are checked only when a connection opens, so, as in Docker, a connection can outlive them. Sessions and
//! renewals always open a new one. Authorisation (role, removal) is checked where a call arrives.

use super::World;
use super::event::{Body, Event, Packet, TlsFailure};
use crate::net::{HostId, Transit};
use crate::swarm::agent::CALL_TIMEOUT;
use crate::swarm::api::{ApiError, Code};
use crate::swarm::ca::authorize::{MANAGERS, authorize};
use crate::swarm::ca::{Credentials, TlsError};
use crate::swarm::dispatcher::ToDispatcher;
use crate::swarm::object::token_digest;
use std::sync::Arc;

impl Body {
    /// Whether this message opens a new connection.
    pub(super) fn opens_connection(&self) -> bool {
        match self {
            Body::ToDispatcher { route, message } => {
                route.via.is_none() && matches!(message, ToDispatcher::Register { .. })
            }
            Body::Renew { via, .. } => via.is_none(),
            _ => false,
        }
    }

    /// Whether only a manager may send this message.
    fn is_manager_only(&self) -> bool {
        match self {
            Body::Raft(_) | Body::Call { .. } | Body::MemberJoin { .. } => true,
            Body::ToDispatcher { route, .. } => route.via.is_some(),
            _ => false,
        }
    }
}

impl World {
    /// Performs the handshake for a packet's new connection. Returns whether it succeeded; otherwise the sender is
    /// notified.
    #[inline(never)]
    pub(super) fn handshake(&mut self, packet: &Packet) -> bool {
        let (from, to) = (packet.from, packet.to);
        // A joining node has no certificate yet.
        if matches!(packet.body, Body::Join { .. }) {
            return true;
        }
        // A handshake needs a client that is still waiting.
        if matches!(packet.body, Body::ToDispatcher { .. })
            && packet.body.opens_connection()
            && (self.registration_times_out(from, to)
                || !self.host(from).agent.as_ref().is_some_and(|agent| agent.speaks_with(to)))
        {
            return false;
        }
        let was_secured = self.env.net.connection(from, to).is_some_and(|ends| ends.secured);
        match self.tls_failure(from, to, &packet.body) {
            None => {
                self.env.net.secure(from, to);
                if self.hosts[from.index()].refused_by.contains_key(&to) {
                    let (host, _) = self.host_mut(from);
                    host.refused_by.remove(&to);
                }
                true
            }
            Some(failure) => {
                // Keep an existing secured connection open.
                if !was_secured {
                    self.env.net.close(from, to);
                }
                if let Transit::Arrives(at) =
                    self.env.net.lone_segment(self.env.kernel.now(), to, from, crate::net::EPHEMERAL, CALL_TIMEOUT)
                {
                    let failed =
                        Event::TlsFailed { host: from, boot: packet.from_boot, peer: to, failure: Arc::new(failure) };
                    self.env.kernel.schedule(at, failed);
                }
                false
            }
        }
    }

    /// Refuses a join if the joining host finds the root certificate that it downloads out of date. No node is created then.
    #[cold]
    pub(super) fn refuses_root(&mut self, packet: &Packet) -> bool {
        let Body::Join { call, host, request, via: None } = &packet.body else { return false };
        let manager = self.host(packet.to);
        let Some(cluster) = manager.manager.as_ref().and_then(|manager| manager.state.cluster.as_ref()) else {
            return false;
        };
        // The root is compared with the token before its dates are read.
        if token_digest(&request.token).is_some_and(|expected| expected != cluster.root.digest_hex()) {
            return false;
        }
        let Err(error) = self.host(*host).check_root(&cluster.root, &self.env) else { return false };
        let result = Arc::new(Err(ApiError::new(500, error.to_string())));
        let body = Body::JoinDone { call: *call, host: *host, result, via: None };
        let boot = manager.boot;
        self.env.send(packet.to, boot, packet.from, None, body);
        true
    }

    /// Whether a manager's message comes from a node that its receiver has blacklisted. Every call is authorised, so an
    /// open connection does not help it.
    #[inline]
    pub(super) fn is_from_removed_node(&self, packet: &Packet) -> bool {
        let is_listed = || {
            let blacklist = &self.host(packet.to).manager.as_ref()?.state.cluster.as_ref()?.blacklist;
            blacklist.nodes().next()?;
            Some(blacklist.holds(self.host(packet.from).disk.credentials.as_ref()?.certificate.node))
        };
        packet.body.is_manager_only() && self.env.rules.removed_managers_are_refused && is_listed() == Some(true)
    }

    /// Whether the agent times out before its session is established (control-plane.md §7.7). Such a registration
    /// never reaches a manager.
    fn registration_times_out(&self, from: HostId, to: HostId) -> bool {
        let link = self.env.net.link(from, to);
        if !self.env.rules.agents_dial_early {
            return link.latency * 6 > CALL_TIMEOUT;
        }
        self.host(from).agent.as_ref().is_some_and(|agent| link.first_call_time(agent.head_start) > CALL_TIMEOUT)
    }

    fn tls_failure(&self, from: HostId, to: HostId, body: &Body) -> Option<TlsFailure> {
        let (client, server) = (&self.hosts[from.index()], &self.hosts[to.index()]);
        let now = self.env.kernel.now();
        let (Some(client_credentials), Some(server_credentials)) = (&client.disk.credentials, &server.disk.credentials)
        else {
            return None;
        };
        let verify =
            |subject: &Credentials, verifier: &Credentials, wall| subject.certificate.verify(verifier.trust.id, wall);
        // The client verifies first. Failures on either side produce the same message.
        if let Err(error) = verify(server_credentials, client_credentials, client.wall(now)) {
            let unknown_root = (error == TlsError::UnknownAuthority).then_some(server_credentials.trust);
            return Some(TlsFailure { error: unavailable(&error), stranger: unknown_root });
        }
        if let Err(error) = verify(client_credentials, server_credentials, server.wall(now)) {
            return Some(TlsFailure { error: unavailable(&error), stranger: None });
        }
        if body.is_manager_only()
            && let Some(cluster) = server.manager.as_ref().and_then(|manager| manager.state.cluster.as_ref())
            && let Err(denied) =
                authorize(Some(&client_credentials.certificate), MANAGERS, cluster.id, &cluster.blacklist)
        {
            return Some(TlsFailure { error: denied.error(), stranger: None });
        }
        None
    }

    /// Checks the invariant that a locked manager sends no Raft messages.
    pub(super) fn check_locked_sender(&mut self, packet: &Packet) {
        let sender = &self.hosts[packet.from.index()];
        if sender.not_started.is_some() && packet.from_boot == sender.boot && matches!(packet.body, Body::Raft(_)) {
            let detail = format!("{} sends to {} while its swarm is not started", sender.name, packet.to.index());
            self.env.violate("a locked manager sends no messages", detail);
        }
    }
}

fn unavailable(error: &TlsError) -> ApiError {
    ApiError::grpc(Code::Unavailable, format!("connection error: desc = \"{error}\""))
}
