//! Task events: the transition, its reason, and compact lists of tasks.

use crate::engine::Record;
use crate::i18n::{Text, ToText, t};
use crate::observe::words::mention;
use crate::swarm::object::{Availability, NodeState, TaskKey, TaskState};
use crate::swarm::scheduler::Policy;
use crate::swarm::store::{ChangeReason, Decision};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of names or slot ranges in one list.
const MAX_LISTED: usize = 8;
/// The most tasks that one line pairs with their nodes.
const MAX_PLACED: usize = 6;

/// A task transition that appears in the event log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TaskEvent {
    New,
    /// Created with desired state Ready to replace another task.
    Replacement,
    /// Created by a rolling update.
    Update,
    /// Its desired state advanced from Ready while it was in this state.
    StartRequested(TaskState),
    ShutdownRequested,
    RemovalRequested,
    Pending,
    Assigned,
    Running,
    Complete,
    Shutdown,
    Failed,
    Rejected,
    Orphaned,
}

impl TaskEvent {
    /// Classifies a record. Intermediate states such as Preparing are not events.
    pub(crate) fn of(event: &TraceEvent) -> Option<Self> {
        let TraceEvent::Task { from, state, desired, err, why, .. } = event else { return None };
        Some(match from {
            None => match why {
                ChangeReason::Restart(_) | ChangeReason::NodeInvalid(_) => Self::Replacement,
                _ if event.is_migration() => Self::Replacement,
                ChangeReason::Update => Self::Update,
                _ => Self::New,
            },
            Some((before, was_desired)) if before == state => match desired {
                TaskState::Running | TaskState::Complete if *was_desired == TaskState::Ready => {
                    Self::StartRequested(*state)
                }
                TaskState::Shutdown if desired != was_desired && !state.is_terminal() => Self::ShutdownRequested,
                TaskState::Remove if desired != was_desired => Self::RemovalRequested,
                _ if *state == TaskState::Pending && err.is_some() => Self::Pending,
                _ => return None,
            },
            Some(_) => match state {
                TaskState::Assigned => Self::Assigned,
                TaskState::Running => Self::Running,
                TaskState::Complete => Self::Complete,
                TaskState::Shutdown => Self::Shutdown,
                TaskState::Failed => Self::Failed,
                TaskState::Rejected => Self::Rejected,
                TaskState::Orphaned => Self::Orphaned,
                _ => return None,
            },
        })
    }

    /// The name of the transition, which is Docker's task state where there is one.
    pub(crate) fn label(self) -> Text {
        match self {
            Self::New => t!(event_task_new),
            Self::Replacement => t!(event_task_replacement),
            Self::Update => t!(event_task_update),
            Self::StartRequested(state) => {
                let stage = match state {
                    TaskState::Ready => "ready",
                    TaskState::New | TaskState::Pending => "unassigned",
                    TaskState::Assigned | TaskState::Accepted | TaskState::Preparing => "preparing",
                    _ if state.is_terminal() => "ended",
                    _ => "other",
                };
                t!(event_task_start, stage)
            }
            Self::ShutdownRequested => t!(event_task_stop),
            Self::RemovalRequested => t!(event_task_remove),
            Self::Pending => t!(event_task_pending),
            Self::Assigned => t!(event_task_assigned),
            Self::Running => t!(event_task_running),
            Self::Complete => t!(event_task_complete),
            Self::Shutdown => t!(event_task_shutdown),
            Self::Failed => t!(event_task_failed),
            Self::Rejected => t!(event_task_rejected),
            Self::Orphaned => t!(event_task_orphaned),
        }
    }
}

/// The reason for a task event, where the label does not already give it.
pub(crate) fn task_reason(world: &World, record: &Record<TraceEvent>) -> Option<Text> {
    if let TraceEvent::Task { why: ChangeReason::Placed(decision), state: TaskState::Assigned, task, by_node, .. } =
        &record.what
        && (decision.policy.is_none() && !by_node)
        && has_preferences(world, *task)
    {
        return Some(t!(event_reason_preference));
    }
    reason(&record.what, |task| node_problem(world, record, task))
}

fn has_preferences(world: &World, task: TaskKey) -> bool {
    let mut copies = world.manager_hosts().filter_map(|host| host.manager.as_ref()?.state.tasks.get(task));
    copies.next().is_some_and(|task| !task.spec.preferences.is_empty())
}

