//! No password reaches a file or a log that is meant for others. Every password here is a dummy.

use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, root, sample};
use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use rand::SeedableRng as _;
use rand::distr::{Alphanumeric, SampleString as _};
use rand::seq::IndexedRandom as _;
use rand_chacha::ChaCha8Rng;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The values of `deploy/prod.env`.
const VALUES: [&str; 2] = ["example-password", "example-token"];
const ON_GITHUB: [(&str, &str); 2] = [("GITHUB_ACTIONS", "true"), ("GITHUB_STEP_SUMMARY", "summary.md")];

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("passwords-{name}"));
    sandbox.copy_in(&root().join("tests/cases/passwords"), ".");
    sandbox
}

fn files_in(folder: &Path, prefix: &str) -> BTreeMap<String, String> {
    let mut files = BTreeMap::new();
    for path in std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let name = format!("{prefix}{}", path.file_name().unwrap().display());
        if path.is_dir() {
            files.extend(files_in(&path, &format!("{name}/")));
        } else {
            files.insert(name, String::from_utf8_lossy(&std::fs::read(path).unwrap()).into_owned());
        }
    }
    files
}

/// Whether a text has one of these letters and digits, which no escaping changes, as they are or in Base64.
fn shows(text: &str, values: &[impl AsRef<str>]) -> bool {
    let is_encoded = |value: &str, skipped: usize| {
        let bytes = &value.as_bytes()[skipped..];
        text.contains(&BASE64_STANDARD_NO_PAD.encode(&bytes[..bytes.len() / 3 * 3]))
    };
    values
        .iter()
        .map(AsRef::as_ref)
        .any(|value| text.contains(value) || (0..3).any(|skipped| is_encoded(value, skipped)))
}

/// The files outside `deploy` that show a value.
fn leaks(sandbox: &Sandbox, values: &[impl AsRef<str>]) -> BTreeSet<String> {
    let files = files_in(&sandbox.0, "").into_iter();
    files.filter(|(name, text)| !name.starts_with("deploy/") && shows(text, values)).map(|(name, _)| name).collect()
}

/// Runs a command as a job of GitHub Actions, and appends its output to `job.log`.
fn job(sandbox: &Sandbox, line: &str, variables: &[(&str, &str)]) -> ProcessOutput {
    let arguments = Vec::from_iter(line.split_whitespace());
    let output = sandbox.run_with_env(&arguments, &[&ON_GITHUB, variables].concat(), "");
    let log = std::fs::read_to_string(sandbox.0.join("job.log")).unwrap_or_default();
    sandbox.write("job.log", &format!("{log}{}{}", output.stdout, output.stderr));
    output
}

fn assert_for_owner(sandbox: &Sandbox, file: &str) {
    assert!(sandbox.0.join(file).is_file());
    #[cfg(unix)]
    assert_eq!(std::os::unix::fs::MetadataExt::mode(&sandbox.0.join(file).metadata().unwrap()) & 0o077, 0, "{file}");
}

/// The failed checks of a run.
fn failures(sandbox: &Sandbox, scenario: &str) -> Vec<(Value, Value)> {
    let output = sandbox.run(&format!("run {scenario} --json -"), "");
    let report: Value = output.stdout.parse().expect(&output.stderr);
    let checks = report["expectations"].as_array().unwrap().iter().filter(|check| check["verdict"] == "failed");
    checks.map(|check| (check["name"].clone(), check["at"].clone())).collect()
}

#[test]
fn the_reports_of_a_sweep_hold_no_value_of_an_env_file() {
    let sandbox = fixtures("sweep");
    let output =
        job(&sandbox, "sweep leak.toml --seeds 1..2 --report r.html --json r.json --out failures --shrink", &[]);
    assert_eq!(output.status, Some(1));
    assert_eq!(leaks(&sandbox, &VALUES), BTreeSet::new());
    assert!(sandbox.read("r.html").contains("docker login -u ci -p ***"));
    assert!(sandbox.read("r.json").contains("mysql -uroot -p***"));
    assert_eq!(failures(&sandbox, "failures/leak.min.toml"), failures(&sandbox, "leak.toml --seed 1"));
}

#[test]
#[cfg(target_os = "linux")]
fn the_journal_of_an_unfinished_sweep_holds_no_password() {
    let sandbox = fixtures("journal");
    assert_eq!(sandbox.run("sweep leak.toml --seeds 1..1 --json r.json --junit /dev/full", "").status, Some(2));
    assert!(sandbox.read("r.json.partial").contains("mysql -uroot"));
    assert_eq!(leaks(&sandbox, &VALUES), BTreeSet::new());
}

