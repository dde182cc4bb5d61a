//! Finds the line after which a step's solution no longer works, by rerunning the lesson without it.

use super::course::docker_command;
use super::rehearsal::Player;
use super::{Guide, Phase};
use crate::engine::Time;
use crate::session::shell::parse_script;
use crate::session::{Input, Marker, Session, Timeline, is_read_only_line};

/// Each suspect costs a rerun. The lesson looks after every change, so the spoiler is usually the last of them.
const MAX_SUSPECTS: usize = 4;

/// A longer line is quoted only in part, in characters.
const MAX_QUOTE: usize = 70;

/// A line of the student. The solution works if the lesson is left alone just before it, and not if just after it.
#[derive(Clone, Debug)]
pub(super) struct Spoiler {
    /// The line, or its beginning.
    pub line: String,
    /// It changes something by other means than Docker's commands, as `boot` does.
    pub changes_hosts: bool,
}

impl Spoiler {
    /// Searches the inputs of the step with the index `step`. At their end, the solutions up to the step `last` must be
    /// known to fail. `None` if no typed line is the cause, as when the student has only waited too long.
    pub(super) fn find(guide: &Guide, timeline: &Timeline, step: usize, last: usize) -> Option<Self> {
        let session = timeline.present();
        let inputs = session.inputs();
        let start = guide.input_that_entered(session, step)?;
        let end = guide.input_that_entered(session, step + 1).unwrap_or(inputs.len());
        let until = inputs.get(end).map_or(timeline.now(), |entry| entry.at.at);
        let mut suspects = (start..end).rev().filter(|index| may_spoil(guide, session, *index)).take(MAX_SUSPECTS);
        let index = suspects.find(|index| works_without(guide, timeline, *index, until, last))?;
        let Input::Typed { text, .. } = &inputs[index].input else { return None };
        let line = Marker::strip_all(text).trim();
        Some(Self { line: shortened(line), changes_hosts: changes_hosts(line) })
    }
}

/// Inputs that cannot be quoted are suspects too, or else the line before them would be blamed.
fn may_spoil(guide: &Guide, session: &Session, index: usize) -> bool {
    match &session.inputs()[index].input {
        Input::Typed { terminal, .. } if *terminal == guide.teacher => false,
        Input::Typed { text, .. } => !is_read_only_line(Marker::strip_all(text)) && !session.had_no_effect(index),
        Input::Interrupt { .. } | Input::Put { .. } | Input::LocalFile { .. } => true,
        Input::Open { .. } | Input::Resize { .. } => false,
    }
}

/// Whether the solutions up to the step `last` work if the student does nothing from the input `index` until `until`.
/// The same time passes as in the real run, so that its effects are not blamed on a line.
fn works_without(guide: &Guide, timeline: &Timeline, index: usize, until: Time, last: usize) -> bool {
    let mut player = Player::with_history(guide, timeline);
    if player.guide.rewind_to_input(&mut player.timeline, index).is_err() {
        return false;
    }
    // Before the step's fault, a rerun would not have the same timing.
    if !matches!(player.phase(), Phase::Task | Phase::Done) {
        return false;
    }
    player.guide.run(&mut player.timeline, until);
    let is_done = player.phase() == Phase::Done && player.guide.flow.step_index() == Some(last);
    is_done || player.solve_through(last).is_ok()
}

fn changes_hosts(line: &str) -> bool {
    let Ok(list) = parse_script(line) else { return false };
    list.commands().into_iter().any(|command| docker_command(command).is_none() && !is_read_only_line(&command.text))
}

/// The start of a line, up to a backtick, which would end the quotation.
fn shortened(line: &str) -> String {
    let fits = |letter: &char| *letter != '`' && !letter.is_control();
    let start: String = line.chars().take_while(fits).take(MAX_QUOTE).collect();
    if start == line {
        return start;
    }
    let words = start.rsplit_once(' ').map_or(start.as_str(), |(words, _)| words);
    format!("{words} ...")
}
