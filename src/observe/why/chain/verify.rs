//! Verifies by replay that the faults in an explanation are sufficient, and adds those that are missing.
//!
//! A chain has one cause per event, but overlapping faults also act together and indirectly: one decides which manager is
//! the leader when another strikes, or causes the write that a full disk rejects. The trace does not show that.

use super::subject::Subject;
use crate::engine::Time;
use crate::i18n::t;
use crate::observe::why::base::explanation::{Explanation, Fact};
use crate::observe::why::base::history::History;
use crate::observe::{View, WorldView};
use crate::swarm::world::{FaultRole, World};
use std::collections::BTreeSet;
use std::sync::Arc;

/// A typed fault or recovery.
pub(crate) struct Injection {
    pub(crate) at: Time,
    pub(crate) command: Arc<str>,
    /// Recoveries and setup commands are part of every replay.
    is_fault: bool,
}

/// Replays the session with only these injections. `None` if that is too expensive or impossible.
type Replay<'a> = &'a mut dyn FnMut(&[&Injection]) -> Option<World>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Symptom {
    NoLeader,
    LeaderChanged,
    Down,
    Unreachable,
    Pending,
    Replaced,
}

impl Explanation {
    /// Appends any other faults that are needed to reproduce the subject's symptoms, or a warning if the replays are
    /// inconclusive.
    pub(crate) fn verify(&mut self, world: &World, subject: &str, replay: Replay<'_>) {
        let history = History::of(world);
        let (None, Ok(subject)) = (history.replaced_task(subject), Subject::find(&history, subject)) else { return };
        let symptoms = history.symptoms(&subject, world);
        if symptoms.is_empty() {
            return;
        }
        let (injections, facts) = (history.injections(), self.facts());
        let is_unnamed =
            |injection: &Injection| injection.is_fault && !facts.iter().any(|fact| mentions(fact, injection));
        let unnamed: Vec<usize> = (0..injections.len()).filter(|index| is_unnamed(&injections[*index])).collect();
        let missing = missing_faults(&unnamed, &mut |added| {
            let kept = (0..injections.len()).filter(|index| added.contains(index) || !unnamed.contains(index));
            let replayed = replay(&kept.map(|index| &injections[index]).collect::<Vec<_>>())?;
            Some(history.symptoms(&subject, &replayed).is_superset(&symptoms))
        });
        let Some(missing) = missing else { return self.note(t!(why_unsure, count = unnamed.len())) };
        if !missing.is_empty() {
            self.note(t!(why_contributing_heading));
        }
        for index in missing {
            self.event(injections[index].at, t!(why_fault, command = injections[index].command));
        }
    }
}

/// A small subset of the candidates with which the symptoms recur.
fn missing_faults(candidates: &[usize], recurs: &mut dyn FnMut(&[usize]) -> Option<bool>) -> Option<Vec<usize>> {
    if candidates.is_empty() || recurs(&[])? {
        return Some(Vec::new());
    }
    // One is usually enough, and elimination can miss it because adding a fault can also hide a symptom.
    for &candidate in candidates {
        if recurs(&[candidate])? {
            return Some(vec![candidate]);
        }
    }
    let mut needed = recurs(candidates)?.then(|| candidates.to_vec())?;
    for dropped in candidates.iter().rev() {
        let rest: Vec<usize> = needed.iter().copied().filter(|index| index != dropped).collect();
        if rest.len() > 1 && recurs(&rest)? {
            needed = rest;
        }
    }
    Some(needed)
}

/// Whether a fact mentions an injection. The same command may have been typed several times, so a fact's time must
/// match too, if it has one.
fn mentions(fact: &Fact, injection: &Injection) -> bool {
    let quotes = fact.arguments.iter().any(|(name, value)| *name == "command" && **value == *injection.command);
    fact.at.is_none_or(|at| at == injection.at) && (quotes || fact.parts.iter().any(|part| mentions(part, injection)))
}

impl History<'_> {
    fn injections(&self) -> Vec<Injection> {
        let typed = self.faults().iter().filter(|index| self.typed_at(**index).is_some());
        let injections = typed.filter_map(|&index| {
            let is_fault = match self.fault_role(index)? {
                FaultRole::Setting => return None,
                FaultRole::Failure => true,
                FaultRole::Repair | FaultRole::Preparation => false,
            };
            Some(Injection { at: self.records[index].at, command: self.fault_command(index)?.clone(), is_fault })
        });
        let mut injections: Vec<Injection> = injections.collect();
        // One command can inject several faults. Only the offsets of a clock add up if a command is repeated.
        injections.dedup_by(|a, b| a.at == b.at && a.command == b.command && !a.command.starts_with("clock"));
        injections
    }

    /// The subject's symptoms in `world`, which is this history's or that of a replay.
    fn symptoms(&self, subject: &Subject, world: &World) -> BTreeSet<Symptom> {
        let view = WorldView(world);
        let Some((leader, _)) = view.leader() else { return BTreeSet::from([Symptom::NoLeader]) };
        let mut symptoms = BTreeSet::new();
        let mut add = |symptom: Symptom, holds: bool| symptoms.extend(holds.then_some(symptom));
        match subject {
            Subject::Leader => {
                let initial = self.faults().iter().find_map(|fault| self.leader_at(*fault));
                add(Symptom::LeaderChanged, initial.is_some_and(|initial| initial != leader));
            }
            Subject::Node(name) => {
                if let Some(nodes) = view.nodes()
                    && let Some(node) = nodes.iter().find(|node| *node.name == **name)
                {
                    add(Symptom::Down, &*node.status == "down");
                    add(Symptom::Unreachable, &*node.reachability == "unreachable");
                }
            }
            Subject::Task { .. } => {
                if let (Some(current), Some(tasks)) = (subject.current(world), view.tasks()) {
                    add(Symptom::Pending, &*current.state == "pending");
                    add(Symptom::Replaced, tasks.iter().any(|task| task.name == current.name && task.id != current.id));
                }
            }
            Subject::Service(_) => {}
        }
        symptoms
    }
}
