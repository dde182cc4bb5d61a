//! Rules about the ports on which containers listen, and those that services publish.

use super::{network, proxy};
use crate::i18n::{Text, id, t};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity, shortened, some_of};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::cluster::{membership, node};
use crate::observe::why::rules::requests::clients::external_requests;
use crate::observe::why::rules::services::{obstruction, service, storage};
use crate::observe::why::rules::tasks::dependency;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::facts::Source;
use crate::swarm::daemon::image::{familiar, repository, without_digest};
use crate::swarm::object::{Mode, PortConfig, Protocol, Service, Task};
use crate::swarm::world::Host;
use std::collections::BTreeSet;

pub(in crate::observe::why::rules) use crate::observe::serving::published;

/// The usual ports of web servers.
const WEB_PORTS: [u16; 6] = [80, 443, 3000, 5000, 8000, 8080];

/// The ports on which the server of a container's image listens while it runs.
pub(in crate::observe::why::rules) fn declared(container: &Container) -> Vec<u16> {
    match container.ports.as_deref() {
        _ if !container.program.own => Vec::new(),
        Some(ports) => ports.to_vec(),
        None if container.contents.stated_ports.is_some() => container.server_ports().to_vec(),
        None => container.exposed(),
    }
}

/// The ports on which a container listens now.
pub(in crate::observe::why::rules) fn open(container: &Container) -> Vec<u16> {
    let words = container.program.words.iter().flat_map(|word| word.split(|c: char| !c.is_ascii_digit()));
    let mentioned = words.filter_map(|number| number.parse().ok()).chain(container.published_target_ports());
    let candidates: BTreeSet<u16> = mentioned.chain(declared(container)).chain(container.exposed()).collect();
    candidates.into_iter().filter(|port| container.listens(u32::from(*port))).collect()
}

/// A service publishes a port on which its containers do not listen, and none on which they do.
pub(in crate::observe::why::rules) fn wrong_target(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let running = cx.running(service);
    let (_, container) =
        running.iter().find(|(_, container)| container.spec() == &service.spec.task.api.container_spec)?;
    let mut targets = published(service).iter().filter(|port| port.protocol == Protocol::Tcp);
    // Images often leave a published port, such as 443, closed until they are configured for it.
    let is_served = targets
        .clone()
        .any(|port| container.listens(u32::from(port.target)) && !container.is_loopback_only(port.target));
    let finding = closed(cx, container, targets.next().filter(|_| !is_served)?.target)?;
    // A container that has opened no port may still be starting.
    Some(if open(container).is_empty() { finding.rated(Severity::Warning) } else { finding })
}

/// Traffic reaches a running container on a port where nothing listens.
pub(in crate::observe::why::rules) fn closed(cx: &Context<'_>, container: &Container, port: u16) -> Option<Finding> {
    if container.listens(port.into())
        && let Some(finding) = storage::data_not_open(cx, container)
    {
        return Some(finding);
    }
    let finding = mismatch(cx, container, port)?;
    if let Some(finding) = dependency::awaited(cx, container) {
        return Some(finding);
    }
    let owner = cx.owner(container);
    let name = owner.map_or(&container.name, Service::name);
    let image = familiar(without_digest(&container.image));
    let ports = some_of(open(container));
    let inspect = owner.and_then(|service| cx.inspect(service));
    let listens_elsewhere = finding.is(id::cause_wrong_target) || finding.is(id::cause_wrong_port);
    if listens_elsewhere && container.has_unknown_ports() {
        let finding = Finding::error(t!(cause_guessed_port, name, port, image, ports));
        return Some(finding.advise(Advice::outside(t!(next_declare_port, image, port))).run(inspect));
    }
    let source = container.port_source();
    let has_other_ports = listens_elsewhere || finding.is(id::cause_ports_swapped);
    if has_other_ports && container.program.own && matches!(source, Source::Build | Source::StackFile) {
        let finding = Finding::error(t!(cause_port_not_exposed, name, port, ports, built = source == Source::Build));
        let advice = [t!(next_declare_port, image, port), t!(next_otherwise_use_port, ports)];
        return Some(finding.advise(Advice::outside(Text::join(advice, " "))).run(inspect));
    }
    let Some(service) = owner else { return Some(finding) };
    let wrong_image = Finding::error(t!(cause_image_port_closed, name, port, image, ports));
    if listens_elsewhere && container.spec() != &service.spec.task.api.container_spec {
        return Some(wrong_image.advise(Advice::question(t!(next_await_replacement))).run(cx.list_tasks(service)));
    }
    let would_expose = finding.is(id::cause_wrong_target) && container.is_data_store() && WEB_PORTS.contains(&port);
    let finding =
        if would_expose { finding.advise(Advice::question(t!(next_check_image))).run(inspect) } else { finding };
    let mut images = change::earlier(cx, service).map(|old| &old.spec.task.image);
    if listens_elsewhere
        && images
            .any(|old| *old != service.spec.task.image && cx.world.env.catalogue.behaviour(old).listen.contains(&port))
    {
        return Some(wrong_image.run(cx.inspect(service)));
    }
    Some(finding)
}

