//! The journal: a transcript of everything typed and printed up to the viewed time.

use super::Timeline;
use crate::docker::PromptKind;
use crate::i18n::{Locale, Text, t};
use crate::net::HostId;
use crate::session::shell::verb::overview;
use crate::session::terminal::notice;
use crate::session::terminal::output::Output;
use crate::session::{Chunk, Handover, Input, Marker, Prompt, Session, TerminalId};
use std::sync::Arc;

/// An item of the transcript.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JournalItem {
    /// A typed line, with its prompt.
    Typed(Prompt, String),
    /// Output.
    Printed(Chunk),
}

/// A terminal's host, and whether it echoes the input that its command is reading.
#[derive(Clone, Copy, Debug)]
pub(super) struct TerminalState {
    host: HostId,
    echoes: bool,
}

/// Whether a terminal echoes the input that its command is reading. Secrets are not echoed.
pub(super) fn echoes(session: &Session, id: TerminalId) -> bool {
    session.terminal(id).asks().is_some_and(|prompt| prompt != PromptKind::Secret)
}

#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub position: u64,
    terminal: TerminalId,
    item: JournalItem,
    /// Kept so that the scrollback can be rendered again in another language.
    message: Option<Arc<Text>>,
    locale: Locale,
}

impl Timeline {
    /// Sets the language of displayed output, including the scrollback. Pipes, files, checks and recordings are not affected.
    pub fn set_locale(&mut self, locale: Locale) {
        if std::mem::replace(&mut self.locale, locale) != locale {
            self.render_journal();
        }
    }

    /// Renders the scrollback in the present language.
    pub(super) fn render_journal(&mut self) {
        for entry in self.journal.iter_mut().filter(|entry| entry.locale != self.locale) {
            let entry = Arc::make_mut(entry);
            entry.locale = self.locale;
            if let (JournalItem::Printed(chunk), Some(message)) = (&mut entry.item, &entry.message) {
                chunk.text = message.render(self.locale);
            }
        }
    }

    fn record(&mut self, position: u64, terminal: TerminalId, item: JournalItem, message: Option<Arc<Text>>) {
        self.journal.push(Arc::new(Entry { position, terminal, item, message, locale: self.locale }));
    }

    /// The language of displayed output.
    pub fn locale(&self) -> Locale {
        self.locale
    }

    /// Makes `help` list the lesson commands first. Like the locale, this affects only what is displayed.
    pub fn set_in_lesson(&mut self, in_lesson: bool) {
        self.in_lesson = in_lesson;
    }

    pub(crate) fn is_in_lesson(&self) -> bool {
        self.in_lesson
    }

    /// Adds a hint about `put` to errors about a missing file for which `is_real_file` holds. It affects only the display.
    pub fn suggest_put(&mut self, is_real_file: fn(&str) -> bool) {
        self.is_real_file = is_real_file;
    }

    /// Takes what a terminal of the present has printed since the last call.
    pub fn take_output(&mut self, id: TerminalId) -> Vec<Chunk> {
        self.take_messages(id).into_iter().map(|output| output.chunk).collect()
    }

    /// Like [`Self::take_output`], with the message from which each chunk was rendered.
    pub(crate) fn take_messages(&mut self, id: TerminalId) -> Vec<Output> {
        let mut outputs = self.head.take_with_notices(id);
        let errors = outputs.iter().filter(|output| output.chunk.stderr).flat_map(|output| output.chunk.text.lines());
        let hint = errors
            .filter_map(|line| self.head.missing_path(id, line))
            .find(|path| (self.is_real_file)(path))
            .map(|path| t!(put_hint, path = if path.contains(' ') { format!("'{path}'") } else { path.to_owned() }));
        if let Some(message) = hint.map(notice) {
            outputs.push(Output {
                chunk: Chunk { stderr: true, text: message.to_string() },
                message: Some(message.into()),
            });
        }
        self.record_output(id, outputs, self.head.position())
    }

    /// Adds what the terminals other than `id` have printed to the journal.
    pub(crate) fn take_other_output(&mut self, id: TerminalId) {
        for other in (0..self.head.terminals.len()).map(TerminalId).filter(|other| *other != id) {
            let outputs = self.head.take_messages(other);
            self.record_output(other, outputs, self.head.position());
        }
    }

