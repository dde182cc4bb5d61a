//! The verdict on the control plane against the next write, over random lossy links between the managers.

use super::harness::WhyHarness;
use super::pattern::find;
use crate::support::full_run;
use std::collections::BTreeMap;
use swarmlab::internals::engine::{Seed, Stream};
use swarmlab::internals::observe::{View, WorldView};

const VERDICTS: [&str; 5] = ["available", "unstable", "leader_unreachable", "no_leader", "no_quorum"];

/// The numbers of successful and of all writes under each verdict.
type Tally = BTreeMap<&'static str, (u32, u32)>;

fn pick<T: Copy>(random: &mut Stream, values: &[T]) -> T {
    values[random.below(values.len() as u64) as usize]
}

/// Notes the verdict, and then writes on the leader, or on m1 if there is none.
fn judge_and_write(lab: &mut WhyHarness, tally: &mut Tally) {
    let facts = lab.assessment().facts();
    let is_stated = |verdict: &&str| facts.iter().any(|fact| find(fact, &format!("verdict_{verdict}")).is_some());
    let verdict = VERDICTS.into_iter().find(is_stated).expect("the answer has a verdict");
    let raft = WorldView(lab.session.world()).raft();
    assert_eq!(raft.quorum, verdict != "no_quorum");
    let host = if raft.leader.is_empty() { "m1" } else { &raft.leader };
    let output = lab.run(&format!("on {host}; echo x | docker config create c$(date +%s%N) -; echo status=$?"));
    let (successes, writes) = tally.entry(verdict).or_default();
    *successes += u32::from(output.contains("status=0"));
    *writes += 1;
}

#[test]
#[ignore = "slow"]
fn writes_fail_without_a_quorum_and_succeed_while_it_is_available() {
    let mut tally = Tally::new();
    for seed in 1..=if full_run() { 300 } else { 40 } {
        let mut random = Seed(seed).stream("links", &0u8);
        let mut lab = WhyHarness::swarm(seed, pick(&mut random, &[3, 3, 5]), 0);
        for _ in 0..=random.below(2) {
            let ends = pick(&mut random, &["m1", "m3", "m1 m2", "m1 | m2 | m3", "m1 | m2 | m3"]);
            let loss = pick(&mut random, &[1, 4, 10, 20, 30, 35, 40, 50, 70, 90]);
            let latency = pick(&mut random, &[1, 1, 20, 80, 200, 1200]);
            lab.run(&format!("link {ends} loss={loss}% latency={latency}ms"));
        }
        for _ in 0..6 {
            lab.run(&format!("wait {}s", 1 + random.below(30)));
            judge_and_write(&mut lab, &mut tally);
        }
    }
    println!("{tally:?}");
    let (successes, writes) = tally["no_quorum"];
    assert!(writes >= 20 && 10 * successes <= writes, "{tally:?}");
    let (successes, writes) = tally["available"];
    assert!(writes >= 20 && 10 * successes >= 9 * writes, "{tally:?}");
}

#[test]
#[ignore = "slow"]
fn a_quorum_that_commits_most_writes_at_heavy_loss_is_unstable() {
    let mut tally = Tally::new();
    for seed in 1..=20 {
        let mut lab = WhyHarness::swarm(seed, 3, 0);
        lab.run("link m1 | m2 | m3 loss=30%; wait 20s");
        judge_and_write(&mut lab, &mut tally);
    }
    let (successes, writes) = tally["unstable"];
    assert!(writes > 10 && 2 * successes > writes && !tally.contains_key("available"), "{tally:?}");
}

#[test]
fn a_watched_condition_sees_a_bad_link_take_the_quorum() {
    for setting in ["latency=1100ms", "latency=3s", "loss=90%"] {
        let mut lab = swarmlab::Lab::new(2, 0);
        lab.run(&format!("link m1 m2 {setting}; wait until !raft.quorum for up to 25s")).unwrap();
        assert!(lab.run("echo x | docker config create late -").is_err(), "{setting}");
    }
}
