//! Measures each service by its requests and by its actual containers, which the managers may not know about.

use super::blame::{Blame, History};
use super::cause;
use super::data::DataMount;
use super::experiment::{BROKEN_IMAGE, Experiment, Kind};
use super::routes::RouteCheck;
use super::stack::Service;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::assessment::Assessment;
use crate::observe::release::{Progress, Release, ReleaseState};
use crate::observe::{self, Root, Task, View, WorldView};
use crate::swarm::api::ErrorCause;
use crate::swarm::daemon::Container;
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::object::{ContainerId, TaskState};
use crate::swarm::scheduler::Filter;
use crate::swarm::world::databases::Loss;
use crate::swarm::world::{DaemonState, Host, World};
use std::collections::BTreeMap;

/// A service that exits successfully and waits at least this long to restart is a periodic job.
const PERIODIC_DELAY: Duration = Duration::from_secs(30);
/// With several tasks behind a port, a shorter streak of failures is the share of a lost task, and no outage.
const MIN_SHARED_OUTAGE: Duration = Duration::from_secs(1);
/// No event marks the moment when a server opens its port, so starting servers are polled.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The result of one experiment with one seed.
#[derive(Debug)]
pub struct Measurement {
    pub(super) seed: u64,
    /// In the order of the experiment's services.
    pub(super) services: Vec<ServiceResult>,
    /// Who has which data mounted, before the disruption and at the end.
    pub(super) holders_before: Vec<Holder>,
    pub(super) holders: Vec<Holder>,
    /// Pairs of servers that had the same data open at the same time.
    pub(super) overlaps: Vec<[Holder; 2]>,
    /// The error of a command that had to succeed, or the reason why the simulation stopped.
    pub(super) error: Option<String>,
    pub(super) with_handlers: Option<Box<super::handlers::WithHandlers>>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct ServiceResult {
    /// It had all its tasks before the disruption.
    pub converged: bool,
    /// Its tasks are meant to exit.
    pub one_shot: bool,
    /// Total time in which every request on its worst route failed. Without traffic, that without a task that would accept one.
    pub outage: Duration,
    /// The part of it that is not due to the backends of a proxy.
    pub own_outage: Duration,
    /// What its clients suffered, by the name of the service that caused it.
    pub harms: BTreeMap<String, Harm>,
    /// The service that is down, and for which its new tasks wait.
    pub awaited: Option<String>,
    /// The outage has not ended.
    pub down: bool,
    /// It had an outage, and for some time no ready task but those that were being stopped.
    pub interrupted: bool,
    /// A task was ready before its server accepted connections.
    pub ready_too_early: bool,
    /// From the disruption to the last change of its ready tasks; `None` if some are still missing.
    pub recovery: Option<Duration>,
    pub requests: u64,
    pub failed_requests: u64,
    /// The routes on which requests keep failing at the end, although the tasks behind them have recovered.
    pub failing_routes: Vec<RouteCheck>,
    /// What to do if its name no longer resolves on some node, because its endpoint mode has changed.
    pub lost_name_advice: Option<String>,
    /// Docker's own word for the update, for messages.
    pub update_state: String,
    pub release: ReleaseState,
    /// That of its last update or rollback.
    pub progress: Progress,
    /// The task that stopped its release or holds it up, with its error and the end of its log.
    pub release_error: Option<String>,
    /// The scheduler finds no node for a task.
    pub pending: bool,
    /// The error of that task, or of one that failed.
    pub problem: String,
    /// The cause of that problem, if there is one.
    pub(crate) problem_cause: Option<ErrorCause>,
    /// The host of each ready task, before the disruption and at the end.
    pub hosts_before: Vec<String>,
    pub hosts: Vec<String>,
    /// Tasks that were ready before the disruption and still are.
    pub survivors: usize,
    pub data_loss: Option<Loss>,
}

impl ServiceResult {
    /// Whether this filter of the scheduler keeps its pending task off a node.
    pub(crate) fn is_rejected_by(&self, filter: Filter) -> bool {
        self.problem_cause.as_ref().is_some_and(|cause| cause.is_rejection_by(filter))
    }

