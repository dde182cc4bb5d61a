//! Decides what a save does. Nothing here reads or writes: `Slot` and `RecordFile` gather the facts and act on the result.
//!
//! An entry is one stored recording with its summary. A save first brings the file of `--record` up to date, and then
//! the window's entry.

use crate::lesson::grade::Score;

/// What a window has to save, in increasing order of importance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Change {
    /// The user has done nothing in this window.
    #[default]
    Nothing,
    /// The user has done nothing, but has asked for a file.
    Creation,
    /// Only time has passed since the last save.
    Time,
    /// The user has done something since the last save.
    Work,
}

/// What a file holds, compared with the recording that is being saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    Empty,
    /// A state that the recording continues.
    Earlier,
    /// Another version of the same work, or for a lab another lab.
    Version,
    /// This attempt's own file, which is no longer a recording of its lesson.
    Damaged,
    /// Something that must stay where it is, such as another student's or another lesson's attempt.
    Foreign,
}

/// The facts about one file. A score is `None` for a lab, and for what is missing or cannot be graded.
#[derive(Clone, Copy, Debug)]
pub(super) struct FileFacts {
    pub content: Content,
    pub change: Change,
    pub in_file: Option<Score>,
    pub present: Option<Score>,
    /// The score of the best stored version.
    pub stored: Option<Score>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FileAction {
    Keep,
    /// Writes the present, which loses nothing.
    Write,
    /// Makes sure that a copy of the content exists, and writes the present.
    Replace,
    /// Makes sure that a copy of any content exists, and writes the best stored version.
    Restore,
    /// Leaves the file alone. The recording needs another name.
    UseOtherFile,
}

impl FileFacts {
    /// The file gets the best result. Of equal results, only new work displaces another version.
    pub fn decide(self) -> FileAction {
        if self.content == Content::Foreign {
            return FileAction::UseOtherFile;
        }
        if self.stored > self.score_to_beat() {
            return FileAction::Restore;
        }
        match self.content {
            _ if !self.accepts_present() => FileAction::Keep,
            Content::Empty | Content::Earlier => FileAction::Write,
            _ => FileAction::Replace,
        }
    }

    /// A stored version matters only if its score is above this one.
    pub fn score_to_beat(self) -> Option<Score> {
        if self.change >= Change::Time { self.in_file.max(self.present) } else { self.in_file }
    }

    fn accepts_present(self) -> bool {
        match (self.content, self.change) {
            (Content::Foreign, _) | (_, Change::Nothing) => false,
            (Content::Empty | Content::Damaged, _) => true,
            (_, Change::Creation) => false,
            (Content::Version, Change::Time) => self.present > self.in_file,
            (Content::Earlier | Content::Version, _) => self.present >= self.in_file,
        }
    }
}

/// What a window's entry holds, compared with the recording that is being saved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Occupant {
    /// Nothing, or a state that the recording continues.
    Earlier,
    Unreadable,
    /// Work that this window has written or has found there when it opened.
    Known,
    /// Work that another window has saved since.
    OtherWindow,
    /// The same, and some entry already has everything that the recording has.
    OtherWindowAhead,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EntryAction {
    Write,
    /// Copies the occupant to a free name, and writes in its place.
    CopyAside,
    /// Leaves the occupant, and continues under a free name.
    UseOtherName,
    /// This window has nothing to add.
    Skip,
}

impl Occupant {
    /// `has_latest_name` says that scripts expect the group's latest work under the entry's name.
    pub fn decide(self, change: Change, has_latest_name: bool) -> EntryAction {
        match self {
            Self::Earlier => EntryAction::Write,
            Self::Known if has_latest_name => EntryAction::CopyAside,
            Self::Known | Self::Unreadable => EntryAction::UseOtherName,
            Self::OtherWindow if change == Change::Work => EntryAction::UseOtherName,
            Self::OtherWindow | Self::OtherWindowAhead => EntryAction::Skip,
        }
    }
}
