//! Following a patch's instructions literally keeps every database with its data.

use super::grid::cases;
use super::report;
use crate::drill_advice::git_apply;
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, full_run};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use std::collections::BTreeSet;

const STORES: [(&str, &str); 3] =
    [("postgres:17", "/var/lib/postgresql/data"), ("mariadb:11", "/var/lib/mysql"), ("mongo:7", "/data/db")];

fn generated(seed: u64) -> String {
    let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed);
    let mut names = ["alpha", "beta", "gamma", "delta"];
    names.shuffle(&mut random);
    let stores = random.random_range(1..=2);
    let mut stack = String::from("services:\n");
    for (index, name) in names.iter().enumerate().take(stores + random.random_range(1..=2)) {
        let shared = format!("dumps{}", random.random_range(0..stores));
        let definition = if index < stores {
            let (image, folder) = STORES.choose(&mut random).unwrap();
            let mode = ["", "", ":ro"].choose(&mut random).unwrap();
            format!(
                "environment: [POSTGRES_PASSWORD=a, MARIADB_ROOT_PASSWORD=a]\n    image: {image}\n    volumes: ['rows{index}:{folder}', '{shared}:/dumps{mode}']"
            )
        } else {
            let volume = [shared.as_str(), "rows0"][random.random_range(0..2)];
            format!(
                "image: shop/tool:1\n    volumes: ['{volume}:/backup{}']",
                [":ro", ":ro", ""].choose(&mut random).unwrap()
            )
        };
        stack += &format!("  {name}:\n    {definition}\n");
        if random.random_ratio(1, 4) {
            let constraint = ["node.hostname == w1", "node.role == worker"].choose(&mut random).unwrap();
            stack += &format!("    deploy:\n      placement:\n        constraints: [{constraint}]\n");
        }
    }
    stack + "volumes: { rows0: {}, rows1: {}, dumps0: {}, dumps1: {} }\n"
}

/// Patches a stack that is deployed. Returns whether the patch has a constraint.
fn follow_patch(sandbox: &Sandbox, stack: &str) -> bool {
    sandbox.write("old.yml", stack);
    sandbox.write("new.yml", stack);
    sandbox.run("drill new.yml --managers 1 --workers 2 --seeds 1..1 --patch fix.patch", "");
    let patch = sandbox.read("fix.patch");
    let Some((instructions, diff)) = patch.split_once("--- a/") else { return false };
    git_apply(sandbox, "fix.patch");
    let commands = Vec::from_iter(instructions.lines().filter(|line| line.starts_with("    docker")));
    let labelling = String::from_iter(commands.chunks(2).map(|it| it[1].replace("NODE", &format!("$({})\n", it[0]))));
    let tasks = "docker stack ps app -f desired-state=running --format 'task {{.Name}} {{.ID}} {{.Node}}'";
    let logs = "for name in $(docker service ls -q); do docker service logs --raw $name; done";
    let script = format!(
        "put old.yml as old.yml\nput new.yml as new.yml\ndocker stack deploy -c old.yml app; wait 1m; {tasks}; {logs}
echo ====\n{labelling}docker stack deploy -c new.yml app; wait 2m; {tasks}; {logs}"
    );
    let output = sandbox.ok("shell --managers 1 --workers 2", &script);
    let (before, after) = output.split_once("====").unwrap();
    let [old, new] =
        [before, after].map(|it| BTreeSet::from_iter(it.lines().filter(|line| line.contains("empty database"))));
    assert!(!old.is_empty() && old == new, "{stack}{patch}{output}");
    for task in compiled(r"task app_(\w+)\.1 \w+ ?(\w*)").captures_iter(after) {
        let is_announced = compiled(&format!("(moves|restarts) (\\w+, )*{}", &task[1])).is_match(instructions);
        assert!(!task[2].is_empty() && (before.contains(&task[0]) || is_announced), "{stack}{patch}{output}");
    }
    diff.lines().any(|line| line.starts_with('+') && line.contains("node."))
}

