//! Provokes every refusal that `why` explains in a swarm with databases on random hosts, and follows the advice.
//!
//! The cases are in `tests/cases/why/refusals.txt`. One starts with `== MANAGERS+WORKERS TITLE`, and its other lines are
//! commands, except for these:
//!
//! | Line | Meaning |
//! | --- | --- |
//! | `! LINE` | Docker refuses the line. The suggested command then runs on a copy. |
//! | `> ADVICE: LINE` | What a user does if the answer has this advice, named without `next_`. It runs on another copy. |
//!
//! `{db}` is a random database, `{home}` its host, `{worker}` a random worker, `{manager}` a random manager and `{other}`
//! another one.

use super::harness::WhyHarness;
use super::inventory::{Asset, inventory};
use super::pattern::find;
use super::rules::only_looks;
use crate::support::{compiled, full_run, root};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::engine::Duration;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::observe::why::{Explanation, Fact};

const FOLDER: &str = "/var/lib/postgresql/data";
const DATABASES: [&str; 3] = ["orders", "users", "ledger"];
/// The number of swarms of each size. The quick run gives each case one of them.
const SEEDS: u64 = 6;

/// A service, and the host and the volume that one of its running tasks writes to.
type Data = (String, String, String);

fn data(lab: &WhyHarness) -> BTreeSet<Data> {
    let mounts = inventory(lab.session.world(), &BTreeSet::new()).into_iter().filter_map(|asset| match asset {
        Asset::Mount { task, target, host, source } if target == FOLDER => {
            Some((task.split('.').next()?.to_owned(), host, source))
        }
        _ => None,
    });
    mounts.collect()
}

/// Only a leader knows which tasks are meant to run, and the return of a manager can cause an election.
fn await_leader(lab: &mut WhyHarness) {
    for _ in 0..18 {
        if WorldView(lab.session.world()).leader().is_none() {
            lab.pass(Duration::from_secs(10));
        }
    }
}

fn hosts(prefix: &str, count: usize) -> Vec<String> {
    (1..=count).map(|number| format!("{prefix}{number}")).collect()
}

/// A swarm with the databases and the stack `shop`. Each has an anonymous or a named volume, and some a constraint.
fn swarm(seed: u64, managers: usize, workers: usize) -> WhyHarness {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let mut lab = WhyHarness::swarm(seed, managers, workers);
    let all = [hosts("m", managers), hosts("w", workers)].concat();
    lab.run("docker network create -d overlay back; echo example | docker secret create password -");
    let mut is_named = [true, false, random.random()];
    is_named.shuffle(random);
    for (name, is_named) in DATABASES.into_iter().zip(is_named) {
        let host = all.choose(random).unwrap();
        let mount = if is_named { format!("--mount src={name},dst={FOLDER}") } else { String::new() };
        let pin = format!("node.hostname=={host}");
        lab.run(&format!(
            "docker node update --label-add {name}=here {host}
            docker service create -q --name {name} --network back --secret password --constraint {pin} {mount} \
             -e POSTGRES_PASSWORD_FILE=/run/secrets/password postgres:16"
        ));
        let role = if host.starts_with('m') { "manager" } else { "worker" };
        let constraints = [pin.clone(), format!("node.labels.{name}==here"), format!("node.role=={role}")];
        let constraint = constraints.get(random.random_range(0..5));
        if constraint != Some(&pin) {
            let added = constraint.map(|own| format!("--constraint-add {own}")).unwrap_or_default();
            lab.run(&format!("docker service update -q --constraint-rm {pin} {added} {name}"));
        }
    }
    let volumes = if random.random() { format!("[\"data:{FOLDER}\"]") } else { "[]".to_owned() };
    let service = format!("image: \"postgres:16\", environment: [POSTGRES_PASSWORD=example], volumes: {volumes}");
    lab.run(&format!(
        "printf 'volumes: {{data: {{}}}}\\nservices:\\n  db: {{{service}}}\\n' > shop.yml
        docker stack deploy -d -c shop.yml shop; docker service create -q --name web -p 80:80 nginx; wait 30s"
    ));
    assert_eq!(data(&lab).len(), DATABASES.len() + 1, "seed {seed}");
    lab
}

fn with_random_names(case: &str, lab: &WhyHarness, (managers, workers): (usize, usize), seed: u64) -> String {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let database = DATABASES.choose(random).unwrap();
    let (_, home, _) = data(lab).into_iter().find(|(service, ..)| service == database).unwrap();
    let mut managers = hosts("m", managers);
    managers.shuffle(random);
    case.replace("{db}", database)
        .replace("{home}", &home)
        .replace("{worker}", hosts("w", workers).choose(random).unwrap())
        .replace("{manager}", &managers[0])
        .replace("{other}", &managers[managers.len() - 1])
}

#[derive(Debug, Default)]
struct Figures {
    refusals: usize,
    commands: usize,
    steps_by_hand: usize,
    announced_losses: usize,
    errors: String,
}

/// The ids of the advice before an answer's first command.
fn advice(answer: &Explanation) -> Vec<&'static str> {
    fn ids(fact: &Fact) -> Vec<&'static str> {
        fact.kind.strip_prefix("next_").into_iter().chain(fact.parts.iter().flat_map(ids)).collect()
    }
    answer.facts().iter().take_while(|fact| fact.kind != "next").flat_map(ids).collect()
}

fn warns_of(answer: &Explanation, service: &str) -> bool {
    let facts = answer.facts();
    let warnings = facts.iter().filter_map(|fact| find(fact, "answer_warning")?.parts.first());
    let mut names = warnings.flat_map(|warning| &warning.arguments).filter(|(name, _)| name.starts_with("service"));
    names.any(|(_, names)| names.split([' ', ',']).any(|name| name == service))
}

