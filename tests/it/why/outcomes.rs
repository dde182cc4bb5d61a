//! The assessment against what happens next, in runs with random faults and repairs.
//!
//! Whenever it turns healthy, a copy is left alone for ten minutes. It must keep its tasks, and answer requests before and after.
//! `SWARMLAB_WHY_SEEDS=N` sets the number of runs.

use super::harness::WhyHarness;
use super::pattern::find;
use crate::support::full_run;
use std::collections::{BTreeMap, BTreeSet};
use swarmlab::internals::engine::{Duration, Seed, Stream};
use swarmlab::internals::observe::why::Fact;
use swarmlab::internals::observe::{View, WorldView};
use swarmlab::internals::swarm::world::World;

const HOSTS: [&str; 5] = ["m1", "m2", "m3", "w1", "w2"];
const LEVELS: [&str; 5] = ["healthy", "changing", "at_risk", "degraded", "down"];

pub const SETUP: &str = "image shop/web calls=http://api/
    docker network create -d overlay back
    docker service create -d --name api --replicas 2 --network back --health-cmd true --health-interval 5s nginx
    docker service create -d --name web --replicas 2 --network back -p 80:80 shop/web
    docker service create -d --name agent --mode global nginx
    wait 20s";

/// Each fault with its repair. `$A` and `$B` are different hosts. The commands for Docker may fail.
pub const FAULTS: [(&str, &str); 31] = [
    ("kill $A", "boot $A"),
    ("kill $A; kill $B", "boot $A; boot $B"),
    ("kill $A daemon", "boot $A"),
    ("stop $A daemon", "boot $A"),
    ("pause $A", "resume $A"),
    ("partition $A | $REST", "heal"),
    ("partition m1 w1 | m2 m3 w2", "heal"),
    ("cut $A -> $B", "heal"),
    ("link $A $B down", "link $A $B up"),
    ("link $A $B flap=8s", "link $A $B flap=off"),
    ("link $A $B loss=40%", "link $A $B loss=0%"),
    ("link $A $B loss=2% latency=100ms", "link $A $B loss=0% latency=1ms"),
    ("link $A $B latency=3s", "link $A $B latency=1ms"),
    ("disk $A slow=3s", "disk $A ok"),
    ("disk $A full", "disk $A ok"),
    ("disk $A exhausted", "disk $A ok"),
    ("block $A 2377", "unblock $A 2377"),
    ("block $A 7946", "unblock $A 7946"),
    ("block $A 4789", "unblock $A 4789"),
    ("clock $A +2400h", "clock $A -2400h"),
    (
        "registry down; docker service update -d --image nginx:1.26 api",
        "registry up; docker service update -d --force api",
    ),
    ("crash web.1", "true"),
    // The fault shows no sign until the next probe.
    ("unhealthy api.1; wait 6s", "true"),
    ("docker service update -d --force web", "true"),
    ("docker service update -d --image nginx:latst api", "docker service rollback -d api"),
    ("docker service scale -d web=4", "docker service scale -d web=2"),
    ("docker node update --availability drain $A", "docker node update --availability active $A"),
    ("docker node promote w1", "docker node demote w1"),
    ("docker node demote m3", "docker node promote m3"),
    ("docker service create -d --name late alpine sh -c 'sleep 70; exit 1'; wait 80s", "docker service rm late"),
    (
        "docker service create -d --name late --health-cmd 'test -f /ok' --health-interval 5s alpine \
         sh -c 'touch /ok; sleep 60; rm /ok; sleep 1d'; wait 70s",
        "docker service rm late",
    ),
];

/// The seconds between assessments while a fault lasts, and after its repair.
const DURING: [i64; 4] = [1, 4, 15, 30];
const AFTER: [i64; 14] = [1, 2, 3, 4, 5, 5, 5, 5, 10, 10, 20, 20, 30, 60];

fn number(fact: &Fact, name: &str) -> usize {
    argument(fact, name).parse().unwrap()
}

pub fn argument<'f>(fact: &'f Fact, name: &str) -> &'f str {
    &fact.arguments.iter().find(|(other, _)| *other == name).expect(name).1
}

/// The ids of the tasks whose containers run.
fn live_tasks(world: &World) -> BTreeSet<String> {
    let containers = world.hosts().iter().flat_map(|host| host.engine.containers.values());
    containers.filter(|each| each.runs()).filter_map(|each| Some(each.task()?.id.text())).collect()
}

/// The running and desired replicas of a service.
fn replicas(world: &World, name: &str) -> (usize, usize) {
    let (view, live) = (WorldView(world), live_tasks(world));
    let (services, tasks) = (view.services().unwrap(), view.tasks().unwrap());
    let service = services.iter().find(|service| &*service.name == name).unwrap();
    let wanted = tasks.iter().filter(|task| &*task.service == name && matches!(&*task.desired, "ready" | "running"));
    let running = wanted.clone().filter(|task| &*task.state == "running" && live.contains(&*task.id));
    let desired = match &*service.mode {
        "global" => wanted.map(|task| &task.name).collect::<BTreeSet<_>>().len(),
        _ => service.replicas as usize,
    };
    (running.map(|task| &task.name).collect::<BTreeSet<_>>().len(), desired)
}

fn check_counts(world: &World, facts: &[Fact]) -> Result<(), String> {
    let first = |kind: &str| facts.iter().take(2).find_map(|fact| find(fact, kind));
    for fact in ["cause_converging", "cause_short_of_tasks"].into_iter().filter_map(first) {
        let actual = replicas(world, argument(fact, "service"));
        if (number(fact, "running"), number(fact, "desired")) != actual {
            return Err(format!("the replicas are {actual:?}"));
        }
    }
    Ok(())
}

