//! What a session's commands have shown about its values: which are credentials or secrets, and which describe the
//! deployment and are thus public. Nothing here affects the run.

use super::folder::{kinds::Role, split};
use super::shell::NETWORK_CLIENTS;
use super::terminal::Process;
use super::{CompletedCommand, Session, TerminalId};
use crate::confidential::ConfidentialValues;
use crate::confidential::credentials::{self, ARGUMENT_SEPARATOR};
use crate::docker::API_COMMAND;
use crate::encoding::decode_lossy;
use crate::swarm::api::distribution::Operation;
use crate::swarm::api::{ContainerSpec, FileKind, FileSpec, Labels, Request, Response, ServiceSpec};
use crate::swarm::filesystem::withheld::WithheldFiles;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// What a command has used in a role that makes it confidential, with its name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Confidential {
    Credential(String, String),
    /// The content of a secret or an env file.
    File(String, Arc<[u8]>),
}

#[derive(Clone, Default)]
pub(crate) struct Usage {
    confidential: BTreeSet<Confidential>,
    /// Images, names, hosts, ports, labels, constraints, paths and deploy settings.
    descriptions: BTreeSet<Arc<str>>,
    /// The data of each secret and config that the lab's own client has sent.
    sent: BTreeMap<Arc<[u8]>, FileKind>,
}

/// Shows no value.
impl std::fmt::Debug for Usage {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("Usage")
    }
}

impl Usage {
    pub(crate) fn add_to(&self, values: &mut ConfidentialValues) {
        for item in &self.confidential {
            match item {
                Confidential::Credential(name, value) => values.add_credential(name, value),
                Confidential::File(_, content) if self.is_config(content) => {}
                Confidential::File(name, content) => values.add_secret(name, &decode_lossy(content)),
            }
        }
        self.descriptions.iter().for_each(|text| values.add_use(text));
    }

    /// What is confidential here and not in `other`, without anything that is public.
    #[cfg(feature = "native")]
    pub(crate) fn beyond(&self, other: &Self) -> Self {
        let is_needed = |item: &&Confidential| !matches!(item, Confidential::File(_, data) if self.is_config(data));
        let confidential = self.confidential.difference(&other.confidential).filter(is_needed).cloned().collect();
        Self { confidential, ..Self::default() }
    }

    #[cfg(feature = "native")]
    pub(crate) fn has_confidential(&self) -> bool {
        !self.confidential.is_empty()
    }

