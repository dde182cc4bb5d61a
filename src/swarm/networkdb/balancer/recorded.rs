//! Checks that response sequences recorded on a real swarm, while containers came and went, are ones that the balancer
//! can produce.
//!
//! A recording shows which backend responded, but not when the node learned of each change. The test therefore tracks
//! all possible balancer states and, after each response, discards those that would have picked differently. At least
//! one must remain.

use super::tests::{endpoint, endpoint_record};
use super::*;
use std::collections::{BTreeMap, BTreeSet};

/// A balancer's relevant state: its backends with their weights, and its last pick.
type BalancerState = (Vec<(u8, u8)>, Option<usize>);

fn state_of(balancer: &Balancer) -> BalancerState {
    let list = balancer.backends.iter().map(|backend| (backend.address.octets()[3], backend.weight));
    (list.collect(), balancer.last)
}

/// All states reachable before the next response in `rest`. A backend that responds later may be added now, and one
/// that does not respond soon may be disabled or removed.
fn reachable_states(initial: Vec<Balancer>, all: &[u8], rest: &[u8]) -> Vec<Balancer> {
    let mut found: BTreeMap<BalancerState, Balancer> = BTreeMap::new();
    let mut todo = initial;
    while let Some(balancer) = todo.pop() {
        if found.contains_key(&state_of(&balancer)) {
            continue;
        }
        for &id in all {
            let existing = balancer.backends.iter().find(|backend| backend.address.octets()[3] == id);
            let next = rest.iter().position(|responder| *responder == id);
            let mut other = balancer.clone();
            match existing {
                None if next.is_some() => other.put(endpoint(id), &endpoint_record(id, false)),
                Some(existing) if existing.weight == 0 => other.remove(endpoint(id)),
                Some(_) if next.is_none_or(|next| next > balancer.backends.len() + 1) => {
                    other.put(endpoint(id), &endpoint_record(id, true));
                }
                _ => continue,
            }
            todo.push(other);
        }
        found.insert(state_of(&balancer), balancer);
    }
    found.into_values().collect()
}

/// The index of the first response that no balancer state can produce, if any.
fn first_mismatch(responses: &str) -> Option<usize> {
    let responses: Vec<u8> = responses.bytes().filter(u8::is_ascii_uppercase).collect();
    let all: Vec<u8> = responses.iter().copied().collect::<BTreeSet<u8>>().into_iter().collect();
    let mut balancers = vec![Balancer::new(&(ServiceKey(0), "svc".into()), &endpoint_record(0, false), 256)];
    for at in 0..responses.len() {
        balancers = reachable_states(balancers, &all, &responses[at..]);
        balancers.retain_mut(|balancer| {
            let Some(pick) = balancer.next() else { return false };
            balancer.take(pick);
            balancer.backends[pick].address.octets()[3] == responses[at]
        });
        if balancers.is_empty() {
            return Some(at);
        }
    }
    None
}

#[test]
#[ignore = "slow"]
fn recorded_sequences_match_the_balancer() {
    let rounds = |round: &str, count: usize| round.repeat(count);
    // A node is drained: D replaces A and, being the newest, is picked first.
    let drained = format!("ABC{}{}B", rounds("BC", 19), rounds("BDC", 6));
    // Port 2377 is blocked on one of four nodes: a replacement runs beside the old task until that is removed. Observed
    // on three nodes, through the routing mesh and through the VIP.
    let outside = format!("{}{}{}ABC", rounds("ABCD", 17), rounds("ABCDE", 9), rounds("ABCE", 12));
    let entry = format!("{}{}{}", rounds("ABCD", 17), rounds("EABCD", 9), rounds("EBCD", 4));
    let inside = format!("{}{}{}", rounds("ABCD", 17), rounds("EABCD", 8), rounds("EACD", 14));
    // Port 7946 is blocked: a node loses two of four backends and regains them, newest first.
    let lost = format!("{}AB{}{}", rounds("ABCD", 14), rounds("DB", 28), rounds("ACDB", 15));
    for responses in [drained, outside, entry, inside, lost] {
        assert_eq!(first_mismatch(&responses), None, "{responses}");
    }
    // One sequence above is truncated where two clients' packets were reordered. An impossible sequence must be
    // rejected.
    assert_eq!(first_mismatch("ABCABCABCACBABCABC"), Some(10));
}
