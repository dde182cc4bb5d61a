//! Recordings outside the store, in files that the user names. Errors are worded to follow the file name.

use super::autosave::Version;
use super::history::{continues, is_same_exercise};
use crate::i18n::{Text, t};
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
    fn now(&self) -> u64;
    fn working_folder(&self) -> PathBuf;
    /// Locks a file until the result is dropped.
    fn lock(&self, path: &Path) -> Option<Box<dyn Any>>;
}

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

fn parse(content: &[u8]) -> Option<Recording> {
    Recording::parse(str::from_utf8(content).ok()?).ok()
}

/// `s1.rec`, `s1-2.rec`, `s1-3.rec` and so on, without end.
pub(super) fn numbered(path: &Path) -> impl Iterator<Item = PathBuf> {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let extension = path.extension().map(|extension| format!(".{}", extension.display())).unwrap_or_default();
    let later = (2_u32..).map(move |number| path.with_file_name(format!("{stem}-{number}{extension}")));
    [path.to_owned()].into_iter().chain(later)
}

fn write_failed(error: io::Error) -> Text {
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

    pub(super) fn recording(&self, path: &Path) -> Option<Recording> {
        parse(&self.disk.read(path).ok()?)
    }

    /// Writes `text`, which is `recording` in some format, for `save` or `--export`. Returns the backup, if the file held
    /// other work. A better result of the same exercise is not replaced.
    pub(crate) fn save(&self, path: &Path, recording: &Recording, text: &str) -> Result<Option<PathBuf>, Text> {
        let content = self.disk.read(path).map_err(write_failed)?;
        let old = parse(&content);
        let is_lost = !content.is_empty() && !old.as_ref().is_some_and(|old| continues(recording, old));
        if is_lost
            && old.is_some_and(|old| is_same_exercise(&old, recording))
            && let Some(score) = (self.grade)(&String::from_utf8_lossy(&content))
            && Some(score) > (self.grade)(text)
        {
            return Err(t!(store_holds_better, points = score.points, most = score.most));
        }
        let backup = is_lost.then(|| back_up(&*self.disk, path)).transpose().map_err(write_failed)?;
        self.disk.write(path, text.as_bytes(), false).map_err(write_failed)?;
        Ok(backup)
    }
}

/// The file of `--record`. For an attempt it is the file to hand in, which keeps the best result.
pub(super) struct RecordFile {
    pub files: Files,
    pub path: PathBuf,
    last: Option<Version>,
    /// Content that this window did not write, with its score.
    graded: Option<(String, Option<Score>)>,
    /// The file's score, while it is better than this window's.
    pub better: Option<Score>,
    /// Another window has written the file since, and this one has nothing to add.
    pub is_superseded: bool,
    /// The file that this attempt has left, because something else was saved in it.
    pub abandoned: Option<PathBuf>,
    pub backups: Vec<PathBuf>,
}

impl RecordFile {
    pub fn new(files: Files, path: PathBuf) -> Self {
        let (last, graded, better, abandoned) = (None, None, None, None);
        Self { files, path, last, graded, better, is_superseded: false, abandoned, backups: Vec::new() }
    }

    pub fn shown(&self) -> String {
        self.files.shown(&self.path)
    }

    /// Writes a version. Unless `is_new`, only time has passed since the last one. `is_stored` says that the store keeps
    /// what this window has written so far, so that it needs no backup.
    pub fn save(&mut self, version: &Version, is_new: bool, is_stored: bool) -> Result<(), Text> {
        let content = self.files.disk.read(&self.path).map_err(write_failed)?;
        let text = String::from_utf8_lossy(&content);
        let own = self.last.clone().filter(|last| *last.text == *text);
        let old = own.as_ref().map(|own| own.recording.clone()).or_else(|| parse(&content));
        (self.better, self.is_superseded) = (None, false);
        if !content.is_empty() && !old.as_ref().is_some_and(|old| continues(&version.recording, old)) {
            let is_same = old.is_some_and(|old| is_same_exercise(&old, &version.recording));
            if is_same && version.score.is_some() {
                let score = own.as_ref().map_or_else(|| self.grade(&text), |own| own.score);
                // Only the grader's own verdict may replace the file.
                self.better = score.filter(|_| score > version.score || score > (self.files.grade)(&version.text));
            }
            self.is_superseded = own.is_none() && !is_new && (is_same || version.score.is_none());
            if self.better.is_some() || self.is_superseded {
                return Ok(());
            }
            if version.score.is_some() && !is_same {
                let free = numbered(&self.path).find(|path| !self.files.disk.exists(path));
                self.abandoned = Some(std::mem::replace(&mut self.path, free.expect("the sequence is endless")));
            } else if own.is_none() || !is_stored {
                let backup = back_up(&*self.files.disk, &self.path).map_err(write_failed)?;
                self.backups.retain(|earlier| *earlier != backup);
                self.backups.push(backup);
            }
        }
        self.files.disk.write(&self.path, version.text.as_bytes(), false).map_err(write_failed)?;
        self.last = Some(version.clone());
        Ok(())
    }

    /// Grading replays the recording, so the result is kept while the text stays the same.
    fn grade(&mut self, text: &str) -> Option<Score> {
        self.graded.take_if(|(graded, _)| graded != text);
        self.graded.get_or_insert_with(|| (text.to_owned(), (self.files.grade)(text))).1
    }
}
