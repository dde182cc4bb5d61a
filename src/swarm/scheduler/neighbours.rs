//! The services that share a node, for scores that express affinity or anti-affinity. Swarm mode has neither.

use super::mirror::{Mirror, ReplicaCounts};
use crate::swarm::object::{NodeKey, Service, ServiceKey};
use crate::swarm::store::Table;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(super) type Services = Table<ServiceKey, Arc<Service>>;

/// What the tasks of a node are counted by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CountBy {
    Name,
    /// Each service label, as both `KEY` and `KEY=VALUE`, like Docker's label filter.
    Label,
}

impl CountBy {
    /// The keys under which the tasks of a service count.
    fn keys(self, service: &Service) -> Vec<String> {
        match self {
            Self::Name => vec![service.spec.name.to_string()],
            Self::Label => service
                .spec
                .api
                .labels
                .iter()
                .flat_map(|(key, value)| [key.clone(), format!("{key}={value}")])
                .collect(),
        }
    }
}

/// Numbers of active tasks, none of which is zero.
type Counts = BTreeMap<String, i64>;

fn add(counts: &mut Counts, key: String, tasks: i64) {
    let total = counts.remove(&key).unwrap_or(0) + tasks;
    if total != 0 {
        counts.insert(key, total);
    }
}

/// An index of each node's tasks. It is brought up to date only when a score reads it, so other policies pay nothing.
#[derive(Clone, Debug, Default)]
pub(super) struct Neighbours {
    /// The two tables that `counts` was computed from.
    replicas: ReplicaCounts,
    services: Services,
    counts: BTreeMap<(NodeKey, CountBy), Counts>,
}

impl Neighbours {
    /// The cost depends only on the services that have changed since the last update.
    pub(super) fn update(&mut self, mirror: &Mirror, services: &Services) {
        let mut changed = BTreeSet::new();
        mirror.replica_counts().diff(&self.replicas, &mut |key| changed.extend([key]));
        services.diff(&self.services, &mut |key| changed.extend([key]));
        for &service in &changed {
            self.count(service, -1);
        }
        self.replicas = mirror.replica_counts().clone();
        self.services = services.clone();
        for &service in &changed {
            self.count(service, 1);
        }
    }

    /// Adds a service's tasks to the counts, or subtracts them if `sign` is -1.
    fn count(&mut self, key: ServiceKey, sign: i64) {
        let (Some(service), Some(replicas)) = (self.services.get(key), self.replicas.get(key)) else { return };
        for by in [CountBy::Name, CountBy::Label] {
            for key in by.keys(service) {
                for &(node, tasks) in replicas.iter() {
                    add(self.counts.entry((node, by)).or_default(), key.clone(), sign * i64::from(tasks));
                }
            }
        }
    }

    /// The tasks on a node that now has `replicas` of the service `own`. No other service may have changed since the
    /// last update.
    pub(super) fn on(&self, node: NodeKey, own: ServiceKey, replicas: u32) -> NodeTasks<'_> {
        let row = self.replicas.get(own).map_or(&[][..], |row| row);
        let indexed = row.binary_search_by_key(&node, |&(key, _)| key).map_or(0, |index| row[index].1);
        NodeTasks { index: self, node, own, added: i64::from(replicas) - i64::from(indexed) }
    }
}

/// The active tasks on one node.
#[derive(Clone, Copy)]
pub(crate) struct NodeTasks<'a> {
    index: &'a Neighbours,
    node: NodeKey,
    /// The service that is being placed.
    own: ServiceKey,
    /// Its tasks that the index lacks.
    added: i64,
}

impl NodeTasks<'_> {
    /// The keys to which [`Self::added`] applies.
    fn added_keys(&self, by: CountBy) -> Vec<String> {
        match self.index.services.get(self.own) {
            Some(service) if self.added != 0 => by.keys(service),
            _ => Vec::new(),
        }
    }

    pub(crate) fn count(&self, by: CountBy, key: &str) -> i64 {
        let indexed = self.index.counts.get(&(self.node, by)).and_then(|counts| counts.get(key));
        let matches = self.added_keys(by).iter().filter(|own| *own == key).count();
        indexed.copied().unwrap_or(0) + self.added * matches as i64
    }

    /// Every key that has tasks, with their number.
    pub(crate) fn counts(&self, by: CountBy) -> Counts {
        let mut counts = self.index.counts.get(&(self.node, by)).cloned().unwrap_or_default();
        for key in self.added_keys(by) {
            add(&mut counts, key, self.added);
        }
        counts
    }
}
