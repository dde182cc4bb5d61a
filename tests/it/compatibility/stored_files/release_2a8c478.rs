//! Tests for each row of tests/compat/2a8c478/README.md. The `web/` row is also in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::{STABLE, assert_answers, assert_compatible, assert_flags, assert_grade_columns, assert_report, result};
use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::Command;

/// The fixtures, with each attempt pointing at its file in the copy of `home/`.
fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-2a8c478-{name}"));
    sandbox.copy_in(&root().join("tests/compat/2a8c478"), ".");
    let home = sandbox.0.join("home").display().to_string();
    for file in
        ["rollback.rec", "rolling-update.rec", "rolling-update.rec~", "production-stack.rec", "spread-scale.rec"]
    {
        sandbox.edit(&format!("data/swarmlab/lessons/{file}"), "@HOME@", &home);
    }
    sandbox
}

fn rows(sandbox: &Sandbox, file: &str) -> Vec<BTreeMap<String, String>> {
    csv::Reader::from_path(sandbox.0.join(file)).unwrap().deserialize().map(Result::unwrap).collect()
}

#[test]
#[ignore = "slow"]
fn every_lesson_keeps_its_grade() {
    let sandbox = fixtures("class");
    assert!(Command::new("tar").args(["xzf", "class.tar.gz"]).current_dir(&sandbox.0).status().unwrap().success());
    sandbox.ok("grade --personal class --out grades.csv", "");
    let expected = rows(&sandbox, "expected/grades-class.csv");
    let mut actual = rows(&sandbox, "grades.csv");
    actual.iter_mut().for_each(|row| row.retain(|column, _| expected[0].contains_key(column)));
    assert_eq!(actual, expected);
}

