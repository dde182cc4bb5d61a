//! Impacts, `--fail-on`, and several stacks in one run.

use super::{ONE_NODE, finding, git_apply};
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

const LOSES_DATA: &str = "services:\n  db:\n    image: postgres:17\n    environment: [POSTGRES_PASSWORD=x]\n";
const SINGLE: &str = "services:\n  web:\n    image: nginx\n    ports: ['80:80']\n";

#[test]
#[ignore = "slow"]
fn the_gate_fails_on_the_chosen_impacts_and_the_report_folds_the_others() {
    let sandbox = Sandbox::empty("drill-gate");
    let drill =
        |stack, flags: &str| sandbox.run(&format!("drill - --managers 1 --workers 0 --seeds 1..1 {flags}"), stack);
    for (stack, flags, status) in [
        (LOSES_DATA, "-q", 1),
        (LOSES_DATA, "--fail-on none", 0),
        (LOSES_DATA, "--fail-on data,outage", 1),
        (LOSES_DATA, "--fail-on outage", 0),
        (LOSES_DATA, "--fail-on loss", 2),
        (SINGLE, "--fail-on data --max-outage 1s", 1),
    ] {
        assert_eq!(drill(stack, flags).status, Some(status), "{flags}");
    }
    let (folded, shown) = (drill(SINGLE, ""), drill(SINGLE, "--fail-on hardening"));
    assert_eq!((folded.status, shown.status), (Some(0), Some(1)));
    let lines: Vec<&str> = folded.stdout.lines().filter(|line| line.contains("interrupts web")).collect();
    assert!(lines.len() == 1 && lines[0].contains("not rolled back"), "{}", folded.stdout);
    assert!(shown.stdout.contains("start-first") && !folded.stdout.contains("start-first"));
    let report: Value = drill(LOSES_DATA, "--json -").stdout.parse().unwrap();
    assert_eq!(finding(&report, "db", "data-not-persisted")["impact"], "data");
}

#[test]
#[ignore = "slow"]
fn several_stacks_share_each_report_and_other_yaml_is_skipped() {
    let sandbox = Sandbox::empty("drill-each");
    let files = [
        ("a/stack.yml", SINGLE),
        ("b/stack.yml", SINGLE),
        ("db.yml", LOSES_DATA),
        ("typo.yml", "services:\n  web:\n    imag: nginx\n"),
        ("syntax.yml", "services:\n  web:\n    image: a: b\n"),
        ("prod.yml", "services:\n  web:\n    deploy: { replicas: 2 }\n"),
        ("compose.override.yml", "services:\n  db:\n    image: postgres:17\n"),
        ("compose.yml", "name: dev\nservices:\n  web:\n    image: nginx\n"),
        ("workflow.yml", "on: push\njobs: { test: { services: { db: { image: postgres } } } }\n"),
        ("template.yml", "services:\n{% for name in names %}\n"),
    ];
    files.iter().for_each(|(name, text)| sandbox.write(name, text));
    let names = files.map(|(name, _)| name).join(" ");
    let outputs = "--json - --sarif r.sarif --patch r.patch --junit r.xml --report r.html";
    let result = sandbox.run(&format!("drill --each --skip-incomplete {names} {ONE_NODE} {outputs}"), "");
    let report: Value = result.stdout.parse().unwrap();
    assert_eq!((result.status, &report["passed"]), (Some(2), &json!(false)));
    let outcome = |stack: &Value| ["runs", "error", "skipped"].iter().position(|key| stack.get(key).is_some());
    let outcomes: Vec<_> = report["stacks"].as_array().unwrap().iter().filter_map(outcome).collect();
    assert_eq!(outcomes, [0, 0, 0, 1, 1, 2, 2, 2, 2, 2]);

    let sarif: Value = sandbox.read("r.sarif").parse().unwrap();
    let results = sarif["runs"][0]["results"].as_array().unwrap();
    let hash = |result: &Value| result["partialFingerprints"]["primaryLocationLineHash"].to_string();
    assert_eq!(results.iter().map(hash).collect::<std::collections::BTreeSet<_>>().len(), results.len());
    assert_eq!(results.iter().filter(|result| result["level"] == "error").count(), 3);
    assert!(
        files.iter().all(|(name, _)| sandbox.read("r.html").contains(name) && sandbox.read("r.xml").contains(name))
    );
    git_apply(&sandbox, "r.patch");
    assert!(["a", "b"].iter().all(|folder| sandbox.read(&format!("{folder}/stack.yml")).contains("start-first")));
}

#[test]
fn an_invalid_stack_still_gets_a_sarif_log_but_is_never_overwritten() {
    let sandbox = Sandbox::empty("drill-invalid");
    let stack = SINGLE.replace("['80:80']", "80");
    sandbox.write("stack.yml", &stack);
    for flags in ["--sarif r.sarif", "--sarif stack.yml", "--each --sarif stack.yml"] {
        assert_eq!(sandbox.run(&format!("drill stack.yml {flags}"), "").status, Some(2));
    }
    let run = &sandbox.read("r.sarif").parse::<Value>().unwrap()["runs"][0];
    let result = &run["results"][0];
    assert_eq!(result["locations"][0]["physicalLocation"]["region"]["startLine"], 4);
    assert_eq!(run["tool"]["driver"]["rules"][result["ruleIndex"].as_u64().unwrap() as usize]["id"], result["ruleId"]);
    assert_eq!(sandbox.read("stack.yml"), stack);
}

#[test]
#[ignore = "slow"]
fn a_guess_about_a_signal_handler_exceeds_no_limit() {
    let known = include_str!("../../cases/servers/python.yml");
    let guessed = known.replace("-m http.server 80", "app.py");
    for (stack, limit, is_exceeded) in [(known, 50, true), (&guessed, 50, false), (&guessed, 1, true)] {
        let files = [("stack.yml", stack)];
        let drill = swarmlab::internals::drill::Drill::prepare(&super::options(&["stack.yml"]), &super::reader(&files))
            .unwrap();
        let mut report = swarmlab::internals::drill::Report::new(&drill);
        report.max_failed_requests = Some(limit);
        let update = drill.experiments.iter().find(|it| it.name.starts_with("update")).unwrap();
        report.add(update, &update.run(1), "");
        let report = report.to_json();
        assert_eq!(
            super::findings(&report).iter().any(|it| it["id"] == "max-failed-requests"),
            is_exceeded,
            "{report:#}"
        );
        assert_eq!(report.to_string().contains("SIGTERM"), stack == guessed, "{report:#}");
    }
}
