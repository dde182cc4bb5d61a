//! Numeric measures, `[[measure]]` with `value`: the final, lowest, highest or mean value of an expression in a period.

use super::expect::report_parse_error;
use super::measure::period;
use super::problem::Problem;
use super::read::{File, Table};
use super::run::margins::RequestCounter;
use super::run::notes::UnknownTime;
use crate::engine::{Duration, Time};
use crate::observe::View;
use crate::predicate::Quantity;

/// A named number that is taken from each run.
#[derive(Clone, Debug)]
pub struct ValueMeasure {
    /// Its name, which is unique among all measures.
    pub name: String,
    pub(super) quantity: Quantity,
    from: Duration,
    within: Option<Duration>,
    summary: Summary,
}

impl ValueMeasure {
    /// The end of its period, unless that lasts as long as the run.
    pub(super) fn end(&self) -> Option<Duration> {
        Some(self.from + self.within?)
    }

    /// Whether its period lasts until the end of the run, and it reads request statistics.
    pub(super) fn reads_final_traffic(&self) -> bool {
        self.within.is_none() && self.quantity.reads_requests()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Summary {
    End,
    Min,
    Max,
    /// Weighted by time.
    Mean,
}

pub(super) fn read(file: &File, table: Table, name: String, duration: Duration) -> Option<ValueMeasure> {
    let (from, within) = period(file, &table, duration);
    let summary = table.text("of").map_or(Summary::End, |of| match of.text.as_str() {
        "end" => Summary::End,
        "min" => Summary::Min,
        "max" => Summary::Max,
        "mean" => Summary::Mean,
        other => {
            let problem = Problem::new(of.span, format!("unknown value {other:?} for `of`")).label("not recognised");
            file.problem(problem.help("with `value`, write \"end\", \"min\", \"max\" or \"mean\""));
            Summary::End
        }
    });
    let quantity = table.text("value").and_then(|text| report_parse_error(file, &text, Quantity::parse(&text.text)));
    table.done();
    Some(ValueMeasure { name, quantity: quantity?, from, within, summary })
}

/// Follows one numeric measure through a run. As with conditions, only the last value of an instant counts.
pub(super) struct Sampler {
    quantity: Quantity,
    summary: Summary,
    /// The first and last instant that count. The runner must call [`Self::observe`] at both.
    pub(super) period: [Time; 2],
    /// The current value, unless it is unknown, and when it was taken.
    current: Option<(f64, Time)>,
    /// The lowest and highest value before the current one.
    range: (f64, f64),
    integral: f64,
    /// Whether it reads `requests`, and no request had completed by its last instant.
    pub(super) lacks_requests: bool,
    pub(super) requests: RequestCounter,
    known_for: Duration,
}

impl Sampler {
    pub(super) fn new(measure: &ValueMeasure, duration: Duration) -> Self {
        let until = measure.within.map_or(duration, |within| measure.from + within);
        Self {
            quantity: measure.quantity.clone(),
            summary: measure.summary,
            period: [Time::ZERO + measure.from, Time::ZERO + until],
            current: None,
            range: (f64::INFINITY, f64::NEG_INFINITY),
            integral: 0.0,
            lacks_requests: false,
            requests: RequestCounter::of(measure.quantity.expression()),
            known_for: Duration::ZERO,
        }
    }

    pub(super) fn observe(&mut self, view: &dyn View) {
        let (now, [from, until]) = (view.now(), self.period);
        let from = if self.summary == Summary::End { until } else { from };
        if (from..=until).contains(&now) && self.quantity.changed(view) {
            if self.current.is_some_and(|(_, since)| since < now) {
                self.count_until(now);
            }
            self.current = self.quantity.value(view).map(|value| (value, now));
            self.requests.count(view);
            self.lacks_requests =
                self.quantity.reads_requests() && view.requests(None).is_none_or(|stats| stats.total == 0);
        }
    }

    /// Whether the value can change at `now` through time alone.
    pub(super) fn follows_time(&self, now: Time) -> bool {
        self.quantity.reads_time() && (self.period[0]..self.period[1]).contains(&now)
    }

    fn count_until(&mut self, end: Time) {
        let Some((value, since)) = self.current else { return };
        self.range = (self.range.0.min(value), self.range.1.max(value));
        self.integral += value * end.since(since).as_nanos() as f64;
        self.known_for += end.since(since);
    }

    /// The time that the result skips, if the period has ended.
    pub(super) fn unknown_time(&self, now: Time) -> Option<UnknownTime> {
        let [from, until] = self.period;
        if self.summary == Summary::End || now < until {
            return None;
        }
        let known_for = self.known_for + self.current.map_or(Duration::ZERO, |(_, since)| until - since);
        let period = until - from;
        (known_for < period).then(|| UnknownTime { length: period - known_for, period, reason: None })
    }

    /// The result, or `None` if the value is unknown or the run stopped before the end of the period.
    pub(super) fn finish(mut self, now: Time) -> Option<f64> {
        self.count_until(self.period[1]);
        let value = match self.summary {
            Summary::Min => self.range.0,
            Summary::Max => self.range.1,
            Summary::Mean if self.known_for > Duration::ZERO => self.integral / self.known_for.as_nanos() as f64,
            Summary::Mean | Summary::End => self.current?.0,
        };
        (value.is_finite() && now >= self.period[1]).then(|| rounded(value))
    }
}

/// Rounds to 12 significant digits, which hides summation errors and lets the number pass through JSON unchanged.
pub(super) fn rounded(value: f64) -> f64 {
    format!("{value:.11e}").parse().unwrap_or(value)
}
