//! The status of each service for the verdict: what [its clients get](crate::observe::serving), and what its tasks do.

use crate::net::{HostId, Quality};
use crate::observe::serving::{self, Containers, DoubtfulReply, Misdirection, Replies, RouteResult, Survey};
use crate::observe::why::base::context::Context;
use crate::observe::why::rules::requests::timeout;
use crate::observe::why::rules::services::service;
use crate::observe::why::rules::tasks::failure;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::health::HealthStatus;
use crate::swarm::network::record::Endpoint;
use crate::swarm::object::{Mode, Service, Task, TaskState};
use crate::swarm::requests::activity::Ending;
use crate::swarm::store::State;
use crate::swarm::world::Probe;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What a service's clients get, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::observe::why) enum Serving {
    /// It has a running task, but no port to probe.
    Running,
    All,
    /// Its first tasks are on their way.
    Starting,
    Slowly,
    Partly,
    Nothing,
}

#[derive(Clone, Debug)]
pub(in crate::observe::why) struct ServiceStatus {
    pub(in crate::observe::why) name: Arc<str>,
    pub(in crate::observe::why) serving: Serving,
    pub(in crate::observe::why) has_clients: bool,
    /// Fewer containers run than it has replicas. This is known even without a leader.
    pub(in crate::observe::why) is_short: bool,
    /// The state in which its tasks keep ending, if a slot is in a restart loop.
    pub(in crate::observe::why) restarts: Option<TaskState>,
    /// The nodes at which every request fails, if none fails at any other.
    pub(super) failing_nodes: Vec<HostId>,
    /// The worst link that delays its requests.
    pub(super) poor_link: Option<(HostId, HostId)>,
    /// A link on which its requests time out, although a patient client may get through.
    pub(super) failing_link: Option<(HostId, HostId)>,
    pub(super) failed_probe: Option<Probe>,
    /// It keeps the verdict from saying that the service is serving.
    pub(super) doubtful: Option<DoubtfulReply>,
    pub(super) misdirection: Option<Misdirection>,
}

/// The status of each selected service that is meant to run, or that publishes a port.
///
/// Jobs and standalone containers have no status. The verdict names jobs only if nothing else is meant to run.
pub(in crate::observe::why) fn statuses(cx: &Context<'_>, selects: impl Fn(&Service) -> bool) -> Vec<ServiceStatus> {
    let all = serving::known_state(cx.world, cx.swarm).into_iter().flat_map(|state| state.services.values());
    let mut services = all.filter(|service| !service.spec.mode.is_job() && selects(service)).peekable();
    // A survey reads every container, and jobs leave many behind.
    if services.peek().is_none() {
        return Vec::new();
    }
    let Some(mut survey) = Survey::new(cx.world, cx.swarm) else { return Vec::new() };
    let statuses = services.filter_map(|service| status(cx, &mut survey, service)).collect();
    cx.probing.set(cx.probing.get() + survey.work());
    statuses
}

/// The names of the jobs that have a running container.
pub(super) fn running_jobs<'a>(cx: &Context<'a>) -> Vec<&'a Arc<str>> {
    let running = serving::running_containers(cx.world, cx.swarm);
    let services = serving::known_state(cx.world, cx.swarm).into_iter().flat_map(|state| state.services.values());
    services.filter(|job| job.spec.mode.is_job() && running.contains_key(&job.id)).map(|job| job.name()).collect()
}

/// The names of the jobs whose current iteration has completed.
pub(super) fn completed_jobs<'a>(cx: &Context<'a>) -> Vec<&'a Arc<str>> {
    let Some(state) = serving::known_state(cx.world, cx.swarm) else { return Vec::new() };
    state.services.values().filter(|job| has_completed(state, job)).map(|job| job.name()).collect()
}

/// Whether a service is a job whose current iteration has completed.
pub(super) fn has_completed(state: &State, job: &Service) -> bool {
    let Some(status) = job.job_status else { return false };
    let mut completed = 0;
    // The newest tasks are the likeliest to be unfinished.
    for task in state.tasks_of_service(job.key).rev().filter(|task| task.job_iteration == Some(status.iteration)) {
        if task.status.state == TaskState::Complete {
            completed += 1;
        } else if task.desired <= TaskState::Complete {
            return false;
        }
    }
    match job.spec.mode {
        Mode::ReplicatedJob { total, .. } => completed >= total,
        _ => completed > 0,
    }
}

