//! `compare --vary`, the scenario's own measures, and runs whose results are incomplete.

use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use swarmlab::internals::scenario::compare::{Candidate, Sample};

const SCENARIO: &str = r#"
cluster = { managers = 1, workers = 1 }
vars = { replicas = 1, rate = 1 }
images.unused = { start = "1s" }
strict = false
measure = [
  { name = "running", value = 'services["web"].running' },
  { name = "requests", value = 'requests.total' },
  { name = "three up", until = '"web" in services && services["web"].running >= 3' },
]
[[step]]
at = "1s"
run = """
docker service create -d --name web --replicas $replicas -p 80:80 nginx
wait 10s
load http://m1/ rate=${rate}/s for=2s
"""
"#;

fn sandbox(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.write("s.toml", &super::source(SCENARIO));
    sandbox
}

fn compare(sandbox: &Sandbox, arguments: &str) -> Value {
    serde_json::from_str(&sandbox.ok(&format!("compare s.toml --json - {arguments}"), "")).unwrap()
}

fn column(rows: &Value, pointer: &str) -> Value {
    rows.as_array().unwrap().iter().map(|row| row.pointer(pointer).cloned().unwrap_or_default()).collect()
}

fn measure(body: &str) -> Sample {
    Candidate::new("own", Vec::new())
        .unwrap()
        .measure_observed(&super::parse(body, "").unwrap(), 1, &mut |_| {})
        .unwrap()
}

#[test]
fn a_grid_runs_every_combination_and_steps_use_the_values() {
    let sandbox = sandbox("vary-grid");
    let report = compare(&sandbox, "--vary replicas=3,4 --vary rate=2,5 --seeds 1..2 --csv a.csv");
    assert_eq!(column(&report["measures"]["running"], "/value/mean"), json!([3.0, 3.0, 4.0, 4.0]));
    assert_eq!(column(&report["measures"]["requests"], "/value/mean"), json!([4.0, 10.0, 4.0, 10.0]));
    assert_eq!(column(&report["measures"]["requests"], "/difference/mean"), json!([null, 6.0, null, 6.0]));
    assert_eq!(report["variants"][2], json!({"policy": "scenario", "vary": {"replicas": "4", "rate": "2"}}));
    let csv = sandbox.read("a.csv");
    let rows: Vec<&str> = csv.lines().collect();
    assert!(
        rows[0].ends_with(",measure.three up,measure.running,measure.requests,incomplete,replicas,rate,failed_tasks")
    );
    assert!(rows.len() == 9 && rows[8].starts_with("2,scenario,") && rows[8].ends_with(",4,10,,4,5,0"), "{csv}");
}

#[test]
fn a_single_curve_is_compared_with_its_first_value() {
    let report = compare(&sandbox("vary-key"), "--vary cluster.workers=0,1,3 --set replicas=4 --seeds 1..2");
    let difference = column(&report["metrics"]["nodes_used"], "/difference/mean");
    assert!(difference[0].is_null() && (difference[2].as_f64().unwrap() - 3.0).abs() < 0.01, "{difference}");
}

#[test]
#[ignore = "slow"]
fn shards_of_a_grid_merge_into_the_same_reports() {
    let sandbox = sandbox("vary-shards");
    let compare = "compare s.toml --policy swarm --policy binpack --seeds 1..2 --metric nodes_used --metric running";
    let grid = format!("{compare} --vary replicas=2,3,5");
    let unsharded = sandbox.ok(&format!("{grid} --json a.json --csv a.csv --report a.html"), "");
    crate::support::snapshot_settings().bind(|| insta::assert_snapshot!("curves", unsharded));
    for index in 1..=2 {
        sandbox.ok(&format!("{grid} --shard {index}/2 --json {index}.json"), "");
    }
    assert_eq!(sandbox.ok("merge 2.json 1.json --json b.json --csv b.csv --report b.html", ""), unsharded);
    for format in ["json", "csv", "html"] {
        assert_eq!(sandbox.read(&format!("a.{format}")), sandbox.read(&format!("b.{format}")));
    }
    assert_eq!(sandbox.read("a.html").matches("<path d=\"M").count(), 4);
    sandbox.ok(&format!("{compare} --vary replicas=2,3,6 --shard 2/2 --json 2.json"), "");
    assert_eq!(sandbox.run("merge 1.json 2.json", "").status, Some(2));
}

#[test]
fn a_measure_that_some_runs_lack_gets_no_verdict() {
    let sandbox = sandbox("vary-missing");
    let arguments = "--vary replicas=3,2,4 --seeds 1..2";
    let rows = &compare(&sandbox, arguments)["measures"]["three up"];
    assert_eq!(column(rows, "/missing"), json!([0, 2, 0]));
    assert!(rows[1]["verdict"] == "incomplete" && rows[2]["verdict"] != "incomplete");
    let strict = sandbox.run(&format!("compare s.toml {arguments} --strict --csv -"), "");
    assert_eq!(strict.status, Some(1));
    assert!(strict.stderr.contains("three up") && strict.stdout.contains(",measure.three up,2,0\n"));
}

