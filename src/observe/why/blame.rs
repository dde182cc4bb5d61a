//! Attributes task failures to an image or a registry.
//!
//! A container that exits, is OOM-killed or never becomes healthy is following its image's configured behaviour. A task
//! that is rejected or stuck preparing was affected by the registry's state at the time. The fault that configured
//! either is reported as a second root cause, beside the command that deployed the image.
//!
//! Source: control-plane.md §2.1 (table of images that cannot be pulled).

use super::cause::{image_of, service_of};
use super::explanation::Line;
use super::faults::Part;
use super::plain::with_reason;
use super::{History, is_of, rounds};
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::access_log::{lacks_page, page_tested};
use crate::swarm::daemon::image::{ImageBehaviour, canonical, familiar, repository, without_digest};
use crate::swarm::daemon::program;
use crate::swarm::object::{Id, TaskState};
use crate::swarm::world::Fault;
use crate::swarm::world::record::What;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The threshold above which a pull or start counts as slow.
pub(super) const LONG: Duration = Duration::from_secs(10);

/// The kind of a task failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trouble {
    /// The registry refused the image.
    Refused,
    /// The registry was unreachable, or the connection was lost.
    Unreached,
    /// The pull is slow.
    Slow,
    /// The container is slow to start.
    Late,
    /// The node's disk was full.
    Full,
    /// The process exited with this code. `ran` is its lifetime, if its start is known.
    Ended { code: i32, ran: Option<Duration> },
    /// The container exceeded its memory limit.
    Grew,
    /// The health check fails.
    Sick,
}

