//! Checks that pass without testing anything get a warning, and sound checks that resemble them do not.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::Value;
use swarmlab::Lab;

/// Two replicas on three workers serve from about 3 s.
const HEAD: &str = r#"format = 1
name = "checks"
duration = "100s"
cluster = { managers = 1, workers = 3 }
"#;
const CREATE: &str =
    "docker service create -d --name web --replicas 2 --constraint node.role==worker -p 80:80 shop/web:1";
const KILL_ALL: &str = "kill w1; kill w2; kill w3";

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("false-passes-{name}"));
    sandbox.copy_in(&root().join("tests/cases/verdicts"), ".");
    sandbox
}

/// The exit status and the JSON report of a command.
fn report(sandbox: &Sandbox, command: &str) -> (Option<i32>, Value) {
    let result = sandbox.run(&format!("{command} --json -"), "");
    (result.status, result.stdout.parse().unwrap_or_else(|_| panic!("{command}: {}", result.stderr)))
}

fn kinds(report: &Value) -> Vec<&str> {
    report["warnings"].as_array().unwrap().iter().map(|warning| warning["kind"].as_str().unwrap()).collect()
}

fn step(at: u32, run: &str) -> String {
    format!("[[step]]\nat = '{at}s'\nrun = '''{run}'''\n")
}

/// `keys` ends with the key that takes the condition.
fn expect(keys: &str, condition: &str) -> String {
    format!("[[expect]]\n{} = '''{condition}'''\n", keys.replace(", ", "\n"))
}

/// A step that is expected to fail, by its exit status alone.
fn refused(command: &str) -> String {
    format!("{}name = 'refused'\n[[output]]\nstep = 'refused'\nstatus = 1\n", step(40, command))
}

fn latency_threshold(limit: f64) -> String {
    format!(
        "[[measure]]\nname = 'p95'\nvalue = 'requests.latency_p95'\n[[threshold]]\nmeasure = 'p95'\nstatistic = 'max'\nat_most = {limit}\n"
    )
}

/// The kinds of warning of a strict sweep in which every check passes.
fn sweep(sandbox: &Sandbox, top: &str, parts: &[String]) -> String {
    let text = format!("{HEAD}{top}\n{}{}", step(0, CREATE), parts.concat());
    sandbox.write("checks.toml", &text);
    let (status, report) = report(sandbox, "sweep checks.toml --seeds 1..1 --strict");
    assert_eq!(status, Some(i32::from(!kinds(&report).is_empty())), "{text}\n{report}");
    kinds(&report).join(" ")
}

#[test]
#[ignore = "slow"]
fn strict_mode_fails_each_case_for_its_own_reason() {
    let sandbox = cases("strict");
    for (file, expected) in [
        ("dead-hosts", &["stale_count"][..]),
        ("failed-requests", &["invalid_comparison", "hidden_failures"]),
        ("fault-after-load", &["fault_without_traffic"]),
        ("holds-at-fault", &["held_before_fault"; 2]),
        ("idle-autoscaler", &["unused_definition"]),
        ("no-such-name", &["unknown_name"; 2]),
        ("no-such-value", &["invalid_comparison"; 3]),
        ("rebalancer-score", &["failed_score"]),
        ("unused-image", &["unused_definition"]),
    ] {
        let (status, strict) = report(&sandbox, &format!("sweep strict/{file}.toml --seeds 1..1"));
        assert_eq!((status, kinds(&strict)), (Some(1), expected.to_vec()), "{file}");
        assert!(strict["warnings"].as_array().unwrap().iter().all(|warning| warning["line"].is_u64()), "{strict}");
        assert_eq!(sandbox.run(&format!("run -q strict/{file}.toml --set strict=false"), "").status, Some(0), "{file}");
    }
    let checked = sandbox.run("check strict/no-such-value.toml", "");
    assert_eq!((checked.status, checked.stderr.matches("no-such-value.toml:").count()), (Some(0), 3));
}

