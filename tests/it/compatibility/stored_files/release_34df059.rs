//! Tests for each row of tests/compat/34df059/README.md. The `web/` row is also in `saved_work`.

use super::release_71a8730::{assert_grade, write_labs_by_id};
use super::{assert_answers, assert_csv_rows, assert_flags, assert_report, result};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-34df059-{name}"));
    sandbox.copy_in(&root().join("tests/compat/34df059"), ".");
    sandbox
}

/// The exit status of a command, and the kinds of its report's warnings and notes.
fn kinds(sandbox: &Sandbox, command: &str) -> Value {
    let output = sandbox.run(&format!("{command} --json -"), "");
    let report: Value = output.stdout.parse().unwrap();
    assert!(report["version"].is_string() && report["model"].is_string(), "{report:#}");
    let kinds = |key: &str| Vec::from_iter(report[key].as_array().unwrap().iter().map(|entry| &entry["kind"]));
    json!([output.status, kinds("warnings"), kinds("notes")])
}

#[test]
#[ignore = "slow"]
fn incidents_keep_their_grades_and_can_be_finished() {
    let sandbox = fixtures("incidents");
    for student in ["s2", "s3", "s6"] {
        assert_grade(&sandbox, &format!("class/{student}-incident.rec"), "");
    }
    let resume = "incident --level 1 --only networks --student s6 --record class/s6-incident.rec";
    sandbox.ok(resume, &sandbox.read("resume/incident.txt"));
    assert_eq!(result(&sandbox, "class/s6-incident.rec"), json!(["passed", 100, null]));
}

#[test]
#[ignore = "slow"]
fn an_instructors_cause_keeps_its_grades_and_is_sound() {
    let sandbox = fixtures("custom");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    for file in ["custom/s7-incident.rec", "custom/s8-incident.rec"] {
        assert_grade(&sandbox, file, "--course lessons");
    }
    sandbox.ok("incident --verify 1..2 --level 1 --topic maintenance", "");
}

#[test]
#[ignore = "slow"]
fn attempts_at_the_stack_lessons_keep_their_grades_and_can_be_finished() {
    let sandbox = fixtures("lessons");
    for (lesson, points) in [(16, 152), (21, 54)] {
        let open = format!("class/s4-{lesson}.rec");
        assert_grade(&sandbox, &format!("class/s1-{lesson}.rec"), "");
        assert_grade(&sandbox, &open, "");
        let typed = sandbox.read(&format!("resume/lesson{lesson}.txt"));
        sandbox.ok(&format!("learn {lesson} --student s4 --record {open}"), &typed);
        let result = result(&sandbox, &open);
        assert_eq!([&result[0], &result[1]], [&json!("passed"), &json!(points)]);
    }
}

#[test]
#[ignore = "slow"]
fn an_assignment_keeps_its_grades_and_can_be_finished() {
    let sandbox = fixtures("assignment");
    sandbox.copy_in(&sandbox.0.join("assignment/lessons"), "lessons");
    sandbox.ok("check lessons", "");
    for file in ["assignment/s3.rec", "assignment/s4.rec"] {
        assert_grade(&sandbox, file, "--course lessons");
    }
    let typed = "put assignment/solution.yml as stack.yml\ndocker stack deploy -c stack.yml notes\nwait 2m\n";
    sandbox.ok("learn notes --student s4 --record assignment/s4.rec", typed);
    assert_eq!(result(&sandbox, "assignment/s4.rec --course lessons"), json!(["passed", 10, 1]));
}

