//! Global services, jobs and constraint enforcement in a running swarm.
//!
//! Follows control-plane.md §2.6, §4.2-§4.4 and §8.1. The output is specified in cli.md §5.3, §8 and §9.

use crate::support::TIMECHECK;
use crate::support::cluster::{TestCluster, cells};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::world::WorldConfig;

fn lines(text: &str) -> Vec<&str> {
    text.lines().collect()
}

/// The cells of the only row of `service ls`.
fn service_row(lab: &mut TestCluster) -> Vec<String> {
    let result = lab.run("m1", "docker service ls");
    cells(&lines(&result.stdout)).swap_remove(1)
}

fn ok(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.as_str(), result.status), ("", 0), "{line}\n{}", result.stdout);
    result.stdout
}

fn fails(lab: &mut TestCluster, line: &str, error: &str) {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.trim_end(), result.status), (error, 1), "{line}");
}

/// Checks the local and cluster-wide invariants of control-plane.md §12.
fn assert_invariants(lab: &TestCluster) {
    assert_eq!(lab.session.world().violation(), None);
    assert_eq!(lab.session.world().broken_whole(), None);
}

#[test]
fn a_global_service_follows_the_nodes() {
    let mut lab = TestCluster::swarm(1, 1, 3);
    ok(&mut lab, "docker service create -d --name agent --mode global nginx:1.25");
    lab.pass(Duration::from_secs(10));
    assert_eq!(service_row(&mut lab)[2..4], ["global", "4/4"]);
    // A global task is named after its node's ID.
    let id = ok(&mut lab, "docker node inspect w1 --format '{{.ID}}'");
    let name = ok(&mut lab, "docker service ps agent -f node=w1 --format '{{.Name}}'");
    assert_eq!(name.trim(), format!("agent.{}", id.trim()));
    // A drained node's task is not replaced, and counts as running until it has stopped.
    ok(&mut lab, "docker node update --availability drain w1");
    assert_eq!(service_row(&mut lab)[3], "4/3");
    lab.pass(Duration::from_secs(15));
    assert_eq!(service_row(&mut lab)[3], "3/3");
    ok(&mut lab, "docker node update --availability active w1");
    lab.pass(Duration::from_secs(10));
    assert_eq!(service_row(&mut lab)[3], "4/4");
    // A lost node's task still counts as running, and the node gets a new task when it returns.
    lab.control("kill w2 daemon; wait 30s");
    assert_eq!(service_row(&mut lab)[3], "4/3");
    lab.control("boot w2; wait 60s");
    assert_eq!(service_row(&mut lab)[3], "4/4");
    assert_invariants(&lab);
}

#[test]
fn a_global_service_rejects_a_replica_count() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    ok(&mut lab, "docker service create -d --name agent --mode global nginx:1.25");
    fails(
        &mut lab,
        "docker service scale agent=2",
        "agent: scale can only be used with replicated or replicated-job mode",
    );
    fails(&mut lab, "docker service update -d --replicas 2 agent", "replicas can only be used with replicated mode");
    let pretty = ok(&mut lab, "docker service inspect --pretty agent");
    assert!(pretty.contains("Service Mode:\tGlobal\n"), "{pretty}");
    let mode = ok(&mut lab, "docker service inspect agent --format '{{json .Spec.Mode}}'");
    assert_eq!(mode.trim(), r#"{"Global":{}}"#);
}

#[test]
fn a_global_service_is_updated_node_by_node() {
    let mut lab = TestCluster::swarm(3, 1, 2);
    ok(&mut lab, "docker service create --quiet --name agent --mode global nginx:1.25");
    let out = ok(&mut lab, "docker service update --image nginx:1.26 agent");
    assert!(out.ends_with("verify: Service agent converged\n"), "{out}");
    assert_eq!(service_row(&mut lab)[3..5], ["3/3", "nginx:1.26"]);
    let state = ok(&mut lab, "docker service inspect agent --format '{{.UpdateStatus.State}}'");
    lab.pass(Duration::from_secs(10));
    assert_eq!(state, "completed\n");
    ok(&mut lab, "docker service rollback --quiet agent");
    assert_eq!(service_row(&mut lab)[3..5], ["3/3", "nginx:1.25"]);
    assert_invariants(&lab);
}

#[test]
fn a_replicated_job_runs_to_completion_and_again_when_it_is_updated() {
    let mut lab = TestCluster::swarm(2, 1, 2);
    ok(&mut lab, "docker service create -d --name job --mode replicated-job --replicas 5 --max-concurrent 2 busybox");
    assert_eq!(service_row(&mut lab)[2..4], ["replicated job", "0/2 (0/5 completed)"]);
    lab.pass(Duration::from_secs(60));
    assert_eq!(service_row(&mut lab)[3], "0/2 (5/5 completed)");
    let states = ok(&mut lab, "docker service ps job --format '{{.DesiredState}} {{.CurrentState}}'");
    assert_eq!(states.lines().filter(|line| line.starts_with("Complete Complete")).count(), 5, "{states}");
    let iteration = "docker service inspect job --format '{{.JobStatus.JobIteration.Index}}'";
    assert_eq!(ok(&mut lab, iteration).trim(), "0");
    ok(&mut lab, "docker service update -d --force job");
    lab.pass(Duration::from_secs(60));
    assert_eq!(ok(&mut lab, iteration).trim(), "1");
    assert_eq!(service_row(&mut lab)[3], "0/2 (5/5 completed)", "only the current iteration counts");
    // Scaling a job changes how many are to complete, not how many run at once.
    ok(&mut lab, "docker service scale -d job=7");
    lab.pass(Duration::from_secs(60));
    assert_eq!(service_row(&mut lab)[3], "0/2 (7/7 completed)");
    fails(
        &mut lab,
        "docker service create --mode replicated-job --update-delay 1s busybox",
        "update and rollback configuration is not supported for jobs",
    );
    assert_invariants(&lab);
}

