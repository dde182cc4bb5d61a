//! Data that is left behind, split, opened twice or never stored.

use super::{assert_findings, case, ids, prepare, report, run};

const PINNED: &str = "placement: { constraints: [node.hostname == w1] }";

/// A PostgreSQL service with these mounts and deploy settings.
fn postgres(volumes: &str, deploy: &str) -> String {
    format!(
        "services:\n  db: {{ image: 'postgres:17', environment: [POSTGRES_PASSWORD=x], volumes: [{volumes}], deploy: {{ {deploy} }} }}\n\
         volumes: {{ data: {{}}, other: {{}}, nfs: {{ driver_opts: {{ type: nfs, o: addr=nas, device: ':/db' }} }} }}\n"
    )
}

fn change(old: &str, new: &str) -> Vec<String> {
    ids(&run(&prepare(&[("old.yml", old), ("stack.yml", new)]), ""))
}

#[test]
#[ignore = "slow"]
fn local_data_stays_behind_but_shared_data_follows() {
    assert_findings(case!("miss-bind-mount.yml"), "drain", &["db volume-left-behind"]);
    assert_findings(case!("miss-bind-volume.yml"), "drain", &["db volume-left-behind"]);
    for source in ["/srv/shop.example.org", "./db"] {
        assert_findings(
            &postgres(&format!("'{source}:/var/lib/postgresql/data'"), ""),
            "drain",
            &["db volume-left-behind"],
        );
    }
    assert_findings(&postgres("'nfs:/var/lib/postgresql/data'", ""), "drain", &[]);
}

#[test]
fn configuration_and_caches_are_not_data() {
    let mounts = "'./app.conf:/app/app.conf', '/srv/etc:/etc/app', 'cache:/var/cache/app', '/var/run/docker.sock:/s'";
    let stack = format!(
        "services:\n  app: {{ image: a/app, volumes: [{mounts}], deploy: {{ replicas: 2 }} }}\nvolumes: {{ cache: }}"
    );
    assert_findings(&stack, "drain", &[]);
}

#[test]
fn a_label_that_marks_data_stays_on_one_node() {
    let label = "placement: { constraints: [node.labels.db == yes] }";
    let stack = postgres("'data:/var/lib/postgresql/data'", label);
    assert_findings(
        &stack.replace("services:", &format!("services:\n  app: {{ image: a/app, deploy: {{ {label} }} }}")),
        "drain",
        &[],
    );
}

#[test]
#[ignore = "slow"]
fn two_servers_must_not_open_the_same_data() {
    let stack = case!("miss-start-first-database.yml");
    assert_findings(stack, "update", &["db concurrent-writers"]);
    assert_findings(&stack.replace("start-first", "stop-first"), "update", &[]);
    assert_findings(&stack.replace("postgres:17", "a/postgres-ha"), "update", &["db concurrent-writers"]);
    assert_findings(&postgres("'nfs:/var/lib/postgresql/data'", "replicas: 2"), "update", &["db concurrent-writers"]);
    let uploads = stack.replace("postgres:17", "a/app").replace("/var/lib/postgresql/data", "/uploads");
    assert_findings(&uploads, "update", &[]);
}

#[test]
#[ignore = "slow"]
fn copies_of_data_must_not_diverge() {
    assert_findings(&postgres("'data:/var/lib/postgresql/data'", "replicas: 2"), "update", &["db data-split"]);
    assert_findings(
        "services:\n  queue: { image: 'redis:7', deploy: { replicas: 2 } }",
        "update",
        &["queue data-split"],
    );
    let pair = format!(
        "services:\n  app: {{ image: a/app, volumes: ['files:/files'], deploy: {{ {PINNED} }} }}\n  \
         web: {{ image: a/web, volumes: ['files:/www:ro'], deploy: {{ PLACE, update_config: {{ order: start-first }} }} }}\n\
         volumes: {{ files: }}"
    );
    assert_findings(&pair.replace("PLACE", &PINNED.replace("w1", "w2")), "update", &["app data-split"]);
    assert_findings(&pair.replace("PLACE", PINNED), "update", &[]);
}

#[test]
fn a_database_needs_a_volume_at_its_data_folder() {
    assert_findings(&postgres("", PINNED), "update", &["db data-not-persisted"]);
    assert_findings(&postgres("'data:/var/lib/postgresql'", PINNED), "update", &["db data-not-persisted"]);
    assert_findings("services:\n  cache: { image: 'redis:7' }", "update", &[]);
}

#[test]
#[ignore = "slow"]
fn a_change_must_keep_the_data() {
    let old = case!("deployed.yaml");
    assert_eq!(change(old, case!("miss-change-moves-data.yml")), ["db volume-left-behind"]);
    let renamed_volume = old.replace("\"data:", "\"pgdata:").replace("  data:", "  pgdata:");
    assert_eq!(change(old, &renamed_volume), ["db volume-left-behind"]);
    let renamed_service = case!("miss-change-moves-data.yml").replace("  db:", "  postgres:");
    assert_eq!(change(old, &renamed_service), ["postgres volume-left-behind"]);
    assert!(change(old, &old.replace("postgres:17", "postgres:17.2")).is_empty());
}

#[test]
fn a_new_volume_may_belong_to_root() {
    let stack = |user: &str| {
        format!(
            "services:\n  app: {{ image: a/app, user: '{user}', volumes: ['data:/data'], deploy: {{ {PINNED} }} }}\nvolumes: {{ data: }}"
        )
    };
    assert_findings(&stack("1000"), "update", &["app volume-ownership"]);
    assert_findings(&stack("0:1000"), "update", &[]);
}

