//! Collects the notes of a finished run.

use super::Runner;
use crate::predicate::BlindSpotKind;
use crate::scenario::run::evidence::Review;
use crate::scenario::run::notes::Note;
use crate::scenario::run::releases::{Intent, Judgement, Reruns, Update};
use crate::scenario::warning::WarningKind;
use crate::scenario::{ExpectationOutcome, Judge, Scenario, When};
use crate::session::Session;

impl Runner<'_> {
    /// In strict mode, an `always` that ends unknown is inconclusive. Otherwise it passes with the warning `no_data`.
    pub(in crate::scenario::run) fn withhold_unseen(&self, plan: &Scenario, outcomes: &mut [ExpectationOutcome]) {
        if !plan.strict || plan.accepted.contains(&WarningKind::NoData) {
            return;
        }
        for (outcome, evidence) in outcomes.iter_mut().zip(&self.evidence) {
            if *outcome == ExpectationOutcome::Held
                && let Some((_, reason)) = evidence.unknown_end()
                && !evidence.is_mostly_unknown()
            {
                *outcome = ExpectationOutcome::Unknown { reason };
            }
        }
    }

    /// Warns about each release that did not arrive, or returns a note if the scenario shows that this was meant.
    pub(in crate::scenario::run) fn judge_releases(
        &mut self,
        plan: &Scenario,
        review: &Review<'_>,
        updates: &[Update],
    ) -> Vec<Note> {
        let intent = Intent { plan, review, updates, held_at: &self.held_at(), terminals: &self.terminals };
        let mut reruns = Reruns::new(plan, review, updates);
        let mut judgements: Vec<_> = updates.iter().filter_map(|update| intent.judge(update, &mut reruns)).collect();
        judgements.sort_by_key(|judgement| judgement.release.at);
        let mut notes: Vec<Note> = Vec::new();
        for Judgement { release, message, is_excused } in judgements {
            let line = intent.origin(&release).and_then(|(step, request)| {
                let script = &self.steps[step].run;
                plan.lines.of_command(step, script, script.rfind(request.name).unwrap_or(0))
            });
            let service = release.service.name();
            // A step that repeats gets one note.
            let has_note = notes.iter().any(|note| note.line == line && *note.subject == **service);
            if !is_excused {
                self.audit.release_missed(line, &release, &message);
            } else if !has_note {
                notes.push(Note::failed_release(service, line, message));
            }
        }
        notes
    }

    /// Must be called before [`Self::values`].
    pub(in crate::scenario::run) fn notes(
        &self,
        plan: &Scenario,
        session: &Session,
        outcomes: &[ExpectationOutcome],
    ) -> Vec<Note> {
        let mut notes = self.unknown_times(plan, session, outcomes);
        for (index, expectation) in plan.expectations.iter().enumerate() {
            if outcomes[index] == ExpectationOutcome::Held
                && let Some(at) = self.evidence[index].overlooked_at(BlindSpotKind::ExactCount)
            {
                let line = plan.lines.expectations.get(index).copied();
                notes.push(Note::uncounted_containers(&expectation.name, line, at));
            }
        }
        notes
    }

    fn unknown_times(&self, plan: &Scenario, session: &Session, outcomes: &[ExpectationOutcome]) -> Vec<Note> {
        let mut notes = Vec::new();
        for (index, expectation) in plan.expectations.iter().enumerate() {
            // The other verdicts rest on one instant at which the condition was known.
            let rests_on_period = matches!(
                (expectation.when, &outcomes[index]),
                (When::Always(..), ExpectationOutcome::Held)
                    | (When::Eventually(..), ExpectationOutcome::Failed { .. })
            );
            let (from, until) = Judge::new(expectation.when).span();
            if rests_on_period && let Some((_, time)) = self.evidence[index].unknown_time(from, until) {
                notes.push(Note::partly_unknown(&expectation.name, plan.lines.expectations.get(index).copied(), &time));
            }
        }
        for (measure, sampler) in plan.values.iter().zip(&self.samplers) {
            if let Some(time) = sampler.unknown_time(session.world().now()) {
                notes.push(Note::partly_unknown(&measure.name, plan.lines.measures.get(&measure.name).copied(), &time));
            }
        }
        notes
    }
}
