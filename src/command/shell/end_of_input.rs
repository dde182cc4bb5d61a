//! What Ctrl-D and the end of a script do.

use super::ShellFrontend;

impl ShellFrontend<'_> {
    /// Returns whether there was an `ssh` session to leave.
    pub(super) fn leave_ssh_session(&mut self) -> bool {
        let terminal = self.timeline.present().terminal(self.terminal);
        terminal.is_idle() && terminal.is_in_ssh_session() && !self.timeline.is_past() && self.enter("exit")
    }

    /// Runs the EXIT trap, if there is one, and returns the exit status.
    pub(super) fn end_of_input(&mut self) -> u8 {
        let terminal = self.timeline.present().terminal(self.terminal);
        if terminal.is_idle() && terminal.has_exit_trap() {
            while self.leave_ssh_session() {}
            self.enter("exit");
        }
        self.status()
    }
}
