//! Image pulls, for task preparation and for `docker pull`.
//!
//! A local image is used regardless of the registry's state. If the registry rejects a pull, the task fails. If it is
//! unreachable, preparation is retried every second, but each task pulls only once and then repeats the cached error,
//! even after the registry recovers. A new task pulls again.
//!
//! Source: control-plane.md §2.1 (table of images that cannot be pulled); recordings docker-29/01 and 04.

use super::disk::DiskWrite;
use super::{CREATE_TIME, Duration, Engine, EngineContext, EngineOutbox, EngineTimer};
use crate::engine::Time;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::bridge::POOL_OVERLAPS;
use crate::swarm::daemon::image::local::Image;
use crate::swarm::daemon::image::{ImageNames, canonical, without_digest};
use crate::swarm::daemon::registry::{PullError, PullFailure, Requester, domain, layers, layers_of};
use crate::swarm::object::{Task, TaskKey};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Registry response time when there is nothing to download.
const LOOKUP_TIME: Duration = Duration::from_millis(20);

/// A pull in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Pull {
    completes_at: Time,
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
            || (self.images.contains_key(&name)
                && self.custom_images.keys().all(|stored| without_digest(stored) != name))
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

    pub(super) fn prepare(&mut self, task: Arc<Task>, operation: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        if !self.provision.has_joined(&task) {
            out.outcomes.push((task.key, operation, Outcome::Refused(POOL_OVERLAPS.into())));
            return;
        }
        let image = &*task.spec.image;
        let (is_local, pinned) = (self.has_image(image), image.contains('@'));
        let exact = pinned && self.custom_image(image).is_some();
        if let Err(error) = self.check_space(DiskWrite::Task { has_image: is_local }, cx.disk_full) {
            out.outcomes.push((task.key, operation, Outcome::Refused(error.message.into())));
            return;
        }
        if is_local && (exact || !cx.registry.is_mutable(image, cx.catalogue)) {
            // A tag is resolved at the registry every time; a local digest is not.
            let lookup_delay =
                if pinned || !cx.registry.reaches(cx.host) { Duration::ZERO } else { cx.registry.delay() };
            return self.create_after(task, operation, lookup_delay, cx, out);
        }
        if let Some(err) = self.pull_errors.get(&task.key) {
            out.outcomes.push((task.key, operation, Outcome::Temporary(err.clone())));
            return;
        }
        match self.begin_pull(image, agent_requester(&task, cx), cx) {
            Ok(completes_at) => {
                out.alarms.push((completes_at, EngineTimer::Pulled(task.key, operation)));
                self.preparing.insert(task.key, (operation, task));
            }
            Err(error) => self.pull_failed(task, operation, error, cx, out),
        }
    }

    /// Starts a pull, or joins one in progress. Returns its completion time.
    fn begin_pull(
        &mut self,
        reference: &str,
        requester: Requester,
        cx: &EngineContext<'_>,
    ) -> Result<Time, PullFailure> {
        let (name, registry) = (canonical(reference), cx.registry);
        let running = self.pulls.get(&name).map(|pull| pull.completes_at.max(cx.now));
        // A registry in the cluster is contacted when the pull ends.
        let hosted = registry.is_hosted(reference, cx.catalogue);
        if !hosted
            && let Err(failure) = registry.locate(reference, requester, cx.catalogue)
            && (running.is_none() || failure.0 == PullError::Denied)
        {
            return Err(failure);
        }
        if let Some(completes_at) = running {
            return Ok(completes_at);
        }
        let download = match registry.expected(reference) {
            Some(image) if self.has_layers_of(image) => LOOKUP_TIME,
            Some(image) => image.behaviour.pull,
            None if hosted => LOOKUP_TIME,
            None => cx.catalogue.behaviour(reference).pull,
        };
        let completes_at = cx.now + download + if hosted { Duration::ZERO } else { registry.delay() };
        self.pulls.insert(name, Pull { completes_at, outages: registry.outages(cx.host) });
        Ok(completes_at)
    }

    fn has_layers_of(&self, image: &Image) -> bool {
        self.custom_images.values().any(|stored| stored.id() == image.id())
    }

    /// Abandons a pull whose layers do not fit on the disk. An image that is up to date needs no space.
    fn check_pull_space(&mut self, reference: &str, cx: &EngineContext<'_>) -> Result<(), ApiError> {
        let Err(error) = self.check_space(DiskWrite::Download, cx.disk_full) else { return Ok(()) };
        let is_stored = match cx.registry.expected(reference) {
            Some(image) => self.has_layers_of(image),
            None => self.has_image(reference),
        };
        if is_stored {
            return Ok(());
        }
        self.pulls.remove(&canonical(reference));
        Err(error)
    }

    /// Stores the image, unless there was a registry outage during the pull.
    fn end_pull(&mut self, reference: &str, requester: Requester, cx: &EngineContext<'_>) -> Result<(), PullFailure> {
        let (name, registry) = (canonical(reference), cx.registry);
        let interrupted = match self.pulls.remove(&name) {
            Some(pull) => pull.outages != registry.outages(cx.host),
            None => !self.images.contains_key(&name),
        };
        if interrupted && !registry.is_hosted(reference, cx.catalogue) {
            return Err(registry.failure(PullError::Broken, reference));
        }
        let mutable = registry.is_mutable(reference, cx.catalogue);
        let image = if mutable { registry.locate(reference, requester, cx.catalogue)? } else { None };
        self.store_image(reference, image, cx.now + self.ahead);
        Ok(())
    }

    pub(super) fn on_task_pull_timer(
        &mut self,
        task: TaskKey,
        operation: u32,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        if self.preparing.get(&task).is_none_or(|(current, _)| *current != operation) {
            return;
        }
        let (_, task) = self.preparing.remove(&task).expect("looked up just now");
        if let Err(error) = self.check_pull_space(&task.spec.image, cx) {
            return out.outcomes.push((task.key, operation, Outcome::Refused(error.message.into())));
        }
        match self.end_pull(&task.spec.image, agent_requester(&task, cx), cx) {
            Ok(()) => self.create_after(task, operation, Duration::ZERO, cx, out),
            Err(error) => self.pull_failed(task, operation, error, cx, out),
        }
    }

    fn pull_failed(
        &mut self,
        task: Arc<Task>,
        operation: u32,
        (error, text): PullFailure,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        // The agent falls back to the local copy of the tag.
        if self.custom_image(&task.spec.image).is_some() {
            return self.create_after(task, operation, Duration::ZERO, cx, out);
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
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let key = cx.seed.key("container.create", &task.id.0);
        let jitter = Duration::from_nanos(key.below(u64::from(operation), CREATE_TIME.as_nanos() as u64) as i64);
        let starts = cx.now + after + CREATE_TIME + jitter;
        self.schedule_creation(EngineTimer::Prepared(task.key, operation), starts, cx.now, out);
        self.preparing.insert(task.key, (operation, task));
    }

    /// Cancels the pull of a stopping task, unless another task or client waits for the same image.
    pub(super) fn cancel_pull(&mut self, task: &Task) {
        self.pull_errors.remove(&task.key);
        if self.pulls.is_empty() {
            return;
        }
        let reference = canonical(&task.spec.image);
        let still_needed = self.preparing.values().any(|(_, other)| canonical(&other.spec.image) == reference)
            || self.client_pulls.values().any(|(_, _, other, _)| *other == reference);
        if !still_needed {
            self.pulls.remove(&reference);
        }
    }

    /// `docker pull`: responds to the client when the pull succeeds or fails.
    pub fn pull_for(
        &mut self,
        client: ClientId,
        number: u64,
        reference: &str,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        let (requested, reference) = (reference.to_owned(), canonical(reference));
        let (registry, requester) = (cx.registry, client_requester(client, &requested, cx));
        let completes_at = if self.has_image(&requested) && !registry.is_mutable(&requested, cx.catalogue) {
            // The registry is queried even for a local image.
            registry.locate(&requested, requester, cx.catalogue).map(|_| cx.now + registry.delay())
        } else {
            self.begin_pull(&requested, requester, cx)
        };
        match completes_at {
            Ok(completes_at) => {
                let pull = self.next_number();
                self.client_pulls.insert(pull, (client, number, reference, requested));
                out.alarms.push((completes_at, EngineTimer::ClientPulled(pull)));
            }
            Err(error) => {
                out.answers.push((client, number, Err(to_api_error(error))));
            }
        }
    }

    pub(super) fn on_client_pull_timer(&mut self, number: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some((client, request, reference, requested)) = self.client_pulls.remove(&number) else { return };
        if let Err(error) = self.check_pull_space(&requested, cx) {
            return out.answers.push((client, request, Err(error)));
        }
        let existing = self.images.get(&reference).copied();
        let previous_id = self.has_image(&requested).then(|| self.image_id(&requested));
        // An image that is present only under another reference form counts as newer.
        let newer = ImageNames::of(&requested).without(existing.unwrap_or_default()) != ImageNames::default();
        let result = match self.end_pull(&requested, client_requester(client, &requested, cx), cx) {
            Err(error) => Err(to_api_error(error)),
            Ok(()) => {
                let name = crate::swarm::daemon::image::familiar(&reference).to_owned();
                let subject = super::EventSubject::Image { action: "pull", id: name.clone(), name };
                out.events.push(super::EngineEvent { at: cx.now + self.ahead, subject });
                let id = self.image_id(&requested);
                let changed = previous_id.as_ref() != Some(&id);
                let all_layers = self.custom_image(&requested).map_or_else(|| layers(&reference), layers_of);
                let layers = if changed { all_layers } else { Vec::new() };
                Ok(Response::ImagePulled { digest: format!("sha256:{id}"), layers, newer: newer || changed, reference })
            }
        };
        out.answers.push((client, request, result));
    }

    /// The pulls in progress and their completion times.
    pub fn pulls(&self) -> BTreeMap<&str, Time> {
        self.pulls.iter().map(|(reference, pull)| (reference.as_str(), pull.completes_at)).collect()
    }
}

/// `docker pull` uses the client's credentials.
fn client_requester<'a>(client: ClientId, reference: &str, cx: &EngineContext<'a>) -> Requester<'a> {
    cx.registry.requester(client, cx.host, &cx.description.hostname, reference)
}

/// The agent has only the credentials that were forwarded with the service.
fn agent_requester<'a>(task: &Task, cx: &EngineContext<'a>) -> Requester<'a> {
    let credentials = &cx.registry.distribution.service_credentials;
    let logged_in = !credentials.is_empty()
        && credentials.get(&task.service_id.to_string()).is_some_and(|registry| registry == domain(&task.spec.image));
    Requester { host: cx.host, hostname: &cx.description.hostname, logged_in }
}

fn to_api_error((error, text): PullFailure) -> ApiError {
    ApiError::new(if error.is_temporary() { 500 } else { 404 }, text)
}
