//! No accepted flag, filter, `--mount` field or Compose key is ignored silently.
//!
//! `inventory` asks the program what it accepts. Each setting is then used in an experiment: a script from
//! `tests/cases/settings/` runs twice from the same state, with and without the setting. The setting must print an
//! assumption, be refused, or change what the script prints. A script may not read a setting back with `inspect`, so
//! one that is only stored fails, unless `metadata.txt` lists it with a reason. `README.md` there gives the format.

mod experiments;
mod inventory;

use crate::support::cluster::TestCluster;
use crate::support::{compiled, sample};
use experiments::Experiment;
use inventory::Inventory;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::object::Generic;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

/// What a script printed and assumed.
#[derive(Clone, Debug)]
struct Observation {
    stdout: String,
    stderr: String,
    assumptions: Vec<String>,
}

/// What a setting did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Refused,
    Noted,
    Changed,
    /// The script failed with an error that the experiment does not expect, so it proves nothing.
    Failed,
    Ignored,
}

/// Runs scripts on copies of one prepared cluster.
struct Bench {
    cluster: TestCluster,
    baselines: BTreeMap<String, Observation>,
}

impl Bench {
    /// A manager with one `ssd`, two workers and two hosts outside the swarm, after `fixture.sh`.
    fn new() -> Self {
        let mut config = WorldConfig::swarm(1, 1, 2);
        config.hosts.extend(["x1", "x2"].map(|name| HostSpec::new(name, None)));
        config.hosts[0].generic.push(Generic::Discrete { kind: "ssd".into(), amount: 1 });
        // Otherwise a snapshot would compact nothing in so short a log.
        config.settings.log_entries_for_slow_followers = 3;
        let mut cluster = TestCluster::of(config);
        cluster.session.keep_trace(false);
        let result = cluster.run("m1", &experiments::read("fixture.sh"));
        assert_eq!(result.status, 0, "{result:?}");
        Self { cluster, baselines: BTreeMap::new() }
    }

    /// Runs a script on a copy of the cluster.
    fn observe(&self, script: &str) -> Observation {
        let mut cluster = self.cluster.clone();
        let known = cluster.session.world().assumptions().len();
        cluster.begin("m1", script);
        let result = cluster.wait_for_exit("m1", Duration::from_minutes(10));
        let result = result.unwrap_or_else(|| panic!("{script} does not end"));
        let assumptions = cluster.session.world().assumptions().split_off(known);
        Observation { stdout: format!("{}status {}", result.stdout, result.status), stderr: result.stderr, assumptions }
    }

    /// Returns the outcome, and a description of both runs.
    fn run(&mut self, experiment: &Experiment) -> (Outcome, String) {
        if !self.baselines.contains_key(&experiment.without) {
            self.baselines.insert(experiment.without.clone(), self.observe(&experiment.without));
        }
        let (without, with) = (&self.baselines[&experiment.without], self.observe(&experiment.with));
        let term = experiment.setting.rsplit([' ', '.']).next().unwrap_or_default().trim_start_matches("--");
        // A note may name the setting or its value.
        let value = experiment.text.split_once(' ').map(|(_, value)| value).filter(|value| value.len() > 3);
        let names_it = |note: &String| note.contains(term) || value.is_some_and(|value| note.contains(value));
        let is_new = |note: &&String| !without.assumptions.contains(note);
        let count = |pattern: &str, observation: &Observation| compiled(pattern).find_iter(&observation.stderr).count();
        let grew = |pattern: &str| count(pattern, &with) > count(pattern, without);
        let shows_usage =
            |run: &Observation| [&run.stdout, &run.stderr].iter().any(|text| text.contains("Usage:  docker"));
        let is_misused = shows_usage(without) || (shows_usage(&with) && !experiment.fails);
        let outcome = if with.assumptions.iter().filter(is_new).any(names_it) {
            Outcome::Noted
        } else if grew("swarmlab: .* not modelled") {
            Outcome::Refused
        } else if is_misused
            || (grew("(?i)error|invalid|unknown|must be|not allowed|conflict|failed") && !experiment.fails)
        {
            Outcome::Failed
        } else if (&with.stdout, &with.stderr) == (&without.stdout, &without.stderr) {
            Outcome::Ignored
        } else {
            Outcome::Changed
        };
        (outcome, format!("{}\n  without: {without:?}\n  with:    {with:?}", experiment.with))
    }
}

#[test]
#[ignore = "slow"]
fn no_accepted_setting_is_ignored_silently() {
    let mut bench = Bench::new();
    let inventory = Inventory::take(&bench.cluster);
    let written = experiments::load(&inventory);
    let metadata = experiments::metadata();
    let (mut problems, mut log, mut counts) = (Vec::new(), String::new(), BTreeMap::new());
    let named: BTreeSet<&String> = written.iter().map(|experiment| &experiment.setting).chain(&metadata).collect();
    for setting in named.iter().filter(|setting| !inventory.settings.contains_key(**setting)) {
        problems.push(format!("{setting} is not an accepted setting"));
    }
    // A setting without an experiment is tried with a sample value, which can show only a refusal or an assumption.
    let samples = inventory.settings.iter().filter(|(setting, _)| !named.contains(setting));
    let samples = samples.map(|(setting, sample)| (setting, sample.as_ref(), false));
    for (setting, experiment, is_written) in
        sample(&written, 5).map(|experiment| (&experiment.setting, Some(experiment), true)).chain(samples)
    {
        let (outcome, description) = experiment.map_or((Outcome::Ignored, String::new()), |it| bench.run(it));
        match outcome {
            Outcome::Refused | Outcome::Noted => {}
            Outcome::Changed if is_written => {}
            _ if is_written => problems.push(format!("{setting}: {outcome:?}: {description}")),
            _ => problems
                .push(format!("{setting} needs an experiment in tests/cases/settings, an assumption or a refusal")),
        }
        counts.entry(setting).or_insert(outcome);
        log += &format!("{setting}: {outcome:?}: {description}\n");
    }
    std::fs::write(format!("{}/settings.txt", env!("CARGO_TARGET_TMPDIR")), log).expect("the folder exists");
    let count = |outcome: Outcome| counts.values().filter(|counted| **counted == outcome).count();
    let [changed, noted, refused] = [Outcome::Changed, Outcome::Noted, Outcome::Refused].map(count);
    println!(
        "{changed} change behaviour, {noted} print an assumption, {refused} are refused, {} are metadata",
        metadata.len()
    );
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// The control: in place of the flag under test, a label that nothing reads must make no difference.
#[test]
#[ignore = "slow"]
fn a_setting_that_is_only_stored_is_reported() {
    let mut bench = Bench::new();
    let inventory = Inventory::take(&bench.cluster);
    let mut seen = BTreeSet::new();
    for experiment in experiments::load(&inventory) {
        let placebo = match experiment.setting.split(" --").next().unwrap_or_default() {
            "service create" => "--container-label placebo=1",
            "container run" => "--label placebo=1",
            _ => continue,
        };
        if experiment.text.starts_with("--") && seen.insert(experiment.without.clone()) {
            let with = experiment.with.replacen(&experiment.text, placebo, 1);
            let (outcome, description) = bench.run(&Experiment { with, ..experiment });
            assert_eq!(outcome, Outcome::Ignored, "{description}");
        }
    }
    assert!(seen.len() > 20, "{seen:?}");
}
