//! Recordings outside the store, in files that the user names. Errors are worded to follow the file name.

use super::decision::{Change, Content, FileAction, FileFacts};
use super::history::{continues, is_same_exercise};
use crate::i18n::{Text, t};
use crate::lesson::Claim;
use crate::lesson::grade::Score;
use crate::session::Recording;
use std::any::Any;
use std::io;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// The file operations that the store needs. Tests replace them, to fill the disk or to stop between two writes.
pub(crate) trait Disk {
    /// The content of a regular file, which is empty if there is no such file.
    fn read(&self, path: &Path) -> io::Result<Vec<u8>>;
    /// Replaces a file atomically. Only its owner may read a `private` one.
    fn write(&self, path: &Path, content: &[u8], private: bool) -> io::Result<()>;
    fn remove(&self, path: &Path);
    fn exists(&self, path: &Path) -> bool;
    /// The names in a folder.
    fn list(&self, folder: &Path) -> Vec<String>;
    /// When a file was last written, in milliseconds since the Unix epoch.
    fn modified(&self, path: &Path) -> u64;
    /// A value that changes whenever a file is written. `None` if there is no such file.
    fn revision(&self, path: &Path) -> Option<Revision>;
    fn now(&self) -> u64;
    fn working_folder(&self) -> PathBuf;
    /// Locks a file until the result is dropped.
    fn lock(&self, path: &Path) -> Option<Box<dyn Any>>;
}

/// The length of a file, and the time of its last write as exactly as it is known.
pub(crate) type Revision = (u64, u128);

/// Grades the text of a recording as `swarmlab grade` would. `None` if it is refused or cannot be graded.
pub(crate) type Grade = Rc<dyn Fn(&str) -> Option<Score>>;

/// The user's files.
#[derive(Clone)]
pub(crate) struct Files {
    pub disk: Rc<dyn Disk>,
    pub grade: Grade,
}

/// The names under which earlier contents of a file are kept: `NAME~`, `NAME~2` and so on, without end.
pub(crate) fn backups(path: &Path) -> impl Iterator<Item = PathBuf> {
    (1..).map(|number: u32| {
        let mut name = path.as_os_str().to_owned();
        name.push(if number == 1 { "~".to_owned() } else { format!("~{number}") });
        name.into()
    })
}

/// Copies a file to the first backup name that is free or holds nothing more than the file does.
pub(crate) fn back_up(disk: &dyn Disk, path: &Path) -> io::Result<PathBuf> {
    let content = disk.read(path)?;
    let recording = parse(&content);
    let is_redundant = |old: Vec<u8>| {
        old == content || recording.as_ref().is_some_and(|new| parse(&old).is_some_and(|old| continues(new, &old)))
    };
    let backup = backups(path).find(|backup| !disk.exists(backup) || disk.read(backup).is_ok_and(is_redundant));
    let backup = backup.expect("the sequence is endless");
    disk.write(&backup, &content, true)?;
    Ok(backup)
}

pub(super) fn parse(content: &[u8]) -> Option<Recording> {
    Recording::parse(str::from_utf8(content).ok()?).ok()
}

/// `s1.rec`, `s1-2.rec`, `s1-3.rec` and so on, without end.
pub(super) fn numbered(path: &Path) -> impl Iterator<Item = PathBuf> {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let extension = path.extension().map(|extension| format!(".{}", extension.display())).unwrap_or_default();
    let later = (2_u32..).map(move |number| path.with_file_name(format!("{stem}-{number}{extension}")));
    [path.to_owned()].into_iter().chain(later)
}

pub(super) fn write_failed(error: io::Error) -> Text {
    t!(store_write_failed, error = error.to_string())
}

impl Files {
    pub(super) fn absolute(&self, path: &Path) -> PathBuf {
        self.disk.working_folder().join(path).components().collect()
    }

    /// A path as the user would type it.
    pub(crate) fn shown(&self, path: &Path) -> String {
        path.strip_prefix(self.disk.working_folder()).unwrap_or(path).display().to_string()
    }

    pub(super) fn is_free(&self, path: &Path) -> bool {
        self.disk.read(path).is_ok_and(|content| content.is_empty())
    }

    pub(crate) fn recording(&self, path: &Path) -> Option<Recording> {
        parse(&self.disk.read(path).ok()?)
    }

    pub(super) fn score(&self, path: &Path) -> Option<Score> {
        (self.grade)(str::from_utf8(&self.disk.read(path).ok()?).ok()?)
    }

    /// `path` and its numbered siblings, up to the first that is free.
    pub(super) fn used(&self, path: &Path) -> Vec<PathBuf> {
        numbered(path).take_while(|path| !self.is_free(path)).collect()
    }

    /// Writes `text`, which is `recording` in some format, for `save` or `--export`. Returns the backup, if the file held
    /// other work. A better result, or an attempt with another lesson or seed, is not replaced.
    pub(crate) fn save(&self, path: &Path, recording: &Recording, text: &str) -> Result<Option<PathBuf>, Text> {
        let bytes = self.disk.read(path).map_err(write_failed)?;
        let old = parse(&bytes);
        let lesson = old.as_ref().and_then(Claim::of).map(|(_, claim)| claim.id);
        let content = match &old {
            _ if bytes.is_empty() => Content::Empty,
            Some(old) if continues(recording, old) => Content::Earlier,
            Some(old) if lesson.is_some() && !is_same_exercise(old, recording) => Content::Foreign,
            _ => Content::Version,
        };
        let mut facts = FileFacts { content, change: Change::Work, in_file: None, present: None, stored: None };
        if lesson.is_some() && content == Content::Version {
            facts.in_file = (self.grade)(&String::from_utf8_lossy(&bytes));
            facts.present = (self.grade)(text);
        }
        let backup = match (facts.decide(), facts.in_file) {
            (FileAction::Write, _) => None,
            (FileAction::Replace, _) => Some(back_up(&*self.disk, path).map_err(write_failed)?),
            (_, Some(Score { points, most, .. })) => return Err(t!(store_holds_better, points, most)),
            (_, None) => return Err(t!(store_holds_other_attempt, lesson = lesson.unwrap_or_default())),
        };
        let is_private = !recording.confidential_parts().is_empty();
        self.disk.write(path, text.as_bytes(), is_private).map_err(write_failed)?;
        Ok(backup)
    }
}
