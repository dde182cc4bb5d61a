//! An incremental index of the trace: displayed events, leadership changes, running and desired task counts, and update
//! states.
//!
//! It stores no text. [`events`](super::events) formats only the visible rows.

use super::events::{Kind, kind_of};
use super::filter::Filter;
use super::leaders::Leaders;
use super::theme::SERVICE_COLOURS;
use crate::engine::{EventId, Mark, Record, Time};
use crate::net::HostId;
use crate::swarm::object::{Mode, TaskKey, TaskState, UpdateState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, World};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An event that is displayed in the event list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    /// The event's id.
    pub event: EventId,
    /// The event's time.
    pub at: Time,
    /// The nearest cause that is itself displayed.
    pub cause: EventId,
    /// The event's category.
    pub kind: Kind,
}

/// Running and desired task counts, as reported by the leader.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TaskCounts {
    /// Tasks reported as running.
    pub running: u32,
    /// Desired tasks.
    pub wanted: u32,
}

/// The state of a rolling update.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rollout {
    /// In progress: tasks are being replaced.
    Goes,
    /// Paused.
    Halted,
    /// Completed.
    Over,
}

/// A successful election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Election {
    /// When it was won.
    pub at: Time,
    /// The event in which it was won.
    pub event: EventId,
    /// The new leader.
    pub host: HostId,
    /// Its term.
    pub term: u64,
    /// When the winner became a candidate.
    pub asked: Option<Time>,
}

/// An index of the trace.
#[derive(Clone, Debug, Default)]
pub struct EventHistory {
    /// The end of the indexed part of the trace.
    indexed: Option<Mark>,
    /// Maps notable events that are not displayed to their displayed causes.
    hidden_causes: BTreeMap<EventId, EventId>,
    /// The displayed events, in chronological order.
    pub events: Vec<HistoryEntry>,
    /// The indices of the events that match the filter; `None` without a filter.
    pub chosen: Option<Vec<u32>>,
    /// Faults and repairs.
    pub faults: Vec<(Time, EventId, Kind)>,
    /// Elections, including those before time zero.
    pub elections: Vec<Election>,
    /// The latest candidacy: its time, host and term.
    last_candidacy: Option<(Time, HostId, u64)>,
    /// Running and desired task counts over time.
    pub levels: Vec<(Time, TaskCounts)>,
    /// The leader of the first swarm over time.
    pub reigns: Vec<(Time, Option<Arc<str>>)>,
    /// The state of the latest update over time.
    pub rollouts: Vec<(Time, Rollout)>,
    /// Per task: whether it is running, desired without a replica count (global or job), and desired by its own state.
    tasks: BTreeMap<TaskKey, [bool; 3]>,
    /// The replica count of each service.
    replicas: BTreeMap<Arc<str>, u32>,
    /// Totals of running tasks, tasks desired by services, and tasks desired by their own state.
    counts: [u32; 3],
    pub(super) leaders: Leaders,
    /// The number of task containers that actually run, over time. `levels` has the managers' count.
    pub(super) actual: Vec<(Time, usize)>,
    containers: BTreeSet<(HostId, Arc<str>)>,
    /// The colour of each service: the one that the fewest other services had when it appeared.
    pub(super) service_numbers: BTreeMap<Arc<str>, usize>,
    /// How many of the services in `replicas` have each colour.
    colour_uses: [usize; SERVICE_COLOURS],
}

/// The value of a time series at `time`.
pub fn at<T>(changes: &[(Time, T)], time: Time) -> Option<&T> {
    let after = changes.partition_point(|(at, _)| *at <= time);
    after.checked_sub(1).map(|last| &changes[last].1)
}

/// Appends to a time series, merging simultaneous changes and skipping repeats.
pub(super) fn push_change<T: PartialEq>(changes: &mut Vec<(Time, T)>, time: Time, value: T) {
    match changes.last_mut() {
        Some((at, last)) if *at == time => *last = value,
        Some((_, last)) if *last == value => {}
        _ => changes.push((time, value)),
    }
}

