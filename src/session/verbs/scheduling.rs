//! The `policy`, `queue` and `rebalance` commands. These settings are made by typed lines, so recordings store them.

use crate::i18n::{Text, t};
use crate::predicate::ConditionError;
use crate::predicate::order::OrderExpression;
use crate::predicate::score::Score;
use crate::session::shell::parse_script;
use crate::session::shell::verb::SchedulingCommand;
use crate::session::{Session, TerminalId};
use crate::shell::syntax::Kind;
use crate::shell::{LocatedError, Span};
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder};
use crate::swarm::store::Key;
use crate::swarm::world::Fault;
use std::sync::Arc;

const MAX_NAME_CHARS: usize = 40;

/// Checks a CEL score and returns the lab command that makes it the scheduling policy.
///
/// # Errors
/// The span refers to `source`, and is `(0, 0)` for an invalid name.
pub fn score_line(name: &str, source: &str) -> Result<String, ConditionError> {
    check_name(name).map_err(|message| LocatedError::new(Span::default(), message))?;
    Ok(format!("policy {name} = {}", on_one_line(source, Score::parse)?))
}

/// Checks a sort key from a file, and returns its queue order.
pub(crate) fn order_of(source: &str) -> Result<QueueOrder, ConditionError> {
    Ok(custom_order("custom", &on_one_line(source, OrderExpression::parse)?)?)
}

/// Checks an expression with `parse`, and removes its comments and line breaks.
fn on_one_line<T>(source: &str, parse: fn(&str) -> Result<T, LocatedError>) -> Result<String, ConditionError> {
    let mut blanked = String::new();
    let mut lines = Vec::new();
    // Comments and the byte order mark become blanks of the same length, so that error positions stay right.
    let source = source.strip_prefix('\u{feff}').map_or_else(|| source.to_owned(), |rest| format!("   {rest}"));
    for line in source.split_inclusive(['\n', '\r']) {
        let code = without_comment(line).trim_end();
        blanked += code;
        blanked += &" ".repeat(line.len() - code.len());
        lines.extend(Some(code.trim_start()).filter(|code| !code.is_empty()));
    }
    parse(blanked.trim_end())?;
    Ok(lines.join(" "))
}

/// The commands in a script that change the scheduling policy, the queue order or the rebalancer, as written.
pub fn scheduling_changes(script: &str) -> Vec<String> {
    let list = parse_script(script).unwrap_or_default();
    let lab_commands = list.commands().into_iter().filter(|command| command.kind == Kind::Raw);
    let changes =
        |text: &String| matches!(text.split_once(char::is_whitespace), Some(("policy" | "queue" | "rebalance", _)));
    lab_commands.map(|command| command.text.to_string()).filter(changes).collect()
}

fn without_comment(line: &str) -> &str {
    let (mut quote, mut escaped) = (None, false);
    for (at, c) in line.char_indices() {
        match quote {
            Some(_) if escaped || c == '\\' => escaped = !escaped,
            Some(open) if c == open => quote = None,
            None if c == '"' || c == '\'' => quote = Some(c),
            None if line[at..].starts_with("//") => return &line[..at],
            _ => {}
        }
    }
    line
}

/// Checks the name of a user-defined policy.
pub(crate) fn check_name(name: &str) -> Result<(), Text> {
    if Policy::named(name).is_some() {
        return Err(t!(argument_built_in_policy, name));
    }
    check_spelling(name)
}

pub(in crate::session) fn check_order_name(name: &str) -> Result<(), Text> {
    if QueueOrder::names().any(|other| other == name) {
        return Err(t!(argument_built_in_order, name));
    }
    check_spelling(name)
}

fn check_spelling(name: &str) -> Result<(), Text> {
    let plain = name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    if !plain || !(1..=MAX_NAME_CHARS).contains(&name.chars().count()) {
        return Err(t!(argument_invalid_policy_name, limit = MAX_NAME_CHARS, found = format!("{name:?}")));
    }
    Ok(())
}

pub(in crate::session) fn custom(name: &str, source: &str) -> Result<Policy, LocatedError> {
    Ok(Policy::Custom {
        name: name.into(),
        scorer: Arc::new(Score::parse(source)?),
        usage: Arc::default(),
        spreads_ties: true,
    })
}

pub(in crate::session) fn custom_order(name: &str, source: &str) -> Result<QueueOrder, LocatedError> {
    Ok(QueueOrder::By { name: name.into(), key: Arc::new(OrderExpression::parse(source)?), is_blocking: false })
}

