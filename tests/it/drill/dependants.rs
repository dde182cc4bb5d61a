//! The outage of a database reaches the rows of its callers, and of the proxies in front of them.

use super::gates::{outline, row};
use super::prepare;
use crate::support::{root, sample};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

const WAITS: &str = "waits for node†";
const NODE_LOSSES: [&str; 2] = ["node-loss-w1", "node-loss-w2"];

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/last-screen").join(name)).unwrap()
}

fn after_node_losses(stack: &str, config: &str) -> Value {
    outline(&prepare(&[("stack.yml", stack), ("site.conf", config)]), &NODE_LOSSES, 1)
}

fn assumed_note(outline: &Value) -> &str {
    let mut notes = outline["grid"]["notes"].as_array().unwrap().iter().filter_map(Value::as_str);
    notes.find(|note| note.contains("Assumed")).unwrap_or_default()
}

#[test]
#[ignore = "slow"]
fn a_proxy_a_worker_and_a_second_database_are_in_the_cells_and_in_the_note() {
    for (file, dependants, databases) in [
        ("proxy.yml", &["proxy", "web"][..], &["db"][..]),
        ("worker.yml", &["web", "worker"], &["db"]),
        ("two-stores.yml", &["web"], &["db", "sessions"]),
    ] {
        let report = after_node_losses(&case(file), &case("site.conf"));
        for name in dependants {
            assert_eq!(row(&report, name), [WAITS], "{}", report["text"]);
        }
        let (callers, stores) = assumed_note(&report).split_once("without").unwrap();
        assert!(dependants.iter().all(|name| callers.contains(name)), "{callers}");
        assert!(databases.iter().all(|name| stores.contains(name)), "{stores}");
        assert!(!report["json"]["caveats"].to_string().contains("db"), "{}", report["text"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_caller_without_a_common_network_and_a_proxy_with_another_backend_do_not_wait() {
    let apart = case("worker.yml").replace("    command: celery", "    networks: [own]\n    command: celery");
    let report = after_node_losses(&(apart + "networks: { own: {} }"), "");
    assert!(row(&report, "web") == [WAITS] && row(&report, "worker") != [WAITS], "{}", report["text"]);

    let spare = "  spare: { image: shop/spare, expose: [8000], deploy: { replicas: 2 } }\n  db:";
    let stack = case("proxy.yml").replace("  db:", spare);
    let config = "upstream both { server web:8000; server spare:8000; }
server { listen 80; location / { proxy_pass http://both; } }";
    let report = after_node_losses(&stack, config);
    assert!(row(&report, "web") == [WAITS] && row(&report, "proxy") != [WAITS], "{}", report["text"]);
}

/// A stack's files, and the cluster file that declares the calls which its variables imply.
struct Chain {
    files: Vec<(&'static str, String)>,
    declarations: String,
}

const DATABASES: [(&str, &str, &str, u16); 2] =
    [("db", "postgres:16", "/var/lib/postgresql/data", 5432), ("docs", "mongo:7", "/data/db", 27017)];

fn proxy(name: &str, port: u16) -> String {
    let config = format!("[{{ source: {name}, target: /etc/nginx/conf.d/default.conf }}]");
    format!(
        "  {name}: {{ image: 'nginx:1.27', ports: ['{port}:80'], configs: {config}, deploy: {{ mode: global }} }}\n"
    )
}

fn draw_chain(seed: u64) -> Chain {
    let mut random = ChaCha8Rng::seed_from_u64(seed);
    let mut stack = String::from("services:\n");
    let databases = &DATABASES[..random.random_range(1..=2)];
    for (index, (name, image, folder, _)) in databases.iter().enumerate() {
        let pin = format!("{{ placement: {{ constraints: [node.hostname == w{}] }} }}", index + 1);
        stack += &format!(
            "  {name}: {{ image: '{image}', environment: [POSTGRES_PASSWORD=a], volumes: ['{name}:{folder}'], deploy: {pin} }}\n"
        );
    }
    let mut declarations = String::from("cluster = { managers = 1, workers = 2 }\n");
    let mut routes = String::new();
    for (index, name) in ["shop", "blog"].iter().take(random.random_range(1..=2)).enumerate() {
        let mut variables = vec!["SECRET_KEY=a".to_owned(), "LOG_LEVEL=info".to_owned()];
        let mut calls = Vec::new();
        for (database, _, _, port) in databases.iter().filter(|_| random.random_bool(0.6)) {
            variables.push(format!("{}_HOST={database}", database.to_uppercase()));
            calls.push(format!("http://{database}:{port}/"));
        }
        let common = format!("image: acme/{name}, environment: {variables:?}");
        stack += &format!("  {name}: {{ {common}, ports: ['800{index}:8000'], deploy: {{ mode: global }} }}\n");
        if random.random_bool(0.5) {
            stack += &format!("  {name}-worker: {{ {common}, command: celery worker }}\n");
        }
        declarations += &format!("[images.\"acme/{name}\"]\ncalls = {calls:?}\n");
        if routes.is_empty() || random.random_bool(0.5) {
            let path = if routes.is_empty() { "" } else { name };
            routes += &format!("location /{path} {{ proxy_pass http://{name}:8000; }}\n");
        }
    }
    stack += &proxy("proxy", 81);
    if random.random_bool(0.4) {
        stack += &proxy("edge", 80);
    }
    stack += "volumes: { db: {}, docs: {} }\nconfigs: { proxy: { file: proxy.conf }, edge: { file: edge.conf } }\n";
    let files = vec![
        ("stack.yml", stack),
        ("proxy.conf", format!("server {{ listen 80; {routes} }}")),
        ("edge.conf", "server { listen 80; location / { proxy_pass http://proxy; } }".to_owned()),
    ];
    Chain { files, declarations }
}

#[derive(Debug, PartialEq)]
enum Kind {
    Lasting,
    Down,
    Serving,
}

fn kind(cell: &str) -> Kind {
    if cell.starts_with("waits for node") || cell.starts_with("stays down") {
        Kind::Lasting
    } else if cell.starts_with("down") {
        Kind::Down
    } else {
        Kind::Serving
    }
}

#[test]
#[ignore = "slow"]
fn an_assumed_cell_has_the_kind_of_outcome_that_declared_calls_give() {
    let only = [NODE_LOSSES[0], NODE_LOSSES[1], "host-reboot-w1"];
    let mut assumed_cells = 0;
    for seed in sample(0..30, 10) {
        let chain = draw_chain(seed);
        let mut files = Vec::from_iter(chain.files.iter().map(|(name, text)| (*name, text.as_str())));
        let assumed = outline(&prepare(&files), &only, 1);
        files.push(("cluster.toml", &chain.declarations));
        let declared = outline(&prepare(&files), &only, 1);
        let context = format!("seed {seed}\n{}\n{}\n{}", files[0].1, assumed["text"], declared["text"]);
        assert_eq!(assumed_note(&declared), "", "{context}");
        for service in assumed["grid"]["rows"].as_array().unwrap().iter().map(|row| row[0].as_str().unwrap()) {
            // A worker gets no requests, so the simulation cannot show its outage. It has its application's settings.
            let simulated = row(&declared, service.trim_end_matches("-worker"));
            for (cell, simulated) in row(&assumed, service).iter().zip(&simulated) {
                if cell.ends_with('†') {
                    assumed_cells += 1;
                    assert_eq!(kind(cell), kind(simulated), "{service}: {context}");
                }
                assert_eq!(kind(cell) == Kind::Lasting, kind(simulated) == Kind::Lasting, "{service}: {context}");
            }
        }
    }
    assert!(assumed_cells > 0);
}