/// Whether a record is a further fault of the command that injected the one of `event`, as with `link` for a group.
fn is_same_command(world: &World, event: EventId, record: &Record<TraceEvent>) -> bool {
    let TraceEvent::Fault { text, .. } = &record.what else { return false };
    let mut earlier = world.env.trace.of(event).filter(|other| other.at == record.at && other.event != record.event);
    earlier.any(|other| matches!(&other.what, TraceEvent::Fault { text: same, .. } if same == text))
}

impl EventHistory {
    /// Indexes the records added since the last call.
    pub fn update(&mut self, world: &World, filter: Option<&Filter>) {
        let trace = &world.env.trace;
        let mark = trace.mark();
        if self.indexed == Some(mark) {
            return;
        }
        match self.indexed.replace(mark) {
            Some(previous) => trace.since(previous).for_each(|record| self.index_record(world, record, filter)),
            None => trace.iter().for_each(|record| self.index_record(world, record, filter)),
        }
    }

    /// Reapplies the filter to all events.
    pub fn sift(&mut self, world: &World, filter: Option<&Filter>) {
        self.chosen = filter.map(|filter| {
            let matching = (0..)
                .zip(&self.events)
                .filter(|(_, entry)| world.env.trace.of(entry.event).any(|record| filter.lets_event(world, record)));
            matching.map(|(index, _)| index).collect()
        });
    }

    /// The nearest displayed cause of an event.
    pub fn cause_of(&self, event: EventId) -> Option<EventId> {
        let entry = self.events.iter().rev().find(|entry| entry.event == event)?;
        (entry.cause != event).then_some(entry.cause)
    }

    /// Number of events that match the filter.
    pub fn count(&self) -> usize {
        self.chosen.as_ref().map_or(self.events.len(), Vec::len)
    }

    /// The event at this index among those that match the filter.
    pub fn shown(&self, index: usize) -> Option<&HistoryEntry> {
        match &self.chosen {
            Some(chosen) => self.events.get(*chosen.get(index)? as usize),
            None => self.events.get(index),
        }
    }

    /// Number of matching events up to and including `time`.
    pub fn until(&self, time: Time) -> usize {
        match &self.chosen {
            Some(chosen) => chosen.partition_point(|index| self.events[*index as usize].at <= time),
            None => self.events.partition_point(|entry| entry.at <= time),
        }
    }

    fn index_record(&mut self, world: &World, record: &Record<TraceEvent>, filter: Option<&Filter>) {
        self.count_containers(record);
        self.count_tasks(record);
        self.track_leader(world, record);
        if let TraceEvent::Service { update: Some((state, _)), .. } = &record.what {
            let rollout = match state {
                UpdateState::Updating | UpdateState::RollbackStarted => Rollout::Goes,
                UpdateState::Paused | UpdateState::RollbackPaused => Rollout::Halted,
                UpdateState::Completed | UpdateState::RollbackCompleted => Rollout::Over,
            };
            push_change(&mut self.rollouts, record.at, rollout);
        }
        let cause = self.hidden_causes.get(&record.landmark).copied().unwrap_or(record.landmark);
        let listed = self.events.last().is_some_and(|last| last.event == record.event);
        if let Some(last) = self.events.last().filter(|last| is_same_command(world, last.event, record)) {
            self.hidden_causes.insert(record.event, last.event);
            return;
        }
        let Some(kind) = kind_of(&record.what) else {
            if !listed && record.what.is_notable() {
                self.hidden_causes.insert(record.event, cause);
            }
            return;
        };
        self.hidden_causes.remove(&record.event);
        // Events before time zero are setup and are not listed.
        if record.at < Time::ZERO {
            return;
        }
        if matches!(kind, Kind::Fault | Kind::Repair) {
            self.faults.push((record.at, record.event, kind));
        }
        match self.events.last_mut() {
            Some(last) if last.event == record.event => last.kind = last.kind.min(kind),
            _ => {
                let entry = HistoryEntry { event: record.event, at: record.at, cause, kind };
                self.events.push(entry);
            }
        }
        if let (Some(chosen), Some(filter)) = (&mut self.chosen, filter) {
            let index = u32::try_from(self.events.len() - 1).unwrap_or(u32::MAX);
            if chosen.last() != Some(&index) && filter.lets_event(world, record) {
                chosen.push(index);
            }
        }
    }

