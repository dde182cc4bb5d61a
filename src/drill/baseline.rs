//! Deploys the stack without faults, to learn how long its services take to start and which ports answer requests.

use super::cause;
use super::clients::probed_port;
use super::cluster::Cluster;
use super::data::is_config;
use super::experiment::{self, Experiment};
use super::findings::Finding;
use super::images;
use super::measure::ServiceResult;
use super::stack::{Service, Stack};
use super::stand_in::{self, Part, StandIn};
use crate::engine::Duration;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::{View, WorldView};
use crate::session::Session;
use crate::swarm::daemon::Container;
use crate::swarm::daemon::engine::Gap;
use crate::swarm::daemon::image::{familiar, tag, without_registry};
use crate::swarm::object::Protocol;
use std::collections::BTreeMap;

/// The stack must be stable throughout the second half of one of these periods.
const PERIODS: [Duration; 2] = [Duration::from_minutes(2), Duration::from_minutes(20)];

/// Fixed, so that the generated scenarios do not depend on the seeds that they are run with.
pub(super) const SEED: u64 = 1;

/// A restart delay of this length is a schedule for a task that exits.
const TIMER_DELAY: Duration = Duration::from_minutes(5);

/// Ports of one service that are tried.
const MAX_PORTS: usize = 8;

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

/// A long-running service.
#[derive(Clone)]
pub(super) struct Profile {
    pub service: Service,
    pub startup: Duration,
    pub tasks: usize,
    pub route: Option<Route>,
}

pub(super) struct Baseline {
    pub experiment: Experiment,
    /// Docker has accepted the stack.
    pub is_deployed: bool,
    /// The services that do not converge, each with the cause if its containers show one.
    pub failed: BTreeMap<String, Option<String>>,
    pub leader: String,
    pub profiles: Vec<Profile>,
    pub assumptions: Vec<String>,
    /// What is wrong even without faults.
    pub findings: Vec<Finding>,
    /// Further stand-ins that the stack needs. If there are any, the other results are void.
    pub stand_ins: Vec<StandIn>,
    results: Vec<ServiceResult>,
}

impl Baseline {
    pub fn measure(stack: &Stack, cluster: &Cluster) -> Result<Self, String> {
        let quick = Self::over(PERIODS[0], stack, cluster)?;
        let may_converge = quick.stand_ins.is_empty() && quick.results.iter().any(|it| !it.converged && !it.pending);
        if may_converge { Self::over(PERIODS[1], stack, cluster) } else { Ok(quick) }
    }

    /// Whether there is anything to disrupt.
    pub fn can_rehearse(&self) -> bool {
        self.is_deployed && (self.failed.is_empty() || !self.profiles.is_empty())
    }

    pub fn lacks_resources(&self) -> bool {
        self.results.iter().any(|result| result.pending && result.problem.contains("insufficient resources"))
    }

    /// When every service has started, with a margin for other seeds.
    pub fn settled(&self) -> Duration {
        self.profiles.iter().map(|profile| profile.startup).max().unwrap_or(Duration::ZERO) * 3 / 2
    }

