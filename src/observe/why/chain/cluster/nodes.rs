//! Causes of a node's state and availability, and of its rejection by the scheduler.
//!
//! Source: control-plane.md §7.7 (heartbeats, what a new leader does).

use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::why::base::explanation::{Explanation, Line};
use crate::observe::why::base::history::History;
use crate::observe::why::base::scheduling::RejectedNode;
use crate::observe::why::chain::faults::between;
use crate::observe::why::chain::subject::Subject;
use crate::observe::why::chain::waits_for_node;
use crate::swarm::object::{NodeKey, NodeState, StatusReason};
use crate::swarm::scheduler::Filter;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultTarget};
use std::collections::BTreeSet;

/// Maximum number of nodes to explain. The rest are only counted.
const MAX_NODES: usize = 5;

/// Number of following nodes that are checked for the same cause.
const GROUPING_WINDOW: usize = 12;

impl History<'_> {
    /// The cause of a change in a node's state or its daemon's swarm state.
    pub(in crate::observe::why::chain) fn cause_of_node(&self, at: usize) -> Option<usize> {
        match self.event_at(at) {
            TraceEvent::Node { joined: true, .. } | TraceEvent::Node { availability: Some(_), .. } => {
                self.originating_command(at)
            }
            // A new leader marks all nodes as unknown until they send a heartbeat.
            TraceEvent::Node { reason: StatusReason::LeaderChanged, .. } => {
                self.before(at, |event| matches!(event, TraceEvent::Leads { .. }))
            }
            TraceEvent::Node { name, state: NodeState::Ready, .. } => self.cause_of_recovery(at, name),
            TraceEvent::Node { name, .. } => self.cause_of_heartbeat_loss(at, name),
            TraceEvent::DaemonUp { host } | TraceEvent::NotStarted { host, .. } => {
                let booted = || self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if booted == host));
                self.start_blocker(at).or_else(booted).or_else(|| self.record_of_cause(at))
            }
            TraceEvent::SwarmStopped { host, .. } => self
                .active_fault(at, self.records[at].at, &[FaultTarget::DiskSpace(*host)])
                .or_else(|| self.record_of_cause(at)),
            _ => None,
        }
    }

    /// The heartbeat timeout, plus a margin.
    fn heartbeat_timeout(&self) -> Duration {
        self.world.env.settings.heartbeat_period * 3 + Duration::from_secs(3)
    }

    /// Why a node's heartbeats stopped.
    fn cause_of_heartbeat_loss(&self, at: usize, name: &str) -> Option<usize> {
        let host = self.world.host_named(name)?;
        let key = match self.event_at(at) {
            TraceEvent::Node { node, .. } => Some(*node),
            _ => None,
        };
        let is_state_change = |event: &TraceEvent, predicate: &dyn Fn(NodeState) -> bool| match event {
            TraceEvent::Node { name: other, node, state, availability: None, .. } => {
                **other == *name && key.is_none_or(|key| key == *node) && predicate(*state)
            }
            _ => false,
        };
        let ready = self.before(at, |event| is_state_change(event, &|state| state == NodeState::Ready));
        let unknown = self.before(at, |event| is_state_change(event, &|state| state == NodeState::Unknown));
        let unknown = unknown.filter(|unknown| ready.is_none_or(|ready| ready < *unknown));
        // A new leader allows more time for nodes in the unknown state.
        let since = unknown.map_or(self.records[at].at - self.heartbeat_timeout(), |unknown| self.records[unknown].at);
        // A host that leaves and rejoins is a different node.
        let joined =
            |key| self.before(at, |event| matches!(event, TraceEvent::Node { node, joined: true, .. } if *node == key));
        let since_join = ready.or_else(|| joined(key?)).unwrap_or(at);
        let left = (since_join..at)
            .find(|index| matches!(self.event_at(*index), TraceEvent::Left { host: key } if *key == host));
        left.or_else(|| self.swarm_ended(at, host).filter(|ended| ready.is_none_or(|ready| ready < *ended)))
            .or_else(|| self.heartbeat_fault(at, host, since))
            .or(unknown)
            .or_else(|| self.failed_relay(at, host, since))
    }

    /// The fault behind the last packet that a node lost. It had a path to the leader, but tried other managers first.
    fn failed_relay(&self, at: usize, host: HostId, since: Time) -> Option<usize> {
        let mut recent = (0..at).rev().take_while(|index| self.records[*index].at >= since);
        recent.find_map(|index| match *self.event_at(index) {
            TraceEvent::Dropped { from, to } if from == host || to == host => {
                self.active_fault(index, self.records[index].at, &between(from, to))
            }
            _ => None,
        })
    }

    /// Why a running daemon has no active swarm: it left, or the swarm failed to start or stopped.
    pub(in crate::observe::why::chain) fn swarm_ended(&self, at: usize, target: HostId) -> Option<usize> {
        let name = self.world.env.name(target);
        let newest = self.before(at, |event| match event {
            TraceEvent::Left { host }
            | TraceEvent::SwarmStopped { host, .. }
            | TraceEvent::NotStarted { host, .. }
            | TraceEvent::DaemonUp { host } => *host == target,
            // The node was unlocked or has rejoined.
            TraceEvent::Reachable { peer, active: true, .. } => *peer == target,
            TraceEvent::Node { name: other, state: NodeState::Ready, .. } => other == name,
            _ => false,
        });
        newest.filter(|newest| {
            matches!(
                self.event_at(*newest),
                TraceEvent::Left { .. } | TraceEvent::SwarmStopped { .. } | TraceEvent::NotStarted { .. }
            )
        })
    }

    /// The join record and key of the node that currently has this name. Rejoining creates a new node.
    fn join_record(&self, at: usize, node_name: &str) -> Option<(usize, NodeKey)> {
        let index = self
            .before(at, |event| matches!(event, TraceEvent::Node { name, joined: true, .. } if **name == *node_name))?;
        match self.event_at(index) {
            TraceEvent::Node { node, .. } => Some((index, *node)),
            _ => None,
        }
    }

    /// The removal record of a node that has not rejoined.
    pub(in crate::observe::why::chain) fn removal_record(&self, at: usize, node_name: &str) -> Option<usize> {
        let key = self.join_record(at, node_name).map(|(_, key)| key);
        self.before(at, |event| {
            matches!(event, TraceEvent::NodeRemoved { node, name } if **name == *node_name && key.is_none_or(|key| key == *node))
        })
    }

    /// For a host that has rejoined, the newest record of its current node.
    pub(in crate::observe::why) fn joined_again(&self, node_name: &str) -> Option<usize> {
        let (index, key) = self.join_record(self.records.len(), node_name)?;
        self.join_record(index, node_name)?;
        self.newest(|event| matches!(event, TraceEvent::Node { node, .. } if *node == key))
    }

    /// For a pending task, explains the removal of any node that its predecessors ran on.
    pub(in crate::observe::why::chain) fn explain_removed_nodes(
        &self,
        subject: &Subject,
        reported: &[usize],
        out: &mut Explanation,
    ) {
        let is_subject = |event: &TraceEvent| Subject::of_task(event).as_ref() == Some(subject);
        let is_pending = self.newest(is_subject).is_some_and(|newest| waits_for_node(self.event_at(newest)));
        if !is_pending {
            return;
        }
        let former_nodes =
            self.records.iter().filter(|record| is_subject(&record.what)).filter_map(|record| match &record.what {
                TraceEvent::Task { node, .. } => node.as_deref(),
                _ => None,
            });
        for node in former_nodes.collect::<BTreeSet<_>>() {
            if let Some(removed) =
                self.removal_record(self.records.len(), node).filter(|removed| !reported.contains(removed))
            {
                out.note(t!(why_former_node_heading, node));
                self.render_chain(&self.chain(removed), out);
            }
        }
    }

    /// The record that marked a node as not ready, if it still is.
    pub(in crate::observe::why::chain) fn down_record(&self, at: usize, node_name: &str) -> Option<usize> {
        let key = self.join_record(at, node_name).map(|(_, key)| key);
        let is_current = |node: &NodeKey| key.is_none_or(|key| key == *node);
        let newest = self.before(at, |event| match event {
            TraceEvent::Node { node, name, availability, joined, .. } => {
                **name == *node_name && is_current(node) && (*joined || availability.is_none())
            }
            TraceEvent::NodeRemoved { node, name } => **name == *node_name && is_current(node),
            _ => false,
        })?;
        let is_lost = |event: &TraceEvent| matches!(event, TraceEvent::Node { state, joined: false, .. } if *state != NodeState::Ready);
        is_lost(self.event_at(newest)).then_some(newest)
    }

    /// What keeps a lost node down, if that differs from the original cause.
    fn ongoing_cause(&self, at: usize, node: &str) -> Option<usize> {
        let host = self.world.host_named(node)?;
        let original_chain = self.chain(self.down_record(at, node)?);
        let blocker = self
            .halted_by(at, host)
            .or_else(|| self.swarm_ended(at, host))
            .or_else(|| self.cut_off(at, host, Time::MAX));
        // A manager with a full disk stops repeatedly for the same root cause.
        let is_new = |blocker: &usize| self.chain(*blocker).last().is_some_and(|root| !original_chain.contains(root));
        blocker.filter(is_new)
    }

    /// Explains what still keeps a node down, or that it can reconnect, and any change of its availability.
    pub(in crate::observe::why::chain) fn explain_absence(
        &self,
        node: &str,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
        let end = self.records.len();
        if let Some(lost) = self.down_record(end, node) {
            let host = self.world.host_named(node);
            let reconnection = || {
                let reconnected =
                    host.and_then(|host| self.reconnected_by(end, host).max(self.disk_space_repair(end, host)));
                reconnected.filter(|repair| *repair > lost)
            };
            if let Some(host) = host.filter(|host| self.swarm_ended(end, *host).is_some()) {
                self.explain_failed_rejoin(host, reported, out);
            }
            if let Some(blocker) = self.ongoing_cause(end, node) {
                if !reported.contains(&blocker) {
                    out.note(t!(why_still_down_heading, node));
                    let chain = self.chain(blocker);
                    self.render_chain(&chain, out);
                    reported.extend(chain);
                }
            } else if let Some(repair) = reconnection() {
                let active_fault = host.and_then(|host| self.cut_off(end, host, Time::MAX));
                if let Some(text) = active_fault.and_then(|fault| self.fault_command(fault)) {
                    out.note(t!(why_cannot_reconnect, node, command = text));
                } else {
                    out.extend(
                        host.and_then(|host| self.tcp_backoff_notes(Some(host)).into_iter().next()).map(Line::Note),
                    );
                    out.note(t!(why_can_reconnect, node));
                    self.render_chain(&self.chain(repair), out);
                }
            } else {
                out.extend(host.and_then(|host| self.agent_reconnecting_note(host)).map(Line::Note));
            }
            out.extend(host.and_then(|host| self.clock_corrected_note(host)).map(Line::Note));
        } else if let Some(halt) = self.world.host_named(node).and_then(|host| self.halted_by(end, host))
            && !reported.contains(&halt)
        {
            out.note(t!(why_daemon_halted, node));
            self.render_chain(&[halt], out);
            reported.push(halt);
        }
        self.explain_availability(node, reported, out);
    }

    /// Explains the command that drained or paused a node.
    pub(in crate::observe::why::chain) fn explain_availability(
        &self,
        node: &str,
        reported: &[usize],
        out: &mut Explanation,
    ) {
        let set = self.newest(|event| match event {
            TraceEvent::Node { name, availability: Some(_), .. } => **name == *node,
            _ => false,
        });
        if let Some(set) = set.filter(|set| !reported.contains(set))
            && let TraceEvent::Node { availability: Some(availability @ ("drain" | "pause")), joined: false, .. } =
                self.event_at(set)
        {
            let label = if *availability == "drain" { "drained" } else { "paused" };
            out.note(t!(why_availability_heading, node, availability = label));
            self.render_chain(&self.chain(set), out);
        }
    }

    /// Why a node became ready: a repair, a new leader, its daemon's start, or its join.
    fn cause_of_recovery(&self, at: usize, name: &str) -> Option<usize> {
        let host = self.world.host_named(name)?;
        let last_node_record = |predicate: &dyn Fn(NodeState, bool) -> bool| {
            self.before(at, |event| match event {
                TraceEvent::Node { name: other, state, joined, .. } => **other == *name && predicate(*state, *joined),
                _ => false,
            })
        };
        let joined = last_node_record(&|_, joined| joined);
        let lost = last_node_record(&|state, joined| matches!(state, NodeState::Down | NodeState::Unknown) && !joined);
        let lost = lost.filter(|lost| joined.is_none_or(|joined| joined < *lost));
        let cause = lost.and_then(|lost| self.cause(lost));
        // A new leader may mark a node as down before its first heartbeat. Changes that the old leader could not commit
        // are not in the trace.
        let ready = last_node_record(&|state, _| state == NodeState::Ready);
        let last_ready = ready.filter(|ready| joined.is_none_or(|joined| joined < *ready));
        let since = cause.or(lost).or(last_ready).or(joined).unwrap_or(0);
        let leader = match (lost, last_ready) {
            (Some(lost), _) => std::iter::successors(Some(lost), |index| self.cause(*index))
                .take_while(|index| !self.is_fault(*index))
                .take(3)
                .find(|index| matches!(self.event_at(*index), TraceEvent::Leads { .. })),
            (None, Some(last_ready)) => {
                self.before(at, |event| matches!(event, TraceEvent::Leads { .. })).filter(|leads| *leads > last_ready)
            }
            (None, None) => None,
        };
        let up = self.before(at, |event| matches!(event, TraceEvent::DaemonUp { host: other } if *other == host));
        let reconnected =
            self.reconnected_by(at, host).max(self.disk_space_repair(at, host)).filter(|repair| *repair > since);
        // A locked manager returns when it is unlocked.
        let unlocks = |event: &TraceEvent| matches!(event, TraceEvent::Command { host: command_host, line } if *command_host == host && line.contains("swarm unlock") && !line.contains("unlock-key"));
        let unlocked = self.before(at, unlocks).filter(|unlock| *unlock > since);
        // If the fault is still active, heartbeats get through intermittently.
        let active_fault = cause.filter(|cause| self.is_fault(*cause));
        let new_leader = || lost.and_then(|lost| self.reachable_new_leader(at, lost, host));
        let recovery =
            reconnected.max(leader).max(unlocked).or_else(|| up.filter(|up| *up > since)).or_else(new_leader);
        recovery.or(active_fault).or(lost).or(joined)
    }

    /// For a node lost under an earlier leader, the current leader's election, if the node can reach it.
    fn reachable_new_leader(&self, at: usize, lost: usize, host: HostId) -> Option<usize> {
        let newer = self.before(at, |event| matches!(event, TraceEvent::Leads { .. })).filter(|leads| *leads > lost)?;
        self.heartbeat_fault(at, host, Time::MAX).is_none().then_some(newer)
    }

    /// Explains the state of the rejected nodes at time `until` (default: now), skipping the records in `reported`.
    pub(in crate::observe::why::chain) fn explain_rejected_nodes<'s>(
        &self,
        rejected: impl Iterator<Item = &'s RejectedNode>,
        until: Option<Time>,
        reported: &[usize],
        out: &mut Explanation,
    ) {
        let end = until.map_or(self.records.len(), |until| self.records.partition_point(|record| record.at <= until));
        let rejected: Vec<&RejectedNode> = rejected.collect();
        let (mut explained, mut more) = (0, 0);
        let mut unexplained_keys: Vec<&str> = Vec::new();
        let mut seen: BTreeSet<usize> = BTreeSet::new();
        let mut grouped: BTreeSet<&str> = BTreeSet::new();
        for (index, node) in rejected.iter().enumerate() {
            if grouped.contains(&*node.node) {
                continue;
            }
            if explained == MAX_NODES {
                more += u32::from(node.filter == Filter::Ready);
                continue;
            }
            let chains = self.rejection_chains(node, end, until.is_none(), reported);
            if chains.is_empty() {
                unexplained_keys.extend(node.constraint.as_deref().filter(|key| !unexplained_keys.contains(key)));
                continue;
            }
            explained += 1;
            // Group nodes that have the same cause.
            let same_cause = rejected[index + 1..].iter().take(GROUPING_WINDOW).filter(|other| {
                let other_chains = self.rejection_chains(other, end, until.is_none(), reported);
                let same = |(first, other): (&Vec<usize>, &Vec<usize>)| first.len() > 1 && first[1..] == other[1..];
                other.filter == node.filter
                    && chains.len() == other_chains.len()
                    && chains.iter().zip(&other_chains).all(same)
            });
            let same_cause: Vec<&str> = same_cause.map(|other| &*other.node).collect();
            grouped.extend(&same_cause);
            let names = [&[&*node.node], &same_cause[..]].concat();
            let (nodes, count) = (names.join(", "), names.len());
            out.note(match (node.filter, until) {
                (Filter::Ready, None) => t!(why_unavailable_heading, nodes, count),
                (Filter::Ready, Some(_)) => t!(why_was_unavailable_heading, nodes, count),
                (_, None) => t!(why_constraint_heading, nodes, count),
                (_, Some(_)) => t!(why_past_constraint_heading, nodes, count),
            });
            for mut chain in chains {
                // Report a shared cause only once.
                let fresh = chain.iter().position(|index| seen.contains(index)).unwrap_or(chain.len()).max(1);
                let root = chain.last().copied().filter(|_| fresh < chain.len());
                chain.truncate(fresh);
                self.render_chain(&chain, out);
                if let Some(root) = root {
                    let text = t!(why_because, event = t!(why_as_above, event = self.describe_record(root).0));
                    out.extend([Line::Link { at: self.records[root].at, text }]);
                }
                seen.extend(chain);
            }
        }
        if more > 0 {
            out.note(t!(why_more_unavailable, count = more));
        }
        // Hints are only useful while the task is pending.
        for key in unexplained_keys.into_iter().filter(|_| until.is_none()) {
            out.note(t!(why_constraint_hint, key, hint = constraint_hint(key)));
        }
        out.extend(capacity_note(&rejected).filter(|_| until.is_none()).map(Line::Note));
        // Resource holders matter only while the task is pending.
        let lacking = rejected.iter().filter(|_| until.is_none());
        let mut holders: Vec<&str> = lacking.flat_map(|node| node.held_by.iter().map(|name| &**name)).collect();
        holders.sort_unstable();
        holders.dedup();
        for holder in holders.into_iter().take(MAX_NODES) {
            let held = rejected.iter().filter(|node| node.held_by.iter().any(|name| **name == *holder));
            let resource = if held.clone().all(|node| node.filter == Filter::HostPort) { "port" } else { "resources" };
            let mut origins: BTreeSet<usize> =
                held.flat_map(|node| self.placement_origins(end, holder, &node.node, node.filter)).collect();
            origins.retain(|index| !reported.contains(index));
            if !origins.is_empty() {
                out.note(t!(why_holder_heading, service = holder, resource));
            }
            for index in origins.into_iter().take(MAX_NODES) {
                self.render_chain(&self.chain(index), out);
            }
        }
    }

    /// The causal chains of a rejected node's state, except those in `reported`. For a past decision, only the ends of
    /// each chain are kept.
    fn rejection_chains(&self, node: &RejectedNode, end: usize, now: bool, reported: &[usize]) -> Vec<Vec<usize>> {
        let records = self.rejection_records(node, end, now).into_iter().filter(|index| !reported.contains(index));
        let chains = records.map(|index| {
            let chain = self.chain(index);
            if now {
                return chain;
            }
            let election = chain.iter().copied().find(|at| matches!(self.event_at(*at), TraceEvent::Leads { .. }));
            // A node that a new leader marked as unknown may have been down before.
            let earlier_fault = election
                .and_then(|_| self.ongoing_cause(end, &node.node))
                .filter(|earlier_fault| *earlier_fault < index);
            let root = if earlier_fault.is_some() { earlier_fault } else { chain.last().copied() };
            let mut ends: Vec<usize> =
                [Some(index), election.filter(|_| earlier_fault.is_none()), root].into_iter().flatten().collect();
            ends.dedup();
            ends
        });
        chains.collect()
    }

    /// The records that put a node in its rejected state. Empty if it was always so, or if the records have expired.
    fn rejection_records(&self, node: &RejectedNode, end: usize, now: bool) -> Vec<usize> {
        let is_node = |name: &str| *name == *node.node;
        let index = match node.filter {
            Filter::Ready => {
                let drained = node.unavailable.then(|| {
                    self.before(end, |event| match event {
                        TraceEvent::Node { name, availability: Some(_), joined: false, .. } => is_node(name),
                        _ => false,
                    })
                });
                let cut_off = || self.cut_off(end, self.world.host_named(&node.node)?, Time::MAX);
                let down = node.unheard.then(|| self.down_record(end, &node.node).or_else(cut_off));
                let ongoing = (node.unheard && now).then(|| self.ongoing_cause(end, &node.node));
                return [drained, down, ongoing].into_iter().flatten().flatten().collect();
            }
            Filter::Constraint => node.constraint.as_ref().and_then(|key| {
                self.before(end, |event| match event {
                    TraceEvent::NodeWanted { name, change } => is_node(name) && change.affects_constraint(key),
                    _ => false,
                })
            }),
            _ => None,
        };
        index.into_iter().collect()
    }
}

