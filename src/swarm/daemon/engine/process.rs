//! The lifecycle of a container's process: start, exit, signals, and manual stop, pause and rename.
//!
//! Source: control-plane.md §2.4; cli.md §5.8; recordings docker-29/04 and 12.

use super::{
    Container, ContainerState, Engine, EngineAlarm, EngineOutbox, Happened, KILL, Owner, Surroundings, Waiting,
    WaitingClient, events, exit,
};
use crate::engine::{Duration, EventId, Time};
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, Response};
use crate::swarm::daemon::program::KILL as KILL_SIGNAL;
use crate::swarm::network::Sandbox;
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// A scheduled process exit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Fate {
    pub at: Time,
    pub code: i32,
    /// Whether the OOM killer causes it.
    pub oom: bool,
    /// Whether the daemon causes it with SIGKILL, in which case it is cancelled if the daemon dies.
    pub by_daemon: bool,
    /// The trace event of the client request that caused it.
    pub asked: Option<EventId>,
}

/// Delay between exceeding the memory limit and the process's exit.
const OOM: Duration = Duration::from_millis(100);

impl Engine {
    /// Begins starting a container and sets the timer for its completion.
    pub(super) fn begin_start(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let container = self.containers.get_mut(&id).expect("callers have looked it up");
        container.state = ContainerState::Starting;
        container.stamp += 1;
        container.error = None;
        container.visits = Arc::default();
        // Add ±20% jitter to the start time.
        let base = container.behaviour.start.as_nanos().max(0);
        if let Some(own) = container.own_mut() {
            own.again = None;
        }
        let key = match &container.owner {
            Owner::Task(task) => around.seed.key("container.start", &task.id.0),
            Owner::User(_) => around.seed.key("container.start.own", &id.0),
        };
        let spread = key.below(u64::from(container.stamp), (base / 5 * 2).max(1) as u64) as i64;
        let takes = Duration::from_nanos(base - base / 5 + spread);
        out.alarms.push((around.now + takes, EngineAlarm::Started(id, container.stamp)));
    }

    pub(super) fn started(&mut self, id: ContainerId, stamp: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let shown = around.now + self.ahead;
        if self.meant(id, stamp).is_none() {
            return;
        }
        if let Err(error) = self.plug_in(id, around, out) {
            if let Some(container) = self.containers.get_mut(&id) {
                container.state = ContainerState::Created;
                container.error = Some(error.message.as_str().into());
            }
            return self.not_started(id, &error, around, out);
        }
        let ahead = self.ahead;
        let lacks = self.containers.get(&id).and_then(Container::task).and_then(|task| self.provision.lacks(task));
        self.tell_mounts(id, true, around.now, out);
        self.resolve_command(id, around.now);
        let Some(container) = self.meant(id, stamp) else { return };
        let runc = |missing: &Arc<str>| {
            format!(
                "failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: {missing}"
            )
        };
        if let Some(error) = lacks.or_else(|| container.program.missing.as_ref().map(runc)) {
            container.state = ContainerState::Created;
            container.error = Some(error.as_str().into());
            if let Some(waiting) = self.starting.remove(&id) {
                let err = format!("starting container failed: {error}");
                out.outcomes.push((waiting.task, waiting.operation, Outcome::StartFailed(err.into())));
            }
            self.unplug(id, around, out);
            self.tell_mounts(id, false, around.now, out);
            return self.not_started(id, &ApiError::new(400, error), around, out);
        }
        (container.state, container.state_stamp) = (ContainerState::Running { since: around.now }, shown);
        (container.started_at, container.started_stamp) = (Some(around.now), Some(shown));
        (container.oom_killed, container.unhealthy) = (false, false);
        container.own_fate = own_fate(container, around);
        container.fate = container.own_fate;
        let ports = match &container.owner {
            Owner::User(own) => own.ports.iter().map(|port| port.published).collect(),
            Owner::Task(_) => Arc::default(),
        };
        out.happened.push(Happened::Started(container.name.clone(), ports));
        events::container(container, "start", &[], ahead, around, out);
        if let Some(task) = container.task().cloned() {
            self.provision.join(&task, around.now);
        }
        self.tell_networks(id, Sandbox::Joined, out);
        self.arm(id, out);
        self.begin_main(id, around, out);
        self.begin_health(id, around, out);
        self.answer_start(id, out);
        self.tell_clients(id, Ok(Response::Done), out);
    }

