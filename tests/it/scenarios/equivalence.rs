//! Equivalent conditions get the same verdict, with or without a leader.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};
use serde_json::Value;
use swarmlab::Lab;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::predicate::{Condition, Verdict, Watcher};
use swarmlab::internals::scenario::{Scenario, run::RunOptions};

const SERVICES: [&str; 3] = ["agent", "db", "web"];

/// Only the chaos is random: the quorum is lost in every seed.
const SCENARIO: &str = r#"format = 1
name = "equivalence"
duration = "4m"
ties = "shuffled"
cluster = { managers = 3, workers = 2 }
step = [
  { at = "0s", run = "docker service create -d --name web --replicas 3 nginx" },
  { at = "0s", run = "docker service create -d --name db --constraint node.role==worker nginx" },
  { at = "0s", run = "docker service create -d --name agent --mode global nginx" },
  { at = "1m", run = "kill m2; kill m3; wait 2m; boot m2; boot m3" },
]
chaos = { from = "20s", until = "3m30s", every = "20s", lasts = "20s", at_most = 2, faults = ["kill", "crash", "partition"], targets = ["m1", "w1", "w2"] }
"#;

/// A random test of the service `$`. Some parts need a leader, and others do not.
fn random_test(rng: &mut ChaCha8Rng, depth: u32) -> String {
    let number = rng.next_u32() % 3;
    match rng.next_u32() % if depth == 0 { 6 } else { 9 } {
        0 | 1 => format!("$.live > {number}"),
        2 => format!("$.running > {number}"),
        3 => "$.live == $.replicas".into(),
        4 => format!("$.name != '{}'", SERVICES[number as usize]),
        5 => "$.mode == 'global'".into(),
        6 => format!("!({})", random_test(rng, depth - 1)),
        7 => format!("({} && {})", random_test(rng, depth - 1), random_test(rng, depth - 1)),
        _ => format!("({} || {})", random_test(rng, depth - 1), random_test(rng, depth - 1)),
    }
}

/// Ways to say that every service that passes `selection` also passes `test`.
fn equivalent_forms(selection: &str, test: &str) -> Vec<String> {
    let holds = format!("(!({selection}) || {test})");
    let forms = [
        SERVICES.map(|name| holds.replace('$', &format!("services['{name}']"))).join(" && "),
        format!("{SERVICES:?}.all(name, {})", holds.replace('$', "services[name]")),
        format!("services.all(s, {holds})"),
        format!("!services.exists(s, !{holds})"),
        format!("services.filter(s, {selection}).all(s, {test})"),
        format!("!services.filter(s, !({test})).exists(s, {selection})"),
        format!("services.filter(s, {selection}).filter(s, !({test})).size() == 0"),
        format!("size(services) <= size(services.filter(s, {holds}))"),
    ];
    forms.iter().map(|form| form.replace('$', "s")).collect()
}

fn truth(verdict: &Verdict) -> Option<bool> {
    match verdict {
        Verdict::Unknown { .. } => None,
        known => Some(*known == Verdict::True),
    }
}

/// Compares the forms of a random condition after every event, and with an evaluation from scratch. Returns the
/// verdicts that occurred without a leader.
fn compare_forms(seed: u64) -> Vec<Option<bool>> {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let forms = equivalent_forms(&random_test(&mut rng, 1), &random_test(&mut rng, 1));
    let mut watchers: Vec<Watcher> = forms.iter().map(|form| Watcher::new(Condition::parse(form).unwrap())).collect();
    let mut leaderless = Vec::new();
    let options = RunOptions { seed: Some(seed), trace: false, ..RunOptions::default() };
    Scenario::parse("equivalence", SCENARIO).unwrap().run_observed(&options, &mut |session| {
        let view = WorldView(session.world());
        let now = session.world().now();
        // The services are created in the first second.
        if now.nanos() < 1_000_000_000 {
            return;
        }
        let expected = truth(&watchers[0].condition().judge(&view));
        for (watcher, form) in watchers.iter_mut().zip(&forms) {
            assert_eq!(truth(watcher.judge(&view).0), expected, "seed {seed} at {now}:\n{form}\n{}", forms[0]);
        }
        if view.leader().is_none() {
            leaderless.push(expected);
        }
    });
    leaderless
}

