//! The rebalancer: when it moves tasks, when it stops, and its disruption budget.

use super::Cluster;
use swarmlab::internals::observe::{View, WorldView};

/// Eight replicas on one node, with Swarm's policy back in force.
fn packed(managers: usize) -> Cluster {
    let mut cluster = Cluster::new(managers);
    cluster.run("policy binpack; docker service create -q --name web --replicas 8 nginx; policy swarm");
    assert_eq!(cluster.counts(), [8, 0, 0, 0]);
    cluster
}

fn stopped_tasks(cluster: &Cluster) -> usize {
    WorldView(cluster.session.world()).tasks().unwrap().iter().filter(|task| &*task.desired == "shutdown").count()
}

/// The fewest containers that run at any moment during `lines`.
fn fewest_running(cluster: &mut Cluster, lines: &str) -> usize {
    let mut fewest = usize::MAX;
    cluster.watch(lines, &mut |session| {
        let containers = session.world().hosts().iter().flat_map(|host| host.engine.containers.values());
        fewest = fewest.min(containers.filter(|container| container.runs()).count());
    });
    fewest
}

#[test]
fn the_budget_holds_and_no_move_is_wasted() {
    let start = packed(1);
    for budget in [1, 3] {
        let mut cluster = start.clone();
        assert_eq!(fewest_running(&mut cluster, &format!("rebalance every=1s budget={budget}; wait 1m")), 8 - budget);
        assert_eq!((cluster.counts(), stopped_tasks(&cluster)), (vec![2; 4], 6));
        let why = cluster.run("why web.8");
        assert!(why.contains("rebalancer") && why.contains("`rebalance every=1s"), "{why}");
    }
}

#[test]
fn a_new_leader_continues_within_the_budget() {
    let mut cluster = packed(3);
    let leader = WorldView(cluster.session.world()).raft().leader.clone();
    assert_eq!(
        fewest_running(
            &mut cluster,
            &format!("rebalance every=1s; wait 1200ms; docker node demote {leader}; wait 90s")
        ),
        7
    );
    assert_eq!(cluster.counts(), [2; 4]);
}

#[test]
fn on_join_waits_for_a_node_and_off_moves_nothing() {
    let mut cluster = packed(1);
    cluster.run("docker node update --availability drain w3; rebalance on-join budget=2; wait 10s");
    assert_eq!(stopped_tasks(&cluster), 0);
    let mut off = cluster.clone();
    off.run("rebalance off; docker node update --availability active w3; wait 10s");
    assert_eq!(stopped_tasks(&off), 0);
    cluster.run("docker node update --availability active w3; wait 40s");
    assert_eq!(cluster.counts(), [2; 4]);
}

#[test]
fn binpack_consolidates_within_placement_preferences() {
    let mut cluster = Cluster::new(1);
    cluster.create(
        "web --replicas 6 --reserve-cpu 0.5 --restart-condition none --placement-pref spread=engine.labels.zone",
    );
    cluster.run("policy binpack; rebalance every=2s budget=6; wait 40s");
    let mut counts = cluster.counts();
    counts[..3].sort_unstable();
    assert_eq!((counts, stopped_tasks(&cluster)), (vec![0, 0, 3, 3], 2));
}
