//! The container engine of one host: its images, and both task and standalone containers.
//!
//! Containers belong to the host, not to the daemon process. They survive when dockerd is killed (the shims keep them
//! running) and are stopped by the next daemon that starts. A power cut ends them all.
//!
//! A running container has at most one scheduled exit, the earliest of its own exit, an OOM kill and a signal. It has
//! one timer for that exit and one for its next health change; nothing is polled in between.
//!
//! Source: control-plane.md §2.1, §2.4; cli.md §5.8; recording docker-29/12.

pub mod access_log;
mod command;
mod container;
mod containers;
mod database;
mod dependency;
pub(crate) mod disk;
mod events;
mod exec;
pub mod filesystem;
mod follow;
mod health;
mod interruption;
mod listeners;
mod memory;
pub mod networking;
pub(super) mod output;
mod permissions;
mod process;
pub(crate) mod proxy;
mod pull;
mod settings;
mod shutdown;
mod signals;
mod standalone;
mod startup;
pub mod volume_mounts;

use super::bridge::Bridges;
use super::image::{Catalogue, Contents, ImageBehaviour, ImageNames};
use super::program::Program;
use super::provision::{ATTACHMENT_TIMEOUT, NO_ATTACHMENT, Provision};
use super::registry::{Registry, RegistryCall};
use crate::engine::{Duration, EventId, Seed, Time};
use crate::net::HostId;
use crate::swarm::agent::{Action, Outcome, gossip_pause};
use crate::swarm::api::{ApiError, ErrorCause, LogLine, Response};
use crate::swarm::client::ClientId;
use crate::swarm::component::Ids;
use crate::swarm::network::SandboxEvent;
use crate::swarm::network::view::NetworkView;
use crate::swarm::object::{ContainerId, Id, NodeDescription, Task, TaskError, TaskKey};
use crate::swarm::rules::Rules;
pub(crate) use command::Gap;
pub use container::{Container, ContainerState, Owner, Standalone};
pub(crate) use database::{DataPhase, Database, OpenDatabase};
pub use events::{EngineEvent, EventNetwork, EventSubject, container_subject, exec_line};
pub use exec::RunningExec;
use follow::LogFollowers;
use process::exit_outcome;
use pull::{ClientPull, Pull};
pub use standalone::AttachedClient;
pub(crate) use startup::Refusal;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Minimum time to create a container. The maximum is twice this.
const CREATE_TIME: Duration = Duration::from_millis(60);
/// Time for SIGKILL to take effect.
const KILL_TIME: Duration = Duration::from_millis(150);

/// An engine timer. A number after a task or container is an operation or generation, used to ignore stale timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum EngineTimer {
    /// Recheck a task that is waiting for its node's network attachments.
    Attached(TaskKey, u32) = 0,
    /// A task's image pull has succeeded or failed.
    Pulled(TaskKey, u32) = 1,
    /// Container created.
    Prepared(TaskKey, u32) = 2,
    /// Process started.
    Started(ContainerId, u32) = 3,
    /// Process ended.
    Ended(ContainerId, u32) = 4,
    /// A container's health changes.
    Health(ContainerId, u32) = 5,
    /// A client's image pull has succeeded or failed.
    ClientPulled(u32) = 6,
    /// A restart policy's delay has elapsed.
    Again(ContainerId, u32) = 7,
    /// Remove an auto-remove container that has exited.
    Gone(ContainerId) = 8,
    /// A standalone container has been created.
    Made(u32) = 9,
    /// A container's next log line is due.
    Writes(ContainerId) = 10,
    /// Run the next step of a command in a container. Handled by the host, because a command can reach other hosts.
    Exec(u32) = 11,
    /// The `until` time of an event stream has been reached.
    EventsOver = 13,
    /// A server that needs time to listen opens its ports.
    Listening = 14,
}

/// An agent operation that awaits its outcome.
#[derive(Clone, Copy, Debug)]
struct PendingOperation {
    task: TaskKey,
    operation: u32,
}

/// A client request that is waiting for a container to stop or start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WaitingClient {
    /// The client.
    pub client: ClientId,
    /// The request ID.
    pub number: u64,
    /// Whether to start the container again after it exits.
    pub restart: bool,
}

