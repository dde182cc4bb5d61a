//! `why SUBJECT`: the chain of causes and, for an assigned or pending task, the scheduler's table.
//!
//! The trace stores only a summary of each decision. The table is computed on demand by replaying the session from the
//! nearest checkpoint to the moment of the decision. The replay also finds the event that unblocked a pending task.

use super::Session;
use super::replay::Script;
use super::shell::{Verb, lab_verb};
use crate::engine::{EventId, Time};
use crate::observe::decision::{self, NodeScores, Placement, Table};
use crate::shell::syntax::List;

use crate::i18n::{Locale, Text};
use crate::observe::why::{self, Explanation, Unlocked};
use crate::swarm::world::World;
use std::sync::Arc;

/// The result of replaying to a scheduling decision.
struct Past {
    /// The world just before the decision.
    before: World,
    /// For a task that was pending, the event after which its node passed all filters.
    unlocked: Option<EventId>,
}

impl Session {
    /// The English rendering of [`explain`](Self::explain).
    ///
    /// # Errors
    ///
    /// The name is unknown, or the trace has no record of it.
    pub fn why(&self, subject: &str) -> Result<String, String> {
        why::explanation::rendered(self.explain(subject), Locale::ENGLISH)
    }

    /// The answer as text for a terminal, which chooses the locale.
    pub(crate) fn why_text(&self, subject: &str) -> Result<Text, Text> {
        let explanation = self.explain(subject).map_err(|error| error.0)?;
        Ok(Text::deferred(move |locale| explanation.render(locale)))
    }

    /// Explains a task (`web.1`, or its ID), a service, a node, `leader` or `request [NUMBER]`.
    ///
    /// # Errors
    /// The name is unknown, or the trace has no record of it.
    pub fn explain(&self, subject: &str) -> Result<Explanation, why::Error> {
        let mut words = subject.split_whitespace();
        if words.next() == Some("request") {
            return why::explain_request(&self.world, words.next());
        }
        let placement = why::task_named(&self.world, subject).and_then(|named| decision::newest(&self.world, &named));
        let Some(placement) = placement else {
            let told = why::service_named(&self.world, subject)
                .and_then(|service| decision::of_global_service(&self.world, &service));
            return self.tell_why(subject, why::Found::default(), told);
        };
        let past = placement.made.as_ref().and_then(|_| self.go_back(&placement));
        let unlocked = past.as_ref().and_then(|past| past.unlocked);
        let unlocked = unlocked.map(|event| Unlocked { task: placement.task, event });
        let told = match (&placement.made, &past) {
            (None, _) => decision::of_placement(&self.world, &placement),
            (Some(_), Some(past)) => decision::of_placement(&past.before, &placement),
            (Some(_), None) => None,
        };
        let decided = placement.made.as_ref().map(|made| made.decision.at);
        self.tell_why(subject, why::Found { unlocked, decided, ..why::Found::default() }, told)
    }

    /// The scores behind the placement of a task. `known` is returned if it already describes that decision.
    pub(crate) fn node_scores(&self, task: &str, known: Option<NodeScores>) -> Option<NodeScores> {
        let placement = decision::newest(&self.world, &why::task_named(&self.world, task)?)?;
        let Some(made) = &placement.made else { return NodeScores::of(&self.world, &placement) };
        let known = known.filter(|known| (known.task, known.decided) == (placement.task, Some(made.decision.at)));
        known.or_else(|| NodeScores::of(&self.go_back(&placement)?.before, &placement))
    }

    /// The chain of causes, followed by the scheduler's table.
    fn tell_why(&self, subject: &str, found: why::Found, table: Option<Table>) -> Result<Explanation, why::Error> {
        let Table { text, stopped } = table.unwrap_or_default();
        let mut explanation = Explanation::of(&self.world, subject, &why::Found { stopped, ..found })?;
        explanation.verify(&self.world, subject, &mut self.fault_replayer());
        explanation.append(text);
        Ok(explanation)
    }

    /// The earliest time from which the `why` commands in `list` must replay, if any.
    pub(super) fn asked_of(&self, list: &List) -> Option<Time> {
        let moments = list.commands().into_iter().filter_map(|command| {
            let Verb::Why { subject } = &lab_verb(command)? else { return None };
            let named = why::task_named(&self.world, subject)?;
            let made = decision::newest(&self.world, &named)?.made?;
            Some(made.waited.unwrap_or(made.decision.at))
        });
        moments.min()
    }

    /// Keeps an earlier copy of the session as the starting point for `why` replays.
    pub(super) fn keep_near(&mut self, past: &Self) {
        let mut past = past.clone();
        past.near = None;
        self.near = Some(Arc::new(past));
    }

    /// Replays to just before a decision, and finds the event that unblocked the task.
    fn go_back(&self, placement: &Placement) -> Option<Past> {
        let made = placement.made.as_ref()?;
        let at = made.decision.at;
        let recording = self.recording();
        let script = Script { inputs: recording.inputs, end: recording.end };
        let since = made.waited.unwrap_or(at);
        let near = self.near.as_ref().filter(|near| near.world.now() < since);
        let mut session = near.map_or_else(|| Self::new(&recording.start), |near| (**near).clone());
        session.keep_trace(false);
        let (mut unlocked, mut passed, mut stored) = (None, false, 0);
        while script.next_at(&mut session)? < at {
            script.step(&mut session).ok()?;
            session.forget_output();
            if made.waited.is_some_and(|since| session.world.now() >= since) {
                let state = decision::stored(&session.world);
                if state != stored {
                    stored = state;
                    let passes = decision::passes(&session.world, placement.task, &made.node);
                    if passes && !passed {
                        unlocked = Some(session.world.env.kernel.current());
                    }
                    passed = passes;
                }
            }
        }
        // Among the events of that instant, find the one after which the scheduler commits.
        while script.next_at(&mut session)? == at {
            let before = session.world.clone();
            script.step(&mut session).ok()?;
            if decision::is_made(&session.world, at) {
                return Some(Past { before, unlocked });
            }
        }
        None
    }
}
