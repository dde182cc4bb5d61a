//! Loads stack files into a self-contained copy, with stand-ins for everything that exists outside them.

use super::clients::{self, Clients, flatten};
use super::data::{Classifier, DataMount, PROJECT_FOLDER, Storage, Volume, is_custom_bind};
use super::drivers::{self, Rejection};
use super::extension::Facts;
use super::redact::Redactor;
use super::role::{self, Role};
use super::source::Source;
use super::stand_in::{Part, StandIn};
use super::{Options, ReadFile, cluster, images};
use crate::confidential::is_env_file;
use crate::docker::compose::{self, Project, convert};
use crate::encoding;
use crate::observe::storage::MountUser;
use crate::report::shell_word;
use crate::scenario::built_in_images;
use crate::session::folder::{kinds, split};
use crate::swarm::api::{Mount, Reference};
use crate::swarm::daemon::engine::filesystem::is_within;
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::daemon::image::facts::data::Store;
use crate::swarm::daemon::tree::normalize_path;
use crate::swarm::object::PluginKind;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};

pub(super) use super::service::Service;

#[derive(Debug, Default)]
pub(super) struct Stack {
    pub name: String,
    pub services: Vec<Service>,
    /// The rewritten stack file, its configs and its stand-in secrets.
    pub files: BTreeMap<String, String>,
    /// The original paths of the configs that are copied, by their keys in `files`.
    pub copied_configs: BTreeMap<String, String>,
    /// Commands that create the external objects.
    pub prerequisites: BTreeSet<String>,
    /// Bind mount sources to create on every host.
    pub folders: BTreeSet<String>,
    pub deploy_command: String,
    pub source: Source,
}

pub(super) struct Loader<'a> {
    pub options: &'a Options,
    pub read: ReadFile<'a>,
    pub redactor: Redactor,
    pub assumptions: BTreeSet<String>,
    pub catalogue: Catalogue,
    /// The stand-ins that earlier deployments have shown to be needed, by the label of their version.
    pub stand_ins: BTreeMap<&'static str, Vec<StandIn>>,
}

/// A report is often public, so even the mention of a key is enough to replace a config.
pub(super) fn may_hold_key(path: &str, content: &[u8]) -> bool {
    kinds::holds_private_key(path, content) || encoding::decode_lossy(content).contains("PRIVATE KEY")
}

/// What the services of a stack refer to.
#[derive(Default)]
struct Surroundings {
    /// By the full name of the volume.
    volumes: BTreeMap<String, Volume>,
    /// As they are on the simulated hosts.
    shared_paths: Vec<String>,
    /// Overlay networks that a client can join, and networks that other stacks use too.
    overlays: BTreeSet<String>,
    external_networks: BTreeSet<String>,
}

fn text<'a>(object: &'a Map<String, Value>, key: &str) -> &'a str {
    object.get(key).and_then(Value::as_str).unwrap_or_default()
}

/// Moves a host path from the stack's `directory` to the project folder, so that no output depends on the former.
pub(super) fn simulated_path(path: &str, directory: &str) -> String {
    let inside = path.strip_prefix(directory).filter(|rest| rest.is_empty() || rest.starts_with('/'));
    inside.map_or_else(|| path.to_owned(), |rest| format!("{PROJECT_FOLDER}{rest}"))
}

/// What a stack needs as it is: its names, each with a colon, and its services apart from their environment.
fn public_texts(project: &Project) -> Vec<String> {
    let Project { services, networks, volumes, secrets, configs, .. } = project;
    let names = [services, networks, volumes, secrets, configs].into_iter().flat_map(|section| section.keys());
    let images = services.values().map(|service| text(service, "image"));
    let mut texts = Vec::from_iter(names.map(String::as_str).chain(images).map(|name| format!("{name}:")));
    let settings = services.values().flatten().filter(|(key, _)| *key != "environment");
    texts.extend(settings.map(|(_, value)| value.to_string()));
    texts
}

fn rejected_volume(service: &Service, surroundings: &Surroundings) -> Option<Rejection> {
    let mounts = service.spec.task_template.container_spec.mounts.iter();
    mounts.filter_map(|mount| surroundings.volumes.get(&mount.source)).find_map(|volume| volume.rejection.clone())
}

