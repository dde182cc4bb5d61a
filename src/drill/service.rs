//! A service of the stack: its spec, and what the drill has learnt about it.

use super::clients::Clients;
use super::data::{DataMount, last_name};
use super::drivers::Rejection;
use super::extension::Facts;
use super::role::Role;
use super::stand_in::Part;
use super::traffic::Stream;
use crate::swarm::api::{Placement, PortConfig, RestartPolicy, ServiceMode, ServiceSpec, UpdateConfig};
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::health::HealthCheck;
use crate::swarm::daemon::image::facts::data::{SqliteFile, Store};
use crate::swarm::daemon::image::facts::has_word;
use crate::swarm::daemon::image::repository;
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default)]
pub(super) struct Service {
    /// The key in the stack file. `spec.name` has the stack's prefix.
    pub name: String,
    /// As it is simulated, with placeholders and stand-ins.
    pub spec: ServiceSpec,
    /// The image and the user in the stack file.
    pub image: String,
    pub user: String,
    pub replaced: Vec<Part>,
    /// Why the daemon refuses its tasks, if a driver or its options are to blame.
    pub rejection: Option<Rejection>,
    pub role: Role,
    pub facts: Facts,
    /// `None` unless it runs a server that keeps data of its own.
    pub store: Option<Store>,
    pub sqlite_files: Vec<SqliteFile>,
    pub clients: Clients,
    pub data: Vec<DataMount>,
    /// The targets of the writable mounts that a guess has excluded from `data`.
    pub other_mounts: Vec<String>,
    /// The targets of its named volumes that are a tmpfs.
    pub memory_volumes: Vec<String>,
    /// It writes to a named volume or to a data folder of its host.
    pub stateful: bool,
    /// The catalogue knows it as a server without state, such as nginx, even if its mounts are writable.
    pub is_stateless_server: bool,
    /// The catalogue says that its replicas can use the same files.
    pub replicable: bool,
    /// Paths in its containers whose real content the drill does not have.
    pub unknown_paths: Vec<String>,
    pub has_configs: bool,
    /// The targets of the bind mounts whose files the drill supplies as configs.
    pub read_mounts: Vec<String>,
    /// The stack file has a `build` section for it.
    pub is_built: bool,
    /// Its command calls `chown` or `chmod`.
    pub changes_owners: bool,
    /// The host names in its constraints, as they were written.
    pub named_hosts: Vec<String>,
    /// A network on which a client can reach it.
    pub overlay: Option<String>,
    pub joins_external_network: bool,
    /// The container port that gets traffic. This and the fields below are known once the stack has converged.
    pub port: Option<u16>,
    pub streams: Vec<Stream>,
    pub speaks_http: bool,
    /// It is a reverse proxy or calls a database, so its requests also fail when other services do.
    pub forwards: bool,
    /// The services to which it forwards requests.
    pub backends: BTreeSet<String>,
    /// The services that it calls for every request, such as its database.
    pub needs: BTreeSet<String>,
    /// Some of its requests fail even without a disruption.
    pub fails_from_start: bool,
    /// Its command starts a server, rather than being a script throughout.
    pub runs_server: bool,
}

impl Service {
    /// `None` for global services and jobs.
    pub fn replicas(&self) -> Option<usize> {
        let ServiceMode::Replicated { replicas } = self.spec.mode else { return None };
        Some(usize::try_from(replicas.unwrap_or(1)).unwrap_or(usize::MAX))
    }

    /// Whether a DNS name refers to it.
    pub fn is_called(&self, name: &str) -> bool {
        let aliases = self.spec.task_template.networks.iter().flat_map(|network| &network.aliases);
        aliases
            .chain([&self.name, &self.spec.name])
            .any(|own| own.eq_ignore_ascii_case(name.trim_start_matches("tasks.")))
    }

    /// Its own name, and those of the services that forward to it or name it, directly or through others.
    pub fn with_dependents<'a>(&'a self, services: &'a [Self]) -> BTreeSet<&'a str> {
        let mut names = BTreeSet::new();
        let mut pending = vec![self];
        while let Some(used) = pending.pop() {
            if names.insert(used.name.as_str()) {
                let users = services.iter().filter(|it| it.may_use(used));
                pending.extend(users);
            }
        }
        names
    }

    /// Whether it forwards to another service, calls it, or names it in its settings.
    pub fn may_use(&self, other: &Self) -> bool {
        self.backends.contains(&other.name)
            || self.needs.contains(&other.name)
            || other.clients.services.contains(&self.name)
    }

    pub fn is_traefik(&self) -> bool {
        last_name(repository(&self.image)) == "traefik"
    }

    pub fn is_job(&self) -> bool {
        matches!(self.spec.mode, ServiceMode::ReplicatedJob { .. } | ServiceMode::GlobalJob {})
    }

