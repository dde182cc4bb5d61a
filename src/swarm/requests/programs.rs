//! Network clients: `nslookup`, `getent`, `wget` and probes such as `pg_isready`, with BusyBox's messages.
//!
//! Source: networking.md §3.4, §4.3; recordings docker-29/01 and 05, docker/10; BusyBox 1.35.

use super::client::{Client, JournalEntry, Network, PendingOperation};
use super::options::Options;
use super::{CommandOutput, HttpRequest};
use crate::engine::{Duration, Time};
use crate::swarm::network::connection::Outcome;
use crate::swarm::network::names::Answer;
use std::net::Ipv4Addr;

/// The default timeout of BusyBox's `wget`.
const WGET_TIMEOUT: Duration = Duration::from_secs(900);
/// How many redirects it follows.
const WGET_REDIRECTS: usize = 16;

/// Runs a command line from its journal. Returns its output, the new journal entries and what it waits for, or `None` if it
/// is not a client program.
pub(crate) fn run_command(
    network: &dyn Network,
    words: &[String],
    input: &str,
    started: Time,
    journal: &[JournalEntry],
) -> Option<(CommandOutput, Vec<JournalEntry>, Option<PendingOperation>)> {
    let client = Client::new(network, started, journal);
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let (name, args) = words.split_first()?;
    let output = run(&client, name, args, input)?;
    let (new, pending) = client.finish();
    Some((output, new, pending))
}

/// Runs a client program. Returns `None` if `name` is not one.
pub(crate) fn run(client: &Client<'_>, name: &str, args: &[&str], input: &str) -> Option<CommandOutput> {
    Some(match name {
        "nslookup" => nslookup(client, args),
        "getent" => getent(client, args),
        "ping" => super::ping::ping(client, args).unwrap_or_else(|error| error),
        "nc" => super::nc::connect(client, args, input).unwrap_or_else(|error| error),
        crate::shell::socket::CONNECT => super::nc::open_socket(client, args),
        "wget" => wget(client, args).unwrap_or_else(|error| error),
        "curl" => super::curl::curl(client, args),
        _ => return None,
    })
}

/// The DNS record types that `nslookup` accepts.
const RECORD_TYPES: [&str; 10] = ["any", "a", "aaaa", "cname", "mx", "ns", "ptr", "soa", "srv", "txt"];
/// Total time that `nslookup` waits for an unresponsive server, over two attempts.
const DNS_TIMEOUT: Duration = Duration::from_secs(10);

/// Parses the address from an `in-addr.arpa` name.
fn parse_reverse_name(name: &str) -> Option<Ipv4Addr> {
    let [a, b, c, d] = name.trim_end_matches('.').strip_suffix(".in-addr.arpa")?.parse::<Ipv4Addr>().ok()?.octets();
    Some(Ipv4Addr::new(d, c, b, a))
}

