//! `swarmlab sweep`: output, independence of thread count, measurements, repeated steps and chaos.
//!
//! Follows docs/internals/architecture.md §6.

use crate::support::{ProcessOutput, parse_scenario, run_program, snapshot_settings};
use std::path::{Path, PathBuf};
use swarmlab::internals::engine::{Duration, Fingerprint};
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::sweep::{Ending, Trial};
use swarmlab::internals::scenario::{Measured, Scenario};
use swarmlab::internals::session::{Recording, Session};

fn folder() -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("sweep");
    std::fs::create_dir_all(&folder).expect("the folder is created");
    folder
}

/// Writes a scratch file and returns its path.
fn file(name: &str, text: &str) -> String {
    let path = folder().join(name);
    std::fs::write(&path, text).expect("the file is written");
    path.display().to_string()
}

/// The leader of three managers is killed. With some seeds, the election misses its deadline.
const TINY: &str = r#"
format = 1
name = "tiny"
duration = "1m"
[cluster]
managers = 3
[[step]]
at = "10s"
run = "kill m1"
[[expect]]
name = "a new leader soon"
from = "10s"
within = "15s"
eventually = 'raft.leader != "" && raft.leader != "m1"'
[[measure]]
name = "time to a new leader"
from = "10s"
until = 'raft.leader != "" && raft.leader != "m1"'
[[measure]]
name = "until the dead one is believed down"
from_when = 'raft.leader != "" && raft.leader != "m1"'
until = 'nodes["m1"].status == "down"'
"#;

/// A sweep's stdout without the scratch folder's path.
fn stdout_without_paths(result: &ProcessOutput) -> String {
    result.stdout.replace(&format!("{}/", folder().display()), "")
}

#[test]
#[ignore = "slow"]
fn a_tiny_sweep_is_the_same_with_any_number_of_jobs() {
    let path = file("tiny.toml", TINY);
    let sweep = |extra_args: &[&str]| run_program(&[&["sweep", &path, "--seeds", "1..40"], extra_args].concat());
    let one_job = sweep(&["--jobs", "1"]);
    assert_eq!((one_job.status, one_job.stderr.as_str()), (Some(1), ""), "{}", one_job.stdout);
    snapshot_settings().bind(|| insta::assert_snapshot!("sweep_tiny", stdout_without_paths(&one_job)));
    let four_jobs = sweep(&["--jobs", "4"]);
    assert_eq!((four_jobs.status, four_jobs.stdout), (one_job.status, one_job.stdout.clone()));
    let json = sweep(&["--jobs", "1", "--json", "-"]);
    assert_eq!(json.stdout, sweep(&["--jobs", "3", "--json", "-"]).stdout);
    let report: serde_json::Value = serde_json::from_str(&json.stdout).expect("one JSON value");
    let first = report["first_failing"]["seed"].as_u64().expect("a failing seed");
    assert_eq!(report["measures"][1]["values"].as_array().map(Vec::len), Some(40));
    // The printed replay command reproduces the failure.
    let line = format!("replay:  swarmlab run {path} --seed {first}");
    assert!(one_job.stdout.contains(&line), "{}", one_job.stdout);
    let again = run_program(&["run", &path, "--seed", &first.to_string()]);
    assert_eq!(again.status, Some(1));
    let name = report["first_failing"]["faults"][0]["name"].as_str().expect("a name");
    assert!(again.stdout.contains(&format!("FAILED   {name}")), "{}", again.stdout);
    // Two shards together cover the whole sweep.
    let shard = |shard: &str| {
        let result = sweep(&["--shard", shard, "--json", "-"]);
        let report: serde_json::Value = serde_json::from_str(&result.stdout).expect("one JSON value");
        report["seeds"].as_array().cloned().unwrap_or_default()
    };
    let mut both = [shard("1/2"), shard("2/2")].concat();
    both.sort_by_key(|seed| seed[0].as_u64());
    assert_eq!(Some(&both), report["seeds"].as_array());
}

