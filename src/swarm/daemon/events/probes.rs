//! The events of health checks. Each probe is an exec with three events, which are computed only when a client reads
//! them.
//!
//! Source: moby `daemon/health.go` (`cmdProbe.run`), `daemon/exec.go`.

use super::{EventLog, MAX_EVENTS};
use crate::engine::{Duration, Seed, Time};
use crate::swarm::daemon::engine::{Container, EngineEvent, EventSubject, container_subject, exec_line};
use crate::swarm::daemon::health::Health;
use crate::swarm::daemon::program::test_command;
use crate::swarm::daemon::{Daemon, Output};
use crate::swarm::object::ContainerId;
use std::sync::Arc;

/// The period for which probe events are generated: after `since`, up to and including `until`.
struct ProbeWindow {
    since: Time,
    until: Time,
    clock_offset: Duration,
    seed: Seed,
}

impl ProbeWindow {
    /// Appends the events of one container's probes.
    fn append_events(&self, container: &EventSubject, health: &Health, until: Time, generated: &mut Vec<EngineEvent>) {
        let EventSubject::Container { id, .. } = container else { return };
        let (finished, next) = health.probes(until, MAX_EVENTS / 3 + 1);
        let line = exec_line(&test_command(&health.check().test));
        let mut emit = |at: Time, action: String, exec: &str, code: Option<&str>| {
            if at <= self.since || at > until {
                return;
            }
            let mut subject = container.clone();
            if let EventSubject::Container { action: subject_action, more, .. } = &mut subject {
                *subject_action = action.into();
                more.push(("execID", exec.to_owned()));
                more.extend(code.map(|code| ("exitCode", code.to_owned())));
            }
            generated.push(EngineEvent { at: at + self.clock_offset, subject });
        };
        let in_progress = next.map(|start| (start, None));
        for (start, end) in finished.iter().map(|probe| (probe.start, Some(probe))).chain(in_progress) {
            let exec = self.exec_id(*id, start);
            for action in ["exec_create", "exec_start"] {
                emit(start, format!("{action}: {line}"), &exec, None);
            }
            if let Some(probe) = end {
                let code = if probe.timed_out { 137 } else { health.output_of(probe).0 }.to_string();
                emit(probe.end, "exec_die".into(), &exec, Some(&code));
            }
        }
    }

    /// The exec ID of a probe.
    fn exec_id(&self, container: ContainerId, start: Time) -> String {
        let key = self.seed.key("exec.id.health", &(container.0, start.nanos()));
        format!("{:032x}{:032x}", key.at_u128(0), key.at_u128(1))
    }
}

fn active_health_check(container: &Container) -> Option<&Health> {
    container.health.as_deref().filter(|health| health.is_watched())
}

impl Daemon<'_> {
    /// Merges the probe events since the last call into the log, in chronological order.
    pub(super) fn add_probes(&mut self) {
        let now = self.cx.now;
        let clock_offset = self.wall() - now;
        let EventLog { entries, probe_cursor: probed, .. } = &mut self.events;
        let (since, number) = std::mem::replace(probed, (now, 0));
        let first_new = entries.iter().position(|(sequence, _)| *sequence > number).unwrap_or(entries.len());
        let mut generated = Vec::new();
        let window = ProbeWindow { since, until: now, clock_offset, seed: self.cx.seed };
        let mut recent: Vec<Arc<EngineEvent>> = Vec::new();
        for (_, event) in entries.drain(first_new..) {
            match &event.subject {
                EventSubject::Probed { of: container, health, until } => {
                    window.append_events(container, health, *until, &mut generated)
                }
                _ => recent.push(event),
            }
        }
        for container in self.engine.containers.values() {
            if let Some(health) = active_health_check(container) {
                window.append_events(&container_subject(container, "", &[]), health, window.until, &mut generated);
            }
        }
        // The sort is stable, so a `health_status` event follows the probe that caused it.
        let mut all: Vec<Arc<EngineEvent>> = generated.into_iter().map(Arc::new).chain(recent).collect();
        all.sort_by_key(|event| event.at);
        let log = &mut self.events;
        log.last = number;
        for event in all {
            log.last += 1;
            log.entries.push_back((log.last, event));
        }
        log.probe_cursor.1 = log.last;
        let excess = log.entries.len().saturating_sub(MAX_EVENTS);
        log.entries.drain(..excess);
    }

    /// Sets a timer that wakes the readers at the next probe.
    pub(super) fn await_probes(&mut self) {
        let now = self.cx.now;
        let next = self
            .engine
            .containers
            .values()
            .filter_map(active_health_check)
            .filter_map(|health| health.next_step(now))
            .min();
        if let Some(next) = next.filter(|next| self.events.next_probe_wake.is_none_or(|scheduled| scheduled > *next)) {
            self.events.next_probe_wake = Some(next);
            self.outputs.push(Output::EventTimer(next));
        }
    }
}
