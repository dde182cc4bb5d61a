//! The scheduler, which assigns pending tasks to nodes.
//!
//! It watches the store and keeps a cache of the nodes (`mirror`) and two sets of tasks: unassigned ones, and
//! preassigned ones (of global services), which only need confirming. After 50 ms without a commit it requests a write
//! turn and schedules all of them, grouped by service and spec version. It applies filters (`filter`), then placement
//! preferences (`preference`), then node ranking (`ranking`). It never moves an assigned task. Tasks that fit nowhere
//! wait in the `queue`.
//!
//! Tasks are created, restarted and stopped by the `orchestrator`, and run by the `agent`. Volumes are not modelled.
//!
//! SwarmKit decides on its cache and rolls a decision back if the task has changed by the time it writes. Here
//! decisions are made during the write turn, so they cannot conflict.
//!
//! Source: control-plane.md §3; SwarmKit's `manager/scheduler/`.

mod blocking;
mod class;
mod explain;
mod filter;
mod mirror;
mod moves;
#[cfg(any(test, feature = "mutants"))]
mod mutant;
mod natural;
mod neighbours;
mod node_info;
mod order;
mod placement;
mod policy;
mod preference;
mod queue;
mod rank;
mod ranking;
mod size_index;
#[cfg(test)]
pub(crate) mod tests;
mod ties;

pub use super::object::constraint::Constraint;
use crate::swarm::object::TaskError;
pub use explain::{NodeVerdict, Verdict};
pub use filter::Filter;
pub(crate) use moves::MovePlanner;
#[cfg(any(test, feature = "mutants"))]
pub use mutant::Mutant;
pub(crate) use neighbours::{CountBy, NodeTasks};
pub(crate) use order::{QueueOrder, SortKey};
pub use policy::Policy;
pub(crate) use policy::{MAX_SCORE_TERMS, ScoreInput, ScorePart, Scorer};
use rank::Load;
pub use ties::Ties;

use super::component::{LeaderTimer, Outbox, Writer};
use super::object::{NodeKey, Task, TaskKey, TaskState};
use super::rules::Rules;
use super::store::{ChangeReason, Decision, Event, State, Transaction};
use crate::engine::{Duration, Stream, Time};
use filter::{Pipeline, no_suitable_node};
use mirror::Mirror;
use neighbours::Neighbours;
use placement::Placement;
use queue::{GroupKey, Queue, Rejection, TaskGroup};
use ranking::Ranking;
pub(crate) use ranking::ScoreErrors;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// How long the scheduler waits after the latest commit.
const DEBOUNCE: Duration = Duration::from_millis(50);
/// The longest that a stream of commits can delay scheduling.
pub(crate) const MAX_LATENCY: Duration = Duration::from_secs(1);

const ASSIGNED: &str = "scheduler assigned task to node";
const CONFIRMED: &str = "scheduler confirmed task can run on preassigned node";

/// States in which a task holds resources or is waiting for them.
const LIVE_STATES: RangeInclusive<TaskState> = TaskState::Pending..=TaskState::Running;

/// The scheduler's state for one leadership term.
#[derive(Clone, Debug)]
pub struct Scheduler {
    ties: Ties,
    policy: Policy,
    order: QueueOrder,
    /// The errors since the last [`Self::take_score_errors`].
    score_errors: Option<ScoreErrors>,
    /// The node that the rebalancer chose for each of its replacement tasks.
    nominated: BTreeMap<TaskKey, NodeKey>,
    rng: Option<Stream>,
    mirror: Mirror,
    neighbours: Arc<Neighbours>,
    /// Tasks without a node that are not parked. Each tick drops duplicates and stale entries. They are in arrival order
    /// while SwarmKit's map is small; otherwise a tick sorts them or shuffles them uniformly.
    unassigned: Vec<TaskKey>,
    queue: Queue,
    /// Whether SwarmKit's map of unassigned tasks has outgrown one Go map group, after which it iterates in hash order.
    unassigned_map_grown: bool,
    /// Preassigned tasks awaiting confirmation.
    preassigned: BTreeSet<TaskKey>,
    /// Whether an event since the last tick may have made a task schedulable.
    tick_required: bool,
    /// Whether the requested write turn also schedules unassigned tasks, besides confirming preassigned ones.
    tick_pending: bool,
    debounce: Option<Debounce>,
    /// Whether a timer is pending. It fires no later than the debounce deadline, which only moves forward.
    timer_set: bool,
    #[cfg(any(test, feature = "mutants"))]
    mutant: Option<Mutant>,
}

