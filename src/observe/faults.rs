//! The faults in force, each with the commands that repair it. `look`, `heal`, the menus and `why` share this list.
//!
//! It is read from the state and not from the commands that were typed, so it holds however a fault came about.

mod links;

pub(crate) use links::{LinkSet, PoorLinks};

use super::look::format_clock;
use super::topology::Topology;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::world::{DaemonState, Host, World};
use std::collections::BTreeSet;

/// Maximum number of links that one `link` command changes. Each is a fault of its own in the trace.
pub(crate) const MAX_LINKS: usize = 2_500;

/// What a fault has hit, in the order of repair. A daemon starts last, so that it finds its clock and its disk sound.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FaultKind {
    Flap,
    Cut,
    Partition,
    Interface,
    Link,
    Port,
    Disk,
    Clock,
    Registry,
    Pause,
    Daemon,
    Power,
}

impl FaultKind {
    /// Whether plain `heal` repairs it.
    pub(crate) fn is_cut(self) -> bool {
        matches!(self, Self::Cut | Self::Partition | Self::Interface)
    }
}

/// Identifies a fault for as long as it is in force.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FaultId {
    Host(FaultKind, HostId),
    Links(FaultKind, LinkSet),
    Port(HostId, u16),
    /// A slow disk can be full too.
    SlowDisk(HostId),
    /// The registry is down or slow for all hosts.
    Registry,
}

impl FaultId {
    pub(crate) fn kind(&self) -> FaultKind {
        match self {
            Self::Host(kind, _) | Self::Links(kind, _) => *kind,
            Self::Port(..) => FaultKind::Port,
            Self::SlowDisk(_) => FaultKind::Disk,
            Self::Registry => FaultKind::Registry,
        }
    }

    /// The hosts that it affects directly.
    pub(crate) fn hosts(&self) -> BTreeSet<HostId> {
        match self {
            Self::Host(_, host) | Self::Port(host, _) | Self::SlowDisk(host) => [*host].into(),
            Self::Links(_, links) => links.hosts().into_iter().collect(),
            Self::Registry => BTreeSet::new(),
        }
    }

    /// Whether it is a fault of the link between two hosts.
    pub(crate) fn has_link(&self, a: HostId, b: HostId) -> bool {
        matches!(self, Self::Links(_, links) if links.contains(a, b))
    }
}

#[derive(Clone, Debug)]
pub(crate) struct ActiveFault {
    pub(crate) id: FaultId,
    pub(crate) kind: FaultKind,
    /// The hosts that it affects directly.
    pub(crate) hosts: BTreeSet<HostId>,
    pub(crate) description: Text,
    /// One lab command.
    pub(crate) repair: String,
}

impl ActiveFault {
    fn new(id: FaultId, description: Text, repair: String) -> Self {
        Self { kind: id.kind(), hosts: id.hosts(), id, description, repair }
    }
}

/// Every fault of a host, a daemon, a link, a port, a disk, a clock or the registry, in the order of repair.
pub(crate) fn in_force(world: &World) -> Vec<ActiveFault> {
    let mut faults = cuts(world);
    for links in LinkSet::flapping(world) {
        let description = t!(active_flap, links = links.text(world));
        faults.push(links.fault(FaultKind::Flap, description, links.command(world, "flap=off")));
    }
    for poor in PoorLinks::all(world) {
        faults.push(poor.links.fault(FaultKind::Link, poor.description(world), poor.repair(world)));
    }
    for host in world.hosts() {
        for (id, description, repair) in of_host(world, host) {
            faults.push(ActiveFault::new(id, description, repair));
        }
    }
    faults.extend(registry(world));
    faults.sort_by_key(|fault| fault.kind);
    faults
}

/// Whether `all` is a keyword of `heal`, and not the name of a host.
pub(crate) fn has_heal_all(world: &World) -> bool {
    world.env.rules.heal_takes_all && world.host_named("all").is_none()
}

/// An indented entry for each fault, with its repair. An entry takes two rows if any needs them.
pub(crate) fn listing(faults: &[ActiveFault]) -> Text {
    const WIDTH: usize = 80;
    let faults = faults.to_vec();
    Text::deferred(move |locale| {
        let rows = Vec::from_iter(faults.iter().map(|fault| (fault.description.render(locale), &fault.repair)));
        let column = rows.iter().map(|(description, _)| description.chars().count()).max().unwrap_or(0);
        let fits = rows.iter().all(|(_, repair)| column + repair.len() + 5 <= WIDTH);
        let mut lines = Vec::new();
        for (description, repair) in rows {
            if fits {
                lines.push(format!("  {description:column$}   {repair}"));
            } else {
                lines.extend(crate::wrap::fill(&format!("  {description}"), WIDTH, 2));
                lines.push(format!("      {repair}"));
            }
        }
        lines.join("\n")
    })
}

