//! Property test: in random sessions, every chain ends at a command or a fault, and every fault that is blamed was active.
//!
//! The ground truth is sampled from the world each second, independently of the trace that `why` reads.

use super::pattern::{fact, find};
use crate::support::full_run;
use proptest::prelude::*;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::net::HostId;
use swarmlab::internals::observe::why::{Explanation, Fact, SchedulingDetails};
use swarmlab::internals::session::{Session, TerminalId};
use swarmlab::internals::swarm::world::{DaemonState, WorldConfig};

/// How long a fault may precede its effect, in seconds. A node is marked Down after 16 s, and a new leader waits up to
/// three times as long.
const MAX_DETECTION_SECONDS: f64 = 50.0;

/// A sample of the cluster's actual state.
struct ActualState {
    at: f64,
    /// Hosts that are powered off, paused or without a daemon.
    inactive_hosts: Vec<String>,
    /// One-way links that are down.
    cuts: Vec<(String, String)>,
}

fn sample_state(session: &Session) -> ActualState {
    let world = session.world();
    let name = |host: HostId| world.env.name(host).to_string();
    let inactive = world.hosts().iter().filter(|host| host.daemon != DaemonState::Running || host.is_paused());
    ActualState {
        at: world.now().nanos() as f64 / 1e9,
        inactive_hosts: inactive.map(|host| host.name.to_string()).collect(),
        cuts: world.env.net.cuts().into_iter().map(|(from, to)| (name(from), name(to))).collect(),
    }
}

/// Command templates. `H` is a host, `O` another host and `S` a service.
const LINES: [&str; 40] = [
    "kill H",
    "kill H",
    "boot H",
    "boot H",
    "boot O",
    "kill H daemon",
    "stop H daemon",
    "pause H",
    "resume H",
    "partition H | O",
    "partition m3 w1 | m1 m2 w2",
    "partition m1 | m2 m3 w1",
    "heal",
    "heal",
    "heal H",
    "cut H -> O",
    "link H O flap=5s",
    "link H O flap=off",
    "docker node update --availability drain H",
    "docker node update --availability active H",
    "docker node update --availability pause H",
    "docker node promote H",
    "docker node demote H",
    "docker node update --label-add zone=east H",
    "docker node update --label-rm zone H",
    "docker service create -d --name a --replicas 3 nginx",
    "docker service create -d --name b --mode global nginx",
    "docker service create -d --name c --replicas 2 --constraint node.labels.zone==east nginx",
    "docker service create -d --name d --mode replicated-job --replicas 2 --restart-max-attempts 1 bad:1",
    "docker service create -d --name a --replicas 2 --reserve-cpu 3 nginx",
    "docker service scale -d S=5",
    "docker service scale -d S=1",
    "docker service update -d --image redis:7 S",
    "docker service update -d --image bad:1 S",
    "docker service rollback -d S",
    "docker service rm S",
    "docker service update -d --force S",
    "crash S.1",
    "registry down",
    "registry up",
];
const HOSTS: [&str; 5] = ["m1", "m2", "m3", "w1", "w2"];
const SERVICES: [&str; 4] = ["a", "b", "c", "d"];

fn line() -> impl Strategy<Value = (String, i64)> {
    let (hosts, services) =
        (prop::sample::subsequence(HOSTS.to_vec(), 2).prop_shuffle(), prop::sample::select(SERVICES.to_vec()));
    (prop::sample::select(LINES.to_vec()), hosts, services, 2..35i64).prop_map(|(line, hosts, service, wait)| {
        let words = line.split(' ').map(|word| match word {
            "H" => hosts[0].to_owned(),
            "O" => hosts[1].to_owned(),
            word if word.starts_with('S') => word.replacen('S', service, 1),
            word => word.to_owned(),
        });
        (words.collect::<Vec<_>>().join(" "), wait)
    })
}

/// Whether the fault was active shortly before the effect, on a host that the effect involves.
fn was_active(fault: &str, effect: &Fact, at: f64, samples: &[ActualState]) -> bool {
    let words: Vec<&str> = fault.split_whitespace().collect();
    let involved: Vec<&str> = HOSTS.into_iter().filter(|host| involves(effect, host)).collect();
    let mut recent = samples.iter().filter(|state| state.at <= at + 1.0 && state.at >= at - MAX_DETECTION_SECONDS);
    match words[0] {
        "kill" | "stop" | "pause" if HOSTS.contains(&words[1]) => {
            recent.any(|state| state.inactive_hosts.iter().any(|host| host == words[1]))
        }
        "partition" | "cut" | "link" => recent.any(|state| {
            let touches = |host: &str| involved.is_empty() || involved.contains(&host);
            state.cuts.iter().any(|(from, to)| touches(from) || touches(to))
        }),
        _ => true,
    }
}

