//! Node state, availability and membership.

use super::harness::*;
use super::pattern::*;
use crate::support::scenario;
use swarmlab::internals::scenario::run::RunOptions;

#[test]
fn unrelated_and_repaired_faults_are_not_blamed() {
    snapshot(
        "other_faults",
        3,
        2,
        "partition w1 | m1 m2 m3 w2; wait 40s; heal; wait 20s; kill w2; wait 30s
         docker node demote m3; wait 20s; docker node promote m3; wait 20s",
        &[
            ("w1 --at 39s", &[fact!(node_status, state = "Down"), because(fault("partition w1 | m1 m2 m3 w2"))]),
            ("w2 --at 39s", &[because(fact!(node_joined, node = "w2")), !mentions("partition")]),
            ("w1", &[because(repair("heal")), !mentions("kill w2")]),
            ("w2", &[because(fault("kill w2")), !mentions("partition")]),
            ("m2", &[fact!(initial_manager, node = "m2"), !mentions("partition"), !mentions("kill")]),
            ("m3", &[because(command("m1", "docker node promote m3")), !mentions("partition"), !mentions("kill")]),
        ],
    );
}

#[test]
fn boot_is_not_blamed_for_a_down_node() {
    let before = WhyHarness::swarm(0, 3, 3)
        .explain("kill w1; wait 20s; partition w1 | m1 m2 m3 w2 w3; boot w1; wait 1m; why w1");
    let after = WhyHarness::swarm(0, 3, 3)
        .explain("kill w1; wait 20s; boot w1; partition w1 | m1 m2 m3 w2 w3; wait 1m; why w1");
    for explanation in [before, after] {
        explanation.assert_in_order(&[
            fact!(node_down, node = "w1").and(fact!(heartbeat_timeout)),
            because(fault("kill w1")),
            fact!(still_down_heading, node = "w1"),
            fault("partition w1 | m1 m2 m3 w2 w3"),
        ]);
        explanation.assert(&[!because(repair("boot w1"))]);
    }
}

#[test]
fn expired_certificate_prevents_reconnection() {
    let recording = scenario("certificate-expiry.toml").run(&RunOptions::default()).session.recording();
    let explain = |query| WhyOutput::from(explain_recording(&recording, query));
    let down = fact!(node_down, node = "w1").and(fact!(heartbeat_timeout));
    let expired = explain("w1 --at 1h40m50s");
    expired.assert_in_order(&[
        down.clone(),
        fault("kill w1"),
        fact!(still_down_heading, node = "w1"),
        fact!(swarm_not_started, node = "w1").and(mentions("expired")),
    ]);
    explain("w1").assert_in_order(&[
        down,
        fault("kill w1"),
        fact!(still_down_heading, node = "w1"),
        fact!(node_left, node = "w1"),
    ]);
}

#[test]
fn down_and_drained_have_separate_causes() {
    let explanation = WhyHarness::swarm(0, 3, 3)
        .explain("docker node update --availability drain w1; wait 5s; kill w1; wait 30s; why w1");
    explanation.assert_in_order(&[
        fact!(node_status, state = "Down", availability = "Drain"),
        because(fault("kill w1")),
        fact!(availability_heading, node = "w1", availability = "drained"),
        command("m1", "docker node update --availability drain w1"),
    ]);
}

#[test]
fn failed_rejoin_names_the_command() {
    check(
        "T=$(docker swarm join-token -q worker)
         docker swarm join-token --rotate -q worker
         ssh w1 docker swarm leave
         ssh w1 docker swarm join --token $T m1:2377; wait 30s
         why w1",
        &[because(fact!(node_left, node = "w1")), fact!(rejoin_failed), command("w1", "docker swarm join*")],
    );
}

#[test]
fn worker_retries_unreachable_managers() {
    let setup = "kill m2; kill m3; wait 25s; docker swarm init --force-new-cluster > /dev/null; wait 2s";
    check_in(
        3,
        2,
        &format!("docker service create -d --name web --replicas 5 nginx; wait 10s; {setup}; why w1"),
        &[fact!(agent_reconnecting, node = "w1").of(fact!(list_and, rest = "m2", last = "m3"))],
    );
    check("partition w1 | m1 m2 m3 w2 w3; wait 30s; why w1", &[!fact!(agent_reconnecting)]);
}

#[test]
fn rejoined_host_is_a_new_node() {
    check(
        "docker service create --name web --replicas 6 --detach nginx
         ssh w1 docker swarm leave
         ssh w1 docker swarm join --token $(docker swarm join-token -q worker) m1:2377; wait 60s
         why w1",
        &[
            fact!(node_status, node = "w1", state = "Ready"),
            fact!(duplicate_node),
            because(command("w1", "docker swarm join*")),
            !fact!(still_down_heading, node = "w1"),
        ],
    );
}

