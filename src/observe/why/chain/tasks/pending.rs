//! What a task is waiting for, and whether it will be replaced.
//!
//! The leader's deadlines are shown only if its clock is correct.
//!
//! Source: control-plane.md §2.1 (image that cannot be pulled), §4 (allocator), §5 (restart delays), §6.4.

use super::addresses::describe_address_problem;
use super::queue;
use crate::engine::Time;
use crate::i18n::{Text, ToText, t};
use crate::observe::release::{Progress, Release};
use crate::observe::why::base::explanation::state_name;
use crate::observe::why::base::history::History;
use crate::observe::why::chain::services::rollout::{self, update_wait_note};
use crate::observe::words::docker_name_of;
use crate::observe::{Task, WorldView};
use crate::swarm::api::ErrorCause;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::{canonical, familiar, without_digest};
use crate::swarm::daemon::registry::{ConnectError, PullFailure, domain};
use crate::swarm::object::{self as swarm, Availability, NodeState, RestartCondition, TaskKey, TaskState};
use crate::swarm::orchestrator::DelayedStartStatus;
use crate::swarm::scheduler::Filter;
use crate::swarm::store::State;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{FaultTarget, World};
use std::sync::Arc;

/// All notes on a task's current state.
pub(in crate::observe::why::chain) fn task_notes(history: &History<'_>, task: &Task) -> Vec<Text> {
    let world = history.world;
    let mut notes = Vec::from_iter(not_replaced_note(world, task));
    notes.extend(unreachable_node_notes(world, task).into_iter().flatten());
    notes.extend(
        [drained_job_note(world, task), describe_address_problem(world, task), waiting_note(history, task)]
            .into_iter()
            .flatten(),
    );
    if let Some(stored) = world.swarm_leader().and_then(|(_, leader)| stored_task(&leader.state, task)) {
        notes.extend(queue::queue_notes(history, stored));
    }
    notes
}

/// The task in a store that a view shows.
pub(super) fn stored_task<'s>(state: &'s State, task: &Task) -> Option<&'s Arc<swarm::Task>> {
    let has_id = |other: &&Arc<swarm::Task>| other.id.has_text(&task.id);
    let in_service = state.service_named(&task.service).and_then(|own| state.tasks_of_service(own.key).find(has_id));
    // The tasks of a removed service outlive it.
    in_service.or_else(|| state.tasks.values().find(has_id))
}

/// What a task is waiting for.
pub(in crate::observe::why) fn waiting_note(history: &History<'_>, task: &Task) -> Option<Text> {
    cut_off_note(history, task)
        .or_else(|| pull_abandoned_note(history, task))
        .or_else(|| undistributed_image_note(history.world, task))
        .or_else(|| delay_note(history.world, task))
        .or_else(|| never_retried_note(history, task))
        .or_else(|| start_first_deadlock_note(history.world, task))
        .or_else(|| pulling_note(history, task))
        .or_else(|| health_check_note(history, task))
        .or_else(|| running_task_note(history.world, task))
}

