//! Runs a scenario on a session: starts due steps, updates expectations and measures, and collects output.
//!
//! It decides when to evaluate conditions. The `judge` and `gauge` modules interpret the results.

mod notes;
mod steps;

use super::Printed;
use super::arrivals::Arrivals;
use super::audit::{Audit, Finished};
use super::doubts::{Doubt, Relapse};
use super::evidence::{Evidence, Review};
use super::exposure::Symptoms;
use super::ledger::Ledger;
use super::margins::{MarginTracker, Margins, RequestCounter};
use super::releases::ReleaseLog;
use super::retry::Retries;
use super::transcript::Transcript;
use crate::engine::{Duration, Time};
use crate::observe::WorldView;
use crate::predicate::Watcher;
use crate::scenario::chaos::Injection;
use crate::scenario::definition::Origin;
use crate::scenario::value::Sampler;
use crate::scenario::warning::WarningKind;
use crate::scenario::{
    EndCondition, ExpectationOutcome, Gauge, Judge, Measured, OutputCheck, OutputRule, Scenario, Side, Step, Warning,
    When,
};
use crate::session::{Session, StepCommands, Stop, TerminalId};
use crate::swarm::world::WorldConfig;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use steps::ActiveStep;

/// The interval at which conditions that read `time` are evaluated when nothing else changes.
pub(super) const TIME_RESOLUTION: Duration = Duration::from_millis(100);

/// The state of a running scenario.
pub(super) struct Runner<'a> {
    pub(super) audit: Audit<'a>,
    pub(super) retries: Retries<ActiveStep>,
    /// Whether the plan has settled chaos.
    settles: bool,
    /// The steps that are known in advance, followed by those that run the workload's commands in turn.
    steps: Vec<Step>,
    arrivals: Arrivals<'a>,
    /// Scheduled step starts, ordered by time and then by step index.
    schedule: BTreeSet<(Time, usize)>,
    /// The steps that wait for the previous step to end.
    followers: BTreeSet<usize>,
    /// Times at which checks must be evaluated even if no event occurs.
    check_times: BTreeSet<Time>,
    /// Whether a step was scheduled while the session was advancing.
    schedule_changed: bool,
    watchers: Vec<Watcher>,
    judges: Vec<Judge>,
    /// Indexed by expectation.
    evidence: Vec<Evidence>,
    margins: Vec<MarginTracker>,
    /// The number of commands that had completed at the last [`Self::mark_requests`].
    marked_commands: usize,
    /// The number of expectations without `sometimes`.
    required: usize,
    ledger: Ledger,
    pub(super) releases: ReleaseLog,
    pub(super) symptoms: Symptoms,
    /// The world's revision when the expectations were last judged.
    revision: u64,
    /// For each expectation that was undecided at the end of its window, its explanation at that time.
    final_explanations: Vec<Option<String>>,
    gauges: Vec<TrackedMeasure>,
    samplers: Vec<Sampler>,
    /// Whether a sampler or a gauge reads the world. The other gauges follow steps and expectations.
    measures_each_event: bool,
    /// The terminal of each step, once it has started.
    terminals: Vec<Option<TerminalId>>,
    /// The running steps.
    active: Vec<ActiveStep>,
    /// The steps that have ended while their loads run on in the background, with their positions in [`Scenario::schedule`].
    senders: BTreeMap<TerminalId, (usize, usize)>,
    /// The output and exit status of each repeating step's previous run.
    previous_results: Vec<Option<(String, i32)>>,
    /// The output of each step that has an output check.
    checked_output: BTreeMap<usize, Transcript>,
    pub(super) printed: Vec<Printed>,
    pub(super) quiet: Vec<(Time, Arc<str>)>,
    pub(super) commands: StepCommands,
}

/// A duration measure with the watchers of its start and end conditions.
struct TrackedMeasure {
    gauge: Gauge,
    begin: Option<Watcher>,
    end: Option<Watcher>,
    /// The data on which the verdicts of `end` were based.
    evidence: Evidence,
    requests: RequestCounter,
    /// The index of the expectation that ends the measure.
    follows: Option<usize>,
    within: Option<Duration>,
}

