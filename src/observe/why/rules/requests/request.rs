//! Rules for a request: which failure still counts, and what its outcome means. `packet` has those for a lost packet.

use super::packet::{RULES, attempt, early_traffic, server};
use super::{clients, gap, overload, timeout};
use crate::engine::Duration;
use crate::i18n::{MessageId, Text, id, t};
use crate::observe::reach::{outcome_text, place_text};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Severity, message_id};
use crate::observe::why::rules::advice::change;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::commands::command;
use crate::observe::why::rules::networking::{names, ports, proxy};
use crate::observe::why::rules::services::{replicas, storage};
use crate::observe::why::rules::tasks::{dependency, image};
use crate::swarm::daemon::engine::Container;
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::path::{PacketOutcome, RequestSource, Step};
use crate::swarm::object::Service;
use crate::swarm::requests::criterion::Criterion;
use crate::swarm::requests::programs::is_public_name;
use crate::swarm::world::dataplane::follow;
use crate::swarm::world::{Host, RequestTrace, Target};
use std::sync::Arc;

/// Number of recent requests that are searched.
const RECENT: u64 = 100;

/// The causes that the client removes by sending a different request.
const CLIENT_MISTAKES: [MessageId; 13] = [
    id::cause_alias_elsewhere,
    id::cause_guessed_port,
    id::cause_ipv6_localhost,
    id::cause_last_hop,
    id::cause_name_outside,
    id::cause_not_a_service_name,
    id::cause_overlay_address,
    id::cause_own_loopback,
    id::cause_published_elsewhere,
    id::cause_published_port_inside,
    id::cause_similar_name,
    id::cause_unknown_name,
    id::cause_wrong_port,
];

/// The causes that keep a client out on purpose, or may.
const BARRIERS: [MessageId; 8] = [
    id::cause_guess_not_published,
    id::cause_host_mode_port,
    id::cause_internal_network,
    id::cause_no_networks,
    id::cause_no_shared_network,
    id::cause_not_published,
    id::cause_own_name_without_network,
    id::cause_published_as_udp,
];

/// The causes that take away what a client had. They count as faults for as long as clients keep coming.
const WITHDRAWALS: [MessageId; 3] = [id::cause_port_unpublished, id::cause_scaled_to_zero, id::cause_service_removed];
/// The time in which a typed command sends its request.
const SENDING_TAKES: Duration = Duration::from_secs(5);

type Selector<'s> = &'s dyn Fn(&RequestTrace) -> bool;

pub(in crate::observe::why::rules) fn has_failed(trace: &RequestTrace) -> bool {
    trace.has_failed()
}

/// The recent requests, newest first.
pub(in crate::observe::why::rules) fn recent(cx: &Context<'_>) -> impl Iterator<Item = Arc<RequestTrace>> {
    let traces = cx.recent_requests.get_or_init(|| {
        let table = cx.world.env.requests();
        let mut numbers: Vec<u64> = (table.last_id.saturating_sub(RECENT)..=table.last_id).collect();
        numbers.extend(table.loads().filter_map(|load| load.last_failed()));
        numbers.sort_unstable();
        let traces = numbers.into_iter().rev().filter_map(|number| table.request_trace(Some(number), cx.world.now()));
        traces.filter(|trace| cx.focus.covers(trace.begun)).collect()
    });
    traces.iter().cloned()
}

/// The newest selected request that failed or got an error page.
pub(in crate::observe::why::rules) fn newest_error(
    cx: &Context<'_>,
    selects: Selector<'_>,
) -> Option<Arc<RequestTrace>> {
    let is_error = |trace: &RequestTrace| !matches!(&trace.outcome, Some(Outcome::Answered(page)) if page.status < 400);
    recent(cx).find(|trace| is_error(trace) && selects(trace))
}

pub(in crate::observe::why) fn newest_failure(cx: &Context<'_>, selects: Selector<'_>) -> Option<Arc<RequestTrace>> {
    recent(cx).find(|trace| has_failed(trace) && selects(trace))
}

