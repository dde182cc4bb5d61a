//! `run`, `sweep` and `merge` in CI: folders, report files, GitHub Actions, shards and resuming.

mod templates;

use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, program};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::Stdio;

/// The election misses its deadline with some seeds.
const ELECTION: &str = r#"format = 1
name = "election"
duration = "30s"
cluster = { managers = 3, workers = 1 }
chaos = { every = "8s", lasts = "2s", targets = "workers", faults = ["pause"] }
step = [{ at = "1s", run = "kill m1" }]
[[expect]]
name = "<b>100%, soon"
from = "2s"
within = "11s"
eventually = 'raft.leader != "" && raft.leader != "m1"'
[[expect]]
name = "m2 wins"
sometimes = 'raft.leader == "m2"'
[[measure]]
name = "a third of the term"
value = 'double(raft.term) / 3.0'
"#;

fn sandbox(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.write("tests/a.toml", ELECTION);
    sandbox.write("tests/more/b.toml", "format = 1\nname = 'idle'\nduration = '1s'\ncluster.managers = 1\n");
    sandbox
}

fn json_of(sandbox: &Sandbox, line: &str) -> Value {
    let result = sandbox.run(&format!("{line} --json -"), "");
    serde_json::from_str(&result.stdout).unwrap_or_else(|_| panic!("{line}: {}", result.stderr))
}