fn nslookup(client: &Client<'_>, args: &[&str]) -> CommandOutput {
    let (flags, names): (Vec<&str>, Vec<&str>) = args.iter().partition(|arg| arg.starts_with('-'));
    let Some(name) = names.first() else {
        return CommandOutput::failed(
            1,
            "BusyBox v1.35.0 multi-call binary.\n\nUsage: nslookup [-type=QUERY_TYPE] [-debug] HOST [DNS_SERVER]\n\nQuery DNS about HOST\n",
        );
    };
    let query_types = flags.iter().filter_map(|flag| flag[1..].split_once('=')).filter(|(key, _)| {
        // Option names may be abbreviated.
        !key.is_empty() && ["type", "querytype"].iter().any(|full_name| full_name.starts_with(key))
    });
    let query_types: Vec<String> = query_types.map(|(_, kind)| kind.to_lowercase()).collect();
    if let Some(kind) = query_types.iter().find(|kind| !RECORD_TYPES.contains(&kind.as_str())) {
        return CommandOutput::failed(1, format!("nslookup: invalid query type \"{kind}\"\n"));
    }
    let default_server = client.network.resolver();
    let server = match names.get(1).map(|server| (server, client.resolve(server))) {
        None => default_server.to_owned(),
        Some((_, Answer::Addresses(found))) => found[0].to_string(),
        Some((server, _)) => return CommandOutput::failed(1, format!("nslookup: bad address '{server}'\n")),
    };
    let is_external_server = server != default_server;
    let mut out = format!("Server:\t\t{server}\nAddress:\t{server}:53\n\n");
    if is_external_server && !client.network.reaches_internet() {
        out += ";; connection timed out; no servers could be reached\n\n";
        return CommandOutput { out, status: 1, ..CommandOutput::default() }.after(DNS_TIMEOUT);
    }
    if let Some(address) = name.parse().ok().or_else(|| parse_reverse_name(name)) {
        let [a, b, c, d] = address.octets();
        let reverse_name = format!("{d}.{c}.{b}.{a}.in-addr.arpa");
        return match client.network.reverse_lookup(address).filter(|_| !is_external_server) {
            Some(found) => {
                CommandOutput::success(format!("{out}Non-authoritative answer:\n{reverse_name}\tname = {found}\n\n"))
            }
            None => {
                out += &format!("** server can't find {reverse_name}: NXDOMAIN\n\n");
                CommandOutput { out, status: 1, ..CommandOutput::default() }
            }
        };
    }
    // Without a type, both A and AAAA are queried, and the answers arrive in any order.
    let query_count = query_types.len().max(1) * if query_types.is_empty() { 2 } else { 1 };
    match if is_external_server { Answer::NoSuchName } else { client.lookup(name) } {
        Answer::Addresses(addresses) => {
            let found: String =
                addresses.iter().map(|address| format!("Name:\t{name}\nAddress: {address}\n")).collect();
            let parts: Vec<&str> = match client.random("nslookup.order").below(0, 2) {
                _ if !query_types.is_empty() => query_types
                    .iter()
                    .map(|kind| if matches!(kind.as_str(), "a" | "any") { found.as_str() } else { "" })
                    .collect(),
                0 => vec![&found, ""],
                _ => vec!["", &found],
            };
            for part in parts {
                out += &format!("Non-authoritative answer:\n{part}\n");
            }
            CommandOutput::success(out)
        }
        failed => {
            let rcode = if failed == Answer::Failed { "SERVFAIL" } else { "NXDOMAIN" };
            for _ in 0..query_count {
                out += &format!("** server can't find {name}: {rcode}\n\n");
            }
            CommandOutput { out, status: 1, ..CommandOutput::default() }
        }
    }
}

fn getent(client: &Client<'_>, args: &[&str]) -> CommandOutput {
    match args {
        ["hosts" | "ahosts" | "ahostsv4", name] => match client.resolve(name) {
            Answer::Addresses(addresses) => {
                let prints_one = args[0] == "hosts" && !client.network.has_glibc();
                let listed = if prints_one { &addresses[..1] } else { &addresses[..] };
                CommandOutput::success(
                    listed.iter().map(|address| format!("{address:<15} {name}\n")).collect::<String>(),
                )
            }
            _ => CommandOutput { status: 2, ..CommandOutput::default() },
        },
        _ => CommandOutput::unsupported("getent", &args.join(" ")),
    }
}

/// Whether a name looks like one on the Internet.
pub(crate) fn is_public_name(name: &str) -> bool {
    const DOMAINS: &str = "biz ca cn co com de edu eu fr gov in info io jp me net nl org ru su uk us";
    let top = name.trim_end_matches('.').rsplit_once('.').filter(|(rest, _)| *rest != "tasks");
    top.is_some_and(|(_, top)| DOMAINS.split(' ').any(|domain| domain == top))
}

/// The `strerror` text if no connection was established.
pub(crate) fn connect_error(outcome: &Outcome) -> Option<&'static str> {
    match outcome {
        Outcome::Refused | Outcome::NoName => Some("Connection refused"),
        Outcome::NoRoute => Some("Host is unreachable"),
        Outcome::Unreachable => Some("Network is unreachable"),
        Outcome::GaveUp | Outcome::TimedOut => Some("Operation timed out"),
        Outcome::Answered(_) | Outcome::NoAnswer | Outcome::Reset | Outcome::Empty => None,
    }
}

/// A client such as `pg_isready`, whose result depends only on whether it can connect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Probe {
    pub host: String,
    pub port: u16,
    /// Its output if it connects.
    pub success: String,
    /// Its output otherwise.
    pub failure: String,
    /// Its output if the name does not resolve, unless that is `failure` too.
    pub unknown_host: String,
    /// The password that it sends.
    pub password: Option<String>,
    /// Its exit status if it does not connect.
    pub status: i32,
}

