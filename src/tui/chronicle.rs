//! What has happened from the beginning to the present, gathered from the trace once and then gone on with: which events
//! are worth a line, who led when, how many tasks ran of those that were wanted, how updates went.
//!
//! It keeps numbers and no sentences: those are made for the few lines that are seen ([`events`](super::events)).

use super::events::{Kind, kind_of};
use super::filter::Filter;
use crate::engine::{EventId, Mark, Record, Time};
use crate::net::HostId;
use crate::swarm::object::{Mode, TaskKey, TaskState, UpdateState};
use crate::swarm::world::record::What;
use crate::swarm::world::{Fault, World};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An event that is worth a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Happened {
    /// Which.
    pub event: EventId,
    /// When.
    pub at: Time,
    /// The nearest event that has led to it and is worth a line itself.
    pub cause: EventId,
    /// What it is about.
    pub kind: Kind,
}

/// How many tasks run, as their leader believes, and how many should.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Level {
    /// Believed to run.
    pub running: u32,
    /// Wanted.
    pub wanted: u32,
}

/// How a rolling update stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rollout {
    /// Tasks are being replaced.
    Goes,
    /// It was halted.
    Halted,
    /// It is over.
    Over,
}

/// An election that somebody has won.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Election {
    /// When.
    pub at: Time,
    /// By which event.
    pub event: EventId,
    /// Who.
    pub host: HostId,
    /// In which term.
    pub term: u64,
    /// When it had asked for votes.
    pub asked: Option<Time>,
}

/// What has happened.
#[derive(Clone, Debug, Default)]
pub struct Chronicle {
    /// How much of the trace has been read.
    read: Option<Mark>,
    /// Of events that lead on and are worth no line: what has led to them.
    links: BTreeMap<EventId, EventId>,
    /// The events, in the order in which they happened.
    pub events: Vec<Happened>,
    /// The places among them of those that a filter lets through; none without a filter.
    pub chosen: Option<Vec<u32>>,
    /// What was broken and mended, and when.
    pub faults: Vec<(Time, EventId, Kind)>,
    /// Elections, those before the lab began included.
    pub elections: Vec<Election>,
    /// Who asked for votes last, in which term.
    asked: Option<(Time, HostId, u64)>,
    /// From when on how many tasks ran and were wanted.
    pub levels: Vec<(Time, Level)>,
    /// From when on who led.
    pub reigns: Vec<(Time, Option<Arc<str>>)>,
    /// From when on how the last update stood.
    pub rollouts: Vec<(Time, Rollout)>,
    /// Of each task whether it runs, whether its service does not say that it is wanted, and whether it is wanted itself.
    tasks: BTreeMap<TaskKey, [bool; 3]>,
    /// The replicas that services ask for.
    replicas: BTreeMap<Arc<str>, u32>,
    /// Tasks that run, that are wanted by what services say, and by what tasks say.
    counts: [u32; 3],
    leader: Option<HostId>,
    /// The number of task containers that actually run, over time. `levels` has the managers' count.
    pub(super) actual: Vec<(Time, usize)>,
    containers: BTreeSet<(HostId, Arc<str>)>,
    /// Services numbered in order of appearance, so that each keeps its colour.
    pub(super) service_numbers: BTreeMap<Arc<str>, usize>,
}

/// The last of a row of changes that had come by a moment.
pub fn at<T>(changes: &[(Time, T)], time: Time) -> Option<&T> {
    let after = changes.partition_point(|(at, _)| *at <= time);
    after.checked_sub(1).map(|last| &changes[last].1)
}

/// Adds a change; several of one moment are one.
fn change<T: PartialEq>(changes: &mut Vec<(Time, T)>, time: Time, value: T) {
    match changes.last_mut() {
        Some((at, last)) if *at == time => *last = value,
        Some((_, last)) if *last == value => {}
        _ => changes.push((time, value)),
    }
}

impl Chronicle {
    /// Reads what has come to the trace since the last time.
    pub fn go_on(&mut self, world: &World, filter: Option<&Filter>) {
        let trace = &world.env.trace;
        let mark = trace.mark();
        if self.read == Some(mark) {
            return;
        }
        match self.read.replace(mark) {
            Some(read) => trace.since(read).for_each(|record| self.take(world, record, filter)),
            None => trace.iter().for_each(|record| self.take(world, record, filter)),
        }
    }

    /// Chooses events anew.
    pub fn sift(&mut self, world: &World, filter: Option<&Filter>) {
        self.chosen = filter.map(|filter| {
            let chosen = (0..).zip(&self.events).filter(|(_, happened)| {
                world.env.trace.of(happened.event).any(|record| filter.lets_event(world, record))
            });
            chosen.map(|(place, _)| place).collect()
        });
    }

    /// What has led to an event, as far as that is worth a line.
    pub fn cause_of(&self, event: EventId) -> Option<EventId> {
        let happened = self.events.iter().rev().find(|happened| happened.event == event)?;
        (happened.cause != event).then_some(happened.cause)
    }

    /// How many events are to be shown.
    pub fn count(&self) -> usize {
        self.chosen.as_ref().map_or(self.events.len(), Vec::len)
    }

    /// One of them.
    pub fn shown(&self, place: usize) -> Option<&Happened> {
        match &self.chosen {
            Some(chosen) => self.events.get(*chosen.get(place)? as usize),
            None => self.events.get(place),
        }
    }

