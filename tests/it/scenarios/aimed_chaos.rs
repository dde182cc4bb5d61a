//! Aimed chaos: `timing = "events"` finds short windows, keeps the scenario's limits, and yields ordinary steps.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::Value;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::shrink::shrink;
use swarmlab::internals::scenario::sweep::{Ending, Trial};
use swarmlab::internals::swarm::world::DaemonState;

/// The containers ignore SIGTERM, so a daemon takes ten seconds to stop.
fn file(chaos: &str) -> String {
    format!(
        "format = 1
name = 'aimed'
duration = '90s'
cluster = {{ managers = 1, workers = 3 }}
step = [
    {{ at = '0s', run = 'docker service create -d --name app --replicas 4 alpine sleep 999' }},
    {{ at = '15s', jitter = '5s', run = 'docker service update -d --force app' }},
]
[chaos]
timing = 'events'
from = '10s'
until = '70s'
{chaos}"
    )
}

fn parse(text: &str) -> Scenario {
    Scenario::parse("test.toml", text).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

fn aimed_case(name: &str) -> Scenario {
    let text = std::fs::read_to_string(root().join(format!("tests/cases/rare/{name}.toml"))).unwrap();
    // Only a failed check counts as finding the weakness.
    parse(&format!("strict = false\n{}", text.replace("[chaos]", "[chaos]\ntiming = 'events'")))
}

fn seeded(seed: u64) -> RunOptions {
    RunOptions { seed: Some(seed), ..RunOptions::default() }
}

#[test]
#[ignore = "slow"]
fn rare_weaknesses_fail_within_100_seeds_and_shrink_to_three_faults() {
    let all = full_run();
    let first_seeds: &[u64] = if all { &[1, 1001, 2001] } else { &[1] };
    for name in ["both-replicas", "job-twice", "leader-then-worker", "lost-rollback", "update-gap"] {
        let plan = aimed_case(name);
        for &first in first_seeds {
            let failing = (first..first + 100).find(|seed| Trial::run(&plan, *seed).ending == Ending::Failed);
            let seed = failing.unwrap_or_else(|| panic!("{name} passes 100 seeds from {first}"));
            if all || name == "job-twice" {
                let shrunk = shrink(&plan, &seeded(seed), &|| false).unwrap();
                assert!((1..=3).contains(&shrunk.after.faults), "{}", shrunk.text);
            }
        }
    }
}

/// In these seeds, earlier faults move a replica to the host that a later one hits, so removal alone leaves four or five.
#[test]
#[ignore = "slow"]
fn shrinking_drops_faults_that_only_move_a_task() {
    for (name, seed) in [("both-replicas", 2001), ("leader-then-worker", 1001)] {
        let shrunk = shrink(&aimed_case(name), &seeded(seed), &|| false).unwrap();
        assert!((2..=3).contains(&shrunk.after.faults), "{}", shrunk.text);
        assert_eq!(Trial::run(&parse(&shrunk.text), seed).ending, Ending::Failed);
    }
}

#[test]
#[ignore = "slow"]
fn only_targets_are_down_and_never_more_than_at_most() {
    for at_most in [1, 2] {
        let kinds = "faults = ['kill', 'kill daemon', 'stop daemon']";
        let plan =
            parse(&file(&format!("{kinds}\nevery = '2s'\nlasts = '3s'\ntargets = 'workers'\nat_most = {at_most}")));
        let mut most_down = 0;
        for seed in 0..8 {
            let mut down = 0;
            let run = plan.run_observed(&seeded(seed), &mut |session| {
                let hosts = session.world().hosts();
                assert_eq!(hosts[0].daemon, DaemonState::Running);
                down = hosts.iter().filter(|host| host.daemon != DaemonState::Running).count();
                most_down = most_down.max(down);
            });
            assert_eq!(down, 0, "seed {seed}");
            assert!(!run.faults.is_empty(), "seed {seed}");
            for fault in &run.faults {
                let ends = fault.recovery.as_ref().unwrap().at;
                assert!(Duration::from_secs(10) <= fault.at && fault.at < ends && ends <= Duration::from_secs(70));
            }
        }
        assert_eq!(most_down, at_most);
    }
}

#[test]
#[ignore = "slow"]
fn a_partition_cuts_off_only_targets() {
    let plan = parse(&file("faults = ['partition']\nevery = '2s'\nlasts = '3s'\ntargets = ['w1']"));
    let lines: Vec<String> = (0..4).flat_map(|seed| plan.run(&seeded(seed)).faults).map(|fault| fault.line).collect();
    assert!(!lines.is_empty() && lines.iter().all(|line| line.starts_with("partition w1 |")), "{lines:?}");
}

#[test]
#[ignore = "slow"]
fn a_run_equals_its_schedule_as_ordinary_steps() {
    let plan = parse(&file("every = '5s'\nlasts = '5s'\nat_most = 2"));
    for seed in 0..4 {
        let mut explicit = plan.clone();
        explicit.steps = plan.schedule(seed);
        explicit.chaos = None;
        let aimed = plan.run(&RunOptions { trace: false, ..seeded(seed) });
        assert_eq!(aimed.session.fingerprint(), explicit.run(&seeded(seed)).session.fingerprint());
    }
}

#[test]
#[ignore = "slow"]
fn faults_follow_the_elections_that_earlier_faults_caused() {
    let plan = parse(
        "format = 1\nname = 'idle'\nduration = '3m'\ncluster.managers = 5
chaos = { timing = 'events', faults = 'kill', at_most = 2 }",
    );
    let mut total = 0;
    for seed in 0..10 {
        let run = plan.run(&seeded(seed));
        let records = run.session.world().env.trace.iter();
        let elections = records.filter(|record| matches!(record.what.kind(), "candidate" | "elected" | "stepped_down"));
        let times: Vec<Duration> = elections.map(|record| record.at - Time::ZERO).collect();
        let follows = |at: Duration| times.iter().any(|time| *time < at && at <= *time + Duration::from_secs(2));
        let seen = run.faults.iter().filter(|fault| follows(fault.at)).count() as u64;
        let reported = serde_json::to_value(&run.observations).unwrap()["moments"]["election"].as_u64().unwrap();
        assert!(reported <= seen, "seed {seed}: {reported} reported, {seen} seen");
        total += reported;
    }
    assert!(total > 0);
}

#[test]
#[ignore = "slow"]
fn durations_have_the_given_mean_and_a_long_tail() {
    let plan = parse(&file("faults = 'registry'\nevery = '100ms'\nlasts = '100ms'\nat_most = 4"));
    let faults = (0..4).flat_map(|seed| plan.faults(seed));
    let millis: Vec<i64> = faults.map(|fault| (fault.recovery.unwrap().at - fault.at).as_millis()).collect();
    let mean = millis.iter().sum::<i64>() / millis.len() as i64;
    assert!((60..160).contains(&mean), "{mean}");
    assert!(millis.iter().any(|length| *length < 10) && millis.iter().any(|length| *length > 500));
}

#[test]
#[ignore = "slow"]
fn merged_shards_report_the_same_moments_as_the_whole_sweep() {
    let sandbox = Sandbox::empty("aimed-shards");
    sandbox.write("a.toml", &file("targets = 'workers'"));
    let text = sandbox.ok("sweep a.toml --seeds 1..4 --json whole.json --report whole.html", "");
    sandbox.ok("sweep a.toml --seeds 1..4 --shard 1/2 --json 1.json", "");
    sandbox.ok("sweep a.toml --seeds 1..4 --shard 2/2 --json 2.json", "");
    sandbox.ok("merge 1.json 2.json --json merged.json", "");
    assert_eq!(sandbox.read("merged.json"), sandbox.read("whole.json"));
    assert!(text.contains("task assignment") && sandbox.read("whole.html").contains("task assignment"));
    let report: Value = serde_json::from_str(&sandbox.read("whole.json")).unwrap();
    let fired =
        |key: &str| report[key].as_object().unwrap().values().filter_map(|row| row["fired"].as_u64()).sum::<u64>();
    assert_eq!(fired("fault_moments"), fired("random_faults"));
    assert_eq!(report["fault_moments"]["election"]["fired"], 0);
}

#[test]
fn timing_is_validated() {
    let text = file("");
    let errors = Scenario::parse("test.toml", &text.replace("'events'", "'aimed'")).unwrap_err().render();
    assert!(errors.contains("test.toml:10") && errors.contains("\"events\""), "{errors}");
    let uniform = parse(&text.replace("'events'", "'uniform'"));
    assert_eq!(uniform.faults(1), parse(&text.replace("timing = 'events'", "")).faults(1));
}
