//! A test oracle for settled clusters. It derives the expected state and each pending task's error from the specs,
//! nodes and tasks, without using scheduler or orchestrator code.
//!
//! It models which filter rejects each node (control-plane.md §3.4, §3.7), how many slots each mode needs (§4.1-§4.3),
//! which slots have exhausted their restart policy (§5), and which updates are blocked (§6.2, §6.4). Cases where
//! SwarmKit itself fails to converge are documented at the check that allows them.

use super::World;
use super::harness::{Line, LoggedChange};
use crate::swarm::object::{
    Availability, Generic, Mode, Node, NodeKey, NodeState, RestartCondition, Service, Task, TaskKey, TaskState,
    UpdateOrder, UpdateState,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An image that cannot be pulled.
pub const MISSING: &str = "app:nopull";
/// The task error for [`MISSING`].
pub const NO_SUCH_IMAGE: &str = "No such image: app:nopull";
/// The task error set by the constraint enforcer.
const ENFORCER_ERROR: &str = "assigned node no longer meets constraints";

/// History that the oracle cannot derive from the store.
#[derive(Clone, Copy, Debug, Default)]
pub struct ServiceHistory {
    /// A node was added, removed or changed since the service was last written.
    pub nodes_changed: bool,
}

/// The result of a check, with a description on failure.
pub type CheckResult = Result<(), String>;

/// How far back to look for activity, in milliseconds. Exceeds every delay in the tests except the one-minute wait for
/// an old task.
const LOOK_BACK: i64 = 20_000;

/// The services that are still changing after the cluster should have settled.
///
/// Two situations never settle. Tasks with a missing image are retried forever. On an overcommitted node, the enforcer
/// rejects a task at every node update, including the attachment update caused by that task's replacement (§4.4, §9).
/// Both free and take resources, which can affect other services.
pub struct RecentActivity<'a> {
    world: &'a World,
    changed_services: BTreeSet<String>,
}

impl<'a> RecentActivity<'a> {
    fn of(world: &'a World) -> Result<Self, String> {
        let since = world.millis() - LOOK_BACK;
        let (mut changed, mut has_cause) = (BTreeSet::new(), false);
        for line in world.log.iter().rev().take_while(|line| line.at >= since) {
            if let LoggedChange::Task { task, .. } = &line.what {
                changed.insert(task.service_name.to_string());
                let rejected = task.status.err.as_deref() == Some(ENFORCER_ERROR);
                has_cause |= rejected || &*task.spec.image == MISSING;
            } else {
                changed.insert(line.name.clone());
            }
        }
        match changed.is_empty() || has_cause {
            true => Ok(Self { world, changed_services: changed }),
            false => Err(format!("no rest, and no reason for it: {changed:?}")),
        }
    }

    /// Whether no service changed recently.
    fn is_quiet(&self) -> bool {
        self.changed_services.is_empty()
    }

    fn is_changing(&self, service: &Service) -> bool {
        self.changed_services.contains(&**service.name())
    }
}

/// Each filter's message in singular and plural; `#` stands for the node count.
const FILTER_MESSAGES: [(&str, &str); 6] = [
    ("1 node not available for new tasks", "# nodes not available for new tasks"),
    ("insufficient resources on 1 node", "insufficient resources on # nodes"),
    ("scheduling constraints not satisfied on 1 node", "scheduling constraints not satisfied on # nodes"),
    ("unsupported platform on 1 node", "unsupported platform on # nodes"),
    ("host-mode port already in use on 1 node", "host-mode port already in use on # nodes"),
    ("max replicas per node limit exceed", "max replicas per node limit exceed"),
];

fn is_live(task: &Task) -> bool {
    task.desired <= TaskState::Running
}

fn is_available(node: &Node) -> bool {
    node.status.state == NodeState::Ready && node.spec.availability == Availability::Active
}

/// Evaluates `key==value` or `key!=value` for the keys that the tests use.
fn satisfies(node: &Node, text: &str) -> bool {
    let (key, value, wanted) = match text.split_once("==") {
        Some((key, value)) => (key, value, true),
        None => text.split_once("!=").map(|(key, value)| (key, value, false)).expect("an operator"),
    };
    let label = key.strip_prefix("node.labels.").map(|name| node.spec.labels.get(name).map_or("", |text| text));
    let actual = match (label, key) {
        (Some(value), _) => value,
        (None, "node.platform.arch") => &*node.description.architecture,
        (None, other) => panic!("the tests use no {other}"),
    };
    (actual == value) == wanted
}