impl History<'_> {
    /// Explains the image and registry failures in the displayed part of a chain, and its newest failure, oldest first.
    pub(super) fn blame(&self, chain: &[usize]) -> Vec<Line> {
        let newest = (0..chain.len()).find(|link| !self.troubles(chain, *link).is_empty());
        let told: BTreeSet<usize> =
            rounds(&self.records, chain).iter().flat_map(|(_, part)| part.iter().copied()).collect();
        let links: BTreeSet<usize> =
            (0..chain.len()).filter(|link| told.contains(&chain[*link])).chain(newest).collect();
        let mut lines: Vec<Vec<Line>> = Vec::new();
        for link in links.into_iter().rev() {
            for trouble in self.troubles(chain, link) {
                let line = self.blamed(chain, link, trouble).filter(|line| !lines.contains(line));
                lines.extend(line);
            }
        }
        let mut lines = lines.concat();
        lines.extend(chain.iter().find_map(|at| self.removed_file(*at)));
        lines.extend(self.port_freed(chain).or_else(|| self.address_found(chain)));
        lines
    }

    /// Explains one failure.
    fn blamed(&self, chain: &[usize], link: usize, trouble: Trouble) -> Option<Vec<Line>> {
        let at = chain[link];
        let id = chain[..=link].iter().rev().chain(&chain[link..]).find_map(|place| match self.what(*place) {
            What::Task { id, .. } => Some(*id),
            _ => None,
        })?;
        let image = image_of(self, at, id)?;
        if let Some(page) = self.page_missed(at, id).filter(|_| trouble == Trouble::Sick) {
            let image = familiar(without_digest(image));
            return Some(vec![Line::event(None, t!(why_health_page_missing, image, page))]);
        }
        if let Some(test) = self.fails_in_any(at, id).filter(|_| trouble == Trouble::Sick) {
            return Some(vec![Line::event(None, t!(why_health_check_always_fails, test))]);
        }
        let placed = self.placed_place(at, id);
        let until = match trouble {
            // A container keeps the behaviour that its image had when it was created.
            Trouble::Ended { .. } | Trouble::Grew | Trouble::Sick | Trouble::Late => {
                self.prepared(placed, at, id).unwrap_or(at)
            }
            _ => at + 1,
        };
        let node = self.records[..=at].iter().rev().find_map(|record| match &record.what {
            What::Task { id: own, node: Some(node), .. } if *own == id => Some(&**node),
            _ => None,
        });
        let of_image = |trouble| self.image_made_so(until, image, trouble, node);
        let since = self.records[placed].at;
        let broken = |parts: &[Part]| self.broken(at + 1, since, parts);
        let host = node.and_then(|node| self.world.host_named(node));
        let registries = host.map(|host| [Part::Registries, Part::RegistriesOf(host)]);
        if trouble == Trouble::Slow {
            return self.blamed_for_slowness(at, id, image, node?);
        }
        let fault = match trouble {
            Trouble::Refused | Trouble::Ended { .. } | Trouble::Grew | Trouble::Sick | Trouble::Late => {
                of_image(trouble)
            }
            Trouble::Unreached => registries.and_then(|parts| broken(&parts)).or_else(|| of_image(trouble)),
            Trouble::Full => host.and_then(|host| broken(&[Part::Room(host)])),
            Trouble::Slow => None,
        };
        let check = (trouble == Trouble::Sick).then(|| self.failed_check(id)).flatten();
        let Some(fault) = fault else {
            if let Some(check) = check {
                return Some(vec![check]);
            }
            let image = familiar(without_digest(image));
            let bare = image.strip_suffix(":latest").unwrap_or(image);
            let is_known = !matches!(trouble, Trouble::Unreached | Trouble::Full | Trouble::Slow)
                && [image, bare, repository(image)].iter().any(|name| self.world.env.catalogue.entry(name).is_some())
                // A missing program explains a failed check only through the check's own output.
                && trouble.is_made_by(&ImageBehaviour { lacks: Vec::new(), ..ImageBehaviour::clone(&self.first_behaviour(image)) }, node);
            let mended = self.runs(chain).and_then(|runs| self.image_mended(runs, image, trouble, node));
            return is_known.then(|| {
                let begun = Line::event(None, t!(why_built_in_image, image = bare, behaviour = trouble.behaviour()));
                std::iter::once(begun).chain(mended.and_then(|mended| self.until(mended))).collect()
            });
        };
        let mut lines: Vec<Line> = check.into_iter().chain([self.because_of(fault)?]).collect();
        // If the task runs now, also report the fix. A slow start ends without one.
        if let Some(runs) = self.runs(chain).filter(|_| trouble != Trouble::Late) {
            let parts: Vec<Part> = match trouble {
                Trouble::Unreached => registries.into_iter().flatten().collect(),
                Trouble::Full => host.map(Part::Room).into_iter().collect(),
                _ => Vec::new(),
            };
            let mended = self.mended(runs, &parts).or_else(|| self.image_mended(runs, image, trouble, node));
            lines.extend(mended.filter(|mended| *mended > fault).and_then(|mended| self.until(mended)));
        }
        Some(lines)
    }

    /// The line that names a fault as a contributing cause.
    pub(super) fn because_of(&self, fault: usize) -> Option<Line> {
        let What::Fault { text, fault: done } = self.what(fault) else { return None };
        let event = with_reason(self.done(text, done), self.typed_at(fault));
        Some(Line::event(self.records[fault].at, t!(why_also_fault, event)))
    }

    /// If the chain's first task is running now, the record in which it started running.
    pub(super) fn runs(&self, chain: &[usize]) -> Option<usize> {
        let What::Task { task: own, .. } = self.what(*chain.first()?) else { return None };
        let newest = self.newest(|what| matches!(what, What::Task { task, .. } if task == own))?;
        let runs = |place: &usize| matches!(self.what(*place), What::Task { task, state: TaskState::Running, .. } if task == own);
        runs(&newest).then(|| (chain[0]..=newest).find(runs)).flatten()
    }

    /// The path that a task's health check requests, if its web server does not serve it.
    fn page_missed(&self, at: usize, id: Id) -> Option<String> {
        let of_task = |container: &&Container| container.task().is_some_and(|task| task.id == id);
        let mut hosts = self.world.hosts().iter();
        let (host, own) = hosts.find_map(|host| Some((host, host.engine.containers.values().find(of_task)?)))?;
        let What::Service { task, .. } = self.what(self.wanted(at, &own.task()?.service_name)?) else { return None };
        let page = page_tested(&task.container_spec.healthcheck.as_ref()?.test)?;
        lacks_page(own, &host.engine.paths, &page).then_some(page)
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
        let on_overlay = container.task()?.networks.iter().any(|place| !place.network.spec.ingress);
        let text = match unresolved.filter(|name| on_overlay && name.trim_start_matches("tasks.") == service) {
            _ if probe.timed_out => t!(why_health_check_timeout, test, timeout = health.check().timeout),
            Some(name) => t!(why_health_check_own_name, test, name),
            None if output.is_empty() => t!(why_health_check_failed, test, status),
            None => t!(why_health_check_output, test, output),
        };
        Some(Line::event(None, text))
    }

    /// A task's health check command, if it always fails, like `false`.
    fn fails_in_any(&self, at: usize, id: Id) -> Option<String> {
        let What::Service { task, .. } = service_of(self, at, id)? else { return None };
        let test = &task.container_spec.healthcheck.as_ref()?.test;
        let (_, succeeds) = program::test(test)?;
        (!succeeds).then(|| test[1..].join(" "))
    }

    /// The line that names the command that fixed a failure.
    fn until(&self, mended: usize) -> Option<Line> {
        let What::Fault { text, .. } = self.what(mended) else { return None };
        let event = with_reason(t!(why_repair, command = text), self.typed_at(mended));
        Some(Line::event(self.records[mended].at, t!(why_until, event)))
    }

    /// For a task that lacked a secret or config, the command that removed it.
    fn removed_file(&self, at: usize) -> Option<Line> {
        let What::Task { err: Some(err), .. } = self.what(at) else { return None };
        let of_kind = ["secret", "config"].into_iter().find(|kind| err.contains(&format!("from {kind} store")))?;
        let removed =
            self.before(at, |what| matches!(what, What::Object { kind, change: "removed", .. } if *kind == of_kind))?;
        let command = self.asked(removed)?;
        let (text, _) = self.sentence(command);
        Some(Line::event(self.records[command].at, t!(why_also, event = text)))
    }

    /// The latest change of the image that affects this failure, if that change fixed it.
    fn image_mended(&self, until: usize, image: &str, trouble: Trouble, node: Option<&str>) -> Option<usize> {
        let newest = self.newest_fault(until, |fault| match fault {
            Fault::Image { reference, behaviour, before } => {
                is_of_image(reference, image) && trouble.differs(behaviour, before)
            }
            _ => false,
        })?;
        let Some(Fault::Image { behaviour, .. }) = self.fault(newest) else { return None };
        (!trouble.is_made_by(behaviour, node)).then_some(newest)
    }

    /// The latest command that made an image reachable from a node again.
    pub(super) fn image_reached(&self, image: &str, node: &str) -> Option<usize> {
        self.image_mended(self.records.len(), image, Trouble::Unreached, Some(node))
    }

    /// The record that assigned a task, or `at` if there is none.
    pub(super) fn placed_place(&self, at: usize, id: Id) -> usize {
        let placed = |what: &What| matches!(what, What::Task { id: own, state: TaskState::Assigned, .. } if *own == id);
        self.before(at + 1, placed).unwrap_or(at)
    }

    /// The latest fault that configured an image to fail in this way, preferring one whose timing also matches.
    fn image_made_so(&self, until: usize, image: &str, trouble: Trouble, node: Option<&str>) -> Option<usize> {
        let made_so = |exactly: bool| {
            self.newest_fault(until, |fault| match fault {
                Fault::Image { reference, behaviour, before } => {
                    is_of_image(reference, image)
                        && trouble.differs(behaviour, before)
                        && trouble.is_made_by(behaviour, node)
                        && (!exactly || trouble.is_timed_by(behaviour))
                }
                _ => false,
            })
        };
        made_so(true).or_else(|| made_so(false))
    }

    /// An image's behaviour before any fault changed it.
    pub(super) fn first_behaviour(&self, image: &str) -> Arc<ImageBehaviour> {
        let changed = self.faults.iter().find_map(|place| match self.fault(*place) {
            Some(Fault::Image { reference, before, .. }) if is_of_image(reference, image) => Some(before.clone()),
            _ => None,
        });
        changed.unwrap_or_else(|| self.world.env.catalogue.behaviour(image))
    }

    /// Whether a chain's task failed because of its own program or image, rather than an external action.
    pub(super) fn ends_by_itself(&self, chain: &[usize], link: usize) -> bool {
        // The container's exit closely follows the task's failure in the chain.
        let links = link..chain.len().min(link + 3);
        links
            .into_iter()
            .any(|link| !self.troubles(chain, link).is_empty() || self.container_ends_by_itself(chain, link))
    }

    /// Whether this link is a container exit that no fault, shutdown request or node failure caused.
    fn container_ends_by_itself(&self, chain: &[usize], link: usize) -> bool {
        matches!(self.what(chain[link]), What::ContainerEnded { .. })
            && chain.get(link + 1).is_none_or(|next| match self.what(*next) {
                What::ContainerStarted { .. } => true,
                What::Task { state, desired, .. } => *state == TaskState::Assigned && *desired <= TaskState::Complete,
                _ => false,
            })
    }

    /// The image or registry failures at this link of a chain.
    fn troubles(&self, chain: &[usize], link: usize) -> Vec<Trouble> {
        if let What::ContainerStarted { .. } = self.what(chain[link]) {
            let slow = self.slow_preparation(chain[link]).map(|_| Trouble::Slow);
            let late = self.slow_start(chain[link]).map(|_| Trouble::Late);
            return slow.into_iter().chain(late).collect();
        }
        self.trouble(chain, link).into_iter().collect()
    }

    /// Like `troubles`, for a link other than a container start.
    fn trouble(&self, chain: &[usize], link: usize) -> Option<Trouble> {
        match self.what(chain[link]) {
            What::Task { state, err: Some(err), from, .. }
                if *state == TaskState::Preparing || (*state == TaskState::Rejected && from.is_some()) =>
            {
                let any = |words: &[&str]| words.iter().any(|word| err.contains(word));
                if any(&["network is unreachable", "failed to copy"]) {
                    return Some(Trouble::Unreached);
                }
                if any(&["no space left on device"]) {
                    return Some(Trouble::Full);
                }
                any(&["not found", "pull access denied", "No such image"]).then_some(Trouble::Refused)
            }
            // The latest status of a task that is still pulling its image.
            What::Task {
                state: TaskState::Assigned | TaskState::Accepted | TaskState::Preparing, err: None, ..
            } if link == 0 => {
                let slow = self.world.env.registry.delay() > Duration::ZERO;
                let old = self.world.now() - self.records[chain[0]].at > Duration::from_secs(5);
                (slow || old).then_some(Trouble::Slow)
            }
            // Its health check has not succeeded yet.
            What::Task { id, state: TaskState::Starting, err: None, .. } if link == 0 => {
                let old = self.world.now() - self.records[chain[0]].at > Duration::from_secs(5);
                let begun = |place: &usize| matches!(self.what(*place), What::ContainerStarted { name, .. } if is_of(name, *id));
                let runs = (chain[0]..self.records.len()).any(|place| begun(&place));
                old.then_some(if runs { Trouble::Sick } else { Trouble::Late })
            }
            What::ContainerEnded { name, code, oom, .. } => {
                let by_itself = self.container_ends_by_itself(chain, link);
                let started = |what: &What| matches!(what, What::ContainerStarted { name: own, .. } if own == name);
                let ran = || {
                    let started = self.before(chain[link], started)?;
                    Some(self.records[chain[link]].at - self.records[started].at)
                };
                match (by_itself, oom, code) {
                    (false, ..) | (true, false, 0) => None,
                    (true, true, _) => Some(Trouble::Grew),
                    (true, false, code) => Some(Trouble::Ended { code: *code, ran: ran() }),
                }
            }
            What::ContainerHealth { healthy: false, .. } => {
                let made_so = chain.get(link + 1).is_some_and(|next| matches!(self.what(*next), What::Fault { .. }));
                (!made_so).then_some(Trouble::Sick)
            }
            _ => None,
        }
    }

    /// The record closest to a container's creation: its task reaching Ready, or else its start.
    fn prepared(&self, assigned: usize, until: usize, id: Id) -> Option<usize> {
        (assigned..until).find(|place| match self.what(*place) {
            What::Task { id: own, state, .. } => *own == id && *state >= TaskState::Ready,
            What::ContainerStarted { name, .. } => is_of(name, id),
            _ => false,
        })
    }
}