/// The order for one of [`QueueOrder::names`].
pub(crate) fn named_order(name: &str) -> Option<QueueOrder> {
    if name == QueueOrder::Off.name() {
        return Some(QueueOrder::Off);
    }
    let (_, source) = QueueOrder::BUILT_IN.into_iter().find(|(other, _)| *other == name)?;
    Some(custom_order(name, source).expect("the built-in sort keys are valid"))
}

/// Makes an order blocking.
pub(crate) fn blocking_order(order: QueueOrder) -> Result<QueueOrder, Text> {
    order.blocking().ok_or_else(|| t!(argument_no_order, word = QueueOrder::BLOCKING))
}

pub(crate) fn unknown_order(name: &str) -> Text {
    t!(argument_unknown_order, names = Vec::from_iter(QueueOrder::names()).join(", "), name)
}

impl Session {
    /// Sets the queue order, unless another is pinned.
    pub(in crate::session) fn set_queue_order(&mut self, order: QueueOrder, line: &str) {
        let setting = Fault::Queue(self.pinned.queue.clone().unwrap_or(order));
        self.change_scheduling(setting, line);
    }

    /// Sets the policy, unless another is pinned.
    pub(in crate::session) fn set_policy(&mut self, policy: Policy, line: &str) {
        let setting = Fault::Policy(self.pinned.policy.clone().unwrap_or(policy));
        self.change_scheduling(setting, line);
    }

    /// Configures the rebalancer, unless its settings are pinned.
    pub(in crate::session) fn set_rebalancer(&mut self, rebalancing: Rebalancing, line: &str) {
        let setting = Fault::Rebalancer(self.pinned.rebalancing.unwrap_or(rebalancing));
        self.change_scheduling(setting, line);
    }

    fn change_scheduling(&mut self, setting: Fault, line: &str) {
        let (name, definition, now) = (self.policy_name(), self.world.env.policy.definition(), self.world.now());
        let order = self.world.env.scheduling.queue.clone();
        let rebalancing = self.world.env.scheduling.rebalancing;
        self.world.inject(setting, line).expect("scheduling settings apply to any state");
        let mut stores = self.world.manager_hosts().filter_map(|host| host.manager.as_ref());
        let has_had_tasks = stores.any(|manager| manager.state.tasks.next_key().index() > 0);
        let has_changed = name != self.policy_name()
            || definition != self.world.env.policy.definition()
            || order != self.world.env.scheduling.queue
            || rebalancing != self.world.env.scheduling.rebalancing;
        if has_had_tasks && has_changed && self.earlier_policies.last().is_none_or(|(_, until)| *until < now) {
            self.earlier_policies.push((name, now));
        }
    }

    /// The names of the current policy and queue order, and whether the rebalancer is on.
    fn policy_name(&self) -> String {
        let env = &self.world.env;
        let mut name = env.policy.name().to_owned();
        if env.scheduling.queue.is_on() {
            name = format!("{name} + {}", env.scheduling.queue.words().join(" + "));
        }
        name + if env.scheduling.rebalancing.is_on() { " + rebalance" } else { "" }
    }

    /// Whether a scheduling setting was changed after the first task was created.
    pub(crate) fn has_changed_scheduling(&self) -> bool {
        !self.earlier_policies.is_empty()
    }

    /// Names the policies that produced the placements. A new one does not move the tasks that were placed before it.
    pub(crate) fn policy_label(&self) -> Text {
        let current = self.policy_name();
        match &self.earlier_policies[..] {
            [] => current.into(),
            [(first, since)] => t!(policy_label_changed, first, current, since),
            [(first, _), .., (_, since)] => t!(policy_label_changed, first = format!("{first}, ..."), current, since),
        }
    }

    /// Runs a command that was parsed from `line`, and describes the resulting setting.
    pub(super) fn run_scheduling(&mut self, id: TerminalId, command: SchedulingCommand, line: &str) -> Text {
        let description = match command {
            SchedulingCommand::Policy(None) => return self.world.env.policy.description(),
            SchedulingCommand::Rebalance(None) => return self.world.env.scheduling.rebalancing.description(),
            SchedulingCommand::Queue(None) => return self.world.env.scheduling.queue.description(),
            SchedulingCommand::Queue(Some(chosen)) => {
                self.set_queue_order(chosen.clone(), line);
                chosen.description()
            }
            SchedulingCommand::Policy(Some(chosen)) => {
                self.set_policy(chosen.clone(), line);
                chosen.description()
            }
            SchedulingCommand::Rebalance(Some(chosen)) => {
                self.set_rebalancer(chosen, line);
                chosen.description()
            }
        };
        let (event, host) = (self.world.env.kernel.current(), self.terminals[id].host);
        self.world.env.remark_command(event, host, line.into());
        self.note_write(id);
        description
    }
}
