//! The events of the simulation, and how they are hashed into a run's fingerprint.

use super::cluster::{CallTimer, RoleTimer};
use crate::engine::{Duration, Time};
use crate::net::{Boot, HostId};
use crate::swarm::agent::AgentTimer;
use crate::swarm::api::{Answer, ApiError, Request};
use crate::swarm::ca::{RenewerTimer, RootCa};
pub use crate::swarm::client::ClientId;
pub(crate) use crate::swarm::client::RequestId;
use crate::swarm::component::LeaderTimer;
use crate::swarm::daemon::EngineTimer;
use crate::swarm::dispatcher::{ToAgent, ToDispatcher};
use crate::swarm::network::NetworkTimer;
use crate::swarm::network::gossip::plane;
use crate::swarm::network::record::Record;
pub use crate::swarm::rpc::{Body, ControlRequest, JoinGrant, JoinRequest, MemberGrant, Packet};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// An event in the simulation's queue.
#[derive(Clone, Debug)]
// With a one-byte tag every move of an event is a misaligned copy, which stalls the loads that follow it.
#[repr(u64)]
pub enum Event {
    /// A Raft tick of a manager.
    Tick(HostId, Boot) = 0,
    /// A manager's Raft write has reached the disk.
    DiskDone(HostId, Boot) = 1,
    /// A timer of the leader's control loops, with the term in which it is valid and its due time on the host's
    /// monotonic clock.
    Leader(HostId, u64, LeaderTimer, Time) = 2,
    Agent(HostId, Boot, AgentTimer) = 3,
    /// A container engine timer. It has no boot number, because containers outlive the daemon process.
    Engine(HostId, EngineTimer) = 4,
    /// A certificate renewal timer.
    Renewer(HostId, Boot, RenewerTimer) = 5,
    /// The TLS handshake of a new connection failed.
    TlsFailed {
        /// The host that opened the connection.
        host: HostId,
        /// The boot in which it was opened.
        boot: Boot,
        /// The remote host.
        peer: HostId,
        /// The handshake error.
        failure: Arc<TlsFailure>,
    } = 6,
    /// A timer of an API call in progress.
    Call(HostId, Boot, u64, CallTimer) = 7,
    /// A timer of a node's promotion or demotion.
    Role(HostId, Boot, RoleTimer) = 8,
    /// The daemon has finished starting.
    DaemonUp(HostId, Boot) = 9,
    /// A packet arrives.
    Packet(Arc<Packet>) = 10,
    /// A retransmission timer for the lost packets of a stream.
    Resend {
        /// The stream's source, destination and direction.
        stream: super::StreamKey,
        /// The retransmission count.
        attempt: u32,
    } = 11,
    /// A connection to the peer was reset or refused.
    Reset {
        /// The host that observes the reset.
        host: HostId,
        /// The boot in which the connection was opened.
        boot: Boot,
        /// The remote host.
        peer: HostId,
        /// True if a send was refused, false if an idle connection was closed.
        refused: bool,
    } = 12,
    /// A send to a Raft peer timed out.
    SendFailed {
        /// The sender.
        host: HostId,
        /// The sender's boot.
        boot: Boot,
        /// The Raft peer.
        peer: HostId,
    } = 13,
    /// A message was delivered to a Raft peer. It is reported only if the sender's state depends on it.
    SendDone {
        /// The sender.
        host: HostId,
        /// The sender's boot.
        boot: Boot,
        /// The Raft peer.
        peer: HostId,
        /// Whether the message was a snapshot.
        snapshot: bool,
    } = 14,
    /// A client's request reaches a daemon.
    Request {
        /// The sender.
        client: ClientId,
        /// The client's request number.
        number: u64,
        /// The daemon's host.
        host: HostId,
        body: Arc<Request>,
    } = 15,
    /// A response reaches a client.
    Answer {
        /// The recipient.
        client: ClientId,
        /// The client's request number.
        number: u64,
        /// The response.
        answer: Arc<Answer>,
    } = 16,
    /// A timer set by a client.
    ClientTimer {
        /// The timer's owner.
        client: ClientId,
        /// The client's timer number.
        number: u64,
    } = 17,
    /// A daemon restarts its swarm node after a failure.
    SwarmUp(HostId, Boot) = 18,
    /// A flapping link goes down or up. Ignored if the link's flap number has changed since.
    Flap(HostId, HostId, u64) = 19,
    /// A timer of a node's networks.
    Network(HostId, Boot, NetworkTimer) = 20,
    /// One node's updates reach another.
    GossipDelivery {
        /// The node that owns the records.
        from: HostId,
        /// The recipient.
        to: HostId,
    } = 21,
    /// A node's failure detector declares a peer dead.
    SuspicionTimeout {
        /// The node that detects the failure.
        host: HostId,
        /// The suspected node.
        peer: HostId,
        /// The event is ignored if the peer has responded since this time.
        since: Time,
    } = 22,
    /// The next step of a request between programs is due.
    RequestTimer(u64) = 23,
    /// The next request of a load is due.
    LoadTimer(u32) = 24,
    /// The validity of the nodes' gossip keys may have changed.
    KeyCheck = 25,
    /// A packet-level gossip event or, if `None`, delivery of the updates that nodes have received.
    Gossip(Option<Arc<plane::Event<Record>>>) = 26,
}

