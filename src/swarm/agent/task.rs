//! The agent's state machine for one task. It advances towards the desired state one operation at a time
//! (control-plane.md §2.4).
//!
//! Three operations block: prepare (pull and create), start, and wait for exit. A change of desired state cancels the
//! current operation, and the next step runs one second later. Stopping a running task therefore takes one second
//! longer than stopping its container.

use super::{AgentOutbox, AgentTimer};
use crate::engine::{Duration, Time};
use crate::swarm::api::ErrorCause;
use crate::swarm::dispatcher::Report;
use crate::swarm::object::{
    Attachment, ContainerAttachment, ContainerId, FileKey, StoredFile, Task, TaskError, TaskKey, TaskState,
};
use std::sync::Arc;

/// Delay after a cancelled operation or a temporary error.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Moby's `defaultGossipConvergeDelay`.
const GOSSIP_PAUSE: Duration = Duration::from_secs(2);

/// The delay before a task is stopped, during which its removal from service discovery propagates.
pub(crate) fn gossip_pause(task: &Task) -> Duration {
    // A task that is only on the default bridge has no gossip entries.
    let is_gossiped = task.networks.iter().any(|attachment| &**attachment.network.name() != "bridge");
    if is_gossiped || task.ports.iter().any(|port| port.ingress) { GOSSIP_PAUSE } else { Duration::ZERO }
}

/// A request to the engine. The `operation` ID is returned with the [`Outcome`].
#[derive(Clone, Debug)]
pub enum Action {
    /// Pull the image and create the container.
    Prepare {
        /// The task.
        task: Arc<Task>,
        /// The operation ID.
        operation: u32,
    },
    /// Start the container.
    Start {
        /// The task.
        task: Arc<Task>,
        /// The operation ID.
        operation: u32,
    },
    /// Wait for the container to exit. Completes immediately if it already has.
    Wait {
        /// The task.
        task: TaskKey,
        /// The operation ID.
        operation: u32,
    },
    /// Stop the container, if there is one.
    Stop {
        /// The task.
        task: Arc<Task>,
        /// The operation ID.
        operation: u32,
    },
    /// Cancel the task's current operation.
    Cancel {
        /// The task.
        task: TaskKey,
    },
    /// Stop and remove the task's container, if any.
    Remove {
        /// The task.
        task: Arc<Task>,
    },
    /// Set the network attachments of the node and of its standalone containers.
    Attach(Arc<[Attachment]>, Arc<[ContainerAttachment]>),
    /// Update the secrets and configs available to tasks.
    Provide {
        /// Whether `files` is the complete set.
        complete: bool,
        /// Secrets and configs to add.
        files: Vec<Arc<StoredFile>>,
        /// Secrets and configs to remove.
        gone: Vec<FileKey>,
    },
}

/// The result of an engine operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The container was created.
    Prepared(ContainerId),
    /// Preparation failed permanently.
    Refused(TaskError),
    /// Preparation failed and will be retried.
    Temporary(TaskError),
    /// The container is running.
    Started,
    /// The container is running, with these automatically assigned host ports.
    StartedOn(Arc<[u16]>),
    /// The container failed to start.
    StartFailed(TaskError),
    /// The container exited.
    Exited {
        /// Exit code.
        code: i32,
        /// It failed because it was stopped for its failing health check.
        is_unhealthy: bool,
    },
    /// The container stopped on request.
    Stopped {
        /// Exit code.
        code: i32,
    },
}

/// The agent's state for one task.
#[derive(Clone, Debug)]
pub struct AgentTask {
    task: Arc<Task>,
    desired: TaskState,
    state: TaskState,
    message: &'static str,
    err: Option<TaskError>,
    timestamp: Time,
    container: Option<ContainerId>,
    exit_code: i32,
    chosen_ports: Option<Arc<[u16]>>,
    /// An operation is in progress.
    busy: bool,
    /// The ID of the current operation or retry timer.
    operation: u32,
    /// Waiting for its timer.
    sleeping: bool,
    /// It never started, and its shutdown has begun the [`gossip_pause`].
    has_paused: bool,
    status_changed: bool,
}

