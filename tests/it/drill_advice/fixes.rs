//! Which fixes are suggested, and which are not.

use super::{case, drill, finding, findings, options, two_workers};
use crate::support::compiled;
use serde_json::Value;
use swarmlab::internals::drill::Options;

/// Without verification the report has the first candidate of every finding, so it cannot hide a harmful one.
fn candidates(options: &Options, stack: &str, only: &str) -> Value {
    drill(options, &[("stack.yml", stack), ("nodes.json", &case("nodes.json"))], only, false, |it| it.to_json())
}

fn workers(count: usize) -> Options {
    let mut options = options(&["stack.yml"]);
    options.workers = Some(count);
    options
}

#[test]
#[ignore = "slow"]
fn a_service_that_must_run_once_is_never_duplicated_or_moved() {
    let singletons = "services:
  beat: { image: a/app, command: celery -A app beat, ports: ['81:81'] }
  bot: { image: a/chat, ports: ['82:82'] }
  edge: { image: 'traefik:v3.1', command: --certificatesresolvers.le.acme.email=a@example.org, ports: ['80:80'] }
  scaler: { image: a/scaler, volumes: ['/var/run/docker.sock:/var/run/docker.sock'], ports: ['84:84'] }
  files: { image: a/files, volumes: ['data:/data'], ports: ['83:83'] }
volumes: { data: }";
    let harmful = compiled("replicas(: | to )2|start-first|second task|relax|remove");
    for stack in [&case("advice-dotted-folder.yml"), &case("advice-queue.yml"), singletons] {
        let read = [("stack.yml", stack)];
        let drill = swarmlab::internals::drill::Drill::prepare(&workers(1), &super::reader(&read)).unwrap();
        let mut report = swarmlab::internals::drill::Report::new(&drill);
        report.max_outage = Some(swarmlab::internals::engine::Duration::ZERO);
        let is_wanted = |name: &str| name.starts_with("drain") || name.ends_with("update");
        drill
            .experiments
            .iter()
            .filter(|it| is_wanted(&it.name))
            .for_each(|experiment| report.add(experiment, &experiment.run(1), ""));
        let report = report.to_json();
        assert!(!findings(&report).is_empty());
        assert!(!harmful.is_match(&report["findings"].to_string()), "{:#}", report["findings"]);
    }
}

