//! Warnings: every way in which part of a scenario can fail to happen is reported, and nothing else is.

use serde_json::Value;
use swarmlab::internals::report::RunReport;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;

/// Ten lines, so the line numbers of a test's own text start at 11.
const HEAD: &str = r#"format = 1
name = "warnings"
duration = "40s"
[cluster]
managers = 1
workers = 1
[[step]]
at = "0s"
run = "docker service create -d --name web -p 80:80 nginx"

"#;

fn report(body: &str) -> Value {
    let plan =
        Scenario::parse("test.toml", &format!("{HEAD}{body}")).unwrap_or_else(|errors| panic!("{}", errors.render()));
    serde_json::from_str(&RunReport::new(&plan, &[], &plan.run(&RunOptions::default())).to_json()).unwrap()
}

/// Each warning as "KIND:LINE", followed by its count if that is not 1.
fn warnings(body: &str) -> Vec<String> {
    let describe = |warning: &Value| {
        let count = if warning["count"] == 1 { String::new() } else { format!(" x{}", warning["count"]) };
        format!("{}:{}{count}", warning["kind"].as_str().unwrap(), warning["line"])
    };
    report(body)["warnings"].as_array().unwrap().iter().map(describe).collect()
}

/// A step named `s` whose first command is on line 15.
fn step(run: &str) -> String {
    format!("[[step]]\nname = 's'\nat = '15s'\nrun = '''\n{run}\n'''\n")
}

const BAD: &str = "docker service update -d --force wbe";

#[test]
fn a_failure_is_reported_wherever_it_is_in_a_step() {
    for (run, line) in [
        (BAD.to_owned(), 15),
        (format!("true\n{BAD}\ntrue"), 16),
        (format!("true\n{BAD} && echo updated\ntrue"), 16),
        (format!("true\n{BAD} | cat"), 16),
        (format!("true\necho $({BAD})"), 16),
        (format!("{BAD} 2>/dev/null; true"), 15),
        (format!("for i in 1 2; do\n{BAD}\ntrue\ndone"), 16),
        (format!("f() {{\n{BAD}\ntrue\n}}\nf"), 16),
        (format!("if true; then\n{BAD}\nfi; true"), 16),
        (format!("true\nbash -c '{BAD}; true'"), 16),
        (format!("false || {BAD}\ntrue"), 15),
        ("true\nssh w1 docker node ls\ntrue".into(), 16),
        ("kill w1\non w1\ndocker ps\non m1".into(), 17),
        ("load http://w1/ rate=1000000/s for=20s\ntrue".into(), 15),
        ("n=200000; docker service scale -d web=$n\ntrue".into(), 15),
        ("true\np=nosuchprogram; $p\ntrue".into(), 16),
        ("true\necho $((1 / 0))\ntrue".into(), 16),
        ("true\n[[ 1 == 2 ]]\ntrue".into(), 16),
        ("true\n! docker service ls\ntrue".into(), 16),
        ("wait until !raft.quorum for up to 1s\ntrue".into(), 15),
        ("exit 3".into(), 15),
    ] {
        assert_eq!(warnings(&step(&run)), [format!("failed_step:{line}")], "{run}");
    }
}

#[test]
fn a_failure_that_the_step_handles_is_not_reported() {
    for run in [
        format!("{BAD} || true"),
        format!("{BAD} && echo yes || echo no"),
        format!("! {BAD}"),
        format!("if {BAD}; then echo yes; fi"),
        format!("(true; {BAD}; true) || true"),
        format!("while {BAD}; do sleep 1; done"),
        "[ a = b ] && echo same\ntrue".into(),
        "echo a | grep b | wc -l".into(),
        "yes | head -n 1".into(),
        "load http://w1:81/ rate=1/s for=2s".into(),
        "load http://w1:81/ rate=1/s for=2s\ntrue".into(),
    ] {
        assert_eq!(warnings(&step(&run)), [""; 0], "{run}");
    }
}

