//! Tells the user's terminal from those of `--share`, a lesson, a scenario's steps and faults that were typed ahead.
//!
//! Recordings do not state a terminal's purpose, so it is derived from the inputs, which works for every release.

use crate::net::HostId;
use crate::session::{Directive, Handover, Input, Session, Terminal, TerminalId};

/// The terminals without a width in which lines were typed before the user had any other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Piped {
    #[default]
    None,
    /// A script or a pipe, which is the user's.
    One(TerminalId),
    /// The steps of a scenario, or the clients of `serve`.
    Steps,
}

#[derive(Clone, Debug, Default)]
pub(in crate::session) struct UserTerminals {
    /// Those that have had a width or a [`Handover`], and a student's. The most recently used comes last.
    known: Vec<TerminalId>,
    piped: Piped,
}

impl UserTerminals {
    /// Notes an input that is about to be applied to these terminals.
    pub(in crate::session) fn observe(&mut self, input: &Input, terminals: &[Terminal]) {
        match input {
            Input::Open { width: Some(_), .. } => self.known.insert(0, TerminalId(terminals.len())),
            Input::Resize { terminal, width: Some(_) } if self.known.is_empty() => self.select(*terminal),
            Input::Typed { terminal, text } => self.observe_line(&terminals[terminal.0], text, terminals.len()),
            _ => {}
        }
    }

    fn observe_line(&mut self, terminal: &Terminal, text: &str, terminal_count: usize) {
        if matches!(Directive::parse(text), Some(Directive::Begin { .. })) {
            // The student's terminal is the last one opened before the lesson begins.
            self.piped = Piped::Steps;
            self.select(TerminalId(terminal_count - 1));
        } else if self.known.contains(&terminal.id) || Handover::parse(text).is_some() {
            self.select(terminal.id);
        } else if self.known.is_empty() && self.piped != Piped::One(terminal.id) && !text.starts_with("share ") {
            let is_first = self.piped == Piped::None && terminal.host == HostId(0);
            self.piped = if is_first { Piped::One(terminal.id) } else { Piped::Steps };
        }
    }

    fn select(&mut self, id: TerminalId) {
        self.known.retain(|other| *other != id);
        self.known.push(id);
    }

    pub(in crate::session) fn contains(&self, id: TerminalId) -> bool {
        self.known.contains(&id) || self.piped == Piped::One(id)
    }

    /// Whether lines were typed at several terminals before the user had one, as the steps of a scenario are.
    pub(in crate::session) fn has_steps(&self) -> bool {
        self.piped == Piped::Steps
    }

    /// Whether a new terminal of this width would count as the user's without a [`Handover`].
    fn recognises(&self, width: Option<u16>) -> bool {
        width.is_some() || (self.known.is_empty() && self.piped == Piped::None)
    }
}

impl Session {
    /// The terminal in which the user last worked. It may be busy or have exited.
    pub(crate) fn user_terminal(&self) -> Option<&Terminal> {
        match (self.user_terminals.known.last(), self.user_terminals.piped) {
            (Some(&id), _) | (None, Piped::One(id)) => self.terminals.get(id.0),
            (None, Piped::None | Piped::Steps) => None,
        }
    }

    /// Makes a new terminal the user's, with the shell of `source`. Records nothing if a replay needs nothing.
    pub(in crate::session) fn hand_over(&mut self, id: TerminalId, source: Option<TerminalId>) {
        let new = self.terminal(id);
        let source = source.filter(|source| !self.terminal(*source).shell.successor().is_set_up_like(&new.shell));
        if source.is_some() || !self.user_terminals.recognises(new.width) {
            self.start_lines(id, &Handover(source.unwrap_or(id)).to_string(), None);
        }
    }

    /// One that names no terminal, or is given to a busy one, comes from an edited file and has no effect.
    pub(in crate::session) fn apply_handover(&mut self, id: TerminalId, Handover(source): Handover) {
        if let Some(source) = self.terminals.get(source.0)
            && self.is_idle(id)
        {
            self.terminals[id] = source.successor(id, self.terminal(id).width);
        }
    }
}
