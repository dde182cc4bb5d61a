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
pub(super) fn wave(chance: &mut Stream, n: usize, budget: u32) -> Vec<Duration> {
    let mut heard: Vec<Option<Duration>> = vec![None; n];
    let mut missing = n;
    // (tick, sender, remaining transmissions). The origin has index `n`.
    let mut ticks = BinaryHeap::from([Reverse((Duration::ZERO, n, budget))]);
    while let Some(Reverse((now, who, left))) = ticks.pop().filter(|_| missing > 0) {
        // Pick among `n` targets. A sender's own index stands for the origin.
        let mut told = [usize::MAX; FAN_OUT];
        let sends = FAN_OUT.min(n).min(left as usize);
        for packet in 0..sends {
            let to = loop {
                let to = chance.below(n as u64) as usize;
                if !told.contains(&to) {
                    break to;
                }
            };
            told[packet] = to;
            if to != who && heard[to].is_none() {
                heard[to] = Some(now);
                missing -= 1;
                ticks.push(Reverse((now + chance.between(Duration::ZERO, GOSSIP_TICK), to, budget)));
            }
        }
        if left as usize > sends {
            ticks.push(Reverse((now + GOSSIP_TICK, who, left - sends as u32)));
        }
    }
    heard.into_iter().map(|heard| heard.unwrap_or_else(|| chance.between(Duration::ZERO, SYNC_INTERVAL))).collect()
}
