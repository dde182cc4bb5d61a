//! API requests that a daemon cannot answer immediately, chiefly those forwarded to the Raft leader
//! (raft-and-security.md §1.5, §4.2).

use super::membership::{JoinCall, LeaveCall};
use super::recover::RecoverCall;
use super::service_logs::LogStream;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::api::{Answer, ApiError, Code, Request, Response};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::AttachCall;
use crate::swarm::manager::ReplyTo;
use crate::swarm::world::event::{Body, ClientId, ControlRequest, Event};
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// Timeout of a request to the leader.
const LIMIT: Duration = Duration::from_secs(20);
/// Interval at which a call checks for a leader.
const POLL: Duration = Duration::from_secs(1);

/// Delay before retrying after the known leader refuses the connection.
const RETRY_POLL: Duration = Duration::from_millis(500);

pub(super) const NO_LEADER: &str = "The swarm does not have a leader. It's possible that too few managers are online. Make sure more than half of the managers are online.";

/// An API request in progress at a daemon.
#[derive(Clone, Debug)]
pub struct Call {
    pub(super) request_id: RequestId,
    pub(super) started: Time,
    pub(super) kind: CallKind,
}

#[derive(Clone, Debug)]
pub(super) enum CallKind {
    /// A control API request for the leader.
    Control {
        request: Arc<ControlRequest>,
        warnings: Vec<String>,
        /// The leader to which it has been sent, if any.
        at: Option<HostId>,
    },
    /// `swarm join`.
    Join(JoinCall),
    /// `swarm init`: waits for the node to be ready, then reports any rejected setting.
    Init { refused: Option<ApiError> },
    /// `swarm init --force-new-cluster`: waits for the old node to stop and for the new one to be ready.
    Recover(RecoverCall),
    /// `swarm leave`.
    Leave(LeaveCall),
    /// `swarm unlock`: waits for the manager to start.
    Unlock,
    /// A container start or network connect: waits for the container's network attachments.
    Attach(AttachCall),
    /// `network create` with an unknown driver: returns this response after the plugin search times out.
    Search(Answer),
}

/// A timer of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CallAlarm {
    /// Check for a leader again.
    Poll,
    /// The call has timed out.
    Deadline,
    /// Retry the join.
    Retry,
    /// The operation's simulated duration has elapsed.
    Finish,
    /// Resume the requests queued behind finished calls. Not tied to one call.
    Line,
}

impl Host {
    pub(super) fn call_open(&mut self, request_id: RequestId, kind: CallKind, env: &mut Env) -> u64 {
        let call = env.next_call();
        self.calls.insert(call, Call { request_id, started: env.kernel.now(), kind });
        call
    }

    pub(super) fn call_alarm_in(&self, call: u64, after: Duration, alarm: CallAlarm, env: &mut Env) {
        env.kernel.schedule_in(self.clock.timer(after), Event::Call(self.id, self.boot, call, alarm));
    }

    /// Starts a request for the leader.
    pub(super) fn call_start(
        &mut self,
        request_id: RequestId,
        request: ControlRequest,
        warnings: Vec<String>,
        env: &mut Env,
    ) {
        let kind = CallKind::Control { request: Arc::new(request), warnings, at: None };
        let call = self.call_open(request_id, kind, env);
        if self.manager.as_ref().is_some_and(|manager| manager.has_lost_quorum()) {
            return self.call_done(call, Err(ApiError::grpc(Code::Unknown, NO_LEADER).into()), env);
        }
        self.call_try(call, env);
        // The leader's own daemon usually completes the call immediately.
        if self.calls.contains_key(&call) {
            self.call_alarm_in(call, LIMIT, CallAlarm::Deadline, env);
        }
    }

    fn call_try(&mut self, number: u64, env: &mut Env) {
        let own = self.id;
        let Some(manager) = &self.manager else { return };
        let leader = manager.leader_host(own);
        let reachable = leader.is_some_and(|leader| leader == own || manager.is_active(leader));
        let leads = manager.leads();
        let Some(Call { kind: CallKind::Control { request, at, .. }, .. }) = self.calls.get_mut(&number) else {
            return;
        };
        let request = request.clone();
        match leader {
            Some(leader) if leader == own && leads => {
                *at = Some(own);
                self.leader_call(request, ReplyTo::Own { call: number }, env);
            }
            Some(leader) if leader != own && reachable => {
                *at = Some(leader);
                env.send(own, self.boot, leader, None, Body::Call { call: number, request });
            }
            _ => self.call_alarm_in(number, POLL, CallAlarm::Poll, env),
        }
    }

    /// Handles a call's timer.
    pub fn call_alarm(&mut self, call: u64, alarm: CallAlarm, env: &mut Env) {
        if alarm == CallAlarm::Line {
            return self.grant_lock(env);
        }
        if !self.calls.contains_key(&call) {
            return;
        }
        match alarm {
            CallAlarm::Poll => self.call_try(call, env),
            CallAlarm::Deadline => self.call_deadline(call, env),
            CallAlarm::Retry => self.join_try(call, env),
            CallAlarm::Finish => self.call_finish(call, env),
            CallAlarm::Line => {}
        }
    }

