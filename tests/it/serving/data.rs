//! On generated stacks with a database, neither `why` nor a drill's patch separates it from its data. The truth is the
//! identity that the running server has logged. `SWARMLAB_DATA_SEEDS=1000..1200` selects other cases.

use super::stacks::pick;
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, full_run};
use swarmlab::Lab;
use swarmlab::internals::engine::{Seed, Stream};

/// The image, its data folder and a health check.
const STORES: [(&str, &str, &str); 5] = [
    ("postgres:16", "/var/lib/postgresql/data", "pg_isready"),
    ("mysql:8.4", "/var/lib/mysql", "mysqladmin ping"),
    ("mariadb:11", "/var/lib/mysql", "healthcheck.sh --connect"),
    ("mongo:8", "/data/db", "mongosh --eval ping"),
    ("redis:8", "/data", "redis-cli ping"),
];
const BLOG: &str = "  blog: { image: wordpress, ports: ['80:80'], environment: [WORDPRESS_DB_HOST=db] }\n";

/// Flags that break the database, or only restart it.
const UPDATES: [&str; 9] = [
    "--entrypoint false",
    "--args 'sh -c \"sleep 3; exit 1\"'",
    "--health-cmd false --health-interval 2s",
    "--image swarmlab/missing",
    "--limit-memory 6m",
    "--reserve-memory 900g",
    "--constraint-add node.labels.ssd==true",
    "--env-add POSTGRES_PASSWORD_FILE=/run/secrets/a --env-add MYSQL_ROOT_PASSWORD_FILE=/run/secrets/a",
    "--force",
];
/// Each fault of the database's node, and its end.
const FAULTS: [(&str, &str); 3] = [
    ("kill NODE", "boot NODE"),
    ("stop NODE daemon", "boot NODE"),
    ("docker node update --availability drain NODE", "docker node update --availability active NODE"),
];

struct Case {
    random: Stream,
    yaml: String,
    lab: Lab,
    transcript: String,
}

impl Case {
    /// Deploys a stack whose database has one of these sources for its data.
    fn deploy(seed: u64, sources: &[&str]) -> Self {
        let mut random = Seed(seed).stream("data", &0_u64);
        let (image, folder, test) = pick(&mut random, &STORES);
        let source = pick(&mut random, sources);
        let test = pick(&mut random, &[test, "[NONE]"]);
        let constraint = pick(&mut random, &["", "", "node.role == worker", "node.hostname == w1"]);
        let condition = pick(&mut random, &["any", "on-failure"]);
        let action = pick(&mut random, &["pause", "pause", "rollback"]);
        let blog = if folder.contains("mysql") { pick(&mut random, &[BLOG, ""]) } else { "" };
        let yaml = format!(
            "volumes: {{ data: {{}} }}
services:
{blog}  db:
    image: {image}
    environment: [POSTGRES_PASSWORD=a, MYSQL_ROOT_PASSWORD=a]
    healthcheck: {{ test: {test}, interval: 5s }}
    volumes: ['{source}{folder}']
    deploy:
      placement:
        constraints: [{constraint}]
      restart_policy:
        condition: {condition}
      update_config:
        failure_action: {action}
"
        );
        let workers = pick(&mut random, &[2, 3, 4]);
        let mut lab = Lab::with_seed(1, workers, seed);
        lab.put_file("stack.yml", &yaml);
        let mut case = Self { random, transcript: format!("seed {seed}, {workers} workers\n{yaml}"), yaml, lab };
        case.run("for node in $(docker node ls --format '{{.Hostname}}'); do ssh $node mkdir -p /srv/db; done");
        case.run("docker stack deploy -c stack.yml app; wait 1m");
        case
    }

    fn run(&mut self, line: &str) -> String {
        let output = self.lab.run(line).unwrap_or_else(|error| error.message);
        self.transcript += &format!("$ {line}\n{output}");
        output
    }

    fn node(&mut self) -> String {
        self.run("docker service ps app_db -f desired-state=running --format '{{.Node}}'").trim().to_owned()
    }

    /// The identity of the database, if a server has one open.
    fn identity(&mut self) -> Option<String> {
        let node = self.node();
        let log = self.run(&format!("ssh {node} 'docker logs $(docker ps -qf name=app_db)'"));
        Some(compiled(r"database (\w{8}) in").captures(&log)?[1].to_owned())
    }

