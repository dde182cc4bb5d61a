//! `swarmlab drill`: rehearses failures and updates of a stack file.

mod each;
mod inputs;
mod patch;

use super::github;
use super::output::{self, portable, shell_word};
use super::results::{check_outputs, is_stdout, write_output};
use super::workers::{INTERRUPTED, Next, Workers};
use crate::args::{DrillArgs, PlayArgs};
use crate::drill::{Bundle, Drill, Experiment, Listing, Measurement, Options, Report, locate_error};
use crate::report::ci::Checkout;
use crate::session::folder::split;
use inputs::Inputs;
use patch::Base;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const MAX_RUNS: usize = 1_000_000;

pub fn drill(args: &DrillArgs) -> u8 {
    let (checkout, inputs) = match github::checkout().and_then(|checkout| Ok((checkout, Inputs::new(args)?))) {
        Ok(found) => found,
        Err(problem) => {
            errln!("{problem}");
            return 2;
        }
    };
    if args.each {
        return each::drill(args, &checkout, &inputs);
    }
    try_drill(args, &checkout, &inputs).unwrap_or_else(|problem| {
        let mut bundle = Bundle::new(&checkout);
        report_invalid(args, &inputs, &problem, &mut bundle);
        let files = args.files.iter().chain(&args.from).chain(&args.cluster).map(PathBuf::from);
        if check_outputs(&[&args.sarif], &files.chain(inputs.paths()).collect::<Vec<_>>()) {
            write_output(&args.sarif, &|| format!("{}\n", bundle.to_sarif()));
        }
        2
    })
}

/// Prints why a stack cannot be drilled, and adds that to the reports.
fn report_invalid(args: &DrillArgs, inputs: &Inputs, problem: &str, bundle: &mut Bundle) {
    errln!("{}", problem.trim_end());
    let locate = |file: &String| {
        let file = Some(portable(file)).filter(|file| problem.starts_with(file))?;
        let (line, message) = locate_error(problem, &file, &inputs.read(&file).ok()?)?;
        Some((file, line, message))
    };
    let (file, line, message) = args.files.iter().find_map(locate).unwrap_or((portable(&args.files[0]), 1, problem));
    let annotation = bundle.add_invalid(&file, line, message.trim_end());
    github::annotate(&|_| annotation.clone(), takes_stdout(args));
}

fn outputs(args: &DrillArgs) -> [&Option<PathBuf>; 5] {
    [&args.json, &args.junit, &args.report, &args.sarif, &args.patch]
}

fn takes_stdout(args: &DrillArgs) -> bool {
    outputs(args).into_iter().flatten().any(|path| is_stdout(path))
}

fn try_drill(args: &DrillArgs, checkout: &Checkout, inputs: &Inputs) -> Result<u8, String> {
    let options = options(args, checkout);
    let mut drill = prepare(&options, inputs)?;
    if let Some(name) = &args.play {
        return play(&drill, name, args.seed);
    }
    if !check_outputs(&outputs(args), &inputs.paths()) {
        return Ok(2);
    }
    select(&mut drill, &args.only)?;
    if let Some(folder) = &args.out {
        export(&drill, folder, &inputs.paths())?;
    }
    let Some(report) = rehearse(&drill, args, &options, inputs)? else { return Ok(INTERRUPTED) };
    print(&report, args);
    let base = Base::new(args);
    let written = write_output(&args.json, &|| format!("{}\n", report.to_json()))
        & write_output(&args.junit, &|| report.to_junit())
        & write_output(&args.report, &|| report.to_html())
        & write_output(&args.sarif, &|| format!("{}\n", report.to_sarif(checkout)))
        & base.write(args, &report.to_patch(&|file| base.name(file)), !report.patch_prerequisites().is_empty());
    Ok(if written { u8::from(report.failed()) } else { 2 })
}

/// Keeps the experiments that start with one of `prefixes`, and a deployment that has failed.
fn select(drill: &mut Drill, prefixes: &[String]) -> Result<(), String> {
    if prefixes.is_empty() || !drill.is_rehearsed() {
        return Ok(());
    }
    if let Some(name) = prefixes.iter().find(|name| !drill.experiments.iter().any(|it| it.name.starts_with(*name))) {
        return Err(unknown_experiment(drill, name));
    }
    drill.experiments.retain(|it| it.fixed_seed().is_some() || prefixes.iter().any(|name| it.name.starts_with(name)));
    drill.tour.take_if(|tour| !prefixes.iter().any(|name| tour.name.starts_with(name)));
    Ok(())
}

