//! Progress display for replicated and global jobs.
//!
//! Only tasks of the current job iteration count, because after a rollback the tasks of an earlier iteration with the
//! same spec are also up to date. The expected completions or nodes are fixed at the first poll. As in Docker, a global
//! job that has only tasks of older iterations at that point expects none and completes immediately.
//!
//! Source: docker/cli 29, `cli/command/service/progress`; cli.md §6.2. Nodes are drawn in ascending order; Docker's
//! order is random.

use super::screen::{Bar, Screen};
use super::updater::{COMPLETE, MAX_BARS, draw_job_task, state_rank};
use crate::swarm::api::{Service, Task};
use std::collections::{BTreeMap, BTreeSet};

/// The job's current iteration.
fn iteration(service: &Service) -> Option<u64> {
    service.job_status.as_ref().map(|status| status.job_iteration.index)
}

/// Selects one task of an iteration per slot or node: the first with the earliest state.
fn select_tasks<'a, K: Ord>(
    tasks: &'a [Task],
    iteration: Option<u64>,
    key: impl Fn(&'a Task) -> K,
) -> BTreeMap<K, &'a Task> {
    let mut chosen: BTreeMap<K, &Task> = BTreeMap::new();
    for task in tasks_in_iteration(tasks, iteration) {
        let current = chosen.entry(key(task)).or_insert(task);
        if state_rank(&current.status.state) > state_rank(&task.status.state) {
            *current = task;
        }
    }
    chosen
}

fn tasks_in_iteration(tasks: &[Task], wanted_iteration: Option<u64>) -> impl Iterator<Item = &Task> {
    tasks.iter().filter(move |task| task.job_iteration.as_ref().map(|iteration| iteration.index) == wanted_iteration)
}

fn is_complete(task: &&&Task) -> bool {
    task.status.state == "complete"
}

/// The number of decimal digits in `number`.
fn digits(number: u64) -> usize {
    number.to_string().len()
}

fn overall(screen: &mut Screen, completed: u64, total: u64) {
    let bar = Bar { current: completed, total, units: "" };
    let width = digits(total);
    screen.update("job progress", &format!("{completed:width$} out of {total} complete"), Some(bar));
}

/// Progress state of a replicated job.
#[derive(Clone, Debug)]
pub struct ReplicatedJob {
    iteration: Option<u64>,
    total: u64,
    concurrent: u64,
    initialized: bool,
}

impl ReplicatedJob {
    /// Captures the job's targets at the first poll.
    pub fn new(service: &Service, max_concurrent: Option<u64>, total_completions: Option<u64>) -> ReplicatedJob {
        let total = total_completions.unwrap_or(1);
        let concurrent = max_concurrent.unwrap_or(total);
        ReplicatedJob { iteration: iteration(service), total, concurrent, initialized: false }
    }

    /// Draws the progress and returns whether the job is complete.
    pub fn update(&mut self, screen: &mut Screen, tasks: &[Task]) -> bool {
        if !self.initialized {
            self.overall(screen, 0, 0);
            if self.total <= MAX_BARS {
                for i in 1..=self.total {
                    screen.update(&format!("{i}/{}", self.total), " ", None);
                }
            }
            self.initialized = true;
        }
        let chosen = select_tasks(tasks, self.iteration, |task| task.slot);
        if self.total <= MAX_BARS {
            // Job slots are numbered from 0.
            for (slot, task) in &chosen {
                draw_job_task(screen, &format!("{}/{}", slot + 1, self.total), task);
            }
        }
        let active = chosen.values().filter(|task| state_rank(&task.status.state) < COMPLETE).count() as u64;
        let completed = chosen.values().filter(is_complete).count() as u64;
        self.overall(screen, active, completed);
        completed == self.total
    }

    fn overall(&self, screen: &mut Screen, active: u64, completed: u64) {
        overall(screen, completed, self.total);
        let desired = self.concurrent.min(self.total.saturating_sub(completed));
        let width = digits(self.concurrent);
        screen.update("active tasks", &format!("{active:width$} out of {desired:width$} tasks"), None);
    }
}

/// Progress state of a global job.
#[derive(Clone, Debug, Default)]
pub struct GlobalJob {
    /// The nodes expected to run the job, fixed at the first poll that finds tasks.
    nodes: Option<BTreeSet<String>>,
}

impl GlobalJob {
    /// Draws the progress and returns whether the job is complete.
    pub fn update(&mut self, screen: &mut Screen, service: &Service, tasks: &[Task], active: &BTreeSet<&str>) -> bool {
        let nodes = match &mut self.nodes {
            Some(nodes) => nodes,
            None if tasks.is_empty() && !active.is_empty() => {
                screen.update("job progress", "waiting for tasks", None);
                return false;
            }
            unset => {
                let nodes: BTreeSet<_> =
                    tasks_in_iteration(tasks, iteration(service)).map(|task| task.node_id.clone()).collect();
                overall(screen, 0, nodes.len() as u64);
                unset.insert(nodes)
            }
        };
        let total = nodes.len() as u64;
        let mut chosen = select_tasks(tasks, iteration(service), |task| task.node_id.as_str());
        chosen.retain(|node, _| nodes.contains(*node));
        if total <= MAX_BARS {
            for (node, task) in &chosen {
                draw_job_task(screen, node, task);
            }
        }
        let completed = chosen.values().filter(is_complete).count() as u64;
        overall(screen, completed, total);
        completed == total
    }
}
