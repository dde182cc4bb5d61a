//! The load balancer that a request went through, with the backends that its node lists now.
//!
//! A load keeps traces only of its failures, so its other requests are known by their routes.

use super::Name;
use super::request::{last_hops, succeeded};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::reach::{outcome_text, place_text};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::RequestSource;
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::activity::{Counts, Ending, Finished};
use crate::swarm::world::{DaemonState, RequestTrace, Target, World};
use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// How long a failure is explained although later requests have succeeded.
const FAILURE_SHOWN: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Progress {
    Served,
    /// A packet was dropped, and the client has yet to give up.
    Waiting,
    Failed,
}

pub(crate) struct Request {
    pub trace: Option<Arc<RequestTrace>>,
    /// When it ended, or when it began if it is waiting.
    pub at: Time,
    pub from: RequestSource,
    pub to: Target,
    /// The container that accepted it, or that the load balancer chose.
    pub backend: Option<Endpoint>,
    pub progress: Progress,
    pub outcome: Text,
    /// What happened at the last hop, if no server responded.
    pub reason: Option<Text>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum BackendState {
    Running,
    /// It is listed, but gets no new connections.
    Stopping,
    /// It is listed, but its container does not run.
    Dead,
    /// It runs, but this node does not list it.
    Unlisted,
    Removed,
}

pub(crate) struct Backend {
    pub endpoint: Endpoint,
    pub name: Text,
    pub state: BackendState,
    pub counts: Counts,
}

pub(crate) struct VirtualIp {
    pub address: Ipv4Addr,
    pub service: Name,
    pub network: Name,
}

/// What stands behind the address that a client connects to.
#[derive(Default)]
pub(crate) struct Mesh {
    /// The node that has the address, with the port.
    pub entry: Option<(HostId, u16)>,
    pub vip: Option<VirtualIp>,
    /// By name, and the removed ones last.
    pub backends: Vec<Backend>,
}

/// The name of a container, even if it has been removed since it got a request.
pub(crate) fn backend_name(world: &World, endpoint: Endpoint) -> Text {
    match world.env.requests().traffic.activity.names.get(&endpoint) {
        Some(known) => known.name.clone().into(),
        None => place_text(world, RequestSource::Container(endpoint)),
    }
}

impl Request {
    pub fn of_trace(world: &World, trace: Arc<RequestTrace>) -> Self {
        let responder = match &trace.outcome {
            Some(Outcome::Answered(response)) => Some(response.by),
            _ => None,
        };
        let progress = match trace.outcome {
            None => Progress::Waiting,
            Some(_) if succeeded(&trace) => Progress::Served,
            Some(_) => Progress::Failed,
        };
        let last_hop = if responder.is_none() { last_hops(world, &trace).last() } else { None };
        Self {
            at: if progress == Progress::Waiting { trace.begun } else { trace.begun + trace.took },
            from: trace.from,
            to: trace.to.clone(),
            backend: world.env.requests().first_server(trace.entry, &trace.parts).or(responder),
            progress,
            outcome: trace.outcome.as_ref().map_or_else(|| t!(ui_request_pending), outcome_text),
            reason: last_hop.map(|hop| Text::join([hop.location.clone(), hop.description.clone()], ": ")),
            trace: Some(trace),
        }
    }

    fn of_route(&Finished { at, route, .. }: &Finished) -> Self {
        let (progress, outcome) = match route.ending {
            Ending::Served => (Progress::Served, t!(request_succeeded)),
            Ending::Lost(word) | Ending::Failed(word) => (Progress::Failed, word.into()),
        };
        let to = Target::Address(route.address, route.port);
        Self { trace: None, at, from: route.from, to, backend: route.backend, progress, outcome, reason: None }
    }

    /// The newest request whose packets are being dropped.
    fn waiting(world: &World) -> Option<Self> {
        let table = world.env.requests();
        let (number, _) = table.open.iter().rfind(|(_, open)| !open.connection.unlisted && open.dropped().is_some())?;
        Some(Self::of_trace(world, table.request_trace(Some(*number), world.now())?))
    }

    /// The last request of a client or a load.
    pub fn last(world: &World) -> Option<Self> {
        let table = world.env.requests();
        let routed = table.traffic.activity.latest.iter().rfind(|request| !request.is_subrequest).map(Self::of_route);
        let traced = table.request_trace(None, world.now()).map(|trace| Self::of_trace(world, trace));
        // The last of equals wins, and a trace says more than a route.
        [routed, traced, Self::waiting(world)].into_iter().flatten().max_by_key(|request| request.at)
    }

