//! Full, exhausted and slow disks.

use swarmlab::Lab;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::session::Session;

const ON_W1: &str = "docker service create -d --name web --constraint node.hostname==w1 nginx";
const RUNS: &str = r#"services["web"].running == 1"#;
const WRITE: &str = "docker node update --label-add a=b m1";

fn assert_no_space(lab: &mut Lab, command: &str) {
    let output = lab.run(&format!("! {command} 2>&1")).unwrap();
    assert!(output.contains("no space left on device"), "{command}: {output}");
}

#[test]
fn managers_with_full_disks_keep_their_leader_and_commit_writes() {
    for (managers, full) in [(1, "m1"), (3, "m1"), (3, "m3"), (3, "m1 m2 m3")] {
        let mut lab = Lab::new(managers, 1);
        lab.run(&format!("for host in {full}; do disk $host full; done; {WRITE}; {ON_W1}; wait 90s")).unwrap();
        lab.check(&format!(r#"raft.leader == "m1" && nodes.all(n, n.status == "ready") && {RUNS}"#)).unwrap();
        assert_eq!(lab.run("docker info -f '{{.Swarm.LocalNodeState}}'").unwrap(), "active\n");
        assert_eq!(lab.assumptions().len(), 1);
    }
}

#[test]
fn an_exhausted_log_stops_a_manager_until_space_is_freed() {
    let mut lab = Lab::new(1, 0);
    lab.run(&format!("disk m1 exhausted; ! {WRITE}; wait 1m; ! {WRITE}")).unwrap();
    assert_no_space(&mut lab, "docker volume create data");
    lab.run(&format!("heal all; wait 1m; disk m1 full; {WRITE}")).unwrap();
}

#[test]
fn a_full_disk_refuses_what_is_new_and_keeps_what_exists() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker run -d --name old nginx; docker volume create old; disk m1 full").unwrap();
    let commands = [
        "run -d nginx",
        "create --name new nginx",
        "run -d httpd",
        "pull redis:7",
        "volume create new",
        "commit old copy",
    ];
    let inventory = "docker ps -aq; docker images -q; docker volume ls -q";
    let before = lab.run(inventory).unwrap();
    for command in commands {
        assert_no_space(&mut lab, &format!("docker {command}"));
    }
    assert_eq!(lab.run(inventory).unwrap(), before);
    lab.run("docker pull nginx; docker volume create old; docker exec old true; disk m1 ok").unwrap();
    for command in commands {
        lab.run(&format!("docker {command}")).unwrap();
    }
}

#[test]
fn a_disk_that_fills_during_a_pull_rejects_the_task() {
    let mut lab = Lab::new(1, 1);
    lab.run(&format!("{ON_W1}; wait 1s; disk w1 full; wait 20s")).unwrap();
    assert_eq!(lab.run("ssh w1 docker images -aq; ssh w1 docker ps -aq").unwrap(), "");
    lab.run("disk w1 ok").unwrap();
    lab.eventually(RUNS, "20s").unwrap();
}

#[test]
fn a_slow_disk_delays_new_containers_on_a_ready_worker() {
    let mut lab = Lab::new(1, 1);
    lab.run(&format!("disk w1 slow=60s; {ON_W1}; wait 50s")).unwrap();
    lab.check(r#"nodes["w1"].status == "ready" && services["web"].running == 0"#).unwrap();
    for question in ["why", "why web", "why web.1", "why w1"] {
        let answer = lab.run(question).unwrap();
        assert!(answer.contains("disk w1 ok"), "{question}: {answer}");
    }
    lab.eventually(RUNS, "20s").unwrap();
    let start = lab.now();
    lab.run("ssh w1 docker run -d nginx").unwrap();
    assert!(lab.now() - start > Duration::from_secs(59));
}

#[test]
fn a_repair_releases_the_containers_that_wait_for_the_disk() {
    let mut lab = Lab::new(1, 1);
    lab.run(&format!("disk w1 slow=5m; {ON_W1}; wait 30s; disk w1 ok")).unwrap();
    lab.eventually(RUNS, "2s").unwrap();
    assert_eq!(lab.run("wait 6m; ssh w1 docker ps -aq").unwrap().lines().count(), 1);
}

#[test]
fn a_manager_that_restarts_for_lack_of_space_never_counts_for_the_margin() {
    let mut lab = Lab::new(3, 0);
    lab.run(&format!("disk m1 exhausted; ! {WRITE}; on m2; wait 20s")).unwrap();
    let mut untraced = Session::clone(lab.session());
    untraced.keep_trace(false);
    for _ in 0..40 {
        untraced.run(untraced.world().now() + Duration::from_millis(500), |_| true);
        let answer = untraced.diagnose("").unwrap().to_string();
        assert!(!answer.contains("available (3 of 3"), "{answer}");
    }
}

#[test]
fn only_ok_frees_a_disk() {
    for faults in
        ["disk m1 full; disk m1 slow=1s", "disk m1 slow=1s; disk m1 full", "disk m1 exhausted; disk m1 slow=0s"]
    {
        let mut lab = Lab::new(1, 0);
        lab.run(faults).unwrap();
        assert_no_space(&mut lab, "docker volume create data");
        lab.run("heal all; docker volume create data").unwrap();
    }
    let mut lab = Lab::new(1, 0);
    lab.run("disk m1 full; disk m1 slow=1s").unwrap();
    let start = lab.now();
    lab.run(WRITE).unwrap();
    assert!(lab.now() - start >= Duration::from_secs(1));
}
