//! Reads and runs a [`Plan`] as `swarmlab run` does.

use crate::real_files::ScenarioFolder;
use crate::report::RunReport;
use crate::scenario::run::{Execution, Options, RunOptions};
use crate::scenario::{Outcome, Plan, Scenario, ScenarioErrors};
use std::path::Path;

impl Plan {
    /// Checks the scenario `text`, and reads its `[files]` and CSV files from the folder of `path`.
    ///
    /// # Errors
    /// All problems of the text at once, or else the first file that cannot be read.
    pub fn parse(path: &str, text: &str) -> Result<Self, ScenarioErrors> {
        let folder = ScenarioFolder::of(Path::new(path));
        let mut scenario = Scenario::parse_with(path, text, &[], &|name| folder.trace(name))?;
        let read = scenario.read_files(|name| folder.files(name), |_| false);
        read.map_err(|problem| ScenarioErrors::new(path, text, vec![problem]))?;
        Ok(Self(scenario))
    }

    /// Runs the scenario to its end.
    pub fn run(&self, options: &Options) -> Outcome {
        let options = RunOptions { seed: options.seed, ..RunOptions::default() };
        let mut run = Execution::new(&self.0, &options).with_verdicts().finish(&mut |_| {});
        let report = RunReport::judge(&self.0, &mut run);
        let exit_status = report.summary.exit_status();
        let report = self.0.confidential_in(&report.outcome.session).mask(&report.to_text(false)).into_owned();
        Outcome { judgements: run.judgements, outputs: run.outputs, broken: run.broken, exit_status, report }
    }
}
