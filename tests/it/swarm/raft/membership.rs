//! Membership changes: joining, leaving, demotion, removal and `--force-new-cluster` (raft-and-security.md §11).

use super::{WOULD_LOSE_QUORUM, store_counts};
use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

/// A swarm plus two hosts, x1 and x2, that have not joined it.
fn with_spare_hosts(seed: u64, managers: usize, workers: usize) -> TestCluster {
    let mut config = WorldConfig::swarm(seed, managers, workers);
    config.hosts.extend(["x1", "x2"].map(|name| HostSpec::new(name, None)));
    TestCluster::of(config)
}

fn join_command(lab: &mut TestCluster, role: &str) -> String {
    let token = lab.ok("m1", &format!("docker swarm join-token -q {role}"));
    format!("docker swarm join --token {} 10.90.0.11:2377", token.trim())
}

#[test]
fn a_forced_new_cluster_keeps_its_services_and_accepts_new_managers() {
    let mut lab = with_spare_hosts(1, 3, 0);
    lab.create_service("m1", "web");
    lab.control("kill m2; kill m3; wait 45s");
    lab.ok("m1", "docker swarm init --force-new-cluster");
    assert_eq!(store_counts(&lab, "m1"), (1, 1));
    let join = join_command(&mut lab, "manager");
    lab.ok("x1", &join);
    lab.ok("x2", &join);
    lab.pass(Duration::from_secs(1));
    assert_eq!(["m1", "x1", "x2"].map(|host| store_counts(&lab, host)), [(3, 1); 3]);
    assert_eq!(lab.service_names("x2"), "web");
}

#[test]
fn no_manager_can_be_demoted_while_two_of_three_are_unreachable() {
    let mut lab = TestCluster::swarm(2, 3, 0);
    lab.control("kill m2 daemon; kill m3 daemon");
    lab.wait_until("nodes['m2'].reachability == 'unreachable' && nodes['m3'].reachability == 'unreachable'", 3);
    for name in ["m1", "m2", "m3"] {
        lab.fails("m1", &format!("docker node demote {name}"), WOULD_LOSE_QUORUM);
    }
    assert_eq!(store_counts(&lab, "m1").0, 3);
}

#[test]
fn with_one_of_three_down_only_that_manager_can_be_demoted() {
    let mut lab = TestCluster::swarm(3, 3, 0);
    lab.control("kill m3 daemon");
    lab.wait_until("nodes['m3'].reachability == 'unreachable'", 3);
    lab.fails("m1", "docker node demote m2", WOULD_LOSE_QUORUM);
    lab.fails("m1", "docker node demote m1", WOULD_LOSE_QUORUM);
    lab.ok("m1", "docker node demote m3");
    lab.wait_until("raft.members.size() == 2", 5);
    lab.pass(Duration::from_secs(1));
    assert_eq!([store_counts(&lab, "m1").0, store_counts(&lab, "m2").0], [2, 2]);
}

#[test]
fn managers_can_be_demoted_one_by_one_except_the_last() {
    let mut lab = TestCluster::swarm(4, 3, 0);
    lab.control("kill m3 daemon");
    lab.wait_until("nodes['m3'].reachability == 'unreachable'", 3);
    lab.fails("m1", "docker node demote m2", WOULD_LOSE_QUORUM);
    lab.control("boot m3");
    lab.wait_until("nodes['m3'].reachability == 'reachable'", 40);
    lab.ok("m1", "docker node demote m2");
    lab.wait_until("raft.members.size() == 2 && nodes['m2'].role == 'worker'", 15);
    lab.ok("m1", "docker node demote m3");
    lab.wait_until("raft.members.size() == 1 && nodes['m3'].role == 'worker'", 15);
    lab.fails(
        "m1",
        "docker node demote m1",
        "code = FailedPrecondition desc = attempting to demote the last manager of the swarm",
    );
    lab.wait_until("raft.leader == 'm1'", 1);
}

/// Covers both a killed daemon and a paused host.
#[test]
fn a_manager_demoted_while_offline_returns_as_a_worker() {
    for (fault, recovery) in [("kill m3 daemon; wait 2s", "boot m3"), ("pause m3; wait 15s", "resume m3")] {
        let mut lab = TestCluster::swarm(5, 3, 0);
        lab.control(fault);
        lab.ok("m1", "docker node demote m3");
        lab.wait_until("raft.members.size() == 2", 10);
        lab.control(recovery);
        lab.wait_until("nodes['m3'].role == 'worker' && nodes['m3'].status == 'ready'", 120);
        lab.pass(Duration::from_secs(40));
        lab.fails("m3", "docker node ls", "Worker nodes can't be used to view or modify cluster state.");
        assert_eq!(store_counts(&lab, "m3"), (0, 0), "{fault}");
    }
}

#[test]
#[ignore = "slow"]
fn a_paused_leader_does_not_get_other_nodes_marked_down() {
    for seed in 0..10 {
        let mut lab = TestCluster::swarm(seed, 3, 5);
        lab.control("pause m1");
        for _ in 0..60 {
            lab.pass(Duration::from_secs(1));
            let nodes = WorldView(lab.session.world()).nodes();
            let down: Vec<_> = nodes.iter().flat_map(|n| n.iter()).filter(|n| &*n.status == "down").collect();
            assert!(down.iter().all(|node| &*node.name == "m1"), "seed {seed}: {down:?}");
        }
        lab.control("resume m1");
        lab.wait_until("raft.leader != '' && nodes.all(n, n.status == 'ready' && n.reachability != 'unreachable')", 60);
    }
}