/// Names hosts as a command does, but only the first few of many.
fn names(world: &World, hosts: &[HostId]) -> Text {
    const MOST: usize = 6;
    let names = Text::join(hosts.iter().take(MOST).map(|host| world.env.name(*host)), " ");
    if hosts.len() > MOST { t!(why_and_more, names, count = hosts.len() - MOST) } else { names }
}

/// The partition and the other cuts, apart from what flapping, total loss and interfaces that are down contribute.
fn cuts(world: &World) -> Vec<ActiveFault> {
    let mut net = world.env.net.with_cuts_only();
    world.env.flaps.pairs().for_each(|(a, b)| net.heal_between(a, b));
    let Topology { sides, cuts } = Topology::of_net(&net);
    let mut faults = Vec::new();
    let mut both_ways = BTreeSet::new();
    for &(from, to) in &cuts {
        if cuts.binary_search(&(to, from)).is_ok() {
            both_ways.insert((from.min(to), from.max(to)));
        } else {
            let link = LinkSet::pair(from, to);
            let description = t!(active_one_way, from = world.env.name(from), to = world.env.name(to));
            faults.push(link.fault(FaultKind::Cut, description, link.command(world, "up")));
        }
    }
    for links in LinkSet::covering(both_ways, net.len()) {
        let fits_one_command = links.pairs(net.len()).len() <= MAX_LINKS;
        let repair = if fits_one_command { links.command(world, "up") } else { "heal".into() };
        faults.push(links.fault(FaultKind::Cut, t!(active_down, links = links.text(world)), repair));
    }
    if !sides.is_empty() {
        let description = t!(active_partition, sides = Text::join(sides.iter().map(|side| names(world, side)), " | "));
        faults.push(LinkSet::Between(sides).fault(FaultKind::Partition, description, "heal".into()));
    }
    faults
}

fn of_host(world: &World, host: &Host) -> Vec<(FaultId, Text, String)> {
    let net = &world.env.net;
    let name = &host.name;
    let mut faults = Vec::new();
    if net.interface(host.id).unplugged {
        faults.push((FaultId::Host(FaultKind::Interface, host.id), t!(active_unplugged, name), format!("heal {name}")));
    }
    let rules = net.blocked_by_faults().chain(net.blocked_out()).filter(|(id, _)| *id == host.id);
    for rule @ (_, port) in BTreeSet::from_iter(rules) {
        let inbound = net.blocked_by_faults().any(|other| other == rule);
        faults.push((
            FaultId::Port(host.id, port),
            t!(active_port, name, port, inbound),
            format!("unblock {name} {port}"),
        ));
    }
    if host.disk.full {
        let stops_raft = host.manages() && host.is_log_full(&world.env.rules);
        let description = if stops_raft { t!(active_disk_exhausted, name) } else { t!(active_disk_full, name) };
        faults.push((FaultId::Host(FaultKind::Disk, host.id), description, format!("disk {name} ok")));
    }
    if host.disk.latency > world.env.settings.disk_latency.max(Duration::from_micros(1)) {
        let description = t!(active_disk_slow, name, latency = host.disk.latency);
        faults.push((FaultId::SlowDisk(host.id), description, format!("disk {name} ok")));
    }
    if !host.clock.is_in_sync() {
        let description = t!(active_clock, name, error = format_clock(host.clock, world.now()));
        faults.push((FaultId::Host(FaultKind::Clock, host.id), description, format!("clock {name} ok")));
    }
    match host.daemon {
        DaemonState::Off => {
            faults.push((FaultId::Host(FaultKind::Power, host.id), t!(active_off, name), format!("boot {name}")))
        }
        DaemonState::Killed | DaemonState::Stopped => {
            faults.push((
                FaultId::Host(FaultKind::Daemon, host.id),
                t!(active_daemon, name),
                format!("boot {name} daemon"),
            ));
        }
        _ if host.is_paused() => {
            faults.push((FaultId::Host(FaultKind::Pause, host.id), t!(active_paused, name), format!("resume {name}")))
        }
        DaemonState::Starting | DaemonState::Running => {}
    }
    faults
}

fn registry(world: &World) -> Vec<ActiveFault> {
    let registry = &world.env.registry;
    let mut faults = Vec::new();
    for host in registry.lost() {
        let name = world.env.name(host);
        let description = t!(active_registry_lost, name);
        let repair = format!("registry up for {name}");
        faults.push(ActiveFault::new(FaultId::Host(FaultKind::Registry, host), description, repair));
    }
    let description = if registry.is_down() {
        t!(active_registry_down)
    } else if registry.delay() > Duration::ZERO {
        t!(active_registry_slow, delay = registry.delay())
    } else {
        return faults;
    };
    faults.push(ActiveFault::new(FaultId::Registry, description, "registry up".into()));
    faults
}
