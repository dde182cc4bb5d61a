//! The swarm node of a host, as moby's `daemon/cluster` runs it: starts and stops the manager and the agent, and serves the
//! API requests that need them.
//!
//! A manager forwards control requests to the leader, waits for one if there is none, and gives up after 20 s. A worker
//! refuses them. This code steps the host's other components and reads the results, so it is part of `Host`.
//!
//! Source: raft-and-security.md §1.5, §4.2; cli.md §3.4, §5.1.

mod addresses;
mod attachments;
mod call;
mod credentials;
mod info;
mod membership;
mod recover;
mod role;
mod runner;
mod service_logs;
mod swarm_lock;

pub use call::{Call, CallTimer};
pub use credentials::{NotStarted, StartBlocker};
pub(super) use recover::pending_recovery;
pub(super) use role::dial_error;
pub use role::{RoleChange, RoleTimer};
pub(super) use runner::NodeRun;
pub use service_logs::LogStream;

use super::event::ControlRequest;
use super::{Env, Host};
use crate::engine::Duration;
use crate::swarm::api::{Answer, ApiError, Failure, Request};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::registry::pin_image;
use crate::swarm::daemon::{NOT_IN_SWARM, SwarmRequest};
pub(super) use call::CALL_TIMEOUT;
use call::CallKind;
use std::sync::Arc;

const MANAGER_NOT_READY: &str =
    "This node is not a swarm manager. Manager is being prepared or has trouble connecting to the cluster.";
const NOT_A_MANAGER: &str = "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.";

/// How long the daemon searches its plugins for an unknown network driver.
const PLUGIN_SEARCH_TIMEOUT: Duration = Duration::from_secs(15);

impl Host {
    /// Serves a request that involves the swarm node, once it has the swarm lock.
    pub(super) fn swarm_request(
        &mut self,
        request_id: RequestId,
        kind: SwarmRequest<'_>,
        request: &Arc<Request>,
        has_lock: bool,
        env: &mut Env,
    ) {
        let has_control_api = self.manager.is_some() && !self.role.is_preparing();
        match kind {
            SwarmRequest::Info if !has_lock && !has_control_api => {
                let info = self.info(None, env);
                env.reply(request_id, info);
            }
            SwarmRequest::Init(_)
            | SwarmRequest::Join(_)
            | SwarmRequest::Unlock { .. }
            | SwarmRequest::Leave { .. }
                if self.is_unlocking() =>
            {
                self.run.blocked.push((request_id, request.clone()));
            }
            _ if !has_lock && self.must_wait_for_lock(request) => {
                env.request_queued(request_id, request);
                self.line.push_back((
                    request_id.client,
                    request_id.number,
                    request.clone(),
                    env.kernel.origin().landmark,
                ));
            }
            SwarmRequest::Init(init) => {
                if init.advertise_addr.is_empty() && !init.force_new_cluster && self.is_vagrant_machine(env) {
                    env.assume(crate::i18n::t!(assume_vagrant_interface));
                }
                let mut init = init.clone();
                self.map_vagrant_interfaces(
                    [&mut init.advertise_addr, &mut init.listen_addr, &mut init.data_path_addr],
                    env,
                );
                self.swarm_init(request_id, &init, env);
            }
            SwarmRequest::Join(join) => {
                let mut join = join.clone();
                self.map_vagrant_interfaces(
                    [&mut join.advertise_addr, &mut join.listen_addr, &mut join.data_path_addr],
                    env,
                );
                self.swarm_join(request_id, &join, env);
            }
            SwarmRequest::Unlock { key } => self.swarm_unlock(request_id, key, env),
            SwarmRequest::Leave { force } => self.swarm_leave(request_id, force, env),
            SwarmRequest::RemoveNetwork(name) => self.network_remove(request_id, name, env),
            SwarmRequest::Network if self.manager.is_some() => {
                self.start_call(request_id, ControlRequest::Api(Request::clone(request)), Vec::new(), env);
            }
            SwarmRequest::Network => self.network_reply(request_id, request, Err(network_not_found("")), env),
            _ if !has_control_api => {
                if !self.held_while_stopping(request_id) {
                    env.reply(request_id, Err(self.no_manager().into()));
                }
            }
            SwarmRequest::OpenLogs => self.open_logs(request_id, request, env),
            SwarmRequest::ReadLogs { stream } => self.read_logs(request_id, stream, env),
            SwarmRequest::CloseLogs { stream } => self.close_logs(request_id, stream, env),
            SwarmRequest::Info => self.start_call(request_id, ControlRequest::Info, Vec::new(), env),
            SwarmRequest::Control => {
                if let Some(error) = self.service_network_error(request) {
                    return env.reply(request_id, Err(error.into()));
                }
                let (request, warnings) =
                    pin_image(request, (self.id, &self.name), Some(request_id.client), &env.registry, &env.catalogue);
                self.start_call(request_id, ControlRequest::Api(request), warnings, env);
            }
        }
    }

