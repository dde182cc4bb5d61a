//! Replays the recordings of Docker 20.10.24. Where a message has changed since, the simulator must print that of
//! 29.7.2.
//!
//! Every remaining difference needs a reason in `tests/recordings/differing.txt`.

use super::differences::{Brought, brought};
use super::draws::follow;
use super::known::Known;
use super::play::Topic;
use super::tally::{Tally, Verdict};
use super::{FIVE, MANAGER, WORKER};
use std::collections::BTreeMap;
use std::fmt::Write as _;

/// A 20.10.24 recording and its 29.7.2 counterpart.
pub struct Older {
    /// The older recording.
    pub topic: Topic,
    /// The text of the newer recording.
    pub newer: &'static str,
}

const FIVE_ALONE: &[(&str, u8, Option<swarmlab::swarm::object::Role>)] = &[
    (FIVE[0].0, FIVE[0].1, None),
    (FIVE[1].0, FIVE[1].1, None),
    (FIVE[2].0, FIVE[2].1, None),
    (FIVE[3].0, FIVE[3].1, None),
    (FIVE[4].0, FIVE[4].1, None),
];

const FIVE_TOGETHER: &[(&str, u8, Option<swarmlab::swarm::object::Role>)] = &[
    (FIVE[0].0, FIVE[0].1, MANAGER),
    (FIVE[1].0, FIVE[1].1, MANAGER),
    (FIVE[2].0, FIVE[2].1, MANAGER),
    (FIVE[3].0, FIVE[3].1, WORKER),
    (FIVE[4].0, FIVE[4].1, WORKER),
    ("extra", 33, None),
];

macro_rules! older {
    ($name:literal, $hosts:expr, $seed:expr, $before:expr) => {
        older!($name, $name, $hosts, $seed, $before)
    };
    ($name:literal, $newer:literal, $hosts:expr, $seed:expr, $before:expr) => {
        Older {
            topic: Topic {
                name: concat!("docker/", $name),
                recording: include_str!(concat!("../../recordings/docker/", $name, ".jsonl")),
                hosts: $hosts,
                seed: $seed,
                before: $before,
            },
            newer: include_str!(concat!("../../recordings/docker-29/", $newer, ".jsonl")),
        }
    };
}

pub const TOPICS: &[Older] = &[
    older!("01-lab", &[("solo", 31, None)], 20, ""),
    older!("02-multinode", FIVE_ALONE, 20, ""),
    // The recording continues the previous one, in which a worker was partitioned and rejoined.
    older!(
        "03-quorum",
        FIVE_TOGETHER,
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
    older!("09-timing", FIVE_TOGETHER, 1, ""),
    older!(
        "10-dataplane",
        "09-timing",
        FIVE_TOGETHER,
        20,
        "docker service create -q --name t --replicas 10 diamol/ch12-timecheck:1.0; wait 3m"
    ),
    older!("12-container-actions", &[("solo", 31, MANAGER), ("spare", 32, WORKER)], 20, ""),
    Older {
        topic: Topic {
            name: "docker-29/09-timing",
            recording: include_str!("../../recordings/docker-29/09-timing.jsonl"),
            hosts: FIVE_TOGETHER,
            seed: 1,
            before: "",
        },
        newer: "",
    },
];

/// Formats one row of the summary table.
fn line(tally: &Tally, brought: &Brought) -> String {
    let count =
        |of: &dyn Fn(&str, Verdict) -> bool| tally.verdicts().filter(|(head, verdict)| of(head, *verdict)).count();
    let same = |verdict| count(&|head, of| of == verdict && !brought.changed.contains_key(head));
    let changed = count(&|head, of| of != Verdict::Differs && brought.changed.contains_key(head));
    format!(
        "{:<28} {:>5} {:>6} {:>7} {:>6} {:>6} {:>8} {:>8} {:>8}",
        tally.name(),
        tally.asked(),
        same(Verdict::Equal),
        same(Verdict::ButForChance),
        same(Verdict::Later),
        changed,
        count(&|_, of| of == Verdict::Differs),
        brought.left.len(),
        tally.redrawn
    )
}

#[test]
#[allow(clippy::disallowed_methods, reason = "recordings are replayed in parallel")]
fn upgraded_recordings_match_the_replay() {
    let topics = || crate::support::sample(TOPICS, 6);
    let plays: Vec<(Tally, Brought)> = std::thread::scope(|scope| {
        let play = |older: &'static Older| {
            let brought = brought(older.topic.name, older.topic.recording, older.newer);
            (follow(&older.topic, &brought.items), brought)
        };
        let threads: Vec<_> = topics().map(|older| scope.spawn(move || play(older))).collect();
        threads.into_iter().map(|thread| thread.join().expect("a recording is played to its end")).collect()
    });
    let mut text =
        String::from("recording                    total  exact   loose   late  changed  differs  skipped  reseeds\n");
    let mut numbers: BTreeMap<(usize, &str), usize> = BTreeMap::new();
    let (mut asked, mut equal) = (0, 0);
    for (tally, brought) in &plays {
        let _ = writeln!(text, "{}", line(tally, brought));
        for (head, verdict) in tally.verdicts() {
            if let Some(number) = brought.changed.get(head) {
                *numbers.entry((number.parse().unwrap_or_default(), *number)).or_default() +=
                    usize::from(verdict != Verdict::Differs);
            } else {
                asked += 1;
                equal += usize::from(verdict != Verdict::Differs);
            }
        }
        tally.write();
    }
    let _ = writeln!(
        text,
        "of {asked} whose text has not changed, {equal} compare equal: {}.{} %",
        equal * 100 / asked,
        equal * 1000 / asked % 10
    );
    let numbers: Vec<String> = numbers.iter().map(|((_, number), count)| format!("{number}: {count}")).collect();
    let _ = writeln!(text, "changed, and here as in 29.7.2, by the number of the difference: {}", numbers.join(", "));
    let names: Vec<&str> = topics().map(|older| older.topic.name).collect();
    let mut known = Known::of(&names);
    for (tally, brought) in &plays {
        text += &known.list(tally);
        for (head, why) in &brought.left {
            let _ = writeln!(text, "{head}\n    left out: {why}");
        }
    }
    if crate::support::full_run() {
        crate::support::settings().bind(|| insta::assert_snapshot!("recordings-replayed-20", text));
    }
    known.check();
}
