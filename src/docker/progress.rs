//! The progress display of an attached create, update, scale or rollback. Polls the service and its tasks every 200 ms
//! until the service has stayed converged for its monitor period.
//!
//! cli.md §6. `updater` computes the progress of each service mode, `screen` writes it to a terminal or a pipe, and
//! `rotation` tracks a root CA rotation in the same way.

mod job;
mod rotation;
mod screen;
mod stack;
mod updater;

use super::script::{Wait, request_error};
use crate::swarm::api::{Answer, Filters, Node, Request, Response, Service, Task};
use rotation::Rotation;
pub use rotation::trust_root;
use screen::Screen;
use stack::StackRemoval;
use std::sync::Arc;
use updater::Updater;

const POLL_INTERVAL: i64 = 200_000_000;
const DEFAULT_MONITOR: i64 = 5_000_000_000;
const SECOND: i64 = 1_000_000_000;

/// An input to the progress state machine.
pub enum Event {
    /// Start polling.
    Begin,
    /// The pending request completed.
    Answer(Answer),
    /// The poll interval elapsed.
    Timer,
}

/// The next action of the progress state machine.
pub enum NextAction {
    /// Send this request.
    Request(Request),
    /// Sleep for this many nanoseconds.
    Sleep(i64),
    /// Finish with this result.
    Done(Result<(), String>),
}

/// A polling loop: sends requests, draws the progress, sleeps for one interval and repeats.
#[derive(Clone, Debug)]
pub struct ProgressPoller {
    quiet: bool,
    screen: Screen,
    asleep: bool,
    subject: Subject,
}

/// The operation being tracked.
#[derive(Clone, Debug)]
enum Subject {
    /// Convergence of a service.
    Service(ServiceProgress),
    /// A root CA rotation.
    Rotation(Rotation),
    /// Termination of a removed stack's tasks.
    Stack(StackRemoval),
}

impl ProgressPoller {
    /// Creates a poller. `terminal_width` is `None` if stdout is not a terminal.
    pub fn new(wait: &Wait, terminal_width: Option<u16>) -> ProgressPoller {
        let mut screen = Screen::new(terminal_width);
        let (quiet, subject) = match wait {
            Wait::Service { service, quiet, .. } => (*quiet, Subject::Service(ServiceProgress::new(service))),
            Wait::Stack { name } => (true, Subject::Stack(StackRemoval::new(name))),
            Wait::Rotation { quiet } => (*quiet, Subject::Rotation(Rotation::new(*quiet, &mut screen))),
        };
        ProgressPoller { quiet, screen, asleep: false, subject }
    }

    /// Whether the poller is waiting for a response rather than a timer.
    pub fn awaits_response(&self) -> bool {
        !self.asleep
    }

    /// Whether the last poll found its service converged.
    pub(super) fn has_converged(&self) -> bool {
        matches!(&self.subject, Subject::Service(progress) if progress.converged)
    }

    /// Handles Ctrl-C and returns the text to print. The command then exits with status 0.
    pub fn interrupt(&mut self) -> String {
        let hint = match &self.subject {
            Subject::Service(progress) => progress.interrupt_hint(),
            Subject::Rotation(rotation) => rotation.interrupt_hint(),
            Subject::Stack(_) => None,
        };
        if let Some(hint) = hint {
            self.screen.message("Operation continuing in background.");
            self.screen.message(&hint);
        }
        self.output()
    }

    /// Handles an event. Returns the text to print and the next action.
    pub fn step(&mut self, event: Event, now: i64) -> (String, NextAction) {
        let next = match event {
            Event::Begin | Event::Timer => {
                match &mut self.subject {
                    Subject::Service(progress) => progress.phase = Phase::Service,
                    Subject::Rotation(rotation) => rotation.begin(),
                    Subject::Stack(_) => {}
                }
                NextAction::Request(self.request())
            }
            Event::Answer(Err(failure)) => NextAction::Done(Err(request_error(&failure, &self.request()).text)),
            Event::Answer(Ok(response)) => match &mut self.subject {
                Subject::Service(progress) => progress.on_response(response, &mut self.screen, now),
                Subject::Rotation(rotation) => rotation.on_response(response, &mut self.screen),
                Subject::Stack(removal) => removal.on_response(response),
            },
        };
        self.asleep = matches!(next, NextAction::Sleep(_));
        (self.output(), next)
    }

    fn request(&self) -> Request {
        match &self.subject {
            Subject::Service(progress) => progress.request(),
            Subject::Rotation(rotation) => rotation.request(),
            Subject::Stack(removal) => removal.request(),
        }
    }

    fn output(&mut self) -> String {
        let output = self.screen.take();
        if self.quiet { String::new() } else { output }
    }
}

/// Fails on a response of the wrong type.
fn unexpected_response() -> NextAction {
    NextAction::Done(Err("swarmlab: unexpected response type from the daemon".into()))
}