    fn network_remove(&mut self, request_id: RequestId, name: &str, env: &mut Env) {
        if let Some(response) = self.with_daemon(env, |daemon| daemon.remove_local_network(name)) {
            return env.reply(request_id, response);
        }
        // A network that exists on this host is found by name even if the leader has removed it.
        let id = self.with_daemon(env, |daemon| daemon.swarm_network_id(name));
        let Some(manager) = &self.manager else {
            let error = if id == name { network_not_found(name) } else { self.no_manager().into() };
            return env.reply(request_id, Err(error));
        };
        let replaced = self.engine.provision.instances().map(|instance| &instance.network).any(|old| {
            **old.name() == *name
                && manager.state.networks.values().any(|new| new.name() == old.name() && new.id != old.id)
        });
        if replaced {
            let text = format!("network {name} is ambiguous (2 matches found based on name)");
            return env.reply(request_id, Err(ApiError::new(400, text).into()));
        }
        self.start_call(request_id, ControlRequest::Api(Request::NetworkRemove(id)), Vec::new(), env);
    }

    /// Replies to a network request by combining the leader's response with this host's networks.
    fn network_reply(&mut self, request_id: RequestId, request: &Request, leader: Answer, env: &mut Env) {
        let response = self.with_daemon(env, |daemon| daemon.network_response(request, leader));
        if matches!(&response, Err(Failure::Api(error)) if error.message.starts_with("plugin ")) {
            let call = self.open_call(request_id, CallKind::PluginSearch(response), env);
            return self.schedule_call_timer(call, PLUGIN_SEARCH_TIMEOUT, CallTimer::Finish, env);
        }
        env.reply(request_id, response);
    }

    /// A service cannot use a local network, except for those that every host has.
    fn service_network_error(&self, request: &Request) -> Option<ApiError> {
        let (Request::ServiceCreate { spec, .. } | Request::ServiceUpdate { spec, .. }) = request else { return None };
        let names =
            spec.task_template.networks.iter().map(|attachment| self.engine.bridges.name_of(&attachment.target));
        let local = |name: &String| {
            self.engine.bridges.knows(name) && !matches!(name.as_str(), "bridge" | "host" | "none" | "docker_gwbridge")
        };
        let name = names.into_iter().find(local)?;
        Some(ApiError::new(
            403,
            format!(
                "The network {name} cannot be used with services. Only networks scoped to the swarm can be used, such as those created with the overlay driver."
            ),
        ))
    }

    /// The error for a request that needs a manager.
    fn no_manager(&self) -> ApiError {
        let message = match (&self.not_started, &self.disk.node) {
            // A daemon whose swarm node has failed reports that it is in no swarm.
            _ if self.has_ended() => NOT_IN_SWARM,
            (Some(NotStarted::Locked), _) => return ApiError::new(503, credentials::LOCKED),
            (Some(NotStarted::Failed(..)), _) | (None, None) => NOT_IN_SWARM,
            (None, Some(_)) if self.role.is_preparing() => MANAGER_NOT_READY,
            (None, Some(_)) => NOT_A_MANAGER,
        };
        ApiError::not_a_manager(503, message)
    }
}

fn network_not_found(name: &str) -> Failure {
    ApiError::new(404, format!("network {name} not found")).into()
}
