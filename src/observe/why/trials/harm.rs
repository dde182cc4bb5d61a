//! What a trial is judged by: the two verdicts, the services' tasks, the user's requests and the data in volumes.

use crate::engine::Duration;
use crate::net::HostId;
use crate::observe::storage::{DataMount, Scope};
use crate::observe::why::assessment::part::{Part, Parts};
use crate::observe::why::assessment::status::{self, ServiceStatus, Serving};
use crate::observe::why::assessment::verdict::accepts_writes;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::Severity;
use crate::observe::why::rules::advice::data;
use crate::observe::why::rules::cluster::membership;
use crate::observe::why::rules::commands::command;
use crate::observe::why::rules::networking::{ports, proxy};
use crate::observe::why::rules::requests::clients::external_requests;
use crate::observe::why::rules::services::{replicas, service};
use crate::swarm::daemon::Container;
use crate::swarm::object::{Mode, Service, Task, TaskState, TaskStatus};
use crate::swarm::world::{DaemonState, Probe, ProbeResult, Prober};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The parts that are harmed, each with a degree. A higher degree is worse.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Harm(BTreeMap<Part, usize>);

/// The degree of a part that does not work at all.
const TOTAL: usize = 3;

impl Harm {
    fn raise(&mut self, part: Part, degree: usize) {
        if degree > self.of(&part) {
            self.0.insert(part, degree);
        }
    }

    pub(super) fn of(&self, part: &Part) -> usize {
        self.0.get(part).copied().unwrap_or(0)
    }

    pub(super) fn parts(&self) -> impl Iterator<Item = &Part> {
        self.0.keys()
    }

    /// Those of `parts` that are harmed.
    pub(super) fn among(&self, parts: &Parts) -> Parts {
        self.parts().filter(|part| parts.contains(part)).cloned().collect()
    }

    /// Keeps the worse degree of each part.
    pub(super) fn merge(&mut self, other: &Self) {
        other.0.iter().for_each(|(part, degree)| self.raise(part.clone(), *degree));
    }
}

/// What the swarm is meant to provide when the question is asked. A command cannot repair it by giving any of it up.
pub(super) struct Expected {
    /// The services that have clients, and those that are meant to have tasks.
    services: Parts,
    requests: Vec<Probe>,
    /// The data that each service must not leave behind.
    volumes: BTreeMap<Arc<str>, Copies>,
}

impl Expected {
    pub(super) fn of(cx: &Context<'_>, statuses: &[ServiceStatus]) -> Self {
        let requests =
            external_requests(cx, |sent| command::is_recent(cx, sent.at) && !ports::was_made_private(cx, sent.to.1));
        let mut expected = Self { services: Parts::new(), requests, volumes: BTreeMap::new() };
        for status in statuses {
            let name = &status.name;
            expected.services.extend(status.has_clients.then(|| Part::Clients(name.clone())));
            let Some(service) = cx.service(name) else { continue };
            if service.spec.mode != (Mode::Replicated { replicas: 0 }) {
                expected.services.insert(Part::Tasks(name.clone()));
            }
        }
        // A new leader can take a service from its data, so the data counts without a leader too.
        cx.with_known_state(|known| {
            let services = statuses.iter().filter_map(|status| known.service(&status.name));
            expected.volumes.extend(services.map(|service| (service.name().clone(), reachable_data(known, service))));
        });
        expected.volumes.retain(|_, data| !data.is_empty());
        expected
    }

    /// The harm to the services of these parts, and to everything that is not a service.
    pub(super) fn survey(&self, cx: &Context<'_>, parts: &Parts) -> Harm {
        let names: BTreeSet<&Arc<str>> = parts.iter().filter_map(Part::service).collect();
        let statuses = status::statuses(cx, |service| names.contains(service.name()));
        let mut harm = self.harm(cx, &statuses);
        for part in parts.intersection(&self.services).filter(|part| is_given_up(cx, &statuses, part)) {
            harm.raise(part.clone(), TOTAL);
        }
        harm
    }