    /// Whether it has a task on every eligible node.
    pub fn is_global(&self) -> bool {
        matches!(self.spec.mode, ServiceMode::Global {} | ServiceMode::GlobalJob {})
    }

    /// Whether a second task, on any node, is known to be safe.
    pub fn can_replicate(&self) -> bool {
        match self.facts.may_run_twice {
            Some(may_run_twice) => may_run_twice && !self.has_local_data(),
            None => !self.keeps_state() || (self.replicable && self.stateful && !self.has_local_data()),
        }
    }

    /// Whether it has state, in a mount or in its container.
    pub fn keeps_state(&self) -> bool {
        self.stateful || self.role.exclusive || self.replicable
    }

    /// A second task could corrupt or split its data, so no stack setting can prevent its downtime.
    pub fn is_single_writer(&self) -> bool {
        !self.can_replicate() && self.replicas() == Some(1)
    }

    /// Whether it is an ACME client. Each copy would order certificates of its own, and fail the others' challenges.
    pub fn orders_certificates(&self) -> bool {
        let spec = &self.spec.task_template.container_spec;
        let mut settings = spec.command.iter().chain(&spec.args).chain(&spec.env).map(|text| text.to_lowercase());
        settings.any(|text| ["--acme", ".acme.", "_acme_"].iter().any(|it| text.contains(it)))
    }

    pub fn has_local_data(&self) -> bool {
        self.data.iter().any(DataMount::is_local_writer)
    }

    /// Whether its server must be the only process that uses one of its mounts.
    pub fn owns(&self, mount: &DataMount) -> bool {
        let folder = self.store.as_ref().and_then(|store| store.folder.as_ref());
        let is_data_folder = folder.is_some_and(|folder| is_within(&folder.path, &mount.target))
            || !has_word(&mount.target, "backup backups cert certs conf config dump dumps");
        self.facts.may_run_twice != Some(true) && (mount.holds_database || (self.role.exclusive && is_data_folder))
    }

    pub fn placement(&self) -> Placement {
        self.spec.task_template.placement.clone().unwrap_or_default()
    }

    pub fn restart_policy(&self) -> RestartPolicy {
        self.spec.task_template.restart_policy.clone().unwrap_or_default()
    }

    /// Whether Swarm counts its restarts towards `max_attempts` until the service is changed, however far apart they are.
    pub fn runs_out_of_restarts(&self) -> bool {
        let policy = self.restart_policy();
        policy.max_attempts > Some(0) && policy.window.unwrap_or(0) == 0
    }

    /// Whether its tasks may be meant to exit, although they keep running in the simulation.
    pub fn may_be_one_shot(&self) -> bool {
        let is_server = self.has_clients() || self.has_health_check() || self.role.exclusive;
        match self.restart_policy().condition.as_str() {
            "none" => true,
            "on-failure" => !is_server,
            _ => false,
        }
    }

    /// The most tasks that one node can run, if its settings limit that.
    pub fn tasks_per_node(&self) -> Option<usize> {
        let limit = if self.has_host_port() { 1 } else { self.placement().max_replicas as usize };
        (limit > 0).then_some(limit)
    }

    pub fn update_config(&self) -> Option<&UpdateConfig> {
        self.spec.update_config.as_ref()
    }

    pub fn starts_first(&self) -> bool {
        self.update_config().is_some_and(|config| config.order == "start-first")
    }

    /// Whether a new task that fails before it is healthy can make the update stop a further old one.
    pub fn races_in_update(&self) -> bool {
        let has_race = self
            .update_config()
            .is_none_or(|it| it.delay == 0 && it.parallelism == 1 && it.failure_action != "continue");
        has_race && self.has_health_check() && !self.starts_first()
    }

    pub fn health_check(&self) -> Option<HealthCheck> {
        HealthCheck::merged(None, self.spec.task_template.container_spec.healthcheck.as_ref())
    }

    /// Whether the stack file defines a health check, or tunes the image's.
    pub fn has_health_check(&self) -> bool {
        self.spec.task_template.container_spec.healthcheck.as_ref().is_some_and(|check| check.test != ["NONE"])
    }

    pub fn ports(&self) -> impl Iterator<Item = &PortConfig> {
        self.spec.endpoint_spec.iter().flat_map(|endpoint| &endpoint.ports)
    }

    pub fn has_port(&self) -> bool {
        self.ports().next().is_some() || !self.clients.routed.is_empty()
    }

    pub fn has_clients(&self) -> bool {
        self.has_port() || self.clients.exist
    }

    pub fn has_host_port(&self) -> bool {
        self.host_ports().next().is_some()
    }

    /// The ports that each task binds on its node, each with whether it is UDP.
    pub fn host_ports(&self) -> impl Iterator<Item = (u32, bool)> {
        let bound = self.ports().filter(|port| port.publish_mode == "host" && port.published_port != 0);
        bound.map(|port| (port.published_port, port.protocol == "udp"))
    }
}
