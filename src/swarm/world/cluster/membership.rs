//! The daemon's side of `swarm init`, `join` and `leave` (raft-and-security.md §3.6, §5; cli.md §5.1).

use super::addresses::AddressFlags;
use super::call::{CallKind, CallTimer};
use super::credentials::{LOCKED_LEAVE, UNLOCK_DURATION};
use super::runner::NodeRun;
use crate::engine::Duration;
use crate::net::HostId;
use crate::raft::Stored;
use crate::swarm::api::{ApiError, Node, Response, SwarmInitRequest, SwarmJoinRequest};
use crate::swarm::ca::Credentials;
use crate::swarm::client::RequestId;
use crate::swarm::controlapi::{Setup, at_init, check_at_init, new_cluster, new_node};
use crate::swarm::daemon::checks;
use crate::swarm::manager::{RaftDisk, ReplyTarget, member_context};
use crate::swarm::object::{Availability, Labels, NodeDescription, NodeKey, Role, token_digest};
use crate::swarm::store::{Lineage, LineageId};
use crate::swarm::world::event::{Body, ControlRequest, JoinGrant, JoinRequest};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Env, Host, NodeIdentity};
use std::net::Ipv4Addr;
use std::sync::Arc;

const ALREADY_IN_SWARM: &str =
    "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.";
const JOIN_TIMED_OUT: &str = "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. Use the \"docker info\" command to see the current swarm status of your node.";
const MANAGER_LEAVES: &str = "You are attempting to leave the swarm on a node that is participating as a manager. ";
const ONLY_WAY_BACK: &str = "The only way to restore a swarm that has lost consensus is to reinitialize it with `--force-new-cluster`. Use `--force` to suppress this message.";

/// Time after which `swarm join` returns and the attempt continues in the background.
const JOIN_TIMEOUT: Duration = Duration::from_secs(20);
/// Number of attempts to obtain a certificate.
const JOIN_ATTEMPTS: u32 = 5;
/// Delay between attempts. The last error is reported after one more delay.
const JOIN_RETRY_DELAY: Duration = Duration::from_secs(2);
/// Minimum duration of `swarm init`, covering unmodelled certificate and network setup.
const MIN_INIT_DURATION: Duration = Duration::from_millis(560);
/// Minimum duration of a worker's `swarm join`.
const MIN_JOIN_DURATION: Duration = Duration::from_millis(60);
/// Duration of `swarm leave`. `BUSY_LEAVE_DURATION` applies if there are task containers to remove.
const LEAVE_DURATION: Duration = Duration::from_millis(260);
const BUSY_LEAVE_DURATION: Duration = Duration::from_millis(850);
/// Timeout for the manager statistics that `swarm leave` requests from the leader.
const STATS_TIMEOUT: Duration = Duration::from_secs(5);

/// A `swarm join` in progress.
#[derive(Clone, Debug)]
pub(super) struct JoinCall {
    request: Arc<JoinRequest>,
    /// The remote address as given, with the default port added.
    pub(super) remote_addr: String,
    /// The host at that address, if any.
    pub(super) remote: Option<HostId>,
    /// Whether that host listens on the port.
    listens: bool,
    attempts: u32,
    last_error: Option<ApiError>,
    /// Whether the client has already received the timeout error, while the join continues in the background.
    in_background: bool,
    /// Whether the certificate has been issued, leaving only the agent's session to wait for.
    granted: bool,
}

impl JoinCall {
    /// Whether the certificate has been issued and the node is starting.
    pub(super) fn is_granted(&self) -> bool {
        self.granted
    }
}

/// A `swarm leave` in progress. If `refusing`, it is waiting for the manager statistics that its error message needs.
#[derive(Clone, Debug)]
pub(super) struct LeaveCall {
    refusing: bool,
}

impl Host {
    pub(super) fn pending_join(&self) -> Option<String> {
        self.calls.values().find_map(|call| match &call.kind {
            CallKind::Join(join) if join.in_background => Some(join.remote_addr.clone()),
            _ => None,
        })
    }