/// Protects values from a second interpolation.
fn escape_dollars(value: &mut Value) {
    match value {
        Value::String(text) => *text = text.replace('$', "$$"),
        Value::Array(items) => items.iter_mut().for_each(escape_dollars),
        Value::Object(fields) => fields.values_mut().for_each(escape_dollars),
        _ => {}
    }
}

impl<'a> Loader<'a> {
    pub fn new(options: &'a Options, read: ReadFile<'a>) -> Self {
        let (redactor, catalogue) = (Redactor::default(), built_in_images());
        Self { options, read, redactor, assumptions: BTreeSet::new(), catalogue, stand_ins: BTreeMap::new() }
    }

    pub fn assume(&mut self, assumption: String) {
        self.assumptions.insert(assumption);
    }

    /// Loads one version of the stack. `label` names the files of its copy.
    pub fn load(&mut self, label: &str, paths: &[String]) -> Result<Stack, String> {
        let first = paths.first().ok_or("no stack file given")?;
        let directory = compose::absolute(&compose::absolute(&self.options.directory, first), "..");
        let in_files = |problem: String| format!("{}: {problem}", paths.join(", "));
        let mut stack = Stack { name: self.options.name.clone(), ..Stack::default() };
        let project = self.project(paths, &directory, &mut stack.source);
        let mut project = project.map_err(|problem| problem + &self.false_space_note(paths).unwrap_or_default())?;
        if project.services.is_empty() {
            return Err(in_files("the stack has no services".into()));
        }
        self.replace_editions(&mut project);
        let mut surroundings = self.replace_networks(&mut project, &mut stack);
        if self.options.from.is_empty() || self.options.from == paths {
            for (name, service) in &project.services {
                self.redactor.service_names.extend(clients::names(&stack.name, name, service));
                self.redactor.service_names.extend(service.get("hostname").map(flatten));
            }
        }
        self.add_credentials(&project);
        let mut read_mounts = self.read_proxy_mounts(&mut project, &stack.source);
        self.replace_files(label, &mut project, &mut stack).map_err(in_files)?;
        let extension = &stack.source.extension;
        surroundings.volumes = self.replace_volumes(&mut project, &stack.source);
        surroundings.shared_paths = extension.shared_paths.iter().map(|it| simulated_path(it, &directory)).collect();
        if extension.shared_paths.iter().any(|path| is_within(&directory, path)) {
            surroundings.shared_paths.push(PROJECT_FOLDER.into());
        }
        let mut clients = clients::of_project(&stack.name, &project, stack.files.values());
        let originals = project.services.clone();
        let mut replaced = Vec::new();
        for (name, service) in &mut project.services {
            let parts = self.rewrite_service(label, name, service, &directory);
            let rejection = drivers::check_logging(&stack.source, name);
            service.extend(rejection.iter().map(|it| ("logging".to_owned(), it.to_logging())));
            replaced.push((parts, rejection));
        }
        self.replace_credentials(&mut project, &mut stack);
        for ((name, original), (replaced, rejection)) in originals.iter().zip(replaced) {
            let (file, line) = stack.source.find(&format!("services.{name}"));
            let clients = clients.remove(name).unwrap_or_default();
            let facts = stack.source.extension.facts.get(name).cloned().unwrap_or_default();
            let service = self.describe(name, original, &project, (clients, facts), &surroundings);
            let service = service.map_err(|problem| format!("{file}:{line}: service {name}: {problem}"))?;
            stack.services.push(Service {
                replaced,
                rejection: rejection.or_else(|| rejected_volume(&service, &surroundings)),
                read_mounts: read_mounts.remove(name).unwrap_or_default(),
                ..service
            });
        }
        self.follow_mounts(&mut stack);
        project.extras.clear();
        // The files were checked against their own version. The copy uses long syntax, which old versions lack.
        project.version = "3".into();
        let Project { services, networks, volumes, secrets, configs, .. } = &mut project;
        for section in [services, networks, volumes, secrets, configs] {
            section.values_mut().flat_map(Map::values_mut).for_each(escape_dollars);
        }
        let file = format!("files/{label}.yml");
        stack.deploy_command =
            format!("docker stack deploy --detach --prune --resolve-image never -c {file} {}", shell_word(&stack.name));
        let head = "# Generated by `swarmlab drill`, with placeholders for confidential values. Do not deploy it.";
        stack.files.insert(file, format!("{head}\n{}", project.print()));
        Ok(stack)
    }