/// After a rollback, the tasks that completed before the update match the current spec again. They belong to an earlier
/// iteration, so an attached client waits for the new tasks (cli.md §6.2).
#[test]
fn a_rolled_back_job_is_complete_when_its_new_tasks_are() {
    let mut lab = TestCluster::swarm(4, 1, 3);
    lab.control("image alpine exits=0 after=20s");
    ok(&mut lab, "docker service create -d --name job --mode replicated-job --replicas 2 alpine");
    lab.pass(Duration::from_secs(60));
    ok(&mut lab, "docker service update -d --image busybox job");
    lab.pass(Duration::from_secs(60));
    let message = ok(&mut lab, "docker service rollback job");
    assert!(message.ends_with("active tasks: 0 out of 0 tasks\njob complete\n"), "{message}");
    assert_eq!(service_row(&mut lab)[3], "0/2 (2/2 completed)");
    assert_invariants(&lab);
}

#[test]
fn a_global_job_runs_once_on_each_node() {
    let mut lab = TestCluster::swarm(4, 1, 3);
    ok(&mut lab, "docker node update --availability drain w3");
    ok(&mut lab, "docker service create -d --name job --mode global-job busybox");
    lab.pass(Duration::from_secs(30));
    assert_eq!(service_row(&mut lab)[2..4], ["global job", "0/0 (3/3 completed)"]);
    assert_invariants(&lab);
}

/// Tasks are rejected at once, without waiting for their containers to stop (control-plane.md §4.4).
#[test]
fn removing_a_node_label_evicts_constrained_tasks() {
    let mut lab = TestCluster::swarm(5, 1, 2);
    ok(&mut lab, "docker node update --label-add disk=ssd w1");
    ok(&mut lab, "docker service create -d --name web --constraint node.labels.disk==ssd --replicas 2 nginx:1.25");
    lab.pass(Duration::from_secs(10));
    ok(&mut lab, "docker node update --label-add disk=ssd w2");
    ok(&mut lab, "docker node update --label-rm disk w1");
    let rejected = ok(&mut lab, "docker service ps web --no-trunc --format '{{.CurrentState}} {{.Error}}'");
    let text = "\"assigned node no longer meets constraints\"";
    let evicted = rejected.lines().filter(|line| line.starts_with("Rejected") && line.ends_with(text)).count();
    assert_eq!(evicted, 2, "{rejected}");
    lab.pass(Duration::from_secs(15));
    let nodes = ok(&mut lab, "docker service ps web -f desired-state=running --format '{{.Node}}' | uniq");
    assert_eq!(nodes.trim(), "w2");
    let why = lab.control("why web.1 --events");
    assert!(why.stdout.contains("no longer"), "{}", why.stdout);
    assert_invariants(&lab);
}

#[test]
#[ignore = "slow"]
fn a_new_leader_continues_global_services_and_jobs() {
    for seed in 0..4 {
        let mut lab = TestCluster::of(WorldConfig::swarm(seed, 3, 3));
        ok(&mut lab, "docker service create -d --name agent --mode global nginx:1.25");
        ok(&mut lab, "docker service create -d --name web --replicas 4 nginx:1.25");
        ok(
            &mut lab,
            "docker service create -d --name job --mode replicated-job --replicas 30 --max-concurrent 3 busybox",
        );
        lab.pass(Duration::from_secs(10));
        lab.control("kill m1 daemon; wait 90s");
        let counts = lab.run("m2", "docker service ls --format '{{.Name}} {{.Replicas}}' | sort").stdout;
        // The dead manager's global task still counts as running, but no longer as desired.
        assert!(counts.contains("agent 6/5"), "{counts}");
        assert!(counts.contains("job 0/3 (30/30 completed)"), "{counts}");
        assert_invariants(&lab);
    }
}

#[test]
fn job_slots_start_at_zero_and_scaling_reruns_the_job() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    let job = "docker service create -q --name job --mode replicated-job --replicas 5 --max-concurrent 2";
    lab.ok("m1", &format!("{job} {TIMECHECK} sh -c 'echo hi; sleep 1'"));
    assert_eq!(lab.ok("m1", "docker service ls --format '{{.Replicas}}'"), "0/2 (5/5 completed)\n");
    let node = lab.ok("m1", "docker node inspect --format '{{.ID}}' self");
    let names = lab.ok("m1", "docker service ps --format '{{.Name}}' job | sort");
    assert!(names.lines().any(|name| name == format!("job.{}", node.trim())), "{names}");
    let logs = lab.ok("m1", "docker service logs job");
    assert!(logs.lines().any(|line| line.starts_with("job.0.") && line.ends_with("| hi")), "{logs}");
    assert!(lab.ok("m1", "docker service inspect --pretty job").contains("\nService Mode:\n"));
    lab.ok("m1", "docker service scale -d job=5; wait 20s");
    assert_eq!(lab.ok("m1", "docker service ps -q job").lines().count(), 10, "the job ran twice");
}

#[test]
fn a_pending_global_task_reserves_no_resources() {
    let mut lab = TestCluster::swarm(0, 3, 3);
    lab.run("m1", "docker service create -d --name g --mode global --reserve-cpu 3 nginx; wait 20s");
    lab.run("m1", "docker service create -d --name h --mode global --reserve-cpu 2 nginx; wait 10s");
    let result = lab
        .run("m1", "docker service update -d --reserve-cpu 1 g; wait 1m; docker service ls --format '{{.Replicas}}'");
    assert!(result.stdout.ends_with("6/6\n6/6\n"), "{}", result.stdout);
}
