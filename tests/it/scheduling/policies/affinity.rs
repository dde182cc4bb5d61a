//! Scores that read service labels and the other services on a node, and their functions.

use super::{Cluster, check_syntax, score_line};

const AFFINITY: &str = include_str!("../../../../examples/affinity/affinity.cel");
const ANTI_AFFINITY: &str = include_str!("../../../../examples/affinity/anti-affinity.cel");

fn with_score(score: &str) -> Cluster {
    let mut cluster = Cluster::new(1);
    cluster.run(&score_line("mine", score).unwrap());
    cluster
}

#[test]
fn affinity_follows_the_named_service() {
    let mut cluster = with_score(AFFINITY);
    cluster.create("cache --replicas 2");
    cluster.create("web --replicas 4 --label near=cache");
    assert_eq!(cluster.counts(), [3, 3, 0, 0]);
}

#[test]
fn anti_affinity_holds_in_either_order_and_within_one_tick() {
    for [first, second] in [["", "--label avoid=a"], ["--label avoid=b", ""]] {
        for pause in ["true", "wait 5s"] {
            let mut cluster = with_score(ANTI_AFFINITY);
            cluster.run(&format!("docker service create -d --name a {first} nginx; {pause}"));
            cluster.create(&format!("b --replicas 6 {second}"));
            assert_eq!(cluster.counts(), [1, 2, 2, 2], "{first} {pause}");
        }
    }
}

#[test]
fn the_rebalancer_sees_a_label_that_was_added_later() {
    let mut cluster = with_score(AFFINITY);
    cluster.create("cache");
    cluster.create("web");
    assert_eq!(cluster.counts(), [1, 1, 0, 0]);
    cluster.run("docker service update -d --label-add near=cache web; rebalance every=5s; wait 40s");
    assert_eq!(cluster.counts(), [2, 0, 0, 0]);
}

#[test]
fn counts_include_earlier_replicas_and_exclude_removed_services() {
    let mut cluster = with_score("[node.services.db, node.tasks_with_label['team=a'], node.tasks_with_label.team]");
    cluster.create("db --replicas 2 --label team=a --constraint node.hostname==w1");
    cluster.create("api --label team=b --constraint node.hostname==w2");
    cluster.create("old --label team=a --constraint node.hostname==w3");
    cluster.run("docker service rm old; wait 1s");
    cluster.create("web --replicas 2 --label team=a");
    assert_eq!(cluster.scores("web.2"), ["0/0/0", "2/3/3", "0/0/1", "0/0/0"]);
}

#[test]
fn min_max_and_abs_compute_and_do_not_hide_errors() {
    for (score, expected) in [
        ("min(node.cpu, 5000, node.memory)", ["4000", "5000", "4000", "2000"]),
        ("max(node.cpu, 5000) / 2000", ["2.5", "4", "2.5", "2.5"]),
        ("abs(node.cpu - 5000) + abs(-1)", ["1001", "3001", "1001", "3001"]),
        ("max(1, task.cpu / task.cpu)", ["error"; 4]),
        ("node.services[task.labels.missing]", ["error"; 4]),
    ] {
        let mut cluster = with_score(score);
        cluster.create("web");
        assert_eq!(cluster.scores("web.1"), expected, "{score}");
    }
    for score in
        ["min(1)", "max(node.name, 1)", "abs(1, 2)", "abs(-9223372036854775807 - 1)", "node.services[node.services.a]"]
    {
        assert!(check_syntax(&format!("policy mine = {score}")).is_err(), "{score}");
    }
}

#[test]
fn counts_follow_moves_relabelling_and_scaling() {
    let mut cluster =
        with_score("[node.tasks_with_label['team=a'], has(node.services.db) ? 1 : 0, size(node.services)]");
    cluster.create("db --replicas 3 --label team=a --constraint node.hostname==w1");
    cluster.create("api --replicas 2 --label team=b --constraint node.hostname==w2");
    cluster.run("docker service update -d --label-add team=a api");
    cluster.run(
        "docker service update -d --replicas 1 --constraint-rm node.hostname==w1 --constraint-add node.hostname==w3 db",
    );
    cluster.run("wait 30s");
    cluster.create("web");
    assert_eq!(cluster.scores("web.1"), ["0/0/0", "0/0/0", "2/0/1", "1/1/1"]);
}
