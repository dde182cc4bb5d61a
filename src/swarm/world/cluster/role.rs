//! Promotion and demotion at the node: requests a certificate for the desired role, joins Raft as a manager, and stops
//! the manager when it is removed. `credentials` renews the certificate.
//!
//! Source: raft-and-security.md §3.2, §3.4, §6.3.

use super::call::CallKind;
use crate::engine::{Duration, Time};
use crate::net::{HostId, HostState, Path};
use crate::raft::Stored;
use crate::swarm::api::{ApiError, Code, ErrorCause};
use crate::swarm::client::RequestId;
use crate::swarm::manager::{Peer, RAFT_JOIN_TIMEOUT, RaftDisk};
use crate::swarm::object::Role;
use crate::swarm::world::event::{Body, Event, MemberGrant};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Env, Host};

/// A removed manager waits this long, twice, for a worker certificate.
const ROLE_WAIT: Duration = Duration::from_secs(16);
/// The time to stop a manager that still has open streams.
const GRACEFUL_STOP: Duration = Duration::from_secs(8);
/// How long a stopping manager's server waits for a frozen peer to acknowledge that its connection is closing.
const GOAWAY_TIMEOUT: Duration = Duration::from_secs(6);
/// The time to stop a manager that has nothing to wait for.
const QUICK_STOP: Duration = Duration::from_millis(50);
/// gRPC's limit for establishing a connection, including the TLS handshake.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// How often a starting node polls for its manager's socket.
const SOCKET_POLL: Duration = Duration::from_millis(500);
/// A starting daemon waits at most this long for its node before it serves the API.
pub(super) const STARTUP_TIMEOUT: Duration = Duration::from_secs(20);

/// A timer of a role change. The numbers identify stale timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum RoleTimer {
    /// The request to join Raft has timed out.
    JoinTimeout(u64) = 1,
    /// A removed manager's wait for a worker certificate is over.
    RoleWait(u32) = 2,
    /// A removed manager has stopped.
    Stopped = 3,
    /// Serve the API without waiting for the node any longer.
    Serve = 4,
    /// The local manager's socket exists, so the agent switches to it.
    OwnManager = 5,
    /// The old node of a `--force-new-cluster` has stopped.
    Recover(u64) = 6,
}

/// A request to join Raft.
#[derive(Clone, Copy, Debug)]
struct RaftJoin {
    number: u64,
    remote: Option<HostId>,
    /// Why the request ends before its own timeout, unless it is answered.
    dial_failure: Option<DialFailure>,
}

/// A reason for which a connection attempt fails without being refused.
#[derive(Clone, Copy, Debug)]
enum DialFailure {
    NoRoute,
    /// The network drops the packets.
    Timeout,
    /// The kernel accepts the connection, but the daemon is frozen.
    Handshake,
}

impl DialFailure {
    /// How a connection attempt that starts now fails, and when.
    fn predict(from: HostId, to: HostId, env: &Env) -> Option<(Self, Time)> {
        let now = env.kernel.now();
        match env.no_route_at(from, to, now) {
            Some(at) => Some((Self::NoRoute, at)),
            None if !env.rules.dials_fail => None,
            None if env.net.path(from, to, env.swarm_port(to)) != Path::Open => {
                Some((Self::Timeout, now + CONNECT_TIMEOUT))
            }
            None => (env.net.host(to) == HostState::Paused).then_some((Self::Handshake, now + CONNECT_TIMEOUT)),
        }
    }

    fn error(self, address: &str) -> ApiError {
        match self {
            Self::NoRoute => dial_error(address, "no route to host"),
            Self::Timeout => transport_error(&format!("Error while dialing: dial tcp {address}: i/o timeout")),
            Self::Handshake => transport_error("authentication handshake failed: context deadline exceeded"),
        }
    }
}

/// The state of a role change in progress. It is lost when the daemon exits.
#[derive(Clone, Debug, Default)]
pub struct RoleChange {
    /// The desired role, while the certificate has another.
    expected: Option<Role>,
    joining: Option<RaftJoin>,
    /// The node has been promoted, but its manager's socket does not exist yet.
    preparing: bool,
    /// After removal from Raft: how many waits for a worker certificate have elapsed.
    waits: Option<u32>,
    /// The manager is stopping, and requests are held until it has.
    stopping: bool,
    held: Vec<RequestId>,
}

