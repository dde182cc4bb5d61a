//! The wordings of earlier releases, which are kept in `locales/earlier/`.
//!
//! They render only the messages that were really printed. Nothing computes what an earlier release would have answered.

use crate::engine::Record;
use crate::i18n::Locale;
use crate::observe::events::{self, TaskEvent};
use crate::observe::words::mention;
use crate::swarm::object::Mode;
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;

/// Newest first.
const EARLIER: [Locale; 6] = [
    Locale::LAST_RELEASE,
    Locale::BEFORE_LAST_RELEASE,
    Locale::of_release("en-2a8c478"),
    Locale::of_release("en-f45fd38"),
    Locale::of_release("en-dde44de"),
    Locale::LEGACY,
];

/// The wordings that the checks and filters of a file may match.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Wording {
    /// The file has `wording = "current"`.
    Current,
    /// The file may have been written for any release.
    #[default]
    Any,
}

impl Wording {
    /// The catalogues to try if the printed text does not match.
    pub(crate) fn fallbacks(self) -> &'static [Locale] {
        match self {
            Self::Current => &[],
            Self::Any => &EARLIER,
        }
    }
}

/// Describes a task transition as a verb, the task's name and a reason.
#[deprecated(note = "the wording is that of release 0.1.0; use `report::story`")]
pub fn task_words(trace_event: &TraceEvent) -> Option<(&'static str, String, Option<String>)> {
    let TraceEvent::Task { service, slot, by_node, node, from, .. } = trace_event else { return None };
    let event = TaskEvent::of(trace_event)?;
    let mut name = mention(service, *slot, *by_node, node.as_deref());
    if let Some(node) = node.as_ref().filter(|_| from.is_some() && event != TaskEvent::Pending) {
        name += &format!(" ({node})");
    }
    let reason = events::task::reason(trace_event, |_| None).map(|reason| reason.render(Locale::LEGACY));
    Some((event.label().interned(Locale::LEGACY), name, reason))
}

/// A service's desired state in brief: `3 x nginx`.
#[deprecated(note = "the wording is that of release 0.1.0; use `report::story`")]
pub fn wanted(mode: Mode, image: &str) -> String {
    events::service_spec(mode, image).render(Locale::LEGACY)
}

/// Describes a record and its reason. Minor records and task transitions give `None`.
#[deprecated(note = "the wording is that of release 0.1.0; use `report::story`")]
pub fn words(world: &World, record: &Record<TraceEvent>) -> Option<(String, Option<String>)> {
    if matches!(record.what, TraceEvent::Task { .. } | TraceEvent::Left { .. }) {
        return None;
    }
    let line = events::describe(world, record)?;
    Some((line.text.render(Locale::LEGACY), line.reason.map(|reason| reason.render(Locale::LEGACY))))
}
