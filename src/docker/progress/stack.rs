//! `stack rm --detach=false`: silently polls the stack's tasks every 200 ms until all are in a terminal state.
//!
//! cli.md §10.5.

use super::{TICK, Then, out_of_place};
use crate::docker::command::stack;
use crate::swarm::api::{Request, Response, Task};

/// Tracks the tasks of a removed stack.
#[derive(Clone, Debug)]
pub struct Ending {
    name: String,
}

impl Ending {
    /// Creates a tracker for the stack `name`.
    pub fn new(name: &str) -> Ending {
        Ending { name: name.to_owned() }
    }

    /// The request that lists the stack's tasks.
    pub fn request(&self) -> Request {
        Request::TaskList(stack::filters(&self.name))
    }

    /// Handles a response and returns the next action.
    pub fn answer(&self, response: Response) -> Then {
        let ended = |task: &Task| matches!(task.status.state.as_str(), "complete" | "shutdown" | "failed" | "rejected");
        match response {
            Response::Tasks(tasks) if tasks.iter().all(ended) => Then::Done(Ok(())),
            Response::Tasks(_) => Then::Sleep(TICK),
            _ => out_of_place(),
        }
    }
}
