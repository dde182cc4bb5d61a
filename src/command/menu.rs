//! The start menu of `swarmlab`, with the user's progress and saved work.

use super::saving::{self, Saver};
use super::scenarios::{self, Source};
use super::{catalogue, learn, locale, play, screen};
use crate::args::{LearnArgs, PlayArgs};
use crate::i18n::{Text, t};
use crate::lesson::progress::{Progress, State};
use crate::store::{Entry, Group, Listing, Store};
use crate::tui::config::Config;
use crate::tui::terminal::Screen;
use crate::tui::{Lab, MenuEntries, MenuItem, Sandbox, SavedItem, Welcome};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

/// The folder of local scenarios.
const SCENARIOS: &str = "scenarios";

/// Shows the start menu and runs the chosen lab. After a scenario, the menu opens again.
pub fn welcome() -> u8 {
    let Some(config) = screen::config(locale(None)) else { return 2 };
    let mut last: Option<PathBuf> = None;
    let mut student: Option<String> = None;
    loop {
        // What the user has done in a scenario is saved as a lab, so the list is read again.
        let store = saving::store(None);
        let saved = store.list(None);
        let id = student.as_deref().unwrap_or_default();
        let progress = saved.progress(saving::recorded_progress().unwrap_or_default(), Some(id));
        let mut menu = menu(&config, &progress, student.as_deref(), Some((&store, &saved)));
        if let Some(path) = &last {
            menu.select_file(path);
        }
        let Some(mut screen) = screen::open() else { return 2 };
        let path = match screen.menu(&menu) {
            Ok(Some(MenuItem::File(path))) if scenarios::is_scenario(&path) => path,
            Ok(Some(MenuItem::Student)) => {
                drop(screen);
                student = Some(learn::student::ask_for_saved_work(config.words.locale()));
                last = None;
                continue;
            }
            Ok(Some(item)) => return open(item, screen, config, student, (&store, &saved)),
            Ok(None) => return 0,
            Err(error) => return screen::terminal_error(&error),
        };
        drop(screen);
        if let ControlFlow::Break(status) = play::play_from_menu(&path) {
            return status;
        }
        last = Some(path);
    }
}

/// Runs an item of the start menu, and returns the exit status. `student` is the id that has been typed there.
fn open(item: MenuItem, screen: Screen, config: Config, student: Option<String>, saved: (&Store, &Listing)) -> u8 {
    let (store, saved) = saved;
    let (sandbox, prepare): (_, fn(&mut Lab)) = match item {
        MenuItem::Sandbox => (Sandbox::Swarm, |_| {}),
        MenuItem::Machines => (Sandbox::Machines, |_| {}),
        MenuItem::Traffic => (Sandbox::Swarm, Lab::start_first_minute),
        MenuItem::Student => unreachable!("the menu asks for the id, and opens again"),
        // These leave the alternate screen first, so that their errors stay visible.
        MenuItem::PolicyLab => {
            drop(screen);
            return policy_lab(&config);
        }
        MenuItem::Incident(level) => {
            drop(screen);
            return learn::incident::play_level(level, student);
        }
        MenuItem::Lesson(number) => {
            drop(screen);
            return learn::learn(&LearnArgs { lesson: Some(number.to_string()), student, ..LearnArgs::default() });
        }
        MenuItem::File(path) => {
            drop(screen);
            let play = || play::play(&PlayArgs { file: Some(path.clone()), ..PlayArgs::default() });
            let is_chosen = |entry: &&Entry| entry.group != Group::Labs && path == Path::new(&store.location(entry));
            return saved.versions.iter().map(|it| &it.entry).find(is_chosen).map_or_else(play, learn::reopen);
        }
    };
    screen::run(screen, sandbox.start(), config, &mut Saver::new_lab(), None, prepare).0
}

/// Offers the questions of the Policy lab, and returns to them when one is closed.
fn policy_lab(config: &Config) -> u8 {
    let mut last: Option<PathBuf> = None;
    loop {
        let Some(mut screen) = screen::open() else { return 2 };
        let chosen = screen.menu(&Welcome::questions(config, last.as_deref()));
        drop(screen);
        let path = match chosen {
            Ok(Some(MenuItem::File(path))) => path,
            Ok(Some(_)) => return welcome(),
            Ok(None) => return 0,
            Err(error) => return screen::terminal_error(&error),
        };
        if let ControlFlow::Break(status) = play::play_from_menu(&path) {
            return status;
        }
        last = Some(path);
    }
}

