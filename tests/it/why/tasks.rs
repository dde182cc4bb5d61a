//! Task failures, restarts and rescheduling.

use super::harness::*;
use super::pattern::*;

#[test]
fn restart_shows_its_delay_and_cause() {
    snapshot(
        "restart",
        1,
        1,
        "image bad:1 exits=3 after=10s
         docker service create -d --name bad --restart-delay 8s bad:1; wait 25s",
        &[
            (
                "bad.1 --at 15s",
                &[fact!(restart_delay, until = "2*"), fault("image bad:1 exits=3 after=10s").typed_on("m1")],
            ),
            (
                "bad.1",
                &[
                    fact!(task_start_allowed).and(fact!(delay_elapsed)),
                    because(command("m1", "docker service create -d --name bad*")),
                ],
            ),
            ("bad", &[fault("image bad:1 exits=3 after=10s").typed_on("m1")]),
        ],
    );
}

#[test]
fn rescheduling_is_blamed_on_the_drain() {
    snapshot(
        "drain",
        1,
        2,
        "docker service create -d --name web --replicas 2 --constraint node.role==worker nginx; wait 20s
         docker node update --availability drain w1; wait 20s",
        &[
            ("web.1", &[because(command("m1", "docker node update --availability drain w1"))]),
            ("w1", &[fact!(availability_set, availability = "Drain")]),
        ],
    );
}

#[test]
fn rescheduling_is_blamed_on_the_node_failure() {
    snapshot(
        "node_killed",
        1,
        2,
        "docker service create -d --name web --replicas 2 --constraint node.role==worker nginx; wait 20s
         kill w1; wait 30s; boot w1; wait 30s",
        &[
            (
                "web.1 --at 25s",
                &[fact!(task_status, task = "web.1", state = "Running").of(fact!(on_node, node = "w1"))],
            ),
            (
                "web.1",
                &[
                    because(fault("kill w1").typed_on("m1")),
                    fact!(task_became, state = "Running").of(fact!(task_on, name = "web.1", node = "w2")),
                ],
            ),
            ("w1", &[because(repair("boot w1").typed_on("m1"))]),
        ],
    );
}

#[test]
fn restart_policy_explains_empty_slots() {
    snapshot(
        "no_successor",
        1,
        1,
        "image bad:1 exits=1 after=5s
         docker service create -d --name bad --restart-max-attempts 1 bad:1
         docker service create -d --name all --mode global --restart-condition none bad:1
         docker service create -d --name done --mode global-job alpine sleep 3; wait 60s",
        &[
            (
                "bad",
                &[fact!(slot_not_restarted, task = "bad.1", state = "Failed").of(fact!(restart_limit, count = "1"))],
            ),
            ("all", &[fact!(slot_not_restarted).of(fact!(restart_none)), fact!(node_task_failed)]),
            ("done", &[fact!(node_task_completed), !fact!(node_eligible)]),
        ],
    );
}

#[test]
fn task_that_is_not_restarted_keeps_its_cause() {
    check(
        "docker service create --name web --replicas 2 --restart-condition none --detach nginx; wait 20s
         kill m2; wait 30s
         why web.2
         boot m2; wait 2m
         why web.2",
        &[
            fact!(task_status, task = "web.2", state = "Running", desired = "Shutdown")
                .of(fact!(on_node, node = "m2"))
                .then(fact!(not_restarted).of(fact!(restart_none))),
            fact!(task_status, task = "web.2", state = "Failed").of(fact!(on_node, node = "m2")),
            because(fault("kill m2")),
            fact!(reported_after, command = "boot m2"),
        ],
    );
    check(
        "docker service create --name web --replicas 2 --restart-max-attempts 1 --detach nginx; wait 20s
         docker kill $(docker ps -q); wait 20s
         docker stop $(docker ps -q); wait 20s
         why web.1",
        &[
            fact!(restart_limit),
            because(command("m1", "docker stop*")),
            fact!(creation_heading),
            because(command("m1", "docker kill*")),
        ],
    );
}

#[test]
fn port_conflict_names_the_standalone_container() {
    check(
        "ssh m2 docker run -d --name mine -p 80:80 nginx
         docker service create --name web --constraint node.hostname==m2 --publish mode=host,target=80,published=80 --detach nginx
         wait 12s; ssh m2 docker rm -f mine; wait 20s; why web.1",
        &[fact!(task_status, task = "web.1", state = "Running").of(fact!(on_node, node = "m2")), because(command("m2", "docker run -d --name mine*")), until(command("m2", "docker rm -f mine*"))],
    );
    check(
        "ssh m2 docker run -d --name mine -p 80:80 nginx
         docker service create --name web --mode global --publish mode=host,target=80,published=80 --detach nginx
         wait 22s; why web",
        &[because(fact!(container_started, node = "m2", container = "mine")), !fact!(holder_heading)],
    );
}

#[test]
fn replacement_after_quorum_loss_names_the_old_node() {
    check(
        "docker service create --name web --replicas 6 --detach nginx; wait 20s
         kill m2; kill m3; wait 1m; boot m2; wait 1m; why web.3",
        &[fact!(creation_heading), fact!(task_rescheduled).and(fact!(reschedule_from, node = "m3"))],
    );
}