    /// Whether Swarm has stopped its update, or the update is stuck. One that has ended without its tasks does not
    /// converge instead.
    pub fn misses_release(&self) -> bool {
        let is_stuck = self.progress == Progress::Running || self.recovery.is_some();
        self.release.has_failed() || (self.release == ReleaseState::UnderWay && is_stuck)
    }

    /// The other service that has done the most harm to the clients of `own`, if it has done more than `own` itself.
    pub fn culprit(&self, own: &Service) -> Option<&str> {
        let (name, _) = self.harms.iter().max_by_key(|(name, harm)| (**harm, **name == own.name))?;
        (*name != own.name).then_some(name)
    }
}

/// What the clients of a service get, the least harmful first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Harm {
    SomeFail,
    Down(Duration),
    StaysDown,
}

/// What the requests on the routes of a service got.
#[derive(Default)]
struct Experience {
    outage: Duration,
    is_down: bool,
    harms: BTreeMap<String, Harm>,
}

impl Experience {
    fn add(&mut self, culprit: &Service, harm: Harm) {
        let worst = self.harms.entry(culprit.name.clone()).or_insert(harm);
        *worst = harm.max(*worst);
    }
}

/// A container and one of its data mounts.
#[derive(Clone, Debug)]
pub(super) struct Holder {
    /// An index into [`Experiment::deployed`].
    pub service: usize,
    pub host: String,
    /// Its key has no templates.
    pub mount: DataMount,
    container: ContainerId,
}

impl Holder {
    pub fn sees_files_of(&self, other: &Self) -> bool {
        self.mount.key == other.mount.key && (self.mount.shared || self.host == other.host)
    }
}

/// The containers of one service at one moment.
#[derive(Clone, Default, PartialEq)]
struct Snapshot {
    running: Vec<ContainerId>,
    /// Those that Swarm sends requests to.
    ready: Vec<(HostId, ContainerId)>,
    /// How many of the ready ones accept connections.
    serving: usize,
    /// How many of those are being stopped, and so get no new connections from a load balancer.
    stopping: usize,
}

#[derive(Clone, Default)]
struct Tracker {
    before: Vec<(HostId, ContainerId)>,
    current: Snapshot,
    /// Time from the disruption to the last change of the ready or serving tasks.
    changed: Duration,
    outage: Duration,
    interrupted: bool,
    ready_too_early: bool,
    requests_before: (u64, u64),
    /// Up to `changed`.
    history: History,
}

impl Tracker {
    fn is_down(&self) -> bool {
        self.current.serving == self.current.stopping && !self.before.is_empty()
    }

    fn outage_until(&self, elapsed: Duration) -> Duration {
        if self.is_down() { self.outage + (elapsed - self.changed) } else { self.outage }
    }

    fn update(&mut self, new: Snapshot, elapsed: Duration) {
        if (&new.ready, new.serving, new.stopping) != (&self.current.ready, self.current.serving, self.current.stopping)
        {
            self.interrupted |= self.current.ready.len() == self.current.stopping && elapsed > self.changed;
            if self.is_down() {
                self.history.downtimes.push((self.changed, elapsed));
            }
            self.history.changes.push(elapsed);
            (self.outage, self.changed) = (self.outage_until(elapsed), elapsed);
            self.ready_too_early |= new.serving < new.ready.len();
        }
        self.current = new;
    }
}

/// The containers on hosts that have power, except those of the broken image.
fn containers(world: &World) -> impl Iterator<Item = (&Host, &Container)> {
    let hosts = world.hosts().iter().filter(|host| host.daemon != DaemonState::Off);
    let all = hosts.flat_map(|host| host.engine.containers.values().map(move |container| (&**host, container)));
    all.filter(|(_, container)| *container.image != *BROKEN_IMAGE)
}

fn service_name(container: &Container) -> &str {
    container.task().map_or("", |task| &task.service_name)
}

fn has_unhealthy_container(world: &World, service: &Service) -> bool {
    containers(world).any(|(_, container)| {
        let health = container.health.as_ref().filter(|_| service_name(container) == service.spec.name);
        health.is_some_and(|it| it.status() == HealthStatus::Unhealthy && it.failing_streak() > 0)
    })
}

/// Total and failed requests so far.
fn requests(world: &World, service: &Service) -> (u64, u64) {
    let all = service.streams.iter().filter_map(|stream| world.env.requests().traffic.of_step(&stream.step));
    all.fold((0, 0), |(total, failed), stats| (total + stats.total, failed + stats.failed))
}

