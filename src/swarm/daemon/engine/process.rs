//! The lifecycle of a container's process: start, exit, signals, and manual stop, pause and rename.
//!
//! Source: control-plane.md §2.4; cli.md §5.8; recordings docker-29/04 and 12.

use super::{
    Container, ContainerEvent, ContainerState, Engine, EngineContext, EngineOutbox, EngineTimer, KILL_TIME, Owner,
    PendingOperation, WaitingClient, events,
};
use crate::engine::{Duration, EventId, Time};
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, Response};
use crate::swarm::daemon::program::KILL as KILL_SIGNAL;
use crate::swarm::network::SandboxEvent;
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// The range of times from a task's Running status to its Failed status, if its program exits at once. The daemon needs
/// that long to delete the process and release its networks. Measured, see control-plane.md §2.4.
const TEARDOWN: [Duration; 2] = [Duration::from_millis(120), Duration::from_millis(200)];
/// How often such an exit had been handled before the start returned, and in how many tasks without a swarm network.
const EXIT_FIRST: (u64, u64) = (3, 72);
/// The same for tasks on an overlay network, whose start takes longer.
const EXIT_FIRST_ON_OVERLAY: (u64, u64) = (8, 68);

/// A scheduled process exit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ProcessExit {
    pub at: Time,
    pub code: i32,
    /// Whether the OOM killer causes it.
    pub oom: bool,
    /// Whether the daemon causes it with SIGKILL, in which case it is cancelled if the daemon dies.
    pub by_daemon: bool,
    /// The trace event of the client request that caused it.
    pub asked: Option<EventId>,
}

impl Engine {
    /// Begins starting a container and sets the timer for its completion.
    pub(super) fn begin_start(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let container = self.containers.get_mut(&id).expect("callers have looked it up");
        self.reattaching.remove(&id);
        container.archive_log(cx.now);
        container.state = ContainerState::Starting;
        container.generation += 1;
        container.error = None;
        container.visits = Arc::default();
        // Add ±20% jitter to the start time.
        let base = container.behaviour.start.as_nanos().max(0);
        if let Some(standalone) = container.standalone_mut() {
            standalone.again = None;
        }
        let key = match &container.owner {
            Owner::Task(task) => cx.seed.key("container.start", &task.id.0),
            Owner::User(_) => cx.seed.key("container.start.own", &id.0),
        };
        let jitter = key.below(u64::from(container.generation), (base / 5 * 2).max(1) as u64) as i64;
        let duration = Duration::from_nanos(base - base / 5 + jitter);
        let begin = container.task().map_or(cx.now, |task| self.provision.networks_ready_at(task, cx.now));
        out.timers.push((begin + duration, EngineTimer::Started(id, container.generation)));
    }

    pub(super) fn on_start_timer(
        &mut self,
        id: ContainerId,
        generation: u32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let host_time = cx.now + self.ahead;
        if cx.catalogue.never_starts || self.container_at_generation(id, generation).is_none() {
            return;
        }
        if let Err(error) = self.set_up_networking(id, cx, out) {
            return self.on_start_failed(id, &error, cx, out);
        }
        let clock_offset = self.ahead;
        self.emit_mount_events(id, true, cx.now, out);
        if let Err(error) = self.check_start(id, cx.now) {
            self.tear_down_networking(id, cx, out);
            self.emit_mount_events(id, false, cx.now, out);
            return self.on_start_failed(id, &error, cx, out);
        }
        let Some(container) = self.container_at_generation(id, generation) else { return };
        (container.state, container.state_stamp) = (ContainerState::Running { since: cx.now }, host_time);
        (container.started_at, container.started_stamp) = (Some(cx.now), Some(host_time));
        (container.oom_killed, container.unhealthy) = (false, false);
        container.natural_exit = natural_exit(container, cx);
        container.scheduled_exit = container.natural_exit;
        let ports = match &container.owner {
            Owner::User(standalone) => standalone.ports.iter().map(|port| port.published).collect(),
            Owner::Task(_) => Arc::default(),
        };
        out.container_events.push(ContainerEvent::Started(container.name.clone(), ports));
        events::container(container, "start", &[], clock_offset, cx, out);
        if let Some(task) = container.task().cloned() {
            self.provision.join(&task, cx.now);
        }
        self.notify_networks(id, SandboxEvent::Joined, out);
        self.plan_host_oom(id, cx, out);
        self.arm_exit_timer(id, out);
        self.begin_main(id, cx, out);
        self.begin_health(id, cx, out);
        self.arm_listen_timer(id, cx, out);
        self.record_service(id, cx.now);
        self.complete_start(id, out);
        self.reply_to_clients(id, Ok(Response::Done), out);
    }

