//! The invariant that ties the reported quorum to elections: a stable cluster has a leader exactly if it has a quorum.

use crate::engine::Time;
use crate::net::Boot;
use crate::raft::{MemberId, Role};
use crate::swarm::world::World;
use crate::swarm::world::quorum::{Quorum, RaftMember};
use std::sync::Arc;

const INVARIANT: &str = "a leader is elected if and only if a quorum is reported";

/// How many of the longest election timeouts a mismatch may last. Split votes and outdated candidates waste a few.
const ELECTIONS: i64 = 15;

/// A period in which the reported quorum has not matched the presence of a leader.
#[derive(Clone, Debug)]
pub(super) struct Mismatch {
    since: Time,
    /// The period starts again if a member is added, removed or restarted, or if an election is won.
    members: Vec<(MemberId, Boot, bool)>,
    elections: usize,
}

impl World {
    /// Restarts the periods of this and the liveness invariants, because a fault may have come and gone between two checks.
    pub(in crate::swarm::world) fn quorum_disturbed(&mut self) {
        if !self.env.checks.unmet.is_empty() {
            Arc::make_mut(&mut self.env.checks).unmet.clear();
        }
        self.end_mismatch();
    }

    fn end_mismatch(&mut self) {
        if self.env.checks.mismatch.is_some() {
            Arc::make_mut(&mut self.env.checks).mismatch = None;
        }
    }

    /// Checks that the `reported` quorum matches the presence of a Raft leader.
    pub(in crate::swarm::world) fn check_quorum(&mut self, reported: Quorum) {
        let all = self.raft_members();
        let up: Vec<_> = all.iter().copied().filter(|member| member.is_up()).collect();
        let leader =
            up.iter().find(|member| member.manager().is_some_and(|manager| manager.raft.role() == Role::Leader));
        let detail = match (leader, reported.is_available()) {
            // As on Docker, replies that come too late for any write still keep a leader in office.
            (Some(leader), false) if up.iter().all(|member| self.distant_leader(member.host).is_none()) => {
                format!("{} remains the leader", leader.host.name)
            }
            (None, true) if self.can_hold_election(&up) => "no leader is elected".to_owned(),
            _ => return self.end_mismatch(),
        };
        let members: Vec<_> = all.iter().map(|member| (member.id, member.host.boot, member.is_up())).collect();
        let (now, elections) = (self.now(), self.env.checks.raft.elections());
        let limit = self.env.settings.tick * (2 * i64::from(self.env.settings.election_tick) * ELECTIONS);
        let steady = up.iter().all(|member| member.host.clock.drift() == 0);
        match &self.env.checks.mismatch {
            Some(mismatch) if steady && mismatch.members == members && mismatch.elections == elections => {
                if now - mismatch.since >= limit {
                    let Quorum { reachable, total } = reported;
                    let detail = format!("{reachable} of {total} members are reported reachable, but {detail}");
                    self.env.violate(INVARIANT, format!("{detail} for {limit}"));
                }
            }
            _ => Arc::make_mut(&mut self.env.checks).mismatch = Some(Mismatch { since: now, members, elections }),
        }
    }

    /// Whether these members must elect a leader if they form a majority. Raft guarantees no progress with partial
    /// connectivity, slow links or disks, failing TLS handshakes, or members that disagree on the configuration.
    fn can_hold_election(&self, up: &[RaftMember<'_>]) -> bool {
        let net = &self.env.net;
        let healthy = |member: &RaftMember<'_>| {
            let host = member.host;
            let is_intact = !net.interface(host.id).is_faulty() && !self.env.checks.raft.was_replaced(member.id);
            is_intact && host.refused_by.is_empty() && self.writes_log_promptly(host)
        };
        let agree = |a: &RaftMember<'_>, b: &RaftMember<'_>| {
            self.raft_connected(a.host.id, b.host.id)
                && self.has_sound_link(a.host.id, b.host.id)
                && a.manager().zip(b.manager()).is_some_and(|(a, b)| a.raft.voters().eq(b.raft.voters()))
        };
        let pairs_agree = up.iter().enumerate().all(|(at, a)| up[..at].iter().all(|b| agree(a, b)));
        pairs_agree && up.iter().all(healthy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Duration;

    /// The invariant that breaks within ten minutes after `script` if `report` counts the quorum.
    fn violated_invariant(script: &str, report: fn(&World) -> Quorum) -> Option<&'static str> {
        let mut lab = crate::Lab::new(3, 0);
        lab.run(script).unwrap();
        let mut world = lab.session().world().clone();
        world.skip_idle_rounds(false);
        let end = world.now() + Duration::from_minutes(10);
        while world.now() < end && world.violation().is_none() {
            // `World::step` would also check the correct count.
            let event = world.env.kernel.pop().expect("managers keep ticking").event;
            world.handle(event);
            world.check_quorum(report(&world));
        }
        world.violation().map(|violation| violation.invariant)
    }

    #[test]
    fn counting_hosts_instead_of_members_breaks_the_invariant() {
        let script = "ssh m3 docker swarm leave --force; wait 30s
            ssh m3 docker swarm join --token $(docker swarm join-token -q manager) m1:2377; wait 5s; kill m2";
        let by_host = |world: &World| {
            let members = world.raft_members();
            let reachable = members.iter().filter(|member| member.host.manager.is_some()).count();
            Quorum { reachable, total: members.len() }
        };
        assert_eq!(violated_invariant(script, by_host), Some(INVARIANT));
        assert_eq!(violated_invariant(script, World::quorum), None);
    }

    #[test]
    fn reporting_a_lost_quorum_under_a_lasting_leader_breaks_the_invariant() {
        let one_too_few = |world: &World| Quorum { reachable: world.quorum().reachable - 1, ..world.quorum() };
        assert_eq!(violated_invariant("kill m2", one_too_few), Some(INVARIANT));
        assert_eq!(violated_invariant("kill m2", World::quorum), None);
    }
}
