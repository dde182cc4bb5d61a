//! One test for each row of tests/compat/993ca13/README.md. The `web/` row is in web/tests/compatibility.spec.ts.

use super::{
    STABLE, assert_csv_rows, assert_fields, assert_flags, assert_grade_files, assert_json, assert_report, assert_state,
    assert_test_cases,
};
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-993ca13-{name}"));
    sandbox.copy_in(&root().join("tests/compat/993ca13"), ".");
    sandbox
}

#[test]
#[ignore = "slow"]
fn labs_open_with_the_same_state() {
    let sandbox = fixtures("labs");
    for name in ["build-push", "policy", "serve"] {
        let original = sandbox.read(&format!("shell/{name}.rec"));
        assert_state(&sandbox, &original, name);
        // Different latencies stand in for a changed model: no recorded event number matches any more.
        let slower = original.replace("model = \"1.1\"", "model = \"1.0\"").replace("500µs", "9ms");
        assert_state(&sandbox, &slower, name);
    }
}

#[test]
#[ignore = "slow"]
fn api_updates_survive_a_model_with_other_raft_indexes() {
    let sandbox = fixtures("versions");
    sandbox.edit("shell/serve.rec", "model = \"1.1\"", "model = \"1.0\"");
    sandbox.edit("shell/serve.rec", "version=9'", "version=8'");
    sandbox.edit("shell/serve.rec", "version=14'", "version=13'");
    assert_state(&sandbox, &sandbox.read("shell/serve.rec"), "serve");
}

#[test]
fn recordings_keep_their_grades() {
    let sandbox = fixtures("grades");
    assert_json(&sandbox, "grade class --personal --out grades.csv --junit grades.xml", "grades");
    assert_grade_files(&sandbox, &["grades.csv"]);
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts_and_json_keys() {
    let sandbox = fixtures("scenarios");
    for name in ["every-key", "traffic", "workload"] {
        assert_json(&sandbox, &format!("run scenarios/{name}.toml"), &format!("run-{name}"));
    }
}

#[test]
#[ignore = "slow"]
fn a_comparison_with_a_policy_file_keeps_its_keys_and_columns() {
    let sandbox = fixtures("compare");
    let policies =
        "--policy swarm --policy scenario --policy scenarios/emptiest.cel+off --policy binpack+on-join+budget=2";
    sandbox.ok(
        &format!("compare scenarios/workload.toml {policies} --seeds 1..4 --json compare.json --csv compare.csv"),
        "",
    );
    assert_report(&sandbox, "compare.json", &|key| ["format", "name", "policy", "seed", "runs"].contains(&key));
    assert_csv_rows(&sandbox, "compare.csv", 1);
}

#[test]
fn shards_merge_into_the_same_values() {
    let sandbox = fixtures("shards");
    let is_not_prose = |key: &str| key != "detail";
    sandbox.ok("merge shards/sweep-1.json shards/sweep-2.json --json sweep.json --junit sweep.xml", "");
    assert_report(&sandbox, "sweep.json", &is_not_prose);
    assert_test_cases(&sandbox, "sweep.xml");
    sandbox.ok("merge shards/compare-1.json shards/compare-2.json --json compare.json --csv compare.csv", "");
    assert_report(&sandbox, "compare.json", &is_not_prose);
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
}

#[test]
#[ignore = "slow"]
fn a_killed_sweep_finishes_with_the_results_of_a_fresh_one() {
    let sandbox = fixtures("resume");
    for report in ["resume/sweep.json", "fresh.json"] {
        sandbox.ok(&format!("sweep scenarios/traffic.toml --seeds 1..24 --json {report}"), "");
    }
    assert_eq!(sandbox.read("resume/sweep.json"), sandbox.read("fresh.json"));
    assert!(!sandbox.0.join("resume/sweep.json.partial").exists());
}

#[test]
fn a_shrunk_scenario_fails_the_same_check() {
    let sandbox = fixtures("shrunk");
    let result = sandbox.run("run shrunk/storm.min.toml --json run-storm.min.json", "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    assert_report(&sandbox, "run-storm.min.json", &|key| STABLE.contains(&key));
}

#[test]
#[ignore = "slow"]
fn a_drill_keeps_its_findings_and_its_scenario_passes() {
    let sandbox = fixtures("drill");
    let result = sandbox.run(
        "drill drill/stack.yml --seeds 1..2 --max-outage 5s --fail-on none --json drill.json --junit drill.xml",
        "",
    );
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    // Later releases have more experiments, and so more runs.
    let stable = ["stack", "passed", "nodes", "id", "level", "service", "line", "key"];
    assert_report(&sandbox, "drill.json", &|key| stable.contains(&key));
    let runs = |file: &str| sandbox.read(file).parse::<Value>().unwrap()["runs"].as_u64().unwrap();
    assert!(runs("drill.json") >= runs("expected/drill.json"));
    assert_test_cases(&sandbox, "drill.xml");
    assert_json(&sandbox, "run drill/out/update.toml", "run-update");
}

#[test]
fn every_released_flag_and_condition_field_exists() {
    let sandbox = fixtures("flags");
    assert_flags(&sandbox);
    assert_fields(&sandbox);
}