/// A task cannot progress because its node is cut off, which the managers may not have detected yet.
fn cut_off_note(history: &History<'_>, task: &Task) -> Option<Text> {
    let host = history.world.host_named(&task.node)?;
    let waits = matches!(&*task.state, "assigned" | "accepted" | "preparing" | "ready" | "starting");
    history.cut_off(history.records.len(), host, Time::MAX).filter(|_| waits)?;
    let (_, manager) = WorldView(history.world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let state = manager.state.nodes.get(stored.node?)?.status.state;
    let node = &task.node;
    Some(match state {
        NodeState::Ready if history.can_send_to_leader(host) => {
            t!(why_node_receives_nothing, node)
        }
        NodeState::Ready => {
            t!(why_node_sends_nothing, node)
        }
        _ => t!(why_last_reported, node, state = state_name(state.as_str())),
    })
}

/// A starting task waits for its health check to pass (control-plane.md §2.3).
fn health_check_note(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let host = world.host(world.host_named(&task.node)?);
    let is_task = |container: &&Container| container.task().is_some_and(|owner| owner.id.has_text(&task.id));
    let container = host.engine.containers.values().find(is_task)?;
    (&*task.state == "starting" && container.runs() && container.health.is_some())
        .then(|| t!(why_awaiting_health_check))
}

/// A running task's container is paused, or its spec is outdated.
fn running_task_note(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = WorldView(world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let service = manager.state.services.get(stored.service)?;
    let host = world.host(world.host_named(&task.node)?);
    let is_paused = |c: &Container| c.paused.is_some() && c.task().is_some_and(|other_task| other_task.id == stored.id);
    if host.engine.containers.values().any(is_paused) {
        return Some(t!(why_container_paused, node = task.node));
    }
    let (current_image, desired_image) =
        (familiar(without_digest(&stored.spec.image)), familiar(without_digest(&service.spec.task.image)));
    let waits = stored.desired <= TaskState::Running && rollout::is_outdated(stored, service);
    let outdated = if current_image == desired_image {
        t!(why_old_spec)
    } else {
        t!(why_old_image, image = current_image, desired = desired_image)
    };
    if let Some(reason) = rollout::skipped_task_note(world, stored, service) {
        return Some(t!(why_outdated, outdated, reason));
    }
    let rollout = Release::of(&manager.state, service).rollout();
    let kind = rollout.kind();
    match rollout.progress {
        Progress::Paused if waits => Some(t!(why_outdated_paused, outdated, kind)),
        Progress::Running if waits => {
            let pause =
                update_wait_note(world, service).map(|sentence| t!(why_next_sentence, sentence)).unwrap_or_default();
            Some(t!(why_outdated_queued, outdated, kind, waiting = pause))
        }
        _ => None,
    }
}

/// An unassigned task is never retried, because the scheduler retries only tasks of a service's newest version
/// (control-plane.md §3.2).
pub(in crate::observe::why) fn never_retried_note(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let (_, manager) = WorldView(world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let service = manager.state.services.get(stored.service)?;
    let waits = stored.node.is_none() && stored.status.state == TaskState::Pending && stored.status.err.is_some();
    if !waits || manager.leader.as_ref()?.scheduler()?.looks_at(stored.key) {
        return None;
    }
    let changed = history
        .last_spec_change(history.records.len(), &task.service)
        .and_then(|request| history.originating_command(request));
    let changed = match changed.map(|command| history.event_at(command)) {
        Some(TraceEvent::Command { line, .. }) => t!(why_by_command, command = line),
        _ => Text::default(),
    };
    if Release::of(&manager.state, service).rollout().is_running() {
        return Some(t!(why_unscheduled_until_update, service = task.service, changed));
    }
    let scheduler = manager.leader.as_ref()?.scheduler()?;
    let is_free = manager.state.nodes.values().any(|node| scheduler.passes(&manager.state, stored.key, node.key));
    let outlook = match is_free {
        true => t!(why_node_eligible_now),
        false => t!(why_no_node_eligible_yet),
    };
    Some(t!(why_unscheduled_outdated, service = task.service, changed, outlook))
}

/// A start-first deadlock: the new task needs what the old one holds, and the old one runs until the new one does.
pub(in crate::observe::why) fn start_first_deadlock_note(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let stored = stored_task(state, task)?;
    let service = state.services.get(stored.service)?;
    let cause = stored.error_cause()?;
    let mut older = state.tasks_of_service(service.key).filter(|other| {
        let wanted = other.status.state == TaskState::Running && other.desired <= TaskState::Running;
        wanted
            && other.slot == stored.slot
            && other.key < stored.key
            && stored.node.is_none_or(|node| other.node == Some(node))
    });
    // Whether the new task would fit on the old task's node without the old task.
    let blocks = |other: &Arc<swarm::Task>| {
        let Some(node) = other.node.and_then(|node| state.nodes.get(node)) else { return false };
        // The new task of a global service already has its node.
        let others = state.tasks_of_node(node.key).filter(|task| task.key != other.key && task.key != stored.key);
        let others = others.filter(|other_task| other_task.status.state <= TaskState::Running);
        let (mut cpus, mut memory) = (node.description.nano_cpus, node.description.memory_bytes);
        for other_task in others {
            cpus -= other_task.spec.reserved.nano_cpus;
            memory -= other_task.spec.reserved.memory_bytes;
        }
        let fits = stored.spec.reserved.nano_cpus <= cpus && stored.spec.reserved.memory_bytes <= memory;
        let host_ports = |task: &swarm::Task| {
            Vec::from_iter(
                task.spec.ports.iter().filter(|port| !port.ingress).map(|port| (port.published, port.protocol)),
            )
        };
        let publishes = host_ports(other).iter().any(|port| host_ports(stored).contains(port));
        let conflicts = (cause.is_rejection_by(Filter::Resource) && other.spec.reserved != Default::default())
            || (cause.is_rejection_by(Filter::HostPort) && publishes)
            || (cause.is_rejection_by(Filter::MaxReplicas) && other.spec.max_replicas > 0);
        conflicts && fits && stored.spec.constraints.iter().all(|constraint| constraint.matches(node))
    };
    let rollout = Release::of(state, service).rollout();
    if stored.status.state != TaskState::Pending || !rollout.starts_first() || !older.any(blocks) {
        return None;
    }
    let kind = rollout.kind();
    Some(t!(why_start_first_deadlock, task = docker_name_of(stored), kind))
}

/// A task's node is still pulling its image.
fn pulling_note(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let host = world.host(world.host_named(&task.node)?);
    let (_, manager) = WorldView(world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let image = &stored.spec.image;
    let is_pulling = &*task.state == "preparing" && task.error.is_empty();
    let is_pulled = host.engine.images.contains_key(&canonical(image)) && !host.engine.task_awaits_registry(stored.key);
    if !is_pulling || is_pulled || describe_address_problem(world, task).is_some() {
        return None;
    }
    let newest = history.newest(|event| matches!(event, TraceEvent::Task { id, .. } if *id == stored.id))?;
    Some(t!(
        why_pulling,
        node = task.node,
        image = familiar(without_digest(image)),
        since = history.records[history.work_start(newest, stored.id)].at
    ))
}

/// Explains a rejected pull: no connection, an image that was never pushed, or a login that was not forwarded.
fn undistributed_image_note(world: &World, task: &Task) -> Option<Text> {
    let ErrorCause::Pull(failure) = &task.cause else { return None };
    if &*task.state != "rejected" {
        return None;
    }
    let registry = domain(&task.image);
    let denied = match &**failure {
        PullFailure::Download(_) => return None,
        PullFailure::Resolve(ConnectError::PlainHttp) => {
            return Some(t!(cause_plain_registry, nodes = task.node, registry));
        }
        PullFailure::Resolve(ConnectError::Status(_)) => return Some(t!(images_why_registry_status, registry)),
        PullFailure::Missing | PullFailure::NoCredentials | PullFailure::Resolve(ConnectError::NotARegistry) => false,
        PullFailure::Resolve(_) => return Some(t!(images_why_connection_failed, node = task.node, registry)),
        PullFailure::Denied => true,
    };
    let (registry, image) = (&world.env.registry, familiar(without_digest(&task.image)));
    let exists = registry.expected(&task.image).is_some();
    if registry.is_local_name(image) && !exists {
        return Some(t!(images_why_not_pushed, image, node = task.node));
    }
    let logged_in = registry.distribution.logins.iter().any(|(_, to)| to == domain(image));
    (denied && logged_in && (exists || world.env.catalogue.has(image)))
        .then(|| t!(images_why_no_credentials, node = task.node, service = task.service))
}

/// A task's pull failed, and its node will not retry even if the registry recovers.
fn pull_abandoned_note(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let (_, manager) = WorldView(world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let key: TaskKey = stored.key;
    let (node, host) = (&task.node, world.host_named(&task.node)?);
    if &*task.state != "preparing" || task.error.is_empty() || !world.host(host).engine.repeats_pull_error(key) {
        return None;
    }
    let failure = world.try_pull(host, &stored.spec.image, true).err();
    let error = failure.as_ref().and_then(PullFailure::connect_error);
    if world.env.registry.is_hosted(&stored.spec.image, &world.env.catalogue) {
        let registry = domain(&stored.spec.image);
        let service = &task.service;
        return Some(match error {
            Some(_) => t!(images_why_registry_unreachable, node, registry, service),
            None => t!(why_pull_not_retried, node, since = Text::default(), service),
        });
    }
    if error == Some(&ConnectError::ResponseTimeout) {
        return Some(t!(why_pull_timed_out, node));
    }
    if !world.env.registry.reaches(host) {
        return Some(t!(why_pull_registry_unreachable, node));
    }
    let image = familiar(without_digest(&stored.spec.image));
    if !world.env.catalogue.behaviour(&stored.spec.image).reachable_from.contain(node) {
        return Some(t!(why_pull_image_unreachable, node, image));
    }
    let up = history.last_repair(history.records.len(), &[FaultTarget::Registries, FaultTarget::RegistriesOf(host)]);
    let since = up.max(history.image_reachable_since(&stored.spec.image, node)).map_or_else(Text::default, |up| {
        let Some(text) = history.fault_command(up) else { return Text::default() };
        t!(why_by_command_at, command = text, time = history.records[up].at)
    });
    Some(t!(why_pull_not_retried, node, since, service = task.service))
}

/// What a replacement task in Ready is waiting for.
fn delay_note(world: &World, task: &Task) -> Option<Text> {
    let (host, manager) = WorldView(world).leader()?;
    let state = &manager.state;
    let task = stored_task(state, task)?;
    let DelayedStartStatus { until, old, replaced } = manager.leader.as_ref()?.waits(task.key)?;
    // Deadlines use the leader's clock, so omit them if it is skewed.
    if task.desired != TaskState::Ready || !world.host(host).clock.is_right() {
        return None;
    }
    let now = world.now();
    let old = old.and_then(|(old, give_up)| Some((state.tasks.get(old)?, give_up)));
    Some(match old {
        _ if replaced && !task.status.state.is_terminal() => t!(why_replaced_node_unavailable, until),
        _ if replaced && task.spec.restart.max_attempts > 0 => t!(why_failed_early_limited, until),
        _ if replaced => t!(why_failed_early, until),
        Some((old, give_up)) => {
            let delay = if until > now { t!(why_also_restart_delay, until) } else { Text::default() };
            // The old and new tasks of a global service have the same name.
            let older = match (docker_name_of(old), docker_name_of(task)) {
                (old, new) if old == new => t!(why_old_task),
                (old, _) => t!(why_old_task_named, task = old),
            };
            let old_state = old.status.state.as_str();
            t!(why_awaiting_old_task, older, state = state_name(old_state), deadline = give_up, delay)
        }
        None if until > now => t!(why_restart_delay, until),
        None => return None,
    })
}

/// Explains that the restart policy leaves a terminated task's slot empty.
fn not_replaced_note(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = WorldView(world).leader()?;
    let task = stored_task(&manager.state, task)?;
    let service = manager.state.services.get(task.service)?;
    let reason = no_restart_reason(task)?;
    Some(match service.spec.mode.is_job() {
        true if task.status.state == TaskState::Complete => return None,
        // A job counts completions, whatever the restart policy says (control-plane.md §4.3).
        true => t!(why_job_task_not_restarted, reason),
        false => t!(why_not_restarted, reason),
    })
}

/// The reason that the restart policy gives for not replacing a task.
pub(in crate::observe::why) fn no_restart_reason(task: &swarm::Task) -> Option<Text> {
    // The policy also applies when a task's node is lost or drained.
    let evicted = matches!(task.status.state, TaskState::Shutdown | TaskState::Running)
        && (task.spec.restart.condition == RestartCondition::None || task.spec.restart.max_attempts > 0);
    let ended = matches!(task.status.state, TaskState::Complete | TaskState::Failed | TaskState::Rejected) || evicted;
    if !ended || task.desired != TaskState::Shutdown {
        return None;
    }
    let policy = &task.spec.restart;
    Some(match policy.condition {
        RestartCondition::None => t!(why_restart_none),
        RestartCondition::OnFailure if task.status.state == TaskState::Complete => {
            t!(why_restart_on_failure)
        }
        _ if policy.max_attempts > 0 => t!(why_restart_limit, count = policy.max_attempts),
        _ => return None,
    })
}

/// For a running task on an unreachable node, the actual state of its container.
pub(in crate::observe::why::chain) fn unreachable_node_notes(world: &World, task: &Task) -> Option<Vec<Text>> {
    let view = WorldView(world);
    let (_, manager) = view.leader()?;
    let stored = stored_task(&manager.state, task)?;
    let node = manager.state.nodes.get(stored.node?)?;
    if node.status.state == NodeState::Ready || &*task.state != "running" {
        return None;
    }
    let host = world.host(world.host_named(&task.node)?);
    let runs = host
        .engine
        .containers
        .values()
        .any(|c| c.runs() && c.task().is_some_and(|other_task| other_task.id.has_text(&task.id)));
    let actual = if runs { t!(why_container_still_running) } else { t!(why_container_not_running) };
    let service = manager.state.services.get(stored.service);
    let job_note = match service.map(|service| (service.spec.mode.is_job(), service.spec.mode.is_by_node())) {
        Some((true, false)) => Some(t!(why_job_ignores_node, outlook = job_awaits_node_note(&task.node))),
        Some((true, true)) => Some(no_retry_note(&task.node, &task.service)),
        _ => None,
    };
    let reported =
        t!(why_last_reported_running, node = task.node, state = state_name(node.status.state.as_str()), actual);
    Some(std::iter::once(reported).chain(job_note).collect())
}

/// A job's task keeps running on a drained node (control-plane.md §8.1).
fn drained_job_note(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = WorldView(world).leader()?;
    let stored = stored_task(&manager.state, task)?;
    let is_job = manager.state.services.get(stored.service)?.spec.mode.is_job();
    let is_drained = manager.state.nodes.get(stored.node?)?.spec.availability == Availability::Drain;
    (is_job && is_drained && stored.status.state == TaskState::Running)
        .then(|| t!(why_job_survives_drain, node = task.node))
}

/// What becomes of a job's task whose node is lost (control-plane.md §4.3, §7.6).
pub(in crate::observe::why::chain) fn job_awaits_node_note(node: &str) -> Text {
    t!(why_job_awaits_node, node)
}

/// A global job does not retry an incomplete task: it considers each node once per iteration.
pub(in crate::observe::why::chain) fn no_retry_note(node: impl ToText, service: &str) -> Text {
    t!(why_global_job_no_retry, node, service)
}
