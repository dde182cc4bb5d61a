//! `swarmlab compare`: runs a scenario or a recording under several policies or parameter values, and reports the
//! differences.

mod recording;

use super::merge::{Part, TOO_OLD_FOR_STRICT};
use super::tables::TableRequest;
use super::workers::{INTERRUPTED, Next, Workers};
use super::{github, scenarios};
use crate::args::{CompareArgs, MergeArgs};
use crate::engine::Duration;
use crate::engine::limits::LINE_BYTES;
use crate::observe::nearest;
use crate::predicate::ConditionError;
use crate::report::compare as report;
use crate::scenario::compare::{Candidate, Comparison, Experiment, Grid, Sample};
use crate::scenario::{MAX_GRID_RUNS, MAX_PROBLEMS_SHOWN, Override, Problem, Scenario, ScenarioErrors};
use crate::session::rerun::Pinned;
use crate::session::scheduling::{
    blocking_order, named_order, order_of, scheduling_changes, score_line, unknown_order,
};
use crate::swarm::scheduler::{Policy, QueueOrder};
use crate::swarm::world::World;
use crate::tui::questions::Question;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// The `--policy` that keeps the scenario's `[policy]` table.
const OWN_POLICY: &str = Candidate::SCENARIO;

/// Exits as [`Comparison::exit_status`] says. Failed expectations are a metric.
pub fn compare(args: &CompareArgs) -> u8 {
    run(args).unwrap_or_else(|problem| {
        errln!("{}", problem.trim_end());
        2
    })
}

/// What is run with each seed and policy.
enum Subject {
    /// The scenario at each point of the grid.
    Plans(Vec<Scenario>),
    Session(Box<Experiment>),
}

impl Subject {
    fn duration(&self, point: usize) -> Duration {
        match self {
            Self::Plans(plans) => plans[point].duration,
            Self::Session(experiment) => experiment.duration(),
        }
    }

    fn measure(
        &self,
        point: usize,
        policy: &Candidate,
        seed: u64,
        observer: &mut dyn FnMut(&World),
    ) -> Result<Sample, String> {
        match self {
            Self::Plans(plans) => policy.measure_observed(&plans[point], seed, observer),
            Self::Session(experiment) => experiment.measure(policy, seed, observer),
        }
    }
}

/// Returns the scenario and its comparison without results. The files that it reads are added to `inputs`.
fn prepare<'a>(
    args: &'a CompareArgs,
    inputs: &mut Vec<PathBuf>,
) -> Result<(Subject, Comparison, TableRequest<'a>), String> {
    let grid = Grid::new(args.vary.clone(), &args.overrides.set)?;
    let plans = plans(args, &grid)?;
    inputs.extend(plans.iter().flat_map(|plan| scenarios::input_files(&args.file, plan)));
    let policies = candidates(&policy_arguments(args, &plans[0]), inputs)?;
    let variants = plans.len() * policies.len();
    if variants < 2 {
        return Err("a comparison needs at least two policies, as in --policy swarm --policy binpack, or --vary".into());
    }
    let runs = args.seeds.count() * variants as u64;
    if plans.len() > 1 && runs > MAX_GRID_RUNS {
        return Err(format!(
            "this grid needs {runs} runs; at most {MAX_GRID_RUNS} are allowed; use fewer values or seeds"
        ));
    }
    let mut comparison = Comparison::new(&plans[0], &policies, args.seeds, args.shard);
    comparison.vary(grid, &plans)?;
    let tables = TableRequest::new(&args.tables, &plans)?;
    for plan in &plans {
        // If this seed panics, its own run reports that.
        super::masking::add_usage(&super::workers::catch_panic(|| plan.usage(args.seeds.first)).unwrap_or_default());
    }
    Ok((Subject::Plans(plans), comparison, tables))
}

