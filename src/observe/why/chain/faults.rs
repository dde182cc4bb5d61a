//! Determines which faults are active at a point in the trace, and which hosts they affect.
//!
//! The trace's faults are replayed per component: a host, one direction of a link, a port, a registry. A fault stays
//! active until that same component is repaired, so a repaired or unrelated fault is never blamed. Swarm's requirements
//! are built on top: a node needs a path to the leader through some manager, and a leader needs to reach a majority.
//!
//! What a fault does comes from its recorded [`Impact`], never from the command text.

use crate::engine::Time;
use crate::net::{HostId, Quality};
use crate::observe::WorldView;
use crate::observe::why::base::history::History;
use crate::swarm::world::quorum::Quorum;
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultEffect, FaultRole, FaultTarget, Impact};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The state of a component at one point in the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct FaultState {
    /// The fault that broke it, if it is still broken.
    broken: Option<usize>,
    /// The latest fault applied to it. For a host, this is the one in effect.
    last: Option<usize>,
    /// The last fault that was repaired, and its repair.
    repaired: Option<(usize, usize)>,
}

impl History<'_> {
    /// Whether a record is a fault, a repair or a setting.
    pub(super) fn is_fault(&self, index: usize) -> bool {
        self.faults().binary_search(&index).is_ok()
    }

    /// The command that injected the fault at `index`.
    pub(super) fn fault_command(&self, index: usize) -> Option<&Arc<str>> {
        let TraceEvent::Fault { text, .. } = self.event_at(index) else { return None };
        Some(text)
    }

    /// `None` unless the record is a fault, a repair or a setting.
    pub(in crate::observe::why) fn fault_role(&self, index: usize) -> Option<FaultRole> {
        Some(self.impact(index)?.role)
    }

    fn impact(&self, index: usize) -> Option<&Impact> {
        let TraceEvent::Fault { impact, .. } = self.event_at(index) else { return None };
        Some(impact)
    }

    /// The fault at `index`.
    pub(in crate::observe::why) fn fault(&self, index: usize) -> Option<&Fault> {
        match self.event_at(index) {
            TraceEvent::Fault { fault, .. } => Some(fault),
            _ => None,
        }
    }

    /// The indices of the faults before `at`, oldest first.
    pub(super) fn faults_before(&self, at: usize) -> &[usize] {
        &self.faults()[..self.faults().partition_point(|index| *index < at)]
    }

    /// The newest matching fault before `at`.
    pub(super) fn newest_fault(&self, at: usize, predicate: impl Fn(&Fault) -> bool) -> Option<usize> {
        self.faults_before(at).iter().copied().rfind(|index| self.fault(*index).is_some_and(&predicate))
    }

    /// The state of a component just before `at`.
    fn fault_state(&self, at: usize, component: FaultTarget) -> FaultState {
        self.faults_before(at).iter().fold(FaultState::default(), |mut state, &index| {
            let change = match (component, self.fault(index)) {
                // Lowering the loss rate repairs a lossy link, but not a cut one.
                (FaultTarget::Path(from, to) | FaultTarget::Link(from, to), Some(Fault::Link { a, b, spec }))
                    if spec.quality() < Quality::TooLossy && [(*a, *b), (*b, *a)].contains(&(from, to)) =>
                {
                    let lossy = state.broken.and_then(|broken| self.fault(broken));
                    matches!(lossy, Some(Fault::Link { .. })).then_some(FaultEffect::Restores)
                }
                // Workers accept no connections on the swarm port.
                (FaultTarget::Port(target), Some(fault))
                    if matches!(fault.port_change(), Some((host, _, true)) if host == target)
                        && !self.managers_at(index).contains(&target) =>
                {
                    None
                }
                _ => self.impact(index).and_then(|impact| impact.on(component)),
            };
            match change {
                Some(FaultEffect::Breaks) => {
                    let first = state.broken.filter(|first| !self.replaces(index, *first));
                    (state.broken, state.last) = (first.or(Some(index)), Some(index));
                }
                Some(FaultEffect::Restores) => {
                    state.repaired = state.broken.take().map(|fault| (fault, index)).or(state.repaired);
                }
                None => {}
            }
            state
        })
    }

    /// Whether a fault is a setting that supersedes an older one. A link setting does so only if it keeps none of the
    /// degraded values.
    fn replaces(&self, newer: usize, older: usize) -> bool {
        match (self.fault(newer), self.fault(older)) {
            (Some(Fault::Link { spec, .. }), Some(Fault::Link { spec: old, .. })) => {
                let default_link = self.world.env.net.default_link();
                let kept = [
                    old.latency > default_link.latency && spec.latency == old.latency,
                    old.jitter > default_link.jitter && spec.jitter == old.jitter,
                    old.loss_per_million > default_link.loss_per_million
                        && spec.loss_per_million == old.loss_per_million,
                ];
                !kept.contains(&true)
            }
            (Some(Fault::Registry { change, .. }), Some(Fault::Registry { change: old, .. })) => change != old,
            (Some(Fault::Disk { .. }), Some(Fault::Disk { .. }))
            | (Some(Fault::ClockDrift { .. }), Some(Fault::ClockDrift { .. })) => true,
            _ => false,
        }
    }

    /// The fault that currently stops a host. A later one takes precedence: a paused host that loses power is no longer
    /// paused.
    pub(super) fn halted_by(&self, at: usize, host: HostId) -> Option<usize> {
        let state = self.fault_state(at, FaultTarget::Host(host));
        state.broken.and(state.last)
    }

    /// The earliest fault active on any of these components at `at`. Failing that, the last one repaired at or after
    /// `since`, because an effect may be noticed after the repair.
    pub(super) fn active_fault(&self, at: usize, since: Time, components: &[FaultTarget]) -> Option<usize> {
        let state: Vec<FaultState> = components.iter().map(|component| self.fault_state(at, *component)).collect();
        let ended = |state: &FaultState| state.repaired.filter(|(_, repair)| self.records[*repair].at >= since);
        let last = || state.iter().filter_map(ended).max_by_key(|(_, repair)| *repair).map(|(fault, _)| fault);
        state.iter().filter_map(|state| state.broken).min().or_else(last)
    }

    /// The last repair of these components, or `None` if one is still broken or none ever was.
    pub(super) fn last_repair(&self, at: usize, components: &[FaultTarget]) -> Option<usize> {
        let state: Vec<FaultState> = components.iter().map(|component| self.fault_state(at, *component)).collect();
        let intact = state.iter().all(|state| state.broken.is_none());
        state.iter().filter_map(|state| state.repaired).map(|(_, repair)| repair).max().filter(|_| intact)
    }

    /// The fault that a repair cleared.
    pub(super) fn fault_cleared_by(&self, repair: usize) -> Option<usize> {
        let hosts = (0..self.world.hosts().len() as u16).map(HostId);
        let link_targets =
            |a: HostId, b: HostId| [FaultTarget::Path(a, b), FaultTarget::Path(b, a), FaultTarget::LinkQuality(a, b)];
        let components: Vec<FaultTarget> = match self.fault(repair)? {
            Fault::Boot(host) => {
                // If the host was paused and then stopped, the boot clears the stop.
                let first = self
                    .fault_state(repair + 1, FaultTarget::Host(*host))
                    .repaired
                    .filter(|(_, repaired_by)| *repaired_by == repair);
                let stopped = self.newest_fault(repair, |fault| match fault {
                    Fault::PowerCut(target)
                    | Fault::StopHost(target)
                    | Fault::KillDaemon(target)
                    | Fault::StopDaemon(target) => target == host,
                    _ => false,
                });
                return first.map(|(fault, _)| stopped.filter(|stopped| fault < *stopped).unwrap_or(fault));
            }
            Fault::Resume(host) => vec![FaultTarget::Host(*host)],
            Fault::Heal | Fault::HealHosts(_) => return self.cut_cleared_by(repair),
            fault @ Fault::Interface { .. } if fault.cable_change().is_some() => return self.cut_cleared_by(repair),
            Fault::Unblock(None) => hosts.map(FaultTarget::Port).collect(),
            Fault::Unblock(Some(host))
            | Fault::UnblockPort { host, .. }
            | Fault::Firewall { host, .. }
            | Fault::Interface { host, .. } => vec![FaultTarget::Port(*host)],
            Fault::LinkDown { a, b, .. } | Fault::LinkFlaps { a, b, .. } | Fault::Link { a, b, .. } => {
                link_targets(*a, *b).into()
            }
            Fault::Disk { host, .. } => vec![FaultTarget::DiskLatency(*host), FaultTarget::DiskSpace(*host)],
            Fault::ClockJump { host, .. } => vec![FaultTarget::Clock(*host)],
            _ => return None,
        };
        let ended = components.into_iter().filter_map(|component| self.fault_state(repair + 1, component).repaired);
        ended.filter(|(_, repaired_by)| *repaired_by == repair).map(|(fault, _)| fault).max()
    }

    /// The newest cut that a `heal` cleared.
    fn cut_cleared_by(&self, repair: usize) -> Option<usize> {
        let healed = match self.fault(repair) {
            Some(Fault::HealHosts(hosts)) => Some(hosts.as_slice()),
            Some(Fault::Interface { host, .. }) => Some(std::slice::from_ref(host)),
            _ => None,
        };
        let was_cleared = |from: HostId, to: HostId, fault: usize| {
            self.fault_state(repair + 1, FaultTarget::Path(from, to)).repaired == Some((fault, repair))
        };
        self.faults_before(repair).iter().copied().rfind(|&index| match self.fault(index) {
            // It is enough to test the healed hosts, or the first host of each group, against the first host of each
            // group.
            Some(Fault::Partition(groups)) => {
                let firsts: Vec<HostId> = groups.iter().filter_map(|group| group.first().copied()).collect();
                let sources = healed.unwrap_or(&firsts);
                sources.iter().any(|from| {
                    firsts.iter().any(|to| was_cleared(*from, *to, index) || was_cleared(*to, *from, index))
                })
            }
            Some(Fault::Cut { from: a, to: b } | Fault::LinkDown { a, b, .. } | Fault::LinkFlaps { a, b, .. }) => {
                was_cleared(*a, *b, index)
            }
            Some(Fault::Interface { host, .. }) => {
                self.world.hosts().iter().any(|other| was_cleared(*host, other.id, index))
            }
            _ => false,
        })
    }

    /// The last leader before `at`.
    pub(super) fn leader_at(&self, at: usize) -> Option<HostId> {
        self.memberships().iter().rev().filter(|index| **index < at).find_map(|index| match self.event_at(*index) {
            TraceEvent::Leads { host, .. } => Some(*host),
            _ => None,
        })
    }

    /// The fault that cut a node's last path to the leader, or stopped its host.
    pub(super) fn cut_off(&self, at: usize, host: HostId, since: Time) -> Option<usize> {
        let paths = self.paths_to_leaders(at, host, &self.heartbeat_targets(at, host));
        let lost = |components: fn(HostId, HostId) -> Vec<FaultTarget>| {
            let lost = paths
                .iter()
                .map(|path| self.active_fault(at, since, &path.map(|(from, to)| components(from, to)).concat()));
            lost.collect::<Option<Vec<usize>>>()?.into_iter().max()
        };
        // If only the replies are lost, heartbeats still arrive intermittently.
        lost(towards).or_else(|| lost(between)).or_else(|| self.active_fault(at, since, &[FaultTarget::Host(host)]))
    }

    /// Whether a host's packets still reach the leader, regardless of the return path.
    pub(super) fn can_send_to_leader(&self, host: HostId) -> bool {
        let end = self.records.len();
        let Some(leader) = self.leader_at(end) else { return false };
        let managers = self.managers_at(end);
        let mut paths = managers.iter().map(|via| {
            [
                FaultTarget::Host(host),
                FaultTarget::Host(*via),
                FaultTarget::Path(host, *via),
                FaultTarget::Path(*via, leader),
            ]
        });
        paths.any(|path| self.active_fault(end, Time::MAX, &path).is_none())
    }

    /// Why a node's heartbeats timed out: it was cut off, or they were delayed.
    pub(super) fn heartbeat_fault(&self, at: usize, host: HostId, since: Time) -> Option<usize> {
        let leader = self.leader_at(at)?;
        let direct = || self.active_fault(at, since, &between(host, leader));
        self.cut_off(at, host, since).or_else(direct).or_else(|| self.timing_fault(at, since, leader, host))
    }

    /// The two-hop paths from a node to each of `leaders`. A worker can use any manager, and a manager uses itself.
    fn paths_to_leaders(&self, at: usize, host: HostId, leaders: &[HostId]) -> Vec<[(HostId, HostId); 2]> {
        let managers = self.managers_at(at);
        let relays = if managers.contains(&host) { BTreeSet::from([host]) } else { managers };
        leaders.iter().flat_map(|leader| relays.iter().map(move |via| [(host, *via), (*via, *leader)])).collect()
    }

    /// The hosts that a node must reach: the leader. If there is none now, the managers that reach a majority, or else
    /// all other running managers.
    fn heartbeat_targets(&self, at: usize, host: HostId) -> Vec<HostId> {
        if at < self.records.len() || WorldView(self.world).leader().is_some() {
            return self.leader_at(at).into_iter().collect();
        }
        let running = self.running_managers();
        let (electable, isolated): (Vec<HostId>, Vec<HostId>) =
            running.into_iter().partition(|member| self.majority_lost(at, *member, Time::MAX).is_none());
        if electable.is_empty() { isolated.into_iter().filter(|other| *other != host).collect() } else { electable }
    }

    /// The managers that are running now, according to the trace.
    pub(super) fn running_managers(&self) -> Vec<HostId> {
        let end = self.records.len();
        let is_running = |host: &HostId| {
            self.active_fault(end, Time::MAX, &[FaultTarget::Host(*host)]).is_none()
                && self.swarm_ended(end, *host).is_none()
        };
        let current = self.members_at(end).into_iter().filter(|member| member.left.is_none());
        current.map(|member| member.host).filter(is_running).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The repair that reconnected a node to the leader, if it was cut off.
    pub(super) fn reconnected_by(&self, at: usize, host: HostId) -> Option<usize> {
        let host_repair = self.last_repair(at, &[FaultTarget::Host(host)]);
        let paths = self.paths_to_leaders(at, host, self.leader_at(at).as_slice());
        let paths: Vec<Vec<FaultTarget>> =
            paths.into_iter().map(|path| path.map(|(from, to)| between(from, to)).concat()).collect();
        // The first path to reopen is enough.
        let intact = paths.iter().filter(|path| self.active_fault(at, Time::MAX, path).is_none());
        host_repair.max(intact.map(|path| self.last_repair(at, path)).min().flatten())
    }

    /// A degraded link or a wrong clock that can delay heartbeats between two connected hosts.
    pub(super) fn timing_fault(&self, at: usize, since: Time, receiver: HostId, sender: HostId) -> Option<usize> {
        let components =
            [FaultTarget::LinkQuality(receiver, sender), FaultTarget::Clock(sender), FaultTarget::Clock(receiver)];
        components.iter().find_map(|component| self.active_fault(at, since, &[*component]))
    }

    /// A full disk that has stopped a manager, or a slow one, because a manager persists its state before it sends messages.
    pub(super) fn disk_fault(&self, at: usize, since: Time, manager: HostId) -> Option<usize> {
        let stopped =
            self.before(at, |event| matches!(event, TraceEvent::SwarmStopped { host, .. } if *host == manager));
        let mut targets = vec![FaultTarget::DiskLatency(manager)];
        if stopped > self.active_fault(at, since, &[FaultTarget::DiskSpace(manager)]) {
            targets.push(FaultTarget::DiskSpace(manager));
        }
        self.active_fault(at, since, &targets)
    }

    /// The fault that left a manager with too few reachable peers for a majority.
    pub(super) fn majority_lost(&self, at: usize, member: HostId, since: Time) -> Option<usize> {
        if let Some(host_fault) = self.active_fault(at, since, &[FaultTarget::Host(member)]) {
            return Some(host_fault);
        }
        let total = self.members_at(at).len();
        let mut lost = self.lost_peers(at, member, since);
        lost.sort_unstable();
        lost.get(total.checked_sub(Quorum::majority_of(total))?).copied()
    }

    /// For each other member that `member` cannot reach, the record that explains why.
    pub(super) fn lost_peers(&self, at: usize, member: HostId, since: Time) -> Vec<usize> {
        let unreachable =
            |host| self.active_fault(at, since, &between(member, host)).or_else(|| self.swarm_ended(at, host));
        self.peers_at(at, member).iter().filter_map(|peer| peer.left.or_else(|| unreachable(peer.host))).collect()
    }

    /// The repairs that restored a manager's majority after the old leader was lost, newest first.
    pub(super) fn majority_repairs(&self, at: usize, member: HostId) -> Vec<usize> {
        let Some((repairs, lost)) = self.majority_recovery(at, member) else { return Vec::new() };
        repairs
            .into_iter()
            .flatten()
            .filter(|repair| lost < *repair)
            .collect::<BTreeSet<_>>()
            .into_iter()
            .rev()
            .collect()
    }

    /// The repair, if any, of each of the first peers that complete a manager's majority, and the fault behind the
    /// loss.
    fn majority_recovery(&self, at: usize, member: HostId) -> Option<(Vec<Option<usize>>, usize)> {
        let peers_needed = Quorum::majority_of(self.members_at(at).len()) - 1;
        let others = self.peers_at(at, member).into_iter().filter(|peer| peer.left.is_none());
        let others = others.map(|peer| between(member, peer.host));
        let intact = others.filter(|components| self.active_fault(at, Time::MAX, components).is_none());
        let mut repairs: Vec<Option<usize>> = intact.map(|components| self.last_repair(at, &components)).collect();
        repairs.sort_unstable();
        let repair = repairs.get(peers_needed.checked_sub(1)?).copied().flatten()?;
        let is_fault = |index: &usize| self.is_fault(*index);
        let lost = std::iter::successors(Some(at), |index| self.cause(*index)).take(6).find(is_fault)?;
        // If there has been a leader since the repair, this election has another cause.
        let last_election = self.before(at, |event| matches!(event, TraceEvent::Leads { .. }));
        let is_new =
            |repair: &usize| lost < *repair && last_election.is_none_or(|last_election| last_election < *repair);
        self.majority_lost(repair, member, Time::MAX).map(|_| repair).filter(is_new)?;
        repairs.truncate(peers_needed);
        Some((repairs, lost))
    }
}

/// The components that two hosts need for communicating, including the hosts themselves.
pub(super) fn between(a: HostId, b: HostId) -> Vec<FaultTarget> {
    if a == b {
        return vec![FaultTarget::Host(a)];
    }
    vec![
        FaultTarget::Host(a),
        FaultTarget::Host(b),
        FaultTarget::Path(a, b),
        FaultTarget::Path(b, a),
        FaultTarget::Port(a),
        FaultTarget::Port(b),
    ]
}

/// The components needed for packets from the first host to reach the second.
pub(super) fn towards(from: HostId, to: HostId) -> Vec<FaultTarget> {
    let mut components = between(from, to);
    components.retain(|component| *component != FaultTarget::Path(to, from));
    components
}
