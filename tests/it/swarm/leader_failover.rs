//! The leader loses power during a rolling update. Across many seeds, each slot keeps one task and the update
//! completes.
//!
//! Follows control-plane.md §4.6 (the start-up pass of a new leader) and §12 (8, 27).

use std::collections::BTreeMap;
use swarmlab::engine::{Duration, Seed, Time};
use swarmlab::net::HostId;
use swarmlab::observe::{Observed, View};
use swarmlab::scenario::run::built_in_images;
use swarmlab::session::{Session, Stop, TerminalId};
use swarmlab::swarm::object::{Availability, TaskState};
use swarmlab::swarm::store::State;
use swarmlab::swarm::world::{DataCentre, World};

const REPLICAS: u32 = 6;

fn at(seconds: i64) -> Time {
    Time::ZERO + Duration::from_secs(seconds)
}

fn leader(world: &World) -> Option<(HostId, &State)> {
    let (host, manager) = Observed(world).leader()?;
    Some((host, &manager.state))
}

fn enter(session: &mut Session, terminal: TerminalId, line: &str) {
    session.type_lines(terminal, line).unwrap_or_else(|error| panic!("{}", error.render(line)));
    session.run_terminal(terminal, session.world().now() + Duration::from_minutes(5));
}

/// The observations of one run.
#[derive(Debug, Default)]
struct Seen {
    faults: Vec<String>,
    /// Time from the kill to the end of the update.
    took: Option<Duration>,
    /// Whether the update was in progress when the leader was killed.
    in_the_middle: bool,
    /// Maximum number of containers that ran at once for one slot.
    twins: usize,
}

/// Kills the leader at a random time during an update. With an odd seed the managers are drained, and with a multiple
/// of three the killed manager reboots.
fn world_of(seed: u64) -> Seen {
    let mut centre = DataCentre::swarm(seed, 3, 3);
    centre.catalogue = built_in_images();
    centre.trace_window = 1 << 10;
    if seed % 2 == 1 {
        for host in &mut centre.hosts[..3] {
            host.availability = Availability::Drain;
        }
    }
    let mut draw = Seed(seed).stream("test.kill", &0u8);
    let mut session = Session::new(&centre);
    session.keep_trace(false);
    let worker = session.world().host_named("w1").expect("the host exists");
    let first = session.world().host_named("m1").expect("the host exists");
    let terminal = session.open(first, None);
    enter(&mut session, terminal, "docker service create --name web --replicas 6 --detach nginx:1.25; wait 20s");
    enter(&mut session, terminal, "docker service update --detach --update-parallelism 1 --image nginx:1.26 web");
    let begun = session.world().now();
    let kill = begun + draw.between(Duration::ZERO, Duration::from_secs(24));

    let mut seen = Seen::default();
    let mut looked = None;
    watch(&mut session, kill, &mut seen, &mut looked);
    let (host, state) = leader(session.world()).expect("a leader");
    seen.in_the_middle = update_state(state) == "updating";
    let name = session.world().env.name(host).to_string();
    let faults = session.open(worker, None);
    enter(&mut session, faults, &format!("kill {name}"));
    let killed = session.world().now();
    if seed.is_multiple_of(3) {
        watch(
            &mut session,
            killed + draw.between(Duration::from_secs(1), Duration::from_secs(60)),
            &mut seen,
            &mut looked,
        );
        enter(&mut session, faults, &format!("boot {name}"));
    }
    let limit = killed + Duration::from_minutes(5);
    while session.world().now() < limit {
        let next = session.world().now() + Duration::from_secs(1);
        watch(&mut session, next, &mut seen, &mut looked);
        if !seen.faults.is_empty() {
            return seen;
        }
        if leader(session.world()).is_some_and(|(_, state)| update_state(state) == "completed")
            && is_settled(session.world())
        {
            seen.took = Some(session.world().now() - killed);
            break;
        }
    }
    // The final state must still hold a minute later.
    let later = session.world().now() + Duration::from_minutes(1);
    watch(&mut session, later, &mut seen, &mut looked);
    settled(&session, &mut seen);
    seen
}

fn update_state(state: &State) -> &str {
    let service = state.services.values().next().expect("one service");
    service.update_status.as_ref().map_or("", |status| status.state.as_str())
}

/// Runs until `until`, checking the invariants after each change to the leader's store.
fn watch(session: &mut Session, until: Time, seen: &mut Seen, looked: &mut Option<(HostId, u64)>) {
    let stop = session.run(until, |session| {
        if let Some((host, state)) = leader(session.world())
            && *looked != Some((host, state.index))
        {
            *looked = Some((host, state.index));
            look(session.world(), state, seen);
        }
        seen.faults.is_empty()
    });
    if let Stop::Broken(text) = stop {
        seen.faults.push(text);
    }
}

