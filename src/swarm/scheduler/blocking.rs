//! A tick under a blocking queue order: tasks get a node strictly in turn, so that large ones cannot starve. Swarm has no
//! such order.

use super::queue::TaskGroup;
use super::{QueueOrder, Scheduler, put_unplaceable};
use crate::swarm::api::ErrorCause;
use crate::swarm::component::Outbox;
use crate::swarm::object::TaskError;
use crate::swarm::store::Transaction;

/// The error of a task that was not tried, because an earlier one has no node.
const BLOCKED: &str = "blocked by an earlier task in the queue (not Swarm)";

impl Scheduler {
    /// Places groups in order, up to the first task that fits nowhere. `arrivals` are the groups that were not held.
    /// The groups behind that task cost nothing.
    pub(super) fn schedule_blocking(&mut self, mut arrivals: Vec<TaskGroup>, tx: &mut Transaction) {
        // The former head needs another error if an arrival goes before it.
        arrivals.extend(self.queue.take_first_held());
        for group in &arrivals {
            self.queue.hold(group.clone());
        }
        let Some(head) = self.place_in_turn(tx) else { return };
        let error = TaskError::new(BLOCKED, ErrorCause::Queued);
        for &key in arrivals.iter().filter(|group| group.key > head.key).flat_map(|group| &group.tasks) {
            if let Some(task) = tx.state().tasks.get(key).cloned() {
                put_unplaceable(&task, &error, tx);
            }
        }
        self.queue.hold(head);
    }

    /// Returns the unplaced tasks of the first held group that has any.
    fn place_in_turn(&mut self, tx: &mut Transaction) -> Option<TaskGroup> {
        loop {
            let group = self.queue.take_first_held()?;
            let tasks = self.schedule_group(&group, tx).0.to_vec();
            self.queue.forget_classes();
            if !tasks.is_empty() {
                return Some(TaskGroup { key: group.key, tasks });
            }
        }
    }

    /// Requests a tick under an order that replaces a blocking one. Blocked tasks may fit already, so no event would.
    pub(crate) fn unblock(&mut self, order: &QueueOrder, out: &mut Outbox) {
        self.set_queue_order(order);
        self.tick_required = true;
        self.schedule(out);
    }
}
