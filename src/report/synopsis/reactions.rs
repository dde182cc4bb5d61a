//! What Swarm did in a run, read from the trace: the changes of services, nodes, leaders and tasks.

use super::{Event, MAX_ITEM_CHARS, clipped, has_cause_between};
use crate::engine::{Duration, Time};
use crate::observe::events::TaskEvent;
use crate::observe::log_errors::abridged;
use crate::observe::release::traced_state;
use crate::observe::words::mention;
use crate::report::restarts::{RestartLoops, some_of};
use crate::scenario::run::releases::MissedRelease;
use crate::scenario::run::verdicts::VerdictLog;
use crate::swarm::object::{NodeState, UpdateState};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// Changes of one kind within this time share a row.
const TOGETHER: Duration = Duration::from_secs(1);
/// A shorter wait for a node is normal, for example while the nodes register with a new leader.
const LONG_WAIT: Duration = Duration::from_secs(5);

/// A change of one object.
struct Change {
    at: Time,
    /// What changes of the same kind have in common.
    heading: String,
    object: String,
}

/// A row for each group of changes that no cause separates. It has the time of the last, when all have happened.
fn grouped(mut changes: Vec<Change>, causes: &[Time]) -> Vec<Event> {
    changes.sort_by_key(|change| change.at);
    let mut groups: Vec<Vec<Change>> = Vec::new();
    for change in changes {
        // Only neighbours are joined, so that two changes of one object keep their order.
        match groups.last_mut() {
            Some(group)
                if group[0].heading == change.heading
                    && change.at - group[0].at < TOGETHER
                    && !has_cause_between(causes, group[0].at, change.at) =>
            {
                group.push(change);
            }
            _ => groups.push(vec![change]),
        }
    }
    let mut events = Vec::new();
    for group in groups {
        let Some(Change { at, heading, .. }) = group.last() else { continue };
        events.push((*at, format!("{heading}: {}", some_of(group.iter().map(|change| &change.object)))));
    }
    events
}

/// A service's name, and the error for which Swarm stopped its update at this time.
fn with_error(service: &str, at: Time, missed: &[MissedRelease]) -> String {
    let release = missed.iter().find(|it| it.at == at && it.state.has_failed() && **it.service.name() == *service);
    match release.and_then(|release| release.error.as_ref()) {
        Some(error) => format!("{service} ({})", abridged(error, MAX_ITEM_CHARS)),
        None => service.to_owned(),
    }
}

/// The start of each update and rollback, and each change of a replica count or of a node's availability.
pub(super) fn to_desired_state(world: &World, log: &VerdictLog, missed: &[MissedRelease]) -> Vec<Event> {
    let mut changes = Vec::new();
    for (at, name, count) in &log.scales {
        changes.push(Change { at: *at, heading: format!("Scaled to {count}"), object: name.clone() });
    }
    for record in world.env.trace.iter().filter(|record| record.at >= Time::ZERO) {
        let at = record.at;
        match &record.what {
            TraceEvent::Service { name, image, update: Some((UpdateState::Updating, _)), .. } => {
                let object = format!("{name} ({})", clipped(image.split('@').next().unwrap_or(image)));
                changes.push(Change { at, heading: "Update started".into(), object });
            }
            TraceEvent::Service { name, update: Some((UpdateState::RollbackStarted, _)), .. } => {
                changes.push(Change { at, heading: "Rollback started".into(), object: with_error(name, at, missed) });
            }
            TraceEvent::Node { name, availability: Some(availability), joined: false, .. } => {
                changes.push(Change { at, heading: format!("Set to {availability}"), object: name.to_string() });
            }
            _ => {}
        }
    }
    grouped(changes, &[])
}

