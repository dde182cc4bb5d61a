//! What survives when swarm mode restarts while the daemon keeps running.

use swarmlab::Lab;

/// Stops swarm mode on m3 with a failed Raft write. It restarts a few seconds later.
const FAIL_M3: &str = "disk m3 exhausted; docker node update --label-add a=b w1; wait 3s; disk m3 ok";

const ON_M3: &str = "-d --constraint node.hostname==m3";

fn lab_after(script: &str) -> Lab {
    let mut lab = Lab::new(3, 1);
    lab.run(script).unwrap();
    lab
}

fn fail_m3(lab: &mut Lab) {
    let boot = |lab: &Lab| lab.session().world().hosts()[2].boot;
    let before = boot(lab);
    lab.run(FAIL_M3).unwrap();
    assert!(boot(lab) > before, "swarm mode did not stop");
}

#[test]
fn health_checks_continue() {
    let create = format!("docker service create {ON_M3} --health-cmd true --health-interval 10s");
    let mut lab = lab_after(&format!("{create} --name early nginx; wait 40s; {create} --name late nginx; wait 2s"));
    lab.check(r#"tasks.exists(t, t.service == "late" && t.state == "starting")"#).unwrap();
    fail_m3(&mut lab);
    lab.run("wait 1m").unwrap();
    lab.check(r#"tasks.size() == 2 && tasks.all(t, t.state == "running")"#).unwrap();
    lab.check(r#"truth.containers.size() == 2 && truth.containers.all(c, c.health == "healthy")"#).unwrap();

    lab.run("unhealthy early.1").unwrap();
    lab.eventually(r#"tasks.exists(t, t.service == "early" && t.desired == "shutdown")"#, "1m").unwrap();
}

#[test]
fn the_new_agent_reports_a_started_container_as_running_without_waiting_for_its_health() {
    let health = "--health-cmd true --health-interval 5m";
    let mut lab = lab_after(&format!("docker service create {ON_M3} --name web {health} nginx; wait 10s"));
    fail_m3(&mut lab);
    lab.eventually(r#"services["web"].running == 1"#, "1m").unwrap();
    lab.check(r#"truth.containers[0].health == "starting""#).unwrap();
}

#[test]
fn a_pull_by_a_client_completes() {
    let mut lab = lab_after("image big:1 pull=20s");
    lab.spawn("ssh m3 docker pull big:1").unwrap();
    fail_m3(&mut lab);
    assert!(lab.run("wait 30s; ssh m3 docker images --format '{{.Repository}}'").unwrap().contains("big"));
}

#[test]
fn restart_policies_continue() {
    let mut lab = lab_after("ssh m3 docker run -d --name app --restart always alpine sh -c 'sleep 1; exit 1'; wait 1m");
    let restarts = |lab: &mut Lab| -> u32 {
        lab.run("ssh m3 docker inspect -f '{{.RestartCount}}' app").unwrap().trim().parse().unwrap()
    };
    fail_m3(&mut lab);
    let before = restarts(&mut lab);
    lab.run("wait 3m").unwrap();
    assert!(restarts(&mut lab) >= before + 2);
}

#[test]
fn a_stopped_container_on_an_overlay_network_stays_stopped() {
    let mut lab = lab_after(
        "docker network create -d overlay --attachable app
        ssh m3 docker run -d --name app --restart always --network app nginx; ssh m3 docker stop app",
    );
    fail_m3(&mut lab);
    assert_eq!(lab.run("wait 1m; ssh m3 docker inspect -f '{{.State.Status}}' app").unwrap(), "exited\n");
}

#[test]
fn a_starting_daemon_serves_its_api_when_swarm_mode_fails() {
    let mut lab =
        lab_after("kill m3 daemon; docker node update --label-add a=b w1; disk m3 exhausted; boot m3; wait 30s");
    lab.set_timeout("5s").unwrap();
    assert_eq!(lab.run("ssh m3 docker ps -q").unwrap(), "");
}

#[test]
fn a_manager_that_started_on_a_full_disk_recovers_when_there_is_space() {
    let mut lab =
        lab_after("kill m3 daemon; docker node update --label-add a=b w1; disk m3 exhausted; boot m3; wait 30s");
    lab.run("disk m3 ok").unwrap();
    lab.eventually(r#"nodes["m3"].status == "ready" && nodes["m3"].reachability == "reachable""#, "1m").unwrap();
}
