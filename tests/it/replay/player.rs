//! Replays a recording's commands and faults on a simulated cluster at their recorded times. The replay advances in
//! small steps, so that a search can backtrack.

use super::cluster::{ReplayCluster, RunningCommand};
use super::normalise::IdMap;
use super::output::CapturedOutput;
use super::polling::Poller;
use super::recording::{Item, Purpose, Row, start_time};
use super::tally::{Measurement, Tally, Verdict};
use std::sync::Arc;
use swarmlab::internals::swarm::object::Role;

/// Daemon startup time in milliseconds, if the recording does not give one.
const DEFAULT_STARTUP: i64 = 11_500;
/// How long a mismatching poll is retried, and at what interval, in milliseconds.
const RETRY_WINDOW: i64 = 3_000;
const RETRY_INTERVAL: i64 = 100;
/// How long a transcript's poll may take, in milliseconds.
const POLL_LIMIT: i64 = 120_000;
/// The maximum length of a step, in milliseconds.
const STEP: i64 = 500;

/// A recording and the hosts that it was made on.
#[derive(Debug)]
pub struct RecordedSession {
    /// The file name, without its extension.
    pub name: &'static str,
    /// The file's contents.
    pub recording: &'static str,
    /// Each host's name, last address byte and initial role.
    pub hosts: &'static [(&'static str, u8, Option<Role>)],
    /// The initial seed, unless `tests/recordings/draws.txt` overrides it.
    pub seed: u64,
    /// Setup commands, run on the first host before the recording starts.
    pub setup: &'static str,
}

/// Whether a command is a read-only query whose output changes over time.
fn is_query(line: &str) -> bool {
    const QUERIES: [&str; 9] = [
        "docker service ps",
        "docker service ls",
        "docker service inspect",
        "docker service logs",
        "docker node ls",
        "docker node ps",
        "docker node inspect",
        "docker ps",
        "docker info",
    ];
    QUERIES.iter().any(|prefix| line.starts_with(prefix))
}

/// The reason to skip a command, if any.
pub fn out_of_scope(row: &Row) -> Option<&'static str> {
    if row.line.contains("/usr/local/bin/docker") || row.line.contains("/usr/bin/docker") {
        return Some("another version of the client");
    }
    if row.line.contains("nsenter") || row.line.contains("script -qec") {
        return Some("a tool of the recorder's");
    }
    if row.status == Some(139) {
        return Some("the recorder's own program crashed");
    }
    row.status.is_none().then_some("the recorder gave up waiting")
}

/// Translates a recorded event into the lab command that injects or repairs the same fault.
fn fault_command(text: &str, session: &RecordedSession) -> Option<String> {
    let summary = text.split(';').next().unwrap_or_default();
    let named: Vec<&str> = session.hosts.iter().map(|host| host.0).filter(|name| summary.contains(name)).collect();
    let each = |verb: &str, suffix: &str| {
        let lines: Vec<String> = named.iter().map(|name| format!("{verb} {name}{suffix}")).collect();
        Some(lines.join("; "))
    };
    let others = || {
        let others: Vec<&str> = session.hosts.iter().map(|host| host.0).filter(|name| !named.contains(name)).collect();
        Some(format!("partition {} | {}", named.join(" "), others.join(" ")))
    };
    match text {
        _ if text.starts_with("poll ") => None,
        _ if text.starts_with("stop dockerd") => each("stop", " daemon"),
        _ if text.starts_with("start dockerd") => each("boot", " daemon"),
        _ if text.starts_with("restart dockerd") => {
            Some(format!("{}; wait 4s; {}", each("stop", " daemon")?, each("boot", " daemon")?))
        }
        _ if text.contains("SIGKILL") => each("kill", " daemon"),
        _ if text.contains("SIGTERM") => each("stop", " daemon"),
        _ if text.contains("restarted") => each("boot", ""),
        _ if text.contains("link down") => others(),
        _ if text.contains("link up") => Some("heal".into()),
        _ => None,
    }
}

/// Extracts a command that ran under script(1), and the milliseconds until it was interrupted.
fn script_command(line: &str) -> Option<(&str, i64)> {
    let (_, rest) = line.split_once("(sleep 3; printf \"\\003\"; sleep 2) | script -qec \"")?;
    Some((rest.split('"').next()?, 3_000))
}

/// The request target of a `curl` command that calls the Engine API.
fn api_target(line: &str) -> Option<&str> {
    line.strip_prefix("curl -s --unix-socket /var/run/docker.sock 'http://localhost")?.strip_suffix('\'')
}

/// The player's current activity.
#[derive(Clone, Debug)]
enum Activity {
    Idle,
    /// A command is running. For a query, the cluster's earlier state is kept so that it can be retried.
    Running(RunningCommand, String, Option<Box<ReplayCluster>>),
    /// Polling until the given item and recording time.
    Polling(Box<Poller>, usize, i64),
}

