//! Detects a script whose state repeats, so that its iterations need not be run.
//!
//! The state of a loop with a counter never repeats. One that uses DNS, other containers or the clock, or that writes files, depends
//! on more than its own state, so it also runs in full.

use crate::engine::{Duration, Time};
use crate::shell::{Pid, Shell};
use crate::swarm::daemon::engine::output::Repeat;

/// The longest cycle that is detected, in sleeps.
const MAX_CYCLE_LEN: usize = 8;
/// Number of sleeps to skip after a failed search, because a loop with a counter never repeats.
const BACKOFF: u32 = 100;

/// A script that has just started to sleep.
#[derive(Clone, Debug)]
pub(super) struct Sleeping {
    pub shell: Shell,
    pub pid: Pid,
    pub duration: Duration,
    /// The complete lines written since the previous sleep, each flagged if it went to stderr.
    output: Vec<(bool, String)>,
}

/// The recent states of a script that has not depended on external state.
#[derive(Clone, Debug, Default)]
pub(super) struct Detector {
    history: Vec<Sleeping>,
    skip: u32,
    /// From this time on, `history` repeats.
    since: Option<Time>,
}

impl Detector {
    pub fn is_repeating(&self) -> bool {
        self.since.is_some()
    }

    /// Records a sleep. If it closes a cycle, returns the log lines that repeat from now on.
    pub fn observe(
        &mut self,
        shell: &Shell,
        (pid, duration): (Pid, Duration),
        output: &[(bool, String)],
        now: Time,
    ) -> Option<Repeat> {
        if self.history.len() > MAX_CYCLE_LEN {
            *self = Self { skip: BACKOFF, ..Self::default() };
        }
        if self.skip > 0 {
            self.skip -= 1;
            return None;
        }
        let same = |old: &Sleeping| (old.pid, old.duration) == (pid, duration) && old.shell == *shell;
        let Some(first) = self.history.iter().position(same) else {
            self.history.push(Sleeping { shell: shell.clone(), pid, duration, output: output.to_vec() });
            return None;
        };
        self.history.drain(..first);
        self.history[0].output = output.to_vec();
        self.since = Some(now);
        let mut repeat = Repeat { from: now, period: Duration::ZERO, lines: Vec::new() };
        for (step, next) in self.history.iter().zip(self.history.iter().cycle().skip(1)) {
            repeat.period += step.duration;
            for (stderr, text) in &next.output {
                repeat.lines.extend(text.split_terminator('\n').map(|line| (repeat.period, *stderr, line.into())));
            }
        }
        Some(repeat)
    }

    /// Clears the history. If the script was in a cycle, returns its current state and the end of its sleep.
    pub fn reset(&mut self, now: Time) -> Option<(Sleeping, Time)> {
        let history = std::mem::take(&mut self.history);
        let since = self.since.take()?;
        let period: i64 = history.iter().map(|step| step.duration.as_nanos()).sum();
        let mut end = since + Duration::from_nanos((now - since).as_nanos() / period * period);
        history.into_iter().find_map(|step| {
            end += step.duration;
            (end > now).then_some((step, end))
        })
    }
}
