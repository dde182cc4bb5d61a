//! `swarmlab run`: runs each scenario once.

use super::results::{Destinations, json_document};
use super::tables::TableRequest;
use super::workers::Progress;
use super::{artifacts, masking, scenarios, write};
use crate::args::{RunArgs, TestArgs};
use crate::report::{RunReport, trace_lines};
use crate::scenario::run::{Execution, RunOptions};
use std::io::IsTerminal;

/// Events between updates of the progress bar.
const PROGRESS_INTERVAL: u64 = 1024;

/// Runs the scenarios in order. The worst outcome is the exit status.
pub fn run(args: &RunArgs) -> u8 {
    try_run(args).unwrap_or(2)
}

fn try_run(args: &RunArgs) -> Option<u8> {
    let (TestArgs { out, shrink, .. }, overrides) = (&args.test, args.test.settings());
    let destinations = Destinations::from(&args.test);
    let plans = scenarios::load_tests(&args.test, &[&args.trace, &args.tables.tasks, &args.tables.series])?;
    let tables = TableRequest::new(&args.tables, &plans).map_err(|problem| errln!("{problem}")).ok()?;
    let mut files = tables.files(&["seed".into(), "scenario".into()]);
    let (mut summaries, mut json) = (Vec::new(), Vec::new());
    for plan in &plans {
        let seconds = |nanos: i64| (nanos / 1_000_000_000) as usize;
        let progress = Progress::of_run(&plan.name, seconds(plan.duration.as_nanos()), args.test.quiet);
        // Only the full reports show the trace, and it does not change the run.
        let trace = !args.test.quiet || destinations.json.is_some() || args.trace.is_some();
        let options = RunOptions { seed: args.seed, trace, ..RunOptions::default() };
        let mut recorder = tables.recorder(plan.duration);
        let mut execution = Execution::new(plan, &options);
        if !args.test.quiet {
            execution = execution.with_verdicts();
        }
        let mut outcome = execution.finish(&mut |session| {
            recorder.iter_mut().for_each(|recorder| recorder.observe(session.world()));
            if session.position().is_multiple_of(PROGRESS_INTERVAL) {
                progress.reach(seconds(session.world().now().nanos()));
            }
        });
        drop(progress);
        masking::add_usage(&outcome.session.usage());
        if let Some(recorder) = recorder {
            files.append(tables.rows(&[outcome.seed.to_string(), plan.name.clone()], recorder));
        }
        let mut report = RunReport::judge(plan, &mut outcome);
        destinations.print(&report.summary, summaries.is_empty(), &|| {
            let width = std::io::stdout().is_terminal().then(super::help_width);
            report.to_terminal_text(use_colour(), args.verbose, width)
        });
        if let Some(path) = &args.trace {
            write(path, &trace_lines(report.outcome)).then_some(())?;
        }
        if let Some(folder) = out {
            let ran = report.outcome.seed;
            artifacts::set_aside(folder, plan, &report.summary, &|seed| seed == ran)?;
            if report.summary.failing().next().is_some() {
                let written = artifacts::write_seed(folder, plan, &overrides, ran);
                written.map_err(|problem| errln!("{problem}")).ok()?;
            }
            if *shrink {
                artifacts::write_shrunk(folder, plan, &mut report.summary, &|| false)?;
            }
        }
        json.extend(destinations.json.is_some().then(|| report.to_json().trim_end().to_owned()));
        summaries.push(report.summary);
        if summaries.len() == plans.len() {
            // The process is about to exit, which frees a large world much faster than dropping it.
            std::mem::forget(outcome);
        }
    }
    destinations.print_totals(&args.test.files, &summaries);
    let status = destinations.finish(&summaries, &plans, &|| json_document(&json));
    if tables.write(&files) { status } else { None }
}

/// Whether stdout is a terminal that accepts colour. See <https://no-color.org>.
#[allow(clippy::disallowed_methods, reason = "the environment affects only how the report is displayed")]
fn use_colour() -> bool {
    std::io::stdout().is_terminal()
        && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty())
        && std::env::var_os("TERM").is_none_or(|term| term != "dumb")
}
