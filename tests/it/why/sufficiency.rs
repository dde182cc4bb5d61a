//! Replays generated multi-fault runs with only the faults that `why` names, and checks that the symptom recurs.
//!
//! Symptoms are read from the cluster's state, never from the explanation. The method and results are in
//! docs/internals/conformance.md.

use super::harness::{WhyHarness, check};
use super::pattern::{fact, fault, find};
use crate::support::sample;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::observe::why::Fact;
use swarmlab::internals::observe::{View, WorldView};

/// Faults and their recoveries. `A` is any host, `M` another host that is a manager, `T` a task, `G` a split of all hosts.
const KINDS: [(&str, Option<&str>); 19] = [
    ("kill A", Some("boot A")),
    ("stop A", Some("boot A")),
    ("kill A daemon", Some("boot A")),
    ("stop A daemon", Some("boot A")),
    ("pause A", Some("resume A")),
    ("partition G", Some("heal")),
    ("cut A -> M", Some("heal A")),
    ("cut M -> A", Some("heal A")),
    ("link A M down", Some("link A M up")),
    ("link A M loss=60%", Some("link A M loss=0%")),
    ("link A M latency=800ms", Some("link A M latency=500us")),
    ("block M 2377", Some("unblock M 2377")),
    ("block A 2377 out", Some("unblock A 2377")),
    ("block A 7946", Some("unblock A 7946")),
    ("disk A full", Some("disk A ok")),
    ("disk M slow=2s", Some("disk M ok")),
    ("clock A +30s", None),
    ("registry down", Some("registry up")),
    ("crash T", None),
];

const SERVICES: &str = "docker service create -d --name web --replicas 4 nginx
    docker service create -d --name db --replicas 3 --replicas-max-per-node 1 --constraint node.role==worker nginx
    wait 10s";
const TASKS: [&str; 7] = ["web.1", "web.2", "web.3", "web.4", "db.1", "db.2", "db.3"];

/// A command and the second at which it is typed.
type Step = (u32, String);

