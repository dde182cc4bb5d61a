//! Verdicts that CI can trust: warnings in every report, strict mode, explanations, and the files around a sweep.

use crate::support::sandbox::Sandbox;
use crate::support::{ProcessOutput, program, root};
use serde_json::Value;

const ROLLBACK: &str = r#"format = 1
name = "rollback"
duration = "1m"
[cluster]
managers = 1
[[step]]
at = "0s"
run = "docker service create -d --name web --update-failure-action rollback nginx:1.25"
[[step]]
at = "15s"
run = "docker service update -d --entrypoint false web"
[[expect]]
name = "released"
at = "1m"
check = 'raft.quorum && services["web"].update.state == "completed"'
"#;

fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/cases/ci"), ".");
    sandbox.write("rollback.toml", ROLLBACK);
    sandbox
}

fn json(sandbox: &Sandbox, file: &str) -> Value {
    serde_json::from_str(&sandbox.read(file)).unwrap()
}

fn on_github(sandbox: &Sandbox, line: &str) -> ProcessOutput {
    let mut command = program(&line.split(' ').collect::<Vec<_>>());
    command.current_dir(&sandbox.0).env("GITHUB_ACTIONS", "true").env("GITHUB_STEP_SUMMARY", "summary.md");
    command.output().unwrap().into()
}

#[test]
#[ignore = "slow"]
fn every_report_names_a_failed_step_in_both_modes() {
    let sandbox = cases("failed-step");
    for (flag, status, element, level) in
        [(" --set strict=false", 0, "<skipped", "::warning"), ("", 1, "<failure", "::error")]
    {
        let line = format!("sweep failed-step.toml --seeds 1..2 --json s.json --junit s.xml --report s.html{flag}");
        let result = on_github(&sandbox, &line);
        assert_eq!(result.status, Some(status), "{}", result.stderr);
        for text in [result.stdout.clone(), sandbox.read("s.xml"), sandbox.read("s.html"), sandbox.read("summary.md")] {
            assert!(text.contains("service wbe not found") && text.contains("failed-step.toml:15"), "{text}");
        }
        assert!(result.stdout.contains(&format!("{level} file=failed-step.toml,line=15,")), "{}", result.stdout);
        assert_eq!(sandbox.read("s.xml").matches(element).count(), 1);
        let report = json(&sandbox, "s.json");
        assert_eq!(report["verdicts"]["failed"], 2 * status);
        let warning = &report["warnings"][0];
        assert_eq!([&warning["line"], &warning["count"], &warning["runs"], &warning["seed"]], [15, 2, 2, 1]);
    }
    assert!(sandbox.ok("run -q failed-step.toml --set strict=false", "").contains("wbe"));
    assert_eq!(sandbox.run("run failed-step.toml --json r.json", "").status, Some(1));
    assert_eq!(json(&sandbox, "r.json")["outcome"], "failed");
}

#[test]
fn merge_keeps_warnings_and_can_make_them_failures() {
    let sandbox = cases("merge-warnings");
    sandbox.edit("failed-step.toml", "[cluster]", "strict = false\n[cluster]");
    for shard in 1..=2 {
        sandbox.ok(&format!("sweep failed-step.toml --seeds 1..2 --shard {shard}/2 --json {shard}.json"), "");
    }
    assert_eq!(sandbox.ok("merge 1.json 2.json", ""), sandbox.ok("sweep failed-step.toml --seeds 1..2", ""));
    assert_eq!(sandbox.run("merge 1.json 2.json --strict", "").status, Some(1));

    // Shards from a release that did not record warnings are rejected in strict mode.
    sandbox.copy_in(&root().join("tests/compat/993ca13/shards"), "old");
    for kind in ["sweep", "compare"] {
        assert_eq!(sandbox.run(&format!("merge old/{kind}-1.json old/{kind}-2.json --strict"), "").status, Some(2));
    }
}

