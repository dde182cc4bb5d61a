//! The autosave of every interactive mode. It writes after each input, so a killed process loses at most that input.

use super::input::{read_recording, read_text};
use super::output::{self, write_error};
use crate::engine::limits::SCENARIO_FILE_BYTES;
use crate::i18n::Locale;
use crate::lesson::progress::Progress;
use crate::lesson::{Flow, Phase};
use crate::session::path::{Access, is_stream, last_lab, lessons_folder, replace, storage_warning, write_atomically};
use crate::session::{Entry, Input, Recording, Session};
use std::path::{Path, PathBuf};

/// The file in which a lesson's latest attempt is stored.
pub fn stored_lesson(id: &str) -> Option<PathBuf> {
    Some(lessons_folder()?.join(format!("{id}.rec")))
}

/// The progress file and its content. A file that cannot be parsed is an error, so that it is never overwritten.
pub fn progress() -> Result<(PathBuf, Progress), String> {
    let path = lessons_folder().ok_or("cannot create the data folder, so progress is not saved")?.join("progress.toml");
    let text = if path.exists() { read_text(&path, SCENARIO_FILE_BYTES) } else { Ok(String::new()) };
    match text.and_then(|text| Progress::parse(&text)) {
        Ok(progress) => Ok((path, progress)),
        Err(problem) => {
            Err(format!("{}: progress is not saved until this file is fixed or removed: {problem}", path.display()))
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// The file given with `--record`.
    Record,
    /// The stored attempt at a lesson.
    Lesson,
    /// The lab that the start menu offers to resume. Each new lab replaces it.
    LastLab,
}

struct Target {
    kind: Kind,
    path: PathBuf,
    /// The content that this process last wrote. Anything else in the file came from another process.
    written: Option<String>,
    backup: Option<PathBuf>,
    error: Option<String>,
}

impl Target {
    fn write(&mut self, recording: &Recording, text: &str) -> Result<(), String> {
        let unchanged = self.written.is_some() && std::fs::read_to_string(&self.path).ok() == self.written;
        if !unchanged && self.kind != Kind::LastLab {
            self.backup = output::back_up_other_work(&self.path, recording)?.or(self.backup.take());
        }
        let access = if self.kind == Kind::Record { Access::Default } else { Access::Private };
        write_atomically(&self.path, text.as_bytes(), access).map_err(write_error)?;
        self.written = Some(text.to_owned());
        Ok(())
    }
}

/// Changes whenever there is something new to save: an input, the end of a command, or a completed step.
#[derive(PartialEq)]
struct SaveMarker {
    inputs: usize,
    last_input: Option<Entry>,
    busy: usize,
    phase: Option<Phase>,
}

/// Keeps a session's files up to date.
#[derive(Default)]
pub struct Autosave {
    targets: Vec<Target>,
    saved: Option<SaveMarker>,
    /// Lines in the session when it was opened. Stored work is left alone until this number changes.
    initial_lines: Option<usize>,
    started: bool,
    progress_error: Option<String>,
    /// A file in the data folder is wanted, but its folder cannot be created.
    lacks_folder: bool,
    warned_of_folder: bool,
    /// The language of the warning about the folder.
    pub locale: Locale,
}

impl Autosave {
    /// Saves to the `--record` file, if there is one. Prints the problem and returns `None` if it cannot be used.
    pub fn recording_to(path: Option<&Path>) -> Option<Self> {
        if let Some(path) = path.filter(|path| !is_stream(path)) {
            let open = |()| std::fs::OpenOptions::new().append(true).create(true).open(path).map_err(write_error);
            let usable = output::check_lab_file(path).and_then(open);
            usable.map_err(|problem| errln!("swarmlab: {}: {problem}", path.display())).ok()?;
        }
        Some(Self::default().with(Kind::Record, path.map(Path::to_owned)))
    }

    /// Also saves the session as the lab that the start menu offers to resume.
    pub fn with_last_lab(self) -> Self {
        self.with(Kind::LastLab, last_lab())
    }

    /// Also saves the session as the stored attempt at a lesson, and updates the progress file.
    pub fn with_lesson(self, id: &str) -> Self {
        self.with(Kind::Lesson, stored_lesson(id))
    }

    fn with(mut self, kind: Kind, path: Option<PathBuf>) -> Self {
        self.lacks_folder |= path.is_none() && kind != Kind::Record;
        self.targets.extend(path.map(|path| Target { kind, path, written: None, backup: None, error: None }));
        self
    }

    /// The number of inputs at the last save.
    pub fn saved_inputs(&self) -> usize {
        self.saved.as_ref().map_or(0, |marker| marker.inputs)
    }

    /// Saves if anything has changed. Call it once before the first input. Returns a warning when a file starts to fail.
    pub fn update(&mut self, session: &Session, flow: Option<&Flow>) -> Option<String> {
        let warning = self.save(session, flow);
        if warning.is_none() && self.lacks_folder && !std::mem::replace(&mut self.warned_of_folder, true) {
            return storage_warning(self.locale);
        }
        warning
    }

    fn save(&mut self, session: &Session, flow: Option<&Flow>) -> Option<String> {
        let marker = Some(SaveMarker {
            inputs: session.inputs().len(),
            last_input: session.inputs().last().cloned(),
            busy: session.terminals().iter().filter(|terminal| !terminal.is_idle()).count(),
            phase: flow.map(Flow::phase),
        });
        if self.targets.is_empty() || marker == self.saved {
            return None;
        }
        self.saved = marker;
        let is_line =
            |entry: &&Entry| matches!(&entry.input, Input::Typed { text, .. } if !["", "exit"].contains(&text.trim()));
        let lines = session.inputs().iter().filter(is_line).count();
        self.started |= *self.initial_lines.get_or_insert(lines) != lines;

        let recording = session.recording();
        let (text, mut warning) = (recording.to_text(), None);
        for target in &mut self.targets {
            let is_new = target.kind == Kind::Record && target.path.metadata().is_ok_and(|file| file.len() == 0);
            if !(self.started || is_new) || is_stream(&target.path) {
                continue;
            }
            let error = target.write(&recording, &text).err();
            if let (Some(error), None) = (&error, &target.error) {
                warning = Some(format!("Autosave failed: {} {error}", target.path.display()));
            }
            target.error = error;
            if let (Kind::Lesson, Some(flow)) = (target.kind, flow) {
                self.progress_error = save_progress(flow).err();
            }
        }
        warning
    }

    /// Saves the final state and prints backups and errors. Returns false if the `--record` file was not written.
    pub fn finish(&mut self, session: &Session, flow: Option<&Flow>) -> bool {
        self.saved = None;
        self.save(session, flow);
        if self.lacks_folder
            && let Some(warning) = storage_warning(self.locale)
        {
            errln!("swarmlab: {warning}");
        }
        self.progress_error.iter().for_each(|problem| errln!("{problem}"));
        let mut recorded = true;
        for Target { kind, path, backup, error, .. } in self.targets.drain(..) {
            if kind == Kind::Record {
                // Streams and scenario files are written only now.
                let saved = output::save(&path, &session.recording());
                recorded = output::announce(&path, saved.map(|latest| latest.or(backup)));
            } else {
                // An attempt with another seed is not lost: it is resumed from its backup when that seed is requested.
                let is_resumable = |backup: &PathBuf| {
                    read_recording(backup).is_ok_and(|old| old.start.seed != session.recording().start.seed)
                };
                let backup = backup.filter(|backup| !is_resumable(backup));
                output::announce(&path, error.map_or(Ok(backup), Err));
            }
        }
        recorded
    }
}

/// Reads the file again each time, because other terminals may be working on other lessons.
fn save_progress(flow: &Flow) -> Result<(), String> {
    let (path, mut progress) = progress()?;
    progress.note(flow);
    replace(&path, &progress.to_text()).map_err(|error| format!("{}: {}", path.display(), write_error(error)))
}
