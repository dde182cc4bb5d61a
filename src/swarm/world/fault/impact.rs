//! Decides whether a fault is a failure or a repair, and what it breaks or restores.
//!
//! This is decided once, from the state just before the fault, and is recorded with it. No view, report or rule
//! classifies a fault again. The matches have no default case, so that the compiler asks about each new fault.

use super::Fault;
use crate::engine::Duration;
use crate::net::{HostId, LinkSpec, Quality};
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::world::{SWARM_PORT, World};

/// The largest clock offset that cannot invalidate a certificate. A root certificate is backdated by this much.
const MAX_CLOCK_OFFSET: Duration = Duration::from_minutes(5);

/// The largest clock drift, in parts per billion, that does not disturb timers.
const MAX_CLOCK_DRIFT: i64 = 100_000_000;

/// What injecting a fault does to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultRole {
    Failure,
    /// It returns something to its normal state, even if nothing was wrong with it.
    Repair,
    /// It defines an image or takes a backup. That disturbs nothing, but can explain what later commands do.
    Preparation,
    /// It changes how tasks are scheduled or which hosts exist, and is never blamed.
    Setting,
}

impl FaultRole {
    /// Whether it is listed among the faults and recoveries of a run.
    pub(crate) fn is_disturbance(self) -> bool {
        matches!(self, Self::Failure | Self::Repair)
    }
}

/// A component that can fail and be repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultTarget {
    /// A host's daemon is running.
    Host(HostId),
    /// A host has power.
    Power(HostId),
    /// Packets from the first host reach the second.
    Path(HostId, HostId),
    /// Like `Path`, but ignoring random packet loss.
    Link(HostId, HostId),
    /// The host's swarm port is open.
    Port(HostId),
    /// The link between two hosts is no worse than the default.
    LinkQuality(HostId, HostId),
    /// The disk has its normal latency.
    DiskLatency(HostId),
    /// The disk has free space.
    DiskSpace(HostId),
    /// The clock is within tolerance.
    Clock(HostId),
    /// The registries are up.
    Registries,
    /// The registries are reachable from this host.
    RegistriesOf(HostId),
}

/// The state in which a fault leaves a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultEffect {
    Breaks,
    Restores,
}

impl FaultEffect {
    fn broken_if(is_broken: bool) -> Self {
        if is_broken { Self::Breaks } else { Self::Restores }
    }
}

/// A set of components. Large ones are not listed, because a partition of a thousand hosts cuts a million paths.
#[derive(Clone, Debug, PartialEq)]
enum Targets {
    One(FaultTarget),
    AllPaths,
    /// The paths from and to a host.
    PathsOf(HostId),
    /// The paths between hosts that are in some group, but share none.
    PathsAcross(Vec<Vec<HostId>>),
    AllPorts,
    RegistriesOfAllHosts,
}

impl Targets {
    fn contains(&self, target: FaultTarget) -> bool {
        let path = match target {
            FaultTarget::Path(from, to) | FaultTarget::Link(from, to) if from != to => Some([from, to]),
            _ => None,
        };
        match self {
            Self::One(own) => *own == target,
            Self::AllPaths => path.is_some(),
            Self::PathsOf(host) => path.is_some_and(|ends| ends.contains(host)),
            Self::PathsAcross(groups) => path.is_some_and(|ends| separates(groups, ends)),
            Self::AllPorts => matches!(target, FaultTarget::Port(_)),
            Self::RegistriesOfAllHosts => matches!(target, FaultTarget::RegistriesOf(_)),
        }
    }
}

fn separates(groups: &[Vec<HostId>], ends: [HostId; 2]) -> bool {
    let are_named = ends.iter().all(|end| groups.iter().any(|group| group.contains(end)));
    are_named && !groups.iter().any(|group| ends.iter().all(|end| group.contains(end)))
}

type Effects = Vec<(Targets, FaultEffect)>;

fn each(effect: FaultEffect, targets: impl IntoIterator<Item = FaultTarget>) -> Effects {
    targets.into_iter().map(|target| (Targets::One(target), effect)).collect()
}

/// The role and the effects of an injected fault.
#[derive(Clone, Debug, PartialEq)]
pub struct Impact {
    pub(crate) role: FaultRole,
    effects: Effects,
}

