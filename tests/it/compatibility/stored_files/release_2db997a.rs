//! Tests for each row of tests/compat/2db997a/README.md. The `web/` row is also in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::{
    STABLE, assert_answers, assert_compatible, assert_csv_rows, assert_flags, assert_grade_columns, assert_report,
    result,
};
use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::{Value, json};

const ONE_MANAGER: &str = "shell --managers 1 --workers 0";

/// The fixtures, with each attempt pointing at its file in the copy of `home/`. `earlier/` is the class of 0.4.0.
fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-2db997a-{name}"));
    sandbox.copy_in(&root().join("tests/compat/2db997a"), ".");
    sandbox.copy_in(&root().join("tests/compat/f999f1b/class"), "earlier");
    let home = sandbox.0.join("home").display().to_string();
    for file in ["quorum.rec", "lost-quorum.rec", "rollback.rec"] {
        sandbox.edit(&format!("data/swarmlab/lessons/{file}"), "@HOME@", &home);
    }
    sandbox
}

#[test]
#[ignore = "slow"]
fn a_class_keeps_its_grades() {
    let sandbox = fixtures("class");
    let reports = "--out grades.csv --json grades.json --students students.csv --timeout 600";
    sandbox.run(&format!("grade --personal class home upgraded {reports}"), "");
    assert_csv_rows(&sandbox, "students.csv", usize::MAX);
    assert_grade_columns(&sandbox, "grades.csv");
    let stable = ["submitter", "file", "best", "revision", "unaided", "challenges"];
    assert_report(&sandbox, "grades.json", &|key| STABLE.contains(&key) || stable.contains(&key));
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn saved_attempts_are_exported_and_can_be_finished() {
    let sandbox = fixtures("saved");
    for lesson in [8, 9, 11] {
        sandbox.ok(&format!("learn {lesson} --export best-{lesson}.rec"), "");
        assert_eq!(result(&sandbox, &format!("best-{lesson}.rec")), result(&sandbox, &format!("home/s1-{lesson}.rec")));
    }
    assert_eq!(result(&sandbox, "best-11.rec"), json!(["passed", 121, 2]));
    sandbox.ok("learn 8", &sandbox.read("resume/lesson8.txt"));
    assert_eq!(result(&sandbox, "home/s1-8.rec"), json!(["passed", 113, 0]));
    sandbox.ok("learn 9", &sandbox.read("resume/lesson9.txt"));
    assert_eq!(result(&sandbox, "home/s1-9.rec"), json!(["passed", 76, 1]));
    sandbox.ok("learn 9 --student s2 --record earlier/s2/lesson9.rec", &sandbox.read("resume/lesson9-of-f999f1b.txt"));
    assert_eq!(result(&sandbox, "earlier/s2/lesson9.rec")[1], 76);
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_new_lesson_starts_with_the_typed_id() {
    let sandbox = fixtures("id");
    let data = sandbox.0.join("data").display().to_string();
    let arguments = ["learn", "3", "--plain", "--record", "new.rec"];
    let environment = [("XDG_DATA_HOME", data.as_str())];
    let terminal = crate::support::terminal::Pty::spawn_with(true, &sandbox.0, &sandbox.0, &arguments, &environment);
    terminal.answer_id("s1");
    terminal.wait_for_text("Lesson 3");
    terminal.exit_with("\rexit\r");
    assert_eq!(sandbox.grades("--personal new.rec")[0]["student"], "s1");
}

#[test]
#[ignore = "slow"]
fn gradebooks_keep_their_bytes() {
    let sandbox = fixtures("gradebooks");
    let classes = [
        ("", "home/s1-11.rec --roster rosters/canvas.csv", "Lab 11"),
        ("mixed-", "class/s2/lesson16.rec earlier/s1/s1-stacks.rec --roster rosters/moodle.csv", "Grade"),
    ];
    for (prefix, class, column) in classes {
        for score in ["points", "unaided"] {
            let file = format!("{prefix}{score}.csv");
            let line = format!("grade --personal {class} --timeout 600 --score {score} --gradebook {file} --column");
            sandbox.run_with(&Vec::from_iter(line.split(' ').chain([column])), "");
            assert_eq!(sandbox.read(&file), sandbox.read(&format!("expected/gradebooks/{file}")));
        }
    }
}

#[test]
#[ignore = "slow"]
fn an_instructors_course_keeps_its_grades_guidance_and_extensions() {
    let sandbox = fixtures("custom");
    sandbox.ok("check custom/lessons", "");
    sandbox.ok("grade custom/s7.rec --personal --course custom/lessons --out grades-custom.csv", "");
    assert_grade_columns(&sandbox, "grades-custom.csv");
    assert_eq!(result(&sandbox, "custom/s7.rec --course custom/lessons")[2], 1);
    sandbox.copy_in(&sandbox.0.join("custom/lessons"), "lessons");
    let script =
        "\npolicy binpack; echo policy=$?\nrebalance on-join; echo rebalance=$?\ndocker service scale web=2\n\n";
    let output = sandbox.ok("learn own-guidance", script);
    assert!(output.contains("policy=0") && output.contains("rebalance=1"), "{output}");
    assert!(output.contains("scale web=2") && output.contains("Step 2") && !output.contains("scale web=3"), "{output}");
}

#[test]
#[cfg(unix)]
fn a_project_opens_and_runs_again_without_its_private_files() {
    use std::os::unix::fs::PermissionsExt;
    let sandbox = fixtures("project");
    assert_answers(&sandbox, "play shell/project.rec --plain", "", "project");
    let saved = sandbox.run("play shell/project.rec --plain", "cat /vagrant/.env.production\nsave copy.rec\n");
    let output = saved.stdout + &saved.stderr;
    assert!(output.contains("`put ") && output.contains("password.txt"), "{output}");
    assert_eq!(sandbox.0.join("copy.rec").metadata().unwrap().permissions().mode() & 0o077, 0);

    let made = std::process::Command::new("sh").arg("shell/make-project.sh").current_dir(&sandbox.0).status();
    assert!(made.unwrap().success());
    let command = format!("{ONE_MANAGER} --share project --record again.rec");
    assert_answers(&sandbox, &command, &sandbox.read("shell/project.txt"), "project");
    assert!(!sandbox.read("again.rec").contains("UNREAD-DUMMY"));
}

#[test]
fn a_lab_with_a_blocking_queue_runs_again_and_opens() {
    let sandbox = fixtures("blocking");
    assert_answers(&sandbox, ONE_MANAGER, &sandbox.read("shell/blocking.txt"), "blocking");
    assert_answers(&sandbox, "play shell/blocking.rec --plain", "", "blocking");
}

#[test]
fn a_recording_converts_and_the_starter_is_valid() {
    let sandbox = fixtures("new");
    sandbox.ok("new converted --from shell/policy.rec", "");
    sandbox.ok("run -q converted.toml scenarios/from-recording.toml", "");
    sandbox.ok("check scenarios/starter.toml", "");
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts_notes_and_json_keys() {
    let sandbox = fixtures("scenarios");
    let is_stable = |key: &str| STABLE.contains(&key) || ["kind", "line"].contains(&key);
    let seeds = if full_run() { 50 } else { 2 };
    for name in ["settled", "blocking", "memory"] {
        sandbox.ok(&format!("run scenarios/{name}.toml --json run-{name}.json"), "");
        assert_report(&sandbox, &format!("run-{name}.json"), &is_stable);
        sandbox.ok(&format!("sweep scenarios/{name}.toml --seeds 1..{seeds}"), "");
    }
    sandbox.ok(&format!("sweep scenarios/settled.toml --set chaos.timing=events --seeds 1..{}", seeds.min(20)), "");
    for failing in [
        "settled.min.toml",
        "blocking.toml --set policy.blocking=false",
        "memory.toml --set policy.score=node.memory",
        // It tests the fallback to earlier wordings, which is gone.
        "wording.toml",
        "wording.toml --set wording=current --json run-current.json",
    ] {
        assert_eq!(sandbox.run(&format!("run -q scenarios/{failing}"), "").status, Some(1), "{failing}");
    }
    assert_report(&sandbox, "run-current.json", &is_stable);
}

#[test]
fn shards_merge_into_the_same_values() {
    let sandbox = fixtures("shards");
    sandbox.ok("merge shards/settled-1.json shards/settled-2.json --json sweep-settled.json", "");
    assert_report(&sandbox, "sweep-settled.json", &|key| key != "detail");
    sandbox.ok("merge shards/memory-1.json shards/memory-2.json --csv compare.csv --json compare.json", "");
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
    assert_report(&sandbox, "compare.json", &|key| STABLE.contains(&key));
}

/// A drill's report without the parts that depend on timing or wording.
fn engine_findings(report: &str) -> Value {
    let mut report: Value = report.parse().unwrap();
    report["findings"].as_array_mut().unwrap().retain(|finding| finding["id"] == "engine-incompatible");
    assert_ne!(report["findings"], json!([]));
    report["assumptions"].as_array_mut().unwrap().clear();
    report
}

#[test]
#[ignore = "slow"]
fn a_drill_finds_an_incompatible_proxy() {
    let sandbox = fixtures("drill");
    let result = sandbox.run("drill drill/traefik.yml --only drain --fail-on outage --json drill.json", "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    let expected = engine_findings(&sandbox.read("expected/drill.json"));
    let stable = ["stack", "passed", "nodes", "id", "impact", "service", "file", "line", "key"];
    assert_compatible(&expected, &engine_findings(&sandbox.read("drill.json")), "", &|key| stable.contains(&key));
}

#[test]
#[ignore = "slow"]
fn the_labs_of_the_page_keep_their_grades_and_state() {
    let sandbox = fixtures("web");
    super::write_browser_labs(&sandbox);
    assert_eq!(result(&sandbox, "orchestration.rec"), json!(["passed", 76, 1]));
    assert_eq!(result(&sandbox, "rollback.rec"), json!(["passed", 121, 2]));
    assert_eq!(result(&sandbox, "lost-quorum.rec"), json!(["open", 44, 0]));
    let output = sandbox.ok("play free.rec --plain", &sandbox.read("web/questions.txt"));
    assert!(sandbox.read("web/state.txt").lines().all(|line| output.contains(line)), "{output}");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&fixtures("flags"));
}
