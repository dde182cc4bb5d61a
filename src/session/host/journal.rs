//! `journalctl -u docker`: the events of the trace that a host's daemon logs, with dockerd's messages.

use super::Context;
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::net::HostId;
use crate::swarm::agent::SessionFailure;
use crate::swarm::api::time::{date, parse_rfc3339, rfc3339_fixed};
use crate::swarm::object::{NodeState, TaskState};
use crate::swarm::world::record::TraceEvent;
use crate::swarm::world::{Fault, World};

/// The options of `journalctl` that are modelled.
#[derive(Default)]
struct Query {
    names_docker: bool,
    lines: Option<usize>,
    /// By the host's clock.
    since: Option<Time>,
    is_reversed: bool,
    messages_only: bool,
}

impl Query {
    /// `None` if an argument is not modelled.
    fn parse(args: &[String], now: Time) -> Option<Self> {
        let mut words =
            args.iter().flat_map(|word| match word.strip_prefix('-').filter(|rest| !rest.starts_with('-')) {
                Some(letters) => {
                    let (flags, value) =
                        letters.split_at(letters.find(['u', 'n', 'o', 'S']).map_or(letters.len(), |at| at + 1));
                    flags
                        .chars()
                        .map(|flag| format!("-{flag}"))
                        .chain((!value.is_empty()).then(|| value.into()))
                        .collect()
                }
                None => word.splitn(2, '=').map(str::to_owned).collect::<Vec<_>>(),
            });
        let mut query = Self::default();
        while let Some(word) = words.next() {
            match word.as_str() {
                "-u" | "--unit" => {
                    words.next().filter(|unit| matches!(unit.as_str(), "docker" | "docker.service"))?;
                    query.names_docker = true;
                }
                "-n" | "--lines" => query.lines = Some(words.next()?.parse().ok()?),
                "-S" | "--since" => query.since = Some(parse_time(&words.next()?, now)?),
                "-o" | "--output" => {
                    query.messages_only = words.next().filter(|format| format == "cat").map(|_| true)?
                }
                "-r" | "--reverse" => query.is_reversed = true,
                "-x" | "-e" | "-l" | "-q" | "--no-pager" | "--full" => {}
                _ => return None,
            }
        }
        query.names_docker.then_some(query)
    }
}

/// Reads `5 minutes ago` or `2026-01-05 09:00:00`.
fn parse_time(text: &str, now: Time) -> Option<Time> {
    let Some(age) = text.strip_suffix("ago") else {
        return parse_rfc3339(&format!("{}Z", text.replace(' ', "T"))).map(Time::from_nanos);
    };
    let (count, unit) = age.split_at(age.find(|c: char| !c.is_ascii_digit())?);
    let unit = match unit.trim() {
        "s" | "sec" | "second" | "seconds" => "s",
        "m" | "min" | "minute" | "minutes" => "m",
        "h" | "hour" | "hours" => "h",
        _ => return None,
    };
    Some(now - Duration::parse(&format!("{count}{unit}")).ok()?)
}

/// A level, a message and an error.
type Entry<'a> = (&'static str, String, Option<&'a str>);

/// What the daemon of `host` logs for an event. `leader` is the host that led then.
fn entry<'a>(world: &World, host: HostId, leader: Option<HostId>, event: &'a TraceEvent) -> Option<Entry<'a>> {
    let name = world.env.name(host);
    let info = |message: String| ("info", message, None);
    let error = |message: &str, error: &'a str| ("error", message.to_owned(), Some(error));
    Some(match event {
        TraceEvent::DaemonUp { host: at } if *at == host => info("Daemon has completed initialization".into()),
        TraceEvent::Fault { fault, .. } if matches!(**fault, Fault::StopHost(at) | Fault::StopDaemon(at) if at == host) => {
            info("Processing signal 'terminated'".into())
        }
        TraceEvent::NotStarted { host: at, text, .. } if *at == host => {
            error("swarm component could not be started", text)
        }
        TraceEvent::SwarmStopped { host: at, error } if *at == host => {
            ("error", format!("cluster exited with error: {error}"), None)
        }
        TraceEvent::Candidate { host: at, term, .. } if *at == host => {
            info(format!("{name} became candidate at term {term}"))
        }
        TraceEvent::Elected { host: at, term } if *at == host => info(format!("{name} became leader at term {term}")),
        TraceEvent::SteppedDown { host: at, no_quorum: true, .. } if *at == host => {
            ("warning", format!("{name} stepped down to follower since quorum is not active"), None)
        }
        TraceEvent::SteppedDown { host: at, term, .. } if *at == host => {
            info(format!("{name} became follower at term {term}"))
        }
        TraceEvent::Refused { host: at, peer, text } if host == *at || host == *peer => {
            // The event does not say which of the two opened the connection.
            error("transport: authentication handshake failed", text)
        }
        TraceEvent::Node { name, state: NodeState::Ready, availability: None, .. } if leader == Some(host) => {
            info(format!("worker {name} was successfully registered"))
        }
        TraceEvent::Task {
            node: Some(node),
            state: TaskState::Failed | TaskState::Rejected,
            from: Some((from, _)),
            err: Some(err),
            ..
        } if node == name && !from.is_terminal() => error("fatal task error", err),
        _ => return None,
    })
}

/// The journal of a host's daemon, oldest first.
fn entries(world: &World, host: HostId) -> Vec<(Time, Entry<'_>)> {
    let mut entries = Vec::new();
    let mut leader = None;
    for record in world.env.trace.iter() {
        if let TraceEvent::Elected { host, .. } = record.what {
            leader = Some(host);
        }
        entries.extend(entry(world, host, leader, &record.what).map(|entry| (record.at, entry)));
    }
    for (at, failure) in world.host(host).session_failures.iter() {
        let error = match failure {
            SessionFailure::RegistrationTimeout => Some("session initiation timed out"),
            SessionFailure::HeartbeatTimeout => {
                Some("rpc error: code = DeadlineExceeded desc = context deadline exceeded")
            }
            SessionFailure::Disconnected => None,
        };
        entries.push((at, ("error", "agent: session failed".into(), error)));
    }
    entries.sort_by_key(|(at, _)| *at);
    entries
}

/// Runs `journalctl` with the words after its name.
pub(super) fn run(context: &mut Context, args: &[String]) {
    if context.refuse_if_off() {
        return;
    }
    let host = context.world().host(context.host());
    let now = context.world().now();
    let Some(query) = Query::parse(args, host.wall(now)).filter(|_| context.world().env.trace.is_on()) else {
        return context.terminal().reject(2, t!(journal_usage));
    };
    let mut lines = Vec::new();
    for (at, (level, message, error)) in entries(context.world(), host.id) {
        let at = host.wall(now) - (now - at);
        if query.since.is_some_and(|since| at < since) {
            continue;
        }
        let prefix = format!("{} {} dockerd: ", date(at.nanos(), "%b %d %T"), host.name);
        let (prefix, time) = (if query.messages_only { "" } else { &prefix }, rfc3339_fixed(at.nanos()));
        let error = error.map(|error| format!(" error={error:?}")).unwrap_or_default();
        lines.push(format!("{prefix}time=\"{time}\" level={level} msg={message:?}{error}\n"));
    }
    lines.drain(..lines.len().saturating_sub(query.lines.unwrap_or(usize::MAX)));
    if query.is_reversed {
        lines.reverse();
    }
    context.assume(t!(journal_partial));
    context.terminal().print(&if lines.is_empty() { "-- No entries --\n".into() } else { lines.concat() });
}