/// The state of a replay.
#[derive(Clone, Debug)]
pub struct Player {
    session: &'static RecordedSession,
    items: Arc<[Item]>,
    cluster: ReplayCluster,
    ids: IdMap,
    /// The results so far.
    pub tally: Tally,
    position: usize,
    /// The simulated time of the recording's start, in milliseconds. It shifts when a command takes longer than
    /// recorded.
    origin: i64,
    activity: Activity,
    /// The next item must not start before this time.
    not_before: i64,
}

impl Player {
    /// Starts a replay with the given seed.
    pub fn new(session: &'static RecordedSession, seed: u64, items: &[Item]) -> Self {
        let mut cluster = ReplayCluster::new(session, seed);
        let mut items = items.to_vec();
        for item in &mut items {
            // Some recordings call their only host `solo4`.
            let hosts: Vec<&mut String> = match item {
                Item::Row(row) => vec![&mut row.host],
                Item::Event { polled, .. } => polled.iter_mut().map(|(host, _)| host).collect(),
            };
            hosts.into_iter().filter(|host| *host == "solo4").for_each(|host| *host = "solo".into());
        }
        let mut ids = IdMap::default();
        // Map a join token that was obtained before the recording started.
        let join_line = items.iter().find_map(|item| match item {
            Item::Row(row) if row.line.contains("swarm join --token SWMTKN-1-") => Some(row.line.clone()),
            _ => None,
        });
        if let Some(line) = join_line.filter(|_| session.hosts[0].2.is_some()) {
            let token = cluster.run(session.hosts[0].0, None, "docker swarm join-token --quiet worker", 10_000);
            ids.learn(&line, &token.stdout);
        }
        // Align the fraction of a second with the recording, so that ages round the same way.
        let offset = (start_time(session.recording) - cluster.now()).rem_euclid(1_000);
        cluster.advance_to(cluster.now() + offset);
        let origin = cluster.now();
        let tally = Tally::new(session.name);
        Self {
            session,
            items: items.into(),
            cluster,
            ids,
            tally,
            position: 0,
            origin,
            activity: Activity::Idle,
            not_before: origin,
        }
    }

    /// Whether every item has been replayed.
    pub fn is_done(&self) -> bool {
        self.position == self.items.len()
    }

    /// The current time of the recording, in milliseconds.
    pub fn clock(&self) -> i64 {
        self.cluster.now() - self.origin
    }

    /// The index of the current item, and the time spent polling it.
    pub fn progress(&self) -> (usize, i64) {
        let elapsed =
            if let Activity::Polling(poller, ..) = &self.activity { poller.elapsed(&self.cluster) } else { 0 };
        (self.position, elapsed)
    }

    /// The number of mismatches so far.
    pub fn mismatches(&mut self) -> usize {
        let missing =
            if let Activity::Polling(poller, ..) = &mut self.activity { poller.missing(&self.cluster) } else { 0 };
        self.tally.count(Verdict::Different) + missing
    }

    /// What the model has assumed so far.
    pub fn assumptions(&self) -> Vec<String> {
        self.cluster.assumptions()
    }

    /// Reseeds the model.
    pub fn reseed(&mut self, seed: u64) {
        self.cluster.reseed(seed);
    }

    /// Advances by at most one step towards `target`, in milliseconds, and returns whether it was reached.
    fn wait(&mut self, target: i64) -> bool {
        self.cluster.advance_to(target.min(self.cluster.now() + STEP));
        self.cluster.now() >= target
    }

    /// Advances the replay by one step.
    pub fn step(&mut self) {
        let items = self.items.clone();
        match std::mem::replace(&mut self.activity, Activity::Idle) {
            Activity::Running(command, line, before) => match self.cluster.resume(&command, STEP) {
                Some(output) => self.compare(output, &line, before),
                None => self.activity = Activity::Running(command, line, before),
            },
            Activity::Polling(mut poller, end, until) => {
                if poller.poll(&mut self.cluster, &self.ids) {
                    poller.record_verdicts(&mut self.ids, &mut self.tally);
                    self.origin = self.cluster.now() - until;
                    self.position = end;
                } else {
                    self.activity = Activity::Polling(poller, end, until);
                }
            }
            Activity::Idle if !self.wait(self.not_before) => {}
            Activity::Idle => match &items[self.position] {
                Item::Event { at, polled, .. } if !polled.is_empty() => {
                    // If polling began right after a command, begin as soon as that command ends.
                    let just_ended = |item: &Item| matches!(item, Item::Row(row) if row.at + row.took + 5 >= *at);
                    if self.position.checked_sub(1).is_some_and(|before| just_ended(&items[before]))
                        || self.wait(self.origin + at)
                    {
                        self.start_polling(*at, polled);
                    }
                }
                Item::Event { at, text, start, .. } => match fault_command(text, self.session) {
                    Some(line) => {
                        let start = if line.starts_with("boot") { start.unwrap_or(DEFAULT_STARTUP) } else { 0 };
                        if self.wait(self.origin + at - start) {
                            self.cluster.control(&line);
                            self.not_before = self.origin + at;
                            self.position += 1;
                        }
                    }
                    None => self.position += 1,
                },
                Item::Row(row) => {
                    if self.wait(self.origin + row.at) {
                        self.start_command(row);
                    }
                }
            },
        }
    }

