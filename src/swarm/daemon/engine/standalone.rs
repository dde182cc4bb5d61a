//! Standalone containers: creation, restart policies and removal, and the clients that wait for or attach to them.
//!
//! Source: moby `daemon/monitor.go` (restart manager: the delay starts at 100 ms, doubles up to one minute, and resets
//! after a run of 10 s); cli.md §5.8.

use super::{CREATE, Container, ContainerState, Engine, EngineAlarm, EngineOutbox, Surroundings, events};
use crate::engine::Duration;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, Attached, Labels, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::program::KILL as KILL_SIGNAL;
use crate::swarm::network::Sandbox;
use crate::swarm::object::ContainerId;
use std::sync::Arc;

const FIRST_PAUSE: Duration = Duration::from_millis(100);
const LONGEST_PAUSE: Duration = Duration::from_secs(60);
/// A container that runs at least this long resets its restart delay.
const LONG_LIFE: Duration = Duration::from_secs(10);
/// Time to kill a running container that is force-removed.
const KILLED: Duration = Duration::from_millis(90);
/// Delay between a container's exit and its automatic removal.
const CLEAN_UP: Duration = Duration::from_millis(60);

/// A client attached to a container's output.
#[derive(Clone, Copy, Debug)]
pub struct Attacher {
    pub(super) client: ClientId,
    pub(super) number: u64,
    /// The client has already received the lines before this time.
    pub(super) seen: u64,
}

impl Engine {
    /// Starts creating a container. The client is answered when creation completes.
    pub fn make_for(
        &mut self,
        client: ClientId,
        number: u64,
        container: Container,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let making = self.next_number();
        let key = around.seed.key("container.create.own", &container.id.0);
        let more = Duration::from_nanos(key.below(0, CREATE.as_nanos() as u64) as i64);
        out.alarms.push((around.now + (CREATE + more) / 4, EngineAlarm::Made(making)));
        self.making.insert(making, (client, number, Box::new(container)));
    }

    pub(super) fn made(&mut self, number: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some((client, request, mut container)) = self.making.remove(&number) else { return };
        let id = container.id;
        (container.created_at, container.created_stamp) = (around.now, around.now + self.ahead);
        container.state_stamp = container.created_stamp;
        for mount in container.mounts.iter().filter(|mount| mount.kind == "volume") {
            self.make_volume(&mount.source, Labels::new(), Labels::new(), around.now, out);
        }
        self.fill_volumes(&container);
        events::container(&container, "create", &[], self.ahead, around, out);
        self.containers.insert(id, *container);
        out.answers.push((client, request, Ok(Response::ContainerCreated { id: id.text(), warnings: Vec::new() })));
    }

    /// Returns the container that is being created with this name, if any.
    pub fn is_name_promised(&self, name: &str) -> Option<ContainerId> {
        self.making.values().find(|(_, _, container)| &*container.name == name).map(|(_, _, container)| container.id)
    }

    /// Emits a container event.
    pub(super) fn tell(
        &self,
        id: ContainerId,
        action: &'static str,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        self.tell_with(id, action, &[], around, out);
    }

