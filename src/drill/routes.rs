//! Asks [`serving`](crate::observe::serving) whether a stack's clients are served, and sets aside the failures that the
//! drill's own stand-ins and placeholders may have caused.

use super::findings::Finding;
use super::stack::Service;
use super::stand_in::is_placeholder;
use super::untested::Reason;
use super::{cause, ports};
use crate::engine::Duration;
use crate::observe::assessment::Assessment;
use crate::observe::serving::{External, Failure, RouteResult, RouteStatus, Survey};
use crate::session::Session;
use crate::swarm::daemon::Container;
use crate::swarm::proxy::Proxy;
use crate::swarm::requests::criterion::FIRST_ERROR_STATUS;
use crate::swarm::requests::programs::Url;
use crate::swarm::world::swarms::Swarm;
use crate::swarm::world::{Obstacle, World};
use std::collections::BTreeSet;

/// How often Traefik asks for the tasks of its backends.
pub(super) const PROXY_DISCOVERY: Duration = Duration::from_secs(15);
/// A failure is lasting after this many of those periods, which cover Traefik's longest wait after a failed poll.
const LASTING_POLLS: usize = 5;
/// Traefik picks a task's second network in one poll of eight, so this many miss a wrong pick once in 3,000 drills.
const RANDOM_POLLS: usize = 60;
/// The longest wait for a server to open its ports.
const MAX_WARM_UP: Duration = Duration::from_minutes(20);
/// The labels and flags of Traefik whose value decides where a request goes. A host name may be anything.
const ROUTING_KEYS: [&str; 9] =
    [".address", ".enable", ".endpoint", ".entrypoints", ".middlewares", ".network", ".port", ".scheme", ".service"];

/// How requests reach a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Route {
    /// From outside the cluster, to a published port.
    Published(u16),
    /// Like that, with the path and the `Host` header of one of a reverse proxy's routes.
    Proxy { port: u16, request: String },
    /// From a container on an overlay network, to the service's name.
    Overlay { network: String, port: u16 },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Served,
    /// With the sentences of `why`, from which confidential values are removed.
    Failed {
        cause: String,
        advice: Option<String>,
    },
    Untested(Reason),
}

/// The result for one route of one port.
#[derive(Clone, Debug)]
pub(super) struct RouteCheck {
    pub service: String,
    /// Such as `port 80 for shop.example.org/api`.
    pub label: String,
    /// The container's port.
    pub port: u16,
    /// The port of the nodes, unless it is reached only on an overlay network.
    pub published: Option<u16>,
    /// The services of the stack to which it is forwarded.
    pub backends: Vec<String>,
    /// How to send it traffic, if the results would mean anything.
    pub traffic: Option<Route>,
    /// The `expect=` that each of its answers needs, which is `None` for a status that a load accepts anyway.
    pub expectations: BTreeSet<Option<u16>>,
    pub is_refused: bool,
    /// The proxy answers by itself, as with a redirect.
    pub is_bypassed: bool,
    pub verdict: Verdict,
}

impl RouteCheck {
    pub fn is_internal(&self) -> bool {
        self.published.is_none()
    }

    pub fn fails(&self) -> bool {
        matches!(self.verdict, Verdict::Failed { .. })
    }

    /// Whether no single `expect=` accepts all its answers, so that a load would count some as failures.
    pub fn has_mixed_statuses(&self) -> bool {
        self.expectations.len() > 1
    }

    pub fn reaches_backend(&self) -> bool {
        !self.backends.is_empty() && !self.is_bypassed
    }

    /// Whether the same requests lead to it and to `other`. A published port may pass to another service.
    pub fn has_clients_of(&self, other: &Self) -> bool {
        self.traffic == other.traffic && (!self.is_internal() || self.service == other.service)
    }
}

/// One finding for the failing routes of a service. `when` is empty, or starts with a space.
pub(super) fn finding(id: &'static str, service: &Service, failing: &[&RouteCheck], when: &str) -> Option<Finding> {
    let (first, others) = failing.split_first()?;
    let Verdict::Failed { cause, advice } = &first.verdict else { return None };
    let others = match others {
        [] => String::new(),
        [second] => format!(" and on {}", second.label),
        _ => format!(" and on {} other routes", others.len()),
    };
    let message = format!("fails requests on {}{others}{when}: {}", first.label, cause.trim_end_matches('.'));
    let advice = advice.clone().unwrap_or_else(|| "correct that setting; in a lab, `why` shows the evidence".into());
    let key = if first.is_internal() || !first.backends.is_empty() { "" } else { "ports" };
    Some(Finding::new(id, service, message).with_hint(key, advice))
}

/// One of a service's containers.
pub(super) fn running_container<'a>(world: &'a World, service: &Service) -> Option<&'a Container> {
    let mut running = world.running_containers().map(|(_, container)| container);
    running.find(|it| it.task().is_some_and(|task| *task.service_name == service.spec.name))
}

fn await_poll(session: &mut Session) {
    session.run(session.world().now() + PROXY_DISCOVERY, |_| true);
}