impl Trouble {
    /// Describes the image behaviour that causes this failure.
    fn behaviour(self) -> Text {
        match self {
            Trouble::Refused | Trouble::Unreached | Trouble::Full => t!(why_image_unavailable),
            Trouble::Slow | Trouble::Late => t!(why_image_slow),
            Trouble::Ended { code, .. } => t!(why_image_exits, code),
            Trouble::Grew => t!(why_image_memory),
            Trouble::Sick => t!(why_image_unhealthy),
        }
    }

    /// Whether two image behaviours differ in a way that affects this failure.
    fn differs(self, now: &ImageBehaviour, before: &ImageBehaviour) -> bool {
        match self {
            Trouble::Refused => (now.missing, now.needs_login) != (before.missing, before.needs_login),
            Trouble::Unreached => now.reachable_from != before.reachable_from,
            Trouble::Slow => now.pull != before.pull,
            Trouble::Late => now.start != before.start,
            Trouble::Full => false,
            Trouble::Ended { .. } => now.exit != before.exit,
            Trouble::Grew => (now.memory, now.memory_growth) != (before.memory, before.memory_growth),
            Trouble::Sick => {
                let health = |image: &ImageBehaviour| {
                    (image.never_ready, image.never_healthy, image.healthy_after, image.unhealthy_after, image.probe)
                };
                health(now) != health(before) || (&now.lacks, &now.healthcheck) != (&before.lacks, &before.healthcheck)
            }
        }
    }

