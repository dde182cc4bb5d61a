//! Image pulls, for task preparation and for `docker pull`.
//!
//! A pull first waits for the registry's responses, and then downloads the layers, which pulls of one image share. If it
//! fails, a task uses a local image. Without one, a final error rejects the task. After a temporary error its preparation is
//! retried every second, but each task pulls only once and then repeats the cached error, even after the registry recovers.
//!
//! Source: control-plane.md §2.7; recordings docker-29/01, docker-29/04 and real-swarm/registries.

use super::disk::DiskWrite;
use super::{CREATE_TIME, Duration, Engine, EngineContext, EngineOutbox, EngineTimer};
use crate::engine::Time;
use crate::swarm::agent::Outcome;
use crate::swarm::api::{ApiError, ErrorCause, Response};
use crate::swarm::client::ClientId;
use crate::swarm::daemon::bridge::POOL_OVERLAPS;
use crate::swarm::daemon::image::local::Image;
use crate::swarm::daemon::image::{ImageNames, canonical};
use crate::swarm::daemon::registry::{
    CallPurpose, CallStep, ConnectError, PullFailure, RegistryCall, Requester, domain, layers, layers_of,
};
use crate::swarm::object::{Task, TaskError, TaskKey};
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

/// A `docker pull` in progress.
#[derive(Clone, Debug)]
pub(super) struct ClientPull {
    pub client: ClientId,
    pub number: u64,
    /// The canonical reference.
    pub reference: String,
    /// The reference as the client gave it.
    requested: String,
    call: Option<RegistryCall>,
}

impl ClientPull {
    fn awaits_registry(&self) -> bool {
        self.call.is_some_and(|call| !call.is_answered())
    }
}