/// Like [`closed`], for a request that a reverse proxy has forwarded.
pub(in crate::observe::why::rules) fn closed_to_proxy(
    cx: &Context<'_>,
    proxy: &Container,
    backend: &Container,
    port: u16,
) -> Option<Finding> {
    let finding = closed(cx, backend, port)?;
    let owner = cx.owner(proxy);
    let proxy = owner.map_or(&proxy.name, Service::name);
    if finding.is_guess() {
        return Some(finding.fact(t!(evidence_proxy_port, proxy, port)));
    }
    if !finding.is(id::cause_wrong_port) || finding.lead.is_some() {
        return Some(finding);
    }
    let finding = finding.after(t!(cause_proxy_wrong_port, proxy));
    let advice = Advice::edit(t!(next_correct_proxy_port, proxy, port, ports = some_of(open(backend))), owner);
    Some(finding.advise(advice).run(owner.and_then(|service| cx.inspect(service))))
}

/// Compares a port with those on which a container listens.
fn mismatch(cx: &Context<'_>, container: &Container, port: u16) -> Option<Finding> {
    if !container.runs() || container.listens(u32::from(port)) {
        return loopback_only(cx, container, port);
    }
    let (service, open) = (cx.owner(container), open(container));
    let name = service.map_or(&container.name, Service::name);
    let configs = service.map_or(&[][..], published);
    let Some(&actual) = open.first() else {
        if container.health.is_none() && only_idles(container) {
            let cause = t!(cause_no_server, name, port, command = shortened(&container.program.command, 40));
            return Some(
                Finding::error(cause)
                    .advise(Advice::edit(t!(next_run_server), service))
                    .run(service.and_then(|own| cx.inspect(own))),
            );
        }
        let finding = Finding::error(match container.health {
            None => t!(cause_no_listener_unchecked, name, port),
            Some(_) => t!(cause_no_listener, name, port),
        });
        let finding = finding.quote(t!(evidence_command), [&container.program.command]);
        return Some(
            finding
                .advise(Advice::edit(t!(next_add_health_check), service))
                .run(service.and_then(|service| cx.inspect(service))),
        );
    };
    if let Some(finding) = service.and_then(|service| proxy::label_names_port(cx, service, port)) {
        return Some(finding.rated(Severity::Error));
    }
    let ports = some_of(&open);
    if let Some(config) = configs.iter().find(|config| config.target == port) {
        // Only a client that has asked for the other port shows that the published one is not meant.
        let may_be_swapped = open.contains(&config.published);
        let is_asked_for = external_requests(cx, |_| true).iter().any(|request| request.to.1 == port);
        let is_swapped = may_be_swapped && is_asked_for && publisher(cx, port).is_none();
        let outer = if is_swapped { port } else { config.published };
        let inner = if may_be_swapped { config.published } else { actual };
        let mode = if config.ingress { "" } else { ",mode=host" };
        let flags = format!(
            "--publish-rm published={},target={port}{mode} --publish-add published={outer},target={inner}{mode}",
            config.published
        );
        let cause = match is_swapped {
            true => t!(cause_ports_swapped, name, published = config.published, port),
            false => t!(cause_wrong_target, name, published = config.published, port, ports),
        };
        let advice = match may_be_swapped && !is_swapped {
            true => Advice::command(t!(next_target_or_swap, published = config.published, port)),
            false => Advice::edit(t!(next_publish_target), service),
        };
        let command = service.and_then(|service| cx.update(service, &flags));
        return Some(Finding::error(cause).advise(advice).run(command));
    }
    let cause = match configs.iter().find(|config| config.published == port) {
        Some(config) => t!(cause_published_port_inside, name, port, target = config.target),
        None => t!(cause_wrong_port, name, port, ports),
    };
    Some(
        Finding::error(cause)
            .advise(Advice::outside(t!(next_use_port, ports)))
            .run(service.and_then(|service| cx.inspect(service))),
    )
}

