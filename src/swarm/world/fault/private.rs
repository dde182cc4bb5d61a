//! The faults that the released [`Fault`] cannot express, and the one function that injects every fault.
//!
//! No `match` on [`PrivateFault`] has a wildcard arm, so the compiler lists the places that a new fault must change.

use super::{Fault, FaultError};
use crate::engine::Duration;
use crate::i18n::Text;
use crate::net::{HostId, Interface};
use crate::swarm::daemon::image::Hosts;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{QueueOrder, Strategy};
use crate::swarm::world::World;
use crate::swarm::world::detail::Detail;
use crate::swarm::world::record::TraceEvent;
use std::sync::Arc;

/// A fault, a repair or a setting of the lab.
#[derive(Clone, Debug)]
pub(crate) enum PrivateFault {
    /// Reconfigures a host's interface.
    Interface(HostId, Interface),
    /// Fills a disk, including the space that the Raft log has preallocated.
    DiskExhausted(HostId),
    /// Sets the time of a write on a full disk, which [`Fault::Disk`] would also clear.
    FullDiskLatency(HostId, Duration),
    /// A host's own firewall closes or opens a port.
    Firewall {
        host: HostId,
        port: u16,
        is_closed: bool,
    },
    Policy(Strategy),
    Rebalancer(Rebalancing),
    Queue(QueueOrder),
    /// Kills every container, and keeps all later ones from starting. Only a negative control injects it.
    Outage,
}

/// A released or a private fault.
#[derive(Clone, Debug)]
pub(crate) enum AnyFault {
    Released(Fault),
    Private(PrivateFault),
}

impl From<Fault> for AnyFault {
    fn from(fault: Fault) -> Self {
        Self::Released(fault)
    }
}

impl From<PrivateFault> for AnyFault {
    fn from(fault: PrivateFault) -> Self {
        Self::Private(fault)
    }
}

/// What injecting a fault does to the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultRole {
    Failure,
    Repair,
    /// It changes how the lab works, and is never blamed.
    Setting,
}

impl PrivateFault {
    /// The value of the key `fault` in an exported trace.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Interface(..) => "interface",
            Self::DiskExhausted(_) => "disk_exhausted",
            Self::FullDiskLatency(..) => "disk",
            Self::Firewall { .. } => "firewall",
            Self::Policy(_) => "policy",
            Self::Rebalancer(_) => "rebalance",
            Self::Queue(_) => "queue",
            Self::Outage => "outage",
        }
    }

    pub(crate) fn role(&self) -> FaultRole {
        match self {
            Self::Interface(_, new) if new.unplugged || new.unreachable_address().is_some() => FaultRole::Failure,
            Self::Interface(..) | Self::Firewall { is_closed: false, .. } => FaultRole::Repair,
            Self::Policy(_) | Self::Rebalancer(_) | Self::Queue(_) => FaultRole::Setting,
            Self::DiskExhausted(_)
            | Self::FullDiskLatency(..)
            | Self::Firewall { is_closed: true, .. }
            | Self::Outage => FaultRole::Failure,
        }
    }
}

impl World {
    /// Checks a fault, wakes the heartbeats that it could disturb, records it with the command `text`, and applies it.
    pub(crate) fn inject(&mut self, fault: impl Into<AnyFault>, text: &str) -> Result<(), Text> {
        let fault = fault.into();
        if let AnyFault::Released(fault) = &fault {
            self.check_unblock(fault)?;
        }
        self.check(&fault).map_err(|error| error.text())?;
        self.inject_checked(fault, text);
        Ok(())
    }

    /// Whether a fault applies to the present state.
    pub(crate) fn accepts(&self, fault: &AnyFault) -> bool {
        self.check(fault).is_ok()
    }

    fn check(&self, fault: &AnyFault) -> Result<(), FaultError> {
        match fault {
            AnyFault::Released(fault) => self.check_fault(fault),
            AnyFault::Private(
                PrivateFault::Interface(..)
                | PrivateFault::DiskExhausted(_)
                | PrivateFault::FullDiskLatency(..)
                | PrivateFault::Firewall { .. }
                | PrivateFault::Policy(_)
                | PrivateFault::Rebalancer(_)
                | PrivateFault::Queue(_)
                | PrivateFault::Outage,
            ) => Ok(()),
        }
    }

    pub(super) fn inject_checked(&mut self, fault: AnyFault, text: &str) {
        self.record_and_apply(fault, text);
        self.gossip_connectivity_changed();
        self.env.changes.all();
    }

    /// Injects the faults of one `link` command that was typed on `host`. They need no check, and the gossip model
    /// sees only their joint result.
    pub(crate) fn inject_links(&mut self, faults: Vec<Fault>, host: HostId, text: &str) {
        for fault in faults {
            self.record_and_apply(fault.into(), text);
            self.env.remark_command(self.env.kernel.current(), host, text.into());
        }
        self.gossip_connectivity_changed();
        self.env.changes.all();
    }

