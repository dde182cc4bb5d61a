//! `docker events` and its attributes. Sources: moby `daemon/events.go`, `daemon/events/filter.go`, `daemon/health.go`,
//! `daemon/network.go` and `daemon/volumes_unix.go`.

use crate::support::cluster::TestCluster;
use swarmlab::internals::engine::Duration;

fn ok(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!((result.stderr.as_str(), result.status), ("", 0), "{line}\n{}", result.stdout);
    result.stdout
}

/// The type, action and attributes of each matching event, up to the last full second.
fn events_matching(lab: &mut TestCluster, filters: &str) -> Vec<String> {
    let format = "{{.Type}} {{.Action}} {{.Actor.Attributes}}";
    let text = ok(lab, &format!("docker events --since 1h --until 0s {filters} --format '{format}'"));
    text.lines().map(str::to_owned).collect()
}

fn assert_events(lab: &mut TestCluster, filters: &str, expected: &[&str]) {
    assert_eq!(events_matching(lab, filters), expected, "{filters}");
}

#[test]
fn a_promotion_reports_the_old_and_new_role() {
    let mut lab = TestCluster::swarm(1, 1, 1);
    let before = events_matching(&mut lab, "--filter node=w1").len();
    ok(&mut lab, "docker node promote w1; wait 5s");
    let after = events_matching(&mut lab, "--filter node=w1").split_off(before);
    assert_eq!(after[..2], ["node update map[name:w1]", "node update map[name:w1 role.new:manager role.old:worker]"]);
}

#[test]
fn network_and_service_events_have_minimal_attributes() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker network create -d overlay front; docker service create -q --name web nginx:1.25");
    ok(&mut lab, "docker service update -q --env-add A=1 web; docker service update -d --label-add a=b web; wait 1s");
    for event in events_matching(&mut lab, "--filter scope=swarm --filter network=front") {
        assert!(event.ends_with(" map[name:front]"), "{event}");
    }
    let updates = events_matching(&mut lab, "--filter scope=swarm --filter service=web");
    assert!(
        updates.contains(&"service update map[name:web updatestate.new:completed updatestate.old:updating]".into())
    );
    assert_eq!(updates.last().map(String::as_str), Some("service update map[name:web]"));
}

/// A node's engine also reports what tasks cause: creating and destroying the network, mounting volumes, and sending
/// the image's stop signal.
#[test]
fn a_task_causes_network_volume_and_kill_events() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker network create -d overlay front");
    let mount = "--mount type=volume,src=data,dst=/d";
    ok(&mut lab, &format!("docker service create -q --name web --network front {mount} nginx:1.25"));
    ok(&mut lab, "docker service rm web; wait 30s");
    assert_events(
        &mut lab,
        "--filter scope=local --filter network=front --filter event=create --filter event=destroy",
        &["network create map[name:front type:overlay]", "network destroy map[name:front type:overlay]"],
    );
    let volumes: Vec<String> = events_matching(&mut lab, "--filter volume=data");
    let id = regex::Regex::new("[0-9a-f]{64}").expect("a pattern");
    let volumes: Vec<_> = volumes.iter().map(|event| id.replace(event, "ID")).collect();
    assert_eq!(
        volumes,
        [
            "volume create map[driver:local]",
            "volume mount map[container:ID destination:/d driver:local propagation: read/write:true]",
            "volume unmount map[container:ID driver:local]",
        ]
    );
    let signal = "docker events --since 1h --until 0s --filter event=kill --format '{{.Actor.Attributes.signal}}'";
    assert_eq!(ok(&mut lab, signal), "3\n");
}

/// Each probe is an exec, and a following client sees it as it happens.
#[test]
fn health_probes_cause_exec_events() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    ok(&mut lab, "docker service create -q --name web --health-cmd true --health-interval 2s nginx:1.25");
    ok(&mut lab, "wait 10s");
    let events = events_matching(&mut lab, "--filter container=web --filter scope=local");
    let actions: Vec<&str> = events.iter().map(|event| event.split(" map[").next().unwrap_or_default()).collect();
    let probe =
        ["container exec_create: /bin/sh -c true", "container exec_start: /bin/sh -c true", "container exec_die"];
    assert_eq!(actions[..2], ["container create", "container start"]);
    assert_eq!(actions[2..5], probe);
    assert_eq!(actions[5], "container health_status: healthy");
    assert_eq!(actions[6..9], probe);
    assert!(events[4].contains(" execID:") && events[4].contains(" exitCode:0 "), "{}", events[4]);
    lab.begin("m1", "docker events --filter event=exec_die --format '{{.Action}}'");
    lab.pass(Duration::from_secs(7));
    let terminal = lab.terminal("m1");
    let printed: String = lab.session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect();
    assert_eq!(printed, "exec_die\n".repeat(3));
    lab.interrupt("m1");
    lab.pass(Duration::from_secs(1));
    // The daemon keeps the last 256 events, including those of probes.
    ok(&mut lab, "wait 10m");
    assert_eq!(events_matching(&mut lab, "").len(), 256);
    ok(&mut lab, "docker service rm web; wait 20s");
    let last = events_matching(&mut lab, "--filter container=web --filter scope=local");
    assert!(last.iter().rev().take(5).any(|event| event.starts_with("container exec_die")), "{last:?}");
}

#[test]
fn exec_events_include_the_command_line() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker run -d --name c1 nginx:alpine; docker exec c1 true; docker exec c1 ls /etc; wait 1s");
    let events = events_matching(&mut lab, "--filter event=exec_create");
    let actions: Vec<&str> = events.iter().map(|event| event.split("map[").next().unwrap_or_default()).collect();
    assert_eq!(actions, ["container exec_create: true  ", "container exec_create: ls /etc "]);
    // A container filter does not match the container's network events.
    let events = events_matching(&mut lab, "--filter container=c1");
    assert!(!events.is_empty() && events.iter().all(|event| event.starts_with("container ")), "{events:?}");
}
