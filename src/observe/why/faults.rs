//! Determines which faults are active at a point in the trace, and which hosts they affect.
//!
//! The trace's faults are replayed per component: a host, one direction of a link, a port, a registry. A fault stays
//! active until that same component is repaired, so a repaired or unrelated fault is never blamed. Swarm's requirements
//! are built on top: a node needs a path to the leader through some manager, and a leader needs to reach a majority.
//!
//! Faults are interpreted from their [`Fault`] values, never from the command text.

use super::History;
use crate::engine::{Duration, Time};
use crate::net::{HostId, LinkSpec};
use crate::observe::Observed;
use crate::observe::events::is_repair;
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::world::quorum::Quorum;
use crate::swarm::world::record::What;
use crate::swarm::world::{Fault, SWARM_PORT};
use std::collections::BTreeSet;

/// The loss rate, per million, from which a link counts as cut.
const LOST: u32 = 500_000;

/// The largest clock offset that cannot invalidate a certificate.
const JUMP: Duration = Duration::from_hours(1);

/// The largest clock drift, in parts per billion, that does not disturb timers.
const DRIFT: i64 = 100_000_000;

/// A component that can fail and be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// A host's daemon is running.
    Host(HostId),
    /// A host has power.
    Power(HostId),
    /// Packets from the first host reach the second.
    Way(HostId, HostId),
    /// Like `Way`, but ignoring random packet loss.
    Wire(HostId, HostId),
    /// The host's swarm port is open.
    Port(HostId),
    /// The link between two hosts is no worse than the default.
    Quality(HostId, HostId),
    /// The disk has its normal latency.
    Disk(HostId),
    /// The disk has free space.
    Room(HostId),
    /// The clock is within tolerance.
    Clock(HostId),
    /// The registries are up.
    Registries,
    /// The registries are reachable from this host.
    RegistriesOf(HostId),
}

/// The state of a component at one point in the trace.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Standing {
    /// The fault that broke it, if it is still broken.
    broken: Option<usize>,
    /// The latest fault applied to it. For a host, this is the one in effect.
    last: Option<usize>,
    /// The last fault that was repaired, and its repair.
    mended: Option<(usize, usize)>,
}

