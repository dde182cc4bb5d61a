//! The effect of faults on traffic: the failure matrix of networking.md §8, and the measurements of §8.1 repeated with
//! the same load and timing.
//!
//! Faults target w3, and four probes send requests. MESH and MESHF are external clients of m1 and w3. VIP and VIPF are
//! containers on w2 and w3 that call the service's VIP.
//!
//! `acceptance` covers address exhaustion and port conflicts, and `swarm::networkdb` covers partial gossip faults.
//! Flushed firewall chains are not modelled.

use crate::support::cluster::TestCluster;
use crate::support::snapshot_settings;
use std::fmt::Write;
use std::net::Ipv4Addr;
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::reach::resolve;
use swarmlab::internals::swarm::network::gossip::plane::Fidelity;
use swarmlab::internals::swarm::network::path::RequestSource;
use swarmlab::internals::swarm::network::record::Endpoint;
use swarmlab::internals::swarm::object::{NodeState, TaskState};
use swarmlab::internals::swarm::world::event::ClientId;
use swarmlab::internals::swarm::world::load::{Load, LoadParameters};
use swarmlab::internals::swarm::world::{Fault, World, WorldConfig};

const PROBES: [&str; 4] = ["MESH", "MESHF", "VIP", "VIPF"];

fn millis(millis: i64) -> Duration {
    Duration::from_millis(millis)
}

fn host(world: &World, name: &str) -> HostId {
    world.host_named(name).expect("the host exists")
}

/// The source and destination of each probe.
fn probes(world: &World) -> [(RequestSource, (Ipv4Addr, u16)); 4] {
    let at = |name: &str| world.host(host(world, name));
    let client = |name: &str| {
        let mut containers = at(name).engine.containers.values();
        let found = containers.find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "cli"));
        RequestSource::Container(Endpoint::new(at(name).id, found.expect("a client runs there").id))
    };
    let overlays = at("w2").network.networks().filter(|view| !view.network.spec.ingress);
    let vip = overlays.flat_map(|view| view.balancers()).find(|balancer| &*balancer.name == "svc");
    let vip = vip.and_then(|balancer| balancer.vip).expect("the service has an address");
    [
        (RequestSource::Outside, (at("m1").addr, 8040)),
        (RequestSource::Outside, (at("w3").addr, 8040)),
        (client("w2"), (vip, 80)),
        (client("w3"), (vip, 80)),
    ]
}

/// Starts four server tasks and a client on every node. The servers run on m1 and the workers, excluding w3 unless
/// `include_w3` is set.
fn prepare_world(managers: usize, include_w3: bool) -> World {
    let mut lab = TestCluster::swarm(3, managers, 3);
    lab.run("m1", "docker network create -d overlay app");
    let rule = |name: &str| format!("--constraint node.hostname!={name}");
    let mut rules: Vec<String> = (2..=managers).map(|number| rule(&format!("m{number}"))).collect();
    rules.extend((!include_w3).then(|| rule("w3")));
    let rules = rules.join(" ");
    lab.run("m1", &format!("docker service create -d --name svc --replicas 4 {rules} --network app -p 8040:80 nginx"));
    lab.run("m1", "docker service create -d --name cli --mode global --network app nginx");
    lab.pass(Duration::from_secs(20));
    lab.session.world().clone()
}

fn run_until(world: &mut World, until: Time) {
    while !world.run_until(until) {
        assert_eq!(world.violation(), None);
        world.take_client_events();
    }
}

fn start_probe(world: &mut World, number: usize, every: i64, count: u64) {
    let (from, to) = probes(world)[number];
    let parameters = LoadParameters { from, to, every: millis(every), count, timeout: millis(2_400) };
    world.load(parameters, ClientId(1_000 + u32::try_from(number).expect("four probes")));
}

fn loads(world: &World) -> Vec<Load> {
    world.env.requests.loads.values().cloned().collect()
}

