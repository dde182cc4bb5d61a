//! A standalone container needs the managers each time it joins an overlay network.

use super::{assert_fails, assert_has, field, lab_after};

const POLLER: &str = "docker network create -d overlay --attachable net
    on w1
    docker run -q -d --name poll --restart unless-stopped --network net alpine sh -c 'sleep 30; exit 1'";
const STATE: &str = "docker inspect poll -f '{{.State.Status}} {{.RestartCount}}'";

#[test]
fn only_an_active_node_attaches_containers() {
    assert_has(&field("attach-on-paused-node").stderr, "attaching to network failed");
    let mut lab = lab_after(
        "docker network create -d overlay --attachable net; docker node update --availability drain m1",
        0,
        0,
    );
    let run = "docker run --network net alpine true";
    assert_fails(&mut lab, run, "attaching to network failed");
    lab.run("docker node update --availability active m1").unwrap();
    lab.run(run).unwrap();
}

#[test]
fn a_restart_without_a_manager_is_final() {
    assert!(field("restart-without-manager").stdout.lines().any(|line| line == "exited"));
    let mut lab = lab_after(POLLER, 1, 0);
    lab.run("partition m1 | w1; wait 1m; heal; wait 1m").unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "exited 1\n");
    lab.run("ssh m1 docker network rm net").unwrap();
}

#[test]
fn a_restart_with_a_manager_gets_a_new_attachment() {
    let mut lab = lab_after(POLLER, 1, 0);
    lab.run("wait 75s").unwrap();
    assert_eq!(lab.run(STATE).unwrap(), "running 2\n");
    lab.run("ssh m1 docker run --network net alpine sh -c \"'sleep 1; ping -c 1 poll'\"").unwrap();
}

#[test]
fn a_restart_waits_for_a_manager_that_returns_in_time() {
    for (command, state) in [("true", "running 1\n"), ("docker stop poll", "exited 1\n")] {
        let mut lab = lab_after(POLLER, 1, 0);
        lab.run(&format!("wait 10s; partition m1 | w1; wait 22s; {command}; heal; wait 25s")).unwrap();
        assert_eq!(lab.run(STATE).unwrap(), state);
    }
}
