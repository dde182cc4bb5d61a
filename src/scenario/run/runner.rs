//! Plays a scenario on a session: types what is due, judges and measures at every instant, gathers what is printed.
//!
//! It decides when to look and when to type; what a look means is `judge`'s and `gauge`'s business.

use super::Printed;
use crate::engine::Time;
use crate::observe::{Observed, Root};
use crate::predicate::Watcher;
use crate::scenario::value::Sampler;
use crate::scenario::{Finish, Gauge, Judge, Judgement, Measured, OutputCheck, Plan, Side, Step, StepRun};
use crate::session::{Session, Stop, TerminalId, Transcript};
use crate::swarm::world::Changes;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A scenario in play.
pub(super) struct Runner {
    steps: Vec<Step>,
    /// What is to be typed, and when: steps of one instant in their order.
    agenda: BTreeSet<(Time, usize)>,
    /// Moments at which something must be looked at although no event may happen.
    moments: BTreeSet<Time>,
    /// A step was put on the agenda while time passed.
    added: bool,
    watchers: Vec<Watcher>,
    judges: Vec<Judge>,
    /// The sum of the world's change counters when the expectations were last judged.
    revision: u64,
    /// Whether an expectation reads `time`, and so can change with any event.
    timed: bool,
    /// By expectation: what it looked like at its last moment, where it was not settled then.
    closing: Vec<Option<String>>,
    gauges: Vec<Measuring>,
    samplers: Vec<Sampler>,
    /// Whether a sampler or a gauge reads the world. The other gauges follow steps and expectations.
    measures_each_event: bool,
    /// By step; none before it has begun.
    terminals: Vec<Option<TerminalId>>,
    /// Steps whose lines have not ended.
    active: Vec<Active>,
    /// By step: what its last run printed, and its status, where it is typed again and again.
    before: Vec<Option<(String, i32)>>,
    /// The whole output of each step that has an output check.
    checked: BTreeMap<usize, Transcript>,
    pub(super) printed: Vec<Printed>,
    pub(super) quiet: Vec<(Time, Arc<str>)>,
}

/// Why [`Runner::play`] has returned.
pub(super) enum Played {
    Paused,
    Ended,
    /// An invariant is broken or a limit is reached.
    Broken(String),
}

/// A measure with what it looks at.
struct Measuring {
    gauge: Gauge,
    begin: Option<Watcher>,
    end: Option<Watcher>,
    /// The expectation that it follows.
    follows: Option<usize>,
}

/// Lines that have been typed and not ended.
struct Active {
    step: usize,
    terminal: TerminalId,
    begun: Time,
    /// Where in what is printed it may begin.
    first: usize,
    output: Transcript,
}