/// Summarises failures relative to the fault, for example `59/90 timeout +0.0..+29.0`.
fn summarise(load: &Load, fault: Time) -> String {
    let mut text = format!("{}/{}", load.failed(), load.failed() + load.served());
    for gap in load.gaps() {
        let kinds: Vec<&str> = gap.kinds.keys().copied().collect();
        let at = |time: Time| (time - fault).as_millis() as f64 / 1_000.0;
        let _ = write!(text, " {} {:+.1}..{:+.1}", kinds.join(","), at(gap.first), at(gap.last));
    }
    text
}

/// When a condition first held, or `None` if it never did.
type FirstSeen = Option<Duration>;

/// The observations of one fault.
#[derive(Default)]
struct Observations {
    probes: Vec<String>,
    /// The result of resolving the service on w3, one second after the fault.
    lookup: String,
    /// m1 has removed w3's backends.
    dropped_by_m1: FirstSeen,
    /// w3 has removed another node's backends.
    drops_peer: FirstSeen,
    /// The leader has marked w3 Down.
    down: FirstSeen,
    /// Four tasks run on nodes other than w3.
    replaced: FirstSeen,
    /// Measured from the repair: w3 is Ready, and m1 has its backends again.
    ready: FirstSeen,
    restored_on_m1: FirstSeen,
}

/// The number of other hosts on which a node knows endpoints of the network `app`.
fn known_peers(world: &World, name: &str) -> usize {
    let node = world.host(host(world, name));
    let Some(view) = node.network.networks().find(|view| &**view.network.name() == "app") else { return 0 };
    let mut hosts: Vec<HostId> =
        view.served().map(|(endpoint, _)| endpoint.host).filter(|host| *host != node.id).collect();
    hosts.dedup();
    hosts.len()
}

fn has_backend_on(world: &World, name: &str, other: &str) -> bool {
    let other = host(world, other);
    let mut networks = world.host(host(world, name)).network.networks();
    networks.any(|view| view.served().any(|(endpoint, _)| endpoint.host == other))
}

/// Applies `faults` for 60 s, then `repairs`, and observes the recovery for 30 s.
fn observe_fault(mut world: World, faults: Vec<Fault>, repairs: Vec<Fault>) -> Observations {
    const FAULT_SECONDS: i64 = 60;
    let start = world.now();
    for number in 0..4 {
        start_probe(&mut world, number, 500, 2 * FAULT_SECONDS as u64);
    }
    for fault in faults {
        world.inject(fault, "the fault").expect("the fault applies");
    }
    let (initial_peers, mut seen) = (known_peers(&world, "w3"), Observations::default());
    let record_first = |when: &mut FirstSeen, now: Duration, holds: bool| {
        if holds && when.is_none() {
            *when = Some(now);
        }
    };
    for step in 1..=FAULT_SECONDS * 10 {
        run_until(&mut world, start + millis(step * 100));
        let now = millis(step * 100);
        if step == 10 {
            let client = format!("cli.{}", world.host(host(&world, "w3")).disk.node.as_ref().expect("a node").id);
            seen.lookup = resolve(&world, &client, "svc").map_or_else(|_| "-".into(), |name| name.to_string());
        }
        record_first(&mut seen.dropped_by_m1, now, !has_backend_on(&world, "m1", "w3"));
        record_first(&mut seen.drops_peer, now, known_peers(&world, "w3") < initial_peers);
        let leader = world.hosts().iter().find_map(|host| host.manager.as_ref().filter(|manager| manager.leads()));
        let Some(state) = leader.map(|manager| &manager.state) else { continue };
        let w3 = state.nodes.values().find(|node| node.host == host(&world, "w3")).expect("the node is in the store");
        record_first(&mut seen.down, now, w3.status.state == NodeState::Down);
        let runs = state.tasks.values().filter(|task| {
            &*task.service_name == "svc" && task.status.state == TaskState::Running && task.node != Some(w3.key)
        });
        record_first(&mut seen.replaced, now, runs.count() >= 4);
    }
    let repaired_at = world.now();
    let has_repair = !repairs.is_empty();
    for fault in repairs {
        world.inject(fault, "it is mended").expect("the fault is active");
    }
    for step in 1..=300 {
        run_until(&mut world, repaired_at + millis(step * 100));
        let leader = world.hosts().iter().find_map(|host| host.manager.as_ref().filter(|manager| manager.leads()));
        let w3 = host(&world, "w3");
        let node = leader.and_then(|manager| manager.state.nodes.values().find(|node| node.host == w3));
        let ready = node.is_some_and(|node| node.status.state == NodeState::Ready);
        record_first(&mut seen.ready, millis(step * 100), has_repair && seen.down.is_some() && ready);
        record_first(
            &mut seen.restored_on_m1,
            millis(step * 100),
            has_repair && seen.dropped_by_m1.is_some() && has_backend_on(&world, "m1", "w3"),
        );
    }
    seen.probes = loads(&world).iter().map(|load| summarise(load, start)).collect();
    seen
}

