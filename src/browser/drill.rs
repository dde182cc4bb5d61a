//! Runs a drill, as `swarmlab drill` does with its default options.

use super::Progress;
use super::protocol::Problem;
use crate::drill::{Drill, Experiment, Measurement, Options, Report};
use crate::lesson::Sources;
use crate::report::shell_word;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::collections::BTreeMap;

#[derive(Deserialize)]
pub struct DrillRequest {
    /// The stack file, among `files`.
    path: String,
    /// Contents in Base64, by path.
    files: Sources,
    /// Lines of `NAME=VALUE`.
    variables: String,
    seeds: u8,
}

pub fn run(request: DrillRequest, progress: Progress) -> Result<Value, Problem> {
    let mut options = Options::default();
    (options.name, options.directory) = ("app".into(), "/".into());
    (options.files, options.variables) = (vec![request.path], variables(&request.variables)?);
    let read = |path: &str| {
        let content = request.files.get(path.trim_start_matches('/'));
        let content = content.ok_or("is missing; drop it on the page together with the stack file")?;
        BASE64_STANDARD.decode(content).map_err(|error| error.to_string())
    };
    let failed = |error| Problem::new("bad_stack", error);

    let drill = Drill::prepare(&options, &read).map_err(failed)?;
    let fixed_seed = drill.experiments.iter().find_map(Experiment::fixed_seed);
    let seeds = fixed_seed.map_or(1..=u64::from(request.seeds.max(1)), |seed| seed..=seed);
    let runs: Vec<_> = drill.experiments.iter().flat_map(|it| seeds.clone().map(move |seed| (it, seed))).collect();
    let mut report = Report::new(&drill);
    for ((experiment, seed), measurement) in runs.iter().zip(run_all(false, &runs, progress)) {
        let command =
            format!("swarmlab drill {} --play {} --seed {seed}", shell_word(&options.files[0]), experiment.name);
        report.add(experiment, &measurement, &command);
    }
    report.verify_fixes(&options, &read, &|_, runs| Ok(run_all(true, runs, progress))).map_err(failed)?;

    let starts = drill.experiments.iter().map(|it| (it.name.clone(), it.start.to_string().into()));
    Ok(json!({
        "report": report.to_outline(),
        "json": format!("{}\n", report.to_json()),
        "patch": report.to_patch(&str::to_owned),
        "scenarios": drill.files(),
        "starts": starts.collect::<Map<String, Value>>(),
    }))
}

fn run_all(verifying: bool, runs: &[(&Experiment, u64)], progress: Progress) -> Vec<Measurement> {
    let run = |(done, (experiment, seed)): (usize, &(&Experiment, u64))| {
        progress(verifying, done, runs.len());
        experiment.run(*seed)
    };
    runs.iter().enumerate().map(run).collect()
}

/// An error names only the line, because its text may be a password.
fn variables(text: &str) -> Result<BTreeMap<String, String>, Problem> {
    let lines = (1..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.is_empty() && !line.starts_with('#'));
    let parse = |(number, line): (usize, &str)| match line.split_once('=') {
        Some((name, value)) if !name.is_empty() && !name.contains(char::is_whitespace) => {
            Ok((name.to_owned(), value.to_owned()))
        }
        _ => Err(Problem::new("bad_variable", number)),
    };
    lines.map(parse).collect()
}
