//! A seed determines a run, regardless of event queue, tracing, threads, process or checkpoints.
//!
//! Follows docs/internals/architecture.md §8, rule 1.

use crate::support::{bundled_scenarios, cases, fingerprint, parse_scenario, root, run_program, sample};
use proptest::prelude::*;
use std::sync::Arc;
use swarmlab::internals::engine::{Checkpoints, QueueKind, Replay, Seed, Time};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::{Session, Stop};

/// A scenario that uses every source of randomness: loss, jitter, ties, pulls, crashes and elections.
const STORM: &str = r#"
format = 1
name = "storm"
duration = "3m"
seed = 11
ties = "shuffled"
[cluster]
managers = 3
workers = 3
[cluster.network]
latency = "3ms"
jitter = "2ms"
loss = "1%"
[[step]]
at = "1s"
run = "docker service create --name web --replicas 7 nginx:1.25; docker service ps web"
[[step]]
at = "2s"
on = "m2"
run = "docker service create --name late --replicas 3 --detach swarmlab/exits-late"
[[step]]
at = "20s"
run = "docker service update --image nginx:1.26 web"
[[step]]
at = "30s"
run = "wait until raft.term > 1 for up to 1m; docker node ls"
on = "w1"
[[step]]
at = "31s"
on = "w2"
run = "kill m1; docker rm -f $(docker ps -q)"
[[step]]
at = "1m5s"
on = "m3"
run = """
partition m2 w1 | m3 w2 w3
docker service scale web=9
heal
docker service ps web | grep -c Running
"""
[[step]]
at = "1m30s"
on = "m3"
run = "boot m1; pause w3; wait 20s; resume w3; crash late.1 exit 3"
[[step]]
at = "2m30s"
on = "m2"
run = "docker node ls; docker service ls; docker info"
[[expect]]
at = "3m"
check = "raft.quorum"
"#;

fn scenarios() -> Vec<(String, Scenario)> {
    let shipped = sample(bundled_scenarios(), 30).map(|(path, scenario)| (path.display().to_string(), scenario));
    shipped.chain([(storm_file(), parse_scenario(STORM))]).collect()
}

/// Writes `STORM` to a file for a child process.
fn storm_file() -> String {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("storm.toml");
    if std::fs::read_to_string(&path).ok().as_deref() != Some(STORM) {
        std::fs::write(&path, STORM).expect("the file is written");
    }
    path.display().to_string()
}

fn fingerprint_of(scenario: &Scenario, options: &RunOptions) -> String {
    let run = scenario.run(options);
    assert_eq!(run.broken, None, "{}", scenario.name);
    fingerprint(run.session.world())
}

/// Steps through a scenario one event at a time, so that it can be cloned at any point.
#[derive(Clone)]
struct Stepper {
    session: Session,
    scenario: Arc<Scenario>,
    order: Arc<[usize]>,
    next: usize,
}

impl Stepper {
    fn new(scenario: &Scenario, options: &RunOptions) -> Self {
        // A run's own configuration also has the image keys that only a plan holds.
        let mut empty = scenario.clone();
        empty.duration = swarmlab::internals::engine::Duration::ZERO;
        let config = empty.run(options).session.recording().start;
        let mut session = Session::new(&config);
        session.keep_trace(options.trace);
        for (path, file) in &scenario.files {
            session.put_file(path, file.content().as_bytes());
        }
        // Chaos faults are scheduled as ordinary steps.
        let mut steps = scenario.schedule(config.seed.0);
        steps.rotate_right(scenario.setup.len());
        let mut scenario = scenario.clone();
        scenario.steps = steps;
        let mut order: Vec<usize> = (0..scenario.steps.len()).collect();
        order.sort_by_key(|&step| scenario.steps[step].at);
        Self { session, scenario: Arc::new(scenario), order: order.into(), next: 0 }
    }

    /// The event count, time and fingerprint.
    fn state(&self) -> (u64, Time, String) {
        (self.number(), self.now(), fingerprint(self.session.world()))
    }

