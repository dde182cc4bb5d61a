//! `docker service` commands: replica counts, updates, rollbacks and image digests.
//!
//! The expected output was observed on Docker 20.10.24, and the recordings of 29.7.2 do not contradict it.

use crate::support::TIMECHECK;
use crate::support::cluster::{TestCluster, cells};
use swarmlab::internals::engine::Duration;

/// The untruncated image of a service's first task.
fn first_task_image(lab: &mut TestCluster, service: &str) -> String {
    let images = lab.ok("m1", &format!("docker service ps --no-trunc --format '{{{{.Image}}}}' {service}"));
    images.lines().next().unwrap_or_default().to_owned()
}

#[test]
fn tasks_being_removed_still_count_as_running_replicas() {
    let mut lab = TestCluster::swarm(1, 1, 2);
    lab.ok(
        "m1",
        &format!(
            "docker service create -q --name web --replicas 8 {TIMECHECK}; docker service scale -d web=5; wait 1s"
        ),
    );
    assert_eq!(lab.ok("m1", "docker service ls --format '{{.Replicas}}'"), "8/5\n");
    assert!(lab.ok("m1", "docker service ps --format '{{.DesiredState}}' web").contains("Remove"));
}

/// Quirk 21 (control-plane.md §14).
#[test]
fn service_ls_counts_running_tasks_regardless_of_desired_state() {
    let mut lab = TestCluster::swarm(2, 1, 2);
    lab.ok("m1", "docker service create -d --name web --replicas 8 nginx:1.25");
    lab.pass(Duration::from_secs(20));
    let mut replicas_after = |line: &str| {
        lab.ok("m1", line);
        let table = lab.ok("m1", "docker service ls");
        cells(&table.lines().collect::<Vec<_>>())[1][3].clone()
    };
    assert_eq!(replicas_after("docker service scale -d web=5"), "8/5");
    assert_eq!(replicas_after("docker service scale -d web=5; wait 30s"), "5/5");
}

#[test]
fn a_rollback_to_a_removed_secret_fails_and_pauses() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "echo -n one | docker secret create pw-v1 -; echo -n two | docker secret create pw-v2 -");
    let service = "--stop-grace-period 1s --secret source=pw-v1,target=pw";
    lab.ok("m1", &format!("docker service create -q --name sec --replicas 2 {service} {TIMECHECK}"));
    lab.ok("m1", "docker service update -q --secret-rm pw-v1 --secret-add source=pw-v2,target=pw sec");
    assert_eq!(
        lab.stderr_of_failure("m1", "docker service update -q --secret-add source=pw-v2,target=pw sec"),
        "Error response from daemon: rpc error: code = InvalidArgument desc = secret references 'pw-v2' and 'pw-v2' have a conflicting target: 'pw'\n"
    );
    let id = lab.ok("m1", "docker secret inspect --format '{{.ID}}' pw-v1");
    lab.ok("m1", "docker secret rm pw-v1");
    let paused = lab.stderr_of_failure("m1", "docker service rollback -q sec");
    let text = "service rollback paused: update paused due to failure or early termination of task ";
    assert!(paused.starts_with(text), "{paused}");
    assert_eq!(lab.ok("m1", "docker service inspect --format '{{.UpdateStatus.State}}' sec"), "rollback_paused\n");
    let errors = lab.ok("m1", "docker service ps --no-trunc --format '{{.Error}}' sec");
    let error = format!(
        "\"starting container failed: unable to get secret from secret store: secret {} not found\"",
        id.trim()
    );
    assert!(errors.lines().any(|line| line == error), "{errors}");
}

#[test]
fn an_update_without_flags_is_verified_but_sets_no_update_status() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", &format!("docker service create -q --name web {TIMECHECK}"));
    let result = lab.run("m1", "docker service update web");
    assert_eq!((result.status, result.stderr.as_str()), (0, ""));
    assert!(result.took >= Duration::from_secs(5), "verification takes 5 s: {:?}", result.took);
    assert_eq!(lab.ok("m1", "docker service inspect --format '{{json .UpdateStatus}}' web"), "null\n");
}

#[test]
fn removing_a_missing_setting_succeeds_for_a_service_but_fails_for_a_node() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", &format!("docker service create -q --name web --publish 8020:80 {TIMECHECK}"));
    for flags in ["--label-rm nosuch", "--constraint-rm nosuch", "--secret-rm nosuch", "--publish-rm 8020"] {
        assert_eq!(lab.ok("m1", &format!("docker service update -d {flags} web")), "web\n");
    }
    assert_eq!(lab.ok("m1", "docker service ls --format '{{.Ports}}'"), "*:8020->80/tcp\n");
    assert_eq!(
        lab.stderr_of_failure("m1", "docker node update --label-rm nosuch m1"),
        "key nosuch doesn't exist in node's labels\n"
    );
}

#[test]
fn image_digests_appear_only_with_no_trunc() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.ok("m1", "docker service create -q --name web nginx:1.25");
    assert_eq!(lab.ok("m1", "docker service ls --format '{{.Image}}'"), "nginx:1.25\n");
    assert_eq!(lab.ok("m1", "docker service ps --format '{{.Image}}' web"), "nginx:1.25\n");
    assert!(first_task_image(&mut lab, "web").starts_with("nginx:1.25@sha256:"));
    // In Docker 29.7.2, an update does not resolve the tag to a digest.
    lab.ok("m1", "docker service update -q --image nginx:1.26 web");
    assert_eq!(first_task_image(&mut lab, "web"), "nginx:1.26");
}
