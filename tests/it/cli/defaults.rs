//! The verdict of a scenario is right without any flag, and its reports reach their readers.

use crate::support::sandbox::Sandbox;
use crate::support::{cases, root};
use rand::{RngExt as _, SeedableRng as _};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("defaults-{name}"));
    sandbox.copy_in(&root().join("tests/cases/defaults"), ".");
    sandbox
}

/// The exit status and the JSON report.
fn report(sandbox: &Sandbox, line: &str) -> (i32, Value) {
    let result = sandbox.run(&format!("{line} --json -"), "");
    let json = serde_json::from_str(&result.stdout).unwrap_or_else(|_| panic!("{line}: {}", result.stderr));
    (result.status.unwrap(), json)
}

#[test]
fn a_run_that_tested_nothing_fails_unless_the_file_is_lenient() {
    let sandbox = fixtures("strict");
    for (file, kind) in [("misspelt.toml", "failed_step"), ("rolled-back.toml", "failed_release")] {
        for command in ["run", "sweep --seeds 1..1"] {
            let (status, json) = report(&sandbox, &format!("{command} {file}"));
            assert_eq!((status, &json["warnings"][0]["kind"]), (1, &kind.into()), "{command} {file}");
        }
        sandbox.edit(file, "duration", "strict = false\nduration");
        assert_eq!(report(&sandbox, &format!("run {file}")).0, 0);
        assert_eq!(report(&sandbox, &format!("run {file} --strict")).0, 1);
    }
}

#[test]
#[ignore = "slow"]
fn a_comparison_fails_on_a_warning() {
    let sandbox = fixtures("compare");
    let line = "compare misspelt.toml --vary cluster.workers=2,3 --seeds 1..2 -q";
    assert_eq!(sandbox.run(line, "").status, Some(1));
    assert_eq!(sandbox.run(&format!("{line} --set strict=false"), "").status, Some(0));
}

#[test]
fn varying_an_undeclared_variable_points_to_its_table() {
    let sandbox = fixtures("undeclared");
    let points_to_vars = |axis: &str| {
        let output = sandbox.run(&format!("compare misspelt.toml --vary {axis}=x,y --seeds 1..2"), "");
        assert_eq!(output.status, Some(2));
        output.stderr.contains("[vars]")
    };
    assert!(points_to_vars("replicas"));
    assert!(!points_to_vars("duration") && !points_to_vars("cluster.replicas"));
}

#[test]
#[ignore = "slow"]
fn a_single_replica_does_not_survive_every_seed() {
    let sandbox = fixtures("ties");
    let (status, json) = report(&sandbox, "sweep ties.toml --seeds 1..12");
    assert_eq!((status, &json["ties"]), (1, &"shuffled".into()));
    // The fixed order never puts the replica on the victim.
    let (_, natural) = report(&sandbox, "sweep ties.toml --seeds 1..12 --set ties=natural");
    assert_eq!((&natural["verdicts"]["held"], &natural["warnings"][0]["kind"]), (&12.into(), &"untested_check".into()));

    // Each seed is the same run in `run` and in `play`.
    for trial in json["seeds"].as_array().unwrap() {
        let seed = &trial[0];
        let (status, run) = report(&sandbox, &format!("run ties.toml --seed {seed}"));
        assert_eq!(run["fingerprint"], trial[2]);
        let tasks = "docker service ps web --format '{{.Node}}'\n";
        let nodes = sandbox.ok(&format!("play ties.toml --seed {seed} --at 25s --plain"), tasks);
        assert_eq!(nodes.lines().last() == Some("w1"), status == 1, "seed {seed}: {nodes}");
    }
}

#[test]
fn one_run_refutes_a_limit_on_the_maximum_and_no_other_statistic() {
    let sandbox = fixtures("threshold");
    let (status, json) = report(&sandbox, "run threshold.toml");
    assert_eq!(
        (status, &json["outcome"], &json["sweep_checks"][0]["verdict"]),
        (1, &"failed".into(), &"failed".into())
    );
    assert_eq!(report(&sandbox, "run threshold.toml --set threshold.1.at_most=29s").0, 0);
    let (status, json) = report(&sandbox, "run threshold.toml --set threshold.1.statistic=mean");
    assert_eq!((status, &json["outcome"]), (3, &"unknown".into()));
}

