//! The TCP ports that a container's server binds when it starts, and clashes between them on the host's network.
//!
//! Source: networking.md §5.5.

use super::networking::bound_ports;
use super::{Container, Engine, EngineContext, EngineOutbox, EngineTimer};
use crate::engine::Duration;
use crate::swarm::daemon::exec::programs::basename;
use crate::swarm::object::{ContainerId, Protocol};
use crate::swarm::proxy::LoadError;
use crate::swarm::requests::options::Options;
use std::sync::Arc;

impl Engine {
    /// Configures a server that has just started with `argv`, and binds its ports. It exits if one of them is in use, or
    /// if it has a known reason to.
    pub(super) fn start_server(
        &mut self,
        id: ContainerId,
        argv: &[String],
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if self.rules.busybox_httpd_is_known
            && let Some(container) = self.containers.get_mut(&id)
        {
            container.configure_busybox_httpd(argv);
        }
        if self.rules.programs_have_own_signals {
            self.install_handlers(id, argv);
        }
        if self.rules.servers_refuse_to_start
            && let Err(error) = self.prepare_server(id, argv, cx, out)
        {
            return self.refuse(id, error, cx, out);
        }
        self.start_proxy(id, argv, cx, out);
        let Some(container) = self.containers.get(&id) else { return };
        if !self.rules.host_servers_hold_ports || !container.uses_host_network() {
            return;
        }
        let is_in_mesh = |port| cx.mesh.is_some_and(|mesh| mesh.published(port, Protocol::Tcp).is_some());
        let is_in_use = |port: &&u16| is_in_mesh(**port) || self.shares_busy_port(container, **port);
        let Some(port) = container.known_ports().iter().find(is_in_use) else { return };
        let message = if container.serves_as("nginx") {
            format!("bind() to 0.0.0.0:{port} failed (98: Address already in use)")
        } else {
            format!("{}: bind: Address already in use", argv.first().map_or("", |program| basename(program)))
        };
        self.server_load_failed(id, LoadError::Fatal(message.into()), true, cx, out);
    }

    /// Schedules the moment at which a server that has just started opens its ports, unless it does so at once.
    pub(super) fn arm_listen_timer(&self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let server = self.containers.get(&id).filter(|it| it.runtime.may_listen_late && it.program.own);
        if let Some(delay) = server.map(Container::time_to_listen).filter(|delay| *delay > Duration::ZERO) {
            out.timers.push((cx.now.saturating_add(delay), EngineTimer::Listening));
        }
    }

    /// Whether `container` is on the host's network, where another container listens on the TCP port or publishes it.
    pub(in crate::swarm::daemon) fn shares_busy_port(&self, container: &Container, port: u16) -> bool {
        if !self.rules.host_servers_hold_ports || !container.uses_host_network() {
            return false;
        }
        let publishes = |other: &Container| {
            !other.uses_host_network()
                && bound_ports(other).any(|bound| bound.protocol == "tcp" && bound.published == port)
        };
        let mut others = self.containers.values().filter(|other| other.id != container.id && other.runs());
        others.any(|other| other.holds_host_port(port) || publishes(other))
    }

    /// Whether a container on the host's network listens on the TCP port.
    pub(super) fn has_host_listener(&self, port: u16) -> bool {
        self.rules.host_servers_hold_ports && self.containers.values().any(|container| container.holds_host_port(port))
    }
}

impl Container {
    /// The ports of its server, unless they are a guess. A guess must not make a container fail.
    fn known_ports(&self) -> &[u16] {
        if !self.program.own || self.has_unknown_ports() {
            return &[];
        }
        self.server_ports()
    }

    fn holds_host_port(&self, port: u16) -> bool {
        let is_bound = self.known_ports().contains(&port) || self.runtime.has_socket((port, false));
        is_bound && self.uses_host_network() && self.listens(port.into())
    }

    /// Sets the port and the signal handling of its server, if that is BusyBox's `httpd`.
    fn configure_busybox_httpd(&mut self, argv: &[String]) {
        let has_busybox = matches!(self.contents.base.as_str(), "busybox" | "alpine");
        if !has_busybox || !self.runtime.assumed_server {
            return;
        }
        let mut words = argv.iter().map(String::as_str);
        if words.next().map(basename) != Some("httpd") {
            return;
        }
        let args: Vec<&str> = words.collect();
        let Ok(options) = Options::parse("httpd", &args, "fvc:h:p:r:u:", &[]) else { return };
        let has_init = self.spec().init == Some(true);
        Arc::make_mut(&mut self.program).handle_no_signals(has_init);
        let address = options.value('p').unwrap_or("80");
        let (host, port) = address.rsplit_once(':').unwrap_or(("", address));
        if let Ok(port) = port.parse() {
            self.listen_on(&[(port, host.starts_with("127.") || host == "localhost")]);
        }
    }
}
