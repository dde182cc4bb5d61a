//! Reproduces each error message recorded on Docker 29.7.2 and 20.10.24 with its example command. A message that cannot
//! be reproduced needs a reason in `tests/recordings/not-reproduced.txt`.
//!
//! Each command runs in a copy of each prepared cluster until one produces the message. The snapshot records which.

use super::normalise::mask;
use super::version_changes::upgrade_error;
use crate::support::cluster::{LineResult, TestCluster};
use crate::support::root;
use regex::Regex;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::LazyLock;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::swarm::object::Role;
use swarmlab::internals::swarm::world::{HostSpec, WorldConfig};

const NEWER: &str = include_str!("../../recordings/docker-29/ERRORS.md");
const OLDER: &str = include_str!("../../recordings/docker/ERRORS.md");

/// Files that the commands refer to.
const FILES: [(&str, &str); 9] = [
    ("v1.yml", include_str!("../../recordings/docker-29/stack-files/v1.yml")),
    ("bad1.yml", include_str!("../../recordings/docker-29/stack-files/bad1.yml")),
    ("bad2.yml", include_str!("../../recordings/docker-29/stack-files/bad2.yml")),
    ("bad3.yml", include_str!("../../recordings/docker-29/stack-files/bad3.yml")),
    ("ext.yml", include_str!("../../recordings/docker-29/stack-files/ext.yml")),
    ("noimg.yml", include_str!("../../recordings/docker-29/stack-files/noimg.yml")),
    ("apikey.txt", "k123\n"),
    ("gallery.json", "{\"a\":1}\n"),
    ("/lab/app.json", "{}\n"),
];

const MANAGER: Option<Role> = Some(Role::Manager);
const WORKER: Option<Role> = Some(Role::Worker);

/// Each host's name, last address byte and initial role.
type Hosts = &'static [(&'static str, u8, Option<Role>)];

/// A cluster, its setup commands (one `HOST: COMMANDS` per line), and the hosts on which to try each command.
struct Setup {
    name: &'static str,
    hosts: Hosts,
    commands: &'static str,
    try_on: &'static [&'static str],
}

const TWO: Hosts = &[("solo", 31, MANAGER), ("spare", 32, WORKER), ("extra", 33, None), ("nodaemon", 99, None)];
const FIVE: Hosts = &[
    ("manager1", 11, MANAGER),
    ("manager2", 12, MANAGER),
    ("manager3", 13, MANAGER),
    ("worker1", 21, WORKER),
    ("worker2", 22, WORKER),
];
const ONE: Hosts = &[("manager1", 11, MANAGER), ("manager2", 12, None), ("manager3", 13, None)];