impl RoleChange {
    /// Whether the node has a manager certificate but has yet to join Raft.
    pub fn is_joining(&self) -> bool {
        self.joining.is_some()
    }

    /// The number of the pending request to join Raft, and the manager that it was sent to.
    pub(in crate::swarm::world) fn join_request(&self) -> Option<(u64, HostId)> {
        let join = self.joining?;
        Some((join.number, join.remote?))
    }

    pub(super) fn joins_through(&self, manager: HostId) -> bool {
        self.joining.is_some_and(|join| join.remote == Some(manager))
    }

    /// Whether the manager is starting and does not serve requests yet.
    pub(super) fn is_preparing(&self) -> bool {
        self.joining.is_some() || self.preparing
    }

    /// Whether requests are being held until the manager has stopped.
    pub(super) fn holds_calls(&self) -> bool {
        !self.held.is_empty()
    }
}

impl Host {
    /// Switches the agent to the local manager once its socket exists.
    pub fn own_manager_later(&self, env: &mut Env) {
        env.kernel.schedule_in(SOCKET_POLL, Event::Role(self.id, self.boot, RoleTimer::OwnManager));
    }

    /// Whether this host serves Raft, as a manager or while joining.
    pub fn serves_raft(&self) -> bool {
        self.manager.is_some() || self.role.is_joining()
    }

    /// Handles the desired role that the dispatcher has reported.
    pub fn role_wanted(&mut self, desired: Role, env: &mut Env) {
        let Some(node) = &self.disk.node else { return };
        if node.role == desired {
            if self.role.expected.take().is_some() {
                self.cancel_renewal();
            }
        } else if self.role.expected != Some(desired) {
            self.role.expected = Some(desired);
            self.request_renewal(Some(desired), env);
        }
    }

    /// Handles a timer.
    pub fn role_alarm(&mut self, timer: RoleTimer, env: &mut Env) {
        match timer {
            RoleTimer::JoinTimeout(number) => match self.role.joining.filter(|join| join.number == number) {
                Some(RaftJoin { remote: Some(remote), dial_failure: Some(failure), .. }) => {
                    self.raft_join_failed(failure.error(&env.swarm_addr(remote)), env);
                }
                Some(_) => {
                    self.raft_join_failed(ApiError::deadline_exceeded(), env);
                }
                None => {}
            },
            RoleTimer::RoleWait(waits) if self.role.waits == Some(waits) => self.role_wait_over(waits, env),
            RoleTimer::Stopped => self.manager_stopped(env),
            RoleTimer::Serve => self.serve(env),
            RoleTimer::OwnManager if self.manager.is_some() => {
                let self_id = self.id;
                self.role.preparing = false;
                self.agent_do(env, |agent, now, out| agent.set_own_manager(Some(self_id), now, out));
            }
            RoleTimer::Recover(call) => self.recover_restart(call, env),
            _ => {}
        }
    }

    /// Chooses the manager to ask for a Raft membership. It need not be alive.
    fn pick_manager(&mut self, env: &Env) -> Option<HostId> {
        let agent = self.agent.as_mut()?;
        let preferred = if env.rules.role_changes_use_connections { self.run.joined_through } else { agent.manager() };
        preferred.filter(|host| *host != self.id).or_else(|| agent.choose_other_manager(self.id))
    }

    /// Handles a new certificate for a different role.
    pub(super) fn on_role_certified(&mut self, role: Role, env: &mut Env) {
        let Some(node) = &mut self.disk.node else { return };
        node.role = role;
        self.role.expected = None;
        env.record(TraceEvent::Certified { host: self.id, role });
        match role {
            Role::Manager if self.manager.is_none() => self.member_join(None, env),
            Role::Worker => {
                // A manager that was offline when it was demoted learns of it only now (`runManager` in node/node.go).
                self.manager_removed(env);
                (self.role.joining, self.role.waits) = (None, None);
                self.node_is_in(env);
            }
            Role::Manager => {}
        }
    }