#[test]
fn an_output_check_covers_only_the_failure_that_it_expects() {
    let checked = |run: &str, rule: &str| warnings(&format!("{}[[output]]\nstep = 's'\n{rule}", step(run)));
    assert_eq!(checked(BAD, "status = 1"), [""; 0]);
    assert_eq!(checked("ssh w1 docker node ls", "status = 1"), [""; 0]);
    assert_eq!(checked(&format!("{BAD}\ntrue"), "contains = 'not found'"), [""; 0]);
    assert_eq!(checked(&format!("{BAD}\necho done"), "contains = 'done'\nstatus = 0"), ["failed_step:15"]);
    assert_eq!(checked(BAD, "contains = 'wbe'"), ["failed_step:15"]);
    assert_eq!(checked(&format!("{BAD}\nssh w1 docker node ls"), "status = 1"), ["failed_step:15"]);
    assert_eq!(checked(&format!("{BAD}\nssh w1 docker node ls"), "contains = 'not found'"), ["failed_step:16"]);
}

#[test]
fn a_warning_has_the_count_and_the_first_error() {
    let report = report(&format!("[[step]]\nat = '10s'\nevery = '10s'\nuntil = '30s'\nrun = '{BAD}'"));
    let warning = &report["warnings"][0];
    assert_eq!((&warning["count"], &warning["line"]), (&3.into(), &15.into()));
    assert!((10_000_000_000..11_000_000_000).contains(&warning["at"].as_i64().unwrap()));
    let error = warning["error"].as_str().unwrap();
    assert!(error.contains(BAD) && error.contains("service wbe not found"), "{error}");
    assert_eq!(report["outcome"], "failed");
}

#[test]
fn commands_that_never_start_are_reported() {
    assert_eq!(warnings(&step("wait 1h\nkill w1")), ["unfinished_step:16"]);
    assert_eq!(warnings(&step("sleep 3600 && kill w1")), ["unfinished_step:15"]);
    assert_eq!(warnings(&step(&format!("{BAD}\nwait 1h"))), ["failed_step:15"]);
    assert_eq!(warnings(&format!("{}[[output]]\nstep = 's'\nstatus = 0", step("wait 1h"))), ["unfinished_step:15"]);
    for command in [
        "for host in w1 m1; do pause $host; sleep 45; done",
        "docker service create --constraint node.labels.zoen==a nginx",
        "wait until !raft.quorum for up to 1h",
        "until docker service inspect wbe; do sleep 1; done",
    ] {
        assert_eq!(warnings(&step(command)), ["unfinished_step:15"], "{command}");
    }
    for long_running in ["docker events", "while true; do docker service ls; sleep 3; done", "wait 1h"] {
        assert_eq!(warnings(&step(long_running)), [""; 0], "{long_running}");
    }
    assert_eq!(warnings(&step("load http://w1/ rate=1/s for=1h")), [""; 0]);
    assert_eq!(warnings("[[step]]\nat = '0s'\nevery = '7s'\nrun = 'wait 6s; true'"), [""; 0]);
}

#[test]
fn a_load_without_a_result_is_reported() {
    assert_eq!(warnings("[[step]]\nat = '40s'\nrun = 'load http://w1/ rate=1/s for=1m'"), ["idle_load:13"]);
}

#[test]
fn a_polled_step_may_fail_only_until_its_measure_ends() {
    let poll = |service: &str| {
        let step = format!(
            "[[step]]\nname = 's'\nat = '0s'\nevery = '20s'\nuntil = '20s'\nrun = 'docker service ps {service}'"
        );
        let create = "[[step]]\nat = '5s'\nrun = 'docker service create -d --name db nginx'";
        warnings(&format!("{step}\n{create}\n[[measure]]\nname = 'listed'\nstep = 's'\nstatus = 0"))
    };
    assert_eq!(poll("db"), [""; 0]);
    assert_eq!(poll("wbe"), ["failed_step:16 x2"]);
}

#[test]
fn chaos_without_a_fault_is_reported() {
    let chaos = |kind: &str| report(&format!("[chaos]\nfrom = '10s'\nevery = '2s'\nfaults = ['{kind}']"));
    let note = &chaos("unhealthy")["notes"][0];
    assert_eq!((&note["kind"], &note["line"]), (&"untested_check".into(), &11.into()));
    assert!(chaos("kill")["notes"][0].is_null());
}

#[test]
fn refused_arrivals_are_counted() {
    let workload = "[[workload]]\nname = 'app'\ncount = 4\nevery = '5s'\nflags = ['--publish=81:80']";
    assert_eq!(warnings(workload), ["refused_arrival:11 x3"]);
}

