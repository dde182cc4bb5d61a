//! A service that cannot be simulated gets a stand-in, but a failure that Docker would also have stays an error.

use super::{SLOW_RESTARTS, case, ids, prepare, report, run};
use crate::support::sample;

/// A stack with one service `app`, whose definition is the inside of a flow mapping.
fn stack(definition: &str) -> String {
    format!("services:\n  app: {{ {definition} }}\n  db: {{ image: 'redis:7' }}\nvolumes: {{ data: }}\n")
}

#[test]
#[ignore = "slow"]
fn what_the_simulator_lacks_does_not_cancel_the_drill() {
    let stacks = [
        case!("false-exec-wrapper.yml").to_owned(),
        case!("false-exec-wrapper.yml")
            .replace("update_config: { failure_action: rollback }", "restart_policy: { condition: on-failure }"),
        case!("false-heartbeat-file.yml").into(),
        case!("false-other-stack.yml").into(),
        stack("image: alpine, command: [sh, -ec, 'cat /host/loadavg; exec sleep 1d'], volumes: ['/proc:/host:ro']"),
        stack(
            "image: 'python:3', command: python work.py, healthcheck: { test: '[ $$(( $$(date +%s) - $$(stat -c %Y /tmp/beat) )) -lt 60 ]', interval: 2s }",
        ),
        stack("image: alpine, command: sh /scripts/run.sh, volumes: ['./scripts:/scripts']"),
        stack("image: a/app, command: [sh, -ec, 'wget -q https://example.org/a; exec /app/start']"),
        stack("image: a/app, command: [sh, -c, '/app/start; echo stopped']"),
        stack(
            "image: nginx, volumes: ['./n.conf:/etc/nginx/nginx.conf'], healthcheck: { test: 'curl -f localhost:81', interval: 2s }",
        ),
    ];
    for stack in sample(stacks, 3) {
        let drill = prepare(&[("stack.yml", &stack)]);
        let report = run(&drill, "update");
        assert!(report["passed"] == true && drill.experiments.len() > 2, "{stack}\n{report:#}");
        assert!(report["assumptions"].to_string().contains("stand-in"), "{stack}\n{report:#}");
    }
}

#[test]
fn working_services_need_no_stand_in() {
    for stack in [case!("false-etc-hostname.yml"), case!("false-label-case.yml")] {
        let report = report(stack, "update");
        assert!(report["passed"] == true && report["runs"] == 1, "{report:#}");
        assert!(!report["assumptions"].to_string().contains("stand-in"), "{report:#}");
    }
}

#[test]
fn a_set_up_task_is_not_measured() {
    let migration = "services:\n  init: { image: a/app, command: ./manage migrate, deploy: { restart_policy: { condition: none } } }";
    for stack in [case!("false-one-shot.yml"), migration] {
        let report = report(stack, "drain-w1");
        assert!(ids(&report).is_empty() && report["services"]["init"].is_null(), "{report:#}");
    }
}

#[test]
#[ignore = "slow"]
fn a_failure_that_docker_would_have_stays_an_error() {
    let bind = "volumes: ['./conf:/etc/app']";
    let check = |test: &str| format!("healthcheck: {{ test: '{test}', interval: 2s }}");
    let definitions = [
        format!("image: 'nginx:latst', {bind}"),
        format!("image: 'postgres:17', {bind}"),
        format!("image: alpine, {bind}"),
        format!("image: alpine, {bind}, command: [sh, -c, 'cat /etc/app/a; exit 1']"),
        format!("image: alpine, {bind}, command: [sh, -c, 'cat /etc/app/a; curl db']"),
        format!("image: a/app, {bind}, {}", check("exit 1")),
        "image: a/app, command: [sh, -ec, 'nc -z dbb 6379; exec /app/start']".into(),
        "image: a/app, command: [sh, -ec, 'nc -z db 5432; exec /app/start']".into(),
        "image: a/app, command: [sh, -c, 'nc -z example.org 80; exit 1']".into(),
        "image: debian, command: [sh, -c, 'exec setpriv --reuid=1 /missing/start']".into(),
        "image: alpine, command: tar cf /tmp/a /etc".into(),
        format!("image: nginx, {}", check("test -f /tmp/alive")),
        format!("image: nginx, volumes: ['./html:/usr/share/nginx/html'], {}", check("curl -f localhost:8080")),
        format!("image: httpd, {}", check("curl -f localhost || exit 1")),
        format!("image: a/app, {}", check("nc -z db 5432")),
    ];
    let definitions: Vec<String> = sample(definitions, 3).collect();
    // In one stack, because a stack that does not converge is slow to simulate.
    let services: String = definitions
        .iter()
        .zip(10..)
        .map(|(it, number)| format!("  s{number}: {{ {it}, deploy: {{ restart_policy: {{ delay: 25s }} }} }}\n"))
        .collect();
    let report = report(&format!("services:\n{services}  db: {{ image: 'redis:7' }}\n"), "deploy");
    for (definition, number) in definitions.iter().zip(10..) {
        assert!(
            ids(&report).contains(&format!("s{number} not-converged")),
            "{definition}\n{:#}",
            report["assumptions"]
        );
    }
    assert_eq!(report["passed"], false);
}

#[test]
#[ignore = "slow"]
fn a_user_who_cannot_write_to_a_new_volume_is_an_error() {
    let report = report(&case!("never-starts.yml").replace("replicas: 3", SLOW_RESTARTS), "");
    assert_eq!((ids(&report), &report["passed"]), (vec!["web not-converged".into()], &false.into()));
}

#[test]
fn a_stand_in_for_a_set_up_script_is_not_measured() {
    let deploy = "deploy: { restart_policy: { condition: on-failure } }";
    let report =
        report(&stack(&format!("image: alpine, command: sh /s/fix.sh, volumes: ['./s:/s'], {deploy}")), "drain-w1");
    assert!(ids(&report).is_empty() && report["services"]["app"].is_null(), "{report:#}");
}
