//! `curl` on hosts and in containers, with the options commonly used to test a service. Other real options are reported
//! as not modelled, and unknown ones are rejected as curl does.
//!
//! Source: the curl 8 manual. Messages and exit codes were recorded from curl itself.

use super::client::Client;
use super::programs::Url;
use super::{CommandOutput, HttpRequest};
use crate::engine::Duration;
use crate::swarm::network::connection::{HttpPage, Outcome, RequestTimeouts};
use crate::swarm::network::names::Answer;
use crate::swarm::network::path::LOOPBACK_V6;
use std::net::Ipv4Addr;

/// Short and long names of options that take a value.
const VALUE_OPTIONS: [(char, &str); 17] = [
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
const FLAG_OPTIONS: [(char, &str); 22] = [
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
const UNMODELLED_OPTIONS: &str = "-C -D -E -F -G -K -O -T -V -Z -c -h -q -r -x --cacert --cert --cookie-jar --data-binary \
    --data-urlencode --dump-header --fail-early --form --get --help --http2 --interface --json --keepalive-time --key --max-redirs \
    --proxy --range --remote-name --retry-max-time --unix-socket --upload-file --version";
/// The methods that `-X` accepts here.
const METHODS: [&str; 12] =
    ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE", "PROPFIND", "MKCOL", "LOCK", "PURGE"];
/// The default of `--max-redirs`.
const MAX_REDIRECTS: u32 = 50;
const HELP_HINT: &str = "curl: try 'curl --help' or 'curl --manual' for more information\n";

/// The parsed command line.
#[derive(Default)]
struct Options<'a> {
    parsed: Vec<(&'static str, &'a str)>,
    urls: Vec<&'a str>,
}

impl<'a> Options<'a> {
    fn read(args: &[&'a str]) -> Result<Self, CommandOutput> {
        let mut options = Self::default();
        let mut words = args.iter().copied();
        while let Some(word) = words.next() {
            if let Some(long) = word.strip_prefix("--") {
                if let Some((_, name)) = FLAG_OPTIONS.iter().find(|(_, name)| *name == long) {
                    options.parsed.push((name, ""));
                } else if let Some((_, name)) = VALUE_OPTIONS.iter().find(|(_, name)| *name == long) {
                    options.value(name, word, words.next())?;
                } else {
                    return Err(unknown_option_error(word));
                }
                continue;
            }
            let Some(short) = word.strip_prefix('-').filter(|short| !short.is_empty()) else {
                options.urls.push(word);
                continue;
            };
            for (at, letter) in short.char_indices() {
                if let Some((_, name)) = FLAG_OPTIONS.iter().find(|(short, _)| *short == letter && letter != ' ') {
                    options.parsed.push((name, ""));
                } else if let Some((_, name)) =
                    VALUE_OPTIONS.iter().find(|(short, _)| *short == letter && letter != ' ')
                {
                    let rest = &short[at + letter.len_utf8()..];
                    options.value(name, word, if rest.is_empty() { words.next() } else { Some(rest) })?;
                    break;
                } else {
                    let known = UNMODELLED_OPTIONS.split(' ').any(|known| known == format!("-{letter}"));
                    return Err(if known {
                        unknown_option_error(&format!("-{letter}"))
                    } else {
                        unknown_option_error(word)
                    });
                }
            }
        }
        Ok(options)
    }

    fn value(&mut self, name: &'static str, word: &str, value: Option<&'a str>) -> Result<(), CommandOutput> {
        let Some(value) = value else { return Err(usage_error(word, "requires parameter")) };
        let is_duration = ["max-time", "connect-timeout", "retry-delay"].contains(&name);
        if is_duration && parse_seconds(value).is_none() {
            return Err(usage_error(word, "expected a proper numerical parameter"));
        }
        if name == "request" && !METHODS.contains(&value) {
            let notice = format!("the method {value} is not modelled; use one of {}", METHODS.join(", "));
            return Err(CommandOutput::unmodelled(2, &notice.into()));
        }
        match name {
            "url" => self.urls.push(value),
            _ => self.parsed.push((name, value)),
        }
        Ok(())
    }

    fn has(&self, name: &str) -> bool {
        self.parsed.iter().any(|(given, _)| *given == name)
    }

    /// The method of a request. After a redirect with status 301 to 303, data is not posted again.
    fn method(&self, redirect_status: Option<u16>) -> &'static str {
        let given = self.all("request").last().and_then(|given| METHODS.into_iter().find(|method| *method == given));
        let posts = (self.has("data") || self.has("data-raw")) && !matches!(redirect_status, Some(301..=303));
        given.unwrap_or(match () {
            () if self.has("head") => "HEAD",
            () if posts => "POST",
            () => "GET",
        })
    }

    /// The values of an option, in order.
    fn all(&self, name: &'static str) -> impl Iterator<Item = &'a str> + '_ {
        self.parsed.iter().filter(move |(given, _)| *given == name).map(|(_, value)| *value)
    }
}

fn usage_error(option: &str, problem: &str) -> CommandOutput {
    CommandOutput::failed(2, format!("curl: option {option}: {problem}\n{HELP_HINT}"))
}

fn unknown_option_error(word: &str) -> CommandOutput {
    if !UNMODELLED_OPTIONS.split(' ').any(|option| option == word) {
        return usage_error(word, "is unknown");
    }
    CommandOutput::unmodelled(2, &format!("{word} of curl is not modelled yet; run curl without this option").into())
}

fn parse_seconds(text: &str) -> Option<Duration> {
    Duration::parse(&format!("{text}s"))
        .ok()
        .filter(|duration| (Duration::ZERO..=Duration::from_hours(24 * 365)).contains(duration))
}

/// The result of one transfer.
#[derive(Default)]
struct Transfer {
    url: String,
    address: Option<(Ipv4Addr, u16)>,
    response: Option<std::sync::Arc<HttpPage>>,
    elapsed: Duration,
    size: usize,
    status: i32,
    error: String,
    /// The number of redirects that were followed.
    redirects: u32,
}

impl Transfer {
    /// Whether `--retry` tries again.
    fn is_transient(&self, options: &Options<'_>) -> bool {
        matches!(self.status, 6 | 28)
            || self.response.as_ref().is_some_and(|response| response.status >= 500)
            || (self.status == 7 && options.has("retry-connrefused"))
            || (self.status > 3 && options.has("retry-all-errors"))
    }
}

/// The status line and the headers of a response.
pub(crate) fn head(response: &HttpPage) -> String {
    let (status, reason, length) = (response.status, response.reason(), response.html().len());
    let location = response.location().map(|url| format!("Location: {url}\r\n")).unwrap_or_default();
    format!("HTTP/1.1 {status} {reason}\r\n{location}Content-Type: text/html\r\nContent-Length: {length}\r\n\r\n")
}

pub(crate) fn curl(client: &Client<'_>, args: &[&str]) -> CommandOutput {
    let options = match Options::read(args) {
        Ok(options) => options,
        Err(refusal) => return refusal,
    };
    if options.urls.is_empty() {
        return CommandOutput::failed(2, HELP_HINT);
    }
    let started = client.clock.get();
    let mut output = CommandOutput::default();
    let mut files = options.all("output");
    let mut connection = None;
    for url in &options.urls {
        let file = files.next();
        let mut retries = options.all("retry").last().and_then(|count| count.parse::<u32>().ok()).unwrap_or(0);
        let delay = options.all("retry-delay").last().and_then(parse_seconds).filter(|delay| *delay > Duration::ZERO);
        let mut backoff = Duration::from_secs(1);
        let result = loop {
            client.clock.set(started + output.took);
            let result = follow_redirects(client, &options, url, file, &mut connection, &mut output);
            if result.status != 0 && (!options.has("silent") || options.has("show-error")) {
                output.err += &format!("curl: ({}) {}\n", result.status, result.error);
            }
            if retries == 0 || client.is_waiting() || !result.is_transient(&options) {
                break result;
            }
            output.took += result.elapsed + delay.unwrap_or(backoff);
            (retries, backoff) = (retries - 1, (backoff * 2).min(Duration::from_minutes(10)));
        };
        if let Some(format) = options.all("write-out").last() {
            write_out(format, &result, &mut output);
        }
        output.took += result.elapsed;
        output.status = result.status;
    }
    output
}

/// The connection kept alive by the previous transfer: host, port, address and request ID.
type KeptConnection = Option<(String, u16, Ipv4Addr, u64)>;

/// Transfers a URL and, with `-L`, those that it redirects to.
fn follow_redirects(
    client: &Client<'_>,
    options: &Options<'_>,
    url: &str,
    file: Option<&str>,
    connection: &mut KeptConnection,
    out: &mut CommandOutput,
) -> Transfer {
    let (started, first) = (client.clock.get(), Url::parse(url));
    let mut result = transfer(client, options, (url, &first.host, None), file, connection, out);
    while let Some(response) = result.response.clone().filter(|_| options.has("location"))
        && let Some(location) = response.location()
    {
        if result.redirects == MAX_REDIRECTS {
            (result.status, result.error) = (47, format!("Maximum ({MAX_REDIRECTS}) redirects followed"));
            break;
        }
        let Url { host, port, path, tls } = Url::parse(&result.url).follow(location);
        let url = format!("http{}://{host}:{}{path}", if tls { "s" } else { "" }, port.unwrap_or_default());
        let url = if location.contains("://") { location } else { &url };
        client.clock.set(started + result.elapsed);
        let next = transfer(client, options, (url, &first.host, Some(response.status)), file, connection, out);
        result = Transfer { elapsed: result.elapsed + next.elapsed, redirects: result.redirects + 1, ..next };
    }
    result
}

/// Makes one request. `first_host` is the host on the command line, and `redirect_status` that of the previous response.
fn transfer(
    client: &Client<'_>,
    options: &Options<'_>,
    (url, first_host, redirect_status): (&str, &str, Option<u16>),
    file: Option<&str>,
    connection: &mut KeptConnection,
    out: &mut CommandOutput,
) -> Transfer {
    let Url { host, port, path, tls } = Url::parse(url);
    let mut result = Transfer { url: url.to_owned(), ..Transfer::default() };
    let fail = |mut result: Transfer, status: i32, error: String| {
        (result.status, result.error) = (status, error);
        result
    };
    let Some(port) = port else {
        return fail(result, 3, "URL rejected: Port number was not a decimal number between 0 and 65535".into());
    };
    let resolved = options.all("resolve").find_map(|entry| {
        let (name, rest) = entry.split_once(':')?;
        let (number, address) = rest.split_once(':')?;
        (name == host && number.parse() == Ok(port)).then(|| address.split(',').next()?.parse::<Ipv4Addr>().ok())?
    });
    let reused = connection.take().filter(|(name, number, ..)| *name == host && *number == port);
    let address = match resolved {
        _ if reused.is_some() => reused.as_ref().map_or(Ipv4Addr::UNSPECIFIED, |reused| reused.2),
        Some(address) => address,
        None if options.has("ipv6") && host == "localhost" => LOOPBACK_V6,
        // curl resolves these names itself.
        None if host.ends_with(".localhost") => Ipv4Addr::LOCALHOST,
        None => match client.resolve(&host) {
            Answer::Addresses(found) if !options.has("ipv6") || found[0] == LOOPBACK_V6 => found[0],
            _ => return fail(result, 6, format!("Could not resolve host: {host}")),
        },
    };
    let address_text = if address == LOOPBACK_V6 { "::1".to_owned() } else { address.to_string() };
    result.address = Some((address, port));
    let timeout = |name| options.all(name).last().and_then(parse_seconds).filter(|duration| *duration > Duration::ZERO);
    let timeouts = RequestTimeouts { connect: timeout("connect-timeout"), whole: timeout("max-time") };
    let method = options.method(redirect_status);
    let mut request = HttpRequest::for_host(&host, port, Some(tls));
    request.no_keepalive = options.has("no-keepalive");
    // A custom `Host` header does not follow a redirect to another host.
    let applies = |header: &&str| host == first_host || !header.to_lowercase().starts_with("host:");
    options.all("header").filter(applies).for_each(|header| request.add_header(header));
    if options.has("user") {
        request.add_header("Authorization: Basic");
    }
    let host_header = request.host.clone().unwrap_or_default();
    let request = HttpRequest { method, path: path.clone(), agent: "curl/8.14.1", ..request };
    let (outcome, took, number) =
        client.request((address, port), timeouts, reused.as_ref().map(|reused| reused.3), request);
    result.elapsed = took;
    let verbose = options.has("verbose");
    if verbose && reused.is_some() {
        out.err += &format!("* Re-using existing http: connection with host {host}\n");
    } else if verbose {
        if host != address_text {
            out.err += &format!("* Host {host}:{port} was resolved.\n* IPv6: (none)\n* IPv4: {address_text}\n");
        }
        let bracketed = if address == LOOPBACK_V6 { format!("[{address_text}]") } else { address_text.clone() };
        out.err += &format!("*   Trying {bracketed}:{port}...\n");
    }
    let connected = !matches!(
        outcome,
        Outcome::Refused | Outcome::NoRoute | Outcome::Unreachable | Outcome::GaveUp | Outcome::TimedOut
    );
    if verbose && connected {
        if reused.is_none() {
            out.err += &format!("* Connected to {host} ({address_text}) port {port}\n");
        }
        out.err += &format!(
            "> {method} {path} HTTP/1.1\r\n> Host: {host_header}\r\n> User-Agent: curl/8.14.1\r\n> Accept: */*\r\n> \r\n"
        );
    }
    let elapsed_ms = took.as_millis();
    let not_connected =
        |reason: &str| format!("Failed to connect to {host} port {port} after {elapsed_ms} ms: {reason}");
    let response = match outcome {
        Outcome::Answered(response) => response,
        Outcome::TimedOut if timeouts.connect.is_some_and(|connect| timeouts.whole.is_none_or(|all| connect < all)) => {
            return fail(result, 28, not_connected("Timeout was reached"));
        }
        Outcome::TimedOut => return fail(result, 28, format!("Connection timed out after {elapsed_ms} milliseconds")),
        Outcome::GaveUp => return fail(result, 28, not_connected("Could not connect to server")),
        Outcome::NoAnswer => {
            return fail(
                result,
                28,
                format!("Operation timed out after {elapsed_ms} milliseconds with 0 bytes received"),
            );
        }
        Outcome::Reset => return fail(result, 56, "Recv failure: Connection reset by peer".into()),
        Outcome::Empty => return fail(result, 52, "Empty reply from server".into()),
        Outcome::Refused | Outcome::NoRoute | Outcome::Unreachable | Outcome::NoName => {
            return fail(result, 7, not_connected("Could not connect to server"));
        }
    };
    let body = response.html();
    let (status, head) = (response.status, head(&response));
    if verbose {
        out.err.extend(head.lines().map(|line| format!("< {line}\r\n")));
        out.err += &format!("* Connection #0 to host {host} left intact\n");
    }
    result.response = Some(response);
    *connection = Some((host, port, address, number));
    if status >= 400 && options.has("fail") {
        return fail(result, 22, format!("The requested URL returned error: {status}"));
    }
    if !options.has("head") {
        result.size = body.len();
    }
    let is_followed = options.has("location") && result.response.as_ref().is_some_and(|page| page.location().is_some());
    let body = if is_followed { String::new() } else { body };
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
        return fail(result, 22, format!("The requested URL returned error: {status}"));
    }
    result
}

