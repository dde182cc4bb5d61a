//! Benchmarks of the whole model: `cargo bench --bench world`. Invariant checks and tracing are on, as in every run.
//!
//! The unit of `items/s` is in each function's name: events, virtual seconds or seeds.

use divan::Bencher;
use divan::counter::ItemsCount;
use std::hint::black_box;
use swarmlab::internals::engine::{Duration, Replay, Time};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::daemon::image::{ImageBehaviour, ImageExit};
use swarmlab::internals::swarm::network::path::RequestSource;
use swarmlab::internals::swarm::world::event::ClientId;
use swarmlab::internals::swarm::world::load::LoadParameters;
use swarmlab::internals::swarm::world::{World, WorldConfig};

fn main() {
    divan::main();
}

/// Creates a swarm whose catalogue includes `crash:1`, an image that exits after five seconds.
fn swarm(seed: u64, managers: usize, workers: usize) -> Session {
    let mut config = WorldConfig::swarm(seed, managers, workers);
    config.catalogue = built_in_images();
    let exit = Some(ImageExit { after: Duration::from_secs(5), code: 1 });
    config.catalogue.add("crash:1", ImageBehaviour { exit, ..ImageBehaviour::default() });
    Session::new(&config)
}

/// Enters commands on the first manager and runs until `until` seconds of virtual time.
fn run_commands(session: &mut Session, lines: &str, until: i64) {
    let terminal = session.open(session.world().hosts()[0].id, None);
    session.type_lines(terminal, lines).expect("the lines are of the shell's grammar");
    session.run(Time::ZERO + Duration::from_secs(until), |_| true);
}

/// A swarm of 5 managers and 100 workers, one minute after creating services with 1,000 tasks in total.
fn cluster(image: &str, services: usize) -> Session {
    let mut session = swarm(1, 5, 100);
    let replicas = 1_000 / services;
    let create = |number| {
        format!(
            "docker service create --name s{number} --replicas {replicas} --detach --update-parallelism 10 --update-delay 1s {image}\n"
        )
    };
    run_commands(&mut session, &(0..services).map(create).collect::<String>(), 60);
    session
}

/// Builds a workload by name. `idle` has only heartbeats. `update` is a rolling update of 1,000 replicas, ten at a
/// time. `crash` has 1,000 tasks in a five-second crash loop: about 100 replacements per second, with ten store writes
/// each.
fn world(name: &str) -> World {
    let session = match name {
        "idle" => cluster("nginx", 10),
        "crash" => cluster("crash:1", 10),
        "update" => {
            let mut session = cluster("nginx", 1);
            run_commands(&mut session, "docker service update --detach --image redis s0", 65);
            session
        }
        other => panic!("no cluster {other}"),
    };
    session.world().clone()
}

/// Advances virtual time, discarding client events.
fn advance(world: &mut World, seconds: i64) {
    let end = world.now() + Duration::from_secs(seconds);
    while !world.run_until(end) {
        assert_eq!(world.violation(), None);
        world.take_client_events();
    }
}

#[divan::bench(args = [("idle", 600), ("update", 60), ("crash", 30)], sample_count = 20, sample_size = 1)]
fn events(bencher: Bencher<'_, '_>, (name, seconds): (&str, i64)) {
    let world = world(name);
    let mut after = world.clone();
    advance(&mut after, seconds);
    bencher
        .counter(ItemsCount::new(after.number() - world.number()))
        .with_inputs(|| world.clone())
        .bench_local_refs(|world| advance(world, seconds));
}

/// Simulates one hour of 5 managers, 100 workers and 1,000 tasks. 18,000 items/s is five virtual hours per second.
#[divan::bench(sample_count = 20, sample_size = 1)]
fn idle_virtual_seconds(bencher: Bencher<'_, '_>) {
    let world = world("idle");
    bencher
        .counter(ItemsCount::new(3_600u64))
        .with_inputs(|| world.clone())
        .bench_local_refs(|world| advance(world, 3_600));
}

/// The same hour with a health check every five seconds. It should take at most twice as long as with `none`.
#[divan::bench(args = ["none", "curl -f http://localhost/", "cat /etc/hostname"], sample_count = 10, sample_size = 1)]
fn idle_hour_with_health_check(bencher: Bencher<'_, '_>, test: &str) {
    let check = if test == "none" { String::new() } else { format!("--health-interval 5s --health-cmd '{test}'") };
    let world = cluster(&format!("{check} nginx"), 10).world().clone();
    bencher.with_inputs(|| world.clone()).bench_local_refs(|world| advance(world, 3_600));
}

