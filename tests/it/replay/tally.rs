//! Counts how many replayed commands match their recording, and keeps the differences.

use super::recording::Row;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

/// The result of comparing one output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Identical after masking IDs, times and addresses.
    Equal,
    /// Identical after also ignoring task placement and repeated progress lines.
    ButForChance,
    /// Matches when repeated up to three seconds later.
    Later,
    /// No match.
    Differs,
}

/// A command's label in reports: its time, host and command line.
pub fn head(row: &Row) -> String {
    format!("[{:.3}] {}$ {}", row.at as f64 / 1000.0, row.host, row.line)
}

/// The results of replaying one recording.
#[derive(Clone, Debug)]
pub struct Tally {
    name: &'static str,
    skipped: BTreeMap<&'static str, usize>,
    judged: Vec<Arc<Judged>>,
    /// The number of reseeds.
    pub redrawn: usize,
}

/// The result of one command.
#[derive(Debug)]
struct Judged {
    /// Time, host and command line.
    head: String,
    verdict: Verdict,
    /// The recorded output.
    theirs: String,
    /// The simulated output.
    ours: String,
}

impl Tally {
    /// An empty tally.
    pub fn new(name: &'static str) -> Self {
        Self { name, skipped: BTreeMap::new(), judged: Vec::new(), redrawn: 0 }
    }

    /// The recording's name.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Counts a skipped command.
    pub fn skip(&mut self, _row: &Row, why: &'static str) {
        *self.skipped.entry(why).or_default() += 1;
    }

    /// Records a verdict. The outputs are needed only for a difference.
    pub fn judge(&mut self, row: &Row, verdict: Verdict, theirs: &str, ours: &str) {
        let head = head(row);
        self.judged.push(Arc::new(Judged { head, verdict, theirs: theirs.to_owned(), ours: ours.to_owned() }));
    }

    /// The number of commands with this verdict.
    pub fn count(&self, verdict: Verdict) -> usize {
        self.judged.iter().filter(|judged| judged.verdict == verdict).count()
    }

    fn differing(&self) -> impl Iterator<Item = &Judged> {
        self.judged.iter().map(|judged| &**judged).filter(|judged| judged.verdict == Verdict::Differs)
    }

    /// The number of commands compared.
    pub fn asked(&self) -> usize {
        self.judged.len()
    }

    /// The number of exact, loose and late matches.
    pub fn equal(&self) -> usize {
        self.asked() - self.count(Verdict::Differs)
    }

    /// Formats one row of the summary table.
    pub fn line(&self) -> String {
        let skipped: usize = self.skipped.values().sum();
        format!(
            "{:<30} {:>5} {:>6} {:>7} {:>6} {:>6} {:>8} {:>8}",
            self.name,
            self.asked(),
            self.count(Verdict::Equal),
            self.count(Verdict::ButForChance),
            self.count(Verdict::Later),
            self.count(Verdict::Differs),
            skipped,
            self.redrawn
        )
    }

    /// The labels of the commands that differ.
    pub fn heads(&self) -> impl Iterator<Item = &str> {
        self.differing().map(|judged| judged.head.as_str())
    }

    /// The label and verdict of each command.
    pub fn verdicts(&self) -> impl Iterator<Item = (&str, Verdict)> {
        self.judged.iter().map(|judged| (judged.head.as_str(), judged.verdict))
    }

    /// Writes the differences to `target/tmp`.
    pub fn write(&self) {
        let file = format!("{}/{}.txt", env!("CARGO_TARGET_TMPDIR"), self.name.replace('/', "-"));
        std::fs::write(file, self.whole()).expect("the tests' own folder can be written to");
    }

    /// Formats both outputs of each difference.
    fn whole(&self) -> String {
        let mut text = String::new();
        for Judged { head, theirs, ours, .. } in self.differing() {
            let _ = writeln!(text, "=== {} {head}\n--- recorded {theirs}\n--- here {ours}\n", self.name);
        }
        text
    }
}

/// The header of the summary table.
pub const HEADING: &str = "recording                      total  exact   loose   late  differs  skipped  reseeds";
