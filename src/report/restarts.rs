//! Finds restart loops in the trace, so that a report can tell each in one line.

use crate::engine::Time;
use crate::observe::events::TaskEvent;
use crate::observe::words::mention;
use crate::swarm::object::{TaskKey, TaskState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

/// The fewest repetitions that are worth folding.
const MIN_REPEATS: usize = 2;
/// The most names in a list.
const MAX_NAMES: usize = 3;

/// The rounds of a service's restart loop after the first: replacements that ended just as their predecessors had.
pub(super) struct RestartLoop {
    /// When the first of them was created.
    pub from: Time,
    /// When the last of them ended.
    pub until: Time,
    pub error: Option<String>,
    pub service: String,
    pub state: TaskState,
    pub names: BTreeSet<String>,
    task_ids: Vec<String>,
}

impl RestartLoop {
    pub fn text(&self) -> String {
        let ending = match self.state {
            TaskState::Complete => "exit",
            TaskState::Rejected => "are rejected",
            _ => "fail",
        };
        let count = self.task_ids.len();
        format!("Restart loop of {}: {count} more tasks {ending} by {}", some_of(&self.names), self.until)
    }

    fn has_ending_of(&self, other: &Self) -> bool {
        self.service == other.service && self.state == other.state && self.error == other.error
    }

    fn absorb(&mut self, later: Self) {
        self.until = self.until.max(later.until);
        self.names.extend(later.names);
        self.task_ids.extend(later.task_ids);
    }
}

/// Lists the first names and counts the rest.
pub(super) fn some_of(names: impl IntoIterator<Item = impl Display>) -> String {
    let mut names = names.into_iter();
    let listed = Vec::from_iter(names.by_ref().take(MAX_NAMES).map(|name| name.to_string())).join(", ");
    match names.count() {
        0 => listed,
        more => format!("{listed} and {more} more"),
    }
}

#[derive(Default)]
pub(super) struct RestartLoops {
    pub loops: Vec<RestartLoop>,
    task_ids: BTreeSet<String>,
    /// The last folded task of each slot.
    last_tasks: BTreeSet<TaskKey>,
}

impl RestartLoops {
    pub fn of(world: &World) -> Self {
        let (last_tasks, mut of_slots): (_, Vec<_>) = loops_of_slots(world).into_iter().unzip();
        of_slots.sort_by_key(|each| each.from);
        let mut loops: Vec<RestartLoop> = Vec::new();
        for next in of_slots {
            match loops.iter_mut().rfind(|other| next.from <= other.until && other.has_ending_of(&next)) {
                Some(overlapping) => overlapping.absorb(next),
                None => loops.push(next),
            }
        }
        let task_ids = loops.iter().flat_map(|each| &each.task_ids).cloned().collect();
        Self { loops, task_ids, last_tasks }
    }

    /// Whether this record creates the task that follows the folded rounds of a loop.
    pub fn is_next_round(&self, event: &TraceEvent) -> bool {
        matches!(event, TraceEvent::Task { why: ChangeReason::Restart(previous), .. } if self.last_tasks.contains(previous))
    }

    /// Whether the line of a loop stands for this record.
    pub fn covers(&self, event: &TraceEvent) -> bool {
        match event {
            _ if self.task_ids.is_empty() => false,
            TraceEvent::Task { id, .. } => self.task_ids.contains(&*id.text()),
            TraceEvent::ContainerEnded { name, .. } | TraceEvent::ContainerHealth { name, .. } => {
                self.task_ids.contains(task_id(name))
            }
            _ => false,
        }
    }
}

fn task_id(container: &str) -> &str {
    container.rsplit('.').next().unwrap_or(container)
}

/// The loops of single slots, by the last task of each.
fn loops_of_slots(world: &World) -> BTreeMap<TaskKey, RestartLoop> {
    let stopped = stopped_from_outside(world);
    let mut replacements = BTreeMap::new();
    let mut endings = BTreeMap::new();
    let mut loops: BTreeMap<TaskKey, RestartLoop> = BTreeMap::new();
    for record in world.env.trace.iter() {
        let TraceEvent::Task { task, id, service, slot, by_node, node, from, state, err, why, .. } = &record.what
        else {
            continue;
        };
        if let (None, ChangeReason::Restart(previous)) = (from, why) {
            replacements.insert(*task, (record.at, *previous));
        }
        let event = TaskEvent::of(&record.what);
        let has_ended = matches!(event, Some(TaskEvent::Failed | TaskEvent::Rejected | TaskEvent::Complete));
        if !has_ended || stopped.contains(&*id.text()) {
            continue;
        }
        endings.insert(*task, (state, err));
        let Some((created, previous)) = replacements.remove(task) else { continue };
        if endings.get(&previous) != Some(&(state, err)) {
            continue;
        }
        let mut round = RestartLoop {
            from: created,
            until: record.at,
            error: err.as_deref().map(str::to_owned),
            service: service.to_string(),
            state: *state,
            names: [mention(service, *slot, *by_node, node.as_deref())].into(),
            task_ids: vec![id.text().to_string()],
        };
        if let Some(mut earlier) = loops.remove(&previous) {
            earlier.absorb(round);
            round = earlier;
        }
        loops.insert(*task, round);
    }
    loops.retain(|_, each| each.task_ids.len() >= MIN_REPEATS);
    loops
}

/// The ids of the tasks whose containers started and did not end by themselves. Repeated faults are no restart loop.
fn stopped_from_outside(world: &World) -> BTreeSet<&str> {
    let mut stopped = BTreeSet::new();
    let mut faults = BTreeSet::new();
    for record in world.env.trace.iter() {
        match &record.what {
            TraceEvent::Fault { .. } | TraceEvent::DaemonUp { .. } => _ = faults.insert(record.event),
            TraceEvent::ContainerStarted { name, .. } => _ = stopped.insert(task_id(name)),
            TraceEvent::ContainerEnded { name, asked: None, .. }
                if !faults.contains(&record.event) && !faults.contains(&record.landmark) =>
            {
                stopped.remove(task_id(name));
            }
            _ => {}
        }
    }
    stopped
}
