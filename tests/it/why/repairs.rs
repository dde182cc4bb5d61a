//! Follows the advice of `why` after random mistakes, and counts the requests that succeed afterwards.
//!
//! It only types and reads, so `SWARMLAB_WHY_BINARY` can name any release. `SWARMLAB_WHY_CASES=FIRST..LAST` sets the seeds.
//! An even seed draws one mistake, and an odd seed two.

use super::harness::WhyHarness;
use crate::support::{full_run, root};
use serde::Deserialize;
use std::process::Command;
use swarmlab::internals::engine::{Seed, Stream};

const HOSTS: [&str; 6] = ["m1", "m2", "m3", "w1", "w2", "w3"];
const REQUESTS: usize = 20;
const REQUEST: &str = "curl -s -m 2 -o /dev/null -w 'status %{http_code}\\n' http://m1:9000/";
const SETTLE: &str = "wait 4m";

#[derive(Deserialize)]
struct Catalogue {
    prelude: String,
    harmless: Vec<String>,
    mistakes: Vec<String>,
    application: Vec<Application>,
}

#[derive(Deserialize)]
struct Application {
    /// Each service's name, followed by its networks.
    services: Vec<Vec<String>>,
    mistakes: Vec<String>,
    setup: String,
}

fn pick<'a, T>(random: &mut Stream, items: &'a [T]) -> &'a T {
    &items[random.below(items.len() as u64) as usize]
}

fn draw_line(random: &mut Stream, application: &Application, lines: &[String]) -> String {
    let service = pick(random, &application.services);
    let host = *pick(random, &HOSTS[3..]);
    let rest: Vec<&str> = HOSTS.into_iter().filter(|other| *other != host).collect();
    let line = pick(random, lines)
        .replace("$UPDATE", "docker service update -d")
        .replace("$SERVICE", &service[0])
        .replace("$NETWORK", pick::<String>(random, &service[1..]))
        .replace("$EDGE", &application.services[0][0])
        .replace("$HOST", host)
        .replace("$REST", &rest.join(" "));
    format!("{line}\nwait {}s\n", 30 + random.below(60))
}

struct Case {
    seed: u64,
    mistakes: usize,
    setup: String,
    changes: String,
}

impl Case {
    fn draw(catalogue: &Catalogue, seed: u64) -> Self {
        let random = &mut Seed(seed).stream("mistakes", &0u8);
        let application = &catalogue.application[seed as usize % catalogue.application.len()];
        let possible = [&catalogue.mistakes[..], &application.mistakes].concat();
        let mistakes = 1 + seed as usize % 2;
        let mut changes = draw_line(random, application, &catalogue.harmless);
        for _ in 0..mistakes {
            changes += &draw_line(random, application, &possible);
        }
        changes += &draw_line(random, application, &catalogue.harmless);
        let setup = format!("{}{}wait 1m\n{REQUEST}\n", catalogue.prelude, application.setup);
        Self { seed, mistakes, setup, changes }
    }

    /// Runs the case and `actions`, and returns what `last` prints after them.
    fn output(&self, actions: &str, last: &str) -> String {
        let binary = std::env::var_os("SWARMLAB_WHY_BINARY").unwrap_or_else(|| env!("CARGO_BIN_EXE_swarmlab").into());
        let script = format!("{}echo ===\n{}{actions}echo ===\n{last}", self.setup, self.changes);
        let output = Command::new(binary).args(["shell", "--seed", &self.seed.to_string(), "-c", &script]).output();
        let output = String::from_utf8(output.expect("the binary starts").stdout).unwrap();
        let [before, _, after] = output.split("===\n").collect::<Vec<_>>()[..] else { panic!("{script}\n{output}") };
        assert!(before.ends_with("status 200\n"), "the application never worked:\n{script}\n{before}");
        after.to_owned()
    }

    /// The number of requests that succeed after `actions`, and what `last` prints before them.
    fn served_after(&self, actions: &str, last: &str) -> (usize, String) {
        let output = self.output(actions, &format!("{last}\necho ---\nfor i in $(seq {REQUESTS}); do {REQUEST}; done"));
        let (printed, statuses) = output.rsplit_once("---\n").expect(&output);
        (statuses.matches("status 200").count(), printed.to_owned())
    }

