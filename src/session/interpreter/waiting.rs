//! Timers for `sleep` and `wait`, bounded by the maximum duration of a run.

use crate::engine::limits::MAX_DURATION;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::session::terminal::Process;
use crate::session::{Session, TerminalId};
use crate::shell::Pid;

impl Session {
    /// Puts a shell process to sleep. Several can sleep at once.
    pub(in crate::session) fn sleep(&mut self, id: TerminalId, pid: Pid, duration: Duration) {
        if duration > self.remaining_time() {
            let message = self.wait_too_long_error();
            self.terminals[id].announce(message);
            return self.terminals[id].shell.finish(pid, 1);
        }
        let client = self.terminals.new_client(id);
        self.terminals[id].sleepers.push((client, pid));
        self.world.client_timer(client, 0, duration);
    }

    /// The virtual time that remains before the limit.
    pub(in crate::session) fn remaining_time(&self) -> Duration {
        Time::ZERO.saturating_add(MAX_DURATION).since(self.world.now())
    }

    /// The error for a wait that would pass the limit.
    pub(in crate::session) fn wait_too_long_error(&self) -> Text {
        t!(wait_too_long, limit = MAX_DURATION)
    }

    /// Blocks the terminal for `duration`.
    pub(in crate::session) fn pass_time(&mut self, id: TerminalId, duration: Duration) {
        let client = self.terminals.new_client(id);
        self.terminals[id].process = Some(Process::Sleep { client });
        self.world.client_timer(client, 0, duration);
    }
}
