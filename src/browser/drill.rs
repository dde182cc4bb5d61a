//! Runs a drill, as `swarmlab drill` does with its default options.

use super::Progress;
use super::protocol::{Problem, SourceError};
use crate::drill::{Drill, Experiment, Listing, Measurement, Options, Outline, Report, locate_error};
use crate::lesson::Sources;
use crate::report::shell_word;
use crate::session::folder::kinds::is_stand_in;
use crate::session::folder::split;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::{Deserialize, Serialize};
use std::cell::RefCell;
use std::collections::BTreeMap;

#[derive(Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub struct DrillRequest {
    /// The stack file, among `files`.
    path: String,
    /// Contents in Base64, by path.
    files: Sources,
    /// Lines of `NAME=VALUE`.
    variables: String,
    seeds: u8,
    /// Without them, the drill chooses a cluster that fits the stack.
    managers: Option<usize>,
    workers: Option<usize>,
    /// The services whose program is replaced by a healthy server.
    #[serde(default)]
    stand_ins: Vec<String>,
}

#[derive(Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct DrillResult {
    report: Outline,
    /// What `swarmlab drill --json` writes.
    json: String,
    patch: String,
    /// The scenario of each experiment, and the files that they refer to.
    scenarios: BTreeMap<String, String>,
    /// When the disruption of each experiment starts.
    starts: BTreeMap<String, String>,
}

pub fn run(request: DrillRequest, progress: Progress) -> Result<DrillResult, Problem> {
    let mut options = Options::default();
    (options.name, options.directory) = ("app".into(), "/".into());
    (options.files, options.variables) = (vec![request.path], variables(&request.variables)?);
    (options.managers, options.workers, options.stand_ins) = (request.managers, request.workers, request.stand_ins);
    options.listing = Listing::Known(request.files.keys().map(|path| format!("/{path}")).collect());
    let taken = RefCell::new(BTreeMap::new());
    let read = |path: &str| {
        let content = find(&request.files, path, &mut taken.borrow_mut())?;
        let content = BASE64_STANDARD.decode(content).map_err(|error| error.to_string())?;
        if is_stand_in(&content) {
            return Err("was replaced by a stand-in; drop that file on this page by itself".to_owned());
        }
        Ok(content)
    };
    let failed = |error: String| {
        let (error, path) = (Outline::reword(&error), &options.files[0]);
        let place = locate_error(&error, path, &read(path).unwrap_or_default());
        Problem::new("bad_stack", &error).at(place.map(|(line, message)| SourceError { line, message: message.into() }))
    };

    let drill = Drill::prepare(&options, &read).map_err(failed)?;
    let runs = drill.runs(&Vec::from_iter(1..=u64::from(request.seeds.max(1))));
    let mut report = Report::new(&drill);
    for ((experiment, seed), measurement) in runs.iter().zip(run_all(false, &runs, progress)) {
        let command =
            format!("swarmlab drill {} --play {} --seed {seed}", shell_word(&options.files[0]), experiment.name);
        report.add(experiment, &measurement, &command);
    }
    report.verify_fixes(&options, &read, &|_, runs| Ok(run_all(true, runs, progress))).map_err(failed)?;

    Ok(DrillResult {
        report: report.page_outline(),
        json: format!("{}\n", drill.confidential.mask_output(&report.to_json().to_string())),
        patch: report.to_patch(&str::to_owned),
        scenarios: drill.files(),
        starts: drill.experiments.iter().map(|it| (it.name.clone(), it.start.to_string())).collect(),
    })
}

/// The dropped file for a path. A browser does not tell the folder of a file that is dropped by itself, so that stands
/// for one path with its name. `taken` has those paths, by name.
fn find<'f>(files: &'f Sources, path: &str, taken: &mut BTreeMap<String, String>) -> Result<&'f String, String> {
    let path = path.trim_start_matches('/');
    let name = split(path).1;
    let loose = files.get(name);
    let content = files.get(path).or(loose).ok_or("is missing; drop it, or your project's folder, on this page")?;
    if name != path && files.contains_key(path) {
        return Ok(content);
    }
    let first = taken.entry(name.to_owned()).or_insert_with(|| path.to_owned());
    if first != path {
        return Err(format!("has the same name as {first}; drop your project's folder on this page"));
    }
    Ok(content)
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