    /// Replaces the known values in the services and the configs, and the credentials that only a config has.
    fn replace_credentials(&mut self, project: &mut Project, stack: &mut Stack) {
        let values = &mut self.redactor.values;
        for (copy, path) in &stack.copied_configs {
            let text = &stack.files[copy];
            // Any other must keep working, even if it is called `secrets.conf`.
            if is_env_file(text) {
                values.add_secret(split(path).1, text);
            } else {
                values.add_credentials(text);
                values.add_public(text);
            }
        }
        public_texts(project).iter().for_each(|text| values.add_public(text));
        for copy in stack.copied_configs.keys() {
            stack.files.entry(copy.clone()).and_modify(|text| *text = values.with_placeholders(text).into_owned());
        }
        project.services.values_mut().for_each(|service| self.redactor.replace_credentials(service));
    }

    /// Learns the confidential values of a stack before any is replaced, because a command may repeat another service's.
    fn add_credentials(&mut self, project: &Project) {
        project.services.values().for_each(|service| self.redactor.add_credentials(service));
        for (name, secret) in project.secrets.iter().filter(|(_, secret)| !secret.contains_key("external")) {
            let content = (self.read)(text(secret, "file")).unwrap_or_default();
            self.redactor.values.add_secret(name, &encoding::decode_lossy(&content));
        }
    }

    /// `original` is the definition in the user's files, and `project` has the rewritten one.
    fn describe(
        &self,
        name: &str,
        original: &Map<String, Value>,
        project: &Project,
        (clients, facts): (Clients, Facts),
        surroundings: &Surroundings,
    ) -> Result<Service, String> {
        let image = text(original, "image");
        match image {
            "" => return Err("no image specified".into()),
            image => Reference::parse(image).map_err(|error| format!("image {image:?}: {error}"))?,
        };
        let spec = convert::service(&self.options.name, name, &project.services[name], project, vec![], vec![])?;
        let contents = self.catalogue.contents(image);
        let settings = role::settings(name, original, &clients);
        let role = Role::of(original, &settings, &contents, &clients, &facts);
        let (mounts, volumes) = (&spec.task_template.container_spec.mounts, &surroundings.volumes);
        let shared_paths = &surroundings.shared_paths;
        let user = MountUser {
            contents: &contents,
            is_exclusive: role.exclusive,
            declared: facts.data.as_deref(),
            project_folder: PROJECT_FOLDER,
        };
        let classifier = Classifier { user, settings: &settings, shared_paths };
        let data: Vec<DataMount> =
            mounts.iter().filter_map(|it| classifier.data_mount(it, volumes.get(&it.source))).collect();
        let is_excluded = |mount: &&Mount| {
            let is_guessed = facts.data.is_none() && data.iter().all(|it| it.source != mount.source);
            is_guessed && classifier.may_hold_data(mount, volumes.get(&mount.source))
        };
        let other_mounts = mounts.iter().filter(is_excluded).map(|mount| mount.target.clone()).collect();
        let in_memory = mounts
            .iter()
            .filter(|it| it.kind == "tmpfs" || volumes.get(&it.source).is_some_and(|it| it.storage == Storage::Memory));
        let is_store = role.exclusive || (contents.server.replicable && !settings.names_backend());

        let list = |key: &str| original.get(key).and_then(Value::as_array).into_iter().flatten();
        let is_external = |config: &&Value| {
            project.configs.get(&flatten(&config["source"])).is_some_and(|it| it.contains_key("external"))
        };
        let external_configs = list("configs").filter(is_external).map(|it| it.get("target").unwrap_or(&it["source"]));
        let is_filled = |source: &String| volumes.get(source).is_some_and(|it| it.storage != Storage::Created);
        let filled = mounts.iter().filter(|it| is_custom_bind(it) || is_filled(&it.source)).map(|it| it.target.clone());
        let constraints = original.get("deploy").and_then(|it| it.pointer("/placement/constraints")?.as_array());
        let networks = || spec.task_template.networks.iter().map(|network| &network.target);
        Ok(Service {
            name: name.to_owned(),
            image: image.to_owned(),
            user: text(original, "user").to_owned(),
            stateful: data.iter().any(|mount| mount.writable),
            is_stateless_server: !classifier.user.may_write(),
            replicable: contents.server.replicable,
            unknown_paths: filled.chain(external_configs.map(flatten)).map(|path| normalize_path(&path)).collect(),
            is_built: original.contains_key("build"),
            has_configs: list("configs").next().is_some(),
            changes_owners: ["command", "entrypoint"]
                .iter()
                .filter_map(|key| original.get(*key))
                .any(|command| ["chown", "chmod"].iter().any(|program| flatten(command).contains(program))),
            named_hosts: constraints.into_iter().flatten().filter_map(|it| cluster::named_host(it.as_str()?)).collect(),
            overlay: networks().find(|it| surroundings.overlays.contains(*it)).cloned(),
            joins_external_network: networks().any(|it| surroundings.external_networks.contains(it)),
            sqlite_files: settings.sqlite_files(),
            store: is_store.then(|| Store::of(image, &contents, &settings)),
            role,
            facts,
            clients,
            data,
            other_mounts,
            memory_volumes: in_memory.map(|mount| normalize_path(&mount.target)).collect(),
            spec: spec.clone(),
            ..Service::default()
        })
    }

