//! What chance decided there, made to be decided here: `tests/recordings/draws.txt`.
//!
//! Which slot an update takes first, which of two equal nodes gets a task, who wins an election: a real swarm draws it, and so
//! does the model, from a seed. Whoever follows a recording lets the model draw from other seeds at some moments, until it has
//! drawn what the recording shows. So a command compares equal only in a world that the model itself brings about: nothing is put
//! into it, and the comparison stays as strict as before. The moments and seeds are found by a tool, below, and kept.

use super::differences::brought;
use super::play::{Player, Topic};
use super::recording::{Item, read};
use super::tally::Tally;
use super::{TOPICS, older};
use crate::support::root;
use std::fmt::Write as _;
use std::sync::{Arc, Mutex};

/// From a moment on, in the recording's milliseconds, chance decides as with this seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Draw {
    at: i64,
    seed: u64,
}

/// Stands for the time before a recording began.
const BEFORE: i64 = -1;
/// How many worlds are tried for a beginning, and how long that is in milliseconds.
const WORLDS: u64 = 10;
const BEGINNING: i64 = 90_000;
/// How many milliseconds a search goes back, and how many seeds it tries from there.
const BACK: [(i64, u64); 3] = [(1_700, 8), (4_000, 8), (13_000, 6)];
/// Milliseconds between two moments to which it can go back, and the age at which they are forgotten.
const APART: i64 = 240;
const FORGOTTEN: i64 = 50_000;
/// Steps that it may take in one recording.
const STEPS: usize = 150_000;

/// The draws of a recording that are known.
fn known(name: &str) -> Vec<Draw> {
    let text = std::fs::read_to_string(root().join("tests/recordings/draws.txt")).expect("it is there");
    let draw = |line: &str| {
        let (at, seed) = line.strip_prefix(name)?.strip_prefix(" [")?.split_once("] ")?;
        Some(Draw {
            at: if at == "before" { BEFORE } else { at.replace('.', "").parse().ok()? },
            seed: seed.parse().ok()?,
        })
    };
    text.lines().filter_map(draw).collect()
}

/// The seed of the world in which a recording begins: that decides what was there before.
fn first(topic: &Topic) -> u64 {
    let first = known(topic.name).first().filter(|draw| draw.at == BEFORE).map(|draw| draw.seed);
    first.unwrap_or(topic.seed)
}

/// One course that things may take.
#[derive(Clone)]
struct Course {
    player: Player,
    /// The latest moment so far: the clock of a recording may go back a little.
    latest: i64,
    drawn: Vec<Draw>,
    /// Where it has been.
    past: Vec<Arc<Course>>,
}

impl Course {
    fn new(topic: &'static Topic, seed: u64, items: &[Item]) -> Self {
        let drawn = vec![Draw { at: BEFORE, seed }];
        Self { player: Player::new(topic, seed, items), latest: i64::MIN, drawn, past: Vec::new() }
    }

    /// A step on; what is to be drawn at its moment is drawn before.
    fn step(&mut self, told: &[Draw], keep: bool) {
        let clock = self.player.clock();
        if clock > self.latest {
            if keep && self.past.last().is_none_or(|last| last.player.clock() + APART <= clock) {
                self.past.retain(|past| past.latest + FORGOTTEN > clock);
                let here = Self { past: Vec::new(), ..self.clone_without_past() };
                self.past.push(Arc::new(here));
            }
            let last = self.drawn.last().map_or(BEFORE, |draw| draw.at);
            self.latest = clock;
            if let Some(draw) = told.iter().rev().find(|draw| draw.at > last && draw.at <= clock) {
                self.redraw(*draw);
            }
        }
        self.player.step();
    }

    fn clone_without_past(&self) -> Self {
        Self { player: self.player.clone(), latest: self.latest, drawn: self.drawn.clone(), past: Vec::new() }
    }

    fn redraw(&mut self, draw: Draw) {
        self.player.redraw(draw.seed);
        self.drawn.push(draw);
    }

    fn ended(mut self) -> (Tally, Vec<Draw>) {
        self.player.tally.redrawn = self.drawn.len() - 1;
        (self.player.tally, self.drawn)
    }
}

/// Plays a recording with the draws that are known.
pub fn follow(topic: &'static Topic, items: &[Item]) -> Tally {
    let told = known(topic.name);
    let mut course = Course::new(topic, first(topic), items);
    while !course.player.is_done() {
        course.step(&told, false);
    }
    course.ended().0
}