/// Follows a run from the start of its disruption.
pub(super) struct Meter<'a> {
    experiment: &'a Experiment,
    /// The index of each measured service, by its full name.
    indices: BTreeMap<&'a str, usize>,
    trackers: Vec<Tracker>,
    holders_before: Vec<Holder>,
    overlaps: Vec<[Holder; 2]>,
    stamps: [u64; 2],
    next_poll: Time,
}

impl<'a> Meter<'a> {
    pub fn new(experiment: &'a Experiment) -> Self {
        let indices = experiment.services.iter().map(|service| service.spec.name.as_str()).zip(0..).collect();
        let trackers = vec![Tracker::default(); experiment.services.len()];
        let (holders_before, overlaps) = (Vec::new(), Vec::new());
        Self { experiment, indices, trackers, holders_before, overlaps, stamps: [0; 2], next_poll: Time::ZERO }
    }

    fn elapsed(&self, world: &World) -> Duration {
        world.now() - (Time::ZERO + self.experiment.start)
    }

    /// Records the state just before the disruption.
    pub fn begin(&mut self, world: &World) {
        self.observe(world);
        for (tracker, service) in self.trackers.iter_mut().zip(&self.experiment.services) {
            let (before, current) = (tracker.current.ready.clone(), tracker.current.clone());
            *tracker = Tracker { before, current, requests_before: requests(world, service), ..Tracker::default() };
        }
        self.holders_before = self.holders(world);
    }

    /// Must be called after every event.
    pub fn observe(&mut self, world: &World) {
        let (now, stamps) = (world.now(), [Root::Containers, Root::Hosts].map(|root| WorldView(world).stamp(root)));
        if std::mem::replace(&mut self.stamps, stamps) == stamps && now < self.next_poll {
            return;
        }
        self.next_poll = Time::MAX;
        let services = &self.experiment.services;
        let mut snapshots = vec![Snapshot::default(); services.len()];
        for (host, container) in containers(world).filter(|(_, container)| container.runs()) {
            let Some(&index) = self.indices.get(service_name(container)) else { continue };
            let (service, snapshot) = (&services[index], &mut snapshots[index]);
            if service.stateful {
                snapshot.running.push(container.id);
            }
            if container.health.as_ref().is_none_or(|health| health.status() == HealthStatus::Healthy) {
                snapshot.ready.push((host.id, container.id));
                let is_starting = !container.program.own || container.is_warming_up(now);
                if is_starting && service.runs_server && service.port.is_some() {
                    self.next_poll = now + POLL_INTERVAL;
                } else {
                    snapshot.serving += 1;
                    snapshot.stopping += usize::from(host.engine.is_stopping(container.id));
                }
            }
        }
        let (elapsed, mut has_new_writer) = (self.elapsed(world), false);
        for (tracker, snapshot) in self.trackers.iter_mut().zip(snapshots) {
            has_new_writer |= snapshot.running.iter().any(|id| !tracker.current.running.contains(id));
            tracker.update(snapshot, elapsed);
        }
        if has_new_writer && self.experiment.kind != Kind::Deploy {
            self.find_overlaps(world);
        }
    }

    /// The data mounts of running containers, and of the finished ones of services that are not measured.
    fn holders(&self, world: &World) -> Vec<Holder> {
        let mut holders = Vec::new();
        for (host, container) in containers(world) {
            let (Some(task), name) = (container.task(), service_name(container)) else { continue };
            if !container.runs() && (container.started_at.is_none() || self.indices.contains_key(name)) {
                continue;
            }
            for (declared, expanded) in task.spec.api.container_spec.mounts.iter().zip(&container.spec().mounts) {
                let versions = self.experiment.deployed.iter().enumerate().filter(|(_, it)| it.spec.name == name);
                let mut mounts = versions.flat_map(|(index, it)| it.data.iter().map(move |mount| (index, mount)));
                let target = declared.target.trim_end_matches('/');
                if let Some((service, mount)) =
                    mounts.find(|(_, it)| it.source == declared.source && it.target == target)
                {
                    let mut mount = mount.clone();
                    if expanded.source != declared.source {
                        mount.label = mount.label.replace(&declared.source, &expanded.source);
                        mount.key.clone_from(&expanded.source);
                    }
                    holders.push(Holder { service, host: host.name.to_string(), mount, container: container.id });
                }
            }
        }
        holders
    }

