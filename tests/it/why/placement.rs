//! Pending tasks and the scheduler's decision.

use super::harness::*;
use super::pattern::*;

#[test]
fn pending_task_lists_the_obstacle_on_each_node() {
    snapshot("pending", 1,
        3,
        "docker node update --availability drain w1; docker node update --availability pause w2
         docker service create -d --name web --replicas 2 --constraint node.role==worker --reserve-cpu 2.5 nginx; wait 20s
         kill w3; wait 30s",
        &[
            (
                "web.2 --at 15s",
                &[
                    fact!(reserved_by, tasks = "web.1").of(fact!(lacks_cpu, wanted = "2.5", free = "1.5", total = "4")),
                    because(command("m1", "docker node update --availability drain w1")),
                    because(command("m1", "docker node update --availability pause w2")),
                    mentions("insufficient resources on 1 node"),
                ],
            ),
            (
                "web.2",
                &[
                    mentions("no suitable node (3 nodes not available for new tasks; scheduling"),
                    because(command("m1", "docker node update --availability drain w1")),
                    because(command("m1", "docker node update --availability pause w2")),
                    because(fault("kill w3").typed_on("m1")),
                ],
            ),
            ("web.1", &[fact!(with_reason, reason = "no suitable node*").of(fact!(task_unschedulable, task = "web.1")), !fact!(task_start_allowed), because(fault("kill w3"))]),
            ("web", &[fact!(pending_hint, task = "web.1"), because(fault("kill w3"))]),
        ],
    );
}

#[test]
fn decision_shows_rejected_and_selected_nodes() {
    snapshot("placement", 1,
        4,
        "docker node update --label-add disk=ssd w1; docker node update --label-add disk=ssd w2
         docker node update --availability drain w4
         docker service create -d --name db --reserve-cpu 3 --constraint node.hostname==w1 -e POSTGRES_PASSWORD=x postgres; wait 10s
         docker service create -d --name api --replicas 2 --constraint node.labels.disk==ssd --reserve-cpu 1.5 nginx; wait 10s",
        &[(
            "api.2",
            &[
                because(command("m1", "docker service create -d --name api --replicas 2 --constraint node.labels.disk==ssd --reserve-cpu 1.5 nginx")),
                because(command("m1", "docker node update --availability drain w4")),
                fact!(reserved_by, tasks = "db.1"),
                fact!(node_selected),
            ],
        )],
    );
}

#[test]
fn global_service_lists_eligible_nodes() {
    snapshot("global", 1,
        4,
        "docker node update --availability drain w2; docker node update --label-add ssd=yes w1; docker node update --label-add ssd=yes w4
         docker service create -d --name hog --constraint node.hostname==w4 --reserve-cpu 3 nginx; wait 5s
         docker service create -d --name agent --mode global --constraint node.labels.ssd==yes --reserve-cpu 2 nginx; wait 15s
         docker service create -d --name none --mode global --constraint node.labels.ssd==no nginx; wait 5s",
        &[
            ("agent", &[fact!(node_has_task), fact!(filter_constraint, key = "node.labels.ssd", value = "yes").of(fact!(attribute_unset)), fact!(filter_availability, availability = "drain"), fact!(reserved_by, tasks = "hog.1")]),
            ("agent.w1", &[fact!(task_assigned).and(fact!(passed_filters)), fact!(node_eligible)]),
            ("agent.w2", &[fact!(no_task_on_node, service = "agent", node = "w2"), because(command("m1", "docker node update --availability drain w2"))]),
            ("agent.w3", &[fact!(no_task_on_node, service = "agent", node = "w3"), fact!(filter_constraint, key = "node.labels.ssd", value = "yes").of(fact!(attribute_unset))]),
            ("agent.w4", &[fact!(with_reason, reason = "insufficient resources on 1 node").of(fact!(task_node_ineligible)), fact!(lacks_cpu, wanted = "2", free = "1", total = "4")]),
            ("none", &[fact!(service_status, service = "none", running = "0", desired = "0"), fact!(filter_constraint, key = "node.labels.ssd", value = "no").of(fact!(attribute_value, value = "yes"))]),
        ],
    );
}

