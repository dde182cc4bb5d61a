//! Classifies and describes trace records for the event list and for timeline navigation.

use super::canvas::Subject;
use super::messages::Messages;
use crate::engine::{EventId, Record};
use crate::i18n::{Text, ToText, t};
use crate::lesson::MARK;
use crate::net::HostId;
use crate::observe::events::{Description, TaskEvent, describe, describe_all, is_raft_event, is_repair};
use crate::swarm::object::{NodeState, TaskState};
use crate::swarm::world::World;
use crate::swarm::world::record::What;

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
fn is_aside(what: &What) -> bool {
    match what {
        What::Typed { line, .. } => line.starts_with(MARK),
        What::Note { text } => MARK.strip_prefix("note ").is_some_and(|mark| text.starts_with(mark)),
        _ => false,
    }
}

/// A record's category, or `None` if it is too minor to be listed.
pub fn kind_of(what: &What) -> Option<Kind> {
    Some(match what {
        what if is_aside(what) => return None,
        What::Fault { fault, .. } if is_repair(fault) => Kind::Repair,
        What::Fault { .. } => Kind::Fault,
        What::Typed { .. } | What::Note { .. } => Kind::Typed,
        what if is_raft_event(what) => Kind::Election,
        What::LeftRaft { .. } | What::Reachable { .. } => Kind::Election,
        What::Node { .. } | What::NodeRemoved { .. } | What::DaemonUp { .. } | What::Certified { .. } => Kind::Node,
        What::Service { created, spec_changed, update, .. } if *created || *spec_changed || update.is_some() => {
            Kind::Service
        }
        What::ServiceRemoved { .. } => Kind::Service,
        What::Task { state, from, .. } => {
            let failed = matches!(state, TaskState::Failed | TaskState::Rejected | TaskState::Orphaned);
            let news = from.is_none_or(|(before, _)| before != *state);
            TaskEvent::of(what)?;
            if failed && news { Kind::Trouble } else { Kind::Task }
        }
        What::ContainerEnded { code, .. } if *code != 0 => Kind::Trouble,
        What::ContainerHealth { healthy: false, .. } | What::Refused { .. } | What::NotStarted { .. } => Kind::Trouble,
        What::SwarmStopped { .. } => Kind::Trouble,
        What::ContainerHealth { .. } => Kind::Task,
        What::SnapshotSent { .. }
        | What::SnapshotRestored { .. }
        | What::RootRotation { .. }
        | What::Object { .. }
        | What::Left { .. } => Kind::Other,
        _ => return None,
    })
}

/// Whether a record is a key event, such as a typed line, a fault, an election, a node failure or a task failure.
pub fn is_turning_point(what: &What) -> bool {
    match what {
        What::Task { state, .. } => {
            matches!(state, TaskState::Failed | TaskState::Rejected | TaskState::Orphaned)
        }
        What::Service { created, spec_changed, update, .. } => *created || *spec_changed || update.is_some(),
        // Ignore the brief `unknown` and `ready` states of all nodes after each election.
        What::Node { state, joined, .. } => *joined || *state == NodeState::Down,
        What::Command { .. }
        | What::Dropped { .. }
        | What::TaskRemoved { .. }
        | What::ContainerStarted { .. }
        | What::ContainerEnded { .. }
        | What::Certificate { .. }
        | What::Certified { .. }
        | What::SnapshotTaken { .. }
        | What::Reachable { .. }
        | What::Object { .. } => false,
        what => !is_aside(what),
    }
}

/// Describes any record, including those that the event log of `run` leaves out.
fn description(world: &World, record: &Record<What>) -> Description {
    let name = |host: &HostId| world.env.name(*host);
    describe(world, record).unwrap_or_else(|| {
        let text = match &record.what {
            What::Fault { text, .. } => text.to_text(),
            What::Command { host, line } => format!("{}$ {line}", name(host)).into(),
            What::Reachable { host, peer, active: true } => t!(event_reachable, host = name(host), peer = name(peer)),
            What::Reachable { host, peer, .. } => t!(event_unreachable, host = name(host), peer = name(peer)),
            What::Dropped { from, to } => t!(ui_packet_dropped, from = name(from), to = name(to)),
            What::Task { service, state, .. } => t!(ui_task_updated, service, state = state.as_str()),
            What::ContainerStarted { host, name: container, .. } => {
                t!(ui_container_started, container, host = name(host))
            }
            What::ContainerEnded { host, name: container, .. } => t!(ui_container_exited, container, host = name(host)),
            What::TaskRemoved { service, .. } => t!(ui_task_removed, service),
            What::NodeWanted { name, change } => t!(ui_node_updated, name, change),
            what => t!(ui_minor_event, kind = what.kind()),
        };
        Description { text, reason: None }
    })
}

/// The description of a record in the labels' locale, and its reason if one is known.
pub fn told(world: &World, record: &Record<What>, labels: &Messages) -> (String, Option<String>) {
    let Description { text, reason } = description(world, record);
    (labels.render(&text), reason.map(|reason| labels.render(&reason)))
}

/// The most records of a kind described for one event. The rest are only counted, because this runs for every frame.
const MAX_RECORDS: usize = 64;

/// All records of an event as one line, and the first reason among them. `None` if the trace no longer has the event.
pub fn sentence(world: &World, event: EventId, labels: &Messages) -> Option<(String, Option<String>)> {
    let records = world.env.trace.of(event).filter(|record| kind_of(&record.what).is_some());
    let (tasks, others): (Vec<_>, Vec<_>) = records.partition(|record| matches!(record.what, What::Task { .. }));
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
pub fn concerns(world: &World, what: &What, subject: &Subject) -> bool {
    let is = |host: &HostId, name: &str| &**world.env.name(*host) == name;
    match subject {
        Subject::Task(id, _) => matches!(what, What::Task { id: own, .. } if *own.text() == **id),
        Subject::Service(name) => match what {
            What::Service { name: own, .. } | What::ServiceRemoved { name: own } => own == name,
            _ => false,
        },
        Subject::Node(name) | Subject::Member(name) => match what {
            What::Node { name: own, .. } | What::NodeRemoved { name: own, .. } => **own == **name,
            What::DaemonUp { host }
            | What::Candidate { host, .. }
            | What::Elected { host, .. }
            | What::Leads { host, .. }
            | What::SteppedDown { host, .. }
            | What::SwarmStopped { host, .. } => is(host, name),
            What::Fault { text, .. } => text.split(' ').any(|word| word == &**name),
            _ => false,
        },
        Subject::Event(_) | Subject::Entry(_) | Subject::Request(_) | Subject::Link(..) | Subject::Other(_) => false,
    }
}