/// The menu as a new user sees it.
pub fn for_newcomer(config: &Config) -> Welcome {
    menu(config, &Progress::default(), None, None)
}

/// `student` is `None` until an id has been asked for. Of other students, the menu shows only the ids.
fn menu(config: &Config, progress: &Progress, student: Option<&str>, saved: Option<(&Store, &Listing)>) -> Welcome {
    let lessons = learn::titles(config.words.locale());
    let state = |id: &str| progress.lessons.get(id).map_or(State::New, |record| record.state);
    let mut rows = saved.map_or_else(Vec::new, |(_, listing)| listing.rows());
    let id = student.unwrap_or_default();
    let is_offered = |owner: &str| owner.is_empty() || owner == id;
    let students: BTreeSet<&str> = rows.iter().map(|row| row.owner.id()).filter(|owner| !owner.is_empty()).collect();
    rows.retain(|row| is_offered(row.owner.id()));
    let damaged = saved.iter().flat_map(|(_, listing)| &listing.damaged);
    let damaged: Vec<_> = damaged.filter(|it| is_offered(it.entry.owner().id())).collect();
    let lesson_of = |entry: &Entry| lessons.iter().find(|(_, id, _)| entry.group == Group::Attempts(id.clone()));
    let item = |store: &Store, entry: &Entry, description: Text| SavedItem {
        path: store.location(entry).into(),
        is_attempt: entry.group != Group::Labs,
        title: match (lesson_of(entry), &entry.summary.lesson) {
            (Some((number, _, title)), _) => format!("{number:>2} {title}"),
            (None, Some(id)) if entry.summary.title.is_empty() => id.clone(),
            (None, _) => entry.summary.title.clone(),
        },
        description,
    };
    let mut items: Vec<SavedItem> = Vec::new();
    if let Some((store, _)) = saved {
        items.extend(rows.iter().map(|row| item(store, row.latest(), store.describe_row(row))));
        items.extend(damaged.iter().map(|it| item(store, &it.entry, t!(menu_damaged, file = it.entry.name.clone()))));
    }

    // The lesson last worked on if it is not complete, and otherwise the first such lesson after it.
    let mut own_rows = rows.iter().filter(|row| row.owner.id() == id);
    let last = own_rows.find_map(|row| lesson_of(row.latest())).map_or(0, |(number, ..)| *number);
    let open = || lessons.iter().filter(|(_, id, _)| state(id) < State::Assisted).map(|(number, ..)| *number);
    let next = open().find(|number| *number >= last).or_else(|| open().next());
    let states: Vec<(usize, State)> = lessons.iter().map(|(number, id, _)| (*number, state(id))).collect();
    let local = files(Path::new(SCENARIOS), "toml");
    let own = local.iter().filter(|path| !scenarios::names().any(|name| has_name(path, name)));
    let entries = MenuEntries {
        last: items[..rows.len()].iter().find(|item| !item.is_attempt).map(|item| item.path.clone()),
        lessons: lessons.iter().map(|(number, _, title)| (*number, title.clone())).collect(),
        recordings: files(Path::new("."), "rec"),
        scenarios: own.map(|path| (path.clone(), about(path))).collect(),
    };
    let next = lessons.iter().find(|(number, ..)| Some(*number) == next);
    let next = next.map(|(number, _, title)| (*number, title.as_str()));
    let mut menu = Welcome::new(config, entries).with_demonstrations().with_incidents();
    for topic in catalogue::topics() {
        for name in topic.names {
            // A local file takes the place of the built-in scenario with its name.
            let path = local.iter().find(|path| has_name(path, name)).map_or(Path::new(name), PathBuf::as_path);
            menu.add_scenario(topic.title, path, about(path));
        }
    }
    menu.with_saved(items, damaged.len()).with_students(student, &students).with_progress(&states, next)
}

fn has_name(path: &Path, name: &str) -> bool {
    path.file_stem().is_some_and(|stem| stem == name)
}

fn about(scenario: &Path) -> String {
    Source::find(scenario).map(|source| source.about()).unwrap_or_default()
}

/// The sorted paths of a folder's files with this extension.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<PathBuf> =
        entries.filter(|path| path.extension().is_some_and(|actual| actual == extension)).collect();
    files.sort();
    files
}
