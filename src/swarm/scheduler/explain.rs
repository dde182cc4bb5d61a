//! Explains why the scheduler chooses or rejects each node for a task. Explanations are computed on demand and never
//! stored.
//!
//! To explain a past decision, rewind the simulation to just before it.
//!
//! Source: control-plane.md §3.4, §3.5.

use super::Scheduler;
use super::filter::Filter;
use super::node_info::{NodeInfo, host_ports};
use super::rank::{Load, Rank};
use super::ranking::Ranking;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::swarm::object::constraint::label_of;
use crate::swarm::object::{Availability, Generic, NodeKey, Task, TaskKey, TaskSpec, TaskState};
use crate::swarm::store::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The scheduler's evaluation of one node for one task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeVerdict {
    /// The node.
    pub node: NodeKey,
    /// The node's values for the task's placement preferences, outermost first.
    pub branch: Vec<String>,
    /// Number of the service's active tasks on the node.
    pub of_service: u32,
    /// Total number of active tasks on the node.
    pub total: u32,
    /// Number of recent failures of this spec version on the node.
    pub failures: u32,
    /// The filter that rejected the node, or its rank.
    pub verdict: Verdict,
    /// For a rejected node, a plain-language description of the cause.
    pub detail: Option<String>,
    /// The services whose tasks hold the resource or port that this task needs.
    pub held_by: Vec<Arc<str>>,
    /// The task's reservations exceed the node's total capacity.
    pub too_small: bool,
}

/// Whether a node is eligible for a task, and its rank if so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// This filter rejected the node; later filters were not evaluated.
    Stopped(Filter),
    /// The node is eligible. 1 is best, and ties share a rank. Placement preferences take precedence over ranks.
    Rank(u32),
}

impl Scheduler {
    /// Like [`explain`](Self::explain), with the tasks in `placed` already assigned. Use it for a task in the middle of
    /// a scheduling batch.
    pub fn explain_after(
        &self,
        placed: &[(TaskKey, NodeKey)],
        state: &State,
        task: &Arc<Task>,
        now: Time,
    ) -> Vec<NodeVerdict> {
        self.with_placements(placed, state).explain_with(placed, state, task, now)
    }

    /// The [`NodeVerdict::detail`] of each rejected node, as localisable text.
    pub(crate) fn rejection_details(
        &self,
        placed: &[(TaskKey, NodeKey)],
        state: &State,
        task: &Arc<Task>,
    ) -> BTreeMap<NodeKey, Text> {
        let scheduler = self.with_placements(placed, state);
        let (pipeline, counts) = (scheduler.pipeline_for(task.clone()), scheduler.mirror.service_counts(task.service));
        let rejected = scheduler.mirror.order.iter().filter_map(|&key| {
            let (info, of_service) =
                (scheduler.mirror.nodes.get(key)?, counts.get(key.0 as usize).copied().unwrap_or(0));
            let filter = pipeline.first_failing(info, of_service)?;
            Some((
                key,
                with_holders(detail(filter, info, task, of_service), &holders(filter, info, task, state, placed)),
            ))
        });
        rejected.collect()
    }

    /// The parts of each node's score once `placed` are assigned, or the error of a user-defined score.
    pub(crate) fn scores(
        &self,
        placed: &[(TaskKey, NodeKey)],
        state: &State,
        task: &Arc<Task>,
        now: Time,
    ) -> BTreeMap<NodeKey, Result<Vec<String>, String>> {
        let mirror = self.with_placements(placed, state).mirror;
        let ranking = Ranking::new(&self.policy, task, &mirror, &state.services, &mut self.neighbours.clone(), now);
        let score = |&key: &NodeKey| Some((key, ranking.score(mirror.nodes.get(key)?, mirror.load(task.service, key))));
        mirror.order.iter().filter_map(score).collect()
    }

    /// Whether `winner` beat an eligible node with the same user-defined score by having fewer tasks.
    pub(crate) fn won_by_fewer_tasks(
        &self,
        placed: &[(TaskKey, NodeKey)],
        state: &State,
        task: &Arc<Task>,
        verdicts: &[NodeVerdict],
        winner: &NodeVerdict,
        now: Time,
    ) -> bool {
        let mirror = self.with_placements(placed, state).mirror;
        let ranking = Ranking::new(&self.policy, task, &mirror, &state.services, &mut self.neighbours.clone(), now);
        let best = ranking.rank_in(&mirror, winner.node);
        let rivals = verdicts.iter().filter(|it| matches!(it.verdict, Verdict::Rank(_)) && it.branch == winner.branch);
        rivals.map(|rival| ranking.rank_in(&mirror, rival.node)).any(|rank| rank.terms == best.terms && rank > best)
    }

    /// A copy of the scheduler in which these tasks are assigned.
    fn with_placements(&self, placed: &[(TaskKey, NodeKey)], state: &State) -> Self {
        let mut scheduler = self.clone();
        scheduler.hold_all(placed, state);
        scheduler
    }

