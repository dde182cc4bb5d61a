//! What clients notice of faults, and who notices what else: the failure matrix of networking.md §8, and the faults of the
//! recordings dataplane/03 and 06 under the same load at the same times.
//!
//! Four clients each time: MESH from outside to m1, MESHF from outside to w3 (the host that the faults are about), VIP from a
//! container on w2 to the service's virtual address, VIPF the same from a container on w3.
//!
//! | fault of §8 | row of the matrix, or elsewhere |
//! | --- | --- |
//! | node killed, daemon stopped, killed, standing still | the rows of that name |
//! | 4789, 7946, 2377 blocked | the rows of that name; `recorded_faults_cost_what_was_measured` |
//! | partition | `w3 alone`, `two and two` |
//! | quorum lost, leader changes | the rows of that name |
//! | addresses used up | `acceptance::network::a_small_subnet_is_used_up` |
//! | a published port that a host's own program has | `acceptance::network::a_port_that_a_host_has_is_taken_from_it` |
//! | only UDP or only TCP 7946, loss, latency on gossip | `swarm::networkdb::gossip::tests::recorded` (a world's stand-in knows none of it) |
//!
//! Not modelled: a subnet that overlaps the hosts' own network, flushed firewall chains.

use crate::support::lab::Lab;
use crate::support::settings;
use std::fmt::Write;
use std::net::Ipv4Addr;
use swarmlab::engine::{Duration, Time};
use swarmlab::net::HostId;
use swarmlab::observe::reach::resolve;
use swarmlab::swarm::network::gossip::plane::Fidelity;
use swarmlab::swarm::network::path::Place;
use swarmlab::swarm::network::record::Endpoint;
use swarmlab::swarm::object::{NodeState, TaskState};
use swarmlab::swarm::world::event::ClientId;
use swarmlab::swarm::world::load::{Clients, Load};
use swarmlab::swarm::world::{DataCentre, Fault, World};

const PROBES: [&str; 4] = ["MESH", "MESHF", "VIP", "VIPF"];

fn millis(millis: i64) -> Duration {
    Duration::from_millis(millis)
}

fn host(world: &World, name: &str) -> HostId {
    world.host_named(name).expect("it is there")
}

/// From where to where each of the four goes.
fn probes(world: &World) -> [(Place, (Ipv4Addr, u16)); 4] {
    let at = |name: &str| world.host(host(world, name));
    let client = |name: &str| {
        let mut own = at(name).engine.containers.values();
        let found = own.find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "cli"));
        Place::Container(Endpoint::new(at(name).id, found.expect("a client runs there").id))
    };
    let balancers = at("w2").network.networks().filter(|known| !known.network.spec.ingress);
    let vip = balancers.flat_map(|known| known.balancers()).find(|balancer| &*balancer.name == "svc");
    let vip = vip.and_then(|balancer| balancer.vip).expect("the service has an address");
    [
        (Place::Outside, (at("m1").addr, 8040)),
        (Place::Outside, (at("w3").addr, 8040)),
        (client("w2"), (vip, 80)),
        (client("w3"), (vip, 80)),
    ]
}

/// Four tasks, and clients on every node; one of the four on each of m1, w1, w2 and w3, or none on w3.
fn prepared(managers: usize, everywhere: bool) -> World {
    let mut lab = Lab::swarm(3, managers, 3);
    lab.run("m1", "docker network create -d overlay app");
    let rule = |name: &str| format!("--constraint node.hostname!={name}");
    let mut rules: Vec<String> = (2..=managers).map(|number| rule(&format!("m{number}"))).collect();
    rules.extend((!everywhere).then(|| rule("w3")));
    let rules = rules.join(" ");
    lab.run("m1", &format!("docker service create -d --name svc --replicas 4 {rules} --network app -p 8040:80 nginx"));
    lab.run("m1", "docker service create -d --name cli --mode global --network app nginx");
    lab.pass(Duration::from_secs(20));
    lab.session.world().clone()
}

