//! Runs the network, secret and config commands of recordings docker-29/01, 05 and 07, and compares each exit status
//! and output.

use crate::support::cluster::{LineResult, TestCluster};
use serde_json::Value;
use swarmlab::engine::Duration;
use swarmlab::swarm::object::Role;
use swarmlab::swarm::world::{HostSpec, WorldConfig};

const SECRETS_AND_CONFIGS: &str = include_str!("../../recordings/docker-29-07-secrets-configs.txt");
const ERRORS: &str = include_str!("../../recordings/docker-29-05-networks.txt");
const APPLICATION: &str = include_str!("../../recordings/docker-29-01-networks.txt");

/// A recorded command.
struct Command<'a> {
    at: &'a str,
    status: i32,
    host: &'a str,
    line: &'a str,
    text: Vec<&'a str>,
}

enum Item<'a> {
    Setup(&'a str),
    Command(Command<'a>),
}

/// `[T rc=R] HOST$ COMMAND`
fn command(line: &str) -> Option<Command<'_>> {
    let (head, rest) = line.strip_prefix('[')?.split_once("] ")?;
    let (at, status) = head.split_once(" rc=")?;
    let (host, line) = rest.split_once("$ ")?;
    Some(Command { at, status: status.parse().ok()?, host, line, text: Vec::new() })
}

fn items(recording: &str) -> Vec<Item<'_>> {
    let mut items = Vec::new();
    for line in recording.lines().filter(|line| !line.starts_with('#')) {
        if let Some(setup) = line.strip_prefix("* ") {
            items.push(Item::Setup(setup));
        } else if let Some(command) = command(line) {
            items.push(Item::Command(command));
        } else if let Some(Item::Command(command)) = items.last_mut() {
            command.text.push(line);
        }
    }
    items
}

/// The placeholder for a word that looks like an ID.
fn placeholder(word: &str) -> Option<&'static str> {
    let digits = word.bytes().filter(u8::is_ascii_digit).count();
    let lowercase = word.bytes().all(|b| b.is_ascii_digit() || b.is_ascii_lowercase());
    match word.len() {
        64 if lowercase => Some("<hex>"),
        25 if lowercase => Some("<id>"),
        12 if lowercase && digits > 0 => Some("<id>"),
        _ => None,
    }
}

/// Masks what varies between runs: IDs, times, ages and column widths.
fn mask(line: &str) -> String {
    let mut text = String::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(rest.len());
        if length == 0 {
            text.push(first);
            rest = &rest[first.len_utf8()..];
        } else {
            text += placeholder(&rest[..length]).unwrap_or(&rest[..length]);
            rest = &rest[length..];
        }
    }
    let columns = text.split("  ").map(str::trim).filter(|column| !column.is_empty());
    let columns: Vec<&str> = columns
        .map(|column| match column {
            age if age.ends_with(" ago") => "<age>",
            time if time.starts_with("20") && time.ends_with(" utc") => "<time>",
            // Task placement is random.
            "solo" | "spare" => "<node>",
            other => other,
        })
        .collect();
    columns.join("  ")
}

/// Masks a JSON value. Containers are keyed by name, because their IDs are random.
fn mask_json(value: &Value) -> Value {
    match value {
        Value::String(text) if text.len() > 19 && text.starts_with("20") && text.contains('T') => "<time>".into(),
        Value::String(text) => mask(text).into(),
        Value::Array(all) => all.iter().map(mask_json).collect(),
        Value::Object(all) => {
            let entry = |(key, value): (&String, &Value)| {
                let name = value.get("EndpointID").and(value.get("Name")).and_then(Value::as_str);
                let key = name.map_or_else(|| key.clone(), mask);
                let value = if key == "Index" { "<version>".into() } else { mask_json(value) };
                (key, value)
            };
            Value::Object(all.iter().map(entry).collect())
        }
        other => other.clone(),
    }
}

/// Normalises output into text lines and an optional leading JSON array.
fn normalise(lines: &[&str]) -> (Vec<String>, Option<Value>) {
    let end = lines.iter().position(|line| *line == "]").filter(|_| lines.first() == Some(&"["));
    let Some(end) = end else { return (masked_lines(lines), None) };
    let json: Value = serde_json::from_str(&lines[..=end].join("\n")).expect("JSON");
    // The order of the top-level keys is compared too.
    let keys = lines[..end].iter().filter(|line| line.starts_with("        \""));
    let mut normalised: Vec<String> = keys.map(|line| line.split(':').next().unwrap_or_default().to_owned()).collect();
    normalised.extend(masked_lines(&lines[end + 1..]));
    (normalised, Some(mask_json(&json)))
}

fn masked_lines(lines: &[&str]) -> Vec<String> {
    lines.iter().map(|line| mask(line)).filter(|line| !line.is_empty()).collect()
}

/// Replays a recording and returns the differences.
fn play(recording: &str) -> Vec<String> {
    let host = |name: &str, last: u8, role| HostSpec {
        address: Some([10, 90, 0, last].into()),
        ..HostSpec::new(name, Some(role))
    };
    let hosts = if recording.contains("spare") {
        vec![host("solo", 31, Role::Manager), host("spare", 32, Role::Worker)]
    } else {
        vec![host("solo", 31, Role::Manager)]
    };
    let mut lab = TestCluster::of(WorldConfig::of(0, hosts));
    lab.session.put_file("/600000", &[b'x'; 600_000]);
    // This folder existed on the recorded hosts.
    lab.session.put_file("/var/lib/lab/log", b"");
    let mut differences = Vec::new();
    for item in items(recording) {
        match item {
            Item::Setup(line) => {
                let result = lab.control(line);
                assert_eq!(result.status, 0, "{line}: {}", result.stderr);
            }
            Item::Command(command) => {
                lab.begin(command.host, command.line);
                let Some(result) = lab.wait_for_exit(command.host, Duration::from_secs(60)) else {
                    lab.interrupt(command.host);
                    differences.push(format!("[{}] {}: it does not end", command.at, command.line));
                    continue;
                };
                differences.extend(compare(&command, &result));
            }
        }
    }
    differences
}

fn compare(command: &Command, result: &LineResult) -> Option<String> {
    let errors: Vec<String> = result.stderr.lines().map(|line| format!("2> {line}")).collect();
    let actual: Vec<&str> = result.stdout.lines().chain(errors.iter().map(String::as_str)).collect();
    let (expected, actual) = (normalise(&command.text), normalise(&actual));
    if expected == actual && command.status == result.status {
        return None;
    }
    let show = |(lines, json): &(Vec<String>, Option<Value>)| match json {
        Some(json) => format!("{}\n{json:#}", lines.join("\n")),
        None => lines.join("\n"),
    };
    Some(format!(
        "[{}] {}$ {}\n--- recorded, status {}\n{}\n--- here, status {}\n{}\n",
        command.at,
        command.host,
        command.line,
        command.status,
        show(&expected),
        result.status,
        show(&actual)
    ))
}

fn assert_matches(recording: &str, commands: usize) {
    let count = items(recording).iter().filter(|item| matches!(item, Item::Command(_))).count();
    assert_eq!(count, commands, "every command was parsed");
    let differences = play(recording);
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn secrets_and_configs_match_the_recording() {
    assert_matches(SECRETS_AND_CONFIGS, 46);
}

#[test]
fn network_errors_match_the_recording() {
    assert_matches(ERRORS, 27);
}

#[test]
fn an_application_on_an_overlay_matches_the_recording() {
    assert_matches(APPLICATION, 17);
}
