//! What a drill detects: lost data, failed requests, and which failures may be hidden by a stand-in.

mod changes;
mod conclusion;
mod data;
mod dependants;
mod drivers;
mod errors;
mod facts;
mod gates;
mod grid;
mod images;
mod pins;
mod records;
mod releases;
mod results;
mod soundness;
mod stand_ins;
mod statuses;
mod traffic;
mod verdicts;

use serde_json::Value;
use swarmlab::internals::drill::{Drill, Options, Report};

/// A stack from the `cases` folder.
macro_rules! case {
    ($name:literal) => {
        include_str!(concat!("cases/", $name))
    };
}
use case;

/// A setting under `deploy` for a service that keeps failing, because a drill simulates 20 minutes of its restarts.
pub const SLOW_RESTARTS: &str = "restart_policy: { delay: 25s }";

/// Prepares a drill on one manager and two workers. `files` has stack.yml, and may have old.yml and cluster.toml.
pub fn prepare(files: &[(&str, &str)]) -> Drill {
    prepare_on((1, 2), files)
}

pub fn prepare_on((managers, workers): (usize, usize), files: &[(&str, &str)]) -> Drill {
    let has = |name: &str| files.iter().any(|(file, _)| *file == name).then(|| name.to_owned());
    let mut options = Options::default();
    (options.name, options.directory, options.files) = ("app".into(), "/project".into(), vec!["stack.yml".into()]);
    (options.from, options.cluster) = (has("old.yml").into_iter().collect(), has("cluster.toml"));
    (options.managers, options.workers) = (Some(managers), Some(workers));
    let read = |path: &str| {
        let file = files.iter().find(|(name, _)| path.ends_with(name));
        file.map(|(_, text)| text.as_bytes().to_vec()).ok_or("does not exist".into())
    };
    Drill::prepare(&options, &read).unwrap()
}

/// The JSON report of the experiments whose names start with `only`.
pub fn run(drill: &Drill, only: &str) -> Value {
    let mut report = Report::new(drill);
    for experiment in drill.experiments.iter().filter(|it| it.name.starts_with(only) || it.fixed_seed().is_some()) {
        report.add(experiment, &experiment.run(1), "");
    }
    report.to_json()
}

pub fn report(stack: &str, only: &str) -> Value {
    run(&prepare(&[("stack.yml", stack)]), only)
}

/// Each finding as `SERVICE ID`.
pub fn ids(report: &Value) -> Vec<String> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    report["findings"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| format!("{} {}", text(&it["service"]), text(&it["id"])))
        .collect()
}

#[track_caller]
pub fn assert_findings(stack: &str, only: &str, expected: &[&str]) {
    let report = report(stack, only);
    assert_eq!(ids(&report), expected, "{stack}\n{:#}", report["findings"]);
}

#[test]
#[ignore = "slow"]
fn the_example_stack_is_sound() {
    assert_findings(include_str!("../../../examples/stacks/shop.yml"), "", &[]);
}

#[test]
fn on_failure_does_not_replace_tasks_after_a_clean_stop() {
    let stack = case!("miss-on-failure.yml");
    assert_findings(stack, "host-reboot", &["web not-restarted"]);
    assert_findings(&stack.replace("condition: on-failure", "condition: any"), "host-reboot", &[]);
}

#[test]
#[ignore = "slow"]
fn an_engine_restart_ends_its_tasks() {
    let stack = |condition: &str| case!("miss-on-failure.yml").replace("condition: on-failure", condition);
    assert_findings(&stack("condition: none"), "engine-restart", &["web not-restarted"]);
    assert_findings(&stack("condition: any"), "engine-restart", &[]);
}

#[test]
fn a_slow_rollback_is_not_stuck() {
    let found = ids(&report(case!("slow-rollback.yml"), "broken"));
    assert!(!found.contains(&"proxy rollback-stuck".into()), "{found:?}");
}

#[test]
fn a_short_outage_matters_only_for_services_with_users() {
    let stack = "
services:
  shop: { image: a/shop }
  worker: { image: a/shop }
  visualizer: { image: dockersamples/visualizer, ports: ['8080:8080'] }
";
    assert_findings(stack, "update", &["shop update-downtime"]);
}
