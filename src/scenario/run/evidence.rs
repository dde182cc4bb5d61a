//! Detects vacuous passes: conditions that held only because there was no data.

use crate::engine::{Duration, Time};
use crate::observe::{View, WorldView};
use crate::predicate::{Condition, Verdict, Watcher};

/// The data behind the verdicts of one expectation or measure.
#[derive(Default)]
pub(super) struct Evidence {
    /// The period of an `always`, for which one true verdict with data is enough. Otherwise the last one decides.
    period: Option<(Time, Time)>,
    has_data: bool,
    /// When the condition was last vacuously true, and which data was missing.
    vacuous: Option<(Time, String)>,
    /// The start of the current unknown period, and its reason.
    unknown: Option<(Time, String)>,
    /// The total length of the earlier periods in which it was unknown, and the start and reason of the last one.
    unknown_before: (Duration, Option<(Time, String)>),
    was_known: bool,
    /// The number of completed requests at the first and the last verdict.
    requests: Option<(u64, u64)>,
}

impl Evidence {
    pub(super) fn throughout(period: (Time, Time)) -> Self {
        Self { period: Some(period), ..Self::default() }
    }

    /// Records a new verdict of `watcher`.
    pub(super) fn observe(&mut self, verdict: &Verdict, watcher: &mut Watcher, view: &WorldView<'_>) {
        let (now, total, always) = (view.now(), view.0.requests().total, self.period.is_some());
        self.requests.get_or_insert((total, total)).1 = total;
        if let Verdict::Unknown { reason } = verdict {
            let since = self.unknown.as_ref().map_or(now, |(since, _)| *since);
            self.unknown = Some((since, reason.clone()));
            return;
        }
        self.was_known = true;
        if let Some(unknown) = self.unknown.take() {
            self.unknown_before = (self.unknown_before.0 + (now - unknown.0), Some(unknown));
        }
        if *verdict == Verdict::True && !(always && self.has_data) {
            self.vacuous = watcher.missing_data(view, always).map(|reason| (now, reason));
            self.has_data = self.vacuous.is_none();
        }
    }

    /// Returns a time and reason if `condition` lacked data.
    pub(super) fn gap(&self, condition: &Condition) -> Option<(Time, String)> {
        if let Some(reason) = condition.impossible_comparison() {
            return Some((Time::ZERO, reason));
        }
        if self.vacuous.is_some() || !self.was_known {
            return self.vacuous.clone().or_else(|| self.unknown.clone());
        }
        let (from, until) = self.period.filter(|(from, until)| from < until)?;
        let unknown_for =
            self.unknown_before.0 + self.unknown.as_ref().map_or(Duration::ZERO, |(since, _)| until - *since);
        if let Some((at, reason)) = self.unknown.as_ref().or(self.unknown_before.1.as_ref())
            && unknown_for * 2 > until - from
        {
            return Some((*at, format!("unknown for {unknown_for} of {} ({reason})", until - from)));
        }
        let idle = condition.reads_requests() && self.requests.is_some_and(|(first, last)| first == last && last > 0);
        idle.then(|| (from, format!("no request completed between {from} and {until}")))
    }
}
