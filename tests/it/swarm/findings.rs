//! What surprised those who recorded real swarms (the "surprising findings" 1-19 of Docker 20.10.24, which 29.7.2 did not
//! contradict), as far as no other test holds it: each is built here. The numbers are theirs.

use crate::support::lab::{Lab, Ran};
use swarmlab::engine::Duration;
use swarmlab::swarm::world::DataCentre;

const IMAGE: &str = "diamol/ch12-timecheck:1.0";

fn ok(lab: &mut Lab, line: &str) -> String {
    let ran = lab.run("m1", line);
    assert_eq!((ran.err.as_str(), ran.status), ("", 0), "{line}\n{}", ran.out);
    ran.out
}

fn refused(lab: &mut Lab, line: &str) -> String {
    let Ran { status, err, out, .. } = lab.run("m1", line);
    assert_ne!(status, 0, "{line}\n{out}");
    err
}

/// The column of a task's table, of its first row.
fn first(lab: &mut Lab, service: &str, field: &str) -> String {
    let all = ok(lab, &format!("docker service ps --no-trunc --format '{{{{.{field}}}}}' {service}"));
    all.lines().next().unwrap_or_default().to_owned()
}

#[test]
fn finding_01_a_scale_down_is_seen_in_what_runs() {
    let mut lab = Lab::swarm(1, 1, 2);
    ok(
        &mut lab,
        &format!("docker service create -q --name web --replicas 8 {IMAGE}; docker service scale -d web=5; wait 1s"),
    );
    assert_eq!(ok(&mut lab, "docker service ls --format '{{.Replicas}}'"), "8/5\n");
    assert!(ok(&mut lab, "docker service ps --format '{{.DesiredState}}' web").contains("Remove"));
}

#[test]
fn finding_05_a_rollback_to_a_secret_that_is_gone_fails_and_pauses() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(&mut lab, "echo -n one | docker secret create pw-v1 -; echo -n two | docker secret create pw-v2 -");
    let service = "--stop-grace-period 1s --secret source=pw-v1,target=pw";
    ok(&mut lab, &format!("docker service create -q --name sec --replicas 2 {service} {IMAGE}"));
    ok(&mut lab, "docker service update -q --secret-rm pw-v1 --secret-add source=pw-v2,target=pw sec");
    assert_eq!(
        refused(&mut lab, "docker service update -q --secret-add source=pw-v2,target=pw sec"),
        "Error response from daemon: rpc error: code = InvalidArgument desc = secret references 'pw-v2' and 'pw-v2' have a conflicting target: 'pw'\n"
    );
    let id = ok(&mut lab, "docker secret inspect --format '{{.ID}}' pw-v1");
    ok(&mut lab, "docker secret rm pw-v1");
    let paused = refused(&mut lab, "docker service rollback -q sec");
    let text = "service rollback paused: update paused due to failure or early termination of task ";
    assert!(paused.starts_with(text), "{paused}");
    assert_eq!(ok(&mut lab, "docker service inspect --format '{{.UpdateStatus.State}}' sec"), "rollback_paused\n");
    let errors = ok(&mut lab, "docker service ps --no-trunc --format '{{.Error}}' sec");
    let error = format!(
        "\"starting container failed: unable to get secret from secret store: secret {} not found\"",
        id.trim()
    );
    assert!(errors.lines().any(|line| line == error), "{errors}");
}

#[test]
fn finding_06_an_update_without_any_flag_is_one() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(&mut lab, &format!("docker service create -q --name web {IMAGE}"));
    let ran = lab.run("m1", "docker service update web");
    assert_eq!((ran.status, ran.err.as_str()), (0, ""));
    assert!(ran.took >= Duration::from_secs(5), "it is verified for 5 s all the same: {:?}", ran.took);
    assert_eq!(ok(&mut lab, "docker service inspect --format '{{json .UpdateStatus}}' web"), "null\n");
}

#[test]
fn finding_07_what_is_not_there_can_be_removed_from_a_service_but_not_from_a_node() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(&mut lab, &format!("docker service create -q --name web --publish 8020:80 {IMAGE}"));
    for flags in ["--label-rm nosuch", "--constraint-rm nosuch", "--secret-rm nosuch", "--publish-rm 8020"] {
        assert_eq!(ok(&mut lab, &format!("docker service update -d {flags} web")), "web\n");
    }
    assert_eq!(ok(&mut lab, "docker service ls --format '{{.Ports}}'"), "*:8020->80/tcp\n");
    assert_eq!(
        refused(&mut lab, "docker node update --label-rm nosuch m1"),
        "key nosuch doesn't exist in node's labels\n"
    );
}

#[test]
fn finding_13_an_init_that_fails_leaves_a_swarm_behind() {
    let mut lab = Lab::of(DataCentre::swarm(1, 1, 0));
    ok(&mut lab, "docker swarm leave --force");
    let text = "error updating cluster settings: rpc error: code = InvalidArgument desc = minimum certificate expiry time is: 1h0m0s";
    assert_eq!(
        refused(&mut lab, "docker swarm init --cert-expiry 5m"),
        format!("Error response from daemon: {text}\n")
    );
    assert_eq!(ok(&mut lab, "docker info --format '{{.Swarm.LocalNodeState}}'"), "active\n");
    for flags in ["--task-history-limit -1", "--advertise-addr 1.2.3.4"] {
        ok(&mut lab, &format!("docker swarm leave --force; docker swarm init {flags}"));
    }
    ok(&mut lab, "docker swarm init --force-new-cluster");
}

