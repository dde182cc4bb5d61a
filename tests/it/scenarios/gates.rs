//! A check does not pass because its deadline is short, and a result says what made it.

use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::{Value, json};
use swarmlab::Lab;
use swarmlab::internals::engine::Seed;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("gates-{name}"));
    sandbox.copy_in(&root().join("tests/cases/gates"), ".");
    sandbox
}

fn report(sandbox: &Sandbox, command: &str) -> Value {
    let output = sandbox.run(&format!("{command} --json -"), "");
    output.stdout.parse().unwrap_or_else(|_| panic!("{command}: {}", output.stderr))
}

#[test]
fn a_replica_that_never_recovers_fails_any_deadline() {
    let sandbox = cases("hung");
    for within in ["1s", "1m", "2m"] {
        let report = report(&sandbox, &format!("run hung.toml --set expect.1.within={within}"));
        assert_eq!(
            (&report["outcome"], &report["warnings"][0]["kind"]),
            (&json!("failed"), &json!("held_before_fault"))
        );
    }
}

const FAULTS: [&str; 8] = [
    "unhealthy web.1",
    "kill w1",
    "kill m1",
    "pause w1",
    "kill w1 daemon",
    "partition w1",
    "kill w1; wait 8s; boot w1",
    "docker service update -d --image nginx:nope web",
];
const CHECKS: [&str; 4] = [
    "services['web'].live == 3",
    "services['web'].running == 3",
    "nodes.all(n, n.status == 'ready')",
    "raft.leader != ''",
];
const DEADLINES: [u32; 5] = [150, 90, 40, 10, 1];

#[test]
#[ignore = "slow"]
fn a_shorter_deadline_never_turns_a_strict_failure_into_a_pass() {
    let sandbox = Sandbox::empty("gates-deadlines");
    let mut doubted = 0;
    for (seed, fault) in (0..).zip(FAULTS.repeat(if full_run() { 8 } else { 2 })) {
        let mut random = Seed(seed).stream("deadlines", &0u8);
        let check = CHECKS[random.below(CHECKS.len() as u64) as usize];
        let restart = ["any", "none"][random.below(2) as usize];
        let from = 60 + random.below(8);
        let head = format!(
            "format = 1\nname = 'case'\nseed = {seed}\nduration = '4m'\ncluster = {{ managers = 3, workers = 1 }}
            step = [{{ at = '0s', run = 'docker service create -d --name web --replicas 3 --health-cmd true --constraint node.hostname!=m3 \
            --restart-condition {restart} nginx' }}, {{ at = '1m', run = '{fault}' }}]\n"
        );
        let mut has_failed = false;
        for within in DEADLINES {
            let expectation = format!("[[expect]]\nfrom = '{from}s'\nwithin = '{within}s'\neventually = {check:?}\n");
            sandbox.write("case.toml", &format!("{head}{expectation}"));
            let report = report(&sandbox, "run case.toml --strict");
            let fails = report["outcome"] != "held";
            assert!(fails || !has_failed, "{}", sandbox.read("case.toml"));
            has_failed = fails;
            doubted += usize::from(report["warnings"].to_string().contains("held_before_fault"));
        }
    }
    assert!(doubted > 0);
}

#[test]
fn a_lab_doubts_a_short_wait_that_held_before_the_fault() {
    let mut lab = Lab::new(1, 2);
    lab.run("docker service create -q --name web --replicas 2 --health-cmd true --restart-condition none nginx")
        .unwrap();
    lab.run("unhealthy web.1").unwrap();
    lab.eventually("services['web'].live == 2", "5s").unwrap();
    assert!(lab.warnings().iter().any(|warning| warning.starts_with("held_before_fault")), "{:?}", lab.warnings());
}

#[test]
#[ignore = "slow"]
fn every_result_names_its_version_and_its_model() {
    let sandbox = cases("versions");
    let (version, model) = (env!("CARGO_PKG_VERSION"), swarmlab::internals::session::MODEL);
    let compare = "compare threshold.toml --policy swarm --policy binpack --seeds 1..1";
    for command in
        ["run hung.toml", "sweep hung.toml --seeds 1..1", compare, "drill limit.yml --only update --seeds 1..1"]
    {
        let report = report(&sandbox, command);
        assert_eq!((&report["version"], &report["model"]), (&json!(version), &json!(model)), "{command}");
    }
    let text = sandbox.run("run hung.toml --set expect.1.from=3m --set expect.1.within=1s", "").stdout;
    assert!(text.contains("replay: ") && text.contains(&format!("swarmlab {version}, model {model}")), "{text}");
}

#[test]
#[ignore = "slow"]
fn merge_names_the_versions_of_shards_that_do_not_fit() {
    let sandbox = cases("merge");
    let shard = |index: u32| report(&sandbox, &format!("sweep threshold.toml --seeds 1..2 --shard {index}/2"));
    let (first, mut second) = (shard(1), shard(2));
    sandbox.write("1.json", &first.to_string());
    sandbox.write("2.json", &second.to_string());
    assert_eq!(report(&sandbox, "merge 1.json 2.json")["version"], first["version"]);
    second["version"] = "7.7.7".into();
    sandbox.write("2.json", &second.to_string());
    let output = sandbox.run("merge 1.json 2.json", "");
    assert!(
        output.status == Some(2)
            && output.stderr.contains("7.7.7")
            && output.stderr.contains(env!("CARGO_PKG_VERSION"))
    );
}

#[test]
#[ignore = "slow"]
fn a_shrunk_file_can_be_swept_beside_its_original() {
    let sandbox = cases("shrunk");
    assert_eq!(sandbox.run("sweep data.toml --seeds 1..20 --shrink --out failures", "").status, Some(1));
    assert!(
        sandbox
            .read("failures/data.min.toml")
            .lines()
            .take_while(|line| line.starts_with('#'))
            .any(|line| line.contains("copies"))
    );
    let both = report(&sandbox, "sweep data.toml failures/data.min.toml --seeds 1..1 --out again");
    assert_eq!((&both[0]["scenario"], &both[1]["scenario"]), (&json!("data"), &json!("data.min")));
}

#[test]
fn a_run_that_skips_its_only_threshold_is_inconclusive() {
    let output = cases("threshold").run("run threshold.toml --set threshold.1.statistic=mean", "");
    assert_eq!(output.status, Some(3));
    assert!(output.stdout.contains("swarmlab sweep"), "{}", output.stdout);
}
