//! Diagnoses a service: finds the tasks that are in trouble, and hands each to the rules for its stage.

use super::{configuration, stack, update};
use crate::i18n::t;
use crate::observe::WorldView;
use crate::observe::faults::FaultId;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, message_id};
use crate::observe::why::chain::services::rollout;
use crate::observe::why::chain::tasks::pending;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::commands::command;
use crate::observe::why::rules::networking::{endpoint_mode, network};
use crate::observe::why::rules::requests::{overload, request};
use crate::observe::why::rules::tasks::{deadlock, exit, failure, placement, running};
use crate::observe::words::docker_name_of;
use crate::swarm::object::{Mode, NodeKey, Service, Task, TaskState};
use crate::swarm::scheduler::Filter;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of troubled slots that are examined in one service.
const MAX_SLOTS: usize = 12;
/// Maximum number of slots that are examined if their tasks are only on their way.
const MAX_STARTING: usize = 2;

/// Why a slot is worth examining, most urgent first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Suspicion {
    Failing,
    HasFailed,
    Starting,
}

/// The tasks of one slot, or of one node in a global service, oldest first. The newest that is meant to run comes last.
type Slot<'a> = Vec<&'a Task>;

/// Everything that the rules find in a service.
pub(in crate::observe::why) fn findings(cx: &Context<'_>, service: &Service) -> Vec<Finding> {
    let mut findings = task_findings(cx, service, &|_| true);
    let has_error = findings.iter().any(|finding| finding.severity == Severity::Error);
    let mut shared = shared_findings(cx, service);
    if has_error {
        shared.retain(|finding| !update::is_status(finding));
    }
    findings.extend(shared);
    findings
}

/// Adds to a finding about a host that is off that it had all of a service's replicas. Without a leader, no rule about
/// tasks can say so.
pub(in crate::observe::why) fn with_sole_host(cx: &Context<'_>, service: &str, finding: Finding) -> Finding {
    let (None, Some(store)) = (cx.state, cx.world.last_committed()) else { return finding };
    let Some(own) = store.service_named(service) else { return finding };
    let running = store.tasks_of_service(own.key).filter(|task| task.status.state == TaskState::Running);
    let wanted = running.filter(|task| task.desired == TaskState::Running);
    let hosts: Vec<_> = wanted.filter_map(|task| Some(store.nodes.get(task.node?)?.host)).collect();
    if hosts.len() < 2 || hosts.iter().any(|host| *host != hosts[0]) {
        return finding;
    }
    let host = cx.world.host(hosts[0]);
    if node::powered_off(cx, host).is_none_or(|off| off.cause != finding.cause) {
        return finding;
    }
    finding.fact(t!(evidence_sole_host, service, count = hosts.len(), node = host.name))
}

/// Whether all of a service's tasks run, none is failing its health check, and no update is under way.
pub(in crate::observe::why) fn is_healthy(cx: &Context<'_>, service: &Service) -> bool {
    let wanted = match service.spec.mode {
        Mode::Replicated { replicas } => replicas as usize,
        Mode::Global => cx.tasks(service).filter(|task| task.desired <= TaskState::Running).count(),
        _ => return false,
    };
    let running = cx.running(service);
    let passes = running.iter().all(|(host, container)| {
        node::out_of_contact(cx, host).is_none()
            && cx.health(container).is_none_or(|health| health.failing_streak() == 0)
    });
    let is_settled = !cx.is_rolling_out(service) && !cx.is_paused(service);
    wanted > 0 && running.len() == wanted && passes && is_settled
}

/// The most serious reason why a service's tasks do not run, for a rule about another object.
pub(in crate::observe::why) fn reason(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    cx.nested(|| {
        let findings = task_findings(cx, service, &|_| true).into_iter();
        findings.chain(configuration::without_tasks(cx, service)).min_by_key(|finding| finding.severity)
    })
}

/// The findings that do not belong to one task.
pub(in crate::observe::why) fn shared_findings(cx: &Context<'_>, service: &Service) -> Vec<Finding> {
    let names = [&**service.name(), stack::of(service).unwrap_or_default()];
    let mut findings = Vec::from_iter(command::refused(cx, &names));
    findings.extend(update::status(cx, service));
    let failure = request::current_failure(cx, &|trace| request::involves(cx, trace, service));
    let overload = overload::of_service(cx, service);
    let is_repeated = |overload: &Finding| {
        failure.as_ref().is_some_and(|failure| message_id(&failure.cause) == message_id(&overload.cause))
    };
    findings.extend(overload.filter(|overload| !is_repeated(overload)));
    findings.extend(failure);
    findings.extend(network::of_service(cx, service));
    findings.extend(endpoint_mode::of_service(cx, service));
    findings.extend(configuration::RULES.iter().filter_map(|rule| rule(cx, service)));
    findings
}