fn pass(world: &mut World, until: Time) {
    while !world.run_until(until) {
        assert_eq!(world.violation(), None);
        world.take_told();
    }
}

fn clients(world: &mut World, number: usize, every: i64, count: u64) {
    let (from, to) = probes(world)[number];
    let clients = Clients { from, to, every: millis(every), count, patience: millis(2_400) };
    world.load(clients, ClientId(1_000 + u32::try_from(number).expect("there are four")));
}

fn loads(world: &World) -> Vec<Load> {
    world.env.asking.loads.values().cloned().collect()
}

/// `59/90 timeout +0.0..+29.0`
fn told(load: &Load, fault: Time) -> String {
    let mut text = format!("{}/{}", load.failed(), load.failed() + load.served());
    for gap in load.gaps() {
        let kinds: Vec<&str> = gap.kinds.keys().copied().collect();
        let at = |time: Time| (time - fault).as_millis() as f64 / 1_000.0;
        let _ = write!(text, " {} {:+.1}..{:+.1}", kinds.join(","), at(gap.first), at(gap.last));
    }
    text
}

/// When something was first so; none: never.
type When = Option<Duration>;

/// What was seen of one fault.
#[derive(Default)]
struct Seen {
    probes: Vec<String>,
    /// What a container on w3 learns of the service's name, a second after the fault.
    name: String,
    /// m1 sends nothing to w3 any more.
    forgotten: When,
    /// w3 has lost somebody else's tasks.
    forgets: When,
    /// Its manager says that w3 is down.
    down: When,
    /// Four tasks run beside that on w3.
    replaced: When,
    /// Since it was mended: w3 is ready, and m1 sends it requests or would.
    ready: When,
    known: When,
}

/// How many nodes' containers a node sends requests for the service to, itself left out.
fn others(world: &World, name: &str) -> usize {
    let own = world.host(host(world, name));
    let Some(known) = own.network.networks().find(|known| &**known.network.name() == "app") else { return 0 };
    let mut hosts: Vec<HostId> = known.served().map(|(end, _)| end.host).filter(|host| *host != own.id).collect();
    hosts.dedup();
    hosts.len()
}

fn knows(world: &World, name: &str, other: &str) -> bool {
    let other = host(world, other);
    let mut networks = world.host(host(world, name)).network.networks();
    networks.any(|known| known.served().any(|(end, _)| end.host == other))
}

/// A fault that holds for 60 s, and half a minute more.
fn lived(mut world: World, faults: Vec<Fault>, mend: Vec<Fault>) -> Seen {
    const HOLDS: i64 = 60;
    let begun = world.now();
    for number in 0..4 {
        clients(&mut world, number, 500, 2 * HOLDS as u64);
    }
    for fault in faults {
        world.fault(fault, "the fault").expect("it can be injected");
    }
    let (known, mut seen) = (others(&world, "w3"), Seen::default());
    let since = |when: &mut When, now: Duration, is: bool| {
        if is && when.is_none() {
            *when = Some(now);
        }
    };
    for step in 1..=HOLDS * 10 {
        pass(&mut world, begun + millis(step * 100));
        let now = millis(step * 100);
        if step == 10 {
            let client = format!("cli.{}", world.host(host(&world, "w3")).disk.node.as_ref().expect("a node").id);
            seen.name = resolve(&world, &client, "svc").map_or_else(|_| "-".into(), |name| name.to_string());
        }
        since(&mut seen.forgotten, now, !knows(&world, "m1", "w3"));
        since(&mut seen.forgets, now, others(&world, "w3") < known);
        let leader = world.hosts().iter().find_map(|host| host.manager.as_ref().filter(|manager| manager.leads()));
        let Some(state) = leader.map(|manager| &manager.state) else { continue };
        let w3 = state.nodes.values().find(|node| node.host == host(&world, "w3")).expect("it is known");
        since(&mut seen.down, now, w3.status.state == NodeState::Down);
        let runs = state.tasks.values().filter(|task| {
            &*task.service_name == "svc" && task.status.state == TaskState::Running && task.node != Some(w3.key)
        });
        since(&mut seen.replaced, now, runs.count() >= 4);
    }
    let mended = world.now();
    let any = !mend.is_empty();
    for fault in mend {
        world.fault(fault, "it is mended").expect("there is something to mend");
    }
    for step in 1..=300 {
        pass(&mut world, mended + millis(step * 100));
        let leader = world.hosts().iter().find_map(|host| host.manager.as_ref().filter(|manager| manager.leads()));
        let w3 = host(&world, "w3");
        let node = leader.and_then(|manager| manager.state.nodes.values().find(|node| node.host == w3));
        let ready = node.is_some_and(|node| node.status.state == NodeState::Ready);
        since(&mut seen.ready, millis(step * 100), any && seen.down.is_some() && ready);
        since(&mut seen.known, millis(step * 100), any && seen.forgotten.is_some() && knows(&world, "m1", "w3"));
    }
    seen.probes = loads(&world).iter().map(|load| told(load, begun)).collect();
    seen
}

