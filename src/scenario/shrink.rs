//! Reduces a failing run to a small scenario that fails the same check for the same reason.
//!
//! This is delta debugging over faults, other commands, hosts and time. Every candidate is written as TOML and parsed
//! again before it runs, so the result is exactly what was tested. See docs/reference/reports.md.

mod actions;
mod draft;
mod oracle;
mod placeholders;

use super::Scenario;
use super::files::ScenarioFile;
use super::run::RunOptions;
use super::sweep::{Ending, Trial};
use crate::engine::Duration;
use actions::Role;
use draft::{Draft, Original, Target};
use oracle::{Circumstances, Oracle, Symptom};
use std::fmt;

/// The search returns its best result after about this many simulations.
pub const MAX_RUNS: usize = 5_000;
/// The idle seconds to try before the first fault and after the last command.
const MARGINS: [i64; 4] = [1, 10, 30, 120];
/// The most faults that are moved to other hosts together.
const MAX_RETARGETED: usize = 3;

/// The size of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// Injected faults, not counting their recoveries.
    pub faults: usize,
    /// All steps, including faults and recoveries.
    pub steps: usize,
    /// Number of hosts.
    pub hosts: usize,
    /// Duration in virtual time.
    pub duration: Duration,
}

/// A reduced scenario. `Display` compares its size with the original's.
#[derive(Clone, Debug)]
pub struct Shrunk {
    /// The scenario file.
    pub text: String,
    /// Its `[files]`.
    pub files: Vec<CopiedFile>,
    /// The name of the check that fails.
    pub check: String,
    /// The size of the original run.
    pub before: Size,
    /// The size of the result.
    pub after: Size,
    /// Number of simulations that the search ran.
    pub runs: usize,
    /// False if the search was cancelled or reached [`MAX_RUNS`].
    pub complete: bool,
}

/// A file of a reduced scenario.
#[derive(Clone, Debug)]
pub struct CopiedFile {
    /// The path of the copy, relative to the reduced scenario.
    pub path: String,
    /// The path of the original, relative to its scenario.
    pub original: String,
    /// It has placeholders for confidential values. `None` if the failure needs a real one.
    pub content: Option<String>,
}

impl fmt::Display for Shrunk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { before, after, .. } = self;
        write!(f, "faults {} -> {}, steps {} -> {}, ", before.faults, after.faults, before.steps, after.steps)?;
        write!(f, "hosts {} -> {}, duration {} -> {}", before.hosts, after.hosts, before.duration, after.duration)
    }
}

/// Shrinks the first failure of a run. `plan` must have been parsed from text. `cancelled` is polled between simulations.
///
/// # Errors
///
/// Fails if the run passes, or if its failure cannot be reproduced with explicit steps.
pub fn shrink(plan: &Scenario, options: &RunOptions, cancelled: &dyn Fn() -> bool) -> Result<Shrunk, String> {
    let outcome = plan.run(&RunOptions { trace: false, ..options.clone() });
    let trial = Trial::of(plan, &outcome);
    if trial.ending == Ending::LimitReached {
        return Err("the run exceeded a limit of the simulator".into());
    }
    let finding =
        trial.main_failure().ok_or("the run does not fail an expectation, an output check or an invariant")?;
    if finding.is_warning() {
        return Err("no check fails, only a warning in strict mode".into());
    }
    let check = outcome.session.world().violation().map_or(&*finding.detail.name, |violation| violation.invariant);
    let original = Original::new(plan, &outcome, finding.check);
    let mut oracle = Oracle::new(&original, options);
    let best = original.full_draft();
    let symptom =
        oracle.symptom(&best).ok_or("the failure does not recur when the run is written as explicit steps")?;
    let before = original.size(&best);
    let mut search = Search { original: &original, oracle, best, symptom, cancelled };
    search.run();
    let complete = !search.is_exhausted();
    let confidential = plan.confidential_in(&outcome.session);
    let shareable = search.without_confidential_values(&confidential, &outcome.session)?;
    let copy = |(path, file): (String, ScenarioFile)| CopiedFile { path, original: file.name, content: file.text };
    let mut shrunk = Shrunk {
        files: original.copy_names().zip(shareable.files.into_values()).map(copy).collect(),
        text: shareable.text,
        check: check.to_owned(),
        before,
        after: original.size(&search.best),
        runs: search.oracle.runs,
        complete,
    };
    let Symptom { at, explanation, .. } = &search.symptom;
    let mut header = format!(
        "Shrunk from {}, seed {}: {shrunk}\nFails at {at}: {check}\n{explanation}\n\
         This explains one run of {}, with copies of the files.\n\
         It is no regression test: to test a fix, sweep the original scenario.",
        plan.name,
        trial.seed,
        super::sweep::Origin::current()
    );
    for CopiedFile { path, original, .. } in shrunk.files.iter().filter(|file| file.content.is_none()) {
        header += &format!("\nThe failure depends on a confidential value in {original}. Copy that file to {path}.");
    }
    let header = confidential.mask(&header);
    let header: String = header.lines().map(|line| format!("# {}\n", line.replace(char::is_control, " "))).collect();
    shrunk.text.insert_str(0, &(header + "\n"));
    Ok(shrunk)
}

struct Search<'a> {
    original: &'a Original<'a>,
    oracle: Oracle<'a>,
    /// The smallest failing candidate so far, and how it fails.
    best: Draft,
    symptom: Symptom,
    cancelled: &'a dyn Fn() -> bool,
}

