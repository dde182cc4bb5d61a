//! Rules about how many tasks of a service run: too few, too many, or fewer than someone asked for.

use super::obeyed;
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::observe::release::Rollout;
use crate::observe::why::base::advice::Advice;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::{Finding, Level, Severity, some_of};
use crate::observe::why::chain::services::rollout::is_outdated;
use crate::observe::why::rules::advice::caution;
use crate::observe::why::rules::cluster::node;
use crate::observe::why::rules::tasks::failure;
use crate::observe::words::docker_name_of;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Availability, Mode, NodeState, Service, Task, TaskState, UpdateOrder};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;
use std::sync::Arc;

/// How long a service may lack tasks without progress before it counts as degraded.
const PATIENCE: Duration = Duration::from_minutes(2);
/// The time in which the orchestrator stops the tasks of a drained node.
const DRAIN_TAKES: Duration = Duration::from_secs(1);

/// The slots of a service, or its nodes if it is global.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::observe::why) struct Replicas {
    /// Those whose task is reported as running, is meant to, and does.
    pub(in crate::observe::why) running: usize,
    pub(in crate::observe::why) desired: usize,
}

impl Replicas {
    /// `None` for a job.
    pub(in crate::observe::why) fn of(cx: &Context<'_>, service: &Service) -> Option<Self> {
        let place = |task: &Task| (task.slot, task.node.filter(|_| service.spec.mode.is_by_node()));
        let desired = match service.spec.mode {
            Mode::Replicated { replicas } => replicas as usize,
            Mode::Global => cx
                .tasks(service)
                .filter(|task| task.desired <= TaskState::Running)
                .map(place)
                .collect::<BTreeSet<_>>()
                .len(),
            _ => return None,
        };
        let running = cx.running(service).into_iter().filter_map(|(_, container)| container.task());
        Some(Self { running: running.map(|task| place(task)).collect::<BTreeSet<_>>().len(), desired })
    }

    pub(in crate::observe::why) fn is_short(self) -> bool {
        self.running < self.desired
    }
}

/// A service has yet to start or stop tasks.
pub(in crate::observe::why) fn unsettled(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let Replicas { running, desired } = Replicas::of(cx, service)?;
    let is_reachable = |task: &Task| {
        let node =
            task.node.and_then(|node| cx.state?.nodes.get(node)).filter(|node| node.status.state == NodeState::Ready);
        node.is_some_and(|node| node::out_of_contact(cx, cx.world.host(node.host)).is_none())
    };
    let is_moving = |task: &Task| match task.status.state {
        TaskState::Running => task.desired > TaskState::Running && is_reachable(task),
        _ => task.desired <= TaskState::Running,
    };
    let is_updating = cx.is_rolling_out(service);
    let is_short = running + finished_slots(cx, service) < desired;
    if !is_short && running <= desired && !is_updating && !cx.tasks(service).any(is_moving) {
        return None;
    }
    let name = service.name();
    if has_overlap(cx, service)
        && let Some(stopping) = obeyed::slow_stop(cx, service)
    {
        return Some(stopping.after(t!(cause_stop_outlasts_wait)).harms(Level::Changing));
    }
    let last_progress = cx.history.recent_of_service(name).last().map(|index| cx.history.records[*index].at);
    let is_stuck = is_short && last_progress.is_none_or(|at| cx.world.now() - at >= PATIENCE);
    let finding = match is_stuck {
        true => Finding::warning(t!(cause_short_of_tasks, service = name, running, desired)).harms(Level::Degraded),
        false => Finding::note(t!(cause_converging, service = name, running, desired)).harms(Level::Changing),
    };
    Some(finding.run(cx.list_tasks(service)))
}

/// Whether a stop-first rollout has started a task beside the one that it replaces.
fn has_overlap(cx: &Context<'_>, service: &Service) -> bool {
    if cx.rollout(service).is_none_or(Rollout::starts_first) {
        return false;
    }
    let stopping =
        cx.tasks(service).filter(|task| task.status.state == TaskState::Running && task.desired == TaskState::Shutdown);
    let mut old = stopping.filter(|task| is_outdated(task, service));
    old.any(|old| cx.running(service).iter().filter_map(|(_, new)| new.task()).any(|new| new.name() == old.name()))
}

/// The containers of a removed service are still stopping.
pub(in crate::observe::why) fn removed_service(cx: &Context<'_>) -> Option<Finding> {
    let state = cx.state?;
    cx.members().find_map(|host| {
        let (agent, running) = (host.agent.as_ref()?, host.engine.containers.values().filter(|each| each.runs()));
        let is_removed =
            |task: &&Arc<Task>| state.services.get(task.service).is_none() && agent.tasks.contains_key(&task.key);
        let task = running.filter_map(Container::task).find(is_removed)?;
        let finding = Finding::note(t!(cause_still_stopping, service = task.service_name, node = host.name));
        Some(finding.harms(Level::Changing).run(cx.docker_on(host, "docker ps")))
    })
}

/// The slots that stay empty because their command succeeded.
fn finished_slots(cx: &Context<'_>, service: &Service) -> usize {
    let live: BTreeSet<u32> =
        cx.tasks(service).filter(|task| task.desired <= TaskState::Running).map(|task| task.slot).collect();
    let has_finished = |task: &&Task| {
        task.desired == TaskState::Shutdown && !live.contains(&task.slot) && failure::has_finished(cx, task)
    };
    cx.tasks(service).filter(has_finished).map(|task| task.slot).collect::<BTreeSet<_>>().len()
}

