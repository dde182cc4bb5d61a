//! Parses the `autoscale` command.

use super::{Arg, Duration, ParseResult, Reader, nearest};
use crate::engine::limits::MAX_REPLICAS;
use crate::i18n::{Text, t};
use crate::swarm::autoscaler::{Rule, Target};
use std::ops::RangeInclusive;

const OPTIONS: [&str; 5] = ["min", "max", "cpu", "tolerance", "window"];
/// The longest stabilisation window that Kubernetes accepts.
const MAX_WINDOW: Duration = Duration::from_hours(1);

/// The strings are service names.
#[derive(Clone, Debug)]
pub(crate) enum AutoscaleCommand {
    List,
    Show(String),
    Start(String, Rule),
    Stop(String),
}

fn number(text: &str, unit: &str, range: RangeInclusive<u64>) -> Option<u64> {
    text.strip_suffix(unit)?.parse().ok().filter(|number| range.contains(number))
}

impl Reader<'_> {
    pub(super) fn autoscale(&mut self) -> ParseResult<AutoscaleCommand> {
        match self.peek() {
            None => return Ok(AutoscaleCommand::List),
            Some(word) if word.contains('=') => return Err(self.error(self.head(), self.needs(t!(argument_service)))),
            Some(_) => {}
        }
        let service = self.task(t!(argument_service))?;
        match self.peek() {
            None => Ok(AutoscaleCommand::Show(service)),
            Some("off") => {
                self.next += 1;
                Ok(AutoscaleCommand::Stop(service))
            }
            Some(_) => self.autoscale_rule().map(|rule| AutoscaleCommand::Start(service, rule)),
        }
    }

    fn autoscale_rule(&mut self) -> ParseResult<Rule> {
        let (mut rule, mut span) = (Rule::up_to(0), self.head());
        while let Some(arg) = self.take() {
            span = span.to(arg.span);
            self.autoscale_option(&arg, &mut rule)?;
        }
        match rule.max {
            0 => Err(self.error(self.head(), self.needs(t!(argument_most_replicas)))),
            max if max < rule.min => Err(self.error(span, t!(argument_min_above_max, min = rule.min, max))),
            _ => Ok(rule),
        }
    }

    fn autoscale_option(&self, arg: &Arg, rule: &mut Rule) -> ParseResult<()> {
        let (key, value) = arg.text.split_once('=').unwrap_or((arg.text.as_str(), ""));
        let invalid = |expected: Text| self.error(arg.span, t!(argument_must_be, key, expected, value));
        let replicas = || {
            number(value, "", 1..=MAX_REPLICAS)
                .ok_or_else(|| invalid(t!(argument_number_range, min = 1, max = MAX_REPLICAS)))
        };
        match key {
            "min" => rule.min = replicas()?,
            "max" => rule.max = replicas()?,
            "cpu" => {
                let millicores = || number(value, "m", 1..=1_000_000).map(Target::Millicores);
                let target = number(value, "%", 1..=10_000).map(Target::Percent).or_else(millicores);
                rule.target = target.ok_or_else(|| invalid(t!(argument_cpu_target)))?;
            }
            "tolerance" => {
                rule.tolerance = number(value, "%", 0..=99).ok_or_else(|| invalid(t!(argument_tolerance)))?;
            }
            "window" => {
                let window = Some(self.duration(value, arg.span, true)?).filter(|window| *window <= MAX_WINDOW);
                rule.window = window.ok_or_else(|| invalid(t!(argument_window)))?;
            }
            _ => {
                let error = self.error(arg.span, t!(argument_unexpected, word = arg.text));
                return Err(match nearest(key, OPTIONS) {
                    Some(near) => error.help(t!(suggest_command, command = format!("{near}="))),
                    None => error,
                });
            }
        }
        Ok(())
    }
}
