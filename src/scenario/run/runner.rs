//! Runs a scenario on a session: starts due steps, updates expectations and measures, and collects output.
//!
//! It decides when to evaluate conditions. The `judge` and `gauge` modules interpret the results.

use super::Printed;
use super::audit::{Audit, Finished, StepAudit};
use super::evidence::Evidence;
use crate::engine::Time;
use crate::observe::{Observed, Root};
use crate::predicate::Watcher;
use crate::scenario::plan::Origin;
use crate::scenario::value::Sampler;
use crate::scenario::{
    Finish, Gauge, Judge, Judgement, Measured, OutputCheck, Plan, Side, Step, StepRun, Warning, When,
};
use crate::session::{Session, Stop, TerminalId, Transcript};
use crate::swarm::world::Changes;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The state of a running scenario.
pub(super) struct Runner<'a> {
    audit: Audit<'a>,
    steps: Vec<Step>,
    /// Scheduled step starts, ordered by time and then by step index.
    agenda: BTreeSet<(Time, usize)>,
    /// Times at which checks must be evaluated even if no event occurs.
    moments: BTreeSet<Time>,
    /// Whether a step was scheduled while the session was advancing.
    added: bool,
    watchers: Vec<Watcher>,
    judges: Vec<Judge>,
    /// By expectation.
    evidence: Vec<Evidence>,
    /// The sum of the world's change counters when the expectations were last judged.
    revision: u64,
    /// Whether an expectation reads `time`, and so can change with any event.
    timed: bool,
    /// For each expectation that was undecided at the end of its window, its explanation at that time.
    closing: Vec<Option<String>>,
    gauges: Vec<Measuring>,
    samplers: Vec<Sampler>,
    /// Whether a sampler or a gauge reads the world. The other gauges follow steps and expectations.
    measures_each_event: bool,
    /// The terminal of each step, once it has started.
    terminals: Vec<Option<TerminalId>>,
    /// The running steps.
    active: Vec<Active>,
    /// The output and exit status of each repeating step's previous run.
    before: Vec<Option<(String, i32)>>,
    /// The whole output of each step that has an output check.
    checked: BTreeMap<usize, Transcript>,
    pub(super) printed: Vec<Printed>,
    pub(super) quiet: Vec<(Time, Arc<str>)>,
}

/// A duration measure with the watchers of its start and end conditions.
struct Measuring {
    gauge: Gauge,
    begin: Option<Watcher>,
    end: Option<Watcher>,
    /// Behind the verdicts of `end`.
    evidence: Evidence,
    /// The index of the expectation that ends the measure.
    follows: Option<usize>,
}

/// A running step.
struct Active {
    audit: StepAudit,
    begun: Time,
    /// The length of `printed` when this run started.
    first: usize,
    output: Transcript,
}

impl<'a> Runner<'a> {
    /// Creates a runner for these steps.
    pub(super) fn new(plan: &'a Plan, steps: Vec<(Origin, Step)>) -> Self {
        let (origins, steps): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
        let expectations = plan.expectations.iter().chain(&plan.sometimes);
        let samplers: Vec<Sampler> = plan.values.iter().map(|measure| Sampler::new(measure, plan.duration)).collect();
        let judges: Vec<Judge> = expectations.clone().map(|e| Judge::new(e.when)).collect();
        let measuring = |measure: &crate::scenario::Measure| Measuring {
            begin: measure.from_when.clone().map(Watcher::new),
            end: match &measure.until {
                Finish::Holds(condition) => Some(Watcher::new(condition.clone())),
                _ => None,
            },
            follows: match measure.until {
                Finish::Expectation(index) => Some(index),
                _ => None,
            },
            evidence: Evidence::default(),
            gauge: Gauge::new(measure.clone()),
        };
        let gauges: Vec<Measuring> = plan.measures.iter().map(measuring).collect();
        let firsts = gauges.iter().map(|measuring| measuring.gauge.first());
        let periods = samplers.iter().flat_map(|sampler| sampler.period);
        let evidence = |judge: &Judge, when: When| match when {
            When::Always(..) => Evidence::throughout(judge.span()),
            _ => Evidence::default(),
        };
        Self {
            audit: Audit::new(plan, origins),
            evidence: judges.iter().zip(expectations.clone()).map(|(judge, e)| evidence(judge, e.when)).collect(),
            agenda: steps.iter().enumerate().map(|(number, step)| (Time::ZERO + step.at, number)).collect(),
            moments: judges
                .iter()
                .flat_map(|judge| <[Time; 2]>::from(judge.span()))
                .chain(firsts)
                .chain(periods)
                .collect(),
            closing: vec![None; judges.len()],
            measures_each_event: !samplers.is_empty()
                || gauges.iter().any(|measuring| measuring.begin.is_some() || measuring.end.is_some()),
            added: false,
            revision: 0,
            timed: expectations.clone().any(|e| e.condition.roots().contains(&Root::Time)),
            watchers: expectations.map(|e| Watcher::new(e.condition.clone())).collect(),
            terminals: vec![None; steps.len()],
            before: vec![None; steps.len()],
            active: Vec::new(),
            checked: plan.outputs.iter().map(|check| (check.step.index, Transcript::default())).collect(),
            printed: Vec::new(),
            quiet: Vec::new(),
            steps,
            judges,
            gauges,
            samplers,
        }
    }