    /// Completes the agent's pending start once the container is ready.
    pub(super) fn complete_start(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        if !self.containers.get(&id).is_some_and(Container::is_ready) {
            return;
        }
        // A task's container enters service discovery only when the agent starts it, not after a manual start.
        if self.starting.contains_key(&id)
            || self.containers.get(&id).is_some_and(|container| container.own().is_some())
        {
            self.notify_networks(id, SandboxEvent::Serves, out);
        }
        if let Some(waiting) = self.starting.remove(&id) {
            let assigned_ports = self.containers.get(&id).and_then(|container| container.chosen_ports.clone());
            let outcome = assigned_ports.map_or(Outcome::Started, Outcome::StartedOn);
            out.outcomes.push((waiting.task, waiting.operation, outcome));
        }
    }

    /// Sets the timer for the scheduled exit, invalidating earlier timers.
    pub(super) fn arm_exit_timer(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        let host_oom = self.host_oom_at(id);
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.generation += 1;
        let data_step = container.runtime.data.as_ref().and_then(|data| data.next_step);
        let first = container.scheduled_exit.map(|exit| exit.at).into_iter().chain(host_oom).chain(data_step).min();
        if let (Some(at), None) = (first, container.paused) {
            out.timers.push((at, EngineTimer::Ended(id, container.generation)));
        }
    }

    /// Reschedules the exit after a script has either exited with a code or started a server, which may run out of
    /// memory.
    pub(super) fn reschedule_exit(
        &mut self,
        id: ContainerId,
        exit: Option<i32>,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let cause = container.scheduled_exit.and_then(|scheduled_exit| scheduled_exit.asked);
        let exit = exit.map(|code| ProcessExit { at: cx.now, code, oom: false, by_daemon: false, asked: cause });
        container.natural_exit = exit.or_else(|| natural_exit(container, cx));
        container.scheduled_exit = container
            .scheduled_exit
            .into_iter()
            .chain(container.natural_exit)
            .min_by_key(|scheduled_exit| scheduled_exit.at);
        self.plan_host_oom(id, cx, out);
        self.arm_exit_timer(id, out);
    }

    /// Sends the stop signal after `pause`, and SIGKILL after the grace period. An earlier scheduled exit takes
    /// precedence.
    pub(super) fn begin_stop(
        &mut self,
        id: ContainerId,
        pause: Duration,
        grace: Duration,
        signal: Option<i32>,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        // A paused process cannot handle signals, so unpause it first.
        self.unfreeze(id, cx, out);
        let signal = signal.unwrap_or_else(|| self.containers[&id].stop_signal());
        let (sent, cause) = (cx.now + pause, cx.asked);
        let stopped = match self.send_signal(id, signal, sent, out) {
            Some((after, code)) if after <= grace => {
                ProcessExit { at: sent + after, code, oom: false, by_daemon: false, asked: cause }
            }
            _ => ProcessExit { at: sent + grace + KILL_TIME, code: 137, oom: false, by_daemon: true, asked: cause },
        };
        let container = self.containers.get_mut(&id).expect("callers have looked it up");
        if container.scheduled_exit.is_none_or(|scheduled_exit| stopped.at < scheduled_exit.at) {
            container.scheduled_exit = Some(stopped);
        }
        if container.state == ContainerState::Starting {
            // There is no process yet: abandon the pending start.
            container.state = ContainerState::Running { since: cx.now };
        }
        self.arm_exit_timer(id, out);
    }

    /// Emits a `kill` event for `signal`, or for the container's stop signal if `None`.
    pub(super) fn emit_kill_event(
        &self,
        id: ContainerId,
        signal: Option<i32>,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let number = signal.unwrap_or_else(|| self.containers.get(&id).map_or(15, Container::stop_signal)).to_string();
        self.emit_event_with(id, "kill", &[("signal", &number)], cx, out);
    }

    /// Emits the `kill` event after `pause`, the time that the agent allows for gossip to spread.
    pub(super) fn emit_kill_event_after(
        &self,
        id: ContainerId,
        pause: Duration,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let before = out.events.len();
        self.emit_kill_event(id, None, cx, out);
        out.events[before..].iter_mut().for_each(|event| event.at += pause);
    }

