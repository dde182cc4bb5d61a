//! Rules about updates and rollbacks, and about what they leave undone.

use super::obstruction::{self, finished_task};
use crate::i18n::{id, t};
use crate::observe::release::{Progress, Release, ReleaseState, Stall};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, message_id};
use crate::observe::why::chain::services::rollout;
use crate::observe::why::rules::advice::{caution, change};
use crate::observe::why::rules::tasks::failure;
use crate::observe::words::docker_name_of;
use crate::swarm::api;
use crate::swarm::object::{FailureAction, Service, Task, TaskState, UpdateState};
use crate::swarm::world::record::TraceEvent;

/// Whether two specs differ by no more than `--force`.
pub(in crate::observe::why::rules) fn is_same_spec(one: &api::TaskSpec, other: &api::TaskSpec) -> bool {
    one == other || *one == api::TaskSpec { force_update: one.force_update, ..other.clone() }
}

/// Says that a failing task has also stopped the service's update.
pub(super) fn blocked_by(cx: &Context<'_>, service: &Service, task: &Task, finding: Finding) -> Finding {
    let Some(release) = cx.release(service) else { return finding };
    if finding.severity != Severity::Error || finding.lead.is_some() {
        return finding;
    }
    let rollout = release.rollout();
    if let Some(Stall::BlockedTask(awaited)) = release.stall(cx.world)
        && awaited.status.state == task.status.state
    {
        return finding.after(t!(cause_stalled_by_task, service = service.name(), rollback = rollout.is_rollback));
    }
    match rollout.progress {
        _ if rollout.is_rollback && has_failed_before(cx, service, &service.spec.task.api) => {
            finding.after(t!(cause_rollback_to_failed))
        }
        Progress::Paused if rollout.is_rollback => finding.after(t!(cause_rollback_paused_by)),
        Progress::Paused => finding.after(t!(cause_update_paused_by)),
        _ => finding,
    }
}

/// Whether an update to this spec was paused.
fn has_failed_before(cx: &Context<'_>, service: &Service, spec: &api::TaskSpec) -> bool {
    let paused = cx.history.newest(|event| {
        matches!(event, TraceEvent::Service { name, task, update: Some((UpdateState::Paused, _)), .. }
            if name == service.name() && **task == *spec)
    });
    paused.is_some()
}

/// Whether the last update ran to its end, and was not rolled back.
pub(super) fn has_completed(cx: &Context<'_>, service: &Service) -> bool {
    let Some(rollout) = cx.rollout(service) else { return false };
    service.update_status.is_some() && !rollout.is_rollback && rollout.progress == Progress::Ended
}

/// The command that returns from a release which is failing, if only its previous spec is known to work. Any update
/// would overwrite that spec.
pub(in crate::observe::why) fn way_back(cx: &Context<'_>, service: &Service) -> Option<String> {
    cx.release(service)?.failed_task(cx.world).filter(|_| !obstruction::only_finishes(cx, service))?;
    let previous = &service.previous_spec.as_ref()?.task.api;
    if is_same_spec(previous, &service.spec.task.api) || has_failed_before(cx, service, previous) {
        return None;
    }
    cx.manager(&format!("docker service rollback -d {}", service.name()))
}

/// Says that the update which brought a failing task had already completed, and so took no failure action.
pub(in crate::observe::why::rules) fn after_monitor(
    cx: &Context<'_>,
    service: &Service,
    task: &Task,
    finding: Finding,
) -> Finding {
    let (config, spec) = (service.spec.update, &service.spec.task.api);
    let is_complete = has_completed(cx, service);
    let has_changed = service.previous_spec.as_ref().is_some_and(|previous| !is_same_spec(&previous.task.api, spec));
    let is_old_failure = |old: &Task| rollout::is_outdated(old, service) && old.status.state == TaskState::Failed;
    let applies = is_complete
        && has_changed
        && !finding.is(id::cause_unhealthy_without_callee)
        && finding.severity == Severity::Error
        && config.max_failure_ratio_bits == 0
        && !rollout::is_outdated(task, service)
        && cx.container_of(task).and_then(failure::lifetime).is_some()
        && !cx.tasks(service).any(is_old_failure);
    match config.failure_action {
        FailureAction::Rollback if applies => {
            finding.after(t!(cause_failed_after_monitor, monitor = config.monitor)).fact(t!(evidence_raise_monitor))
        }
        FailureAction::Pause if applies => finding.fact(t!(evidence_after_monitor, monitor = config.monitor)),
        _ => finding,
    }
}

