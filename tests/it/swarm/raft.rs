//! Raft through the Docker CLI: elections, replication, restarts and snapshots (raft-and-security.md §11).
//!
//! Not covered, because the simulator cannot cause them: wiped Raft state with an intact certificate, foreign
//! certificates on disk, and live-restore.

mod membership;
mod role_changes;
mod stale_members;

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

/// The number of Raft members and of services in a manager's local store.
fn store_counts(lab: &TestCluster, host: &str) -> (usize, usize) {
    let world = lab.session.world();
    let host = world.host(world.host_named(host).expect("the host exists"));
    host.manager.as_ref().map_or((0, 0), |manager| (manager.state.members.len(), manager.state.services.len()))
}

impl TestCluster {
    pub(super) fn create_service(&mut self, host: &str, service: &str) {
        self.ok(host, &format!("docker service create -d --name {service} nginx:1.25"));
    }

    pub(super) fn service_names(&mut self, host: &str) -> String {
        self.ok(host, "docker service ls --format '{{.Name}}' | sort").trim().replace('\n', " ")
    }

    /// Asserts that creating a service fails for lack of quorum, at once or after the 20 s deadline.
    fn assert_write_fails(&mut self, host: &str) {
        let result = self.run(host, "docker service create -d --name never nginx:1.25");
        assert_eq!(result.status, 1, "{result:?}");
        assert!(
            result.stderr.contains("does not have a leader") || result.stderr.contains("DeadlineExceeded"),
            "{result:?}"
        );
    }
}

const NO_LEADER: &str = "Make sure more than half of the managers are online.";
const WOULD_LOSE_QUORUM: &str =
    "code = FailedPrecondition desc = can't remove member from the raft: this would result in a loss of quorum";

#[test]
fn two_managers_join_a_new_swarm() {
    let mut lab = TestCluster::of(WorldConfig::machines(1, 3));
    lab.ok("h1", "docker swarm init");
    let token = lab.ok("h1", "docker swarm join-token -q manager");
    for host in ["h2", "h3"] {
        lab.ok(host, &format!("docker swarm join --token {} 10.90.0.31:2377", token.trim()));
    }
    lab.wait_until("raft.leader == 'h1' && raft.members.all(m, m.up)", 5);
    assert_eq!(["h1", "h2", "h3"].map(|host| store_counts(&lab, host)), [(3, 0); 3]);
}

#[test]
fn a_killed_leader_is_replaced_and_returns_as_a_follower() {
    for seed in 0..10 {
        let mut lab = TestCluster::swarm(seed, 3, 0);
        lab.control("kill m1 daemon");
        lab.wait_until("raft.leader == 'm2' || raft.leader == 'm3'", 20);
        assert_eq!([store_counts(&lab, "m2").0, store_counts(&lab, "m3").0], [3, 3]);
        lab.create_service("m2", "web");
        lab.pass(Duration::from_secs(1));
        assert_eq!([store_counts(&lab, "m2").1, store_counts(&lab, "m3").1], [1, 1]);
        lab.control("boot m1");
        lab.wait_until("raft.members['m1'].up && raft.members['m1'].commit == raft.commit", 40);
        lab.pass(Duration::from_secs(30));
        lab.wait_until("raft.leader != 'm1' && raft.members.filter(m, m.role == 'follower').size() == 2", 1);
        assert_eq!(store_counts(&lab, "m1"), (3, 1));
    }
}

#[test]
fn losing_one_follower_of_three_keeps_the_leader() {
    let mut lab = TestCluster::swarm(2, 3, 0);
    lab.control("kill m3 daemon");
    for service in ["a", "b", "c"] {
        lab.create_service("m2", service);
        lab.pass(Duration::from_secs(10));
        lab.wait_until("raft.leader == 'm1' && raft.term == 2", 1);
    }
    assert_eq!([store_counts(&lab, "m1").1, store_counts(&lab, "m2").1], [3, 3]);
}

/// With two managers, the follower rejects writes once the leader stops.
#[test]
fn a_follower_without_a_leader_rejects_writes() {
    let mut lab = TestCluster::swarm(3, 2, 0);
    lab.control("kill m1 daemon");
    lab.assert_write_fails("m2");
    lab.assert_write_fails("m2");
    assert_eq!(store_counts(&lab, "m2"), (2, 0));
    lab.control("boot m1");
    lab.wait_until("raft.leader != ''", 60);
    assert_eq!(lab.service_names("m2"), "");
}

#[test]
fn writes_need_three_of_five_managers() {
    let mut lab = TestCluster::swarm(4, 5, 0);
    lab.control("kill m1 daemon; kill m2 daemon; kill m3 daemon");
    for host in ["m4", "m5"] {
        lab.assert_write_fails(host);
        assert_eq!(store_counts(&lab, host), (5, 0));
    }
    lab.control("boot m2");
    lab.wait_until("raft.leader != ''", 60);
    lab.create_service("m2", "web");
    lab.pass(Duration::from_secs(1));
    assert_eq!(["m2", "m4", "m5"].map(|host| store_counts(&lab, host)), [(5, 1); 3]);
}

#[test]
fn a_demoted_follower_leaves_the_raft_cluster() {
    let mut lab = TestCluster::swarm(5, 5, 0);
    lab.ok("m1", "docker node demote m3");
    lab.wait_until("raft.members.size() == 4 && raft.leader == 'm1'", 5);
    lab.create_service("m1", "web");
    lab.pass(Duration::from_secs(1));
    assert_eq!(["m1", "m2", "m4", "m5"].map(|host| store_counts(&lab, host)), [(4, 1); 4]);
}

