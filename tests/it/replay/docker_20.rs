//! Replays the recordings of Docker 20.10.24. Where a message has changed since, the simulator must print that of
//! 29.7.2.
//!
//! Every remaining difference needs a reason in `tests/recordings/differing.txt`.

use super::known_differences::KnownDifferences;
use super::player::RecordedSession;
use super::reseeding::replay;
use super::tally::{Tally, Verdict};
use super::version_changes::{Upgraded, upgrade};
use super::{FIVE_HOSTS, MANAGER, WORKER};
use std::collections::BTreeMap;
use std::fmt::Write as _;

/// A 20.10.24 recording and its 29.7.2 counterpart.
pub struct RecordingPair {
    /// The older recording.
    pub session: RecordedSession,
    /// The text of the newer recording.
    pub newer: &'static str,
}

const FIVE_STANDALONE: &[(&str, u8, Option<swarmlab::internals::swarm::object::Role>)] = &[
    (FIVE_HOSTS[0].0, FIVE_HOSTS[0].1, None),
    (FIVE_HOSTS[1].0, FIVE_HOSTS[1].1, None),
    (FIVE_HOSTS[2].0, FIVE_HOSTS[2].1, None),
    (FIVE_HOSTS[3].0, FIVE_HOSTS[3].1, None),
    (FIVE_HOSTS[4].0, FIVE_HOSTS[4].1, None),
];

const FIVE_IN_SWARM: &[(&str, u8, Option<swarmlab::internals::swarm::object::Role>)] = &[
    (FIVE_HOSTS[0].0, FIVE_HOSTS[0].1, MANAGER),
    (FIVE_HOSTS[1].0, FIVE_HOSTS[1].1, MANAGER),
    (FIVE_HOSTS[2].0, FIVE_HOSTS[2].1, MANAGER),
    (FIVE_HOSTS[3].0, FIVE_HOSTS[3].1, WORKER),
    (FIVE_HOSTS[4].0, FIVE_HOSTS[4].1, WORKER),
    ("extra", 33, None),
];

macro_rules! older {
    ($name:literal, $hosts:expr, $seed:expr, $before:expr) => {
        older!($name, $name, $hosts, $seed, $before)
    };
    ($name:literal, $newer:literal, $hosts:expr, $seed:expr, $before:expr) => {
        RecordingPair {
            session: RecordedSession {
                name: concat!("docker/", $name),
                recording: include_str!(concat!("../../recordings/docker/", $name, ".jsonl")),
                hosts: $hosts,
                seed: $seed,
                setup: $before,
            },
            newer: include_str!(concat!("../../recordings/docker-29/", $newer, ".jsonl")),
        }
    };
}

pub const RECORDING_PAIRS: &[RecordingPair] = &[
    older!("01-lab", &[("solo", 31, None)], 20, ""),
    older!("02-multinode", FIVE_STANDALONE, 20, ""),
    // The recording continues the previous one, in which a worker was partitioned and rejoined.
    older!(
        "03-quorum",
        FIVE_IN_SWARM,
        1,
        "docker service create -q --name timecheck --replicas 10 diamol/ch12-timecheck:1.0; \
         partition worker1 | manager1 manager2 manager3 worker2; wait 14s; heal; wait 27s"
    ),
    older!("04-updates", &[("solo", 31, None)], 20, ""),
    older!(
        "05-errors",
        &[("solo", 31, MANAGER), ("spare", 32, None), ("extra", 33, None), ("nodaemon", 99, None)],
        20,
        "stop nodaemon daemon"
    ),
    older!("07-secrets-configs", &[("solo", 31, MANAGER), ("spare", 32, WORKER)], 20, ""),
    older!("09-timing", FIVE_IN_SWARM, 1, ""),
    older!(
        "10-dataplane",
        "09-timing",
        FIVE_IN_SWARM,
        20,
        "docker service create -q --name t --replicas 10 diamol/ch12-timecheck:1.0; wait 3m"
    ),
    older!("12-container-actions", &[("solo", 31, MANAGER), ("spare", 32, WORKER)], 20, ""),
    RecordingPair {
        session: RecordedSession {
            name: "docker-29/09-timing",
            recording: include_str!("../../recordings/docker-29/09-timing.jsonl"),
            hosts: FIVE_IN_SWARM,
            seed: 1,
            setup: "",
        },
        newer: "",
    },
];

/// Formats one row of the summary table.
fn summary_row(tally: &Tally, upgraded: &Upgraded) -> String {
    let count =
        |of: &dyn Fn(&str, Verdict) -> bool| tally.verdicts().filter(|(label, verdict)| of(label, *verdict)).count();
    let same = |verdict| count(&|label, of| of == verdict && !upgraded.changed.contains_key(label));
    let changed = count(&|label, of| of != Verdict::Different && upgraded.changed.contains_key(label));
    format!(
        "{:<28} {:>5} {:>6} {:>7} {:>6} {:>6} {:>8} {:>8} {:>8}",
        tally.name(),
        tally.total(),
        same(Verdict::Exact),
        same(Verdict::Loose),
        same(Verdict::Late),
        changed,
        count(&|_, of| of == Verdict::Different),
        upgraded.skipped.len(),
        tally.reseeds
    )
}

#[test]
#[ignore = "slow"]
#[allow(clippy::disallowed_methods, reason = "recordings are replayed in parallel")]
fn upgraded_recordings_match_the_replay() {
    let pairs = || crate::support::sample(RECORDING_PAIRS, 6);
    let results: Vec<(Tally, Upgraded)> = std::thread::scope(|scope| {
        let play = |older: &'static RecordingPair| {
            let upgraded = upgrade(older.session.name, older.session.recording, older.newer);
            (replay(&older.session, &upgraded.items), upgraded)
        };
        let threads: Vec<_> = pairs().map(|older| scope.spawn(move || play(older))).collect();
        threads.into_iter().map(|thread| thread.join().expect("a recording is played to its end")).collect()
    });
    let mut text =
        String::from("recording                    total  exact   loose   late  changed  differs  skipped  reseeds\n");
    let mut numbers: BTreeMap<(usize, &str), usize> = BTreeMap::new();
    let (mut compared, mut equal) = (0, 0);
    for (tally, upgraded) in &results {
        let _ = writeln!(text, "{}", summary_row(tally, upgraded));
        for (label, verdict) in tally.verdicts() {
            if let Some(number) = upgraded.changed.get(label) {
                *numbers.entry((number.parse().unwrap_or_default(), *number)).or_default() +=
                    usize::from(verdict != Verdict::Different);
            } else {
                compared += 1;
                equal += usize::from(verdict != Verdict::Different);
            }
        }
        tally.write();
    }
    let _ = writeln!(
        text,
        "of {compared} whose text has not changed, {equal} compare equal: {}.{} %",
        equal * 100 / compared,
        equal * 1000 / compared % 10
    );
    let numbers: Vec<String> = numbers.iter().map(|((_, number), count)| format!("{number}: {count}")).collect();
    let _ = writeln!(text, "changed, and here as in 29.7.2, by the number of the difference: {}", numbers.join(", "));
    let names: Vec<&str> = pairs().map(|older| older.session.name).collect();
    let mut known = KnownDifferences::load("differing.txt", &names);
    for (tally, upgraded) in &results {
        text += &known.list(tally);
        for (label, reason) in &upgraded.skipped {
            let _ = writeln!(text, "{label}\n    left out: {reason}");
        }
    }
    if crate::support::full_run() {
        crate::support::snapshot_settings().bind(|| insta::assert_snapshot!("recordings-replayed-20", text));
    }
    known.check();
}
