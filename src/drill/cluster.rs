//! The cluster of a drill: generated to satisfy the stack's constraints, or read from a file.

use super::stack::Service;
use super::{Options, ReadFile};
use crate::encoding;
use crate::scenario::{HostRole, HostSpec, Override, Scenario, built_in_images};
use crate::swarm::daemon::image::Catalogue;
use crate::swarm::scheduler::Constraint;
use serde_json::{Value, json};
use std::collections::BTreeMap;

const DEFAULT_MANAGERS: usize = 3;
const DEFAULT_WORKERS: usize = 3;
const DEFAULT_CPUS: i64 = 4;
const DEFAULT_MEMORY_GIB: i64 = 8;
/// The largest node that is a plausible guess. A task that needs more has a typing error, or needs `--cluster`.
const MAX_CPUS: i64 = 32;
const MAX_MEMORY_GIB: i64 = 96;
/// No count of tasks or of a generic resource exceeds this.
const MAX_AMOUNT: i64 = 1 << 20;
/// Every node adds experiments and makes each of them slower.
const MAX_NODES: usize = 200;

const EXCLUSIVE: &str = "the cluster runs only this stack";

const HOSTNAME: &str = "node.hostname";
const ROLE: &str = "node.role";
const OS: &str = "node.platform.os";
const ARCH: &str = "node.platform.arch";
/// Simulated nodes have their own ids and addresses, so labels carry the real ones.
const ID_LABEL: &str = "node.labels.swarmlab.id";
const IP_LABEL: &str = "node.labels.swarmlab.ip";

