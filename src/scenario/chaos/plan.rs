//! Generates the faults of a run, each from its own random stream and independently of the cluster's state.

use super::kinds::{Context, GeneratedFault, all_kinds};
use super::{Chaos, MomentKind};
use crate::engine::{Duration, Seed, Stream, Time};
use crate::net::LinkSpec;

/// A command line and its scheduled time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedCommand {
    /// When the command runs.
    pub at: Duration,
    /// The command line.
    pub line: String,
}

/// A drawn fault and its recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Injection {
    /// Its name in `faults = [..]`.
    pub kind: &'static str,
    /// When it is injected.
    pub at: Duration,
    /// The lab commands that inject it.
    pub line: String,
    /// The commands that undo it. A task fault has none, because Swarm replaces the task.
    pub recovery: Option<TimedCommand>,
    /// The kind of moment that it follows, if it was aimed.
    pub(in crate::scenario) moment: Option<MomentKind>,
    /// The hosts that count towards `at_most`.
    pub(in crate::scenario) hosts: Vec<String>,
    /// With settled chaos, when the swarm had recovered from it.
    pub(in crate::scenario) settled_at: Option<Time>,
}

impl Injection {
    /// When its last command runs.
    pub(in crate::scenario) fn undone_at(&self) -> Time {
        Time::ZERO + self.recovery.as_ref().map_or(self.at, |recovery| recovery.at)
    }
}

/// Faults and recoveries in order of time. The command that injects a fault comes with that fault.
pub(in crate::scenario) fn commands(faults: &[Injection]) -> Vec<(TimedCommand, Option<&Injection>)> {
    let mut commands = Vec::new();
    for fault in faults {
        commands.push((TimedCommand { at: fault.at, line: fault.line.clone() }, Some(fault)));
        commands.extend(fault.recovery.clone().map(|command| (command, None)));
    }
    commands.sort_by_key(|(command, _)| command.at);
    commands
}

pub(in crate::scenario) fn draw(chaos: &Chaos, seed: Seed, hosts: &[&str], link: LinkSpec) -> Vec<Injection> {
    let kinds = chaos.kinds(seed);
    let mut faults = Vec::new();
    // The affected hosts, each with its recovery time.
    let mut affected: Vec<(Duration, String)> = Vec::new();
    let mut at = chaos.from;
    for number in 0u64.. {
        let mut rng = seed.stream("chaos", &number);
        // Draw the times first, so that they do not depend on the set of kinds.
        at += random_duration(chaos.every, &mut rng);
        let lasts = random_duration(chaos.lasts, &mut rng);
        if at >= chaos.until {
            break;
        }
        let ends = (at + lasts).min(chaos.until);
        affected.retain(|(until, _)| *until > at);
        let mut available: Vec<&str> = chaos.targets.iter().map(String::as_str).collect();
        available.retain(|host| !affected.iter().any(|(_, name)| name == host));
        let max_affected = chaos.at_most.saturating_sub(affected.len());
        if max_affected == 0 || available.is_empty() || kinds.is_empty() {
            continue;
        }
        let victim = available.remove(rng.below(available.len() as u64) as usize);
        let kind_name = kinds[rng.below(kinds.len() as u64) as usize];
        let group = chaos.group_of(victim);
        let context = Context {
            victim,
            peer: None,
            group,
            available,
            hosts: hosts.to_vec(),
            spared: Vec::new(),
            max_affected,
            link,
        };
        let kind = all_kinds().find(|kind| kind.word == kind_name);
        let Some(GeneratedFault { line, recovery, affected: fault_hosts }) =
            kind.and_then(|kind| (kind.draw)(&context, &mut rng))
        else {
            continue;
        };
        faults.push(Injection {
            kind: kind_name,
            at,
            line,
            recovery: recovery.map(|line| TimedCommand { at: ends, line }),
            moment: None,
            hosts: fault_hosts.clone(),
            settled_at: None,
        });
        affected.extend(fault_hosts.into_iter().map(|host| (ends, host)));
    }
    faults
}

/// Draws a duration uniformly between 0.5 and 1.5 times `mean`, in whole milliseconds unless that would be zero.
pub(super) fn random_duration(mean: Duration, rng: &mut Stream) -> Duration {
    let length = rng.between(mean / 2, mean + mean / 2);
    let millis = Duration::from_millis(length.as_millis());
    if millis > Duration::ZERO { millis } else { length.max(Duration::from_nanos(1)) }
}
