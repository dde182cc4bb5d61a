//! Host problems other than missed heartbeats: swarm mode failing to start, disks, clocks, links and failed joins.
//!
//! Source: raft-and-security.md (locked managers, certificates that have expired).

use super::History;
use super::explanation::Explanation;
use super::faults::Part;
use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::swarm::network::{DATA_PORT, GOSSIP_PORT};
use crate::swarm::world::record::What;
use crate::swarm::world::{Fault, SWARM_PORT};
use std::collections::BTreeSet;

impl History<'_> {
    /// Why swarm mode failed to start: the command that enabled autolock, or the clock fault that invalidated the
    /// certificate.
    pub(super) fn keeps_from_starting(&self, at: usize) -> Option<usize> {
        let What::NotStarted { host, text } = self.what(at) else { return None };
        if text.contains("locked") {
            let locks = |line: &str| line.contains("--autolock") && !line.contains("--autolock=false");
            return self.before(at, |what| matches!(what, What::Command { line, .. } if locks(line)));
        }
        self.broken(at, Time::MAX, &[Part::Clock(*host)]).filter(|_| text.contains("certificate"))
    }

    /// The repair that freed the disk of a manager that had stopped because it was full.
    pub(super) fn has_room_since(&self, at: usize, host: HostId) -> Option<usize> {
        let stopped = |what: &What| matches!(what, What::SwarmStopped { host: own, .. } if *own == host);
        let stopped = self.before(at, stopped)?;
        let full = self.cause(stopped)?;
        let is_full = matches!(self.fault(full), Some(Fault::DiskFull(_)));
        self.mended(at, &[Part::Room(host)]).filter(|repair| is_full && stopped < *repair)
    }

    /// For a swarm that failed to start because of a wrong clock, notes that the clock has since been corrected.
    pub(super) fn certified_too_late(&self, host: HostId) -> Option<Text> {
        let end = self.records.len();
        let What::NotStarted { text, .. } = self.what(self.swarm_ended(end, host)?) else { return None };
        let repair = self.mended(end, &[Part::Clock(host)]).filter(|_| text.contains("certificate"))?;
        let What::Fault { text, .. } = self.what(repair) else { return None };
        let (name, at) = (self.world.env.name(host), self.records[repair].at);
        Some(t!(why_clock_corrected, node = name, command = text, time = at))
    }

    /// The daemon start at which swarm mode failed, if the chain names another cause.
    pub(super) fn started_in_vain(&self, at: usize) -> Option<usize> {
        let What::NotStarted { host, .. } = self.what(at) else { return None };
        self.keeps_from_starting(at)?;
        self.newest_fault(at, |fault| matches!(fault, Fault::Boot(booted) if booted == host))
    }

    /// Whether a host has left the swarm while the remaining managers still count it as one of them.
    fn left_without_demotion(&self, host: HostId) -> bool {
        let mut managers = self.world.hosts().iter().filter_map(|other| other.manager.as_ref());
        self.world.host(host).disk.node.is_none()
            && self.managers_at(self.records.len()).contains(&host)
            && managers.next().is_some()
    }

    /// Reports the current faults of a node's host that have not been reported yet.
    pub(super) fn tell_troubles(&self, node: &str, told: &mut Vec<usize>, out: &mut Explanation) {
        let Some(host) = self.world.host_named(node) else { return };
        let interface = self.world.env.net.interface(host);
        if interface.is_offline() {
            out.note(t!(why_interface_offline, node));
        } else if let Some(address) = interface.unreachable_address().or(interface.unreachable_tunnel()) {
            out.note(t!(why_address_unreachable, node, address));
        }
        if self.left_without_demotion(host) {
            out.note(t!(why_left_without_demotion, node));
        }
        let troubles = [
            (Part::Room(host), t!(why_disk_full, node)),
            (Part::Disk(host), t!(why_disk_slow, node)),
            (Part::Clock(host), t!(why_clock_wrong, node)),
            (Part::RegistriesOf(host), t!(why_registries_unreachable, node)),
        ];
        for (part, says) in troubles {
            let fault = self.broken(self.records.len(), Time::MAX, &[part]).filter(|fault| !told.contains(fault));
            if let Some(fault) = fault {
                out.note(says);
                self.tell(&[fault], out);
                told.push(fault);
            }
        }
        let end = self.records.len();
        for (_, port) in self.world.env.net.blocked().filter(|(own, port)| *own == host && *port != SWARM_PORT) {
            let blocks = |fault: &Fault| matches!(fault, Fault::Block { host: own, port: blocked } if *own == host && *blocked == port);
            if let Some(fault) = self.newest_fault(end, blocks).filter(|fault| !told.contains(fault)) {
                out.note(t!(why_node_port_blocked, port, node, purpose = used_for(port)));
                self.tell(&[fault], out);
                told.push(fault);
            }
        }
        let others = self.world.hosts().iter().filter(|other| other.id != host);
        let ways = others.flat_map(|other| [Part::Way(host, other.id), Part::Way(other.id, host)]);
        let mut cuts: BTreeSet<usize> = ways.filter_map(|way| self.broken(end, Time::MAX, &[way])).collect();
        // Lossy links are reported below, and partitions only if they cut the node off from the managers.
        cuts.retain(|fault| {
            matches!(self.fault(*fault), Some(Fault::Cut { .. } | Fault::LinkDown { .. } | Fault::LinkFlaps { .. }))
        });
        if !cuts.is_empty() && cuts.is_disjoint(&told.iter().copied().collect()) {
            out.note(t!(why_links_down, node));
            for fault in cuts {
                self.tell(&self.chain(fault), out);
                told.push(fault);
            }
        }
        let managers = self.managers_at(self.records.len());
        let wires = managers.iter().filter(|manager| **manager != host).map(|manager| Part::Quality(host, *manager));
        let faults: BTreeSet<usize> =
            wires.filter_map(|wire| self.broken(self.records.len(), Time::MAX, &[wire])).collect();
        if !faults.is_empty() && faults.is_disjoint(&told.iter().copied().collect()) {
            out.note(t!(why_links_degraded, node));
            for fault in faults {
                self.tell(&[fault], out);
                told.push(fault);
            }
        }
    }

    /// Reports a failed attempt to rejoin by a node that has left.
    pub(super) fn tell_refused(&self, host: HostId, told: &mut Vec<usize>, out: &mut Explanation) {
        let left = self.newest(|what| matches!(what, What::Left { host: own } if *own == host));
        let tried = self.newest(|what| joins(what, host)).filter(|tried| left.is_some_and(|left| left < *tried));
        if let Some(tried) = tried.filter(|tried| !told.contains(tried)) {
            out.note(t!(why_rejoin_failed));
            self.tell(&[tried], out);
            told.push(tried);
        }
    }

    /// For a host that was never a node, reports its failed join command or suggests one.
    pub(super) fn never_joined(&self, host: HostId, out: &mut Explanation) {
        let name = self.world.env.name(host);
        let Some(tried) = self.newest(|what| joins(what, host)) else {
            return out.note(t!(why_join_hint, node = name));
        };
        out.note(t!(why_join_failed));
        self.tell(&[tried], out);
    }
}

/// The purpose of a port that a node does not need in order to be ready.
fn used_for(port: u16) -> Text {
    match port {
        GOSSIP_PORT => t!(why_port_gossip),
        DATA_PORT => t!(why_port_vxlan),
        _ => Text::default(),
    }
}

/// Whether a record is a `docker swarm join` on this host.
fn joins(what: &What, host: HostId) -> bool {
    matches!(what, What::Command { host: on, line } if *on == host && line.contains("swarm join "))
}
