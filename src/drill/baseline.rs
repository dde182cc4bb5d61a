//! Deploys the stack without faults, to learn how long its services take to start and which ports answer requests.

use super::cluster::Cluster;
use super::experiment::{self, Experiment};
use super::findings::{Finding, restart_limit};
use super::measure::ServiceResult;
use super::routes::{self, RouteCheck, Verdict, running_container};
use super::stack::{Service, Stack};
use super::stand_in::{self, Part, StandIn};
use super::untested::{self, Reason, Untested};
use super::{cause, diagnoses, images, ports, proxies, traffic};
use crate::engine::Duration;
use crate::i18n::t;
use crate::observe::{View, WorldView};
use crate::session::Session;
use crate::swarm::daemon::Container;
use crate::swarm::daemon::image::tag;
use crate::swarm::proxy::Proxy;
use crate::swarm::requests::programs::Url;
use std::collections::{BTreeMap, BTreeSet};

/// The stack must be stable throughout the second half of one of these periods.
const PERIODS: [Duration; 2] = [Duration::from_minutes(2), Duration::from_minutes(20)];

/// Fixed, so that the generated scenarios do not depend on the seeds that they are run with.
pub(super) const SEED: u64 = 1;

/// A restart delay of this length is a schedule for a task that exits.
const TIMER_DELAY: Duration = Duration::from_minutes(5);

/// A long-running service.
#[derive(Clone)]
pub(super) struct Profile {
    pub service: Service,
    pub startup: Duration,
    /// The time from the start of its server until it opens its ports.
    listens_after: Duration,
    has_guessed_start: bool,
    pub tasks: usize,
    /// It is a proxy that finds only the backends on its node.
    sees_own_node: bool,
    pub checks: Vec<RouteCheck>,
}

impl Profile {
    /// The time until it answers. Without a health check, a task is ready before that.
    pub fn time_to_answer(&self) -> Duration {
        if self.service.has_health_check() {
            self.startup.max(self.listens_after)
        } else {
            self.startup + self.listens_after
        }
    }
}

pub(super) struct Baseline {
    pub experiment: Experiment,
    /// Docker has accepted the stack.
    pub is_deployed: bool,
    /// The services that do not converge, each with the cause if its containers show one.
    pub failed: BTreeMap<String, Option<String>>,
    /// Those of them that share no network with a service that they need.
    pub isolated: BTreeSet<String>,
    pub leader: String,
    /// The CPUs and the memory of the leader.
    pub leader_capacity: [i64; 2],
    pub profiles: Vec<Profile>,
    pub assumptions: Vec<String>,
    /// What is wrong even without faults.
    pub findings: Vec<Finding>,
    pub untested: BTreeSet<Untested>,
    /// Further stand-ins that the stack needs. If there are any, the other results are void.
    pub stand_ins: Vec<StandIn>,
    /// The texts of the configs that the model has read.
    pub read_configs: BTreeSet<String>,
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

