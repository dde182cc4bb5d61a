//! Rules for a container that needs another service, such as its database, and looks for it in the wrong place.

use super::failure::{self, Failure};
use crate::engine::{Duration, Time};
use crate::i18n::{id, t};
use crate::observe::needs::{self, Need};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity, some_of};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::networking::{names, ports};
use crate::observe::why::rules::requests::request;
use crate::swarm::api::DnsConfig;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::Service;
use crate::swarm::requests::programs::Url;
use crate::swarm::world::{RequestTrace, Target};
use std::sync::Arc;

/// The longest pause after a failed connection that still counts as part of a retry loop.
const RETRY_PAUSE: Duration = Duration::from_secs(15);

/// The words by which a variable's name refers to a database.
const DATABASE_WORDS: [&str; 10] =
    ["DATABASE", "DATASOURCE", "DB", "MARIADB", "MONGO", "MONGODB", "MYSQL", "PGHOST", "POSTGRES", "REDIS"];

/// A running container has opened no port, and keeps retrying a connection that cannot succeed.
pub(in crate::observe::why::rules) fn awaited(cx: &Context<'_>, container: &Container) -> Option<Finding> {
    if !container.runs() || !ports::open(container).is_empty() {
        return None;
    }
    let trace = retried_request(cx, container, cx.world.now())?;
    let name = cx.owner(container).map_or(&container.name, Service::name);
    Some(explain(cx, container, &trace)?.after(t!(cause_awaits_dependency, name, peer = trace.to.to_string())))
}

/// A container exited at the end of such a loop.
pub(super) fn gave_up(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let container = failure.container?;
    let exited_at = container.started_at? + failure::lifetime(container)?;
    let Some(trace) = retried_request(cx, container, exited_at) else {
        // The attempts of its successors may have pushed its own out of the request history.
        let running = cx.running(failure.service?);
        let mut successors = running.iter().filter(|(_, other)| other.spec() == container.spec());
        return successors.find_map(|(_, other)| awaited(cx, other));
    };
    let lead = t!(cause_gave_up_on_dependency, name = failure.name, peer = trace.to.to_string());
    Some(explain(cx, container, &trace)?.after(lead))
}

/// The last request of a container's script, if it failed shortly before `at`, and the one before it failed too.
fn retried_request(cx: &Context<'_>, container: &Container, at: Time) -> Option<Arc<RequestTrace>> {
    if container.program.own {
        return None;
    }
    let is_own = |trace: &RequestTrace| request::client(cx, trace).is_some_and(|(_, other)| other.id == container.id);
    let mut sent =
        request::recent(cx).filter(|trace| trace.outcome.is_some() && is_own(trace) && !request::is_typed(cx, trace));
    let last = sent.next()?;
    let previous = sent.next()?;
    let is_retried = request::has_failed(&last) && request::has_failed(&previous) && at - last.begun <= RETRY_PAUSE;
    is_retried.then_some(last)
}

/// Why a container's request would still fail, with the variable that its host name may have come from.
fn explain(cx: &Context<'_>, container: &Container, trace: &RequestTrace) -> Option<Finding> {
    let hosts = match &trace.to {
        Target::Name(name) => vec![name.to_string()],
        Target::Address(address, port) if address.is_loopback() => {
            // Unless another service has this port, the script waits for a server of its own.
            cx.services().flat_map(|peer| cx.running(peer)).find(|(_, peer)| peer.listens(u32::from(*port)))?;
            vec![address.to_string(), "localhost".to_owned()]
        }
        Target::Address(address, _) => vec![address.to_string()],
    };
    let finding = cx.nested(|| Some(request::diagnose(cx, trace)))?;
    if finding.severity != Severity::Error {
        return None;
    }
    let env = container.env();
    let mut variables = env.iter().filter_map(|variable| needs::host_variable(variable));
    let Some((variable, name)) = variables.find(|(_, name)| hosts.iter().any(|host| host == name)) else {
        return Some(finding);
    };
    let finding = finding.fact(t!(evidence_variable, variable, name));
    if finding.is(id::cause_unknown_name) {
        return Some(finding.advise(Advice::edit(t!(next_correct_host_variable, variable), cx.owner(container))));
    }
    Some(finding)
}

