//! Gossip benchmarks: `cargo bench --bench gossip`. `items/s` is virtual seconds per real second.

use divan::Bencher;
use divan::counter::ItemsCount;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::network::gossip::cluster::Cluster;
use swarmlab::internals::swarm::network::gossip::plane::Fidelity;
use swarmlab::internals::swarm::network::gossip::{GossipEvent, Key, NetworkId};

fn main() {
    divan::main();
}

const NETWORK: NetworkId = NetworkId(1);

/// A converged cluster: every host owns one record, and all broadcasts have finished.
fn cluster(hosts: u16, fidelity: Fidelity) -> Cluster {
    let mut cluster = Cluster::converged(1, hosts, NETWORK, fidelity);
    (0..hosts).for_each(|host| cluster.put(host, NETWORK, Key(0, 0), 1));
    cluster.run(Duration::from_secs(120));
    cluster.take_events();
    cluster
}

/// An idle cluster, whose only traffic is probes, push/pull exchanges and bulk syncs.
#[divan::bench(args = [4, 100], sample_count = 20, sample_size = 1)]
fn quiet_packets(bencher: Bencher<'_, '_>, hosts: u16) {
    let cluster = cluster(hosts, Fidelity::Packets);
    bencher
        .counter(ItemsCount::new(600u64))
        .with_inputs(|| cluster.clone())
        .bench_local_refs(|cluster| cluster.run(Duration::from_secs(600)));
}

/// One host updates a record every second, and the update spreads to all others.
#[divan::bench(args = [Fidelity::Packets, Fidelity::Quick], sample_count = 10, sample_size = 1)]
fn update_each_second_for_100(bencher: Bencher<'_, '_>, fidelity: Fidelity) {
    let cluster = cluster(100, fidelity);
    bencher.counter(ItemsCount::new(60u64)).with_inputs(|| cluster.clone()).bench_local_refs(|cluster| {
        for second in 0..60u16 {
            cluster.put(second, NETWORK, Key(0, 0), second.into());
            cluster.run(Duration::from_secs(1));
        }
    });
}

/// Propagates one new record to all of 1,000 hosts. `items/s` is records per second.
#[divan::bench(args = [Fidelity::Packets, Fidelity::Quick], sample_count = 10, sample_size = 1)]
fn one_record_for_1000(bencher: Bencher<'_, '_>, fidelity: Fidelity) {
    let cluster = Cluster::converged(1, 1_000, NETWORK, fidelity);
    bencher.counter(ItemsCount::new(1u64)).with_inputs(|| cluster.clone()).bench_local_refs(|cluster| {
        cluster.put(0, NETWORK, Key(0, 1), 1);
        let mut received = 0;
        while received < 999 {
            cluster.run(Duration::from_millis(100));
            received +=
                cluster.take_events().iter().filter(|(_, _, event)| matches!(event, GossipEvent::Appeared(..))).count();
        }
    });
}
