//! The path of one request, as its trace recorded it.

use super::tasks::chip_id;
use super::{Inventory, Name};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::reach::{outcome_text, place_text};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::{IpvsEntry, RequestSource, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::world::{RequestTrace, Target, World};
use serde::Serialize;

/// A finished request.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(super) struct RequestPath {
    /// When it began, in milliseconds.
    at: i64,
    /// From the client to where the request ended.
    stops: Vec<RequestStop>,
    succeeded: bool,
    outcome: String,
    /// What happened at the last hop, if no server responded.
    reason: Option<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
struct RequestStop {
    kind: StopKind,
    /// A container, a node with its port, an address, or the network of a load balancer.
    name: String,
    /// The node on which a container or a load balancer runs.
    host: Option<Name>,
    /// The ID of a task or container, if its host still has it.
    task: Option<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
enum StopKind {
    Client,
    /// A name that did not resolve.
    Name,
    /// The node that the client connected to.
    Node,
    /// An address that is not a node's, and for which no load balancer chose a task.
    Address,
    VirtualIp,
    /// The load balancer of the routing mesh.
    Mesh,
    /// The container that responded, or that the load balancer chose.
    Backend,
}

pub(crate) fn succeeded(trace: &RequestTrace) -> bool {
    trace.has_succeeded()
}

/// The host and port that a request is addressed to, if it is addressed to a host.
fn target_host(world: &World, trace: &RequestTrace) -> Option<(HostId, u16)> {
    let Target::Address(address, port) = trace.to else { return None };
    let host = world.hosts().iter().find(|host| host.interface == address || host.addr == address)?;
    Some((host.id, port))
}

/// A request's target, with a host's name in place of its address.
pub(crate) fn target(world: &World, trace: &RequestTrace) -> String {
    match target_host(world, trace) {
        Some((host, port)) => format!("{}:{port}", world.env.name(host)),
        None => trace.to.to_string(),
    }
}

/// The hops of a request's last attempt.
pub(crate) fn last_hops<'a>(world: &'a World, trace: &RequestTrace) -> &'a [Step] {
    world.env.requests().paths(trace.number).last().map_or(&[], Vec::as_slice)
}

impl Inventory<'_> {
    pub(super) fn request_path(&self, trace: &RequestTrace) -> RequestPath {
        let responder = match &trace.outcome {
            Some(Outcome::Answered(response)) => Some(response.by),
            _ => None,
        };
        let mut stops = vec![self.client_stop(trace.from)];
        stops.extend(self.target_stops(trace));
        let backend = responder.or(trace.entry.map(|entry| entry.backend));
        stops.extend(backend.map(|backend| self.container_stop(StopKind::Backend, backend)));
        let reason = match (responder, last_hops(self.world, trace).last()) {
            (None, Some(hop)) => Some(self.render(&Text::join([hop.location.clone(), hop.description.clone()], ": "))),
            _ => None,
        };
        RequestPath {
            at: trace.begun.nanos() / 1_000_000,
            stops,
            succeeded: succeeded(trace),
            outcome: self.render(&trace.outcome.as_ref().map_or_else(|| t!(ui_request_pending), outcome_text)),
            reason,
        }
    }

    fn client_stop(&self, source: RequestSource) -> RequestStop {
        match source {
            RequestSource::Container(endpoint) => self.container_stop(StopKind::Client, endpoint),
            _ => RequestStop::new(StopKind::Client, self.render(&place_text(self.world, source))),
        }
    }

    fn container_stop(&self, kind: StopKind, endpoint: Endpoint) -> RequestStop {
        let name = self.render(&place_text(self.world, RequestSource::Container(endpoint)));
        let container = self.world.host(endpoint.host).engine.containers.get(&endpoint.container);
        RequestStop { kind, name, host: Some(self.name(endpoint.host)), task: container.map(chip_id) }
    }

    /// What the client addressed, and the load balancer that took the connection, if any did.
    fn target_stops(&self, trace: &RequestTrace) -> Vec<RequestStop> {
        let name = target(self.world, trace);
        let is_node = match trace.to {
            Target::Name(_) => return vec![RequestStop::new(StopKind::Name, name)],
            Target::Address(address, _) if address.is_loopback() => matches!(trace.from, RequestSource::Host(_)),
            Target::Address(..) => target_host(self.world, trace).is_some(),
        };
        let addressed = if is_node { StopKind::Node } else { StopKind::Address };
        let Some(entry) = trace.entry else { return vec![RequestStop::new(addressed, name)] };
        let host = Some(self.name(entry.host));
        match self.ingress_name(entry) {
            Some(ingress) => {
                vec![
                    RequestStop::new(addressed, name),
                    RequestStop { host, ..RequestStop::new(StopKind::Mesh, ingress) },
                ]
            }
            None if is_node => vec![RequestStop::new(addressed, name)],
            None => vec![RequestStop { host, ..RequestStop::new(StopKind::VirtualIp, name) }],
        }
    }

    /// The name of a load balancer's network, if that is the ingress network. A node that is off no longer knows it.
    fn ingress_name(&self, entry: IpvsEntry) -> Option<String> {
        let known = self.world.host(entry.host).network.network(entry.network).map(|view| &view.network);
        let reported = || {
            let swarm = &self.swarms[super::swarms::index_of(&self.swarms, entry.host)?];
            swarm.reported?.networks.get(entry.network)
        };
        let network = known.or_else(reported)?;
        network.spec.ingress.then(|| network.name().to_string())
    }
}

impl RequestStop {
    fn new(kind: StopKind, name: String) -> Self {
        Self { kind, name, host: None, task: None }
    }
}