impl<'a> Runner<'a> {
    /// Creates a runner for the plan's steps and workload, and for these random faults.
    pub(super) fn new(plan: &'a Scenario, config: &WorldConfig, faults: &[Injection]) -> Self {
        let (origins, steps): (Vec<_>, Vec<_>) = plan.schedule_in(config, faults).into_iter().unzip();
        let expectations = plan.expectations.iter().chain(&plan.sometimes);
        let samplers: Vec<Sampler> = plan.values.iter().map(|measure| Sampler::new(measure, plan.duration)).collect();
        let judges: Vec<Judge> = expectations.clone().map(|e| Judge::new(e.when)).collect();
        let tracked = |measure: &crate::scenario::Measure| TrackedMeasure {
            begin: measure.from_when.clone().map(Watcher::new),
            end: match &measure.until {
                EndCondition::Holds(condition) => Some(Watcher::new(condition.clone())),
                _ => None,
            },
            follows: match measure.until {
                EndCondition::Expectation(index) => Some(index),
                _ => None,
            },
            evidence: match &measure.until {
                EndCondition::Holds(condition) => Evidence::new(condition, None),
                _ => Evidence::default(),
            },
            requests: match &measure.until {
                EndCondition::Holds(condition) => RequestCounter::of(condition),
                _ => RequestCounter::default(),
            },
            within: measure.within,
            gauge: Gauge::new(measure.clone()),
        };
        let gauges: Vec<TrackedMeasure> = plan.measures.iter().map(tracked).collect();
        let start_times = gauges.iter().map(|tracked| tracked.gauge.first());
        let periods = samplers.iter().flat_map(|sampler| sampler.period);
        let evidence = |(judge, expectation): (&Judge, &crate::scenario::Expectation)| {
            Evidence::new(&expectation.condition, matches!(expectation.when, When::Always(..)).then(|| judge.span()))
        };
        let followers: BTreeSet<usize> = (0..plan.steps.len()).filter(|step| plan.follows(*step)).collect();
        let timed = steps.iter().enumerate().filter(|(number, _)| !followers.contains(number));
        Self {
            audit: Audit::new(plan, origins),
            arrivals: Arrivals::new(plan, config.seed, steps.len()),
            retries: Retries::new(faults.to_vec()),
            settles: plan.has_settled_chaos(),
            evidence: judges.iter().zip(expectations.clone()).map(evidence).collect(),
            margins: expectations.clone().map(MarginTracker::new).collect(),
            marked_commands: 0,
            required: plan.expectations.len(),
            ledger: Ledger::default(),
            releases: ReleaseLog::default(),
            symptoms: Symptoms::new(plan),
            schedule: timed.map(|(number, step)| (Time::ZERO + step.at, number)).collect(),
            followers,
            check_times: judges
                .iter()
                .flat_map(|judge| <[Time; 2]>::from(judge.span()))
                .chain(start_times)
                .chain(periods)
                .collect(),
            final_explanations: vec![None; judges.len()],
            measures_each_event: !samplers.is_empty()
                || gauges.iter().any(|tracked| tracked.begin.is_some() || tracked.end.is_some()),
            schedule_changed: false,
            revision: 0,
            watchers: expectations.map(|e| Watcher::new(e.condition.clone())).collect(),
            terminals: vec![None; steps.len()],
            previous_results: vec![None; steps.len()],
            active: Vec::new(),
            senders: BTreeMap::new(),
            checked_output: plan.outputs.iter().map(|check| (check.step.index, Transcript::default())).collect(),
            printed: Vec::new(),
            quiet: Vec::new(),
            commands: StepCommands::default(),
            steps,
            judges,
            gauges,
            samplers,
        }
    }

    /// Gives a new session the plan's files, and starts its set-up steps ahead of all others. They are listed last so that
    /// the file's steps keep their numbers.
    pub(super) fn set_up(&mut self, session: &mut Session, plan: &Scenario) {
        session.keep_failures();
        session.set_headless();
        if self.settles {
            session.keep_changes();
        }
        plan.put_files(session);
        for step in self.steps.len() - plan.setup.len()..self.steps.len() {
            self.schedule.remove(&(Time::ZERO, step));
            self.start_step(session, step, step + self.arrivals.before_setup, None);
        }
    }

    /// Schedules a command of `[chaos]` in a run that has begun. It starts in the same order as if it had been known at first.
    pub(super) fn add_chaos_step(&mut self, definition: Step) {
        let step = self.steps.len();
        self.schedule.insert((Time::ZERO + definition.at, step));
        self.audit.set_origin(step, Origin::Chaos);
        self.push_step(definition);
    }

    fn push_step(&mut self, definition: Step) {
        self.steps.push(definition);
        self.terminals.push(None);
        self.previous_results.push(None);
    }

