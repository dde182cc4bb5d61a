//! Elections, quorum and Raft membership.

use super::harness::*;
use super::pattern::*;

#[test]
fn quorum_loss_and_recovery_name_their_causes() {
    snapshot(
        "majority",
        3,
        1,
        "kill m2; wait 10s; kill m3; wait 30s; boot m3; wait 40s",
        &[
            ("leader --at 38s", &[fact!(no_leader), because(fault("kill m3"))]),
            ("leader", &[fact!(leader, node = "m1"), fact!(quorum_restored, command = "boot m3")]),
            ("m2", &[because(fault("kill m2"))]),
        ],
    );
    snapshot(
        "leader_gone",
        3,
        1,
        "kill m2; wait 20s; on m3; kill m1; wait 30s",
        &[("leader", &[fact!(no_leader), fault("kill m1"), fact!(quorum_lost, needed = "2", total = "3")])],
    );
}

#[test]
fn demoted_leader_transfers_leadership() {
    for wait in ["", "wait 5s; "] {
        let explanation =
            WhyHarness::swarm(0, 3, 3).explain(&format!("{wait}docker node demote m1; on m2; wait 5s; why leader"));
        explanation.assert_in_order(&[
            fact!(election_started, node = "m2").and(fact!(election_transfer)),
            command("m1", "docker node demote m1"),
        ]);
    }
}

#[test]
fn first_election_is_not_a_timeout() {
    for managers in [1, 3] {
        WhyHarness::swarm(0, managers, 3).explain("why leader").assert_in_order(&[fact!(
            election_started,
            node = "m1"
        )
        .and(fact!(election_first))]);
    }
}

#[test]
fn reconnected_manager_forces_an_election() {
    let explanation =
        WhyHarness::swarm(0, 3, 3).explain("partition m3 | m1 m2 w1 w2 w3; wait 40s; heal; wait 1m; why leader");
    let cleared = fact!(cleared_fault, command = "partition m3 | m1 m2 w1 w2 w3");
    explanation.assert_in_order(&[fact!(stepped_down, node = "m1"), because(repair("heal")), cleared]);
    let explanation = WhyHarness::swarm(0, 3, 3)
        .explain("kill m1; on m2; wait 40s; partition m2 | m3; wait 30s; boot m1; wait 80s; heal; wait 3m; why leader");
    explanation.assert_in_order(&[
        fact!(stepped_down, node = "m3"),
        because(repair("heal")),
        fact!(cleared_fault, command = "partition m2 | m3"),
    ]);
    explanation.assert(&[!mentions("boot m1")]);
}

#[test]
fn single_manager_is_elected_after_boot() {
    let explanation = WhyHarness::swarm(0, 1, 3).explain("kill m1; wait 20s; boot m1; wait 20s; why leader");
    explanation.assert_in_order(&[
        fact!(leader, node = "m1"),
        because(repair("boot m1")),
        fact!(cleared_fault, command = "kill m1"),
    ]);
}

#[test]
fn isolated_manager_does_not_know_the_leader() {
    let explanation = WhyHarness::swarm(0, 3, 3).explain("block m1 2377; wait 1m; why leader");
    explanation.assert_in_order(&[fact!(leader, node = "m3"), fact!(manager_isolated, node = "m1", leader = "m3")]);
}

#[test]
fn last_manager_has_no_successor() {
    check(
        "docker node demote m2 m3; wait 20s
         kill m1; wait 1m
         why leader",
        &[fault("kill m1"), fact!(no_other_manager), command("m1", "docker node demote m2 m3*")],
    );
}

#[test]
fn former_manager_rejoins_a_forced_cluster() {
    check(
        "kill m2
         kill m3; wait 1m
         docker swarm init --force-new-cluster; wait 1m
         boot m2; wait 2m
         why m2",
        &[fact!(member_added, node = "m2").and(fact!(former_member)), because(repair("boot m2"))],
    );
}

#[test]
fn decision_of_an_isolated_leader_leads_to_the_fault() {
    check(
        "docker service create -d --name a --replicas 4 nginx; wait 76s
         block m1 2377; wait 80s
         why a.2",
        &[
            fact!(task_rescheduled, task = "a.2").and(fact!(reschedule_from, node = "m2")),
            because(fault("block m1 2377")),
        ],
    );
}

#[test]
fn stale_log_delays_an_election() {
    let setup = "partition m2 | m1 m3 w1 w2 w3; wait 40s; heal; wait 2s; partition m1 w1 | m2 m3 w2 w3; wait 32s";
    check(
        &format!("{setup}; why leader; wait 3s; why leader"),
        &[
            fact!(election_pending),
            fact!(log_behind, node = "m2", index = "10", other = "m3", other_index = "12"),
            fact!(next_candidate, node = "m3", timeout = "1s"),
            fact!(leader, node = "m3"),
        ],
    );
}

