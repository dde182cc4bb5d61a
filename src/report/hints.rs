//! Turns the `why` that the lab suggests into `swarmlab why`, because the reader of a report has no prompt.

use super::LogEntry;
use super::summary::{Summary, command, shell_word};
use crate::engine::Time;

impl Summary {
    /// Rewrites the hints in the output of a seed's steps.
    pub(super) fn adapt_log(&self, seed: u64, entries: &mut [LogEntry]) {
        // Events and typed commands are not indented.
        for entry in entries.iter_mut().filter(|entry| entry.text.starts_with(' ')) {
            entry.text = self.adapt_hints(seed, entry.at, &entry.text);
        }
    }

    /// Rewrites the hints in a text that the lab printed at the time `at`.
    pub(super) fn adapt_hints(&self, seed: u64, at: Time, text: &str) -> String {
        adapt(text, &command("why", &self.subject.file, seed, &self.subject.set), at)
    }
}

/// `why` is the command that selects the run. A hint is quoted, or has a line of its own.
pub(super) fn adapt(text: &str, why: &str, at: Time) -> String {
    if !text.contains("why ") {
        return text.to_owned();
    }
    let time = at.max(Time::ZERO) - Time::ZERO;
    let rewrite = |part: &str| match arguments(part.trim()) {
        Some(arguments) => part.replace(part.trim(), &format!("{why} --at {time} {arguments}")),
        None => part.to_owned(),
    };
    text.split_inclusive('\n').map(|line| Vec::from_iter(line.split('`').map(rewrite)).join("`")).collect()
}

/// The arguments of `swarmlab why` for a `why` command. `None` for other text.
fn arguments(text: &str) -> Option<String> {
    let query = text.strip_prefix("why ")?;
    let subject = query.trim_end_matches(" --events");
    let is_subject = !subject.trim_start_matches("request ").contains([' ', ':', '?']);
    is_subject.then(|| format!("{}{}", shell_word(subject), &query[subject.len()..]))
}
