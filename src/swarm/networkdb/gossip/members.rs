//! Member states and their transitions on alive, suspect and dead messages, as in memberlist.
//!
//! Follows networking.md §2.4, §2.5.

use super::message::{MemberUpdate, MembershipState};
use super::node::Gossip;
use super::suspicion::Suspicion;
use super::timers::TimerKind;
use super::timing::{GOSSIP_TO_THE_DEAD, MAX_HEALTH_SCORE, NODE_REAP_TIME};
use super::{GossipEvent, GossipOutput, Peer};
use crate::engine::Time;
use std::sync::Arc;

/// A member's state, as seen by one node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MemberState {
    /// Not suspected.
    Alive,
    /// It failed a probe and may still refute that. Its records stay visible.
    Suspect,
    /// The suspicion timed out. Its records and network memberships are deleted.
    Failed,
    /// It left gracefully. Its records are deleted.
    Left,
}

/// A member as one node sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Member {
    /// The member.
    pub peer: Peer,
    /// Its state.
    pub standing: MemberState,
    /// Its incarnation number, which it raises to refute a suspicion; 0 once forgotten.
    pub incarnation: u32,
    /// The time of its last state change.
    pub since: Time,
}

impl Member {
    pub(super) fn alive(peer: Peer, incarnation: u32, since: Time) -> Member {
        Member { peer, standing: MemberState::Alive, incarnation, since }
    }

    /// Whether it is alive or suspect.
    pub(crate) fn is_alive_or_suspect(&self) -> bool {
        matches!(self.standing, MemberState::Alive | MemberState::Suspect)
    }

    /// Whether it is still a gossip target. Dead nodes remain so for a while.
    pub(super) fn is_gossip_target(&self, now: Time) -> bool {
        self.is_alive_or_suspect() || now - self.since <= GOSSIP_TO_THE_DEAD
    }
}

/// Finds a member in a list sorted by peer.
pub(super) fn find(members: &[Member], peer: Peer) -> Option<&Member> {
    // In most clusters, a member's index equals its host number.
    let guess = members.get(usize::from(peer.host)).filter(|member| member.peer == peer);
    guess.or_else(|| members.binary_search_by_key(&peer, |member| member.peer).ok().map(|at| &members[at]))
}

impl<V: Clone> Gossip<V> {
    /// This node's view of a member, if it knows the member.
    pub fn member(&self, peer: Peer) -> Option<&Member> {
        find(&self.members, peer)
    }

    /// All members that this node knows, itself included, by host.
    pub fn members(&self) -> &[Member] {
        &self.members
    }

    pub(super) fn member_mut(&mut self, peer: Peer) -> Option<&mut Member> {
        let at = self.members.binary_search_by_key(&peer, |member| member.peer).ok()?;
        Some(&mut Arc::make_mut(&mut self.members)[at])
    }

    /// Applies a membership update.
    pub(super) fn handle_update(&mut self, now: Time, update: MemberUpdate, out: &mut GossipOutput<V>) {
        match update {
            MemberUpdate::Alive(peer, incarnation) => self.handle_alive(now, peer, incarnation, out),
            MemberUpdate::Suspect(peer, incarnation, from) => self.handle_suspect(now, peer, incarnation, from),
            MemberUpdate::Dead(peer, incarnation, from) => self.handle_dead(now, peer, incarnation, from, out),
            MemberUpdate::Attends(network, membership) => self.handle_network_event(now, network, membership, out),
        }
    }

    fn handle_alive(&mut self, now: Time, peer: Peer, incarnation: u32, out: &mut GossipOutput<V>) {
        let Some(&member) = self.member(peer) else { return self.add_member(now, peer, incarnation, out) };
        if peer == self.me || incarnation <= member.incarnation || member.standing == MemberState::Left {
            return;
        }
        self.suspicions.retain(|suspicion| suspicion.suspect != peer);
        let since = if member.standing == MemberState::Alive { member.since } else { now };
        *self.member_mut(peer).expect("it was just found") = Member::alive(peer, incarnation, since);
        self.broadcast(now, MemberUpdate::Alive(peer, incarnation));
        if member.standing == MemberState::Failed {
            out.events.push(GossipEvent::Returned(peer));
        }
    }

    /// Adds a new member. Any earlier member at the same address has left.
    fn add_member(&mut self, now: Time, peer: Peer, incarnation: u32, out: &mut GossipOutput<V>) {
        let at = self.members.partition_point(|member| member.peer < peer);
        let same_host = |member: &&Member| member.peer.host == peer.host;
        if self.members.get(at).as_ref().is_some_and(same_host) {
            return; // A stale message from an earlier start.
        }
        let before = at.checked_sub(1).map(|before| self.members[before]).filter(|member| same_host(&member));
        Arc::make_mut(&mut self.members).insert(at, Member::alive(peer, incarnation, now));
        self.size += 1;
        if let Some(before) = before.filter(|member| member.standing != MemberState::Left) {
            self.mark_left(now, before.peer, out);
        }
        let index = self.rng.below(self.prober.order.len() as u64 + 1) as usize;
        self.prober.order.insert(index, peer);
        self.broadcast(now, MemberUpdate::Alive(peer, incarnation));
        out.events.push(GossipEvent::Joined(peer));
    }

