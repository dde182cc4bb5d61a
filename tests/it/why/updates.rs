//! Rolling updates and rollbacks.

use super::harness::*;
use super::pattern::*;

#[test]
fn paused_update_names_the_command_and_image() {
    snapshot(
        "paused_update",
        1,
        2,
        "image bad:1 exits=1 after=1s
         docker service create -d --name web --replicas 2 nginx; wait 20s
         docker service update -d --image bad:1 web; wait 30s",
        &[(
            "web",
            &[
                fact!(status_update_paused),
                because(command("m1", "docker service update -d --image bad:1 web")),
                also(fault("image bad:1 exits=1 after=1s").typed_on("m1")),
            ],
        )],
    );
}

#[test]
#[ignore = "slow"]
fn rollback_leads_to_the_failed_update() {
    snapshot("rollback", 1,
        2,
        "image bad:1 exits=1 after=1s
         docker service create -d --name web --replicas 2 nginx; docker service create -d --name auto --update-failure-action rollback nginx; wait 20s
         docker service update -d --image bad:1 web; docker service update -d --image bad:1 auto; wait 30s
         docker service rollback -d web; wait 30s",
        &[
            (
                "web",
                &[
                    fact!(status_rolled_back),
                    fact!(rollback_completed),
                    because(command("m1", "docker service rollback -d web")),
                    fact!(previous_update_heading),
                    fact!(update_paused),
                    because(command("m1", "docker service update -d --image bad:1 web")),
                ],
            ),
            (
                "auto",
                &[
                    fact!(rollback_completed),
                    because(fact!(with_reason, reason = "*update rolled back due to failure*").of(fact!(rollback_started, service = "auto").of(fact!(event_spec_replicated, replicas = "1", image = "nginx:latest")))),
                    because(command("m1", "docker service update -d --image bad:1 auto")),
                ],
            ),
        ],
    );
    snapshot(
        "rollback_paused",
        1,
        2,
        "docker service create -d --name web --replicas 2 --rollback-failure-action pause nginx; wait 20s
         docker service update -d --image redis:7 web; wait 30s
         image nginx exits=1 after=1s; docker service rollback -d web; wait 40s",
        &[("web", &[fact!(status_rollback_paused), because(command("m1", "docker service rollback -d web"))])],
    );
}

#[test]
fn failure_ratio_is_shown() {
    snapshot(
        "ratio",
        1,
        3,
        "image bad:1 exits=1 after=1s
         docker service create -d --name web --replicas 4 --update-max-failure-ratio 0.3 nginx; wait 20s
         docker service update -d --image bad:1 web; wait 60s",
        &[("web", &[fact!(status_update_paused), fact!(failure_ratio, failed = "2", slots = "4", tolerated = "1")])],
    );
}

#[test]
fn failed_rollback_blames_both_images() {
    let explanation = WhyHarness::swarm(0, 3, 3).explain(
        "docker service create --name web --replicas 3 --update-failure-action rollback --detach nginx; wait 15s
         image httpd exits=2; image nginx exits=5 after=1s; docker service update --image httpd --detach web; wait 30s; why web",
    );
    explanation.assert_in_order(&[
        fact!(container_exited, code = "5"),
        fact!(container_exited, code = "2"),
        command("m1", "docker service update --image httpd*"),
        also(fault("image httpd exits=2")),
        also(fault("image nginx exits=5 after=1s")),
    ]);
}

#[test]
fn paused_rollback_summarises_earlier_updates() {
    check_in(
        1,
        1,
        "docker service create -d --name web --replicas 2 nginx:1.25; wait 8s; image nginx:1.26 exits=1
         docker service update -d --health-cmd true --image nginx:1.26 web; wait 8s; image nginx:1.27 missing
         docker service update -d --image nginx:1.27 web; wait 3s; docker service rollback -d web; wait 5s
         why web.2; why web",
        &[
            fact!(outdated_paused, kind = "rollback"),
            because(command("m1", "docker service update -d --image nginx:1.27 web*")),
            also(fault("image nginx:1.27 missing")),
            because(command("m1", "docker service update -d --health-cmd true --image nginx:1.26 web*")),
            // Of an earlier update, only the pause, the failure and the command are listed.
            fact!(previous_update_heading)
                .then(fact!(update_paused).then(fact!(task_became).then(command("m1", "*nginx:1.27 web")))),
        ],
    );
}

