//! Parses `--publish`: the long syntax (`target=80,published=8080`) and the short syntax (`8080:80/tcp`, with ranges).
//!
//! cli.md §7.2. Errors are the text that follows `invalid argument "V" for "-p, --publish" flag: `.

use super::value::{NumberError, csv_record, parse_digits};
use crate::swarm::api::PortConfig;

/// Parses one `--publish` value. A range expands to several ports in ascending order.
pub fn publish(text: &str) -> Result<Vec<PortConfig>, String> {
    if is_long(text) { parse_long(text).map(|port| vec![port]) } else { parse_short(text) }
}

/// Maximum number of ports in one command line or Compose file, which bounds the expansion of repeated ranges. Slightly
/// more than every port of every protocol.
pub const MAX_PORTS: usize = 200_000;

/// The number of ports that a `--publish` value expands to. An invalid range counts as one.
pub fn count(text: &str) -> usize {
    let (_, host, container) = split(text);
    let bare = container.split('/').next().unwrap_or_default();
    let range_len = |part: &str| range(part).map_or(1, |(from, to)| (to - from) as usize + 1);
    range_len(host).max(range_len(bare))
}

/// Docker's test for the long syntax: `\w+=\w+(,\w+=\w+)*` matches anywhere.
fn is_long(text: &str) -> bool {
    let word = |b: &u8| b.is_ascii_alphanumeric() || *b == b'_';
    let bytes = text.as_bytes();
    (1..bytes.len().saturating_sub(1)).any(|i| bytes[i] == b'=' && word(&bytes[i - 1]) && word(&bytes[i + 1]))
}

fn parse_long(text: &str) -> Result<PortConfig, String> {
    let mut port = PortConfig { protocol: "tcp".into(), publish_mode: "ingress".into(), ..PortConfig::default() };
    for field in csv_record(text)? {
        let lower = field.to_lowercase();
        let Some((key, value)) = lower.split_once('=').filter(|(key, _)| !key.is_empty()) else {
            return Err(format!("invalid field: {field}"));
        };
        let number = |which: &str| {
            port_number(value)
                .map_err(|e| format!("invalid {which} port ({value}): value must be an integer: {}", e.text()))
        };
        match key {
            "protocol" => match value {
                "tcp" | "udp" | "sctp" => port.protocol = value.to_owned(),
                _ => return Err(format!("invalid protocol value '{value}'")),
            },
            "mode" => match value {
                "ingress" | "host" => port.publish_mode = value.to_owned(),
                _ => {
                    return Err(format!("invalid publish mode value ({value}): must be either 'ingress' or 'host'"));
                }
            },
            "target" => port.target_port = number("target")?,
            "published" => port.published_port = number("published")?,
            _ => return Err(format!("invalid field key: {key}")),
        }
    }
    if port.target_port == 0 {
        return Err("missing mandatory field 'target'".into());
    }
    Ok(port)
}

/// Parses a short-syntax port in a Compose file. Returns the ports in Docker's order, and warnings if a host address is
/// ignored.
pub fn compose(text: &str) -> Result<(Vec<PortConfig>, Vec<String>), String> {
    let (address, mut ports) = expand(text)?;
    ports.sort_by_key(|port| format!("{}/{}", port.target_port, port.protocol));
    let ignored = |port: &PortConfig| {
        let published = if port.published_port == 0 { String::new() } else { port.published_port.to_string() };
        let (target, protocol) = (port.target_port, &port.protocol);
        format!("ignoring IP-address ({address}:{published}:{target}/{protocol}) service will listen on '0.0.0.0'")
    };
    let has_address = !matches!(address, "" | "0.0.0.0");
    let warnings = ports.iter().filter(|_| has_address).map(ignored).collect();
    Ok((ports, warnings))
}

fn parse_short(text: &str) -> Result<Vec<PortConfig>, String> {
    match expand(text)? {
        ("", ports) => Ok(ports),
        _ => Err("hostip is not supported".into()),
    }
}

/// A short-syntax port specification, with ranges not yet expanded.
struct Spec<'a> {
    address: &'a str,
    published: Option<(u32, u32)>,
    target: (u32, u32),
    protocol: String,
}

/// Whether `text` is valid short syntax. Does not expand ranges.
pub fn is_short(text: &str) -> bool {
    parse_spec(text).is_ok()
}