/// The engine of one host.
#[derive(Clone, Debug, Default)]
pub struct Engine {
    /// Images on this host, as canonical references.
    pub images: BTreeMap<String, ImageNames>,
    /// Images built, committed or tagged in the lab, by canonical reference including any digest.
    pub(crate) custom_images: BTreeMap<String, super::image::local::Image>,
    /// When each canonical image name was last pulled or tagged, by the host's clock.
    pub(crate) image_times: BTreeMap<String, Time>,
    pub(crate) plugins: Vec<super::plugins::InstalledPlugin>,
    /// As of the daemon's last start or reload.
    pub(crate) insecure_registries: super::config::InsecureRegistries,
    /// Offset of the host's clock from virtual time. The host sets it before each call.
    pub ahead: Duration,
    /// The rules of the run. The host sets them before each call.
    pub(crate) rules: Rules,
    /// Files on the host's disk, available to mounts.
    pub paths: super::mounts::HostFileSystem,
    /// All containers, including exited ones.
    pub containers: containers::Containers,
    /// The container of each task.
    by_task: BTreeMap<TaskKey, ContainerId>,
    /// The containers of tasks that `by_task` has lost through `docker rename`.
    renamed: BTreeSet<ContainerId>,
    /// The names of the task containers that the latest shutdown removed.
    removed_at_shutdown: BTreeMap<TaskKey, Arc<str>>,
    /// The anonymous volumes that a graceful shutdown removes as soon as their containers have stopped.
    condemned_volumes: BTreeSet<String>,
    /// Tasks being prepared, with their operation numbers.
    preparing: BTreeMap<TaskKey, (u32, Arc<Task>)>,
    /// Pulls in progress, by canonical reference.
    pulls: BTreeMap<String, Pull>,
    /// The requests of each task that is pulling. They go on when its preparation is repeated.
    registry_calls: BTreeMap<TaskKey, RegistryCall>,
    /// The cached pull error of each task. A task pulls only once.
    pull_errors: BTreeMap<TaskKey, TaskError>,
    /// `docker pull` requests in progress, by number.
    client_pulls: BTreeMap<u32, ClientPull>,
    starting: BTreeMap<ContainerId, PendingOperation>,
    waiting: BTreeMap<ContainerId, PendingOperation>,
    stopping: BTreeMap<ContainerId, PendingOperation>,
    clients: BTreeMap<ContainerId, Vec<WaitingClient>>,
    /// Clients waiting for a container's exit or removal.
    waiters: BTreeMap<ContainerId, Vec<(ClientId, u64, bool)>>,
    /// Attached clients and log subscriptions.
    log_followers: LogFollowers,
    /// Standalone containers being created.
    creating: BTreeMap<u32, (ClientId, u64, Box<Container>)>,
    /// Commands running in containers.
    executing: BTreeMap<u32, RunningExec>,
    /// Volumes.
    pub volumes: super::volumes::Volumes,
    /// Containers to remove once they have stopped.
    pending_removal: BTreeSet<ContainerId>,
    /// Restarting containers that wait for their overlay attachments.
    reattaching: BTreeSet<ContainerId>,
    last_number: u32,
    slow_writes: disk::SlowWrites,
    memory: memory::HostMemory,
    data_folders: database::DataFolders,
    /// The containers whose proxy follows the events of this engine.
    watchers: BTreeSet<ContainerId>,
    /// The tasks whose database has become ready for clients in this step.
    pub(in crate::swarm) opened: Vec<(Arc<Task>, OpenDatabase)>,
    /// Assumptions made during the current operation. The host passes them on to `Env::assume`.
    pub(crate) assumptions: Vec<crate::i18n::Text>,
    /// Network attachments, secrets and configs received from the managers.
    pub provision: Provision,
    /// Local bridge networks.
    pub bridges: Bridges,
}

/// The outputs of an engine operation, which the host carries out.
#[derive(Clone, Debug, Default)]
pub struct EngineOutbox {
    /// Timers to set.
    pub timers: Vec<(Time, EngineTimer)>,
    /// Results for the agent: task, operation and outcome.
    pub outcomes: Vec<(TaskKey, u32, Outcome)>,
    /// Events for the trace.
    pub container_events: Vec<ContainerEvent>,
    /// Responses to client requests.
    pub answers: Vec<(ClientId, u64, Result<Response, ApiError>)>,
    /// Events for `docker events`.
    pub events: Vec<EngineEvent>,
    /// Sandbox lifecycle changes for the overlay networks.
    pub sandboxes: Vec<(ContainerId, SandboxEvent)>,
    /// Messages for the log broker: subscription, lines, and whether the stream is complete.
    pub published: Vec<(u64, Vec<LogLine>, bool)>,
}

/// A container event for the trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ContainerEvent {
    /// The container started, with these host ports.
    Started(Arc<str>, Arc<[u16]>),
    /// The container exited.
    Ended {
        /// The container's name.
        name: Arc<str>,
        /// Exit code.
        code: i32,
        /// Whether the OOM killer terminated it.
        oom: bool,
        /// The trace event of the client request that caused the exit, if any.
        asked: Option<EventId>,
    },
    /// The container became healthy (`true`) or unhealthy.
    Health(Arc<str>, bool),
}