    pub(super) fn handle_suspect(&mut self, now: Time, peer: Peer, incarnation: u32, from: Peer) {
        let Some(&member) = self.member(peer) else { return };
        if incarnation < member.incarnation {
            return;
        }
        if let Some(suspicion) = self.suspicions.iter_mut().find(|suspicion| suspicion.suspect == peer) {
            if suspicion.confirm(from) {
                self.broadcast(now, MemberUpdate::Suspect(peer, incarnation, from));
                self.arm_suspicion_timer();
            }
        } else if member.standing == MemberState::Alive {
            if peer == self.me {
                return self.refute(now, incarnation);
            }
            self.broadcast(now, MemberUpdate::Suspect(peer, incarnation, from));
            let member = self.member_mut(peer).expect("it was just found");
            (member.standing, member.incarnation, member.since) = (MemberState::Suspect, incarnation, now);
            self.suspicions.push(Suspicion::new(now, peer, from, self.size));
            self.arm_suspicion_timer();
        }
    }

    fn arm_suspicion_timer(&mut self) {
        let first = self.suspicions.iter().map(Suspicion::deadline).min();
        self.timers.set(TimerKind::Suspicion, first.unwrap_or(Time::MAX));
    }

    /// Declares members failed whose suspicion has timed out.
    pub(super) fn expire_suspicions(&mut self, now: Time, out: &mut GossipOutput<V>) {
        while let Some(suspicion) = self.suspicions.iter().find(|suspicion| suspicion.deadline() <= now) {
            let suspect = suspicion.suspect;
            let incarnation = self.member(suspect).expect("suspects are members").incarnation;
            self.handle_dead(now, suspect, incarnation, self.me, out);
        }
        self.arm_suspicion_timer();
    }

    fn handle_dead(&mut self, now: Time, peer: Peer, incarnation: u32, from: Peer, out: &mut GossipOutput<V>) {
        let Some(&member) = self.member(peer) else { return };
        // A node's own dead message means that it has left, even if it was marked as failed.
        let graceful = from == peer;
        let settled = member.standing == MemberState::Left || member.standing == MemberState::Failed && !graceful;
        if incarnation < member.incarnation || settled {
            return;
        }
        if peer == self.me {
            if self.leaving.is_none() {
                self.refute(now, incarnation);
            }
            return;
        }
        self.suspicions.retain(|suspicion| suspicion.suspect != peer);
        self.broadcast(now, MemberUpdate::Dead(peer, incarnation, from));
        self.member_mut(peer).expect("it was just found").incarnation = incarnation;
        if graceful {
            return self.mark_left(now, peer, out);
        }
        self.set_state(now, peer, MemberState::Failed);
        out.events.push(GossipEvent::Failed(peer));
        self.purge(peer, out);
        self.forget_memberships(peer);
        self.timers.tick(TimerKind::Reconnect, now);
    }

    /// Marks a member as left and deletes its records.
    fn mark_left(&mut self, now: Time, peer: Peer, out: &mut GossipOutput<V>) {
        self.suspicions.retain(|suspicion| suspicion.suspect != peer);
        self.set_state(now, peer, MemberState::Left);
        out.events.push(GossipEvent::Left(peer));
        self.purge(peer, out);
    }

    fn set_state(&mut self, now: Time, peer: Peer, state: MemberState) {
        let member = self.member_mut(peer).expect("only known members change");
        (member.standing, member.since) = (state, now);
    }

    /// Refutes a suspect or dead message about this node with a higher incarnation, and worsens its Lifeguard health
    /// score.
    fn refute(&mut self, now: Time, accused_incarnation: u32) {
        self.prober.health = (self.prober.health + 1).min(MAX_HEALTH_SCORE);
        let me = self.me;
        let member = self.member_mut(me).expect("a node knows itself");
        member.incarnation = member.incarnation.max(accused_incarnation) + 1;
        let incarnation = member.incarnation;
        self.broadcast(now, MemberUpdate::Alive(me, incarnation));
    }

    /// This node's membership state, for a push/pull exchange.
    pub(super) fn local_state(&self) -> MembershipState {
        let networks = self.networks.iter().map(|(&id, network)| (id, network.memberships.clone()));
        MembershipState { members: self.members.clone(), networks: networks.collect() }
    }

    /// Merges another node's membership state. A member that it reports as failed is only suspected.
    pub(super) fn merge(&mut self, now: Time, remote_state: &MembershipState, out: &mut GossipOutput<V>) {
        if !Arc::ptr_eq(&self.members, &remote_state.members) {
            for (at, &remote) in remote_state.members.iter().enumerate() {
                let Member { peer, incarnation, .. } = remote;
                let local = self.members.get(at).filter(|local| local.peer == peer).or_else(|| self.member(peer));
                let same = |local: &Member| local.standing == remote.standing && local.incarnation == incarnation;
                if incarnation == 0 || local.is_some_and(same) && remote.standing != MemberState::Suspect {
                    continue;
                }
                match remote.standing {
                    MemberState::Alive => self.handle_alive(now, peer, incarnation, out),
                    MemberState::Suspect | MemberState::Failed => self.handle_suspect(now, peer, incarnation, self.me),
                    MemberState::Left => self.handle_dead(now, peer, incarnation, peer, out),
                }
            }
        }
        for (network, membership) in &remote_state.networks {
            self.merge_memberships(now, *network, membership, out);
        }
    }

    /// Resets the incarnation of nodes that failed over 30 s ago, so that they can return with the same one, and
    /// forgets them after a day. Then recomputes the cluster size.
    pub(super) fn reap_members(&mut self, now: Time) {
        let forget = |member: &Member| !member.is_gossip_target(now) && member.standing == MemberState::Failed;
        let expired = |member: &Member| !member.is_alive_or_suspect() && now - member.since > NODE_REAP_TIME;
        if self.members.iter().any(|member| forget(member) && member.incarnation > 0 || expired(member)) {
            let members = Arc::make_mut(&mut self.members);
            members.retain(|member| !expired(member));
            members.iter_mut().filter(|member| forget(member)).for_each(|member| member.incarnation = 0);
        }
        self.size = self.members.iter().filter(|member| member.is_gossip_target(now)).count() as u32;
    }
}
