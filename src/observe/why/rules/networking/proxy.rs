//! Rules about reverse proxies, services that use the Docker API, and the labels by which Traefik finds its backends.

use super::ports;
use crate::i18n::{MessageId, id, t};
use crate::observe::serving::Misdirection;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity, message_id, some_of};
use crate::observe::why::rules::commands::command;
use crate::observe::why::rules::tasks::placement;
use crate::shell::quote;
use crate::swarm::daemon::image::{familiar, repository};
use crate::swarm::network::connection::Outcome;
use crate::swarm::object::{Network, Service};
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::world::RequestTrace;

/// A rule about a proxy and a service behind it.
type BackendRule = fn(&Context<'_>, &Service, &Service) -> Option<Finding>;

const BACKEND_RULES: &[BackendRule] = &[container_labels, no_shared_network, port_label, ambiguous_network];

fn image_name(service: &Service) -> &str {
    repository(familiar(&service.spec.task.image)).rsplit('/').next().unwrap_or_default()
}

pub(super) fn is_traefik(service: &Service) -> bool {
    image_name(service) == "traefik"
}

/// A service that lists services or nodes through the Docker socket runs on a worker.
pub(in crate::observe::why::rules) fn api_client_on_worker(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let spec = &service.spec.task.api.container_spec;
    let needs_manager = matches!(image_name(service), "traefik" | "visualizer" | "portainer" | "portainer-ce");
    spec.mounts.iter().find(|mount| needs_manager && mount.source.ends_with("/docker.sock"))?;
    let (host, container) = cx.running(service).into_iter().find(|(host, _)| !host.manages())?;
    if container.proxy().is_some_and(|proxy| proxy.watches_containers()) {
        return None;
    }
    let finding = Finding::warning(t!(cause_socket_on_worker, service = service.name(), node = host.name));
    let managers = cx.managers().filter_map(|manager| cx.node_of(manager));
    let removals = managers.map(|node| placement::flags_to_allow(service, node)).min_by_key(String::len);
    let removals = removals.unwrap_or_default();
    let advice = if removals.is_empty() {
        Advice::edit(t!(next_constrain_to_managers), [service])
    } else {
        Advice::edit(t!(next_allow_managers), [service])
    };
    Some(finding.advise(advice).run(cx.update(service, &format!("--constraint-add node.role==manager{removals}"))))
}

/// Traefik cannot route to this service or, if this is Traefik, to one of its backends.
pub(in crate::observe::why::rules) fn traefik(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let diagnose = |proxy, backend| BACKEND_RULES.iter().find_map(|rule| rule(cx, proxy, backend));
    if is_traefik(service) {
        return cx.services().filter(|other| !is_traefik(other)).find_map(|backend| diagnose(service, backend));
    }
    diagnose(first_traefik(cx)?, service)
}

fn first_traefik<'a>(cx: &Context<'a>) -> Option<&'a Service> {
    let key = cx.traefik.get_or_init(|| cx.services().find(|service| is_traefik(service)).map(|service| service.key));
    Some(cx.state?.services.get((*key)?)?)
}

/// Whether this service is a Traefik that may pick an unreachable address at its next poll, even if it serves now.
pub(in crate::observe::why) fn routes_at_random(cx: &Context<'_>, name: &str) -> bool {
    let Some(proxy) = cx.service(name).filter(|service| is_traefik(service)) else { return false };
    cx.services().any(|backend| ambiguous_network(cx, proxy, backend).is_some())
}

/// Whether a service asks Traefik to route to it.
pub(super) fn is_backend(service: &Service) -> bool {
    !is_traefik(service) && labels(service).is_some()
}

/// The service's labels for Traefik, unless they disable it.
fn labels(service: &Service) -> Option<impl Iterator<Item = (&String, &String)> + Clone> {
    let labels = &service.spec.api.labels;
    let own = labels.iter().filter(|(key, _)| key.starts_with("traefik."));
    let is_enabled = own.clone().next().is_some() && labels.get("traefik.enable").is_none_or(|value| value != "false");
    is_enabled.then_some(own)
}

