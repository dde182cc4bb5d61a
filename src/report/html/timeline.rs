//! The timeline of one run: faults, hosts, leaders, updates, running tasks, requests and their latency.

use super::assessment;
use super::chart::{bar, lane, percent, tick};
use crate::engine::{Duration, Time};
use crate::observe::release::traced_state;
use crate::observe::{Root, View, WorldView};
use crate::scenario::run::{Execution, RunOptions};
use crate::scenario::{Run, Scenario};
use crate::swarm::object::UpdateState;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{FaultRole, Impact, World};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The number of services that get their own lane. The rest share one.
const SERVICE_LANES: usize = 6;
/// Containers and requests are counted at most this often per run, because a count takes linear time.
const TASK_SAMPLES: i64 = 1_000;
const REQUEST_SAMPLES: i64 = 120;

/// A step function: a height and its description, each valid until the next change.
#[derive(Default)]
struct Series(Vec<(Time, usize, String)>);

impl Series {
    fn set(&mut self, now: Time, height: usize, text: String) {
        if self.0.last().is_none_or(|last| (last.1, &last.2) != (height, &text)) {
            self.0.push((now, height, text));
        }
    }

    fn peak(&self) -> usize {
        self.0.iter().map(|(_, height, _)| *height).max().unwrap_or(0)
    }

    fn bars(&self, axis: Axis, class: &str, labelled: bool) -> Vec<Value> {
        let (ends, peak) = (self.0.iter().skip(1).map(|next| next.0).chain([axis.0]), self.peak());
        let bars = self.0.iter().zip(ends).filter(|(point, _)| point.1 > 0).map(|((from, height, text), to)| {
            let title = format!("{from} to {to}: {text}");
            let mut bar = bar((axis.at(*from), axis.at(to)), *height as f64 / peak as f64, class, &title);
            bar["text"] = labelled.then_some(text.as_str()).into();
            bar
        });
        bars.collect()
    }
}

/// The time axis, from zero to the end of the run.
#[derive(Clone, Copy)]
struct Axis(Time);

impl Axis {
    fn at(self, time: Time) -> f64 {
        time.nanos().max(0) as f64 / self.0.nanos().max(1) as f64
    }

    fn ticks(self) -> Value {
        let seconds = (self.0 - Time::ZERO).as_secs();
        let mut steps = [1, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600, 10_800, 21_600, 86_400].into_iter();
        let step = steps.find(|step| seconds / step <= 5).unwrap_or(604_800);
        let times = (0..=seconds / step).map(|index| Duration::from_secs(index * step));
        times.map(|time| tick(self.at(Time::ZERO + time), &time.to_string())).collect()
    }
}

#[derive(Default)]
struct Recorder {
    stamps: BTreeMap<Root, u64>,
    leader: Series,
    stopped: Series,
    tasks: BTreeMap<String, Series>,
    next_task_sample: Time,
    /// Running totals of all requests and of the failed ones.
    requests: Vec<(Time, u64, u64)>,
}

impl Recorder {
    /// `duration` sets the sampling intervals; zero forces a sample.
    fn observe(&mut self, world: &World, duration: Duration) {
        let (view, now) = (WorldView(world), world.now());
        let mut changed = |root| self.stamps.insert(root, view.stamp(root)) != Some(view.stamp(root));
        if changed(Root::Raft) {
            let raft = view.raft();
            self.leader.set(
                now,
                usize::from(!raft.leader.is_empty()),
                format!("{}, term {}", raft.leader, raft.leaders_term()),
            );
        }
        if changed(Root::Hosts) {
            let hosts = view.hosts();
            let stopped = hosts.iter().filter(|host| !host.up || !host.daemon || host.paused);
            let names: Vec<&str> = stopped.map(|host| &*host.name).collect();
            self.stopped.set(now, names.len(), names.join(" "));
        }
        if now >= self.next_task_sample && changed(Root::Containers) {
            self.next_task_sample = now + duration / TASK_SAMPLES;
            self.count_tasks(world);
        }
        if self.requests.last().is_none_or(|(at, ..)| now > *at + duration / REQUEST_SAMPLES) {
            let requests = world.requests();
            self.requests.push((now, requests.total, requests.failed));
        }
    }

