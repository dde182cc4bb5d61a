//! Fault injection. Faults differ in their symptoms: a power cut is silent, a killed daemon's kernel sends resets, a
//! partition drops packets, and a paused process resumes unaware of the elapsed time.

mod apply;
mod backup;
mod check;
mod flap;
mod impact;
mod victims;

pub use backup::Backup;
pub use flap::Flaps;
pub use impact::Impact;
pub(crate) use impact::{FaultEffect, FaultRole, FaultTarget};
pub(crate) use victims::Victims;

use super::record::TraceEvent;
use super::{Env, HostSpec, SWARM_PORT, World};
use crate::engine::{Duration, Time};
use crate::i18n::Text;
use crate::net::{HostId, Interface, LinkSpec};
use crate::swarm::daemon::image::{Hosts, ImageBehaviour};
use crate::swarm::daemon::registry::RegistryChange;
use crate::swarm::object::ContainerId;
use crate::swarm::rebalancer::Rebalancing;
use crate::swarm::scheduler::{Policy, QueueOrder};
use std::sync::Arc;

/// A fault, a repair or a setting of the lab.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "internals", expect(private_interfaces, reason = "tests inject only the other faults"))]
pub enum Fault {
    PowerCut(HostId),
    /// Sends SIGKILL to the daemon. Its containers keep running and its connections are reset.
    KillDaemon(HostId),
    /// Shuts the host down gracefully.
    StopHost(HostId),
    /// Stops the daemon and its containers gracefully.
    StopDaemon(HostId),
    /// Powers the host on, or restarts its daemon.
    Boot(HostId),
    /// Suspends the host's processes.
    Pause(HostId),
    Resume(HostId),
    /// Makes a container exit with this status.
    Crash {
        host: HostId,
        container: ContainerId,
        code: i32,
    },
    /// Makes a container's health check fail from now on.
    Unhealthy {
        host: HostId,
        container: ContainerId,
    },
    /// Kills every container, and keeps all later ones from starting. Only a negative control injects it.
    Outage,
    Partition(Vec<Vec<HostId>>),
    /// Heals all partitions and cuts.
    Heal,
    /// Heals the cuts that involve these hosts.
    HealHosts(Vec<HostId>),
    /// Drops all packets in one direction.
    Cut {
        from: HostId,
        to: HostId,
    },
    /// Blocks inbound traffic to a port.
    Block {
        host: HostId,
        port: u16,
    },
    /// Blocks a host's traffic to a port of other hosts.
    BlockOut {
        host: HostId,
        port: u16,
    },
    /// Ends the blocks of one host, or of all.
    Unblock(Option<HostId>),
    UnblockPort {
        host: HostId,
        port: u16,
    },
    /// A host's own firewall closes or opens a port. No `Unblock` opens it.
    Firewall {
        host: HostId,
        port: u16,
        is_closed: bool,
    },
    /// Reconfigures a host's interface.
    Interface {
        host: HostId,
        new: Interface,
        was_unplugged: bool,
    },
    /// Sets a link's properties in both directions.
    Link {
        a: HostId,
        b: HostId,
        spec: LinkSpec,
    },
    LinkDown {
        a: HostId,
        b: HostId,
        down: bool,
    },
    /// A link is down and up for `every` in turn. `None` ends that, and leaves it up.
    LinkFlaps {
        a: HostId,
        b: HostId,
        every: Option<Duration>,
    },
    ClockJump {
        host: HostId,
        by: Duration,
    },
    /// The drift is in parts per billion.
    ClockDrift {
        host: HostId,
        drift: i64,
    },
    /// Sets the time for a write to become durable, and clears a full disk.
    Disk {
        host: HostId,
        latency: Duration,
    },
    /// Sets that time, and leaves the disk full.
    FullDiskLatency(HostId, Duration),
    DiskFull(HostId),
    /// Fills a disk, including the space that the Raft log has preallocated.
    DiskExhausted(HostId),
    /// Without hosts, it affects all.
    Registry {
        change: RegistryChange,
        hosts: Vec<HostId>,
    },
    /// Backs up the swarm directory of a host whose daemon is stopped.
    Backup {
        host: HostId,
        name: String,
    },
    Restore {
        host: HostId,
        name: String,
    },
    /// Changes an image's behaviour for future containers. Hosts in its `preloaded` set get the image now.
    Image {
        reference: String,
        behaviour: Arc<ImageBehaviour>,
        before: Arc<ImageBehaviour>,
    },
    Policy(Policy),
    Rebalancer(Rebalancing),
    Queue(QueueOrder),
    /// Creates running hosts outside any swarm. A role only selects the range of the address.
    AddHosts(Arc<[HostSpec]>),
}

