//! Replica counts, scaling and removal.

use super::harness::*;
use super::pattern::*;

#[test]
fn scale_down_explains_the_choice_of_slot() {
    snapshot(
        "scale_down",
        1,
        2,
        "docker service create -d --name web --replicas 5 nginx; wait 20s
         docker node update --availability pause w2; docker service scale -d web=2; wait 20s",
        &[
            (
                "web.4",
                &[
                    fact!(task_scaled_away, task = "web.4", time = "20.0*"),
                    because(command("m1", "docker service scale -d web=2")),
                    fact!(removed_crowded_node, position = "2nd"),
                ],
            ),
            ("web.3", &[fact!(removed_higher_slot, position = "1st", running = "true")]),
        ],
    );
    snapshot(
        "scale_down_pending",
        1,
        1,
        "docker service create -d --name web --replicas 3 --reserve-cpu 3 nginx; wait 10s; docker service scale -d web=2; wait 10s",
        &[("web.3", &[fact!(removed_unassigned), because(command("m1", "docker service scale -d web=2"))])],
    );
}

#[test]
fn large_scale_down_shows_only_nearby_slots() {
    snapshot(
        "scale_down_many",
        1,
        9,
        "docker service create -d --name web --replicas 60 --reserve-cpu 1 nginx; wait 20s; docker service scale -d web=25; wait 10s",
        &[
            (
                "web.26",
                &[
                    fact!(slots_shown, shown = "9", count = "60"),
                    fact!(row, cell = "web.25", cell = "w4")
                        .and(fact!(slot_running))
                        .and(fact!(ordinal, number = "3"))
                        .and(fact!(slot_kept)),
                    fact!(row, cell = "web.26", cell = "w5")
                        .and(fact!(slot_running))
                        .and(fact!(ordinal, number = "3"))
                        .and(fact!(slot_removed)),
                ],
            ),
            ("web.55", &[fact!(removed_unassigned)]),
        ],
    );
}

#[test]
fn missing_tasks_are_listed_in_slot_order() {
    check_in(
        1,
        3,
        "image nginx:1.26 exits=1 after=1s
         docker service create -d --name web --replicas 4 --update-parallelism 0 --update-failure-action continue nginx:1.25
         wait 10s; docker service update -d --image nginx:1.26 web; wait 40s; why web",
        &[fact!(not_running).of(fact!(list_more, names = "web.1*m1*Ready*web.2*w1*Ready*web.3*w2*Ready*", count = "1"))],
    );
}

#[test]
fn removed_slot_is_explained_by_its_last_task() {
    let setup = "docker service create -d --name web --replicas 6 nginx; wait 20s; kill w1; wait 30s";
    check(
        &format!("{setup}; docker service scale -d web=3; wait 20s; boot w1; wait 20s; why web.4"),
        &[fact!(task_scaled_away, task = "web.4"), command("m1", "docker service scale -d web=3*"), !fact!(decision)],
    );
    check(
        &format!("{setup}; docker service rm web; wait 20s; boot w1; wait 20s; why web.4"),
        &[
            fact!(task_gone_from_node, state = "Running", node = "m1"),
            because(command("m1", "docker service rm web*")),
            !mentions("kill w1"),
        ],
    );
}

#[test]
fn recovered_service_names_the_repair() {
    check_in(
        1,
        1,
        "image a:1 missing; docker service create -d --name a a:1; wait 10s; image a:1 ok; wait 10s; why a",
        &[fault("image a:1 missing"), until(repair("image a:1 ok"))],
    );
    check_in(
        1,
        1,
        "disk w1 full; docker service create -d --name a --constraint node.hostname==w1 a:1; wait 10s
         disk w1 ok; wait 10s; why a",
        &[fault("disk w1 full"), until(repair("disk w1 ok"))],
    );
    check_in(
        1,
        0,
        "docker run -d --name old -p 8080:80 nginx
         docker service create -d --name a --publish mode=host,published=8080,target=80 nginx; wait 10s
         docker rm -f old; wait 10s; why a",
        &[
            fact!(service_status, service = "a", running = "1", desired = "1"),
            until(command("m1", "docker rm -f old*")),
        ],
    );
}