#[test]
fn update_waits_for_the_new_task() {
    check(
        "docker service create -d --name web --replicas 3 nginx:1.25; wait 20s
         docker service update -d --image swarmlab/never-ready web; wait 2m
         why web.3",
        &[fact!(update_awaits_task, task = "web.1", state = "Starting").of(fact!(on_node, node = "m1"))],
    );
}

#[test]
fn update_waits_one_minute_for_the_old_task() {
    check(
        "image slow:1 ignores_sigterm
         docker service create -d --name s --replicas 2 --stop-grace-period 2m slow:1; wait 20s
         docker service update -d --env-add A=b s; wait 3m
         why s.1",
        &[fact!(task_start_allowed).and(fact!(old_task_timeout).of(fact!(by_update)))],
    );
}

#[test]
fn failing_health_check_is_blamed_on_the_update() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         docker service update --health-cmd 'exit 1' --health-interval 3s --health-retries 1 --detach web; wait 60s
         why web",
        &[because(command("m1", "docker service update --health-cmd*")), !command("m1", "docker service create*")],
    );
}

#[test]
fn restored_setting_is_blamed_on_its_original_command() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         docker service update --image swarmlab/missing --detach web; wait 5s
         docker service rollback --detach web; wait 20s
         docker service rollback --detach web; wait 3s
         why web",
        &[
            because(command("m1", "docker service rollback --detach web*")),
            fact!(setting_program).and(command("m1", "docker service update --image swarmlab/missing --detach web")),
        ],
    );
    check(
        "docker service create --name web --replicas 3 --restart-max-attempts 1 --detach nginx; wait 20s
         docker service update --image swarmlab/exits-at-once --detach web; wait 30s
         docker service rollback --detach web; wait 20s
         why web.1",
        &[
            fact!(task_status, task = "web.1", state = "Running"),
            because(command("m1", "docker service rollback*")),
            !mentions("exits-at-once"),
        ],
    );
}

#[test]
fn crash_during_a_paused_update_is_a_separate_cause() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         docker service update --image swarmlab/missing --detach web; wait 20s
         crash web.3 exit 9; wait 20s
         why web",
        &[fact!(status_update_paused), fact!(other_cause_heading), because(fault("crash web.3 exit 9"))],
    );
}

#[test]
fn delay_and_monitor_period_show_their_end() {
    let create = "docker service create --name web --replicas 4 --rollback-delay 5m --detach nginx:1.25; wait 20s";
    check(
        &format!(
            "{create}; docker service update --update-delay 10m --image nginx:1.26 --detach web; wait 1m; why web; why web.3"
        ),
        &[
            fact!(update_delay, kind = "update", until = "10m22.907s", duration = "10m0s"),
            fact!(outdated_queued).of(fact!(update_delay, until = "10m22.907s")),
        ],
    );
    check(
        &format!(
            "{create}; docker service update --update-monitor 5m --image nginx:1.26 --detach web; wait 1m; why web"
        ),
        &[fact!(update_monitor, until = "5m31.707s", duration = "5m0s")],
    );
    check(
        &format!(
            "{create}; docker service update --image nginx:1.26 --detach web; wait 1m
             docker service rollback --detach web; wait 1m; why web"
        ),
        &[fact!(update_delay, kind = "rollback", duration = "5m0s")],
    );
}

#[test]
fn global_update_skips_paused_nodes() {
    check(
        "docker service create --name g --mode global --detach nginx:1.25; wait 20s
         docker node update --availability pause w1
         docker service update --image nginx:1.26 --detach g; wait 2m; why g.w1",
        &[
            fact!(old_image, image = "nginx:1.25", desired = "nginx:1.26")
                .and(fact!(update_skips_paused_node, node = "w1")),
            fact!(availability_heading, node = "w1", availability = "paused"),
        ],
    );
}

#[test]
fn stuck_rollback_is_reported() {
    check(
        "docker service create -d --name web --replicas 3 nginx:1.25; wait 10s
         docker service update -d --image swarmlab/missing web; wait 20s
         docker service update -q --image swarmlab/missing web
         docker service rollback -d web; wait 5m; why web",
        &[fact!(cause_stalled, rollback = "true"), fact!(release_never_started)],
    );
}