/// Runs a line on a copy. Each of its commands must succeed, and the answer must name each service that loses data.
fn follow(lab: &WhyHarness, answer: &Explanation, line: &str, figures: &mut Figures) -> Result<(), String> {
    let mut copy = lab.clone();
    // Only a loop has a semicolon inside a command.
    for command in if line.starts_with("for ") { vec![line] } else { line.split("; ").collect() } {
        let output = copy.run(command);
        if copy.status() != 0 {
            return Err(format!("`{command}` is refused:\n{output}"));
        }
    }
    copy.pass(Duration::from_minutes(1));
    await_leader(&mut copy);
    let mut lost = &data(lab) - &data(&copy);
    if !lost.is_empty() {
        // The fault behind the refusal may lose it too.
        let mut control = lab.clone();
        control.pass(copy.session.world().now() - lab.session.world().now());
        await_leader(&mut control);
        lost = &lost & &data(&control);
    }
    figures.announced_losses += lost.len();
    lost.retain(|(service, ..)| !warns_of(answer, service));
    if lost.is_empty() { Ok(()) } else { Err(format!("`{line}` loses {lost:?} without a warning")) }
}

fn check(lab: &WhyHarness, subject: &str, steps: &[(&str, &str)], figures: &mut Figures) -> Result<(), String> {
    let answer = lab.session.diagnose(subject).map_err(|error| error.to_string())?;
    if std::env::var_os("SWARMLAB_WHY_SHOW").is_some() {
        println!("$ why {subject}\n{answer}");
    }
    let explained = |problem: String| format!("{problem}\n$ why {subject}\n{answer}");
    let command = answer.facts().into_iter().find(|fact| fact.kind == "next").map(|fact| fact.arguments[0].1.clone());
    let advice = advice(&answer);
    let steps = Vec::from_iter(steps.iter().filter(|(id, _)| advice.contains(id)));
    let is_left_to_user = !advice.is_empty() && command.as_deref().is_some_and(only_looks);
    if subject == "last" && is_left_to_user && steps.is_empty() {
        return Err(explained(format!("the case does not follow {advice:?}")));
    }
    if command.as_deref() == Some(format!("why {subject}").trim_end()) {
        return Err(explained("the answer repeats the question".to_owned()));
    }
    figures.commands += usize::from(command.is_some());
    figures.steps_by_hand += steps.len();
    let mut lines = command.as_deref().into_iter().chain(steps.iter().map(|(_, line)| *line));
    lines.try_for_each(|line| follow(lab, &answer, line, figures)).map_err(explained)
}

fn run_case(mut lab: WhyHarness, case: &str, figures: &mut Figures) -> Result<(), String> {
    let mut lines = case.lines().skip(1).filter(|line| !line.is_empty()).peekable();
    while let Some(line) = lines.next() {
        let Some(refused) = line.strip_prefix("! ") else {
            lab.run(line);
            continue;
        };
        let mut steps = Vec::new();
        while let Some(step) = lines.next_if(|line| line.starts_with("> ")) {
            steps.push(step[2..].split_once(": ").expect("advice and a line"));
        }
        // Bare `why` may speak of any recent refusal, so each has a lab of its own.
        let mut lab = lab.clone();
        let output = lab.run(refused);
        if lab.status() == 0 {
            return Err(format!("`{refused}` is not refused:\n{output}"));
        }
        figures.refusals += 1;
        figures.errors += &output;
        for subject in if full_run() { &["last", ""][..] } else { &["last"] } {
            check(&lab, subject, &steps, figures).map_err(|problem| format!("! {refused}\n{problem}"))?;
        }
    }
    Ok(())
}

/// The rules of the table of refusals for which none of the errors has a phrase.
fn unprovoked_rules(errors: &str) -> Vec<String> {
    let source = std::fs::read_to_string(root().join("src/observe/why/rules/commands/refusal.rs")).unwrap();
    let mut rules: BTreeMap<String, bool> = BTreeMap::new();
    for row in compiled(r#"(?m)^    \("(.+?)", (.+)$"#).captures_iter(&source) {
        *rules.entry(row[2].to_owned()).or_default() |= errors.contains(&row[1].replace("\\\"", "\""));
    }
    assert!(rules.len() > 35, "the pattern no longer finds the rules");
    rules.into_iter().filter(|(_, is_provoked)| !is_provoked).map(|(rule, _)| rule).collect()
}

#[test]
#[ignore = "slow"]
fn the_advice_after_a_refusal_works_and_names_the_data_that_it_costs() {
    let text = std::fs::read_to_string(root().join("tests/cases/why/refusals.txt")).unwrap();
    let mut swarms = BTreeMap::new();
    let mut figures = Figures::default();
    let mut failures = Vec::new();
    for (index, case) in (0..).zip(text.split("\n== ").skip(1)) {
        let (managers, workers) = case.split(' ').next().and_then(|size| size.split_once('+')).expect("a size");
        let size = (managers.parse().unwrap(), workers.parse().unwrap());
        for seed in (0..SEEDS).filter(|seed| full_run() || *seed == index % SEEDS) {
            let lab = swarms.entry((size, seed)).or_insert_with(|| swarm(seed, size.0, size.1));
            let case = with_random_names(case, lab, size, index * SEEDS + seed);
            if let Err(problem) = run_case(lab.clone(), &case, &mut figures) {
                failures.push(format!("== {}, seed {seed}\n{problem}", case.lines().next().unwrap_or_default()));
            }
        }
    }
    let errors = std::mem::take(&mut figures.errors);
    println!("{figures:?}");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert_eq!(unprovoked_rules(&errors), [""; 0]);
    assert!(figures.announced_losses >= 10, "the cases no longer put data at risk: {figures:?}");
}
