//! Traces a failed request to the command or fault behind it.

use crate::engine::Time;
use crate::i18n::t;
use crate::net::HostId;
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::observe::{View, WorldView};
use crate::swarm::network::path::DropCause;
use crate::swarm::object::{Id, Mode, TaskState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultTarget, World};

/// Explains why a request failed at time `at`. Empty if the cause is unknown.
pub(crate) fn failure_explanation(world: &World, cause: DropCause, at: Time) -> Explanation {
    let history = History::of(world);
    let end = history.records.partition_point(|record| record.at <= at);
    let mut out = Explanation::default();
    let index = match cause {
        DropCause::Nobody(host, port) => history.explain_unserved_port(end, host, port, &mut out),
        DropCause::Off(host) => history.active_fault(end, Time::MAX, &[FaultTarget::Power(host)]),
        DropCause::Lost(from, to, port) => history.fault_on_path(end, from, to, port),
        DropCause::Still(event) => event.and_then(|event| history.command_from_event(end, event)),
        DropCause::Poor(one, other) => history.active_fault(end, Time::MAX, &[FaultTarget::LinkQuality(one, other)]),
        DropCause::Stops(task) => history.shutdown_request(end, task),
        DropCause::Ended(task) => history.container_end(task).filter(|removal| *removal < end),
    };
    history.with_causal_chain(index, out)
}

/// Explains why a name did not resolve: what removed the service of that name or its tasks, if there was one.
pub(crate) fn unresolved_name_explanation(world: &World, name: &str, at: Time) -> Explanation {
    let history = History::of(world);
    let end = history.records.partition_point(|record| record.at <= at);
    let name = name.strip_prefix("tasks.").unwrap_or(name);
    let mut out = Explanation::default();
    let index = match history.no_tasks_reason(end, name) {
        Some(NoTasksReason::Removed(removal)) => {
            out.note(t!(why_name_service_removed, service = name));
            Some(removal)
        }
        Some(NoTasksReason::ScaledToZero(scaled)) => {
            out.note(t!(why_name_scaled_to_zero, service = name));
            scaled
        }
        Some(NoTasksReason::Down) => {
            out.note(t!(why_name_no_tasks, service = name));
            None
        }
        None => None,
    };
    history.with_causal_chain(index, out)
}

/// Why a service has no running tasks.
enum NoTasksReason {
    /// The service was removed by this record.
    Removed(usize),
    /// The service was scaled to zero by this record.
    ScaledToZero(Option<usize>),
    /// The service has replicas, but none is running.
    Down,
}

impl History<'_> {
    /// Notes why nothing serves a host's port, and returns the record that caused it.
    fn explain_unserved_port(&self, end: usize, host: HostId, port: u16, out: &mut Explanation) -> Option<usize> {
        let publishes = |event: &TraceEvent| match event {
            TraceEvent::Service { ports, .. } => ports.iter().find(|candidate| candidate.published == port).cloned(),
            _ => None,
        };
        let Some(published) = self.before(end, |event| publishes(event).is_some()) else {
            out.note(t!(why_port_never_published, port));
            return None;
        };
        let (TraceEvent::Service { name, .. }, Some(config)) =
            (self.event_at(published), publishes(self.event_at(published)))
        else {
            return None;
        };
        let absent = self.no_tasks_reason(end, name);
        if let Some(NoTasksReason::Removed(removal)) = absent {
            out.note(t!(why_port_service_removed, port, service = name));
            return Some(removal);
        }
        let later = |index: &usize| matches!(self.event_at(*index), TraceEvent::Service { name: candidate, .. } if candidate == name);
        if let Some(changed) = (published + 1..end).find(later) {
            out.note(t!(why_port_unpublished, port, service = name));
            return Some(changed);
        }
        if let Some(NoTasksReason::ScaledToZero(scaled)) = absent {
            out.note(t!(why_port_scaled_to_zero, port, service = name));
            return scaled;
        }
        let on = self.world.env.name(host);
        if !config.ingress {
            out.note(t!(why_port_host_mode, port, service = name, node = on));
            return self.originating_command(self.published_since(published, name, port)?);
        }
        if absent.is_some() {
            out.note(t!(why_port_no_tasks, port, service = name));
        }
        None
    }

    /// The earliest service record since which the port has been published as it is in record `at`.
    fn published_since(&self, at: usize, service: &str, port: u16) -> Option<usize> {
        let config = |index: usize| match self.event_at(index) {
            TraceEvent::Service { ports, .. } => ports.iter().find(|candidate| candidate.published == port),
            _ => None,
        };
        let spec_changes = std::iter::successors(self.last_spec_change(at + 1, service), |index| {
            self.last_spec_change(*index, service)
        });
        spec_changes.take_while(|index| config(*index) == config(at)).last()
    }

    /// Why the service has no running task. `None` if it has one or never existed.
    fn no_tasks_reason(&self, end: usize, name: &str) -> Option<NoTasksReason> {
        let newest = self.before(end, |event| match event {
            TraceEvent::Service { name: service_name, .. } | TraceEvent::ServiceRemoved { name: service_name } => {
                **service_name == *name
            }
            _ => false,
        })?;
        if let TraceEvent::ServiceRemoved { .. } = self.event_at(newest) {
            return Some(NoTasksReason::Removed(newest));
        }
        if let TraceEvent::Service { mode: Mode::Replicated { replicas: 0 }, .. } =
            self.event_at(self.last_spec_change(end, name)?)
        {
            return Some(NoTasksReason::ScaledToZero(self.last_scale_change(end, name)));
        }
        let containers = WorldView(self.world).containers();
        let runs = containers.iter().any(|container| *container.service == *name && container.running);
        (!runs).then_some(NoTasksReason::Down)
    }

    /// The last record before `end` that requested the task's shutdown.
    fn shutdown_request(&self, end: usize, task_id: Id) -> Option<usize> {
        self.before(end, |event| {
            matches!(event, TraceEvent::Task { id, from: Some((_, previous_desired)), desired, .. }
                if *id == task_id && *previous_desired <= TaskState::Complete && *desired > TaskState::Complete)
        })
    }

    /// Appends the causal chain of record `index` to `out`.
    fn with_causal_chain(&self, index: Option<usize>, mut out: Explanation) -> Explanation {
        if let Some(index) = index {
            if out.lines.is_empty() {
                out.note(t!(why_cause_heading));
            }
            self.render_chain(&self.chain(index), &mut out);
        }
        out
    }

    /// The fault that drops packets from one host to a port of another, checked in order: power, link, firewall. A
    /// stopped daemon drops none.
    fn fault_on_path(&self, end: usize, from: HostId, to: HostId, port: u16) -> Option<usize> {
        let mut parts = [FaultTarget::Power(to), FaultTarget::Power(from), FaultTarget::Link(from, to)].into_iter();
        parts.find_map(|part| self.active_fault(end, Time::MAX, &[part])).or_else(|| {
            self.newest_fault(end, |fault| match fault {
                Fault::BlockOut { host, port: blocked } => *host == from && *blocked == port,
                _ => fault.port_change() == Some((to, port, true)),
            })
        })
    }
}