    /// The harm to the services that have these statuses, and to everything that is not a service.
    pub(super) fn harm(&self, cx: &Context<'_>, statuses: &[ServiceStatus]) -> Harm {
        let mut harm = Harm::default();
        if !cx.swarm.hosts.is_empty() && !accepts_writes(cx) {
            harm.raise(Part::ControlPlane, TOTAL);
        }
        let flapping = cx.world.env.flaps.pairs().filter(|(a, b)| cx.swarm.contains(*a) && cx.swarm.contains(*b));
        harm.raise(Part::FlappingLink, flapping.count());
        for status in statuses {
            let [clients, tasks] = Part::of_service(&status.name);
            let degree = match status.serving {
                Serving::Starting | Serving::Nothing => TOTAL,
                _ if status.restarts.is_some() && !has_earlier_tasks(cx, &status.name) => TOTAL,
                Serving::Partly => 2,
                _ if status.restarts.is_some() || proxy::routes_at_random(cx, &status.name) => 2,
                _ if status.has_clients && will_refuse_requests(cx, &status.name) => 2,
                Serving::Slowly => 1,
                Serving::Running | Serving::All => 0,
            };
            harm.raise(if status.has_clients { clients } else { tasks.clone() }, degree);
            harm.raise(tasks, usize::from(has_task_trouble(cx, status)));
        }
        let mut prober = Prober::new(cx.world);
        for request in self.requests.iter().filter(|request| prober.send(request).result == ProbeResult::Failed) {
            harm.raise(Part::Requests(request.to.1), TOTAL);
        }
        for (name, volumes) in &self.volumes {
            let mut running = cx.service(name).map(|service| cx.running(service)).unwrap_or_default();
            running.retain(|(_, container)| container.is_in_service(cx.world.now()));
            let mut left = if running.is_empty() { BTreeMap::new() } else { volumes.clone() };
            for (host, container) in running {
                let paths: Vec<String> = container.mounts.iter().filter_map(|own| container.host_path(own)).collect();
                left.retain(|(id, path), mount| {
                    let copy = mount.copy_on(cx.world.host(*id));
                    !paths.contains(path)
                        || !mount.copy_on(host).has_data_of(&copy)
                        || copy.is_ignored_by(host, container)
                });
            }
            harm.raise(Part::Data(name.clone()), left.len());
        }
        harm
    }
}

/// Local volumes and folders, by host and path.
type Copies = BTreeMap<(HostId, String), DataMount>;

/// The data that a service uses or has used on the swarm's members, and on hosts that can join it again. No update can
/// keep the database in an anonymous volume, so that only gets a warning.
fn reachable_data(cx: &Context<'_>, service: &Service) -> Copies {
    let mut copies = Copies::new();
    let containers = cx.tasks(service).filter_map(|task| cx.host_of(task).zip(cx.container_of(task)));
    for (host, container) in containers {
        for mount in DataMount::of_container(host, container).into_iter().filter(|mount| mount.scope != Scope::Shared) {
            let copy = mount.copy_on(host);
            if mount.is_valuable(&copy) && (container.runs() || (copy.has_files && mount.scope == Scope::Node)) {
                copies.insert((host.id, mount.path.clone()), mount);
            }
        }
    }
    for mount in data::mounts(cx, service).into_iter().filter(|mount| mount.scope == Scope::Node) {
        if let Some(home) = mount.home(data::hosts(cx)).filter(|home| mount.is_valuable(home)) {
            copies.insert((home.host.id, mount.path.clone()), mount);
        }
    }
    copies.retain(|(id, _), _| {
        let host = cx.world.host(*id);
        (cx.swarm.contains(*id) && cx.node_of(host).is_some()) || membership::readmission(cx, host).is_some()
    });
    copies
}

/// Whether a service has been removed, scaled to zero or closed to its clients.
fn is_given_up(cx: &Context<'_>, statuses: &[ServiceStatus], part: &Part) -> bool {
    match part {
        Part::Clients(name) => !statuses.iter().any(|status| status.name == *name && status.has_clients),
        Part::Tasks(name) => cx.service(name).is_none_or(|own| own.spec.mode == Mode::Replicated { replicas: 0 }),
        _ => false,
    }
}

/// Whether tasks of an earlier spec still run, and so serve while those of the present one restart.
fn has_earlier_tasks(cx: &Context<'_>, name: &str) -> bool {
    let Some(service) = cx.service(name) else { return false };
    cx.running(service).iter().any(|(_, container)| *container.spec() != service.spec.task.api.container_spec)
}

/// Whether a task is on its way that will get requests before it listens. That is too short for a survey to see.
fn will_refuse_requests(cx: &Context<'_>, name: &str) -> bool {
    let Some(service) = cx.service(name) else { return false };
    let is_on_its_way = |task: &Task| {
        let TaskStatus { state, err, .. } = &task.status;
        (TaskState::Assigned..TaskState::Running).contains(state) && err.is_none() && task.desired <= TaskState::Running
    };
    let is_late = |container: &Container| container.health.is_none() && container.time_to_listen() > Duration::ZERO;
    let mut reachable =
        cx.tasks(service).filter(|task| cx.host_of(task).is_some_and(|host| host.daemon == DaemonState::Running));
    reachable.any(is_on_its_way) && cx.running(service).first().is_some_and(|(_, container)| is_late(container))
}

fn has_task_trouble(cx: &Context<'_>, status: &ServiceStatus) -> bool {
    let Some(service) = cx.service(&status.name) else { return status.is_short };
    cx.is_paused(service)
        || replicas::unsettled(cx, service).is_some()
        || service::task_findings(cx, service, &|_| true).iter().any(|finding| finding.severity == Severity::Error)
}