#[test]
#[ignore = "slow"]
fn equivalent_conditions_agree_under_chaos_with_quorum_loss() {
    let seeds = if full_run() { 200 } else { 8 };
    let leaderless: Vec<Option<bool>> = (0..seeds).flat_map(compare_forms).collect();
    for verdict in [Some(true), Some(false), None] {
        assert!(leaderless.contains(&verdict), "no condition was {verdict:?} without a leader");
    }
}

#[test]
fn the_services_are_known_when_every_manager_is_off_or_gone() {
    for fault in ["kill m1", "stop m1 daemon", "docker swarm leave --force"] {
        let mut lab = Lab::new(1, 1);
        lab.run("docker service create -q --name web --constraint node.role==worker nginx").unwrap();
        lab.run("docker service create -d --name pending --constraint node.labels.a==b nginx").unwrap();
        lab.run("docker service create -q --name removed nginx; docker service rm removed").unwrap();
        lab.run(&format!("{fault}; wait 1m")).unwrap();
        lab.check("services.map(s, [s.name, s.live]) == [['pending', 0], ['web', 1]]").unwrap();
        lab.check("services['pending'].live == 0 && 'web' in services && !('removed' in services)").unwrap();
        for reported in ["services['web'].running >= 0", "services.all(s, s.running >= 0)", "spread('web') >= 0"] {
            assert!(lab.check(reported).is_err() && lab.check(&format!("!({reported})")).is_err(), "{reported}");
        }
    }
}

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/cases/outages"), ".");
    sandbox
}

#[test]
#[ignore = "slow"]
fn an_outage_without_a_quorum_fails_a_check_of_all_services() {
    let sandbox = cases("leaderless");
    let report: Value = sandbox.run("sweep leaderless.toml --seeds 1..5 --json -", "").stdout.parse().unwrap();
    assert_eq!(report["verdicts"]["failed"], 5);
    assert_eq!(report["checks"][0]["values"][0]["worst"], 0.0);
    sandbox.edit("leaderless.toml", "; kill w1", "");
    let report: Value = sandbox.ok("sweep leaderless.toml --seeds 1..5 --json -", "").parse().unwrap();
    assert_eq!(report["notes"].as_array().unwrap().len(), 0);
}

#[test]
fn a_release_of_every_service_stops_one_replica_of_each_at_a_time() {
    let line = "sweep every-service.toml --seeds 1..1 --set services=5 --json -";
    let report: Value = cases("every-service").ok(line, "").parse().unwrap();
    assert_eq!(report["checks"][0]["values"][0]["worst"], 2.0);
}

#[test]
#[ignore = "slow"]
fn every_report_says_how_long_a_check_was_unknown() {
    let sandbox = Sandbox::empty("partly-unknown");
    let scenario = r#"format = 1
        name = "unknown"
        duration = "100s"
        strict = false
        cluster = { managers = 1, workers = 1 }
        step = [{ at = "70s", run = "kill m1" }]
        expect = [{ from = "10s", always = "nodes.size() == 2" }, { always = "truth.hosts['w1'].up" }]
        measure = [{ name = "nodes", from = "10s", value = "nodes.size()", of = "min" }]"#;
    sandbox.write("s.toml", scenario);
    sandbox.ok("sweep s.toml --seeds 1..2 --shard 1/2 --json 1.json", "");
    sandbox.ok("sweep s.toml --seeds 1..2 --shard 2/2 --json 2.json", "");
    for (command, status) in [("run s.toml --strict", 3), ("sweep s.toml --seeds 1..2", 0), ("merge 1.json 2.json", 0)]
    {
        let result = sandbox.run(&format!("{command} --json r.json --report r.html"), "");
        assert_eq!(result.status, Some(status), "{command}");
        let text = result.stdout;
        let report: Value = sandbox.read("r.json").parse().unwrap();
        let times: Vec<&Value> = report["notes"].as_array().unwrap().iter().map(|note| &note["unknown_for"]).collect();
        assert_eq!(times, [30_000_000_000_i64; 2], "{command}");
        assert!(text.contains("30s of 1m30s") && sandbox.read("r.html").contains("30s of 1m30s"), "{text}");
    }
}
