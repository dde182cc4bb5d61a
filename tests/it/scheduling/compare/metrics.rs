//! The metrics, on cases that can be computed by hand.

use swarmlab::internals::scenario::compare::{Candidate, Sample};

/// Two workers with 4 CPUs and 4 GiB, and two tasks that reserve 1 CPU and 2 GiB each.
const TWO_TASKS: &str = r#"
cluster.host = [{ name = "m1", role = "manager", availability = "drain" }, { name = "w", count = 2, cpus = 4, memory = "4g" }]
ties = "natural"
workload = [{ name = "web", replicas = 2, cpus = 1, memory = "2g", flags = ["--publish=80:80"] }]
measure = [{ name = "recovery", from = "20s", until = 'tasks.filter(t, t.node == "w2" && t.state == "running").size() == 2' }]
"#;

fn plan(at_20s: &str) -> swarmlab::internals::scenario::Scenario {
    super::parse(&format!("{TWO_TASKS}step = [{{ at = '20s', run = '{at_20s}' }}]"), "").unwrap()
}

fn measure(policy: &str, at_20s: &str) -> Sample {
    Candidate::new(policy, vec![format!("policy {policy}")])
        .unwrap()
        .measure_observed(&plan(at_20s), 1, &mut |_| {})
        .unwrap()
}

/// Allows a 1 % error for the scheduling delay.
#[track_caller]
fn assert_near(sample: &Sample, key: &str, expected: f64) {
    let value = sample.get(key).unwrap();
    assert!((value - expected).abs() <= expected / 100.0, "{key} is {value}, expected {expected}");
}

#[test]
fn placement_metrics() {
    let (spread, packed) = (measure("swarm", "true"), measure("binpack", "true"));
    for (key, when_spread, when_packed) in [
        ("nodes_used", 2.0, 1.0),
        ("cpu_utilisation", 25.0, 50.0),
        ("memory_utilisation", 50.0, 100.0),
        ("imbalance", 0.0, 50.0),
        ("max_load", 1.0, 2.0),
        // The packed node has no memory left for its 2 free CPUs, of 8 in the cluster.
        ("stranded_cpu", 0.0, 25.0),
        ("migrations", 0.0, 0.0),
    ] {
        assert_near(&spread, key, when_spread);
        assert_near(&packed, key, when_packed);
    }
    for key in ["tasks_lost", "recovery_seconds", "failed_requests", "failed_expectations"] {
        assert_eq!(spread.get(key), None, "{key}");
    }
}

#[test]
fn averages_weigh_time_and_include_tasks_that_are_never_placed() {
    let sample = measure("binpack", "docker service scale -d web-1=5");
    assert_near(&sample, "nodes_used", (20.0 + 2.0 * 40.0) / 60.0);
    assert_near(&sample, "pending_seconds", 40.0 / 5.0);
}

#[test]
fn a_failure_counts_once_however_it_is_noticed() {
    for fault in ["kill w1", "kill w1; wait 2s; boot w1", "partition w1 | m1 w2", "kill w1 daemon"] {
        assert_near(&measure("binpack", fault), "tasks_lost", 2.0);
    }
    let idle_node = measure("binpack", "kill w2");
    assert_eq!((idle_node.get("tasks_lost"), idle_node.get("recovery_seconds")), (Some(0.0), None));
}

#[test]
fn recovery_lasts_from_the_power_cut_until_the_replacement_runs() {
    let mut plan = plan("kill w1");
    plan.seed = 1;
    let expected = plan.run(&Default::default()).measured[0].took().unwrap();
    assert_near(&measure("swarm", "kill w1"), "recovery_seconds", expected.as_millis() as f64 / 1e3);
}

#[test]
fn an_unfinished_recovery_counts_until_the_end() {
    let sample = measure("binpack", "kill w1; kill w2; load http://m1/ rate=2/s for=3s");
    for (key, expected) in
        [("tasks_lost", 1.0), ("most_tasks_lost", 2.0), ("recovery_seconds", 40.0), ("failed_requests", 6.0)]
    {
        assert_near(&sample, key, expected);
    }
}
