//! The overlay networks of a diagram: the running containers on each, their virtual IPs, and the last request.
//!
//! The containers are the source, so the networks are also shown without a leader.

use super::request::RequestPath;
use super::tasks::chip_id;
use super::{Inventory, Name};
use crate::engine::Time;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Attachment, Id, Network, PortConfig};
use crate::swarm::store::State;
use crate::swarm::world::{DaemonState, Host};
use serde::Serialize;
use std::collections::BTreeMap;

/// How much is shown of the overlay networks.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum OverlayDetail {
    /// Only what is attached, which gives no prediction away.
    Members,
    /// Also how each service is reached, and the last request if it began at this time or later.
    Routes(Time),
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Overlays {
    /// By name. An unused ingress network is left out.
    pub networks: Vec<Overlay>,
    /// The services whose tasks are on no overlay network.
    pub detached: Vec<OverlayMember>,
    request: Option<RequestPath>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct Overlay {
    pub name: Name,
    pub subnets: Vec<String>,
    ingress: bool,
    pub members: Vec<OverlayMember>,
}

/// A service, or all standalone containers.
#[derive(Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct OverlayMember {
    /// Empty for standalone containers.
    pub service: Name,
    /// `None` while it is concealed, and without a network or a service.
    pub discovery: Option<Discovery>,
    /// On the ingress network, the ports of the routing mesh. Without a network, those published in host mode.
    pub ports: Vec<u16>,
    pub containers: Vec<OverlayContainer>,
}

/// What the name of a service resolves to.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum Discovery {
    Vip(String),
    Dnsrr,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct OverlayContainer {
    id: String,
    pub name: String,
    pub host: Name,
    address: Option<String>,
}

/// The networks and detached services that have been found so far.
struct Collector {
    detail: OverlayDetail,
    networks: BTreeMap<(Name, Id), Overlay>,
    detached: Vec<OverlayMember>,
}

impl Inventory<'_> {
    pub(crate) fn overlays(&self, detail: OverlayDetail) -> Overlays {
        let mut collector = Collector { detail, networks: BTreeMap::new(), detached: Vec::new() };
        for host in self.world.hosts().iter().filter(|host| host.daemon != DaemonState::Off) {
            for container in host.engine.containers.values().filter(|container| container.runs()) {
                collector.add_container(host, container);
            }
        }
        for state in self.swarms.iter().filter_map(|swarm| swarm.reported) {
            collector.add_reported(state);
        }
        let last = self.world.env.requests().request_trace(None, self.world.now());
        let request = match (detail, last) {
            (OverlayDetail::Routes(since), Some(trace)) if trace.begun >= since => Some(self.request_path(&trace)),
            _ => None,
        };
        let mut networks: Vec<Overlay> = collector.networks.into_values().collect();
        networks.retain(|network| !network.ingress || !network.members.is_empty());
        Overlays { networks, detached: collector.detached, request }
    }
}

impl Collector {
    fn network(&mut self, network: &Network) -> &mut Overlay {
        let pools = network.allocated.iter().flat_map(|allocated| &allocated.pools);
        self.networks.entry((network.name().clone(), network.id)).or_insert_with(|| Overlay {
            name: network.name().clone(),
            subnets: pools.map(|pool| pool.subnet.to_string()).collect(),
            ingress: network.spec.ingress,
            members: Vec::new(),
        })
    }

    fn add_container(&mut self, host: &Host, container: &Container) {
        let attachments: Vec<&Attachment> =
            host.engine.places(container).filter(|attachment| !attachment.network.is_node_local()).collect();
        for attachment in &attachments {
            let member = match container.task() {
                Some(task) => self.service(&attachment.network, &task.service_name, &task.vips, &task.ports),
                None => member(&mut self.network(&attachment.network).members, &Name::default()),
            };
            member.add(host, container, attachment.address.map(|address| address.to_string()));
        }
        if attachments.is_empty()
            && let Some(task) = container.task()
        {
            let member = member(&mut self.detached, &task.service_name);
            member.add(host, container, None);
            if self.detail != OverlayDetail::Members {
                member.ports = published(&task.ports, false);
            }
        }
    }

    /// Adds the networks and the virtual IPs that no running container has.
    fn add_reported(&mut self, state: &State) {
        for network in state.networks.values().filter(|network| !network.is_node_local()) {
            self.network(network);
        }
        for service in state.services.values() {
            let vips = &service.endpoint.vips;
            for vip in vips.iter().filter(|vip| vip.address.is_some() && !service.endpoint.freed) {
                self.service(&vip.network, service.name(), vips, service.endpoint.ports.as_deref().unwrap_or_default());
            }
        }
    }

    /// A service on a network. The first call decides how it is reached.
    fn service(
        &mut self,
        network: &Network,
        name: &Name,
        vips: &[Attachment],
        ports: &[PortConfig],
    ) -> &mut OverlayMember {
        let detail = self.detail;
        let member = member(&mut self.network(network).members, name);
        if detail == OverlayDetail::Members || member.discovery.is_some() {
            return member;
        }
        let vip = vips.iter().find(|vip| vip.network.key == network.key).and_then(|vip| vip.address);
        member.discovery = Some(vip.map_or(Discovery::Dnsrr, |address| Discovery::Vip(address.to_string())));
        if network.spec.ingress {
            member.ports = published(ports, true);
        }
        member
    }
}

/// The member of this name, which is inserted in the order of the names if it is new.
fn member<'a>(members: &'a mut Vec<OverlayMember>, service: &Name) -> &'a mut OverlayMember {
    let index = members.partition_point(|member| member.service < *service);
    if members.get(index).is_none_or(|member| member.service != *service) {
        members.insert(index, OverlayMember { service: service.clone(), ..OverlayMember::default() });
    }
    &mut members[index]
}

fn published(ports: &[PortConfig], ingress: bool) -> Vec<u16> {
    ports.iter().filter(|port| port.ingress == ingress && port.published != 0).map(|port| port.published).collect()
}

impl OverlayMember {
    /// Inserts a container so that `web.2` precedes `web.10`.
    fn add(&mut self, host: &Host, container: &Container, address: Option<String>) {
        let name = container.task().map_or_else(|| container.name.to_string(), |task| task.name());
        let index = self.containers.partition_point(|other| (other.name.len(), &other.name) <= (name.len(), &name));
        let host = host.name.clone();
        self.containers.insert(index, OverlayContainer { id: chip_id(container), name, host, address });
    }
}
