//! Follows the updates of a run, because the store keeps only the last one of each service that still exists.

use super::{Cutoff, MissedRelease};
use crate::engine::Time;
use crate::observe::release::{Release, ReleaseState};
use crate::swarm::object::{Id, Mode, Service, ServiceKey, ServiceSpec};
use crate::swarm::store::{ReleaseRecord, Releases, State};
use crate::swarm::world::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An update or a rollback that a user asked for. A scaling during it, or any request that keeps its tasks, belongs to it.
#[derive(Clone, Debug)]
pub(in crate::scenario::run) struct Update {
    /// As it was last seen.
    pub(super) service: Arc<Service>,
    pub(super) record: Arc<ReleaseRecord>,
    pub(super) replaced: Arc<ServiceSpec>,
    pub(super) service_created_at: Time,
    /// When another update followed, or the service or the run ended.
    pub(super) ended_at: Time,
    /// It ended with its service.
    pub(super) is_removed: bool,
    pub(super) delivery: Delivery,
    pub(in crate::scenario::run) missed: Option<MissedRelease>,
}

/// Whether every replica had run an update's spec when the update ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    Incomplete,
    /// They had, but its tasks kept failing, or no leader was left to monitor them.
    Doubtful,
    Complete,
}

impl Update {
    pub(super) fn release<'a>(&'a self, store: &'a State) -> Release<'a> {
        Release::replaced(store, &self.service, &self.record)
    }

    pub(in crate::scenario::run) fn service_name(&self) -> &Arc<str> {
        self.service.name()
    }

    pub(in crate::scenario::run) fn requested_at(&self) -> Time {
        self.record.requested_at
    }

    /// False for a deployment of the same file.
    pub(in crate::scenario::run) fn changes_spec(&self) -> bool {
        self.record.spec.api != self.replaced.api
    }

    pub(in crate::scenario::run) fn has_new_tasks(&self) -> bool {
        !has_same_tasks(&self.replaced, &self.record.spec)
    }

    /// Whether it has yet to replace or to start a task. One that only monitors its tasks has delivered them.
    fn is_unfinished(&self, store: &State) -> bool {
        let release = self.release(store);
        release.state() == ReleaseState::UnderWay
            && (release.has_outdated_task() || (self.has_new_tasks() && !store.is_converged(&self.service)))
    }

    /// Whether a later record of its service is still about this update.
    fn continues_with(&self, record: &ReleaseRecord, store: &State) -> bool {
        if record.requested_at == self.record.requested_at {
            return true;
        }
        self.record.failure.is_none()
            && has_same_tasks(&self.record.spec, &record.spec)
            && (self.is_unfinished(store) || self.is_suspended())
    }

    /// Whether it was cut short by a scaling to 0, after which it only seems to have arrived.
    fn is_suspended(&self) -> bool {
        self.missed.is_some() && is_empty(&self.service.spec)
    }

    /// Takes over the newest record that is about this update.
    fn follow(&mut self, world: &World, store: &State, service: &Arc<Service>, record: &Arc<ReleaseRecord>) {
        let is_emptied = is_empty(&service.spec) && !is_empty(&self.service.spec);
        if is_emptied && self.missed.is_none() && record.requested_at != self.record.requested_at {
            self.missed = Some(MissedRelease::new(world, store, self, Cutoff::ScaledToZero));
        }
        self.service = service.clone();
        self.record = record.clone();
        if record.failure.is_some() && !self.missed.as_ref().is_some_and(|missed| missed.state.has_failed()) {
            self.missed = Some(MissedRelease::new(world, store, self, Cutoff::EndOfRun));
        }
    }

    fn end(&mut self, world: &World, store: &State) {
        let release = self.release(store);
        let is_unmonitored = release.rollout().is_running() && world.swarm_leader().is_none();
        self.delivery = if release.state().has_failed() || self.is_unfinished(store) || self.is_suspended() {
            Delivery::Incomplete
        } else if self.has_new_tasks() && (is_unmonitored || has_crash_loop(release)) {
            Delivery::Doubtful
        } else {
            Delivery::Complete
        };
        self.ended_at = world.now();
    }