impl Impact {
    /// `None` if the fault leaves the component as it was.
    pub(crate) fn on(&self, target: FaultTarget) -> Option<FaultEffect> {
        self.effects.iter().find(|(targets, _)| targets.contains(target)).map(|(_, effect)| *effect)
    }

    /// Whether it changes the connection between two hosts, in either direction.
    pub(crate) fn affects_link(&self, a: HostId, b: HostId) -> bool {
        let targets = [FaultTarget::Path(a, b), FaultTarget::Path(b, a), FaultTarget::LinkQuality(a, b)];
        targets.into_iter().any(|target| self.on(target).is_some())
    }

    /// Whether it sets a link's quality, a disk's latency, a clock or the registries, which stops no host and no task.
    pub(crate) fn is_adjustment(&self) -> bool {
        use FaultTarget::{Clock, DiskLatency, LinkQuality, Registries, RegistriesOf};
        self.effects.iter().any(|(targets, _)| {
            matches!(targets, Targets::One(LinkQuality(..) | DiskLatency(_) | Clock(_) | Registries | RegistriesOf(_)))
        })
    }
}

impl World {
    /// What a fault would do now.
    pub(crate) fn impact_of(&self, fault: &Fault) -> Impact {
        let role = self.role_of(fault);
        Impact { role, effects: self.effects_of(fault, role) }
    }

    fn role_of(&self, fault: &Fault) -> FaultRole {
        let is_repair = match fault {
            Fault::Policy(_) | Fault::Rebalancer(_) | Fault::Queue(_) | Fault::AddHosts(_) => {
                return FaultRole::Setting;
            }
            Fault::Image { .. } | Fault::Backup { .. } => return FaultRole::Preparation,
            Fault::PowerCut(_)
            | Fault::StopHost(_)
            | Fault::KillDaemon(_)
            | Fault::StopDaemon(_)
            | Fault::Pause(_)
            | Fault::Crash { .. }
            | Fault::Unhealthy { .. }
            | Fault::Outage
            | Fault::Partition(_)
            | Fault::Cut { .. }
            | Fault::Block { .. }
            | Fault::BlockOut { .. }
            | Fault::FullDiskLatency(..)
            | Fault::DiskFull(_)
            | Fault::DiskExhausted(_) => false,
            Fault::Boot(_)
            | Fault::Resume(_)
            | Fault::Heal
            | Fault::HealHosts(_)
            | Fault::Unblock(_)
            | Fault::UnblockPort { .. }
            | Fault::Restore { .. } => true,
            Fault::Firewall { is_closed, .. } => !is_closed,
            Fault::Interface { new, .. } => !new.unplugged && new.unreachable_address().is_none(),
            Fault::Link { spec, .. } => is_no_worse(spec, &self.env.net.default_link()),
            Fault::LinkDown { down, .. } => !down,
            Fault::LinkFlaps { every, .. } => every.is_none(),
            Fault::ClockJump { host, by } => self.offset_after(*host, *by) == Duration::ZERO,
            Fault::ClockDrift { drift, .. } => *drift == 0,
            Fault::Disk { latency, .. } => *latency <= self.env.settings.disk_latency,
            Fault::Registry { change, .. } => change.is_repair(),
        };
        if is_repair { FaultRole::Repair } else { FaultRole::Failure }
    }

