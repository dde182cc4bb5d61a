//! `why SUBJECT --events`: the chain of causes and, for an assigned or pending task, the scheduler's table.
//!
//! The trace stores only a summary of each decision. The table is computed on demand by replaying the session from the
//! nearest checkpoint to the moment of the decision. The replay also finds the event that unblocked a pending task.

use crate::engine::{EventId, Time, work};
use crate::observe::decision::{self, NodeScores, Placement, Table};
use crate::session::Session;
use crate::session::replay::Script;
use crate::session::shell::{LabCommand, lab_command};
use crate::shell::syntax::List;

use crate::observe::why::{self, Explanation, UnblockingEvent};
use crate::swarm::world::World;
use std::sync::Arc;

/// The result of replaying to a scheduling decision.
struct DecisionReplay {
    /// The world just before the decision.
    before: World,
    /// For a task that was pending, the event after which its node passed all filters.
    unblocked_by: Option<EventId>,
}

impl Session {
    /// The English rendering of [`explain`](Self::explain).
    ///
    /// # Errors
    ///
    /// The name is unknown, or the trace has no record of it.
    #[cfg(feature = "internals")]
    pub fn why(&self, subject: &str) -> Result<String, String> {
        let locale = crate::i18n::Locale::ENGLISH;
        self.explain(subject).map(|answer| answer.render(locale)).map_err(|error| error.render(locale))
    }

    /// The chain of events behind a task (`web.1`, or its ID), a service, a node, `leader` or `request [NUMBER]`.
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
            let table = why::service_named(&self.world, subject)
                .and_then(|service| decision::of_global_service(&self.world, &service));
            return self.explain_with_table(subject, why::SchedulingDetails::default(), table);
        };
        let replay = placement.made.as_ref().and_then(|_| self.replay_to_decision(&placement));
        let unlocked = replay.as_ref().and_then(|replay| replay.unblocked_by);
        let unlocked = unlocked.map(|event| UnblockingEvent { task: placement.task, event });
        let table = match (&placement.made, &replay) {
            (None, _) => decision::of_placement(&self.world, &placement),
            (Some(_), Some(replay)) => decision::of_placement(&replay.before, &placement),
            (Some(_), None) => None,
        };
        let decided = placement.made.as_ref().map(|made| made.decision.at);
        self.explain_with_table(
            subject,
            why::SchedulingDetails { unlocked, decided, ..why::SchedulingDetails::default() },
            table,
        )
    }

    /// The scores behind the placement of a task. `cached` is returned if it already describes that decision.
    pub(crate) fn node_scores(&self, task: &str, cached: Option<NodeScores>) -> Option<NodeScores> {
        let placement = decision::newest(&self.world, &why::task_named(&self.world, task)?)?;
        let Some(made) = &placement.made else { return NodeScores::of(&self.world, &placement) };
        let cached = cached.filter(|cached| (cached.task, cached.decided) == (placement.task, Some(made.decision.at)));
        cached.or_else(|| NodeScores::of(&self.replay_to_decision(&placement)?.before, &placement))
    }

    /// The chain of causes, followed by the scheduler's table.
    fn explain_with_table(
        &self,
        subject: &str,
        details: why::SchedulingDetails,
        table: Option<Table>,
    ) -> Result<Explanation, why::Error> {
        let Table { text, rejected: stopped } = table.unwrap_or_default();
        let mut explanation = Explanation::of(&self.world, subject, &why::SchedulingDetails { stopped, ..details })?;
        explanation.verify(&self.world, subject, &mut self.fault_replayer());
        explanation.append(text);
        Ok(explanation)
    }

    /// The earliest time from which the `why` commands in `list` must replay, if any.
    pub(in crate::session) fn replay_start_for(&self, list: &List) -> Option<Time> {
        let times = list.commands().into_iter().filter_map(|command| {
            let LabCommand::Why { subject } = &lab_command(command)? else { return None };
            let named = why::task_named(&self.world, &super::diagnosis::parse_query(subject).0)?;
            let made = decision::newest(&self.world, &named)?.made?;
            Some(made.waited.unwrap_or(made.decision.at))
        });
        times.min()
    }

    /// Keeps an earlier copy of the session as the starting point for `why` replays.
    pub(in crate::session) fn keep_replay_base(&mut self, past: &Self) {
        let mut past = past.clone();
        past.nearby_checkpoint = None;
        self.nearby_checkpoint = Some(Arc::new(past));
    }

    /// Replays to just before a decision, and finds the event that unblocked the task.
    fn replay_to_decision(&self, placement: &Placement) -> Option<DecisionReplay> {
        let made = placement.made.as_ref()?;
        let at = made.decision.at;
        let recording = self.recording();
        let script = Script { inputs: recording.inputs, end: recording.end };
        let since = made.waited.unwrap_or(at);
        let base = self.nearby_checkpoint.as_ref().filter(|base| base.world.now() < since);
        let mut session = base.map_or_else(|| Self::new(&recording.start), |base| (**base).clone());
        session.keep_trace(false);
        // The grader has no checkpoint, and a student must be warned by what it will count.
        work::charge(work::EVENT * session.moment().event);
        let (mut unblocked_by, mut passed, mut last_index) = (None, false, 0);
        while script.next_at(&mut session)? < at {
            script.step(&mut session).ok()?;
            session.discard_output();
            if made.waited.is_some_and(|since| session.world.now() >= since) {
                let store_index = decision::store_index(&session.world);
                if store_index != last_index {
                    last_index = store_index;
                    let passes = decision::passes(&session.world, placement.task, &made.node);
                    if passes && !passed {
                        unblocked_by = Some(session.world.env.kernel.current());
                    }
                    passed = passes;
                }
            }
        }
        // Among the events of that instant, find the one after which the scheduler commits.
        while script.next_at(&mut session)? == at {
            let mut before = session.world.clone();
            script.step(&mut session).ok()?;
            if decision::is_committing(&session.world, at) {
                // This event may have renewed the usage that the score read.
                before.env.scheduling = session.world.env.scheduling.clone();
                return Some(DecisionReplay { before, unblocked_by });
            }
        }
        None
    }
}
