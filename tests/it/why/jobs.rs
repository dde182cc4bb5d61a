//! Replicated and global jobs.

use super::harness::*;
use super::pattern::*;

#[test]
fn first_task_is_named_by_its_node() {
    snapshot("job", 1,
        1,
        "docker service create -d --name jj --mode replicated-job --replicas 2 --constraint node.labels.x==1 nginx; wait 5s
         docker node update --label-add x=1 w1; wait 15s",
        &[
            ("jj.0 --at 4s", &[fact!(task_status, state = "Pending").of(fact!(unnamed_task, service = "jj"))]),
            ("jj.0", &[because(command("m1", "docker node update --label-add x=1 w1"))]),
            ("jj --at 4s", &[fact!(task_with_state, task = "jj.", state = "Pending")]),
        ],
    );
}

#[test]
fn failed_task_is_replaced_despite_the_restart_limit() {
    snapshot("failing_job", 1,
        1,
        "docker service create -d --name fj --mode replicated-job --replicas 2 --restart-max-attempts 1 alpine sh -c 'sleep 1; exit 3'
         wait 20s
         docker service ps fj",
        &[("fj.1 --at 14s", &[fact!(job_task_not_restarted).of(fact!(restart_limit, count = "1")), ])],
    );
}

#[test]
fn stalled_job_says_when_it_continues() {
    check_in(
        1,
        1,
        "image j:1 exits=1
         docker service create -d --name j --mode replicated-job --restart-condition none j:1; wait 10s; why j",
        &[
            fact!(job_status, running = "0", completed = "0", total = "1"),
            fact!(slot_not_restarted, state = "Failed", is_job = "true").of(fact!(restart_none)),
            fact!(job_replaces_later),
        ],
    );
}

#[test]
fn task_on_a_down_node_still_counts() {
    check(
        "docker service create --name j --mode replicated-job --replicas 6 --detach swarmlab/job sleep 1h; wait 20s
         kill w1; wait 1m; why j; why j.3",
        &[fact!(job_task_on_down_node, task = "j.3", node = "w1"), fact!(job_awaits_node, node = "w1")],
    );
}

#[test]
fn concurrency_limit_delays_later_tasks() {
    let setup = "image job:1 exits=0 after=20s
                 docker service create --name j --mode replicated-job --replicas 5 --max-concurrent 2 --detach job:1
                 wait 25s\n";
    check(
        &format!("{setup} why j.2"),
        &[
            because(fact!(task_created, task = "j.2")).and(fact!(empty_slot, slot = "2")),
            because(fact!(task_became, state = "Complete").of(fact!(task_on, name = "j.1", node = "m2"))),
            because(fact!(service_created, service = "j")),
        ],
    );
    check(&format!("{setup} why j.4"), &[fact!(job_task_queued, task = "j.4", max_concurrent = "2")]);
}

#[test]
fn global_job_does_not_retry_a_lost_node() {
    check(
        "image job:1 exits=0 after=30s
         docker service create -d --name j --mode global-job job:1; wait 10s
         kill w1; wait 1m
         why j.w1",
        &[fact!(global_job_no_retry, node = "w1"), !fact!(job_awaits_node, node = "w1")],
    );
    check(
        "image job:1 exits=0 after=30s
         docker service create -d --name j --mode global-job job:1; wait 10s
         kill w1; wait 1m
         boot w1; wait 2m
         why j",
        &[
            fact!(job_task_incomplete, state = "Failed").of(fact!(global_job_no_retry, node = "w1")),
            because(fault("kill w1")),
        ],
    );
}

#[test]
fn a_finished_job_is_examined_only_on_request() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    lab.run("docker service create -d --name once --mode replicated-job alpine true; wait 10s");
    lab.run(
        "docker service update --network-add nowhere once; docker service ls; docker node update --label-add a=b w1",
    );
    assert!(!lab.run("why").contains("nowhere"));
    assert!(lab.run("why once").contains("nowhere"));
}

#[test]
#[ignore = "slow"]
fn every_job_of_a_long_queue_is_counted_and_can_be_explained() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    let create = "docker service create -d --name j$i --mode replicated-job --reserve-cpu 64 alpine true";
    lab.run(&format!("for i in $(seq 120); do {create}; done; wait 5s"));
    let kinds = |name: &str| {
        let answer = lab.session.diagnose(name).unwrap();
        Vec::from_iter(answer.facts().iter().map(|fact| fact.kind))
    };
    assert_eq!(kinds("j120"), kinds("j1"));
    let overview = lab.run("why");
    let shown = overview.matches("is Pending").count();
    assert!(overview.contains(&format!("{} more", 120 - shown)), "{overview}");
}

#[test]
#[ignore = "slow"]
fn a_stack_whose_output_outgrows_the_log_has_no_dropped_service() {
    let mut lab = WhyHarness::swarm(0, 1, 1);
    let service = "echo \"  a-rather-long-name-for-a-service-number-$i: { image: nginx, deploy: { replicas: 0 } }\"";
    lab.run(&format!("(echo services:; for i in $(seq 150); do {service}; done) > stack.yml"));
    lab.run("docker stack deploy -d -c stack.yml shop; docker stack deploy -d -c stack.yml shop");
    for number in [1, 99] {
        let answer = lab.run(&format!("why shop_a-rather-long-name-for-a-service-number-{number}"));
        assert!(answer.contains("0 replicas") && !answer.contains("--prune"), "{answer}");
    }
}
