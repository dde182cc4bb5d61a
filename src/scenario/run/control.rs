//! The negative control: a run in which the application is destroyed for good, so that checks of its health must fail.

use super::{Execution, Run, RunOptions};
use crate::engine::Time;
use crate::predicate::Claim;
use crate::scenario::warning::{Warning, WarningKind};
use crate::scenario::{EndCondition, ExpectationOutcome, Measured, Scenario, Threshold, When};
use serde::{Deserialize, Serialize};

/// The result of the negative control.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Control {
    Ran(Detections),
    Skipped(SkipReason),
}

/// Why the negative control has no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SkipReason {
    Accepted,
    SeedDidNotPass,
    NoHealthCheck,
    StoppedEarly,
}

/// For each check of a run, whether it failed, was inconclusive or had no data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Detections {
    /// The expectations, then the output checks.
    pub(crate) checks: Vec<bool>,
    pub(crate) thresholds: Vec<bool>,
}

/// A check that claims that the application works.
struct HealthCheck<'a> {
    name: &'a str,
    line: Option<usize>,
}

impl Scenario {
    /// In strict mode, warns in the observations of a run that passed if it would also have passed during an outage.
    ///
    /// The outage begins with the run's first fault, or at the start if it has none.
    pub(crate) fn add_negative_control(&self, outcome: &mut Run) {
        if self.strict {
            let control = self.run_control(outcome).map_or_else(Control::Skipped, Control::Ran);
            outcome.observations.control = Some(control);
        }
    }

    fn run_control(&self, outcome: &mut Run) -> Result<Detections, SkipReason> {
        if self.accepted.contains(&WarningKind::UndetectedOutage) {
            return Err(SkipReason::Accepted);
        }
        if !self.passes(outcome) || outcome.observations.warnings.iter().flatten().next().is_some() {
            return Err(SkipReason::SeedDidNotPass);
        }
        let from = outcome.first_fault.unwrap_or(Time::ZERO);
        let checks = self.health_checks(outcome, from);
        let first = checks.first().ok_or(SkipReason::NoHealthCheck)?;
        let mut execution = Execution::new(self, &RunOptions::of_sweep(outcome.seed));
        execution.run_until(from, &mut |_| {});
        execution.destroy_application();
        let control = execution.finish(&mut |_| {});
        if control.broken.is_some() {
            return Err(SkipReason::StoppedEarly);
        }
        if self.passes(&control) {
            let names: Vec<String> = checks.iter().map(|check| format!("\n{}", check.name)).collect();
            let error =
                format!("with every container stopped for good at {from}, all checks still pass:{}", names.concat());
            let warning = Warning::new(WarningKind::UndetectedOutage, first.line, from, error);
            outcome.observations.warnings.get_or_insert_default().push(warning);
        }
        Ok(self.detections(&control))
    }

    fn detections(&self, outcome: &Run) -> Detections {
        let lacks_data = |line: Option<usize>| {
            let mut warnings = outcome.observations.warnings.iter().flatten();
            warnings.any(|warning| warning.kind == WarningKind::NoData && warning.line == line)
        };
        let expectations = outcome.judgements.iter().enumerate().map(|(index, judgement)| {
            *judgement != ExpectationOutcome::Held || lacks_data(self.lines.expectations.get(index).copied())
        });
        let outputs = outcome.outputs.iter().map(|mismatches| !mismatches.is_empty());
        let run = [(&outcome.measured[..], &outcome.observations)];
        let detects = |it: &Threshold| it.check(&run).passed != Some(true) || lacks_data(Some(it.line));
        Detections {
            checks: expectations.chain(outputs).collect(),
            thresholds: self.thresholds.iter().map(detects).collect(),
        }
    }

    /// Whether every check passes, with data, if this run is the whole sweep.
    fn passes(&self, outcome: &Run) -> bool {
        let Detections { checks, thresholds } = self.detections(outcome);
        outcome.broken.is_none()
            && !checks.contains(&true)
            && !thresholds.contains(&true)
            && outcome.observations.warnings.iter().flatten().all(|warning| warning.kind != WarningKind::NoData)
    }

    /// The checks that should notice an outage that begins at `from`.
    ///
    /// One that was decided earlier only confirms the setup. The exception is an `eventually` whose window includes the fault,
    /// if no other check covers that.
    fn health_checks(&self, outcome: &Run, from: Time) -> Vec<HealthCheck<'_>> {
        let decided_at = |index: usize| match self.expectations[index].when {
            When::Eventually(..) => outcome.held_at[index],
            when => Some(Time::ZERO + when.span().1),
        };
        // A check of the desired replicas is about the managers if anything could have changed them.
        let is_health = |claim: &Claim| *claim != Claim::Desired || outcome.services_stayed_defined;
        let is_early = |index: usize| decided_at(index).is_some_and(|at| at <= from);
        let covers_fault = !self.outputs.is_empty()
            || !self.thresholds.is_empty()
            || !self.sometimes.is_empty()
            || !(0..self.expectations.len()).all(is_early);
        let expectations = self.expectations.iter().enumerate().filter_map(|(index, expectation)| {
            let check = HealthCheck { name: &expectation.name, line: self.lines.expectations.get(index).copied() };
            let is_setup = is_early(index) && (covers_fault || Time::ZERO + expectation.when.span().1 <= from);
            (!is_setup && expectation.condition.claims().iter().any(is_health)).then_some(check)
        });
        let thresholds = self.thresholds.iter().filter(|threshold| {
            if threshold.numeric {
                return threshold.claim(&self.values[threshold.measure]).is_some_and(|claim| is_health(&claim));
            }
            let is_early = matches!(outcome.measured[threshold.measure], Measured::Took { from: start, took } if start + took < from);
            let awaits_health =
                matches!(&self.measures[threshold.measure].until, EndCondition::Holds(until) if until.claims().iter().any(is_health));
            awaits_health && threshold.maximum().is_some() && !is_early
        });
        expectations.chain(thresholds.map(|it| HealthCheck { name: &it.name, line: Some(it.line) })).collect()
    }
}
