//! One run of a plan from boot to outcome.

use super::audit::Finished;
use super::checks;
use super::exposure::Ordeal;
use super::harm::{self, Witnesses};
use super::ledger::first_fault;
use super::notes::Note;
use super::releases::Update;
use super::runner::{Runner, TIME_RESOLUTION};
use super::verdicts::VerdictLog;
use super::{Observations, PlannedFaults, Run, RunOptions};
use crate::engine::{Duration, Time};
use crate::observe::guesses;
use crate::scenario::warning::WarningKind;
use crate::scenario::{ExpectationOutcome, Scenario, chaos};
use crate::session::Session;
use crate::session::may_read_trace;
use crate::session::rerun::Pinned;
use crate::session::undisturbed::Undisturbed;
use std::collections::BTreeMap;

/// A run in progress.
pub(crate) struct Execution<'a> {
    plan: &'a Scenario,
    session: Session,
    planned: PlannedFaults,
    verdicts: Option<VerdictLog>,
    runner: Runner<'a>,
    end: Time,
    /// The invariant violation or limit that stopped the run early.
    stop_reason: Option<String>,
    /// Whether this is a negative control, whose releases fail by design.
    is_control: bool,
}

/// A pause at an instant at which the runner reads the clock would skip that reading.
fn may_pause(now: Time, end: Time) -> bool {
    now < end && now.nanos() % TIME_RESOLUTION.as_nanos() != 0
}

impl<'a> Execution<'a> {
    pub(crate) fn new(plan: &'a Scenario, options: &RunOptions) -> Self {
        let config = plan.config_with(options);
        let planned = plan.plan_faults(&config);
        let mut runner = Runner::new(plan, &config, &planned.faults);
        let mut scripts =
            plan.steps.iter().map(|step| &*step.run).chain(plan.files.values().map(|file| file.content()));
        let mut session = Session::with_trace(&config, options.trace || scripts.any(may_read_trace));
        runner.set_up(&mut session, plan);
        let end = Time::ZERO + plan.duration;
        Self { plan, session, planned, verdicts: None, runner, end, stop_reason: None, is_control: false }
    }

    /// Makes these settings at the start, and keeps the steps from changing them. `equivalent` is the plan with set-up
    /// commands for the same settings, which the reruns that judge a release need.
    pub(crate) fn pinned(mut self, pinned: &Pinned, equivalent: &'a Scenario) -> Self {
        self.session.pin(pinned);
        Self { plan: equivalent, ..self }
    }

    /// Ends the run at this time, if that is before the plan's own end.
    pub(crate) fn ending_at(self, end: Time) -> Self {
        Self { end: end.min(self.end), ..self }
    }

    /// Also records each change of the two verdicts, for the summary of a report. That does not change the run.
    pub(crate) fn with_verdicts(self) -> Self {
        let mut verdicts = VerdictLog::new(self.plan.duration);
        verdicts.sample(&self.session);
        Self { verdicts: Some(verdicts), ..self }
    }

    /// Runs until all events at `time` are handled. `observer` is called after every event and input.
    pub(crate) fn run_until(&mut self, time: Time, observer: &mut dyn FnMut(&Session)) -> &Session {
        if self.stop_reason.is_none() {
            let result = self.runner.run_while(&mut self.session, time, |session| {
                if let Some(verdicts) = &mut self.verdicts {
                    verdicts.observe(session);
                }
                observer(session);
                true
            });
            self.stop_reason = result.err();
        }
        &self.session
    }

    /// Handles about this many events, with the same effect as in an uninterrupted run. It records no verdicts. Returns
    /// true once the run has ended.
    pub(crate) fn run_slice(&mut self, events: u64, observer: &mut dyn FnMut(&Session)) -> bool {
        let end = self.end;
        let limit = self.session.position() + events;
        let mut has_paused = false;
        let result = self.runner.run_while(&mut self.session, end, |session| {
            observer(session);
            has_paused = session.position() >= limit && may_pause(session.world().now(), end);
            !has_paused
        });
        self.stop_reason = result.err();
        !has_paused || self.stop_reason.is_some()
    }

    /// Simulates every heartbeat from now on. The session's recording will not replay.
    pub(crate) fn stop_skipping(&mut self) {
        self.session.skip_idle_rounds(false);
    }

    /// Stops every container for good. The session's recording will not replay.
    pub(super) fn destroy_application(&mut self) {
        self.session.destroy_application();
        self.is_control = true;
    }

    /// Runs to the end without the disturbances, and returns the updates. There are none if the run stops early.
    pub(super) fn finish_undisturbed(mut self, undisturbed: Undisturbed) -> Vec<Update> {
        self.session.leave_undisturbed(undisturbed);
        self.run_until(self.end, &mut |_| {});
        if self.stop_reason.is_some() {
            return Vec::new();
        }
        self.runner.releases.finish(self.session.world())
    }

    /// Like [`Self::finish`], and also calls `observer` at this interval, since an idle cluster has no events.
    pub(crate) fn finish_sampled(mut self, every: Duration, observer: &mut dyn FnMut(&Session)) -> Run {
        let mut next = Time::ZERO + every;
        while every > Duration::ZERO && next < self.end && self.stop_reason.is_none() {
            self.run_until(next, observer);
            next += every;
        }
        self.finish(observer)
    }