    /// Reads the containers in place, because the list of a view would also build every finished job's.
    fn count_tasks(&mut self, world: &World) {
        let mut running: BTreeMap<&str, usize> = BTreeMap::new();
        for task in world.running_containers().filter_map(|(_, container)| container.task()) {
            *running.entry(&task.service_name).or_default() += 1;
        }
        let mut counts: BTreeMap<String, usize> = self.tasks.keys().map(|name| (name.clone(), 0)).collect();
        for (service, count) in running {
            let has_lane = counts.len() < SERVICE_LANES || counts.contains_key(service);
            let name = if has_lane { service } else { "other services" };
            *counts.entry(name.to_owned()).or_default() += count;
        }
        for (name, count) in counts {
            self.tasks.entry(name).or_default().set(world.now(), count, format!("{count} running"));
        }
    }

    fn request_lane(&self, axis: Axis) -> Option<Value> {
        let (_, total, failed) = self.requests.last().filter(|(_, total, _)| *total > 0)?;
        let mut bars = Vec::new();
        for (before, after) in self.requests.iter().zip(&self.requests[1..]) {
            let (ended, failed) = (after.1.saturating_sub(before.1), after.2.saturating_sub(before.2));
            let title = format!("{} to {}: {failed} of {ended} failed", before.0, after.0);
            for (count, class) in [(ended, "good"), (failed, "bad")].into_iter().filter(|(count, _)| *count > 0) {
                bars.push(bar((axis.at(before.0), axis.at(after.0)), count as f64 / ended as f64, class, &title));
            }
        }
        Some(lane(&format!("Requests, with the failed share in red ({failed} of {total})"), 40, bars))
    }
}

/// The median and the 99th percentile of the latency, by the time at which the requests were sent.
fn latency_lane(world: &World, axis: Axis) -> Option<Value> {
    let timeline = &world.env.requests().traffic.timeline;
    let percentiles = timeline
        .intervals()
        .filter_map(|(from, interval)| Some((from, interval?.latency(500)?, interval?.latency(990)?)));
    let percentiles: Vec<(Time, Duration, Duration)> = percentiles.collect();
    let peak = percentiles.iter().map(|(.., p99)| *p99).max()?;
    let bars = percentiles.iter().flat_map(|&(from, p50, p99)| {
        let to = (from + timeline.step()).min(axis.0);
        let title = format!("{from} to {to}: p50 {p50}, p99 {p99}");
        let height = |latency: Duration| latency.as_nanos() as f64 / peak.as_nanos() as f64;
        [(p99, "warn"), (p50, "accent")]
            .map(|(latency, class)| bar((axis.at(from), axis.at(to)), height(latency), class, &title))
    });
    Some(lane(&format!("Latency of successful requests: median, and p99 in amber (peak {peak})"), 60, bars.collect()))
}

fn fault_lane(world: &World, axis: Axis) -> Value {
    let bars = world.env.trace.iter().filter_map(|record| {
        let TraceEvent::Fault { text, impact, .. } = &record.what else { return None };
        let (height, class) = fault_style(impact)?;
        Some(bar((axis.at(record.at), axis.at(record.at)), height, class, &format!("{}: {text}", record.at)))
    });
    lane("Faults (red), recoveries (green), and link, disk, clock or registry changes (amber)", 28, bars.collect())
}

/// The height and class of a bar in the lane of faults.
fn fault_style(impact: &Impact) -> Option<(f64, &'static str)> {
    match impact.role {
        FaultRole::Failure if impact.is_adjustment() => Some((0.7, "warn")),
        FaultRole::Failure => Some((1.0, "bad")),
        FaultRole::Repair => Some((0.4, "good")),
        FaultRole::Preparation | FaultRole::Setting => None,
    }
}

