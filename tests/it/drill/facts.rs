//! Guesses never remove a data finding, and the facts in `x-swarmlab` do.

use super::{assert_findings, case, ids, prepare, prepare_on, report, run};

const PINNED: &str = "deploy: { placement: { constraints: [node.hostname == w1] } }";

fn declaring(stack: &str, facts: &str) -> String {
    format!("x-swarmlab: {{ {facts} }}\n{stack}")
}

#[test]
fn no_word_in_the_settings_hides_lost_data() {
    for (stack, service) in [
        (case!("miss-cluster-word.yml"), "db"),
        (case!("miss-pgdata.yml"), "db"),
        (case!("miss-redis-folder.yml"), "queue"),
    ] {
        assert_findings(stack, "none", &[&format!("{service} data-not-persisted")]);
    }
}

#[test]
fn the_data_folder_is_compared_with_the_mounts() {
    let postgres = |tag: &str, folder: &str| {
        format!("image: 'postgres:{tag}', environment: {{ POSTGRES_PASSWORD: x, PGDATA: '{folder}' }}")
    };
    let mysql = "image: 'mysql:8', environment: [MYSQL_ROOT_PASSWORD=x]";
    let cases = [
        (postgres("17", "/srv/pg/main"), "/srv/pg", true),
        (postgres("17", "/srv/pg"), "/var/lib/postgresql/data", false),
        (postgres("17", ""), "/var/lib/postgresql/data/base", false),
        (postgres("18", ""), "/var/lib/postgresql", true),
        (postgres("18", "/var/lib/postgresql/data"), "/var/lib/postgresql/data", true),
        (postgres("latest", ""), "/var/lib/postgres", false),
        (format!("{mysql}, command: --datadir=/db"), "/db/", true),
        (format!("{mysql}, command: --datadir=/db"), "/var/lib/mysql", false),
        ("image: 'redis:7', command: redis-server --dir /db --appendonly yes".into(), "/db", true),
        ("image: 'redis:7', command: redis-server --save 60 1".into(), "/etc/redis", false),
        ("image: 'redis:7'".into(), "/etc/redis", true),
        ("image: 'rabbitmq:4'".into(), "/var/lib/rabbitmq/mnesia", false),
        ("image: 'rabbitmq:4', hostname: a".into(), "/var/lib/rabbitmq/mnesia", true),
        ("image: 'rabbitmq:4', hostname: a".into(), "/var/lib/rabbitmq/data", false),
        ("image: grafana/grafana".into(), "/etc/grafana", false),
        ("image: grafana/grafana, environment: [GF_DATABASE_HOST=db]".into(), "/etc/grafana", true),
    ];
    let numbered = || cases.iter().zip(10..);
    let service = |((settings, target, _), n)| format!("  s{n}: {{ {settings}, volumes: ['v{n}:{target}'] }}\n");
    let services: String = numbered().map(|((a, b, c), n)| service(((a, b, c), n))).collect();
    let volumes: String = numbered().map(|(_, n)| format!("  v{n}:\n")).collect();
    let report = report(&format!("services:\n{services}volumes:\n{volumes}"), "none");
    let lost = numbered().filter(|((.., is_kept), _)| !is_kept).map(|(_, n)| format!("s{n} data-not-persisted"));
    assert_eq!(ids(&report), lost.collect::<Vec<_>>());
    assert!(!report.to_string().contains("/srv/pg"), "a variable's value is confidential");
}

#[test]
fn only_a_declaration_makes_servers_a_cluster() {
    let stack = case!("miss-dnsrr.yml").replace("replicas: 3", "replicas: 2");
    let found = report(&stack, "update");
    assert_eq!(ids(&found), ["db data-split"]);
    assert!(found["findings"][0]["fix"].as_str().unwrap().contains("x-swarmlab: { clustered: true }"));
    assert_findings(&declaring(&stack, "services: { db: { clustered: true } }"), "update", &[]);
    assert_findings(case!("false-companion.yml"), "none", &[]);
    assert_findings(&case!("false-companion.yml").replace("grafana-config-reloader", "flask-redis"), "none", &[]);
    assert_findings(
        &case!("false-companion.yml").replace("config-reloader", "oss"),
        "none",
        &["reloader data-not-persisted", "reloader data-split"],
    );
}

