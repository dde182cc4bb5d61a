//! What `learn` and `incident` share: listing and exporting saved attempts, and running one until the student leaves.

use crate::args::SavedArgs;
use crate::command::output::{self, create_parent, shell_word};
use crate::command::saving::{self, Saver};
use crate::command::{screen, shell};
use crate::i18n::Locale;
use crate::lesson::LessonPresenter;
use crate::lesson::grade::personal_seed;
use crate::lesson::incident::Request;
use crate::session::{Recording, Timeline};
use crate::store::{Entry, Group, Listing, Opened, Store, Wanted, attempts_table, nothing_saved};
use std::path::Path;

/// Formats options that have a value, each with a leading space.
pub fn options<const N: usize>(options: [(&str, Option<String>); N]) -> String {
    let given = options.into_iter().filter_map(|(name, value)| Some((name, value.filter(|it| !it.is_empty())?)));
    given.map(|(name, value)| format!(" --{name} {}", shell_word(&value))).collect()
}

/// The attempts that a command line selects, newest first.
pub struct Selection {
    pub store: Store,
    pub attempts: Listing,
    /// Whose attempts they are, unless they are everyone's.
    pub student: Option<String>,
    /// The command line, without `--list`, `--attempt` and `--export`.
    pub command: String,
    pub locale: Locale,
}

impl Selection {
    /// Selects the attempts for which `accepts` holds, given the id of the lesson and the kind of incident. With a `seed` or a
    /// `student`, only the attempts with that seed or that student's count.
    pub fn attempts(
        store: &Store,
        seed: Option<u64>,
        student: Option<&str>,
        accepts: impl Fn(&str, Option<Request>) -> bool,
    ) -> Listing {
        let mut listing = store.list(None);
        listing.versions.retain(|it| {
            let Group::Attempts(id) = &it.entry.group else { return false };
            let own_seed = it.recording.start.seed.0;
            // A personal seed tells the student, even in 0.1.0, which stored no id.
            let is_own =
                student.is_none_or(|student| it.owner.id() == student || own_seed == personal_seed(student, id));
            accepts(id, Request::of(&it.recording)) && is_own && seed.is_none_or(|seed| own_seed == seed)
        });
        listing.damaged.retain(|it| matches!(&it.entry.group, Group::Attempts(id) if accepts(id, Request::parse(id))));
        listing
    }

    /// The selected versions, newest first.
    pub fn entries(&self) -> Vec<Entry> {
        self.attempts.versions.iter().map(|it| it.entry.clone()).collect()
    }

    /// Serves `--list` and `--export`. Returns the attempt to open, if `--attempt` is given alone.
    pub fn serve(&self, args: &SavedArgs) -> Result<Option<&Entry>, String> {
        if args.list || args.export.is_some() {
            saving::report_damage(&self.attempts, self.locale);
        }
        if self.attempts.versions.is_empty() && args.list {
            outln!("{}", nothing_saved().render(self.locale));
        } else if args.list {
            outln!("{}", attempts_table(&self.store, &self.attempts, &self.command).render(self.locale));
        }
        if (args.list || self.attempts.versions.is_empty())
            && let Some(others) = self.student.as_ref().and_then(|student| self.store.work_of_others(student))
        {
            errln!("{}", others.render(self.locale));
        }
        let chosen = args.attempt.map(|number| {
            let missing = || format!("there is no attempt {number}; run `{} --list`", self.command);
            self.attempts.versions.get(usize::from(number.get()) - 1).map(|it| &it.entry).ok_or_else(missing)
        });
        let Some(path) = &args.export else { return chosen.transpose() };
        let entry = match chosen {
            Some(chosen) => chosen?.clone(),
            None => self.best()?,
        };
        self.export(&entry, path).map(|()| None)
    }

    fn best(&self) -> Result<Entry, String> {
        let mut entries = self.entries();
        // A student's practice is never handed in instead of their graded work.
        if entries.iter().any(|entry| entry.owner().graded_id().is_some()) {
            entries.retain(|entry| entry.owner().practising_id().is_none());
        }
        let best = self.store.best(&entries).map_err(|problem| problem.render(self.locale))?;
        for remark in self.store.passed_over(&entries, &best) {
            errln!("swarmlab: {}", remark.render(self.locale));
        }
        Ok(best)
    }

