//! Rules that find the direct cause of each kind of trace record.
//!
//! A write requested by a user is linked to its command ([`Env::remark`](crate::swarm::world::Env::remark)). A write by
//! the leader's control loops is traced through its reason ([`ChangeReason`]): a replacement names its predecessor, and a node
//! marked down leads to the fault that stopped its heartbeats. Among several candidates, the cause is the newest one
//! that concerns the same node, task or service, never one that is merely simultaneous.

use super::subject::Subject;
use super::{is_container_of, is_start_request, is_unassigned_start_request, waits_for_node};
use crate::engine::{Duration, EventId, Time};
use crate::net::HostId;
use crate::observe::why::base::history::History;
use crate::swarm::object::{Id, Mode, NodeState, TaskKey, TaskState, UpdateState};
use crate::swarm::scheduler::Filter;
use crate::swarm::store::ChangeReason;
use crate::swarm::world::Fault;
use crate::swarm::world::record::TraceEvent;
use std::collections::{BTreeMap, BTreeSet};

impl History<'_> {
    /// The direct cause of the record at `at`, or `None` for a root cause.
    pub(super) fn cause(&self, at: usize) -> Option<usize> {
        match self.event_at(at) {
            TraceEvent::Typed { .. } | TraceEvent::Command { .. } => None,
            _ if self.is_fault(at) => self.cause_of_fault(at),
            TraceEvent::Task { .. } => self.cause_of_task(at),
            TraceEvent::ContainerStarted { .. }
            | TraceEvent::ContainerEnded { .. }
            | TraceEvent::ContainerHealth { .. } => self.cause_of_container(at),
            TraceEvent::Node { .. }
            | TraceEvent::DaemonUp { .. }
            | TraceEvent::SwarmStopped { .. }
            | TraceEvent::NotStarted { .. } => self.cause_of_node(at),
            TraceEvent::Service { .. } => self.cause_of_service(at),
            TraceEvent::NodeRemoved { .. }
            | TraceEvent::NodeWanted { .. }
            | TraceEvent::Left { .. }
            | TraceEvent::ServiceRemoved { .. } => self.originating_command(at),
            TraceEvent::Candidate { .. }
            | TraceEvent::Elected { .. }
            | TraceEvent::Leads { .. }
            | TraceEvent::SteppedDown { .. } => self.cause_of_election(at).or_else(|| self.record_of_cause(at)),
            TraceEvent::VoteRefused(refused) => self.before(at, |event| {
                matches!(event, TraceEvent::Candidate { host, term, .. } if (*host, *term) == (refused.candidate, refused.term))
            }),
            TraceEvent::Overwritten(overwrite) => {
                self.before(at, |event| matches!(event, TraceEvent::Elected { host, .. } if *host == overwrite.leader))
            }
            TraceEvent::Reachable { .. } | TraceEvent::MemberAdded { .. } | TraceEvent::MemberRemoved { .. } => {
                self.cause_of_membership_change(at)
            }
            TraceEvent::LeftRaft { .. } | TraceEvent::Certified { .. } => {
                self.cause_of_membership_change(at).or_else(|| self.record_of_cause(at))
            }
            _ => self.originating_command(at).or_else(|| self.record_of_cause(at)),
        }
    }

    /// The command or fault behind a record, found by following landmarks through the command's earlier API calls.
    pub(super) fn originating_command(&self, at: usize) -> Option<usize> {
        self.command_from_event(at, self.records[at].landmark)
    }

    /// Like [`Self::originating_command`], starting from the landmark `event`.
    pub(in crate::observe::why) fn command_from_event(&self, at: usize, event: EventId) -> Option<usize> {
        let (mut at, mut event) = (at, event);
        loop {
            at = self.record_of_event(at, event)?;
            if self.is_fault(at) || matches!(self.event_at(at), TraceEvent::Typed { .. } | TraceEvent::Command { .. }) {
                return Some(at);
            }
            event = self.records[at].landmark;
        }
    }

    /// The newest record of `event` before `at`. If the event has a fault record, returns that instead.
    fn record_of_event(&self, at: usize, event: EventId) -> Option<usize> {
        let newest = self.records[..at].iter().rposition(|record| record.event == event)?;
        let same_event = (0..=newest).rev().take_while(|index| self.records[*index].event == event);
        Some(same_event.filter(|index| self.is_fault(*index)).last().unwrap_or(newest))
    }

    /// For a flapping link, the fault that started the flapping.
    fn cause_of_fault(&self, at: usize) -> Option<usize> {
        let before = |at: usize| {
            let index = self.record_of_event(at, self.records[at].landmark)?;
            self.is_fault(index).then_some(index)
        };
        std::iter::successors(before(at), |index| before(*index)).last()
    }

    /// Whether a command is known to be a record's direct cause.
    fn is_direct_request(&self, at: usize) -> bool {
        let record = self.records[at];
        record.cause == record.landmark && self.originating_command(at).is_some()
    }

    /// The first record of the causing event, or else of the landmark.
    pub(super) fn record_of_cause(&self, at: usize) -> Option<usize> {
        let find = |event| {
            let is_significant = |record_event: &TraceEvent| !matches!(record_event, TraceEvent::Dropped { .. });
            self.records[..at].iter().position(|other| other.event == event && is_significant(&other.what))
        };
        find(self.records[at].cause).or_else(|| find(self.records[at].landmark))
    }

    /// The task's previous significant record.
    fn previous_task_record(&self, at: usize, key: TaskKey) -> Option<usize> {
        self.before(at, |event| {
            matches!(event, TraceEvent::Task { task, .. } if *task == key) && !is_unassigned_start_request(event)
        })
    }

    fn cause_of_task(&self, at: usize) -> Option<usize> {
        let TraceEvent::Task { task, id, service, slot, node, from, state, desired, why, .. } = self.event_at(at)
        else {
            return None;
        };
        let (key, id) = (*task, *id);
        let cause = match (from, why) {
            _ if self.event_at(at).is_migration() => self
                .faults_before(at)
                .iter()
                .copied()
                .rfind(|index| matches!(self.fault(*index), Some(Fault::Rebalancer(_)))),
            // A change of desired state after a task has terminated is not a new cause.
            (Some((before, _)), _) if before == state && state.is_terminal() => None,
            // A start request follows the task's assignment or, if it has none, its creation.
            _ if is_start_request(self.event_at(at)) => self
                .before(
                    at,
                    |event| matches!(event, TraceEvent::Task { task, state: TaskState::Assigned, .. } if *task == key),
                )
                .or_else(|| self.creation_record(at, key)),
            // Skip earlier Pending records: they are not causes of this one.
            _ if waits_for_node(self.event_at(at)) => self.before(at, |event| {
                matches!(event, TraceEvent::Task { task, .. } if *task == key)
                    && !waits_for_node(event)
                    && !is_unassigned_start_request(event)
            }),
            (None, ChangeReason::Restart(old)) => {
                self.termination(at, *old).or_else(|| self.uncommitted_exit(at, *old))
            }
            // If the node was lost while there was no leader, only the fault is in the trace.
            (None, ChangeReason::NodeInvalid(old)) => self.node_of(at, *old).and_then(|node| {
                let host = self.world.host_named(node)?;
                let cut_off = || self.cut_off(at, host, Time::MAX);
                self.node_became_ineligible(at, node)
                    .or_else(cut_off)
                    .or_else(|| self.cut_off_under_previous_leader(at, host))
            }),
            (None, ChangeReason::FillNode) => {
                let node = node.as_deref().and_then(|node| self.node_became_eligible(at, node));
                self.last_template_change(at, service).max(node)
            }
            // A job refills the slot of a failed task. With limited concurrency, it also creates a task when another
            // completes.
            (None, ChangeReason::FillSlot) => {
                let request = self.last_scale_change(at, service);
                let terminated =
                    self.slot_termination(at, service, *slot).filter(|terminated| request < Some(*terminated));
                // An abandoned slot stays empty until the service is updated.
                let change = self.last_spec_change(at, service).filter(|change| {
                    let is_job = matches!(self.event_at(*change), TraceEvent::Service { mode, .. } if mode.is_job());
                    !is_job && terminated.is_some_and(|terminated| terminated < *change)
                });
                change
                    .or(terminated)
                    .or_else(|| self.last_job_completion(at, service).filter(|done| request < Some(*done)))
                    .or(request)
            }
            (None, _) => self.update_resumption(at, service).or_else(|| self.last_template_change(at, service)),
            // Either the node or the service's constraints changed.
            (Some((before, _)), ChangeReason::NodeUnfit) if *before == *state => {
                let created = self.creation_record(at, key);
                let request = self.last_template_change(at, service).filter(|request| created < Some(*request));
                request.max(node.as_deref().and_then(|node| self.node_became_ineligible(at, node)))
            }
            (
                Some((before, _)),
                ChangeReason::NodeInvalid(_) | ChangeReason::NodeUnfit | ChangeReason::NonCompliant,
            ) if *before == *state || *state == TaskState::Rejected => {
                node.as_deref().and_then(|node| self.node_became_ineligible(at, node))
            }
            (Some((before, was_desired)), _) if before == state && desired != was_desired => match why {
                ChangeReason::Update | ChangeReason::JobAgain => self.last_template_change(at, service),
                ChangeReason::ScaleDown => self.last_scale_change(at, service),
                ChangeReason::Surplus => self.last_spec_change(at, service),
                ChangeReason::ServiceRemoved => self.service_removed(at, service),
                // An orchestrator removes the tasks of a deleted service, whatever reason it records.
                _ if *desired == TaskState::Remove => self.service_removed(at, service),
                _ => None,
            },
            (_, ChangeReason::Placed(_)) if *state == TaskState::Assigned => self.cause_of_placement(at),
            (Some(_), _) if *state == TaskState::Running => self.before(
                at,
                |event| matches!(event, TraceEvent::ContainerStarted { name, .. } if is_container_of(name, id)),
            ),
            // Removing a node orphans its tasks.
            (Some(_), ChangeReason::Orphaned) if self.is_direct_request(at) => self.originating_command(at),
            (Some(_), ChangeReason::Orphaned) => node.as_deref().and_then(|node| self.node_became_ineligible(at, node)),
            (Some((before, _)), _) if state.is_terminal() && state != before => {
                let mut lifetime = (self.creation_or_start(at, key)..at).rev();
                let is_container_exit = |index: &usize| matches!(self.event_at(*index), TraceEvent::ContainerEnded { name, .. } if is_container_of(name, id));
                let ended = lifetime.find(is_container_exit).or_else(|| self.port_holder(at, node.as_deref()?));
                // A power failure leaves no records of container exits.
                let ended = ended.or_else(|| {
                    let host = self.world.host_named(node.as_deref()?)?;
                    // Ignore changes of desired state: a shutdown request for an unreachable node did not end the task.
                    let last = self.before(at, |event| {
                        matches!(event, TraceEvent::Task { task, from, state, .. }
                            if *task == key && from.as_ref().is_none_or(|(before, _)| before != state))
                    })?;
                    // The host reports its lost tasks after it boots again.
                    let last_boot =
                        || self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if *booted == host));
                    self.host_stop_fault(at, host)
                        .filter(|fault| *fault > last)
                        .or_else(|| last_boot().filter(|boot| *boot > last))
                });
                ended.or_else(|| self.shutdown_before_assignment(at, key))
            }
            _ => None,
        };
        cause.or_else(|| self.previous_task_record(at, key))
    }

    /// The record in which a task terminated.
    fn termination(&self, at: usize, key: TaskKey) -> Option<usize> {
        self.before(at, |event| {
            matches!(event, TraceEvent::Task { task, state, from: Some((before, _)), .. }
                if *task == key && state.is_terminal() && !before.is_terminal())
        })
    }

    /// The container exit of a replaced task whose final state the leader failed to commit.
    fn uncommitted_exit(&self, at: usize, key: TaskKey) -> Option<usize> {
        let TraceEvent::Task { id, .. } = self.event_at(self.creation_record(at, key)?) else { return None };
        self.before(at, |event| matches!(event, TraceEvent::ContainerEnded { name, .. } if is_container_of(name, *id)))
    }

    /// The shutdown request of a task that had not been assigned yet.
    fn shutdown_before_assignment(&self, at: usize, key: TaskKey) -> Option<usize> {
        let is_shutdown = |event: &TraceEvent| matches!(event, TraceEvent::Task { task, desired, .. } if *task == key && *desired > TaskState::Complete);
        let first = (self.creation_or_start(at, key)..at).find(|index| is_shutdown(self.event_at(*index)))?;
        let placed = |event: &TraceEvent| matches!(event, TraceEvent::Task { task, state: TaskState::Assigned, .. } if *task == key);
        self.before(at, placed).is_none_or(|placed| first < placed).then_some(first)
    }

    /// The termination of a slot's last task.
    fn slot_termination(&self, at: usize, service_name: &str, number: u32) -> Option<usize> {
        self.before(at, |event| {
            matches!(event, TraceEvent::Task { service, slot, from: Some((before, _)), state, .. }
                if **service == *service_name && *slot == number && state.is_terminal() && !before.is_terminal())
        })
    }

    /// The latest task completion of a replicated job.
    fn last_job_completion(&self, at: usize, service_name: &str) -> Option<usize> {
        let TraceEvent::Service { mode: Mode::ReplicatedJob { .. }, .. } =
            self.event_at(self.last_spec_change(at, service_name)?)
        else {
            return None;
        };
        self.before(at, |event| {
            matches!(event, TraceEvent::Task { service, from: Some((before, _)), state: TaskState::Complete, .. }
                if **service == *service_name && !before.is_terminal())
        })
    }

    /// The fault that cut a node off under the previous leader, which could not commit the node's state.
    pub(super) fn cut_off_under_previous_leader(&self, at: usize, host: HostId) -> Option<usize> {
        let election = self.before(at, |event| matches!(event, TraceEvent::Leads { .. }))?;
        self.cut_off(election, host, self.records[election].at - Duration::from_minutes(1))
    }

    pub(super) fn node_of(&self, at: usize, key: TaskKey) -> Option<&str> {
        self.records[..at].iter().rev().find_map(|record| match &record.what {
            TraceEvent::Task { task, node: Some(node), .. } if *task == key => Some(&**node),
            _ => None,
        })
    }

    /// The service's creation or its last spec change before `at`.
    pub(super) fn last_spec_change(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |event| {
            matches!(event, TraceEvent::Service { name, created, spec_changed, .. }
                if **name == *service && (*created || *spec_changed))
        })
    }

    /// The service's creation or the last change of its task template before `at`.
    pub(super) fn last_template_change(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |event| {
            matches!(event, TraceEvent::Service { name, created, tasks_changed, .. }
                if **name == *service && (*created || *tasks_changed))
        })
    }

    /// The last change of a service's task template, unless every task had it before `at`. An update that starts later
    /// has another reason, such as a new endpoint mode.
    fn unfinished_template_change(&self, at: usize, service: &str) -> Option<usize> {
        let change = self.last_template_change(at, service)?;
        let is_finished = (change..at).any(|index| match self.event_at(index) {
            TraceEvent::Service { name, created, .. } if **name == *service => {
                *created || (index > change && self.update_state(index) == Some(UpdateState::Completed))
            }
            _ => false,
        });
        (!is_finished).then_some(change)
    }

    /// The change that resumed a paused update, if there was one.
    fn update_resumption(&self, at: usize, service: &str) -> Option<usize> {
        let request = self.last_template_change(at, service)?;
        let paused = self.before(at, |event| {
            matches!(event, TraceEvent::Service { name, update: Some((UpdateState::Paused | UpdateState::RollbackPaused, _)), .. }
                if **name == *service)
        });
        self.last_spec_change(at, service)
            .filter(|newest| paused.is_some_and(|paused| request < paused && paused < *newest))
    }

    /// The service's creation or the last change of its replica count. For a job, a new task template also counts.
    pub(super) fn last_scale_change(&self, at: usize, service: &str) -> Option<usize> {
        let mut newer: Option<(usize, Mode)> = None;
        for index in (0..at).rev() {
            let TraceEvent::Service { name, created, spec_changed, tasks_changed, mode, .. } = self.event_at(index)
            else {
                continue;
            };
            if **name != *service || !(*created || *spec_changed) {
                continue;
            }
            match newer {
                Some((since, number)) if number != *mode => return Some(since),
                _ if *created || (*tasks_changed && mode.is_job()) => return Some(index),
                _ => newer = Some((index, *mode)),
            }
        }
        newer.map(|(since, _)| since)
    }

    /// Why a service's live tasks are on a node and hold what another task needs. For each task, this is the service
    /// change that created it, its own creation if it moved from another node, or a later change that made it hold the
    /// resource.
    pub(super) fn placement_origins(&self, at: usize, service: &str, node: &str, filter: Filter) -> BTreeSet<usize> {
        let mut alive = BTreeMap::new();
        for record in &self.records[..at] {
            if let TraceEvent::Task { task, service: other, node: task_node, state, .. } = &record.what
                && **other == *service
            {
                alive.insert(*task, !state.is_terminal() && task_node.as_deref() == Some(node));
            }
        }
        let alive = alive.into_iter().filter(|(_, alive)| *alive);
        let creations = alive
            .filter_map(|(task, _)| self.creation_record(at, task))
            .map(|created| self.first_creation_on_node(created, node));
        let holds = self.holds_since(at, service, filter);
        let origins = creations.map(|created| {
            let request = self.cause(created).filter(|request| self.is_service_record(*request)).unwrap_or(created);
            holds.filter(|holds| created < *holds).unwrap_or(request)
        });
        origins.collect()
    }

    /// The creation of the first in a series of replacement tasks on the same node.
    fn first_creation_on_node(&self, created: usize, node: &str) -> usize {
        let subject = Subject::of_task(self.event_at(created));
        let mut first = created;
        while let Some(before) = self.before(first, |event| {
            matches!(event, TraceEvent::Task { from: None, .. }) && Subject::of_task(event) == subject
        }) {
            let TraceEvent::Task { task, .. } = self.event_at(before) else { break };
            match self.node_of(first, *task) {
                Some(task_node) if task_node == node => first = before,
                // A task that was never assigned does not break the series.
                None => first = before,
                Some(_) => break,
            }
        }
        first
    }

    fn is_service_record(&self, at: usize) -> bool {
        matches!(self.event_at(at), TraceEvent::Service { .. })
    }

    fn service_removed(&self, at: usize, service: &str) -> Option<usize> {
        self.before(at, |event| matches!(event, TraceEvent::ServiceRemoved { name } if **name == *service))
    }

    /// The last record that could make a node ineligible: down, drained, paused, removed, or changed labels or role.
    pub(super) fn node_became_ineligible(&self, at: usize, node: &str) -> Option<usize> {
        self.before(at, |event| match event {
            TraceEvent::Node { name, state, availability, joined: false, .. } => {
                **name == *node && (*state != NodeState::Ready || availability.is_some())
            }
            TraceEvent::NodeRemoved { name, .. } | TraceEvent::NodeWanted { name, .. } => **name == *node,
            _ => false,
        })
    }

    /// The last record that could make a node eligible: ready, active, or changed labels or role.
    fn node_became_eligible(&self, at: usize, node: &str) -> Option<usize> {
        self.before(at, |event| match event {
            TraceEvent::Node { name, state: NodeState::Ready, availability: None | Some("active"), .. } => {
                **name == *node
            }
            TraceEvent::NodeWanted { name, .. } => **name == *node,
            _ => false,
        })
    }

    /// For a task that was pending, the change that let the scheduler place it.
    fn cause_of_placement(&self, at: usize) -> Option<usize> {
        let (first, last) = self.pending_span(at)?;
        let TraceEvent::Task { task: key, service: task_service, node: Some(chosen), .. } = self.event_at(at) else {
            return None;
        };
        let TraceEvent::Task { err: Some(err), .. } = self.event_at(last) else { return None };
        // If a record could have unblocked the task, returns the filter that it satisfied.
        let unblocks = |event: &TraceEvent| match event {
            TraceEvent::Node { name, state, availability, .. } if name == chosen => {
                let available = *state == NodeState::Ready && matches!(availability, None | Some("active"));
                available.then_some(Filter::Ready)
            }
            TraceEvent::NodeWanted { name, .. } if name == chosen => Some(Filter::Constraint),
            TraceEvent::Task { task, node: Some(node), service, from: Some((before, _)), state, .. }
                if node == chosen && task != key && state.is_terminal() && !before.is_terminal() =>
            {
                // Only a task of the same service frees a slot under its replica limit.
                let limit = err.cause().is_rejection_by(Filter::MaxReplicas) && service == task_service;
                Some(if limit {
                    Filter::MaxReplicas
                } else if err.cause().is_rejection_by(Filter::HostPort) {
                    Filter::HostPort
                } else {
                    Filter::Resource
                })
            }
            _ => None,
        };
        let exact = self.unblocking.filter(|unlocked| unlocked.task == *key).and_then(|unlocked| {
            let of_event = |index: &usize| self.records[*index].event == unlocked.event;
            let indices: Vec<usize> = (first..at).filter(of_event).collect();
            let unblocking = indices.iter().copied().find(|index| unblocks(self.event_at(*index)).is_some());
            unblocking.or_else(|| {
                // Otherwise the event deleted a task or updated the node's description.
                indices
                    .into_iter()
                    .find(|index| !matches!(self.event_at(*index), TraceEvent::Task { task, .. } if task == key))
            })
        });
        let newest = |fits: &dyn Fn(Filter) -> bool| {
            (first..at).rev().find(|index| unblocks(self.event_at(*index)).is_some_and(fits))
        };
        // If there were no nodes at all, the error names no filter.
        exact.or_else(|| newest(&|filter| err.cause().is_rejection_by(filter))).or_else(|| newest(&|_| true))
    }

    fn cause_of_service(&self, at: usize) -> Option<usize> {
        let TraceEvent::Service { name, created, spec_changed, update, failures, .. } = self.event_at(at) else {
            return None;
        };
        let failed = failures.and_then(|failures| {
            self.before(at, |event| {
                matches!(event, TraceEvent::Task { id, state, from: Some((before, _)), .. }
                    if state.is_terminal() && !before.is_terminal() && *id == failures.task)
            })
        });
        if failed.is_some() {
            return failed;
        }
        if *created || *spec_changed {
            let textual = || {
                self.before(
                    at,
                    |event| matches!(event, TraceEvent::Command { line, .. } if changes_service(line, name)),
                )
            };
            return self.originating_command(at).or_else(textual);
        }
        // The completion of an update or rollback is caused by its start.
        let start = |state: UpdateState| {
            let start = self.before(at, |event| {
                matches!(event, TraceEvent::Service { name: other, update: Some((start, _)), .. } if other == name && *start == state)
            });
            start.filter(|start| self.last_spec_change(at, name).is_none_or(|wanted| wanted <= *start))
        };
        let start = match self.update_state(at) {
            Some(UpdateState::RollbackCompleted) => start(UpdateState::RollbackStarted),
            Some(UpdateState::Completed) => start(UpdateState::Updating),
            _ => None,
        };
        // An update that continues after scaling is attributed to the change of the task template.
        let changed = || match update {
            Some((UpdateState::Updating, _)) => {
                self.update_resumption(at, name).or_else(|| self.unfinished_template_change(at, name))
            }
            _ => None,
        };
        start.or_else(changed).or_else(|| self.last_spec_change(at, name))
    }
}

/// Whether a line creates or changes this service.
fn changes_service(line: &str, service: &str) -> bool {
    let mut words = line.split(|c: char| c.is_whitespace() || c == ';' || c == '=');
    words.any(|word| word == "service")
        && words.any(|word| matches!(word, "create" | "update" | "scale" | "rollback"))
        && words.any(|word| word == service)
}

/// The service record from which a task was created.
pub(super) fn service_record_for_task<'h>(history: &'h History<'_>, at: usize, id: Id) -> Option<&'h TraceEvent> {
    let created = history
        .before(at + 1, |event| matches!(event, TraceEvent::Task { id: other, from: None, .. } if *other == id))?;
    let TraceEvent::Task { service, .. } = history.event_at(created) else { return None };
    history.last_spec_change(created, service).map(|index| history.event_at(index))
}

/// The image in the spec from which a task was created.
pub(super) fn image_of<'h>(history: &'h History<'_>, at: usize, id: Id) -> Option<&'h str> {
    match service_record_for_task(history, at, id)? {
        TraceEvent::Service { image, .. } => Some(image),
        _ => None,
    }
}
