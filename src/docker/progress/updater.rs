//! Progress display for each service mode. Jobs are in `job`.
//!
//! cli.md §6.2. Slots and nodes are drawn in ascending order; Docker's order is random.

use super::job::{GlobalJob, ReplicatedJob};
use super::screen::{Bar, Screen};
use crate::docker::format::truncate_id;
use crate::swarm::api::{Service, ServiceMode, Task};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of tasks for which individual bars are drawn.
pub(super) const MAX_BARS: u64 = 20;
const RUNNING: u64 = 9;
pub(super) const COMPLETE: u64 = 10;

/// The position of a task state in the progress bar, or 0 for a state that is ignored.
pub(super) fn state_rank(state: &str) -> u64 {
    match state {
        "new" => 1,
        "allocated" => 2,
        "pending" => 3,
        "assigned" => 4,
        "accepted" => 5,
        "preparing" => 6,
        "ready" => 7,
        "starting" => 8,
        "running" => RUNNING,
        "complete" => COMPLETE,
        "shutdown" => 11,
        "failed" => 12,
        "rejected" => 13,
        _ => 0,
    }
}

fn is_terminal(state: &str) -> bool {
    state_rank(state) > RUNNING
}

fn is_running(task: &Task) -> bool {
    task.status.state == "running" && !is_terminal(&task.desired_state)
}

/// Progress state of one service, kept between polls.
#[derive(Clone, Debug)]
pub enum Updater {
    /// A replicated or a global service.
    Service(ServiceUpdater),
    /// A replicated job.
    ReplicatedJob(ReplicatedJob),
    /// A global job.
    GlobalJob(GlobalJob),
}

impl Updater {
    /// Chooses the updater for the service's mode.
    pub fn new(service: &Service) -> Updater {
        match service.spec.mode {
            ServiceMode::Replicated { .. } | ServiceMode::Global {} => Updater::Service(ServiceUpdater::default()),
            ServiceMode::ReplicatedJob { max_concurrent, total_completions } => {
                Updater::ReplicatedJob(ReplicatedJob::new(service, max_concurrent, total_completions))
            }
            ServiceMode::GlobalJob {} => Updater::GlobalJob(GlobalJob::default()),
        }
    }

    /// Draws the progress and returns whether the service has converged.
    pub fn update(
        &mut self,
        screen: &mut Screen,
        service: &Service,
        tasks: &[Task],
        active: &BTreeSet<&str>,
        rollback: bool,
    ) -> bool {
        match self {
            Updater::Service(updater) => match service.spec.mode {
                ServiceMode::Replicated { replicas } => {
                    updater.replicated(screen, replicas.unwrap_or(1), tasks, active, rollback)
                }
                _ => updater.global(screen, tasks, active, rollback),
            },
            Updater::ReplicatedJob(job) => job.update(screen, tasks),
            Updater::GlobalJob(job) => job.update(screen, service, tasks, active),
        }
    }
}

/// Progress state of a replicated or global service.
#[derive(Clone, Debug, Default)]
pub struct ServiceUpdater {
    initialized: bool,
    done: bool,
    slots: BTreeMap<u64, u64>,
}

impl ServiceUpdater {
    /// Maps slots to 1, 2, ... in the order in which they are first seen.
    fn bar_index(&mut self, slot: u64) -> u64 {
        let next = self.slots.len() as u64 + 1;
        *self.slots.entry(slot).or_insert(next)
    }

    fn replicated(
        &mut self,
        screen: &mut Screen,
        replicas: u64,
        tasks: &[Task],
        active: &BTreeSet<&str>,
        rollback: bool,
    ) -> bool {
        if !self.initialized {
            overall(screen, 0, replicas, rollback);
            if replicas <= MAX_BARS {
                for i in 1..=replicas {
                    screen.update(&format!("{i}/{replicas}"), " ", None);
                }
            }
            self.initialized = true;
        }
        let chosen =
            select_tasks(tasks, |task| task.slot, |task| task.node_id.is_empty() || active.contains(&*task.node_id));
        self.done &= chosen.values().all(|task| task.status.state == "running");
        let mut running = 0;
        for (slot, task) in &chosen {
            let index = self.bar_index(*slot);
            running += u64::from(is_running(task));
            if !self.done && replicas <= MAX_BARS && index <= replicas {
                draw_service_task(screen, &format!("{index}/{replicas}"), task);
            }
        }
        self.finish_poll(screen, running, replicas, rollback)
    }

