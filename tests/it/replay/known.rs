//! What is known to differ from the recordings, and why: `tests/recordings/differing.txt`, a line each. Anything else that
//! differs is new.

use super::tally::Tally;
use crate::support::root;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// What stands for a reason where there is none.
const NEW: &str = "NO REASON IS KNOWN";

/// The reasons, of which it is remembered what was asked for.
#[derive(Debug)]
pub struct Known {
    /// By recording and moment: `docker/01-lab [0.438]`.
    reasons: BTreeMap<String, String>,
    used: BTreeSet<String>,
    new: Vec<String>,
}

impl Known {
    /// What is known of these recordings.
    pub fn of(recordings: &[&str]) -> Self {
        let text = std::fs::read_to_string(root().join("tests/recordings/differing.txt")).expect("it is there");
        let lines = text.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
        let reasons = lines.map(|line| {
            let (place, why) = line.split_once("] ").expect("recording, [moment], reason");
            (format!("{place}]"), why.to_owned())
        });
        let asked = |place: &str| place.split_once(' ').is_some_and(|(name, _)| recordings.contains(&name));
        let reasons = reasons.filter(|(place, _)| asked(place)).collect();
        Self { reasons, used: BTreeSet::new(), new: Vec::new() }
    }

    /// The commands of a recording that differ, each with its reason.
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

    /// Each difference has its reason, and each reason its difference.
    pub fn check(&self) {
        let idle: Vec<_> = self.reasons.keys().filter(|place| !self.used.contains(*place)).collect();
        assert!(self.new.is_empty(), "tests/recordings/differing.txt says nothing of these:\n{}", self.new.join("\n"));
        assert!(idle.is_empty(), "these compare equal now, their lines can go: {idle:#?}");
    }
}
