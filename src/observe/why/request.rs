//! Traces a failed request to the command or fault behind it.

#[allow(deprecated)]
pub use crate::compat::english::{nameless, origin};

use super::History;
use super::explanation::Explanation;
use super::faults::Part;
use crate::engine::Time;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::{Observed, View};
use crate::swarm::network::path::Trouble;
use crate::swarm::object::{Id, Mode, TaskState};
use crate::swarm::world::record::What;
use crate::swarm::world::{Fault, World};

/// Explains why a request failed at time `at`. Empty if the cause is unknown.
pub(crate) fn of_trouble(world: &World, trouble: Trouble, at: Time) -> Explanation {
    let history = History::of(world);
    let end = history.records.partition_point(|record| record.at <= at);
    let mut out = Explanation::default();
    let place = match trouble {
        Trouble::Nobody(host, port) => history.unserved(end, host, port, &mut out),
        Trouble::Off(host) => history.broken(end, Time::MAX, &[Part::Power(host)]),
        Trouble::Lost(from, to, port) => history.lost_between(end, from, to, port),
        Trouble::Still(event) => event.and_then(|event| history.asked_by(end, event)),
        Trouble::Poor(one, other) => history.broken(end, Time::MAX, &[Part::Quality(one, other)]),
        Trouble::Stops(task) => history.told_to_stop(end, task),
        Trouble::Ended(task) => history.container_gone(task).filter(|gone| *gone < end),
    };
    history.with_origin(place, out)
}

/// Explains why a name did not resolve: what removed the service of that name or its tasks, if there was one.
pub(crate) fn of_unresolved_name(world: &World, name: &str, at: Time) -> Explanation {
    let history = History::of(world);
    let end = history.records.partition_point(|record| record.at <= at);
    let name = name.strip_prefix("tasks.").unwrap_or(name);
    let mut out = Explanation::default();
    let place = match history.absent(end, name) {
        Some(Absent::Removed(gone)) => {
            out.note(t!(why_name_service_removed, service = name));
            Some(gone)
        }
        Some(Absent::Unwanted(wish)) => {
            out.note(t!(why_name_scaled_to_zero, service = name));
            wish
        }
        Some(Absent::Down) => {
            out.note(t!(why_name_no_tasks, service = name));
            None
        }
        None => None,
    };
    history.with_origin(place, out)
}

/// Why a service has no running tasks.
enum Absent {
    /// The service was removed by this record.
    Removed(usize),
    /// The service was scaled to zero by this record.
    Unwanted(Option<usize>),
    /// The service has replicas, but none is running.
    Down,
}

impl History<'_> {
    /// Notes why nothing serves a host's port, and returns the record that caused it.
    fn unserved(&self, end: usize, host: HostId, port: u16, out: &mut Explanation) -> Option<usize> {
        let publishes = |what: &What| match what {
            What::Service { ports, .. } => ports.iter().find(|own| own.published == port).cloned(),
            _ => None,
        };
        let Some(published) = self.before(end, |what| publishes(what).is_some()) else {
            out.note(t!(why_port_never_published, port));
            return None;
        };
        let (What::Service { name, .. }, Some(config)) = (self.what(published), publishes(self.what(published))) else {
            return None;
        };
        let absent = self.absent(end, name);
        if let Some(Absent::Removed(gone)) = absent {
            out.note(t!(why_port_service_removed, port, service = name));
            return Some(gone);
        }
        let later = |place: &usize| matches!(self.what(*place), What::Service { name: own, .. } if own == name);
        if let Some(changed) = (published + 1..end).find(later) {
            out.note(t!(why_port_unpublished, port, service = name));
            return Some(changed);
        }
        if let Some(Absent::Unwanted(wish)) = absent {
            out.note(t!(why_port_scaled_to_zero, port, service = name));
            return wish;
        }
        let on = self.world.env.name(host);
        if !config.ingress {
            out.note(t!(why_port_host_mode, port, service = name, node = on));
            return self.asked(self.published_since(published, name, port)?);
        }
        if absent.is_some() {
            out.note(t!(why_port_no_tasks, port, service = name));
        }
        None
    }

    /// The earliest service record since which the port has been published as it is in record `at`.
    fn published_since(&self, at: usize, service: &str, port: u16) -> Option<usize> {
        let config = |place: usize| match self.what(place) {
            What::Service { ports, .. } => ports.iter().find(|own| own.published == port),
            _ => None,
        };
        let wishes = std::iter::successors(self.wanted(at + 1, service), |place| self.wanted(*place, service));
        wishes.take_while(|place| config(*place) == config(at)).last()
    }

    /// Why the service has no running task. `None` if it has one or never existed.
    fn absent(&self, end: usize, name: &str) -> Option<Absent> {
        let newest = self.before(end, |what| match what {
            What::Service { name: own, .. } | What::ServiceRemoved { name: own } => **own == *name,
            _ => false,
        })?;
        if let What::ServiceRemoved { .. } = self.what(newest) {
            return Some(Absent::Removed(newest));
        }
        if let What::Service { mode: Mode::Replicated { replicas: 0 }, .. } = self.what(self.wanted(end, name)?) {
            return Some(Absent::Unwanted(self.number_wanted(end, name)));
        }
        let containers = Observed(self.world).containers();
        let runs = containers.iter().any(|container| *container.service == *name && container.running);
        (!runs).then_some(Absent::Down)
    }

    /// The last record before `end` that requested the task's shutdown.
    fn told_to_stop(&self, end: usize, own: Id) -> Option<usize> {
        self.before(end, |what| {
            matches!(what, What::Task { id, from: Some((_, wanted)), desired, .. }
                if *id == own && *wanted <= TaskState::Complete && *desired > TaskState::Complete)
        })
    }

    /// Appends the causal chain of record `place` to `out`.
    fn with_origin(&self, place: Option<usize>, mut out: Explanation) -> Explanation {
        if let Some(place) = place {
            if out.lines.is_empty() {
                out.note(t!(why_cause_heading));
            }
            self.tell(&self.chain(place), &mut out);
        }
        out
    }

    /// The fault that drops packets from one host to a port of another, checked in order: power, link, firewall. A
    /// stopped daemon drops none.
    fn lost_between(&self, end: usize, from: HostId, to: HostId, port: u16) -> Option<usize> {
        let mut parts = [Part::Power(to), Part::Power(from), Part::Wire(from, to)].into_iter();
        parts.find_map(|part| self.broken(end, Time::MAX, &[part])).or_else(|| {
            self.newest_fault(end, |fault| match fault {
                Fault::Block { host, port: blocked } => *host == to && *blocked == port,
                Fault::BlockOut { host, port: blocked } => *host == from && *blocked == port,
                _ => false,
            })
        })
    }
}