/// A failed TLS handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFailure {
    pub error: ApiError,
    /// The untrusted root CA, if the caller does not trust the peer's certificate.
    pub stranger: Option<RootCa>,
}

impl Hash for Event {
    /// Hashes variants and numbers but no message text. A run's fingerprint is built from these hashes.
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            Event::Tick(host, boot) | Event::DiskDone(host, boot) | Event::DaemonUp(host, boot) => {
                (host, boot).hash(state);
            }
            Event::Leader(host, term, timer, _) => (host, term, timer).hash(state),
            Event::Agent(host, boot, timer) => (host, boot, timer).hash(state),
            Event::Renewer(host, boot, timer) => (host, boot, timer).hash(state),
            Event::TlsFailed { host, boot, peer, failure } => {
                (host, boot, peer, failure.stranger.is_some()).hash(state)
            }
            Event::Engine(host, timer) => (host, timer).hash(state),
            Event::Network(host, boot, timer) => (host, boot, timer).hash(state),
            Event::GossipDelivery { from, to } => (from, to).hash(state),
            Event::SuspicionTimeout { host, peer, .. } => (host, peer).hash(state),
            Event::RequestTimer(number) => number.hash(state),
            Event::LoadTimer(load) => load.hash(state),
            Event::KeyCheck => {}
            Event::Gossip(event) => event.hash(state),
            Event::Call(host, boot, call, timer) => (host, boot, call, timer).hash(state),
            Event::Role(host, boot, timer) => (host, boot, timer).hash(state),
            Event::Packet(packet) => packet.hash(state),
            Event::Resend { stream, attempt } => (stream, attempt).hash(state),
            Event::Reset { host, boot, peer, refused: flag } | Event::SendDone { host, boot, peer, snapshot: flag } => {
                (host, boot, peer, flag).hash(state);
            }
            Event::SendFailed { host, boot, peer } => (host, boot, peer).hash(state),
            Event::Request { client, number, host, body } => {
                (client, number, host, std::mem::discriminant(&**body)).hash(state)
            }
            Event::Answer { client, number, answer: response } => (client, number, response.is_ok()).hash(state),
            Event::ClientTimer { client, number } => (client, number).hash(state),
            Event::SwarmUp(host, boot) => (host, boot).hash(state),
            Event::Flap(a, b, number) => (a, b, number).hash(state),
        }
    }
}