    /// Starts polling until the next event.
    fn start_polling(&mut self, from: i64, polled: &[(String, String)]) {
        let rest = &self.items[self.position + 1..];
        let end = rest.iter().position(|item| matches!(item, Item::Event { .. })).unwrap_or(rest.len());
        let until = if let Some(Item::Event { at, .. }) = rest.get(end) { *at } else { from };
        let rows = rest[..end].iter().filter_map(|item| if let Item::Row(row) = item { Some(row) } else { None });
        let rows: Vec<&Row> = rows.collect();
        let poller = Poller::new(polled, &rows, (from, until), self.cluster.now(), &mut self.tally);
        self.activity = Activity::Polling(Box::new(poller), self.position + 1 + end, until);
    }

    /// Starts a recorded command.
    fn start_command(&mut self, row: &Row) {
        if let Some(reason) = out_of_scope(row) {
            self.tally.skip(row, reason);
            if let Some((line, limit)) = script_command(&row.line) {
                self.cluster.run(&row.host, Some(80), &self.ids.translate(line), limit);
            }
            return self.next(row);
        }
        let line = self.ids.translate(&row.line);
        if let Some(target) = api_target(&line) {
            // `ID` stands for the host's only container.
            let container = self.cluster.run(&row.host, None, "docker ps -q", timeout(row)).stdout;
            let output = self.cluster.get(&row.host, &target.replace("/ID/", &format!("/{}/", container.trim())));
            return self.compare(output, &line, None);
        }
        if let Some((_, Purpose::Poll)) = row.step {
            let output = self.poll(&row.host, &line);
            return self.compare(output, &line, None);
        }
        let before = is_query(&row.line).then(|| Box::new(self.cluster.clone()));
        match self.cluster.start(&row.host, row.columns, &line, timeout(row)) {
            Ok(command) => self.activity = Activity::Running(command, line, before),
            Err(output) => self.compare(output, &line, before),
        }
    }

    /// Repeats a command until it succeeds or the time limit is reached, and returns its last output.
    fn poll(&mut self, host: &str, line: &str) -> CapturedOutput {
        let deadline = self.cluster.now() + POLL_LIMIT;
        loop {
            let output = self.cluster.run(host, None, line, POLL_LIMIT);
            if output.status == Some(0) || self.cluster.now() >= deadline {
                return output;
            }
            self.cluster.advance_to(self.cluster.now() + STEP);
        }
    }

    fn next(&mut self, row: &Row) {
        self.origin = self.origin.max(self.cluster.now() - row.at - row.took);
        self.position += 1;
    }

    /// Compares the result of a finished command with the recording.
    fn compare(&mut self, output: CapturedOutput, line: &str, before: Option<Box<ReplayCluster>>) {
        let items = self.items.clone();
        let Item::Row(row) = &items[self.position] else { unreachable!("a command runs") };
        let mut actual = output.rendered(row.columns);
        actual.interrupted = row.interrupted.is_some();
        let expected = CapturedOutput::from_row(row).rendered(row.columns);
        self.ids.learn(&expected.stdout, &actual.stdout);
        if matches!(row.step, Some((_, Purpose::Setup | Purpose::Poll))) && actual.status == expected.status {
            return self.next(row);
        }
        let compare = if row.step.is_some() { CapturedOutput::compare_untimed } else { CapturedOutput::compare };
        let same_objects = self.ids.same_objects(&expected.stdout, &actual.stdout)
            && self.ids.same_objects(&expected.stderr, &actual.stderr);
        let matched = compare(&expected, &actual).map(|verdict| (verdict, 0)).or_else(|| {
            let mut later = before?;
            let due = later.now();
            (0..RETRY_WINDOW / RETRY_INTERVAL).find_map(|_| {
                later.advance_to(later.now() + RETRY_INTERVAL);
                let offset = later.now() - due;
                let again = later.run(&row.host, row.columns, line, timeout(row)).rendered(row.columns);
                compare(&expected, &again)?;
                self.ids.learn(&expected.stdout, &again.stdout);
                Some((Verdict::Late, offset))
            })
        });
        let offset = matched.map(|(_, offset)| offset);
        self.tally.measure(row, Measurement { took: actual.took, offset, same_objects });
        match matched {
            Some((verdict, _)) => self.tally.record(row, verdict),
            None => self.tally.record_difference(row, expected, actual),
        }
        self.next(row);
    }
}

/// The command's timeout in milliseconds.
fn timeout(row: &Row) -> i64 {
    row.interrupted.unwrap_or(row.took * 2 + 30_000)
}
