//! Explains the state of a task, service, node or the leader as a chain of causes that ends at a command or a fault.
//!
//! `subject` resolves the name and finds the newest trace record about it. `cause` maps each kind of record to the kind that
//! can produce it, so a chain never includes an event that merely happened at the same time. `blame` and `asked` add
//! contributing causes: an image, a registry, or an earlier change of the service. The result is an [`Explanation`], which
//! `verify` checks by replay and `layout` renders in the reader's language as the last step.

mod addresses;
mod asked;
mod blame;
mod cause;
mod counted;
mod election;
pub mod event;
pub(crate) mod explanation;
mod faults;
mod gone;
mod layout;
mod machine;
mod managers;
mod members;
mod missing;
mod nodes;
mod older;
mod path;
mod plain;
mod port;
pub mod request;
mod rollout;
mod slow;
mod standing;
mod subject;
mod surplus;
mod telling;
mod unknown;
mod update;
pub(crate) mod verify;

pub use explanation::{Error, Explanation, Fact};
pub(crate) use path::explain_request;

use super::Observed;
use crate::engine::{EventId, Record, Time};
use crate::i18n::{Locale, Text, t};
use crate::swarm::object::{NodeState, TaskKey, TaskState};
use crate::swarm::scheduler::Filter;
use crate::swarm::store::Why;
use crate::swarm::world::World;
use crate::swarm::world::record::What;
use std::collections::BTreeSet;
use std::sync::Arc;
use subject::Subject;
use telling::rounds;

/// Maximum length of a causal chain.
const LONGEST: usize = 10_000;

/// The event that unblocked a pending task, found by replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unlocked {
    /// The task.
    pub task: TaskKey,
    /// The event after which its node passed all filters.
    pub event: EventId,
}

/// A node that the scheduler rejected for a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stopped {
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
pub struct Found {
    /// The event that unblocked a pending task.
    pub unlocked: Option<Unlocked>,
    /// The rejected nodes.
    pub stopped: Vec<Stopped>,
    /// The time of the decision, or `None` if the task is still pending.
    pub decided: Option<Time>,
}

/// The series of tasks that a name refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Named {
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
pub fn explain(world: &World, subject: &str, found: &Found) -> Result<String, String> {
    explanation::rendered(Explanation::of(world, subject, found), Locale::ENGLISH)
}

impl Explanation {
    /// Explains a task, a service, a node or `leader` from the trace alone, without the scheduler's table.
    ///
    /// # Errors
    /// The name is unknown, or the trace has no record of it.
    pub fn of(world: &World, subject: &str, found: &Found) -> Result<Self, Error> {
        let history = History { unlocked: found.unlocked, ..History::of(world) };
        if let Some(told) = history.older(subject).and_then(|old| history.explain_older(old)) {
            return Ok(told);
        }
        let subject = Subject::find(&history, subject).map_err(Error)?;
        let mut out = subject.headline(&history);
        let newest = subject.newest(&history);
        let role = history.newest(|what| subject.concerns_role(world, what));
        if let (Subject::Node(node), None, None) = (&subject, newest, role)
            && let Some(host) = world.host_named(node)
        {
            let mut out = Self::from(t!(why_never_in_swarm, node));
            history.never_joined(host, &mut out);
            return Ok(out);
        }
        if newest.is_none() && role.is_none() && found.stopped.is_empty() {
            return Err(Error(t!(why_no_events, name = subject.name(world))));
        }
        if matches!(subject, Subject::Node(_) | Subject::Leader) {
            let name = subject.name(world);
            if history.services().contains(&name) {
                out.detail(t!(why_name_also_service, name));
            }
        }
        let mut told = Vec::new();
        let leaderless = Observed(world).leader().is_none();
        // Without a leader, a node's last healthy state is stale, so skip it.
        let is_news = |newest: &usize| {
            let is_well = match history.what(*newest) {
                What::Node { state, availability, .. } => *state == NodeState::Ready && availability.is_none(),
                What::SwarmStopped { host, .. } => history.swarm_ended(history.records.len(), *host).is_none(),
                _ => false,
            };
            !leaderless || !matches!(subject, Subject::Node(_)) || !is_well
        };
        if let Some(newest) = newest.filter(is_news) {
            told = history.chain(newest);
            history.tell(&told, &mut out);
            out.extend(history.blame(&told));
            history.tell_behind(&mut told, &mut out);
            history.tell_making(&subject, &mut told, &mut out);
            history.tell_going(&subject, &mut told, &mut out);
            let own = |place: &usize| Subject::of_task(history.what(*place)).as_ref() == Some(&subject);
            out.append(told.iter().copied().filter(own).find_map(|place| history.surplus(place)).unwrap_or_default());
        }
        if leaderless && !subject.is_alone(world) {
            history.tell_leaderless(&subject, &mut told, &mut out);
        }
        match &subject {
            Subject::Leader => {
                history.tell_outnumbered(&mut told, &mut out);
                history.tell_unaware(&told, &mut out);
            }
            Subject::Node(node) => {
                history.tell_absence(node, &mut told, &mut out);
                history.tell_troubles(node, &mut told, &mut out);
            }
            Subject::Task { node: Some(node), .. } if subject.is_skipped_by_update(world) => {
                history.tell_availability(node, &told, &mut out);
            }
            Subject::Task { .. } | Subject::Service(_) => history.tell_full_network(&subject, &mut told, &mut out),
        }
        if let Subject::Service(service) = &subject {
            history.tell_missing(service, &mut told, &mut out);
            history.tell_updates(service, &mut told, &mut out);
        }
        let name = subject.name(world);
        match role.filter(|role| !told.contains(role)) {
            Some(role) => {
                out.note(t!(why_role_heading, node = name));
                history.tell(&history.chain(role), &mut out);
            }
            None if role.is_none() && subject.is_founder(&history) => {
                out.note(t!(why_initial_manager, node = name));
            }
            None => {}
        }
        if let Some(lost) = subject.out_of_reach(&history).filter(|lost| !told.contains(lost)) {
            out.note(t!(why_unreachable_heading, node = name));
            history.tell(&history.chain(lost), &mut out);
        }
        // For a global task, only its own node is relevant.
        let own = |stopped: &&Stopped| match &subject {
            Subject::Task { node: Some(node), .. } => *stopped.node == **node,
            _ => true,
        };
        history.tell_nodes(found.stopped.iter().filter(own), found.decided, &told, &mut out);
        history.tell_removed(&subject, &told, &mut out);
        if out.has_negative_times() {
            out.note(t!(why_negative_times));
        }
        Ok(out)
    }
}