/// A kind of symptom and the subject that shows it.
type Symptom = (&'static str, String);

struct Injection {
    fault: Step,
    recovery: Option<Step>,
}

struct Run {
    start: WhyHarness,
    injections: Vec<Injection>,
    end: u32,
}

impl Run {
    /// Four to eight distinct faults within a minute. About half of them are recovered from.
    fn generate(seed: u64, rng: &mut ChaCha8Rng) -> Self {
        let managers = if seed % 4 == 3 { 5 } else { 3 };
        let mut start = WhyHarness::swarm(seed, managers, 3);
        start.run(SERVICES);
        let mut hosts: Vec<String> = start.session.world().hosts().iter().map(|host| host.name.to_string()).collect();
        let (count, end) = (rng.random_range(4..=8), rng.random_range(70..130));
        let mut injections: Vec<Injection> = Vec::new();
        while injections.len() < count {
            hosts.shuffle(rng);
            let manager = hosts[1..].iter().find(|host| host.starts_with('m')).unwrap();
            let (left, right) = hosts.split_at(rng.random_range(1..=3));
            let groups = format!("{} | {}", left.join(" "), right.join(" "));
            let task = TASKS.choose(rng).unwrap();
            let fill = |line: &str| {
                line.replace('A', &hosts[0]).replace('M', manager).replace('G', &groups).replace('T', task)
            };
            let (fault, recovery) = KINDS.choose(rng).unwrap();
            let at = rng.random_range(0..60);
            let recovery =
                recovery.map(|line| (at + rng.random_range(10..100), fill(line))).filter(|(at, _)| *at < end);
            if injections.iter().all(|other| other.fault.1 != fill(fault)) {
                injections.push(Injection { fault: (at, fill(fault)), recovery });
            }
        }
        Self { start, injections, end }
    }

    /// The selected faults at their original times. All recoveries stay, because one `heal` or `boot` can end several faults.
    fn script(&self, selected: &[usize]) -> String {
        let faults = selected.iter().map(|index| &self.injections[*index].fault);
        let mut steps: Vec<&Step> =
            self.injections.iter().flat_map(|injection| &injection.recovery).chain(faults).collect();
        steps.sort();
        let (mut script, mut now) = (String::new(), 0);
        for (at, line) in steps {
            script += &format!("wait {}s; {line}\n", at - now);
            now = *at;
        }
        script + &format!("wait {}s", self.end - now)
    }

    fn play(&self, selected: &[usize]) -> WhyHarness {
        let mut lab = self.start.clone();
        lab.run(&self.script(selected));
        lab
    }

    fn symptoms(&self, lab: &WhyHarness) -> BTreeSet<Symptom> {
        let (before, after) = (WorldView(self.start.session.world()), WorldView(lab.session.world()));
        let mut symptoms = BTreeSet::new();
        let mut add = |holds: bool, kind, subject: &str| symptoms.extend(holds.then(|| (kind, subject.to_owned())));
        let leader = after.raft().leader.clone();
        add(leader.is_empty(), "no leader", "leader");
        add(!leader.is_empty() && leader != before.raft().leader, "leader changed", "leader");
        for node in after.nodes().iter().flat_map(|nodes| nodes.iter()) {
            add(&*node.status == "down", "node Down", &node.name);
            add(&*node.reachability == "unreachable", "manager unreachable", &node.name);
        }
        let original = before.tasks().unwrap();
        for task in after.tasks().iter().flat_map(|tasks| tasks.iter()) {
            if matches!(&*task.desired, "running" | "ready") {
                let name = format!("{}.{}", task.service, task.slot);
                add(original.iter().all(|old| old.id != task.id), "task replaced", &name);
                add(&*task.state == "pending", "task pending", &name);
            }
        }
        symptoms
    }
}

fn quotes(fact: &Fact, command: &str) -> bool {
    fact.arguments.iter().any(|(name, value)| *name == "command" && value == command)
        || fact.parts.iter().any(|part| quotes(part, command))
}

#[derive(Debug, Default)]
struct Tally {
    sufficient: usize,
    /// Sufficient without the faults that `why` found by replay.
    from_trace_alone: usize,
    wrong: usize,
    unsure: usize,
    /// Faults injected in the runs with a sufficient explanation.
    injected: usize,
    named: usize,
    /// Named faults that can be dropped one after another without losing the symptom.
    unnecessary: usize,
    questions: BTreeMap<&'static str, usize>,
}

impl Tally {
    fn add_run(&mut self, seed: u64) {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let (run, mut named, lab, symptoms) = loop {
            let run = Run::generate(seed, &mut rng);
            let all = Vec::from_iter(0..run.injections.len());
            let lab = run.play(&all);
            let symptoms = Vec::from_iter(run.symptoms(&lab));
            if !symptoms.is_empty() {
                break (run, all, lab, symptoms);
            }
        };
        // Choose the kind of symptom first, or the many tasks would crowd out the single leader.
        let kinds: Vec<&[Symptom]> = symptoms.chunk_by(|a, b| a.0 == b.0).collect();
        let symptom = kinds.choose(&mut rng).unwrap().choose(&mut rng).unwrap();
        *self.questions.entry(symptom.0).or_default() += 1;

        let explanation = lab.session.explain(&symptom.1).expect("the subject exists");
        let (facts, script) = (explanation.facts(), run.script(&named));
        named.retain(|index| facts.iter().any(|fact| quotes(fact, &run.injections[*index].fault.1)));
        let recurs = |selected: &[usize]| run.symptoms(&run.play(selected)).contains(symptom);
        let is_sufficient = recurs(&named);
        let chains = || facts.iter().take_while(|fact| find(fact, "contributing_heading").is_none());
        let mut traced = named.clone();
        traced.retain(|index| chains().any(|fact| quotes(fact, &run.injections[*index].fault.1)));
        self.from_trace_alone += usize::from(if traced == named { is_sufficient } else { recurs(&traced) });
        if facts.iter().any(|fact| find(fact, "unsure").is_some()) {
            self.unsure += 1;
            println!("seed {seed}: unsure about {symptom:?}\n{script}\n{explanation}");
        } else if is_sufficient {
            self.sufficient += 1;
            self.injected += run.injections.len();
            self.named += named.len();
            for dropped in named.clone() {
                let rest: Vec<usize> = named.iter().copied().filter(|index| *index != dropped).collect();
                if !rest.is_empty() && recurs(&rest) {
                    self.unnecessary += 1;
                    named = rest;
                }
            }
        } else {
            self.wrong += 1;
            println!("seed {seed}: wrong about {symptom:?}\n{script}\n{explanation}");
        }
    }
}

/// `SWARMLAB_WHY_SEED` selects another range of seeds.
#[allow(clippy::disallowed_methods, reason = "a figure for new seeds should not need a rebuild")]
fn first_seed() -> u64 {
    std::env::var("SWARMLAB_WHY_SEED").map_or(10_000, |seed| seed.parse().expect("SWARMLAB_WHY_SEED is a number"))
}

#[test]
#[ignore = "slow"]
fn named_faults_reproduce_the_symptom() {
    let mut tally = Tally::default();
    for seed in sample((first_seed()..).take(500), 31) {
        tally.add_run(seed);
    }
    println!("{tally:?}");
    let runs = tally.sufficient + tally.wrong + tally.unsure;
    assert!(tally.sufficient * 100 >= runs * 99, "too few sufficient answers");
    assert!(tally.unnecessary * 3 <= tally.named, "too many unnecessary faults");
}

#[test]
fn adds_the_fault_whose_write_hit_a_full_disk() {
    let script = "disk m2 exhausted; clock w2 +1s; kill w1; wait 60s; why m2";
    check(
        script,
        &[fault("disk m2 exhausted"), fact!(contributing_heading).then(fault("kill w1")), !fault("clock w2 +1s")],
    );
}

#[test]
fn adds_nothing_to_a_sufficient_answer() {
    check("kill w1; kill w2; wait 30s; why w1", &[fault("kill w1"), !fault("kill w2"), !fact!(unsure)]);
}

#[test]
#[ignore = "slow"]
fn is_unsure_when_the_replays_would_take_too_long() {
    let script = "heartbeats all\n".to_owned() + &"wait 30m\n".repeat(14) + "kill w1; kill w2; wait 30s; why w1";
    check(&script, &[fault("kill w1"), fact!(unsure, count = "1")]);
}