fn container_labels(cx: &Context<'_>, proxy: &Service, backend: &Service) -> Option<Finding> {
    let is_routing = |key: &String| key.starts_with("traefik.http.");
    let is_misplaced = backend.spec.task.api.container_spec.labels.keys().any(is_routing)
        && !backend.spec.api.labels.keys().any(is_routing);
    // The Docker provider does read the labels of local containers.
    let reads_services =
        proxy.spec.task.api.container_spec.args.iter().any(|word| word.to_lowercase().contains("swarm"));
    let finding = Finding::warning(t!(cause_traefik_container_labels, service = backend.name()));
    (is_misplaced && reads_services)
        .then(|| finding.advise(Advice::edit(t!(next_deploy_labels), [backend])).run(cx.inspect(backend)))
}

fn shared<'a>(cx: &Context<'a>, proxy: &Service, backend: &Service) -> Vec<&'a Network> {
    cx.networks_of(backend).into_iter().filter(|network| proxy.spec.task.uses.networks.contains(&network.key)).collect()
}

fn no_shared_network(cx: &Context<'_>, proxy: &Service, backend: &Service) -> Option<Finding> {
    let _ = labels(backend)?;
    let network = cx.networks_of(proxy).into_iter().find(|network| !network.is_node_local());
    let command = network.and_then(|network| cx.update(backend, &format!("--network-add {}", network.name())));
    let finding = Finding::warning(t!(cause_traefik_no_network, proxy = proxy.name(), service = backend.name()));
    shared(cx, proxy, backend)
        .is_empty()
        .then(|| finding.advise(Advice::edit(t!(next_share_network), [backend])).run(command))
}

fn is_port_label(key: &str) -> bool {
    key.to_lowercase().ends_with(".loadbalancer.server.port") || key == "traefik.port"
}

/// A request went to a closed port of a service, and that port is the one in its Traefik label.
pub(super) fn label_names_port(cx: &Context<'_>, backend: &Service, port: u16) -> Option<Finding> {
    labels(backend)?.find(|(key, value)| is_port_label(key) && value.parse() == Ok(port))?;
    port_label(cx, first_traefik(cx)?, backend)
}

fn port_label(cx: &Context<'_>, _: &Service, backend: &Service) -> Option<Finding> {
    let label = labels(backend)?.find(|(key, _)| is_port_label(key));
    let (service, open) = (backend.name(), ports::open(cx.running(backend).first()?.1));
    let set = |key: &str| cx.update(backend, &format!("--label-add {}", quote(&format!("{key}={}", open.first()?))));
    let Some((key, port)) = label else {
        let command = set(&format!("traefik.http.services.{service}.loadbalancer.server.port"));
        return Some(
            Finding::warning(t!(cause_traefik_no_port, service))
                .advise(Advice::change(t!(next_port_label), []))
                .run(command),
        );
    };
    let is_known = !open.is_empty() && !cx.running(backend).first()?.1.has_unknown_ports();
    let is_wrong = is_known && port.parse().is_ok_and(|port: u16| !open.contains(&port));
    let finding = Finding::warning(t!(cause_traefik_wrong_port, service, port, ports = some_of(&open)));
    is_wrong.then(|| finding.advise(Advice::change(t!(next_port_label), [])).run(set(key)))
}

