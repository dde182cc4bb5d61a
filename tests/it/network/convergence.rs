//! The packet-level gossip models converge after events that interrupt a node's announcements.

use crate::support::parse_scenario;
use swarmlab::scenario::sweep::SeedResult;

/// Every run checks the convergence invariant after two quiet minutes.
fn assert_converges(scenario: &str) {
    for mode in ["news", "packets"] {
        let scenario = parse_scenario(&scenario.replace(r#"gossip = "news""#, &format!("gossip = {mode:?}")));
        for seed in 1..=4 {
            let result = SeedResult::of(&scenario, seed);
            assert!(result.faults.is_empty(), "{mode}, seed {seed}: {:?}", result.faults);
        }
    }
}

#[test]
#[ignore = "slow"]
fn after_swarm_mode_restarts() {
    assert_converges(include_str!("../../cases/gossip/disk-full.toml"));
}

#[test]
fn after_a_node_leaves_and_rejoins_a_network() {
    assert_converges(include_str!("../../cases/gossip/drain.toml"));
}
