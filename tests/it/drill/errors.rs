//! What is an error, what it says, and what is still rehearsed despite it.

use super::{SLOW_RESTARTS, assert_findings, case, ids, prepare, prepare_on, report, run};

const BROKEN: &str = "  broken: { image: alpine, command: [sh, -c, 'echo Zq7Lm2 is in /etc/licence >&2; exit 1'], deploy: { restart_policy: { delay: 25s } } }\n";
const WEB: &str = "services:\n  web: { image: nginx, ports: ['80:80'] }\n";
const IGNORE: &str = "x-swarmlab: { ignore: { broken: { not-converged: It needs a licence server } } }\n";

#[test]
fn stacks_that_work_on_docker_have_no_error() {
    assert_findings(case!("false-any-address.yml"), "none", &[]);
    assert_findings(case!("false-daily-task.yml"), "engine-restart-w1", &[]);
    let plugin = "services: { app: { image: a/app, volumes: ['data:/data'] } }
volumes: { data: { driver: glusterfs, name: shared/app } }";
    assert_findings(plugin, "none", &[]);
    let members = run(&prepare_on((3, 3), &[("stack.yml", case!("false-label-per-member.yml"))]), "none");
    assert!(ids(&members).is_empty(), "{members:#}");
}

#[test]
#[ignore = "slow"]
fn an_error_quotes_its_cause() {
    let read_only = include_str!("../../cases/drill-advice/advice-no-cause.yml");
    for (stack, cause, key) in [
        (format!("{read_only}    deploy: {{ {SLOW_RESTARTS} }}\n"), "Read-only file system", "tmpfs"),
        (case!("miss-health-one-word.yml").replace("replicas: 2", SLOW_RESTARTS), "exec failed", "healthcheck"),
    ] {
        let report = report(&stack, "");
        let finding = &report["findings"][0];
        assert_eq!((ids(&report), &finding["key"]), (vec!["web not-converged".into()], &key.into()));
        assert!(finding["message"].as_str().unwrap().contains(cause), "{finding}");
    }
}

#[test]
#[ignore = "slow"]
fn the_other_services_are_rehearsed_and_the_error_can_be_ignored() {
    let failed = report(&format!("{WEB}{BROKEN}"), "update");
    assert_eq!(ids(&failed), ["broken not-converged", "web update-downtime"]);
    let message = failed["findings"][0]["message"].as_str().unwrap();
    assert!(
        failed["status"] == "failed" && message.contains("/etc/licence") && !message.contains("Zq7Lm2"),
        "{message}"
    );

    let ignored = report(&format!("{IGNORE}{WEB}{BROKEN}"), "update");
    assert_eq!((ids(&ignored), &ignored["status"]), (vec!["web update-downtime".into()], &"completed".into()));
    assert!(ignored["caveats"].to_string().contains("broken"), "{ignored:#}");
}

#[test]
#[ignore = "slow"]
fn an_ignore_cannot_pass_a_drill_that_tested_nothing() {
    assert_eq!(report(&format!("{IGNORE}services:\n{BROKEN}"), "")["status"], "failed");
}

#[test]
#[ignore = "slow"]
fn a_change_is_rehearsed_despite_a_service_that_fails_in_both_versions() {
    let old = format!("{IGNORE}{WEB}{BROKEN}");
    let report = run(&prepare(&[("old.yml", &old), ("stack.yml", &old.replace("nginx", "'nginx:1.27'"))]), "");
    assert_eq!(
        (&report["status"], &report["changes"]["web"]),
        (&"completed".into(), &"restarted".into()),
        "{report:#}"
    );
}

#[test]
fn an_error_names_a_no_break_space() {
    let sandbox = crate::support::sandbox::Sandbox::empty("drill-no-break-space");
    for stack in
        ["services:\n  web:\n    image:\u{a0}nginx\n    init: true\n", "services:\n  web:\n\u{a0}   image: nginx\n"]
    {
        sandbox.write("stack.yml", stack);
        let run = sandbox.run("drill stack.yml", "");
        assert!(
            run.status == Some(2) && run.stderr.contains("stack.yml:3") && run.stderr.contains("U+00A0"),
            "{}",
            run.stderr
        );
    }
}
