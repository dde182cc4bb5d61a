//! Finds the tasks that fail during a solution although the lesson is not about their failure.

use crate::lesson::{Guide, Problem, Step};
use crate::observe::{Task, View};
use crate::session::Timeline;
use std::collections::BTreeSet;

/// A check that contains one of these words, in any case, expects tasks to fail.
const FAILURE_WORDS: [&str; 4] = ["failed", "rejected", "non-zero exit", "\"paused\""];

/// Watches the solutions of a lesson.
#[derive(Default)]
pub(super) struct Failures {
    /// The services and errors that have been found or excused. A crash loop goes on into later steps.
    seen: BTreeSet<(String, String)>,
    pub problems: Vec<Problem>,
}

impl Failures {
    /// Call this when the solution has completed a step.
    pub(super) fn inspect(&mut self, step: &Step, guide: &Guide, timeline: &Timeline) {
        let Some(evaluator) = guide.flow.evaluator() else { return };
        let has_failed = |task: &&Task| ["failed", "rejected"].contains(&&*task.state);
        let [before, after] =
            [evaluator.start(), timeline.present()].map(|at| evaluator.plain_view(at).tasks().unwrap_or_default());
        let check = step.check.source().to_lowercase();
        let expects_failure = FAILURE_WORDS.iter().any(|word| check.contains(word));
        for task in after.iter().filter(has_failed) {
            let is_intended = expects_failure
                || (step.fault.is_some() && &*task.state == "failed")
                || step.failures.iter().any(|service| **service == *task.service)
                || before.iter().filter(has_failed).any(|old| old.id == task.id);
            if self.seen.insert((task.service.to_string(), task.error.to_string())) && !is_intended {
                let Task { name, node, state, error, service, .. } = task;
                let message =
                    format!("during the solution of `{}`, task {name} on {node} is {state}: {error}", step.id);
                let help = format!("fix the cause or, if this is intended, add failures = [\"{service}\"] to the step");
                self.problems.push(Problem::new(step.span, message).label("in this step").help(help));
            }
        }
    }
}