#[test]
#[ignore = "slow"]
fn failing_seeds_write_a_report_and_a_trace() {
    let path = file("leaving.toml", &TINY.replace("\"tiny\"", "\"leaving\""));
    let out = folder().join("leaving");
    let _ = std::fs::remove_dir_all(&out);
    let sweep = run_program(&["sweep", &path, "--seeds", "1..40", "--out", &out.display().to_string()]);
    assert_eq!(sweep.status, Some(1));
    let mut names: Vec<String> = std::fs::read_dir(&out)
        .expect("the folder was made")
        .map(|entry| entry.expect("readable").file_name().to_string_lossy().into_owned())
        .collect();
    names.sort();
    assert!(names.len() >= 2 && names.len().is_multiple_of(2) && names.len() < 80, "{names:?}");
    assert!(names.iter().all(|name| name.starts_with("leaving-seed-")), "{names:?}");
    let (report, trace) = (out.join(&names[0]), out.join(&names[1]));
    let read = |path: &Path| std::fs::read_to_string(path).expect("readable");
    let report: serde_json::Value = serde_json::from_str(&read(&report)).expect("one JSON value");
    assert_eq!(report["outcome"], "failed");
    let header: serde_json::Value =
        serde_json::from_str(read(&trace).lines().next().unwrap_or_default()).expect("JSON lines");
    assert_eq!(header["fingerprint"], report["fingerprint"]);
}

#[test]
fn exit_statuses_and_bad_arguments() {
    let passing = file("held.toml", "format = 1\nname = \"held\"\nduration = \"20s\"\n[cluster]\nmanagers = 1\n");
    let unknown = file(
        "unknown.toml",
        "format = 1\nname = \"unknown\"\nstrict = false\nduration = \"20s\"\n[cluster]\nmanagers = 1\n\
         [[expect]]\nat = \"9s\"\ncheck = 'nodes[\"m9\"].leader'\n",
    );
    let status = |files: &[&str]| run_program(&[&["sweep", "--seeds", "1..=3"], files].concat()).status;
    assert_eq!(status(&[&passing]), Some(0));
    assert_eq!(status(&[&passing, &unknown]), Some(3));
    assert_eq!(status(&[&passing, &file("tiny-too.toml", TINY), &unknown, "no/such/file.toml"]), Some(2));
    let mut errors = String::new();
    for bad in [
        vec!["--seeds", "9..3"],
        vec!["--seeds", "1-200"],
        vec!["--seeds", "0..99999999"],
        vec!["--seeds", "1..2", "--shard", "3/2"],
        vec!["--seeds", "1..2", "--jobs", "0"],
        vec![],
    ] {
        let run = run_program(&[&["sweep", &passing], bad.as_slice()].concat());
        assert_eq!((run.status, run.stdout.as_str()), (Some(2), ""), "{bad:?}");
        errors += &format!("## {}\n{}\n", bad.join(" "), run.stderr);
    }
    let duplicate =
        run_program(&["sweep", &passing, &passing, "--seeds", "1..2", "--out", &folder().display().to_string()]);
    assert_eq!(duplicate.status, Some(2));
    errors += &duplicate.stderr;
    snapshot_settings().bind(|| insta::assert_snapshot!("sweep_wrong", errors));
}

#[test]
fn a_run_reports_measurements_without_being_changed() {
    let path = file("tiny-run.toml", TINY);
    let run = run_program(&["run", &path, "--seed", "1"]);
    let measured = run.stdout.split("\nMeasurements:\n").nth(1).expect("a Measurements section");
    assert_eq!(measured.lines().take_while(|line| line.starts_with("  ")).count(), 3, "{}", run.stdout);
    let json = run_program(&["run", &path, "--seed", "1", "--json", "-"]).stdout;
    let report: serde_json::Value = serde_json::from_str(&json).expect("one JSON value");
    let took = |number: usize| report["measures"][number]["took"].as_i64();
    assert!(took(0).is_some_and(|took| (5_000_000_000..40_000_000_000).contains(&took)), "{json}");
    // The expectation is also reported as a measurement. With this seed, the election ends within its limit.
    assert_eq!(report["measures"][2]["name"], "a new leader soon");
    assert_eq!(took(2), took(0), "{json}");
    // Measurements do not affect the run.
    let scenario = parse_scenario(TINY);
    let mut bare = scenario.clone();
    bare.measures.clear();
    let result = |scenario: &Scenario| {
        let trial = Trial::run(scenario, 1);
        (trial.ending, trial.fingerprint)
    };
    assert_eq!(result(&scenario), result(&bare));
}

