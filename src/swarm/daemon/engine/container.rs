//! A container: its owner, program and runtime state.
//!
//! Source: control-plane.md §2.1; cli.md §5.8.

use super::access_log::AccessLogEntry;
use super::command::Runtime;
use super::process::ProcessExit;
use crate::engine::{Duration, EventId, Time};
use crate::swarm::api::{
    ApiError, ContainerCreate, ContainerSpec, EndpointRequest, Labels, LogLine, PortRequest, Resources,
};
use crate::swarm::daemon::accounts::User;
use crate::swarm::daemon::health::Health;
use crate::swarm::daemon::image::{Contents, ImageBehaviour};
use crate::swarm::daemon::program::{Program, TERM, signal};
use crate::swarm::daemon::provision::MountedFile;
use crate::swarm::daemon::tree::Tree;
use crate::swarm::object::{ContainerId, Generic, Id, NodeDescription, Protocol, Task};
use std::collections::VecDeque;
use std::sync::Arc;

/// A container.
#[derive(Clone, Debug)]
pub struct Container {
    pub id: ContainerId,
    /// The name: `web.1.<task ID>` for a task, otherwise the one given at creation.
    pub name: Arc<str>,
    /// The image reference from the spec.
    pub image: Arc<str>,
    /// The image's simulated behaviour.
    pub behaviour: Arc<ImageBehaviour>,
    /// The image's contents.
    pub(crate) contents: Arc<Contents>,
    /// Where its server listens, if its command, variables or configuration override the image's ports.
    pub(crate) ports: Option<Arc<[u16]>>,
    /// The ports that its server binds only to a loopback address.
    pub(crate) loopback_ports: Vec<u16>,
    /// The main program.
    pub program: Arc<Program>,
    /// Whether the command runs in the simulated shell. Decided at start.
    pub script: bool,
    /// The last output lines of the command after it has exited, each flagged if it went to stderr.
    pub last_output: Arc<[(bool, Arc<str>)]>,
    /// The access log of the current run, oldest first.
    pub visits: Arc<VecDeque<AccessLogEntry>>,
    /// Whether it belongs to a task or is standalone.
    pub owner: Owner,
    /// The task's spec with templates expanded, if it has any.
    pub(super) expanded_spec: Option<Arc<ContainerSpec>>,
    /// Host ports that were assigned dynamically to the task's host-mode ports.
    pub chosen_ports: Option<Arc<[u16]>>,
    /// Creation time.
    pub created_at: Time,
    /// Creation time on the host's clock, which `docker ps` reports.
    pub created_stamp: Time,
    /// Lifecycle state.
    pub state: ContainerState,
    /// Time of the last start or exit on the host's clock.
    pub state_stamp: Time,
    /// Time of the last start.
    pub started_at: Option<Time>,
    /// Time of the last start on the host's clock.
    pub started_stamp: Option<Time>,
    /// The time at which it was paused, if it is paused.
    pub paused: Option<Time>,
    /// The trace event that caused the pause.
    pub paused_by: Option<EventId>,
    /// Whether the last exit was caused by the OOM killer.
    pub oom_killed: bool,
    /// The error from the last failed start.
    pub error: Option<Arc<ApiError>>,
    /// Health state, once a container with a health check has started.
    pub health: Option<Box<Health>>,
    /// The swarm node ID, used in the container's Swarm labels.
    pub node_id: Id,
    /// Mounted secrets and configs.
    pub files: Arc<[MountedFile]>,
    /// Other mounts. Volumes are identified by name.
    pub mounts: Arc<[crate::swarm::api::MountRequest]>,
    /// The writable layer, which is removed with the container.
    pub layer: Tree,
    pub(crate) runtime: Runtime,
    /// The user of its main process, unless that is plain root. Resolved at the start.
    pub(crate) user: Option<Arc<User>>,
    /// The host's name, if the container shares it.
    host_name: Option<Arc<str>>,
    /// By mount target, the host paths of volumes that are mounted with a subpath or stand for a host directory.
    pub(super) volume_paths: Vec<(String, String)>,
    /// By mount target, the options of `--tmpfs`.
    pub(crate) tmpfs_options: Labels,
    /// The log of its earlier runs.
    pub(crate) earlier_log: Arc<[LogLine]>,
    /// Whether its anonymous volumes are removed with it.
    pub(super) removes_volumes: bool,
    /// Incremented by each lifecycle operation to invalidate earlier timers.
    pub(super) generation: u32,
    /// Incremented to invalidate earlier health timers.
    pub(super) health_generation: u32,
    /// How the process would exit without a signal.
    pub(super) natural_exit: Option<ProcessExit>,
    /// How the process will exit, given the signals sent so far.
    pub(super) scheduled_exit: Option<ProcessExit>,
    /// Whether it is being stopped because its health check failed.
    pub(super) unhealthy: bool,
}

