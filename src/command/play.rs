//! The entry points of the terminal UI: `swarmlab`, `swarmlab play` and `swarmlab shot`.

use super::autosave::Autosave;
use super::input::{read_recording, read_wanted};
use super::scenarios::{self, Source};
use super::{learn, output, read_text, write};
use crate::args::{IncidentArgs, LearnArgs, PlayArgs, ShotArgs};
use crate::docker::TERMINAL;
use crate::engine::{Duration, Time, limits};
use crate::i18n::Locale;
use crate::lesson::LessonPresenter;
use crate::scenario::run::Options;
use crate::scenario::{Override, Plan};
use crate::session::Timeline;
use crate::session::path::{HistoryFile, config_file, last_copy, last_lab, replace};
use crate::tui::config::Config;
use crate::tui::keymap::{self, Action};
use crate::tui::messages::Messages;
use crate::tui::terminal::{Screen, theme};
use crate::tui::theme::Theme;
use crate::tui::{Choice, Lab, MenuEntries, MenuItem, Sandbox, Welcome, export};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};

/// Maximum size of the settings file.
const CONFIG_BYTES: u64 = 64 << 10;

/// The folder of local scenarios.
const SCENARIOS: &str = "scenarios";

/// Whether stdin and stdout are a terminal that can show the UI.
pub fn is_tui_available() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal() && !super::is_dumb_terminal()
}

