//! Parses the `policy`, `queue` and `rebalance` commands.

use super::{Duration, LocatedError, ParseResult, Reader, Span, either, nearest, unquoted};
use crate::i18n::{Text, t};
use crate::session::verbs::scheduling::{
    blocking_order, check_name, check_order_name, custom, custom_order, named_order, unknown_order,
};
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder};

/// A command that changes a scheduling setting, or with `None` shows it.
#[derive(Clone, Debug)]
pub(crate) enum SchedulingCommand {
    Policy(Option<Policy>),
    Queue(Option<QueueOrder>),
    Rebalance(Option<Rebalancing>),
}

/// The name in the `NAME blocking` of a definition.
fn blocking_name(head: &str) -> Option<&str> {
    let (name, word) = head.rsplit_once(char::is_whitespace)?;
    (word == QueueOrder::BLOCKING).then_some(name.trim_end())
}

fn check_order_head(head: &str) -> Result<(), Text> {
    check_order_name(blocking_name(head).unwrap_or(head))
}

/// Builds the order of `NAME [blocking] = SORT_KEY`.
fn defined_order(head: &str, source: &str) -> Result<QueueOrder, LocatedError> {
    match blocking_name(head) {
        Some(name) => Ok(custom_order(name, source)?.blocking().unwrap_or_default()),
        None => custom_order(head, source),
    }
}

impl Reader<'_> {
    pub(super) fn scheduling(&mut self) -> ParseResult<SchedulingCommand> {
        match self.verb {
            "rebalance" => self.rebalancing().map(SchedulingCommand::Rebalance),
            "queue" => self.queue_order().map(SchedulingCommand::Queue),
            _ => self.policy().map(SchedulingCommand::Policy),
        }
    }

    /// Reads the rest of the line from the word at `first`, if it has the form `NAME = EXPRESSION`.
    fn definition<T>(
        &mut self,
        first: Span,
        check: fn(&str) -> Result<(), Text>,
        parse: fn(&str, &str) -> Result<T, LocatedError>,
    ) -> ParseResult<Option<T>> {
        let Some((name, source)) = self.line[first.start..].split_once('=') else { return Ok(None) };
        check(name.trim_end()).map_err(|message| self.error(first, message))?;
        self.next = self.args.len();
        let source = unquoted(self.line, self.line.len() - source.trim_start().len(), self.line.len());
        parse(name.trim_end(), &source.text).map(Some).map_err(|error| error.shifted(source.span.start))
    }

    fn queue_order(&mut self) -> ParseResult<Option<QueueOrder>> {
        let Some(arg) = self.take() else { return Ok(None) };
        if let Some(order) = self.definition(arg.span, check_order_head, defined_order)? {
            return Ok(Some(order));
        }
        self.no_operators()?;
        let help = t!(argument_queue_help);
        let order =
            named_order(&arg.text).ok_or_else(|| LocatedError::new(arg.span, unknown_order(&arg.text)).help(help))?;
        if self.peek() != Some(QueueOrder::BLOCKING) {
            return self.finish(Some(order));
        }
        self.next += 1;
        let order = blocking_order(order).map_err(|message| self.error(arg.span, message))?;
        self.finish(Some(order))
    }

    fn policy(&mut self) -> ParseResult<Option<Policy>> {
        let Some(arg) = self.take() else { return Ok(None) };
        if let Some(policy) = self.definition(arg.span, check_name, custom)? {
            return Ok(Some(policy));
        }
        self.no_operators()?;
        let policy = Policy::named(&arg.text).ok_or_else(|| {
            let message = t!(argument_unknown_policy, word = arg.text, names = Policy::built_in_names().join(", "));
            LocatedError::new(arg.span, message).help(
                match nearest(&arg.text, Policy::built_in_names().iter().map(String::as_str)) {
                    Some(near) => t!(suggest_command, command = near),
                    None => t!(argument_policy_help),
                },
            )
        })?;
        self.finish(Some(policy))
    }

    fn rebalancing(&mut self) -> ParseResult<Option<Rebalancing>> {
        let mut config = Rebalancing::default();
        match self.peek() {
            None => return Ok(None),
            Some("off") => {
                self.next += 1;
                return self.finish(Some(config));
            }
            Some(_) => {}
        }
        while let Some(arg) = self.take() {
            match arg.text.split_once('=') {
                None if arg.text == "on-join" => config.on_join = true,
                Some(("every", value)) => {
                    let every = self.duration(value, arg.span, true)?;
                    if !(Duration::from_secs(1)..=Duration::from_hours(24)).contains(&every) {
                        return Err(self.error(arg.span, t!(argument_invalid_interval)));
                    }
                    config.every = Some(every);
                }
                Some(("budget", value)) => match value.parse() {
                    Ok(budget @ 1..) => config.budget = budget,
                    _ => return Err(self.error(arg.span, t!(argument_invalid_budget))),
                },
                _ => return Err(self.error(arg.span, t!(argument_unexpected, word = arg.text))),
            }
        }
        if !config.is_on() {
            return Err(self.error(self.head(), self.needs(either(&["on-join", "every=DURATION"]))));
        }
        Ok(Some(config))
    }
}