    /// The last request that its server has sent on: for this one if it has a trace, and otherwise for any.
    pub fn last_call(&self, world: &World) -> Option<Self> {
        let table = world.env.requests();
        if let Some(trace) = &self.trace {
            let (_, number) = trace.parts.last()?;
            return Some(Self::of_trace(world, table.request_trace(Some(*number), world.now())?));
        }
        let server = RequestSource::Container(self.backend?);
        table.traffic.activity.latest.iter().rfind(|it| it.is_subrequest && it.route.from == server).map(Self::of_route)
    }

    /// A request that is failing now, or has just failed.
    pub fn recent_failure(world: &World) -> Option<Self> {
        Self::waiting(world).or_else(|| {
            let trace = world.env.requests().recent_traces().rfind(|trace| !trace.for_another && !succeeded(trace))?;
            let request = Self::of_trace(world, trace.clone());
            (world.now() - request.at < FAILURE_SHOWN).then_some(request)
        })
    }
}

impl Mesh {
    pub fn of(world: &World, request: &Request) -> Self {
        let Target::Address(address, port) = request.to else { return Self::default() };
        let entry = match request.from {
            RequestSource::Host(host) if address.is_loopback() => Some(host),
            _ => {
                world.hosts().iter().find(|host| host.interface == address || host.addr == address).map(|host| host.id)
            }
        };
        let mut mesh = Self { entry: entry.map(|host| (host, port)), ..Self::default() };
        let is_direct = request.backend.is_some() && request.trace.as_ref().is_some_and(|trace| trace.entry.is_none());
        let listed = match (entry, request.from) {
            _ if is_direct => BTreeMap::new(),
            (Some(host), _) | (None, RequestSource::Container(Endpoint { host, .. })) => {
                mesh.find_balancer(world, host, address, request.backend)
            }
            _ => BTreeMap::new(),
        };
        mesh.add_backends(world, &listed, request.backend);
        mesh
    }

    /// Sets the virtual IP, and returns the weights of its backends. A port that another service has taken over since
    /// `chosen` answered has none.
    fn find_balancer(
        &mut self,
        world: &World,
        host: HostId,
        to: Ipv4Addr,
        chosen: Option<Endpoint>,
    ) -> BTreeMap<Endpoint, u8> {
        let service = chosen.and_then(|endpoint| service_of(world, endpoint));
        let mut listed = BTreeMap::new();
        for view in world.host(host).network.networks() {
            for balancer in view.balancers().iter().filter(|it| service.is_none_or(|name| *name == it.name)) {
                let Some(address) = balancer.vip else { continue };
                let is_addressed = match self.entry {
                    Some((_, port)) => {
                        view.network.spec.ingress && balancer.ports.iter().any(|it| it.published == port)
                    }
                    None => address == to,
                };
                if is_addressed {
                    self.vip = Some(VirtualIp {
                        address,
                        service: balancer.name.clone(),
                        network: view.network.name().clone(),
                    });
                    listed.extend(balancer.backends().iter().map(|backend| (backend.endpoint, backend.weight)));
                }
            }
        }
        listed
    }

    /// Adds the listed backends, the chosen one, and the other tasks of their service that have had requests.
    fn add_backends(&mut self, world: &World, listed: &BTreeMap<Endpoint, u8>, chosen: Option<Endpoint>) {
        let counts = &world.env.requests().traffic.activity.backends;
        let service = self.vip.as_ref().map(|vip| &vip.service).or_else(|| service_of(world, chosen?));
        let former = counts.keys().filter(|endpoint| service.is_some() && service_of(world, **endpoint) == service);
        let mut endpoints: Vec<Endpoint> = listed.keys().chain(former).copied().chain(chosen).collect();
        endpoints.sort();
        endpoints.dedup();
        for endpoint in endpoints {
            let host = world.host(endpoint.host);
            let container = host.engine.containers.get(&endpoint.container);
            let runs = host.daemon != DaemonState::Off && container.is_some_and(|container| container.runs());
            let state = match (listed.get(&endpoint), runs) {
                (Some(0), _) => BackendState::Stopping,
                (Some(_), true) => BackendState::Running,
                (Some(_), false) => BackendState::Dead,
                (None, false) => BackendState::Removed,
                (None, true) if self.vip.is_some() => BackendState::Unlisted,
                (None, true) if chosen == Some(endpoint) => BackendState::Running,
                // Without a load balancer, this address does not lead to it.
                (None, true) => continue,
            };
            let counts = counts.get(&endpoint).copied().unwrap_or_default();
            self.backends.push(Backend { endpoint, name: backend_name(world, endpoint), state, counts });
        }
        self.backends.sort_by_cached_key(|backend| {
            let name = backend.name.to_string();
            (backend.state == BackendState::Removed, name.len(), name)
        });
    }
}

fn service_of(world: &World, endpoint: Endpoint) -> Option<&Name> {
    world.env.requests().traffic.activity.names.get(&endpoint)?.service.as_ref()
}
