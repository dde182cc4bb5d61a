//! `why`. `diagnosis` gives its answer, from rules about the present state. The other modules give that of `why --events`:
//! the state of a task, service, node or the leader as a chain of causes that ends at a command or a fault.
//!
//! `subject` resolves the name and finds the newest trace record about it. `cause` maps each kind of record to the kind that
//! can produce it, so a chain never includes an event that merely happened at the same time. `blame` and `settings` add
//! contributing causes: an image, a registry, or an earlier change of the service. The result is an [`Explanation`], which
//! `verify` checks by replay and `layout` renders in the reader's language as the last step.

mod addresses;
mod blame;
mod cause;
mod containers;
mod describe;
pub(crate) mod diagnosis;
mod election;
pub mod event;
pub(crate) mod explanation;
mod faults;
mod host;
mod layout;
mod managers;
mod members;
mod missing;
mod nodes;
mod path;
mod pending;
mod port;
mod queue;
mod removed;
mod render;
mod replaced;
mod replicas;
pub mod request;
mod rollout;
mod scale_down;
mod settings;
mod slow;
mod subject;
mod unknown;
mod update;
pub(crate) mod verify;

pub use explanation::{Error, Explanation, Fact};
pub(crate) use path::explain_request;

#[doc(hidden)]
pub use self::{
    RejectedNode as Stopped, SchedulingDetails as Found, TaskSelector as Named, UnblockingEvent as Unlocked,
};
use super::WorldView;
use crate::engine::{EventId, Record, Time};
use crate::i18n::{Locale, Text, t};
use crate::swarm::object::{NodeState, TaskKey, TaskState};
use crate::swarm::scheduler::Filter;
use crate::swarm::store::ChangeReason;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use render::collapse_restarts;
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;
use subject::Subject;

/// Maximum length of a causal chain.
const MAX_CHAIN: usize = 10_000;

/// The event that unblocked a pending task, found by replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnblockingEvent {
    /// The task.
    pub task: TaskKey,
    /// The event after which its node passed all filters.
    pub event: EventId,
}

/// A node that the scheduler rejected for a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedNode {
    /// Its name.
    pub node: Arc<str>,
    /// The filter that rejected it.
    pub filter: Filter,
    /// It is drained or paused.
    pub unavailable: bool,
    /// It is not ready.
    pub unheard: bool,
    /// The key of the failing constraint, such as `node.labels.zone` or `node.role`.
    pub constraint: Option<String>,
    /// The services whose tasks hold the resources or ports that the task needs.
    pub held_by: Vec<Arc<str>>,
    /// The task's reservation exceeds the node's total capacity.
    pub too_small: bool,
}

/// Scheduling details that are not in the trace.
#[derive(Clone, Debug, Default)]
pub struct SchedulingDetails {
    /// The event that unblocked a pending task.
    pub unlocked: Option<UnblockingEvent>,
    /// The rejected nodes.
    pub stopped: Vec<RejectedNode>,
    /// The time of the decision, or `None` if the task is still pending.
    pub decided: Option<Time>,
}

/// The series of tasks that a name refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TaskSelector {
    /// A service and slot.
    Slot(String, u32),
    /// A global service and node.
    OnNode(String, String),
}

/// Explains the state of a task (`web.3`, or its id), a service, a node or `leader` in English.
///
/// # Errors
///
/// The name is unknown, or the trace has no record of it.
pub fn explain(world: &World, subject: &str, details: &SchedulingDetails) -> Result<String, String> {
    explanation::rendered(Explanation::of(world, subject, details), Locale::ENGLISH)
}

impl Explanation {
    /// Explains a task, a service, a node or `leader` from the trace alone, without the scheduler's table.
    ///
    /// # Errors
    /// The name is unknown, or the trace has no record of it.
    pub fn of(world: &World, subject: &str, details: &SchedulingDetails) -> Result<Self, Error> {
        let history = History { unblocking: details.unlocked, ..History::of(world) };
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

/// The trace's records, oldest first. Methods refer to records by index.
struct History<'a> {
    world: &'a World,
    records: Vec<&'a Record<TraceEvent>>,
    faults: OnceCell<Vec<usize>>,
    memberships: OnceCell<Vec<usize>>,
    unblocking: Option<UnblockingEvent>,
}

impl<'a> History<'a> {
    fn of(world: &'a World) -> Self {
        let records = world.env.trace.to_vec();
        Self { world, records, faults: OnceCell::new(), memberships: OnceCell::new(), unblocking: None }
    }

    fn indices(&self, is_wanted: impl Fn(&Record<TraceEvent>) -> bool) -> Vec<usize> {
        (0..self.records.len()).filter(|index| is_wanted(self.records[*index])).collect()
    }

    /// The indices of the fault records. They are found on demand, because most verdicts do not need them.
    fn faults(&self) -> &[usize] {
        self.faults.get_or_init(|| {
            self.indices(|record| {
                matches!(record.what, TraceEvent::Fault { .. }) || self.world.env.private_fault(record).is_some()
            })
        })
    }

    /// The indices of the leadership and membership records.
    fn memberships(&self) -> &[usize] {
        self.memberships.get_or_init(|| {
            self.indices(|record| match record.what {
                TraceEvent::Leads { .. }
                | TraceEvent::NewCluster { .. }
                | TraceEvent::MemberAdded { .. }
                | TraceEvent::MemberRemoved { .. }
                | TraceEvent::Left { .. } => true,
                // The initial managers have no `MemberAdded` records.
                TraceEvent::Reachable { .. } => record.at < Time::ZERO,
                _ => false,
            })
        })
    }

    /// The names of all services in the trace, including removed ones.
    fn services(&self) -> Vec<String> {
        let names = self.records.iter().filter_map(|record| match &record.what {
            TraceEvent::Service { name, .. } | TraceEvent::ServiceRemoved { name } => Some(&**name),
            _ => None,
        });
        names.collect::<BTreeSet<&str>>().into_iter().map(str::to_owned).collect()
    }

    /// The newest matching record.
    fn newest(&self, predicate: impl Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.before(self.records.len(), predicate)
    }

    /// The newest matching record before an index.
    fn before(&self, index: usize, predicate: impl Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.records[..index].iter().rposition(|record| predicate(&record.what))
    }

    /// Like `birth`, but 0 if the creation record has expired.
    fn creation_or_start(&self, index: usize, key: TaskKey) -> usize {
        self.creation_record(index, key).unwrap_or(0)
    }

    /// The record of a task's creation, searching backwards from an index.
    fn creation_record(&self, index: usize, key: TaskKey) -> Option<usize> {
        self.before(index, |event| matches!(event, TraceEvent::Task { task, from: None, .. } if *task == key))
    }

    fn event_at(&self, index: usize) -> &'a TraceEvent {
        &self.records[index].what
    }

    /// The indices of a record and its causes, back to the root cause.
    fn chain(&self, newest: usize) -> Vec<usize> {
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
