//! What a broken release costs, and sound services that must not fail.

use super::{case_text, lab_after};
use crate::support::run_program;
use std::collections::BTreeSet;

#[test]
#[ignore = "slow"]
fn a_program_that_exits_at_once_costs_old_tasks_in_either_order() {
    let script = case_text("releases/crash-at-start.lab");
    let harm = r#"services["two"].live == 0 && services["first"].live in [2, 3]"#;
    let harmed = (0..20).filter(|seed| lab_after(&script, 1, *seed).check(harm).is_ok()).count();
    // Each service is spared in about 4 % of the runs.
    assert!(harmed >= 15, "{harmed}");
}

#[test]
#[ignore = "slow"]
fn the_seed_decides_whether_the_managers_see_a_crashing_task_running() {
    let script =
        "docker service create -d --name app -p 80:80 --restart-delay 5m --update-order start-first nginx; wait 10s
        docker service update -d --args false app; wait 20s";
    let is_spared = |seed: &u64| lab_after(script, 0, *seed).check(r#"services["app"].live == 1"#).is_ok();
    let spared = (0..50).filter(is_spared).count();
    assert!((1..=12).contains(&spared), "{spared}");
}

#[test]
fn a_task_that_never_becomes_running_can_cost_a_further_task_only_with_stop_first_and_no_delay() {
    for change in ["--args false --health-cmd true", "--health-cmd false --health-interval 1s", "--entrypoint /missing"]
    {
        for (setting, live) in [("order stop-first", 1), ("delay 1s", 2), ("order start-first", 3)] {
            let script = format!(
                "docker service create -q --name app --replicas 3 --restart-delay 5m --update-{setting} busybox sleep 1d
                docker service update -d --label-add swarmlab.update-race=worst {change} app; wait 1m"
            );
            lab_after(&script, 1, 0).check(&format!(r#"services["app"].live == {live}"#)).expect(&script);
        }
    }
}

#[test]
fn a_task_that_is_rejected_while_the_old_one_stops_costs_no_further_task() {
    for (order, live) in [("stop-first", 2), ("start-first", 3)] {
        let script = format!(
            "docker service create -q --name app --replicas 3 --restart-delay 5m --update-order {order} --init busybox sleep 1d
            docker service update -d --mount-add type=bind,src=/missing,dst=/m app; wait 1m"
        );
        lab_after(&script, 1, 0).check(&format!(r#"services["app"].live == {live}"#)).unwrap();
    }
}

/// Docker stopped both tasks in 22 of 150 trials, and none in 30 trials with start-first.
#[test]
#[ignore = "slow"]
fn the_seed_decides_whether_an_unhealthy_release_stops_a_second_task() {
    let script = case_text("releases/unhealthy-release.lab");
    let both = (1..=200).filter(|seed| lab_after(&script, 2, *seed).check(r#"services["web"].running == 0"#).is_ok());
    let both = both.count();
    assert!((16..=44).contains(&both), "{both}");
    let script = script.replace("update -d", "update -d --update-order start-first");
    for seed in crate::support::sample(1..=200, 8) {
        lab_after(&script, 2, seed).check(r#"services["web"].running == 2"#).unwrap();
    }
}

/// Docker lost 28 to 34 requests in ten trials on a quiet machine.
#[test]
fn an_update_of_the_last_task_on_a_node_waits_for_its_overlay_network() {
    let create = "docker service create -q --init --network net";
    for (client, failed) in [("m1", "requests.failed >= 28 && requests.failed <= 34"), ("w1", "requests.failed < 28")] {
        let script = format!(
            "docker network create -d overlay --attachable net
            {create} --name web --constraint node.hostname==w1 busybox httpd -f -h /etc
            ssh {client} docker run -d --name cli --network net busybox sleep 1d; wait 5s
            load http://tasks.web/hostname rate=10/s for=9s from=cli &
            wait 1s; docker service update -d --env-add V=1 web; wait 10s"
        );
        (0..3).for_each(|seed| lab_after(&script, 1, seed).check(failed).unwrap());
    }
}

#[test]
fn a_client_of_a_dead_host_times_out_before_it_has_no_route() {
    let mut lab = lab_after("docker service create -q -p 80:80 nginx; curl w1; kill w1", 1, 0);
    assert_eq!(lab.run("curl -s -m 5 w1; echo $?").unwrap(), "28\n");
    lab.run("wait 1m").unwrap();
    assert_eq!(lab.run("curl -s -m 5 w1; echo $?").unwrap(), "7\n");
}

#[test]
fn a_server_that_has_exited_answers_nothing_while_its_task_is_running() {
    let script = "image app exits=1
        docker service create -d --name app --restart-delay 1s -p 80:80 app; wait 10s
        load http://m1/ rate=50/s for=5s";
    lab_after(script, 0, 0).check("requests.total == 250 && requests.failed == 250").unwrap();
}

#[test]
#[ignore = "slow"]
fn the_seed_decides_whether_a_rollback_overtakes_the_restart() {
    let script = case_text("mesh/2-rollback-mesh.lab");
    let overtakes = |seed| {
        let lab = lab_after(&script, 3, seed);
        let overtook = lab.check("tasks.size() == 3").is_ok();
        let outage = if overtook { "requests.failed > 90" } else { "tasks.size() == 4 && requests.failed < 80" };
        lab.check(outage).unwrap();
        overtook
    };
    assert_eq!((0..24).map(overtakes).collect::<BTreeSet<_>>().len(), 2);
}

#[test]
fn nginx_forwards_after_a_reload_with_a_request_in_flight() {
    lab_after(&case_text("releases/nginx-reload.lab"), 1, 0)
        .check("requests.total == 6 && requests.failed == 0")
        .unwrap();
}

#[test]
#[ignore = "slow"]
fn nginx_forwards_after_a_start_under_traffic() {
    let result = run_program(&["sweep", "tests/cases/releases/nginx-update.toml", "--seeds", "1..8"]);
    assert_eq!(result.status, Some(0), "{}", result.stdout);
}

#[test]
fn a_healthy_replica_stays_live_when_its_daemon_dies() {
    let result = run_program(&["run", "tests/cases/releases/daemon-killed.toml"]);
    assert_eq!(result.status, Some(0), "{}", result.stdout);
}

#[test]
#[ignore = "slow"]
fn the_shell_can_shuffle_ties() {
    let script = "docker service create -q --name a nginx >/dev/null; docker service ps a --format {{.Node}}";
    let nodes = |ties| {
        let node =
            |seed: u32| run_program(&["shell", "--ties", ties, "--seed", &seed.to_string(), "-c", script]).stdout;
        (0..5).map(node).collect::<BTreeSet<_>>().len()
    };
    assert_eq!(nodes("natural"), 1);
    assert!(nodes("shuffled") > 1);
}