/// Runs the experiments and verifies the fixes. Returns `None` after Ctrl-C.
fn rehearse<'a>(
    drill: &'a Drill,
    args: &DrillArgs,
    options: &Options,
    inputs: &Inputs,
) -> Result<Option<Report<'a>>, String> {
    let workers = Workers::new(args.jobs, args.quiet).counting_runs();
    let report = run(drill, &args.seeds.of_shard(None), args, &workers).and_then(|mut report| {
        let run_all = |label: &str, runs: &[(&Experiment, u64)]| {
            let mut measurements = Vec::new();
            run_each(&workers, label, runs, &mut |_, _, it| measurements.push(it)).map(|()| measurements)
        };
        report.verify_fixes(options, &|path| inputs.read(path), &run_all).map(|()| report)
    });
    if workers.interrupted() {
        errln!("interrupted: no report was written");
        return Ok(None);
    }
    report.map(Some)
}

fn print(report: &Report, args: &DrillArgs) {
    match (takes_stdout(args), args.quiet, args.verbose) {
        (true, ..) => {}
        (_, true, _) => out!("{}", report.to_quiet_text()),
        (_, _, true) => out!("{}", report.to_text()),
        _ => out!("{}", report.to_brief_text()),
    }
    github::summarise(&|| report.to_markdown());
    github::annotate(&|checkout| report.to_github_annotations(checkout), takes_stdout(args));
}

fn options(args: &DrillArgs, checkout: &Checkout) -> Options {
    let variables = std::env::vars_os().map(|(name, value)| (name.display().to_string(), value.display().to_string()));
    Options {
        name: args.name.clone().unwrap_or_else(|| "app".into()),
        files: args.files.iter().map(|path| portable(path)).collect(),
        from: args.from.iter().map(|path| portable(path)).collect(),
        directory: checkout.directory.clone(),
        variables: variables.collect(),
        managers: args.managers,
        workers: args.workers,
        cluster: args.cluster.clone(),
        stand_ins: args.stand_in.clone(),
        listing: Listing::Disk(inputs::files_below),
    }
}

fn run<'a>(drill: &'a Drill, seeds: &[u64], args: &DrillArgs, workers: &Workers) -> Result<Report<'a>, String> {
    let count = drill.experiments.len() * seeds.len();
    if count > MAX_RUNS {
        return Err(format!("the drill would take {count} runs; the limit is {MAX_RUNS}, so use fewer --seeds"));
    }
    let mut report = Report::new(drill);
    (report.max_outage, report.max_failed_requests) = (args.max_outage, args.max_failed_requests);
    report.strict = args.strict;
    if !args.fail_on.is_empty() {
        report.fail_on = args.fail_on.iter().flatten().copied().collect();
    }
    report.width = Some(super::help_width());
    report.is_patch_requested = args.patch.is_some();
    report.keeps_selection = drill.is_selection() && args.patch.is_none();
    run_each(workers, "experiments", &drill.runs(seeds), &mut |experiment, seed, measurement| {
        report.add(experiment, &measurement, &play_command(args, experiment, seed));
    })?;
    Ok(report)
}

/// Runs each experiment with its seed, and passes on the results in order. A panic or Ctrl-C is an error.
fn run_each(
    workers: &Workers,
    label: &str,
    runs: &[(&Experiment, u64)],
    collect: &mut dyn FnMut(&Experiment, u64, Measurement),
) -> Result<(), String> {
    let (work, mut crash) = (|number: u64| runs[number as usize].0.run(runs[number as usize].1), None);
    workers.run(label, &(0..runs.len() as u64).collect::<Vec<_>>(), &work, &mut |number, result| {
        let (experiment, seed) = runs[number as usize];
        match result {
            Ok(measurement) => collect(experiment, seed, measurement),
            Err(panic) => crash = Some(format!("internal error in {}, seed {seed}: {panic}", experiment.name)),
        }
        if crash.is_some() { Next::Stop } else { Next::Passed }
    })?;
    crash.or_else(|| workers.interrupted().then(|| "interrupted".into())).map_or(Ok(()), Err)
}

fn unknown_experiment(drill: &Drill, name: &str) -> String {
    let names: Vec<&str> = drill.experiments.iter().map(|experiment| experiment.name.as_str()).collect();
    format!("there is no experiment `{name}`; this drill has {}", names.join(", "))
}

