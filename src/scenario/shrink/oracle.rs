//! Runs candidates and decides whether they fail for the same reason as the original.

use super::draft::{Draft, Original, Target, mentions};
use crate::confidential::ConfidentialValues;
use crate::engine::{Duration, Time};
use crate::i18n::MessageId;
use crate::observe::{Root, View, WorldView};
use crate::scenario::files::ScenarioFile;
use crate::scenario::run::RunOptions;
use crate::scenario::sweep::{Replay, Trial, digest};
use crate::scenario::{Expectation, ExpectationOutcome, Run, Scenario, When};
use crate::swarm::world::record::TraceEvent;
use regex::Regex;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// Extra run time for a candidate, to distinguish a condition that holds late from one that never holds.
const OVERTIME: Duration = Duration::from_minutes(2);

/// How a candidate fails.
#[derive(Clone)]
pub(super) struct Symptom {
    pub(super) at: Duration,
    pub(super) explanation: String,
    /// The part of the explanation that must not change.
    reason: String,
    /// Whether the condition holds at any time after its window opens. Without this, the failure of "w1 is marked Down
    /// within 5s" would shrink to a run in which w1 is never killed.
    attainable: bool,
}

impl Symptom {
    pub(super) fn has_reason_of(&self, original: &Self) -> bool {
        self.reason == original.reason && (self.attainable || !original.attainable)
    }
}

/// Properties that must be preserved when a command, a host or idle time is removed, since a removal can itself cause a
/// failure.
#[derive(Default)]
pub(super) struct Circumstances {
    passes_without_faults: bool,
    values: String,
    /// The specification of each service under test.
    services: BTreeMap<String, String>,
    has_quorum: bool,
    has_pending_tasks: bool,
}

impl Circumstances {
    pub(super) fn preserves(&self, original: &Self) -> bool {
        let same_cause = match original.passes_without_faults {
            true => self.passes_without_faults,
            // There is no passing run to compare with, so the failure itself must match exactly.
            false => self.values == original.values && self.services == original.services,
        };
        same_cause && self.has_quorum == original.has_quorum && (original.has_pending_tasks || !self.has_pending_tasks)
    }
}

#[derive(Clone)]
enum Verdict {
    Passes,
    Fails(Symptom),
    /// The candidate is invalid or inconclusive, or something else stopped it.
    Unusable,
}

pub(super) struct Oracle<'a> {
    original: &'a Original<'a>,
    options: RunOptions,
    /// Cached verdicts, keyed by the digest of a candidate's text.
    verdicts: BTreeMap<String, Verdict>,
    causes: BTreeMap<String, Option<MessageId>>,
    pub(super) runs: usize,
}

impl<'a> Oracle<'a> {
    pub(super) fn new(original: &'a Original<'a>, options: &RunOptions) -> Self {
        Self {
            original,
            options: RunOptions { seed: Some(original.seed), ..options.clone() },
            verdicts: BTreeMap::new(),
            causes: BTreeMap::new(),
            runs: 0,
        }
    }

    /// `None` unless the candidate fails the target check.
    pub(super) fn symptom(&mut self, draft: &Draft) -> Option<Symptom> {
        match self.verdict(draft) {
            Verdict::Fails(symptom) => Some(symptom),
            Verdict::Passes | Verdict::Unusable => None,
        }
    }

    pub(super) fn circumstances(&mut self, draft: &Draft, symptom: &Symptom) -> Option<Circumstances> {
        let concerns_services = match self.original.target {
            // No scenario may break an invariant, so every one that does is a valid result.
            Target::Invariant => return Some(Circumstances::default()),
            Target::Output { .. } => true,
            Target::Expectation(expectation) => {
                let roots = expectation.condition.roots();
                roots.is_empty() || roots.iter().any(|root| !matches!(root, Root::Raft | Root::Nodes | Root::Hosts))
            }
        };
        let mut plan = self.load(&self.original.render(draft))?;
        plan.duration = symptom.at;
        let outcome = self.run(&plan, true);
        let view = WorldView(outcome.session.world());
        let mut services = BTreeMap::new();
        for record in view.0.env.trace.iter().filter(|_| concerns_services) {
            if let TraceEvent::Service { name, mode, task, .. } = &record.what {
                services.insert(name.to_string(), format!("{mode:?} {task:?}"));
            }
        }
        let is_named = |name: &String| mentions(self.original.checked_text(), name);
        if services.keys().any(is_named) {
            services.retain(|name, _| is_named(name));
        }
        Some(Circumstances {
            passes_without_faults: matches!(self.verdict(&self.original.without_faults(draft)), Verdict::Passes),
            values: without_totals(&symptom.explanation),
            services,
            has_quorum: view.raft().quorum,
            has_pending_tasks: view.tasks().is_some_and(|tasks| tasks.iter().any(|task| &*task.state == "pending")),
        })
    }