fn ambiguous_network(cx: &Context<'_>, proxy: &Service, backend: &Service) -> Option<Finding> {
    let (shared, all) = (shared(cx, proxy, backend), cx.networks_of(backend));
    let label =
        labels(backend)?.find(|(key, _)| matches!(key.as_str(), "traefik.docker.network" | "traefik.swarm.network"));
    let option = proxy
        .spec
        .task
        .api
        .container_spec
        .args
        .iter()
        .find_map(|word| word.split_once(".network=").map(|(_, name)| name));
    let chosen = label.map(|(_, name)| name.as_str()).or(option);
    if shared.len() == all.len() || shared.iter().any(|network| chosen == Some(network.name())) {
        return None;
    }
    let (network, key) = (shared.first()?.name(), label.map_or("traefik.swarm.network", |(key, _)| key));
    let finding = Finding::warning(t!(cause_traefik_network, service = backend.name(), network));
    Some(finding.run(cx.update(backend, &format!("--label-add {key}={network}"))))
}

/// What a proxy notes on a request's path about its own errors, the most specific first.
const PROXY_NOTES: [MessageId; 16] = [
    id::proxy_cached_at_start,
    id::proxy_cached_until,
    id::proxy_no_resolver,
    id::proxy_wrong_resolver,
    id::proxy_not_resolved,
    id::proxy_tls_mismatch,
    id::proxy_no_swarm_provider,
    id::proxy_provider_failed,
    id::proxy_container_labels,
    id::proxy_not_enabled,
    id::proxy_constrained,
    id::proxy_no_tasks,
    id::proxy_no_local_tasks,
    id::proxy_router_skipped,
    id::proxy_no_backend,
    id::proxy_no_router,
];

/// A proxy answered with an error because of its own configuration.
pub(in crate::observe::why::rules) fn misrouted(cx: &Context<'_>, trace: &RequestTrace) -> Option<Finding> {
    let Some(Outcome::Answered(page)) = trace.outcome.as_ref() else { return None };
    if page.status < 400 {
        return None;
    }
    let steps = cx.world.env.requests().paths(trace.number).last()?;
    let (_, container) = cx.container_at(page.by)?;
    let service = cx.owner(container);
    let labels = service.filter(|service| is_traefik(service) && !Criterion::ServiceWorks.accepts(page));
    let labels = labels.and_then(|service| api_client_on_worker(cx, service).or_else(|| traefik(cx, service)));
    if let Some(finding) = labels {
        return Some(finding.rated(Severity::Error));
    }
    // With an upstream request, only a stale address is the proxy's own fault.
    let notes = if trace.parts.is_empty() { &PROXY_NOTES[..] } else { &PROXY_NOTES[..2] };
    let note =
        notes.iter().find_map(|id| steps.iter().map(|step| &step.description).rfind(|text| message_id(text) == *id))?;
    let name = service.map_or(&container.name, Service::name);
    let finding = Finding::error(t!(cause_proxy_error, name, status = page.status, note));
    let is_current = container.runs() && !command::changed_since(cx, trace.begun);
    let logs = service.and_then(|service| cx.manager(&format!("docker service logs --tail 20 {}", service.name())));
    let finding = match service {
        Some(service)
            if is_current && matches!(message_id(note), id::proxy_cached_at_start | id::proxy_cached_until) =>
        {
            finding.advise(Advice::command(t!(next_replace_tasks))).run(cx.update(service, "--force"))
        }
        _ => finding.run(logs),
    };
    Some(finding.rated(if is_current { Severity::Error } else { Severity::Note }))
}

/// A proxy answers, but its clients never reach the backend.
pub(in crate::observe::why) fn misdirected(cx: &Context<'_>, name: &str, misdirection: &Misdirection) -> Finding {
    let finding =
        Finding::error(misdirection.cause(name)).advise(Advice::edit(misdirection.advice(), cx.service(name)));
    let Some(service) = cx.service(name) else { return finding };
    if let Misdirection::ClosedRedirect(port) | Misdirection::Unpublished(port) = *misdirection
        && ports::published(service).iter().all(|config| config.ingress)
        && cx.running(service).iter().any(|(_, container)| container.listens(port.into()))
    {
        return finding.run(cx.update(service, &format!("--publish-add {port}:{port}")));
    }
    finding.run(cx.inspect(service))
}