    /// Notes the host folders to create, and the volumes that one service may fill for another.
    fn follow_mounts(&mut self, stack: &mut Stack) {
        let mut written = Vec::new();
        for service in &stack.services {
            for mount in &service.spec.task_template.container_spec.mounts {
                let is_shared = service.data.iter().any(|it| it.source == mount.source && it.shared);
                if is_custom_bind(mount) {
                    let place = if is_shared { "is a network mount" } else { "exists" };
                    let source = &mount.source;
                    if !service.read_mounts.contains(&normalize_path(&mount.target)) {
                        self.assume(format!(
                            "bind mount source {source} {place} on every node; its content is not simulated"
                        ));
                    }
                    stack.folders.insert(source.clone());
                } else if mount.kind == "volume" && !mount.read_only && !mount.source.is_empty() {
                    written.push((service.name.clone(), mount.source.clone()));
                }
            }
        }
        for Service { name, spec, unknown_paths, .. } in &mut stack.services {
            let mounts = spec.task_template.container_spec.mounts.iter();
            let filled =
                mounts.filter(|it| written.iter().any(|(writer, source)| writer != name && *source == it.source));
            unknown_paths.extend(filled.map(|mount| normalize_path(&mount.target)));
            unknown_paths.retain(|path| path != "/");
        }
    }

    fn replace_editions(&mut self, project: &mut Project) {
        for (name, service) in &mut project.services {
            let Some(main) = images::main_edition(&self.catalogue, text(service, "image")) else { continue };
            self.assume(format!("service {name} behaves as if its image were {main}"));
            let edition = service.insert("image".into(), main.into()).unwrap_or_default();
            // A change of the edition alone must still restart it.
            service.entry("labels").or_insert(Value::Null)["swarmlab.edition"] = edition;
        }
    }

