//! Runs the reference examples of Docker's client and compares the output byte for byte, with IDs masked at the same
//! length.
//!
//! `tests/verbatim.txt` holds the examples, numbered as in cli.md §12. Those under `client` need a state that no
//! simulation reaches, so `src/docker/tests/examples.rs` runs them on a fixed cluster. The results are a snapshot.

use super::normalise::{loose_output, mask};
use crate::support::cluster::TestCluster;
use crate::support::snapshot_settings;
use regex::Regex;
use std::collections::BTreeMap;
use std::sync::LazyLock;
use swarmlab::internals::swarm::object::{Availability, Role};
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

const EXAMPLES: &str = include_str!("../../verbatim.txt");

/// Why these examples differ.
const REASONS: &[(&str, &str)] = &[
    ("12.23", "an engine with other plugins, and a certificate cut short"),
    ("12.41", "an image without a tag, which the client itself never sends; equal on the fixed cluster"),
    ("12.43", "the same"),
];

/// A command and its expected output.
struct Example<'a> {
    number: &'a str,
    host: &'a str,
    status: i32,
    before: Option<&'a str>,
    line: &'a str,
    out: String,
    err: String,
}

/// Setup commands and the examples that run after them.
struct Section<'a> {
    name: &'a str,
    lines: Vec<&'a str>,
    examples: Vec<Example<'a>>,
}

fn read(text: &str) -> Vec<Section<'_>> {
    let mut sections: Vec<Section> = Vec::new();
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(name) = line.strip_prefix("@ ") {
            sections.push(Section { name, lines: Vec::new(), examples: Vec::new() });
            continue;
        }
        let section = sections.last_mut().expect("the file begins with a situation");
        if let Some((number, rest)) = line.split_once(" on ").filter(|(number, _)| number.starts_with("12.")) {
            let (host, status) = rest.split_once(", exit ").expect("host and status");
            let status = status.parse().expect("a status");
            let (out, err) = (String::new(), String::new());
            section.examples.push(Example { number, host, status, before: None, line: "", out, err });
            continue;
        }
        let Some(example) = section.examples.last_mut() else {
            section.lines.push(line);
            continue;
        };
        match line.split_at(2.min(line.len())) {
            ("< ", before) => example.before = Some(before),
            ("$ ", line) => example.line = line,
            ("1>", text) => example.out += &format!("{}\n", text.strip_prefix(' ').unwrap_or(text)),
            ("2>", text) => example.err += &format!("{}\n", text.strip_prefix(' ').unwrap_or(text)),
            _ => panic!("{}: what is {line:?}?", example.number),
        }
    }
    sections
}

/// Three hosts of the book's cluster, and one outside the swarm.
fn lab(swarm: bool) -> TestCluster {
    let host = |(name, last, role): (&str, u8, Option<Role>)| HostSpec {
        address: Some([192, 168, 65, last].into()),
        availability: if name == "node3" && swarm { Availability::Drain } else { Availability::Active },
        ..HostSpec::new(name, role.filter(|_| swarm))
    };
    let (manager, worker) = (Some(Role::Manager), Some(Role::Worker));
    let hosts = [("node1", 3, manager), ("node2", 4, worker), ("node3", 5, worker), ("spare", 6, None)];
    TestCluster::of(WorldConfig::of(12, hosts.map(host).to_vec()))
}

/// Masks IDs and keys without changing their length, so that columns stay aligned.
fn mask_ids(text: &str) -> String {
    static RANDOM_VALUE: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(
            r"SWMKEY-1-[0-9A-Za-z+/]{43}|SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}|\b(?:[0-9a-f]{64}|[0-9a-z]{25}|[0-9a-f]{12}|[0-9a-z]{12})\b",
        )
        .expect("a pattern")
    });
    let mask = |found: &regex::Captures| {
        let word = &found[0];
        if word.bytes().any(|byte| byte.is_ascii_digit()) { "#".repeat(word.len()) } else { word.to_owned() }
    };
    RANDOM_VALUE.replace_all(text, mask).into_owned()
}

/// Classifies how closely an output matches.
fn verdict(example: &Example, status: i32, out: &str, err: &str) -> &'static str {
    if status == example.status && mask_ids(out) == mask_ids(&example.out) && mask_ids(err) == mask_ids(&example.err) {
        "equal"
    } else if status == example.status && mask(out) == mask(&example.out) && mask(err) == mask(&example.err) {
        "but for times"
    } else if status == example.status
        && loose_output(out).lines == loose_output(&example.out).lines
        && loose_output(err).lines == loose_output(&example.err).lines
    {
        "approximate"
    } else {
        "differs"
    }
}

#[test]
#[ignore = "slow"]
#[allow(clippy::disallowed_methods, reason = "writes the differences to a file")]
fn examples_match_the_docker_client() {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut table = vec![String::new()];
    let mut differences = String::new();
    for section in read(EXAMPLES) {
        if section.name == "client" {
            *counts.entry("client only").or_default() += section.examples.len();
            continue;
        }
        let mut prepared = lab(section.name != "machines");
        for line in &section.lines {
            let result = prepared.run("node1", line);
            assert_eq!(result.status, 0, "{}: {line}: {}", section.name, result.stderr);
        }
        for example in &section.examples {
            let mut cluster = prepared.clone();
            if let Some(line) = example.before {
                cluster.run("node1", line);
            }
            let mut line = example.line.to_owned();
            if line.contains("SWMTKN-1-x-y") {
                let token = cluster.run("node1", "docker swarm join-token -q worker").stdout;
                line = line.replace("SWMTKN-1-x-y", token.trim());
            }
            let result = cluster.run(example.host, &line);
            let verdict = verdict(example, result.status, &result.stdout, &result.stderr);
            *counts.entry(verdict).or_default() += 1;
            if verdict != "equal" {
                let reason = REASONS.iter().find(|(number, _)| *number == example.number);
                let reason = reason.map_or_else(String::new, |(_, reason)| format!(": {reason}"));
                table.push(format!("{:<7} {:<14} {}{reason}", example.number, verdict, example.line));
                differences += &format!(
                    "=== {} {verdict} {}\n--- docker, {}\n{}2> {}\n--- here, {}\n{}2> {}\n",
                    example.number,
                    example.line,
                    example.status,
                    example.out,
                    example.err,
                    result.status,
                    result.stdout,
                    result.stderr
                );
            }
        }
    }
    std::fs::write(format!("{}/verbatim.txt", env!("CARGO_TARGET_TMPDIR")), differences)
        .expect("the tests' own folder");
    let counts: Vec<String> = counts.iter().map(|(verdict, count)| format!("{verdict}: {count}")).collect();
    table.insert(0, counts.join(", "));
    snapshot_settings().bind(|| insta::assert_snapshot!("examples-printed", table.join("\n")));
}
