//! The releases of a run that did not arrive, and whether the scenario may pass nevertheless.

mod commands;
mod intent;
mod log;
mod rerun;
mod settings;

pub(super) use commands::ReleaseCommands;
pub(super) use intent::{Intent, Judgement};
pub(in crate::scenario) use log::ReleaseLog;
pub(super) use log::Update;
pub(super) use rerun::Reruns;

use crate::engine::Time;
use crate::observe::log_errors::{abridged, last_error, probe_output};
use crate::observe::release::ReleaseState;
use crate::scenario::built_in_images;
use crate::swarm::daemon::image::{Hosts, ImageBehaviour, tagged};
use crate::swarm::object::{Service, ServiceKey, Task};
use crate::swarm::store::{ReleaseRecord, State, Table};
use crate::swarm::world::World;
use std::sync::Arc;

/// Maximum number of characters that are quoted from a container.
const QUOTED_CHARS: usize = 240;
/// The prefix of the catalogue's deliberately faulty images.
const FAULTY_IMAGES: &str = "swarmlab/";

/// A release that Swarm paused or rolled back, or that was under way when the run or its service ended.
#[derive(Clone, Debug)]
pub(crate) struct MissedRelease {
    pub(crate) at: Time,
    /// As it was then.
    pub(crate) service: Arc<Service>,
    pub(crate) state: ReleaseState,
    /// Names the task that failed, and its error.
    pub(crate) error: Option<String>,
    record: Arc<ReleaseRecord>,
    /// The last error of that task's health check or log.
    pub(super) output: Option<String>,
    /// Its tasks that had ended or could not start.
    troubled_tasks: Vec<Task>,
    /// All services of the swarm, as they were then.
    services: Table<ServiceKey, Arc<Service>>,
    has_faulty_image: bool,
    /// Some replicas ran it, and none had failed.
    is_progressing: bool,
    /// Why it was given no more time, if it was under way.
    cutoff: Cutoff,
}

/// What ends the time in which an update can arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cutoff {
    EndOfRun,
    Removal,
    ScaledToZero,
}

impl Cutoff {
    fn clause(self) -> &'static str {
        match self {
            Self::EndOfRun => "when the run ended",
            Self::Removal => "when the service was removed",
            Self::ScaledToZero => "when the service was scaled to 0",
        }
    }
}

impl MissedRelease {
    fn new(world: &World, store: &State, update: &Update, cutoff: Cutoff) -> Self {
        let release = update.release(store);
        let container = release.failed_container(world);
        let output = container.and_then(|container| probe_output(container).or_else(|| last_error(container)));
        Self {
            at: world.now(),
            service: update.service.clone(),
            state: release.state(),
            error: release.error(world).map(|error| error.to_string()),
            record: update.record.clone(),
            output: output.map(|output| abridged(output.trim(), QUOTED_CHARS)),
            troubled_tasks: release.troubled_tasks().cloned().collect(),
            services: store.services.clone(),
            has_faulty_image: has_faulty_image(world, update),
            is_progressing: release.failed_task(world).is_none() && release.has_running_task(),
            cutoff,
        }
    }

    fn image(&self) -> &str {
        &self.record.spec.task.image
    }

    /// Whether Swarm had given up on it, or one of its tasks had ended or could not start.
    fn has_trouble(&self) -> bool {
        self.state.has_failed() || self.error.is_some()
    }

    /// Follows the name of the service.
    fn message(&self) -> String {
        let kind = if self.record.is_rollback { "rollback" } else { "update" };
        let release = format!("its {kind} to {}", tagged(self.image()));
        let outcome = match self.state {
            ReleaseState::RolledBack => format!("Swarm rolled back {release}"),
            ReleaseState::Paused => format!("Swarm paused {release}"),
            ReleaseState::Arrived | ReleaseState::UnderWay => {
                format!("{release} had not arrived {}", self.cutoff.clause())
            }
        };
        match &self.error {
            Some(error) => format!("{outcome}, because {error}"),
            None => outcome,
        }
    }
}

/// Whether the scenario has made the release's image fail.
fn has_faulty_image(world: &World, update: &Update) -> bool {
    let image = &update.record.spec.task.image;
    let behaviour = world.env.catalogue.behaviour(image);
    // A real image, such as alpine, exits by its nature. The lab's own images exist only to fail.
    let is_real = !image.starts_with(FAULTY_IMAGES);
    let natural = if is_real { built_in_images().behaviour(image) } else { Default::default() };
    if has_new_flaw(failures(&behaviour), failures(&natural)) {
        return true;
    }
    let earlier = world.env.catalogue.behaviour(&update.replaced.task.image);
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
