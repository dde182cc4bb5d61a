//! Replays a recording's commands and faults on a simulated cluster at their recorded times. The replay advances in
//! small steps, so that a search can backtrack.

use super::plain::Names;
use super::recording::{Item, Row, began};
use super::said::Said;
use super::stage::{Stage, Typed};
use super::tally::{Tally, Verdict};
use super::watch::Watch;
use std::sync::Arc;
use swarmlab::swarm::object::Role;

/// Daemon startup time in milliseconds, if the recording does not give one.
const START: i64 = 11_500;
/// How long a mismatching poll is retried, and at what interval, in milliseconds.
const LATER: i64 = 3_000;
const AGAIN: i64 = 100;
/// The maximum length of a step, in milliseconds.
const STEP: i64 = 500;

/// A recording and the hosts that it was made on.
#[derive(Debug)]
pub struct Topic {
    /// The file name, without its extension.
    pub name: &'static str,
    /// The file's contents.
    pub recording: &'static str,
    /// Each host's name, last address byte and initial role.
    pub hosts: &'static [(&'static str, u8, Option<Role>)],
    /// The initial seed, unless `tests/recordings/draws.txt` overrides it.
    pub seed: u64,
    /// Setup commands, run on the first host before the recording starts.
    pub before: &'static str,
}

