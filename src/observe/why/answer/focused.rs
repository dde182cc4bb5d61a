//! Answers a question that has a [focus](crate::observe::why::base::focus), with only the findings that bear on it.

use super::arrangement::Answer;
use super::diagnosis::subject_findings;
use super::overview;
use crate::i18n::{id, t};
use crate::observe::serving::{Request, failing_probe};
use crate::observe::why::assessment::status::Serving;
use crate::observe::why::assessment::{self, Assessment, Tone, Topic};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::{Error, Explanation, Line};
use crate::observe::why::base::finding::{CHAIN_MESSAGES, Finding, Level, Severity, message_id};
use crate::observe::why::base::focus::{Aspect, Subject};
use crate::observe::why::chain::subject::Subject as Object;
use crate::observe::why::rules::advice::{change, data};
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::commands::command;
use crate::observe::why::rules::networking::{names, ports};
use crate::observe::why::rules::requests::{gap, latency};
use crate::observe::why::rules::services::replicas::{self, Replicas};
use crate::observe::why::rules::services::{configuration, obeyed, obstruction, service, storage, update};
use crate::observe::why::rules::tasks::{eviction, failure, image, placement};
use crate::swarm::network::path::RequestSource;
use crate::swarm::object::{Mode, Service, TaskState};
use crate::swarm::requests::HttpRequest;
use crate::swarm::world::{Probe, RequestTrace};
use std::sync::Arc;

/// Maximum number of subjects that are explained.
const MAX_ANSWERS: usize = 3;

type Rule = fn(&Context<'_>, &Service) -> Option<Finding>;

/// Gives the chain of events behind an argument of `why`.
pub(crate) type Events<'a> = &'a dyn Fn(&str) -> Result<Explanation, Error>;

/// Why fewer replicas run than the spec asks for.
const SHORTAGE: &[Rule] = &[
    obeyed::stops_first,
    obeyed::restart_delay,
    obeyed::slow_stop,
    obeyed::undetected_loss,
    last_drain,
    eviction::recent,
    killed_and_not_replaced,
    next_task,
];

fn rules(aspect: Aspect) -> &'static [Rule] {
    match aspect {
        Aspect::Data => &[
            storage::second_server,
            obeyed::starts_first,
            storage::lost_data,
            storage::opens_other_database,
            storage::unmounted_folder,
            storage::separate_volumes,
        ],
        Aspect::Exit => &[configuration::last_stop_killed, last_exit, failure::killed],
        Aspect::Files => &[
            stalled_release,
            obeyed::failure_action,
            obeyed::pace,
            update::status,
            storage::lost_data,
            storage::separate_volumes,
        ],
        Aspect::Release => &[
            stalled_release,
            obeyed::failure_action,
            obeyed::pace,
            update::status,
            update::skipped,
            image::stale_tag,
            obeyed::completed,
        ],
        Aspect::History => &[obeyed::concurrency, eviction::recent, last_exit, failure::killed, obeyed::replaced_tasks],
        Aspect::Placement => &[obeyed::idle_preference, placement::uneven, eviction::recent, obeyed::placement],
        Aspect::Count => &[
            obeyed::starts_first,
            replicas::not_stopped,
            replicas::stray_container,
            obeyed::slow_stop,
            obeyed::concurrency,
            skipped_nodes,
            obeyed::replica_count,
        ],
        Aspect::Spec => &[obeyed::last_edit],
        Aspect::NodeState => &[],
    }
}

/// An answer for each subject that something explains, with its argument of `why`.
pub(super) fn answers(cx: &Context<'_>, events: Events<'_>) -> Vec<(String, Explanation)> {
    let assessment = &Assessment::new(cx);
    let mut answers = Vec::new();
    let mut causes = Vec::new();
    for subject in &cx.focus.subjects {
        let Some((name, mut findings)) = findings(cx, assessment, subject) else { continue };
        if findings.first().is_some_and(|first| causes.contains(&first.cause)) {
            continue;
        }
        findings.retain(|finding| !causes.contains(&finding.cause));
        causes.extend(findings.iter().map(|finding| finding.cause.clone()));
        let findings = Vec::from_iter(findings.into_iter().map(|finding| with_callee(cx, finding)));
        let chain = if name.is_empty() { None } else { events(&name).ok() };
        let answer = Answer { cx, assessment, subject: &name, events: chain.as_ref() };
        let explanation = match (subject, &chain) {
            (Subject::Swarm | Subject::Latency(_), _) if answers.is_empty() && assessment.level > Level::Changing => {
                overview::brief(cx, assessment, &[])
            }
            (Subject::Requests(_), Some(path)) => answer.with_path(findings, path),
            _ if !findings.is_empty() => answer.in_order(findings),
            (_, Some(_)) if is_last_change_asked(cx, subject) => answer.in_order(findings),
            _ => continue,
        };
        answers.push((name, explanation));
        if answers.len() == MAX_ANSWERS {
            break;
        }
    }
    // Whatever was asked about, its changes go through the managers.
    if answers.is_empty() && assessment.control_plane.tone > Tone::Good {
        answers.push((String::new(), overview::brief(cx, assessment, &[])));
    }
    answers
}