    pub(super) fn swarm_init(&mut self, request_id: RequestId, init: &SwarmInitRequest, env: &mut Env) {
        if self.run.discarded {
            return match checks::init(init, self.interface) {
                Ok(_) => self.fail_on_encrypted_state(request_id, init.force_new_cluster, env),
                Err(error) => env.reply(request_id, Err(error.into())),
            };
        }
        if init.force_new_cluster && self.disk.node.is_some() {
            return self.recover(request_id, init, env);
        }
        if self.disk.node.is_some() {
            return env.reply(request_id, Err(ApiError::new(503, ALREADY_IN_SWARM).into()));
        }
        self.stop_advertising(env);
        let addr = match checks::init(init, self.interface) {
            Ok(addr) => addr,
            Err(error) => return env.reply(request_id, Err(error.into())),
        };
        let availability = match init.availability.as_str() {
            "pause" => Availability::Pause,
            "drain" => Availability::Drain,
            _ => Availability::Active,
        };
        let flags = AddressFlags {
            listen: &init.listen_addr,
            advertise: &init.advertise_addr,
            data_path: &init.data_path_addr,
        };
        if let Err(error) = self.advertise(addr, &flags, env) {
            return env.reply(request_id, Err(error.into()));
        }
        self.set_data_path_port(u16::try_from(init.data_path_port).ok().filter(|port| *port != 0), env);
        let lineage = LineageId(u32::try_from(env.lineages.len()).expect("clusters are few"));
        env.lineages.push(Lineage::default());
        let wall = self.wall(env.kernel.now());
        let mut cluster = new_cluster(&mut env.ids, &self.name, &env.settings.clone(), wall);
        at_init(&mut cluster, init, &mut env.ids);
        let node = NodeKey(0);
        let id = env.ids.node(&self.name);
        let description = Arc::new(NodeDescription::default());
        let object = new_node(node, id, self.id, Role::Manager, availability, Labels::new(), self.addr, description);
        self.disk.credentials = Some(Credentials::issue(&cluster, id, Role::Manager, wall, 0));
        self.setup = Some(Arc::new(Setup { cluster, nodes: vec![object] }));
        let member = env.ids.member(&self.name);
        let stored = Stored::bootstrap(&[(member, member_context(node, self.id))]);
        self.disk.raft = Some(RaftDisk { member, lineage, stored });
        self.disk.node = Some(NodeIdentity { node, id, role: Role::Manager, lineage, managers: vec![(node, self.id)] });
        self.open_call(request_id, CallKind::Init { refused: check_at_init(init).err() }, env);
        // The node that creates a cluster has its unlock key.
        if self.may_start(true, false, env) {
            self.start_swarm_unlocked(env);
        }
    }

    pub(super) fn swarm_join(&mut self, request_id: RequestId, join: &SwarmJoinRequest, env: &mut Env) {
        if self.run.discarded {
            return match checks::join(join, self.interface) {
                Ok(_) => self.fail_on_encrypted_state(request_id, false, env),
                Err(error) => env.reply(request_id, Err(error.into())),
            };
        }
        if self.disk.node.is_some() || self.pending_join().is_some() {
            return env.reply(request_id, Err(ApiError::new(503, ALREADY_IN_SWARM).into()));
        }
        self.stop_advertising(env);
        let addr = match checks::join(join, self.interface) {
            Ok(addr) => addr,
            Err(error) => return env.reply(request_id, Err(error.into())),
        };
        if !join.token.is_empty() && token_digest(&join.token).is_none() {
            return env.reply(request_id, Err(ApiError::new(400, "invalid join token").into()));
        }
        let flags = AddressFlags {
            listen: &join.listen_addr,
            advertise: &join.advertise_addr,
            data_path: &join.data_path_addr,
        };
        if let Err(error) = self.advertise(addr, &flags, env) {
            return env.reply(request_id, Err(error.into()));
        }
        let (host, port) = join.remote_addr.rsplit_once(':').unwrap_or((&join.remote_addr, "2377"));
        let remote = host
            .parse::<Ipv4Addr>()
            .ok()
            .and_then(|addr| env.net.host_at(addr))
            .or_else(|| env.names.iter().position(|name| **name == *host).map(|n| HostId(n as u16)));
        if let Some(remote) = remote {
            self.join_through(remote, env);
        }
        let listens = remote.is_none_or(|remote| port.parse() == Ok(env.swarm_port(remote)));
        let request = JoinRequest {
            token: join.token.clone(),
            addr: self.addr,
            hostname: self.name.clone(),
            availability: join.availability.clone(),
        };
        let kind = CallKind::Join(JoinCall {
            request: Arc::new(request),
            remote_addr: format!("{host}:{port}"),
            remote,
            listens,
            attempts: 0,
            last_error: None,
            in_background: false,
            granted: false,
        });
        let call = self.open_call(request_id, kind, env);
        self.schedule_call_timer(call, JOIN_TIMEOUT, CallTimer::Deadline, env);
        self.try_join(call, env);
    }

