//! `swarmlab compare FILE.rec`: repeats a recorded session with many seeds. It reads nothing but the recording and the
//! files that `--policy` names.

use super::{Subject, candidates};
use crate::args::CompareArgs;
use crate::command::input::read_recording;
use crate::command::tables::TableRequest;
use crate::scenario::compare::{Candidate, Comparison, Experiment};
use crate::session::Session;
use std::path::PathBuf;

/// Returns the experiment and its comparison without results. The files that it reads are added to `inputs`.
pub(super) fn prepare<'a>(
    args: &'a CompareArgs,
    inputs: &mut Vec<PathBuf>,
) -> Result<(Subject, Comparison, TableRequest<'a>), String> {
    let file = args.file.display().to_string();
    if !args.vary.is_empty() || !args.overrides.set.is_empty() {
        return Err(format!("{file}: --vary and --set apply only to scenarios, and this is a recording"));
    }
    let recording = read_recording(&args.file).map_err(|problem| format!("{file}: {problem}"))?;
    crate::command::masking::add(&recording.confidential_values());
    if recording.is_restricted() {
        return Err(format!("{file}: the incident has not been submitted, so its cause is hidden"));
    }
    let replayed = Session::replay(&recording).map_err(|error| format!("{file}: {error}"))?;
    crate::command::masking::add_usage(&replayed.session.usage());
    if let Some(warning) = replayed.warning {
        errln!("swarmlab: {warning}");
    }
    let experiment = Experiment::new(&replayed.session, &file).map_err(|problem| format!("{file}: {problem}"))?;
    inputs.push(args.file.clone());
    let mut policies = candidates(&args.policies, inputs)?;
    if policies.is_empty() {
        policies = stored_sides(&experiment, &replayed.session).map_err(|problem| format!("{file}: {problem}"))?;
    }
    if policies.len() < 2 {
        return Err("a comparison needs at least two policies, as in --policy swarm --policy binpack".into());
    }
    let mut comparison = experiment.comparison(&policies, args.seeds, args.shard);
    comparison.strict |= args.strict;
    comparison.notes.push(experiment.description().to_string());
    let tables = TableRequest::of_cluster(&args.tables, experiment.start(), experiment.duration())?;
    Ok((Subject::Session(experiment.into()), comparison, tables))
}

fn stored_sides(experiment: &Experiment, session: &Session) -> Result<Vec<Candidate>, String> {
    let sides = &session.experiment_setup().sides;
    if !sides.is_comparing() {
        return Err(
            "the recording holds no comparison; give two policies, as in --policy swarm --policy binpack".into()
        );
    }
    let mut policies = Vec::new();
    for line in &sides.lines {
        policies.push(experiment.side(line).map_err(|error| format!("a side is invalid: {}", error.render(line)))?);
    }
    Ok(policies)
}
