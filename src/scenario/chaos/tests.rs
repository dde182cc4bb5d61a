//! Tests that generated faults stay within their bounds, are undone by the end, and depend only on the seed.

use super::*;
use crate::engine::Seed;
use crate::net::LinkSpec;
use crate::scenario::Scenario;
use crate::session::shell::check_syntax;
use std::collections::BTreeMap;

const HOSTS: [&str; 5] = ["m1", "m2", "m3", "w1", "w2"];

fn link() -> LinkSpec {
    LinkSpec { latency: Duration::from_micros(500), jitter: Duration::from_micros(200), ..LinkSpec::default() }
}

fn plan(chaos: &Chaos, seed: Seed, hosts: &[&str], link: LinkSpec) -> Vec<TimedCommand> {
    commands(&draw(chaos, seed, hosts, link)).into_iter().map(|(command, _)| command).collect()
}

fn chaos() -> Chaos {
    Chaos {
        timing: Timing::Uniform,
        settle: false,
        subset: false,
        groups: Vec::new(),
        from: Duration::from_secs(30),
        until: Duration::from_minutes(20),
        every: Duration::from_secs(10),
        lasts: Duration::from_secs(30),
        faults: KINDS.iter().map(|kind| kind.word).collect(),
        targets: ["m1", "m2", "m3"].map(str::to_owned).to_vec(),
        at_most: 2,
    }
}

fn lines(chaos: &Chaos, seed: u64) -> Vec<TimedCommand> {
    plan(chaos, Seed(seed), &HOSTS, link())
}

/// The verb of each fault and of its recovery.
const RECOVERIES: &[(&str, &str)] = &[
    ("kill", "boot"),
    ("stop daemon", "boot"),
    ("pause", "resume"),
    ("partition", "heal"),
    ("cut", "heal"),
    ("link", "link"),
    ("disk", "disk"),
];

#[test]
fn all_commands_parse_and_all_kinds_occur() {
    let mut seen = BTreeMap::new();
    for seed in 0..20 {
        for command in lines(&chaos(), seed) {
            assert!(check_syntax(&command.line).is_ok(), "{}", command.line);
            let verb = command.line.split(' ').next().unwrap_or_default().to_owned();
            // Kinds that share a verb are distinguished by their last word.
            let kind = match (command.line.rsplit(' ').next().unwrap_or_default(), verb.as_str()) {
                ("daemon" | "full", _) => format!("{verb} {}", command.line.rsplit(' ').next().unwrap_or_default()),
                (last, _) if last.starts_with("flap=") => "flap".to_owned(),
                _ => verb,
            };
            *seen.entry(kind).or_insert(0) += 1;
            assert!(command.at > chaos().from && command.at <= chaos().until, "{command:?}");
        }
    }
    for kind in KINDS {
        assert!(seen.get(kind.word).is_some_and(|count| *count > 20), "{}: {seen:?}", kind.word);
    }
    for (fault, recovery) in RECOVERIES {
        assert!(seen.contains_key(*fault) && seen.contains_key(*recovery), "{fault}, {recovery}: {seen:?}");
    }
}

#[test]
fn at_most_is_respected_and_all_hosts_recover() {
    for (seed, at_most) in (0..20).flat_map(|seed| [(seed, 1), (seed, 2)]) {
        let only = vec!["kill", "kill daemon", "stop daemon", "pause"];
        let chaos = Chaos { faults: only, at_most, ..chaos() };
        let mut affected: Vec<String> = Vec::new();
        for command in lines(&chaos, seed) {
            let mut words = command.line.split(' ');
            let (verb, host) = (words.next().unwrap_or_default(), words.next().unwrap_or_default().to_owned());
            if matches!(verb, "boot" | "resume") {
                assert!(affected.contains(&host), "{command:?}");
                affected.retain(|other| *other != host);
            } else {
                assert!(!affected.contains(&host), "nobody is hurt twice: {command:?}");
                affected.push(host);
            }
            assert!(affected.len() <= at_most);
        }
        assert_eq!(affected, Vec::<String>::new());
    }
}

#[test]
fn intervals_are_within_range() {
    let chaos = Chaos { faults: vec!["disk"], at_most: 3, lasts: Duration::from_secs(4), ..chaos() };
    let lines = lines(&chaos, 3);
    let faults: Vec<&TimedCommand> = lines.iter().filter(|command| command.line.contains("slow=")).collect();
    assert!((90..150).contains(&faults.len()), "{}", faults.len());
    for pair in faults.windows(2) {
        let gap = pair[1].at - pair[0].at;
        assert!(gap >= Duration::from_millis(4_999) && gap <= Duration::from_millis(15_001), "{gap}");
    }
}

#[test]
fn faults_are_deterministic_and_times_ignore_kinds() {
    assert_eq!(lines(&chaos(), 7), lines(&chaos(), 7));
    assert_ne!(lines(&chaos(), 7), lines(&chaos(), 8));
    // When no host is ever busy, the kinds affect the commands but not their times.
    let times = |faults: &[&'static str]| {
        let chaos = Chaos { faults: faults.to_vec(), lasts: Duration::from_secs(1), ..chaos() };
        lines(&chaos, 7).into_iter().map(|command| command.at).collect::<Vec<_>>()
    };
    assert_eq!(times(&["kill", "pause"]), times(&["disk", "partition", "cut"]));
}

#[test]
fn parses_chaos_section() {
    let text = |section: &str| {
        format!("format = 1\nname = \"x\"\nduration = \"5m\"\n[cluster]\nmanagers = 3\nworkers = 2\n[chaos]\n{section}")
    };
    let read = |section: &str| {
        let scenario = Scenario::parse("x.toml", &text(section)).unwrap_or_else(|errors| panic!("{}", errors.render()));
        scenario.chaos.expect("it is there")
    };
    let plain = read("");
    assert_eq!((plain.from, plain.until), (Duration::ZERO, Duration::from_minutes(5)));
    assert_eq!((plain.targets.len(), plain.faults.len(), plain.at_most), (5, KINDS.len(), 1));
    assert_eq!(read("targets = \"managers\"").targets, ["m1", "m2", "m3"]);
    assert_eq!(read("targets = [\"w2\", \"m1\"]").targets, ["m1", "w2"]);
    assert_eq!(read("faults = [\"cut\", \"kill daemon\"]\nevery = \"5s\"").faults, ["cut", "kill daemon"]);
}