fn constraints(service: &Service) -> &[String] {
    service.spec.api.task_template.placement.as_ref().map_or(&[], |placement| &placement.constraints)
}

fn is_eligible(node: &Node, service: &Service) -> bool {
    constraints(service).iter().all(|text| satisfies(node, text))
}

/// The index of the first filter that rejects `node` for `task`, ignoring the tasks in `without`.
fn rejecting_filter(world: &World, task: &Task, node: &Node, without: &BTreeSet<TaskKey>) -> Option<usize> {
    let others: Vec<&Arc<Task>> = world
        .state
        .tasks
        .values()
        .filter(|other| other.node == Some(node.key) && other.key != task.key && !without.contains(&other.key))
        .filter(|other| (TaskState::Assigned..=TaskState::Running).contains(&other.status.state))
        .collect();
    let spec = &task.spec;
    let cpus: i64 = others.iter().map(|other| other.spec.reserved.nano_cpus).sum();
    let memory: i64 = others.iter().map(|other| other.spec.reserved.memory_bytes).sum();
    let held = |gpu: &Generic| others.iter().any(|other| other.assigned_generic.contains(gpu));
    let gpus = node.description.generic.iter().filter(|gpu| !held(gpu)).count();
    let requested: i64 = spec.generic.iter().map(|request| request.amount).sum();
    let reserves = spec.reserved.nano_cpus > 0 || spec.reserved.memory_bytes > 0 || requested > 0;
    let fits = node.description.nano_cpus - cpus >= spec.reserved.nano_cpus
        && node.description.memory_bytes - memory >= spec.reserved.memory_bytes
        && (requested == 0 || gpus as i64 >= requested);
    let texts = spec.api.placement.as_ref().map_or(&[][..], |placement| &placement.constraints);
    let built_for = spec.platforms.iter().any(|platform| {
        let normalize = |text: &str| text.replace("x86_64", "amd64").replace("aarch64", "arm64");
        normalize(&platform.architecture) == normalize(&node.description.architecture)
    });
    let ports = |task: &Task| -> Vec<u16> {
        // The task's allocated ports, which reflect the service at allocation time.
        task.ports.iter().filter(|port| !port.ingress).map(|port| port.published).collect()
    };
    let taken = others.iter().any(|other| ports(other).iter().any(|port| ports(task).contains(port)));
    let siblings =
        others.iter().filter(|other| other.service == task.service && other.desired <= TaskState::Complete).count();
    let rejections = [
        !is_available(node),
        reserves && !fits,
        !texts.iter().all(|text| satisfies(node, text)),
        !spec.platforms.is_empty() && !built_for,
        taken,
        spec.max_replicas > 0 && siblings >= spec.max_replicas as usize,
    ];
    rejections.iter().position(|&rejections| rejections)
}

/// Formats the number of nodes that each filter rejected, highest first.
fn explain(counts: [u32; 6]) -> String {
    let mut order: Vec<usize> = (0..6).filter(|&filter| counts[filter] > 0).collect();
    order.sort_by_key(|&filter| (u32::MAX - counts[filter], filter));
    let message = |&filter: &usize| match counts[filter] {
        1 => FILTER_MESSAGES[filter].0.to_owned(),
        count => FILTER_MESSAGES[filter].1.replace('#', &count.to_string()),
    };
    order.iter().map(message).collect::<Vec<_>>().join("; ")
}