/// Loads the user's settings, printing any errors.
fn config(theme: Theme) -> Option<Config> {
    let words = Messages::for_locale(learn::locale(None));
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

/// Shows the start menu and runs the chosen lab.
pub fn welcome() -> u8 {
    let Some(config) = config(theme()) else { return 2 };
    let mut screen = match Screen::open() {
        Ok(screen) => screen,
        Err(error) => return terminal_error(&error),
    };
    let choice = match screen.menu(&Welcome::new(&config, menu_entries()).with_incidents()) {
        Ok(Some(MenuItem::Open(choice))) => choice,
        Ok(Some(MenuItem::PolicyLab)) => return policy_lab(screen, config),
        Ok(Some(MenuItem::Incident(level))) => {
            drop(screen);
            return learn::incident::incident(&IncidentArgs { level: Some(level), ..IncidentArgs::default() });
        }
        Ok(_) => return 0,
        Err(error) => return terminal_error(&error),
    };
    let timeline = match &choice {
        Choice::Sandbox => Some((Sandbox::Swarm.start(), Commentary::None)),
        Choice::Machines => Some((Sandbox::Machines.start(), Commentary::None)),
        Choice::Lesson(number) => {
            drop(screen);
            return learn::learn(&LearnArgs { lesson: Some(number.to_string()), ..LearnArgs::default() });
        }
        Choice::File(path) => {
            // Leave the alternate screen, so that any errors in the file stay visible.
            drop(screen);
            let timeline = open(path, None, &[], learn::locale(None));
            match Screen::open() {
                Ok(again) if timeline.is_some() => screen = again,
                Ok(_) => return 2,
                Err(error) => return terminal_error(&error),
            }
            timeline
        }
    };
    timeline.map_or(2, |(timeline, commentary)| show(screen, timeline, commentary, config))
}

/// Opens the Scheduler view on six nodes in three zones.
fn policy_lab(screen: Screen, config: Config) -> u8 {
    let (history, typed) = HistoryFile::open();
    let mut lab = Lab::new(Sandbox::Zones.start(), config, typed);
    lab.start_policy_lab();
    interact(screen, &mut lab, &history, Autosave::default().with_last_lab(), None)
}

/// The start menu's entries other than new labs.
fn menu_entries() -> MenuEntries {
    let about = |path: PathBuf| {
        let about = Source::find(&path).map(|source| source.about()).unwrap_or_default();
        (path, about)
    };
    let local = files(Path::new(SCENARIOS), "toml");
    let is_local = |name: &&str| local.iter().any(|path| path.file_stem().is_some_and(|stem| stem == *name));
    let built_in = scenarios::names().filter(|name| !is_local(name)).map(PathBuf::from);
    MenuEntries {
        last: last_lab().filter(|path| path.exists()),
        lessons: learn::titles(),
        recordings: files(Path::new("."), "rec"),
        scenarios: local.iter().cloned().chain(built_in).map(about).collect(),
    }
}

/// Runs a sandbox in line mode.
pub fn plain() -> u8 {
    super::shell::plain(Sandbox::Swarm.start())
}

/// Opens a scenario or recording in the terminal UI.
pub fn play(args: &PlayArgs) -> u8 {
    let Some((mut timeline, commentary)) = open(&args.file, args.seed, &args.overrides.set, learn::locale(None)) else {
        return 2;
    };
    if !go_to(&mut timeline, args.at) {
        return 2;
    }
    if args.plain {
        return super::shell::plain(timeline);
    }
    if !is_tui_available() {
        errln!("swarmlab: the terminal UI needs an interactive terminal; use --plain for line mode");
        return 2;
    }
    let Some(mut config) = config(theme()) else { return 2 };
    config.theme.palette = args.theme.unwrap_or(config.theme.palette);
    match Screen::open() {
        Ok(_screen) if args.panic => panic!("panic requested by --panic"),
        Ok(screen) => show(screen, timeline, commentary, config),
        Err(error) => terminal_error(&error),
    }
}

/// Renders the terminal UI to a file or to stdout.
pub fn shot(args: &ShotArgs) -> u8 {
    let format =
        args.out.as_ref().and_then(|path| path.extension()).map(|format| format.to_string_lossy().into_owned());
    if let Some(format) = format.filter(|format| !["svg", "ans", "cast", "txt"].contains(&format.as_str())) {
        errln!("swarmlab: unsupported output format .{format}; use .svg, .ans, .cast or .txt");
        return 2;
    }
    if !output::check_reports(&[&args.out], args.file.as_slice()) {
        return 2;
    }
    let theme = Theme { palette: args.theme.unwrap_or_default(), ..Theme::default() };
    let locale = args.lang.unwrap_or_default();
    let config = Config { theme, words: Messages::for_locale(locale), ..Config::default() };
    let area = Rect { x: 0, y: 0, width: args.size.0, height: args.size.1 };
    let Some(file) = &args.file else {
        let mut buffer = Buffer::empty(area);
        Welcome::new(&config, MenuEntries { last: None, ..menu_entries() }).with_incidents().draw(&mut buffer);
        return write_screenshot(args, &buffer);
    };
    let Some((mut timeline, commentary)) = open(file, args.seed, &[], locale) else { return 2 };
    timeline.seek_present();
    if !go_to(&mut timeline, args.at) {
        return 2;
    }
    let mut lab = Lab::new(timeline, config, Vec::new());
    lab.resize(args.size.0, args.size.1);
    commentary.add_to(&mut lab);
    lab.act(Action::Back);
    for name in args.keys.split_whitespace() {
        match keymap::key(name) {
            Some(key) => drop(lab.key(&key)),
            None => {
                errln!("--keys: unknown key `{name}`; use names such as 2, down, enter or ctrl-l");
                return 2;
            }
        }
    }
    if let Some(path) = args.out.as_ref().filter(|path| path.extension().is_some_and(|actual| actual == "cast")) {
        let until = args.until.map(|until| Time::ZERO + until);
        let span = until.unwrap_or(lab.timeline().present().world().now()) - lab.timeline().now();
        if span > limits::MAX_CAST_DURATION * i64::from(args.speed) {
            let limit = limits::MAX_CAST_DURATION.as_secs();
            errln!("an asciinema recording is limited to {limit} s of playback; raise --speed or lower --until");
            return 2;
        }
        return if write(path, &export::asciicast(&mut lab, area, until, args.speed)) { 0 } else { 2 };
    }
    let mut buffer = Buffer::empty(area);
    lab.show(&mut buffer);
    write_screenshot(args, &buffer)
}

/// Writes a screenshot in the format of the output file's extension.
fn write_screenshot(args: &ShotArgs, buffer: &Buffer) -> u8 {
    let Some(path) = &args.out else {
        out!("{}", export::text(buffer));
        return 0;
    };
    let drawn = match path.extension().and_then(|extension| extension.to_str()) {
        Some("svg") => export::svg(buffer, args.light),
        Some("ans") => export::ansi(buffer),
        _ => export::text(buffer),
    };
    if write(path, &drawn) { 0 } else { 2 }
}

/// Seeks to `--at`, if given. On failure, prints an error and returns false.
fn go_to(timeline: &mut Timeline, at: Option<Duration>) -> bool {
    let Some(at) = at else { return true };
    if timeline.is_restricted() {
        errln!("--at cannot rewind an incident that has not been submitted");
        return false;
    }
    let (at, end) = (Time::ZERO + at, timeline.present().world().now());
    if at > end {
        errln!("--at {at} is past the end of the run ({end})");
        return false;
    }
    let result = timeline.seek(at);
    if let Err(error) = &result {
        errln!("swarmlab: {error}");
    }
    result.is_ok()
}

fn terminal_error(error: &std::io::Error) -> u8 {
    errln!("swarmlab: cannot use the terminal: {error}");
    2
}

/// The sorted paths of a folder's files with this extension.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<PathBuf> =
        entries.filter(|path| path.extension().is_some_and(|actual| actual == extension)).collect();
    files.sort();
    files
}

/// The text that accompanies a run.
enum Commentary {
    None,
    Lesson(Box<LessonPresenter>),
    Scenario(Box<Plan>),
}

impl Commentary {
    fn add_to(self, lab: &mut Lab) {
        match self {
            Self::None => {}
            Self::Lesson(presenter) => lab.watch(*presenter),
            Self::Scenario(plan) => lab.narrate(&plan),
        }
    }
}