#[test]
fn a_service_with_a_host_port_on_one_node_gets_no_second_task() {
    let stack = case("advice-host-port.yml");
    let report = drill(&workers(1), &[("stack.yml", &stack)], "", false, |it| it.to_json());
    assert!(!findings(&report).is_empty());
    for finding in findings(&report) {
        assert_ne!(finding["id"], "rollback-stuck");
        assert!(
            !compiled("replicas|start-first").is_match(&format!("{} {}", finding["fix"], finding["yaml"])),
            "{finding}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_fix_that_leaves_every_update_stuck_is_rejected() {
    // On one node, the new task waits for the port of the old one, which waits for the new one.
    let stack = "services:
  db:
    image: a/db
    ports: [{target: 80, published: 80, mode: host}]
    volumes: ['data:/data']
    deploy: {update_config: {order: start-first}}
volumes: {data: }
";
    let report = drill(&workers(2), &[("stack.yml", stack)], "", true, |it| it.to_json());
    let rejected = finding(&report, "db", "volume-left-behind")["rejected"].to_string();
    assert!(rejected.contains("update-stuck"), "{report:#}");
}

#[test]
fn a_fix_names_the_file_version_that_it_needs() {
    let stack = case("advice-file-version.yml");
    for (version, needed) in [("3.3", Some("version: \"3.4\"")), ("3.4", None), ("3", None)] {
        let report = candidates(&workers(0), &stack.replace("\"3.3\"", &format!("\"{version}\"")), "update");
        let found = finding(&report, "web", "update-downtime");
        assert_eq!(found["yaml"].as_str().unwrap().lines().find(|line| line.starts_with("version")), needed);
        assert_eq!(found["fix"].as_str().unwrap().contains("3.4"), needed.is_some());
    }
}

#[test]
#[ignore = "slow"]
fn a_real_node_is_named_as_it_is_spelt_and_never_guessed_in_a_patch() {
    let mut options = two_workers();
    options.cluster = Some("nodes.json".into());
    let files = [("stack.yml", case("advice-host-name.yml")), ("nodes.json", case("nodes.json"))];
    let files = files.each_ref().map(|(name, text)| (*name, text.as_str()));
    let (report, patch) = drill(&options, &files, "", true, |it| (it.to_json(), it.to_patch(&str::to_owned)));
    let found = finding(&report, "db", "volume-left-behind");
    assert!(found["yaml"].as_str().unwrap().contains("node.hostname == w1.example.org"), "{found}");
    assert_eq!((&found["verified"], &found["in_patch"], patch.as_str()), (&true.into(), &false.into(), ""));
    assert!(findings(&report).iter().all(|it| !it["fix"].to_string().contains("-example-org")));
}

#[test]
fn services_that_share_a_volume_are_pinned_together() {
    let stack = case("advice-shared-volume.yml");
    let pinned = stack.replacen("deploy: { ", "deploy: { placement: { constraints: [node.hostname == w2] }, ", 1);
    for (options, stack, constraint, count) in [
        (workers(1), &stack, "node.labels.app-app-data == true", 2),
        (two_workers(), &stack, "node.hostname == w1", 2),
        (two_workers(), &pinned, "node.hostname == w2", 1),
    ] {
        let report = candidates(&options, stack, "drain");
        let pins: Vec<&str> = findings(&report).iter().filter_map(|it| it["yaml"].as_str()).collect();
        assert!(!pins.is_empty() && pins.iter().all(|yaml| yaml.matches(constraint).count() == count), "{report:#}");
    }
}

#[test]
fn a_service_with_shared_storage_is_not_pinned_by_the_patch() {
    let stack = "services:
  ci: { image: a/ci, volumes: ['home:/home/ci', 'repository:/repository'] }
volumes: { home: { driver: 'cloudstor:aws' }, repository: }";
    let report = candidates(&workers(1), stack, "drain");
    assert!(finding(&report, "ci", "volume-left-behind")["manual"].is_string(), "{report:#}");
}

#[test]
fn a_reader_of_local_data_gets_no_replica_on_another_node() {
    let stack = "services:
  app: { image: a/app, volumes: ['files:/files'] }
  web: { image: 'nginx:1.27', ports: ['80:80'], volumes: ['files:/files:ro'] }
volumes: { files: }";
    let report = candidates(&two_workers(), stack, "drain");
    assert_eq!(finding(&report, "web", "single-point-of-failure")["yaml"], Value::Null);
}

#[test]
fn a_fix_that_causes_a_worse_finding_is_rejected() {
    // A second task removes the outage of a drain, but then finds no node.
    let stack = "services:
  web:
    image: a/web
    healthcheck: { test: exit 0, interval: 5s }
    deploy: { resources: { reservations: { memory: 5G } }, update_config: { failure_action: rollback } }";
    let report = drill(&two_workers(), &[("stack.yml", stack)], "drain", true, |it| it.to_json());
    let found = finding(&report, "web", "single-point-of-failure");
    assert_eq!((&found["verified"], &found["yaml"]), (&false.into(), &Value::Null), "{found}");
    assert!(found["rejected"][0]["reason"].as_str().unwrap().contains("no-spare-capacity"), "{found}");
}

#[test]
#[ignore = "slow"]
fn a_fix_that_is_sound_alone_is_dropped_if_it_is_unsound_with_the_others() {
    // A node has room for three tasks, and must take all of them when the other one fails.
    let service = "{ image: a/web, healthcheck: { test: exit 0, interval: 5s }, deploy: *deploy }";
    let stack = format!(
        "x-deploy: &deploy\n  resources: {{ reservations: {{ memory: 2500M }} }}\n  \
         update_config: {{ order: start-first, failure_action: rollback }}\nservices:\n  one: {service}\n  two: {service}\n"
    );
    let report = drill(&two_workers(), &[("stack.yml", &stack)], "", true, |it| it.to_json());
    let verified = ["one", "two"].map(|name| finding(&report, name, "single-point-of-failure")["verified"] == true);
    assert_eq!(verified.iter().filter(|it| **it).count(), 1, "{:#}", report["findings"]);
}

#[test]
fn a_pinned_database_waits_for_its_node_even_if_the_others_are_full() {
    let db = |node: &str| {
        format!(
            "  db-{node}:\n    image: postgres:17\n    environment: [POSTGRES_PASSWORD=x]\n    volumes: ['{node}:/var/lib/postgresql/data']\n    \
             deploy: {{ resources: {{ reservations: {{ memory: 5G }} }}, placement: {{ constraints: [node.hostname == {node}] }} }}\n"
        )
    };
    let stack = format!("services:\n{}{}volumes: {{ w1: , w2: }}", db("w1"), db("w2"));
    let report = drill(&two_workers(), &[("stack.yml", &stack)], "drain", false, |it| it.to_json());
    assert!(report["runs"].as_u64() > Some(0), "{report:#}");
    assert!(findings(&report).iter().all(|it| it["id"] != "no-capacity"), "{report:#}");
}

#[test]
#[ignore = "slow"]
fn the_advice_for_a_failed_start_follows_its_cause_and_not_the_names_in_its_error() {
    for (settings, advice) in [
        ("image: 'nginx:executor'", "image name"),
        ("image: 'nginx:mount-unhealthy-exit'", "image name"),
        ("image: nginx, entrypoint: /mount/unhealthy", "the command"),
        ("image: nginx, volumes: ['data:executor']", "the mount"),
        ("image: nginx, user: executor", "its error"),
    ] {
        let stack = format!("services:\n  job: {{ {settings} }}\nvolumes: {{ data: {{}} }}\n");
        let report = drill(&options(&["stack.yml"]), &[("stack.yml", &stack)], "deploy", false, |it| it.to_json());
        let findings = report["findings"].to_string();
        assert!(findings.contains(advice), "{settings}: {findings}");
    }
}