fn check(subject: &str, explanation: &Explanation, samples: &[ActualState]) -> Result<(), TestCaseError> {
    for line in explanation.to_string().lines() {
        let can_break = !line.contains('`') && line.trim().contains(' ');
        prop_assert!(!can_break || line.chars().count() <= 80, "too wide: {line}");
    }
    let seconds = |link: &Fact| link.at.expect("a link has a time").nanos() as f64 / 1e9;
    let root = fact!(command).or(fact!(fault)).or(fact!(repair)).or(fact!(node_joined));
    let links: Vec<Fact> = explanation.facts().into_iter().filter(|line| line.kind == "link").collect();
    for (index, effect) in links.iter().enumerate() {
        let Some(cause) = links.get(index + 1).filter(|next| find(next, "because").is_some()) else {
            prop_assert!(
                root.matches(&links[index..]) || seconds(effect) < 0.0,
                "why {subject}: a chain ends at {effect:?}:\n{explanation}"
            );
            continue;
        };
        prop_assert!(cause.at <= effect.at, "why {subject}: a cause is later than its effect:\n{explanation}");
        if let Some(fault) = find(cause, "fault") {
            let fault = &fault.arguments[0].1;
            prop_assert!(
                was_active(fault, effect, seconds(effect), samples),
                "why {subject}: `{fault}` did not cause {effect:?}:\n{explanation}"
            );
        }
    }
    Ok(())
}

/// Whether a host is an argument of the fact or of one of its parts.
fn involves(fact: &Fact, host: &str) -> bool {
    fact.arguments.iter().any(|(_, value)| value == host) || fact.parts.iter().any(|part| involves(part, host))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(if full_run() { 24 } else { 4 }))]

    #[test]
    #[ignore = "slow"]
    fn every_named_cause_was_active(seed in 0..1000u64, script in prop::collection::vec(line(), 4..14)) {
        let mut session = Session::new(&WorldConfig::swarm(seed, 3, 2));
        let terminal = session.open(HostId(0), None);
        let setup = "image bad:1 exits=1 after=3s; docker service create -d --name a --replicas 4 nginx";
        let mut samples = Vec::new();
        for (line, wait) in std::iter::once(&(setup.to_owned(), 10)).chain(&script) {
            play(&mut session, terminal, line, *wait, &mut samples);
            for subject in HOSTS.iter().chain(&SERVICES).chain(&["a.1", "a.2", "b.w1", "c.1", "d.1", "leader"]) {
                if let Ok(explanation) = Explanation::of(session.world(), subject, &SchedulingDetails::default()) {
                    check(subject, &explanation, &samples)?;
                }
            }
        }
    }
}

#[test]
fn a_fault_counts_as_active_while_a_command_blocks() {
    let mut session = Session::new(&WorldConfig::swarm(0, 3, 2));
    let terminal = session.open(HostId(0), None);
    let mut samples = Vec::new();
    play(&mut session, terminal, "pause m1; docker node ls", 0, &mut samples);
    let explanation = Explanation::of(session.world(), "m1", &SchedulingDetails::default()).unwrap();
    assert!(fact!(fault, command = "pause m1").position(&explanation.facts()).is_some(), "{explanation}");
    check("m1", &explanation, &samples).unwrap();
}

/// Runs a line and waits, sampling the actual state once a second. The line may fail, for example if its daemon is down.
fn play(session: &mut Session, terminal: TerminalId, line: &str, seconds: i64, samples: &mut Vec<ActualState>) {
    session.type_lines(terminal, line).expect("the line parses");
    // A command can block for longer than `MAX_DETECTION_SECONDS`.
    for _ in 0..60 {
        session.run_terminal(terminal, session.world().now() + Duration::from_secs(1));
        if session.is_idle(terminal) {
            break;
        }
        samples.push(sample_state(session));
    }
    session.interrupt(terminal);
    session.take_output(terminal);
    for _ in 0..seconds {
        samples.push(sample_state(session));
        session.run(session.world().now() + Duration::from_secs(1), |_| true);
    }
    samples.push(sample_state(session));
}