    /// When every service has started, with a margin for other seeds.
    pub fn settled(&self) -> Duration {
        self.profiles.iter().map(Profile::time_to_answer).max().unwrap_or(Duration::ZERO) * 3 / 2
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
        let mut guessed = BTreeSet::new();
        let mut idle = Vec::new();
        for (service, result) in results().filter(|(_, result)| result.converged && stand_ins.is_empty()) {
            let name = &service.name;
            let exits = result.one_shot || is_setup(cluster, service);
            let running = if exits { None } else { running_container(session.world(), service) };
            let Some(container) = running else {
                assumptions.push(format!("service {name} has no long-running task, so it is not measured"));
                if !service.is_job() && !is_setup(cluster, service) {
                    idle.push(service.clone());
                }
                continue;
            };
            findings.extend(restart_limit(service));
            findings.extend(ports::closed_port(stack, service, container));
            findings.extend(proxies::missing_certificate(service, container, session.world()));
            findings.extend(old_api_client(&session, service, container));
            findings.extend(proxies::unread_labels(stack, service, container));
            let has_guessed_ports = ports::are_guessed(container) || images::borrows_ports(service, &stack.services);
            let is_stated = cluster.catalogue.contents(&service.image).stated_ports.is_some();
            if has_guessed_ports && !is_stated && !ports::are_probed(service, container) {
                guessed.insert(name.clone());
            }
            if service.is_single_writer() {
                assumptions
                    .push(format!("service {name} cannot have a second replica, so its downtime is not a finding"));
            } else if service.role.auxiliary {
                assumptions.push(format!("service {name} serves no end users, so a short outage is not a finding"));
            }
            let service = Service {
                forwards: !container.proxy_routes().is_empty() || container.runtime.database.is_some(),
                needs: called_services(stack, service, container),
                port: ports::overlay_port(service, container),
                speaks_http: container.contents.speaks_http(),
                runs_server: container.program.own,
                ..service.clone()
            };
            profiles.push(Profile {
                service,
                startup: result.recovery.unwrap_or(period),
                listens_after: container.time_to_listen(),
                has_guessed_start: container.has_guessed_start(),
                tasks: result.hosts.len(),
                sees_own_node: container.proxy().is_some_and(Proxy::watches_containers),
                checks: Vec::new(),
            });
        }
        let leader = WorldView(session.world()).raft().leader.to_string();
        let node = session.world().swarm_leader().map(|(host, _)| &session.world().host(host).description);
        let leader_capacity = node.map_or([0; 2], |node| [node.nano_cpus, node.memory_bytes]);
        let (is_deployed, results) = (measurement.error.is_none(), measurement.services);
        let untested = BTreeSet::new();
        let mut baseline = Self {
            experiment,
            is_deployed,
            failed,
            isolated: BTreeSet::new(),
            leader,
            leader_capacity,
            profiles,
            assumptions,
            findings,
            untested,
            stand_ins,
            read_configs: BTreeSet::new(),
            results,
        };
        let checked: Vec<&Service> = baseline.profiles.iter().map(|it| &it.service).chain(&idle).collect();
        let checks = routes::check_deployment(&mut session, &stack.services, &checked);
        baseline.choose_traffic(&checks);
        baseline.add_failures(stack, cluster, &checks);
        let is_proxy_down = stack.services.iter().any(|it| it.is_traefik() && baseline.failed.contains_key(&it.name));
        baseline.untested = untested::of_deployment(&baseline.profiles, &checks, &guessed, is_proxy_down);
        for profile in &baseline.profiles {
            let unfollowed = proxies::unfollowed(profile, session.world(), &baseline.untested);
            baseline.untested.extend(unfollowed);
        }
        if baseline.is_deployed && baseline.stand_ins.is_empty() {
            diagnoses::add(&mut baseline, stack, session.world());
        }
        let configs = stack.copied_configs.keys().map(|copy| &stack.files[copy]);
        baseline.read_configs = configs.filter(|text| session.has_read(text.as_bytes())).cloned().collect();
        Ok(baseline)
    }

    /// Notes the published routes that only the previous version has. Removing one is taken to be deliberate, unless it
    /// leaves a proxy without any route while the backend stays.
    pub fn compare_routes(&mut self, before: &Self) {
        self.keep_own_pages(before);
        self.add_old_statuses(before);
        let checks: Vec<&RouteCheck> = self.profiles.iter().flat_map(|profile| &profile.checks).collect();
        for old in before.profiles.iter().flat_map(|profile| &profile.checks) {
            if old.is_internal() || old.verdict != Verdict::Served {
                continue;
            }
            let proxy = self.profiles.iter().find(|it| it.service.name == old.service);
            let backend = self.profiles.iter().map(|it| &it.service.name).find(|name| old.backends.contains(name));
            if let (Some(proxy), Some(backend)) = (proxy, backend)
                && proxy.checks.iter().any(|new| new.verdict == Verdict::Untested(Reason::NoRoutes))
            {
                let message =
                    format!("fails requests on {} after the change: {backend} no longer has a route", old.label);
                let advice = format!("restore the proxy labels of {backend}");
                self.findings.push(Finding::new("not-serving", &proxy.service, message).with_hint("", advice));
            } else if checks.iter().all(|new| new.is_internal() || new.label != old.label)
                && !self.failed.contains_key(&old.service)
            {
                self.untested.insert(Untested::route(Reason::Removed, old));
            }
        }
    }

    /// The traffic of a change meets both versions of a route.
    fn add_old_statuses(&mut self, before: &Self) {
        let old_checks = || before.profiles.iter().flat_map(|profile| &profile.checks);
        for check in self.profiles.iter_mut().flat_map(|profile| &mut profile.checks) {
            let same_route = old_checks().filter(|old| old.traffic.is_some() && old.has_clients_of(check));
            let statuses = Vec::from_iter(same_route.flat_map(|old| &old.expectations));
            check.expectations.extend(statuses);
            if check.has_mixed_statuses() {
                self.untested.insert(Untested::route(Reason::MixedStatuses, check));
            }
        }
    }

