//! Standalone containers: creation, restart policies and removal, and the clients that wait for or attach to them.
//!
//! Source: moby `daemon/monitor.go` (restart manager: the delay starts at 100 ms, doubles up to one minute, and resets
//! after a run of 10 s); cli.md §5.8.

use super::disk::DiskWrite;
use super::{CREATE_TIME, Container, ContainerState, Engine, EngineContext, EngineOutbox, EngineTimer, events};
use crate::engine::Duration;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, AttachChunk, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::AttachCall;
use crate::swarm::daemon::program::KILL as KILL_SIGNAL;
use crate::swarm::daemon::validate::start_exit_code;
use crate::swarm::network::SandboxEvent;
use crate::swarm::object::{ContainerId, TaskError};
use std::sync::Arc;

const INITIAL_RESTART_DELAY: Duration = Duration::from_millis(100);
const MAX_RESTART_DELAY: Duration = Duration::from_secs(60);
/// A container that runs at least this long resets its restart delay.
const BACKOFF_RESET_UPTIME: Duration = Duration::from_secs(10);
/// Time to kill a running container that is force-removed.
const KILL_DELAY: Duration = Duration::from_millis(90);
/// Delay between a container's exit and its automatic removal.
const REMOVAL_DELAY: Duration = Duration::from_millis(60);

/// A client attached to a container's output.
#[derive(Clone, Copy, Debug)]
pub struct AttachedClient {
    pub(super) client: ClientId,
    pub(super) number: u64,
    /// The client has already received the lines before this time.
    pub(super) seen: u64,
}

impl Engine {
    /// Starts creating a container, and responds to the client on completion.
    pub fn make_for(
        &mut self,
        client: ClientId,
        number: u64,
        container: Container,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let creation = self.next_number();
        let key = cx.seed.key("container.create.own", &container.id.0);
        let jitter = Duration::from_nanos(key.below(0, CREATE_TIME.as_nanos() as u64) as i64);
        self.schedule_creation(EngineTimer::Made(creation), cx.now + (CREATE_TIME + jitter) / 4, cx.now, out);
        self.creating.insert(creation, (client, number, Box::new(container)));
    }

    pub(super) fn finish_create(&mut self, number: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some((client, request, container)) = self.creating.remove(&number) else { return };
        if let Err(error) = self.check_space(DiskWrite::Container, cx.disk_full) {
            return out.answers.push((client, request, Err(error)));
        }
        let id = container.id;
        self.register(*container, cx, out);
        out.answers.push((client, request, Ok(Response::ContainerCreated { id: id.text(), warnings: Vec::new() })));
    }

    /// Returns the container that is being created with this name, if any.
    pub fn is_name_promised(&self, name: &str) -> Option<ContainerId> {
        self.creating.values().find(|(_, _, container)| &*container.name == name).map(|(_, _, container)| container.id)
    }

    /// Emits a container event.
    pub(super) fn emit_event(
        &self,
        id: ContainerId,
        action: &'static str,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        self.emit_event_with(id, action, &[], cx, out);
    }

