//! The `policy` and `rebalance` commands. Both settings are made by typed lines, so recordings store them.

use super::shell::parse_script;
use super::shell::verb::SchedulingCommand;
use super::{Session, TerminalId};
use crate::i18n::{Text, t};
use crate::predicate::ConditionError;
use crate::predicate::score::Score;
use crate::shell::syntax::Kind;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::Strategy;
use crate::swarm::store::Key;
use crate::swarm::world::PrivateFault;
use std::sync::Arc;

/// The names of the built-in scheduling policies, the default first.
pub const POLICIES: [&str; 9] = [
    "swarm",
    "spread",
    "binpack",
    "random",
    "least-allocated",
    "most-allocated",
    "balanced",
    "power-of-two",
    "zone-aware",
];

const MAX_NAME_CHARS: usize = 40;

/// Checks a CEL score and returns the lab command that makes it the scheduling policy.
///
/// # Errors
/// The span refers to `source`, and is `(0, 0)` for an invalid name.
pub fn score_line(name: &str, source: &str) -> Result<String, ConditionError> {
    check_name(name).map_err(|message| ConditionError { span: (0, 0), message, help: None })?;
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
    Score::parse(blanked.trim_end())?;
    Ok(format!("policy {name} = {}", lines.join(" ")))
}

/// The commands in a script that change the scheduling policy or the rebalancer, as written.
pub fn scheduling_changes(script: &str) -> Vec<String> {
    let list = parse_script(script).unwrap_or_default();
    let lab_commands = list.commands().into_iter().filter(|command| command.kind == Kind::Raw);
    let changes = |text: &String| matches!(text.split_once(char::is_whitespace), Some(("policy" | "rebalance", _)));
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
pub(crate) fn check_name(name: &str) -> Result<(), String> {
    if POLICIES.contains(&name) {
        return Err(format!("`{name}` is a built-in policy; give your score another name"));
    }
    let plain = name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    if !plain || !(1..=MAX_NAME_CHARS).contains(&name.chars().count()) {
        return Err(format!(
            "a policy name has 1 to {MAX_NAME_CHARS} letters, digits, `-`, `_` or `.`; found {name:?}"
        ));
    }
    Ok(())
}

pub(super) fn custom(name: &str, source: &str) -> Result<Strategy, ConditionError> {
    Ok(Strategy::Custom { name: name.into(), scorer: Arc::new(Score::parse(source)?), cpu_used: Arc::default() })
}

impl Session {
    /// Sets the policy, unless another is pinned.
    pub(super) fn set_policy(&mut self, strategy: Strategy, line: &str) {
        let setting = PrivateFault::Policy(self.pinned.strategy.clone().unwrap_or(strategy));
        self.change_scheduling(setting, line);
    }

    /// Configures the rebalancer, unless its settings are pinned.
    pub(super) fn set_rebalancer(&mut self, rebalancing: Rebalancing, line: &str) {
        let setting = PrivateFault::Rebalancer(self.pinned.rebalancing.unwrap_or(rebalancing));
        self.change_scheduling(setting, line);
    }

    fn change_scheduling(&mut self, setting: PrivateFault, line: &str) {
        let (name, definition, now) = (self.policy_name(), self.world.env.strategy().definition(), self.world.now());
        self.world.inject(setting, line).expect("scheduling settings apply to any state");
        let mut stores = self.world.manager_hosts().filter_map(|host| host.manager.as_ref());
        let has_had_tasks = stores.any(|manager| manager.state.tasks.next_key().index() > 0);
        let has_changed = name != self.policy_name() || definition != self.world.env.strategy().definition();
        if has_had_tasks && has_changed && self.earlier_policies.last().is_none_or(|(_, until)| *until < now) {
            self.earlier_policies.push((name, now));
        }
    }

    /// The name of the current policy, and whether the rebalancer is on.
    fn policy_name(&self) -> String {
        let env = &self.world.env;
        env.strategy().name().to_owned() + if env.scheduling.rebalancing.is_on() { " + rebalance" } else { "" }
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
            SchedulingCommand::Policy(None) => return self.world.env.strategy().description(),
            SchedulingCommand::Rebalance(None) => return self.world.env.scheduling.rebalancing.description(),
            SchedulingCommand::Policy(Some(chosen)) => {
                self.set_policy(chosen.clone(), line);
                chosen.description()
            }
            SchedulingCommand::Rebalance(Some(chosen)) => {
                self.set_rebalancer(chosen, line);
                chosen.description()
            }
        };
        let (event, host) = (self.world.env.kernel.current(), self.terminals[id.0].host);
        self.world.env.remark_command(event, host, line.into());
        self.note_write(id);
        description
    }
}