fn slots<'a>(cx: &Context<'a>, service: &Service) -> Vec<Slot<'a>> {
    let mut slots: BTreeMap<(u32, Option<NodeKey>), Slot<'a>> = BTreeMap::new();
    let iteration = service.job_status.map(|status| status.iteration);
    for task in cx.tasks(service).filter(|task| task.desired != TaskState::Remove && task.job_iteration == iteration) {
        slots.entry((task.slot, task.node.filter(|_| service.spec.mode.is_by_node()))).or_default().push(task);
    }
    for slot in slots.values_mut() {
        // With start-first, an old task is meant to run too. It must not come between a new task and its predecessors.
        if let Some(index) = slot.iter().rposition(|task| task.desired <= TaskState::Complete) {
            slot[index..].rotate_left(1);
        }
    }
    slots.into_values().collect()
}

/// The state in which a slot's tasks have ended more than once, unless the present one has outlived them.
pub(in crate::observe::why) fn restart_loop(cx: &Context<'_>, service: &Service) -> Option<TaskState> {
    cx.tasks(service).filter(|task| matches!(task.status.state, TaskState::Failed | TaskState::Complete)).nth(1)?;
    slots(cx, service).iter().filter(|slot| slot.len() > 2).take(MAX_SLOTS).find_map(|slot| {
        let (task, older) = slot.split_last().filter(|(task, _)| task.desired <= TaskState::Running)?;
        if task.status.state != TaskState::Running {
            let alike = older.iter().rev().take(2).filter(|old| old.spec.api == task.spec.api);
            let has_exited = alike.filter(|old| failure::has_exited(cx, old)).count() == 2;
            return has_exited.then_some(older.last()?.status.state);
        }
        let finding = running::restart_loop(cx, service, task, older)?;
        (finding.severity == Severity::Error && finding.level.is_none()).then_some(older.last()?.status.state)
    })
}

/// One finding for each kind of trouble in the slots that have a selected task.
pub(in crate::observe::why) fn task_findings(
    cx: &Context<'_>,
    service: &Service,
    selects: &dyn Fn(&Task) -> bool,
) -> Vec<Finding> {
    let mut suspects = Vec::new();
    for slot in slots(cx, service).into_iter().filter(|slot| slot.iter().any(|task| selects(task))) {
        suspects.extend(suspicion(cx, service, &slot).map(|suspicion| (suspicion, slot)));
    }
    // A restart loop has the newest tasks, so it stays in view among many slots that failed once.
    if suspects.len() > MAX_SLOTS {
        suspects.sort_by_key(|(suspicion, slot)| (*suspicion, Reverse(slot.last().map(|task| task.key))));
    }
    let (starting, troubled): (Vec<_>, Vec<_>) = suspects.iter().partition(|(kind, _)| *kind == Suspicion::Starting);
    let examined = troubled.into_iter().take(MAX_SLOTS).chain(starting.into_iter().take(MAX_STARTING));
    let found = examined.filter_map(|(_, slot)| {
        let task = *slot.last()?;
        Some((task, update::unless_rolled_back(cx, service, task, diagnose_slot(cx, service, slot)?)))
    });
    let mut kinds = BTreeSet::new();
    let distinct =
        found.filter(|(_, finding)| kinds.insert((finding.severity, finding.level, message_id(&finding.cause))));
    distinct.map(|(task, finding)| update::blocked_by(cx, service, task, finding)).collect()
}

/// A quick test that spares most slots the rules, some of which search the whole trace.
fn suspicion(cx: &Context<'_>, service: &Service, slot: &[&Task]) -> Option<Suspicion> {
    let (&task, older) = slot.split_last()?;
    let has_ended =
        |task: &Task| matches!(task.status.state, TaskState::Complete | TaskState::Failed | TaskState::Rejected);
    let is_lost = || cx.host_of(task).is_some_and(|host| node::out_of_contact(cx, host).is_some());
    let has_failed = older.iter().any(|old| has_ended(old));
    match task.status.state {
        TaskState::Complete if service.spec.mode.is_job() => None,
        TaskState::Complete if task.desired > TaskState::Complete => Some(Suspicion::HasFailed),
        _ if task.desired > TaskState::Complete => pending::no_restart_reason(task).map(|_| Suspicion::Failing),
        _ if task.status.err.is_some() || has_ended(task) || is_lost() => Some(Suspicion::Failing),
        TaskState::Running if running::has_symptom(cx, task) => Some(Suspicion::Failing),
        TaskState::Running => has_failed.then_some(Suspicion::HasFailed),
        _ if has_failed => Some(Suspicion::Failing),
        _ => Some(Suspicion::Starting),
    }
}