    /// Starts the last `count` steps ahead of all others. They are listed last so that the file's steps keep their numbers.
    pub(super) fn set_up(&mut self, session: &mut Session, count: usize) {
        for step in self.steps.len() - count..self.steps.len() {
            self.agenda.remove(&(Time::ZERO, step));
            self.begin(session, step);
        }
    }

    /// Runs until `end`, and can be called again to continue. Fails on an invariant violation or an exceeded limit.
    pub(super) fn play(
        &mut self,
        session: &mut Session,
        end: Time,
        observer: &mut dyn FnMut(&Session),
    ) -> Result<(), String> {
        loop {
            let due = self.agenda.first().map_or(end, |(at, _)| *at);
            let moment = due.min(self.moments.first().copied().unwrap_or(end)).min(end);
            self.added = false;
            let stop = session.run(moment, |session| {
                self.look(session, moment);
                if self.active.iter().any(|active| session.has_news(active.audit.terminal)) || session.asks_owner() {
                    self.collect(session);
                }
                observer(session);
                !self.added
            });
            if let Stop::Broken(text) = stop {
                return Err(text);
            }
            if self.added {
                // The newly scheduled step may be due before `moment`.
                continue;
            }
            self.moments.retain(|at| *at > moment);
            while let Some(&(at, step)) = self.agenda.first()
                && at <= moment
            {
                self.agenda.pop_first();
                self.begin(session, step);
            }
            self.look(session, moment);
            self.close(session);
            self.collect(session);
            observer(session);
            if moment >= end {
                return Ok(());
            }
        }
    }

    fn begin(&mut self, session: &mut Session, step: usize) {
        let wanted = &self.steps[step];
        let terminal = match self.terminals[step] {
            Some(terminal) => terminal,
            None => {
                // Validation guarantees that the host exists.
                let Some(host) = session.world().host_named(&wanted.on) else { return };
                session.open(host, None)
            }
        };
        self.terminals[step] = Some(terminal);
        if let Some(name) = &wanted.name {
            session.track_loads(terminal, name);
        }
        session.distrust_next_line(terminal);
        session.submit(terminal, &wanted.run);
        let (begun, first) = (session.world().now(), self.printed.len());
        self.active.push(Active { audit: StepAudit::new(step, terminal), begun, first, output: Transcript::default() });
    }

    /// Evaluates every expectation that may have changed. The last verdict of an instant counts.
    fn judge(&mut self, session: &Session) {
        let view = Observed(session.world());
        let now = session.world().now();
        for ((watcher, judge), evidence) in self.watchers.iter_mut().zip(&mut self.judges).zip(&mut self.evidence) {
            if judge.settled().is_some() || now > judge.span().1 {
                continue;
            }
            // Verdicts before the window opens do not matter, and the condition is evaluated when it opens.
            if now < judge.span().0 {
                continue;
            }
            // A verdict stays valid until the next one, so skip conditions whose inputs are unchanged.
            let (verdict, true) = watcher.judge(&view) else { continue };
            let verdict = verdict.clone();
            evidence.observe(&verdict, watcher, &view);
            judge.observe(now, &verdict, || watcher.condition().explain(&view));
        }
    }

    /// Updates expectations and measures. No expectation's window opens before `moment`.
    fn look(&mut self, session: &Session, moment: Time) {
        let world = session.world();
        let now = world.now();
        let Changes { belief, raft, hosts, containers, network } = world.env.changes;
        let revision = belief + raft + hosts + containers + network + world.requests().total;
        if std::mem::replace(&mut self.revision, revision) != revision || self.timed || now >= moment {
            self.judge(session);
        }
        if self.measures_each_event {
            self.measure(session);
        }
    }

    fn measure(&mut self, session: &Session) {
        let (view, now) = (Observed(session.world()), session.world().now());
        for sampler in &mut self.samplers {
            sampler.observe(&view);
        }
        for measuring in &mut self.gauges {
            while let Some(side) = measuring.gauge.wants(now) {
                let watcher = if side == Side::Begin { &mut measuring.begin } else { &mut measuring.end };
                let Some(watcher) = watcher else { break };
                let (verdict, changed) = watcher.judge(&view);
                let verdict = verdict.clone();
                if changed && side == Side::End {
                    measuring.evidence.observe(&verdict, watcher, &view);
                }
                if !measuring.gauge.observe(now, &verdict) {
                    break;
                }
            }
        }
    }

