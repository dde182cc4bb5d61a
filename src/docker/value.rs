//! Parsers for flag values (numbers, durations, sizes, lists), with the error messages of Go and Docker.
//!
//! cli.md §3.2, §4.6, §4.7, §7.3 to §7.5; published ports are in `port`. Errors are the text that follows `invalid
//! argument "V" for "--flag" flag: `.

use super::format;
use crate::engine::Duration;
pub use crate::swarm::api::go::{NumberError, boolean, bytes, magnitude, parse_digits, signed, unsigned};
use crate::swarm::api::{ExternalCa, PlacementPreference, SpreadOver, Ulimit};

/// `strconv.ParseFloat(text, 32)`.
pub fn float(text: &str) -> Result<f32, String> {
    let plain = text.bytes().all(|b| b.is_ascii_digit() || b"+-.eE".contains(&b));
    match text.parse::<f32>() {
        Ok(value) if plain && value.is_finite() => Ok(value),
        Ok(_) if plain => Err(format!("strconv.ParseFloat: parsing {}: value out of range", format::quote(text))),
        _ => Err(format!("strconv.ParseFloat: parsing {}: invalid syntax", format::quote(text))),
    }
}

/// Go's `time.ParseDuration`, in nanoseconds.
pub fn duration(text: &str) -> Result<i64, String> {
    Duration::parse(text).map(Duration::as_nanos).map_err(|error| error.to_string())
}

