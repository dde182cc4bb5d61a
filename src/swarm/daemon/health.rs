//! Health checks: the state machine of one container, as the engine runs it.
//!
//! A probe runs every interval, counted from the end of the previous one. The engine runs the command only when its result
//! may have changed. Until then every probe repeats the last result (see [`ProbeBehaviour`]) and is not an event: the state is
//! computed when it is needed, with the same outcome as running each probe
//! (`tests::the_outcome_is_that_of_probing_each_time`).
//!
//! Source: the engine's own rules (defaults 30 s, 30 s, 3, 0 s, 5 s); control-plane.md §2.1; recording docker-29/04.

use crate::engine::{Duration, Time};
use crate::swarm::api::HealthConfig;
use std::collections::VecDeque;
use std::sync::Arc;

/// Number of probe results that the engine keeps.
const MAX_LOG_ENTRIES: usize = 5;

/// A health check with defaults applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HealthCheck {
    /// The test, such as `["CMD-SHELL", "curl -f http://localhost/"]`. The first word selects how it is run.
    pub test: Vec<String>,
    /// Time from the end of one probe to the start of the next.
    pub interval: Duration,
    /// Time after which a probe fails.
    pub timeout: Duration,
    /// Initial period in which failures are not counted, until a probe succeeds.
    pub start_period: Duration,
    /// The probe interval during the start period.
    pub start_interval: Duration,
    /// Consecutive failures after which the container is unhealthy.
    pub retries: u64,
}

impl HealthCheck {
    /// Merges the configurations: the service's values override the image's, which override the engine's defaults.
    /// Returns `None` if there is no check.
    pub fn merged(image: Option<&HealthConfig>, service: Option<&HealthConfig>) -> Option<Self> {
        let configs = [service, image];
        let test = configs.iter().flatten().map(|config| &config.test).find(|test| !test.is_empty())?.clone();
        // The engine runs no probe for `NONE`, nor for a type that it does not know.
        if !matches!(test[0].as_str(), "CMD" | "CMD-SHELL") {
            return None;
        }
        let number =
            |field: fn(&HealthConfig) -> i64| configs.iter().flatten().map(|config| field(config)).find(|n| *n != 0);
        let duration =
            |field, default_secs| number(field).map_or(Duration::from_secs(default_secs), Duration::from_nanos);
        Some(Self {
            test,
            interval: duration(|config| config.interval, 30),
            timeout: duration(|config| config.timeout, 30),
            start_period: duration(|config| config.start_period, 0),
            start_interval: duration(|config| config.start_interval, 5),
            retries: number(|config| config.retries).and_then(|n| u64::try_from(n).ok()).unwrap_or(3),
        })
    }
}

/// The results of probes as a function of their start time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProbeBehaviour {
    /// Probes succeed from this time, if ever.
    pub good_from: Option<Time>,
    /// Probes fail again from this time, if ever.
    pub bad_from: Option<Time>,
    /// Duration of one probe.
    pub takes: Duration,
}

impl ProbeBehaviour {
    /// Whether a probe that starts at `time` succeeds, and when that result next changes, if ever.
    fn at(&self, time: Time) -> (bool, Option<Time>) {
        match (self.good_from, self.bad_from) {
            (_, Some(bad)) if time >= bad => (false, None),
            (None, _) => (false, None),
            // Failure begins before success would, so probes never succeed.
            (Some(good), Some(bad)) if bad <= good => (false, None),
            (Some(good), _) if time < good => (false, Some(good)),
            (Some(_), bad) => (true, bad),
        }
    }

    /// Delays the transitions after `frozen_at` by the length of a pause.
    pub fn shift(&mut self, frozen_at: Time, by: Duration) {
        for transition in [&mut self.good_from, &mut self.bad_from].into_iter().flatten() {
            if *transition > frozen_at {
                *transition = transition.saturating_add(by);
            }
        }
    }
}

/// A container's health.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HealthStatus {
    /// No probe has succeeded yet, and not enough have failed.
    Starting,
    /// The last probe that counted succeeded.
    Healthy,
    /// Too many consecutive probes failed, or probing has stopped.
    Unhealthy,
}

impl HealthStatus {
    /// The name used by the API.
    pub fn as_str(self) -> &'static str {
        match self {
            HealthStatus::Starting => "starting",
            HealthStatus::Healthy => "healthy",
            HealthStatus::Unhealthy => "unhealthy",
        }
    }
}

/// The result of one probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProbeResult {
    /// Start time.
    pub start: Time,
    /// End time.
    pub end: Time,
    /// Whether it succeeded.
    pub good: bool,
    /// Whether it timed out.
    pub timed_out: bool,
}

/// The health state machine of a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Health {
    check: HealthCheck,
    started: Time,
    /// The predicted results of future probes.
    pub answers: ProbeBehaviour,
    status: HealthStatus,
    streak: u64,
    /// Start of the next probe, or `None` while the container is stopped or paused.
    next: Option<Time>,
    log: VecDeque<ProbeResult>,
    /// Maximum length of `log`.
    log_capacity: usize,
    /// The time at which probing last started or resumed, and the status at that time.
    probing_since: (Time, HealthStatus),
    /// The time from which the predicted results are stale and the command must be run again.
    expired: Option<Time>,
    /// The exit code and output of the last runs, each with the time from which it applies.
    outputs: Vec<(Time, i32, Arc<str>)>,
}