    /// Runs to the end.
    pub(crate) fn finish(mut self, observer: &mut dyn FnMut(&Session)) -> Run {
        self.run_until(self.end, observer);
        self.outcome()
    }

    /// The outcome of a run that has ended.
    pub(crate) fn outcome(self) -> Run {
        let Self { plan, session, planned, mut verdicts, mut runner, stop_reason: broken, is_control, .. } = self;
        let PlannedFaults { faults, mut stall } = planned;
        if let Some(verdicts) = verdicts.as_mut().filter(|_| broken.is_none()) {
            verdicts.sample(&session);
        }
        let measured = runner.finish_measures();
        let held_at = runner.held_at();
        let mut judgements = runner.finish_expectations(&session);
        let mut notes = runner.notes(plan, &session, &judgements);
        if let Some(election) = stall.take_if(|stall| stall.is_slow_election) {
            notes.push(Note::slow_election(plan.lines.chaos, election.reason));
        }
        runner.withhold_unseen(plan, &mut judgements);
        let mut fired: BTreeMap<String, u64> =
            plan.chaos.iter().flat_map(|chaos| &chaos.faults).map(|kind| (kind.to_string(), 0)).collect();
        let mut moments: BTreeMap<String, u64> = BTreeMap::new();
        if plan.has_aimed_chaos() {
            moments.extend(chaos::MomentKind::ALL.map(|kind| (kind.name().to_owned(), 0)));
        }
        for (step, (_, fault)) in (plan.steps.len()..).zip(chaos::commands(&faults)) {
            if let Some(fault) = fault
                && runner.succeeded(&session, step)
            {
                *fired.entry(fault.kind.to_owned()).or_default() += 1;
                if let Some(moment) = fault.moment {
                    *moments.entry(moment.name().to_owned()).or_default() += 1;
                }
            }
        }
        let mut review = runner.review(plan, &session);
        review.random_times = faults.iter().map(|fault| Time::ZERO + fault.at).collect();
        review.random_from = plan.chaos.as_ref().map_or(Time::ZERO, |chaos| Time::ZERO + chaos.from);
        // A run that stopped early has had no time for its releases, and its checks no chance to expect anything.
        let updates =
            if broken.is_none() && !is_control { runner.releases.finish(session.world()) } else { Vec::new() };
        notes.extend(runner.judge_releases(plan, &review, &updates));
        let outputs = Vec::from_iter(plan.outputs.iter().map(|check| runner.check_output(&session, check)));
        let (faults_fired, is_judged) = (fired.values().sum(), broken.is_none() && !is_control);
        let checks = checks::of_run(plan, &judgements, &held_at, &measured);
        let symptoms = &runner.symptoms;
        let ordeal = Ordeal { plan, review: &review, checks: &checks, updates: &updates, symptoms, faults_fired };
        let exposures = if is_judged { ordeal.exposures() } else { Vec::new() };
        let mut missed_releases: Vec<_> = updates.into_iter().filter_map(|update| update.missed).collect();
        missed_releases.sort_by_key(|release| release.at);
        let has_passed = outputs.iter().all(Vec::is_empty)
            && judgements[..plan.expectations.len()].iter().all(|outcome| *outcome == ExpectationOutcome::Held);
        let mut harm = None;
        if is_judged && has_passed && !plan.accepts(WarningKind::LastingHarm) {
            let failed_releases = missed_releases.iter().map(|release| &**release.service.name()).collect();
            let witnesses = Witnesses { checks: &checks, outputs: runner.checked_scripts(plan), failed_releases };
            harm = harm::unchecked(plan, &session, &witnesses, &mut notes);
        }
        let warnings = runner.warnings(&Finished {
            review: &review,
            session: &session,
            outcomes: &judgements,
            measured: &measured,
            faults_fired,
            stall,
            harm,
            complete: broken.is_none(),
        });
        let first_fault = first_fault(&review.disturbances).map(|fault| fault.at);
        let mut assumptions = [plan.notes(), plan.cluster.assumptions(), session.world().assumptions()].concat();
        assumptions.extend(runner.audit.assumptions.iter().cloned());
        if session.world().requests().total > 0 || checks.iter().any(|check| !check.topics.ports.is_empty()) {
            let guesses = guesses::about_applications(session.world()).into_iter().map(|guess| guess.to_string());
            let new = Vec::from_iter(guesses.filter(|guess| !assumptions.contains(guess)));
            assumptions.extend(new);
        }
        let observations = Observations {
            margins: Some(runner.finish_margins(&held_at, first_fault)),
            control: None,
            notes,
            exposures,
            warnings: Some(warnings),
            assumptions,
            values: runner.values(&session),
            reached: judgements
                .drain(plan.expectations.len()..)
                .map(|outcome| outcome == ExpectationOutcome::Held)
                .collect(),
            faults: fired,
            moments,
        };
        let services_stayed_defined = first_fault.is_some_and(|at| review.ledger.services_stayed_defined(at, &session));
        let seed = session.world().env.seed.0;
        let Runner { printed, quiet, commands, retries, .. } = runner;
        Run {
            seed,
            session,
            printed,
            quiet,
            judgements,
            measured,
            outputs,
            broken,
            commands,
            faults,
            observations,
            first_fault,
            services_stayed_defined,
            held_at,
            retries: retries.log,
            missed_releases,
            verdicts,
        }
    }
}