impl Search<'_> {
    fn run(&mut self) {
        loop {
            let previous = self.best.clone();
            self.shorten();
            self.remove_actions(Role::Fault, None);
            if self.original.plan.has_rehearsed_chaos() {
                self.retarget_last_faults();
            }
            self.shorten();
            let Some(circumstances) = self.oracle.circumstances(&self.best, &self.symptom) else { return };
            self.remove_actions(Role::Other, Some(&circumstances));
            self.remove_hosts(&circumstances);
            if self.best == previous {
                return self.start_earlier(&circumstances);
            }
        }
    }

    fn is_exhausted(&self) -> bool {
        self.oracle.runs >= MAX_RUNS || (self.cancelled)()
    }

    /// Adopts the candidate if it fails for the same reason, and in the same circumstances if those are given.
    fn adopt(&mut self, candidate: Draft, required: Option<&Circumstances>) -> bool {
        if self.is_exhausted() {
            return false;
        }
        let Some(symptom) = self.oracle.symptom(&candidate) else { return false };
        let same = symptom.has_reason_of(&self.symptom)
            && required.is_none_or(|required| {
                self.oracle.circumstances(&candidate, &symptom).is_some_and(|found| found.preserves(required))
            })
            && self.keeps_cause(&candidate, &symptom);
        if same {
            (self.best, self.symptom) = (candidate, symptom);
        }
        same
    }

    /// Whether a candidate's failure is explained as the best one's is. A check can fail in the same way for another cause.
    fn keeps_cause(&mut self, candidate: &Draft, symptom: &Symptom) -> bool {
        let original = self.original;
        if !matches!(original.target, Target::Expectation(_)) {
            return true;
        }
        let removed = self.best.chosen.difference(&candidate.chosen).map(|index| &original.actions[*index]);
        let mut earlier = removed.filter(|action| action.at <= self.symptom.at);
        let has_faults = original.size(candidate).faults > 0;
        // One random fault is as good as another, and the first explanation may name one that does not matter.
        if has_faults
            && earlier.clone().any(|action| action.is_random)
            && earlier.clone().all(|action| action.is_random)
        {
            return true;
        }
        match self.oracle.cause(&self.best, &self.symptom) {
            Some(cause) => self.oracle.cause(candidate, symptom) == Some(cause),
            // Nothing shows that the author's last fault is beside the point.
            None => has_faults || !earlier.any(|action| action.role == Role::Fault && !action.is_random),
        }
    }

    /// Drops what starts after the failure, and ends the run soon after the last recovery.
    fn shorten(&mut self) {
        let (actions, failure) = (&self.original.actions, self.symptom.at);
        let mut candidate = self.best.clone();
        candidate.chosen.retain(|index| actions[*index].at <= failure);
        self.adopt(candidate, None);
        let last = self.original.included(&self.best).iter().map(|index| actions[*index].at).fold(failure, Ord::max);
        for end in MARGINS.map(|margin| Duration::from_secs(last.as_secs() + margin)) {
            if end >= self.best.end || self.adopt(Draft { end, ..self.best.clone() }, None) {
                break;
            }
        }
    }

    fn remove_actions(&mut self, role: Role, required: Option<&Circumstances>) {
        let removable = self.best.chosen.iter().copied().filter(|index| self.original.actions[*index].role == role);
        remove_chunks(removable.collect(), &mut |chunk| {
            let mut candidate = self.best.clone();
            candidate.chosen.retain(|index| chunk.binary_search(index).is_err());
            self.adopt(candidate, required)
        });
    }

    /// Aimed faults follow tasks and leaders around, so the earlier ones often only move those to the hosts that the last
    /// ones hit. This tries the last few faults alone, against other hosts.
    fn retarget_last_faults(&mut self) {
        let original = self.original;
        let mut faults: Vec<usize> = self.best.chosen.iter().copied().collect();
        faults.retain(|index| original.actions[*index].is_random);
        for kept in (1..faults.len()).take(MAX_RETARGETED) {
            let dropped = &faults[..faults.len() - kept];
            let mut shorter = self.best.clone();
            shorter.chosen.retain(|index| !dropped.contains(index));
            for swap in original.possible_swaps(&shorter) {
                let mut candidate = shorter.clone();
                candidate.swaps.push(swap);
                if self.adopt(candidate, None) {
                    return;
                }
            }
        }
    }

    fn remove_hosts(&mut self, required: &Circumstances) {
        let groups = self.original.removable_hosts(&self.best);
        remove_chunks((0..groups.len()).collect(), &mut |chunk| {
            let mut candidate = self.best.clone();
            candidate.removed_hosts.extend(chunk.iter().flat_map(|index| groups[*index].clone()));
            self.original.keeps_labels(&candidate) && self.adopt(candidate, Some(required))
        });
    }

    /// Cuts the idle time before the first fault. This comes last, because the other passes use the original times.
    fn start_earlier(&mut self, required: &Circumstances) {
        let Some(idle) = self.original.idle_before_faults(&self.best) else { return };
        for margin in &MARGINS[1..] {
            let length = Duration::from_secs((idle.end - idle.start).as_secs() - margin);
            let candidate = Draft { cut: idle.end - length..idle.end, ..self.best.clone() };
            if length <= Duration::ZERO || self.adopt(candidate, Some(required)) {
                break;
            }
        }
    }
}

/// Offers ever smaller chunks of the items to `remove`, down to single items. Later chunks go first, because removing
/// them leaves the earlier part of a run unchanged.
fn remove_chunks(mut items: Vec<usize>, remove: &mut dyn FnMut(&[usize]) -> bool) {
    let mut size = items.len();
    while size > 0 {
        let kept: Vec<&[usize]> = items.rchunks(size).filter(|chunk| !remove(chunk)).collect();
        items = kept.into_iter().rev().flatten().copied().collect();
        size = if size == 1 { 0 } else { size.min(items.len()).div_ceil(2) };
    }
}