/// The owner of a container.
#[derive(Clone, Debug)]
pub enum Owner {
    /// A swarm task, managed by the agent.
    Task(Arc<Task>),
    /// A standalone container, which Swarm does not manage.
    User(Box<Standalone>),
}

/// The state specific to a standalone container.
#[derive(Clone, Debug)]
pub struct Standalone {
    /// The create request.
    pub order: Arc<ContainerCreate>,
    /// The networks that it joins when running. The first was given at creation.
    pub endpoints: Vec<EndpointRequest>,
    /// The network of each interface, `eth0` first. An interface keeps its index when others are added or removed.
    pub wires: Vec<Option<Arc<str>>>,
    /// Published ports, with the host ports assigned for the current run.
    pub ports: Vec<PortRequest>,
    /// Number of automatic restarts since the last manual start.
    pub restarts: u32,
    /// Delay before the next automatic restart.
    pub backoff: Duration,
    /// Whether it was stopped manually.
    pub stopped: bool,
    /// Time of the pending automatic restart.
    pub again: Option<Time>,
}

impl Standalone {
    /// Whether the restart policy applies after an exit with `code`.
    pub fn wants_restart(&self, code: i32) -> bool {
        match self.order.restart.as_str() {
            "always" => true,
            "unless-stopped" => !self.stopped,
            "on-failure" => code != 0 && (self.order.restart_limit == 0 || self.restarts < self.order.restart_limit),
            _ => false,
        }
    }
}

/// The lifecycle state of a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ContainerState {
    /// Created but not started.
    Created,
    /// Being started.
    Starting,
    /// Running or paused.
    Running {
        /// Start time.
        since: Time,
    },
    /// Exited.
    Exited {
        /// Exit code.
        code: i32,
        /// Exit time.
        at: Time,
    },
}

impl Container {
    /// Builds a container. The caller sets the timestamps when creation completes.
    #[allow(clippy::too_many_arguments, reason = "what a container is made from")]
    pub fn new(
        id: ContainerId,
        name: Arc<str>,
        image: &str,
        behaviour: Arc<ImageBehaviour>,
        program: Program,
        owner: Owner,
        node_id: Id,
    ) -> Self {
        Self::with_contents(id, name, (image.into(), behaviour, Contents::of(image)), program, owner, node_id)
    }

    /// Like [`Self::new`], with the image's contents given.
    pub(super) fn with_contents(
        id: ContainerId,
        name: Arc<str>,
        (image, behaviour, contents): (Arc<str>, Arc<ImageBehaviour>, Arc<Contents>),
        program: Program,
        owner: Owner,
        node_id: Id,
    ) -> Self {
        // The agent and `--rm` both remove anonymous volumes.
        let removes_volumes = match &owner {
            Owner::Task(_) => true,
            Owner::User(standalone) => standalone.order.auto_remove,
        };
        Self {
            id,
            name,
            image,
            behaviour,
            contents,
            ports: None,
            loopback_ports: Vec::new(),
            program: Arc::new(program),
            script: false,
            last_output: Arc::default(),
            visits: Arc::default(),
            owner,
            expanded_spec: None,
            chosen_ports: None,
            created_at: Time::ZERO,
            created_stamp: Time::ZERO,
            state: ContainerState::Created,
            state_stamp: Time::ZERO,
            started_at: None,
            started_stamp: None,
            paused: None,
            paused_by: None,
            oom_killed: false,
            error: None,
            health: None,
            node_id,
            files: Arc::default(),
            mounts: Arc::default(),
            layer: Tree::default(),
            runtime: Runtime::default(),
            user: None,
            host_name: None,
            volume_paths: Vec::new(),
            tmpfs_options: Labels::new(),
            earlier_log: Arc::default(),
            removes_volumes,
            generation: 0,
            health_generation: 0,
            natural_exit: None,
            scheduled_exit: None,
            unhealthy: false,
        }
    }

