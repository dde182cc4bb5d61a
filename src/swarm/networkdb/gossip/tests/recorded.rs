//! Checks delays over many seeds against measurements from a real four-node swarm (networking.md §8.1).

use super::super::cluster::Cluster;
use super::super::plane::Fidelity;
use super::super::{GossipEvent, Key};
use super::measure::{Delays, NET, all_see, event_times, run_until_all_see, secs, visible_records, with_records};
use crate::engine::{Duration, Time};

const SEEDS: u64 = 200;

fn vanished(cluster: &mut Cluster, since: Time, on: impl Fn(u16) -> bool) -> Vec<i64> {
    event_times(cluster, since, |host, event| on(host) && matches!(event, GossipEvent::Vanished(..)))
}

/// Measured for a blocked port, a killed daemon, a killed manager and a link going down: the other nodes drop the
/// records after 5.7, 6.0, 6 to 7 and 6.0 s.
#[test]
#[ignore = "slow"]
fn a_silent_node_is_dropped_after_six_seconds() {
    for killed in [false, true] {
        let mut delays = Delays::default();
        for seed in 0..SEEDS {
            let mut cluster = with_records(seed, 4, Fidelity::Packets);
            let since = cluster.now();
            if killed {
                cluster.kill(3);
            } else {
                cluster.wires(|network| network.island[3] = 1);
            }
            cluster.run(secs(10));
            let dropped = vanished(&mut cluster, since, |host| host != 3);
            assert_eq!(dropped.len(), 3, "seed {seed}");
            delays.add(dropped);
        }
        let (first, last) = delays.min_max();
        assert!(first >= 5_000 && last < 8_000, "{first} to {last}");
        // The measured values must be typical ones.
        assert!(delays.percentile(20) <= 5_700 && delays.percentile(75) >= 6_000, "{delays:?}");
    }
}

/// The times within 50 s at which an isolated node drops the other nodes' records.
fn isolated_drop_times(seed: u64, local_firewall: bool) -> Vec<i64> {
    let mut cluster = with_records(seed, 4, Fidelity::Packets);
    let since = cluster.now();
    cluster.wires(|network| {
        network.island[3] = 1;
        // The rules are added in sequence: inbound traffic is dropped first, and outbound traffic is rejected a second
        // later.
        network.refused[3] = local_firewall.then_some(since + secs(1));
    });
    cluster.run(secs(50));
    vanished(&mut cluster, since, |host| host == 3)
}

/// Measured with the port blocked by the node's own firewall: it keeps all records for 26 s, because its suspicion is
/// never confirmed. It then drops one node's records, and still has the others' after 50 s.
#[test]
#[ignore = "slow"]
fn a_node_behind_its_own_firewall_keeps_its_view() {
    for seed in 0..SEEDS {
        let lost = isolated_drop_times(seed, true);
        assert!(lost.len() == 1 && (25_000..26_100).contains(&lost[0]), "seed {seed}: {lost:?}");
    }
}

/// A node cut off remotely gets no send errors, so it suspects its peers one by one, increasingly slowly.
#[test]
#[ignore = "slow"]
fn an_isolated_node_is_slow_to_forget() {
    let mut last = Delays::default();
    for seed in 0..SEEDS {
        let lost = isolated_drop_times(seed, false);
        assert!(lost.len() == 3 && (25_000..26_100).contains(&lost[0]), "seed {seed}: {lost:?}");
        last.add([lost[2]]);
    }
    assert!(last.percentile(0) >= 31_000, "{last:?}");
}

/// The delays until the others see an isolated node's record again, after a partition of `cut` milliseconds.
fn recovery_delays(cut: impl Fn(u64) -> i64) -> Delays {
    let mut delays = Delays::default();
    for seed in 0..SEEDS {
        let mut cluster = with_records(seed, 4, Fidelity::Packets);
        cluster.wires(|network| network.island[3] = 1);
        cluster.run(Duration::from_millis(cut(seed)));
        cluster.take_events();
        let since = cluster.now();
        cluster.wires(|network| network.island[3] = 0);
        run_until_all_see(&mut cluster, 4);
        let recovered = event_times(&mut cluster, since, |host, event| match event {
            GossipEvent::Appeared(_, owner, ..) => host != 3 && owner.host == 3,
            _ => false,
        });
        assert_eq!(recovered.len(), 3, "seed {seed}");
        delays.add(recovered);
    }
    delays
}

/// Measured after a 50 s port block, polling about once a second: the records were back after 3.6 s. At that point, the
/// peers' ten-second dials are between their third and fourth SYN.
#[test]
#[ignore = "slow"]
fn a_node_is_back_with_the_next_syn() {
    let delays = recovery_delays(|_| 50_000);
    assert!((2_000..3_600).contains(&delays.percentile(50)) && delays.percentile(100) < 4_000, "{delays:?}");
}

/// Measured after a link was down for 30 s: 1.5 s. On Docker 29.7.2, most observers recovered as quickly, and the
/// others after 12 to 41 s (networking.md §2.5).
#[test]
#[ignore = "slow"]
fn a_node_is_back_within_seconds_or_with_a_later_sync() {
    let delays = recovery_delays(|seed| 20_000 + (seed * 977 % 30_000) as i64);
    assert!(delays.percentile(50) <= 2_000, "{delays:?}");
    assert!(delays.percentile(95) >= 12_000 && delays.percentile(99) <= 60_000, "{delays:?}");
}

/// networking.md §8: with only UDP blocked, the node stays alive through the TCP probe, and updates arrive with the
/// bulk syncs.
#[test]
#[ignore = "slow"]
fn blocked_udp_delays_updates_without_failures() {
    let mut delays = Delays::default();
    for seed in 0..60 {
        let mut cluster = with_records(seed, 4, Fidelity::Packets);
        cluster.wires(|network| network.no_datagrams[3] = true);
        cluster.run(secs(60));
        let since = cluster.now();
        cluster.take_events();
        cluster.put(0, NET, Key(0, 100), 1);
        cluster.run(secs(60));
        let events = cluster.take_events();
        assert!(
            !events.iter().any(|(.., events)| matches!(events, GossipEvent::Failed(_) | GossipEvent::Vanished(..))),
            "seed {seed}"
        );
        let late = events.iter().filter(|(_, host, events)| *host == 3 && matches!(events, GossipEvent::Appeared(..)));
        delays.add(late.map(|(at, ..)| (*at - since).as_millis()));
    }
    assert_eq!(delays.len(), 60);
    let (_, last) = delays.min_max();
    assert!(last <= 30_100 && delays.percentile(50) > 2_000, "{delays:?}");
}

/// networking.md §8: with only TCP blocked, gossip continues, but a restarted node cannot join.
#[test]
fn blocked_tcp_prevents_joining() {
    let mut cluster = with_records(1, 4, Fidelity::Packets);
    cluster.wires(|network| network.no_streams[3] = true);
    cluster.put(0, NET, Key(0, 100), 1);
    cluster.run(secs(60));
    assert!(all_see(&cluster, 0..4, 5));
    cluster.kill(3);
    cluster.run(secs(2));
    cluster.start(3);
    cluster.join(3, NET);
    cluster.run(secs(60));
    assert_eq!(visible_records(&cluster, 3), 0);
    cluster.wires(|network| network.no_streams[3] = false);
    cluster.run(secs(90));
    assert_eq!(visible_records(&cluster, 3), 4);
}
