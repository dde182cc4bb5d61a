//! Hands a workload's commands to a run as they fall due.

use crate::engine::{Seed, Time};
use crate::scenario::definition::Origin;
use crate::scenario::workload::{Feed, client_host};
use crate::scenario::{Scenario, Step};
use crate::session::PreparedLine;
use std::collections::BTreeSet;

pub(super) struct DueCommand {
    /// Its position in [`Scenario::schedule`].
    pub(super) number: usize,
    pub(super) origin: Origin,
    pub(super) definition: Step,
    pub(super) prepared: Option<PreparedLine>,
}

pub(super) struct Arrivals<'a> {
    feed: Feed<'a>,
    host: &'a str,
    /// The position of the next command in [`Scenario::schedule`].
    number: usize,
    /// How many commands that schedule lists before the set-up commands. They are counted only if there are some.
    pub(super) before_setup: usize,
    /// The runner's steps that have finished a command. They are used again with their terminals, so their number stays small.
    pub(super) free_steps: BTreeSet<usize>,
}

impl<'a> Arrivals<'a> {
    /// `fixed_steps` is the number of all other steps.
    pub(super) fn new(plan: &'a Scenario, seed: Seed, fixed_steps: usize) -> Self {
        let feed = || plan.workload.feed(seed, plan.duration);
        Self {
            feed: feed(),
            host: client_host(plan),
            number: fixed_steps - plan.setup.len(),
            before_setup: if plan.setup.is_empty() { 0 } else { feed().count() },
            free_steps: BTreeSet::new(),
        }
    }

    pub(super) fn next_time(&self) -> Option<Time> {
        self.feed.next_time().map(|at| Time::ZERO + at)
    }

    /// The next command, if it is due.
    pub(super) fn take_due(&mut self, now: Time) -> Option<DueCommand> {
        self.next_time().filter(|at| *at <= now)?;
        let command = self.feed.next()?;
        self.number += 1;
        Some(DueCommand {
            number: self.number - 1,
            origin: Origin::Workload { line: command.line },
            definition: Step::generated(command.at, self.host, &command.text),
            prepared: command.prepared(),
        })
    }
}
