//! One run of a plan from boot to outcome. It can be paused after any event, which does not change the result.

use super::runner::{Played, Runner};
use super::{Observations, Options, Outcome, Run, data_centre};
use crate::engine::Time;
use crate::scenario::{Judgement, Plan, chaos};
use crate::session::Session;

/// A run in progress.
pub(crate) struct Execution<'a> {
    plan: &'a Plan,
    session: Session,
    faults: Vec<chaos::Injection>,
    runner: Runner,
    phase: Phase,
}

enum Phase {
    Booting,
    Playing,
    /// With the broken invariant or the limit that stopped it early.
    Ended(Option<String>),
}

impl<'a> Execution<'a> {
    pub(crate) fn new(plan: &'a Plan, options: &Options) -> Self {
        let mut centre = data_centre(plan, options);
        for (name, contents) in &plan.image_contents {
            centre.catalogue.add_contents(name, contents.clone());
        }
        let faults = plan.faults_in(&centre);
        let runner = Runner::new(plan, plan.schedule_in(&centre, &faults));
        Self { plan, session: Session::booting(&centre, options.trace), faults, runner, phase: Phase::Booting }
    }

    /// The virtual time, unless the run has ended.
    pub(crate) fn position(&self) -> Option<Time> {
        (!matches!(self.phase, Phase::Ended(_))).then(|| self.session.world().now())
    }

    /// Handles about `events` more events. `observer` sees every event and input after the boot.
    pub(crate) fn advance(&mut self, events: u64, observer: &mut dyn FnMut(&Session)) {
        let Self { plan, session, runner, phase, .. } = self;
        let pause = session.moment().event.saturating_add(events);
        if matches!(phase, Phase::Booting) && session.start_up(pause) {
            for (path, content) in &plan.files {
                session.put_file(path, content.as_bytes());
            }
            runner.set_up(session, plan.setup.len());
            *phase = Phase::Playing;
        }
        if matches!(phase, Phase::Playing) {
            match runner.play(session, Time::ZERO + plan.duration, pause, observer) {
                Played::Paused => {}
                Played::Ended => *phase = Phase::Ended(None),
                Played::Broken(reason) => *phase = Phase::Ended(Some(reason)),
            }
        }
    }

    /// Runs to the end.
    pub(crate) fn finish(mut self, observer: &mut dyn FnMut(&Session)) -> Outcome {
        let broken = loop {
            match &mut self.phase {
                Phase::Ended(broken) => break broken.take(),
                _ => self.advance(u64::MAX, observer),
            }
        };
        let Self { plan, session, faults, mut runner, .. } = self;
        let measured = runner.measured();
        let mut judgements = runner.judged(&session);
        let mut observations = Observations {
            assumptions: [plan.cluster.assumptions(), session.world().assumptions()].concat(),
            values: runner.values(&session),
            reached: judgements
                .drain(plan.expectations.len()..)
                .map(|judgement| judgement == Judgement::Held)
                .collect(),
            faults: plan.chaos.iter().flat_map(|chaos| &chaos.faults).map(|kind| (kind.to_string(), 0)).collect(),
        };
        for (step, (_, kind)) in (plan.steps.len()..).zip(chaos::commands(&faults)) {
            if let Some(count) = kind.and_then(|kind| observations.faults.get_mut(kind)) {
                *count += u64::from(runner.succeeded(&session, step));
            }
        }
        let outputs = plan.outputs.iter().map(|check| runner.check(&session, check)).collect();
        let (seed, Runner { printed, quiet, .. }) = (session.world().env.seed.0, runner);
        Outcome {
            run: Run { seed, session, printed, quiet, judgements, measured, outputs, broken },
            faults,
            observations,
        }
    }
}
