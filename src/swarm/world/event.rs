//! What can happen in a world, and what travels between its hosts. Plain data.

use super::cluster::{CallAlarm, RoleAlarm};
use crate::engine::{Duration, Time};
use crate::net::{Boot, HostId};
use crate::swarm::agent::AgentAlarm;
use crate::swarm::api::{Answer, Request};
use crate::swarm::ca::{RenewerAlarm, RootCa};
pub use crate::swarm::client::ClientId;
use crate::swarm::component::Alarm;
use crate::swarm::daemon::EngineAlarm;
use crate::swarm::dispatcher::{ToAgent, ToDispatcher};
use crate::swarm::network::NetworkAlarm;
use crate::swarm::network::gossip::plane;
use crate::swarm::network::record::Record;
pub use crate::swarm::rpc::{Body, ControlRequest, JoinError, JoinGrant, JoinRequest, MemberGrant, Packet};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// An event.
#[derive(Clone, Debug)]
// With a one-byte tag every move of an event is a misaligned copy, which stalls the loads that follow it.
#[repr(u64)]
pub enum Event {
    /// A Raft tick of a manager.
    Tick(HostId, Boot),
    /// A manager's Raft write is on the disk.
    DiskDone(HostId, Boot),
    /// An alarm of the leader's loops, void in another term; and for when it was set, by the host's monotonic clock.
    Leader(HostId, u64, Alarm, Time),
    /// An alarm of an agent.
    Agent(HostId, Boot, AgentAlarm),
    /// Something happens to a container; containers outlive their daemon's process.
    Engine(HostId, EngineAlarm),
    /// An alarm of a node's renewal of its certificate.
    Renewer(HostId, Boot, RenewerAlarm),
    /// The handshake of a new connection to the peer failed.
    TlsFailed {
        /// Who learns of it.
        host: HostId,
        /// The process that opened it.
        boot: Boot,
        /// The other end.
        peer: HostId,
        /// Why.
        failure: Arc<TlsFailure>,
    },
    /// An alarm of an API call under way.
    Call(HostId, Boot, u64, CallAlarm),
    /// An alarm of what the daemon does for its node's role.
    Role(HostId, Boot, RoleAlarm),
    /// The daemon's process is ready to serve.
    DaemonUp(HostId, Boot),
    /// A packet arrives.
    Packet(Arc<Packet>),
    /// What vanished on a stream is sent again.
    Resend {
        /// By this host, to this one, to the server's port or back from it.
        stream: super::StreamKey,
        /// For so many a time.
        attempt: u32,
    },
    /// A connection to the peer was reset or refused.
    Reset {
        /// Who learns of it.
        host: HostId,
        /// The process that held the connection.
        boot: Boot,
        /// The other end.
        peer: HostId,
        /// Something was sent and nobody took it, rather than that an idle connection was closed.
        refused: bool,
    },
    /// Nothing came back from a Raft peer for the send time-out.
    SendFailed {
        /// Who learns of it.
        host: HostId,
        /// The process that sent.
        boot: Boot,
        /// The other end.
        peer: HostId,
    },
    /// A Raft peer that was not reachable took a message.
    SendDone {
        /// Who learns of it.
        host: HostId,
        /// The process that sent.
        boot: Boot,
        /// The other end.
        peer: HostId,
        /// What it took was a snapshot.
        snapshot: bool,
    },
    /// A request from a client reaches the daemon of its host.
    Request {
        /// Who asks.
        client: ClientId,
        /// Which of its requests.
        number: u64,
        /// Whose daemon.
        host: HostId,
        /// What.
        body: Arc<Request>,
    },
    /// The answer reaches the client.
    Answer {
        /// Who asked.
        client: ClientId,
        /// Which of its requests.
        number: u64,
        /// What came of it.
        answer: Arc<Answer>,
    },
    /// A client's own timer.
    ClientTimer {
        /// Whose.
        client: ClientId,
        /// Which.
        number: u64,
    },
    /// A node whose swarm part ended with an error starts it again.
    SwarmUp(HostId, Boot),
    /// A flapping link goes down or up; void once its flapping has another number.
    Flap(HostId, HostId, u64),
    /// An alarm of a node's networks.
    Network(HostId, Boot, NetworkAlarm),
    /// News of one node's records reaches another.
    News {
        /// Whose.
        from: HostId,
        /// Who hears.
        to: HostId,
    },
    /// A node has been silent for so long that another one counts it as failed.
    Silent {
        /// Who does.
        host: HostId,
        /// Whom.
        peer: HostId,
        /// Void if it has been heard since then.
        since: Time,
    },
    /// A request between programs goes on.
    Asking(u64),
    /// The next of many clients comes.
    Client(u32),
    /// Nodes' keys may be too old from now on, or good again.
    Keys,
    /// Where nodes gossip packet by packet: something happens there; or what they have heard is to be told.
    Gossip(Option<Arc<plane::Event<Record>>>),
}

