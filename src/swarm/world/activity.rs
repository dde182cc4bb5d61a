//! Bookkeeping that lets observers skip most hosts and changes, and tells what a run has cost. It never affects a run.

use super::{ChangeCounters, Env, Host, World};
use crate::engine::work;
use crate::net::HostId;

/// Length of the ring of recently changed hosts.
const RECENT: usize = 256;

#[derive(Clone, Debug)]
pub(super) struct Activity {
    /// Every host that has ever run a manager, sorted.
    managers: Vec<HostId>,
    recent: [HostId; RECENT],
    revision: u64,
    /// See [`Env::note_routine_change`].
    routine_changes: u64,
    work: u64,
}

impl Default for Activity {
    fn default() -> Self {
        Self { managers: Vec::new(), recent: [HostId(0); RECENT], revision: 0, routine_changes: 0, work: 0 }
    }
}

impl Activity {
    pub(super) fn touch(&mut self, host: HostId) {
        self.recent[(self.revision % RECENT as u64) as usize] = host;
        self.revision += 1;
    }

    pub(super) fn retain_managers(&mut self, keep: impl Fn(HostId) -> bool) {
        self.managers.retain(|host| keep(*host));
    }
}

impl Env {
    /// Declares that one increment of the [`ChangeCounters`] has altered no route and no server: a load balancer has
    /// moved on to its next backend, or a health check has only read.
    pub(super) fn note_routine_change(&mut self) {
        self.activity.routine_changes += 1;
    }

    /// Must be called when a manager starts on `host`.
    pub(in crate::swarm) fn note_manager(&mut self, host: HostId) {
        if let Err(at) = self.activity.managers.binary_search(&host) {
            self.activity.managers.insert(at, host);
        }
    }
}

impl World {
    /// The [work] that its events and the commands of its terminals have taken, which a replay repeats.
    pub(crate) fn work(&self) -> u64 {
        self.env.activity.work
    }

    /// Counts the thread's work since it was `before` as this world's.
    #[inline]
    pub(crate) fn add_work_since(&mut self, before: u64) {
        self.env.activity.work += work::spent() - before;
    }

    /// The number of [routine changes](Env::note_routine_change).
    pub(crate) fn routine_changes(&self) -> u64 {
        self.env.activity.routine_changes
    }

    /// Increases whenever a request that is given the same backends may have another outcome.
    pub(crate) fn routes_revision(&self) -> u64 {
        let ChangeCounters { reported, raft: _, hosts, containers, network } = self.env.changes;
        reported + hosts + containers + network - self.env.activity.routine_changes
    }

    /// The hosts that run a manager or once did, in order.
    pub(crate) fn manager_hosts(&self) -> impl Iterator<Item = &Host> {
        self.env.activity.managers.iter().map(|&host| self.host(host))
    }

    /// The hosts that may have changed since the last call with this cursor, or all hosts on the first call.
    pub(crate) fn changed_hosts(&self, cursor: &mut Option<u64>) -> Vec<HostId> {
        let Activity { recent, revision, .. } = &self.env.activity;
        let window = RECENT.min(self.hosts.len()) as u64;
        match cursor.replace(*revision) {
            Some(seen) if seen <= *revision && revision - seen < window => {
                let mut hosts: Vec<_> = (seen..*revision).map(|at| recent[(at % RECENT as u64) as usize]).collect();
                hosts.sort_unstable();
                hosts.dedup();
                hosts
            }
            _ => self.hosts.iter().map(|host| host.id).collect(),
        }
    }
}
