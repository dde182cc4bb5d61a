//! The pace at which a node suspects its peers when none of its probes is answered.
//!
//! Source: networking.md §2.4; `probeNode` in memberlist's `state.go`.

use crate::engine::{Duration, Stream};
use crate::net::HostId;
use crate::swarm::networkdb::gossip::timing::{FAN_OUT, MAX_HEALTH_SCORE, PROBE_INTERVAL};
use std::collections::BTreeMap;

/// When each of `peers` becomes suspect, counted from the first suspicion. A suspect is probed for a further `timeout`.
///
/// The node probes its peers in shuffled rounds, and the fault begins in the middle of one. Each indirect probe that
/// stays unanswered lengthens the next probes by a second, up to 8 s.
pub(super) fn suspicion_times(
    mut peers: Vec<HostId>,
    timeout: Duration,
    mut rng: Stream,
) -> BTreeMap<HostId, Duration> {
    let mut suspects = BTreeMap::new();
    if peers.is_empty() {
        return suspects;
    }
    rng.shuffle(&mut peers);
    let rest_of_round = peers[rng.below(peers.len() as u64) as usize..].to_vec();
    rng.shuffle(&mut peers);
    let mut elapsed = Duration::ZERO - PROBE_INTERVAL;
    let mut health_score = 0;
    for peer in rest_of_round.iter().chain(&peers) {
        if suspects.get(peer).is_some_and(|since| elapsed >= *since + timeout) {
            continue;
        }
        elapsed += PROBE_INTERVAL * i64::from(health_score + 1);
        suspects.entry(*peer).or_insert(elapsed);
        let missed_replies = (peers.len() - suspects.len()).clamp(1, FAN_OUT);
        health_score = (health_score + missed_replies as u32).min(MAX_HEALTH_SCORE);
    }
    suspects
}