    /// Saves the explanation of each expectation whose window ends now.
    fn close(&mut self, session: &Session) {
        let now = session.world().now();
        for ((judge, watcher), closing) in self.judges.iter().zip(&self.watchers).zip(&mut self.closing) {
            if judge.span().1 == now && judge.explains_at_end() {
                *closing = Some(watcher.condition().explain(&Observed(session.world())));
            }
        }
    }

    /// Returns the final verdict of each expectation. Those with `sometimes` come last.
    pub(super) fn judged(&mut self, session: &Session) -> Vec<Judgement> {
        let now = session.world().now();
        let view = Observed(session.world());
        let ended = self.judges.drain(..).zip(&self.watchers).zip(&mut self.closing);
        ended
            .map(|((judge, watcher), closing)| {
                judge.finish(now, || closing.take().unwrap_or_else(|| watcher.condition().explain(&view)))
            })
            .collect()
    }

    /// Collects output, and handles the steps that have finished.
    fn collect(&mut self, session: &mut Session) {
        // A scenario can import real files only through its `[files]` table.
        if session.asks_owner() {
            session.refuse_wants("a scenario puts files on the hosts' disks with [files]");
        }
        let now = session.world().now();
        for failure in session.take_failures() {
            if let Some(active) = self.active.iter_mut().find(|active| active.audit.terminal == failure.terminal) {
                self.audit.command_failed(&mut active.audit, now, failure);
            }
        }
        let ended = self.active.extract_if(.., |active| {
            let StepAudit { step, terminal, .. } = active.audit;
            for output in session.take_messages(terminal) {
                let chunk = output.chunk;
                if let Some(transcript) = self.checked.get_mut(&step) {
                    transcript.push(&chunk.text, output.message.clone());
                }
                active.output.push(&chunk.text, output.message);
                if !chunk.text.is_empty() {
                    self.printed.push(Printed { at: now, step, chunk, again: false });
                }
            }
            session.is_idle(terminal)
        });
        for Active { audit, begun, first, output } in ended.collect::<Vec<_>>() {
            let StepAudit { step, terminal, .. } = audit;
            let status = session.terminal(terminal).status;
            self.audit.step_ended(audit, &self.steps[step], session, &output.text);
            let run = StepRun { step, begun, ended: now, output: &output.text, status };
            for Measuring { gauge, .. } in &mut self.gauges {
                gauge.ran(&run);
                if gauge.awaits_step(step)
                    && let Some(legacy) = output.legacy()
                {
                    gauge.ran(&StepRun { output: &legacy, ..run });
                }
            }
            let Some(repeat) = self.steps[step].repeat else { continue };
            let next = (begun + repeat.every).max(now);
            if next <= Time::ZERO + repeat.until && !session.terminal(terminal).exited {
                self.agenda.insert((next, step));
                self.added = true;
            }
            let seen = (output.text, status);
            if self.before[step].as_ref() == Some(&seen) {
                self.quiet.push((begun, self.steps[step].run.clone()));
                let own = self.printed[first..].iter_mut().filter(|printed| printed.step == step);
                own.for_each(|printed| printed.again = true);
            }
            self.before[step] = Some(seen);
        }
    }

    /// What did not happen in the run.
    pub(super) fn warnings(&mut self, run: &Finished<'_>) -> Vec<Warning> {
        for active in self.active.iter().filter(|_| run.complete) {
            self.audit.step_cut_off(&active.audit, &self.steps[active.audit.step], run.session);
        }
        for (index, (evidence, watcher)) in self.evidence.iter().zip(&self.watchers).enumerate() {
            if run.judgements[index] == Judgement::Held
                && let Some((at, reason)) = evidence.gap(watcher.condition())
            {
                self.audit.vacuous(index, at, &reason);
            }
        }
        for (index, Measuring { end, evidence, .. }) in self.gauges.iter().enumerate() {
            if let Some((at, reason)) = end.as_ref().and_then(|end| evidence.gap(end.condition())) {
                self.audit.measure_lacks_data(false, index, at, &reason);
            }
        }
        for (index, sampler) in self.samplers.iter().enumerate().filter(|(_, sampler)| sampler.lacks_requests) {
            self.audit.measure_lacks_data(true, index, sampler.period[1], "no request had completed");
        }
        self.audit.finish(run)
    }

    /// The result of each duration measure.
    pub(super) fn measured(&mut self) -> Vec<Measured> {
        for measuring in &mut self.gauges {
            if let Some(at) = measuring.follows.and_then(|index| self.judges.get(index)?.held_at()) {
                measuring.gauge.held(at);
            }
        }
        self.gauges.iter().map(|measuring| measuring.gauge.finish()).collect()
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
    pub(super) fn check(&self, session: &Session, check: &OutputCheck) -> Vec<String> {
        let step = check.step.index;
        let status = self.terminals[step].map_or(0, |terminal| session.terminal(terminal).status);
        check.mismatches(&self.checked[&step], status)
    }
}