#[test]
fn removed_node_names_the_command() {
    check(
        "docker service create --name db --constraint node.hostname==w2 --detach -e POSTGRES_PASSWORD=x postgres; wait 10s
         kill w2; wait 30s
         docker node rm w2
         boot w2; wait 30s
         why w2; why db.1",
        &[
            fact!(not_a_member, node = "w2"),
            fact!(former_node_heading, node = "w2"),
            because(command("m1", "docker node rm w2*")),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn certificate_expiry_is_blamed_on_the_clock() {
    check(
        "docker service create --name web --replicas 6 --detach nginx; wait 20s
         clock w1 +4800h; kill w1 daemon; boot w1 daemon; wait 1m
         why w1; why web.4",
        &[fact!(swarm_not_started, node = "w1"), because(fault("clock w1 +4800h")), !because(repair("boot w1 daemon"))],
    );
    check(
        "clock m2 +4800h; kill m2; boot m2; wait 1m; why m2",
        &[fault("clock m2 +4800h"), !because(fault("kill m2")), fact!(contributing_heading).then(fault("kill m2"))],
    );
    check(
        "clock w1 +4800h; kill w1 daemon; boot w1 daemon; wait 30s
         clock w1 -4800h; kill w1 daemon; boot w1 daemon; wait 1m; why w1",
        &[
            fact!(node_ready, node = "w1").or(fact!(node_ready_briefly, node = "w1")),
            because(repair("boot w1 daemon")),
            !mentions("clock"),
        ],
    );
}

#[test]
fn high_latency_keeps_a_node_down() {
    check(
        "link w1 m1 latency=10s; link w1 m2 latency=10s; link w1 m3 latency=10s; wait 5m; why w1",
        &[
            fact!(node_status, node = "w1", state = "Down", availability = "Active"),
            because(fault("link w1 m1 latency=10s")),
            !fact!(node_ready, node = "w1").or(fact!(node_ready_briefly, node = "w1")),
        ],
    );
}

#[test]
fn full_disk_is_reported() {
    check(
        "docker service create --name web --replicas 6 --detach nginx; wait 20s
         disk w1 full; crash web.4; wait 1m; why w1",
        &[fact!(disk_full, node = "w1"), fault("disk w1 full")],
    );
}

#[test]
fn failed_join_names_the_command() {
    let lines = "docker swarm init; ssh h2 docker swarm join --token SWMTKN-1-wrong h1:2377; why h2";
    WhyHarness::machines(2)
        .explain(lines)
        .assert(&[fact!(join_failed), command("h2", "docker swarm join --token SWMTKN-1-wrong h1:2377")]);
}

#[test]
fn remaining_fault_prevents_reconnection() {
    for injected in ["partition w1 | m1 m2 m3 w2 w3", "block w1 2377 out"] {
        check(
            &format!("{injected}; wait 40s; kill w1; wait 10s; boot w1; wait 1m; why w1"),
            &[fact!(cannot_reconnect, node = "w1", command = injected), !fact!(can_reconnect)],
        );
    }
}

#[test]
fn first_of_several_faults_is_blamed() {
    let partition = "partition w1 | m1 m2 m3 w2 w3";
    for late in ["kill w1", "kill w1 daemon", "pause w1", "stop w1"] {
        check(
            &format!("{partition}; wait 7s; {late}; wait 5s; why w1"),
            &[
                fact!(heartbeat_timeout).then(because(fault(partition)).at("0.000s")),
                fact!(still_down_heading, node = "w1").then(fault(late).at("7.000s")),
            ],
        );
    }
    check_in(1, 2, "block m1 2377; wait 7s; kill w1; wait 5s; why w1", &[because(fault("block m1 2377"))]);
    check(
        &format!("pause w1; wait 7s; {partition}; wait 5s; why w1"),
        &[because(fault("pause w1")), !because(fault("partition*"))],
    );
}

#[test]
fn inbound_swarm_port_does_not_affect_a_worker() {
    check_in(
        1,
        1,
        "block w1 2377; wait 20s; why w1",
        &[fact!(node_status, node = "w1", state = "Ready"), !because(fault("*")), !fault("*")],
    );
    check_in(
        1,
        1,
        "block w1 2377 out; wait 20s; why w1",
        &[
            fact!(node_down, node = "w1").or(fact!(node_status, node = "w1", state = "Down")),
            fault("block w1 2377 out"),
        ],
    );
}

#[test]
fn later_fault_explains_why_a_node_stays_down() {
    for late in ["kill w1", "stop w1 daemon", "kill w1 daemon"] {
        check(
            &format!("pause w1; wait 30s; {late}; wait 30s; why w1"),
            &[because(fault("pause w1")), fact!(still_down_heading, node = "w1").then(fault(late).at("30.000s"))],
        );
    }
    check_in(
        1,
        1,
        "pause m1; wait 20s; stop w1 daemon; wait 36s; why w1",
        &[fault("pause m1"), fact!(daemon_halted, node = "w1").then(fault("stop w1 daemon").at("20.000s"))],
    );
}

#[test]
fn newest_link_setting_is_blamed() {
    check(
        "link m1 m2 latency=3s; link m1 m2 latency=1ms; wait 60s; why m2",
        &[fault("link m1 m2 latency=1ms"), !mentions("latency=3s")],
    );
    // A value that the newer command leaves unchanged is blamed on the older one.
    check(
        "link m1 m2 latency=3s; link m1 m2 mtu=1400; wait 60s; why m2",
        &[fault("link m1 m2 latency=3s"), !fault("link m1 m2 mtu*")],
    );
}

#[test]
fn corrected_clock_needs_a_daemon_restart() {
    check(
        "clock w1 +2400h; kill w1 daemon; boot w1; wait 30s; clock w1 -2400h; wait 60s; why w1",
        &[fact!(clock_corrected, node = "w1", command = "clock w1 -2400h")],
    );
}

#[test]
fn promotion_waits_for_a_down_node() {
    check(
        "kill w1; wait 30s; docker node promote w1; wait 10s; why w1",
        &[fact!(node_status, node = "w1", state = "Down", availability = "Active").of(fact!(role_promotion_pending))],
    );
}

#[test]
fn node_changes_name_their_commands() {
    snapshot_at_end(
        "nodes",
        1,
        5,
        "docker service create -d --name web --replicas 5 --constraint node.role==worker nginx; wait 20s\n\
         on w1\ndocker swarm leave\non m1\n\
         docker node update --availability drain w2\n\
         docker node update --availability pause w3\n\
         docker node promote w4\n\
         on w5\ndocker swarm leave\non m1\nwait 30s\ndocker node rm w5\nwait 30s",
        &[
            ("w1", command("w1", "docker swarm leave*")),
            ("w2", command("m1", "docker node update --availability drain w2*")),
            ("w3", command("m1", "docker node update --availability pause w3*")),
            ("w4", command("m1", "docker node promote w4*")),
            ("w5", command("m1", "docker node rm w5*")),
        ],
    );
}

#[test]
fn recovery_names_the_repair_and_the_fault() {
    snapshot_at_end(
        "partition",
        3,
        2,
        "disk w1 full\ndocker service create -d --name full --constraint node.hostname==w1 nginx\nwait 10s\n\
         partition m1 m2 w1 | m3 w2\nwait 40s\nheal\nwait 60s",
        &[
            ("full.1", fault("disk w1 full").typed_on("m1")),
            ("m3", repair("heal").typed_on("m1")),
            ("w2", repair("heal").typed_on("m1")),
            ("leader", repair("heal").then(fact!(cleared_fault, command = "partition m1 m2 w1 | m3 w2").at("10.016s"))),
        ],
    );
}

#[test]
fn a_retransmitted_request_keeps_its_own_command() {
    let mut lab = WhyHarness::swarm(0, 3, 2);
    lab.run("wait 10s; cut m2 -> m1");
    for node in ["w1", "w2"] {
        lab.spawn(&format!("on m2; docker node update --availability drain {node}"));
        lab.run("wait 1500ms");
    }
    lab.run("heal; wait 30s");
    for node in ["w1", "w2"] {
        let chain = lab.run(&format!("why {node} --events"));
        assert!(chain.contains(&format!("--availability drain {node}")), "{chain}");
    }
}

#[test]
fn a_node_that_tried_unreachable_managers_names_their_fault() {
    let chain = WhyHarness::swarm(12, 3, 3).run("wait 10s; kill m3; partition w1 | m2; wait 1m; why w1 --events");
    assert!(chain.contains("`kill m3`") || chain.contains("`partition w1 | m2`"), "{chain}");
}

#[test]
fn a_node_that_is_back_is_traced_to_its_repair() {
    for (start, end) in [("kill w1", "boot w1"), ("pause w1", "resume w1"), ("partition w1", "heal")] {
        let mut lab = WhyHarness::swarm(0, 1, 1);
        lab.run(&format!("{start}; wait 1m; {end}; wait 2m"));
        let answer = lab.session.diagnose("w1").unwrap();
        assert!(repair(end).matches(&answer.facts()), "{answer}");
    }
}