/// Whether the question is about the very state that the subject's chain of events explains.
fn is_last_change_asked(cx: &Context<'_>, subject: &Subject) -> bool {
    match subject {
        Subject::Leader => true,
        Subject::Named(name) => cx.focus.asks_about(Aspect::NodeState) && cx.world.host_named(name).is_some(),
        _ => false,
    }
}

/// The argument of `why` for a subject, and its findings, the most telling first.
fn findings(cx: &Context<'_>, assessment: &Assessment, subject: &Subject) -> Option<(String, Vec<Finding>)> {
    Some(match subject {
        Subject::Named(name) => (name.clone(), of_name(cx, assessment, name)),
        Subject::Leader => ("leader".to_owned(), of_leader(cx, assessment)),
        Subject::Nodes => (String::new(), of_nodes(cx)),
        Subject::Reservations(resource) => (String::new(), vec![obeyed::largest_reservation(cx, resource)?]),
        Subject::Swarm => (String::new(), Vec::new()),
        Subject::Latency(_) => (String::new(), latency::findings(cx)),
        Subject::Requests(step) => {
            let trace = cx.focus.last_failure(cx.world, step.as_deref())?;
            let service = cx.with_known_state(|known| Some(gap::failed_service(known, &trace)?.name().clone()));
            (format!("request {}", trace.number), with_quorum(cx, assessment, service, of_request(cx, &trace)))
        }
        Subject::FailingPort(host, port, path) => {
            let request = Request { host: cx.world.host_named(host)?, port: *port, path: path.clone() };
            let service = cx.with_known_state(|known| Some(ports::publisher(known, *port)?.0.name().clone()));
            (publisher_name(cx, *port), with_quorum(cx, assessment, service, of_port(cx, assessment, &request)?))
        }
        Subject::OpenPort(port) => (publisher_name(cx, *port), vec![obeyed::published_port(cx, *port)?]),
        Subject::Lookup(task, name) => (task.to_string(), vec![of_lookup(cx, task, name)?]),
    })
}

fn of_leader(cx: &Context<'_>, assessment: &Assessment) -> Vec<Finding> {
    let mut findings = subject_findings(cx, assessment, &Object::Leader, "leader");
    if let Some(first) = findings.first_mut() {
        first.evidence.extend(obeyed::last_role_change(cx).map(Line::Detail));
    }
    findings
}

fn of_nodes(cx: &Context<'_>) -> Vec<Finding> {
    let hosts = cx.hosts().filter(|host| cx.node_of(host).is_some() || cx.swarm.contains(host.id));
    hosts.filter_map(|host| node::unavailable(cx, host)).chain(obeyed::last_node_edit(cx)).collect()
}

fn publisher_name(cx: &Context<'_>, port: u16) -> String {
    ports::publisher(cx, port).map(|(service, _)| service.name().to_string()).unwrap_or_default()
}

fn apply(cx: &Context<'_>, service: &Service, rules: &[Rule]) -> Vec<Finding> {
    rules.iter().filter_map(|rule| rule(cx, service)).collect()
}

fn shortage(cx: &Context<'_>, service: &Service) -> Vec<Finding> {
    if Replicas::of(cx, service).is_some_and(Replicas::is_short) { apply(cx, service, SHORTAGE) } else { Vec::new() }
}

/// Adds why a service is down, if a finding ends at the fact that it is.
fn with_callee(cx: &Context<'_>, mut finding: Finding) -> Finding {
    let callee = finding.cause.argument("callee").and_then(|name| cx.service(&name.to_string()));
    let Some(reason) = callee.and_then(|callee| service::reason(cx, callee)) else { return finding };
    finding.evidence.insert(0, Line::Detail(reason.summary()));
    finding
}