const SETUPS: &[Setup] = &[
    Setup {
        name: "services, networks, secrets, a stack",
        hosts: TWO,
        commands: "solo: docker run --rm diamol/base:latest true; registry down; stop nodaemon daemon
                 solo: docker service create -d --name web --replicas 2 --publish 8030:80 diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name timecheck diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name glob --mode global diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name fresh diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name im diamol/ch12-timecheck:1.0
                 solo: docker network create -d overlay net1; docker network create -d overlay iotd-net; docker network create -d overlay pnet
                 solo: docker service create -d --name onnet --network net1 --network iotd-net diamol/ch12-timecheck:1.0
                 solo: echo -n s3cret | docker secret create db-pass -; echo -n '{}' | docker config create app-config -
                 solo: docker service create -d --name sec --secret db-pass --config app-config diamol/ch12-timecheck:1.0
                 solo: docker stack deploy -d -c v1.yml iotd; docker secret create iotd_apikey apikey.txt
                 solo: wait 15s",
        try_on: &["solo", "spare", "extra", "nodaemon"],
    },
    Setup {
        name: "some of what is named is there",
        hosts: TWO,
        commands: "solo: docker network create -d overlay net1
                 solo: docker service create -d --name x diamol/ch12-timecheck:1.0; docker service create -d --name web diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name p diamol/ch12-timecheck:1.0; docker service create -d --name p2 diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name m1 diamol/ch12-timecheck:1.0; docker service create -d --name m3 diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name m4 diamol/ch12-timecheck:1.0; docker service create -d --name under_score diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name timecheck diamol/ch12-timecheck:1.0; docker service create -d --name q diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name nr diamol/ch12-timecheck:1.0; docker service create -d --name web4 diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name hostp diamol/ch12-timecheck:1.0; docker service create -d --name hostp2 diamol/ch12-timecheck:1.0
                 solo: docker service create -d --name auto diamol/ch12-timecheck:1.0; docker service create -d --name yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy diamol/ch12-timecheck:1.0
                 solo: docker service update -d --publish-add 8021:80 web",
        try_on: &["solo"],
    },
    Setup {
        name: "a stack has just been removed",
        hosts: &[("solo", 31, MANAGER)],
        commands: "solo: docker stack deploy -d -c v1.yml iotd; wait 15s; docker stack rm iotd",
        try_on: &["solo"],
    },
    Setup {
        name: "a network has just been removed",
        hosts: &[("solo", 31, MANAGER)],
        commands: "solo: docker pull -q diamol/ch12-timecheck:1.0
                 solo: docker network create -d overlay iotd-net; docker service create -q --name a --network iotd-net diamol/ch12-timecheck:1.0
                 solo: docker service rm a; wait 2s; docker network rm iotd-net",
        try_on: &["solo"],
    },
    Setup {
        name: "a secret has been rotated",
        hosts: TWO,
        commands: "solo: echo -n one | docker secret create pw-v1 -; echo -n two | docker secret create pw-v2 -
                 solo: docker service create -q --name sec --replicas 2 --stop-grace-period 1s --secret source=pw-v1,target=pw diamol/ch12-timecheck:1.0
                 solo: docker service update -q --secret-rm pw-v1 --secret-add source=pw-v2,target=pw sec; docker secret rm pw-v1",
        try_on: &["solo"],
    },
    Setup {
        name: "a bad image is rolled out",
        hosts: TWO,
        commands: "solo: image diamol/ch12-timecheck:3.0-bad exits=1 after=1s
                 solo: docker service create -q --name web --replicas 3 --stop-grace-period 1s diamol/ch12-timecheck:1.0",
        try_on: &["solo"],
    },
    Setup {
        name: "registries that refuse",
        hosts: TWO,
        commands: "solo: image 10.90.0.1:5000/diamol/ch12-timecheck:9.9 missing
                 solo: image 10.90.0.1:5000/diamol/nosuch:1 missing
                 solo: image 10.90.0.1:5001/nouser/nosuch:1 needs_login",
        try_on: &["solo"],
    },
    Setup { name: "one manager", hosts: ONE, commands: "", try_on: &["manager1", "manager2", "manager3"] },
    Setup {
        name: "two managers",
        hosts: &[("manager1", 11, MANAGER), ("manager2", 12, MANAGER)],
        commands: "",
        try_on: &["manager1"],
    },
    Setup {
        name: "five nodes",
        hosts: FIVE,
        commands: "manager1: docker service create -q --name timecheck --replicas 10 diamol/ch12-timecheck:1.0",
        try_on: &["manager1", "worker1"],
    },
    Setup {
        name: "two workers are being promoted",
        hosts: FIVE,
        commands: "manager1: docker node promote worker1 worker2",
        try_on: &["manager1"],
    },
    Setup {
        name: "a worker has nearly been promoted",
        hosts: FIVE,
        commands: "manager1: docker node promote worker1; wait 490ms",
        try_on: &["worker1"],
    },
    Setup {
        name: "the leader has demoted itself",
        hosts: FIVE,
        commands: "manager1: docker node demote manager1; wait 100ms",
        try_on: &["manager1"],
    },
    Setup {
        name: "one of three managers is down",
        hosts: FIVE,
        commands: "manager1: kill manager2 daemon; wait 20s",
        try_on: &["manager1", "manager2"],
    },
    Setup {
        name: "two of three managers have just died",
        hosts: FIVE,
        commands: "manager1: docker service create -d --name timecheck --replicas 10 diamol/ch12-timecheck:1.0
                 manager3: kill manager1 daemon; kill manager2 daemon",
        try_on: &["manager3"],
    },
    Setup {
        name: "the quorum has been lost for a minute",
        hosts: FIVE,
        commands: "manager1: docker service create -d --name timecheck --replicas 10 diamol/ch12-timecheck:1.0
                 manager3: kill manager1 daemon; kill manager2 daemon; wait 60s",
        try_on: &["manager3"],
    },
];

/// Reads the exceptions. Each line has part of a message, at least two spaces, and the reason.
fn reasons() -> Vec<(String, String)> {
    let text = std::fs::read_to_string(root().join("tests/recordings/not-reproduced.txt")).expect("the file exists");
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let entries = lines.filter_map(|line| line.split_once("  "));
    entries.map(|(part, reason)| (part.to_owned(), reason.trim().to_owned())).collect()
}

