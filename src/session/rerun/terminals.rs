//! Gives the inputs of one session to another, whose terminals may be numbered differently or still be busy.

use crate::session::{Handover, Input, Session, Terminal, TerminalId};

/// The variant's terminal for each terminal of the original.
#[derive(Clone, Debug, Default)]
pub(super) struct TerminalMap(pub(super) Vec<TerminalId>);

impl TerminalMap {
    pub(super) fn get(&self, original: TerminalId) -> TerminalId {
        self.0[original.0]
    }

    /// Makes a copy of `prompt` the variant's terminal for `original`. The command that runs in the earlier one goes on.
    pub(super) fn replace(&mut self, variant: &mut Session, original: TerminalId, prompt: &Terminal) {
        let id = variant.open(prompt.host, prompt.width);
        if variant.has_hosts_of(prompt) {
            variant.terminals[id] = prompt.clone();
            variant.terminals[id].id = id;
        }
        self.0[original.0] = id;
    }

    /// Applies an input of the original to the variant.
    pub(super) fn apply(&mut self, variant: &mut Session, mut input: Input) {
        if let Input::Typed { text, .. } = &mut input
            && let Some(Handover(source)) = Handover::parse(text)
            && let Some(source) = self.0.get(source.0)
        {
            *text = Handover(*source).to_string();
        }
        match &mut input {
            Input::Open { .. } => self.0.push(TerminalId(variant.terminals.len())),
            Input::Typed { terminal, .. }
            | Input::Resize { terminal, .. }
            | Input::Interrupt { terminal }
            | Input::LocalFile { terminal, .. } => *terminal = self.get(*terminal),
            Input::Put { .. } => {}
        }
        // The only failure is a syntax error, and the original has parsed the same line.
        let _ = variant.apply_recorded(&input);
    }
}
