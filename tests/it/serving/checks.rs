//! A check does not pass during the failure that it describes.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use swarmlab::Lab;

pub fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("serving-{name}"));
    sandbox.copy_in(&root().join("tests/cases/serving"), ".");
    sandbox
}

/// The exit status, and the kinds of the warnings.
fn run(sandbox: &Sandbox, arguments: &str) -> (i32, Vec<String>) {
    let result = sandbox.run(&format!("run {arguments} --json -"), "");
    let report: Value = result.stdout.parse().expect(&result.stderr);
    let kinds = report["warnings"].as_array().unwrap().iter().map(|it| it["kind"].as_str().unwrap().to_owned());
    (result.status.unwrap(), kinds.collect())
}

#[test]
#[ignore = "slow"]
fn answer_is_not_ok_while_a_proxy_has_no_backend() {
    let sandbox = cases("answer");
    assert_eq!(run(&sandbox, "answer.toml"), (1, vec![]));
    assert_eq!(run(&sandbox, "bad-gateway.toml"), (1, vec![]));
    sandbox.edit("bad-gateway.toml", "\"30s\"", "\"2m\"");
    sandbox.edit("bad-gateway.toml", "\"ok\"", "\"error\"");
    assert_eq!(run(&sandbox, "bad-gateway.toml"), (0, vec![]));
}

#[test]
fn a_watched_answer_notices_what_traefik_finds_at_its_next_poll() {
    let mut lab = Lab::new(1, 1);
    lab.put_file("stack.yml", include_str!("../../cases/serving/sound-traefik.yml"));
    lab.run("docker stack deploy -d -c stack.yml app; wait 1m").unwrap();
    for (flag, answer) in [("--label-rm traefik.enable", "error"), ("--label-add traefik.enable=true", "ok")] {
        lab.run(&format!("docker service update -d {flag} app_site")).unwrap();
        lab.eventually(&format!("answer('m1', 80) == '{answer}'"), "16s").unwrap();
        lab.run("wait 20s").unwrap();
    }
}

#[test]
#[ignore = "slow"]
fn only_a_successful_request_ends_an_outage() {
    assert_eq!(run(&cases("poisson"), "random-clients.toml --seed 1").0, 1);
    let mut lab = Lab::new(1, 0);
    let summary = lab.run("(load http://m1/ rate=6/m for=30s) || true").unwrap();
    assert!(summary.contains("3 refused"), "{summary}");
    lab.run("wait 1m; (load http://m1/ rate=1/s for=2s) || true").unwrap();
    assert_eq!(lab.session().world().requests().outages.len(), 1);
    lab.run("docker service create -q --name web -p 80:80 nginx; load http://m1/ rate=1/s for=1s").unwrap();
    lab.run("docker service rm web; wait 1m; (load http://m1/ rate=1/s for=1s) || true").unwrap();
    assert_eq!(lab.session().world().requests().outages.len(), 2);
    lab.check("requests.longest_outage > 80 && requests.longest_outage < 95").unwrap();
}

#[test]
fn an_always_that_ends_unknown_does_not_pass_strictly() {
    let sandbox = cases("unknown");
    assert_eq!(run(&sandbox, "ends-unknown.toml").0, 3);
    assert_eq!(run(&sandbox, "ends-unknown.toml --set strict=false"), (0, vec!["no_data".into()]));
}

#[test]
fn an_election_is_only_a_note_which_quiet_output_and_junit_show() {
    let sandbox = cases("note");
    sandbox.edit("ends-unknown.toml", "kill m2; kill m3; wait 25s; kill w1; kill w2", "kill m1");
    let quiet = sandbox.ok("run ends-unknown.toml --quiet --junit junit.xml", "");
    assert!(quiet.contains("unknown for"), "{quiet}");
    let junit = sandbox.read("junit.xml");
    let case = junit.lines().find(|line| line.contains("name=\"half of the replicas run\"")).unwrap();
    assert!(case.contains("<system-out>") && case.contains("unknown for") && case.ends_with("</testcase>"), "{junit}");
}

#[test]
fn a_missing_port_is_not_skipped_like_an_election() {
    let sandbox = cases("missing");
    let gap = "docker service update -d --publish-rm 80 web; wait 10s; docker service rollback -d web";
    sandbox.edit("ends-unknown.toml", "kill m2; kill m3; wait 25s; kill w1; kill w2", gap);
    sandbox.edit("ends-unknown.toml", "live * 2 >= services[\"web\"].replicas", "ports[0].published == 80");
    assert_eq!(run(&sandbox, "ends-unknown.toml"), (1, vec!["no_data".into()]));
}