#[test]
fn update_waits_for_a_task_on_a_lost_node() {
    let setup =
        "docker service create --name web --replicas 4 --update-monitor 20s --update-delay 5s --detach nginx; wait 15s
                 docker service update --image nginx:1.25 --detach web; wait 8s
                 kill m3; wait 30m\n";
    let waits = fact!(release_awaits_node, task = "web.3", node = "m3", is_off = "true");
    check(&format!("{setup} why web"), &[fact!(status_updating), waits]);
    let again = format!("{setup} docker service update --force --detach web; wait 3m\nwhy web");
    check(
        &again,
        &[fact!(status_updated), !fact!(cause_stalled).or(fact!(update_awaits_task)).or(fact!(update_delay))],
    );
}

#[test]
fn label_change_is_not_blamed_for_new_tasks() {
    check(
        "docker service create --name web --detach --replicas 2 --update-delay 1m nginx; wait 15s
         docker service update --image httpd --detach web; wait 10s
         docker service update --label-add a=b --detach web; wait 15s
         why web.2",
        &[because(command("m1", "docker service update --image httpd --detach web*")), !mentions("--label-add")],
    );
}

#[test]
fn rollback_names_the_removed_dependency() {
    check(
        "docker network create -d overlay n1
         docker service create --name web --detach --replicas 2 --network n1 nginx; wait 15s
         docker service update --network-rm n1 --detach web; wait 30s
         docker network rm n1
         docker service rollback --detach web; wait 5m
         why web.1",
        &[fact!(network_removed), because(command("m1", "docker service rollback*"))],
    );
    check(
        "echo x | docker secret create s1 -
         docker service create --name web --detach --secret s1 nginx; wait 15s
         docker service update --secret-rm s1 --detach web; wait 30s
         docker secret rm s1
         docker service rollback --detach web; wait 1m
         why web.1",
        &[mentions("unable to get secret from secret store"), also(command("m1", "docker secret rm s1*"))],
    );
}

#[test]
fn surviving_task_is_not_blamed_on_a_failed_update() {
    check(
        "docker service create -d --name web --replicas 2 --update-order start-first nginx; wait 20s
         docker service update -d --health-cmd true --image swarmlab/exits-at-once web; wait 30s
         docker service rollback -d web; wait 30s
         why web.1",
        &[because(command("m1", "docker service create*")), !mentions("exits-at-once"), !fact!(creation_heading)],
    );
}

#[test]
fn scaling_is_not_blamed_for_an_update() {
    let setup = "docker service create -d --name web --replicas 6 nginx:1.25; wait 10s
                 docker service update -d --image nginx:1.26";
    check(
        &format!("{setup} web; wait 4s; docker service scale -d web=4; wait 40s; why web"),
        &[
            fact!(update_started),
            because(command("m1", "docker service update -d --image*")),
            !because(command("m1", "docker service scale*")),
        ],
    );
    check(
        &format!("{setup} --update-delay 30s web; wait 5s; docker service scale -d web=1; wait 20s; why web"),
        &[
            fact!(service_status, service = "web", running = "1", desired = "1"),
            !fact!(last_update_heading).or(fact!(status_updated)),
            !mentions("update in progress"),
        ],
    );
}

#[test]
fn both_failure_actions_lead_to_the_update() {
    snapshot_at_end(
        "updates",
        1,
        2,
        "image bad:1 exits=1 after=1s\n\
         docker service create -d --name paused --replicas 2 nginx\n\
         docker service create -d --name back --replicas 2 --update-failure-action rollback nginx; wait 20s\n\
         docker service update -d --image bad:1 paused\n\
         docker service update -d --image bad:1 back\nwait 60s",
        &[
            ("paused", command("m1", "docker service update -d --image bad:1 paused*")),
            ("back", command("m1", "docker service update -d --image bad:1 back*")),
            ("back", fault("image bad:1 exits=1 after=1s").typed_on("m1")),
        ],
    );
}

#[test]
fn a_harmful_update_is_named_by_its_setting() {
    let mut lab = WhyHarness::swarm(0, 1, 0);
    let answer = lab.run(
        "docker service create -q --name web nginx; docker service update -d --health-cmd false web; wait 1m; why",
    );
    assert!(answer.contains("The update of web (--health-cmd) "), "{answer}");
}

#[test]
fn an_update_for_a_new_endpoint_mode_goes_back_to_that_change() {
    check(
        "docker network create -d overlay back
         docker service create -q --name web --network back nginx
         docker service update -q --env-add A=1 web; wait 30s
         docker service update -q --endpoint-mode dnsrr web; wait 30s
         why web",
        &[because(command("m1", "docker service update -q --endpoint-mode*"))],
    );
}