/// Checks that no node fits a pending task and that its error gives the exact reason. If the cluster never settles, any
/// error is accepted.
fn check_pending(activity: &RecentActivity<'_>, service: &Service, task: &Task) -> CheckResult {
    let world = activity.world;
    let err = task.status.err.as_deref().unwrap_or("");
    // §3.7: an unschedulable task with an outdated spec is not retried and gets no error, even if a rollback makes its
    // spec current again.
    if task.node.is_none() && world.versions[&service.key].iter().any(|&version| version > task.spec_version) {
        return Ok(());
    }
    if !activity.is_quiet() {
        let silent = err.is_empty() && !activity.is_changing(service);
        return if silent { Err(format!("{} waits and says nothing", world.names[&task.key])) } else { Ok(()) };
    }
    let node = match task.node {
        Some(node) => match world.state.nodes.get(node) {
            Some(node) => Some(node),
            None => return Ok(()),
        },
        None => None,
    };
    // Removing a node triggers no scheduling (§3.1), so with none left the error can be stale.
    if node.is_none() && world.state.nodes.values().next().is_none() && err.starts_with("no suitable node") {
        return Ok(());
    }
    let expected_error = |without: &BTreeSet<TaskKey>| -> Result<String, String> {
        let mut counts = [0; 6];
        let all = world.state.nodes.values().filter(|candidate| node.is_none_or(|node| node.key == candidate.key));
        for node in all {
            match rejecting_filter(world, task, node, without) {
                Some(filter) => counts[filter] += 1,
                None => return Err(node.description.hostname.to_string()),
            }
        }
        Ok(match (node, explain(counts)) {
            (Some(_), explanation) => explanation,
            (None, empty) if empty.is_empty() => "no suitable node".to_owned(),
            (None, some) => format!("no suitable node ({some})"),
        })
    };
    let name = &world.names[&task.key];
    let expected = match expected_error(&BTreeSet::new()) {
        Ok(expected) => expected,
        Err(host) => return Err(format!("{name} waits, though {host} would do: it says {err:?}")),
    };
    // Confirming a preassigned task does not retry pending tasks (§3.1), so the error may predate it.
    if err == expected || expected_error(&confirmed_since(world, task)).is_ok_and(|earlier| err == earlier) {
        return Ok(());
    }
    Err(format!("{name} waits: it says {err:?}, the oracle {expected:?}"))
}

/// Tasks assigned since `waiting` was last updated.
fn confirmed_since(world: &World, waiting: &Task) -> BTreeSet<TaskKey> {
    let assignment = |line: &Line| match &line.what {
        LoggedChange::Task { task, .. } => Some((task.key, task.status.state >= TaskState::Assigned)),
        _ => None,
    };
    let last_update =
        world.log.iter().rposition(|line| assignment(line).is_some_and(|(key, _)| key == waiting.key)).unwrap_or(0);
    let placed = |lines: &[Line]| -> BTreeSet<TaskKey> {
        lines.iter().filter_map(assignment).filter(|(_, placed)| *placed).map(|(key, _)| key).collect()
    };
    let (before, since) = (placed(&world.log[..last_update]), placed(&world.log[last_update..]));
    since.difference(&before).copied().collect()
}

/// Checks that a task of the slot was rejected for the missing image, or by the enforcer before that.
fn check_missing(world: &World, tasks: &[&Arc<Task>], name: &str) -> CheckResult {
    let reports_error = |task: &&&Arc<Task>| {
        task.status.state == TaskState::Rejected
            && task.status.err.as_deref().is_some_and(|err| err == NO_SUCH_IMAGE || err == ENFORCER_ERROR)
    };
    if tasks.iter().any(|task| reports_error(&task)) {
        return Ok(());
    }
    Err(format!("{name}: the image is missing and no task says so: {:?}", world.slots(name)))
}

/// Checks that a live task is running, is pending with a reason, is on an unreachable node, or lacks its image. `slot`
/// holds all tasks of its slot.
fn check_live(activity: &RecentActivity<'_>, service: &Service, task: &Arc<Task>, slot: &[&Arc<Task>]) -> CheckResult {
    let world = activity.world;
    let node = task.node.and_then(|node| world.state.nodes.get(node));
    match task.status.state {
        TaskState::Running => Ok(()),
        // A completed job task.
        TaskState::Complete if task.desired == TaskState::Complete => Ok(()),
        // The agent is unreachable, so the task's status cannot advance.
        TaskState::Assigned | TaskState::Accepted | TaskState::Preparing | TaskState::Ready | TaskState::Starting
            if node.is_none_or(|node| node.status.state != NodeState::Ready) =>
        {
            Ok(())
        }
        _ if &*task.spec.image == MISSING && task.status.state != TaskState::Pending => {
            check_missing(world, slot, service.name())
        }
        TaskState::Pending if activity.is_changing(service) => Ok(()),
        TaskState::Pending => check_pending(activity, service, task),
        _ if activity.is_changing(service) => Ok(()),
        _ => Err(format!("{} does not run: {:?}", world.names[&task.key], world.slots(service.name()))),
    }
}

