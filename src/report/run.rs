//! The report that `swarmlab run` prints: a [`Report`] with source lines, commands and numeric measures.

use super::story::Verbosity;
use super::summary::Summary;
use super::synopsis::Synopsis;
use super::{Report, json, story, text};
use crate::scenario::sweep::Trial;
use crate::scenario::{Override, Run, Scenario};
use serde_json::json;

/// The report of one run of a [`Scenario`].
pub struct RunReport<'a> {
    plan: &'a Scenario,
    pub(crate) outcome: &'a Run,
    /// The verdicts, for the JUnit and HTML reports.
    pub summary: Summary,
}

impl<'a> RunReport<'a> {
    /// `overrides` are those that `plan` was loaded with.
    pub fn new(plan: &'a Scenario, overrides: &[Override], outcome: &'a Run) -> Self {
        Self { plan, outcome, summary: Summary::of_run(plan, overrides, Trial::of(plan, outcome)) }
    }

    /// The verdict on a single run, with the negative control and the reruns that explain a failure.
    pub(crate) fn judge(plan: &'a Scenario, outcome: &'a mut Run) -> Self {
        plan.add_negative_control(outcome);
        let mut report = Self::new(plan, &plan.overrides, outcome);
        report.summary.explain(plan, Some(report.outcome));
        report
    }

    /// The text report. Its last line is the fingerprint.
    pub fn to_text(&self, colour: bool) -> String {
        self.text(colour, Verbosity::Folded, None)
    }

    /// Like [`Self::to_text`], for a terminal of `width` columns, if any. If `is_full`, nothing is folded or left out.
    pub(crate) fn to_terminal_text(&self, colour: bool, is_full: bool, width: Option<usize>) -> String {
        self.text(colour, if is_full { Verbosity::Full } else { Verbosity::Folded }, width)
    }

    fn text(&self, colour: bool, verbosity: Verbosity, width: Option<usize>) -> String {
        let (log, tones) = story::event_log(self.outcome, verbosity);
        let mut report = Report::with_log(self.plan, self.outcome, log);
        self.summary.adapt_log(report.seed, &mut report.story);
        if let Some(width) = width {
            text::wrap_prose(&mut report, width);
        }
        let synopsis = self.summary.trials.first().and_then(|trial| Synopsis::of(self.outcome, trial, verbosity));
        let synopsis = synopsis.map(|synopsis| synopsis.to_text()).unwrap_or_default();
        text::text(&report, colour.then_some(&tones), Some(&self.summary), &synopsis)
    }

    /// The JSON report.
    pub fn to_json(&self) -> String {
        let Self { plan, outcome, summary } = self;
        let values = plan.values.iter().zip(&outcome.observations.values);
        let sometimes = plan.sometimes.iter().zip(&outcome.observations.reached);
        let failures = summary.failing().flat_map(Trial::decisive);
        let mut report = json::json(&Report::of(plan, outcome));
        report["values"] = values.map(|(measure, value)| json!({"name": measure.name, "value": value})).collect();
        report["sometimes"] =
            sometimes.map(|(expected, reached)| json!({"name": expected.name, "reached": reached})).collect();
        report["random_faults"] = json!(outcome.observations.faults);
        if !outcome.observations.moments.is_empty() {
            report["fault_moments"] = json!(outcome.observations.moments);
        }
        report["notes"] = summary.notes_json();
        report["assumptions"] = summary.assumptions().into();
        crate::scenario::sweep::Origin::current().add_to(&mut report);
        report["strict"] = plan.strict.into();
        report["warnings"] = summary.warnings().to_json();
        report["sweep_checks"] = summary.sweep_checks_json();
        match summary.exit_status() {
            1 => report["outcome"] = "failed".into(),
            3 => report["outcome"] = "unknown".into(),
            _ => {}
        }
        report["failures"] = failures
            .map(|finding| {
                let mut failure = summary.finding_json(outcome.seed, finding);
                failure["file"] = plan.path.clone().into();
                failure["replay"] = summary.replay_command(outcome.seed).into();
                failure
            })
            .collect();
        format!("{report:#}\n")
    }
}
