//! Parses the `policy` and `rebalance` commands.

use super::{Duration, ParseResult, Reader, ShellError, Span, nearest, unquoted};
use crate::session::scheduling::{POLICIES, check_name, custom};
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::Strategy;

/// A command that changes a scheduling setting, or with `None` shows it.
#[derive(Clone, Debug)]
pub(crate) enum SchedulingCommand {
    Policy(Option<Strategy>),
    Rebalance(Option<Rebalancing>),
}

impl Reader<'_> {
    pub(super) fn scheduling(&mut self) -> ParseResult<SchedulingCommand> {
        if self.verb == "rebalance" {
            self.rebalancing().map(SchedulingCommand::Rebalance)
        } else {
            self.strategy().map(SchedulingCommand::Policy)
        }
    }

    fn strategy(&mut self) -> ParseResult<Option<Strategy>> {
        let Some(arg) = self.take() else { return Ok(None) };
        if let Some((name, source)) = self.line[arg.span.start..].split_once('=') {
            check_name(name.trim_end()).map_err(|message| self.error(arg.span, message))?;
            self.next = self.args.len();
            let source = unquoted(self.line, self.line.len() - source.trim_start().len(), self.line.len());
            return custom(name.trim_end(), &source.text).map(Some).map_err(|error| {
                let span = Span::new(error.span.0, error.span.1).shifted(source.span.start);
                ShellError { help: error.help, ..ShellError::new(span, error.message) }
            });
        }
        self.no_operators()?;
        let strategy = Strategy::named(&arg.text).ok_or_else(|| {
            let message = format!("unknown policy `{}`; expected one of {}", arg.text, POLICIES.join(", "));
            ShellError::new(arg.span, message).help(match nearest(&arg.text, POLICIES) {
                Some(near) => format!("did you mean `{near}`?"),
                None => "define your own with `policy NAME = SCORE`; see `help policy`".to_owned(),
            })
        })?;
        self.finish(Some(strategy))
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
                        return Err(self.error(arg.span, "the interval must be between 1s and 24h"));
                    }
                    config.every = Some(every);
                }
                Some(("budget", value)) => match value.parse() {
                    Ok(budget @ 1..) => config.budget = budget,
                    _ => return Err(self.error(arg.span, "the budget must be a number of replicas, at least 1")),
                },
                _ => return Err(self.error(arg.span, format!("unexpected argument `{}`", arg.text))),
            }
        }
        if !config.is_on() {
            return Err(self.error(self.head(), "`rebalance` needs `on-join` or `every=DURATION`"));
        }
        Ok(Some(config))
    }
}
