//! Generated projects, whose values have random names and shapes, and whose scripts cut them apart.

use super::{assert_for_owner, failures, files_in, job, leaks, shows};
use crate::support::sample;
use crate::support::sandbox::Sandbox;
use rand::distr::{Alphanumeric, SampleString as _};
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;
use std::collections::BTreeSet;

/// Words for the names of variables. Most of them suggest a harmless value.
const NAME_WORDS: &str =
    "ADDR API DB DSN FILE HOST IMAGE LEVEL MODE NAME PASSWORD PATH PORT REGISTRY SENTRY TAG URL USER";
/// `{}` stands for the random part.
const SHAPES: [&str; 12] = [
    "{}",
    "%{}",
    "/{}",
    "ci:{}",
    "a b {}",
    "sk_live_{}==",
    "app:{}@tcp(db)",
    "redis://{}@cache:6379",
    "https://{}@sentry.example/1",
    "https://hooks.example/T1/{}?a=1",
    "Server=db;Uid={};Pooling=true",
    "{\"id\": \"{}\"}",
];
const ALPHABETS: [&str; 5] = [
    "0123456789",
    "0123456789abcdef",
    "abcdefghijklmnopqrstuvwxyz",
    "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567",
    "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz0123456789-_+&<",
];
/// Ways to print a piece of the variable `V`.
const CUTS: [&str; 9] = [
    "echo \"${V#*:}\"",
    "echo \"${V%@*}\"",
    "echo \"${V##*/}\"",
    "echo \"${V:3:17}\"",
    "echo \"${V: -11}\"",
    "echo \"$V\" | cut -c 9-30",
    "echo \"$V\" | tr '/:@' '\\n'",
    "echo \"${V:2}\" | base64",
    "docker service update -d --env-add \"PIECE=${V:1:22}\" app_worker",
];

/// A variable with a random name and shape: its line in an env file, commands that cut it apart, and its random part.
fn random_variable(random: &mut ChaCha8Rng, number: usize) -> (String, String, String) {
    let words = Vec::from_iter(NAME_WORDS.split(' '));
    let name = format!("V{number}_{}", Vec::from_iter(words.sample(random, 2).copied()).join("_"));
    let alphabet = Vec::from_iter(ALPHABETS.choose(random).unwrap().chars());
    let length = random.random_range(12..90);
    let core: String = (0..length).map(|_| alphabet.choose(random).unwrap()).collect();
    let value = SHAPES.choose(random).unwrap().replace("{}", &core);
    let cuts = Vec::from_iter(
        CUTS.sample(random, 3).map(|cut| cut.replace("$V", "${V}").replace("${V", &format!("${{{name}"))),
    );
    (format!("{name}='{value}'\n"), cuts.join("\n") + "\n", core)
}

/// Every 8 consecutive characters of some values.
fn fragments(values: &[String]) -> Vec<&str> {
    values.iter().flat_map(|value| (0..=value.len() - 8).map(|start| &value[start..start + 8])).collect()
}

/// Each file outside `deploy` that has one of these texts, with the line that has it.
fn files_with(sandbox: &Sandbox, texts: &[&str]) -> Vec<(String, String)> {
    let pattern = regex::Regex::new(&Vec::from_iter(texts.iter().map(|text| regex::escape(text))).join("|")).unwrap();
    let files = files_in(&sandbox.0, "").into_iter().filter(|(name, _)| !name.starts_with("deploy/"));
    files
        .filter_map(|(name, text)| {
            Some((name, text.lines().find(|line| pattern.is_match(line))?.chars().take(300).collect()))
        })
        .collect()
}

/// A project whose passwords stand in every place that we know of.
struct Project {
    sandbox: Sandbox,
    /// The random part of each password.
    cores: Vec<String>,
    /// The random part of each value that has a random name.
    values: Vec<String>,
    variable: String,
}