/// The debounce window of a burst of commits.
#[derive(Clone, Copy, Debug)]
struct Debounce {
    started_at: Time,
    due: Time,
}

/// Why tasks of a group remain without a node.
enum Shortage {
    /// No node accepts the first task.
    Rejected(Rejection),
    /// The nodes that passed the filters are full. This has the rejections per filter since a node last passed.
    Exhausted([u32; 7]),
}

impl Scheduler {
    /// Loads the store on a new leader, and requests a write turn if any task needs scheduling.
    pub fn start(ties: Ties, state: &State, _now: Time, out: &mut Outbox) -> Self {
        let mut scheduler = Self {
            ties,
            policy: Policy::default(),
            order: QueueOrder::Off,
            score_errors: None,
            nominated: BTreeMap::new(),
            rng: None,
            mirror: Mirror::default(),
            neighbours: Arc::default(),
            unassigned: Vec::new(),
            queue: Queue::default(),
            unassigned_map_grown: false,
            preassigned: BTreeSet::new(),
            tick_required: true,
            tick_pending: false,
            debounce: None,
            timer_set: false,
            #[cfg(any(test, feature = "mutants"))]
            mutant: None,
        };
        let mut nodes: Vec<_> = state.nodes.values().collect();
        // SwarmKit's store lists nodes by ID.
        nodes.sort_by_key(|node| node.id);
        for node in nodes {
            scheduler.mirror.put_node(node);
        }
        for task in state.tasks.values() {
            // Skip pending tasks that are already marked for shutdown; the reaper handles them. The watch path does not
            // skip them.
            let abandoned = task.status.state == TaskState::Pending && task.desired > TaskState::Complete;
            if LIVE_STATES.contains(&task.status.state) && !abandoned {
                scheduler.enqueue(task);
            }
        }
        scheduler.schedule(out);
        scheduler
    }

    pub(crate) fn set_policy(&mut self, policy: Policy) {
        self.policy = policy;
    }

    pub(crate) fn set_rules(&mut self, rules: &Rules) {
        self.queue.visits_large_groups = !rules.large_groups_are_parked;
    }

    pub(crate) fn take_score_errors(&mut self) -> Option<ScoreErrors> {
        self.score_errors.take()
    }

    /// Replaces the tie-breaking order.
    #[cfg(feature = "internals")]
    pub fn set_ties(&mut self, ties: Ties) {
        self.ties = ties;
    }

    /// Sets the random stream for randomised policies. Without one, they pick the first node.
    pub fn set_draws(&mut self, rng: Stream) {
        self.rng = Some(rng);
    }

    /// Handles a store event.
    pub fn watch(&mut self, event: &Event, _state: &State, now: Time, out: &mut Outbox) {
        if self.queue.has_parked() {
            self.unpark(event);
        }
        match event {
            Event::Task { new: Some(task), .. } => self.on_task_update(task, now),
            Event::Task { old: Some(task), new: None } => {
                self.preassigned.remove(&task.key);
                if self.mirror.release(task) {
                    self.tick_required = true;
                }
            }
            Event::Node { new: Some(node), .. } => {
                self.mirror.put_node(node);
                self.tick_required = true;
            }
            // Deleting a node cannot make a task schedulable, so there is no tick. Pending tasks keep their old error
            // messages.
            Event::Node { old: Some(node), new: None } => self.mirror.remove_node(node.key),
            Event::Commit => self.on_commit(now, out),
            _ => {}
        }
    }

