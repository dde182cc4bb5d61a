//! Test helpers: converged clusters, and delay samples in milliseconds.

use super::super::cluster::Cluster;
use super::super::plane::Fidelity;
use super::super::{GossipEvent, Key, NetworkId};
use crate::engine::{Duration, Time};

pub(super) const NET: NetworkId = NetworkId(1);

pub(super) fn secs(n: i64) -> Duration {
    Duration::from_secs(n)
}

/// A sorted sample of delays.
#[derive(Debug, Default)]
pub(super) struct Delays(Vec<i64>);

impl Delays {
    pub(super) fn add(&mut self, delays: impl IntoIterator<Item = i64>) {
        for delay in delays {
            self.0.insert(self.0.partition_point(|sample| *sample < delay), delay);
        }
    }

    /// The delay at this percentile.
    pub(super) fn percentile(&self, percent: usize) -> i64 {
        self.0[(self.0.len() - 1) * percent / 100]
    }

    /// Removes the delays from `limit` on, and returns their share in percent.
    pub(super) fn split_off(&mut self, limit: i64) -> usize {
        let count = self.0.len();
        self.0.retain(|delay| *delay < limit);
        100 * (count - self.0.len()) / count
    }

    pub(super) fn min_max(&self) -> (i64, i64) {
        (self.percentile(0), self.percentile(100))
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }
}

/// A converged cluster with one record per host. The seed also varies the phase of the timers.
pub(super) fn with_records(seed: u64, hosts: u16, fidelity: Fidelity) -> Cluster {
    let mut cluster = Cluster::converged(seed, hosts, NET, fidelity);
    for host in 0..hosts {
        cluster.put(host, NET, Key(0, host.into()), 1);
    }
    cluster.run(secs(40) + Duration::from_millis((seed * 7_919 % 30_000) as i64));
    assert!(all_see(&cluster, 0..hosts, hosts.into()));
    cluster.take_events();
    cluster
}

/// Whether each of these hosts sees exactly `records` records.
pub(super) fn all_see(cluster: &Cluster, hosts: std::ops::Range<u16>, records: usize) -> bool {
    hosts.into_iter().all(|host| visible_records(cluster, host) == records)
}

/// Number of records visible on a host.
pub(super) fn visible_records(cluster: &Cluster, host: u16) -> usize {
    cluster.gossip(host).expect("its daemon runs").records(NET).count()
}

/// Takes the reported events and returns the times of the matching ones, in milliseconds after `since`.
pub(super) fn event_times(
    cluster: &mut Cluster,
    since: Time,
    is_match: impl Fn(u16, &GossipEvent<u64>) -> bool,
) -> Vec<i64> {
    let event = cluster.take_events().into_iter().filter(|(_, host, event)| is_match(*host, event));
    event.map(|(at, ..)| (at - since).as_millis()).collect()
}

/// The delay with which a new record reaches each other host.
pub(super) fn propagation_delays(cluster: &mut Cluster, hosts: u16, seed: u64) -> Vec<i64> {
    cluster.run(Duration::from_millis((seed * 7_919 % 3_000) as i64 + 1));
    let since = cluster.now();
    cluster.put((seed % u64::from(hosts)) as u16, NET, Key(0, 7), 1);
    let mut delays = Vec::new();
    while delays.len() < usize::from(hosts) - 1 {
        assert!(cluster.now() - since < secs(120), "seed {seed}: only {} of {hosts} know it", delays.len());
        cluster.run(Duration::from_millis(100));
        delays.extend(event_times(cluster, since, |_, event| matches!(event, GossipEvent::Appeared(..))));
    }
    delays
}

/// Runs until all hosts see each other's records, which may take three periodic synchronisations.
pub(super) fn run_until_all_see(cluster: &mut Cluster, hosts: u16) {
    let deadline = cluster.now() + secs(95);
    while !all_see(cluster, 0..hosts, hosts.into()) {
        assert!(cluster.now() < deadline, "the records did not return");
        cluster.run(secs(1));
    }
}