/// Polling each second after quorum loss gives responses, then one hanging call, then immediate errors.
#[test]
fn a_repeated_step_measures_when_commands_hang_and_fail() {
    let scenario = crate::support::scenario("ask-the-survivor.toml");
    let run = scenario.run(&RunOptions::default());
    let took = |name: &str| {
        let number = scenario.measures.iter().position(|measure| measure.name == name).expect("the measure exists");
        run.measured[number].took().unwrap_or_else(|| panic!("{name}: {:?}", run.measured[number]))
    };
    let seconds = Duration::from_secs;
    let hang = took("duration of the hanging command");
    assert!(hang >= seconds(19) && hang <= seconds(21), "{hang}");
    assert_eq!(took("time until a command fails"), took("time until a command hangs") + hang);
    assert!(took("time until commands fail immediately") > took("time until a command fails"));
    // Each repetition is an input of the recording, but the event log omits those with unchanged output.
    let recording = run.session.recording();
    assert_eq!(replay_fingerprint(&recording), run.session.fingerprint());
    let typed = |text: &str| text.matches("$ docker node ls").count();
    let report = swarmlab::internals::report::Report::of(&scenario, &run).to_text();
    assert!(recording.inputs.len() > 40 && typed(&report) < 12, "{}\n{report}", recording.inputs.len());
}

/// Jitter varies with the seed and stays within its bound.
#[test]
fn jitter_delays_a_step_within_its_bound() {
    let scenario = crate::support::scenario("ask-the-survivor.toml");
    let mut delays: Vec<Duration> = Vec::new();
    for seed in 0..50 {
        let steps = scenario.schedule(seed);
        assert_eq!(steps[1].at, scenario.steps[1].at, "no jitter, no change");
        delays.push(steps[0].at - scenario.steps[0].at);
    }
    assert!(delays.iter().all(|delay| *delay < Duration::from_secs(10)), "{delays:?}");
    assert!(delays.iter().min() < Some(&Duration::from_secs(2)) && delays.iter().max() > Some(&Duration::from_secs(8)));
}

/// Serialises, parses and replays a recording, and returns the fingerprint.
fn replay_fingerprint(recording: &Recording) -> Fingerprint {
    let read = Recording::parse(&recording.to_text()).expect("a valid recording");
    Session::replay(&read).expect("the recording replays").session.fingerprint()
}

#[test]
fn chaos_has_its_own_random_stream_and_replays_as_steps() {
    let scenario = crate::support::scenario("chaos-3-managers.toml");
    let mut quiet = scenario.clone();
    quiet.chaos = None;
    // The runs are identical until the first fault.
    let options = RunOptions { seed: Some(4), ..RunOptions::default() };
    let lines = scenario.schedule(4);
    let first =
        lines.iter().filter(|step| step.at > Duration::ZERO).map(|step| step.at).min().expect("at least one fault");
    let until = |scenario: &Scenario| {
        let mut short = scenario.clone();
        short.duration = first - Duration::from_millis(1);
        short.expectations.clear();
        short.measures.clear();
        short.run(&options).session.fingerprint()
    };
    assert_eq!(until(&scenario), until(&quiet));
    // The same faults, written as steps, give the same run.
    let mut steps = quiet.clone();
    steps.steps = lines;
    let full_run = scenario.run(&options);
    assert_eq!(steps.run(&options).session.fingerprint(), full_run.session.fingerprint());
    assert_eq!(replay_fingerprint(&full_run.session.recording()), full_run.session.fingerprint());
    assert_ne!(scenario.schedule(5), steps.steps);
    let event_log = swarmlab::internals::report::Report::of(&scenario, &full_run).to_text();
    for line in steps.steps.iter().flat_map(|step| step.run.lines().map(|line| format!("{}$ {}", step.on, line.trim())))
    {
        assert!(event_log.contains(&line), "{line}\n{event_log}");
    }
}

#[test]
#[ignore = "slow"]
fn after_chaos_the_swarm_recovers() {
    for name in ["chaos-3-managers.toml", "chaos-4-managers.toml", "chaos-5-managers.toml"] {
        let scenario = crate::support::scenario(name);
        for seed in 1..=u64::from(crate::support::cases(if crate::support::full_run() { 20 } else { 2 })) {
            let result = Trial::run(&scenario, seed);
            assert!(result.ending == Ending::Held, "{name}, seed {seed}: {result:?}");
            assert!(result.measured.iter().skip(1).all(|measured| matches!(measured, Measured::Took { .. })));
        }
    }
}
