//! Reseeds the model during a replay so that its random choices match the recording. The seeds are in
//! `tests/recordings/draws.txt`.
//!
//! Update order, scheduling ties and elections are random in both Swarm and the model. A search finds
//! seeds that reproduce the recorded choices. Only the seed changes: no state is injected, and the comparison is as
//! strict as without reseeding.

use super::player::{Player, RecordedSession};
use super::recording::Item;
use super::tally::Tally;
use crate::support::root;
use std::fmt::Write as _;
use std::sync::{Arc, Mutex};

/// Reseeds the model at a time of the recording, in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Reseed {
    at: i64,
    seed: u64,
}

/// The time of the initial seed.
const INITIAL_SEED_TIME: i64 = -1;
/// How many initial seeds to try, and for how many milliseconds each.
const INITIAL_SEEDS: u64 = 10;
const TRIAL_MILLIS: i64 = 90_000;
/// Backtracking attempts: milliseconds to go back, and seeds to try from there.
const BACKTRACKS: [(i64, u64); 3] = [(1_700, 8), (4_000, 8), (13_000, 6)];
/// The minimum interval between checkpoints and their maximum age, in milliseconds.
const CHECKPOINT_INTERVAL: i64 = 240;
const CHECKPOINT_MAX_AGE: i64 = 50_000;
/// The search budget for one recording, in steps.
const MAX_STEPS: usize = 150_000;

/// Guards `draws.txt`, because recordings are searched in parallel.
static DRAWS_LOCK: Mutex<()> = Mutex::new(());

/// Loads the stored reseeds of a recording.
fn stored_reseeds(name: &str) -> Vec<Reseed> {
    let _lock = DRAWS_LOCK.lock().expect("the lock is not poisoned");
    let text = std::fs::read_to_string(root().join("tests/recordings/draws.txt")).expect("draws.txt exists");
    let reseed = |line: &str| {
        let (at, seed) = line.strip_prefix(name)?.strip_prefix(" [")?.split_once("] ")?;
        Some(Reseed {
            at: if at == "before" { INITIAL_SEED_TIME } else { at.replace('.', "").parse().ok()? },
            seed: seed.parse().ok()?,
        })
    };
    text.lines().filter_map(reseed).collect()
}

/// The initial seed, which determines the state before the recording starts.
fn initial_seed(session: &RecordedSession) -> u64 {
    let stored =
        stored_reseeds(session.name).first().filter(|reseed| reseed.at == INITIAL_SEED_TIME).map(|reseed| reseed.seed);
    stored.unwrap_or(session.seed)
}

/// A replay in progress, with its reseeds so far.
#[derive(Clone)]
struct Attempt {
    player: Player,
    /// The latest time reached. A recording's clock can move back slightly.
    latest: i64,
    reseeds: Vec<Reseed>,
    /// Earlier states to backtrack to.
    checkpoints: Vec<Arc<Attempt>>,
}

impl Attempt {
    fn new(session: &'static RecordedSession, seed: u64, items: &[Item]) -> Self {
        let reseeds = vec![Reseed { at: INITIAL_SEED_TIME, seed }];
        Self { player: Player::new(session, seed, items), latest: i64::MIN, reseeds, checkpoints: Vec::new() }
    }

    /// Applies any reseed that is due and advances one step. `keep` enables checkpoints.
    fn step(&mut self, stored: &[Reseed], keep: bool) {
        let clock = self.player.clock();
        if clock > self.latest {
            if keep && self.checkpoints.last().is_none_or(|last| last.player.clock() + CHECKPOINT_INTERVAL <= clock) {
                self.checkpoints.retain(|checkpoint| checkpoint.latest + CHECKPOINT_MAX_AGE > clock);
                let snapshot = Self { checkpoints: Vec::new(), ..self.clone_without_checkpoints() };
                self.checkpoints.push(Arc::new(snapshot));
            }
            let last = self.reseeds.last().map_or(INITIAL_SEED_TIME, |reseed| reseed.at);
            self.latest = clock;
            if let Some(reseed) = stored.iter().rev().find(|reseed| reseed.at > last && reseed.at <= clock) {
                self.reseed(*reseed);
            }
        }
        self.player.step();
    }

    fn clone_without_checkpoints(&self) -> Self {
        Self {
            player: self.player.clone(),
            latest: self.latest,
            reseeds: self.reseeds.clone(),
            checkpoints: Vec::new(),
        }
    }

    fn reseed(&mut self, reseed: Reseed) {
        self.player.reseed(reseed.seed);
        self.reseeds.push(reseed);
    }

