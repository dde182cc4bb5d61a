//! Member states and their transitions on alive, suspect and dead messages, as in memberlist.
//!
//! Follows networking.md §2.4, §2.5.

use super::alarm::Task;
use super::message::{Known, Rumour};
use super::node::Gossip;
use super::suspicion::Suspicion;
use super::timing::{GOSSIP_TO_THE_DEAD, NODE_MEMORY, WORST_HEALTH};
use super::{News, Out, Peer};
use crate::engine::Time;
use std::sync::Arc;

/// A member's state, as seen by one node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Standing {
    /// Not suspected.
    Alive,
    /// It failed a probe and may still refute that. Its records stay visible.
    Suspect,
    /// The suspicion timed out. Its records are hidden.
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
    pub standing: Standing,
    /// Its incarnation number, which it raises to refute a suspicion; 0 once forgotten.
    pub incarnation: u32,
    /// The time of its last state change.
    pub since: Time,
}

impl Member {
    pub(super) fn alive(peer: Peer, incarnation: u32, since: Time) -> Member {
        Member { peer, standing: Standing::Alive, incarnation, since }
    }

    /// Whether it is alive or suspect.
    pub fn lives(&self) -> bool {
        matches!(self.standing, Standing::Alive | Standing::Suspect)
    }

    /// Whether it is still a gossip target. Dead nodes remain so for a while.
    pub(super) fn is_told(&self, now: Time) -> bool {
        self.lives() || now - self.since <= GOSSIP_TO_THE_DEAD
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
    pub(super) fn hear(&mut self, now: Time, rumour: Rumour, out: &mut Out<V>) {
        match rumour {
            Rumour::Alive(peer, incarnation) => self.hear_alive(now, peer, incarnation, out),
            Rumour::Suspect(peer, incarnation, from) => self.hear_suspect(now, peer, incarnation, from),
            Rumour::Dead(peer, incarnation, from) => self.hear_dead(now, peer, incarnation, from, out),
            Rumour::Attends(network, attendance) => self.hear_attends(now, network, attendance, out),
        }
    }

    fn hear_alive(&mut self, now: Time, peer: Peer, incarnation: u32, out: &mut Out<V>) {
        let Some(&member) = self.member(peer) else { return self.meet(now, peer, incarnation, out) };
        if peer == self.me || incarnation <= member.incarnation || member.standing == Standing::Left {
            return;
        }
        self.suspicions.retain(|suspicion| suspicion.suspect != peer);
        let since = if member.standing == Standing::Alive { member.since } else { now };
        *self.member_mut(peer).expect("it was just found") = Member::alive(peer, incarnation, since);
        self.tell(now, Rumour::Alive(peer, incarnation));
        if member.standing == Standing::Failed {
            out.news.push(News::Returned(peer));
            self.restore(now, peer, out);
        }
    }

    /// Adds a new member. Any earlier member at the same address has left.
    fn meet(&mut self, now: Time, peer: Peer, incarnation: u32, out: &mut Out<V>) {
        let at = self.members.partition_point(|member| member.peer < peer);
        let same_host = |member: &&Member| member.peer.host == peer.host;
        if self.members.get(at).as_ref().is_some_and(same_host) {
            return; // A stale message from an earlier start.
        }
        let before = at.checked_sub(1).map(|before| self.members[before]).filter(|member| same_host(&member));
        Arc::make_mut(&mut self.members).insert(at, Member::alive(peer, incarnation, now));
        self.size += 1;
        if let Some(before) = before.filter(|member| member.standing != Standing::Left) {
            self.depart(now, before.peer, out);
        }
        let place = self.chance.below(self.prober.order.len() as u64 + 1) as usize;
        self.prober.order.insert(place, peer);
        self.tell(now, Rumour::Alive(peer, incarnation));
        out.news.push(News::Joined(peer));
    }

    pub(super) fn hear_suspect(&mut self, now: Time, peer: Peer, incarnation: u32, from: Peer) {
        let Some(&member) = self.member(peer) else { return };
        if incarnation < member.incarnation {
            return;
        }
        if let Some(suspicion) = self.suspicions.iter_mut().find(|suspicion| suspicion.suspect == peer) {
            if suspicion.confirm(from) {
                self.tell(now, Rumour::Suspect(peer, incarnation, from));
                self.watch_suspicions();
            }
        } else if member.standing == Standing::Alive {
            if peer == self.me {
                return self.refute(now, incarnation);
            }
            self.tell(now, Rumour::Suspect(peer, incarnation, from));
            let member = self.member_mut(peer).expect("it was just found");
            (member.standing, member.incarnation, member.since) = (Standing::Suspect, incarnation, now);
            self.suspicions.push(Suspicion::new(now, peer, from, self.size));
            self.watch_suspicions();
        }
    }

    fn watch_suspicions(&mut self) {
        let first = self.suspicions.iter().map(Suspicion::ends).min();
        self.alarms.set(Task::Suspicion, first.unwrap_or(Time::MAX));
    }

    /// Declares members failed whose suspicion has timed out.
    pub(super) fn judge_suspects(&mut self, now: Time, out: &mut Out<V>) {
        while let Some(suspicion) = self.suspicions.iter().find(|suspicion| suspicion.ends() <= now) {
            let suspect = suspicion.suspect;
            let incarnation = self.member(suspect).expect("suspects are members").incarnation;
            self.hear_dead(now, suspect, incarnation, self.me, out);
        }
        self.watch_suspicions();
    }

    fn hear_dead(&mut self, now: Time, peer: Peer, incarnation: u32, from: Peer, out: &mut Out<V>) {
        let Some(&member) = self.member(peer) else { return };
        // A node's own dead message means that it has left, even if it was marked as failed.
        let farewell = from == peer;
        let settled = member.standing == Standing::Left || member.standing == Standing::Failed && !farewell;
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
        self.tell(now, Rumour::Dead(peer, incarnation, from));
        self.member_mut(peer).expect("it was just found").incarnation = incarnation;
        if farewell {
            return self.depart(now, peer, out);
        }
        self.stand(now, peer, Standing::Failed);
        out.news.push(News::Failed(peer));
        self.hide(now, peer, out);
        self.alarms.tick(Task::Reconnect, now);
    }

    /// Marks a member as left and deletes its records.
    fn depart(&mut self, now: Time, peer: Peer, out: &mut Out<V>) {
        self.suspicions.retain(|suspicion| suspicion.suspect != peer);
        self.stand(now, peer, Standing::Left);
        out.news.push(News::Left(peer));
        self.purge(peer, out);
    }

    fn stand(&mut self, now: Time, peer: Peer, standing: Standing) {
        let member = self.member_mut(peer).expect("only known members change");
        (member.standing, member.since) = (standing, now);
    }

    /// Refutes a suspect or dead message about this node with a higher incarnation, and worsens its Lifeguard health
    /// score.
    fn refute(&mut self, now: Time, accused: u32) {
        self.prober.health = (self.prober.health + 1).min(WORST_HEALTH);
        let me = self.me;
        let member = self.member_mut(me).expect("a node knows itself");
        member.incarnation = member.incarnation.max(accused) + 1;
        let incarnation = member.incarnation;
        self.tell(now, Rumour::Alive(me, incarnation));
    }

    /// This node's membership state, for a push/pull exchange.
    pub(super) fn known(&self) -> Known {
        let networks = self.networks.iter().map(|(&id, network)| (id, network.attendance.clone()));
        Known { members: self.members.clone(), networks: networks.collect() }
    }

    /// Merges another node's membership state. A member that it reports as failed is only suspected.
    pub(super) fn merge(&mut self, now: Time, known: &Known, out: &mut Out<V>) {
        if !Arc::ptr_eq(&self.members, &known.members) {
            for (at, &theirs) in known.members.iter().enumerate() {
                let Member { peer, incarnation, .. } = theirs;
                let ours = self.members.get(at).filter(|ours| ours.peer == peer).or_else(|| self.member(peer));
                let same = |ours: &Member| ours.standing == theirs.standing && ours.incarnation == incarnation;
                if incarnation == 0 || ours.is_some_and(same) && theirs.standing != Standing::Suspect {
                    continue;
                }
                match theirs.standing {
                    Standing::Alive => self.hear_alive(now, peer, incarnation, out),
                    Standing::Suspect | Standing::Failed => self.hear_suspect(now, peer, incarnation, self.me),
                    Standing::Left => self.hear_dead(now, peer, incarnation, peer, out),
                }
            }
        }
        for (network, attendance) in &known.networks {
            self.merge_attendance(now, *network, attendance, out);
        }
    }

    /// Resets the incarnation of nodes that failed over 30 s ago, so that they can return with the same one, and
    /// forgets them after a day. Then recomputes the cluster size.
    pub(super) fn recount(&mut self, now: Time) {
        let forget = |member: &Member| !member.is_told(now) && member.standing == Standing::Failed;
        let expired = |member: &Member| !member.lives() && now - member.since > NODE_MEMORY;
        if self.members.iter().any(|member| forget(member) && member.incarnation > 0 || expired(member)) {
            let members = Arc::make_mut(&mut self.members);
            members.retain(|member| !expired(member));
            members.iter_mut().filter(|member| forget(member)).for_each(|member| member.incarnation = 0);
        }
        self.size = self.members.iter().filter(|member| member.is_told(now)).count() as u32;
    }
}
