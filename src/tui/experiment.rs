//! Turns the two runs on the screen into a comparison over many seeds, and into the command that repeats it.

use super::comparison::Comparison;
use crate::i18n::{Text, t};
use crate::scenario::Scenario;
use crate::scenario::compare::{Candidate, Experiment, Metric};
use crate::scenario::sweep::{Seeds, digest};
use crate::session::rerun::Settings;
use crate::session::{Session, Sides};
use crate::shell::quote;

/// The default of `compare`.
pub(super) const SEEDS: Seeds = Seeds { first: 1, last: 30 };

pub(super) const SIDES: [&str; 2] = ["A", "B"];

/// What the dialog of many seeds runs and shows.
pub(super) struct SeedsRequest {
    pub experiment: Experiment,
    /// Those of A and B.
    pub policies: Vec<Candidate>,
    /// The name of each side.
    pub labels: Vec<Text>,
    /// What each seed runs, and what the user should know about the file.
    pub notes: Vec<Text>,
    pub command: String,
    /// The name and text of the recording that the command reads, unless it reads the lab's scenario.
    pub file: Option<(String, String)>,
    /// The metrics that differ in the run on the screen.
    pub differing: Vec<Metric>,
}

impl SeedsRequest {
    /// `opened` is the scenario that the lab was opened with.
    pub fn new(comparison: &Comparison, session: &Session, opened: Option<&Scenario>) -> Result<Self, Text> {
        // A lesson's attempt does not keep its sides.
        let mut session = session.clone();
        let mut sides = Sides::default();
        (0..SIDES.len()).for_each(|side| sides.set(side, comparison.line(side).unwrap_or_default()));
        session.set_sides(sides.clone());
        let recording = session.recording();
        let text = recording.to_text();
        // Different sessions get different names, so saving one never replaces another.
        let name = format!("lab-{}.rec", &digest(&[&text])[..8]);
        let experiment = Experiment::new(&session, &name)?;

        let mut policies = Vec::new();
        let mut labels = Vec::new();
        for (index, side) in SIDES.into_iter().enumerate() {
            let policy = experiment.side(&sides.lines[index]).map_err(|error| Text::from(error.message))?;
            let is_swarm = experiment.settings(&comparison.pinned(index)) == [Settings::swarm()];
            let note = if is_swarm { Text::default() } else { t!(scheduler_not_swarm) };
            labels.push(Text::join([format!("{side}: {}", policy.name).into(), note], " "));
            policies.push(policy);
        }

        let mut notes = vec![experiment.description()];
        let (command, file) = match opened {
            Some(plan) if experiment.equals_scenario() => (scenario_command(plan, &experiment, comparison), None),
            _ => {
                notes.extend(recording.warning(&name));
                if session.experiment_setup().scenario.as_ref().is_some_and(|run| !run.source.fits_in_recording()) {
                    notes.push(t!(seeds_trace_too_large, file = name));
                }
                (format!("swarmlab compare {name}"), Some((name, text)))
            }
        };
        let differing =
            comparison.metrics().into_iter().filter(|(_, [a, b])| a != b).map(|(metric, _)| metric).collect();
        Ok(Self { experiment, policies, labels, notes, command, file, differing })
    }
}

fn scenario_command(plan: &Scenario, experiment: &Experiment, comparison: &Comparison) -> String {
    let mut command = format!("swarmlab compare {}", quote(&plan.path));
    for setting in &plan.overrides {
        command += &format!(" --set {}", quote(&setting.to_string()));
    }
    for side in 0..SIDES.len() {
        command += &format!(" --policy {}", quote(&experiment.policy_argument(&comparison.pinned(side))));
    }
    command
}