/// Whether a container's command is a single program that never opens a port.
fn only_idles(container: &Container) -> bool {
    let words = container.program.words.iter().flat_map(|word| word.split(' '));
    let mut names = words.clone().filter_map(|word| word.rsplit('/').next());
    let program = names.find(|name| !matches!(*name, "sh" | "bash" | "-c" | "exec" | "docker-entrypoint.sh"));
    matches!(program, Some("sleep" | "tail" | "ping" | "top" | "cat" | "yes"))
        && !words.into_iter().any(|word| word.contains([';', '&', '|', '\n']))
}

pub(in crate::observe::why::rules) fn loopback_only(
    cx: &Context<'_>,
    container: &Container,
    port: u16,
) -> Option<Finding> {
    let service = cx.owner(container);
    let finding = Finding::error(t!(cause_loopback_only, name = service.map_or(&container.name, Service::name), port));
    let finding = finding
        .quote(t!(evidence_command), [&container.program.command])
        .advise(Advice::edit(t!(next_listen_everywhere), service));
    (container.runs() && container.is_loopback_only(port))
        .then(|| finding.run(service.and_then(|service| cx.inspect(service))))
}

/// The service that publishes a TCP port.
pub(in crate::observe::why) fn publisher<'a>(cx: &Context<'a>, port: u16) -> Option<(&'a Service, &'a PortConfig)> {
    let is_wanted = |config: &&PortConfig| config.published == port && config.protocol == Protocol::Tcp;
    cx.services().find_map(|service| Some((service, published(service).iter().find(is_wanted)?)))
}

/// Nothing serves a port of a host.
pub(in crate::observe::why::rules) fn unserved(cx: &Context<'_>, host: &Host, port: u16) -> Option<Finding> {
    let Some((service, config)) = publisher(cx, port) else { return unpublished(cx, port) };
    let (name, running) = (service.name(), cx.running(service));
    if running.is_empty() {
        let lead = match cx.awaits_health(service) {
            true => t!(cause_port_not_healthy, service = name, port),
            false => t!(cause_port_without_tasks, service = name, port),
        };
        let reason = service::reason(cx, service).map(|finding| finding.after(lead.clone()));
        return Some(reason.unwrap_or_else(|| Finding::error(lead).run(format!("why {name}"))).rated(Severity::Error));
    }
    if host.disk.node.is_none() {
        return membership::not_in_swarm(cx, host).map(|finding| finding.rated(Severity::Error));
    }
    if config.ingress {
        let gossip = |(other, _): &(&Host, _)| network::gossip_between(cx, host, other);
        let blocked = node::stopped(cx, host).or_else(|| running.iter().find_map(gossip));
        return blocked.or_else(|| node::out_of_contact(cx, host));
    }
    let nodes: BTreeSet<_> = running.iter().map(|(host, _)| &host.name).collect();
    let command = format!("open http://{}:{port}/", nodes.first()?);
    let cause = t!(cause_host_mode_port, service = name, port, nodes = some_of(&nodes));
    if nodes.contains(&host.name) {
        return None;
    }
    let finding = Finding::error(cause);
    if service.spec.mode == Mode::Global {
        return Some(without_global_task(cx, service, host, finding));
    }
    Some(finding.advise(Advice::edit(t!(next_ingress_or_global), [service])).run(command))
}

/// Adds the reason why a global service runs no task on a host.
fn without_global_task(cx: &Context<'_>, service: &Service, host: &Host, finding: Finding) -> Finding {
    let is_here = |task: &Task| cx.host_of(task).is_some_and(|own| own.id == host.id);
    let reasons = || service::task_findings(cx, service, &is_here).into_iter().min_by_key(|reason| reason.severity);
    if let Some(reason) = cx.nested(reasons) {
        return reason.after(finding.cause).rated(Severity::Error);
    }
    finding.run(cx.list_tasks(service))
}

pub(in crate::observe::why) fn publishes(service: &Service, port: u16) -> bool {
    published(service).iter().any(|config| config.published == port)
}

