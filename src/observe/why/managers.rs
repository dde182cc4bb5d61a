//! Causes of elections, quorum loss and changes of Raft membership.

use super::History;
use super::explanation::Explanation;
use super::faults::{Part, between, towards};
use super::subject::Subject;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::Observed;
use crate::swarm::object::Role;
use crate::swarm::world::quorum::Quorum;
use crate::swarm::world::record::What;
use std::collections::BTreeSet;

impl History<'_> {
    pub(super) fn of_election(&self, at: usize) -> Option<usize> {
        match self.what(at) {
            What::Leads { host: own, term: led } => {
                self.before(at, |what| matches!(what, What::Elected { host, term } if host == own && term == led))
            }
            What::Elected { host: own, term: won } => {
                self.before(at, |what| matches!(what, What::Candidate { host, term } if host == own && term == won))
            }
            What::Candidate { host: own, .. } => self.leader_lost(at, *own),
            What::SteppedDown { host: own, term: newer, no_quorum: false } => {
                let other = |wanted: Option<u64>| {
                    self.before(at, |what| {
                        matches!(what, What::Candidate { host, term }
                            if host != own && wanted.is_none_or(|wanted| *term == wanted))
                    })
                };
                self.let_in(at, *own).or_else(|| other(Some(*newer))).or_else(|| other(None))
            }
            What::SteppedDown { host, no_quorum: true, .. } => {
                let since = self.lately(at);
                self.majority_lost(at, *host, since).or_else(|| self.slowed(at, since, *host))
            }
            _ => None,
        }
    }

    /// The repair that reconnected a manager whose term rose while it was cut off. Its first message makes the leader
    /// step down.
    fn let_in(&self, at: usize, own: HostId) -> Option<usize> {
        let led = self.before(at, |what| matches!(what, What::Leads { host, .. } if *host == own))?;
        let What::Leads { term: led, .. } = self.what(led) else { return None };
        (0..at).rev().find_map(|place| {
            let What::Candidate { host, term } = self.what(place) else { return None };
            let parts = between(own, *host);
            let was_out = *host != own && term > led && self.broken(place, Time::MAX, &parts).is_some();
            was_out.then(|| self.mended(at, &parts)).flatten().filter(|repair| *repair > place)
        })
    }

    /// Describes why a manager started an election.
    pub(super) fn why_asks(&self, at: usize) -> Text {
        match self.cause(at).map(|cause| self.what(cause)) {
            Some(What::NewCluster { .. }) => t!(why_election_only_manager),
            Some(What::Command { line, .. }) if line.contains("swarm init") => t!(why_election_only_manager),
            _ if self.before(at, |what| matches!(what, What::Leads { .. })).is_none() => t!(why_election_first),
            Some(What::NodeWanted { .. } | What::Command { .. }) => t!(why_election_transfer),
            _ => t!(why_election_timeout),
        }
    }

    /// The earliest time at which a fault can have caused this election. A manager campaigns, or notices a lost quorum,
    /// within two election timeouts.
    fn lately(&self, at: usize) -> Time {
        self.records[at].at - Duration::from_secs(25)
    }

    /// The `swarm init` that a host ran after leaving another swarm.
    fn began_anew(&self, at: usize, own: HostId) -> Option<usize> {
        let left = self.before(at, |what| matches!(what, What::Left { host } if *host == own))?;
        self.before(
            at,
            |what| matches!(what, What::Command { host, line } if *host == own && line.contains("swarm init")),
        )
        .filter(|begun| left < *begun)
    }

    /// The cause of a candidacy: what stopped the previous leader, or separated the two.
    fn leader_lost(&self, at: usize, own: HostId) -> Option<usize> {
        let has_left = self.before(at, |what| matches!(what, What::Left { host } if *host == own)).is_some();
        // Ignore the leaders of other swarms.
        let led = (0..at).rev().find(|place| match self.what(*place) {
            What::Leads { host, .. } => has_left || self.began_anew(*place, *host).is_none(),
            _ => false,
        })?;
        let What::Leads { host: leader, .. } = self.what(led) else { return None };
        let leader = *leader;
        let ended = self.before(at, |what| match what {
            What::NewCluster { host } => *host == own,
            What::MemberRemoved { peer, .. } => *peer == leader,
            What::LeftRaft { host }
            | What::Left { host }
            | What::SteppedDown { host, .. }
            | What::SwarmStopped { host, .. } => *host == leader,
            _ => false,
        });
        // A host that left and created its own swarm never followed that leader.
        if self.began_anew(at, own) > Some(led) {
            return None;
        }
        let since = self.lately(at);
        let ended = ended.filter(|place| *place > led);
        // A leader that is re-elected after a daemon restart campaigns because of that restart.
        let up = self.before(at, |what| matches!(what, What::DaemonUp { host } if *host == own && own == leader));
        let is_unseated = ended.is_some_and(|ended| matches!(self.what(ended), What::SteppedDown { .. }));
        let up = up.filter(|up| *up > led && !is_unseated);
        ended
            .max(up)
            .or_else(|| self.broken(at, since, &between(leader, own)))
            .or_else(|| self.slowed(at, since, leader))
            .or_else(|| self.strained(at, since, own, leader))
    }

    /// Why there is no leader now: what happened to the last one.
    pub(super) fn leaderless(&self) -> Option<usize> {
        let end = self.records.len();
        let led = self.newest(|what| matches!(what, What::Leads { .. }))?;
        let leader = self.leader_at(end)?;
        // Only the first event that ended its leadership matters.
        let ended = (led..end).find(|place| match self.what(*place) {
            What::SteppedDown { host, .. } | What::SwarmStopped { host, .. } | What::Left { host } => *host == leader,
            _ => false,
        });
        // The host may have recovered without regaining leadership.
        let gone = || self.broken(end, self.records[led].at, &[Part::Host(leader)]);
        ended.or_else(|| self.halted_by(end, leader)).or_else(gone).or(Some(led))
    }

    /// The faults that prevent every running manager from reaching a majority. Empty if one can.
    pub(super) fn no_majority(&self) -> BTreeSet<usize> {
        let end = self.records.len();
        let mut faults = BTreeSet::new();
        let running = self.running_managers();
        if running.is_empty() {
            let stopped = |host| self.halted_by(end, host).or_else(|| self.swarm_ended(end, host));
            return self.members_at(end).iter().filter_map(|own| own.left.or_else(|| stopped(own.host))).collect();
        }
        for own in running {
            if self.majority_lost(end, own, Time::MAX).is_none() {
                return BTreeSet::new();
            }
            faults.extend(self.lost_peers(end, own, Time::MAX));
        }
        faults
    }

    /// Explains why there is no leader, and why no manager can take over.
    pub(super) fn tell_leaderless(&self, subject: &Subject, told: &mut Vec<usize>, out: &mut Explanation) {
        // A manager with a full disk stops repeatedly, so report that only once.
        let is_told = |lost: usize, told: &[usize]| match self.what(lost) {
            What::SwarmStopped { host: own, .. } => {
                told.iter().any(|place| matches!(self.what(*place), What::SwarmStopped { host, .. } if host == own))
            }
            _ => told.contains(&lost),
        };
        if *subject != Subject::Leader
            && let Some(lost) = self.leaderless().filter(|lost| !is_told(*lost, told))
        {
            let chain = self.chain(lost);
            out.note(t!(why_no_leader_heading));
            self.tell(&chain, out);
            told.extend(chain);
        }
        let members = self.members_at(self.records.len());
        let (total, is_alone) = (members.len(), members.len() == 1);
        if is_alone && self.running_managers().is_empty() {
            out.note(t!(why_no_other_manager));
            let alone = self.newest(|what| matches!(what, What::MemberRemoved { .. } | What::NewCluster { .. }));
            if let Some(alone) = alone.filter(|alone| !told.contains(alone)) {
                self.tell(&self.chain(alone), out);
            }
        }
        self.tell_vain_elections(*subject == Subject::Leader, told, out);
        let faults = if is_alone { BTreeSet::new() } else { self.no_majority() };
        let current = self.world.raft_members();
        let without_peers = current.iter().filter(|own| {
            !is_alone && own.is_up() && current.iter().all(|other| other.id == own.id || !own.knows(*other))
        });
        let without_peers: Vec<_> = without_peers.filter(|_| self.world.quorum_of(&current).is_lost()).collect();
        if !faults.is_empty() || !without_peers.is_empty() {
            out.note(t!(why_quorum_lost, total, needed = Quorum::majority_of(total)));
            for member in without_peers {
                out.detail(t!(why_member_without_peers, node = member.host.name));
            }
            let stale = members.iter().filter(|member| member.left.is_some());
            for host in stale.map(|member| member.host).collect::<BTreeSet<_>>() {
                out.detail(t!(why_stale_member, node = self.world.env.name(host)));
            }
        }
        for fault in faults {
            let chain = self.chain(fault);
            if chain.last().is_some_and(|root| !told.contains(root)) {
                self.tell(&chain, out);
                told.extend(chain);
            }
        }
    }

    /// Explains that the leader is halted or has lost its majority, but has not stepped down yet.
    pub(super) fn tell_outnumbered(&self, told: &mut Vec<usize>, out: &mut Explanation) {
        let Some((leader, _)) = Observed(self.world).leader() else { return };
        let (end, name) = (self.records.len(), self.world.env.name(leader));
        let Some(lost) = self.majority_lost(end, leader, Time::MAX) else { return };
        // If it has kept leading for over a minute, enough messages get through despite the fault.
        if self.world.now() - self.records[lost].at > Duration::from_minutes(1) {
            return;
        }
        let still = self.halted_by(end, leader);
        out.note(match still {
            Some(_) if self.running_managers().is_empty() => t!(why_leader_halted, node = name),
            Some(_) => t!(why_leader_halted_unnoticed, node = name),
            None => t!(why_leader_without_quorum, node = name),
        });
        let parted = self.lost_peers(end, leader, Time::MAX).into_iter();
        // If the leader is halted and others can take over, its links do not matter.
        let matters = still.is_none() || self.running_managers().is_empty();
        let faults: BTreeSet<usize> = parted.filter(|_| matters).chain(still).collect();
        for fault in faults {
            self.tell(&self.chain(fault), out);
            told.push(fault);
        }
    }

    /// Reports running managers that do not know the leader because they are cut off from it.
    pub(super) fn tell_unaware(&self, told: &[usize], out: &mut Explanation) {
        let Some((leader, manager)) = Observed(self.world).leader() else { return };
        let end = self.records.len();
        for member in self.world.raft_members().into_iter().filter(|member| member.host.id != leader) {
            let (host, runs) = (member.host, member.manager().filter(|_| member.is_up()));
            let is_unaware = runs.is_some_and(|own| own.raft.leader() != manager.raft.id());
            let cut = self.broken(end, Time::MAX, &between(leader, host.id)).filter(|_| is_unaware);
            if let Some(cut) = cut {
                let (own, leader) = (&host.name, self.world.env.name(leader));
                out.note(t!(why_manager_isolated, node = own, leader));
                if !told.contains(&cut) {
                    self.tell(&self.chain(cut), out);
                }
            }
        }
    }

    pub(super) fn of_member(&self, at: usize) -> Option<usize> {
        match self.what(at) {
            What::Reachable { host, peer, active: true } => {
                let newest = self.before(at, |what| match what {
                    What::MemberAdded { peer: added, .. } => added == peer,
                    What::Leads { host: leader, .. } => leader == host,
                    _ => false,
                });
                newest.max(self.mended(at, &between(*host, *peer)))
            }
            What::Reachable { host, peer, active: false } => {
                let left = self.before(at, |what| match what {
                    What::Left { host } | What::SwarmStopped { host, .. } => host == peer,
                    _ => false,
                });
                let up = self.before(at, |what| matches!(what, What::DaemonUp { host } if host == peer));
                let left = left.filter(|left| up.is_none_or(|up| up < *left));
                let since = self.lately(at);
                let parted = || self.broken(at, since, &between(*host, *peer));
                // A peer is marked unreachable when sending to it fails, so that direction comes first.
                let outbound = || self.broken(at, since, &towards(*host, *peer));
                left.or_else(outbound).or_else(parted).or_else(|| self.strained(at, since, *host, *peer))
            }
            What::LeftRaft { host } => {
                self.before(at, |what| matches!(what, What::MemberRemoved { peer, .. } if peer == host))
            }
            What::Certified { host, role: Role::Worker } => {
                self.before(at, |what| matches!(what, What::LeftRaft { host: other } if other == host))
            }
            What::MemberAdded { peer, .. } => {
                let certified = self
                    .before(at, |what| matches!(what, What::Certified { host, role: Role::Manager } if host == peer));
                certified.or_else(|| self.role_asked(at, *peer)).or_else(|| self.taken_back(at))
            }
            What::Certified { host: peer, role: Role::Manager } | What::MemberRemoved { peer, .. } => {
                self.role_asked(at, *peer)
            }
            _ => None,
        }
    }

    /// For a former manager that is re-added after `--force-new-cluster`, the repair that reconnected it, or else the
    /// new cluster's creation.
    pub(super) fn taken_back(&self, at: usize) -> Option<usize> {
        let What::MemberAdded { peer, .. } = self.what(at) else { return None };
        let begun = self.before(at, |what| matches!(what, What::NewCluster { .. }))?;
        let What::NewCluster { host } = self.what(begun) else { return None };
        if host == peer || !self.managers_at(begun).contains(peer) {
            return None;
        }
        Some(self.mended(at, &between(*host, *peer)).filter(|repair| begun < *repair).unwrap_or(begun))
    }

    /// The command that changed a node's role, removed it or joined it.
    fn role_asked(&self, at: usize, host: HostId) -> Option<usize> {
        let name = self.world.env.name(host);
        let wanted = self.before(at, |what| match what {
            What::NodeWanted { name: node, change } => node == name && change.contains("role "),
            What::NodeRemoved { name: node, .. } => node == name,
            _ => false,
        });
        let id = self.world.host(host).disk.node.as_ref().map(|node| node.id.text());
        let textual = || {
            self.before(
                at,
                |what| matches!(what, What::Command { line, .. } if changes_role(line, name, id.as_deref())),
            )
        };
        // A join command runs on the joining host itself.
        let joins = || {
            self.before(
                at,
                |what| matches!(what, What::Command { host: on, line } if *on == host && line.contains("swarm join")),
            )
        };
        let is_member = matches!(self.what(at), What::MemberAdded { .. } | What::Certified { .. });
        let joined = joins().filter(|joined| is_member && wanted < Some(*joined));
        joined.or_else(|| wanted.and_then(|wanted| self.asked(wanted))).or_else(textual).or_else(joins)
    }
}

/// Whether a command line changes this node's role.
fn changes_role(line: &str, node: &str, id: Option<&str>) -> bool {
    let mut words = line.split_whitespace();
    let asks =
        words.any(|word| matches!(word, "promote" | "demote" | "--role" | "join") || word.starts_with("--role="));
    asks && words.any(|word| word == node || id.is_some_and(|id| word.len() >= 4 && id.starts_with(word)))
}
