//! The leader loses power during a rolling update. Across many seeds, each slot keeps one task and the update
//! completes.
//!
//! Follows control-plane.md §4.6 (the start-up pass of a new leader) and §12 (8, 27).

use std::collections::BTreeMap;
use swarmlab::internals::engine::{Duration, Seed, Time};
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::session::{Session, Stop, TerminalId};
use swarmlab::internals::swarm::object::{Availability, TaskState};
use swarmlab::internals::swarm::store::State;
use swarmlab::internals::swarm::world::{World, WorldConfig};

const REPLICAS: u32 = 6;

fn at(seconds: i64) -> Time {
    Time::ZERO + Duration::from_secs(seconds)
}

fn leader(world: &World) -> Option<(HostId, &State)> {
    let (host, manager) = WorldView(world).leader()?;
    Some((host, &manager.state))
}

fn enter(session: &mut Session, terminal: TerminalId, line: &str) {
    session.type_lines(terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
    session.run_terminal(terminal, session.world().now() + Duration::from_minutes(5));
}

/// The observations of one run.
#[derive(Debug, Default)]
struct RunResult {
    violations: Vec<String>,
    /// Time from the kill to the end of the update.
    took: Option<Duration>,
    /// Whether the update was in progress when the leader was killed.
    killed_mid_update: bool,
    /// Maximum number of containers that ran at once for one slot.
    max_containers_per_slot: usize,
}

/// Kills the leader at a random time during an update. With an odd seed the managers are drained, and with a multiple
/// of three the killed manager reboots.
fn run_seed(seed: u64) -> RunResult {
    let mut config = WorldConfig::swarm(seed, 3, 3);
    config.catalogue = built_in_images();
    config.trace_window = 1 << 10;
    if seed % 2 == 1 {
        for host in &mut config.hosts[..3] {
            host.availability = Availability::Drain;
        }
    }
    let mut rng = Seed(seed).stream("test.kill", &0u8);
    let mut session = Session::new(&config);
    session.keep_trace(false);
    let worker = session.world().host_named("w1").expect("the host exists");
    let first = session.world().host_named("m1").expect("the host exists");
    let terminal = session.open(first, None);
    enter(&mut session, terminal, "docker service create --name web --replicas 6 --detach nginx:1.25; wait 20s");
    enter(&mut session, terminal, "docker service update --detach --update-parallelism 1 --image nginx:1.26 web");
    let start = session.world().now();
    let kill = start + rng.between(Duration::ZERO, Duration::from_secs(24));

    let mut result = RunResult::default();
    let mut last_checked = None;
    run_and_check(&mut session, kill, &mut result, &mut last_checked);
    let (host, state) = leader(session.world()).expect("a leader");
    result.killed_mid_update = update_state(state) == "updating";
    let name = session.world().env.name(host).to_string();
    let fault_terminal = session.open(worker, None);
    enter(&mut session, fault_terminal, &format!("kill {name}"));
    let killed = session.world().now();
    if seed.is_multiple_of(3) {
        run_and_check(
            &mut session,
            killed + rng.between(Duration::from_secs(1), Duration::from_secs(60)),
            &mut result,
            &mut last_checked,
        );
        enter(&mut session, fault_terminal, &format!("boot {name}"));
    }
    let limit = killed + Duration::from_minutes(5);
    while session.world().now() < limit {
        let next = session.world().now() + Duration::from_secs(1);
        run_and_check(&mut session, next, &mut result, &mut last_checked);
        if !result.violations.is_empty() {
            return result;
        }
        if leader(session.world()).is_some_and(|(_, state)| update_state(state) == "completed")
            && is_settled(session.world())
        {
            result.took = Some(session.world().now() - killed);
            break;
        }
    }
    // The final state must still hold a minute later, and after the election that a returning manager can force when TCP reconnects.
    let later = (session.world().now() + Duration::from_minutes(1)).max(killed + Duration::from_minutes(4));
    run_and_check(&mut session, later, &mut result, &mut last_checked);
    check_final_state(&session, &mut result);
    result
}

fn update_state(state: &State) -> &str {
    let service = state.services.values().next().expect("one service");
    service.update_status.as_ref().map_or("", |status| status.state.as_str())
}

/// Runs until `until`, checking the invariants after each change to the leader's store.
fn run_and_check(session: &mut Session, until: Time, result: &mut RunResult, last_checked: &mut Option<(HostId, u64)>) {
    let stop = session.run(until, |session| {
        if let Some((host, state)) = leader(session.world())
            && *last_checked != Some((host, state.index))
        {
            *last_checked = Some((host, state.index));
            check_commit(session.world(), state, result);
        }
        result.violations.is_empty()
    });
    if let Stop::Broken(text) = stop {
        result.violations.push(text);
    }
}

/// Checks the invariants that hold after every commit.
fn check_commit(world: &World, state: &State, result: &mut RunResult) {
    let now = world.now();
    let service = state.services.values().next().expect("one service").key;
    let mut live = BTreeMap::<u32, (usize, usize)>::new();
    for task in state.tasks_of_service(service) {
        let (live_tasks, running) = live.entry(task.slot).or_default();
        *live_tasks += usize::from(task.desired <= TaskState::Running && task.status.state <= TaskState::Running);
        *running += usize::from(task.desired == TaskState::Running && task.status.state <= TaskState::Running);
    }
    if live.is_empty() {
        return;
    }
    if live.keys().copied().ne(1..=REPLICAS) {
        result.violations.push(format!("at {now}: the slots are {:?}", live.keys().collect::<Vec<_>>()));
    }
    for (slot, (live_tasks, running)) in live {
        // A task that just ended is replaced in a later commit, so empty slots are checked only at the end.
        if running > 1 || live_tasks > 2 {
            result
                .violations
                .push(format!("at {now}: slot {slot} has {live_tasks} live tasks, {running} of them are to run"));
        }
    }
    let mut containers_per_slot = BTreeMap::<u32, usize>::new();
    for host in world.hosts() {
        for container in host.engine.containers.values().filter(|container| container.runs()) {
            let Some(task) = container.task() else { continue };
            *containers_per_slot.entry(task.slot).or_default() += 1;
        }
    }
    result.max_containers_per_slot =
        result.max_containers_per_slot.max(containers_per_slot.values().copied().max().unwrap_or(0));
}

fn is_settled(world: &World) -> bool {
    let Some(tasks) = WorldView(world).tasks() else { return false };
    tasks.iter().filter(|task| &*task.desired == "running" && &*task.state == "running").count() == REPLICAS as usize
}

/// Checks the state after the update.
fn check_final_state(session: &Session, result: &mut RunResult) {
    let view = WorldView(session.world());
    let (Some(tasks), Some(services)) = (view.tasks(), view.services()) else {
        return result.violations.push("there is no leader at the end".into());
    };
    if &*services[0].update.state != "completed" {
        result.violations.push(format!("the update is {} ({})", services[0].update.state, services[0].update.message));
    }
    for slot in 1..=u64::from(REPLICAS) {
        let slot_tasks: Vec<_> = tasks.iter().filter(|task| task.slot == slot).collect();
        let running: Vec<_> =
            slot_tasks.iter().filter(|t| &*t.desired == "running" && &*t.state == "running").collect();
        if running.len() != 1 {
            result.violations.push(format!("slot {slot} has {} running tasks: {slot_tasks:?}", running.len()));
        }
        for task in running.iter().filter(|task| !task.image.starts_with("nginx:1.26")) {
            result.violations.push(format!("slot {slot} still runs {}", task.image));
        }
        if slot_tasks.len() > 5 {
            result.violations.push(format!("slot {slot} keeps {} tasks", slot_tasks.len()));
        }
        let containers = view.containers();
        let actual = containers.iter().filter(|c| c.running && c.task.as_ref() == format!("web.{slot}")).count();
        if actual != 1 {
            result.violations.push(format!("{actual} containers of slot {slot} really run"));
        }
    }
}

#[test]
#[allow(clippy::disallowed_methods, reason = "a sweep over seeds: seeds run in parallel")]
#[ignore = "slow"]
fn an_update_completes_after_leader_failover() {
    let seeds: u64 = if crate::support::full_run() { 200 } else { 30 };
    let runs: Vec<(u64, RunResult)> = std::thread::scope(|scope| {
        let half =
            |odd: u64| move || (0..seeds).filter(|seed| seed % 2 == odd).map(|s| (s, run_seed(s))).collect::<Vec<_>>();
        let threads = [scope.spawn(half(0)), scope.spawn(half(1))];
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    let failures: Vec<String> = runs
        .iter()
        .filter(|(_, result)| !result.violations.is_empty() || result.took.is_none())
        .map(|(seed, result)| format!("seed {seed}: took {:?}, {:?}", result.took, result.violations))
        .collect();
    assert!(failures.is_empty(), "{} of {seeds} runs failed\n{}", failures.len(), failures.join("\n"));
    let mid_update = runs.iter().filter(|(_, result)| result.killed_mid_update).count();
    assert!(
        mid_update > seeds as usize * 3 / 4,
        "the leader died in the middle of the update in only {mid_update} runs"
    );
    // A new leader does not wait for a slot's old task to stop (§4.6), so two containers may overlap, but never three.
    let max_containers = runs.iter().map(|(_, result)| result.max_containers_per_slot).max().unwrap_or(0);
    assert!(max_containers <= 2, "{max_containers} containers of one slot ran at a time");
    println!("in the middle: {mid_update}; most containers of a slot at a time: {max_containers}");
}

/// A replacement task waits in desired state READY for its restart delay. A new leader counts the delay from when the
/// task became READY, not from its own election (§4.6).
#[test]
#[ignore = "slow"]
fn a_delayed_start_survives_its_leader() {
    for seed in 0..10 {
        let mut config = WorldConfig::swarm(seed, 3, 2);
        config.catalogue = built_in_images();
        for host in &mut config.hosts[..3] {
            host.availability = Availability::Drain;
        }
        let mut session = Session::new(&config);
        let host = session.world().host_named("m1").expect("the host exists");
        let terminal = session.open(host, None);
        let create = "docker service create --name web --replicas 2 --restart-delay 1m --detach nginx:1.25; wait 20s";
        enter(&mut session, terminal, create);
        enter(&mut session, terminal, "crash web.1 exit 1; wait 5s; on w1; kill m1");
        let crashed = at(25) - Duration::from_secs(5);
        let mut started = None;
        session.run(at(200), |session| {
            let Some((_, state)) = leader(session.world()) else { return true };
            let new = state.tasks.values().find(|task| task.slot == 1 && task.desired <= TaskState::Running);
            if started.is_none()
                && new.is_some_and(|task| {
                    task.desired == TaskState::Running
                        && task.status.state >= TaskState::Ready
                        && task.meta.created_at > crashed
                })
            {
                started = Some(session.world().now());
            }
            true
        });
        let waited = started.map(|started| started - crashed);
        let minute = Duration::from_secs(60);
        assert!(
            waited.is_some_and(|waited| waited >= minute && waited <= minute + Duration::from_secs(2)),
            "seed {seed}: it waited {waited:?}"
        );
    }
}