#[test]
#[ignore = "slow"]
fn bad_disks_open_continue_and_run_again() {
    let sandbox = fixtures("disks");
    assert_answers(&sandbox, "play shell/disks.rec --plain", "", "disks");
    sandbox.ok("play shell/disks.rec --plain --record shell/disks.rec", "echo more > more.txt\n");
    assert_answers(&sandbox, "play shell/disks.rec --plain", "cat more.txt\n", "disks");
    assert_answers(&sandbox, "shell --managers 3 --workers 2", &sandbox.read("shell/disks.txt"), "disks");
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts() {
    let sandbox = fixtures("scenarios");
    for file in ["scenarios/disks.toml", "scenarios/release.toml", "policy/ties.toml"] {
        sandbox.ok(&format!("sweep {file} --seeds 1..10"), "");
    }
    sandbox.ok("sweep policy/ties.toml --seeds 1..10 --set ties=shuffled", "");
    for failing in ["disks.toml --set vars.fault=full", "release.toml --set vars.bad=3"] {
        assert_eq!(sandbox.run(&format!("run scenarios/{failing}"), "").status, Some(1), "{failing}");
    }
    let kind = "failed_release";
    assert_eq!(kinds(&sandbox, "run scenarios/release.toml"), json!([0, [], [kind, kind, kind]]));
    assert_eq!(kinds(&sandbox, "run scenarios/unnoticed.toml --set strict=false"), json!([0, [kind], []]));
    assert_eq!(kinds(&sandbox, "run scenarios/unnoticed.toml"), json!([1, [kind], []]));
    assert_eq!(kinds(&sandbox, "run scenarios/unnoticed.toml --set vars.check=true"), json!([0, [], []]));
    sandbox.edit("scenarios/unnoticed.toml", "format = 1", "format = 1\naccept = [\"failed_release\"]");
    assert_eq!(kinds(&sandbox, "run scenarios/unnoticed.toml"), json!([0, [], [kind]]));
}

#[test]
fn shards_merge_under_their_own_version() {
    let sandbox = fixtures("shards");
    sandbox.ok("merge shards/sweep-1.json shards/sweep-2.json --json sweep.json", "");
    assert_report(&sandbox, "sweep.json", &|_| true);
    sandbox.ok("merge shards/compare-1.json shards/compare-2.json --csv compare.csv", "");
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
    let shard = sandbox.read("shards/sweep-2.json");
    for (own, other) in [("\"0.9.0\"", "\"0.9.1\""), ("\"1.11\"", "\"1.10\"")] {
        sandbox.write("other.json", &shard.replace(own, other));
        assert_eq!(sandbox.run("merge shards/sweep-1.json other.json", "").status, Some(2), "{other}");
    }
}

#[test]
#[ignore = "slow"]
fn a_policy_lab_opens_and_its_scenario_is_compared() {
    let sandbox = fixtures("policy");
    let output = sandbox.ok("play policy/lab.rec --plain", &sandbox.read("policy/lab-questions.txt"));
    assert!(sandbox.read("expected/state-policy.txt").lines().all(|line| output.contains(line)), "{output}");
    let side = sandbox.read("policy/side-b.txt");
    let compare =
        ["compare", "policy/lab-1a11d2ce.toml", "--seeds", "1..3", "--json", "-", "--policy", "swarm", "--policy"];
    let report: Value = sandbox.run_with(&[&compare[..], &[side.trim()]].concat(), "").stdout.parse().unwrap();
    for (metric, verdict) in [("nodes_used", "lower"), ("tasks_lost", "higher"), ("failed_requests", "higher")] {
        assert_eq!(report["metrics"][metric][1]["verdict"], verdict, "{metric}");
    }
    for question in ["unequal-hosts", "who-goes-next", "keep-apart"] {
        sandbox.ok(&format!("compare {question} --seeds 1..1"), "");
    }
}

#[test]
#[ignore = "slow"]
fn the_labs_of_the_page_keep_their_grades_and_state() {
    let sandbox = fixtures("web");
    write_labs_by_id(&sandbox);
    assert_eq!(result(&sandbox, "6hwj5pd9ii1.rec"), json!(["passed", 95, null]));
    assert_eq!(result(&sandbox, "h8yjjyee73p1.rec"), json!(["passed", 54, 2]));
    let output = sandbox.ok("play 17wyyxds55b1.rec --plain", &sandbox.read("web/questions.txt"));
    assert!(sandbox.read("web/state.txt").lines().all(|line| output.contains(line)), "{output}");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