#[test]
fn a_score_error_counts_only_on_an_eligible_node() {
    let policy = "[policy]\nscore = 'node.role == \"worker\" ? 1 : int(node.labels[\"tier\"])'\n";
    assert_eq!(warnings(policy), ["failed_score:11"]);
    let create = "docker service create -d --name db --constraint node.role==worker nginx";
    assert_eq!(warnings(&format!("{policy}{}", step(create))), ["failed_score:11"]);
}

#[test]
fn a_check_that_passes_over_no_data_is_reported() {
    let wbe = r#"tasks.filter(t, t.service == "wbe")"#;
    for expectation in [
        "at = '30s'\ncheck = 'requests.failed == 0'".to_owned(),
        "at = '30s'\ncheck = 'raft.quorum && requests.longest_outage < 2'".into(),
        "at = '30s'\ncheck = '!(requests.failed > 0)'".into(),
        "at = '30s'\ncheck = 'raft.quorum ? requests.failed == 0 : false'".into(),
        "always = 'requests.failed == 0'".into(),
        "eventually = 'tasks.all(t, t.state == \"running\")'".into(),
        "sometimes = 'requests.failed == 0'".into(),
        "always = 'tasks.all(t, t.state != \"Failed\")'".into(),
        format!("from = '14s'\nalways = 'services[\"web\"].running == 1'\n{}", step("docker service rm web")),
        format!("from = '30s'\nalways = 'requests.failed == 0'\n{}", step("load http://w1/ rate=1/s for=3s")),
        format!("at = '30s'\ncheck = '{wbe}.all(t, t.state == \"running\")'"),
        format!("at = '30s'\ncheck = '!{wbe}.exists(t, t.state == \"failed\")'"),
        format!("at = '30s'\ncheck = 'nodes.all(n, {wbe}.all(t, t.node != n.name))'"),
        format!("always = '{wbe}.all(t, t.state == \"running\") || !raft.quorum'"),
    ] {
        assert_eq!(warnings(&format!("[[expect]]\n{expectation}")), ["no_data:11"], "{expectation}");
    }
    let at_least = "[[threshold]]\nmeasure = 'up'\nstatistic = 'min'\nat_least = '0s'\n[[measure]]\nname = 'up'";
    for until in [format!("{wbe}.all(t, t.state == \"running\")"), "services[\"wbe\"].running == 1".into()] {
        assert_eq!(warnings(&format!("{at_least}\nuntil = '{until}'")), ["no_data:11"], "{until}");
    }
    let threshold = "[[threshold]]\nmeasure = 'lost'\nstatistic = 'max'\nat_most = 0\n";
    assert_eq!(warnings(&format!("{threshold}[[measure]]\nname = 'lost'\nvalue = 'requests.failed'")), ["no_data:11"]);
}

#[test]
fn a_check_with_data_is_not_reported() {
    let traffic = step("load http://w1/ rate=1/s for=3s");
    for body in [
        format!("{traffic}[[expect]]\nat = '30s'\ncheck = 'requests.failed == 0'"),
        format!("{traffic}[[expect]]\nalways = 'requests.failed == 0'"),
        "[[expect]]\nat = '30s'\ncheck = 'requests.total == 0'".into(),
        "[[expect]]\nat = '30s'\ncheck = 'requests.failed == 0 || raft.quorum'".into(),
        "[[expect]]\nalways = 'tasks.all(t, t.state != \"failed\")'".into(),
        "[[expect]]\nalways = 'tasks.filter(t, t.state == \"failed\").size() == 0'".into(),
        "[[expect]]\nat = '30s'\ncheck = 'nodes.all(n, tasks.filter(t, t.node == n.name).all(t, t.state == \"running\"))'".into(),
        format!("{}[[expect]]\nat = '30s'\ncheck = '!services.exists(s, s.name == \"web\")'", step("docker service rm web")),
    ] {
        let report = report(&body);
        assert_eq!((&report["outcome"], &report["warnings"]), (&"held".into(), &Value::Array(Vec::new())), "{body}");
    }
}

#[test]
#[ignore = "slow"]
fn shipped_scenarios_have_no_warnings() {
    for (path, plan) in crate::support::sample(crate::support::bundled_scenarios(), 4) {
        let outcome = plan.run(&RunOptions { trace: false, ..RunOptions::default() });
        let summary = RunReport::new(&plan, &[], &outcome).summary;
        assert!(!summary.has_warnings(), "{}\n{}", path.display(), summary.to_quiet_text());
    }
}
