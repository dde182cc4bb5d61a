//! Output that changed between Docker 20.10.24 and 29.7.2.
//!
//! The 20.10.24 recordings are rewritten with these rules, and the simulator must match the result.

use super::recording::{Item, Row, item};
use super::tally::head;
use crate::support::compiled;
use regex::Regex;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// How to obtain the output of 29.7.2.
#[derive(Clone, Copy)]
enum Now {
    /// Replace the match with this text.
    Text(&'static str),
    /// Use the output of the same command in the 29.7.2 recording.
    Recorded,
    /// Skip the command because the behaviour changed. The 29.7.2 recording covers it.
    Otherwise,
}

/// An ID for the report (`client` applies only to the 20.10.24 client), a command pattern, an output pattern and the
/// replacement.
type Difference = (&'static str, &'static str, &'static str, Now);

const WARNED: &str =
    r"(?s)image \S+ could not be accessed on a registry to record\r?\nits digest\..*?versions of the image\.(\r?\n){2}";

const DIFFERENCES: &[Difference] = &[
    // Changes in the client. The recording also ran these commands with the newer client.
    ("client", "", r"^(Status: )?Error: [Nn]o such |: Error: No such ", Now::Recorded),
    ("client", "", r"(?s)requires (at least|exactly) \d+ arguments?\.\nSee '", Now::Recorded),
    ("client", "", r"\nSee 'docker service create --help'\.\n$", Now::Recorded),
    ("client", " bogus$", r"^\nUsage: ", Now::Recorded),
    ("client", "--format json$", r"^json\n", Now::Recorded),
    ("client", "", "verify: Service converged", Now::Text("verify: Service 0123456789abcdefghijklmno converged")),
    ("client", "^docker network rm", "(?s)^Error.*", Now::Text("${0}exit status 1\n")),
    ("1", "^docker service (create|ps)|script -qec", r"No such image: diamol/(nope:1|ch12-timecheck:9)", Now::Recorded),
    (
        "1",
        "^docker service (ps|inspect)",
        r"(?s)No such image: |State:\s+paused.*Image:\s+diamol/nope:9",
        Now::Otherwise,
    ),
    ("2", "^docker service update .*--image", WARNED, Now::Text("")),
    ("3", "^docker service inspect --pretty", r"Networks: [\w-]+", Now::Text("Networks: 0123456789abcdefghijklmno")),
    (
        "5",
        "",
        r#"starting container failed: (failed to create shim task: .* container process: )(exec: "/no/such": stat /no/such: no such file or directory): unknown"#,
        Now::Text(
            "starting container failed: failed to create task for container: ${1}error during container init: ${2}",
        ),
    ),
    ("6", "^docker exec .*(nslookup nosuch|resolv.conf|ip -br a)", "", Now::Recorded),
    (
        "6",
        "^docker exec .* ip -o -4 a",
        r"(\d+): eth1( .*?)eth1(.*?\n)(\d+): eth2( .*?)eth2(.*?\n)(\d+: eth0 .*?\n)$",
        Now::Text("${7}${4}: eth1${5}eth1${6}${1}: eth2${2}eth2${3}"),
    ),
    // Applies only if the socket never existed. A killed daemon leaves its socket, and that message is unchanged.
    (
        "7",
        "",
        r"Cannot connect to the Docker daemon at (unix://)(\S+/nodaemon/docker.sock)\. Is the docker daemon running\?",
        Now::Text(
            "failed to connect to the docker API at $1$2; check if the path is correct and if the daemon is running: dial unix $2: connect: no such file or directory",
        ),
    ),
    ("8", "^docker service inspect", "^Error: no such service", Now::Text("no such service")),
    ("9", "--mode bogus", "^Unknown mode", Now::Text("unknown mode")),
    ("10", "^docker stack deploy", "^Specify a Compose file", Now::Text("specify a Compose file")),
    ("11", "^docker swarm unlock", "^Error: This node", Now::Text("error: this node")),
    ("12", "--subnet bogus", "(?s)^Error response.*", Now::Text("netip.ParsePrefix(\"bogus\"): no '/'\n")),
    (
        "13",
        "^docker network create",
        "Cannot create a multi-host network from a worker node.*",
        Now::Text(
            "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.",
        ),
    ),
    (
        "14",
        "^docker run",
        "daemon: Could not attach",
        Now::Text("daemon: failed to set up container networking: Could not attach"),
    ),
    ("15", "^docker swarm join", "Error while dialing dial tcp", Now::Text("Error while dialing: dial tcp")),
    (
        "16",
        "^docker rmi",
        r#"unable to remove repository reference "(\S+)" \(must force\)"#,
        Now::Text("unable to delete $1 (must be forced)"),
    ),
    (
        "17",
        "",
        r#"connection error: desc = "transport: Error while dialing dial unix \S+control.sock: connect: no such file or directory""#,
        Now::Text(
            r#"closing transport due to: connection error: desc = "error reading from server: EOF", received prior goaway: code: NO_ERROR, debug data: "graceful_stop""#,
        ),
    ),
    ("18", "^docker info$", "", Now::Recorded),
    ("18", "^docker info", "(?m)^ Runtimes: .*", Now::Text(" Runtimes: io.containerd.runc.v2 runc")),
    ("18", "^docker node inspect --pretty", "logentries, ", Now::Text("")),
    ("18", "^docker node inspect", "logentries", Now::Recorded),
    ("19", "^docker version", "", Now::Recorded),
    ("19", "^docker node ", r"20\.10\.24\+dfsg1", Now::Text("29.7.2")),
    ("20", "^docker network inspect", r#""EnableIPv6": \w+,"#, Now::Recorded),
    ("21", "^docker (images|image ls)", "", Now::Recorded),
    ("22", "^docker service (create|update) --help", "", Now::Recorded),
];

/// Skipped commands: recording, command pattern and reason.
const LEFT: &[(&str, &str, &str)] = &[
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
const NAMED: &[(&str, &str, &str)] = &[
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
fn told_afterwards(at: i64, text: &str, both: &mut String) -> Option<Vec<(i64, String, Option<i64>)>> {
    let numbers = compiled(r"(\d+) ms");
    let longest =
        numbers.captures_iter(text).filter_map(|found| found[1].parse::<i64>().ok()).max().unwrap_or_default();
    let who = compiled(r"(?:manager|worker)\d").find(text).map_or("worker1", |found| found.as_str());
    let event = |at, text: String, start| Some(vec![(at, text, start)]);
    if text.contains("SIGKILL") && text.contains("-> Down") || text.contains("killed; ") && text.contains("leader ") {
        return event(at - longest, format!("SIGKILL {who}"), None);
    }
    if text.contains("SIGTERM") || text.contains("follower ") && text.contains("killed; ") {
        // The daemon was restarted at once, which the recording does not log.
        let signal = if text.contains("SIGTERM") { "SIGTERM" } else { "SIGKILL" };
        return Some(vec![
            (at - longest, format!("{signal} {who}"), None),
            (at + 200, format!("{who} restarted"), Some(0)),
        ]);
    }
    if text.contains("dockerd start") {
        return event(at, format!("{who} restarted"), Some(longest));
    }
    if text.contains("survives: killed") {
        let killed: Vec<&str> = text.split('\'').skip(1).step_by(2).collect();
        *both = killed.join(" ");
        return event(at, format!("SIGKILL {both}"), None);
    }
    text.contains("both restarted").then(|| vec![(at, format!("{both} restarted"), Some(12_000))])
}

/// A 20.10.24 recording, rewritten to the output of 29.7.2.
pub struct Brought {
    /// The items to replay.
    pub items: Vec<Item>,
    /// The ID of the rule that rewrote each command, by the command's label.
    pub changed: BTreeMap<String, &'static str>,
    /// Skipped commands and the reasons.
    pub left: Vec<(String, String)>,
}

/// Masks IDs, so that the same command matches across recordings.
fn of_any_run(line: &str) -> String {
    static ID: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\b[0-9a-z]*\d[0-9a-z]*\b|\b[0-9a-z]{25,}\b").expect("a pattern"));
    let without = |found: &regex::Captures| if found[0].len() < 12 { found[0].to_owned() } else { "<id>".into() };
    ID.replace_all(line, without).into_owned()
}

/// Rewrites an older recording to the output of the newer client and engine.
pub fn brought(name: &str, older: &str, newer: &str) -> Brought {
    let newer: Vec<Row> = super::recording::read(newer)
        .into_iter()
        .filter_map(|item| if let Item::Row(row) = item { Some(row) } else { None })
        .collect();
    let differences: Vec<(&str, Regex, Regex, Now)> = DIFFERENCES
        .iter()
        .map(|&(number, line, was, now)| {
            (number, Regex::new(line).expect("a pattern"), Regex::new(was).expect("a pattern"), now)
        })
        .collect();
    let mut brought = Brought { items: Vec::new(), changed: BTreeMap::new(), left: Vec::new() };
    let mut asked: BTreeMap<String, usize> = BTreeMap::new();
    let mut both = String::new();
    let mut latest: BTreeMap<String, Row> = BTreeMap::new();
    'rows: for line in older.lines() {
        let value: Value = serde_json::from_str(line).expect("a JSON object a line");
        let old_client = value["client"] == "old";
        let Some(mut told) = item(&value) else { continue };
        if let Item::Event { at, text, polled, .. } = &told
            && name.ends_with("09-timing")
            && polled.is_empty()
        {
            let events = told_afterwards(*at, text, &mut both).into_iter().flatten();
            brought.items.extend(events.map(|(at, text, start)| Item::Event { at, text, start, polled: Vec::new() }));
            continue;
        }
        if let Item::Row(row) = &mut told {
            for (_, word, now) in NAMED.iter().filter(|named| named.0 == name) {
                row.line = row.line.replace(word, now);
            }
            let left = LEFT.iter().find(|left| left.0 == name && compiled(left.1).is_match(&row.line));
            if let Some((.., why)) = left {
                brought.left.push((head(row), (*why).to_owned()));
                continue;
            }
            for (_, lines) in LEFTOVERS.iter().filter(|leftover| leftover.0 == name) {
                row.out = compiled(lines).replace_all(&row.out, "").into_owned();
            }
            let line = of_any_run(&row.line);
            let times = asked.entry(line.clone()).or_default();
            let before = *times;
            *times += usize::from(!old_client);
            for (number, on, was, now) in &differences {
                let said = was.is_match(&row.out) || was.is_match(&row.err);
                if *number == "client" && !old_client || !on.is_match(&row.line) || !said {
                    continue;
                }
                match now {
                    Now::Text(text) => {
                        row.out = was.replace_all(&row.out, *text).into_owned();
                        row.err = was.replace_all(&row.err, *text).into_owned();
                        brought.changed.entry(head(row)).or_insert(number);
                    }
                    Now::Recorded => {
                        // Prefer the newer client's latest output in this recording, then the same command in the newer
                        // recording.
                        let same: Vec<&Row> = newer.iter().filter(|row| of_any_run(&row.line) == line).collect();
                        let told_again = || same.get(before.min(same.len().saturating_sub(1))).copied();
                        let Some(now) = latest.get(&line).filter(|_| old_client).or_else(told_again) else { continue };
                        (row.status, row.out, row.err) = (now.status, now.out.clone(), now.err.clone());
                        brought.changed.insert(head(row), number);
                        break;
                    }
                    Now::Otherwise => {
                        brought.left.push((head(row), format!("something else happens now, difference {number}")));
                        continue 'rows;
                    }
                }
            }
        }
        if let Item::Row(row) = &told
            && !old_client
        {
            latest.insert(of_any_run(&row.line), row.clone());
        }
        brought.items.push(told);
    }
    // Reconstructed events belong earlier in the timeline.
    brought.items.sort_by_key(|item| match item {
        Item::Row(row) => row.at,
        Item::Event { at, .. } => *at,
    });
    brought
}

/// Rewrites an error message of 20.10.24 to that of 29.7.2.
pub fn said_now(line: &str, text: &str) -> String {
    let matches = |pattern: &str| compiled(pattern).is_match(line);
    let changed = |text: String, difference: &Difference| match difference {
        // The error lists were recorded with the newer client.
        (number, on, was, Now::Text(now)) if *number != "client" && matches(on) => {
            compiled(was).replace_all(&text, *now).into_owned()
        }
        _ => text,
    };
    DIFFERENCES.iter().fold(text.to_owned(), changed)
}
