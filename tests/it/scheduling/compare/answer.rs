//! The answer with which a comparison starts, and waits by workload.

use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use swarmlab::internals::report::compare::{from_json, html, text};

/// The node has room for one task. The jobs of `alpha` run first, and `big` never fits.
const QUEUE: &str = r#"
ties = "natural"
cluster.host = [{ name = "m1", role = "manager", cpus = 1 }]
images.alpine = { preloaded = ["m1"] }
step = [{ at = "0s", run = "docker service create -d --name alpha-9 --reserve-cpu 2 nginx" }]
workload = [
  { name = "alpha", kind = "job", count = 2, cpus = 1, lifetime = "10s" },
  { trace = "t.csv" },
  { name = "big", from = "20s", cpus = 2 },
]
"#;

fn queue(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.write("s.toml", &super::source(QUEUE));
    sandbox.write("t.csv", "time,name,cpus\n5,late,1\n");
    sandbox
}

fn one_seed(sandbox: &Sandbox) -> Value {
    sandbox.ok("compare s.toml --policy swarm --policy binpack --seeds 1..1 --json -", "").parse().unwrap()
}

/// Whether the answer has a row, if `nodes_used` differs by these amounts from 100 and every other metric is noise.
fn is_clear(template: &Value, differences: &[f64]) -> bool {
    let mut results = Vec::new();
    for (index, difference) in differences.iter().enumerate() {
        let mut result = template["results"][0].clone();
        result["seed"] = json!(index + 1);
        for key in template["metrics"].as_object().unwrap().keys() {
            result["values"][0][key] = json!(100);
            result["values"][1][key] = json!(99 + index % 2 * 2);
        }
        result["values"][1]["nodes_used"] = json!(100.0 + difference);
        results.push(result);
    }
    let mut report = template.clone();
    report["last_seed"] = json!(results.len());
    report["runs"] = json!(results.len());
    report["results"] = json!(results);
    let comparison = from_json(&report).unwrap();
    let is_clear = text(&comparison).contains('→');
    assert!(differences.len() >= 30 || !text(&comparison).contains("Clear"));
    let page = html(&comparison);
    assert_eq!(page.contains('→'), is_clear);
    assert!(page.find("<details>").unwrap() < page.find("id=\"imbalance\"").unwrap());
    is_clear
}

#[test]
#[ignore = "slow"]
fn only_a_difference_that_survives_the_correction_is_clear() {
    let template = one_seed(&queue("answer-clear"));
    // Ten seeds with a standard error of 1. The critical t is 2.26 for one test, and 4.30 for 25.
    for (mean, expected) in [(0.0, false), (2.5, false), (4.2, false), (4.4, true), (-4.4, true)] {
        assert_eq!(is_clear(&template, &[mean - 3.0, mean + 3.0].repeat(5)), expected, "{mean}");
    }
    assert!(!is_clear(&template, &[5.0; 5]));
    assert!(is_clear(&template, &[5.0; 6]));
    assert!(!is_clear(&template, &[0.5; 30]));
}

#[test]
fn waits_are_split_by_workload_and_a_starved_one_is_a_lower_bound() {
    let report = one_seed(&queue("answer-waits"));
    for (workload, key, range, lower_bounds) in [
        ("alpha", "pending_seconds", 5.0..6.0, 0),
        ("alpha", "pending_max_seconds", 10.0..12.0, 0),
        ("t.csv", "pending_seconds", 15.0..19.0, 0),
        ("big", "pending_max_seconds", 39.9..40.0, 1),
    ] {
        let row = &report["workloads"][workload][key][0];
        assert!(range.contains(&row["value"]["mean"].as_f64().unwrap()), "{workload}: {row}");
        assert_eq!(row["lower_bounds"], lower_bounds, "{workload}");
    }
    // Both policies starve it equally, which must not fold it away.
    let printed = text(&from_json(&report).unwrap());
    assert!(printed.lines().any(|line| line.contains("big") && line.contains("≥40.0")), "{printed}");
}