fn of_name(cx: &Context<'_>, assessment: &Assessment, name: &str) -> Vec<Finding> {
    let Ok(object) = Object::find(&cx.history, name) else { return Vec::from_iter(command::refused(cx, &[name])) };
    let mut faults = subject_findings(cx, assessment, &object, name);
    faults.sort_by_key(|finding| finding.severity);
    let (Object::Service(owner) | Object::Task { service: owner, .. }) = &object else {
        return of_host(cx, name, faults);
    };
    faults.retain(|finding| finding.severity <= Severity::Error && !finding.is_data_loss);
    let Some(service) = cx.service(owner) else {
        faults.extend(change::removal(cx, |old| **old.name() == **owner));
        return faults;
    };
    // Another slot may hold up an update, and a failing health check is only a warning.
    let of_tasks = service::task_findings(cx, service, &|_| true).into_iter();
    faults.extend(
        of_tasks.filter(|finding| finding.severity <= Severity::Warning && finding.level != Some(Level::Changing)),
    );
    faults.extend(shortage(cx, service));
    // That says more than the fault of any one task.
    faults.splice(..0, obeyed::one_node(cx, service).or_else(|| obstruction::lost_race(cx, service)));
    let mut findings = Vec::new();
    for aspect in &cx.focus.aspects {
        // A missing task falsifies most conditions, but says nothing about lost data, an exit or an update's pace.
        if *aspect > Aspect::Release {
            findings.append(&mut faults);
        }
        findings.extend(apply(cx, service, rules(*aspect)));
    }
    findings.append(&mut faults);
    if let Some(first) = findings.iter().position(update::is_stall) {
        let later = findings.split_off(first + 1);
        findings.extend(later.into_iter().filter(|finding| !finding.is(id::cause_stalled)));
    }
    // What a new task would get explains nothing while a fault keeps it from starting.
    if cx.focus.asks_about(Aspect::Files) {
        findings.extend(obeyed::mounted_files(cx, service));
    }
    findings.sort_by_key(|finding| finding.severity > Severity::Error && is_symptom(finding));
    if let (Some(first), Object::Service(_)) = (findings.first_mut(), &object) {
        first.evidence.splice(..0, obeyed::lagging_count(cx, service).map(Line::Detail));
    }
    findings
}

/// Selects from all `faults` of a name that is neither a service nor a task.
fn of_host(cx: &Context<'_>, name: &str, mut faults: Vec<Finding>) -> Vec<Finding> {
    let host = cx.world.host_named(name).map(|host| cx.world.host(host));
    if cx.focus.asks_about(Aspect::NodeState) {
        faults.extend(host.and_then(|host| obeyed::heartbeat(cx, host)));
        return faults;
    }
    faults.retain(|finding| finding.severity <= Severity::Error);
    if cx.focus.asks_about(Aspect::Placement) {
        faults.extend(host.and_then(|host| node::unavailable(cx, host)));
    }
    faults
}

/// Whether a finding only says where a request ended, or that a task is on its way.
fn is_symptom(finding: &Finding) -> bool {
    finding.is(id::cause_last_hop) || message_id(&finding.cause).is_in(CHAIN_MESSAGES)
}

/// Adds why the service that should have answered lacks replicas. That leads if `finding` is only its symptom.
fn with_shortage(cx: &Context<'_>, finding: Finding, service: Option<&Service>) -> Vec<Finding> {
    if let Some(race) = service.and_then(|service| obstruction::lost_race(cx, service)) {
        return vec![race];
    }
    let mut findings = service.map(|service| shortage(cx, service)).unwrap_or_default();
    if let Some(concentrated) = service.and_then(|service| obeyed::one_node(cx, service)) {
        return [vec![concentrated], findings].concat();
    }
    findings.retain(|other| !is_symptom(other));
    if findings.is_empty() || !is_symptom(&finding) {
        findings.insert(0, finding);
    }
    findings
}

/// Puts a lost quorum first if it keeps a service down. With a leader, a dead host costs only seconds, unless it has the data.
fn with_quorum(
    cx: &Context<'_>,
    assessment: &Assessment,
    service: Option<Arc<str>>,
    mut findings: Vec<Finding>,
) -> Vec<Finding> {
    let Some(name) = service.filter(|_| cx.quorum.is_lost()) else { return findings };
    let is_down = assessment
        .statuses
        .iter()
        .any(|status| status.name == name && status.is_short && status.serving == Serving::Nothing);
    let is_host_fault =
        findings.first().is_some_and(|first| !first.faults.is_empty() && first.severity != Severity::Outage);
    let awaits_data = || {
        cx.with_known_state(|known| {
            let mounts = known.service(&name).map(|service| data::mounts(known, service)).unwrap_or_default();
            let homes =
                mounts.iter().filter_map(|mount| mount.home(data::hosts(known)).filter(|home| mount.is_valuable(home)));
            homes.into_iter().any(|home| node::out_of_contact(known, home.host).is_some())
        })
    };
    if is_down && is_host_fault && !awaits_data() {
        let quorum = assessment.ranked.iter().find(|entry| entry.topic == Topic::Quorum);
        findings.splice(..0, quorum.map(|entry| entry.finding.clone()));
    }
    findings
}