/// Parses a decimal or fractional CPU count into NanoCPUs.
pub fn cpus(text: &str) -> Result<i64, String> {
    let failed = || format!("failed to parse {text} as a rational number");
    let (numerator, denominator) = match text.split_once('/') {
        Some((top, bottom)) => {
            let integer = |text: &str| text.parse::<i64>().map(i128::from).map_err(|_| failed());
            (integer(top)?, integer(bottom)?)
        }
        None => {
            let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
            let exponent: i32 = exponent.parse().map_err(|_| failed())?;
            let (integer_part, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
            if !fraction.bytes().all(|b| b.is_ascii_digit()) || fraction.len() > 15 || !(-15..=15).contains(&exponent) {
                return Err(failed());
            }
            let digits: i128 = format!("{integer_part}{fraction}").parse().map_err(|_| failed())?;
            let shift = exponent - i32::try_from(fraction.len()).unwrap_or(0);
            let power = 10_i128.pow(shift.unsigned_abs());
            if shift >= 0 { (digits.checked_mul(power).ok_or_else(failed)?, 1) } else { (digits, power) }
        }
    };
    if denominator == 0 {
        return Err(failed());
    }
    let nano = numerator.checked_mul(1_000_000_000).ok_or_else(failed)?;
    if nano % denominator != 0 {
        return Err("value is too precise".into());
    }
    i64::try_from(nano / denominator).map_err(|_| failed())
}

/// `--env`: a name, with or without a value.
pub fn environment(text: &str) -> Result<(), String> {
    if text.is_empty() || text.starts_with('=') {
        return Err(format!("invalid environment variable: {text}"));
    }
    Ok(())
}

/// `--label`: a key without spaces, with or without a value.
pub fn label(text: &str) -> Result<(), String> {
    let key = text.split_once('=').map_or(text, |(key, _)| key).trim_start();
    if key.is_empty() {
        return Err(format!("invalid label '{text}': empty name"));
    }
    if key.contains(char::is_whitespace) {
        return Err(format!("label '{key}' contains whitespaces"));
    }
    Ok(())
}

/// `--filter`: lower-cased key and trimmed value.
pub fn filter(text: &str) -> Result<(String, String), String> {
    let (key, value) = text.split_once('=').ok_or("bad format of filter (expected name=value)")?;
    Ok((key.trim().to_lowercase(), value.trim().to_owned()))
}

/// `--placement-pref spread=DESCRIPTOR`.
pub fn preference(text: &str) -> Result<PlacementPreference, String> {
    let (strategy, argument) =
        text.split_once('=').ok_or(r#"placement preference must be of the format "<strategy>=<arg>""#)?;
    if strategy != "spread" {
        return Err(format!("unsupported placement preference {strategy} (only spread is supported)"));
    }
    Ok(PlacementPreference { spread: SpreadOver { spread_descriptor: argument.to_owned() } })
}

/// `--dns`.
pub fn ip_address(text: &str) -> Result<(), String> {
    let ok = text.trim().parse::<std::net::IpAddr>().is_ok();
    if ok { Ok(()) } else { Err(format!("IP address is not correctly formatted: {text}")) }
}

/// Validates a `--dns-search` domain: labels of letters, digits and inner hyphens, with at least one letter overall.
/// Strips a trailing dot.
pub fn domain(text: &str) -> Result<&str, String> {
    let name = text.trim_matches(' ');
    let bare = name.strip_suffix('.').unwrap_or(name);
    let label = |part: &str| {
        let valid_chars = part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        valid_chars && !part.is_empty() && !part.starts_with('-') && !part.ends_with('-')
    };
    let has_letter = bare.bytes().any(|b| b.is_ascii_alphabetic());
    match () {
        () if name == "." => Ok(name),
        () if has_letter && bare.len() < 255 && bare.split('.').all(label) => Ok(bare),
        () => Err(format!("{text} is not a valid domain")),
    }
}

/// `--host NAME:ADDRESS` or `NAME=ADDRESS`.
pub fn extra_host(text: &str) -> Result<(), String> {
    let (name, address) = text.split_once('=').or_else(|| text.split_once(':')).unwrap_or((text, ""));
    if name.is_empty() || address.is_empty() {
        return Err(format!("bad format for add-host: {}", format::quote(text)));
    }
    let address = address.trim_start_matches('[').trim_end_matches(']');
    if address != "host-gateway" && address.parse::<std::net::IpAddr>().is_err() {
        return Err(format!("invalid IP address in add-host: {}", format::quote(address)));
    }
    Ok(())
}

/// Converts a valid `--host` value into an `/etc/hosts` line.
pub fn host_line(text: &str) -> String {
    let (name, address) = text.split_once('=').or_else(|| text.split_once(':')).unwrap_or((text, ""));
    let bare = address.strip_prefix('[').and_then(|address| address.strip_suffix(']'));
    format!("{} {name}", bare.unwrap_or(address))
}

/// Valid ulimit names.
const ULIMITS: [&str; 15] = [
    "core",
    "cpu",
    "data",
    "fsize",
    "locks",
    "memlock",
    "msgqueue",
    "nice",
    "nofile",
    "nproc",
    "rss",
    "rtprio",
    "rttime",
    "sigpending",
    "stack",
];

/// Checks that `NAME=VALUE` sets a sysctl of a container's own namespaces.
pub(super) fn sysctl(text: &str) -> Result<(), String> {
    const KERNEL: [&str; 8] = ["msgmax", "msgmnb", "msgmni", "sem", "shm_rmid_forced", "shmall", "shmmax", "shmmni"];
    let name = text.split_once('=').map_or("", |(name, _)| name);
    let is_allowed = name.starts_with("net.")
        || name.starts_with("fs.mqueue.")
        || name.strip_prefix("kernel.").is_some_and(|name| KERNEL.contains(&name));
    if is_allowed { Ok(()) } else { Err(format!("sysctl '{text}' is not allowed")) }
}

/// Parses `--ulimit NAME=SOFT[:HARD]`. -1 means unlimited.
pub fn ulimit(text: &str) -> Result<Ulimit, String> {
    let (name, values) = text.split_once('=').ok_or_else(|| format!("invalid ulimit argument: {text}"))?;
    if !ULIMITS.contains(&name) {
        return Err(format!("invalid ulimit type: {name}"));
    }
    let number = |text: &str| {
        text.parse::<i64>().map_err(|error| {
            let reason = match error.kind() {
                std::num::IntErrorKind::PosOverflow | std::num::IntErrorKind::NegOverflow => NumberError::Range,
                _ => NumberError::Syntax,
            };
            format!("strconv.ParseInt: parsing {}: {}", format::quote(text), reason.text())
        })
    };
    let (soft, hard) = match values.split(':').collect::<Vec<_>>()[..] {
        [soft, hard] => {
            let hard = number(hard)?;
            (number(soft)?, hard)
        }
        [both] => number(both).map(|both| (both, both))?,
        _ => {
            return Err(format!("too many limit value arguments - {values}, can only have up to two, `soft[:hard]`"));
        }
    };
    let message = "ulimit soft limit must be less than or equal to hard limit";
    match (soft, hard) {
        (_, -1) => {}
        (-1, hard) => return Err(format!("{message}: soft: -1 (unlimited), hard: {hard}")),
        (soft, hard) if soft > hard => return Err(format!("{message}: {soft} > {hard}")),
        _ => {}
    }
    Ok(Ulimit { name: name.to_owned(), hard, soft })
}

/// Parses a CSV record of `key=value` fields.
pub fn key_values(text: &str) -> Result<Vec<(String, String)>, String> {
    csv_record(text)?
        .into_iter()
        .map(|field| match field.split_once('=') {
            Some((key, value)) => Ok((key.to_lowercase(), value.to_owned())),
            None => Err(format!("invalid field '{field}' must be a key=value pair")),
        })
        .collect()
}

/// Parses the first CSV record like Go's `encoding/csv`. Quotes are allowed only in fields that are entirely quoted.
pub fn csv_record(text: &str) -> Result<Vec<String>, String> {
    let text = text.trim_start_matches(['\r', '\n']);
    if text.is_empty() {
        return Err("EOF".into());
    }
    let parse_error =
        |column: usize, problem: &str| Err(format!("parse error on line 1, column {}: {problem}", column + 1));
    const MISSING: &str = r#"extraneous or missing " in quoted-field"#;
    let mut fields = Vec::new();
    let mut at = 0;
    loop {
        let rest = &text[at..];
        if !rest.starts_with('"') {
            let end = rest.find([',', '\n']).unwrap_or(rest.len());
            if let Some(quote) = rest[..end].find('"') {
                return parse_error(at + quote, r#"bare " in non-quoted-field"#);
            }
            fields.push(rest[..end].trim_end_matches('\r').to_owned());
            at += end;
        } else {
            let mut field = String::new();
            at += 1;
            loop {
                let Some(quote) = text[at..].find('"') else { return parse_error(text.len(), MISSING) };
                field.push_str(&text[at..at + quote]);
                at += quote + 1;
                if !text[at..].starts_with('"') {
                    break;
                }
                field.push('"');
                at += 1;
            }
            if !(text[at..].is_empty() || text[at..].starts_with([',', '\n', '\r'])) {
                return parse_error(at - 1, MISSING);
            }
            fields.push(field);
        }
        if !text[at..].starts_with(',') {
            return Ok(fields);
        }
        at += 1;
    }
}

/// Like [`csv_record`], for a value that has already been validated.
pub fn csv(text: &str) -> Vec<String> {
    csv_record(text).unwrap_or_default()
}

/// Validates `--secret` or `--config`: a name, or `key=value` fields.
pub fn file_reference(text: &str, kind: &str) -> Result<(), String> {
    if matches!(&csv_record(text)?[..], [name] if !name.contains('=')) {
        return Ok(());
    }
    let mut has_source = false;
    for (key, value) in key_values(text)? {
        match key.as_str() {
            "source" | "src" => has_source = !value.is_empty(),
            "target" | "uid" | "gid" => {}
            "mode" => {
                let text = format!("strconv.ParseUint: parsing {}: invalid syntax", format::quote(&value));
                magnitude(&value).map_err(|_| format!("invalid mode specified: {text}"))?;
            }
            key => return Err(format!("invalid field in {kind} request: {key}")),
        }
    }
    if has_source { Ok(()) } else { Err("source is required".into()) }
}

/// `--network NAME` or `name=NAME,alias=..`.
pub fn network(text: &str) -> Result<(), String> {
    if !text.contains('=') {
        return Ok(());
    }
    let mut has_name = false;
    for (key, value) in key_values(text)? {
        match key.as_str() {
            "name" => has_name = !value.is_empty(),
            "alias" | "ip" | "ip6" | "mac-address" | "link-local-ip" | "gw-priority" => {}
            "driver-opt" if value.contains('=') => {}
            "driver-opt" => return Err("invalid key value pair format in driver options".into()),
            key => return Err(format!("invalid field key {key}")),
        }
    }
    if has_name { Ok(()) } else { Err("network name/id is not specified".into()) }
}

/// Splits a command line into shell words. Handles only quotes and backslashes.
pub fn shell_words(text: &str) -> Result<Vec<String>, String> {
    let mut words: Vec<String> = Vec::new();
    let mut word: Option<String> = None;
    let mut quote: Option<char> = None;
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match (quote, c) {
            (Some(open), c) if c == open => quote = None,
            (Some('\''), c) => word.get_or_insert_default().push(c),
            (_, '\\') => match chars.next() {
                Some(next) => word.get_or_insert_default().push(next),
                None => return Err("EOF found after escape character".into()),
            },
            (Some(_), c) => word.get_or_insert_default().push(c),
            (None, '"' | '\'') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None, c) if c.is_whitespace() => words.extend(word.take()),
            (None, c) => word.get_or_insert_default().push(c),
        }
    }
    if quote.is_some() {
        return Err("EOF found when expecting closing quote".into());
    }
    words.extend(word);
    Ok(words)
}

/// Parses a listen address, filling in the default host and port.
pub fn node_address(text: &str) -> Result<String, String> {
    let bare = text.strip_prefix("tcp://").unwrap_or(text);
    if bare.is_empty() {
        return Ok("0.0.0.0:2377".into());
    }
    if bare.contains("://") {
        return Err(format!("invalid proto, expected tcp: {text}"));
    }
    // Errors of Go's `url.Parse`.
    let url_error = |reason: String| Err(format!("parse {}: {reason}", format::quote(&format!("tcp://{bare}"))));
    if let Some(invalid) = bare.chars().find(|c| " <>\"^`{|}".contains(*c)) {
        return url_error(format!("invalid character {} in host name", format::quote(&invalid.to_string())));
    }
    if let Some(port) = bare.rsplit_once(':').map(|(_, port)| port).filter(|port| !port.ends_with(']'))
        && !port.split('/').next().unwrap_or_default().bytes().all(|b| b.is_ascii_digit())
    {
        return url_error(format!("invalid port {} after host", format::quote(&format!(":{port}"))));
    }
    // Several colons without brackets mean an IPv6 address with no port.
    let (host, port) = match bare.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') || host.ends_with(']') => (host, port),
        _ => (bare, ""),
    };
    let (host, port) = (if host.is_empty() { "0.0.0.0" } else { host }, if port.is_empty() { "2377" } else { port });
    Ok(if host.contains(':') && !host.starts_with('[') { format!("[{host}]:{port}") } else { format!("{host}:{port}") })
}

