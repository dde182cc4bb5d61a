//! CPU contention: containers share their host's cores, and requests share their container's.
//!
//! The model is processor sharing. Between two changes every request runs at a constant speed, so the only events are
//! arrivals and completions. Each costs O(log n) in the requests of its container, and O(c) in the containers on its host
//! that have a [`CpuProfile`]. CPU rates are in nanocores, like Docker's `NanoCPUs`.
//!
//! Source: docs/load.md.

mod meter;
mod profile;
mod server;

pub(crate) use meter::Meter;
pub(crate) use profile::{CpuProfile, CpuTime, MAX_BACKLOG, MAX_CONCURRENCY, parse_cores};
pub(crate) use server::{Cgroup, Server, ServiceTimes};

use crate::engine::{Duration, Time};
use crate::swarm::object::ContainerId;
use std::cmp::Reverse;

/// One core, in nanocores.
pub(crate) const CORE: i64 = 1_000_000_000;
/// A container that wants less than this is not worth naming as a competitor.
const BUSY: i64 = CORE / 10;

/// What a container has used and what it is working on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CpuUsage {
    /// The CPU time since its start.
    pub time: Duration,
    /// The requests that its server has accepted.
    pub in_progress: u32,
    /// The requests in its backlog.
    pub queued: u32,
}

/// The cores of one host, and the running containers that use them.
///
/// After changing a server, call [`Self::allocate`] before time advances.
#[derive(Clone, Debug)]
pub(crate) struct HostCpu {
    capacity: i64,
    /// Sorted by container.
    servers: Vec<Server>,
    pub meter: Meter,
    /// When the earliest pending timer fires.
    pub timer: Option<Time>,
}

impl HostCpu {
    pub(crate) fn new(capacity: i64, now: Time) -> Self {
        Self { capacity: capacity.max(1), servers: Vec::new(), meter: Meter::new(now), timer: None }
    }

    fn position(&self, container: ContainerId) -> Result<usize, usize> {
        self.servers.binary_search_by_key(&container, |server| server.container)
    }

    pub(crate) fn servers(&self) -> &[Server] {
        &self.servers
    }

    pub(crate) fn server(&self, container: ContainerId) -> Option<&Server> {
        Some(&self.servers[self.position(container).ok()?])
    }

    pub(crate) fn server_mut(&mut self, container: ContainerId) -> Option<&mut Server> {
        let index = self.position(container).ok()?;
        Some(&mut self.servers[index])
    }

    pub(crate) fn insert(&mut self, server: Server) {
        match self.position(server.container) {
            Ok(index) => self.servers[index] = server,
            Err(index) => self.servers.insert(index, server),
        }
    }

    /// Removes and returns the servers that have ended.
    pub(crate) fn remove_if(&mut self, has_ended: impl Fn(&Server) -> bool) -> Vec<Server> {
        self.servers.extract_if(.., |server| has_ended(server)).collect()
    }

    /// Divides the cores by weighted max-min fairness, as Linux does between cgroups: a container gets what it asks for
    /// unless that exceeds its share of what the more modest ones leave.
    pub(crate) fn allocate(&mut self, now: Time) {
        let demand: i64 = self.servers.iter().map(Server::demand).sum();
        let level = (demand > self.capacity).then(|| self.fair_level());
        for server in &mut self.servers {
            let share = level.map_or(i64::MAX, |(cores, weight)| (cores * server.cgroup.weight / weight).max(1));
            server.set_share(server.demand().min(share), now);
        }
        self.meter.set_rate(demand.min(self.capacity), now);
    }

    /// The cores left for the containers whose demand cannot be met, and the sum of their weights. There is at least one.
    fn fair_level(&self) -> (i64, i64) {
        let total_weight = self.servers.iter().map(|server| server.cgroup.weight).sum();
        let mut level = (self.capacity, total_weight);
        loop {
            let is_met = |server: &&Server| server.demand() <= level.0 * server.cgroup.weight / level.1;
            let next = self.servers.iter().filter(is_met).fold((self.capacity, total_weight), |left, server| {
                (left.0 - server.demand(), left.1 - server.cgroup.weight)
            });
            if next.1 >= level.1 {
                return level;
            }
            level = next;
        }
    }

    /// The busy containers beside a server, the busiest first. Empty unless they would slow down its requests now.
    pub(crate) fn competitors(&self, container: ContainerId) -> Vec<ContainerId> {
        let Some(own) = self.server(container) else { return Vec::new() };
        let wanted = own.busy_demand().min(self.capacity);
        let mut others = Vec::from_iter(self.servers.iter().filter(|other| other.container != container));
        // When it has all that it wants, each of the others may have as much for its weight.
        let claimed: i64 =
            others.iter().map(|other| other.demand().min(wanted * other.cgroup.weight / own.cgroup.weight)).sum();
        if wanted + claimed <= self.capacity {
            return Vec::new();
        }
        others.retain(|other| other.demand() >= BUSY);
        others.sort_by_key(|other| Reverse(other.demand()));
        others.iter().map(|other| other.container).collect()
    }

    /// The next request that will finish computing or waiting, and when.
    pub(crate) fn next_due(&self) -> Option<(Time, u64)> {
        self.servers.iter().filter_map(Server::next_due).min()
    }

    /// Takes a request whose service time has ended by `now`.
    pub(crate) fn pop_served(&mut self, now: Time) -> Option<(ContainerId, u64)> {
        self.servers.iter_mut().find_map(|server| Some((server.container, server.pop_served(now)?)))
    }
}
