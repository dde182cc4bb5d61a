//! Replays recordings of real swarms with the same hosts, commands and timing, and compares the output with IDs, times
//! and addresses masked.
//!
//! The match counts and the list of differences are a snapshot. The expected and actual output of each difference is
//! written to `target/tmp`. Many commands must also meet `requirements`, such as a duration.

mod cluster;
mod docker_20;
mod errors;
mod known_differences;
mod normalise;
mod output;
mod player;
mod polling;
mod recording;
mod requirements;
mod reseeding;
mod tally;
mod targeted;
mod transcripts;
mod verbatim;
mod version_changes;

use known_differences::KnownDifferences;
use player::RecordedSession;
use std::fmt::Write as _;
use swarmlab::internals::swarm::object::Role;

const MANAGER: Option<Role> = Some(Role::Manager);
const WORKER: Option<Role> = Some(Role::Worker);
/// The hosts of the five-node recordings.
const FIVE_HOSTS: [(&str, u8); 5] =
    [("manager1", 11), ("manager2", 12), ("manager3", 13), ("worker1", 21), ("worker2", 22)];

const RECORDINGS: &[RecordedSession] = &[
    RecordedSession {
        name: "docker-29/01-lab",
        recording: include_str!("../../recordings/docker-29/01-lab.jsonl"),
        hosts: &[("solo", 31, None)],
        seed: 29,
        setup: "",
    },
    RecordedSession {
        name: "docker-29/02-multinode",
        recording: include_str!("../../recordings/docker-29/02-multinode.jsonl"),
        hosts: &[
            (FIVE_HOSTS[0].0, FIVE_HOSTS[0].1, None),
            (FIVE_HOSTS[1].0, FIVE_HOSTS[1].1, None),
            (FIVE_HOSTS[2].0, FIVE_HOSTS[2].1, None),
            (FIVE_HOSTS[3].0, FIVE_HOSTS[3].1, None),
            (FIVE_HOSTS[4].0, FIVE_HOSTS[4].1, None),
        ],
        seed: 29,
        setup: "",
    },
    RecordedSession {
        name: "docker-29/03-quorum",
        recording: include_str!("../../recordings/docker-29/03-quorum.jsonl"),
        hosts: &[
            (FIVE_HOSTS[0].0, FIVE_HOSTS[0].1, MANAGER),
            (FIVE_HOSTS[1].0, FIVE_HOSTS[1].1, MANAGER),
            (FIVE_HOSTS[2].0, FIVE_HOSTS[2].1, MANAGER),
            (FIVE_HOSTS[3].0, FIVE_HOSTS[3].1, WORKER),
            (FIVE_HOSTS[4].0, FIVE_HOSTS[4].1, WORKER),
            ("extra", 33, None),
        ],
        seed: 1,
        // The recording continues the previous one, in which a worker was partitioned and rejoined.
        setup: "docker service create -d --name timecheck --replicas 10 diamol/ch12-timecheck:1.0; wait 6s; \
                 partition worker1 | manager1 manager2 manager3 worker2 extra; \
                 wait until nodes['worker1'].status == 'down' for up to 20s; heal; wait 25s",
    },
    RecordedSession {
        name: "docker-29/04-updates",
        recording: include_str!("../../recordings/docker-29/04-updates.jsonl"),
        hosts: &[("solo", 34, None)],
        seed: 29,
        setup: "",
    },
    RecordedSession {
        name: "docker-29/05-errors",
        recording: include_str!("../../recordings/docker-29/05-errors.jsonl"),
        hosts: &[("solo", 31, MANAGER), ("spare", 32, None), ("extra", 33, None), ("nodaemon", 99, None)],
        seed: 29,
        setup: "stop nodaemon daemon",
    },
    RecordedSession {
        name: "docker-29/07-secrets-configs",
        recording: include_str!("../../recordings/docker-29/07-secrets-configs.jsonl"),
        hosts: &[("solo", 31, MANAGER), ("spare", 32, WORKER)],
        seed: 29,
        setup: "",
    },
    RecordedSession {
        name: "docker-29/12-container-actions",
        recording: include_str!("../../recordings/docker-29/12-container-actions.jsonl"),
        hosts: &[("solo", 31, MANAGER), ("spare", 32, WORKER)],
        seed: 29,
        setup: "",
    },
    RecordedSession {
        name: "docker-29/14-which-side",
        recording: include_str!("../../recordings/docker-29/14-which-side.jsonl"),
        hosts: &[("solo", 31, MANAGER), ("spare", 32, WORKER), ("extra", 33, None), ("nodaemon", 99, None)],
        seed: 29,
        // The recording starts in a swarm that has had five networks, and whose worker has left and rejoined.
        setup: "stop nodaemon daemon; docker network create -d overlay n1; docker network create -d overlay n2; \
                 docker network create -d overlay n3; docker network create -d overlay n4; docker network create -d overlay n5; \
                 docker network rm n1 n2 n3 n4 n5; on spare; docker swarm leave; on solo; wait 30s; \
                 token=$(docker swarm join-token -q worker); on spare; docker swarm join --token $token 10.90.0.31:2377; \
                 on solo; wait 5s",
    },
];

/// The recordings that only a full run replays. Each takes longer than any other, because it polls for minutes.
const SLOW: [&str; 2] = ["docker-29/02-multinode", "docker-29/04-updates"];

#[test]
#[ignore = "slow"]
#[allow(clippy::disallowed_methods, reason = "recordings are replayed in parallel")]
fn replayed_output_matches_the_recordings() {
    let sessions = || RECORDINGS.iter().filter(|session| crate::support::full_run() || !SLOW.contains(&session.name));
    let tallies: Vec<_> = std::thread::scope(|scope| {
        let threads: Vec<_> = sessions()
            .map(|session| scope.spawn(|| reseeding::replay(session, &recording::read(session.recording))))
            .collect();
        threads.into_iter().map(|thread| thread.join().expect("a recording is played to its end")).collect()
    });
    let mut text = format!("{}\n", tally::HEADING);
    let names: Vec<&str> = sessions().map(|session| session.name).collect();
    let mut known_differences = KnownDifferences::load("differing.txt", &names);
    let mut lists = String::new();
    let (mut compared, mut equal) = (0, 0);
    let mut unmet = Vec::new();
    for (session, tally) in sessions().zip(&tallies) {
        unmet.extend(requirements::unmet(session, tally));
        let _ = writeln!(text, "{}", tally.summary_row());
        lists += &known_differences.list(tally);
        compared += tally.total();
        equal += tally.matched();
        tally.write();
    }
    let percent = |part: usize| format!("{}.{} %", part * 100 / compared, part * 1000 / compared % 10);
    let _ = writeln!(text, "{equal} of {compared} compare equal: {}", percent(equal));
    assert!(unmet.is_empty(), "requirements of tests/recordings/required.txt are not met:\n{}", unmet.join("\n"));
    if crate::support::full_run() {
        crate::support::snapshot_settings().bind(|| insta::assert_snapshot!("recordings-replayed", text + &lists));
    }
    known_differences.check();
}