/// A row of the matrix: its name, initial world, faults and repairs.
type Row<'a> = (&'static str, &'a World, (Vec<Fault>, Vec<Fault>));

/// Snapshots every observation of every fault, and checks detection times against the measured ranges.
#[test]
#[ignore = "slow"]
fn the_failure_matrix() {
    let (one_manager, three_managers) = (prepare_world(1, true), prepare_world(3, true));
    let [m1, w1, w2, w3] = ["m1", "w1", "w2", "w3"].map(|name| host(&one_manager, name));
    let block = |port| (vec![Fault::Block { host: w3, port }], vec![Fault::Unblock(Some(w3))]);
    let host_id = |name: &str| host(&three_managers, name);
    let rows: Vec<Row<'_>> = vec![
        ("nothing", &one_manager, (vec![], vec![])),
        ("w3 without power", &one_manager, (vec![Fault::PowerCut(w3)], vec![Fault::Boot(w3)])),
        ("its daemon stopped", &one_manager, (vec![Fault::StopDaemon(w3)], vec![Fault::Boot(w3)])),
        ("its daemon killed", &one_manager, (vec![Fault::KillDaemon(w3)], vec![Fault::Boot(w3)])),
        ("its daemon paused", &one_manager, (vec![Fault::Pause(w3)], vec![Fault::Resume(w3)])),
        ("4789 blocked", &one_manager, block(4789)),
        ("7946 blocked", &one_manager, block(7946)),
        (
            "2377 blocked",
            &one_manager,
            (vec![Fault::BlockOut { host: w3, port: 2377 }], vec![Fault::Unblock(Some(w3))]),
        ),
        ("w3 alone", &one_manager, (vec![Fault::Partition(vec![vec![m1, w1, w2], vec![w3]])], vec![Fault::Heal])),
        ("two and two", &one_manager, (vec![Fault::Partition(vec![vec![m1, w1], vec![w2, w3]])], vec![Fault::Heal])),
        (
            "quorum lost",
            &three_managers,
            (
                vec![Fault::KillDaemon(host_id("m2")), Fault::KillDaemon(host_id("m3"))],
                vec![Fault::Boot(host_id("m2"))],
            ),
        ),
        ("leader killed", &three_managers, (vec![Fault::KillDaemon(host_id("m1"))], vec![Fault::Boot(host_id("m1"))])),
    ];
    let mut table = String::new();
    let mut all = Vec::new();
    for (name, world, (faults, repairs)) in rows {
        let seen = observe_fault(world.clone(), faults, repairs);
        let _ = writeln!(table, "{name}");
        for (probe, results) in PROBES.iter().zip(&seen.probes) {
            let _ = writeln!(table, "  {probe:<6} {results}");
        }
        let when = |when: FirstSeen| {
            when.map_or_else(|| "never".into(), |when| format!("{:+.1}", when.as_millis() as f64 / 1e3))
        };
        let _ = writeln!(table, "  DNS lookup on w3: {}", seen.lookup);
        let (dropped, drops) = (when(seen.dropped_by_m1), when(seen.drops_peer));
        let _ = writeln!(table, "  m1 drops w3: {dropped}; w3 drops a peer: {drops}");
        let (down, new) = (when(seen.down), when(seen.replaced));
        let _ = writeln!(table, "  w3 is down: {down}; four tasks run elsewhere: {new}");
        let (ready, back) = (when(seen.ready), when(seen.restored_on_m1));
        let _ = writeln!(table, "  after the repair it is ready: {ready}; known to m1: {back}\n");
        all.push((name, seen));
    }
    snapshot_settings().bind(|| insta::assert_snapshot!("network_failure_matrix", table));
    let row_named = |name: &str| &all.iter().find(|(row, _)| *row == name).expect("the row exists").1;
    let between = |when: FirstSeen, min: i64, max: i64| {
        assert!(when.is_some_and(|when| (millis(min)..=millis(max)).contains(&when)), "{when:?} in {min}..{max}");
    };
    // Gossip detects a silent node after about 6 s, and the managers after 10 to 16 s.
    for row in ["w3 without power", "its daemon killed", "its daemon paused", "w3 alone"] {
        between(row_named(row).dropped_by_m1, 5_000, 7_100);
        between(row_named(row).down, 10_000, 16_500);
    }
    // A clean shutdown is announced to gossip peers, but the managers still wait for the heartbeat timeout.
    between(row_named("its daemon stopped").dropped_by_m1, 0, 10_700);
    between(row_named("its daemon stopped").down, 10_000, 16_500);
    between(row_named("7946 blocked").dropped_by_m1, 5_000, 7_100);
    between(row_named("7946 blocked").restored_on_m1, 200, 41_000);
    assert_eq!(row_named("7946 blocked").drops_peer, None);
    between(row_named("w3 alone").drops_peer, 20_000, 30_000);
    between(row_named("2377 blocked").down, 10_000, 16_500);
    between(row_named("2377 blocked").ready, 0, 9_000);
    // A blocked VXLAN port affects only the data plane.
    let data = row_named("4789 blocked");
    assert_eq!((data.dropped_by_m1, data.drops_peer, data.down), (None, None, None));
    for quiet in ["7946 blocked", "2377 blocked", "its daemon killed"] {
        let failed = |probe: &&String| !probe.starts_with("0/");
        let probes = &row_named(quiet).probes[..3];
        assert_eq!(probes.iter().filter(failed).count(), 0, "{quiet}: {probes:?}");
    }
}