    /// Completes the agent's pending start once the container is ready.
    pub(super) fn answer_start(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        if !self.containers.get(&id).is_some_and(Container::is_well) {
            return;
        }
        // A task's container enters service discovery only when the agent starts it, not after a manual start.
        if self.starting.contains_key(&id)
            || self.containers.get(&id).is_some_and(|container| container.own().is_some())
        {
            self.tell_networks(id, Sandbox::Serves, out);
        }
        if let Some(waiting) = self.starting.remove(&id) {
            let chosen = self.containers.get(&id).and_then(|container| container.chosen_ports.clone());
            let outcome = chosen.map_or(Outcome::Started, Outcome::StartedOn);
            out.outcomes.push((waiting.task, waiting.operation, outcome));
        }
    }

    /// Sets the timer for the scheduled exit, invalidating earlier timers.
    fn arm(&mut self, id: ContainerId, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.stamp += 1;
        if let (Some(fate), None) = (container.fate, container.paused) {
            out.alarms.push((fate.at, EngineAlarm::Ended(id, container.stamp)));
        }
    }

    /// Reschedules the exit after a script has either exited with a code or started a server, which may run out of
    /// memory.
    pub(super) fn update_own_fate(
        &mut self,
        id: ContainerId,
        exit: Option<i32>,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let asked = container.fate.and_then(|fate| fate.asked);
        let exit = exit.map(|code| Fate { at: around.now, code, oom: false, by_daemon: false, asked });
        container.own_fate = exit.or_else(|| own_fate(container, around));
        container.fate = container.fate.into_iter().chain(container.own_fate).min_by_key(|fate| fate.at);
        self.arm(id, out);
    }

    /// Sends the stop signal after `pause`, and SIGKILL after the grace period. An earlier scheduled exit takes
    /// precedence.
    pub(super) fn begin_stop(
        &mut self,
        id: ContainerId,
        pause: Duration,
        grace: Duration,
        signal: Option<i32>,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        // A paused process cannot handle signals, so unpause it first.
        self.unfreeze(id, around, out);
        let signal = signal.unwrap_or_else(|| self.containers[&id].stop_signal());
        let (sent, asked) = (around.now + pause, around.asked);
        let stopped = match self.send_signal(id, signal, sent, out) {
            Some((after, code)) if after <= grace => {
                Fate { at: sent + after, code, oom: false, by_daemon: false, asked }
            }
            _ => Fate { at: sent + grace + KILL, code: 137, oom: false, by_daemon: true, asked },
        };
        let container = self.containers.get_mut(&id).expect("callers have looked it up");
        if container.fate.is_none_or(|fate| stopped.at < fate.at) {
            container.fate = Some(stopped);
        }
        if container.state == ContainerState::Starting {
            // There is no process yet: abandon the pending start.
            container.state = ContainerState::Running { since: around.now };
        }
        self.arm(id, out);
    }

    /// Emits a `kill` event for `signal`, or for the container's stop signal if `None`.
    pub(super) fn tell_signal(
        &self,
        id: ContainerId,
        signal: Option<i32>,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let number = signal.unwrap_or_else(|| self.containers.get(&id).map_or(15, Container::stop_signal)).to_string();
        self.tell_with(id, "kill", &[("signal", &number)], around, out);
    }

    /// Emits the `kill` event after `pause`, the time that the agent allows for gossip to spread.
    pub(super) fn tell_signal_after(
        &self,
        id: ContainerId,
        pause: Duration,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let before = out.events.len();
        self.tell_signal(id, None, around, out);
        out.events[before..].iter_mut().for_each(|told| told.at += pause);
    }

    /// Handles the timer of a scheduled exit.
    pub(super) fn ended(&mut self, id: ContainerId, stamp: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.meant(id, stamp) else { return };
        let Some(fate) = container.fate else { return };
        container.oom_killed = fate.oom;
        if fate.by_daemon {
            self.tell_signal(id, Some(KILL_SIGNAL), around, out);
        }
        self.end(id, fate.code, around, out);
    }

