//! The file of `--record`. For an attempt it is the file to hand in, which holds the best result.

use super::autosave::Version;
use super::decision::{Change, Content, FileAction, FileFacts};
use super::files::{Files, back_up, numbered, parse, write_failed};
use super::hand_in::file_beside;
use super::history::{continues, is_same_exercise};
use super::{Entry, Group, Store, Summary};
use crate::i18n::Text;
use crate::lesson::Claim;
use crate::lesson::grade::Score;
use crate::session::folder::recorded::{self, Scanner};
use crate::session::{RECORDING_HEAD, Recording};
use std::path::{Path, PathBuf};

/// What the file held after the last save.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Holds {
    /// No recording of this work.
    Nothing,
    /// This window's work.
    Present,
    /// A version with a better result.
    Better,
    /// Another version, which this window has done nothing to displace.
    Other,
}

/// Opens the data folder, which a script that undoes nothing must not create.
pub(crate) type Archive = fn() -> Store;

pub(super) struct RecordFile {
    pub files: Files,
    pub path: PathBuf,
    /// What a save counts as while the user has done nothing.
    pub when_idle: Change,
    /// The path that this work was resumed from or last written to.
    pub own_path: Option<PathBuf>,
    pub holds: Holds,
    /// The file had content when this window opened.
    pub was_occupied: bool,
    /// What this window last wrote, or for an attempt last found, in the file.
    last: Option<Version>,
    /// The last version that displaced another, with the grader's score.
    graded: Option<Version>,
    pub backups: Vec<PathBuf>,
    /// Where a lab that is not saved in the data folder keeps the timelines that it has left.
    pub archive: Option<Archive>,
    /// Some timeline has been kept there.
    pub has_archived: bool,
    /// Names the confidential-looking files in what this window last wrote.
    pub warning: Option<Text>,
    scanner: Scanner,
}

/// A file as it was read.
struct Found {
    content: Content,
    /// Set for an earlier state or another version, if it can be parsed.
    version: Option<Version>,
}

impl RecordFile {
    pub fn new(files: Files, path: PathBuf, when_idle: Change) -> Self {
        Self {
            was_occupied: !files.is_free(&path),
            files,
            path,
            when_idle,
            own_path: None,
            holds: Holds::Nothing,
            last: None,
            graded: None,
            backups: Vec::new(),
            archive: None,
            has_archived: false,
            warning: None,
            scanner: Scanner::default(),
        }
    }

    pub fn shown(&self) -> String {
        self.files.shown(&self.path)
    }

    /// What the file held after the last save.
    pub fn recording(&self) -> Option<&Recording> {
        Some(&self.last.as_ref()?.recording)
    }

    /// The score of the file after the last save.
    pub fn score(&self) -> Option<Score> {
        self.last.as_ref()?.score
    }

    /// The file's content as an entry, if it is better than this window's work.
    pub fn better_version(&self, lesson: &str) -> Option<Entry> {
        let last = self.last.as_ref()?;
        (self.holds == Holds::Better).then(|| Entry {
            name: self.shown(),
            group: Group::Attempts(lesson.to_owned()),
            summary: Summary { score: last.score, ..Summary::of(&last.recording) },
            text: last.text.to_string(),
        })
    }

