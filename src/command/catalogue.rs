//! The built-in scenarios by topic, as `scenarios/README.md` groups them.

use super::scenarios::names;
use crate::observe::nearest;
use crate::wrap;

/// The most names in a suggestion.
const MAX_SUGGESTED: usize = 5;
/// A shorter part of a name matches too many.
const MIN_PART_BYTES: usize = 3;

pub const WHERE_LISTED: &str = "`swarmlab run` without arguments lists the built-in scenarios";

pub struct Topic {
    pub title: &'static str,
    pub names: Vec<&'static str>,
}

/// Every built-in scenario is in one topic. Those that the page lacks come last.
pub fn topics() -> Vec<Topic> {
    let page = super::embedded().folder("scenarios").find(|(path, _)| *path == "README.md");
    let mut unlisted: Vec<&str> = names().collect();
    let mut topics = Vec::new();
    for section in page.map_or("", |(_, text)| text).split("\n## ").skip(1) {
        let first_cells = section.lines().filter_map(|row| row.strip_prefix('|')?.split('|').next());
        let names: Vec<&str> =
            first_cells.flat_map(|cell| cell.split('`')).filter(|it| unlisted.contains(it)).collect();
        unlisted.retain(|name| !names.contains(name));
        topics.push(Topic { title: section.lines().next().unwrap_or_default(), names });
    }
    topics.push(Topic { title: "Other", names: unlisted });
    topics.retain(|topic| !topic.names.is_empty());
    topics
}

/// What a subcommand prints in place of an error about its missing argument. `None` if it has no such list.
pub fn listing(subcommand: &str, width: usize) -> Option<String> {
    let request = match subcommand {
        "run" => "Name a scenario or a file, as in `swarmlab run kill-node`.",
        "play" => "Name a scenario or a recording, as in `swarmlab play kill-node`.",
        "present" => "Name a scenario or a lesson, as in `swarmlab present demo-node-failure`.",
        _ => return None,
    };
    let mut lines = wrap::fill(request, width, 0);
    lines.push(String::new());
    for Topic { title, names } in topics() {
        lines.extend(wrap::fill(&format!("{title}: {}", names.join(", ")), width, 4));
    }
    lines.push(String::new());
    lines.extend(wrap::fill("`swarmlab new --list` describes them, and `swarmlab learn` lists the lessons.", width, 0));
    Some(lines.join("\n"))
}

/// Asks about the scenarios whose names contain every word of `text`, or else about the one with the nearest spelling.
pub fn suggestion(text: &str) -> Option<String> {
    let text = text.to_lowercase();
    let words: Vec<&str> = text.split(['-', '_', ' ']).collect();
    let mut found = Vec::new();
    if words.iter().any(|word| word.len() >= MIN_PART_BYTES) {
        found.extend(topics().into_iter().flat_map(|topic| topic.names));
        found.retain(|name| words.iter().all(|word| name.contains(word)));
    }
    if found.is_empty() {
        found.extend(nearest(&text, names()));
    }
    found.truncate(MAX_SUGGESTED);
    Some(match found.split_last()? {
        (only, []) => format!("did you mean the built-in scenario `{only}`?"),
        (last, others) => format!("did you mean the built-in scenario `{}` or `{last}`?", others.join("`, `")),
    })
}
