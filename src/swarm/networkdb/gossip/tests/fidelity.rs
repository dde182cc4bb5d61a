//! Checks that the quick fidelity has the same delay distributions as the packet-level one.

use super::super::cluster::Cluster;
use super::super::plane::Fidelity;
use super::super::{GossipEvent, Key};
use super::measure::{Delays, NET, event_times, propagation_delays, run_until_all_see, secs, with_records};
use crate::engine::Duration;

/// Asserts that the quantiles of both fidelities differ by at most `tolerance_percent` percent plus `slack` milliseconds, which
/// allows for sampling noise.
fn assert_fidelities_agree(label: &str, tolerance_percent: i64, slack: i64, measure: impl Fn(Fidelity) -> Delays) {
    compare(label, tolerance_percent, slack, &measure(Fidelity::Packets), &measure(Fidelity::Quick));
}

fn compare(label: &str, tolerance_percent: i64, slack: i64, packets: &Delays, quick: &Delays) {
    for percent in [10, 25, 50, 75, 90] {
        let (a, b) = (packets.percentile(percent), quick.percentile(percent));
        println!("{label}: {percent} %: {a} ms by packets, {b} ms quickly");
        assert!((a - b).abs() <= slack + a * tolerance_percent / 100, "{label}: {percent} %: {a} and {b} ms");
    }
}

#[test]
#[ignore = "slow"]
fn update_delays_match() {
    for (hosts, seeds) in [(4, 200), (10, 150), (25, 100), (60, 60)] {
        assert_fidelities_agree(&format!("news to {hosts}"), 10, 25, |fidelity| {
            let mut delays = Delays::default();
            for seed in 0..seeds {
                delays.add(propagation_delays(&mut Cluster::converged(seed, hosts, NET, fidelity), hosts, seed));
            }
            delays
        });
    }
}

/// Fifty simultaneous records do not fit in one packet, and queue in the same way in both fidelities.
#[test]
#[ignore = "slow"]
fn burst_delays_match() {
    assert_fidelities_agree("a burst", 25, 100, |fidelity| {
        let mut delays = Delays::default();
        for seed in 0..40 {
            let mut cluster = Cluster::converged(seed, 8, NET, fidelity);
            cluster.run(secs(1));
            let since = cluster.now();
            (0..50).for_each(|key| cluster.put(0, NET, Key(0, key), 1));
            cluster.run(secs(10));
            delays.add(event_times(&mut cluster, since, |_, event| matches!(event, GossipEvent::Appeared(..))));
        }
        delays
    });
}

#[test]
#[ignore = "slow"]
fn detection_and_recovery_times_match() {
    let step = if std::env::var_os("SWARMLAB_TEST_ALL").is_some() { 1 } else { 3 };
    for hosts in [4, 3, 12].into_iter().step_by(step) {
        let [packets, quick] = [Fidelity::Packets, Fidelity::Quick].map(|fidelity| {
            let (mut detection, mut recovery) = (Delays::default(), Delays::default());
            for seed in 0..120 {
                let mut cluster = with_records(seed, hosts, fidelity);
                let cut = cluster.now();
                cluster.wires(|network| network.island[0] = 1);
                cluster.run(secs(15));
                detection.add(event_times(&mut cluster, cut, |host, event| {
                    host != 0 && matches!(event, GossipEvent::Vanished(_, owner, _) if owner.host == 0)
                }));
                cluster.run(secs(5 + seed as i64 % 10));
                cluster.take_events();
                let healed = cluster.now();
                cluster.wires(|network| network.island[0] = 0);
                run_until_all_see(&mut cluster, hosts);
                recovery.add(event_times(&mut cluster, healed, |host, event| {
                    host != 0 && matches!(event, GossipEvent::Appeared(_, owner, ..) if owner.host == 0)
                }));
            }
            assert_eq!([detection.len(), recovery.len()], [120 * (usize::from(hosts) - 1); 2]);
            // A quantile between the reconnections and the periodic syncs would be unstable, so they are compared apart.
            let late_percent = recovery.split_off(5_000);
            (detection, recovery, late_percent)
        });
        assert!(packets.2.abs_diff(quick.2) <= 10, "late returns to {hosts}: {} and {} %", packets.2, quick.2);
        compare(&format!("detection by {hosts}"), 10, 250, &packets.0, &quick.0);
        compare(&format!("return to {hosts}"), 10, 500, &packets.1, &quick.1);
    }
}

/// A cluster with continuous updates returns to sleep after a fault, without losing any update.
#[test]
#[ignore = "slow"]
fn updates_in_flight_do_not_prevent_sleep() {
    for seed in 0..20 {
        let mut cluster = with_records(seed, 12, Fidelity::Quick);
        cluster.kill(11);
        let mut asleep = 0;
        for step in 0..400u16 {
            cluster.put(step % 11, NET, Key(0, (step % 11).into()), step.into());
            cluster.run(Duration::from_millis(100));
            asleep += u32::from(cluster.is_asleep());
        }
        assert!(asleep > 150, "seed {seed}: asleep in {asleep} of 400 steps");
        cluster.run(secs(3));
        for host in 0..11 {
            let gossip = cluster.gossip(host).expect("it runs");
            let seen: Vec<u64> = gossip.records(NET).map(|(.., value)| **value).collect();
            assert_eq!(seen, [396, 397, 398, 399, 389, 390, 391, 392, 393, 394, 395], "seed {seed}, host {host}");
        }
    }
}

/// An idle cluster generates no events, before or after a fault.
#[test]
fn idle_cluster_generates_no_events() {
    let mut cluster = with_records(1, 10, Fidelity::Quick);
    let quiet_hour = |cluster: &mut Cluster| {
        assert!(cluster.is_asleep());
        let before = cluster.events();
        cluster.run(secs(3_600));
        assert_eq!(cluster.events(), before);
    };
    quiet_hour(&mut cluster);
    cluster.kill(3);
    cluster.run(secs(60));
    quiet_hour(&mut cluster);
    cluster.start(3);
    cluster.join(3, NET);
    cluster.run(secs(60));
    quiet_hour(&mut cluster);
    assert_eq!(cluster.gossip(3).expect("it runs").records(NET).count(), 9);
    cluster.wires(|network| network.island[..5].fill(1));
    cluster.run(secs(120));
    quiet_hour(&mut cluster);
}
