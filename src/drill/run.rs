//! Runs an experiment. The stack is deployed once per seed, and each run continues from a copy of that session until
//! nothing changes any more. Up to that moment its events are those of the experiment's scenario.

use super::experiment::{Experiment, Kind, Step};
use super::measure::{Measurement, Meter, POLL_INTERVAL};
use super::routes;
use crate::engine::{Duration, Time};
use crate::scenario::Scenario;
use crate::scenario::run::{Execution, Run, RunOptions};
use crate::session::{Session, Stop, TerminalId};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

/// A run ends after this long without a change. It exceeds the timeout of a request.
pub(super) const QUIET_PERIOD: Duration = Duration::from_secs(5);
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Deployed sessions that are kept in memory. Further seeds deploy the stack for each run.
const MAX_SESSIONS: usize = 32;

/// A session, and the error if the deployment failed.
type Deployed = (Session, Option<String>);

/// The first part of the scenarios, which the experiments of a drill have in common.
pub(super) struct Deployment {
    plan: Scenario,
    sessions: Mutex<BTreeMap<u64, Deployed>>,
    /// The same deployment, if the code in some images handles its stop signal.
    variants: Mutex<BTreeMap<BTreeSet<String>, Arc<Self>>>,
}

impl fmt::Debug for Deployment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Deployment").finish_non_exhaustive()
    }
}

impl Deployment {
    pub fn new(plan: Scenario) -> Self {
        Self { plan, sessions: Mutex::default(), variants: Mutex::default() }
    }

    fn with_handlers(&self, images: &BTreeSet<String>) -> Arc<Self> {
        let mut variants = self.variants.lock().unwrap_or_else(PoisonError::into_inner);
        variants
            .entry(images.clone())
            .or_insert_with(|| Arc::new(Self::new(self.plan.with_stated_stops(images))))
            .clone()
    }

    fn run(&self, seed: u64, observer: &mut dyn FnMut(&Session)) -> Deployed {
        let execution =
            Execution::new(&self.plan, &RunOptions { seed: Some(seed), trace: false, ..RunOptions::default() });
        let run = execution.finish_sampled(POLL_INTERVAL, observer);
        let error = self.error(&run);
        (run.session, error)
    }

    fn copy(&self, seed: u64) -> Deployed {
        let sessions = || self.sessions.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(deployed) = sessions().get(&seed) {
            return deployed.clone();
        }
        let deployed = self.run(seed, &mut |_| {});
        if sessions().len() < MAX_SESSIONS {
            sessions().insert(seed, deployed.clone());
        }
        deployed
    }

    fn error(&self, run: &Run) -> Option<String> {
        if let Some(problem) = &run.broken {
            return Some(stopped(problem));
        }
        let (check, _) = self.plan.outputs.iter().zip(&run.outputs).find(|(_, wrong)| !wrong.is_empty())?;
        let printed = run.printed.iter().rfind(|printed| printed.step == check.step.index && printed.chunk.stderr);
        Some(last_line(printed.map(|it| it.chunk.text.as_str())))
    }
}

fn stopped(problem: &str) -> String {
    format!("the simulation stopped: {problem}")
}

fn last_line(stderr: Option<&str>) -> String {
    stderr.and_then(|text| text.trim().lines().last()).unwrap_or("the command failed").to_owned()
}

fn advance(session: &mut Session, until: Time, mut observe: impl FnMut(&Session)) -> Result<(), String> {
    let stop = session.run(until, |session| {
        observe(session);
        true
    });
    if let Stop::Broken(problem) = stop { Err(stopped(&problem)) } else { Ok(()) }
}

fn start(session: &mut Session, step: &Step) -> Result<TerminalId, String> {
    let host = session.world().host_named(&step.host).ok_or_else(|| format!("there is no node {}", step.host))?;
    let terminal = session.open(host, None);
    session.track_streaks(terminal, &step.name);
    session.type_lines(terminal, &step.commands).map_err(|error| error.to_string())?;
    Ok(terminal)
}

