//! Connects the subcommands to the store: opens the user's data folder, and reports on a session's saves when it ends.

use super::input::real_path;
use super::{lesson, output};
use crate::args::Share;
use crate::i18n::{Locale, Text};
use crate::lesson::LessonPresenter;
use crate::lesson::grade::Score;
use crate::lesson::progress::Progress;
use crate::scenario::sweep::digest;
use crate::scenario::write;
use crate::session::file_error::file_error;
use crate::session::path::{create_lessons_folder, is_stream};
use crate::session::{Recording, Session, VAGRANT_FOLDER};
use crate::store::{Autosave, Backend, DataFolder, Files, Listing, RealDisk, Store};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::rc::Rc;

fn data_folder() -> Result<DataFolder, Text> {
    let mut root = create_lessons_folder()?;
    root.pop();
    Ok(DataFolder::new(Rc::new(RealDisk), root))
}

/// The user's files. `course` is the folder whose causes their incidents use.
pub fn files(course: Option<&Path>) -> Files {
    let course = course.map(Path::to_owned);
    // Grading is a replay, and each save may ask about the same versions.
    let grades: RefCell<BTreeMap<String, Option<Score>>> = RefCell::default();
    let grade = move |text: &str| {
        *grades.borrow_mut().entry(digest(&[text])).or_insert_with(|| {
            let (course, sources) = lesson::for_grading(text, lesson::containing, course.as_deref());
            Score::of_recording(&course, &sources, text)
        })
    };
    Files { disk: Rc::new(RealDisk), grade: Rc::new(grade) }
}

/// The store in the data folder.
pub fn store(course: Option<&Path>) -> Store {
    Store::new(data_folder().map(|folder| Rc::new(folder) as Rc<dyn Backend>), Some(files(course)))
}

/// The content of the progress file.
pub fn recorded_progress() -> Result<Progress, Text> {
    data_folder()?.progress()
}

