//! What Ctrl-D and the end of a script do.

use super::ShellFrontend;
use crate::engine::{Duration, Time, limits};
use crate::session::keyboard::EndOfInput;
use crate::session::{Session, Stop};

impl ShellFrontend<'_> {
    /// Returns whether there was an `ssh` session to leave.
    pub(super) fn leave_ssh_session(&mut self) -> bool {
        self.timeline.present().is_idle(self.terminal)
            && self.timeline.end_of_input(self.terminal) == EndOfInput::InnerShell
            && self.enter("exit")
    }

    /// Lets the background loads of a script finish, and stops those without an end, so that their summaries appear.
    fn finish_loads(&mut self) {
        let (id, status) = (self.terminal, self.status());
        // The loads of an opened recording keep running.
        let since = self.earlier_inputs;
        let is_waiting =
            |session: &Session| session.background_loads_since(id, since).any(|(_, load)| !load.is_endless());
        if self.interactive || self.lesson.is_some() || self.timeline.is_past() || !self.timeline.present().is_idle(id)
        {
            return;
        }
        let limit = Time::ZERO + limits::MAX_DURATION;
        while is_waiting(self.timeline.present()) && self.timeline.now() < limit && !self.interrupted() {
            let until = (self.timeline.now() + Duration::from_minutes(1)).min(limit);
            if let Stop::Broken(text) = self.timeline.run_and(until, is_waiting) {
                errln!("{text}");
                self.status = Some(1);
                return;
            }
            self.show_output();
            self.autosave();
        }
        let numbers: Vec<_> =
            self.timeline.present().background_loads_since(id, since).map(|(number, _)| number.to_string()).collect();
        if !numbers.is_empty() {
            self.enter(&format!("load stop {}", numbers.join(" ")));
            self.status = Some(status.into());
        }
    }

    /// Runs the EXIT trap, if there is one, and returns the exit status.
    pub(super) fn end_of_input(&mut self) -> u8 {
        let terminal = self.timeline.present().terminal(self.terminal);
        if terminal.is_idle() && terminal.has_exit_trap() {
            while self.leave_ssh_session() {}
            self.enter("exit");
        }
        self.finish_loads();
        self.status()
    }
}