/// Repeats a measured experiment. `probes` holds the start times, `every` the request interval and `count` the number
/// of requests. Times are in milliseconds. Returns each probe's results and the time of the first fault.
fn run_experiment(
    mut world: World,
    probes: [i64; 4],
    every: i64,
    count: u64,
    faults: Vec<(i64, Fault)>,
) -> Vec<(Load, Time)> {
    let mut steps: Vec<(i64, Result<usize, Fault>)> = probes.iter().enumerate().map(|(n, at)| (*at, Ok(n))).collect();
    steps.extend(faults.into_iter().map(|(at, fault)| (at, Err(fault))));
    steps.sort_by_key(|(at, _)| *at);
    let (first, start) = (steps[0].0, world.now());
    let mut fault_time = None;
    for (at, step) in steps {
        run_until(&mut world, start + millis(at - first));
        match step {
            Ok(number) => start_probe(&mut world, number, every, count),
            Err(fault) => {
                fault_time.get_or_insert(world.now());
                world.inject(fault, "recorded").expect("the fault applies");
            }
        }
    }
    let rest = millis(every * i64::try_from(count).expect("few") + 5_000);
    let end = world.now() + rest;
    run_until(&mut world, end);
    loads(&world).into_iter().map(|load| (load, fault_time.expect("at least one fault"))).collect()
}