/// What a row is called, where it happens, the faults, and how they are mended.
type Row<'a> = (&'static str, &'a World, (Vec<Fault>, Vec<Fault>));

/// Each fault times each observation. Beside the picture stands what protocols promise, with the times that were measured.
#[test]
fn the_failure_matrix() {
    let (one, three) = (prepared(1, true), prepared(3, true));
    let [m1, w1, w2, w3] = ["m1", "w1", "w2", "w3"].map(|name| host(&one, name));
    let block = |port| (vec![Fault::Block { host: w3, port }], vec![Fault::Unblock(Some(w3))]);
    let far = |name: &str| host(&three, name);
    let rows: Vec<Row<'_>> = vec![
        ("nothing", &one, (vec![], vec![])),
        ("w3 without power", &one, (vec![Fault::PowerCut(w3)], vec![Fault::Boot(w3)])),
        ("its daemon stopped", &one, (vec![Fault::StopDaemon(w3)], vec![Fault::Boot(w3)])),
        ("its daemon killed", &one, (vec![Fault::KillDaemon(w3)], vec![Fault::Boot(w3)])),
        ("its daemon stands still", &one, (vec![Fault::Pause(w3)], vec![Fault::Resume(w3)])),
        ("4789 blocked", &one, block(4789)),
        ("7946 blocked", &one, block(7946)),
        ("2377 blocked", &one, (vec![Fault::BlockOut { host: w3, port: 2377 }], vec![Fault::Unblock(Some(w3))])),
        ("w3 alone", &one, (vec![Fault::Partition(vec![vec![m1, w1, w2], vec![w3]])], vec![Fault::Heal])),
        ("two and two", &one, (vec![Fault::Partition(vec![vec![m1, w1], vec![w2, w3]])], vec![Fault::Heal])),
        (
            "quorum lost",
            &three,
            (vec![Fault::KillDaemon(far("m2")), Fault::KillDaemon(far("m3"))], vec![Fault::Boot(far("m2"))]),
        ),
        ("leader killed", &three, (vec![Fault::KillDaemon(far("m1"))], vec![Fault::Boot(far("m1"))])),
    ];
    let mut told = String::new();
    let mut all = Vec::new();
    for (name, world, (faults, mend)) in rows {
        let seen = lived(world.clone(), faults, mend);
        let _ = writeln!(told, "{name}");
        for (probe, met) in PROBES.iter().zip(&seen.probes) {
            let _ = writeln!(told, "  {probe:<6} {met}");
        }
        let when =
            |when: When| when.map_or_else(|| "never".into(), |when| format!("{:+.1}", when.as_millis() as f64 / 1e3));
        let _ = writeln!(told, "  a name asked on w3: {}", seen.name);
        let (gone, goes) = (when(seen.forgotten), when(seen.forgets));
        let _ = writeln!(told, "  m1 has forgotten w3: {gone}; w3 has forgotten somebody: {goes}");
        let (down, new) = (when(seen.down), when(seen.replaced));
        let _ = writeln!(told, "  w3 is down: {down}; four tasks run elsewhere: {new}");
        let (ready, back) = (when(seen.ready), when(seen.known));
        let _ = writeln!(told, "  after the mending it is ready: {ready}; known to m1: {back}\n");
        all.push((name, seen));
    }
    settings().bind(|| insta::assert_snapshot!("network_failure_matrix", told));
    let of = |name: &str| &all.iter().find(|(row, _)| *row == name).expect("it is a row").1;
    let between = |when: When, least: i64, most: i64| {
        assert!(when.is_some_and(|when| (millis(least)..=millis(most)).contains(&when)), "{when:?} in {least}..{most}");
    };
    // Whoever says nothing any more is missed by gossip after 6 s or so, and by managers 10 to 16 s after the fault.
    for row in ["w3 without power", "its daemon killed", "its daemon stands still", "w3 alone"] {
        between(of(row).forgotten, 5_000, 7_100);
        between(of(row).down, 10_000, 16_500);
    }
    // A farewell is heard at once by the one and not by the other.
    between(of("its daemon stopped").forgotten, 0, 10_700);
    between(of("its daemon stopped").down, 10_000, 16_500);
    between(of("7946 blocked").forgotten, 5_000, 7_100);
    between(of("7946 blocked").known, 1_000, 12_000);
    between(of("7946 blocked").forgets, 20_000, 30_000);
    between(of("2377 blocked").down, 10_000, 16_500);
    between(of("2377 blocked").ready, 0, 9_000);
    // Nothing but packets knows of this one.
    let data = of("4789 blocked");
    assert_eq!((data.forgotten, data.forgets, data.down), (None, None, None));
    for quiet in ["7946 blocked", "2377 blocked", "its daemon killed"] {
        let failed = |probe: &&String| !probe.starts_with("0/");
        let ours = &of(quiet).probes[..3];
        assert_eq!(ours.iter().filter(failed).count(), 0, "{quiet}: {ours:?}");
    }
}

