//! Finds the overlay networks on which a standalone container needs an address before it can start.
//!
//! Source: networking.md §1.7, §1.8; moby `daemon/container_operations.go` (`findAndAttachNetwork`).

use super::{Daemon, Engine, Output};
use crate::engine::Duration;
use crate::swarm::api::{ApiError, EndpointRequest, Request};
use crate::swarm::client::RequestId;
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// A request that waits until a container has its overlay addresses.
#[derive(Clone, Debug)]
pub(in crate::swarm) struct AttachCall {
    pub container: ContainerId,
    /// The endpoints that need an address.
    pub endpoints: Vec<EndpointRequest>,
    pub request: Arc<Request>,
    /// Whether the request starts the container, which changes the wording of errors.
    pub starts: bool,
}

impl AttachCall {
    /// The timeout of an attachment request.
    pub const TIMEOUT: Duration = Duration::from_secs(20);

    /// The error of an attachment request that no manager has answered.
    pub fn unanswered(network: &str) -> String {
        format!("Could not attach to network {network}: context deadline exceeded")
    }

    /// The error of an automatic restart that got no attachment.
    pub fn restart_error(network: &str) -> String {
        format!("{NETWORK_SETUP_ERROR}{}", Self::unanswered(network))
    }

    pub fn error(&self, status: u16, text: &str) -> ApiError {
        let text = if self.starts { format!("{NETWORK_SETUP_ERROR}{text}") } else { text.to_owned() };
        ApiError::new(status, text)
    }
}

const NETWORK_SETUP_ERROR: &str = "failed to set up container networking: ";

impl Engine {
    /// The overlay networks on which a standalone container has no address.
    pub(in crate::swarm) fn missing_attachments(&self, container: ContainerId) -> Vec<EndpointRequest> {
        let standalone = self.containers.get(&container).and_then(|found| found.own());
        let missing = |endpoint: &&EndpointRequest| {
            !self.bridges.knows(&endpoint.network) && self.provision.guest_on(container, &endpoint.network).is_none()
        };
        standalone.into_iter().flat_map(|standalone| &standalone.endpoints).filter(missing).cloned().collect()
    }
}

impl Daemon<'_> {
    /// Requests the overlay addresses that a container lacks. Returns whether `request`, which starts it, has to wait for them.
    pub(super) fn waits_for_attachments(
        &mut self,
        container: ContainerId,
        request: Request,
        request_id: RequestId,
    ) -> bool {
        let endpoints = self.engine.missing_attachments(container);
        if endpoints.is_empty() {
            return false;
        }
        let call = AttachCall { container, endpoints, request: Arc::new(request), starts: true };
        self.outputs.push(Output::Attach(request_id, call));
        true
    }
}
