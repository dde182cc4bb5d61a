//! Attaches standalone containers to overlay networks: requests addresses from the managers, and holds the API request
//! until they arrive.
//!
//! An attachment lasts until the container exits, so its restart policy needs a manager.
//!
//! Source: networking.md §1.7, §1.8; moby `daemon/cluster/networks.go`.

use super::CallTimer;
use super::call::{Call, CallKind};
use crate::swarm::agent::Agent;
use crate::swarm::api::{ApiError, EndpointRequest, ErrorCause};
use crate::swarm::client::RequestId;
use crate::swarm::daemon::{AttachCall, Container, ContainerState};
use crate::swarm::dispatcher::AttachmentRequest;
use crate::swarm::object::{ContainerId, NetworkKey};
use crate::swarm::world::{Env, Host};

impl Host {
    /// Requests a container's overlay addresses from the managers. Fails if the host is not in a swarm.
    pub(in crate::swarm::world) fn attach(&mut self, request_id: RequestId, attach: AttachCall, env: &mut Env) {
        if self.agent.is_none() {
            if attach.starts {
                self.engine_do(env, |engine, cx, out| engine.removed_with_end(attach.container, cx, out));
            }
            let name = attach.endpoints.first().map_or("", |endpoint| &endpoint.network);
            return env.reply(request_id, Err(attach.error(404, &format!("network {name} not found")).into()));
        }
        self.request_attachments(attach.container, &attach.endpoints, env);
        let call = self.open_call(request_id, CallKind::Attach(attach), env);
        self.schedule_call_timer(call, AttachCall::TIMEOUT, CallTimer::Deadline, env);
    }

    fn request_attachments(&mut self, container: ContainerId, endpoints: &[EndpointRequest], env: &mut Env) {
        for endpoint in endpoints {
            let request = AttachmentRequest::Attach {
                container,
                network: endpoint.network.clone(),
                wanted: endpoint.address.parse().ok(),
            };
            self.agent_do(env, |agent, _, out| agent.guest(request, out));
        }
    }

    /// Releases a container's attachment to one network, or to all.
    pub(in crate::swarm::world) fn detach(
        &mut self,
        container: ContainerId,
        network: Option<NetworkKey>,
        env: &mut Env,
    ) {
        if self.engine.provision.container_attachments().any(|attached| attached == container) {
            self.engine.provision.release_attachments(container, network);
            let request = AttachmentRequest::Detach { container, network };
            self.agent_do(env, |agent, _, out| agent.guest(request, out));
        }
    }

    /// Whether a container is running or about to run.
    fn needs_attachments(&self, id: ContainerId) -> bool {
        self.engine.containers.get(&id).is_some_and(|container| {
            container.runs() || container.state == ContainerState::Starting || container.is_restarting()
        })
    }

    /// Releases the attachments of a standalone container that has exited or failed to start.
    pub(in crate::swarm) fn standalone_exited(&mut self, id: ContainerId, env: &mut Env) {
        let is_restarting = self.engine.containers.get(&id).is_some_and(Container::is_restarting);
        if !self.needs_attachments(id) || is_restarting && env.rules.attachments_are_tasks {
            self.detach(id, None, env);
        }
    }

    /// Requests the attachments of a container whose restart is due, or releases them if it has given up.
    pub(in crate::swarm::world) fn reattach(&mut self, id: ContainerId, env: &mut Env) {
        if !self.needs_attachments(id) {
            self.detach(id, None, env);
        } else if self.engine.reattaching().contains(&id) {
            self.request_attachments(id, &self.engine.missing_attachments(id), env);
        }
    }

    /// Restores attachments when the node gets a new session. `first` is set for the first session since the daemon
    /// started.
    pub(in crate::swarm) fn restore_attachments(&mut self, first: bool, env: &mut Env) {
        if first {
            self.engine_do(env, |engine, cx, out| engine.resume_own(true, cx, out));
            // A container that was stopped by hand has released its addresses, but `--restart always` starts it too.
            let starting =
                self.engine.containers.values().filter(|container| container.state == ContainerState::Starting);
            let missing: Vec<_> =
                starting.map(|container| (container.id, self.engine.missing_attachments(container.id))).collect();
            for (container, endpoints) in missing {
                self.request_attachments(container, &endpoints, env);
            }
        }
        env.keys_received();
        self.attachments_changed(true, env);
    }

