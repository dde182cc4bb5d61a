//! Attributes task failures to an image or a registry.
//!
//! A container that exits, is OOM-killed or never becomes healthy is following its image's configured behaviour. A task
//! that is rejected or stuck preparing was affected by the registry's state at the time. The fault that configured
//! either is reported as a second root cause, beside the command that deployed the image.
//!
//! Source: control-plane.md §2.1 (table of images that cannot be pulled).

use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::observe::why::base::explanation::Line;
use crate::observe::why::base::history::History;
use crate::observe::why::chain::cause::{image_of, service_record_for_task};
use crate::observe::why::chain::describe::with_reason;
use crate::observe::why::chain::is_container_of;
use crate::observe::why::chain::lines::collapse_restarts;
use crate::swarm::api::ErrorCause;
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::access_log::{health_check_path, lacks_page};
use crate::swarm::daemon::image::{ImageBehaviour, canonical, familiar, repository, without_digest};
use crate::swarm::daemon::program;
use crate::swarm::daemon::registry::{ConnectError, PullFailure, domain};
use crate::swarm::object::{Id, TaskState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultTarget};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The threshold above which a pull or start counts as slow.
pub(super) const SLOW_THRESHOLD: Duration = Duration::from_secs(10);

/// The kind of a task failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FailureCause {
    /// The registry refused the image.
    Refused,
    /// The registry was unreachable, or the connection was lost.
    Unreachable,
    /// The pull is slow.
    SlowPull,
    /// The container is slow to start.
    SlowStart,
    /// The node's disk was full.
    DiskFull,
    /// The process exited with this code. `ran` is its lifetime, if its start is known.
    Exited { code: i32, ran: Option<Duration> },
    /// The container exceeded its memory limit.
    OutOfMemory,
    /// The health check fails.
    Unhealthy,
}

