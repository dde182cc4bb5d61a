//! The messages that daemons exchange on the cluster management port, 2377.

use super::api::{Answer, Failure, LogPart, Request};
use super::ca::{Certificate, Credentials, RenewalResult};
use super::dispatcher::{Route, ToAgent, ToDispatcher};
use super::object::{Id, Member, NodeKey, Role};
use super::store::Proposal;
use crate::net::{Boot, HostId};
use crate::raft::{MemberId, Message};
use crate::swarm::api::ApiError;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// The default cluster management port.
pub const SWARM_PORT: u16 = 2377;

/// The payload of a packet.
#[derive(Clone, Debug)]
#[repr(u8)]
pub enum Body {
    /// A Raft message between managers.
    Raft(Message<Arc<Proposal>>) = 0,
    /// A message from an agent to the dispatcher, possibly forwarded by a follower.
    ToDispatcher {
        /// The agent, and the forwarding manager if any.
        route: Route,
        message: ToDispatcher,
    } = 1,
    /// A message from the dispatcher to an agent, possibly forwarded by a follower.
    ToAgent {
        /// The route to the agent.
        route: Route,
        message: ToAgent,
    } = 2,
    /// An API call that a follower forwards to the leader.
    Call {
        /// The follower's call ID.
        call: u64,
        request: Arc<ControlRequest>,
    } = 3,
    /// The leader's response to a forwarded call.
    CallDone {
        /// The follower's call ID.
        call: u64,
        /// The response.
        answer: Arc<Answer>,
    } = 4,
    /// A request to join the swarm.
    Join {
        /// The joining host's call ID.
        call: u64,
        /// The joining host.
        host: HostId,
        request: Arc<JoinRequest>,
        /// The manager that forwarded the request, if any.
        via: Option<HostId>,
    } = 5,
    /// A certificate renewal request.
    Renew {
        /// The node's request ID.
        number: u32,
        /// The node's host.
        host: HostId,
        /// The certificate that the node presents.
        presented: Certificate,
        /// The manager that forwarded the request, if any.
        via: Option<HostId>,
    } = 6,
    /// The response to a renewal request.
    RenewDone {
        /// The node's request ID.
        number: u32,
        /// The node's host.
        host: HostId,
        /// The certificate, or the gRPC error message.
        result: Arc<RenewalResult>,
    } = 7,
    /// A manager's request to join the Raft cluster.
    MemberJoin {
        /// The attempt number.
        number: u64,
        /// The requesting host.
        host: HostId,
        /// The node's key.
        node: NodeKey,
        /// The node's ID.
        id: Id,
        /// The manager that forwarded the request, if any.
        via: Option<HostId>,
    } = 8,
    /// The response to a Raft join request.
    MemberJoined {
        /// The attempt number.
        number: u64,
        /// The requesting host.
        host: HostId,
        /// The Raft ID and member list, or the error.
        result: Arc<Result<MemberGrant, ApiError>>,
        /// The manager that forwards the response, if any.
        via: Option<HostId>,
    } = 9,
    /// Checks that a manager is serving Raft.
    HealthCheck {
        /// The sender's check ID.
        number: u64,
    } = 10,
    /// The response to a successful health check.
    Healthy {
        /// The check ID.
        number: u64,
    } = 11,
    /// The response to a Raft message from a removed member.
    RemovedMember {
        /// The removed member.
        member: MemberId,
    } = 12,
    /// The response to a swarm join request.
    JoinDone {
        /// The joining host's call ID.
        call: u64,
        /// The joining host.
        host: HostId,
        /// The new node and the managers, or the gRPC error message.
        result: Arc<Result<JoinGrant, ApiError>>,
        /// The manager that forwards the response, if any.
        via: Option<HostId>,
    } = 13,
    /// Starts or ends a follower's log subscription for a service or task.
    Logs {
        /// The follower's stream ID.
        stream: u64,
        /// The log request, or `None` to unsubscribe.
        request: Option<Arc<Request>>,
    } = 14,
    /// Log data or an error for a subscription.
    LogsPart {
        /// The follower's stream ID.
        stream: u64,
        /// The data or error.
        part: Arc<Result<LogPart, Failure>>,
    } = 15,
}

/// A request from a manager's daemon to the leader.
#[derive(Clone, Debug)]
pub enum ControlRequest {
    /// A client's API request.
    Api(Request),
    /// The cluster's part of `docker info`.
    Info,
    /// The reachable and unreachable managers, for `docker swarm leave`.
    ManagerStats,
}

/// A request to join the swarm.
#[derive(Clone, Debug)]
pub struct JoinRequest {
    /// The join token.
    pub token: String,
    /// The host's advertised address.
    pub addr: Ipv4Addr,
    /// The hostname, from which the node ID is derived.
    pub hostname: Arc<str>,
    /// The initial availability: `active`, `pause` or `drain`.
    pub availability: String,
}

/// The response to an accepted join request.
#[derive(Clone, Debug)]
pub struct JoinGrant {
    /// The new node's key.
    pub node: NodeKey,
    /// The new node's ID.
    pub id: Id,
    /// The role in its certificate.
    pub role: Role,
    /// The cluster's managers.
    pub managers: Vec<(NodeKey, HostId)>,
    /// The cluster's lineage.
    pub lineage: crate::swarm::store::LineageId,
    /// The node's certificate, trusted root and keys.
    pub credentials: Credentials,
}

/// The response to an accepted Raft join request.
#[derive(Clone, Debug)]
pub struct MemberGrant {
    /// The new member's Raft ID.
    pub member: MemberId,
    /// All members.
    pub members: Vec<Member>,
    /// The cluster's lineage.
    pub lineage: crate::swarm::store::LineageId,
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
    /// The receiving process. `None` on a new connection, which any process may accept.
    pub to_boot: Option<Boot>,
    /// The payload.
    pub body: Body,
}

/// A free list of delivered packets. Heartbeats account for most allocations in an idle cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct PacketPool(Vec<Arc<Packet>>);

impl PacketPool {
    const CAPACITY: usize = 16;

    #[inline]
    pub(crate) fn allocate(&mut self, packet: Packet) -> Arc<Packet> {
        // A checkpoint may still hold the packet.
        if let Some(mut spare) = self.0.pop()
            && let Some(slot) = Arc::get_mut(&mut spare)
        {
            *slot = packet;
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
