//! Quiescence detection: a cluster can sleep when no probe, gossip round or sync could change anything.
//!
//! This holds if no node has work in progress, each node considers exactly the reachable nodes alive, and all connected
//! nodes have the same state.

use super::network_membership::NetworkMembership;
use super::node::Gossip;
use super::records::Table;
use super::{Key, MemberState, NetworkId};
use crate::engine::Time;
use std::sync::Arc;

/// Whether the `running` machines, sorted by host, can sleep until the network changes.
///
/// `reaches` must be symmetric, and returns whether two hosts can exchange UDP and TCP on the gossip port without loss.
/// Record updates may still be in flight, because their owners resend them on going to sleep.
pub fn settled<V: Clone>(now: Time, running: &[&Gossip<V>], reaches: impl Fn(u16, u16) -> bool) -> bool {
    running.iter().all(|gossip| gossip.is_quiet(now))
        && running.iter().enumerate().all(|(at, gossip)| {
            let reached = |other: &&&Gossip<V>| reaches(gossip.me.host, other.me.host);
            // Compare with the first reachable node as a representative, and with all of them only if the tables
            // differ.
            let first = running[..at].iter().find(reached);
            has_accurate_liveness(gossip, running, &reaches)
                && first.is_none_or(|first| {
                    memberships_agree(gossip, first)
                        && (tables_match(gossip, first)
                            || running.iter().filter(reached).all(|other| have_each_others_records(now, gossip, other)))
                })
        })
}

/// Whether a node considers exactly the reachable nodes alive.
fn has_accurate_liveness<V: Clone>(
    gossip: &Gossip<V>,
    running: &[&Gossip<V>],
    reaches: &impl Fn(u16, u16) -> bool,
) -> bool {
    let me = gossip.me;
    let alive = gossip.members.iter().filter(|member| member.standing == MemberState::Alive).map(|member| member.peer);
    alive.eq(running.iter().map(|other| other.me).filter(|other| *other == me || reaches(me.host, other.host)))
}

/// Whether two nodes agree on the network memberships of all live nodes.
fn memberships_agree<V: Clone>(a: &Gossip<V>, b: &Gossip<V>) -> bool {
    let same_lists = |(a, b): (&Arc<Vec<_>>, &Arc<Vec<_>>)| Arc::ptr_eq(a, b);
    let lists =
        |gossip: &Gossip<V>| gossip.networks.values().map(|network| network.memberships.clone()).collect::<Vec<_>>();
    let (lists_a, lists_b) = (lists(a), lists(b));
    if a.networks.keys().eq(b.networks.keys()) && lists_a.iter().zip(&lists_b).all(same_lists) {
        return true;
    }
    let present = |gossip: &Gossip<V>| -> Vec<(NetworkId, NetworkMembership)> {
        let all = gossip
            .networks
            .iter()
            .flat_map(|(&id, network)| network.memberships.iter().map(move |membership| (id, *membership)));
        let is_live = |peer| gossip.member(peer).is_some_and(super::Member::is_alive_or_suspect);
        all.filter(|(_, membership)| membership.here && is_live(membership.peer)).collect()
    };
    present(a) == present(b)
}

fn table<V: Clone>(gossip: &Gossip<V>, id: NetworkId) -> Option<&Table<V>> {
    Some(&gossip.networks.get(&id)?.joined.as_ref()?.table)
}

/// Whether `b` is on all of `a`'s networks, with the same records.
fn tables_match<V: Clone>(a: &Gossip<V>, b: &Gossip<V>) -> bool {
    a.networks.keys().all(|&id| match (table(a, id), table(b, id)) {
        (Some(a), Some(b)) => a.digest() == b.digest(),
        (joined, _) => joined.is_none(),
    })
}

fn have_each_others_records<V: Clone>(now: Time, a: &Gossip<V>, b: &Gossip<V>) -> bool {
    has_records_of(now, a, b) && has_records_of(now, b, a)
}

/// Whether a node has all of an owner's records on their common networks, apart from recent changes.
fn has_records_of<V: Clone>(now: Time, gossip: &Gossip<V>, owner: &Gossip<V>) -> bool {
    owner.networks.iter().all(|(&id, network)| match (&network.joined, table(gossip, id)) {
        (Some(joined), Some(table)) => {
            let recent: Vec<Key> = joined.recent_keys(now).collect();
            joined.table.digest_of(owner.me, &recent) == table.digest_of(owner.me, &recent)
        }
        _ => true,
    })
}
