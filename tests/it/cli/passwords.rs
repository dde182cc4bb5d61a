//! No password reaches a file or a log that is meant for others. Every password here is a dummy.

mod generated;
mod values;

use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, root};
use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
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
fn a_shrunk_scenario_replaces_a_password_that_a_step_spells_out() {
    let sandbox = fixtures("typed");
    sandbox.edit(
        "leak.toml",
        "bash deploy.sh",
        "export DB_PASSWORD=example-typed && docker stack deploy -c stack.yml app",
    );
    job(&sandbox, "run leak.toml --out failures --shrink", &[]);
    assert_eq!(leaks(&sandbox, &["example-typed"]), BTreeSet::from(["leak.toml".to_owned()]));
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
