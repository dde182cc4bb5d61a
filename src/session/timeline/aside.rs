//! Runs read-only lines in a copy of the past, and keeps what they set: the host, the folder, variables and marks.
//!
//! The copy is discarded and its lines are not recorded, so the shell state is stored separately. That state is dropped
//! on returning to the present, and carried over into a fork.

use super::Timeline;
use crate::session::{Session, Terminal, TerminalId};
use crate::shell::quote;

impl Timeline {
    /// The shell state produced by lines entered at `id` while viewing the past.
    pub(super) fn past_shell(&self, id: TerminalId) -> Option<&Terminal> {
        self.past_shell
            .as_ref()
            .filter(|shell| self.is_read_only() && shell.id == id && self.session().has_hosts_of(shell))
    }

    /// The prompt `id` at the viewed moment, ready for a line.
    fn recorded_shell(&self, id: TerminalId) -> Terminal {
        match self.prompt_source(id) {
            Some(terminal) if terminal.id == id && terminal.is_idle() && !terminal.exited => terminal.clone(),
            Some(terminal) => terminal.successor(id, None),
            None => {
                Terminal::new(id, self.head.login_on(self.session().host_or_first(self.head.terminal(id).host)), None)
            }
        }
    }

    /// A copy of the viewed session, with an additional terminal that replaces `id`.
    pub(super) fn start_aside(&self, id: TerminalId) -> (Box<Session>, TerminalId) {
        let mut shell = self.past_shell(id).cloned().unwrap_or_else(|| self.recorded_shell(id));
        let mut session = Box::new(self.session().clone());
        session.is_aside = true;
        session.set_locale(self.locale);
        // The past can be viewed only after a restriction has ended.
        session.drop_restriction();
        // A recorded line that is still running must not save its file a second time.
        session.terminals.iter_mut().for_each(Terminal::distrust_running_line);
        shell.width = self.head.terminal(id).width;
        shell.id = session.open(shell.host, shell.width);
        shell.output.clear();
        let terminal = shell.id;
        session.terminals[terminal] = shell;
        (session, terminal)
    }

    /// Moves the pending saves of a copy to the present, where [`Self::take_saves`] finds them.
    pub(crate) fn keep_saves(&mut self, copy: &mut Session) {
        self.head.saves.append(&mut copy.saves);
    }

    /// Keeps the effects of a line that was entered at `id` and ran in the copy from [`super::EnterOutcome::Aside`].
    pub fn finish_aside(&mut self, id: TerminalId, copy: &Session, terminal: TerminalId) {
        for mark in copy.marks.iter().skip(self.session().marks.len()) {
            self.mark(&mark.name);
        }
        let mut shell = copy.terminal(terminal).clone();
        if shell.is_idle() && !shell.exited {
            shell.id = id;
            let state =
                |terminal: &Terminal| (terminal.host, terminal.dir.clone(), terminal.shell.environment().variables());
            // An unchanged shell keeps following the recorded one when another moment is displayed.
            self.past_shell = (state(&shell) != state(&self.recorded_shell(id))).then_some(shell);
        }
    }

    /// After a fork, enters the lines that give the terminal `id` the state of a [`Self::past_shell`].
    pub(super) fn restore_shell(&mut self, id: TerminalId, past: Option<Terminal>) {
        let Some(past) = past else { return };
        let mut lines = Vec::new();
        let terminal = self.head.terminal(id);
        if terminal.host != past.host {
            lines.push(format!("on {}", self.head.world.env.name(past.host)));
        }
        if terminal.host != past.host || terminal.dir != past.dir {
            lines.push(format!("cd {}", quote(&past.dir)));
        }
        for (name, value) in past.shell.environment().variables() {
            if !["PWD", "OLDPWD"].contains(&name.as_str()) && terminal.shell.environment().get(&name) != Some(&value) {
                lines.push(format!("{name}={}", quote(&value)));
            }
        }
        for line in lines {
            // The only failure is a value that exceeds the length limit of a line.
            let _ = self.enter(id, &line);
        }
    }
}