#[test]
fn an_image_can_be_described_as_stateful() {
    let stack = "services:\n  store: { image: a/store, deploy: { replicas: 2 } }";
    let cluster = "cluster = { managers = 1, workers = 1 }\nimages.'a/store'.stateful = true";
    assert_eq!(ids(&run(&prepare(&[("stack.yml", stack), ("cluster.toml", cluster)]), "update")), ["store data-split"]);
}

#[test]
fn a_client_in_a_database_image_has_no_data_to_lose() {
    let command = "[sh, -c, 'while true; do /usr/bin/mysqldump -h db > /backup/a.sql; sleep 3600; done']";
    let stack = format!("services:\n  backup: {{ image: 'mysql:8', command: {command} }}");
    assert_findings(&stack, "update", &[]);
}

#[test]
fn a_registry_needs_a_volume_unless_the_stack_names_another_backend() {
    let stack = |extra: &str| {
        format!("services:\n  hub: {{ image: 'registry:2'{extra} }}\nconfigs: {{ settings: {{ external: true }} }}")
    };
    let is_reported = |stack: String| ids(&report(&stack, "update")).iter().any(|id| id.contains("data-not-persisted"));
    assert!(is_reported(stack("")));
    assert!(is_reported(stack(", configs: [{ source: settings, target: /etc/docker/registry/config.yml }]")));
    assert!(!is_reported(stack(", environment: [REGISTRY_STORAGE=s3]")));
}

#[test]
#[ignore = "slow"]
fn a_new_major_version_or_initial_password_is_reported() {
    let postgres = include_str!("../../cases/servers/postgres-15.yml");
    let mariadb = include_str!("../../cases/servers/mariadb-10.yml");
    assert_eq!(change(postgres, &postgres.replace(":15", ":17")), ["db database-changed", "db not-converged"]);
    assert_eq!(change(postgres, &postgres.replace("example", "other")), ["db database-changed"]);
    assert_eq!(change(mariadb, &mariadb.replace("10.11", "11.8")), ["db database-changed"]);
    assert!(change(postgres, &postgres.replace(":15", ":15.8")).is_empty());
    let secret = postgres.replace("PASSWORD: example }", "PASSWORD_FILE: /run/secrets/pw }\n    secrets: [pw]")
        + "secrets: { pw: { external: true, name: first } }\n";
    assert!(change(postgres, &secret).is_empty());
    assert_eq!(change(&secret, &secret.replace("first", "second")), ["db database-changed"]);
}

#[test]
#[ignore = "slow"]
fn wordpress_needs_the_database_of_its_stack_but_not_one_outside() {
    let stack = format!(
        "services:
  blog: {{ image: wordpress, ports: ['80:80'], environment: [WORDPRESS_DB_HOST=ADDRESS], x-swarmlab: {{ data: [] }}, deploy: {{ replicas: 2 }} }}
  db: {{ image: 'mysql:8', environment: [MYSQL_ROOT_PASSWORD=x], volumes: ['data:/var/lib/mysql'], deploy: {{ {PINNED} }} }}
volumes: {{ data: {{}} }}"
    );
    assert_findings(&stack.replace("ADDRESS", "mysql"), "deploy", &["blog not-serving"]);
    for address in ["db:3306", "app_db", "private.example.com"] {
        for experiment in ["update", "drain"] {
            let report = report(&stack.replace("ADDRESS", address), experiment);
            assert!(ids(&report).is_empty() && !report.to_string().contains("private."), "{report:#}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_first_volume_or_another_data_folder_starts_empty() {
    let sound = postgres("'data:/var/lib/postgresql/data'", PINNED);
    let subfolder = sound.replace("=x]", "=x, PGDATA=/var/lib/postgresql/data/pg]");
    assert_eq!(change(&sound, &subfolder), ["db volume-left-behind"]);
    for volumes in ["", "'data:/var/lib/postgresql'"] {
        assert_eq!(change(&postgres(volumes, PINNED), &sound), ["db volume-left-behind"]);
    }
    assert!(change(&sound, &postgres("'data:/pg'", PINNED).replace("=x]", "=x, PGDATA=/pg]")).is_empty());
}

#[test]
#[ignore = "slow"]
fn a_switch_to_append_only_mode_is_reported() {
    let snapshot = format!(
        "services:
  db: {{ image: 'redis:7', command: redis-server, volumes: ['data:/data'], deploy: {{ {PINNED} }} }}
volumes: {{ data: {{}} }}"
    );
    let append_only = snapshot.replace("redis-server", "redis-server --appendonly yes");
    assert_eq!(change(&snapshot, &append_only), ["db database-changed"]);
    assert!(change(&append_only, &append_only.replace(":7", ":7.2")).is_empty());
}

#[test]
#[ignore = "slow"]
fn the_host_in_a_database_url_counts_and_its_password_stays_hidden() {
    for (host, serves) in [("db:27017", true), ("db.example.com", true), ("mongo", false)] {
        let stack = format!(
            "services:
  ui: {{ image: mongo-express, ports: ['80:8081'], environment: ['ME_CONFIG_MONGODB_URL=mongodb://root:hunter2@{host}/'] }}
  db: {{ image: 'mongo:7' }}"
        );
        let report = report(&stack, "deploy");
        assert_eq!(ids(&report).iter().any(|id| id.contains("not-serving")), !serves, "{host}");
        assert!(!format!("{report:?}").contains("hunter2"));
    }
}
