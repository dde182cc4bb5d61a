//! Settled chaos: one failure at a time, a swarm that never settles, and steps that a fault interrupts.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use swarmlab::internals::report::RunReport;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::shrink::shrink;
use swarmlab::internals::scenario::sweep::{Ending, Trial};

const TIMINGS: [&str; 2] = ["uniform", "events"];

fn cases(test: &str, folder: &str) -> Sandbox {
    let sandbox = Sandbox::empty(test);
    sandbox.copy_in(&root().join("tests/cases").join(folder), ".");
    sandbox
}

fn survives_unless(name: &str, weakness: &str) {
    let sandbox = cases(name, "settled");
    let last = if full_run() { 20 } else { 2 };
    for timing in TIMINGS {
        let sweep = format!("sweep {name}.toml --jobs 1 --set chaos.timing={timing}");
        sandbox.ok(&format!("{sweep} --seeds 1..{last}"), "");
        let weak = sandbox.run(&format!("{sweep} --seeds 1..100 --fail-fast --set {weakness}"), "");
        assert_eq!(weak.status, Some(1), "{}{}", weak.stdout, weak.stderr);
        assert!(weak.stdout.contains(": false") && weak.stdout.contains("faults:"), "{}", weak.stdout);
    }
}

#[test]
#[ignore = "slow"]
fn a_rolling_update_survives_unless_it_has_one_replica() {
    survives_unless("rolling-web", "replicas=1");
}

#[test]
#[ignore = "slow"]
fn two_tiers_survive_unless_one_has_one_replica() {
    survives_unless("two-tiers", "backends=1");
}

#[test]
#[ignore = "slow"]
fn scaling_survives_unless_there_are_two_managers() {
    survives_unless("queue-workers", "cluster.managers=2");
}