    /// Runs until `end`, or until `proceed` is false after an event or an input, and can be called again to continue.
    /// Fails on an invariant violation or an exceeded limit.
    pub(super) fn run_while(
        &mut self,
        session: &mut Session,
        end: Time,
        mut proceed: impl FnMut(&mut Session) -> bool,
    ) -> Result<(), String> {
        let mut proceeds = true;
        loop {
            let due = self.schedule.first().map_or(end, |(at, _)| *at).min(self.arrivals.next_time().unwrap_or(end));
            let next_stop = due.min(self.check_times.first().copied().unwrap_or(end)).min(end);
            let next_stop = self.next_poll(session.world().now()).map_or(next_stop, |poll| poll.min(next_stop));
            let next_stop = self.retries.next_poll.map_or(next_stop, |poll| poll.min(next_stop));
            self.schedule_changed = false;
            let stop = session.run(next_stop, |session| {
                // The steps that are due at `next_stop` come first, so that a window that opens then sees their faults.
                if session.world().now() < next_stop {
                    self.update_checks(session, next_stop);
                }
                self.ledger.follow(session);
                self.releases.follow(session.world());
                if self.marked_commands != session.done() {
                    self.mark_requests(session);
                }
                if self.active.iter().any(|active| session.has_output_or_is_idle(active.audit.terminal))
                    || self.senders.keys().any(|terminal| session.has_output(*terminal))
                    || session.needs_front_end()
                {
                    self.collect(session);
                }
                proceeds = proceed(session);
                proceeds && !self.schedule_changed && session.world().env.requests().traffic.exceeded_limit.is_none()
            });
            if let Stop::Broken(text) = stop {
                return Err(text);
            }
            if let Some(limit) = &session.world().env.requests().traffic.exceeded_limit {
                return Err(format!("the run stopped at {}: {limit}", session.world().now()));
            }
            if !proceeds {
                return Ok(());
            }
            if self.schedule_changed {
                // The newly scheduled step may be due before `next_stop`.
                continue;
            }
            if self.check_times.contains(&next_stop) {
                self.begin_periods(session, next_stop);
            }
            self.check_times.retain(|at| *at > next_stop);
            while let Some(&(at, step)) = self.schedule.first()
                && at <= next_stop
            {
                self.schedule.pop_first();
                self.start_step(session, step, step, None);
            }
            self.start_arrivals(session, next_stop);
            self.resume_step(session);
            self.update_checks(session, next_stop);
            self.save_final_explanations(session);
            self.collect(session);
            if !proceed(session) || next_stop >= end {
                return Ok(());
            }
        }
    }

    /// Resolves `before` in the expectations whose period begins at `at`, ahead of the steps of that instant.
    fn begin_periods(&mut self, session: &Session, at: Time) {
        let view = WorldView(session.world());
        for (index, watcher) in self.watchers.iter_mut().enumerate() {
            if self.judges[index].span().0 == at
                && let Some(condition) = watcher.condition().beginning_with(&view)
            {
                *watcher = Watcher::new(condition);
                if let Some(count) = &mut self.evidence[index].stale_count {
                    count.begin_period(&view);
                }
            }
        }
    }

    /// When to look at the clock again, if a condition or a measure is following it.
    fn next_poll(&self, now: Time) -> Option<Time> {
        let is_open = |judge: &Judge| judge.settled().is_none() && (judge.span().0..judge.span().1).contains(&now);
        let follows = |tracked: &TrackedMeasure| {
            tracked.gauge.wants(now).is_some() && tracked.begin.iter().chain(&tracked.end).any(Watcher::reads_time)
        };
        let polls =
            self.watchers.iter().zip(&self.judges).any(|(watcher, judge)| watcher.reads_time() && is_open(judge))
                || self.gauges.iter().any(follows)
                || self.samplers.iter().any(|sampler| sampler.follows_time(now));
        polls.then(|| Time::ZERO + TIME_RESOLUTION * (now.nanos() / TIME_RESOLUTION.as_nanos() + 1))
    }

    /// Notes the request counts at an instant at which a command can start: with its step, or when another one ends.
    fn mark_requests(&mut self, session: &Session) {
        let view = WorldView(session.world());
        self.marked_commands = session.done();
        self.margins.iter_mut().for_each(|margin| margin.mark(&view));
        self.gauges.iter_mut().for_each(|tracked| tracked.requests.mark(&view));
        self.samplers.iter_mut().for_each(|sampler| sampler.requests.mark(&view));
    }

