//! The grid has no cell that is green by luck or red without a reason, and nothing passes on a placeholder.

use super::conclusion::conclusion;
use super::{ids, prepare, report};
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root};
use serde_json::Value;
use swarmlab::internals::drill::Report;

pub(super) fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("drill-grid-{name}"));
    sandbox.copy_in(&root().join("tests/cases/drill-grid"), ".");
    sandbox
}

fn outline(files: &[(&str, &str)], only: &str) -> Value {
    let drill = prepare(files);
    let mut report = Report::new(&drill);
    for experiment in drill.experiments.iter().filter(|it| it.name.starts_with(only)) {
        report.add(experiment, &experiment.run(1), "");
    }
    report.to_outline()
}

#[test]
#[ignore = "slow"]
fn a_red_cell_has_a_finding_or_a_note() {
    let sandbox = cases("red");
    let pinned = "services: { db: { image: mongo, volumes: ['rows:/data/db'], deploy: { placement: { constraints: [node.hostname == w1] } } } }\nvolumes: { rows: {} }";
    for stack in [&sandbox.read("stack.yml"), &sandbox.read("five-services.yml"), pinned] {
        let report = outline(&[("stack.yml", stack), (".conf", &sandbox.read("nginx.conf"))], "");
        let notes = report["grid"]["notes"].to_string();
        assert!(!notes.contains("uncertain"), "{notes}");
        for row in report["grid"]["rows"].as_array().unwrap() {
            let name = row[0].as_str().unwrap();
            let cells = row[1].as_array().unwrap();
            assert_eq!(cells.len(), 4);
            if cells[3]["lines"][0] == "until rolled back" {
                assert!(
                    ids(&report).contains(&format!("{name} no-rollback")) || notes.contains(name),
                    "{name}: {notes}"
                );
            }
            assert_eq!(cells[0]["lines"][0] == "waits for node", stack == pinned, "{row}");
        }
    }
}

#[test]
fn a_single_replica_is_never_green_when_a_node_is_lost() {
    let stack = cases("luck").read("host-port.yml");
    for only in ["node-loss-w1", "node-loss-w2", "drain"] {
        let report = outline(&[("stack.yml", &stack)], only);
        assert_ne!(report["grid"]["rows"][0][1][0]["tone"], "good");
        assert!(report["caveats"].to_string().contains("host-mode"));
    }
    // The task is on the only manager, so its outage is that of a drain even with every experiment.
    for only in ["", "drain"] {
        let grid = &outline(&[("stack.yml", &stack)], only)["grid"];
        assert!(grid["rows"][0][1][0]["lines"].to_string().contains('>'), "{grid}");
    }
    let global = report(&(stack + "    deploy: { mode: global }"), "none");
    assert!(!global["caveats"].to_string().contains("host-mode"));
}