    fn count_containers(&mut self, record: &Record<TraceEvent>) {
        match &record.what {
            TraceEvent::Service { name, .. } | TraceEvent::Task { service: name, .. } => {
                if !self.service_numbers.contains_key(name) {
                    let least_used = (0..SERVICE_COLOURS).min_by_key(|colour| self.colour_uses[*colour]).unwrap_or(0);
                    self.service_numbers.insert(name.clone(), least_used);
                }
            }
            // The container of a task is named SERVICE.SLOT.ID.
            TraceEvent::ContainerStarted { host, name, .. }
                if name.rsplitn(3, '.').nth(2).is_some_and(|service| self.service_numbers.contains_key(service)) =>
            {
                self.containers.insert((*host, name.clone()));
            }
            TraceEvent::ContainerEnded { host, name, .. } => {
                self.containers.remove(&(*host, name.clone()));
            }
            TraceEvent::Fault { fault, .. } => {
                let Fault::PowerCut(off) = &**fault else { return };
                self.containers.retain(|(host, _)| host != off);
            }
            _ => return,
        }
        push_change(&mut self.actual, record.at, self.containers.len());
    }

    fn count_tasks(&mut self, record: &Record<TraceEvent>) {
        let (mut before, mut after) = ([0; 3], [0; 3]);
        match &record.what {
            TraceEvent::Service { name, mode, .. } => {
                after[1] = if let Mode::Replicated { replicas } = mode { *replicas } else { 0 };
                match self.replicas.insert(name.clone(), after[1]) {
                    Some(replicas) => before[1] = replicas,
                    None => self.colour_uses[self.service_numbers[name]] += 1,
                }
            }
            TraceEvent::ServiceRemoved { name } => {
                if let Some(replicas) = self.replicas.remove(name) {
                    before[1] = replicas;
                    self.colour_uses[self.service_numbers[name]] -= 1;
                }
            }
            TraceEvent::Task { task, by_node, state, desired, .. } => {
                // Tasks of a replicated service are counted through its replica count instead.
                let job = *desired == TaskState::Complete && !state.is_terminal();
                let unreplicated = job || (*by_node && *desired == TaskState::Running);
                let is_desired = job || matches!(desired, TaskState::Ready | TaskState::Running);
                let now = [*state == TaskState::Running, unreplicated, is_desired];
                let previous = if now == [false; 3] { self.tasks.remove(task) } else { self.tasks.insert(*task, now) };
                (before, after) = (previous.unwrap_or_default().map(u32::from), now.map(u32::from));
            }
            _ => return,
        }
        for (count, (before, after)) in self.counts.iter_mut().zip(before.into_iter().zip(after)) {
            *count = (*count + after).saturating_sub(before);
        }
        // A new leader applies inherited log entries without trace records, so fall back to the tasks' desired states.
        let [running, requested, is_desired] = self.counts;
        push_change(&mut self.levels, record.at, TaskCounts { running, wanted: requested.max(is_desired) });
    }

    fn track_leader(&mut self, world: &World, record: &Record<TraceEvent>) {
        match &record.what {
            TraceEvent::Candidate { host, term, .. } => self.last_candidacy = Some((record.at, *host, *term)),
            TraceEvent::Elected { host, term } => {
                let same_election =
                    |(_, candidate, candidate_term): &(Time, HostId, u64)| (candidate, candidate_term) == (host, term);
                let candidate_since = self.last_candidacy.filter(same_election).map(|(at, ..)| at);
                let (at, event, host, term) = (record.at, record.event, *host, *term);
                self.elections.push(Election { at, event, host, term, asked: candidate_since });
            }
            _ => {}
        }
        let before = self.leaders.first();
        self.leaders.index(world, record);
        if self.leaders.first() != before {
            push_change(&mut self.reigns, record.at, self.leaders.first().map(|host| world.env.name(host).clone()));
        }
    }
}