impl Project {
    fn generate(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let cores = Vec::from_iter((0..8).map(|_| format!("7{}", Alphanumeric.sample_string(&mut random, 11))));
        let mut password = |index: usize| {
            let noise = ["", "-", "<b>", "&", "%41", "=", "é", "+/", "!#"].choose(&mut random).unwrap();
            format!("{}{noise}{}", &cores[index][..4], cores[index])
        };
        let [database, token, unnamed, secret, variable] = [0, 1, 2, 3, 4].map(&mut password);
        let [url, command, unread] = [&cores[5], &cores[6], &cores[7]];
        let newline = ["\n", "\r\n"].choose(&mut random).unwrap();
        let story = [
            "kill app_db.1",
            "kill m1",
            "docker service update -d --image broken:1 app_db; wait 9s; docker service rollback -d app_db",
            "docker service update -d --update-failure-action rollback --image broken:1 app_db",
        ];
        let story = story[seed as usize % story.len()];
        let order = ["stop-first", "start-first"].choose(&mut random).unwrap();

        let (lines, cuts, values): (String, String, Vec<_>) =
            (0..8).map(|it| random_variable(&mut random, it)).collect();

        let sandbox = Sandbox::empty(&format!("passwords-seed-{seed}"));
        sandbox.write(
            "deploy/prod.env",
            &format!("DB_PASSWORD='{database}'\nREGISTRY_TOKEN='{token}'\nMAILER='{unnamed}'\n{lines}"),
        );
        sandbox.write("deploy/app.env", &format!("DATABASE_URL=mysql://app:{url}@db/app{newline}MODE=fast{newline}"));
        sandbox.write("deploy/staging.env", &format!("DB_PASSWORD={unread}{newline}"));
        sandbox.write("deploy/signing.txt", &format!("{secret}\n"));
        sandbox.write("deploy/deploy.sh", &format!("{SCRIPT}{cuts}"));
        sandbox.write("deploy/stack.yml", &STACK.replace("LITERAL", command).replace("ORDER", order));
        sandbox.write("test.toml", &SCENARIO.replace("STORY", story));
        Self { sandbox, cores, values, variable }
    }

    fn run(&self, line: &str, statuses: &[i32]) {
        let variables = [("DB_PASSWORD", self.variable.as_str()), ("MAILER", &self.cores[2])];
        let output = job(&self.sandbox, line, &variables);
        assert!(statuses.contains(&output.status.unwrap()), "{line}: {}{}", output.stdout, output.stderr);
    }
}

const SCRIPT: &str = r#"set -a; . ./prod.env; set +a
docker login -u ci -p "$REGISTRY_TOKEN"
docker stack deploy -c stack.yml app
docker service update -d --env-add "MAILER=$MAILER" app_worker
"#;

const STACK: &str = r#"services:
  db:
    image: mysql:8
    environment: { MYSQL_ROOT_PASSWORD: "${DB_PASSWORD}" }
    healthcheck: { test: [CMD, mysql, -uroot, "-p${DB_PASSWORD}", -e, select 1] }
    volumes: ["data:/var/lib/mysql"]
  cache:
    image: redis:7
    command: redis-server --requirepass LITERAL
    healthcheck: { test: redis-cli -a LITERAL ping, interval: 5s }
    deploy: { update_config: { order: ORDER, failure_action: rollback } }
  worker:
    image: acme/worker:1
    env_file: app.env
    secrets: [signing]
    deploy: { update_config: { order: ORDER } }
    healthcheck: { test: [CMD, check-mail, "${MAILER}"] }
secrets: { signing: { file: signing.txt } }
volumes: { data: {} }
"#;

const SCENARIO: &str = r#"format = 1
name = "test"
duration = "2m"
strict = false
cluster = { managers = 1 }
files = { deploy = "deploy" }
vars = { API_KEY = "none", least = 1 }
images."broken:1".exits = 1

[[step]]
at = "0s"
run = "cd deploy && bash deploy.sh && docker run -d -e 'K=$API_KEY' nginx"

[[step]]
name = "look"
at = "70s"
run = """
docker service inspect app_db app_worker
docker ps; docker ps --no-trunc
docker exec $(docker ps -qf name=app_worker) sh -c 'env; cat /run/secrets/signing; base64 /run/secrets/signing'
"""

[[step]]
at = "90s"
run = "STORY"

[[expect]]
from = "80s"
always = 'services["app_db"].live >= $least'

[[output]]
step = "look"
contains = "MODE=fast"
"#;