/// Appends the expansion of a `--write-out` format.
fn write_out(format: &str, result: &Transfer, out: &mut CommandOutput) {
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
        let Some((name, remainder)) = rest.strip_prefix("%{").and_then(|rest| rest.split_once('}')) else {
            let letter = rest.chars().next().map_or(0, char::len_utf8);
            out.out += &rest[..letter];
            rest = &rest[letter..];
            continue;
        };
        rest = remainder;
        let response = result.response.as_ref();
        out.out += &match name {
            "http_code" | "response_code" => format!("{:03}", response.map_or(0, |page| page.status)),
            "time_total" | "time_starttransfer" => seconds(result.elapsed),
            "time_namelookup" | "time_appconnect" | "time_redirect" => seconds(Duration::ZERO),
            "time_connect" | "time_pretransfer" => {
                seconds(if response.is_some() { result.elapsed / 2 } else { Duration::ZERO })
            }
            "remote_ip" => result.address.map_or_else(String::new, |(address, _)| address.to_string()),
            "remote_port" => result.address.map_or(0, |(_, port)| port).to_string(),
            "size_download" => result.size.to_string(),
            "content_type" => response.map_or("", |_| "text/html").to_owned(),
            "num_connects" => u8::from(response.is_some()).to_string(),
            "num_redirects" => result.redirects.to_string(),
            "redirect_url" => response.and_then(|page| page.location()).unwrap_or_default().to_owned(),
            "exitcode" => result.status.to_string(),
            "errormsg" => result.error.clone(),
            "url" => result.url.clone(),
            "url_effective" if result.url.contains("://") => result.url.clone(),
            "url_effective" => format!("http://{}/", result.url),
            unknown => {
                out.err += &format!("curl: unknown --write-out variable: '{unknown}'\n");
                String::new()
            }
        };
    }
    out.out += rest;
}
