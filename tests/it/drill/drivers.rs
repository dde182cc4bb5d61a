//! A drill refuses the drivers and options that the daemon refuses, and reveals none of their values.

use super::verdicts::{ONE_HOST, cases, drill};
use super::{SLOW_RESTARTS, ids};
use crate::support::sandbox::Sandbox;

fn stack(logging: &str, volume: &str, network: &str) -> String {
    format!(
        "services:
  web:
    image: nginx
    volumes: ['files:/srv:ro']
    deploy: {{ {SLOW_RESTARTS} }}
    logging: {{ {logging} }}
volumes:
  files: {{ {volume} }}
networks:
  default: {{ {network} }}
"
    )
}

fn runs_in_shell(sandbox: &Sandbox) -> bool {
    let script = "put a.yml as a.yml\ndocker stack deploy -c a.yml a; wait 20s; docker service ls";
    sandbox.run("shell --managers 1 --workers 0", script).stdout.contains("1/1")
}

#[test]
#[ignore = "slow"]
fn a_stack_of_which_no_task_can_start_fails_also_as_a_change() {
    let sandbox = cases("rejected");
    sandbox.write("old.yml", &sandbox.read("log-option.yml").replace("max-files", "max-file"));
    for (arguments, option, line) in [
        ("log-option.yml", "max-files", 8),
        ("log-option.yml --from old.yml", "max-files", 8),
        ("nfs-volume.yml", "device", 12),
    ] {
        let (status, report) = drill(&sandbox, &format!("{arguments} {ONE_HOST}"));
        assert_eq!((status, ids(&report)), (1, vec!["web not-converged".to_owned()]));
        let finding = &report["findings"][0];
        assert!(finding["message"].to_string().contains(option) && finding["line"] == line, "{finding:#}");
    }
}

#[test]
#[ignore = "slow"]
fn a_mistake_is_named_without_any_value() {
    let sandbox = cases("mistakes");
    let log = |logging| stack(logging, "", "");
    for (stack, name) in [
        (log("options: { max-size: 10hunter2 }"), "max-size"),
        (log("options: { max-file: hunter2, tag: hunter2 }"), "max-file"),
        (log("options: { mode: hunter2 }"), "mode"),
        (log("driver: local, options: { max-file: '1' }"), "max-file"),
        (log("driver: gelf, options: { gelf-address: 'udp://hunter2:1', max-size: 1m }"), "max-size"),
        (log("driver: fluentd, options: { fluentd-address: 'hunter2://hunter2' }"), "fluentd-address"),
        (log("driver: fluentd, options: { fluentd-async-connect: hunter2 }"), "fluentd-async-connect"),
        (log("driver: syslog, options: { syslog-address: 'hunter2:514' }"), "syslog-address"),
        (log("driver: splunk, options: { splunk-token: hunter2 }"), "splunk-url"),
        (log("driver: json_file"), "json_file"),
        (stack("", "driver_opts: { type: cifs, device: //a/b, password: hunter2 }", ""), "password"),
        (stack("", "driver_opts: { o: 'password=hunter2', device: //a/b }", ""), "type"),
        (stack("", "driver: locl", ""), "locl"),
        (stack("", "", "driver: overlai"), "overlai"),
    ] {
        sandbox.write("a.yml", &stack);
        assert!(!runs_in_shell(&sandbox), "{stack}");
        let (status, report) = drill(&sandbox, &format!("a.yml {ONE_HOST} --out out"));
        assert!(status == 1 && report["findings"][0]["message"].to_string().contains(name), "{stack}{report:#}");
        let exported = sandbox.read("out/files/stack.yml") + &sandbox.read("out/deploy.toml");
        assert!(!format!("{report}{exported}").contains("hunter"), "{report:#}{exported}");
        assert_eq!(sandbox.run("run out/deploy.toml", "").status, Some(1), "{stack}");
    }
}

#[test]
#[ignore = "slow"]
fn valid_options_plugins_and_values_from_variables_pass() {
    let sandbox = cases("accepted");
    let nfs = "driver_opts: { type: nfs, o: 'addr=hunter2', device: ':/a' }";
    for stack in [
        stack("options: { max-size: 10m, max-file: 3, compress: 'true', tag: hunter2 }", nfs, "driver: overlay"),
        stack("driver: loki, options: { loki-url: hunter2 }", "driver: rexray/ebs", "driver: weave"),
        stack("driver: gelf, options: { gelf-address: '${UNSET}' }", "driver_opts: { size: 1g }", "driver: macvlan"),
        stack("driver: '${UNSET}', options: { loki-url: hunter2 }", "driver: '${UNSET}', driver_opts: { a: b }", ""),
        stack("options: { max-size: '${SIZE}' }", "", ""),
    ] {
        sandbox.write("a.yml", &stack);
        let line = format!("drill a.yml {ONE_HOST} --only quorum --out out");
        let output = sandbox.run_with_env(&Vec::from_iter(line.split(' ')), &[("SIZE", "100k")], "");
        assert_eq!(output.status, Some(0), "{stack}{}{}", output.stdout, output.stderr);
        assert!(!sandbox.read("out/files/stack.yml").contains("hunter"));
    }
}

#[test]
fn the_shell_does_not_call_a_logging_option_accepted() {
    let script = "put log-option.yml as a.yml\ndocker stack deploy -c a.yml a";
    let output = cases("note").run("shell --managers 1 --workers 0", script);
    assert!(output.status == Some(0) && !output.stderr.contains("max-"), "{}", output.stderr);
}