    fn call_deadline(&mut self, number: u64, env: &mut Env) {
        match self.calls.get(&number).map(|call| &call.kind) {
            Some(CallKind::Control { .. }) => {
                let error = ApiError::grpc(Code::DeadlineExceeded, "context deadline exceeded");
                self.call_done(number, Err(error.into()), env);
            }
            Some(CallKind::Join(_)) => self.join_deadline(number, env),
            Some(CallKind::Attach(_)) => self.attachment_timed_out(number, env),
            Some(CallKind::Leave(_)) => self.leave_stats(number, None, env),
            _ => {}
        }
    }

    /// Completes a call with the leader's response.
    pub fn call_done(&mut self, number: u64, answer: Answer, env: &mut Env) {
        if matches!(self.calls.get(&number), Some(Call { kind: CallKind::Leave(_), .. })) {
            let stats = match &answer {
                Ok(Response::Nodes(nodes)) => Some(nodes.clone()),
                _ => None,
            };
            return self.leave_stats(number, stats.as_deref(), env);
        }
        let Some(call) = self.calls.remove(&number) else { return };
        let CallKind::Control { request, warnings, .. } = call.kind else { return };
        if let ControlRequest::Api(
            request @ (Request::NetworkList(_)
            | Request::NetworkInspect { .. }
            | Request::NetworkCreate(_)
            | Request::NetworkPrune(_)),
        ) = &*request
        {
            self.network_reply(call.request_id, request, answer, env);
            return self.release_lock(env);
        }
        if let (ControlRequest::Api(Request::ServiceCreate { spec, .. }), Ok(Response::ServiceCreated { id, .. }))
        | (ControlRequest::Api(Request::ServiceUpdate { id, spec, .. }), Ok(_)) = (&*request, &answer)
        {
            env.registry.service_saved(id, &spec.task_template.container_spec.image, call.request_id.client, self.id);
        }
        let answer = match (&*request, answer) {
            (ControlRequest::Info, answer) => self.info(Some(answer), env),
            (_, Ok(Response::ServiceCreated { id, .. })) => Ok(Response::ServiceCreated { id, warnings }),
            (_, Ok(Response::ServiceUpdated { .. })) => Ok(Response::ServiceUpdated { warnings }),
            (_, answer) => answer,
        };
        env.reply(call.request_id, answer);
        self.release_lock(env);
    }

    /// Handles a connection reset by `peer`. Calls in flight fail with gRPC's stream error; a refused dial is retried,
    /// possibly at another leader.
    pub fn call_reset(&mut self, peer: HostId, refused: bool, env: &mut Env) {
        let broken: Vec<_> = self
            .calls
            .iter()
            .filter(|(_, call)| match &call.kind {
                CallKind::Control { at, .. } => *at == Some(peer),
                CallKind::Join(join) => join.remote == Some(peer),
                _ => false,
            })
            .map(|(number, call)| (*number, matches!(call.kind, CallKind::Join(_))))
            .collect();
        for (number, join) in broken {
            if join {
                self.join_refused(number, peer, env);
                continue;
            }
            if refused {
                if let Some(Call { kind: CallKind::Control { at, .. }, .. }) = self.calls.get_mut(&number) {
                    *at = None;
                }
                self.call_alarm_in(number, RETRY_POLL, CallAlarm::Poll, env);
                continue;
            }
            let error = self.connection_reset(number, peer, env);
            self.call_done(number, Err(error.into()), env);
        }
    }

    /// gRPC's error for a connection that was reset during a call.
    pub(super) fn connection_reset(&self, call: u64, peer: HostId, env: &Env) -> ApiError {
        let (port, address) = (32768 + call % 28000, env.swarm_addr(peer));
        let read = format!("read tcp {}:{port}->{address}: read: connection reset by peer", self.addr);
        ApiError::grpc(Code::Unavailable, format!("error reading from server: {read}"))
    }

    /// Fails the calls sent to `peer` after a failed TLS handshake.
    pub fn call_refused(&mut self, peer: HostId, text: &str, env: &mut Env) {
        let at_peer = |call: &Call| matches!(&call.kind, CallKind::Control { at, .. } if *at == Some(peer));
        let broken: Vec<_> = self.calls.iter().filter(|(_, call)| at_peer(call)).map(|(number, _)| *number).collect();
        for number in broken {
            self.call_done(number, Err(ApiError::new(503, text).into()), env);
        }
    }

    /// Whether a `swarm init` is waiting for its manager to become ready.
    pub fn initialises(&self) -> bool {
        self.calls.values().any(|call| matches!(call.kind, CallKind::Init { .. }))
    }

    /// Takes the pending client requests, which fail when the daemon dies.
    pub fn take_clients(&mut self) -> Vec<(ClientId, u64)> {
        let early = std::mem::take(&mut self.early).into_iter().map(|(client, number, ..)| (client, number));
        let swarm = self.take_swarm_clients();
        let calls = std::mem::take(&mut self.calls).into_values().map(|call| call.request_id);
        early.chain(swarm.into_iter().chain(calls).map(Into::into)).collect()
    }

    /// Takes the clients whose requests end when the swarm node stops. The daemon serves the others itself.
    pub(in crate::swarm) fn take_swarm_clients(&mut self) -> Vec<RequestId> {
        let mut clients = self.take_held();
        self.calls.retain(|_, call| {
            let survives = matches!(call.kind, CallKind::Attach(_) | CallKind::Search(_));
            if !survives {
                clients.push(call.request_id);
            }
            survives
        });
        clients.extend(std::mem::take(&mut self.log_streams).into_values().filter_map(LogStream::into_waiting));
        clients.extend(self.line.drain(..).map(|(client, number, ..)| RequestId { client, number }));
        clients
    }
}
