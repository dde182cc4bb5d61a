//! Autolock, node certificates and root CA rotation in a running swarm.
//!
//! Follows raft-and-security.md §6.6 and §11. Behaviour that a bundled scenario checks is not repeated here.

use crate::support::cluster::TestCluster;
use crate::support::{parse_scenario, run_failures};
use swarmlab::Lab;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::scenario::run::{Run, RunOptions};
use swarmlab::internals::swarm::object::Role;
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::swarm::world::record::TraceEvent;

fn run_scenario(steps: &str) -> Run {
    let scenario =
        parse_scenario(&format!("format = 1\nname = \"security\"\nabout = \"A test.\"\nduration = \"5m\"\n{steps}"));
    let run = scenario.run(&RunOptions::default());
    assert_eq!(run.broken, None);
    assert_eq!(run_failures(&scenario, &run), [""; 0]);
    run
}

/// After a restart, a promoted worker is locked and a demoted manager is not.
#[test]
fn autolock_follows_promotion_and_demotion() {
    let run = run_scenario(
        r#"
[cluster]
managers = 3
workers = 1

[[step]]
at = "1s"
on = "m1"
run = "docker swarm update --autolock; docker node promote w1"

[[step]]
at = "20s"
on = "m1"
run = "docker node demote m3"

[[step]]
name = "after their restarts"
at = "1m"
on = "w1"
run = """
kill w1 daemon
boot w1
on m3
kill m3 daemon
boot m3
wait 30s
docker info --format 'm3 {{.Swarm.LocalNodeState}}'
on w1
docker info --format 'w1 {{.Swarm.LocalNodeState}}'
"""

[[output]]
step = "after their restarts"
contains = ["m3 active", "w1 locked"]
"#,
    );
    let role = |name: &str| {
        let world = run.session.world();
        let host = world.host(world.host_named(name).expect("the host exists"));
        host.disk.credentials.expect("a certificate").certificate.role
    };
    assert_eq!([role("w1"), role("m3"), role("m1")], [Role::Manager, Role::Worker, Role::Manager]);
}

/// The new leader continues the rotation, which cannot finish until the offline nodes return.
#[test]
fn a_new_leader_completes_a_root_rotation() {
    let run = run_scenario(
        r#"
[cluster]
managers = 3
workers = 3

[[step]]
at = "1s"
on = "m1"
run = "stop w3 daemon; docker swarm ca --rotate --detach; wait 1s; kill m1"

[[step]]
name = "under way"
at = "1m30s"
on = "m2"
run = "docker info --format '{{.Swarm.Cluster.RootRotationInProgress}}'; boot m1; boot w3"

[[step]]
name = "over"
at = "4m"
on = "m2"
run = "docker info --format '{{.Swarm.Cluster.RootRotationInProgress}}'; docker node ls --format '{{.Hostname}} {{.TLSStatus}}'"

[[output]]
step = "under way"
contains = ["true"]

[[output]]
step = "over"
contains = ["false\nm1 Ready\nm2 Ready\nm3 Ready\nw1 Ready\nw2 Ready\nw3 Ready"]
"#,
    );
    let world = run.session.world();
    let (_, leader) = WorldView(world).leader().expect("a leader");
    let root = leader.state.cluster.as_ref().expect("a cluster object").root;
    for host in world.hosts() {
        let credentials = host.disk.credentials.expect("a certificate");
        assert_eq!((credentials.trust, credentials.certificate.issuer), (root, root.id), "{}", host.name);
    }
}

/// The certificate of a force-removed node is rejected, and the node does not retry.
#[test]
fn a_removed_node_gets_permission_denied() {
    let run = run_scenario(
        r#"
[cluster]
managers = 1
workers = 1

[[step]]
at = "1s"
on = "m1"
run = "docker node rm --force w1"
"#,
    );
    let refusals: Vec<_> = run
        .session
        .world()
        .env
        .trace
        .iter()
        .filter_map(|record| match &record.what {
            TraceEvent::Refused { text, .. } => Some(text.to_string()),
            _ => None,
        })
        .collect();
    assert_eq!(refusals.len(), 1, "{refusals:?}");
    assert!(
        refusals[0].starts_with("rpc error: code = PermissionDenied desc = Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = Permission denied: node ")
            && refusals[0].ends_with(" was removed from swarm"),
        "{refusals:?}"
    );
}

