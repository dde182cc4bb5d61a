//! The result of a drill depends neither on where a task happens to land, nor on how a stack spells what it needs.

use super::{ids, prepare, prepare_on, report};
use crate::support::sandbox::Sandbox;
use crate::support::{root, sample};
use serde_json::Value;
use swarmlab::internals::drill::{Drill, Report};

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/gates").join(name)).unwrap()
}

pub(super) fn outline(drill: &Drill, only: &[&str], seed: u64) -> Value {
    let mut report = Report::new(drill);
    for experiment in drill.experiments.iter().filter(|it| only.iter().any(|start| it.name.starts_with(start))) {
        report.add(experiment, &experiment.run(seed), "");
    }
    let mut outline = report.to_outline();
    outline["json"] = report.to_json();
    outline["text"] = report.to_brief_text().into();
    outline
}

/// The services that the loss of the leader takes down for over 30 s, which the loss of no other node does.
fn hit_by_leader_loss(drill: &Drill, seed: u64) -> Vec<String> {
    let outline = outline(drill, &["leader-loss"], seed);
    let outcomes = outline["json"]["results"]["leader-loss"].as_array().unwrap();
    let long = outcomes.iter().filter(|outcome| outcome["seconds"].as_f64().is_some_and(|seconds| seconds > 30.0));
    let mut names = Vec::from_iter(long.map(|outcome| outcome["service"].as_str().unwrap().to_owned()));
    names.sort();
    names
}

