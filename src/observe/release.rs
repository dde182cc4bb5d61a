//! What became of the last spec that a user gave a service. Conditions, `why`, reports, drills and lessons ask here.
//!
//! Docker's update status cannot tell: a second updater overwrites `rollback_completed` with `completed`
//! (control-plane.md §6.4), and an update that ignores its failures completes without a working task.

mod stall;

pub(crate) use stall::Stall;

use crate::engine::{Record, Time};
use crate::i18n::{Text, t};
use crate::observe::words::docker_name_of;
use crate::swarm::daemon::engine::Container;
use crate::swarm::object::{Service, Task, TaskState, UpdateConfig, UpdateOrder, UpdateState};
use crate::swarm::orchestrator::DirtyTest;
use crate::swarm::store::{ReleaseRecord, State};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;

/// The least alarming first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ReleaseState {
    /// Every replica has run it. A user's own rollback arrives too.
    #[default]
    Arrived,
    /// It may be [stalled](Release::stall).
    UnderWay,
    Paused,
    /// Swarm has restored the earlier spec, although it may still be replacing tasks.
    RolledBack,
}

impl ReleaseState {
    /// The values of the field `release`.
    pub(crate) const NAMES: [&str; 4] = ["arrived", "under_way", "paused", "rolled_back"];

    pub(crate) fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }

    /// Whether Swarm has given up on it.
    pub(crate) fn has_failed(self) -> bool {
        self >= Self::Paused
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Progress {
    Running,
    Paused,
    /// It has completed, or no task had to be replaced.
    #[default]
    Ended,
}

/// A service's last update or rollback, whether or not it has ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rollout {
    pub(crate) is_rollback: bool,
    pub(crate) config: UpdateConfig,
    pub(crate) progress: Progress,
}

impl Rollout {
    /// The word with which the flags of its settings start.
    pub(crate) fn kind(self) -> &'static str {
        if self.is_rollback { "rollback" } else { "update" }
    }

    pub(crate) fn starts_first(self) -> bool {
        self.config.order == UpdateOrder::StartFirst
    }

    pub(crate) fn is_running(self) -> bool {
        self.progress == Progress::Running
    }
}

/// The last spec that a user gave a service.
#[derive(Clone, Copy)]
pub(crate) struct Release<'a> {
    store: &'a State,
    service: &'a Service,
    /// A job has none, because it has no rollout.
    record: Option<&'a ReleaseRecord>,
}

impl<'a> Release<'a> {
    pub(crate) fn of(store: &'a State, service: &'a Service) -> Self {
        Self { store, service, record: store.release_record(service.key).map(|record| &**record) }
    }

    /// An earlier one, with the service as it was then. The store must not have acted on its successor yet.
    pub(crate) fn replaced(store: &'a State, service: &'a Service, record: &'a ReleaseRecord) -> Self {
        Self { store, service, record: Some(record) }
    }

    /// That of the service with this name in the leader's store.
    pub(crate) fn named(world: &'a World, name: &str) -> Option<Self> {
        let store = &world.swarm_leader()?.1.state;
        Some(Self::of(store, store.services_called(name).find(|service| **service.name() == *name)?))
    }