    /// Ends it when no later update can take its place.
    fn end_for_good(&mut self, world: &World, store: &State, cutoff: Cutoff) {
        self.is_removed = cutoff == Cutoff::Removal;
        self.end(world, store);
        if self.delivery == Delivery::Incomplete && self.missed.is_none() {
            self.missed = Some(MissedRelease::new(world, store, self, cutoff));
        }
    }
}

fn has_same_tasks(a: &ServiceSpec, b: &ServiceSpec) -> bool {
    a.task.api == b.task.api && a.task.ports == b.task.ports
}

fn is_empty(spec: &ServiceSpec) -> bool {
    spec.mode == Mode::Replicated { replicas: 0 }
}

fn has_crash_loop(release: Release<'_>) -> bool {
    let mut slots = BTreeSet::new();
    release.troubled_tasks().any(|task| !slots.insert(task.slot))
}

/// A service that exists.
#[derive(Clone, Copy, Debug)]
struct Followed {
    id: Id,
    created_at: Time,
    /// An index of [`ReleaseLog::updates`].
    last_update: Option<usize>,
}

/// The updates of a run, oldest first.
#[derive(Clone, Debug, Default)]
pub(in crate::scenario) struct ReleaseLog {
    revision: u64,
    known: Releases,
    services: BTreeMap<ServiceKey, Followed>,
    updates: Vec<Update>,
}

impl ReleaseLog {
    /// Must be called after every event, so that it sees a removed service before Swarm has removed its tasks.
    #[inline]
    pub(in crate::scenario) fn follow(&mut self, world: &World) {
        if self.revision != world.env.changes.reported {
            self.revision = world.env.changes.reported;
            self.read(world);
        }
    }

    fn read(&mut self, world: &World) {
        let Some(store) = world.last_committed() else { return };
        for key in store.changed_releases(&mut self.known) {
            let service = store.services.get(key);
            if let Some(followed) = self.services.get(&key).copied()
                && service.is_none_or(|service| service.id != followed.id)
            {
                self.services.remove(&key);
                if let Some(index) = followed.last_update {
                    self.updates[index].end_for_good(world, store, Cutoff::Removal);
                }
            }
            if let Some((service, record)) = service.zip(store.release_record(key)) {
                self.read_service(world, store, service, record);
            }
        }
    }

    fn read_service(&mut self, world: &World, store: &State, service: &Arc<Service>, record: &Arc<ReleaseRecord>) {
        let new = Followed { id: service.id, created_at: world.now(), last_update: None };
        let followed = self.services.entry(service.key).or_insert(new);
        let Some(replaced) = &record.replaced else { return };
        // A service returns if the swarm is restored from a backup.
        let last = followed.last_update.or_else(|| self.updates.iter().rposition(|it| it.service.id == service.id));
        let index = match last {
            Some(index) if self.updates[index].continues_with(record, store) => index,
            _ => {
                if let Some(index) = followed.last_update {
                    self.updates[index].end(world, store);
                }
                self.updates.push(Update {
                    service: service.clone(),
                    record: record.clone(),
                    replaced: replaced.clone(),
                    service_created_at: followed.created_at,
                    ended_at: Time::MAX,
                    is_removed: false,
                    delivery: Delivery::Incomplete,
                    missed: None,
                });
                self.updates.len() - 1
            }
        };
        followed.last_update = Some(index);
        self.updates[index].follow(world, store, service, record);
    }

    /// The releases that did not arrive, oldest first.
    pub(in crate::scenario) fn into_missed(mut self, world: &World) -> Vec<MissedRelease> {
        let mut missed = Vec::from_iter(self.finish(world).into_iter().filter_map(|update| update.missed));
        missed.sort_by_key(|release| release.at);
        missed
    }

    pub(in crate::scenario::run) fn finish(&mut self, world: &World) -> Vec<Update> {
        self.read(world);
        if let Some(store) = world.last_committed() {
            for index in self.services.values().filter_map(|followed| followed.last_update) {
                self.updates[index].end_for_good(world, store, Cutoff::EndOfRun);
            }
        }
        std::mem::take(&mut self.updates)
    }
}