#[test]
#[ignore = "slow"]
fn the_line_that_a_finding_names_declares_its_storage_shared() {
    let cluster_file_system = include_str!("../../cases/drill-advice/advice-cluster-file-system.yml");
    let with_source = |source: &str| cluster_file_system.replace("/mnt/iscsi/db", source);
    let external = with_source("db") + "volumes: { db: { external: true, name: other } }";
    for stack in [cluster_file_system, &with_source("/mnt/nfs/db"), &with_source("./my db"), &external] {
        let found = report(stack, "drain");
        assert_eq!(ids(&found), ["db volume-left-behind"]);
        let line = found["findings"][0]["fix"].as_str().unwrap().split('`').nth(1).unwrap();
        assert_findings(&format!("{line}\n{stack}"), "drain", &[]);
    }
    assert_findings(&declaring(cluster_file_system, "shared_paths: [/mnt/iscsi/]"), "drain", &[]);
    assert_findings(&declaring(cluster_file_system, "shared_paths: [/mnt/isc]"), "drain", &["db volume-left-behind"]);
}

#[test]
fn two_tasks_on_one_database_file_are_concurrent_writers() {
    let stack = case!("miss-two-writers.yml");
    assert_findings(stack, "update", &["wiki concurrent-writers"]);
    assert_findings(&declaring(stack, "services: { wiki: { may_run_twice: true } }"), "update", &[]);
    let unknown = stack.replace("sqlite:///data/wiki.db", "");
    let found = report(&unknown, "update");
    assert!(ids(&found).is_empty() && found["caveats"].to_string().contains("may_run_twice"), "{found:#}");
    let declared = declaring(&unknown, "services: { wiki: { may_run_twice: false } }");
    assert_findings(&declared, "update", &["wiki concurrent-writers"]);
}

#[test]
fn a_guess_that_there_is_no_data_is_stated_and_can_be_overruled() {
    let stack = format!(
        "services:\n  queue: {{ image: 'redis:7', {PINNED} }}\n  app: {{ image: a/app, volumes: ['files:/app/tmp'] }}\n\
         volumes: {{ files: }}"
    );
    let is_availability = |it: &String| it.ends_with("single-point-of-failure") || it.ends_with("no-capacity");
    let data = |report| ids(&report).into_iter().filter(|it| !is_availability(it)).collect::<Vec<_>>();
    let guessed = report(&stack, "drain");
    let caveats = guessed["caveats"].to_string();
    assert!(caveats.contains("queue") && caveats.contains("/app/tmp") && data(guessed).is_empty(), "{caveats}");
    let declared =
        report(&declaring(&stack, "services: { queue: { data: [/data] }, app: { data: [/app/tmp/a] } }"), "drain");
    assert_eq!(data(declared), ["app volume-left-behind", "queue data-not-persisted"]);
    assert_findings(&declaring(case!("miss-cluster-word.yml"), "services: { db: { data: [] } }"), "none", &[]);
}

#[test]
fn a_pass_names_the_label_that_it_takes_for_a_pin() {
    let report = run(&prepare(&[("stack.yml", case!("miss-broad-label.yml"))]), "drain");
    assert!(ids(&report).is_empty() && report["caveats"].to_string().contains("node.labels.env"), "{report:#}");
}

#[test]
fn a_restart_policy_has_the_same_finding_on_every_node() {
    for node in ["m1", "m2", "w1"] {
        let stack = case!("miss-on-failure-follower.yml").replace("== m2", &format!("== {node}"));
        assert_eq!(ids(&run(&prepare_on((3, 1), &[("stack.yml", &stack)]), "cluster-reboot")), ["db not-restarted"]);
    }
}
