//! The text report of a sweep: verdicts, distributions, and how to reproduce the first failure.

pub(super) mod json;

use super::columns;
use super::summary::{CheckResult, Summary, command};
use super::text::{assumptions, escaped, hanging_indent, rounded};
use crate::markup::junit::Status;
use crate::scenario::Scenario;
use crate::scenario::sweep::{Ending, Seeds, Shard, Trial, percentile};
use std::collections::BTreeMap;

/// Failing seeds that the text lists.
const LISTED_SEEDS: usize = 20;
/// Checks that the end of the text repeats.
const LISTED_CHECKS: usize = 5;
/// The columns of [`Summary::measure_rows`].
pub(super) const MEASURE_COLUMNS: [&str; 9] = ["measure", "n", "unmet", "min", "p5", "median", "p95", "p99", "max"];
const PERCENTILES: [u32; 6] = [0, 5, 50, 95, 99, 100];
/// The columns of [`Summary::fault_rows`].
pub(super) const FAULT_COLUMNS: [&str; 3] = ["random fault", "fired", "seeds"];
/// The columns of [`Summary::moment_rows`].
pub(super) const MOMENT_COLUMNS: [&str; 3] = ["fault injected after", "fired", "seeds"];

/// The seeds that a sweep was asked to run.
#[derive(Clone, Copy, Debug)]
pub struct SeedSelection {
    /// The whole range.
    pub seeds: Seeds,
    /// The shard of the range that this process runs.
    pub shard: Option<Shard>,
}

/// The command that replays one seed.
pub fn replay(scenario: &Scenario, seed: u64) -> String {
    command("run", &scenario.path, seed, &[])
}

/// A number with at most six decimals.
pub(super) fn number(value: f64) -> String {
    format!("{value:.6}").trim_end_matches('0').trim_end_matches('.').to_owned()
}

impl Summary {
    /// The text report of a sweep.
    pub fn to_text(&self) -> String {
        let mut out = format!("{}, {}\n  {}\n", escaped(self.name()), self.scope(), self.totals());
        // The seeds that fail only by a warning come last, and the section of warnings explains them.
        let mut failing: Vec<&Trial> = self.failing().collect();
        failing.sort_by_key(|trial| trial.fails_only_by_warnings());
        out += &self.seeds_text("failing", &failing);
        let counts = self.failure_counts();
        if counts.values().map(|(count, _)| count).sum::<u64>() > 1 {
            for (name, (count, first)) in counts {
                out += &hanging_indent("  ", &format!("failed in {count} of the runs (first seed {first}): {name}"));
            }
        }
        out += &self.seeds_text("inconclusive", &self.ending_in(Ending::Unknown).collect::<Vec<_>>());
        // In strict mode the warnings are failures, and so come before the tables.
        let mut warnings = self.warnings().to_text();
        if self.subject.strict {
            out += &std::mem::take(&mut warnings);
        }
        out += &self.checks_text();
        out += &table(&MEASURE_COLUMNS, self.measure_rows());
        out += &table(&FAULT_COLUMNS, self.fault_rows());
        out.extend(self.unfired_kinds().map(|note| hanging_indent("  ", &note)));
        out += &table(&MOMENT_COLUMNS, self.moment_rows());
        out += &self.unmet_rules_text();
        out + &self.notes_text() + &warnings + &assumptions(&self.assumptions()) + &self.answer()
    }

    /// The end of the report: the checks that did not pass, the cause and the replay of one, and the verdict.
    fn answer(&self) -> String {
        let mut unmet = self.checks();
        unmet.retain(|check| matches!(check.status, Status::Failure | Status::Error));
        unmet.sort_by_key(|check| check.status != Status::Failure);
        let mut out = String::from("\n");
        for check in unmet.iter().take(LISTED_CHECKS) {
            out += &hanging_indent("- ", &format!("{}: {}", check.name, check.message));
        }
        if unmet.len() > LISTED_CHECKS {
            out += &format!("- ... and {} more\n", unmet.len() - LISTED_CHECKS);
        }
        out += &self.cause_and_replay();
        let (verdict, explaining_seeds) = match self.status() {
            Status::Failure => ("FAILED", self.failing().count()),
            Status::Error => ("INCONCLUSIVE", self.ending_in(Ending::Unknown).count()),
            Status::Passed | Status::Skipped => return format!("{out}PASSED: {}\n", self.totals()),
        };
        let reason = if explaining_seeds == 0 { "a check of the whole sweep did not pass; " } else { "" };
        format!("{out}{verdict}: {reason}{}\n", self.totals())
    }

    /// Why each threshold or `sometimes` expectation did not pass, after a blank line; empty if all passed.
    fn unmet_rules_text(&self) -> String {
        let checks = self.sweep_checks();
        let unmet: String =
            checks.iter().filter(|check| check.status != Status::Passed).map(CheckResult::to_text).collect();
        if unmet.is_empty() { unmet } else { format!("\n{unmet}") }
    }

    /// Only the warnings, the notes, and the checks that failed or were inconclusive; empty if there are none.
    pub fn to_quiet_text(&self) -> String {
        let mut problems: String =
            self.checks().iter().filter(|check| check.is_problem()).map(CheckResult::to_text).collect();
        problems.extend(self.notes().iter().map(|note| hanging_indent("  note     ", note)));
        if problems.is_empty() { problems } else { format!("{}, {}\n{problems}", escaped(self.name()), self.scope()) }
    }

