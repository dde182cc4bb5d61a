//! The opt-in kinds of chaos.

use super::{file, plan};
use std::collections::BTreeSet;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;

const SERVICE: &str = "images.web.healthcheck.interval = '1s'
step = [{ at = '0s', run = 'docker service create -d --mode global web' }]";

#[test]
fn each_kind_fires_and_the_swarm_recovers() {
    for (kind, replaced) in [("crash", 1.0), ("unhealthy", 1.0), ("registry", 0.0), ("clock", 0.0), ("block", 0.0)] {
        let plan = plan(&format!(
            r#"{SERVICE}
chaos = {{ from = '10s', until = '25s', every = '10s', lasts = '1m', faults = '{kind}' }}
measure = [
    {{ name = 'replaced', value = 'tasks.filter(t, t.desired == "shutdown").size()' }},
    {{ name = 'running', value = 'services[0].running' }},
]"#
        ));
        let run = plan.run(&RunOptions::default());
        assert_eq!(run.observations.faults[kind], 1, "{kind}");
        assert_eq!(run.observations.values, [Some(replaced), Some(3.0)], "{kind}");
        assert!(run.session.terminals().iter().all(|terminal| terminal.status == 0), "{:?}", run.printed);
    }
}

#[test]
fn a_crash_without_a_task_is_not_counted() {
    let run = plan("chaos.faults = 'crash'").run(&RunOptions::default());
    assert!(!run.faults.is_empty());
    assert_eq!(run.observations.faults["crash"], 0);
}

#[test]
fn hosts_with_the_same_label_fail_and_recover_together() {
    let hosts =
        "host = [{ name = 'a', labels.z = '1' }, { name = 'b', labels.z = '2' }, { name = 'c', labels.z = '1' }]";
    let text = file("chaos = { faults = 'kill label', label = 'z' }").replace("workers = 2", hosts);
    let plan = Scenario::parse("test.toml", &text).unwrap();
    let faults = (0..20).flat_map(|seed| plan.faults(seed));
    let lines: BTreeSet<_> = faults.map(|fault| format!("{} / {}", fault.line, fault.recovery.unwrap().line)).collect();
    assert_eq!(Vec::from_iter(lines), ["kill a; kill c / boot a; boot c", "kill b / boot b"]);
}

#[test]
fn every_non_empty_subset_of_kinds_is_drawn() {
    let plan = plan("chaos = { faults = ['kill', 'cut', 'clock'], every = '1s', lasts = '100ms', subset = true }");
    let kinds = |seed| plan.faults(seed).iter().map(|fault| fault.kind).collect::<BTreeSet<_>>();
    assert_eq!((0..60).map(kinds).collect::<BTreeSet<_>>().len(), 7);
}
