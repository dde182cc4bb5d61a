//! Requests that only the leader handles: API calls from any manager's daemon, and joins. Each waits for a write turn
//! and is answered when it commits or leadership is lost.
//!
//! Source: control-plane.md §11; raft-and-security.md §1.4, §7.

use super::Leader;
use crate::engine::EventId;
use crate::net::HostId;
use crate::swarm::api::{Answer, ApiError, Code, ErrorCause, Failure, LOST_LEADERSHIP};
use crate::swarm::component::Writer;
use crate::swarm::controlapi;
use crate::swarm::manager::Manager;
use crate::swarm::manager::context::{Audit, Context, Output};
use crate::swarm::manager::members::MembersView;
use crate::swarm::rpc::{Body, ControlRequest, JoinGrant, JoinRequest};
use crate::swarm::rules::Rules;
use crate::swarm::settings::Settings;
use crate::swarm::store::Transaction;
use std::sync::Arc;

/// A request waiting for its write turn or its commit.
#[derive(Clone, Debug)]
pub struct LeaderCall {
    pub(super) kind: CallKind,
    /// The trace event that caused the request.
    pub(super) cause: EventId,
    pub(super) reply: ReplyTarget,
    /// The response to send once the transaction commits.
    pub(super) response: Option<Arc<Answer>>,
    pub(super) grant: Option<Box<JoinGrant>>,
}

#[derive(Clone, Debug)]
pub(super) enum CallKind {
    Api(Arc<ControlRequest>),
    Join(Arc<JoinRequest>, HostId),
}

/// The destination of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyTarget {
    /// The leader's own daemon.
    Own {
        /// The call ID.
        call: u64,
    },
    /// Another manager's daemon.
    Follower {
        /// That manager's host.
        host: HostId,
        /// The call ID.
        call: u64,
    },
    /// A joining host.
    Joiner {
        /// The joining host.
        host: HostId,
        /// The call ID.
        call: u64,
        /// The manager that forwarded the request, if any.
        via: Option<HostId>,
    },
}

impl ReplyTarget {
    /// The ID that the requesting daemon has given the call.
    fn call(self) -> u64 {
        let (Self::Own { call } | Self::Follower { call, .. } | Self::Joiner { call, .. }) = self;
        call
    }
}

impl Leader {
    /// The daemon's call that a proposal in flight serves, if any.
    pub(in crate::swarm::manager) fn call_of(&self, proposal: u64) -> Option<u64> {
        let turn = self.turn.as_ref().filter(|turn| turn.proposal == proposal)?;
        Some(self.calls.get(&turn.holder.call()?)?.reply.call())
    }

    /// Whether a daemon's call waits here for its turn or its commit.
    pub(crate) fn holds_call(&self, call: u64) -> bool {
        self.calls.values().any(|held| held.reply.call() == call)
    }

    /// Whether the allocator has changes that are not committed yet.
    fn is_allocating(&self) -> bool {
        let allocator = Writer::Allocator;
        self.queued.contains(&allocator) || self.turn.as_ref().is_some_and(|turn| turn.holder == allocator)
    }
}

impl Manager {
    /// Serves a read from this manager's store; `None` for a request that writes.
    pub(crate) fn read(
        &self,
        request: &ControlRequest,
        settings: &Settings,
        rules: &Rules,
        address: &dyn Fn(HostId) -> String,
    ) -> Option<Answer> {
        let is_reachable = &|member| self.peers.get(member).is_some_and(|peer| peer.active);
        // A real client is slower than the allocation of a network that it has just created.
        let is_allocating = self.leader.as_ref().is_some_and(|leader| leader.is_allocating());
        let needs_allocation = rules.unallocated_networks_fail_inspect && !is_allocating;
        controlapi::read(
            request,
            &controlapi::ReadContext {
                state: &self.state,
                leader: self.member,
                is_reachable,
                address,
                settings,
                needs_allocation,
            },
        )
    }

    /// Queues a write request. `cause` is the trace event that caused it.
    pub(crate) fn leader_call(
        &mut self,
        request: Arc<ControlRequest>,
        reply: ReplyTarget,
        cause: EventId,
        cx: &mut Context<'_>,
    ) {
        if self.leader.is_none() {
            return self.leader_reply(reply, Err(lost_leadership()), None, cx);
        }
        self.leader_queue(CallKind::Api(request), reply, cause, cx);
    }

    /// Queues a join request.
    pub(crate) fn leader_join(
        &mut self,
        request: Arc<JoinRequest>,
        host: HostId,
        reply: ReplyTarget,
        cause: EventId,
        cx: &mut Context<'_>,
    ) {
        self.leader_queue(CallKind::Join(request, host), reply, cause, cx);
    }

    fn leader_queue(&mut self, kind: CallKind, reply: ReplyTarget, cause: EventId, cx: &mut Context<'_>) {
        let Some(leader) = &mut self.leader else { return };
        let number = leader.next_call;
        leader.next_call += 1;
        let writer = match kind {
            CallKind::Api(_) => Writer::Api(number),
            CallKind::Join(..) => Writer::Join(number),
        };
        leader.calls.insert(number, LeaderCall { kind, cause, reply, response: None, grant: None });
        leader.request_turn(writer);
        self.leader_grant(cx);
    }

    pub(crate) fn leader_reply(
        &self,
        reply: ReplyTarget,
        response: Answer,
        grant: Option<Box<JoinGrant>>,
        cx: &mut Context<'_>,
    ) {
        match reply {
            ReplyTarget::Own { call } => cx.emit(Output::Response(call, Arc::new(response))),
            ReplyTarget::Follower { host, call } => {
                cx.send(host, Body::CallDone { call, answer: Arc::new(response) });
            }
            ReplyTarget::Joiner { host, call, via } => {
                let result = match (grant, response) {
                    (Some(grant), Ok(_)) => Ok(JoinGrant { lineage: self.lineage, ..*grant }),
                    (_, Err(Failure::Api(error))) => Err(error),
                    _ => Err(ApiError::new(500, LOST_LEADERSHIP).because(ErrorCause::Undecided)),
                };
                let body = Body::JoinDone { call, host, result: Arc::new(result), via };
                cx.send(via.unwrap_or(host), body);
            }
        }
    }
}

impl LeaderCall {
    pub(super) fn execute(&mut self, tx: &mut Transaction, members: &MembersView, cx: &mut Context<'_>) {
        match &self.kind {
            CallKind::Api(request) => {
                self.response = Some(Arc::new(controlapi::write(request, tx, members, cx.ids, cx.seed, cx.rules)))
            }
            CallKind::Join(request, host) => match controlapi::join(request, *host, tx, cx.ids) {
                Ok(grant) => {
                    if let Some(cluster) = tx.state().cluster.clone() {
                        cx.audit(Audit::Joined { request: request.clone(), role: grant.role, cluster });
                    }
                    self.grant = Some(Box::new(grant));
                    self.response = Some(Arc::new(Ok(crate::swarm::api::Response::Done)));
                }
                Err(error) => self.response = Some(Arc::new(Err(error.into()))),
            },
        }
    }
}

pub(super) fn lost_leadership() -> Failure {
    Failure::Api(ApiError::lost_leadership(Code::Unknown))
}
