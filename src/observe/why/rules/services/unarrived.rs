//! The releases that have not arrived, and the error that has stopped each one or holds it up.

use super::service;
use crate::i18n::{Text, t};
use crate::observe::release::{Release, ReleaseState};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Severity};
use crate::observe::why::rules::tasks::failure;
use crate::swarm::object::{Service, TaskState};

/// Maximum number of tasks that are examined for the error of one release.
const MAX_TASKS: usize = 8;

pub(in crate::observe::why) fn unarrived<'c, 'a>(
    cx: &'c Context<'a>,
) -> impl Iterator<Item = (&'a Service, Release<'a>)> + use<'c, 'a> {
    let releases = cx.services().filter_map(|service| Some((service, cx.release(service)?)));
    releases.filter(|(_, release)| release.state() != ReleaseState::Arrived)
}

/// Whether a release replaces tasks, unlike the creation or the scaling of a service.
pub(in crate::observe::why) fn is_update(release: Release<'_>) -> bool {
    let Some(record) = release.record() else { return false };
    record.replaced.as_ref().is_some_and(|old| old.task.api != record.spec.task.api)
        || release.state().has_failed()
        || release.rollout().is_running()
        || release.has_outdated_task()
}

/// What the rules say about the task that has stopped a release or holds it up. If a fault ended that one, another may
/// still show the release's own error.
pub(in crate::observe::why) fn diagnosed(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<Finding> {
    let tasks = [release.failed_task(cx.world)?].into_iter().chain(release.troubled_tasks());
    let mut findings = tasks.take(MAX_TASKS).filter_map(|task| match task.status.state {
        TaskState::Pending => service::task_findings(cx, service, &|other| other.id == task.id).pop(),
        _ => failure::diagnose(cx, service, task),
    });
    findings.find(|finding| finding.severity == Severity::Error)
}

/// The error of a release, in Docker's words if no rule knows it.
pub(in crate::observe::why) fn error(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<Text> {
    if let Some(finding) = diagnosed(cx, service, release) {
        return Some(finding.cause);
    }
    // The rules about placement ask the leader's scheduler.
    let is_blocked = cx.leader.is_none() && release.failed_task(cx.world)?.status.state == TaskState::Pending;
    if !release.state().has_failed() && !is_blocked {
        return None;
    }
    Some(t!(answer_sentence, text = release.error(cx.world)?))
}