#[test]
#[ignore = "slow"]
fn a_report_wraps_at_the_terminal_and_admits_lost_data() {
    let sandbox = cases("width");
    let arguments = Vec::from_iter("drill backup-sidecar.yml --managers 1 --workers 2 --seeds 1..1".split(' '));
    for width in [80, 100] {
        let text = sandbox.run_with_env(&arguments, &[("COLUMNS", &width.to_string())], "").stdout;
        let longest = text.lines().map(|line| line.chars().count()).max().unwrap();
        assert!((width - 19..=width).contains(&longest) && !text.contains("constraints:"), "{text}");
        assert!(compiled("db .*data").is_match(&conclusion(&text)), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_standing_problem_displaces_neither_a_lasting_outage_nor_a_risk() {
    let stack = cases("standing").read("backup-sidecar.yml");
    let drill = prepare(&[("stack.yml", &stack)]);
    let mut report = Report::new(&drill);
    for experiment in drill.experiments.iter().filter(|it| it.name.contains("update")) {
        report.add(experiment, &experiment.run(1), "");
    }
    let text = report.to_brief_text();
    assert!(compiled("(?m)^db +[^ ].*strand.* {2}until rolled back").is_match(&text), "{text}");
}

#[test]
fn a_service_without_traffic_is_not_green() {
    let stack = "services: { quiet: { image: shop/a, deploy: { replicas: 2 } }, web: { image: nginx, ports: ['80:80'], healthcheck: { test: 'curl -f localhost', interval: 2s }, deploy: { replicas: 2, update_config: { order: start-first } } } }";
    let grid = &outline(&[("stack.yml", stack)], "update")["grid"];
    for row in grid["rows"].as_array().unwrap() {
        assert_eq!(row[1][0]["tone"], if row[0] == "web" { "good" } else { "muted" }, "{grid}");
    }
}

#[test]
#[ignore = "slow"]
fn a_drill_that_fails_on_nothing_admits_data_that_only_luck_has_spared() {
    let sandbox = cases("spared");
    sandbox.write("a.yml", "services: { db: { image: 'mongo:7', volumes: ['rows:/data/db'] } }\nvolumes: { rows: {} }");
    for only in ["node-loss", "update", "quorum"] {
        let text =
            sandbox.ok(&format!("drill a.yml --managers 1 --workers 2 --only {only} --seeds 1..1 --fail-on none"), "");
        assert!(compiled("db .*data").is_match(&conclusion(&text)), "{text}");
    }
}

#[test]
fn a_cache_is_offered_a_rollback_and_a_store_is_not() {
    let stack = "services: { cache: { image: 'redis:7' }, store: { image: 'redis:7', volumes: ['rows:/data'] } }\nvolumes: { rows: {} }";
    let found = ids(&report(stack, "broken"));
    assert!(
        found.contains(&"cache no-rollback".to_owned()) && !found.contains(&"store no-rollback".to_owned()),
        "{found:?}"
    );
}

#[test]
#[ignore = "slow"]
fn a_drill_that_fails_on_nothing_admits_two_writers() {
    let sandbox = cases("writers");
    sandbox.write(
        "a.yml",
        "services: { db: { image: 'postgres:17', environment: [POSTGRES_PASSWORD=a], volumes: ['rows:/var/lib/postgresql/data'], deploy: { update_config: { order: start-first } } } }\nvolumes: { rows: {} }",
    );
    let text = sandbox.ok("drill a.yml --managers 1 --workers 0 --only update --seeds 1..1 --fail-on none", "");
    assert!(compiled("db .*two writers").is_match(&conclusion(&text)), "{text}");
}

#[test]
fn an_export_replaces_a_credential_in_a_command() {
    let sandbox = cases("credential");
    let stack = sandbox.read("key-in-command.yml");
    for (command, has_credential) in [
        ("--api-key=dummy-key-1234", true),
        ("sh -c 'serve --requirepass dummy'", true),
        ("--db postgres://app:dummy@db/app", true),
        ("--api-key-file=/run/secrets/key --token=$$TOKEN --auth --port 80", false),
    ] {
        sandbox.write("a.yml", &stack.replace("--api-key=dummy-key-1234", command));
        let output = sandbox.run("drill a.yml --managers 1 --workers 0 --only quorum --seeds 1..1 --out out", "");
        let exported = sandbox.read("out/files/stack.yml");
        assert_eq!(exported.contains("value-1-of-"), has_credential, "{command}: {exported}");
        assert!(!exported.contains("dummy") && !output.stderr.contains("dummy"), "{exported}");
    }
}

#[test]
#[ignore = "slow"]
fn a_removed_option_of_traefik_is_quoted() {
    let sandbox = cases("swarm-mode");
    let report = report(&sandbox.read("swarm-mode.yml"), "none");
    let finding = &report["findings"][0];
    assert!(
        finding["message"].to_string().contains("swarmMode") && finding["fix"].to_string().contains("providers.swarm")
    );
    assert_eq!(report["not_tested"][0]["remedy"], Value::Null);
    let answer = sandbox.ok("shell", "put swarm-mode.yml as a.yml\ndocker stack deploy -c a.yml a; wait 1m; why");
    assert!(answer.contains("`swarmMode`"), "{answer}");
}

#[test]
#[ignore = "slow"]
fn a_placeholder_never_passes_for_a_backend_of_the_docker_provider() {
    let sandbox = cases("traefik");
    let one_host = "--managers 1 --workers 0 --seeds 1..1";
    assert_eq!(sandbox.run("run no-port.toml --set strict=false", "").status, Some(1));
    sandbox.edit("no-port.yml", "replicas: 2", "replicas: 1");
    assert_eq!(sandbox.run("run no-port.toml --set strict=false", "").status, Some(0));
    assert_ne!(sandbox.run("run no-port.toml", "").status, Some(0));
    assert_eq!(sandbox.run(&format!("drill no-port.yml {one_host} --only quorum --strict"), "").status, Some(1));
    let change = format!("drill labels.yml --from labels-old.yml {one_host} --max-outage 5s");
    assert_eq!(sandbox.run(&change, "").status, Some(1));
    let script = "put labels.yml as a.yml\ndocker stack deploy -c a.yml a > /dev/null; wait 30s
for host in app other; do curl -so /dev/null -w '%{http_code} ' -H \"Host: $host.test\" m1; done";
    assert_eq!(sandbox.ok("shell --managers 1 --workers 0", script).trim(), "200 404");
}

#[test]
#[ignore = "slow"]
fn the_drill_and_why_agree_on_lost_data_however_a_command_is_written() {
    let sandbox = cases("agreement");
    for (options, persists) in
        [("--appendonly yes", true), ("--save '60 1'", true), ("--save 60 1", true), ("--save ''", false)]
    {
        for form in ["@", "redis-server @", "sh -c \"redis-server @\"", "sh -ec \"sleep 1;exec redis-server @\""] {
            for volumes in ["", "rows:/data"] {
                let command = form.replace('@', options);
                let stack = format!(
                    "services: {{ db: {{ image: 'redis:7', command: {command:?}, volumes: [{volumes}] }} }}\nvolumes: {{ rows: {{}} }}"
                );
                sandbox.write("a.yml", &stack);
                let script = "put a.yml as a.yml\ndocker stack deploy -c a.yml a; wait 30s; docker service update -q --force a_db; why";
                let in_lab = !sandbox.ok("shell --managers 1 --workers 0", script).contains("Healthy");
                let in_drill = ids(&report(&stack, "none")) == ["db data-not-persisted"];
                assert_eq!([in_lab, in_drill], [persists == volumes.is_empty(); 2], "{stack}");
            }
        }
    }
}

#[test]
fn the_volume_of_an_image_hides_a_mount_above_it() {
    let ghost = cases("ghost").read("ghost.yml");
    let clickhouse = ghost.replace("ghost:5", "clickhouse/clickhouse-server").replace("/var/lib/ghost", "/var/lib");
    for stack in [ghost, clickhouse] {
        assert_eq!(ids(&report(&stack, "none")), ["blog data-not-persisted"]);
    }
}

#[test]
fn a_shutdown_states_its_races() {
    for fault in ["stop m1", "stop m1 daemon"] {
        for (service, races) in [("nginx", 0), ("redis:7", 1), ("--restart-condition on-failure redis:7", 2)] {
            let script = format!("docker service create -q {service}; {fault}");
            let output = Sandbox::empty("drill-grid-races").run("shell --managers 1 --workers 0", &script);
            assert_eq!(output.stderr.matches("a race").count(), races, "{script}: {}", output.stderr);
        }
    }
}
