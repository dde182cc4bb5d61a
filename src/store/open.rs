//! Chooses which attempt a request continues, and where it is saved.

use super::autosave::Stage;
use super::decision::Change;
use super::history::{continues, is_finished};
use super::listing::Stored;
use super::record_file::RecordFile;
use super::slot::Slot;
use super::{Autosave, Entry, Files, Group, Listing, Notice, Store, Summary, file_beside};
use crate::i18n::{Text, t};
use crate::lesson::grade::personal_seed;
use crate::lesson::{Claim, Owner};
use crate::session::Recording;
use std::path::{Path, PathBuf};

/// A request to work on a lesson or a kind of incident.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Wanted<'a> {
    pub lesson: &'a str,
    /// One of its steps is called `end`, like the note that finishes a lesson.
    pub has_end_step: bool,
    /// A seed that the user has chosen, in place of their personal one.
    pub seed: Option<u64>,
    /// Only this student's attempts are resumed. `None` accepts anyone's, so it needs a seed or a store with one student.
    pub student: Option<&'a str>,
    /// Starts a new attempt.
    pub anew: bool,
    /// Opens this entry, even if it is finished, unless it is another student's.
    pub entry: Option<&'a Entry>,
    /// The file of `--record`.
    pub file: Option<&'a Path>,
}

impl Wanted<'_> {
    /// The id for a new attempt.
    pub(crate) fn id(&self) -> Option<&str> {
        self.student.filter(|id| !id.is_empty())
    }

    /// The seed of a new attempt, and of any that is resumed.
    pub(crate) fn seed(&self) -> Option<u64> {
        self.seed.or_else(|| Some(personal_seed(self.id()?, self.lesson)))
    }

    fn graded_id(&self) -> Option<&str> {
        self.id().filter(|_| self.seed.is_none())
    }

    fn accepts(&self, recording: &Recording) -> bool {
        Claim::of(recording).is_some_and(|(_, claim)| claim.id == self.lesson)
            && self.seed().is_none_or(|seed| recording.start.seed.0 == seed)
            // A personal seed tells the student, even in 0.1.0, which stored no id.
            && (self.graded_id().is_some() || self.is_for(&Owner::of(recording)))
    }

    fn is_for(&self, owner: &Owner) -> bool {
        self.student.is_none_or(|student| owner.id() == student)
    }

    fn is_finished(&self, recording: &Recording) -> bool {
        is_finished(recording, self.has_end_step)
    }
}

/// The answer to a [`Wanted`].
pub(crate) struct Opened {
    /// What to replay, or `None` for a new attempt.
    pub recording: Option<Recording>,
    pub autosave: Autosave,
}

#[derive(Default)]
struct Choice<'a> {
    recording: Option<Recording>,
    origin: Option<&'a Stored>,
    file: Option<PathBuf>,
}

impl<'a> Choice<'a> {
    fn of(stored: &'a Stored, file: Option<PathBuf>) -> Self {
        Self { recording: Some(stored.recording.clone()), origin: Some(stored), file }
    }
}

impl Store {
    /// Saves a new lab, or continues the entry `origin` as one.
    pub(crate) fn open_lab(&self, origin: Option<&Entry>) -> Autosave {
        self.autosave(Group::Labs, origin)
    }

    fn autosave(&self, group: Group, origin: Option<&Entry>) -> Autosave {
        let mut autosave = Autosave::default();
        autosave.details = origin.map_or_else(Summary::default, |entry| entry.summary.clone());
        autosave.details.lesson = if let Group::Attempts(id) = &group { Some(id.clone()) } else { None };
        autosave.stage = if origin.is_some() { Stage::Reopened } else { Stage::New };
        autosave.store = Some(self.clone());
        match &self.backend {
            Ok(backend) => autosave.slot = Some(Slot::new(backend.clone(), group, origin)),
            Err(reason) => autosave.store_error = Some(reason.clone()),
        }
        autosave
    }

