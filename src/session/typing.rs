//! Typing at the prompt: the prompt's text, completion, history, Ctrl-C and Ctrl-D, hints after a mistake, and which lines
//! are read-only.
//!
//! This file records typed lines, applies the notes and markers among them, and passes them to a terminal. The grammar
//! of a line is in `shell`, and `interpreter` runs it.

pub(super) mod complete;
pub(super) mod hint;
pub mod history;
pub(crate) mod keyboard;
pub(crate) mod mistakes;
pub(super) mod prompt;
pub(super) mod read_only;
pub(super) mod suggestion;

use super::shell::{self, ShellError};
use super::{Directive, Handover, Input, Marker, PreparedLine, Session, TerminalId};

impl Session {
    /// Types lines at a terminal's prompt.
    ///
    /// # Errors
    ///
    /// Fails on a syntax error, leaving the session unchanged.
    pub fn type_lines(&mut self, id: TerminalId, text: &str) -> Result<(), ShellError> {
        shell::check_syntax(text)?;
        self.submit(id, text);
        Ok(())
    }

    /// Like [`Self::type_lines`], for lines whose syntax has been checked.
    pub(crate) fn submit(&mut self, id: TerminalId, text: &str) {
        match Directive::parse(text) {
            Some(Directive::Restrict | Directive::Rules(_) | Directive::ParsedMatching | Directive::Extensions(_)) => {
                self.start_lines(id, &Marker::PlainNote.append_to(text), None)
            }
            _ if Handover::parse(text).is_some() => self.start_lines(id, &Marker::PlainNote.append_to(text), None),
            None if self.ends_earlier_model(text) => {
                self.start_lines(id, &Marker::CurrentModel.append_to(text), None);
            }
            _ => self.start_lines(id, text, None),
        }
    }

    /// Types lines from a lesson's setup or a recording. They may start a restriction, and may not access real files.
    pub(crate) fn type_stored_lines(&mut self, id: TerminalId, text: &str) -> Result<(), ShellError> {
        self.distrust_next_line(id);
        if let Err(error) = shell::check_syntax(text) {
            shell::parse_earlier_script(text).map_err(|_| error)?;
        }
        self.start_lines(id, text, None);
        Ok(())
    }

    /// Like [`Self::submit`], but does not parse `text`. A replay parses it, so the two must mean the same.
    pub(crate) fn submit_prepared(&mut self, id: TerminalId, text: &str, prepared: PreparedLine) {
        self.start_lines(id, text, Some(prepared));
    }

    pub(super) fn start_lines(&mut self, id: TerminalId, text: &str, prepared: Option<PreparedLine>) {
        let host = self.terminals[id].host;
        self.record_input(Input::Typed { terminal: id, text: text.into() });
        if let Some(handover) = Handover::parse(text) {
            return self.apply_handover(id, handover);
        }
        if Marker::SettingsRequired.is_in(text) {
            self.require_settings();
        }
        self.update_restriction(id, text);
        let directive = Directive::parse(text);
        self.select_model(id, text, directive.as_ref());
        if let Some(directive) = directive {
            self.lesson_limits.apply(id, directive);
        }
        let lines = self.begin_lines(host, text);
        self.terminals[id].start(self.inputs.len() - 1, text, lines.into(), prepared, &self.world.env.rules);
        self.terminals.mark_busy(id);
        self.run_terminals();
    }
}