/// Loads a scenario or recording, with its lesson if it has one. On failure, prints an error and returns `None`.
fn open(path: &Path, seed: Option<u64>, overrides: &[Override], locale: Locale) -> Option<(Timeline, Commentary)> {
    let scenario = super::is_scenario(path);
    let plan = if scenario { Some(scenarios::load_with(path, overrides)?) } else { None };
    let recording = if let Some(plan) = &plan {
        plan.run(&Options { seed, ..Options::default() }).session.recording()
    } else if !overrides.is_empty() {
        errln!("--set applies only to scenarios");
        return None;
    } else if seed.is_some() {
        errln!("--seed applies only to scenarios: a recording has a fixed seed");
        return None;
    } else {
        match read_recording(path) {
            Ok(recording) => recording,
            Err(problem) => {
                errln!("{}: {problem}", path.display());
                return None;
            }
        }
    };
    if let Some((timeline, presenter)) = learn::recorded(&recording, locale) {
        return Some((timeline, Commentary::Lesson(presenter.into())));
    }
    match Timeline::replay(&recording) {
        Ok((mut timeline, warning)) => {
            if let Some(warning) = warning {
                errln!("swarmlab: {warning}");
            }
            if scenario {
                // Start a scenario's playback at the beginning.
                timeline.seek(Time::ZERO).ok()?;
            }
            Some((timeline, plan.map_or(Commentary::None, |plan| Commentary::Scenario(plan.into()))))
        }
        Err(error) => {
            errln!("{}: {error}", path.display());
            None
        }
    }
}

/// Runs a lesson in the terminal UI, as a presentation if `notes` names the file for the presenter's notes. Returns the exit
/// status and the final state of the lesson, or `None` if the UI cannot start.
pub fn teach(
    timeline: Timeline,
    presenter: LessonPresenter,
    locale: Locale,
    notes: Option<&Path>,
    autosave: Autosave,
) -> Option<(u8, LessonPresenter)> {
    let config = Config { words: Messages::for_locale(locale), ..config(theme())? };
    let screen = Screen::open().map_err(|error| terminal_error(&error)).ok()?;
    let (history, typed) = HistoryFile::open();
    let mut lab = Lab::new(timeline, config, typed);
    if notes.is_some() {
        lab.present(presenter)
    } else {
        lab.teach(presenter)
    }
    let status = interact(screen, &mut lab, &history, autosave, notes);
    Some((status, lab.take_lesson()?))
}

/// Runs a sandbox, a scenario or a recording in the terminal UI.
fn show(screen: Screen, timeline: Timeline, commentary: Commentary, config: Config) -> u8 {
    let (history, typed) = HistoryFile::open();
    let mut lab = Lab::new(timeline, config, typed);
    commentary.add_to(&mut lab);
    interact(screen, &mut lab, &history, Autosave::default().with_last_lab(), None)
}

/// Runs the UI until the user leaves, and returns the exit status.
fn interact(
    mut screen: Screen,
    lab: &mut Lab,
    history: &HistoryFile,
    mut autosave: Autosave,
    notes: Option<&Path>,
) -> u8 {
    let mut shown_note = None;
    let mut sync_files = |lab: &mut Lab| {
        perform_file_io(lab);
        lab.take_typed().iter().for_each(|line| history.add(line));
        autosave.locale = lab.timeline().locale();
        if let Some(warning) =
            autosave.update(lab.timeline().present(), lab.lesson().map(|presenter| &presenter.guide.flow))
        {
            lab.say(warning);
        }
        let note = notes.and_then(|_| lab.lesson_note());
        if let (Some(path), true) = (notes, note != shown_note) {
            // The presentation continues without notes if they cannot be written.
            let _ = replace(path, note.as_deref().unwrap_or_default());
            shown_note = note;
        }
    };
    sync_files(lab);
    let ended = screen.run(lab, &mut sync_files);
    sync_files(lab);
    drop(screen);
    let saved = autosave.finish(lab.timeline().present(), lab.lesson().map(|presenter| &presenter.guide.flow));
    match ended {
        Ok(_) if !saved => 2,
        Ok(signal) => signal.map_or(0, |signal| 128 + signal),
        Err(error) => terminal_error(&error),
    }
}

/// Performs the file I/O that the lab has requested.
fn perform_file_io(lab: &mut Lab) {
    if let Some(text) = lab.take_copied()
        && let Some(path) = last_copy()
    {
        // Only a fallback for terminals without clipboard access.
        let _ = replace(&path, &text);
    }
    for (file, text) in lab.take_files() {
        if let Err(problem) = output::write_report(Path::new(&file), &text) {
            lab.report_save(&file, Err(problem));
        }
    }
    for file in lab.timeline_mut().take_saves() {
        match output::save(Path::new(&file), &lab.timeline().recording()) {
            Ok(Some(backup)) => lab.say(format!("Saved {file} (previous content: {})", backup.display())),
            written => lab.report_save(&file, written.map(drop)),
        }
    }
    let timeline = lab.timeline_mut();
    timeline.suggest_put(|path| Path::new(path).exists());
    for want in timeline.present().file_requests() {
        if want.local != TERMINAL {
            let content = read_wanted(timeline.present(), &want);
            timeline.supply_input(want.terminal, content.map(Into::into));
        }
    }
}
