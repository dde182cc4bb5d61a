//! Image pulls, for task preparation and for `docker pull`.
//!
//! A local image is used regardless of the registry's state. If the registry rejects a pull, the task fails. If it is
//! unreachable, preparation is retried every second, but each task pulls only once and then repeats the cached error,
//! even after the registry recovers. A new task pulls again.
//!
//! Source: control-plane.md §2.1 (table of images that cannot be pulled); recordings docker-29/01 and 04.

use super::{CREATE, Duration, Engine, EngineAlarm, EngineOutbox, Surroundings};
use crate::engine::Time;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::bridge::POOL_OVERLAPS;
use crate::swarm::daemon::image::{ImageNames, canonical, without_digest};
use crate::swarm::daemon::registry::{PullError, PullFailure, Requester, domain, layers, layers_of};
use crate::swarm::object::{Task, TaskKey};
use std::collections::BTreeMap;
use std::sync::Arc;

/// How long a registry takes to answer when there is nothing to download.
const LOOKUP: Duration = Duration::from_millis(20);

/// A pull in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Pull {
    ends: Time,
    /// The host's registry outage count when the pull began.
    outages: u64,
}

impl Engine {
    /// Whether the referenced image is present locally.
    pub fn has_image(&self, reference: &str) -> bool {
        if self.images.is_empty() && self.custom_images.is_empty() {
            return false;
        }
        let name = canonical(reference);
        self.custom_image(reference).is_some()
            || (self.images.contains_key(&name) && self.custom_images.keys().all(|own| without_digest(own) != name))
    }

    /// Records that an image is present under these reference forms.
    pub fn keep_image(&mut self, canonical: String, names: ImageNames) {
        self.images.entry(canonical).or_default().add(names);
    }

    /// Adds the images that the host has initially.
    pub fn preload(&mut self, canonical: impl Iterator<Item = String>) {
        canonical.for_each(|reference| self.keep_image(reference, ImageNames { tagged: true, pinned: false }));
    }

    /// Whether a task's pull has failed, so that its preparation repeats the cached error.
    pub fn repeats_pull_error(&self, task: TaskKey) -> bool {
        self.pull_errors.contains_key(&task)
    }

    pub(super) fn prepare(
        &mut self,
        task: Arc<Task>,
        operation: u32,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        if !self.provision.has_joined(&task) {
            out.outcomes.push((task.key, operation, Outcome::Refused(POOL_OVERLAPS.into())));
            return;
        }
        let image = &*task.spec.image;
        let (here, pinned) = (self.has_image(image), image.contains('@'));
        let exact = pinned && self.custom_image(image).is_some();
        if around.disk_full {
            let place = match here {
                true => "mkdir /var/lib/docker/containers",
                false => "write /var/lib/containerd/io.containerd.content.v1.content/ingest",
            };
            let err = format!("{place}: no space left on device");
            out.outcomes.push((task.key, operation, Outcome::Refused(err.into())));
            return;
        }
        if here && (exact || !around.registry.is_mutable(image, around.catalogue)) {
            // A tag is resolved at the registry every time; a local digest is not.
            let asked =
                if pinned || !around.registry.reaches(around.host) { Duration::ZERO } else { around.registry.delay() };
            return self.create_after(task, operation, asked, around, out);
        }
        if let Some(err) = self.pull_errors.get(&task.key) {
            out.outcomes.push((task.key, operation, Outcome::Temporary(err.clone())));
            return;
        }
        match self.begin_pull(image, agent(&task, around), around) {
            Ok(ends) => {
                out.alarms.push((ends, EngineAlarm::Pulled(task.key, operation)));
                self.preparing.insert(task.key, (operation, task));
            }
            Err(error) => self.pull_failed(task, operation, error, around, out),
        }
    }

    /// Starts a pull, or joins one in progress. Returns its completion time.
    fn begin_pull(&mut self, reference: &str, by: Requester, around: &Surroundings<'_>) -> Result<Time, PullFailure> {
        let (name, registry) = (canonical(reference), around.registry);
        let running = self.pulls.get(&name).map(|pull| pull.ends.max(around.now));
        // A registry in the cluster is contacted when the pull ends.
        let hosted = registry.is_hosted(reference, around.catalogue);
        if !hosted
            && let Err(failure) = registry.locate(reference, by, around.catalogue)
            && (running.is_none() || failure.0 == PullError::Denied)
        {
            return Err(failure);
        }
        if let Some(ends) = running {
            return Ok(ends);
        }
        let download = match registry.expected(reference) {
            Some(image) if self.custom_images.values().any(|own| own.id() == image.id()) => LOOKUP,
            Some(image) => image.behaviour.pull,
            None if hosted => LOOKUP,
            None => around.catalogue.behaviour(reference).pull,
        };
        let ends = around.now + download + if hosted { Duration::ZERO } else { registry.delay() };
        self.pulls.insert(name, Pull { ends, outages: registry.outages(around.host) });
        Ok(ends)
    }

    /// Stores the image, unless there was a registry outage during the pull.
    fn end_pull(&mut self, reference: &str, by: Requester, around: &Surroundings<'_>) -> Result<(), PullFailure> {
        let (name, registry) = (canonical(reference), around.registry);
        let broken = match self.pulls.remove(&name) {
            Some(pull) => pull.outages != registry.outages(around.host),
            None => !self.images.contains_key(&name),
        };
        if broken && !registry.is_hosted(reference, around.catalogue) {
            return Err(registry.failure(PullError::Broken, reference));
        }
        let mutable = registry.is_mutable(reference, around.catalogue);
        self.store_image(reference, if mutable { registry.locate(reference, by, around.catalogue)? } else { None });
        Ok(())
    }