    pub(super) fn try_join(&mut self, number: u64, env: &mut Env) {
        let (self_id, boot) = (self.id, self.boot);
        let Some(call) = self.calls.get_mut(&number) else { return };
        let CallKind::Join(join) = &mut call.kind else { return };
        if join.attempts == JOIN_ATTEMPTS && !join.in_background {
            let (request_id, error) =
                (call.request_id, join.last_error.take().unwrap_or_else(|| ApiError::new(500, "")));
            self.calls.remove(&number);
            return env.reply(request_id, Err(ApiError { status: 500, ..error }.into()));
        }
        join.attempts += 1;
        // A request to an unassigned address is dropped, and ends only by the join timeout.
        let Some(remote) = join.remote else { return };
        if !join.listens {
            return self.join_refused(number, remote, env);
        }
        let body = Body::Join { call: number, host: self_id, request: join.request.clone(), via: None };
        env.send(self_id, boot, remote, None, body);
    }

    /// Fails a join attempt with "connection refused".
    pub(super) fn join_refused(&mut self, number: u64, peer: HostId, env: &mut Env) {
        let port = match self.calls.get(&number).map(|call| &call.kind) {
            Some(CallKind::Join(join)) => join.remote_addr.rsplit(':').next().unwrap_or_default(),
            _ => "2377",
        };
        let error = super::dial_error(&format!("{}:{port}", env.net.address(peer)), "connection refused");
        self.join_done(number, Err(error), env);
    }

    /// Handles another host's join request.
    pub fn join_asked(
        &mut self,
        call: u64,
        host: HostId,
        request: Arc<JoinRequest>,
        via: Option<HostId>,
        from: HostId,
        env: &mut Env,
    ) {
        let refuse = |this: &Self, error: ApiError, env: &mut Env| {
            let body = Body::JoinDone { call, host, result: Arc::new(Err(error)), via };
            env.send(this.id, this.boot, from, None, body);
        };
        let Some(manager) = &self.manager else {
            return refuse(self, ApiError::not_in_raft(), env);
        };
        if manager.leads() {
            let reply = ReplyTarget::Joiner { host, call, via };
            return self.leader_join(request, host, reply, env);
        }
        match manager.leader_host(self.id).filter(|leader| *leader != self.id && manager.is_active(*leader)) {
            Some(leader) if via.is_none() => {
                env.send(self.id, self.boot, leader, None, Body::Join { call, host, request, via: Some(self.id) });
            }
            _ => refuse(self, ApiError::no_leader(), env),
        }
    }

