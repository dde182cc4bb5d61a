//! Tests of individual protocol rules, including the acceptance cases 26 to 28 of networking.md §11.

use super::super::cluster::Cluster;
use super::super::network_membership::NetworkMembership;
use super::super::plane::Fidelity;
use super::super::records::{Entry, Record};
use super::super::{
    Gossip, GossipEvent, GossipOutput, Key, MemberState, NetworkId, Packet, Peer, Transport,
    message::{Body, MemberUpdate, MembershipState},
};
use super::measure::{NET, all_see, event_times, secs, with_records};
use crate::engine::{Duration, Seed, Time};

fn peer(host: u16) -> Peer {
    Peer { host, start: 1 }
}

/// An awake machine in a cluster of four.
fn machine() -> Gossip<u64> {
    let state = MembershipState::converged(Time::ZERO, &[0, 1, 2, 3].map(peer), &[NET]);
    let mut gossip = Gossip::converged(Time::ZERO, peer(0), [0, 1, 2].into(), Seed(1).stream("gossip", &0), &state);
    gossip.rouse(Time::ZERO);
    gossip
}

fn deliver(
    gossip: &mut Gossip<u64>,
    now: Time,
    from: u16,
    updates: Vec<MemberUpdate>,
    body: Body<u64>,
) -> GossipOutput<u64> {
    let mut out = GossipOutput::default();
    gossip.receive(
        now,
        Transport::Datagram,
        &Packet { from: peer(from), direct: false, rumours: updates, body },
        &mut out,
    );
    out
}

#[test]
fn live_suspect_refutes() {
    let mut gossip = machine();
    deliver(&mut gossip, Time::ZERO, 1, vec![MemberUpdate::Suspect(peer(0), 1, peer(1))], Body::Rumours);
    assert_eq!(gossip.member(peer(0)).map(|me| (me.standing, me.incarnation)), Some((MemberState::Alive, 2)));
    // The refutation is piggybacked on the next reply.
    let out = deliver(&mut gossip, Time::ZERO, 1, vec![], Body::Ping { number: 7, target: peer(0) });
    assert_eq!(out.sends[0].packet.rumours, [MemberUpdate::Alive(peer(0), 2)]);
    assert!(matches!(out.sends[0].packet.body, Body::Ack { number: 7 }));
}

#[test]
fn only_the_higher_incarnation_clears_a_suspect() {
    let mut gossip = machine();
    let state = |gossip: &Gossip<u64>| gossip.member(peer(2)).map(|member| member.standing);
    deliver(&mut gossip, Time::ZERO, 1, vec![MemberUpdate::Suspect(peer(2), 1, peer(1))], Body::Rumours);
    assert_eq!(state(&gossip), Some(MemberState::Suspect));
    deliver(&mut gossip, Time::ZERO, 3, vec![MemberUpdate::Alive(peer(2), 1)], Body::Rumours);
    assert_eq!(state(&gossip), Some(MemberState::Suspect));
    deliver(&mut gossip, Time::ZERO, 3, vec![MemberUpdate::Alive(peer(2), 2)], Body::Rumours);
    assert_eq!(state(&gossip), Some(MemberState::Alive));
    deliver(&mut gossip, Time::ZERO, 1, vec![MemberUpdate::Dead(peer(2), 1, peer(1))], Body::Rumours);
    assert_eq!(state(&gossip), Some(MemberState::Alive));
}

#[test]
fn only_the_target_answers_a_ping() {
    let mut gossip = machine();
    let other = Peer { host: 0, start: 0 };
    assert!(deliver(&mut gossip, Time::ZERO, 1, vec![], Body::Ping { number: 1, target: other }).sends.is_empty());
}

#[test]
fn graceful_leave_takes_effect_at_once() {
    let mut cluster = with_records(1, 4, Fidelity::Packets);
    let since = cluster.now();
    cluster.leave(3);
    cluster.run(secs(2));
    assert!(cluster.gossip(3).is_none());
    let gone = event_times(&mut cluster, since, |_, event| matches!(event, GossipEvent::Vanished(..)));
    assert!(gone.len() == 3 && gone.iter().all(|after| *after < 600), "{gone:?}");
}

/// networking.md §11, case 26: a failed node's records are deleted, and are refused until its networks are known again.
#[test]
fn a_returning_node_needs_its_membership_before_its_records() {
    let mut gossip = machine();
    let entry = Entry { time: 5, value: Some(7.into()), until: Time::MAX };
    let joins = MemberUpdate::Attends(NET, NetworkMembership { peer: peer(3), time: 1, here: true });
    for (updates, visible) in [
        (vec![], 1),
        (vec![MemberUpdate::Dead(peer(3), 1, peer(1))], 0),
        (vec![joins], 0),
        (vec![MemberUpdate::Alive(peer(3), 2)], 0),
        (vec![joins], 1),
    ] {
        let record = Record { owner: peer(3), key: Key(1, 1), entry: entry.clone() };
        deliver(&mut gossip, Time::ZERO, 1, updates.clone(), Body::Records(NET, vec![record]));
        assert_eq!(gossip.records(NET).count(), visible, "{updates:?}");
    }
}

/// networking.md §11, case 27: a failed node whose leave message arrives cannot return.
#[test]
fn a_late_leave_is_final() {
    let mut cluster = with_records(3, 4, Fidelity::Packets);
    cluster.kill(3);
    cluster.run(secs(20));
    let mut gossip = cluster.gossip(0).expect("it runs").clone();
    let now = cluster.now();
    deliver(&mut gossip, now, 1, vec![MemberUpdate::Dead(peer(3), 1, peer(3))], Body::Rumours);
    assert_eq!(gossip.member(peer(3)).map(|member| member.standing), Some(MemberState::Left));
    let out = deliver(&mut gossip, now, 1, vec![MemberUpdate::Alive(peer(3), 9)], Body::Rumours);
    assert!(out.events.is_empty() && gossip.records(NET).count() == 3);
}