impl History<'_> {
    /// Explains the image and registry failures in the displayed part of a chain, and its newest failure, oldest first.
    pub(in crate::observe::why::chain) fn blame(&self, chain: &[usize]) -> Vec<Line> {
        let newest = (0..chain.len()).find(|link| !self.failures_at(chain, *link).is_empty());
        let displayed: BTreeSet<usize> =
            collapse_restarts(&self.records, chain).iter().flat_map(|(_, part)| part.iter().copied()).collect();
        let links: BTreeSet<usize> =
            (0..chain.len()).filter(|link| displayed.contains(&chain[*link])).chain(newest).collect();
        let mut lines: Vec<Vec<Line>> = Vec::new();
        for link in links.into_iter().rev() {
            for failure in self.failures_at(chain, link) {
                let line = self.explain_failure(chain, link, failure).filter(|line| !lines.contains(line));
                lines.extend(line);
            }
        }
        let mut lines = lines.concat();
        lines.extend(chain.iter().find_map(|at| self.removed_file(*at)));
        lines.extend(self.port_freed(chain).or_else(|| self.address_recovery_line(chain)));
        lines
    }

    /// Explains one failure.
    fn explain_failure(&self, chain: &[usize], link: usize, failure: FailureCause) -> Option<Vec<Line>> {
        let at = chain[link];
        let id = chain[..=link].iter().rev().chain(&chain[link..]).find_map(|index| match self.event_at(*index) {
            TraceEvent::Task { id, .. } => Some(*id),
            _ => None,
        })?;
        let image = image_of(self, at, id)?;
        if let Some(page) = self.missing_health_path(at, id).filter(|_| failure == FailureCause::Unhealthy) {
            let image = familiar(without_digest(image));
            return Some(vec![Line::event(None, t!(why_health_page_missing, image, page))]);
        }
        if let Some(test) = self.always_failing_check(at, id).filter(|_| failure == FailureCause::Unhealthy) {
            return Some(vec![Line::event(None, t!(why_health_check_always_fails, test))]);
        }
        let placed = self.assignment(at, id);
        let until = match failure {
            // A container keeps the behaviour that its image had when it was created.
            FailureCause::Exited { .. }
            | FailureCause::OutOfMemory
            | FailureCause::Unhealthy
            | FailureCause::SlowStart => self.prepared(placed, at, id).unwrap_or(at),
            _ => at + 1,
        };
        let node = self.records[..=at].iter().rev().find_map(|record| match &record.what {
            TraceEvent::Task { id: other, node: Some(node), .. } if *other == id => Some(&**node),
            _ => None,
        });
        let image_fault = |failure| self.image_fault(until, image, failure, node);
        let since = self.records[placed].at;
        let active_fault = |targets: &[FaultTarget]| self.active_fault(at + 1, since, targets);
        let host = node.and_then(|node| self.world.host_named(node));
        let registries = host.map(|host| [FaultTarget::Registries, FaultTarget::RegistriesOf(host)]);
        if failure == FailureCause::SlowPull {
            return self.explain_slow_pull(at, id, image, node?);
        }
        let fault = match failure {
            FailureCause::Refused
            | FailureCause::Exited { .. }
            | FailureCause::OutOfMemory
            | FailureCause::Unhealthy
            | FailureCause::SlowStart => image_fault(failure),
            FailureCause::Unreachable => {
                registries.and_then(|targets| active_fault(&targets)).or_else(|| image_fault(failure))
            }
            FailureCause::DiskFull => host.and_then(|host| active_fault(&[FaultTarget::DiskSpace(host)])),
            FailureCause::SlowPull => None,
        };
        let check = (failure == FailureCause::Unhealthy).then(|| self.failed_check(id)).flatten();
        let Some(fault) = fault else {
            if let Some(check) = check {
                return Some(vec![check]);
            }
            let image = familiar(without_digest(image));
            let bare = image.strip_suffix(":latest").unwrap_or(image);
            let is_built_in = !matches!(failure, FailureCause::Unreachable | FailureCause::DiskFull | FailureCause::SlowPull)
                && [image, bare, repository(image)].iter().any(|name| self.world.env.catalogue.entry(name).is_some())
                // A missing program explains a failed check only through the check's own output.
                && failure.is_caused_by(&ImageBehaviour { lacks: Vec::new(), ..ImageBehaviour::clone(&self.initial_behaviour(image)) }, node);
            let fix =
                self.running_since(chain).and_then(|running_since| self.image_fix(running_since, image, failure, node));
            return is_built_in.then(|| {
                let origin = Line::event(None, t!(why_built_in_image, image = bare, behaviour = failure.behaviour()));
                std::iter::once(origin).chain(fix.and_then(|fix| self.repair_line(fix))).collect()
            });
        };
        let mut lines: Vec<Line> = check.into_iter().chain([self.fault_line(fault)?]).collect();
        // If the task runs now, also report the fix. A slow start ends without one.
        if let Some(running_since) = self.running_since(chain).filter(|_| failure != FailureCause::SlowStart) {
            let targets: Vec<FaultTarget> = match failure {
                FailureCause::Unreachable => registries.into_iter().flatten().collect(),
                FailureCause::DiskFull => host.map(FaultTarget::DiskSpace).into_iter().collect(),
                _ => Vec::new(),
            };
            let fix = self
                .last_repair(running_since, &targets)
                .or_else(|| self.image_fix(running_since, image, failure, node));
            lines.extend(fix.filter(|fix| *fix > fault).and_then(|fix| self.repair_line(fix)));
        }
        Some(lines)
    }

    /// The line that names a fault as a contributing cause.
    pub(super) fn fault_line(&self, fault: usize) -> Option<Line> {
        let text = self.fault_command(fault)?;
        let event = with_reason(self.describe_fault(fault, text), self.typed_at(fault));
        Some(Line::event(self.records[fault].at, t!(why_also_fault, event)))
    }

    /// If the chain's first task is running now, the record in which it started running.
    pub(super) fn running_since(&self, chain: &[usize]) -> Option<usize> {
        let TraceEvent::Task { task: key, .. } = self.event_at(*chain.first()?) else { return None };
        let newest = self.newest(|event| matches!(event, TraceEvent::Task { task, .. } if task == key))?;
        let is_running = |index: &usize| matches!(self.event_at(*index), TraceEvent::Task { task, state: TaskState::Running, .. } if task == key);
        is_running(&newest).then(|| (chain[0]..=newest).find(is_running)).flatten()
    }

    /// The path that a task's health check requests, if its web server does not serve it.
    fn missing_health_path(&self, at: usize, id: Id) -> Option<String> {
        let of_task = |container: &&Container| container.task().is_some_and(|task| task.id == id);
        let mut hosts = self.world.hosts().iter();
        let (host, container) = hosts.find_map(|host| Some((host, host.engine.containers.values().find(of_task)?)))?;
        let TraceEvent::Service { task, .. } =
            self.event_at(self.last_spec_change(at, &container.task()?.service_name)?)
        else {
            return None;
        };
        let path = health_check_path(&task.container_spec.healthcheck.as_ref()?.test)?;
        lacks_page(container, &host.engine.paths, &path).then_some(path)
    }

    /// Why the health check command of a task failed the last time that it ran.
    fn failed_check(&self, id: Id) -> Option<Line> {
        let mut containers = self.world.hosts().iter().flat_map(|host| host.engine.containers.values());
        let container = containers.find(|container| container.task().is_some_and(|task| task.id == id))?;
        let health = container.health_now(self.world.now())?;
        let probe = health.log().filter(|probe| !probe.good).last()?;
        let (test, (status, output)) = (health.check().test[1..].join(" "), health.run_of(probe)?);
        let service = &*container.task()?.service_name;
        let output = output.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default().trim();
        let unresolved = ["can't find ", "bad address '", "resolve host: "]
            .into_iter()
            .find_map(|before| output.split_once(before)?.1.split([':', '\'']).next());
        let on_overlay = container.task()?.networks.iter().any(|attachment| !attachment.network.spec.ingress);
        let text = match unresolved.filter(|name| on_overlay && name.trim_start_matches("tasks.") == service) {
            _ if probe.timed_out => t!(why_health_check_timeout, test, timeout = health.check().timeout),
            Some(name) => t!(why_health_check_own_name, test, name),
            None if output.is_empty() => t!(why_health_check_failed, test, status),
            None => t!(why_health_check_output, test, output),
        };
        Some(Line::event(None, text))
    }

    /// A task's health check command, if it always fails, like `false`.
    fn always_failing_check(&self, at: usize, id: Id) -> Option<String> {
        let TraceEvent::Service { task, .. } = service_record_for_task(self, at, id)? else { return None };
        let test = &task.container_spec.healthcheck.as_ref()?.test;
        let (_, succeeds) = program::test(test)?;
        (!succeeds).then(|| test[1..].join(" "))
    }

    /// The line that names the command that fixed a failure.
    fn repair_line(&self, fix: usize) -> Option<Line> {
        let text = self.fault_command(fix)?;
        let event = with_reason(t!(why_repair, command = text), self.typed_at(fix));
        Some(Line::event(self.records[fix].at, t!(why_until, event)))
    }

    /// For a task that lacked a secret or config, the command that removed it.
    fn removed_file(&self, at: usize) -> Option<Line> {
        let TraceEvent::Task { err: Some(err), .. } = self.event_at(at) else { return None };
        let ErrorCause::File(failure) = err.cause() else { return None };
        let of_kind = failure.kind.noun();
        let removed = self.before(
            at,
            |event| matches!(event, TraceEvent::Object { kind, change: "removed", .. } if *kind == of_kind),
        )?;
        let command = self.originating_command(removed)?;
        let (text, _) = self.describe_record(command);
        Some(Line::event(self.records[command].at, t!(why_also, event = text)))
    }

    /// The latest change of the image that affects this failure, if that change fixed it.
    fn image_fix(&self, until: usize, image: &str, failure: FailureCause, node: Option<&str>) -> Option<usize> {
        let newest = self.newest_fault(until, |fault| match fault {
            Fault::Image { reference, behaviour, before } => {
                is_of_image(reference, image) && failure.differs(behaviour, before)
            }
            _ => false,
        })?;
        let Some(Fault::Image { behaviour, .. }) = self.fault(newest) else { return None };
        (!failure.is_caused_by(behaviour, node)).then_some(newest)
    }

    /// The latest command that made an image reachable from a node again.
    pub(super) fn image_reachable_since(&self, image: &str, node: &str) -> Option<usize> {
        self.image_fix(self.records.len(), image, FailureCause::Unreachable, Some(node))
    }

    /// The record that assigned a task, or `at` if there is none.
    pub(super) fn assignment(&self, at: usize, id: Id) -> usize {
        let placed = |event: &TraceEvent| matches!(event, TraceEvent::Task { id: other, state: TaskState::Assigned, .. } if *other == id);
        self.before(at + 1, placed).unwrap_or(at)
    }

    /// The latest fault that configured an image to fail in this way, preferring one whose timing also matches.
    fn image_fault(&self, until: usize, image: &str, failure: FailureCause, node: Option<&str>) -> Option<usize> {
        let caused_by_fault = |exactly: bool| {
            self.newest_fault(until, |fault| match fault {
                Fault::Image { reference, behaviour, before } => {
                    is_of_image(reference, image)
                        && failure.differs(behaviour, before)
                        && failure.is_caused_by(behaviour, node)
                        && (!exactly || failure.matches_timing(behaviour))
                }
                _ => false,
            })
        };
        caused_by_fault(true).or_else(|| caused_by_fault(false))
    }

    /// An image's behaviour before any fault changed it.
    pub(super) fn initial_behaviour(&self, image: &str) -> Arc<ImageBehaviour> {
        let changed = self.faults().iter().find_map(|index| match self.fault(*index) {
            Some(Fault::Image { reference, before, .. }) if is_of_image(reference, image) => Some(before.clone()),
            _ => None,
        });
        changed.unwrap_or_else(|| self.world.env.catalogue.behaviour(image))
    }

    /// Whether a chain's task failed because of its own program or image, rather than an external action.
    pub(super) fn failed_on_its_own(&self, chain: &[usize], link: usize) -> bool {
        // The container's exit closely follows the task's failure in the chain.
        let links = link..chain.len().min(link + 3);
        links.into_iter().any(|link| !self.failures_at(chain, link).is_empty() || self.exited_on_its_own(chain, link))
    }

    /// Whether this link is a container exit that no fault, shutdown request or node failure caused.
    fn exited_on_its_own(&self, chain: &[usize], link: usize) -> bool {
        matches!(self.event_at(chain[link]), TraceEvent::ContainerEnded { .. })
            && chain.get(link + 1).is_none_or(|next| match self.event_at(*next) {
                TraceEvent::ContainerStarted { .. } => true,
                TraceEvent::Task { state, desired, .. } => {
                    *state == TaskState::Assigned && *desired <= TaskState::Complete
                }
                _ => false,
            })
    }

    /// The image or registry failures at this link of a chain.
    fn failures_at(&self, chain: &[usize], link: usize) -> Vec<FailureCause> {
        if let TraceEvent::ContainerStarted { .. } = self.event_at(chain[link]) {
            let slow = self.slow_preparation(chain[link]).map(|_| FailureCause::SlowPull);
            let late = self.slow_start(chain[link]).map(|_| FailureCause::SlowStart);
            return slow.into_iter().chain(late).collect();
        }
        self.failure_at(chain, link).into_iter().collect()
    }

    /// What an image or the registries contributed to a task's failed pull, if anything.
    fn pull_failure_cause(&self, at: usize, task: Id, failure: &PullFailure) -> Option<FailureCause> {
        let error = match failure {
            PullFailure::Missing | PullFailure::Denied | PullFailure::NoCredentials => {
                return Some(FailureCause::Refused);
            }
            PullFailure::Download(ConnectError::ResponseTimeout) => return Some(FailureCause::SlowPull),
            PullFailure::Download(_) => return Some(FailureCause::Unreachable),
            PullFailure::Resolve(error) => error,
        };
        match error {
            ConnectError::ResponseTimeout => Some(FailureCause::SlowPull),
            ConnectError::Lookup { .. } | ConnectError::NetworkUnreachable(_) | ConnectError::Status(_) => {
                Some(FailureCause::Unreachable)
            }
            // The fault `registry` does not affect a registry in the cluster.
            ConnectError::Refused(_) => {
                let own = image_of(self, at, task).and_then(|image| self.world.registry_address(domain(image)));
                own.is_none().then_some(FailureCause::Unreachable)
            }
            ConnectError::NotARegistry => Some(FailureCause::Refused),
            ConnectError::NoRoute(_) | ConnectError::DialTimeout(_) | ConnectError::PlainHttp => None,
        }
    }

    /// Like `failures_at`, for a link other than a container start.
    fn failure_at(&self, chain: &[usize], link: usize) -> Option<FailureCause> {
        match self.event_at(chain[link]) {
            TraceEvent::Task { id, state, err: Some(err), from, .. }
                if *state == TaskState::Preparing || (*state == TaskState::Rejected && from.is_some()) =>
            {
                match err.cause() {
                    ErrorCause::Pull(failure) => self.pull_failure_cause(chain[link], *id, failure),
                    ErrorCause::DiskFull => Some(FailureCause::DiskFull),
                    _ => None,
                }
            }
            // The latest status of a task that is still pulling its image.
            TraceEvent::Task {
                state: TaskState::Assigned | TaskState::Accepted | TaskState::Preparing,
                err: None,
                ..
            } if link == 0 => {
                let slow = self.world.env.registry.delay() > Duration::ZERO;
                let is_stalled = self.world.now() - self.records[chain[0]].at > Duration::from_secs(5);
                (slow || is_stalled).then_some(FailureCause::SlowPull)
            }
            // Its health check has not succeeded yet.
            TraceEvent::Task { id, state: TaskState::Starting, err: None, .. } if link == 0 => {
                let is_stalled = self.world.now() - self.records[chain[0]].at > Duration::from_secs(5);
                let is_start = |index: &usize| matches!(self.event_at(*index), TraceEvent::ContainerStarted { name, .. } if is_container_of(name, *id));
                let has_started = (chain[0]..self.records.len()).any(|index| is_start(&index));
                is_stalled.then_some(if has_started { FailureCause::Unhealthy } else { FailureCause::SlowStart })
            }
            TraceEvent::ContainerEnded { name, code, oom, .. } => {
                let by_itself = self.exited_on_its_own(chain, link);
                let started = |event: &TraceEvent| matches!(event, TraceEvent::ContainerStarted { name: other, .. } if other == name);
                let ran = || {
                    let started = self.before(chain[link], started)?;
                    Some(self.records[chain[link]].at - self.records[started].at)
                };
                match (by_itself, oom, code) {
                    (false, ..) | (true, false, 0) => None,
                    (true, true, _) => Some(FailureCause::OutOfMemory),
                    (true, false, code) => Some(FailureCause::Exited { code: *code, ran: ran() }),
                }
            }
            TraceEvent::ContainerHealth { healthy: false, .. } => {
                let caused_by_fault = chain.get(link + 1).is_some_and(|next| self.is_fault(*next));
                (!caused_by_fault).then_some(FailureCause::Unhealthy)
            }
            _ => None,
        }
    }

    /// The record closest to a container's creation: its task reaching Ready, or else its start.
    fn prepared(&self, assigned: usize, until: usize, id: Id) -> Option<usize> {
        (assigned..until).find(|index| match self.event_at(*index) {
            TraceEvent::Task { id: other, state, .. } => *other == id && *state >= TaskState::Ready,
            TraceEvent::ContainerStarted { name, .. } => is_container_of(name, id),
            _ => false,
        })
    }
}