    pub(super) fn emit_event_with(
        &self,
        id: ContainerId,
        action: &'static str,
        attributes: &[(&'static str, &str)],
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if let Some(container) = self.containers.get(&id) {
            events::container(container, action, attributes, self.ahead, cx, out);
        }
    }

    /// Reports a failed start to the agent and to the waiting clients.
    pub(super) fn on_start_failed(
        &mut self,
        id: ContainerId,
        error: &ApiError,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if let Some(container) = self.containers.get_mut(&id) {
            container.error = Some(error.clone().into());
            // A container that has run before stays exited.
            container.state = match container.started_at {
                Some(_) => ContainerState::Exited { code: start_exit_code(&error.message), at: cx.now },
                None => ContainerState::Created,
            };
        }
        if let Some(waiting) = self.starting.remove(&id) {
            let err = TaskError::new(format!("starting container failed: {}", error.message), error.cause.clone());
            out.outcomes.push((waiting.task, waiting.operation, Outcome::StartFailed(err)));
        }
        self.reply_to_clients(id, Err(error.clone()), out);
        if self.provision.guest(id).next().is_some() {
            self.notify_networks(id, SandboxEvent::Ended, out);
        }
        for attached in self.log_followers.attached_clients.remove(&id).unwrap_or_default() {
            out.answers.push((attached.client, attached.number, Err(error.clone())));
        }
        self.removed_with_end(id, cx, out);
    }

    /// Emits the events for a container's exit, responds to its waiting clients and kills its execs.
    pub(super) fn on_exit(&mut self, id: ContainerId, code: i32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get(&id) else { return };
        if container.oom_killed {
            events::container(container, "oom", &[], self.ahead, cx, out);
        }
        let uptime = container.started_at.map_or(0, |started| (cx.now - started).as_nanos() / 1_000_000_000);
        let attributes = [("execDuration", uptime.to_string()), ("exitCode", code.to_string())];
        let attributes = [("execDuration", attributes[0].1.as_str()), ("exitCode", attributes[1].1.as_str())];
        events::container(container, "die", &attributes, self.ahead, cx, out);
        self.flush_output(id, cx.now, out);
        let (removal_waiters, exit_waiters): (Vec<_>, Vec<_>) =
            self.waiters.remove(&id).unwrap_or_default().into_iter().partition(|(_, _, removed)| *removed);
        if !removal_waiters.is_empty() {
            self.waiters.insert(id, removal_waiters);
        }
        for (client, number, _) in exit_waiters {
            out.answers.push((client, number, Ok(Response::ContainerEnded(code))));
        }
        self.kill_commands(id, out);
    }

    /// Schedules a restart with exponential backoff, if the restart policy requires one.
    pub(super) fn restart_by_policy(
        &mut self,
        id: ContainerId,
        code: i32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let uptime = container.started_at.map_or(Duration::ZERO, |started| cx.now - started);
        let generation = container.generation;
        container.runtime.overlay = self.provision.guest(id).next().map(|attachment| attachment.network.id);
        let Some(standalone) = container.standalone_mut() else { return };
        // A manual stop overrides the restart policy.
        if !cx.daemon || standalone.stopped || !standalone.wants_restart(code) {
            return;
        }
        standalone.backoff = match standalone.backoff {
            Duration::ZERO => INITIAL_RESTART_DELAY,
            _ if uptime >= BACKOFF_RESET_UPTIME => INITIAL_RESTART_DELAY,
            previous => (previous * 2).min(MAX_RESTART_DELAY),
        };
        standalone.restarts += 1;
        let at = cx.now + standalone.backoff;
        standalone.again = Some(at);
        out.timers.push((at, EngineTimer::Again(id, generation)));
    }

    pub(super) fn on_restart_timer(
        &mut self,
        id: ContainerId,
        generation: u32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let still_due = self
            .containers
            .get(&id)
            .is_some_and(|container| container.generation == generation && container.is_restarting());
        if !still_due || !cx.daemon {
            return;
        }
        if !self.rules.attachments_are_tasks || self.missing_attachments(id).is_empty() {
            self.begin_start(id, cx, out);
        } else if self.reattaching.insert(id) {
            out.timers.push((cx.now + AttachCall::TIMEOUT, EngineTimer::Again(id, generation)));
        } else {
            self.abandon_restart(id);
        }
    }

    /// Leaves a container exited whose attachments did not arrive in time. The restart policy does not try again.
    fn abandon_restart(&mut self, id: ContainerId) {
        self.reattaching.remove(&id);
        let Some(container) = self.containers.get_mut(&id) else { return };
        container.error = container
            .runtime
            .overlay
            .map(|network| ApiError::new(500, AttachCall::restart_error(&network.text())).into());
        if let Some(standalone) = container.standalone_mut() {
            standalone.again = None;
        }
    }

    /// The containers whose restart waits for overlay attachments.
    pub(in crate::swarm) fn reattaching(&self) -> Vec<ContainerId> {
        self.reattaching.iter().copied().collect()
    }

    /// Ends a container's wait for its attachments. It starts, unless it has been stopped or removed meanwhile.
    pub(in crate::swarm) fn on_reattached(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.reattaching.remove(&id);
        if self.containers.get(&id).is_some_and(Container::is_restarting) {
            self.begin_start(id, cx, out);
        }
    }

    /// Applies restart policies and `--rm` to exited containers after the daemon starts.
    ///
    /// With `swarm_attached`, handles only containers on swarm networks, which must wait until the node has joined.
    /// Otherwise, handles the rest.
    pub fn resume_own(&mut self, swarm_attached: bool, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let mut to_start = Vec::new();
        let mut to_remove = Vec::new();
        for container in self.containers.values() {
            let (Some(standalone), ContainerState::Exited { code, .. }) = (container.own(), container.state) else {
                continue;
            };
            if standalone.endpoints.iter().all(|endpoint| self.bridges.knows(&endpoint.network)) == swarm_attached {
                continue;
            }
            if standalone.order.auto_remove {
                to_remove.push(container.id);
            } else if standalone.wants_restart(code)
                && !(standalone.stopped && standalone.order.restart == "on-failure")
            {
                to_start.push(container.id);
            }
        }
        for id in to_remove {
            self.delete(id, cx, out);
        }
        for id in to_start {
            self.begin_start(id, cx, out);
        }
    }

    /// Schedules the removal of a stopped container that was created with `--rm`.
    pub fn removed_with_end(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let auto_remove = self.containers.get(&id).is_some_and(|container| {
            container.own().is_some_and(|standalone| standalone.order.auto_remove)
                && matches!(container.state, ContainerState::Created | ContainerState::Exited { .. })
        });
        if auto_remove && cx.daemon {
            out.timers.push((cx.now + REMOVAL_DELAY, EngineTimer::Gone(id)));
        }
    }

    /// Removes a container for a client, killing it first if it is running.
    pub fn remove_for(
        &mut self,
        id: ContainerId,
        volumes: bool,
        client: (ClientId, u64),
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if !self.containers.get(&id).is_some_and(Container::runs) {
            self.remove(id, volumes, cx, out);
            return out.answers.push((client.0, client.1, Ok(Response::Done)));
        }
        self.mark_for_removal(id, volumes);
        self.waiters.entry(id).or_default().push((client.0, client.1, true));
        self.emit_event_with(id, "kill", &[("signal", "9")], cx, out);
        self.begin_stop(id, KILL_DELAY, Duration::ZERO, Some(KILL_SIGNAL), cx, out);
    }

    /// Removes a container that was marked for removal and has now exited: after a delay if a client is waiting,
    /// otherwise immediately.
    pub(super) fn remove_after_exit(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        match self.waiters.get(&id) {
            Some(waiters) if waiters.iter().any(|(_, _, removed)| *removed) => {
                out.timers.push((cx.now + REMOVAL_DELAY, EngineTimer::Gone(id)));
            }
            _ => self.delete(id, cx, out),
        }
    }

    pub(super) fn on_removal_timer(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let stopped = self.containers.get(&id).is_some_and(|container| {
            matches!(container.state, ContainerState::Created | ContainerState::Exited { .. })
        });
        if stopped && cx.daemon {
            self.delete(id, cx, out);
        }
    }

    /// Responds to the clients that still wait for, or are attached to, a removed container.
    pub(super) fn notify_removed(&mut self, container: &Container, _cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let code = match container.state {
            ContainerState::Exited { code, .. } => code,
            _ => 0,
        };
        for (client, number, _) in self.waiters.remove(&container.id).unwrap_or_default() {
            out.answers.push((client, number, Ok(Response::ContainerEnded(code))));
        }
        for attached in self.log_followers.attached_clients.remove(&container.id).unwrap_or_default() {
            let last_chunk = AttachChunk { lines: Arc::default(), seen: attached.seen, ended: Some(code) };
            out.answers.push((attached.client, attached.number, Ok(Response::Attached(last_chunk))));
        }
    }

    pub(super) fn take_container_clients(&mut self) -> Vec<(ClientId, u64)> {
        let waiters = std::mem::take(&mut self.waiters).into_values().flatten();
        let attached_clients = std::mem::take(&mut self.log_followers.attached_clients).into_values().flatten();
        let creating = std::mem::take(&mut self.creating).into_values();
        let exec_clients: Vec<_> = self.executing.values().filter_map(|exec| exec.client).collect();
        // A container's main process outlives the daemon.
        self.executing.retain(|_, exec| exec.main);
        waiters
            .map(|(client, number, _)| (client, number))
            .chain(attached_clients.map(|attached| (attached.client, attached.number)))
            .chain(creating.map(|(client, number, _)| (client, number)))
            .chain(exec_clients)
            .collect()
    }

    /// Responds to a client when the container exits or, with `removed`, when it is removed.
    pub fn wait_for(&mut self, id: ContainerId, client: ClientId, number: u64, removed: bool, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get(&id) else { return };
        match container.state {
            ContainerState::Exited { code, .. } if !removed && !container.is_restarting() => {
                out.answers.push((client, number, Ok(Response::ContainerEnded(code))));
            }
            ContainerState::Created if !removed => {
                out.answers.push((client, number, Ok(Response::ContainerEnded(0))));
            }
            _ => self.waiters.entry(id).or_default().push((client, number, removed)),
        }
    }

    /// Attaches a client to a container's output. With `start`, also starts the container.
    #[allow(clippy::too_many_arguments, reason = "one order with all that it says")]
    pub fn attach_for(
        &mut self,
        id: ContainerId,
        client: ClientId,
        number: u64,
        seen: u64,
        start: bool,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        // A client that starts a container receives only the output of the new run.
        let restarts = start && self.containers.get(&id).is_some_and(|container| container.started_at.is_some());
        let seen = if restarts { seen.max(u64::try_from(cx.now.nanos()).unwrap_or(0) + 1) } else { seen };
        self.log_followers.attached_clients.entry(id).or_default().push(AttachedClient { client, number, seen });
        if start {
            self.emit_event(id, "attach", cx, out);
            if let Some(standalone) = self.containers.get_mut(&id).and_then(Container::standalone_mut) {
                (standalone.stopped, standalone.restarts, standalone.backoff) = (false, 0, Duration::ZERO);
            }
            return self.begin_start(id, cx, out);
        }
        self.flush_output(id, cx.now, out);
        self.schedule_output(id, cx, out);
    }
}
