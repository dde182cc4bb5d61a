//! Parses the `clock` verb: a bounded offset or drift.
//!
//! See docs/internals/architecture.md §4.

use super::super::super::amount::decimal;
use super::super::words::Arg;
use super::super::{ClockChange, LabCommand};
use super::{ParseResult, Reader, either, parse_with_days};
use crate::engine::Duration;
use crate::i18n::t;
use crate::swarm::world::Clock;

impl Reader<'_> {
    pub(super) fn clock(&mut self) -> ParseResult<LabCommand> {
        let host = self.host()?;
        let arg = self.require(either(&["+DURATION", "-DURATION", "drift=Nppm", "ok"]))?;
        if arg.text == "ok" {
            return Ok(LabCommand::Clock { host, change: ClockChange::Ok });
        }
        let change = if let Some(value) = arg.text.strip_prefix("drift=") {
            let (sign, number) = match value.strip_prefix('-') {
                Some(number) => (-1, number),
                None => (1, value.strip_prefix('+').unwrap_or(value)),
            };
            let ppb = number.strip_suffix("ppm").and_then(|number| decimal(number, 3));
            match ppb.and_then(|ppb| i64::try_from(ppb).ok()).filter(|&ppb| ppb <= 100_000_000) {
                Some(ppb) => ClockChange::Drift(sign * ppb),
                None => {
                    let message = t!(argument_invalid_drift, value);
                    return Err(self.error(arg.span, message));
                }
            }
        } else if arg.text.starts_with(['+', '-']) {
            ClockChange::Jump(self.jump(&arg)?)
        } else {
            return Err(self.error(arg.span, t!(argument_not_clock_change, word = arg.text)));
        };
        Ok(LabCommand::Clock { host, change })
    }

    /// Parses a clock offset. A value that overflows a duration is reported as too large rather than malformed.
    fn jump(&self, arg: &Arg) -> ParseResult<Duration> {
        let hours = arg.text[1..]
            .strip_suffix(['h', 'd'])
            .is_some_and(|n| n.len() > 5 && n.bytes().all(|b| b.is_ascii_digit()));
        match parse_with_days(&arg.text) {
            Some(offset) if offset <= Clock::FURTHEST && -offset <= Clock::FURTHEST => Ok(offset),
            None if !hours => self.duration(&arg.text, arg.span, false),
            _ => {
                let message = t!(argument_clock_too_far, word = arg.text);
                Err(self.error(arg.span, message))
            }
        }
    }
}
