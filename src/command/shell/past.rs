//! Lines that are typed while the past or a trial is viewed.

use super::{COMMAND_LIMIT, PromptInput, ShellFrontend, stdout};
use crate::engine::Duration;
use crate::i18n::t;
use crate::session::{Session, Stop, TerminalId};

impl ShellFrontend<'_> {
    /// Asks the user whether to branch from the past. A script must use `fork` explicitly.
    pub(super) fn confirm_fork(&mut self) -> bool {
        if !self.interactive {
            return false;
        }
        let now = self.timeline.now();
        let question = t!(prompt_fork_question, now).render(self.timeline.locale()) + " [y/N] ";
        let answer = match &mut self.tty {
            Some(tty) => match tty.ask(&question) {
                PromptInput::Line(answer) => answer,
                PromptInput::Interrupt { .. } | PromptInput::Detach | PromptInput::End => String::new(),
            },
            None => {
                out!("{question}");
                stdout::flush();
                self.read_line().ok().flatten().unwrap_or_default()
            }
        };
        matches!(answer.trim(), "y" | "Y" | "yes")
    }

    /// Runs a read-only command in a copy of the past session.
    pub(super) fn run_in_past(&mut self, mut session: Session, terminal: TerminalId) {
        let mut deadline = session.world().now() + COMMAND_LIMIT;
        let mut has_failed_to_save = false;
        loop {
            let now = session.world().now();
            let stop = session.run_terminal(terminal, now + Duration::from_secs(1));
            self.show(&session.take_output(terminal));
            has_failed_to_save |= !self.save(&session.take_exports(), &session.take_saves());
            match stop {
                Stop::Idle => break,
                Stop::NeedsFile => {
                    session.refuse_file_requests(&t!(prompt_no_input_in_past).render(self.timeline.locale()))
                }
                Stop::Broken(text) => {
                    errln!("{text}");
                    break;
                }
                Stop::Reached if self.interrupted() || now >= deadline => {
                    session.interrupt(terminal);
                    deadline = now + COMMAND_LIMIT;
                }
                Stop::Reached => {}
            }
        }
        match &mut self.trial {
            Some(trial) => trial.timeline.finish_aside(trial.terminal, &session, terminal),
            None => self.timeline.finish_aside(self.terminal, &session, terminal),
        }
        self.autosave();
        self.status = Some(if has_failed_to_save { 1 } else { session.terminal(terminal).status });
    }
}
