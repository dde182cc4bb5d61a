//! `stack rm --detach=false`: silently polls the stack's tasks every 200 ms until all are in a terminal state.
//!
//! cli.md §10.5.

use super::{NextAction, POLL_INTERVAL, unexpected_response};
use crate::docker::command::stack;
use crate::swarm::api::{Request, Response, Task};

/// Tracks the tasks of a removed stack.
#[derive(Clone, Debug)]
pub struct StackRemoval {
    name: String,
}

impl StackRemoval {
    /// Creates a tracker for the stack `name`.
    pub fn new(name: &str) -> StackRemoval {
        StackRemoval { name: name.to_owned() }
    }

    /// The request that lists the stack's tasks.
    pub fn request(&self) -> Request {
        Request::TaskList(stack::filters(&self.name))
    }

    /// Handles a response and returns the next action.
    pub fn on_response(&self, response: Response) -> NextAction {
        let is_terminal =
            |task: &Task| matches!(task.status.state.as_str(), "complete" | "shutdown" | "failed" | "rejected");
        match response {
            Response::Tasks(tasks) if tasks.iter().all(is_terminal) => NextAction::Done(Ok(())),
            Response::Tasks(_) => NextAction::Sleep(POLL_INTERVAL),
            _ => unexpected_response(),
        }
    }
}