/// One lane for each service that was updated, with a bar for each state of its updates.
fn update_lanes(world: &World, axis: Axis) -> Vec<Value> {
    let mut services: BTreeMap<&str, Vec<(Time, UpdateState, &str)>> = BTreeMap::new();
    for record in world.env.trace.iter() {
        if let TraceEvent::Service { name, update: Some((_, message)), .. } = &record.what
            && let Some(state) = traced_state(world, record)
        {
            services.entry(name).or_default().push((record.at, state, message));
        }
    }
    let bars = |changes: &[(Time, UpdateState, &str)]| {
        let ends = changes.iter().skip(1).map(|next| next.0).chain([axis.0]);
        let bars = changes.iter().zip(ends).map(|(&(from, state, message), next)| {
            let (to, class) = match state {
                UpdateState::Updating => (next, "accent"),
                UpdateState::RollbackStarted => (next, "warn"),
                UpdateState::Paused | UpdateState::RollbackPaused => (next, "bad"),
                UpdateState::Completed => (from, "good"),
                UpdateState::RollbackCompleted => (from, "bad"),
            };
            let mut bar = bar((axis.at(from), axis.at(to)), 1.0, class, &format!("{from}: {message}"));
            bar["text"] = (to > from).then_some(state.as_str()).into();
            bar
        });
        bars.collect()
    };
    let lanes = services.iter().take(SERVICE_LANES).filter_map(|(name, changes)| {
        let label = format!("Updates of {name} (last state: {})", changes.last()?.1.as_str());
        Some(lane(&label, 22, bars(changes)))
    });
    lanes.collect()
}

/// Runs a seed and charts it, with a marker at the failure. Also assesses its swarms then, and at the end.
pub(super) fn record(plan: &Scenario, seed: u64, failure: Option<Time>) -> (Run, Value, Vec<Value>) {
    let mut recorder = Recorder::default();
    let options = RunOptions { seed: Some(seed), ..RunOptions::default() };
    let mut at_failure = None;
    let execution = Execution::new(plan, &options).with_verdicts();
    let outcome = execution.finish_sampled(plan.duration / TASK_SAMPLES, &mut |session| {
        recorder.observe(session.world(), plan.duration);
        if at_failure.is_none() && failure.is_some_and(|at| at <= session.world().now()) {
            at_failure = Some((session.world().now(), assessment::of(session, "At the failure")));
        }
    });
    let at_failure = at_failure.filter(|(at, _)| *at < outcome.session.world().now()).map(|(_, swarms)| swarms);
    let assessments = at_failure.into_iter().flatten().chain(assessment::of(&outcome.session, "At the end")).collect();
    let world = outcome.session.world();
    recorder.observe(world, Duration::ZERO);
    let axis = Axis(world.now());
    let mut lanes = vec![fault_lane(world, axis)];
    if let peak @ 1.. = recorder.stopped.peak() {
        let label = format!("Daemons stopped or paused (peak {peak})");
        lanes.push(lane(&label, 20 * peak.min(3) as u32, recorder.stopped.bars(axis, "bad", peak <= 3)));
    }
    lanes.push(lane("Raft leader (a gap means no leader)", 22, recorder.leader.bars(axis, "accent", true)));
    lanes.extend(update_lanes(world, axis));
    for (name, series) in &recorder.tasks {
        let label = format!("Tasks of {name} actually running (peak {})", series.peak());
        lanes.push(lane(&label, 40, series.bars(axis, "muted", false)));
    }
    lanes.extend(recorder.request_lane(axis));
    lanes.extend(latency_lane(world, axis));
    (
        outcome,
        json!({"lanes": lanes, "ticks": axis.ticks(), "marker": failure.map(|at| percent(axis.at(at)))}),
        assessments,
    )
}