/// A variable names a service that has been removed. Only that suggests a need, since the lab sends no such request.
pub(in crate::observe::why::rules) fn removed_peer(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if !cx.world.env.rules.why_answers_in_full || !change::has_removal_since(cx, service.meta.created_at) {
        return None;
    }
    let (host, container) = cx.running(service).into_iter().next()?;
    cx.needs(service).into_iter().find_map(|Need { variable, host: name, .. }| {
        let removal = change::removal(cx, |old| names::is_visible(cx, service, old, name))?;
        names::unresolved(cx, &names::Client::of(cx, host, container), name)?;
        // A modelled request shows the need without a guess.
        if container.behaviour.calls.iter().any(|url| Url::parse(url).host == name) {
            return None;
        }
        let cause = t!(cause_peer_removed, service = service.name(), variable, name);
        Some(Finding { cause, ..removal }.rated(Severity::Warning).fact(t!(evidence_application_not_run)))
    })
}

/// A variable such as `DB_HOST` names no service, although a database runs on the service's networks. The lab does not run
/// the application that would read it, so no request shows the mistake.
pub(in crate::observe::why::rules) fn unknown_database(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (host, container) = cx.running(service).into_iter().next()?;
    let spec = &service.spec.task.api.container_spec;
    let has_other_names =
        !spec.hosts.is_empty() || spec.dns_config.as_ref().is_some_and(|dns| *dns != DnsConfig::default());
    if !container.program.own || container.runtime.database.is_some() || has_other_names {
        return None;
    }
    let Need { variable, host: name, .. } = cx.needs(service).into_iter().find(|need| {
        need.variable.to_ascii_uppercase().split('_').any(|word| DATABASE_WORDS.contains(&word))
            && need.peer.is_none()
            && needs::is_service_name(need.host)
            && cx.world.host_named(need.host).is_none()
            && !names::has_name(cx, service, need.host)
            && names::unresolved(cx, &names::Client::of(cx, host, container), need.host).is_some()
    })?;
    let neighbours = cx.services().filter(|other| names::is_visible(cx, service, other, other.name()));
    let stores = neighbours.filter(|other| cx.running(other).iter().any(|(_, container)| container.is_data_store()));
    let stores: Vec<_> = stores.map(Service::name).collect();
    if stores.is_empty() || removed_peer(cx, service).is_some() {
        return None;
    }
    let finding = Finding::warning(t!(cause_unknown_database, service = service.name(), variable, name))
        .fact(t!(evidence_data_services, services = some_of(stores)))
        .fact(t!(evidence_application_not_run));
    Some(finding.advise(Advice::edit(t!(next_correct_host_variable, variable), [service])).run(cx.inspect(service)))
}

/// Adds the variable that an application takes its database from, and corrects it if the application's networks have
/// exactly one server on that port.
pub(in crate::observe::why::rules) fn with_database_variable(
    cx: &Context<'_>,
    container: &Container,
    finding: Finding,
) -> Finding {
    let (Some(database), Some(url)) = (container.runtime.database, container.behaviour.calls.first()) else {
        return finding;
    };
    let variable = &database.variable;
    let Url { host, port, .. } = Url::parse(url);
    let finding = finding.fact(t!(evidence_variable, variable, name = host));
    if !finding.is(id::cause_unknown_name) && !matches!(host.as_str(), "localhost" | "127.0.0.1") {
        return finding;
    }
    let finding = finding.advise(Advice::edit(t!(next_correct_host_variable, variable), cx.owner(container)));
    let (Some(service), Some(port)) = (cx.owner(container), port) else { return finding };
    let neighbours = cx.services().filter(|other| names::is_visible(cx, service, other, other.name()));
    let servers = neighbours.filter(|other| cx.running(other).iter().any(|(_, server)| server.listens(port.into())));
    let [server] = servers.collect::<Vec<_>>()[..] else { return finding };
    // The command would have to repeat the password in a URL.
    if container.settings().get(&format!("${variable}")).is_some_and(|value| value.contains("://")) {
        return finding;
    }
    let has_port = container.env().contains(&format!("{variable}={host}:{port}"));
    let suffix = if has_port { format!(":{port}") } else { String::new() };
    finding.run(cx.update(service, &format!("--env-add {variable}={}{suffix}", server.name())))
}