impl FailureCause {
    /// Describes the image behaviour that causes this failure.
    fn behaviour(self) -> Text {
        match self {
            FailureCause::Refused | FailureCause::Unreachable | FailureCause::DiskFull => t!(why_image_unavailable),
            FailureCause::SlowPull | FailureCause::SlowStart => t!(why_image_slow),
            FailureCause::Exited { code, .. } => t!(why_image_exits, code),
            FailureCause::OutOfMemory => t!(why_image_memory),
            FailureCause::Unhealthy => t!(why_image_unhealthy),
        }
    }

    /// Whether two image behaviours differ in a way that affects this failure.
    fn differs(self, now: &ImageBehaviour, before: &ImageBehaviour) -> bool {
        match self {
            FailureCause::Refused => (now.missing, now.needs_login) != (before.missing, before.needs_login),
            FailureCause::Unreachable => now.reachable_from != before.reachable_from,
            FailureCause::SlowPull => now.pull != before.pull,
            FailureCause::SlowStart => now.start != before.start,
            FailureCause::DiskFull => false,
            FailureCause::Exited { .. } => now.exit != before.exit,
            FailureCause::OutOfMemory => (now.memory, now.memory_growth) != (before.memory, before.memory_growth),
            FailureCause::Unhealthy => {
                let health = |image: &ImageBehaviour| {
                    (image.never_ready, image.never_healthy, image.healthy_after, image.unhealthy_after, image.probe)
                };
                health(now) != health(before) || (&now.lacks, &now.healthcheck) != (&before.lacks, &before.healthcheck)
            }
        }
    }

