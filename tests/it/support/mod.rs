//! Shared helpers: bundled scenarios, the executable, snapshot settings and test sizes.

pub mod cluster;
pub mod random_input;
pub mod sandbox;
pub mod seeds;
pub mod terminal;
pub mod transcript;

use regex::Regex;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, Mutex};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::Run;
use swarmlab::internals::swarm::world::World;

/// The image of the recorded sessions. Its process ignores SIGTERM, so stopping it takes the whole grace period.
pub const TIMECHECK: &str = "diamol/ch12-timecheck:1.0";

/// The repository root.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The text of a module, such as `src/observe/why`, and of all modules in it.
pub fn module_source(module: impl AsRef<Path>) -> String {
    let folder = root().join(module);
    let mut source = std::fs::read_to_string(folder.with_extension("rs")).expect("the module has a file");
    if folder.is_dir() {
        let paths = std::fs::read_dir(folder).expect("readable").map(|entry| entry.expect("readable").path());
        source.extend(paths.filter(|path| path.is_file()).map(|file| module_source(file.with_extension(""))));
    }
    source
}

/// Creates an empty scratch folder. `name` must be unique among the tests.
pub fn scratch_folder(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("prompt-{name}"));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("the folder is created");
    folder
}

/// The bundled scenarios, sorted by path.
pub fn bundled_scenarios() -> Vec<(PathBuf, Scenario)> {
    let mut paths: Vec<PathBuf> = std::fs::read_dir(root().join("scenarios"))
        .expect("scenarios/ exists")
        .map(|entry| entry.expect("readable").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "toml"))
        .collect();
    paths.sort();
    assert!(paths.len() >= 3, "the project ships scenarios: {paths:?}");
    paths.into_iter().map(|path| (path.clone(), scenario_at(&path))).collect()
}

/// Loads a bundled scenario by file name.
pub fn scenario(name: &str) -> Scenario {
    scenario_at(&root().join("scenarios").join(name))
}

fn scenario_at(path: &Path) -> Scenario {
    let text = std::fs::read_to_string(path).expect("readable");
    let folder = path.parent().expect("a parent folder");
    let read_sibling = |name: &str| std::fs::read_to_string(folder.join(name)).map_err(|error| error.to_string());
    let result = Scenario::parse_with(&path.display().to_string(), &text, &[], &read_sibling);
    let mut scenario = result.unwrap_or_else(|errors| panic!("{}", errors.render()));
    for file in scenario.files.values_mut() {
        file.text = Some(std::fs::read_to_string(folder.join(&file.name)).expect("readable"));
    }
    scenario
}

/// Parses an inline scenario.
pub fn parse_scenario(text: &str) -> Scenario {
    Scenario::parse("test.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

/// The fingerprint of a world, as reports print it.
pub fn fingerprint(world: &World) -> String {
    world.env.kernel.fingerprint().to_string()
}

/// Lists a run's failed and undecided expectations, output mismatches and invariant violations.
pub fn run_failures(scenario: &Scenario, run: &Run) -> Vec<String> {
    use swarmlab::internals::scenario::ExpectationOutcome;
    let unmet = scenario.expectations.iter().zip(&run.judgements).filter_map(|(expectation, outcome)| match outcome {
        ExpectationOutcome::Held => None,
        ExpectationOutcome::Failed { at, explanation } => {
            Some(format!("{} (at {at}): {explanation}", expectation.name))
        }
        ExpectationOutcome::Unknown { reason } => Some(format!("{}: {reason}", expectation.name)),
    });
    let printed = scenario.outputs.iter().zip(&run.outputs).flat_map(|(check, mismatches)| {
        mismatches.iter().map(|mismatch| format!("output of {}: {mismatch}", check.step.shown))
    });
    unmet.chain(printed).chain(run.broken.clone()).collect()
}

/// A command that runs the executable in the repository root.
pub fn program(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_swarmlab"));
    command.args(args).current_dir(root()).stdin(Stdio::null()).env_remove("GITHUB_ACTIONS");
    command
}

/// The result of running the executable.
pub struct ProcessOutput {
    /// Exit status, or `None` if a signal killed the process.
    pub status: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
}

impl From<Output> for ProcessOutput {
    fn from(output: Output) -> Self {
        Self {
            status: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("UTF-8"),
            stderr: String::from_utf8(output.stderr).expect("UTF-8"),
        }
    }
}

/// Runs the executable and waits for it to exit.
pub fn run_program(args: &[&str]) -> ProcessOutput {
    program(args).output().expect("the program starts").into()
}

/// Stores snapshots in `snapshots/`, without a module prefix.
pub fn snapshot_settings() -> insta::Settings {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(root().join("snapshots"));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings
}

/// The number of property test cases: `PROPTEST_CASES`, or `default` if it is unset.
#[allow(clippy::disallowed_methods, reason = "CI raises the number of cases through the environment")]
pub fn cases(default: u32) -> u32 {
    std::env::var("PROPTEST_CASES").ok().and_then(|cases| cases.parse().ok()).unwrap_or(default)
}

/// Whether `SWARMLAB_TEST_ALL` is set, as it is in `.ci/run --all`.
pub fn full_run() -> bool {
    std::env::var_os("SWARMLAB_TEST_ALL").is_some()
}

/// Every `nth` item, or all of them in a full run.
pub fn sample<T>(items: impl IntoIterator<Item = T>, nth: usize) -> impl Iterator<Item = T> {
    items.into_iter().step_by(if full_run() { 1 } else { nth })
}

/// Compiles each pattern once; compiling costs far more than matching.
pub fn compiled(pattern: &str) -> Arc<Regex> {
    static CACHE: Mutex<BTreeMap<String, Arc<Regex>>> = Mutex::new(BTreeMap::new());
    CACHE.lock().unwrap().entry(pattern.to_owned()).or_insert_with(|| Regex::new(pattern).unwrap().into()).clone()
}