    fn replace_networks(&mut self, project: &mut Project, stack: &mut Stack) -> Surroundings {
        if project.services.values().any(|it| it.get("networks").is_none_or(|all| all.get("default").is_some())) {
            project.networks.entry("default".into()).or_default();
        }
        for (name, network) in &mut project.networks {
            network.shift_remove("driver_opts");
            let driver = text(network, "driver");
            // The simulated daemon judges these by itself.
            let is_kept = matches!(driver, "" | "overlay" | "bridge" | "host" | "null")
                || drivers::intended(PluginKind::Network, driver).is_some();
            if !is_kept {
                self.assume(format!("network {name} behaves like an overlay network"));
                network.shift_remove("driver");
            }
            if !network.contains_key("external") && matches!(text(network, "driver"), "" | "overlay") {
                network.insert("attachable".into(), true.into());
            }
        }
        let (created, mut external) = convert::networks(&stack.name, project);
        external.retain(|name| convert::is_user_defined(name) && name != "ingress");
        for name in &external {
            self.assume(format!("external network {name} exists and is an overlay network"));
            let create = format!("docker network create --driver overlay --attachable -- {}", shell_word(name));
            stack.prerequisites.insert(create);
        }
        // A client could take the last addresses of a small subnet.
        let is_small = |subnet: &str| subnet.rsplit('/').next().and_then(|bits| bits.parse::<u8>().ok()) > Some(24);
        let usable =
            created.into_values().filter(|it| it.attachable && !it.ipam.iter().any(|pool| is_small(&pool.subnet)));
        let overlays = usable.map(|network| network.name).chain(external.iter().cloned()).collect();
        Surroundings { overlays, external_networks: external, ..Surroundings::default() }
    }

    fn replace_files(&mut self, label: &str, project: &mut Project, stack: &mut Stack) -> Result<(), String> {
        for (kind, section) in [("secret", &mut project.secrets), ("config", &mut project.configs)] {
            for (number, (key, object)) in (1..).zip(section) {
                if object.contains_key("external") {
                    let name = text(object, "name");
                    self.assume(format!("external {kind} {name} exists; its content is a placeholder"));
                    stack
                        .prerequisites
                        .insert(format!("echo placeholder | docker {kind} create -- {} -", shell_word(name)));
                    continue;
                }
                let path = text(object, "file");
                let file = format!("{label}-{kind}-{number}");
                let content = match (kind, (self.read)(path)) {
                    ("config", Err(problem)) => return Err(format!("config {key}: {path} {problem}")),
                    ("config", Ok(bytes)) if !may_hold_key(path, &bytes) => {
                        stack.copied_configs.insert(format!("files/{file}"), path.to_owned());
                        bytes.utf8_chunks().map(|chunk| chunk.valid()).collect()
                    }
                    // Docker rejects an empty secret.
                    (_, Ok(bytes)) if bytes.is_empty() => String::new(),
                    (_, Ok(bytes)) => self.redactor.placeholder(key, &bytes.escape_ascii().to_string()),
                    (_, Err(_)) => {
                        self.assume(format!("secret {key} cannot be read here, but is available when you deploy"));
                        self.redactor.placeholder(key, "")
                    }
                };
                stack.files.insert(format!("files/{file}"), content);
                object.retain(|key, _| !key.starts_with("driver"));
                object.insert("file".into(), file.into());
            }
        }
        Ok(())
    }

    /// Makes every volume local, and returns the storage that each one stands for.
    fn replace_volumes(&mut self, project: &mut Project, source: &Source) -> BTreeMap<String, Volume> {
        let extension = &source.extension;
        let mut storages = BTreeMap::new();
        for (key, volume) in &mut project.volumes {
            let options = volume.shift_remove("driver_opts").unwrap_or_default();
            let driver = volume.shift_remove("driver").filter(|driver| driver != "local").unwrap_or_default();
            let is_shared = |path: &String| extension.shared_paths.iter().any(|shared| is_within(path, shared));
            let storage = match Storage::of(
                driver.as_str().unwrap_or_default(),
                |key| options[key].as_str().unwrap_or_default(),
                volume.contains_key("external"),
            ) {
                _ if extension.shared_volumes.contains(key) => Storage::Shared,
                Storage::Device(path) if is_shared(&path) => Storage::Shared,
                storage => storage,
            };
            match storage {
                Storage::Shared | Storage::Plugin => {
                    self.assume(format!("volume {key} is on shared storage, so every node sees the same data"))
                }
                Storage::Device(_) => self.assume(format!("volume {key} is a path on each node")),
                Storage::External => self.assume(format!("external volume {key} is local to each node")),
                Storage::Created | Storage::Memory => {}
            }
            if let Some(Value::String(name)) = volume.get_mut("name").filter(|_| !driver.is_null()) {
                // A plugin may accept names that the local driver rejects.
                *name = name.replace(|c: char| !c.is_ascii_alphanumeric() && !"_.-".contains(c), "-");
            }
            let name = Some(text(volume, "name")).filter(|name| !name.is_empty());
            let name = name.map_or_else(|| convert::scoped(&self.options.name, key), str::to_owned);
            let rejection = drivers::check_volume(source, key);
            if let Some(Rejection { driver, options, .. }) = &rejection {
                volume.insert("driver".into(), json!(driver));
                volume.insert("driver_opts".into(), json!(options));
            }
            storages.insert(name, Volume { key: key.clone(), storage, rejection });
            if !driver.is_null() || !options.is_null() {
                self.mark_replaced(key, volume, &json!([driver, options]));
            }
        }
        storages
    }