    /// Handles the response to a join request.
    pub fn join_done(&mut self, number: u64, result: Result<JoinGrant, ApiError>, env: &mut Env) {
        let wall = self.wall(env.kernel.now());
        let Some(call) = self.calls.get_mut(&number) else { return };
        let CallKind::Join(join) = &mut call.kind else { return };
        if join.granted {
            // A late response to an earlier attempt. The node object that it created remains in the cluster, unused.
            return;
        }
        match result {
            Ok(grant) => {
                // The node validates the certificate against its local clock and does not retry
                // (`RequestAndSaveNewCertificates` in ca/certificates.go). Its node object remains in the cluster.
                if let Err(error) = grant.credentials.certificate.load(wall, false) {
                    return self.join_failed(number, ApiError::new(500, error.reason()), env);
                }
                join.granted = true;
                let remote = join.remote;
                self.disk.node = Some(NodeIdentity {
                    node: grant.node,
                    id: grant.id,
                    role: grant.role,
                    lineage: grant.lineage,
                    managers: grant.managers,
                });
                self.run = NodeRun { joined_through: remote, ..NodeRun::default() };
                self.credentials_granted(grant.credentials, env);
                self.start_agent(env);
                if grant.role == Role::Manager {
                    self.member_join(remote, env);
                }
            }
            Err(error) => {
                join.last_error = Some(error);
                self.schedule_call_timer(number, JOIN_RETRY_DELAY, CallTimer::Retry, env);
            }
        }
    }

    /// Aborts a join whose node got an invalid certificate or could not become a manager, and wipes the host's swarm
    /// state.
    pub(super) fn join_failed(&mut self, number: u64, error: ApiError, env: &mut Env) {
        let Some(call) = self.calls.remove(&number) else { return };
        let CallKind::Join(join) = &call.kind else { return };
        let in_background = join.in_background;
        if in_background && join.granted && env.rules.failures_persist {
            // Only a `swarm join` that is still waiting cleans up.
            return self.on_swarm_failure(error.message.into(), env);
        }
        self.forget_swarm(env);
        if !in_background {
            env.reply(call.request_id, Err(error.into()));
        }
    }

    /// Wipes the host's swarm state, and stops the node so that its timers cannot affect a later membership.
    pub fn forget_swarm(&mut self, env: &mut Env) {
        self.stop_swarm_node(&ApiError::canceled("context canceled"), env);
        self.reset_networks(env);
        self.stop_advertising(env);
        self.setup = None;
        self.run = NodeRun::default();
        self.broken = None;
        self.disk.unsynced_commit = None;
        self.disk.raft = None;
        self.disk.node = None;
        self.disk.credentials = None;
        self.not_started = None;
        self.disk.tasks.clear();
    }

    pub(super) fn join_deadline(&mut self, number: u64, env: &mut Env) {
        let Some(call) = self.calls.get_mut(&number) else { return };
        let CallKind::Join(join) = &mut call.kind else { return };
        if !std::mem::replace(&mut join.in_background, true) {
            env.reply(call.request_id, Err(ApiError::new(503, JOIN_TIMED_OUT).into()));
        }
    }

    /// Completes a pending init, join or unlock once the agent has a session.
    pub fn node_is_in(&mut self, env: &mut Env) {
        self.update_readiness();
        self.serve(env);
        let now = env.kernel.now();
        let is_manager = self.disk.node.as_ref().is_some_and(|node| node.role == Role::Manager);
        if !self.run.ready {
            return;
        }
        let waiting: Vec<_> = self
            .calls
            .iter()
            .filter(|(_, call)| match &call.kind {
                CallKind::Init { .. } | CallKind::Unlock => true,
                CallKind::Join(join) => join.granted,
                CallKind::Recover(recover) => recover.is_started(),
                _ => false,
            })
            .map(|(number, call)| {
                let min_duration = match call.kind {
                    CallKind::Join(_) if !is_manager => MIN_JOIN_DURATION,
                    CallKind::Init { .. } | CallKind::Join(_) => MIN_INIT_DURATION,
                    CallKind::Unlock => UNLOCK_DURATION,
                    _ => Duration::ZERO,
                };
                (*number, (call.started + min_duration).max(now) - now)
            })
            .collect();
        for (number, after) in waiting {
            self.schedule_call_timer(number, after, CallTimer::Finish, env);
        }
    }