impl Health {
    /// Creates the state of a container that starts at `now`.
    pub fn new(check: HealthCheck, behaviour: ProbeBehaviour, now: Time) -> Self {
        let mut health = Self {
            check,
            started: now,
            answers: behaviour,
            status: HealthStatus::Starting,
            streak: 0,
            next: None,
            log: VecDeque::new(),
            log_capacity: MAX_LOG_ENTRIES,
            probing_since: (now, HealthStatus::Starting),
            expired: None,
            outputs: Vec::new(),
        };
        health.watch(now);
        health
    }

    /// The status as of the last [`Self::advance`].
    pub fn status(&self) -> HealthStatus {
        self.status
    }

    /// The number of consecutive counted failures as of the last [`Self::advance`].
    pub fn failing_streak(&self) -> u64 {
        self.streak
    }

    /// The last results, oldest first.
    pub fn log(&self) -> impl Iterator<Item = &ProbeResult> {
        self.log.iter()
    }

    /// The health check configuration.
    pub fn check(&self) -> &HealthCheck {
        &self.check
    }

    /// Starts probing, or resumes it after a pause.
    pub fn watch(&mut self, now: Time) {
        self.probing_since = (now, self.status);
        self.next = Some(now.saturating_add(self.next_interval(now)));
    }

    /// Makes the next probe run its command, and returns when it starts.
    pub(crate) fn expire(&mut self, now: Time) -> Option<Time> {
        self.expired = None;
        let mut projected = self.clone();
        projected.advance(now);
        if let Some(running) = projected.next.filter(|start| *start < now) {
            projected.advance(running.saturating_add(self.probe().0));
        }
        self.expired = projected.next;
        self.expired
    }

    /// Records a run of the command, whose result later probes repeat. If the result changed, returns the previous
    /// state.
    pub(crate) fn report(&mut self, start: Time, duration: Duration, code: i32, output: &str) -> Option<Self> {
        self.advance(start);
        let behaviour =
            ProbeBehaviour { good_from: (code == 0).then_some(self.started), takes: duration, ..self.answers };
        let previous_end = self.log.back().map(|probe| probe.end).filter(|end| *end > self.probing_since.0);
        let before = previous_end.filter(|_| behaviour != self.answers).map(|end| {
            let before = self.clone();
            self.probing_since = (end, self.status);
            before
        });
        (self.answers, self.next, self.expired) = (behaviour, Some(start), None);
        self.set_output(start, code, output);
        before
    }

    pub(crate) fn set_output(&mut self, from: Time, code: i32, output: &str) {
        if self.outputs.last().is_none_or(|last| (last.1, &*last.2) != (code, output)) {
            self.outputs.drain(..self.outputs.len().saturating_sub(MAX_LOG_ENTRIES));
            self.outputs.push((from, code, output.into()));
        }
    }

    /// The exit code and output of a probe whose result came from its command, not from a fault or the image's
    /// configured behaviour.
    pub(crate) fn run_of(&self, probe: &ProbeResult) -> Option<(i32, &str)> {
        let (_, code, output) = self.outputs.iter().rfind(|(from, ..)| *from <= probe.start)?;
        ((*code == 0) == probe.good).then_some((*code, &**output))
    }

    /// The exit code and output of any probe.
    pub(crate) fn output_of(&self, probe: &ProbeResult) -> (i32, &str) {
        self.run_of(probe).unwrap_or((i32::from(!probe.good), ""))
    }

    /// The output of the latest probe, if that failed.
    pub(crate) fn failure_output(&self) -> Option<&str> {
        let probe = self.log().last().filter(|probe| !probe.good)?;
        Some(self.output_of(probe).1.trim())
    }

    /// Whether enough probes have failed in a row. A container that merely stops is also marked unhealthy.
    pub(crate) fn has_used_up_retries(&self) -> bool {
        self.failing_streak() >= self.check().retries
    }

    /// Whether probing is active.
    pub fn is_watched(&self) -> bool {
        self.next.is_some()
    }

    /// Returns up to `max` of the latest probes that ended by `until` since probing last started, and the start of the
    /// next probe.
    pub fn probes(&self, until: Time, max: usize) -> (VecDeque<ProbeResult>, Option<Time>) {
        let (since, status) = self.probing_since;
        let mut past = Self { status, streak: 0, log: VecDeque::new(), log_capacity: max, ..self.clone() };
        past.watch(since);
        past.advance(until);
        (past.log, past.next)
    }

    /// The next time at which a probe starts or ends.
    pub fn next_step(&self, now: Time) -> Option<Time> {
        let mut health = self.clone();
        health.advance(now);
        let start = health.next?;
        // The end of a command that is running is not known yet.
        [start, start.saturating_add(health.probe().0), now + Duration::from_secs(1)].into_iter().find(|at| *at > now)
    }