    /// The credentials, and the contents of secrets and env files.
    #[cfg(feature = "native")]
    pub(crate) fn confidential_texts(&self) -> impl Iterator<Item = std::borrow::Cow<'_, str>> {
        self.confidential.iter().map(|item| match item {
            Confidential::Credential(_, value) => value.into(),
            Confidential::File(_, content) => decode_lossy(content),
        })
    }

    /// Whether the lab's own client has made a config of this data, and no secret.
    pub(crate) fn is_config(&self, data: &[u8]) -> bool {
        self.sent.get(data) == Some(&FileKind::Config)
    }

    pub(super) fn has_sent(&self, data: &[u8]) -> bool {
        self.sent.contains_key(data)
    }

    fn describe(&mut self, text: &str) {
        if !text.is_empty() && !self.descriptions.contains(text) {
            self.descriptions.insert(text.into());
        }
    }

    fn add_credentials<'a>(&mut self, found: impl IntoIterator<Item = (&'a str, &'a str)>) {
        self.confidential
            .extend(found.into_iter().map(|(name, value)| Confidential::Credential(name.into(), value.into())));
    }

    fn add_command<'a>(&mut self, words: impl IntoIterator<Item = &'a String>) {
        let text = arguments(words);
        self.add_credentials(credentials::find(&text).into_iter().map(|it| (it.name, &text[it.value])));
    }

    fn add_object(&mut self, name: &str, labels: &Labels) {
        self.describe(name);
        for (key, value) in labels {
            self.describe(&format!("{key}={value}"));
            self.add_credentials(credentials::in_variable(key, value));
        }
    }

    fn add_variables(&mut self, env: &[String]) {
        for (name, value) in env.iter().filter_map(|variable| variable.split_once('=')) {
            self.add_credentials(credentials::in_variable(name, value));
        }
    }

    fn add_container(&mut self, spec: &ContainerSpec) {
        self.add_object(&spec.image, &spec.labels);
        self.add_variables(&spec.env);
        self.add_command(spec.command.iter().chain(&spec.args));
        self.add_command(spec.healthcheck.iter().flat_map(|check| &check.test));
        let mounts = spec.mounts.iter().flat_map(|mount| [&mount.source, &mount.target]);
        let configs = spec.configs.iter().flat_map(|config| [&config.name, &config.file.name]);
        for text in spec.hosts.iter().chain([&spec.hostname]).chain(mounts).chain(configs) {
            self.describe(text);
        }
        for secret in &spec.secrets {
            self.describe(&secret.name);
            self.describe(&format!("/run/secrets/{}", secret.file.name));
        }
    }

    fn add_service(&mut self, spec: &ServiceSpec) {
        let task = &spec.task_template;
        self.add_object(&spec.name, &spec.labels);
        self.add_container(&task.container_spec);
        for network in &task.networks {
            network.aliases.iter().chain([&network.target]).for_each(|name| self.describe(name));
        }
        if let Some(placement) = &task.placement {
            let preferences = placement.preferences.iter().map(|preference| &preference.spread.spread_descriptor);
            placement.constraints.iter().chain(preferences).for_each(|text| self.describe(text));
        }
        // Other settings are short enough to be common, or are words of Docker's.
        self.describe(&serde_json::json!(task.resources).to_string());
        let ports = spec.endpoint_spec.as_ref().map_or(&[][..], |endpoint| &endpoint.ports);
        for port in ports {
            self.describe(&format!("{}:{}/{}", port.published_port, port.target_port, port.protocol));
        }
        if let [first, .., last] = ports {
            let published = format!("{}-{}", first.published_port, last.published_port);
            self.describe(&format!("{published}:{}-{}", first.target_port, last.target_port));
        }
    }

    /// A request that is not named here makes nothing public.
    fn add_request(&mut self, request: &Request) {
        match request {
            Request::ServiceCreate { spec, .. } | Request::ServiceUpdate { spec, .. } => self.add_service(spec),
            Request::ContainerCreate(container) => {
                self.describe(&container.name);
                self.add_container(&container.spec);
                container.mounts.iter().flat_map(|it| [&it.source, &it.target]).for_each(|path| self.describe(path));
            }
            Request::ContainerExec(exec) => self.add_variables(&exec.env),
            Request::FileCreate { kind, spec } | Request::FileUpdate { kind, spec, .. } => {
                self.add_object(&spec.name, &spec.labels);
                if *kind == FileKind::Secret {
                    self.confidential.insert(Confidential::File(spec.name.clone(), spec.data.as_slice().into()));
                }
            }
            Request::NetworkCreate(network) => {
                self.add_object(&network.name, &network.labels);
                network.ipam.iter().flat_map(|it| [&it.subnet, &it.gateway]).for_each(|text| self.describe(text));
            }
            Request::NodeUpdate { spec, .. } => self.add_object(&spec.name, &spec.labels),
            Request::VolumeCreate(volume) => self.add_object(&volume.name, &volume.labels),
            Request::Distribution(Operation::Build(build)) => build.tags.iter().for_each(|tag| self.describe(tag)),
            Request::ImagePull(name)
            | Request::Distribution(Operation::Tag(_, name) | Operation::Push(name) | Operation::Login(name)) => {
                self.describe(name);
            }
            _ => {}
        }
    }

    /// Notes the hosts that a command contacts.
    fn add_hosts(&mut self, program: &str, arguments: &[String]) {
        let mut words = arguments.iter().map(String::as_str);
        if matches!(program, "scp" | "ssh") {
            let target = words.find_map(|word| word.rsplit_once('@'));
            self.describe(target.and_then(|(_, host)| host.split(':').next()).unwrap_or_default());
        } else if matches!(program, "curl" | "load" | "open" | "wget") {
            for word in words {
                let url = ["http://", "https://", "Host: ", "host="].iter().find_map(|start| word.strip_prefix(start));
                let authority = url.and_then(|url| url.split(['/', '?']).next()?.rsplit('@').next());
                self.describe(authority.unwrap_or_default());
            }
        } else if NETWORK_CLIENTS.contains(&program) {
            words.for_each(|word| self.describe(word));
        }
    }
}

/// The words of a command, with a separator before and after each.
fn arguments<'a>(words: impl IntoIterator<Item = &'a String>) -> String {
    let mut text = String::from(ARGUMENT_SEPARATOR);
    for word in words {
        text += word;
        text.push(ARGUMENT_SEPARATOR);
    }
    text
}