    /// Handles the timer of a scheduled exit.
    pub(super) fn on_exit_timer(
        &mut self,
        id: ContainerId,
        generation: u32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let host_oom = self.host_oom_at(id).filter(|at| *at <= cx.now);
        let Some(container) = self.container_at_generation(id, generation) else { return };
        let Some(scheduled_exit) = container.scheduled_exit.filter(|exit| exit.at <= cx.now) else {
            if host_oom.is_some() {
                container.oom_killed = true;
                let name = container.name.clone();
                self.record_host_oom(name);
                self.end(id, 137, cx, out);
            } else if self.on_data_timer(id, cx, out) {
                self.arm_exit_timer(id, out);
            }
            return;
        };
        container.oom_killed |= scheduled_exit.oom;
        if self.postpone_exit(id, scheduled_exit, cx) {
            return self.arm_exit_timer(id, out);
        }
        if scheduled_exit.by_daemon {
            self.emit_kill_event(id, Some(KILL_SIGNAL), cx, out);
        }
        self.end(id, scheduled_exit.code, cx, out);
    }

    /// Keeps a Running task's container for the [`TEARDOWN`] after its start, although its process has gone. Returns
    /// whether that postpones `exit`. The managers can then see the task as Running, so an update moves on.
    fn postpone_exit(&mut self, id: ContainerId, exit: ProcessExit, cx: &EngineContext<'_>) -> bool {
        if !self.rules.exits_take_time || !self.waiting.contains_key(&id) {
            return false;
        }
        let Some(container) = self.containers.get_mut(&id) else { return false };
        let Some(started) = container.started_at else { return false };
        let [shortest, longest] = TEARDOWN;
        if cx.now - started >= longest {
            return false;
        }
        let mut networks = container.task().into_iter().flat_map(|task| task.networks.iter());
        let has_overlay = networks.any(|attachment| !attachment.network.is_node_local());
        let (exits_first, tasks) = if has_overlay { EXIT_FIRST_ON_OVERLAY } else { EXIT_FIRST };
        let mut rng = cx.seed.stream("container.teardown", &id.0);
        let at = started + rng.between(shortest, longest);
        if at <= cx.now || rng.chance(exits_first, tasks) {
            return false;
        }
        container.runtime.has_exited = true;
        container.natural_exit = Some(ProcessExit { at, ..exit });
        container.scheduled_exit = container.natural_exit;
        true
    }

    /// Records that a container's process exited with `code`, and notifies everything that waits for it.
    pub fn end(&mut self, id: ContainerId, code: i32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let host_time = cx.now + self.ahead;
        let Some(container) = self.containers.get_mut(&id) else { return };
        if matches!(container.state, ContainerState::Exited { .. } | ContainerState::Created) {
            return;
        }
        (container.state, container.state_stamp) = (ContainerState::Exited { code, at: cx.now }, host_time);
        container.generation += 1;
        container.health_generation += 1;
        let due = container.scheduled_exit.filter(|scheduled_exit| scheduled_exit.at <= cx.now);
        let cause = due.map_or(cx.asked, |scheduled_exit| scheduled_exit.asked);
        (container.paused, container.scheduled_exit, container.natural_exit) = (None, None, None);
        container.close_runtime(cx.now);
        super::health::stop_probing(container, cx.now, host_time, out);
        let unhealthy = std::mem::take(&mut container.unhealthy);
        let container_task = container.task().cloned();
        let (name, oom) = (container.name.clone(), container.oom_killed);
        out.container_events.push(ContainerEvent::Ended { name, code, oom, asked: cause });
        self.plan_host_oom(id, cx, out);
        self.notify_networks(id, SandboxEvent::Ended, out);
        self.tear_down_networking(id, cx, out);
        self.emit_mount_events(id, false, cx.now, out);
        self.clear_tmpfs(id);
        self.release_data(id, code, cx.now, out);
        self.on_exit(id, code, cx, out);
        self.remove_condemned_volumes();
        if let Some(task) = &container_task {
            self.provision.leave(task);
        }
        if let Some(PendingOperation { task, operation }) = self.stopping.remove(&id) {
            self.waiting.remove(&id);
            if let Some(task) = &container_task {
                self.provision.take_down_after_exit(task, cx.now, cx.seed);
                self.rebuild_overlays(task, cx);
            }
            self.emit_event(id, "stop", cx, out);
            out.outcomes.push((task, operation, Outcome::Stopped { code }));
        }
        if let Some(PendingOperation { task, operation }) = self.starting.remove(&id) {
            // The agent treats exit code 0 before the container became healthy as a successful start.
            let outcome = if code == 0 { Outcome::Started } else { exit_outcome(code, unhealthy) };
            out.outcomes.push((task, operation, outcome));
        }
        if let Some(PendingOperation { task, operation }) = self.waiting.remove(&id) {
            out.outcomes.push((task, operation, exit_outcome(code, unhealthy)));
        }
        let waiting = self.clients.remove(&id).unwrap_or_default();
        let (restart, stop): (Vec<_>, Vec<_>) = waiting.into_iter().partition(|waiting| waiting.restart);
        if !stop.is_empty() {
            self.emit_event(id, "stop", cx, out);
        }
        out.answers.extend(stop.iter().map(|waiting| (waiting.client, waiting.number, Ok(Response::Done))));
        if self.pending_removal.contains(&id) {
            out.answers.extend(restart.iter().map(|waiting| (waiting.client, waiting.number, Ok(Response::Done))));
            return self.remove_after_exit(id, cx, out);
        }
        if !restart.is_empty() {
            self.clients.insert(id, restart);
            self.begin_start(id, cx, out);
        } else if stop.is_empty() {
            self.restart_by_policy(id, code, cx, out);
        }
        self.removed_with_end(id, cx, out);
    }