fn unpublished(cx: &Context<'_>, port: u16) -> Option<Finding> {
    cx.state?;
    let with_port = |wanted: &dyn Fn(&PortConfig) -> bool| {
        cx.services().find_map(|service| Some((service, published(service).iter().find(|config| wanted(config))?)))
    };
    if let Some((service, _)) = with_port(&|config| config.published == port) {
        return Some(
            Finding::error(t!(cause_published_as_udp, service = service.name(), port)).run(cx.inspect(service)),
        );
    }
    if let Some(service) = cx.services().find(|own| change::earlier(cx, own).any(|old| publishes(old, port))) {
        let finding = Finding::error(t!(cause_port_unpublished, service = service.name(), port));
        return Some(finding.advise(Advice::question(t!(next_may_be_private))).run(cx.inspect(service)));
    }
    if let Some(removal) = change::removal(cx, |old| publishes(old, port)) {
        return Some(removal);
    }
    if let Some((service, config)) = with_port(&|config| config.target == port) {
        let cause = t!(cause_published_elsewhere, service = service.name(), port, published = config.published);
        return Some(
            Finding::error(cause)
                .advise(Advice::outside(t!(next_use_port, ports = config.published)))
                .run(cx.manager("docker service ls")),
        );
    }
    let listens =
        |service: &&Service| cx.running(service).iter().any(|(_, container)| container.listens(u32::from(port)));
    let service = cx.services().find(listens)?;
    let command = cx.update(service, &format!("--publish-add {port}:{port}")).filter(|_| !service.is_dnsrr());
    let finding = Finding::error(t!(cause_not_published, service = service.name(), port));
    let is_guess = cx.running(service).iter().any(|(_, container)| container.has_unknown_ports());
    let finding = match is_guess {
        true => Finding::error(t!(cause_guess_not_published, service = service.name(), port)),
        false => finding,
    };
    Some(match is_guess || may_be_private(cx, service) {
        true => finding.advise(Advice::question(t!(next_may_be_private))).run(cx.inspect(service)),
        false => finding.advise(Advice::edit(t!(next_publish), [service])).run(command),
    })
}

/// Whether a service is a data store, has chosen other ports to publish, or has a network on which others can call it.
/// The advice never publishes a port of such a service, because it may be closed on purpose.
fn may_be_private(cx: &Context<'_>, service: &Service) -> bool {
    !cx.networks_of(service).is_empty() || !published(service).is_empty() || is_store(cx, service)
}

fn is_store(cx: &Context<'_>, service: &Service) -> bool {
    cx.running(service).iter().any(|(_, container)| container.is_data_store() || !container.contents.speaks_http())
}

/// Whether an update has closed this port of a data store, or of a service that others reach by name. That is good
/// practice, and a request to the port is how a user checks it.
pub(in crate::observe::why) fn was_made_private(cx: &Context<'_>, port: u16) -> bool {
    let mut owners = cx.services().filter(|own| has_published_for_its_image(cx, own, port));
    publisher(cx, port).is_none() && owners.any(|own| is_store(cx, own) || cx.has_client(own) || proxy::is_backend(own))
}

/// Whether a service has published a port, and only for the server that it runs now. A web server whose image was
/// replaced with a database's by mistake still has its clients.
fn has_published_for_its_image(cx: &Context<'_>, service: &Service, port: u16) -> bool {
    let mut versions = change::earlier(cx, service).filter(|old| publishes(old, port)).peekable();
    versions.peek().is_some()
        && versions.all(|old| repository(&old.spec.task.image) == repository(&service.spec.task.image))
}

/// A host-mode port answers only where a task runs.
pub(in crate::observe::why::rules) fn host_mode(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let config = published(service).iter().find(|config| !config.ingress && config.published > 0)?;
    let nodes: BTreeSet<_> = cx.running(service).iter().map(|(host, _)| &host.name).collect();
    let cause = t!(cause_host_mode_port, service = service.name(), port = config.published, nodes = some_of(&nodes));
    let is_partial = !nodes.is_empty()
        && nodes.len() < cx.nodes().count()
        && !obstruction::mesh_holds(cx, service, config.published);
    let finding = Finding::note(cause).run(cx.list_tasks(service));
    if service.spec.mode == Mode::Global {
        return is_partial.then_some(finding);
    }
    is_partial.then(|| finding.advise(Advice::edit(t!(next_ingress_or_global), [service])))
}
