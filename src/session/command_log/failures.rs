//! Commands that failed or did not get to run, for the warnings of a scenario.

use super::LoadForm;
use crate::session::terminal::Process;
use crate::session::{CompletedCommand, Session, TerminalId};
use crate::shell;
use crate::swarm::api::{Answer, ErrorCause, Failure, LogPart, NoAnswer, Response};
use std::sync::Arc;

/// Maximum number of failures that are buffered.
const MAX_PENDING: usize = 1_000;
/// How far back the command log is searched for the output of a failed command.
const SEARCH_DEPTH: usize = 64;

/// A command whose failure its script did not handle.
#[derive(Clone, Debug)]
pub(crate) struct FailedCommand {
    pub(crate) terminal: TerminalId,
    pub(crate) command: String,
    /// See [`shell::Failure::offset`].
    pub(crate) offset: usize,
    pub(crate) status: i32,
    /// The command's output, if known.
    pub(crate) output: String,
    /// The last command that needed a host: the failed one, or the one whose output it was processing.
    pub(crate) source: Option<Arc<CompletedCommand>>,
}

/// Repetitions of a failure are equal, although each has a source of its own.
impl PartialEq for FailedCommand {
    fn eq(&self, other: &Self) -> bool {
        (self.terminal, self.offset, self.status) == (other.terminal, other.offset, other.status)
            && self.command == other.command
            && self.output == other.output
    }
}

/// What a command could not reach.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unavailable {
    /// Its own host, daemon or manager.
    Host,
    Leader,
}

/// How far the requests of a command got.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::session) struct Contact {
    /// A daemon has answered, if only with an error.
    has_connected: bool,
    /// Why the last request that failed did so.
    last_failure: Option<RequestFailure>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum RequestFailure {
    /// The host is off, or no daemon listens.
    Unreachable,
    DaemonDied,
    Error(ErrorCause),
}

impl CompletedCommand {
    /// Notes the answer to a request of its docker client.
    pub(in crate::session) fn note_answer(&mut self, answer: &Answer) {
        let failure = match answer {
            Err(Failure::NoAnswer(NoAnswer::NoSocket | NoAnswer::Refused)) => Some(RequestFailure::Unreachable),
            Err(Failure::NoAnswer(NoAnswer::Died)) => Some(RequestFailure::DaemonDied),
            Err(Failure::Api(error)) | Ok(Response::LogPart(LogPart { ended: Some(Err(error)), .. })) => {
                Some(RequestFailure::Error(error.cause.clone()))
            }
            // This client finds that out for itself.
            Ok(Response::Info(info)) if !info.swarm.control_available && self.is("docker stack deploy") => {
                Some(RequestFailure::Error(ErrorCause::NotAManager))
            }
            Ok(_) => None,
        };
        self.contact.has_connected |= failure != Some(RequestFailure::Unreachable);
        self.contact.last_failure = failure.or(self.contact.last_failure.take());
    }

    pub(in crate::session) fn note_host_off(&mut self) {
        self.contact.last_failure = Some(RequestFailure::Unreachable);
    }

    /// `None` if the command succeeded, or failed for a reason of its own.
    pub(crate) fn unavailable(&self) -> Option<Unavailable> {
        match self.contact.last_failure.as_ref().filter(|_| self.status != 0)? {
            RequestFailure::Unreachable
            | RequestFailure::DaemonDied
            | RequestFailure::Error(ErrorCause::NotAManager | ErrorCause::DiskFull) => Some(Unavailable::Host),
            RequestFailure::Error(
                ErrorCause::NoLeader | ErrorCause::OutOfSequence | ErrorCause::Undecided | ErrorCause::Disconnected,
            ) => Some(Unavailable::Leader),
            RequestFailure::Error(_) => None,
        }
    }

    /// Whether the command could not begin, because its host was off or its daemon was not running.
    pub(crate) fn never_connected(&self) -> bool {
        !self.contact.has_connected && self.unavailable().is_some()
    }

    pub(crate) fn program(&self) -> &str {
        self.words.first().map_or("", String::as_str)
    }
}