#[derive(Clone, Debug)]
enum Phase {
    Service,
    Tasks(Arc<Service>),
    Nodes(Arc<Service>, Arc<Vec<Task>>),
}

/// Tracks the convergence of one service.
#[derive(Clone, Debug)]
struct ServiceProgress {
    service: String,
    updater: Option<Updater>,
    phase: Phase,
    converged: bool,
    converged_at: Option<i64>,
    monitor: i64,
    rollback: bool,
    message: Option<String>,
}

impl ServiceProgress {
    /// `service` is the name or ID as the user gave it.
    fn new(service: &str) -> ServiceProgress {
        ServiceProgress {
            service: service.to_owned(),
            updater: None,
            phase: Phase::Service,
            converged: false,
            converged_at: None,
            monitor: DEFAULT_MONITOR,
            rollback: false,
            message: None,
        }
    }

    /// The hint to print on Ctrl-C, or `None` once the service has converged.
    fn interrupt_hint(&self) -> Option<String> {
        (!self.converged).then(|| format!("Use `docker service ps {}` to check progress.", self.service))
    }

    fn request(&self) -> Request {
        match &self.phase {
            Phase::Tasks(service) => {
                let mut filters = Filters::default();
                filters.add("service", &service.id);
                filters.add("_up-to-date", "true");
                Request::TaskList(filters)
            }
            Phase::Nodes(..) => Request::NodeList(Filters::default()),
            Phase::Service => Request::ServiceInspect { id: self.service.clone(), insert_defaults: false },
        }
    }

    fn on_response(&mut self, response: Response, screen: &mut Screen, now: i64) -> NextAction {
        match (self.phase.clone(), response) {
            (Phase::Service, Response::Service(service)) => {
                if let Some(result) = self.check_finished(&service, screen, now) {
                    return NextAction::Done(result);
                }
                self.phase = Phase::Tasks(service);
                NextAction::Request(self.request())
            }
            (Phase::Tasks(service), Response::Tasks(tasks)) => {
                self.phase = Phase::Nodes(service, tasks);
                NextAction::Request(self.request())
            }
            (Phase::Nodes(service, tasks), Response::Nodes(nodes)) => {
                let result = self.draw(screen, &service, &tasks, &nodes, now);
                result.map_or(NextAction::Sleep(POLL_INTERVAL), NextAction::Done)
            }
            _ => unexpected_response(),
        }
    }

    /// Checks the update status and the monitor period. Returns the result if the wait is over.
    fn check_finished(&mut self, service: &Service, screen: &mut Screen, now: i64) -> Option<Result<(), String>> {
        let monitor = service.spec.update_config.as_ref().map_or(0, |config| config.monitor);
        if monitor != 0 {
            self.monitor = monitor;
        }
        if let Some(status) = &service.update_status {
            match status.state.as_str() {
                "updating" => self.rollback = false,
                "completed" if !self.converged => return Some(Ok(())),
                "paused" => return Some(Err(format!("service update paused: {}", status.message))),
                "rollback_started" => {
                    if !self.rollback && !status.message.is_empty() {
                        screen.update("rollback", &status.message, None);
                    }
                    self.rollback = true;
                }
                "rollback_paused" => return Some(Err(format!("service rollback paused: {}", status.message))),
                "rollback_completed" => {
                    if !self.converged {
                        self.message = Some(status.message.clone());
                    }
                    self.rollback = true;
                }
                _ => {}
            }
        }
        let since = self.converged_at.filter(|_| self.converged)?;
        if now - since < self.monitor {
            return None;
        }
        screen.update("verify", &format!("Service {} converged", self.service), None);
        if let Some(message) = self.message.take() {
            screen.message(&format!("rollback: {message}"));
        }
        Some(Ok(()))
    }

    /// Draws one poll's progress. Returns a result only when a job completes.
    fn draw(
        &mut self,
        screen: &mut Screen,
        service: &Service,
        tasks: &Arc<Vec<Task>>,
        nodes: &Arc<Vec<Node>>,
        now: i64,
    ) -> Option<Result<(), String>> {
        let updater = self.updater.get_or_insert_with(|| Updater::new(service));
        self.converged = updater.update(screen, service, tasks, nodes, self.rollback);
        if self.converged {
            if service.job_status.is_some() {
                screen.message("job complete");
                return Some(Ok(()));
            }
            let since = *self.converged_at.get_or_insert(now);
            let wait = self.monitor - (now - since);
            if wait >= 0 {
                let seconds = ((wait + SECOND - 1) / SECOND).max(1);
                let text = format!("Waiting {seconds} seconds to verify that tasks are stable...");
                screen.update("verify", &text, None);
            }
        } else if self.converged_at.take().is_some() {
            screen.update("verify", "Detected task failure", None);
        }
        None
    }
}