#[test]
#[ignore = "slow"]
fn merged_shards_equal_the_whole_sweep_in_every_format() {
    let sandbox = sandbox("ci-merge");
    let reports = |line: &str, name: &str| {
        let result = sandbox.run(&format!("{line} --json {name}.json --junit {name}.xml --report {name}.html"), "");
        assert_eq!(result.status, Some(1), "{}", result.stderr);
        (result.stdout, ["json", "xml", "html"].map(|extension| sandbox.read(&format!("{name}.{extension}"))))
    };
    let sweep = "sweep tests/a.toml tests/more/b.toml --seeds 1..7 --set cluster.workers=2";
    for shard in [1, 2] {
        sandbox.run(&format!("{sweep} --shard {shard}/2 --json {shard}.json"), "");
    }
    let unsharded = reports(sweep, "whole");
    assert_eq!(reports("merge 2.json 1.json", "merged"), unsharded);
    let [json, junit, html] = unsharded.1;
    assert!(
        junit.contains(r#"name="&lt;b&gt;100%, soon" classname="election" file="tests/a.toml" line="7"><failure"#),
        "{junit}"
    );
    assert!(html.contains("RequestVote") && html.contains("m1, term") && !html.contains("<b>"));
    std::fs::remove_dir_all(sandbox.0.join("tests")).unwrap();
    assert_eq!(reports("merge 1.json 2.json", "elsewhere").1[..2], [json, junit]);
}

#[test]
#[ignore = "slow"]
fn shards_that_do_not_fit_are_refused() {
    let sandbox = sandbox("ci-mismatch");
    for (name, options) in [
        ("a", "1..4 --shard 1/2"),
        ("b", "1..4 --shard 2/2"),
        ("range", "1..6 --shard 2/2"),
        ("count", "1..4 --shard 2/3"),
        ("set", "1..4 --shard 2/2 --set duration=2s"),
    ] {
        sandbox.ok(&format!("sweep tests/more --json {name} --seeds {options}"), "");
    }
    sandbox.write("short", &sandbox.read("b").replace(r#""runs":2"#, r#""runs":1"#));
    sandbox.write("edited", &sandbox.read("b").replacen(r#"[2,"held""#, r#"[2,"failed""#, 1));
    sandbox.write("torn", &sandbox.read("b")[..50]);
    for (others, problem) in [
        ("", "missing: 2/2"),
        ("b a", "repeated"),
        ("range", "seed ranges"),
        ("count", "shard counts"),
        ("set", "scenario contents"),
        ("short", "incomplete"),
        ("edited", "damaged"),
        ("torn", "line 1 column 50"),
    ] {
        let result = sandbox.run(&format!("merge a {others} --json merged"), "");
        assert!(result.status == Some(2) && result.stderr.contains(problem), "{others}: {}", result.stderr);
    }
    assert!(!sandbox.0.join("merged").exists());
}

#[test]
#[ignore = "slow"]
fn sweep_checks_are_judged_only_over_all_seeds() {
    let sandbox = sandbox("ci-sweep-checks");
    let idle = sandbox.read("tests/more/b.toml");
    for rule in [
        "[[expect]]\nsometimes = '!raft.quorum'",
        "[[measure]]\nname = 'n'\nvalue = 'nodes.size()'\n[[threshold]]\nmeasure = 'n'\nstatistic = 'p99'\nat_most = 0",
    ] {
        sandbox.write("x.toml", &format!("{idle}{rule}"));
        assert_eq!(sandbox.run("run x.toml", "").status, Some(3));
        sandbox.ok("sweep x.toml --seeds 1..2 --shard 1/2 --json a", "");
        sandbox.ok("sweep x.toml --seeds 1..2 --shard 2/2 --json b", "");
        for line in ["merge a b", "sweep x.toml --seeds 1..2"] {
            assert_eq!(sandbox.run(line, "").status, Some(1), "{line}: {rule}");
        }
    }
}

#[test]
#[ignore = "slow"]
#[allow(clippy::disallowed_methods, reason = "the test waits for another process")]
fn a_killed_sweep_resumes_to_the_same_json() {
    let sandbox = sandbox("ci-resume");
    let sweep = "sweep tests/a.toml --jobs 1 --json resumed.json --seeds";
    // The range is far too long to finish before the kill.
    let mut command = program(&sweep.split(' ').chain(["1..100000"]).collect::<Vec<_>>());
    let mut child = command.current_dir(&sandbox.0).stdout(Stdio::null()).spawn().unwrap();
    let journal = || std::fs::read_to_string(sandbox.0.join("resumed.json.partial")).unwrap_or_default();
    while journal().lines().count() < 5 && child.try_wait().unwrap().is_none() {
        std::thread::sleep(std::time::Duration::from_millis(5));
    }
    child.kill().unwrap();
    child.wait().unwrap();
    let kept = journal().lines().take(5).collect::<Vec<_>>().join("\n");
    for (options, resumes) in [("1..6", true), ("1..6 --set duration=29s", false)] {
        sandbox.write("resumed.json.partial", &kept[..kept.len() - 9]);
        let result = sandbox.run(&format!("{sweep} {options}"), "");
        assert_eq!(result.stderr.contains("after 3 of 6 seeds"), resumes, "{}", result.stderr);
        let unsharded = sandbox.run(&format!("sweep tests/a.toml --json - --seeds {options}"), "");
        assert_eq!((sandbox.read("resumed.json"), journal()), (unsharded.stdout, String::new()));
    }
    sandbox.write("resumed.json.partial", "notes");
    sandbox.run(&format!("{sweep} 1"), "");
    assert_eq!(journal(), "notes");
}

#[test]
#[ignore = "slow"]
fn fail_fast_stops_at_the_lowest_failing_seed_and_its_commands_work() {
    let sandbox = sandbox("ci-fail-fast");
    let report = json_of(&sandbox, "sweep tests --seeds 1..500 --fail-fast --jobs 3 --set cluster.workers=2");
    assert_eq!(report["failing"], json!([report["runs"]]));
    let arguments = |command: &Value| command.as_str().unwrap().replace("swarmlab ", "");
    let replayed = json_of(&sandbox, &arguments(&report["first_failing"]["replay"]));
    assert_eq!(replayed["fingerprint"], report["seeds"].as_array().unwrap().last().unwrap()[2]);
    let open = arguments(&replayed["failures"][0]["open"]);
    assert!(open.ends_with("--at 13s") && sandbox.ok(&format!("{open} --plain"), "hosts\n").contains("w2"), "{open}");
}

#[test]
fn github_gets_annotations_and_a_step_summary() {
    let sandbox = sandbox("ci-github");
    sandbox.edit("tests/a.toml", "11s", "1s");
    sandbox.write("summary.md", "earlier\n");
    let mut command = program(&["run", "tests", "--quiet"]);
    command.current_dir(&sandbox.0).env("GITHUB_ACTIONS", "true").env("GITHUB_STEP_SUMMARY", "summary.md");
    let ProcessOutput { stdout, .. } = command.output().unwrap().into();
    assert!(stdout.starts_with("::error file=tests/a.toml,line=7,title=election%3A <b>100%25%2C soon::"), "{stdout}");
    assert!(!stdout.contains("idle"), "{stdout}");
    let summary = sandbox.read("summary.md");
    assert!(
        summary.starts_with("earlier\n") && summary.contains("| idle | passed |") && summary.contains(r"\<b\>"),
        "{summary}"
    );
    let ProcessOutput { stdout, stderr, .. } = command.args(["--json", "-"]).output().unwrap().into();
    assert!(serde_json::from_str::<Value>(&stdout).is_ok() && stderr.starts_with("::error"));
}

#[test]
fn the_timeline_counts_running_tasks_and_leaves_out_exited_ones() {
    let sandbox = Sandbox::empty("ci-task-lanes");
    let services =
        (1..=7).map(|n| format!("{{ at = '20s', run = 'docker service create -d --name s{n} --replicas {n} nginx' }}"));
    let scenario = format!(
        "format = 1\nname = 'lanes'\nduration = '2m'\ncluster.managers = 1\n\
         step = [{}, {{ at = '1m', run = 'docker service update -d --force s1' }}]\n\
         workload = [{{ name = 'j', kind = 'job', count = 1, lifetime = '5s' }}]\n",
        Vec::from_iter(services).join(", ")
    );
    sandbox.write("s.toml", &scenario);
    sandbox.ok("run s.toml --report r.html", "");
    let page = sandbox.read("r.html");
    let lanes = page.split("Tasks of ").skip(1).map(|rest| {
        let (name, rest) = rest.split_once(" actually running (peak ").unwrap();
        (name, rest.split_once(')').unwrap().0.parse::<usize>().unwrap())
    });
    let lanes = BTreeMap::from_iter(lanes);
    assert_eq!(lanes.len(), 7, "six services have a lane, and the rest share one: {lanes:?}");
    assert_eq!(lanes.values().sum::<usize>(), 1 + (1..=7).sum::<usize>(), "{lanes:?}");
}
