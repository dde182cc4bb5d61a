//! The output of a recorded or simulated command, and its comparison.

use super::normalise::{Cache, LooseOutput, cached, loose_output, mask};
use super::recording::Row;
use super::tally::Verdict;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Arc;

/// The last lines that an interrupted client prints.
const INTERRUPT_MESSAGES: [&str; 2] = ["Operation continuing in background.", "Use `docker service ps "];

/// Reduces a text for loose comparison, with caching.
fn cached_loose_output(text: &str) -> Arc<LooseOutput> {
    thread_local! {
        static CACHE: Cache<Arc<LooseOutput>> = const { RefCell::new(BTreeMap::new()) };
    }
    cached(&CACHE, text, |text| Arc::new(loose_output(text)))
}

/// A command's output and exit status.
#[derive(Clone, Debug, Default)]
pub struct CapturedOutput {
    /// Exit status, if the command finished.
    pub status: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
    /// Whether Ctrl-C ended the command.
    pub interrupted: bool,
    /// The command's duration in milliseconds.
    pub took: i64,
}

impl CapturedOutput {
    /// The output of a recorded command.
    pub fn from_row(row: &Row) -> Self {
        CapturedOutput {
            status: row.status,
            stdout: row.stdout.clone(),
            stderr: row.stderr.clone(),
            interrupted: row.interrupted.is_some(),
            took: row.took,
        }
    }

    /// If the command ran on a TTY, replaces stdout with the final screen.
    pub fn rendered(mut self, columns: Option<u16>) -> Self {
        let size = NonZero::new(30).zip(columns.and_then(NonZero::new));
        if let Some((rows, columns)) = size {
            let mut screen = vt100::Parser::new(rows, columns, 0);
            // A TTY translates LF to CRLF.
            screen.process(self.stdout.replace("\r\n", "\n").replace('\n', "\r\n").as_bytes());
            // The TTY echoes Ctrl-C.
            self.stdout = screen.screen().contents().replace("^C", "");
        }
        self
    }

    /// The normalised form used for comparison.
    pub fn key(&self) -> Key {
        let mut out = cached_loose_output(&self.stdout);
        if self.interrupted {
            // These lines race with the interruption and may be lost.
            Arc::make_mut(&mut out)
                .lines
                .retain(|line| !INTERRUPT_MESSAGES.iter().any(|message| line.starts_with(message)));
        }
        Key { status: self.status, out, err: cached_loose_output(&self.stderr) }
    }

    /// Returns an exact or loose verdict, or `None` if the outputs differ.
    pub fn compare(&self, other: &CapturedOutput) -> Option<Verdict> {
        let (left, right) = (self.key(), other.key());
        (left.same_lines(&right) && left.ages_match(&right)).then(|| self.match_kind(other))
    }

    /// Like [`Self::compare`], but ages such as "5 seconds ago" may differ by any amount.
    pub fn compare_untimed(&self, other: &CapturedOutput) -> Option<Verdict> {
        self.key().same_lines(&other.key()).then(|| self.match_kind(other))
    }

    /// Whether two outputs that match loosely also match exactly.
    pub fn match_kind(&self, other: &CapturedOutput) -> Verdict {
        let equal = mask(&self.stdout) == mask(&other.stdout) && mask(&self.stderr) == mask(&other.stderr);
        if equal { Verdict::Exact } else { Verdict::Loose }
    }

    /// Formats the normalised and raw output for a report of differences.
    pub fn text(&self) -> String {
        format!("{}\n{}", self.key().text(), [self.stdout.as_str(), self.stderr.as_str()].join("\n2> ").trim_end())
    }
}

/// A normalised output.
#[derive(Clone, Debug)]
pub struct Key {
    status: Option<i32>,
    out: Arc<LooseOutput>,
    err: Arc<LooseOutput>,
}

impl Key {
    /// Whether the outputs match, ignoring ages.
    pub fn same_lines(&self, other: &Self) -> bool {
        let same = |a: &Arc<LooseOutput>, b: &Arc<LooseOutput>| Arc::ptr_eq(a, b) || a.lines == b.lines;
        self.status == other.status && same(&self.out, &other.out) && same(&self.err, &other.err)
    }

    /// Whether the ages are close.
    pub fn ages_match(&self, other: &Self) -> bool {
        self.out.ages_match(&other.out) && self.err.ages_match(&other.err)
    }

    /// Whether the ages are identical.
    pub fn same_ages(&self, other: &Self) -> bool {
        self.out.ages == other.out.ages && self.err.ages == other.err.ages
    }

    fn text(&self) -> String {
        let err = self.err.lines.iter().map(|line| format!("2> {line}"));
        let lines: Vec<String> = self.out.lines.iter().cloned().chain(err).collect();
        format!("rc={}\n{}", self.status.map_or("-".into(), |status| status.to_string()), lines.join("\n"))
    }
}