/// A sweep is the oracle: it fails exactly if one of its runs does, wherever runs can decide.
#[test]
#[ignore = "slow"]
fn runs_and_their_sweep_agree_on_generated_limits() {
    const STORIES: [(&str, &str); 3] = [
        ("kill w1", r#"services["web"].live == 3"#),
        ("kill m1; kill m2; wait 5s; boot m1", r#"raft.leader != "" && raft.leader != "m2""#),
        ("docker service update -d --entrypoint /missing web", r#"services["web"].release == "rolled_back""#),
    ];
    const LIMITS: [(&str, &str); 5] =
        [("max", "at_most"), ("min", "at_least"), ("max", "at_least"), ("min", "at_most"), ("mean", "at_most")];
    let (sandbox, mut random) = (Sandbox::empty("defaults-generated"), ChaCha8Rng::seed_from_u64(0));
    let mut verdicts = std::collections::BTreeSet::new();
    for case in 0..cases(30) as usize {
        let (fault, recovered) = STORIES[case % STORIES.len()];
        let (statistic, side) = LIMITS[case % LIMITS.len()];
        let limit = 1 << random.random_range(0..7);
        let text = format!(
            r#"format = 1
name = "limit"
duration = "90s"
strict = false
cluster = {{ managers = 3, workers = 1 }}
step = [
  {{ at = "0s", run = "docker service create -d --name web --replicas 3 --update-failure-action rollback nginx" }},
  {{ at = "20s", run = "{fault}" }},
]
measure = [{{ name = "recovery", from = "21s", until = '{recovered}' }}]
threshold = [{{ measure = "recovery", statistic = "{statistic}", {side} = "{limit}s" }}]
"#
        );
        sandbox.write("limit.toml", &text);
        let runs = [1, 2, 3].map(|seed| report(&sandbox, &format!("run limit.toml --seed {seed}")).0);
        match (statistic, side) {
            ("max", "at_most") | ("min", "at_least") => {
                let sweep = report(&sandbox, "sweep limit.toml --seeds 1..3").0;
                assert_eq!(runs.into_iter().max(), Some(sweep), "{text}");
            }
            _ => assert_eq!(runs, [3; 3], "{text}"),
        }
        verdicts.extend(runs);
    }
    assert_eq!(Vec::from_iter(verdicts), [0, 1, 3]);
}

#[test]
#[ignore = "slow"]
fn a_failed_check_is_explained_before_a_warning() {
    let sandbox = fixtures("spare-image");
    let (status, json) = report(&sandbox, "sweep spare-image.toml --seeds 1..10");
    assert_eq!((status, &json["verdicts"]["failed"]), (1, &10.into()));
    let (_, lenient) = report(&sandbox, "sweep spare-image.toml --seeds 1..10 --set strict=false");
    let outage = lenient["first_failing"]["seed"].as_u64().unwrap();
    assert_ne!(outage, 1);
    let text = sandbox.run("sweep spare-image.toml --seeds 1..10 --shrink --out failures", "").stdout;
    let replay = text.lines().rfind(|line| line.contains("swarmlab run spare-image.toml")).unwrap();
    assert!(replay.ends_with(&format!("--seed {outage}")), "{text}");
    assert!(sandbox.read("failures/spare-image.min.toml").contains("kill w1"));
}

#[test]
#[ignore = "slow"]
fn a_lost_task_does_not_pass_for_a_recovery() {
    let sandbox = fixtures("lost-task");
    let (status, json) = report(&sandbox, "run lost-task.toml");
    assert_eq!((status, &json["warnings"][0]["kind"]), (1, &"stale_count".into()));
    sandbox.edit("lost-task.toml", ".running >= 3", ".live >= 3");
    assert_eq!(report(&sandbox, "run lost-task.toml").0, 1);
    sandbox.edit("lost-task.toml", " --replicas-max-per-node 1", "");
    assert_eq!(report(&sandbox, "run lost-task.toml").0, 0);
    // Once the service is whole again, a test may show that Swarm still counts the lost task.
    sandbox.edit("lost-task.toml", ".live >= 3", ".running == 4");
    assert_eq!(report(&sandbox, "run lost-task.toml").0, 0);
}

#[test]
#[ignore = "slow"]
fn a_refusal_of_a_proxy_can_be_tested_beside_its_backends() {
    let sandbox = fixtures("refusal");
    assert_eq!(report(&sandbox, "run refusal.toml").0, 0);
    for other in ["load http://m1/admin rate=2/s for=10s expect=401", "load http://m1:81/ rate=2/s for=10s"] {
        let arguments = ["run", "refusal.toml", "--set", &format!("step.3.run={other}"), "--json", "-"];
        let json: Value = sandbox.run_with(&arguments, "").stdout.parse().unwrap();
        assert_eq!(json["warnings"][0]["kind"], "unforwarded_load", "{other}");
    }
}

#[test]
fn a_step_says_that_it_saved_nothing_and_an_export_has_no_such_step() {
    let sandbox = fixtures("save");
    let notice = |text: &str| text.matches("nothing was saved").count();
    assert_eq!(notice(&sandbox.ok("run save.toml --verbose", "")), 2);
    assert!(!sandbox.0.join("lab.rec").exists() && !sandbox.0.join("nodes.txt").exists());

    for ties in ["natural", "shuffled"] {
        let lines = format!("docker service create --name web nginx\nsave {ties}.rec\nkill w1; save {ties}.toml\n");
        sandbox.ok(&format!("shell --ties {ties}"), &lines);
        sandbox.ok(&format!("new copy-{ties} --from {ties}.rec"), "");
        for file in [format!("{ties}.toml"), format!("copy-{ties}.toml")] {
            let scenario: toml::Table = sandbox.read(&file).parse().unwrap();
            assert_eq!(scenario["ties"].as_str(), Some(ties));
            assert!(!scenario["step"].to_string().contains("save"), "{scenario}");
            sandbox.ok(&format!("run {file}"), "");
        }
    }
}

#[test]
fn a_lab_that_waited_for_a_404_keeps_its_work() {
    let sandbox = fixtures("stored-lab");
    let typed =
        "docker network inspect checked > /dev/null; echo status=$?\nload http://m1/ rate=2/s for=1s\nsave again.rec\n";
    let output = sandbox.ok("play not-found-0.10.0.rec --plain", typed);
    assert!(output.contains("status=0") && output.contains("2 failed"), "{output}");
    let output = sandbox.ok("play again.rec --plain", "docker network inspect checked > /dev/null; echo status=$?\n");
    assert!(output.contains("status=0"), "{output}");
}

#[test]
fn no_report_replaces_a_file_of_the_scenario() {
    let sandbox = fixtures("inputs");
    let stack = "services: { web: { image: nginx } }\n";
    sandbox.write("deploy/stack.yml", stack);
    for files in [r#"deploy = "deploy""#, r#""stack.yml" = "deploy/stack.yml""#, r#"all = ".""#] {
        let scenario =
            format!("format = 1\nname = 'a'\nduration = '1s'\ncluster.managers = 1\nfiles = {{ {files} }}\n");
        sandbox.write("a.toml", &scenario);
        for command in ["run a.toml --junit", "sweep a.toml --seeds 1..1 --report"] {
            assert_eq!(sandbox.run(&format!("{command} deploy/stack.yml"), "").status, Some(2), "{files}");
            assert_eq!(sandbox.read("deploy/stack.yml"), stack);
        }
        // An earlier report is no input, even in a folder that the scenario shares.
        for option in ["--junit r.xml", "--json r.json", "--report r.html"].repeat(2) {
            sandbox.ok(&format!("run a.toml {option}"), "");
        }
    }
}

#[test]
fn a_failure_has_its_reason_in_the_text_of_its_element() {
    let sandbox = fixtures("junit");
    sandbox.run("sweep threshold.toml --seeds 1..2 --junit j.xml", "");
    let xml = sandbox.read("j.xml");
    let (attributes, text) = xml.split_once("<failure").unwrap().1.split_once('>').unwrap();
    let message = attributes.split('"').nth(1).unwrap();
    assert!(message.contains("1s") && text.starts_with(message), "{xml}");
}

#[test]
fn an_annotation_names_its_file_from_the_root_of_the_repository() {
    let sandbox = fixtures("annotations");
    let folder = sandbox.0.canonicalize().unwrap();
    let variables = [("GITHUB_ACTIONS", "true"), ("GITHUB_WORKSPACE", folder.parent().unwrap().to_str().unwrap())];
    let expected = format!("::error file={}/misspelt.toml,", folder.file_name().unwrap().display());
    for line in [
        "run ./misspelt.toml",
        "sweep misspelt.toml --seeds 1..1",
        "compare misspelt.toml --vary cluster.workers=2,3 --seeds 1..2",
    ] {
        let result = sandbox.run_with_env(&Vec::from_iter(line.split(' ')), &variables, "");
        assert!(result.stdout.contains(&expected), "{line}\n{}{}", result.stdout, result.stderr);
    }
}