#[test]
fn compare_reports_refused_arrivals_and_failed_scores() {
    let sandbox = cases("compare-warnings");
    sandbox.edit("refused-arrivals.toml", "[cluster]", "strict = false\n[cluster]");
    let line = "compare refused-arrivals.toml --policy swarm --policy missing-label.cel --seeds 1..2";
    let text = sandbox.ok(&format!("{line} --json c.json --report c.html"), "");
    for report in [text, sandbox.read("c.html")] {
        assert!(report.contains("already in use") && report.contains("there is no label"), "{report}");
    }
    let warnings = &json(&sandbox, "c.json")["warnings"];
    assert_eq!((&warnings[0]["kind"], &warnings[0]["count"]), (&"failed_score".into(), &8.into()));
    assert_eq!(warnings[0]["policies"], Value::from(["missing-label"]));
    assert_eq!((&warnings[1]["kind"], &warnings[1]["count"]), (&"refused_arrival".into(), &36.into()));
    assert_eq!(sandbox.run(&format!("{line} --strict"), "").status, Some(1));
    sandbox.ok(&format!("{line} --shard 1/1 --json 1.json"), "");
    assert_eq!(sandbox.run("merge 1.json --strict --json m.json", "").status, Some(1));
    assert_eq!(&json(&sandbox, "m.json")["warnings"], warnings);
}

#[test]
#[ignore = "slow"]
fn compare_shuffles_ties_unless_the_scenario_chooses() {
    let sandbox = cases("compare-ties");
    let csv = |set: &str| {
        sandbox.ok(&format!("compare ties.toml --policy swarm --policy binpack --seeds 1..3 --csv - {set}"), "")
    };
    let default = csv("");
    assert_eq!(default, csv("--set ties=shuffled"));
    assert_ne!(default, csv("--set ties=natural"));
}

#[test]
fn compare_tells_score_files_with_the_same_name_apart() {
    let sandbox = cases("compare-names");
    sandbox.write("a/score.cel", "node.tasks");
    sandbox.write("b/score.cel", "-node.tasks");
    sandbox.ok("compare ties.toml --policy a/score.cel --policy b/score.cel --seeds 1 --json c.json", "");
    let policies = &json(&sandbox, "c.json")["policies"];
    assert_ne!(policies[0]["name"], policies[1]["name"]);
}

#[test]
#[ignore = "slow"]
fn a_failed_check_explains_itself_also_after_a_merge() {
    let sandbox = cases("explains");
    let sweep = "sweep rollback.toml --seeds 1..2 --shrink --out out";
    let unsharded = sandbox.run(&format!("{sweep} --report whole.html"), "");
    let why = sandbox.ok("why rollback.toml web --seed 1", "");
    let html = sandbox.read("whole.html");
    for text in [&unsharded.stdout, &sandbox.run("run rollback.toml --seed 1", "").stdout] {
        assert!(why.lines().take(3).all(|line| text.contains(line)), "{why}\n{text}");
        assert!(!text.contains("why leader"), "only the false part of the condition is explained");
    }
    assert!(html.contains("why web:") && html.contains(">rollback_started<") && !html.contains("<details open"));

    for shard in 1..=2 {
        sandbox.run(&format!("{sweep} --shard {shard}/2 --json {shard}.json"), "");
    }
    assert_eq!(sandbox.run("merge 2.json 1.json --report merged.html", "").stdout, unsharded.stdout);
    assert!(html.contains("Shrunk from rollback, seed 1"));
    assert_eq!(sandbox.read("merged.html"), html);
}

#[test]
#[ignore = "slow"]
fn earlier_failures_are_set_aside() {
    let sandbox = cases("earlier");
    sandbox.run("sweep rollback.toml --seeds 1..3 --out out --shrink", "");
    sandbox.write("out/notes.txt", "mine");
    sandbox.edit("rollback.toml", "--entrypoint false", "--force");
    sandbox.ok("sweep rollback.toml --seeds 1..2 --out out --shard 1/2", "");
    let exists = |file: &str| sandbox.0.join(file).exists();
    assert_eq!([1, 2, 3].map(|seed| exists(&format!("out/rollback-seed-{seed}.json"))), [false, true, false]);
    sandbox.ok("sweep rollback.toml --seeds 1..2 --out out", "");
    let mut remaining: Vec<_> =
        std::fs::read_dir(sandbox.0.join("out")).unwrap().map(|entry| entry.unwrap().file_name()).collect();
    remaining.sort();
    assert_eq!(remaining, ["earlier", "notes.txt"]);
    assert!(exists("out/earlier/rollback.min.toml") && exists("out/earlier/rollback-seed-2.trace.jsonl"));
}

#[test]
fn report_folders_are_created_or_refused_before_the_work() {
    let sandbox = cases("folders");
    sandbox.run("sweep refused-arrivals.toml --seeds 1 --junit results/ci/junit.xml", "");
    assert!(sandbox.read("results/ci/junit.xml").contains("<testsuite"));
    for path in ["ties.toml/junit.xml", "results", "new/"] {
        let result = sandbox.run(&format!("sweep ties.toml --seeds 1 --junit {path}"), "");
        assert_eq!((result.status, result.stdout.as_str()), (Some(2), ""), "{path}");
    }
}