    fn finish(mut self) -> String {
        while self.step() {}
        assert_eq!(self.session.broken(), None);
        fingerprint(self.session.world())
    }
}

impl Replay for Stepper {
    /// Processes one event, or starts all steps that are due at one instant.
    fn step(&mut self) -> bool {
        let due = self.order.get(self.next).map(|&step| Time::ZERO + self.scenario.steps[step].at);
        let before = self.number();
        let until = due.unwrap_or(Time::ZERO + self.scenario.duration);
        if let Stop::Broken(text) = self.session.run(until, |_| false) {
            panic!("{text}");
        }
        if self.number() != before {
            return true;
        }
        let Some(due) = due else { return false };
        // As in a normal run, simultaneous steps all start before any of their events.
        while let Some(step) = self.order.get(self.next).map(|&step| &self.scenario.steps[step])
            && Time::ZERO + step.at == due
        {
            let host = self.session.world().host_named(&step.on).expect("the scenario was checked");
            let terminal = self.session.open(host, None);
            self.session.type_lines(terminal, &step.run).unwrap();
            self.next += 1;
        }
        true
    }

    fn number(&self) -> u64 {
        Replay::number(&self.session)
    }

    fn now(&self) -> Time {
        Replay::now(&self.session)
    }

    fn weight(&self) -> usize {
        Replay::weight(&self.session)
    }
}

#[test]
#[ignore = "slow"]
fn the_queue_trace_and_checks_do_not_change_a_run() {
    for (name, scenario) in scenarios() {
        let first = fingerprint_of(&scenario, &RunOptions::default());
        assert_eq!(fingerprint_of(&scenario, &RunOptions::default()), first, "{name} a second time");
        let heap = RunOptions { queue: QueueKind::Heap, ..RunOptions::default() };
        let wheel = RunOptions { queue: QueueKind::Wheel, ..RunOptions::default() };
        assert_eq!(fingerprint_of(&scenario, &heap), first, "{name} with the heap");
        assert_eq!(fingerprint_of(&scenario, &wheel), first, "{name} with the wheel");
        let silent = RunOptions { trace: false, ..RunOptions::default() };
        assert_eq!(fingerprint_of(&scenario, &silent), first, "{name} without a trace");
        let narrow = RunOptions { trace_window: 16, ..RunOptions::default() };
        assert_eq!(fingerprint_of(&scenario, &narrow), first, "{name} with a narrow trace");
        let mut bare = scenario.clone();
        bare.expectations.clear();
        bare.outputs.clear();
        bare.values.clear();
        assert_eq!(fingerprint_of(&bare, &RunOptions::default()), first, "{name} without checks");
    }
}

#[test]
#[ignore = "slow"]
fn different_seeds_give_different_runs() {
    for (name, scenario) in scenarios() {
        let options = RunOptions { seed: Some(scenario.seed + 1), ..RunOptions::default() };
        assert_ne!(fingerprint_of(&scenario, &options), fingerprint_of(&scenario, &RunOptions::default()), "{name}");
    }
}

