//! Checks over all runs of a sweep: `[[threshold]]` limits a statistic of a measure, and `sometimes` must be reached.

use super::problem::Problem;
use super::read::{File, Table};
use super::run::margins::RequestCount;
use super::value::rounded;
use super::{Measure, Measured, Observations, Scenario, ValueMeasure};
use crate::engine::Duration;
use crate::observe::nearest;
use crate::predicate::{Claim, Comparator};
use serde::{Deserialize, Serialize};
use toml::de::DeValue;

/// The durations and the other observations of each run.
type Runs<'a> = [(&'a [Measured], &'a Observations)];

/// A limit on a statistic of one measure, such as "p99 of the recovery time is at most 60s".
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Threshold {
    /// Its name, or a description if the file gives none.
    pub name: String,
    /// Its line in the file.
    pub line: usize,
    /// An index into [`Scenario::values`] if `numeric` is set, otherwise into the durations.
    pub(super) measure: usize,
    pub(crate) numeric: bool,
    pub(crate) statistic: String,
    /// Durations are in seconds.
    at_least: Option<f64>,
    at_most: Option<f64>,
}

/// A check over a whole sweep. It is plain data, so merged shards can be checked without the scenario file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SweepRule {
    /// At least one run must reach a condition.
    Sometimes {
        /// The name of the expectation.
        name: String,
        /// Its line in the file.
        line: Option<usize>,
        /// Its index in [`Observations::reached`].
        index: usize,
    },
    /// A statistic must be within limits.
    Threshold(Threshold),
}

/// The result of a [`SweepRule`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SweepCheck {
    /// The name of the rule.
    pub name: String,
    /// Its line in the file.
    pub line: Option<usize>,
    /// `None` if there was no data to check.
    pub passed: Option<bool>,
    /// What was observed.
    pub detail: String,
}

impl Scenario {
    /// One rule for each `sometimes` expectation, then one for each threshold.
    pub fn sweep_rules(&self) -> Vec<SweepRule> {
        let sometimes = self.sometimes.iter().enumerate().map(|(index, expectation)| SweepRule::Sometimes {
            name: expectation.name.clone(),
            line: self.lines.sometimes.get(index).copied(),
            index,
        });
        sometimes.chain(self.thresholds.iter().cloned().map(SweepRule::Threshold)).collect()
    }
}

impl SweepRule {
    /// What one run decides for itself, whatever other seeds do. `None` if only a sweep can judge the rule.
    pub(crate) fn verdict_of_run(&self, run: (&[Measured], &Observations)) -> Option<bool> {
        match self {
            Self::Sometimes { .. } => self.check(&[run]).passed.filter(|is_reached| *is_reached),
            Self::Threshold(threshold) => threshold.verdict_of_run(run),
        }
    }

    /// Checks the rule. The order of the runs does not matter.
    pub fn check(&self, runs: &Runs) -> SweepCheck {
        match self {
            Self::Sometimes { name, line, index } => {
                let reached =
                    runs.iter().filter(|(_, observations)| observations.reached.get(*index) == Some(&true)).count();
                let detail = format!("reached in {reached} of {} runs", runs.len());
                SweepCheck {
                    name: name.clone(),
                    line: *line,
                    passed: (!runs.is_empty()).then_some(reached > 0),
                    detail,
                }
            }
            Self::Threshold(threshold) => threshold.check(runs),
        }
    }
}

impl Threshold {
    /// A duration that never ended counts as infinite: leaving it out would let the worst runs improve the result.
    fn sample(&self, durations: &[Measured], observations: &Observations) -> Option<f64> {
        if self.numeric {
            return *observations.values.get(self.measure)?;
        }
        match durations.get(self.measure)? {
            Measured::Took { took, .. } => Some(seconds(*took)),
            Measured::NotReached { .. } => Some(f64::INFINITY),
            Measured::NotBegun => None,
        }
    }

    /// An upper limit on the maximum and a lower limit on the minimum bind every run. Any other limit may be met by other seeds.
    fn verdict_of_run(&self, run: (&[Measured], &Observations)) -> Option<bool> {
        let value = self.sample(run.0, run.1)?;
        let is_within = match Statistic::parse(&self.statistic)? {
            Statistic::Quantile(0) => value >= self.at_least?,
            Statistic::Quantile(WHOLE) => value <= self.at_most?,
            Statistic::Quantile(_) | Statistic::Mean => return None,
        };
        if is_within { self.check(&[run]).passed.filter(|passed| *passed) } else { Some(false) }
    }

