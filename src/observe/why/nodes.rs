//! Causes of a node's state and availability, and of its rejection by the scheduler.
//!
//! Source: control-plane.md §7.7 (heartbeats, what a new leader does).

use super::explanation::{Explanation, Line};
use super::faults::Part;
use super::subject::Subject;
use super::{History, Stopped, waits_for_node};
use crate::engine::{Duration, Time};
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::object::{NodeKey, NodeState};
use crate::swarm::scheduler::Filter;
use crate::swarm::world::Fault;
use crate::swarm::world::record::What;
use std::collections::BTreeSet;

/// Maximum number of nodes to explain. The rest are only counted.
const MOST: usize = 5;

/// Number of following nodes that are checked for the same cause.
const ALIKE: usize = 12;

impl History<'_> {
    /// The cause of a change in a node's state or its daemon's swarm state.
    pub(super) fn of_node(&self, at: usize) -> Option<usize> {
        match self.what(at) {
            What::Node { joined: true, .. } | What::Node { availability: Some(_), .. } => self.asked(at),
            // A new leader marks all nodes as unknown until they send a heartbeat.
            What::Node { message, .. } if message.contains("leadership") => {
                self.before(at, |what| matches!(what, What::Leads { .. }))
            }
            What::Node { name, state: NodeState::Ready, .. } => self.returned(at, name),
            What::Node { name, .. } => self.silenced(at, name),
            What::DaemonUp { host } | What::NotStarted { host, .. } => {
                let booted = || self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if booted == host));
                self.keeps_from_starting(at).or_else(booted).or_else(|| self.by_event(at))
            }
            What::SwarmStopped { host, .. } => {
                self.broken(at, self.records[at].at, &[Part::Room(*host)]).or_else(|| self.by_event(at))
            }
            _ => None,
        }
    }

    /// The heartbeat timeout, plus a margin.
    fn patience(&self) -> Duration {
        self.world.env.settings.heartbeat_period * 3 + Duration::from_secs(3)
    }

    /// Why a node's heartbeats stopped.
    fn silenced(&self, at: usize, name: &str) -> Option<usize> {
        let host = self.world.host_named(name)?;
        let own = match self.what(at) {
            What::Node { node, .. } => Some(*node),
            _ => None,
        };
        let of_node = |what: &What, wanted: &dyn Fn(NodeState) -> bool| match what {
            What::Node { name: other, node, state, availability: None, .. } => {
                **other == *name && own.is_none_or(|own| own == *node) && wanted(*state)
            }
            _ => false,
        };
        let ready = self.before(at, |what| of_node(what, &|state| state == NodeState::Ready));
        let unknown = self.before(at, |what| of_node(what, &|state| state == NodeState::Unknown));
        let unknown = unknown.filter(|unknown| ready.is_none_or(|ready| ready < *unknown));
        // A new leader allows more time for nodes in the unknown state.
        let since = unknown.map_or(self.records[at].at - self.patience(), |unknown| self.records[unknown].at);
        // A host that leaves and rejoins is a different node.
        let joined =
            |own| self.before(at, |what| matches!(what, What::Node { node, joined: true, .. } if *node == own));
        let life = ready.or_else(|| joined(own?)).unwrap_or(at);
        let left = (life..at).find(|place| matches!(self.what(*place), What::Left { host: own } if *own == host));
        left.or_else(|| self.swarm_ended(at, host).filter(|ended| ready.is_none_or(|ready| ready < *ended)))
            .or_else(|| self.silenced_by(at, host, since))
            .or(unknown)
    }

    /// Why a running daemon has no active swarm: it left, or the swarm failed to start or stopped.
    pub(super) fn swarm_ended(&self, at: usize, own: HostId) -> Option<usize> {
        let name = self.world.env.name(own);
        let newest = self.before(at, |what| match what {
            What::Left { host }
            | What::SwarmStopped { host, .. }
            | What::NotStarted { host, .. }
            | What::DaemonUp { host } => *host == own,
            // The node was unlocked or has rejoined.
            What::Reachable { peer, active: true, .. } => *peer == own,
            What::Node { name: other, state: NodeState::Ready, .. } => other == name,
            _ => false,
        });
        newest.filter(|newest| {
            matches!(self.what(*newest), What::Left { .. } | What::SwarmStopped { .. } | What::NotStarted { .. })
        })
    }

    /// The join record and key of the node that currently has this name. Rejoining creates a new node.
    fn joined(&self, at: usize, own: &str) -> Option<(usize, NodeKey)> {
        let place = self.before(at, |what| matches!(what, What::Node { name, joined: true, .. } if **name == *own))?;
        match self.what(place) {
            What::Node { node, .. } => Some((place, *node)),
            _ => None,
        }
    }

    /// The removal record of a node that has not rejoined.
    pub(super) fn removed(&self, at: usize, own: &str) -> Option<usize> {
        let key = self.joined(at, own).map(|(_, key)| key);
        self.before(at, |what| {
            matches!(what, What::NodeRemoved { node, name } if **name == *own && key.is_none_or(|key| key == *node))
        })
    }

    /// For a host that has rejoined, the newest record of its current node.
    pub(super) fn joined_again(&self, own: &str) -> Option<usize> {
        let (place, key) = self.joined(self.records.len(), own)?;
        self.joined(place, own)?;
        self.newest(|what| matches!(what, What::Node { node, .. } if *node == key))
    }

    /// For a pending task, explains the removal of any node that its predecessors ran on.
    pub(super) fn tell_removed(&self, subject: &Subject, told: &[usize], out: &mut Explanation) {
        let own = |what: &What| Subject::of_task(what).as_ref() == Some(subject);
        let waits = self.newest(own).is_some_and(|newest| waits_for_node(self.what(newest)));
        if !waits {
            return;
        }
        let was_on = self.records.iter().filter(|record| own(&record.what)).filter_map(|record| match &record.what {
            What::Task { node, .. } => node.as_deref(),
            _ => None,
        });
        for node in was_on.collect::<BTreeSet<_>>() {
            if let Some(removed) = self.removed(self.records.len(), node).filter(|removed| !told.contains(removed)) {
                out.note(t!(why_former_node_heading, node));
                self.tell(&self.chain(removed), out);
            }
        }
    }

    /// The record that marked a node as not ready, if it still is.
    pub(super) fn lost(&self, at: usize, own: &str) -> Option<usize> {
        let key = self.joined(at, own).map(|(_, key)| key);
        let is_own = |node: &NodeKey| key.is_none_or(|key| key == *node);
        let newest = self.before(at, |what| match what {
            What::Node { node, name, availability, joined, .. } => {
                **name == *own && is_own(node) && (*joined || availability.is_none())
            }
            What::NodeRemoved { node, name } => **name == *own && is_own(node),
            _ => false,
        })?;
        let is_lost =
            |what: &What| matches!(what, What::Node { state, joined: false, .. } if *state != NodeState::Ready);
        is_lost(self.what(newest)).then_some(newest)
    }

    /// What keeps a lost node down, if that differs from the original cause.
    fn kept_away(&self, at: usize, node: &str) -> Option<usize> {
        let host = self.world.host_named(node)?;
        let taken = self.chain(self.lost(at, node)?);
        let keeps = self
            .halted_by(at, host)
            .or_else(|| self.swarm_ended(at, host))
            .or_else(|| self.cut_off(at, host, Time::MAX));
        // A manager with a full disk stops repeatedly for the same root cause.
        let is_news = |keeps: &usize| self.chain(*keeps).last().is_some_and(|root| !taken.contains(root));
        keeps.filter(is_news)
    }

    /// Explains what still keeps a node down, or that it can reconnect, and any change of its availability.
    pub(super) fn tell_absence(&self, node: &str, told: &mut Vec<usize>, out: &mut Explanation) {
        let end = self.records.len();
        if let Some(lost) = self.lost(end, node) {
            let host = self.world.host_named(node);
            let back = || {
                let heard = host.and_then(|host| self.heard_since(end, host).max(self.has_room_since(end, host)));
                heard.filter(|repair| *repair > lost)
            };
            if let Some(host) = host.filter(|host| self.swarm_ended(end, *host).is_some()) {
                self.tell_refused(host, told, out);
            }
            if let Some(keeps) = self.kept_away(end, node) {
                if !told.contains(&keeps) {
                    out.note(t!(why_still_down_heading, node));
                    let chain = self.chain(keeps);
                    self.tell(&chain, out);
                    told.extend(chain);
                }
            } else if let Some(repair) = back() {
                let stands = host.and_then(|host| self.cut_off(end, host, Time::MAX));
                if let Some(What::Fault { text, .. }) = stands.map(|fault| self.what(fault)) {
                    out.note(t!(why_cannot_reconnect, node, command = text));
                } else {
                    out.note(t!(why_can_reconnect, node));
                    self.tell(&self.chain(repair), out);
                }
            } else {
                out.extend(host.and_then(|host| self.still_tries(host)).map(Line::Note));
            }
            out.extend(host.and_then(|host| self.certified_too_late(host)).map(Line::Note));
        } else if let Some(own) = self.world.host_named(node).and_then(|host| self.halted_by(end, host))
            && !told.contains(&own)
        {
            out.note(t!(why_daemon_halted, node));
            self.tell(&[own], out);
            told.push(own);
        }
        self.tell_availability(node, told, out);
    }

    /// Explains the command that drained or paused a node.
    pub(super) fn tell_availability(&self, node: &str, told: &[usize], out: &mut Explanation) {
        let set = self.newest(|what| match what {
            What::Node { name, availability: Some(_), .. } => **name == *node,
            _ => false,
        });
        if let Some(set) = set.filter(|set| !told.contains(set))
            && let What::Node { availability: Some(availability @ ("drain" | "pause")), joined: false, .. } =
                self.what(set)
        {
            let is = if *availability == "drain" { "drained" } else { "paused" };
            out.note(t!(why_availability_heading, node, availability = is));
            self.tell(&self.chain(set), out);
        }
    }

    /// Why a node became ready: a repair, a new leader, its daemon's start, or its join.
    fn returned(&self, at: usize, name: &str) -> Option<usize> {
        let host = self.world.host_named(name)?;
        let of_node = |wanted: &dyn Fn(NodeState, bool) -> bool| {
            self.before(at, |what| match what {
                What::Node { name: other, state, joined, .. } => **other == *name && wanted(*state, *joined),
                _ => false,
            })
        };
        let joined = of_node(&|_, joined| joined);
        let lost = of_node(&|state, joined| matches!(state, NodeState::Down | NodeState::Unknown) && !joined);
        let lost = lost.filter(|lost| joined.is_none_or(|joined| joined < *lost));
        let cause = lost.and_then(|lost| self.cause(lost));
        // A new leader may mark a node as down before its first heartbeat. Changes that the old leader could not commit
        // are not in the trace.
        let ready = of_node(&|state, _| state == NodeState::Ready);
        let known = ready.filter(|ready| joined.is_none_or(|joined| joined < *ready));
        let since = cause.or(lost).or(known).or(joined).unwrap_or(0);
        let leader = match (lost, known) {
            (Some(lost), _) => std::iter::successors(Some(lost), |place| self.cause(*place))
                .take_while(|place| !matches!(self.what(*place), What::Fault { .. }))
                .take(3)
                .find(|place| matches!(self.what(*place), What::Leads { .. })),
            (None, Some(known)) => {
                self.before(at, |what| matches!(what, What::Leads { .. })).filter(|leads| *leads > known)
            }
            (None, None) => None,
        };
        let up = self.before(at, |what| matches!(what, What::DaemonUp { host: other } if *other == host));
        let heard = self.heard_since(at, host).max(self.has_room_since(at, host)).filter(|repair| *repair > since);
        // A locked manager returns when it is unlocked.
        let unlocks = |what: &What| matches!(what, What::Command { host: on, line } if *on == host && line.contains("swarm unlock") && !line.contains("unlock-key"));
        let unlocked = self.before(at, unlocks).filter(|unlock| *unlock > since);
        // If the fault is still active, heartbeats get through intermittently.
        let stands = cause.filter(|cause| self.fault(*cause).is_some());
        let by_another = || lost.and_then(|lost| self.led_by_another(at, lost, host));
        let back = heard.max(leader).max(unlocked).or_else(|| up.filter(|up| *up > since)).or_else(by_another);
        back.or(stands).or(lost).or(joined)
    }

    /// For a node lost under an earlier leader, the current leader's election, if the node can reach it.
    fn led_by_another(&self, at: usize, lost: usize, host: HostId) -> Option<usize> {
        let newer = self.before(at, |what| matches!(what, What::Leads { .. })).filter(|leads| *leads > lost)?;
        self.silenced_by(at, host, Time::MAX).is_none().then_some(newer)
    }

    /// Explains the state of the rejected nodes at time `until` (default: now), skipping the records in `known`.
    pub(super) fn tell_nodes<'s>(
        &self,
        stopped: impl Iterator<Item = &'s Stopped>,
        until: Option<Time>,
        known: &[usize],
        out: &mut Explanation,
    ) {
        let end = until.map_or(self.records.len(), |until| self.records.partition_point(|record| record.at <= until));
        let stopped: Vec<&Stopped> = stopped.collect();
        let (mut told, mut more) = (0, 0);
        let mut untold: Vec<&str> = Vec::new();
        let mut behind: BTreeSet<usize> = BTreeSet::new();
        let mut alike: BTreeSet<&str> = BTreeSet::new();
        for (place, node) in stopped.iter().enumerate() {
            if alike.contains(&*node.node) {
                continue;
            }
            if told == MOST {
                more += u32::from(node.filter == Filter::Ready);
                continue;
            }
            let found = self.led_there(node, end, until.is_none(), known);
            if found.is_empty() {
                untold.extend(node.constraint.as_deref().filter(|key| !untold.contains(key)));
                continue;
            }
            told += 1;
            // Group nodes that have the same cause.
            let like = stopped[place + 1..].iter().take(ALIKE).filter(|other| {
                let theirs = self.led_there(other, end, until.is_none(), known);
                let same = |(one, other): (&Vec<usize>, &Vec<usize>)| one.len() > 1 && one[1..] == other[1..];
                other.filter == node.filter && found.len() == theirs.len() && found.iter().zip(&theirs).all(same)
            });
            let like: Vec<&str> = like.map(|other| &*other.node).collect();
            alike.extend(&like);
            let names = [&[&*node.node], &like[..]].concat();
            let (nodes, count) = (names.join(", "), names.len());
            out.note(match (node.filter, until) {
                (Filter::Ready, None) => t!(why_unavailable_heading, nodes, count),
                (Filter::Ready, Some(_)) => t!(why_was_unavailable_heading, nodes, count),
                (_, None) => t!(why_constraint_heading, nodes, count),
                (_, Some(_)) => t!(why_past_constraint_heading, nodes, count),
            });
            for mut chain in found {
                // Report a shared cause only once.
                let news = chain.iter().position(|place| behind.contains(place)).unwrap_or(chain.len()).max(1);
                let root = chain.last().copied().filter(|_| news < chain.len());
                chain.truncate(news);
                self.tell(&chain, out);
                if let Some(root) = root {
                    let text = t!(why_because, event = t!(why_as_above, event = self.sentence(root).0));
                    out.extend([Line::Link { at: self.records[root].at, text }]);
                }
                behind.extend(chain);
            }
        }
        if more > 0 {
            out.note(t!(why_more_unavailable, count = more));
        }
        // Hints are only useful while the task is pending.
        for key in untold.into_iter().filter(|_| until.is_none()) {
            out.note(t!(why_constraint_hint, key, hint = whose(key)));
        }
        out.extend(too_small(&stopped).filter(|_| until.is_none()).map(Line::Note));
        // Resource holders matter only while the task is pending.
        let lacking = stopped.iter().filter(|_| until.is_none());
        let mut holders: Vec<&str> = lacking.flat_map(|node| node.held_by.iter().map(|name| &**name)).collect();
        holders.sort_unstable();
        holders.dedup();
        for holder in holders.into_iter().take(MOST) {
            let held = stopped.iter().filter(|node| node.held_by.iter().any(|name| **name == *holder));
            let resource = if held.clone().all(|node| node.filter == Filter::HostPort) { "port" } else { "resources" };
            let mut brought: BTreeSet<usize> =
                held.flat_map(|node| self.brought(end, holder, &node.node, node.filter)).collect();
            brought.retain(|place| !known.contains(place));
            if !brought.is_empty() {
                out.note(t!(why_holder_heading, service = holder, resource));
            }
            for place in brought.into_iter().take(MOST) {
                self.tell(&self.chain(place), out);
            }
        }
    }

    /// The causal chains of a rejected node's state, except those in `known`. For a past decision, only the ends of
    /// each chain are kept.
    fn led_there(&self, node: &Stopped, end: usize, now: bool, known: &[usize]) -> Vec<Vec<usize>> {
        let found = self.made_so(node, end, now).into_iter().filter(|place| !known.contains(place));
        let told = found.map(|place| {
            let chain = self.chain(place);
            if now {
                return chain;
            }
            let led = chain.iter().copied().find(|at| matches!(self.what(*at), What::Leads { .. }));
            // A node that a new leader marked as unknown may have been down before.
            let away = led.and_then(|_| self.kept_away(end, &node.node)).filter(|away| *away < place);
            let began = if away.is_some() { away } else { chain.last().copied() };
            let mut ends: Vec<usize> =
                [Some(place), led.filter(|_| away.is_none()), began].into_iter().flatten().collect();
            ends.dedup();
            ends
        });
        told.collect()
    }

    /// The records that put a node in its rejected state. Empty if it was always so, or if the records have expired.
    fn made_so(&self, node: &Stopped, end: usize, now: bool) -> Vec<usize> {
        let own = |name: &str| *name == *node.node;
        let place = match node.filter {
            Filter::Ready => {
                let drained = node.unavailable.then(|| {
                    self.before(end, |what| match what {
                        What::Node { name, availability: Some(_), joined: false, .. } => own(name),
                        _ => false,
                    })
                });
                let cut_off = || self.cut_off(end, self.world.host_named(&node.node)?, Time::MAX);
                let down = node.unheard.then(|| self.lost(end, &node.node).or_else(cut_off));
                let kept = (node.unheard && now).then(|| self.kept_away(end, &node.node));
                return [drained, down, kept].into_iter().flatten().flatten().collect();
            }
            Filter::Constraint => node.constraint.as_ref().and_then(|key| {
                self.before(end, |what| match what {
                    What::NodeWanted { name, change } => own(name) && speaks_of(change, key),
                    _ => false,
                })
            }),
            _ => None,
        };
        place.into_iter().collect()
    }
}

