//! Progress display for each service mode. Jobs are in `job`.
//!
//! cli.md §6.2. Slots and nodes are drawn in ascending order; Docker's order is random.

use super::job::{GlobalJob, ReplicatedJob};
use super::screen::{Bar, Screen};
use crate::docker::format::truncate_id;
use crate::swarm::api::{Node, Service, ServiceMode, Task};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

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

/// The IDs of the nodes that are not down.
fn active_nodes(nodes: &[Node]) -> BTreeSet<&str> {
    nodes.iter().filter(|node| node.status.state != "down").map(|node| node.id.as_str()).collect()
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
        tasks: &Arc<Vec<Task>>,
        nodes: &Arc<Vec<Node>>,
        rollback: bool,
    ) -> bool {
        match self {
            Updater::Service(updater) => {
                let is_replicated = matches!(service.spec.mode, ServiceMode::Replicated { .. });
                if !updater.selection.is_of(tasks, nodes) {
                    updater.selection = Selection::new(tasks, nodes, is_replicated);
                }
                match service.spec.mode {
                    ServiceMode::Replicated { replicas } => {
                        updater.replicated(screen, replicas.unwrap_or(1), tasks, rollback)
                    }
                    _ => updater.global(screen, tasks, rollback),
                }
            }
            Updater::ReplicatedJob(job) => job.update(screen, tasks),
            Updater::GlobalJob(job) => job.update(screen, service, tasks, &active_nodes(nodes)),
        }
    }
}

/// Progress state of a replicated or global service.
#[derive(Clone, Debug, Default)]
pub struct ServiceUpdater {
    initialized: bool,
    done: bool,
    /// Maps the first [`MAX_BARS`] slots to 1, 2, ... in the order in which they were seen.
    bars: BTreeMap<u64, u64>,
    selection: Selection,
}

impl ServiceUpdater {
    fn replicated(&mut self, screen: &mut Screen, replicas: u64, tasks: &[Task], rollback: bool) -> bool {
        if !self.initialized {
            overall(screen, 0, replicas, rollback);
            if replicas <= MAX_BARS {
                for i in 1..=replicas {
                    screen.update(&format!("{i}/{replicas}"), " ", None);
                }
            }
            self.initialized = true;
        }
        self.done &= self.selection.all_running;
        let shown = self.selection.shown.iter().map(|position| &tasks[*position]);
        for task in shown.clone() {
            let next = self.bars.len() as u64 + 1;
            if next > MAX_BARS {
                break;
            }
            self.bars.entry(task.slot).or_insert(next);
        }
        if !self.done && replicas <= MAX_BARS {
            for task in shown {
                if let Some(index) = self.bars.get(&task.slot).filter(|index| **index <= replicas) {
                    draw_service_task(screen, &format!("{index}/{replicas}"), task);
                }
            }
        }
        self.finish_poll(screen, replicas, rollback)
    }

    fn global(&mut self, screen: &mut Screen, tasks: &[Task], rollback: bool) -> bool {
        let nodes = self.selection.total;
        if !self.initialized {
            if nodes == 0 {
                screen.update("overall progress", "waiting for new tasks", None);
                return false;
            }
            overall(screen, 0, nodes, rollback);
            self.initialized = true;
        }
        self.done &= self.selection.all_running;
        if !self.done && nodes <= MAX_BARS {
            for task in self.selection.shown.iter().map(|position| &tasks[*position]) {
                draw_service_task(screen, truncate_id(&task.node_id), task);
            }
        }
        self.finish_poll(screen, nodes, rollback)
    }

    fn finish_poll(&mut self, screen: &mut Screen, desired: u64, rollback: bool) -> bool {
        let running = self.selection.running;
        if !self.done {
            overall(screen, running, desired, rollback);
            self.done = running == desired;
        }
        running == desired
    }
}

/// One task per slot or node: the one with the lowest desired state, then the lowest observed state.
#[derive(Clone, Debug, Default)]
struct Selection {
    /// The lists that it was made from. Most polls return the same ones. A strong reference would force the daemon to copy a
    /// list in order to change it; with a weak one, the changed list gets a new address.
    tasks: Weak<Vec<Task>>,
    nodes: Weak<Vec<Node>>,
    total: u64,
    all_running: bool,
    /// The positions of the selected tasks whose node is not down, by slot or node.
    shown: Vec<usize>,
    /// How many of those are running and not asked to stop.
    running: u64,
}

struct Candidate {
    position: usize,
    slot: u64,
    desired: u64,
    observed: u64,
    is_shown: bool,
}

impl Selection {
    fn is_of(&self, tasks: &Arc<Vec<Task>>, nodes: &Arc<Vec<Node>>) -> bool {
        std::ptr::eq(self.tasks.as_ptr(), Arc::as_ptr(tasks)) && std::ptr::eq(self.nodes.as_ptr(), Arc::as_ptr(nodes))
    }

    fn new(tasks: &Arc<Vec<Task>>, nodes: &Arc<Vec<Node>>, is_replicated: bool) -> Self {
        let active = active_nodes(nodes);
        let mut candidates = Vec::with_capacity(tasks.len());
        for (position, task) in tasks.iter().enumerate() {
            let desired = state_rank(&task.desired_state);
            let observed = state_rank(&task.status.state);
            let is_shown = (is_replicated && task.node_id.is_empty()) || active.contains(&*task.node_id);
            if desired != 0 && observed != 0 && (is_shown || !is_replicated) {
                candidates.push(Candidate { position, slot: task.slot, desired, observed, is_shown });
            }
        }
        let by_place = |a: &Candidate, b: &Candidate| match is_replicated {
            true => a.slot.cmp(&b.slot),
            false => tasks[a.position].node_id.cmp(&tasks[b.position].node_id),
        };
        candidates.sort_by(|a, b| by_place(a, b).then_with(|| (a.desired, a.observed).cmp(&(b.desired, b.observed))));
        candidates.dedup_by(|a, b| by_place(a, b).is_eq());
        let shown = candidates.iter().filter(|task| task.is_shown);
        Self {
            tasks: Arc::downgrade(tasks),
            nodes: Arc::downgrade(nodes),
            total: candidates.len() as u64,
            all_running: candidates.iter().all(|task| task.observed == RUNNING),
            running: shown.clone().filter(|task| task.observed == RUNNING && task.desired <= RUNNING).count() as u64,
            shown: shown.map(|task| task.position).collect(),
        }
    }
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