/// The context of an engine operation.
pub struct EngineContext<'a> {
    /// Virtual time.
    pub now: Time,
    /// Random seed.
    pub seed: Seed,
    /// ID generator.
    pub ids: &'a mut Ids,
    /// The image catalogue.
    pub catalogue: &'a Catalogue,
    /// The state of the registries.
    pub registry: &'a Registry,
    /// The host.
    pub host: HostId,
    /// The host's name and resources.
    pub description: &'a NodeDescription,
    /// The node's id.
    pub node_id: Id,
    /// The node's view of the routing mesh, whose published ports containers cannot bind.
    pub mesh: Option<&'a NetworkView>,
    /// Whether the disk is full.
    pub disk_full: bool,
    /// Whether the daemon is running. Restart policies apply only then.
    pub daemon: bool,
    /// The trace event that caused the client request being handled, if any.
    pub asked: Option<EventId>,
}

/// The outcome of an operation on a task whose container has been removed.
fn no_container(name: &str) -> Outcome {
    Outcome::StartFailed(TaskError::new(format!("No such container: {name}"), ErrorCause::ContainerRemoved))
}

impl Engine {
    /// The container of a task.
    pub fn container_of(&self, task: TaskKey) -> Option<&Container> {
        self.containers.get(self.by_task.get(&task)?)
    }

    /// Carries out an action from the agent.
    pub fn act(&mut self, action: Action, cx: &mut EngineContext<'_>, out: &mut EngineOutbox) {
        if matches!(action, Action::Prepare { .. } | Action::Attach(..)) {
            self.provision.bridge_subnets.clear();
            self.provision.bridge_subnets.extend(self.bridges.subnets());
        }
        match action {
            Action::Prepare { task, operation } => {
                let key = task.key;
                match self.provision.admit(task, operation, cx.now) {
                    Some(task) => self.prepare(task, operation, cx, out),
                    None => {
                        let timer = EngineTimer::Attached(key, operation);
                        out.timers.push((cx.now + ATTACHMENT_TIMEOUT, timer));
                    }
                }
            }
            Action::Attach(attachments, container_attachments) => {
                for (at, task, operation) in self.provision.attach(attachments, container_attachments, cx.now) {
                    out.timers.push((at, EngineTimer::Attached(task, operation)));
                }
            }
            Action::Provide { complete, files, gone: removed } => self.provision.provide(complete, files, &removed),
            Action::Start { task, operation } => self.start_task(&task, operation, cx, out),
            Action::Wait { task, operation } => self.wait(task, operation, out),
            Action::Stop { task, operation } => self.stop_task(&task, operation, cx, out),
            Action::Cancel { task } => self.cancel(task),
            Action::Remove { task } => self.remove_task(&task, cx, out),
        }
    }

    /// Handles an expired timer.
    pub(crate) fn on_timer(&mut self, timer: EngineTimer, cx: &mut EngineContext<'_>, out: &mut EngineOutbox) {
        match timer {
            EngineTimer::Attached(task, operation) => match self.provision.poll_waiting(task, operation, cx.now) {
                Some((task, true)) => self.prepare(task, operation, cx, out),
                Some((task, false)) => {
                    let error = TaskError::new(NO_ATTACHMENT, ErrorCause::NoNodeAddress);
                    out.outcomes.push((task.key, operation, Outcome::Refused(error)));
                }
                None => {}
            },
            EngineTimer::Pulled(task, operation) => self.on_task_pull_timer(task, operation, cx, out),
            EngineTimer::ClientPulled(number) => self.on_client_pull_timer(number, cx, out),
            EngineTimer::Prepared(task, operation) => {
                if self.preparing.get(&task).is_some_and(|(current, _)| *current == operation) {
                    let (_, task) = self.preparing.remove(&task).expect("looked up just now");
                    if let Err(error) = self.check_space(disk::DiskWrite::Container, cx.disk_full) {
                        return out.outcomes.push((task.key, operation, Outcome::Refused(error.into())));
                    }
                    let expanded = self.provision.expanded_spec(&task);
                    let spec = expanded.as_deref().unwrap_or(&task.spec.api.container_spec);
                    let exposed = cx.catalogue.stack_ports(&task.service_name, &task.spec.image);
                    let image = self.resolve_image(&task.spec.image, exposed, cx.catalogue);
                    let outcome = match self.check_task(&task, spec, &image.1, cx.description) {
                        Ok(()) => Outcome::Prepared(self.create(&task, image, cx, out)),
                        Err(error) => Outcome::Refused(error.into()),
                    };
                    out.outcomes.push((task.key, operation, outcome));
                }
            }
            EngineTimer::Started(id, generation) => self.on_start_timer(id, generation, cx, out),
            EngineTimer::Ended(id, generation) => self.on_exit_timer(id, generation, cx, out),
            EngineTimer::Health(id, generation) => self.on_health_timer(id, generation, cx, out),
            EngineTimer::Again(id, generation) => self.on_restart_timer(id, generation, cx, out),
            EngineTimer::Gone(id) => self.on_removal_timer(id, cx, out),
            EngineTimer::Made(number) => self.finish_create(number, cx, out),
            EngineTimer::Writes(id) => self.on_output_timer(id, cx, out),
            // The host handles these, because they depend on state outside the engine.
            EngineTimer::Exec(_) | EngineTimer::EventsOver => {}
            // The ports follow from the time. The event makes observers look again.
            EngineTimer::Listening => {}
        }
    }