    /// Makes the next tick visit the parked groups that an event concerns.
    fn unpark(&mut self, event: &Event) {
        match event {
            Event::Task { old, new } => {
                if let Some(task) = old.as_ref().or(new.as_ref()).filter(|task| task.node.is_none()) {
                    self.queue.unpark(task.service, task.spec_version..=task.spec_version, &mut self.unassigned);
                    // The task may have been the one that blocks the others.
                    self.tick_required |= self.order.is_blocking();
                }
            }
            Event::Service { old: Some(service), .. } => {
                self.queue.unpark(service.key, 0..=u64::MAX, &mut self.unassigned);
                self.tick_required |= self.order.is_blocking();
            }
            _ => {}
        }
    }

    fn on_task_update(&mut self, task: &Task, now: Time) {
        let state = task.status.state;
        if state < TaskState::Pending {
            return;
        }
        if LIVE_STATES.contains(&state) {
            if self.enqueue(task) {
                self.tick_required = true;
            }
        } else if self.mirror.is_tracked(task.key) {
            if matches!(state, TaskState::Failed | TaskState::Rejected) {
                self.mirror.record_failure(task, now);
            }
            self.preassigned.remove(&task.key);
            self.mirror.release(task);
            self.tick_required = true;
        }
    }

    /// Tracks a live task. Returns true if it needs a node.
    fn enqueue(&mut self, task: &Task) -> bool {
        match (task.node, task.status.state) {
            (None, _) => {
                self.mirror.track(task.key, false);
                self.unassigned.push(task.key);
                true
            }
            (Some(_), TaskState::Pending) => {
                self.mirror.track(task.key, true);
                self.preassigned.insert(task.key);
                false
            }
            (Some(_), _) => {
                self.mirror.hold(task);
                false
            }
        }
    }

    fn on_commit(&mut self, now: Time, out: &mut Outbox) {
        match &mut self.debounce {
            None => {
                let due = now + DEBOUNCE;
                self.debounce = Some(Debounce { started_at: now, due });
                self.set_timer(due, out);
            }
            Some(debounce) if now - debounce.started_at > MAX_LATENCY => {
                self.debounce = None;
                self.schedule(out);
            }
            Some(debounce) => debounce.due = now + DEBOUNCE,
        }
    }

    fn set_timer(&mut self, at: Time, out: &mut Outbox) {
        if !self.timer_set {
            self.timer_set = true;
            out.set_timer(at, LeaderTimer::Scheduler);
        }
    }

    /// Handles the debounce timer.
    pub fn on_timer(&mut self, _state: &State, now: Time, out: &mut Outbox) {
        self.timer_set = false;
        match self.debounce {
            Some(debounce) if debounce.due > now => self.set_timer(debounce.due, out),
            Some(_) => {
                self.debounce = None;
                self.schedule(out);
            }
            None => {}
        }
    }

    /// Requests a write turn if there is work to do.
    fn schedule(&mut self, out: &mut Outbox) {
        if std::mem::take(&mut self.tick_required) && (!self.unassigned.is_empty() || self.queue.has_parked()) {
            self.tick_pending = true;
        }
        if self.tick_pending || !self.preassigned.is_empty() {
            out.turn(Writer::Scheduler);
        }
    }

    /// Runs one tick during the scheduler's write turn, starting with the preassigned tasks.
    pub fn write(&mut self, tx: &mut Transaction) {
        self.process_preassigned(tx);
        if std::mem::take(&mut self.tick_pending) {
            if !self.is_sorted() {
                self.queue.unpark_small_map(&mut self.mirror, &mut self.unassigned);
            }
            let mut groups = self.take_groups(tx.state(), tx.now());
            if !self.nominated.is_empty() {
                for group in &mut groups {
                    group.tasks.retain(|&task| !self.place_nominated(task, tx));
                }
            }
            if self.order.is_blocking() {
                return self.schedule_blocking(groups, tx);
            }
            let mut tick = self.queue.start_tick(groups, self.is_sorted());
            while let Some(group) = self.queue.next_group(&mut tick, &mut self.mirror, &mut self.ties) {
                match self.schedule_group(&group, tx) {
                    (_, Some(rejection)) if self.queue.parks(&tick, &group) => tick.rejected.push((group, rejection)),
                    (unplaced, _) => self.unassigned.extend_from_slice(unplaced),
                }
            }
            self.queue.end_tick(tick, &mut self.unassigned);
        }
    }