/// Lets a recorded fault happen anew: when each of the four probes began, how often and how many times it asked, and the faults,
/// all in milliseconds of the recording.
fn replayed(
    mut world: World,
    probes: [i64; 4],
    every: i64,
    count: u64,
    faults: Vec<(i64, Fault)>,
) -> Vec<(Load, Time)> {
    let mut steps: Vec<(i64, Result<usize, Fault>)> = probes.iter().enumerate().map(|(n, at)| (*at, Ok(n))).collect();
    steps.extend(faults.into_iter().map(|(at, fault)| (at, Err(fault))));
    steps.sort_by_key(|(at, _)| *at);
    let (first, begun) = (steps[0].0, world.now());
    let mut hit = None;
    for (at, step) in steps {
        pass(&mut world, begun + millis(at - first));
        match step {
            Ok(number) => clients(&mut world, number, every, count),
            Err(fault) => {
                hit.get_or_insert(world.now());
                world.fault(fault, "recorded").expect("it can be injected");
            }
        }
    }
    let rest = millis(every * i64::try_from(count).expect("few") + 5_000);
    let end = world.now() + rest;
    pass(&mut world, end);
    loads(&world).into_iter().map(|load| (load, hit.expect("there was a fault"))).collect()
}

/// Recordings dataplane/03 and 06: failed requests of how many, as counted there.
#[test]
fn recorded_faults_cost_what_was_measured() {
    let (without, with) = (prepared(1, false), prepared(1, true));
    let w3 = host(&with, "w3");
    let unblock = || Fault::Unblock(Some(w3));
    let counts = |met: &[(Load, Time)]| -> Vec<(u64, u64)> {
        met.iter().map(|(load, _)| (load.failed(), load.failed() + load.served())).collect()
    };
    // 2377 at worker3, from 72.242 to 117.266: nobody notices, until its own client is replaced after the mending.
    let faults = vec![(72_242, Fault::BlockOut { host: w3, port: 2377 }), (117_266, unblock())];
    let met = replayed(with.clone(), [67_246, 67_249, 68_516, 70_403], 500, 164, faults);
    assert_eq!(counts(&met)[..3], [(0, 164), (0, 164), (0, 164)]);
    let (load, hit) = &met[3];
    assert_eq!(load.gaps().len(), 1, "{:?}", load.gaps());
    assert!(load.gaps()[0].first > *hit + millis(45_000), "{:?}", load.gaps());
    // 4789 there, where no task was: all that was sent during the cut, but for the last attempt's second packet. (The rule was taken
    // away at 198.025 by a command that took its time: a packet of 198.116 was still lost, one of 198.532 not.)
    let faults = vec![(168_019, Fault::Block { host: w3, port: 4789 }), (198_200, unblock())];
    let met = replayed(without.clone(), [163_020, 163_032, 164_257, 165_606], 500, 90, faults);
    assert_eq!(counts(&met), [(0, 90), (59, 90), (0, 90), (59, 90)]);
    for (load, _) in [&met[1], &met[3]] {
        assert!(load.gaps().len() == 1 && load.gaps()[0].kinds.keys().eq([&"timeout"]), "{:?}", load.gaps());
    }
    // 7946 there: what each side knows is still true.
    let faults = vec![(221_741, Fault::Block { host: w3, port: 7946 }), (271_757, unblock())];
    let met = replayed(without, [216_753, 216_759, 217_967, 219_325], 500, 174, faults);
    assert_eq!(counts(&met), [(0, 174); 4]);
    // Its link down, with one of four tasks behind it: every fourth connection, until gossip has missed it.
    let link = |down| ["m1", "w1", "w2"].map(|other| Fault::LinkDown { a: host(&with, other), b: w3, down });
    let down = link(true).into_iter().map(|fault| (50_939, fault));
    let up = link(false).into_iter().map(|fault| (77_298, fault));
    let met = replayed(with.clone(), [45_760, 45_761, 46_913, 46_914], 333, 90, down.chain(up).collect());
    for place in [0, 2] {
        let (load, hit) = &met[place];
        assert!((3..=4).contains(&load.failed()) && load.failed() + load.served() == 90, "{:?}", load.gaps());
        assert!(load.gaps().iter().all(|gap| gap.kinds.keys().eq([&"timeout"]) && gap.last < *hit + millis(5_000)));
    }
    // Its daemon killed: frozen rules and living containers answer (networking.md §8.1).
    let met = replayed(with.clone(), [0, 1, 2, 3], 500, 110, vec![(5_000, Fault::KillDaemon(w3))]);
    assert_eq!(counts(&met), [(0, 110); 4]);
    // A task's program is killed: at most one connection finds the door shut (networking.md §8.1).
    let mut own = with.host(host(&with, "w1")).engine.containers.values();
    let victim = own.find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "svc"));
    let crash = Fault::Crash { host: host(&with, "w1"), container: victim.expect("one is there").id, code: 137 };
    let met = replayed(with.clone(), [0, 1, 2, 3], 250, 60, vec![(5_000, crash)]);
    for (load, _) in &met {
        assert!(load.failed() <= 1 && load.gaps().iter().all(|gap| gap.kinds.keys().eq([&"refused"])), "{load:?}");
    }
}