/// Reports a reservation that exceeds the nodes' total capacity, so that waiting cannot help.
fn too_small(stopped: &[&Stopped]) -> Option<Text> {
    let lacking = stopped.iter().filter(|node| node.filter == Filter::Resource);
    let names: Vec<&str> = lacking.clone().filter(|node| node.too_small).map(|node| &*node.node).collect();
    if names.is_empty() || names.len() < lacking.count() {
        return None;
    }
    let others = stopped.iter().any(|node| node.filter != Filter::Resource);
    Some(if others {
        t!(why_exceeds_nodes, nodes = names.join(", "), count = names.len())
    } else {
        t!(why_exceeds_every_node)
    })
}

/// Whether a node update (`label zone=east, no label disk, role manager`) affects this constraint key.
fn speaks_of(change: &str, key: &str) -> bool {
    change.split(", ").any(|part| {
        let part = part.strip_prefix("no ").unwrap_or(part);
        let name = part.split('=').next().unwrap_or_default();
        // The label's name is case-sensitive, but its prefix is not.
        let asks_for = |kind: &str, label: &str| {
            key.split_at_checked(kind.len()).is_some_and(|(own, rest)| own.eq_ignore_ascii_case(kind) && rest == label)
        };
        match (name.strip_prefix("engine label "), name.strip_prefix("label ")) {
            (Some(label), _) => asks_for("engine.labels.", label),
            (None, Some(label)) => asks_for("node.labels.", label),
            (None, None) => key.eq_ignore_ascii_case("node.role") && name.starts_with("role "),
        }
    })
}

/// A hint on where a constraint key's value comes from.
fn whose(key: &str) -> Text {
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
