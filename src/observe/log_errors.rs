//! Chooses what to quote from an error or a log, so that the quotation includes the cause. `why`, reports and drills ask here.

use crate::swarm::daemon::Container;
use crate::swarm::requests::NOTICE;

/// Number of lines before the last in which its cause is looked for.
const NEAR: usize = 4;
/// The lowercase phrases of a line that states a problem.
const PROBLEMS: [&str; 16] = [
    "error",
    "fatal",
    "panic",
    "exception",
    "emerg",
    "cannot",
    "can't",
    "could not",
    "failed",
    "invalid",
    "missing",
    "not found",
    "no such",
    "denied",
    "refused",
    "been removed",
];
/// The lowercase phrases of a line that only announces the end, even if it calls itself an error.
const EPILOGUES: [&str; 9] = [
    "aborting",
    "exiting",
    "shutting down",
    "giving up",
    "see above",
    "failed to start",
    "startup failed",
    "exit code",
    "incompatible deprecated",
];

fn states_cause(line: &str) -> bool {
    let line = line.to_lowercase();
    PROBLEMS.iter().any(|phrase| line.contains(phrase)) && !EPILOGUES.iter().any(|phrase| line.contains(phrase))
}

/// The line that explains the last one, unless that explains itself. It is a guess, so callers quote both.
pub(crate) fn earlier_cause<T: AsRef<str>>(lines: &[T]) -> Option<&str> {
    let (last, earlier) = lines.split_last()?;
    if states_cause(last.as_ref()) {
        return None;
    }
    earlier.iter().rev().take(NEAR).map(AsRef::as_ref).find(|line| states_cause(line))
}

/// At most `limit` characters of an error, on one line. The middle is left out, because a wrapped error ends with its cause.
pub(crate) fn abridged(error: &str, limit: usize) -> String {
    let letters = Vec::from_iter(error.chars().map(|c| if c.is_control() { ' ' } else { c }));
    if letters.len() <= limit {
        return String::from_iter(letters);
    }
    let half = (limit - 5) / 2;
    let start = String::from_iter(&letters[..half]);
    let end = String::from_iter(&letters[letters.len() - half..]);
    let start = start.rsplit_once(' ').map_or(&*start, |(words, _)| words);
    let end = end.split_once(' ').map_or(&*end, |(_, words)| words);
    format!("{start} ... {end}")
}

/// The last line that a failing health check has printed.
pub(crate) fn probe_output(container: &Container) -> Option<String> {
    let output = container.health.as_ref()?.failure_output()?;
    output.lines().rfind(|line| !line.trim().is_empty() && !line.starts_with(NOTICE)).map(str::to_owned)
}

/// The last line of a container's stderr, with its cause if an earlier line states that.
pub(crate) fn last_error(container: &Container) -> Option<String> {
    let errors = container.last_output.iter().filter(|(stderr, text)| *stderr && !text.starts_with(NOTICE));
    let lines = Vec::from_iter(errors.map(|(_, text)| text.trim()).filter(|line| !line.is_empty()));
    let last = *lines.last()?;
    // The first line of an image's own error names the problem, and the others give examples.
    let required = &container.contents.requires_error;
    if required.contains(last) {
        return Some(required.clone());
    }
    Some(earlier_cause(&lines).map_or_else(|| last.to_owned(), |cause| format!("{cause} ... {last}")))
}