/// Measured on a real swarm: of three managers two are killed; one task ends later and is never replaced. One refused connection each.
#[test]
fn without_a_quorum_a_crash_costs_no_more() {
    let world = prepared(3, true);
    let killed = ["m2", "m3"].map(|name| (5_000, Fault::KillDaemon(host(&world, name))));
    let mut own = world.host(host(&world, "w1")).engine.containers.values();
    let victim = own.find(|c| c.runs() && c.task().is_some_and(|task| &*task.service_name == "svc"));
    let crash = Fault::Crash { host: host(&world, "w1"), container: victim.expect("one is there").id, code: 137 };
    let faults = killed.into_iter().chain([(35_000, crash)]).collect();
    for (load, hit) in replayed(world, [0, 1, 2, 3], 500, 96, faults) {
        assert!(load.failed() <= 1, "{:?}", load.gaps());
        assert!(load.gaps().iter().all(|gap| gap.first > hit + millis(29_000) && gap.kinds.keys().eq([&"refused"])));
    }
}

/// How long news takes from the first node to the last, and how long it takes until everybody has missed a dead one, in milliseconds.
fn gossiped(seed: u64, fidelity: Option<Fidelity>) -> [i64; 2] {
    let mut centre = DataCentre::swarm(seed, 1, 5);
    centre.settings.gossip = fidelity;
    let mut lab = Lab::of(centre);
    lab.run("m1", "docker service create -d --name web --replicas 1 --constraint node.hostname==w1 -p 8010:80 nginx");
    lab.pass(Duration::from_secs(40));
    let mut world = lab.session.world().clone();
    let names = ["m1", "w2", "w3", "w4", "w5"];
    let backends = |world: &World, name: &str| {
        let known = world.host(host(world, name)).network.ingress();
        known.map_or(0, |known| known.served().count())
    };
    let until = |world: &mut World, wanted: &dyn Fn(&World) -> bool| {
        let begun = world.now();
        while !wanted(world) {
            let next = world.now() + millis(20);
            pass(world, next);
            assert!(world.now() - begun < Duration::from_secs(60), "seed {seed}, {fidelity:?}: it does not get round");
        }
        (world.now() - begun).as_millis()
    };
    assert!(names.iter().all(|name| backends(&world, name) == 1), "seed {seed}, {fidelity:?}");
    // A crash takes its records back a moment later.
    let w1 = host(&world, "w1");
    let container = world.host(w1).engine.containers.values().find(|c| c.runs()).expect("it runs").id;
    world.fault(Fault::Crash { host: w1, container, code: 1 }, "crash").expect("it runs");
    until(&mut world, &|world| names.iter().any(|name| backends(world, name) == 0));
    let news = until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 0));
    until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 1));
    world.fault(Fault::KillDaemon(w1), "kill").expect("it runs");
    let missed = until(&mut world, &|world| names.iter().all(|name| backends(world, name) == 0));
    [news, missed]
}

/// The stand-in for gossip hands news over after times that were measured; the protocol itself takes the same.
#[test]
fn packets_and_measured_times_agree() {
    let mut told = Vec::new();
    for fidelity in [None, Some(Fidelity::Packets), Some(Fidelity::Quick)] {
        let all: Vec<[i64; 2]> = (0..20).map(|seed| gossiped(seed, fidelity)).collect();
        let quantiles = |what: usize| {
            let mut times: Vec<i64> = all.iter().map(|times| times[what]).collect();
            times.sort_unstable();
            [times[0], times[10], times[19]]
        };
        told.push((fidelity, quantiles(0), quantiles(1)));
    }
    let (_, news, missed) = told[0];
    for (_, own_news, own_missed) in &told[1..] {
        let near = |a: i64, b: i64, most: i64| (a - b).abs() <= most;
        assert!(near(own_news[1], news[1], 150) && near(own_missed[1], missed[1], 1_000), "{told:?}");
        assert!(near(own_missed[0], missed[0], 1_500) && near(own_missed[2], missed[2], 2_000), "{told:?}");
    }
}