    /// Evaluates every expectation that may have changed. The last verdict of an instant counts.
    fn judge(&mut self, session: &Session) {
        let view = WorldView(session.world());
        let now = session.world().now();
        let checks = self.watchers.iter_mut().zip(&mut self.judges).zip(&mut self.evidence);
        for (index, ((watcher, judge), evidence)) in checks.enumerate() {
            // Verdicts before the window opens do not matter, and the condition is evaluated when it opens.
            let (from, until) = judge.span();
            if now < from || now > until {
                evidence.watch_relapse(watcher, &view);
                continue;
            }
            if judge.settled().is_some() {
                evidence.follow_relapse(watcher, &view);
                self.margins[index].follow_failure(watcher, &view);
                continue;
            }
            // A verdict stays valid until the next one, so skip conditions whose inputs are unchanged.
            let Some(verdict) = self.margins[index].evaluate(watcher, &view) else { continue };
            evidence.observe(&verdict, watcher, &view);
            judge.observe(now, &verdict, || watcher.condition().explain(&view));
            if judge.held_at() == Some(from) && index < self.required {
                evidence.relapse = Some(Relapse::new(from, until));
            }
        }
    }

    /// Updates expectations and measures. No expectation's window opens before `next_stop`.
    fn update_checks(&mut self, session: &Session, next_stop: Time) {
        let (now, revision) = (session.world().now(), WorldView(session.world()).revision());
        if std::mem::replace(&mut self.revision, revision) != revision || now >= next_stop {
            self.judge(session);
            self.symptoms.observe(session.world(), &self.ledger);
            if self.measures_each_event {
                self.measure(session);
            }
        }
    }

    fn measure(&mut self, session: &Session) {
        let (view, now) = (WorldView(session.world()), session.world().now());
        for sampler in &mut self.samplers {
            sampler.observe(&view);
        }
        for tracked in &mut self.gauges {
            if let Some(end) = &mut tracked.end {
                tracked.evidence.follow_relapse(end, &view);
            }
            while let Some(side) = tracked.gauge.wants(now) {
                let watcher = if side == Side::Begin { &mut tracked.begin } else { &mut tracked.end };
                let Some(watcher) = watcher else { break };
                let (verdict, changed) = watcher.judge(&view);
                let verdict = verdict.clone();
                if changed && side == Side::End {
                    tracked.evidence.observe(&verdict, watcher, &view);
                    tracked.requests.count(&view);
                }
                if !tracked.gauge.observe(now, &verdict) {
                    if tracked.gauge.finish().took() == Some(Duration::ZERO) {
                        let until = tracked.within.map_or(Time::MAX, |within| now.saturating_add(within));
                        tracked.evidence.relapse = Some(Relapse::new(now, until));
                    }
                    break;
                }
            }
        }
    }

    /// Saves the explanation of each expectation whose window ends now.
    fn save_final_explanations(&mut self, session: &Session) {
        let now = session.world().now();
        for ((judge, watcher), explanation) in self.judges.iter().zip(&self.watchers).zip(&mut self.final_explanations)
        {
            if judge.span().1 == now && judge.explains_at_end() {
                *explanation = Some(watcher.condition().explain(&WorldView(session.world())));
            }
        }
    }

    /// Returns the final verdict of each expectation. Those with `sometimes` come last.
    pub(super) fn finish_expectations(&mut self, session: &Session) -> Vec<ExpectationOutcome> {
        let now = session.world().now();
        let view = WorldView(session.world());
        let ended = self.judges.drain(..).zip(&self.watchers).zip(&mut self.final_explanations);
        ended
            .map(|((judge, watcher), explanation)| {
                judge.finish(now, || explanation.take().unwrap_or_else(|| watcher.condition().explain(&view)))
            })
            .collect()
    }

    /// When each expectation with `eventually` first held.
    pub(super) fn held_at(&self) -> Vec<Option<Time>> {
        self.judges.iter().map(Judge::held_at).collect()
    }

