//! `swarmlab sweep`: runs scenarios with many seeds.

mod journal;

use super::results::{Destinations, sweep_json};
use super::workers::{INTERRUPTED, Next, Workers, catch_panic};
use super::{artifacts, scenarios};
use crate::args::SweepArgs;
use journal::Journal;
use swarmlab::report::Summary;
use swarmlab::report::sweep::Asked;
use swarmlab::scenario::Plan;
use swarmlab::scenario::sweep::{BatchRunner, Trial};

/// Sweeps the scenarios in order. The worst outcome is the exit status.
pub fn sweep(args: &SweepArgs) -> u8 {
    try_sweep(args).unwrap_or(2)
}

fn try_sweep(args: &SweepArgs) -> Option<u8> {
    let destinations = Destinations::from(&args.test);
    let plans = scenarios::load_tests(&args.test, &None)?;
    let mut journal = Journal::open(args);
    let workers = Workers::new(args.jobs, args.test.quiet);
    let mut summaries = Vec::new();
    for plan in &plans {
        let mut summary =
            run_seeds(plan, args, &workers, &mut journal).map_err(|problem| complain_line!("{problem}")).ok()?;
        destinations.print(&summary, summaries.is_empty(), &|| summary.to_text());
        if let Some(folder) = args.test.out.as_ref().filter(|_| args.test.shrink && !workers.interrupted()) {
            artifacts::write_shrunk(folder, plan, &mut summary, &|| workers.interrupted())?;
        }
        let stop = workers.interrupted() || args.fail_fast && summary.exit_status() == 1;
        summaries.push(summary);
        if stop {
            break;
        }
    }
    destinations.print_totals(&args.test.files, &summaries);
    let status = destinations.finish(&summaries, &plans, &|| sweep_json(&summaries))?;
    if workers.interrupted() {
        let resume = if journal.is_open() { "; run the same command to resume" } else { "" };
        complain_line!("interrupted: the results cover only the seeds that finished{resume}");
        return Some(INTERRUPTED);
    }
    journal.remove();
    Some(status)
}

fn run_seeds(plan: &Plan, args: &SweepArgs, workers: &Workers, journal: &mut Journal) -> Result<Summary, String> {
    let overrides = &args.test.overrides.set;
    let mut summary = Summary::of_sweep(plan, overrides, Asked { seeds: args.seeds, shard: args.shard });
    let folder_for = |trial: &Trial| args.test.out.as_ref().filter(|_| trial.ending.is_failure());
    let add = |summary: &mut Summary, trial: Trial| {
        let next = match trial.ending.is_failure() {
            true if args.fail_fast => Next::Stop,
            true => Next::Failed,
            false => Next::Passed,
        };
        summary.add(trial);
        next
    };
    let (seeds, mut resumed) = (args.seeds.of_shard(args.shard), 0);
    while let Some(trial) = seeds.get(resumed).and_then(|seed| journal.take(summary.digest(), *seed)) {
        if let Some(folder) = folder_for(&trial).filter(|folder| !artifacts::has_seed(folder, plan, trial.seed)) {
            artifacts::write_seed(folder, plan, overrides, trial.seed)?;
        }
        if add(&mut summary, trial) == Next::Stop {
            return Ok(summary);
        }
        resumed += 1;
    }
    if resumed > 0 && !args.test.quiet {
        complain_line!("{}: resuming after {resumed} of {} seeds", plan.name, seeds.len());
    }
    let runner = BatchRunner::new(plan);
    let alone =
        |&seed: &u64| catch_panic(|| Trial::run(plan, seed)).unwrap_or_else(|panic| Trial::panicked(plan, seed, panic));
    let save = |trial: Trial| match folder_for(&trial) {
        Some(folder) => {
            catch_panic(|| artifacts::write_seed(folder, plan, overrides, trial.seed)).flatten().map(|()| trial)
        }
        None => Ok(trial),
    };
    let work = |batch: &[u64]| {
        // After a panic the seeds run again one by one, to find those that cause it.
        let trials = catch_panic(|| runner.run(batch)).unwrap_or_else(|_| batch.iter().map(alone).collect());
        trials.into_iter().map(save).collect()
    };
    let mut error = None;
    let mut collect = |_, result: Result<Trial, String>| match result {
        Ok(trial) => {
            journal.append(summary.digest(), &trial);
            add(&mut summary, trial)
        }
        Err(problem) => {
            error = Some(problem);
            Next::Stop
        }
    };
    workers.run_batches(&plan.name, &seeds[resumed..], &|| runner.batch_size(), &work, &mut collect)?;
    error.map_or(Ok(summary), Err)
}
