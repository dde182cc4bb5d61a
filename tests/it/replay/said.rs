//! The output of a recorded or simulated command, and its comparison.

use super::plain::{Essence, essence, plain};
use super::recording::Row;
use super::tally::Verdict;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Arc;

/// The last lines that an interrupted client prints.
const LAST_WORDS: [&str; 2] = ["Operation continuing in background.", "Use `docker service ps "];

/// The cache capacity. Polling mostly produces output that was already normalised.
const REMEMBERED: usize = 20_000;

/// Reduces a text for loose comparison, with caching.
fn seen(text: &str) -> Arc<Essence> {
    thread_local! {
        static SEEN: RefCell<BTreeMap<String, Arc<Essence>>> = const { RefCell::new(BTreeMap::new()) };
    }
    SEEN.with_borrow_mut(|seen| {
        if let Some(essence) = seen.get(text) {
            return essence.clone();
        }
        if seen.len() == REMEMBERED {
            seen.clear();
        }
        let essence = Arc::new(essence(text));
        seen.insert(text.to_owned(), essence.clone());
        essence
    })
}

/// A command's output and exit status.
#[derive(Clone, Debug, Default)]
pub struct Said {
    /// Exit status, if the command finished.
    pub status: Option<i32>,
    /// Standard output.
    pub out: String,
    /// Standard error.
    pub err: String,
    /// Whether Ctrl-C ended the command.
    pub interrupted: bool,
}

impl Said {
    /// The output of a recorded command.
    pub fn of(row: &Row) -> Self {
        Said { status: row.status, out: row.out.clone(), err: row.err.clone(), interrupted: row.interrupted.is_some() }
    }

    /// If the command ran on a TTY, replaces stdout with the final screen.
    pub fn shown(mut self, columns: Option<u16>) -> Self {
        let size = NonZero::new(30).zip(columns.and_then(NonZero::new));
        if let Some((rows, columns)) = size {
            let mut screen = vt100::Parser::new(rows, columns, 0);
            // A TTY translates LF to CRLF.
            screen.process(self.out.replace("\r\n", "\n").replace('\n', "\r\n").as_bytes());
            // The TTY echoes Ctrl-C.
            self.out = screen.screen().contents().replace("^C", "");
        }
        self
    }

    /// The normalised form used for comparison.
    pub fn key(&self) -> Key {
        let mut out = seen(&self.out);
        if self.interrupted {
            // These lines race with the interruption and may be lost.
            Arc::make_mut(&mut out).lines.retain(|line| !LAST_WORDS.iter().any(|words| line.starts_with(words)));
        }
        Key { status: self.status, out, err: seen(&self.err) }
    }

    /// Returns an exact or loose verdict, or `None` if the outputs differ.
    pub fn is(&self, other: &Said) -> Option<Verdict> {
        let (mine, others) = (self.key(), other.key());
        (mine.reads(&others) && mine.as_old(&others)).then(|| self.nearness(other))
    }

    /// Whether two outputs that match loosely also match exactly.
    pub fn nearness(&self, other: &Said) -> Verdict {
        let equal = plain(&self.out) == plain(&other.out) && plain(&self.err) == plain(&other.err);
        if equal { Verdict::Equal } else { Verdict::ButForChance }
    }

    /// Formats the normalised and raw output for a report of differences.
    pub fn text(&self) -> String {
        format!("{}\n{}", self.key().text(), [self.out.as_str(), self.err.as_str()].join("\n2> ").trim_end())
    }
}

/// A normalised output.
#[derive(Clone, Debug)]
pub struct Key {
    status: Option<i32>,
    out: Arc<Essence>,
    err: Arc<Essence>,
}

impl Key {
    /// Whether the outputs match, ignoring ages.
    pub fn reads(&self, other: &Self) -> bool {
        let same = |a: &Arc<Essence>, b: &Arc<Essence>| Arc::ptr_eq(a, b) || a.lines == b.lines;
        self.status == other.status && same(&self.out, &other.out) && same(&self.err, &other.err)
    }

    /// Whether the ages are close.
    pub fn as_old(&self, other: &Self) -> bool {
        self.out.as_old(&other.out) && self.err.as_old(&other.err)
    }

    /// Whether the ages are identical.
    pub fn has_ages_of(&self, other: &Self) -> bool {
        self.out.ages == other.out.ages && self.err.ages == other.err.ages
    }

    fn text(&self) -> String {
        let err = self.err.lines.iter().map(|line| format!("2> {line}"));
        let lines: Vec<String> = self.out.lines.iter().cloned().chain(err).collect();
        format!("rc={}\n{}", self.status.map_or("-".into(), |status| status.to_string()), lines.join("\n"))
    }
}