    fn find_overlaps(&mut self, world: &World) {
        let deployed = &self.experiment.deployed;
        let mut owners = self.holders(world);
        owners.retain(|holder| {
            let (service, mount) = (&deployed[holder.service], &holder.mount);
            let runs = || containers(world).any(|(_, it)| it.id == holder.container && it.runs() && opens_data(it));
            mount.writable && service.owns(mount) && runs()
        });
        for (index, first) in owners.iter().enumerate() {
            let conflicts = |second: &&Holder| {
                // Two programs may be written to share an SQLite database, whose locks work within one node.
                let needs_one_owner =
                    deployed[first.service].role.exclusive || first.mount.is_database_file() || first.mount.shared;
                let is_same_service = deployed[first.service].name == deployed[second.service].name;
                first.container != second.container
                    && first.sees_files_of(second)
                    && (first.service == second.service
                        || (first.mount.target == second.mount.target && (needs_one_owner || is_same_service)))
            };
            let is_new = self.overlaps.iter().all(|[known, _]| known.service != first.service);
            if let Some(second) = owners[index + 1..].iter().find(conflicts).filter(|_| is_new) {
                self.overlaps.push([first.clone(), second.clone()]);
            }
        }
    }

    /// When a measured service last gained or lost a task.
    pub fn last_change(&self) -> Time {
        let changed = self.trackers.iter().map(|tracker| tracker.changed).max().unwrap_or(Duration::ZERO);
        Time::ZERO + self.experiment.start + changed
    }

    /// The failed requests of the services that are up.
    pub fn avoidable_failures(&self, world: &World) -> u64 {
        let services = self
            .trackers
            .iter()
            .zip(&self.experiment.services)
            .filter(|(tracker, service)| !tracker.is_down() && !service.fails_from_start);
        services.map(|(_, service)| requests(world, service).1).sum()
    }

    /// Whether the managers know the actual state, and have nothing left to do for any measured service.
    pub fn is_at_rest(&self, world: &World) -> bool {
        let view = WorldView(world);
        let (Some(nodes), Some((_, leader))) = (view.nodes(), view.leader()) else { return false };
        let is_known = |node: &observe::Node| {
            let daemon = world.host_named(&node.name).map(|host| world.host(host).daemon);
            matches!((daemon, &*node.status), (Some(DaemonState::Running), "ready") | (Some(DaemonState::Off), "down"))
        };
        let mut running = vec![Some(0); self.trackers.len()];
        for service in leader.state.services.values() {
            let Some(&index) = self.indices.get(&**service.name()) else { continue };
            if Release::of(&leader.state, service).rollout().is_running() {
                return false;
            }
            // The tasks of the broken image are restarted forever.
            if *service.spec.task.image == *BROKEN_IMAGE {
                running[index] = None;
            }
        }
        let is_stopping = self.trackers.iter().any(|tracker| tracker.current.stopping > 0);
        if !nodes.iter().all(is_known) || is_stopping || self.next_poll != Time::MAX {
            return false;
        }
        for task in leader.state.tasks.values().filter(|it| matches!(it.desired, TaskState::Running | TaskState::Ready))
        {
            let Some(Some(count)) = self.indices.get(&*task.service_name).map(|index| &mut running[*index]) else {
                continue;
            };
            match task.status.state {
                TaskState::Running => *count += 1,
                TaskState::Pending if task.status.err.as_ref().is_some_and(|error| !error.is_empty()) => {}
                _ => return false,
            }
        }
        running.iter().zip(&self.trackers).all(|(count, it)| count.is_none_or(|count| count == it.current.ready.len()))
    }

    fn history(&self, index: usize, world: &World, tasks: &[Task]) -> History {
        let service = &self.experiment.services[index];
        let tracker = &self.trackers[index];
        let mut history = History { is_down: tracker.is_down(), ..tracker.history.clone() };
        if history.is_down {
            history.downtimes.push((tracker.changed, self.elapsed(world)));
        }
        let wanted =
            tasks.iter().filter(|it| *it.service == service.spec.name && matches!(&*it.desired, "running" | "ready"));
        let placed = wanted.filter(|task| &*task.state != "pending").count();
        history.is_retrying =
            placed > tracker.current.ready.len() && self.experiment.broken.as_ref() != Some(&service.name);
        history
    }