impl Experiment {
    /// Runs the experiment with one seed.
    pub fn run(&self, seed: u64) -> Measurement {
        let (mut measurement, session) = self.observe(seed);
        let images = super::handlers::guessed_images(session.world());
        if !images.is_empty() {
            let (other, _) = self.observe_in(&self.deployment.with_handlers(&images), seed);
            measurement.with_handlers = Some(Box::new(super::handlers::WithHandlers { images, measurement: other }));
        }
        measurement
    }

    pub(super) fn observe(&self, seed: u64) -> (Measurement, Session) {
        self.observe_in(&self.deployment, seed)
    }

    fn observe_in(&self, deployment: &Deployment, seed: u64) -> (Measurement, Session) {
        let mut meter = Meter::new(self);
        let (mut session, mut error) = match self.kind {
            Kind::Deploy => deployment.run(seed, &mut |session| meter.observe(session.world())),
            _ => deployment.copy(seed),
        };
        if let (None, Some((disruption, traffic))) = (&error, self.steps.split_last()) {
            error = self.disrupt(&mut session, &mut meter, traffic, disruption).err();
        }
        let mut measurement = meter.finish(seed, session.world(), error);
        if self.kind != Kind::Deploy && measurement.error.is_none() {
            self.check_routes(&mut session, &mut measurement);
        }
        (measurement, session)
    }

    /// Finds the routes that keep failing, unless a service that has not recovered explains that.
    fn check_routes(&self, session: &mut Session, measurement: &mut Measurement) {
        let short = self.results(measurement).filter(|(_, result)| result.recovery.is_none());
        let explained: BTreeSet<&str> =
            short.flat_map(|(service, _)| service.with_dependents(&self.services)).collect();
        let mut suspects = Vec::new();
        for (service, result) in self.services.iter().zip(&measurement.services) {
            // Traffic takes only one route to each backend, and none that a change adds.
            let is_suspect = result.down || service.forwards || self.kind == Kind::Change;
            if is_suspect && !service.fails_from_start && !explained.contains(&*service.name) {
                suspects.push(service);
            }
        }
        if suspects.is_empty() {
            return;
        }
        let checks = routes::check_settled(session, &self.deployed, &suspects);
        for (service, result) in self.services.iter().zip(&mut measurement.services) {
            result.failing_routes =
                checks.iter().filter(|it| it.service == service.name && it.fails()).cloned().collect();
        }
    }

    fn disrupt(
        &self,
        session: &mut Session,
        meter: &mut Meter,
        traffic: &[Step],
        disruption: &Step,
    ) -> Result<(), String> {
        for step in traffic {
            advance(session, Time::ZERO + step.at, |_| {})?;
            start(session, step)?;
        }
        advance(session, Time::ZERO + self.start, |_| {})?;
        meter.begin(session.world());
        let terminal = start(session, disruption)?;
        meter.observe(session.world());
        let (end, mut busy_until, mut failures) = (Time::ZERO + self.end, session.world().now(), 0);
        while session.world().now() < end {
            let now = (session.world().now() + CHECK_INTERVAL).min(end);
            while session.world().now() < now {
                let poll = (session.world().now() + POLL_INTERVAL).min(now);
                advance(session, poll, |session| meter.observe(session.world()))?;
                meter.observe(session.world());
            }
            if session.is_idle(terminal) && session.terminal(terminal).status != 0 {
                let output = session.take_output(terminal);
                return Err(last_line(output.iter().rfind(|chunk| chunk.stderr).map(|chunk| chunk.text.as_str())));
            }
            let previous = std::mem::replace(&mut failures, meter.avoidable_failures(session.world()));
            if previous != failures || !session.is_idle(terminal) {
                busy_until = now;
            }
            let quiet = now - busy_until.max(meter.last_change());
            if quiet >= QUIET_PERIOD + self.reaction_time && meter.is_at_rest(session.world()) {
                break;
            }
        }
        Ok(())
    }
}
