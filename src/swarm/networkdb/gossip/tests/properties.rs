//! Invariants under random faults (networking.md §10, 11 to 13): only owners raise a record's Lamport time, and it
//! never decreases; a failed node's records are invisible; and all nodes converge once the faults end.

use super::super::cluster::Cluster;
use super::super::plane::Fidelity;
use super::super::{Key, MemberState, Peer};
use super::measure::{NET, secs};
use crate::engine::Duration;
use proptest::prelude::*;
use std::collections::BTreeMap;

const HOSTS: u16 = 6;
const KEYS: u8 = 3;

#[derive(Clone, Copy, Debug)]
enum Action {
    Put(u16, u8),
    Delete(u16, u8),
    Kill(u16),
    Leave(u16),
    Start(u16),
    JoinNetwork(u16),
    LeaveNetwork(u16),
    /// Partitions the hosts whose bit is set from the others.
    Cut(u8),
    Loss(u32),
    NoDatagrams(u16, bool),
    NoStreams(u16, bool),
    Wait(u16),
}

fn action() -> impl Strategy<Value = Action> {
    let host = 0..HOSTS;
    prop_oneof![
        6 => (host.clone(), 0..KEYS).prop_map(|(host, key)| Action::Put(host, key)),
        3 => (host.clone(), 0..KEYS).prop_map(|(host, key)| Action::Delete(host, key)),
        1 => host.clone().prop_map(Action::Kill),
        1 => host.clone().prop_map(Action::Leave),
        2 => host.clone().prop_map(Action::Start),
        2 => host.clone().prop_map(Action::JoinNetwork),
        1 => host.clone().prop_map(Action::LeaveNetwork),
        2 => any::<u8>().prop_map(Action::Cut),
        1 => (0u32..600_000).prop_map(Action::Loss),
        1 => (host.clone(), any::<bool>()).prop_map(|(host, on)| Action::NoDatagrams(host, on)),
        1 => (host, any::<bool>()).prop_map(|(host, on)| Action::NoStreams(host, on)),
        8 => (1u16..40_000).prop_map(Action::Wait),
    ]
}

/// A cluster, and the values that its owners have written.
struct Trial {
    cluster: Cluster,
    written: BTreeMap<(u16, u8), u64>,
    times: BTreeMap<(Peer, Peer, Key), u64>,
    values: u64,
}

impl Trial {
    fn runs(&self, host: u16) -> bool {
        self.cluster.gossip(host).is_some_and(|gossip| !gossip.is_gone(self.cluster.now()))
    }

    fn act(&mut self, action: Action) {
        let cluster = &mut self.cluster;
        let is_member = |cluster: &Cluster, host| cluster.gossip(host).is_some_and(|gossip| gossip.attends(NET));
        match action {
            Action::Put(host, key) => {
                if is_member(cluster, host) {
                    self.values += 1;
                    cluster.put(host, NET, Key(0, key.into()), self.values);
                    self.written.insert((host, key), self.values);
                }
            }
            Action::Delete(host, key) => {
                cluster.delete(host, NET, Key(0, key.into()));
                self.written.remove(&(host, key));
            }
            Action::Kill(host) | Action::Leave(host) | Action::LeaveNetwork(host) => {
                match action {
                    Action::Kill(_) => cluster.kill(host),
                    Action::LeaveNetwork(_) => cluster.part(host, NET),
                    _ => {
                        cluster.leave(host);
                        cluster.run(secs(2));
                    }
                }
                self.written.retain(|(owner, _), _| *owner != host);
            }
            Action::Start(host) => {
                if !self.runs(host) {
                    self.cluster.start(host);
                }
            }
            Action::JoinNetwork(host) => cluster.join(host, NET),
            Action::Cut(hosts) => cluster.wires(|network| {
                network.island.iter_mut().enumerate().for_each(|(host, island)| *island = (hosts >> host & 1).into());
            }),
            Action::Loss(loss) => cluster.wires(|network| network.loss_per_million = loss),
            Action::NoDatagrams(host, on) => cluster.wires(|network| network.no_datagrams[usize::from(host)] = on),
            Action::NoStreams(host, on) => cluster.wires(|network| network.no_streams[usize::from(host)] = on),
            Action::Wait(millis) => cluster.run(Duration::from_millis(millis.into())),
        }
    }

    /// Checks the safety invariants.
    fn check(&mut self) -> Result<(), TestCaseError> {
        for gossip in (0..HOSTS).filter_map(|host| self.cluster.gossip(host)) {
            for (owner, key, _) in gossip.records(NET) {
                let state = gossip.member(owner).map(|member| member.standing);
                prop_assert!(
                    matches!(state, Some(MemberState::Alive | MemberState::Suspect)),
                    "{owner:?} is {state:?}"
                );
                let time = gossip.record_time(NET, owner, key).expect("it is there");
                let last = self.times.insert((gossip.me(), owner, key), time).unwrap_or(0);
                prop_assert!(last <= time, "the time of {key:?} of {owner:?} fell from {last} to {time}");
                let source = self.cluster.gossip(owner.host).filter(|source| source.me() == owner);
                if let Some(owner_time) = source.and_then(|source| source.record_time(NET, owner, key)) {
                    prop_assert!(time <= owner_time, "somebody else has raised the time of {key:?} of {owner:?}");
                }
            }
        }
        Ok(())
    }

    /// Heals all faults and checks that every member converges to the owners' values.
    fn converges(&mut self) -> Result<(), TestCaseError> {
        self.cluster.wires(|network| {
            network.loss_per_million = 0;
            network.island.fill(0);
            network.no_datagrams.fill(false);
            network.no_streams.fill(false);
        });
        self.cluster.run(secs(300));
        let expected: Vec<_> =
            self.written.iter().map(|((host, key), value)| (*host, u128::from(*key), *value)).collect();
        for gossip in (0..HOSTS).filter_map(|host| self.cluster.gossip(host)).filter(|gossip| gossip.attends(NET)) {
            let seen: Vec<_> = gossip.records(NET).map(|(owner, key, value)| (owner.host, key.1, **value)).collect();
            prop_assert_eq!(&seen, &expected, "on {:?}", gossip.me());
        }
        Ok(())
    }
}

fn run_trial(seed: u64, fidelity: Fidelity, actions: &[Action]) -> Result<(), TestCaseError> {
    let cluster = Cluster::converged(seed, HOSTS, NET, fidelity);
    let mut trial = Trial { cluster, written: BTreeMap::new(), times: BTreeMap::new(), values: 0 };
    for action in actions {
        trial.act(*action);
        trial.check()?;
    }
    trial.converges()?;
    trial.check()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    #[ignore = "slow"]
    fn invariants_hold_at_packet_fidelity(seed in 0u64..1_000, actions in prop::collection::vec(action(), 1..40)) {
        run_trial(seed, Fidelity::Packets, &actions)?;
    }

    #[test]
    #[ignore = "slow"]
    fn invariants_hold_at_quick_fidelity(seed in 0u64..1_000, actions in prop::collection::vec(action(), 1..40)) {
        run_trial(seed, Fidelity::Quick, &actions)?;
    }
}