    /// Saves the work that continues a stored entry, or a recording from elsewhere, in the group that it belongs to.
    pub(crate) fn open_as_own(&self, recording: &Recording, origin: Option<&Entry>) -> Autosave {
        self.autosave(Group::of(recording), origin)
    }

    /// Saves the work that continues the recording in a file as a lab. The file may be a saved lab itself.
    pub(crate) fn open_file_as_lab(&self, path: &Path) -> Autosave {
        let path = self.files.as_ref().map(|files| files.absolute(path));
        let labs = self.entries(Some(&Group::Labs));
        self.open_lab(labs.iter().find(|entry| Some(PathBuf::from(self.location(entry))) == path))
    }

    /// Saves the work that continues the recording in a file. If that is one of the user's attempts, it remains one, with
    /// its file to hand in. Anything else becomes a lab, so that looking at a student's file never changes it.
    pub(crate) fn open_recording(&self, recording: &Recording, path: &Path) -> Autosave {
        let Some(files) = &self.files else { return self.open_lab(None) };
        let path = files.absolute(path);
        let is_at = |entry: &Entry| Path::new(&self.location(entry)) == path;
        let group = Claim::of(recording).map(|(_, claim)| Group::Attempts(claim.id));
        let stored = group.as_ref().map_or_else(Vec::new, |group| self.list(Some(group)).versions);
        let origin = stored.iter().find(|it| is_at(&it.entry));
        let origin = origin.or_else(|| {
            stored
                .iter()
                .find(|it| it.file() == Some(path.as_path()) && it.recording.start.seed == recording.start.seed)
        });
        let origin = origin.or_else(|| stored.iter().find(|it| continues(&it.recording, recording)));
        let (Some(group), Some(origin)) = (group, origin) else {
            return self.open_file_as_lab(&path);
        };
        let mut autosave = self.autosave(group, Some(&origin.entry));
        // An exported file is not remembered, and neither were those of earlier releases.
        let is_personal_file = !origin.entry.summary.student.is_empty() && !self.entries(None).iter().any(is_at);
        let file = origin.file().map(Path::to_owned).or(is_personal_file.then_some(path));
        if file.as_ref().is_some_and(|file| is_behind(files, file, recording)) {
            autosave.request_save();
        }
        autosave.file = file.map(|file| RecordFile::new(files.clone(), file, Change::Creation));
        autosave
    }

    /// Resumes the latest matching attempt if it is unfinished or its file is out of date, and otherwise starts a new one.
    pub(crate) fn open_attempt(&self, wanted: &Wanted<'_>) -> Opened {
        let group = Group::Attempts(wanted.lesson.to_owned());
        let Listing { versions: mut stored, damaged } = self.list(Some(&group));
        let is_named = |it: &Stored| wanted.entry.is_some_and(|entry| it.entry.name == entry.name);
        stored.retain(|it| wanted.accepts(&it.recording) || (is_named(it) && wanted.is_for(&it.owner)));
        let named = stored.iter().find(|it| is_named(it));
        let requested = self.files.as_ref().zip(wanted.file).map(|(files, path)| (files, files.absolute(path)));
        let mut choice = match (&requested, named) {
            (Some((_, path)), Some(named)) => Choice::of(named, Some(path.clone())),
            (None, Some(named)) => Choice::of(named, named.file().map(Path::to_owned)),
            (Some((files, path)), None) => choose_for_file(files, path, wanted, &stored),
            (None, None) => self.choose_latest(wanted, &stored).unwrap_or_default(),
        };
        if choice.file.is_none() {
            choice.file = self.file_of_student(wanted, &choice, &stored);
        }

        let mut autosave = self.autosave(group, choice.origin.map(|origin| &origin.entry));
        autosave.stage = if choice.recording.is_some() { Stage::Reopened } else { Stage::New };
        if let (Some(files), Some(path)) = (&self.files, &choice.file) {
            if !is_recorded(files, path, wanted, &choice) {
                autosave.request_save();
            }
            let mut file = RecordFile::new(files.clone(), path.clone(), Change::Creation);
            let in_file = files.recording(path);
            if choice.recording.as_ref().zip(in_file).is_some_and(|(resumed, in_file)| continues(resumed, &in_file)) {
                file.own_path = Some(path.clone());
            }
            autosave.file = Some(file);
        }
        autosave.notices.extend(damaged.iter().map(|it| Notice::Message(it.text())));
        let notices = self.opening_notices(wanted, &choice, &stored);
        autosave.notices.extend(notices.into_iter().map(Notice::Message));
        Opened { recording: choice.recording, autosave }
    }

