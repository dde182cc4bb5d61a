//! The packet-level gossip models converge after events that interrupt a node's announcements.

use crate::support::parse_scenario;
use swarmlab::internals::scenario::sweep::{Ending, Trial};

/// Every run checks the convergence invariant after two quiet minutes.
fn assert_converges(scenario: &str) {
    for mode in ["news", "packets"] {
        let scenario = parse_scenario(&scenario.replace(r#"gossip = "news""#, &format!("gossip = {mode:?}")));
        for seed in 1..=4 {
            let result = Trial::run(&scenario, seed);
            assert!(result.ending == Ending::Held, "{mode}, seed {seed}: {result:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn after_swarm_mode_restarts() {
    assert_converges(include_str!("../../cases/gossip/disk-full.toml"));
}

#[test]
#[ignore = "slow"]
fn after_a_node_leaves_and_rejoins_a_network() {
    assert_converges(include_str!("../../cases/gossip/drain.toml"));
}

/// Scales a service after two changes of a link.
fn scenario_with_link(first: &str, second: &str) -> String {
    format!(
        r#"
format = 1
name = "slow-link"
duration = "22m"
cluster = {{ managers = 1, workers = 1, daemon = {{ gossip = "news" }} }}
step = [
    {{ at = "0s", run = "docker service create -d --name web --replicas 4 -p 80:80 nginx" }},
    {{ at = "30s", run = "link m1 w1 {first}" }},
    {{ at = "150s", run = "link m1 w1 {second}" }},
    {{ at = "160s", run = "docker service scale -d web=6" }},
]
"#
    )
}

#[test]
#[ignore = "slow"]
fn after_the_repair_of_a_lossy_or_slow_link() {
    assert_converges(&scenario_with_link("loss=90%", "loss=0%"));
    assert_converges(&scenario_with_link("latency=5m", "latency=1ms"));
}

#[test]
#[ignore = "slow"]
fn is_not_required_while_a_link_is_too_slow_for_probes() {
    assert_converges(&scenario_with_link("latency=3s", "jitter=30s"));
}