/// A task on a Down node has been replaced, but still counts as running, and may really be.
pub(in crate::observe::why) fn not_stopped(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let is_stale = |task: &&Task| task.status.state == TaskState::Running && task.desired == TaskState::Shutdown;
    let is_down = |task: &&Task| {
        task.node.and_then(|node| cx.state?.nodes.get(node)).is_some_and(|node| node.status.state == NodeState::Down)
    };
    let mut stale = cx.tasks(service).filter(is_stale).filter(is_down);
    let first = stale.next()?;
    if let Some(finding) = std::iter::once(first).chain(stale).find_map(|task| runs_twice(cx, service, task)) {
        return Some(finding);
    }
    let node = &cx.host_of(first)?.name;
    let others: BTreeSet<_> = cx.running(service).into_iter().map(|(host, _)| &host.name).collect();
    let finding = Finding::note(t!(cause_counted_twice, task = docker_name_of(first), node));
    let finding = finding.fact(t!(evidence_runs_on, service = service.name(), nodes = some_of(others)));
    Some(finding.run(format!("why {node}")))
}

/// Someone has restarted the container of a task, which Swarm has replaced meanwhile.
pub(in crate::observe::why) fn stray_container(cx: &Context<'_>, service: &Service) -> Option<Finding> {
    let mut ended = cx
        .tasks(service)
        .filter(|task| matches!(task.status.state, TaskState::Complete | TaskState::Failed | TaskState::Shutdown));
    let (task, container) = ended.find_map(|task| Some((task, cx.container_of(task).filter(|it| it.runs())?)))?;
    if !cx.world.env.rules.lost_data_is_reported {
        return None;
    }
    let host = cx.host_of(task)?;
    let finding = Finding::warning(t!(cause_stray_container, service = service.name(), node = host.name));
    Some(
        finding
            .advise(Advice::change(t!(next_stop_stray), []))
            .run(cx.docker_on(host, &format!("docker stop {}", &container.id.text()[..12]))),
    )
}

fn runs_twice(cx: &Context<'_>, service: &Service, old: &Task) -> Option<Finding> {
    cx.container_of(old).filter(|container| container.runs() && !service.spec.mode.is_by_node())?;
    // A condition on containers fails before the manager learns that the replacement runs.
    let mut wanted = cx.tasks(service).filter(|task| task.slot == old.slot && task.desired <= TaskState::Running);
    let other = cx.host_of(wanted.find(|task| cx.container_of(task).is_some_and(Container::runs))?)?;
    let (host, task) = (cx.host_of(old)?, docker_name_of(old));
    let lead = t!(cause_runs_twice, task, node = host.name, other = other.name);
    let finding = Finding { lead: None, ..node::out_of_contact(cx, host)? }.after(lead);
    let finding = finding.fact(t!(evidence_no_fencing, node = host.name));
    // Two copies of the same data diverge.
    Some(finding.harms(if caution::keeps_data(cx, service) { Level::Degraded } else { Level::AtRisk }))
}

/// The last drain stopped all tasks of a service, or some of one that is updated with start-first. With `at`, only if
/// no replacement was running by then.
pub(in crate::observe::why) fn drained_at_once(
    cx: &Context<'_>,
    service: &Service,
    at: Option<Time>,
) -> Option<Finding> {
    let Mode::Replicated { replicas } = service.spec.mode else { return None };
    cx.nodes().find(|node| node.spec.availability == Availability::Drain)?;
    let (start, node) = cx.history.recent_drain()?;
    let drained = cx.history.records[start].at;
    let own = cx.history.recent_of_service(service.name()).iter().filter(|index| **index >= start);
    let later = Vec::from_iter(own.map(|index| cx.history.records[*index]));
    let is_stopped = |event: &TraceEvent| {
        matches!(event, TraceEvent::Task { service: owner, node: Some(own), from, desired: TaskState::Shutdown, why, .. }
            if owner == service.name() && own == node && *from == Some((TaskState::Running, TaskState::Running))
                && *why != ChangeReason::Update)
    };
    let count = later.iter().take_while(|each| each.at - drained <= DRAIN_TAKES).filter(|each| is_stopped(&each.what));
    let (count, replicas) = (count.count(), replicas as usize);
    let is_surprise = count >= replicas || service.spec.update.order == UpdateOrder::StartFirst;
    let replaced = later.iter().find(|record| {
        matches!(&record.what, TraceEvent::Task { service: owner, state: TaskState::Running, desired: TaskState::Running, .. }
            if owner == service.name())
    });
    let is_in_gap = at.is_none_or(|at| drained <= at && replaced.is_none_or(|record| at <= record.at));
    let finding = Finding::note(t!(cause_drain_stops_first, service = service.name(), node, count, replicas));
    let finding = finding.advise(Advice::edit(t!(next_move_before_drain), [service])).run(cx.list_tasks(service));
    let finding = match replaced {
        // An error, such as a constraint that only this node satisfies, ranks first.
        None if count >= replicas => finding.rated(Severity::Warning).harms(Level::Degraded),
        None => finding.rated(Severity::Warning).harms(Level::Changing),
        Some(_) => finding,
    };
    (count > 0 && is_surprise && is_in_gap).then_some(finding)
}