fn run(args: &CompareArgs) -> Result<u8, String> {
    let mut inputs = Vec::new();
    let (subject, mut comparison, tables) = if scenarios::is_recording_file(&args.file) {
        recording::prepare(args, &mut inputs)?
    } else {
        prepare(args, &mut inputs)?
    };
    let outputs = [&args.json, &args.csv, &args.report];
    if outputs.into_iter().flatten().filter(|path| is_stdout(path)).count() > 1 {
        return Err("only one report can be printed with `-`; give the others file names".into());
    }
    comparison.chart_only(&args.metrics)?;
    if !super::output::check_reports(&[&outputs[..], &args.tables.paths()].concat(), &inputs) {
        return Ok(2);
    }
    if let Subject::Plans(plans) = &subject {
        warn_of_policy_steps(plans, &args.policies);
    }
    let name = comparison.scenario.clone();
    let grid = comparison.grid.clone();
    let policies = comparison.policies.clone();
    let variants = comparison.variants();

    // Each run is a job of its own, so that a large grid with few seeds still uses every core.
    let seeds = args.seeds.of_shard(args.shard);
    let locate = |job: u64| (seeds[job as usize / variants], job as usize % variants);
    let work = |job| {
        let (seed, variant) = locate(job);
        let (policy, point) = (&policies[variant % policies.len()], variant / policies.len());
        let mut recorder = tables.recorder(subject.duration(point));
        let observer = &mut |world: &_| recorder.iter_mut().for_each(|recorder| recorder.observe(world));
        let sample = subject.measure(point, policy, seed, observer)?;
        let settings = grid.settings(point).map(|(_, value)| value.to_owned());
        let run: Vec<String> = [seed.to_string(), policy.name.clone()].into_iter().chain(settings).collect();
        Ok((sample, recorder.map(|recorder| tables.rows(&run, recorder))))
    };
    let varied = grid.axes.iter().map(|axis| format!("vary.{}", axis.key));
    let mut files = tables.files(&Vec::from_iter(["seed".into(), "policy".into()].into_iter().chain(varied)));
    let workers = Workers::new(args.jobs, args.quiet).counting_runs();
    let (jobs, mut results) = (Vec::from_iter(0..(seeds.len() * variants) as u64), Vec::new());
    workers.run(&name, &jobs, &work, &mut |job, result| {
        let (seed, variant) = locate(job);
        let result = result.map_err(|panic| format!("the simulator panicked; please report this: {panic}")).flatten();
        results.push(result.map_err(|error| context(&grid.overrides(variant / policies.len())) + &error));
        if results.len() == variants {
            let runs = results.drain(..).collect::<Result<(Vec<_>, Vec<_>), _>>();
            comparison.add(
                seed,
                runs.map(|(samples, rows)| {
                    rows.into_iter().flatten().for_each(|rows| files.append(rows));
                    samples
                }),
            );
        }
        Next::Passed
    })?;
    let status = publish(&comparison, outputs, args.quiet);
    let status = if tables.write(&files) { status } else { 2 };
    if workers.interrupted() {
        errln!("interrupted: the results cover only the seeds that finished");
        return Ok(INTERRUPTED);
    }
    Ok(status)
}

/// The `--policy` arguments, or their default.
fn policy_arguments(args: &CompareArgs, plan: &Scenario) -> Vec<String> {
    if !args.policies.is_empty() {
        return args.policies.clone();
    }
    match Question::named(&plan.path) {
        Some(question) if args.vary.is_empty() => vec!["swarm".to_owned(), question.alternative.to_owned()],
        _ => vec![OWN_POLICY.to_owned()],
    }
}

/// The scenario at each point of the grid. All are checked before the first run.
fn plans(args: &CompareArgs, grid: &Grid) -> Result<Vec<Scenario>, String> {
    let (source, fixed) = (scenarios::find(&args.file)?, args.overrides.with_strict(args.strict));
    let plan = |point| {
        let varied = grid.overrides(point);
        scenarios::parse(&args.file, &source, &[&fixed[..], &varied].concat()).map_err(|problem| {
            let heading = (!varied.is_empty()).then(|| context(&varied) + "the scenario is invalid\n");
            heading.unwrap_or_default() + &problem
        })
    };
    (0..grid.size()).map(plan).collect()
}

/// The prefix of an error at one point of the grid.
fn context(varied: &[Override]) -> String {
    let settings: Vec<String> = varied.iter().map(Override::to_string).collect();
    if settings.is_empty() { String::new() } else { format!("with {}: ", settings.join(" ")) }
}

