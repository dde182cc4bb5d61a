//! `swarmlab compare` and its reports.

use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

const SCENARIO: &str = r#"
cluster = { managers = 1, workers = 2 }
workload = [{ name = "web", replicas = "uniform(3, 6)", cpus = "uniform(0.1, 0.5)", flags = ["--publish=80:80"] }, { trace = "t.csv" }]
step = [{ at = "10s", run = "kill w1; load http://m1/ rate=1/s for=3s" }, { at = "40s", run = "boot w1" }]
expect = [{ name = "w2 is used", within = "5s", eventually = 'tasks.exists(t, t.node == "w2")' }]
"#;

fn sandbox(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.write("s.toml", &super::source(SCENARIO));
    sandbox.write("t.csv", "time,name\n7,db\n");
    sandbox
}

fn compare(sandbox: &Sandbox, arguments: &str) -> Value {
    serde_json::from_str(&sandbox.ok(&format!("compare s.toml --json - {arguments}"), "")).unwrap()
}

#[test]
fn a_policy_differs_from_itself_by_exactly_zero() {
    let report = compare(&sandbox("compare-itself"), "--policy random --policy random --seeds 1..4");
    assert_ne!(report["results"][0]["values"], report["results"][1]["values"]);
    // The scenario has no jobs.
    for (metric, rows) in report["metrics"].as_object().unwrap().iter().filter(|(metric, _)| !metric.contains("job")) {
        assert!(["mean", "low", "high"].iter().all(|key| rows[1]["difference"][key] == 0.0), "{metric}: {rows}");
        assert_eq!(rows[1]["verdict"], "identical", "{metric}");
    }
}

#[test]
fn a_policy_can_be_a_file_or_have_a_rebalancer() {
    let sandbox = sandbox("compare-policies");
    sandbox.write("a+b/busiest.cel", "// Pack the tasks.\r\nnode.tasks\r\n");
    let report = compare(
        &sandbox,
        "--policy scenario --policy a+b/busiest.cel+off --policy swarm+on-join+budget=2 --seeds 1..2",
    );
    assert_eq!(report["policies"][1]["commands"], json!(["policy busiest = node.tasks", "rebalance off"]));
    let mean = |metric: &str, policy: usize| report["metrics"][metric][policy]["value"]["mean"].as_f64().unwrap();
    assert!(mean("nodes_used", 0) > 2.0 && mean("nodes_used", 1) <= 1.0);
    assert!(mean("migrations", 0) == 0.0 && mean("migrations", 2) >= 1.0);
    // The exit status is still 0.
    assert_eq!(report["metrics"]["failed_expectations"][1]["difference"]["mean"], 1.0);
}

#[test]
#[ignore = "slow"]
fn merged_shards_give_the_same_reports_as_one_run() {
    let sandbox = sandbox("compare-shards");
    let compare = "compare s.toml --policy swarm --policy binpack --seeds 1..3";
    let unsharded = sandbox.ok(&format!("{compare} --jobs 3 --json a.json --csv a.csv --report a.html"), "");
    crate::support::snapshot_settings()
        .bind(|| insta::assert_snapshot!("compare", format!("{unsharded}\n{}", sandbox.read("a.csv"))));
    let shard = |index| sandbox.ok(&format!("{compare} --jobs 1 --shard {index}/2 --json {index}.json"), "");
    shard(1);
    shard(2);
    assert_eq!(sandbox.ok("merge 2.json 1.json --json b.json --csv b.csv --report b.html", ""), unsharded);
    for format in ["json", "csv", "html"] {
        assert_eq!(sandbox.read(&format!("a.{format}")), sandbox.read(&format!("b.{format}")));
    }
    sandbox.edit("2.json", "\"seed\":2", "\"seed\":1");
    assert!(sandbox.run("merge 1.json 2.json", "").stderr.contains("2.json: the results are damaged"));
    sandbox.edit("t.csv", "7", "8");
    shard(2);
    assert_eq!(sandbox.run("merge 1.json 2.json", "").status, Some(2));
}

#[test]
fn invalid_arguments_are_rejected_before_any_run() {
    let sandbox = sandbox("compare-errors");
    sandbox.write("bad.cel", "1.0 +\n  node.cpuu");
    for (arguments, expected) in [
        ("", "at least two policies"),
        ("--policy binpak", "did you mean `binpack`?"),
        ("--policy swarm+sometimes", "unexpected argument `sometimes`"),
        ("--policy swarm+blocking", "needs a queue order"),
        ("--policy swarm+", "invalid rebalancer"),
        ("--policy missing.cel", "missing.cel: read failed"),
        ("--policy bad.cel", "bad.cel:2:"),
        ("--policy random --csv t.csv", "t.csv: is already an input"),
        ("--policy random --csv - --json -", "only one report"),
    ] {
        let result = sandbox.run(&format!("compare s.toml --policy swarm {arguments}"), "");
        assert_eq!((result.status, result.stdout.as_str()), (Some(2), ""), "{arguments}");
        assert!(result.stderr.contains(expected), "{arguments}: {}", result.stderr);
    }
}

#[test]
fn a_shard_without_failed_tasks_merges_without_that_metric() {
    let sandbox = sandbox("compare-old-shard");
    for index in [1, 2] {
        sandbox.ok(
            &format!(
                "compare s.toml --policy swarm --policy binpack --seeds 1..2 --shard {index}/2 --json {index}.json"
            ),
            "",
        );
    }
    sandbox.edit("2.json", "failed_tasks", "unknown");
    let report: Value = sandbox.ok("merge 1.json 2.json --json -", "").parse().unwrap();
    assert!(report["metrics"]["failed_tasks"].is_null() && !report["metrics"]["replica_hours"].is_null());
}