    /// The cause that a report would name for the failure of an expectation.
    pub(super) fn cause(&mut self, draft: &Draft, symptom: &Symptom) -> Option<MessageId> {
        let text = self.original.render(draft);
        let key = digest(&[&text]);
        if let Some(cached) = self.causes.get(&key) {
            return *cached;
        }
        let plan = self.load(&text)?;
        let cause = self.explain(&plan, symptom);
        *self.causes.entry(key).or_insert(cause)
    }

    fn explain(&mut self, plan: &Scenario, symptom: &Symptom) -> Option<MessageId> {
        let condition = &plan.expectations.first()?.condition;
        self.runs += 1;
        Replay::new(plan, self.options.clone()).explain(condition, Time::ZERO + symptom.at).cause()
    }

    /// Whether a draft fails as it does with its real values, if it has this `text` and these `files` instead.
    pub(super) fn fails_alike(
        &mut self,
        draft: &Draft,
        real: &Symptom,
        text: &str,
        files: &BTreeMap<String, ScenarioFile>,
        confidential: &ConfidentialValues,
    ) -> bool {
        let Some(mut plan) = self.load(text) else { return false };
        plan.files.clone_from(files);
        let Verdict::Fails(symptom) = self.judge(plan.clone()) else { return false };
        let reason = confidential.with_placeholders(&real.reason);
        (symptom.reason == reason || symptom.reason == real.reason)
            && symptom.attainable == real.attainable
            && (symptom.at - real.at).as_secs() == 0
            && self.explain(&plan, &symptom) == self.cause(draft, real)
    }

    fn verdict(&mut self, draft: &Draft) -> Verdict {
        let text = self.original.render(draft);
        let key = digest(&[&text]);
        if let Some(cached) = self.verdicts.get(&key) {
            return cached.clone();
        }
        let verdict = self.load(&text).map_or(Verdict::Unusable, |plan| self.judge(plan));
        self.verdicts.entry(key).or_insert(verdict).clone()
    }

    fn load(&self, text: &str) -> Option<Scenario> {
        let mut plan = Scenario::parse("candidate", text).ok()?;
        plan.files.clone_from(&self.original.plan.files);
        Some(plan)
    }

    fn run(&mut self, plan: &Scenario, trace: bool) -> Run {
        self.runs += 1;
        plan.run(&RunOptions { trace, ..self.options.clone() })
    }

    fn judge(&mut self, mut plan: Scenario) -> Verdict {
        let end = Time::ZERO + plan.duration;
        if let Some(expectation) = plan.expectations.first().cloned() {
            plan.duration += OVERTIME;
            let when = When::Eventually(expectation.when.span().0, plan.duration);
            plan.expectations.push(Expectation { when, ..expectation });
        }
        let outcome = self.run(&plan, false);
        let world = outcome.session.world();
        // The target is a candidate's first check.
        let Some(finding) = Trial::of(&plan, &outcome).findings.into_iter().find(|finding| finding.check == 0) else {
            return Verdict::Passes;
        };
        let explanation = finding.detail.explanation;
        let reason = match (self.original.target, world.violation()) {
            (Target::Invariant, Some(violation)) => {
                format!("{} {:?}", violation.invariant, violation.restored.is_some())
            }
            _ if !finding.failed || outcome.broken.is_some() && world.now() <= end => return Verdict::Unusable,
            (Target::Expectation(_), _) => truth_values(&explanation),
            _ => explanation.clone(),
        };
        let attainable = outcome.judgements.get(1) == Some(&ExpectationOutcome::Held);
        Verdict::Fails(Symptom { at: finding.inspect_at.unwrap_or(end) - Time::ZERO, explanation, reason, attainable })
    }
}

/// The truth value of each part of an explained condition, and whether a count was below or above the expected one.
fn truth_values(explanation: &str) -> String {
    static PART: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"(?:== ?([0-9]+))?: (true|false|unknown)(?: \(([0-9]+)\))?").expect("valid pattern")
    });
    let parts = PART.captures_iter(explanation).map(|part| {
        let number = |group| part.get(group)?.as_str().parse::<u64>().ok();
        format!("{} {:?};", &part[2], number(3).zip(number(1)).map(|(seen, expected)| seen.cmp(&expected)))
    });
    parts.collect()
}

/// Drops the sizes in "none of 5 nodes", which change with the cluster.
fn without_totals(explanation: &str) -> String {
    explanation.split(" of ").map(|part| part.trim_start_matches(|c: char| c.is_ascii_digit())).collect()
}
