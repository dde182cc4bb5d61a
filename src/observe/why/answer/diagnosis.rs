//! The entry points of an answer. They choose the swarm that a question is about, and the rules for its subject: a
//! service, task, node, stack, request or command.

pub(crate) use super::arrangement::{evidence_only, without_repair};

use super::arrangement::{self, Answer};
use super::{focused, overview};
use crate::i18n::{Text, id, t};
use crate::net::HostId;
use crate::observe::why::assessment::Assessment;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::explanation::{Error, Explanation};
use crate::observe::why::base::finding::{Finding, Severity, message_id, some_of};
use crate::observe::why::base::focus;
use crate::observe::why::base::question::Question;
use crate::observe::why::chain::subject::Subject;
use crate::observe::why::rules::cluster::{forced, node, quorum};
use crate::observe::why::rules::commands::{command, ping};
use crate::observe::why::rules::networking::network;
use crate::observe::why::rules::requests::{gap, request};
use crate::observe::why::rules::services::{service, stack, storage};
use crate::observe::why::rules::tasks::{exit, failure};
use crate::shell::quote;
use crate::swarm::object::{Service, Task};
use crate::swarm::world::swarms::Swarm;

/// An answer for each subject of the question's focus that something explains, with its argument of `why`.
pub(crate) fn answer_focus(question: &Question<'_>, events: focused::Events<'_>) -> Vec<(String, Explanation)> {
    let name = match question.focus.subjects.first() {
        Some(focus::Subject::Named(name)) => name,
        _ => "leader",
    };
    let swarm = &swarm_for(question, name);
    focused::answers(&Context::new(question, &question.world.only(swarm), swarm), events)
}

/// The swarm that a question is about: the one that has the service, the user's for a question without a subject, and
/// otherwise the one that the chain of events describes.
fn swarm_for(question: &Question<'_>, name: &str) -> Swarm {
    let world = question.world;
    let service = name.split('.').next().unwrap_or(name);
    let has_service = |host: HostId| {
        let leader = world.host(host).manager.as_ref().filter(|manager| manager.leads());
        leader.is_some_and(|leader| leader.state.services.values().any(|each| **each.name() == *service))
    };
    let shown = world.swarm_leader().or_else(|| world.swarm_managers().next()).map(|(host, _)| host);
    let owner = shown.into_iter().chain(world.manager_hosts().map(|host| host.id)).find(|host| has_service(*host));
    let here = matches!(name, "" | "last" | "quorum").then_some(question.here);
    let swarms = world.swarms();
    let chosen =
        [here, owner, shown].into_iter().flatten().find_map(|host| swarms.iter().find(|each| each.contains(host)));
    chosen.or(swarms.first()).cloned().unwrap_or_default()
}

/// Answers a question about a subject, or about the cluster if `name` is empty. `events` is the subject's chain of
/// events. Fails if nothing has the name.
pub(crate) fn diagnose(
    question: &Question<'_>,
    name: &str,
    events: &Result<Explanation, Error>,
) -> Result<Explanation, Error> {
    let has_failed = || question.commands.iter().any(command::is_failure);
    match name {
        "" => Ok(overview(question)),
        "last" if events.is_err() && !has_failed() => {
            Ok(arrangement::prefixed(&t!(cause_no_failed_command), overview(question)))
        }
        _ => {
            let swarm = &swarm_for(question, name);
            let answer = diagnose_subject(&Context::new(question, &question.world.only(swarm), swarm), name, events);
            if answer.is_err() && name == "partition" {
                return Ok(overview(question));
            }
            answer
        }
    }
}

/// The answer without a subject.
pub(crate) fn overview(question: &Question<'_>) -> Explanation {
    let swarm = &swarm_for(question, "");
    let world = question.world.only(swarm);
    let cx = &Context::new(question, &world, swarm);
    let others = question.world.swarms().into_iter().filter(|other| other != swarm);
    let others: Vec<Assessment> = others.map(|other| Assessment::of(question, &other)).collect();
    overview::brief(cx, &Assessment::new(cx), &others)
}

/// The finding with which [`overview`] leads, with its evidence.
pub(crate) fn leading_finding(question: &Question<'_>) -> Explanation {
    let swarm = &swarm_for(question, "");
    let world = question.world.only(swarm);
    let cx = &Context::new(question, &world, swarm);
    overview::in_full(cx, &Assessment::new(cx))
}

