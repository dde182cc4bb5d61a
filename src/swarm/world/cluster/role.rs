//! Promotion and demotion at the node: requests a certificate for the desired role, joins Raft as a manager, and stops
//! the manager when it is removed. `credentials` renews the certificate.
//!
//! Source: raft-and-security.md §3.2, §3.4, §6.3.

use super::call::CallKind;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::raft::Stored;
use crate::swarm::api::{ApiError, Code};
use crate::swarm::client::RequestId;
use crate::swarm::manager::RaftDisk;
use crate::swarm::object::Role;
use crate::swarm::world::event::{Body, Event, MemberGrant};
use crate::swarm::world::record::What;
use crate::swarm::world::{Env, Host};

/// The timeout of a request to join Raft.
const JOIN_LIMIT: Duration = Duration::from_secs(25);
/// The initial backoff after a manager fails to start. It doubles with each failure.
const RESTART: Duration = Duration::from_millis(200);
/// The maximum backoff.
const RESTART_MAX: Duration = Duration::from_secs(30);
/// A removed manager waits this long, twice, for a worker certificate.
const ROLE_WAIT: Duration = Duration::from_secs(16);
/// The time to stop a manager that still has open streams.
const GRACEFUL_STOP: Duration = Duration::from_secs(8);
/// How often a starting node polls for its manager's socket.
const SOCKET_POLL: Duration = Duration::from_millis(500);
/// A starting daemon waits at most this long for its node before it serves the API.
pub(super) const SERVE_LIMIT: Duration = Duration::from_secs(20);

/// A timer of a role change. The numbers identify stale timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RoleAlarm {
    /// Retry joining Raft.
    Join(u64),
    /// The request to join Raft has timed out.
    JoinTimeout(u64),
    /// A removed manager's wait for a worker certificate is over.
    RoleWait(u32),
    /// A removed manager has stopped.
    Stopped,
    /// Serve the API without waiting for the node any longer.
    Serve,
    /// The local manager's socket exists, so the agent switches to it.
    OwnManager,
    /// The old node of a `--force-new-cluster` has stopped.
    Recover(u64),
}