    pub(super) fn reply_to_clients(
        &mut self,
        id: ContainerId,
        result: Result<Response, ApiError>,
        out: &mut EngineOutbox,
    ) {
        for waiting in self.clients.remove(&id).unwrap_or_default() {
            out.answers.push((waiting.client, waiting.number, result.clone()));
        }
    }

    /// `docker rm -f`: kills and removes a container. `volumes` also removes its anonymous volumes.
    pub fn remove(&mut self, id: ContainerId, volumes: bool, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.mark_for_removal(id, volumes);
        if self.containers.get(&id).is_some_and(Container::runs) {
            self.emit_event_with(id, "kill", &[("signal", "9")], cx, out);
        }
        self.end(id, 137, cx, out);
        self.delete(id, cx, out);
    }

    /// `docker stop` and `docker restart`. Replies to the client on completion, or immediately if there is nothing to
    /// do.
    pub fn stop_for(
        &mut self,
        id: ContainerId,
        grace: Duration,
        signal: Option<i32>,
        waiting: WaitingClient,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let runs = self.containers.get(&id).is_some_and(Container::runs);
        if !runs && !waiting.restart {
            if let Some(standalone) = self.containers.get_mut(&id).and_then(Container::standalone_mut) {
                (standalone.stopped, standalone.again) = (true, None);
            }
            out.answers.push((waiting.client, waiting.number, Ok(Response::Done)));
            return;
        }
        self.clients.entry(id).or_default().push(waiting);
        if let Some(standalone) = self.containers.get_mut(&id).and_then(Container::standalone_mut) {
            standalone.stopped = !waiting.restart;
            standalone.again = None;
            if waiting.restart {
                (standalone.restarts, standalone.backoff) = (0, Duration::ZERO);
            }
        }
        if runs {
            self.emit_kill_event(id, signal, cx, out);
            self.begin_stop(id, Duration::ZERO, grace, signal, cx, out);
        } else {
            self.begin_start(id, cx, out);
        }
    }

    /// Stops a running container during daemon shutdown.
    pub fn stop(&mut self, id: ContainerId, grace: Duration, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        if self.containers.get(&id).is_some_and(Container::runs) {
            self.begin_stop(id, Duration::ZERO, grace, None, cx, out);
        }
    }

    /// `docker kill`: sends a signal.
    pub fn signal(&mut self, id: ContainerId, signal: i32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.unfreeze(id, cx, out);
        self.emit_event_with(id, "kill", &[("signal", &signal.to_string())], cx, out);
        if let Some(standalone) =
            self.containers.get_mut(&id).filter(|container| container.runs()).and_then(Container::standalone_mut)
        {
            standalone.stopped = true;
        }
        self.deliver_signal(id, signal, cx, out);
    }

