//! Counts how many replayed commands match their recording, and keeps the differences.

use super::output::CapturedOutput;
use super::recording::Row;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

/// The result of comparing one output.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Identical after masking IDs, times and addresses.
    Exact,
    /// Identical after also ignoring task placement and repeated progress lines.
    Loose,
    /// Matches when repeated up to three seconds later.
    Late,
    /// No match.
    Different,
}

/// What the replay observed about a command, apart from its verdict. Times are in milliseconds.
#[derive(Clone, Copy, Debug)]
pub struct Measurement {
    /// The simulated command's duration.
    pub took: i64,
    /// How long before or after its recorded time the recorded output appeared, if it did.
    pub offset: Option<i64>,
    /// Whether the IDs in the output name the recorded objects. This is not determined for polls.
    pub same_objects: bool,
}

/// A command's label in reports: its time or number, host and command line.
pub fn label(row: &Row) -> String {
    let position = row.step.map_or_else(|| format!("{:.3}", row.at as f64 / 1000.0), |(number, _)| number.to_string());
    format!("[{position}] {}$ {}", row.host, row.line)
}

/// The results of replaying one recording.
#[derive(Clone, Debug)]
pub struct Tally {
    name: &'static str,
    skipped: BTreeMap<&'static str, usize>,
    comparisons: Vec<Arc<Comparison>>,
    /// Keyed by the command's time in the recording.
    measurements: BTreeMap<i64, Measurement>,
    /// The number of reseeds.
    pub reseeds: usize,
}

/// The result of one command.
#[derive(Debug)]
struct Comparison {
    /// Time, host and command line.
    label: String,
    verdict: Verdict,
    /// The recorded and the simulated output, if they differ.
    outputs: Option<[CapturedOutput; 2]>,
}

impl Tally {
    /// An empty tally.
    pub fn new(name: &'static str) -> Self {
        Self { name, skipped: BTreeMap::new(), comparisons: Vec::new(), measurements: BTreeMap::new(), reseeds: 0 }
    }

    /// The recording's name.
    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Counts a skipped command.
    pub fn skip(&mut self, _row: &Row, reason: &'static str) {
        *self.skipped.entry(reason).or_default() += 1;
    }

    /// Records a match.
    pub fn record(&mut self, row: &Row, verdict: Verdict) {
        self.comparisons.push(Arc::new(Comparison { label: label(row), verdict, outputs: None }));
    }

    /// Records a difference between the recorded and the simulated output.
    pub fn record_difference(&mut self, row: &Row, expected: CapturedOutput, actual: CapturedOutput) {
        let outputs = Some([expected, actual]);
        self.comparisons.push(Arc::new(Comparison { label: label(row), verdict: Verdict::Different, outputs }));
    }

    /// Records a command's measurement.
    pub fn measure(&mut self, row: &Row, measurement: Measurement) {
        self.measurements.insert(row.at, measurement);
    }

    /// A command's measurement, unless it was not run.
    pub fn measurement(&self, row: &Row) -> Option<Measurement> {
        self.measurements.get(&row.at).copied()
    }

    /// A command's verdict, unless it was skipped.
    pub fn verdict(&self, row: &Row) -> Option<Verdict> {
        let wanted = label(row);
        self.verdicts().find(|(label, _)| *label == wanted).map(|(_, verdict)| verdict)
    }

    /// The number of commands with this verdict.
    pub fn count(&self, verdict: Verdict) -> usize {
        self.comparisons.iter().filter(|comparison| comparison.verdict == verdict).count()
    }

    /// The label of each command that differs, with its recorded and its simulated output.
    pub fn differences(&self) -> impl Iterator<Item = (&str, &[CapturedOutput; 2])> {
        self.comparisons.iter().filter_map(|comparison| Some((comparison.label.as_str(), comparison.outputs.as_ref()?)))
    }

    /// The number of commands compared.
    pub fn total(&self) -> usize {
        self.comparisons.len()
    }

    /// The number of exact, loose and late matches.
    pub fn matched(&self) -> usize {
        self.total() - self.count(Verdict::Different)
    }

    /// Formats one row of the summary table.
    pub fn summary_row(&self) -> String {
        let skipped: usize = self.skipped.values().sum();
        format!(
            "{:<30} {:>5} {:>6} {:>7} {:>6} {:>6} {:>8} {:>8}",
            self.name,
            self.total(),
            self.count(Verdict::Exact),
            self.count(Verdict::Loose),
            self.count(Verdict::Late),
            self.count(Verdict::Different),
            skipped,
            self.reseeds
        )
    }

    /// The labels of the commands that differ.
    pub fn differing_labels(&self) -> impl Iterator<Item = &str> {
        self.differences().map(|(label, _)| label)
    }

    /// The label and verdict of each command.
    pub fn verdicts(&self) -> impl Iterator<Item = (&str, Verdict)> {
        self.comparisons.iter().map(|comparison| (comparison.label.as_str(), comparison.verdict))
    }

    /// Writes the differences to `target/tmp`.
    pub fn write(&self) {
        let file = format!("{}/{}.txt", env!("CARGO_TARGET_TMPDIR"), self.name.replace('/', "-"));
        std::fs::write(file, self.differences_report()).expect("the tests' own folder can be written to");
    }

    /// Formats both outputs of each difference.
    fn differences_report(&self) -> String {
        let mut text = String::new();
        for (label, [expected, actual]) in self.differences() {
            let (expected, actual) = (expected.text(), actual.text());
            let _ = writeln!(text, "=== {} {label}\n--- recorded {expected}\n--- here {actual}\n", self.name);
        }
        text
    }
}

/// The header of the summary table.
pub const HEADING: &str = "recording                      total  exact   loose   late  differs  skipped  reseeds";