    /// Counts tasks against their nodes, and returns them as assigned.
    fn hold_all(&mut self, placed: &[(TaskKey, NodeKey)], state: &State) -> Vec<Task> {
        let mut assigned = Vec::new();
        for &(key, node) in placed {
            let Some(task) = state.tasks.get(key) else { continue };
            let generic = self.mirror.nodes.get(node).and_then(|info| info.claim(&task.spec)).unwrap_or_default();
            let mut task = Task { node: Some(node), assigned_generic: generic.into(), ..Task::clone(task) };
            task.status.state = TaskState::Assigned;
            self.mirror.hold(&task);
            assigned.push(task);
        }
        assigned
    }

    /// The store as it would be with these placements.
    pub(crate) fn state_after(&self, placed: &[(TaskKey, NodeKey)], state: &State) -> State {
        let mut after = state.clone();
        for task in self.clone().hold_all(placed, state) {
            after.apply(&crate::swarm::store::Change::Task(Arc::new(task)));
        }
        after
    }

    /// Whether the task is queued for scheduling. Tasks with an outdated spec version are dropped from the queue.
    pub fn looks_at(&self, task: TaskKey) -> bool {
        self.unassigned.contains(&task) || self.preassigned.contains(&task) || self.queue.is_parked(task)
    }

    /// Whether a node passes all filters for a task now.
    pub fn passes(&self, state: &State, task: TaskKey, node: NodeKey) -> bool {
        let (Some(task), Some(info)) = (state.tasks.get(task), self.mirror.nodes.get(node)) else { return false };
        let of_service = self.mirror.service_counts(task.service).get(node.0 as usize).copied().unwrap_or(0);
        self.pipeline_for(task.clone()).first_failing(info, of_service).is_none()
    }

    /// Evaluates every node for the task, in natural order, against the scheduler's current state. Empty if the task
    /// does not exist.
    #[cfg(test)]
    pub fn explain(&self, state: &State, task: TaskKey, now: Time) -> Vec<NodeVerdict> {
        state.tasks.get(task).map_or_else(Vec::new, |task| self.explain_with(&[], state, task, now))
    }

    fn explain_with(
        &self,
        placed: &[(TaskKey, NodeKey)],
        state: &State,
        task: &Arc<Task>,
        now: Time,
    ) -> Vec<NodeVerdict> {
        let pipeline = self.pipeline_for(task.clone());
        let counts = self.mirror.service_counts(task.service);
        let ranking =
            Ranking::new(&self.policy, task, &self.mirror, &state.services, &mut self.neighbours.clone(), now);
        let mut ranks: Vec<Rank> = Vec::new();
        let mut verdicts = Vec::new();
        for info in self.mirror.order.iter().filter_map(|&key| self.mirror.nodes.get(key)) {
            let of_service = counts.get(info.node.key.0 as usize).copied().unwrap_or(0);
            let load = Load { of_service, active: self.mirror.active(info.node.key) };
            let failures = info.recent_failures(task.service, task.spec_version, now);
            let rank = ranking.rank(info, load);
            let rejected_by = pipeline.first_failing(info, of_service);
            if rejected_by.is_none() {
                ranks.push(rank);
            }
            let label = |descriptor| label_of(descriptor, &info.node).map(str::to_owned);
            verdicts.push((
                rank,
                NodeVerdict {
                    node: info.node.key,
                    branch: task.spec.preferences.iter().filter_map(|descriptor| label(descriptor)).collect(),
                    of_service,
                    total: load.active,
                    failures,
                    verdict: rejected_by.map_or(Verdict::Rank(0), Verdict::Stopped),
                    detail: rejected_by.map(|filter| {
                        with_holders(
                            detail(filter, info, task, of_service),
                            &holders(filter, info, task, state, placed),
                        )
                        .to_string()
                    }),
                    held_by: rejected_by.map_or_else(Vec::new, |filter| {
                        let holding_tasks = holders(filter, info, task, state, placed);
                        let mut services: Vec<_> = holding_tasks.iter().map(|task| task.service_name.clone()).collect();
                        services.dedup();
                        services
                    }),
                    too_small: rejected_by == Some(Filter::Resource) && is_too_small(info, &task.spec),
                },
            ));
        }
        ranks.sort_unstable();
        ranks.dedup();
        for (rank, verdict) in &mut verdicts {
            if let Verdict::Rank(position) = &mut verdict.verdict {
                *position = ranks.partition_point(|better| better < rank) as u32 + 1;
            }
        }
        verdicts.into_iter().map(|(_, verdict)| verdict).collect()
    }
}