    /// Resumes the requests whose attachments have arrived. In a new session, also repeats the outstanding attachment
    /// requests.
    pub(in crate::swarm) fn attachments_changed(&mut self, new_session: bool, env: &mut Env) {
        let waiting: Vec<(u64, AttachCall)> = self
            .calls
            .iter()
            .filter_map(|(number, call)| match &call.kind {
                CallKind::Attach(attach) => Some((*number, attach.clone())),
                _ => None,
            })
            .collect();
        if new_session {
            // Release the attachments of containers that exited while the node had no session.
            let waits = |id: ContainerId| waiting.iter().any(|(_, attach)| attach.container == id);
            let idle = |id: &ContainerId| !self.needs_attachments(*id) && !waits(*id);
            let idle: Vec<ContainerId> = self.engine.provision.container_attachments().filter(idle).collect();
            for container in idle {
                self.detach(container, None, env);
            }
        }
        for (number, attach) in waiting {
            let is_attached = |endpoint: &EndpointRequest| {
                self.engine.provision.guest_on(attach.container, &endpoint.network).is_some()
            };
            if attach.endpoints.iter().all(is_attached) {
                if let Some(Call { request_id, .. }) = self.calls.remove(&number) {
                    self.api_request(request_id.client, request_id.number, &attach.request, env);
                }
            } else if new_session {
                self.request_attachments(attach.container, &attach.endpoints, env);
            }
        }
        for id in self.engine.reattaching() {
            if self.engine.missing_attachments(id).is_empty() {
                self.engine_do(env, |engine, cx, out| engine.on_reattached(id, cx, out));
                self.standalone_exited(id, env);
            } else if new_session {
                self.reattach(id, env);
            }
        }
    }

    /// Fails the request whose attachment the managers rejected.
    pub(in crate::swarm) fn attachment_refused(
        &mut self,
        container: ContainerId,
        network: &str,
        error: &ApiError,
        env: &mut Env,
    ) {
        let text = format!("Could not attach to network {network}: {}", error.message);
        self.end_attach_call(|attach| attach.container == container, ApiError { message: text, ..error.clone() }, env);
    }

    /// Fails an attachment request that has timed out.
    pub(super) fn attachment_timed_out(&mut self, call: u64, env: &mut Env) {
        let Some(Call { kind: CallKind::Attach(attach), .. }) = self.calls.get(&call) else { return };
        let container = attach.container;
        // Without a session, the request has not even reached a manager.
        let text = match attach.endpoints.first().filter(|_| self.agent.as_ref().and_then(Agent::session).is_none()) {
            Some(endpoint) => AttachCall::unanswered(&endpoint.network),
            None => "attaching to network failed, make sure your network options are correct and check manager logs: context deadline exceeded".to_owned(),
        };
        self.end_attach_call(
            |attach| attach.container == container,
            ApiError::new(500, text).because(ErrorCause::Undecided),
            env,
        );
    }

    fn end_attach_call(&mut self, selects: impl Fn(&AttachCall) -> bool, error: ApiError, env: &mut Env) {
        let found = self.calls.iter().find_map(|(number, call)| match &call.kind {
            CallKind::Attach(attach) if selects(attach) => Some((*number, attach.clone())),
            _ => None,
        });
        let Some((number, attach)) = found else { return };
        let Some(call) = self.calls.remove(&number) else { return };
        env.reply(call.request_id, Err(attach.error(error.status, &error.message).because(error.cause).into()));
        for endpoint in &attach.endpoints {
            let network = self
                .engine
                .provision
                .guest_on(attach.container, &endpoint.network)
                .map(|endpoint| endpoint.network.key);
            let request = AttachmentRequest::Detach { container: attach.container, network };
            if attach.starts || network.is_some() {
                self.agent_do(env, |agent, _, out| agent.guest(request, out));
            }
        }
        if attach.starts {
            self.engine_do(env, |engine, cx, out| engine.removed_with_end(attach.container, cx, out));
        }
    }
}
