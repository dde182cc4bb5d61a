//! What `swarmlab drill` advises and prints: verified fixes, patches, reports and ignores.

mod fixes;
mod gate;
mod ignores;
mod patches;
mod reports;

use crate::support::sandbox::Sandbox;
use serde_json::Value;
use swarmlab::internals::drill::{Drill, Experiment, Options, Report};

/// One manager that runs no tasks, and two workers.
const CLUSTER: &str = r#"cluster.host = [
  { name = "m1", role = "manager", availability = "drain" }, { name = "w1" }, { name = "w2" },
]"#;

/// The cheapest drill that has updates.
/// With a limit, even one that is never reached, a service with data is expected to roll back too.
const ONE_NODE: &str = "--managers 1 --workers 0 --seeds 1..1 --max-failed-requests 100000";

fn case(file: &str) -> String {
    std::fs::read_to_string(crate::support::root().join("tests/cases/drill-advice").join(file)).unwrap()
}

fn options(files: &[&str]) -> Options {
    let mut options = Options::default();
    (options.name, options.directory) = ("app".into(), "/project".into());
    options.files = files.iter().map(|file| (*file).into()).collect();
    (options.managers, options.workers) = (Some(1), Some(0));
    options
}

/// The options for `stack.yml` on [`CLUSTER`].
fn two_workers() -> Options {
    let mut options = options(&["stack.yml"]);
    options.cluster = Some("cluster.toml".into());
    options
}

fn reader<'a>(files: &'a [(&str, &str)]) -> impl Fn(&str) -> Result<Vec<u8>, String> + 'a {
    move |path| {
        let file = files.iter().chain([&("cluster.toml", CLUSTER)]).find(|(name, _)| path.ends_with(name));
        file.map(|(_, text)| text.as_bytes().to_vec()).ok_or("does not exist".into())
    }
}

/// Runs the experiments whose names start with `only`, and passes the report to `inspect`.
fn drill<T>(
    options: &Options,
    files: &[(&str, &str)],
    only: &str,
    verify: bool,
    inspect: impl FnOnce(&mut Report) -> T,
) -> T {
    let read = reader(files);
    let drill = Drill::prepare(options, &read).unwrap();
    let mut report = Report::new(&drill);
    for experiment in drill.experiments.iter().filter(|it| it.name.starts_with(only)) {
        report.add(experiment, &experiment.run(1), "swarmlab play");
    }
    if verify {
        let run = |_: &str, runs: &[(&Experiment, u64)]| Ok(runs.iter().map(|(it, seed)| it.run(*seed)).collect());
        report.verify_fixes(options, &read, &run).unwrap();
    }
    inspect(&mut report)
}

fn findings(report: &Value) -> &[Value] {
    report["findings"].as_array().unwrap()
}

fn finding<'a>(report: &'a Value, service: &str, id: &str) -> &'a Value {
    let found = findings(report).iter().find(|it| it["service"] == service && it["id"] == id);
    found.unwrap_or_else(|| panic!("{service} has no {id}: {:#}", report["findings"]))
}

pub fn git_apply(sandbox: &Sandbox, patch: &str) {
    let mut git = std::process::Command::new("git");
    // The scratch folder may be inside this repository, whose settings must not matter.
    git.env("GIT_CEILING_DIRECTORIES", sandbox.0.parent().unwrap());
    let output = git.args(["-c", "core.autocrlf=false", "apply", patch]).current_dir(&sandbox.0).output().unwrap();
    assert!(output.status.success(), "{}\n{}", String::from_utf8_lossy(&output.stderr), sandbox.read(patch));
}