/// Commands that make tasks fail. Each runs in its own cluster.
const FAILING_TASKS: &[(Hosts, &str)] = &[
    (TWO, "docker service create -d --name t --oom-score-adj 2000 diamol/ch12-timecheck:1.0"),
    (TWO, "docker service create -d --name t --memory-swappiness 200 diamol/ch12-timecheck:1.0"),
    (
        TWO,
        "docker service create -d --name t --mount type=bind,source=/no/such/dir,target=/x diamol/ch12-timecheck:1.0",
    ),
    (TWO, "docker service create -d --name t diamol/ch12-timecheck:1.0 /no/such"),
    (TWO, "docker service create -d --name t diamol/ch12-timecheck:1.0 sh -c 'exit 1'"),
    (TWO, "docker service create -d --name t diamol/ch12-timecheck:1.0 sh -c 'exit 2'"),
    (TWO, "docker service create -d --name t diamol/ch12-timecheck:1.0 sh -c 'exit 3'"),
    (
        &[("solo", 31, MANAGER)],
        "docker service create -q --name t diamol/ch12-timecheck:1.0; docker kill $(docker ps -q)",
    ),
    (
        &[("solo", 31, MANAGER)],
        "docker service create -d --name t --health-cmd false --health-interval 1s --health-retries 1 diamol/ch12-timecheck:1.0; wait 3s; unhealthy t.1; wait 15s",
    ),
    (
        TWO,
        "docker service create -d --name t --replicas 3 --publish mode=host,published=8050,target=80 diamol/ch12-timecheck:1.0",
    ),
    (FIVE, "docker service create -d --name t --replicas 2 --reserve-memory 900G diamol/ch12-timecheck:1.0"),
    (FIVE, "docker service create -d --name t --replicas 8 --replicas-max-per-node 1 diamol/ch12-timecheck:1.0"),
    (FIVE, "docker service create -d --name t --constraint node.labels.a==b diamol/ch12-timecheck:1.0"),
    (
        FIVE,
        "docker node update --availability drain worker1; docker node update --availability drain worker2; docker service create -d --name t --constraint node.role==worker diamol/ch12-timecheck:1.0",
    ),
    (
        FIVE,
        "docker node update --label-add a=b worker1; docker service create -q --name t --constraint node.labels.a==b diamol/ch12-timecheck:1.0; docker node update --label-rm a worker1",
    ),
    (TWO, "image diamol/ch12-timecheck:9.9 missing; docker service create -d --name t diamol/ch12-timecheck:9.9"),
    (TWO, "image diamol/nope:7 missing; docker service create -d --name t diamol/nope:7"),
    (
        TWO,
        "image 10.90.0.1:5000/diamol/ch12-timecheck:9.9 missing; docker service create -d --name t 10.90.0.1:5000/diamol/ch12-timecheck:9.9",
    ),
    (
        TWO,
        "image 10.90.0.1:5000/diamol/nosuch:1 missing; docker service create -d --name t 10.90.0.1:5000/diamol/nosuch:1",
    ),
    (
        TWO,
        "image 10.90.0.1:5001/nouser/nosuch:1 needs_login; docker service create -d --name t 10.90.0.1:5001/nouser/nosuch:1",
    ),
    (TWO, "registry down; docker service create -d --name t diamol/ch12-timecheck:9.9"),
    (TWO, "registry down; docker service create -d --name t diamol/nope:1.0"),
    (
        &[("solo", 31, MANAGER)],
        "docker network create -d overlay n1; docker service create -q --name s --network n1 diamol/ch12-timecheck:1.0; docker service rm s; docker network rm n1; docker network create -d overlay n2; docker service create -d --name t --network n2 diamol/ch12-timecheck:1.0",
    ),
];

/// The list masks join tokens, so this returns one with a wrong secret, one with a wrong CA digest, and the valid one.
fn tokens(lab: &mut TestCluster, host: &str) -> Vec<String> {
    let valid = lab.run(host, "docker swarm join-token -q worker").stdout.trim().to_owned();
    if valid.is_empty() {
        return vec!["SWMTKN-1-none".into()];
    }
    let changed = |index: usize| {
        let mut token = valid.clone();
        let other = if token.as_bytes()[index] == b'a' { "b" } else { "a" };
        token.replace_range(index..=index, other);
        token
    };
    vec![changed(valid.len() - 1), changed("SWMTKN-1-".len() + 48), valid]
}

