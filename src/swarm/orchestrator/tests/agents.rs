//! Fake agents. Each task runs the real agent state machine against a scripted container. As in the recordings, each
//! state is reported separately and duplicate reports are dropped.

use super::specs::Image;
use crate::engine::{Duration, Time};
use crate::swarm::agent::{Action, AgentOutbox, AgentTask, AgentTimer, Outcome};
use crate::swarm::object::{ContainerId, NodeKey, Task, TaskError, TaskKey, TaskState};
use crate::swarm::store::{ChangeReason, Transaction};
use std::collections::BTreeMap;
use std::sync::Arc;

/// An output of a fake agent.
#[derive(Clone, Debug)]
pub enum Output {
    Report {
        task: TaskKey,
        state: TaskState,
        message: &'static str,
        err: Option<TaskError>,
    },
    /// Call [`Agent::timer`] with `token` once `after` has elapsed.
    Timer {
        task: TaskKey,
        token: u32,
        after: Duration,
    },
}

/// A node's agent.
#[derive(Clone, Debug, Default)]
pub struct Agent {
    pub connected: bool,
    pub tasks: BTreeMap<TaskKey, FakeTask>,
    /// Reports that could not be sent.
    pub unsent: BTreeMap<TaskKey, Output>,
    pub assign_armed: bool,
}

/// A task and its container.
#[derive(Clone, Debug)]
pub struct FakeTask {
    machine: AgentTask,
    image: Image,
    /// The operation in progress.
    operation: Option<(u32, Operation)>,
    reported: (TaskState, &'static str, Option<TaskError>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Operation {
    Prepare,
    Start,
    Wait,
    Stop,
}

impl Agent {
    /// Replaces the node's assignments with `tasks`.
    pub fn assign(
        &mut self,
        tasks: &[Arc<Task>],
        image: impl Fn(&Task) -> Image,
        now: Time,
        outputs: &mut Vec<Output>,
    ) {
        self.tasks.retain(|key, _| tasks.iter().any(|task| task.key == *key));
        for task in tasks {
            if let Some(existing) = self.tasks.get_mut(&task.key) {
                let mut out = AgentOutbox::default();
                if existing.machine.update(task, now, &mut out) {
                    existing.execute(task.key, out, now, outputs);
                    existing.advance(task.key, now, outputs);
                }
            } else if task.status.state <= TaskState::Running {
                let mut new = FakeTask {
                    machine: AgentTask::new(task.clone(), now),
                    image: image(task),
                    operation: None,
                    reported: (task.status.state, task.status.message, task.status.err.clone()),
                };
                new.advance(task.key, now, outputs);
                self.tasks.insert(task.key, new);
            }
        }
    }

    pub fn timer(&mut self, task: TaskKey, token: u32, now: Time, outputs: &mut Vec<Output>) {
        let Some(existing) = self.tasks.get_mut(&task) else { return };
        if existing.machine.wake(token) {
            return existing.advance(task, now, outputs);
        }
        let Some((_, operation)) = existing.operation.filter(|(number, _)| *number == token) else { return };
        let image = &existing.image;
        let outcome = match operation {
            Operation::Prepare => match image.rejected.as_deref() {
                Some(error) => Outcome::Refused(error.into()),
                None => Outcome::Prepared(ContainerId(u128::from(task.0))),
            },
            Operation::Start => Outcome::Started,
            Operation::Wait => Outcome::Exited { code: image.exit.map_or(0, |(_, code)| code), is_unhealthy: false },
            Operation::Stop => Outcome::Stopped { code: 0 },
        };
        existing.finish_operation(task, token, outcome, now, outputs);
    }

    /// Makes the task's container exit with `code`.
    pub fn exit(&mut self, task: TaskKey, code: i32, now: Time, outputs: &mut Vec<Output>) {
        if let Some(existing) = self.tasks.get_mut(&task)
            && let Some((token, Operation::Wait)) = existing.operation
        {
            existing.finish_operation(task, token, Outcome::Exited { code, is_unhealthy: false }, now, outputs);
        }
    }
}

impl FakeTask {
    fn finish_operation(&mut self, task: TaskKey, token: u32, outcome: Outcome, now: Time, outputs: &mut Vec<Output>) {
        let mut out = AgentOutbox::default();
        self.operation = None;
        let can_advance = self.machine.outcome(token, outcome, now, &mut out);
        self.execute(task, out, now, outputs);
        if can_advance {
            self.advance(task, now, outputs);
        }
    }

    /// Advances the state machine until it blocks, reporting each state.
    fn advance(&mut self, task: TaskKey, now: Time, outputs: &mut Vec<Output>) {
        loop {
            self.report(task, outputs);
            let mut out = AgentOutbox::default();
            let more = self.machine.step_once(now, &mut out);
            self.execute(task, out, now, outputs);
            if !more {
                return self.report(task, outputs);
            }
        }
    }

    fn report(&mut self, task: TaskKey, outputs: &mut Vec<Output>) {
        if !self.machine.take_status_changed() {
            return;
        }
        let report = self.machine.report();
        let status = (report.state, report.message, report.err);
        if status != self.reported {
            self.reported = status.clone();
            let (state, message, err) = status;
            outputs.push(Output::Report { task, state, message, err });
        }
    }

    fn execute(&mut self, task: TaskKey, out: AgentOutbox, now: Time, outputs: &mut Vec<Output>) {
        for action in out.actions {
            let (token, operation, after) = match action {
                Action::Prepare { operation, .. } => (operation, Operation::Prepare, Some(self.image.prepare)),
                Action::Start { operation, .. } => (operation, Operation::Start, Some(self.image.start)),
                Action::Wait { operation, .. } => (operation, Operation::Wait, self.image.exit.map(|(after, _)| after)),
                Action::Stop { operation, .. } => (operation, Operation::Stop, Some(self.image.stop)),
                Action::Cancel { .. } => {
                    self.operation = None;
                    continue;
                }
                Action::Remove { .. } | Action::Attach(..) | Action::Provide { .. } => continue,
            };
            self.operation = Some((token, operation));
            outputs.extend(after.map(|after| Output::Timer { task, token, after }));
        }
        for (at, timer) in out.timers {
            if let AgentTimer::Task(task, token) = timer {
                outputs.push(Output::Timer { task, token, after: at - now });
            }
        }
    }
}

/// Agents by node.
pub type Agents = BTreeMap<NodeKey, Agent>;

/// Writes status reports to the store, ignoring those that would move a task backwards.
pub fn write_reports(reports: &[Output], tx: &mut Transaction) {
    for report in reports {
        let Output::Report { task, state, message, err } = report else { continue };
        let Some(stored) = tx.state().tasks.get(*task) else { continue };
        if *state < stored.status.state {
            continue;
        }
        let mut task = stored.with_state(*state, message, tx.now());
        task.status.err.clone_from(err);
        task.status.applied_at = tx.now();
        tx.put_task(task, ChangeReason::Reported);
    }
}
