//! The leader's queue of tasks that wait for a node.

use super::WorldView;
use crate::engine::Duration;
use crate::i18n::{Text, t};
use crate::swarm::object::Task;
use crate::swarm::world::World;

pub(crate) struct Waiting<'a> {
    pub(crate) task: &'a Task,
    /// Whole seconds since the task was created, by the leader's clock.
    pub(crate) waited: Duration,
}

/// The tasks in the order in which the scheduler will try them, or the oldest first if that [`is_random`].
pub(crate) fn waiting(world: &World) -> Vec<Waiting<'_>> {
    let Some((host, manager)) = WorldView(world).leader() else { return Vec::new() };
    let Some(scheduler) = manager.leader.as_ref().and_then(|leader| leader.scheduler()) else { return Vec::new() };
    let now = world.host(host).clock.wall(world.now());
    let waited = |task: &Task| Duration::from_secs((now - task.meta.created_at).as_secs().max(0));
    let tasks = scheduler.waiting(&world.env.scheduling.queue, &manager.state);
    tasks.into_iter().map(|task| Waiting { task, waited: waited(task) }).collect()
}

/// The first task of a blocking queue, if `task` waits behind it.
pub(crate) fn blocker<'a>(world: &'a World, task: &Task) -> Option<&'a Task> {
    if !world.env.scheduling.queue.is_blocking() {
        return None;
    }
    let waiting = waiting(world);
    let (first, others) = waiting.split_first()?;
    // The replicas of one service have the same obstacle.
    let is_behind = first.task.service != task.service && others.iter().any(|other| other.task.key == task.key);
    is_behind.then_some(first.task)
}

pub(crate) fn is_random(world: &World) -> bool {
    world.env.settings.shuffle_ties && !world.env.scheduling.queue.is_on()
}

/// A short name for the current order.
pub(crate) fn order_label(world: &World) -> Text {
    if world.env.scheduling.queue.is_on() {
        t!(queue_label_on, name = world.env.scheduling.queue.words().join(" "))
    } else if is_random(world) {
        t!(queue_label_random)
    } else {
        t!(queue_label_natural)
    }
}