#[test]
fn host_port_conflict_names_its_holder() {
    snapshot("port", 1,
        1,
        "docker service create -d --name one --publish mode=host,published=80,target=80 --constraint node.hostname==w1 nginx; wait 5s
         docker service create -d --name two --publish mode=host,published=80,target=80 --constraint node.hostname==w1 nginx; wait 5s",
        &[
            ("two.1", &[fact!(reserved_by, tasks = "one.1").of(fact!(filter_port, port = "80", protocol = "tcp"))]),
            ("w1", &[fact!(node_joined, node = "w1"), fact!(negative_times)]),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn placement_preference_shows_groups() {
    snapshot("spread", 1,
        4,
        "docker node update --label-add zone=east w1; docker node update --label-add zone=east w2; docker node update --label-add zone=west w3
         docker service create -d --name web --replicas 3 --placement-pref spread=node.labels.zone --constraint node.role==worker nginx; wait 20s
         docker service scale -d web=5; wait 10s",
        &[("web.4", &[fact!(spread_rule, labels = "node.labels.zone"), fact!(column_group).and(fact!(column_before)).and(fact!(column_added)), fact!(row, cell = "1").and(fact!(no_label)).and(fact!(group_selected))])],
    );
}

#[test]
fn unavailable_nodes_are_summarised_after_placement() {
    check_in(
        3,
        2,
        "docker service create -d --name web --replicas 5 nginx; wait 10s; kill m2; kill m3; wait 25s
         docker swarm init --force-new-cluster > /dev/null; wait 40s; why web.2",
        &[
            fact!(node_unknown, node = "m3").and(fact!(not_registered)).then(because(fault("kill m3")).at("10.016s")),
            !fact!(election_started),
        ],
    );
}

#[test]
fn settings_from_one_command_share_a_line() {
    check(
        "docker service create -d --name web --replicas 6 --constraint node.role==worker --publish mode=host,target=80,published=80 nginx; wait 20s
         docker service scale -d web=7; wait 10s
         why web.7",
        &[fact!(setting_constraint).and(fact!(setting_port)).and(command("m1", "docker service create*"))],
    );
}

#[test]
fn added_constraint_is_blamed_on_the_update() {
    check(
        "docker service create --name g --mode global --detach nginx; wait 10s
         docker service update --detach --constraint-add node.role==worker g; wait 20s
         why g",
        &[
            because(command("m1", "docker service update --detach --constraint-add node.role==worker g*")),
            !command("m1", "docker service create*"),
        ],
    );
}

#[test]
fn outdated_pending_task_names_the_update() {
    check(
        "docker service create --name web --replicas 2 --constraint node.labels.x==y --detach nginx; wait 5s
         docker service scale --detach web=3; wait 5s
         docker node update --label-add x=y w1; wait 10s
         why web.1",
        &[fact!(unscheduled_outdated, service = "web")
            .of(fact!(by_command, command = "docker service scale --detach web=3"))],
    );
}

#[test]
fn missing_volume_plugin_rejects_every_node() {
    check(
        "docker service create --name web --detach --mount type=volume,volume-driver=rexray,source=v,target=/d nginx
         wait 10s; why web.1",
        &[mentions("no suitable node (missing plugin on 6 nodes)"), fact!(filter_plugin)],
    );
}

#[test]
fn pending_replacement_leads_to_the_node_failure() {
    check(
        "docker service create --name web --detach --constraint node.hostname==w1 nginx; wait 10s
         kill w1; wait 40s
         why web.1",
        &[
            fact!(with_reason, reason = "no suitable node*").of(fact!(task_unschedulable, task = "web.1")),
            because(fact!(task_rescheduled, task = "web.1")).and(fact!(event_node_is_down, node = "w1")),
            because(fault("kill w1").typed_on("m1")),
            !fact!(task_start_allowed),
            !because(fact!(task_unschedulable)),
        ],
    );
}

#[test]
fn resource_holder_is_traced_to_its_creation() {
    check(
        "docker service create --name db --detach --replicas 6 --reserve-cpu 3 -e POSTGRES_PASSWORD=x postgres; wait 10s
         docker service update --detach --label-add a=b db; wait 10s
         docker service create --name web --detach --reserve-cpu 3 nginx; wait 10s
         why web.1",
        &[
            fact!(holder_heading, service = "db").then(fact!(service_created, service = "db").at("0.015s")),
            because(command("m1", "docker service create --name db*")),
            !mentions("--label-add"),
        ],
    );
}

#[test]
fn outdated_pending_task_is_not_retried() {
    let setup = "docker service create --name web --replicas 3 --reserve-memory 5GB --constraint node.role==worker \
                 --update-order start-first --detach nginx; wait 15s
                 docker service update --image httpd --detach web; wait 60s
                 why web.1\n";
    let not_retried = fact!(unscheduled_outdated, service = "web").or(fact!(unscheduled_until_update));
    check(setup, &[fact!(task_status, task = "web.1", state = "Pending"), !not_retried.clone()]);
    let later = format!(
        "{setup} docker service update --update-order stop-first --detach web; wait 10m
         why web.1"
    );
    check(&later, &[not_retried, fact!(unscheduled_outdated, service = "web").of(fact!(node_eligible_now))]);
    let forced = format!(
        "{setup} docker service update --update-order stop-first --detach web; wait 10m
         docker service update --force --detach web; wait 2m
         why web"
    );
    check(&forced, &[fact!(service_status, service = "web", running = "3", desired = "3")]);
}

#[test]
fn oversized_reservation_blames_no_other_service() {
    check(
        "docker service create -d --name big --reserve-cpu 5 nginx; wait 5s
         docker service create -d --name small --reserve-cpu 1 nginx; wait 10s
         why big.1",
        &[fact!(exceeds_every_node), !fact!(holder_heading, service = "small")],
    );
}

#[test]
fn restarted_holder_keeps_its_original_cause() {
    for later in ["crash a.1", "docker service update -d --force a", "kill w1; boot w1"] {
        check(
            &format!(
                "docker service create -d --name a --constraint node.hostname==w1 --reserve-cpu 3 nginx; wait 5s
                 docker service create -d --name b --constraint node.hostname==w1 --reserve-cpu 2 nginx; wait 5s
                 {later}; wait 40s
                 why b.1"
            ),
            &[
                fact!(holder_heading, service = "a"),
                because(command("m1", "docker service create -d --name a*")),
                !because(fault("*")),
            ],
        );
    }
}

#[test]
fn constraint_takes_precedence_over_node_state() {
    for subject in ["web.m2", "web"] {
        check(
            &format!(
                "docker service create -d --name web --mode global --constraint node.role==worker nginx; wait 10s
                 kill m2; wait 30s; why {subject}"
            ),
            &[fact!(constraint_hint, key = "node.role"), !fact!(unavailable_heading)],
        );
    }
}

#[test]
#[ignore = "slow"]
fn pending_task_names_the_event_that_unblocked_it() {
    let busy = "docker service create -d --name noise --replicas 8 --restart-delay 1s --with-registry-auth crash:1";
    snapshot_at_end(
        "waited",
        1,
        3,
        &format!(
            "image crash:1 exits=1 after=2s\n{busy}\n\
             docker service create -d --name label --constraint node.labels.zone==east nginx\n\
             docker service create -d --name port --publish mode=host,published=80,target=80 --constraint node.hostname==w2 nginx\n\
             wait 5s\n\
             docker service create -d --name port2 --publish mode=host,published=80,target=80 --constraint node.hostname==w2 nginx\n\
             docker service create -d --name cpu --reserve-cpu 3 --constraint node.hostname==w3 nginx\n\
             wait 5s\n\
             docker service create -d --name cpu2 --reserve-cpu 3 --constraint node.hostname==w3 nginx\n\
             docker service create -d --name up --constraint node.hostname==w1 --reserve-cpu 1 nginx\n\
             wait 10s\nZ=w1\ndocker node update --label-add zone=east $Z\n\
             wait 4s\ndocker service rm port\nwait 3s\ndocker service scale -d cpu=0\nwait 30s"
        ),
        &[
            ("label.1", command("m1", "docker node update --label-add zone=east $Z*")),
            ("port2.1", command("m1", "docker service rm port*")),
            ("cpu2.1", command("m1", "docker service scale -d cpu=0*")),
        ],
    );
}

#[test]
fn pending_task_names_the_node_recovery() {
    snapshot_at_end(
        "waited_for_node",
        1,
        3,
        "docker service create -d --name noise --replicas 6 nginx; wait 20s\n\
         kill w2; wait 30s\n\
         docker service create -d --name here --constraint node.hostname==w2 nginx; wait 10s\n\
         docker service scale -d noise=9\nboot w2; docker service scale -d noise=12\nwait 40s",
        &[("here.1", repair("boot w2"))],
    );
}

#[test]
fn decision_counts_earlier_tasks_of_the_same_batch() {
    snapshot_at_end(
        "placement",
        1,
        4,
        "docker node update --label-add disk=ssd w1; docker node update --label-add disk=ssd w2\n\
         docker node update --availability drain w4\n\
         docker service create -d --name api --replicas 3 --constraint node.labels.disk==ssd --reserve-cpu 1.5 nginx\n\
         wait 20s",
        &[
            ("api.1", command("m1", "docker service create -d --name api*")),
            ("api.3", command("m1", "docker service create -d --name api*")),
        ],
    );
}