    /// Builds the filter pipeline for a task.
    fn pipeline_for(&self, task: Arc<Task>) -> Pipeline {
        #[cfg_attr(not(any(test, feature = "mutants")), allow(unused_mut))]
        let mut pipeline = Pipeline::new(task);
        #[cfg(any(test, feature = "mutants"))]
        {
            pipeline.ignores_down = self.mutant == Some(Mutant::IgnoresDown);
        }
        pipeline
    }

    /// Assigns each preassigned task whose node passes the filters.
    fn process_preassigned(&mut self, tx: &mut Transaction) {
        let mut tasks: Vec<_> = self.preassigned.iter().copied().collect();
        self.ties.map_order(&mut tasks, false);
        for key in tasks {
            let Some(task) = tx.state().tasks.get(key).cloned() else { continue };
            // A task on an unknown node stays pending, without an error.
            let Some((node, info)) = task.node.and_then(|node| Some((node, self.mirror.nodes.get(node)?))) else {
                continue;
            };
            let Load { of_service, active } = self.mirror.load(task.service, node);
            let mut pipeline = self.pipeline_for(task.clone());
            if pipeline.process(info, of_service) {
                self.preassigned.remove(&key);
                let mut confirmed = task.with_state(TaskState::Assigned, CONFIRMED, tx.now());
                confirmed.status.applied_at = tx.now();
                confirmed.assigned_generic = info.claim(&task.spec).unwrap_or_default().into();
                let decision =
                    Decision { at: tx.now(), candidates: 1, of_service, active, stopped: [0; 7], policy: None };
                self.mirror.hold(&confirmed);
                tx.put_task(confirmed, ChangeReason::Placed(decision));
            } else {
                put_unplaceable(&task, &pipeline.error(), tx);
            }
        }
    }

    /// Drains the unassigned tasks into groups. With a queue order or natural ties, groups are sorted by key, and tasks
    /// by slot and then age. Otherwise the order mimics SwarmKit's iteration over Go maps.
    fn take_groups(&mut self, state: &State, now: Time) -> Vec<TaskGroup> {
        let mut waiting: Vec<_> = std::mem::take(&mut self.unassigned)
            .into_iter()
            .filter_map(|key| state.tasks.get(key))
            .filter(|task| task.node.is_none() && LIVE_STATES.contains(&task.status.state))
            .collect();
        if self.is_sorted() {
            waiting.sort_unstable_by_key(|task| (task.service, task.spec_version, task.slot, task.key));
            waiting.dedup_by_key(|task| task.key);
        } else {
            let mut seen = BTreeSet::new();
            waiting.retain(|task| seen.insert(task.key));
            self.unassigned_map_grown |= waiting.len() > 8;
            self.ties.map_order(&mut waiting, self.unassigned_map_grown);
        }
        let mut groups: Vec<TaskGroup> = Vec::new();
        let mut group_indices = BTreeMap::new();
        for task in waiting {
            let rank = self.queue_rank(task, state, now);
            let index = *group_indices.entry((task.service, task.spec_version, rank)).or_insert_with(|| {
                groups.push(TaskGroup { key: GroupKey::new(task, rank), tasks: Vec::new() });
                groups.len() - 1
            });
            groups[index].tasks.push(task.key);
        }
        if self.is_sorted() {
            groups.sort_by(|a, b| a.key.cmp(&b.key));
        } else {
            self.ties.map_order(&mut groups, false);
            for group in &mut groups {
                self.ties.map_order(&mut group.tasks, false);
            }
        }
        groups
    }

