//! Tests for each row of tests/compat/71a8730/README.md. The `web/` row is also in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::{STABLE, assert_answers, assert_compatible, assert_flags, result};
use crate::support::sandbox::Sandbox;
use crate::support::{root, sample};
use serde_json::{Value, json};

fn fixtures(name: &str) -> Sandbox {
    fixtures_of("71a8730", name)
}

/// A release's fixtures, with the saved attempt at lesson 21 pointing at its file in the copy of `home/`.
pub(super) fn fixtures_of(release: &str, name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-{release}-{name}"));
    sandbox.copy_in(&root().join("tests/compat").join(release), ".");
    let home = sandbox.0.join("home").display().to_string();
    for file in ["production-stack.rec", "production-stack.rec~"] {
        sandbox.edit(&format!("data/swarmlab/lessons/{file}"), "@HOME@", &home);
    }
    sandbox
}

/// Empties the values of which only the type is promised.
fn remove_prose(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_prose),
        Value::Object(fields) => {
            for (key, field) in fields {
                match (key.as_str(), field) {
                    ("account" | "commands", Value::Array(items)) => items.clear(),
                    ("obstacles" | "reason" | "remedy", Value::String(text)) => text.clear(),
                    (_, field) => remove_prose(field),
                }
            }
        }
        _ => {}
    }
}

pub(super) fn assert_grade(sandbox: &Sandbox, file: &str, options: &str) {
    let expected: Value = sandbox.read("expected/grades.json").parse().unwrap();
    let mut actual = sandbox.grades(&format!("--personal {file} {options}")).remove(0);
    remove_prose(&mut actual);
    assert_compatible(&expected[file], &actual, "", &|_| true);
}

/// Writes the recording of each lab in `web/storage.json` to `ID.rec`.
pub(super) fn write_labs_by_id(sandbox: &Sandbox) {
    let stored: Value = sandbox.read("web/storage.json").parse().unwrap();
    for (_, lab) in stored["localStorage"].as_object().unwrap().iter().filter(|(key, _)| key.contains(":lab:")) {
        let lab: Value = lab.as_str().unwrap().parse().unwrap();
        sandbox.write(&format!("{}.rec", lab["id"].as_str().unwrap()), lab["recording"].as_str().unwrap());
    }
}

#[cfg(unix)]
pub(super) fn make_project(sandbox: &Sandbox, day: &str) {
    let mut command = std::process::Command::new("sh");
    assert!(command.args(["shell/make-project.sh", day]).current_dir(&sandbox.0).status().unwrap().success());
}