/// Checks some services of a stack that has been deployed and left alone.
pub(super) fn check_deployment(session: &mut Session, stack: &[Service], services: &[&Service]) -> Vec<RouteCheck> {
    let mut checks = check_settled(session, stack, services);
    if session.world().running_containers().filter_map(|(_, it)| it.proxy()).any(Proxy::guesses_networks) {
        for _ in 0..RANDOM_POLLS {
            if checks.iter().any(RouteCheck::fails) {
                break;
            }
            await_poll(session);
            checks = check(session.world(), stack, services);
        }
    }
    checks
}

/// Checks some services of a stack, and lets time pass to tell a lasting failure from one that ends by itself.
pub(super) fn check_settled(session: &mut Session, stack: &[Service], services: &[&Service]) -> Vec<RouteCheck> {
    let limit = session.world().now() + MAX_WARM_UP;
    let mut polls = 0;
    loop {
        let world = session.world();
        let checks = check(world, stack, services);
        if polls == LASTING_POLLS || !checks.iter().any(|check| check.fails() || check.is_refused) {
            return checks;
        }
        if !world.is_warming_up() || world.now() > limit || session.broken().is_some() {
            polls += 1;
        }
        await_poll(session);
    }
}

fn check(world: &World, stack: &[Service], services: &[&Service]) -> Vec<RouteCheck> {
    let swarm = &world.swarms().pop().unwrap_or_default();
    let Some(mut survey) = Survey::new(world, swarm) else { return Vec::new() };
    survey.avoid_drained_nodes();
    let mut checks = Vec::new();
    for service in services {
        let Some(deployed) = survey.state.services_called(&service.spec.name).next() else { continue };
        let mut routes = survey.routes(deployed);
        if let Some(port) = service.port
            && !routes.iter().any(RouteStatus::answers)
        {
            // Without such clients, the overlay network only carries the drill's own traffic.
            let has_clients = routes.is_empty() && service.has_clients();
            routes.extend(survey.overlay_routes(deployed, port).into_iter().filter(|it| has_clients || it.answers()));
        }
        for route in &routes {
            let named: Vec<_> = route.target.backends.iter().flat_map(|name| survey.services_named(name)).collect();
            let backends = stack.iter().filter(|own| named.iter().any(|it| **it.name() == *own.spec.name)).collect();
            let statuses = survey.statuses_of_load(route);
            checks.push(Case { world, swarm, stack, service, backends, route }.check(&statuses));
        }
    }
    checks
}

struct Case<'a> {
    world: &'a World,
    swarm: &'a Swarm,
    stack: &'a [Service],
    service: &'a Service,
    backends: Vec<&'a Service>,
    route: &'a RouteStatus,
}

