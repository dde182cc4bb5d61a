//! Indexes over all services, so that a lookup or a limit check does not slow down as finished jobs accumulate.

use super::table::{Key, Table};
use crate::swarm::object::{Mode, Service, ServiceKey, Task, TaskState};
use std::sync::Arc;

const BUCKETS: usize = 1 << 14;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Bucket(usize);

impl Key for Bucket {
    fn index(self) -> usize {
        self.0
    }

    fn from_index(index: usize) -> Self {
        Self(index)
    }
}

/// FNV-1a, ignoring ASCII case as name conflicts do.
fn hash(text: &[u8]) -> u32 {
    text.iter().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(byte.to_ascii_lowercase())).wrapping_mul(0x0100_0193))
}

fn bucket(hash: u32) -> Bucket {
    Bucket(hash as usize % BUCKETS)
}

/// Sums over all services.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ServiceTotals {
    pub(crate) jobs: u64,
    /// Services and jobs with a task on every node.
    pub(crate) global: u64,
    /// The replicas and completions that all the others ask for.
    pub(crate) replicas: u64,
    /// Tasks of jobs that have completed.
    pub(crate) completions: u64,
}

impl ServiceTotals {
    pub(crate) fn of(mode: Mode) -> Self {
        let (global, replicas) = match mode {
            Mode::Replicated { replicas: count } | Mode::ReplicatedJob { total: count, .. } => (0, u64::from(count)),
            Mode::Global | Mode::GlobalJob => (1, 0),
        };
        Self { jobs: u64::from(mode.is_job()), global, replicas, completions: 0 }
    }

    /// The tasks that the services ask for on this many nodes, including those that have completed.
    pub(crate) fn tasks(self, nodes: usize) -> u64 {
        self.replicas + self.global * nodes as u64
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct ServiceIndex {
    /// A copy-on-write hash table of names and ids.
    buckets: Table<Bucket, Arc<Vec<(u32, ServiceKey)>>>,
    pub(super) totals: ServiceTotals,
}

impl ServiceIndex {
    /// Every service with this id, or this name in any case, and rarely another one.
    pub(super) fn candidates(&self, text: &str) -> impl Iterator<Item = ServiceKey> {
        let wanted = hash(text.as_bytes());
        let entries = self.buckets.get(bucket(wanted)).into_iter().flat_map(|entries| entries.iter());
        entries.filter(move |(hash, _)| *hash == wanted).map(|(_, key)| *key)
    }

    pub(super) fn replace(&mut self, old: Option<&Service>, new: Option<&Service>) {
        let totals = |service: Option<&Service>| service.map(|it| ServiceTotals::of(it.spec.mode)).unwrap_or_default();
        let (before, after, sum) = (totals(old), totals(new), &mut self.totals);
        sum.jobs = sum.jobs + after.jobs - before.jobs;
        sum.global = sum.global + after.global - before.global;
        sum.replicas = sum.replicas + after.replicas - before.replicas;
        if old.zip(new).is_some_and(|(old, new)| old.id == new.id && old.name() == new.name()) {
            return;
        }
        for (service, is_added) in old.map(|it| (it, false)).into_iter().chain(new.map(|it| (it, true))) {
            for hash in [hash(service.name().as_bytes()), hash(&service.id.digits())] {
                let mut entries = self.buckets.get(bucket(hash)).map(|it| it.to_vec()).unwrap_or_default();
                entries.retain(|entry| *entry != (hash, service.key));
                entries.extend(is_added.then_some((hash, service.key)));
                if entries.is_empty() {
                    self.buckets.remove(bucket(hash));
                } else {
                    self.buckets.put(bucket(hash), Arc::new(entries));
                }
            }
        }
    }

    pub(super) fn count_completion(&mut self, old: Option<&Task>, new: Option<&Task>) {
        let completes = |task: Option<&Task>| {
            u64::from(task.is_some_and(|it| it.job_iteration.is_some() && it.status.state == TaskState::Complete))
        };
        self.totals.completions = self.totals.completions + completes(new) - completes(old);
    }
}
