//! The engine, `why` and the drill read the same facts about an image, and a key replaces only its own guess.

use super::{assert_findings, case, ids, prepare, prepare_on, report, run};
use crate::support::sample;
use serde_json::Value;
use std::collections::BTreeSet;
use swarmlab::Lab;

/// Each stateful image, its data folder, and a command if it needs one. A `?` marks a folder that swarmlab does not know.
const STORES: &str = "\
postgres:17 /var/lib/postgresql/data
postgres:18 /var/lib/postgresql
postgis/postgis /var/lib/postgresql/data
postgis/postgis:18-3.6 /var/lib/postgresql
pgvector/pgvector:pg17 /var/lib/postgresql/data
pgvector/pgvector:0.8.1-pg18 /var/lib/postgresql
timescale/timescaledb:latest-pg16 /var/lib/postgresql/data
bitnami/postgresql /bitnami/postgresql
mysql:8 /var/lib/mysql
mariadb /var/lib/mysql
mongo /data/db
redis /data
bitnami/redis /bitnami/redis/data
valkey/valkey /data
memcached ?/state
cassandra /var/lib/cassandra
couchdb:1.7 /usr/local/var/lib/couchdb
couchdb /opt/couchdb/data
clickhouse/clickhouse-server /var/lib/clickhouse
elasticsearch /usr/share/elasticsearch/data
elasticsearch/elasticsearch /usr/share/elasticsearch/data
opensearchproject/opensearch /usr/share/opensearch/data
influxdb:1.8 /var/lib/influxdb
influxdb:2 /var/lib/influxdb2
neo4j /data
mssql/server /var/opt/mssql
minio/minio /export server /export
rabbitmq /var/lib/rabbitmq
nats /data -js -sd /data
eclipse-mosquitto /mosquitto/data
apache/kafka ?/var/lib/kafka/data
bitnami/kafka /bitnami
confluentinc/cp-kafka /var/lib/kafka/data
zookeeper /data
consul /consul/data
hashicorp/consul /consul/data
hashicorp/vault ?/vault/file
coreos/etcd /etcd-data etcd --data-dir=/etcd-data
prom/prometheus /prometheus
prom/alertmanager /alertmanager
grafana/grafana /var/lib/grafana
grafana/loki ?/loki
portainer/portainer-ce /data
registry:2 /var/lib/registry
wordpress /var/www/html/wp-content
nextcloud /var/www/html
drupal ?/var/www/html/sites
ghost /var/lib/ghost/content
gitea/gitea /data
gitea/gitea:1.22-rootless /var/lib/gitea
jenkins/jenkins /var/jenkins_home";
const CACHES: [&str; 7] =
    ["bitnami/redis", "eclipse-mosquitto", "memcached", "nats", "rabbitmq", "redis", "valkey/valkey"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Said {
    Nothing,
    Lost,
    NotTested,
}

fn said(is_lost: bool, is_untested: bool) -> Said {
    match (is_lost, is_untested) {
        (true, _) => Said::Lost,
        (false, true) => Said::NotTested,
        (false, false) => Said::Nothing,
    }
}

fn is_stateful(images: &toml::Value, name: &str) -> bool {
    let parent = images[name].get("from").and_then(toml::Value::as_str);
    images[name].get("stateful").is_some() || parent.is_some_and(|parent| is_stateful(images, parent))
}

#[test]
fn the_table_has_every_stateful_image() {
    let file: toml::Table = include_str!("../../../src/swarm/daemon/catalogue.toml").parse().unwrap();
    let names = file["images"].as_table().unwrap().keys().map(String::as_str);
    let stateful: BTreeSet<_> =
        names.filter(|name| !name.contains(':') && is_stateful(&file["images"], name)).collect();
    assert_eq!(stateful, STORES.lines().filter_map(|line| line.split([' ', ':']).next()).collect());
}

/// Deploys a stack, writes a file into `folder` of each service, and replaces the containers.
fn lab_after_replacement(stack: &str, folder: &str) -> Lab {
    let mut lab = Lab::new(1, 0);
    lab.put_file("stack.yml", stack);
    lab.run(&format!(
        "docker stack deploy -c stack.yml app; wait 40s
        for c in $(docker ps -q); do docker exec $c sh -c 'mkdir -p {folder}; touch {folder}/row'; done
        for s in right wrong none; do docker service update -d --force app_$s; done; wait 1m"
    ))
    .unwrap();
    lab.check("services.all(s, s.live == 1)").unwrap();
    lab
}

#[test]
#[ignore = "slow"]
fn the_drill_and_why_agree_with_what_became_of_the_data() {
    let mut mistakes = Vec::new();
    for line in STORES.lines() {
        let words: Vec<&str> = line.split(' ').collect();
        let (image, folder) = (words[0], words[1].trim_start_matches('?'));
        let command = if words.len() > 2 { format!("command: {:?},", &words[2..]) } else { String::new() };
        let common = format!(
            "image: '{image}', hostname: db, {command} environment: [POSTGRES_PASSWORD=x, MYSQL_ROOT_PASSWORD=x]"
        );
        let stack = format!(
            "services:\n  right: {{ {common}, volumes: ['one:{folder}'] }}\n  wrong: {{ {common}, volumes: ['two:/store'] }}\n  \
             none: {{ {common} }}\nvolumes: {{ one: {{}}, two: {{}} }}"
        );
        let report = run(&prepare_on((1, 0), &[("stack.yml", &stack)]), "none");
        let mut lab = lab_after_replacement(&stack, folder);
        for name in ["right", "wrong", "none"] {
            let is_kept = lab.run(&format!("docker exec $(docker ps -qf name=app_{name}) cat {folder}/row")).is_ok();
            assert_eq!(is_kept, name == "right", "{image} {name}");
            let expected = match name {
                "none" if CACHES.contains(&image) => Said::Nothing,
                "right" | "wrong" if words[1].starts_with('?') => Said::NotTested,
                _ => said(!is_kept, false),
            };
            let is_untested = report["not_tested"].as_array().unwrap().iter().any(|it| it["service"] == name);
            let drill = said(ids(&report).contains(&format!("{name} data-not-persisted")), is_untested);
            let facts = format!("{:?}", lab.session().diagnose(&format!("app_{name}")).unwrap().facts());
            let why = said(facts.contains("cause_data_lost"), facts.contains("cause_folder_unknown"));
            if [drill, why] != [expected; 2] {
                mistakes.push(format!("{image} {name}: expected {expected:?}, drill {drill:?}, why {why:?}"));
            }
        }
    }
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}

#[test]
fn a_volume_at_the_right_place_may_not_be_enough() {
    let stack = "
services:
  right: { image: 'postgres:17', environment: [POSTGRES_PASSWORD=x], volumes: ['memory:/var/lib/postgresql/data'] }
  wrong: { image: redis, command: [redis-server, --save, ''], volumes: ['one:/data'] }
  none: { image: rabbitmq, volumes: ['two:/var/lib/rabbitmq'] }
volumes: { one: {}, two: {}, memory: { driver_opts: { type: tmpfs, device: tmpfs } } }";
    let found = ids(&report(stack, "none"));
    let lab = lab_after_replacement(stack, "/tmp");
    for name in ["right", "wrong", "none"] {
        assert!(found.contains(&format!("{name} data-not-persisted")), "{found:?}");
        let facts = format!("{:?}", lab.session().diagnose(&format!("app_{name}")).unwrap().facts());
        assert!(facts.contains("cause_data_lost"), "{facts}");
    }
}

#[test]
#[ignore = "slow"]
fn the_table_and_why_agree_on_lost_data_for_each_pair_of_mounts() {
    let mounts = [
        "",
        "{ type: tmpfs, target: PATH },",
        "'memory:PATH',",
        "'PATH',",
        "{ type: volume, source: DISK, target: PATH },",
    ];
    for (outer, inner) in mounts.iter().flat_map(|outer| mounts.map(|inner| (outer, inner))) {
        let outer = outer.replace("PATH", "/data").replace("DISK", "one");
        let inner = inner.replace("PATH", "/data/db").replace("DISK", "two");
        let stack = format!(
            "services:
  right: {{ image: mongo, volumes: [{outer} {inner}], deploy: {{ placement: {{ constraints: [node.role == manager] }} }} }}
  wrong: {{ image: nginx }}
  none: {{ image: nginx }}
volumes: {{ one: {{}}, two: {{}}, memory: {{ driver_opts: {{ type: tmpfs, device: tmpfs }} }} }}"
        );
        let is_lost = !inner.contains("two");
        assert_eq!(report(&stack, "update")["results"].to_string().contains("data-lost"), is_lost, "{stack}");
        let lab = lab_after_replacement(&stack, "/tmp");
        let facts = format!("{:?}", lab.session().diagnose("app_right").unwrap().facts());
        assert_eq!(facts.contains("cause_data_lost"), is_lost, "{stack}");
    }
}

#[test]
#[ignore = "slow"]
fn a_derived_image_gets_the_findings_of_its_base() {
    assert_findings(case!("wrong-folder.yml"), "none", &["db data-not-persisted"]);
    let refused =
        format!("{}      {}\n", case!("postgis-18.yml").replace("volumes: { data: {} }\n", ""), super::SLOW_RESTARTS);
    assert_findings(&format!("{refused}volumes: {{ data: {{}} }}"), "none", &["db not-converged"]);
}

#[test]
fn a_mount_that_may_hold_the_data_is_not_tested() {
    let stack = "
services:
  a: { image: prom/prometheus, command: --config.file=/p.yml, volumes: ['one:/prometheus/data'] }
  b: { image: elasticsearch, environment: [path.data=/store], volumes: ['two:/store'] }
  c: { image: grafana/grafana, volumes: ['/srv/grafana.db:/var/lib/grafana/grafana.db'] }
volumes: { one: {}, two: {} }";
    let report = report(stack, "none");
    assert_eq!(ids(&report), [""; 0]);
    assert_eq!(report["not_tested"].as_array().unwrap().len(), 3);
}

#[test]
fn a_pin_comes_with_stop_first() {
    let report = run(&prepare_on((3, 0), &[("stack.yml", case!("start-first-database.yml"))]), "node-loss");
    let finding = report["findings"].as_array().unwrap().iter().find(|it| it["id"] == "volume-left-behind").unwrap();
    assert!(finding["fix"].as_str().unwrap().contains("stop-first"), "{finding}");
}

/// The findings and the measurements of an update, with these keys for an image.
fn update_with(stack: &str, image: &str, keys: &str) -> (Vec<String>, Value) {
    let table = if keys.is_empty() { String::new() } else { format!("[images.'{image}']\n{keys}") };
    let cluster = format!("cluster = {{ managers = 1, workers = 1 }}\n{table}");
    let report = run(&prepare(&[("stack.yml", stack), ("cluster.toml", &cluster)]), "update");
    (ids(&report), report["services"].clone())
}

#[test]
#[ignore = "slow"]
fn a_key_with_its_guessed_value_changes_no_result() {
    let keys = "listen=[80] listens_after='2s' expose=[80] protocol='http' pull='2s' start='300ms' stop='200ms' stop_code=0 \
        ignores_sigterm=false answers_after='1ms' calls=[] tells=[] breaks=false official=false missing=false needs_login=false \
        preloaded=[] reachable_from='all' never_ready=false healthy_after='0s' never_healthy=false probe='60ms' memory='0' \
        page='0' memory_growth='0' lacks=[] command='/entrypoint.sh' log=[] log_errors=[] programs=[] servers=[] complete=false \
        requires=[] port_options=[] port_directives=[] config=[] entrypoint=[] cmd=['/entrypoint.sh'] env=[] workdir='/' \
        stop_signal='SIGTERM' volumes=[] pages=[] versions=[] min_memory='0' replicable=false cpu_idle=0";
    let store = "services: { db: { image: 'shop/postgres:1', ports: ['8080:80'] } }";
    for (stack, image, own) in
        [(case!("late-listener.yml"), "shop/app:1.0", "stateful=false"), (store, "shop/postgres:1", "stateful=true")]
    {
        let guessed = update_with(stack, image, "");
        assert!(!guessed.0.is_empty() && !guessed.1.is_null());
        let keys = keys.split_whitespace();
        for key in keys.clone().take(4).chain([own]).chain(sample(keys.skip(4), 6)) {
            assert_eq!(update_with(stack, image, key), guessed, "{image}: {key}");
        }
    }
}

#[test]
fn only_its_own_key_removes_the_time_to_listen() {
    let stack = case!("late-listener.yml");
    assert_eq!(update_with(stack, "shop/app:1.0", "listen = [80]").0, ["app failed-requests"]);
    assert_eq!(update_with(stack, "shop/app:1.0", "listens_after = '0s'").0, [""; 0]);
}