#[test]
#[ignore = "slow"]
fn files_to_hand_in_keep_their_grades_and_gradebooks() {
    let sandbox = fixtures("home");
    sandbox.run("grade --personal home upgraded --out grades.csv --json grades.json", "");
    assert_grade_columns(&sandbox, "grades.csv");
    let stable = ["file", "best", "revision", "unaided", "challenges"];
    assert_report(&sandbox, "grades.json", &|key| STABLE.contains(&key) || stable.contains(&key));
    for score in ["points", "unaided"] {
        let file = format!("gradebook-{score}.csv");
        let pair = "home/s2-10.rec home/s2-10-unaided.rec";
        sandbox.run(&format!("grade --personal {pair} --roster roster.csv --score {score} --gradebook {file}"), "");
        assert_eq!(sandbox.read(&file), sandbox.read(&format!("expected/{file}")));
    }
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn saved_attempts_are_exported_finished_and_retaken() {
    let sandbox = fixtures("saved");
    for lesson in [10, 21] {
        sandbox.ok(&format!("learn {lesson} --export best-{lesson}.rec"), "");
        assert_eq!(result(&sandbox, &format!("best-{lesson}.rec")), result(&sandbox, &format!("home/s2-{lesson}.rec")));
    }
    sandbox.ok("learn 11", &sandbox.read("resume/lesson11.txt"));
    assert_eq!(result(&sandbox, "home/s2-11.rec"), json!(["passed", 126, 3]));
    sandbox.ok("learn 21", &sandbox.read("resume/lesson21.txt"));
    assert_eq!(result(&sandbox, "home/s2-21.rec"), json!(["passed", 54, 2]));
    sandbox.ok("learn 5 --anew --student s2 --record home/s2-5.rec", &sandbox.read("resume/lesson5-anew.txt"));
    let retake = result(&sandbox, "home/s2-5.rec");
    assert_eq!((&retake[0], &retake[2]), (&json!("passed"), &json!(0)));
}

#[test]
#[ignore = "slow"]
fn an_attempt_is_finished_from_its_file_alone() {
    let sandbox = fixtures("file");
    std::fs::remove_dir_all(sandbox.0.join("data")).unwrap();
    sandbox.ok("learn 21 --student s2 --record home/s2-21.rec", &sandbox.read("resume/lesson21.txt"));
    assert_eq!(result(&sandbox, "home/s2-21.rec"), json!(["passed", 54, 2]));
}

#[test]
#[ignore = "slow"]
fn an_instructors_course_keeps_its_grades() {
    let sandbox = fixtures("custom");
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    sandbox.ok("check lessons", "");
    sandbox.ok("learn own-results --student s8 --record s8.rec", &sandbox.read("custom/typed.txt"));
    for file in ["custom/s7.rec", "s8.rec"] {
        assert_eq!(result(&sandbox, &format!("{file} --course lessons")), json!(["passed", 30, 1]));
    }
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_project_of_format_3_opens_and_keeps_its_unread_files_private() {
    use std::os::unix::fs::PermissionsExt;
    let sandbox = fixtures("project");
    assert!(Command::new("sh").arg("shell/make-project.sh").current_dir(&sandbox.0).status().unwrap().success());
    assert_answers(&sandbox, "play shell/project.rec --plain", "save copy.rec\n", "project");
    assert_answers(&sandbox, "play copy.rec --plain", "", "project");
    assert_eq!(sandbox.0.join("copy.rec").metadata().unwrap().permissions().mode() & 0o077, 0);

    let again = "shell --managers 1 --workers 0 --share project --record again.rec";
    assert_answers(&sandbox, again, &sandbox.read("shell/project.txt"), "project");
    assert!(!(sandbox.read("again.rec") + &sandbox.read("copy.rec")).contains("UNREAD-DUMMY"));

    let read = "cat /vagrant/dist/draft.html";
    let script = format!("{read}\necho imported\nput project/dist/draft.html as /vagrant/dist/draft.html\n{read}\n");
    let output = sandbox.ok("play shell/project.rec --plain", &script);
    let (before, after) = output.split_once("imported\n").unwrap();
    assert!(!before.contains("UNREAD-DUMMY") && after.contains("UNREAD-DUMMY"), "{output}");
}

#[test]
fn databases_open_and_run_again() {
    let sandbox = fixtures("databases");
    assert_answers(&sandbox, "play shell/databases.rec --plain", "", "databases");
    assert_answers(&sandbox, "shell --managers 1 --workers 2", &sandbox.read("shell/databases.txt"), "databases");
}

#[test]
#[ignore = "slow"]
fn a_scenario_keeps_its_fields_and_verdicts() {
    let sandbox = fixtures("scenario");
    sandbox.ok("run scenarios/fields.toml --json run-fields.json", "");
    assert_report(&sandbox, "run-fields.json", &|key| STABLE.contains(&key));
    sandbox.ok(&format!("sweep scenarios/fields.toml --seeds 1..{}", if full_run() { 20 } else { 2 }), "");
    for setting in ["port=81", "tag=alpine", "password="] {
        assert_eq!(sandbox.run(&format!("run -q scenarios/fields.toml --set vars.{setting}"), "").status, Some(1));
    }
}

#[test]
#[ignore = "slow"]
fn drills_keep_their_findings_and_keys() {
    let sandbox = fixtures("drill");
    for (name, arguments) in [
        ("change", "drill/new.yml --from drill/old.yml"),
        // That release verified a fix in every experiment, which `--only` does with `--patch`.
        ("broken-update", "drill/old.yml --only broken-update-api --patch fixes.patch"),
        ("not-http", "drill/not-http.yml --only drain"),
    ] {
        let mut actual: Value =
            sandbox.run(&format!("drill {arguments} --seeds 1..1 --fail-on none --json -"), "").stdout.parse().unwrap();
        let expected: Value = sandbox.read(&format!("expected/drill-{name}.json")).parse().unwrap();
        // These are prose.
        for key in ["assumptions", "caveats"] {
            assert!(actual[key].is_array());
            actual[key] = expected[key].clone();
        }
        let stable = ["stack", "passed", "nodes", "id", "level", "impact", "service", "file", "line", "key"];
        assert_compatible(&expected, &actual, "", &|key| stable.contains(&key));
    }
}

#[test]
#[ignore = "slow"]
fn the_labs_of_the_page_keep_their_grades_and_state() {
    let sandbox = fixtures("web");
    super::write_browser_labs(&sandbox);
    assert_eq!(result(&sandbox, "orchestration.rec"), json!(["passed", 71, 0]));
    assert_eq!(result(&sandbox, "node-failure.rec"), json!(["open", 24, 0]));
    assert_eq!(result(&sandbox, "lost-quorum.rec"), json!(["passed", 76, 1]));
    assert_eq!(result(&sandbox, "production-stack.rec"), json!(["passed", 54, 2]));
    let output = sandbox.ok("play free.rec --plain", &sandbox.read("web/questions.txt"));
    assert!(sandbox.read("web/state.txt").lines().all(|line| output.contains(line)), "{output}");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
