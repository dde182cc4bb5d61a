//! Seeded classroom states: a small swarm, one or two causes, a moment and a prompt.

use super::harness::WhyHarness;
use crate::support::compiled;
use swarmlab::internals::engine::{Seed, Stream};

const MOMENTS: [&str; 5] = ["2s", "15s", "1m", "5m", "repaired"];
const ROLLBACK: &str = "docker service rollback -d $S";
const CUT: &str = "partition|drops all packets|are dropped|is down\\.";
const OFF: &str = "$A[^.]* powered off";
const STOPPED: &str = "daemon (on|of) $A is not running";

/// A line, its repair, a pattern for the sentence that names it, and one for its row in `look`, which lists no mistakes.
/// `$A` and `$B` are hosts, `$M` is a manager and `$S` a service.
pub const CAUSES: [[&str; 4]; 35] = [
    ["kill $A", "boot $A", OFF, OFF],
    ["kill $M", "boot $M", "$M[^.]* powered off", "$M is powered off"],
    ["kill $A daemon", "boot $A daemon", STOPPED, STOPPED],
    ["stop $A", "boot $A", OFF, OFF],
    ["stop $A daemon", "boot $A daemon", STOPPED, STOPPED],
    ["pause $A", "resume $A", "$A is frozen", "$A is frozen"],
    ["partition $A", "heal", CUT, "partitioned"],
    ["partition $A $B", "heal", CUT, "partitioned"],
    ["cut $A -> $B", "heal", CUT, "are dropped"],
    ["link $A $B down", "heal", CUT, "link .* is down"],
    ["link $A loss=10%", "link $A ok", "packet loss", "packet loss"],
    ["link $A loss=50%", "link $A ok", "packet loss", "packet loss"],
    ["link $A $B loss=50%", "link $A $B ok", "packet loss", "packet loss"],
    ["link $A flap=20s", "link $A ok", "flapping|down and up", "flapping"],
    ["link $A $B flap=20s", "link $A $B ok", "flapping|down and up", "flapping"],
    ["link $A latency=300ms", "link $A ok", "latency", "latency"],
    ["link $A $B latency=2s", "link $A $B ok", "latency", "latency"],
    ["block $M 2377", "unblock $M 2377", "blocks[^.]* 2377", "blocks port 2377"],
    ["block $A 7946", "unblock $A 7946", "blocks[^.]* 7946", "blocks port 7946"],
    ["block $A 4789", "unblock $A 4789", "blocks[^.]* 4789", "blocks port 4789"],
    ["block $A 8080", "unblock $A 8080", "blocks[^.]* 8080", "blocks port 8080"],
    ["disk $A full", "disk $A ok", "disk of $A is full", "disk of $A is full"],
    ["disk $A slow=2s", "disk $A ok", "for (a|each) write", "for a write"],
    ["clock $A +10m", "clock $A ok", "clock of $A", "clock of $A"],
    ["clock $A -1d", "clock $A ok", "clock of $A", "clock of $A"],
    ["clock $A +200d", "clock $A ok", "clock of $A", "clock of $A"],
    ["registry down", "registry up", "registry", "registry is down"],
    ["registry down; docker service update -d --image nginx:1.26 $S", "registry up", "registry", "registry is down"],
    ["docker node update --availability drain $A", "docker node update --availability active $A", "[Dd]rain", ""],
    ["docker node promote w1", "docker node demote w1", "promot", ""],
    ["docker service update -d --image nginx:nope $S", ROLLBACK, "nope", ""],
    ["docker service update -d --image crash:1 $S", ROLLBACK, "crash:1|exits with", ""],
    ["docker service update -d --image redis:7 $S", ROLLBACK, "redis|6379", ""],
    ["docker service update -d --health-cmd false --health-interval 5s $S", ROLLBACK, "health.c", ""],
    ["docker service update -d --constraint-add node.labels.zone==a $S", ROLLBACK, "constraint", ""],
];

pub const WEB: &str = "$CREATE web -p 8080:80 nginx:1.25";
const APPLICATIONS: [&str; 4] = [
    WEB,
    WEB,
    "$CREATE web -p 8080:80 nginx:1.25; $CREATE api -p 9090:80 nginx:1.25",
    "image shop calls=http://api/; docker network create -d overlay back
    $CREATE api --network back nginx:1.25; $CREATE web --network back -p 8080:80 shop:1",
];