#[test]
fn graceful_host_shutdown_completes_tasks() {
    check(
        "docker service create --name web --replicas 6 --detach nginx; wait 20s
         stop w1; wait 5s; boot w1; wait 1m; why web.4",
        &[
            fact!(task_became, state = "Complete").of(fact!(task_on, name = "web.4", node = "w1")),
            because(fault("stop w1")),
            !mentions("non-zero exit"),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn crash_loop_is_followed_across_nodes() {
    check(
        "docker service create --name web --replicas 6 --detach swarmlab/exits-at-once; wait 1m
         kill w1; wait 1m; why web.4",
        &[fact!(repeated_after_move, node = "w1")],
    );
}

#[test]
fn lost_old_task_does_not_affect_its_replacement() {
    check(
        "docker service create --name web --replicas 3 --update-order start-first -d nginx:1.25; wait 20s
         kill m3; docker service update --image nginx:1.26 -d web; wait 1m; why web.3",
        &[
            fact!(task_status, task = "web.3", state = "Running"),
            because(command("m1", "docker service update --image nginx:1.26*")),
            !fact!(exit_unreported),
        ],
    );
}

#[test]
fn manual_stop_is_blamed_on_its_command() {
    for verb in ["stop", "kill", "restart", "rm -f"] {
        let script = format!(
            "docker service create --name web --detach nginx; wait 15s
             docker {verb} $(docker ps -q); wait 20s
             why web"
        );
        let cause = because(command("m1", &format!("docker {verb} $(docker ps -q)*")));
        check(
            &script,
            &[fact!(task_on, name = "web.1", node = "m1"), cause, !because(command("m1", "docker service create*"))],
        );
    }
}

#[test]
fn one_command_is_blamed_for_several_containers() {
    check(
        "docker service create --name web --replicas 7 --detach nginx; wait 15s
         docker stop $(docker ps -q); wait 20s
         why web.1; why web.7",
        &[because(command("m1", "docker stop $(docker ps -q)*")), !because(command("m1", "docker service create*"))],
    );
}

#[test]
fn unrelated_command_is_not_blamed_for_an_exit() {
    check(
        "image nginx exits=3 after=20s
         docker service create --name web --detach nginx; wait 15s
         docker pause $(docker ps -q); wait 3s; docker unpause $(docker ps -q); wait 15s
         why web",
        &[
            fact!(container_exited, code = "3"),
            because(command("m1", "docker service create*")),
            !mentions("docker unpause"),
            !mentions("docker pause"),
        ],
    );
}

#[test]
fn unreported_exit_is_shown() {
    let unreported = fact!(exit_unreported);
    let cause = because(fault("crash web.1 exit 9").typed_on("m1"));
    check(
        "docker service create --name web --replicas 2 --detach nginx; wait 15s
         kill m2; kill m3; wait 60s
         crash web.1 exit 9; wait 30s
         why web.1",
        &[fact!(state_unavailable, name = "web.1"), unreported.clone(), cause.clone()],
    );
    check(
        "docker service create --name web --constraint node.hostname==w1 --detach nginx; wait 15s
         partition w1 | m1 m2 m3 w2 w3
         crash web.1 exit 9; wait 2s
         why web.1",
        &[fact!(task_status, task = "web.1", state = "Running").of(fact!(on_node, node = "w1")), unreported, cause],
    );
}

#[test]
fn crash_and_later_failure_loop_have_separate_causes() {
    check(
        "docker service create --name web --detach --replicas 3 nginx; wait 15s
         image nginx:2 missing
         docker service update --image nginx:2 --detach web; wait 30s
         crash web.3 exit 7; wait 1m
         why web.3",
        &[
            fact!(repeated, count = "10").then(
                because(fact!(task_became, state = "Rejected").of(fact!(task_on, name = "web.3", node = "m3")))
                    .at("45.307s"),
            ),
            because(fault("crash web.3 exit 7")),
            also(fault("image nginx:2 missing")),
            fact!(setting_program).and(command("m1", "docker service update --image nginx:2 --detach web")),
        ],
    );
}

#[test]
fn delayed_task_on_a_drained_node_is_replaced() {
    check(
        "docker service create --name web --detach --restart-delay 30s nginx; wait 15s
         crash web.1; wait 5s
         docker node update --availability drain m1; wait 5s
         why web.1",
        &[
            fact!(replaced_node_unavailable),
            because(command("m1", "docker node update --availability drain m1*")),
            !fact!(failed_early).or(fact!(failed_early_limited)),
        ],
    );
}

#[test]
fn recovery_names_the_repair() {
    check(
        "image priv needs_login
         docker service create --name web --detach priv; wait 20s
         image priv ok; wait 20s
         why web.1",
        &[also(fault("image priv needs_login")), until(repair("image priv ok"))],
    );
    check(
        "docker service create --name web --detach --constraint node.hostname==w1 --reserve-memory 5GB nginx; wait 15s
         kill w1; wait 30s
         boot w1; wait 30s
         why web.1",
        &[fact!(reported_after, command = "boot w1"), because(fault("kill w1"))],
    );
    check(
        "docker service create --name web --detach --constraint node.labels.x==1 nginx; wait 10s
         docker service update --label-add q=1 --detach web; wait 10s
         docker node update --label-add x=1 w1; wait 20s
         why web",
        &[because(command("m1", "docker node update --label-add x=1 w1*")), !mentions("--label-add q=1")],
    );
}

#[test]
fn stalled_task_names_what_it_waits_for() {
    check(
        "image nginx healthy_after=40s healthcheck=5s
         docker service create --name web --detach nginx; wait 10s
         why web.1",
        &[fact!(awaiting_health_check), also(fault("image nginx healthy_after=40s healthcheck=5s"))],
    );
    check(
        "on w1; docker run -d -p 8080:80 httpd; on m1
         docker service create --name web --detach --constraint node.hostname==w1 --publish mode=host,target=80,published=8080 nginx
         wait 20s
         why web.1",
        &[mentions("port is already allocated"), because(command("w1", "docker run -d -p 8080:80 httpd*"))],
    );
    check(
        "docker service create --name web --detach --replicas 6 --update-order start-first --publish mode=host,target=80,published=8080 nginx
         wait 15s
         docker service update --image httpd --detach web; wait 1m
         why web.1",
        &[fact!(start_first_deadlock, task = "web.1")],
    );
    check(
        "docker service create --name web --detach nginx; wait 15s
         docker pause $(docker ps -q); wait 3s
         why web.1",
        &[fact!(container_paused, node = "m1")],
    );
}

#[test]
#[ignore = "slow"]
fn invalid_setting_is_blamed_on_the_command_that_set_it() {
    let cases = [
        (
            "--mount type=bind,source=/nosuch,target=/d",
            "docker service update -d --env-add A=b web",
            fact!(setting_mount),
        ),
        ("--mount type=volume,source=d,target=/d", "docker service update -d --force web", fact!(setting_mount)),
        ("--entrypoint /nosuch", "docker service update -d --force web", fact!(setting_program)),
    ];
    for (option, later, setting) in cases {
        let cause = setting.and(command("m1", &format!("docker service create -d --name web {option} nginx")));
        check(
            &format!(
                "docker service create -d --name web {option} nginx; wait 20s
                 {later}; wait 20s
                 why web.1; why web"
            ),
            &[cause],
        );
    }
    check(
        "docker service create -d --name web nginx; wait 10s
         docker service update -d --mount-add type=bind,source=/nosuch,target=/d web; wait 20s
         docker service scale -d web=2; wait 20s
         why web.2",
        &[fact!(setting_mount).and(command("m1", "docker service update -d --mount-add*"))],
    );
}

#[test]
fn leaving_the_swarm_stops_containers() {
    let create = "docker service create -d --name web --replicas 6 nginx; wait 20s";
    let left = because(command("w1", "docker swarm leave*"));
    check(
        &format!("{create}; ssh w1 docker swarm leave; wait 1s; why web.4"),
        &[fact!(container_exited, code = "137"), left.clone()],
    );
    check(
        &format!("{create}; ssh m2 docker swarm leave --force; kill m3; wait 40s; why web.2"),
        &[fact!(container_exited, code = "137"), because(command("m2", "docker swarm leave --force*"))],
    );
    // A host that rejoins is a new node; the old node is Down because it left.
    let joins = "ssh w1 docker swarm join --token $(docker swarm join-token -q worker) m1:2377; wait 1m";
    check(
        &format!("{create}; ssh w1 docker swarm leave; {joins}; why web.4; why web"),
        &[fact!(node_down, node = "w1").or(fact!(node_status, node = "w1", state = "Down")), left],
    );
}

#[test]
fn unreachable_node_does_not_start_its_task() {
    check(
        "docker service create -d --name g --mode global nginx; wait 20s
         kill w1
         docker service update -d --image httpd g; wait 2m
         why g.w1",
        &[
            fact!(last_reported, node = "w1", state = "Down"),
            !fact!(node_receives_nothing).or(fact!(node_sends_nothing)),
        ],
    );
    check(
        "docker service create -d --name web --replicas 6 nginx; wait 20s
         cut m1 -> w1
         cut m2 -> w1
         cut m3 -> w1
         docker service scale -d web=12; wait 3s
         why web.10",
        &[fact!(node_receives_nothing, node = "w1"), !fact!(node_sends_nothing)],
    );
}

#[test]
fn node_downtime_is_not_counted_as_preparation() {
    check_in(
        1,
        1,
        "kill w1; docker service create -d --name gj --mode global-job nginx; wait 20s; boot w1; wait 15s; why gj.w1",
        &[
            fact!(container_started).then(
                fact!(after_repair, command = "boot w1")
                    .at("20.014s")
                    .then(fact!(cleared_fault, command = "kill w1").at("0.000s")),
            ),
            !fact!(slow_prepare).or(fact!(slow_prepare_and_start)),
        ],
    );
}