/// The names that the selected containers have recently failed to resolve.
pub(in crate::observe::why::rules) fn failed_lookups(
    cx: &Context<'_>,
    selects: &dyn Fn(&Container) -> bool,
) -> Vec<String> {
    let failed = recent(cx).filter(|trace| has_failed(trace) && client(cx, trace).is_some_and(|(_, own)| selects(own)));
    failed.filter_map(|trace| if let Target::Name(name) = &trace.to { Some(name.to_string()) } else { None }).collect()
}

/// The newest selected request that failed, if it would still fail.
pub(in crate::observe::why) fn current_failure(cx: &Context<'_>, selects: Selector<'_>) -> Option<Finding> {
    // A port check has succeeded, although the lab resets its connection.
    let is_port_check = |trace: &RequestTrace| {
        attempt(cx, trace).is_some_and(|attempt| attempt.hop(id::why_hop_host_listener).is_some())
    };
    let trace = newest_failure(cx, &|trace| selects(trace) && !is_port_check(trace))?;
    // A host that is off now was on when it sent the request, so that is not why the request failed.
    let is_sender_off = client(cx, &trace).is_some_and(|(host, _)| node::powered_off(cx, host).is_some());
    if is_sender_off {
        return None;
    }
    let finding = Some(diagnose(cx, &trace)).filter(|finding| finding.severity <= Severity::Error)?;
    // No rule confirms what the last hop met, so after a change it may be over. The probes find what fails now.
    if finding.is(id::cause_last_hop) && command::changed_since(cx, trace.begun) {
        return None;
    }
    if is_superseded(cx, &trace) {
        return None;
    }
    let finding = finding.fact(t!(evidence_request, number = trace.number, to = trace.to.to_string()));
    let mut later = recent(cx).take_while(|later| later.number > trace.number && !trace.for_another);
    let cause = message_id(&finding.cause);
    let is_withdrawn = WITHDRAWALS.contains(&cause);
    let is_mistake = CLIENT_MISTAKES.contains(&cause);
    let is_corrected = (is_mistake || is_withdrawn) && later.any(|later| !has_failed(&later) && selects(&later));
    let is_misdirected = finding.lead.is_none() && (is_mistake || BARRIERS.contains(&cause));
    let table = cx.world.env.requests();
    let load = table.loads().find(|load| load.last_failed().is_some_and(|last| is_part_of(cx, &trace, last)));
    let count = load.map(|load| t!(evidence_load, failed = load.failed(), total = load.failed() + load.served()));
    let finding = finding.fact(count);
    if table.loads.values().any(|load| load.last_failed() == Some(trace.number)) {
        return Some(finding);
    }
    let is_attempt = (is_misdirected || is_withdrawn) && is_typed(cx, &trace);
    if is_corrected || (is_attempt && !command::is_recent(cx, trace.begun)) {
        return Some(finding.after(t!(cause_earlier_request)).rated(Severity::Note));
    }
    let is_private = matches!(trace.to, Target::Address(_, port) if ports::was_made_private(cx, port));
    Some(if is_attempt && (is_misdirected || is_private) { finding.harmless() } else { finding })
}

/// Whether a server sent a request for an outside client that would now be served. After a repair, the server sends
/// another request, so it does not matter that the old one would fail again.
fn is_superseded(cx: &Context<'_>, trace: &RequestTrace) -> bool {
    if !trace.for_another || cx.world.now() - trace.begun < SENDING_TAKES {
        return false;
    }
    let mut external = recent(cx).filter(|whole| !matches!(whole.from, RequestSource::Container(_)));
    external.any(|whole| is_part_of(cx, trace, whole.number)) && clients::are_clients_served(cx)
}

/// Whether a request has this number, or was sent in order to answer the one that has.
fn is_part_of(cx: &Context<'_>, trace: &RequestTrace, number: u64) -> bool {
    let whole = cx.world.env.requests().request_trace(Some(number), cx.world.now());
    trace.number == number
        || whole.is_some_and(|whole| whole.parts.iter().any(|(_, part)| is_part_of(cx, trace, *part)))
}

/// Whether a user's command sent a request, as opposed to a service.
pub(in crate::observe::why::rules) fn is_typed(cx: &Context<'_>, trace: &RequestTrace) -> bool {
    let runs = |command: &Command<'_>| {
        matches!(command.docker, "exec" | "run")
            && (command.started..command.started + SENDING_TAKES).contains(&trace.begun)
    };
    !trace.for_another && (!matches!(trace.from, RequestSource::Container(_)) || cx.commands.iter().any(runs))
}