#[test]
#[ignore = "slow"]
fn the_loss_of_the_leader_hits_every_service_that_may_run_on_it() {
    let service = |name: &str, deploy: &str| format!("  {name}: {{ image: nginx, deploy: {{ {deploy} }} }}\n");
    let large = "resources: { reservations: { memory: 5G } }";
    let mixed = [
        service("a", large),
        service("b", large),
        service("c", "placement: { preferences: [{ spread: node.labels.zone }] }"),
        service("d", ""),
        service("e", "placement: { constraints: [node.role == worker] }"),
    ];
    for stack in [case("alike.yml"), format!("services:\n{}", mixed.concat())] {
        let drill = prepare_on((3, 3), &[("stack.yml", &stack)]);
        for seed in sample(1..=6, 3) {
            assert_eq!(hit_by_leader_loss(&drill, seed), ["a", "b", "c", "d"], "seed {seed}\n{stack}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_limit_on_outages_fails_with_any_seeds_and_on_any_cluster() {
    let sandbox = Sandbox::empty("gates-limit");
    sandbox.write("limit.yml", &case("limit.yml"));
    for workers in [3, 12] {
        for first in sample((1..40).step_by(2), 20) {
            let options = format!("--seeds {first}..{} --workers {workers} --only leader-loss", first + 1);
            let output = sandbox.run(&format!("drill limit.yml --max-outage 30s {options}"), "");
            assert!(output.status == Some(1) && output.stdout.contains("[max-outage]"), "{options}: {}", output.stdout);
        }
    }
}

/// The first line of each cell in a service's row.
pub(super) fn row(outline: &Value, service: &str) -> Vec<String> {
    let row = outline["grid"]["rows"].as_array().unwrap().iter().find(|row| row[0] == service).unwrap();
    row[1].as_array().unwrap().iter().map(|cell| cell["lines"][0].as_str().unwrap().to_owned()).collect()
}

#[test]
#[ignore = "slow"]
fn a_caller_gets_the_outage_of_its_database_in_the_grid_and_nowhere_else() {
    let only = ["node-loss-w1", "update", "broken-update"];
    let stack = case("caller.yml");
    let assumed = outline(&prepare(&[("stack.yml", &stack)]), &only, 1);
    let (api, db) = (row(&assumed, "api"), row(&assumed, "db"));
    assert_eq!(db[0], "waits for node");
    assert_eq!(api, Vec::from_iter(db.iter().map(|cell| format!("{cell}†"))));
    assert!(assumed["grid"]["notes"].to_string().contains("Assumed"), "{}", assumed["text"]);

    let alone = outline(&prepare(&[("stack.yml", &stack.replace("postgres://db:5432/shop", "none"))]), &only, 1);
    assert!(row(&alone, "api").iter().all(|cell| !cell.contains(['*', '†'])));
    assert_eq!(ids(&assumed["json"]), ids(&alone["json"]));
    assert_eq!(assumed["json"]["passed"], alone["json"]["passed"]);
    assert!(
        assumed["json"]["results"]
            .as_object()
            .unwrap()
            .values()
            .flat_map(|it| it.as_array().unwrap())
            .all(|it| it["cause"].is_null())
    );
}

#[test]
#[ignore = "slow"]
fn shared_variables_are_no_finding() {
    let stack = case("shared-env.yml");
    let shared = outline(&prepare(&[("stack.yml", &stack)]), &["update"], 1);
    assert!(!ids(&shared["json"]).iter().any(|id| id.ends_with("misconfigured")), "{}", shared["text"]);
    assert!(row(&shared, "api")[0].ends_with('†') && !row(&shared, "db")[0].ends_with('†'), "{}", shared["text"]);

    // The second holder has no network with the cache, and may not read that variable.
    let second = "  site: { image: \"shop/site:1\", environment: *settings, networks: [rows] }\n  cache:";
    let stack = stack.replace("  cache:", second);
    let shared = outline(&prepare(&[("stack.yml", &stack)]), &["update"], 1);
    assert!(!ids(&shared["json"]).iter().any(|id| id.ends_with("misconfigured")), "{}", shared["text"]);
    assert!(shared["grid"]["notes"].to_string().contains("site cannot serve without db"), "{}", shared["text"]);

    let own = stack
        .replace("environment: *settings, networks: [rows] }", "environment: [REDIS_HOST=cache], networks: [rows] }");
    assert!(ids(&report(&own, "update")).contains(&"site misconfigured".to_owned()));
}

#[test]
#[ignore = "slow"]
fn a_host_with_the_prefix_of_another_stack_is_unknown() {
    let stack = case("caller.yml").replace("//db:", "//shop_db:");
    let unknown = report(&stack, "update");
    assert!(ids(&unknown).contains(&"api misconfigured".to_owned()));
    assert!(unknown["findings"].to_string().contains("--name"), "{unknown:#}");
    assert!(!ids(&report(&stack.replace("shop_db", "app_db"), "update")).contains(&"api misconfigured".to_owned()));
    let output = Sandbox::empty("gates-prefix").run("shell", &case("stack-prefix.lab")).stdout;
    assert!(output.contains("shop_db") && !output.contains("Nothing is failing"), "{output}");
}

#[test]
#[ignore = "slow"]
fn an_official_image_from_a_mirror_is_the_official_image() {
    let official = ids(&report(&case("old-traefik.yml"), "update"));
    assert!(official.contains(&"proxy engine-incompatible".to_owned()));
    assert_eq!(ids(&report(&case("mirror.yml"), "update")), official);
    let database = |image: &str| ids(&report(&format!("services: {{ db: {{ image: '{image}' }} }}"), "update"));
    assert_eq!(database("harbor.example.com:5000/hub/library/mongo:7"), database("mongo:7"));
}

#[test]
#[ignore = "slow"]
fn a_file_provider_does_not_hide_labels_that_traefik_never_reads() {
    let report = report(&case("file-provider.yml"), "update");
    assert!(ids(&report).contains(&"proxy misconfigured".to_owned()), "{report:#}");
    assert!(!report["not_tested"].to_string().contains("port label"), "{report:#}");
}

#[test]
fn a_relative_bind_source_is_named_and_each_caveat_is_printed_once() {
    let stack = case("bind.yml") + "  api: { image: shop/api, ports: ['81:81'], volumes: ['/etc/ssl:/etc/ssl:ro'] }\n";
    let outline = outline(&prepare(&[("stack.yml", &stack)]), &["update"], 1);
    let caveats = outline["json"]["caveats"].to_string();
    assert!(caveats.contains("./site") && !caveats.contains("/etc/ssl"), "{caveats}");
    assert_eq!(outline["text"].as_str().unwrap().matches("Not tested").count(), 1, "{}", outline["text"]);
}