    /// Whether this run has had a bad link or disk, a firewall or a user's score, which model 1.10 treated differently.
    pub(crate) fn differs_from_model_1_10(&self) -> bool {
        let has_corrected_fault = self.env.injections().any(|(_, _, fault)| {
            matches!(
                fault,
                AnyFault::Released(Fault::Disk { .. } | Fault::DiskFull(_))
                    | AnyFault::Private(PrivateFault::Firewall { .. } | PrivateFault::Policy(Strategy::Custom { .. }))
            )
        });
        has_corrected_fault || self.env.net.depends_on_model()
    }

    /// Whether this run has had a registry that can fail, a wrong clock or a slowed full disk, which model 1.11 treated
    /// differently.
    pub(crate) fn differs_from_model_1_11(&self) -> bool {
        let has_corrected_fault = self.env.injections().any(|(_, _, fault)| match fault {
            AnyFault::Released(Fault::Registry { .. } | Fault::ClockJump { .. } | Fault::ClockDrift { .. })
            | AnyFault::Private(PrivateFault::FullDiskLatency(..)) => true,
            AnyFault::Released(Fault::Image { behaviour, .. }) => behaviour.reachable_from != Hosts::All,
            _ => false,
        });
        has_corrected_fault || !self.env.registry.distribution.hosted.is_empty()
    }

    fn record_and_apply(&mut self, fault: AnyFault, text: &str) {
        let released = match &fault {
            AnyFault::Released(fault) => {
                self.wake_for(Some(fault));
                Some(fault.clone())
            }
            AnyFault::Private(fault) => {
                // A private fault wakes everything, so that a new one cannot miss a sleeping heartbeat.
                if fault.role() != FaultRole::Setting {
                    self.wake_for(None);
                }
                self.released_record(fault)
            }
        };
        self.input(match released {
            Some(released) => TraceEvent::Fault { text: text.into(), fault: Arc::new(released) },
            None => TraceEvent::Note { text: text.into() },
        });
        self.env.record_detail(Detail::Fault(Arc::new((text.into(), fault.clone()))));
        match fault {
            AnyFault::Released(fault) => self.apply(fault),
            AnyFault::Private(fault) => self.apply_private(fault),
        }
    }

    /// The released fault that stands for this one in the public trace. Without one, it appears there as a note.
    fn released_record(&self, fault: &PrivateFault) -> Option<Fault> {
        match fault {
            PrivateFault::Interface(host, new) => {
                let (host, port) = (*host, self.env.swarm_port(*host));
                let others = || self.hosts.iter().map(|other| other.id).filter(|other| *other != host).collect();
                Some(match (self.env.net.interface(host).unplugged, new.unplugged) {
                    (false, true) => Fault::Partition(vec![vec![host], others()]),
                    (true, false) => Fault::HealHosts(vec![host]),
                    _ if new.unreachable_address().is_some() => Fault::Block { host, port },
                    _ => Fault::UnblockPort { host, port },
                })
            }
            PrivateFault::Policy(strategy) => Some(Fault::Policy(strategy.released_policy())),
            PrivateFault::Queue(_) | PrivateFault::Rebalancer(_) => Some(Fault::Policy(self.env.policy)),
            PrivateFault::DiskExhausted(host) => Some(Fault::DiskFull(*host)),
            &PrivateFault::Firewall { host, port, is_closed: true } => Some(Fault::Block { host, port }),
            &PrivateFault::Firewall { host, port, is_closed: false } => Some(Fault::UnblockPort { host, port }),
            // Readers of the public trace would take `Fault::Disk` for the repair of the full disk.
            PrivateFault::FullDiskLatency(..) | PrivateFault::Outage => None,
        }
    }

    fn apply_private(&mut self, fault: PrivateFault) {
        match fault {
            PrivateFault::Interface(host, new) => {
                let (host, env) = self.host_mut(host);
                host.set_interface(new, env);
            }
            PrivateFault::DiskExhausted(host) => {
                let (host, env) = self.host_mut(host);
                host.fill_disk(env);
                host.log_exhausted = true;
            }
            PrivateFault::FullDiskLatency(host, latency) => {
                let (host, env) = self.host_mut(host);
                host.set_disk_latency(latency, env);
            }
            PrivateFault::Firewall { host, port, is_closed } => self.env.net.set_firewall(host, port, is_closed),
            PrivateFault::Policy(strategy) => self.set_strategy(strategy),
            PrivateFault::Rebalancer(rebalancing) => self.set_rebalancing(rebalancing),
            PrivateFault::Queue(order) => self.set_queue_order(order),
            PrivateFault::Outage => self.stop_all_containers(),
        }
    }

    fn stop_all_containers(&mut self) {
        Arc::make_mut(&mut self.env.catalogue).never_starts = true;
        for host in self.hosts.iter().map(|host| host.id).collect::<Vec<_>>() {
            let running = self.host(host).engine.containers.values().filter(|container| container.runs());
            for container in running.map(|container| container.id).collect::<Vec<_>>() {
                self.apply(Fault::Crash { host, container, code: 137 });
            }
        }
    }
}