#[test]
fn finding_14_a_container_with_another_name_is_the_swarms_no_more() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(&mut lab, &format!("docker service create -q --name web {IMAGE}"));
    ok(&mut lab, "docker rename $(docker ps -q) foo; docker service rm web; wait 30s");
    assert_eq!(ok(&mut lab, "docker ps --format '{{.Names}}'"), "foo\n");
}

#[test]
fn finding_15_what_is_left_of_a_stack_for_a_while() {
    let mut lab = Lab::swarm(1, 1, 0);
    let file = format!(
        "services:\n  web:\n    image: {IMAGE}\n    deploy:\n      update_config: {{delay: 2s, failure_action: rollback}}\n"
    );
    ok(&mut lab, &format!("cat > shop.yml <<'EOF'\n{file}EOF"));
    lab.run("m1", "docker stack deploy -d=false -c shop.yml shop");
    // What the file leaves out of an update's settings is shown as the engine takes it.
    let shown = ok(&mut lab, "docker service inspect --pretty shop_web");
    let settings = "UpdateConfig:\n Parallelism:\t1\n Delay:\t\t2s\n On failure:\trollback\n Monitoring Period: 5s\n Max failure ratio: 0\n Update order:      stop-first\n";
    assert!(shown.contains(settings), "{shown}");
    let id = ok(&mut lab, "docker service inspect --format '{{.ID}}' shop_web");
    ok(&mut lab, "docker stack rm shop");
    assert_eq!(ok(&mut lab, "docker stack ps --format '{{.Name}}' shop"), format!("{}.1\n", id.trim()));
    assert_eq!(ok(&mut lab, "docker network ls --format '{{.Name}}' | grep shop"), "shop_default\n");
    ok(&mut lab, "wait 30s");
    assert_eq!(refused(&mut lab, "docker stack ps shop"), "nothing found in stack: shop\n");
    assert_eq!(lab.run("m1", "docker stack rm shop").status, 0);
}

#[test]
fn finding_17_the_first_slot_of_a_job_is_nought() {
    let mut lab = Lab::swarm(1, 1, 0);
    let job = "docker service create -q --name job --mode replicated-job --replicas 5 --max-concurrent 2";
    ok(&mut lab, &format!("{job} {IMAGE} sh -c 'echo hi; sleep 1'"));
    assert_eq!(ok(&mut lab, "docker service ls --format '{{.Replicas}}'"), "0/2 (5/5 completed)\n");
    let node = ok(&mut lab, "docker node inspect --format '{{.ID}}' self");
    let names = ok(&mut lab, "docker service ps --format '{{.Name}}' job | sort");
    assert!(names.lines().any(|name| name == format!("job.{}", node.trim())), "{names}");
    let logs = ok(&mut lab, "docker service logs job");
    assert!(logs.lines().any(|line| line.starts_with("job.0.") && line.ends_with("| hi")), "{logs}");
    assert!(
        ok(&mut lab, "docker service inspect --pretty job").contains("\nService Mode:\t\n")
            || ok(&mut lab, "docker service inspect --pretty job").contains("\nService Mode:\n")
    );
    ok(&mut lab, "docker service scale -d job=5; wait 20s");
    assert_eq!(ok(&mut lab, "docker service ps -q job").lines().count(), 10, "it has run again");
}

#[test]
fn finding_18_digests_are_seen_only_where_nothing_is_cut() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(&mut lab, "docker service create -q --name web nginx:1.25");
    assert_eq!(ok(&mut lab, "docker service ls --format '{{.Image}}'"), "nginx:1.25\n");
    assert_eq!(ok(&mut lab, "docker service ps --format '{{.Image}}' web"), "nginx:1.25\n");
    assert!(first(&mut lab, "web", "Image").starts_with("nginx:1.25@sha256:"));
    // Difference 2 of 29.7.2: an update resolves no tag.
    ok(&mut lab, "docker service update -q --image nginx:1.26 web");
    assert_eq!(first(&mut lab, "web", "Image"), "nginx:1.26");
}

/// Also seen with 29.7.2: a network gets the subnet of one that was removed while its containers are still being stopped.
#[test]
fn a_subnet_that_is_still_in_use_on_the_node_is_refused_there() {
    let mut lab = Lab::swarm(1, 1, 0);
    ok(
        &mut lab,
        &format!("docker network create -d overlay n1; docker service create -q --name old --network n1 {IMAGE}"),
    );
    ok(&mut lab, "docker service rm old; docker network rm n1; docker network create -d overlay n2");
    let ran = lab.run("m1", &format!("docker service create -q --name new --network n2 {IMAGE}"));
    assert!(ran.status == 0 && ran.took > Duration::from_secs(12), "{ran:?}");
    let errors = ok(&mut lab, "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' new");
    let text = "\"invalid pool request: Pool overlaps with other one on this address space\"";
    assert!(errors.lines().any(|line| line.starts_with("Rejected ") && line.ends_with(text)), "{errors}");
}
