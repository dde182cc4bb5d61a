//! Replays the quorum loss recording, docker-29/03, and compares each command's exit status, output and duration class.
//!
//! Elections are random, so the test tries successive seeds and compares the runs whose random outcomes match the
//! recording. The recording's header describes its format.

use crate::support::cluster::{LineResult, TestCluster, cells};
use crate::support::compiled;
use std::collections::BTreeMap;
use swarmlab::engine::Duration;
use swarmlab::observe::{View, WorldView};
use swarmlab::swarm::object::Role;
use swarmlab::swarm::world::{HostSpec, WorldConfig};

const RECORDING: &str = include_str!("../../recordings/docker-29-03-quorum.txt");

/// A command's expected duration.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Delay {
    /// A range in milliseconds.
    Within(i64, i64),
    /// The client was killed after 15 s without a response.
    TimedOut,
    /// The preceding fault strikes during the call, which then returns at once.
    InFlight,
    /// The simulator does not implement the command.
    NotModelled,
}

impl Delay {
    fn parse(text: &str) -> Self {
        match text {
            "at once" => Self::Within(0, 999),
            "hangs" => Self::Within(20_000, 20_100),
            "given up" => Self::TimedOut,
            "under way" => Self::InFlight,
            "not modelled" => Self::NotModelled,
            range => {
                let seconds = |text: &str| (text.parse::<f64>().expect("a number") * 1000.0) as i64;
                let (from, to) = range.strip_suffix(" s").and_then(|range| range.split_once(" to ")).expect("A to B s");
                Self::Within(seconds(from), seconds(to))
            }
        }
    }

    fn bounds(self) -> (i64, i64) {
        match self {
            Self::Within(from, to) => (from, to),
            Self::TimedOut => (15_000, 15_100),
            Self::InFlight | Self::NotModelled => (0, 999),
        }
    }
}

/// A recorded command.
#[derive(Debug)]
struct Command {
    /// Seconds since the start of the recording, as written.
    at: &'static str,
    /// The recorded duration.
    millis: i64,
    status: Option<i32>,
    delay: Delay,
    host: &'static str,
    line: &'static str,
    text: Vec<&'static str>,
}

