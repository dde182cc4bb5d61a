//! Turns the two runs on the screen into a comparison over many seeds, and into the command that repeats it.

use super::comparison::Comparison;
use crate::i18n::{Text, t};
use crate::scenario::compare::{Candidate, Metric, Settings};
use crate::scenario::sweep::{Seeds, digest};
use crate::scenario::{Plan, write};
use crate::session::rerun::Pinned;
use crate::session::scheduling::scheduling_changes;
use crate::session::{Input, Session};
use crate::shell::quote;
use std::cmp::Reverse;

/// The default of `compare`.
pub(super) const SEEDS: Seeds = Seeds { first: 1, last: 30 };

pub(super) const SIDES: [&str; 2] = ["A", "B"];

pub(super) struct Experiment {
    pub plan: Plan,
    /// Those of A and B.
    pub policies: Vec<(Candidate, Settings)>,
    pub command: String,
    /// The name and text of the scenario that the command reads, if it was made from the session.
    pub file: Option<(String, String)>,
    /// The metrics that differ in the run on the screen.
    pub differing: Vec<Metric>,
}

impl Experiment {
    /// `scenario` is the plan whose unchanged run `session` is, if there is one. Otherwise the session is exported.
    ///
    /// A rerun ignores the commands that would change its settings, but `compare` does not. An export therefore leaves
    /// them out, and each side gets its settings at the start.
    pub fn new(comparison: &Comparison, session: &Session, scenario: Option<&Plan>) -> Result<Self, Text> {
        let changes = typed_changes(session);
        let typed = Settings::of(session.world());
        let mut sides = Vec::new();
        for (index, side) in SIDES.into_iter().enumerate() {
            let pinned = comparison.pinned(index);
            if session.has_changed_scheduling() && !overrides_all(&pinned, &changes) {
                return Err(t!(seeds_policy_changes, side));
            }
            sides.push(typed.clone().with(pinned));
        }
        let differing =
            comparison.metrics().into_iter().filter(|(_, [a, b])| a != b).map(|(metric, _)| metric).collect();
        match scenario {
            Some(plan) if !plan.steps.iter().any(|step| changes_scheduling(&step.run)) => {
                Ok(Self::of_plan(plan.clone(), &typed, sides, None, differing))
            }
            _ => {
                let text = export(session).map_err(|reason| t!(seeds_no_scenario, reason))?;
                // Different sessions get different names, so saving one never replaces another.
                let name = format!("lab-{}.toml", &digest(&[&text])[..8]);
                let plan =
                    Plan::parse(&name, &text).map_err(|errors| t!(seeds_no_scenario, reason = errors.render()))?;
                Ok(Self::of_plan(plan, &Settings::swarm(), sides, Some((name, text)), differing))
            }
        }
    }

    /// `own` are the settings of the plan itself.
    fn of_plan(
        plan: Plan,
        own: &Settings,
        sides: Vec<Settings>,
        file: Option<(String, String)>,
        differing: Vec<Metric>,
    ) -> Self {
        let mut command = format!("swarmlab compare {}", quote(&plan.path));
        for setting in &plan.overrides {
            command += &format!(" --set {}", quote(&setting.to_string()));
        }
        for side in &sides {
            command += &format!(" --policy {}", quote(&side.argument(own)));
        }
        let policies = sides.into_iter().map(|side| (side.candidate(own), side)).collect();
        Self { plan, policies, command, file, differing }
    }
}

fn changes_scheduling(script: &str) -> bool {
    !scheduling_changes(script).is_empty()
}

/// The `policy`, `queue` and `rebalance` commands of a session.
fn typed_changes(session: &Session) -> Vec<String> {
    let changes = session.inputs().iter().flat_map(|entry| match &entry.input {
        Input::Typed { text, .. } => scheduling_changes(text),
        _ => Vec::new(),
    });
    changes.collect()
}

/// Whether these commands, of which there must be some, have no effect on a rerun.
fn overrides_all(pinned: &Pinned, changes: &[String]) -> bool {
    let is_overridden = |command: &String| match command.split_whitespace().next() {
        Some("policy") => pinned.strategy.is_some(),
        Some("queue") => pinned.queue.is_some(),
        _ => pinned.rebalancing.is_some(),
    };
    !changes.is_empty() && changes.iter().all(is_overridden)
}

/// The session as a scenario, with `true` in place of each command that changes the scheduling.
fn export(session: &Session) -> Result<String, String> {
    let text = write::convert(&session.recording(), "lab")?;
    if typed_changes(session).is_empty() {
        return Ok(text);
    }
    let mut document: toml::Table = text.parse().map_err(|error: toml::de::Error| error.to_string())?;
    let steps = document.get_mut("step").and_then(toml::Value::as_array_mut).into_iter().flatten();
    for run in steps.filter_map(|step| step.get_mut("run")) {
        let toml::Value::String(script) = run else { continue };
        let mut changes = scheduling_changes(script);
        // One command may be the start of another.
        changes.sort_by_key(|command| Reverse(command.len()));
        for command in changes {
            *script = script.replace(&command, "true");
        }
    }
    Ok(document.to_string())
}
