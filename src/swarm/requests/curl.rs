//! `curl` on hosts and in containers, with the options commonly used to test a service. Other real options are reported
//! as not modelled, and unknown ones are rejected as curl does.
//!
//! Source: the curl 8 manual. Messages and exit codes were recorded from curl itself.

use super::Asked;
use super::Left;
use super::client::Client;
use super::programs::Url;
use crate::engine::Duration;
use crate::swarm::network::connection::{Outcome, Page, Patience};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::LOOPBACK_V6;
use std::net::Ipv4Addr;

/// Short and long names of options that take a value.
const VALUED: [(char, &str); 17] = [
    ('m', "max-time"),
    ('o', "output"),
    ('w', "write-out"),
    ('H', "header"),
    ('X', "request"),
    ('d', "data"),
    ('A', "user-agent"),
    ('e', "referer"),
    ('u', "user"),
    ('b', "cookie"),
    (' ', "connect-timeout"),
    (' ', "resolve"),
    (' ', "retry"),
    (' ', "retry-delay"),
    (' ', "data-raw"),
    (' ', "noproxy"),
    (' ', "url"),
];
/// Short and long names of options that take no value.
const PLAIN: [(char, &str); 22] = [
    ('s', "silent"),
    ('S', "show-error"),
    ('f', "fail"),
    ('i', "include"),
    ('i', "show-headers"),
    ('I', "head"),
    ('v', "verbose"),
    ('g', "globoff"),
    ('4', "ipv4"),
    ('6', "ipv6"),
    ('L', "location"),
    ('k', "insecure"),
    ('N', "no-buffer"),
    ('#', "progress-bar"),
    ('0', "http1.0"),
    (' ', "http1.1"),
    (' ', "compressed"),
    (' ', "retry-connrefused"),
    (' ', "retry-all-errors"),
    (' ', "no-keepalive"),
    (' ', "fail-with-body"),
    (' ', "no-progress-meter"),
];
/// Real curl options that are not modelled.
const ELSEWHERE: &str = "-C -D -E -F -G -K -O -T -V -Z -c -h -q -r -x --cacert --cert --cookie-jar --data-binary \
    --data-urlencode --dump-header --fail-early --form --get --help --http2 --interface --json --keepalive-time --key --max-redirs \
    --proxy --range --remote-name --retry-max-time --unix-socket --upload-file --version";
const TRY: &str = "curl: try 'curl --help' or 'curl --manual' for more information\n";

/// The parsed command line.
#[derive(Default)]
struct Options<'a> {
    given: Vec<(&'static str, &'a str)>,
    urls: Vec<&'a str>,
}

