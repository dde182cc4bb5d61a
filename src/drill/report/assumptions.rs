//! The assumptions for a reader: one sentence for all that differ only in the name of their subject.

use super::Report;
use std::collections::{BTreeMap, BTreeSet};

/// The kinds of object with whose name an assumption can start.
const SUBJECTS: [&str; 9] = [
    "service",
    "volume",
    "network",
    "secret",
    "variable",
    "external volume",
    "external network",
    "external secret",
    "external config",
];

/// The kind of an assumption's subject, its name, and the rest of the sentence.
fn split(assumption: &str) -> Option<(&'static str, &str, &str)> {
    SUBJECTS.into_iter().find_map(|kind| {
        let (name, rest) = assumption.strip_prefix(kind)?.strip_prefix(' ')?.split_once(' ')?;
        Some((kind, name, rest))
    })
}

fn merge(assumptions: &BTreeSet<String>) -> BTreeSet<String> {
    let mut merged = BTreeSet::new();
    let mut groups: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    for assumption in assumptions {
        match split(assumption) {
            Some((kind, name, rest)) => groups.entry((kind, rest)).or_default().push(name),
            None => _ = merged.insert(assumption.clone()),
        }
    }
    for ((kind, rest), names) in groups {
        merged.insert(match &names[..] {
            [others @ .., last] if !others.is_empty() => {
                format!("each of the {kind}s {} and {last} {rest}", others.join(", "))
            }
            _ => format!("{kind} {} {rest}", names[0]),
        });
    }
    merged
}

impl Report<'_> {
    pub(super) fn merged_assumptions(&self) -> BTreeSet<String> {
        merge(&self.assumptions())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_assumptions_that_differ_in_nothing_but_the_name_are_merged() {
        let each = [
            "service a waits 2s",
            "service b waits 2s",
            "service c waits 2s",
            "service d waits 5s",
            "volume a waits 2s",
            "services wait",
        ];
        let expected =
            ["each of the services a, b and c waits 2s", "service d waits 5s", "volume a waits 2s", "services wait"];
        assert_eq!(merge(&each.map(String::from).into()), expected.map(String::from).into());
    }
}
