//! API requests that a daemon cannot complete immediately, chiefly those forwarded to the Raft leader
//! (raft-and-security.md §1.5, §4.2).

use super::membership::{JoinCall, LeaveCall};
use super::recover::RecoverCall;
use super::service_logs::LogStream;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::swarm::api::{Answer, ApiError, Code, Request, Response};
use crate::swarm::client::RequestId;
use crate::swarm::controlapi::services;
use crate::swarm::daemon::AttachCall;
use crate::swarm::manager::ReplyTarget;
use crate::swarm::world::event::{Body, ClientId, ControlRequest, Event};
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// Timeout of a request to the leader.
pub(in crate::swarm::world) const CALL_TIMEOUT: Duration = Duration::from_secs(20);
/// Interval at which a call checks for a leader.
const LEADER_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Delay before retrying after the known leader refuses the connection.
const REDIAL_DELAY: Duration = Duration::from_millis(500);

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
        sent_to: Option<HostId>,
    },
    /// `swarm join`.
    Join(JoinCall),
    /// `swarm init`: waits for the node to be ready, then reports any rejected setting.
    Init { refused: Option<ApiError> },
    /// `swarm init --force-new-cluster`: waits for the old node to stop and for the new one to be ready.
    Recover(RecoverCall),
    /// `swarm leave`.
    Leave(LeaveCall),
    /// `swarm unlock`: waits for the node to be ready.
    Unlock,
    /// A container start or network connect: waits for the container's network attachments.
    Attach(AttachCall),
    /// `network create` with an unknown driver: returns this response after the plugin search times out.
    PluginSearch(Answer),
}

/// A timer of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum CallTimer {
    /// Check for a leader again.
    Poll = 0,
    /// The call has timed out.
    Deadline = 1,
    /// Retry the join.
    Retry = 2,
    /// The operation's simulated duration has elapsed.
    Finish = 3,
    /// Resume the requests queued for the swarm lock. Not tied to one call.
    Line = 4,
}

impl Host {
    pub(super) fn open_call(&mut self, request_id: RequestId, kind: CallKind, env: &mut Env) -> u64 {
        let call = env.next_call();
        self.calls.insert(call, Call { request_id, started: env.kernel.now(), kind });
        call
    }

    pub(super) fn schedule_call_timer(&self, call: u64, after: Duration, timer: CallTimer, env: &mut Env) {
        env.kernel.schedule_in(self.clock.timer(after), Event::Call(self.id, self.boot, call, timer));
    }

    /// Starts a request for the leader.
    pub(super) fn start_call(
        &mut self,
        request_id: RequestId,
        request: ControlRequest,
        warnings: Vec<String>,
        env: &mut Env,
    ) {
        let is_write = matches!(&request, ControlRequest::Api(request) if request.is_mutating());
        let kind = CallKind::Control { request: Arc::new(request), warnings, sent_to: None };
        let call = self.open_call(request_id, kind, env);
        if is_write {
            env.write_requested(request_id, Some(call));
        }
        if self.manager.as_ref().is_some_and(|manager| manager.has_lost_quorum()) {
            return self.call_done(call, Err(ApiError::no_leader().into()), env);
        }
        self.try_call(call, env);
        // The leader's own daemon usually completes the call immediately.
        if self.calls.contains_key(&call) {
            self.schedule_call_timer(call, CALL_TIMEOUT, CallTimer::Deadline, env);
        }
    }

    fn try_call(&mut self, number: u64, env: &mut Env) {
        let self_id = self.id;
        let Some(manager) = &self.manager else { return };
        let leader = manager.leader_host(self_id);
        let reachable = leader.is_some_and(|leader| leader == self_id || manager.is_active(leader));
        let is_leader = manager.leads();
        let Some(Call { kind: CallKind::Control { request, sent_to: at, .. }, .. }) = self.calls.get_mut(&number)
        else {
            return;
        };
        let request = request.clone();
        match leader {
            Some(leader) if leader == self_id && is_leader => {
                *at = Some(self_id);
                self.leader_call(request, ReplyTarget::Own { call: number }, env);
            }
            Some(leader) if leader != self_id && reachable => {
                *at = Some(leader);
                env.send(self_id, self.boot, leader, None, Body::Call { call: number, request });
            }
            _ => self.schedule_call_timer(number, LEADER_POLL_INTERVAL, CallTimer::Poll, env),
        }
    }