    /// What its limits on a numeric measure claim about the health of the application.
    pub(super) fn claim(&self, measure: &ValueMeasure) -> Option<Claim> {
        let claim = |limit: Option<f64>, from_below| limit.and_then(|_| measure.quantity.claim(from_below));
        claim(self.at_least, true).or_else(|| claim(self.at_most, false))
    }

    pub(super) fn maximum(&self) -> Option<f64> {
        self.at_most
    }

    pub(crate) fn bounds(&self) -> Vec<(Comparator, f64)> {
        let limits = [(Comparator::AtLeast, self.at_least), (Comparator::AtMost, self.at_most)];
        limits.into_iter().filter_map(|(comparator, limit)| Some((comparator, limit?))).collect()
    }

    fn samples(&self, runs: &Runs) -> Vec<f64> {
        runs.iter().filter_map(|(durations, observations)| self.sample(durations, observations)).collect()
    }

    /// The statistic, unless no run has a value.
    pub(crate) fn observed(&self, runs: &Runs) -> Option<f64> {
        let mut samples = self.samples(runs);
        samples.sort_by(f64::total_cmp);
        Statistic::parse(&self.statistic)?.of(&samples)
    }

    /// The index of the first run that gave the `observed` statistic. A mean has none.
    pub(crate) fn source(&self, runs: &Runs, observed: f64) -> Option<usize> {
        match Statistic::parse(&self.statistic)? {
            Statistic::Mean => None,
            Statistic::Quantile(_) => {
                runs.iter().position(|(durations, observations)| self.sample(durations, observations) == Some(observed))
            }
        }
    }

    /// The requests behind its measure in one run.
    pub(crate) fn requests(&self, observations: &Observations) -> Option<RequestCount> {
        let margins = observations.margins.as_ref()?;
        let counts = if self.numeric { &margins.values } else { &margins.measures };
        *counts.get(self.measure)?
    }

    /// Describes the runs in which its measure has no finite value.
    pub(crate) fn gaps(&self, runs: &Runs) -> Vec<String> {
        let samples = self.samples(runs);
        let unfinished = samples.iter().filter(|sample| sample.is_infinite()).count();
        let counts = [(unfinished, "did not finish"), (runs.len() - samples.len(), "has no value")];
        let gaps = counts.into_iter().filter(|(count, _)| *count > 0);
        gaps.map(|(count, problem)| format!("the measure {problem} in {count} of {} runs", runs.len())).collect()
    }

    pub(super) fn check(&self, runs: &Runs) -> SweepCheck {
        let observed = self.observed(runs);
        let mut detail = match observed {
            Some(value) => format!("{} is {}, expected {}", self.statistic, self.format(value), self.limits()),
            None => "nothing to check".into(),
        };
        detail.extend(self.gaps(runs).iter().map(|gap| format!("; {gap}")));
        let allowed = self.at_least.unwrap_or(f64::NEG_INFINITY)..=self.at_most.unwrap_or(f64::INFINITY);
        let passed = observed.map(|value| allowed.contains(&value));
        SweepCheck { name: self.name.clone(), line: Some(self.line), passed, detail }
    }

    fn format(&self, value: f64) -> String {
        if value.is_infinite() {
            "unbounded".into()
        } else if self.numeric {
            value.to_string()
        } else {
            Duration::from_micros((value * 1e6).round() as i64).to_string()
        }
    }

    fn limits(&self) -> String {
        let limits = [("at least", self.at_least), ("at most", self.at_most)];
        let limits = limits.into_iter().filter_map(|(label, limit)| Some(format!("{label} {}", self.format(limit?))));
        limits.collect::<Vec<_>>().join(" and ")
    }
}

/// The quantile of the maximum.
const WHOLE: u64 = 1_000_000;

enum Statistic {
    Mean,
    /// The nearest-rank quantile, in parts per million.
    Quantile(u64),
}

