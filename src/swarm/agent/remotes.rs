//! The agent's weighted list of managers (raft-and-security.md §8).

use crate::engine::Stream;
use crate::net::HostId;
use crate::swarm::object::NodeKey;
use std::collections::BTreeMap;

/// The weight of a successful observation. A failure counts as its negative.
const OBSERVATION: i32 = 10;
/// The initial weight of a manager loaded from the state file.
const WEIGHT_FROM_DISK: i32 = 5;

/// The known managers, weighted by past connection results.
#[derive(Clone, Debug, Default)]
pub struct Remotes {
    weights: BTreeMap<HostId, (NodeKey, i32)>,
}

impl Remotes {
    /// Creates the list from a state file or a join response.
    pub fn new(managers: impl IntoIterator<Item = (NodeKey, HostId)>) -> Self {
        Self { weights: managers.into_iter().map(|(node, host)| (host, (node, WEIGHT_FROM_DISK))).collect() }
    }

    /// The managers, by host.
    pub fn managers(&self) -> impl Iterator<Item = (NodeKey, HostId)> {
        self.weights.iter().map(|(&host, &(node, _))| (node, host))
    }

    /// Replaces the list with one from a manager, and records a successful observation for each entry.
    pub fn replace(&mut self, managers: &[(NodeKey, HostId)]) {
        self.weights.retain(|host, _| managers.iter().any(|(_, listed)| listed == host));
        for &(node, host) in managers {
            self.weights.entry(host).or_insert((node, 0));
            self.observe(host, true);
        }
    }

    /// Records the success or failure of a session with a manager.
    pub fn observe(&mut self, host: HostId, good: bool) {
        if let Some((_, weight)) = self.weights.get_mut(&host) {
            let sum = *weight + if good { OBSERVATION } else { -OBSERVATION };
            // The mean of the old weight and the observation, rounded up.
            *weight = (sum + 1).div_euclid(2).clamp(-256, 256);
        }
    }

    pub(super) fn without(&self, host: HostId) -> Self {
        let mut others = self.clone();
        others.weights.remove(&host);
        others
    }

    /// Picks a manager with probability proportional to `max(weight, 0) + 0.001`.
    pub fn choose(&self, stream: &mut Stream) -> Option<HostId> {
        let share = |weight: i32| u64::try_from(weight.max(0)).unwrap_or(0) * 1000 + 1;
        let total: u64 = self.weights.values().map(|&(_, weight)| share(weight)).sum();
        if total == 0 {
            return None;
        }
        let mut draw = stream.below(total);
        for (&host, &(_, weight)) in &self.weights {
            match draw.checked_sub(share(weight)) {
                Some(rest) => draw = rest,
                None => return Some(host),
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weights_match_swarmkit() {
        let mut remotes = Remotes::default();
        let manager = (NodeKey(0), HostId(0));
        let weight = |remotes: &Remotes| remotes.weights[&HostId(0)].1;
        let mut seen = Vec::new();
        for _ in 0..5 {
            remotes.replace(&[manager]);
            seen.push(weight(&remotes));
        }
        assert_eq!(seen, [5, 8, 9, 10, 10]);
        seen.clear();
        for _ in 0..6 {
            remotes.observe(HostId(0), false);
            seen.push(weight(&remotes));
        }
        assert_eq!(seen, [0, -5, -7, -8, -9, -9]);
    }
}
