//! The failed tasks that a diagram shows, and their reasons in a few words.

use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::swarm::api::ErrorCause;
use crate::swarm::object::{NodeKey, ServiceKey, Task, TaskKey, TaskState};
use crate::swarm::store::State;
use crate::swarm::world::World;
use std::collections::BTreeMap;

/// How long a failure stays visible although its replacement runs. A restart loop would look healthy otherwise.
const SHOWN: Duration = Duration::from_secs(30);

/// The latest failure of a slot.
pub(super) struct Failure {
    pub reason: Text,
    /// The failures in a row among the slot's stored tasks.
    times: usize,
    /// The history is full of failures, so older ones may have been deleted.
    is_truncated: bool,
}

impl Failure {
    /// The reason, and how often the slot has failed.
    pub fn summary(&self) -> Text {
        let (reason, count) = (&self.reason, self.times);
        match (count, self.is_truncated) {
            (1, _) => reason.clone(),
            (_, false) => t!(picture_failed_times, reason, count),
            (_, true) => t!(picture_failed_at_least, reason, count),
        }
    }
}

fn has_failed(task: &Task) -> bool {
    matches!(task.status.state, TaskState::Failed | TaskState::Rejected) && task.desired != TaskState::Remove
}

/// A global task has no slot number, and is replaced on its own node.
fn slot_of(task: &Task) -> (ServiceKey, u32, Option<NodeKey>) {
    (task.service, task.slot, task.node.filter(|_| task.slot == 0))
}

/// The last finished task of each slot, if it failed recently or the slot has not run since. `now` is the leader's time.
pub(super) fn current(world: &World, state: &State, now: Time) -> BTreeMap<TaskKey, Failure> {
    let failed = state.tasks.values().filter(|task| has_failed(task));
    let mut slots: BTreeMap<_, Vec<&Task>> = failed.map(|task| (slot_of(task), Vec::new())).collect();
    if slots.is_empty() {
        return BTreeMap::new();
    }
    for task in state.tasks.values() {
        slots.get_mut(&slot_of(task)).into_iter().for_each(|tasks| tasks.push(task));
    }
    let limit = state.cluster.as_ref().and_then(|cluster| usize::try_from(cluster.task_history_limit).ok());
    let failure = |tasks: Vec<&Task>| {
        let finished = || tasks.iter().rev().filter(|task| task.status.state.is_terminal());
        let last = *finished().next().filter(|task| has_failed(task))?;
        let is_replaced = tasks.iter().any(|task| task.key > last.key && task.status.state == TaskState::Running);
        if is_replaced && now - last.age_stamp() >= SHOWN {
            return None;
        }
        let times = finished().take_while(|task| has_failed(task)).count();
        let is_truncated = times == finished().count() && limit.is_some_and(|limit| tasks.len() >= limit);
        Some((last.key, Failure { reason: reason(world, state, last), times, is_truncated }))
    };
    slots.into_values().filter_map(failure).collect()
}

/// The tasks of the [`current`] failures that the leader reports.
pub(crate) fn shown_failures(world: &World) -> Vec<TaskKey> {
    let Some((host, leader)) = world.swarm_leader() else { return Vec::new() };
    current(world, &leader.state, world.host(host).clock.wall(world.now())).into_keys().collect()
}

/// A sentence for each of the [`current`] failures that the leader reports, newest first.
pub(crate) fn failed_tasks(world: &World) -> Vec<Text> {
    let Some((host, leader)) = world.swarm_leader() else { return Vec::new() };
    let state = &leader.state;
    let failures = current(world, state, world.host(host).clock.wall(world.now()));
    let sentences = failures.iter().rev().filter_map(|(key, failure)| {
        let task = state.tasks.get(*key)?;
        let node = world.env.name(state.nodes.get(task.node?)?.host);
        let name = if task.slot == 0 { task.service_name.to_string() } else { task.name() };
        Some(t!(scheduler_task_failed, task = name, node, reason = failure.summary()))
    });
    sentences.collect()
}

fn reason(world: &World, state: &State, task: &Task) -> Text {
    let node = task.node.and_then(|node| state.nodes.get(node));
    let container = node.and_then(|node| world.host(node.host).engine.container_of(task.key));
    if container.is_some_and(|container| container.oom_killed) {
        return t!(picture_out_of_memory);
    }
    let Some(error) = &task.status.err else { return task.status.message.into() };
    match error.cause() {
        ErrorCause::Exited { is_unhealthy: true } => t!(picture_unhealthy),
        ErrorCause::Exited { is_unhealthy: false } => t!(picture_exit, code = task.status.exit_code),
        ErrorCause::Pull(failure) if failure.is_not_found() => t!(picture_image_not_found),
        ErrorCause::Pull(_) => t!(picture_pull_failed),
        // Go wraps errors from the outside in, so the first clause says what failed.
        _ => error.split(": ").next().unwrap_or(error).into(),
    }
}
