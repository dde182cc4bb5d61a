//! Builders for service specs and scripted image behaviours.

use crate::engine::Duration;
use crate::swarm::api;
use crate::swarm::object::{
    FailureAction, GenericRequest, Mode, NetworkKey, Platform, PortConfig, Protocol, Resources, RestartCondition,
    RestartPolicy, ServiceSpec, TaskReferences, TaskSpec, UpdateConfig, UpdateOrder,
};
use crate::swarm::scheduler::Constraint;
use std::sync::Arc;

/// A service spec builder.
#[derive(Clone, Debug)]
pub struct Spec {
    pub name: &'static str,
    pub replicas: u32,
    /// `None` means replicated.
    pub mode: Option<Mode>,
    pub image: &'static str,
    pub restart: RestartPolicy,
    pub update: UpdateConfig,
    pub rollback: UpdateConfig,
    pub constraints: Vec<&'static str>,
    pub preferences: Vec<&'static str>,
    pub max_replicas: u32,
    pub nano_cpus: i64,
    pub memory_bytes: i64,
    /// Number of generic resources of kind `GPU`.
    pub gpus: i64,
    /// The only architecture that the image supports, if restricted.
    pub architecture: Option<&'static str>,
    pub networks: Vec<NetworkKey>,
    pub label: &'static str,
    pub env: &'static str,
    /// Empty if the service specifies no log driver.
    pub log_driver: &'static str,
    pub force: u64,
    /// Pairs of (published port, ingress mode).
    pub ports: Vec<(u16, bool)>,
}

/// A replicated service with the recordings' timings: a restart delay and update monitor of 1 s.
pub fn spec(name: &'static str, replicas: u32, image: &'static str) -> Spec {
    let monitor = Duration::from_secs(1);
    let config = UpdateConfig { monitor, ..UpdateConfig::default() };
    Spec {
        name,
        replicas,
        mode: None,
        image,
        restart: RestartPolicy { delay: Duration::from_secs(1), ..RestartPolicy::default() },
        update: config,
        rollback: config,
        constraints: Vec::new(),
        preferences: Vec::new(),
        max_replicas: 0,
        nano_cpus: 0,
        memory_bytes: 0,
        gpus: 0,
        architecture: None,
        networks: Vec::new(),
        label: "",
        env: "",
        log_driver: "",
        force: 0,
        ports: Vec::new(),
    }
}

/// A global service.
pub fn global(name: &'static str, image: &'static str) -> Spec {
    spec(name, 0, image).mode(Mode::Global)
}

impl Spec {
    pub fn mode(self, mode: Mode) -> Self {
        Self { mode: Some(mode), ..self }
    }
    pub fn constraint(mut self, text: &'static str) -> Self {
        self.constraints.push(text);
        self
    }
    pub fn replicas(self, replicas: u32) -> Self {
        Self { replicas, ..self }
    }
    pub fn image(self, image: &'static str) -> Self {
        Self { image, ..self }
    }
    pub fn condition(mut self, condition: RestartCondition) -> Self {
        self.restart.condition = condition;
        self
    }
    pub fn restart_delay(mut self, millis: i64) -> Self {
        self.restart.delay = Duration::from_millis(millis);
        self
    }
    pub fn attempts(mut self, attempts: u64, window_millis: i64) -> Self {
        self.restart.max_attempts = attempts;
        self.restart.window = Duration::from_millis(window_millis);
        self
    }
    pub fn parallelism(mut self, parallelism: u64) -> Self {
        self.update.parallelism = parallelism;
        self
    }
    pub fn delay(mut self, millis: i64) -> Self {
        self.update.delay = Duration::from_millis(millis);
        self
    }
    pub fn monitor(mut self, millis: i64) -> Self {
        self.update.monitor = Duration::from_millis(millis);
        self
    }
    pub fn action(mut self, action: FailureAction) -> Self {
        self.update.failure_action = action;
        self
    }
    pub fn rollback_action(mut self, action: FailureAction) -> Self {
        self.rollback.failure_action = action;
        self
    }
    pub fn ratio(mut self, ratio: f32) -> Self {
        self.update.max_failure_ratio_bits = ratio.to_bits();
        self
    }
    pub fn start_first(mut self) -> Self {
        self.update.order = UpdateOrder::StartFirst;
        self
    }