    /// Delivers a signal to a container's main process.
    pub(super) fn deliver_signal(
        &mut self,
        id: ContainerId,
        signal: i32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let predicted_exit = self.send_signal(id, signal, cx.now, out);
        let Some(container) = self.containers.get_mut(&id).filter(|container| container.runs()) else { return };
        match predicted_exit {
            Some((after, code)) if after > Duration::ZERO => {
                let scheduled_exit =
                    ProcessExit { at: cx.now + after, code, oom: false, by_daemon: false, asked: cx.asked };
                if container.scheduled_exit.is_none_or(|scheduled| scheduled_exit.at < scheduled.at) {
                    container.scheduled_exit = Some(scheduled_exit);
                    self.arm_exit_timer(id, out);
                }
            }
            Some((_, code)) => self.end(id, code, cx, out),
            None => {}
        }
    }

    /// `docker pause`: suspends the processes and health probes.
    pub fn freeze(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.emit_event(id, "pause", cx, out);
        let Some(container) = self.containers.get_mut(&id) else { return };
        (container.paused, container.paused_by) = (Some(cx.now), cx.asked);
        container.generation += 1;
        container.health_generation += 1;
        super::health::stop_probing(container, cx.now, cx.now + self.ahead, out);
        if let Some(check) = container.runtime.check.take() {
            self.drop_command(check, cx.now, out);
        }
        self.plan_host_oom(id, cx, out);
        self.wake_commands(id, cx.now, out);
    }

    /// `docker unpause`
    pub fn thaw(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.unfreeze(id, cx, out);
        self.emit_event(id, "unpause", cx, out);
    }

    /// Resumes a paused container, delaying its scheduled events by the length of the pause.
    pub fn unfreeze(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let Some(since) = container.paused.take() else { return };
        let paused_for = cx.now - since;
        container.runtime.paused_for += paused_for;
        if let Some(at) = container.runtime.data.as_mut().and_then(|data| data.next_step.as_mut()) {
            *at += paused_for;
        }
        for scheduled_exit in [&mut container.scheduled_exit, &mut container.natural_exit].into_iter().flatten() {
            scheduled_exit.at += paused_for;
        }
        if let Some(health) = &mut container.health {
            health.answers.shift(since, paused_for);
            health.watch(cx.now);
        }
        self.plan_host_oom(id, cx, out);
        self.arm_exit_timer(id, out);
        self.wake_commands(id, cx.now, out);
        if !self.recheck(id, cx.now, out) {
            self.arm_health(id, out);
        }
    }

    /// `docker rename`. The agent looks containers up by name, so it loses track of this one unless it is already
    /// waiting for its exit.
    pub fn rename(&mut self, id: ContainerId, old: &str, name: &str, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let clock_offset = self.ahead;
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.name = name.into();
        events::container(container, "rename", &[("oldName", &format!("/{old}"))], clock_offset, cx, out);
        if let Some(task) = container.task().map(|task| task.key) {
            self.by_task.remove(&task);
            self.renamed.insert(id);
        }
    }

    /// Cancels the pending SIGKILLs when the daemon dies.
    pub fn spare_condemned(&mut self, out: &mut EngineOutbox) {
        let ids: Vec<_> = self
            .containers
            .values()
            .filter(|container| container.scheduled_exit.is_some_and(|scheduled_exit| scheduled_exit.by_daemon))
            .map(|container| container.id)
            .collect();
        for id in ids {
            let container = self.containers.get_mut(&id).expect("listed just now");
            container.scheduled_exit = container.natural_exit;
            self.arm_exit_timer(id, out);
        }
    }
}

/// The exit of a process that starts now and receives no signal: a normal exit or an OOM kill, whichever comes first.
fn natural_exit(container: &Container, cx: &EngineContext<'_>) -> Option<ProcessExit> {
    let normal_exit = container.program.ends.filter(|_| !container.script).map(|exit| ProcessExit {
        at: cx.now.saturating_add(exit.after),
        code: exit.code,
        oom: false,
        by_daemon: false,
        asked: None,
    });
    let oom = container.time_to_limit().map(|after| ProcessExit {
        at: cx.now.saturating_add(after),
        code: 137,
        oom: true,
        by_daemon: false,
        asked: None,
    });
    normal_exit.into_iter().chain(oom).min_by_key(|scheduled_exit| scheduled_exit.at)
}

pub(super) fn exit_outcome(code: i32, unhealthy: bool) -> Outcome {
    Outcome::Exited { code, is_unhealthy: unhealthy && code != 0 }
}
