//! What a task is waiting for, and whether it will be replaced.
//!
//! The leader's deadlines are shown only if its clock is correct.
//!
//! Source: control-plane.md §2.1 (image that cannot be pulled), §4 (allocator), §5 (restart delays), §6.4.

use super::History;
use super::addresses::addressless;
use super::explanation::state_name;
use super::faults::Part;
use super::rollout::{self, of_update};
use crate::engine::Time;
use crate::i18n::{Text, ToText, t};
use crate::observe::words::docker_name_of;
use crate::observe::{Observed, Task};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::image::{canonical, familiar, without_digest};
use crate::swarm::daemon::registry::domain;
use crate::swarm::object::{
    self as swarm, Availability, NodeState, RestartCondition, TaskKey, TaskState, UpdateOrder, UpdateState,
};
use crate::swarm::orchestrator::Waits;
use crate::swarm::world::World;
use crate::swarm::world::record::What;
use std::sync::Arc;

/// All notes on a task's current state.
pub(super) fn of_task(history: &History<'_>, task: &Task) -> Vec<Text> {
    let world = history.world;
    let mut notes = Vec::from_iter(not_replaced(world, &task.id));
    notes.extend(unheard(world, task).into_iter().flatten());
    notes.extend([runs_on(world, task), addressless(world, &task.id), held_up(history, task)].into_iter().flatten());
    notes
}

/// What a task is waiting for.
pub(super) fn held_up(history: &History<'_>, task: &Task) -> Option<Text> {
    not_taken(history, task)
        .or_else(|| pull_given_up(history, task))
        .or_else(|| not_distributed(history.world, task))
        .or_else(|| delayed(history.world, &task.id))
        .or_else(|| passed_over(history, task))
        .or_else(|| held_by_older(history.world, task))
        .or_else(|| fetching(history, task))
        .or_else(|| unwell(history, task))
        .or_else(|| beside(history.world, task))
}