    fn container_at_generation(&mut self, id: ContainerId, generation: u32) -> Option<&mut Container> {
        self.containers.get_mut(&id).filter(|container| container.generation == generation)
    }

    fn create(
        &mut self,
        task: &Arc<Task>,
        (behaviour, contents): (Arc<ImageBehaviour>, Arc<Contents>),
        cx: &mut EngineContext<'_>,
        out: &mut EngineOutbox,
    ) -> ContainerId {
        let id = cx.ids.container(task.id);
        let expanded = self.provision.expanded_spec(task);
        let spec = expanded.as_deref().unwrap_or(&task.spec.api.container_spec);
        let program = Program::server(&behaviour, &contents, spec);
        let name = format!("{}.{}", task.name(), task.id).into();
        let owner = Owner::Task(task.clone());
        let image = (task.spec.image.clone(), behaviour, contents);
        let mut container = Container::with_contents(id, name, image, program, owner, cx.node_id);
        container.files = self.provision.mounted(task);
        container.mounts = volume_mounts::resolve_mounts(id, &[], spec, &container.contents, cx.seed);
        container.expanded_spec = expanded;
        self.register(container, cx, out);
        self.by_task.insert(task.key, id);
        id
    }

    /// Completes the creation of a container.
    fn register(&mut self, mut container: Container, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        (container.created_at, container.created_stamp) = (cx.now, cx.now + self.ahead);
        container.state_stamp = container.created_stamp;
        container.inherit_hostname(cx.description);
        self.create_mount_sources(&mut container, cx.now, out);
        self.populate_volumes(&container);
        events::container(&container, "create", &[], self.ahead, cx, out);
        self.containers.insert(container);
    }

    fn start_task(&mut self, task: &Arc<Task>, operation: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(&id) = self.by_task.get(&task.key) else {
            out.outcomes.push((task.key, operation, no_container(&format!("{}.{}", task.name(), task.id))));
            return;
        };
        let container = &self.containers[&id];
        match container.state {
            ContainerState::Exited { code, .. } => out.outcomes.push((task.key, operation, exit_outcome(code, false))),
            // moby's controller returns ErrTaskStarted: it neither waits for health nor activates the service binding.
            ContainerState::Running { .. } if container.health.is_some() => {
                let outcome = container.chosen_ports.clone().map_or(Outcome::Started, Outcome::StartedOn);
                out.outcomes.push((task.key, operation, outcome));
            }
            ContainerState::Running { .. } => {
                self.starting.insert(id, PendingOperation { task: task.key, operation });
                self.complete_start(id, out);
            }
            ContainerState::Created | ContainerState::Starting => {
                self.starting.insert(id, PendingOperation { task: task.key, operation });
                if container.state == ContainerState::Created {
                    self.begin_start(id, cx, out);
                }
            }
        }
    }

    fn stop_task(&mut self, task: &Arc<Task>, operation: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.cancel(task.key);
        self.cancel_pull(task);
        let Some(&id) = self.by_task.get(&task.key) else {
            self.provision.take_down(task);
            out.outcomes.push((task.key, operation, Outcome::Stopped { code: 0 }));
            return;
        };
        match self.containers[&id].state {
            ContainerState::Exited { code, .. } => {
                // It exited before the stop request, so the task reports the exit rather than a shutdown.
                out.outcomes.push((task.key, operation, exit_outcome(code, false)));
            }
            ContainerState::Created => {
                self.provision.take_down(task);
                self.rebuild_overlays(task, cx);
                out.outcomes.push((task.key, operation, Outcome::Stopped { code: 0 }));
            }
            ContainerState::Running { .. } | ContainerState::Starting => {
                self.stopping.insert(id, PendingOperation { task: task.key, operation });
                self.shut_down(id, task, cx, out);
            }
        }
    }

