//! Replays recordings of the real SwarmKit against the simulated loops.
//!
//! `tests/recordings/swarmkit/*.json` record the scheduler, orchestrators, updater, restart supervisor, reaper,
//! constraint enforcer and allocator in one process with one store. Containers take 100 ms each to prepare, start and
//! stop. Each scenario was run ten times. A *form* is one summary of the state at a checkpoint, such as `placement`. It
//! is *invariant* if it was equal in all ten runs; otherwise it is *varying* and the observed values are listed.
//!
//! Each recording is replayed with several seeds, which decide SwarmKit's random choices: ties between nodes, slot
//! order in an update, and which of two equal branches gets the extra task. `judge` compares invariant forms exactly,
//! and varying forms by their listed values or an order-independent form. It also compares step results, update states
//! with their messages and times, the tasks created and the minimum and maximum running per window, each task's state
//! sequence, and all messages and errors. Further seeds are tried until the recording's fully logged first run has been
//! reproduced.
//!
//! `coverage` counts the recorded values that the seeds reach. They miss the phases of long crash loops, where a real
//! clock drifts by a few milliseconds per round, and some values of recording 10, where the replay always terminates a
//! node's first task.
//!
//! Timestamps of individual tasks are not compared, because each real step takes a few extra milliseconds.

mod coverage;
mod judge;
mod known;
mod read;
mod replay;

use crate::engine::Duration;
use coverage::Coverage;
use judge::Judge;
use read::Recording;
use replay::Replay;

/// Number of replays per recording.
const SEEDS: u64 = 16;
/// Maximum number of seeds tried to reproduce a recording's first run.
const MAX_SEEDS: u64 = 512;

/// Reads all recordings, sorted by file name.
fn recordings() -> Vec<Recording> {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/recordings/swarmkit");
    let entries = std::fs::read_dir(folder).expect("the recordings lie there");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("readable").path()).collect();
    paths.sort();
    paths.iter().map(|path| Recording::read(path)).collect()
}

fn replay_and_judge(recording: &Recording) -> (Judge<'_>, Coverage) {
    let mut judge = Judge::new(recording);
    let mut coverage = Coverage::default();
    for seed in 0..SEEDS {
        let observations = Replay::run(recording, seed);
        judge.hear(&observations);
        coverage.add_replay(&observations);
    }
    for seed in SEEDS..MAX_SEEDS {
        if judge.has_reproduced_first_run() {
            break;
        }
        // A step takes 100 to 103 ms on a real clock.
        let pace = Duration::from_micros(100_000 + 250 * (seed % 13) as i64);
        judge.listen(&Replay::run_with_operation_time(recording, seed, pace));
    }
    judge.conclude();
    (judge, coverage)
}

/// Fails on any difference that is not listed in `known`, on a listed one that no longer occurs, and on one too
/// frequent for ten runs to have missed.
///
/// The same replays must show that the seeds vary the outcome. Forms with many possible values, such as placement,
/// overlap little with the recordings; forms with few should be covered fully.
#[test]
#[ignore = "slow"]
fn every_recording_is_replayed() {
    let recordings = recordings();
    assert_eq!(recordings.len(), 50);
    let mut problems = Vec::new();
    let mut matched = std::collections::BTreeSet::new();
    let mut coverages = Vec::new();
    for recording in &recordings {
        let (judge, coverage) = replay_and_judge(recording);
        coverages.push(coverage);
        for (difference, times) in judge.differences {
            match known::find(&recording.name, &difference) {
                Some(known) if times <= known::MAX_OCCURRENCES => {
                    matched.insert(known);
                }
                _ => problems.push(format!("{}: with {times} of {SEEDS} seeds: {difference}", recording.name)),
            }
        }
    }
    problems.extend(known::unmatched(&matched).map(|known| format!("no longer a difference: {known:?}")));
    assert!(problems.is_empty(), "{} differences\n{}\n", problems.len(), problems.join("\n"));
    let (listed, reached) = coverage::totals(&recordings, &coverages);
    assert!(reached * 10 > listed * 4, "{}", coverage_report(SEEDS));
}

/// Returns the coverage report for `seeds` seeds.
fn coverage_report(seeds: u64) -> String {
    let recordings = recordings();
    let mut coverages = Vec::new();
    let mut text = String::new();
    for recording in &recordings {
        let mut coverage = Coverage::default();
        (0..seeds).for_each(|seed| coverage.add_replay(&Replay::run(recording, seed)));
        coverage.write_report(recording, &mut text);
        coverages.push(coverage);
    }
    let (listed, reached) = coverage::totals(&recordings, &coverages);
    format!("of {listed} recorded values of varying forms {reached} are reached with {seeds} seeds\n\n{text}")
}
