//! Property tests: the invariants hold under random faults, and the group recovers when the faults end.
//!
//! Members tick, crash at any point and restart from disk; messages are lost, duplicated, delayed and reordered; the
//! network is partitioned; members join and leave; logs are compacted. The ledger checks every step.

use std::panic::catch_unwind;

use proptest::prelude::*;

use super::group::{Group, Machine};
use super::history::{Action, History, actions};
use super::ledger::RuleViolation;
use crate::raft::{MemberId, Mutant};

/// All members that can ever exist; those above the first voters join later, if at all.
const MEMBERS: MemberId = 5;

impl History {
    /// Heals the network, restarts all members and stops removed ones. Returns whether a proposal then reaches every
    /// voter.
    fn recovers(&mut self) -> bool {
        self.partition_mask = 0;
        (1..=MEMBERS).for_each(|id| self.group.restart(id));
        for step in 0..600 {
            (1..=MEMBERS).for_each(|id| self.group.tick(id));
            (0..4).for_each(|_| self.round());
            let ahead = self.group.nodes.values().filter_map(|node| node.raft.as_ref());
            let Some(ahead) = ahead.max_by_key(|raft| raft.applied()) else { return false };
            let voters: Vec<MemberId> = ahead.voters().collect();
            for id in 1..=MEMBERS {
                // Stop a removed member only once every voter has applied the removal: in a group of two, the remaining
                // member may still need its vote.
                let counts = |member| self.group.nodes[member].raft.as_ref().is_some_and(|raft| has_voter(raft, id));
                if has_joined(&self.group, id) && !voters.contains(&id) && !voters.iter().any(counts) {
                    self.group.crash(id);
                }
            }
            let agreed = self.group.nodes[&voters[0]].state.clone();
            let done = agreed.last().is_some_and(|last| last == "the end")
                && voters.iter().all(|id| self.group.nodes[id].state == agreed);
            if done {
                return true;
            }
            if step % 50 == 49
                && let Some(leader) = self.leader()
            {
                self.group.propose(leader, "the end");
            }
        }
        false
    }
}

/// Whether `raft` has `id` as a voter.
fn has_voter(raft: &Machine, id: MemberId) -> bool {
    raft.progress_of(id).is_some()
}

/// Whether a member has learned of a group at all.
fn has_joined(group: &Group, id: MemberId) -> bool {
    group.nodes[&id].raft.as_ref().is_some_and(|raft| raft.voters().len() > 0)
}

/// Runs a history and returns the first violation.
fn run(voters: MemberId, seed: u64, actions: &[Action], mutant: Option<Mutant>) -> Result<(), RuleViolation> {
    let mut history = History::new(MEMBERS, voters, seed, None);
    for action in actions {
        for node in history.group.nodes.values_mut() {
            if let Some(raft) = &mut node.raft {
                raft.set_mutant(mutant);
            }
        }
        history.act(action);
        if let Some(broken) = history.group.ledger.broken.take() {
            return Err(broken);
        }
    }
    let recovers = history.recovers();
    match history.group.ledger.broken.take() {
        Some(broken) => Err(broken),
        None if !recovers => {
            Err(RuleViolation { rule: "recovery", detail: "no proposal reached everybody".to_string() })
        }
        None => Ok(()),
    }
}

proptest! {
    // CI raises this with `PROPTEST_CASES`.
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    #[ignore = "slow"]
    fn the_invariants_hold_in_any_history(voters in 3..=MEMBERS, seed in any::<u64>(), actions in actions(MEMBERS, 8..40)) {
        prop_assert_eq!(run(voters, seed, &actions, None), Ok(()));
    }
}

/// Random histories detect every mutant.
#[test]
fn random_histories_find_broken_members() {
    use proptest::strategy::ValueTree;
    use proptest::test_runner::{Config as Runs, RngAlgorithm, TestRng, TestRunner};

    let step = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 1 } else { 4 };
    for mutant in Mutant::ALL.into_iter().step_by(step) {
        let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
        let mut runner = TestRunner::new_with_rng(Runs::default(), rng);
        let found = (0..300).any(|seed| {
            let actions =
                actions(MEMBERS, 8..40).new_tree(&mut runner).expect("the strategy rejects nothing").current();
            // A panic also counts as detection.
            !matches!(catch_unwind(|| run(3, seed, &actions, Some(mutant))), Ok(Ok(())))
        });
        assert!(found, "300 random histories did not find {mutant:?}");
    }
}