    /// Handles a call's timer.
    pub fn call_alarm(&mut self, call: u64, timer: CallTimer, env: &mut Env) {
        if timer == CallTimer::Line {
            return self.grant_lock(env);
        }
        if !self.calls.contains_key(&call) {
            return;
        }
        match timer {
            CallTimer::Poll => self.try_call(call, env),
            CallTimer::Deadline => self.on_call_deadline(call, env),
            CallTimer::Retry => self.try_join(call, env),
            CallTimer::Finish => self.call_finish(call, env),
            CallTimer::Line => {}
        }
    }

    /// Ends a client's `docker info`, which would otherwise hold the swarm lock until its deadline.
    pub(in crate::swarm::world) fn cancel_info(&mut self, client: ClientId, env: &mut Env) {
        self.calls.retain(|_, call| call.request_id.client != client);
        self.release_lock(env);
    }

    fn on_call_deadline(&mut self, number: u64, env: &mut Env) {
        match self.calls.get(&number).map(|call| &call.kind) {
            Some(CallKind::Control { .. }) => {
                self.call_done(number, Err(ApiError::deadline_exceeded().into()), env);
            }
            Some(CallKind::Join(_)) => self.join_deadline(number, env),
            Some(CallKind::Attach(_)) => self.attachment_timed_out(number, env),
            Some(CallKind::Leave(_)) => self.reject_leave(number, None, env),
            _ => {}
        }
    }

    /// Completes a call with the leader's response.
    pub fn call_done(&mut self, number: u64, response: Answer, env: &mut Env) {
        if matches!(self.calls.get(&number), Some(Call { kind: CallKind::Leave(_), .. })) {
            let node_list = match &response {
                Ok(Response::Nodes(nodes)) => Some(nodes.clone()),
                _ => None,
            };
            return self.reject_leave(number, node_list.as_deref(), env);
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
            self.network_reply(call.request_id, request, response, env);
            return self.release_lock(env);
        }
        if let (ControlRequest::Api(Request::ServiceCreate { spec, .. }), Ok(Response::ServiceCreated { id, .. }))
        | (ControlRequest::Api(Request::ServiceUpdate { id, spec, .. }), Ok(_)) = (&*request, &response)
        {
            // An update may name its service by name or by prefix.
            let service = self.manager.as_ref().and_then(|manager| services::find(&manager.state, id).ok());
            let id = service.map_or_else(|| id.clone(), |service| service.id.text());
            env.registry.service_saved(&id, &spec.task_template.container_spec.image, call.request_id.client, self.id);
        }
        let response = match (&*request, response) {
            (ControlRequest::Info, response) => self.info(Some(response), env),
            (_, Ok(Response::ServiceCreated { id, .. })) => Ok(Response::ServiceCreated { id, warnings }),
            (_, Ok(Response::ServiceUpdated { .. })) => Ok(Response::ServiceUpdated { warnings }),
            (_, response) => response,
        };
        env.reply(call.request_id, response);
        self.release_lock(env);
    }

    /// Handles a connection reset by `peer`. Calls in flight fail with gRPC's stream error; a refused dial is retried,
    /// possibly at another leader.
    pub fn call_reset(&mut self, peer: HostId, refused: bool, env: &mut Env) {
        let affected: Vec<_> = self
            .calls
            .iter()
            .filter(|(_, call)| match &call.kind {
                CallKind::Control { sent_to: at, .. } => *at == Some(peer),
                CallKind::Join(join) => join.remote == Some(peer),
                _ => false,
            })
            .map(|(number, call)| (*number, matches!(call.kind, CallKind::Join(_))))
            .collect();
        for (number, join) in affected {
            if join {
                self.join_refused(number, peer, env);
                continue;
            }
            if refused {
                if let Some(Call { kind: CallKind::Control { sent_to: at, .. }, .. }) = self.calls.get_mut(&number) {
                    *at = None;
                }
                self.schedule_call_timer(number, REDIAL_DELAY, CallTimer::Poll, env);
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
    pub fn call_refused(&mut self, peer: HostId, error: &ApiError, env: &mut Env) {
        let at_peer = |call: &Call| matches!(&call.kind, CallKind::Control { sent_to: at, .. } if *at == Some(peer));
        let affected: Vec<_> = self.calls.iter().filter(|(_, call)| at_peer(call)).map(|(number, _)| *number).collect();
        for number in affected {
            self.call_done(number, Err(ApiError { status: 503, ..error.clone() }.into()), env);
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
        clients.extend(self.run.blocked.drain(..).map(|(request_id, _)| request_id));
        self.calls.retain(|_, call| {
            let survives = matches!(call.kind, CallKind::Attach(_) | CallKind::PluginSearch(_));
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
