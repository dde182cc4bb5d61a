//! Connects a host to a registry. One in the cluster is a container, which is reached over the simulated network.
//!
//! Source: control-plane.md §2.7.

use super::World;
use super::dataplane::follow;
use super::event::{ClientId, Event};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::{HostId, Path};
use crate::swarm::daemon::image::familiar;
use crate::swarm::daemon::registry::{
    CallPurpose, CallStep, ConnectError, DigestLookup, HUB, PullFailure, Registry, RegistryCall, Requester, Storage,
    domain,
};
use crate::swarm::network::path::{IpvsEntry, PacketOutcome, RequestSource};
use crate::swarm::network::record::Endpoint;
use std::net::Ipv4Addr;

/// The registry container that accepts a connection, or `None` for a registry outside the cluster.
pub(super) type RegistryConnection = Result<Option<(Endpoint, Storage)>, ConnectError>;

impl World {
    /// The address of a registry, if it is the loopback interface or one of the hosts.
    pub(crate) fn registry_address(&self, domain: &str) -> Option<(Ipv4Addr, u16)> {
        if domain == HUB {
            return None;
        }
        let (name, port) = domain.split_once(':').unwrap_or((domain, "443"));
        let address = if name == "localhost" { Some(Ipv4Addr::LOCALHOST) } else { name.parse().ok() };
        let host = self.hosts.iter().find(|host| *host.name == *name || Some(host.interface) == address);
        let address = host.map(|host| host.interface).or(address.filter(Ipv4Addr::is_loopback))?;
        Some((address, port.parse().ok()?))
    }

    /// What a connection would find now, and the choice that a load balancer would make for it.
    fn probe_registry(&self, host: HostId, domain: &str) -> (RegistryConnection, Option<IpvsEntry>) {
        let registry = &self.env.registry;
        let Some((ip, port)) = self.registry_address(domain) else {
            if registry.reaches(host) {
                return (Ok(None), None);
            }
            return (Err(registry.connect_error(host, domain)), None);
        };
        let (outcome, path) = follow(&self.hosts, &self.env, RequestSource::Host(host), (ip, port), None, false);
        let dialled = format!("{ip}:{port}");
        let has_vanished = |server| matches!(self.env.net.path(host, server, port), Path::NoRoute(_));
        let connection = match outcome {
            PacketOutcome::Taken { by: endpoint, .. } => {
                let engine = &self.host(endpoint.host).engine;
                let container = engine.containers.get(&endpoint.container);
                let storage = container.and_then(|container| Storage::of(container, &engine.paths));
                match storage {
                    None => Err(ConnectError::NotARegistry),
                    Some(storage)
                        if !storage.has_tls && self.env.rules.registries_need_tls && self.needs_tls(host, domain) =>
                    {
                        Err(ConnectError::PlainHttp)
                    }
                    Some(storage) => Ok(Some((endpoint, storage))),
                }
            }
            PacketOutcome::Refused | PacketOutcome::Reset | PacketOutcome::Echo => Err(ConnectError::Refused(dialled)),
            PacketOutcome::NoRoute => Err(ConnectError::NoRoute(dialled)),
            // The neighbour entry is taken to fail before the dial times out.
            PacketOutcome::Silence if self.env.net.host_at(ip).is_some_and(has_vanished) => {
                Err(ConnectError::NoRoute(dialled))
            }
            PacketOutcome::Silence => Err(ConnectError::DialTimeout(dialled)),
            PacketOutcome::Held => Err(ConnectError::ResponseTimeout),
            PacketOutcome::Unreachable => Err(ConnectError::NetworkUnreachable(dialled)),
        };
        (connection, if path.fresh { path.entry } else { None })
    }

    /// Whether a host's daemon verifies the certificate of a registry in the cluster.
    fn needs_tls(&self, host: HostId, domain: &str) -> bool {
        let listed = &self.host(host).engine.insecure_registries;
        self.registry_address(domain).is_some_and(|(address, _)| !listed.allow(domain, address))
    }

    /// Whether a host would reach a registry now, and refuse it for lack of TLS.
    pub(crate) fn refuses_registry(&self, host: HostId, domain: &str) -> bool {
        matches!(self.probe_registry(host, domain).0, Err(ConnectError::PlainHttp))
    }

    fn connect_to_registry(&mut self, host: HostId, domain: &str) -> RegistryConnection {
        let (connection, choice) = self.probe_registry(host, domain);
        if let Some(entry) = choice {
            entry.take(self.host_mut(entry.host).0);
        }
        if matches!(connection, Ok(Some(_))) && self.needs_tls(host, domain) {
            self.env.assume(t!(images_insecure_registry, registry = domain));
        }
        connection
    }

