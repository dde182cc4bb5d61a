//! Releases that fail on Docker.

use super::{SLOW_RESTARTS, assert_findings, case, ids, report};
use crate::support::sandbox::Sandbox;

#[test]
#[ignore = "slow"]
fn the_updaters_race_is_reported_with_any_seed_and_fixed_by_start_first() {
    let sandbox = Sandbox::empty("drill-race");
    sandbox.write("stack.yml", case!("two-replicas.yml"));
    for seed in 1..=2 {
        let json = sandbox.ok(&format!("drill stack.yml --managers 1 --workers 2 --seeds {seed}..{seed} --json -"), "");
        let report: serde_json::Value = serde_json::from_str(&json).unwrap();
        let finding = report["findings"].as_array().unwrap().iter().find(|it| it["id"] == "no-rollback").unwrap();
        assert!(finding["message"].as_str().unwrap().contains("0 of 2"), "{finding}");
        assert!(finding["verified"] == true && finding["yaml"].to_string().contains("start-first"), "{finding}");
    }
}

#[test]
fn a_rollback_alone_does_not_prevent_the_outage() {
    for (settings, expected) in
        [("", &["web rollback-downtime"][..]), (", order: start-first", &[]), (", delay: 5s", &[])]
    {
        let deploy = format!("replicas: 2, update_config: {{ failure_action: rollback{settings} }}");
        assert_findings(&case!("two-replicas.yml").replace("replicas: 2", &deploy), "broken-update", expected);
    }
}

#[test]
#[ignore = "slow"]
fn a_database_without_its_secret_does_not_converge() {
    let stack = case!("secret-not-granted.yml").replace("deploy: {", &format!("deploy: {{ {SLOW_RESTARTS},"));
    assert_findings(&stack, "update", &["db not-converged"]);
    assert_findings(&stack.replace("    deploy", "    secrets: [pw]\n    deploy"), "update", &[]);
}

#[test]
#[ignore = "slow"]
fn a_misspelt_image_does_not_converge_unless_the_stack_builds_it() {
    let stack = format!("services:\n  web:\n    image: ngnix\n    deploy: {{ {SLOW_RESTARTS} }}\n");
    assert_findings(&stack, "deploy", &["web not-converged"]);
    assert_findings(&format!("{stack}    build: .\n"), "deploy", &[]);
}

#[test]
fn a_locked_data_folder_is_reported_as_two_writers() {
    let stack = "services:\n  db:\n    image: mongo:7\n    volumes: [data:/data/db]\n    deploy:
      update_config: { order: start-first }\n      placement: { constraints: [node.hostname == w1] }\nvolumes: { data: {} }";
    assert_findings(stack, "update", &["db concurrent-writers"]);
}

#[test]
fn a_traefik_that_docker_29_rejects_is_a_finding() {
    assert_findings(case!("old-traefik.yml"), "deploy", &["proxy engine-incompatible"]);
    assert_findings(&case!("old-traefik.yml").replace("v3.4", "v3.6"), "deploy", &[]);
}

#[test]
fn a_global_proxy_splits_its_certificates() {
    let stack = case!("global-certificates.yml").replace("== manager", "== worker");
    assert!(ids(&report(&stack, "update")).contains(&"proxy data-split".to_owned()));
}

#[test]
fn a_volume_without_the_data_is_not_left_behind() {
    assert_findings(case!("unused-volume.yml"), "drain", &["db data-not-persisted", "queue data-not-persisted"]);
    let drill = super::prepare(&[("stack.yml", case!("unused-volume.yml"))]);
    let text = swarmlab::internals::drill::Report::new(&drill).to_brief_text();
    assert!(text.lines().any(|line| line.contains("queue") && line.contains("/data")), "{text}");
    assert!(!text.lines().any(|line| line.contains("queue") && line.contains("postgresql")), "{text}");
}

#[test]
#[ignore = "slow"]
fn postgres_18_does_not_start_with_a_volume_at_the_old_path() {
    assert_findings(case!("miss-postgres-18.yml"), "none", &["db not-converged"]);
}
