//! What is certain about the ports of a service's container, given that the drill lacks its real image and files.

use super::clients::probed_port;
use super::data::is_config;
use super::findings::Finding;
use super::proxies::has_unread_settings;
use super::stack::{Service, Stack};
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::Gap;
use crate::swarm::daemon::image::{familiar, without_registry};
use crate::swarm::object::Protocol;
use crate::swarm::proxy::Proxy;

const NEEDS_WEB_SERVER: &str = "put a web server in front of it, or publish it on the port of its own protocol";

/// The published and the target port of each TCP port.
fn published_ports(container: &Container) -> Vec<(u16, u16)> {
    let ports = container.task().into_iter().flat_map(|task| task.ports.iter());
    ports.filter(|port| port.protocol == Protocol::Tcp).map(|port| (port.published, port.target)).collect()
}

/// The port that clients on its overlay network most likely use.
pub(super) fn overlay_port(service: &Service, container: &Container) -> Option<u16> {
    service.overlay.as_ref()?;
    // It may answer `/` with an error.
    if container.proxy().is_some() && (service.clients.routed.is_empty() || container.contents.name == "traefik") {
        return None;
    }
    let probed = container.health.as_ref().and_then(|health| probed_port(&health.check().test));
    let is_known = !container.has_unknown_ports() || service.clients.exist;
    let own = if is_known { container.server_ports().first() } else { None };
    let mut ports = service.clients.routed.iter().chain(&service.clients.named).chain(&probed).chain(own).copied();
    ports.find(|port| container.listens((*port).into()))
}

/// Whether its server is only assumed to listen wherever the stack sends requests.
pub(super) fn are_guessed(container: &Container) -> bool {
    let is_unknown = container.behaviour.guesses_ports || container.runtime.assumed_server;
    container.program.own && is_unknown && container.ports.is_none()
}

/// Whether its health check connects to the only port that clients are sent to, which shows that the server listens there.
pub(super) fn are_probed(service: &Service, container: &Container) -> bool {
    let Some(probed) = service.health_check().and_then(|check| probed_port(&check.test)) else { return false };
    let published = published_ports(container).into_iter().map(|(_, target)| target);
    let named = service.clients.routed.iter().chain(&service.clients.named).copied();
    published.chain(named).all(|port| port == probed)
}

/// Whether the real container may listen on a port that is closed here.
pub(super) fn may_open(service: &Service, container: &Container, port: u16) -> bool {
    if !container.program.own {
        // A program that its script started in the background is not simulated.
        return container.runtime.gaps.iter().any(|(_, gap)| matches!(gap, Gap::Assumed(_)));
    }
    if let Some(declared) = &service.facts.listen {
        return declared.contains(&port);
    }
    if container.proxy().is_some_and(Proxy::is_nginx) && !service.is_built && !has_unread_settings(service) {
        return false;
    }
    let spec = container.spec();
    let contents = &container.contents;
    // A copy in another registry may be a custom build, and a setting that the catalogue lacks may open the port.
    let image = familiar(&service.image);
    let is_original = without_registry(image) == image && !container.behaviour.guesses_ports;
    let is_mentioned = |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|number| number.parse() == Ok(port));
    let is_configured = spec.env.iter().chain(&spec.command).chain(&spec.args).any(|text| is_mentioned(text))
        || spec
            .env
            .iter()
            .any(|variable| variable.contains("value-") && !contents.complete && variable.contains("ADDR"))
        || container.files.iter().any(|file| is_mentioned(&String::from_utf8_lossy(&file.content)))
        || spec.mounts.iter().any(|mount| mount.kind == "volume" && is_config(&mount.target, contents))
        || service.unknown_paths.iter().any(|path| is_config(path, contents));
    // Beside the port that its command names, the user's code may open others, as a debugger does.
    let serves = published_ports(container).iter().any(|(_, target)| container.listens((*target).into()));
    let is_stated = container.ports.is_some() && !(serves && container.behaviour.guesses_ports);
    is_configured || (!is_stated && (!is_original || container.runtime.assumed_server))
}

/// A port that clients are sent to, although it is certain that nothing listens there.
pub(super) fn closed_port(stack: &Stack, service: &Service, container: &Container) -> Option<Finding> {
    let published = published_ports(container).into_iter().map(|(_, target)| (target, "ports"));
    let offered: Vec<_> = published.chain(service.clients.routed.iter().map(|port| (*port, "deploy.labels"))).collect();
    let is_closed = |(port, _): &&(u16, &str)| !container.listens((*port).into());
    let &(port, key) = offered.iter().find(is_closed)?;
    let all_closed = offered.iter().all(|it| is_closed(&it));
    let sent = format!("is sent requests on port {port} by its {}", if key == "ports" { key } else { "proxy labels" });
    if !container.program.own {
        let is_in_stack = |name: &str| stack.services.iter().any(|it| it.is_called(name));
        let name = container.runtime.gaps.iter().find_map(|(_, gap)| match gap {
            Gap::Unresolved(name) if all_closed && !is_in_stack(name) => Some(name),
            _ => None,
        })?;
        let message = format!("{sent}, but never starts its server: the name {name} does not resolve");
        return Some(Finding::new("closed-port", service, message).with_hint("command", "correct the name".into()));
    }
    // The catalogue lists the main ports of a server, and all ports only if it is complete.
    if may_open(service, container, port) || !(all_closed || container.contents.complete) {
        return None;
    }
    let open = container.server_ports().first()?;
    let fix = match all_closed {
        true if port == 80 && !container.contents.speaks_http() => NEEDS_WEB_SERVER.into(),
        true if key != "ports" => format!("change the port in the label from {port} to {open}"),
        true => format!("change the container port from {port} to {open}"),
        false => format!("configure the server to listen on port {port}, or remove that port"),
    };
    Some(Finding::new("closed-port", service, format!("{sent}, but listens on port {open}")).with_hint(key, fix))
}