/// Whether a command is a read-only query whose output changes over time.
fn looks(line: &str) -> bool {
    const LOOKS: [&str; 9] = [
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
    LOOKS.iter().any(|look| line.starts_with(look))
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
fn direction(text: &str, topic: &Topic) -> Option<String> {
    let told = text.split(';').next().unwrap_or_default();
    let named: Vec<&str> = topic.hosts.iter().map(|host| host.0).filter(|name| told.contains(name)).collect();
    let each = |verb: &str, what: &str| {
        let lines: Vec<String> = named.iter().map(|name| format!("{verb} {name}{what}")).collect();
        Some(lines.join("; "))
    };
    let others = || {
        let others: Vec<&str> = topic.hosts.iter().map(|host| host.0).filter(|name| !named.contains(name)).collect();
        Some(format!("partition {} | {}", named.join(" "), others.join(" ")))
    };
    match text {
        _ if text.starts_with("poll ") => None,
        _ if text.contains("SIGKILL") => each("kill", " daemon"),
        _ if text.contains("SIGTERM") => each("stop", " daemon"),
        _ if text.contains("restarted") => each("boot", ""),
        _ if text.contains("link down") => others(),
        _ if text.contains("link up") => Some("heal".into()),
        _ => None,
    }
}

/// Extracts a command that ran under script(1), and the milliseconds until it was interrupted.
fn inner(line: &str) -> Option<(&str, i64)> {
    let (_, rest) = line.split_once("(sleep 3; printf \"\\003\"; sleep 2) | script -qec \"")?;
    Some((rest.split('"').next()?, 3_000))
}

/// The player's current activity.
#[derive(Clone, Debug)]
enum Doing {
    Nothing,
    /// A command is running. For a query, the cluster's earlier state is kept so that it can be retried.
    Running(Typed, String, Option<Box<Stage>>),
    /// Polling until the given item and recording time.
    Watching(Box<Watch>, usize, i64),
}

/// The state of a replay.
#[derive(Clone, Debug)]
pub struct Player {
    topic: &'static Topic,
    items: Arc<[Item]>,
    stage: Stage,
    names: Names,
    /// The results so far.
    pub tally: Tally,
    at: usize,
    /// The simulated time of the recording's start, in milliseconds. It shifts when a command takes longer than
    /// recorded.
    origin: i64,
    doing: Doing,
    /// The next item must not start before this time.
    hold: i64,
}

impl Player {
    /// Starts a replay with the given seed.
    pub fn new(topic: &'static Topic, seed: u64, items: &[Item]) -> Self {
        let mut stage = Stage::new(topic, seed);
        let mut items = items.to_vec();
        for item in &mut items {
            // Some recordings call their only host `solo4`.
            let hosts: Vec<&mut String> = match item {
                Item::Row(row) => vec![&mut row.host],
                Item::Event { polled, .. } => polled.iter_mut().map(|(host, _)| host).collect(),
            };
            hosts.into_iter().filter(|host| *host == "solo4").for_each(|host| *host = "solo".into());
        }
        let mut names = Names::default();
        // Map a join token that was obtained before the recording started.
        let typed = items.iter().find_map(|item| match item {
            Item::Row(row) if row.line.contains("swarm join --token SWMTKN-1-") => Some(row.line.clone()),
            _ => None,
        });
        if let Some(line) = typed.filter(|_| topic.hosts[0].2.is_some()) {
            let token = stage.run(topic.hosts[0].0, None, "docker swarm join-token --quiet worker", 10_000);
            names.learn(&line, &token.out);
        }
        // Align the fraction of a second with the recording, so that ages round the same way.
        let early = (began(topic.recording) - stage.now()).rem_euclid(1_000);
        stage.pass_until(stage.now() + early);
        let origin = stage.now();
        let tally = Tally::new(topic.name);
        Self { topic, items: items.into(), stage, names, tally, at: 0, origin, doing: Doing::Nothing, hold: origin }
    }

    /// Whether every item has been replayed.
    pub fn is_done(&self) -> bool {
        self.at == self.items.len()
    }

    /// The current time of the recording, in milliseconds.
    pub fn clock(&self) -> i64 {
        self.stage.now() - self.origin
    }

    /// The index of the current item, and the time spent polling it.
    pub fn progress(&self) -> (usize, i64) {
        let watched = if let Doing::Watching(watch, ..) = &self.doing { watch.passed(&self.stage) } else { 0 };
        (self.at, watched)
    }

    /// The number of mismatches so far.
    pub fn trouble(&mut self) -> usize {
        let missing = if let Doing::Watching(watch, ..) = &mut self.doing { watch.missing(&self.stage) } else { 0 };
        self.tally.count(Verdict::Differs) + missing
    }

    /// Reseeds the model.
    pub fn redraw(&mut self, seed: u64) {
        self.stage.redraw(seed);
    }

    /// Advances by at most one step towards `moment`, and returns whether it was reached.
    fn wait(&mut self, moment: i64) -> bool {
        self.stage.pass_until(moment.min(self.stage.now() + STEP));
        self.stage.now() >= moment
    }

    /// Advances the replay by one step.
    pub fn step(&mut self) {
        let items = self.items.clone();
        match std::mem::replace(&mut self.doing, Doing::Nothing) {
            Doing::Running(typed, line, before) => match self.stage.go_on(&typed, STEP) {
                Some(said) => self.judge(said, &line, before),
                None => self.doing = Doing::Running(typed, line, before),
            },
            Doing::Watching(mut watch, end, until) => {
                if watch.round(&mut self.stage, &self.names) {
                    watch.judge(&mut self.names, &mut self.tally);
                    self.origin = self.stage.now() - until;
                    self.at = end;
                } else {
                    self.doing = Doing::Watching(watch, end, until);
                }
            }
            Doing::Nothing if !self.wait(self.hold) => {}
            Doing::Nothing => match &items[self.at] {
                Item::Event { at, polled, .. } if !polled.is_empty() => {
                    // If polling began right after a command, begin as soon as that command ends.
                    let at_once = |item: &Item| matches!(item, Item::Row(row) if row.at + row.took + 5 >= *at);
                    if self.at.checked_sub(1).is_some_and(|before| at_once(&items[before]))
                        || self.wait(self.origin + at)
                    {
                        self.watch(*at, polled);
                    }
                }
                Item::Event { at, text, start, .. } => match direction(text, self.topic) {
                    Some(line) => {
                        let start = if line.starts_with("boot") { start.unwrap_or(START) } else { 0 };
                        if self.wait(self.origin + at - start) {
                            self.stage.direct(&line);
                            self.hold = self.origin + at;
                            self.at += 1;
                        }
                    }
                    None => self.at += 1,
                },
                Item::Row(row) => {
                    if self.wait(self.origin + row.at) {
                        self.act(row);
                    }
                }
            },
        }
    }

    /// Starts polling until the next event.
    fn watch(&mut self, from: i64, polled: &[(String, String)]) {
        let rest = &self.items[self.at + 1..];
        let end = rest.iter().position(|item| matches!(item, Item::Event { .. })).unwrap_or(rest.len());
        let until = if let Some(Item::Event { at, .. }) = rest.get(end) { *at } else { from };
        let rows = rest[..end].iter().filter_map(|item| if let Item::Row(row) = item { Some(row) } else { None });
        let rows: Vec<&Row> = rows.collect();
        let watch = Watch::new(polled, &rows, (from, until), self.stage.now(), &mut self.tally);
        self.doing = Doing::Watching(Box::new(watch), self.at + 1 + end, until);
    }

    /// Starts a recorded command.
    fn act(&mut self, row: &Row) {
        if let Some(why) = out_of_scope(row) {
            self.tally.skip(row, why);
            if let Some((line, limit)) = inner(&row.line) {
                self.stage.run(&row.host, Some(80), &self.names.translate(line), limit);
            }
            return self.next(row);
        }
        let line = self.names.translate(&row.line);
        let before = looks(&row.line).then(|| Box::new(self.stage.clone()));
        match self.stage.begin(&row.host, row.columns, &line, limit(row)) {
            Ok(typed) => self.doing = Doing::Running(typed, line, before),
            Err(said) => self.judge(said, &line, before),
        }
    }

    fn next(&mut self, row: &Row) {
        self.origin = self.origin.max(self.stage.now() - row.at - row.took);
        self.at += 1;
    }

    /// Compares the result of a finished command with the recording.
    fn judge(&mut self, said: Said, line: &str, before: Option<Box<Stage>>) {
        let items = self.items.clone();
        let Item::Row(row) = &items[self.at] else { unreachable!("a command runs") };
        let mut ours = said.shown(row.columns);
        ours.interrupted = row.interrupted.is_some();
        let theirs = Said::of(row).shown(row.columns);
        self.names.learn(&theirs.out, &ours.out);
        let verdict = theirs.is(&ours).or_else(|| {
            let mut later = before?;
            (0..LATER / AGAIN).find_map(|_| {
                later.pass_until(later.now() + AGAIN);
                let again = later.run(&row.host, row.columns, line, limit(row)).shown(row.columns);
                theirs.is(&again).map(|_| self.names.learn(&theirs.out, &again.out)).map(|()| Verdict::Later)
            })
        });
        match verdict {
            Some(verdict) => self.tally.judge(row, verdict, "", ""),
            None => self.tally.judge(row, Verdict::Differs, &theirs.text(), &ours.text()),
        }
        self.next(row);
    }
}

/// The command's timeout in milliseconds.
fn limit(row: &Row) -> i64 {
    row.interrupted.unwrap_or(row.took * 2 + 30_000)
}