    /// Records that a container's process exited with `code`, and notifies everything that waits for it.
    pub fn end(&mut self, id: ContainerId, code: i32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let shown = around.now + self.ahead;
        let Some(container) = self.containers.get_mut(&id) else { return };
        if matches!(container.state, ContainerState::Exited { .. } | ContainerState::Created) {
            return;
        }
        (container.state, container.state_stamp) = (ContainerState::Exited { code, at: around.now }, shown);
        container.stamp += 1;
        container.health_stamp += 1;
        let due = container.fate.filter(|fate| fate.at <= around.now);
        let asked = due.map_or(around.asked, |fate| fate.asked);
        (container.paused, container.fate, container.own_fate) = (None, None, None);
        container.close_runtime(around.now);
        super::health::over(container, around.now, shown, out);
        let unhealthy = std::mem::take(&mut container.unhealthy);
        let stopped = container.task().cloned();
        let (name, oom) = (container.name.clone(), container.oom_killed);
        out.happened.push(Happened::Ended { name, code, oom, asked });
        self.tell_networks(id, Sandbox::Ended, out);
        self.unplug(id, around, out);
        self.tell_mounts(id, false, around.now, out);
        self.forget_memory(id);
        self.died(id, code, around, out);
        if let Some(task) = &stopped {
            self.provision.leave(task);
        }
        if let Some(Waiting { task, operation }) = self.stopping.remove(&id) {
            self.waiting.remove(&id);
            if let Some(task) = &stopped {
                self.provision.take_down(task);
            }
            self.tell(id, "stop", around, out);
            out.outcomes.push((task, operation, Outcome::Stopped { code }));
        }
        if let Some(Waiting { task, operation }) = self.starting.remove(&id) {
            // The agent treats exit code 0 before the container became healthy as a successful start.
            let outcome = if code == 0 { Outcome::Started } else { exit(code, unhealthy) };
            out.outcomes.push((task, operation, outcome));
        }
        if let Some(Waiting { task, operation }) = self.waiting.remove(&id) {
            out.outcomes.push((task, operation, exit(code, unhealthy)));
        }
        let waiting = self.clients.remove(&id).unwrap_or_default();
        let (restart, stop): (Vec<_>, Vec<_>) = waiting.into_iter().partition(|waiting| waiting.restart);
        if !stop.is_empty() {
            self.tell(id, "stop", around, out);
        }
        out.answers.extend(stop.iter().map(|waiting| (waiting.client, waiting.number, Ok(Response::Done))));
        if self.condemned.contains(&id) {
            out.answers.extend(restart.iter().map(|waiting| (waiting.client, waiting.number, Ok(Response::Done))));
            return self.condemned_ended(id, around, out);
        }
        if !restart.is_empty() {
            self.clients.insert(id, restart);
            self.begin_start(id, around, out);
        } else if stop.is_empty() {
            self.restart_by_policy(id, code, around, out);
        }
        self.removed_with_end(id, around, out);
    }

    pub(super) fn tell_clients(&mut self, id: ContainerId, result: Result<Response, ApiError>, out: &mut EngineOutbox) {
        for waiting in self.clients.remove(&id).unwrap_or_default() {
            out.answers.push((waiting.client, waiting.number, result.clone()));
        }
    }

    /// `docker rm -f`: kills and removes a container. `volumes` also removes its anonymous volumes.
    pub fn remove(&mut self, id: ContainerId, volumes: bool, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        self.condemn(id, volumes);
        if self.containers.get(&id).is_some_and(Container::runs) {
            self.tell_with(id, "kill", &[("signal", "9")], around, out);
        }
        self.end(id, 137, around, out);
        self.delete(id, around, out);
    }

    /// `docker stop` and `docker restart`. Replies to the client on completion, or immediately if there is nothing to
    /// do.
    pub fn stop_for(
        &mut self,
        id: ContainerId,
        grace: Duration,
        signal: Option<i32>,
        waiting: WaitingClient,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let runs = self.containers.get(&id).is_some_and(Container::runs);
        if !runs && !waiting.restart {
            if let Some(own) = self.containers.get_mut(&id).and_then(Container::own_mut) {
                (own.stopped, own.again) = (true, None);
            }
            out.answers.push((waiting.client, waiting.number, Ok(Response::Done)));
            return;
        }
        self.clients.entry(id).or_default().push(waiting);
        if let Some(own) = self.containers.get_mut(&id).and_then(Container::own_mut) {
            own.stopped = !waiting.restart;
            own.again = None;
            if waiting.restart {
                (own.restarts, own.backoff) = (0, Duration::ZERO);
            }
        }
        if runs {
            self.tell_signal(id, signal, around, out);
            self.begin_stop(id, Duration::ZERO, grace, signal, around, out);
        } else {
            self.begin_start(id, around, out);
        }
    }

    /// Stops a running container during daemon shutdown.
    pub fn stop(&mut self, id: ContainerId, grace: Duration, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        if self.containers.get(&id).is_some_and(Container::runs) {
            self.begin_stop(id, Duration::ZERO, grace, None, around, out);
        }
    }

    /// `docker kill`: sends a signal.
    pub fn signal(&mut self, id: ContainerId, signal: i32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        self.unfreeze(id, around, out);
        self.tell_with(id, "kill", &[("signal", &signal.to_string())], around, out);
        if let Some(own) =
            self.containers.get_mut(&id).filter(|container| container.runs()).and_then(Container::own_mut)
        {
            own.stopped = true;
        }
        self.take_signal(id, signal, around, out);
    }