    fn over(period: Duration, stack: &Stack, cluster: &Cluster) -> Result<Self, String> {
        let experiment = experiment::deploy(stack, cluster, period)?;
        let (measurement, mut session) = experiment.observe(SEED);
        let results = || stack.services.iter().zip(&measurement.services).filter(|_| measurement.error.is_none());
        let stand_ins: Vec<StandIn> = results()
            .filter_map(|(service, result)| {
                let new = stand_in::diagnose(stack, service, result.converged, session.world())?;
                (!service.replaced.contains(&new.part)).then_some(new)
            })
            .collect();
        let failed = results().filter(|(_, result)| !result.converged);
        let failed = failed.map(|(it, _)| (it.name.clone(), cause::of(stack, it, session.world()))).collect();
        let (mut profiles, mut findings, mut assumptions) = (Vec::new(), Vec::new(), session.world().assumptions());
        for (service, result) in results().filter(|(_, result)| result.converged && stand_ins.is_empty()) {
            let name = &service.name;
            let running =
                running_container(&session, service).filter(|_| !result.one_shot && !is_setup(cluster, service));
            let Some((host, container)) = running else {
                assumptions.push(format!("service {name} has no long-running task, so it is not measured"));
                continue;
            };
            findings.extend(closed_port(stack, service, &container));
            findings.extend(old_api_client(&session, service, &container));
            let (route, port) = route(&mut session, service, &host, &container).unzip();
            if route.is_none() && service.has_clients() {
                assumptions.push(format!("service {name} gets no traffic, because no port is known to answer"));
            }
            if route.is_some() && images::starts_late(cluster, service) {
                let time = container.contents.server.listens_after;
                assumptions.push(format!(
                    "service {name} has no health check in its image, and listens {time} after it starts"
                ));
            }
            if service.is_single_writer() {
                assumptions
                    .push(format!("service {name} cannot have a second replica, so its downtime is not a finding"));
            } else if service.role.auxiliary {
                assumptions.push(format!("service {name} serves no end users, so a short outage is not a finding"));
            }
            let (speaks_http, runs_server) = (container.contents.speaks_http(), container.program.own);
            let forwards = !container.proxy_routes().is_empty();
            let service = Service { forwards, port, speaks_http, runs_server, ..service.clone() };
            profiles.push(Profile {
                service,
                startup: result.recovery.unwrap_or(period),
                tasks: result.hosts.len(),
                route,
            });
        }
        let leader = WorldView(session.world()).raft().leader.to_string();
        let (is_deployed, results) = (measurement.error.is_none(), measurement.services);
        Ok(Self { experiment, is_deployed, failed, leader, profiles, assumptions, findings, stand_ins, results })
    }
}

/// Whether a service that keeps running here is meant to exit. A stand-in for a script is a server, too.
fn is_setup(cluster: &Cluster, service: &Service) -> bool {
    let is_script = cluster.catalogue.behaviour(&service.image).is_shell()
        || (cluster.catalogue.contents(&service.image).server.stateful && !service.keeps_state());
    let is_timer = service.restart_policy().delay >= Some(TIMER_DELAY.as_nanos());
    service.role.setup
        || (is_timer && !service.has_clients() && !service.role.exclusive)
        || (service.replaced == [Part::Program]
            && is_script
            && matches!(service.restart_policy().condition.as_str(), "none" | "on-failure")
            && !service.has_clients()
            && !service.has_health_check())
}

/// One of a service's containers, and its host.
fn running_container(session: &Session, service: &Service) -> Option<(String, Container)> {
    session.world().hosts().iter().find_map(|host| {
        let is_own =
            |it: &&Container| it.runs() && it.task().is_some_and(|task| *task.service_name == service.spec.name);
        Some((host.name.to_string(), host.engine.containers.values().find(is_own)?.clone()))
    })
}

/// The published and the target port of each TCP port.
fn published_ports(container: &Container) -> Vec<(u16, u16)> {
    let ports = container.task().into_iter().flat_map(|task| task.ports.iter());
    ports.filter(|port| port.protocol == Protocol::Tcp).map(|port| (port.published, port.target)).collect()
}

/// The way that clients most likely take, and the container port at its end.
fn route(session: &mut Session, service: &Service, host: &str, container: &Container) -> Option<(Route, u16)> {
    let open = || published_ports(container).into_iter().filter(|(_, target)| container.listens((*target).into()));
    let is_plain = |text: &str| text.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));
    for forwarded in container.proxy_routes().iter().take(MAX_PORTS) {
        let Some((port, target)) = open().find(|(_, target)| *target == forwarded.port) else { continue };
        let (path, header) = (forwarded.path.trim_start_matches('/'), forwarded.host.as_deref().unwrap_or(host));
        let request = format!("{path} host={header}");
        if is_plain(path) && is_plain(header) && answers(session, &format!("{host}:{port}/{request}")) {
            return Some((Route::Proxy { port, request }, target));
        }
    }
    if let Some((port, target)) = open().take(MAX_PORTS).find(|(port, _)| answers(session, &format!("{host}:{port}/")))
    {
        return Some((Route::Published(port), target));
    }
    // It may answer `/` with an error.
    if container.proxy().is_some() && (service.clients.routed.is_empty() || container.contents.name == "traefik") {
        return None;
    }
    let probed = container.health.as_ref().and_then(|health| probed_port(&health.check().test));
    let is_known = !container.has_unknown_ports() || service.clients.exist;
    let own = if is_known { container.server_ports().first() } else { None };
    let mut ports = service.clients.routed.iter().chain(&service.clients.named).chain(&probed).chain(own).copied();
    let port = ports.find(|port| container.listens((*port).into()))?;
    Some((Route::Overlay { network: service.overlay.clone()?, port }, port))
}