impl Statistic {
    fn parse(text: &str) -> Option<Self> {
        let percent: f64 = match text {
            "mean" => return Some(Self::Mean),
            "min" => 0.0,
            "median" => 50.0,
            "max" => 100.0,
            _ => text.strip_prefix('p')?.parse().ok()?,
        };
        (0.0..=100.0).contains(&percent).then(|| Self::Quantile((percent * 1e4).round() as u64))
    }

    fn of(&self, sorted: &[f64]) -> Option<f64> {
        (!sorted.is_empty()).then(|| match self {
            Self::Mean => rounded(sorted.iter().sum::<f64>() / sorted.len() as f64),
            Self::Quantile(share) => sorted[(share * sorted.len() as u64).div_ceil(WHOLE).max(1) as usize - 1],
        })
    }
}

fn seconds(duration: Duration) -> f64 {
    duration.as_nanos() as f64 / 1e9
}

/// Reads `[[threshold]]`.
pub(super) fn read(file: &File, top: &Table, durations: &[Measure], values: &[ValueMeasure]) -> Vec<Threshold> {
    let read = |table: Table| {
        let threshold = threshold(file, &table, durations, values);
        table.done();
        threshold
    };
    top.tables("threshold").into_iter().filter_map(read).collect()
}

fn threshold(file: &File, table: &Table, durations: &[Measure], values: &[ValueMeasure]) -> Option<Threshold> {
    let (name, measure, statistic) = (table.text("name"), table.text("measure"), table.text("statistic"));
    for (key, example) in [("measure", "measure = \"NAME\""), ("statistic", "statistic = \"p99\"")] {
        if !table.has(key) {
            table.missing(key, example);
        }
    }
    if let (None, None) = (table.value("at_least"), table.value("at_most")) {
        let problem = Problem::new(table.span, "[[threshold]] has no limit").label("in this table");
        file.problem(problem.help("add `at_most` or `at_least`"));
    }
    if let Some(text) = statistic.as_ref().filter(|text| Statistic::parse(&text.text).is_none()) {
        let problem = Problem::new(text.span, format!("unknown statistic {:?}", text.text)).label("not recognised");
        file.problem(problem.help("use min, max, mean, median, or a percentile such as p99 or p99.9"));
    }
    let measure = measure?;
    let names = values.iter().map(|value| value.name.as_str()).chain(durations.iter().map(|m| m.name.as_str()));
    let Some(index) = names.clone().position(|name| name == measure.text) else {
        let problem = Problem::new(measure.span, format!("no valid measure named {:?}", measure.text));
        file.problem(problem.label("unknown measure").help(match nearest(&measure.text, names) {
            Some(near) => format!("did you mean {near:?}?"),
            None => "use the name of a [[measure]], or of an `eventually` expectation that has `from`".into(),
        }));
        return None;
    };
    let numeric = index < values.len();
    let [at_least, at_most] = ["at_least", "at_most"].map(|key| {
        if numeric { number(file, table, key) } else { table.duration(key).map(|(limit, _)| seconds(limit)) }
    });
    if at_least.zip(at_most).is_some_and(|(least, most)| least > most) {
        let problem = Problem::new(table.span_of("at_least"), "`at_least` is greater than `at_most`");
        file.problem(problem.label("too large").help("swap the two limits"));
    }
    let threshold = Threshold {
        name: String::new(),
        line: table.line(),
        measure: if numeric { index } else { index - values.len() },
        numeric,
        statistic: statistic?.text,
        at_least,
        at_most,
    };
    let described = || format!("{} of {} is {}", threshold.statistic, measure.text, threshold.limits());
    Some(Threshold { name: name.map_or_else(described, |name| name.text), ..threshold })
}

fn number(file: &File, table: &Table, key: &'static str) -> Option<f64> {
    let number = match table.value(key)?.get_ref() {
        DeValue::Integer(_) => return table.number(key, i64::MIN, i64::MAX).map(|number| rounded(number as f64)),
        DeValue::Float(number) => number.as_str().parse::<f64>().ok().filter(|number| number.is_finite()),
        _ => None,
    };
    if number.is_none() {
        let problem =
            Problem::new(table.span_of(key), format!("`{key}` must be a number, as the measure has a `value`"));
        file.problem(problem.label("expected a number").help(format!("use {key} = 0.5; times are in seconds")));
    }
    number.map(rounded)
}
