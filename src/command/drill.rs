//! `swarmlab drill`: rehearses failures and updates of a stack file.

use super::output::{self, shell_word};
use super::results::{Destinations, is_stdout};
use super::workers::{INTERRUPTED, Next, Workers};
use crate::args::{DrillArgs, OverrideArgs, PlayArgs};
use std::cell::RefCell;
use std::path::{Path, PathBuf};
use swarmlab::drill::{Drill, Experiment, Options, Report};

/// Large enough for the `docker node inspect` of a big cluster. Stack files have a lower limit of their own.
const MAX_FILE_BYTES: u64 = 4 << 20;
const MAX_RUNS: usize = 1_000_000;

pub fn drill(args: &DrillArgs) -> u8 {
    try_drill(args).unwrap_or_else(|problem| {
        errln!("{}", problem.trim_end());
        2
    })
}

fn try_drill(args: &DrillArgs) -> Result<u8, String> {
    let inputs = RefCell::new(Vec::new());
    let mut drill = Drill::prepare(&options(args)?, &|path| {
        // The compose reader makes Unix paths, so a Windows drive ends up in the middle: `/C:/app/stack.yml`.
        let drive = path.rfind(":/").filter(|_| cfg!(windows)).and_then(|colon| path.get(colon.checked_sub(1)?..));
        let path = Path::new(drive.unwrap_or(path));
        inputs.borrow_mut().push(path.to_owned());
        super::input::read(path, MAX_FILE_BYTES)
    })?;
    let inputs = inputs.into_inner();
    if let Some(name) = &args.play {
        return play(&drill, name, args.seed);
    }
    let destinations = Destinations { json: &args.json, junit: &args.junit, report: &args.report, quiet: args.quiet };
    if destinations.check(&None, &inputs).is_none() {
        return Ok(2);
    }
    let fixed_seed = drill.experiments.iter().find_map(Experiment::fixed_seed);
    if fixed_seed.is_none() && !args.only.is_empty() {
        if let Some(name) =
            args.only.iter().find(|name| !drill.experiments.iter().any(|candidate| candidate.name.starts_with(*name)))
        {
            return Err(unknown_experiment(&drill, name));
        }
        drill.experiments.retain(|experiment| args.only.iter().any(|name| experiment.name.starts_with(name)));
    }
    if let Some(folder) = &args.out {
        export(&drill, folder, &inputs)?;
    }

    let workers = Workers::new(args.jobs, args.quiet);
    let report = run(&drill, &fixed_seed.map_or_else(|| args.seeds.of_shard(None), |seed| vec![seed]), args, &workers)?;
    if workers.interrupted() {
        errln!("interrupted: no report was written");
        return Ok(INTERRUPTED);
    }
    if !destinations.paths().any(is_stdout) {
        out!("{}", if args.quiet { report.to_quiet_text() } else { report.to_text() });
    }
    let written =
        destinations.write(&|| format!("{}\n", report.to_json()), &|| report.to_junit(), &|| report.to_html());
    Ok(if written { u8::from(!report.passed()) } else { 2 })
}

fn options(args: &DrillArgs) -> Result<Options, String> {
    let portable = |path: &String| path.replace(std::path::MAIN_SEPARATOR, "/");
    let directory = std::env::current_dir().map_err(|error| format!("cannot find the working directory: {error}"))?;
    let variables = std::env::vars_os().map(|(name, value)| (name.display().to_string(), value.display().to_string()));
    let mut options = Options::default();
    options.name = args.name.clone().unwrap_or_else(|| "app".into());
    options.files = args.files.iter().map(portable).collect();
    options.from = args.from.iter().map(portable).collect();
    options.directory = portable(&directory.display().to_string());
    options.variables = variables.collect();
    (options.managers, options.workers) = (args.managers, args.workers);
    (options.cluster, options.stand_ins) = (args.cluster.clone(), args.stand_in.clone());
    Ok(options)
}

fn run<'a>(drill: &'a Drill, seeds: &[u64], args: &DrillArgs, workers: &Workers) -> Result<Report<'a>, String> {
    let count = drill.experiments.len() * seeds.len();
    if count > MAX_RUNS {
        return Err(format!("the drill would take {count} runs; the limit is {MAX_RUNS}, so use fewer --seeds"));
    }
    let pair = |number: u64| (&drill.experiments[number as usize / seeds.len()], seeds[number as usize % seeds.len()]);
    let (mut report, mut crash) = (Report::new(drill), None);
    (report.max_outage, report.strict) = (args.max_outage, args.strict);
    let work = |number| pair(number).0.run(pair(number).1);
    workers.run("drill", &(0..count as u64).collect::<Vec<_>>(), &work, &mut |number, result| {
        let (experiment, seed) = pair(number);
        match result {
            Ok(measurement) => report.add(experiment, &measurement, &play_command(args, experiment, seed)),
            Err(panic) => crash = Some(format!("internal error in {}, seed {seed}: {panic}", experiment.name)),
        }
        if crash.is_some() { Next::Stop } else { Next::Passed }
    })?;
    crash.map_or(Ok(report), Err)
}

fn unknown_experiment(drill: &Drill, name: &str) -> String {
    let names: Vec<&str> = drill.experiments.iter().map(|experiment| experiment.name.as_str()).collect();
    format!("there is no experiment `{name}`; this drill has {}", names.join(", "))
}

/// Writes the scenarios. A file with other content is kept as a backup, because the user may have edited it.
fn export(drill: &Drill, folder: &Path, inputs: &[PathBuf]) -> Result<(), String> {
    let inputs: Vec<PathBuf> = inputs.iter().filter_map(|path| path.canonicalize().ok()).collect();
    for (name, text) in drill.files() {
        let path = folder.join(name);
        let failed = |problem: String| format!("{}: {problem}", path.display());
        if path.canonicalize().is_ok_and(|path| inputs.contains(&path)) {
            return Err(failed("is an input of this drill; choose another --out".into()));
        }
        if path.is_file() && !std::fs::read(&path).is_ok_and(|old| old == text.as_bytes()) {
            output::announce(&path, Ok(Some(output::back_up(&path).map_err(failed)?)));
        }
        output::create_parent(&path).and_then(|()| output::replace(&path, &text)).map_err(failed)?;
    }
    Ok(())
}

fn play(drill: &Drill, name: &str, seed: Option<u64>) -> Result<u8, String> {
    let experiment = drill
        .experiments
        .iter()
        .find(|candidate| candidate.name == name)
        .ok_or_else(|| unknown_experiment(drill, name))?;
    let folder = tempfile::tempdir().map_err(|error| format!("cannot create a temporary folder: {error}"))?;
    export(drill, folder.path(), &[])?;
    Ok(super::play::play(&PlayArgs {
        file: folder.path().join(format!("{name}.toml")),
        seed,
        overrides: OverrideArgs { set: Vec::new() },
        at: Some(experiment.start),
        plain: !super::play::is_tui_available(),
        theme: None,
        panic: false,
    }))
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
