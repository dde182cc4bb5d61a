//! Quiescence detection: a cluster can sleep when no probe, gossip round or sync could change anything.
//!
//! This holds if no node has work in progress, each node considers exactly the reachable nodes alive, and all connected
//! nodes have the same state.

use super::attendance::Attendance;
use super::node::Gossip;
use super::records::Table;
use super::{Key, NetworkId, Standing};
use crate::engine::Time;
use std::sync::Arc;

/// Whether the `running` machines, sorted by host, can sleep until the network changes.
///
/// `reaches` must be symmetric, and says whether two hosts can exchange UDP and TCP on the gossip port without loss.
/// Record updates may still be in flight, because their owners resend them on going to sleep.
pub fn settled<V: Clone>(now: Time, running: &[&Gossip<V>], reaches: impl Fn(u16, u16) -> bool) -> bool {
    running.iter().all(|gossip| gossip.is_quiet(now))
        && running.iter().enumerate().all(|(at, gossip)| {
            let reached = |other: &&&Gossip<V>| reaches(gossip.me.host, other.me.host);
            // Compare with the first reachable node as a representative, and with all of them only if the tables
            // differ.
            let first = running[..at].iter().find(reached);
            knows_who_lives(gossip, running, &reaches)
                && first.is_none_or(|first| {
                    agree_on_attendance(gossip, first)
                        && (have_the_same(gossip, first)
                            || running.iter().filter(reached).all(|other| know_each_other(now, gossip, other)))
                })
        })
}

/// Whether a node considers exactly the reachable nodes alive.
fn knows_who_lives<V: Clone>(gossip: &Gossip<V>, running: &[&Gossip<V>], reaches: &impl Fn(u16, u16) -> bool) -> bool {
    let me = gossip.me;
    let alive = gossip.members.iter().filter(|member| member.standing == Standing::Alive).map(|member| member.peer);
    alive.eq(running.iter().map(|other| other.me).filter(|other| *other == me || reaches(me.host, other.host)))
}

/// Whether two nodes agree on the network memberships of all live nodes.
fn agree_on_attendance<V: Clone>(a: &Gossip<V>, b: &Gossip<V>) -> bool {
    let same_lists = |(a, b): (&Arc<Vec<_>>, &Arc<Vec<_>>)| Arc::ptr_eq(a, b);
    let lists =
        |gossip: &Gossip<V>| gossip.networks.values().map(|network| network.attendance.clone()).collect::<Vec<_>>();
    let (of_a, of_b) = (lists(a), lists(b));
    if a.networks.keys().eq(b.networks.keys()) && of_a.iter().zip(&of_b).all(same_lists) {
        return true;
    }
    let present = |gossip: &Gossip<V>| -> Vec<(NetworkId, Attendance)> {
        let all =
            gossip.networks.iter().flat_map(|(&id, network)| network.attendance.iter().map(move |there| (id, *there)));
        let lives = |peer| gossip.member(peer).is_some_and(super::Member::lives);
        all.filter(|(_, there)| there.here && lives(there.peer)).collect()
    };
    present(a) == present(b)
}

fn table<V: Clone>(gossip: &Gossip<V>, id: NetworkId) -> Option<&Table<V>> {
    Some(&gossip.networks.get(&id)?.joined.as_ref()?.table)
}

/// Whether `b` is on all of `a`'s networks, with the same records.
fn have_the_same<V: Clone>(a: &Gossip<V>, b: &Gossip<V>) -> bool {
    a.networks.keys().all(|&id| match (table(a, id), table(b, id)) {
        (Some(a), Some(b)) => a.digest() == b.digest(),
        (on_it, _) => on_it.is_none(),
    })
}

fn know_each_other<V: Clone>(now: Time, a: &Gossip<V>, b: &Gossip<V>) -> bool {
    knows_records_of(now, a, b) && knows_records_of(now, b, a)
}

/// Whether a node has all of an owner's records on their common networks, apart from recent changes.
fn knows_records_of<V: Clone>(now: Time, gossip: &Gossip<V>, owner: &Gossip<V>) -> bool {
    owner.networks.iter().all(|(&id, network)| match (&network.joined, table(gossip, id)) {
        (Some(joined), Some(table)) => {
            let recent: Vec<Key> = joined.told_lately(now).collect();
            joined.table.digest_of(owner.me, &recent) == table.digest_of(owner.me, &recent)
        }
        _ => true,
    })
}