#[test]
fn failed_requests_and_inconclusive_checks_do_not_improve_a_result() {
    let sandbox = Sandbox::empty("vary-bounds");
    let body = r#"
cluster = { managers = 1, workers = 0 }
vars = { port = 80, service = "web-1" }
accept = ["unknown_name"]
workload = [{ name = "web", flags = ["--publish=80:80"] }]
step = [{ at = "10s", run = "load http://m1/ rate=9/s for=1s; load http://m1:$port/ rate=1/s for=1s" }]
expect = [{ name = "runs", at = "50s", check = 'services["$service"].running == 1' }]
"#;
    sandbox.write("s.toml", &super::source(body));
    let metrics = &compare(&sandbox, "--vary port=80,81 --seeds 1..3")["metrics"];
    assert_eq!(column(&metrics["latency_p99_ms"], "/lower_bounds"), json!([0, 3]));
    assert_eq!(metrics["latency_p99_ms"][1]["verdict"], "incomplete");
    assert_eq!(column(&metrics["latency_p50_ms"], "/lower_bounds"), json!([0, 0]));
    let metrics = &compare(&sandbox, "--vary service=web-1,wbe --seeds 1..2")["metrics"];
    assert_eq!(column(&metrics["inconclusive_expectations"], "/value/mean"), json!([0.0, 1.0]));
    assert_eq!(metrics["failed_expectations"][1]["verdict"], "incomplete");
}

#[test]
#[ignore = "slow"]
fn a_key_that_changes_nothing_is_an_error_also_after_a_merge() {
    let sandbox = sandbox("vary-unused");
    let compare = "compare s.toml --vary rate=1,2 --vary images.unused.start=1s,2s --seeds 1..2 -q";
    for index in 1..=2 {
        sandbox.ok(&format!("{compare} --shard {index}/2 --json {index}.json"), "");
    }
    for result in [sandbox.run(compare, ""), sandbox.run("merge 1.json 2.json", "")] {
        assert_eq!(result.status, Some(2));
        assert!(result.stderr.contains("--vary images.unused.start") && !result.stderr.contains("--vary rate"));
    }
}

#[test]
#[ignore = "slow"]
fn invalid_grids_are_rejected_before_any_run() {
    let sandbox = sandbox("vary-errors");
    let many = (1..=40).map(|value| value.to_string()).collect::<Vec<_>>().join(",");
    for (arguments, expected) in [
        ("--vary rate=1,fast", "s.toml:19:"),
        ("--vary cluster.workers=1,-2", "--vary cluster.workers=-2"),
        ("--vary rat=1,2", "[vars]"),
        ("--vary vars.other=1,2", "nothing uses"),
        ("--vary rate=1", "at least two"),
        ("--vary rate=1,2,", "empty"),
        ("--vary rate=1,1", "repeated"),
        ("--vary rate=1,2 --set vars.rate=3", "twice"),
        ("--vary seed=1,2", "--seeds"),
        ("--vary policy.placement=spread,binpack --policy random", "replaces"),
        ("--vary measure.1.name=a,b", "measures"),
        ("--vary rate=1,2 --metric runing", "`running`"),
        (&format!("--vary rate={many} --vary replicas={many}"), "1600"),
        (&format!("--vary rate={many} --seeds 1..10000"), "400000"),
    ] {
        let result = sandbox.run(&format!("compare s.toml {arguments}"), "");
        assert_eq!((result.status, result.stdout.as_str()), (Some(2), ""), "{arguments}");
        assert!(result.stderr.contains(expected), "{arguments}: {}", result.stderr);
    }
}

#[test]
fn variables_are_replaced_only_where_they_are_referenced() {
    let step = |run: &str| {
        let body = format!("cluster.managers = 1\nvars.n = 1.50\nstep = [{{ at = '1s', run = '''{run}''' }}]");
        super::parse(&body, "").map(|plan| plan.steps[0].run.to_string())
    };
    assert_eq!(step(r"echo $n ${n}x $nn \$n n=2 é$n").unwrap(), r"echo 1.50 1.50x $nn \$n n=2 é1.50");
    for run in ["n=2; echo $n", "for n in 1 2; do echo $n; done", "echo $((n * 2)) $n", "echo ${n:-2}", "# $n\ntrue"] {
        assert!(step(run).is_err(), "{run}");
    }
}

#[test]
fn waits_job_times_and_replica_hours_match_a_calculation_by_hand() {
    // The node has room for one task, so the three jobs run in turn for 10s each. The service never fits.
    let sample = measure(
        r#"
cluster.host = [{ name = "m1", role = "manager", cpus = 1 }]
images.alpine = { preloaded = ["m1"] }
workload = [{ name = "job", kind = "job", count = 3, cpus = 1, lifetime = "10s" }, { name = "big", from = "20s", cpus = 2 }]
"#,
    );
    for (key, range) in [
        ("pending_p50_seconds", 10.0..12.0),
        ("pending_p99_seconds", 39.9..40.0),
        ("unplaced_tasks", 1.0..1.1),
        ("job_seconds", 20.0..24.0),
        ("job_p95_seconds", 30.0..36.0),
        ("unfinished_jobs", 0.0..0.1),
        ("replica_hours", 30.0 / 3600.0..36.0 / 3600.0),
    ] {
        assert!(range.contains(&sample.get(key).unwrap()), "{key}: {:?}", sample.get(key));
    }
}

#[test]
fn an_unfinished_job_counts_until_the_end() {
    let sample = measure(
        r#"
cluster = { managers = 1, workers = 1 }
workload = [{ name = "slow", kind = "job", lifetime = "1h" }]
step = [{ at = "0s", run = "docker service create -d --name quick --mode global-job alpine sleep 10" }]
"#,
    );
    assert_eq!(sample.get("unfinished_jobs"), Some(1.0));
    assert!((35.0..39.0).contains(&sample.get("job_seconds").unwrap()), "{sample:?}");
}