    fn effects_of(&self, fault: &Fault, role: FaultRole) -> Effects {
        use FaultTarget::{Clock, DiskLatency, DiskSpace, Host, Link, Path, Port, Power};
        let effect = FaultEffect::broken_if(role == FaultRole::Failure);
        match *fault {
            Fault::PowerCut(host) | Fault::StopHost(host) | Fault::Boot(host) => {
                each(effect, [Host(host), Power(host)])
            }
            Fault::KillDaemon(host) | Fault::StopDaemon(host) | Fault::Pause(host) | Fault::Resume(host) => {
                each(effect, [Host(host)])
            }
            Fault::Partition(ref groups) => vec![(Targets::PathsAcross(groups.clone()), effect)],
            Fault::Heal => vec![(Targets::AllPaths, effect)],
            Fault::HealHosts(ref hosts) => hosts.iter().map(|host| (Targets::PathsOf(*host), effect)).collect(),
            Fault::Cut { from, to } => each(effect, [Path(from, to), Link(from, to)]),
            Fault::LinkDown { a, b, .. } | Fault::LinkFlaps { a, b, .. } => {
                each(effect, [Path(a, b), Path(b, a), Link(a, b), Link(b, a)])
            }
            Fault::Link { a, b, ref spec } => link_effects(a, b, spec.quality(), effect),
            Fault::Interface { host, ref new, was_unplugged } if new.unplugged != was_unplugged => {
                vec![(Targets::PathsOf(host), FaultEffect::broken_if(new.unplugged))]
            }
            Fault::Interface { host, ref new, .. } => {
                each(FaultEffect::broken_if(new.unreachable_address().is_some()), [Port(host)])
            }
            Fault::Block { host, port }
            | Fault::BlockOut { host, port }
            | Fault::UnblockPort { host, port }
            | Fault::Firewall { host, port, .. } => each(effect, (port == SWARM_PORT).then_some(Port(host))),
            Fault::Unblock(Some(host)) => each(effect, [Port(host)]),
            Fault::Unblock(None) => vec![(Targets::AllPorts, effect)],
            Fault::ClockJump { host, by } => {
                let offset = self.offset_after(host, by);
                each(FaultEffect::broken_if(offset.max(-offset) > MAX_CLOCK_OFFSET), [Clock(host)])
            }
            Fault::ClockDrift { host, drift } => {
                each(FaultEffect::broken_if(drift.abs() > MAX_CLOCK_DRIFT), [Clock(host)])
            }
            Fault::Disk { host, .. } => {
                [each(effect, [DiskLatency(host)]), each(FaultEffect::Restores, [DiskSpace(host)])].concat()
            }
            Fault::FullDiskLatency(host, _) => each(effect, [DiskLatency(host)]),
            Fault::DiskFull(host) | Fault::DiskExhausted(host) => each(effect, [DiskSpace(host)]),
            Fault::Registry { change, ref hosts } => registry_effects(change, hosts),
            // What these do to containers, and to a manager's state, has records of its own.
            Fault::Crash { .. } | Fault::Unhealthy { .. } | Fault::Outage | Fault::Restore { .. } => Vec::new(),
            Fault::Image { .. }
            | Fault::Backup { .. }
            | Fault::Policy(_)
            | Fault::Rebalancer(_)
            | Fault::Queue(_)
            | Fault::AddHosts(_) => Vec::new(),
        }
    }

    /// How far a host's clock is ahead of the true time after a jump.
    fn offset_after(&self, host: HostId, jump: Duration) -> Duration {
        self.host(host).clock_ahead(self.now()) + jump
    }
}

fn is_no_worse(link: &LinkSpec, default: &LinkSpec) -> bool {
    link.latency <= default.latency
        && link.jitter <= default.jitter
        && link.loss_per_million <= default.loss_per_million
}

/// A better quality has no effect on the paths, because it does not repair a cut.
fn link_effects(a: HostId, b: HostId, quality: Quality, on_quality: FaultEffect) -> Effects {
    let mut effects = each(on_quality, [FaultTarget::LinkQuality(a, b), FaultTarget::LinkQuality(b, a)]);
    if quality >= Quality::TooLossy {
        effects.extend(each(FaultEffect::Breaks, [FaultTarget::Path(a, b), FaultTarget::Path(b, a)]));
    }
    if quality == Quality::Dead {
        effects.extend(each(FaultEffect::Breaks, [FaultTarget::Link(a, b), FaultTarget::Link(b, a)]));
    }
    effects
}

/// A slow registry is up, so it ends an outage.
fn registry_effects(change: RegistryChange, hosts: &[HostId]) -> Effects {
    let effect = FaultEffect::broken_if(matches!(change, RegistryChange::Down(_)));
    if !hosts.is_empty() {
        return each(effect, hosts.iter().copied().map(FaultTarget::RegistriesOf));
    }
    let mut effects = each(effect, [FaultTarget::Registries]);
    if change == RegistryChange::Up {
        effects.push((Targets::RegistriesOfAllHosts, effect));
    }
    effects
}
