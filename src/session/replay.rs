//! Rebuilds a session from its recording.
//!
//! A recording of the current model version must replay exactly. A recording of another version is converted first: see
//! [`pacer`].

pub(super) mod earlier_model;
pub(crate) mod pacer;
pub(super) mod versions;

use super::recording::MODEL;
use super::{Entry, Input, Moment, Recording, Session, TerminalId};
use crate::engine::Time;
use crate::swarm::rules::{Model, Rules};
use earlier_model::EarlierModel;
use std::sync::Arc;

/// The result of a replay.
#[derive(Clone, Debug)]
pub struct Replayed {
    /// The session at the end of the recording.
    pub session: Session,
    /// Set if the recording was made with another model version.
    pub warning: Option<String>,
}

/// A replay that diverges from its recording.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError {
    /// An input cannot be applied at its recorded moment.
    #[error("the recording is damaged: input {number}, at {at}, {problem}")]
    Input {
        /// The input's number, starting at 1.
        number: usize,
        /// Its recorded time.
        at: Time,
        /// The reason.
        problem: String,
    },
    /// The final state differs from the recorded one.
    #[error("the recording is damaged: {0}")]
    End(String),
}

/// The states that the observer of a replay sees.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Observed {
    /// Those after each event and input.
    Steps,
    /// Also those at the end of a pause before an input. A lesson's step can be completed there, by time alone.
    StepsAndPauses,
}

/// The inputs and end of a recorded run, which drive a session through it.
#[derive(Clone, Debug)]
pub(super) struct Script {
    pub inputs: Arc<Vec<Entry>>,
    pub end: Moment,
}

impl Script {
    /// The next input, if it is due before the next event.
    pub fn due(&self, session: &mut Session) -> Option<&Entry> {
        let entry = self.inputs.get(session.inputs.len())?;
        (session.moment().event >= entry.at.event).then_some(entry)
    }

    /// The time of the next input or event, or `None` at the end.
    pub fn next_at(&self, session: &mut Session) -> Option<Time> {
        if let Some(entry) = self.due(session) {
            return Some(entry.at.at);
        }
        let next = session.world.next_time()?;
        let is_finished = session.inputs.len() >= self.inputs.len() && session.moment().event >= self.end.event;
        (!is_finished).then_some(next)
    }

    /// The last position up to which two runs have the same history.
    pub fn common_position(&self, other: &Self) -> u64 {
        let same = self.inputs.iter().zip(&*other.inputs).take_while(|(own, other)| own == other).count();
        let until = |script: &Self| script.inputs.get(same).map_or(script.end, |entry| entry.at).event + same as u64;
        until(self).min(until(other))
    }

    /// Advances the clock to the next input, if no event comes first. Returns whether time has passed.
    fn wait_for_input(&self, session: &mut Session) -> bool {
        let Some(at) = self.due(session).map(|entry| entry.at.at) else { return false };
        let is_pause = session.world.now() < at && session.world.next_time().is_none_or(|next| at <= next);
        if is_pause {
            session.world.env.kernel.advance_to(at);
        }
        is_pause
    }

    /// Applies the next input or handles the next event. Returns false at the end.
    pub fn step(&self, session: &mut Session) -> Result<bool, ReplayError> {
        if let Some(entry) = self.due(session) {
            let number = session.inputs.len() + 1;
            let input_error = |problem: String| ReplayError::Input { number, at: entry.at.at, problem };
            return session.apply_entry(entry).map(|()| true).map_err(input_error);
        }
        if self.next_at(session).is_none() {
            return Ok(false);
        }
        Ok(session.step())
    }

    /// Advances the clock to the recorded end. Fails if the event count or time does not match.
    pub fn advance_to_end(&self, session: &mut Session) -> Result<(), ReplayError> {
        let mismatch = |what: &str| Err(ReplayError::End(format!("{what} (expected end: {})", self.end.at)));
        if session.moment().event != self.end.event {
            return mismatch("the replay has a different number of events");
        }
        if session.world.now() > self.end.at || session.world.next_time().is_some_and(|next| next < self.end.at) {
            return mismatch("the replay ends at a different time");
        }
        session.world.env.kernel.advance_to(self.end.at);
        Ok(())
    }
}

impl Session {
    /// Rebuilds a session from its recording.
    ///
    /// # Errors
    ///
    /// The replay diverges from the recording, which means that the file is damaged.
    pub fn replay(recording: &Recording) -> Result<Replayed, ReplayError> {
        Self::replay_and(recording, |_| {})
    }

    /// Like [`Self::replay`], and calls `each` after every event and input.
    ///
    /// # Errors
    /// As [`Self::replay`].
    pub fn replay_and(recording: &Recording, each: impl FnMut(&mut Self)) -> Result<Replayed, ReplayError> {
        Self::replay_observing(recording, Observed::Steps, each)
    }