impl AgentTask {
    /// Creates the state for a newly assigned task.
    pub fn new(task: Arc<Task>, now: Time) -> Self {
        Self {
            desired: task.desired,
            state: task.status.state,
            message: task.status.message,
            err: task.status.err.clone(),
            timestamp: now,
            container: task.status.container,
            exit_code: task.status.exit_code,
            chosen_ports: task.status.chosen_ports.clone(),
            busy: false,
            operation: 0,
            sleeping: false,
            has_paused: false,
            status_changed: false,
            task,
        }
    }

    /// Resets the state after a daemon restart, when no operation is in progress.
    pub fn resumed(mut self) -> Self {
        self.busy = false;
        self.sleeping = false;
        self.has_paused = false;
        self.operation += 1;
        self
    }

    /// The task as assigned.
    pub fn task(&self) -> &Arc<Task> {
        &self.task
    }

    /// The task's current status, for the dispatcher.
    pub fn report(&self) -> Report {
        Report {
            id: self.task.id,
            state: self.state,
            message: self.message,
            err: self.err.clone(),
            timestamp: self.timestamp,
            container: self.container,
            exit_code: self.exit_code,
            chosen_ports: self.chosen_ports.clone(),
        }
    }

    /// Returns whether the status has changed since the last call.
    pub(crate) fn take_status_changed(&mut self) -> bool {
        std::mem::take(&mut self.status_changed)
    }

    fn set(&mut self, state: TaskState, message: &'static str, now: Time) {
        self.state = state;
        self.message = message;
        self.err = None;
        self.timestamp = now;
        self.status_changed = true;
    }

    fn fail(&mut self, state: TaskState, err: TaskError, now: Time) {
        // Keep the previous message, which shows the step that failed.
        self.state = state;
        self.err = Some(err);
        self.timestamp = now;
        self.status_changed = true;
    }

    /// Applies a new assignment of the task. Returns whether it must be stepped now.
    pub fn update(&mut self, task: &Arc<Task>, now: Time, out: &mut AgentOutbox) -> bool {
        if task.desired < self.desired {
            // The desired state never moves backwards.
            return false;
        }
        let changed = task.desired != self.desired;
        self.desired = task.desired;
        self.task = task.clone();
        if !changed {
            return false;
        }
        if self.busy && self.state < TaskState::Complete && !self.stopping() {
            self.busy = false;
            self.operation += 1;
            self.sleeping = true;
            out.actions.push(Action::Cancel { task: self.task.key });
            out.timers.push((now + RETRY_DELAY, AgentTimer::Task(self.task.key, self.operation)));
            // The cancelled step reports the unchanged state with a new timestamp.
            self.timestamp = now;
            self.status_changed = true;
            return true;
        }
        // Another update ends the retry delay early.
        if !self.has_paused {
            self.sleeping = false;
        }
        true
    }

    /// Begins the [`gossip_pause`] if the task is about to be shut down without having started. Moby's controller pauses
    /// even then. For a task that has started, the engine pauses after it has disabled the backend.
    pub(super) fn pause_if_unstarted(&mut self, now: Time, out: &mut AgentOutbox) {
        let is_abandoned = self.desired >= TaskState::Shutdown && self.state < TaskState::Starting;
        if !is_abandoned || self.busy || self.sleeping || self.has_paused {
            return;
        }
        let pause = gossip_pause(&self.task);
        if pause > Duration::ZERO {
            self.has_paused = true;
            self.sleeping = true;
            self.operation += 1;
            out.timers.push((now + pause, AgentTimer::Task(self.task.key, self.operation)));
        }
    }

    /// Handles a retry timer. Returns false if it is stale.
    pub fn wake(&mut self, operation: u32) -> bool {
        let is_current = self.sleeping && operation == self.operation;
        if is_current {
            self.sleeping = false;
        }
        is_current
    }

    fn stopping(&self) -> bool {
        self.busy && self.is_stop_operation()
    }