#[derive(Clone, Debug)]
pub struct Cause {
    pub line: String,
    pub repair: String,
    named: String,
    pub is_fault: bool,
}

impl Cause {
    pub fn is_named_in(&self, text: &str) -> bool {
        // One sentence can stand for the same fault on several hosts.
        let shared = compiled(r"([^.]*)[mw]\d([^.]*\.) The same applies to ([mw]\d)\.");
        let text = shared.replace_all(text, "$0${1}${3}${2}");
        compiled(&self.named).is_match(&text)
    }
}

#[derive(Clone, Debug)]
pub struct State {
    pub seed: u64,
    pub managers: usize,
    pub workers: usize,
    pub replicas: usize,
    pub application: &'static str,
    /// What is typed once the application runs.
    pub lines: Vec<String>,
    /// The causes that have not been repaired.
    pub causes: Vec<Cause>,
}

fn pick<'a, T>(random: &mut Stream, items: &'a [T]) -> &'a T {
    &items[random.below(items.len() as u64) as usize]
}

impl State {
    /// Ten consecutive seeds cover each moment with one cause and with two.
    pub fn draw(seed: u64) -> Self {
        let random = &mut Seed(seed).stream("classroom", &0u8);
        let (managers, workers) = (*pick(random, &[1, 3, 3, 5]), *pick(random, &[2, 3]));
        let (application, replicas) = (*pick(random, &APPLICATIONS), *pick(random, &[1, 2, 3, 4, 6]));
        let mut state = Self { seed, managers, workers, replicas, application, lines: Vec::new(), causes: Vec::new() };
        let mut hosts =
            Vec::from_iter((1..=managers).map(|n| format!("m{n}")).chain((1..=workers).map(|n| format!("w{n}"))));
        while state.causes.len() <= seed as usize % 2 {
            random.shuffle(&mut hosts);
            let manager = format!("m{}", 1 + random.below(managers as u64));
            let names =
                [("$A", &*hosts[0]), ("$B", &hosts[1]), ("$M", &manager), ("$S", *pick(random, state.services()))];
            let cause = Self::cause(pick(random, &CAUSES), &names);
            if state.causes.iter().all(|other| other.repair != cause.repair) {
                state.causes.push(cause);
            }
        }
        // Docker commands come first, while m1 can still run them.
        state.causes.sort_by_key(|cause| !cause.line.contains("docker"));
        for cause in &state.causes {
            state.lines.extend([format!("wait {}s", pick(random, &[1, 10, 40])), cause.line.clone()]);
        }
        match MOMENTS[seed as usize / 2 % MOMENTS.len()] {
            "repaired" => {
                state.lines.push("wait 1m".into());
                for cause in state.causes.drain(..).rev() {
                    state.lines.extend([cause.repair, format!("wait {}s", pick(random, &[2, 10, 30]))]);
                }
            }
            moment => state.lines.push(format!("wait {moment}")),
        }
        state.lines.push(format!("on {}", pick(random, &hosts)));
        state
    }

    pub fn cause(row: &[&str; 4], names: &[(&str, &str)]) -> Cause {
        let [line, repair, named, listed] =
            row.map(|text| names.iter().fold(text.to_owned(), |text, (key, name)| text.replace(key, name)));
        Cause { line, repair, named, is_fault: !listed.is_empty() }
    }

    pub fn services(&self) -> &'static [&'static str] {
        if self.application.contains("api") { &["web", "api"] } else { &["web"] }
    }

    pub fn ports(&self) -> &'static [u16] {
        if self.application.contains("9090") { &[8080, 9090] } else { &[8080] }
    }

    /// The lab in this state, or as it would be had one line never been typed.
    pub fn lab(&self, without: Option<&Cause>) -> WhyHarness {
        let mut lab = WhyHarness::swarm(self.seed, self.managers, self.workers);
        lab.run("image crash exits=1 after=2s");
        lab.run(
            &self
                .application
                .replace("$CREATE", &format!("docker service create -q --replicas {} --name", self.replicas)),
        );
        for line in self.lines.iter().filter(|line| without.is_none_or(|cause| cause.line != **line)) {
            lab.run(line);
        }
        lab
    }
}
