//! Tests for each row of tests/compat/2c2dd41/README.md.

use super::release_71a8730::assert_grade;
use super::{assert_csv_rows, assert_flags, policies, report, result};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::json;

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-2c2dd41-{name}"));
    sandbox.copy_in(&root().join("tests/compat/2c2dd41"), ".");
    sandbox
}

/// Checks the answers of a lab in `policy/`, before and after it is continued in its file.
fn assert_lab_continues(sandbox: &Sandbox, lab: &str) {
    let questions = sandbox.read("policy/questions.txt");
    let expected = sandbox.read(&format!("expected/state-{lab}.txt"));
    let play = format!("play policy/{lab}.rec --plain");
    assert_eq!(sandbox.ok(&play, &questions), expected);
    sandbox.ok(&format!("{play} --record policy/{lab}.rec"), "echo more > more.txt\nwait 1m\n");
    assert_eq!(sandbox.ok(&play, &format!("cat more.txt\n{questions}")), format!("more\n{expected}"));
}

#[test]
#[ignore = "slow"]
fn a_lab_with_sides_continues_and_is_compared() {
    let sandbox = fixtures("sides");
    let compared = report(&sandbox, "compare policy/sides.rec --seeds 1..4");
    for (metric, verdict) in [("nodes_used", "lower"), ("tasks_lost", "higher"), ("failed_requests", "higher")] {
        assert_eq!(compared["metrics"][metric][1]["verdict"], verdict, "{metric}");
    }
    assert_lab_continues(&sandbox, "sides");
    let compare = "compare policy/sides.rec --seeds 1..1";
    assert_eq!(policies(&report(&sandbox, compare)), ["spread+first-come", "roomy"]);
    let replaced = report(&sandbox, &format!("{compare} --policy swarm --policy binpack"));
    assert_eq!(policies(&replaced), ["swarm", "binpack"]);
}

#[test]
#[ignore = "slow"]
fn a_forked_lab_continues_and_is_compared_without_the_rest_of_its_scenario() {
    let sandbox = fixtures("forked");
    let compared = report(&sandbox, "compare policy/forked.rec --seeds 1..4 --policy scenario --policy binpack");
    assert_eq!(compared["metrics"]["nodes_used"][1]["verdict"], "lower");

    // The size of the scaling can change a result only if the run reaches it.
    sandbox.write("larger.rec", &sandbox.read("policy/forked.rec"));
    sandbox.edit("larger.rec", "30,api,scale,,2,", "30,api,scale,,9,");
    let larger = report(&sandbox, "compare larger.rec --seeds 1..4 --policy scenario --policy binpack");
    assert_eq!(larger["metrics"], compared["metrics"]);
    assert_lab_continues(&sandbox, "forked");
}

#[test]
fn shards_merge_under_their_own_version() {
    let sandbox = fixtures("shards");
    let merged = report(&sandbox, "merge shards/compare-1.json shards/compare-2.json --csv compare.csv");
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
    assert_eq!([&merged["version"], &merged["model"]], ["0.10.0", "1.12"]);
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn the_saved_lab_opens_side_by_side_with_the_stored_settings() {
    use crate::support::terminal::Pty;
    let sandbox = fixtures("last");
    assert!(sandbox.ok("play --list", "").contains("last.rec"));
    let [data, config] = ["data", "config"].map(|folder| sandbox.0.join(folder).display().to_string());
    let folders = [("XDG_DATA_HOME", data.as_str()), ("XDG_CONFIG_HOME", config.as_str())];
    let program = Pty::spawn_with(false, &sandbox.0, &sandbox.0, &["play", "data/swarmlab/last.rec"], &folders);
    program.wait_for_text("B roomy");
    program.wait_for_text("+--");
    assert!(!program.text().contains('─') && !program.text().contains("mine"), "{}", program.text());
    assert!(!program.reports_mouse());
    program.send("C");
    program.wait_for_text("mine");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn saved_attempts_are_exported_and_can_be_finished() {
    let sandbox = fixtures("lessons");
    let progress = || sandbox.read("data/swarmlab/lessons/progress.toml").parse::<toml::Table>().unwrap();
    let before = progress();
    for (number, id, state, points) in [(9, "lost-quorum", "passed", 76), (10, "rolling-update", "open", 46)] {
        assert_grade(&sandbox, &format!("data/swarmlab/lessons/{id}.rec"), "");
        sandbox.ok(&format!("learn {number} --export {id}.rec"), "");
        let result = result(&sandbox, &format!("{id}.rec"));
        assert_eq!([&result[0], &result[1]], [&json!(state), &json!(points)]);
    }
    assert_eq!(progress(), before);

    sandbox.ok("learn 10 --student s1", &sandbox.read("resume/lesson10.txt"));
    sandbox.ok("learn 10 --export finished.rec", "");
    assert_eq!(result(&sandbox, "finished.rec"), json!(["passed", 76, 2]));
    let after = progress();
    assert_eq!(after["lessons"]["lost-quorum"], before["lessons"]["lost-quorum"]);
    assert_eq!(after["lessons"]["rolling-update"]["state"].as_str(), Some("done"));
}

#[test]
#[ignore = "slow"]
fn an_incident_keeps_its_grade() {
    assert_grade(&fixtures("incident"), "class/s1-incident.rec", "");
}

#[test]
#[ignore = "slow"]
fn attempts_at_an_instructors_lesson_keep_their_grades_and_can_be_finished() {
    let sandbox = fixtures("custom");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    for file in ["custom/s5.rec", "custom/s6.rec"] {
        assert_grade(&sandbox, file, "--course lessons");
    }
    sandbox.ok("learn outage --student s6 --record custom/s6.rec", &sandbox.read("resume/outage.txt"));
    assert_eq!(result(&sandbox, "custom/s6.rec --course lessons"), json!(["passed", 40, 1]));
}

#[test]
#[ignore = "slow"]
fn work_that_this_release_continued_keeps_its_grade_and_state() {
    let sandbox = fixtures("upgraded");
    assert_grade(&sandbox, "upgraded/s4-16.rec", "");
    let typed = "docker image inspect redis > /dev/null && docker volume inspect later > /dev/null; echo status=$?\n";
    assert_eq!(sandbox.ok("play upgraded/pull.rec --plain", typed), "status=0\n");
}

#[test]
#[ignore = "slow"]
fn a_scenario_with_exit_codes_keeps_its_verdicts() {
    let sandbox = fixtures("scenarios");
    sandbox.ok("sweep scenarios/exits.toml --seeds 1..10", "");
    let other = sandbox.run(r#"run scenarios/exits.toml --set images."shop/broken:1".exits=2"#, "");
    assert_eq!(other.status, Some(1), "{}", other.stderr);
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