struct Prepared {
    name: &'static str,
    lab: TestCluster,
    try_on: &'static [&'static str],
    tokens: Vec<String>,
}

fn prepare(setup: &Setup) -> Prepared {
    let host = |&(name, last, role): &(&str, u8, Option<Role>)| HostSpec {
        address: Some([10, 90, 0, last].into()),
        ..HostSpec::new(name, role)
    };
    let mut lab = TestCluster::of(WorldConfig::of(29, setup.hosts.iter().map(host).collect()));
    lab.session.put_file("/lab/log", b"");
    let first = setup.hosts[0].0;
    for (name, text) in FILES {
        lab.run(first, &format!("cat > {name} <<'EOF'\n{text}EOF"));
    }
    lab.run(first, "docker version > /dev/null; wait 2s");
    let tokens = tokens(&mut lab, first);
    for line in setup.commands.lines() {
        let (host, line) = line.trim().split_once(": ").expect("a host and its lines");
        lab.run(host, line);
    }
    Prepared { name: setup.name, lab, try_on: setup.try_on, tokens }
}

/// Parses an error list into pairs of example command and message.
fn parse_error_list(list: &str) -> Vec<(String, String)> {
    let mut errors: Vec<(String, String)> = Vec::new();
    let mut open = false;
    for line in list.lines() {
        if let Some(head) = line.strip_prefix("- ") {
            let head = head.trim_start_matches("**NEW** ");
            let command = head
                .strip_prefix('`')
                .and_then(|rest| rest.rsplit_once("` ("))
                .filter(|(_, seen)| seen.contains("; n="));
            open = command.is_some();
            errors.extend(command.map(|(command, _)| (command.to_owned(), String::new())));
        } else if let (true, Some((_, text)), Some(line)) = (open, errors.last_mut(), line.strip_prefix("      ")) {
            *text += line;
            text.push('\n');
        }
    }
    errors
}

/// Normalises a message for comparison.
fn normalise(text: &str) -> String {
    // Socket and file paths are specific to the recording setup.
    static SOCKET: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"/(?:SOCK|var/lib/lab)/\w+/docker\.sock").expect("a pattern"));
    static ADDRESS: LazyLock<Regex> =
        LazyLock::new(|| Regex::new(r"\b(?:10|172|192|127)\.\d+\.\d+\.\d+(?:/\d+)?(?::\d+)?\b").expect("a pattern"));
    let text = text.replace("<ID>", "<id>").replace("<TOKEN>", "<token>");
    let text =
        SOCKET.replace_all(&text, "/var/run/docker.sock").replace("/SOCK/", "/lab/").replace("/var/lib/lab/", "/lab/");
    let text = mask(&ADDRESS.replace_all(&text.replace("<IP>:2377", "<address>"), "<address>"));
    text.replace("<base64>", "<id>").replace("<hex>", "<id>").lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

fn run(prepared: &Prepared, host: &str, command: &str) -> Option<LineResult> {
    let mut lab = prepared.lab.clone();
    lab.session.type_lines(lab.terminal(host), command).ok()?;
    lab.wait_for_exit(host, Duration::from_secs(90))
}

/// Returns the setup in which `command` prints `text`, or else the closest message that it printed.
fn reproduce(prepared: &[Prepared], command: &str, text: &str) -> Result<String, String> {
    let mut nearest = (0, String::new());
    for prepared in prepared {
        for host in prepared.try_on {
            let tokens: &[String] = if command.contains("<TOKEN>") { &prepared.tokens } else { &prepared.tokens[..1] };
            for token in tokens {
                let line =
                    command.replace("<TOKEN>", token).replace("/SOCK/", "/lab/").replace("/var/lib/lab/", "/lab/");
                let Some(result) = run(prepared, host, &line) else { continue };
                let message = normalise(&result.stderr);
                if message == text {
                    return Ok(format!("{}, at {host}", prepared.name));
                }
                let common = message.bytes().zip(text.bytes()).take_while(|(a, b)| a == b).count();
                if common > nearest.0 || nearest.1.is_empty() {
                    nearest = (common, message);
                }
            }
        }
    }
    Err(nearest.1)
}

