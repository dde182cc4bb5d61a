//! Explains why a quorum has not elected a leader yet, and why a healthy worker has not reconnected yet.
//!
//! This module inspects the members' current state rather than the trace.
//!
//! Source: raft-and-security.md §2 (votes), §8 (how an agent chooses a manager).

use super::History;
use super::explanation::Explanation;
use super::faults::between;
use crate::engine::{Duration, Time};
use crate::i18n::{Text, ToText, t};
use crate::net::HostId;
use crate::observe::Observed;
use crate::swarm::manager::Manager;
use crate::swarm::world::record::What;
use std::collections::BTreeSet;

impl History<'_> {
    /// Explains why there is no leader yet although a quorum is available, after failed elections or a recent repair.
    pub(super) fn tell_vain_elections(&self, asks_for_leader: bool, told: &[usize], out: &mut Explanation) {
        let (end, quorum) = (self.records.len(), self.world.quorum());
        if !quorum.is_available() {
            return;
        }
        let able = self.running_managers().into_iter().filter(|own| self.majority_lost(end, *own, Time::MAX).is_none());
        let able: Vec<HostId> = able.collect();
        let back = self.back_since(&able, told);
        let able: Vec<(HostId, &Manager)> =
            able.into_iter().filter_map(|own| Some((own, self.world.host(own).manager.as_ref()?))).collect();
        let lost = self.newest(|what| matches!(what, What::Leads { .. } | What::SteppedDown { .. })).unwrap_or(0);
        let asked = |own: HostId| {
            let asks = |place: usize| matches!(self.what(place), What::Candidate { host, .. } if *host == own);
            (lost..end).any(asks)
        };
        if back.is_empty() && !(asks_for_leader && able.iter().any(|(own, _)| asked(*own))) {
            return;
        }
        out.note(t!(why_election_pending));
        for repair in back {
            if let What::Fault { text, .. } = self.what(repair) {
                out.event(self.records[repair].at, t!(why_quorum_since, command = text));
            }
        }
        let majority = quorum.needed();
        let log = |manager: &Manager| (manager.raft.last_term(), manager.raft.last_index());
        let mut next: Option<(Duration, HostId)> = None;
        for (own, manager) in &able {
            let longer: Vec<&(HostId, &Manager)> = able.iter().filter(|(_, other)| log(other) > log(manager)).collect();
            if able.len() - longer.len() >= majority {
                let silent = manager.raft.randomized_timeout().saturating_sub(manager.raft.election_elapsed());
                let asks = self.world.env.settings.tick * i64::from(silent.max(1));
                next = next.into_iter().chain([(asks, *own)]).min();
            } else if let Some((other, newer)) = longer.first() {
                let (name, other) = (self.world.env.name(*own), self.world.env.name(*other));
                out.detail(t!(
                    why_log_behind,
                    node = name,
                    index = manager.raft.last_index(),
                    other,
                    other_index = newer.raft.last_index()
                ));
            }
        }
        if let Some((asks, own)) = next {
            let name = self.world.env.name(own);
            let term = |host: HostId| self.world.host(host).manager.as_ref().map(|manager| manager.raft.term());
            let is_old = able.iter().any(|(other, _)| term(*other) > term(own).map(|term| term + 1));
            let old = if is_old { t!(why_stale_term) } else { Text::default() };
            out.detail(t!(why_next_candidate, node = name, timeout = asks, stale = old));
        }
    }

    /// The repairs that reconnected the electable managers after the last reported fault.
    fn back_since(&self, able: &[HostId], told: &[usize]) -> BTreeSet<usize> {
        let Some(lost) = told.iter().copied().filter(|place| self.fault(*place).is_some()).max() else {
            return BTreeSet::new();
        };
        let pairs = able.iter().flat_map(|own| able.iter().map(|other| between(*own, *other)));
        pairs.filter_map(|parts| self.mended(self.records.len(), &parts)).filter(|repair| *repair > lost).collect()
    }

    /// Explains that a node is still down because its agent is trying unreachable managers.
    pub(super) fn still_tries(&self, host: HostId) -> Option<Text> {
        let (leader, _) = Observed(self.world).leader()?;
        let agent = self.world.host(host).agent.as_ref().filter(|agent| agent.manager().is_none())?;
        let (end, env) = (self.records.len(), &self.world.env);
        let serves = |manager: HostId| {
            let member = self.managers_at(end).contains(&manager);
            member && self.broken(end, Time::MAX, &between(host, manager)).is_none()
        };
        // A manager's agent connects only to its local manager.
        if self.managers_at(end).contains(&host) || !serves(leader) || self.cut_off(end, host, Time::MAX).is_some() {
            return None;
        }
        let known: Vec<HostId> = agent.remotes.managers().map(|(_, manager)| manager).collect();
        let silent: Vec<&str> =
            known.iter().filter(|other| !serves(**other)).map(|other| &**env.name(*other)).collect();
        (known.contains(&leader) && !silent.is_empty()).then(|| {
            let managers =
                silent.iter().map(ToText::to_text).reduce(|rest, last| t!(list_and, rest, last)).unwrap_or_default();
            t!(why_agent_reconnecting, node = env.name(host), managers)
        })
    }
}
