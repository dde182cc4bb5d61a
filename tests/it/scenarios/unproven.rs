//! A test passes only if it has watched what happened: lasting harm was checked, and each check was put to the test.

use crate::support::sandbox::Sandbox;
use crate::support::{cases, root};
use serde_json::Value;
use swarmlab::Lab;
use swarmlab::internals::session::{Recording, Session};

const PINNED: &str = "docker service create -d --name web -p 80:80 --constraint node.hostname==w1 nginx";

fn sandbox(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("unproven-{name}"));
    sandbox.copy_in(&root().join("tests/cases/unproven"), ".");
    sandbox
}

fn report(sandbox: &Sandbox, command: &str) -> (i32, Value) {
    let result = sandbox.run(&format!("{command} --json -"), "");
    (result.status.unwrap(), result.stdout.parse().unwrap_or_else(|_| panic!("{command}: {}", result.stderr)))
}

fn kinds(list: &Value) -> String {
    Vec::from_iter(list.as_array().unwrap().iter().map(|entry| entry["kind"].as_str().unwrap())).join(" ")
}

/// The exit status and the kinds of warning.
fn verdict(sandbox: &Sandbox, command: &str) -> (i32, String) {
    let (status, report) = report(sandbox, command);
    (status, kinds(&report["warnings"]))
}

/// Writes a scenario of two minutes on one manager and two workers, with steps at these seconds.
fn write(sandbox: &Sandbox, steps: &[(u32, &str)], rest: &str) {
    let steps = steps.iter().map(|(at, run)| format!("{{ at = '{at}s', run = {run:?} }}"));
    let head = "format = 1\nname = 'case'\nduration = '2m'\ncluster = { managers = 1, workers = 2 }";
    sandbox.write("case.toml", &format!("{head}\nstep = [{}]\n{rest}\n", Vec::from_iter(steps).join(", ")));
}

fn check(seconds: u32, condition: &str) -> String {
    format!("[[expect]]\nat = '{seconds}s'\ncheck = {condition:?}\n")
}