    pub(crate) fn record(self) -> Option<&'a ReleaseRecord> {
        self.record
    }

    pub(crate) fn state(self) -> ReleaseState {
        let Some(record) = self.record else { return ReleaseState::Arrived };
        if self.rolled_back_at().is_some() {
            return ReleaseState::RolledBack;
        }
        match self.rollout().progress {
            Progress::Paused => ReleaseState::Paused,
            Progress::Running => ReleaseState::UnderWay,
            // A scaling has cleared Docker's status, or has resumed the update in vain.
            Progress::Ended if record.failure.is_some() && !record.has_converged => ReleaseState::Paused,
            Progress::Ended if self.has_outdated_task() => ReleaseState::UnderWay,
            Progress::Ended if record.has_converged || self.store.is_converged(self.service) => ReleaseState::Arrived,
            Progress::Ended => ReleaseState::UnderWay,
        }
    }

    pub(crate) fn rollout(self) -> Rollout {
        let is_rollback = self.rolled_back_at().is_some() || self.record.is_some_and(|record| record.is_rollback);
        let progress = match self.service.update_status.as_ref().map(|status| status.state) {
            Some(UpdateState::Updating | UpdateState::RollbackStarted) => Progress::Running,
            Some(UpdateState::Paused | UpdateState::RollbackPaused) => Progress::Paused,
            Some(UpdateState::Completed | UpdateState::RollbackCompleted) | None => Progress::Ended,
        };
        let spec = &self.service.spec;
        Rollout { is_rollback, config: if is_rollback { spec.rollback } else { spec.update }, progress }
    }

    /// The rollout that was replacing tasks at a time since the release.
    pub(crate) fn rollout_at(self, time: Time) -> Rollout {
        match self.record {
            Some(record) if self.rolled_back_at().is_some_and(|at| time < at) => {
                Rollout { is_rollback: false, config: record.spec.update, progress: Progress::Ended }
            }
            _ => self.rollout(),
        }
    }

    /// The task whose failure should have ended the update, but let it stop the last old tasks.
    pub(crate) fn lost_race(self, world: &World) -> Option<&'a Task> {
        let running = || world.swarm_leader()?.1.leader.as_ref()?.update_race(self.service.key);
        let ended = self.service.update_status.as_ref().and_then(|status| status.failures?.race);
        self.store.tasks.get(ended.or_else(running)?).map(|task| &**task)
    }

    fn rolled_back_at(self) -> Option<Time> {
        let failure = self.record?.failure.as_ref()?;
        failure.rolled_back.then_some(failure.at)
    }

    fn wanted_tasks(self) -> impl Iterator<Item = &'a Task> {
        let tasks = self.store.tasks_of_service(self.service.key).map(|task| &**task);
        tasks.filter(|task| task.desired <= TaskState::Running)
    }

    /// Whether a task that is meant to run has another spec than the service.
    pub(crate) fn has_outdated_task(self) -> bool {
        let mut test = DirtyTest::new(self.service, self.store);
        self.wanted_tasks().any(|task| test.is_task_dirty(task))
    }

    /// Whether a task of the service's present spec runs, and is meant to.
    pub(crate) fn has_running_task(self) -> bool {
        let mut test = DirtyTest::new(self.service, self.store);
        self.wanted_tasks().any(|task| task.status.state == TaskState::Running && !test.is_task_dirty(task))
    }

    /// Its tasks that have ended by themselves or cannot start: the one that Swarm blamed, and then the newest first.
    pub(crate) fn troubled_tasks(self) -> impl Iterator<Item = &'a Task> {
        let blamed = self.record.and_then(|record| record.failure.as_ref()?.task.as_deref());
        let spec = self.record.map(|record| &record.spec.task.api);
        let tasks = self.store.tasks_of_service(self.service.key).rev().map(|task| &**task);
        blamed.into_iter().chain(tasks.filter(move |task| Some(&task.spec.api) == spec && has_trouble(task)))
    }

    /// The task that has stopped it or holds it up. Of several, one whose container can still say why it ended.
    pub(crate) fn failed_task(self, world: &World) -> Option<&'a Task> {
        if self.state() == ReleaseState::Arrived {
            return None;
        }
        let mut candidates = self.troubled_tasks().peekable();
        let first = candidates.peek().copied();
        candidates.find(|task| task.status.container.is_none() || container_of(world, task).is_some()).or(first)
    }

    /// Names [that task](Self::failed_task) and its error.
    pub(crate) fn error(self, world: &World) -> Option<Text> {
        let failed = self.failed_task(world)?;
        let task = docker_name_of(failed);
        let health = container_of(world, failed).and_then(|container| container.health.as_ref());
        Some(match failed.status.err.as_deref() {
            _ if health.is_some_and(|health| health.has_used_up_retries()) => t!(release_task_unhealthy, task),
            Some(error) if failed.status.state.is_terminal() => t!(release_task_failed, task, error),
            Some(error) => t!(release_task_blocked, task, error),
            None if failed.status.state == TaskState::Complete => t!(release_task_exited, task),
            None => t!(release_task_stopped, task),
        })
    }

    /// The container of [that task](Self::failed_task).
    pub(crate) fn failed_container(self, world: &World) -> Option<&Container> {
        container_of(world, self.failed_task(world)?)
    }
}

/// Whether a task has ended by itself, or cannot start.
fn has_trouble(task: &Task) -> bool {
    match task.status.state {
        TaskState::Complete | TaskState::Failed | TaskState::Rejected => true,
        state => state < TaskState::Running && task.desired <= TaskState::Running && task.status.err.is_some(),
    }
}

fn container_of<'w>(world: &'w World, task: &Task) -> Option<&'w Container> {
    let id = task.status.container?;
    world.hosts().iter().find_map(|host| host.engine.containers.get(&id))
}

/// The update state that a record of the trace sets. A `completed` that overwrites a rollback's state counts as the
/// rollback's.
pub(crate) fn traced_state(world: &World, record: &Record<TraceEvent>) -> Option<UpdateState> {
    let TraceEvent::Service { service, update: Some((state, _)), .. } = &record.what else { return None };
    if *state != UpdateState::Completed {
        return Some(*state);
    }
    let earlier = world.env.trace.back_from(record.at).skip_while(|other| other.event != record.event);
    for other in earlier {
        match &other.what {
            TraceEvent::Service { service: key, .. } if key != service => {}
            TraceEvent::Service { update: Some((UpdateState::Completed, _)), .. } => {}
            TraceEvent::Service { update: None | Some((UpdateState::Updating | UpdateState::Paused, _)), .. } => break,
            TraceEvent::Service { .. } => return Some(UpdateState::RollbackCompleted),
            _ => {}
        }
    }
    Some(UpdateState::Completed)
}
