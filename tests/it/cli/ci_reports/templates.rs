//! The scripts in `ci-templates/`, against a fake `kubectl`.
#![cfg(unix)]

use crate::support::root;
use crate::support::sandbox::Sandbox;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

const KUBECTL: &str = r#"#!/bin/sh
case "$1 $2" in
  "apply "*) echo "$5" >> applied ;;
  "get job/swarmlab-sweep") [ -n "$SWEEP" ] && echo "$SWEEP" ;;
  "get job/swarmlab-merge") echo "$MERGE" ;;
  "get pods") echo "$EXIT_CODE" ;;
esac
"#;

#[test]
fn the_kubernetes_script_exits_with_the_verdict_of_the_merge() {
    let sandbox = Sandbox::empty("kubernetes");
    sandbox.write("kubectl", KUBECTL);
    std::fs::set_permissions(sandbox.0.join("kubectl"), PermissionsExt::from_mode(0o755)).unwrap();
    let (complete, failed) = ("SuccessCriteriaMet Complete", "FailureTarget Failed");
    for (sweep, merge, exit_code, status) in [
        (complete, complete, "0", 0),
        (complete, failed, "1", 1),
        (complete, failed, "3", 3),
        (complete, failed, "137", 2),
        // The pod never started.
        (complete, failed, "", 2),
        (failed, complete, "0", 2),
        // kubectl itself fails.
        ("", complete, "0", 2),
    ] {
        sandbox.write("applied", "");
        let mut script = Command::new(root().join("ci-templates/kubernetes.sh"));
        script.current_dir(&sandbox.0).env("PATH", format!("{}:/usr/bin:/bin", sandbox.0.display()));
        let result = script.envs([("SWEEP", sweep), ("MERGE", merge), ("EXIT_CODE", exit_code)]).output().unwrap();
        assert_eq!(result.status.code(), Some(status), "{sweep}, {merge}, {exit_code}");
        assert_eq!(sandbox.read("applied").contains("stage=merge"), sweep == complete);
    }
}