/// Elections, changes of membership, the nodes that go Down and come back, and how updates end.
pub(super) fn of_cluster(world: &World, log: &VerdictLog, missed: &[MissedRelease], causes: &[Time]) -> Vec<Event> {
    let mut down = BTreeSet::new();
    let mut update_states = BTreeMap::new();
    let mut stored_downs = log.downs.iter().peekable();
    let mut changes = Vec::new();
    for record in world.env.trace.iter().filter(|record| record.at >= Time::ZERO) {
        while let Some((at, node, name)) = stored_downs.next_if(|(at, ..)| *at <= record.at) {
            if down.insert(node) {
                changes.push(Change { at: *at, heading: "Marked Down".into(), object: name.clone() });
            }
        }
        let (heading, name) = match &record.what {
            TraceEvent::Elected { host, .. } => ("Leader elected", world.env.name(*host)),
            TraceEvent::MemberAdded { peer, .. } => ("Manager added", world.env.name(*peer)),
            TraceEvent::MemberRemoved { peer, .. } => ("Manager removed", world.env.name(*peer)),
            TraceEvent::Node { name, joined: true, .. } => ("Joined the swarm", name),
            TraceEvent::Node { node, name, state: NodeState::Down, .. } if down.insert(node) => ("Marked Down", name),
            TraceEvent::Node { node, name, state: NodeState::Ready, .. } if down.remove(node) => ("Ready again", name),
            TraceEvent::Service { name, .. } => {
                let state = traced_state(world, record);
                // Docker may write the end of a rollback twice.
                if update_states.insert(name, state) != Some(state)
                    && let Some(heading) = state.and_then(ending)
                {
                    let object = with_error(name, record.at, missed);
                    changes.push(Change { at: record.at, heading: heading.into(), object });
                }
                continue;
            }
            _ => continue,
        };
        changes.push(Change { at: record.at, heading: heading.into(), object: name.to_string() });
    }
    grouped(changes, causes)
}

fn ending(state: UpdateState) -> Option<&'static str> {
    match state {
        UpdateState::Updating | UpdateState::RollbackStarted => None,
        UpdateState::Paused => Some("Update paused"),
        UpdateState::Completed => Some("Update completed"),
        UpdateState::RollbackPaused => Some("Rollback paused"),
        UpdateState::RollbackCompleted => Some("Rollback completed"),
    }
}

/// Replacements that have started outside the restart `loops`, and tasks that find no node.
pub(super) fn of_tasks(world: &World, loops: &RestartLoops, causes: &[Time]) -> Vec<Event> {
    let mut changes = Vec::new();
    let mut replacements = BTreeSet::new();
    let mut last_nodes = BTreeMap::new();
    let mut pending: BTreeMap<_, Change> = BTreeMap::new();
    for record in world.env.trace.iter() {
        let TraceEvent::Task { task, service, slot, by_node, node, .. } = &record.what else { continue };
        let Some(event) = TaskEvent::of(&record.what) else { continue };
        let at = record.at;
        let name = mention(service, *slot, *by_node, node.as_deref());
        match (event, node) {
            (TaskEvent::Replacement, _) if !loops.covers(&record.what) && !loops.is_next_round(&record.what) => {
                _ = replacements.insert(task)
            }
            (TaskEvent::Pending, _) => {
                pending.entry(task).or_insert(Change {
                    at,
                    heading: "Pending (no suitable node)".into(),
                    object: name,
                });
            }
            (TaskEvent::Running, Some(node)) => {
                let previous = last_nodes.insert(name.clone(), node);
                if replacements.remove(task) {
                    changes.push(match previous {
                        Some(old) if old != node => {
                            Change { at, heading: "Moved".into(), object: format!("{name} from {old} to {node}") }
                        }
                        _ => Change { at, heading: "Restarted".into(), object: name },
                    });
                }
            }
            (TaskEvent::StartRequested(_), _) => {}
            _ => changes.extend(pending.remove(task).filter(|wait| at - wait.at >= LONG_WAIT)),
        }
    }
    changes.extend(pending.into_values());
    grouped(changes, causes)
}
