//! `swarmlab play` and `swarmlab --plain`: open a scenario, a recording or a sandbox.

use super::input::read_recording;
use super::output::shell_word;
use super::saving::{self, Saver};
use super::{learn, locale, project, scenarios, screen, shell};
use crate::args::{ClusterArgs, PlayArgs, PresentArgs};
use crate::engine::{Duration, Time};
use crate::i18n::{Locale, Text, t};
use crate::lesson::{Claim, LessonPresenter};
use crate::scenario::{Override, Scenario};
use crate::session::{Recording, Timeline};
use crate::store::{Entry, Group};
use crate::tui::{Lab, questions};
use std::ops::ControlFlow;
use std::path::Path;

/// Runs a new lab, in line mode if `plain` is set or the terminal cannot show the UI.
pub fn sandbox(args: &ClusterArgs, plain: bool, record: Option<&Path>) -> u8 {
    let started = args.world_config().and_then(|config| project::start(&config, &args.share));
    let Ok((session, notes)) = started.map_err(|problem| errln!("{problem}")) else { return 2 };
    let timeline = Timeline::new(session);
    let Some(mut saver) = Saver::new_lab().with_shares(&args.share).recording_to(record) else { return 2 };
    if plain || !screen::is_available() {
        project::print_notes(&notes);
        return shell::plain(timeline, &mut saver);
    }
    let Some(config) = screen::config(locale(None)) else { return 2 };
    let Some(terminal) = screen::open() else { return 2 };
    let prepare = |lab: &mut Lab| notes.iter().for_each(|note| lab.print_notice(note));
    screen::run(terminal, timeline, config, &mut saver, None, prepare).0
}

/// Opens a scenario or recording in the terminal UI.
pub fn play(args: &PlayArgs) -> u8 {
    play_in(args, locale(None))
}

/// Presents a built-in scenario or a scenario file. Returns `None` if `name` is neither.
pub fn present(name: &str, args: &PresentArgs) -> Option<u8> {
    let is_file = name.ends_with(".toml") && !name.ends_with("lesson.toml");
    let play =
        PlayArgs { file: Some(name.into()), seed: args.seed, record: args.record.clone(), ..PlayArgs::default() };
    (is_file || scenarios::names().any(|known| known == name)).then(|| play_in(&play, locale(args.lang)))
}

/// Like [`play`], in this language.
fn play_in(args: &PlayArgs, locale: Locale) -> u8 {
    let Some(path) = &args.file else { return list(locale) };
    run(args, path, locale).map_or(2, |ending| ending.status)
}

/// Plays a scenario that a menu has offered. Breaks with the exit status if that menu must not open again, because it
/// would cover an error or the news that work is not saved.
pub fn play_from_menu(path: &Path) -> ControlFlow<u8> {
    match run(&PlayArgs::default(), path, locale(None)) {
        Some(Ending { status: 0, is_unsaved: false }) => ControlFlow::Continue(()),
        Some(Ending { status, .. }) => ControlFlow::Break(status),
        None => ControlFlow::Break(2),
    }
}

/// How a lab has ended.
struct Ending {
    status: u8,
    is_unsaved: bool,
}

impl Ending {
    fn new(status: u8, saver: &Saver) -> Self {
        Self { status, is_unsaved: saver.autosave.is_unsaved() }
    }
}

