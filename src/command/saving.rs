//! Connects the subcommands to the store: opens the user's data folder, and reports on a session's saves when it ends.

use super::{lesson, output};
use crate::i18n::{Locale, Text};
use crate::lesson::LessonPresenter;
use crate::lesson::grade::Score;
use crate::lesson::progress::Progress;
use crate::session::Session;
use crate::session::path::{create_lessons_folder, is_stream};
use crate::store::{Autosave, Backend, DataFolder, Files, RealDisk, Store};
use std::path::{Path, PathBuf};
use std::rc::Rc;

fn data_folder() -> Result<DataFolder, Text> {
    let mut root = create_lessons_folder()?;
    root.pop();
    Ok(DataFolder { disk: Rc::new(RealDisk), root })
}

/// The user's files. `course` is the folder whose causes their incidents use.
pub fn files(course: Option<&Path>) -> Files {
    let course = course.map(Path::to_owned);
    let grade = move |text: &str| {
        let (course, sources) = lesson::for_grading(text, lesson::containing, course.as_deref());
        Score::of_recording(&course, &sources, text)
    };
    Files { disk: Rc::new(RealDisk), grade: Rc::new(grade) }
}

/// The store in the data folder.
pub fn store(course: Option<&Path>) -> Store {
    Store::new(data_folder().map(|folder| Rc::new(folder) as Rc<dyn Backend>), Some(files(course)))
}

/// The progress in the course.
pub fn progress() -> Result<Progress, Text> {
    data_folder()?.progress()
}

/// Whether a `--record` file is written only when the session ends, because it is a stream or a scenario.
pub fn is_written_on_exit(path: &Path) -> bool {
    is_stream(path) || output::is_toml(path)
}

/// Creates a `--record` file, or prints why it cannot be used.
pub fn check_record_file(path: &Path) -> Option<()> {
    if is_stream(path) {
        return Some(());
    }
    let open = |()| std::fs::OpenOptions::new().append(true).create(true).open(path).map_err(output::write_error);
    let usable = output::check_lab_file(path).and_then(open);
    usable.map(drop).map_err(|problem| errln!("swarmlab: {}: {problem}", path.display())).ok()
}

/// The autosave of a session, with what remains to be written when it ends.
#[derive(Default)]
pub struct Saver {
    pub autosave: Autosave,
    /// A `--record` file that [`is_written_on_exit`].
    on_exit: Option<PathBuf>,
    /// The `--record` file is written even if nothing was typed.
    always_records: bool,
    is_failing: bool,
}

impl From<Autosave> for Saver {
    fn from(autosave: Autosave) -> Self {
        Self { autosave, ..Self::default() }
    }
}

impl Saver {
    /// Saves a new lab in the data folder.
    pub fn new_lab() -> Self {
        store(None).open_lab(None).into()
    }

    /// Also records to the `--record` file, if there is one. Prints the problem and returns `None` if it cannot be used.
    pub fn recording_to(mut self, path: Option<&Path>) -> Option<Self> {
        let Some(path) = path else { return Some(self) };
        check_record_file(path)?;
        // Until it is converted, a scenario file holds the recording. An attempt would take it for its file to hand in.
        if !is_stream(path) && !self.autosave.is_attempt() {
            self.autosave.record_to(files(None), path);
        }
        (self.on_exit, self.always_records) = (is_written_on_exit(path).then(|| path.to_owned()), true);
        Some(self)
    }

    /// Saves if anything has changed. Returns the warning if saving has begun to fail.
    pub fn update(&mut self, session: &Session, presenter: Option<&LessonPresenter>) -> Option<Text> {
        self.autosave.update(session, presenter);
        let failure = self.autosave.failure();
        let was_failing = std::mem::replace(&mut self.is_failing, failure.is_some());
        failure.filter(|_| !was_failing)
    }

    /// Saves the final state, and prints errors and the names of copies. Returns false if the `--record` file was not written.
    pub fn finish(&mut self, session: &Session, presenter: Option<&LessonPresenter>, locale: Locale) -> bool {
        if self.always_records {
            self.autosave.create_file();
        }
        self.autosave.checkpoint(session, presenter);
        let notices = self.autosave.take_notices().into_iter().map(|notice| notice.text());
        notices.chain(self.autosave.closing_remarks()).for_each(|remark| errln!("swarmlab: {}", remark.render(locale)));
        match &self.on_exit {
            Some(path) => output::announce(path, output::save(path, &session.recording())),
            None => !self.autosave.has_file_failed(),
        }
    }
}
