//! Which hosts form which swarm. A world has several after a second `docker swarm init`, or after
//! `--force-new-cluster` if the old Raft group also has a leader.

use super::{Host, World};
use crate::net::HostId;
use crate::swarm::object::Id;
use crate::swarm::store::{LineageId, State};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The hosts of one swarm, whether or not they are running.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Swarm {
    /// Sorted.
    pub(crate) hosts: Vec<HostId>,
}

impl Swarm {
    pub(crate) fn contains(&self, host: HostId) -> bool {
        self.hosts.binary_search(&host).is_ok()
    }
}

impl Host {
    /// The ID of the cluster that issued its certificate. `--force-new-cluster` keeps it.
    pub(super) fn cluster_id(&self) -> Option<Id> {
        self.disk.credentials.as_ref().map(|credentials| credentials.certificate.organization)
    }
}

impl World {
    /// The swarms, oldest first. A host is in at most one.
    pub(crate) fn swarms(&self) -> Vec<Swarm> {
        let mut clusters: BTreeMap<_, Vec<(&Host, LineageId)>> = BTreeMap::new();
        for host in self.hosts() {
            if let Some(lineage) = self.lineage_of(host) {
                clusters.entry(host.cluster_id()).or_default().push((host, lineage));
            }
        }
        let mut swarms: BTreeMap<LineageId, Swarm> = BTreeMap::new();
        for members in clusters.values() {
            let leaders = members.iter().filter_map(|(host, _)| host.manager.as_ref().filter(|own| own.leads()));
            let led: Vec<LineageId> = leaders.map(|leader| leader.lineage).collect();
            let fallback = led.iter().chain(members.first().map(|(_, lineage)| lineage)).max().copied();
            for (host, lineage) in members {
                let lineage = fallback.filter(|_| !led.contains(lineage)).unwrap_or(*lineage);
                swarms.entry(lineage).or_default().hosts.push(host.id);
            }
        }
        swarms.values_mut().for_each(|swarm| swarm.hosts.sort_unstable());
        swarms.into_values().collect()
    }

    /// The Raft history that a node follows: its own, or that of the manager with which it has a session.
    fn lineage_of(&self, host: &Host) -> Option<LineageId> {
        let joined = host.disk.node.as_ref()?.lineage;
        let manager = host.agent.as_ref().and_then(|agent| agent.session()).map(|(manager, _)| self.host(manager));
        let log = host.disk.raft.as_ref().or_else(|| manager?.disk.raft.as_ref());
        Some(log.map_or(joined, |log| log.lineage))
    }

    /// The newest store that any manager of the shown swarm has applied, even if no manager is left.
    pub(crate) fn last_committed(&self) -> Option<&State> {
        let running = self.swarm_managers().map(|(_, manager)| manager.lineage);
        let stopped = self.manager_hosts().filter_map(|host| Some(host.disk.raft.as_ref()?.lineage));
        let joined = self.hosts().iter().filter_map(|host| Some(host.disk.node.as_ref()?.lineage));
        let lineage = running.max().or_else(|| stopped.max()).or_else(|| joined.min())?;
        self.env.lineages[lineage.0 as usize].latest()
    }

    /// The lineages from which one was forked, nearest first, each with the last index that it shares with that one.
    pub(crate) fn ancestors(&self, lineage: LineageId) -> impl Iterator<Item = (LineageId, u64)> {
        let parent = |lineage: LineageId| self.env.lineages[lineage.0 as usize].parent;
        std::iter::successors(parent(lineage), move |(nearer, shared)| {
            parent(*nearer).map(|(further, index)| (further, index.min(*shared)))
        })
    }

    /// This world as if only one swarm had managers, so that the leader, the Raft members and the quorum are that
    /// swarm's. It is for reading, and must not be run.
    pub(crate) fn only(&self, swarm: &Swarm) -> Cow<'_, World> {
        let is_foreign = |host: &Host| host.disk.node.is_some() && !swarm.contains(host.id);
        if !self.manager_hosts().any(is_foreign) {
            return Cow::Borrowed(self);
        }
        let mut world = self.clone();
        world.env.activity.retain_managers(|host| !is_foreign(self.host(host)));
        Cow::Owned(world)
    }
}