    /// A server that begins to forward some paths of a port still has the clients of its own pages there.
    fn keep_own_pages(&mut self, before: &Self) {
        for old in before.profiles.iter().flat_map(|profile| &profile.checks) {
            let Some(profile) = self.profiles.iter_mut().find(|it| it.service.name == old.service) else { continue };
            let route_prefix = format!("{} for ", old.label);
            let is_own_page = old.verdict == Verdict::Served && old.backends.is_empty() && !old.is_internal();
            if is_own_page
                && profile.checks.iter().any(|new| new.label.starts_with(&route_prefix))
                && profile.checks.iter().all(|new| new.label != old.label)
            {
                profile.checks.push(old.clone());
            }
        }
    }

    fn choose_traffic(&mut self, checks: &[RouteCheck]) {
        for profile in &mut self.profiles {
            let name = profile.service.name.clone();
            profile.checks = checks.iter().filter(|check| check.service == name).cloned().collect();
            profile.service.backends = profile.checks.iter().flat_map(|check| check.backends.clone()).collect();
            profile.service.fails_from_start = profile.checks.iter().any(RouteCheck::fails);
            profile.service.send_traffic(&traffic::rank(&profile.checks));
            if profile.service.streams.is_empty() && profile.service.has_clients() {
                self.assumptions.push(format!("service {name} gets no traffic, because no port is known to answer"));
            }
            if !profile.service.streams.is_empty() && profile.has_guessed_start {
                let time = profile.listens_after;
                self.assumptions.push(format!(
                    "service {name} has no health check in its image, and listens {time} after it starts"
                ));
            }
        }
    }

    /// Reports each failing route once, at the service in which its cause lies.
    fn add_failures(&mut self, stack: &Stack, cluster: &Cluster, checks: &[RouteCheck]) {
        for (service, result) in stack.services.iter().zip(&self.results) {
            let mut unexplained = Vec::new();
            for check in checks.iter().filter(|check| check.service == service.name && check.fails()) {
                let servers =
                    if check.backends.is_empty() { std::slice::from_ref(&service.name) } else { &check.backends };
                let closed =
                    self.findings.iter_mut().find(|it| it.id == "closed-port" && servers.contains(&it.service));
                let has_failing_backend = check.backends.iter().any(|name| {
                    self.failed.contains_key(name)
                        || checks.iter().any(|it| it.service == *name && it.fails() && it.backends.is_empty())
                });
                match closed {
                    Some(finding) if check.is_refused => finding.always_fails = Some(true),
                    _ if has_failing_backend => {}
                    _ => unexplained.push(check),
                }
            }
            let Some(mut finding) = routes::finding("not-serving", service, &unexplained, "") else { continue };
            if service.is_traefik() && is_on_guessed_worker(cluster, service, result) {
                finding.always_fails = Some(false);
                finding.declaration = Some("if your swarm has no workers, set their number to 0".into());
            }
            let sees_own_node = self.profiles.iter().any(|it| it.service.name == service.name && it.sees_own_node);
            if sees_own_node && cluster.guesses_workers {
                finding.always_fails = Some(false);
                finding.declaration =
                    Some("if your swarm is a single host, set the managers to 1 and the workers to 0".into());
            }
            self.findings.push(finding);
        }
    }
}

/// The other services of the stack that a container calls for each request.
fn called_services(stack: &Stack, caller: &Service, container: &Container) -> BTreeSet<String> {
    let hosts: Vec<String> = container.behaviour.calls.iter().map(|url| Url::parse(url).host).collect();
    let called =
        stack.services.iter().filter(|it| it.name != caller.name && hosts.iter().any(|host| it.is_called(host)));
    called.map(|service| service.name.clone()).collect()
}

/// Whether a service that could run on a manager runs on a worker, which the real swarm may not have.
fn is_on_guessed_worker(cluster: &Cluster, service: &Service, result: &ServiceResult) -> bool {
    let managers = cluster.managers();
    cluster.guesses_workers
        && result.hosts.iter().any(|host| !managers.contains(&host.as_str()))
        && cluster
            .hosts
            .iter()
            .any(|host| managers.contains(&host.name.as_str()) && super::fix::is_eligible(host, service))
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

/// A Traefik that finds its routes here only because the daemons are assumed to accept its API version.
fn old_api_client(session: &Session, service: &Service, container: &Container) -> Option<Finding> {
    container.proxy()?.api_endpoint()?;
    let assumption = t!(proxy_api_version_assumed, tag = tag(&container.image));
    if !session.world().env.assumptions.contains(&assumption) {
        return None;
    }
    let message = "answers 404 for every Swarm route: its Traefik uses API 1.24, which Docker 29 rejects by default";
    let fix = "use Traefik 2.11.31, 3.6.1 or later, or set \"min-api-version\" in the managers' daemon.json";
    Some(Finding::new("engine-incompatible", service, message.into()).with_hint("image", fix.into()))
}
