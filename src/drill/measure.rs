//! Runs an experiment and measures each service by its actual containers, which the managers may not know about.

use super::experiment::{BROKEN_IMAGE, Experiment, Kind, traffic_step};
use super::stack::Service;
use crate::engine::{Duration, Time};
use crate::net::HostId;
use crate::observe::{Root, Task, View, WorldView};
use crate::scenario::run::{Options, Run};
use crate::session::Session;
use crate::swarm::daemon::Container;
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::object::ContainerId;
use crate::swarm::world::{DaemonState, World};

/// A service that exits successfully and waits at least this long to restart is a periodic job.
const PERIODIC_DELAY: Duration = Duration::from_secs(30);

/// The result of one experiment with one seed.
#[derive(Debug)]
#[non_exhaustive]
pub struct Measurement {
    pub(super) seed: u64,
    /// In the order of the experiment's services.
    pub(super) services: Vec<ServiceResult>,
    /// The error of a command that had to succeed, or the reason why the simulation stopped.
    pub(super) error: Option<String>,
}

#[derive(Debug)]
pub(super) struct ServiceResult {
    /// It had all its tasks before the disruption.
    pub converged: bool,
    /// Its tasks are meant to exit.
    pub one_shot: bool,
    /// Total time without a ready task.
    pub outage: Duration,
    /// It has no ready task at the end.
    pub down: bool,
    /// From the disruption to the last change of its ready tasks; `None` if some are still missing.
    pub recovery: Option<Duration>,
    pub requests: u64,
    pub failed_requests: u64,
    pub update_state: String,
    /// The scheduler finds no node for a task.
    pub pending: bool,
    /// The error of that task, or of one that failed.
    pub problem: String,
    /// The host of each ready task, before the disruption and at the end.
    pub hosts_before: Vec<String>,
    pub hosts: Vec<String>,
    /// Tasks that were ready before the disruption and still are.
    pub survivors: usize,
}

#[derive(Clone, Default)]
struct Tracker {
    before: Vec<(HostId, ContainerId)>,
    ready: Vec<(HostId, ContainerId)>,
    /// Time from the disruption to the last change of `ready`.
    changed: Duration,
    outage: Duration,
    requests_before: (u64, u64),
}

impl Tracker {
    fn outage_until(&self, elapsed: Duration) -> Duration {
        if self.ready.is_empty() && !self.before.is_empty() {
            self.outage + (elapsed - self.changed)
        } else {
            self.outage
        }
    }
}

fn is_ready(container: &Container) -> bool {
    container.runs()
        && container.health.as_ref().is_none_or(|health| health.status() == HealthStatus::Healthy)
        && *container.image != *BROKEN_IMAGE
}

fn has_unhealthy_container(world: &World, service: &Service) -> bool {
    world.hosts().iter().flat_map(|host| host.engine.containers.values()).any(|container| {
        container.task().is_some_and(|task| *task.service_name == service.spec.name)
            && container
                .health
                .as_ref()
                .is_some_and(|it| it.status() == HealthStatus::Unhealthy && it.failing_streak() > 0)
    })
}

/// Total and failed requests so far.
fn requests(world: &World, service: &Service) -> (u64, u64) {
    WorldView(world).requests(Some(&traffic_step(service))).map_or((0, 0), |stats| (stats.total, stats.failed))
}

impl Experiment {
    /// Runs the scenario with one seed.
    pub fn run(&self, seed: u64) -> Measurement {
        self.observe(seed).0
    }

