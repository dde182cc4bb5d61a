//! Classifies and describes trace records for the event list and for timeline navigation.

use super::canvas::Subject;
use super::messages::Messages;
use crate::engine::{EventId, Record};
use crate::i18n::{Text, ToText, t};
use crate::net::HostId;
use crate::observe::events::{Description, TaskEvent, describe, describe_all, is_raft_event};
use crate::session::Directive;
use crate::swarm::object::{NodeState, TaskState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{FaultRole, World};

/// An event's category. If several apply, the first in this order wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A fault was injected.
    Fault,
    /// A fault was healed.
    Repair,
    /// A line was typed.
    Typed,
    /// Raft leadership or membership.
    Election,
    /// A node, or its daemon.
    Node,
    /// A failure of a task, container or daemon.
    Trouble,
    /// A service, or its update.
    Service,
    /// Tasks.
    Task,
    /// Anything else.
    Other,
}

/// Whether the record is a lesson's internal note.
fn is_lesson_note(event: &TraceEvent) -> bool {
    match event {
        TraceEvent::Typed { line, .. } => Directive::parse(line).is_some(),
        TraceEvent::Note { text } => Directive::is_note(text),
        _ => false,
    }
}

/// A record's category, or `None` if it is too minor to be listed.
pub fn kind_of(event: &TraceEvent) -> Option<Kind> {
    Some(match event {
        event if is_lesson_note(event) => return None,
        TraceEvent::Fault { impact, .. } => match impact.role {
            FaultRole::Failure => Kind::Fault,
            FaultRole::Repair => Kind::Repair,
            FaultRole::Preparation | FaultRole::Setting => Kind::Other,
        },
        TraceEvent::Typed { .. } | TraceEvent::Note { .. } => Kind::Typed,
        event if is_raft_event(event) => Kind::Election,
        TraceEvent::LeftRaft { .. }
        | TraceEvent::Reachable { .. }
        | TraceEvent::VoteRefused(_)
        | TraceEvent::Overwritten(_) => Kind::Election,
        TraceEvent::Node { .. }
        | TraceEvent::NodeRemoved { .. }
        | TraceEvent::DaemonUp { .. }
        | TraceEvent::Certified { .. } => Kind::Node,
        TraceEvent::Service { created, spec_changed, update, .. } if *created || *spec_changed || update.is_some() => {
            Kind::Service
        }
        TraceEvent::ServiceRemoved { .. } => Kind::Service,
        TraceEvent::Task { state, from, .. } => {
            let failed = matches!(state, TaskState::Failed | TaskState::Rejected | TaskState::Orphaned);
            let changed = from.is_none_or(|(before, _)| before != *state);
            TaskEvent::of(event)?;
            if failed && changed { Kind::Trouble } else { Kind::Task }
        }
        TraceEvent::ContainerEnded { code, .. } if *code != 0 => Kind::Trouble,
        TraceEvent::ContainerHealth { healthy: false, .. }
        | TraceEvent::Refused { .. }
        | TraceEvent::NotStarted { .. } => Kind::Trouble,
        TraceEvent::SwarmStopped { .. } => Kind::Trouble,
        TraceEvent::ContainerHealth { .. } => Kind::Task,
        TraceEvent::SnapshotSent { .. }
        | TraceEvent::SnapshotRestored { .. }
        | TraceEvent::RootRotation { .. }
        | TraceEvent::Object { .. }
        | TraceEvent::Left { .. } => Kind::Other,
        _ => return None,
    })
}

/// Whether a record is a key event, such as a typed line, a fault, an election, a node failure or a task failure.
pub fn is_turning_point(event: &TraceEvent) -> bool {
    match event {
        TraceEvent::Task { state, .. } => {
            matches!(state, TaskState::Failed | TaskState::Rejected | TaskState::Orphaned)
        }
        TraceEvent::Service { created, spec_changed, update, .. } => *created || *spec_changed || update.is_some(),
        // Ignore the brief `unknown` and `ready` states of all nodes after each election.
        TraceEvent::Node { state, joined, .. } => *joined || *state == NodeState::Down,
        TraceEvent::Command { .. }
        | TraceEvent::Dropped { .. }
        | TraceEvent::TaskRemoved { .. }
        | TraceEvent::ContainerStarted { .. }
        | TraceEvent::ContainerEnded { .. }
        | TraceEvent::Certificate { .. }
        | TraceEvent::Certified { .. }
        | TraceEvent::SnapshotTaken { .. }
        | TraceEvent::Reachable { .. }
        | TraceEvent::VoteRefused(_)
        | TraceEvent::Object { .. } => false,
        event => !is_lesson_note(event),
    }
}

