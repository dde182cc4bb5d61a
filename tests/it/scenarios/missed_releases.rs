//! A release that does not arrive is a warning, unless the scenario shows that it was meant, or a fault has stopped it.

use crate::support::sandbox::Sandbox;
use crate::support::{root, sample};
use serde_json::Value;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("missed-{name}"));
    sandbox.copy_in(&root().join("tests/cases/missed-releases"), ".");
    sandbox
}

fn json(sandbox: &Sandbox, line: &str) -> (Option<i32>, Value) {
    let result = sandbox.run(&format!("{line} --json -"), "");
    (result.status, serde_json::from_str(&result.stdout).unwrap_or_else(|_| panic!("{line}: {}", result.stderr)))
}

/// The number of entries about releases under a key of a report.
fn count(report: &Value, key: &str) -> usize {
    let report = report.get("scenarios").map_or(report, |scenarios| &scenarios[0]);
    report[key].as_array().unwrap().iter().filter(|entry| entry["kind"] == "failed_release").count()
}

#[test]
#[ignore = "slow"]
fn a_strict_run_fails_if_its_release_never_ran() {
    let sandbox = cases("zero");
    let mut settings = Vec::new();
    for action in ["rollback", "pause", "continue"] {
        for order in ["start-first", "stop-first"] {
            for detach in [false, true] {
                settings.push(format!("--set action={action} --set order={order} --set detach={detach}"));
            }
        }
    }
    for setting in sample(settings, 5) {
        let (status, report) = json(&sandbox, &format!("run zero.toml {setting}"));
        assert_eq!(
            (status, count(&report, "warnings") + count(&report, "notes")),
            (Some(1), 1),
            "{setting}: {report:#}"
        );
    }
    let (status, report) = json(&sandbox, "run zero.toml --set port=80");
    assert_eq!((status, count(&report, "warnings"), count(&report, "notes")), (Some(0), 0, 0), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn every_format_of_a_sweep_and_of_its_merged_shards_names_the_rollback() {
    let sandbox = cases("formats");
    sandbox.edit("zero.toml", "rate=5/s", "rate=1/s");
    for shard in 1..=2 {
        let result = sandbox.run(&format!("sweep zero.toml --seeds 1..2 --shard {shard}/2 --json {shard}.json"), "");
        assert!(result.status == Some(1) && result.stdout.contains("rolled back"), "{}", result.stdout);
    }
    let result = sandbox.run("merge 1.json 2.json --json all.json --junit all.xml --report all.html", "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    for text in ["all.json", "all.xml", "all.html"].map(|file| sandbox.read(file)).iter().chain([&result.stdout]) {
        assert!(text.contains("shop_web: Swarm rolled back") && text.contains("health check"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_comparison_names_the_value_whose_release_was_rolled_back() {
    let sandbox = cases("compare");
    sandbox.edit("tune.toml", "rate=5/s", "rate=1/s");
    let compare = "compare tune.toml --vary grace=40s,5s --seeds 1..2";
    let result = sandbox.run(&format!("{compare} --json a.json --csv a.csv --report a.html"), "");
    assert_eq!(result.status, Some(1));
    for text in [&result.stdout, &sandbox.read("a.html")] {
        assert!(text.contains("did not arrive with grace=5s") && !text.contains("grace=40s (2 of"), "{text}");
    }
    for row in sandbox.read("a.csv").lines().skip(1) {
        assert_eq!(row.ends_with("web=rolled_back"), row.contains(",5s,"), "{row}");
    }
    sandbox.run("merge a.json --csv merged.csv", "");
    assert_eq!(sandbox.read("merged.csv"), sandbox.read("a.csv"));
}

#[test]
#[ignore = "slow"]
fn a_rollback_is_named_although_docker_calls_the_update_completed() {
    let sandbox = cases("crash");
    let story = sandbox.run("run crash.toml --seed 1", "");
    assert_eq!(story.status, Some(0), "this seed overwrites the status\n{}", story.stdout);
    let (_, happened) = story.stdout.split_once("What happened").unwrap();
    assert!(happened.contains("non-zero exit (1)") && !happened.contains("Update completed"), "{happened}");
    assert_eq!(happened.matches("Rollback completed").count(), 1, "{happened}");
    for question in ["web", "web --events"] {
        let answer = sandbox.ok(&format!("why crash.toml {question} --seed 1"), "");
        assert!(answer.contains("rolled back") && answer.contains("code 1"), "{answer}");
        assert!(!answer.contains("healthy") && !answer.contains("the update of web finished"), "{answer}");
    }
}

/// The health check of the release has a wrong port.
const RELEASE: &str = r#"
format = 1
name = "release"
duration = "100s"
cluster = { managers = 1, workers = 2 }
vars = { action = "rollback" }

[[step]]
at = "0s"
run = "docker service create -d --name web --update-order start-first --update-failure-action $action --constraint node.hostname==m1 nginx:1.26; docker service create -d --name db redis"

[[step]]
at = "45s"
run = "docker service update -d --image nginx:1.27 --health-cmd 'curl -f localhost:81' --health-interval 2s web"
"#;

fn check(condition: &str) -> String {
    format!("[[expect]]\nat = \"100s\"\ncheck = '{condition}'")
}

fn step(at: &str, script: &str) -> String {
    format!("[[step]]\nname = \"extra\"\nat = \"{at}\"\nrun = '''{script}'''\n")
}

#[test]
#[ignore = "slow"]
fn only_a_sign_that_the_failure_was_meant_makes_it_a_note() {
    let inspect = step("90s", "docker service inspect -f '{{.UpdateStatus.Message}}' web");
    let containers = r#"truth.containers.filter(c, c.service == "web" && c.running)"#;
    let meant = [
        ("rollback", check(r#"services["web"].release == "rolled_back""#)),
        ("rollback", check(r#"services["web"].image_name == "nginx:1.26" && services["web"].live == 1"#)),
        ("rollback", check(r#"services["web"].update.state.matches("rollback")"#)),
        ("rollback", check(&format!(r#"{containers}.all(c, c.image_name != "nginx:1.27")"#))),
        ("pause", check(r#"truth.containers.filter(c, c.running && c.image_name == "nginx:1.26").size() == 1"#)),
        ("pause", check(r#"services["web"].update.state != "completed""#)),
        ("pause", format!("{inspect}[[output]]\nstep = \"extra\"\ncontains = \"paused\"")),
        ("pause", step("50s", r#"wait until services["web"].update.state == "paused""#)),
        ("pause", step("90s", "docker service inspect web | grep -q paused")),
        ("pause", step("70s", "docker service rollback -d web")),
        ("rollback", step("0s", "image nginx:1.27 exits=1")),
        ("rollback", step("70s", "docker service update -d --image nginx:1.27 web")),
        ("pause", step("70s", "docker service update -d --health-cmd true web")),
        (
            "rollback",
            step("90s", r#"[ $(docker service inspect -f '{{.UpdateStatus.State}}' web) = rollback_completed ]"#),
        ),
        ("rollback", step("90s", r#"docker service inspect web | grep -q '"State": "rollback'"#)),
        (
            "rollback",
            format!("{}[[output]]\nstep = \"extra\"\ncontains = \"Complete\"", step("90s", "docker service ps web")),
        ),
        ("rollback", check(r#"services.exists(s, s.release == "rolled_back")"#)),
        ("rollback", check(r#"tasks.exists(t, t.service == "web" && t.state == "complete")"#)),
        (
            "rollback",
            step("80s", "docker service scale -d web=2") + &check(r#"services["web"].release == "rolled_back""#),
        ),
    ];
    let unmeant = [
        ("rollback", String::new()),
        ("continue", String::new()),
        ("rollback", check(r#"services["web"].live == 1"#)),
        ("rollback", check(r#"services.all(s, s.update.state != "paused")"#)),
        ("rollback", check(r#"services["db"].image_name == "redis:latest" && services["db"].update.state == """#)),
        ("rollback", check(r#"services["web"].update.state in ["completed", "rollback_completed"]"#)),
        ("rollback", check(r#"services["web"].image_name == "nginx:1.26""#).replace("100s", "30s")),
        ("pause", format!("{inspect}[[output]]\nstep = \"extra\"\ncontains = \"update\"")),
        ("pause", step("50s", r#"wait until services["web"].update.state.matches("completed|paused")"#)),
        ("rollback", step("90s", "docker service scale -d web=2")),
        ("rollback", step("0s", "image nginx:1.27 pull=3s")),
        ("rollback", step("5s", "kill w2")),
        ("rollback", step("47s", "kill w2")),
        (
            "rollback",
            step("47s", "clock w2 +1s; docker node update --availability drain w1; ssh w2 ufw --force enable"),
        ),
        ("pause", step("10s", "registry down")),
        ("rollback", step("90s", "docker service rm web")),
        (
            "rollback",
            step("90s", "docker service rm web") + &check(r#"truth.containers.all(c, c.image_name != "nginx:1.27")"#),
        ),
        ("rollback", step("70s", "docker service update -d --force web")),
        ("rollback", step("70s", "docker service update -d --env-add DEBUG=1 web")),
        ("rollback", step("90s", "docker service inspect web | grep -q rollback")),
        ("rollback", step("90s", "docker service inspect db | grep -qi rollback")),
        ("pause", step("90s", "echo paused | grep -q paused")),
        (
            "rollback",
            format!(
                "{}[[output]]\nstep = \"extra\"\ncontains = \"rollback\"",
                step("90s", "docker service inspect web")
            ),
        ),
        (
            "rollback",
            format!(
                "{}[[output]]\nstep = \"extra\"\ncontains = \"Failed\"",
                step("70s", "crash db.1; wait 9s; docker service ps db")
            ),
        ),
        ("rollback", check(r#"truth.containers.exists(c, c.running && c.image_name == "redis:latest")"#)),
        (
            "rollback",
            step("70s", "crash db.1") + &check(r#"tasks.exists(t, t.service == "db" && t.state == "failed")"#),
        ),
        (
            "rollback",
            step("0s", "docker service create -d --name old nginx:1.26")
                + &check(r#"truth.containers.exists(c, c.image_name == "nginx:1.26")"#),
        ),
    ];
    let sandbox = Sandbox::empty("missed-intent");
    for (is_meant, additions) in [(true, &meant[..]), (false, &unmeant[..])] {
        for (action, addition) in additions {
            sandbox.write("s.toml", &format!("{RELEASE}\n{addition}\n"));
            let (_, report) = json(&sandbox, &format!("run s.toml --set action={action}"));
            let counts = (count(&report, "notes"), count(&report, "warnings"));
            assert_eq!(counts, if is_meant { (1, 0) } else { (0, 1) }, "{action}, {addition}: {report:#}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_faulty_image_of_the_catalogue_is_meant_to_fail_and_a_real_one_is_not() {
    let sandbox = Sandbox::empty("missed-catalogue");
    let images = ["never-healthy", "exits-at-once", "missing", "no-entrypoint"].map(|name| format!("swarmlab/{name}"));
    for image in images.iter().map(String::as_str).chain(["alpine"]) {
        let (start, _) = RELEASE.split_once("nginx:1.27").unwrap();
        sandbox.write("s.toml", &format!("{start}{image} web\"\n"));
        let (_, report) = json(&sandbox, "run s.toml");
        let counts = (count(&report, "notes"), count(&report, "warnings"));
        assert_eq!(counts, if image == "alpine" { (0, 1) } else { (1, 0) }, "{image}: {report:#}");
    }
}

#[test]
fn an_accepted_failure_is_still_a_note() {
    let sandbox = Sandbox::empty("missed-accepted");
    sandbox.write("s.toml", RELEASE);
    assert_eq!(sandbox.run("run s.toml --strict", "").status, Some(1));
    sandbox.write("s.toml", &format!("accept = [\"failed_release\"]\n{RELEASE}"));
    let (status, report) = json(&sandbox, "run s.toml --strict");
    assert_eq!((status, count(&report, "notes")), (Some(0), 1), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn nothing_unrelated_excuses_a_broken_release() {
    let sandbox = cases("unrelated");
    for name in ["typo", "other-service", "excused", "cleanup", "drained", "waits-for-fault", "stuck-then-removed"] {
        let (status, report) = json(&sandbox, &format!("run {name}.toml"));
        assert_eq!(
            (status, count(&report, "warnings"), count(&report, "notes")),
            (Some(1), 1, 0),
            "{name}: {report:#}"
        );
    }
}

/// A sound release, which the steps of a test disturb.
const SOUND: &str = r#"
format = 1
name = "sound"
duration = "4m"
cluster = { managers = 3, workers = 2 }

[[step]]
at = "10s"
run = "docker service create -d --name web --constraint node.hostname==w1 --update-failure-action rollback nginx:1.26"
"#;

#[test]
#[ignore = "slow"]
fn a_fault_excuses_a_release_that_arrives_without_it() {
    let update = "docker service update -d --image nginx:1.27 web";
    let label = "docker node update --label-add disk=ssd w1";
    let to_label = "docker service update -d --constraint-add node.labels.disk==ssd --image nginx:1.27 web";
    let excused = [
        step("1m", &format!("kill w1; {update}")),
        step("5s", &format!("kill w1; wait 1m; {update}")),
        step("1m", &format!("registry down; {update}")),
        step("1m", &format!("docker node update --availability drain w1; {update}")),
        step("1m", &format!("ssh w1 docker swarm leave; {update}")),
        step("1m", &format!("kill w1; wait until nodes['w1'].status == 'down'; {update}")),
        step(
            "1m",
            &format!(
                "kill w1; wait until nodes['w1'].status == 'ready' && time > 1000 for up to 30s; [ $? = 1 ] && {update}"
            ),
        ),
        step("1m", &format!("set -e; kill w2; wait 5s; boot w2; kill w1; {update}")),
        step("1m", &format!("{label}; kill w1; {to_label}")),
        step("0s", &format!("{label}; wait 1m; docker node update --label-rm disk w1; {to_label}")),
        step(
            "1m",
            &format!(
                "{update}; wait until tasks.exists(t, t.image_name == 'nginx:1.27' && t.state == 'running'); crash web.1"
            ),
        ),
        step("1m", &format!("{to_label}; wait 1m; docker service scale web=0; {label}; docker service scale -d web=1")),
        step("1m", &format!("kill w1; {update}; wait 2m; docker service rm web")),
    ];
    let unexcused = [
        step("0s", &format!("docker node update --availability drain w1; wait 1m; kill w2; {update}")),
        step("0s", &format!("link w1 down; wait 1m; kill w2; {update}")),
        step("1m", &format!("kill w1; {to_label}")),
        step("1m", &format!("{to_label}; wait 1m; docker service scale -d web=2")),
        step("1m", &format!("{to_label}; wait 1m; docker service scale web=0; docker service rm web")),
        // Without the fault, the release is never made.
        step("1m", &format!("kill w1; wait 30s; docker node ls | grep -q Down && {update}")),
        // Neither does the rerun have the time to deliver it.
        step("1m", &format!("kill w1; wait 2m59s; {update}")),
    ];
    let sandbox = Sandbox::empty("missed-rerun");
    for (is_excused, steps) in [(true, &excused[..]), (false, &unexcused[..])] {
        for step in steps {
            sandbox.write("s.toml", &format!("{SOUND}\n{step}"));
            let (_, report) = json(&sandbox, "run s.toml");
            let counts = (count(&report, "notes"), count(&report, "warnings"));
            assert_eq!(counts, if is_excused { (1, 0) } else { (0, 1) }, "{step}: {report:#}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_lost_quorum_does_not_hide_a_broken_release() {
    let sandbox = Sandbox::empty("missed-hidden");
    let release = "docker service update -d --image alpine --args 'sleep 3' web";
    let started = "wait until tasks.exists(t, t.image_name == 'alpine:latest' && t.state == 'running')";
    for repair in ["", "; wait 1m; boot m2 m3"] {
        let script = format!("{release}; {started}; kill m2 m3{repair}");
        sandbox.write("s.toml", &format!("{SOUND}\n{}", step("1m", &script)));
        let (_, report) = json(&sandbox, "run s.toml");
        assert_eq!(count(&report, "warnings"), 1, "{script}: {report:#}");
    }
}

#[test]
#[ignore = "slow"]
fn a_scaling_does_not_clear_a_failed_release() {
    let sandbox = cases("scaling");
    for name in ["autoscaler", "no-room"] {
        let (status, report) = json(&sandbox, &format!("run {name}.toml"));
        assert_eq!((status, count(&report, "warnings")), (Some(1), 0), "{name}: {report:#}");
    }
    sandbox.edit("autoscaler.toml", r#"== "arrived""#, r#"== "rolled_back""#);
    sandbox.ok("run autoscaler.toml", "");
    for (action, state, scaling) in [
        ("rollback", "rolled_back", "scale -d web=3"),
        ("rollback", "rolled_back", "scale -d web=1"),
        ("rollback", "rolled_back", "update -d --replicas 0 web"),
        ("pause", "paused", "scale -d web=3"),
        ("pause", "paused", "update -d --replicas 0 web"),
    ] {
        let check = check(&format!(r#"services["web"].release == "{state}""#));
        sandbox.write("s.toml", &format!("{RELEASE}\n{}{check}", step("70s", &format!("docker service {scaling}"))));
        sandbox.ok(&format!("run s.toml --strict --set action={action}"), "");
    }
}

#[test]
fn a_paused_release_arrives_if_a_scaling_resumes_it_after_the_repair() {
    let mut lab = swarmlab::Lab::new(1, 1);
    lab.run("image app:1 listen=80; docker service create -q --name web --replicas 8 app:1").unwrap();
    lab.run("image app:2 exits=1; docker service update -d --image app:2 web; wait 1m").unwrap();
    lab.run("docker service scale -d web=9; wait 1m").unwrap();
    lab.check("services['web'].release == 'paused'").unwrap();
    lab.run("image app:2 ok; wait 1m; docker service scale -d web=10; wait 2m").unwrap();
    lab.check("services['web'].release == 'arrived'").unwrap();
}

#[test]
fn a_stack_file_with_another_replica_count_arrives_after_a_rollback() {
    let deploy = |tag: &str, replicas: u32| {
        let deploy = format!("{{replicas: {replicas}, update_config: {{failure_action: rollback}}}}");
        format!(
            "echo 'services: {{web: {{image: \"nginx:{tag}\", deploy: {deploy}}}}}' | docker stack deploy -d -c - shop; wait 1m"
        )
    };
    let mut lab = swarmlab::Lab::new(1, 1);
    for (tag, replicas, state) in [("1.26", 1, "arrived"), ("1.72", 2, "rolled_back"), ("1.26", 2, "arrived")] {
        lab.run(&deploy(tag, replicas)).unwrap();
        lab.check(&format!("services['shop_web'].release == '{state}'")).unwrap();
    }
}

#[test]
#[ignore = "slow"]
fn services_that_share_a_rerun_keep_their_set_up() {
    let sandbox = cases("interleaved");
    for setting in ["label", "pause"] {
        let (status, report) = json(&sandbox, &format!("run interleaved.toml --set setting={setting}"));
        assert_eq!((status, count(&report, "warnings"), count(&report, "notes")), (Some(0), 0, 8), "{report:#}");
    }
    // The node was paused before this service existed, so its release can never arrive.
    let line = "run interleaved.toml --set setting=pause --set extra=--constraint-add=node.hostname==w5";
    let (status, report) = json(&sandbox, line);
    assert_eq!((status, count(&report, "warnings"), count(&report, "notes")), (Some(1), 1, 7), "{report:#}");
}