    pub(super) fn call_finish(&mut self, number: u64, env: &mut Env) {
        let Some(call) = self.calls.remove(&number) else { return };
        let response = match call.kind {
            CallKind::Init { refused: Some(error) } => Err(error.into()),
            CallKind::Recover(_) | CallKind::Init { refused: None } => {
                Ok(Response::SwarmInit(self.disk.node.as_ref().map(|n| n.id.text()).unwrap_or_default()))
            }
            CallKind::Join(join) if join.in_background => return,
            CallKind::PluginSearch(response) => response,
            _ => Ok(Response::Done),
        };
        env.reply(call.request_id, response);
        self.resume_blocked(env);
    }

    pub(super) fn swarm_leave(&mut self, request_id: RequestId, force: bool, env: &mut Env) {
        let pending: Vec<_> =
            self.calls.iter().filter(|(_, call)| matches!(call.kind, CallKind::Join(_))).map(|(n, _)| *n).collect();
        if self.disk.node.is_none() || self.run.discarded {
            if pending.is_empty() {
                return env.reply(request_id, Err(ApiError::new(503, "This node is not part of a swarm").into()));
            }
            for call in pending {
                self.calls.remove(&call);
            }
            return env.reply(request_id, Ok(Response::Done));
        }
        if self.is_locked() && !force {
            return env.reply(request_id, Err(ApiError::new(503, LOCKED_LEAVE).into()));
        }
        if self.role.is_joining() && !force {
            let text = format!("{MANAGER_LEAVES}Doing so may lose the consensus of your cluster. {ONLY_WAY_BACK}");
            return env.reply(request_id, Err(ApiError::new(503, text).into()));
        }
        if self.manager.is_some() && !force {
            let call = self.open_call(request_id, CallKind::Leave(LeaveCall { refusing: true }), env);
            self.schedule_call_timer(call, STATS_TIMEOUT, CallTimer::Deadline, env);
            let self_id = self.id;
            let leader = self.manager.as_ref().and_then(|manager| manager.leader_host(self_id));
            let request = Arc::new(ControlRequest::ManagerStats);
            match leader {
                Some(leader) if leader == self_id => self.leader_call(request, ReplyTarget::Own { call }, env),
                Some(leader) => env.send(self_id, self.boot, leader, None, Body::Call { call, request }),
                None => self.reject_leave(call, None, env),
            }
            return;
        }
        let has_tasks = self.engine.containers.values().any(|container| container.task().is_some());
        env.remark(TraceEvent::Left { host: self.id });
        self.forget_swarm(env);
        self.engine_do(env, |engine, cx, out| engine.remove_all(cx, out));
        let call = self.open_call(request_id, CallKind::Leave(LeaveCall { refusing: false }), env);
        self.schedule_call_timer(
            call,
            if has_tasks { BUSY_LEAVE_DURATION } else { LEAVE_DURATION },
            CallTimer::Finish,
            env,
        );
    }

    /// Rejects a manager's `swarm leave`, explaining the effect on the quorum. `nodes` is `None` if the statistics are
    /// unavailable.
    pub(super) fn reject_leave(&mut self, number: u64, nodes: Option<&Vec<Node>>, env: &mut Env) {
        let refusing = matches!(
            self.calls.get(&number).map(|call| &call.kind),
            Some(CallKind::Leave(LeaveCall { refusing: true }))
        );
        if !refusing {
            return;
        }
        let Some(call) = self.calls.remove(&number) else { return };
        let mut text = MANAGER_LEAVES.to_owned();
        let managers = nodes.into_iter().flatten().filter_map(|node| node.manager_status.as_ref());
        let (mut reachable, mut unreachable) = (0i64, 0i64);
        for manager in managers {
            if manager.reachability == "reachable" { reachable += 1 } else { unreachable += 1 }
        }
        if nodes.is_some() && reachable == 1 && unreachable == 0 {
            text += "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this message. ";
        } else {
            if nodes.is_some() && reachable - 2 <= unreachable {
                text += &format!(
                    "Removing this node leaves {} managers out of {}. Without a Raft quorum your swarm will be inaccessible. ",
                    reachable - 1,
                    reachable + unreachable
                );
            }
            text += ONLY_WAY_BACK;
        }
        env.reply(call.request_id, Err(ApiError::new(503, text.trim_end()).into()));
    }
}