/// A task cannot progress because its node is cut off, which the managers may not have detected yet.
fn not_taken(history: &History<'_>, task: &Task) -> Option<Text> {
    let host = history.world.host_named(&task.node)?;
    let waits = matches!(&*task.state, "assigned" | "accepted" | "preparing" | "ready" | "starting");
    history.cut_off(history.records.len(), host, Time::MAX).filter(|_| waits)?;
    let (_, manager) = Observed(history.world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let state = manager.state.nodes.get(own.node?)?.status.state;
    let node = &task.node;
    Some(match state {
        NodeState::Ready if history.is_heard(host) => {
            t!(why_node_receives_nothing, node)
        }
        NodeState::Ready => {
            t!(why_node_sends_nothing, node)
        }
        _ => t!(why_last_reported, node, state = state_name(state.as_str())),
    })
}

/// A starting task waits for its health check to pass (control-plane.md §2.3).
fn unwell(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let host = world.host(world.host_named(&task.node)?);
    let own = |container: &&Container| container.task().is_some_and(|own| own.id.text() == *task.id);
    let container = host.engine.containers.values().find(own)?;
    (&*task.state == "starting" && container.runs() && container.health.is_some())
        .then(|| t!(why_awaiting_health_check))
}

/// A running task's container is paused, or its spec is outdated.
fn beside(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = Observed(world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let service = manager.state.services.get(own.service)?;
    let host = world.host(world.host_named(&task.node)?);
    let stands_still = |c: &Container| c.paused.is_some() && c.task().is_some_and(|held| held.id == own.id);
    if host.engine.containers.values().any(stands_still) {
        return Some(t!(why_container_paused, node = task.node));
    }
    let (has, wanted) = (familiar(without_digest(&own.spec.image)), familiar(without_digest(&service.spec.task.image)));
    let waits = own.desired <= TaskState::Running && rollout::is_old(own, service);
    let still = if has == wanted { t!(why_old_spec) } else { t!(why_old_image, image = has, desired = wanted) };
    if let Some(reason) = rollout::passed_over(world, own, service) {
        return Some(t!(why_outdated, outdated = still, reason));
    }
    let update = service.update_status.as_ref().map(|status| status.state);
    let kind = match update {
        Some(UpdateState::RollbackStarted | UpdateState::RollbackPaused) => "rollback",
        _ => "update",
    };
    match update {
        Some(UpdateState::Paused | UpdateState::RollbackPaused) if waits => {
            Some(t!(why_outdated_paused, outdated = still, kind))
        }
        Some(UpdateState::Updating | UpdateState::RollbackStarted) if waits => {
            let pause = of_update(world, service).map(|sentence| t!(why_next_sentence, sentence)).unwrap_or_default();
            Some(t!(why_outdated_queued, outdated = still, kind, waiting = pause))
        }
        _ => None,
    }
}

/// An unassigned task is never retried, because the scheduler retries only tasks of a service's newest version
/// (control-plane.md §3.2).
fn passed_over(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let (_, manager) = Observed(world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let service = manager.state.services.get(own.service)?;
    let waits = own.node.is_none() && own.status.state == TaskState::Pending && own.status.err.is_some();
    if !waits || own.spec_version >= service.spec_version || manager.leader.as_ref()?.scheduler()?.looks_at(own.key) {
        return None;
    }
    let changed = history.wanted(history.records.len(), &task.service).and_then(|wish| history.asked(wish));
    let changed = match changed.map(|asked| history.what(asked)) {
        Some(What::Command { line, .. }) => t!(why_by_command, command = line),
        _ => Text::default(),
    };
    let updating = service.update_status.as_ref().map(|status| status.state);
    if matches!(updating, Some(UpdateState::Updating | UpdateState::RollbackStarted)) {
        return Some(t!(why_unscheduled_until_update, service = task.service, changed));
    }
    let scheduler = manager.leader.as_ref()?.scheduler()?;
    let is_free = manager.state.nodes.values().any(|node| scheduler.passes(&manager.state, own.key, node.key));
    let now = match is_free {
        true => t!(why_node_eligible_now),
        false => t!(why_no_node_eligible_yet),
    };
    Some(t!(why_unscheduled_outdated, service = task.service, changed, outlook = now))
}

/// A start-first deadlock: the new task needs what the old one holds, and the old one runs until the new one does.
fn held_by_older(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = Observed(world).leader()?;
    let state = &manager.state;
    let own = state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let service = state.services.get(own.service)?;
    let lacks = own.status.err.as_deref()?;
    let mut older = state.tasks_of_service(service.key).filter(|other| {
        let wanted = other.status.state == TaskState::Running && other.desired <= TaskState::Running;
        wanted && other.slot == own.slot && other.key < own.key
    });
    // Whether the new task would fit on the old task's node without the old task.
    let is_held = |other: &Arc<swarm::Task>| {
        let Some(node) = other.node.and_then(|node| state.nodes.get(node)) else { return false };
        let others = state.tasks_of_node(node.key).filter(|held| held.key != other.key);
        let others = others.filter(|held| held.status.state <= TaskState::Running);
        let (mut cpus, mut memory) = (node.description.nano_cpus, node.description.memory_bytes);
        for held in others {
            cpus -= held.spec.reserved.nano_cpus;
            memory -= held.spec.reserved.memory_bytes;
        }
        let has_room = own.spec.reserved.nano_cpus <= cpus && own.spec.reserved.memory_bytes <= memory;
        let publishes = other.spec.ports.iter().any(|port| !port.ingress && own.spec.ports.contains(port));
        let lacked = (lacks.contains("insufficient resources") && other.spec.reserved != Default::default())
            || (lacks.contains("host-mode port") && publishes)
            || (lacks.contains("max replicas") && other.spec.max_replicas > 0);
        lacked && has_room && own.spec.constraints.iter().all(|constraint| constraint.matches(node))
    };
    let first = service.spec.update.order == UpdateOrder::StartFirst;
    (own.status.state == TaskState::Pending && first && older.any(is_held))
        .then(|| t!(why_start_first_deadlock, task = docker_name_of(own), service = task.service))
}

/// A task's node is still pulling its image.
fn fetching(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let host = world.host(world.host_named(&task.node)?);
    let (_, manager) = Observed(world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let image = &own.spec.image;
    let fetches = &*task.state == "preparing" && task.error.is_empty();
    if !fetches || host.engine.images.contains_key(&canonical(image)) || addressless(world, &task.id).is_some() {
        return None;
    }
    let newest = history.newest(|what| matches!(what, What::Task { id, .. } if *id == own.id))?;
    Some(t!(
        why_pulling,
        node = task.node,
        image = familiar(without_digest(image)),
        since = history.records[history.taken(newest, own.id)].at
    ))
}

/// Explains a rejected pull of an image that was never pushed, or whose login was not forwarded.
fn not_distributed(world: &World, task: &Task) -> Option<Text> {
    let denied = task.error.starts_with("pull access denied");
    if &*task.state != "rejected" || !(denied || task.error.starts_with("failed to resolve reference")) {
        return None;
    }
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
fn pull_given_up(history: &History<'_>, task: &Task) -> Option<Text> {
    let world = history.world;
    let (_, manager) = Observed(world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let key: TaskKey = own.key;
    let (node, host) = (&task.node, world.host_named(&task.node)?);
    if &*task.state != "preparing" || task.error.is_empty() || !world.host(host).engine.repeats_pull_error(key) {
        return None;
    }
    if world.env.registry.is_hosted(&own.spec.image, &world.env.catalogue) {
        return Some(t!(
            images_why_registry_unreachable,
            node,
            registry = domain(&own.spec.image),
            service = task.service
        ));
    }
    if !world.env.registry.reaches(host) {
        return Some(t!(why_pull_registry_unreachable, node));
    }
    let image = familiar(without_digest(&own.spec.image));
    if !world.env.catalogue.behaviour(&own.spec.image).reachable_from.contain(node) {
        return Some(t!(why_pull_image_unreachable, node, image));
    }
    let up = history.mended(history.records.len(), &[Part::Registries, Part::RegistriesOf(host)]);
    let since = up.max(history.image_reached(&own.spec.image, node)).map_or_else(Text::default, |up| {
        let What::Fault { text, .. } = history.what(up) else { return Text::default() };
        t!(why_by_command_at, command = text, time = history.records[up].at)
    });
    Some(t!(why_pull_not_retried, node, since, service = task.service))
}

/// What a replacement task in Ready is waiting for.
fn delayed(world: &World, id: &str) -> Option<Text> {
    let (host, manager) = Observed(world).leader()?;
    let state = &manager.state;
    let task = state.tasks.values().find(|task| task.id.text() == id)?;
    let Waits { until, old, replaced } = manager.leader.as_ref()?.waits(task.key)?;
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
            let stands = old.status.state.as_str();
            t!(why_awaiting_old_task, older, state = state_name(stands), deadline = give_up, delay)
        }
        None if until > now => t!(why_restart_delay, until),
        None => return None,
    })
}

/// Explains that the restart policy leaves a terminated task's slot empty.
fn not_replaced(world: &World, id: &str) -> Option<Text> {
    let (_, manager) = Observed(world).leader()?;
    let task = manager.state.tasks.values().find(|task| task.id.text() == id)?;
    let service = manager.state.services.get(task.service)?;
    let reason = given_up(task)?;
    Some(match service.spec.mode.is_job() {
        true if task.status.state == TaskState::Complete => return None,
        // A job counts completions, whatever the restart policy says (control-plane.md §4.3).
        true => t!(why_job_task_not_restarted, reason),
        false => t!(why_not_restarted, reason),
    })
}

/// The reason that the restart policy gives for not replacing a task.
pub(super) fn given_up(task: &swarm::Task) -> Option<Text> {
    // The policy also applies when a task's node is lost or drained.
    let taken = matches!(task.status.state, TaskState::Shutdown | TaskState::Running)
        && (task.spec.restart.condition == RestartCondition::None || task.spec.restart.max_attempts > 0);
    let ended = matches!(task.status.state, TaskState::Complete | TaskState::Failed | TaskState::Rejected) || taken;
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
pub(super) fn unheard(world: &World, task: &Task) -> Option<Vec<Text>> {
    let view = Observed(world);
    let (_, manager) = view.leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let node = manager.state.nodes.get(own.node?)?;
    if node.status.state == NodeState::Ready || &*task.state != "running" {
        return None;
    }
    let host = world.host(world.host_named(&task.node)?);
    let runs =
        host.engine.containers.values().any(|c| c.runs() && c.task().is_some_and(|held| held.id.text() == *task.id));
    let really = if runs { t!(why_container_still_running) } else { t!(why_container_not_running) };
    let service = manager.state.services.get(own.service);
    let stays = match service.map(|service| (service.spec.mode.is_job(), service.spec.mode.is_by_node())) {
        Some((true, false)) => Some(t!(why_job_ignores_node, outlook = left_alone(&task.node))),
        Some((true, true)) => Some(not_made_again(&task.node, &task.service)),
        _ => None,
    };
    let reported = t!(
        why_last_reported_running,
        node = task.node,
        state = state_name(node.status.state.as_str()),
        actual = really
    );
    Some(std::iter::once(reported).chain(stays).collect())
}

/// A job's task keeps running on a drained node (control-plane.md §8.1).
fn runs_on(world: &World, task: &Task) -> Option<Text> {
    let (_, manager) = Observed(world).leader()?;
    let own = manager.state.tasks.values().find(|other| other.id.text() == *task.id)?;
    let is_job = manager.state.services.get(own.service)?.spec.mode.is_job();
    let is_drained = manager.state.nodes.get(own.node?)?.spec.availability == Availability::Drain;
    (is_job && is_drained && own.status.state == TaskState::Running)
        .then(|| t!(why_job_survives_drain, node = task.node))
}

/// What becomes of a job's task whose node is lost (control-plane.md §4.3, §7.6).
pub(super) fn left_alone(node: &str) -> Text {
    t!(why_job_awaits_node, node)
}

/// A global job does not retry an incomplete task: it considers each node once per iteration.
pub(super) fn not_made_again(node: impl ToText, service: &str) -> Text {
    t!(why_global_job_no_retry, node, service)
}
