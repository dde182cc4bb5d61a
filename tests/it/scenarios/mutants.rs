//! Mutation tests: each deliberate bug in the model is caught by a bundled scenario or an invariant, and the same run
//! passes without it.
//!
//! Follows docs/internals/architecture.md §8, rule 11.

use crate::support::{root, run_failures, sample, scenario, snapshot_settings};
use swarmlab::internals::raft;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::shrink::shrink;
use swarmlab::internals::scenario::sweep::{Seeds, Trial};
use swarmlab::internals::swarm::orchestrator::Mutant::{ReaperForgets, Rebalances, UpdaterIgnoresFailures};
use swarmlab::internals::swarm::scheduler::Mutant::IgnoresDown;
use swarmlab::internals::swarm::world::Mutants;

const SCENARIOS: [&str; 3] = ["kill-node.toml", "lose-quorum.toml", "update-rollback.toml"];

fn failures_with(mutants: Mutants, file: &str, seed: Option<u64>) -> Vec<String> {
    let scenario = scenario(file);
    run_failures(&scenario, &scenario.run(&RunOptions { seed, mutants, ..RunOptions::default() }))
}

fn mutants() -> [(&'static str, Mutants); 5] {
    let none = Mutants::default();
    [
        ("the scheduler ignores that a node is down", Mutants { scheduler: Some(IgnoresDown), ..none }),
        ("Raft commits with a minority", Mutants { raft: Some(raft::Mutant::CommitWithMinority), ..none }),
        ("the reaper forgets", Mutants { reaper: Some(ReaperForgets), ..none }),
        ("the updater ignores failures", Mutants { replicated: Some(UpdaterIgnoresFailures), ..none }),
        ("the orchestrator rebalances", Mutants { replicated: Some(Rebalances), ..none }),
    ]
}

#[test]
fn without_a_mutant_every_scenario_is_clean() {
    for file in SCENARIOS {
        assert_eq!(failures_with(Mutants::default(), file, None), Vec::<String>::new(), "{file}");
        for seed in sample(1..=5, 5) {
            assert_eq!(
                failures_with(Mutants::default(), file, Some(seed)),
                Vec::<String>::new(),
                "{file}, seed {seed}"
            );
        }
    }
}

#[test]
fn every_mutant_is_caught() {
    let mut table = String::new();
    let mut undetected = Vec::new();
    for (name, mutant) in mutants() {
        table += &format!("## {name}\n");
        let mut caught = false;
        for file in SCENARIOS {
            for failure in failures_with(mutant, file, None) {
                caught = true;
                // Skip checks that an aborted run left undecided. Record which check failed but not the observed
                // values, which may change with the model.
                let check = failure.lines().next().unwrap_or_default();
                if !check.contains(": the run ended at ") && !check.contains(", got \"\"") {
                    let check = check.split(" (at ").next().and_then(|text| text.split(", got \"").next());
                    table += &format!("{file}: {}\n", check.unwrap_or_default());
                }
            }
        }
        if !caught {
            undetected.push(name);
        }
        table += "\n";
    }
    assert_eq!(undetected, Vec::<&str>::new(), "these go unnoticed\n{table}");
    snapshot_settings().bind(|| insta::assert_snapshot!("mutants_caught", table));
}

/// Detection must not depend on one lucky seed.
#[test]
fn mutants_are_caught_with_other_seeds() {
    let mut undetected = Vec::new();
    for (name, mutant) in mutants() {
        for seed in sample(1..=5, 5) {
            if SCENARIOS.iter().all(|file| failures_with(mutant, file, Some(seed)).is_empty()) {
                undetected.push(format!("{name}, seed {seed}"));
            }
        }
    }
    assert_eq!(undetected, Vec::<String>::new());
}

fn mutant_named(name: &str) -> Mutants {
    use raft::Mutant::*;
    let raft =
        [VoteTwice, IgnoreLease, ForgetVote, KeepConflicting, ApplyUncommitted, ReplyBeforeWrite, IgnoreQuorumLoss];
    let raft = raft.map(|mutant| Mutants { raft: Some(mutant), ..Mutants::default() });
    let mut all = mutants().map(|(_, mutants)| mutants).into_iter().chain(raft);
    all.find(|mutants| format!("{mutants:?}").contains(name)).expect("a known mutant")
}

/// With `--nocapture`, prints how many seeds detect each bug.
#[test]
fn a_sweep_finds_each_mutant_and_its_shrunk_scenario_still_detects_it() {
    let read = |name: &str| std::fs::read_to_string(root().join("tests/shrink").join(name)).unwrap();
    for case in sample(read("mutants.txt").lines().filter(|line| !line.starts_with('#')), 10) {
        let [name, file, seeds] = case.split_whitespace().collect::<Vec<_>>()[..] else { panic!("{case}") };
        let (plan, mutants) = (Scenario::parse(file, &read(file)).unwrap(), mutant_named(name));
        let options = |seed, mutants| RunOptions { seed: Some(seed), mutants, trace: false, ..RunOptions::default() };
        let fails =
            |plan: &Scenario, seed, mutants| Trial::of(plan, &plan.run(&options(seed, mutants))).ending.is_failure();
        let seed = Seeds::parse(seeds).unwrap().of_shard(None).into_iter().find(|seed| fails(&plan, *seed, mutants));
        let seed = seed.unwrap_or_else(|| panic!("no seed finds {name}"));
        let shrunk = shrink(&plan, &options(seed, mutants), &|| false).unwrap();
        println!("| {name} | {seed} | {} | {shrunk} | {} |", shrunk.check, shrunk.runs);
        let small = Scenario::parse(file, &shrunk.text).unwrap();
        assert!(shrunk.after.steps < shrunk.before.steps && fails(&small, seed, mutants), "{}", shrunk.text);
        assert!(!fails(&plan, seed, Mutants::default()), "{case}: seed {seed} fails without the mutant");
        assert!(!fails(&small, seed, Mutants::default()), "fails without {name}:\n{}", shrunk.text);
    }
}