    /// Renders output for display and adds it to the journal.
    fn record_output(&mut self, terminal: TerminalId, outputs: Vec<Output>, position: u64) -> Vec<Output> {
        let mut rendered = Vec::new();
        for mut output in outputs.into_iter().filter(|output| !output.chunk.text.is_empty()) {
            // Reordered here and not in the session, whose output must be the same when it is replayed without the lesson.
            if self.in_lesson && output.message.as_deref().is_some_and(|message| *message == overview(false)) {
                let help = overview(true);
                (output.chunk.text, output.message) = (help.to_string(), Some(help.into()));
            }
            let (message, chunk) = (output.message.clone(), output.render(self.locale));
            self.record(position, terminal, JournalItem::Printed(chunk.clone()), message.clone());
            rendered.push(Output { chunk, message });
        }
        rendered
    }

    /// A terminal's output up to the viewed time.
    #[cfg(feature = "internals")]
    pub fn scrollback(&self, id: TerminalId) -> impl Iterator<Item = &Chunk> {
        self.journal().filter_map(move |(terminal, item)| match item {
            JournalItem::Printed(chunk) if terminal == id => Some(chunk),
            _ => None,
        })
    }

    /// The input and output of all terminals up to the viewed time.
    pub fn journal(&self) -> impl Iterator<Item = (TerminalId, &JournalItem)> {
        self.journal_with_messages().map(|(terminal, item, _)| (terminal, item))
    }

    /// Like [`Self::journal`], with the message from which an item was rendered.
    pub(crate) fn journal_with_messages(&self) -> impl Iterator<Item = (TerminalId, &JournalItem, Option<&Text>)> {
        let position = self.session().position();
        let past = self.journal.iter().take_while(move |entry| entry.position <= position);
        past.filter(|entry| !self.head.is_setup(entry.position))
            .map(|entry| (entry.terminal, &entry.item, entry.message.as_deref()))
    }

    pub(super) fn record_input(&mut self, terminal: TerminalId, prompt: Prompt, text: &str) {
        self.record(self.head.position(), terminal, JournalItem::Typed(prompt, text.to_owned()), None);
    }

    /// Records a line of input that a command has read.
    pub(super) fn record_echo(&mut self, terminal: TerminalId, line: &[u8], position: u64) {
        // Control keys are not echoed.
        let Some(text) = std::str::from_utf8(line).ok().filter(|text| text.ends_with('\n')) else { return };
        let text = text.to_owned();
        let item = JournalItem::Printed(Chunk { stderr: false, text });
        self.record(position, terminal, item, None);
    }

    /// Records the input and output of one replay step. `inputs` counts the inputs already recorded, and `previous` holds
    /// the terminals' previous states.
    pub(super) fn record_replay_step(
        &mut self,
        session: &mut Session,
        inputs: &mut usize,
        previous: &mut Vec<TerminalState>,
    ) {
        let position = session.position();
        for entry in &session.inputs[*inputs..] {
            let before = |terminal: &TerminalId| previous.get(terminal.0).copied();
            match &entry.input {
                Input::Typed { terminal, text } if Handover::parse(text).is_none() => {
                    let host =
                        before(terminal).map_or_else(|| session.terminal(*terminal).host, |previous| previous.host);
                    let item = JournalItem::Typed(Prompt::of(&session.world, host), Marker::strip_all(text).into());
                    self.record(position, *terminal, item, None);
                }
                Input::LocalFile { terminal, content: Ok(line) }
                    if before(terminal).is_some_and(|previous| previous.echoes) =>
                {
                    self.record_echo(*terminal, line, position);
                }
                _ => {}
            }
        }
        *inputs = session.inputs.len();
        *previous = session
            .terminals
            .iter()
            .map(|terminal| TerminalState { host: terminal.host, echoes: echoes(session, terminal.id) })
            .collect();
        for terminal in session.terminals.iter_mut() {
            self.record_output(terminal.id, std::mem::take(&mut terminal.output), position);
        }
    }
}