    fn finish(mut self) -> (Tally, Vec<Reseed>) {
        self.player.tally.reseeds = self.reseeds.len() - 1;
        (self.player.tally, self.reseeds)
    }
}

/// Replays a recording with its stored reseeds. It first searches for new ones if its name starts with
/// `SWARMLAB_UPDATE_DRAWS`.
pub fn replay(session: &'static RecordedSession, items: &[Item]) -> Tally {
    if let Some(prefix) = std::env::var_os("SWARMLAB_UPDATE_DRAWS")
        && session.name.starts_with(&*prefix.to_string_lossy())
    {
        store_reseeds(session.name, &search(session, items).1);
    }
    let stored = stored_reseeds(session.name);
    let mut attempt = Attempt::new(session, initial_seed(session), items);
    while !attempt.player.is_done() {
        attempt.step(&stored, false);
    }
    attempt.finish().0
}

/// Replays a recording, backtracking and reseeding whenever it diverges.
fn search(session: &'static RecordedSession, items: &[Item]) -> (Tally, Vec<Reseed>) {
    let stored = stored_reseeds(session.name);
    let seed = if session.setup.is_empty() || stored.len() > 1 {
        initial_seed(session)
    } else {
        best_initial_seed(session, items)
    };
    let mut attempt = Attempt::new(session, seed, items);
    let (mut accepted, mut steps) = (0, MAX_STEPS);
    while !attempt.player.is_done() {
        attempt.step(&stored, true);
        let mismatches = attempt.player.mismatches();
        if mismatches > accepted && steps > 0 {
            attempt = backtrack(attempt, accepted, &mut steps);
        }
        accepted = attempt.player.mismatches();
    }
    println!("{}: {steps} steps were left", session.name);
    attempt.finish()
}

/// Chooses the initial seed with the fewest early mismatches, for recordings that have setup commands.
fn best_initial_seed(session: &'static RecordedSession, items: &[Item]) -> u64 {
    let mismatches = |seed: &u64| {
        let mut attempt = Attempt::new(session, *seed, items);
        while !attempt.player.is_done() && attempt.player.clock() < TRIAL_MILLIS {
            attempt.step(&[], false);
        }
        attempt.player.mismatches()
    };
    (1..=INITIAL_SEEDS).min_by_key(mismatches).expect("at least one seed")
}

/// Searches for a replay that reaches the same point with fewer mismatches. Stops once there are at most `accepted`.
fn backtrack(attempt: Attempt, accepted: usize, steps: &mut usize) -> Attempt {
    let (until, now) = (attempt.player.progress(), attempt.player.clock());
    let mut best = attempt;
    let checkpoints = best.checkpoints.clone();
    let mut seed = 0;
    let mut tried = usize::MAX;
    for (back, seeds) in BACKTRACKS {
        let Some(index) = checkpoints
            .iter()
            .rposition(|checkpoints| checkpoints.latest.max(checkpoints.player.clock()) <= now - back)
        else {
            break;
        };
        if std::mem::replace(&mut tried, index) == index {
            continue;
        }
        for _ in 0..seeds {
            seed += 1;
            let mut candidate = checkpoints[index].clone_without_checkpoints();
            candidate.checkpoints = checkpoints[..=index].to_vec();
            candidate.latest = candidate.player.clock();
            candidate.reseed(Reseed { at: candidate.latest, seed });
            let to_beat = best.player.mismatches();
            while candidate.player.progress() < until
                && !candidate.player.is_done()
                && candidate.player.mismatches() < to_beat
            {
                candidate.step(&[], true);
                *steps = steps.saturating_sub(1);
            }
            if candidate.player.mismatches() < to_beat {
                best = candidate;
                if best.player.mismatches() <= accepted {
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

/// Replaces the stored reseeds of a recording.
fn store_reseeds(name: &str, reseeds: &[Reseed]) {
    let _lock = DRAWS_LOCK.lock().expect("the lock is not poisoned");
    let file = root().join("tests/recordings/draws.txt");
    let text = std::fs::read_to_string(&file).expect("draws.txt exists");
    let prefix = format!("{name} [");
    let mut text: String = text.split_inclusive('\n').filter(|line| !line.starts_with(&prefix)).collect();
    for &Reseed { at, seed } in reseeds {
        let _ = match at {
            INITIAL_SEED_TIME => writeln!(text, "{prefix}before] {seed}"),
            at => writeln!(text, "{prefix}{}.{:03}] {seed}", at / 1000, at % 1000),
        };
    }
    std::fs::write(&file, text).expect("draws.txt is writable");
}
