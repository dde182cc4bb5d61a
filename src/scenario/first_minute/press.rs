//! The latest Break or Repair, as the session's commands show it. A typed command counts like its button.

use super::{RIGHT_IMAGE, SERVICE, TRIED_COMMAND, WORKER, WRONG_IMAGE};
use crate::engine::{Duration, Time};
use crate::session::{CompletedCommand, Input, Session};
use serde::Serialize;

/// The managers that the second story shuts down.
const MANAGERS: [&str; 2] = ["m2", "m3"];

/// A running command counts after this long. Most end sooner, and a caption about their wait would only flicker.
const NOTICEABLE: Duration = Duration::from_millis(500);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Story {
    Worker,
    Quorum,
    Release,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
#[serde(rename_all = "camelCase")]
pub(crate) enum Button {
    Break,
    Repair,
}

/// What became of a press's own commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Waiting,
    /// At least one has succeeded.
    Accepted,
    Failed,
    /// A rollback has failed because the service has no previous spec.
    NothingToRollBack,
}

/// What became of [`TRIED_COMMAND`] in the line of a press.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Attempt {
    Pending,
    Failed,
    /// It is not in the line, has succeeded, or was interrupted.
    Other,
}

pub(super) struct Press {
    pub story: Story,
    pub button: Button,
    pub at: Time,
    pub outcome: Outcome,
    pub attempt: Attempt,
}

impl Press {
    pub fn latest(session: &Session) -> Option<Self> {
        let finished = finished(session).map(|command| (command, false));
        let now = session.world().now();
        let slow = session.running_commands().filter(|command| now - command.started() >= NOTICEABLE);
        let running = slow.map(|command| (command, true));
        let presses = finished.chain(running).filter_map(|(command, runs)| Some((command, runs, classify(command)?)));
        let latest = presses.max_by_key(|(command, ..)| (command.started(), command.input));
        let (command, is_running, (story, button)) = latest?;
        let outcome = if is_running { Outcome::Waiting } else { outcome(session, command) };
        Some(Self { story, button, at: command.started(), outcome, attempt: attempt(session, command) })
    }
}

fn finished(session: &Session) -> impl Iterator<Item = &CompletedCommand> {
    session.done_since(0).iter().map(|command| &**command)
}

/// Whether a command has cut the power of [`WORKER`] at this time.
pub(super) fn cut_worker_at(session: &Session, time: Time) -> bool {
    let mut commands = finished(session).filter(|command| command.started() == time);
    commands.any(|command| classify(command) == Some((Story::Worker, Button::Break)))
}

fn classify(command: &CompletedCommand) -> Option<(Story, Button)> {
    let (program, arguments) = command.words.split_first()?;
    let button = match program.as_str() {
        "kill" | "stop" => Button::Break,
        "boot" => Button::Repair,
        "docker" => return Some((Story::Release, release_button(arguments)?)),
        _ => return None,
    };
    // The worker's story is about a power cut.
    if program != "stop" && arguments.iter().any(|host| host == WORKER) {
        return Some((Story::Worker, button));
    }
    arguments.iter().any(|host| MANAGERS.contains(&host.as_str())).then_some((Story::Quorum, button))
}

fn release_button(arguments: &[String]) -> Option<Button> {
    let [object, verb, rest @ ..] = arguments else { return None };
    if object != "service" || !rest.iter().any(|word| word == SERVICE) {
        return None;
    }
    match verb.as_str() {
        "rollback" => Some(Button::Repair),
        "update" if rest.iter().any(|word| word.ends_with(WRONG_IMAGE)) => Some(Button::Break),
        "update" if rest.iter().any(|word| word.ends_with(RIGHT_IMAGE)) => Some(Button::Repair),
        _ => None,
    }
}

fn outcome(session: &Session, last: &CompletedCommand) -> Outcome {
    // The two managers are stopped or started by two commands.
    let is_part = |other: &&CompletedCommand| {
        other.input == last.input && other.started() == last.started() && classify(other) == classify(last)
    };
    if finished(session).filter(is_part).any(CompletedCommand::succeeded) {
        Outcome::Accepted
    } else if last.text.contains("does not have a previous spec") {
        Outcome::NothingToRollBack
    } else {
        Outcome::Failed
    }
}

fn attempt(session: &Session, press: &CompletedCommand) -> Attempt {
    let mut later = finished(session).filter(|other| other.input == press.input && other.started() >= press.started());
    if let Some(tried) = later.find(|other| other.words.iter().eq(TRIED_COMMAND.split(' '))) {
        return if tried.succeeded() { Attempt::Other } else { Attempt::Failed };
    }
    let line = session.inputs().get(press.input).map(|entry| &entry.input);
    let is_in_line = matches!(line, Some(Input::Typed { text, .. }) if text.contains(TRIED_COMMAND));
    let is_running = session.running_commands().any(|other| other.input == press.input);
    if is_in_line && is_running { Attempt::Pending } else { Attempt::Other }
}