/// A Pending task has an earlier spec, and an update or a rollback has yet to replace it.
pub(super) fn replaces_pending(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let rollback = cx.rollout(service).filter(|rollout| rollout.is_running())?.is_rollback;
    let finding = Finding::note(t!(cause_replacing_pending, is_pending = true)).after(t!(
        cause_under_way,
        service = service.name(),
        rollback
    ));
    (!is_same_spec(&task.spec.api, &service.spec.task.api)).then(|| finding.run(cx.list_tasks(service)))
}

/// The finding about a task, unless a rollback that is under way is about to end the failure with the task.
pub(super) fn unless_rolled_back(cx: &Context<'_>, service: &Service, task: &Task, finding: Finding) -> Finding {
    let is_rolling_back = cx.rollout(service).is_some_and(|rollout| rollout.is_rollback && rollout.is_running());
    match replaces_pending(cx, service, task) {
        Some(note) if is_rolling_back && finding.severity < Severity::Note && finding.faults.is_empty() => {
            let cause = t!(cause_replacing_pending, is_pending = false);
            Finding { cause, ..note }.fact(finding.summary()).harms(Level::Changing)
        }
        _ => finding,
    }
}

/// An update of a global service has left the old task on a paused node.
pub(in crate::observe::why) fn skipped(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut tasks =
        cx.tasks(service).filter(|task| service.spec.mode.is_by_node() && task.desired == TaskState::Running);
    let host = cx.host_of(tasks.find(|task| rollout::skipped_task_note(cx.world, task, service).is_some())?)?;
    let finding = Finding::warning(t!(cause_update_skipped, service = service.name(), node = host.name));
    Some(finding.harmless().run(cx.list_tasks(service)))
}

/// An update that is stalled or paused, was rolled back, or is still in progress.
pub(in crate::observe::why) fn status(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let release = cx.release(service)?;
    if let Some(finding) = stalled(cx, service, release) {
        return Some(finding);
    }
    let rollout = release.rollout();
    match (rollout.progress, release.state()) {
        (Progress::Paused, _) => Some(paused(cx, service, release)),
        (_, ReleaseState::RolledBack) => Some(rolled_back(cx, service, release)),
        (Progress::Running, _) => {
            let finding = Finding::note(rollout::update_wait_note(cx.world, service)?);
            let overlaps = !rollout.is_rollback && rollout.starts_first();
            let finding = finding.fact(overlaps.then(|| t!(evidence_tasks_overlap)));
            Some(finding.harms(Level::Changing).run(cx.list_tasks(service)))
        }
        (Progress::Ended, _) => None,
    }
}

/// Whether a finding only says that a rollout is paused or waits. The error of a task then says more.
pub(super) fn is_status(finding: &Finding) -> bool {
    let is_pause = finding.severity == Severity::Warning && finding.lead == Some(t!(cause_update_paused_by));
    is_pause
        || [id::cause_update_paused, id::cause_stalled, id::why_update_awaits_task]
            .contains(&message_id(&finding.cause))
}

/// Whether a finding says that a release is stalled.
pub(in crate::observe::why) fn is_stall(finding: &Finding) -> bool {
    finding.is(id::cause_stalled)
        || finding.lead.as_ref().is_some_and(|lead| message_id(lead) == id::cause_stalled_by_task)
}

