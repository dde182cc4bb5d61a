//! Runs a lab in the terminal UI, and performs the file I/O that it asks for.

use super::input::{read_score, read_wanted};
use super::saving::{Saver, Written};
use super::{output, read_text};
use crate::docker::TERMINAL;
use crate::i18n::Locale;
use crate::lesson::LessonPresenter;
use crate::session::mistakes::not_run;
use crate::session::path::{HistoryFile, config_file, last_copy, replace};
use crate::session::{Recording, Timeline};
use crate::tui::Lab;
use crate::tui::config::Config;
use crate::tui::messages::Messages;
use crate::tui::terminal::{Screen, theme};
use std::io::IsTerminal;
use std::path::{Path, PathBuf};

/// Maximum size of the settings file.
const CONFIG_BYTES: u64 = 64 << 10;

/// Whether stdin and stdout are a terminal that can show the UI.
pub fn is_available() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal() && !super::is_dumb_terminal()
}

/// Loads the user's settings, printing any errors.
pub fn config(locale: Locale) -> Option<Config> {
    let (theme, words) = (theme(), Messages::for_locale(locale));
    let Some(path) = config_file().filter(|path| path.exists()) else {
        return Some(Config { theme, words, ..Config::default() });
    };
    let text = read_text(&path, CONFIG_BYTES).map_err(|problem| vec![problem]);
    match text.and_then(|text| Config::parse(&text, theme)) {
        Ok(config) => Some(Config { words, ..config }),
        Err(problems) => {
            problems.iter().for_each(|problem| errln!("{}: {problem}", path.display()));
            None
        }
    }
}

pub fn terminal_error(error: &std::io::Error) -> u8 {
    errln!("swarmlab: cannot use the terminal: {error}");
    2
}

/// Switches the terminal to the UI, or prints why it cannot.
pub fn open() -> Option<Screen> {
    Screen::open().map_err(|error| terminal_error(&error)).ok()
}

/// Runs a lesson, as a presentation if `notes` names the file for the presenter's notes. Returns the exit status and the
/// final state of the lesson, or `None` if the UI cannot start.
pub fn teach(
    timeline: Timeline,
    presenter: LessonPresenter,
    notes: Option<&Path>,
    saver: &mut Saver,
) -> Option<(u8, LessonPresenter)> {
    let config = config(presenter.locale())?;
    let prepare = |lab: &mut Lab| if notes.is_some() { lab.present(presenter) } else { lab.teach(presenter) };
    let (status, mut lab) = run(open()?, timeline, config, saver, notes, prepare);
    Some((status, lab.take_lesson()?))
}

/// Runs the UI until the user leaves. Returns the exit status and the final state of the lab.
pub fn run(
    mut screen: Screen,
    timeline: Timeline,
    config: Config,
    saver: &mut Saver,
    notes: Option<&Path>,
    prepare: impl FnOnce(&mut Lab),
) -> (u8, Lab) {
    let (history, typed) = HistoryFile::open(&saver.autosave.history_name(""));
    let mut lab = Lab::new(timeline, config, typed);
    lab.read_scores_with(read_score);
    prepare(&mut lab);
    let mut shown_note = None;
    let mut sync_files = |lab: &mut Lab| {
        perform_file_io(lab, saver);
        lab.take_typed().iter().for_each(|line| history.add(line));
        let autosave = &mut saver.autosave;
        if let Some((timeline, presenter)) = lab.attempt_mut() {
            autosave.poll_marks(timeline, presenter);
        }
        autosave.update(lab.timeline().present(), lab.lesson());
        lab.set_save_warning(autosave.failure());
        lab.set_submission(lab.lesson().filter(|_| notes.is_none()).and_then(|lesson| autosave.submission(lesson)));
        autosave.take_notices().into_iter().for_each(|notice| lab.print_notice(&notice.text()));
        let note = notes.and_then(|_| lab.lesson_note());
        if let (Some(path), true) = (notes, note != shown_note) {
            // The presentation continues without notes if they cannot be written.
            let _ = replace(path, note.as_deref().unwrap_or_default());
            shown_note = note;
        }
    };
    sync_files(&mut lab);
    let ended = screen.run(&mut lab, &mut sync_files);
    sync_files(&mut lab);
    drop(screen);
    for line in lab.take_queue() {
        errln!("swarmlab: {}", not_run(&line).render(lab.timeline().locale()));
    }
    let saved = saver.finish(lab.timeline().present(), lab.lesson(), lab.timeline().locale());
    let status = match ended {
        Ok(_) if !saved => 2,
        Ok(signal) => signal.map_or(0, |signal| 128 + signal),
        Err(error) => terminal_error(&error),
    };
    (status, lab)
}

/// Performs the file I/O that the lab has requested.
fn perform_file_io(lab: &mut Lab, saver: &Saver) {
    if let Some(text) = lab.take_copied()
        && let Some(path) = last_copy()
    {
        // Only a fallback for terminals without clipboard access.
        let _ = output::replace_guarded(&path, &text, true);
    }
    for (file, text) in lab.take_files() {
        if let Ok(recording) = Recording::parse(&text) {
            report_save(lab, &file, output::save(Path::new(&file), &recording));
            continue;
        }
        super::masking::add_usage(&lab.timeline().present().usage());
        match output::write_picture(Path::new(&file), &text, &lab.timeline().recording().confidential_parts()) {
            Ok((_, warning)) => warning.iter().for_each(|text| lab.print_notice(text)),
            Err(problem) => lab.report_save(&file, Err(problem)),
        }
    }
    for export in lab.timeline_mut().take_exports() {
        report_save(lab, &export.local, output::export(&export));
    }
    for file in lab.timeline_mut().take_saves() {
        let written = saver.save(Path::new(&file), lab.timeline().present(), lab.lesson());
        if let Ok(Written { result, warning, notices, .. }) = &written {
            result.iter().chain(warning).chain(notices).for_each(|text| lab.print_notice(text));
        }
        report_save(lab, &file, written.map(|written| written.backup));
    }
    let timeline = lab.timeline_mut();
    timeline.suggest_put(|path| Path::new(path).exists());
    let mut notes = Vec::new();
    for want in timeline.present().file_requests() {
        if want.local != TERMINAL {
            let content = read_wanted(timeline.present(), &want, |note| notes.push(note.clone()));
            timeline.supply_input(want.terminal, content.map(Into::into));
        }
    }
    notes.iter().for_each(|note| lab.print_notice(note));
}

fn report_save(lab: &mut Lab, file: &str, backup: Result<Option<PathBuf>, String>) {
    match backup {
        Ok(Some(backup)) => lab.say(format!("Saved {file} (previous content: {})", backup.display())),
        written => lab.report_save(file, written.map(drop)),
    }
}