/// Runs a bundled scenario, from creating the world to evaluating the expectations.
#[divan::bench(args = ["kill-node", "lose-quorum", "update-rollback"], sample_count = 50, sample_size = 1)]
fn scenario(bencher: Bencher<'_, '_>, name: &str) {
    let path = format!("{}/scenarios/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(&path).expect("the scenario is shipped");
    let scenario = Scenario::parse(&path, &text).expect("a shipped scenario is free of faults");
    bencher.bench_local(|| black_box(&scenario).run(&RunOptions::default()));
}

/// Sends external requests through the routing mesh to ten tasks on ten nodes. `items/s` is requests per second.
#[divan::bench(sample_count = 10, sample_size = 1)]
fn requests(bencher: Bencher<'_, '_>) {
    let mut session = swarm(1, 1, 9);
    run_commands(&mut session, "docker service create --name web --replicas 10 --publish 8010:80 --detach nginx", 30);
    let world = session.world().clone();
    let to = (world.hosts()[0].addr, 8010);
    let count = 1_000_000;
    let (every, timeout) = (Duration::from_micros(100), Duration::from_secs(3));
    bencher.counter(ItemsCount::new(count)).with_inputs(|| world.clone()).bench_local_refs(|world| {
        let number =
            world.load(LoadParameters { from: RequestSource::Outside, to, every, count, timeout }, ClientId(1_000_000));
        advance(world, 101);
        assert_eq!(world.env.requests.loads[&number].served(), count);
    });
}

/// A checkpoint of 105 hosts and 1,000 tasks.
#[divan::bench(args = ["idle", "update", "crash"])]
fn clone(bencher: Bencher<'_, '_>, name: &str) {
    let world = world(name);
    bencher.bench_local(|| black_box(&world).clone());
}

/// Measures a clone together with the copy-on-write cost of its first events.
#[divan::bench(args = ["idle", "update", "crash"])]
fn clone_and_100_events(bencher: Bencher<'_, '_>, name: &str) {
    let world = world(name);
    bencher.bench_local(|| {
        let mut copy = black_box(&world).clone();
        for _ in 0..100 {
            copy.step();
        }
        copy
    });
}

/// Builds and runs one swarm per seed, in which three of five managers are powered off from 25 s to 45 s of 60 s.
/// Arguments are (workers, tasks).
#[divan::bench(args = [(3, 10), (100, 1_000)], sample_count = 20, sample_size = 1)]
fn quorum_loss_seeds(bencher: Bencher<'_, '_>, (workers, tasks): (usize, usize)) {
    let mut seed = 0;
    bencher.counter(ItemsCount::new(1u64)).bench_local(|| {
        seed += 1;
        let mut session = swarm(seed, 5, workers);
        run_commands(&mut session, &format!("docker service create --name web --replicas {tasks} --detach nginx"), 25);
        run_commands(&mut session, "kill m1\nkill m2\nkill m3", 45);
        run_commands(&mut session, "boot m1\nboot m2\nboot m3", 60);
        session
    });
}

/// Five managers and three workers with partitions every five seconds for ten minutes, every invariant on.
const STORM: &str = r#"
format = 1
name = "partition-storm"
duration = "10m"
[cluster]
managers = 5
workers = 3
[chaos]
from = "10s"
every = "5s"
lasts = "8s"
faults = ["partition"]
targets = "managers"
at_most = 3
[[step]]
at = "1s"
run = "docker service create --name web --replicas 6 --detach nginx"
"#;

/// Runs `STORM` with a new seed in each iteration. `items/s` is virtual seconds per real second.
#[divan::bench(sample_count = 50, sample_size = 1)]
fn partition_storm_virtual_seconds(bencher: Bencher<'_, '_>) {
    let scenario = Scenario::parse("storm.toml", STORM).expect("the storm is a scenario");
    let mut seed = 0;
    bencher.counter(ItemsCount::new(600u64)).bench_local(|| {
        seed += 1;
        let run = black_box(&scenario).run(&RunOptions { seed: Some(seed), ..RunOptions::default() });
        assert_eq!(run.broken, None, "seed {seed}");
        run
    });
}

/// Counts the containers that are actually running, regardless of the reported task states.
fn running_containers(world: &World) -> usize {
    world.hosts().iter().map(|host| host.engine.containers.values().filter(|c| c.runs()).count()).sum()
}

/// Advances virtual time until `target` containers are running.
fn until_running(session: &mut Session, target: usize) {
    let limit = session.world().now() + Duration::from_minutes(10);
    while running_containers(session.world()) < target {
        let next = session.world().now() + Duration::from_secs(1);
        session.run(next, |_| true);
        assert!(session.world().now() < limit, "{} of {target} run", running_containers(session.world()));
        assert_eq!(session.broken(), None);
    }
}

/// Creates 20 services with `tasks` tasks in total on 3 managers and 997 workers, and waits until all are running.
fn large_swarm(tasks: usize) -> Session {
    let mut session = swarm(1, 3, 997);
    let create = |number| format!("docker service create --name s{number} --replicas {} --detach nginx\n", tasks / 20);
    run_commands(&mut session, &(0..20).map(create).collect::<String>(), 1);
    until_running(&mut session, tasks);
    session
}

/// Measures from service creation until all tasks run on 1,000 nodes. `items/s` is tasks per second, and must not fall
/// as the number of tasks grows.
#[divan::bench(args = [1_000, 5_000, 20_000, 100_000], sample_count = 3, sample_size = 1)]
fn large_cluster(bencher: Bencher<'_, '_>, tasks: usize) {
    bencher.counter(ItemsCount::new(tasks)).bench_local(|| large_swarm(tasks));
}

/// Powers off 100 of 1,000 nodes and runs until all their tasks have been rescheduled.
#[divan::bench(sample_count = 3, sample_size = 1)]
fn a_hundred_nodes_killed(bencher: Bencher<'_, '_>) {
    let session = large_swarm(20_000);
    let kills: String = (1..=100).map(|number| format!("kill w{number}\n")).collect();
    bencher.with_inputs(|| session.clone()).bench_local_refs(|session| {
        let now = session.world().now();
        let terminal = session.open(session.world().hosts()[0].id, None);
        session.type_lines(terminal, &kills).expect("the lines are of the shell's grammar");
        session.run(now + Duration::from_secs(1), |_| true);
        until_running(session, 20_000);
    });
}