#[test]
#[ignore = "slow"]
fn every_recorded_error_is_reproduced_or_excused() {
    let prepared: Vec<Prepared> = std::thread::scope(|scope| {
        let threads: Vec<_> = SETUPS.iter().map(|setup| scope.spawn(|| prepare(setup))).collect();
        threads.into_iter().map(|thread| thread.join().expect("the setup succeeds")).collect()
    });
    let newer: Vec<(String, String)> =
        parse_error_list(NEWER).into_iter().map(|(command, text)| (command, normalise(&text))).collect();
    // Keep only the older messages that the newer list lacks, even after rewording.
    let older = parse_error_list(OLDER).into_iter().filter_map(|(command, text)| {
        let upgraded = normalise(&upgrade_error(&command, &text));
        let known =
            newer.iter().any(|(_, text)| text.starts_with(upgraded.as_str()) || text.ends_with(upgraded.as_str()));
        (!known).then_some((command, upgraded))
    });
    let all: Vec<(String, String)> = newer.iter().cloned().chain(older).collect();
    let results: Vec<Result<String, String>> = std::thread::scope(|scope| {
        let half = |errors: &[(String, String)]| -> Vec<_> {
            errors.iter().map(|(command, text)| reproduce(&prepared, command, text)).collect()
        };
        let (front, back) = all.split_at(all.len() / 2);
        let first = scope.spawn(move || half(front));
        let second = half(back);
        first.join().expect("no panic").into_iter().chain(second).collect()
    });
    let reasons = reasons();
    let mut by_setup: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let mut reproduced = 0;
    for ((command, text), result) in all.iter().zip(&results) {
        let first = text.lines().next().unwrap_or_default();
        let known = reasons.iter().find(|known| text.contains(&known.0)).map(|known| &known.1);
        match (result, known) {
            (Ok(setup), _) => {
                reproduced += 1;
                by_setup.entry(setup).or_default().push(format!("{command}\n    {first}"));
            }
            (Err(_), Some(reason)) => {
                by_setup.entry("NOT REPRODUCED").or_default().push(format!("{command}\n    {first}\n    {reason}"))
            }
            (Err(message), None) => by_setup
                .entry("WITHOUT A REASON")
                .or_default()
                .push(format!("{command}\n--- listed\n{text}\n--- here\n{message}")),
        }
    }
    let mut text = format!("{reproduced} of {} messages are reproduced by their example commands\n", all.len());
    for (setup, texts) in by_setup {
        let _ = write!(text, "\n# {setup}\n\n{}\n", texts.join("\n"));
    }
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("../../../snapshots");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!("error-texts", text));
    assert!(!text.contains("WITHOUT A REASON"));
}

/// The errors of the tasks of service `t`, with and without truncation.
fn task_errors(hosts: Hosts, lines: &str) -> Vec<String> {
    let mut lab = prepare(&Setup { name: "", hosts, commands: "", try_on: &[] }).lab;
    let first = hosts[0].0;
    lab.run(first, lines);
    lab.run(first, "wait 4s");
    let mut seen = Vec::new();
    for flag in ["--no-trunc", ""] {
        let result = lab.run(first, &format!("docker service ps {flag} --format '{{{{.Error}}}}' t"));
        seen.extend(result.stdout.lines().map(normalise));
    }
    seen
}

#[test]
fn every_recorded_task_error_is_reproduced_or_excused() {
    let seen: Vec<Vec<String>> = std::thread::scope(|scope| {
        let spawn = |&(hosts, lines): &(Hosts, &'static str)| scope.spawn(move || task_errors(hosts, lines));
        let threads: Vec<_> = FAILING_TASKS.iter().map(spawn).collect();
        threads.into_iter().map(|thread| thread.join().expect("its tasks fail")).collect()
    });
    let (_, section) = NEWER.split_once("\n# Error texts of tasks").expect("the section exists");
    let reasons = reasons();
    let mut text = String::new();
    for line in section.lines().filter_map(|line| line.strip_prefix("- ")) {
        let (_, error) = line.split_once('`').expect("a text");
        let error = error.trim_end_matches('`');
        let message = format!("\"{}\"", normalise(error));
        let matches_truncated = |seen: &String| error.ends_with('…') && seen.starts_with(message.trim_end_matches('"'));
        let index = seen.iter().position(|seen| seen.iter().any(|seen| *seen == message || matches_truncated(seen)));
        let excuse = reasons.iter().find(|excuse| error.contains(&excuse.0)).map(|excuse| excuse.1.as_str());
        let command = index.map(|index| FAILING_TASKS[index].1).or(excuse).unwrap_or("WITHOUT A REASON");
        let _ = writeln!(text, "{error}\n    {command}");
    }
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("../../../snapshots");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!("error-texts-of-tasks", text));
    assert!(!text.contains("WITHOUT A REASON"));
}