#[test]
fn removal_takes_precedence_over_earlier_failures() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 20s
         docker service update --image swarmlab/missing --detach web; wait 5s
         docker service rm web; wait 10s; why web; why web.1",
        &[
            fact!(service_removed, service = "web"),
            because(command("m1", "docker service rm web*")),
            fact!(removal_heading),
        ],
    );
}

#[test]
fn converged_service_is_explained_by_its_latest_event() {
    check(
        "docker service create --name web --detach --constraint node.labels.a==1 nginx; wait 5s
         docker node update --label-add a=1 w1; wait 20s
         why web",
        &[
            fact!(service_status, service = "web", running = "1", desired = "1"),
            fact!(task_became, state = "Running").of(fact!(task_on, name = "web.1", node = "w1")).and(!fact!(because)),
            because(command("m1", "docker node update --label-add a=1 w1*")),
        ],
    );
    check(
        "docker service create --name g --mode global --detach nginx; wait 15s
         docker node update --availability drain w1; wait 10s
         docker node update --availability active w1; wait 20s
         why g",
        &[
            fact!(service_status, service = "g", running = "6", desired = "6"),
            because(command("m1", "docker node update --availability active w1*")),
            !mentions("availability drain"),
        ],
    );
    check(
        "docker service create --name g --mode global --detach nginx; wait 15s
         kill w1; wait 40s
         boot w1; wait 40s
         why g",
        &[
            fact!(service_status, service = "g", running = "6", desired = "6"),
            because(repair("boot w1").typed_on("m1")),
        ],
    );
}

#[test]
fn degraded_service_is_explained_by_its_missing_task() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 15s
         registry down; kill m2; wait 60s
         registry up; boot m2; wait 60s
         why web",
        &[
            fact!(service_status, service = "web", running = "2", desired = "3"),
            fact!(task_with_state, state = "Preparing").of(fact!(located, name = "web.2", node = "w1")),
            because(fault("kill m2")),
            also(fault("registry down").typed_on("m1")),
            !fact!(task_became, state = "Failed").of(fact!(task_on, name = "web.2", node = "m2")),
        ],
    );
}

#[test]
fn scale_down_takes_precedence_over_later_removal() {
    check(
        "docker service create --name web --replicas 3 --detach nginx; wait 15s
         docker service scale --detach web=2; wait 20s
         docker service rm web; wait 10s
         why web.3; why web.1",
        &[
            fact!(task_scaled_away, task = "web.3", time = "15.*"),
            because(command("m1", "docker service scale --detach web=2*")),
            fact!(task_gone_from_node, task = "web.1", state = "Running", node = "m1", time = "35.*"),
        ],
    );
}

#[test]
fn rejected_tasks_count_as_missing() {
    check(
        "image bad:1 missing
         docker service create --name web --replicas 2 --detach bad:1; wait 12s
         why web",
        &[
            fact!(service_status, service = "web", running = "0", desired = "2"),
            fact!(not_running, tasks = "web.1*m1*Rejected*web.2*m2*Rejected*"),
        ],
    );
}

#[test]
fn reported_and_actual_counts_are_both_shown() {
    check(
        "docker service create --name web --detach --replicas 6 nginx; wait 15s
         kill w1; wait 3s
         why web.4; why web",
        &[
            fact!(task_status, task = "web.4", state = "Running").of(fact!(on_node, node = "w1")),
            fact!(exit_unreported),
            fact!(actual_containers, count = "5"),
            fault("kill w1"),
        ],
    );
    check(
        "docker service create --name web --detach --replicas 6 --restart-condition none nginx; wait 15s
         kill w1; wait 1m
         why web",
        &[
            fact!(service_status, service = "web", running = "6", desired = "6"),
            fact!(actual_containers, count = "5"),
            fault("kill w1"),
        ],
    );
    check(
        "docker service create --name web --detach --replicas 6 nginx; wait 15s
         docker node rm --force w1; wait 20s
         why web",
        &[
            fact!(actual_containers, count = "7").and(fact!(uncounted_containers, containers = "web.4.*")),
            because(command("m1", "docker node rm --force w1*")),
        ],
    );
}

