//! The CPUs of all hosts, and their timers.

use crate::engine::Time;
use crate::net::HostId;
use crate::swarm::cpu::{HostCpu, Server};
use crate::swarm::network::record::Endpoint;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The hosts that have run a container with a CPU profile.
#[derive(Clone, Debug, Default)]
pub(crate) struct Servers {
    hosts: BTreeMap<HostId, Arc<HostCpu>>,
    /// The pending request timers that stand for a completion, by time and request.
    timers: BTreeMap<(Time, u64), HostId>,
    /// Increases whenever a server may have changed.
    revision: u64,
}

impl Servers {
    pub(crate) fn is_empty(&self) -> bool {
        self.hosts.is_empty()
    }

    pub(crate) fn revision(&self) -> u64 {
        self.revision
    }

    pub(crate) fn hosts(&self) -> impl Iterator<Item = (HostId, &HostCpu)> {
        self.hosts.iter().map(|(host, cpu)| (*host, &**cpu))
    }

    pub(crate) fn host(&self, host: HostId) -> Option<&HostCpu> {
        self.hosts.get(&host).map(Arc::as_ref)
    }

    pub(crate) fn host_mut(&mut self, host: HostId) -> Option<&mut HostCpu> {
        self.revision += 1;
        self.hosts.get_mut(&host).map(Arc::make_mut)
    }

    pub(crate) fn host_or_insert(&mut self, host: HostId, capacity: i64, now: Time) -> &mut HostCpu {
        self.revision += 1;
        Arc::make_mut(self.hosts.entry(host).or_insert_with(|| Arc::new(HostCpu::new(capacity, now))))
    }

    pub(crate) fn get(&self, at: Endpoint) -> Option<&Server> {
        self.host(at.host)?.server(at.container)
    }

    pub(crate) fn get_mut(&mut self, at: Endpoint) -> Option<&mut Server> {
        self.host_mut(at.host)?.server_mut(at.container)
    }

    /// Divides a host's cores after a change. Returns the request timer to set, unless an earlier one is pending.
    pub(crate) fn reschedule(&mut self, host: HostId, now: Time) -> Option<(Time, u64)> {
        let cpu = self.host_mut(host)?;
        cpu.allocate(now);
        let (at, request) = cpu.next_due().map(|(at, request)| (at.max(now), request))?;
        if cpu.timer.is_some_and(|pending| pending <= at) {
            return None;
        }
        cpu.timer = Some(at);
        self.timers.insert((at, request), host).is_none().then_some((at, request))
    }

    /// The host whose requests may be complete, if this request timer came from [`Self::reschedule`].
    pub(crate) fn take_timer(&mut self, request: u64, now: Time) -> Option<HostId> {
        let host = self.timers.remove(&(now, request))?;
        self.host_mut(host)?.timer.take_if(|pending| *pending <= now);
        Some(host)
    }
}