impl Case<'_> {
    fn check(&self, statuses: &BTreeSet<u16>) -> RouteCheck {
        let RouteStatus { published, target, replies, .. } = self.route;
        let verdict = self.verdict();
        let mut label = format!("port {}", published.unwrap_or(target.port));
        if target.host.is_some() || target.path != "/" {
            label += &format!(" for {}{}", target.host.as_deref().unwrap_or_default(), target.path);
        }
        // A load would count a misdirected request as served, and an untested one as failed.
        let is_meaningful = !matches!(self.route.result(), RouteResult::Misdirected(_))
            && self.route.answers() != matches!(verdict, Verdict::Failed { .. });
        RouteCheck {
            service: self.service.name.clone(),
            label,
            port: target.port,
            published: *published,
            backends: self.backends.iter().map(|backend| backend.name.clone()).collect(),
            traffic: if is_meaningful { self.traffic() } else { None },
            expectations: statuses.iter().map(|status| (*status >= FIRST_ERROR_STATUS).then_some(*status)).collect(),
            is_refused: replies.failed.iter().any(|it| matches!(it.obstacle, Some(Obstacle::Refused(_)))),
            is_bypassed: self.route.is_bypassed(),
            verdict,
        }
    }

    fn traffic(&self) -> Option<Route> {
        let target = &self.route.target;
        let Some(port) = self.route.published else {
            return Some(Route::Overlay { network: self.service.overlay.clone()?, port: target.port });
        };
        let path = target.path.trim_start_matches('/');
        let request = match &target.host {
            None if path.is_empty() => return Some(Route::Published(port)),
            None => path.to_owned(),
            Some(host) if is_plain(host) => format!("{path} host={host}"),
            Some(_) => return None,
        };
        (path.is_empty() || is_plain(path)).then_some(Route::Proxy { port, request })
    }

    fn verdict(&self) -> Verdict {
        match self.route.result() {
            RouteResult::Served => Verdict::Served,
            RouteResult::External(external) => Verdict::Untested(match external {
                // Without a container of the stack behind it, a port label would not help.
                External::Backend if self.backends.is_empty() && self.relies_on_provider("file") => {
                    Reason::Configuration
                }
                External::Backend if self.relies_on_provider("docker") => Reason::DockerProvider,
                External::Backend if self.relies_on_provider("file") => Reason::Configuration,
                External::Name | External::Backend => Reason::ExternalBackend,
                External::OtherStacks => Reason::NoRoutes,
                External::Tls => Reason::Tls,
                External::Rule => Reason::Rule,
                External::Configuration => Reason::Configuration,
            }),
            _ if self.backends.iter().chain([&self.service]).any(|service| routes_by_unknown_value(service)) => {
                Verdict::Untested(Reason::UnknownValue)
            }
            RouteResult::Misdirected(misdirection) => Verdict::Failed {
                cause: cause::redacted(misdirection.cause(&self.service.spec.name), self.stack),
                advice: Some(cause::redacted(misdirection.advice(), self.stack)),
            },
            RouteResult::Failed(_) if self.is_parked() => Verdict::Untested(Reason::NoReplicas),
            RouteResult::Failed(None) => Verdict::Failed { cause: "it has no running task".into(), advice: None },
            RouteResult::Failed(Some(failure)) => {
                self.doubt(failure).map_or_else(|| self.explain(failure), Verdict::Untested)
            }
        }
    }

    fn relies_on_provider(&self, name: &str) -> bool {
        let proxy = running_container(self.world, self.service).and_then(Container::proxy);
        let Some(proxy) = proxy.filter(|proxy| proxy.has_other_provider(name)) else { return false };
        self.backends.is_empty() || self.backends.iter().any(|backend| proxy.lacks_port_of(&backend.spec.name))
    }

    /// Whether it is scaled to zero beside others that have clients, as a standby is.
    fn is_parked(&self) -> bool {
        self.service.replicas() == Some(0) && self.stack.iter().any(|it| it.has_port() && it.replicas() != Some(0))
    }

    fn explain(&self, failure: &Failure) -> Verdict {
        let Some(found) = Assessment::cause_of(self.world, self.swarm, &failure.probe) else {
            return Verdict::Failed { cause: "only some of its tasks or backends answer".into(), advice: None };
        };
        if found.is_guess {
            return Verdict::Untested(Reason::UnknownPorts);
        }
        let advice = found.advice.map(|advice| cause::redacted(advice, self.stack));
        Verdict::Failed { cause: cause::redacted(found.summary, self.stack), advice }
    }

    /// Why a request that fails here may succeed on a real swarm.
    fn doubt(&self, failure: &Failure) -> Option<Reason> {
        let proxy = running_container(self.world, self.service).and_then(Container::proxy);
        let ignores_labels = proxy.is_some_and(|proxy| !proxy.is_nginx() && proxy.api_endpoint().is_none());
        if ignores_labels && !self.stack.iter().any(has_traefik_labels) {
            return Some(Reason::NoRoutes);
        }
        match failure.obstacle.as_ref()? {
            Obstacle::Unresolved(name) if is_placeholder(name) => Some(Reason::UnknownValue),
            Obstacle::Refused(port) => self.may_be_open(*port).then_some(Reason::UnknownPorts),
            _ => None,
        }
    }

    fn calls_port(&self, service: &Service, port: u16) -> bool {
        let mut urls = running_container(self.world, service).into_iter().flat_map(|it| &it.behaviour.calls);
        urls.any(|url| Url::parse(url).port == Some(port))
    }

    /// Whether the real server may accept the connection that was refused on a port.
    fn may_be_open(&self, refused: u16) -> bool {
        let mut servers = vec![(self.service, self.route.target.port)];
        // A backend that calls this port itself has accepted the connection.
        let suspects = self.backends.iter().filter(|backend| !self.calls_port(backend, refused));
        servers.extend(suspects.map(|backend| (*backend, refused)));
        servers.into_iter().any(|(service, port)| {
            let container = running_container(self.world, service);
            container.is_some_and(|it| !it.listens(port.into()) && ports::may_open(service, it, port))
        })
    }
}

/// Whether a text can stand in a `load` command as it is.
fn is_plain(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c))
}

fn has_traefik_labels(service: &Service) -> bool {
    let mut keys = service.spec.labels.keys().chain(service.spec.task_template.container_spec.labels.keys());
    keys.any(|key| key.starts_with("traefik.http."))
}

/// Whether a setting of Traefik comes from a variable that is unset here, or whose value is a placeholder.
pub(super) fn routes_by_unknown_value(service: &Service) -> bool {
    let labels = service.spec.labels.iter().chain(&service.spec.task_template.container_spec.labels);
    let labels = labels.filter(|(key, _)| key.starts_with("traefik."));
    let flags = service.spec.task_template.container_spec.args.iter().filter_map(|flag| flag.split_once('='));
    labels.map(|(key, value)| (key.as_str(), value.as_str())).chain(flags).any(|(key, value)| {
        let key = key.to_lowercase();
        let decides = key.contains("constraint") || ROUTING_KEYS.iter().any(|end| key.ends_with(end));
        let is_whole_rule = key.ends_with(".rule") && !value.contains("Host(");
        key.contains("..")
            || value.contains("``")
            || ((decides || is_whole_rule) && (value.is_empty() || is_placeholder(value)))
    })
}