    /// Brings the file up to date. If it holds foreign work, [`Self::path`] changes.
    pub fn save(&mut self, present: &Version, change: Change, store: Option<&Store>) -> Result<(), Text> {
        let related = related(store, present, &self.path);
        let found = self.read(&self.path, present, &related)?;
        let mut facts = FileFacts {
            content: found.content,
            change: if change == Change::Nothing { self.when_idle } else { change },
            in_file: found.version.as_ref().and_then(|version| version.score),
            present: if present.is_too_long() { None } else { present.score },
            stored: None,
        };
        // Only the grader's own verdict may displace a result.
        if facts.in_file.is_some() && facts.decide() == FileAction::Replace {
            facts.present = self.grade(present);
        }
        let floor = facts.score_to_beat();
        let stored = store.and_then(|it| it.better_version(&present.recording, related, Some(&self.path), floor));
        let stored = stored.and_then(Version::of);
        facts.stored = stored.as_ref().and_then(|version| version.score);

        let action = facts.decide();
        let kept = match action {
            FileAction::Write | FileAction::Replace => facts.present,
            FileAction::Restore => facts.stored,
            FileAction::Keep => facts.in_file,
            FileAction::UseOtherFile => None,
        };
        if let Some(kept) = kept {
            for version in found.version.iter().chain(facts.present.is_some().then_some(present)) {
                self.keep_if_more_unaided(version, kept)?;
            }
        }
        if matches!(action, FileAction::Replace | FileAction::Restore)
            && !self.has_copy(&found, present, store)
            && !self.archive_own_timeline(&found)
        {
            let backup = back_up(&*self.files.disk, &self.path).map_err(write_failed)?;
            self.backups.retain(|earlier| *earlier != backup);
            self.backups.push(backup);
        }
        match (action, stored) {
            (FileAction::UseOtherFile, _) => {
                self.move_to_other_file(present, store);
                return self.save(present, change, store);
            }
            (FileAction::Write | FileAction::Replace, _) => {
                self.write(Version { score: facts.present, ..present.clone() })?;
            }
            (FileAction::Restore, Some(stored)) => self.write(stored)?,
            _ if present.is_attempt() => self.last = found.version,
            _ => {}
        }
        self.holds = match &self.last {
            None => Holds::Nothing,
            Some(last) if last.score > facts.present => Holds::Better,
            Some(_) if action == FileAction::Keep && found.content == Content::Version => Holds::Other,
            Some(_) => Holds::Present,
        };
        Ok(())
    }

    /// The grader's score. It is a replay, which is spared if the present only continues a version with the same score.
    fn grade(&mut self, present: &Version) -> Option<Score> {
        if let Some(graded) = &self.graded
            && graded.score == present.score
            && continues(&present.recording, &graded.recording)
        {
            return graded.score;
        }
        let score = (self.files.grade)(&present.text);
        self.graded = Some(Version { score, ..present.clone() });
        score
    }

    /// Stores the file's content as a saved lab, if this window has written it. Returns whether it did.
    fn archive_own_timeline(&mut self, found: &Found) -> bool {
        let (Some(open), Some(old), Some(last)) = (self.archive, &found.version, &self.last) else { return false };
        let is_stored = last.text == old.text && open().keep_lab(old).is_ok();
        self.has_archived |= is_stored;
        is_stored
    }

    /// The second file to hand in, for a version with fewer points but more unaided challenges.
    fn unaided_path(&self, recording: &Recording) -> PathBuf {
        let stem = self.path.file_stem().unwrap_or_default().to_string_lossy();
        let first = self.path.with_file_name(format!("{stem}-unaided.rec"));
        let path = numbered(&first).find(|path| {
            !self.files.disk.exists(path)
                || self.files.recording(path).is_some_and(|old| is_same_exercise(&old, recording))
        });
        path.expect("the sequence is endless")
    }

    /// One file cannot hold the best result under both scores, and the student need not know which is graded.
    fn keep_if_more_unaided(&self, version: &Version, kept: Score) -> Result<(), Text> {
        let Some(score) = version.score.filter(|score| score.has_more_unaided_than(kept)) else { return Ok(()) };
        let path = self.unaided_path(&version.recording);
        if self.files.score(&path).is_some_and(|old| (old.unaided_share(), old) >= (score.unaided_share(), score)) {
            return Ok(());
        }
        if self.files.recording(&path).is_some_and(|old| !continues(&version.recording, &old)) {
            back_up(&*self.files.disk, &path).map_err(write_failed)?;
        }
        let is_private = !version.recording.confidential_parts().is_empty();
        self.files.disk.write(&path, version.text.as_bytes(), is_private).map_err(write_failed)
    }

    /// The name of the second file, while it has more unaided challenges than this one.
    pub fn more_unaided(&self) -> Option<String> {
        let last = self.last.as_ref()?;
        let path = self.unaided_path(&last.recording);
        if !self.files.disk.exists(&path) {
            return None;
        }
        self.files.score(&path)?.has_more_unaided_than(last.score?).then(|| self.files.shown(&path))
    }

    fn write(&mut self, version: Version) -> Result<(), Text> {
        let warning = recorded::warning(&self.shown(), &self.scanner.confidential_parts(&version.recording));
        self.files.disk.write(&self.path, version.text.as_bytes(), warning.is_some()).map_err(write_failed)?;
        self.warning = warning;
        self.own_path = Some(self.path.clone());
        self.last = Some(version);
        Ok(())
    }