#[test]
#[ignore = "slow"]
fn only_a_recording_that_has_read_a_password_holds_it() {
    for seed in sample(0..6, 6) {
        let project = Project::generate(seed);
        let set = format!("--set API_KEY={}", project.variable);
        for (name, least, status) in [("passed", 0, 0), ("failed", 1, 1)] {
            let test = format!("test.toml {set} --set least={least}");
            let reports =
                |kind: &str| format!("--json {name}/{kind}.json --junit {name}/{kind}.xml --report {name}/{kind}.html");
            let tables = format!("--tasks {name}/tasks.csv --series {name}/series.csv");
            project.run(
                &format!(
                    "run {test} --verbose --trace {name}/trace.jsonl {tables} {} --out {name}/run --shrink",
                    reports("run")
                ),
                &[status],
            );
            project.run(
                &format!("sweep {test} --seeds 1..2 --shard 1/1 {} --out {name}/sweep", reports("shard")),
                &[status],
            );
            project.run(&format!("merge {name}/shard.json {}", reports("merged")), &[status]);
            project.run(&format!("run {test} --json -"), &[status]);
        }
        assert_eq!(failures(&project.sandbox, "failed/run/test.min.toml"), failures(&project.sandbox, "test.toml"));
        let compare = "--seeds 1..1 --policy swarm --policy binpack --json c.json --csv c.csv --report c.html";
        project.run(&format!("compare test.toml {set} {compare}"), &[0, 1]);
        project.run(&format!("run test.toml {set} --set output.1.contains=absent --junit output.xml"), &[1]);
        project.run(&format!("run test.toml {set} --set nothing=1"), &[2]);
        project.run("check test.toml", &[0]);
        project.run(&format!("why test.toml {set} --at 95s app_db"), &[0]);
        project.run("new copy/test --from test.toml", &[0]);
        for format in ["txt", "svg", "ans", "cast"] {
            project.run(&format!("shot test.toml --at 70s --until 74s --size 200x100 -o shot.{format}"), &[0]);
        }
        let drill = "--seeds 1..1 --only update --json d.json --junit d.xml --report d.html --sarif d.sarif --patch d.patch --out drill";
        project.run(&format!("drill deploy/stack.yml --verbose {drill}"), &[0, 1]);
        project.run("incident --from-stack deploy/stack.yml --course course", &[0]);
        project.run("incident --course course --seed 1 --plain --record incident.rec", &[0]);
        assert!(!shows(&project.sandbox.read("incident.rec"), &project.cores), "seed {seed}");
        // A shell is the user's own terminal, on which `echo` prints what it would on a real host.
        project.sandbox.write("script.sh", "cd /vagrant; bash deploy.sh >/dev/null; wait 1m\n");
        project.run("shell --managers 1 --workers 0 --share deploy script.sh --record lab.rec", &[0]);
        project.run(&format!("compare lab.rec {compare}"), &[0, 1]);
        project.run("why lab.rec app_worker", &[0]);
        project.run("shot lab.rec", &[0]);
        project.run("lesson record lab.rec own", &[0]);

        let recordings = leaks(&project.sandbox, &project.cores);
        assert!(
            recordings.contains("lab.rec") && recordings.iter().all(|name| name.ends_with(".rec")),
            "seed {seed}: {recordings:?}"
        );
        let holders = files_with(&project.sandbox, &fragments(&[&project.cores[..], &project.values].concat()));
        assert!(holders.iter().all(|(name, _)| name.ends_with(".rec")), "seed {seed}: {holders:?}");
        recordings.iter().for_each(|name| assert_for_owner(&project.sandbox, name));
        assert_eq!(leaks(&project.sandbox, &project.cores[7..]), BTreeSet::new(), "seed {seed}: an unread file");
        for (name, text) in files_in(&project.sandbox.0, "").iter().filter(|(name, _)| name.ends_with(".json")) {
            assert!(text.parse::<Value>().is_ok(), "seed {seed}: {name}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_report_has_eight_characters_of_a_value_whatever_its_name_and_shape() {
    for seed in sample(100..140, 5) {
        let project = Project::generate(seed);
        let reports = "--json r.json --junit r.xml --report r.html --trace t.jsonl";
        project.run(&format!("run test.toml --set output.1.contains=absent --verbose {reports}"), &[1]);
        project.run("shot test.toml --at 60s --size 80x200 -o shot.txt", &[0]);
        assert!(project.sandbox.read("r.json").parse::<Value>().is_ok(), "seed {seed}");
        assert_eq!(files_with(&project.sandbox, &fragments(&project.values)), [], "seed {seed}");
        assert_eq!(
            leaks(&project.sandbox, &Vec::from_iter(project.values.iter().map(|it| &it[it.len() - 12..]))),
            BTreeSet::new()
        );
    }
}
