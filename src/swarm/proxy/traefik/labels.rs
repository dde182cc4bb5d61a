//! Traefik's Swarm and Docker providers: turn the labels and running tasks of services into routers and backends.
//!
//! Source: Traefik's `pkg/provider/docker` and `pkg/provider/configuration.go`.

use super::super::pool::{Pool, Server};
use super::super::{Report, Request};
use super::rule::Rule;
use super::settings::{Options, Settings};
use crate::engine::Key;
use crate::i18n::{Text, id, t};
use crate::swarm::api::Labels;
use crate::swarm::object::{Attachment, Service, Task, TaskState};
use crate::swarm::store::State;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;

const ROUTER_FIELDS: &str = "entrypoints middlewares observability parentrefs priority rule rulesyntax service tls";
const BALANCER_FIELDS: &str =
    "healthcheck passhostheader passivehealthcheck responseforwarding server serverstransport sticky strategy";
const SERVER_FIELDS: &str = "port preservepath scheme url weight";
/// Go iterates over a small map from a random one of this many slots, which favours the first entry.
const GO_MAP_SLOTS: u64 = 8;

/// The dynamic configuration.
#[derive(Debug, Default)]
pub(super) struct Routing {
    /// The routers by descending priority, including those that Traefik does not use.
    pub routers: Vec<Router>,
    /// The indices of the routers whose rule needs a host name, by that name, and those of the others.
    by_host: BTreeMap<String, Vec<usize>>,
    for_any_host: Vec<usize>,
    pub middlewares: BTreeMap<String, Options>,
    /// The load balancer options of each Traefik service.
    pub services: BTreeMap<String, Options>,
    /// The swarm service that defines each Traefik service.
    pub owners: BTreeMap<String, String>,
    /// Why a Traefik service's addresses may be unreachable.
    pub warnings: BTreeMap<String, Text>,
    /// The Traefik services without a port label. The image would decide their port, which is not modelled.
    pub without_port: BTreeSet<String>,
    /// What Traefik logs about the labels.
    pub errors: Vec<String>,
}

impl Routing {
    fn sort_routers(&mut self) {
        self.routers.sort_by_key(|router| Reverse(router.priority));
        for (index, router) in self.routers.iter().enumerate() {
            match router.rule.as_ref().ok().and_then(Rule::hosts) {
                Some(hosts) => hosts.into_iter().for_each(|host| self.by_host.entry(host).or_default().push(index)),
                None => self.for_any_host.push(index),
            }
        }
    }

    /// The routers that may match a request for a host name in lower case, by descending priority.
    pub fn routers_for(&self, host: &str) -> impl Iterator<Item = &Router> + use<'_> {
        let named = self.by_host.get(host).into_iter().flatten();
        let mut indices: Vec<usize> = named.chain(&self.for_any_host).copied().collect();
        indices.sort_unstable();
        indices.dedup();
        indices.into_iter().map(|index| &self.routers[index])
    }
}

#[derive(Debug)]
pub(super) struct Router {
    pub name: String,
    /// The swarm service whose labels define it.
    pub origin: String,
    pub options: Options,
    /// The rule as written.
    pub text: String,
    pub rule: Result<Rule, String>,
    /// The major version whose rule syntax applies.
    syntax: Option<u32>,
    pub priority: i64,
    pub service: String,
    /// Why Traefik does not use it.
    pub problem: Option<Text>,
    /// Its service asks to be routed to, whether or not that works.
    pub expects_clients: bool,
}

impl Router {
    /// A rule that cannot be evaluated is assumed to match.
    pub fn matches(&self, request: &Request, report: &mut Report) -> bool {
        let result = match &self.rule {
            Ok(rule) => rule.matches_request(request, self.syntax),
            Err(_) => Some(false),
        };
        if result.is_none() && self.problem.is_none() {
            report.assumptions.push(t!(proxy_rule_assumed, rule = self.text));
        }
        result.unwrap_or(true)
    }
}