#[test]
fn junit_names_are_unique() {
    let sandbox = cases("junit-names");
    let duplicates =
        "[[expect]]\nname = 'released'\nalways = 'raft.quorum'\n[[expect]]\nname = 'released (2)'\nalways = 'true'\n";
    sandbox.write("twice.toml", &format!("{ROLLBACK}{duplicates}"));
    sandbox.run("run twice.toml rollback.toml --junit j.xml", "");
    let xml = sandbox.read("j.xml");
    let pattern = crate::support::compiled(r#"<testcase name="[^"]*" classname="[^"]*""#);
    let names: Vec<_> = pattern.find_iter(&xml).map(|found| found.as_str()).collect();
    assert_eq!((names.len(), names.iter().collect::<std::collections::BTreeSet<_>>().len()), (8, 8), "{xml}");
}

/// The lines that GitHub's runner would execute.
fn workflow_commands(log: &str) -> Vec<&str> {
    let mut resume = None;
    let is_command = |line: &&str| {
        if let Some(token) = &resume {
            resume = Some(String::clone(token)).filter(|token| line != token);
            return false;
        }
        resume = line.strip_prefix("::stop-commands::").map(|token| format!("::{token}::"));
        resume.is_none() && (line.trim_start().starts_with("::") || line.contains("##["))
    };
    let commands = log.lines().filter(is_command).collect();
    assert_eq!(resume, None, "commands are resumed at the end");
    commands
}

#[test]
#[ignore = "slow"]
fn text_from_a_scenario_is_never_a_workflow_command() {
    let sandbox = cases("workflow-commands");
    let hostile = r#"[[step]]
at = "1s"
run = "printf 'a\\n::error::x\\n##[error]y\\n'"
[[expect]]
name = "b\n::error::z ##[error]"
always = "false"
"#;
    let scenario = ROLLBACK.replace("[[expect]]", &format!("{hostile}[[expect]]"));
    sandbox.write("hostile.toml", &format!("accept = ['failed_release']\n{scenario}"));
    sandbox.write("invalid.toml", "format = 1 ##[error]x\nformat = '##[error]'\n");
    for line in [
        "run hostile.toml",
        "run -q hostile.toml",
        "run hostile.toml --json -",
        "run hostile.toml --junit -",
        "check invalid.toml",
    ] {
        let result = on_github(&sandbox, line);
        let commands = [workflow_commands(&result.stdout), workflow_commands(&result.stderr)].concat();
        assert_eq!(commands.len(), if line.starts_with("run") { 2 } else { 0 }, "{line}: {commands:?}");
        assert!(commands.iter().all(|command| command.starts_with("::error file=hostile.toml")), "{commands:?}");
    }
    let printed: Value = serde_json::from_str(&on_github(&sandbox, "run hostile.toml --json -").stdout).unwrap();
    assert_eq!(printed["expectations"][0]["name"], "b\n::error::z ##[error]");
}

#[test]
fn a_table_and_a_threshold_give_the_same_percentile() {
    let sandbox = cases("percentiles");
    let measure = "[[measure]]\nname = 'up'\nuntil = 'truth.containers.exists(c, c.running)'\n";
    let threshold = "[[threshold]]\nmeasure = 'up'\nstatistic = 'median'\nat_most = '1m'\n";
    sandbox.write("up.toml", &format!("{ROLLBACK}{measure}{threshold}"));
    sandbox.run("sweep up.toml --seeds 1..5 --json s.json", "");
    let measure = &json(&sandbox, "s.json")["measures"][0];
    let mut values: Vec<_> =
        measure["values"].as_array().unwrap().iter().map(|pair| pair[1].as_i64().unwrap()).collect();
    values.sort_unstable();
    assert_eq!(measure["quantiles"]["median"], values[2]);
}

#[test]
#[ignore = "slow"]
fn new_scenarios_are_strict() {
    let sandbox = Sandbox::empty("new-strict");
    for (name, from) in [("starter", ""), ("copy", "--from lose-quorum"), ("again", "--from copy.toml")] {
        sandbox.ok(&format!("new {name} {from}"), "");
        sandbox.ok(&format!("run {name}.toml --json r.json"), "");
        assert_eq!(json(&sandbox, "r.json")["strict"], true);
    }
}