impl Fault {
    /// The port of a host that it makes unreachable (`true`) or reachable again (`false`).
    pub(crate) fn port_change(&self) -> Option<(HostId, u16, bool)> {
        match *self {
            Self::Block { host, port } => Some((host, port, true)),
            Self::UnblockPort { host, port } => Some((host, port, false)),
            Self::Firewall { host, port, is_closed } => Some((host, port, is_closed)),
            Self::Interface { host, ref new, was_unplugged } if new.unplugged == was_unplugged => {
                Some((host, SWARM_PORT, new.unreachable_address().is_some()))
            }
            _ => None,
        }
    }

    /// The host whose link it takes down (`true`) or brings up (`false`).
    pub(crate) fn cable_change(&self) -> Option<(HostId, bool)> {
        let Self::Interface { host, new, was_unplugged } = self else { return None };
        (new.unplugged != *was_unplugged).then_some((*host, new.unplugged))
    }
}

/// A fault that has been injected.
#[derive(Clone, Debug)]
pub(crate) struct Injection {
    pub(crate) at: Time,
    pub(crate) command: Arc<str>,
    pub(crate) fault: Arc<Fault>,
    pub(crate) role: FaultRole,
    /// See [`Impact::is_adjustment`].
    pub(crate) is_adjustment: bool,
    pub(crate) victims: Arc<Victims>,
}

impl Env {
    /// Every fault so far, also while the trace is off, and after it has been pruned.
    pub(crate) fn injections(&self) -> impl Iterator<Item = &Injection> {
        self.injections.iter()
    }
}

impl World {
    /// Checks a fault, wakes the heartbeats that it could disturb, records it with the command `text`, and applies it.
    ///
    /// # Errors
    ///
    /// Fails if the fault does not apply to the present state.
    pub fn inject(&mut self, fault: Fault, text: &str) -> Result<(), Text> {
        self.check_fault(&fault)?;
        self.record_and_apply(fault, text);
        self.gossip_connectivity_changed();
        self.env.changes.all();
        Ok(())
    }

    /// Injects the faults of one `link` command that was typed on `host`. They need no check, and the gossip model
    /// sees only their joint result.
    pub(crate) fn inject_links(&mut self, faults: Vec<Fault>, host: HostId, text: &str) {
        for fault in faults {
            self.record_and_apply(fault, text);
            self.env.remark_command(self.env.kernel.current(), host, text.into());
        }
        self.gossip_connectivity_changed();
        self.env.changes.all();
    }

    fn record_and_apply(&mut self, fault: Fault, text: &str) {
        self.wake_for(&fault);
        let text = Arc::<str>::from(text);
        let recorded = Arc::new(fault.clone());
        let impact = Arc::new(self.impact_of(&fault));
        let injection = Injection {
            at: self.now(),
            command: text.clone(),
            fault: recorded.clone(),
            role: impact.role,
            is_adjustment: impact.is_adjustment(),
            victims: if impact.role == FaultRole::Failure { self.victims_of(&fault).into() } else { Arc::default() },
        };
        Arc::make_mut(&mut self.env.injections).push(injection);
        self.input(TraceEvent::Fault { text, fault: recorded, impact });
        self.apply(fault);
    }

    /// Whether this run has had a bad link or disk, a firewall or a user's score, which model 1.10 treated differently.
    pub(crate) fn differs_from_model_1_10(&self) -> bool {
        let has_corrected_fault = self.env.injections().any(|injection| {
            matches!(
                *injection.fault,
                Fault::Disk { .. } | Fault::DiskFull(_) | Fault::Firewall { .. } | Fault::Policy(Policy::Custom { .. })
            )
        });
        has_corrected_fault || self.env.net.depends_on_model()
    }

    /// Whether this run has had a registry that can fail, a wrong clock or a slowed full disk, which model 1.11 treated
    /// differently.
    pub(crate) fn differs_from_model_1_11(&self) -> bool {
        let has_corrected_fault = self.env.injections().any(|injection| match &*injection.fault {
            Fault::Registry { .. }
            | Fault::ClockJump { .. }
            | Fault::ClockDrift { .. }
            | Fault::FullDiskLatency(..) => true,
            Fault::Image { behaviour, .. } => behaviour.reachable_from != Hosts::All,
            _ => false,
        });
        has_corrected_fault || !self.env.registry.distribution.hosted.is_empty()
    }
}