/// Plays it and, whenever it goes otherwise than there, goes back and lets chance decide anew.
fn search(topic: &'static Topic, items: &[Item]) -> (Tally, Vec<Draw>) {
    let told = known(topic.name);
    let seed = if topic.before.is_empty() || told.len() > 1 { first(topic) } else { well_begun(topic, items) };
    let mut course = Course::new(topic, seed, items);
    let (mut borne, mut steps) = (0, STEPS);
    while !course.player.is_done() {
        course.step(&told, true);
        let trouble = course.player.trouble();
        if trouble > borne && steps > 0 {
            course = better(course, borne, &mut steps);
        }
        borne = course.player.trouble();
    }
    println!("{}: {steps} steps were left", topic.name);
    course.ended()
}

/// Which world goes most like the recording at first, where something was done before it began.
fn well_begun(topic: &'static Topic, items: &[Item]) -> u64 {
    let trouble = |seed: &u64| {
        let mut course = Course::new(topic, *seed, items);
        while !course.player.is_done() && course.player.clock() < BEGINNING {
            course.step(&[], false);
        }
        course.player.trouble()
    };
    (1..=WORLDS).min_by_key(trouble).expect("there are some")
}

/// Another course to where this one is, with as little trouble as is borne already, or at least less than this one has.
fn better(course: Course, borne: usize, steps: &mut usize) -> Course {
    let (until, now) = (course.player.progress(), course.player.clock());
    let mut best = course;
    let past = best.past.clone();
    let mut seed = 0;
    let mut tried = usize::MAX;
    for (back, seeds) in BACK {
        let Some(place) = past.iter().rposition(|past| past.latest.max(past.player.clock()) <= now - back) else {
            break;
        };
        if std::mem::replace(&mut tried, place) == place {
            continue;
        }
        for _ in 0..seeds {
            seed += 1;
            let mut other = past[place].clone_without_past();
            other.past = past[..=place].to_vec();
            other.latest = other.player.clock();
            other.redraw(Draw { at: other.latest, seed });
            let most = best.player.trouble();
            while other.player.progress() < until && !other.player.is_done() && other.player.trouble() < most {
                other.step(&[], true);
                *steps = steps.saturating_sub(1);
            }
            if other.player.trouble() < most {
                best = other;
                if best.player.trouble() <= borne {
                    return best;
                }
            }
            if *steps == 0 {
                return best;
            }
        }
    }
    best
}

#[test]
#[ignore = "a tool: for when what chance decides in the model has changed; it writes tests/recordings/draws.txt"]
#[allow(clippy::disallowed_methods, reason = "whoever uses a tool says on what: RECORDING=docker/01 or nothing")]
fn draws_are_found() {
    let only = std::env::var("RECORDING").unwrap_or_default();
    let newer = TOPICS.iter().map(|topic| (topic, read(topic.recording)));
    let older = older::TOPICS
        .iter()
        .map(|older| (&older.topic, brought(older.topic.name, older.topic.recording, older.newer).items));
    let mut work: Vec<(&'static Topic, Vec<Item>)> =
        newer.chain(older).filter(|(topic, _)| topic.name.starts_with(&only)).collect();
    work.reverse();
    let work = Mutex::new(work);
    let file = root().join("tests/recordings/draws.txt");
    std::thread::scope(|scope| {
        for _ in 0..2 {
            scope.spawn(|| {
                loop {
                    let Some((topic, items)) = work.lock().expect("nobody panics").pop() else { break };
                    let (tally, draws) = search(topic, &items);
                    println!("{}", tally.line());
                    tally.write();
                    let _others = work.lock().expect("nobody panics");
                    let text = std::fs::read_to_string(&file).expect("it is there");
                    let mine = format!("{} [", topic.name);
                    let mut text: Vec<&str> = text.lines().filter(|line| !line.starts_with(&mine)).collect();
                    let mut new = String::new();
                    for Draw { at, seed } in draws {
                        let _ = match at {
                            BEFORE => writeln!(new, "{mine}before] {seed}"),
                            at => writeln!(new, "{mine}{}.{:03}] {seed}", at / 1000, at % 1000),
                        };
                    }
                    text.extend(new.lines());
                    std::fs::write(&file, text.join("\n") + "\n").expect("the tool writes it");
                }
            });
        }
    });
}
