//! Task replacement for replicated and global services. The restart supervisor replaces terminated tasks and the
//! rolling update replaces outdated ones. They share the delayed-start mechanism, so each orchestrator owns the two as
//! a pair.
//!
//! Source: control-plane.md §5, §6.

#[cfg(any(test, feature = "mutants"))]
use super::Mutant;
use super::restart::Supervisor;
use super::updaters::Updaters;
use crate::engine::{Seed, Time};
use crate::swarm::component::{Ids, LeaderTimer, Outbox, Writer};
#[cfg(test)]
use crate::swarm::object::TaskKey;
use crate::swarm::object::{ServiceKey, Task};
use crate::swarm::store::Transaction;

/// One orchestrator's restart supervisor and updaters.
#[derive(Clone, Debug)]
pub(super) struct Replacement {
    pub(super) supervisor: Supervisor,
    pub(super) updaters: Updaters,
}

impl Replacement {
    /// Wraps a supervisor that `taskinit` has initialised. No update is running yet.
    pub(super) fn new(supervisor: Supervisor) -> Self {
        Self { supervisor, updaters: Updaters::default() }
    }

    /// Makes updates shuffle dirty slots using `seed`, like SwarmKit's random map order. The default order is by slot
    /// number or node. A scale-down always uses the retention order.
    pub(super) fn shuffle_slots(&mut self, seed: Seed) {
        self.updaters.shuffle_slots(seed);
    }

    /// Injects a bug for mutation testing.
    #[cfg(any(test, feature = "mutants"))]
    pub(super) fn set_mutant(&mut self, mutant: Option<Mutant>) {
        self.updaters.mutant = mutant;
    }

    /// Whether the service has a rolling update in progress.
    pub(super) fn is_updating(&self, service: ServiceKey) -> bool {
        self.updaters.contains(service)
    }

    /// Whether no delayed start or update is in progress.
    pub(super) fn is_idle(&self) -> bool {
        self.supervisor.is_idle() && self.updaters.is_empty()
    }

    /// Drops the state of a removed service.
    pub(super) fn remove_service(&mut self, service: ServiceKey) {
        self.updaters.cancel(service);
        self.supervisor.forget_service(service);
    }

    /// Cancels a deleted task's delayed start and unblocks the update that waits for it.
    pub(super) fn on_task_deleted(&mut self, task: &Task, now: Time, out: &mut Outbox) {
        if let Some(service) = self.supervisor.cancel(task.key) {
            self.updaters.drive(service, now, out, |updater, cx| updater.on_delayed_start(task.key, cx));
        }
    }

    pub(super) fn on_timer(&mut self, timer: LeaderTimer, now: Time, out: &mut Outbox) {
        self.supervisor.on_timer(timer, now, out);
        self.updaters.on_timer(timer, now, out);
    }

    /// Lets `writer` add its changes to `tx`.
    pub(super) fn write(&mut self, writer: Writer, tx: &mut Transaction, ids: &mut Ids, out: &mut Outbox) {
        match writer {
            Writer::Restart(_) => self.supervisor.write(tx, ids, out),
            Writer::Update(service) => self.updaters.write(service, tx, ids, &mut self.supervisor, out),
            _ => {}
        }
    }

    /// Called when `writer`'s transaction has committed or was empty.
    pub(super) fn on_committed(&mut self, writer: Writer, now: Time, out: &mut Outbox) {
        match writer {
            Writer::Restart(_) => {
                for (task, service) in self.supervisor.on_committed(out) {
                    self.updaters.drive(service, now, out, |updater, cx| updater.on_delayed_start(task, cx));
                }
            }
            Writer::Update(service) => self.updaters.drive(service, now, out, |updater, cx| updater.on_committed(cx)),
            _ => {}
        }
    }

    /// Tasks with a pending delayed start.
    #[cfg(test)]
    pub(super) fn delayed(&self) -> impl Iterator<Item = TaskKey> {
        self.supervisor.delayed()
    }
}