    /// The file in which the same student has recorded this lesson, if its folder is still there.
    fn file_of_student(&self, wanted: &Wanted<'_>, choice: &Choice<'_>, stored: &[Stored]) -> Option<PathBuf> {
        let student = match choice.origin.map(|origin| &origin.owner) {
            Some(Owner::Practising(_)) => None,
            owner => wanted.graded_id().or(owner.and_then(Owner::graded_id)),
        }?;
        let file = stored.iter().filter(|it| it.entry.summary.student == student).find_map(Stored::file)?;
        self.files.as_ref()?.disk.exists(file.parent()?).then(|| file.to_owned())
    }

    /// Without `--record`, the latest attempt continues in the file that it remembers.
    fn choose_latest<'a>(&self, wanted: &Wanted<'_>, stored: &'a [Stored]) -> Option<Choice<'a>> {
        let latest = stored.first().filter(|_| !wanted.anew)?;
        let mut choice = Choice::of(latest, latest.file().map(Path::to_owned));
        let mut is_file_behind = false;
        if let Some((files, path)) = self.files.as_ref().zip(latest.file()) {
            match files.recording(path) {
                // The file has been continued on another computer, or the last save was cut short.
                Some(in_file) if continues(&in_file, &latest.recording) && !is_stored(&in_file, stored) => {
                    choice.recording = Some(in_file);
                }
                Some(in_file) => is_file_behind = wanted.accepts(&in_file) && !wanted.is_finished(&in_file),
                None => is_file_behind = files.disk.exists(path) && files.is_free(path),
            }
        }
        (is_file_behind || !wanted.is_finished(choice.recording.as_ref()?)).then_some(choice)
    }

    /// Says whose attempt is resumed, where it is recorded, and that there is a completed one.
    fn opening_notices(&self, wanted: &Wanted<'_>, choice: &Choice<'_>, stored: &[Stored]) -> Vec<Text> {
        let mut notices = Vec::new();
        let student = choice.recording.as_ref().map(|recording| Summary::of(recording).student);
        if let Some(student) = student.as_ref().filter(|student| !student.is_empty() && wanted.seed().is_none()) {
            notices.push(t!(store_resumes_student, student));
        }
        if choice.recording.is_none() {
            notices.extend(wanted.student.and_then(|student| self.newcomer_notice(student)));
        }
        if let (Some(files), Some(new)) = (&self.files, &choice.file) {
            match wanted.file.map(|path| files.absolute(path)) {
                Some(old) if old == *new => {}
                Some(old) => notices.push(t!(store_other_file, old = files.shown(&old), new = files.shown(new))),
                None => notices.push(t!(store_recorded_in, file = files.shown(new))),
            }
        }
        let is_open_finished = choice.recording.as_ref().is_some_and(|recording| wanted.is_finished(recording));
        let student = student.as_deref().or(wanted.graded_id()).unwrap_or_default();
        // Neither another random incident nor another student's attempt is an earlier one of this work.
        let is_repeated = |it: &&Stored| {
            wanted.seed().is_some()
                || (it.recording.hidden_inputs() == 0 && Summary::of(&it.recording).student == student)
        };
        if is_open_finished && wanted.entry.is_none() {
            notices.push(t!(store_resumes_finished));
        } else if !is_open_finished && stored.iter().filter(is_repeated).any(|it| wanted.is_finished(&it.recording)) {
            let is_native = self.files.is_some();
            notices.push(if is_native { t!(store_completed_before) } else { t!(store_completed_before_in_browser) });
        }
        notices
    }
}

