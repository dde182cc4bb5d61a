//! Gives a user's inputs to a run with any seed, each at its time.
//!
//! The session's own seed gets them exactly as the variant of a [`Rerun`](super::Rerun) does. Any other seed leaves out
//! the queries, gets its own tokens and IDs, and may take a little longer for a command.

use super::terminals::TerminalMap;
use super::user_inputs::{Tally, UserInput, UserInputs};
use crate::engine::{Duration, Time};
use crate::session::{Input, Session, Stop, TerminalId};
use std::collections::BTreeMap;

/// How long an input waits for the previous command under another seed. That command may never end.
const GRACE: Duration = Duration::from_secs(5);

/// An input that did not do under some seed what it did in the session.
pub(crate) struct Deviation {
    /// When it was typed.
    pub(crate) at: Time,
    pub(crate) line: String,
    pub(crate) kind: DeviationKind,
}

pub(crate) enum DeviationKind {
    /// It had changed the lab, but failed with this output.
    Failed(String),
    /// It has this ID, which only the session's seed knows.
    UnknownId(String),
}

/// A run that is getting the user's inputs.
pub(crate) struct Repetition<'a> {
    user: &'a UserInputs,
    pub(crate) session: Session,
    has_own_seed: bool,
    terminals: TerminalMap,
    /// The index of the next input.
    next: usize,
    /// What is added to the session's times. A query that is left out reduces it, and waiting for a command increases it.
    shift: Duration,
    /// Queries are left out from this time on.
    queries_until: Time,
    /// By the run's own index of an input: the index of the user's, and how its commands have ended.
    tallies: BTreeMap<usize, (usize, Tally)>,
    seen_commands: usize,
}

impl<'a> Repetition<'a> {
    /// `session` is the lab's start, or the end of its scenario.
    pub(crate) fn new(user: &'a UserInputs, mut session: Session, has_own_seed: bool) -> Self {
        // A user can go on in the terminal of a step. Another seed may have had fewer steps.
        let mut terminals = TerminalMap::default();
        for (index, host) in user.scenario_hosts.iter().enumerate() {
            let id = if index < session.terminals.len() { TerminalId(index) } else { session.open(*host, None) };
            terminals.0.push(id);
        }
        Self {
            user,
            has_own_seed,
            terminals,
            next: 0,
            shift: Duration::ZERO,
            queries_until: if has_own_seed { user.end() } else { Time::ZERO },
            tallies: BTreeMap::new(),
            seen_commands: session.done(),
            session,
        }
    }

    /// Handles about this many events, and calls `observer` after each event and input. Returns true at the end.
    /// Fails with the limit or the invariant that has stopped the run.
    pub(crate) fn run_slice(&mut self, events: u64, observer: &mut dyn FnMut(&Session)) -> Result<bool, String> {
        let limit = self.session.position() + events;
        while let Some(input) = self.user.inputs.get(self.next) {
            if self.user.belongs_to_query(self.next) && input.at >= self.queries_until {
                self.shift -= self.user.delay_by(self.next);
                self.next += 1;
                continue;
            }
            let due = input.at + self.shift;
            // On the screen, a side without settings is the session itself, in which this input preceded the instant's events.
            let is_original = self.has_own_seed && !self.session.pinned.has_scheduling();
            let precedes_events = is_original && input.follows_at_once;
            if !precedes_events && !self.run_until(due, limit, None, observer)? {
                return Ok(false);
            }
            if !self.has_own_seed && !self.run_until(due + GRACE, limit, Some(input), observer)? {
                return Ok(false);
            }
            self.shift = self.session.world.now() - input.at;
            self.apply(input);
            observer(&self.session);
            self.next += 1;
        }
        self.run_until(self.user.present + self.shift, limit, None, observer)
    }

    /// Runs until `time`, or until the run is ready for `awaited`. Returns false if it has reached the position `limit` first.
    fn run_until(
        &mut self,
        time: Time,
        limit: u64,
        awaited: Option<&UserInput>,
        observer: &mut dyn FnMut(&Session),
    ) -> Result<bool, String> {
        if time < self.session.world.now()
            || awaited.is_some_and(|input| is_ready(&self.session, &self.terminals, input))
        {
            return Ok(true);
        }
        let mut is_paused = false;
        let stop = self.session.run(time, |session| {
            observer(session);
            is_paused = session.position() >= limit;
            !is_paused && !awaited.is_some_and(|input| is_ready(session, &self.terminals, input))
        });
        self.count_commands();
        self.session.discard_output();
        observer(&self.session);
        match stop {
            Stop::Broken(reason) => Err(reason),
            _ => Ok(!is_paused),
        }
    }

    fn apply(&mut self, own: &UserInput) {
        if let (Input::Typed { terminal, .. }, Some(prompt)) = (&own.input, &own.prompt) {
            let busy = self.session.terminal(self.terminals.get(*terminal));
            if !busy.is_idle() {
                // The session's variables may hold IDs of its own seed.
                let prompt = if self.has_own_seed { (**prompt).clone() } else { busy.successor(busy.id, busy.width) };
                self.terminals.replace(&mut self.session, *terminal, &prompt);
            }
        }
        self.tallies.insert(self.session.inputs.len(), (self.next, Tally::default()));
        let input = own.pasted.translate(&own.input, &self.session.world);
        self.terminals.apply(&mut self.session, input);
        self.count_commands();
    }

    fn count_commands(&mut self) {
        for command in self.session.done_since(self.seen_commands) {
            if let Some((_, tally)) = self.tallies.get_mut(&command.input) {
                tally.count(command);
            }
        }
        self.seen_commands = self.session.done();
    }

    /// The inputs so far that did not, or may not, do what they did in the session.
    pub(crate) fn deviations(&self) -> Vec<Deviation> {
        let mut deviations = Vec::new();
        for (index, tally) in self.tallies.values() {
            let own = &self.user.inputs[*index];
            let mut kinds = Vec::new();
            // A loop that retries a command fails more often, but succeeds as often.
            let is_worse = tally.failed > own.tally.failed && tally.succeeded < own.tally.succeeded.max(1);
            if own.has_written
                && is_worse
                && let Some(failure) = &tally.first_failure
            {
                kinds.push(DeviationKind::Failed(failure.text.clone()));
            }
            if !self.has_own_seed {
                kinds.extend(own.pasted.untranslated.first().cloned().map(DeviationKind::UnknownId));
            }
            deviations.extend(kinds.into_iter().map(|kind| Deviation {
                at: own.at,
                line: self.user.quote(*index),
                kind,
            }));
        }
        deviations
    }
}

/// Whether the terminal of an input has caught up with the session's.
fn is_ready(session: &Session, terminals: &TerminalMap, own: &UserInput) -> bool {
    match own.input {
        Input::Typed { terminal, .. } => own.prompt.is_none() || session.is_idle(terminals.get(terminal)),
        Input::LocalFile { terminal, .. } => {
            let id = terminals.get(terminal);
            session.is_idle(id)
                || session.edited_file(id).is_some()
                || session.file_requests().iter().any(|request| request.terminal == id)
        }
        Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } | Input::Put { .. } => true,
    }
}