    pub(super) fn review<'s>(&self, plan: &Scenario, session: &'s Session) -> Review<'s> {
        let conditions: Vec<_> = plan.conditions().into_iter().map(|(_, _, condition)| condition).collect();
        let mut review = Review::new(session, &self.ledger, &conditions);
        review.jitter = plan.steps.iter().map(|step| step.jitter).max().unwrap_or_default();
        let numeric = plan.thresholds.iter().filter(|threshold| threshold.numeric);
        let mut claims = numeric.filter_map(|threshold| threshold.claim(plan.values.get(threshold.measure)?));
        review.limits_failures |= claims.any(|claim| claim.limits_failures());
        review
    }

    /// Collects the warnings.
    pub(super) fn warnings(&mut self, run: &Finished<'_>) -> Vec<Warning> {
        for active in self.active.iter().filter(|_| run.complete) {
            self.audit.step_cut_off(&active.audit, &self.steps[active.audit.step], run.session);
        }
        if run.complete {
            for mut held in self.retries.abandon() {
                held.audit.not_retried = "the run ended before the swarm had recovered";
                self.audit.step_ended(&held.audit, &self.steps[held.audit.step]);
            }
            self.audit.check_followers(&self.terminals, run.session);
        }
        for (terminal, (step, _)) in self.senders.iter().filter(|_| run.complete) {
            self.audit.check_idle_load(*step, *terminal, &self.steps[*step], run.session);
        }
        for (index, (evidence, watcher)) in self.evidence.iter().zip(&self.watchers).enumerate() {
            if run.outcomes[index] == ExpectationOutcome::Held {
                let doubts = evidence.doubts(watcher.condition(), run.review);
                doubts.iter().for_each(|doubt| self.audit.doubt_expectation(index, doubt));
            }
        }
        for (index, TrackedMeasure { end, evidence, .. }) in self.gauges.iter().enumerate() {
            for doubt in end.iter().flat_map(|end| evidence.doubts(end.condition(), run.review)) {
                self.audit.doubt_measure(false, index, &doubt);
            }
        }
        for (index, sampler) in self.samplers.iter().enumerate().filter(|(_, sampler)| sampler.lacks_requests) {
            let reason = "no request had completed".into();
            self.audit.doubt_measure(true, index, &Doubt { kind: WarningKind::NoData, at: sampler.period[1], reason });
        }
        self.audit.check_forwarding(&self.terminals, run.session);
        self.audit.finish(run)
    }

    /// The result of each duration measure.
    pub(super) fn finish_measures(&mut self) -> Vec<Measured> {
        for tracked in &mut self.gauges {
            if let Some(at) = tracked.follows.and_then(|index| self.judges.get(index)?.held_at()) {
                tracked.gauge.held(at);
            }
        }
        self.gauges.iter().map(|tracked| tracked.gauge.finish()).collect()
    }

    /// How close each check came to failing. It must be called before [`Self::values`].
    pub(super) fn finish_margins(&mut self, held_at: &[Option<Time>], first_fault: Option<Time>) -> Margins {
        let trackers = self.margins.iter_mut().zip(held_at).take(self.required);
        let expectations: Vec<_> = trackers.map(|(tracker, held_at)| tracker.finish(*held_at, first_fault)).collect();
        let requests = |tracked: &TrackedMeasure| match tracked.follows {
            Some(index) => expectations.get(index)?.requests,
            None => tracked.requests.finish(first_fault),
        };
        let measures = self.gauges.iter().map(requests).collect();
        let values = self.samplers.iter().map(|sampler| sampler.requests.finish(first_fault)).collect();
        Margins { expectations, measures, values }
    }

    /// The result of each numeric measure.
    pub(super) fn values(&mut self, session: &Session) -> Vec<Option<f64>> {
        self.samplers.drain(..).map(|sampler| sampler.finish(session.world().now())).collect()
    }

    /// Whether a step has finished with exit status 0.
    pub(super) fn succeeded(&self, session: &Session, step: usize) -> bool {
        self.terminals[step].is_some_and(|terminal| session.is_idle(terminal) && session.terminal(terminal).status == 0)
    }

    /// Returns the mismatches of an output check.
    pub(super) fn check_output(&self, session: &Session, check: &OutputCheck) -> Vec<String> {
        let step = check.step.index;
        if self.terminals[step].is_none() && self.audit.follows(step) {
            return vec!["the step never started".to_owned()];
        }
        let status = self.terminals[step].map_or(0, |terminal| session.terminal(terminal).status);
        self.checked_output[&step].mismatches(check, status)
    }

    /// The script and the rules of each output check whose step has ended, with the time at which it last did.
    pub(super) fn checked_scripts(&self, plan: &Scenario) -> Vec<(String, Time)> {
        let text = |check: &OutputCheck| {
            let rules = check.rules.iter().map(OutputRule::expected);
            rules.fold(self.steps[check.step.index].run.to_string(), |text, rule| format!("{text} {rule}"))
        };
        plan.outputs.iter().filter_map(|it| Some((text(it), self.checked_output[&it.step.index].ended_at?))).collect()
    }
}
