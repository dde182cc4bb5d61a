//! What a lab keeps so that it can be repeated with other seeds: its scenario, and the two sides of its comparison.

use super::Entry;
use crate::engine::{Duration, Time};
use crate::session::Session;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The CSV files that a recording embeds, in total. More could make it too large to open.
pub(crate) const MAX_EMBEDDED_BYTES: usize = 8 << 20;

/// The text from which a scenario was read. The files of `[files]` are among the inputs of its run.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ScenarioSource {
    /// The file's name without its folder, or the name of a built-in scenario.
    pub(crate) name: String,
    pub(crate) text: String,
    /// The arguments of `--set`.
    pub(crate) overrides: Vec<String>,
    /// The CSV files of its workloads and hosts, by the names that it uses.
    pub(crate) traces: BTreeMap<String, String>,
}

impl ScenarioSource {
    pub(crate) fn fits_in_recording(&self) -> bool {
        self.traces.values().map(String::len).sum::<usize>() <= MAX_EMBEDDED_BYTES
    }
}

/// The scenario with whose run a session begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ScenarioRun {
    pub(crate) source: Arc<ScenarioSource>,
    /// The number of leading inputs that it made. The others are the user's.
    pub(crate) inputs: usize,
    /// The last instant at which it starts a command.
    pub(crate) end: Time,
    /// Whether a fork or an undo has moved `end` before the scenario's own.
    pub(crate) is_forked: bool,
}

impl ScenarioRun {
    /// What remains after a fork at `at` that keeps the first `kept` of these inputs.
    pub(in crate::session) fn after_fork(&self, inputs: &[Entry], kept: usize, at: Time) -> Option<Self> {
        if kept >= self.inputs && at >= self.end {
            return Some(self.clone());
        }
        // An instant cannot be divided under another seed, so what is left of it counts as the user's.
        let divides_instant = kept < self.inputs && inputs[kept].at.at == at;
        let end = if divides_instant { at - Duration::from_nanos(1) } else { at };
        if end < Time::ZERO {
            return None;
        }
        let inputs = inputs[..self.inputs].partition_point(|entry| entry.at.at <= end);
        Some(Self { source: self.source.clone(), inputs, end, is_forked: true })
    }
}

/// The scheduling commands of the sides A and B.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sides {
    /// An empty line stands for the session as it was typed. If both are empty, there is no comparison.
    pub(crate) lines: [String; 2],
    /// Every line that a side has had, oldest first.
    pub(crate) tried: Vec<String>,
}

impl Sides {
    pub(crate) fn set(&mut self, side: usize, line: &str) {
        self.lines[side] = line.to_owned();
        if !line.is_empty() && self.tried.iter().all(|known| known != line) {
            self.tried.push(line.to_owned());
        }
    }

    pub(crate) fn is_comparing(&self) -> bool {
        self.lines.iter().any(|line| !line.is_empty())
    }

    /// The lines with a score or a value of the user's own. Picking a built-in one again costs no work.
    pub(crate) fn own_lines(&self) -> Vec<String> {
        self.tried.iter().filter(|line| line.contains('=')).cloned().collect()
    }

    /// Whether no work would be lost if these replaced `earlier`.
    pub(crate) fn covers(&self, earlier: &Self) -> bool {
        earlier.own_lines().iter().all(|line| self.tried.contains(line))
    }
}

/// The scenario and the sides of a lab.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ExperimentSetup {
    pub(crate) scenario: Option<ScenarioRun>,
    pub(crate) sides: Sides,
}

impl Session {
    pub(crate) fn experiment_setup(&self) -> &ExperimentSetup {
        &self.experiment_setup
    }

    /// The setup without a scenario whose traces would make a recording too large to open.
    pub(in crate::session) fn storable_setup(&self) -> Arc<ExperimentSetup> {
        let mut setup = self.experiment_setup.clone();
        if setup.scenario.as_ref().is_some_and(|run| !run.source.fits_in_recording()) {
            Arc::make_mut(&mut setup).scenario = None;
        }
        setup
    }

    /// Notes that everything so far is a run of this scenario.
    pub(crate) fn set_scenario(&mut self, source: Arc<ScenarioSource>) {
        let run = ScenarioRun { source, inputs: self.inputs.len(), end: self.world.now(), is_forked: false };
        Arc::make_mut(&mut self.experiment_setup).scenario = Some(run);
    }

    pub(crate) fn set_sides(&mut self, sides: Sides) {
        Arc::make_mut(&mut self.experiment_setup).sides = sides;
    }

    /// Takes over the setup of `later`, a history from whose past this one has been forked.
    pub(in crate::session) fn inherit_experiment_setup(&mut self, later: &Self) {
        let ExperimentSetup { scenario, sides } = later.experiment_setup();
        let scenario =
            scenario.as_ref().and_then(|run| run.after_fork(&later.inputs, self.inputs.len(), self.world.now()));
        self.experiment_setup = Arc::new(ExperimentSetup { scenario, sides: sides.clone() });
    }
}