    /// Leaves a label in place of removed settings, so that a change to them still restarts the service.
    fn mark_replaced(&mut self, name: &str, object: &mut Map<String, Value>, removed: &Value) {
        let placeholder = self.redactor.placeholder(name, &removed.to_string());
        object.entry("labels").or_insert(Value::Null)["swarmlab.replaced"] = placeholder.into();
    }

    /// Returns the parts that it replaced with stand-ins.
    fn rewrite_service(
        &mut self,
        label: &str,
        name: &str,
        service: &mut Map<String, Value>,
        directory: &str,
    ) -> Vec<Part> {
        service.retain(|key, _| !key.starts_with("x-") && !["env_file", "build"].contains(&key.as_str()));
        for (variable, value) in service.get_mut("environment").and_then(Value::as_object_mut).into_iter().flatten() {
            if let Value::String(value) = value {
                *value = self.redactor.environment(variable, value, self.options.from.is_empty());
                self.assume(
                    "environment values are placeholders, except switches, numbers and service addresses".into(),
                );
            }
        }
        for mount in service.get_mut("volumes").and_then(Value::as_array_mut).into_iter().flatten() {
            if let Some(Value::String(source)) = mount.get_mut("source") {
                *source = simulated_path(source, directory);
            }
        }
        let constraints = service.get_mut("deploy").and_then(|deploy| deploy.pointer_mut("/placement/constraints"));
        for constraint in constraints.and_then(Value::as_array_mut).into_iter().flatten() {
            *constraint = cluster::portable_constraint(constraint.as_str().unwrap_or_default()).into();
        }
        let mut removed: Vec<Value> = service.shift_remove("logging").into_iter().collect();
        if !removed.is_empty() {
            self.assume("logging plugins are installed on every node, and log servers are reachable".into());
        }
        let needed = self.stand_ins.get(label).into_iter().flatten().filter(|it| it.service == name);
        let mut parts: Vec<(Part, String)> = needed.map(|it| (it.part, format!(", because {}", it.reason))).collect();
        if self.options.stand_ins.iter().any(|wanted| wanted == name) {
            parts = vec![(Part::Program, String::new()), (Part::HealthCheck, String::new())];
        }
        for (part, reason) in &parts {
            let test = service.get_mut("healthcheck").and_then(|check| check.get_mut("test"));
            match (part, test.filter(|test| test[0] != "NONE")) {
                (Part::Program, _) => {
                    self.assume(format!("service {name} is replaced by a stand-in, a generic healthy server{reason}"));
                    let keys = ["image", "command", "entrypoint", "user", "working_dir"];
                    removed.extend(keys.iter().filter_map(|key| service.shift_remove(*key)));
                    service.insert("image".into(), format!("drill/stand-in:for-{}", cluster::host_name(name)).into());
                }
                (Part::HealthCheck, Some(test)) => {
                    removed.push(std::mem::replace(test, json!(["CMD", "true"])));
                    self.assume(format!("the health check of {name} is replaced by a stand-in that passes{reason}"));
                }
                (Part::HealthCheck, None) => {}
            }
        }
        if !removed.is_empty() {
            self.mark_replaced(name, service, &Value::Array(removed));
        }
        parts.into_iter().map(|(part, _)| part).collect()
    }
}