fn diagnose_slot(cx: &Context<'_>, service: &Service, slot: &[&Task]) -> Option<Finding> {
    let (&task, older) = slot.split_last()?;
    // A task with another spec says nothing about this one.
    let previous = older.last().copied().filter(|previous| previous.spec.api == task.spec.api);
    let state = task.status.state;
    if task.desired > TaskState::Complete {
        return abandoned(cx, service, task);
    }
    if let Some(host) = cx.host_of(task)
        && let Some(finding) = node::out_of_contact(cx, host)
    {
        return Some(finding.after(t!(cause_task_on_node, task = docker_name_of(task), node = host.name)));
    }
    let failed = |task: &Task| Some(update::after_monitor(cx, service, task, failure::diagnose(cx, service, task)?));
    let finding = match state {
        TaskState::Running => return running::diagnose(cx, service, task, older),
        TaskState::New => network::waiting_for_address(cx, service, task).or_else(|| waiting(cx, service, task)),
        TaskState::Pending if older.last().is_some_and(|old| awaits_port_of(cx, task, old)) => None,
        TaskState::Pending if task.status.err.is_some() => {
            update::replaces_pending(cx, service, task).or_else(|| placement::diagnose(cx, service, task))
        }
        _ => network::waiting_for_address(cx, service, task)
            .or_else(|| deadlock::diagnose(cx, service))
            .or_else(|| failed(task))
            .or_else(|| failed(previous?))
            .or_else(|| failure::interrupted(cx, task).or_else(|| failure::interrupted(cx, previous?)))
            .or_else(|| waiting(cx, service, task)),
    }?;
    Some(if finding.severity == Severity::Note { finding.harms(Level::Changing) } else { finding })
}

/// Whether a task only waits for the host-mode port of the one that it replaces, which is stopping.
fn awaits_port_of(cx: &Context<'_>, task: &Task, old: &Task) -> bool {
    task.error_cause().is_some_and(|cause| cause.is_rejection_by(Filter::HostPort))
        && old.desired == TaskState::Shutdown
        && old.status.state == TaskState::Running
        && cx.host_of(old).is_some_and(|host| node::out_of_contact(cx, host).is_none())
}

/// The restart policy has left a slot empty.
fn abandoned(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let reason = pending::no_restart_reason(task)?;
    // A global service is not meant to run on a node that it has left.
    if service.spec.mode.is_by_node() && !task.status.state.is_terminal() || rollout::is_outdated(task, service) {
        return None;
    }
    if service.spec.mode.is_by_node() && task.status.state == TaskState::Shutdown {
        return None;
    }
    let name = docker_name_of(task);
    if failure::has_finished(cx, task) {
        let finding = Finding::note(t!(cause_finished_not_restarted, task = name, reason))
            .advise(Advice::command(t!(next_run_again)));
        return Some(finding.run(cx.update(service, "--force")).setting(cx.list_tasks(service)));
    }
    let lead = t!(cause_not_restarted, task = name, reason);
    let restart =
        |finding: Finding| finding.advise(Advice::command(t!(next_run_again))).run(cx.update(service, "--force"));
    Some(match failure::diagnose(cx, service, task) {
        Some(finding) if finding.severity == Severity::Error => finding.after(lead).fact(t!(evidence_needs_update)),
        Some(finding) if exit::is_start_order(&finding) => restart(finding.after(lead).rated(Severity::Error)),
        _ if task.status.state == TaskState::Complete && failure::has_ended_from_outside(cx, task) => {
            restart(Finding::error(t!(cause_stopped_not_restarted, task = name, reason)))
        }
        _ => restart(Finding::error(lead)),
    })
}

/// A task that is on its way.
fn waiting(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let view = WorldView(cx.world).task(task, cx.state?);
    let name = docker_name_of(task);
    if let Some(container) = cx.container_of(task).filter(|container| container.runs())
        && let Some(health) = container.health.as_ref().filter(|_| task.status.state == TaskState::Starting)
    {
        let cause = t!(cause_awaiting_health, task = name, interval = health.check().interval);
        let finding = exit::with_probe(Finding::warning(cause).harms(Level::Changing), container);
        return Some(finding.advise(Advice::question(t!(next_wait))).run(format!("wait {}", health.check().interval)));
    }
    let lead = t!(cause_task_not_running_yet, task = name);
    let registry = cx.faults().iter().find(|fault| fault.id == FaultId::Registry);
    if task.status.state == TaskState::Preparing
        && let Some(finding) = cx
            .host_of(task)
            .and_then(node::slow_creation)
            .or_else(|| registry.filter(|_| !cx.world.env.registry.is_down()).map(|fault| Finding::of_fault(cx, fault)))
    {
        return Some(finding.after(lead));
    }
    let note = pending::waiting_note(&cx.history, &view)?;
    Some(Finding::note(note).after(lead).run(cx.list_tasks(service)))
}
