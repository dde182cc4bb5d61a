//! What a step with an `[[output]]` has printed, one repetition after another.

use crate::engine::Time;
use crate::scenario::OutputCheck;

#[derive(Default)]
pub(super) struct Transcript {
    /// The output and the exit status of each completed repetition that differs from the one before it.
    completed: Vec<(String, i32)>,
    /// The output of the repetition that has not ended.
    pub(super) current: String,
    pub(super) ended_at: Option<Time>,
}

impl Transcript {
    pub(super) fn end_repetition(&mut self, now: Time, status: i32) {
        let result = (std::mem::take(&mut self.current), status);
        if self.completed.last() != Some(&result) {
            self.completed.push(result);
        }
        self.ended_at = Some(now);
    }

    /// Adds the summary of a background load to the repetition that has started it.
    pub(super) fn add_summary(&mut self, text: &str) {
        self.completed.last_mut().map_or(&mut self.current, |(output, _)| output).push_str(text);
    }

    /// `status` is that of the step's terminal, which counts if no repetition has ended.
    pub(super) fn mismatches(&self, check: &OutputCheck, status: i32) -> Vec<String> {
        let mut results = Vec::from_iter(self.completed.iter().map(|(output, status)| (output.as_str(), *status)));
        if results.is_empty() {
            results.push((&self.current, status));
        }
        check.mismatches(&results)
    }
}