#[test]
#[cfg(unix)]
fn a_project_of_format_4_opens_and_continues() {
    let sandbox = fixtures("project");
    assert_answers(&sandbox, "play shell/project.rec --plain", "", "project");
    make_project(&sandbox, "3");
    sandbox.ok("play shell/project.rec --plain --share project --record shell/project.rec", "echo 3 > day\n");
    let output = sandbox.ok("play shell/project.rec --plain", "echo = $(cat day both.txt lab-only.txt)\n");
    assert!(output.contains("= 3 disk-3 lab"), "{output}");
    assert!(!sandbox.read("shell/project.rec").contains("UNREAD-DUMMY"));
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn the_sittings_of_a_project_give_the_same_state_again() {
    let sandbox = fixtures("sittings");
    make_project(&sandbox, "1");
    sandbox.ok("shell --managers 1 --workers 1 --share project --record new.rec", &sandbox.read("shell/day1.txt"));
    make_project(&sandbox, "2");
    sandbox.ok("play new.rec --plain --share project --record new.rec", &sandbox.read("shell/day2.txt"));
    sandbox.ok("play new.rec --plain --record new.rec", &sandbox.read("shell/no-folder.txt"));
    assert_answers(&sandbox, "play new.rec --plain", "", "project");
    assert!(!sandbox.read("new.rec").contains("UNREAD-DUMMY"));
}

#[test]
#[ignore = "slow"]
fn faults_open_and_run_again() {
    let sandbox = fixtures("faults");
    assert_answers(&sandbox, "play shell/faults.rec --plain", "", "faults");
    assert_answers(&sandbox, "shell --managers 3 --workers 4", &sandbox.read("shell/faults.txt"), "faults");
}

#[test]
#[ignore = "slow"]
fn work_that_was_done_over_bad_links_is_kept() {
    let sandbox = fixtures("lossy");
    assert_answers(&sandbox, "play shell/lossy.rec --plain", "", "lossy");
    sandbox.ok("play shell/lossy.rec --plain --record shell/lossy.rec", "echo more > more.txt\n");
    assert_answers(&sandbox, "play shell/lossy.rec --plain", "cat more.txt\n", "lossy");
}

#[test]
#[ignore = "slow"]
fn new_commands_in_a_lab_with_bad_links_meet_the_current_model() {
    let sandbox = fixtures("continued");
    for start in ["", "seek lossy\nfork\n"] {
        let script = format!("{start}on m3\ndocker -H ssh://w2 ps || echo = cut\n");
        assert!(sandbox.ok("play shell/lossy.rec --plain", &script).contains("= cut"), "{start}");
    }
}

#[test]
#[ignore = "slow"]
fn attempts_keep_their_grades_and_trials() {
    let sandbox = fixtures("grades");
    for file in ["class/s2-8-lossy.rec", "class/s1-21.rec", "home/s1-21.rec"] {
        assert_grade(&sandbox, file, "");
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn an_attempt_is_finished_from_the_data_folder_and_from_its_file_alone() {
    for (name, command) in [("saved", "learn 21"), ("file", "learn 21 --student s1 --record home/s1-21.rec")] {
        let sandbox = fixtures(name);
        if name == "file" {
            std::fs::remove_dir_all(sandbox.0.join("data")).unwrap();
        }
        let output = sandbox.ok(command, &sandbox.read("resume/lesson21.txt"));
        assert!(output.contains("= 3"), "{output}");
        assert!(sandbox.read("saved.yml").contains("failure_action: rollback"));
        assert_eq!(result(&sandbox, "home/s1-21.rec"), json!(["passed", 54, 2]));
    }
}

#[test]
#[ignore = "slow"]
fn an_assignment_keeps_its_grades_and_takes_a_new_attempt() {
    let sandbox = fixtures("assignment");
    sandbox.copy_in(&sandbox.0.join("assignment/lessons"), "lessons");
    sandbox.ok("check lessons", "");
    for file in ["assignment/s3.rec", "assignment/s4.rec"] {
        assert_grade(&sandbox, file, "--course lessons");
    }
    let typed = "\nput assignment/solution.yml as stack.yml\ndocker stack deploy -c stack.yml notes\nwait 15m\n";
    sandbox.ok("learn notes --student s5 --record s5.rec", typed);
    assert_eq!(result(&sandbox, "s5.rec --course lessons"), json!(["passed", 10, 1]));
}

#[test]
#[ignore = "slow"]
fn a_scenario_keeps_its_verdicts() {
    let sandbox = fixtures("scenario");
    for seed in sample(1..=10, 5) {
        sandbox.ok(&format!("run -q scenarios/before.toml --seed {seed}"), "");
    }
    let run = sandbox.run("run scenarios/before.toml --set vars.folder=/data --json -", "");
    let report: Value = run.stdout.parse().unwrap();
    assert_eq!(run.status, Some(1));
    assert_eq!(report["expectations"][0]["verdict"], "failed", "{}", report["expectations"]);
}

#[test]
#[ignore = "slow"]
fn a_drill_keeps_its_results_and_remedies() {
    let sandbox = fixtures("drill");
    let mut actual: Value = sandbox.run("drill drill/stack.yml --seeds 1..1 --json -", "").stdout.parse().unwrap();
    let expected: Value = sandbox.read("expected/drill.json").parse().unwrap();
    let is_stable = |key: &str| STABLE.contains(&key) || ["service", "effect", "cause", "impact"].contains(&key);
    actual["findings"].as_array_mut().unwrap().retain(|finding| finding["id"] == "misconfigured");
    assert_compatible(&expected, &actual, "", &is_stable);
    assert!(actual["not_tested"][0]["remedy"].is_string());
}

#[test]
#[ignore = "slow"]
fn the_labs_of_the_page_keep_their_grades_and_state() {
    let sandbox = fixtures("web");
    write_labs_by_id(&sandbox);
    assert_eq!(result(&sandbox, "rddepp0i2j2.rec"), json!(["passed", 54, 2]));
    assert_eq!(result(&sandbox, "rddepp0i2j1.rec"), json!(["open", 34, 0]));
    let notes = sandbox.grades("--personal tcnxziu9nds2.rec --course assignment/lessons").remove(0);
    assert_eq!(json!([notes["state"], notes["points"], notes["trials"][0]["passed"]]), json!(["open", 0, 3]));
    let output = sandbox.ok("play x8bfncm6avi1.rec --plain", &sandbox.read("web/questions.txt"));
    assert!(sandbox.read("web/state.txt").lines().all(|line| output.contains(line)), "{output}");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}

#[test]
#[ignore = "slow"]
fn a_comparison_needs_no_policy() {
    fixtures("compare").ok("compare spread-or-pack --seeds 1..2", "");
}
