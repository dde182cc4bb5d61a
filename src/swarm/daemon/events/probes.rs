//! The events of health checks. Each probe is an exec with three events, which are computed only when a client reads
//! them.
//!
//! Source: moby `daemon/health.go` (`cmdProbe.run`), `daemon/exec.go`.

use super::{EventLog, KEPT};
use crate::engine::{Duration, Seed, Time};
use crate::swarm::daemon::engine::{Container, Occurrence, Subject, exec_line, to_container};
use crate::swarm::daemon::health::Health;
use crate::swarm::daemon::program::test_command;
use crate::swarm::daemon::{Daemon, Output};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// The period for which probe events are generated: after `since`, up to and including `until`.
struct Span {
    since: Time,
    until: Time,
    ahead: Duration,
    seed: Seed,
}

impl Span {
    /// Appends the events of one container's probes.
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

    /// The exec ID of a probe.
    fn exec(&self, container: ContainerId, start: Time) -> String {
        let key = self.seed.key("exec.id.health", &(container.0, start.nanos()));
        format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
    }
}

fn watched(container: &Container) -> Option<&Health> {
    container.health.as_deref().filter(|health| health.is_watched())
}

impl Daemon<'_> {
    /// Merges the probes since the last call into the log, in order of time.
    pub(super) fn add_probes(&mut self) {
        let now = self.cx.now;
        let ahead = self.wall() - now;
        let EventLog { kept, probed, .. } = &mut self.events;
        let (since, number) = std::mem::replace(probed, (now, 0));
        let new = kept.iter().position(|(own, _)| *own > number).unwrap_or(kept.len());
        let mut told = Vec::new();
        let span = Span { since, until: now, ahead, seed: self.cx.seed };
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
        // The sort is stable, so a `health_status` event follows the probe that caused it.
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

    /// Sets a timer that wakes the readers at the next probe.
    pub(super) fn await_probes(&mut self) {
        let now = self.cx.now;
        let next = self.engine.containers.values().filter_map(watched).filter_map(|health| health.next_step(now)).min();
        if let Some(next) = next.filter(|next| self.events.look.is_none_or(|look| look > *next)) {
            self.events.look = Some(next);
            self.outputs.push(Output::EventTimer(next));
        }
    }
}