fn of_request(cx: &Context<'_>, trace: &RequestTrace) -> Vec<Finding> {
    let service = gap::failed_service(cx, trace);
    let mut findings = with_shortage(cx, gap::diagnose_past(cx, trace), service);
    if let Some(service) = service
        && findings[0].lead.is_none()
        && !findings[0].is(id::cause_update_race)
    {
        findings[0].lead = Some(t!(cause_request_to_failed, service = service.name()));
    }
    findings
}

fn of_port(cx: &Context<'_>, assessment: &Assessment, request: &Request) -> Option<Vec<Finding>> {
    let port = request.port;
    let service = ports::publisher(cx, port).map(|(service, _)| service);
    let address = cx.world.host(request.host).interface;
    let native = Arc::new(HttpRequest { native: true, ..HttpRequest::default() });
    let plain = Probe { from: RequestSource::Outside, to: (address, port), entry: None, request: native };
    let probe = failing_probe(cx.world, request).unwrap_or(plain);
    // The survey knows a proxy's routes and every backend, whereas one probe tries one of them.
    let statuses = assessment.statuses.iter().filter(|status| service.is_some_and(|own| *own.name() == status.name));
    let surveyed = assessment::probe_failures(cx, statuses).pop().map(|entry| entry.finding);
    let own = || assessment::explain_probe(cx, &probe);
    let finding = if request.path.is_some() { own().or(surveyed) } else { surveyed.or_else(own) }?;
    // A task that is on its way explains less than an error that keeps a service behind it down.
    let is_passing = is_symptom(&finding)
        || assessment
            .entries
            .iter()
            .any(|entry| entry.level == Level::Changing && entry.finding.cause == finding.cause);
    let mut down = assessment.ranked.iter().filter(|entry| is_passing && entry.is_service_down());
    let callee = down.find(|entry| {
        service
            .zip(cx.service(&entry.subject))
            .is_some_and(|(own, other)| names::is_visible(cx, own, other, other.name()))
    });
    Some(callee.map(|entry| entry.finding.clone()).into_iter().chain(with_shortage(cx, finding, service)).collect())
}

fn of_lookup(cx: &Context<'_>, task: &str, name: &str) -> Option<Finding> {
    let (Object::Service(owner) | Object::Task { service: owner, .. }) = Object::find(&cx.history, task).ok()? else {
        return None;
    };
    let client = cx.service(&owner)?;
    let mut running = cx.running(client);
    running.sort_by_key(|(_, container)| container.task().is_none_or(|own| own.name() != task));
    let Some((host, container)) = running.first() else { return service::reason(cx, client) };
    let finding = names::unresolved(cx, &names::Client::of(cx, host, container), name);
    let finding = finding.or_else(|| names::resolved(cx, client, name))?;
    Some(match cx.services().find(|service| names::has_name(cx, service, name)) {
        Some(owner) => finding.fact(obeyed::last_network_edit(cx, owner)),
        None => obeyed::with_removed_alias(cx, finding, name),
    })
}

/// The error of a task says more than that its release waits for it, and has that as its lead.
fn stalled_release(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if !cx.is_stalled(service) {
        return None;
    }
    let mut of_tasks = service::task_findings(cx, service, &|_| true).into_iter();
    of_tasks.find(update::is_stall).or_else(|| update::status(cx, service))
}

/// Only the count of a global service depends on the nodes that it avoids.
fn skipped_nodes(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    if service.spec.mode == Mode::Global { placement::excluded_nodes(cx, service) } else { None }
}

fn last_drain(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    replicas::drained_at_once(cx, service, Some(cx.world.now()))
}

/// A crash says nothing about a shortage once its slot runs again.
fn killed_and_not_replaced(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let ended = failure::last_ended(cx, service)?;
    let mut slot = cx.tasks(service).filter(|task| task.name() == ended.name());
    if slot.any(|task| task.desired == TaskState::Running && task.status.state == TaskState::Running) {
        return None;
    }
    failure::killed(cx, service)
}

/// What the task that is to fill a slot waits for.
fn next_task(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let is_explained = obeyed::stops_first(cx, service).or_else(|| obeyed::restart_delay(cx, service)).is_some();
    service::reason(cx, service).filter(|finding| !is_explained || !is_symptom(finding))
}

/// Why the newest task that ended by itself did so.
fn last_exit(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let failed = cx.tasks(service).filter(|task| matches!(task.status.state, TaskState::Failed | TaskState::Rejected));
    failure::diagnose(
        cx,
        service,
        failed.filter(|task| cx.focus.covers(task.status.applied_at)).max_by_key(|task| task.key)?,
    )
}
