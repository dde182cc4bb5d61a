//! What `docker events` tells of health checks: each probe is a command inside the container, with three events. Nobody notes
//! them when they happen; they are found out by arithmetic when somebody asks.
//!
//! Source: moby `daemon/health.go` (`cmdProbe.run`), `daemon/exec.go`.

use super::{EventLog, KEPT};
use crate::engine::{Duration, Seed, Time};
use crate::swarm::daemon::engine::{Container, EngineAlarm, Occurrence, Subject, exec_line, to_container};
use crate::swarm::daemon::health::Health;
use crate::swarm::daemon::program::test_command;
use crate::swarm::object::ContainerId;
use crate::swarm::world::event::Event;
use crate::swarm::world::{Env, Host};
use std::sync::Arc;

/// What is asked for: the events of probes after a moment, up to another.
struct Span {
    since: Time,
    until: Time,
    ahead: Duration,
    seed: Seed,
}

impl Span {
    /// Tells of the probes of one container.
    fn tell(&self, of: &Subject, health: &Health, until: Time, told: &mut Vec<Occurrence>) {
        let Subject::Container { id, .. } = of else { return };
        let (ended, next) = health.probes(until, KEPT / 3 + 1);
        let line = exec_line(&test_command(&health.check().test));
        let mut tell = |at: Time, action: String, exec: &str, code: Option<&str>| {
            if at <= self.since || at > until {
                return;
            }
            let mut subject = of.clone();
            if let Subject::Container { action: own, more, .. } = &mut subject {
                *own = action.into();
                more.push(("execID", exec.to_owned()));
                more.extend(code.map(|code| ("exitCode", code.to_owned())));
            }
            told.push(Occurrence { at: at + self.ahead, subject });
        };
        let begun = next.map(|start| (start, None));
        for (start, end) in ended.iter().map(|probe| (probe.start, Some(probe))).chain(begun) {
            let exec = self.exec(*id, start);
            for action in ["exec_create", "exec_start"] {
                tell(start, format!("{action}: {line}"), &exec, None);
            }
            if let Some(probe) = end {
                let code = if probe.timed_out { 137 } else { health.output_of(probe).0 }.to_string();
                tell(probe.end, "exec_die".into(), &exec, Some(&code));
            }
        }
    }

    /// The id of a probe's command, 64 hex digits.
    fn exec(&self, container: ContainerId, start: Time) -> String {
        let key = self.seed.key("exec.id.health", &(container.0, start.nanos()));
        format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
    }
}

fn watched(container: &Container) -> Option<&Health> {
    container.health.as_deref().filter(|health| health.is_watched())
}

impl Host {
    /// Puts the probes since the last time among the events, each in its place.
    pub(super) fn add_probes(&mut self, env: &Env) {
        let now = env.kernel.now();
        let ahead = self.clock_ahead(now);
        let EventLog { kept, probed, .. } = &mut self.events;
        let (since, number) = std::mem::replace(probed, (now, 0));
        let new = kept.iter().position(|(own, _)| *own > number).unwrap_or(kept.len());
        let mut told = Vec::new();
        let span = Span { since, until: now, ahead, seed: env.seed };
        let mut fresh: Vec<Arc<Occurrence>> = Vec::new();
        for (_, occurrence) in kept.drain(new..) {
            match &occurrence.subject {
                Subject::Probed { of, health, until } => span.tell(of, health, *until, &mut told),
                _ => fresh.push(occurrence),
            }
        }
        for container in self.engine.containers.values() {
            if let Some(health) = watched(container) {
                span.tell(&to_container(container, "", &[]), health, span.until, &mut told);
            }
        }
        // A status follows the probe that changed it.
        let mut all: Vec<Arc<Occurrence>> = told.into_iter().map(Arc::new).chain(fresh).collect();
        all.sort_by_key(|occurrence| occurrence.at);
        let log = &mut self.events;
        log.last = number;
        for occurrence in all {
            log.last += 1;
            log.kept.push_back((log.last, occurrence));
        }
        log.probed.1 = log.last;
        let surplus = log.kept.len().saturating_sub(KEPT);
        log.kept.drain(..surplus);
    }

    /// Somebody looks on: the next probe wakes him.
    pub(super) fn await_probes(&mut self, env: &mut Env) {
        let now = env.kernel.now();
        let next = self.engine.containers.values().filter_map(watched).filter_map(|health| health.next_step(now)).min();
        if let Some(next) = next.filter(|next| self.events.look.is_none_or(|look| look > *next)) {
            self.events.look = Some(next);
            env.kernel.schedule(next, Event::Engine(self.id, EngineAlarm::EventsOver));
        }
    }
}
