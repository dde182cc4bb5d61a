//! What an exercise keeps from its student: lab commands, time travel, the repairs of `why` and features that Swarm lacks.
//!
//! This file restricts a session to the tools of a real operator, for troubleshooting exercises.
//! A restricted session refuses the lab commands that inject or lift faults or that show the actual state, and its
//! timeline cannot be rewound. [`Directive::Restrict`] starts the restriction, if a lesson or a replay types it at the only
//! terminal, and [`Directive::Submit`] at that terminal ends it. They are inputs, so a replay refuses the same commands.
//! Front ends must not draw the world while [`Timeline::is_restricted`] holds.

pub(crate) mod lesson_limits;

use super::shell::verb::{LabCommand, parse_command};
use super::{Directive, Input, Recording, Session, TerminalId, Timeline};
use crate::i18n::{Text, t};

/// The lab commands that remain: moving between hosts, waiting, sending requests, and a host's power button.
const ALLOWED: [&str; 11] = ["on", "ssh", "wait", "open", "load", "boot", "stop", "put", "save", "mark", "help"];

#[derive(Clone, Copy, Debug)]
pub(super) struct Restriction {
    /// The terminal that started it, and the only one that may write notes.
    supervisor: TerminalId,
    /// The position at which it started. Earlier input and output are never shown.
    began: u64,
    /// The position at which it ended.
    ended: Option<u64>,
}

/// The condition with which `systemctl start` waits for a host's daemon.
pub(super) fn daemon_is_up(host: &str) -> String {
    format!("truth.hosts.exists(h, h.name == '{host}' && h.daemon)")
}

impl Session {
    /// Whether only the tools of a real operator are available.
    pub fn is_restricted(&self) -> bool {
        self.restriction.is_some_and(|restriction| restriction.ended.is_none())
    }

    /// Starts or ends the restriction if the input that was just recorded asks for that.
    pub(super) fn update_restriction(&mut self, id: TerminalId, text: &str) {
        let position = self.position();
        match (&mut self.restriction, Directive::parse(text)) {
            (None, Some(Directive::Restrict)) if self.terminals.len() == 1 => {
                self.restriction = Some(Restriction { supervisor: id, began: position, ended: None });
            }
            (Some(Restriction { supervisor, ended: ended @ None, .. }), Some(Directive::Submit))
                if *supervisor == id =>
            {
                *ended = Some(position);
            }
            _ => {}
        }
    }

    /// Drops the restriction without an input. Only for a copy that is never recorded.
    pub(crate) fn drop_restriction(&mut self) {
        self.restriction = None;
    }

    /// Whether a lab command of this name may be offered.
    pub(super) fn offers(&self, name: &str) -> bool {
        !self.is_restricted() || ALLOWED.contains(&name)
    }

    /// What replaces a page of `help` that would recommend a refused command.
    pub(super) fn restricted_help(&self, topic: Option<&str>) -> Option<Text> {
        let text = match topic {
            _ if !self.is_restricted() => return None,
            None => t!(restricted_tools),
            Some("wait") => t!(restricted_wait),
            Some("mark") => t!(restricted_mark),
            Some(name) if self.offers(name) => return None,
            Some(name) => refused(name),
        };
        Some(text.line())
    }

    /// Fails if the restriction or the lesson forbids a lab command.
    pub(super) fn check_allowed(&self, id: TerminalId, text: &str) -> Result<(), Text> {
        self.refusal(id, text).or_else(|| self.lesson_limits.refusal(text)).map_or(Ok(()), Err)
    }

    fn refusal(&self, id: TerminalId, text: &str) -> Option<Text> {
        let restriction = self.restriction.filter(|_| self.is_restricted())?;
        let name = text.split_whitespace().next().unwrap_or_default();
        match parse_command(text).ok()? {
            LabCommand::Note { .. } if id == restriction.supervisor => None,
            LabCommand::WaitUntil { condition, .. } => {
                let is_systemctl = condition == daemon_is_up(self.world.env.name(self.terminals[id].host));
                (!is_systemctl).then(|| refused("wait until"))
            }
            _ => (!self.offers(name)).then(|| refused(name)),
        }
    }

    /// Whether the input and output at this position belong to the hidden setup.
    pub(super) fn is_setup(&self, position: u64) -> bool {
        self.restriction.is_some_and(|restriction| position <= restriction.began)
    }

    /// Whether history may be rewritten from this position on. What happened under a restriction is final, because
    /// the answer is shown when it ends.
    pub(super) fn may_rewrite(&self, position: u64) -> bool {
        self.restriction.is_none_or(|restriction| restriction.ended.is_some_and(|ended| position >= ended))
    }
}

pub(super) fn refused(name: &str) -> Text {
    t!(restricted_command, name)
}

impl Timeline {
    /// Whether the present is [restricted](Session::is_restricted). Seeking, undo and forking then do nothing.
    pub fn is_restricted(&self) -> bool {
        self.present().is_restricted()
    }
}

impl Recording {
    /// The number of inputs that precede a restriction, or 0 if there is none.
    pub(crate) fn hidden_inputs(&self) -> usize {
        self.inputs.iter().position(|entry| starts_restriction(&entry.input)).unwrap_or(0)
    }

    /// Whether the recording ends while it is [restricted](Session::is_restricted), so that its setup must not be shown.
    pub fn is_restricted(&self) -> bool {
        let mut inputs = self.inputs.iter().map(|entry| &entry.input).skip_while(|input| !starts_restriction(input));
        let Some(Input::Typed { terminal, .. }) = inputs.next() else { return false };
        let release = Input::Typed { terminal: *terminal, text: Directive::Submit.to_string() };
        !inputs.any(|input| *input == release)
    }
}

fn starts_restriction(input: &Input) -> bool {
    Directive::of(input) == Some(Directive::Restrict)
}