impl Hash for Packet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.from, self.from_boot, self.to).hash(state);
        std::mem::discriminant(&self.body).hash(state);
        match &self.body {
            Body::Raft(message) => {
                (message.kind as u64, message.from, message.to, message.term).hash(state);
                (message.log_term, message.index, message.commit, message.reject).hash(state);
                (message.reject_hint, message.entries.len()).hash(state);
            }
            Body::ToDispatcher { route, message } => match message {
                ToDispatcher::Register { node, presented: certificate, .. } => {
                    (route, 0u8, node, certificate).hash(state)
                }
                ToDispatcher::Heartbeat { node, session } => (route, 1u8, node, session).hash(state),
                ToDispatcher::Reports { node, session, reports, .. } => {
                    (route, 2u8, node, session).hash(state);
                    for (task, report) in reports {
                        (task, report.state, report.timestamp, report.exit_code).hash(state);
                    }
                }
                ToDispatcher::Attach { node, session, order: request } => {
                    (route, 4u8, node, session, request).hash(state)
                }
                ToDispatcher::Logs { node, session, subscription, lines, done } => {
                    (route, 3u8, node, session, subscription, lines.len(), done).hash(state);
                }
            },
            Body::ToAgent { route, message } => match message {
                ToAgent::Registered { session, period, .. } => (route, 0u8, session, period.as_nanos()).hash(state),
                ToAgent::HeartbeatDone { session, period } => (route, 1u8, session, period.as_nanos()).hash(state),
                ToAgent::ReportsDone { session, number } => (route, 2u8, session, number).hash(state),
                ToAgent::Assignments { session, sequence, tasks, removed, files, gone, .. } => {
                    (route, 3u8, session, sequence, removed, gone).hash(state);
                    for file in files {
                        file.key.hash(state);
                    }
                    for task in tasks {
                        (task.key, task.desired).hash(state);
                    }
                }
                ToAgent::NotAttached { session, container, error, .. } => {
                    (route, 11u8, session, container, error.status).hash(state);
                }
                ToAgent::Attachments { session, attachments, container_attachments: containers } => {
                    (route, 9u8, session).hash(state);
                    for attachment in attachments.iter().chain(containers.iter().map(|attached| &attached.place)) {
                        (attachment.network.key, attachment.address).hash(state);
                    }
                }
                ToAgent::Logs { session, order: request } => (route, 10u8, session, request).hash(state),
                ToAgent::Refused { session, refusal: error } => (route, 4u8, session, error).hash(state),
                ToAgent::Certificate { session, certificate: update } => (route, 8u8, session, update).hash(state),
                ToAgent::Closed { session } => (route, 5u8, session).hash(state),
                ToAgent::DesiredRole { session, role } => (route, 6u8, session, role).hash(state),
                ToAgent::Managers { session, managers } => (route, 7u8, session, managers).hash(state),
            },
            Body::Call { call, .. } => call.hash(state),
            Body::CallDone { call, answer: response } => (call, response.is_ok()).hash(state),
            Body::Logs { stream, request } => (stream, request.is_some()).hash(state),
            Body::LogsPart { stream, part } => {
                (stream, part.as_ref().as_ref().map_or(0, |part| part.lines.len())).hash(state);
            }
            Body::Join { call, host, via, .. } => (call, host, via).hash(state),
            Body::Renew { number, host, presented: certificate, via } => (number, host, certificate, via).hash(state),
            Body::RenewDone { number, host, result } => (number, host, result.is_ok()).hash(state),
            Body::MemberJoin { number, host, via, .. } => (number, host, via).hash(state),
            Body::MemberJoined { number, host, result, via } => (number, host, result.is_ok(), via).hash(state),
            Body::HealthCheck { number } | Body::Healthy { number } => number.hash(state),
            Body::RemovedMember { member } => member.hash(state),
            Body::JoinDone { call, host, result, .. } => (call, host, result.is_ok()).hash(state),
        }
    }
}

/// Time without progress on a Raft message after which the peer is considered unreachable.
pub const SEND_TIMEOUT: Duration = crate::swarm::manager::SEND_TIMEOUT;