    /// How many of them had happened by a moment.
    pub fn until(&self, time: Time) -> usize {
        match &self.chosen {
            Some(chosen) => chosen.partition_point(|place| self.events[*place as usize].at <= time),
            None => self.events.partition_point(|happened| happened.at <= time),
        }
    }

    fn take(&mut self, world: &World, record: &Record<What>, filter: Option<&Filter>) {
        self.count_containers(record);
        self.count_tasks(record);
        self.follow_leader(world, record);
        if let What::Service { update: Some((state, _)), .. } = &record.what {
            let rollout = match state {
                UpdateState::Updating | UpdateState::RollbackStarted => Rollout::Goes,
                UpdateState::Paused | UpdateState::RollbackPaused => Rollout::Halted,
                UpdateState::Completed | UpdateState::RollbackCompleted => Rollout::Over,
            };
            change(&mut self.rollouts, record.at, rollout);
        }
        let cause = self.links.get(&record.landmark).copied().unwrap_or(record.landmark);
        let told = self.events.last().is_some_and(|last| last.event == record.event);
        let Some(kind) = kind_of(&record.what) else {
            if !told && record.what.is_notable() {
                self.links.insert(record.event, cause);
            }
            return;
        };
        self.links.remove(&record.event);
        // What was there before the lab began is no news.
        if record.at < Time::ZERO {
            return;
        }
        if matches!(kind, Kind::Fault | Kind::Repair) {
            self.faults.push((record.at, record.event, kind));
        }
        match self.events.last_mut() {
            Some(last) if last.event == record.event => last.kind = last.kind.min(kind),
            _ => {
                let happened = Happened { event: record.event, at: record.at, cause, kind };
                self.events.push(happened);
            }
        }
        if let (Some(chosen), Some(filter)) = (&mut self.chosen, filter) {
            let place = u32::try_from(self.events.len() - 1).unwrap_or(u32::MAX);
            if chosen.last() != Some(&place) && filter.lets_event(world, record) {
                chosen.push(place);
            }
        }
    }

    fn count_containers(&mut self, record: &Record<What>) {
        match &record.what {
            What::Service { name, .. } | What::Task { service: name, .. } => {
                let next = self.service_numbers.len();
                self.service_numbers.entry(name.clone()).or_insert(next);
            }
            // The container of a task is named SERVICE.SLOT.ID.
            What::ContainerStarted { host, name, .. }
                if name.rsplitn(3, '.').nth(2).is_some_and(|service| self.service_numbers.contains_key(service)) =>
            {
                self.containers.insert((*host, name.clone()));
            }
            What::ContainerEnded { host, name, .. } => {
                self.containers.remove(&(*host, name.clone()));
            }
            What::Fault { fault, .. } if let Fault::PowerCut(off) = &**fault => {
                self.containers.retain(|(host, _)| host != off)
            }
            _ => return,
        }
        change(&mut self.actual, record.at, self.containers.len());
    }

    fn count_tasks(&mut self, record: &Record<What>) {
        let (mut before, mut after) = ([0; 3], [0; 3]);
        match &record.what {
            What::Service { name, mode, .. } => {
                after[1] = if let Mode::Replicated { replicas } = mode { *replicas } else { 0 };
                before[1] = self.replicas.insert(name.clone(), after[1]).unwrap_or(0);
            }
            What::ServiceRemoved { name } => before[1] = self.replicas.remove(name).unwrap_or(0),
            What::Task { task, by_node, state, desired, .. } => {
                // Of a replicated service the service says how many are wanted.
                let job = *desired == TaskState::Complete && !state.is_terminal();
                let alone = job || (*by_node && *desired == TaskState::Running);
                let wanted = job || matches!(desired, TaskState::Ready | TaskState::Running);
                let now = [*state == TaskState::Running, alone, wanted];
                let known = if now == [false; 3] { self.tasks.remove(task) } else { self.tasks.insert(*task, now) };
                (before, after) = (known.unwrap_or_default().map(u32::from), now.map(u32::from));
            }
            _ => return,
        }
        for (count, (before, after)) in self.counts.iter_mut().zip(before.into_iter().zip(after)) {
            *count = (*count + after).saturating_sub(before);
        }
        // What a new leader finds in its log it applies without a word: then the tasks that come of it tell.
        let [running, asked, wanted] = self.counts;
        change(&mut self.levels, record.at, Level { running, wanted: asked.max(wanted) });
    }

    fn follow_leader(&mut self, world: &World, record: &Record<What>) {
        match &record.what {
            What::Candidate { host, term } => self.asked = Some((record.at, *host, *term)),
            What::Elected { host, term } => {
                let own = |(_, who, when): &(Time, HostId, u64)| (who, when) == (host, term);
                let asked = self.asked.filter(own).map(|(at, ..)| at);
                let (at, event, host, term) = (record.at, record.event, *host, *term);
                self.elections.push(Election { at, event, host, term, asked });
            }
            _ => {}
        }
        let leader = match &record.what {
            What::Leads { host, .. } => Some(*host),
            What::SteppedDown { host, .. } | What::LeftRaft { host } | What::SwarmStopped { host, .. }
                if self.leader == Some(*host) =>
            {
                None
            }
            What::Fault { fault, .. } => match &**fault {
                Fault::PowerCut(host) | Fault::KillDaemon(host) | Fault::StopHost(host) | Fault::StopDaemon(host)
                    if self.leader == Some(*host) =>
                {
                    None
                }
                _ => return,
            },
            _ => return,
        };
        self.leader = leader;
        change(&mut self.reigns, record.at, leader.map(|host| world.env.name(host).clone()));
    }
}
