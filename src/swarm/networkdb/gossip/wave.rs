//! Computes when each peer would receive an update by gossip, without simulating the packets.
//!
//! It uses the same rules: each informed node contacts three random peers per tick, up to the retransmit limit.

use super::timing::{FAN_OUT, GOSSIP_TICK, SYNC_INTERVAL};
use crate::engine::{Duration, Stream};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The delay until each of `n` peers receives an update, if every node sends it `budget` times.
///
/// A peer that gossip misses (one in many thousands) gets it with the next bulk sync.
pub(super) fn gossip_delays(rng: &mut Stream, n: usize, budget: u32) -> Vec<Duration> {
    let mut received: Vec<Option<Duration>> = vec![None; n];
    let mut missing = n;
    // (tick, sender, remaining transmissions). The origin has index `n`.
    let mut ticks = BinaryHeap::from([Reverse((Duration::ZERO, n, budget))]);
    while let Some(Reverse((now, sender, remaining))) = ticks.pop().filter(|_| missing > 0) {
        // Pick among `n` targets. A sender's own index stands for the origin.
        let mut targets = [usize::MAX; FAN_OUT];
        let sends = FAN_OUT.min(n).min(remaining as usize);
        for packet in 0..sends {
            let to = loop {
                let to = rng.below(n as u64) as usize;
                if !targets.contains(&to) {
                    break to;
                }
            };
            targets[packet] = to;
            if to != sender && received[to].is_none() {
                received[to] = Some(now);
                missing -= 1;
                ticks.push(Reverse((now + rng.between(Duration::ZERO, GOSSIP_TICK), to, budget)));
            }
        }
        if remaining as usize > sends {
            ticks.push(Reverse((now + GOSSIP_TICK, sender, remaining - sends as u32)));
        }
    }
    received
        .into_iter()
        .map(|received| received.unwrap_or_else(|| rng.between(Duration::ZERO, SYNC_INTERVAL)))
        .collect()
}