#[derive(Debug)]
enum Item {
    Section(&'static str),
    Setup(&'static str),
    RandomOutcome(&'static str),
    Command(Command),
}

fn items() -> Vec<Item> {
    let mut items = Vec::new();
    for line in RECORDING.lines().filter(|line| !line.starts_with('#')) {
        if let Some(title) = line.strip_prefix("== ") {
            items.push(Item::Section(title));
        } else if let Some(setup) = line.strip_prefix("* ").filter(|rest| !rest.starts_with('|')) {
            items.push(Item::Setup(setup));
        } else if let Some(condition) = line.strip_prefix("? ") {
            items.push(Item::RandomOutcome(condition));
        } else if let Some((head, rest)) = line.strip_prefix('[').and_then(|line| line.split_once("] ")) {
            let (facts, kind) = head.split_once(" | ").expect("facts | kind");
            let mut facts = facts.split(' ');
            let at = facts.next().expect("a time");
            let millis = facts.next().and_then(|text| text.strip_prefix('+')?.strip_suffix("ms")).expect("+Dms");
            let status = facts.next().and_then(|text| text.strip_prefix("rc=")).expect("rc=R");
            let (host, line) = rest.split_once("$ ").expect("host$ command");
            items.push(Item::Command(Command {
                at,
                millis: millis.parse().expect("milliseconds"),
                status: status.parse().ok(),
                delay: Delay::parse(kind),
                host,
                line,
                text: Vec::new(),
            }));
        } else if let Some(Item::Command(command)) = items.last_mut() {
            command.text.push(line);
        }
    }
    for item in &mut items {
        if let Item::Command(command) = item {
            let length = command.text.iter().rposition(|line| !line.is_empty()).map_or(0, |last| last + 1);
            command.text.truncate(length);
        }
    }
    items
}

/// The hosts and addresses of the recording.
fn cluster_config(seed: u64) -> WorldConfig {
    let host = |(name, last, role): (&str, u8, Option<Role>)| HostSpec {
        address: Some([10, 90, 0, last].into()),
        ..HostSpec::new(name, role)
    };
    let hosts = [
        ("manager1", 11, Some(Role::Manager)),
        ("manager2", 12, Some(Role::Manager)),
        ("manager3", 13, Some(Role::Manager)),
        ("worker1", 21, Some(Role::Worker)),
        ("worker2", 22, Some(Role::Worker)),
        ("extra", 31, None),
    ];
    WorldConfig::of(seed, hosts.into_iter().map(host).collect())
}

/// One replay of the recording.
struct Replay {
    lab: TestCluster,
    /// Hostnames by node ID, including removed nodes.
    nodes: BTreeMap<String, String>,
    tokens: [String; 2],
    /// Each host's container count at its last `docker ps`: recorded and simulated.
    containers: BTreeMap<&'static str, (usize, usize)>,
    mismatches: Vec<String>,
}

impl Replay {
    fn new(seed: u64) -> Self {
        let mut lab = TestCluster::of(cluster_config(seed));
        // The recorded hosts had all images already.
        lab.run("manager3", "docker pull -q diamol/base");
        let tokens = ["worker", "manager"]
            .map(|role| lab.control(&format!("docker swarm join-token -q {role}")).stdout.trim().into());
        Self { lab, nodes: BTreeMap::new(), tokens, containers: BTreeMap::new(), mismatches: Vec::new() }
    }

    /// Replays the items. Stops early and returns the section's title if a wait times out or a random outcome differs
    /// from the recording.
    fn play(&mut self, items: &[Item]) -> Option<&'static str> {
        let mut items = items.iter().peekable();
        let mut section = ("", 0);
        while let Some(item) = items.next() {
            match item {
                Item::Section(title) => section = (title, self.mismatches.len()),
                Item::Setup(line) => match items.peek() {
                    Some(Item::Command(command)) if command.delay == Delay::InFlight => {
                        let line = *line;
                        self.run_with_fault(command, line);
                        items.next();
                    }
                    _ => {
                        let result = self.lab.control(line);
                        if result.status != 0 && line.starts_with("wait until ") {
                            return Some(section.0);
                        }
                        assert_eq!((result.status, result.stderr.as_str()), (0, ""), "{line}");
                    }
                },
                Item::RandomOutcome(condition) => {
                    if !self.holds(condition) {
                        self.mismatches.truncate(section.1);
                        return Some(section.0);
                    }
                }
                Item::Command(command) => self.command(command),
            }
            let nodes = WorldView(self.lab.session.world()).nodes();
            self.nodes.extend(nodes.iter().flat_map(|n| n.iter()).map(|n| (n.id.to_string(), n.name.to_string())));
        }
        None
    }

    fn holds(&mut self, condition: &str) -> bool {
        let timed = if condition.contains(" for up to ") { "" } else { " for up to 100ms" };
        self.lab.control(&format!("wait until {condition}{timed}")).status == 0
    }

    /// Injects `fault` after the daemon has forwarded a command's request but before the response arrives.
    fn run_with_fault(&mut self, command: &Command, fault: &str) {
        self.lab.begin(command.host, command.line);
        self.lab.pass(Duration::from_micros(13_500));
        assert_eq!(self.lab.control(fault).status, 0);
        let result = self.lab.wait_for_exit(command.host, Duration::from_secs(30));
        self.compare(command, &result.expect("the command finishes"));
    }

    fn command(&mut self, command: &Command) {
        let line = command.line.replace("$WORKER", &self.tokens[0]).replace("$MANAGER", &self.tokens[1]);
        self.lab.begin(command.host, &line);
        let limit = if command.delay == Delay::TimedOut { 15 } else { 60 };
        match self.lab.wait_for_exit(command.host, Duration::from_secs(limit)) {
            None => {
                self.lab.interrupt(command.host);
                if command.delay != Delay::TimedOut {
                    self.record_mismatch(command, "timed out");
                }
            }
            Some(result) if command.delay == Delay::TimedOut => {
                self.record_mismatch(
                    command,
                    &format!("it ends after {}: {}{}", result.took, result.stdout, result.stderr),
                );
            }
            Some(result) => self.compare(command, &result),
        }
    }

    fn record_mismatch(&mut self, command: &Command, description: &str) {
        self.mismatches.push(format!("[{}] {}$ {}: {description}", command.at, command.host, command.line));
    }

    fn compare(&mut self, command: &Command, result: &LineResult) {
        if command.delay == Delay::NotModelled {
            let is_reported =
                result.stderr.starts_with("swarmlab: docker ") && result.stderr.ends_with(" is not modelled yet\n");
            if !is_reported {
                self.record_mismatch(command, &format!("it is modelled: {}{}", result.stdout, result.stderr));
            }
            return;
        }
        let (from, to) = command.delay.bounds();
        if !(from..=to).contains(&result.took.as_millis()) {
            self.record_mismatch(command, &format!("it takes {}, not {from} to {to} ms", result.took));
        }
        if Some(result.status) != command.status {
            self.record_mismatch(command, &format!("status {}, not {:?}", result.status, command.status));
        }
        let (mut expected, mut actual) = (command.text.clone(), self.format_output(command.line, result));
        if command.line.starts_with("docker events") {
            // The client's time filter rounds to a second, so the number of events varies.
            let common_length = expected.len().min(actual.len());
            expected.truncate(common_length);
            actual.truncate(common_length);
        }
        if command.line == "docker node ls" {
            sort_duplicate_hostnames(&mut expected);
            sort_duplicate_hostnames(&mut actual);
        }
        if command.line.starts_with("docker ps ") && !command.line.contains("wc -l") {
            let before = self.containers.insert(command.host, (expected.len(), actual.len()));
            if let Some((last_expected, last_actual)) = before
                && expected.len() as i64 - last_expected as i64 != actual.len() as i64 - last_actual as i64
            {
                self.record_mismatch(command, &format!("{last_actual} containers have become {}", actual.len()));
            }
            expected.dedup();
            actual.dedup();
        }
        if actual != expected {
            self.record_mismatch(
                command,
                &format!("\n--- recorded\n{}\n--- here\n{}\n", expected.join("\n"), actual.join("\n")),
            );
        }
    }

    /// Formats output in the recording's notation.
    fn format_output(&self, line: &str, result: &LineResult) -> Vec<String> {
        if line.starts_with("docker events") {
            let patterns = [(r"^\S+ ", ""), (r"\b[0-9a-f]{64}\b", "ID"), (r"name=[a-z]+_[a-z]+", "name=NAME")];
            let mask = |line: &str| {
                patterns.iter().fold(line.to_owned(), |line, (pattern, placeholder)| {
                    compiled(pattern).replace_all(&line, *placeholder).into_owned()
                })
            };
            return result.stdout.lines().map(mask).collect();
        }
        let mut lines: Vec<&str> = result.stdout.lines().collect();
        if line.starts_with("docker node inspect --pretty") {
            lines.truncate(lines.iter().position(|line| line.starts_with("Platform")).unwrap_or(lines.len()));
        }
        let columns = match line {
            "docker node ls" => ["HOSTNAME", "STATUS", "AVAILABILITY", "MANAGER STATUS"],
            "docker service ls" => ["NAME", "MODE", "REPLICAS", "IMAGE"],
            _ => [""; 4],
        };
        let mut formatted: Vec<String> =
            if lines.first().is_some_and(|first| first.contains(columns[0])) && !columns[0].is_empty() {
                table(&lines, columns)
            } else {
                lines.iter().map(|line| self.mask(line)).collect()
            };
        formatted.extend(result.stderr.lines().map(|line| format!("2> {}", self.mask(line))));
        formatted
    }

    /// Replaces values that vary between runs with placeholders.
    fn mask(&self, line: &str) -> String {
        if line.starts_with("Joined at:") {
            return "Joined at: <time>".to_owned();
        }
        let mut text = String::new();
        let mut rest = line.trim_end();
        while let Some(first) = rest.chars().next() {
            let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(rest.len());
            if let Some(token) = rest.strip_prefix("SWMTKN-1-") {
                text += "<token>";
                rest = token.trim_start_matches(|c: char| c != ' ');
            } else if let Some(socket) = rest.strip_prefix("unix://") {
                text += "unix://<socket>";
                rest = socket.split_once("docker.sock").map_or("", |(_, rest)| rest);
            } else if length == 0 {
                text.push(first);
                rest = &rest[first.len_utf8()..];
            } else {
                let (word, after) = rest.split_at(length);
                let digits = word.bytes().all(|byte| byte.is_ascii_digit());
                match (self.nodes.get(word), length) {
                    (Some(name), _) => text += &format!("<id of {name}>"),
                    (None, 25) => text += "<id>",
                    (None, 12) if text.is_empty() || word.bytes().any(|byte| byte.is_ascii_digit()) => text += "<id>",
                    _ if digits && text.ends_with(':') && after.starts_with("->") => text += "<port>",
                    _ if digits && text.ends_with("timecheck.") && after.starts_with('.') => text.push('N'),
                    _ => text += word,
                }
                rest = after;
            }
        }
        if let Some(up) = text.find(" Up ") {
            text.truncate(up + 3);
        }
        text
    }
}

/// Sorts the rows of nodes that share a hostname, which Docker orders by random ID.
fn sort_duplicate_hostnames<T: AsRef<str> + Ord>(rows: &mut [T]) {
    let host = |row: &T| row.as_ref().trim_start_matches("* | ").split(" | ").next().map(str::to_owned);
    rows.chunk_by_mut(|a, b| host(a) == host(b)).for_each(<[T]>::sort);
}

fn table(lines: &[&str], columns: [&str; 4]) -> Vec<String> {
    let rows = cells(lines);
    let header = &rows[0];
    rows.iter()
        .map(|row| {
            let starred = header.iter().zip(row).any(|(name, cell)| name == "ID" && cell.ends_with('*'));
            let cells = header.iter().zip(row).filter(|(name, _)| columns.contains(&name.as_str()));
            let formatted: Vec<&str> =
                starred.then_some("*").into_iter().chain(cells.map(|(_, cell)| cell.as_str())).collect();
            formatted.join(" | ").trim_end().to_owned()
        })
        .collect()
}

/// Checks the recording itself: each duration is within its declared class.
#[test]
fn recorded_durations_match_their_classes() {
    let items = items();
    let commands: Vec<_> =
        items.iter().filter_map(|item| if let Item::Command(c) = item { Some(c) } else { None }).collect();
    assert!(commands.len() >= 140, "{}", commands.len());
    for command in commands {
        let (from, to) = command.delay.bounds();
        assert!((from..=to).contains(&command.millis), "{command:?}");
        assert_eq!(command.status.is_none(), command.delay == Delay::TimedOut, "{command:?}");
    }
}

/// Known differences, by recording time. The test fails if one no longer occurs.
const KNOWN_DIFFERENCES: &[(&str, &str)] = &[
    ("[312.025]", "force-new-cluster never takes the 10 s more that the recordings of 29.7.2 show"),
    ("[480.138]", "a leader that demoted itself and is promoted 8 s later is a manager at once; there it stalled"),
];

/// Recorded commands that the simulator does not implement.
const NOT_MODELLED: &[&str] = &[];

#[test]
fn quorum_loss_and_recovery_match_the_recording() {
    let items = items();
    let mut skipped: Vec<_> = items
        .iter()
        .filter_map(|item| match item {
            Item::Command(command) if command.delay == Delay::NotModelled => Some(command.line),
            _ => None,
        })
        .collect();
    skipped.sort_unstable();
    assert_eq!(skipped, NOT_MODELLED);
    let mut ends: BTreeMap<&str, usize> = BTreeMap::new();
    for seed in 0.. {
        let mut replay = Replay::new(seed);
        let end = replay.play(&items).unwrap_or("complete");
        *ends.entry(end).or_default() += 1;
        assert!(seed < 1000, "too few seeds match the recording; where the runs ended: {ends:?}");
        if end != "complete" {
            continue;
        }
        let known = |text: &str| KNOWN_DIFFERENCES.iter().find(|(at, _)| text.starts_with(at));
        let (expected, unexpected): (Vec<_>, Vec<_>) = replay.mismatches.iter().partition(|text| known(text).is_some());
        assert!(
            unexpected.is_empty(),
            "seed {seed}: {}",
            unexpected.iter().map(|text| text.as_str()).collect::<Vec<_>>().join("\n")
        );
        let stale = KNOWN_DIFFERENCES.iter().find(|(at, _)| !expected.iter().any(|text| text.starts_with(at)));
        assert_eq!(stale, None, "seed {seed}: remove this known difference");
        if ends["complete"] == crate::support::sample(0..3, 3).count() {
            break;
        }
    }
}
