//! What a drill concludes from the way that a stack uses an image.

use super::{case, ids, prepare, prepare_on, report, run};
use serde_json::Value;
use swarmlab::internals::drill::{Drill, Options, Report};

/// The messages of the data and outage findings.
fn serious(report: &Value) -> Vec<String> {
    let findings = report["findings"].as_array().unwrap().iter();
    findings.filter(|it| it["impact"] != "hardening").map(|it| it["message"].to_string()).collect()
}

#[test]
fn lost_data_is_named() {
    for (stack, name) in [
        (case!("sqlite-outside-volume.yml"), "DATABASE_URL"),
        (case!("own-database-image.yml"), "db loses"),
        (case!("second-volume.yml"), "app_uploads"),
        (case!("second-volume.yml"), "app_a_thumbnails"),
        (case!("read-only-volume.yml"), "app_certs"),
    ] {
        let found = serious(&report(stack, "drain"));
        assert!(found.len() == 1 && found[0].contains(name), "{stack}\n{found:?}");
    }
}

#[test]
fn a_database_image_need_not_start_a_new_server() {
    for stack in [case!("standby.yml"), case!("database-client.yml")] {
        assert_eq!(serious(&report(stack, "drain")), [""; 0], "{stack}");
    }
}

#[test]
#[ignore = "slow"]
fn data_is_lost_only_outside_named_volumes() {
    let mariadb = "image: 'mariadb:11', environment: [MARIADB_ROOT_PASSWORD=x]";
    let own = |variables: &str, rest: &str| format!("image: me/own, environment: [{variables}], {rest}");
    let volume = "volumes: ['data:/app/data']";
    for (service, is_lost) in [
        (format!("{mariadb}, command: --datadir=/srv/mysql, volumes: ['data:/var/lib/mysql']"), true),
        (format!("{mariadb}, command: --datadir /srv/mariadb, volumes: ['data:/var/lib/mysql']"), true),
        (format!("{mariadb}, command: --datadir=/srv/mysql, volumes: ['data:/srv']"), false),
        ("image: 'rabbitmq:4', volumes: [/var/lib/rabbitmq]".into(), true),
        ("image: 'rabbitmq:4', volumes: [/var/log/rabbitmq]".into(), false),
        (own("POSTGRES_PASSWORD=x", "expose: [5432]"), true),
        (own("POSTGRES_PASSWORD=x", "expose: [8000]"), false),
        (own("POSTGRES_PASSWORD=x, DB_HOST=primary", "expose: [5432]"), false),
        ("image: me/database, expose: [5432]".into(), true),
        ("image: me/database, expose: [8000]".into(), false),
        (own("DB_PATH=/app/a.sqlite", volume), true),
        (own("'URL=sqlite:///a.db'", "init: true"), true),
        (own("'URL=sqlite:///data/a.db'", volume), false),
        (own("'URL=sqlite:////app/data/a.db'", volume), false),
        (own("'URL=sqlite:///:memory:', DB_HOST=tasks.db, 'DB_URL=mysql://a:1/b.db'", "init: true"), false),
    ] {
        let found = ids(&report(&format!("services:\n  one: {{ {service} }}\nvolumes: {{ data: {{}} }}"), "deploy"));
        assert_eq!(found.contains(&"one data-not-persisted".into()), is_lost, "{service}\n{found:?}");
    }
}

#[test]
fn an_image_without_a_registry_is_a_caveat_on_several_nodes() {
    let is_named = |stack: &str, workers| {
        run(&prepare_on((1, workers), &[("stack.yml", stack)]), "deploy")["caveats"].to_string().contains("shop-web")
    };
    let stack = case!("local-image.yml");
    assert!(is_named(stack, 1));
    assert!(!is_named(stack, 0));
    assert!(!is_named(&stack.replace("shop-web", "me/shop-web"), 1));
}

#[test]
fn what_docker_refuses_is_refused() {
    let error = |stack: &str| {
        let mut options = Options::default();
        options.name = "app".into();
        options.files = vec!["stack.yml".into()];
        Drill::prepare(&options, &|_: &str| Ok(stack.as_bytes().to_vec())).err().map(|error| error.to_string())
    };
    let build = case!("build-platforms.yml");
    let size = case!("shm-size.yml");
    let with = |setting: &str| size.replace("shm_size: 268435456", setting);
    assert!(error(build).unwrap().contains("platforms is not allowed"));
    assert!(error(size).unwrap().contains("'shm_size' expected type 'string'"));
    for setting in ["ports: [{ target: -1 }]", "deploy: { placement: { max_replicas_per_node: -1 } }"] {
        assert!(error(&with(setting)).unwrap().contains("overflows uint"));
    }
    for stack in [build.replace("3.8", "3.11"), with("shm_size: 256m"), with("build: { shm_size: 1 }")] {
        assert_eq!(error(&stack), None);
    }
}

#[test]
fn a_setting_that_services_repeat_is_explained_once() {
    let service = "{ image: 'nginx:1.27', deploy: { restart_policy: { condition: on-failure } } }";
    let drill = prepare(&[("stack.yml", &format!("services:\n  one: {service}\n  two: {service}\n"))]);
    let experiment = drill.experiments.iter().find(|it| it.name == "cluster-reboot").unwrap();
    let mut report = Report::new(&drill);
    report.add(experiment, &experiment.run(1), "");
    assert_eq!(ids(&report.to_json()), ["one not-restarted", "two not-restarted"]);
    for text in [report.to_brief_text(), report.to_quiet_text(), report.to_text()] {
        assert_eq!(text.matches("[not-restarted]").count(), 1, "{text}");
        assert!(text.contains("two"), "{text}");
    }
}