/// The agent of `redis-cli ping`. A server that has a password answers with this summary, and with the password as its
/// body. The client compares them, which keeps passwords out of the request's trace.
pub(crate) const REDIS_PING: &str = "redis-cli";

/// Runs a client whose result depends only on whether it can connect and log in.
pub(crate) fn probe(client: &Client<'_>, program: &str, probe: Probe) -> CommandOutput {
    // pg_isready gives up after three seconds, and reports failures on stdout.
    let postgres = program == "pg_isready";
    let (outcome, took, _) = match client.resolve(&probe.host) {
        Answer::Addresses(found) => {
            let agent = if probe.success == "PONG\n" { REDIS_PING } else { "-" };
            let connect = HttpRequest { method: super::nc::TCP, path: String::new(), agent, ..HttpRequest::default() };
            client.request((found[0], probe.port), postgres.then_some(Duration::from_secs(3)).into(), None, connect)
        }
        _ => (Outcome::NoName, Duration::ZERO, 0),
    };
    match outcome {
        Outcome::Answered(page)
            if page.text == REDIS_PING && page.file.as_deref() != probe.password.as_deref().map(str::as_bytes) =>
        {
            let mut output = CommandOutput::success("NOAUTH Authentication required.\n");
            if probe.password.is_some() {
                output.err = "AUTH failed: WRONGPASS invalid username-password pair or user is disabled.\n".into();
            }
            output.after(took)
        }
        Outcome::Answered(_) => CommandOutput::success(probe.success).after(took),
        _ if postgres => CommandOutput { status: probe.status, took, ..CommandOutput::success(probe.failure) },
        Outcome::NoName if !probe.unknown_host.is_empty() => CommandOutput::failed(probe.status, probe.unknown_host),
        _ => {
            let reason = match outcome {
                Outcome::NoName => "Name or service not known",
                _ => connect_error(&outcome).unwrap_or("Connection reset by peer"),
            };
            CommandOutput::failed(probe.status, probe.failure.replace("{reason}", reason)).after(took)
        }
    }
}

/// A parsed URL.
pub(crate) struct Url {
    /// The host as written, without the brackets of an IPv6 address.
    pub host: String,
    /// `None` if the port is invalid.
    pub port: Option<u16>,
    pub path: String,
    pub tls: bool,
}

impl Url {
    pub(crate) fn parse(text: &str) -> Self {
        let (secure, rest) = match text.split_once("://") {
            Some((scheme, rest)) => (scheme == "https", rest),
            None => (false, text),
        };
        let (authority, path) =
            rest.split_once('/').map_or((rest, "/".to_owned()), |(host, path)| (host, format!("/{path}")));
        let (host, port) = match authority.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
            Some((address, rest)) => (address, rest.strip_prefix(':')),
            None => authority.rsplit_once(':').map_or((authority, None), |(host, port)| (host, Some(port))),
        };
        let port = port.map_or(Some(if secure { 443 } else { 80 }), |port| port.parse().ok());
        Self { host: host.to_owned(), port, path, tls: secure }
    }

    /// The URL that a `Location` header names.
    pub(super) fn follow(&self, location: &str) -> Self {
        match location.starts_with('/') {
            true => Self { host: self.host.clone(), path: location.to_owned(), ..*self },
            false => Self::parse(location),
        }
    }
}

/// The long options of `wget`. Those with `_` need no action.
const WGET_OPTIONS: [(&str, char); 14] = [
    ("quiet", 'q'),
    ("spider", 's'),
    ("server-response", 'S'),
    ("output-document", 'O'),
    ("timeout", 'T'),
    ("tries", 't'),
    ("user-agent", 'U'),
    ("proxy", 'Y'),
    ("header", '+'),
    ("post-data", '='),
    ("no-verbose", '_'),
    ("no-cache", '_'),
    ("no-proxy", '_'),
    ("no-check-certificate", '_'),
];

