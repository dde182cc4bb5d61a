//! Host problems other than missed heartbeats: swarm mode failing to start, disks, clocks, links and failed joins.
//!
//! Source: raft-and-security.md (locked managers, certificates that have expired).

use crate::engine::Time;
use crate::i18n::{Text, t};
use crate::net::HostId;
use crate::observe::why::base::explanation::Explanation;
use crate::observe::why::base::history::History;
use crate::swarm::network::{DATA_PORT, GOSSIP_PORT};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, FaultTarget, SWARM_PORT, StartBlocker};
use std::collections::BTreeSet;

impl History<'_> {
    /// Why swarm mode failed to start: the command that enabled autolock, or the clock fault that invalidated the
    /// certificate.
    pub(super) fn start_blocker(&self, at: usize) -> Option<usize> {
        let TraceEvent::NotStarted { host, blocker, .. } = self.event_at(at) else { return None };
        if *blocker == StartBlocker::Lock {
            let locks = |line: &str| line.contains("--autolock") && !line.contains("--autolock=false");
            return self.before(at, |event| matches!(event, TraceEvent::Command { line, .. } if locks(line)));
        }
        self.active_fault(at, Time::MAX, &[FaultTarget::Clock(*host)]).filter(|_| blocker.depends_on_clock())
    }

    /// The repair that freed the disk of a manager that had stopped because it was full.
    pub(super) fn disk_space_repair(&self, at: usize, host: HostId) -> Option<usize> {
        let stopped =
            |event: &TraceEvent| matches!(event, TraceEvent::SwarmStopped { host: target, .. } if *target == host);
        let stopped = self.before(at, stopped)?;
        let full = self.cause(stopped)?;
        let is_full = matches!(self.fault(full), Some(Fault::DiskFull(_) | Fault::DiskExhausted(_)));
        self.last_repair(at, &[FaultTarget::DiskSpace(host)]).filter(|repair| is_full && stopped < *repair)
    }

    /// For a swarm that failed to start because of a wrong clock, notes that the clock has since been corrected.
    pub(super) fn clock_corrected_note(&self, host: HostId) -> Option<Text> {
        let end = self.records.len();
        let TraceEvent::NotStarted { blocker, .. } = self.event_at(self.swarm_ended(end, host)?) else { return None };
        let repair = self.last_repair(end, &[FaultTarget::Clock(host)]).filter(|_| blocker.depends_on_clock())?;
        let text = self.fault_command(repair)?;
        let (name, at) = (self.world.env.name(host), self.records[repair].at);
        Some(t!(why_clock_corrected, node = name, command = text, time = at))
    }

    /// The daemon start at which swarm mode failed, if the chain names another cause.
    pub(in crate::observe::why::chain) fn failed_start(&self, at: usize) -> Option<usize> {
        let TraceEvent::NotStarted { host, .. } = self.event_at(at) else { return None };
        self.start_blocker(at)?;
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
    pub(in crate::observe::why::chain) fn explain_host_faults(
        &self,
        node: &str,
        reported: &mut Vec<usize>,
        out: &mut Explanation,
    ) {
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
        let checks = [
            (FaultTarget::DiskSpace(host), t!(why_disk_full, node)),
            (FaultTarget::DiskLatency(host), t!(why_disk_slow, node)),
            (FaultTarget::Clock(host), t!(why_clock_wrong, node)),
            (FaultTarget::RegistriesOf(host), t!(why_registries_unreachable, node)),
        ];
        for (component, message) in checks {
            let fault = self
                .active_fault(self.records.len(), Time::MAX, &[component])
                .filter(|fault| !reported.contains(fault));
            if let Some(fault) = fault {
                out.note(message);
                self.render_chain(&[fault], out);
                reported.push(fault);
            }
        }
        let end = self.records.len();
        for (_, port) in self.world.env.net.blocked().filter(|(target, port)| *target == host && *port != SWARM_PORT) {
            let blocks = |fault: &Fault| fault.port_change() == Some((host, port, true));
            if let Some(fault) = self.newest_fault(end, blocks).filter(|fault| !reported.contains(fault)) {
                out.note(t!(why_node_port_blocked, port, node, purpose = port_purpose(port)));
                self.render_chain(&[fault], out);
                reported.push(fault);
            }
        }
        let others = self.world.hosts().iter().filter(|other| other.id != host);
        let paths = others.flat_map(|other| [FaultTarget::Path(host, other.id), FaultTarget::Path(other.id, host)]);
        let mut cuts: BTreeSet<usize> = paths.filter_map(|path| self.active_fault(end, Time::MAX, &[path])).collect();
        // Lossy links are reported below, and partitions only if they cut the node off from the managers.
        cuts.retain(|fault| {
            matches!(self.fault(*fault), Some(Fault::Cut { .. } | Fault::LinkDown { .. } | Fault::LinkFlaps { .. }))
        });
        if !cuts.is_empty() && cuts.is_disjoint(&reported.iter().copied().collect()) {
            out.note(t!(why_links_down, node));
            for fault in cuts {
                self.render_chain(&self.chain(fault), out);
                reported.push(fault);
            }
        }
        let managers = self.managers_at(self.records.len());
        let links =
            managers.iter().filter(|manager| **manager != host).map(|manager| FaultTarget::LinkQuality(host, *manager));
        let faults: BTreeSet<usize> =
            links.filter_map(|link| self.active_fault(self.records.len(), Time::MAX, &[link])).collect();
        if !faults.is_empty() && faults.is_disjoint(&reported.iter().copied().collect()) {
            out.note(t!(why_links_degraded, node));
            for fault in faults {
                self.render_chain(&[fault], out);
                reported.push(fault);
            }
        }
    }

    /// Reports a failed attempt to rejoin by a node that has left.
    pub(super) fn explain_failed_rejoin(&self, host: HostId, reported: &mut Vec<usize>, out: &mut Explanation) {
        let left = self.newest(|event| matches!(event, TraceEvent::Left { host: target } if *target == host));
        let attempt = self
            .newest(|event| is_join_command(event, host))
            .filter(|attempt| left.is_some_and(|left| left < *attempt));
        if let Some(attempt) = attempt.filter(|attempt| !reported.contains(attempt)) {
            out.note(t!(why_rejoin_failed));
            self.render_chain(&[attempt], out);
            reported.push(attempt);
        }
    }

    /// For a host that was never a node, reports its failed join command or suggests one.
    pub(in crate::observe::why::chain) fn explain_never_joined(&self, host: HostId, out: &mut Explanation) {
        let name = self.world.env.name(host);
        let Some(attempt) = self.newest(|event| is_join_command(event, host)) else {
            return out.note(t!(why_join_hint, node = name));
        };
        out.note(t!(why_join_failed));
        self.render_chain(&[attempt], out);
    }
}

/// The purpose of a port that a node does not need in order to be ready.
fn port_purpose(port: u16) -> Text {
    match port {
        GOSSIP_PORT => t!(why_port_gossip),
        DATA_PORT => t!(why_port_vxlan),
        _ => Text::default(),
    }
}

/// Whether a record is a `docker swarm join` on this host.
fn is_join_command(event: &TraceEvent, host: HostId) -> bool {
    matches!(event, TraceEvent::Command { host: command_host, line } if *command_host == host && line.contains("swarm join "))
}
