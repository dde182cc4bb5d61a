//! A swarm recovers by itself once all faults are repaired.
//!
//! This is the liveness property of control-plane.md §12 (27): every service runs its replicas, no extra containers
//! remain, and every node is Ready.

mod as_on_docker;
mod swarm_restart;

use crate::scenarios::determinism::chaos;
use crate::support::cluster::TestCluster;
use crate::support::{cases, parse_scenario};
use proptest::prelude::*;
use swarmlab::internals::observe::{Task, View, WorldView};
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::world::WorldConfig;

const HOSTS: [&str; 5] = ["m1", "m2", "m3", "w1", "w2"];

/// Extends a chaos scenario: all faults are repaired after three minutes, and the run lasts ten.
fn with_repairs(chaos: &str) -> String {
    let mut lines = "heal\nunblock\nregistry up\ndisk m1 ok\n".to_owned();
    for (index, host) in HOSTS.iter().enumerate() {
        lines += &format!("resume {host}\nboot {host}\n");
        for other in &HOSTS[index + 1..] {
            lines += &format!("link {host} {other} latency=1ms jitter=200us loss=0%\n");
        }
    }
    // Swarm mode stays stopped if it fails before the node has been ready.
    for host in HOSTS {
        lines += &format!(
            "if ssh {host} docker info | grep -q 'Error: manager stopped'; then kill {host} daemon; boot {host}; fi\n"
        );
    }
    let text = chaos.replace("duration = \"3m\"", "duration = \"10m\"");
    format!("{text}[[step]]\nat = \"3m\"\non = \"m1\"\nrun = '''\n{lines}'''\n")
}

/// Lists the ways in which the swarm has not recovered.
fn recovery_problems(session: &Session) -> Vec<String> {
    let view = WorldView(session.world());
    let mut problems = Vec::new();
    let raft = view.raft();
    let (Some(services), Some(nodes), Some(tasks)) = (view.services(), view.nodes(), view.tasks()) else {
        return vec![format!("no leader: {raft:?}")];
    };
    for member in raft.members.iter().filter(|member| !member.up || member.applied != raft.commit) {
        problems.push(format!("{member:?} of {}", raft.commit));
    }
    problems.extend(
        nodes.iter().filter(|node| &*node.status != "ready").map(|node| format!("{} is {}", node.name, node.status)),
    );
    let containers = view.containers();
    for service in services.iter().filter(|service| service.image.starts_with("nginx")) {
        let service_tasks = tasks.iter().filter(|task| task.service == service.name);
        let running =
            service_tasks.clone().filter(|task| &*task.state == "running" && &*task.desired == "running").count()
                as u64;
        let actual = containers.iter().filter(|c| c.running && c.service == service.name).count() as u64;
        // As in Swarm, a task whose pull failed while the registry was down never retries.
        let hangs = |task: &&Task| {
            &*task.desired == "running" && &*task.state == "preparing" && task.error.contains("failed to do request")
        };
        let hanging = service_tasks.clone().filter(hangs).count() as u64;
        let expected = service.replicas.saturating_sub(hanging);
        if (running, service.running, actual) != (expected, expected, expected) {
            let task_lines: Vec<_> =
                service_tasks.map(|t| format!("{} {} {}/{} {}", t.name, t.node, t.desired, t.state, t.error)).collect();
            problems.push(format!(
                "{}: {} wanted, {running} run and should, {} counted, {actual} containers; update {:?}\n{}",
                service.name,
                service.replicas,
                service.running,
                service.update,
                task_lines.join("\n")
            ));
        }
        for slot in 1..=service.replicas {
            let kept = tasks.iter().filter(|task| task.service == service.name && task.slot == slot).count();
            if kept > 5 {
                problems.push(format!("{}.{slot} keeps {kept} tasks", service.name));
            }
        }
    }
    problems
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 500, ..ProptestConfig::with_cases(cases(25)) })]

    #[test]
    #[ignore = "slow"]
    fn the_swarm_recovers_after_random_faults(text in chaos()) {
        // Remove actions that have no recovery: leaving the swarm, a crashing image, and a manual restart that leaves
        // an extra container.
        let text: String = text.replace("docker swarm leave --force", "hosts").replace("swarmlab/exits-at-once", "nginx:1.27");
        let text = text.replace("docker restart", "docker stop");
        let scenario = parse_scenario(&with_repairs(&text));
        let run = scenario.run(&RunOptions { trace: false, ..RunOptions::default() });
        prop_assert_eq!(&run.broken, &None);
        let problems = recovery_problems(&run.session);
        prop_assert!(problems.is_empty(), "{}", problems.join("\n"));
    }
}

/// The role manager's ticker uses the host's clock, and must not spin when that clock is more than a tick ahead.
#[test]
fn a_blocked_demotion_does_not_spin_on_a_fast_clock() {
    let mut lab = TestCluster::of(WorldConfig::swarm(7, 2, 1));
    for line in ["clock m1 drift=100000ppm", "wait 5m"] {
        assert_eq!(lab.run("m1", line).status, 0, "{line}");
    }
    assert_eq!(lab.run("m1", "docker node demote m2; kill m2 daemon; wait 1m").status, 0);
    assert_eq!(lab.session.broken(), None);
}

/// A slow disk can release an old vote after newer ones. That is valid, because each term still has one vote.
#[test]
fn delayed_votes_violate_no_invariant() {
    let mut lab = TestCluster::of(WorldConfig::swarm(0, 3, 3));
    let lines = "disk m3 slow=10m; docker service create --name a --detach nginx; kill m2";
    assert_eq!(lab.run("m1", lines).status, 0);
    lab.pass(swarmlab::internals::engine::Duration::from_hours(1));
    assert_eq!(lab.session.broken(), None);
}

/// A container that exited while its daemon was paused has an exit time in the past when the daemon stops.
#[test]
fn a_frozen_daemon_can_be_stopped() {
    let mut lab = TestCluster::of(WorldConfig::swarm(0, 1, 1));
    let lines = "docker service create --name leak --detach --limit-memory 64M --constraint node.role==worker swarmlab/leaks-memory; \
                 wait until truth.containers.exists(c, c.running); pause w1; wait 1m; stop w1 daemon; wait 10s; boot w1; wait 1m";
    assert_eq!(lab.run("m1", lines).status, 0);
    assert_eq!(lab.session.broken(), None);
}