/// The expected counts of failed and total requests were measured on a real swarm (networking.md §8.1).
#[test]
fn failed_request_counts_match_a_real_swarm() {
    let (without, with) = (prepare_world(1, false), prepare_world(1, true));
    let w3 = host(&with, "w3");
    let unblock = || Fault::Unblock(Some(w3));
    let counts = |results: &[(Load, Time)]| -> Vec<(u64, u64)> {
        results.iter().map(|(load, _)| (load.failed(), load.failed() + load.served())).collect()
    };
    // Port 2377 blocked on w3: no request fails until w3's client is replaced after the repair.
    let faults = vec![(72_242, Fault::BlockOut { host: w3, port: 2377 }), (117_266, unblock())];
    let results = run_experiment(with.clone(), [67_246, 67_249, 68_516, 70_403], 500, 164, faults);
    assert_eq!(counts(&results)[..3], [(0, 164), (0, 164), (0, 164)]);
    let (load, fault_time) = &results[3];
    assert_eq!(load.gaps().len(), 1, "{:?}", load.gaps());
    assert!(load.gaps()[0].first > *fault_time + millis(45_000), "{:?}", load.gaps());
    // Port 4789 blocked on w3, which runs no server: its requests time out, except the last, which is retransmitted. In
    // the measurement, the rule was removed between 198.116 s and 198.532 s.
    let faults = vec![(168_019, Fault::Block { host: w3, port: 4789 }), (198_200, unblock())];
    let results = run_experiment(without.clone(), [163_020, 163_032, 164_257, 165_606], 500, 90, faults);
    assert_eq!(counts(&results), [(0, 90), (59, 90), (0, 90), (59, 90)]);
    for (load, _) in [&results[1], &results[3]] {
        assert!(load.gaps().len() == 1 && load.gaps()[0].kinds.keys().eq([&"timeout"]), "{:?}", load.gaps());
    }
    // Port 7946 blocked on w3: the stale views remain correct.
    let faults = vec![(221_741, Fault::Block { host: w3, port: 7946 }), (271_757, unblock())];
    let results = run_experiment(without, [216_753, 216_759, 217_967, 219_325], 500, 174, faults);
    assert_eq!(counts(&results), [(0, 174); 4]);
    // The links of w3 are down: one connection in four fails until gossip detects the failure.
    let link = |down| ["m1", "w1", "w2"].map(|other| Fault::LinkDown { a: host(&with, other), b: w3, down });
    let down = link(true).into_iter().map(|fault| (50_939, fault));
    let up = link(false).into_iter().map(|fault| (77_298, fault));
    let results = run_experiment(with.clone(), [45_760, 45_761, 46_913, 46_914], 333, 90, down.chain(up).collect());
    for probe in [0, 2] {
        let (load, fault_time) = &results[probe];
        assert!((3..=4).contains(&load.failed()) && load.failed() + load.served() == 90, "{:?}", load.gaps());
        assert!(
            load.gaps().iter().all(|gap| gap.kinds.keys().eq([&"timeout"]) && gap.last < *fault_time + millis(5_000))
        );
    }
    // The daemon on w3 is killed: kernel rules and containers keep serving (networking.md §8.1).
    let results = run_experiment(with.clone(), [0, 1, 2, 3], 500, 110, vec![(5_000, Fault::KillDaemon(w3))]);
    assert_eq!(counts(&results), [(0, 110); 4]);
    // A task's process is killed: at most one connection is refused (networking.md §8.1).
    let mut containers = with.host(host(&with, "w1")).engine.containers.values();
    let victim = containers.find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "svc"));
    let crash = Fault::Crash { host: host(&with, "w1"), container: victim.expect("a running server").id, code: 137 };
    let results = run_experiment(with.clone(), [0, 1, 2, 3], 250, 60, vec![(5_000, crash)]);
    for (load, _) in &results {
        assert!(load.failed() <= 1 && load.gaps().iter().all(|gap| gap.kinds.keys().eq([&"refused"])), "{load:?}");
    }
}