    pub(super) fn replay_observing(
        recording: &Recording,
        observed: Observed,
        mut each: impl FnMut(&mut Self),
    ) -> Result<Replayed, ReplayError> {
        if recording.model == MODEL {
            return Ok(Replayed { session: Self::replay_exactly(recording, observed, &mut each)?, warning: None });
        }
        let converted = Self::convert(recording)?;
        let converted = Recording { setup: recording.setup.clone(), ..converted.recording() };
        let session = Self::replay_exactly(&converted, observed, &mut each)?;
        let warning = crate::i18n::t!(replay_other_model, recorded = recording.model, current = MODEL);
        Ok(Replayed { session, warning: Some(warning.to_string()) })
    }

    /// Replays a recording of another model. It keeps that model's statuses if they make a difference, because a
    /// `wait until` could otherwise outlast the inputs that follow it.
    fn convert(recording: &Recording) -> Result<Self, ReplayError> {
        // Most model changes do not affect a given recording, so event numbers are tried before times.
        let exactly =
            |recording: &Recording| Self::replay_exactly(recording, Observed::Steps, &mut Self::discard_output);
        let mut exact = exactly(recording);
        // A request that an application answered at once would now be refused, and what depends on it would be lost.
        let mut answering_at_once = None;
        if exact.is_err() && !Rules::of_model(&recording.model).applications_listen_late {
            let marked = EarlierModel::Without(Model::V1_14).mark(recording, false);
            exact = exactly(&marked);
            answering_at_once = exact.is_ok().then_some(marked);
        }
        let recording = answering_at_once.as_ref().unwrap_or(recording);
        let has_no_failure = exact.as_ref().is_ok_and(|session| session.world.requests().failed == 0);
        let current = exact.or_else(|_| pacer::replay(recording));
        if has_no_failure || Rules::of_model(&recording.model).client_errors_fail {
            return current;
        }
        let marked = EarlierModel::Without(Model::V1_13).mark(recording, false);
        let earlier = exactly(&marked).or_else(|_| pacer::replay(&marked));
        let result = |session: &Self| (session.fingerprint(), session.world.requests().failed);
        if current.as_ref().ok().map(result) == earlier.as_ref().ok().map(result) { current } else { earlier }
    }

    /// Applies each input after its recorded number of events and checks the fingerprint, whatever the model version.
    pub(crate) fn replay_exactly(
        recording: &Recording,
        observed: Observed,
        each: &mut dyn FnMut(&mut Self),
    ) -> Result<Self, ReplayError> {
        Self::new(&recording.start).replay_rest(recording, observed, each)
    }

    /// Like [`Self::replay_exactly`], for a session that has replayed the start of the recording.
    pub(crate) fn replay_rest(
        self,
        recording: &Recording,
        observed: Observed,
        each: &mut dyn FnMut(&mut Self),
    ) -> Result<Self, ReplayError> {
        let script = Script { inputs: recording.inputs.clone(), end: recording.end };
        let mut session = self;
        while script.next_at(&mut session).is_some_and(|at| at <= recording.end.at) {
            if observed == Observed::StepsAndPauses && script.wait_for_input(&mut session) {
                each(&mut session);
            }
            if !script.step(&mut session)? {
                break;
            }
            each(&mut session);
        }
        if let Some(entry) = script.inputs.get(session.inputs.len()) {
            let problem = "is never reached: the replay has a different number of events".into();
            return Err(ReplayError::Input { number: session.inputs.len() + 1, at: entry.at.at, problem });
        }
        script.advance_to_end(&mut session)?;
        session.discard_output();
        session.marks = recording.marks.clone();
        session.experiment_setup = recording.setup.clone();
        match (recording.fingerprint, session.fingerprint()) {
            (Some(recorded), actual) if recorded != actual => {
                Err(ReplayError::End(format!("the replay has fingerprint {actual}, but the file says {recorded}")))
            }
            _ => Ok(session),
        }
    }

    /// Applies a recorded input, which must be due now.
    fn apply_entry(&mut self, entry: &Entry) -> Result<(), String> {
        let now = self.moment();
        if now.event != entry.at.event {
            return Err(format!("should follow event {}, but the replay is at event {}", entry.at.event, now.event));
        }
        if now.at > entry.at.at || self.world.next_time().is_some_and(|next| next < entry.at.at) {
            return Err(format!("does not match the time of the replay, {}", now.at));
        }
        self.world.env.kernel.advance_to(entry.at.at);
        self.apply_recorded(&entry.input)
    }

    /// Applies an input that came from a file rather than from the user.
    pub(crate) fn apply_recorded(&mut self, input: &Input) -> Result<(), String> {
        self.has_foreign_inputs = true;
        match input {
            Input::Open { host, width } => {
                self.open(*host, *width);
            }
            Input::Resize { terminal, width } => self.resize(*terminal, *width),
            Input::Typed { terminal, text } => {
                self.type_stored_lines(*terminal, text).map_err(|error| format!("has a syntax error: {error}"))?;
            }
            Input::Interrupt { terminal } => self.interrupt(*terminal),
            Input::Put { path, content } => self.put_file(path, content),
            Input::LocalFile { terminal, content } => self.supply_input(*terminal, content.clone()),
        }
        Ok(())
    }

    /// Denies the next line entered at this terminal access to real files.
    pub(crate) fn distrust_next_line(&mut self, id: TerminalId) {
        self.has_foreign_inputs = true;
        self.terminals[id].next_untrusted = true;
    }
}