#[test]
fn a_force_removed_worker_does_not_rejoin_after_a_restart() {
    let mut lab = TestCluster::swarm(6, 1, 2);
    lab.ok("m1", "docker node rm --force w1");
    lab.control("stop w1 daemon; wait 5s; boot w1; wait 1m");
    assert_eq!(lab.ok("m1", "docker node ls --format '{{.Hostname}}'"), "m1\nw2\n");
}

#[test]
fn joining_requires_a_current_token() {
    let mut lab = with_spare_hosts(7, 1, 0);
    let old = join_command(&mut lab, "worker");
    lab.ok("m1", "docker swarm join-token --rotate worker");
    let token_required = "A valid join token is necessary to join this cluster";
    for (line, error) in [
        ("docker swarm join 10.90.0.11:2377", token_required),
        ("docker swarm join --token foobaz 10.90.0.11:2377", "invalid join token"),
        (&*old, token_required),
    ] {
        lab.fails("x1", line, error);
        assert_eq!(lab.ok("x1", "docker info --format '{{.Swarm.LocalNodeState}}'"), "inactive\n", "{line}");
    }
    let line = join_command(&mut lab, "worker");
    lab.ok("x1", &line);
    assert_eq!(lab.ok("x1", "docker info --format '{{.Swarm.LocalNodeState}}'"), "active\n");
}

#[test]
fn a_token_of_another_swarm_is_refused() {
    let mut lab = with_spare_hosts(8, 1, 0);
    lab.ok("x2", "docker swarm init");
    let token = lab.ok("x2", "docker swarm join-token -q worker");
    let line = format!("docker swarm join --token {} 10.90.0.11:2377", token.trim());
    lab.fails("x1", &line, "remote CA does not match fingerprint. Expected: ");
}

#[test]
fn a_join_to_an_unreachable_address_stays_pending_until_leave_or_restart() {
    let mut lab = with_spare_hosts(9, 1, 0);
    let line = join_command(&mut lab, "worker").replace("10.90.0.11", "10.9.9.9");
    for end in ["docker swarm leave", ""] {
        lab.fails("x1", &line, "Timeout was reached before node joined.");
        assert_eq!(lab.ok("x1", "docker info --format '{{.Swarm.LocalNodeState}}'"), "pending\n");
        if end.is_empty() {
            lab.control("kill x1 daemon; boot x1; wait 20s");
        } else {
            assert_eq!(lab.ok("x1", end), "Node left the swarm.\n");
        }
        assert_eq!(lab.ok("x1", "docker info --format '{{.Swarm.LocalNodeState}}'"), "inactive\n");
    }
}

#[test]
fn a_forced_new_cluster_replaces_its_containers_and_accepts_new_managers() {
    let mut lab = with_spare_hosts(10, 2, 0);
    lab.ok("m1", "docker service create --name web --replicas 3 nginx:1.25");
    lab.ok("m1", "docker node update --availability drain m2");
    lab.wait_until("tasks.filter(t, t.state == 'running' && t.desired == 'running' && t.node == 'm1').size() == 3", 60);
    let before = lab.ok("m1", "docker ps -q | sort");
    lab.control("stop m2 daemon; wait 45s");
    lab.ok("m1", "docker swarm init --force-new-cluster");
    lab.pass(Duration::from_secs(20));
    let after = lab.ok("m1", "docker ps -q | sort");
    assert!(after.lines().count() == 3 && after.lines().all(|id| !before.contains(id)), "{before}{after}");
    let line = join_command(&mut lab, "manager");
    lab.ok("x1", &line);
    lab.ok("x1", "docker service scale web=6");
    lab.wait_until("services['web'].running == 6 && tasks.exists(t, t.node == 'x1' && t.state == 'running')", 30);
}

/// `certificates` checks that the removed node's certificate is rejected.
#[test]
fn removing_a_ready_node_requires_force() {
    let mut lab = TestCluster::swarm(11, 1, 2);
    lab.fails("m1", "docker node rm w1", " is not down and can't be removed");
    lab.ok("m1", "docker node rm --force w1");
    lab.control("kill w2");
    lab.wait_until("nodes['w2'].status == 'down'", 30);
    lab.ok("m1", "docker node rm w2");
    assert_eq!(lab.ok("m1", "docker node ls --format '{{.Hostname}}'"), "m1\n");
}

/// Two clients update one node concurrently. The one with the stale version is rejected.
#[test]
fn a_concurrent_update_fails_as_out_of_sequence() {
    let mut lab = TestCluster::swarm(12, 2, 1);
    lab.begin("m1", "docker node update --label-add a=1 w1");
    lab.begin("m2", "docker node update --label-add b=2 w1");
    let result =
        ["m1", "m2"].map(|host| lab.wait_for_exit(host, Duration::from_secs(5)).expect("the command finishes"));
    let rejected: Vec<_> = result.iter().filter(|result| result.status != 0).collect();
    assert_eq!(rejected.len(), 1, "{result:?}");
    assert_eq!(
        rejected[0].stderr,
        "Error response from daemon: rpc error: code = Unknown desc = update out of sequence\n"
    );
    let labels = lab.ok("m1", "docker node inspect w1 --format '{{len .Spec.Labels}}'");
    assert_eq!(labels, "1\n");
}

#[test]
fn demoting_a_manager_loses_quorum_if_a_remaining_one_is_unreachable() {
    let mut lab = TestCluster::swarm(0, 3, 0);
    lab.run("m1", "block m2 2377 out; wait 20s; docker node demote m3; wait 30s");
    // Two voters remain and m2 cannot send, so there is no quorum.
    let result = lab.run("m1", "docker node ls");
    assert!(result.stderr.contains("does not have a leader"), "{}{}", result.stdout, result.stderr);
}
