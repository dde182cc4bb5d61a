//! `swarmlab sweep`: runs scenarios with many seeds.

mod journal;

use super::results::{Destinations, sweep_json};
use super::workers::{INTERRUPTED, Next, Workers, catch_panic};
use super::{artifacts, masking, scenarios};
use crate::args::SweepArgs;
use crate::confidential::ConfidentialValues;
use crate::report::Summary;
use crate::report::sweep::SeedSelection;
use crate::scenario::Scenario;
use crate::scenario::sweep::Trial;
use crate::session::Usage;
use journal::Journal;

/// Sweeps the scenarios in order. The worst outcome is the exit status.
pub fn sweep(args: &SweepArgs) -> u8 {
    try_sweep(args).unwrap_or(2)
}

fn try_sweep(args: &SweepArgs) -> Option<u8> {
    let destinations = Destinations::from(&args.test);
    let plans = scenarios::load_tests(&args.test, &[])?;
    if args.seeds.count() == 1 && args.seeds.first > 1 && !args.test.quiet {
        errln!("note: only seed {0} runs; for {0} seeds, write --seeds 1..{0}", args.seeds.first);
    }
    let mut journal = Journal::open(args);
    let workers = Workers::new(args.jobs, args.test.quiet);
    let mut summaries = Vec::new();
    for plan in &plans {
        let mut summary = run_seeds(plan, args, &workers, &mut journal).map_err(|problem| errln!("{problem}")).ok()?;
        // If explaining a failure panics, report the results without the explanation.
        let _ = catch_panic(|| summary.explain(plan, None));
        if let Some(folder) = &args.test.out {
            let (all_seeds, shard_seeds) = (args.seeds.first..=args.seeds.last, args.seeds.of_shard(args.shard));
            // The other shards of this sweep may write to the same folder.
            artifacts::set_aside(folder, plan, &summary, &|seed| {
                !all_seeds.contains(&seed) || shard_seeds.binary_search(&seed).is_ok()
            })?;
        }
        destinations.print(&summary, summaries.is_empty(), &|| summary.to_text());
        if let Some(folder) = args.test.out.as_ref().filter(|_| args.test.shrink && !workers.interrupted()) {
            artifacts::write_shrunk(folder, plan, &mut summary, &|| workers.interrupted())?;
        }
        if let Some(folder) = args.test.out.as_ref().filter(|_| args.shard.is_none() && summary.shrunk.is_none()) {
            artifacts::set_aside_shrunk(folder, plan)?;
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
        errln!("interrupted: the results cover only the seeds that finished{resume}");
        return Some(INTERRUPTED);
    }
    journal.remove();
    Some(status)
}

fn run_seeds(plan: &Scenario, args: &SweepArgs, workers: &Workers, journal: &mut Journal) -> Result<Summary, String> {
    let overrides = &args.test.settings();
    // If this seed panics, its own run reports that.
    let known = catch_panic(|| plan.usage(args.seeds.first)).unwrap_or_default();
    masking::add_usage(&known);
    let mut summary = Summary::of_sweep(plan, overrides, SeedSelection { seeds: args.seeds, shard: args.shard });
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
        // The journal may be from a sweep that began with another seed.
        if !trial.is_reusable(plan.strict && trial.seed == args.seeds.first) {
            break;
        }
        if let Some(folder) = folder_for(&trial).filter(|folder| !artifacts::has_seed(folder, plan, trial.seed)) {
            artifacts::write_seed(folder, plan, overrides, trial.seed)?;
        }
        if add(&mut summary, trial) == Next::Stop {
            return Ok(summary);
        }
        resumed += 1;
    }
    if resumed > 0 && !args.test.quiet {
        errln!("{}: resuming after {resumed} of {} seeds", plan.name, seeds.len());
    }
    let work = |seed| {
        let run = catch_panic(|| Trial::with_usage(plan, seed, seed == args.seeds.first));
        let (trial, usage) = run.unwrap_or_else(|panic| (Trial::panicked(plan, seed, panic), Usage::default()));
        if let Some(folder) = folder_for(&trial) {
            artifacts::write_seed(folder, plan, overrides, seed)?;
        }
        Ok((trial, usage.beyond(&known)))
    };
    let mut error = None;
    let mut revealed = ConfidentialValues::default();
    let mut collect = |_, result: Result<Result<(Trial, Usage), String>, String>| match result.flatten() {
        Ok((trial, usage)) => {
            // A resumed sweep must learn a value of the user's too, so such a seed runs again.
            if !usage.confidential_texts().any(|text| plan.spells_out(&text)) {
                journal.append(summary.digest(), &trial, &usage);
            }
            usage.add_to(&mut revealed);
            add(&mut summary, trial)
        }
        Err(problem) => {
            error = Some(problem);
            Next::Stop
        }
    };
    let finished = workers.run(&plan.name, &seeds[resumed..], &work, &mut collect);
    masking::add(&revealed);
    finished?;
    error.map_or(Ok(summary), Err)
}