/// Sends requests through every node that runs, enough to reach each pair of tasks.
fn check_requests(lab: &mut WhyHarness) -> Result<(), String> {
    let hosts = WorldView(lab.session.world()).hosts();
    let up: Vec<&str> = hosts.iter().filter(|host| host.daemon).map(|host| &*host.name).collect();
    let output = lab.run(&format!("load http://{}/ rate={}/s for=1s", up.join(","), 4 * up.len()));
    if lab.session.world().requests().failed == 0 { Ok(()) } else { Err(output) }
}

fn check_left_alone(lab: &WhyHarness) -> Result<(), String> {
    let mut copy = lab.clone();
    check_requests(&mut copy)
        .map_err(|output| format!("requests fail at once:\n{output}{}", copy.run("why request")))?;
    let (mut copy, before) = (lab.clone(), live_tasks(lab.session.world()));
    copy.pass(Duration::from_minutes(10));
    let after = live_tasks(copy.session.world());
    if !before.is_subset(&after) {
        return Err(format!("tasks were lost:\n{}", copy.run("docker service ps api web agent; why")));
    }
    check_requests(&mut copy)
        .map_err(|output| format!("requests fail ten minutes later:\n{output}{}", copy.run("why request")))
}

struct Run {
    lab: WhyHarness,
    script: String,
    /// The number of assessments of each level.
    counts: BTreeMap<&'static str, usize>,
}

impl Run {
    fn type_line(&mut self, line: &str) {
        self.script += &format!("{line}\n");
        self.lab.run(line);
    }

    /// Assesses the swarm after each pause, until it is healthy.
    fn watch(&mut self, pauses: &[i64]) -> Result<(), String> {
        for seconds in pauses {
            self.type_line(&format!("wait {seconds}s"));
            let answer = self.lab.assessment();
            let facts = answer.facts();
            let is_stated = |level: &&str| find(&facts[0], &format!("assessment_{level}")).is_some();
            let level = LEVELS.into_iter().find(is_stated).expect("the answer starts with the level");
            *self.counts.entry(level).or_default() += 1;
            let explain = |problem| format!("{}{answer}{problem}", self.script);
            check_counts(self.lab.session.world(), &facts).map_err(explain)?;
            if level == "healthy" {
                return check_left_alone(&self.lab).map_err(explain);
            }
        }
        Ok(())
    }
}

/// One or two faults and their repairs.
pub fn draw(random: &mut Stream, faults: &[(&str, &str)]) -> Vec<(String, String)> {
    let fault = |random: &mut Stream| {
        let mut hosts = HOSTS;
        random.shuffle(&mut hosts);
        let fill =
            |line: &str| line.replace("$A", hosts[0]).replace("$B", hosts[1]).replace("$REST", &hosts[1..].join(" "));
        let (fault, repair) = faults[random.below(faults.len() as u64) as usize];
        (fill(fault), fill(repair))
    };
    let mut drawn: Vec<_> = (0..=random.below(2)).map(|_| fault(random)).collect();
    // Commands are typed on m1, where Docker's would wait for a frozen daemon forever.
    if drawn[0].0 == "pause m1" && drawn.iter().any(|(fault, _)| fault.contains("docker ")) {
        drawn.reverse();
    }
    drawn
}

fn run(seed: u64) -> Result<BTreeMap<&'static str, usize>, String> {
    let mut run = Run { lab: WhyHarness::swarm(seed, 3, 2), script: String::new(), counts: BTreeMap::new() };
    let mut random = Seed(seed).stream("faults", &0u8);
    run.type_line(SETUP);
    let faults = draw(&mut random, &FAULTS);
    for (fault, _) in &faults {
        run.type_line(fault);
        run.watch(&DURING[..=random.below(DURING.len() as u64) as usize])?;
    }
    for (_, repair) in faults.iter().rev() {
        run.type_line(repair);
    }
    run.watch(&AFTER)?;
    Ok(run.counts)
}

#[allow(clippy::disallowed_methods, reason = "a longer search sets the number of runs")]
pub fn seeds() -> u64 {
    let chosen = std::env::var("SWARMLAB_WHY_SEEDS").ok().map(|count| count.parse().expect("a number"));
    chosen.unwrap_or(if full_run() { 500 } else { 12 })
}

/// Runs every `parts`th seed, so that the parts can run side by side.
fn check_seeds(part: u64, parts: usize) {
    let seeds = (1 + part..=seeds()).step_by(parts);
    let (mut counts, mut failures) = (BTreeMap::new(), Vec::new());
    for seed in seeds {
        match run(seed) {
            Ok(own) => own.into_iter().for_each(|(level, count)| *counts.entry(level).or_insert(0) += count),
            Err(problem) => failures.push(format!("== seed {seed}\n{problem}")),
        }
    }
    println!("assessments: {counts:?}");
    assert!(failures.is_empty(), "{} seeds fail:\n{}", failures.len(), failures.join("\n"));
    assert!(counts.contains_key("healthy") && counts.len() > 1, "{counts:?}");
}

#[test]
#[ignore = "slow"]
fn a_healthy_swarm_stays_healthy_with_odd_seeds() {
    check_seeds(0, 2);
}

#[test]
#[ignore = "slow"]
fn a_healthy_swarm_stays_healthy_with_even_seeds() {
    check_seeds(1, 2);
}
