//! A one-line progress bar on stderr, drawn only on a terminal.

use crate::command::{is_dumb_terminal, printable};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};
use std::time::Duration;

const LONG_RUN: Duration = Duration::from_secs(2);

/// The bar is erased when this is dropped.
pub struct Progress {
    bar: ProgressBar,
    is_wanted: bool,
    failed: usize,
}

impl Progress {
    /// A bar for jobs. Unless it `counts_runs`, they are seeds, which can fail.
    pub fn new(label: &str, total: usize, quiet: bool, counts_runs: bool) -> Self {
        let status = if counts_runs { "{pos}/{len} runs" } else { "{pos}/{len} seeds, {prefix} failed" };
        let progress = Self::hidden(label, total, quiet, status);
        progress.show();
        progress
    }

    pub fn advance(&mut self, failed: bool) {
        if failed {
            self.failed += 1;
            self.bar.set_prefix(self.failed.to_string());
        }
        self.bar.inc(1);
    }

    /// A bar for the virtual seconds of one run. It appears only if the run takes a while.
    pub fn of_run(label: &str, seconds: usize, quiet: bool) -> Self {
        Self::hidden(label, seconds, quiet, "{percent}% of the virtual time")
    }

    pub fn reach(&self, second: usize) {
        if self.bar.is_hidden() && self.bar.elapsed() >= LONG_RUN {
            self.show();
        }
        self.bar.set_position(second as u64);
    }

    fn hidden(label: &str, total: usize, quiet: bool, status: &str) -> Self {
        let template = format!("[{{bar:20}}] {status}, {{eta}} left  {{wide_msg}}");
        let style = ProgressStyle::with_template(&template).expect("the template is valid").progress_chars("#-");
        let bar = ProgressBar::with_draw_target(Some(total as u64), ProgressDrawTarget::hidden())
            .with_style(style)
            .with_prefix("0")
            .with_message(printable(label).to_string())
            .with_finish(ProgressFinish::AndClear);
        Self { bar, is_wanted: !quiet && !is_dumb_terminal(), failed: 0 }
    }

    fn show(&self) {
        if self.is_wanted {
            self.bar.set_draw_target(ProgressDrawTarget::stderr_with_hz(10));
        }
    }
}