impl Engine {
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
            let error = TaskError::new(POOL_OVERLAPS, ErrorCause::PoolOverlaps);
            out.outcomes.push((task.key, operation, Outcome::Refused(error)));
            return;
        }
        let image = &*task.spec.image;
        let is_local = self.can_use_image(image);
        if let Err(error) = self.check_space(DiskWrite::Task { has_image: is_local }, cx.disk_full) {
            out.outcomes.push((task.key, operation, Outcome::Refused(error.into())));
            return;
        }
        // A tag is resolved at the registry every time; a local digest is not.
        let pinned = image.contains('@');
        if is_local && pinned && self.can_replace_pull(image, cx) {
            return self.create_after(task, operation, Duration::ZERO, cx, out);
        }
        if is_local && !self.delays_each_request(cx) && !cx.registry.is_mutable(image, cx.catalogue) {
            return self.create_after(task, operation, self.flat_delay(cx), cx, out);
        }
        match self.pull_errors.get(&task.key) {
            None => self.advance_task_pull(task, operation, cx, out),
            Some(_) if self.rules.pulls_follow_docker && self.can_replace_pull(image, cx) => {
                self.create_after(task, operation, Duration::ZERO, cx, out);
            }
            Some(error) => out.outcomes.push((task.key, operation, Outcome::Temporary(error.clone()))),
        }
    }

    /// Whether a task can run a local image. One from the catalogue does not stand for a digest that was pushed in the lab.
    fn can_replace_pull(&self, reference: &str, cx: &EngineContext<'_>) -> bool {
        if self.custom_image(reference).is_some() {
            return true;
        }
        if cx.registry.is_mutable(reference, cx.catalogue) {
            return self.rules.pulls_follow_docker && !reference.contains('@') && self.has_image(reference);
        }
        self.can_use_image(reference)
    }

    fn delays_each_request(&self, cx: &EngineContext<'_>) -> bool {
        self.rules.pulls_follow_docker && cx.registry.delay() > Duration::ZERO
    }

    /// Before model 1.12, a slow registry delayed a whole pull once.
    fn flat_delay(&self, cx: &EngineContext<'_>) -> Duration {
        if self.rules.pulls_follow_docker || !cx.registry.reaches(cx.host) {
            return Duration::ZERO;
        }
        cx.registry.delay()
    }

    /// Whether the host has the only image that the registry can have under this name.
    fn has_nothing_to_download(&self, reference: &str, cx: &EngineContext<'_>) -> bool {
        self.has_content(reference) && !cx.registry.is_mutable(reference, cx.catalogue)
    }

    /// Whether a task's pull is still waiting for the registry's responses.
    pub(crate) fn task_awaits_registry(&self, task: TaskKey) -> bool {
        self.registry_calls.get(&task).is_some_and(|call| !call.is_answered())
    }

    /// The same for the pull that set this timer.
    pub(crate) fn awaits_registry(&self, timer: EngineTimer) -> bool {
        match timer {
            EngineTimer::Pulled(task, _) => self.task_awaits_registry(task),
            EngineTimer::ClientPulled(number) => {
                self.client_pulls.get(&number).is_some_and(ClientPull::awaits_registry)
            }
            _ => false,
        }
    }

    /// Starts or continues the requests of a pull. Returns when to do so again, or `None` once all are answered.
    fn advance_call(
        &self,
        call: &mut Option<RegistryCall>,
        reference: &str,
        requester: Requester,
        cx: &EngineContext<'_>,
    ) -> Result<Option<Time>, PullFailure> {
        if !self.rules.pulls_follow_docker {
            return Ok(None);
        }
        let is_new = call.is_none();
        let call = call.get_or_insert(RegistryCall::new(CallPurpose::Resolve, cx.now));
        if is_new && cx.registry.is_hosted(reference, cx.catalogue) {
            // The world finds the route to a registry in the cluster before it delivers the timer.
            return Ok(Some(cx.now));
        }
        let response = cx.registry.response_time(reference, cx.host, requester.hostname, cx.catalogue);
        loop {
            match (call.poll(&response, cx.now), call.purpose) {
                (CallStep::Wait(until), _) => return Ok(Some(until)),
                (CallStep::Done(Err(error)), CallPurpose::Resolve) => return Err(PullFailure::Resolve(error)),
                (CallStep::Done(Err(error)), _) => return Err(PullFailure::Download(error)),
                (CallStep::Done(Ok(())), CallPurpose::Resolve)
                    if self.delays_each_request(cx) && self.lacks_layers(reference, requester, cx) =>
                {
                    *call = RegistryCall::new(CallPurpose::Fetch, cx.now);
                }
                (CallStep::Done(Ok(())), _) => return Ok(None),
            }
        }
    }

    /// Whether the registry offers an image whose layers the host neither has nor is downloading.
    fn lacks_layers(&self, reference: &str, requester: Requester, cx: &EngineContext<'_>) -> bool {
        if self.pulls.contains_key(&canonical(reference)) {
            return false;
        }
        match cx.registry.locate(reference, requester, cx.catalogue) {
            Ok(Some(image)) => !self.has_layers_of(&image),
            Ok(None) => !self.has_content(reference),
            Err(_) => false,
        }
    }

    fn advance_task_pull(&mut self, task: Arc<Task>, operation: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let (image, requester) = (&*task.spec.image, agent_requester(&task, cx));
        let mut call = self.registry_calls.remove(&task.key);
        let next = match self.advance_call(&mut call, image, requester, cx) {
            Ok(Some(until)) => Ok(until),
            Ok(None) if self.has_nothing_to_download(image, cx) => match self.add_name(image, requester, cx) {
                Ok(()) => return self.create_after(task, operation, Duration::ZERO, cx, out),
                Err(failure) => Err(failure),
            },
            Ok(None) => self.begin_pull(image, requester, cx),
            Err(failure) => Err(failure),
        };
        match next {
            Ok(at) => {
                out.timers.push((at, EngineTimer::Pulled(task.key, operation)));
                self.registry_calls.extend(call.map(|call| (task.key, call)));
                self.preparing.insert(task.key, (operation, task));
            }
            Err(failure) => self.pull_failed(task, operation, &failure, cx, out),
        }
    }

    /// Gives its tag to an image that the host holds by digest, if the registry confirms the tag.
    fn add_name(&mut self, reference: &str, requester: Requester, cx: &EngineContext<'_>) -> Result<(), PullFailure> {
        if !self.has_image(reference) {
            cx.registry.locate(reference, requester, cx.catalogue)?;
            self.store_image(reference, None, cx.now + self.ahead);
        }
        Ok(())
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
            && (running.is_none() || failure == PullFailure::Denied)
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
        let completes_at = cx.now + download + if hosted { Duration::ZERO } else { self.flat_delay(cx) };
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
            None => self.has_content(reference),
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
            return Err(registry.broken_download(cx.host, reference));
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
        if self.task_awaits_registry(task.key) {
            return self.advance_task_pull(task, operation, cx, out);
        }
        self.registry_calls.remove(&task.key);
        if let Err(error) = self.check_pull_space(&task.spec.image, cx) {
            return out.outcomes.push((task.key, operation, Outcome::Refused(error.into())));
        }
        match self.end_pull(&task.spec.image, agent_requester(&task, cx), cx) {
            Ok(()) => self.create_after(task, operation, Duration::ZERO, cx, out),
            // A registry in the cluster has fallen silent during the download, which has not timed out yet.
            Err(PullFailure::Resolve(ConnectError::DialTimeout(_) | ConnectError::ResponseTimeout))
                if self.rules.pulls_follow_docker =>
            {
                self.advance_task_pull(task, operation, cx, out);
            }
            Err(failure) => self.pull_failed(task, operation, &failure, cx, out),
        }
    }

    fn pull_failed(
        &mut self,
        task: Arc<Task>,
        operation: u32,
        failure: &PullFailure,
        cx: &EngineContext<'_>,
        out: &mut EngineOutbox,
    ) {
        // The agent falls back to the local copy of the tag.
        if self.can_replace_pull(&task.spec.image, cx) {
            return self.create_after(task, operation, Duration::ZERO, cx, out);
        }
        let error = TaskError::new(failure.text(&task.spec.image), ErrorCause::Pull(failure.clone().into()));
        let is_temporary = match failure.connect_error() {
            Some(error) => error.is_temporary() || !self.rules.pulls_follow_docker,
            None => false,
        };
        let outcome = if is_temporary {
            self.pull_errors.insert(task.key, error.clone());
            Outcome::Temporary(error)
        } else {
            Outcome::Refused(error)
        };
        out.outcomes.push((task.key, operation, outcome));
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
        self.registry_calls.remove(&task.key);
        if self.pulls.is_empty() {
            return;
        }
        let reference = canonical(&task.spec.image);
        let still_needed = self.preparing.values().any(|(_, other)| canonical(&other.spec.image) == reference)
            || self.client_pulls.values().any(|pull| pull.reference == reference);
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
        let pull =
            ClientPull { client, number, reference: canonical(reference), requested: reference.into(), call: None };
        self.advance_client_pull(pull, cx, out);
    }

    fn advance_client_pull(&mut self, mut pull: ClientPull, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let (image, requester) = (&pull.requested, client_requester(pull.client, &pull.requested, cx));
        let next = match self.advance_call(&mut pull.call, image, requester, cx) {
            Ok(Some(until)) => Ok(until),
            // The registry is queried even for a local image.
            Ok(None) if self.has_nothing_to_download(image, cx) => {
                cx.registry.locate(image, requester, cx.catalogue).map(|_| cx.now + self.flat_delay(cx))
            }
            Ok(None) => self.begin_pull(image, requester, cx),
            Err(failure) => Err(failure),
        };
        match next {
            Ok(at) => {
                let number = self.next_number();
                self.client_pulls.insert(number, pull);
                out.timers.push((at, EngineTimer::ClientPulled(number)));
            }
            Err(failure) => out.answers.push((pull.client, pull.number, Err(to_api_error(&failure, image)))),
        }
    }

    pub(super) fn on_client_pull_timer(&mut self, number: u32, cx: &EngineContext<'_>, out: &mut EngineOutbox) {
        let Some(pull) = self.client_pulls.remove(&number) else { return };
        if pull.awaits_registry() {
            return self.advance_client_pull(pull, cx, out);
        }
        let ClientPull { client, number: request, reference, requested, .. } = pull;
        if let Err(error) = self.check_pull_space(&requested, cx) {
            return out.answers.push((client, request, Err(error)));
        }
        let existing = self.images.get(&reference).copied();
        let previous_id = self.has_content(&requested).then(|| self.image_id(&requested));
        // An image that is present only under another reference form counts as newer.
        let newer = ImageNames::of(&requested).without(existing.unwrap_or_default()) != ImageNames::default();
        let result = match self.end_pull(&requested, client_requester(client, &requested, cx), cx) {
            Err(failure) => Err(to_api_error(&failure, &requested)),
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

fn to_api_error(failure: &PullFailure, reference: &str) -> ApiError {
    let status = match failure.connect_error() {
        Some(ConnectError::NotARegistry) | None => 404,
        Some(_) => 500,
    };
    ApiError::new(status, failure.text(reference)).because(ErrorCause::Pull(failure.clone().into()))
}