    /// Whether the container is running or paused.
    pub fn runs(&self) -> bool {
        matches!(self.state, ContainerState::Running { .. })
    }

    /// The task that it belongs to.
    pub fn task(&self) -> Option<&Arc<Task>> {
        match &self.owner {
            Owner::Task(task) => Some(task),
            Owner::User(_) => None,
        }
    }

    /// Whether its logging driver supports reading logs.
    pub fn has_log(&self) -> bool {
        self.log_config().is_none_or(|(driver, _)| driver != "none")
    }

    /// The name and options of its logging driver, if any were given.
    pub(crate) fn log_config(&self) -> Option<(&str, &Labels)> {
        match &self.owner {
            Owner::Task(task) => task.log_driver.as_ref().map(|driver| (driver.name.as_str(), &driver.options)),
            Owner::User(standalone) => Some((&standalone.order.host.log.driver, &standalone.order.host.log.config)),
        }
    }

    /// The standalone state, or `None` for a task's container.
    pub fn own(&self) -> Option<&Standalone> {
        match &self.owner {
            Owner::Task(_) => None,
            Owner::User(standalone) => Some(standalone),
        }
    }

    pub(super) fn standalone_mut(&mut self) -> Option<&mut Standalone> {
        match &mut self.owner {
            Owner::Task(_) => None,
            Owner::User(standalone) => Some(standalone),
        }
    }

    /// The container spec, with templates expanded.
    pub fn spec(&self) -> &ContainerSpec {
        match &self.owner {
            Owner::Task(task) => self.expanded_spec.as_deref().unwrap_or(&task.spec.api.container_spec),
            Owner::User(standalone) => &standalone.order.spec,
        }
    }

    /// The spec's environment, plus variables for the task's generic resources.
    pub fn env(&self) -> Vec<String> {
        let generic = self.task().map(|task| Generic::environment(&task.assigned_generic));
        self.spec().env.iter().cloned().chain(generic.into_iter().flatten()).collect()
    }

    /// Resource limits.
    pub fn limits(&self) -> Option<&Resources> {
        match &self.owner {
            Owner::Task(task) => task.spec.api.resources.as_ref().and_then(|resources| resources.limits.as_ref()),
            Owner::User(standalone) => Some(&standalone.order.limits),
        }
    }

    /// The main process's ID on the host.
    pub fn pid(&self) -> i64 {
        match &self.owner {
            Owner::Task(task) => 1000 + i64::from(task.key.0),
            Owner::User(_) => 2000 + i64::try_from(self.id.0 % 30_000).unwrap_or(0),
        }
    }

    /// Whether it shares the host's network namespace.
    pub(crate) fn uses_host_network(&self) -> bool {
        match &self.owner {
            Owner::Task(task) => task.networks.first().is_some_and(|first| &**first.network.name() == "host"),
            Owner::User(standalone) => standalone.order.network == "host",
        }
    }

    /// Whether its root file system is read-only.
    pub(crate) fn is_read_only(&self) -> bool {
        self.spec().read_only || self.own().is_some_and(|standalone| standalone.order.read_only)
    }

    /// Takes the host's name if the container shares its network or UTS namespace.
    pub(super) fn inherit_hostname(&mut self, node: &NodeDescription) {
        if self.uses_host_network() || self.own().is_some_and(|standalone| standalone.order.host.uts == "host") {
            self.host_name = Some(Arc::from(&*node.hostname));
        }
    }