fn status(cx: &Context<'_>, survey: &mut Survey<'_>, service: &Service) -> Option<ServiceStatus> {
    let mut traffic = survey.traffic(service);
    let routes = survey.routes(service);
    let has_clients = !routes.is_empty() || !traffic.answering.is_empty() || !traffic.failed.is_empty();
    let mut replies = Replies::default();
    let mut misdirection = None;
    for route in routes {
        match route.result() {
            RouteResult::Misdirected(found) => misdirection = Some(found.clone()),
            _ => replies.merge(route.replies),
        }
    }
    if misdirection.is_some() {
        // A load counts only the status, whichever route has answered.
        traffic.answering.clear();
    }
    traffic.merge(replies);
    let Replies { answering, failed, doubtful, is_slow, poor_link, .. } = traffic;
    let failing_link = match poor_link {
        Some((quality, ends)) if quality >= Quality::TooLossy => Some(ends),
        Some(_) => timeout::of_service(cx, service),
        None => None,
    };
    let containers = survey.containers(service);
    let serving = if !answering.is_empty() {
        let whole = if is_slow || poor_link.is_some() { Serving::Slowly } else { Serving::All };
        if failed.is_empty() && misdirection.is_none() && failing_link.is_none() { whole } else { Serving::Partly }
    } else if !has_clients && containers.iter().any(|(_, container)| is_ready(cx, container)) {
        Serving::Running
    } else if !has_clients && is_idle(cx, survey.state, service) {
        return None;
    } else if is_starting(cx, survey.state, service) {
        Serving::Starting
    } else {
        Serving::Nothing
    };
    let failing: BTreeSet<_> = failed.iter().map(|failure| failure.probe.to.0).collect();
    let mut failing_nodes = Vec::new();
    if failing.is_disjoint(&answering) {
        failing_nodes.extend(failing.into_iter().filter_map(|address| cx.world.env.net.host_at(address)));
    }
    Some(ServiceStatus {
        name: service.name().clone(),
        poor_link: poor_link.map(|(_, ends)| ends),
        failing_link,
        serving: under_overload(cx, containers).map_or(serving, |loaded| loaded.max(serving)),
        has_clients,
        is_short: matches!(service.spec.mode, Mode::Replicated { replicas } if containers.len() < replicas as usize),
        restarts: service::restart_loop(cx, service),
        failing_nodes,
        failed_probe: failed.into_iter().next().map(|failure| failure.probe),
        doubtful,
        misdirection,
    })
}

fn under_overload(cx: &Context<'_>, containers: &Containers<'_>) -> Option<Serving> {
    let servers: Vec<_> = containers.iter().map(|(host, container)| Endpoint::new(host.id, container.id)).collect();
    let endings = serving::overload::latest_endings(cx.world, &servers)?;
    Some(match endings.iter().filter(|ending| **ending != Ending::Served).count() {
        0 => Serving::Slowly,
        failed if failed < endings.len() => Serving::Partly,
        _ => Serving::Nothing,
    })
}

fn is_ready(cx: &Context<'_>, container: &Container) -> bool {
    container.paused.is_none() && cx.health(container).is_none_or(|health| health.status() == HealthStatus::Healthy)
}

/// Whether a service has completed and is not restarted, or is scaled to zero while no other is set up to use it.
fn is_idle(cx: &Context<'_>, state: &State, service: &Service) -> bool {
    if service.spec.mode == (Mode::Replicated { replicas: 0 }) {
        return !cx.has_client(service);
    }
    let tasks = || state.tasks_of_service(service.key);
    let has_completed = tasks().max_by_key(|task| task.key).is_some_and(|it| failure::has_succeeded(cx, it));
    has_completed && tasks().all(|task| task.desired > TaskState::Running)
}

/// Whether no task of a service has served or failed yet, and one is on its way.
fn is_starting(cx: &Context<'_>, state: &State, service: &Service) -> bool {
    let tasks = || state.tasks_of_service(service.key);
    let is_new = tasks().next().is_none() && matches!(service.spec.mode, Mode::Replicated { replicas: 1.. });
    let is_opening_ports = |task: &Task| {
        cx.container_of(task).is_some_and(|it| it.runs() && it.is_warming_up(cx.world.now()) && it.has_guessed_start())
    };
    cx.leader.is_some()
        && tasks().all(|task| task.status.state < TaskState::Running || is_opening_ports(task))
        && (is_new || tasks().any(|task| task.status.err.is_none() && task.desired == TaskState::Running))
}
