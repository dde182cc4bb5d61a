//! Causes of elections, quorum loss and changes of Raft membership.

use super::election::{several_leaders, taking_over};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::history::History;
use crate::observe::why::chain::faults::{between, towards};
use crate::observe::why::chain::subject::Subject;
use crate::swarm::object::Role;
use crate::swarm::world::quorum::Quorum;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{FaultTarget, Host, World};
use std::collections::BTreeSet;

/// Whether a host's present node is a worker, and still has a Raft member.
pub(in crate::observe::why) fn is_demoted(world: &World, host: &Host) -> bool {
    let Some(state) = world.last_committed() else { return false };
    let Some(own) = &host.disk.node else { return false };
    let node = state.nodes.values().find(|node| node.id == own.id);
    node.is_some_and(|node| node.role == Role::Worker && state.member_of_node(node.key).is_some())
}

impl History<'_> {
    pub(in crate::observe::why::chain) fn cause_of_election(&self, at: usize) -> Option<usize> {
        match self.event_at(at) {
            TraceEvent::Leads { host: member_host, term: leader_term, .. } => self.before(
                at,
                |event| matches!(event, TraceEvent::Elected { host, term } if host == member_host && term == leader_term),
            ),
            TraceEvent::Elected { host: member_host, term: won_term } => self.before(
                at,
                |event| matches!(event, TraceEvent::Candidate { host, term, .. } if host == member_host && term == won_term),
            ),
            TraceEvent::Candidate { host: member_host, .. } => self.cause_of_candidacy(at, *member_host),
            TraceEvent::SteppedDown { host: member_host, term: newer_term, no_quorum: false } => {
                let other = |wanted_term: Option<u64>| {
                    self.before(at, |event| {
                        matches!(event, TraceEvent::Candidate { host, term, .. }
                            if host != member_host && wanted_term.is_none_or(|wanted_term| *term == wanted_term))
                    })
                };
                self.disruptive_rejoin(at, *member_host).or_else(|| other(Some(*newer_term))).or_else(|| other(None))
            }
            TraceEvent::SteppedDown { host, no_quorum: true, .. } => {
                let since = self.election_window_start(at);
                self.majority_lost(at, *host, since).or_else(|| self.disk_fault(at, since, *host))
            }
            _ => None,
        }
    }

    /// The repair that reconnected a manager whose term rose while it was cut off. Its first message makes the leader
    /// step down.
    fn disruptive_rejoin(&self, at: usize, member_host: HostId) -> Option<usize> {
        let leadership =
            self.before(at, |event| matches!(event, TraceEvent::Leads { host, .. } if *host == member_host))?;
        let TraceEvent::Leads { term: leadership, .. } = self.event_at(leadership) else { return None };
        (0..at).rev().find_map(|index| {
            let TraceEvent::Candidate { host, term, .. } = self.event_at(index) else { return None };
            let components = between(member_host, *host);
            let was_cut_off =
                *host != member_host && term > leadership && self.active_fault(index, Time::MAX, &components).is_some();
            was_cut_off.then(|| self.last_repair(at, &components)).flatten().filter(|repair| *repair > index)
        })
    }

    /// Describes why a manager started an election.
    pub(in crate::observe::why::chain) fn candidacy_reason(&self, at: usize) -> Text {
        match self.cause(at).map(|cause| self.event_at(cause)) {
            Some(TraceEvent::NewCluster { .. }) => t!(why_election_only_manager),
            Some(TraceEvent::Command { line, .. }) if line.contains("swarm init") => t!(why_election_only_manager),
            _ if self.before(at, |event| matches!(event, TraceEvent::Leads { .. })).is_none() => t!(why_election_first),
            Some(TraceEvent::NodeWanted { .. } | TraceEvent::Command { .. }) => t!(why_election_transfer),
            _ => t!(why_election_timeout),
        }
    }

    /// The earliest time at which a fault can have caused this election. A manager campaigns, or notices a lost quorum,
    /// within two election timeouts.
    fn election_window_start(&self, at: usize) -> Time {
        self.records[at].at - Duration::from_secs(25)
    }

    /// The `swarm init` that a host ran after leaving another swarm.
    fn reinit_record(&self, at: usize, member_host: HostId) -> Option<usize> {
        let left = self.before(at, |event| matches!(event, TraceEvent::Left { host } if *host == member_host))?;
        self.before(
            at,
            |event| matches!(event, TraceEvent::Command { host, line } if *host == member_host && line.contains("swarm init")),
        )
        .filter(|start| left < *start)
    }

    /// The cause of a candidacy: what stopped the previous leader, or separated the two.
    fn cause_of_candidacy(&self, at: usize, member_host: HostId) -> Option<usize> {
        let has_left =
            self.before(at, |event| matches!(event, TraceEvent::Left { host } if *host == member_host)).is_some();
        // Ignore the leaders of other swarms.
        let leadership = (0..at).rev().find(|index| match self.event_at(*index) {
            TraceEvent::Leads { host, .. } => has_left || self.reinit_record(*index, *host).is_none(),
            _ => false,
        })?;
        let TraceEvent::Leads { host: leader, .. } = self.event_at(leadership) else { return None };
        let leader = *leader;
        let ended = self.before(at, |event| match event {
            TraceEvent::NewCluster { host } => *host == member_host,
            TraceEvent::MemberRemoved { peer, .. } => *peer == leader,
            TraceEvent::LeftRaft { host }
            | TraceEvent::Left { host }
            | TraceEvent::SteppedDown { host, .. }
            | TraceEvent::SwarmStopped { host, .. } => *host == leader,
            _ => false,
        });
        // A host that left and created its own swarm never followed that leader.
        if self.reinit_record(at, member_host) > Some(leadership) {
            return None;
        }
        let since = self.election_window_start(at);
        let ended = ended.filter(|index| *index > leadership);
        // A leader that is re-elected after a daemon restart campaigns because of that restart.
        let restart = self.before(
            at,
            |event| matches!(event, TraceEvent::DaemonUp { host } if *host == member_host && member_host == leader),
        );
        let stepped_down = ended.is_some_and(|ended| matches!(self.event_at(ended), TraceEvent::SteppedDown { .. }));
        let restart = restart.filter(|restart| *restart > leadership && !stepped_down);
        ended
            .map(|ended| self.cut_hiding(ended, leader, member_host).unwrap_or(ended))
            .max(restart)
            .or_else(|| self.active_fault(at, since, &between(leader, member_host)))
            .or_else(|| self.disk_fault(at, since, leader))
            .or_else(|| self.timing_fault(at, since, member_host, leader))
    }

    /// The fault behind which a member could not notice what happened to its leader in the record at `at`.
    fn cut_hiding(&self, at: usize, leader: HostId, member: HostId) -> Option<usize> {
        if leader == member || matches!(self.event_at(at), TraceEvent::NewCluster { .. }) {
            return None;
        }
        self.active_fault(at, Time::MAX, &[FaultTarget::Path(leader, member)])
    }

    /// Why there is no leader now: what happened to the last one.
    pub(in crate::observe::why::chain) fn cause_of_no_leader(&self) -> Option<usize> {
        let end = self.records.len();
        let leadership = self.newest(|event| matches!(event, TraceEvent::Leads { .. }))?;
        let leader = self.leader_at(end)?;
        // Only the first event that ended its leadership matters.
        let ended = (leadership..end).find(|index| match self.event_at(*index) {
            TraceEvent::SteppedDown { host, .. }
            | TraceEvent::SwarmStopped { host, .. }
            | TraceEvent::Left { host } => *host == leader,
            _ => false,
        });
        // The host may have recovered without regaining leadership.
        let host_fault = || self.active_fault(end, self.records[leadership].at, &[FaultTarget::Host(leader)]);
        ended.or_else(|| self.halted_by(end, leader)).or_else(host_fault).or(Some(leadership))
    }

    /// The faults that prevent every running manager from reaching a majority. Empty if one can.
    pub(super) fn quorum_faults(&self) -> BTreeSet<usize> {
        let end = self.records.len();
        let mut faults = BTreeSet::new();
        let running = self.running_managers();
        if running.is_empty() {
            let stopped = |host| self.halted_by(end, host).or_else(|| self.swarm_ended(end, host));
            return self
                .members_at(end)
                .iter()
                .filter_map(|member| member.left.or_else(|| stopped(member.host)))
                .collect();
        }
        for member in running {
            if self.majority_lost(end, member, Time::MAX).is_none() {
                return BTreeSet::new();
            }
            faults.extend(self.lost_peers(end, member, Time::MAX));
        }
        faults
    }

    /// Explains why there is no leader, and why no manager can take over.
    pub(in crate::observe::why::chain) fn explain_no_leader(
        &self,
        subject: &Subject,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        // A manager with a full disk stops repeatedly, so report that only once.
        let is_reported = |lost: usize, reported: &[usize]| match self.event_at(lost) {
            TraceEvent::SwarmStopped { host: manager, .. } => reported
                .iter()
                .any(|index| matches!(self.event_at(*index), TraceEvent::SwarmStopped { host, .. } if host == manager)),
            _ => reported.contains(&lost),
        };
        if *subject != Subject::Leader
            && let Some(lost) = self.cause_of_no_leader().filter(|lost| !is_reported(*lost, reported))
        {
            let chain = self.chain(lost);
            out.note(t!(why_no_leader_heading));
            self.render_chain(&chain, out);
            reported.extend(chain);
        }
        let members = self.members_at(self.records.len());
        let (total, is_alone) = (members.len(), members.len() == 1);
        if is_alone && self.running_managers().is_empty() {
            out.note(t!(why_no_other_manager));
            let shrunk =
                self.newest(|event| matches!(event, TraceEvent::MemberRemoved { .. } | TraceEvent::NewCluster { .. }));
            if let Some(shrunk) = shrunk.filter(|shrunk| !reported.contains(shrunk)) {
                self.render_chain(&self.chain(shrunk), out);
            }
        }
        self.explain_pending_election(*subject == Subject::Leader, reported, out);
        let faults = if is_alone { BTreeSet::new() } else { self.quorum_faults() };
        let current = self.world.raft_members();
        let without_peers = current.iter().filter(|manager| {
            !is_alone && manager.is_up() && current.iter().all(|other| other.id == manager.id || !manager.knows(*other))
        });
        let without_peers: Vec<_> = without_peers.filter(|_| self.world.quorum_of(&current).is_lost()).collect();
        if !faults.is_empty() || !without_peers.is_empty() {
            out.note(t!(why_quorum_lost, total, needed = Quorum::majority_of(total)));
            for member in without_peers {
                out.detail(t!(why_member_without_peers, node = member.host.name));
            }
            let stale = members.iter().filter(|member| member.left.is_some());
            for host in stale.map(|member| member.host).collect::<BTreeSet<_>>() {
                let node = self.world.env.name(host);
                if is_demoted(self.world, self.world.host(host)) {
                    out.detail(t!(why_demoted_member, node));
                } else {
                    out.detail(t!(why_stale_member, node));
                }
            }
        }
        for fault in faults {
            let chain = self.chain(fault);
            if chain.last().is_some_and(|root| !reported.contains(root)) {
                self.render_chain(&chain, out);
                reported.extend(chain);
            }
        }
    }

    /// Explains that the leader is halted or has lost its majority, but has not stepped down yet.
    pub(in crate::observe::why::chain) fn explain_stale_leader(
        &self,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        let Some((leader, _)) = WorldView(self.world).leader() else { return };
        let (end, name) = (self.records.len(), self.world.env.name(leader));
        let Some(lost) = self.majority_lost(end, leader, Time::MAX) else { return };
        // If it has kept leading for over a minute, enough messages get through despite the fault.
        if self.world.now() - self.records[lost].at > Duration::from_minutes(1) {
            return;
        }
        let halt = self.halted_by(end, leader);
        out.note(match halt {
            Some(_) if self.running_managers().is_empty() => t!(why_leader_halted, node = name),
            Some(_) => t!(why_leader_halted_unnoticed, node = name),
            None => t!(why_leader_without_quorum, node = name),
        });
        let separated = self.lost_peers(end, leader, Time::MAX).into_iter();
        // If the leader is halted and others can take over, its links do not matter.
        let matters = halt.is_none() || self.running_managers().is_empty();
        let faults: BTreeSet<usize> = separated.filter(|_| matters).chain(halt).collect();
        for fault in faults {
            self.render_chain(&self.chain(fault), out);
            reported.push(fault);
        }
    }

    /// Reports running managers that do not know the leader because they are cut off from it.
    pub(in crate::observe::why::chain) fn explain_isolated_managers(&self, reported: &[usize], out: &mut Explanation) {
        let Some((leader, manager)) = WorldView(self.world).leader() else { return };
        let end = self.records.len();
        let leaders = several_leaders(self.world);
        let has_successor = leaders.is_some() && taking_over(self.world).is_some();
        out.extend(leaders.map(Line::Note));
        for member in self.world.raft_members().into_iter().filter(|member| member.host.id != leader) {
            let (host, running) = (member.host, member.manager().filter(|_| member.is_up()));
            // A manager in a newer term may already have voted for the successor.
            let is_ahead = running.is_some_and(|peer| peer.raft.term() > manager.raft.term()) && has_successor;
            let is_unaware = running.is_some_and(|peer| peer.raft.leader() != manager.raft.id()) && !is_ahead;
            let cut = self.active_fault(end, Time::MAX, &between(leader, host.id)).filter(|_| is_unaware);
            if let Some(cut) = cut {
                let (peer, leader) = (&host.name, self.world.env.name(leader));
                out.note(t!(why_manager_isolated, node = peer, leader));
                if !reported.contains(&cut) {
                    self.render_chain(&self.chain(cut), out);
                }
            }
        }
    }

    pub(in crate::observe::why::chain) fn cause_of_membership_change(&self, at: usize) -> Option<usize> {
        match self.event_at(at) {
            TraceEvent::Reachable { host, peer, active: true } => {
                let newest = self.before(at, |event| match event {
                    TraceEvent::MemberAdded { peer: added, .. } => added == peer,
                    TraceEvent::Leads { host: leader, .. } => leader == host,
                    _ => false,
                });
                newest.max(self.last_repair(at, &between(*host, *peer)))
            }
            TraceEvent::Reachable { host, peer, active: false } => {
                let left = self.before(at, |event| match event {
                    TraceEvent::Left { host } | TraceEvent::SwarmStopped { host, .. } => host == peer,
                    _ => false,
                });
                let up = self.before(at, |event| matches!(event, TraceEvent::DaemonUp { host } if host == peer));
                let left = left.filter(|left| up.is_none_or(|up| up < *left));
                let since = self.election_window_start(at);
                let separated = || self.active_fault(at, since, &between(*host, *peer));
                // A peer is marked unreachable when sending to it fails, so that direction comes first.
                let outbound = || self.active_fault(at, since, &towards(*host, *peer));
                left.or_else(outbound).or_else(separated).or_else(|| self.timing_fault(at, since, *host, *peer))
            }
            TraceEvent::LeftRaft { host } => {
                self.before(at, |event| matches!(event, TraceEvent::MemberRemoved { peer, .. } if peer == host))
            }
            TraceEvent::Certified { host, role: Role::Worker } => {
                self.before(at, |event| matches!(event, TraceEvent::LeftRaft { host: other } if other == host))
            }
            TraceEvent::MemberAdded { peer, .. } => {
                let certified = self.before(
                    at,
                    |event| matches!(event, TraceEvent::Certified { host, role: Role::Manager } if host == peer),
                );
                certified.or_else(|| self.role_command(at, *peer)).or_else(|| self.readmission_cause(at))
            }
            TraceEvent::Certified { host: peer, role: Role::Manager } | TraceEvent::MemberRemoved { peer, .. } => {
                self.role_command(at, *peer)
            }
            _ => None,
        }
    }

    /// For a former manager that is re-added after `--force-new-cluster`, the repair that reconnected it, or else the
    /// new cluster's creation.
    pub(in crate::observe::why::chain) fn readmission_cause(&self, at: usize) -> Option<usize> {
        let TraceEvent::MemberAdded { peer, .. } = self.event_at(at) else { return None };
        let start = self.before(at, |event| matches!(event, TraceEvent::NewCluster { .. }))?;
        let TraceEvent::NewCluster { host } = self.event_at(start) else { return None };
        if host == peer || !self.managers_at(start).contains(peer) {
            return None;
        }
        Some(self.last_repair(at, &between(*host, *peer)).filter(|repair| start < *repair).unwrap_or(start))
    }

    /// The command that changed a node's role, removed it or joined it.
    fn role_command(&self, at: usize, host: HostId) -> Option<usize> {
        let name = self.world.env.name(host);
        let role_change = self.before(at, |event| match event {
            TraceEvent::NodeWanted { name: node, change } => node == name && change.has_role(),
            TraceEvent::NodeRemoved { name: node, .. } => node == name,
            _ => false,
        });
        let id = self.world.host(host).disk.node.as_ref().map(|node| node.id.text());
        let textual = || {
            self.before(
                at,
                |event| matches!(event, TraceEvent::Command { line, .. } if changes_role(line, name, id.as_deref())),
            )
        };
        // A join command runs on the joining host itself.
        let joins = || {
            self.before(
                at,
                |event| matches!(event, TraceEvent::Command { host: command_host, line } if *command_host == host && line.contains("swarm join")),
            )
        };
        let is_member = matches!(self.event_at(at), TraceEvent::MemberAdded { .. } | TraceEvent::Certified { .. });
        let joined = joins().filter(|joined| is_member && role_change < Some(*joined));
        joined
            .or_else(|| role_change.and_then(|role_change| self.originating_command(role_change)))
            .or_else(textual)
            .or_else(joins)
    }
}

/// Whether a command line changes this node's role.
fn changes_role(line: &str, node: &str, id: Option<&str>) -> bool {
    let mut words = line.split_whitespace();
    let has_role_word =
        words.any(|word| matches!(word, "promote" | "demote" | "--role" | "join") || word.starts_with("--role="));
    has_role_word && words.any(|word| word == node || id.is_some_and(|id| word.len() >= 4 && id.starts_with(word)))
}