#[test]
fn the_pages_of_a_class_show_commands_without_their_passwords() {
    let sandbox = fixtures("grade");
    sandbox.copy_in(&root().join("tests/attempts/2c2dd41/lessons"), "lessons");
    let typed = "\nput deploy as /d\ncd /d; bash deploy.sh; echo example-token\ndocker login -u ci -p student-007\n";
    sandbox.ok("learn any-means --student student-007 --record student-007.rec", typed);
    sandbox.run("grade student-007.rec --course lessons --report pages --json g.json --junit g.xml --out g.csv", "");
    let pages = files_in(&sandbox.0.join("pages"), "");
    assert!(pages.values().any(|page| page.contains("docker login -u ci -p ***")));
    assert!(sandbox.read("g.csv").contains("student-007"));
    assert!(leaks(&sandbox, &VALUES).iter().all(|name| name.ends_with(".rec") || name == ".stdin"));
}

#[test]
fn a_common_password_changes_nothing_else_in_a_report() {
    let sandbox = fixtures("common");
    let report = || sandbox.run("run leak.toml --json -", "").stdout.parse::<Value>().unwrap();
    let expected = report();
    for (password, token) in [("mysql", "1"), ("running", "app")] {
        sandbox.write("deploy/prod.env", &format!("DB_PASSWORD={password}\nREGISTRY_TOKEN={token}\n"));
        let report = report();
        for key in ["story", "expectations", "assumptions", "failures"] {
            assert_eq!(report[key], expected[key], "{password}");
        }
    }
}

#[test]
fn a_shrunk_scenario_leaves_out_a_file_whose_value_the_failure_needs() {
    let sandbox = fixtures("needed");
    sandbox.write("deploy/other.env", "OTHER_TOKEN=example-other\n");
    sandbox.edit("deploy/deploy.sh", "docker stack", "[ ${#REGISTRY_TOKEN} = 13 ] && docker stack");
    let output = job(&sandbox, "run leak.toml --out failures --shrink", &[]);
    assert!(output.stderr.contains("deploy/prod.env"), "{}", output.stderr);
    assert_eq!(leaks(&sandbox, &[VALUES[0], VALUES[1], "example-other"]), BTreeSet::new());
    let copies = files_in(&sandbox.0.join("failures/leak.min.files"), "");
    assert_eq!(Vec::from_iter(copies.keys()), ["1-deploy-deploy.sh", "2-deploy-other.env", "4-deploy-stack.yml"]);

    assert_eq!(sandbox.run("run failures/leak.min.toml", "").status, Some(2));
    sandbox.write("failures/leak.min.files/3-deploy-prod.env", &sandbox.read("deploy/prod.env"));
    assert_eq!(failures(&sandbox, "failures/leak.min.toml"), failures(&sandbox, "leak.toml"));
}

#[test]
fn a_shrunk_scenario_keeps_a_password_that_a_step_spells_out() {
    let sandbox = fixtures("typed");
    sandbox.edit(
        "leak.toml",
        "bash deploy.sh",
        "export DB_PASSWORD=example-typed && docker stack deploy -c stack.yml app",
    );
    sandbox.run("run leak.toml --out failures --shrink", "");
    assert!(sandbox.read("failures/leak.min.toml").contains("example-typed"));
    assert_eq!(failures(&sandbox, "failures/leak.min.toml"), failures(&sandbox, "leak.toml"));
}

#[test]
fn a_recording_holds_a_confidential_file_only_once_it_is_read() {
    let sandbox = fixtures("recording");
    sandbox.write("deploy/notes.txt", "example-unread\n");
    sandbox.edit("deploy/stack.yml", "services:", "secrets: { s: { file: notes.txt } }\nservices:");
    let values = [VALUES[0], "example-unread"];
    sandbox.ok("shell --share deploy --record unread.rec", "docker node ls; ls -l /vagrant\n");
    sandbox.ok("play leak.toml --plain --set step.1.run=ls --record played.rec", "");
    assert_eq!(leaks(&sandbox, &values), BTreeSet::new());

    let read = sandbox.run("shell --share deploy --record read.rec", "cat /vagrant/prod.env\n");
    assert!(
        read.stdout.contains(VALUES[0])
            && read.stderr.lines().any(|line| line.contains("read.rec") && line.contains("prod.env"))
    );
    assert!(shows(&sandbox.read("read.rec"), &values[..1]) && !shows(&sandbox.read("read.rec"), &values[1..]));
    assert_for_owner(&sandbox, "read.rec");
}

