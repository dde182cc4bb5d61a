//! `Plan::run` agrees with `swarmlab run`. `tests/api` has the tests that need the documented dependency.

use crate::support::{root, run_program, sample};
use swarmlab::scenario::Plan;
use swarmlab::scenario::run::Options;

#[test]
#[ignore = "slow"]
fn a_plan_has_the_verdict_and_the_report_of_the_program() {
    let folders = ["tests/compat/dde44de/scenarios", "tests/compat/f999f1b/scenarios", "tests/cases/verdicts"];
    let entries = folders.iter().flat_map(|folder| std::fs::read_dir(root().join(folder)).unwrap());
    let mut paths: Vec<String> = entries.map(|entry| entry.unwrap().path().display().to_string()).collect();
    paths.retain(|path| path.ends_with(".toml"));
    paths.sort();
    let mut verdicts = Vec::new();
    for path in sample(&paths, 3) {
        let printed = run_program(&["run", path, "--seed", "3"]);
        let Ok(plan) = Plan::parse(path, &std::fs::read_to_string(path).unwrap()) else {
            assert_eq!(printed.status, Some(2), "{path}");
            continue;
        };
        let outcome = plan.run(&Options { seed: Some(3) });
        assert_eq!((outcome.passed(), outcome.report()), (printed.status == Some(0), &*printed.stdout), "{path}");
        verdicts.push(outcome.passed());
    }
    assert!(verdicts.contains(&true) && verdicts.contains(&false), "{verdicts:?}");
}
