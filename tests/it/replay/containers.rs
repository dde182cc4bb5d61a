//! Replays recordings of container behaviour: manual actions on task containers, health checks, failing commands,
//! missing images and invalid limits.
//!
//! Commands that change state run at their recorded times, and must match in output, status and approximate duration.
//! Each polled table must appear within [`TOLERANCE`] of its recorded time, with IDs and ages masked.

use crate::support::cluster::{LineResult, TestCluster, cells};
use crate::support::{compiled, sample};
use std::collections::BTreeMap;
use swarmlab::engine::{Duration, Time};
use swarmlab::swarm::object::Role;
use swarmlab::swarm::world::{HostSpec, WorldConfig};

/// The permitted difference in a table's time or a command's duration, in seconds.
const TOLERANCE: f64 = 0.75;

/// A recorded command and its result.
#[derive(Clone, Debug)]
struct Row {
    at: f64,
    took: f64,
    status: i32,
    command: String,
    out: Vec<String>,
    err: Vec<String>,
}

fn rows(text: &str) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    for line in text.lines().filter(|line| !line.starts_with("# ")) {
        if let Some(rest) = line.strip_prefix("@ ") {
            let mut words = rest.splitn(4, ' ');
            let mut next = || words.next().expect("a moment, a length, a status and a command");
            rows.push(Row {
                at: next().parse().expect("seconds"),
                took: next().parse::<f64>().expect("milliseconds") / 1000.0,
                status: next().trim_start_matches("rc=").parse().expect("a status"),
                command: next().to_owned(),
                out: Vec::new(),
                err: Vec::new(),
            });
        } else if let Some(row) = rows.last_mut() {
            match line.strip_prefix("2> ") {
                Some(line) => row.err.push(line.to_owned()),
                None => row.out.push(line.to_owned()),
            }
        }
    }
    for row in &mut rows {
        row.out.truncate(row.out.iter().rposition(|line| !line.trim().is_empty()).map_or(0, |last| last + 1));
    }
    rows
}

impl Row {
    /// Whether the command is a read-only listing whose output changes over time.
    fn is_poll(&self) -> bool {
        ["docker service ps", "docker service ls", "docker ps"].iter().any(|prefix| self.command.starts_with(prefix))
    }

    fn normalised(&self) -> Vec<String> {
        normalise(&self.command, &self.out, &self.err)
    }
}

/// Replaces IDs and ages with placeholders.
fn mask(text: &str) -> String {
    let patterns = [
        (r"\b[0-9a-f]{64}\b", "ID"),
        (r"\b[0-9a-z]{25}\b", "ID"),
        (r"\b[0-9a-f]{12}\b", "ID"),
        (r"\b(\d+|Less than a|About a|less than a|about a) (second|minute)s?\b", "AGE"),
    ];
    patterns.iter().fold(text.to_owned(), |text, (pattern, placeholder)| {
        compiled(pattern).replace_all(&text, *placeholder).into_owned()
    })
}

/// Normalises output for comparison. Table rows lose their IDs, ages, slots and nodes, and are sorted. In other text,
/// IDs and ages are masked.
fn normalise(command: &str, out: &[String], err: &[String]) -> Vec<String> {
    let mut normalised: Vec<String> =
        err.iter().map(|line| mask(line.trim_end())).filter(|line| !line.is_empty()).collect();
    let is_table = out.first().is_some_and(|line| line.starts_with("ID ") || line.starts_with("CONTAINER ID "));
    if !is_table {
        // Container names include the slot and the task ID.
        let names = compiled(r"\b(\w+)\.\d\.ID");
        normalised.extend(out.iter().map(|line| names.replace_all(&mask(line.trim_end()), "$1.N").into_owned()));
        return normalised;
    }
    let rows = cells(out);
    let header = rows[0].clone();
    let mut lines: Vec<String> = rows[1..]
        .iter()
        .map(|row| {
            let cells = header.iter().zip(row).filter_map(|(name, cell)| {
                let service = |cell: &str| cell.split('.').next().unwrap_or_default().to_owned();
                Some(match name.as_str() {
                    "ID" | "CONTAINER ID" | "CREATED" => return None,
                    "NAME" if command.contains("service ps") => match cell.strip_prefix("\\_ ") {
                        Some(cell) => format!("{} before", service(cell)),
                        None => service(cell),
                    },
                    "NAMES" => service(cell),
                    "NODE" => (if cell.is_empty() { "nowhere" } else { "somewhere" }).into(),
                    "CURRENT STATE" => service(cell).split(' ').next().unwrap_or_default().to_owned(),
                    _ => mask(cell),
                })
            });
            cells.collect::<Vec<_>>().join(" | ")
        })
        .collect();
    lines.sort();
    normalised.push(header.join(" | "));
    normalised.extend(lines);
    normalised
}

