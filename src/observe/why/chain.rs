//! The chain of events, for `why --events` and the time-travel views: the state of a task, service, node or the leader as
//! a chain of causes in the trace that ends at a command or a fault. A chain that blames the wrong one is corrected here.
//!
//! `subject` resolves the name and finds the newest trace record about it. `cause` maps each kind of record to the kind that
//! can produce it, so a chain never includes an event that merely happened at the same time. The folders have the steps
//! for each kind of object, and add contributing causes such as an image or an earlier change of the service. `describe`
//! words a record, `lines` chooses the records to show, and `verify` checks the result by replay. Some rules use the notes
//! about waiting tasks and elections too.

mod cause;
pub(super) mod cluster;
mod describe;
pub mod event;
mod faults;
mod lines;
pub(super) mod path;
pub mod request;
pub(super) mod services;
pub(super) mod subject;
pub(super) mod tasks;
mod unknown;
pub(crate) mod verify;

use super::base::explanation::{Error, Explanation};
use super::base::history::History;
use super::base::scheduling::{RejectedNode, SchedulingDetails, TaskSelector};
use crate::i18n::{Text, t};
use crate::observe::WorldView;
use crate::swarm::object::{NodeState, TaskState};
use crate::swarm::store::ChangeReason;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;
use subject::Subject;

/// Maximum length of a causal chain.
const MAX_CHAIN: usize = 10_000;

impl Explanation {
    /// Explains a task, a service, a node or `leader` from the trace alone, without the scheduler's table.
    ///
    /// # Errors
    /// The name is unknown, or the trace has no record of it.
    pub fn of(world: &World, subject: &str, details: &SchedulingDetails) -> Result<Self, Error> {
        let mut history = History::of(world);
        history.unblocking = details.unlocked;
        if let Some(reported) = history.replaced_task(subject).and_then(|old| history.explain_replaced_task(old)) {
            return Ok(reported);
        }
        let subject = Subject::find(&history, subject).map_err(Error)?;
        let mut out = subject.headline(&history);
        let newest = subject.newest(&history);
        let role = history.newest(|event| subject.concerns_role(world, event));
        if let (Subject::Node(node), None, None) = (&subject, newest, role)
            && let Some(host) = world.host_named(node)
        {
            let mut out = Self::from(t!(why_never_in_swarm, node));
            history.explain_never_joined(host, &mut out);
            return Ok(out);
        }
        if newest.is_none() && role.is_none() && details.stopped.is_empty() {
            return Err(Error(t!(why_no_events, name = subject.name(world))));
        }
        if matches!(subject, Subject::Node(_) | Subject::Leader) {
            let name = subject.name(world);
            if history.services().contains(&name) {
                out.detail(t!(why_name_also_service, name));
            }
        }
        let mut reported = Vec::new();
        let leaderless = WorldView(world).leader().is_none();
        // Without a leader, a node's last healthy state is stale, so skip it.
        let is_relevant = |newest: &usize| {
            let is_healthy = match history.event_at(*newest) {
                TraceEvent::Node { state, availability, .. } => *state == NodeState::Ready && availability.is_none(),
                TraceEvent::SwarmStopped { host, .. } => history.swarm_ended(history.records.len(), *host).is_none(),
                _ => false,
            };
            !leaderless || !matches!(subject, Subject::Node(_)) || !is_healthy
        };
        if let Some(newest) = newest.filter(is_relevant) {
            reported = history.chain(newest);
            history.render_chain(&reported, &mut out);
            out.extend(history.blame(&reported));
            history.explain_settings(&mut reported, &mut out);
            history.explain_creation(&subject, &mut reported, &mut out);
            history.explain_removal(&subject, &mut reported, &mut out);
            let is_subject = |index: &usize| Subject::of_task(history.event_at(*index)).as_ref() == Some(&subject);
            out.append(
                reported
                    .iter()
                    .copied()
                    .filter(is_subject)
                    .find_map(|index| history.explain_scale_down(index))
                    .unwrap_or_default(),
            );
        }
        if leaderless && !subject.is_outside_swarm(world) {
            history.explain_no_leader(&subject, &mut reported, &mut out);
        }
        match &subject {
            Subject::Leader => {
                history.explain_stale_leader(&mut reported, &mut out);
                history.explain_isolated_managers(&reported, &mut out);
            }
            Subject::Node(node) => {
                history.explain_absence(node, &mut reported, &mut out);
                history.explain_host_faults(node, &mut reported, &mut out);
            }
            Subject::Task { node: Some(node), .. } if subject.is_skipped_by_update(world) => {
                history.explain_availability(node, &reported, &mut out);
            }
            Subject::Task { .. } | Subject::Service(_) => {
                history.explain_full_network(&subject, &mut reported, &mut out)
            }
        }
        if let Subject::Service(service) = &subject {
            history.explain_missing_tasks(service, &mut reported, &mut out);
            history.explain_updates(service, &mut reported, &mut out);
        }
        let name = subject.name(world);
        match role.filter(|role| !reported.contains(role)) {
            Some(role) => {
                out.note(t!(why_role_heading, node = name));
                history.render_chain(&history.chain(role), &mut out);
            }
            None if role.is_none() && subject.is_initial_manager(&history) => {
                out.note(t!(why_initial_manager, node = name));
            }
            None => {}
        }
        if let Some(lost) = subject.unreachable_record(&history).filter(|lost| !reported.contains(lost)) {
            out.note(t!(why_unreachable_heading, node = name));
            history.render_chain(&history.chain(lost), &mut out);
        }
        // For a global task, only its own node is relevant.
        let is_subject = |rejected: &&RejectedNode| match &subject {
            Subject::Task { node: Some(node), .. } => *rejected.node == **node,
            _ => true,
        };
        history.explain_rejected_nodes(details.stopped.iter().filter(is_subject), details.decided, &reported, &mut out);
        history.explain_removed_nodes(&subject, &reported, &mut out);
        if out.has_negative_times() {
            out.note(t!(why_negative_times));
        }
        Ok(out)
    }
}

