//! Advances the requests in the request table, from the first packet to the response or the failure.
//!
//! A request is modelled as a flow. The path of its first packet is computed for each transmission, and its round-trip
//! time is drawn from the links. A server that depends on other services sends its own requests before it responds.
//!
//! Source: networking.md §5.3, §7.

mod datagram;
mod exec;
mod keep_alive;

use super::dataplane::transit::{Sent, packet_sent};
use super::dataplane::{dns, follow};
use super::event::Event;
use super::{Told, World};
use crate::engine::limits::MAX_CALLS_PER_REQUEST;
use crate::engine::{Duration, Key, Time};
use crate::i18n::{Text, t};
use crate::swarm::daemon::engine::Container;
use crate::swarm::daemon::engine::access_log::{Served, Visit, itself, served, writes_visits};
use crate::swarm::daemon::image::ImageBehaviour;
use crate::swarm::network::connection::{Connection, Next, Outcome, Page, Patience};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::{Fate, Narrow, Place, Step};
use crate::swarm::network::record::Endpoint;
use crate::swarm::requests::client::Heard;
use crate::swarm::requests::table::{Asker, Open, Stage};
use crate::swarm::requests::trace::{Story, Target};
pub(crate) use exec::step_process;
use std::net::Ipv4Addr;
use std::sync::Arc;

/// How long an unacknowledged segment is retransmitted (Linux's `tcp_retries2`).
const RESENT: Duration = Duration::from_secs(924);
/// The size of the headers in a response's first packet, in bytes.
const HEADERS: i64 = 200;
/// Maximum depth of nested requests between services.
const DEPTH: u32 = 8;

/// Whether an image's response fits the path's MTU. One that does not is dropped silently.
pub(super) fn arrives(image: &ImageBehaviour, narrow: Option<Narrow>) -> bool {
    narrow.is_none_or(|narrow| image.page + HEADERS <= i64::from(narrow.fits))
}

/// The response of a server that has no dependencies.
pub(super) fn plain_page(container: &Container) -> String {
    Page::of(&itself(container))
}

/// A server's processing time, which varies by 20 % either way.
pub(super) fn work(image: &ImageBehaviour, draws: Key) -> Duration {
    let base = image.answers_after.as_nanos().unsigned_abs();
    Duration::from_nanos((base - base / 5 + draws.below(u64::MAX, base * 2 / 5)) as i64)
}

impl World {
    /// Starts a request and returns its number. `asker` gets the outcome.
    pub fn ask(&mut self, from: Place, to: (Ipv4Addr, u16), patience: impl Into<Patience>, asker: Asker) -> u64 {
        let connection = Connection::new(from, to, self.now(), patience);
        let number = self.env.asking.number();
        let open = Open { connection, asker, stage: Stage::Opening, parts: Vec::new(), what: Arc::default() };
        self.env.asking.open.insert(number, open);
        self.asking_goes_on(number);
        number
    }

    /// Adds a request to the table whose first packet has already been sent.
    pub(super) fn ask_on(&mut self, connection: Connection, mut sent: Sent, asker: Asker) {
        if sent.hops.is_empty() {
            // The hops were not recorded while the request was expected to succeed.
            let (_, way) = follow(&self.hosts, &self.env, connection.from, connection.to, sent.entry, true);
            sent.hops = way.steps.unwrap_or_default();
        }
        let number = self.env.asking.number();
        let open = Open {
            connection: connection.clone(),
            asker,
            stage: Stage::Opening,
            parts: Vec::new(),
            what: Arc::default(),
        };
        self.env.asking.open.insert(number, open);
        self.sent(number, connection, sent, self.env.kernel.now());
    }

    /// Records a failed lookup as a request, so that `why` can explain it. Returns its number.
    pub fn nameless(&mut self, from: Place, name: &str, for_another: bool) -> u64 {
        let (place, why) = dns::lookup_failure(&self.hosts, &self.env, from, name);
        let step = Step::new(place, why);
        let (now, number) = (self.now(), self.env.asking.number());
        let story = Story {
            number,
            from,
            to: Target::Name(name.into()),
            begun: now,
            tries: vec![(now, vec![step.in_english()])],
            parts: Vec::new(),
            entry: None,
            for_another,
            outcome: Some(Outcome::NoName),
            took: Duration::ZERO,
        };
        self.env.asking.keep(story, vec![vec![step]]);
        number
    }

