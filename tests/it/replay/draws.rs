//! Reseeds the model during a replay so that its random choices match the recording. The seeds are in
//! `tests/recordings/draws.txt`.
//!
//! Update order, scheduling ties and elections are random in both Swarm and the model. An ignored test searches for
//! seeds that reproduce the recorded choices. Only the seed changes: no state is injected, and the comparison is as
//! strict as without reseeding.

use super::differences::brought;
use super::play::{Player, Topic};
use super::recording::{Item, read};
use super::tally::Tally;
use super::{TOPICS, older};
use crate::support::root;
use std::fmt::Write as _;
use std::sync::{Arc, Mutex};

/// Reseeds the model at a time of the recording, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Draw {
    at: i64,
    seed: u64,
}

/// The time of the initial seed.
const BEFORE: i64 = -1;
/// How many initial seeds to try, and for how many milliseconds each.
const WORLDS: u64 = 10;
const BEGINNING: i64 = 90_000;
/// Backtracking attempts: milliseconds to go back, and seeds to try from there.
const BACK: [(i64, u64); 3] = [(1_700, 8), (4_000, 8), (13_000, 6)];
/// The minimum interval between checkpoints and their maximum age, in milliseconds.
const APART: i64 = 240;
const FORGOTTEN: i64 = 50_000;
/// The search budget for one recording, in steps.
const STEPS: usize = 150_000;

/// Loads the stored reseeds of a recording.
fn known(name: &str) -> Vec<Draw> {
    let text = std::fs::read_to_string(root().join("tests/recordings/draws.txt")).expect("draws.txt exists");
    let draw = |line: &str| {
        let (at, seed) = line.strip_prefix(name)?.strip_prefix(" [")?.split_once("] ")?;
        Some(Draw {
            at: if at == "before" { BEFORE } else { at.replace('.', "").parse().ok()? },
            seed: seed.parse().ok()?,
        })
    };
    text.lines().filter_map(draw).collect()
}

/// The initial seed, which determines the state before the recording starts.
fn first(topic: &Topic) -> u64 {
    let first = known(topic.name).first().filter(|draw| draw.at == BEFORE).map(|draw| draw.seed);
    first.unwrap_or(topic.seed)
}

/// A replay in progress, with its reseeds so far.
#[derive(Clone)]
struct Course {
    player: Player,
    /// The latest time reached. A recording's clock can move back slightly.
    latest: i64,
    drawn: Vec<Draw>,
    /// Earlier states to backtrack to.
    past: Vec<Arc<Course>>,
}

impl Course {
    fn new(topic: &'static Topic, seed: u64, items: &[Item]) -> Self {
        let drawn = vec![Draw { at: BEFORE, seed }];
        Self { player: Player::new(topic, seed, items), latest: i64::MIN, drawn, past: Vec::new() }
    }

    /// Applies any reseed that is due and advances one step. `keep` enables checkpoints.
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

/// Replays a recording with its stored reseeds.
pub fn follow(topic: &'static Topic, items: &[Item]) -> Tally {
    let told = known(topic.name);
    let mut course = Course::new(topic, first(topic), items);
    while !course.player.is_done() {
        course.step(&told, false);
    }
    course.ended().0
}

/// Replays a recording, backtracking and reseeding whenever it diverges.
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

/// Chooses the initial seed with the fewest early mismatches, for recordings that have setup commands.
fn well_begun(topic: &'static Topic, items: &[Item]) -> u64 {
    let trouble = |seed: &u64| {
        let mut course = Course::new(topic, *seed, items);
        while !course.player.is_done() && course.player.clock() < BEGINNING {
            course.step(&[], false);
        }
        course.player.trouble()
    };
    (1..=WORLDS).min_by_key(trouble).expect("at least one seed")
}

/// Searches for a replay that reaches the same point with fewer mismatches. Stops once there are at most `borne`.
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
#[ignore = "rewrites tests/recordings/draws.txt; run it when the model's random choices change"]
#[allow(clippy::disallowed_methods, reason = "RECORDING=docker/01 selects one recording")]
fn search_for_reseeds() {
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
                    let Some((topic, items)) = work.lock().expect("the lock is not poisoned").pop() else { break };
                    let (tally, draws) = search(topic, &items);
                    println!("{}", tally.line());
                    tally.write();
                    let _others = work.lock().expect("the lock is not poisoned");
                    let text = std::fs::read_to_string(&file).expect("draws.txt exists");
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