    fn read(&self, path: &Path, present: &Version, related: &[Entry]) -> Result<Found, Text> {
        let bytes = self.files.disk.read(path).map_err(write_failed)?;
        if bytes.is_empty() {
            return Ok(Found { content: Content::Empty, version: None });
        }
        let text = String::from_utf8_lossy(&bytes);
        if let Some(known) = self.last.iter().chain([present]).find(|known| *known.text == *text) {
            let is_continued = continues(&present.recording, &known.recording);
            let content = if is_continued { Content::Earlier } else { Content::Version };
            return Ok(Found { content, version: Some(known.clone()) });
        }
        let leads_here = |entry: &Entry| entry.summary.file.as_deref() == Some(path) || entry.text == *text;
        let is_own_file = self.own_path.as_deref() == Some(path) || related.iter().any(leads_here);
        let old = parse(&bytes);
        let content = classify(&text, old.as_ref(), present, is_own_file);
        let version = match (content, old) {
            (Content::Earlier | Content::Version, Some(recording)) => {
                // The replay that has resumed an attempt confirms the score that was stored with it.
                let is_confirmed = |entry: &Entry| entry.text == *text && entry.summary.score == present.score;
                let score = match content {
                    _ if !present.is_attempt() => None,
                    Content::Earlier if related.iter().any(is_confirmed) => present.score,
                    _ => (self.files.grade)(&text),
                };
                Some(Version::stored(recording, &text, score))
            }
            _ => None,
        };
        Ok(Found { content, version })
    }

    /// Whether the content needs no backup. A lab that another window wrote is always kept beside the file.
    fn has_copy(&self, found: &Found, present: &Version, store: Option<&Store>) -> bool {
        let Some((old, store)) = found.version.as_ref().zip(store) else { return found.content == Content::Empty };
        if !present.is_attempt() {
            return self.last.as_ref().is_some_and(|last| last.text == old.text)
                && store.entries(Some(&Group::Labs)).iter().any(|entry| entry.text == *old.text);
        }
        let entries = store.related(&old.recording, None);
        entries.iter().any(|entry| entry.text == *old.text)
            || entries.iter().filter_map(Entry::intact_recording).any(|stored| continues(&stored, &old.recording))
    }

    /// Continues in the file that this attempt already has in the same folder, or under a free name.
    fn move_to_other_file(&mut self, present: &Version, store: Option<&Store>) {
        let path = match Summary::of(&present.recording) {
            Summary { lesson: Some(lesson), student, .. } if present.is_attempt() => {
                let beside = file_beside(&self.path, &student, &lesson, &lesson);
                let mut paths = self.files.used(&self.path).into_iter().chain(numbered(&beside));
                paths.find(|path| {
                    let found = self.read(path, present, &related(store, present, path));
                    found.is_ok_and(|found| found.content != Content::Foreign)
                })
            }
            _ => numbered(&self.path).find(|path| !self.files.disk.exists(path)),
        };
        self.path = path.expect("the sequence is endless");
        // A file that the user has not named is created only once there is something to put in it.
        if self.when_idle == Change::Creation {
            self.when_idle = Change::Nothing;
        }
    }
}

fn related(store: Option<&Store>, present: &Version, path: &Path) -> Vec<Entry> {
    match store {
        Some(store) if present.is_attempt() => store.related(&present.recording, Some(path)),
        _ => Vec::new(),
    }
}

/// Compares a file's `text`, which parses as `old`, with the present. `is_own_file` says that this work has been saved there.
fn classify(text: &str, old: Option<&Recording>, present: &Version, is_own_file: bool) -> Content {
    let new = &present.recording;
    let holds_attempt = old.is_some_and(|old| Claim::of(old).is_some());
    if old.is_some_and(|old| continues(new, old)) {
        return Content::Earlier;
    }
    if !present.is_attempt() {
        return if holds_attempt { Content::Foreign } else { Content::Version };
    }
    if old.is_some_and(|old| is_same_exercise(old, new)) {
        // All students without an id have the same seed.
        let is_personal = !Summary::of(new).student.is_empty();
        return if is_personal || is_own_file { Content::Version } else { Content::Foreign };
    }
    let is_remnant = match old {
        Some(old) => !holds_attempt && old.start.seed == new.start.seed,
        None => text.starts_with(RECORDING_HEAD) || RECORDING_HEAD.starts_with(text.trim_end_matches('\0')),
    };
    if is_remnant && is_own_file { Content::Damaged } else { Content::Foreign }
}
