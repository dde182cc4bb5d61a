//! What several modules need: the shipped scenarios, the binary, where snapshots go, how many cases to run.

pub mod keys;
pub mod lab;
pub mod sandbox;
pub mod terminal;
pub mod transcript;

use regex::Regex;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, Mutex};
use swarmlab::scenario::run::Run;
use swarmlab::scenario::{Plan, Scenario};
use swarmlab::swarm::world::World;

/// The image of the recorded sessions. Its process ignores SIGTERM, so stopping it takes the whole grace period.
pub const TIMECHECK: &str = "diamol/ch12-timecheck:1.0";

/// The project's folder.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// A folder of its own for a test.
pub fn folder(name: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("prompt-{name}"));
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("there is room for a folder");
    folder
}

/// The scenarios that the project ships, by path.
pub fn shipped() -> Vec<(PathBuf, Plan)> {
    let mut paths: Vec<PathBuf> = std::fs::read_dir(root().join("scenarios"))
        .expect("there is a folder of scenarios")
        .map(|entry| entry.expect("readable").path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "toml"))
        .collect();
    paths.sort();
    assert!(paths.len() >= 3, "the project ships scenarios: {paths:?}");
    paths.into_iter().map(|path| (path.clone(), scenario_at(&path))).collect()
}

/// A shipped scenario.
pub fn scenario(name: &str) -> Scenario {
    Scenario::clone(&scenario_at(&root().join("scenarios").join(name)))
}

fn scenario_at(path: &Path) -> Plan {
    let text = std::fs::read_to_string(path).expect("readable");
    let folder = path.parent().expect("it lies in a folder");
    let beside = |name: &str| std::fs::read_to_string(folder.join(name)).map_err(|error| error.to_string());
    let read = Plan::parse_with(&path.display().to_string(), &text, &[], &beside);
    let mut scenario = read.unwrap_or_else(|errors| panic!("{}", errors.render()));
    for local in scenario.files.values_mut() {
        *local = std::fs::read_to_string(folder.join(&*local)).expect("readable");
    }
    scenario
}

/// A scenario written in a test.
pub fn parsed(text: &str) -> Scenario {
    Scenario::parse("test.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

/// The fingerprint of a world, as reports print it.
pub fn fingerprint(world: &World) -> String {
    world.env.kernel.fingerprint().to_string()
}

/// Everything that a run says is wrong: its failed and undecided expectations, its outputs, its broken invariants.
pub fn complaints(scenario: &Scenario, run: &Run) -> Vec<String> {
    use swarmlab::scenario::Judgement;
    let expected =
        scenario.expectations.iter().zip(&run.judgements).filter_map(|(expectation, judgement)| match judgement {
            Judgement::Held => None,
            Judgement::Failed { at, explanation } => Some(format!("{} (at {at}): {explanation}", expectation.name)),
            Judgement::Unknown { reason } => Some(format!("{}: {reason}", expectation.name)),
        });
    let printed = scenario
        .outputs
        .iter()
        .zip(&run.outputs)
        .flat_map(|(check, faults)| faults.iter().map(|fault| format!("output of {}: {fault}", check.step.shown)));
    expected.chain(printed).chain(run.broken.clone()).collect()
}

/// The program, to be run in the project's folder.
pub fn program(args: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_swarmlab"));
    command.args(args).current_dir(root()).stdin(Stdio::null()).env_remove("GITHUB_ACTIONS");
    command
}

/// What a run of the program left.
pub struct Ended {
    /// Its exit status; a signal has none.
    pub status: Option<i32>,
    /// What it printed.
    pub stdout: String,
    /// What it complained.
    pub stderr: String,
}

impl From<Output> for Ended {
    fn from(output: Output) -> Self {
        Self {
            status: output.status.code(),
            stdout: String::from_utf8(output.stdout).expect("UTF-8"),
            stderr: String::from_utf8(output.stderr).expect("UTF-8"),
        }
    }
}

/// Runs the program to its end.
pub fn ended(args: &[&str]) -> Ended {
    program(args).output().expect("the program starts").into()
}

/// Snapshots go to the top of the project.
pub fn settings() -> insta::Settings {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(root().join("snapshots"));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings
}

/// How many cases of a property: the few that are asked for here, or what `PROPTEST_CASES` says.
#[allow(clippy::disallowed_methods, reason = "tests are an edge: CI raises the number of cases by the environment")]
pub fn cases(few: u32) -> u32 {
    std::env::var("PROPTEST_CASES").ok().and_then(|cases| cases.parse().ok()).unwrap_or(few)
}

/// Whether `SWARMLAB_TEST_ALL` is set, as it is in CI.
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
