//! The programs that tutorials use beside the swarm commands.

mod admin;
mod compose;
mod files;
mod filters;
mod jq;
mod start_up;
mod walkthroughs;

use crate::support::cluster::TestCluster;
use crate::support::run_program;

/// Runs a line on m1 that must succeed, and returns its stdout.
#[track_caller]
fn run(lab: &mut TestCluster, line: &str) -> String {
    let result = lab.run("m1", line);
    assert_eq!(result.status, 0, "{line}\n{result:?}");
    result.stdout
}

#[track_caller]
fn fails(lab: &mut TestCluster, line: &str, status: i32, error: &str) {
    let result = lab.run("m1", line);
    assert!(result.status == status && result.stderr.contains(error), "{line}\n{result:?}");
}

fn assumed(lab: &TestCluster, part: &str) -> bool {
    lab.session.world().assumptions().iter().any(|text| text.contains(part))
}

#[test]
fn every_command_of_the_field_case_works() {
    let output = run_program(&["shell", "tests/cases/field/tutorial-tools.lab", "--managers", "1", "--workers", "0"]);
    for part in ["name: lab\nservices:\n  web:\n", "\nready\n", "./compose.yml:    image: nginx\n", "scope global eth0"]
    {
        assert!(output.stdout.contains(part), "{part}: {}{}", output.stdout, output.stderr);
    }
    let mut lab = TestCluster::swarm(1, 1, 0);
    run(&mut lab, concat!("set -e -o pipefail\n", include_str!("../../cases/field/tutorial-tools.lab")));
    assert_eq!(run(&mut lab, "docker ps --format '{{.Names}}'; grep -c 'PRIVATE KEY' site.key"), "lab-web-1\n2\n");
}