impl<'a> Options<'a> {
    fn read(args: &[&'a str]) -> Result<Self, String> {
        let mut read = Self::default();
        let mut words = args.iter().copied();
        while let Some(word) = words.next() {
            if let Some(long) = word.strip_prefix("--") {
                if let Some((_, name)) = PLAIN.iter().find(|(_, name)| *name == long) {
                    read.given.push((name, ""));
                } else if let Some((_, name)) = VALUED.iter().find(|(_, name)| *name == long) {
                    read.value(name, word, words.next())?;
                } else {
                    return Err(unknown(word));
                }
                continue;
            }
            let Some(short) = word.strip_prefix('-').filter(|short| !short.is_empty()) else {
                read.urls.push(word);
                continue;
            };
            for (at, letter) in short.char_indices() {
                if let Some((_, name)) = PLAIN.iter().find(|(short, _)| *short == letter && letter != ' ') {
                    read.given.push((name, ""));
                } else if let Some((_, name)) = VALUED.iter().find(|(short, _)| *short == letter && letter != ' ') {
                    let rest = &short[at + letter.len_utf8()..];
                    read.value(name, word, if rest.is_empty() { words.next() } else { Some(rest) })?;
                    break;
                } else {
                    let known = ELSEWHERE.split(' ').any(|known| known == format!("-{letter}"));
                    return Err(if known { unknown(&format!("-{letter}")) } else { unknown(word) });
                }
            }
        }
        Ok(read)
    }

    fn value(&mut self, name: &'static str, word: &str, value: Option<&'a str>) -> Result<(), String> {
        let Some(value) = value else { return Err(format!("curl: option {word}: requires parameter\n{TRY}")) };
        let a_time = ["max-time", "connect-timeout", "retry-delay"].contains(&name);
        if a_time && time(value).is_none() {
            return Err(format!("curl: option {word}: expected a proper numerical parameter\n{TRY}"));
        }
        match name {
            "url" => self.urls.push(value),
            _ => self.given.push((name, value)),
        }
        Ok(())
    }

    fn has(&self, name: &str) -> bool {
        self.given.iter().any(|(given, _)| *given == name)
    }

    /// The values of an option, in order.
    fn all(&self, name: &'static str) -> impl Iterator<Item = &'a str> + '_ {
        self.given.iter().filter(move |(given, _)| *given == name).map(|(_, value)| *value)
    }
}

fn unknown(word: &str) -> String {
    match ELSEWHERE.split(' ').any(|known| known == word) {
        true => format!("swarmlab: {word} of curl is not modelled yet; run curl without this option\n"),
        false => format!("curl: option {word}: is unknown\n{TRY}"),
    }
}

fn time(text: &str) -> Option<Duration> {
    Duration::parse(&format!("{text}s"))
        .ok()
        .filter(|time| (Duration::ZERO..=Duration::from_hours(24 * 365)).contains(time))
}

/// The result of one transfer.
#[derive(Default)]
struct Transfer {
    url: String,
    address: Option<(Ipv4Addr, u16)>,
    page: Option<std::sync::Arc<Page>>,
    took: Duration,
    size: usize,
    status: i32,
    error: String,
}

impl Transfer {
    /// Whether `--retry` tries again.
    fn is_transient(&self, options: &Options<'_>) -> bool {
        matches!(self.status, 6 | 28)
            || self.page.as_ref().is_some_and(|page| page.status >= 500)
            || (self.status == 7 && options.has("retry-connrefused"))
            || (self.status > 3 && options.has("retry-all-errors"))
    }
}

/// The status line and the headers of a response.
pub(crate) fn head(page: &Page) -> String {
    let (status, reason, length) = (page.status, page.reason(), page.html().len());
    format!("HTTP/1.1 {status} {reason}\r\nContent-Type: text/html\r\nContent-Length: {length}\r\n\r\n")
}

pub(crate) fn curl(client: &Client<'_>, args: &[&str]) -> Left {
    let options = match Options::read(args) {
        Ok(options) => options,
        Err(error) => return Left::failed(2, error),
    };
    if options.urls.is_empty() {
        return Left::failed(2, TRY);
    }
    let begun = client.clock.get();
    let mut all = Left::default();
    let mut files = options.all("output");
    let mut open = None;
    for url in &options.urls {
        let file = files.next();
        let mut retries = options.all("retry").last().and_then(|count| count.parse::<u32>().ok()).unwrap_or(0);
        let delay = options.all("retry-delay").last().and_then(time).filter(|delay| *delay > Duration::ZERO);
        let mut backoff = Duration::from_secs(1);
        let one = loop {
            client.clock.set(begun + all.took);
            let one = transfer(client, &options, url, file, &mut open, &mut all);
            if one.status != 0 && (!options.has("silent") || options.has("show-error")) {
                all.err += &format!("curl: ({}) {}\n", one.status, one.error);
            }
            if retries == 0 || client.is_waiting() || !one.is_transient(&options) {
                break one;
            }
            all.took += one.took + delay.unwrap_or(backoff);
            (retries, backoff) = (retries - 1, (backoff * 2).min(Duration::from_minutes(10)));
        };
        if let Some(format) = options.all("write-out").last() {
            written(format, &one, &mut all);
        }
        all.took += one.took;
        all.status = one.status;
    }
    all
}

/// The connection kept alive by the previous transfer: host, port, address and request ID.
type Kept = Option<(String, u16, Ipv4Addr, u64)>;

fn transfer(
    client: &Client<'_>,
    options: &Options<'_>,
    url: &str,
    file: Option<&str>,
    open: &mut Kept,
    out: &mut Left,
) -> Transfer {
    let Url { host, port, path } = Url::read(url);
    let mut done = Transfer { url: url.to_owned(), ..Transfer::default() };
    let fail = |mut done: Transfer, status: i32, error: String| {
        (done.status, done.error) = (status, error);
        done
    };
    let Some(port) = port else {
        return fail(done, 3, "URL rejected: Port number was not a decimal number between 0 and 65535".into());
    };
    let given = options.all("resolve").find_map(|entry| {
        let (name, rest) = entry.split_once(':')?;
        let (number, address) = rest.split_once(':')?;
        (name == host && number.parse() == Ok(port)).then(|| address.split(',').next()?.parse::<Ipv4Addr>().ok())?
    });
    let kept = open.take().filter(|(name, number, ..)| *name == host && *number == port);
    let address = match given {
        _ if kept.is_some() => kept.as_ref().map_or(Ipv4Addr::UNSPECIFIED, |kept| kept.2),
        Some(address) => address,
        None if options.has("ipv6") && host == "localhost" => LOOPBACK_V6,
        None => match client.resolve(&host) {
            Answer::Addresses(found) if !options.has("ipv6") || found[0] == LOOPBACK_V6 => found[0],
            _ => return fail(done, 6, format!("Could not resolve host: {host}")),
        },
    };
    let shown = if address == LOOPBACK_V6 { "::1".to_owned() } else { address.to_string() };
    done.address = Some((address, port));
    let span = |name| options.all(name).last().and_then(time).filter(|time| *time > Duration::ZERO);
    let patience = Patience { connect: span("connect-timeout"), whole: span("max-time") };
    let method = if options.has("head") { "HEAD" } else { "GET" };
    let agent = if options.has("no-keepalive") { "curl/8.14.1 --no-keepalive" } else { "curl/8.14.1" };
    let what = Asked { method, path: path.clone(), agent };
    let (outcome, took, number) = client.request((address, port), patience, kept.as_ref().map(|kept| kept.3), what);
    done.took = took;
    let verbose = options.has("verbose");
    if verbose && kept.is_some() {
        out.err += &format!("* Re-using existing http: connection with host {host}\n");
    } else if verbose {
        if host != shown {
            out.err += &format!("* Host {host}:{port} was resolved.\n* IPv6: (none)\n* IPv4: {shown}\n");
        }
        let bracketed = if address == LOOPBACK_V6 { format!("[{shown}]") } else { shown.clone() };
        out.err += &format!("*   Trying {bracketed}:{port}...\n");
    }
    let connected = !matches!(
        outcome,
        Outcome::Refused | Outcome::NoRoute | Outcome::Unreachable | Outcome::GaveUp | Outcome::TimedOut
    );
    if verbose && connected {
        let method = options.all("request").last().unwrap_or(match () {
            () if options.has("head") => "HEAD",
            () if options.has("data") || options.has("data-raw") => "POST",
            () => "GET",
        });
        let whom = if port == 80 { host.clone() } else { format!("{host}:{port}") };
        if kept.is_none() {
            out.err += &format!("* Connected to {host} ({shown}) port {port}\n");
        }
        out.err += &format!(
            "> {method} {path} HTTP/1.1\r\n> Host: {whom}\r\n> User-Agent: curl/8.14.1\r\n> Accept: */*\r\n> \r\n"
        );
    }
    let after = took.as_millis();
    let not_connected = |why: &str| format!("Failed to connect to {host} port {port} after {after} ms: {why}");
    let page = match outcome {
        Outcome::Answered(page) => page,
        Outcome::TimedOut if patience.connect.is_some_and(|connect| patience.whole.is_none_or(|all| connect < all)) => {
            return fail(done, 28, not_connected("Timeout was reached"));
        }
        Outcome::TimedOut => return fail(done, 28, format!("Connection timed out after {after} milliseconds")),
        Outcome::GaveUp => return fail(done, 28, not_connected("Could not connect to server")),
        Outcome::NoAnswer => {
            return fail(done, 28, format!("Operation timed out after {after} milliseconds with 0 bytes received"));
        }
        Outcome::Reset => return fail(done, 56, "Recv failure: Connection reset by peer".into()),
        Outcome::Empty => return fail(done, 52, "Empty reply from server".into()),
        Outcome::Refused | Outcome::NoRoute | Outcome::Unreachable | Outcome::NoName => {
            return fail(done, 7, not_connected("Could not connect to server"));
        }
    };
    let body = page.html();
    let (status, head) = (page.status, head(&page));
    if verbose {
        out.err.extend(head.lines().map(|line| format!("< {line}\r\n")));
        out.err += &format!("* Connection #0 to host {host} left intact\n");
    }
    done.page = Some(page);
    *open = Some((host, port, address, number));
    if status >= 400 && options.has("fail") {
        return fail(done, 22, format!("The requested URL returned error: {status}"));
    }
    if !options.has("head") {
        done.size = body.len();
    }
    let text = match (options.has("head"), options.has("include") || options.has("show-headers")) {
        (true, _) => head,
        (false, true) => head + &body,
        (false, false) => body,
    };
    match file.filter(|file| *file != "-") {
        Some(file) => out.saved.push((file.to_owned(), text)),
        None => out.out += &text,
    }
    if status >= 400 && options.has("fail-with-body") {
        return fail(done, 22, format!("The requested URL returned error: {status}"));
    }
    done
}

/// Appends the expansion of a `--write-out` format.
fn written(format: &str, one: &Transfer, out: &mut Left) {
    let seconds = |span: Duration| {
        let micros = span.as_nanos() / 1_000;
        format!("{}.{:06}", micros / 1_000_000, micros % 1_000_000)
    };
    let mut rest = format;
    while let Some(at) = rest.find(['%', '\\']) {
        out.out += &rest[..at];
        rest = &rest[at..];
        let simple = [("%%", "%"), ("\\n", "\n"), ("\\t", "\t"), ("\\r", "\r")];
        if let Some((code, text)) = simple.iter().find(|(code, _)| rest.starts_with(code)) {
            out.out += text;
            rest = &rest[code.len()..];
            continue;
        }
        let Some((name, behind)) = rest.strip_prefix("%{").and_then(|rest| rest.split_once('}')) else {
            let letter = rest.chars().next().map_or(0, char::len_utf8);
            out.out += &rest[..letter];
            rest = &rest[letter..];
            continue;
        };
        rest = behind;
        let answered = one.page.as_ref();
        out.out += &match name {
            "http_code" | "response_code" => format!("{:03}", answered.map_or(0, |page| page.status)),
            "time_total" | "time_starttransfer" => seconds(one.took),
            "time_namelookup" | "time_appconnect" | "time_redirect" => seconds(Duration::ZERO),
            "time_connect" | "time_pretransfer" => {
                seconds(if answered.is_some() { one.took / 2 } else { Duration::ZERO })
            }
            "remote_ip" => one.address.map_or_else(String::new, |(address, _)| address.to_string()),
            "remote_port" => one.address.map_or(0, |(_, port)| port).to_string(),
            "size_download" => one.size.to_string(),
            "content_type" => answered.map_or("", |_| "text/html").to_owned(),
            "num_connects" => u8::from(answered.is_some()).to_string(),
            "exitcode" => one.status.to_string(),
            "errormsg" => one.error.clone(),
            "url" => one.url.clone(),
            "url_effective" if one.url.contains("://") => one.url.clone(),
            "url_effective" => format!("http://{}/", one.url),
            unknown => {
                out.err += &format!("curl: unknown --write-out variable: '{unknown}'\n");
                String::new()
            }
        };
    }
    out.out += rest;
}