#[test]
#[ignore = "slow"]
fn a_patch_moves_no_database_and_names_what_it_moves() {
    let sandbox = cases("pins");
    assert!(follow_patch(&sandbox, &sandbox.read("backup-sidecar.yml")));
    assert!(sandbox.read("new.yml").contains("app-db-data"));
    let seeds = 0..if full_run() { 40 } else { 2 };
    let pinned = seeds.filter(|seed| follow_patch(&sandbox, &generated(*seed))).count();
    println!("{pinned} patches have a constraint");
    assert!(pinned > 0 || !full_run());
}

#[test]
fn a_split_volume_hides_no_other() {
    let sandbox = cases("hidden");
    let findings = report(&sandbox.read("backup-sidecar.yml"), "drain")["findings"].to_string();
    assert!(findings.contains("app_dumps") && findings.contains("app_rows"), "{findings}");
    let answer = sandbox.ok("shell --managers 1 --workers 2 backup-label.lab", "");
    assert!(answer.contains("app_rows") && answer.contains("node.hostname==w1"), "{answer}");
}

#[test]
fn a_sidecar_on_the_data_folder_is_no_server_and_hides_no_loss() {
    let stack = "services:
  db: { image: 'redis:7', volumes: ['rows:/data'] }
  backup: { image: 'redis:7', volumes: ['rows:/data'], command: [sh, -c, 'while true; do cp -r /data /tmp; sleep 60; done'] }
volumes: { rows: {} }";
    let report = report(stack, "drain");
    let outcomes = report["results"]["drain"].as_array().unwrap();
    assert!(outcomes.iter().any(|it| it["service"] == "db" && it["effect"] == "data-left-behind"), "{report:#}");
    assert!(super::ids(&report).iter().any(|id| id.ends_with("data-split")), "{report:#}");
}

#[test]
fn a_client_that_names_its_host_like_the_server_is_no_second_server() {
    for client in ["pg_dump -h postgres -U postgres app", "psql --host postgres --dbname postgres"] {
        let stack = format!(
            "services:
  postgres: {{ image: 'postgres:17', environment: [POSTGRES_PASSWORD=a], volumes: ['rows:/var/lib/postgresql/data', 'files:/files'] }}
  copier: {{ image: 'postgres:17', environment: [POSTGRES_PASSWORD=a], volumes: ['files:/out:ro'], command: [sh, -c, 'while true; do {client}; sleep 600; done'] }}
volumes: {{ rows: {{}}, files: {{}} }}"
        );
        let found = super::ids(&report(&stack, "drain-w1"));
        assert!(found.contains(&"postgres data-split".to_owned()), "{client}: {found:?}");
        assert!(!found.contains(&"copier data-not-persisted".to_owned()), "{client}: {found:?}");
    }
}

#[test]
fn a_web_server_moves_to_the_application_whose_files_it_serves() {
    for application in ["wordpress:fpm", "shop/site:1"] {
        let stack = format!(
            "services:
  front: {{ image: nginx, volumes: ['site:/var/www/html'] }}
  site: {{ image: '{application}', volumes: ['site:/var/www/html'] }}
volumes: {{ site: {{}} }}"
        );
        let findings = report(&stack, "drain-w1")["findings"].to_string();
        assert!(findings.contains("app-site-data") && !findings.contains("app-front-data"), "{findings}");
    }
}

#[test]
#[ignore = "slow"]
fn a_patch_says_that_its_label_is_for_one_stack_and_what_stop_first_costs() {
    let sandbox = cases("stop-first");
    sandbox.write(
        "a.yml",
        "services:\n  db:\n    image: mongo:7\n    volumes: ['rows:/data/db']\n    deploy:\n      update_config:\n        order: start-first\nvolumes: { rows: {} }\n",
    );
    sandbox.run("drill a.yml --name shop --managers 1 --workers 2 --seeds 1..1 --patch fix.patch", "");
    let patch = sandbox.read("fix.patch");
    let (instructions, diff) = patch.split_once("--- a/").unwrap();
    assert!(diff.contains("shop-db-data") && diff.contains("stop-first"), "{patch}");
    assert!(instructions.contains("--name") && instructions.contains("stop-first"), "{patch}");
}