    /// Starts to join Raft, through `remote` if it is given.
    pub fn member_join(&mut self, remote: Option<HostId>, env: &mut Env) {
        let (self_id, boot, now) = (self.id, self.boot, env.kernel.now());
        // The number is unique in the world, so a response to an earlier process cannot match it.
        let number = env.next_call();
        let remote = remote.or_else(|| self.pick_manager(env));
        let failure = remote.and_then(|remote| DialFailure::predict(self_id, remote, env));
        self.role.joining = Some(RaftJoin { number, remote, dial_failure: failure.map(|(failure, _)| failure) });
        let deadline = failure.map_or(now + self.clock.timer(RAFT_JOIN_TIMEOUT), |(_, at)| at);
        env.kernel.schedule(deadline, Event::Role(self_id, boot, RoleTimer::JoinTimeout(number)));
        let (Some(remote), Some(node)) = (remote, &self.disk.node) else { return };
        let body = Body::MemberJoin { number, host: self_id, node: node.node, id: node.id, via: None };
        env.send(self_id, boot, remote, None, body);
    }

    /// Handles the response to a request to join Raft.
    pub fn member_joined(&mut self, number: u64, result: Result<MemberGrant, ApiError>, env: &mut Env) {
        if self.role.joining.is_none_or(|join| join.number != number) {
            return;
        }
        match result {
            // The leader has added the member, and returns the same one to the next attempt.
            Ok(_) if self.disk.full => {
                let error = ApiError::new(500, "failed to create WAL: no space left on device");
                self.raft_join_failed(error.because(ErrorCause::DiskFull), env);
            }
            Ok(grant) => {
                let Some(node) = &mut self.disk.node else { return };
                node.lineage = grant.lineage;
                self.role.joining = None;
                let (member, lineage) = (grant.member, grant.lineage);
                self.disk.raft = Some(RaftDisk { member, lineage, stored: Stored::joining() });
                self.start_manager(&grant.members, env);
                if self.calls.values().any(|call| matches!(&call.kind, CallKind::Join(join) if join.is_granted())) {
                    let self_id = self.id;
                    self.agent_do(env, |agent, now, out| agent.set_own_manager(Some(self_id), now, out));
                } else {
                    // Other nodes see a promoted manager before it serves requests. In recordings it is reachable after
                    // 0.5 s and responds to `docker node ls` after 1 to 2 s.
                    self.role.preparing = true;
                    self.own_manager_later(env);
                }
                self.node_is_in(env);
            }
            Err(error) => self.raft_join_failed(error, env),
        }
    }

    /// Fails the request to join Raft if its connection was refused or reset.
    pub(in crate::swarm::world) fn raft_join_reset(&mut self, peer: HostId, refused: bool, env: &mut Env) {
        if self.role.joins_through(peer) {
            let closed = || ApiError::grpc(Code::Unavailable, "error reading from server: EOF");
            let error = if refused { dial_error(&env.swarm_addr(peer), "connection refused") } else { closed() };
            self.raft_join_failed(error, env);
        }
    }

    /// A manager asks only once, so a failure stops the whole swarm node.
    pub(super) fn raft_join_failed(&mut self, error: ApiError, env: &mut Env) {
        let error = error.wrapped(500, "manager stopped: can't initialize raft node");
        let waiting =
            self.calls.iter().find(|(_, call)| matches!(&call.kind, CallKind::Join(join) if join.is_granted()));
        match waiting {
            Some((&number, _)) => self.join_failed(number, error, env),
            None => self.on_swarm_failure(error.message.into(), env),
        }
    }