struct Discovery<'a> {
    store: &'a State,
    /// All that the Docker provider sees.
    local: &'a [&'a Task],
    /// The one whose labels are being read, if each is read by itself.
    container: Option<&'a Task>,
    /// The middlewares and the services that two containers define differently.
    conflicting_middlewares: BTreeSet<String>,
    conflicting_services: BTreeSet<String>,
    settings: &'a Settings,
    provider: &'a Options,
    random: Key,
    /// The number of random values used so far.
    draws: u64,
    report: &'a mut Report,
    routing: Routing,
    pools: BTreeMap<String, Pool>,
}

/// Builds the dynamic configuration, and the backends of each Traefik service.
pub(super) fn discover(
    store: &State,
    local: &[&Task],
    settings: &Settings,
    provider: &Options,
    random: Key,
    report: &mut Report,
) -> (Routing, BTreeMap<String, Pool>) {
    let (routing, pools) = Default::default();
    let mut discovery = Discovery {
        store,
        local,
        container: None,
        conflicting_middlewares: BTreeSet::new(),
        conflicting_services: BTreeSet::new(),
        settings,
        provider,
        random,
        draws: 0,
        report,
        routing,
        pools,
    };
    for service in store.services.values() {
        if settings.docker.is_some() {
            discovery.add_containers(service);
            continue;
        }
        let (name, labels) = (service.name(), traefik_labels(&service.spec.api.labels));
        let problem = discovery.add_backends(service, &labels).err();
        discovery.add_routers(service, &labels, problem);
        let misplaced = traefik_labels(&service.spec.task.api.container_spec.labels);
        if misplaced.has("http.routers") && !labels.has("http.routers") {
            discovery.add_routers(service, &misplaced, Some(t!(proxy_container_labels, service = name)));
        }
    }
    discovery.routing.middlewares.retain(|name, _| !discovery.conflicting_middlewares.contains(name));
    discovery.routing.services.retain(|name, _| !discovery.conflicting_services.contains(name));
    discovery.check_references();
    discovery.routing.sort_routers();
    (discovery.routing, discovery.pools)
}

fn runs_traefik(service: &Service) -> bool {
    let name = service.spec.task.image.rsplit('/').next().unwrap_or_default();
    name.split([':', '@']).next() == Some("traefik")
}

fn container_labels<'a>(service: &'a Service, container: Option<&'a Task>) -> &'a Labels {
    &container.map_or(&service.spec.task.api, |task| &task.spec.api).container_spec.labels
}

/// Whether two load balancers differ in more than their servers, which Traefik merges.
fn are_in_conflict(one: &Options, other: &Options) -> bool {
    let mut names = one.names().into_iter().chain(other.names()).filter(|name| *name != "server");
    names.any(|name| one.get(name) != other.get(name) || one.section(name) != other.section(name))
}

fn traefik_labels(labels: &Labels) -> Options {
    let mut options = Options::default();
    for (key, value) in labels {
        if let Some(key) = key.to_lowercase().strip_prefix("traefik.") {
            options.add(key, value);
        }
    }
    options
}

/// Joins the alphanumeric parts of a name with `-`.
fn normalize(name: &str) -> String {
    name.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("-")
}

/// The load balancer options of the Traefik services that the labels define, or else of a default one.
fn balancers(service: &str, labels: &Options) -> BTreeMap<String, Options> {
    let mut all = labels.sections("http.services");
    if all.is_empty() {
        all.insert(normalize(service).to_lowercase(), Options::default());
    }
    all.into_iter().map(|(name, options)| (name, options.section("loadbalancer"))).collect()
}

fn is_only_tcp_or_udp(labels: &Options) -> bool {
    (labels.has("tcp") || labels.has("udp")) && !labels.has("http")
}

/// The first label part that Traefik does not know. It makes Traefik skip the whole service.
fn unknown_field(service: &str, labels: &Options) -> Option<String> {
    let unknown = |options: &Options, fields: &str| {
        options.names().into_iter().find(|name| fields.split(' ').all(|field| field != *name)).map(str::to_owned)
    };
    let in_balancer = |options: &Options| {
        unknown(options, BALANCER_FIELDS).or_else(|| unknown(&options.section("server"), SERVER_FIELDS))
    };
    unknown(&labels.section("http"), "middlewares routers serverstransports services")
        .or_else(|| labels.sections("http.routers").values().find_map(|router| unknown(router, ROUTER_FIELDS)))
        .or_else(|| balancers(service, labels).values().find_map(in_balancer))
}

