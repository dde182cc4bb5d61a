//! Failed requests during partitions, blocked ports and updates, against ranges from Docker 29.7.2.

use super::{case_text, lab_after};
use crate::support::cluster::TestCluster;
use swarmlab::internals::swarm::network::gossip::plane::Fidelity;
use swarmlab::internals::swarm::world::WorldConfig;

/// The numbers of a comment such as `# runs: 3 27`.
fn header(script: &str, name: &str) -> Vec<u64> {
    let line = script.lines().find_map(|line| line.strip_prefix(&format!("# {name}: "))).unwrap();
    line.split(' ').map(|number| number.parse().unwrap()).collect()
}

/// Of a script's `seeds`, the number of runs whose failures lie within `failed` must lie within `runs`.
fn assert_within_ranges(name: &str) {
    let script = case_text(&format!("mesh/{name}.lab"));
    let failed = header(&script, "failed");
    let condition =
        format!("requests.total > 0 && requests.failed >= {} && requests.failed <= {}", failed[0], failed[1]);
    let seeds = 1..=header(&script, "seeds")[0];
    let count = seeds.filter(|seed| lab_after(&script, 3, *seed).check(&condition).is_ok()).count() as u64;
    let runs = header(&script, "runs");
    assert!((runs[0]..=runs[1]).contains(&count), "{name}: {count} runs");
}

#[test]
#[ignore = "slow"]
fn records_sometimes_return_long_after_a_partition() {
    assert_within_ranges("1-heal-9s");
    assert_within_ranges("1-heal-45s");
}

#[test]
#[ignore = "slow"]
fn records_return_promptly_once_both_sides_have_forgotten_the_failure() {
    let script = case_text("mesh/1-heal-45s.lab").replace("wait 45s", "wait 100s").replace("120s", "10m");
    for seed in 1..=15 {
        lab_after(&script, 3, seed).check("requests.total == 40 && requests.failed == 0").unwrap();
    }
}

#[test]
#[ignore = "slow"]
fn a_rollback_waits_for_the_unstarted_replacement_or_the_restart_delay() {
    assert_within_ranges("2-rollback");
    assert_within_ranges("2-rollback-mesh");
}

#[test]
fn a_node_whose_inbound_gossip_is_blocked_keeps_its_view() {
    assert_within_ranges("3-inbound-7946");
    assert_within_ranges("3-inbound-7946-mesh");
}

#[test]
fn a_node_whose_inbound_gossip_is_blocked_still_drops_a_dead_peer() {
    let mut lab = lab_after(&case_text("mesh/3-inbound-7946-mesh.lab"), 3, 1);
    lab.run("kill w1; wait 40s").unwrap();
    lab.check(r#"answer("w3", 80) == "refused""#).unwrap();
}

#[test]
#[ignore = "slow"]
fn an_isolated_node_suspects_its_peers_in_parallel() {
    assert_within_ranges("4-isolated");
}

/// Whether a request of a script fails when gossip is simulated packet by packet.
fn fails_with_packets(name: &str, seed: u64) -> bool {
    let mut config = WorldConfig::swarm(seed, 1, 3);
    config.settings.gossip = Some(Fidelity::Packets);
    let mut cluster = TestCluster::of(config);
    for line in case_text(&format!("mesh/{name}.lab")).lines().filter(|line| !line.starts_with('#')) {
        cluster.run("m1", line);
    }
    cluster.wait_until("requests.total > 0", 1);
    cluster.run("m1", "wait until requests.failed == 0 for up to 1s").status != 0
}

#[test]
fn the_packet_model_heals_late_and_answers_tcp_probes() {
    assert!((1..=30).any(|seed| fails_with_packets("1-heal-45s", seed)));
    assert!((1..=30).any(|seed| !fails_with_packets("1-heal-45s", seed)));
    assert!((1..=3).all(|seed| !fails_with_packets("3-inbound-7946", seed)));
}

#[test]
fn busybox_httpd_listens_on_port_80_and_ignores_sigterm() {
    assert_within_ranges("5-httpd-port");
    assert_within_ranges("5-httpd-sigterm");
    let with_init = case_text("mesh/5-httpd-sigterm.lab").replace("create -q", "create -q --init");
    lab_after(&with_init, 3, 1).check("requests.failed > 15 && requests.failed < 40").unwrap();
}

#[test]
fn busybox_httpd_listens_only_where_it_is_told_to() {
    for (command, answer) in [
        ("httpd -f", "refused"),
        ("httpd -f -p 81", "ok"),
        ("httpd -fp 0.0.0.0:81", "ok"),
        ("sh -c 'cd /etc; httpd -f -p81'", "ok"),
        ("httpd -f -p 127.0.0.1:81", "refused"),
    ] {
        let lab = lab_after(&format!("docker service create -q -p 8083:81 busybox {command}"), 0, 0);
        assert!(lab.check(&format!(r#"answer("m1", 8083) == "{answer}""#)).is_ok(), "{command}");
    }
}