/// Notes that `docker config inspect` reads a config. What the Engine API returns leaves the lab, and cannot affect it.
pub(super) fn note_response(command: &CompletedCommand, response: &Response, files: &WithheldFiles) {
    if let Response::File(file) = response
        && command.words.iter().any(|word| word == "inspect")
    {
        files.note_read(&file.spec.data);
    }
}

impl Session {
    /// What the commands have used so far, with the names and addresses of the hosts.
    pub(crate) fn usage(&self) -> Usage {
        let mut usage = Usage::clone(&self.usage);
        for host in self.world.hosts() {
            usage.describe(&host.name);
            usage.describe(&self.world.env.net.address(host.id).to_string());
        }
        usage
    }

    /// The values that nothing about this session may show to others.
    pub(crate) fn confidential_values(&self) -> ConfidentialValues {
        let mut values = self.recording().confidential_values();
        self.usage().add_to(&mut values);
        values
    }

    /// Whether a container, a condition or a command has read a secret or a config with this data.
    pub(crate) fn has_read(&self, data: &[u8]) -> bool {
        self.imports.files.was_read(data)
    }

    /// Notes the expanded words of a program that starts.
    pub(super) fn note_command(&mut self, words: &[String]) {
        let Some((program, arguments)) = words.split_first() else { return };
        // A request says exactly what the line of an API call only hints at.
        if arguments.first().is_none_or(|word| word != API_COMMAND) {
            let usage = Arc::make_mut(&mut self.usage);
            usage.add_command(words);
            usage.add_hosts(program, arguments);
        }
    }

    /// Notes a file or the standard input that a terminal's docker client reads.
    pub(super) fn note_client_file(&mut self, id: TerminalId, path: &str, content: &Arc<[u8]>) {
        let Some(command) = &self.terminals[id].running else { return };
        let has_option = |name: &str| command.words.iter().any(|word| word.starts_with(name));
        let item = if has_option("--password-stdin") {
            Confidential::Credential("password".into(), decode_lossy(content).trim().into())
        } else if has_option("--env-file") || command.is("docker stack deploy") {
            // The others that a deployment reads are env files, secrets, or configs, which their requests show.
            let is_stack =
                command.stack_files.iter().any(|(name, _)| name == path) || Role::of(path, content).is_some();
            if is_stack {
                return;
            }
            Confidential::File(split(path).1.into(), content.clone())
        } else {
            return;
        };
        Arc::make_mut(&mut self.usage).confidential.insert(item);
    }

    /// Notes a request that a terminal's docker client sends.
    pub(super) fn note_request(&mut self, id: TerminalId, request: &Request) {
        // The arrivals of a workload are many, and have nothing but what their scenario says.
        let is_arrival = self.terminals[id].runs_arrival();
        if is_arrival || !(request.is_mutating() || matches!(request, Request::ContainerExec(_))) {
            return;
        }
        Arc::make_mut(&mut self.usage).add_request(request);
        match request {
            Request::FileCreate { kind, spec } | Request::FileUpdate { kind, spec, .. } => {
                self.note_data(id, *kind, spec)
            }
            Request::ServiceCreate { spec, .. } | Request::ServiceUpdate { spec, .. } => {
                self.note_environment(id, &spec.task_template.container_spec);
            }
            Request::ContainerCreate(container) => self.note_environment(id, &container.spec),
            _ => {}
        }
    }

    /// A client of the Engine API has read its env files outside the lab, so any of its variables may come from one.
    fn note_environment(&mut self, id: TerminalId, spec: &ContainerSpec) {
        if !spec.env.is_empty() && self.runs_api_call(id) {
            let file = Confidential::File("environment".into(), spec.env.join("\n").into_bytes().into());
            Arc::make_mut(&mut self.usage).confidential.insert(file);
        }
    }

    fn note_data(&mut self, id: TerminalId, kind: FileKind, spec: &FileSpec) {
        let data: Arc<[u8]> = spec.data.as_slice().into();
        if self.imports.files.watch(&data) {
            self.world.set_withheld_files(&self.imports.files);
        }
        if !self.runs_api_call(id) {
            let known = Arc::make_mut(&mut self.usage).sent.entry(data).or_insert(kind);
            if kind == FileKind::Secret {
                *known = kind;
            }
        }
    }

    fn runs_api_call(&self, id: TerminalId) -> bool {
        let process = self.terminals[id].process.as_ref();
        matches!(process, Some(Process::Docker { args, .. }) if args.first().is_some_and(|word| word == API_COMMAND))
    }
}