    fn global(&mut self, screen: &mut Screen, tasks: &[Task], active: &BTreeSet<&str>, rollback: bool) -> bool {
        let chosen = select_tasks(tasks, |task| task.node_id.as_str(), |_| true);
        let nodes = chosen.len() as u64;
        if !self.initialized {
            if nodes == 0 {
                screen.update("overall progress", "waiting for new tasks", None);
                return false;
            }
            overall(screen, 0, nodes, rollback);
            self.initialized = true;
        }
        self.done &= chosen.values().all(|task| task.status.state == "running");
        let mut running = 0;
        for (node, task) in &chosen {
            if active.contains(node) {
                running += u64::from(is_running(task));
                if !self.done && nodes <= MAX_BARS {
                    draw_service_task(screen, truncate_id(node), task);
                }
            }
        }
        self.finish_poll(screen, running, nodes, rollback)
    }

    fn finish_poll(&mut self, screen: &mut Screen, running: u64, desired: u64, rollback: bool) -> bool {
        if !self.done {
            overall(screen, running, desired, rollback);
            self.done = running == desired;
        }
        running == desired
    }
}

/// Selects one task per slot or node: the one with the lowest desired state, then the lowest observed state.
fn select_tasks<'a, K: Ord>(
    tasks: &'a [Task],
    key: impl Fn(&'a Task) -> K,
    allowed: impl Fn(&Task) -> bool,
) -> BTreeMap<K, &'a Task> {
    let mut chosen: BTreeMap<K, &Task> = BTreeMap::new();
    let rank = |task: &Task| (state_rank(&task.desired_state), state_rank(&task.status.state));
    for task in tasks {
        let (desired, observed) = rank(task);
        if desired == 0 || observed == 0 || !allowed(task) {
            continue;
        }
        let key = key(task);
        match chosen.get(&key) {
            Some(current) if rank(current) <= (desired, observed) => {}
            _ => {
                chosen.insert(key, task);
            }
        }
    }
    chosen
}

fn overall(screen: &mut Screen, running: u64, desired: u64, rollback: bool) {
    let rolling = if rollback { "rolling back update: " } else { "" };
    screen.update("overall progress", &format!("{rolling}{running} out of {desired} tasks"), None);
}

/// Draws a service task. A stopped or stopping task is skipped unless it has an error.
fn draw_service_task(screen: &mut Screen, id: &str, task: &Task) {
    if !task.status.err.is_empty() || (!is_terminal(&task.desired_state) && !is_terminal(&task.status.state)) {
        draw_line(screen, id, task, RUNNING);
    }
}

/// Draws a job task, including one that has finished.
pub(super) fn draw_job_task(screen: &mut Screen, id: &str, task: &Task) {
    draw_line(screen, id, task, COMPLETE);
}

fn draw_line(screen: &mut Screen, id: &str, task: &Task, total: u64) {
    if task.status.err.is_empty() {
        let bar = Bar { current: state_rank(&task.status.state), total, units: "" };
        screen.update(id, &format!("{:9}", task.status.state), Some(bar));
    } else {
        screen.update(id, &truncate_error(&task.status.err), None);
    }
}

/// Puts an error on one line. One longer than 75 bytes is truncated to 74 bytes and `…`.
fn truncate_error(error: &str) -> String {
    const MAX_LEN: usize = 75;
    let line = error.replace('\n', " ");
    if line.len() <= MAX_LEN {
        return line;
    }
    let end = (0..MAX_LEN).rev().find(|&end| line.is_char_boundary(end)).unwrap_or(0);
    format!("{}…", &line[..end])
}
