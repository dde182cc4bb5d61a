//! Commands in containers: scripts, `docker exec`, health checks and network tools.

mod exec;
mod health;
mod network;
mod scripts;

use crate::support::root;
use swarmlab::Lab;

#[track_caller]
fn run(lab: &mut Lab, lines: &str) -> String {
    lab.run(lines).unwrap_or_else(|error| panic!("{error}"))
}

fn case(path: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases").join(path)).unwrap()
}

/// The output of a case from a public bug report.
fn field_case(name: &str) -> String {
    run(&mut Lab::new(1, 0), &case(&format!("field/{name}.lab")))
}

/// Deploys a user's stack file and returns the state and the error of each task after a minute.
fn deploy(name: &str) -> String {
    let mut lab = Lab::new(1, 0);
    lab.put_file("s.yml", &case(&format!("inputs/{name}.yml")));
    lab.put_file("start.sh", &case("inputs/start.sh"));
    run(&mut lab, "docker stack deploy -d -c s.yml s; wait 1m");
    run(&mut lab, "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' s_app")
}

/// A swarm of one node that runs the container `app`.
fn with_container(arguments: &str) -> Lab {
    let mut lab = Lab::new(1, 0);
    run(&mut lab, &format!("docker run -q -d --name app {arguments}"));
    lab
}

fn inspect(lab: &mut Lab, field: &str) -> String {
    run(lab, &format!("docker inspect -f '{{{{{field}}}}}' app")).trim().to_owned()
}

/// The events of ten minutes, after the container has settled.
fn idle_events(arguments: &str) -> u64 {
    let mut lab = with_container(arguments);
    run(&mut lab, "wait 20s");
    let before = lab.session().world().env.kernel.handled();
    run(&mut lab, "wait 10m");
    lab.session().world().env.kernel.handled() - before
}

#[track_caller]
fn assert_assumes(lab: &Lab, subject: &str) {
    assert!(lab.assumptions().iter().any(|text| text.contains(subject)), "{subject}: {:?}", lab.assumptions());
}