#[test]
fn unassigned_slot_is_removed_first() {
    check(
        "docker service create --name web --detach --replicas 6 --replicas-max-per-node 1 nginx; wait 15s
         docker node update --availability drain w3; wait 10s
         docker service scale --detach web=5; wait 10s
         why web.6",
        &[
            fact!(task_scaled_away, task = "web.6", time = "25.*"),
            fact!(removed_unassigned),
            !fact!(task_status, state = "Shutdown"),
        ],
    );
}

#[test]
fn container_can_outlive_its_service() {
    check(
        "image slow:1 ignores_sigterm
         docker service create -d --name s --replicas 2 --stop-grace-period 1m slow:1; wait 20s
         docker service rm s; wait 5s
         why s.1",
        &[
            fact!(outlives_service, task = "s.1", node = "m1"),
            fact!(grace_period, grace = "1m0s"),
            !fact!(task_gone_from_node).or(fact!(task_gone_with_service)).or(fact!(gone)),
        ],
    );
    check(
        "docker service create -d --name web --replicas 6 nginx; wait 20s
         partition w1 | m1 m2 m3 w2 w3; wait 40s
         docker service rm web; wait 5s
         why web.4",
        &[
            fact!(outlives_service, task = "web.4", node = "w1"),
            fact!(removal_not_received, node = "w1", command = "partition w1 | m1 m2 m3 w2 w3"),
            !fact!(task_gone_from_node).or(fact!(task_gone_with_service)).or(fact!(gone)),
        ],
    );
}

#[test]
fn task_keeps_the_id_of_its_former_node() {
    let join = "docker swarm join --token $(ssh m1 docker swarm join-token -q worker) m1:2377";
    let mut lab = WhyHarness::swarm(0, 3, 3);
    lab.run("docker service create -d --name agent --mode global nginx; wait 5s");
    let old = format!("agent.{}", lab.run("docker node ls -q --filter name=w1").trim());
    lab.explain(&format!("ssh w1 docker swarm leave; wait 20s; on w1; {join}; on m1; wait 10s; why agent"))
        .assert(&[fact!(counted_but_shut_down).of(fact!(task_on_lost_node, task = &old, node = "w1"))]);
}

#[test]
fn pending_task_removal_is_blamed_on_the_scale_down() {
    check(
        "docker service create -d --name web --replicas 6 --replicas-max-per-node 1 nginx; wait 10s
         kill w2; wait 30s; docker service scale -d web=4; wait 10s; why web.5",
        &[
            fact!(task_became, state = "Shutdown"),
            !because(fact!(task_assigned, task = "web.5")),
            because(command("m1", "docker service scale -d web=4*")),
        ],
    );
    check_in(
        1,
        1,
        "docker service create -d --name web --publish mode=host,target=80,published=8080 --replicas 2 \
           --update-order start-first nginx:1.25; wait 10s
         docker service update -d --image nginx:1.26 web; wait 10s; docker service scale -d web=1; wait 10s
         why web.1",
        &[because(command("m1", "docker service scale -d web=1*")), !fact!(setting_port)],
    );
}

#[test]
fn removed_service_names_the_command() {
    snapshot_at_end(
        "removed",
        1,
        2,
        "docker service create -d --name w --replicas 2 nginx; wait 20s\ndocker service rm w; wait 30s",
        &[("w", command("m1", "docker service rm w*")), ("w.1", command("m1", "docker service rm w*"))],
    );
    check(
        "docker service create -d --name w nginx; wait 20s; docker service rm w; wait 30s; why w.1",
        &[fact!(task_gone_from_node, task = "w.1")],
    );
}

#[test]
fn counts_include_tasks_on_lost_nodes() {
    snapshot_at_end(
        "counts",
        1,
        3,
        "docker service create -d --name web --replicas 3 --constraint node.role==worker nginx; wait 20s\n\
         registry down\nkill w1; wait 25s\ndocker service create -d --name late redis:7; wait 5s",
        &[("web", fault("kill w1")), ("late", command("m1", "docker service create -d --name late redis:7*"))],
    );
}