/// Whether the restart policy may have stopped the slot permanently (§5). Reconciliation checks the newest task (§2.5),
/// but an older task that stops afterwards becomes the newest without being checked, so any task qualifies.
fn is_exhausted(world: &World, slot: &[&Arc<Task>]) -> bool {
    slot.iter().any(|task| match task.spec.restart.condition {
        // Not even a task lost with its node is restarted.
        RestartCondition::None => true,
        RestartCondition::OnFailure if task.status.state == TaskState::Complete => true,
        // The attempts are exhausted, even if the last one was removed by a scale-down (§2.5).
        _ => {
            let node =
                task.node.filter(|_| world.state.services.get(task.service).is_some_and(|s| s.spec.mode.is_by_node()));
            let created = world.made.get(&(task.service, task.slot, node)).copied().unwrap_or(0);
            task.spec.restart.max_attempts > 0 && created as u64 > task.spec.restart.max_attempts
        }
    })
}

/// Groups the service's tasks by slot number, or by node in global modes.
fn by_slot<'a>(world: &'a World, service: &Service) -> BTreeMap<(u32, Option<NodeKey>), Vec<&'a Arc<Task>>> {
    let mut slots: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for task in world.state.tasks_of_service(service.key) {
        let node = task.node.filter(|_| service.spec.mode.is_by_node());
        slots.entry((task.slot, node)).or_default().push(task);
    }
    slots
}

/// Checks everything that must hold in a settled cluster.
pub fn check(world: &World, history: impl Fn(&Service) -> ServiceHistory) -> CheckResult {
    let activity = &RecentActivity::of(world)?;
    for task in world.state.tasks.values() {
        let node = task.node.and_then(|node| world.state.nodes.get(node));
        let stops = task.desired >= TaskState::Shutdown
            && (TaskState::Assigned..=TaskState::Running).contains(&task.status.state);
        if stops && node.is_some_and(|node| node.status.state == NodeState::Ready) {
            return Err(format!("{} never stops: {task:?}", world.names[&task.key]));
        }
        if world.state.services.get(task.service).is_none()
            && !(task.desired == TaskState::Remove && node.is_some_and(|node| node.status.state != NodeState::Ready))
        {
            return Err(format!("{} has no service: {task:?}", world.names[&task.key]));
        }
    }
    for service in world.state.services.values() {
        let slots = by_slot(world, service);
        match service.spec.mode {
            Mode::Replicated { replicas } => check_replicated(activity, service, &slots, replicas as usize)?,
            Mode::Global => check_global(activity, service, &slots)?,
            Mode::ReplicatedJob { max_concurrent, total } => {
                check_replicated_job(activity, service, &slots, max_concurrent as usize, total as usize)?;
            }
            Mode::GlobalJob => check_global_job(activity, service, &slots, history(service))?,
        }
        if !service.spec.mode.is_job() {
            check_update(world, service, &slots)?;
        }
    }
    Ok(())
}

type Slots<'a> = BTreeMap<(u32, Option<NodeKey>), Vec<&'a Arc<Task>>>;

fn live<'a>(slot: &[&'a Arc<Task>]) -> Vec<&'a Arc<Task>> {
    slot.iter().copied().filter(|task| is_live(task)).collect()
}

/// Whether a slot may have two live tasks. A blocked start-first update leaves them (§6.2). So does one whose status
/// was cleared by a repeated request: it writes nothing on completion, so no second pass runs (§6.1, §6.2).
fn may_have_two_live_tasks(world: &World, service: &Service) -> bool {
    let state = service.update_status.as_ref().map(|status| status.state);
    world.loops.orchestrators.is_updating(service.key)
        || matches!(state, Some(UpdateState::Paused | UpdateState::RollbackPaused))
        || (state.is_none() && service.spec.update.order == UpdateOrder::StartFirst)
}

/// The number of scaled-down slots with a restart policy that can be exhausted.
fn scaled_down_slots(world: &World, service: &Service) -> usize {
    let can_be_exhausted = |task: &Task| {
        let policy = &task.spec.restart;
        policy.condition != RestartCondition::Any || policy.max_attempts > 0
    };
    let slot = |line: &Line| match &line.what {
        LoggedChange::Task { task, .. } if task.service == service.key && task.desired == TaskState::Remove => {
            can_be_exhausted(task).then_some(task.slot)
        }
        _ => None,
    };
    world.log.iter().filter_map(slot).collect::<BTreeSet<_>>().len()
}