    /// Without traffic, a service is judged by its tasks.
    fn experience(&self, index: usize, blame: &Blame, world: &World) -> Experience {
        let service = &blame.services[index];
        let tracker = &self.trackers[index];
        let mut experience = Experience::default();
        if requests(world, service).0 == 0 {
            experience.outage = tracker.outage_until(self.elapsed(world));
            experience.is_down = tracker.is_down();
            if experience.is_down {
                experience.add(&blame.services[blame.awaited_by(index).unwrap_or(index)], Harm::StaysDown);
            } else if experience.outage > Duration::ZERO {
                experience.add(service, Harm::Down(experience.outage));
            }
        }
        let start = Time::ZERO + self.experiment.start;
        let is_alone = tracker.before.len() == 1 && !service.forwards && !service.has_host_port();
        for stream in &service.streams {
            let Some(stats) = world.env.requests().traffic.of_step(&stream.step) else { continue };
            let path = blame.path(index, stream);
            let mut outages: BTreeMap<usize, Duration> = BTreeMap::new();
            for (from, to) in stats.streaks.iter().flatten().filter(|(_, to)| *to > start) {
                let period = (start.max(*from) - start, *to - start);
                let is_outage = is_alone || period.1 - period.0 >= MIN_SHARED_OUTAGE;
                let lasts = is_outage && stats.last_served < Some(*from);
                let culprit = blame.culprit(&path, period, lasts);
                let mut harm = Harm::SomeFail;
                if is_outage {
                    let total = outages.entry(culprit).or_default();
                    *total += period.1 - period.0;
                    harm = if lasts { Harm::StaysDown } else { Harm::Down(*total) };
                }
                experience.add(&blame.services[culprit], harm);
                experience.is_down |= lasts;
            }
            experience.outage = experience.outage.max(outages.values().fold(Duration::ZERO, |sum, it| sum + *it));
        }
        experience
    }

    pub fn finish(self, seed: u64, world: &World, error: Option<String>) -> Measurement {
        let (tasks, reported) = (WorldView(world).tasks().unwrap_or_default(), WorldView(world).services());
        let histories: Vec<History> =
            (0..self.trackers.len()).map(|index| self.history(index, world, &tasks)).collect();
        let blame = Blame { services: &self.experiment.services, histories: &histories };
        let results = self.experiment.services.iter().enumerate().map(|(index, service)| {
            let reported = reported.iter().flat_map(|all| all.iter()).find(|it| *it.name == service.spec.name);
            self.result(index, &blame, world, &reported.cloned().unwrap_or_default(), &tasks)
        });
        let (services, holders) = (results.collect(), self.holders(world));
        Measurement {
            with_handlers: None,
            seed,
            services,
            holders,
            holders_before: self.holders_before,
            overlaps: self.overlaps,
            error,
        }
    }