#[test]
#[ignore = "slow"]
fn each_test_that_proves_nothing_fails_for_its_own_reason() {
    let sandbox = sandbox("cases");
    for (file, expected) in [
        ("completed", "lasting_harm"),
        ("database", "lasting_harm"),
        ("late-fault", "lasting_harm untested_check"),
        ("total", "lasting_harm"),
        ("named-load", "fault_without_traffic lasting_harm"),
        ("short-load", "fault_without_traffic"),
        ("idle-node", "untested_check"),
        ("no-release", "untested_check"),
        ("quorum-kept", "untested_check"),
        ("no-probe", ""),
        ("probe", ""),
    ] {
        let sweep = format!("sweep {file}.toml --seeds 1..{}", cases(2));
        assert_eq!(verdict(&sandbox, &sweep), (1, expected.to_owned()), "{file}");
        if !expected.is_empty() {
            let accepted = format!("{sweep} --set accept=[\"lasting_harm\",\"untested_check\"]");
            let (_, others) = verdict(&sandbox, &accepted);
            assert!(matches!(&*others, "" | "undetected_outage"), "{file}: {others}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_quiet_seed_fails_no_right_test() {
    let sandbox = sandbox("quiet");
    let (status, sweep) = report(&sandbox, "sweep short-chaos.toml --seeds 1..12");
    assert_eq!((status, kinds(&sweep["warnings"])), (0, String::new()));
    assert!((1..12).contains(&sweep["random_faults"]["kill"]["seeds"].as_u64().unwrap()), "{sweep}");
    let never = "short-chaos.toml --set chaos.every=1h";
    assert_eq!(verdict(&sandbox, &format!("sweep {never} --seeds 1..2")), (1, "no_faults".into()));
    assert_eq!(verdict(&sandbox, &format!("sweep {never} --seeds 1..2 --set accept=[\"no_faults\"]")).0, 0);
}

#[test]
#[ignore = "slow"]
fn a_run_a_shard_and_a_comparison_get_a_note_and_the_merged_shards_fail() {
    let sandbox = sandbox("parts");
    for command in ["run idle-node.toml", "sweep idle-node.toml --seeds 1..2 --shard 1/2"] {
        let (status, part) = report(&sandbox, command);
        assert_eq!((status, kinds(&part["notes"])), (0, "untested_check".into()), "{command}");
    }
    for shard in 1..=2 {
        sandbox.ok(&format!("sweep idle-node.toml --seeds 1..2 --shard {shard}/2 --json {shard}.json"), "");
    }
    assert_eq!(verdict(&sandbox, "merge 1.json 2.json"), (1, "untested_check".into()));
    let compare = |nodes: &str| sandbox.ok(&format!("compare each-node.toml --vary node={nodes} --seeds 1..1"), "");
    assert!(compare("w1,w2").contains("`kill w1`") && !compare("w1,w3").contains("`kill w1`"));
    assert!(sandbox.ok("compare total.toml --vary cluster.workers=2,3 --seeds 1..1", "").contains("web is down"));
}

#[test]
#[ignore = "slow"]
fn harm_that_a_step_meant_or_a_check_has_seen_fails_nothing() {
    let sandbox = sandbox("excused");
    let early = check(20, "services['web'].live == 1");
    let cache = "docker service create -d --name cache redis:7; wait 20s; docker service update -d --force cache";
    let database = "docker service create -d --name db -e POSTGRES_PASSWORD=x postgres:17; wait 20s; \
        docker service update -d --force db";
    let job = "docker service create -d --name once --mode replicated-job alpine";
    let listing = "[[output]]\nstep = 3\nmatches = 'web .*0/1'";
    for (later, rest, expected) in [
        (&[(30, "docker service rm web")][..], String::new(), ""),
        (&[(30, "docker service scale -d web=0")], String::new(), ""),
        (&[(30, &*format!("{job} true"))], String::new(), ""),
        (&[(30, &*format!("{job} false"))], String::new(), "lasting_harm"),
        (&[(30, cache)], String::new(), ""),
        (&[(30, database)], String::new(), "lasting_harm"),
        (&[(30, database)], check(120, "services['db'].live == 1"), ""),
        (&[(30, "kill w1")], String::new(), "lasting_harm"),
        (&[(30, "kill w1")], check(25, "tasks.exists(t, t.service == 'web')"), "lasting_harm"),
        (&[(30, "kill w1")], check(120, "!tasks.exists(t, t.state == 'running' && t.node == 'w2')"), "lasting_harm"),
        (&[(30, "kill w1")], check(60, "services['web'].live == 0"), ""),
        (&[(30, "kill w1")], check(120, "answer('m1', 80) != 'ok'"), ""),
        (&[(30, "kill w1")], check(120, "tasks.exists(t, t.state == 'pending')"), ""),
        (&[(30, "kill w1"), (40, "load m1 rate=1/s for=10s")], check(120, "requests.failed > 0"), ""),
        (&[(30, "docker node update --availability drain w1"), (90, "docker service ls")], listing.to_owned(), ""),
        (&[(30, "kill w1; wait 20s; boot w1")], String::new(), ""),
        (&[(90, "for i in 1 2 3; do crash web.1; wait 8s; done")], String::new(), ""),
    ] {
        write(&sandbox, &[&[(0, PINNED)], later].concat(), &format!("{early}{rest}"));
        // A run has a trace, and a sweep has none.
        for command in ["run case.toml", "sweep case.toml --seeds 0..0 --set accept=[\"untested_check\"]"] {
            let wanted = (i32::from(!expected.is_empty()), expected.to_owned());
            assert_eq!(verdict(&sandbox, command), wanted, "{command}: {}", sandbox.read("case.toml"));
        }
    }
    write(&sandbox, &[(0, database)], &check(120, "services['db'].live == 1"));
    assert_eq!(kinds(&report(&sandbox, "run case.toml").1["notes"]), "unchecked_data");
    write(&sandbox, &[(0, PINNED), (30, "kill w1")], &check(120, "raft.quorum"));
    assert_eq!(verdict(&sandbox, "run case.toml"), (0, String::new()));
}

#[test]
#[ignore = "slow"]
fn checks_that_have_met_their_subject_pass() {
    let sandbox = sandbox("met");
    let free = "docker service create -d --name web -p 80:80 --replicas 2 --constraint node.role==worker nginx";
    let (no_failure, arrived) = (check(120, "requests.failed == 0"), "services['web'].release == 'arrived'");
    let load = (10, "load m1 rate=2/s for=100s");
    let recovery = "[[expect]]\nfrom = '80s'\neventually = 'services[\"web\"].live == 2'\n".to_owned();
    let leader = "[[expect]]\nfrom = '30s'\neventually = 'raft.quorum'\n".to_owned();
    for (later, checks) in [
        (&[load, (30, "docker node update --availability drain w1"), (60, "kill w1")][..], no_failure.clone()),
        (&[(30, "kill w1"), (80, "load m1 rate=2/s for=10s")], no_failure),
        (&[(30, "kill w1")], recovery),
        (&[(30, "disk m1 slow=20ms")], leader),
        (&[(30, "docker service update -d --force web")], check(20, arrived) + &check(120, arrived)),
    ] {
        write(&sandbox, &[&[(0, free)], later].concat(), &checks);
        assert_eq!(verdict(&sandbox, "sweep case.toml --seeds 1..2"), (0, String::new()), "{later:?}");
    }
}

#[test]
fn a_repeating_step_is_judged_by_its_last_completed_repetition() {
    let sandbox = sandbox("repetition");
    let status = |settings: &str| sandbox.run(&format!("run -q probe.toml {settings}"), "").status.unwrap();
    assert_eq!(status(""), 1);
    assert_eq!(status("--set output.1.any_repetition=true"), 0);
    // The repetition that begins at the end of the run prints nothing.
    assert_eq!(status("--set step.3.run=hosts"), 0);
}

#[test]
fn an_unknown_application_listens_late_unless_a_key_or_a_health_check_says_otherwise() {
    let is_refused = |before: &str, options: &str| {
        let mut lab = Lab::new(1, 0);
        lab.run(&format!("{before}; docker run -d -p 80:80 {options}")).unwrap();
        let is_refused = lab.run("curl -s http://m1/").is_err();
        lab.run("wait 2s; curl -s http://m1/").unwrap();
        is_refused
    };
    assert!(is_refused("true", "shop/api:1"));
    assert!(is_refused("image shop/api:1 memory=10m", "shop/api:1"));
    assert!(!is_refused("image shop/api:1 listens_after=0s", "shop/api:1"));
    assert!(!is_refused("true", "--health-cmd 'curl -f localhost' --health-interval 100ms shop/api:1"));
    assert!(!is_refused("true", "nginx"));
}

#[test]
fn an_application_without_ports_has_no_time_to_listen() {
    let sandbox = sandbox("no-ports");
    let is_assumed = |ports: &str| {
        let steps = [(0, PINNED), (0, "docker service create -d --name job shop/job:1"), (30, "curl -s http://m1/")];
        let probe = check(60, "answer('m1', 80) == 'ok'");
        write(&sandbox, &steps, &format!("{probe}[images.'shop/job:1']\nlisten = {ports}"));
        report(&sandbox, "run case.toml").1["assumptions"].to_string().contains("listens_after")
    };
    assert!(is_assumed("[9000]"));
    assert!(!is_assumed("[]"));
}

#[test]
fn a_saved_lab_of_an_earlier_model_keeps_what_an_early_request_led_to() {
    // The lab creates the service `ok` only if an unknown application answers at once.
    let recording = Recording::parse(include_str!("../../cases/unproven/early-request.rec")).unwrap();
    let session = Session::replay(&recording).unwrap().session;
    assert_eq!(session.world().running_containers().count(), 2);
}

#[test]
fn a_recovery_from_a_partition_that_the_check_cannot_see_is_untested() {
    let sandbox = sandbox("partition");
    sandbox.copy_in(&root().join("tests/cases/verdicts"), ".");
    let sweep = "sweep never-replaced.toml --seeds 1..1 --set accept=[]";
    assert_eq!(verdict(&sandbox, sweep), (1, "untested_check".into()));
}

#[test]
fn a_named_database_is_a_stated_assumption_and_fails_no_request() {
    let sandbox = sandbox("database");
    let (_, run) = report(&sandbox, "run database.toml");
    assert_eq!(run["expectations"][0]["verdict"], "held");
    let names_both = |text: &str| text.contains("shop_api") && text.contains("shop_db");
    assert!(run["assumptions"].as_array().unwrap().iter().any(|it| names_both(it.as_str().unwrap())), "{run}");
}

#[test]
#[ignore = "slow"]
fn a_drill_passes_only_what_it_has_tested() {
    let sandbox = sandbox("drill");
    let first_line = |command: &str| sandbox.ok(command, "").lines().next().unwrap().to_owned();
    let (status, proxy) = report(&sandbox, "drill proxy.yml --seeds 1..1 --only update");
    assert_eq!((status, &proxy["passed"], &proxy["status"]), (0, &false.into(), &"completed".into()));

    let (status, huge) = report(&sandbox, "drill huge.yml --seeds 1..1");
    assert_eq!((status, &huge["findings"][0]["id"]), (1, &"not-converged".into()));

    let part = "drill pinless.yml --seeds 1..1 --only q";
    assert_eq!(report(&sandbox, part).1["passed"], true);
    assert!(first_line(part).contains("quorum-loss"));

    let deploy = "replicas: 3, placement: { max_replicas_per_node: 1 }, update_config: { order: start-first }";
    sandbox.write("spare.yml", &format!("services: {{ site: {{ image: 'nginx:1.27', deploy: {{ {deploy} }} }} }}"));
    let update = "drill spare.yml --seeds 1..1 --only update";
    assert!(first_line(update).contains("site"));
    assert!(!first_line(&format!("{update} --managers 1 --workers 3")).contains("site"));
}