    /// Stops probing because the container exited or was paused. Docker reports such a container as unhealthy.
    pub fn unwatch(&mut self) {
        self.next = None;
        self.status = HealthStatus::Unhealthy;
    }

    /// Stops probing because the daemon died. The status stays as it is.
    pub(super) fn suspend(&mut self) {
        self.next = None;
    }

    /// The delay before the next probe.
    fn next_interval(&self, now: Time) -> Duration {
        let starting = self.status == HealthStatus::Starting && now - self.started < self.check.start_period;
        if starting { self.check.start_interval } else { self.check.interval }
    }

    /// A probe's duration, and whether it times out.
    fn probe(&self) -> (Duration, bool) {
        let timed_out = self.answers.takes > self.check.timeout;
        (self.answers.takes.min(self.check.timeout), timed_out)
    }

    /// Applies every probe that has ended by `now`.
    pub fn advance(&mut self, now: Time) {
        self.run(Some(now), false);
    }

    /// The time of the next status change, if any, assuming nothing else happens.
    pub fn next_change(&self) -> Option<Time> {
        self.clone().run(None, true)
    }

    /// Applies the probes that end by `until`. With `stop_at_change`, stops at the first status change and returns its time.
    fn run(&mut self, until: Option<Time>, stop_at_change: bool) -> Option<Time> {
        loop {
            let start = self.next.filter(|start| self.expired.is_none_or(|expired| *start < expired))?;
            let (duration, timed_out) = self.probe();
            let end = start.saturating_add(duration);
            if until.is_some_and(|until| end > until) || end == Time::MAX {
                return None;
            }
            let (succeeds, same_until) = self.answers.at(start);
            let passed = succeeds && !timed_out;
            let in_start_period = start - self.started < self.check.start_period;
            let uncounted = !passed && self.status == HealthStatus::Starting && in_start_period;
            // Number of consecutive probes with this result that leave the status unchanged; `None` if unbounded.
            let steady: Option<u64> = match (self.status, passed) {
                (HealthStatus::Healthy, true) | (HealthStatus::Unhealthy, false) => None,
                (HealthStatus::Starting, false) if uncounted => None,
                (HealthStatus::Starting | HealthStatus::Healthy, false) => {
                    Some((self.check.retries - 1).saturating_sub(self.streak))
                }
                (HealthStatus::Starting | HealthStatus::Unhealthy, true) => Some(0),
            };
            let cycle = duration + self.next_interval(end);
            let probes_before = |limit: Time| {
                // Number of probes that start before the limit, including this one.
                let span = (limit - start).as_nanos();
                u64::try_from((span + cycle.as_nanos() - 1) / cycle.as_nanos()).unwrap_or(0)
            };
            let mut count = steady;
            let mut bound = |max: u64| count = Some(count.map_or(max, |count| count.min(max)));
            for limit in same_until.into_iter().chain(self.expired) {
                bound(probes_before(limit));
            }
            if uncounted {
                // The next interval is chosen when a probe ends, so the end must also be within the start period.
                let start_period_end = self.started.saturating_add(self.check.start_period);
                bound(probes_before(start_period_end.saturating_sub(duration)));
            }
            if let Some(until) = until {
                bound(probes_before(until.saturating_sub(duration) + Duration::from_nanos(1)));
            }
            let count = count?;
            if count >= 2 {
                let last = self.skip(start, duration, cycle, count, passed, timed_out);
                if passed {
                    self.streak = 0;
                } else if !uncounted {
                    self.streak = self.streak.saturating_add(count);
                }
                self.next = Some(last.saturating_add(cycle));
                continue;
            }
            let before = self.status;
            self.record(ProbeResult { start, end, good: passed, timed_out });
            if passed {
                self.streak = 0;
                self.status = HealthStatus::Healthy;
            } else if !uncounted {
                self.streak = self.streak.saturating_add(1);
                if self.streak >= self.check.retries {
                    self.status = HealthStatus::Unhealthy;
                }
            }
            self.next = Some(end.saturating_add(self.next_interval(end)));
            if stop_at_change && self.status != before {
                return Some(end);
            }
        }
    }

    /// Skips `count` identical probes, logging only the last few. Returns the start time of the last one.
    fn skip(
        &mut self,
        start: Time,
        duration: Duration,
        cycle: Duration,
        count: u64,
        passed: bool,
        timed_out: bool,
    ) -> Time {
        let nth = |n: u64| start.saturating_add(cycle * i64::try_from(n).unwrap_or(i64::MAX / cycle.as_nanos().max(1)));
        for n in count.saturating_sub(self.log_capacity as u64)..count {
            self.record(ProbeResult { start: nth(n), end: nth(n).saturating_add(duration), good: passed, timed_out });
        }
        nth(count - 1)
    }

    fn record(&mut self, result: ProbeResult) {
        if self.log.len() == self.log_capacity {
            self.log.pop_front();
        }
        self.log.push_back(result);
    }
}

#[cfg(test)]
mod tests;