impl Session {
    /// Starts to keep failures for [`Self::take_failures`].
    pub(crate) fn keep_failures(&mut self) {
        self.failures.get_or_insert_default();
    }

    /// The failures since the last call.
    pub(crate) fn take_failures(&mut self) -> Vec<FailedCommand> {
        self.failures.as_mut().map(std::mem::take).unwrap_or_default()
    }

    pub(in crate::session) fn log_failure(&mut self, terminal: TerminalId, failure: &shell::Failure<'_>) {
        if self.failures.as_ref().is_none_or(|failures| failures.len() >= MAX_PENDING) {
            return;
        }
        let logged = self.recent_commands(terminal).find(|entry| entry.status == failure.status);
        let logged = logged.filter(|_| !failure.text.is_empty());
        if logged.is_some_and(|entry| is_completed_load(entry) && failure.text.starts_with("load")) {
            return;
        }
        let printed = self.terminals[terminal].output.last().filter(|output| output.chunk.stderr);
        let output = (failure.diagnostic)
            .or(logged.map(|entry| entry.text.as_str()).filter(|text| !text.is_empty()))
            .or(printed.map(|output| output.chunk.text.as_str()));
        let failure = FailedCommand {
            terminal,
            command: failure.text.to_owned(),
            offset: failure.offset,
            status: failure.status,
            output: output.unwrap_or_default().to_owned(),
            source: self.recent_commands(terminal).find(|entry| !shell::provides(entry.program())).cloned(),
        };
        if let Some(failures) = self.failures.as_mut().filter(|failures| !failures.contains(&failure)) {
            failures.push(failure);
        }
    }

    /// The latest commands of a terminal, newest first.
    fn recent_commands(&self, terminal: TerminalId) -> impl Iterator<Item = &Arc<CompletedCommand>> {
        let recent = self.done_since(self.done().saturating_sub(SEARCH_DEPTH));
        recent.iter().rev().filter(move |entry| entry.terminal == terminal)
    }

    /// Whether a terminal's last command was a `load` that sent its requests.
    pub(crate) fn ended_with_load(&self, terminal: TerminalId) -> bool {
        self.recent_commands(terminal).next().is_some_and(|command| is_completed_load(command))
    }

    /// Whether a terminal's last command started a load in the background.
    pub(crate) fn ended_with_background_load(&self, terminal: TerminalId) -> bool {
        self.recent_commands(terminal).next().is_some_and(|command| command.is("load &") && command.status == 0)
    }

    /// Whether a terminal is running a `load` that has not completed any request yet.
    pub(crate) fn runs_idle_load(&self, terminal: TerminalId) -> bool {
        let foreground = match &self.terminals[terminal].process {
            Some(Process::Load { load, .. }) => self.world.env.requests().loads.get(load),
            _ => None,
        };
        let mut loads = self.background_loads(terminal).map(|(_, load)| load).chain(foreground);
        loads.any(|load| load.served() + load.failed() == 0)
    }

    /// Whether a busy terminal is waiting for a result, as opposed to letting time pass, sending load or following a stream.
    pub(crate) fn awaits_result(&self, terminal: TerminalId) -> bool {
        let terminal = &self.terminals[terminal];
        if terminal.shell.is_looping() {
            return terminal.shell.loops_until();
        }
        let waits =
            matches!(terminal.process, Some(Process::Starting { .. } | Process::Docker { .. } | Process::Until { .. }));
        waits && !terminal.follows()
    }

    /// The source offset of the next command that a busy terminal has yet to start.
    pub(crate) fn next_command(&self, terminal: TerminalId) -> Option<usize> {
        self.terminals[terminal].shell.next_command()
    }
}

/// `load` exits with 1 if a request failed. That is its result, not a failure to run.
fn is_completed_load(command: &CompletedCommand) -> bool {
    matches!(&command.words[..], [program, args @ ..] if program == "load" && LoadForm::of(args) != LoadForm::Start)
        && command.status <= 1
        && !command.was_rejected
}
