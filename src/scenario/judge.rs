//! A state machine that decides one expectation from timestamped verdicts.
//!
//! It has no access to the world. A verdict stays in force until the next one, so a condition need only be evaluated
//! when its inputs change. Among verdicts of the same instant, the last one counts.

use super::When;
use crate::engine::Time;
use crate::predicate::Verdict;

/// The outcome of an expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExpectationOutcome {
    /// The expectation held.
    Held,
    /// The expectation failed.
    Failed {
        /// When the failure became certain.
        at: Time,
        /// The observed values.
        explanation: String,
    },
    /// The expectation could not be decided.
    Unknown {
        /// The reason.
        reason: String,
    },
}

/// The progress of one expectation.
#[derive(Clone, Debug)]
pub struct Judge {
    when: When,
    /// The latest verdict, with its time and, if it may be reported, its explanation.
    last: Option<(Time, Verdict, String)>,
    seen_true: bool,
    seen_false: bool,
    unknown: Option<String>,
    settled: Option<ExpectationOutcome>,
    held_at: Option<Time>,
}

impl Judge {
    /// Creates a judge with no observations.
    pub fn new(when: When) -> Self {
        Self { when, last: None, seen_true: false, seen_false: false, unknown: None, settled: None, held_at: None }
    }

    /// The evaluation window. An earlier verdict carries over into it. The caller should supply a verdict at its start,
    /// and call [`Self::finish`] after all events at its end.
    pub fn span(&self) -> (Time, Time) {
        let (from, until) = self.when.span();
        (Time::ZERO + from, Time::ZERO + until)
    }

    /// The outcome, if it is already certain. No further verdicts are needed then.
    pub fn settled(&self) -> Option<&ExpectationOutcome> {
        self.settled.as_ref()
    }

    /// Records a verdict. `explanation` is called only if its result may be reported.
    pub fn observe(&mut self, now: Time, verdict: &Verdict, explanation: impl FnOnce() -> String) {
        if self.settled.is_some() || now > self.span().1 {
            self.count_until(now);
            return;
        }
        if self.last.as_ref().is_some_and(|(since, ..)| *since < now) {
            self.count_until(now);
        }
        let details = match (verdict, self.when) {
            (Verdict::False, When::Always(..) | When::At(_)) => explanation(),
            _ => String::new(),
        };
        self.last = Some((now, verdict.clone(), details));
        // An `eventually` is settled by the first true verdict in its window.
        if matches!(self.when, When::Eventually(..)) && *verdict == Verdict::True && now >= self.span().0 {
            self.settled = Some(ExpectationOutcome::Held);
            self.held_at = Some(now);
        }
    }

    /// Whether [`Self::finish`] may need an explanation.
    pub(super) fn explains_at_end(&self) -> bool {
        self.settled.is_none() && matches!(self.when, When::Eventually(..))
    }

    /// When an `eventually` first held.
    pub fn held_at(&self) -> Option<Time> {
        self.held_at
    }

    /// Counts the latest verdict if it was in force in the window at some time before `end`.
    fn count_until(&mut self, end: Time) {
        if let Some((since, ..)) = self.last
            && end > since
            && end > self.span().0
        {
            self.count();
        }
    }

    /// Counts the latest verdict as having been in force during the window.
    fn count(&mut self) {
        let (from, until) = self.span();
        let Some((since, verdict, explanation)) = &self.last else { return };
        if self.settled.is_some() || *since > until {
            return;
        }
        match verdict {
            Verdict::True => self.seen_true = true,
            Verdict::False => self.seen_false = true,
            Verdict::Unknown { reason } => {
                self.unknown.get_or_insert_with(|| reason.clone());
            }
        }
        match (self.when, verdict) {
            (When::Always(..), Verdict::False) => {
                let at = (*since).max(from);
                self.settled = Some(ExpectationOutcome::Failed { at, explanation: explanation.clone() });
            }
            (When::Eventually(..), Verdict::True) => {
                self.held_at = Some((*since).max(from));
                self.settled = Some(ExpectationOutcome::Held);
            }
            _ => {}
        }
    }

