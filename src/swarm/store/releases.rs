//! The last spec that a user gave each service, and how its rollout has fared.
//!
//! SwarmKit keeps no such record: a rollback discards the spec, and a later updater can overwrite the status
//! (control-plane.md §6.4). No component reads it.

use super::state::State;
use super::table::Table;
use crate::engine::Time;
use crate::swarm::object::{Mode, Service, ServiceKey, ServiceSpec, Task, TaskState, UpdateState};
use std::sync::Arc;

/// The record of each service. A clone is cheap.
#[derive(Clone, Debug, Default)]
pub(crate) struct Releases {
    of_service: Table<ServiceKey, Arc<ReleaseRecord>>,
    /// Whether a scaling has ever left a failed release in place.
    has_kept_failure: bool,
}

/// A request that created, updated or rolled back a service. Jobs have none. A scaling does not replace a failed one.
#[derive(Clone, Debug)]
pub(crate) struct ReleaseRecord {
    pub(crate) spec: Arc<ServiceSpec>,
    /// `None` if it created the service.
    pub(crate) replaced: Option<Arc<ServiceSpec>>,
    /// On the leader's clock.
    pub(crate) requested_at: Time,
    /// The user asked for a rollback.
    pub(crate) is_rollback: bool,
    /// Every replica has run since the rollout, so later trouble is not the release's.
    pub(crate) has_converged: bool,
    pub(crate) failure: Option<UpdateFailure>,
}

/// The failure action that an updater took.
#[derive(Clone, Debug)]
pub(crate) struct UpdateFailure {
    /// On the leader's clock.
    pub(crate) at: Time,
    /// Otherwise it paused.
    pub(crate) rolled_back: bool,
    /// The task that decided it. The task reaper soon removes the original.
    pub(crate) task: Option<Arc<Task>>,
}

impl State {
    pub(crate) fn release_record(&self, service: ServiceKey) -> Option<&Arc<ReleaseRecord>> {
        self.releases.of_service.get(service)
    }

    /// Whether a service was ever scaled after its release had failed. Before model 1.12, that cleared the failure.
    pub(crate) fn has_scaled_failed_release(&self) -> bool {
        self.releases.has_kept_failure
    }

    /// The services whose record differs from that in `known`, which is then brought up to date.
    pub(crate) fn changed_releases(&self, known: &mut Releases) -> Vec<ServiceKey> {
        let mut changed = Vec::new();
        if !self.releases.of_service.is_shared_with(&known.of_service) {
            self.releases.of_service.diff(&known.of_service, &mut |service| changed.push(service));
            *known = self.releases.clone();
        }
        changed
    }

    /// Whether a service has all its replicas, and each task that is meant to run does.
    pub(crate) fn is_converged(&self, service: &Service) -> bool {
        let least = match service.spec.mode {
            Mode::Replicated { replicas } => u64::from(replicas),
            _ => 1,
        };
        let counts = self.task_counts(service.key);
        let mut wanted = self.tasks_of_service(service.key).filter(|task| task.desired <= TaskState::Running);
        counts.desired >= least
            && counts.running >= counts.desired
            && wanted.all(|task| task.status.state == TaskState::Running)
    }

    /// Follows a write of a service, which must have been applied.
    pub(super) fn track_release(&mut self, old: Option<&Service>, new: &Service) {
        if new.spec.mode.is_job() {
            return;
        }
        let has_new_spec = old.is_none_or(|old| !Arc::ptr_eq(&old.spec, &new.spec));
        let state = update_state(new);
        if !has_new_spec && old.and_then(update_state) == state {
            return;
        }
        // A request keeps the spec that it replaces, whereas an updater's rollback discards it.
        let is_request = has_new_spec && (old.is_none() || new.previous_spec.is_some());
        let is_rollback = state == Some(UpdateState::RollbackStarted);
        let keeps_failure = is_request && !is_rollback && old.is_some_and(|old| self.scales_failed_release(old, new));
        self.releases.has_kept_failure |= keeps_failure;
        let mut record = match self.release_record(new.key) {
            Some(record) if !is_request || keeps_failure => ReleaseRecord::clone(record),
            _ => ReleaseRecord {
                spec: new.spec.clone(),
                replaced: old.map(|old| old.spec.clone()),
                requested_at: new.meta.updated_at,
                is_rollback,
                has_converged: false,
                failure: None,
            },
        };
        let rolled_back = has_new_spec && !is_request;
        let is_paused = matches!(state, Some(UpdateState::Paused | UpdateState::RollbackPaused));
        if record.failure.is_none() && (rolled_back || is_paused) {
            record.failure = Some(UpdateFailure { at: new.meta.updated_at, rolled_back, task: self.blamed_task(new) });
        }
        record.has_converged = !has_rollout(new) && (record.has_converged || self.is_delivered(new, &record));
        self.releases.of_service.put(new.key, Arc::new(record));
    }

    /// Whether a request only scales a service whose release has failed. One that changes nothing resumes a paused update.
    fn scales_failed_release(&self, old: &Service, new: &Service) -> bool {
        let Some(failure) = self.release_record(new.key).and_then(|record| record.failure.as_ref()) else {
            return false;
        };
        // The control API shares the task's spec only if at most the replica count changes.
        Arc::ptr_eq(&old.spec.task, &new.spec.task) && (failure.rolled_back || old.spec.mode != new.spec.mode)
    }

    /// Follows the start of a task, which must have been applied.
    pub(super) fn track_convergence(&mut self, service: ServiceKey) {
        let Some(record) = self.release_record(service).filter(|record| !record.has_converged) else { return };
        if self.services.get(service).is_some_and(|own| !has_rollout(own) && self.is_delivered(own, record)) {
            self.releases.of_service.update(service, |record| Arc::make_mut(record).has_converged = true);
        }
    }

    /// Whether every replica runs. After a failure, a scaling must also have resumed the update without a further one,
    /// because replicas that keep crashing can all run for a moment.
    fn is_delivered(&self, service: &Service, record: &ReleaseRecord) -> bool {
        if record.failure.is_none() {
            return self.is_converged(service);
        }
        let Some(status) = &service.update_status else { return false };
        let mut recent = self.tasks_of_service(service.key).filter(|task| task.status.applied_at >= status.started_at);
        self.is_converged(service) && !recent.any(|task| has_ended_by_itself(task))
    }

    pub(super) fn forget_release(&mut self, service: ServiceKey) {
        self.releases.of_service.remove(service);
    }

    /// The task with whose ID the status message ends.
    fn blamed_task(&self, service: &Service) -> Option<Arc<Task>> {
        let id = service.update_status.as_ref()?.failures?.task;
        self.tasks_of_service(service.key).rfind(|task| task.id == id).cloned()
    }
}

fn has_ended_by_itself(task: &Task) -> bool {
    matches!(task.status.state, TaskState::Complete | TaskState::Failed | TaskState::Rejected)
}

fn update_state(service: &Service) -> Option<UpdateState> {
    service.update_status.as_ref().map(|status| status.state)
}

/// Whether an update or a rollback has begun and not completed.
fn has_rollout(service: &Service) -> bool {
    !matches!(update_state(service), None | Some(UpdateState::Completed | UpdateState::RollbackCompleted))
}
