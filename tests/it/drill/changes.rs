//! With `--from`, a change that does not arrive is an error.

use super::{ids, prepare, run};
use crate::support::{root, sample};
use serde_json::Value;

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/missed-releases").join(name)).unwrap()
}

fn change(old: &str, new: &str) -> Value {
    run(&prepare(&[("old.yml", old), ("stack.yml", new), ("default.conf", &case("default.conf"))]), "")
}

fn finding(report: &Value) -> &Value {
    let mut findings = report["findings"].as_array().unwrap().iter();
    let finding = findings.find(|it| it["id"] == "update-stuck").unwrap_or_else(|| panic!("{report:#}"));
    assert!(finding["level"] == "error" && report["passed"] == false, "{report:#}");
    finding
}

#[test]
#[ignore = "slow"]
fn a_change_that_swarm_stops_is_an_error_which_quotes_the_failed_task() {
    let mut variants = Vec::new();
    for (action, effect) in [("rollback", "rolled back"), ("pause", "paused")] {
        for replicas in [2, 1] {
            for orders in [["start", "start"], ["start", "stop"], ["stop", "start"], ["stop", "stop"]] {
                variants.push((action, effect, replicas, orders));
            }
        }
    }
    for (action, effect, replicas, [update, rollback]) in sample(variants, 7) {
        let [old, new] = ["old.yml", "new.yml"].map(|file| {
            let orders = format!("order: {update}-first, failure_action: {action}");
            case(file)
                .replace("      replicas: 2\n", &format!("      replicas: {replicas}\n"))
                .replace("rollback_config: { order: start", &format!("rollback_config: {{ order: {rollback}"))
                .replace("order: start-first, failure_action: rollback", &orders)
        });
        let report = change(&old, &new);
        assert_eq!(report["changes"]["web"], effect, "{new}\n{report:#}");
        assert!(finding(&report)["message"].as_str().unwrap().contains("host not found"), "{new}\n{report:#}");
        assert!(!report.to_string().contains("removes the port"), "{report:#}");
    }
}

#[test]
#[ignore = "slow"]
fn a_change_that_a_host_port_blocks_is_stuck_and_needs_stop_first() {
    let report = change(&case("host-port-old.yml"), &case("host-port-new.yml"));
    assert_eq!((ids(&report), &report["changes"]["web"]), (vec!["web update-stuck".into()], &"stuck".into()));
    assert!(finding(&report).to_string().contains("stop-first"), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn a_change_that_adds_a_route_keeps_the_clients_of_its_port() {
    let new = case("new.yml");
    let old = case("old.yml") + "  api:\n    image: nginx:1.27\n";
    let report = change(&old, &new);
    assert_eq!((&report["passed"], &report["changes"]["web"]), (&true.into(), &"restarted".into()), "{report:#}");
    assert!(!report.to_string().contains("removes the port"), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn advice_to_remove_a_service_warns_of_its_data() {
    for (volumes, has_data) in [("'data:/srv/uploads'", true), ("", false)] {
        let [old, new] = ["dnsrr", "vip"].map(|mode| {
            let settings = "update_config: { order: start-first }, placement: { constraints: [node.hostname==w1] }";
            let deploy = format!("deploy: {{ endpoint_mode: {mode}, {settings} }}");
            format!(
                "volumes: {{ data: }}\nservices:\n  web: {{ image: 'nginx:1.27', volumes: [{volumes}], {deploy} }}\n"
            )
        });
        let report = run(&prepare(&[("old.yml", &old), ("stack.yml", &new)]), "change");
        let mut findings = report["findings"].as_array().unwrap().iter();
        let finding = findings.find(|it| it["id"] == "stops-serving").unwrap_or_else(|| panic!("{report:#}"));
        assert_eq!(finding["fix"].as_str().unwrap().contains("app_data"), has_data, "{finding:#}");
    }
}