    /// Returns the outcome once all events up to `end` have been handled. `explanation` describes the final state.
    pub fn finish(mut self, end: Time, explanation: impl FnOnce() -> String) -> ExpectationOutcome {
        let (from, until) = self.span();
        let cut_off =
            |until: Time| ExpectationOutcome::Unknown { reason: format!("the run ended at {end}, before {until}") };
        if let When::At(at) = self.when {
            let at = Time::ZERO + at;
            if end < at {
                return cut_off(at);
            }
            return match self.last {
                Some((_, Verdict::True, _)) => ExpectationOutcome::Held,
                Some((_, Verdict::False, explanation)) => ExpectationOutcome::Failed { at, explanation },
                Some((_, Verdict::Unknown { reason }, _)) => ExpectationOutcome::Unknown { reason },
                None => ExpectationOutcome::Unknown { reason: "the condition was never evaluated".into() },
            };
        }
        if end >= from {
            self.count();
        }
        if let Some(settled) = self.settled {
            return settled;
        }
        if end < until && (end < from || self.seen_true || self.seen_false) {
            return cut_off(until);
        }
        match self.when {
            When::Always(..) if self.seen_true => ExpectationOutcome::Held,
            When::Eventually(..) if self.seen_false => {
                ExpectationOutcome::Failed { at: until, explanation: explanation() }
            }
            _ => ExpectationOutcome::Unknown {
                reason: self.unknown.unwrap_or_else(|| "the condition was never evaluated".into()),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Duration;

    const T: Verdict = Verdict::True;
    const F: Verdict = Verdict::False;

    fn unknown() -> Verdict {
        Verdict::Unknown { reason: "there is no leader".into() }
    }

    fn at(seconds: i64) -> Time {
        Time::ZERO + Duration::from_secs(seconds)
    }

    /// Feeds the judge (second, verdict) pairs and finishes at `end`.
    fn run(when: When, observations: &[(i64, Verdict)], end: i64) -> ExpectationOutcome {
        let mut judge = Judge::new(when);
        for (seconds, verdict) in observations {
            judge.observe(at(*seconds), verdict, || format!("seen at {seconds}"));
        }
        judge.finish(at(end), || "seen at the end".into())
    }

    fn failed(seconds: i64, explanation: &str) -> ExpectationOutcome {
        ExpectationOutcome::Failed { at: at(seconds), explanation: explanation.into() }
    }

    #[test]
    fn always_holds_at_every_instant() {
        let when = When::Always(Duration::from_secs(10), Duration::from_secs(20));
        assert_eq!(run(when, &[(0, T)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, F), (10, T)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, F), (9, T), (21, F)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, F), (11, T)], 30), failed(10, "seen at 0"));
        assert_eq!(run(when, &[(0, T), (15, F), (16, T)], 30), failed(15, "seen at 15"));
        assert_eq!(run(when, &[(0, T), (20, F)], 30), failed(20, "seen at 20"));
        // Only the last verdict of an instant counts.
        assert_eq!(run(when, &[(0, T), (15, F), (15, T)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, T), (12, unknown()), (13, T)], 30), ExpectationOutcome::Held);
        assert_eq!(
            run(when, &[(0, unknown())], 30),
            ExpectationOutcome::Unknown { reason: "there is no leader".into() }
        );
        assert_eq!(run(when, &[(0, unknown()), (18, F)], 30), failed(18, "seen at 18"));
        let short = ExpectationOutcome::Unknown { reason: "the run ended at 15.000s, before 20.000s".into() };
        assert_eq!(run(when, &[(0, T)], 15), short);
        assert_eq!(run(when, &[(0, F)], 15), failed(10, "seen at 0"));
        assert_eq!(
            run(when, &[], 30),
            ExpectationOutcome::Unknown { reason: "the condition was never evaluated".into() }
        );
    }

    #[test]
    fn eventually_holds_at_some_instant() {
        let when = When::Eventually(Duration::from_secs(10), Duration::from_secs(20));
        assert_eq!(run(when, &[(0, T)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, F), (15, T), (16, F)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, F), (20, T)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, T), (5, F), (21, T)], 30), failed(20, "seen at the end"));
        assert_eq!(run(when, &[(0, unknown()), (15, F)], 30), failed(20, "seen at the end"));
        assert_eq!(
            run(when, &[(0, unknown())], 30),
            ExpectationOutcome::Unknown { reason: "there is no leader".into() }
        );
        assert_eq!(run(when, &[(0, T), (12, F)], 15), ExpectationOutcome::Held);
    }

    #[test]
    fn check_uses_a_single_instant() {
        let when = When::At(Duration::from_secs(10));
        assert_eq!(run(when, &[(0, F), (10, T), (11, F)], 30), ExpectationOutcome::Held);
        assert_eq!(run(when, &[(0, T), (9, F)], 30), failed(10, "seen at 9"));
        assert_eq!(
            run(when, &[(0, T)], 5),
            ExpectationOutcome::Unknown { reason: "the run ended at 5.000s, before 10.000s".into() }
        );
    }

    #[test]
    fn certain_outcomes_settle_early() {
        let mut judge = Judge::new(When::Eventually(Duration::from_secs(1), Duration::from_secs(9)));
        judge.observe(at(0), &T, String::new);
        assert_eq!(judge.settled(), None);
        judge.observe(at(2), &F, String::new);
        assert_eq!(judge.settled(), Some(&ExpectationOutcome::Held));
        let mut judge = Judge::new(When::Always(Duration::from_secs(1), Duration::from_secs(9)));
        judge.observe(at(2), &F, || "no".into());
        assert_eq!(judge.settled(), None);
        judge.observe(at(3), &T, String::new);
        assert_eq!(judge.settled(), Some(&ExpectationOutcome::Failed { at: at(2), explanation: "no".into() }));
    }

    proptest::proptest! {
        /// The judge agrees with evaluating the condition every second.
        #[test]
        fn agrees_with_evaluating_every_second(verdicts in proptest::collection::vec(0u8..3, 1..20), from in 0i64..10, length in 0i64..10) {
            let value = |second: i64| match verdicts[(second as usize).min(verdicts.len() - 1)] {
                0 => T,
                1 => F,
                _ => unknown(),
            };
            let observations: Vec<(i64, Verdict)> = (0..verdicts.len() as i64)
                .filter(|&second| second == 0 || value(second) != value(second - 1))
                .map(|second| (second, value(second)))
                .collect();
            let until = from + length;
            let window: Vec<Verdict> = (from..=until).map(value).collect();
            let (any_true, any_false) = (window.contains(&T), window.contains(&F));
            let span = (Duration::from_secs(from), Duration::from_secs(until));
            let always = run(When::Always(span.0, span.1), &observations, 40);
            assert_eq!(matches!(always, ExpectationOutcome::Failed { .. }), any_false);
            assert_eq!(always == ExpectationOutcome::Held, any_true && !any_false);
            let eventually = run(When::Eventually(span.0, span.1), &observations, 40);
            assert_eq!(eventually == ExpectationOutcome::Held, any_true);
            assert_eq!(matches!(eventually, ExpectationOutcome::Failed { .. }), any_false && !any_true);
            let first_false = (from..=until).find(|&second| value(second) == F);
            if let ExpectationOutcome::Failed { at: when, .. } = always {
                assert_eq!(Some(when), first_false.map(at));
            }
        }
    }
}
