//! The TCP ports on which a container's server listens.

use super::{Fact, Source};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::image::ports::{ports_in, values};
use crate::swarm::daemon::image::{Catalogue, Contents, ImageBehaviour, familiar, repository};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The flags and variables with which applications are commonly moved off the port that their Dockerfile exposes.
const PORT_SETTINGS: &str = "--port --server.port -Dserver.port --bind --listen --urls $PORT $APP_PORT $HTTP_PORT \
    $LISTEN_PORT $LISTEN_ADDR $SERVER_PORT $ASPNETCORE_URLS $ASPNETCORE_HTTP_PORTS";

impl Catalogue {
    /// Records the `expose` key of a stack's service, which Docker does not send to the daemon.
    pub(crate) fn set_stack_ports(self: &mut Arc<Self>, service: &str, image: &str, ports: Vec<u16>) {
        if self.stack_ports(service, image) != ports.as_slice() {
            let owner = repository(familiar(image)).to_owned();
            Arc::make_mut(self).stack_ports.insert(service.to_owned(), (owner, ports));
        }
    }

    /// The ports that a stack file exposes for a service, as long as it runs an image of the same repository.
    pub(crate) fn stack_ports(&self, service: &str, image: &str) -> &[u16] {
        match self.stack_ports.get(service) {
            Some((owner, ports)) if owner == repository(familiar(image)) => ports,
            _ => &[],
        }
    }

    /// The ports that the user has stated for a new container. `exposed` are those of its stack file.
    pub(crate) fn stated_ports(
        &self,
        reference: &str,
        behaviour: &ImageBehaviour,
        contents: &Contents,
        exposed: &[u16],
    ) -> Option<Fact<Vec<u16>>> {
        if self.described(reference).is_some_and(|entry| !entry.official && !entry.guesses_ports) {
            return Some(Source::Declaration.states(behaviour.listen.clone()));
        }
        // A Dockerfile without a command runs the server of its base, which may have further ports.
        let source = if contents.built && !contents.exposed.is_empty() {
            Source::Build
        } else if !exposed.is_empty() {
            Source::StackFile
        } else {
            return None;
        };
        let mut ports: BTreeSet<u16> = contents.exposed.iter().chain(exposed).copied().collect();
        if !behaviour.guesses_ports {
            ports.extend(&behaviour.listen);
        }
        Some(source.states(ports.into_iter().collect()))
    }
}

impl Container {
    /// What decides where its server listens. An exposed port does not move a server that the catalogue knows.
    pub(crate) fn port_source(&self) -> Source {
        let stated = self.contents.stated_ports.as_ref().map(|fact| fact.source);
        let is_known_server = !self.behaviour.guesses_ports && !self.runtime.assumed_server;
        match stated {
            // The `port_options` of a declared server still apply.
            Some(Source::Declaration) if self.ports.is_none() || !is_known_server => Source::Declaration,
            _ if self.ports.is_some() => Source::Settings,
            _ if is_known_server => Source::Catalogue,
            stated => stated.unwrap_or(Source::Guess),
        }
    }

    /// Whether the ports of its server are only a guess.
    pub(crate) fn has_unknown_ports(&self) -> bool {
        self.program.own && self.port_source() == Source::Guess
    }

    /// The ports that [`Self::port_source`] names, the main one first.
    pub(crate) fn server_ports(&self) -> &[u16] {
        match &self.contents.stated_ports {
            Some(stated) if stated.source == self.port_source() => &stated.value,
            _ => self.ports.as_deref().unwrap_or(&self.behaviour.listen),
        }
    }

    /// Whether its server opens any port once it runs.
    pub(super) fn has_server_ports(&self) -> bool {
        !self.server_ports().is_empty() || self.guesses_published_ports() || self.contents.server.expose.is_some()
    }

    /// Whether its server opens a port once it runs.
    pub(crate) fn server_opens(&self, port: u16) -> bool {
        if self.contents.server.expose.iter().flatten().any(|declared| *declared == port) {
            return true;
        }
        let is_named = self.server_ports().contains(&port);
        let is_published = || self.published_target_ports().any(|target| target == port);
        match self.port_source() {
            Source::Guess if self.guesses_published_ports() => is_published(),
            // A stack file often exposes only the ports that it does not publish.
            Source::StackFile => is_named || is_published() || self.settings_name_port(port),
            Source::Build => is_named || self.settings_name_port(port),
            Source::Guess | Source::Catalogue | Source::Settings | Source::Declaration => is_named,
        }
    }

    /// Whether its Dockerfile or a declaration names its ports, so that publishing another proves nothing.
    pub(crate) fn has_fixed_ports(&self) -> bool {
        self.contents.stated_ports.as_ref().is_some_and(|stated| stated.source > Source::StackFile)
    }

    /// Whether its published ports take the place of the image's, which are unknown.
    pub(crate) fn guesses_published_ports(&self) -> bool {
        let is_unknown = self.behaviour.guesses_ports || (self.runtime.assumed_server && self.behaviour.is_shell());
        is_unknown && !self.has_fixed_ports() && self.published_target_ports().next().is_some()
    }

    fn settings_name_port(&self, port: u16) -> bool {
        let env = [self.contents.env.clone(), self.env()].concat();
        let words: Vec<String> = self.runtime.argv().join(" ").split_whitespace().map(String::from).collect();
        let named = PORT_SETTINGS.split_whitespace().filter_map(|name| values(name, &words, &env).pop());
        let bound = words.iter().map(String::as_str).filter(|word| word.starts_with(':') || word.contains("0.0.0.0:"));
        named.chain(bound).any(|value| ports_in(value).contains(&port))
    }
}