    /// Delays the next start on the overlay networks that a task was the last to use.
    fn rebuild_overlays(&mut self, task: &Task, cx: &EngineContext<'_>) {
        if self.rules.overlays_take_time {
            let runs = |user: &TaskKey| self.by_task.get(user).is_some_and(|id| self.containers[id].runs());
            self.provision.begin_rebuild(task, runs, cx.now, cx.seed);
        }
    }

    /// Takes a task's container out of service discovery, and then stops it.
    fn shut_down(&mut self, id: ContainerId, task: &Task, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.notify_networks(id, SandboxEvent::Stops, out);
        let pause = gossip_pause(task);
        self.emit_kill_event_after(id, pause, cx, out);
        self.begin_stop(id, pause, task.spec.stop_grace_period, None, cx, out);
    }

    /// Reports a sandbox change, if the container is on a swarm network.
    fn notify_networks(&self, id: ContainerId, event: SandboxEvent, out: &mut EngineOutbox) {
        let task = self.containers.get(&id).and_then(Container::task);
        if task.is_some_and(|task| task.networks.iter().any(|attachment| !attachment.network.is_node_local()))
            || self.provision.guest(id).next().is_some()
        {
            out.sandboxes.push((id, event));
        }
    }

    fn cancel(&mut self, task: TaskKey) {
        self.provision.cancel(task);
        if let Some((_, prepared)) = self.preparing.remove(&task) {
            self.provision.leave(&prepared);
        }
        for id in self.by_task.get(&task).into_iter().chain(&self.renamed) {
            for operations in [&mut self.starting, &mut self.waiting] {
                if operations.get(id).is_some_and(|waiting| waiting.task == task) {
                    operations.remove(id);
                }
            }
        }
        debug_assert!(self.starting.values().chain(self.waiting.values()).all(|waiting| waiting.task != task));
    }

    fn remove_task(&mut self, task: &Arc<Task>, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        self.cancel(task.key);
        self.cancel_pull(task);
        let Some(&id) = self.by_task.get(&task.key) else { return self.provision.take_down(task) };
        self.stopping.remove(&id);
        match self.containers[&id].state {
            ContainerState::Running { .. } | ContainerState::Starting => {
                self.pending_removal.insert(id);
                self.begin_stop(id, Duration::ZERO, task.spec.stop_grace_period, None, cx, out);
            }
            _ => self.delete(id, cx, out),
        }
    }

    fn delete(&mut self, id: ContainerId, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        if let Some(container) = self.containers.remove(&id) {
            self.bridges.release(id);
            self.renamed.remove(&id);
            events::container(&container, "destroy", &[], self.ahead, cx, out);
            if let Some(task) = container.task() {
                self.provision.take_down(task);
                if self.by_task.get(&task.key) == Some(&id) {
                    self.by_task.remove(&task.key);
                }
            }
            self.drop_volumes(&container, cx.now, out);
            self.notify_removed(&container, cx, out);
        }
        self.pending_removal.remove(&id);
    }

    /// Whether the agent is stopping the container.
    pub fn is_stopping(&self, id: ContainerId) -> bool {
        self.stopping.contains_key(&id)
    }

    /// Removes all task containers when the node leaves its swarm.
    pub fn remove_all(&mut self, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let task_containers = self.containers.values().filter(|container| container.task().is_some());
        let ids: Vec<_> = task_containers.map(|container| container.id).collect();
        self.forget_agent();
        for id in ids {
            self.remove(id, true, cx, out);
        }
        self.provision.leave_swarm();
        // Standalone containers keep running, but lose their swarm networks.
        for standalone in self.containers.values_mut().filter_map(Container::standalone_mut) {
            standalone.endpoints.retain(|endpoint| self.bridges.knows(&endpoint.network));
        }
    }

    /// Emits events for the swarm networks created or removed on this host.
    pub fn tell_provision(&mut self, now: Time, out: &mut EngineOutbox) {
        for (created, network) in self.provision.take_network_events() {
            let action = if created { "create" } else { "destroy" };
            let subject = EventSubject::Network { action, network: EventNetwork::Swarm(network), container: None };
            out.events.push(EngineEvent { at: now + self.ahead, subject });
        }
    }

    fn next_number(&mut self) -> u32 {
        self.last_number += 1;
        self.last_number
    }
}

#[cfg(test)]
mod tests;