impl Runner {
    /// The scenario with these steps, before its beginning.
    pub(super) fn new(plan: &Plan, steps: Vec<Step>) -> Self {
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
            gauge: Gauge::new(measure.clone()),
        };
        let gauges: Vec<Measuring> = plan.measures.iter().map(measuring).collect();
        let firsts = gauges.iter().map(|measuring| measuring.gauge.first());
        let periods = samplers.iter().flat_map(|sampler| sampler.period);
        Self {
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

    /// Plays until `end`, or until the world has handled `pause` events in all. Another call continues from there.
    pub(super) fn play(
        &mut self,
        session: &mut Session,
        end: Time,
        pause: u64,
        observer: &mut dyn FnMut(&Session),
    ) -> Played {
        loop {
            let due = self.agenda.first().map_or(end, |(at, _)| *at);
            let moment = due.min(self.moments.first().copied().unwrap_or(end)).min(end);
            self.added = false;
            let mut paused = false;
            let stop = session.run(moment, |session| {
                self.look(session, moment);
                if self.active.iter().any(|active| session.has_news(active.terminal)) || session.asks_owner() {
                    self.collect(session);
                }
                observer(session);
                paused = session.moment().event >= pause;
                !self.added && !paused
            });
            if let Stop::Broken(text) = stop {
                return Played::Broken(text);
            }
            if paused {
                return Played::Paused;
            }
            if self.added {
                // Something may be due before that moment now.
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
                return Played::Ended;
            }
        }
    }

    #[inline(never)]
    fn begin(&mut self, session: &mut Session, step: usize) {
        let wanted = &self.steps[step];
        let terminal = match self.terminals[step] {
            Some(terminal) => terminal,
            None => {
                // The file was checked: its hosts are there.
                let Some(host) = session.world().host_named(&wanted.on) else { return };
                session.open(host, None)
            }
        };
        self.terminals[step] = Some(terminal);
        if let Some(name) = &wanted.name {
            session.track_loads(terminal, name);
        }
        session.begin(terminal, &wanted.run, wanted.list.clone());
        let (begun, first) = (session.world().now(), self.printed.len());
        self.active.push(Active { step, terminal, begun, first, output: Transcript::default() });
    }

    /// Judges every expectation that may have changed. The last verdict of an instant counts.
    #[inline(never)]
    fn judge(&mut self, session: &Session) {
        let view = Observed(session.world());
        let now = session.world().now();
        for (watcher, judge) in self.watchers.iter_mut().zip(&mut self.judges) {
            if judge.settled().is_some() || now > judge.span().1 {
                continue;
            }
            // Before its first moment only the last verdict matters, and that is made at the moment itself.
            if now < judge.span().0 {
                continue;
            }
            // A verdict holds until the next one: where nothing has changed there is none.
            let (verdict, true) = watcher.judge(&view) else { continue };
            let verdict = verdict.clone();
            judge.observe(now, &verdict, || watcher.condition().explain(&view));
        }
    }

    /// Updates expectations and measures. No expectation's window opens before `moment`.
    #[inline]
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

    #[inline(never)]
    fn measure(&mut self, session: &Session) {
        let (view, now) = (Observed(session.world()), session.world().now());
        for sampler in &mut self.samplers {
            sampler.observe(&view);
        }
        for measuring in &mut self.gauges {
            while let Some(side) = measuring.gauge.wants(now) {
                let watcher = if side == Side::Begin { &mut measuring.begin } else { &mut measuring.end };
                let Some(watcher) = watcher else { break };
                if !measuring.gauge.observe(now, watcher.judge(&view).0) {
                    break;
                }
            }
        }
    }

    /// Keeps what expectations look like whose last moment this is.
    #[inline(never)]
    fn close(&mut self, session: &Session) {
        let now = session.world().now();
        for ((judge, watcher), closing) in self.judges.iter().zip(&self.watchers).zip(&mut self.closing) {
            if judge.span().1 == now && judge.explains_at_end() {
                *closing = Some(watcher.condition().explain(&Observed(session.world())));
            }
        }
    }

    /// How each expectation ended; those with `sometimes` come last.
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

    /// Takes what was printed, and sees which lines have ended.
    #[inline(never)]
    fn collect(&mut self, session: &mut Session) {
        // Real files come into a run by the scenario's own table alone.
        if session.asks_owner() {
            session.refuse_wants("a scenario puts files on the hosts' disks with [files]");
        }
        let now = session.world().now();
        let mut ended = Vec::new();
        self.active.retain_mut(|active| {
            for output in session.take_messages(active.terminal) {
                let chunk = output.chunk;
                if let Some(transcript) = self.checked.get_mut(&active.step) {
                    transcript.push(&chunk.text, output.message.clone());
                }
                active.output.push(&chunk.text, output.message);
                if !chunk.text.is_empty() {
                    self.printed.push(Printed { at: now, step: active.step, chunk, again: false });
                }
            }
            let idle = session.is_idle(active.terminal);
            if idle {
                let status = session.terminal(active.terminal).status;
                ended.push((active.step, active.begun, active.first, std::mem::take(&mut active.output), status));
            }
            !idle
        });
        for (step, begun, first, output, status) in ended {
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
            if next <= Time::ZERO + repeat.until && !session.terminal(run_terminal(&self.terminals, step)).exited {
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

    /// What came of each measure.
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

    /// What is wrong with what a step printed.
    pub(super) fn check(&self, session: &Session, check: &OutputCheck) -> Vec<String> {
        let step = check.step.index;
        let status = self.terminals[step].map_or(0, |terminal| session.terminal(terminal).status);
        check.mismatches(&self.checked[&step], status)
    }
}

/// The terminal of a step that has begun.
fn run_terminal(terminals: &[Option<TerminalId>], step: usize) -> TerminalId {
    terminals[step].expect("a step that has ended has begun")
}
