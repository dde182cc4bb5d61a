//! Uses each Rust name that the manual and `cargo doc` show. `.ci/api` compiles this file with the documented
//! dependency, and `tests/it` runs it.

use swarmlab::engine::{Duration, Time};
use swarmlab::scenario::run::Options;
use swarmlab::scenario::{ExpectationOutcome, Outcome, Plan, Problem, ScenarioErrors};
use swarmlab::{Lab, LabError};

const STACK: &str = "services:\n  web:\n    image: nginx\n    ports: ['8080:80']\n    deploy: { replicas: 4 }\n";

#[test]
fn this_crate_has_the_dependency_of_the_manual() {
    let line = include_str!("Cargo.toml").lines().find(|line| line.starts_with("swarmlab =")).unwrap();
    assert!(include_str!("../../docs/reference/rust-tests.md").contains(&line.replace("../..", "../swarmlab")));
}

#[test]
fn a_lab_runs_commands_and_checks_conditions() -> Result<(), LabError> {
    let mut lab = Lab::with_seed(3, 2, 7);
    lab.put_file("stack.yml", STACK);
    lab.set_timeout("10m")?;
    lab.run("docker stack deploy -c stack.yml shop")?;
    lab.eventually("services['shop_web'].live == 4", "1m")?;
    lab.spawn("load http://m1:8080/ rate=5/s for=1m")?;
    let (copy, before): (Lab, Time) = (lab.clone(), lab.now());

    lab.run("kill w1")?;
    let took: Duration = lab.eventually("nodes['w1'].status == 'down'", "1m")?;
    assert_eq!(lab.now().since(before), took);
    lab.check("raft.quorum")?;
    copy.check("nodes['w1'].status == 'ready'")?;
    assert_eq!(lab.warnings(), [""; 0]);
    assert!(lab.session().recording().to_text().contains("kill w1"));

    lab.run("docker service create -d acme/unknown:1; wait 20s")?;
    assert!(lab.assumptions().iter().any(|text| text.contains("acme/unknown")));
    Ok(())
}

#[test]
fn an_error_says_what_failed_and_how_to_repeat_it() {
    let mut lab = Lab::new(1, 0);
    let error = lab.run("docker service rm nothing").unwrap_err();
    assert_eq!((error.status, error.seed, error.at), (Some(1), 0, lab.now()));
    assert!(error.message.contains("nothing") && format!("{error:?}").contains(&error.message));
    let error: Box<dyn std::error::Error> = error.into();
    assert!(error.to_string().contains("seed 0"));
}

/// Its stack file is in `[files]`.
const SCENARIO: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/api/scenario/deploy.toml");

fn run(text: &str, options: &Options) -> Outcome {
    Plan::parse(SCENARIO, text).unwrap_or_else(|errors| panic!("{}", errors.render())).run(options)
}

#[test]
fn a_plan_reads_its_files_and_has_a_verdict() {
    let text = std::fs::read_to_string(SCENARIO).unwrap();
    let outcome = run(&text, &Options::default());
    assert!(outcome.passed(), "{}", outcome.report());
    assert_eq!(outcome.judgements, [ExpectationOutcome::Held]);
    assert_eq!((outcome.outputs, outcome.broken), (vec![vec![]], None));

    let outcome = run(&text.replace("== 2", "== 3"), &Options { seed: Some(5) });
    assert!(!outcome.passed() && outcome.report().contains("--seed 5"), "{}", outcome.report());
    assert!(matches!(outcome.judgements[..], [ExpectationOutcome::Failed { .. }]));
}

#[test]
fn a_missing_file_is_an_error_at_its_line() {
    let text = std::fs::read_to_string(SCENARIO).unwrap().replace("= \"stack.yml\"", "= \"missing.yml\"");
    let errors: ScenarioErrors = Plan::parse(SCENARIO, &text).unwrap_err();
    let problem: &Problem = &errors.problems[0];
    assert!(text.lines().nth(problem.line_and_column(&text).0 - 1).unwrap().contains("missing.yml"));
}