    /// Asks at most once for each mistake, and types each command after `delay`. Returns the requests that then
    /// succeed after each command, and the answers. Counts the findings that outlive their repair.
    fn follow(&self, delay: &str, outlived: &mut usize) -> (Vec<usize>, String) {
        let (mut actions, mut answers, mut served) = (String::new(), String::new(), Vec::new());
        while served.len() < self.mistakes && served.last() != Some(&REQUESTS) {
            actions += &format!("{REQUEST}\n");
            let answer = self.output(&actions, "why");
            actions += &format!("wait {delay}\n{}\n{SETTLE}\n", command_of(&answer));
            answers += &answer;
            let (count, after) = self.served_after(&actions, "why");
            served.push(count);
            let is_repaired = count == REQUESTS && answer.contains("Tried on a copy");
            // Another service's finding may end with the same sentence.
            let cause = cause_of(&answer);
            if is_repaired && one_line(&after).matches(&cause).count() >= one_line(&answer).matches(&cause).count() {
                println!("seed {}: the finding outlives its repair\n{}{answer}{after}", self.seed, self.changes);
                *outlived += 1;
            }
        }
        (served, answers)
    }
}

/// The last line under "Next". A healthy swarm's answer has none.
pub fn command_of(answer: &str) -> &str {
    let Some((_, next)) = answer.split_once("\nNext:\n") else { return "true" };
    next.lines().take_while(|line| line.starts_with(' ')).last().expect(answer)
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The last sentence of the cause, which does not depend on the rule that led to it.
fn cause_of(answer: &str) -> String {
    let opening: Vec<&str> = answer.lines().skip(2).take_while(|line| !["Evidence:", "Next:"].contains(line)).collect();
    one_line(&opening.join(" ")).rsplit(". ").next().expect(answer).to_owned()
}

#[derive(Debug, Default)]
struct Tally {
    cases: usize,
    /// The cases in which requests fail if nothing is done. The next three count among these.
    broken: usize,
    restored: usize,
    restored_by_first_answer: usize,
    restored_20s_later: usize,
    worse: usize,
    /// The answers whose finding was still reported after their command had restored the clients.
    outlived: usize,
}

#[test]
#[ignore = "slow"]
fn following_the_advice_restores_the_clients() {
    let text = std::fs::read_to_string(root().join("tests/cases/why/mistakes.toml")).unwrap();
    let catalogue: Catalogue = toml::from_str(&text).unwrap();
    let usual = if full_run() { "1..60" } else { "1..4" };
    let seeds = std::env::var_os("SWARMLAB_WHY_CASES").unwrap_or_else(|| usual.into());
    let (first, last) = seeds.to_str().and_then(|seeds| seeds.split_once("..")).expect("FIRST..LAST");
    let mut tallies = [Tally::default(), Tally::default()];
    for seed in first.parse().unwrap()..=last.parse().unwrap() {
        let case = Case::draw(&catalogue, seed);
        let tally = &mut tallies[case.mistakes - 1];
        let (alone, _) = case.served_after(&format!("{REQUEST}\n{SETTLE}\n"), "true");
        let (at_once, answers) = case.follow("0s", &mut tally.outlived);
        let (later, _) = case.follow("20s", &mut tally.outlived);
        let is_worse = at_once.iter().chain(&later).any(|served| *served < alone);
        tally.cases += 1;
        tally.worse += usize::from(is_worse);
        if alone < REQUESTS {
            tally.broken += 1;
            tally.restored += usize::from(at_once.contains(&REQUESTS));
            tally.restored_by_first_answer += usize::from(at_once[0] == REQUESTS);
            tally.restored_20s_later += usize::from(later.contains(&REQUESTS));
        }
        if is_worse || at_once[0] < REQUESTS || later[0] < REQUESTS {
            println!("seed {seed}: {alone} alone, {at_once:?} at once, {later:?} later\n{}{answers}", case.changes);
        }
    }
    let [one, two] = tallies;
    println!("one mistake: {one:?}\ntwo mistakes: {two:?}");
    assert!(one.broken + two.broken > 0);
    assert_eq!(one.worse + two.worse, 0);
    assert_eq!(one.outlived + two.outlived, 0);
    assert!(one.restored * 100 >= one.broken * 95 && two.restored * 100 >= two.broken * 90);
    assert!((one.restored_20s_later + two.restored_20s_later) * 100 >= (one.restored + two.restored) * 95);
}

#[test]
fn trials_leave_the_lab_as_it_is() {
    let mut asked = WhyHarness::swarm(0, 1, 1);
    asked.run("docker service create -q --name web -p 80:80 nginx; docker service scale -d web=0");
    asked.run("load http://m1/ rate=2/s &\nwait 10s");
    let mut unasked = asked.clone();
    let answer = asked.run("why; why");
    assert_eq!(answer.matches("docker service scale -d web=1").count(), 2, "{answer}");
    unasked.run("true; true");
    let rest = "wait 1m; docker service ls; load stop";
    assert_eq!(asked.run(rest), unasked.run(rest));
    assert_eq!(asked.session.fingerprint(), unasked.session.fingerprint());
}