#[test]
fn an_init_with_an_invalid_cert_expiry_fails_but_creates_the_swarm() {
    let mut lab = TestCluster::of(WorldConfig::swarm(1, 1, 0));
    lab.ok("m1", "docker swarm leave --force");
    let text = "error updating cluster settings: rpc error: code = InvalidArgument desc = minimum certificate expiry time is: 1h0m0s";
    assert_eq!(
        lab.stderr_of_failure("m1", "docker swarm init --cert-expiry 5m"),
        format!("Error response from daemon: {text}\n")
    );
    assert_eq!(lab.ok("m1", "docker info --format '{{.Swarm.LocalNodeState}}'"), "active\n");
    for flags in ["--task-history-limit -1", "--advertise-addr 1.2.3.4"] {
        lab.ok("m1", &format!("docker swarm leave --force; docker swarm init {flags}"));
    }
    lab.ok("m1", "docker swarm init --force-new-cluster");
}

/// Certificates are backdated by one hour, so a leader that is two hours ahead issues one that is not yet valid.
#[test]
fn a_join_fails_if_the_new_certificate_is_not_yet_valid() {
    for role in ["worker", "manager"] {
        let mut lab = TestCluster::swarm(1, 1, 1);
        let token = lab.ok("m1", &format!("docker swarm join-token -q {role}"));
        let join = format!("docker swarm join --token {} m1:2377", token.trim());
        let state = "docker info --format '{{.Swarm.LocalNodeState}}'";
        lab.ok("w1", "docker swarm leave");
        lab.ok("m1", "clock m1 +2h");

        let error = lab.stderr_of_failure("w1", &join);
        assert!(error.starts_with("Error response from daemon: certificate (1 - "), "{error}");
        assert!(error.contains(") not valid before "), "{error}");
        assert_eq!(lab.ok("w1", state), "inactive\n");
        let nodes = lab.ok("m1", "docker node ls --format '{{.Status}}/{{.ManagerStatus}}'");
        assert!(nodes.lines().any(|node| node == "Unknown/"), "{nodes}");

        lab.ok("m1", "clock m1 -2h");
        lab.ok("w1", &join);
        assert_eq!(lab.ok("w1", state), "active\n");
    }
}

const ROOT_ERROR: &str =
    "error while validating Root CA Certificate: x509: certificate has expired or is not yet valid";

#[test]
fn a_join_checks_the_root_certificate_before_a_node_is_created() {
    let join = "ssh w1 docker swarm join --token $(docker swarm join-token -q worker) m1:2377";
    for offset in ["-30m", "-2h", "+200000h"] {
        let mut lab = Lab::new(1, 1);
        lab.run(&format!("ssh w1 docker swarm leave; docker node rm -f w1; clock w1 {offset}")).unwrap();
        let start = lab.now();
        let output = lab.run(&format!("! {join} 2>&1")).unwrap();
        assert!(output.contains(ROOT_ERROR), "{output}");
        assert_eq!((lab.now() - start).as_secs(), 10);
        lab.check("nodes.size() == 1").unwrap();
        lab.run(&format!("clock w1 ok; clock w1 -4m; {join}")).unwrap();
    }
}

#[test]
fn a_daemon_checks_the_root_certificate_before_its_lock() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker swarm update --autolock").unwrap();
    for host in ["w1", "m1"] {
        let restart = format!("clock {host} -30m; stop {host} daemon; boot {host}; wait 20s");
        let info = format!("ssh {host} \"docker info -f '{{{{.Swarm.LocalNodeState}}}} {{{{.Swarm.Error}}}}'\"");
        let output = lab.run(&format!("{restart}; {info}")).unwrap();
        assert!(output.contains(&format!("error {ROOT_ERROR}")), "{output}");
    }
}

#[test]
fn a_clock_that_is_behind_by_less_than_the_age_of_the_root_does_no_harm() {
    let mut lab = Lab::new(1, 1);
    lab.run("wait 40m; clock w1 -30m; stop w1 daemon; boot w1; wait 30s").unwrap();
    lab.check(r#"nodes["w1"].status == "ready""#).unwrap();
}
