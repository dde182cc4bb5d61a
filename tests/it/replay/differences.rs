//! What Docker 29.7.2 says where Docker 20.10.24, of whom the older recordings are, said something else: the differences
//! measured between the two, by their numbers in the list that came with the newer recordings.
//!
//! An older recording is not excused where its text has changed: it is brought to the newer text, and that has to be ours.

use super::recording::{Item, Row, item};
use super::tally::head;
use crate::support::compiled;
use regex::Regex;
use serde_json::Value;
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// What is said now.
#[derive(Clone, Copy)]
enum Now {
    /// This text in place of the old one.
    Text(&'static str),
    /// What the newer recording of the same story has for the same line.
    Recorded,
    /// Another thing happens, so that the two cannot be compared; the newer recording is replayed with what happens now.
    Otherwise,
}

/// Number in the list (`client`: of the 20.10.24 client alone), pattern of the line, pattern of what it printed, what it
/// prints now.
type Difference = (&'static str, &'static str, &'static str, Now);

const WARNED: &str =
    r"(?s)image \S+ could not be accessed on a registry to record\r?\nits digest\..*?versions of the image\.(\r?\n){2}";

const DIFFERENCES: &[Difference] = &[
    // The older client, whose texts the newer one had changed before: the newer one ran the same lines.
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
    // Where the socket has never been; of a daemon that was killed it is still there, and the text is the old one.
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

/// Commands that are left out: recording, pattern of the line, reason.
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

/// Words in a recording's lines that nothing before them has told, and what stands for them.
const NAMED: &[(&str, &str, &str)] = &[
    ("docker/10-dataplane", "docker exec 31dcdaaa085d", "docker exec $(docker ps -qf name=a. | head -1)"),
    ("docker/10-dataplane", " 10.0.2.", " 10.0.1."),
];

/// Containers that the recording before had left behind: recording, pattern of their lines.
const LEFTOVERS: &[(&str, &str)] =
    &[("docker/12-container-actions", r"(?m)^.*\b(?:x|gj|fj|j3)\.\w+\.[0-9a-z]{25}.*\n")];

/// What recordings of measurements tell only afterwards, as it was done: moment, words, milliseconds that a start took.
///
/// `SIGKILL worker1 -> Down after 13861 ms; 10 of 10 running on other nodes after 19335 ms` was told at the end of the latter.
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
        // It was started again at once, of which nothing is told.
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

/// An older recording brought to what is said now.
pub struct Brought {
    /// What is to be replayed.
    pub items: Vec<Item>,
    /// Commands whose text has changed, by their heads, with the number of the difference.
    pub changed: BTreeMap<String, &'static str>,
    /// Commands that are left out, and why.
    pub left: Vec<(String, String)>,
}

/// A line without what is drawn in it.
fn of_any_run(line: &str) -> String {
    static ID: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\b[0-9a-z]*\d[0-9a-z]*\b|\b[0-9a-z]{25,}\b").expect("a pattern"));
    let without = |found: &regex::Captures| if found[0].len() < 12 { found[0].to_owned() } else { "<id>".into() };
    ID.replace_all(line, without).into_owned()
}

/// Brings an older recording to what the newer client and engine say.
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
                        // What the newer client was told a moment before, or else when the story was told again.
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
    // What is told afterwards was done before.
    brought.items.sort_by_key(|item| match item {
        Item::Row(row) => row.at,
        Item::Event { at, .. } => *at,
    });
    brought
}

/// What is said now in place of an error text of an older client or engine.
pub fn said_now(line: &str, text: &str) -> String {
    let matches = |pattern: &str| compiled(pattern).is_match(line);
    let changed = |text: String, difference: &Difference| match difference {
        // The lists are the newer client's.
        (number, on, was, Now::Text(now)) if *number != "client" && matches(on) => {
            compiled(was).replace_all(&text, *now).into_owned()
        }
        _ => text,
    };
    DIFFERENCES.iter().fold(text.to_owned(), changed)
}