/// networking.md §11, case 28: all five nodes reconverge after the three bootstrap nodes restart with new ids.
#[test]
fn a_cluster_survives_its_bootstrap_nodes() {
    for fidelity in [Fidelity::Packets, Fidelity::Quick] {
        let mut cluster = with_records(4, 5, fidelity);
        (0..3).for_each(|host| cluster.kill(host));
        cluster.run(secs(30));
        for host in 0..3 {
            cluster.start(host);
            cluster.join(host, NET);
            cluster.put(host, NET, Key(0, 50), 2);
        }
        cluster.run(secs(90));
        assert!(all_see(&cluster, 0..5, 5), "{fidelity:?}");
    }
}

/// A restarted daemon is a new member. Its predecessor's records are dropped at once, without a suspicion period.
#[test]
fn a_restart_replaces_the_predecessor() {
    let mut cluster = with_records(5, 4, Fidelity::Packets);
    let since = cluster.now();
    cluster.kill(3);
    cluster.start(3);
    cluster.run(secs(2));
    let gone = event_times(&mut cluster, since, |_, event| matches!(event, GossipEvent::Vanished(..)));
    assert!(gone.len() == 3 && gone.iter().all(|after| *after < 1_000), "{gone:?}");
}

#[test]
fn only_nodes_on_a_network_know_its_records() {
    for fidelity in [Fidelity::Packets, Fidelity::Quick] {
        let other = NetworkId(2);
        let mut cluster = with_records(6, 4, fidelity);
        cluster.join(0, other);
        cluster.put(0, other, Key(0, 1), 5);
        cluster.run(secs(5));
        cluster.join(1, other);
        cluster.run(Duration::from_millis(50));
        let on_other = |cluster: &Cluster, host| cluster.gossip(host).expect("it runs").records(other).count();
        // The first bulk sync delivers it before any gossip tick.
        assert_eq!([0, 1, 2].map(|host| on_other(&cluster, host)), [1, 1, 0]);
        cluster.part(0, other);
        cluster.run(secs(5));
        assert_eq!([0, 1, 2].map(|host| on_other(&cluster, host)), [0, 0, 0]);
        assert!(all_see(&cluster, 0..4, 4));
    }
}

/// A record deleted during a partition is not resurrected when the partition heals.
#[test]
fn deletion_survives_a_partition() {
    let mut cluster = with_records(7, 6, Fidelity::Quick);
    cluster.wires(|network| network.island[..3].fill(1));
    cluster.run(secs(60));
    cluster.delete(5, NET, Key(0, 5));
    cluster.put(4, NET, Key(0, 4), 2);
    cluster.run(secs(60));
    cluster.take_events();
    cluster.wires(|network| network.island.fill(0));
    cluster.run(secs(120));
    assert!(all_see(&cluster, 0..6, 5));
    let values = |host| cluster.gossip(host).expect("it runs").records(NET).map(|(.., value)| **value).sum::<u64>();
    assert_eq!((0..6).map(values).collect::<Vec<_>>(), [6; 6]);
}

/// With 10% of datagrams lost, no node is declared failed and updates still arrive.
#[test]
fn packet_loss_causes_no_failures() {
    let mut cluster = with_records(8, 10, Fidelity::Packets);
    cluster.wires(|network| network.loss_per_million = 100_000);
    for key in 100..120 {
        cluster.put(key as u16 % 10, NET, Key(0, key), 1);
        cluster.run(secs(5));
        assert!(all_see(&cluster, 0..10, (key - 100 + 11) as usize), "record {key}");
    }
    assert!(!cluster.take_events().iter().any(|(.., event)| matches!(event, GossipEvent::Failed(_))));
}

#[test]
fn a_record_is_accepted_again_after_a_late_leave_event() {
    let mut gossip = machine();
    let network_event =
        |time, joined| vec![MemberUpdate::Attends(NET, NetworkMembership { peer: peer(1), time, here: joined })];
    let entry = Entry { time: 5, value: Some(7.into()), until: Time::MAX };
    let record = || Body::Records(NET, vec![Record { owner: peer(1), key: Key(1, 1), entry: entry.clone() }]);
    // The owner left, rejoined and wrote the record, which overtakes both events.
    deliver(&mut gossip, Time::ZERO, 1, vec![], record());
    deliver(&mut gossip, Time::ZERO, 2, network_event(2, false), Body::Rumours);
    assert_eq!(gossip.records(NET).count(), 0);
    deliver(&mut gossip, Time::ZERO, 2, network_event(3, true), record());
    assert_eq!(gossip.records(NET).count(), 1);
}

#[test]
fn a_deletion_just_before_a_leave_reaches_peers_that_miss_the_leave_event() {
    for fidelity in [Fidelity::Packets, Fidelity::Quick] {
        let mut cluster = Cluster::converged(1, 4, NET, fidelity);
        let visible = |cluster: &Cluster| [0, 2, 3].map(|host| cluster.gossip(host).unwrap().records(NET).count());
        cluster.put(1, NET, Key(1, 1), 7);
        cluster.run(Duration::from_secs(20));
        assert_eq!(visible(&cluster), [1; 3]);
        // The join event replaces the leave event before it is sent.
        cluster.delete(1, NET, Key(1, 1));
        cluster.part(1, NET);
        cluster.join(1, NET);
        cluster.run(Duration::from_secs(5));
        assert_eq!(visible(&cluster), [0; 3]);
    }
}
