//! Snapshot tests of the text and JSON reports of a sweep.

use super::*;
use crate::engine::{Duration, Time};
use crate::observe::tests::settings;
use crate::scenario::Measured;
use crate::scenario::Scenario;
use crate::scenario::sweep::{Fault, Finding, Trial, check_names};
use proptest::prelude::{Just, Strategy};

const SCENARIO: &str = r#"
format = 1
name = "x"
duration = "5m"
[cluster]
managers = 3
[[measure]]
name = "time to a new leader"
from = "30s"
until = 'raft.leader != "m1"'
[[measure]]
name = "time to two"
until = 'nodes.size() == 2'
"#;

fn scenario() -> Scenario {
    Scenario::parse("it is/x.toml", SCENARIO).unwrap_or_else(|errors| panic!("{}", errors.render()))
}

fn trial(seed: u64, ending: Ending, faults: Vec<Fault>, measured: Vec<Measured>) -> Trial {
    let check = check_names(&scenario()).len() - 1;
    let findings = faults.into_iter().map(|fault| Finding::new(check, ending.is_failure(), fault.at, fault)).collect();
    Trial { seed, ending, fingerprint: None, findings, measured, observations: Default::default() }
}

/// A sweep of 60 seeds, of which the first `held` have passed.
fn sweep(held: u64) -> Summary {
    let selection = SeedSelection { seeds: Seeds { first: 1, last: 60 }, shard: None };
    let mut sweep = Summary::of_sweep(&scenario(), &[], selection);
    for seed in 1..=held {
        let took = Measured::Took { from: Time::ZERO, took: Duration::from_millis(10_000 + seed as i64 * 37) };
        let passed = trial(seed, Ending::Held, Vec::new(), vec![took, Measured::NotBegun]);
        sweep.add(Trial { fingerprint: Some(format!("{seed:016x}")), ..passed });
    }
    sweep
}

#[test]
fn the_lowest_failing_seed_and_the_exit_status() {
    let mut sweep = sweep(0);
    sweep.selection.seeds.last = 1;
    sweep.add(trial(3, Ending::Held, Vec::new(), Vec::new()));
    assert_eq!(sweep.exit_status(), 0);
    sweep.add(trial(9, Ending::Unknown, vec![fault("a", "")], Vec::new()));
    assert_eq!(sweep.exit_status(), 3);
    sweep.add(Trial::panicked(&scenario(), 7, "index out of bounds".into()));
    sweep.add(trial(5, Ending::LimitReached, vec![fault("a", "")], Vec::new()));
    assert_eq!((sweep.exit_status(), sweep.failing().next().map(|trial| trial.seed)), (1, Some(5)));
    assert_eq!(Ending::ALL.map(|ending| sweep.ending_in(ending).count()), [1, 0, 1, 0, 1, 1]);
}

proptest::proptest! {
    #[test]
    fn insertion_order_does_not_matter(order in Just((0..30).collect::<Vec<usize>>()).prop_shuffle()) {
        let (ordered, mut shuffled) = (sweep(30), sweep(0));
        order.into_iter().for_each(|index| shuffled.add(ordered.trials[index].clone()));
        proptest::prop_assert_eq!(ordered.trials, shuffled.trials);
    }
}

fn fault(name: &str, explanation: &str) -> Fault {
    Fault { name: name.into(), at: Some(Time::from_nanos(90_000_000_000)), explanation: explanation.into() }
}

#[test]
fn text_and_json_snapshots() {
    let mut rendered = sweep(60).to_text();
    let mut mixed = sweep(4);
    let failed = |seed, ending, faults| trial(seed, ending, faults, vec![Measured::NotReached { from: Time::ZERO }; 2]);
    mixed.add(failed(6, Ending::Unknown, vec![fault("b", "there is no leader")]));
    rendered += "\n";
    rendered += &mixed.to_text();
    mixed.add(failed(
        7,
        Ending::Failed,
        vec![fault("a", "1 == 2: false\n  left: 1"), fault("b", "long\n".repeat(30).as_str())],
    ));
    mixed.add(failed(
        9,
        Ending::Broken,
        vec![fault("invariant broken", "two leaders in term 3"), fault("a", "\u{1b}[2J")],
    ));
    mixed.add(Trial::panicked(&scenario(), 8, "index out of bounds, at src/x.rs:3".into()));
    mixed.selection.shard = Shard::parse("1/2").ok();
    rendered += "\n";
    rendered += &mixed.to_text();
    settings().bind(|| insta::assert_snapshot!("sweep_text", rendered));
    settings().bind(|| insta::assert_snapshot!("sweep_json", format!("{:#}", mixed.results_json())));
}