    fn result(
        &self,
        index: usize,
        blame: &Blame,
        world: &World,
        reported: &observe::Service,
        tasks: &[Task],
    ) -> ServiceResult {
        let service = &self.experiment.services[index];
        let tracker = &self.trackers[index];
        let (kind, elapsed, ready) = (self.experiment.kind, self.elapsed(world), &tracker.current.ready);
        let tasks = || tasks.iter().filter(|task| *task.service == service.spec.name);
        let pending = tasks().find(|task| &*task.state == "pending" && !task.error.is_empty());
        let failed = tasks().rfind(|task| matches!(&*task.state, "failed" | "rejected"));
        // A server that Swarm stops for being unhealthy may exit with status 0, which also completes its task.
        let unhealthy = has_unhealthy_container(world, service);
        let completed = !unhealthy && tasks().any(|task| &*task.state == "complete");
        let policy = service.restart_policy();
        let may_exit = matches!(policy.condition.as_str(), "none" | "on-failure")
            || policy.delay >= Some(PERIODIC_DELAY.as_nanos());
        let one_shot = (service.is_job() && (completed || pending.or(failed).is_none())) || (completed && may_exit);

        let names = |tasks: &[(HostId, ContainerId)]| tasks.iter().map(|it| world.env.name(it.0).to_string()).collect();
        let hosts_before: Vec<String> = names(&tracker.before);
        let lost = self.experiment.node.as_ref().filter(|_| !kind.is_restart());
        let desired = service.replicas().unwrap_or_else(|| match kind {
            Kind::Deploy | Kind::Change => {
                (reported.desired as usize).max(usize::from(failed.is_some() || completed || unhealthy))
            }
            _ => hosts_before.iter().filter(|host| Some(*host) != lost).count().max(1),
        });
        let release = Release::named(world, &service.spec.name);
        let state = release.map(Release::state).unwrap_or_default();
        let progress = release.map(|release| release.rollout().progress).unwrap_or_default();
        let is_stuck = kind != Kind::BrokenUpdate && state == ReleaseState::UnderWay && progress == Progress::Running;
        let recovery = (ready.len() >= desired && !is_stuck).then_some(tracker.changed);
        let (total, failures) = requests(world, service);
        let Experience { outage, is_down: down, harms } = self.experience(index, blame, world);
        let calls_others = service.forwards || !service.needs.is_empty();
        let mut losses = world.env.databases.losses_since(Time::ZERO + self.experiment.start);
        ServiceResult {
            data_loss: losses.find(|it| *it.latest.task.service_name == service.spec.name).map(|it| it.loss()),
            converged: match kind {
                Kind::Deploy => one_shot || recovery.is_some_and(|took| took <= elapsed / 2),
                Kind::Change => true,
                _ => tracker.before.len() >= service.replicas().unwrap_or(1),
            },
            one_shot,
            outage,
            own_outage: if calls_others { outage.min(tracker.outage_until(elapsed)) } else { outage },
            harms,
            awaited: blame.awaited_by(index).map(|other| blame.services[other].name.clone()),
            down,
            interrupted: outage > Duration::ZERO
                && !tracker.before.is_empty()
                && (tracker.interrupted || ready.is_empty()),
            failing_routes: Vec::new(),
            lost_name_advice: (kind == Kind::Change && has_lost_name(world, service))
                .then(|| lost_name_advice(world, service)),
            ready_too_early: tracker.ready_too_early,
            recovery,
            requests: total - tracker.requests_before.0,
            failed_requests: failures - tracker.requests_before.1,
            update_state: reported.update.state.to_string(),
            release: state,
            progress,
            release_error: release.and_then(|release| self.release_error(service, release, world)),
            pending: pending.is_some(),
            problem: match pending.or(failed) {
                Some(task) => task.error.to_string(),
                None if unhealthy => "its containers are unhealthy".into(),
                None if completed => "its command exits with status 0".into(),
                None => String::new(),
            },
            problem_cause: match pending.or(failed) {
                Some(task) => Some(task.cause.clone()),
                None => (unhealthy || completed).then_some(ErrorCause::Exited { is_unhealthy: unhealthy }),
            },
            hosts_before,
            hosts: names(ready),
            survivors: tracker.before.iter().filter(|task| ready.contains(task)).count(),
        }
    }

    fn release_error(&self, service: &Service, release: Release<'_>, world: &World) -> Option<String> {
        let stack = &self.experiment.deployed;
        let error = release.error(world)?.to_string();
        Some(match cause::of_containers(stack, service, release.failed_container(world).into_iter()) {
            Some(cause) => format!("{error}; {cause}"),
            None => error,
        })
    }
}

/// Whether a container runs its server, or has just found that another server has locked the data.
fn opens_data(container: &Container) -> bool {
    container.program.own || container.runtime.refusal == Some(crate::swarm::daemon::engine::Refusal::Locked)
}

fn has_lost_name(world: &World, service: &Service) -> bool {
    let deployed = world.swarm_leader().and_then(|(_, leader)| leader.state.services_called(&service.spec.name).next());
    let mut views = world.hosts().iter().flat_map(|host| host.network.networks());
    deployed.is_some_and(|deployed| views.any(|view| view.has_lost_name(deployed.key)))
}

fn lost_name_advice(world: &World, service: &Service) -> String {
    let advice = "keep dnsrr, or remove the service before you deploy this file.".into();
    let swarm = world.swarms().pop().unwrap_or_default();
    Assessment::removal_advice(world, &swarm, &service.spec.name, advice).to_string().trim_end_matches('.').to_owned()
}
