//! The user's prompt at any moment: after reopening, rewinding and forking, in every front end.

use super::Timeline;
use crate::net::HostId;
use crate::session::{Terminal, TerminalId};

impl Timeline {
    /// The terminal that has the host, folder and variables of the prompt `id` at the viewed moment. Before `id` was
    /// opened, that is the one in which the user worked then. `None` stands for a new login.
    pub(super) fn prompt_source(&self, id: TerminalId) -> Option<&Terminal> {
        let session = self.session();
        if !self.head.user_terminals.contains(id) {
            return session.terminals.get(id.0);
        }
        // The first step of a scenario looks like a user's script until the second one starts.
        let earlier = session.user_terminal().filter(|terminal| self.head.user_terminals.contains(terminal.id));
        session.terminals.get(id.0).or(earlier)
    }

    /// Returns a terminal of the present in which the user goes on where they left off.
    pub(crate) fn resume_prompt(&mut self, width: Option<u16>) -> TerminalId {
        let Some(last) = self.head.user_terminal() else { return self.open_prompt(None, width) };
        let id = last.id;
        if !last.is_idle() || last.exited || last.shell.exits_on_error() {
            return self.open_prompt(Some(id), width);
        }
        // A front end with a screen sets the exact width once it knows it.
        if last.width.is_some() != width.is_some() {
            self.head.resize(id, width);
        }
        id
    }

    /// Forks, and returns the name of the kept branch and a new terminal that takes over from the prompt `id`. A command
    /// that was running there goes on.
    pub(crate) fn fork_with_new_prompt(&mut self, id: TerminalId, width: Option<u16>) -> (String, TerminalId) {
        let past_shell = self.past_shell(id).cloned();
        let source = self.prompt_source(id).map(|terminal| terminal.id);
        let host = self.looked_at(id).1;
        let kept = self.fork();
        let terminal = self.head.open(host, width);
        self.head.hand_over(terminal, source);
        self.restore_shell(terminal, past_shell);
        (kept, terminal)
    }

    fn open_prompt(&mut self, source: Option<TerminalId>, width: Option<u16>) -> TerminalId {
        let host = source.map_or(HostId(0), |source| self.head.terminal(source).prompt_host());
        let id = self.head.open(host, width);
        self.head.hand_over(id, source);
        id
    }
}