    /// Delivers a signal to a container's main process.
    pub(super) fn take_signal(
        &mut self,
        id: ContainerId,
        signal: i32,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let ends = self.send_signal(id, signal, around.now, out);
        let Some(container) = self.containers.get_mut(&id).filter(|container| container.runs()) else { return };
        match ends {
            Some((after, code)) if after > Duration::ZERO => {
                let fate = Fate { at: around.now + after, code, oom: false, by_daemon: false, asked: around.asked };
                if container.fate.is_none_or(|known| fate.at < known.at) {
                    container.fate = Some(fate);
                    self.arm(id, out);
                }
            }
            Some((_, code)) => self.end(id, code, around, out),
            None => {}
        }
    }

    /// `docker pause`: suspends the processes and health probes.
    pub fn freeze(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        self.tell(id, "pause", around, out);
        let Some(container) = self.containers.get_mut(&id) else { return };
        (container.paused, container.paused_by) = (Some(around.now), around.asked);
        container.stamp += 1;
        container.health_stamp += 1;
        super::health::over(container, around.now, around.now + self.ahead, out);
        if let Some(check) = container.runtime.check.take() {
            self.drop_command(check, around.now, out);
        }
        self.wake_commands(id, around.now, out);
    }

    /// `docker unpause`
    pub fn thaw(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        self.unfreeze(id, around, out);
        self.tell(id, "unpause", around, out);
    }

    /// Resumes a paused container, delaying its scheduled events by the length of the pause.
    pub fn unfreeze(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let Some(since) = container.paused.take() else { return };
        let by = around.now - since;
        for fate in [&mut container.fate, &mut container.own_fate].into_iter().flatten() {
            fate.at += by;
        }
        if let Some(health) = &mut container.health {
            health.answers.shift(since, by);
            health.watch(around.now);
        }
        self.arm(id, out);
        self.wake_commands(id, around.now, out);
        if !self.recheck(id, around.now, out) {
            self.arm_health(id, out);
        }
    }

    /// `docker rename`. The agent looks containers up by name, so it loses track of this one unless it is already
    /// waiting for its exit.
    pub fn rename(
        &mut self,
        id: ContainerId,
        old: &str,
        name: &str,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let ahead = self.ahead;
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.name = name.into();
        events::container(container, "rename", &[("oldName", &format!("/{old}"))], ahead, around, out);
        if let Some(task) = container.task().map(|task| task.key) {
            self.by_task.remove(&task);
        }
    }

    /// Cancels the pending SIGKILLs when the daemon dies.
    pub fn spare_condemned(&mut self, out: &mut EngineOutbox) {
        let spared: Vec<_> = self
            .containers
            .values()
            .filter(|container| container.fate.is_some_and(|fate| fate.by_daemon))
            .map(|container| container.id)
            .collect();
        for id in spared {
            let container = self.containers.get_mut(&id).expect("listed just now");
            container.fate = container.own_fate;
            self.arm(id, out);
        }
    }
}

/// How a process that starts now would exit if left alone: its own exit or an OOM kill, whichever comes first.
fn own_fate(container: &Container, around: &Surroundings<'_>) -> Option<Fate> {
    let ends = container.program.ends.filter(|_| !container.script).map(|ending| Fate {
        at: around.now.saturating_add(ending.after),
        code: ending.code,
        oom: false,
        by_daemon: false,
        asked: None,
    });
    let oom = memory_runs_out(container, around.description.memory_bytes).map(|after| Fate {
        at: around.now.saturating_add(after),
        code: 137,
        oom: true,
        by_daemon: false,
        asked: None,
    });
    ends.into_iter().chain(oom).min_by_key(|fate| fate.at)
}

/// Time after the start at which a container exceeds its memory limit or the host's memory. Hosts have no swap.
fn memory_runs_out(container: &Container, host: i64) -> Option<Duration> {
    if !container.program.own {
        return None;
    }
    let limit = container
        .limits()
        .map(|limits| limits.memory_bytes)
        .filter(|limit| *limit > 0)
        .map_or(host, |limit| limit.min(host));
    let (used, growth) = (container.behaviour.memory, container.behaviour.memory_growth);
    if used > limit {
        return Some(OOM);
    }
    if growth <= 0 {
        return None;
    }
    let nanos = i128::from(limit - used) * 1_000_000_000 / i128::from(growth);
    Some(Duration::from_nanos(i64::try_from(nanos).ok()?) + OOM)
}