    pub(super) fn pulled(&mut self, task: TaskKey, operation: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        if self.preparing.get(&task).is_none_or(|(current, _)| *current != operation) {
            return;
        }
        let (_, task) = self.preparing.remove(&task).expect("looked up just now");
        match self.end_pull(&task.spec.image, agent(&task, around), around) {
            Ok(()) => self.create_after(task, operation, Duration::ZERO, around, out),
            Err(error) => self.pull_failed(task, operation, error, around, out),
        }
    }

    fn pull_failed(
        &mut self,
        task: Arc<Task>,
        operation: u32,
        (error, text): PullFailure,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        // The agent falls back on the node's own copy of a tag.
        if self.custom_image(&task.spec.image).is_some() {
            return self.create_after(task, operation, Duration::ZERO, around, out);
        }
        let (task, text) = (task.key, Arc::<str>::from(text));
        let outcome = if error.is_temporary() {
            self.pull_errors.insert(task, text.clone());
            Outcome::Temporary(text)
        } else {
            Outcome::Refused(text)
        };
        out.outcomes.push((task, operation, outcome));
    }

    /// Schedules the creation of the task's container after `after` plus the creation time.
    fn create_after(
        &mut self,
        task: Arc<Task>,
        operation: u32,
        after: Duration,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let key = around.seed.key("container.create", &task.id.0);
        let more = Duration::from_nanos(key.below(u64::from(operation), CREATE.as_nanos() as u64) as i64);
        out.alarms.push((around.now + after + CREATE + more, EngineAlarm::Prepared(task.key, operation)));
        self.preparing.insert(task.key, (operation, task));
    }

    /// Drops a stopping task's interest in its image, and cancels the pull if nothing else waits for it.
    pub(super) fn give_up_pull(&mut self, task: &Task) {
        self.pull_errors.remove(&task.key);
        if self.pulls.is_empty() {
            return;
        }
        let reference = canonical(&task.spec.image);
        let wanted = self.preparing.values().any(|(_, other)| canonical(&other.spec.image) == reference)
            || self.client_pulls.values().any(|(_, _, other, _)| *other == reference);
        if !wanted {
            self.pulls.remove(&reference);
        }
    }

    /// `docker pull`: responds to the client when the pull succeeds or fails.
    pub fn pull_for(
        &mut self,
        client: ClientId,
        number: u64,
        reference: &str,
        around: &Surroundings<'_>,
        out: &mut EngineOutbox,
    ) {
        let (asked, reference) = (reference.to_owned(), canonical(reference));
        let (registry, by) = (around.registry, user(&asked, around));
        let ends = if self.has_image(&asked) && !registry.is_mutable(&asked, around.catalogue) {
            // The registry is queried even for a local image.
            registry.locate(&asked, by, around.catalogue).map(|_| around.now + registry.delay())
        } else {
            self.begin_pull(&asked, by, around)
        };
        match ends {
            Ok(ends) => {
                let pull = self.next_number();
                self.client_pulls.insert(pull, (client, number, reference, asked));
                out.alarms.push((ends, EngineAlarm::ClientPulled(pull)));
            }
            Err(error) => {
                out.answers.push((client, number, Err(refusal(error))));
            }
        }
    }

    pub(super) fn client_pulled(&mut self, number: u32, around: &Surroundings<'_>, out: &mut EngineOutbox) {
        let Some((client, request, reference, asked)) = self.client_pulls.remove(&number) else { return };
        let known = self.images.get(&reference).copied();
        let before = self.has_image(&asked).then(|| self.image_id(&asked));
        // An image that is present only under another reference form counts as newer.
        let newer = ImageNames::of(&asked).without(known.unwrap_or_default()) != ImageNames::default();
        let answer = match self.end_pull(&asked, user(&asked, around), around) {
            Err(error) => Err(refusal(error)),
            Ok(()) => {
                let name = crate::swarm::daemon::image::familiar(&reference).to_owned();
                let subject = super::Subject::Image { action: "pull", id: name.clone(), name };
                out.events.push(super::Occurrence { at: around.now + self.ahead, subject });
                let id = self.image_id(&asked);
                let changed = before.as_ref() != Some(&id);
                let all = self.custom_image(&asked).map_or_else(|| layers(&reference), layers_of);
                let layers = if changed { all } else { Vec::new() };
                Ok(Response::ImagePulled { digest: format!("sha256:{id}"), layers, newer: newer || changed, reference })
            }
        };
        out.answers.push((client, request, answer));
    }

    /// The pulls in progress and their completion times.
    pub fn pulls(&self) -> BTreeMap<&str, Time> {
        self.pulls.iter().map(|(reference, pull)| (reference.as_str(), pull.ends)).collect()
    }
}

/// `docker pull` uses the host's own logins.
fn user<'a>(reference: &str, around: &Surroundings<'a>) -> Requester<'a> {
    around.registry.client(around.host, &around.description.hostname, reference)
}

/// The agent has only the credentials that were forwarded with the service.
fn agent<'a>(task: &Task, around: &Surroundings<'a>) -> Requester<'a> {
    let credentials = &around.registry.distribution.service_credentials;
    let logged_in = !credentials.is_empty()
        && credentials.get(&task.service_id.to_string()).is_some_and(|registry| registry == domain(&task.spec.image));
    Requester { host: around.host, hostname: &around.description.hostname, logged_in }
}

fn refusal((error, text): PullFailure) -> ApiError {
    ApiError::new(if error.is_temporary() { 500 } else { 404 }, text)
}
