//! Output that changed between Docker 20.10.24 and 29.7.2.
//!
//! The 20.10.24 recordings are rewritten with these rules, and the simulator must match the result.

use super::recording::{Item, Row, parse_item};
use super::tally::label;
use crate::support::compiled;
use regex::Regex;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// How to obtain the output of 29.7.2.
#[derive(Clone, Copy)]
enum Replacement {
    /// Replace the match with this text.
    Text(&'static str),
    /// Use the output of the same command in the 29.7.2 recording.
    Recorded,
    /// Skip the command because the behaviour changed. The 29.7.2 recording covers it.
    Skip,
}

/// An ID for the report (`client` applies only to the 20.10.24 client), a command pattern, an output pattern and the
/// replacement.
type Difference = (&'static str, &'static str, &'static str, Replacement);

const REGISTRY_WARNING: &str =
    r"(?s)image \S+ could not be accessed on a registry to record\r?\nits digest\..*?versions of the image\.(\r?\n){2}";

const DIFFERENCES: &[Difference] = &[
    // Changes in the client. The recording also ran these commands with the newer client.
    ("client", "", r"^(Status: )?Error: [Nn]o such |: Error: No such ", Replacement::Recorded),
    ("client", "", r"(?s)requires (at least|exactly) \d+ arguments?\.\nSee '", Replacement::Recorded),
    ("client", "", r"\nSee 'docker service create --help'\.\n$", Replacement::Recorded),
    ("client", " bogus$", r"^\nUsage: ", Replacement::Recorded),
    ("client", "--format json$", r"^json\n", Replacement::Recorded),
    (
        "client",
        "",
        "verify: Service converged",
        Replacement::Text("verify: Service 0123456789abcdefghijklmno converged"),
    ),
    ("client", "^docker network rm", "(?s)^Error.*", Replacement::Text("${0}exit status 1\n")),
    (
        "1",
        "^docker service (create|ps)|script -qec",
        r"No such image: diamol/(nope:1|ch12-timecheck:9)",
        Replacement::Recorded,
    ),
    (
        "1",
        "^docker service (ps|inspect)",
        r"(?s)No such image: |State:\s+paused.*Image:\s+diamol/nope:9",
        Replacement::Skip,
    ),
    ("2", "^docker service update .*--image", REGISTRY_WARNING, Replacement::Text("")),
    (
        "3",
        "^docker service inspect --pretty",
        r"Networks: [\w-]+",
        Replacement::Text("Networks: 0123456789abcdefghijklmno"),
    ),
    (
        "5",
        "",
        r#"starting container failed: (failed to create shim task: .* container process: )(exec: "/no/such": stat /no/such: no such file or directory): unknown"#,
        Replacement::Text(
            "starting container failed: failed to create task for container: ${1}error during container init: ${2}",
        ),
    ),
    ("6", "^docker exec .*(nslookup nosuch|resolv.conf|ip -br a)", "", Replacement::Recorded),
    (
        "6",
        "^docker exec .* ip -o -4 a",
        r"(\d+): eth1( .*?)eth1(.*?\n)(\d+): eth2( .*?)eth2(.*?\n)(\d+: eth0 .*?\n)$",
        Replacement::Text("${7}${4}: eth1${5}eth1${6}${1}: eth2${2}eth2${3}"),
    ),
    // Applies only if the socket never existed. A killed daemon leaves its socket, and that message is unchanged.
    (
        "7",
        "",
        r"Cannot connect to the Docker daemon at (unix://)(\S+/nodaemon/docker.sock)\. Is the docker daemon running\?",
        Replacement::Text(
            "failed to connect to the docker API at $1$2; check if the path is correct and if the daemon is running: dial unix $2: connect: no such file or directory",
        ),
    ),
    ("8", "^docker service inspect", "^Error: no such service", Replacement::Text("no such service")),
    ("9", "--mode bogus", "^Unknown mode", Replacement::Text("unknown mode")),
    ("10", "^docker stack deploy", "^Specify a Compose file", Replacement::Text("specify a Compose file")),
    ("11", "^docker swarm unlock", "^Error: This node", Replacement::Text("error: this node")),
    ("12", "--subnet bogus", "(?s)^Error response.*", Replacement::Text("netip.ParsePrefix(\"bogus\"): no '/'\n")),
    (
        "13",
        "^docker network create",
        "Cannot create a multi-host network from a worker node.*",
        Replacement::Text(
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.",
        ),
    ),
    (
        "14",
        "^docker run",
        "daemon: Could not attach",
        Replacement::Text("daemon: failed to set up container networking: Could not attach"),
    ),
    ("15", "^docker swarm join", "Error while dialing dial tcp", Replacement::Text("Error while dialing: dial tcp")),
    (
        "16",
        "^docker rmi",
        r#"unable to remove repository reference "(\S+)" \(must force\)"#,
        Replacement::Text("unable to delete $1 (must be forced)"),
    ),
    (
        "17",
        "",
        r#"connection error: desc = "transport: Error while dialing dial unix \S+control.sock: connect: no such file or directory""#,
        Replacement::Text(
            r#"closing transport due to: connection error: desc = "error reading from server: EOF", received prior goaway: code: NO_ERROR, debug data: "graceful_stop""#,
        ),
    ),
    ("18", "^docker info$", "", Replacement::Recorded),
    ("18", "^docker info", "(?m)^ Runtimes: .*", Replacement::Text(" Runtimes: io.containerd.runc.v2 runc")),
    ("18", "^docker node inspect --pretty", "logentries, ", Replacement::Text("")),
    ("18", "^docker node inspect", "logentries", Replacement::Recorded),
    ("19", "^docker version", "", Replacement::Recorded),
    ("19", "^docker node ", r"20\.10\.24\+dfsg1", Replacement::Text("29.7.2")),
    ("20", "^docker network inspect", r#""EnableIPv6": \w+,"#, Replacement::Recorded),
    ("21", "^docker (images|image ls)", "", Replacement::Recorded),
    ("22", "^docker service (create|update) --help", "", Replacement::Recorded),
];

/// Skipped commands: recording, command pattern and reason.
const SKIPPED: &[(&str, &str, &str)] = &[
    (
        "docker/09-timing",
        "^docker swarm ",
        "the manager's token is not in the recording: the swarm is there from the first",
    ),
    (
        "docker-29/09-timing",
        "^docker swarm ",
        "the manager's token is not in the recording: the swarm is there from the first",
    ),
    (
        "docker/10-dataplane",
        "# the VIP|# VIP, TCP",
        "that kernel had no IPVS; where there is one, virtual addresses answer",
    ),
    ("docker/10-dataplane", "^tail ", "the daemon's own log is not modelled"),
];

/// IDs and addresses that a recording uses before any output shows them: recording, text and replacement.
const SUBSTITUTIONS: &[(&str, &str, &str)] = &[
    ("docker/10-dataplane", "docker exec 31dcdaaa085d", "docker exec $(docker ps -qf name=a. | head -1)"),
    ("docker/10-dataplane", " 10.0.2.", " 10.0.1."),
];

/// Containers left over from an earlier recording: recording and the pattern of their output lines.
const LEFTOVERS: &[(&str, &str)] =
    &[("docker/12-container-actions", r"(?m)^.*\b(?:x|gj|fj|j3)\.\w+\.[0-9a-z]{25}.*\n")];

/// Reconstructs faults that a timing recording logs only afterwards. Returns each event's time, text and startup
/// duration in milliseconds.
///
/// For example, `SIGKILL worker1 -> Down after 13861 ms; 10 of 10 running on other nodes after 19335 ms` was logged
/// 19335 ms after the kill.
fn reconstruct_events(at: i64, text: &str, killed_hosts: &mut String) -> Option<Vec<(i64, String, Option<i64>)>> {
    let numbers = compiled(r"(\d+) ms");
    let longest =
        numbers.captures_iter(text).filter_map(|found| found[1].parse::<i64>().ok()).max().unwrap_or_default();
    let host = compiled(r"(?:manager|worker)\d").find(text).map_or("worker1", |found| found.as_str());
    let event = |at, text: String, start| Some(vec![(at, text, start)]);
    if text.contains("SIGKILL") && text.contains("-> Down") || text.contains("killed; ") && text.contains("leader ") {
        return event(at - longest, format!("SIGKILL {host}"), None);
    }
    if text.contains("SIGTERM") || text.contains("follower ") && text.contains("killed; ") {
        // The daemon was restarted at once, which the recording does not log.
        let signal = if text.contains("SIGTERM") { "SIGTERM" } else { "SIGKILL" };
        return Some(vec![
            (at - longest, format!("{signal} {host}"), None),
            (at + 200, format!("{host} restarted"), Some(0)),
        ]);
    }
    if text.contains("dockerd start") {
        return event(at, format!("{host} restarted"), Some(longest));
    }
    if text.contains("survives: killed") {
        let killed: Vec<&str> = text.split('\'').skip(1).step_by(2).collect();
        *killed_hosts = killed.join(" ");
        return event(at, format!("SIGKILL {killed_hosts}"), None);
    }
    text.contains("both restarted").then(|| vec![(at, format!("{killed_hosts} restarted"), Some(12_000))])
}

/// A 20.10.24 recording, rewritten to the output of 29.7.2.
pub struct Upgraded {
    /// The items to replay.
    pub items: Vec<Item>,
    /// The ID of the rule that rewrote each command, by the command's label.
    pub changed: BTreeMap<String, &'static str>,
    /// Skipped commands and the reasons.
    pub skipped: Vec<(String, String)>,
}

/// Masks IDs, so that the same command matches across recordings.
fn mask_ids(line: &str) -> String {
    static ID: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\b[0-9a-z]*\d[0-9a-z]*\b|\b[0-9a-z]{25,}\b").expect("a pattern"));
    let mask = |found: &regex::Captures| if found[0].len() < 12 { found[0].to_owned() } else { "<id>".into() };
    ID.replace_all(line, mask).into_owned()
}

/// Rewrites an older recording to the output of the newer client and engine.
pub fn upgrade(name: &str, older: &str, newer: &str) -> Upgraded {
    let newer: Vec<Row> = super::recording::read(newer)
        .into_iter()
        .filter_map(|item| if let Item::Row(row) = item { Some(row) } else { None })
        .collect();
    let differences: Vec<(&str, Regex, Regex, Replacement)> = DIFFERENCES
        .iter()
        .map(|&(number, line, old_output, replacement)| {
            (number, Regex::new(line).expect("a pattern"), Regex::new(old_output).expect("a pattern"), replacement)
        })
        .collect();
    let mut upgraded = Upgraded { items: Vec::new(), changed: BTreeMap::new(), skipped: Vec::new() };
    let mut occurrences: BTreeMap<String, usize> = BTreeMap::new();
    let mut killed_hosts = String::new();
    let mut latest: BTreeMap<String, Row> = BTreeMap::new();
    'rows: for line in older.lines() {
        let value: Value = serde_json::from_str(line).expect("a JSON object a line");
        let old_client = value["client"] == "old";
        let Some(mut entry) = parse_item(&value) else { continue };
        if let Item::Event { at, text, polled, .. } = &entry
            && name.ends_with("09-timing")
            && polled.is_empty()
        {
            let events = reconstruct_events(*at, text, &mut killed_hosts).into_iter().flatten();
            upgraded.items.extend(events.map(|(at, text, start)| Item::Event { at, text, start, polled: Vec::new() }));
            continue;
        }
        if let Item::Row(row) = &mut entry {
            for (_, word, replacement) in SUBSTITUTIONS.iter().filter(|substitution| substitution.0 == name) {
                row.line = row.line.replace(word, replacement);
            }
            let skip = SKIPPED.iter().find(|skip| skip.0 == name && compiled(skip.1).is_match(&row.line));
            if let Some((.., reason)) = skip {
                upgraded.skipped.push((label(row), (*reason).to_owned()));
                continue;
            }
            for (_, lines) in LEFTOVERS.iter().filter(|leftover| leftover.0 == name) {
                row.stdout = compiled(lines).replace_all(&row.stdout, "").into_owned();
            }
            let line = mask_ids(&row.line);
            let count = occurrences.entry(line.clone()).or_default();
            let occurrence = *count;
            *count += usize::from(!old_client);
            for (number, command, old_output, replacement) in &differences {
                let output_matches = old_output.is_match(&row.stdout) || old_output.is_match(&row.stderr);
                if *number == "client" && !old_client || !command.is_match(&row.line) || !output_matches {
                    continue;
                }
                match replacement {
                    Replacement::Text(text) => {
                        row.stdout = old_output.replace_all(&row.stdout, *text).into_owned();
                        row.stderr = old_output.replace_all(&row.stderr, *text).into_owned();
                        upgraded.changed.entry(label(row)).or_insert(number);
                    }
                    Replacement::Recorded => {
                        // Prefer the newer client's latest output in this recording, then the same command in the newer
                        // recording.
                        let same: Vec<&Row> = newer.iter().filter(|row| mask_ids(&row.line) == line).collect();
                        let from_newer = || same.get(occurrence.min(same.len().saturating_sub(1))).copied();
                        let Some(replacement) = latest.get(&line).filter(|_| old_client).or_else(from_newer) else {
                            continue;
                        };
                        (row.status, row.stdout, row.stderr) =
                            (replacement.status, replacement.stdout.clone(), replacement.stderr.clone());
                        upgraded.changed.insert(label(row), number);
                        break;
                    }
                    Replacement::Skip => {
                        upgraded.skipped.push((label(row), format!("something else happens now, difference {number}")));
                        continue 'rows;
                    }
                }
            }
        }
        if let Item::Row(row) = &entry
            && !old_client
        {
            latest.insert(mask_ids(&row.line), row.clone());
        }
        upgraded.items.push(entry);
    }
    // Reconstructed events belong earlier in the timeline.
    upgraded.items.sort_by_key(|item| match item {
        Item::Row(row) => row.at,
        Item::Event { at, .. } => *at,
    });
    upgraded
}

/// Rewrites an error message of 20.10.24 to that of 29.7.2.
pub fn upgrade_error(line: &str, text: &str) -> String {
    let matches = |pattern: &str| compiled(pattern).is_match(line);
    let changed = |text: String, difference: &Difference| match difference {
        // The error lists were recorded with the newer client.
        (number, command, old_output, Replacement::Text(replacement)) if *number != "client" && matches(command) => {
            compiled(old_output).replace_all(&text, *replacement).into_owned()
        }
        _ => text,
    };
    DIFFERENCES.iter().fold(text.to_owned(), changed)
}
