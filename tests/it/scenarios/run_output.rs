//! The event log of `swarmlab run`, and the verdicts of the bundled scenarios.

use crate::support;
use swarmlab::internals::scenario::Scenario;

use swarmlab::internals::report::{Report, story};
use swarmlab::internals::scenario::run::RunOptions;

#[test]
#[ignore = "slow"]
fn bundled_scenarios_pass_and_match_their_event_logs() {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path(support::root().join("snapshots/stories"));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);

    for (path, scenario) in support::sample(support::bundled_scenarios(), 3) {
        let result = scenario.run(&RunOptions::default());
        let report = Report::of(&scenario, &result);
        let name = path.file_stem().expect("a file").to_string_lossy().into_owned();
        assert_eq!(report.outcome(), swarmlab::internals::report::Outcome::Held, "{}", report.to_text());
        settings.bind(|| insta::assert_snapshot!(name, report.to_text()));
    }
}

/// A scenario with a replicated and a global service, in which `fault` is injected once they are running.
fn scenario_with(fault: &str) -> Scenario {
    support::parse_scenario(&format!(
        r#"format = 1
name = "events"
ties = "natural"
duration = "1m"
cluster = {{ managers = 1, workers = 1 }}
step = [
    {{ at = "0s", run = "docker service create -d --name web --replicas 2 nginx" }},
    {{ at = "1s", run = "docker service create -d --name agent --mode global nginx" }},
    {{ at = "15s", run = "{fault}" }},
]"#
    ))
}

#[test]
fn a_lost_task_is_logged_with_the_state_of_its_node_at_that_time() {
    for (fault, reason) in [
        ("kill w1; wait 30s; boot w1", "node w1 is Down"),
        ("docker node update --availability drain w1; kill w1", "node w1 is drained"),
        ("docker node rm --force w1", "node w1 was removed"),
    ] {
        let log = story(&scenario_with(fault).run(&RunOptions::default()));
        let lost = log
            .iter()
            .filter(|line| line.text.starts_with("Shutdown requested") || line.text.starts_with("New (replacement)"));
        let mut reasons: Vec<_> = lost.map(|line| line.cause.as_deref()).collect();
        reasons.dedup();
        assert_eq!(reasons, [Some(reason)], "{log:#?}");
        assert!(log.iter().any(|line| line.text == "Assigned: web.1 on m1, web.2 on w1"));
    }
}

#[test]
fn colour_adds_nothing_but_escape_codes() {
    let scenario = scenario_with("kill w1");
    let result = scenario.run(&RunOptions::default());
    let report = Report::of(&scenario, &result);
    let coloured = report.to_coloured_text(&result);
    assert!(coloured.contains("\x1b[1;31m  Node w1 is Down"), "{coloured}");
    assert!(coloured.ends_with(&format!("\nfingerprint {}\n", report.fingerprint)));
    assert_eq!(regex::Regex::new("\x1b\\[[0-9;]*m").unwrap().replace_all(&coloured, ""), report.to_text());
}
