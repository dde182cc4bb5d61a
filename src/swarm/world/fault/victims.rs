//! What stood in the way of a fault. It is recorded with the fault, because the fault itself destroys the evidence.

use super::Fault;
use crate::net::HostId;
use crate::swarm::world::World;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The hosts that a fault or a drain applied to, and what they were running.
#[derive(Clone, Debug, Default)]
pub(crate) struct Victims {
    pub(crate) hosts: BTreeSet<HostId>,
    /// The services that had a running task there.
    pub(crate) services: BTreeSet<Arc<str>>,
    pub(crate) has_manager: bool,
    /// No task was running anywhere, so it only set the scene.
    pub(crate) is_set_up: bool,
}

impl World {
    pub(crate) fn victims_on(&self, hosts: impl IntoIterator<Item = HostId>) -> Victims {
        let hosts = BTreeSet::from_iter(hosts);
        let containers = hosts.iter().flat_map(|host| self.host(*host).engine.containers.values());
        let tasks = containers.filter(|container| container.runs()).filter_map(|container| container.task());
        Victims {
            services: tasks.map(|task| task.service_name.clone()).collect(),
            has_manager: hosts.iter().any(|host| self.host(*host).disk.raft.is_some()),
            is_set_up: self.running_containers().all(|(_, container)| container.task().is_none()),
            hosts,
        }
    }

    /// What a failure would hit now. A repair or a setting has no victims.
    pub(super) fn victims_of(&self, fault: &Fault) -> Victims {
        let all = || self.hosts().iter().map(|host| host.id);
        match *fault {
            Fault::Crash { host, container, .. } | Fault::Unhealthy { host, container } => {
                let task = self.host(host).engine.containers.get(&container).and_then(|container| container.task());
                let services = task.map(|task| task.service_name.clone()).into_iter().collect();
                Victims { services, ..Victims::default() }
            }
            Fault::PowerCut(host)
            | Fault::KillDaemon(host)
            | Fault::StopHost(host)
            | Fault::StopDaemon(host)
            | Fault::Pause(host)
            | Fault::Block { host, .. }
            | Fault::BlockOut { host, .. }
            | Fault::Firewall { host, .. }
            | Fault::Interface { host, .. }
            | Fault::ClockJump { host, .. }
            | Fault::ClockDrift { host, .. }
            | Fault::Disk { host, .. }
            | Fault::FullDiskLatency(host, _)
            | Fault::DiskFull(host)
            | Fault::DiskExhausted(host) => self.victims_on([host]),
            Fault::Cut { from: a, to: b }
            | Fault::Link { a, b, .. }
            | Fault::LinkDown { a, b, .. }
            | Fault::LinkFlaps { a, b, .. } => self.victims_on([a, b]),
            Fault::Partition(ref groups) => {
                // The others are cut off from the side that has the most managers.
                let managers = |group: &[HostId]| group.iter().filter(|it| self.host(**it).disk.raft.is_some()).count();
                let main = groups.iter().max_by_key(|group| (managers(group), group.len()));
                self.victims_on(groups.iter().filter(|group| Some(*group) != main).flatten().copied())
            }
            Fault::Registry { ref hosts, .. } if !hosts.is_empty() => self.victims_on(hosts.iter().copied()),
            Fault::Registry { .. } | Fault::Outage => self.victims_on(all()),
            Fault::Boot(_)
            | Fault::Resume(_)
            | Fault::Heal
            | Fault::HealHosts(_)
            | Fault::Unblock(_)
            | Fault::UnblockPort { .. }
            | Fault::Backup { .. }
            | Fault::Restore { .. }
            | Fault::Image { .. }
            | Fault::Policy(_)
            | Fault::Rebalancer(_)
            | Fault::Queue(_)
            | Fault::AddHosts(_) => Victims::default(),
        }
    }
}