/// Parses `[address:][published:]target[/protocol]`.
fn parse_spec(text: &str) -> Result<Spec<'_>, String> {
    let (address, host, container) = split(text);
    let (container, protocol) = match container.split_once('/') {
        Some((port, protocol)) => (port, protocol.to_lowercase()),
        None => (container, "tcp".to_owned()),
    };
    if container.is_empty() {
        return Err(format!("no port specified: {text}<empty>"));
    }
    if !matches!(protocol.as_str(), "tcp" | "udp" | "sctp") {
        return Err(format!("invalid proto: {protocol}"));
    }
    let bare = address.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(address);
    if !bare.is_empty() && bare.parse::<std::net::IpAddr>().is_err() {
        return Err(format!("invalid IP address: {bare}"));
    }
    let (from, to) = range(container).ok_or_else(|| format!("invalid containerPort: {container}"))?;
    let published = match host {
        "" => None,
        host => Some(range(host).ok_or_else(|| format!("invalid hostPort: {host}"))?),
    };
    if let Some((first, last)) = published
        && last - first != to - from
        && from != to
    {
        return Err(format!("invalid ranges specified for container and host Ports: {container} and {host}"));
    }
    Ok(Spec { address, published, target: (from, to), protocol })
}

/// Returns the host address and the expanded ports.
fn expand(text: &str) -> Result<(&str, Vec<PortConfig>), String> {
    let Spec { address, published, target: (from, to), protocol } = parse_spec(text)?;
    let port = |target_port, published_port| PortConfig {
        protocol: protocol.clone(),
        target_port,
        published_port,
        publish_mode: "ingress".into(),
        ..PortConfig::default()
    };
    let ports = match published {
        None => (from..=to).map(|target| port(target, 0)).collect(),
        Some((first, last)) if from == to => (first..=last).map(|published| port(from, published)).collect(),
        Some((first, _)) => (from..=to).map(|target| port(target, first + target - from)).collect(),
    };
    Ok((address, ports))
}

/// Splits `[address:][published:]target` into its three parts.
fn split(text: &str) -> (&str, &str, &str) {
    match text.rsplit_once(':') {
        None => ("", "", text),
        Some((rest, container)) => match rest.rsplit_once(':') {
            None => ("", rest, container),
            Some((address, host)) => (address, host, container),
        },
    }
}

fn range(text: &str) -> Option<(u32, u32)> {
    let (from, to) = text.split_once('-').unwrap_or((text, text));
    let (from, to) = (port_number(from).ok()?, port_number(to).ok()?);
    (from <= to).then_some((from, to))
}

fn port_number(text: &str) -> Result<u32, NumberError> {
    let value = parse_digits(text, 10)?;
    u16::try_from(value).map(u32::from).map_err(|_| NumberError::Range)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(text: &str) -> Vec<(u32, u32)> {
        publish(text).unwrap().iter().map(|port| (port.published_port, port.target_port)).collect()
    }

    #[test]
    fn short_forms() {
        assert_eq!(pairs("80"), [(0, 80)]);
        assert_eq!(pairs("8080:80"), [(8080, 80)]);
        assert_eq!(pairs("8080-8082:80"), [(8080, 80), (8081, 80), (8082, 80)]);
        assert_eq!(pairs("8080-8081:80-81"), [(8080, 80), (8081, 81)]);
        assert_eq!(publish("53:53/UDP").unwrap()[0].protocol, "udp");
    }

    #[test]
    fn long_form() {
        let port = publish("mode=host,published=8050,target=80").unwrap().remove(0);
        assert_eq!((port.published_port, port.target_port, port.publish_mode.as_str()), (8050, 80, "host"));
    }

    #[test]
    fn count_matches_expansion() {
        for text in ["80", "8080:80", "8080-8082:80", "1-65535:1-65535/udp", "1.2.3.4:1-9:1-9"] {
            let expanded = expand(text).map_or(0, |(_, ports)| ports.len());
            assert_eq!(count(text), expanded, "{text}");
        }
        assert_eq!(count("nonsense"), 1);
    }

    #[test]
    fn rejects_invalid_values() {
        for (text, error) in [
            ("foo", "invalid containerPort: foo"),
            ("99999:80", "invalid hostPort: 99999"),
            ("80:80:80", "invalid IP address: 80"),
            ("1.2.3.4:8080:80", "hostip is not supported"),
            ("80/x", "invalid proto: x"),
            ("published=80", "missing mandatory field 'target'"),
            ("target=80,foo=1", "invalid field key: foo"),
            ("target=80,foo", "invalid field: foo"),
            ("target=80,protocol=x", "invalid protocol value 'x'"),
            ("target=80,mode=x", "invalid publish mode value (x): must be either 'ingress' or 'host'"),
            ("target=x", "invalid target port (x): value must be an integer: invalid syntax"),
            (
                "target=80,published=99999",
                "invalid published port (99999): value must be an integer: value out of range",
            ),
        ] {
            assert_eq!(publish(text).unwrap_err(), error, "{text}");
        }
    }
}
