//! One test for each row of tests/compat/dde44de/README.md. The `web/` row is in web/tests/compatibility.spec.ts.

use super::{STABLE, assert_csv_rows, assert_fields, assert_flags, assert_grade_files, assert_json};
use super::{assert_report, assert_state, assert_test_cases};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-dde44de-{name}"));
    sandbox.copy_in(&root().join("tests/compat/dde44de"), ".");
    sandbox
}

#[test]
#[ignore = "slow"]
fn labs_open_with_the_same_state() {
    let sandbox = fixtures("labs");
    // Opening a lab replaces this file.
    assert_state(&sandbox, &sandbox.read("data/swarmlab/last.rec"), "last");
    for name in ["ids", "load", "serve"] {
        assert_state(&sandbox, &sandbox.read(&format!("shell/{name}.rec")), name);
    }
}

#[test]
#[ignore = "slow"]
fn lessons_and_incidents_keep_their_grades() {
    let sandbox = fixtures("grades");
    assert_json(
        &sandbox,
        "grade class --personal --out grades.csv --junit grades.xml --students students.csv",
        "grades",
    );
    sandbox.ok(
        "grade custom/student-8.rec custom/student-9.rec --personal --course custom/lessons --out grades-custom.csv",
        "",
    );
    assert_grade_files(&sandbox, &["grades.csv", "grades-custom.csv"]);
    assert_csv_rows(&sandbox, "students.csv", usize::MAX);
}

#[test]
#[ignore = "slow"]
fn an_instructors_course_and_cause_stay_valid() {
    let sandbox = fixtures("custom");
    sandbox.ok("check custom/lessons", "");
    sandbox.ok("incident --verify 1..2 --level 1 --topic own --course custom/lessons", "");
}

#[test]
fn scenarios_keep_their_verdicts_warnings_and_json_keys() {
    let sandbox = fixtures("scenarios");
    for name in ["every-key", "load", "trace", "warnings"] {
        let run = format!("run scenarios/{name}.toml");
        assert_eq!(sandbox.run(&run, "").status, Some((name == "warnings").into()));
        sandbox.ok(&format!("{run} --set strict=false --json run-{name}.json"), "");
        let is_stable = |key: &str| STABLE.contains(&key) || ["kind", "line"].contains(&key);
        assert_report(&sandbox, &format!("run-{name}.json"), &is_stable);
    }
}

#[test]
fn shards_merge_into_the_same_values() {
    let sandbox = fixtures("shards");
    sandbox.ok("merge shards/vary-1.json shards/vary-2.json --json vary.json --csv vary.csv", "");
    assert_report(&sandbox, "vary.json", &|_| true);
    assert_csv_rows(&sandbox, "vary.csv", usize::MAX);
    let merge = "merge shards/warnings-1.json shards/warnings-2.json";
    sandbox.ok(&format!("{merge} --json warnings.json"), "");
    assert_report(&sandbox, "warnings.json", &|_| true);
    assert_eq!(sandbox.run(&format!("{merge} --strict"), "").status, Some(1));
}

#[test]
#[ignore = "slow"]
fn a_drill_keeps_its_findings_ignores_and_patch() {
    let sandbox = fixtures("drill");
    let reports = "--fail-on none --json drill.json --junit drill.xml --sarif drill.sarif --patch drill.patch";
    let result = sandbox
        .run(&format!("drill drill/stack.yml --seeds 1..2 --max-outage 5s --max-failed-requests 10 {reports}"), "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    let stable = ["stack", "passed", "nodes", "id", "ruleId", "level", "service", "line", "startLine", "key"];
    // That release missed the time in which every request to the patched `web` fails during a rollback.
    let mut corrected: Value = sandbox.read("expected/drill.json").parse().unwrap();
    corrected["revealed_by_patch"] = serde_json::json!([{"id": "rollback-downtime", "service": "web"}]);
    sandbox.write("expected/drill.json", &corrected.to_string());
    assert_report(&sandbox, "drill.json", &|key| stable.contains(&key));
    // A rule about data or an outage is now an error by default.
    let mut log: Value = sandbox.read("expected/drill.sarif").parse().unwrap();
    let current: Value = sandbox.read("drill.sarif").parse().unwrap();
    let rules = "/runs/0/tool/driver/rules";
    for (index, rule) in log.pointer_mut(rules).unwrap().as_array_mut().unwrap().iter_mut().enumerate() {
        if current.pointer(rules).unwrap()[index]["properties"]["impact"] != "hardening" {
            rule["defaultConfiguration"]["level"] = "error".into();
        }
    }
    sandbox.write("expected/drill.sarif", &log.to_string());
    assert_report(&sandbox, "drill.sarif", &|key| stable.contains(&key));
    assert_test_cases(&sandbox, "drill.xml");

    let (stack, patch) = (sandbox.read("drill/stack.yml"), sandbox.read("drill.patch"));
    let hunks: Vec<&str> = patch.split("\n@@").skip(1).collect();
    assert!(!hunks.is_empty());
    for hunk in hunks {
        let old: Vec<&str> = hunk.lines().skip(1).filter_map(|line| line.strip_prefix([' ', '-'])).collect();
        assert!(stack.contains(&old.join("\n")), "{hunk}");
    }
    let ignored = |file: &str| sandbox.read(file).parse::<Value>().unwrap()["ignored"].as_array().unwrap().len();
    assert_eq!((ignored("drill.json"), ignored("expected/drill.json")), (2, 2));
}

#[test]
fn every_released_flag_and_condition_field_exists() {
    let sandbox = fixtures("flags");
    assert_flags(&sandbox);
    assert_fields(&sandbox);
}