impl History<'_> {
    pub(super) fn fault(&self, place: usize) -> Option<&Fault> {
        match self.what(place) {
            What::Fault { fault, .. } => Some(fault),
            _ => None,
        }
    }

    /// The indices of the faults before `at`, oldest first.
    pub(super) fn faults_before(&self, at: usize) -> &[usize] {
        &self.faults[..self.faults.partition_point(|place| *place < at)]
    }

    /// The newest matching fault before `at`.
    pub(super) fn newest_fault(&self, at: usize, wanted: impl Fn(&Fault) -> bool) -> Option<usize> {
        self.faults_before(at).iter().copied().rfind(|place| self.fault(*place).is_some_and(&wanted))
    }

    /// Whether the action is a repair.
    pub(super) fn repairs(&self, fault: &Fault) -> bool {
        match fault {
            Fault::Disk { latency, .. } => *latency <= self.world.env.settings.disk_latency,
            Fault::Link { spec, .. } => !self.is_worse(spec),
            _ => is_repair(fault),
        }
    }

    fn is_worse(&self, spec: &LinkSpec) -> bool {
        let well = self.world.env.net.default_link();
        spec.latency > well.latency || spec.jitter > well.jitter || spec.loss_per_million > well.loss_per_million
    }

    /// Whether a fault breaks (`true`) or repairs (`false`) a component, or `None` if it does not affect it.
    fn change(&self, fault: &Fault, part: Part) -> Option<bool> {
        let pair = |a: &HostId, b: &HostId, x: HostId, y: HostId| (*a, *b) == (x, y) || (*a, *b) == (y, x);
        let is = Some::<bool>;
        match (part, fault) {
            (
                Part::Host(own),
                Fault::PowerCut(host)
                | Fault::StopHost(host)
                | Fault::KillDaemon(host)
                | Fault::StopDaemon(host)
                | Fault::Pause(host),
            ) if *host == own => is(true),
            (Part::Host(own), Fault::Boot(host) | Fault::Resume(host)) if *host == own => is(false),
            (Part::Power(own), Fault::PowerCut(host) | Fault::StopHost(host)) if *host == own => is(true),
            (Part::Power(own), Fault::Boot(host)) if *host == own => is(false),
            (Part::Wire(..), Fault::Link { .. }) => None,
            (Part::Wire(from, to), _) => self.change(fault, Part::Way(from, to)),
            (Part::Way(from, to), Fault::Partition(groups)) => {
                let of = |host: HostId| groups.iter().filter(move |group| group.contains(&host));
                let apart = of(from).all(|group| !group.contains(&to));
                (apart && of(from).next().is_some() && of(to).next().is_some()).then_some(true)
            }
            (Part::Way(from, to), Fault::Cut { from: a, to: b }) if (*a, *b) == (from, to) => is(true),
            (Part::Way(..), Fault::Heal) => is(false),
            (Part::Way(from, to), Fault::HealHosts(hosts)) if hosts.contains(&from) || hosts.contains(&to) => is(false),
            (Part::Way(from, to), Fault::LinkDown { a, b, down }) if pair(a, b, from, to) => is(*down),
            (Part::Way(from, to), Fault::LinkFlaps { a, b, every }) if pair(a, b, from, to) => is(every.is_some()),
            (Part::Way(from, to), Fault::Link { a, b, spec })
                if pair(a, b, from, to) && spec.loss_per_million >= LOST =>
            {
                is(true)
            }
            (Part::Quality(from, to), Fault::Link { a, b, spec }) if pair(a, b, from, to) => is(self.is_worse(spec)),
            (Part::Port(own), Fault::Block { host, port: SWARM_PORT } | Fault::BlockOut { host, port: SWARM_PORT })
                if *host == own =>
            {
                is(true)
            }
            (Part::Port(_), Fault::Unblock(None)) => is(false),
            (Part::Port(own), Fault::Unblock(Some(host)) | Fault::UnblockPort { host, port: SWARM_PORT })
                if *host == own =>
            {
                is(false)
            }
            (Part::Disk(own), Fault::Disk { host, .. }) if *host == own => is(!self.repairs(fault)),
            (Part::Room(own), Fault::DiskFull(host)) if *host == own => is(true),
            (Part::Room(own), Fault::Disk { host, .. }) if *host == own => is(false),
            (Part::Clock(own), Fault::ClockDrift { host, drift }) if *host == own => is(drift.abs() > DRIFT),
            (Part::Registries, Fault::Registry { change, hosts }) if hosts.is_empty() => {
                is(*change == RegistryChange::Down)
            }
            (Part::RegistriesOf(own), Fault::Registry { change, hosts }) if hosts.contains(&own) => {
                is(*change == RegistryChange::Down)
            }
            (Part::RegistriesOf(_), Fault::Registry { change: RegistryChange::Up, hosts }) if hosts.is_empty() => {
                is(false)
            }
            _ => None,
        }
    }

    /// The state of a component just before `at`.
    fn standing(&self, at: usize, part: Part) -> Standing {
        let mut set = Duration::ZERO;
        self.faults_before(at).iter().fold(Standing::default(), |mut standing, &place| {
            let change = match (part, self.fault(place)) {
                // Clock offsets accumulate.
                (Part::Clock(own), Some(Fault::ClockJump { host, by })) if *host == own => {
                    set += *by;
                    Some(set > JUMP || -set > JUMP)
                }
                // Lowering the loss rate repairs a lossy link, but not a cut one.
                (Part::Way(from, to), Some(Fault::Link { a, b, spec }))
                    if spec.loss_per_million < LOST && [(*a, *b), (*b, *a)].contains(&(from, to)) =>
                {
                    let lossy = standing.broken.and_then(|broken| self.fault(broken));
                    matches!(lossy, Some(Fault::Link { .. })).then_some(false)
                }
                // Workers accept no connections on the swarm port.
                (Part::Port(own), Some(Fault::Block { host, .. }))
                    if *host == own && !self.managers_at(place).contains(&own) =>
                {
                    None
                }
                (_, fault) => fault.and_then(|fault| self.change(fault, part)),
            };
            match change {
                Some(true) => {
                    let first = standing.broken.filter(|first| !self.replaces(place, *first));
                    (standing.broken, standing.last) = (first.or(Some(place)), Some(place));
                }
                Some(false) => {
                    standing.mended = standing.broken.take().map(|fault| (fault, place)).or(standing.mended);
                }
                None => {}
            }
            standing
        })
    }

    /// Whether a fault is a setting that supersedes an older one. A link setting does so only if it keeps none of the
    /// degraded values.
    fn replaces(&self, newer: usize, older: usize) -> bool {
        match (self.fault(newer), self.fault(older)) {
            (Some(Fault::Link { spec, .. }), Some(Fault::Link { spec: old, .. })) => {
                let well = self.world.env.net.default_link();
                let kept = [
                    old.latency > well.latency && spec.latency == old.latency,
                    old.jitter > well.jitter && spec.jitter == old.jitter,
                    old.loss_per_million > well.loss_per_million && spec.loss_per_million == old.loss_per_million,
                ];
                !kept.contains(&true)
            }
            (Some(Fault::Disk { .. }), Some(Fault::Disk { .. }))
            | (Some(Fault::ClockDrift { .. }), Some(Fault::ClockDrift { .. })) => true,
            _ => false,
        }
    }

    /// The fault that currently stops a host. A later one takes precedence: a paused host that loses power is no longer
    /// paused.
    pub(super) fn halted_by(&self, at: usize, host: HostId) -> Option<usize> {
        let standing = self.standing(at, Part::Host(host));
        standing.broken.and(standing.last)
    }

    /// The earliest fault active on any of these components at `at`. Failing that, the last one repaired at or after
    /// `since`, because an effect may be noticed after the repair.
    pub(super) fn broken(&self, at: usize, since: Time, parts: &[Part]) -> Option<usize> {
        let standing: Vec<Standing> = parts.iter().map(|part| self.standing(at, *part)).collect();
        let ended = |standing: &Standing| standing.mended.filter(|(_, repair)| self.records[*repair].at >= since);
        let last = || standing.iter().filter_map(ended).max_by_key(|(_, repair)| *repair).map(|(fault, _)| fault);
        standing.iter().filter_map(|standing| standing.broken).min().or_else(last)
    }

    /// The last repair of these components, or `None` if one is still broken or none ever was.
    pub(super) fn mended(&self, at: usize, parts: &[Part]) -> Option<usize> {
        let standing: Vec<Standing> = parts.iter().map(|part| self.standing(at, *part)).collect();
        let whole = standing.iter().all(|standing| standing.broken.is_none());
        standing.iter().filter_map(|standing| standing.mended).map(|(_, repair)| repair).max().filter(|_| whole)
    }

    /// The fault that a repair cleared.
    pub(super) fn ended_by(&self, repair: usize) -> Option<usize> {
        let hosts = (0..self.world.hosts().len() as u16).map(HostId);
        let of = |a: HostId, b: HostId| [Part::Way(a, b), Part::Way(b, a), Part::Quality(a, b)];
        let parts: Vec<Part> = match self.fault(repair)? {
            Fault::Boot(host) => {
                // If the host was paused and then stopped, the boot clears the stop.
                let first = self.standing(repair + 1, Part::Host(*host)).mended.filter(|(_, by)| *by == repair);
                let taken = self.newest_fault(repair, |fault| match fault {
                    Fault::PowerCut(own) | Fault::StopHost(own) | Fault::KillDaemon(own) | Fault::StopDaemon(own) => {
                        own == host
                    }
                    _ => false,
                });
                return first.map(|(fault, _)| taken.filter(|taken| fault < *taken).unwrap_or(fault));
            }
            Fault::Resume(host) => vec![Part::Host(*host)],
            Fault::Heal | Fault::HealHosts(_) => return self.cuts_ended_by(repair),
            Fault::Unblock(None) => hosts.map(Part::Port).collect(),
            Fault::Unblock(Some(host)) | Fault::UnblockPort { host, .. } => vec![Part::Port(*host)],
            Fault::LinkDown { a, b, .. } | Fault::LinkFlaps { a, b, .. } | Fault::Link { a, b, .. } => {
                of(*a, *b).into()
            }
            Fault::Disk { host, .. } => vec![Part::Disk(*host), Part::Room(*host)],
            Fault::ClockJump { host, .. } => vec![Part::Clock(*host)],
            _ => return None,
        };
        let ended = parts.into_iter().filter_map(|part| self.standing(repair + 1, part).mended);
        ended.filter(|(_, by)| *by == repair).map(|(fault, _)| fault).max()
    }

    /// The newest cut that a `heal` cleared.
    fn cuts_ended_by(&self, repair: usize) -> Option<usize> {
        let healed = match self.fault(repair) {
            Some(Fault::HealHosts(hosts)) => Some(hosts),
            _ => None,
        };
        let mended = |from: HostId, to: HostId, fault: usize| {
            self.standing(repair + 1, Part::Way(from, to)).mended == Some((fault, repair))
        };
        self.faults_before(repair).iter().copied().rfind(|&place| match self.fault(place) {
            // It is enough to test the healed hosts, or the first host of each group, against the first host of each
            // group.
            Some(Fault::Partition(groups)) => {
                let firsts: Vec<HostId> = groups.iter().filter_map(|group| group.first().copied()).collect();
                let own = healed.unwrap_or(&firsts);
                own.iter().any(|from| firsts.iter().any(|to| mended(*from, *to, place) || mended(*to, *from, place)))
            }
            Some(Fault::Cut { from: a, to: b } | Fault::LinkDown { a, b, .. } | Fault::LinkFlaps { a, b, .. }) => {
                mended(*a, *b, place)
            }
            _ => false,
        })
    }

    /// The last leader before `at`.
    pub(super) fn leader_at(&self, at: usize) -> Option<HostId> {
        self.memberships.iter().rev().filter(|place| **place < at).find_map(|place| match self.what(*place) {
            What::Leads { host, .. } => Some(*host),
            _ => None,
        })
    }

    /// The fault that cut a node's last path to the leader, or stopped its host.
    pub(super) fn cut_off(&self, at: usize, host: HostId, since: Time) -> Option<usize> {
        let ways = self.ways(at, host, &self.hearers(at, host));
        let lost = |parts: fn(HostId, HostId) -> Vec<Part>| {
            let lost = ways.iter().map(|way| self.broken(at, since, &way.map(|(from, to)| parts(from, to)).concat()));
            lost.collect::<Option<Vec<usize>>>()?.into_iter().max()
        };
        // If only the replies are lost, heartbeats still arrive intermittently.
        lost(towards).or_else(|| lost(between)).or_else(|| self.broken(at, since, &[Part::Host(host)]))
    }

    /// Whether a host's packets still reach the leader, regardless of the return path.
    pub(super) fn is_heard(&self, host: HostId) -> bool {
        let end = self.records.len();
        let Some(leader) = self.leader_at(end) else { return false };
        let managers = self.managers_at(end);
        let mut ways = managers
            .iter()
            .map(|via| [Part::Host(host), Part::Host(*via), Part::Way(host, *via), Part::Way(*via, leader)]);
        ways.any(|way| self.broken(end, Time::MAX, &way).is_none())
    }

    /// Why a node's heartbeats timed out: it was cut off, or they were delayed.
    pub(super) fn silenced_by(&self, at: usize, host: HostId, since: Time) -> Option<usize> {
        let leader = self.leader_at(at)?;
        let direct = || self.broken(at, since, &between(host, leader));
        self.cut_off(at, host, since).or_else(direct).or_else(|| self.strained(at, since, leader, host))
    }

    /// The two-hop paths from a node to each of `leaders`. A worker can use any manager, and a manager uses itself.
    fn ways(&self, at: usize, host: HostId, leaders: &[HostId]) -> Vec<[(HostId, HostId); 2]> {
        let managers = self.managers_at(at);
        let by = if managers.contains(&host) { BTreeSet::from([host]) } else { managers };
        leaders.iter().flat_map(|leader| by.iter().map(move |via| [(host, *via), (*via, *leader)])).collect()
    }

    /// The hosts that a node must reach: the leader. If there is none now, the managers that reach a majority, or else
    /// all other running managers.
    fn hearers(&self, at: usize, host: HostId) -> Vec<HostId> {
        if at < self.records.len() || Observed(self.world).leader().is_some() {
            return self.leader_at(at).into_iter().collect();
        }
        let running = self.running_managers();
        let (able, alone): (Vec<HostId>, Vec<HostId>) =
            running.into_iter().partition(|own| self.majority_lost(at, *own, Time::MAX).is_none());
        if able.is_empty() { alone.into_iter().filter(|other| *other != host).collect() } else { able }
    }

    /// The managers that are running now, according to the trace.
    pub(super) fn running_managers(&self) -> Vec<HostId> {
        let end = self.records.len();
        let runs = |host: &HostId| {
            self.broken(end, Time::MAX, &[Part::Host(*host)]).is_none() && self.swarm_ended(end, *host).is_none()
        };
        let current = self.members_at(end).into_iter().filter(|member| member.left.is_none());
        current.map(|member| member.host).filter(runs).collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// The repair that reconnected a node to the leader, if it was cut off.
    pub(super) fn heard_since(&self, at: usize, host: HostId) -> Option<usize> {
        let own = self.mended(at, &[Part::Host(host)]);
        let ways = self.ways(at, host, self.leader_at(at).as_slice());
        let ways: Vec<Vec<Part>> =
            ways.into_iter().map(|way| way.map(|(from, to)| between(from, to)).concat()).collect();
        // The first path to reopen is enough.
        let whole = ways.iter().filter(|way| self.broken(at, Time::MAX, way).is_none());
        own.max(whole.map(|way| self.mended(at, way)).min().flatten())
    }

    /// A degraded link or a wrong clock that can delay heartbeats between two connected hosts.
    pub(super) fn strained(&self, at: usize, since: Time, listener: HostId, speaker: HostId) -> Option<usize> {
        let parts = [Part::Quality(listener, speaker), Part::Clock(speaker), Part::Clock(listener)];
        parts.iter().find_map(|part| self.broken(at, since, &[*part]))
    }

    /// A full or slow disk, which delays a manager because it persists its state before sending messages.
    pub(super) fn slowed(&self, at: usize, since: Time, manager: HostId) -> Option<usize> {
        self.broken(at, since, &[Part::Room(manager), Part::Disk(manager)])
    }

    /// The fault that left a manager with too few reachable peers for a majority.
    pub(super) fn majority_lost(&self, at: usize, own: HostId, since: Time) -> Option<usize> {
        if let Some(itself) = self.broken(at, since, &[Part::Host(own)]) {
            return Some(itself);
        }
        let total = self.members_at(at).len();
        let mut lost = self.lost_peers(at, own, since);
        lost.sort_unstable();
        lost.get(total.checked_sub(Quorum::majority_of(total))?).copied()
    }

    /// For each other member that `own` cannot reach, the record that explains why.
    pub(super) fn lost_peers(&self, at: usize, own: HostId, since: Time) -> Vec<usize> {
        let unreachable = |host| self.broken(at, since, &between(own, host)).or_else(|| self.swarm_ended(at, host));
        self.peers_at(at, own).iter().filter_map(|peer| peer.left.or_else(|| unreachable(peer.host))).collect()
    }

    /// The repairs that restored a manager's majority after the old leader was lost, newest first.
    pub(super) fn majority_back(&self, at: usize, own: HostId) -> Vec<usize> {
        let Some((since, lost)) = self.regained(at, own) else { return Vec::new() };
        since.into_iter().flatten().filter(|repair| lost < *repair).collect::<BTreeSet<_>>().into_iter().rev().collect()
    }

    /// The repair, if any, of each of the first peers that complete a manager's majority, and the fault behind the
    /// loss.
    fn regained(&self, at: usize, own: HostId) -> Option<(Vec<Option<usize>>, usize)> {
        let peers_needed = Quorum::majority_of(self.members_at(at).len()) - 1;
        let others = self.peers_at(at, own).into_iter().filter(|peer| peer.left.is_none());
        let others = others.map(|peer| between(own, peer.host));
        let whole = others.filter(|parts| self.broken(at, Time::MAX, parts).is_none());
        let mut since: Vec<Option<usize>> = whole.map(|parts| self.mended(at, &parts)).collect();
        since.sort_unstable();
        let repair = since.get(peers_needed.checked_sub(1)?).copied().flatten()?;
        let is_fault = |place: &usize| self.fault(*place).is_some();
        let lost = std::iter::successors(Some(at), |place| self.cause(*place)).take(6).find(is_fault)?;
        // If there has been a leader since the repair, this election has another cause.
        let led = self.before(at, |what| matches!(what, What::Leads { .. }));
        let is_new = |repair: &usize| lost < *repair && led.is_none_or(|led| led < *repair);
        self.majority_lost(repair, own, Time::MAX).map(|_| repair).filter(is_new)?;
        since.truncate(peers_needed);
        Some((since, lost))
    }
}

/// The components that two hosts need for communicating, including the hosts themselves.
pub(super) fn between(a: HostId, b: HostId) -> Vec<Part> {
    if a == b {
        return vec![Part::Host(a)];
    }
    vec![Part::Host(a), Part::Host(b), Part::Way(a, b), Part::Way(b, a), Part::Port(a), Part::Port(b)]
}

/// The components needed for packets from the first host to reach the second.
pub(super) fn towards(from: HostId, to: HostId) -> Vec<Part> {
    let mut parts = between(from, to);
    parts.retain(|part| *part != Part::Way(to, from));
    parts
}