#[test]
#[ignore = "slow"]
fn one_line_stops_faults_from_overlapping_or_reaching_other_hosts() {
    let sandbox = cases("settled-one-line", "ci");
    for name in ["one-at-a-time", "workers-only"] {
        let sweep = format!("sweep {name}.toml --seeds 1..5");
        assert_eq!(sandbox.run(&sweep, "").status, Some(1));
        for timing in TIMINGS {
            sandbox.ok(&format!("{sweep} --strict --set chaos.settle=true --set chaos.timing={timing}"), "");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_step_whose_host_was_hit_names_the_fault_or_is_retried() {
    let sandbox = cases("settled-client-hit", "ci");
    let sweep = "sweep client-hit.toml --seeds 1..60";
    let report = sandbox.run(sweep, "").stdout;
    for part in ["interrupted by the random fault `", "settle = true", "replay:  swarmlab run client-hit.toml --seed"] {
        assert!(report.contains(part), "{report}");
    }
    assert!(sandbox.ok(&format!("{sweep} --set chaos.settle=true"), "").contains("ran again"));
}

/// One fault, which begins between 25 s and 35 s and is undone at 60 s. `web` exists before it.
fn scenario(kind: &str, target: &str, steps: &str, check: &str) -> String {
    format!(
        "format = 1
name = 'hit'
duration = '4m'
strict = true
cluster = {{ managers = 3, workers = 1 }}
chaos = {{ settle = true, from = '20s', until = '1m', every = '10s', lasts = '2m', faults = ['{kind}'], targets = ['{target}'] }}
step = [{{ at = '0s', run = 'docker service create -d --name web --replicas 2 nginx:1.25' }}, {steps}]
expect = [{{ at = '4m', check = '{check}' }}]
"
    )
}

fn parse(text: &str) -> Scenario {
    Scenario::parse("hit.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

/// Runs a scenario, and requires each of `parts` in its report.
#[track_caller]
fn assert_reports(text: &str, parts: &[&str]) -> String {
    let plan = parse(text);
    let outcome = plan.run(&RunOptions::default());
    let report = RunReport::new(&plan, &[], &outcome).to_text(false);
    for part in parts {
        assert!(report.contains(part), "no {part:?} in\n{report}");
    }
    report
}

const SCALE: &str = "{ at = '40s', run = 'docker service scale -d web=3' }";
const SCALED: &str = r#"services["web"].live == 3"#;

#[test]
fn a_step_without_effect_runs_again_before_the_step_that_follows_it() {
    let steps = format!("{SCALE}, {{ run = 'docker service ls' }}");
    for kind in ["kill", "kill daemon", "stop daemon", "partition"] {
        let text = scenario(kind, "m1", &steps, SCALED) + "output = [{ step = 3, contains = ['/3'] }]";
        assert_reports(&text, &["PASSED", "ran again"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_change_is_applied_once_whenever_the_fault_meets_its_command() {
    let mut treatments = String::new();
    for kind in ["kill", "partition"] {
        let fault = parse(&scenario(kind, "m1", "", "true")).faults(0)[0].at.as_millis();
        for (lead, host) in (10..24).zip(["m1", "m2"].into_iter().cycle()) {
            let steps = format!(
                "{{ at = '{}ms', on = '{host}', run = 'docker service update -d --force web' }}, \
                 {{ at = '230s', run = 'docker service inspect web' }}",
                fault - lead
            );
            let text = scenario(kind, "m1", &steps, "raft.quorum");
            treatments += &assert_reports(&text, &["PASSED", "\"ForceUpdate\": 1"]);
        }
    }
    assert!(treatments.contains("ran again") && treatments.contains("counts as done"));
    assert!(!treatments.contains("\"ForceUpdate\": 2"));
}

#[test]
fn a_step_that_is_not_safe_to_repeat_is_reported_with_its_fault() {
    let overtaken = format!("{SCALE}, {{ at = '59s', on = 'm2', run = 'docker service scale -d web=4' }}");
    for (steps, reason) in [
        ("{ at = '10s', run = 'docker service scale -d web=3; wait 30s; docker ps' }", "already changed something"),
        ("{ at = '40s', run = 'load w1 rate=1/s for=2s; docker ps' }", "already sent requests"),
        (overtaken.as_str(), "could undo the change of a later step"),
    ] {
        let parts = ["FAILED   a random fault broke a step", "fault `kill m1` at", reason, "replay:"];
        assert_reports(&scenario("kill", "m1", steps, "raft.quorum"), &parts);
    }
    let short = scenario("kill", "m1", SCALE, "raft.quorum").replace("4m", "1m");
    assert_reports(&short, &["FAILED   a random fault broke a step", "the run ended before"]);
}

#[test]
#[ignore = "slow"]
fn a_retry_hides_no_real_failure() {
    for (target, run) in [
        ("m1", "docker service scale -d wbe=3"),
        ("m1", "docker ps; on w1; curl -s w1:81"),
        ("w1", "docker node ls | grep -c Ready | grep 4"),
        ("w1", "kill m1; docker ps; boot m1"),
    ] {
        let step = format!("{{ at = '55s', run = '{run}' }}");
        assert_reports(&scenario("kill", target, &step, "raft.quorum"), &["FAILED   a step failed"]);
    }
    let without_quorum = scenario("kill", "m2", SCALE, "raft.quorum").replace("managers = 3", "managers = 2");
    assert_reports(&without_quorum, &["FAILED   a step failed"]);
}

#[test]
#[ignore = "slow"]
fn a_repeating_step_and_a_workload_outlast_a_fault() {
    let step = "{ at = '10s', every = '10s', run = 'docker service ls' }";
    assert_reports(&scenario("kill", "m1", step, "raft.quorum"), &["PASSED", "next repetition"]);
    let workload = "workload = [{ name = 'app', every = '5s', count = 16, lifetime = '20s' }]";
    assert_reports(&(scenario("kill", "m1", "", "services.size() == 1") + workload), &["PASSED", "ran again"]);
}

#[test]
fn a_swarm_that_never_settles_fails_and_says_why() {
    for at in ["1s", "22s"] {
        let step = format!("{{ at = '{at}', run = 'docker service create -d --name big --reserve-cpu 99 nginx' }}");
        let text = scenario("kill", "w1", &step, "raft.quorum").replace("lasts = '2m'", "lasts = '5s'");
        assert_reports(&text, &["FAILED   the swarm did not settle", "big.1 is in the state pending"]);
    }
}

#[test]
fn the_swarm_settles_without_a_host_that_a_step_has_stopped() {
    let text = scenario("kill", "all", "{ at = '1s', run = 'kill w1' }", r#"nodes["w1"].status == "down""#);
    assert_reports(&text, &["PASSED", "Random faults: kill 1"]);
}

#[test]
#[ignore = "slow"]
fn at_most_counts_the_hosts_between_two_settled_states_under_both_timings() {
    for timing in TIMINGS {
        let text = scenario("partition", "managers", "", "true")
            .replace("settle = true", &format!("settle = true, at_most = 2, timing = '{timing}'"));
        let mut most = 0;
        for seed in 0..8 {
            let faults = parse(&text).faults(seed);
            assert!(faults.iter().all(|fault| fault.line.ends_with("w1")), "{faults:?}");
            for fault in &faults {
                let since = faults.iter().filter(|it| (it.at..=it.recovery.as_ref().unwrap().at).contains(&fault.at));
                let isolated = since.flat_map(|it| it.line.split(' ').skip(1).take_while(|word| *word != "|"));
                most = most.max(isolated.collect::<std::collections::BTreeSet<_>>().len());
            }
        }
        assert_eq!(most, 2, "{timing}");
    }
}

#[test]
#[ignore = "slow"]
fn a_failure_that_needs_a_retried_step_shrinks() {
    let plan = parse(&scenario("kill", "m1", SCALE, r#"services["web"].live <= 2"#));
    let shrunk = shrink(&plan, &RunOptions::default(), &|| false).unwrap();
    assert_eq!(shrunk.text.matches("web=3").count(), 1, "{}", shrunk.text);
    assert_eq!(Trial::run(&parse(&shrunk.text), 0).ending, Ending::Failed);
}

#[test]
#[ignore = "slow"]
fn shards_and_replays_agree_with_the_sweep() {
    let sandbox = Sandbox::empty("settled-shards");
    let steps = format!("{SCALE}, {{ at = '41s', run = 'load w1 rate=1/s for=1s; docker ps' }}");
    sandbox.write("hit.toml", &scenario("kill", "m1", &steps, r#"services["web"].live == 2"#));
    let whole = sandbox.run("sweep hit.toml --seeds 1..2 --json whole.json", "").stdout;
    sandbox.run("sweep hit.toml --seeds 1..2 --shard 1/2 --json a.json", "");
    sandbox.run("sweep hit.toml --seeds 1..2 --shard 2/2 --json b.json", "");
    assert_eq!(sandbox.run("merge a.json b.json", "").stdout, whole);
    assert!(whole.contains("faults:") && whole.contains("not retried"), "{whole}");
    let replay = sandbox.run("run hit.toml --seed 2", "").stdout;
    let (_, fingerprint) = replay.trim_end().rsplit_once(' ').unwrap();
    assert!(replay.contains("line 7 is retried") && sandbox.read("whole.json").contains(fingerprint), "{replay}");
    assert!(sandbox.ok("why hit.toml web --seed 2 --at 3m", "").contains("web"));
}