    /// Connects to a registry, and adds the time of a call's requests to `elapsed`.
    pub(super) fn call_registry(
        &mut self,
        host: HostId,
        domain: &str,
        purpose: CallPurpose,
        elapsed: &mut Duration,
    ) -> RegistryConnection {
        let connection = self.connect_to_registry(host, domain);
        let response = match &connection {
            Ok(None) => Ok(self.env.registry.delay()),
            Ok(Some(_)) => Ok(Duration::ZERO),
            Err(error) => Err(error.clone()),
        };
        RegistryCall::spend(purpose, &response, &self.env.rules, elapsed)?;
        connection
    }

    /// Starts to treat an image's registry as part of the cluster once a registry container exists or the image is built.
    pub(super) fn discover_registry(&mut self, host: HostId, image: &str) {
        let domain = domain(image);
        if self.registry_address(domain).is_none() {
            // Only official images have no namespace, so such a name needs no assumption.
            let name = familiar(image);
            if name.contains('/')
                && !name.contains('@')
                && self.env.registry.was_never_built(image, &self.env.catalogue)
            {
                self.env.assume(t!(images_tag_not_built, image = name));
            }
            if !self.env.catalogue.is_closed()
                && let Some(intended) = self.env.registry.misspelt(image, &self.env.catalogue)
            {
                self.env.assume(t!(images_misspelt, name, intended));
            }
            return;
        }
        let containers = || self.hosts.iter().flat_map(|host| host.engine.containers.values());
        let is_own = self.env.registry.needs_push(image, &self.env.catalogue).value;
        if is_own || containers().any(|container| container.contents.name == "registry") {
            self.env.registry.distribution_mut().hosted.insert(domain.to_owned());
        } else if !self.env.registry.distribution.hosted.contains(domain) {
            self.env.assume(t!(images_no_registry, registry = domain));
        }
        self.connect_registry_routes(host);
    }

    /// Connects a host to each registry in the cluster, so that its engine sees what they hold.
    pub(super) fn connect_registry_routes(&mut self, host: HostId) {
        for domain in self.env.registry.distribution.hosted.clone() {
            let connection = self.connect_to_registry(host, &domain);
            set_route(&mut self.env.registry, host, domain, connection);
        }
    }

    /// The registries as a host would find them now. No load balancer advances.
    pub(super) fn registries_from(&self, host: HostId) -> Registry {
        let mut registry = self.env.registry.clone();
        for domain in &self.env.registry.distribution.hosted {
            set_route(&mut registry, host, domain.clone(), self.probe_registry(host, domain).0);
        }
        registry
    }

    /// How a pull would end that a host began now.
    pub(crate) fn try_pull(&self, host: HostId, reference: &str, logged_in: bool) -> Result<(), PullFailure> {
        let (registry, catalogue, hostname) = (self.registries_from(host), &self.env.catalogue, self.env.name(host));
        let response = registry.response_time(reference, host, hostname, catalogue);
        let mut elapsed = Duration::ZERO;
        RegistryCall::spend(CallPurpose::Resolve, &response, &self.env.rules, &mut elapsed)
            .map_err(PullFailure::Resolve)?;
        registry.locate(reference, Requester { host, hostname, logged_in }, catalogue).map(drop)
    }

    /// Holds a request back while its image's digest is looked up. Returns whether it has done so.
    pub(super) fn awaits_digest(&mut self, request: &Event, client: ClientId, host: HostId, image: &str) -> bool {
        let now = self.now();
        let mut call = match self.env.registry.lookups.remove(&client) {
            Some(DigestLookup::Pending(call)) => call,
            // Docker's client makes this lookup before it sends the request, so the request is never sent.
            Some(DigestLookup::Abandoned) => return true,
            Some(DigestLookup::Failed) | None if image.contains('@') => RegistryCall::new(CallPurpose::Manifest, now),
            Some(DigestLookup::Failed) | None => RegistryCall::new(CallPurpose::Digest, now),
        };
        if !self.env.rules.pulls_follow_docker || !self.host(host).accepts_requests() {
            return false;
        }
        let response = self.env.registry.response_time(image, host, self.env.name(host), &self.env.catalogue);
        match call.poll(&response, now) {
            CallStep::Wait(until) => {
                self.env.registry.lookups.insert(client, DigestLookup::Pending(call));
                self.env.kernel.schedule(until, request.clone());
                true
            }
            CallStep::Done(Err(_)) => {
                self.env.registry.lookups.insert(client, DigestLookup::Failed);
                false
            }
            CallStep::Done(Ok(())) => false,
        }
    }
}

fn set_route(registry: &mut Registry, host: HostId, domain: String, connection: RegistryConnection) {
    let routes = &mut registry.distribution_mut().routes;
    routes.retain(|(from, to, _)| *from != host || *to != domain);
    if let Some(route) = connection.transpose() {
        routes.push((host, domain, route.map(|(_, storage)| storage)));
    }
}
