//! The answer of `why`: a cause, its evidence and the next command to try, from rules that examine the present state.
//!
//! A rule is a function that returns a [`Finding`] if its cause is present, and nothing otherwise. Each module has a
//! table of the rules for one kind of object, with the more specific rules first. See docs/why.md.

mod answer;
mod command;
mod configuration;
mod context;
mod deadlock;
mod exit;
mod failure;
mod finding;
mod image;
mod membership;
mod names;
mod network;
mod node;
mod overload;
mod placement;
mod ports;
mod proxy;
mod quorum;
mod refusal;
mod request;
mod service;
mod stack;
mod storage;

pub(crate) use context::Command;

use super::subject::Subject;
use super::{Error, Explanation};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::shell::quote;
use crate::swarm::object::Task;
use crate::swarm::world::World;
use answer::Answer;
use context::Context;
use finding::{Finding, Severity, argument, message_id};

/// What is asked, and where.
pub(crate) struct Question<'a> {
    pub(crate) world: &'a World,
    /// Empty for the whole cluster.
    pub(crate) subject: &'a str,
    /// The host on which a suggested command will be typed.
    pub(crate) here: HostId,
    /// The completed commands, oldest first.
    pub(crate) commands: &'a [Command<'a>],
    /// The subject's chain of events.
    pub(crate) events: &'a Result<Explanation, Error>,
}

/// Answers a question. Fails if nothing has the subject's name.
pub(crate) fn diagnose(question: &Question<'_>) -> Result<Explanation, Error> {
    let (cx, name) = (&Context::new(question), question.subject);
    let answer = Answer { subject: name, events: question.events.as_ref().ok() };
    if name.is_empty() {
        return Ok(answer::overview(cluster_findings(cx)));
    }
    let mut words = name.split_whitespace();
    if words.next() == Some("request") {
        let number = words.next();
        if let Some(ping) = request::newer_ping(cx).filter(|_| number.is_none()) {
            return Ok(Answer { events: None, ..answer }.of(vec![ping]));
        }
        let events = question.events.as_ref().map_err(Clone::clone)?;
        let number = number.and_then(|text| text.trim_start_matches('#').parse().ok());
        let trace = cx.world.env.requests().request_trace(number, cx.world.now()).ok_or(Error(t!(why_no_requests)))?;
        let finding = if number.is_some() { request::diagnose(cx, &trace) } else { request::diagnose_last(cx, &trace) };
        return Ok(answer::with_path(finding, events));
    }
    if let Ok(subject) = Subject::find(&cx.history, name) {
        let findings = subject_findings(cx, &subject, name);
        let service = if let Subject::Service(service) = &subject { cx.service(service) } else { None };
        let has_problem = findings.iter().any(|finding| finding.severity < Severity::Note);
        let healthy = service.filter(|service| !has_problem && service::is_healthy(cx, service));
        return match (question.events, findings.is_empty(), healthy) {
            (Err(error), true, _) => Err(error.clone()),
            (.., Some(service)) => {
                Ok(answer::prefixed(t!(cause_healthy, service = service.name()), answer.of(findings)))
            }
            _ => Ok(answer.of(findings)),
        };
    }
    if question.events.is_ok() {
        return Ok(answer.of(Vec::new()));
    }
    match name {
        "quorum" => return Ok(answer.of(quorum::findings(cx).into_iter().chain(quorum::status(cx)).collect())),
        "last" => {
            return Ok(match command::last_failed(cx) {
                Some(index) => answer.of(vec![command::diagnose(cx, index)]),
                None => answer::without_failed_command(cluster_findings(cx)),
            });
        }
        _ => {}
    }
    let kinds = [stack::diagnose, network::diagnose, storage::diagnose_volume, storage::diagnose_file, exit::diagnose];
    if let Some(findings) = kinds.iter().find_map(|diagnose| diagnose(cx, name)) {
        return Ok(answer.of(command::refused(cx, &[name]).into_iter().chain(findings).collect()));
    }
    // The subject does not exist, so this stays an error even if the reason is known.
    Err(match (command::refused(cx, &[name, stack::prefix(name)]), stack::full_name(cx, name)) {
        (Some(refusal), _) => {
            let answer = answer.of(vec![refusal.after(t!(cause_never_created, name))]);
            Error(Text::deferred(move |locale| answer.render(locale).trim_end().to_owned()))
        }
        (None, Some(full)) => Error(t!(why_unknown_subject, name, hint = t!(why_did_you_mean, name = full))),
        (None, None) => unknown_subject(name, question.events),
    })
}

/// The error of `why --events`, without its shorter list of subjects.
fn unknown_subject(name: &str, events: &Result<Explanation, Error>) -> Error {
    let Err(Error(error)) = events else { return Error(t!(answer_unknown_subject, name)) };
    let lists_subjects = argument(error, "hint").is_some_and(|hint| message_id(hint) == "why_subject_hint");
    Error(match argument(error, "kind") {
        Some(kind) => t!(answer_no_rules, name, kind),
        None if lists_subjects => t!(answer_unknown_subject, name),
        None => error.clone(),
    })
}

fn subject_findings(cx: &Context<'_>, subject: &Subject, name: &str) -> Vec<Finding> {
    let mut findings = Vec::new();
    match subject {
        Subject::Leader => findings.extend(quorum::findings(cx)),
        Subject::Node(node) => {
            let Some(host) = cx.world.host_named(node).map(|host| cx.world.host(host)) else { return findings };
            let is_member = cx.world.raft_members().iter().any(|member| member.host.id == host.id);
            findings.extend(quorum::lost(cx).filter(|_| is_member));
            findings.extend(command::refused_on(cx, host));
            findings.extend(node::findings(cx, host));
            findings.extend(quorum::lost(cx).filter(|_| !is_member && host.disk.node.is_some()));
            let is_here = |task: &Task| cx.host_of(task).is_some_and(|other| other.id == host.id);
            findings.extend(cx.services().flat_map(|service| service::task_findings(cx, service, &is_here)));
        }
        Subject::Service(service) => {
            findings.extend(quorum::lost(cx));
            findings.extend(cx.service(service).into_iter().flat_map(|service| service::findings(cx, service)));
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

/// Every finding in the cluster, with the command that shows it in full.
fn cluster_findings(cx: &Context<'_>) -> Vec<(String, Finding)> {
    let mut all = Vec::new();
    let mut add = |subject: &str, findings: Vec<Finding>| {
        let is_current = |finding: &Finding| finding.lead != Some(t!(cause_earlier_request));
        all.extend(findings.into_iter().filter(is_current).map(|finding| (format!("why {}", quote(subject)), finding)));
    };
    add("quorum", quorum::findings(cx));
    for host in cx.world.hosts() {
        // A spare host that was never meant to join is not a problem.
        if host.disk.node.is_some() || cx.node_of(host).is_some() || node::stopped(cx, host).is_some() {
            add(&host.name, node::findings(cx, host));
        }
    }
    for service in cx.services() {
        add(service.name(), service::findings(cx, service));
    }
    add("request", request::current_failure(cx, &|_| true).into_iter().collect());
    add("last", command::unresolved(cx).into_iter().collect());
    for network in cx.networks() {
        add(network.name(), network::findings(cx, network));
    }
    all
}