/// Whether it says so of this service.
pub(in crate::observe::why) fn is_stall_of(finding: &Finding, service: &str) -> bool {
    let mut names = finding.lead.iter().chain([&finding.cause]).filter_map(|text| text.argument("service"));
    is_stall(finding) && names.next().is_some_and(|name| name.to_string() == service)
}

/// Whether a finding says that Swarm has rolled an update back.
pub(in crate::observe::why) fn is_rollback_report(finding: &Finding) -> bool {
    finding.lead.iter().chain([&finding.cause]).any(|text| message_id(text) == id::cause_rolled_back)
}

/// Why the task that stopped a release failed, if a rule knows.
fn reason(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<Finding> {
    let finding = failure::diagnose(cx, service, release.failed_task(cx.world)?)?;
    (finding.severity == Severity::Error).then(|| finding.rated(Severity::Warning))
}

/// The advice and the command that finish a stalled or paused release. `None` if its own tasks have crashed.
pub(in crate::observe::why) fn resumption(cx: &Context<'_>, service: &Service) -> Option<(Advice, String)> {
    let release = cx.release(service)?;
    if let Some(removal) = obstruction::removal(cx, service) {
        return Some(removal);
    }
    if !cx.is_stalled(service) && !cx.is_paused(service) {
        return None;
    }
    if release.failed_task(cx.world).is_some_and(|task| failure::has_exited(cx, task)) {
        return None;
    }
    Some((Advice::command(t!(next_resume_stalled)), cx.update(service, "--force")?))
}

fn stalled(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<Finding> {
    let mut finding = Finding::error(release.stall_sentence(cx.world)?);
    if let Some(Stall::BlockedTask(_)) = release.stall(cx.world) {
        finding = finding.fact(release.error(cx.world).map(|text| t!(answer_sentence, text)));
    }
    Some(match resumption(cx, service) {
        Some((_, command)) if caution::empties(cx, &command, service) => finding.instead(
            Advice::edit(t!(next_resume_loses_data, service = service.name()), [service]),
            cx.list_tasks(service),
        ),
        Some((advice, command)) => finding.instead(advice, command),
        None => match way_back(cx, service) {
            Some(command) => finding.instead(Advice::command(t!(next_rollback)), command),
            None => finding.run(cx.list_tasks(service)),
        },
    })
}

fn paused(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Finding {
    if let Some(task) = finished_task(cx, release) {
        let cause = t!(cause_update_paused_by_exit, service = service.name(), task = docker_name_of(task));
        let (advice, command) = resumption(cx, service).unzip();
        return Finding::warning(cause).instead(advice, command);
    }
    let finding = match reason(cx, service, release) {
        Some(finding) if !release.rollout().is_rollback => finding.after(t!(cause_update_paused_by)),
        _ => {
            let status = service.update_status.iter().map(|status| &*status.message);
            let finding = Finding::warning(t!(cause_update_paused, service = service.name()));
            let error = release.error(cx.world).map(|text| t!(answer_sentence, text));
            finding.fact(error).quote(t!(evidence_status), status)
        }
    };
    if let Some((advice, command)) = obstruction::removal(cx, service) {
        return finding.instead(advice, command);
    }
    match way_back(cx, service) {
        Some(command) => finding.instead(Advice::command(t!(next_rollback)), command),
        None => finding.instead(Advice::command(t!(next_resume_update)), cx.update(service, "--force")),
    }
}

/// This is reported until the service gets another spec, because the user's release has still not arrived.
fn rolled_back(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Finding {
    let lead = t!(cause_rolled_back, service = service.name());
    let finding = match reason(cx, service, release) {
        Some(finding) => finding.after(lead),
        None => {
            let error = release.error(cx.world).map(|text| t!(answer_sentence, text));
            Finding::warning(lead).fact(error).run(cx.list_tasks(service))
        }
    };
    let finding = Finding { is_past: true, ..finding };
    let reminder = change::was_last_deployed(cx, service).then(|| change::stack_file_reminder(&finding));
    finding.observed(reminder)
}
