//! Rules about updates and rollbacks, and about what they leave undone.

use super::assessment::Level;
use super::context::Context;
use super::finding::{Finding, Severity, message_id};
use super::{change, failure};
use crate::i18n::t;
use crate::observe::why::rollout;
use crate::swarm::api;
use crate::swarm::object::{FailureAction, Service, Task, TaskState, UpdateOrder, UpdateState};
use crate::swarm::world::record::TraceEvent;

/// Whether two specs differ by no more than `--force`.
pub(super) fn is_same_spec(one: &api::TaskSpec, other: &api::TaskSpec) -> bool {
    one == other || *one == api::TaskSpec { force_update: one.force_update, ..other.clone() }
}

/// Says that a failing task has also stopped the service's update.
pub(super) fn blocked_by(cx: &Context<'_>, service: &Service, finding: Finding) -> Finding {
    let Some(status) = service.update_status.as_ref().filter(|_| finding.severity == Severity::Error) else {
        return finding;
    };
    let is_rollback = !matches!(status.state, UpdateState::Updating | UpdateState::Paused | UpdateState::Completed);
    match status.state {
        _ if finding.lead.is_some() => finding,
        _ if is_rollback && has_failed_before(cx, service, &service.spec.task.api) => {
            finding.after(t!(cause_rollback_to_failed))
        }
        UpdateState::Paused => finding.after(t!(cause_update_paused_by)),
        UpdateState::RollbackPaused => finding.after(t!(cause_rollback_paused_by)),
        UpdateState::Updating if message_id(&finding.cause).starts_with("cause_pending") => {
            finding.after(t!(cause_update_waits))
        }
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

/// Says that the update which brought a failing task had already completed, and so took no failure action.
pub(super) fn after_monitor(cx: &Context<'_>, service: &Service, task: &Task, finding: Finding) -> Finding {
    let (config, spec) = (service.spec.update, &service.spec.task.api);
    let is_complete = service.update_status.as_ref().is_some_and(|status| status.state == UpdateState::Completed);
    let has_changed = service.previous_spec.as_ref().is_some_and(|previous| !is_same_spec(&previous.task.api, spec));
    let is_old_failure = |old: &Task| rollout::is_outdated(old, service) && old.status.state == TaskState::Failed;
    let applies = is_complete
        && has_changed
        && !finding.is("cause_unhealthy_without_callee")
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
    let rollback = match service.update_status.as_ref()?.state {
        UpdateState::RollbackStarted => true,
        UpdateState::Updating => false,
        _ => return None,
    };
    let finding =
        Finding::note(t!(cause_replacing_pending)).after(t!(cause_under_way, service = service.name(), rollback));
    (!is_same_spec(&task.spec.api, &service.spec.task.api)).then(|| finding.run(cx.list_tasks(service)))
}

/// An update of a global service has left the old task on a paused node.
pub(super) fn skipped(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut tasks =
        cx.tasks(service).filter(|task| service.spec.mode.is_by_node() && task.desired == TaskState::Running);
    let host = cx.host_of(tasks.find(|task| rollout::skipped_task_note(cx.world, task, service).is_some())?)?;
    let finding = Finding::warning(t!(cause_update_skipped, service = service.name(), node = host.name));
    Some(finding.harmless().run(cx.list_tasks(service)))
}

/// Whether a service's last rollback followed a failed update, as opposed to a command.
fn has_rolled_back_itself(cx: &Context<'_>, service: &Service) -> bool {
    let events = cx.history.records.iter().rev().map(|record| &record.what);
    let mut starts = events.filter_map(|event| match event {
        TraceEvent::Service { name, update: Some((UpdateState::RollbackStarted, message)), .. }
            if name == service.name() =>
        {
            Some(message)
        }
        _ => None,
    });
    starts.next().is_some_and(|message| message.contains("due to failure"))
}

/// An update that is paused, was rolled back, or is still in progress.
pub(super) fn status(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let (status, name) = (service.update_status.as_ref()?, service.name());
    let message = [&*status.message];
    Some(match status.state {
        UpdateState::Completed => return None,
        UpdateState::Paused | UpdateState::RollbackPaused => {
            let finding = Finding::warning(t!(cause_update_paused, service = name)).quote(t!(evidence_status), message);
            finding.advise(t!(next_resume_update)).run(cx.update(service, "--force"))
        }
        UpdateState::RollbackStarted | UpdateState::RollbackCompleted if has_rolled_back_itself(cx, service) => {
            let mut failed: Vec<&Task> = cx.tasks(service).filter(|task| rollout::is_outdated(task, service)).collect();
            failed.sort_by_key(|task| std::cmp::Reverse(task.key));
            let lead = t!(cause_rolled_back, service = name);
            let reason = failed.into_iter().find_map(|task| failure::diagnose(cx, service, task));
            let finding = match reason.filter(|finding| finding.severity == Severity::Error) {
                Some(finding) => finding.after(lead).rated(Severity::Warning),
                None => Finding::warning(lead).run(cx.list_tasks(service)),
            };
            finding.observed(change::was_last_deployed(cx, service).then(|| t!(next_correct_stack_file)))
        }
        _ => {
            let finding = Finding::note(rollout::update_wait_note(cx.world, service)?);
            let overlaps =
                status.state == UpdateState::Updating && service.spec.update.order == UpdateOrder::StartFirst;
            let finding = finding.fact(overlaps.then(|| t!(evidence_tasks_overlap)));
            finding.harms(Level::Changing).run(cx.list_tasks(service))
        }
    })
}
