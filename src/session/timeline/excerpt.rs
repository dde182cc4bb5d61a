//! A read-only timeline of what a copy of a session did, such as a lesson's trial.
//!
//! The copy was changed without an input, so nothing before its origin can be replayed.

use super::{Timeline, checkpoint_if_due};
use crate::engine::Time;
use crate::i18n::Text;
use crate::predicate::Focus;
use crate::session::replay::Script;
use crate::session::{ReplayError, Session, TerminalId};
use std::sync::Arc;

#[derive(Debug)]
pub(super) struct Excerpt {
    origin: Session,
    /// Stands in the prompt.
    pub name: String,
    /// The answer to anything that would change it.
    pub refusal: Text,
}

impl Timeline {
    /// The history from `origin` to `end`, in which one new terminal has run commands. Also returns that terminal.
    /// `why` answers there with `focus`.
    pub(crate) fn excerpt(
        origin: &Session,
        end: &Session,
        name: String,
        refusal: Text,
        focus: Focus,
    ) -> Result<(Self, TerminalId), ReplayError> {
        let script = Script { inputs: end.inputs.clone(), end: end.moment() };
        let mut session = origin.clone();
        session.excerpt_focus = Some(Arc::new(focus));
        // The first input opens the terminal, which then exists at every moment.
        script.step(&mut session)?;
        session.discard_output();
        session.marks = Arc::default();
        let mut timeline = Self::new(session.clone());
        timeline.excerpt = Some(Arc::new(Excerpt { origin: session.clone(), name, refusal }));
        let mut inputs = session.inputs.len();
        let mut terminal_states = Vec::new();
        while script.step(&mut session)? {
            timeline.record_replay_step(&mut session, &mut inputs, &mut terminal_states);
            checkpoint_if_due(&mut timeline.checkpoints, &session);
        }
        script.advance_to_end(&mut session)?;
        if session.fingerprint() != end.fingerprint() {
            return Err(ReplayError::End("the replay has other events".into()));
        }
        timeline.head = session;
        Ok((timeline, TerminalId(origin.terminals.len())))
    }

    /// The earliest time that can be viewed.
    pub(crate) fn start_time(&self) -> Time {
        self.excerpt.as_ref().map_or(Time::ZERO, |excerpt| excerpt.origin.world.now())
    }

    /// The state from which a replay starts if no checkpoint is early enough.
    pub(super) fn earliest(&self) -> Session {
        self.excerpt.as_ref().map_or_else(|| Session::new(&self.head.start), |excerpt| excerpt.origin.clone())
    }

    /// Whether lines run in a temporary copy.
    pub(crate) fn is_read_only(&self) -> bool {
        self.is_past() || self.excerpt.is_some()
    }

    pub(in crate::session) fn excerpt_name(&self) -> Option<&str> {
        Some(&self.excerpt.as_ref()?.name)
    }
}