    fn placement<'a, 'b, 's>(
        &'a mut self,
        first: &Arc<Task>,
        tasks: &'b [TaskKey],
        tx: &'a mut Transaction<'s>,
    ) -> Placement<'a, 'b, 's> {
        Placement {
            pipeline: self.pipeline_for(first.clone()),
            ranking: Ranking::new(
                &self.policy,
                first,
                &self.mirror,
                &tx.state().services,
                &mut self.neighbours,
                tx.now(),
            ),
            score_errors: &mut self.score_errors,
            mirror: &mut self.mirror,
            tx,
            ties: &mut self.ties,
            rng: &mut self.rng,
            tasks,
            placed: 0,
            service: first.service,
            candidates: 0,
            rejections: [0; 7],
        }
    }

    /// Assigns a task to its nominated node. Returns false if it has none, or if that node no longer passes the filters.
    fn place_nominated(&mut self, key: TaskKey, tx: &mut Transaction) -> bool {
        let (Some(node), Some(task)) = (self.nominated.remove(&key), tx.state().tasks.get(key).cloned()) else {
            return false;
        };
        let passes = self.passes(tx.state(), key, node);
        if passes {
            Placement { candidates: 1, ..self.placement(&task, &[], tx) }.assign(key, node);
        }
        passes
    }

    /// Places as many tasks of a group as possible. Returns their number, and why no node accepts the others.
    fn place(&mut self, first: &Arc<Task>, tasks: &[TaskKey], tx: &mut Transaction) -> (usize, Shortage) {
        // The number of draws for placement preferences is known only after a scan.
        if (self.ties.are_natural() || first.spec.preferences.is_empty())
            && let Some(rejection) = self.queue.rejection(first)
        {
            self.ties.skip_nodes(&self.mirror.slots);
            return (0, Shortage::Rejected(rejection));
        }
        let mut placement = self.placement(first, tasks, tx);
        placement.run(first);
        let Placement { placed, candidates, pipeline, .. } = placement;
        let rejections = pipeline.rejections();
        let rejection = (candidates == 0).then(|| self.queue.reject(first, pipeline, &self.mirror)).flatten();
        (placed, rejection.map_or(Shortage::Exhausted(rejections), Shortage::Rejected))
    }

    /// Schedules one group, and records an error on each task that has no suitable node. Returns the tasks to try
    /// again, with their rejection if the group can be parked.
    fn schedule_group<'g>(&mut self, group: &'g TaskGroup, tx: &mut Transaction) -> (&'g [TaskKey], Option<Rejection>) {
        // Like SwarmKit, filter on one task for the whole group, even though the tasks' ports may differ.
        let Some(first) = group.tasks.first().and_then(|&key| tx.state().tasks.get(key)).cloned() else {
            return (&[], None);
        };
        let (placed, shortage) = self.place(&first, &group.tasks, tx);
        let unplaced = &group.tasks[placed..];
        // Tasks of a deleted service are not requeued.
        let Some(service) = tx.state().services.get(group.key.service).filter(|_| !unplaced.is_empty()) else {
            return (&[], None);
        };
        if service.spec_version > group.key.spec_version {
            // Tasks of an outdated spec are not requeued. Those marked for shutdown go straight to `Shutdown`.
            for &key in unplaced {
                let Some(task) = tx.state().tasks.get(key) else { continue };
                if task.status.state == TaskState::Pending && task.desired >= TaskState::Shutdown {
                    let stopped = task.with_state(TaskState::Shutdown, task.status.message, tx.now());
                    tx.put_task(stopped, ChangeReason::Unplaceable);
                }
            }
            return (&[], None);
        }
        let (err, rejection) = match shortage {
            Shortage::Rejected(rejection) => (rejection.error.clone(), Some(rejection)),
            Shortage::Exhausted(rejections) => (no_suitable_node(rejections), None),
        };
        for &key in unplaced {
            let Some(task) = tx.state().tasks.get(key).cloned() else { continue };
            put_unplaceable(&task, &err, tx);
        }
        (unplaced, rejection)
    }
}

/// Sets a task's scheduling error, unless it is unchanged.
fn put_unplaceable(task: &Task, err: &TaskError, tx: &mut Transaction) {
    if task.status.err.as_ref() != Some(err) {
        let mut unplaceable = task.clone();
        unplaceable.status.err = Some(err.clone());
        unplaceable.status.timestamp = tx.now();
        tx.put_task(unplaceable, ChangeReason::Unplaceable);
    }
}