    fn is_stop_operation(&self) -> bool {
        // A stop operation has `STOP_BIT` set in its ID.
        self.operation & STOP_BIT != 0
    }

    fn begin_operation(&mut self, stop: bool) -> u32 {
        self.operation = ((self.operation & !STOP_BIT) + 1) | if stop { STOP_BIT } else { 0 };
        self.busy = true;
        self.operation
    }

    /// Advances the task until it blocks. Returns whether its status changed.
    pub fn step(&mut self, now: Time, out: &mut AgentOutbox) -> bool {
        while self.step_once(now, out) {}
        self.status_changed
    }

    /// Advances the task by one step, and returns whether another may follow. Intermediate states are reported only if
    /// the caller reads them between steps.
    pub fn step_once(&mut self, now: Time, out: &mut AgentOutbox) -> bool {
        if self.busy || self.sleeping {
            return false;
        }
        if self.desired >= TaskState::Shutdown {
            if self.state < TaskState::Complete {
                let operation = self.begin_operation(true);
                out.actions.push(Action::Stop { task: self.task.clone(), operation });
            }
            return false;
        }
        if self.state > self.desired {
            return false;
        }
        match self.state {
            TaskState::Preparing => {
                let operation = self.begin_operation(false);
                out.actions.push(Action::Prepare { task: self.task.clone(), operation });
            }
            TaskState::Starting => {
                let operation = self.begin_operation(false);
                out.actions.push(Action::Start { task: self.task.clone(), operation });
            }
            TaskState::Running => {
                let operation = self.begin_operation(false);
                out.actions.push(Action::Wait { task: self.task.key, operation });
            }
            state if state >= self.desired => return false,
            TaskState::Assigned => self.set(TaskState::Accepted, "accepted", now),
            TaskState::Accepted => self.set(TaskState::Preparing, "preparing", now),
            TaskState::Ready => self.set(TaskState::Starting, "starting", now),
            _ => return false,
        }
        true
    }

    /// Applies an operation's result. Returns whether the task must be stepped again.
    pub fn outcome(&mut self, operation: u32, outcome: Outcome, now: Time, out: &mut AgentOutbox) -> bool {
        if !self.busy || operation != self.operation {
            return false;
        }
        self.busy = false;
        match outcome {
            Outcome::Prepared(container) => {
                self.container = Some(container);
                self.set(TaskState::Ready, "prepared", now);
            }
            Outcome::Refused(err) => self.fail(TaskState::Rejected, err, now),
            Outcome::Temporary(err) => {
                if self.err.as_ref() != Some(&err) {
                    self.err = Some(err);
                    self.timestamp = now;
                    self.status_changed = true;
                }
                self.operation += 1;
                self.sleeping = true;
                out.timers.push((now + RETRY_DELAY, AgentTimer::Task(self.task.key, self.operation)));
                return false;
            }
            Outcome::Started => self.set(TaskState::Running, "started", now),
            Outcome::StartedOn(ports) => {
                self.chosen_ports = Some(ports);
                self.set(TaskState::Running, "started", now);
            }
            Outcome::StartFailed(err) => self.fail(TaskState::Failed, err, now),
            Outcome::Exited { code, is_unhealthy } => {
                self.exit_code = code;
                if code == 0 {
                    self.set(TaskState::Complete, "finished", now);
                } else {
                    let detail = if is_unhealthy { ": dockerexec: unhealthy container" } else { "" };
                    let text = format!("task: non-zero exit ({code}){detail}");
                    self.fail(TaskState::Failed, TaskError::new(text, ErrorCause::Exited { is_unhealthy }), now);
                }
            }
            Outcome::Stopped { code } => {
                self.exit_code = code;
                self.set(TaskState::Shutdown, "shutdown", now);
            }
        }
        true
    }

    /// Removes the container of a task that is no longer assigned.
    pub fn forget(self, out: &mut AgentOutbox) {
        out.actions.push(Action::Remove { task: self.task });
    }
}

/// Marks the ID of a stop operation, which cannot be cancelled.
const STOP_BIT: u32 = 1 << 31;