/// Describes any record, including those that the event log of `run` leaves out.
fn description(world: &World, record: &Record<TraceEvent>) -> Description {
    let name = |host: &HostId| world.env.name(*host);
    if let TraceEvent::Typed { host, line } = &record.what {
        // A loop or a here-document has several lines, and an event has one row.
        let lines: Vec<&str> = line.lines().map(str::trim).collect();
        return Description { text: format!("{}$ {}", name(host), lines.join(" ")).into(), reason: None };
    }
    describe(world, record).unwrap_or_else(|| {
        let text = match &record.what {
            TraceEvent::Fault { text, .. } => text.to_text(),
            TraceEvent::Command { host, line } => format!("{}$ {line}", name(host)).into(),
            TraceEvent::Reachable { host, peer, active: true } => {
                t!(event_reachable, host = name(host), peer = name(peer))
            }
            TraceEvent::Reachable { host, peer, .. } => t!(event_unreachable, host = name(host), peer = name(peer)),
            TraceEvent::Dropped { from, to } => t!(ui_packet_dropped, from = name(from), to = name(to)),
            TraceEvent::Task { service, state, .. } => t!(ui_task_updated, service, state = state.as_str()),
            TraceEvent::ContainerStarted { host, name: container, .. } => {
                t!(ui_container_started, container, host = name(host))
            }
            TraceEvent::ContainerEnded { host, name: container, .. } => {
                t!(ui_container_exited, container, host = name(host))
            }
            TraceEvent::TaskRemoved { service, .. } => t!(ui_task_removed, service),
            TraceEvent::NodeWanted { name, change } => t!(ui_node_updated, name, change),
            event => t!(ui_minor_event, kind = event.kind()),
        };
        Description { text, reason: None }
    })
}

/// The description of a record in the labels' locale, and its reason if one is known.
pub fn describe_record(world: &World, record: &Record<TraceEvent>, labels: &Messages) -> (String, Option<String>) {
    let Description { text, reason } = description(world, record);
    (labels.render(&text), reason.map(|reason| labels.render(&reason)))
}

/// Maximum number of task records, and of other records, described per event. The rest are only counted, because this
/// runs for every frame.
const MAX_RECORDS: usize = 64;

/// All records of an event as one line, and the first reason among them. `None` if the trace no longer has the event.
pub fn sentence(world: &World, event: EventId, labels: &Messages) -> Option<(String, Option<String>)> {
    let records = world.env.trace.of(event).filter(|record| kind_of(&record.what).is_some());
    let (tasks, others): (Vec<_>, Vec<_>) = records.partition(|record| matches!(record.what, TraceEvent::Task { .. }));
    let mut parts: Vec<Description> =
        others.iter().take(MAX_RECORDS).map(|record| description(world, record)).collect();
    parts.extend(describe_all(world, tasks.iter().copied().take(MAX_RECORDS)));
    parts.dedup_by(|a, b| a.text == b.text);
    let mut text = Text::join(parts.iter().map(|part| &part.text), "; ");
    let count = tasks.len().saturating_sub(MAX_RECORDS) + others.len().saturating_sub(MAX_RECORDS);
    if count > 0 {
        text = Text::join([text, t!(ui_and_more, count)], " ");
    }
    let reason = parts.iter().find_map(|part| part.reason.as_ref());
    (!parts.is_empty()).then(|| (labels.render(&text), reason.map(|reason| labels.render(reason))))
}

/// Whether a record refers to a selectable item.
pub fn concerns(world: &World, event: &TraceEvent, subject: &Subject) -> bool {
    let is_named = |host: &HostId, name: &str| &**world.env.name(*host) == name;
    match subject {
        Subject::Task(id, _) => {
            matches!(event, TraceEvent::Task { id: other, .. } if *other.text() == **id)
        }
        Subject::Service(name) => match event {
            TraceEvent::Service { name: other, .. } | TraceEvent::ServiceRemoved { name: other } => other == name,
            _ => false,
        },
        Subject::Node(name) | Subject::Member(name) => match event {
            TraceEvent::Node { name: other, .. } | TraceEvent::NodeRemoved { name: other, .. } => **other == **name,
            TraceEvent::DaemonUp { host }
            | TraceEvent::Candidate { host, .. }
            | TraceEvent::Elected { host, .. }
            | TraceEvent::Leads { host, .. }
            | TraceEvent::SteppedDown { host, .. }
            | TraceEvent::SwarmStopped { host, .. } => is_named(host, name),
            TraceEvent::VoteRefused(refused) => is_named(&refused.voter, name) || is_named(&refused.candidate, name),
            TraceEvent::Overwritten(overwrite) => is_named(&overwrite.member, name),
            TraceEvent::Fault { text, .. } => text.split(' ').any(|word| word == &**name),
            _ => false,
        },
        Subject::Event(_) | Subject::Entry(_) | Subject::Request(_) | Subject::Link(..) | Subject::Other(_) => false,
    }
}
