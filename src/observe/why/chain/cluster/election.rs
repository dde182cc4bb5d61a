//! Explains why a quorum has not elected a leader yet, and why a healthy worker has not reconnected yet.
//!
//! This module inspects the members' current state rather than the trace.
//!
//! Source: raft-and-security.md §2 (votes), §8 (how an agent chooses a manager).

use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::net::HostId;
use crate::observe::WorldView;
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::observe::why::chain::faults::between;
use crate::raft::Role;
use crate::swarm::manager::Manager;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Host, World};
use std::collections::BTreeSet;

/// The members that are leaders in Raft, with their terms, the oldest first. The newest may not have taken over yet.
fn leaders(world: &World) -> Vec<(u64, &Host)> {
    let nodes = world.raft_members().into_iter().filter_map(|member| Some((&member.manager()?.raft, member.host)));
    let leading = nodes.filter(|(raft, _)| raft.role() == Role::Leader);
    let mut leaders = Vec::from_iter(leading.map(|(raft, host)| (raft.term(), host)));
    leaders.sort_by_key(|(term, _)| *term);
    leaders
}

/// Names the leaders with their terms, if an old one has not noticed its successor.
pub(in crate::observe::why) fn several_leaders(world: &World) -> Option<Text> {
    let all = leaders(world);
    let [_, .., (_, newest)] = all[..] else { return None };
    let each = Vec::from_iter(all.iter().map(|(term, host)| t!(leader_in_term, node = host.name, term)));
    Some(t!(cause_several_leaders, leaders = Text::list(&each), node = newest.name))
}

/// Names the winner of an election, until it has applied its log and started to manage the swarm.
pub(in crate::observe::why) fn taking_over(world: &World) -> Option<Text> {
    let (term, host) = leaders(world).pop()?;
    let has_taken_over = host.manager.as_ref().is_some_and(Manager::leads);
    (!has_taken_over).then(|| t!(cause_taking_over, node = host.name, term))
}

impl History<'_> {
    /// Explains why there is no leader yet although a quorum is available, after failed elections or a recent repair.
    pub(super) fn explain_pending_election(&self, about_leader: bool, reported: &[usize], out: &mut Explanation) {
        let (end, quorum) = (self.records.len(), self.world.quorum());
        if !quorum.is_available() {
            return;
        }
        if let Some(winner) = taking_over(self.world) {
            return out.note(winner);
        }
        if self.world.election_waits_for_tcp() {
            out.note(t!(cause_election_waits));
            return self.tcp_backoff_notes(None).into_iter().take(1).for_each(|note| out.detail(note));
        }
        let electable =
            self.running_managers().into_iter().filter(|member| self.majority_lost(end, *member, Time::MAX).is_none());
        let electable: Vec<HostId> = electable.collect();
        let repairs = self.quorum_repairs(&electable, reported);
        let electable: Vec<(HostId, &Manager)> = electable
            .into_iter()
            .filter_map(|member| Some((member, self.world.host(member).manager.as_ref()?)))
            .collect();
        let lost = self
            .newest(|event| matches!(event, TraceEvent::Leads { .. } | TraceEvent::SteppedDown { .. }))
            .unwrap_or(0);
        let has_campaigned = |member: HostId| {
            let asks =
                |index: usize| matches!(self.event_at(index), TraceEvent::Candidate { host, .. } if *host == member);
            (lost..end).any(asks)
        };
        if repairs.is_empty() && !(about_leader && electable.iter().any(|(member, _)| has_campaigned(*member))) {
            return;
        }
        out.note(t!(why_election_pending));
        for repair in repairs {
            if let Some(text) = self.fault_command(repair) {
                out.event(self.records[repair].at, t!(why_quorum_since, command = text));
            }
        }
        let majority = quorum.needed();
        let log = |manager: &Manager| (manager.raft.last_term(), manager.raft.last_index());
        let mut next: Option<(Duration, HostId)> = None;
        for (member, manager) in &electable {
            let more_recent: Vec<&(HostId, &Manager)> =
                electable.iter().filter(|(_, other)| log(other) > log(manager)).collect();
            if electable.len() - more_recent.len() >= majority {
                let ticks_left = manager.raft.randomized_timeout().saturating_sub(manager.raft.election_elapsed());
                let asks = self.world.env.settings.tick * i64::from(ticks_left.max(1));
                next = next.into_iter().chain([(asks, *member)]).min();
            } else if let Some((other, newer)) = more_recent.first() {
                let (name, other) = (self.world.env.name(*member), self.world.env.name(*other));
                out.detail(t!(
                    why_log_behind,
                    node = name,
                    index = manager.raft.last_index(),
                    other,
                    other_index = newer.raft.last_index()
                ));
            }
        }
        if let Some((asks, member)) = next {
            let name = self.world.env.name(member);
            let term = |host: HostId| self.world.host(host).manager.as_ref().map(|manager| manager.raft.term());
            let has_stale_term = electable.iter().any(|(other, _)| term(*other) > term(member).map(|term| term + 1));
            let stale_note = if has_stale_term { t!(why_stale_term) } else { Text::default() };
            out.detail(t!(why_next_candidate, node = name, timeout = asks, stale = stale_note));
        }
    }

    /// Describes the connections between managers (all, or those of `host`) that wait for TCP, longest wait first.
    pub(super) fn tcp_backoff_notes(&self, host: Option<HostId>) -> Vec<Text> {
        let waits =
            self.world.blocking_backoffs().into_iter().filter(|wait| host.is_none_or(|host| wait.involves(host)));
        waits
            .map(|wait| t!(cause_tcp_backoff, from = wait.from.name, to = wait.to.name, seconds = wait.seconds))
            .collect()
    }

    /// The repairs that reconnected the electable managers after the last reported fault.
    fn quorum_repairs(&self, electable: &[HostId], reported: &[usize]) -> BTreeSet<usize> {
        let Some(lost) = reported.iter().copied().filter(|index| self.is_fault(*index)).max() else {
            return BTreeSet::new();
        };
        let pairs = electable.iter().flat_map(|member| electable.iter().map(|other| between(*member, *other)));
        pairs
            .filter_map(|targets| self.last_repair(self.records.len(), &targets))
            .filter(|repair| *repair > lost)
            .collect()
    }

    /// Explains that a node is still down because its agent is trying unreachable managers.
    pub(super) fn agent_reconnecting_note(&self, host: HostId) -> Option<Text> {
        let (leader, _) = WorldView(self.world).leader()?;
        let agent = self.world.host(host).agent.as_ref().filter(|agent| agent.manager().is_none())?;
        let (end, env) = (self.records.len(), &self.world.env);
        let is_usable = |manager: HostId| {
            let member = self.managers_at(end).contains(&manager);
            member && self.active_fault(end, Time::MAX, &between(host, manager)).is_none()
        };
        // A manager's agent connects only to its local manager.
        if self.managers_at(end).contains(&host) || !is_usable(leader) || self.cut_off(end, host, Time::MAX).is_some() {
            return None;
        }
        let remotes: Vec<HostId> = agent.remotes.managers().map(|(_, manager)| manager).collect();
        let unreachable: Vec<&str> =
            remotes.iter().filter(|other| !is_usable(**other)).map(|other| &**env.name(*other)).collect();
        (remotes.contains(&leader) && !unreachable.is_empty()).then(|| {
            let managers = unreachable
                .iter()
                .map(ToText::to_text)
                .reduce(|rest, last| t!(list_and, rest, last))
                .unwrap_or_default();
            t!(why_agent_reconnecting, node = env.name(host), managers)
        })
    }
}
