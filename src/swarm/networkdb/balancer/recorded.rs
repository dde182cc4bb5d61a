//! Whole rounds that were recorded while containers came and went (dataplane/01 and 03): each must be one that a balancer can make.
//!
//! A recording says who answered, not when a node learnt of whom. So every balancer that may have been there is kept: after each
//! answer those that would have chosen another one are dropped, and none may be left over at the end.

use super::tests::{endpoint, served};
use super::*;
use std::collections::{BTreeMap, BTreeSet};

/// A balancer by what decides: its list with the weights, and whose turn it was last.
type Shape = (Vec<(u8, u8)>, Option<usize>);

fn shape(balancer: &Balancer) -> Shape {
    let list = balancer.backends.iter().map(|backend| (backend.address.octets()[3], backend.weight));
    (list.collect(), balancer.last)
}

/// All balancers that could be there before the next answer of `rest`: whoever answers later may be learnt of now, and whoever does
/// not for a while may be told to stop, or be gone.
fn possible(known: Vec<Balancer>, all: &[u8], rest: &[u8]) -> Vec<Balancer> {
    let mut found: BTreeMap<Shape, Balancer> = BTreeMap::new();
    let mut todo = known;
    while let Some(balancer) = todo.pop() {
        if found.contains_key(&shape(&balancer)) {
            continue;
        }
        for &who in all {
            let own = balancer.backends.iter().find(|backend| backend.address.octets()[3] == who);
            let next = rest.iter().position(|answer| *answer == who);
            let mut other = balancer.clone();
            match own {
                None if next.is_some() => other.put(endpoint(who), &served(who, false)),
                Some(own) if own.weight == 0 => other.remove(endpoint(who)),
                Some(_) if next.is_none_or(|next| next > balancer.backends.len() + 1) => {
                    other.put(endpoint(who), &served(who, true));
                }
                _ => continue,
            }
            todo.push(other);
        }
        found.insert(shape(&balancer), balancer);
    }
    found.into_values().collect()
}

/// The place of the first answer that no balancer gives; none: all are as they would be.
fn first_wrong(answers: &str) -> Option<usize> {
    let answers: Vec<u8> = answers.bytes().filter(u8::is_ascii_uppercase).collect();
    let all: Vec<u8> = answers.iter().copied().collect::<BTreeSet<u8>>().into_iter().collect();
    let mut balancers = vec![Balancer::new(&(ServiceKey(0), "svc".into()), &served(0, false), 256)];
    for at in 0..answers.len() {
        balancers = possible(balancers, &all, &answers[at..]);
        balancers.retain_mut(|balancer| {
            let Some(turn) = balancer.next() else { return false };
            balancer.take(turn);
            balancer.backends[turn].address.octets()[3] == answers[at]
        });
        if balancers.is_empty() {
            return Some(at);
        }
    }
    None
}

#[test]
fn recorded_rounds_are_those_of_a_balancer() {
    let rounds = |round: &str, count: usize| round.repeat(count);
    // A node is drained: A goes, D comes in its place, and has its turn before the others.
    let drained = format!("ABC{}{}B", rounds("BC", 19), rounds("BDC", 6));
    // 2377 cut at one of four nodes: a replacement beside the old task, then the old one goes; by the mesh and by the service's
    // address, on three nodes.
    let outside = format!("{}{}{}ABC", rounds("ABCD", 17), rounds("ABCDE", 9), rounds("ABCE", 12));
    let entry = format!("{}{}{}", rounds("ABCD", 17), rounds("EABCD", 9), rounds("EBCD", 4));
    let inside = format!("{}{}{}", rounds("ABCD", 17), rounds("EABCD", 8), rounds("EACD", 14));
    // 7946 cut: a node loses two of four and has them back, newest first.
    let lost = format!("{}AB{}{}", rounds("ABCD", 14), rounds("DB", 28), rounds("ACDB", 15));
    for answers in [drained, outside, entry, inside, lost] {
        assert_eq!(first_wrong(&answers), None, "{answers}");
    }
    // (One is cut short where two clients' packets overtook each other.) Not everything is possible.
    assert_eq!(first_wrong("ABCABCABCACBABCABC"), Some(10));
}
