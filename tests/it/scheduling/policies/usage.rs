//! Placement by the memory in use, and the tasks that fail without it.

use super::Cluster;
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

#[test]
fn a_score_reads_the_memory_in_use_as_it_changes() {
    let mut cluster = Cluster::new(1);
    cluster.run(
        "image hog memory=300m; on w1; docker run -d hog; docker run -d --name gone hog; on w2; docker run -d hog",
    );
    cluster.run("on m1; wait 2s; policy used = int(node.memory_used) / 100");
    cluster.create("a");
    assert_eq!(cluster.scores("a.1"), ["0", "6", "3", "0"]);
    cluster.run("on w1; docker rm -f gone; on m1; wait 2s");
    cluster.create("b");
    assert_eq!(cluster.scores("b.1"), ["0", "3", "3", "0"]);
}

#[test]
#[ignore = "slow"]
fn compare_leads_with_the_tasks_that_a_policy_gets_killed() {
    let sandbox = Sandbox::empty("compare-failed-tasks");
    sandbox.copy_in(&root().join("tests/cases/scheduling"), ".");
    let smaller = "--set duration=4m --set workload.light.count=2 --seeds 1..8";
    let compare = "compare unequal-hosts.toml --policy swarm --policy weighted.cel";
    let text = sandbox.ok(&format!("{compare} {smaller} --tasks t.csv --json r.json --csv r.csv"), "");
    let answer = text.rsplit("\n\n").next().unwrap();
    assert!(answer.lines().nth(1).unwrap().contains("Failed tasks"), "{text}");
    let report: Value = sandbox.read("r.json").parse().unwrap();
    let tasks = sandbox.read("t.csv");
    for (index, policy) in ["swarm", "weighted"].into_iter().enumerate() {
        let failed =
            tasks.lines().filter(|row| row.contains(&format!(",{policy},")) && row.ends_with(",failed")).count();
        assert_eq!(report["metrics"]["failed_tasks"][index]["value"]["mean"], failed as f64 / 8.0);
        assert_eq!(failed > 0, policy == "swarm");
    }
    assert!(sandbox.read("r.csv").lines().next().unwrap().ends_with(",failed_tasks"));
}
