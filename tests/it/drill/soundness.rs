//! On generated stacks and a guessed cluster, the default exit status agrees with the grid and with the planted flaw.

use crate::support::sample;
use crate::support::sandbox::Sandbox;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

/// What a cell says about lost data or a lasting outage.
const HARMS: [&str; 7] =
    ["data lost", "stranded", "data split", "two writers", "stays down", "keeps failing", "does not start"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Flaw {
    NoVolume,
    NoPin,
    TwoWriters,
    OnFailure,
    PinnedServer,
    /// No experiment needs enough restarts to reach the limit, so only this flaw is not in the grid.
    NoWindow,
}

const FLAWS: [Flaw; 6] =
    [Flaw::NoVolume, Flaw::NoPin, Flaw::TwoWriters, Flaw::OnFailure, Flaw::PinnedServer, Flaw::NoWindow];

fn pick(random: &mut ChaCha8Rng, choices: &[&'static str]) -> &'static str {
    choices.choose(random).unwrap()
}

fn draw_resources(random: &mut ChaCha8Rng) -> String {
    let amounts = pick(random, &["", "memory: 128M", "memory: 8G", "memory: 12G, cpus: '3'", "cpus: '4'"]);
    format!("resources: {{ reservations: {{ {amounts} }} }}")
}

fn draw_restarts(random: &mut ChaCha8Rng) -> &'static str {
    pick(random, &["", "condition: any, delay: 2s", "max_attempts: 3, window: 2m", "max_attempts: 0"])
}

fn draw_database(random: &mut ChaCha8Rng, flaw: Option<Flaw>) -> String {
    let pin = pick(random, &["node.hostname == bigbox", "node.labels.db == true", "node.hostname == m1"]);
    let pin = if flaw == Some(Flaw::NoPin) { "" } else { pin };
    let volume = if flaw == Some(Flaw::NoVolume) { "" } else { "'rows:/var/lib/postgresql/data'" };
    let order = if flaw == Some(Flaw::TwoWriters) { "start-first" } else { "stop-first" };
    let (resources, restarts) = (draw_resources(random), draw_restarts(random));
    format!(
        "  db:
    image: postgres:16
    environment: [POSTGRES_PASSWORD=a]
    volumes: [{volume}]
    deploy:
      placement: {{ constraints: [{pin}] }}
      update_config: {{ order: {order} }}
      restart_policy: {{ {restarts} }}
      {resources}
"
    )
}

fn draw_server(random: &mut ChaCha8Rng, flaw: Option<Flaw>) -> String {
    let mut replicas = random.random_range(1..=4);
    let mut limit = random.random_range(0..=2);
    let mut constraint = pick(random, &["", "node.role == worker", "node.role == manager", "node.labels.web == true"]);
    let mut restarts = draw_restarts(random);
    match flaw {
        Some(Flaw::PinnedServer) => (constraint, limit) = ("node.hostname == front", 0),
        Some(Flaw::OnFailure) => (restarts, replicas) = ("condition: on-failure", 1),
        Some(Flaw::NoWindow) => restarts = "max_attempts: 5",
        _ => {}
    }
    let order = pick(random, &["stop-first", "start-first"]);
    let action = pick(random, &["pause", "rollback"]);
    let variables = pick(random, &["", "DB_HOST=db"]);
    let resources = draw_resources(random);
    format!(
        "  web:
    image: nginx:1.27
    ports: ['80:80']
    environment: [{variables}]
    deploy:
      replicas: {replicas}
      placement: {{ constraints: [{constraint}], max_replicas_per_node: {limit} }}
      update_config: {{ order: {order}, failure_action: {action} }}
      restart_policy: {{ {restarts} }}
      {resources}
"
    )
}

fn check(seed: u64, flaw: Option<Flaw>) {
    let random = &mut ChaCha8Rng::seed_from_u64(seed);
    let services = draw_database(random, flaw) + &draw_server(random, flaw);
    let stack = format!("services:\n{services}volumes: {{ rows: {{}} }}\n");
    let sandbox = Sandbox::empty(&format!("drill-soundness-{seed}-{flaw:?}"));
    sandbox.write("a.yml", &stack);
    let line = format!("drill a.yml --seeds {seed}..{seed}");
    let output = sandbox.run_with_env(&Vec::from_iter(line.split(' ')), &[("COLUMNS", "200")], "");
    let context = format!("seed {seed}, {flaw:?}\n{stack}{}{}", output.stdout, output.stderr);
    assert_eq!(output.status, Some(flaw.is_some().into()), "{context}");
    assert_eq!(output.stdout.contains("Passed"), flaw.is_none(), "{context}");
    let mut rows = output.stdout.lines().skip_while(|line| !line.starts_with("WORST CASE")).skip(1).take(2);
    let shows_harm = rows.any(|row| HARMS.iter().any(|harm| row.contains(harm)));
    assert_eq!(shows_harm, flaw.is_some_and(|flaw| flaw != Flaw::NoWindow), "{context}");
}

#[test]
#[ignore = "slow"]
fn a_sound_stack_passes_with_no_harm_in_its_grid() {
    sample(1..=24, 6).for_each(|seed| check(seed, None));
}

#[test]
#[ignore = "slow"]
fn a_stack_with_one_flaw_fails_and_its_grid_shows_the_harm() {
    // The step has no factor in common with the number of flaws, so the sample has each.
    for (seed, flaw) in sample((1..=30).zip(FLAWS.into_iter().cycle()), 5) {
        check(seed, Some(flaw));
    }
}
