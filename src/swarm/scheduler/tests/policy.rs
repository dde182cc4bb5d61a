//! Tests of the policies that Swarm mode lacks: Classic Swarm's strategies, and power of two choices.

use super::lab::{CPU, GIB, SchedulerFixture, capacity};
use crate::engine::Seed;
use crate::swarm::object::ServiceKey;
use crate::swarm::scheduler::{Policy, Ties};

/// A cluster of three nodes with four CPUs each.
fn lab(policy: Policy, seed: u64) -> SchedulerFixture {
    let mut lab = SchedulerFixture::new(Ties::Natural);
    lab.scheduler.set_policy(policy);
    lab.scheduler.set_draws(Seed(seed).stream("test.random", &()));
    for name in ["n1", "n2", "n3"] {
        lab.node(name, |node| capacity(node, 4 * CPU, 64 * GIB));
    }
    lab
}

/// Creates and schedules a service with `tasks` tasks that each reserve `cpus` CPUs.
fn service(lab: &mut SchedulerFixture, name: &str, tasks: usize, cpus: i64) -> ServiceKey {
    let service = lab.service(name, |spec| spec.reserved.nano_cpus = cpus * CPU);
    lab.add(service, tasks);
    lab.run();
    service
}

#[test]
fn binpack_fills_one_node_before_it_touches_the_next() {
    let mut lab = lab(Policy::Binpack, 1);
    let a = service(&mut lab, "a", 6, 1);
    assert_eq!(lab.spread(a), [4, 2, 0]);
    // Another service goes to the fullest node that has capacity.
    let b = service(&mut lab, "b", 2, 1);
    assert_eq!(lab.spread(b), [0, 2, 0]);
}

#[test]
fn classic_spread_ranks_by_reservations() {
    let mut lab = lab(Policy::Spread, 1);
    let big = service(&mut lab, "big", 1, 3);
    assert_eq!(lab.spread(big), [1, 0, 0]);
    // n1 stays at 75 % reserved, and the others reach 50 %.
    let small = service(&mut lab, "small", 4, 1);
    assert_eq!(lab.spread(small), [0, 2, 2]);
}

#[test]
fn random_picks_eligible_nodes_reproducibly() {
    let place = |seed| {
        let mut lab = lab(Policy::Random, seed);
        let a = service(&mut lab, "a", 6, 1);
        lab.spread(a)
    };
    assert_eq!(place(7), place(7));
    let mut seen = [0; 3];
    let mut shapes = std::collections::BTreeSet::new();
    for seed in 0..90 {
        let counts = place(seed);
        assert_eq!(counts.iter().sum::<usize>(), 6);
        assert!(counts.iter().all(|&count| count <= 4), "{counts:?}: no node has room for more");
        seen.iter_mut().zip(&counts).for_each(|(sum, count)| *sum += count);
        shapes.insert(counts);
    }
    // The 540 tasks are roughly balanced overall, but individual runs vary.
    assert!(seen.iter().all(|count| (140..=220).contains(count)), "{seen:?}");
    assert!(shapes.len() > 8, "{shapes:?}");
}

#[test]
fn every_policy_respects_the_filters() {
    for policy in Policy::built_in().filter(Policy::is_from_docker) {
        let mut lab = lab(policy.clone(), 3);
        let a = service(&mut lab, "a", 20, 1);
        assert_eq!(lab.spread(a), [4, 4, 4], "{policy:?}: twelve fit");
    }
}

/// With n tasks on n nodes, one choice gives Poisson(1) loads and a maximum that grows like ln n / ln ln n. With two, the
/// share s(k) of nodes with at least k tasks solves s(k)' = s(k-1)² - s(k)², and the maximum grows like log2 ln n.
#[test]
#[ignore = "slow"]
fn random_and_two_choice_loads_follow_balls_into_bins_theory() {
    const NODES: usize = 256;
    const RUNS: u64 = 8;
    // The expected maxima are the sums over k of 1 - (1 - s(k))^256.
    for (strategy, shares, maximum) in
        [(Policy::Random, [0.632, 0.264, 0.080], 4.77), (Policy::PowerOfTwo, [0.762, 0.230, 0.009], 2.9)]
    {
        let (mut loads, mut maxima) = (Vec::new(), 0);
        for seed in 0..RUNS {
            let mut lab = lab(Policy::Swarm, seed);
            lab.scheduler.set_policy(strategy.clone());
            for number in 4..=NODES {
                lab.node(&format!("n{number}"), |_| {});
            }
            let balls = service(&mut lab, "balls", NODES, 0);
            let bins = lab.spread(balls);
            maxima += bins.iter().max().unwrap();
            loads.extend(bins);
        }
        for (min_load, expected) in (1..).zip(shares) {
            let share = loads.iter().filter(|&&load| load >= min_load).count() as f64 / loads.len() as f64;
            assert!((share - expected).abs() < 0.02, "{strategy:?}: {share} of the nodes have at least {min_load}");
        }
        let mean = maxima as f64 / RUNS as f64;
        assert!((mean - maximum).abs() < 0.7, "{strategy:?}: mean maximum {mean}");
    }
}
