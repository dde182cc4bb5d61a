//! Tests for each row of tests/compat/2744995/README.md.

use super::release_71a8730::assert_grade;
use super::{assert_compatible, assert_flags, policies, report};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

/// A copy of the files, in which the instructor's course is the current one.
fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-2744995-{name}"));
    sandbox.copy_in(&root().join("tests/compat/2744995"), ".");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    sandbox
}

/// Checks the answers of a lab in `labs/`, before and after it is continued in its file.
fn assert_lab_continues(sandbox: &Sandbox, lab: &str) {
    let questions = sandbox.read(&format!("labs/{lab}-questions.txt"));
    let expected = sandbox.read(&format!("expected/state-{lab}.txt"));
    let play = format!("play labs/{lab}.rec --plain");
    assert_eq!(sandbox.ok(&play, &questions), expected);
    sandbox.ok(&format!("{play} --record labs/{lab}.rec"), "echo more > /tmp/more\nwait 1m\n");
    assert_eq!(sandbox.ok(&play, &format!("cat /tmp/more\n{questions}")), format!("more\n{expected}"));
}

/// The state and the points of a student's saved attempt at `graded-prediction`.
fn exported(sandbox: &Sandbox, student: &str) -> Value {
    let file = format!("{student}.rec");
    sandbox.ok(&format!("learn graded-prediction --student {student} --export {file}"), "");
    let grade = sandbox.grades(&format!("--personal {file}")).remove(0);
    assert_eq!(grade["student"], student);
    std::fs::remove_file(sandbox.0.join(file)).unwrap();
    json!([grade["state"], grade["points"]])
}

#[test]
#[ignore = "slow"]
fn a_lab_with_added_hosts_continues() {
    assert_lab_continues(&fixtures("grown"), "grown");
}

#[test]
#[ignore = "slow"]
fn a_lab_with_added_hosts_is_drawn_and_compared() {
    let sandbox = fixtures("drawn");
    let screen = sandbox.ok("shot labs/grown.rec --size 160x50", "");
    assert!(screen.contains("big") && screen.contains("box"), "{screen}");
    let compared = report(&sandbox, "compare labs/grown.rec --seeds 1..2 --policy swarm --policy binpack");
    assert_eq!(policies(&compared), ["swarm", "binpack"]);
}

#[test]
fn a_lab_of_a_server_continues() {
    assert_lab_continues(&fixtures("serve"), "serve");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn two_students_keep_their_own_attempts_and_first_answers() {
    for (flag, typed) in [("", "resume/rest.txt"), ("--anew", "resume/right-answer.txt")] {
        let sandbox = fixtures(&format!("students{flag}"));
        assert_eq!(exported(&sandbox, "s1"), json!(["passed", 12]));
        assert_eq!(exported(&sandbox, "s2"), json!(["open", 0]));
        sandbox.ok(&format!("learn graded-prediction --student s2 {flag}"), &sandbox.read(typed));
        assert_eq!(exported(&sandbox, "s2"), json!(["passed", 10]), "{typed}");
        assert_eq!(exported(&sandbox, "s1"), json!(["passed", 12]), "{typed}");
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn two_students_keep_their_own_progress() {
    let sandbox = fixtures("progress");
    let progress = |student: &str| {
        let list = sandbox.ok(&format!("learn --student {student}"), "");
        list.lines().find(|line| line.contains("A prediction that counts")).expect("the lesson is listed").to_owned()
    };
    let [finished, begun, untouched] = ["s1", "s2", "s3"].map(progress);
    assert!(finished != begun && begun != untouched && finished != untouched, "{finished}\n{begun}\n{untouched}");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn two_students_keep_their_own_command_histories() {
    use crate::support::terminal::Pty;
    let sandbox = fixtures("histories");
    for (student, other, lines_back) in [("s1", "s2", 3), ("s2", "s1", 1)] {
        // Nothing was typed in this lesson, so a recalled line comes from the history's file.
        let arguments = ["learn", "unknown-key", "--plain", "--student", student];
        let program = Pty::spawn(true, &sandbox.0.join("data"), &sandbox.0, &arguments);
        program.wait_for_text("Follow the steps.");
        program.send(&"\x1b[A".repeat(lines_back));
        program.wait_for_text(&format!("typed-by-{student}"));
        assert!(!program.text().contains(&format!("typed-by-{other}")), "{}", program.text());
    }
}

#[test]
#[ignore = "slow"]
fn attempts_at_an_instructors_course_keep_their_grades() {
    let sandbox = fixtures("custom");
    let expected: Value = sandbox.read("expected/grades.json").parse().unwrap();
    let files = Vec::from_iter(expected.as_object().unwrap().keys().filter(|file| file.starts_with("custom/")));
    assert_eq!(files.len(), 20);
    for file in files {
        assert_grade(&sandbox, file, "--course lessons");
    }
}

#[test]
#[ignore = "slow"]
fn an_incident_keeps_its_grade() {
    assert_grade(&fixtures("incident"), "class/s1-incident.rec", "");
}

/// Otherwise the attempts would not guard the switches that the README names.
#[test]
#[ignore = "slow"]
fn the_rules_of_the_model_before_give_other_results() {
    let sandbox = fixtures("rules");
    let grade_as_earlier = |file: &str| {
        let recording = sandbox.read(file).replace("model = \"1.13\"", "model = \"1.12\"");
        let fingerprint = crate::support::compiled(r#"(?m)^fingerprint = ".*""#);
        sandbox.write(file, &fingerprint.replace(&recording, "fingerprint = \"0000000000000000\""));
        sandbox.grades(file).remove(0)
    };
    #[rustfmt::skip]
    let failing = [
        "client-errors", "joining-manager", "withheld-file", "added-hosts", "plain-registry", "rate-limit",
        "endpoint-mode", "copied-secret", "read-only-database", "late-clock",
    ];
    for name in failing {
        assert_eq!(grade_as_earlier(&format!("custom/{name}.rec"))["points"], 0, "{name}");
    }
    assert_eq!(grade_as_earlier("custom/running-command.rec")["steps"][0]["commands"], 0);
    assert_eq!(grade_as_earlier("class/s1-incident.rec")["points"], 100);
}

#[test]
fn shards_merge_under_their_own_version() {
    let sandbox = fixtures("shards");
    let merged = report(&sandbox, "merge shards/limits-1.json shards/limits-2.json");
    assert_compatible(&sandbox.read("expected/sweep.json").parse().unwrap(), &merged, "", &|_| true);
}

#[test]
#[ignore = "slow"]
fn a_scenario_with_limits_keeps_its_verdicts() {
    let sandbox = fixtures("scenarios");
    sandbox.ok("sweep scenarios/limits.toml --seeds 1..10", "");
    let run = report(&sandbox, "run scenarios/limits.toml");
    let names = Vec::from_iter(run["sweep_checks"].as_array().unwrap().iter().map(|check| &check["name"]));
    assert_eq!(names, ["the new host gets a task", "two replicas remain"]);
    sandbox.edit("scenarios/limits.toml", "at_least = 2", "at_least = 3");
    let raised = sandbox.run("run scenarios/limits.toml", "");
    assert_eq!(raised.status, Some(1), "{}{}", raised.stdout, raised.stderr);
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