fn answers(session: &mut Session, target: &str) -> bool {
    let served = |session: &Session| session.world().requests().total - session.world().requests().failed;
    let (before, terminal) = (served(session), session.open(HostId(0), None));
    if session.type_lines(terminal, &format!("load http://{target} rate=1/s for=1s")).is_ok() {
        session.run_terminal(terminal, session.world().now() + Duration::from_secs(10));
    }
    served(session) > before
}

/// A Traefik that finds its routes here only because the daemons are assumed to accept its API version.
fn old_api_client(session: &Session, service: &Service, container: &Container) -> Option<Finding> {
    container.proxy()?.swarm_endpoint()?;
    let assumption = t!(proxy_api_version_assumed, tag = tag(&container.image));
    if !session.world().env.assumptions.contains(&assumption) {
        return None;
    }
    let message = "answers 404 for every Swarm route: its Traefik uses API 1.24, which Docker 29 rejects by default";
    let fix = "use Traefik 2.11.31, 3.6.1 or later, or set \"min-api-version\" in the managers' daemon.json";
    Some(Finding::new("engine-incompatible", service, message.into()).with_hint("image", fix.into()))
}

/// A port that clients are sent to, although it is certain that nothing listens there.
fn closed_port(stack: &Stack, service: &Service, container: &Container) -> Option<Finding> {
    let published = published_ports(container).into_iter().map(|(_, target)| (target, "ports"));
    let offered: Vec<_> = published.chain(service.clients.routed.iter().map(|port| (*port, "deploy.labels"))).collect();
    let is_closed = |(port, _): &&(u16, &str)| !container.listens((*port).into());
    let &(port, key) = offered.iter().find(is_closed)?;
    let all_closed = offered.iter().all(|it| is_closed(&it));
    let sent = format!("is sent requests on port {port} by its {}", if key == "ports" { key } else { "proxy labels" });
    let (spec, contents) = (container.spec(), &container.contents);
    if !container.program.own {
        let is_in_stack = |name: &str| stack.services.iter().any(|it| it.is_called(name));
        let name = container.runtime.gaps.iter().find_map(|(_, gap)| match gap {
            Gap::Unresolved(name) if all_closed && !is_in_stack(name) => Some(name),
            _ => None,
        })?;
        let message = format!("{sent}, but never starts its server: the name {name} does not resolve");
        return Some(Finding::new("closed-port", service, message).with_hint("command", "correct the name".into()));
    }
    // A copy in another registry may be a custom build, and a setting that the catalogue lacks may open the port.
    let image = familiar(&service.image);
    let is_original = without_registry(image) == image && !container.behaviour.guesses_ports;
    let is_mentioned = |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|number| number.parse() == Ok(port));
    let is_configured = spec.env.iter().chain(&spec.command).chain(&spec.args).any(|text| is_mentioned(text))
        || spec
            .env
            .iter()
            .any(|variable| variable.contains("value-") && !contents.complete && variable.contains("ADDR"))
        || container.files.iter().any(|file| is_mentioned(&String::from_utf8_lossy(&file.content)))
        || spec.mounts.iter().any(|mount| mount.kind == "volume" && is_config(&mount.target, contents))
        || service.unknown_paths.iter().any(|path| is_config(path, contents));
    // The catalogue lists the main ports of a server, and all ports only if it is complete.
    if !is_original || is_configured || container.runtime.assumed_server || !(all_closed || contents.complete) {
        return None;
    }
    let open = container.server_ports().first()?;
    let fix = match all_closed {
        true => format!("change the container port from {port} to {open}"),
        false => format!("configure the server to listen on port {port}, or remove that port"),
    };
    Some(Finding::new("closed-port", service, format!("{sent}, but listens on port {open}")).with_hint(key, fix))
}
