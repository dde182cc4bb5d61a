//! `swarmlab incident --verify`: tests the incidents of a range of seeds in parallel.

use crate::args::IncidentArgs;
use crate::command::workers::{INTERRUPTED, Next, Workers};
use crate::lesson::incident::{self, Catalogue, MAX_LEVEL};
use crate::scenario::sweep::Seeds;
use std::collections::BTreeMap;

/// Returns 0 if every incident is sound, and 1 if not.
pub(super) fn verify(catalogue: &Catalogue, args: &IncidentArgs, seeds: Seeds) -> Result<u8, String> {
    let (workers, seeds) = (Workers::new(args.jobs, false), seeds.of_shard(None));
    let (mut failures, mut drawn) = (0, BTreeMap::<String, usize>::new());
    for level in args.level.map_or(1..=MAX_LEVEL, |level| level..=level) {
        let request = super::request_at(level, args)?;
        let (mut diagnoses, mut unsound, mut invalid) = (BTreeMap::<Vec<String>, usize>::new(), 0, None);
        let mut collect = |seed, result: Result<Result<incident::Trial, String>, String>| {
            let (mut causes, problems) = match result {
                Ok(Ok(trial)) => (trial.causes, trial.problems),
                Ok(Err(error)) => {
                    invalid = Some(error);
                    return Next::Stop;
                }
                Err(panic) => (Vec::new(), vec![format!("swarmlab crashed: {panic}")]),
            };
            for problem in &problems {
                errln!("level {level}, seed {seed} ({}): {problem}", causes.join(", "));
            }
            causes.iter().for_each(|cause| *drawn.entry(cause.clone()).or_default() += 1);
            causes.sort();
            *diagnoses.entry(causes).or_default() += 1;
            unsound += usize::from(!problems.is_empty());
            if problems.is_empty() { Next::Passed } else { Next::Failed }
        };
        workers.run(&request.id(), &seeds, &|seed| incident::verify(catalogue, &request, seed), &mut collect)?;
        if let Some(error) = invalid {
            return Err(error);
        }
        if workers.interrupted() {
            return Ok(INTERRUPTED);
        }
        // A copied answer can pass only where the causes are the same.
        let commonest = diagnoses.values().max().map_or(0.0, |count| 100.0 * *count as f64 / seeds.len() as f64);
        let noun = if diagnoses.len() == 1 { "diagnosis" } else { "different diagnoses" };
        outln!(
            "level {level}: {} of {} incidents are sound; {} {noun}, the most common in {commonest:.1}%",
            seeds.len() - unsound,
            seeds.len(),
            diagnoses.len()
        );
        failures += unsound;
    }
    let (causes, request) = (catalogue.causes(), super::request_at(1, args)?);
    let is_wanted = |topic: &str| request.allows(topic) && request.topic().is_none_or(|wanted| wanted == topic);
    let wanted = causes.iter().filter(|(_, topic)| is_wanted(topic));
    let untested: Vec<&str> = wanted.map(|(id, _)| *id).filter(|id| !drawn.contains_key(*id)).collect();
    if !untested.is_empty() {
        outln!("Not drawn by these seeds, so not tested: {}", untested.join(", "));
    }
    Ok(u8::from(failures > 0))
}