/// Parses `protocol=cfssl,url=URL[,cacert=FILE][,OPTION=VALUE...]`. Also returns the `cacert` path for the caller to
/// read.
pub fn external_ca(text: &str) -> Result<(ExternalCa, Option<String>), String> {
    let (mut ca, mut file) = (ExternalCa::default(), None);
    let (mut has_protocol, mut has_url) = (false, false);
    for field in csv_record(text)? {
        let (key, value) = field.split_once('=').ok_or(format!("invalid field '{field}' must be a key=value pair"))?;
        match key.to_lowercase().as_str() {
            "protocol" if value.to_lowercase() == "cfssl" => (has_protocol, ca.protocol) = (true, "cfssl".into()),
            "protocol" => return Err(format!("unrecognized external CA protocol {value}")),
            "url" => (has_url, ca.url) = (true, value.to_owned()),
            "cacert" => file = Some(value.to_owned()),
            _ => drop(ca.options.insert(key.to_owned(), value.to_owned())),
        }
    }
    match (has_protocol, has_url) {
        (false, _) => Err("the external-ca option needs a protocol= parameter".into()),
        (true, false) => Err("the external-ca option needs a url= parameter".into()),
        (true, true) => Ok((ca, file)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_as_go_reads_them() {
        assert_eq!(duration("1h30m"), Ok(5_400_000_000_000));
        assert_eq!(duration("1.5s"), Ok(1_500_000_000));
        assert_eq!(duration("-5s"), Ok(-5_000_000_000));
        assert_eq!(duration("0"), Ok(0));
        assert_eq!(duration("5").unwrap_err(), r#"time: missing unit in duration "5""#);
        assert_eq!(duration("x").unwrap_err(), r#"time: invalid duration "x""#);
        assert_eq!(duration("5x").unwrap_err(), r#"time: unknown unit "x" in duration "5x""#);
    }

    #[test]
    fn sizes_and_cpus() {
        assert_eq!(bytes("1k"), Ok(1024));
        assert_eq!(bytes("20MiB"), Ok(20_971_520));
        assert_eq!(bytes("1.5 g"), Ok(1_610_612_736));
        assert_eq!(bytes("lots").unwrap_err(), "invalid size: 'lots'");
        assert_eq!(bytes("5x").unwrap_err(), "invalid suffix: 'x'");
        assert_eq!(cpus("0.5"), Ok(500_000_000));
        assert_eq!(cpus("1/2"), Ok(500_000_000));
        assert_eq!(cpus("-1"), Ok(-1_000_000_000));
        assert_eq!(cpus("abc").unwrap_err(), "failed to parse abc as a rational number");
        assert_eq!(cpus("0.0000000001").unwrap_err(), "value is too precise");
    }

    #[test]
    fn fields_are_read_as_go_reads_csv() {
        assert_eq!(csv_record(r#"a=1,"b=2,3","c=""4""",d"#).unwrap(), ["a=1", "b=2,3", "c=\"4\"", "d"]);
        assert_eq!(csv_record("").unwrap_err(), "EOF");
        for (text, column, problem) in [
            (r#"type=volume,"src=a"#, 19, r#"extraneous or missing " in quoted-field"#),
            (r#""a"b,c=d"#, 3, r#"extraneous or missing " in quoted-field"#),
            (r#"a"b,c=d"#, 2, r#"bare " in non-quoted-field"#),
        ] {
            assert_eq!(
                csv_record(text).unwrap_err(),
                format!("parse error on line 1, column {column}: {problem}"),
                "{text}"
            );
        }
    }

    #[test]
    fn domain_requires_a_letter() {
        for (text, name) in [("a-b.c", "a-b.c"), ("1a", "1a"), ("a.", "a"), (".", ".")] {
            assert_eq!(domain(text), Ok(name));
        }
        for text in ["", "-", "--", "123", "1.2", "a_b", "a-", "a..b", ".a", "a b"] {
            assert_eq!(domain(text), Err(format!("{text} is not a valid domain")));
        }
    }

    #[test]
    fn listen_addresses_are_parsed_as_urls() {
        let port = |text: &str, port: &str| format!(r#"parse "tcp://{text}": invalid port ":{port}" after host"#);
        assert_eq!(node_address("foo:bar:baz").unwrap_err(), port("foo:bar:baz", "baz"));
        assert_eq!(node_address("a:-1").unwrap_err(), port("a:-1", "-1"));
        assert_eq!(node_address("a b").unwrap_err(), r#"parse "tcp://a b": invalid character " " in host name"#);
        for (text, address) in [("::1", "[::1]:2377"), ("[::1]:9", "[::1]:9"), (":99", "0.0.0.0:99"), ("a:", "a:2377")]
        {
            assert_eq!(node_address(text).as_deref(), Ok(address));
        }
    }

    #[test]
    fn splits_shell_words() {
        assert_eq!(
            shell_words(r#"sh -c "sleep 1; exit 0" 'a b' c\ d"#).unwrap(),
            ["sh", "-c", "sleep 1; exit 0", "a b", "c d"]
        );
        assert_eq!(shell_words("  ").unwrap(), Vec::<String>::new());
        assert!(shell_words("'x").is_err());
    }
}