/// The name under which a scenario accepts a real host.
pub(super) fn host_name(real: &str) -> String {
    real.chars().take(63).map(|c| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' }).collect()
}

/// Rewrites a constraint that identifies a real node so that it selects the simulated one.
pub(super) fn portable_constraint(text: &str) -> String {
    let Ok(mut constraint) = Constraint::parse(text) else { return text.to_owned() };
    match constraint.key.to_lowercase().as_str() {
        HOSTNAME => (constraint.key, constraint.value) = (HOSTNAME.into(), host_name(&constraint.value)),
        "node.id" => constraint.key = ID_LABEL.into(),
        "node.ip" if !constraint.value.contains('/') => constraint.key = IP_LABEL.into(),
        key @ (ROLE | OS | ARCH) => constraint.key = key.into(),
        // Unlike the name of a label, its prefix is not case-sensitive.
        key => {
            if let Some(prefix) = ["node.labels.", "engine.labels."].into_iter().find(|it| key.starts_with(it)) {
                constraint.key.replace_range(..prefix.len(), prefix);
            }
        }
    }
    constraint.to_string()
}

/// The host name that a constraint gives.
pub(super) fn named_host(text: &str) -> Option<String> {
    Constraint::parse(text).ok().filter(|it| it.key.eq_ignore_ascii_case(HOSTNAME)).map(|it| it.value)
}

/// A TOML basic string.
pub(super) fn quoted(text: &str) -> String {
    json!(text).to_string().replace('\x7f', "\\u007f")
}

#[derive(Clone, Default)]
struct Node {
    /// Values by constraint key.
    attributes: BTreeMap<String, String>,
    /// The constraints of the services that count on this node.
    promised: Vec<Constraint>,
    /// The host-mode ports of those services.
    ports: Vec<(u32, bool)>,
}

impl Node {
    fn new(role: &str) -> Self {
        Self { attributes: [(ROLE.into(), role.into())].into(), ..Self::default() }
    }

    fn get(&self, key: &str) -> &str {
        let default = match key {
            OS => "linux",
            ARCH => "x86_64",
            _ => "",
        };
        self.attributes.get(key).map_or(default, String::as_str)
    }

    fn satisfies(&self, constraints: &[Constraint]) -> bool {
        constraints.iter().all(|it| self.get(&it.key).eq_ignore_ascii_case(&it.value) == it.equal)
    }

    /// This node with the attributes that the constraints ask for, unless they conflict with it or with `others`.
    fn adapted(&self, constraints: &[Constraint], others: &[Node]) -> Option<Self> {
        let mut node = self.clone();
        for Constraint { key, value, .. } in constraints.iter().filter(|it| it.equal) {
            let unique = [HOSTNAME, ID_LABEL, IP_LABEL].contains(&key.as_str());
            if !unique || others.iter().all(|other| other.get(key) != value) {
                node.attributes.entry(key.clone()).or_insert_with(|| value.clone());
            }
        }
        node.promised.extend_from_slice(constraints);
        node.satisfies(&node.promised).then_some(node)
    }

    fn to_toml(&self, nano_cpus: i64, memory: i64, generic: &[String]) -> String {
        let mut text = String::from("\n[[cluster.host]]\n");
        for (key, value) in &self.attributes {
            let key = match (key.as_str(), key.split_once(".labels.")) {
                (HOSTNAME, _) => "name".to_owned(),
                (ROLE | OS | ARCH, _) => key.rsplit('.').next().unwrap_or_default().to_owned(),
                (_, Some(("node", label))) => format!("labels.{}", quoted(label)),
                (_, Some(("engine", label))) => format!("engine_labels.{}", quoted(label)),
                _ => continue,
            };
            text += &format!("{key} = {}\n", quoted(value));
        }
        if !generic.is_empty() {
            text += &format!("generic_resources = {}\n", json!(generic));
        }
        text + &format!("cpus = {}\nmemory = \"{memory}\"\n", nano_cpus as f64 / 1e9)
    }
}

/// The nodes that one service asks for.
struct Demand {
    constraints: Vec<Constraint>,
    /// Its host-mode ports, if a label chooses its nodes. Two services with such a port have their labels on different nodes.
    ports: Vec<(u32, bool)>,
    /// Nodes are added to reach this number.
    needed: usize,
    /// Existing nodes are labelled to reach this number.
    wanted: usize,
    granted: Vec<usize>,
}

impl Demand {
    fn of(service: &Service, all: &[&Service]) -> Self {
        let (placement, replicas) = (service.placement(), service.replicas().unwrap_or(1).clamp(1, 1 << 20));
        let needed = service.tasks_per_node().map_or(1, |limit| replicas.div_ceil(limit));
        let constraints = placement.constraints.iter().filter_map(|text| Constraint::parse(text).ok()).collect();
        let marks_data = |label: &String| {
            let is_pinned = |other: &&Service| other.has_local_data() && other.placement().constraints.contains(label);
            label.contains(".labels.") && label.contains("==") && all.iter().any(is_pinned)
        };
        // The label of a stateful service marks where its data is. Other services get a spare node.
        let (needed, wanted) = match service.has_local_data() {
            true => (needed, replicas),
            false if placement.constraints.iter().any(marks_data) => (needed, needed),
            false => (needed + 1, replicas + 1),
        };
        let is_labelled = placement.constraints.iter().any(|it| it.contains(".labels.") && it.contains("=="));
        let ports = service.host_ports().filter(|_| is_labelled).collect();
        Self { constraints, ports, needed, wanted, granted: Vec::new() }
    }

    /// Finds one more node, changing as little as possible.
    fn grant(&mut self, nodes: &mut Vec<Node>, addable_roles: &[&str]) {
        let has_room = |index: &usize| self.ports.iter().all(|port| !nodes[*index].ports.contains(port));
        let free = (0..nodes.len()).filter(|index| !self.granted.contains(index)).filter(has_room);
        let candidates = free.filter_map(|index| Some((index, nodes[index].adapted(&self.constraints, nodes)?)));
        let cost =
            |node: &Node| (!node.satisfies(&self.constraints), node.get(ROLE) == "manager", node.attributes.len());
        if let Some((index, node)) = candidates.min_by_key(|(index, _)| cost(&nodes[*index])) {
            nodes[index] = node;
            self.granted.push(index);
        } else if self.granted.len() < self.needed
            && let Some(node) = addable_roles.iter().find_map(|role| Node::new(role).adapted(&self.constraints, nodes))
        {
            self.granted.push(nodes.len());
            nodes.push(node);
        } else {
            return self.wanted = 0;
        }
        self.granted.last().into_iter().for_each(|index| nodes[*index].ports.extend(&self.ports));
    }
}

/// The resources of each generated node.
struct Size {
    cpus: i64,
    memory_gib: i64,
    /// As `KIND=AMOUNT`.
    generic: Vec<String>,
}

impl Size {
    /// Up to a plausible size, one node can take all tasks at once, so that no placement and no lost node makes the guess a
    /// finding.
    fn fitting(services: &[&Service]) -> Self {
        let mut nano_cpus = 0_i64;
        let mut bytes = 0_i64;
        let mut highest_cpu_limit = 0;
        let mut generic: BTreeMap<&str, i64> = BTreeMap::new();
        for service in services {
            let Some(resources) = &service.spec.task_template.resources else { continue };
            // The daemon refuses a limit above the CPUs of its host.
            highest_cpu_limit = highest_cpu_limit.max(resources.limits.as_ref().map_or(0, |it| it.nano_cpus));
            let Some(reserved) = &resources.reservations else { continue };
            // A fix may add a second replica, and a start-first update runs each task twice.
            let tasks = 2 * service.replicas().unwrap_or(1).clamp(2, MAX_AMOUNT as usize) as i64;
            let add = |sum: &mut i64, amount: i64| *sum = sum.saturating_add(amount.saturating_mul(tasks));
            add(&mut nano_cpus, reserved.nano_cpus);
            add(&mut bytes, reserved.memory_bytes);
            for wanted in reserved.generic_resources.iter().filter_map(|it| it.discrete_resource_spec.as_ref()) {
                add(generic.entry(&wanted.kind).or_default(), wanted.value);
            }
        }
        let whole = |amount: i64, unit: i64| ((amount.max(1) - 1) / unit + 1).min(MAX_AMOUNT);
        Self {
            cpus: whole(nano_cpus.max(highest_cpu_limit), 1_000_000_000).clamp(DEFAULT_CPUS, MAX_CPUS),
            memory_gib: whole(bytes, 1 << 30).clamp(DEFAULT_MEMORY_GIB, MAX_MEMORY_GIB),
            generic: generic.iter().map(|(kind, amount)| format!("{kind}={}", whole(*amount, 1))).collect(),
        }
    }
}

/// Names the remaining nodes m1, w1 and so on.
fn name_nodes(nodes: &mut [Node]) {
    for index in 0..nodes.len() {
        let mut names = (1..=nodes.len() + 1).map(|number| format!("{}{number}", &nodes[index].get(ROLE)[..1]));
        let name = names.find(|name| nodes.iter().all(|node| node.get(HOSTNAME) != name)).unwrap_or_default();
        nodes[index].attributes.entry(HOSTNAME.into()).or_insert(name);
    }
}

#[derive(Clone, Debug)]
pub(super) struct Cluster {
    /// The `[cluster]` table of every scenario.
    pub toml: String,
    /// The `[images]` tables that the user gave, and the catalogue that includes them.
    pub images: toml::Table,
    pub catalogue: Catalogue,
    pub is_generated: bool,
    /// The user has given neither a cluster nor the number of these nodes.
    pub guesses_managers: bool,
    pub guesses_workers: bool,
    /// The host names of the real cluster or of the stack's constraints.
    real_names: Vec<String>,
    /// The members of the swarm, at least one of which is a manager.
    pub hosts: Vec<HostSpec>,
    pub assumptions: Vec<String>,
}

impl Cluster {
    pub fn managers(&self) -> Vec<&str> {
        self.hosts.iter().filter(|host| host.role == HostRole::Manager).map(|host| host.name.as_str()).collect()
    }

    /// The name that a simulated node has on the user's cluster.
    pub fn real_name<'a>(&'a self, simulated: &'a str) -> &'a str {
        self.real_names.iter().find(|real| host_name(real) == simulated).map_or(simulated, String::as_str)
    }

    pub fn generate(options: &Options, services: &[&Service]) -> Result<Self, String> {
        let managers = options.managers.unwrap_or(DEFAULT_MANAGERS);
        let workers = options.workers.unwrap_or(DEFAULT_WORKERS);
        check_size(managers, managers.saturating_add(workers))?;
        let mut nodes = [vec![Node::new("manager"); managers], vec![Node::new("worker"); workers]].concat();
        let mut demands: Vec<Demand> = services.iter().map(|service| Demand::of(service, services)).collect();
        // A constraint that uses a default name, such as m1, means that very node.
        name_nodes(&mut nodes);
        let is_used = |name: &str| demands.iter().flat_map(|it| &it.constraints).any(|it| it.value == name);
        nodes.iter_mut().for_each(|node| node.attributes.retain(|key, name| key != HOSTNAME || is_used(name)));
        let roles = [("worker", options.workers), ("manager", options.managers)];
        let addable: Vec<&str> = roles.iter().filter(|(_, fixed)| fixed.is_none()).map(|(role, _)| *role).collect();
        // Services take turns, the most constrained first, so that none uses up the nodes that another needs.
        demands.sort_by_key(|demand| usize::MAX - demand.constraints.len());
        for round in 0..MAX_NODES {
            for demand in demands.iter_mut().filter(|demand| round < demand.wanted) {
                let is_full = nodes.len() >= MAX_NODES || options.workers.is_some();
                demand.grant(&mut nodes, if is_full { &[] } else { &addable });
            }
        }
        name_nodes(&mut nodes);

        for service in services {
            for preference in service.placement().preferences.iter().map(|it| &it.spread.spread_descriptor) {
                for (node, value) in nodes.iter_mut().zip(["group-1", "group-2", "group-3"].iter().cycle()) {
                    if preference.contains(".labels.") {
                        node.attributes.entry(preference.clone()).or_insert_with(|| value.to_string());
                    }
                }
            }
        }
        let Size { cpus, memory_gib: memory, generic } = Size::fitting(services);
        let mut assumptions =
            vec![format!("each node has {cpus} CPUs and {memory} GiB of memory, and runs only this stack")];
        assumptions.extend(generic.iter().map(|resource| format!("each node offers the generic resource {resource}")));
        let mut holders: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for node in &nodes {
            for (key, value) in
                node.attributes.iter().filter(|(key, _)| key.contains(".labels.") || *key == OS || *key == ARCH)
            {
                holders.entry(format!("{key}={value}")).or_default().push(node.get(HOSTNAME).into());
            }
        }
        assumptions.extend(holders.iter().map(|(label, names)| format!("{label} is set on {}", names.join(", "))));
        let toml = nodes.iter().map(|node| node.to_toml(cpus * 1_000_000_000, memory << 30, &generic)).collect();
        let real_names = services.iter().flat_map(|service| service.named_hosts.clone()).collect();
        Ok(Self {
            is_generated: true,
            guesses_managers: options.managers.is_none(),
            guesses_workers: options.workers.is_none(),
            real_names,
            ..Self::checked("the generated cluster", toml, assumptions)?
        })
    }

    pub fn read(path: &str, read: ReadFile) -> Result<Self, String> {
        let bytes = read(path).map_err(|problem| format!("{path}: {problem}"))?;
        let text = &*encoding::decode(&bytes).map_err(|problem| format!("{path}: {problem}"))?;
        if path.ends_with(".json") || text.trim_start().trim_start_matches('[').trim_start().starts_with(['{', ']']) {
            let help = "create the file with `docker node inspect $(docker node ls -q)`";
            let (toml, assumptions, real_names) =
                convert_nodes(text).map_err(|problem| format!("{path}: {problem}; {help}"))?;
            return Ok(Self { real_names, ..Self::checked(&format!("{path}, converted to TOML"), toml, assumptions)? });
        }
        let plan = parse(path, text)?;
        let mut document = plan.document().clone();
        let images = document.get("images").and_then(toml::Value::as_table).cloned().unwrap_or_default();
        document.retain(|key, _| key == "cluster");
        let cluster = Self::checked(path, format!("\n{document}"), vec![EXCLUSIVE.into()])?;
        Ok(Self { images, catalogue: plan.catalogue(), ..cluster })
    }

    fn checked(origin: &str, toml: String, assumptions: Vec<String>) -> Result<Self, String> {
        let mut hosts = parse(origin, &toml)?.cluster.hosts.clone();
        hosts.retain(|host| host.role != HostRole::Alone);
        let cluster = Self {
            toml,
            images: toml::Table::new(),
            catalogue: built_in_images(),
            is_generated: false,
            guesses_managers: false,
            guesses_workers: false,
            real_names: Vec::new(),
            hosts,
            assumptions,
        };
        check_size(cluster.managers().len(), cluster.hosts.len()).map_err(|problem| format!("{origin}: {problem}"))?;
        Ok(cluster)
    }
}

fn check_size(managers: usize, nodes: usize) -> Result<(), String> {
    match (managers, nodes) {
        (0, _) => Err("the cluster needs at least one manager".into()),
        (_, ..=MAX_NODES) => Ok(()),
        _ => Err(format!("the cluster has {nodes} nodes; the limit for a drill is {MAX_NODES}")),
    }
}

/// Reads a scenario in which only `[cluster]` is required.
fn parse(path: &str, text: &str) -> Result<Scenario, String> {
    let present: toml::Table = text.parse().unwrap_or_default();
    let defaults = [("format", "1"), ("name", "cluster"), ("duration", "1m")];
    let missing = defaults.iter().filter(|(key, _)| !present.contains_key(*key));
    let overrides: Vec<Override> = missing.filter_map(|(key, value)| format!("{key}={value}").parse().ok()).collect();
    Scenario::parse_with(path, text, &overrides, &|_| Err("is not used by a drill".into()))
        .map_err(|errors| errors.render())
}

/// Converts the output of `docker node inspect`: arrays of nodes, or one node after another. Returns the TOML, the
/// assumptions and the host names.
fn convert_nodes(text: &str) -> Result<(String, Vec<String>, Vec<String>), String> {
    let mut nodes = Vec::new();
    for value in serde_json::Deserializer::from_str(text).into_iter::<Value>() {
        match value.map_err(|error| format!("invalid JSON: {error}"))? {
            Value::Array(items) => nodes.extend(items),
            node => nodes.push(node),
        }
    }
    let (mut toml, mut assumptions, mut names) = (String::new(), vec![EXCLUSIVE.to_owned()], Vec::new());
    for (number, real) in (1..).zip(&nodes) {
        let at = |path: &str| path.split('.').fold(real, |value, key| &value[key]);
        let missing = |path: &str| format!("node {number} has no valid {path}");
        let string = |path: &str| at(path).as_str().ok_or_else(|| missing(path));
        let amount = |path: &str| at(path).as_i64().ok_or_else(|| missing(path));
        let (name, mut node) = (string("Description.Hostname")?, Node::new(string("Spec.Role")?));
        if string("Status.State").is_ok_and(|state| state != "ready") {
            assumptions.push(format!("node {name} is not Ready and is treated as removed from the swarm"));
            continue;
        }
        node.attributes.insert(HOSTNAME.into(), host_name(name));
        names.push(name.to_owned());
        let platform = [(OS, "Description.Platform.OS"), (ARCH, "Description.Platform.Architecture")];
        for (key, path) in [(ID_LABEL, "ID"), (IP_LABEL, "Status.Addr")].into_iter().chain(platform) {
            node.attributes.extend(string(path).map(|value| (key.to_owned(), value.to_owned())));
        }
        for (prefix, path) in [("node", "Spec.Labels"), ("engine", "Description.Engine.Labels")] {
            for (key, value) in at(path).as_object().into_iter().flatten() {
                let value = value.as_str().ok_or_else(|| missing(path))?;
                node.attributes.insert(format!("{prefix}.labels.{key}"), value.into());
            }
        }
        let generic = at("Description.Resources.GenericResources").as_array().into_iter().flatten().map(|resource| {
            let spec = resource.get("NamedResourceSpec").unwrap_or(&resource["DiscreteResourceSpec"]);
            format!("{}={}", spec["Kind"], spec["Value"]).replace('"', "")
        });
        let (cpus, memory) = (amount("Description.Resources.NanoCPUs")?, amount("Description.Resources.MemoryBytes")?);
        toml += &node.to_toml(cpus, memory, &generic.collect::<Vec<_>>());
        toml += &format!("availability = {}\n", quoted(string("Spec.Availability").unwrap_or("active")));
    }
    if toml.is_empty() { Err("there is no node that is Ready".into()) } else { Ok((toml, assumptions, names)) }
}
