//! Takes back the user's last change, and names the files that going back has reverted.

use super::{Branch, Timeline, TravelError};
use crate::i18n::{Text, t};
use crate::session::{Entry, Input, TerminalId};

impl Timeline {
    /// Undoes the last input that wrote something, and everything after it. Queries and rejected commands are
    /// skipped, and what `--share` has imported stays. Returns the input's text and the name of the branch that holds
    /// the dropped future.
    ///
    /// # Errors
    ///
    /// Fails if there is nothing to undo, or while viewing the past.
    pub fn undo(&mut self) -> Result<(String, String), TravelError> {
        if self.is_read_only() {
            return Err(TravelError::Past(self.now()));
        }
        let number = self.last_change()?;
        let inputs = self.head.inputs.clone();
        let Entry { at, input } = &inputs[number];
        let text = match input {
            Input::Typed { text, .. } => text.clone(),
            Input::Put { path, .. } => format!("put ... as {path}"),
            _ => self.head.editing.saved_by(number).map(|path| format!("edit {path}")).unwrap_or_default(),
        };
        let position = at.event + number as u64;
        if position < self.first_position() || self.refusal_at(position).is_some() {
            return Err(TravelError::NothingToUndo);
        }
        let imports = Vec::from_iter((number..inputs.len()).filter(|index| self.head.is_share_import(*index)));
        self.seek_position(position)?;
        if let Some(view) = &mut self.view {
            // Restore the time at which the line was typed, which may be long after the last event.
            view.world.env.kernel.advance_to(at.at);
        }
        let branch = self.fork();
        // Before a save, its editor was still open.
        self.head.editing_terminals().into_iter().for_each(|id| self.head.interrupt(id));
        for index in imports {
            self.head.repeat_share_import(&inputs[index].input);
        }
        Ok((text, branch))
    }

    /// The index of the user's last input that wrote something.
    fn last_change(&mut self) -> Result<usize, TravelError> {
        let mut last_write = self.head.last_write();
        // A session remembers only its last write, so an earlier one is read from the past.
        while let Some(index) = last_write.filter(|index| self.head.is_share_import(*index)) {
            self.seek_position(self.head.inputs[index].at.event + index as u64)?;
            last_write = self.view.take().and_then(|past| past.last_write());
        }
        let found = self.head.inputs.iter().enumerate().rposition(|(index, entry)| match &entry.input {
            Input::Typed { .. } => last_write == Some(index),
            Input::Put { .. } => !self.head.is_share_import(index),
            Input::LocalFile { .. } => self.head.editing.saved_by(index).is_some(),
            Input::Open { .. } | Input::Resize { .. } | Input::Interrupt { .. } => false,
        });
        found.ok_or(TravelError::NothingToUndo)
    }

    /// The position at which the timeline starts.
    fn first_position(&self) -> u64 {
        self.checkpoints.numbers().next().unwrap_or(0)
    }

    /// Names the files that the last fork or undo has reverted, as seen from a terminal.
    pub(crate) fn reverted_files(&self, id: TerminalId) -> Option<Text> {
        self.files_left_in(self.branches.last()?, id)
    }

    /// Names the files that differ in a branch which has just been left.
    pub(super) fn files_left_in(&self, branch: &Branch, id: TerminalId) -> Option<Text> {
        let left = branch.session()?;
        let notice = t!(travel_reverted, files = self.head.changed_files(left, id)?);
        let [here, there] = [&self.head, left]
            .map(|session| (0..session.inputs.len()).filter(|index| session.is_share_import(*index)).count());
        Some(if here < there { Text::join([notice, t!(travel_share_outdated)], "\n") } else { notice })
    }
}