struct Replay {
    lab: TestCluster,
    seed: u64,
    /// The simulated time, in seconds, at which the recording's clock is zero.
    origin: f64,
}

fn seconds(lab: &TestCluster) -> f64 {
    (lab.session.world().now() - Time::ZERO).as_millis() as f64 / 1000.0
}

fn advance_to(lab: &mut TestCluster, target: f64) {
    let remaining = target - seconds(lab);
    if remaining > 0.0 {
        lab.pass(Duration::from_millis((remaining * 1000.0) as i64));
    }
}

fn output_lines(result: &LineResult) -> (Vec<String>, Vec<String>) {
    let lines = |text: &str| text.trim_end().lines().map(str::to_owned).collect();
    (lines(&result.stdout), lines(&result.stderr))
}

impl Replay {
    /// As in the recordings, the hosts have the images already and cannot reach a registry.
    fn new(seed: u64, workers: &[&str]) -> Self {
        let mut hosts = vec![HostSpec::new("solo", Some(Role::Manager))];
        hosts.extend(workers.iter().map(|name| HostSpec::new(*name, Some(Role::Worker))));
        let names = hosts.iter().map(|host| host.name.clone()).collect::<Vec<_>>().join(",");
        let mut lab = TestCluster::of(WorldConfig::of(seed, hosts));
        lab.control("registry down");
        for tag in ["1.0", "2.0"] {
            let result = lab.control(&format!("image diamol/ch12-timecheck:{tag} preloaded={names}"));
            assert_eq!((result.stderr.as_str(), result.status), ("", 0));
        }
        Self { lab, seed, origin: 0.0 }
    }

    fn run(&mut self, text: &str) {
        let rows = rows(text);
        self.origin = seconds(&self.lab) - rows[0].at;
        let mut at = 0;
        while at < rows.len() {
            let polls = rows[at..].iter().take_while(|row| row.is_poll()).count();
            if polls == 0 {
                self.run_command(&rows[at]);
                at += 1;
            } else {
                self.poll(&rows[at..at + polls]);
                at += polls;
            }
        }
    }

    fn run_command(&mut self, row: &Row) {
        advance_to(&mut self.lab, self.origin + row.at);
        let result = self.lab.run("solo", &row.command);
        let (out, err) = output_lines(&result);
        let seed = self.seed;
        assert_eq!(normalise(&row.command, &out, &err), row.normalised(), "seed {seed}: {}", row.command);
        assert_eq!(result.status, row.status, "seed {seed}: {}", row.command);
        let took = result.took.as_millis() as f64 / 1000.0;
        assert!((took - row.took).abs() <= TOLERANCE, "seed {seed}: {} took {took} s, not {} s", row.command, row.took);
    }

