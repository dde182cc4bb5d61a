//! Known differences from the recordings, with reasons, from `tests/recordings/differing.txt`. Any other difference
//! fails the test.

use super::tally::Tally;
use crate::support::root;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// The placeholder for a missing reason.
const NEW: &str = "NO REASON IS KNOWN";

/// The listed differences, and which of them have occurred.
#[derive(Debug)]
pub struct Known {
    /// Keyed by recording and time, such as `docker/01-lab [0.438]`.
    reasons: BTreeMap<String, String>,
    used: BTreeSet<String>,
    new: Vec<String>,
}

impl Known {
    /// Loads the entries for these recordings.
    pub fn of(recordings: &[&str]) -> Self {
        let text =
            std::fs::read_to_string(root().join("tests/recordings/differing.txt")).expect("differing.txt exists");
        let lines = text.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
        let reasons = lines.map(|line| {
            let (place, why) = line.split_once("] ").expect("recording, [moment], reason");
            (format!("{place}]"), why.to_owned())
        });
        let asked = |place: &str| place.split_once(' ').is_some_and(|(name, _)| recordings.contains(&name));
        let reasons = reasons.filter(|(place, _)| asked(place)).collect();
        Self { reasons, used: BTreeSet::new(), new: Vec::new() }
    }

    /// Lists the differing commands of a recording with their reasons.
    pub fn list(&mut self, tally: &Tally) -> String {
        let mut text = format!("\n{}\n", tally.name());
        for head in tally.heads() {
            let place = format!("{} {}", tally.name(), head.split(' ').next().unwrap_or_default());
            let why = self.reasons.get(&place).map(String::as_str);
            if why.is_none() {
                self.new.push(format!("{} {head}", tally.name()));
            }
            let _ = writeln!(text, "{head}\n    {}", why.unwrap_or(NEW));
            self.used.insert(place);
        }
        text
    }

    /// Fails if a difference is not listed, or a listed one no longer occurs.
    pub fn check(&self) {
        let idle: Vec<_> = self.reasons.keys().filter(|place| !self.used.contains(*place)).collect();
        assert!(self.new.is_empty(), "tests/recordings/differing.txt does not list:\n{}", self.new.join("\n"));
        assert!(idle.is_empty(), "remove these entries, which now match: {idle:#?}");
    }
}
