//! Unlock keys and certificate expiry (raft-and-security.md §11).

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::world::WorldConfig;

const RESTART: &str = "kill h1 daemon; boot h1; wait 15s";

/// Returns a single-node swarm that is locked after a restart, and its unlock key.
fn locked_swarm(seed: u64) -> (TestCluster, String) {
    let mut lab = TestCluster::of(WorldConfig::machines(seed, 1));
    lab.ok("h1", "docker swarm init --autolock");
    let key = lab.ok("h1", "docker swarm unlock-key -q").trim().to_owned();
    lab.control(RESTART);
    assert_eq!(node_state(&mut lab), "locked\n");
    (lab, key)
}

fn node_state(lab: &mut TestCluster) -> String {
    lab.ok("h1", "docker info --format '{{.Swarm.LocalNodeState}}'")
}

fn unlock_command(key: &str) -> String {
    format!("echo {key} | docker swarm unlock")
}

#[test]
fn unlocking_requires_the_correct_key() {
    let (mut lab, key) = locked_swarm(1);
    let other = format!("SWMKEY-1-{}", "A".repeat(43));
    lab.fails("h1", &unlock_command(&other), "swarm could not be unlocked: invalid key provided");
    assert_eq!(node_state(&mut lab), "locked\n");
    lab.ok("h1", &unlock_command(&key));
    assert_eq!(node_state(&mut lab), "active\n");
    lab.ok("h1", "docker node ls");
}

#[test]
fn leaving_a_locked_swarm_requires_force() {
    let (mut lab, _) = locked_swarm(2);
    lab.fails("h1", "docker swarm leave", "Swarm is encrypted and locked.");
    lab.ok("h1", "docker swarm leave --force");
    assert_eq!(node_state(&mut lab), "inactive\n");
    lab.ok("h1", "docker swarm init");
    assert_eq!(node_state(&mut lab), "active\n");
}

#[test]
fn a_rotated_unlock_key_is_rejected() {
    let (mut lab, mut key) = locked_swarm(3);
    lab.ok("h1", &unlock_command(&key));
    lab.pass(Duration::from_secs(5));
    for _ in 0..3 {
        let new_key = lab.ok("h1", "docker swarm unlock-key --rotate -q").trim().to_owned();
        assert_ne!(new_key, key);
        lab.pass(Duration::from_secs(5));
        lab.control(RESTART);
        lab.fails("h1", &unlock_command(&key), "swarm could not be unlocked: invalid key provided");
        lab.ok("h1", &unlock_command(&new_key));
        lab.pass(Duration::from_secs(5));
        assert_eq!(node_state(&mut lab), "active\n");
        key = new_key;
    }
}

#[test]
fn a_cert_expiry_below_one_hour_is_rejected() {
    let mut lab = TestCluster::swarm(4, 1, 0);
    let expiry = "docker info --format '{{.Swarm.Cluster.Spec.CAConfig.NodeCertExpiry}}'";
    let before = lab.ok("m1", expiry);
    lab.fails("m1", "docker swarm update --cert-expiry 15m", "minimum certificate expiry time is: 1h0m0s");
    assert_eq!(lab.ok("m1", expiry), before);
    lab.ok("m1", "docker swarm update --cert-expiry 1h");
    assert_ne!(lab.ok("m1", expiry), before);
}

/// Without quorum, the last manager cannot renew its certificate, so its swarm fails to start after a daemon restart.
/// Forcing a new cluster before the restart renews the certificate.
#[test]
fn an_expired_manager_restarts_only_after_forcing_a_new_cluster() {
    for forced in [false, true] {
        let mut config = WorldConfig::swarm(5, 3, 0);
        config.settings.node_cert_expiry = Duration::from_hours(1);
        let mut lab = TestCluster::of(config);
        lab.create_service("m1", "web");
        lab.control("kill m2; kill m3; wait 3h");
        if forced {
            lab.ok("m1", "docker swarm init --force-new-cluster");
            assert_eq!(lab.service_names("m1"), "web");
            lab.pass(Duration::from_minutes(5));
        }
        lab.control("kill m1 daemon; boot m1; wait 30s");
        let state = lab.ok("m1", "docker info --format '{{.Swarm.LocalNodeState}} {{.Swarm.Error}}'");
        if forced {
            assert_eq!((state.trim(), lab.service_names("m1").as_str()), ("active", "web"));
        } else {
            assert!(
                state.starts_with("error ") && state.contains("certificate has expired or is not yet valid"),
                "{state}"
            );
            // No manager is running, so it is too late to force a new cluster.
            lab.fails("m1", "docker swarm init --force-new-cluster", "This node is not a swarm manager.");
        }
    }
}
