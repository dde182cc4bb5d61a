//! The services that are down, keep crashing or lack their data, for the verdict on a finished run.
//!
//! A sweep keeps no trace, so nothing here may depend on one.

use super::status::{self, ServiceStatus, Serving};
use crate::engine::Time;
use crate::observe::why::base::context::Context;
use crate::observe::why::base::question::Question;
use crate::observe::why::rules::services::storage;
use crate::observe::why::rules::tasks::failure;
use crate::swarm::daemon::engine::{Container, ContainerState};
use crate::swarm::daemon::image::facts::data::Store;
use crate::swarm::object::{Mode, Service, Task, TaskState};
use crate::swarm::world::{Fault, FaultRole, Injection, World};
use std::sync::Arc;

/// The exit statuses after SIGKILL and SIGTERM.
const SIGNALLED: [i32; 2] = [137, 143];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Harm {
    Down,
    /// It is down, and none of its tasks has ever been placed on a node.
    Unplaced,
    Crashing,
    DataLost,
}

/// A service with a harm.
#[derive(Clone, Debug)]
pub(crate) struct Casualty {
    pub(crate) service: Arc<Service>,
    pub(crate) harm: Harm,
    /// The harm did not begin before this time.
    pub(crate) since: Time,
}

/// The harmed services of the largest swarm. One that is scaled to zero, has finished or is still starting has no harm.
pub(crate) fn casualties(world: &World) -> Vec<Casualty> {
    let swarms = world.swarms();
    let Some(swarm) = swarms.iter().rev().max_by_key(|swarm| swarm.hosts.len()) else { return Vec::new() };
    let question = &Question::about(world);
    let world = world.only(swarm);
    let cx = Context::new(question, &world, swarm);
    let statuses = status::statuses(&cx, |service| service.spec.mode != Mode::Replicated { replicas: 0 });
    cx.with_known_state(|cx| {
        let Some(state) = cx.state else { return Vec::new() };
        let long_running =
            statuses.iter().filter_map(|status| of_status(cx, state.service_named(&status.name)?, status));
        let jobs = state.services.values().filter(|job| job.spec.mode.is_job() && !status::has_completed(state, job));
        long_running.chain(jobs.filter_map(|job| of_job(cx, job))).collect()
    })
}

fn of_status(cx: &Context<'_>, service: &Arc<Service>, status: &ServiceStatus) -> Option<Casualty> {
    let last_ended = || cx.tasks(service).filter(|task| task.status.state > TaskState::Running).max_by_key(|it| it.key);
    let is_crashing = status.restarts.is_some() && last_ended().is_some_and(|task| has_crashed(cx, task));
    // A task that succeeds and is restarted after a delay is a schedule.
    let is_resting = || !status.has_clients && last_ended().is_some_and(|task| failure::has_succeeded(cx, task));
    let harm = if is_crashing {
        Harm::Crashing
    } else if status.serving != Serving::Nothing || is_resting() {
        return Some(Casualty { service: service.clone(), harm: Harm::DataLost, since: loss_of_data(cx, service)? });
    } else if cx.tasks(service).all(|task| task.node.is_none()) {
        Harm::Unplaced
    } else {
        Harm::Down
    };
    Some(Casualty { service: service.clone(), harm, since: onset(cx, service, harm) })
}

/// A job is harmed if all that it has done is to fail.
fn of_job(cx: &Context<'_>, job: &Arc<Service>) -> Option<Casualty> {
    let iteration = job.job_status.map(|status| status.iteration);
    let own = || cx.tasks(job).filter(|task| task.job_iteration == iteration);
    let crashes = own().filter(|task| has_crashed(cx, task)).count();
    let is_retried = own().any(|task| task.status.state <= TaskState::Running && task.desired <= TaskState::Complete);
    let is_failing = crashes > usize::from(is_retried) && own().all(|task| task.status.state != TaskState::Complete);
    let harm = if is_retried { Harm::Crashing } else { Harm::Down };
    is_failing.then(|| Casualty { service: job.clone(), harm, since: onset(cx, job, harm) })
}

/// When a service got another database than its clients expect. That of a cache does not count.
fn loss_of_data(cx: &Context<'_>, service: &Service) -> Option<Time> {
    storage::lost_data(cx, service)?;
    let stores = cx.tasks(service).filter(|task| cx.container_of(task).and_then(Store::of_container).is_some());
    let histories = stores.filter_map(|task| cx.world.env.databases.of(task));
    histories.filter(|history| history.losses > 0).map(|history| history.latest.at).max()
}

fn failures<'a>(cx: &Context<'a>) -> impl Iterator<Item = &'a Injection> {
    cx.world.env.injections().filter(|injection| injection.role == FaultRole::Failure)
}

fn exit_of(container: &Container) -> Option<(Time, i32)> {
    let ContainerState::Exited { at, code } = container.state else { return None };
    Some((at, code))
}

/// Whether a task's program has failed, and neither a fault nor a signal from the user has ended it.
fn has_crashed(cx: &Context<'_>, task: &Task) -> bool {
    let Some((host, container)) = cx.host_of(task).zip(cx.container_of(task)) else { return false };
    let Some((started, (ended, code))) = container.started_at.zip(exit_of(container)) else { return false };
    let has_hit = |injection: &Injection| match *injection.fault {
        Fault::Crash { container: id, .. } | Fault::Unhealthy { container: id, .. } => id == container.id,
        _ => !injection.is_adjustment && injection.victims.hosts.contains(&host.id),
    };
    let is_signalled = SIGNALLED.contains(&code) && !container.oom_killed && !failure::is_unhealthy(container);
    task.status.state == TaskState::Failed
        && !is_signalled
        && !failures(cx).any(|injection| (started..=ended).contains(&injection.at) && has_hit(injection))
}

/// The latest of the events that can have begun a harm: the last change of the service, the first crash that can have
/// followed it, and whatever has stopped its tasks or cut them off.
fn onset(cx: &Context<'_>, service: &Service, harm: Harm) -> Time {
    let record = cx.state.and_then(|state| state.release_record(service.key));
    let changed = record.map_or(Time::ZERO, |record| record.requested_at);
    let (crashed, others): (Vec<&Task>, _) = cx.tasks(service).partition(|task| has_crashed(cx, task));
    let lifetime = crashed.iter().filter_map(|task| failure::lifetime(cx.container_of(task)?)).min();
    let mut since = changed + lifetime.unwrap_or_default();
    if harm != Harm::Crashing {
        let stops = others.iter().filter_map(|task| exit_of(cx.container_of(task)?)).map(|(at, _)| at);
        let is_cut_off = !cx.running(service).is_empty();
        let faults = failures(cx).filter(|fault| is_cut_off || fault.victims.services.contains(service.name()));
        since = stops.chain(faults.map(|fault| fault.at)).fold(since, Time::max);
    }
    // The time of a change is on the leader's clock.
    since.min(cx.world.now())
}
