//! Generated sessions give the same result whether they are typed in one sitting or in several.

use super::attempts::{LEARN, classroom};
use super::{CONTINUE, START, project};
use crate::support::full_run;
use crate::support::sandbox::Sandbox;
use serde_json::Value;
use swarmlab::internals::engine::{Fingerprint, Seed, Stream, Time};
use swarmlab::internals::session::Recording;

/// In these lists, `#` stands for a random digit.
const SHELL_LINES: [&str; 12] = [
    "export TAG=1.2#",
    "LOCAL=#",
    "unset TAG",
    "mkdir -p /tmp/d#; cd /tmp/d#",
    "on w1",
    "on m1",
    "greet() { echo function#; }",
    "alias short='echo alias#'",
    "LIST=(a b#)",
    "echo $TAG $LOCAL >> log",
    "wait #s",
    "docker ps -q",
];
const PROJECT_LINES: [&str; 8] = [
    "on m1; docker stack deploy -d -c /vagrant/stack.yml site",
    "set -a; . /vagrant/.env; set +a",
    "docker build -q -t site /vagrant; docker run -d -p 80:80 site; wait 3s",
    "curl -s localhost >> /vagrant/log",
    "cp /vagrant/redis.conf log",
    "echo # >> /vagrant/dist/index.html",
    "echo # > /vagrant/notes/old.txt",
    "touch mistake\nundo",
];
/// `recover` reaches only the restarts of its own sitting, so no sitting ends between the two.
const LESSON_LINES: [&str; 4] = ["hint", "again\nrecover", "touch mistake\nundo", "echo # > log\nagain\nrecover"];
const INCIDENT_LINES: [&str; 3] = ["hint", "diagnose 3.1", "docker service ls"];

/// Writes the prompt and the state of the cluster to a real file.
const REPORT: &str = "{ hostname; pwd; env; echo $LOCAL ${LIST[1]}; greet; alias; ls -l; \
    cat log /vagrant/log /vagrant/dist/* /vagrant/notes/*; docker ps -a; ssh m1 docker service ls; } > /tmp/report 2>&1\n\
    save /tmp/report as report";

struct Kind {
    name: &'static str,
    sandbox: fn(&str) -> Sandbox,
    start: String,
    resume: String,
    file: &'static str,
    opening: &'static str,
    lines: &'static [&'static str],
    /// The lines that earn a grade.
    ending: &'static [&'static str],
}

#[derive(Debug, PartialEq)]
struct Outcome {
    report: String,
    end: Time,
    fingerprint: Option<Fingerprint>,
    grade: Option<Value>,
}

fn generate(kind: &Kind, random: &mut Stream) -> Vec<String> {
    let mut lines = vec![kind.opening.to_owned()];
    for _ in 0..16 {
        let choices = if random.below(3) == 0 { kind.lines } else { &SHELL_LINES };
        let line = choices[random.below(choices.len() as u64) as usize];
        lines.push(line.replace('#', &(5 + random.below(3)).to_string()));
    }
    lines.push(REPORT.to_owned());
    lines.extend(kind.ending.iter().map(ToString::to_string));
    lines
}

fn run(kind: &Kind, sittings: &[String]) -> Outcome {
    let sandbox = (kind.sandbox)(kind.name);
    for (index, sitting) in sittings.iter().enumerate() {
        let result = sandbox.run(if index == 0 { &kind.start } else { &kind.resume }, sitting);
        assert!(!matches!(result.status, Some(2 | 101) | None), "{sittings:#?}\n{}", result.stderr);
    }
    let text = sandbox.read(kind.file);
    assert!(!text.contains("DUMMY"));
    let recording = Recording::parse(&text).unwrap();
    let grade = (!kind.ending.is_empty()).then(|| sandbox.grades(kind.file).remove(0));
    assert!(grade.as_ref().is_none_or(|grade| grade["fingerprint"].is_string()), "{grade:?}");
    Outcome { report: sandbox.read("report"), end: recording.end.at, fingerprint: recording.fingerprint, grade }
}

fn check(kind: &Kind, seed: u64) {
    let mut random = Seed(seed).stream("lines", kind.name);
    let lines = generate(kind, &mut random);
    let cuts = [(); 3].map(|()| random.below(lines.len() as u64 - 1) as usize);
    let leaves_with_exit = seed.is_multiple_of(2);
    let mut sittings = Vec::new();
    let mut typed = String::new();
    for (index, line) in lines.iter().enumerate() {
        typed += &format!("{line}\n");
        if cuts.contains(&index) {
            sittings.push(std::mem::take(&mut typed) + if leaves_with_exit { "exit\n" } else { "" });
        }
    }
    sittings.push(typed);
    let whole = run(kind, &[lines.join("\n") + "\n"]);
    let mut split = run(kind, &sittings);
    // A lab keeps `exit` as a line of its history, whereas an attempt drops it.
    if leaves_with_exit && split.grade.is_none() {
        split.fingerprint = whole.fingerprint;
    }
    assert_eq!(split, whole, "seed {seed}: {sittings:#?}");
}

fn seeds(sampled: u64) -> std::ops::RangeInclusive<u64> {
    1..=if full_run() { 10 * sampled } else { sampled }
}

#[test]
#[ignore = "slow"]
fn a_project_with_ignored_files() {
    let kind = Kind {
        name: "split-project",
        sandbox: project,
        start: START.into(),
        resume: CONTINUE.into(),
        file: "app/week.rec",
        opening: "cd /vagrant",
        lines: &PROJECT_LINES,
        ending: &[],
    };
    seeds(4).for_each(|seed| check(&kind, seed));
}

#[test]
#[ignore = "slow"]
fn a_lesson() {
    let kind = Kind {
        name: "split-lesson",
        sandbox: classroom,
        start: LEARN.into(),
        resume: LEARN.into(),
        file: "s1.rec",
        opening: "\na\n2",
        lines: &LESSON_LINES,
        ending: &["on m1; docker service scale web=3", ""],
    };
    seeds(2).for_each(|seed| check(&kind, seed));
}

#[test]
#[ignore = "slow"]
fn an_incident() {
    for seed in seeds(1) {
        let command = format!("incident --level 1 --student s{seed} --record incident.rec");
        let kind = Kind {
            name: "split-incident",
            sandbox: Sandbox::empty,
            start: command.clone(),
            resume: command,
            file: "incident.rec",
            opening: "docker node ls",
            lines: &INCIDENT_LINES,
            ending: &["diagnose 3.1", "submit\nsubmit"],
        };
        check(&kind, seed);
    }
}
