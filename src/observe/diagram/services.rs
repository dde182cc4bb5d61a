//! The services of a diagram: what the leader of their swarm reports, and how many containers run.

use super::rollout::Rollout;
use super::swarms::{SwarmView, index_of};
use super::{Inventory, Name};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::serving::known_state;
use crate::swarm::controlapi;
use crate::swarm::object::{Service, Task, TaskState};
use crate::swarm::store::State;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Every task is pending for a moment. Without a reason, that is a problem only after this long.
const SCHEDULING: Duration = Duration::from_secs(2);

#[derive(Default, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) struct ServiceSummary {
    pub name: Name,
    /// An index into the swarms. `None` for the containers that a host outside any swarm has yet to stop.
    pub swarm: Option<usize>,
    #[serde(skip)]
    pub reported: Option<Arc<Service>>,
    colour: usize,
    /// The running and desired tasks, as in `docker service ls`. `None` without a leader.
    pub replicas: Option<(u64, u64)>,
    /// The containers that run.
    pub actual: u64,
    /// The tasks that wait for the scheduler.
    pending: usize,
    pub problems: Vec<ServiceProblem>,
    /// The ports that it publishes on the routing mesh.
    ports: Vec<u16>,
    pub update: Option<Rollout>,
}

/// Failed or pending tasks with their reason, or a volume that is left behind.
#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub(crate) struct ServiceProblem {
    pub kind: ProblemKind,
    pub text: String,
}

#[derive(Clone, Copy, PartialEq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum ProblemKind {
    Failed,
    Pending,
    Volume,
}

pub(super) fn is_pending(task: &Task) -> bool {
    task.desired <= TaskState::Complete && task.status.state <= TaskState::Pending
}

impl Inventory<'_> {
    /// The services of each swarm in turn.
    pub fn services(&self) -> Vec<ServiceSummary> {
        let mut services: BTreeMap<(Option<usize>, &Name), ServiceSummary> = BTreeMap::new();
        for (index, swarm) in self.swarms.iter().enumerate() {
            let Some(state) = swarm.reported else { continue };
            for service in state.services.values() {
                services.insert((Some(index), service.name()), self.reported_service(index, service, state));
            }
        }
        for host in self.world.hosts() {
            let swarm = index_of(&self.swarms, host.id);
            let running = host.engine.containers.values().filter(|container| container.runs());
            for name in running.filter_map(|container| Some(&container.task()?.service_name)) {
                services.entry((swarm, name)).or_insert_with(|| self.summary(swarm, name)).actual += 1;
            }
        }
        for left in &self.volumes.left_behind {
            let service = services.get_mut(&(Some(left.swarm), &left.service));
            let problems = service.map(|service| &mut service.problems);
            if let Some(problems) = problems.filter(|known| known.iter().all(|it| it.kind != ProblemKind::Volume)) {
                let (from, to) = (self.name(left.from), self.name(left.to));
                let text = self.render(&t!(picture_service_volume, volume = left.volume, from, to));
                problems.push(ServiceProblem { kind: ProblemKind::Volume, text });
            }
        }
        services.into_values().collect()
    }

    /// Like [`Self::services`], with the last committed specification of each service whose swarm has no leader.
    pub fn last_known_services(&self) -> Vec<ServiceSummary> {
        let mut services = self.services();
        for (index, swarm) in self.swarms.iter().enumerate().filter(|(_, swarm)| swarm.reported.is_none()) {
            let own = self.world.only(&swarm.assessment.swarm);
            let Some(state) = known_state(&own, &swarm.assessment.swarm) else { continue };
            for service in state.services.values() {
                let key = (Some(index), service.name());
                let found = services.binary_search_by(|other| (other.swarm, &other.name).cmp(&key));
                let at = found.unwrap_or_else(|at| {
                    services.insert(at, self.summary(Some(index), service.name()));
                    at
                });
                services[at].reported = Some(service.clone());
            }
        }
        services
    }

    fn summary(&self, swarm: Option<usize>, name: &Name) -> ServiceSummary {
        let colour = self.options.colours.get(name).copied().unwrap_or(0);
        ServiceSummary { name: name.clone(), swarm, colour, ..ServiceSummary::default() }
    }

    fn reported_service(&self, index: usize, service: &Arc<Service>, state: &State) -> ServiceSummary {
        let (swarm, counts) = (&self.swarms[index], controlapi::counts(service, state));
        let ports = service.endpoint.ports.iter().flat_map(|ports| ports.iter()).filter(|port| port.ingress);
        let pending: Vec<&Arc<Task>> = state.tasks_of_service(service.key).filter(|task| is_pending(task)).collect();
        let count = pending.len();
        let is_late = |task: &&Arc<Task>| swarm.now - task.meta.created_at >= SCHEDULING;
        let waiting = match pending.iter().find_map(|task| task.status.err.as_ref()) {
            Some(reason) => Some(t!(picture_service_pending_because, count, reason)),
            None => pending.iter().any(is_late).then(|| t!(picture_service_pending, count)),
        };
        let problems = [(ProblemKind::Failed, failed(swarm, service, state)), (ProblemKind::Pending, waiting)];
        let problem = |(kind, text): (_, Option<Text>)| Some(ServiceProblem { kind, text: self.render(&text?) });
        ServiceSummary {
            reported: Some(service.clone()),
            replicas: Some((counts.running_tasks, counts.desired_tasks)),
            pending: count,
            problems: problems.into_iter().filter_map(problem).collect(),
            ports: ports.map(|port| port.published).filter(|port| *port != 0).collect(),
            update: swarm.rollouts.get(&service.key).cloned(),
            ..self.summary(Some(index), service.name())
        }
    }
}

/// Counts the slots with a failure, and gives the reason of the latest.
fn failed(swarm: &SwarmView<'_>, service: &Service, state: &State) -> Option<Text> {
    let tasks = || state.tasks_of_service(service.key).filter(|task| swarm.failures.contains_key(&task.key));
    let latest = tasks().max_by_key(|task| task.age_stamp())?;
    Some(t!(picture_service_failed, count = tasks().count(), reason = swarm.failures[&latest.key].summary()))
}
