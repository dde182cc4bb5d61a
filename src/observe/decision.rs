//! Explains a scheduling decision node by node: which filter rejected each node, how the others ranked, and which was
//! selected. For a global service it shows the eligible nodes.
//!
//! The trace records only a decision's time, the selected node and the number of nodes that each filter rejected. The
//! caller rewinds to just before the decision, and this module queries the scheduler in that state for the rest. A
//! pending task is explained by the current scheduler.

mod scores;
mod spread;

pub(crate) use scores::NodeScores;

use super::WorldView;
use crate::i18n::{Text, ToText, t};
use crate::observe::why::explanation::{Explanation, Line};
use std::collections::BTreeMap;

use super::why::{RejectedNode, TaskSelector};
use super::words::{docker_name, docker_name_of};
use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::object::{Availability, NodeKey, NodeState, Service, Task, TaskKey, TaskState, TaskStatus};
use crate::swarm::scheduler::{Filter, NodeVerdict, Policy, Scheduler, Verdict};
use crate::swarm::store::{ChangeReason, Decision, State};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::sync::Arc;

/// The longest service name that is used in a column header.
const MAX_HEADER_NAME: usize = 10;

/// In larger clusters the table shows only the best nodes and a few rejected by each filter.
const MAX_ROWS: usize = 24;

/// What the trace records about a task's placement.
#[derive(Clone, Debug)]
pub struct Placement {
    /// The task.
    pub task: TaskKey,
    /// The decision, or `None` while the task is pending.
    pub made: Option<PlacementDecision>,
}

/// A completed scheduling decision.
#[derive(Clone, Debug)]
pub struct PlacementDecision {
    /// The trace's record of the decision.
    pub decision: Decision,
    /// The selected node's name.
    pub node: Arc<str>,
    /// The selected node's key, since names need not be unique.
    pub key: Option<NodeKey>,
    /// When the task first failed to be scheduled, if it did.
    pub waited: Option<Time>,
    /// The assignments that preceded this one in the same scheduler turn.
    pub earlier: Vec<(TaskKey, Arc<str>)>,
    /// The nodes of all tasks of this service assigned in that turn, including this one.
    pub together: Vec<Arc<str>>,
}

/// A decision, before it is rendered.
#[derive(Default)]
pub(crate) struct Table {
    /// One row per node, and the legend.
    pub(crate) text: Explanation,
    /// The nodes that a filter rejected.
    pub(crate) rejected: Vec<RejectedNode>,
}

/// Why each rejected node failed its filter.
type Obstacles = BTreeMap<NodeKey, Text>;