/// Explains the last request. If it succeeded, others to the same port may still be failing.
pub(in crate::observe::why) fn diagnose_last(cx: &Context<'_>, trace: &RequestTrace) -> Finding {
    let port = |trace: &RequestTrace| if let Target::Address(_, port) = trace.to { Some(port) } else { None };
    let is_alike = |other: &RequestTrace| !other.for_another && port(other) == port(trace);
    let failing = (!has_failed(trace)).then(|| current_failure(cx, &is_alike)).flatten();
    match failing.filter(|finding| finding.severity == Severity::Error) {
        Some(finding) => finding.after(t!(cause_only_some_fail)),
        None => diagnose(cx, trace),
    }
}

/// The container that sent a request.
pub(in crate::observe::why::rules) fn client<'a>(
    cx: &Context<'a>,
    trace: &RequestTrace,
) -> Option<(&'a Host, &'a Container)> {
    let RequestSource::Container(at) = trace.from else { return None };
    cx.container_at(at)
}

/// Whether a service sent a request or was meant to answer it.
pub(in crate::observe::why::rules) fn involves(cx: &Context<'_>, trace: &RequestTrace, service: &Service) -> bool {
    let is_own = |container: &Container| container.task().is_some_and(|task| task.service_id == service.id);
    is_target(cx, trace, service) || client(cx, trace).is_some_and(|(_, container)| is_own(container))
}

pub(super) fn is_target(cx: &Context<'_>, trace: &RequestTrace, service: &Service) -> bool {
    match &trace.to {
        Target::Name(name) => names::has_name(cx, service, name),
        Target::Address(address, port) => {
            let is_host = address.is_loopback() || cx.world.env.net.host_at(*address).is_some();
            let is_port = ports::published(service).iter().any(|each| each.published == *port || each.target == *port)
                || change::earlier(cx, service).any(|old| ports::publishes(old, *port));
            let is_vip = service.endpoint.vips.iter().any(|vip| vip.address == Some(*address));
            let is_listener = || cx.running(service).iter().any(|(_, container)| container.listens(u32::from(*port)));
            let is_other = ports::publisher(cx, *port).is_some_and(|(other, _)| other.key != service.key);
            let is_task =
                || cx.tasks(service).any(|task| task.networks.iter().any(|each| each.address == Some(*address)));
            is_vip || is_task() || (is_host && !is_other && (is_port || is_listener()))
        }
    }
}

/// Whether a request has failed, or still waits because its packets are dropped.
pub(super) fn is_lost(cx: &Context<'_>, trace: &RequestTrace) -> bool {
    has_failed(trace) || (trace.outcome.is_none() && attempt(cx, trace).is_some_and(|it| it.cause().is_some()))
}

/// Explains the outcome of a request. The finding is an error only if the request would still fail.
pub(in crate::observe::why) fn diagnose(cx: &Context<'_>, trace: &RequestTrace) -> Finding {
    if let Some(finding) = proxy::misrouted(cx, trace) {
        return finding;
    }
    let parts = trace
        .parts
        .iter()
        .filter_map(|(url, number)| Some((url, cx.world.env.requests().request_trace(Some(*number), cx.world.now())?)));
    if has_failed(trace)
        && let Some((url, part)) = parts.clone().find(|(_, part)| is_lost(cx, part))
    {
        let server = client(cx, &part)
            .and_then(|(_, container)| cx.owner(container))
            .map(|service| Text::from(&**service.name()));
        let server = server.unwrap_or_else(|| place_text(cx.world, part.from));
        let mut finding = diagnose(cx, &part);
        if let Some((_, container)) = client(cx, &part) {
            finding = dependency::with_database_variable(cx, container, finding);
        }
        if matches!(part.outcome, Some(Outcome::Answered(_))) {
            return finding;
        }
        let lead = t!(cause_upstream_failed, server, url);
        return if finding.is_guess() { finding.fact(lead) } else { finding.after(lead) };
    }
    if let Some(finding) =
        timeout::finding(cx, trace).or_else(|| waited_too_long(cx, trace)).or_else(|| not_http(cx, trace))
    {
        return finding;
    }
    let found = match (&trace.to, &trace.outcome) {
        (_, Some(Outcome::Answered(_))) => return answered(cx, trace),
        (Target::Name(name), _) => match client(cx, trace) {
            Some((host, container)) => {
                node::stopped(cx, host).or_else(|| names::unresolved(cx, &names::Client::of(cx, host, container), name))
            }
            None => outside_name(cx, trace, name),
        },
        _ => attempt(cx, trace).and_then(|attempt| RULES.iter().find_map(|rule| rule(cx, &attempt))),
    };
    // A removal does not explain a request that failed before it.
    let found = found.filter(|own| !own.is(id::cause_service_removed) || !change::has_removal_since(cx, trace.begun));
    let mut finding = found.unwrap_or_else(|| {
        let last = cx.world.env.requests().paths(trace.number).last().and_then(|steps| steps.last());
        let outcome = trace.outcome.as_ref().map_or_else(|| t!(answer_no_response_yet), outcome_text);
        Finding::error(last.map_or_else(|| t!(answer_sentence, text = outcome), |step| last_hop(step, outcome.clone())))
    });
    if finding.severity <= Severity::Error && has_recovered(cx, trace) {
        finding = finding.fact(t!(evidence_request_recovered)).rated(Severity::Note);
    }
    finding
}