    pub(super) fn observe(&self, seed: u64) -> (Measurement, Session) {
        let mut trackers = vec![Tracker::default(); self.services.len()];
        let (start, mut last_stamp) = (Time::ZERO + self.start, None);
        let mut observer = |session: &Session| {
            let world = session.world();
            let elapsed = world.now() - start;
            let stamps = [Root::Containers, Root::Hosts].map(|root| WorldView(world).stamp(root));
            let stamp = Some((stamps, elapsed.is_negative()));
            if stamp == last_stamp {
                return;
            }
            let is_first = !elapsed.is_negative() && last_stamp.is_some_and(|(_, was_before)| was_before);
            last_stamp = stamp;
            for ((tracker, ready), service) in trackers.iter_mut().zip(self.ready_tasks(world)).zip(&self.services) {
                if is_first {
                    (tracker.before, tracker.requests_before) = (tracker.ready.clone(), requests(world, service));
                }
                if ready != tracker.ready {
                    tracker.outage = tracker.outage_until(elapsed);
                    (tracker.ready, tracker.changed) = (ready, elapsed.max(Duration::ZERO));
                }
            }
        };
        let run = self
            .plan
            .run_observed(&Options { seed: Some(seed), trace: false, ..Options::default() }, &mut observer)
            .run;
        let world = run.session.world();
        let tasks = WorldView(world).tasks().unwrap_or_default();
        let results = self.services.iter().zip(&trackers).map(|(service, it)| self.result(service, it, world, &tasks));
        (Measurement { seed, services: results.collect(), error: self.error(&run) }, run.session)
    }

    fn ready_tasks(&self, world: &World) -> Vec<Vec<(HostId, ContainerId)>> {
        let mut ready = vec![Vec::new(); self.services.len()];
        for host in world.hosts().iter().filter(|host| host.daemon != DaemonState::Off) {
            for container in host.engine.containers.values().filter(|container| is_ready(container)) {
                let name = container.task().map_or("", |task| &task.service_name);
                if let Some(index) = self.services.iter().position(|service| service.spec.name == name) {
                    ready[index].push((host.id, container.id));
                }
            }
        }
        ready
    }

    fn error(&self, run: &Run) -> Option<String> {
        if let Some(problem) = &run.broken {
            return Some(format!("the simulation stopped: {problem}"));
        }
        let (check, _) = self.plan.outputs.iter().zip(&run.outputs).find(|(_, wrong)| !wrong.is_empty())?;
        let printed = run.printed.iter().rfind(|printed| printed.step == check.step.index && printed.chunk.stderr);
        Some(printed.and_then(|it| it.chunk.text.trim().lines().last()).unwrap_or("the command failed").to_owned())
    }

    fn result(&self, service: &Service, tracker: &Tracker, world: &World, tasks: &[Task]) -> ServiceResult {
        let elapsed = world.now() - (Time::ZERO + self.start);
        let reported = WorldView(world).services().unwrap_or_default();
        let reported = reported.iter().find(|it| *it.name == service.spec.name).cloned().unwrap_or_default();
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
        let desired = service.replicas().unwrap_or_else(|| match self.kind {
            Kind::Deploy | Kind::Change => {
                (reported.desired as usize).max(usize::from(failed.is_some() || completed || unhealthy))
            }
            _ => hosts_before.iter().filter(|host| Some(*host) != self.node.as_ref()).count().max(1),
        });
        let is_stuck = self.kind != Kind::BrokenUpdate && &*reported.update.state == "updating";
        let recovery = (tracker.ready.len() >= desired && !is_stuck).then_some(tracker.changed);
        let (total, failures) = requests(world, service);
        ServiceResult {
            converged: match self.kind {
                Kind::Deploy => one_shot || recovery.is_some_and(|took| took <= elapsed / 2),
                Kind::Change => true,
                _ => tracker.before.len() >= service.replicas().unwrap_or(1),
            },
            one_shot,
            outage: tracker.outage_until(elapsed),
            down: tracker.ready.is_empty() && !tracker.before.is_empty(),
            recovery,
            requests: total - tracker.requests_before.0,
            failed_requests: failures - tracker.requests_before.1,
            update_state: match &*reported.update.state {
                // Swarm removes surplus tasks after a rollback in a further update, which overwrites the state.
                "completed" if self.kind == Kind::BrokenUpdate && *reported.image != *BROKEN_IMAGE => {
                    "rollback_completed".into()
                }
                state => state.into(),
            },
            pending: pending.is_some(),
            problem: match pending.or(failed) {
                Some(task) => task.error.to_string(),
                None if unhealthy => "its containers are unhealthy".into(),
                None if completed => "its command exits with status 0".into(),
                None => String::new(),
            },
            hosts_before,
            hosts: names(&tracker.ready),
            survivors: tracker.before.iter().filter(|task| tracker.ready.contains(task)).count(),
        }
    }
}