/// The names of the configs that their owner hides from others, by their paths among a drill's files. Whatever in them is
/// not recognised as a credential has to stay, because the simulation may depend on it.
pub(super) fn hidden_configs(drill: &Drill) -> BTreeMap<String, String> {
    let hidden = drill.copied_configs().into_iter().filter(|(_, path)| super::folder::is_hidden(Path::new("."), path));
    hidden.map(|(copy, path)| (copy, split(&path).1.to_owned())).collect()
}

/// Loads a stack, and masks its confidential values from then on.
fn prepare(options: &Options, inputs: &Inputs) -> Result<Drill, String> {
    Drill::prepare(options, &|path| inputs.read(path)).inspect(|drill| super::masking::add(&drill.confidential))
}

/// Keeps a file that `text` is about to replace, because the user may have edited it. Returns the backup.
fn back_up_unless_equal(path: &Path, text: &str) -> Result<Option<PathBuf>, String> {
    let has_other_content =
        path.is_file() && !std::fs::read(path).is_ok_and(|old| old.is_empty() || old == text.as_bytes());
    has_other_content.then(|| output::back_up(path)).transpose()
}

/// Writes the scenarios, with a backup of each file that had other content.
fn export(drill: &Drill, folder: &Path, inputs: &[PathBuf]) -> Result<(), String> {
    let inputs: Vec<PathBuf> = inputs.iter().filter_map(|path| path.canonicalize().ok()).collect();
    let confidential = hidden_configs(drill);
    for (name, text) in drill.files() {
        let is_confidential = confidential.contains_key(&name);
        let path = folder.join(name);
        let failed = |problem: String| format!("{}: {problem}", path.display());
        if path.canonicalize().is_ok_and(|path| inputs.contains(&path)) {
            return Err(failed("is an input of this drill; choose another --out".into()));
        }
        output::announce(&path, Ok(back_up_unless_equal(&path, &text).map_err(failed)?));
        output::create_parent(&path)
            .and_then(|()| output::replace_guarded(&path, &text, is_confidential))
            .map_err(failed)?;
    }
    let names: Vec<String> = confidential.iter().map(|(copy, original)| format!("{copy} ({original})")).collect();
    output::warn_of_confidential(folder, &names);
    Ok(())
}

fn play(drill: &Drill, name: &str, seed: Option<u64>) -> Result<u8, String> {
    let experiment = drill
        .experiments
        .iter()
        .chain(&drill.tour)
        .find(|candidate| candidate.name == name)
        .ok_or_else(|| unknown_experiment(drill, name))?;
    let folder = tempfile::tempdir().map_err(|error| format!("cannot create a temporary folder: {error}"))?;
    export(drill, folder.path(), &[])?;
    Ok(super::play::play(&PlayArgs {
        file: Some(folder.path().join(format!("{name}.toml"))),
        seed,
        finding: seed.and_then(|seed| findings_of(drill, experiment, seed)),
        at: Some(experiment.start),
        plain: !super::screen::is_available(),
        ..PlayArgs::default()
    }))
}

/// The messages of what one run shows, if it shows anything.
fn findings_of(drill: &Drill, experiment: &Experiment, seed: u64) -> Option<String> {
    let mut report = Report::new(drill);
    report.add(experiment, &experiment.run(seed), "");
    let report = report.to_json();
    let own = report["findings"].as_array()?.iter().filter(|finding| finding["experiment"] == *experiment.name);
    let messages: Vec<&str> = own.filter_map(|finding| finding["message"].as_str()).collect();
    (!messages.is_empty()).then(|| messages.join(" "))
}

fn play_command(args: &DrillArgs, experiment: &Experiment, seed: u64) -> String {
    if let Some(folder) = &args.out {
        let file = shell_word(&folder.join(format!("{}.toml", experiment.name)).to_string_lossy());
        return format!("swarmlab play {file} --seed {seed} --at {}", experiment.start);
    }
    let mut words: Vec<String> = args.files.iter().map(|file| shell_word(file)).collect();
    let (managers, workers) =
        (args.managers.map(|count| count.to_string()), args.workers.map(|count| count.to_string()));
    for (flag, values) in [
        ("from", args.from.as_slice()),
        ("name", args.name.as_slice()),
        ("managers", managers.as_slice()),
        ("workers", workers.as_slice()),
        ("cluster", args.cluster.as_slice()),
        ("stand-in", args.stand_in.as_slice()),
    ] {
        words.extend(values.iter().map(|value| format!("--{flag} {}", shell_word(value))));
    }
    format!("swarmlab drill {} --play {} --seed {seed}", words.join(" "), experiment.name)
}