/// Resolves `subject` to a slot or node. Returns `None` for a replaced task or another kind of subject.
pub fn task_named(world: &World, subject: &str) -> Option<Named> {
    let history = History::of(world);
    if history.older(subject).is_some() {
        return None;
    }
    match Subject::find(&history, subject) {
        Ok(Subject::Task { service, node: Some(node), .. }) => Some(Named::OnNode(service, node)),
        Ok(Subject::Task { service, slot, node: None }) => Some(Named::Slot(service, slot)),
        _ => None,
    }
}

/// Resolves `subject` to a service, by its own name or by one of its current tasks.
pub fn service_named(world: &World, subject: &str) -> Option<String> {
    let history = History::of(world);
    if history.older(subject).is_some() {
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
    records: Vec<&'a Record<What>>,
    /// The indices of the fault records.
    faults: Vec<usize>,
    /// The indices of the leadership and membership records.
    memberships: Vec<usize>,
    unlocked: Option<Unlocked>,
}

impl<'a> History<'a> {
    fn of(world: &'a World) -> Self {
        let records: Vec<_> = world.env.trace.iter().collect();
        let places = |wanted: fn(&Record<What>) -> bool| -> Vec<usize> {
            (0..records.len()).filter(|place| wanted(records[*place])).collect()
        };
        let faults = places(|record| matches!(record.what, What::Fault { .. }));
        let memberships = places(|record| match record.what {
            What::Leads { .. } | What::NewCluster { .. } | What::MemberAdded { .. } | What::MemberRemoved { .. } => {
                true
            }
            What::Left { .. } => true,
            // The initial managers have no `MemberAdded` records.
            What::Reachable { .. } => record.at < Time::ZERO,
            _ => false,
        });
        Self { world, records, faults, memberships, unlocked: None }
    }

    /// The names of all services in the trace, including removed ones.
    fn services(&self) -> Vec<String> {
        let names = self.records.iter().filter_map(|record| match &record.what {
            What::Service { name, .. } | What::ServiceRemoved { name } => Some(&**name),
            _ => None,
        });
        names.collect::<BTreeSet<&str>>().into_iter().map(str::to_owned).collect()
    }

    /// The newest matching record.
    fn newest(&self, wanted: impl Fn(&What) -> bool) -> Option<usize> {
        self.before(self.records.len(), wanted)
    }

    /// The newest matching record before an index.
    fn before(&self, place: usize, wanted: impl Fn(&What) -> bool) -> Option<usize> {
        self.records[..place].iter().rposition(|record| wanted(&record.what))
    }

    /// Like `birth`, but 0 if the creation record has expired.
    fn born(&self, place: usize, own: TaskKey) -> usize {
        self.birth(place, own).unwrap_or(0)
    }

    /// The record of a task's creation, searching backwards from an index.
    fn birth(&self, place: usize, own: TaskKey) -> Option<usize> {
        self.before(place, |what| matches!(what, What::Task { task, from: None, .. } if *task == own))
    }

    fn what(&self, place: usize) -> &'a What {
        &self.records[place].what
    }

    /// The indices of a record and its causes, back to the root cause.
    fn chain(&self, newest: usize) -> Vec<usize> {
        // A cause may be recorded after its effect, so guard against cycles.
        let mut seen = BTreeSet::new();
        std::iter::successors(Some(newest), |&at| self.cause(at))
            .take_while(|at| seen.insert(*at))
            .take(LONGEST)
            .collect()
    }

    /// Explains a task's creation if the main chain does not reach it. This happens when the task was pending, or is a
    /// replacement that has since lost its node or used up its restart attempts.
    fn tell_making(&self, subject: &Subject, told: &mut Vec<usize>, out: &mut Explanation) {
        if !matches!(subject, Subject::Task { .. }) {
            return;
        }
        let own = |place: &usize| Subject::of_task(self.what(*place)).as_ref() == Some(subject);
        let placed = told.iter().copied().filter(own).find(|place| self.waited(*place).is_some());
        let newest = || {
            let own = subject.own_task(self)?;
            let newest = self.newest(|what| matches!(what, What::Task { id, .. } if *id == own))?;
            let What::Task { task, .. } = self.what(newest) else { return None };
            let birth = self.birth(self.records.len(), *task)?;
            let replaced = matches!(self.what(birth), What::Task { why: Why::Restart(_), .. });
            (replaced && !told.contains(&birth)).then_some(newest)
        };
        let Some(What::Task { task, .. }) = placed.or_else(newest).map(|placed| self.what(placed)) else { return };
        let Some(birth) = self.birth(self.records.len(), *task) else { return };
        let chain = self.chain(birth);
        // Show which task it replaced, even if the underlying fault was already reported.
        let replaced = matches!(self.what(birth), What::Task { why: Why::Restart(_) | Why::NodeInvalid(_), .. });
        if (replaced && !told.contains(&birth)) || !self.is_told(&chain, told) {
            out.note(t!(why_creation_heading));
            self.tell(&chain, out);
            told.extend(chain);
        }
    }

    /// Explains a task's scale-down or its service's removal, if the main chain is about something else.
    fn tell_going(&self, subject: &Subject, told: &mut Vec<usize>, out: &mut Explanation) {
        let Subject::Task { service, .. } = subject else { return };
        let own = subject.own_task(self);
        let is_own = |what: &What| matches!(what, What::Task { id, .. } if Some(*id) == own);
        let Some(newest) = self.newest(is_own) else { return };
        let What::Task { task: key, .. } = self.what(newest) else { return };
        let told_to_go = self.newest(|what| match what {
            What::Task {
                task, from: Some((_, wanted)), desired, why: Why::ScaleDown | Why::ServiceRemoved, ..
            } => task == key && desired != wanted,
            _ => false,
        });
        let Some(going) = told_to_go else { return };
        let wish = match self.what(going) {
            What::Task { why: Why::ScaleDown, .. } => self.number_wanted(going, service),
            _ => self.before(going + 1, |what| matches!(what, What::ServiceRemoved { name } if **name == **service)),
        };
        let chain = wish.map(|wish| self.chain(wish)).unwrap_or_default();
        if chain.last().is_some_and(|root| !told.contains(root)) {
            out.note(t!(why_removal_heading));
            self.tell(&chain, out);
            told.extend(chain);
        }
    }

    /// Names the host on which a fault was typed: ` (typed at m1)`.
    fn typed_at(&self, place: usize) -> Option<Text> {
        let What::Fault { text, .. } = self.what(place) else { return None };
        let event = self.records[place].event;
        let host = self.records[place..].iter().take_while(|record| record.event == event).find_map(|record| {
            if let What::Command { host, line } = &record.what { (line == text).then_some(*host) } else { None }
        })?;
        Some(t!(why_typed_on, host = self.world.env.name(host)))
    }

    /// For the assignment of a task that was pending, its first and last Pending records with a scheduler error.
    fn waited(&self, place: usize) -> Option<(usize, usize)> {
        let What::Task { task: own, state: TaskState::Assigned, from: Some((TaskState::Pending, _)), .. } =
            self.what(place)
        else {
            return None;
        };
        let waits = |place: &usize| matches!(self.what(*place), What::Task { task, state: TaskState::Pending, err: Some(_), .. } if task == own);
        let life = self.born(place, *own)..place;
        Some((life.clone().find(waits)?, life.rev().find(waits)?))
    }
}

/// Whether a record advances a task's desired state from Ready.
fn lets_start(what: &What) -> bool {
    matches!(what, What::Task { from: Some((before, TaskState::Ready)), state, desired, .. }
        if before == state && matches!(desired, TaskState::Running | TaskState::Complete))
}

/// Whether a record is a start request for an unassigned task, which has no effect.
fn lets_start_nowhere(what: &What) -> bool {
    lets_start(what) && matches!(what, What::Task { state: TaskState::New | TaskState::Pending, .. })
}

/// Whether a record says that no node is suitable for a task.
fn waits_for_node(what: &What) -> bool {
    matches!(what, What::Task { state: TaskState::Pending, err: Some(_), why: Why::Unplaceable, .. })
}

/// Whether a container (`web.1.ID`) belongs to this task.
fn is_of(container: &str, task: crate::swarm::object::Id) -> bool {
    container.rsplit_once('.').is_some_and(|(_, id)| id == task.text())
}