    /// Keeps the database's node busy, so that the scheduler prefers any other.
    fn crowd(&mut self, node: &str) {
        self.run(&format!(
            "docker service create -q --name other --replicas 2 --constraint node.hostname=={node} nginx"
        ));
    }

    fn disturb(&mut self) {
        let node = self.node();
        if self.random.chance(1, 2) {
            self.crowd(&node);
        }
        let pause = pick(&mut self.random, &["20s", "1m", "3m"]);
        if node != "m1" && self.random.chance(1, 4) {
            let (fault, repair) = pick(&mut self.random, &FAULTS);
            self.run(&format!("{fault}; wait {pause}; {repair}; wait 30s").replace("NODE", &node));
            return;
        }
        let upgrades = self.yaml.contains("postgres:16") && self.random.chance(1, 4);
        let flags = if upgrades { "--image postgres:17" } else { pick(&mut self.random, &UPDATES) };
        self.run(&format!("docker service update -d {flags} app_db; wait {pause}"));
        if self.random.chance(1, 2) {
            self.run("docker service rollback -d app_db; wait 1m");
        }
    }

    /// Runs the advised command after a user's delay. Returns false if there is nothing to repair.
    fn follow_why(&mut self) -> bool {
        let answer = self.run("why");
        if answer.contains("Nothing is failing") {
            return false;
        }
        let (_, next) = answer.split_once("\nNext:\n").expect(&answer);
        let command = next.lines().take_while(|line| line.starts_with(' ')).last().unwrap();
        let delay = pick(&mut self.random, &["1s", "7s", "20s"]);
        self.run(&format!("wait {delay}; {command}; wait 90s"));
        true
    }
}

fn seeds(sample: u64) -> std::ops::Range<u64> {
    let Some(range) = std::env::var_os("SWARMLAB_DATA_SEEDS") else {
        return 0..if full_run() { 10 * sample } else { sample };
    };
    let (first, end) = range.to_str().unwrap().split_once("..").unwrap();
    first.parse().unwrap()..end.parse().unwrap()
}

#[test]
#[ignore = "slow"]
fn following_why_ends_with_the_original_database() {
    let mut failures = Vec::new();
    for seed in seeds(12) {
        let mut case = Case::deploy(seed, &["data:", "data:", "/srv/db:"]);
        let original = case.identity().expect(&case.transcript);
        case.disturb();
        for _ in 0..3 {
            if !case.follow_why() {
                break;
            }
        }
        if case.identity() != Some(original) {
            failures.push(case.transcript);
        }
    }
    assert!(failures.is_empty(), "{} cases:\n{}", failures.len(), failures.join("\n=====\n"));
}

#[test]
#[ignore = "slow"]
fn deploying_a_patch_keeps_the_original_database() {
    let mut deployed = 0;
    for seed in seeds(4) {
        let mut case = Case::deploy(seed, &["data:", "data:", "/srv/db:", ""]);
        let original = case.identity().expect(&case.transcript);
        let sandbox = Sandbox::empty(&format!("data-patch-{seed}"));
        std::fs::write(sandbox.0.join("stack.yml"), &case.yaml).unwrap();
        sandbox.ok("drill stack.yml --managers 1 --workers 2 --seeds 1..1 --fail-on none --patch fixes.patch", "");
        let patch = std::fs::read_to_string(sandbox.0.join("fixes.patch")).unwrap_or_default();
        if !patch.contains("+++") {
            continue;
        }
        crate::drill_advice::git_apply(&sandbox, "fixes.patch");
        let node = case.node();
        case.crowd(&node);
        for label in patch.lines().filter(|line| line.ends_with(" NODE")) {
            case.run(&label.replace("NODE", &node));
        }
        case.lab.put_file("stack.yml", &sandbox.read("stack.yml"));
        case.lab.run("docker stack deploy -c stack.yml app; wait 2m").unwrap();
        assert_eq!(case.identity(), Some(original), "{}{patch}", case.transcript);
        deployed += 1;
    }
    println!("{deployed} patches deployed");
    assert!(deployed > 0);
}