    /// Records the failed lookups among a program's journal entries.
    pub fn names_failed<'a>(&mut self, from: Place, heard: impl IntoIterator<Item = &'a Heard>) {
        for heard in heard {
            if let Heard::Name(name, Answer::NoSuchName | Answer::Failed) = heard {
                self.nameless(from, name, false);
            }
        }
    }

    /// A request's randomness depends only on its endpoints and start time, so one more request changes no other.
    fn draws(&self, connection: &Connection) -> Key {
        self.env.seed.key("request", &(connection.from, connection.to, connection.begun.nanos()))
    }

    /// Handles a request's timer.
    pub(super) fn asking_goes_on(&mut self, number: u64) {
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        let now = self.env.kernel.now();
        let late = open.connection.limit.is_some_and(|limit| now >= limit);
        match std::mem::replace(&mut open.stage, Stage::Opening) {
            Stage::Opening => self.send_first(number),
            Stage::Travelling { by, seen, back } => {
                if !self.answers_raw(number, by, seen, back) {
                    self.arrives(number, by, seen, back);
                }
            }
            Stage::Working { .. } if late => self.ends(number, Outcome::NoAnswer),
            working @ Stage::Working { .. } => open.stage = working,
            Stage::Done(outcome) => self.ends(number, outcome),
        }
    }

    /// Enters `stage` until the given time, or until the client times out.
    fn waits(&mut self, number: u64, until: Time, stage: Stage) {
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        let (until, stage) = match open.connection.limit {
            Some(limit) if limit < until => (limit, Stage::Done(Outcome::NoAnswer)),
            _ => (until, stage),
        };
        open.stage = stage;
        self.env.kernel.schedule(until, Event::Asking(number));
    }

    /// Sends attempt number `tries` of a connection's first packet, and commits the load balancer's choice.
    pub(super) fn send(&mut self, connection: &Connection, draws: Key, tries: u64, explain: bool) -> Sent {
        let Connection { from, to, entry, .. } = *connection;
        let sent = packet_sent(&self.hosts, &self.env, (from, to), entry, (draws, tries), explain);
        if let Some(entry) = sent.entry.filter(|_| sent.fresh) {
            entry.take(self.host_mut(entry.host).0);
            self.check_turn(&entry);
        }
        sent
    }

    /// Sends or retransmits the first packet.
    fn send_first(&mut self, number: u64) {
        let now = self.env.kernel.now();
        let Some(open) = self.env.asking.open.get(&number) else { return };
        let connection = open.connection.clone();
        let draws = self.draws(&connection);
        let sent = self.send(&connection, draws, connection.tries.len() as u64, true);
        self.sent(number, connection, sent, now);
    }

    /// Continues a request according to the outcome of its first packet.
    fn sent(&mut self, number: u64, mut connection: Connection, sent: Sent, now: Time) {
        let Sent { fate, entry, narrow, travel, data, hops, .. } = sent;
        (connection.entry, connection.narrow) = (entry, narrow);
        // Nothing is retransmitted while an ARP query is pending.
        if !connection.only_waits(fate) {
            connection.record_attempt(now, hops);
        }
        if fate == Fate::NoRoute && !connection.has_asked() {
            connection.joins_question(self.env.asking.seeks(connection.from, connection.to.0, now));
        }
        let next = connection.looked(fate, now);
        let limit = connection.connect_by;
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        open.connection = connection;
        match next {
            Next::Look(at) => {
                self.env.kernel.schedule(at, Event::Asking(number));
            }
            Next::Taken { by, seen } => match limit {
                // The client times out during the handshake.
                Some(limit) if limit <= now + travel => {
                    open.stage = Stage::Done(Outcome::TimedOut);
                    self.env.kernel.schedule(limit, Event::Asking(number));
                }
                _ => {
                    let back = data / 2;
                    self.waits(number, now + travel + (data - back), Stage::Travelling { by, seen, back });
                }
            },
            Next::Over(at, outcome) => {
                // A refusal takes a round trip, like a handshake.
                let near = matches!(outcome, Outcome::Refused | Outcome::Reset);
                let at = if near { now + travel } else { at };
                open.stage = Stage::Done(outcome);
                self.env.kernel.schedule(at, Event::Asking(number));
            }
        }
    }

    /// Handles a request that has reached the server, which first calls its dependencies if it has any.
    fn arrives(&mut self, number: u64, by: Endpoint, seen: Ipv4Addr, back: Duration) {
        let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
        let Some(container) = container.filter(|container| container.runs()) else {
            return self.waits(number, self.now() + back, Stage::Done(Outcome::Reset));
        };
        if container.behaviour.asks().next().is_none() || self.depth(number) >= DEPTH {
            return self.answers(number, by, seen, back, &[]);
        }
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        open.stage = Stage::Working { by, seen, back, heard: Vec::new(), calls: 0 };
        if let Some(limit) = open.connection.limit {
            self.env.kernel.schedule(limit, Event::Asking(number));
        }
        self.asks_next(number);
    }

    /// The nesting depth of a request.
    fn depth(&self, number: u64) -> u32 {
        match self.env.asking.open.get(&number).map(|open| open.asker) {
            Some(Asker::Program(_, depth)) => depth,
            _ => 0,
        }
    }

    /// Calls the server's next dependency, or responds if there is none left.
    fn asks_next(&mut self, number: u64) {
        let Some(open) = self.env.asking.open.get(&number) else { return };
        let Stage::Working { by, seen, back, heard, .. } = &open.stage else { return };
        let (by, seen, back, heard) = (*by, *seen, *back, heard.clone());
        let host = &self.hosts[by.host.index()];
        let container = host.engine.containers.get(&by.container).filter(|container| container.runs());
        let Some(container) = container else {
            return self.waits(number, self.now() + back, Stage::Done(Outcome::Reset));
        };
        let Some(url) = container.behaviour.asks().nth(heard.len()).cloned() else {
            return self.answers(number, by, seen, back, &heard);
        };
        if self.env.asking.count_call(number) > MAX_CALLS_PER_REQUEST {
            self.env.assume(t!(traffic_call_limit, limit = MAX_CALLS_PER_REQUEST));
            let text = format!("more than {MAX_CALLS_PER_REQUEST} calls for one request");
            let page = Arc::new(Page { status: 500, text, file: None, by, seen });
            return self.waits(number, self.now() + back, Stage::Done(Outcome::Answered(page)));
        }
        let (name, port) = address(&url);
        let draws = self.env.seed.key("request.name", &(by.container.0, heard.len(), self.env.kernel.now().nanos()));
        let from = Place::Container(by);
        match dns::resolve(host, container, name, draws, &self.env) {
            Answer::Addresses(found) => {
                let asker = Asker::Program(number, self.depth(number) + 1);
                // `ask` may finish the request before it returns the number.
                let part = self.env.asking.next + 1;
                self.notes_part(number, &url, part);
                self.ask(from, (found[0], port), None, asker);
            }
            _ => {
                let part = self.nameless(from, name, true);
                self.notes_part(number, &url, part);
                self.part_ends(number, Outcome::NoName);
            }
        }
    }

    fn notes_part(&mut self, number: u64, url: &Arc<str>, part: u64) {
        if let Some(open) = self.env.asking.open.get_mut(&number) {
            open.parts.push((url.clone(), part));
        }
    }

    /// Handles the outcome of a call to a dependency.
    fn part_ends(&mut self, number: u64, outcome: Outcome) {
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        let Stage::Working { by, back, heard, .. } = &mut open.stage else { return };
        let (by, back, at) = (*by, *back, heard.len());
        let failed = !matches!(outcome, Outcome::Answered(_));
        heard.push(outcome);
        let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
        let breaks = container.is_some_and(|c| c.behaviour.breaks && at < c.behaviour.calls.len());
        if failed && breaks {
            return self.waits(number, self.now() + back, Stage::Done(Outcome::Empty));
        }
        self.asks_next(number);
    }

    /// Builds the response from the results of the server's dependencies.
    fn answers(&mut self, number: u64, by: Endpoint, seen: Ipv4Addr, back: Duration, heard: &[Outcome]) {
        let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
        let Some(container) = container.filter(|container| container.runs()) else {
            return self.waits(number, self.now() + back, Stage::Done(Outcome::Reset));
        };
        let behaviour = container.behaviour.clone();
        let Some(open) = self.env.asking.open.get_mut(&number) else { return };
        if let Some(narrow) = open.connection.narrow.filter(|_| !arrives(&behaviour, open.connection.narrow)) {
            let whose = container.task().map_or_else(|| container.name.to_string(), |task| task.name());
            let Narrow { largest, added, carries, ends: (a, b), .. } = narrow;
            let around = if added == 0 { Text::default() } else { t!(why_mtu_overhead, bytes = added) };
            let what = t!(
                why_hop_mtu_exceeded,
                bytes = behaviour.page + HEADERS,
                size = largest,
                overhead = around,
                from = self.env.names[a.index()],
                to = self.env.names[b.index()],
                mtu = carries
            );
            open.connection.record_step(Step::new(t!(why_hop_response, task = whose), what));
            // The server retransmits until its kernel gives up.
            return self.waits(number, self.now() + RESENT, Stage::Done(Outcome::NoAnswer));
        }
        let mut text = itself(container);
        let takes = work(&behaviour, self.draws(&self.env.asking.open[&number].connection));
        let mut status = 200;
        for (at, (url, part)) in behaviour.asks().zip(heard).enumerate() {
            let (name, _) = address(url);
            match part {
                Outcome::Answered(page) if page.status < 500 => text += &format!("; {name}: {}", page.text),
                failed => {
                    if at < behaviour.calls.len() && !behaviour.breaks {
                        status = 500;
                    }
                    text += &format!("; {name}: {}", failed.word());
                }
            }
        }
        let asked = self.env.asking.open.get(&number).map(|open| open.what.clone()).unwrap_or_default();
        let mut file = None;
        if status == 200 {
            match served(container, &self.hosts[by.host.index()].engine.paths, &asked.path) {
                Served::Itself => {}
                Served::Page(content) => {
                    let said = String::from_utf8_lossy(&content);
                    text = said.lines().find(|line| !line.trim().is_empty()).unwrap_or_default().trim().to_owned();
                    file = Some(content.clone());
                }
                Served::Nothing => (status, text) = (403, "403 Forbidden".to_owned()),
                Served::Unknown => (status, text) = (404, "404 Not Found".to_owned()),
            }
        }
        let page = Arc::new(Page { status, text, file, by, seen });
        let (at, bytes) = (self.now() + takes, page.html().len());
        if !self.env.asking.open[&number].connection.unlisted {
            self.visited(by, Visit { at, from: seen, asked, status, bytes });
        }
        if !self.expires_before(number, at) {
            self.waits(number, at + back, Stage::Done(Outcome::Answered(page)));
        }
    }

    /// Adds a request to the server's access log, if it keeps one.
    pub(super) fn visited(&mut self, by: Endpoint, visit: Visit) {
        let container = self.hosts[by.host.index()].engine.containers.get(&by.container);
        if container.is_some_and(writes_visits) {
            let (host, env) = self.host_mut(by.host);
            host.engine_do(env, |engine, _, out| engine.visited(by.container, visit, out));
        }
    }

    /// Removes a request from the table and delivers its outcome.
    fn ends(&mut self, number: u64, outcome: Outcome) {
        let Some(open) = self.env.asking.open.remove(&number) else { return };
        let (begun, now) = (open.connection.begun, self.now());
        let took = now - begun;
        if !open.connection.unlisted {
            let story = open.story(number, now, Some(outcome.clone()));
            self.env.asking.keep(story, open.connection.paths);
        }
        match open.asker {
            Asker::Client(client) => self.env.told.push(Told::Heard { client, request: number, outcome, took }),
            Asker::Inside(host, exec) => {
                self.host_mut(host).0.engine.told(exec, [Heard::Page(outcome, took, number)]);
                self.inside(host, exec);
            }
            Asker::Program(of, _) => self.part_ends(of, outcome),
            Asker::Load(load) => self.load_told(load, number, begun, outcome, took),
        }
    }
}

/// The host and the port of a URL.
fn address(url: &str) -> (&str, u16) {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    let authority = rest.split('/').next().unwrap_or(rest);
    match authority.split_once(':') {
        Some((name, port)) => (name, port.parse().unwrap_or(80)),
        None => (authority, 80),
    }
}