#[test]
#[ignore = "slow"]
fn a_digest_does_not_hide_an_image() {
    let sandbox = cases("digest");
    let scenario = sandbox.read("old-image.toml");
    for (test, warnings) in [
        ("c.image == \"nginx:1.26\"", vec!["invalid_comparison".to_owned()]),
        ("c.image.endsWith(\":1.26\")", vec!["invalid_comparison".into()]),
        ("c.image_name == \"nginx\"", vec!["unknown_name".into()]),
        ("c.image_name == \"nginx:1.26\"", vec![]),
    ] {
        sandbox.write("old-image.toml", &scenario.replace("c.image == \"nginx:1.26\"", test));
        assert_eq!(run(&sandbox, "old-image.toml"), (1, warnings), "{test}");
    }
}

#[test]
fn a_stack_file_in_place_of_a_scenario_gets_one_error() {
    let sandbox = cases("yaml");
    for command in [
        "run",
        "sweep --seeds 1..2",
        "check",
        "play --plain",
        "why",
        "compare --policy swarm --policy binpack",
        "new x --from",
    ] {
        let result = sandbox.run(&format!("{command} eight.yml"), "");
        assert_eq!(result.status, Some(2), "{command}");
        assert!(result.stderr.contains("swarmlab drill eight.yml"), "{command}: {}", result.stderr);
        assert_eq!(result.stderr.trim().lines().count(), 1, "{command}: {}", result.stderr);
    }
}

#[test]
fn an_update_that_waits_for_its_own_host_port_is_not_called_stuck() {
    let mut lab = Lab::new(1, 0);
    lab.run("docker service create -q --name web --mode global -p mode=host,published=80,target=80 busybox httpd -f")
        .unwrap();
    let answer = lab.run("docker service update -d --force web; wait 3s; why").unwrap();
    assert!(!answer.contains("stuck") && !answer.contains("--mode global"), "{answer}");
    lab.eventually("services['web'].update.state == 'completed'", "1m").unwrap();
}

#[test]
fn the_verdict_reaches_an_address_that_only_the_proxy_still_has() {
    let mut lab = Lab::new(1, 0);
    let stack = include_str!("../../cases/serving/sound-traefik.yml").replacen("replicas: 2", "replicas: 1", 1);
    lab.put_file("stack.yml", &stack.replace("command: [", "command: [--providers.swarm.refreshseconds=100, "));
    lab.run("docker stack deploy -d -c stack.yml app; wait 110s; docker service scale -d app_site=1; wait 10s")
        .unwrap();
    for _ in 0..2 {
        let answer = lab.run("curl -s -m 1 m1 > /dev/null; why").unwrap();
        assert!(answer.contains("partly serving"), "{answer}");
    }
}

#[test]
fn a_service_that_is_down_does_not_hide_one_that_partly_serves() {
    let mut lab = Lab::new(1, 1);
    lab.run("docker service create -q --name both --mode global -p 80:80 nginx").unwrap();
    lab.run("docker service create -q --name closed --constraint node.role==manager -p 81:81 nginx").unwrap();
    let answer = lab.run("kill w1; why").unwrap();
    let verdict = answer.lines().find(|line| line.contains("partly serving")).expect(&answer);
    assert!(verdict.contains("closed") && verdict.contains("both"), "{answer}");
}

#[test]
fn a_node_that_boots_without_a_leader_is_not_said_to_wait_for_gossip() {
    let mut lab = Lab::new(3, 1);
    lab.run("docker service create -q --name web --constraint node.hostname==m1 -p 80:80 nginx").unwrap();
    let answer = lab.run("kill m2; kill m3; kill w1; wait 30s; boot w1; wait 30s; curl -s w1; why request").unwrap();
    assert!(answer.contains("leader") && !answer.contains("propagating"), "{answer}");
}

#[test]
fn a_port_for_browsers_is_served_only_by_http() {
    for (ports, image, answer) in [
        ("80:9000", "php:8-fpm", "empty"),
        ("8080:6379", "redis:7", "empty"),
        ("9000:9000", "php:8-fpm", "ok"),
        ("8080:80", "nginx", "ok"),
    ] {
        let (port, _) = ports.split_once(':').unwrap();
        let mut lab = Lab::new(1, 0);
        lab.run(&format!("docker service create -q --name app -p {ports} {image}")).unwrap();
        lab.check(&format!("answer('m1', {port}) == '{answer}'")).unwrap();
        lab.run(&format!("(load http://m1:{port}/ rate=5/s for=2s) || true")).unwrap();
        assert_eq!(lab.session().world().requests().failed, if answer == "ok" { 0 } else { 10 }, "{ports}");
    }
}