/// If several objects share the name, it means the first of these: a node, service, task, stack, network, volume,
/// secret or config, and a container.
fn diagnose_subject(cx: &Context<'_>, name: &str, events: &Result<Explanation, Error>) -> Result<Explanation, Error> {
    let assessment = &Assessment::new(cx);
    let answer = Answer { cx, assessment, subject: name, events: events.as_ref().ok() };
    let mut words = name.split_whitespace();
    if words.next() == Some("request") {
        let number = words.next();
        if number.is_none()
            && let Some(ping) = ping::after_last_request(cx)
        {
            return Ok(Answer { events: None, ..answer }.of(vec![ping]));
        }
        let events = events.as_ref().map_err(Clone::clone)?;
        let number = number.and_then(|text| text.trim_start_matches('#').parse().ok());
        let trace = cx.world.env.requests().request_trace(number, cx.world.now()).ok_or(Error(t!(why_no_requests)))?;
        let finding =
            if number.is_some() { gap::diagnose_past(cx, &trace) } else { request::diagnose_last(cx, &trace) };
        return Ok(answer.with_path(vec![finding], events));
    }
    if cx.service(name).is_none()
        && let Some(missing) = forced::missing_object(cx, name)
    {
        return Ok(arrangement::three_parts(cx, missing));
    }
    if let Ok(subject) = Subject::find(&cx.history, name) {
        let findings = subject_findings(cx, assessment, &subject, name);
        let service = if let Subject::Service(service) = &subject { cx.service(service) } else { None };
        let has_problem = findings.iter().any(|finding| finding.severity < Severity::Note);
        let healthy = service.filter(|service| {
            !has_problem && !assessment.faults_service(service.name()) && service::is_healthy(cx, service)
        });
        return match (events, findings.is_empty(), healthy) {
            (Err(error), true, _) => Err(error.clone()),
            (.., Some(service)) => {
                Ok(arrangement::prefixed(&t!(cause_healthy, service = service.name()), answer.of(findings)))
            }
            _ => Ok(answer.of(findings)),
        };
    }
    if events.is_ok() {
        return Ok(answer.of(Vec::new()));
    }
    if name == "quorum" {
        return Ok(answer.of(quorum::findings(cx).into_iter().chain(quorum::status(cx)).collect()));
    }
    if let Some(index) = command::last_failed(cx).filter(|_| name == "last") {
        return Ok(answer.of(vec![command::diagnose(cx, index)]));
    }
    let of_stack = diagnose_stack(cx, assessment, name);
    let kinds = [network::diagnose, storage::diagnose_volume, storage::diagnose_file, exit::diagnose];
    if let Some(findings) = of_stack.or_else(|| kinds.iter().find_map(|diagnose| diagnose(cx, name))) {
        return Ok(answer.of(command::refused(cx, &[name]).into_iter().chain(findings).collect()));
    }
    // The subject does not exist, so this stays an error even if the reason is known.
    Err(match (command::refused(cx, &[name, stack::prefix(name)]), stack::full_name(cx, name)) {
        (Some(refusal), _) => {
            let answer = answer.of(vec![refusal.after(t!(cause_never_created, name))]);
            Error(Text::deferred(move |locale| answer.render(locale).trim_end().to_owned()))
        }
        (None, Some(full)) => Error(t!(why_unknown_subject, name, hint = t!(why_did_you_mean, name = full))),
        (None, None) => unknown_subject(name, events),
    })
}

/// Diagnoses the stack with this name. `None` if it has no services.
fn diagnose_stack(cx: &Context<'_>, assessment: &Assessment, name: &str) -> Option<Vec<Finding>> {
    let services: Vec<&Service> = cx.services().filter(|service| stack::of(service) == Some(name)).collect();
    let mut found: Vec<Finding> =
        services.iter().flat_map(|service| assessment.of_service(cx, service.name())).collect();
    if found.is_empty() {
        let status = t!(cause_stack_status, stack = name, services = some_of(services.iter().map(|each| each.name())));
        found.push(Finding::note(status).run(cx.manager(&format!("docker stack ps {}", quote(name)))));
    }
    (!services.is_empty()).then_some(found)
}

/// The error of `why --events`, without its shorter list of subjects.
fn unknown_subject(name: &str, events: &Result<Explanation, Error>) -> Error {
    if name.contains(['|', '>']) {
        return Error(t!(answer_piped, name));
    }
    let Err(Error(error)) = events else { return Error(t!(answer_unknown_subject, name)) };
    let lists_subjects = error.argument("hint").is_some_and(|hint| message_id(hint) == id::why_subject_hint);
    Error(match error.argument("kind") {
        Some(kind) => t!(answer_no_rules, name, kind),
        None if lists_subjects => t!(answer_unknown_subject, name),
        None => error.clone(),
    })
}

pub(super) fn subject_findings(
    cx: &Context<'_>,
    assessment: &Assessment,
    subject: &Subject,
    name: &str,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    match subject {
        Subject::Leader => findings.extend(quorum::findings(cx)),
        Subject::Node(node) => {
            let Some(host) = cx.world.host_named(node).map(|host| cx.world.host(host)) else { return findings };
            let is_member = cx.votes(host);
            findings.extend(quorum::lost(cx).filter(|_| is_member));
            findings.extend(command::refused_on(cx, host));
            findings.extend(node::findings(cx, host));
            findings.extend(quorum::lost(cx).filter(|_| !is_member && host.disk.node.is_some()));
            let is_here = |task: &Task| cx.host_of(task).is_some_and(|other| other.id == host.id);
            findings.extend(cx.services().flat_map(|service| service::task_findings(cx, service, &is_here)));
        }
        Subject::Service(service) => {
            findings.extend(quorum::lost(cx));
            let own = assessment.of_service(cx, service).into_iter();
            findings.extend(own.map(|finding| service::with_sole_host(cx, service, finding)));
        }
        Subject::Task { service, slot, node } => {
            findings.extend(quorum::lost(cx));
            let Some(service) = cx.service(service) else { return findings };
            if let Some(old) = cx.history.replaced_task(name) {
                let task = cx.tasks(service).find(|task| task.id == old);
                return task.and_then(|task| failure::diagnose(cx, service, task)).into_iter().collect();
            }
            let is_subject = |task: &Task| {
                let is_on = |node: &str| cx.host_of(task).is_some_and(|host| *host.name == *node);
                task.slot == *slot && node.as_deref().is_none_or(is_on)
            };
            findings.extend(service::task_findings(cx, service, &is_subject));
            // Notes on the whole service do not explain one task.
            let shared = service::shared_findings(cx, service).into_iter();
            findings.extend(shared.filter(|finding| finding.severity < Severity::Note));
        }
    }
    findings
}