    fn export(&self, entry: &Entry, path: &Path) -> Result<(), String> {
        let failed = |problem: String| format!("swarmlab: {}: {problem}", path.display());
        if output::is_toml(path) {
            return Err(failed("an attempt is handed in as a recording; use a .rec file".into()));
        }
        let recording = entry.recording().ok_or_else(|| format!("{}: is damaged", self.store.location(entry)))?;
        output::check_lab_file(path).and_then(|()| create_parent(path)).map_err(failed)?;
        let backup = saving::files(entry.summary.course.as_deref()).save(path, &recording, &entry.text);
        output::announce(path, Ok(backup.map_err(|problem| failed(problem.render(self.locale)))?));
        errln!("{}", self.store.exported(entry, &path.display().to_string()).render(self.locale));
        if let Some(warning) = recording.warning(&path.display().to_string()) {
            errln!("swarmlab: {}", warning.render(self.locale));
        }
        Ok(())
    }
}

/// Opens an attempt. A `--record` file that is written only on exit is not one that the attempt can remember.
pub fn open(store: &Store, wanted: &Wanted<'_>) -> Opened {
    store.open_attempt(&Wanted { file: wanted.file.filter(|path| !saving::is_written_on_exit(path)), ..*wanted })
}

/// Prepares the files of an attempt. Prints the problem and returns `None` if the `--record` file cannot be used.
pub fn saver(opened: Opened, record: Option<&Path>) -> Option<Saver> {
    let Some(path) = record else { return Some(opened.autosave.into()) };
    // A folder that cannot be created is reported with the file.
    let _ = create_parent(path);
    if saving::is_written_on_exit(path) {
        return Saver::from(opened.autosave).recording_to(record);
    }
    if path.metadata().ok().is_none_or(|file| file.is_dir() || file.len() == 0) {
        saving::check_record_file(path)?;
    }
    Some(opened.autosave.into())
}

/// The file to hand in, as the student would type it.
pub fn file(saver: &Saver) -> Option<String> {
    saver.autosave.file().map(|path| saving::files(None).shown(path))
}

/// Runs an attempt in the terminal UI or in line mode. Returns the exit status and its final state.
pub fn run(
    mut timeline: Timeline,
    mut presenter: LessonPresenter,
    saver: &mut Saver,
    use_tui: bool,
) -> Option<(u8, LessonPresenter)> {
    saver.autosave.reopen(&mut timeline, Some(&mut presenter));
    if use_tui {
        screen::teach(timeline, presenter, None, saver)
    } else {
        Some(shell::learn(timeline, presenter, saver))
    }
}

/// Prints whether an attempt is saved, and what to hand in. `recording` is any state of it, and `resume` is the sentence that
/// says how to continue it.
pub fn say_farewell(saver: &Saver, presenter: &LessonPresenter, recording: &Recording, resume: Option<String>) {
    let student = presenter.owner().graded_id().map(str::to_owned);
    let selector = match Request::of(recording) {
        Some(request) => {
            let seed = student.is_none().then(|| recording.start.seed.0.to_string());
            let (level, topic) = (Some(request.level().to_string()), request.topic().map(str::to_owned));
            let options = options([
                ("level", level),
                ("topic", topic),
                ("only", request.only()),
                ("student", student),
                ("seed", seed),
            ]);
            format!("swarmlab incident{options}")
        }
        None => {
            // The seed tells an attempt without an id from those of others.
            let is_shared = student.is_none() && !saving::store(None).students().is_empty();
            let seed = is_shared.then(|| recording.start.seed.0.to_string());
            format!(
                "swarmlab learn {}{}",
                presenter.guide.flow.lesson.id,
                options([("student", student), ("seed", seed)])
            )
        }
    };
    if let Some(text) = saver.autosave.farewell(presenter, resume, &selector) {
        outln!("{}", text.render(presenter.locale()));
    }
}