/// The placement of the newest task of a slot or node, preferring a live task. Returns `None` if the trace no longer
/// has it.
pub fn newest(world: &World, selector: &TaskSelector) -> Option<Placement> {
    let (_, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let node_of = |task: &Task| Some(world.env.name(state.nodes.get(task.node?)?.host));
    let task = manager
        .state
        .tasks
        .values()
        .filter(|task| match selector {
            TaskSelector::Slot(service, slot) => *task.service_name == **service && task.slot == *slot,
            TaskSelector::OnNode(service, node) => {
                *task.service_name == **service && node_of(task).is_some_and(|name| **name == **node)
            }
        })
        .max_by_key(|task| (task.desired <= TaskState::Complete, task.key))?;
    // Placement does not explain a task that is being removed, or a global task that was shut down.
    let by_node = matches!(selector, TaskSelector::OnNode(..));
    if task.desired == TaskState::Remove || (by_node && task.desired > TaskState::Complete) {
        return None;
    }
    // Nor does an older task explain a slot that was removed by scaling down.
    if task.desired > TaskState::Complete && !by_node && has_newer(world, task) {
        return None;
    }
    if task.node.is_none() || task.status.state == TaskState::Pending {
        let is_pending = task.status.state == TaskState::Pending;
        return is_pending.then_some(Placement { task: task.key, made: None });
    }
    let placed = |event: &TraceEvent| match event {
        TraceEvent::Task { task, node: Some(node), why: ChangeReason::Placed(decision), service, .. } => {
            Some((*task, decision.clone(), node.clone(), service.clone()))
        }
        _ => None,
    };
    let decisions: Vec<_> = world.env.trace.iter().filter_map(|record| placed(&record.what)).collect();
    let at = decisions.iter().rposition(|(key, ..)| *key == task.key)?;
    let (key, decision, node, service) = decisions[at].clone();
    let earlier = decisions[..at].iter().filter(|(_, other, ..)| other.at == decision.at);
    let earlier = earlier.map(|(key, _, node, _)| (*key, node.clone())).collect();
    let together =
        decisions.iter().filter(|(_, other, _, other_service)| other.at == decision.at && *other_service == service);
    let together = together.map(|(_, _, node, _)| node.clone()).collect();
    let waited = world.env.trace.iter().find_map(|record| match &record.what {
        TraceEvent::Task { task, state: TaskState::Pending, err: Some(_), .. } if *task == key => Some(record.at),
        _ => None,
    });
    let placement = PlacementDecision { decision, node, key: task.node, waited, earlier, together };
    Some(Placement { task: key, made: Some(placement) })
}

/// Whether the trace has a later task in the same slot.
fn has_newer(world: &World, task: &Task) -> bool {
    world.env.trace.iter().any(|record| match &record.what {
        TraceEvent::Task { task: key, service, slot, from: None, .. } => {
            *key > task.key && *service == task.service_name && *slot == task.slot
        }
        _ => false,
    })
}

/// Whether a scheduler has just started committing its decisions of time `at`. If so, it decided in the state one event
/// earlier.
pub fn is_committing(world: &World, at: Time) -> bool {
    world.hosts().iter().any(|host| leader_on(world, host.id).is_some_and(|leader| leader.scheduler_writes(at)))
}

/// The Raft index of the leader's store, or 0 without a leader.
pub fn store_index(world: &World) -> u64 {
    WorldView(world).leader().map_or(0, |(_, manager)| manager.state.index)
}

/// Whether a node passes all scheduler filters for a task.
pub fn passes(world: &World, task: TaskKey, node: &str) -> bool {
    let passes = || {
        let (_, manager) = WorldView(world).leader()?;
        let scheduler = manager.leader.as_ref()?.scheduler()?;
        let node = manager.state.nodes.values().find(|other| **world.env.name(other.host) == *node)?;
        Some(scheduler.passes(&manager.state, task, node.key))
    };
    passes().unwrap_or(false)
}

fn leader_on(world: &World, host: HostId) -> Option<&crate::swarm::manager::Leader> {
    world.host(host).manager.as_ref()?.leader.as_deref()
}

/// The table of a decision, or `None` if there is no scheduler.
///
/// `world` is the state just before the decision, or the current one for a pending task.
pub(crate) fn of_placement(world: &World, placement: &Placement) -> Option<Table> {
    let (_, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let task = state.tasks.get(placement.task)?;
    let earlier = earlier_in_turn(world, state, placement);
    let service = state.services.get(task.service);
    match (service.is_some_and(|service| service.spec.mode.is_by_node()), &placement.made) {
        (true, None) => eligibility_table(world, task, &earlier, None),
        (true, Some(decision)) => eligibility_table(world, task, &earlier, Some(decision.decision.at)),
        (false, _) => ranking_table(world, task, &earlier, placement.made.as_ref()),
    }
}

/// The assignments that preceded this one in the same scheduler turn.
fn earlier_in_turn(world: &World, state: &State, placement: &Placement) -> Vec<(TaskKey, NodeKey)> {
    let key = |name: &str| Some(state.nodes.values().find(|node| **world.env.name(node.host) == *name)?.key);
    placement
        .made
        .iter()
        .flat_map(|decision| &decision.earlier)
        .filter_map(|(task, node)| Some((*task, key(node)?)))
        .collect()
}

/// A copy of the leader's scheduler with the current policy, which the real one adopts only at its next turn.
fn scheduler(world: &World) -> Option<(Scheduler, &State)> {
    let (_, manager) = WorldView(world).leader()?;
    let mut scheduler = manager.leader.as_ref()?.scheduler()?.clone();
    scheduler.set_policy(world.env.policy.clone());
    Some((scheduler, &manager.state))
}

/// The current eligibility of each node for a global service, or `None` for another service.
pub(crate) fn of_global_service(world: &World, service: &str) -> Option<Table> {
    let (_, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let service = state.service_named(service)?;
    if !service.spec.mode.is_by_node() {
        return None;
    }
    let current = |task: &&Arc<Task>| task.spec_version == service.spec_version && task.desired <= TaskState::Complete;
    match state.tasks_of_service(service.key).find(current) {
        Some(task) => eligibility_table(world, task, &[], None),
        None => eligibility_table(world, &Arc::new(hypothetical_task(service, world.now())), &[], None),
    }
}

/// A hypothetical task for a service that has none.
fn hypothetical_task(service: &Service, now: Time) -> Task {
    Task {
        key: TaskKey(u32::MAX),
        id: service.id,
        meta: service.meta,
        service: service.key,
        service_id: service.id,
        service_name: service.name().clone(),
        slot: 0,
        node: None,
        node_id: None,
        job_iteration: service.job_status.map(|status| status.iteration),
        spec: service.spec.task.clone(),
        spec_version: service.spec_version,
        ports: service.endpoint.ports.clone().unwrap_or_default(),
        vips: Arc::default(),
        networks: Arc::default(),
        assigned_generic: Arc::default(),
        log_driver: None,
        status: TaskStatus {
            state: TaskState::Pending,
            timestamp: now,
            applied_at: now,
            message: "",
            err: None,
            container: None,
            exit_code: 0,
            chosen_ports: None,
        },
        desired: TaskState::Running,
    }
}

/// The table for a global task, where nodes are filtered but not ranked.
fn eligibility_table(
    world: &World,
    task: &Arc<Task>,
    earlier: &[(TaskKey, NodeKey)],
    when: Option<Time>,
) -> Option<Table> {
    let (verdicts, mut rejected, obstacles) = verdicts(world, task, earlier)?;
    // With start-first, the node's old task does not stand in for the new one that waits there.
    let awaited = task.node.filter(|_| task.status.state == TaskState::Pending && task.status.err.is_some());
    // A node that already has its task does not count as rejected, unless it is not ready.
    rejected.retain(|rejected| {
        let node_verdict = verdicts.iter().find(|verdict| node_name(world, verdict.node) == rejected.node);
        rejected.filter == Filter::Ready || node_verdict.is_none_or(|it| it.of_service == 0 || Some(it.node) == awaited)
    });
    let mut rows = vec![vec![t!(why_column_node), t!(why_column_tasks), t!(why_column_filter), t!(why_column_result)]];
    let visible = rows_to_show(&verdicts, |_| false);
    let omitted = verdicts.len() - visible.len();
    let ended = terminated_by_node(world, task);
    for verdict in visible {
        // If the node already has its task, that task is what uses up the replica limit, port or resources.
        let occupied = matches!(
            verdict.verdict,
            Verdict::Rank(_) | Verdict::Stopped(Filter::Resource | Filter::HostPort | Filter::MaxReplicas)
        );
        let (filter, result) = match verdict.verdict {
            _ if occupied && verdict.of_service > 0 && Some(verdict.node) != awaited => {
                ("-".to_text(), t!(why_node_has_task))
            }
            Verdict::Rank(_) if ended.contains_key(&verdict.node) => {
                let result = match ended[&verdict.node] {
                    (TaskState::Complete, _) => t!(why_node_task_completed),
                    (_, true) => t!(why_node_task_restarting),
                    _ => t!(why_node_task_failed),
                };
                ("-".to_text(), result)
            }
            Verdict::Rank(_) => (t!(why_filters_passed), t!(why_node_eligible)),
            Verdict::Stopped(_) => verdict_cells(verdict, &obstacles),
        };
        rows.push(vec![node_name(world, verdict.node).to_text(), verdict.total.to_text(), filter, result]);
    }
    let heading = match when {
        None => t!(why_eligibility_now, service = task.service_name),
        Some(time) => t!(why_eligibility_then, service = task.service_name, time),
    };
    let mut text = Explanation::default();
    text.extend([Line::Heading(heading), Line::Table(rows)]);
    let mut legend = legend(&verdicts, task, world);
    legend.truncate(usize::from(!rejected.is_empty()));
    legend.push(match task.job_iteration {
        None => t!(why_global_rule),
        Some(_) => {
            t!(why_global_job_rule)
        }
    });
    text.extend(legend.into_iter().map(Line::legend));
    if omitted > 0 {
        text.detail(t!(why_more_nodes, count = omitted));
    }
    Some(Table { text, rejected })
}

/// The nodes whose newest task of this spec has terminated, with its state and whether it will be restarted.
fn terminated_by_node(world: &World, task: &Task) -> BTreeMap<NodeKey, (TaskState, bool)> {
    let Some((_, manager)) = WorldView(world).leader() else { return BTreeMap::new() };
    let mut newest: BTreeMap<NodeKey, &Arc<Task>> = BTreeMap::new();
    let tasks = manager.state.tasks_of_service(task.service);
    for other in
        tasks.filter(|other| other.spec_version == task.spec_version && other.job_iteration == task.job_iteration)
    {
        let Some(node) = other.node else { continue };
        let latest = newest.entry(node).or_insert(other);
        if other.key > latest.key {
            *latest = other;
        }
    }
    let is_terminal = |state| matches!(state, TaskState::Complete | TaskState::Failed | TaskState::Rejected);
    let terminated = newest.into_iter().filter(|(_, task)| is_terminal(task.status.state));
    terminated.map(|(node, task)| (node, (task.status.state, task.desired <= TaskState::Running))).collect()
}

fn node_name(world: &World, key: NodeKey) -> Arc<str> {
    let name = || {
        let (_, manager) = WorldView(world).leader()?;
        Some(world.env.name(manager.state.nodes.get(key)?.host).clone())
    };
    name().unwrap_or_default()
}

/// The scheduler's verdict on each node, with details of the rejected ones.
fn verdicts(
    world: &World,
    task: &Arc<Task>,
    earlier: &[(TaskKey, NodeKey)],
) -> Option<(Vec<NodeVerdict>, Vec<RejectedNode>, Obstacles)> {
    let (scheduler, state) = scheduler(world)?;
    let verdicts = scheduler.explain_after(earlier, state, task, world.now());
    let mut rejected = Vec::new();
    for verdict in &verdicts {
        let (Verdict::Stopped(filter), Some(node)) = (verdict.verdict, state.nodes.get(verdict.node)) else {
            continue;
        };
        let failing = task.spec.constraints.iter().find(|constraint| !constraint.matches(node));
        // If a node is down and also fails a constraint, report the constraint, which is the lasting cause.
        let is_down = filter == Filter::Ready && node.spec.availability == Availability::Active;
        let filter = if is_down && failing.is_some() { Filter::Constraint } else { filter };
        let failing = failing.filter(|_| filter == Filter::Constraint);
        rejected.push(RejectedNode {
            node: world.env.name(node.host).clone(),
            filter,
            unavailable: node.spec.availability != Availability::Active,
            unheard: node.status.state != NodeState::Ready,
            constraint: failing.map(|constraint| constraint.key.clone()),
            held_by: if verdict.too_small { Vec::new() } else { verdict.held_by.clone() },
            too_small: verdict.too_small,
        });
    }
    Some((verdicts, rejected, scheduler.rejection_details(earlier, state, task)))
}

/// The table for a replicated task, where nodes are ranked.
fn ranking_table(
    world: &World,
    task: &Arc<Task>,
    earlier: &[(TaskKey, NodeKey)],
    placement: Option<&PlacementDecision>,
) -> Option<Table> {
    let (mut verdicts, rejected, obstacles) = verdicts(world, task, earlier)?;
    let branches = !task.spec.preferences.is_empty();
    if branches {
        spread::rank_within_branches(&mut verdicts);
    }
    let task_name = match placement {
        Some(placement) => docker_name(world, &task.service_name, task.slot, Some(&placement.node)),
        None => docker_name_of(task),
    };
    let heading = match placement {
        None => t!(why_decision_pending, task = task_name),
        Some(placement) => t!(why_decision, task = task_name, time = placement.decision.at),
    };
    let mut header = vec![t!(why_column_node)];
    header.extend(branches.then(|| t!(why_column_group)));
    header.extend([
        match task.service_name.chars().count() {
            0..=MAX_HEADER_NAME => t!(why_column_replicas, service = task.service_name.to_uppercase()),
            _ => t!(why_column_replicas_unnamed),
        },
        t!(why_column_tasks),
        t!(why_column_failures),
        t!(why_column_filter),
        t!(why_column_result),
    ]);
    let (scheduler, state) = scheduler(world)?;
    // The four original policies get no score column, because scripts may rely on the table's layout.
    let mut scores = BTreeMap::new();
    let scored = !world.env.policy.is_from_docker();
    if scored {
        scores = scheduler.scores(earlier, state, task, world.now());
        scores.retain(|node, _| !obstacles.contains_key(node));
        header.insert(header.len() - 1, t!(policy_column_score));
    }
    let mut rows = vec![header];
    let is_chosen = |key: NodeKey| {
        placement.is_some_and(|placement| {
            placement.key.map_or_else(|| placement.node == node_name(world, key), |chosen| chosen == key)
        })
    };
    let visible = rows_to_show(&verdicts, is_chosen);
    let omitted = verdicts.len() - visible.len();
    for verdict in visible {
        let node = node_name(world, verdict.node);
        let mut cells = vec![node.to_text()];
        cells.extend(branches.then(|| spread::branch_name(&verdict.branch)));
        cells.extend([verdict.of_service, verdict.total, verdict.failures].map(|count| count.to_text()));
        let (filter, result) = verdict_cells(verdict, &obstacles);
        cells.push(filter);
        cells.extend(scored.then(|| match scores.get(&verdict.node) {
            Some(Ok(values)) => world.env.policy.score_text(values).to_text(),
            Some(Err(_)) => t!(policy_score_error),
            None => "-".to_text(),
        }));
        cells.push(if is_chosen(verdict.node) { t!(why_node_selected, result) } else { result });
        rows.push(cells);
    }
    let mut out = Explanation::default();
    out.extend([Line::Heading(heading), Line::Table(rows)]);
    out.extend(legend(&verdicts, task, world).into_iter().map(Line::legend));
    if let Some((node, Err(error))) = scores.iter().find(|(_, score)| score.is_err()) {
        out.detail(t!(policy_score_failed, node = node_name(world, *node), error));
    }
    let nominated = scheduler.nominated_node(task.key).filter(|node| is_chosen(*node));
    if let Some(node) = nominated {
        out.detail(t!(rebalance_nominated, node = node_name(world, node)));
    }
    if let Some(placement) = placement.filter(|_| branches) {
        spread::append_branch_table(world, task, &verdicts, placement, &mut out);
    }
    if scored
        && nominated.is_none()
        && let Some(winner) = verdicts.iter().find(|verdict| is_chosen(verdict.node))
        && scheduler.won_by_fewer_tasks(earlier, state, task, &verdicts, winner, world.now())
    {
        out.detail(t!(why_ties_by_tasks));
    }
    let best = verdicts.iter().filter(|verdict| verdict.verdict == Verdict::Rank(1));
    let tie = best.clone().count() > 1 && best.clone().any(|verdict| is_chosen(verdict.node));
    if tie && !branches && nominated.is_none() && !world.env.policy.draws_nodes() {
        out.detail(match world.env.settings.shuffle_ties {
            true => t!(why_ties_random),
            false => t!(why_ties_by_name),
        });
    }
    if omitted > 0 {
        out.detail(t!(why_more_nodes, count = omitted));
    }
    Some(Table { text: out, rejected })
}

/// The legend for the columns that the table uses.
fn legend(verdicts: &[NodeVerdict], task: &Task, world: &World) -> Vec<Text> {
    let any_rejected = verdicts.iter().any(|verdict| matches!(verdict.verdict, Verdict::Stopped(_)));
    let passed = verdicts.iter().filter(|verdict| matches!(verdict.verdict, Verdict::Rank(_))).count();
    let mut lines = Vec::new();
    if any_rejected {
        lines.push(t!(why_filter_legend));
    }
    if passed > 1 {
        lines.push(match world.env.policy {
            Policy::Swarm => t!(why_rank_legend, service = task.service_name),
            _ => t!(why_policy_legend, policy = world.env.policy.description()),
        });
    }
    lines
}

/// A node's filter and result cells.
fn verdict_cells(verdict: &NodeVerdict, obstacles: &Obstacles) -> (Text, Text) {
    match (verdict.verdict, obstacles.get(&verdict.node)) {
        (Verdict::Rank(rank), _) => (t!(why_filters_passed), t!(why_rank, rank)),
        (Verdict::Stopped(filter), detail) => (filter.name().to_text(), detail.cloned().unwrap_or_default()),
    }
}

/// Selects the rows: all nodes of a small cluster, or else the selected node, the best ones and a few rejected by each
/// filter.
fn rows_to_show(verdicts: &[NodeVerdict], chosen: impl Fn(NodeKey) -> bool) -> Vec<&NodeVerdict> {
    if verdicts.len() <= MAX_ROWS {
        return verdicts.iter().collect();
    }
    let mut best: Vec<_> = verdicts.iter().collect();
    let class = |verdict: &NodeVerdict| match verdict.verdict {
        Verdict::Rank(rank) => (0, rank),
        Verdict::Stopped(filter) => (1 + filter as u32, 0),
    };
    best.sort_by_key(|verdict| (!chosen(verdict.node), class(verdict)));
    let mut seen = BTreeMap::new();
    best.retain(|verdict| {
        let kind = if matches!(verdict.verdict, Verdict::Rank(_)) { 0 } else { class(verdict).0 };
        let count: &mut usize = seen.entry(kind).or_default();
        *count += 1;
        *count <= if kind == 0 { MAX_ROWS / 2 } else { 3 }
    });
    best
}
