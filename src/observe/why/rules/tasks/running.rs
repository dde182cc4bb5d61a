//! Rules for a task that runs now, but shows a sign that it will not last.

use super::{exit, failure};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::reach::readable;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity};
use crate::observe::why::rules::services::update;
use crate::observe::words::docker_name_of;
use crate::swarm::daemon::engine::{Container, Refusal};
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::object::{Service, Task, TaskState};
use crate::swarm::world::record::TraceEvent;

/// `older` are the earlier tasks of its slot, oldest first.
pub(in crate::observe::why::rules) fn diagnose(
    cx: &Context<'_>,
    service: &Service,
    task: &Task,
    older: &[&Task],
) -> Option<Finding> {
    // A task with another spec says nothing about this one.
    let previous = older.last().copied().filter(|previous| previous.spec.api == task.spec.api);
    let container = cx.container_of(task).filter(|container| container.runs());
    restart_loop(cx, service, task, older)
        .or_else(|| symptom(cx, service, task, container?))
        .or_else(|| failure::on_other_node(cx, service, task, older))
        .or_else(|| failure::diagnose(cx, service, previous?).filter(exit::is_start_order))
        .or_else(|| failure::interrupted(cx, previous?))
        .or_else(|| loop_without_history(cx, service, task).filter(|_| older.is_empty()))
}

/// Whether [`diagnose`] may find something that the slot's earlier tasks do not show. It is quick.
pub(in crate::observe::why::rules) fn has_symptom(cx: &Context<'_>, task: &Task) -> bool {
    let is_unwell =
        |container: &Container| container.paused.is_some() || leaks(container) || failures(cx, container) > 0;
    cx.container_of(task).is_some_and(is_unwell) || cx.ends_of(task).len() > 1
}

/// The task has not yet outlived those that it replaced, so it may end in the same way.
pub(in crate::observe::why::rules) fn restart_loop(
    cx: &Context<'_>,
    service: &Service,
    task: &Task,
    older: &[&Task],
) -> Option<Finding> {
    let is_alike = |old: &&&Task| update::is_same_spec(&old.spec.api, &task.spec.api);
    let ended = older
        .iter()
        .rev()
        .take_while(is_alike)
        .filter(|old| matches!(old.status.state, TaskState::Failed | TaskState::Complete));
    let mut ended = ended
        .filter_map(|old| Some((*old, cx.container_of(old)?)))
        .filter(|(_, old)| failure::lifetime(old).is_some() && !failure::was_stopped_from_outside(cx, old));
    let ((previous, old), new) = (ended.next()?, cx.container_of(task)?);
    // A lock is lost again only beside another server.
    if old.runtime.refusal == Some(Refusal::LockLost) && cx.host_of(task)?.engine.rival_of(new).is_none() {
        return None;
    }
    // A task that has passed its health check has overcome whatever kept the old one from ever passing.
    if old.behaviour != new.behaviour || (failure::is_unhealthy(old) && !has_passed(cx, previous, old)) {
        return None;
    }
    // The new task has passed its check, so that outage is over.
    if exit::absent_callee(cx, old).is_some() {
        return None;
    }
    let earlier = ended.filter_map(|(_, old)| failure::lifetime(old)).max();
    let lifetime = failure::lifetime(old)?;
    // Lifetimes vary, for example with the phase of a health check.
    let expected = earlier.map_or(lifetime + lifetime / 4, |earlier| earlier.max(lifetime) * 2);
    if cx.world.now() - new.started_at? > expected + Duration::from_secs(1) {
        return None;
    }
    let finding = update::after_monitor(cx, service, previous, failure::diagnose(cx, service, previous)?);
    let is_single = earlier.is_none() && finding.severity == Severity::Error;
    Some(if is_single { finding.harms(Level::AtRisk) } else { finding })
}

/// Whether a task ever passed its health check. Only then does it enter the Running state.
pub(super) fn has_passed(cx: &Context<'_>, task: &Task, container: &Container) -> bool {
    let is_running =
        |event: &TraceEvent| matches!(event, TraceEvent::Task { id, state: TaskState::Running, .. } if *id == task.id);
    container.health.iter().flat_map(|health| health.log()).any(|probe| probe.good)
        || cx.history.newest(is_running).is_some()
}

/// The slot keeps restarting, but the task history limit has removed the tasks that would show why.
fn loop_without_history(cx: &Context<'_>, service: &Service, task: &Task) -> Option<Finding> {
    let ends = cx.ends_of(task);
    let [.., before, last] = *ends else { return None };
    let cause = t!(cause_restarts_without_history, task = docker_name_of(task), every = readable(last - before));
    let command = cx.manager("docker swarm update --task-history-limit 5");
    let finding = Finding::error(cause)
        .advise(Advice::command(t!(next_keep_history)))
        .run(command.or_else(|| cx.list_tasks(service)));
    (cx.world.now() - last <= (last - before) * 2).then_some(finding)
}

/// The number of health checks in a row that a container has failed.
fn failures(cx: &Context<'_>, container: &Container) -> u64 {
    cx.health(container).map_or(0, |health| health.failing_streak())
}

fn leaks(container: &Container) -> bool {
    container.program.own && container.behaviour.memory_growth > 0
}

fn symptom(cx: &Context<'_>, service: &Service, task: &Task, container: &Container) -> Option<Finding> {
    let (name, host) = (docker_name_of(task), cx.host_of(task)?);
    let on_container = |command: &str| cx.docker_on(host, &format!("docker {command} {}", &container.id.text()[..12]));
    if container.paused.is_some() {
        let finding = Finding::error(t!(cause_container_paused, task = name, node = host.name));
        return Some(finding.run(on_container("unpause")));
    }
    if let Some(health) = cx.health(container).filter(|health| health.failing_streak() > 0) {
        let (count, retries) = (health.failing_streak(), health.check().retries);
        let finding = match health.status() {
            HealthStatus::Unhealthy => Finding::error(t!(cause_unhealthy_running, task = name, count)),
            _ => Finding::warning(t!(cause_check_failing, task = name, count, retries)),
        };
        let command = on_container("inspect -f '{{json .State.Health}}'");
        return Some(
            exit::with_probe(finding, container).advise(Advice::edit(t!(next_fix_probe), [service])).run(command),
        );
    }
    let limit = container.memory_limit().unwrap_or(host.description.memory_bytes) >> 20;
    let used = container.memory_in_use(cx.world.now()) >> 20;
    let finding = Finding::warning(t!(cause_memory_grows, task = name, used, limit))
        .advise(Advice::edit(t!(next_fix_leak), [service]));
    leaks(container).then(|| finding.run(on_container("stats --no-stream").or_else(|| cx.list_tasks(service))))
}
