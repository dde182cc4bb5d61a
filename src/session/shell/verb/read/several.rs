//! Parses `kill` and `boot` with several names.

use super::{KillTarget, LabCommand, ParseResult, Reader};
use crate::i18n::t;

impl Reader<'_> {
    /// Whether the line is a `kill` or a `boot` with a second name.
    pub(in super::super) fn has_several_names(&self) -> bool {
        let [verb, first, second, ..] = &self.args[..] else { return false };
        matches!(verb.text.as_str(), "kill" | "boot") && !first.text.starts_with('%') && second.text != "daemon"
    }

    pub(in super::super) fn several(&mut self) -> ParseResult<LabCommand> {
        let is_kill = self.take().is_some_and(|verb| verb.text == "kill");
        self.verb = if is_kill { "kill" } else { "boot" };
        self.no_operators()?;
        let mut names = Vec::new();
        while names.is_empty() || self.peek().is_some_and(|word| word != "daemon") {
            let span = self.args[self.next].span;
            let name = if is_kill { self.task(t!(argument_host_or_task))? } else { self.host()? };
            if names.contains(&name) {
                return Err(self.error(span, t!(argument_twice, name)));
            }
            names.push(name);
        }
        let daemon = self.daemon()?;
        let mut verbs = Vec::new();
        for name in names {
            let text = format!("{} {name}{}", self.verb, if daemon { " daemon" } else { "" });
            let verb = match (is_kill, daemon) {
                (true, true) => LabCommand::Kill { target: KillTarget::Daemon(name) },
                (true, false) => LabCommand::Kill { target: KillTarget::Named(name) },
                (false, _) => LabCommand::Boot { host: name, daemon },
            };
            verbs.push((verb, text));
        }
        self.finish(LabCommand::Each(verbs))
    }
}