#[test]
#[ignore = "slow"]
#[allow(clippy::disallowed_methods, reason = "what is tested is that threads change nothing")]
fn parallel_runs_are_identical() {
    for (name, scenario) in scenarios() {
        let alone = fingerprint_of(&scenario, &RunOptions::default());
        let together: Vec<String> = std::thread::scope(|scope| {
            let threads: Vec<_> =
                (0..4).map(|_| scope.spawn(|| fingerprint_of(&scenario, &RunOptions::default()))).collect();
            threads.into_iter().map(|thread| thread.join().expect("no panic")).collect()
        });
        assert_eq!(together, vec![alone; 4], "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn runs_in_separate_processes_are_identical() {
    for (path, scenario) in scenarios() {
        let in_process = fingerprint_of(&scenario, &RunOptions::default());
        let child = run_program(&["run", &path]);
        assert_eq!(child.stdout.lines().last(), Some(format!("fingerprint {in_process}").as_str()), "{path}");
        let again = run_program(&["run", &path]);
        assert_eq!(again.stdout, child.stdout, "{path}");
    }
}

#[test]
#[ignore = "slow"]
fn seeking_through_checkpoints_reproduces_the_run() {
    // Repeated and following steps have no fixed times. `sweep` and the presentations test their replay.
    let fixed = |scenario: &Scenario| scenario.steps.iter().all(|step| step.repeat.is_none() && !step.follows);
    for (name, scenario) in scenarios().into_iter().filter(|(_, scenario)| fixed(scenario)) {
        let reference = fingerprint_of(&scenario, &RunOptions::default());
        let mut stepper = Stepper::new(&scenario, &RunOptions::default());
        let mut checkpoints = Checkpoints::new(64 << 20, 500);
        let mut states = vec![stepper.state()];
        checkpoints.offer(&stepper);
        while stepper.step() {
            states.push(stepper.state());
            checkpoints.offer(&stepper);
        }
        assert_eq!(fingerprint(stepper.session.world()), reference, "{name}, input by input");
        assert!(
            checkpoints.len() > (states.len() / 500).min(5),
            "{name}: {} checkpoints in {} steps",
            checkpoints.len(),
            states.len()
        );

        let mut rng = Seed(scenario.seed).stream("test.seek", &0u8);
        for round in sample(0..25, 3) {
            let state = &states[rng.below(states.len() as u64) as usize];
            let restored = checkpoints.seek(state.0).expect("the first checkpoint is kept");
            assert_eq!(&restored.state(), state, "{name}, event {}", state.0);
            if round % 5 == 0 {
                assert_eq!(restored.clone().finish(), reference, "{name}, on from event {}", state.0);
                // Changing a clone must not affect the original.
                let mut other = restored.clone();
                let host = other.session.world().host_named("m1").expect("every scenario has one");
                let terminal = other.session.open(host, None);
                other.session.type_lines(terminal, "kill m1; docker ps").expect("a line");
                for _ in 0..200 {
                    other.step();
                }
                assert_eq!(restored.finish(), reference, "{name}, on from event {}, after a fork", state.0);
            }
        }
        // Seeking by time gives the same state as running up to that time.
        for _ in 0..3 {
            let nanos = rng.below(scenario.duration.as_nanos() as u64) as i64;
            let t = Time::from_nanos(nanos);
            let restored = checkpoints.seek_time(t).expect("the first checkpoint is kept");
            let expected = states.iter().rev().find(|state| state.1 <= t).expect("the first one is");
            assert_eq!(restored.number(), expected.0, "{name} at {t}");
            assert_eq!(restored.state().2, expected.2, "{name} at {t}");
        }
    }
}

/// A random command or fault.
fn line() -> impl Strategy<Value = String> {
    let host = || prop::sample::select(vec!["m1", "m2", "m3", "w1", "w2"]);
    let docker = prop::sample::select(vec![
        "docker service create --name web --replicas 4 --detach nginx:1.25",
        "docker service create --name web --replicas 3 --update-order start-first nginx:1.25",
        "docker service create --name bad --detach --restart-delay 1s --restart-max-attempts 3 swarmlab/exits-late",
        "docker service update --image nginx:1.26 --update-parallelism 2 web",
        "docker service update --image swarmlab/exits-at-once --update-failure-action rollback web",
        "docker service update --force --detach web",
        "docker service scale web=6",
        "docker service scale --detach web=1",
        "docker service rollback web",
        "docker service rm web",
        "docker service ps web; docker node ls; docker service ls; docker ps; docker info",
        "docker rm -f $(docker ps -q)",
        "docker node update --availability drain w1",
        "docker node update --availability active w1",
        "docker node update --availability pause w2",
        "docker swarm leave --force",
        "crash web.1 exit 1",
        "kill web.2",
        "heal",
        "unblock",
        "registry down",
        "registry down for w1 m2",
        "registry slow=3s",
        "registry up",
        "docker service create --name sick --detach --stop-grace-period 2s swarmlab/unhealthy-late",
        "docker service create --name leak --detach --limit-memory 64M swarmlab/leaks-memory",
        "docker service create --name checked --detach --health-cmd true --health-interval 1s --stop-signal SIGINT nginx:1.25",
        "unhealthy sick.1",
        "docker pause $(docker ps -q | head -1)",
        "docker unpause $(docker ps -q | head -1)",
        "docker stop -t 1 $(docker ps -q | head -1)",
        "docker restart -t 1 $(docker ps -q | head -1)",
        "docker kill -s TERM $(docker ps -q | head -1)",
        "docker pull redis:7; docker images; docker rmi redis:7",
        "image nginx:1.26 slow=7s start=2s ignores_sigterm",
        "disk m1 slow=300ms",
    ]);
    prop_oneof![
        5 => docker.prop_map(str::to_owned),
        1 => host().prop_map(|host| format!("kill {host}")),
        1 => host().prop_map(|host| format!("kill {host} daemon")),
        1 => host().prop_map(|host| format!("stop {host} daemon")),
        1 => host().prop_map(|host| format!("stop {host}")),
        3 => host().prop_map(|host| format!("boot {host}")),
        1 => host().prop_map(|host| format!("pause {host}")),
        1 => host().prop_map(|host| format!("resume {host}")),
        1 => (host(), host()).prop_filter("two", |(a, b)| a != b).prop_map(|(a, b)| format!("cut {a} -> {b}")),
        1 => (host(), host()).prop_filter("two", |(a, b)| a != b)
            .prop_map(|(a, b)| format!("link {a} {b} latency=900ms jitter=500ms loss=20%")),
        1 => Just("partition m1 w1 | m2 m3 w2".to_owned()),
        1 => host().prop_map(|host| format!("block {host} 2377")),
    ]
}

prop_compose! {
    /// A three-minute scenario with up to eleven random steps.
    pub fn chaos()(
        seed in any::<u32>(),
        shuffled: bool,
        steps in prop::collection::vec((1u32..170, prop::sample::select(vec!["m1", "m2", "m3", "w1"]), line()), 1..12),
    ) -> String {
        let ties = if shuffled { "shuffled" } else { "natural" };
        let mut text = format!(
            "format = 1\nname = \"chaos\"\nduration = \"3m\"\nseed = {seed}\nties = \"{ties}\"\n[cluster]\nmanagers = 3\nworkers = 2\n"
        );
        for (at, on, line) in steps {
            text += &format!("[[step]]\nat = \"{at}s\"\non = \"{on}\"\nrun = '''{line}'''\n");
        }
        text
    }
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 300, ..ProptestConfig::with_cases(cases(12)) })]

    /// Random scenarios violate no invariant, and give the same run with the other queue and from a clone taken midway.
    #[test]
    #[ignore = "slow"]
    fn random_scenarios_are_deterministic(text in chaos(), at in 0.0f64..1.0) {
        let scenario = parse_scenario(&text);
        let first = scenario.run(&RunOptions::default());
        prop_assert_eq!(&first.broken, &None);
        let reference = fingerprint(first.session.world());
        let heap = RunOptions { queue: QueueKind::Heap, trace: false, ..RunOptions::default() };
        let mut stepper = Stepper::new(&scenario, &heap);
        let middle = (first.session.world().env.kernel.handled() as f64 * at) as u64;
        while stepper.number() < middle && stepper.step() {}
        let copy = stepper.clone();
        prop_assert_eq!(stepper.finish(), reference.clone());
        prop_assert_eq!(copy.finish(), reference);
    }
}

/// `.ci/run --all` also compares these fingerprints between debug and release builds.
#[test]
#[ignore = "slow"]
fn kill_node_passes_and_prints_a_fingerprint() {
    let path = root().join("scenarios/kill-node.toml");
    let fingerprints: Vec<String> = (1..=3)
        .map(|seed| {
            let run = run_program(&["run", &path.display().to_string(), "--seed", &seed.to_string()]);
            assert_eq!(run.status, Some(0), "seed {seed}\n{}", run.stdout);
            run.stdout.lines().last().unwrap_or_default().to_owned()
        })
        .collect();
    assert!(fingerprints.iter().all(|line| line.starts_with("fingerprint ")), "{fingerprints:?}");
}