/// Describes why `filter` rejected the node.
fn detail(filter: Filter, info: &NodeInfo, task: &Task, of_service: u32) -> Text {
    let node = &info.node;
    match filter {
        Filter::Ready if node.spec.availability != Availability::Active => {
            t!(why_filter_availability, availability = node.spec.availability.as_str())
        }
        Filter::Ready => t!(why_filter_state, state = node.status.state.as_str()),
        Filter::Resource => describe_shortage(info, &task.spec),
        Filter::Constraint => {
            let failing = task.spec.constraints.iter().find(|constraint| !constraint.matches(node));
            failing.map_or_else(Text::default, |constraint| {
                let operator = if constraint.equal { "==" } else { "!=" };
                let actual = match constraint.actual(node) {
                    None => t!(why_attribute_unknown, key = constraint.key),
                    Some(value) if value.is_empty() => t!(why_attribute_unset),
                    Some(value) => t!(why_attribute_value, value),
                };
                t!(why_filter_constraint, key = constraint.key, operator, value = constraint.value, actual)
            })
        }
        Filter::HostPort => {
            let conflict = host_ports(&task.ports).find(|&port| info.holds(port));
            conflict
                .map_or_else(Text::default, |(protocol, port)| t!(why_filter_port, port, protocol = protocol.as_str()))
        }
        Filter::MaxReplicas => t!(why_filter_max_replicas, count = of_service, limit = task.spec.max_replicas),
        Filter::Plugin => t!(why_filter_plugin),
        Filter::Platform => {
            t!(why_filter_platform, os = node.description.os, architecture = node.description.architecture)
        }
    }
}

/// Whether the task's reservations exceed the node's total capacity.
fn is_too_small(info: &NodeInfo, spec: &TaskSpec) -> bool {
    let (capacity, wanted) = (&info.node.description, &spec.reserved);
    capacity.nano_cpus < wanted.nano_cpus
        || capacity.memory_bytes < wanted.memory_bytes
        || spec.generic.iter().any(|request| Generic::total(&capacity.generic, &request.kind) < request.amount)
}

/// Describes the resources that the node lacks for the task's reservations.
fn describe_shortage(info: &NodeInfo, spec: &TaskSpec) -> Text {
    let (capacity, free, wanted) = (&info.node.description, info.free(), &spec.reserved);
    let mut shortages = Vec::new();
    if free.nano_cpus < wanted.nano_cpus {
        let [wanted, free, capacity] = [wanted.nano_cpus, free.nano_cpus, capacity.nano_cpus].map(format_cpus);
        shortages.push(t!(why_lacks_cpu, wanted, free, total = capacity));
    }
    if free.memory_bytes < wanted.memory_bytes {
        let [wanted, free, capacity] =
            [wanted.memory_bytes, free.memory_bytes, capacity.memory_bytes].map(|bytes| bytes >> 20);
        shortages.push(t!(why_lacks_memory, wanted, free, total = capacity));
    }
    let free = info.free_generic();
    for request in spec.generic.iter().filter(|request| request.claim(&free).is_none()) {
        let (free, capacity) = (Generic::total(&free, &request.kind), Generic::total(&capacity.generic, &request.kind));
        shortages.push(t!(why_lacks_generic, wanted = request.amount, kind = request.kind, free, total = capacity));
    }
    let resources = shortages.into_iter().reduce(|first, second| t!(why_lacks_both, first, second)).unwrap_or_default();
    t!(why_filter_resources, resources)
}

/// The tasks on the node that hold the resource or port that `task` needs.
fn holders<'s>(
    filter: Filter,
    info: &NodeInfo,
    task: &Task,
    state: &'s State,
    placed: &[(TaskKey, NodeKey)],
) -> Vec<&'s Arc<Task>> {
    let free = info.free();
    let holds = |other: &&Arc<Task>| match filter {
        Filter::Resource => {
            let (wanted, reserved) = (&task.spec.reserved, &other.spec.reserved);
            (free.nano_cpus < wanted.nano_cpus && reserved.nano_cpus > 0)
                || (free.memory_bytes < wanted.memory_bytes && reserved.memory_bytes > 0)
                || other
                    .assigned_generic
                    .iter()
                    .any(|given| task.spec.generic.iter().any(|request| request.kind == *given.kind()))
        }
        Filter::HostPort => {
            host_ports(&other.ports).any(|port| host_ports(&task.ports).any(|requested| requested == port))
        }
        _ => false,
    };
    let occupies_node = |other: &&Arc<Task>| (TaskState::Assigned..=TaskState::Running).contains(&other.status.state);
    let stored = state.tasks_of_node(info.node.key).filter(occupies_node);
    let new = placed.iter().filter(|(_, node)| *node == info.node.key).filter_map(|(key, _)| state.tasks.get(*key));
    stored.chain(new).filter(holds).collect()
}

/// Adds the tasks that hold the resource or port, if any.
fn with_holders(obstacle: Text, holders: &[&Arc<Task>]) -> Text {
    let names = Text::join(holders.iter().take(3).map(|task| task.name()), ", ");
    match holders.len() {
        0 => obstacle,
        1..=3 => t!(why_reserved_by, obstacle, tasks = names),
        all => t!(why_reserved_by, obstacle, tasks = t!(why_and_more, names, count = all - 3)),
    }
}

/// Formats nano-CPUs as a decimal number of CPUs, such as `0.5`.
fn format_cpus(nano: i64) -> String {
    let text = format!("{}.{:09}", nano / 1_000_000_000, nano.abs() % 1_000_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
