//! Tells a restart loop in one row, together with the short periods of harm that each of its rounds causes.

use super::{Period, RECURRENCE, brief, has_cause_between};
use crate::engine::{Duration, Time};
use crate::i18n::{id, t};
use crate::observe::assessment::Tone;
use crate::observe::events::TaskEvent;
use crate::report::restarts::{RestartLoop, some_of};
use crate::swarm::object::{Mode, TaskState};
use crate::swarm::world::World;
use crate::swarm::world::record::TraceEvent;
use std::collections::BTreeSet;
use std::fmt::Display;

/// Clients, verdicts and managers notice one exit at slightly different times.
const LAG: Duration = Duration::from_secs(1);

/// The harm that a loop may explain.
#[derive(Clone)]
pub(super) struct Symptoms {
    pub services: Vec<Period>,
    pub outages: Vec<Period>,
}

impl Symptoms {
    /// Removes the periods that the row of a loop stands for. Harm that lasts, follows one of the `faults` or involves
    /// another service may have another cause, and stays. `end` is the end of the run, if the loop lasts until then.
    pub(super) fn take(&mut self, restarts: &RestartLoop, end: Option<Time>, faults: &[Time]) -> Self {
        let services = Vec::from_iter(self.services.extract_if(.., |period| {
            let is_round = period.is_failure_of(&restarts.service) && period.is_round(end, faults);
            (is_round || period.is_loop_of(restarts)) && period.touches(restarts.from, end.or(Some(restarts.until)))
        }));
        let outages = Vec::from_iter(self.outages.extract_if(.., |outage| {
            outage.is_round(end, faults) && outage.touches_any(&services) && !outage.touches_any(&self.services)
        }));
        Self { services, outages }
    }
}

impl Period {
    fn touches(&self, from: Time, until: Option<Time>) -> bool {
        self.until.is_none_or(|end| from <= end + LAG) && until.is_none_or(|end| self.from <= end + LAG)
    }

    fn touches_any(&self, others: &[Self]) -> bool {
        others.iter().any(|other| self.touches(other.from, other.until))
    }

    fn is_round(&self, end: Option<Time>, faults: &[Time]) -> bool {
        let Some(until) = self.until.or(end) else { return false };
        until - self.from < RECURRENCE && !faults.iter().any(|at| *at <= until && self.from - *at < RECURRENCE)
    }

    /// Whether its verdict says only that the loop goes on.
    fn is_loop_of(&self, restarts: &RestartLoop) -> bool {
        let crashes = restarts.state == TaskState::Failed;
        self.has_detail(t!(verdict_restart_loop, names = restarts.service, count = 1, crashes))
    }

    /// Whether its verdict says that this service, and no other, fails in part or in full.
    fn is_failure_of(&self, service: &str) -> bool {
        let is_overload = self.verdict.mentions(id::verdict_slow);
        self.is_downtime_of(service) || (self.has_detail(service) && !is_overload)
    }

    fn is_downtime_of(&self, service: &str) -> bool {
        (self.tone > Tone::Warning && self.has_detail(service))
            || self.has_detail(t!(verdict_are_down, names = service, count = 1))
    }

    fn has_detail(&self, detail: impl Display) -> bool {
        self.verdict.argument("detail").is_some_and(|own| own.to_string() == detail.to_string())
    }
}

/// Whether the loop was still going at the end of the run: its last task ended just before, was replaced, and nothing
/// among the `causes` can have repaired it.
pub(super) fn is_ongoing(world: &World, restarts: &RestartLoop, causes: &[Time]) -> bool {
    if world.now() - restarts.until >= RECURRENCE
        || has_cause_between(causes, restarts.until + -RECURRENCE, world.now())
    {
        return false;
    }
    world.env.trace.iter().filter(|record| record.at >= restarts.until).any(|record| {
        matches!(&record.what, TraceEvent::Task { service, .. } if **service == *restarts.service)
            && TaskEvent::of(&record.what) == Some(TaskEvent::Replacement)
    })
}

/// "2 of 4 replicas of web keep crashing (last at 1m31s); some requests fail".
pub(super) fn describe(world: &World, restarts: &RestartLoop, end: Option<Time>, symptoms: &Symptoms) -> String {
    let RestartLoop { service, names, .. } = restarts;
    let count = names.len();
    let subject = match replicas(world, restarts) {
        Some(total) if total > 1 && count <= total => format!("{count} of {total} replicas of {service}"),
        _ => some_of(names),
    };
    let verb = if count == 1 { "keeps" } else { "keep" };
    let ending = match restarts.state {
        TaskState::Complete => "exiting",
        TaskState::Rejected => "being rejected",
        _ => "crashing",
    };
    let until = match end {
        Some(_) => "until the end".to_owned(),
        // A slow loop may only be between two rounds when the run ends.
        None => format!("(last at {})", brief(restarts.until)),
    };
    let mut text = format!("{subject} {verb} {ending} {until}");
    if symptoms.services.iter().any(|period| period.is_downtime_of(service)) {
        text += &format!("; {service} is down between restarts");
    } else if symptoms.outages.is_empty() && symptoms.services.iter().any(|period| !period.is_loop_of(restarts)) {
        text += &format!("; {service} is partly serving at times");
    }
    if !symptoms.outages.is_empty() {
        text += "; some requests fail";
    }
    text
}

/// The replica count of a loop's service, unless it changed during the loop.
fn replicas(world: &World, restarts: &RestartLoop) -> Option<usize> {
    let mut counts = BTreeSet::new();
    for record in world.env.trace.iter().take_while(|record| record.at <= restarts.until) {
        if let TraceEvent::Service { name, mode, .. } = &record.what
            && **name == *restarts.service
        {
            if record.at <= restarts.from {
                counts.clear();
            }
            if let Mode::Replicated { replicas } = mode {
                counts.insert(*replicas as usize);
            }
        }
    }
    counts.pop_first().filter(|_| counts.is_empty())
}