fn check_replicated(
    activity: &RecentActivity<'_>,
    service: &Service,
    slots: &Slots<'_>,
    replicas: usize,
) -> CheckResult {
    let world = activity.world;
    let mut occupied = 0;
    let mut exhausted = 0;
    for slot in slots.values() {
        let live = live(slot);
        if live.len() > 1 && !may_have_two_live_tasks(world, service) {
            return Err(format!("two live tasks in a slot: {:?}", world.slots(service.name())));
        }
        for task in &live {
            let node = task.node.map(|node| world.state.nodes.get(node));
            let invalid =
                |node: &Node| node.status.state == NodeState::Down || node.spec.availability == Availability::Drain;
            // No live task may stay on an invalid node: §4.1 restarts all with desired state <= RUNNING.
            if node.is_some_and(|node| node.is_none_or(|node| invalid(node))) {
                return Err(format!("{} stays on a node that is lost or drained", world.names[&task.key]));
            }
            check_live(activity, service, task, slot)?;
        }
        occupied += usize::from(!live.is_empty());
        exhausted += usize::from(live.is_empty() && is_exhausted(world, slot));
    }
    // An exhausted slot counts as occupied (§2.5), except during a rollback. So does a scaled-down one until its tasks
    // are deleted: a reconciliation in that period may remove another slot instead, and none follows (§4.1).
    if occupied > replicas || occupied + exhausted + scaled_down_slots(world, service) < replicas {
        return Err(format!(
            "{}: {replicas} wanted, {occupied} slots are live and {exhausted} given up: {:?}",
            service.name(),
            world.slots(service.name())
        ));
    }
    Ok(())
}

fn check_global(activity: &RecentActivity<'_>, service: &Service, slots: &Slots<'_>) -> CheckResult {
    let world = activity.world;
    for node in world.state.nodes.values() {
        let slot = slots.get(&(0, Some(node.key))).map_or(&[][..], |slot| slot);
        let live = live(slot);
        let lost = node.status.state == NodeState::Down || node.spec.availability == Availability::Drain;
        let location = format!("{} on {}", service.name(), node.description.hostname);
        if lost && !live.is_empty() {
            return Err(format!("{location}: a task where none may be"));
        }
        for task in &live {
            check_live(activity, service, task, slot)?;
        }
        // A paused node keeps its tasks (§4.2).
        if lost || node.spec.availability == Availability::Pause {
            continue;
        }
        if !is_eligible(node, service) && !live.is_empty() {
            // The enforcer rejects the task and the orchestrator does not restart it (§4.2).
            return Err(format!("{location}: a task against the constraints: {:?}", world.counts(service.name())));
        }
        if is_eligible(node, service) && live.is_empty() && !is_exhausted(world, slot) {
            return Err(format!("{location}: no task: {:?}", world.counts(service.name())));
        }
        if live.len() > 1 && !may_have_two_live_tasks(world, service) {
            return Err(format!("{location}: two live tasks"));
        }
    }
    Ok(())
}

fn check_replicated_job(
    activity: &RecentActivity<'_>,
    service: &Service,
    slots: &Slots<'_>,
    max_concurrent: usize,
    total: usize,
) -> CheckResult {
    let world = activity.world;
    let iteration = service.job_status.map(|status| status.iteration);
    let current = |task: &&&Arc<Task>| task.job_iteration == iteration;
    let all: Vec<&Arc<Task>> = slots.values().flatten().filter(current).copied().collect();
    let complete = all.iter().filter(|task| task.status.state == TaskState::Complete).count();
    let running: Vec<_> = all
        .iter()
        .filter(|task| task.status.state != TaskState::Complete && task.desired <= TaskState::Complete)
        .collect();
    for task in &running {
        // §4.3: tasks on a lost node are not replaced, and their status is unknown.
        let slot = &slots[&(task.slot, None)];
        check_live(activity, service, task, slot)?;
    }
    // A non-restartable task frees its slot, but the job is not reconciled until another task terminates (§4.3).
    let mut stalled = false;
    for slot in slots.values() {
        let current_tasks: Vec<_> = slot.iter().filter(current).copied().collect();
        let is_live_or_complete =
            |task: &&Arc<Task>| task.desired <= TaskState::Complete || task.status.state == TaskState::Complete;
        if current_tasks.is_empty() || current_tasks.iter().any(is_live_or_complete) {
            continue;
        }
        if !is_exhausted(world, &current_tasks) {
            return Err(format!("a slot of a job is left: {:?}", world.slots(service.name())));
        }
        stalled = true;
    }
    if complete > total || running.len() > max_concurrent {
        return Err(format!("{}: {complete} complete, {} run of {total}", service.name(), running.len()));
    }
    if !stalled && running.len() != max_concurrent.min(total - complete) {
        return Err(format!(
            "{}: {complete} complete, {} run of {total}, at once {max_concurrent}",
            service.name(),
            running.len()
        ));
    }
    Ok(())
}

