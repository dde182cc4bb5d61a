//! Rules for a command that was interrupted while it waited for services or nodes.

use crate::docker::Awaited;
use crate::i18n::{id, t};
use crate::observe::why::base::advice::{Advice, Effect};
use crate::observe::why::base::context::{Command, Context};
use crate::observe::why::base::finding::{Finding, Severity, some_of};
use crate::observe::why::rules::cluster::{node, quorum};
use crate::observe::why::rules::services::replicas::{self, Replicas};
use crate::observe::why::rules::services::service;
use crate::swarm::object::{Service, TaskState};

/// Names what a command stopped waiting for, and why that has not happened.
pub(super) fn diagnose(cx: &Context<'_>, command: &Command<'_>) -> Finding {
    let program = command.title();
    if command.awaited.contains(&Awaited::Nodes) {
        let lead = t!(cause_stopped_waiting_for_nodes, program);
        return match cx.members().find_map(|host| node::out_of_contact(cx, host)) {
            Some(absence) => absence.after(lead),
            None => Finding::note(lead).run(cx.manager("docker node ls")),
        };
    }
    let names = Vec::from_iter(command.awaited.iter().filter_map(|awaited| service_name(cx, awaited)));
    if let Some(outage) = quorum::findings(cx).into_iter().find(|finding| finding.severity == Severity::Outage) {
        return outage.after(t!(cause_stopped_waiting, program, service = some_of(&names)));
    }
    let services = names.iter().filter_map(|name| cx.service(name));
    let reasons = services.filter_map(|service| Some((service.name(), reason(cx, command, service)?)));
    match reasons.min_by_key(|(_, reason)| reason.severity) {
        Some((service, reason)) => reason.after(t!(cause_stopped_waiting, program, service)),
        None => {
            let finding = Finding::note(t!(cause_converged_since, program, services = some_of(&names)));
            finding.run(cx.manager("docker service ls"))
        }
    }
}

/// The name of an awaited service. One that has been removed keeps the word that the command used.
fn service_name(cx: &Context<'_>, awaited: &Awaited) -> Option<String> {
    let Awaited::Service(word) = awaited else { return None };
    let services = || cx.world.last_committed().into_iter().flat_map(|state| state.services.values());
    let named = services().find(|service| **service.name() == **word);
    let service = named.or_else(|| services().find(|service| service.id.text().starts_with(word)));
    Some(service.map_or_else(|| word.clone(), |service| service.name().to_string()))
}

/// Why a service has not converged, whatever the severity. `None` if it has.
fn reason(cx: &Context<'_>, command: &Command<'_>, service: &Service) -> Option<Finding> {
    let unsettled = replicas::unsettled(cx, service);
    let lacks_tasks = match Replicas::of(cx, service) {
        Some(replicas) => replicas.is_short() || replicas.running == 0,
        None => cx.tasks(service).all(|task| task.status.state != TaskState::Complete) || is_at_work(cx, service),
    };
    let mut findings = service::findings(cx, service);
    if lacks_tasks || unsettled.is_some() || cx.is_paused(service) {
        findings.extend(unsettled);
        if findings.is_empty() && is_at_work(cx, service) {
            findings.push(Finding::note(t!(cause_job_at_work)).run(cx.list_tasks(service)));
        }
    } else {
        // Between two crashes, every replica runs.
        findings.retain(|finding| finding.severity == Severity::Error);
    }
    let first = findings.into_iter().min_by_key(|finding| finding.severity)?;
    if first.is(id::cause_finished_not_restarted) {
        let finding = Finding::warning(t!(cause_awaits_replica, task = first.cause.argument("task")?));
        let setting = if command.docker == "stack deploy" { "mode: replicated-job" } else { "--mode replicated-job" };
        return Some(
            finding
                .advise(Advice::change(
                    t!(next_job_mode, setting, service = service.name()),
                    [Effect::Stops(service.name().clone())],
                ))
                .run(cx.list_tasks(service)),
        );
    }
    Some(first)
}

/// Whether a job has tasks that have yet to complete.
fn is_at_work(cx: &Context<'_>, service: &Service) -> bool {
    service.spec.mode.is_job()
        && cx.tasks(service).any(|task| task.desired <= TaskState::Complete && !task.status.state.is_terminal())
}
