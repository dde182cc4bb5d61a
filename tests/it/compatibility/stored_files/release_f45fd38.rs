//! One test for each row of tests/compat/f45fd38/README.md. The `web/` row is in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::{STABLE, assert_compatible, assert_csv_rows, assert_fields, assert_flags, assert_grade_columns};
use super::{assert_report, assert_state};
use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root, sample};
use serde_json::Value;

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-f45fd38-{name}"));
    sandbox.copy_in(&root().join("tests/compat/f45fd38"), ".");
    sandbox
}

/// The fixtures, with each attempt pointing at its file in the copy of `home/`.
#[cfg(target_os = "linux")]
fn saved_work(name: &str) -> Sandbox {
    let sandbox = fixtures(name);
    let home = sandbox.0.join("home").display().to_string();
    for file in ["spread-scale.rec", "spread-scale.rec~", "rollback.rec"] {
        sandbox.edit(&format!("data/swarmlab/lessons/{file}"), "@HOME@", &home);
    }
    sandbox
}

fn points(sandbox: &Sandbox, file: &str) -> Value {
    sandbox.grades(file)[0]["points"].clone()
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn both_versions_of_a_lesson_are_kept_and_the_best_is_handed_in() {
    let sandbox = saved_work("versions");
    let list = sandbox.ok("learn --list", "");
    assert!(list.contains("58 of 58") && list.contains("12 of 58"), "{list}");
    sandbox.ok("learn 5 --export best.rec", "");
    sandbox.ok("learn --attempt 1 --export branch.rec", "");
    assert_eq!(points(&sandbox, "best.rec"), 58);
    assert_eq!(points(&sandbox, "branch.rec"), 12);

    assert!(sandbox.ok("learn 5", "ls\n").contains("notes.txt"));
    assert_eq!(points(&sandbox, "home/s1.rec"), 58);
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_begun_lesson_and_incident_resume_without_flags() {
    let sandbox = saved_work("resume");
    assert!(sandbox.ok("learn 11", "echo resumed\n").contains("Step 3 of"));
    let recording = sandbox.read("home/s1-11.rec");
    assert!(recording.contains("echo resumed") && recording.contains("student s1"), "{recording}");
    assert_eq!(points(&sandbox, "home/s1-11.rec"), 22);

    sandbox.ok("incident", "echo resumed\n");
    assert!(sandbox.read("data/swarmlab/lessons/incident-2.rec").contains("echo resumed"));
}

#[test]
fn labs_open_with_the_same_state() {
    let sandbox = fixtures("labs");
    let labs =
        [("data/swarmlab/last.rec", "last"), ("data/swarmlab/last.rec~", "earlier"), ("shell/traffic.rec", "traffic")];
    // Opening a lab replaces the first two files.
    for (recording, name) in labs.map(|(file, name)| (sandbox.read(file), name)) {
        assert_state(&sandbox, &recording, name);
    }
}

#[test]
#[ignore = "slow"]
fn a_class_keeps_its_grades_with_every_roster() {
    let sandbox = fixtures("class");
    for roster in sample(["moodle.csv", "ids.txt", "canvas-utf16.csv"], 3) {
        let reports = "--out grades.csv --json grades.json --students students.csv --timeout 600";
        let result = sandbox.run(&format!("grade class --personal --roster rosters/{roster} {reports}"), "");
        assert_eq!(result.status, Some(1), "one student is missing\n{}", result.stderr);
        assert_csv_rows(&sandbox, "students.csv", usize::MAX);
        if roster == "moodle.csv" {
            assert_grade_columns(&sandbox, "grades.csv");
            assert_report(&sandbox, "grades.json", &|key| {
                STABLE.contains(&key) || ["submitter", "file"].contains(&key)
            });
        }
    }
}

#[test]
#[ignore = "slow"]
fn an_instructors_course_and_application_stay_valid() {
    let sandbox = fixtures("custom");
    sandbox.ok("check custom/lessons", "");
    sandbox.ok("incident --verify 1..2 --level 1 --only placement --course custom/lessons", "");
    sandbox.ok("grade custom/s7.rec custom/s8.rec --personal --course custom/lessons --out grades-custom.csv", "");
    assert_grade_columns(&sandbox, "grades-custom.csv");
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts_warnings_and_json_keys() {
    let sandbox = fixtures("scenarios");
    let is_stable = |key: &str| STABLE.contains(&key) || ["kind", "line"].contains(&key);
    for name in ["traffic", "accept", "gpus"] {
        sandbox.ok(&format!("run scenarios/{name}.toml --json run-{name}.json"), "");
        assert_report(&sandbox, &format!("run-{name}.json"), &is_stable);
        if full_run() {
            sandbox.ok(&format!("sweep scenarios/{name}.toml --seeds 1..100"), "");
        }
    }
    let result = sandbox.run("run scenarios/accept.toml --set accept=[] --json run-not-accepted.json", "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    assert_report(&sandbox, "run-not-accepted.json", &is_stable);
    let screen = sandbox.ok("shot scenarios/traffic.toml --at 1m --keys pageup", "");
    assert!(screen.contains("One caption for every language."), "{screen}");
    let screen = sandbox.ok("shot scenarios/traffic.toml --at 6m --lang ru", "");
    assert!(screen.contains("Новый образ слушает другой порт."), "{screen}");
}

/// Checks that a CSV file starts with the expected columns, has as many rows, and has the same sums in `summed`.
fn assert_columns_and_sums(sandbox: &Sandbox, file: &str, summed: &[&str]) {
    assert_csv_rows(sandbox, file, 1);
    let sum = |file: &str, column: &str| -> f64 {
        let text = sandbox.read(file);
        let mut rows = text.lines().map(|line| line.split(',').collect::<Vec<_>>());
        let index = rows.next().unwrap().iter().position(|name| *name == column).unwrap();
        rows.map(|row| row[index].parse::<f64>().unwrap()).sum()
    };
    for column in summed {
        assert!((sum(file, column) - sum(&format!("expected/{file}"), column)).abs() < 1e-9, "{file}: {column}");
    }
}

#[test]
fn tables_of_tasks_and_time_series_keep_their_columns_and_sums() {
    let sandbox = fixtures("tables");
    sandbox.ok("run scenarios/gpus.toml --tasks tasks.csv --series series.csv --series-every 5m", "");
    let tables = "--tasks compare-tasks.csv --series compare-series.csv --series-every 10m";
    sandbox.ok(
        &format!("compare scenarios/gpus.toml --policy swarm --policy scenarios/fit.cel --seeds 1..2 {tables}"),
        "",
    );
    for prefix in ["", "compare-"] {
        assert_columns_and_sums(&sandbox, &format!("{prefix}tasks.csv"), &["cpus", "memory_mib", "generic.gpu"]);
        let summed = ["tasks_assigned", "cpus_reserved", "generic.gpu_capacity", "generic.gpu_reserved"];
        assert_columns_and_sums(&sandbox, &format!("{prefix}series.csv"), &summed);
    }
}

#[test]
fn shards_merge_into_the_same_values() {
    let sandbox = fixtures("shards");
    sandbox.ok("merge shards/gpus-1.json shards/gpus-2.json --csv compare.csv", "");
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
}

#[test]
#[ignore = "slow"]
fn drills_keep_their_verdicts_ignores_and_data_findings() {
    let sandbox = fixtures("drill");
    let files = "drill/facts.yml drill/no-facts.yml drill/ignored.yml drill/other.yml";
    let options = "--each --skip-incomplete --fail-on data,outage --only drain,cluster-reboot --seeds 1";
    // That release verified a fix in every experiment, which `--only` does with `--patch`.
    let result = sandbox.run(&format!("drill {files} {options} --patch fixes.patch --json drill.json"), "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    // Other findings depend on timing.
    let read = |file: &str| {
        let mut report: Value = sandbox.read(file).parse().unwrap();
        for stack in report["stacks"].as_array_mut().unwrap().iter_mut().filter(|stack| stack["skipped"].is_null()) {
            stack["findings"].as_array_mut().unwrap().retain(|finding| finding["impact"] == "data");
            stack["assumptions"] = Value::Array(Vec::new());
            // A drill whose lost data is ignored still does not fail, but it is no longer called a pass.
            if stack["status"] == "completed" && stack["file"] == "drill/ignored.yml" {
                stack["passed"] = true.into();
            }
        }
        report
    };
    let stable = ["stack", "passed", "nodes", "id", "impact", "service", "file", "line", "key"];
    assert_compatible(&read("expected/drill.json"), &read("drill.json"), "", &|key| stable.contains(&key));
}

#[test]
#[ignore = "slow"]
fn every_released_flag_field_page_and_presentation_exists() {
    let sandbox = fixtures("flags");
    assert_flags(&sandbox);
    assert_fields(&sandbox);
    for page in sandbox.read("expected/pages.txt").lines() {
        // These pages were merged into others, which the error lists.
        let successor = match page {
            "teaching" => "lecturing",
            "scenarios" => "ci",
            "performance" => "testing",
            _ => {
                sandbox.ok(&format!("docs {page}"), "");
                continue;
            }
        };
        let error = sandbox.run(&format!("docs {page}"), "").stderr;
        assert!(error.contains(&format!("swarmlab docs {successor} ")), "{error}");
    }
    for name in ["quorum-loss", "partition", "rollback", "node-failure"] {
        sandbox.ok(&format!("check demo-{name}"), "");
    }
}