/// The state of a role change in progress. It is lost when the daemon exits.
#[derive(Clone, Debug, Default)]
pub struct RoleChange {
    /// The desired role, while the certificate has another.
    expected: Option<Role>,
    /// While joining Raft: the number of the current attempt, and the count of failures.
    joining: Option<(u64, u32)>,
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
        env.kernel.schedule_in(SOCKET_POLL, Event::Role(self.id, self.boot, RoleAlarm::OwnManager));
    }

    /// Whether this host serves Raft, as a manager or while joining.
    pub fn serves_raft(&self) -> bool {
        self.manager.is_some() || self.role.is_joining()
    }

    /// Handles the desired role that the dispatcher has reported.
    pub fn role_wanted(&mut self, wanted: Role, env: &mut Env) {
        let Some(node) = &self.disk.node else { return };
        if node.role == wanted {
            if self.role.expected.take().is_some() {
                self.renewal_called_off();
            }
        } else if self.role.expected != Some(wanted) {
            self.role.expected = Some(wanted);
            self.renewal_ordered(Some(wanted), env);
        }
    }

    /// Handles a timer.
    pub fn role_alarm(&mut self, alarm: RoleAlarm, env: &mut Env) {
        match alarm {
            RoleAlarm::Join(number) if self.role.joining.is_some_and(|(known, _)| known == number) => {
                self.member_try(None, env);
            }
            RoleAlarm::JoinTimeout(number) if self.role.joining.is_some_and(|(known, _)| known == number) => {
                self.member_failed("rpc error: code = DeadlineExceeded desc = context deadline exceeded", env);
            }
            RoleAlarm::RoleWait(waits) if self.role.waits == Some(waits) => self.role_wait_over(waits, env),
            RoleAlarm::Stopped => self.manager_stopped(env),
            RoleAlarm::Serve => self.serve(env),
            RoleAlarm::OwnManager if self.manager.is_some() => {
                let own = self.id;
                self.role.preparing = false;
                self.agent_do(env, |agent, now, out| agent.set_own_manager(Some(own), now, out));
            }
            RoleAlarm::Recover(call) => self.recover_restart(call, env),
            _ => {}
        }
    }

    /// Returns the local manager, or else one that the agent knows.
    fn some_manager(&mut self) -> Option<HostId> {
        if self.manager.is_some() {
            return Some(self.id);
        }
        let own = self.id;
        let chosen = self.agent.as_mut().and_then(|agent| agent.manager().or_else(|| agent.choose_manager()));
        chosen.filter(|host| *host != own).or_else(|| {
            let node = self.disk.node.as_ref()?;
            node.managers.iter().map(|(_, host)| *host).find(|host| *host != own)
        })
    }

    /// Handles a new certificate for a different role.
    pub(super) fn certified(&mut self, role: Role, env: &mut Env) {
        let Some(node) = &mut self.disk.node else { return };
        node.role = role;
        self.role.expected = None;
        env.record(What::Certified { host: self.id, role });
        match role {
            Role::Manager if self.manager.is_none() => self.member_join(None, env),
            Role::Worker => {
                // A manager that was offline when it was demoted learns of it only now (`runManager` in node/node.go).
                self.manager_removed(env);
                (self.role.joining, self.role.waits) = (None, None);
            }
            Role::Manager => {}
        }
    }

    /// Starts to join Raft, through `remote` if it is given.
    pub fn member_join(&mut self, remote: Option<HostId>, env: &mut Env) {
        self.role.joining = Some((0, 0));
        self.member_try(remote, env);
    }

    fn member_try(&mut self, remote: Option<HostId>, env: &mut Env) {
        let Some((_, failed)) = self.role.joining else { return };
        let (own, boot) = (self.id, self.boot);
        // The number is unique in the world, so a response to an earlier process cannot match it.
        let number = env.next_call();
        self.role.joining = Some((number, failed));
        env.kernel.schedule_in(self.clock.timer(JOIN_LIMIT), Event::Role(own, boot, RoleAlarm::JoinTimeout(number)));
        let remote = remote.or_else(|| self.some_manager());
        let (Some(remote), Some(node)) = (remote, &self.disk.node) else { return };
        let body = Body::MemberJoin { number, host: own, node: node.node, id: node.id, via: None };
        env.send(own, boot, remote, None, body);
    }

    /// Handles the response to a request to join Raft.
    pub fn member_joined(&mut self, number: u64, result: Result<MemberGrant, String>, env: &mut Env) {
        if self.role.joining.is_none_or(|(known, _)| known != number) {
            return;
        }
        match result {
            // The leader has added the member, and returns the same one to the next attempt.
            Ok(_) if self.disk.full => self.member_failed("failed to create WAL: no space left on device", env),
            Ok(grant) => {
                let Some(node) = &mut self.disk.node else { return };
                node.lineage = grant.lineage;
                self.role.joining = None;
                let (member, lineage) = (grant.member, grant.lineage);
                self.disk.raft = Some(RaftDisk { member, lineage, stored: Stored::joining() });
                self.start_manager(&grant.members, env);
                if self.calls.values().any(|call| matches!(&call.kind, CallKind::Join(join) if join.is_granted())) {
                    let own = self.id;
                    self.agent_do(env, |agent, now, out| agent.set_own_manager(Some(own), now, out));
                } else {
                    // Other nodes see a promoted manager before it serves requests. In recordings it is reachable after
                    // 0.5 s and answers `docker node ls` after 1 to 2 s.
                    self.role.preparing = true;
                    self.own_manager_later(env);
                }
                self.node_is_in(env);
            }
            Err(text) => self.member_failed(&text, env),
        }
    }

    fn member_failed(&mut self, text: &str, env: &mut Env) {
        let waiting =
            self.calls.iter().find(|(_, call)| matches!(&call.kind, CallKind::Join(join) if join.is_granted()));
        if let Some((&number, _)) = waiting {
            // A failure during `swarm join` is not retried, and the host leaves the swarm.
            return self.join_failed(number, &format!("manager stopped: can't initialize raft node: {text}"), env);
        }
        let Some((number, failed)) = &mut self.role.joining else { return };
        let pause = (RESTART.as_nanos() << (*failed).min(10)).min(RESTART_MAX.as_nanos());
        *failed += 1;
        let alarm = RoleAlarm::Join(*number);
        env.kernel.schedule_in(self.clock.timer(Duration::from_nanos(pause)), Event::Role(self.id, self.boot, alarm));
    }

    /// Stops a manager that was removed from Raft and deletes its Raft state. The node continues as a worker once it
    /// has a worker certificate.
    pub fn manager_removed(&mut self, env: &mut Env) {
        let Some(led_at) = self.manager.as_ref().map(|manager| manager.led_until) else { return };
        let now = env.kernel.now();
        self.leader_stop(env);
        self.close_relayed(None, env);
        self.manager = None;
        self.role.preparing = false;
        if let Some(disk) = self.disk.raft.take() {
            env.log_erased(disk.member);
        }
        env.record(What::LeftRaft { host: self.id });
        // Open agent sessions delay the shutdown of a recent leader's server.
        self.role.stopping = led_at.is_some_and(|until: Time| now - until < GRACEFUL_STOP);
        let takes = if self.role.stopping { GRACEFUL_STOP } else { Duration::from_millis(50) };
        env.kernel.schedule_in(self.clock.timer(takes), Event::Role(self.id, self.boot, RoleAlarm::Stopped));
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
        env.kernel.schedule_in(self.clock.timer(ROLE_WAIT), Event::Role(self.id, self.boot, RoleAlarm::RoleWait(0)));
        self.agent_do(env, |agent, now, out| agent.set_own_manager(None, now, out));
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
                .schedule_in(self.clock.timer(ROLE_WAIT), Event::Role(self.id, self.boot, RoleAlarm::RoleWait(1)));
            self.role.expected = Some(Role::Worker);
            self.renewal_ordered(Some(Role::Worker), env);
        } else {
            // Assume that the node has been promoted again.
            self.role.waits = None;
            self.role.expected = None;
            self.renewal_called_off();
            self.member_join(None, env);
        }
    }

    /// Takes the held requests, so that the caller can fail them.
    pub(super) fn take_held(&mut self) -> Vec<RequestId> {
        std::mem::take(&mut self.role.held)
    }
}