/// The client gave up while the request was waiting in its server, or for room in the backlog.
fn waited_too_long(cx: &Context<'_>, trace: &RequestTrace) -> Option<Finding> {
    let attempt = attempt(cx, trace).filter(|attempt| has_failed(trace) && attempt.cause().is_none())?;
    let hop = attempt.hop(id::load_hop_unfinished).or_else(|| attempt.hop(id::load_hop_backlog_full))?;
    let current = server(cx, &attempt).and_then(|container| overload::of_container(cx, container));
    let name = &attempt.steps.last()?.location;
    Some(current.unwrap_or_else(|| {
        let cause = match attempt.hop(id::load_hop_waiting) {
            Some(waiting) => t!(cause_served_too_slowly, name, detail = Text::join([waiting, hop], ". ")),
            None => t!(cause_served_too_slowly, name, detail = hop),
        };
        Finding::note(cause)
    }))
}

/// A port for browsers still leads to a server with another protocol.
fn not_http(cx: &Context<'_>, trace: &RequestTrace) -> Option<Finding> {
    if trace.outcome != Some(Outcome::Empty) {
        return None;
    }
    let attempt = attempt(cx, trace)?;
    let container = server(cx, &attempt).filter(|container| container.runs())?;
    let (service, config) = ports::publisher(cx, attempt.to.1)?;
    if !container.rejects_browsers(config.published, config.target) {
        return None;
    }
    let cause = t!(cause_not_http, service = service.name(), port = config.published, target = config.target);
    Some(Finding::error(cause).advise(Advice::edit(t!(next_web_server), [service])).run(cx.inspect(service)))
}

pub(super) fn last_hop(step: &Step, outcome: Text) -> Text {
    t!(cause_last_hop, outcome, location = step.location, description = step.description)
}

/// Whether the same request would get through now. If its client is gone, whether anything has been changed since.
fn has_recovered(cx: &Context<'_>, trace: &RequestTrace) -> bool {
    let sender = client(cx, trace);
    let is_gone =
        matches!(trace.from, RequestSource::Container(_)) && !sender.is_some_and(|(_, container)| container.runs());
    let has_changed = || command::changed_since(cx, trace.begun);
    match (&trace.to, sender) {
        (Target::Name(name), Some((host, container))) => {
            node::stopped(cx, host).is_none()
                && names::unresolved(cx, &names::Client::of(cx, host, container), name).is_none()
        }
        (Target::Name(_), None) => has_changed(),
        _ if is_gone => has_changed(),
        (Target::Address(address, port), _) => {
            let (outcome, walk) =
                follow(cx.world.hosts(), &cx.world.env, trace.from, (*address, *port), trace.entry, false);
            let had = |id| attempt(cx, trace).is_some_and(|attempt| attempt.hop(id).is_some());
            let is_too_large = had(id::why_hop_mtu_exceeded) && walk.narrow.is_some();
            matches!(outcome, PacketOutcome::Taken { .. }) && !is_too_large && !had(id::why_hop_idle_timeout)
        }
    }
}