    /// The hostname, which defaults to the first 12 digits of the ID.
    pub fn hostname(&self) -> String {
        match self.spec().hostname.as_str() {
            "" => self.host_name.as_deref().map_or_else(|| self.id.text()[..12].to_owned(), str::to_owned),
            name => name.to_owned(),
        }
    }

    /// Whether [`Self::hostname`] is this name, ignoring case.
    pub(crate) fn has_hostname(&self, name: &str) -> bool {
        // Every lookup asks, and writing the ID out is slow.
        let is_short_id = self.spec().hostname.is_empty() && self.host_name.is_none();
        (!is_short_id || name.len() == 12) && self.hostname().eq_ignore_ascii_case(name)
    }

    /// Whether the container is listening on `port`.
    pub fn listens(&self, port: u32) -> bool {
        if self.runtime.has_exited {
            return false;
        }
        let Ok(port) = u16::try_from(port) else { return false };
        let is_opened = self.runtime.has_socket((port, false)) || self.runtime.assumed_ports.contains(&port);
        self.runs() && (is_opened || (self.program.own && self.server_opens(port)))
    }

    /// Whether the image's server speaks HTTP on a port. A database's or queue's secondary ports often serve a web interface.
    pub(crate) fn speaks_http_on(&self, port: u16) -> bool {
        self.contents.speaks_http() || self.ports.as_deref().unwrap_or(&self.behaviour.listen).first() != Some(&port)
    }

    /// Whether a host's port is one that browsers use, and leads to a `target` port with another protocol, such as FastCGI.
    pub(crate) fn rejects_browsers(&self, published: u16, target: u16) -> bool {
        let is_web_port = matches!(published, 80 | 8000 | 8080) && published != target;
        is_web_port && self.program.own && !self.runtime.assumed_server && !self.speaks_http_on(target)
    }

    /// The ports that its image exposes.
    pub fn exposed(&self) -> Vec<u16> {
        let mut ports = self.behaviour.listen.clone();
        if self.guesses_published_ports() {
            ports = self.published_target_ports().collect();
            ports.sort_unstable();
            ports.dedup();
        }
        let requested = self.own().into_iter().flat_map(|standalone| &standalone.order.expose);
        let requested = requested.filter(|(port, protocol)| protocol == "tcp" && !ports.contains(port));
        let requested: std::collections::BTreeSet<u16> = requested.map(|(port, _)| *port).collect();
        ports.extend(requested);
        ports
    }

    /// The container-side TCP ports that are published.
    pub(crate) fn published_target_ports(&self) -> impl Iterator<Item = u16> {
        let task_ports = self.task().into_iter().flat_map(|task| task.ports.iter());
        let task_ports = task_ports.filter(|port| port.protocol == Protocol::Tcp).map(|port| port.target);
        let standalone = self.own().into_iter().flat_map(|standalone| standalone.order.ports.iter());
        task_ports.chain(standalone.filter(|port| port.protocol == "tcp").map(|port| port.target))
    }

    /// The labels from the spec, without those that Swarm adds.
    pub fn labels(&self) -> &Labels {
        &self.spec().labels
    }

    /// Whether an automatic restart is pending.
    pub fn is_restarting(&self) -> bool {
        self.own().is_some_and(|standalone| standalone.again.is_some())
    }

    /// The stop signal from the spec, falling back to the image's.
    pub(super) fn stop_signal(&self) -> i32 {
        match self.spec().stop_signal.as_str() {
            "" => self.image_stop_signal(),
            text => signal(text).unwrap_or(TERM),
        }
    }

    /// How long a starting daemon takes to stop it after the previous one left it running, and the exit code.
    pub(super) fn leftover_exit(&self, grace: Duration) -> (Duration, i32) {
        match self.ended_by(self.stop_signal()) {
            Some((after, code)) if after <= grace => (after, code),
            _ => (grace + super::KILL_TIME, 137),
        }
    }

    pub(super) fn image_stop_signal(&self) -> i32 {
        signal(&self.contents.stop_signal).unwrap_or(TERM)
    }
}