    /// Whether this image behaviour causes this failure on a node.
    fn is_made_by(self, image: &ImageBehaviour, node: Option<&str>) -> bool {
        let well = ImageBehaviour::default();
        match self {
            Trouble::Refused => image.missing || image.needs_login,
            Trouble::Unreached => node.is_none_or(|node| !image.reachable_from.contain(node)),
            Trouble::Slow => image.pull > LONG / 2,
            Trouble::Late => image.start > LONG / 2,
            Trouble::Full => false,
            Trouble::Ended { code, .. } => image.exit.is_some_and(|exit| exit.code == code),
            Trouble::Grew => image.memory > well.memory || image.memory_growth > 0,
            Trouble::Sick => {
                let late = image.healthy_after > well.healthy_after || image.probe > well.probe;
                let fails = image.never_ready || image.never_healthy || image.unhealthy_after.is_some();
                late || fails || image.healthcheck.is_some() || !image.lacks.is_empty()
            }
        }
    }

    /// Whether the failure's timing matches this image behaviour.
    fn is_timed_by(self, image: &ImageBehaviour) -> bool {
        match self {
            Trouble::Ended { ran: Some(ran), .. } => image.exit.is_some_and(|exit| exit.after == ran),
            _ => true,
        }
    }
}

/// Whether `named` refers to an image, either exactly or by its repository.
pub(super) fn is_of_image(named: &str, image: &str) -> bool {
    canonical(named) == canonical(image) || named == repository(familiar(image))
}
