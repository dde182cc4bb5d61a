//! Which managers and nodes take part in a swarm. A trial waits until that has settled, and reports what was gained.

use crate::i18n::{Text, t};
use crate::observe::why::base::context::Context;
use crate::observe::why::base::finding::some_of;
use crate::observe::why::rules::cluster::{membership, node};
use crate::swarm::world::Host;
use crate::swarm::world::quorum::Quorum;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Roster {
    quorum: Quorum,
    /// The term of the leader, if there is one.
    pub(super) term: Option<u64>,
    /// The members that are Ready and have a session with a manager.
    ready: BTreeSet<Arc<str>>,
    /// The members that are known to be out of contact.
    absent: BTreeSet<Arc<str>>,
    /// A member is reconnecting, or an election is due or under way.
    pub(super) is_settling: bool,
}

impl Roster {
    pub(super) fn of(cx: &Context<'_>) -> Self {
        let term = cx.leader.and_then(|leader| term_of(cx.world.host(leader)));
        let is_electing = cx.quorum.is_available() && cx.leader.is_none();
        let is_challenged = cx.followers.iter().any(|member| term_of(member.host) > term);
        let is_settling = is_electing || is_challenged || !cx.world.blocking_backoffs().is_empty();
        let mut roster = Self { quorum: cx.quorum, term, ready: BTreeSet::new(), absent: BTreeSet::new(), is_settling };
        for host in cx.members() {
            if node::out_of_contact(cx, host).is_some() || membership::removed(cx, host).is_some() {
                roster.absent.insert(host.name.clone());
            } else if node::reported_down(cx, host).is_some() {
                roster.absent.insert(host.name.clone());
                roster.is_settling |= node::log_full(cx, host).is_none();
            } else if cx.node_of(host).is_some() {
                roster.ready.insert(host.name.clone());
            }
        }
        roster
    }

    /// The managers or, failing that, the nodes that have returned since `before`.
    pub(super) fn gain_over(&self, before: &Self) -> Option<Text> {
        let Quorum { reachable, total } = self.quorum;
        let has_fewer_absent = total - reachable < before.quorum.total - before.quorum.reachable;
        if (reachable > before.quorum.reachable || has_fewer_absent) && self.term.is_some() {
            return Some(t!(trial_managers, reachable, total));
        }
        let returned: Vec<_> = self.ready.intersection(&before.absent).collect();
        (!returned.is_empty()).then(|| t!(trial_nodes_ready, nodes = some_of(&returned), count = returned.len()))
    }
}

fn term_of(host: &Host) -> Option<u64> {
    Some(host.manager.as_ref()?.raft.term())
}