#[test]
fn a_condition_reads_the_confidential_file_that_it_names_and_no_other() {
    let sandbox = fixtures("condition");
    sandbox.write("deploy/other.env", "OTHER_TOKEN=example-other\n");
    let start = "docker run -d -v /vagrant:/d nginx";
    let condition = r#"truth.containers.exists(c, c.files["/d/prod.env"].contains("DB_PASSWORD"))"#;
    sandbox.ok("shell --share deploy --record lab.rec", &format!("{start}\nwait until {condition}\n"));
    let head = "format = 1\nname = 'x'\nduration = '30s'\ncluster.managers = 1\nfiles = { '/vagrant' = 'deploy' }";
    sandbox.write(
        "x.toml",
        &format!("{head}\n[[step]]\nat = '0s'\nrun = '{start}'\n[[expect]]\nat = '30s'\ncheck = '!{condition}'"),
    );
    assert_eq!(failures(&sandbox, "x.toml").len(), 1);
    sandbox.ok("play x.toml --plain --record played.rec", "");
    for recording in ["lab.rec", "played.rec"] {
        assert!(shows(&sandbox.read(recording), &VALUES) && !shows(&sandbox.read(recording), &["example-other"]));
        sandbox.ok(&format!("play {recording} --plain"), &format!("wait until {condition}\n"));
    }

    sandbox.ok("shell --share deploy --record unread.rec", &format!("{start}\n"));
    let unknown = sandbox.run("play unread.rec --plain", &format!("wait until !{condition}\necho status=$?\n"));
    assert!(unknown.stdout.contains("status=") && !unknown.stdout.contains("status=0"), "{}", unknown.stdout);
}

#[test]
fn a_recording_with_a_typed_password_is_for_its_owner_and_says_so() {
    let sandbox = fixtures("login");
    for (index, script) in [
        "docker login -u ci -p example-typed\n",
        "docker service create -d -e DB_PASSWORD=example-typed nginx\n",
        "echo example-typed | docker secret create pw -\n",
    ]
    .iter()
    .enumerate()
    {
        let output = sandbox.run(&format!("shell --record {index}.rec"), &format!("{script}save {index}.toml\n"));
        let copied = sandbox.run(&format!("new copy-{index} --from {index}.rec"), "");
        for file in [format!("{index}.rec"), format!("{index}.toml"), format!("copy-{index}.toml")] {
            let messages = format!("{}{}", output.stderr, copied.stderr);
            assert!(
                messages.contains(&format!("{file} ")) && !messages.contains("example-typed"),
                "{file}: {messages}"
            );
            assert_for_owner(&sandbox, &file);
        }
    }
    sandbox.edit("leak.toml", "files =", "vars = { API_KEY = 'none' }\nfiles =");
    sandbox.edit("leak.toml", "cd deploy && bash deploy.sh", "echo $API_KEY > key");
    let played = sandbox.run("play leak.toml --plain --set API_KEY=example-typed --record set.rec", "");
    assert!(played.stderr.contains("API_KEY"), "{}", played.stderr);
    assert_for_owner(&sandbox, "set.rec");
    let ordinary = sandbox.run("shell --record plain.rec", "docker swarm join-token -q worker > /dev/null\n");
    assert_eq!(ordinary.stderr, "");
}

/// A project whose passwords stand in every place that we know of.
struct Project {
    sandbox: Sandbox,
    /// The random part of each password.
    cores: Vec<String>,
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

        let sandbox = Sandbox::empty(&format!("passwords-seed-{seed}"));
        sandbox.write(
            "deploy/prod.env",
            &format!("DB_PASSWORD='{database}'\nREGISTRY_TOKEN='{token}'\nMAILER='{unnamed}'\n"),
        );
        sandbox.write("deploy/app.env", &format!("DATABASE_URL=mysql://app:{url}@db/app{newline}MODE=fast{newline}"));
        sandbox.write("deploy/staging.env", &format!("DB_PASSWORD={unread}{newline}"));
        sandbox.write("deploy/signing.txt", &format!("{secret}\n"));
        sandbox.write("deploy/deploy.sh", SCRIPT);
        sandbox.write("deploy/stack.yml", &STACK.replace("LITERAL", command).replace("ORDER", order));
        sandbox.write("test.toml", &SCENARIO.replace("STORY", story));
        Self { sandbox, cores, variable }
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
        project.sandbox.write("script.sh", "cd /vagrant; bash deploy.sh; wait 1m\n");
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
        recordings.iter().for_each(|name| assert_for_owner(&project.sandbox, name));
        assert_eq!(leaks(&project.sandbox, &project.cores[7..]), BTreeSet::new(), "seed {seed}: an unread file");
        for (name, text) in files_in(&project.sandbox.0, "").iter().filter(|(name, _)| name.ends_with(".json")) {
            assert!(text.parse::<Value>().is_ok(), "seed {seed}: {name}");
        }
    }
}
