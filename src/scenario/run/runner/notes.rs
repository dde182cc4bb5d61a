//! Matches output in the permitted wordings, and collects the notes of a finished run.

use super::Runner;
use crate::predicate::BlindSpotKind;
use crate::scenario::run::evidence::Review;
use crate::scenario::run::notes::Note;
use crate::scenario::run::releases::{Intent, Judgement, Reruns, Update};
use crate::scenario::warning::WarningKind;
use crate::scenario::{ExpectationOutcome, Judge, Scenario, StepRun, When};
use crate::session::{Marker, Session, Transcript, Wording};

impl Runner<'_> {
    /// The wordings in which a step's output may be matched.
    pub(super) fn wording(&self, session: &Session, step: usize) -> Wording {
        if Marker::CurrentWording.is_in(&self.steps[step].run) { Wording::Current } else { session.wording() }
    }

    /// Shows a finished run of a step to the measures that wait for one.
    pub(super) fn measure_step(&mut self, session: &Session, run: &StepRun<'_>, output: &Transcript) {
        for index in 0..self.gauges.len() {
            let mut renderings = output.reworded(self.wording(session, run.step).fallbacks());
            let tracked = &mut self.gauges[index];
            tracked.gauge.ran(run);
            while tracked.gauge.awaits_step(run.step)
                && let Some((_, earlier)) = renderings.next()
            {
                tracked.gauge.ran(&StepRun { output: &earlier, ..*run });
                tracked.matched_earlier_wording = !tracked.gauge.awaits_step(run.step);
            }
        }
    }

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
        let mut reruns = Reruns::new(plan, review);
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
        notes.extend(self.earlier_wordings(plan, session));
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

    fn earlier_wordings(&self, plan: &Scenario, session: &Session) -> Vec<Note> {
        let mut notes = Vec::new();
        for (index, check) in plan.outputs.iter().enumerate() {
            let printed = &self.checked_output[&check.step.index].text;
            if !check.rules.iter().all(|rule| rule.fits(printed)) && self.check_output(session, check).is_empty() {
                let subject = format!("the output check of step {}", check.step.shown);
                notes.push(Note::earlier_wording(subject, plan.lines.outputs.get(index).copied()));
            }
        }
        for (measure, tracked) in plan.measures.iter().zip(&self.gauges) {
            if tracked.matched_earlier_wording {
                notes
                    .push(Note::earlier_wording(measure.name.clone(), plan.lines.measures.get(&measure.name).copied()));
            }
        }
        for (step, terminal) in self.terminals.iter().enumerate().take(plan.steps.len()) {
            if terminal.is_some_and(|terminal| session.matched_earlier_wording(terminal)) {
                let subject = format!("a filter in step {}", step + 1);
                notes.push(Note::earlier_wording(subject, plan.lines.steps.get(step).copied()));
            }
        }
        notes
    }
}