#[test]
fn service_state_is_unavailable_without_a_leader() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         kill m2
         kill m3; wait 30s
         why web",
        &[
            fact!(state_unavailable, name = "web"),
            fact!(no_leader_heading),
            because(fault("kill m3")),
            fault("kill m2"),
        ],
    );
}

#[test]
fn locked_manager_is_blamed_on_autolock() {
    check(
        "docker swarm update --autolock=true; kill m2; boot m2; wait 1m; why m2",
        &[
            mentions("the swarm is locked"),
            because(command("m1", "docker swarm update --autolock=true*")),
            !because(fault("kill m2")),
            fact!(contributing_heading).then(fault("kill m2")),
        ],
    );
}

#[test]
fn managers_that_left_still_count_for_quorum() {
    check(
        "ssh m3 docker swarm leave --force; wait 30s; kill m2; wait 30s; why leader",
        &[fact!(no_leader), because(fault("kill m2")), command("m3", "docker swarm leave --force*")],
    );
}

#[test]
fn unlock_and_join_explain_a_return() {
    check(
        "docker swarm update --autolock=true; K=$(docker swarm unlock-key -q); kill m2; boot m2; wait 30s
         ssh m2
         echo $K | docker swarm unlock
         on m1; wait 30s; why m2",
        &[fact!(node_ready, node = "m2"), because(command("m2", "docker swarm unlock*"))],
    );
    check(
        "ssh w1 docker swarm leave; wait 20s; docker node rm w1
         ssh w1 docker swarm join --token $(docker swarm join-token -q manager) m1:2377; wait 10s; why w1",
        &[
            fact!(quorum_size, members = "4", quorum = "3").then(fact!(because).at("20*")),
            !because(command("m1", "docker node rm w1*")),
        ],
    );
}

#[test]
fn forced_cluster_is_not_blamed_on_the_daemon_start() {
    check(
        "kill m1; kill m2
         stop m3 daemon; boot m3 daemon; on m3
         docker swarm init --force-new-cluster; wait 1m
         why leader",
        &[
            fact!(new_cluster, node = "m3"),
            because(command("m3", "docker swarm init --force-new-cluster*")),
            !because(fact!(repair)),
        ],
    );
}

#[test]
fn isolation_is_relative_to_the_quorum_without_a_leader() {
    let setup = "partition m2 | m1 m3 w1 w2 w3; wait 40s; heal; wait 23s; partition m1 w1 | m2 m3 w2 w3; wait 2s";
    for node in ["w2", "m3"] {
        check(
            &format!("{setup}; why {node}"),
            &[
                fact!(no_leader_heading).then(fact!(link).at("1m00.*")),
                !mentions("partition m1 w1 | m2 m3 w2 w3"),
                !fact!(node_joined),
            ],
        );
    }
    let cut_off = fact!(state_unavailable).then(fault("partition m1 w1 | m2 m3 w2 w3").at("1m03.000s"));
    check(&format!("{setup}; why w1"), &[cut_off, fact!(no_leader_heading).then(fact!(link).at("1m00.*"))]);
    check(
        "kill m1; wait 3s; partition w1 | m1 m2 m3 w2 w3; wait 1s; why w1; why w2",
        &[
            fact!(state_unavailable, name = "w1").then(fault("partition w1*").at("3.000s")),
            fact!(state_unavailable, name = "w2").then(fact!(no_leader_heading).then(fault("kill m1").at("0.000s"))),
        ],
    );
}

#[test]
fn restored_quorum_awaits_an_election() {
    // A sole manager waits for an election timeout only if its long log ends with a membership change.
    let alone = "docker service create -d --name web --replicas 60 nginx; wait 10s; docker node demote m2; wait 20s";
    for subject in ["leader", "w1"] {
        check_in(
            2,
            1,
            &format!("{alone}; kill m1; wait 10s; boot m1; wait 3s; why {subject}"),
            &[
                fault("kill m1"),
                fact!(quorum_since, command = "boot m1").at("40.*"),
                fact!(next_candidate, node = "m1"),
                !fact!(no_other_manager).or(fact!(quorum_lost)),
            ],
        );
    }
    WhyHarness::swarm(114, 3, 1)
        .explain("stop m1; stop m2; stop m3; wait 10s; boot m1; boot m2; boot m3; wait 5s; why leader")
        .assert(&[fact!(election_pending), fact!(quorum_since, command = "boot m2")]);
}

#[test]
fn manager_recovers_when_its_disk_is_freed() {
    let full = "docker service create -d --name web nginx; disk m1 exhausted; wait 30s; disk m1 ok";
    check(&format!("{full}; wait 40s; why m1"), &[fact!(node_ready, node = "m1"), because(repair("disk m1 ok"))]);
    check(
        &format!("{full}; why m1"),
        &[fact!(can_reconnect, node = "m1").then(fact!(link).at("30.*")), repair("disk m1 ok")],
    );
}

