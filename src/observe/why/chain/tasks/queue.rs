//! A task's place in the scheduler's queue, and the tasks that overtook it.

use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::observe::why::base::history::History;
use crate::observe::{WorldView, queue};
use crate::swarm::api::{Resources, TaskSpec};
use crate::swarm::object::{Task, TaskError, TaskState};
use crate::swarm::scheduler::Filter;
use crate::swarm::store::State;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

/// How many overtaking services are named.
const MAX_NAMES: usize = 3;

/// Notes on a task, if it competes or competed with other services for resources.
pub(in crate::observe::why) fn queue_notes(history: &History<'_>, task: &Task) -> Vec<Text> {
    let world = history.world;
    let Some((_, manager)) = WorldView(world).leader() else { return Vec::new() };
    let mut notes = Vec::from_iter(overtaken_note(history, &manager.state, task));
    let blocker = queue::blocker(world, task);
    if blocker.is_none() && !task.status.err.as_ref().is_some_and(lacks_resources) {
        return notes;
    }
    let waiting = queue::waiting(world);
    let Some(index) = waiting.iter().position(|other| other.task.key == task.key) else { return notes };
    if notes.is_empty() && waiting.iter().all(|other| other.task.service == task.service) {
        return notes;
    }
    let count = waiting.len();
    let waited = waiting[index].waited;
    let place = if queue::is_random(world) {
        t!(queue_why_waiting, count, waited)
    } else {
        t!(queue_why_position, position = index + 1, count, waited)
    };
    notes.insert(0, place);
    let (order, label) = (&world.env.scheduling.queue, queue::order_label(world));
    notes.push(match blocker {
        Some(first) => t!(queue_why_blocked, order = label, service = first.service_name),
        None if order.is_blocking() => t!(queue_why_blocking, order = label),
        None => t!(queue_why_order, order = label),
    });
    if let Some(Err(error)) = order.key_text(task, &manager.state) {
        notes.push(t!(queue_why_error, error));
    }
    notes
}

fn lacks_resources(error: &TaskError) -> bool {
    error.cause().is_rejection_by(Filter::Resource)
}

fn overtaken_note(history: &History<'_>, store: &State, task: &Task) -> Option<Text> {
    let mut overtakers = overtakers(history, store, task)?;
    let count = overtakers.len();
    let mut seen = BTreeSet::new();
    overtakers.retain(|(service, _)| seen.insert(*service));
    let named = overtakers.iter().take(MAX_NAMES).map(|(service, time)| t!(queue_why_overtaker, service, time));
    let mut names = Text::join(named, ", ");
    if overtakers.len() > MAX_NAMES {
        names = t!(why_and_more, names, count = overtakers.len() - MAX_NAMES);
    }
    (count > 0).then(|| t!(queue_why_overtaken, count, names))
}

/// The services that do not compete for resources, including those that have been removed.
fn without_reservations<'a>(history: &'a History<'_>, store: &'a State) -> BTreeSet<&'a str> {
    let recorded = history.records.iter().filter_map(|record| match &record.what {
        TraceEvent::Service { name, task, .. } => Some((&**name, &**task)),
        _ => None,
    });
    let current = store.services.values().map(|service| (&*service.spec.name, &*service.spec.task.api));
    let latest: BTreeMap<&str, &TaskSpec> = recorded.chain(current).collect();
    let reserves = |spec: &TaskSpec| {
        let reservations = spec.resources.as_ref().and_then(|resources| resources.reservations.as_ref());
        reservations.is_some_and(|reserved| *reserved != Resources::default())
    };
    latest.into_iter().filter(|(_, spec)| !reserves(spec)).map(|(name, _)| name).collect()
}

/// The service and time of assignment of each task of another service that entered the queue after `own` and left it
/// earlier. `None` if `own` never lacked resources, or if the trace no longer has its creation.
fn overtakers<'h>(history: &'h History<'_>, store: &State, own: &Task) -> Option<Vec<(&'h str, Time)>> {
    let is_creation =
        |event: &TraceEvent| matches!(event, TraceEvent::Task { id, from: None, by_node: false, .. } if *id == own.id);
    let start = history.records.iter().position(|record| is_creation(&record.what))?;
    let ignored = without_reservations(history, store);
    let mut later = BTreeSet::new();
    let mut overtakers: Vec<(&str, Time)> = Vec::new();
    let mut has_waited = false;
    for record in &history.records[start..] {
        let TraceEvent::Task { task, service, node, state, err, by_node: false, .. } = &record.what else { continue };
        if *task == own.key {
            has_waited |= err.as_ref().is_some_and(lacks_resources);
            if node.is_some() || *state > TaskState::Pending {
                overtakers.retain(|(_, at)| *at < record.at);
                break;
            }
        } else if node.is_none() && *task > own.key && *service != own.service_name {
            later.insert(*task);
        } else if later.remove(task) && !ignored.contains(&**service) {
            overtakers.push((&**service, record.at));
        }
    }
    has_waited.then_some(overtakers)
}
