//! A one-line progress bar on stderr, drawn only on a terminal.
#![allow(clippy::disallowed_types, clippy::disallowed_methods, reason = "real time affects only the progress bar")]

use std::io::{IsTerminal, Write};
use std::time::{Duration, Instant};

const BAR_WIDTH: usize = 20;
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);
const LONG_RUN: Duration = Duration::from_secs(2);

pub struct Progress<'a> {
    label: &'a str,
    total: usize,
    done: usize,
    failed: usize,
    counts_runs: bool,
    visible: bool,
    is_drawn: bool,
    started: Instant,
    next_draw: Duration,
}

impl<'a> Progress<'a> {
    pub fn new(label: &'a str, total: usize, quiet: bool, counts_runs: bool) -> Self {
        let visible = !quiet && std::io::stderr().is_terminal() && !crate::command::is_dumb_terminal();
        Self {
            label,
            total,
            done: 0,
            failed: 0,
            counts_runs,
            visible,
            is_drawn: false,
            started: Instant::now(),
            next_draw: Duration::ZERO,
        }
    }

    pub fn advance(&mut self, failed: bool) {
        self.done += 1;
        self.failed += usize::from(failed);
        let Self { total, done, failed, counts_runs, .. } = *self;
        let unit = || if counts_runs { "runs".to_owned() } else { format!("seeds, {failed} failed") };
        self.redraw(&|| format!("{done}/{total} {}", unit()));
    }

    /// A bar for the virtual seconds of one run. It appears only if the run takes a while.
    pub fn of_run(label: &'a str, seconds: usize, quiet: bool) -> Self {
        let mut progress = Self::new(label, seconds, quiet, false);
        progress.next_draw = LONG_RUN;
        progress
    }

    pub fn reach(&mut self, second: usize) {
        self.done = second.min(self.total);
        let (done, total) = (self.done, self.total);
        self.redraw(&|| format!("{}% of the virtual time", 100 * done / total));
    }

    fn redraw(&mut self, status: &dyn Fn() -> String) {
        let Self { label, total, done, .. } = *self;
        if !self.visible || done == 0 {
            return;
        }
        let elapsed = self.started.elapsed();
        if elapsed < self.next_draw {
            return;
        }
        (self.next_draw, self.is_drawn) = (elapsed + REDRAW_INTERVAL, true);
        let bar = "#".repeat(BAR_WIDTH * done / total);
        let left = elapsed.mul_f64((total - done) as f64 / done as f64).as_secs();
        let (minutes, seconds) = (left / 60, left % 60);
        draw(&format!("[{bar:-<BAR_WIDTH$}] {}, {minutes}:{seconds:02} left  {label}", status()));
    }
}

impl Drop for Progress<'_> {
    fn drop(&mut self) {
        if self.is_drawn {
            draw("");
        }
    }
}

/// Replaces the current line. The text is cut to the terminal's width, because a wrapped line could not be erased.
fn draw(text: &str) {
    let columns = crossterm::terminal::size().ok().and_then(|(columns, _)| columns.checked_sub(1)).unwrap_or(79);
    let text: String = crate::command::printable(text).chars().take(columns.into()).collect();
    let _ = write!(std::io::stderr(), "\r{text}\x1b[K");
}
