//! Parses `link`, for one link, for those of a host, and for those between groups.

use super::super::{LinkChange, LinkSettings};
use super::{LabCommand, LinkState, ParseResult, Reader, Share};
use crate::engine::Duration;
use crate::i18n::t;

fn is_setting(word: &str) -> bool {
    word.contains('=') || matches!(word, "up" | "down" | "ok")
}

impl Reader<'_> {
    pub(super) fn link(&mut self) -> ParseResult<LabCommand> {
        let groups = self.link_ends()?;
        self.no_operators()?;
        let change = if self.peek() == Some("ok") {
            self.take();
            LinkChange::Restore
        } else if let Some(state) = self.link_state()? {
            LinkChange::State(state)
        } else {
            LinkChange::Settings(self.link_settings()?)
        };
        Ok(LabCommand::Link { groups, change })
    }

    /// Parses one host, two hosts or groups. A single host is a group of its own.
    fn link_ends(&mut self) -> ParseResult<Vec<Vec<String>>> {
        let ends = self.args[self.next..].iter().take_while(|arg| !is_setting(&arg.text));
        if ends.clone().any(|arg| arg.text.contains('|')) {
            return self.groups(self.next + ends.count());
        }
        self.no_operators()?;
        let first = self.host()?;
        // A host may be called `up`, so such a word is a setting only at the end.
        let is_last = self.next + 1 == self.args.len();
        if self.peek().is_none_or(|word| word.contains('=') || (is_last && is_setting(word))) {
            return Ok(vec![vec![first]]);
        }
        let second = self.require(t!(argument_host))?;
        let second = self.other_host(&first, &second)?;
        Ok(vec![vec![first], vec![second]])
    }

    /// Parses `up`, `down`, `flap=2s` or `flap=off`, if one of them is next.
    fn link_state(&mut self) -> ParseResult<Option<LinkState>> {
        let Some(arg) = self.args.get(self.next).cloned() else { return Ok(None) };
        let state = match (arg.text.as_str(), arg.text.strip_prefix("flap=")) {
            ("up", _) => LinkState::Up,
            ("down", _) => LinkState::Down,
            (_, Some("off")) => LinkState::Flaps(None),
            (_, Some(text)) => {
                let every = self.duration(text, arg.span, true)?;
                if every < Duration::from_millis(1) {
                    return Err(self.error(arg.span, t!(argument_short_flap)));
                }
                LinkState::Flaps(Some(every))
            }
            _ => return Ok(None),
        };
        self.next += 1;
        Ok(Some(state))
    }

    fn link_settings(&mut self) -> ParseResult<LinkSettings> {
        let mut settings = LinkSettings::default();
        let from = self.next;
        while let Some((key, value, span)) = self.setting(&["latency", "jitter", "loss", "duplicate", "mtu"])? {
            let share = || Share::parse(&value).ok_or_else(|| self.error(span, t!(argument_invalid_share, value)));
            match key.as_str() {
                "latency" => settings.latency = Some(self.duration(&value, span, true)?),
                "jitter" => settings.jitter = Some(self.duration(&value, span, true)?),
                "loss" => settings.loss = Some(share()?),
                "mtu" => {
                    let bytes = value.parse().ok().filter(|bytes| (576..=9_000).contains(bytes));
                    let invalid = || self.error(span, t!(argument_invalid_mtu, value));
                    settings.mtu = Some(bytes.ok_or_else(invalid)?);
                }
                _ => settings.duplicate = Some(share()?),
            }
        }
        if self.next == from {
            self.require(t!(argument_link_setting))?;
        }
        Ok(settings)
    }
}