    /// Polls each command in a copy of the cluster, and expects each recorded table near its recorded time.
    fn poll(&self, rows: &[Row]) {
        let mut seen: BTreeMap<&str, Vec<(f64, Vec<String>)>> =
            rows.iter().map(|row| (row.command.as_str(), Vec::new())).collect();
        for (command, seen) in &mut seen {
            let mut lab = self.lab.clone();
            for row in rows.iter().filter(|row| row.command == **command) {
                advance_to(&mut lab, self.origin + row.at - TOLERANCE);
                while seconds(&lab) <= self.origin + row.at + TOLERANCE {
                    let time = seconds(&lab) - self.origin;
                    let (out, err) = output_lines(&lab.run("solo", command));
                    seen.push((time, normalise(command, &out, &err)));
                    lab.pass(Duration::from_millis(5));
                }
            }
        }
        for row in rows {
            let expected = row.normalised();
            let near: Vec<_> =
                seen[row.command.as_str()].iter().filter(|(at, _)| (at - row.at).abs() <= TOLERANCE).collect();
            assert!(
                near.iter().any(|(_, table)| *table == expected),
                "seed {}: at {} s: {}\nrecorded: {expected:#?}\nhere: {near:#?}",
                self.seed,
                row.at,
                row.command
            );
        }
    }
}

/// docker-29/12: stop, pause, kill, rename and restart a task's container, and `rmi` an image in use.
#[test]
fn actions_on_a_task_container_match_the_recording() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &["spare"]).run(include_str!("../../recordings/docker-29-12-container-actions.txt"));
    }
}

/// docker-29/12: a removed service's container runs for its grace period unless it handles SIGTERM.
#[test]
fn the_grace_period_is_as_long_as_recorded() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &["spare"]).run(include_str!("../../recordings/docker-29-12-grace.txt"));
    }
}

/// docker-29/04: a task starts, becomes unhealthy, is killed and is replaced, repeatedly.
#[test]
fn a_failing_health_check_matches_the_recording() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &[]).run(include_str!("../../recordings/docker-29-04-health.txt"));
    }
}

/// docker-29/04: `sh -c "exit 3"` and `/no/such`.
#[test]
fn failing_commands_report_the_recorded_errors() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &[]).run(include_str!("../../recordings/docker-29-04-commands.txt"));
    }
}

/// Quirk 18 (control-plane.md §14), docker-29/04: the first new task stays in Preparing and the update does not pause.
#[test]
fn an_update_without_a_registry_hangs_as_recorded() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &[]).run(include_str!("../../recordings/docker-29-04-missing-image.txt"));
    }
}

/// docker-29/14: validation and `inspect` output of memory and health check flags.
#[test]
fn limits_are_shown_and_refused_as_recorded() {
    for seed in sample(0..4, 4) {
        Replay::new(seed, &["spare"]).run(include_str!("../../recordings/docker-29-14-limits.txt"));
    }
}

/// An hour of health probes, one per second, must add almost no simulation events.
#[test]
fn healthy_containers_cost_no_events() {
    let events = |check: &str| {
        let mut lab = TestCluster::swarm(1, 1, 0);
        lab.run("m1", &format!("docker service create -d --name web --replicas 5 {check} nginx; wait 1m"));
        let before = lab.session.world().env.kernel.handled();
        lab.pass(Duration::from_hours(1));
        lab.session.world().env.kernel.handled() - before
    };
    let (without, with) = (events(""), events("--health-cmd true --health-interval 1s"));
    assert!(with.abs_diff(without) < 20, "{without} events without probes, {with} with them");
}

/// As observed with Docker 29.7.2.
#[test]
fn a_subnet_is_rejected_until_its_previous_network_is_torn_down() {
    let mut lab = TestCluster::swarm(1, 1, 0);
    lab.run("m1", "docker network create -d overlay old");
    lab.run("m1", "docker service create -q --name a --network old diamol/ch12-timecheck:1.0");
    lab.run("m1", "docker service rm a; docker network rm old; docker network create -d overlay new");
    lab.run("m1", "docker service create -q -d --name b --network new diamol/ch12-timecheck:1.0");
    lab.pass(Duration::from_secs(1));
    let tasks = lab.run("m1", "docker service ps --no-trunc b").stdout;
    let refused = "Rejected less than a second ago   \"invalid pool request: Pool overlaps with other one on this address space\"";
    assert!(tasks.contains(refused), "{tasks}");
    lab.pass(Duration::from_secs(20));
    let tasks = lab.run("m1", "docker service ps -f desired-state=running b").stdout;
    assert!(tasks.contains("Running         Running"), "{tasks}");
}
