//! Rules about an update that is in its own way: its settings or its service's earlier tasks keep a spec from arriving.
//!
//! Such a release is finished rather than undone, if a trial shows that its spec works.

use super::update::is_same_spec;
use crate::i18n::{Text, t};
use crate::observe::WorldView;
use crate::observe::release::{Progress, Release};
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Finding;
use crate::observe::why::chain::services::rollout::{self, is_outdated};
use crate::observe::why::chain::tasks::pending;
use crate::observe::why::rules::advice::change::image_name;
use crate::observe::why::rules::tasks::failure::{self, Failure};
use crate::observe::words::docker_name_of;
use crate::swarm::api::ErrorCause;
use crate::swarm::object::{PortConfig, Service, Task, TaskState};

/// False in an attempt of an earlier model, whose checks may rely on the advice to roll back.
fn finishes_releases(cx: &Context<'_>) -> bool {
    cx.world.env.rules.why_finishes_releases
}

/// The advice and the line that take the obstacle out of a release's way.
pub(super) fn removal(cx: &Context<'_>, service: &Service) -> Option<(Advice, String)> {
    let release = cx.release(service)?;
    let continuation = continuation(cx, service, release);
    if !finishes_releases(cx) {
        return continuation;
    }
    continuation.or_else(|| stop_first(cx, service)).or_else(|| republication(cx, service, release))
}

/// Introduces a command that finishes a release. Any update makes the present spec the one to roll back to.
fn finishing(service: &Service, text: Text) -> Advice {
    let new = &service.spec.task;
    let previous = service.previous_spec.as_ref();
    let previous = previous.filter(|old| !is_same_spec(&old.task.api, &new.api) || old.task.ports != new.ports);
    let Some(previous) = previous else { return Advice::command(text) };
    let image = image_name(previous);
    Advice::command(text).after(&t!(next_way_back_lost, image, is_same_image = image == image_name(&service.spec)))
}

/// The task that has paused a release by succeeding, if it is not meant to run again.
pub(super) fn finished_task<'a>(cx: &Context<'_>, release: Release<'a>) -> Option<&'a Task> {
    let rollout = release.rollout();
    if rollout.progress != Progress::Paused || rollout.is_rollback {
        return None;
    }
    let task = release.failed_task(cx.world)?;
    is_one_off(cx, cx.state?.tasks.get(task.key)?).then_some(task)
}

fn is_one_off(cx: &Context<'_>, task: &Task) -> bool {
    failure::has_finished(cx, task) && pending::no_restart_reason(task).is_some()
}

/// Whether a release has paused on a task that only did what those of the earlier spec did. A server that exits with 0 has
/// failed.
pub(super) fn only_finishes(cx: &Context<'_>, service: &Service) -> bool {
    finishes_releases(cx)
        && cx.release(service).is_some_and(|release| finished_task(cx, release).is_some())
        && cx.tasks(service).any(|old| is_outdated(old, service) && is_one_off(cx, old))
        && cx.running(service).is_empty()
}

fn continuation(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<(Advice, String)> {
    finished_task(cx, release)?;
    Some((finishing(service, t!(next_continue_after_exit)), cx.update(service, "--update-failure-action continue")?))
}

/// The way out for a start-first release whose new task needs what an old one holds.
pub(in crate::observe::why::rules) fn stop_first(cx: &Context<'_>, service: &Service) -> Option<(Advice, String)> {
    let (state, rollout) = (cx.state?, cx.rollout(service).filter(|rollout| rollout.starts_first())?);
    let mut waiting =
        cx.tasks(service).filter(|task| task.status.state == TaskState::Pending && task.desired <= TaskState::Running);
    waiting.find_map(|task| pending::start_first_deadlock_note(cx.world, &WorldView(cx.world).task(task, state)))?;
    Some((finishing(service, t!(next_stop_first)), cx.update(service, &rollout::stop_first_flags(rollout, service))?))
}

/// Whether the routing mesh has a port open for some task of a service, whatever its present spec says.
pub(in crate::observe::why::rules) fn mesh_holds(cx: &Context<'_>, service: &Service, port: u16) -> bool {
    let mut running = cx.tasks(service).filter(|task| task.status.state == TaskState::Running);
    running.any(|task| task.spec.ports.iter().any(|config| config.ingress && config.published == port))
}

/// The host-mode port that a task could not bind, if the service's own earlier tasks keep it.
fn held_port(cx: &Context<'_>, service: &Service, task: &Task) -> Option<PortConfig> {
    let &ErrorCause::PortInUse(port) = task.error_cause()? else { return None };
    let config = service.spec.task.ports.iter().find(|config| !config.ingress && config.published == port)?;
    mesh_holds(cx, service, port).then(|| config.clone())
}

/// The mesh closes a port with the last task behind it, so that takes an update of its own.
fn republication(cx: &Context<'_>, service: &Service, release: Release<'_>) -> Option<(Advice, String)> {
    let held = held_port(cx, service, release.failed_task(cx.world)?).filter(|_| finishes_releases(cx))?;
    // `--publish-rm` selects by the target, so it removes every host-mode port that leads there.
    let is_removed =
        |config: &&PortConfig| !config.ingress && (config.target, config.protocol) == (held.target, held.protocol);
    let selector = format!("mode=host,target={},protocol={}", held.target, held.protocol.as_str());
    let selector = selector.trim_end_matches(",protocol=tcp");
    let removed = service.spec.task.ports.iter().filter(is_removed);
    let additions =
        Vec::from_iter(removed.map(|config| format!("--publish-add {selector},published={}", config.published)));
    let close = cx.manager(&format!("docker service update -q --publish-rm {selector} {}", service.name()))?;
    let open = cx.update(service, &additions.join(" "))?;
    Some((finishing(service, t!(next_republish, port = held.published)), format!("{close}; {open}")))
}

/// A task cannot bind a port that an update has moved from the routing mesh to host mode.
pub(in crate::observe::why::rules) fn own_port(cx: &Context<'_>, failure: &Failure<'_>) -> Option<Finding> {
    let (service, &ErrorCause::PortInUse(port)) = (failure.service?, failure.cause?) else { return None };
    let cause = t!(cause_mesh_holds_port, service = service.name(), port, node = failure.host.name);
    let (advice, command) = cx.release(service).and_then(|release| republication(cx, service, release)).unzip();
    mesh_holds(cx, service, port).then(|| Finding::error(cause).instead(advice, command))
}

/// Nothing serves, because a failing update has stopped the replicas that its failure action should have saved.
pub(in crate::observe::why) fn lost_race(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let task = cx.release(service)?.lost_race(cx.world)?;
    if cx.running(service).iter().any(|(_, container)| container.is_in_service(cx.world.now())) {
        return None;
    }
    let finding = Finding::error(t!(cause_update_race, service = service.name(), task = docker_name_of(task)));
    let advice = Advice::edit(t!(next_prevent_race), [service]);
    Some(finding.fact(t!(evidence_update_race)).instead(advice, cx.list_tasks(service)))
}

/// The settings of updates and rollbacks that a line makes, as a stack file has them.
pub(in crate::observe::why) fn stack_settings(line: &str) -> Vec<String> {
    let words = Vec::from_iter(line.split(' '));
    let setting = |[flag, value]: &[&str; 2]| {
        let (kind, key) = flag.strip_prefix("--")?.split_once('-')?;
        matches!(kind, "update" | "rollback")
            .then(|| format!("`deploy.{kind}_config.{}: {value}`", key.replace('-', "_")))
    };
    words.array_windows().filter_map(setting).collect()
}
