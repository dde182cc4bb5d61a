//! Terminal output in English and in the language of the user.
//!
//! Pipes, files and checks see English, so a run never depends on the locale. The locale applies only when output is taken
//! for display.

use super::{Process, notice};
use crate::i18n::{Locale, Text, t};
use crate::session::{Chunk, Input, Session, TerminalId};
use std::sync::Arc;

/// A piece of terminal output.
#[derive(Clone, Debug)]
pub(crate) struct Output {
    /// The English rendering, until a timeline has recorded it in the user's language.
    pub chunk: Chunk,
    /// The message it was rendered from, if the lab wrote it.
    pub message: Option<Arc<Text>>,
}

impl Output {
    pub(in crate::session) fn render(self, locale: Locale) -> Chunk {
        match self.message {
            Some(message) if locale != Locale::ENGLISH => Chunk { text: message.render(locale), ..self.chunk },
            _ => self.chunk,
        }
    }
}

impl Session {
    /// The index and text of the recorded input that a terminal is running.
    pub(in crate::session) fn running_input(&self, id: TerminalId) -> Option<(usize, &str)> {
        let mut scripts = self.inputs.iter().enumerate().rev().filter_map(|(index, entry)| match &entry.input {
            Input::Typed { terminal, text } if *terminal == id => Some((index, text.as_str())),
            _ => None,
        });
        // Lines that were typed ahead come after the running one.
        scripts.nth(self.terminals[id].inputs.len().saturating_sub(1))
    }

    /// Sets the language of displayed output. Pipes, files, checks and recordings are not affected.
    pub fn set_locale(&mut self, locale: Locale) {
        self.locale = locale;
    }

    /// Takes what a terminal has printed since the last call, in the session's locale.
    pub fn take_output(&mut self, id: TerminalId) -> Vec<Chunk> {
        let chunks = self.take_messages(id).into_iter().map(|output| output.render(self.locale));
        chunks.filter(|chunk| !chunk.text.is_empty()).collect()
    }

    /// Moves the model assumptions of the terminal's docker client, and the ports that its stack exposes, to the world.
    pub(in crate::session) fn take_client_assumptions(&mut self, id: TerminalId) {
        if let Some(Process::Docker { machine, .. }) = self.terminals[id].process.as_mut() {
            machine.assumptions.drain(..).for_each(|message| self.world.env.assume(message));
            for exposed in machine.exposed.drain(..) {
                self.world.env.catalogue.set_stack_ports(&exposed.service, &exposed.image, exposed.ports);
            }
        }
    }

    /// Takes a terminal's output for display, with a notice for each new assumption and each private file that was read.
    pub(crate) fn take_with_notices(&mut self, id: TerminalId) -> Vec<Output> {
        let mut outputs = self.take_messages(id);
        let terminal = &self.terminals[id];
        // Progress bars redraw the last lines, and would overwrite a notice.
        if terminal.docker_client().is_some() && !terminal.follows() && terminal.asks().is_none() {
            return outputs;
        }
        let assumptions = &self.world.env.assumptions;
        let announced = self.terminals.announce(id, assumptions.len());
        let notes = self.world.env.notes_from(announced).into_iter();
        let mut messages: Vec<Text> = notes.map(|message| t!(assume_notice, message)).collect();
        messages.extend(self.take_import_notices());
        let notices = messages.into_iter().map(|message| {
            let message = notice(message);
            Output { chunk: Chunk { stderr: true, text: message.to_string() }, message: Some(message.into()) }
        });
        // An unfinished line, such as a prompt, stays last.
        let at = outputs.iter().rposition(|output| output.chunk.text.ends_with('\n')).map_or(0, |last| last + 1);
        outputs.splice(at..at, notices);
        outputs
    }

    /// Takes a terminal's output with its messages.
    pub(crate) fn take_messages(&mut self, id: TerminalId) -> Vec<Output> {
        std::mem::take(&mut self.terminals[id].output)
    }
}
