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
fn a_task_that_never_becomes_running_costs_no_further_task() {
    for change in [
        "--args false --health-cmd true",
        "--health-cmd false --health-interval 1s",
        "--mount-add type=bind,src=/missing,dst=/m",
    ] {
        for (order, live) in [("stop-first", 2), ("start-first", 3)] {
            let script = format!(
                "docker service create -q --name app --replicas 3 --restart-delay 5m --update-order {order} --init busybox sleep 1d
                docker service update -d {change} app; wait 1m"
            );
            lab_after(&script, 1, 0).check(&format!(r#"services["app"].live == {live}"#)).unwrap();
        }
    }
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
