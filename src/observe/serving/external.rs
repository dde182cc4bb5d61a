//! Recognises the routes whose result depends on something that the lab does not have.

use super::{Replies, Survey};
use crate::docker::compose::convert::NAMESPACE;
use crate::i18n::{Text, id};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::{familiar, without_digest};
use crate::swarm::object::Service;
use crate::swarm::world::Obstacle;

/// What a route's result depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum External {
    /// A name that no service has, but that another stack or public DNS may have.
    Name,
    /// A backend or a provider for which a placeholder page answers, or the target of a redirect.
    Backend,
    /// The labels of other stacks, since this Traefik reads the swarm and finds no route.
    OtherStacks,
    /// A rule that the probe does not satisfy.
    Rule,
    /// Whether a backend speaks TLS, and has a certificate that the proxy accepts.
    Tls,
    /// The configuration of a proxy that is not modelled, and so answers every request itself.
    Configuration,
}

impl Survey<'_> {
    pub(super) fn external(&self, service: &Service, replies: &Replies) -> Option<External> {
        let containers = self.containers(service);
        let Some(failure) = replies.failed.first() else {
            return match &replies.bypassed {
                Some(Obstacle::NoRouter) => Some(External::Rule),
                Some(Obstacle::Redirected(_, port)) if self.publishes_https(*port) => None,
                Some(Obstacle::AssumedTls) => Some(External::Tls),
                Some(_) => Some(External::Backend),
                None => self.is_unmodelled_proxy(containers.first()?.1).then_some(External::Configuration),
            };
        };
        if replies.failed.iter().any(|other| other.obstacle != failure.obstacle) {
            return None;
        }
        match failure.obstacle.as_ref()? {
            Obstacle::NoRouter if containers.iter().all(|(_, container)| container.proxy_routes().is_empty()) => {
                Some(External::OtherStacks)
            }
            Obstacle::Unresolved(name) if self.may_resolve_elsewhere(service, name) => Some(External::Name),
            _ => None,
        }
    }

    /// The services that have a DNS name on any of their networks.
    pub(crate) fn services_named(&self, name: &str) -> impl Iterator<Item = &Service> {
        let name = name.trim_start_matches("tasks.");
        self.state.services.values().map(|service| &**service).filter(move |service| {
            let mut aliases = service.spec.task.api.networks.iter().flat_map(|network| &network.aliases);
            service.name().eq_ignore_ascii_case(name) || aliases.any(|alias| alias.eq_ignore_ascii_case(name))
        })
    }

    /// A plain name that no service has is a mistake, unless the client's stack uses a network of others.
    fn may_resolve_elsewhere(&self, client: &Service, name: &str) -> bool {
        if self.services_named(name).next().is_some() {
            return false;
        }
        let stack = client.spec.api.labels.get(NAMESPACE);
        let mut networks = client.spec.task.uses.networks.iter().filter_map(|key| self.state.networks.get(*key));
        name.trim_start_matches("tasks.").contains('.')
            || networks.any(|network| network.spec.labels.get(NAMESPACE) != stack)
    }

    fn is_unmodelled_proxy(&self, container: &Container) -> bool {
        // The assumption names only the image, which a plain web server may have too.
        let is_plain = container.serves_as("nginx") && container.files.is_empty() && container.mounts.is_empty();
        if is_plain || container.proxy().is_some() {
            return false;
        }
        let image = familiar(without_digest(&container.image));
        self.world.env.assumptions.iter().any(|assumption| match assumption {
            Text::Message(id::proxy_not_modelled | id::proxy_not_understood, arguments) => {
                arguments.contains(&("image", image.into()))
            }
            _ => false,
        })
    }
}