fn wget(client: &Client<'_>, args: &[&str]) -> Result<CommandOutput, CommandOutput> {
    // BusyBox itself ignores -t and -n.
    let options = Options::parse("wget", args, "qsS4O:T:t:U:Y:n:P:+:=:", &WGET_OPTIONS)?;
    let mut url = match options.operands[..] {
        [url] => Url::parse(url),
        [] => {
            return Err(CommandOutput::failed(
                1,
                "BusyBox v1.35.0 multi-call binary.\n\nUsage: wget [-cqS] [--spider] [-O FILE] [-o LOGFILE] [--header STR]\n\t[--post-data STR | --post-file FILE] [-Y on/off]\n\t[-P DIR] [-U AGENT] [-T SEC] URL...\n",
            ));
        }
        _ => return Err(CommandOutput::unsupported("wget", "URL URL")),
    };
    let name = url.path.rsplit('/').next().filter(|name| !name.is_empty()).unwrap_or("index.html");
    let file = match (options.value('O'), options.value('P')) {
        (None, Some(dir)) => format!("{dir}/{name}"),
        (file, _) => file.unwrap_or(name).to_owned(),
    };
    let (quiet, limit) = (options.has('q'), options.seconds("wget", 'T')?);
    let (mut err, mut took, mut redirects) = (String::new(), Duration::ZERO, 0);
    let started = client.clock.get();
    let (outcome, found) = loop {
        let host = &url.host;
        let fail = |problem: &str| CommandOutput::failed(1, format!("{err}wget: {problem} '{host}'\n")).after(took);
        let port = url.port.ok_or_else(|| fail("bad port spec"))?;
        let Answer::Addresses(addresses) = client.resolve(host) else { return Err(fail("bad address")) };
        let found = addresses[0];
        if !quiet {
            err += &format!("Connecting to {host} ({found}:{port})\n");
        }
        let mut request = HttpRequest::for_host(host, port, Some(url.tls));
        options.values('+').for_each(|header| request.add_header(header));
        let method = if options.has('=') { "POST" } else { "GET" };
        let request = HttpRequest { method, path: url.path.clone(), agent: "Wget", ..request };
        let (outcome, elapsed, _) = client.request((found, port), limit.or(Some(WGET_TIMEOUT)).into(), None, request);
        took += elapsed;
        client.clock.set(started + took);
        let Outcome::Answered(response) = &outcome else { break (outcome, found) };
        if options.has('S') {
            err.extend(super::curl::head(response).lines().flat_map(|line| ["  ", line, "\n"]));
        }
        // The Internet is not modelled, so a redirect to it is the last step.
        match response.location().map(|location| url.follow(location)).filter(|next| !is_public_name(&next.host)) {
            None => break (outcome, found),
            Some(_) if redirects == WGET_REDIRECTS => {
                return Err(CommandOutput::failed(1, err + "wget: too many redirections\n").after(took));
            }
            Some(next) => (url, redirects) = (next, redirects + 1),
        }
    };
    let failure = match outcome {
        Outcome::Answered(response) if response.status >= 400 => {
            format!("server returned error: HTTP/1.1 {} {}", response.status, response.reason())
        }
        Outcome::Answered(_) if options.has('s') => {
            return Ok(CommandOutput::failed(0, err + if quiet { "" } else { "remote file exists\n" }).after(took));
        }
        Outcome::Answered(response) => {
            let body = response.html();
            if !quiet {
                let bar = format!("{file:<20} 100% |{}| {:>5}  0:00:00 ETA", "*".repeat(32), body.len());
                err += &match file.as_str() {
                    "-" => format!("writing to stdout\n{bar}\nwritten to stdout\n"),
                    _ => format!("saving to '{file}'\n{bar}\n'{file}' saved\n"),
                };
            }
            let (out, saved) = if file == "-" { (body, Vec::new()) } else { (String::new(), vec![(file, body)]) };
            return Ok(CommandOutput { out, err, took, saved, ..CommandOutput::default() });
        }
        Outcome::TimedOut | Outcome::NoAnswer => "download timed out".to_owned(),
        Outcome::Reset => "error getting response: Connection reset by peer".to_owned(),
        Outcome::Empty => "error getting response".to_owned(),
        other => format!("can't connect to remote host ({found}): {}", connect_error(&other).unwrap_or_default()),
    };
    Err(CommandOutput::failed(1, format!("{err}wget: {failure}\n")).after(took))
}