/// Reports a reservation that exceeds the nodes' total capacity, so that waiting cannot help.
fn capacity_note(rejected: &[&RejectedNode]) -> Option<Text> {
    let lacking = rejected.iter().filter(|node| node.filter == Filter::Resource);
    let names: Vec<&str> = lacking.clone().filter(|node| node.too_small).map(|node| &*node.node).collect();
    if names.is_empty() || names.len() < lacking.count() {
        return None;
    }
    let others = rejected.iter().any(|node| node.filter != Filter::Resource);
    Some(if others {
        t!(why_exceeds_nodes, nodes = names.join(", "), count = names.len())
    } else {
        t!(why_exceeds_every_node)
    })
}

/// A hint on where a constraint key's value comes from.
fn constraint_hint(key: &str) -> Text {
    match key.to_ascii_lowercase().as_str() {
        "node.role" => t!(why_hint_role),
        "node.hostname" => t!(why_hint_hostname),
        "node.id" => t!(why_hint_id),
        "node.ip" => t!(why_hint_ip),
        "node.platform.os" | "node.platform.arch" => {
            t!(why_hint_platform)
        }
        key if key.starts_with("engine.labels.") => {
            t!(why_hint_engine_label)
        }
        key if key.starts_with("node.labels.") => t!(why_hint_node_label),
        _ => t!(why_hint_unknown),
    }
}