/// Like [`task_reason`], with `node_problem` to look up what was wrong with a task's node.
pub(crate) fn reason(event: &TraceEvent, node_problem: impl Fn(TaskKey) -> Option<Text>) -> Option<Text> {
    use TaskEvent as Event;
    let TraceEvent::Task { task, err, why, by_node, .. } = event else { return None };
    let problem = |task: &TaskKey| node_problem(*task).unwrap_or_else(|| t!(event_node_unavailable));
    Some(match (Event::of(event)?, why) {
        _ if event.is_migration() => t!(rebalance_reason),
        (Event::New, ChangeReason::FillSlot) => t!(event_reason_empty_slot),
        (Event::New, ChangeReason::FillNode) => t!(event_reason_empty_node),
        (Event::Replacement, ChangeReason::NodeInvalid(old)) => t!(event_reason_old_node, problem = problem(old)),
        (Event::Replacement, ChangeReason::Restart(old)) => match node_problem(*old) {
            Some(problem) => t!(event_reason_orphaned, problem),
            None => t!(event_reason_restart),
        },
        (Event::StartRequested(_), _) => t!(event_reason_delay_over),
        (Event::ShutdownRequested, ChangeReason::NodeInvalid(_)) => t!(event_reason_node, problem = problem(task)),
        (Event::ShutdownRequested, ChangeReason::NodeUnfit) => {
            let problem = node_problem(*task).unwrap_or_else(|| t!(event_node_constraints));
            t!(event_reason_ineligible, problem)
        }
        (Event::ShutdownRequested, ChangeReason::Update) => t!(event_reason_update),
        (Event::ShutdownRequested, ChangeReason::Surplus) => t!(event_reason_surplus),
        (Event::ShutdownRequested, _) => t!(event_reason_unwanted),
        (Event::RemovalRequested, ChangeReason::ScaleDown) => t!(event_reason_scale_down),
        (Event::RemovalRequested, ChangeReason::JobAgain) => t!(event_reason_job),
        (Event::RemovalRequested, _) => t!(event_reason_service_removed),
        (Event::Assigned, ChangeReason::Placed(Decision { policy: None, .. })) if *by_node => {
            t!(event_reason_preassigned)
        }
        (Event::Assigned, ChangeReason::Placed(Decision { policy: None, .. })) => t!(event_reason_spread),
        (Event::Assigned, ChangeReason::Placed(Decision { policy: Some(policy), .. })) => {
            t!(event_reason_policy, policy = Policy::describe(policy))
        }
        (Event::Pending | Event::Failed | Event::Rejected, _) => err.as_ref()?.to_text(),
        _ => return None,
    })
}

/// Why the node of `task` could not run tasks at the time of `record`.
///
/// The orchestrator records only that the node was invalid, and that value is part of the fingerprint, so the specific
/// cause is recovered from the node's earlier records.
fn node_problem(world: &World, record: &Record<TraceEvent>, task: TaskKey) -> Option<Text> {
    let earlier = || world.env.trace.back_from(record.at).map(|record| &record.what);
    let (node, state) = earlier().find_map(|event| match event {
        TraceEvent::Task { task: key, node: Some(node), state, .. } if *key == task => Some((node, state)),
        _ => None,
    })?;
    // A task that terminated on its own is replaced whatever the state of its node.
    if state.is_terminal() && *state != TaskState::Orphaned {
        return None;
    }
    let mut latest = true;
    for event in earlier() {
        match event {
            TraceEvent::NodeRemoved { name, .. } if name == node => return Some(t!(event_node_was_removed, node)),
            TraceEvent::Node { name, state, availability, joined, .. } if name == node => {
                if std::mem::take(&mut latest) && *state == NodeState::Down {
                    return Some(t!(event_node_is_down, node));
                }
                if *joined || availability.is_some() {
                    return (*availability == Some(Availability::Drain.as_str()))
                        .then(|| t!(event_node_is_drained, node));
                }
            }
            _ => {}
        }
    }
    None
}

/// One line for tasks of one service that made the same transition: `Assigned: web.1 on m1, web.2 on w1`.
pub(super) fn headline(event: TaskEvent, service: &str, records: &[&TraceEvent]) -> Text {
    let mut placements = BTreeSet::new();
    let mut global = Vec::new();
    for record in records {
        let TraceEvent::Task { slot, by_node, node, .. } = record else { continue };
        if *by_node {
            global.push((mention(service, *slot, true, node.as_deref()), 1));
        } else {
            placements.insert((*slot, node.as_deref()));
        }
    }
    let tasks = if global.is_empty() { placed_tasks(service, &placements) } else { abridged(global.into_iter()) };
    t!(event_tasks, state = event.label(), tasks)
}

/// Says which slot is on which node. For many tasks on several nodes, it only counts the nodes.
fn placed_tasks(service: &str, placements: &BTreeSet<(u32, Option<&str>)>) -> Text {
    let mut by_node: BTreeMap<Option<&str>, BTreeSet<u32>> = BTreeMap::new();
    for (slot, node) in placements {
        by_node.entry(*node).or_default().insert(*slot);
    }
    let count = by_node.keys().flatten().count();
    if count > 1 && placements.len() > MAX_PLACED {
        let tasks = slot_names(service, placements.iter().map(|(slot, _)| *slot).collect());
        return t!(event_tasks_spread, tasks, count);
    }
    let separator = if by_node.len() < placements.len() { "; " } else { ", " };
    let mut groups = Vec::from_iter(by_node);
    groups.sort_by_key(|(node, slots)| (node.is_none(), slots.first().copied()));
    let groups = groups.into_iter().map(|(node, slots)| match node {
        Some(node) => t!(event_tasks_on, tasks = slot_names(service, slots), node),
        None => slot_names(service, slots),
    });
    Text::join(groups, separator)
}

fn slot_names(service: &str, slots: BTreeSet<u32>) -> Text {
    abridged(ranges(slots).into_iter().map(|(first, last)| match last - first {
        0 => (format!("{service}.{first}"), 1),
        more => (format!("{service}.{first}-{last}"), more as usize + 1),
    }))
}

/// Collapses consecutive numbers into inclusive ranges.
fn ranges(slots: BTreeSet<u32>) -> Vec<(u32, u32)> {
    let mut ranges: Vec<(u32, u32)> = Vec::new();
    for slot in slots {
        match ranges.last_mut() {
            Some((_, last)) if *last + 1 == slot => *last = slot,
            _ => ranges.push((slot, slot)),
        }
    }
    ranges
}

/// Lists the first names and counts the rest. Each name comes with the number of objects it stands for.
pub(super) fn abridged(mut names: impl Iterator<Item = (String, usize)>) -> Text {
    let list = Text::join(names.by_ref().take(MAX_LISTED).map(|(name, _)| name), ", ");
    match names.map(|(_, count)| count).sum::<usize>() {
        0 => list,
        count => t!(event_and_more, list, count),
    }
}
