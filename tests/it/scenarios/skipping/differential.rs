//! A run with skipping equals the run that simulates every heartbeat, to the nanosecond.

use crate::support::{bundled_scenarios, cases, compiled, sample};
use std::collections::BTreeMap;
use swarmlab::internals::engine::{Duration, Seed, Stream, Time};
use swarmlab::internals::net::HostId;
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Session;
use swarmlab::internals::swarm::world::event::Event;
use swarmlab::internals::swarm::world::{World, WorldConfig};

const SETTINGS: [&str; 2] = ["heartbeats skip", "heartbeats all"];

/// Every record with its time and its notable cause, and then Raft's timers and messages at the end.
fn history(world: &World) -> Vec<String> {
    let (mut numbers, event_id) = (BTreeMap::new(), compiled(r"EventId\(\d+\)"));
    let mut lines = Vec::new();
    for (number, record) in world.env.trace.iter().enumerate() {
        let causes = [record.cause, record.landmark].map(|cause| numbers.get(&cause).copied());
        numbers.entry(record.event).or_insert(number);
        let line = format!("{} {:?} because of {causes:?}", record.at.nanos(), record.what);
        lines.push(event_id.replace_all(&line, "").replace(SETTINGS[0], SETTINGS[1]));
    }
    let world = world.awake();
    for host in world.hosts() {
        let raft = host.manager.as_ref().map(|manager| &manager.raft);
        let timers =
            raft.map(|raft| (raft.election_elapsed(), raft.progress().map(|it| it.recent_active).collect::<Vec<_>>()));
        lines.push(format!("{} {timers:?} keys {}", host.name, host.keys()));
    }
    let ticks = world.env.kernel.waiting(|event| if let Event::Tick(host, _) = event { Some(*host) } else { None });
    lines.extend(ticks.iter().map(|(at, host)| format!("{host:?} ticks at {}", at.nanos())));
    lines
}

/// The first line that differs, with some before it.
fn difference([skipping, reference]: &[Vec<String>; 2]) -> Option<String> {
    let index = (0..skipping.len().max(reference.len())).find(|&index| skipping.get(index) != reference.get(index))?;
    let before = skipping[index.saturating_sub(5)..index].join("\n");
    Some(format!("{before}\nskipping:  {:?}\nreference: {:?}", skipping.get(index), reference.get(index)))
}

/// Returns the number of events in each run.
fn assert_same(name: &str, plan: &Scenario, seed: Option<u64>) -> [u64; 2] {
    let runs = SETTINGS.map(|setting| {
        let mut plan = plan.clone();
        plan.setup.push(setting.into());
        plan.run(&RunOptions { seed, ..RunOptions::default() })
    });
    let results = runs.each_ref().map(|run| {
        let mut lines = history(run.session.world());
        // Leave out the output of the setting.
        let setting = run.printed.iter().find(|printed| printed.chunk.text.contains(" heartbeats are ")).unwrap().step;
        let printed = run.printed.iter().filter(|printed| printed.step != setting);
        lines.extend(printed.map(|printed| format!("{} {} {:?}", printed.at.nanos(), printed.step, printed.chunk)));
        lines.push(format!("{:?} {:?} {:?} {:?}", run.judgements, run.measured, run.outputs, run.broken));
        lines.push(format!("{:?}", run.observations));
        // `look` prints the number of events.
        let counts = compiled(r"\d+ events( processed, \d+ pending)?");
        lines.iter().map(|line| counts.replace(line, "N events").into_owned()).collect()
    });
    if let Some(difference) = difference(&results) {
        panic!("{name}, seed {seed:?}:\n{difference}");
    }
    runs.map(|run| run.session.moment().event)
}

#[test]
#[ignore = "slow"]
fn bundled_scenarios_run_the_same() {
    let mut totals = [0, 0];
    for (path, plan) in sample(bundled_scenarios(), 6) {
        let events = assert_same(&path.display().to_string(), &plan, None);
        totals = [totals[0] + events[0], totals[1] + events[1]];
    }
    assert!(totals[0] < totals[1], "{totals:?}");
}

#[test]
#[ignore = "slow"]
fn chaos_runs_the_same() {
    let text = r#"
        format = 1
        name = "chaos"
        duration = "12m"
        [cluster]
        managers = 3
        workers = 2
        [chaos]
        from = "20s"
        until = "11m"
        every = "45s"
        lasts = "15s"
        at_most = 2
        faults = ["kill", "kill daemon", "stop daemon", "pause", "partition", "cut", "link", "disk", "disk full", "disk exhausted",
                  "flap", "crash", "clock", "block"]
        [[step]]
        at = "0s"
        run = "docker service create --name web --replicas 3 --detach nginx"
        [[step]]
        at = "11m50s"
        run = "docker node ls; docker service ps web; look raft; why"
        [[expect]]
        from = "11m"
        within = "1m"
        eventually = 'raft.quorum && time > 670.0'
    "#;
    let plan = Scenario::parse_with("chaos.toml", text, &[], &|_| Err(String::new()))
        .unwrap_or_else(|it| panic!("{}", it.render()));
    for seed in 1..=u64::from(cases(4)) {
        let [skipping, reference] = assert_same("chaos", &plan, Some(seed));
        assert!(skipping < reference, "seed {seed} skipped nothing");
    }
}