/// Resolves `subject` to a slot or node. Returns `None` for a replaced task or another kind of subject.
pub fn task_named(world: &World, subject: &str) -> Option<TaskSelector> {
    let history = History::of(world);
    if history.replaced_task(subject).is_some() {
        return None;
    }
    match Subject::find(&history, subject) {
        Ok(Subject::Task { service, node: Some(node), .. }) => Some(TaskSelector::OnNode(service, node)),
        Ok(Subject::Task { service, slot, node: None }) => Some(TaskSelector::Slot(service, slot)),
        _ => None,
    }
}

/// Resolves `subject` to a service, by its own name or by one of its current tasks.
pub fn service_named(world: &World, subject: &str) -> Option<String> {
    let history = History::of(world);
    if history.replaced_task(subject).is_some() {
        return None;
    }
    match Subject::find(&history, subject) {
        Ok(Subject::Task { service, .. } | Subject::Service(service)) => Some(service),
        _ => None,
    }
}

impl History<'_> {
    /// The indices of a record and its causes, back to the root cause.
    pub(super) fn chain(&self, newest: usize) -> Vec<usize> {
        // A cause may be recorded after its effect, so guard against cycles.
        let mut seen = BTreeSet::new();
        std::iter::successors(Some(newest), |&at| self.cause(at))
            .take_while(|at| seen.insert(*at))
            .take(MAX_CHAIN)
            .collect()
    }

    /// Explains a task's creation if the main chain does not reach it. This happens when the task was pending, or is a
    /// replacement that has since lost its node or used up its restart attempts. `reported` lists the records that are
    /// already explained.
    fn explain_creation(&self, subject: &Subject, reported: &mut Vec<usize>, out: &mut Explanation) {
        if !matches!(subject, Subject::Task { .. }) {
            return;
        }
        let is_subject = |index: &usize| Subject::of_task(self.event_at(*index)).as_ref() == Some(subject);
        let placed = reported.iter().copied().filter(is_subject).find(|index| self.pending_span(*index).is_some());
        let newest = || {
            let task_id = subject.representative_task(self)?;
            let newest = self.newest(|event| matches!(event, TraceEvent::Task { id, .. } if *id == task_id))?;
            let TraceEvent::Task { task, .. } = self.event_at(newest) else { return None };
            let created = self.creation_record(self.records.len(), *task)?;
            let replaced = matches!(self.event_at(created), TraceEvent::Task { why: ChangeReason::Restart(_), .. });
            (replaced && !reported.contains(&created)).then_some(newest)
        };
        let Some(TraceEvent::Task { task, .. }) = placed.or_else(newest).map(|placed| self.event_at(placed)) else {
            return;
        };
        let Some(created) = self.creation_record(self.records.len(), *task) else { return };
        let chain = self.chain(created);
        // Show which task it replaced, even if the underlying fault was already reported.
        let replaced = matches!(
            self.event_at(created),
            TraceEvent::Task { why: ChangeReason::Restart(_) | ChangeReason::NodeInvalid(_), .. }
        );
        if (replaced && !reported.contains(&created)) || !self.is_reported(&chain, reported) {
            out.note(t!(why_creation_heading));
            self.render_chain(&chain, out);
            reported.extend(chain);
        }
    }

    /// Explains a task's scale-down or its service's removal, if the main chain is about something else.
    fn explain_removal(&self, subject: &Subject, reported: &mut Vec<usize>, out: &mut Explanation) {
        let Subject::Task { service, .. } = subject else { return };
        let task_id = subject.representative_task(self);
        let is_task = |event: &TraceEvent| matches!(event, TraceEvent::Task { id, .. } if Some(*id) == task_id);
        let Some(newest) = self.newest(is_task) else { return };
        let TraceEvent::Task { task: key, .. } = self.event_at(newest) else { return };
        let removal_request = self.newest(|event| match event {
            TraceEvent::Task {
                task,
                from: Some((_, was_desired)),
                desired,
                why: ChangeReason::ScaleDown | ChangeReason::ServiceRemoved,
                ..
            } => task == key && desired != was_desired,
            _ => false,
        });
        let Some(removal) = removal_request else { return };
        let request = match self.event_at(removal) {
            TraceEvent::Task { why: ChangeReason::ScaleDown, .. } => self.last_scale_change(removal, service),
            _ => self.before(
                removal + 1,
                |event| matches!(event, TraceEvent::ServiceRemoved { name } if **name == **service),
            ),
        };
        let chain = request.map(|request| self.chain(request)).unwrap_or_default();
        if chain.last().is_some_and(|root| !reported.contains(root)) {
            out.note(t!(why_removal_heading));
            self.render_chain(&chain, out);
            reported.extend(chain);
        }
    }

    /// Names the host on which a fault was typed: ` (typed at m1)`.
    fn typed_at(&self, index: usize) -> Option<Text> {
        let text = self.fault_command(index)?;
        let event = self.records[index].event;
        let host = self.records[index..].iter().take_while(|record| record.event == event).find_map(|record| {
            if let TraceEvent::Command { host, line } = &record.what { (line == text).then_some(*host) } else { None }
        })?;
        Some(t!(why_typed_on, host = self.world.env.name(host)))
    }

    /// For the assignment of a task that was pending, its first and last Pending records with a scheduler error.
    fn pending_span(&self, index: usize) -> Option<(usize, usize)> {
        let TraceEvent::Task { task: key, state: TaskState::Assigned, from: Some((TaskState::Pending, _)), .. } =
            self.event_at(index)
        else {
            return None;
        };
        let is_pending = |index: &usize| matches!(self.event_at(*index), TraceEvent::Task { task, state: TaskState::Pending, err: Some(_), .. } if task == key);
        let lifetime = self.creation_or_start(index, *key)..index;
        Some((lifetime.clone().find(is_pending)?, lifetime.rev().find(is_pending)?))
    }
}

/// Whether a record advances a task's desired state from Ready.
fn is_start_request(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Task { from: Some((before, TaskState::Ready)), state, desired, .. }
        if before == state && matches!(desired, TaskState::Running | TaskState::Complete))
}

/// Whether a record is a start request for an unassigned task, which has no effect.
fn is_unassigned_start_request(event: &TraceEvent) -> bool {
    is_start_request(event) && matches!(event, TraceEvent::Task { state: TaskState::New | TaskState::Pending, .. })
}

/// Whether a record says that no node is suitable for a task.
fn waits_for_node(event: &TraceEvent) -> bool {
    matches!(event, TraceEvent::Task { state: TaskState::Pending, err: Some(_), why: ChangeReason::Unplaceable, .. })
}

/// Whether a container (`web.1.ID`) belongs to this task.
fn is_container_of(container: &str, task: crate::swarm::object::Id) -> bool {
    container.rsplit_once('.').is_some_and(|(_, id)| id == task.text())
}
