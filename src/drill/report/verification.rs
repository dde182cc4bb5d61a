//! Verifies the fixes of a report, and repeats the drill on the patched files until it finds nothing more to patch.

use super::Report;
use crate::drill::experiment::Kind;
use crate::drill::findings::Finding;
use crate::drill::fix::advice::Advice;
use crate::drill::fix::verify::{Edited, Key, Subject, Verifier, key};
use crate::drill::fix::{self, Change, Fix};
use crate::drill::{Options, ReadFile, RunAll};
use std::collections::{BTreeMap, BTreeSet};

type Fixes = Vec<(Finding, Fix)>;

/// Each round fixes findings that are less harmful than those of the last, so few stacks need a second.
const MAX_ROUNDS: usize = 5;

/// What one verification has learnt about the patched files.
struct Round {
    /// The findings that are still reported.
    remaining: Vec<Finding>,
    /// What the experiments that were not selected find even without a patch.
    unselected: BTreeSet<Key>,
}

impl Report<'_> {
    /// Tries the fixes of all findings, and keeps those that work. Until then, no fix counts as verified.
    ///
    /// Call it after the last [`add`](Self::add), with the arguments that prepared the drill.
    ///
    /// # Errors
    /// The error of `run`, or of a file that can no longer be read.
    pub fn verify_fixes(&mut self, options: &Options, read: ReadFile, run: RunAll) -> Result<(), String> {
        self.follow_ups.clear();
        let Round { mut remaining, unselected } = self.verify_once(options, read, run)?;
        for _ in 0..MAX_ROUNDS {
            remaining.retain(|finding| !unselected.contains(&key(finding)));
            if remaining.is_empty() {
                break;
            }
            let Some((fixes, round)) = self.next_round(options, read, run, &unselected)? else { break };
            self.follow_ups.extend(fixes);
            remaining = round.remaining;
        }
        let reported: BTreeSet<Key> = self.findings().iter().map(|entry| key(&entry.finding)).collect();
        remaining.retain(|it| !reported.contains(&key(it)) && !unselected.contains(&key(it)));
        let revealed: BTreeMap<_, _> = remaining.into_iter().map(|it| ((it.rank(), it.service.clone()), it)).collect();
        self.revealed = revealed.into_values().collect();
        Ok(())
    }

    fn verifier<'v>(&'v self, options: &'v Options, read: ReadFile<'v>, run: RunAll<'v>) -> Verifier<'v> {
        Verifier {
            drill: self.drill,
            options,
            read,
            run,
            limits: self.limits(),
            seeds: self.seeds.iter().copied().collect(),
            ran: self.experiments.clone(),
            known: self.entries.iter().map(|entry| key(&entry.finding)).collect(),
            keeps_selection: self.keeps_selection,
        }
    }

    fn verify_once(&mut self, options: &Options, read: ReadFile, run: RunAll) -> Result<Round, String> {
        let ranks: BTreeMap<_, _> =
            self.ranked().iter().enumerate().map(|(rank, it)| (key(&it.finding), rank)).collect();
        let mut advice: Vec<_> = self.entries.iter().map(|entry| entry.advice.clone()).collect();
        let mut subjects = Vec::new();
        for (entry, advice) in self.entries.iter().zip(&mut advice) {
            let first = entry.evidence.as_ref().map(|it| &it.first);
            let witness = first.map_or(("", Kind::Deploy, 0), |(name, kind, seed)| (name.as_str(), *kind, *seed));
            match ranks.contains_key(&key(&entry.finding)) {
                true => subjects.push(Subject { finding: &entry.finding, witness, advice }),
                false => advice.fixes.clear(),
            }
        }
        subjects.sort_by_key(|subject| ranks[&key(subject.finding)]);
        let mut verifier = self.verifier(options, read, run);
        let selected = verifier.known.clone();
        let all = verifier.verify(&mut subjects)?;
        let unselected = &verifier.known - &selected;
        let remaining = all.iter().filter(|it| self.is_reported(it, all.iter())).cloned().collect();
        for (entry, advice) in self.entries.iter_mut().zip(advice) {
            entry.advice = Advice { is_tried_in_selection: self.keeps_selection, ..advice };
        }
        Ok(Round { remaining, unselected })
    }

    /// Drills the patched files. Returns the fixes that this adds to the patch, if there are any.
    fn next_round(
        &self,
        options: &Options,
        read: ReadFile,
        run: RunAll,
        unselected: &BTreeSet<Key>,
    ) -> Result<Option<(Fixes, Round)>, String> {
        let (source, patched) = (&self.drill.stack.source, self.patched());
        let Ok(drafts) = fix::rewrite(source, &patched, true) else { return Ok(None) };
        let edited = Edited::new(options, read, &drafts, &patched);
        let drill = edited.deploy(&self.drill.cluster)?;
        let mut report = Report::new(&drill);
        (report.max_outage, report.max_failed_requests) = (self.max_outage, self.max_failed_requests);
        report.keeps_selection = self.keeps_selection;
        let verifier = self.verifier(options, read, run);
        for (experiment, measurement) in verifier.measure("drilling the patched stack", &drill, &[], |_| true)? {
            report.add(experiment, &measurement, "");
        }
        for entry in &mut report.entries {
            // The edited files name simulated nodes, which a constraint in the patch must not.
            entry.advice.fixes.retain(|fix| fix.edits.iter().all(|edit| matches!(edit.change, Change::Set(_))));
            if unselected.contains(&key(&entry.finding)) || entry.advice.fixes.iter().all(|it| it.manual.is_some()) {
                entry.advice.fixes.clear();
            }
        }
        let round = report.verify_once(&edited.options, &|path| edited.read(path), run)?;
        let fixed = report.ranked().into_iter().filter_map(|it| Some((it.finding.clone(), it.patched_fix()?.clone())));
        let fixes: Fixes = fixed.collect();
        let all: Vec<&Fix> = patched.into_iter().chain(fixes.iter().map(|(_, fix)| fix)).collect();
        let can_write = fix::rewrite(source, &all, true).is_ok();
        Ok((can_write && !fixes.is_empty()).then_some((fixes, round)))
    }
}