fn check_global_job(
    activity: &RecentActivity<'_>,
    service: &Service,
    slots: &Slots<'_>,
    history: ServiceHistory,
) -> CheckResult {
    let world = activity.world;
    let iteration = service.job_status.map(|status| status.iteration);
    for node in world.state.nodes.values() {
        let slot = slots.get(&(0, Some(node.key))).map_or(&[][..], |slot| slot);
        let current: Vec<&Arc<Task>> = slot.iter().filter(|task| task.job_iteration == iteration).copied().collect();
        for task in current.iter().filter(|task| task.desired <= TaskState::Complete) {
            check_live(activity, service, task, slot)?;
        }
        // §4.3, recording 47: the jobs orchestrator ignores later node changes.
        if !history.nodes_changed && is_available(node) && is_eligible(node, service) && current.is_empty() {
            return Err(format!("{} has no task on {}", service.name(), node.description.hostname));
        }
    }
    Ok(())
}

/// Whether a request for the same spec arrived while the paused updater was still running. SwarmKit ignores such a
/// request (§6.1), so no final status is written.
fn was_request_ignored(world: &World, service: &Service) -> bool {
    let status = |line: &Line| match &line.what {
        LoggedChange::Service { state, .. } if line.name == **service.name() => Some((line.at, *state)),
        _ => None,
    };
    let of_service: Vec<(i64, &str)> = world.log.iter().filter_map(status).collect();
    let paused = of_service.iter().rposition(|(_, state)| state.ends_with("paused"));
    let next = |paused: usize| of_service.get(paused + 1).is_some_and(|next| next.0 - of_service[paused].0 <= 5000);
    paused.is_some_and(next)
}

/// Checks that an unfinished update is blocked by a task that cannot run or was lost before running (§6.2).
fn check_update(world: &World, service: &Service, slots: &Slots<'_>) -> CheckResult {
    if !world.loops.orchestrators.is_updating(service.key) {
        let state = service.update_status.as_ref().map(|status| status.state);
        let in_progress = matches!(state, Some(UpdateState::Updating | UpdateState::RollbackStarted));
        // A global service's updater is not called while no node has a task (§4.2), and is not retried.
        return if in_progress && service.spec.mode != Mode::Global && !was_request_ignored(world, service) {
            Err(format!("{}: nobody goes on with its update: {:?}", service.name(), world.slots(service.name())))
        } else {
            Ok(())
        };
    }
    let blocks = |task: &&Arc<Task>| {
        let lost = task
            .node
            .is_some_and(|node| world.state.nodes.get(node).is_none_or(|node| node.status.state != NodeState::Ready));
        let unreachable = lost && task.status.state < TaskState::Running && task.status.state >= TaskState::Assigned;
        let paused = task.node.is_some_and(|node| {
            world.state.nodes.get(node).is_some_and(|node| node.spec.availability == Availability::Pause)
        });
        task.status.state == TaskState::Pending || unreachable || paused
    };
    // With failure action `continue`, an update whose tasks all fail repeats forever: its final write triggers a
    // reconciliation (§6.2) that finds the tasks still dirty. An update also waits forever for a removed node's task.
    let repeats_forever = &*service.spec.task.image == MISSING;
    let removed = service.spec.mode == Mode::Global && !world.state.gone_nodes.is_empty();
    // The same applies to a task that a scale-down removed mid-update; then only the status is stuck (§12, invariant
    // 27).
    let done = slots
        .values()
        .flatten()
        .filter(|task| is_live(task))
        .all(|task| task.status.state == TaskState::Running && task.spec.image == service.spec.task.image);
    if repeats_forever || removed || done || slots.values().flatten().any(blocks) {
        return Ok(());
    }
    Err(format!("{}: its update waits for nothing: {:?}", service.name(), world.slots(service.name())))
}
