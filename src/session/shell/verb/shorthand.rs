//! Finds the hosts that a lab command implies: `leader`, and the other side of a partition with one group.
//!
//! They depend on the cluster, so the session writes them out before the command is parsed.

use super::Span;
use super::words::{Arg, split};

/// Stands for the host of the current Raft leader.
pub(crate) const LEADER: &str = "leader";

/// Each place at which a command has [`LEADER`] for a host.
pub(crate) fn leader_mentions(line: &str) -> Vec<Span> {
    let Some(Span { start, end }) = host_arguments(line) else { return Vec::new() };
    let mut mentions = Vec::new();
    for (offset, _) in line[start..end].match_indices(LEADER) {
        let word = Span::new(offset, offset + LEADER.len()).shifted(start);
        let after = &line[word.end..];
        let ends_name = after.starts_with("->") || !after.starts_with(continues_name);
        if ends_name && !line[..word.start].ends_with(continues_name) {
            mentions.push(word);
        }
    }
    mentions
}

fn continues_name(letter: char) -> bool {
    letter.is_alphanumeric() || "-_.${".contains(letter)
}

/// The part of a command in which any word that is not a keyword or a number names a host.
fn host_arguments(line: &str) -> Option<Span> {
    let args = split(line);
    let [name, first, ..] = &args[..] else { return None };
    match name.text.as_str() {
        "on" | "kill" | "boot" | "stop" | "pause" | "resume" | "partition" | "heal" | "cut" | "block" | "unblock"
        | "link" | "clock" | "disk" | "registry" => Some(Span::new(first.span.start, line.len())),
        "backup" | "restore" => Some(first.span),
        // With `from=`, a container resolves the name.
        "open" | "load" if !args.iter().any(|arg| arg.text.starts_with("from=")) => Some(before_path(line, first)),
        _ => None,
    }
}

fn before_path(line: &str, url: &Arg) -> Span {
    let text = &line[url.span.start..url.span.end];
    let start = text.find("://").map_or(0, |at| at + "://".len());
    let end = text[start..].find(['/', '?']).map_or(text.len(), |at| start + at);
    Span::new(start, end).shifted(url.span.start)
}

/// The hosts of a `partition` that has only one group.
pub(crate) fn isolated_hosts(line: &str) -> Option<Vec<String>> {
    let args = split(line);
    let (name, hosts) = args.split_first()?;
    if name.text != "partition" || hosts.is_empty() || line.contains('|') {
        return None;
    }
    let names = hosts.iter().map(|host| host.text.trim_matches(','));
    Some(names.filter(|name| !name.is_empty()).map(str::to_owned).collect())
}