/// Whether the chosen attempt remembers its file, and both are up to date. A finished attempt of an earlier release is
/// copied to a free file as it is, because saving it would convert it to the current model.
fn is_recorded(files: &Files, path: &Path, wanted: &Wanted<'_>, choice: &Choice<'_>) -> bool {
    let Some(recording) = &choice.recording else { return true };
    let Some(origin) = choice.origin else { return false };
    if origin.entry.summary.format == 0 && wanted.is_finished(&origin.recording) && files.is_free(path) {
        return true;
    }
    origin.file() == Some(path) && continues(&origin.recording, recording) && !is_behind(files, path, recording)
}

/// Whether some version holds everything that a file does. If none does, the file was continued elsewhere and is the
/// newest work, unless it is damaged. Being longer does not show that, because a retake may begin like the version before it.
fn is_stored(in_file: &Recording, stored: &[Stored]) -> bool {
    stored.iter().any(|it| continues(&it.recording, in_file))
}

/// Whether a file holds only an earlier state of `recording`.
fn is_behind(files: &Files, path: &Path, recording: &Recording) -> bool {
    files.recording(path).is_some_and(|in_file| continues(recording, &in_file) && !continues(&in_file, recording))
}

/// With `--record`, resumes the unfinished attempt of that file, or of a file that was used because it was taken. Any
/// other attempt asks for the file itself, and its first save decides whether it may have it.
fn choose_for_file<'a>(files: &Files, requested: &Path, wanted: &Wanted<'_>, stored: &'a [Stored]) -> Choice<'a> {
    let new_attempt = Choice { file: Some(requested.to_owned()), ..Choice::default() };
    if wanted.anew {
        return new_attempt;
    }
    let beside = file_beside(requested, wanted.graded_id().unwrap_or_default(), wanted.lesson, wanted.lesson);
    let mut used = files.used(requested);
    if !used.is_empty() {
        used.extend(files.used(&beside));
    }
    // With one seed there is one file, the first. Otherwise the last file has the newest attempt.
    let is_personal = |it: Recording| wanted.accepts(&it) && !Summary::of(&it).student.is_empty();
    if wanted.seed().is_none() && !files.recording(requested).is_some_and(is_personal) {
        used.reverse();
    }
    let is_in_used_file = |it: &Stored| it.file().is_some_and(|file| used.iter().any(|path| path == file));
    let mut recorded = Vec::new();
    for path in &used {
        let Some(in_file) = files.recording(path).filter(|recording| wanted.accepts(recording)) else { continue };
        let belongs = |it: &&Stored| match is_in_used_file(it) {
            _ if !it.entry.summary.student.is_empty() => it.recording.start.seed == in_file.start.seed,
            true => it.file() == Some(path.as_path()) && it.recording.start.seed == in_file.start.seed,
            false => continues(&it.recording, &in_file),
        };
        let latest = stored.iter().find(belongs);
        let current = match latest {
            Some(latest) if is_stored(&in_file, stored) || files.score(path).is_none() => &latest.recording,
            _ => &in_file,
        };
        // Without a personal seed, `student-2.rec` may be someone else's rather than a second attempt.
        let is_own =
            path == requested || *path == beside || wanted.seed().is_some() || latest.is_some_and(is_in_used_file);
        if is_own && !(wanted.is_finished(current) && wanted.is_finished(&in_file)) {
            return Choice { recording: Some(current.clone()), origin: latest, file: Some(path.clone()) };
        }
        recorded.push(in_file);
    }
    // An attempt that was begun or finished without `--record` gets the file now.
    let needs_file = |latest: &&Stored| match latest.file() {
        _ if recorded.iter().any(|in_file| continues(in_file, &latest.recording)) => false,
        Some(file) if wanted.is_finished(&latest.recording) => files.disk.exists(file) && files.is_free(file),
        _ => true,
    };
    match stored.first().filter(needs_file) {
        Some(latest) => Choice::of(latest, new_attempt.file),
        None => new_attempt,
    }
}
