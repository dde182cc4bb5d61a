//! What a command did follows from its parsed flags, and not from words that occur in it.

use crate::support::root;
use crate::support::sandbox::Sandbox;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("effects-{name}"));
    sandbox.copy_in(&root().join("tests/cases/effects"), ".");
    sandbox
}

#[test]
fn only_a_search_for_the_failure_excuses_a_failed_release() {
    let sandbox = cases("grep");
    let scenario = sandbox.read("invert.toml");
    for (search, status) in [
        ("grep --invert-match rollback_completed", 1),
        ("grep -v rollback_completed", 1),
        ("grep -e Name -e rollback_completed", 1),
        ("grep rollback_completed", 0),
        ("grep --ignore-case --regexp=ROLLBACK_COMPLETED", 0),
    ] {
        sandbox.write("s.toml", &scenario.replace("grep --invert-match rollback_completed", search));
        assert_eq!(sandbox.run("run s.toml", "").status, Some(status), "{search}");
    }
}

#[test]
fn a_label_is_no_fault_whatever_its_value() {
    let sandbox = cases("label");
    let pause = sandbox.run("run label.toml", "");
    sandbox.write("label.toml", &sandbox.read("label.toml").replace("pause", "gold"));
    let gold = sandbox.run("run label.toml", "");
    let reruns = |text: &str| text.matches("rerun").count();
    assert_eq!((pause.status, reruns(&pause.stdout)), (gold.status, reruns(&gold.stdout)), "{}", pause.stdout);
}

#[test]
fn a_trace_names_the_policy_that_placed_a_task() {
    let sandbox = cases("policy");
    let scenario = sandbox.read("policy.toml");
    for (policy, name) in [("fullest = node.tasks", "fullest"), ("zone-aware", "zone-aware"), ("spread", "Spread")] {
        sandbox.write("s.toml", &scenario.replace("fullest = node.tasks", policy));
        sandbox.ok("run s.toml --trace t.jsonl", "");
        assert_eq!(sandbox.read("t.jsonl").matches(&format!("policy: {name} ")).count(), 3, "{policy}");
    }
}