/// Two of three managers are killed, then a task crashes and is not replaced. On a real swarm, each probe had one
/// connection refused.
#[test]
fn without_quorum_a_crash_fails_at_most_one_request() {
    let world = prepare_world(3, true);
    let killed = ["m2", "m3"].map(|name| (5_000, Fault::KillDaemon(host(&world, name))));
    let containers = &world.host(host(&world, "w1")).engine.containers;
    let victim = containers.values().find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "svc"));
    let crash = Fault::Crash { host: host(&world, "w1"), container: victim.expect("a running server").id, code: 137 };
    let faults = killed.into_iter().chain([(35_000, crash)]).collect();
    for (load, fault_time) in run_experiment(world, [0, 1, 2, 3], 500, 96, faults) {
        assert!(load.failed() <= 1, "{:?}", load.gaps());
        assert!(
            load.gaps().iter().all(|gap| gap.first > fault_time + millis(29_000) && gap.kinds.keys().eq([&"refused"]))
        );
    }
}

/// Returns two times in milliseconds: for an update to spread from the first node to the last, and for all nodes to
/// detect a dead one.
fn gossip_delays(seed: u64, fidelity: Option<Fidelity>) -> [i64; 2] {
    let mut config = WorldConfig::swarm(seed, 1, 5);
    config.settings.gossip = fidelity;
    let mut lab = TestCluster::of(config);
    lab.run("m1", "docker service create -d --name web --replicas 1 --constraint node.hostname==w1 -p 8010:80 nginx");
    lab.pass(Duration::from_secs(40));
    let mut world = lab.session.world().clone();
    let names = ["m1", "w2", "w3", "w4", "w5"];
    let backends = |world: &World, name: &str| {
        let view = world.host(host(world, name)).network.ingress();
        view.map_or(0, |view| view.served().count())
    };
    let until = |world: &mut World, condition: &dyn Fn(&World) -> bool| {
        let start = world.now();
        while !condition(world) {
            let next = world.now() + millis(20);
            run_until(world, next);
            assert!(
                world.now() - start < Duration::from_secs(60),
                "seed {seed}, {fidelity:?}: gossip did not converge"
            );
        }
        (world.now() - start).as_millis()
    };
    assert!(names.iter().all(|name| backends(&world, name) == 1), "seed {seed}, {fidelity:?}");
    // A crash withdraws the task's records shortly afterwards.
    let w1 = host(&world, "w1");
    let container = world.host(w1).engine.containers.values().find(|c| c.runs()).expect("it runs").id;
    world.inject(Fault::Crash { host: w1, container, code: 1 }, "crash").expect("it runs");
    until(&mut world, &|world| names.iter().any(|name| backends(world, name) == 0));
    let spread = until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 0));
    until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 1));
    world.inject(Fault::KillDaemon(w1), "kill").expect("it runs");
    let detection = until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 0));
    [spread, detection]
}

/// The default gossip model uses measured delays. The packet-level protocol must produce similar ones.
#[test]
#[ignore = "slow"]
fn all_gossip_models_have_similar_delays() {
    let mut summary = Vec::new();
    for fidelity in [None, Some(Fidelity::Packets), Some(Fidelity::Quick)] {
        let all: Vec<[i64; 2]> = (0..20).map(|seed| gossip_delays(seed, fidelity)).collect();
        let quantiles = |index: usize| {
            let mut times: Vec<i64> = all.iter().map(|times| times[index]).collect();
            times.sort_unstable();
            [times[0], times[10], times[19]]
        };
        summary.push((fidelity, quantiles(0), quantiles(1)));
    }
    let (_, spread, detection) = summary[0];
    for (_, protocol_spread, protocol_detection) in &summary[1..] {
        let near = |a: i64, b: i64, tolerance: i64| (a - b).abs() <= tolerance;
        assert!(
            near(protocol_spread[1], spread[1], 150) && near(protocol_detection[1], detection[1], 1_000),
            "{summary:?}"
        );
        assert!(
            near(protocol_detection[0], detection[0], 1_500) && near(protocol_detection[2], detection[2], 2_000),
            "{summary:?}"
        );
    }
}