    pub(super) fn tell_with(
        &self,
        id: ContainerId,
        action: &'static str,
        more: &[(&'static str, &str)],
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        if let Some(container) = self.containers.get(&id) {
            events::container(container, action, more, self.ahead, around, out);
        }
    }

    /// Reports a failed start to the agent and to the waiting clients.
    pub(super) fn not_started(
        &mut self,
        id: ContainerId,
        error: &ApiError,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        if let Some(waiting) = self.starting.remove(&id) {
            let err = format!("starting container failed: {}", error.message);
            out.outcomes.push((waiting.task, waiting.operation, Outcome::StartFailed(err.into())));
        }
        self.tell_clients(id, Err(error.clone()), out);
        if self.provision.guest(id).next().is_some() {
            self.tell_networks(id, Sandbox::Ended, out);
        }
        for attacher in self.following.attachers.remove(&id).unwrap_or_default() {
            out.answers.push((attacher.client, attacher.number, Err(error.clone())));
        }
        self.removed_with_end(id, around, out);
    }

    /// Emits the events for a container's exit, answers its waiting clients and kills its execs.
    pub(super) fn died(&mut self, id: ContainerId, code: i32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some(container) = self.containers.get(&id) else { return };
        if container.oom_killed {
            events::container(container, "oom", &[], self.ahead, around, out);
        }
        let lived = container.started_at.map_or(0, |started| (around.now - started).as_nanos() / 1_000_000_000);
        let more = [("execDuration", lived.to_string()), ("exitCode", code.to_string())];
        let more = [("execDuration", more[0].1.as_str()), ("exitCode", more[1].1.as_str())];
        events::container(container, "die", &more, self.ahead, around, out);
        self.show(id, around.now, out);
        let (gone, ended): (Vec<_>, Vec<_>) =
            self.waiters.remove(&id).unwrap_or_default().into_iter().partition(|(_, _, removed)| *removed);
        if !gone.is_empty() {
            self.waiters.insert(id, gone);
        }
        for (client, number, _) in ended {
            out.answers.push((client, number, Ok(Response::ContainerEnded(code))));
        }
        self.kill_commands(id, out);
    }

    /// Schedules a restart with exponential backoff, if the restart policy requires one.
    pub(super) fn restart_by_policy(
        &mut self,
        id: ContainerId,
        code: i32,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        let lived = container.started_at.map_or(Duration::ZERO, |started| around.now - started);
        let stamp = container.stamp;
        let Some(own) = container.own_mut() else { return };
        // A manual stop overrides the restart policy.
        if !around.daemon || own.stopped || !own.wants_restart(code) {
            return;
        }
        own.backoff = match own.backoff {
            Duration::ZERO => FIRST_PAUSE,
            _ if lived >= LONG_LIFE => FIRST_PAUSE,
            before => (before * 2).min(LONGEST_PAUSE),
        };
        own.restarts += 1;
        let at = around.now + own.backoff;
        own.again = Some(at);
        out.alarms.push((at, EngineAlarm::Again(id, stamp)));
    }

    pub(super) fn again(&mut self, id: ContainerId, stamp: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let wanted =
            self.containers.get(&id).is_some_and(|container| container.stamp == stamp && container.is_restarting());
        if wanted && around.daemon {
            self.begin_start(id, around, out);
        }
    }

    /// Applies restart policies and `--rm` to exited containers after the daemon starts.
    ///
    /// With `with_places`, handles only containers on swarm networks, which must wait until the node has joined.
    /// Otherwise, handles the rest.
    pub fn resume_own(&mut self, with_places: bool, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let mut start = Vec::new();
        let mut gone = Vec::new();
        for container in self.containers.values() {
            let (Some(own), ContainerState::Exited { code, .. }) = (container.own(), container.state) else { continue };
            if own.endpoints.iter().all(|endpoint| self.bridges.knows(&endpoint.network)) == with_places {
                continue;
            }
            if own.order.auto_remove {
                gone.push(container.id);
            } else if own.wants_restart(code) && !(own.stopped && own.order.restart == "on-failure") {
                start.push(container.id);
            }
        }
        for id in gone {
            self.delete(id, around, out);
        }
        for id in start {
            self.begin_start(id, around, out);
        }
    }

    /// Schedules the removal of a stopped container that was created with `--rm`.
    pub fn removed_with_end(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let goes = self.containers.get(&id).is_some_and(|container| {
            container.own().is_some_and(|own| own.order.auto_remove)
                && matches!(container.state, ContainerState::Created | ContainerState::Exited { .. })
        });
        if goes && around.daemon {
            out.alarms.push((around.now + CLEAN_UP, EngineAlarm::Gone(id)));
        }
    }

    /// Removes a container for a client, killing it first if it is running.
    pub fn remove_for(
        &mut self,
        id: ContainerId,
        volumes: bool,
        client: (ClientId, u64),
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        if !self.containers.get(&id).is_some_and(Container::runs) {
            self.remove(id, volumes, around, out);
            return out.answers.push((client.0, client.1, Ok(Response::Done)));
        }
        self.condemn(id, volumes);
        self.waiters.entry(id).or_default().push((client.0, client.1, true));
        self.tell_with(id, "kill", &[("signal", "9")], around, out);
        self.begin_stop(id, KILLED, Duration::ZERO, Some(KILL_SIGNAL), around, out);
    }

    /// Removes a container that was marked for removal and has now exited: after a delay if a client is waiting,
    /// otherwise immediately.
    pub(super) fn condemned_ended(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        match self.waiters.get(&id) {
            Some(waiters) if waiters.iter().any(|(_, _, removed)| *removed) => {
                out.alarms.push((around.now + CLEAN_UP, EngineAlarm::Gone(id)));
            }
            _ => self.delete(id, around, out),
        }
    }

    pub(super) fn gone(&mut self, id: ContainerId, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let ended = self.containers.get(&id).is_some_and(|container| {
            matches!(container.state, ContainerState::Created | ContainerState::Exited { .. })
        });
        if ended && around.daemon {
            self.delete(id, around, out);
        }
    }

    /// Answers the clients that still wait for, or are attached to, a removed container.
    pub(super) fn farewell(&mut self, container: &Container, _around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let code = match container.state {
            ContainerState::Exited { code, .. } => code,
            _ => 0,
        };
        for (client, number, _) in self.waiters.remove(&container.id).unwrap_or_default() {
            out.answers.push((client, number, Ok(Response::ContainerEnded(code))));
        }
        for attacher in self.following.attachers.remove(&container.id).unwrap_or_default() {
            let nothing = Attached { lines: Arc::default(), seen: attacher.seen, ended: Some(code) };
            out.answers.push((attacher.client, attacher.number, Ok(Response::Attached(nothing))));
        }
    }

    pub(super) fn take_own_clients(&mut self) -> Vec<(ClientId, u64)> {
        let waiters = std::mem::take(&mut self.waiters).into_values().flatten();
        let attachers = std::mem::take(&mut self.following.attachers).into_values().flatten();
        let making = std::mem::take(&mut self.making).into_values();
        let inside: Vec<_> = self.executing.values().filter_map(|exec| exec.client).collect();
        // A container's main process outlives the daemon.
        self.executing.retain(|_, exec| exec.main);
        waiters
            .map(|(client, number, _)| (client, number))
            .chain(attachers.map(|attacher| (attacher.client, attacher.number)))
            .chain(making.map(|(client, number, _)| (client, number)))
            .chain(inside)
            .collect()
    }

    /// Answers a client when the container exits or, with `removed`, when it is removed.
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
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        self.following.attachers.entry(id).or_default().push(Attacher { client, number, seen });
        if start {
            self.tell(id, "attach", around, out);
            if let Some(own) = self.containers.get_mut(&id).and_then(Container::own_mut) {
                (own.stopped, own.restarts, own.backoff) = (false, 0, Duration::ZERO);
            }
            return self.begin_start(id, around, out);
        }
        self.show(id, around.now, out);
        self.show_later(id, around, out);
    }
}