#[test]
fn a_demoted_leader_is_replaced() {
    let mut lab = TestCluster::swarm(6, 3, 0);
    lab.ok("m2", "docker node demote m1");
    lab.wait_until("(raft.leader == 'm2' || raft.leader == 'm3') && raft.members.size() == 2", 20);
    lab.pass(Duration::from_secs(1));
    assert_eq!([store_counts(&lab, "m2").0, store_counts(&lab, "m3").0], [2, 2]);
}

#[test]
fn a_restarted_follower_catches_up() {
    let mut lab = TestCluster::swarm(7, 3, 0);
    lab.control("kill m3 daemon");
    for service in ["a", "b", "c"] {
        lab.create_service("m1", service);
    }
    lab.control("boot m3");
    lab.wait_until("raft.members['m3'].up && raft.members['m3'].applied == raft.commit", 40);
    assert_eq!(store_counts(&lab, "m3"), (3, 3));
    assert_eq!(lab.service_names("m3"), "a b c");
}

/// Covers simultaneous restarts, staggered restarts and a power cut.
#[test]
fn state_survives_a_restart_of_all_managers() {
    for restart in [
        "stop m1 daemon; stop m2 daemon; stop m3 daemon; wait 5s; boot m1; boot m2; boot m3",
        "stop m1 daemon; wait 3s; stop m2 daemon; wait 3s; stop m3 daemon; boot m1; wait 7s; boot m2; wait 4s; boot m3",
        "kill m1; kill m2; kill m3; wait 1s; boot m3; wait 30s; boot m2; boot m1",
    ] {
        let mut lab = TestCluster::swarm(8, 3, 0);
        lab.create_service("m1", "old");
        lab.control(restart);
        lab.wait_until("raft.leader != '' && raft.members.all(m, m.up)", 90);
        lab.create_service("m2", "young");
        assert_eq!(lab.service_names("m3"), "old young", "{restart}");
    }
}

/// A firewall blocks the leader's connection back to the joining manager.
#[test]
fn a_manager_cannot_join_with_an_unreachable_address() {
    let mut config = WorldConfig::swarm(9, 1, 0);
    config.hosts.push(HostSpec::new("x1", None));
    let mut lab = TestCluster::of(config);
    let token = lab.ok("m1", "docker swarm join-token -q manager");
    lab.control("block x1 2377");
    let line = format!("docker swarm join --token {} 10.90.0.11:2377", token.trim());
    lab.fails("x1", &line, "could not connect to prospective new cluster member using its advertised address");
    assert_eq!(store_counts(&lab, "m1").0, 1);
}

/// A leader steps down when a write takes longer than 30 s.
#[test]
fn a_leader_with_a_stalled_disk_steps_down() {
    let mut lab = TestCluster::swarm(10, 3, 0);
    lab.control("disk m1 slow=45s");
    lab.begin("m1", "docker service create -d --name web nginx:1.25");
    lab.wait_until("raft.leader == 'm2' || raft.leader == 'm3'", 60);
    lab.create_service("m2", "other");
}

#[test]
fn a_new_manager_catches_up_from_a_snapshot() {
    let mut config = WorldConfig::machines(11, 4);
    config.settings.log_entries_for_slow_followers = 0;
    let mut lab = TestCluster::of(config);
    lab.ok("h1", "docker swarm init --snapshot-interval 9");
    let token = lab.ok("h1", "docker swarm join-token -q manager");
    let join = format!("docker swarm join --token {} 10.90.0.31:2377", token.trim());
    lab.ok("h2", &join);
    lab.ok("h3", &join);
    for number in 0..12 {
        lab.create_service("h2", &format!("s{number}"));
    }
    lab.ok("h4", &join);
    lab.pass(Duration::from_secs(5));
    let world = lab.session.world();
    for host in world.hosts() {
        let disk = host.disk.raft.as_ref().expect("Raft state on disk");
        let snapshot = disk.stored.snapshot.as_ref().expect("a snapshot");
        assert!(snapshot.index >= 9, "{}: {}", host.name, snapshot.index);
        assert!(disk.stored.log.first_index() > 9, "{}", host.name);
        assert_eq!(store_counts(&lab, &host.name), (4, 12));
    }
}

#[test]
fn any_manager_accepts_writes() {
    let mut lab = TestCluster::swarm(12, 3, 0);
    for (host, service) in [("m1", "a"), ("m2", "b"), ("m3", "c")] {
        lab.create_service(host, service);
    }
    for host in ["m1", "m2", "m3"] {
        assert_eq!(lab.service_names(host), "a b c");
    }
}

#[test]
fn writes_succeed_only_with_quorum() {
    let mut lab = TestCluster::swarm(13, 3, 0);
    lab.create_service("m1", "a");
    lab.control("kill m2");
    lab.create_service("m1", "b");
    lab.control("kill m3; wait 45s");
    lab.fails("m1", "docker service create -d --name c nginx:1.25", NO_LEADER);
    lab.control("boot m2");
    lab.wait_until("raft.leader != ''", 60);
    lab.create_service("m1", "d");
    assert_eq!(lab.service_names("m1"), "a b d");
}

#[test]
fn the_swarm_recovers_from_a_full_shutdown() {
    let mut lab = TestCluster::swarm(14, 5, 1);
    for verb in ["stop", "boot"] {
        for host in ["m1", "m2", "m3", "m4", "m5", "w1"] {
            lab.control(&format!("{verb} {host}"));
        }
        lab.pass(Duration::from_secs(20));
    }
    lab.wait_until(
        "raft.leader != '' && nodes.all(n, n.status == 'ready') && nodes.all(n, n.reachability != 'unreachable')",
        90,
    );
    lab.wait_until(
        "nodes.filter(n, n.role == 'manager').size() == 5 && nodes.filter(n, n.role == 'worker').size() == 1",
        1,
    );
    lab.wait_until("nodes.filter(n, n.leader).size() == 1", 1);
}