/// Combines shards that are known to be complete and to belong together.
pub fn merge(shards: &[Part], args: &MergeArgs) -> u8 {
    if args.junit.is_some() {
        errln!("--junit applies only to shards of `sweep`; use --json, --csv or --report");
        return 2;
    }
    let mut merged: Option<Comparison> = None;
    for Part { file, json } in shards {
        match (report::from_json(json), &mut merged) {
            (Some(shard), Some(merged)) => merged.merge(shard),
            (Some(shard), None) => merged = Some(shard),
            (None, _) => {
                errln!("{file}: the results are damaged; run this shard again");
                return 2;
            }
        }
    }
    if args.strict && merged.as_mut().is_some_and(|merged| !merged.make_strict()) {
        errln!("{TOO_OLD_FOR_STRICT}");
        return 2;
    }
    merged.map_or(2, |comparison| publish(&comparison, [&args.json, &args.csv, &args.report], args.quiet))
}

/// Parses the `--policy` arguments. Score files with the same name are told apart by their paths.
fn candidates(arguments: &[String], inputs: &mut Vec<PathBuf>) -> Result<Vec<Candidate>, String> {
    let parsed = arguments.iter().map(|argument| parse_policy(argument, inputs)).collect::<Result<Vec<_>, _>>()?;
    let named = || arguments.iter().zip(&parsed);
    let candidate = |(argument, (name, commands)): (&String, &(String, Vec<String>))| {
        let ambiguous = named().any(|(other, (other_name, _))| other_name == name && other != argument);
        let name = if ambiguous { format!("{name} ({argument})") } else { name.clone() };
        Candidate::new(&name, commands.clone()).map_err(|error| invalid_policy(argument, &error.message))
    };
    named().map(candidate).collect()
}

fn invalid_policy(argument: &str, problem: &str) -> String {
    let policy = argument.split('+').next().unwrap_or(argument);
    format!(
        "--policy {argument}: {problem}; use {policy}+on-join or {policy}+every=30s+budget=2, or a queue order such as {policy}+first-come"
    )
}

/// Parses lab commands, or `POLICY[+OPTION...]`, into a name and lab commands. An option is a queue order, `blocking` or
/// an argument of `rebalance`. The files that it reads are added to `inputs`.
fn parse_policy(argument: &str, inputs: &mut Vec<PathBuf>) -> Result<(String, Vec<String>), String> {
    // A path may contain `+` too.
    let ends = || argument.match_indices('+').map(|(at, _)| at).chain([argument.len()]);
    let end = ends().find(|end| Policy::named(&argument[..*end]).is_some() || Path::new(&argument[..*end]).is_file());
    if end.is_none() && matches!(argument.split_once(' '), Some(("policy" | "queue" | "rebalance", _))) {
        let settings = Pinned::parse(argument).map_err(|error| format!("--policy: {}", error.render(argument)))?;
        let Candidate { name, commands } = Candidate::of(&settings);
        return Ok((name, commands));
    }
    let (policy, options) = argument.split_at(end.or(argument.find('+')).unwrap_or(argument.len()));
    let path = Path::new(policy);
    let name = path.file_stem().unwrap_or_default().to_string_lossy();
    let mut commands = match policy {
        OWN_POLICY => Vec::new(),
        _ if Policy::named(policy).is_some() => vec![format!("policy {policy}")],
        _ if path.exists() || path.extension().is_some() => {
            inputs.push(path.to_owned());
            vec![expression_file(policy, "in this score", |source| score_line(&name, source))?]
        }
        _ if is_built_in_order(policy) => {
            return Err(format!("`{policy}` is a queue order; add it to a policy, as in swarm+{policy}"));
        }
        _ => {
            return Err(match nearest(policy, Policy::built_in_names().iter().map(String::as_str)) {
                Some(near) => format!("unknown policy `{policy}`; did you mean `{near}`?"),
                None => format!(
                    "unknown policy `{policy}`; expected a file, `{OWN_POLICY}` or one of {}",
                    Policy::built_in_names().join(", ")
                ),
            });
        }
    };
    let is_order = |option: &&str| option.starts_with("queue=") || is_built_in_order(option);
    let (orders, mut rebalancer): (Vec<&str>, Vec<&str>) = options.split('+').skip(1).partition(is_order);
    if orders.len() > 1 {
        return Err(invalid_policy(argument, "more than one queue order"));
    }
    let mut order = orders.first().map(|order| queue_order(order.trim_start_matches("queue="), inputs)).transpose()?;
    if rebalancer.contains(&QueueOrder::BLOCKING) {
        rebalancer.retain(|option| *option != QueueOrder::BLOCKING);
        order = Some(blocking_order(order.unwrap_or_default()).map_err(|it| format!("--policy {argument}: {it}"))?);
    }
    commands.extend(order.map(|order| order.command()));
    if options.ends_with('+') || !rebalancer.concat().chars().all(|c| c.is_alphanumeric() || "-=.".contains(c)) {
        return Err(invalid_policy(argument, "invalid rebalancer"));
    }
    if !rebalancer.is_empty() {
        commands.push(format!("rebalance {}", rebalancer.join(" ")));
    }
    Ok((format!("{name}{options}"), commands))
}

