//! The releases of a run that did not arrive, and the faults and commands around them.

use crate::engine::Time;
use crate::observe::faults::{self, FaultKind};
use crate::observe::log_errors::{abridged, last_error, probe_output};
use crate::observe::release::{Release, ReleaseState};
use crate::scenario::built_in_images;
use crate::swarm::daemon::image::{Hosts, ImageBehaviour, tagged};
use crate::swarm::object::Service;
use crate::swarm::store::{ReleaseRecord, State};
use crate::swarm::world::World;
use std::sync::Arc;

/// Maximum number of characters that are quoted from a container.
const QUOTED_CHARS: usize = 240;
/// The prefix of the catalogue's deliberately faulty images.
const FAULTY_IMAGES: &str = "swarmlab/";

/// A release that Swarm paused or rolled back, or that was under way when the run ended.
#[derive(Clone, Debug)]
pub(crate) struct MissedRelease {
    pub(crate) at: Time,
    /// As it was then.
    pub(crate) service: Arc<Service>,
    pub(crate) state: ReleaseState,
    /// Names the task that failed, and its error.
    pub(crate) error: Option<String>,
    pub(super) record: ReleaseRecord,
    /// The last error of that task's health check or log.
    pub(super) output: Option<String>,
    pub(super) has_faulty_image: bool,
    /// A fault that was in force could reach that task.
    pub(super) met_fault: bool,
    /// Some replicas ran it, and none had failed.
    pub(super) is_progressing: bool,
}

impl MissedRelease {
    fn new(world: &World, store: &State, service: &Arc<Service>) -> Option<Self> {
        let release = Release::of(store, service);
        let record = release.record()?;
        let state = release.state();
        let failed = release.failed_task(world);
        let host = failed.and_then(|task| store.nodes.get(task.node?)).map(|node| node.host);
        let met_fault = faults::in_force(world).iter().any(|fault| match host {
            Some(host) if state.has_failed() => fault.kind == FaultKind::Registry || fault.hosts.contains(&host),
            _ => true,
        });
        let container = release.failed_container(world);
        let output = container.and_then(|container| probe_output(container).or_else(|| last_error(container)));
        Some(Self {
            at: world.now(),
            service: service.clone(),
            state,
            error: release.error(world).map(|error| error.to_string()),
            record: record.clone(),
            output: output.map(|output| abridged(output.trim(), QUOTED_CHARS)),
            has_faulty_image: has_faulty_image(world, record),
            met_fault,
            is_progressing: failed.is_none() && release.has_running_task(),
        })
    }

    pub(super) fn image(&self) -> &str {
        &self.record.spec.task.image
    }

    /// Follows the name of the service.
    pub(super) fn message(&self) -> String {
        let kind = if self.record.is_rollback { "rollback" } else { "update" };
        let release = format!("its {kind} to {}", tagged(self.image()));
        let outcome = match self.state {
            ReleaseState::RolledBack => format!("Swarm rolled back {release}"),
            ReleaseState::Paused => format!("Swarm paused {release}"),
            ReleaseState::Arrived | ReleaseState::UnderWay => format!("{release} had not arrived when the run ended"),
        };
        match &self.error {
            Some(error) => format!("{outcome}, because {error}"),
            None => outcome,
        }
    }

    fn is_same(&self, service: &Service, record: &ReleaseRecord) -> bool {
        self.service.id == service.id && self.record.requested_at == record.requested_at
    }

    /// Whether a later request has removed the service, resumed its update or released something else.
    pub(super) fn is_superseded(&self, store: &State) -> bool {
        let Some(service) = store.services.get(self.service.key).filter(|own| own.id == self.service.id) else {
            return true;
        };
        let Some(record) = store.release_record(service.key).filter(|it| !self.is_same(service, it)) else {
            return false;
        };
        // Scaling the restored spec does nothing about the release, but deploying that spec again withdraws it.
        let restored = &self.service.spec;
        self.state == ReleaseState::Paused
            || record.spec.task.api != restored.task.api
            || record.spec.api == restored.api
    }
}

/// Whether the scenario has made the release's image fail.
fn has_faulty_image(world: &World, record: &ReleaseRecord) -> bool {
    let image = &record.spec.task.image;
    let behaviour = world.env.catalogue.behaviour(image);
    // A real image, such as alpine, exits by its nature. The lab's own images exist only to fail.
    let is_real = !image.starts_with(FAULTY_IMAGES);
    let natural = if is_real { built_in_images().behaviour(image) } else { Default::default() };
    if has_new_flaw(failures(&behaviour), failures(&natural)) {
        return true;
    }
    let Some(replaced) = &record.replaced else { return false };
    let earlier = world.env.catalogue.behaviour(&replaced.task.image);
    has_new_obstacle(&behaviour, &earlier) && has_new_obstacle(&behaviour, &natural)
}

/// The traits with which no spec can keep a container running.
fn failures(image: &ImageBehaviour) -> [bool; 5] {
    [image.exit.is_some(), image.missing, image.never_ready, image.never_healthy, image.unhealthy_after.is_some()]
}

/// The traits that may only describe an application, if its earlier image had them too.
fn obstacles(image: &ImageBehaviour) -> [bool; 3] {
    [image.needs_login, image.memory_growth > 0, image.reachable_from != Hosts::All]
}

fn has_new_obstacle(image: &ImageBehaviour, other: &ImageBehaviour) -> bool {
    has_new_flaw(obstacles(image), obstacles(other)) || image.lacks.iter().any(|file| !other.lacks.contains(file))
}

fn has_new_flaw<const N: usize>(flaws: [bool; N], known: [bool; N]) -> bool {
    flaws.into_iter().zip(known).any(|(has_it, is_known)| has_it && !is_known)
}

/// Follows a run, because a later release replaces the record of a failed one.
#[derive(Clone, Debug, Default)]
pub(super) struct ReleaseLog {
    revision: u64,
    failures: u64,
    failed: Vec<MissedRelease>,
}

impl ReleaseLog {
    /// Must be called after every event.
    #[inline]
    pub(super) fn follow(&mut self, world: &World) {
        if self.revision != world.env.changes.belief {
            self.revision = world.env.changes.belief;
            self.read(world);
        }
    }

    fn read(&mut self, world: &World) {
        let Some(store) = world.swarm_leader().map(|(_, leader)| &*leader.state) else { return };
        if std::mem::replace(&mut self.failures, store.failed_releases()) == self.failures {
            return;
        }
        for service in store.services.values() {
            let Some(record) = store.release_record(service.key).filter(|it| it.failure.is_some()) else { continue };
            if !self.failed.iter().rev().any(|known| known.is_same(service, record)) {
                self.failed.extend(MissedRelease::new(world, store, service));
            }
        }
    }

    /// The releases that have failed, and then those that are still under way.
    pub(super) fn finish(&mut self, world: &World) -> Vec<MissedRelease> {
        self.read(world);
        let mut missed = std::mem::take(&mut self.failed);
        let Some(store) = world.last_committed() else { return missed };
        for service in store.services.values().filter(|service| is_unfinished(store, service)) {
            missed.extend(MissedRelease::new(world, store, service));
        }
        missed
    }
}

/// Whether an update has yet to replace or to start a task. One that only monitors its tasks has delivered them.
fn is_unfinished(store: &State, service: &Service) -> bool {
    let release = Release::of(store, service);
    let Some(replaced) = release.record().and_then(|record| record.replaced.as_ref()) else { return false };
    let has_new_tasks = replaced.task.api != service.spec.task.api;
    release.state() == ReleaseState::UnderWay
        && (release.has_outdated_task() || (has_new_tasks && !store.is_converged(service)))
}
