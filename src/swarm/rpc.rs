//! The messages that daemons exchange on the cluster management port, 2377.

use super::api::{Answer, Failure, LogPart, Request};
use super::ca::{Certificate, Credentials, Renewed};
use super::dispatcher::{Route, ToAgent, ToDispatcher};
use super::object::{Id, Member, NodeDescription, NodeKey, Role};
use super::store::Proposal;
use crate::net::{Boot, HostId};
use crate::raft::{MemberId, Message};
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The default cluster management port.
pub const SWARM_PORT: u16 = 2377;

/// What a packet says.
#[derive(Clone, Debug)]
pub enum Body {
    /// Raft, between managers.
    Raft(Message<Arc<Proposal>>),
    /// From an agent to the dispatcher, perhaps through a manager that relays.
    ToDispatcher {
        /// The agent, and the relay once it has passed one.
        route: Route,
        /// What.
        message: ToDispatcher,
    },
    /// From the dispatcher to an agent, perhaps through a manager that relays.
    ToAgent {
        /// The way back.
        route: Route,
        /// What.
        message: ToAgent,
    },
    /// A follower hands an API call to the leader.
    Call {
        /// Number of the call at the follower.
        call: u64,
        /// What is asked.
        request: Arc<ControlRequest>,
    },
    /// The leader's answer to it.
    CallDone {
        /// Number of the call at the follower.
        call: u64,
        /// What came of it.
        answer: Arc<Answer>,
    },
    /// A host asks a manager to become a node.
    Join {
        /// Number of the call at the joining host.
        call: u64,
        /// Who asks.
        host: HostId,
        /// With what.
        request: Arc<JoinRequest>,
        /// The manager that relays, once it has passed one.
        via: Option<HostId>,
    },
    /// A node asks for another certificate.
    Renew {
        /// Of the request, at the node.
        number: u32,
        /// The node's host.
        host: HostId,
        /// The certificate that it shows.
        shown: Certificate,
        /// The manager that relays, once it has passed one.
        via: Option<HostId>,
    },
    /// What came of that.
    RenewDone {
        /// Of the request, at the node.
        number: u32,
        /// The node's host.
        host: HostId,
        /// A certificate, or the gRPC error's text.
        result: Arc<Renewed>,
    },
    /// A node that is certified as a manager asks for a place among the Raft members.
    MemberJoin {
        /// Which of its tries.
        number: u64,
        /// Who asks.
        host: HostId,
        /// Its node.
        node: NodeKey,
        /// Its node's id.
        id: Id,
        /// The manager that relays, once it has passed one.
        via: Option<HostId>,
    },
    /// What came of it.
    MemberJoined {
        /// Which of its tries.
        number: u64,
        /// Who asked.
        host: HostId,
        /// Its name in Raft and the other members, or the error's text.
        result: Arc<Result<MemberGrant, String>>,
        /// The manager that relays.
        via: Option<HostId>,
    },
    /// Does the manager there serve Raft?
    HealthCheck {
        /// Which question of the asker's.
        number: u64,
    },
    /// It does.
    Healthy {
        /// Which question.
        number: u64,
    },
    /// The answer to a Raft message of someone who is no member any more.
    RemovedMember {
        /// Who that is.
        member: MemberId,
    },
    /// What came of it.
    JoinDone {
        /// Number of the call at the joining host.
        call: u64,
        /// Who asked.
        host: HostId,
        /// Node and managers, or the gRPC error's text.
        result: Arc<Result<JoinGrant, JoinError>>,
        /// The manager that relays.
        via: Option<HostId>,
    },
    /// A follower's daemon wants the log of a service or task for its client; without a request no more of it.
    Logs {
        /// Number of the stream at the follower.
        stream: u64,
        /// What is wanted.
        request: Option<Arc<Request>>,
    },
    /// A part of that log, or why there is none.
    LogsPart {
        /// Number of the stream at the follower.
        stream: u64,
        /// What has come.
        part: Arc<Result<LogPart, Failure>>,
    },
}

/// What the leader is asked for by a manager's daemon.
#[derive(Clone, Debug)]
pub enum ControlRequest {
    /// An API request of a client.
    Api(Request),
    /// The cluster's part of `docker info`.
    Info,
    /// What `swarm leave` wants to know: reachable and unreachable managers.
    ManagerStats,
}

/// A host that wants to join.
#[derive(Clone, Debug)]
pub struct JoinRequest {
    /// The token as typed.
    pub token: String,
    /// Where the host is reached.
    pub addr: Ipv4Addr,
    /// The host's name, which its id is drawn for.
    pub hostname: Arc<str>,
    /// `active`, `pause`, `drain`.
    pub availability: String,
    /// What the host is like.
    pub description: Arc<NodeDescription>,
}

/// A host that may join.
#[derive(Clone, Debug)]
pub struct JoinGrant {
    /// Its node.
    pub node: NodeKey,
    /// Its id.
    pub id: Id,
    /// What its certificate says.
    pub role: Role,
    /// The cluster's managers.
    pub managers: Vec<(NodeKey, HostId)>,
    /// Which line of history the cluster is on.
    pub lineage: crate::swarm::store::LineageId,
    /// Certificate, trusted root, keys.
    pub credentials: Credentials,
}

/// A manager that was taken in as a Raft member.
#[derive(Clone, Debug)]
pub struct MemberGrant {
    /// Its own name in Raft.
    pub member: MemberId,
    /// All members.
    pub members: Vec<Member>,
    /// Which line of history the cluster is on.
    pub lineage: crate::swarm::store::LineageId,
}

/// A host that may not join (yet).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinError {
    /// What `docker swarm join` prints after its daemon's prefix.
    pub message: String,
}

/// A packet between two daemons: a segment of a connection on port 2377.
#[derive(Clone, Debug)]
pub struct Packet {
    /// Sender.
    pub from: HostId,
    /// The sending process.
    pub from_boot: Boot,
    /// Receiver.
    pub to: HostId,
    /// The process that it is meant for; a new connection takes any.
    pub to_boot: Option<Boot>,
    /// What it says.
    pub body: Body,
}

/// Delivered packets, whose memory is used again: most allocations of an idle cluster are heartbeats.
#[derive(Clone, Debug, Default)]
pub(crate) struct PacketPool(Vec<Arc<Packet>>);

impl PacketPool {
    const CAPACITY: usize = 16;

    #[inline]
    pub(crate) fn allocate(&mut self, packet: Packet) -> Arc<Packet> {
        // A checkpoint may still hold the packet.
        if let Some(mut spare) = self.0.pop()
            && let Some(place) = Arc::get_mut(&mut spare)
        {
            *place = packet;
            return spare;
        }
        Arc::new(packet)
    }

    #[inline]
    pub(crate) fn recycle(&mut self, packet: Arc<Packet>) {
        if self.0.len() < Self::CAPACITY {
            self.0.push(packet);
        }
    }
}