/// Why a handshake failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFailure {
    /// What is reported.
    pub text: String,
    /// The other end is signed by nobody whom the caller trusts; this is whom the other end trusts.
    pub stranger: Option<RootCa>,
}

impl Hash for Event {
    /// Kinds and numbers, never prose: this is what the fingerprint of a run folds.
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            Event::Tick(host, boot) | Event::DiskDone(host, boot) | Event::DaemonUp(host, boot) => {
                (host, boot).hash(state);
            }
            Event::Leader(host, term, alarm, _) => (host, term, alarm).hash(state),
            Event::Agent(host, boot, alarm) => (host, boot, alarm).hash(state),
            Event::Renewer(host, boot, alarm) => (host, boot, alarm).hash(state),
            Event::TlsFailed { host, boot, peer, failure } => {
                (host, boot, peer, failure.stranger.is_some()).hash(state)
            }
            Event::Engine(host, alarm) => (host, alarm).hash(state),
            Event::Network(host, boot, alarm) => (host, boot, alarm).hash(state),
            Event::News { from, to } => (from, to).hash(state),
            Event::Silent { host, peer, .. } => (host, peer).hash(state),
            Event::Asking(number) => number.hash(state),
            Event::Client(load) => load.hash(state),
            Event::Keys => {}
            Event::Gossip(event) => event.hash(state),
            Event::Call(host, boot, call, alarm) => (host, boot, call, alarm).hash(state),
            Event::Role(host, boot, alarm) => (host, boot, alarm).hash(state),
            Event::Packet(packet) => packet.hash(state),
            Event::Resend { stream, attempt } => (stream, attempt).hash(state),
            Event::Reset { host, boot, peer, refused: flag } | Event::SendDone { host, boot, peer, snapshot: flag } => {
                (host, boot, peer, flag).hash(state);
            }
            Event::SendFailed { host, boot, peer } => (host, boot, peer).hash(state),
            Event::Request { client, number, host, body } => (client, number, host, body).hash(state),
            Event::Answer { client, number, answer } => (client, number, answer.is_ok()).hash(state),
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
                ToDispatcher::Register { node, shown, .. } => (route, 0u8, node, shown).hash(state),
                ToDispatcher::Heartbeat { node, session } => (route, 1u8, node, session).hash(state),
                ToDispatcher::Reports { node, session, reports, .. } => {
                    (route, 2u8, node, session).hash(state);
                    for (task, report) in reports {
                        (task, report.state, report.timestamp, report.exit_code).hash(state);
                    }
                }
                ToDispatcher::Guest { node, session, order } => (route, 4u8, node, session, order).hash(state),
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
                ToAgent::Attachments { session, attachments, guests } => {
                    (route, 9u8, session).hash(state);
                    for place in attachments.iter().chain(guests.iter().map(|guest| &guest.place)) {
                        (place.network.key, place.address).hash(state);
                    }
                }
                ToAgent::Logs { session, order } => (route, 10u8, session, order).hash(state),
                ToAgent::Refused { session, refusal } => (route, 4u8, session, refusal).hash(state),
                ToAgent::Certificate { session, news } => (route, 8u8, session, news).hash(state),
                ToAgent::Closed { session } => (route, 5u8, session).hash(state),
                ToAgent::DesiredRole { session, role } => (route, 6u8, session, role).hash(state),
                ToAgent::Managers { session, managers } => (route, 7u8, session, managers).hash(state),
            },
            Body::Call { call, .. } => call.hash(state),
            Body::CallDone { call, answer } => (call, answer.is_ok()).hash(state),
            Body::Logs { stream, request } => (stream, request).hash(state),
            Body::LogsPart { stream, part } => {
                (stream, part.as_ref().as_ref().map_or(0, |part| part.lines.len())).hash(state);
            }
            Body::Join { call, host, via, .. } => (call, host, via).hash(state),
            Body::Renew { number, host, shown, via } => (number, host, shown, via).hash(state),
            Body::RenewDone { number, host, result } => (number, host, result.is_ok()).hash(state),
            Body::MemberJoin { number, host, via, .. } => (number, host, via).hash(state),
            Body::MemberJoined { number, host, result, via } => (number, host, result.is_ok(), via).hash(state),
            Body::HealthCheck { number } | Body::Healthy { number } => number.hash(state),
            Body::RemovedMember { member } => member.hash(state),
            Body::JoinDone { call, host, result, .. } => (call, host, result.is_ok()).hash(state),
        }
    }
}

/// How long a Raft message may make no progress before its peer counts as unreachable.
pub const SEND_TIMEOUT: Duration = Duration::from_secs(2);