impl Discovery<'_> {
    fn error(&mut self, service: &str, error: String) -> Text {
        self.routing.errors.push(format!("{service}: {error}"));
        error.into()
    }

    /// Adds the routers in the labels of a service's local containers. Without any, its own labels say what is missing.
    fn add_containers(&mut self, service: &Service) {
        let own = Vec::from_iter(self.local.iter().copied().filter(|task| task.service_id == service.id));
        if own.is_empty() || !self.settings.reads_each_container {
            return self.add_container(service, !own.is_empty());
        }
        for task in own {
            self.container = Some(task);
            self.add_container(service, true);
        }
        self.container = None;
    }

    fn add_container(&mut self, service: &Service, runs: bool) {
        let labels = traefik_labels(container_labels(service, self.container));
        let has_ports = balancers(service.name(), &labels).values().all(|options| options.has("server"));
        if labels.has("http.routers") && (has_ports || self.settings.reads_each_container) {
            let problem = self.add_backends(service, &labels).err();
            self.add_routers(service, &labels, problem);
        } else if runs {
            self.add_middlewares(&labels);
        }
    }

    /// The name from which Traefik derives its defaults. Each container has its own, so replicas then conflict.
    fn default_name(&self, service: &Service) -> String {
        self.container.map_or_else(|| service.name().to_string(), |task| format!("{}.{}", task.name(), task.id))
    }

    fn add_middlewares(&mut self, labels: &Options) {
        for (name, options) in labels.sections("http.middlewares") {
            if self.container.is_some() && self.routing.middlewares.get(&name).is_some_and(|old| *old != options) {
                self.conflicting_middlewares.insert(name.clone());
            }
            self.routing.middlewares.insert(name, options);
        }
    }

    /// Adds a service's backends and middlewares. Fails with the reason if Traefik ignores the service.
    fn add_backends(&mut self, service: &Service, labels: &Options) -> Result<(), Text> {
        let name = service.name();
        if !labels.flag("enable").unwrap_or(self.provider.flag("exposedbydefault") != Some(false)) {
            return Err(t!(proxy_not_enabled, service = name));
        }
        let constraints = self.provider.get("constraints");
        let rule = constraints.and_then(|text| Rule::parse(text).ok());
        let is_local = self.settings.docker.is_some();
        let all_labels = if is_local { container_labels(service, self.container) } else { &service.spec.api.labels };
        if rule.is_some_and(|rule| rule.matches_labels(all_labels) == Some(false)) {
            return Err(t!(proxy_constrained, service = name, constraints = constraints.unwrap_or_default()));
        }
        if labels.has("tcp") || labels.has("udp") {
            self.report.assumptions.push(t!(
                proxy_setting_ignored,
                proxy = "Traefik",
                setting = "traefik.tcp, traefik.udp"
            ));
        }
        if is_only_tcp_or_udp(labels) {
            return Ok(());
        }
        let addresses = self.addresses(service, labels);
        if addresses.is_empty() && self.provider.flag("allowemptyservices") != Some(true) {
            return Err(if is_local {
                t!(proxy_no_local_tasks, service = name)
            } else {
                t!(proxy_no_tasks, service = name)
            });
        }
        if let Some(field) = unknown_field(name, labels) {
            return Err(self.error(name, format!("field not found, node: {field}")));
        }
        let mut servers = Vec::new();
        for (balancer, options) in balancers(&self.default_name(service), labels) {
            let port = options.get("server.port").and_then(|port| port.parse().ok());
            let mut server = Server::new(options.get("server.url").unwrap_or(name), port.unwrap_or_default());
            server.external = options.has("server.url");
            if is_local && !options.has("server.port") && !server.external && self.container.is_some() {
                self.routing.without_port.insert(balancer.clone());
            } else if port.is_none() && !server.external {
                return Err(self.error(name, format!("service \"{balancer}\" error: port is missing")));
            }
            if !server.external {
                server.set_addresses(&addresses.iter().map(|(address, _)| *address).collect::<Vec<_>>());
            }
            servers.push((balancer, options, server));
        }
        for (balancer, options, server) in servers {
            for setting in
                ["healthcheck", "passivehealthcheck", "serverstransport"].into_iter().filter(|key| options.has(key))
            {
                let setting = format!("loadbalancer.{setting}");
                self.report.assumptions.push(t!(proxy_setting_ignored, proxy = "Traefik", setting));
            }
            if let Some(networks) = addresses.iter().find_map(|(_, choice)| choice.clone()) {
                self.routing.warnings.insert(balancer.clone(), t!(proxy_network_guessed, service = name, networks));
            }
            self.pools.entry(balancer.clone()).or_default().servers.push(server);
            self.routing.owners.insert(balancer.clone(), name.to_string());
            if self.container.is_some()
                && self.routing.services.get(&balancer).is_some_and(|old| are_in_conflict(old, &options))
            {
                self.conflicting_services.insert(balancer.clone());
            }
            self.routing.services.insert(balancer, options);
        }
        self.add_middlewares(labels);
        Ok(())
    }

    /// The address of each running task, or the VIP. Each comes with the candidate networks if Traefik had to guess.
    fn addresses(&mut self, service: &Service, labels: &Options) -> Vec<(Ipv4Addr, Option<String>)> {
        let wanted = labels.get("swarm.network").or(labels.get("docker.network")).or(self.provider.get("network"));
        let store = self.store;
        let tasks = store.tasks_of_service(service.key);
        let running =
            tasks.filter(|task| task.desired == TaskState::Running && task.status.state == TaskState::Running);
        let endpoints: Vec<&[Attachment]> = match labels.flag("swarm.lbswarm").or(labels.flag("docker.lbswarm")) {
            _ if self.settings.docker.is_some() => {
                let own = self.local.iter().filter(|task| task.service_id == service.id);
                own.filter(|task| self.container.is_none_or(|only| only.id == task.id))
                    .map(|task| &task.networks[..])
                    .collect()
            }
            Some(true) => vec![&service.endpoint.vips],
            _ => running.map(|task| &task.networks[..]).collect(),
        };
        let mut choose = |attachments: &[Attachment]| {
            let networks: Vec<(&str, Ipv4Addr)> =
                attachments.iter().filter_map(|entry| Some((&**entry.network.name(), entry.address?))).collect();
            if let Some((_, address)) = networks.iter().find(|(name, _)| Some(*name) == wanted || networks.len() == 1) {
                return Some((*address, None));
            }
            self.draws += 1;
            let slot = self.random.below(self.draws, GO_MAP_SLOTS) as usize;
            let names: Vec<&str> = networks.iter().map(|(name, _)| *name).collect();
            Some((networks.get(slot).or(networks.first())?.1, Some(names.join(", "))))
        };
        endpoints.into_iter().filter_map(&mut choose).collect()
    }

    fn add_routers(&mut self, service: &Service, labels: &Options, problem: Option<Text>) {
        let origin = &**service.name();
        let expects_clients = self.expects_clients(service, labels, problem.as_ref());
        let (mut routers, services) = (labels.sections("http.routers"), balancers(&self.default_name(service), labels));
        // A service without any label is not meant for Traefik, unless it is exposed by default.
        let is_unrelated = problem.is_some() && labels.names().is_empty();
        if routers.is_empty() && services.len() == 1 && !is_only_tcp_or_udp(labels) && !is_unrelated {
            routers.insert(normalize(origin), Options::default());
        }
        for (name, options) in routers {
            let text = options.get("rule").map_or_else(|| self.default_rule(origin), str::to_owned);
            let syntax = options.get("rulesyntax").or(self.settings.options.get("core.defaultrulesyntax"));
            let syntax = if syntax == Some("v2") { Some(2) } else { self.settings.major };
            let rule = Rule::parse_router(&text, syntax);
            let only_service = services.keys().next().filter(|_| services.len() == 1).cloned();
            let reference =
                options.get("service").map(|name| self.settings.local_name(name).unwrap_or_else(|| name.to_owned()));
            let service = reference.or(only_service).unwrap_or_default();
            let error = match &rule {
                Err(error) => Some(format!("error while parsing rule {text}: {error}")),
                Ok(_) if service.is_empty() => {
                    Some("Could not define the service name for the router: too many services".into())
                }
                Ok(_) => None,
            };
            let problem = problem.clone().or_else(|| error.map(|error| self.error(origin, error)));
            let priority = options.get("priority").and_then(|text| text.parse().ok()).filter(|priority| *priority != 0);
            let (priority, origin) = (priority.unwrap_or(text.len() as i64), origin.to_owned());
            let mut namesakes = self.routing.routers.iter().filter(|old| old.name == name && old.origin == origin);
            if namesakes.any(|old| old.options == options && old.service == service && old.problem == problem) {
                continue;
            }
            self.routing.routers.push(Router {
                name,
                origin,
                options,
                text,
                rule,
                syntax,
                priority,
                service,
                problem,
                expects_clients,
            });
        }
    }

    fn expects_clients(&self, service: &Service, labels: &Options, problem: Option<&Text>) -> bool {
        if matches!(problem, Some(Text::Message(id::proxy_constrained, _))) {
            // The labels may be meant for another Traefik.
            return self.store.services.values().filter(|other| runs_traefik(other)).count() < 2;
        }
        // Traefik's own service gets a default router from the dummy port with which it declares middlewares.
        labels.flag("enable") != Some(false) && (labels.has("http.routers") || !runs_traefik(service))
    }

    fn default_rule(&mut self, service: &str) -> String {
        let standard = format!("Host(`{}`)", normalize(service));
        let Some(template) = self.provider.get("defaultrule") else { return standard };
        let compact = template.replace("{{ ", "{{").replace(" }}", "}}");
        let rule = compact.replace("{{normalize .Name}}", &normalize(service)).replace("{{.Name}}", service);
        if rule.contains("{{") {
            self.report.assumptions.push(t!(proxy_setting_ignored, proxy = "Traefik", setting = "defaultRule"));
            return standard;
        }
        rule
    }

    /// Disables the routers that conflict with another, or that name something which does not exist.
    fn check_references(&mut self) {
        let (settings, routing) = (self.settings, &self.routing);
        let exists = |reference: &str, defined: &BTreeMap<String, Options>| match settings.local_name(reference) {
            Some(name) => defined.contains_key(&name),
            None => settings.has_provider_of(reference),
        };
        let error = |router: &Router| {
            let mut active =
                routing.routers.iter().filter(|other| other.problem.is_none() && other.name == router.name);
            if active.any(|other| (&other.options, &other.service) != (&router.options, &router.service)) {
                return Some(format!("Router {} defined multiple times with different configurations", router.name));
            }
            let known = |name: &str| settings.entry_points.iter().any(|entry| name.eq_ignore_ascii_case(&entry.name));
            if router.options.has("entrypoints") && !router.options.list("entrypoints").any(known) {
                return Some(format!("No valid entryPoint for router {}", router.name));
            }
            if let Some(name) = router.options.list("middlewares").find(|name| !exists(name, &routing.middlewares)) {
                return Some(format!("middleware \"{name}\" does not exist"));
            }
            (!exists(&router.service, &routing.services))
                .then(|| format!("the service \"{}\" does not exist", router.service))
        };
        let errors: Vec<_> =
            routing.routers.iter().map(|router| router.problem.is_none().then(|| error(router)).flatten()).collect();
        for (index, error) in errors.into_iter().enumerate() {
            if let Some(error) = error {
                let origin = self.routing.routers[index].origin.clone();
                self.routing.routers[index].problem = Some(self.error(&origin, error));
            }
        }
    }
}