fn is_built_in_order(name: &str) -> bool {
    named_order(name).is_some_and(|order| order.is_on())
}

/// The queue order with this name, or that of a file with a sort key, which is added to `inputs`.
fn queue_order(order: &str, inputs: &mut Vec<PathBuf>) -> Result<QueueOrder, String> {
    if let Some(order) = named_order(order) {
        return Ok(order);
    }
    let path = Path::new(order);
    if !path.exists() && path.extension().is_none() {
        return Err(format!("{}, or a file", unknown_order(order)));
    }
    inputs.push(path.to_owned());
    expression_file(order, "in this sort key", order_of)
}

/// Reads a file with a CEL expression.
fn expression_file<T>(path: &str, label: &str, parse: impl Fn(&str) -> Result<T, ConditionError>) -> Result<T, String> {
    let source =
        super::read_text(Path::new(path), LINE_BYTES as u64).map_err(|problem| format!("{path}: {problem}"))?;
    parse(&source).map_err(|error| {
        let problem = Problem { help: error.help, ..Problem::new(error.span, error.message).label(label) };
        ScenarioErrors::of(path, &source, vec![problem]).render()
    })
}

fn warn_of_policy_steps(plans: &[Scenario], policies: &[String]) {
    let steps = plans.iter().flat_map(|plan| &plan.steps).filter(|_| !policies.is_empty());
    let changes = steps.flat_map(|step| scheduling_changes(&step.run).into_iter().map(|command| (step.at, command)));
    for (at, command) in changes.collect::<BTreeSet<_>>() {
        errln!("warning: the step at {at} runs `{command}`, which overrides --policy");
    }
}

fn is_stdout(path: &Path) -> bool {
    path == Path::new("-")
}

/// Prints the charts, writes the JSON, CSV and HTML `outputs`, and returns the exit status.
fn publish(comparison: &Comparison, outputs: [&Option<PathBuf>; 3], quiet: bool) -> u8 {
    let stdout_is_taken = outputs.into_iter().flatten().any(|path| is_stdout(path));
    github::annotate(&|checkout| report::github_annotations(comparison, checkout), stdout_is_taken);
    if quiet || stdout_is_taken {
        comparison.notes.iter().chain(&report::caveats(comparison)).for_each(|caveat| errln!("{caveat}"));
        err!("{}", report::warnings_text(comparison).trim_start());
    } else {
        out!("{}", report::text(comparison));
    }
    let mut status = comparison.exit_status();
    for (seed, error) in comparison.errors().take(MAX_PROBLEMS_SHOWN) {
        errln!("seed {seed} is left out: {error}");
    }
    for key in comparison.unused_keys() {
        errln!("--vary {key}: nothing in these runs uses this image; check its name and tag");
    }
    let formats: [fn(&Comparison) -> String; 3] =
        [|comparison| format!("{}\n", report::json(comparison)), report::csv, report::html];
    for (path, render) in outputs.into_iter().zip(formats) {
        match path {
            Some(path) if is_stdout(path) => out!("{}", render(comparison)),
            Some(path) if !super::write(path, &render(comparison)) => status = 2,
            _ => {}
        }
    }
    status
}