    /// "40 seeds: passed 32, failed 8".
    pub(super) fn totals(&self) -> String {
        let counts = Ending::ALL.into_iter().filter_map(|ending| match (ending, self.ending_in(ending).count()) {
            (Ending::Held, count) => Some(format!("passed {count}")),
            (Ending::Failed, count) | (_, count @ 1..) => Some(format!("{} {count}", ending.words())),
            _ => None,
        });
        let noun = if self.trials.len() == 1 { "seed" } else { "seeds" };
        let warned = self.trials.iter().filter(|trial| trial.observations.warnings.iter().flatten().next().is_some());
        let warned = match warned.count() {
            0 => String::new(),
            count => format!("; {count} with warnings"),
        };
        format!("{} {noun}: {}{warned}", self.trials.len(), counts.collect::<Vec<_>>().join(", "))
    }

    /// One row per duration, then one per numeric measure.
    pub(super) fn measure_rows(&self) -> Vec<Vec<String>> {
        let row = |name: &str, known: u64, missing: u64, quantiles: [Option<String>; 6]| {
            let quantiles = quantiles.map(|cell| cell.unwrap_or_else(|| "-".into()));
            [name.to_owned(), known.to_string(), missing.to_string()].into_iter().chain(quantiles).collect()
        };
        let durations = self.subject.measures.iter().enumerate().map(|(index, name)| {
            let distribution = self.distribution(index);
            row(
                name,
                distribution.count(),
                distribution.not_reached + distribution.not_begun,
                // The runs that never finished would be the longest.
                PERCENTILES.map(|at| {
                    let bound = if at > 0 && distribution.not_reached > 0 { "≥" } else { "" };
                    distribution.percentile(at).map(|value| format!("{bound}{}", rounded(value)))
                }),
            )
        });
        let numbers = self.subject.values.iter().enumerate().map(|(index, name)| {
            let values = self.values(index);
            let missing = (self.trials.len() - values.len()) as u64;
            row(name, values.len() as u64, missing, PERCENTILES.map(|at| percentile(&values, at).map(number)))
        });
        durations.chain(numbers).collect()
    }

    pub(super) fn fault_rows(&self) -> Vec<Vec<String>> {
        Self::count_rows(self.injected())
    }

    /// Names the configured kinds of fault that have no row, because they tested nothing.
    pub(super) fn unfired_kinds(&self) -> Option<String> {
        let unfired = self.injected().into_iter().filter(|(_, (fired, _))| *fired == 0);
        let kinds: Vec<&str> = unfired.map(|(kind, _)| kind).collect();
        (!kinds.is_empty()).then(|| format!("Never fired: {}.", kinds.join(", ")))
    }

    pub(super) fn moment_rows(&self) -> Vec<Vec<String>> {
        Self::count_rows(self.moments())
    }

    fn count_rows(totals: BTreeMap<&str, (u64, u64)>) -> Vec<Vec<String>> {
        let rows = totals.into_iter().filter(|(_, (fired, _))| *fired > 0);
        rows.map(|(kind, (fired, seeds))| vec![kind.to_owned(), fired.to_string(), seeds.to_string()]).collect()
    }

    /// The first of these seeds in detail, and the numbers of the others.
    fn seeds_text(&self, adjective: &str, trials: &[&Trial]) -> String {
        let Some((first, others)) = trials.split_first() else { return String::new() };
        let mut out = match others.iter().all(|other| other.seed > first.seed) {
            true => format!("\n  first {adjective} seed: {}\n", first.seed),
            false => format!("\n  first seed with a failed check: {}\n", first.seed),
        };
        // Warnings have a section of their own.
        for finding in first.decisive().filter(|finding| !finding.is_warning()) {
            let at = finding.detail.at.map(|at| format!(" (at {at})")).unwrap_or_default();
            let head = if finding.failed { "    FAILED   " } else { "    unknown  " };
            out +=
                &hanging_indent(head, &format!("{}{at}\n{}", finding.detail.name, self.details(first.seed, finding)));
        }
        if !others.is_empty() {
            let listed: Vec<String> = others.iter().take(LISTED_SEEDS).map(|trial| trial.seed.to_string()).collect();
            let more = others.len() - listed.len();
            let more = if more > 0 { format!(" and {more} more") } else { String::new() };
            out += &format!("  other {adjective} seeds: {}{more}\n", listed.join(", "));
        }
        out
    }

    /// By name: the number of failures, and the first seed with one.
    fn failure_counts(&self) -> BTreeMap<&str, (u64, u64)> {
        let mut counts: BTreeMap<&str, (u64, u64)> = BTreeMap::new();
        for trial in self.failing() {
            for finding in trial.decisive().filter(|finding| !finding.is_warning()) {
                counts.entry(&finding.detail.name).or_insert((0, trial.seed)).0 += 1;
            }
        }
        counts
    }
}

/// A blank line and a table whose first column is left-aligned; nothing if there are no rows.
fn table(head: &[&str], mut rows: Vec<Vec<String>>) -> String {
    if rows.is_empty() {
        return String::new();
    }
    rows.insert(0, head.iter().map(|cell| (*cell).to_owned()).collect());
    columns::table(&rows, 4)
}

#[cfg(test)]
mod tests;
