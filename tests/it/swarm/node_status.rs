//! Node status: missed heartbeats, leaving the swarm and leader changes.

use crate::support::cluster::TestCluster;
use std::collections::BTreeSet;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::swarm::object::{Node, NodeState};
use swarmlab::internals::swarm::world::{World, WorldConfig};

fn node<'a>(world: &'a World, name: &str) -> Option<&'a Node> {
    let (_, manager) = WorldView(world).leader()?;
    let host = world.host_named(name)?;
    manager.state.nodes.values().map(|node| &**node).find(|node| node.host == host)
}

/// Advances time in steps of 50 ms until a node is in `state`. Returns the time elapsed since `since`.
fn wait_for_state(lab: &mut TestCluster, name: &str, state: NodeState, since: Time) -> Duration {
    for _ in 0..4000 {
        if node(lab.session.world(), name).is_some_and(|node| node.status.state == state) {
            return lab.session.world().now() - since;
        }
        lab.pass(Duration::from_millis(50));
    }
    panic!("{name} is never {state:?}");
}

fn is_between_millis(took: Duration, from: i64, to: i64) -> bool {
    (Duration::from_millis(from)..=Duration::from_millis(to)).contains(&took)
}

/// Quirk 1 (control-plane.md §14).
#[test]
fn a_dead_node_stays_ready_until_its_heartbeat_times_out() {
    let mut delays = BTreeSet::new();
    for seed in 0..12 {
        let mut lab = TestCluster::swarm(seed, 1, 2);
        lab.pass(Duration::from_millis(1700 * i64::try_from(seed).expect("small")));
        let failed_at = lab.session.world().now();
        // A killed daemon resets its connections and a partition does not, but the timeout is the same.
        lab.control(if seed % 2 == 0 { "kill w1 daemon" } else { "partition w1 | m1 w2" });
        let took = wait_for_state(&mut lab, "w1", NodeState::Down, failed_at);
        assert!(is_between_millis(took, 8_900, 16_800), "seed {seed}: {took:?}");
        delays.insert(took);
        assert_eq!(node(lab.session.world(), "w1").map(|node| node.status.reason.message()), Some("heartbeat failure"));
    }
    assert!(delays.len() > 6, "the delay depends on the last heartbeat: {delays:?}");
}

/// Quirk 15 (control-plane.md §14).
#[test]
fn a_node_that_leaves_stays_ready_until_its_heartbeat_times_out() {
    let mut lab = TestCluster::swarm(3, 1, 2);
    lab.ok("w1", "docker swarm leave");
    let left = lab.session.world().now();
    assert_eq!(node(lab.session.world(), "w1").map(|node| node.status.state), Some(NodeState::Ready));
    let took = wait_for_state(&mut lab, "w1", NodeState::Down, left);
    assert!(is_between_millis(took, 8_000, 16_800), "{took:?}");
    lab.pass(Duration::from_minutes(30));
    let listed = lab.ok("m1", "docker node ls --format '{{.Hostname}} {{.Status}}'");
    assert!(listed.contains("w1 Down"), "it stays in the list: {listed}");
    // Rejoining creates a second node with the same hostname.
    let join = lab.ok("m1", "docker swarm join-token worker");
    let join = join.lines().find(|line| line.contains("swarm join")).expect("a join command").trim().to_owned();
    lab.ok("w1", &join);
    let listed = lab.ok("m1", "docker node ls --format '{{.Hostname}} {{.Status}}' | sort");
    assert!(listed.contains("w1 Down\nw1 Ready\n"), "{listed}");
}

/// Quirk 16 (control-plane.md §14).
#[test]
fn a_new_leader_marks_live_nodes_unknown_until_they_register() {
    let mut lab = TestCluster::of(WorldConfig::swarm(5, 3, 2));
    lab.ok("m1", "docker service create -d --name web --replicas 10 --restart-max-attempts 2 nginx:1.25");
    // A worker that is already Down stays Down.
    lab.control("kill w2 daemon; wait 30s");
    assert_eq!(node(lab.session.world(), "w2").map(|node| node.status.state), Some(NodeState::Down));
    let (old, _) = WorldView(lab.session.world()).leader().expect("a leader");
    assert_eq!(old, lab.session.world().host_named("m1").expect("the node exists"));
    lab.control("kill m1 daemon");
    let killed = lab.session.world().now();
    let took = wait_for_state(&mut lab, "m1", NodeState::Unknown, killed);
    assert!(is_between_millis(took, 10_000, 20_100), "an election: {took:?}");
    let elected = lab.session.world().now();
    let message = "Node moved to \"unknown\" state due to leadership change in cluster";
    for name in ["m1", "m2", "m3", "w1"] {
        let node = node(lab.session.world(), name).expect("the node exists");
        assert_eq!((node.status.state, node.status.reason.message()), (NodeState::Unknown, message), "{name}");
    }
    assert_eq!(node(lab.session.world(), "w2").map(|node| node.status.state), Some(NodeState::Down));
    for name in ["m2", "m3", "w1"] {
        let took = wait_for_state(&mut lab, name, NodeState::Ready, elected);
        assert!(took <= Duration::from_millis(10_500), "{name}: {took:?}");
    }
    let took = wait_for_state(&mut lab, "m1", NodeState::Down, elected);
    assert!(is_between_millis(took, 26_800, 33_200), "twice the grace period: {took:?}");
    let dead = node(lab.session.world(), "m1").map(|node| node.status.reason.message());
    assert_eq!(dead, Some("heartbeat failure for node in \"unknown\" state"));
}

#[test]
fn a_node_that_receives_no_packets_is_marked_down() {
    let mut lab = TestCluster::swarm(0, 3, 1);
    let result = lab.run(
        "m1",
        "cut m1 -> w1; cut m2 -> w1; cut m3 -> w1; wait 1m; docker node ls --filter name=w1 --format '{{.Status}}'; heal; wait 30s; \
         docker node ls --filter name=w1 --format '{{.Status}}'",
    );
    assert_eq!(result.stdout, "Down\nReady\n");
}
