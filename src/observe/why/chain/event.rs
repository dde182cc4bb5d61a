//! The causes and effects of a single event, for the time-travel views.

use crate::engine::{EventId, Time};
use crate::i18n::Text;
use crate::observe::why::base::history::History;
use crate::swarm::world::World;
use std::collections::BTreeSet;

/// One event in a chain of causes.
pub(crate) struct Cause {
    pub(crate) event: EventId,
    pub(crate) at: Time,
    pub(crate) text: Text,
    pub(crate) reason: Option<Text>,
}

impl History<'_> {
    /// The index of the event's first record that has a cause, or else of its first record.
    fn representative_record(&self, event: EventId) -> Option<usize> {
        let first = self.records.iter().position(|record| record.event == event)?;
        let records = (first..self.records.len()).take_while(|at| self.records[*at].event == event);
        Some(records.into_iter().find(|at| self.cause(*at).is_some()).unwrap_or(first))
    }
}

/// The chain of causes of an event, starting with the event, in at most `max_steps` steps. Empty if it has left the trace.
pub(crate) fn causes(world: &World, event: EventId, max_steps: usize) -> Vec<Cause> {
    let history = History::of(world);
    let (mut steps, mut seen): (Vec<Cause>, _) = (Vec::new(), BTreeSet::new());
    let mut next = history.representative_record(event);
    while let Some(at) = next.filter(|at| steps.len() < max_steps && seen.insert(*at)) {
        let record = history.records[at];
        // Records of the same event form one step.
        if steps.last().is_none_or(|last| last.event != record.event) {
            let (text, reason) = history.describe_record(at);
            let reason = reason.or_else(|| history.typed_at(at));
            steps.push(Cause { event: record.event, at: record.at, text, reason });
        }
        next = history.cause(at);
    }
    steps
}

/// The events in `candidates` that `event` directly caused.
pub fn direct_effects(world: &World, event: EventId, candidates: impl IntoIterator<Item = EventId>) -> Vec<EventId> {
    let history = History::of(world);
    let is_effect = |other: &EventId| {
        let cause = history.representative_record(*other).and_then(|at| history.cause(at));
        *other != event && cause.is_some_and(|cause| history.records[cause].event == event)
    };
    candidates.into_iter().filter(is_effect).collect()
}
