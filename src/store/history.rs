//! What recordings tell without a replay: whether one continues another, and whether a lesson is finished.

use crate::engine::Time;
use crate::engine::limits::MAX_GRADED_EVENTS;
use crate::lesson::{Claim, Owner};
use crate::session::{Directive, Entry, Handover, Input, Marker, Moment, Recording, is_read_only_line};
use std::sync::Arc;

/// Maximum length of a command in a list of labs, in characters.
const COMMAND_CHARS: usize = 60;

/// Whether `new` holds everything that `old` does, so that replacing `old` loses nothing.
///
/// Time counts too, because a step may be completed by waiting. The width of a window does not, and neither does a final
/// `exit`, which a resumed lesson drops. An attempt that has grown too long has lost its grade.
pub(super) fn continues(new: &Recording, old: &Recording) -> bool {
    if has_too_many_events(new) && !has_too_many_events(old) && Claim::of(old).is_some() {
        return false;
    }
    let mut old_inputs: Vec<&Entry> = without_resizes(old).collect();
    let old_end = old_inputs.pop_if(|last| is_exit(last)).map_or(old.end, |exit| exit.at);
    let mut new_inputs = without_resizes(new);
    old_inputs.into_iter().all(|entry| new_inputs.next().is_some_and(|new| new.covers(entry)))
        && new_inputs.next().map_or(new.end, |next| next.at).at >= old_end.at
        && new.sides().covers(old.sides())
        && (Arc::ptr_eq(&new.start, &old.start) || setup(new) == setup(old))
}

fn is_exit(entry: &Entry) -> bool {
    matches!(&entry.input, Input::Typed { text, .. } if text.trim() == "exit")
}

/// The last input of a recording that any other must have in order to [continue](continues) it.
pub(super) struct LastInput {
    index: usize,
    entry: Entry,
}

impl LastInput {
    pub fn of(recording: &Recording) -> Option<Self> {
        let (index, entry) = without_resizes(recording).enumerate().filter(|(_, entry)| !is_exit(entry)).last()?;
        Some(Self { index, entry: entry.clone() })
    }

    pub fn is_in(&self, recording: &Recording) -> bool {
        without_resizes(recording).nth(self.index).is_some_and(|entry| entry.covers(&self.entry))
    }
}

/// Whether `new` has changed something since `old`, or has taken a change back. Queries do not count.
pub(super) fn has_changes_beyond(new: &Recording, old: &Recording) -> bool {
    if !old.sides().covers(new.sides()) {
        return true;
    }
    let common = new.inputs.iter().zip(old.inputs.iter()).take_while(|(new, old)| new.covers(old)).count();
    new.inputs[common..].iter().chain(&old.inputs[common..]).any(|entry| match &entry.input {
        // `docker exec` passes for a query, whatever it runs.
        Input::Typed { text, .. } => !is_read_only_line(text) || text.split_whitespace().any(|word| word == "exec"),
        other => is_work(other),
    })
}

/// Whether the grader refuses a recording without replaying it.
pub(super) fn has_too_many_events(recording: &Recording) -> bool {
    recording.end.event > MAX_GRADED_EVENTS
}

fn without_resizes(recording: &Recording) -> impl Iterator<Item = &Entry> {
    recording.inputs.iter().filter(|entry| !matches!(entry.input, Input::Resize { .. }))
}

/// The seed and the initial cluster, as text.
fn setup(recording: &Recording) -> String {
    let (start, end) = (recording.start.clone(), Moment { at: Time::ZERO, event: 0 });
    Recording {
        model: String::new(),
        start,
        inputs: Arc::default(),
        marks: Arc::default(),
        end,
        fingerprint: None,
        setup: Arc::default(),
    }
    .to_text()
}

/// Whether both are attempts at the same lesson with the same seed and student, which makes their scores comparable.
pub(super) fn is_same_exercise(one: &Recording, other: &Recording) -> bool {
    let lesson = |recording| Claim::of(recording).map(|(_, claim)| claim.id);
    one.start.seed == other.start.seed
        && lesson(one).is_some_and(|id| Some(id) == lesson(other))
        && Owner::of(one).practising_id() == Owner::of(other).practising_id()
}

/// Whether the student has reached the summary. `has_end_step` says that a step is called `end`, as the summary is.
pub(super) fn is_finished(recording: &Recording, has_end_step: bool) -> bool {
    let end = Some(Directive::Next("end".into()));
    recording.inputs.iter().filter(|entry| Directive::of(&entry.input) == end).count() > usize::from(has_end_step)
}

/// Whether an input is the user's work. Opening, resizing, interrupting and leaving a terminal are not.
pub(super) fn is_work(input: &Input) -> bool {
    match input {
        Input::Typed { text, .. } => !["", "exit"].contains(&text.trim()) && Handover::parse(text).is_none(),
        Input::Put { .. } | Input::LocalFile { content: Ok(_), .. } => true,
        Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } | Input::LocalFile { .. } => false,
    }
}

/// The start of an input's first line, if it was typed.
pub(super) fn command(input: &Input) -> Option<String> {
    let Input::Typed { text, .. } = input else { return None };
    let line = Marker::strip_all(text).trim().lines().next()?.replace(char::is_control, " ");
    let cut = line.char_indices().nth(COMMAND_CHARS).map(|(at, _)| format!("{}...", &line[..at]));
    Some(cut.unwrap_or(line))
}

pub(super) fn last_command(recording: &Recording) -> Option<String> {
    recording.inputs.iter().rev().filter(|entry| is_work(&entry.input)).find_map(|entry| command(&entry.input))
}
