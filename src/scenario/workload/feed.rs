//! Produces the commands of all workloads in order of time, as a run needs them.

use super::{Arrival, Section, Source};
use crate::engine::{Duration, Seed};
use crate::session::PreparedLine;
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Commands run in the order of these fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    at: Duration,
    section: usize,
    arrival: usize,
    /// 0 for the command that creates the service.
    index: usize,
}

/// A `docker` command of a workload.
pub(in crate::scenario) struct WorkloadCommand<'a> {
    pub(in crate::scenario) at: Duration,
    /// The line of its `[[workload]]`.
    pub(in crate::scenario) line: usize,
    pub(in crate::scenario) text: String,
    creates: Option<(&'a Section, Cow<'a, Arrival>)>,
}

impl WorkloadCommand<'_> {
    /// The command as a typed request, if it has that form.
    pub(in crate::scenario) fn prepared(&self) -> Option<PreparedLine> {
        let (section, arrival) = self.creates.as_ref()?;
        arrival.prepared(section, &self.text)
    }
}

type Arrivals<'a> = Box<dyn Iterator<Item = Cow<'a, Arrival>> + Send + 'a>;

/// It holds only the next arrival of each workload, and the remaining commands of services that have arrived.
pub(in crate::scenario) struct Feed<'a> {
    sections: Vec<(&'a Section, Arrivals<'a>)>,
    pending: BTreeMap<Position, WorkloadCommand<'a>>,
    end: Duration,
}

impl<'a> Feed<'a> {
    /// The commands before `end`.
    pub(super) fn new(sections: &'a [Section], seed: Seed, end: Duration) -> Self {
        let arrivals = |index: usize, section: &'a Section| -> Arrivals<'a> {
            match &section.source {
                Source::Generated(generator) => Box::new(generator.draw(seed, section.window).map(Cow::Owned)),
                Source::Trace(arrivals, resampling) => {
                    Box::new(resampling.draw(arrivals, (seed, index), section.window))
                }
            }
        };
        let sections =
            sections.iter().enumerate().map(|(index, section)| (section, arrivals(index, section))).collect();
        let mut feed = Self { sections, pending: BTreeMap::new(), end };
        (0..feed.sections.len()).for_each(|section| feed.admit(section, 0));
        feed
    }

    /// The time of the next command.
    pub(in crate::scenario) fn next_time(&self) -> Option<Duration> {
        self.pending.first_key_value().map(|(position, _)| position.at)
    }

    /// Queues the commands of a section's next arrival, whose number is `arrival`.
    fn admit(&mut self, section: usize, arrival: usize) {
        let (settings, arrivals) = &mut self.sections[section];
        let Some(next) = arrivals.next() else { return };
        let mut lines = vec![(next.at, next.creation(settings))];
        lines.extend(next.changes());
        let mut creates = Some((*settings, next));
        for (index, (at, text)) in lines.into_iter().enumerate() {
            let at = settings.from + Duration::from_millis(at);
            let command = WorkloadCommand { at, line: settings.line, text, creates: creates.take() };
            if at < self.end {
                self.pending.insert(Position { at, section, arrival, index }, command);
            }
        }
    }
}

impl<'a> Iterator for Feed<'a> {
    type Item = WorkloadCommand<'a>;

    fn next(&mut self) -> Option<Self::Item> {
        let (position, command) = self.pending.pop_first()?;
        if position.index == 0 {
            self.admit(position.section, position.arrival + 1);
        }
        Some(command)
    }
}