    /// Stops a manager that was removed from Raft and deletes its Raft state. The node continues as a worker once it
    /// has a worker certificate.
    pub fn manager_removed(&mut self, env: &mut Env) {
        let Some(led_until) = self.manager.as_ref().map(|manager| manager.led_until) else { return };
        let now = env.kernel.now();
        let delay = self.frozen_peer_delay(env);
        self.leader_stop(env);
        self.close_relayed(None, env);
        self.manager = None;
        self.role.preparing = false;
        if let Some(disk) = self.disk.raft.take() {
            env.log_erased(disk.member);
        }
        env.record(TraceEvent::LeftRaft { host: self.id });
        // Open agent sessions delay the shutdown of a recent leader's server.
        self.role.stopping = led_until.is_some_and(|until: Time| now - until < GRACEFUL_STOP);
        let stop_duration = if self.role.stopping { GRACEFUL_STOP } else { delay.max(QUICK_STOP) };
        env.kernel.schedule_in(self.clock.timer(stop_duration), Event::Role(self.id, self.boot, RoleTimer::Stopped));
        let control: Vec<_> = self
            .calls
            .iter()
            .filter(|(_, call)| matches!(call.kind, CallKind::Control { .. }))
            .map(|(n, _)| *n)
            .collect();
        for number in control {
            if let Some(call) = self.calls.remove(&number) {
                self.role.held.push(call.request_id);
            }
        }
        self.role.waits = Some(0);
        env.kernel.schedule_in(self.clock.timer(ROLE_WAIT), Event::Role(self.id, self.boot, RoleTimer::RoleWait(0)));
        // The agent keeps trying the local socket, with a growing backoff, until the manager has stopped.
        if self.role.stopping || delay == Duration::ZERO {
            self.leave_own_manager(env);
        }
    }

    /// How long a frozen peer would delay this manager's shutdown.
    pub(super) fn frozen_peer_delay(&self, env: &Env) -> Duration {
        let is_frozen = |(_, peer): (_, &Peer)| env.net.host(peer.host) == HostState::Paused;
        let waits = self.manager.as_ref().is_some_and(|manager| manager.peers.iter().any(is_frozen));
        if waits && env.rules.role_changes_use_connections { GOAWAY_TIMEOUT } else { Duration::ZERO }
    }

    fn leave_own_manager(&mut self, env: &mut Env) {
        let uses_connections = env.rules.role_changes_use_connections;
        self.agent_do(env, |agent, now, out| {
            if uses_connections {
                agent.close_local_connection();
            }
            agent.set_own_manager(None, now, out);
        });
    }

    /// Holds a request if the manager is stopping. Returns whether it did.
    pub(super) fn held_while_stopping(&mut self, request_id: RequestId) -> bool {
        // A recent leader's socket remains until its server has stopped. A follower's is removed at once.
        if self.role.stopping {
            self.role.held.push(request_id);
        }
        self.role.stopping
    }

    fn manager_stopped(&mut self, env: &mut Env) {
        self.role.stopping = false;
        if self.manager.is_none() {
            self.leave_own_manager(env);
        }
        for request_id in std::mem::take(&mut self.role.held) {
            let error = ApiError::grpc(
                Code::Unavailable,
                "closing transport due to: connection error: desc = \"error reading from server: EOF\", received prior goaway: code: NO_ERROR, debug data: \"graceful_stop\"",
            );
            env.reply(request_id, Err(error.into()));
        }
        self.release_lock(env);
    }

    fn role_wait_over(&mut self, waits: u32, env: &mut Env) {
        if self.manager.is_some() || self.disk.node.as_ref().is_none_or(|node| node.role == Role::Worker) {
            self.role.waits = None;
            return;
        }
        if waits == 0 {
            self.role.waits = Some(1);
            env.kernel
                .schedule_in(self.clock.timer(ROLE_WAIT), Event::Role(self.id, self.boot, RoleTimer::RoleWait(1)));
            self.role.expected = Some(Role::Worker);
            self.request_renewal(Some(Role::Worker), env);
        } else {
            // Assume that the node has been promoted again.
            self.role.waits = None;
            self.role.expected = None;
            self.cancel_renewal();
            self.member_join(None, env);
        }
    }

    /// Takes the held requests, so that the caller can fail them.
    pub(super) fn take_held(&mut self) -> Vec<RequestId> {
        std::mem::take(&mut self.role.held)
    }
}

/// gRPC's error for a connection attempt that failed for this reason.
pub(in crate::swarm::world) fn dial_error(address: &str, reason: &str) -> ApiError {
    transport_error(&format!("Error while dialing: dial tcp {address}: connect: {reason}"))
}

fn transport_error(reason: &str) -> ApiError {
    ApiError::grpc(Code::Unavailable, format!("connection error: desc = \"transport: {reason}\""))
}