#[test]
fn live_replicas_follow_the_hosts_and_need_no_leader() {
    let mut lab = Lab::new(1, 2);
    lab.run(&format!("{CREATE}; wait 10s")).unwrap();
    lab.check("services['web'].live == 2 && services.all(s, s.live == s.running && has(s.live))").unwrap();
    lab.run("partition w1 | m1 w2; wait 40s").unwrap();
    lab.check("truth.containers.filter(c, c.running).size() == 3 && services['web'].live == 2").unwrap();
    lab.run("heal; wait 40s; kill m1").unwrap();
    lab.check("services['web'].live == 2").unwrap();
    lab.run("kill w1; kill w2").unwrap();
    lab.check("services['web'].live == 0").unwrap();
    assert!(lab.check("services['wbe'].live == 0").is_err());
}

#[test]
#[ignore = "slow"]
fn the_negative_control_finds_checks_that_an_outage_cannot_fail() {
    let (sandbox, load) = (cases("control"), step(20, "load m1 rate=2/s for=50s"));
    let kill = step(30, "kill w1");
    for parts in [
        vec![kill.clone(), expect("eventually", "services['web'].live == 2")],
        vec![step(30, "crash web.1"), expect("from = '31s', eventually", "services['web'].replicas == 2")],
        vec![load.clone(), kill.clone(), expect("at = '90s', check", "requests.failed < 500")],
        vec![load, kill, expect("at = '90s', check", "requests.success_rate > 0.1")],
    ] {
        assert_eq!(sweep(&sandbox, "", &parts), "undetected_outage", "{parts:?}");
        assert_eq!(sweep(&sandbox, "accept = ['undetected_outage', 'untested_check']", &parts), "");
    }
    sandbox.write("typo.toml", &format!("{HEAD}accept = ['outage']"));
    assert_eq!(sandbox.run("check typo.toml", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn other_forms_of_each_mistake_are_reported() {
    let (sandbox, load) = (cases("forms"), step(20, "load m1 rate=2/s for=20s"));
    let stack = "printf 'services:\\n  api:\\n    image: nginx\\n' > s.yml; docker stack deploy -d -c s.yml shop";
    let never = |test: &str| expect("from = '20s', always", &format!("!tasks.exists(t, {test})"));
    let update = step(30, "docker service update -d --force web");
    for (parts, kind) in [
        (vec![step(1, stack), never("t.service == 'api' && t.state == 'failed'")], "unknown_name"),
        (vec![never("t.name == 'wbe.1'")], "unknown_name"),
        (vec![step(30, "kill w1"), expect("at = '20s', check", "services['web'].live == 2")], "untested_check"),
        (vec![expect("at = '50s', check", "resolve('web.1', 'wbe') != services['web'].vip")], "unknown_name"),
        (vec![expect("from = '10s', always", "services['web'].live >= 0")], "invalid_comparison"),
        (
            vec![load.clone(), expect("at = '90s', check", "requests.failed == 0 && requests.latency_p95 < 300")],
            "invalid_comparison",
        ),
        (vec![load.clone(), latency_threshold(300.0)], "invalid_comparison"),
        (vec![step(30, "kill m1"), expect("from = '31s', eventually", "raft.leader != 'm1'")], "no_data"),
        (vec![step(1, stack), never("t.image == 'nginx'")], "unknown_name"),
        (vec![step(20, "image shop/web:1 cpu=900ms")], "unused_definition"),
        (vec![step(0, "image shop/wbe cpu=900ms")], "unused_definition"),
        (
            vec![
                step(30, &format!("docker node ls; {KILL_ALL}")),
                expect("from = '30s', eventually", "services['web'].live == 2"),
            ],
            "held_before_fault",
        ),
        (vec![update, expect("from = '30s', eventually", "services['web'].live == 2")], "held_before_fault"),
        (
            vec![
                load.clone(),
                "[chaos]\nfrom = '50s'\nuntil = '70s'\nevery = '5s'\n".into(),
                expect("at = '90s', check", "requests.failed == 0"),
            ],
            "fault_without_traffic",
        ),
        (
            vec![load, step(30, KILL_ALL), expect("at = '90s', check", "requests.longest_outage < 15")],
            "hidden_failures",
        ),
    ] {
        assert_eq!(sweep(&sandbox, "", &parts), kind, "{parts:?}");
    }
}

#[test]
#[ignore = "slow"]
fn sound_checks_get_no_warning() {
    let (sandbox, load) = (cases("sound"), step(20, "load m1 rate=2/s for=60s"));
    let (kill, running) = (step(30, "kill w1"), "services['web'].running == 2");
    for parts in [
        vec![refused("docker service rm wbe")],
        vec![
            step(30, "docker service scale -d web=3; kill w1"),
            expect("at = '90s', check", "services['web'].replicas == 3"),
        ],
        vec![step(30, "kill m1; wait 5s; boot m1"), expect("at = '90s', check", "services['web'].replicas == 2")],
        vec![step(30, "kill m1"), expect("from = '31s', always", "raft.leader != 'm1'")],
        vec![
            step(20, "load m1 rate=2/s for=60s timeout=10s"),
            expect("at = '95s', check", "requests.failed == 0 && requests.latency_max < 10"),
        ],
        vec![step(30, "docker service rm web"), expect("at = '90s', check", "!('web' in services)")],
        vec![
            step(30, "! docker service create -d --name twin -p 80:80 nginx"),
            expect("at = '90s', check", "!('twin' in services)"),
        ],
        vec![expect("from = '10s', always", "!tasks.exists(t, t.state == 'orphaned' || t.node == 'm1')")],
        vec![
            kill.clone(),
            expect("at = '20s', check", "services['web'].live == 2"),
            expect("at = '90s', check", "raft.quorum"),
        ],
        vec!["[images.'shop/web:1']\n[images.'shop/web:2']\n".into(), expect("at = '50s', check", running)],
        vec![step(30, KILL_ALL), expect("from = '31s', always", "services['web'].live == 0")],
        vec![kill.clone(), expect("from = '30s', eventually", "services['web'].live == 2")],
        vec![
            kill.clone(),
            expect("eventually", running),
            expect("from = '30s', eventually", "nodes['w1'].status == 'down'"),
        ],
        vec![step(50, "docker service scale -d web=3"), expect("from = '20s', eventually", running)],
        vec![
            load.clone(),
            kill.clone(),
            expect("at = '90s', check", "requests.success_rate > 0.7 && requests.latency_p99 < 2"),
        ],
        vec![
            load,
            step(85, "kill w1"),
            expect("at = '84s', check", "requests.failed == 0"),
            expect("at = '99s', check", "raft.quorum"),
        ],
        vec!["[images.'shop/web']\nstart = '1s'\n".into(), expect("at = '50s', check", running)],
    ] {
        assert_eq!(sweep(&sandbox, "", &parts), "", "{parts:?}");
    }
    let stale = expect("from = '31s', always", &format!("{running} && services['web'].live == 0"));
    assert_eq!(sweep(&sandbox, "accept = ['undetected_outage']", &[step(30, KILL_ALL), stale]), "");
}

#[test]
fn a_lab_reports_the_same_warnings() {
    let mut healthy = Lab::new(1, 3);
    healthy.run(&format!("{CREATE}; wait 10s")).unwrap();
    let kinds = |test: &dyn Fn(&mut Lab) -> Result<(), swarmlab::LabError>| {
        let mut lab = healthy.clone();
        test(&mut lab).unwrap();
        lab.warnings().iter().map(|warning| warning.split(':').next().unwrap()).collect::<Vec<_>>().join(" ")
    };
    let after = |lines: &str, condition: &str| kinds(&|lab| lab.run(lines).and_then(|_| lab.check(condition)));
    for (condition, kind) in
        [("requests.failed == 0", "no_data"), ("!tasks.exists(t, t.state == 'crashed')", "invalid_comparison")]
    {
        assert!(healthy.check(condition).unwrap_err().to_string().contains(kind));
        assert!(healthy.clone().eventually(condition, "1s").unwrap_err().to_string().contains(kind));
    }
    assert_eq!(after("wait 1s", "!tasks.exists(t, t.node == 'w9')"), "unknown_name");
    assert_eq!(after("docker service scale wbe=1; wait 1s", "raft.quorum"), "failed_step");
    assert_eq!(after(&format!("{KILL_ALL}; wait 1m"), "services['web'].running == 2"), "stale_count");
    assert_eq!(after("load m1 rate=2/s for=5s; kill w1; wait 5s", "requests.failed == 0"), "fault_without_traffic");
    assert_eq!(after("autoscale web min=2 max=4 cpu=50%", "raft.quorum"), "unused_definition");
    let awaits =
        |condition: &str| kinds(&|lab| lab.run("kill w1").and_then(|_| lab.eventually(condition, "1m")).map(drop));
    assert_eq!(awaits("nodes.all(n, n.status == 'ready')"), "held_before_fault");
    assert_eq!(awaits("services['web'].live == 2"), "");
    assert_eq!(kinds(&|lab| lab.run("docker service rm wbe").map_or(Ok(()), |_| unreachable!())), "");
}

#[test]
#[ignore = "slow"]
fn usage_sees_every_arrival() {
    let (status, report) = report(&cases("usage"), "run usage-misses-arrivals.toml");
    assert_eq!((status, &report["expectations"][0]["verdict"]), (Some(1), &"failed".into()));
    assert!((0.39..0.43).contains(&report["values"][0]["value"].as_f64().unwrap()), "{}", report["values"]);
}

#[test]
#[ignore = "slow"]
fn short_poisson_loads_send_their_mean_rate() {
    let (_, report) = report(&cases("poisson"), "run short-poisson.toml");
    // The standard deviation is 20. A few of the loads are empty.
    assert!((340.0..460.0).contains(&report["values"][0]["value"].as_f64().unwrap()), "{}", report["values"]);
    assert_eq!(kinds(&report), [""; 0]);
}

#[test]
fn an_unfinished_recovery_and_wait_are_lower_bounds() {
    let sandbox = cases("bounds");
    let text =
        sandbox.ok("compare never-recovers.toml --policy swarm --policy binpack --seeds 1..2 --csv runs.csv", "");
    assert!(text.contains("≥90.0") || text.contains("≥ 90.0"), "{text}");
    for row in sandbox.read("runs.csv").lines().skip(1) {
        assert!(row.contains("pending_seconds") && row.contains("recovery_seconds"), "{row}");
    }
}

#[test]
#[ignore = "slow"]
fn a_parameter_without_an_effect_is_identical_unless_its_image_never_runs() {
    let sandbox = cases("vary");
    let (status, report) =
        report(&sandbox, r#"compare spare-backlog.toml --vary images."shop/web:1".backlog=100,200 --seeds 1..2"#);
    assert_eq!((status, &report["metrics"]["failed_requests"][1]["verdict"]), (Some(0), &"identical".into()));
    let typo = sandbox.run(r#"compare spare-backlog.toml --vary images."shop/web:2".backlog=100,200 --seeds 1..1"#, "");
    assert_eq!(typo.status, Some(2));
}

#[test]
fn a_spreadsheet_error_in_the_first_cell_is_not_a_comment() {
    let sandbox = cases("spreadsheet");
    for cell in ["#DIV/0!", "#N/A", "#REF!", "#NAME?", "#ЗНАЧ!"] {
        sandbox.write("spreadsheet-error.csv", &format!("time,name,cpus\n{cell},web,1\n5,cache,1\n"));
        let result = sandbox.run("check spreadsheet-error.toml", "");
        assert!(result.status == Some(2) && result.stderr.contains(cell), "{}", result.stderr);
    }
    sandbox.write("spreadsheet-error.csv", "time,name,cpus\n# TODO: more\n#3,web,1\n5,cache,1\n");
    sandbox.ok("check spreadsheet-error.toml", "");
}

#[test]
#[ignore = "slow"]
fn a_limit_of_the_simulator_stops_the_run() {
    let sandbox = cases("limits");
    let calls = format!("images.'shop/web:1'.calls = [{}]\n", ["'http://web/'"; 8].join(", "));
    let create = format!("docker network create -d overlay net; {}", CREATE.replace("-d", "-d --network net"));
    sandbox.write(
        "calls.toml",
        &format!("{HEAD}{calls}{}{}", step(0, &create), step(20, "load m1 rate=1/s for=2s timeout=1m")),
    );
    // Filling the table of requests takes a minute without optimisation.
    for file in ["calls.toml"].into_iter().chain(full_run().then_some("in-flight-limit.toml")) {
        let (status, report) = report(&sandbox, &format!("sweep {file} --seeds 1..1"));
        assert_eq!((status, &report["verdicts"]["limit reached"]), (Some(1), &1.into()), "{file}");
    }
}