/// Checks the invariants that hold after every commit.
fn look(world: &World, state: &State, seen: &mut Seen) {
    let now = world.now();
    let service = state.services.values().next().expect("one service").key;
    let mut live = BTreeMap::<u32, (usize, usize)>::new();
    for task in state.tasks_of_service(service) {
        let (wanted, running) = live.entry(task.slot).or_default();
        *wanted += usize::from(task.desired <= TaskState::Running && task.status.state <= TaskState::Running);
        *running += usize::from(task.desired == TaskState::Running && task.status.state <= TaskState::Running);
    }
    if live.is_empty() {
        return;
    }
    if live.keys().copied().ne(1..=REPLICAS) {
        seen.faults.push(format!("at {now}: the slots are {:?}", live.keys().collect::<Vec<_>>()));
    }
    for (slot, (wanted, running)) in live {
        // A task that just ended is replaced in a later commit, so empty slots are checked only at the end.
        if running > 1 || wanted > 2 {
            seen.faults.push(format!("at {now}: slot {slot} has {wanted} live tasks, {running} of them are to run"));
        }
    }
    let mut twins = BTreeMap::<u32, usize>::new();
    for host in world.hosts() {
        for container in host.engine.containers.values().filter(|container| container.runs()) {
            let Some(task) = container.task() else { continue };
            *twins.entry(task.slot).or_default() += 1;
        }
    }
    seen.twins = seen.twins.max(twins.values().copied().max().unwrap_or(0));
}

fn is_settled(world: &World) -> bool {
    let Some(tasks) = Observed(world).tasks() else { return false };
    tasks.iter().filter(|task| &*task.desired == "running" && &*task.state == "running").count() == REPLICAS as usize
}

/// Checks the state after the update.
fn settled(session: &Session, seen: &mut Seen) {
    let view = Observed(session.world());
    let (Some(tasks), Some(services)) = (view.tasks(), view.services()) else {
        return seen.faults.push("there is no leader at the end".into());
    };
    if &*services[0].update.state != "completed" {
        seen.faults.push(format!("the update is {} ({})", services[0].update.state, services[0].update.message));
    }
    for slot in 1..=u64::from(REPLICAS) {
        let mine: Vec<_> = tasks.iter().filter(|task| task.slot == slot).collect();
        let running: Vec<_> = mine.iter().filter(|t| &*t.desired == "running" && &*t.state == "running").collect();
        if running.len() != 1 {
            seen.faults.push(format!("slot {slot} has {} running tasks: {mine:?}", running.len()));
        }
        for task in running.iter().filter(|task| !task.image.starts_with("nginx:1.26")) {
            seen.faults.push(format!("slot {slot} still runs {}", task.image));
        }
        if mine.len() > 5 {
            seen.faults.push(format!("slot {slot} keeps {} tasks", mine.len()));
        }
        let containers = view.containers();
        let real = containers.iter().filter(|c| c.running && c.task.as_ref() == format!("web.{slot}")).count();
        if real != 1 {
            seen.faults.push(format!("{real} containers of slot {slot} really run"));
        }
    }
}

#[test]
#[allow(clippy::disallowed_methods, reason = "a sweep over seeds: seeds run in parallel")]
fn the_update_goes_on() {
    let seeds: u64 = if crate::support::full_run() { 200 } else { 30 };
    let worlds: Vec<(u64, Seen)> = std::thread::scope(|scope| {
        let half =
            |odd: u64| move || (0..seeds).filter(|seed| seed % 2 == odd).map(|s| (s, world_of(s))).collect::<Vec<_>>();
        let threads = [scope.spawn(half(0)), scope.spawn(half(1))];
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    let faults: Vec<String> = worlds
        .iter()
        .filter(|(_, seen)| !seen.faults.is_empty() || seen.took.is_none())
        .map(|(seed, seen)| format!("seed {seed}: took {:?}, {:?}", seen.took, seen.faults))
        .collect();
    assert!(faults.is_empty(), "{} of {seeds} runs failed\n{}", faults.len(), faults.join("\n"));
    let middle = worlds.iter().filter(|(_, seen)| seen.in_the_middle).count();
    assert!(middle > seeds as usize * 3 / 4, "the leader died in the middle of the update in only {middle} runs");
    // A new leader does not wait for a slot's old task to stop (§4.6), so two containers may overlap, but never three.
    let twins = worlds.iter().map(|(_, seen)| seen.twins).max().unwrap_or(0);
    assert!(twins <= 2, "{twins} containers of one slot ran at a time");
    println!("in the middle: {middle}; most containers of a slot at a time: {twins}");
}

/// A replacement task waits in desired state READY for its restart delay. A new leader counts the delay from when the
/// task became READY, not from its own election (§4.6).
#[test]
fn a_delayed_start_survives_its_leader() {
    for seed in 0..10 {
        let mut centre = DataCentre::swarm(seed, 3, 2);
        centre.catalogue = built_in_images();
        for host in &mut centre.hosts[..3] {
            host.availability = Availability::Drain;
        }
        let mut session = Session::new(&centre);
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