#[test]
fn every_fault_behind_quorum_loss_is_listed() {
    let lost = "kill m2; kill m3; wait 40s";
    let both = [fault("kill m2"), fault("kill m3")];
    for (late, wait) in [("disk m1 exhausted", "60s"), ("kill m1 daemon", "2s")] {
        let late_fault = fault(late);
        check(&format!("{lost}; {late}; wait {wait}; why leader"), &[both[0].clone(), both[1].clone(), late_fault]);
    }
    check(
        "kill m2; kill m3; wait 5s; why leader",
        &[
            fact!(stale_leader, node = "m1"),
            fact!(leader_without_quorum, node = "m1"),
            both[0].clone(),
            both[1].clone(),
        ],
    );
    check(
        "pause m1; wait 3s; why leader",
        &[fact!(stale_leader, node = "m1"), fact!(leader_halted_unnoticed, node = "m1"), fault("pause m1")],
    );
    check(
        "kill m2; kill m3; pause m1; wait 3s; why leader",
        &[fact!(leader_halted, node = "m1"), both[0].clone(), both[1].clone()],
    );
}

#[test]
fn uncommitted_events_still_lead_to_the_fault() {
    let create = "docker service create -d --name web --replicas 6 nginx; wait 10s; block m1 2377";
    WhyHarness::swarm(1, 3, 3)
        .explain(&format!("{create}; crash web.1; wait 90s; on m2; why web.1"))
        .assert(&[fact!(task_restarted), because(fault("crash web.1"))]);
    WhyHarness::swarm(150, 3, 2).explain(&format!("{create}; wait 30s; on m2; docker node ls; why w1")).assert(&[
        fact!(node_down, node = "w1").or(fact!(node_status, node = "w1", state = "Down")),
        fault("block m1 2377"),
        !fact!(node_joined, node = "w1"),
    ]);
    WhyHarness::swarm(1, 3, 2).explain("cut m1 -> m2; wait 30s; kill m1; wait 40s; why m2").assert(&[
        fact!(node_ready, node = "m2"),
        because(fact!(became_leader, node = "m3")),
        !fact!(node_flaps).or(fact!(node_flapped)),
    ]);
}

#[test]
fn new_swarm_is_independent_of_the_old_one() {
    let after_leaving = |script: &str| {
        WhyHarness::machines(2).explain(&format!("docker swarm init; docker swarm leave --force; {script}"))
    };
    after_leaving("docker swarm init; wait 2s; why leader")
        .assert(&[fact!(election_only_manager), !command("h1", "docker swarm leave*")]);
    after_leaving("why h1").assert(&[
        fact!(not_in_swarm, node = "h1"),
        !fact!(state_unavailable),
        !fact!(no_leader_heading),
    ]);
    check(
        "docker swarm leave --force; docker swarm init; wait 30s; why leader",
        &[
            fact!(leader, node = "m3"),
            because(fact!(node_left, node = "m1")),
            because(command("m1", "docker swarm leave --force*")),
        ],
    );
}

#[test]
fn stopped_manager_is_not_mistaken_for_a_worker() {
    let mut lab = WhyHarness::swarm(0, 3, 3);
    lab.run("kill m1 daemon; wait 2s");
    let notice = lab.run("block w1 2377");
    assert!(notice.contains("w1") && notice.contains("manager"), "{notice}");
    assert!(!lab.run("block m1 2377").contains(&notice.replace("w1", "m1")));
}

#[test]
fn election_is_blamed_on_the_leader_failure() {
    snapshot_at_end(
        "leader",
        3,
        1,
        "wait 30s\nkill w1; kill m1\non m2\nimage x:1 missing\nwait 30s",
        &[("leader", fault("kill m1"))],
    );
}

#[test]
fn causes_survive_a_period_without_a_leader() {
    let mut lab = WhyHarness::swarm(0, 3, 2);
    lab.run("docker service create -d --name web --replicas 5 nginx; wait 20s; kill m2; kill m3; wait 40s");
    lab.explain("boot m2; wait 30s; why m2")
        .assert(&[because(repair("boot m2").or(fact!(became_leader, node = "m1")))]);
    // The task on m3 was replaced long before its node was removed, so its being orphaned explains nothing.
    lab.explain("docker node demote m3; wait 30s; docker node rm m3; wait 1s; why web").assert(&[
        fact!(service_status, running = "5", desired = "5"),
        !fact!(task_became, state = "Orphaned"),
        because(fact!(task_became, state = "Failed").of(fact!(task_on, name = "web.2", node = "m2"))),
        because(fault("kill m2")),
    ]);
}

#[test]
fn unreachable_manager_is_blamed_on_the_outbound_fault() {
    let unreachable = || fact!(unreachable_heading, node = "m2");
    check(
        "cut m2 -> m1; block m2 2377; wait 40s; why m2",
        &[unreachable().then(fact!(link).then(because(fault("block m2 2377"))))],
    );
    // The acknowledgements are lost, so the sends fail although the other direction is open.
    check("cut m2 -> m1; wait 40s; why m2", &[unreachable().then(fact!(link).then(because(fault("cut m2 -> m1"))))]);
}