/// Runs a scenario or recording. If it cannot be opened, prints an error and returns `None`.
fn run(args: &PlayArgs, path: &Path, locale: Locale) -> Option<Ending> {
    let Loaded { mut timeline, mut commentary, recording } = open(path, args.seed, &args.overrides.set, locale)?;
    if !args.plain && !screen::is_available() {
        errln!("swarmlab: the terminal UI needs an interactive terminal; use --plain for line mode");
        return None;
    }
    if let Some((_, claim)) = Claim::of(&recording)
        && (args.record.is_some() || !args.share.is_empty())
    {
        let command = if recording.hidden_inputs() > 0 {
            "incident".to_owned()
        } else {
            format!("learn {}", shell_word(&claim.id))
        };
        errln!("swarmlab: {}", t!(play_is_attempt, file = shell_word(&path.to_string_lossy()), command).render(locale));
        return None;
    }
    let opened = timeline.recording();
    let notes = project::resume(&mut timeline, path, &args.share, args.replace_share);
    let notes = notes.map_err(|problem| errln!("{problem}")).ok()?;
    // Line mode leaves a lesson out, so what is typed there does not continue the attempt.
    let (mut autosave, presenter) = match &mut commentary {
        Commentary::Lesson(presenter) if !args.plain => (learn::autosave_of(&recording, path), Some(&mut **presenter)),
        _ => (saving::store(None).open_file_as_lab(path), None),
    };
    autosave.reopen(&mut timeline, presenter);
    let mut saver = Saver::from(autosave).with_shares(&args.share).recording_to(args.record.as_deref())?;
    saver.set_origin(path, opened);
    if !go_to(&mut timeline, args.at) {
        return None;
    }
    if args.plain {
        project::print_notes(&notes);
        let status = shell::plain(timeline, &mut saver);
        return Some(Ending::new(status, &saver));
    }
    let mut config = screen::config(locale)?;
    config.theme.palette = args.theme.unwrap_or(config.theme.palette);
    let screen = screen::open()?;
    assert!(!args.panic, "panic requested by --panic");
    let (status, lab) = screen::run(screen, timeline, config, &mut saver, None, |lab| {
        commentary.add_to(lab);
        notes.iter().for_each(|note| lab.print_notice(note));
        args.finding.iter().for_each(|finding| lab.show_finding(finding));
    });
    if let Some(presenter) = lab.lesson().filter(|_| saver.autosave.is_attempt()) {
        learn::say_farewell(&saver, presenter, &recording, None);
    }
    Some(Ending::new(status, &saver))
}

/// Prints the path of each saved lab, with its last command and its age.
fn list(locale: Locale) -> u8 {
    let store = saving::store(None);
    let row = |entry: &Entry| vec![Text::Verbatim(store.location(entry)), store.describe(entry)];
    let labs = store.list(Some(&Group::Labs));
    saving::report_damage(&labs, locale);
    if labs.versions.is_empty() {
        errln!("no saved labs; {}", super::catalogue::WHERE_LISTED);
    }
    out!("{}", Text::table(labs.versions.iter().map(|lab| row(&lab.entry)).collect()).render(locale));
    0
}

/// Seeks to `--at`, if given. On failure, prints an error and returns false.
pub fn go_to(timeline: &mut Timeline, at: Option<Duration>) -> bool {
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

/// The text that accompanies a run.
pub enum Commentary {
    None,
    Lesson(Box<LessonPresenter>),
    Scenario(Box<Scenario>),
}

impl Commentary {
    pub fn add_to(self, lab: &mut Lab) {
        match self {
            Self::None => {}
            Self::Lesson(presenter) => lab.watch(*presenter),
            Self::Scenario(plan) => lab.narrate_plan(&plan),
        }
    }
}

/// A replayed scenario or recording.
pub struct Loaded {
    pub timeline: Timeline,
    pub commentary: Commentary,
    /// As it was read. That of the timeline differs if another model has made it.
    recording: Recording,
}

/// Loads a scenario or recording, with its lesson if it has one. On failure, prints an error and returns `None`.
pub fn open(path: &Path, seed: Option<u64>, overrides: &[Override], locale: Locale) -> Option<Loaded> {
    let scenario = super::is_scenario(path);
    let plan = if scenario { Some(scenarios::load_with(path, overrides)?) } else { None };
    let recording = if let Some(plan) = &plan {
        questions::record(plan, seed)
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
        return Some(Loaded { timeline, commentary: Commentary::Lesson(presenter.into()), recording });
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
            let commentary = plan.map_or(Commentary::None, |plan| Commentary::Scenario(plan.into()));
            Some(Loaded { timeline, commentary, recording })
        }
        Err(error) => {
            errln!("{}: {error}", path.display());
            None
        }
    }
}