    fn api(&self) -> api::ServiceSpec {
        let config = |config: &UpdateConfig| api::UpdateConfig {
            parallelism: config.parallelism,
            delay: config.delay.as_nanos(),
            failure_action: format!("{:?}", config.failure_action),
            monitor: config.monitor.as_nanos(),
            max_failure_ratio: f32::from_bits(config.max_failure_ratio_bits),
            order: format!("{:?}", config.order),
        };
        let text = |text: &&str| (*text).to_owned();
        let placement = api::Placement {
            constraints: self.constraints.iter().map(text).collect(),
            preferences: self
                .preferences
                .iter()
                .map(|descriptor| api::PlacementPreference {
                    spread: api::SpreadOver { spread_descriptor: (*descriptor).to_owned() },
                })
                .collect(),
            max_replicas: u64::from(self.max_replicas),
            platforms: self
                .architecture
                .iter()
                .map(|&architecture| api::Platform { architecture: architecture.to_owned(), os: "linux".to_owned() })
                .collect(),
        };
        let reservations = api::Resources {
            nano_cpus: self.nano_cpus,
            memory_bytes: self.memory_bytes,
            // `pids` substitutes for the generic resources, because the spec is only compared for equality.
            pids: self.gpus,
            ..api::Resources::default()
        };
        let mut spec = api::ServiceSpec {
            name: self.name.to_owned(),
            mode: match self.mode {
                None | Some(Mode::Replicated { .. }) => {
                    api::ServiceMode::Replicated { replicas: Some(u64::from(self.replicas)) }
                }
                Some(Mode::Global) => api::ServiceMode::Global {},
                Some(Mode::ReplicatedJob { max_concurrent, total }) => api::ServiceMode::ReplicatedJob {
                    max_concurrent: Some(u64::from(max_concurrent)),
                    total_completions: Some(u64::from(total)),
                },
                Some(Mode::GlobalJob) => api::ServiceMode::GlobalJob {},
            },
            update_config: Some(config(&self.update)),
            rollback_config: Some(config(&self.rollback)),
            task_template: Arc::new(api::TaskSpec {
                container_spec: api::ContainerSpec {
                    image: self.image.to_owned(),
                    env: if self.env.is_empty() { Vec::new() } else { vec![self.env.to_owned()] },
                    ..api::ContainerSpec::default()
                },
                resources: Some(api::ResourceRequirements { reservations: Some(reservations), ..Default::default() }),
                restart_policy: Some(api::RestartPolicy {
                    condition: format!("{:?}", self.restart.condition),
                    delay: Some(self.restart.delay.as_nanos()),
                    max_attempts: Some(self.restart.max_attempts),
                    window: Some(self.restart.window.as_nanos()),
                }),
                placement: Some(placement),
                force_update: self.force,
                log_driver: (!self.log_driver.is_empty())
                    .then(|| api::Driver { name: self.log_driver.to_owned(), ..api::Driver::default() }),
                networks: self
                    .networks
                    .iter()
                    .map(|key| api::NetworkAttachmentConfig { target: key.0.to_string(), ..Default::default() })
                    .collect(),
                ..api::TaskSpec::default()
            }),
            ..api::ServiceSpec::default()
        };
        if !self.label.is_empty() {
            spec.labels.insert("a".to_owned(), self.label.to_owned());
        }
        spec
    }

    /// Builds the store's representation of the spec.
    pub fn build(&self) -> ServiceSpec {
        let api = self.api();
        let port = |&(published, ingress): &(u16, bool)| PortConfig {
            protocol: Protocol::Tcp,
            target: 80,
            published,
            ingress,
        };
        ServiceSpec {
            name: self.name.into(),
            task: Arc::new(TaskSpec {
                dnsrr: false,
                api: api.task_template.clone(),
                image: self.image.into(),
                constraints: self
                    .constraints
                    .iter()
                    .map(|text| Constraint::parse(text).expect("a test writes constraints well"))
                    .collect(),
                preferences: self.preferences.iter().map(|&descriptor| descriptor.into()).collect(),
                max_replicas: self.max_replicas,
                generic: (self.gpus > 0)
                    .then(|| GenericRequest { kind: "GPU".into(), amount: self.gpus })
                    .into_iter()
                    .collect(),
                platforms: self
                    .architecture
                    .iter()
                    .map(|&architecture| Platform { os: "linux".into(), architecture: architecture.into() })
                    .collect(),
                plugins: Vec::new(),
                reserved: Resources { nano_cpus: self.nano_cpus, memory_bytes: self.memory_bytes },
                restart: self.restart,
                stop_grace_period: Duration::from_secs(10),
                ports: self.ports.iter().map(port).collect(),
                uses: Arc::new(TaskReferences { networks: self.networks.clone(), files: Vec::new() }),
            }),
            mode: self.mode.unwrap_or(Mode::Replicated { replicas: self.replicas }),
            update: self.update,
            rollback: self.rollback,
            api: Arc::new(api),
        }
    }
}

/// The scripted behaviour of an image's containers.
#[derive(Clone, Debug)]
pub struct Image {
    /// Restricts the behaviour to these slots.
    pub slots: Option<Vec<u32>>,
    /// Number of tasks per slot that the behaviour applies to.
    pub first: usize,
    /// Number of tasks per slot to skip before the behaviour applies.
    pub after: usize,
    /// `first` and `after` count only the slot's tasks with this image.
    pub of_image: bool,
    pub prepare: Duration,
    pub start: Duration,
    pub stop: Duration,
    /// Preparation fails permanently with this error.
    pub rejected: Option<Arc<str>>,
    /// The container exits this long after starting, with this code.
    pub exit: Option<(Duration, i32)>,
}

impl Default for Image {
    fn default() -> Self {
        let step = Duration::from_millis(100);
        Self {
            slots: None,
            first: usize::MAX,
            after: 0,
            of_image: false,
            prepare: step,
            start: step,
            stop: step,
            rejected: None,
            exit: None,
        }
    }
}

impl Image {
    /// A container that exits with `code` after `millis`.
    pub fn exits(millis: i64, code: i32) -> Self {
        Self { exit: Some((Duration::from_millis(millis), code)), ..Self::default() }
    }
    /// An image whose preparation fails with `error`.
    pub fn rejected(error: &str) -> Self {
        Self { rejected: Some(error.into()), ..Self::default() }
    }
    pub fn first(self, first: usize) -> Self {
        Self { first, ..self }
    }
    /// Makes `first` and `after` count only tasks with this image.
    pub fn of_image(self) -> Self {
        Self { of_image: true, ..self }
    }
    pub fn after(self, after: usize) -> Self {
        Self { after, ..self }
    }
    pub fn slots(self, slots: &[u32]) -> Self {
        Self { slots: Some(slots.to_vec()), ..self }
    }
    pub fn stop(self, millis: i64) -> Self {
        Self { stop: Duration::from_millis(millis), ..self }
    }
    pub fn start(self, millis: i64) -> Self {
        Self { start: Duration::from_millis(millis), ..self }
    }
}