    /// Whether this image behaviour causes this failure on a node.
    fn is_caused_by(self, image: &ImageBehaviour, node: Option<&str>) -> bool {
        let healthy = ImageBehaviour::default();
        match self {
            FailureCause::Refused => image.missing || image.needs_login,
            FailureCause::Unreachable => node.is_none_or(|node| !image.reachable_from.contain(node)),
            FailureCause::SlowPull => image.pull > SLOW_THRESHOLD / 2,
            FailureCause::SlowStart => image.start > SLOW_THRESHOLD / 2,
            FailureCause::DiskFull => false,
            FailureCause::Exited { code, .. } => image.exit.is_some_and(|exit| exit.code == code),
            FailureCause::OutOfMemory => image.memory > healthy.memory || image.memory_growth > 0,
            FailureCause::Unhealthy => {
                let late = image.healthy_after > healthy.healthy_after || image.probe > healthy.probe;
                let fails = image.never_ready || image.never_healthy || image.unhealthy_after.is_some();
                late || fails || image.healthcheck.is_some() || !image.lacks.is_empty()
            }
        }
    }

    /// Whether the failure's timing matches this image behaviour.
    fn matches_timing(self, image: &ImageBehaviour) -> bool {
        match self {
            FailureCause::Exited { ran: Some(ran), .. } => image.exit.is_some_and(|exit| exit.after == ran),
            _ => true,
        }
    }
}

/// Whether the reference `reference` matches an image, either exactly or by its repository.
pub(super) fn is_of_image(reference: &str, image: &str) -> bool {
    canonical(reference) == canonical(image) || reference == repository(familiar(image))
}
