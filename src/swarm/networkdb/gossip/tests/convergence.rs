//! Compares packet-level convergence times with epidemic theory.
//!
//! Each informed node contacts three others per tick, with unsynchronised ticks. The informed count grows by a factor
//! of e^3 per tick, and the last nodes are reached at the same rate. Convergence therefore takes about 2/3 ln n ticks
//! of 200 ms.

use super::super::cluster::Cluster;
use super::super::plane::Fidelity;
use super::measure::{Delays, NET, propagation_delays};

/// The median time until all nodes have an update, in milliseconds.
fn median_convergence_ms(hosts: u16, seeds: u64) -> i64 {
    let mut delays = Delays::default();
    for seed in 0..seeds {
        let mut cluster = Cluster::converged(seed, hosts, NET, Fidelity::Packets);
        delays.add(propagation_delays(&mut cluster, hosts, seed).into_iter().max());
    }
    println!(
        "{hosts} nodes: {} ms, 5 to 95 %: {} to {}",
        delays.percentile(50),
        delays.percentile(5),
        delays.percentile(95)
    );
    delays.percentile(50)
}

#[test]
#[ignore = "slow"]
fn grows_with_the_logarithm() {
    let step = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 1 } else { 2 };
    for (hosts, seeds) in [(10, 100), (25, 100), (100, 40), (1_000, 4)].into_iter().step_by(step) {
        let theory = 200.0 * 2.0 / 3.0 * f64::from(hosts).ln();
        let measured = median_convergence_ms(hosts, seeds) as f64;
        println!("    theory: {theory:.0} ms");
        assert!((0.75..1.35).contains(&(measured / theory)), "{hosts} nodes: {measured} ms, expected {theory:.0}");
    }
}

/// With up to four nodes, the first tick reaches all of them.
#[test]
fn one_tick_is_enough_for_four() {
    let mut delays = Delays::default();
    for seed in 0..100 {
        let mut cluster = Cluster::converged(seed, 4, NET, Fidelity::Packets);
        delays.add(propagation_delays(&mut cluster, 4, seed));
    }
    let (_, last) = delays.min_max();
    assert!(last <= 201 && (70..130).contains(&delays.percentile(50)), "{delays:?}");
}