fn answered(cx: &Context<'_>, trace: &RequestTrace) -> Finding {
    let Some(Outcome::Answered(page)) = &trace.outcome else { return Finding::note(t!(answer_no_response_yet)) };
    let (server, status) = (place_text(cx.world, RequestSource::Container(page.by)), page.status);
    let owner = cx.container_at(page.by).and_then(|(_, container)| cx.owner(container));
    let logs = owner.and_then(|service| cx.manager(&format!("docker service logs --tail 20 {}", service.name())));
    if has_failed(trace) && Criterion::ServiceWorks.accepts(page) {
        let finding = match trace.criterion {
            Criterion::Status(expected) => Finding::error(t!(cause_unexpected_status, server, status, expected)),
            _ => Finding::error(t!(cause_error_status, server, status))
                .advise(Advice::question(t!(next_other_path, status))),
        };
        // The request may be the mistake, so the swarm is not at fault.
        let is_current = !command::changed_since(cx, trace.begun);
        return finding.run(logs).harmless().rated(if is_current { Severity::Error } else { Severity::Note });
    }
    if status >= 400 {
        let is_current = status >= 500 && !command::changed_since(cx, trace.begun);
        let finding = Finding::note(t!(cause_error_status, server, status)).run(logs);
        return finding.rated(if is_current { Severity::Error } else { Severity::Note });
    }
    let lead = t!(cause_answered, server);
    let surprise = owner.and_then(|service| {
        let is_by_name = matches!(trace.from, RequestSource::Container(_));
        let clash = names::two_owners(cx, service).filter(|_| is_by_name);
        clash
            .or_else(|| Some(storage::separate_volumes(cx, service)?.rated(Severity::Warning)))
            .or_else(|| image::stale_tag(cx, service))
            .or_else(|| source_replaced(cx, trace, service))
    });
    surprise.map_or_else(
        || Finding::note(lead.clone()).run("look net".to_owned()),
        |finding| finding.after(lead.clone()).rated(Severity::Note),
    )
}

fn source_replaced(cx: &Context<'_>, trace: &RequestTrace, service: &Service) -> Option<Finding> {
    let Some(Outcome::Answered(page)) = &trace.outcome else { return None };
    attempt(cx, trace)?.hop(id::why_hop_published).filter(|_| service.needs_ingress())?;
    let finding = Finding::note(t!(cause_source_masked, service = service.name(), address = page.seen));
    Some(finding.advise(Advice::edit(t!(next_host_mode), [service])).run("look net".to_owned()))
}

/// The last request to a service came through the routing mesh, which hid the client's address.
pub(in crate::observe::why::rules) fn masked_source(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    // The address matters only to someone who has looked at the service's log.
    let reads_log = |command: &Command<'_>| command.docker.ends_with("logs") && command.output.contains("10.0.0.");
    cx.commands.iter().rev().take(3).find(|command| reads_log(command))?;
    let trace = recent(cx).find(|trace| involves(cx, trace, service))?;
    source_replaced(cx, &trace, service)
}

/// A request failed while a service was between tasks, and its settings would let that happen again.
pub(in crate::observe::why::rules) fn lost_during_update(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let trace = newest_failure(cx, &|trace| involves(cx, trace, service))?;
    let attempt = attempt(cx, &trace)?;
    early_traffic(cx, &attempt)
        .or_else(|| gap::stop_first(cx, service, trace.begun))
        .or_else(|| replicas::drained_at_once(cx, service, Some(trace.begun)))
}

/// A name was looked up on a host, or in a container that is gone.
fn outside_name(cx: &Context<'_>, trace: &RequestTrace, name: &str) -> Option<Finding> {
    if is_public_name(name) {
        let finding = Finding::note(t!(cause_no_internet, name));
        return Some(finding.advise(Advice::outside(t!(next_put_download))).run("help put".to_owned()));
    }
    let service = cx.services().find(|service| names::has_name(cx, service, name))?;
    let cause = match trace.from {
        RequestSource::Container(_) => return None,
        _ => t!(cause_name_outside, name),
    };
    Some(Finding::error(cause).advise(Advice::outside(t!(next_use_published_port))).run(cx.inspect(service)))
}
