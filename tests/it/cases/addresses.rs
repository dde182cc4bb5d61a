//! Advertised addresses, and hosts that change address, lose their link or leave.

use super::{assert_fails, assert_has, field};
use crate::support::{parse_scenario, root};
use swarmlab::Lab;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::swarm::world::{World, WorldConfig};

const WEB_ON_WORKER: &str = "docker service create -q --name web -p 8080:80 --constraint node.role==worker nginx";
const READY: &str = r#"nodes["w1"].status == "ready""#;

#[test]
fn a_sample_address_is_adopted_with_a_note() {
    let result = field("advertise-unreachable-address");
    assert_eq!(result.stdout.matches("<html>").count(), 2, "{}", result.stderr);
    assert_has(&result.stderr, "note: h2 did not have the advertised address 192.0.2.7");
}

#[test]
fn a_configured_host_is_not_reached_at_a_foreign_address() {
    let script = std::fs::read_to_string(root().join("tests/cases/field/advertise-unreachable-address.lab")).unwrap();
    let cluster = r#"cluster = { hosts = 1, host = [{ name = "h2", role = "none", address = "10.90.0.50" }] }"#;
    for flag in ["--advertise-addr", "--data-path-addr"] {
        let step = format!("[[step]]\nat = \"0s\"\nrun = '''{}'''", script.replace("--advertise-addr", flag));
        let scenario = parse_scenario(&format!("format = 1\nname = \"c\"\nduration = \"100s\"\n{cluster}\n{step}"));
        let printed: String =
            scenario.run(&RunOptions::default()).printed.into_iter().map(|out| out.chunk.text).collect();
        let out = printed.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!((out.matches("Ready").count(), out.matches("<html>").count()), (2, 1), "{out}");
        assert_has(&out, "h2 advertises 192.0.2.7");
    }
}

#[test]
fn a_manager_keeps_advertising_its_old_address() {
    let out = field("manager-address-changes").stdout;
    assert_has(&out, "10.90.0.11:2377");
    assert!(out.lines().any(|line| line.contains(" w1 ") && line.contains("Down")), "{out}");
}

#[test]
fn a_forced_new_cluster_advertises_the_new_address() {
    let mut lab = Lab::new(1, 0);
    lab.run("ip addr flush dev eth0 && ip addr add 10.90.0.77/24 dev eth0").unwrap();
    assert_has(&lab.run("docker swarm init --force-new-cluster").unwrap(), "10.90.0.77:2377");
}

#[test]
fn a_worker_detects_its_new_address_when_it_restarts() {
    let mut lab = Lab::new(1, 1);
    lab.run(WEB_ON_WORKER).unwrap();
    lab.run("ssh w1 'ip addr flush dev eth0 && ip addr add 10.90.0.77/24 dev eth0'").unwrap();
    assert_fails(&mut lab, "curl -sS -m 2 m1:8080", "(28)");
    lab.run("stop w1 daemon; boot w1 daemon; wait 1m; curl -sS -m 2 m1:8080").unwrap();
    assert_eq!(lab.run("docker node inspect -f '{{.Status.Addr}}' w1").unwrap(), "10.90.0.77\n");
}

#[test]
fn an_unplugged_host_serves_only_itself() {
    for repair in ["ssh w1 ip link set eth0 up", "heal"] {
        let mut lab = Lab::new(1, 1);
        lab.run(WEB_ON_WORKER).unwrap();
        lab.run("ssh w1 ip link set eth0 down; wait 20s; ssh w1 curl -sS 127.0.0.1:8080").unwrap();
        assert_fails(&mut lab, "open http://w1:8080", "no route");
        assert_has(&lab.run("why w1").unwrap(), "ip link set eth0 down");
        lab.run(repair).unwrap();
        lab.eventually(READY, "15s").unwrap();
    }
}

#[test]
fn ip_rejects_what_it_cannot_do() {
    let mut lab = Lab::new(1, 1);
    assert_has(&lab.run("ip a").unwrap(), "inet 10.90.0.11/24");
    assert_fails(&mut lab, "ip addr add 10.90.0.101/24 dev eth0", "belongs to w1");
    assert_fails(&mut lab, "ip addr add 10.90.0.5/33 dev eth0", "valid prefix");
    assert_fails(&mut lab, "ip addr del 10.90.0.5/24 dev eth0", "Cannot assign");
    assert_fails(&mut lab, "ip route del default", "not modelled");
}

/// The longest gap between two SYNs is 2 s until the attempt times out, plus 8 s of backoff.
#[test]
fn a_node_is_ready_soon_after_a_long_outage() {
    let recovery = |seed| {
        let mut lab = Lab::with_seed(1, 1, seed);
        lab.run("partition m1 | w1; wait 43s; heal").unwrap();
        lab.eventually(READY, "10.5s").unwrap()
    };
    let mut times: Vec<Duration> = (0..21).map(recovery).collect();
    times.sort();
    println!("min {}, median {}, max {}", times[0], times[10], times[20]);
    assert!(times[10] < Duration::from_secs(5));
}

#[test]
fn a_manager_that_left_still_counts_towards_the_quorum() {
    assert_has(&field("why-manager-left").stdout, "m2 left without being demoted");
    let why =
        Lab::new(2, 0).run("docker node demote m2; wait 20s; ssh m2 docker swarm leave; wait 30s; why m2").unwrap();
    assert!(!why.contains("without being demoted"), "{why}");
}

#[test]
fn impossible_hosts_and_timers_still_load_and_are_reported() {
    let sandbox = crate::support::sandbox::Sandbox::empty("impossible-hosts");
    for (line, notes) in [
        (r#"host = [{ name = "a", cpus = 0, memory = "0g" }]"#, 0),
        (r#"host = [{ name = "a", address = "fd00::1" }]"#, 1),
        (r#"host = [{ name = "a", address = "10.1.1.1" }, { name = "b", address = "10.1.1.1" }]"#, 1),
        (r#"daemon = { heartbeat_period = "0s" }"#, 1),
    ] {
        sandbox.write(
            "c.toml",
            &format!("format = 1\nname = \"c\"\nduration = \"1s\"\n[cluster]\nmanagers = 1\n{line}\n"),
        );
        let report: serde_json::Value =
            serde_json::from_str(&sandbox.run("run c.toml --json -", "").stdout).expect(line);
        assert_eq!(report["assumptions"].as_array().map(Vec::len), Some(notes), "{line}");
    }
}

#[test]
fn default_addresses_avoid_configured_ones() {
    let mut config = WorldConfig::machines(0, 3);
    config.hosts[2].address = Some([10, 90, 0, 31].into());
    let last: Vec<u8> = World::new(&config).hosts().iter().map(|host| host.interface.octets()[3]).collect();
    assert_eq!(last, [32, 33, 31]);
}
