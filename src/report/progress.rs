//! Removes the frames of Docker's progress displays from output. A step has no TTY, so the client prints every frame.

use std::collections::{BTreeMap, BTreeSet};

/// The progress display that a step is printing.
#[derive(Default)]
struct Display<'a> {
    /// The latest count of tasks, and the piece of output in which it first appeared.
    count: (usize, &'a str),
    /// The errors of tasks that have been shown.
    errors: BTreeSet<&'a str>,
}

/// The lines to keep of each piece of output, which comes with its step. What stays of a display is each distinct error,
/// and its result or else its last count.
pub(super) fn without_frames<'a>(pieces: impl Iterator<Item = (usize, &'a str)>) -> Vec<Vec<&'a str>> {
    let mut displays: BTreeMap<usize, Display> = BTreeMap::new();
    let mut unfinished = Vec::new();
    let mut kept = Vec::new();
    for (index, (step, text)) in pieces.enumerate() {
        let mut lines = Vec::new();
        for line in text.lines() {
            if is_count(line) {
                let display = displays.entry(step).or_default();
                if display.count.1 != line {
                    display.count = (index, line);
                }
                continue;
            }
            let is_frame = match (displays.get_mut(&step), task_status(line)) {
                (None, _) => false,
                (Some(display), Some(status)) => status.is_empty() || !display.errors.insert(line),
                (Some(_), None) if line.starts_with("verify: Waiting ") => true,
                (Some(display), None) if line == "verify: Detected task failure" => !display.errors.insert(line),
                (Some(_), None) if line.starts_with("rollback: ") => false,
                (Some(display), None) => {
                    if !is_result(line) {
                        unfinished.push(display.count);
                    }
                    displays.remove(&step);
                    false
                }
            };
            if !is_frame {
                lines.push(line);
            }
        }
        kept.push(lines);
    }
    for (index, count) in unfinished.into_iter().chain(displays.into_values().map(|display| display.count)) {
        kept[index].insert(0, count);
    }
    kept
}

fn is_count(line: &str) -> bool {
    let headings = ["overall progress: ", "job progress: ", "active tasks: "];
    line.ends_with(" tasks") && headings.iter().any(|heading| line.starts_with(heading))
}

fn is_result(line: &str) -> bool {
    let results = ["verify: Service ", "service update paused", "service rollback paused", "job complete"];
    results.iter().any(|result| line.starts_with(result))
}

/// The text of a task's row, which starts with a slot such as `2/4` or with a node's short ID.
fn task_status(line: &str) -> Option<&str> {
    let (id, status) = line.split_once(": ")?;
    let is_slot = id.contains('/') && id.split('/').all(|number| number.parse::<u32>().is_ok());
    let is_node = id.len() == 12 && id.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit());
    (is_slot || is_node).then(|| status.trim())
}