/// Prints a line for each damaged entry.
pub fn report_damage(listing: &Listing, locale: Locale) {
    for damaged in &listing.damaged {
        errln!("swarmlab: {}", damaged.text().render(locale));
    }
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

/// What the end of a session does for `--record`.
#[derive(Default)]
enum OnExit {
    #[default]
    Nothing,
    /// The autosave writes its file, even if nothing was typed.
    Create,
    /// The same, and then this file, which [`is_written_on_exit`], is written.
    Write(PathBuf),
}

/// What the `save` command has done.
pub struct Written {
    pub backup: Option<PathBuf>,
    /// For an attempt, which version was written and its score.
    pub result: Option<Text>,
    /// Names the confidential-looking files in it.
    pub warning: Option<Text>,
    /// For a scenario, why it describes one seed only.
    pub notices: Vec<Text>,
}

/// The autosave of a session, with what remains to be written when it ends.
#[derive(Default)]
pub struct Saver {
    pub autosave: Autosave,
    on_exit: OnExit,
    /// The failure of the last update.
    failure: Option<Text>,
    /// The file that `play` has opened, and its state then.
    origin: Option<(PathBuf, Recording)>,
    /// The state of an attempt when `save` last wrote it.
    exported: RefCell<Option<Recording>>,
    /// The `--share` options that a command needs to continue the lab, each after a space.
    shares: String,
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
        let path = &real_path(path);
        check_record_file(path)?;
        // Until it is converted, a scenario file holds the recording. An attempt would take it for its file to hand in.
        if !is_stream(path) && !self.autosave.is_attempt() {
            self.autosave.record_to(files(None), path, || store(None));
        }
        self.on_exit = if is_written_on_exit(path) { OnExit::Write(path.to_owned()) } else { OnExit::Create };
        Some(self)
    }

    pub fn with_shares(mut self, shares: &[Share]) -> Self {
        for Share { local, path } in shares {
            let mut value = local.display().to_string();
            if path != VAGRANT_FOLDER {
                value += &format!(":{path}");
            }
            self.shares += &format!(" --share {}", output::shell_word(&value));
        }
        self
    }

    /// Notes the file that the lab was opened from, so that the user learns of changes that do not reach it.
    pub fn set_origin(&mut self, path: &Path, opened: Recording) {
        self.origin = Some((path.to_owned(), opened));
    }

    /// Says how to go on with work that is not in the file which the user has named.
    fn continuation_hint(&self, session: &Session) -> Option<Text> {
        match (&self.origin, &self.on_exit) {
            (Some((path, opened)), OnExit::Nothing) => {
                self.autosave.changes_elsewhere(session, path, opened, &self.shares)
            }
            (None, OnExit::Create) => self.autosave.displaced_lab(&self.shares),
            _ => None,
        }
    }

    /// Saves if anything has changed. Returns the warning if saving has begun to fail.
    pub fn update(&mut self, session: &Session, presenter: Option<&LessonPresenter>) -> Option<Text> {
        self.autosave.update(session, presenter);
        let earlier = std::mem::replace(&mut self.failure, self.autosave.failure());
        if earlier.is_none() { self.failure.clone() } else { None }
    }

    /// Serves the `save` command. The recording of an attempt is one to hand in, so it is that of the best version.
    pub fn save(&self, path: &Path, session: &Session, presenter: Option<&LessonPresenter>) -> Result<Written, String> {
        let name = path.display().to_string();
        let path = &real_path(path);
        if !output::is_toml(path)
            && let Some(presenter) = presenter
            && let Some(best) = self.autosave.hand_in(session, presenter)
        {
            output::check_lab_file(path)?;
            let recording = Recording::parse(&best.text).unwrap_or_else(|_| session.recording());
            let saved = files(self.autosave.details.course.as_deref()).save(path, &recording, &best.text);
            let backup = saved.map_err(|problem| problem.render(presenter.locale()))?;
            self.exported.replace(Some(session.recording()));
            let warning = recording.warning(&name);
            return Ok(Written { backup, result: Some(best.saved_as(&name)), warning, notices: Vec::new() });
        }
        let recording = session.recording();
        let backup = output::save(path, &recording)?;
        let notices = if output::is_toml(path) { write::seed_notices(&recording) } else { Vec::new() };
        Ok(Written { backup, result: None, warning: recording.warning(&name), notices })
    }

    /// Like [`Self::save`], and prints the outcome. Returns whether the file was written.
    pub fn save_and_report(
        &self,
        path: &Path,
        session: &Session,
        presenter: Option<&LessonPresenter>,
        locale: Locale,
    ) -> bool {
        let written = self.save(path, session, presenter);
        if let Ok(Written { result: Some(result), .. }) = &written
            && let Some(presenter) = presenter
        {
            errln!("{}", result.render(presenter.locale()));
        }
        if let Ok(Written { warning, notices, .. }) = &written {
            let locale = presenter.map_or_else(|| super::locale(None), LessonPresenter::locale);
            warning.iter().chain(notices).for_each(|text| errln!("swarmlab: {}", text.render(locale)));
        }
        let written = written.map_err(|reason| file_error(&reason).render(locale));
        output::announce(path, written.map(|written| written.backup))
    }

    /// Saves the final state, and prints errors and the names of copies. Returns false if the `--record` file was not written,
    /// or if work on an attempt is lost.
    pub fn finish(&mut self, session: &Session, presenter: Option<&LessonPresenter>, locale: Locale) -> bool {
        if !matches!(self.on_exit, OnExit::Nothing) {
            self.autosave.create_file();
        }
        self.autosave.checkpoint(session, presenter);
        let mut notices = Vec::from_iter(self.autosave.take_notices().into_iter().map(|notice| notice.text()));
        // A file that is written on exit gets its warning then.
        let is_due_later = matches!(self.on_exit, OnExit::Write(_)) && self.autosave.file().is_some();
        // In a terminal, an earlier warning may have scrolled away. A script's output still has it.
        let is_in_output = self.autosave.has_warned_of_file() && !std::io::stdin().is_terminal();
        if !is_due_later && !is_in_output {
            let warning = self.autosave.confidentiality_warning(session);
            notices.extend(warning.filter(|warning| !notices.contains(warning)));
        }
        let remarks = notices.into_iter().chain(self.autosave.closing_remarks());
        let remarks = remarks.chain(self.continuation_hint(session));
        remarks.for_each(|remark| errln!("swarmlab: {}", remark.render(locale)));
        match &self.on_exit {
            OnExit::Write(path) => self.save_and_report(path, session, presenter, locale),
            OnExit::Nothing | OnExit::Create => {
                !self.autosave.has_file_failed()
                    && !self.autosave.has_lost_work(session, self.exported.borrow().as_ref())
            }
        }
    }
}
