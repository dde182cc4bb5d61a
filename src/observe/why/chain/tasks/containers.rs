//! Finds the cause of a container's start or exit, and the host fault or boot behind a task that ended with its host.

use crate::net::HostId;
use crate::observe::why::base::history::History;
use crate::observe::why::chain::{is_container_of, is_start_request};
use crate::swarm::object::TaskState;
use crate::swarm::world::Fault;
use crate::swarm::world::record::TraceEvent;

impl History<'_> {
    pub(in crate::observe::why::chain) fn cause_of_container(&self, at: usize) -> Option<usize> {
        let assigned = |container: &str| {
            self.before(
                at,
                |event| matches!(event, TraceEvent::Task { id, state: TaskState::Assigned, .. } if is_container_of(container, *id)),
            )
        };
        let started = |container: &str| {
            self.before(at, |event| matches!(event, TraceEvent::ContainerStarted { name, .. } if **name == *container))
        };
        match self.event_at(at) {
            TraceEvent::ContainerStarted { name, .. } => {
                let assigned = assigned(name);
                let start_request = |event: &TraceEvent| {
                    is_start_request(event)
                        && matches!(event, TraceEvent::Task { id, .. } if is_container_of(name, *id))
                };
                let since = assigned.unwrap_or(0)..at;
                let start_request = since.rev().find(|index| start_request(self.event_at(*index)));
                // A standalone container was started by a command.
                start_request.or(assigned).or_else(|| self.originating_command(at))
            }
            TraceEvent::ContainerHealth { host, name, .. } => {
                let start = started(name);
                let is_unhealthy_fault = |index: &usize| match self.event_at(*index) {
                    TraceEvent::Fault { text, fault, .. } => {
                        let target = text.strip_prefix("unhealthy ").map(str::trim);
                        matches!(**fault, Fault::Unhealthy { host: other, .. } if other == *host)
                            && target.is_some_and(|target| matches_target(name, target))
                    }
                    _ => false,
                };
                let fault = self.faults_before(at).iter().copied().rfind(is_unhealthy_fault);
                fault.filter(|fault| start.is_none_or(|start| start < *fault)).or(start)
            }
            TraceEvent::ContainerEnded { host, name, oom, asked: request, .. } => {
                let record = self.records[at];
                let of_event = |index: &usize| {
                    let event = self.records[*index].event;
                    event == record.event || event == record.cause
                };
                let fault = self.faults_before(at).iter().copied().rfind(of_event);
                let start = started(name);
                let lifetime = || (start.or_else(|| assigned(name)).unwrap_or(0)..at).rev();
                // An unhealthy container is stopped, and may handle the signal and exit with 0.
                let unhealthy = || {
                    let health = lifetime().find(
                        |index| matches!(self.event_at(*index), TraceEvent::ContainerHealth { name: other, .. } if other == name),
                    )?;
                    matches!(self.event_at(health), TraceEvent::ContainerHealth { healthy: false, .. })
                        .then_some(health)
                        .filter(|_| !oom)
                };
                let shutdown_request = || {
                    lifetime().find(|index| {
                        matches!(self.event_at(*index), TraceEvent::Task { id, desired, .. } if *desired > TaskState::Complete && is_container_of(name, *id))
                    })
                };
                // Leaving the swarm stops the containers of the node's tasks.
                let left = || {
                    assigned(name)?;
                    self.before(at, |event| matches!(event, TraceEvent::Left { host: other } if other == host))
                        .filter(|left| start.is_none_or(|start| start < *left))
                };
                let host_stopped =
                    || self.host_stop_fault(at, *host).filter(|fault| start.is_none_or(|start| start < *fault));
                let by_command = || request.and_then(|event| self.command_from_event(at, event));
                fault
                    .or_else(by_command)
                    .or_else(left)
                    .or_else(unhealthy)
                    .or_else(shutdown_request)
                    .or_else(host_stopped)
                    .or(start)
                    .or_else(|| assigned(name))
            }
            _ => None,
        }
    }

    /// For a task that ended because its host stopped, the boot after which the host reported it.
    pub(in crate::observe::why::chain) fn reporting_boot(&self, at: usize) -> Option<usize> {
        let TraceEvent::Task { from: Some((before, _)), state, node: Some(node), .. } = self.event_at(at) else {
            return None;
        };
        let stop_fault = self.cause(at).filter(|_| state.is_terminal() && before != state)?;
        let host = self.world.host_named(node)?;
        let is_same_host =
            matches!(self.fault(stop_fault), Some(Fault::PowerCut(cut) | Fault::StopHost(cut)) if *cut == host);
        let boot = self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if *booted == host))?;
        (is_same_host && stop_fault < boot).then_some(boot)
    }

    /// The fault that stopped a host's containers, either immediately or when its daemon restarted.
    pub(in crate::observe::why) fn host_stop_fault(&self, at: usize, target: HostId) -> Option<usize> {
        let index = self.newest_fault(at, |fault| match fault {
            Fault::PowerCut(host) | Fault::StopHost(host) | Fault::StopDaemon(host) | Fault::Boot(host) => {
                *host == target
            }
            _ => false,
        })?;
        match self.fault(index) {
            Some(Fault::Boot(_)) => self.fault_cleared_by(index),
            _ => Some(index),
        }
    }
}

/// Whether `target` refers to a container (`web.1.ID`) by task name, task id or container name.
fn matches_target(container: &str, target: &str) -> bool {
    let (task, id) = container.rsplit_once('.').unwrap_or((container, ""));
    // The container's id is not part of its name, so accept anything that could be one.
    container == target || task == target || (!target.is_empty() && (id.starts_with(target) || !target.contains('.')))
}