/// What chaos lacks: changes of membership, certificates and settings. `A` and `B` stand for hosts.
const COMMANDS: [&str; 24] = [
    "docker node promote A",
    "docker node demote A",
    "docker node rm --force A",
    "docker swarm ca --rotate --detach",
    "docker swarm update --dispatcher-heartbeat 2s",
    "docker swarm update --dispatcher-heartbeat 9s",
    "docker swarm update --autolock=true >/dev/null; docker swarm update --autolock=false",
    "docker swarm update --cert-expiry 1h",
    "docker swarm init --force-new-cluster",
    "docker service update --detach --force web",
    "docker service logs web",
    "look raft; why A",
    "kill A; wait 30s; boot A",
    "kill A daemon; wait 2s; boot A",
    "pause A; wait 3s; resume A; wait 40s; kill A; wait 20s; boot A",
    "pause A; wait 25s; resume A",
    "link A B latency=100ms jitter=0s",
    "link A B latency=0s jitter=0s",
    "cut A -> B; wait 12s; heal",
    "block A 2377; wait 20s; unblock A",
    "clock A drift=5000ppm; wait 30s; clock A drift=0ppm",
    "clock A +10m",
    "disk A exhausted; docker service scale --detach web=2; wait 5s; disk A ok",
    "wait until time > 500.05 for up to 1m; date +%s.%N",
];

/// Types random commands, after random waits or while a heartbeat is in flight.
fn random_session(seed: u64, setting: &str, prepare: fn(&mut Session)) -> Vec<String> {
    let mut random = Seed(seed).stream("test", &());
    let mut config = WorldConfig::swarm(seed, [1, 3, 3][random.below(3) as usize], 2);
    // With long delays, many commands find a heartbeat on its way.
    config.link.latency = Duration::from_micros([500, 150_000][random.below(2) as usize]);
    let mut session = Session::new(&config);
    prepare(&mut session);
    let name = |random: &mut Stream| config.hosts[random.below(config.hosts.len() as u64) as usize].name.clone();
    let mut line = format!("{setting}\ndocker service create --name web --replicas 3 --detach nginx");
    let mut output = Vec::new();
    for _ in 0..12 {
        let terminal = session.open(HostId(0), None);
        session.type_lines(terminal, &line).unwrap();
        // A cycle of heartbeat periods takes about eleven minutes.
        let longest = Duration::from_secs([20, 90, 90, 90, 90, 90, 90, 1_500][random.below(8) as usize]);
        session.run(session.world().now() + random.between(Duration::ZERO, longest), |_| true);
        output.push(terminal);
        let (a, mut b) = (name(&mut random), name(&mut random));
        while a == b {
            b = name(&mut random);
        }
        line = COMMANDS[random.below(COMMANDS.len() as u64) as usize].replace('A', &a).replace('B', &b);
    }
    let mut lines = history(session.world());
    lines.extend(output[1..].iter().map(|terminal| format!("{:?}", session.take_output(*terminal))));
    lines.push(format!("{:?}", session.broken()));
    lines
}

#[test]
#[ignore = "slow"]
fn random_commands_run_the_same() {
    for seed in 1..=u64::from(cases(6)) {
        if let Some(difference) = difference(&SETTINGS.map(|setting| random_session(seed, setting, |_| {}))) {
            panic!("seed {seed}:\n{difference}");
        }
    }
}

fn scripted(setting: &str, script: &str, prepare: fn(&mut Session)) -> Vec<String> {
    let mut session = Session::new(&WorldConfig::swarm(1, 3, 2));
    prepare(&mut session);
    let terminal = session.open(HostId(0), None);
    session.type_lines(terminal, &format!("{setting}\n{script}")).unwrap();
    session.run_terminal(terminal, Time::ZERO + Duration::from_hours(100));
    assert!(session.is_idle(terminal));
    history(session.world())
}

#[test]
fn a_fault_after_many_cycles_and_at_the_instant_of_a_tick_runs_the_same() {
    // A manager that resumes ticks at once, and so again at the very end of each `wait`.
    let script = "wait 1m; pause m1; wait 2s; resume m1; wait 35m; kill w1; wait 30s; kill m1; wait 1m";
    assert_eq!(difference(&SETTINGS.map(|setting| scripted(setting, script, |_| {}))), None);
}

#[test]
#[cfg(feature = "mutants")]
fn the_comparison_finds_a_missing_wake() {
    let script = "wait 1m; block w1 2377 out; wait 1m";
    assert_eq!(difference(&SETTINGS.map(|setting| scripted(setting, script, |_| {}))), None);
    assert!(difference(&SETTINGS.map(|setting| scripted(setting, script, Session::sleep_through_faults))).is_some());
}
