//! Without a flag, a drill fails on lost data and on a lasting outage, and on nothing else.

use super::conclusion::conclusion;
use super::ids;
use crate::drill_advice::git_apply;
use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

pub(super) const ONE_HOST: &str = "--managers 1 --workers 0 --seeds 1..1";

pub(super) fn cases(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("drill-verdicts-{name}"));
    sandbox.copy_in(&root().join("tests/cases/drill-verdicts"), ".");
    sandbox
}

/// The exit status and the JSON report.
pub(super) fn drill(sandbox: &Sandbox, arguments: &str) -> (i32, Value) {
    let output = sandbox.run(&format!("drill {arguments} --json -"), "");
    let report = output.stdout.parse().unwrap_or_else(|_| panic!("{arguments}: {}", output.stderr));
    (output.status.unwrap(), report)
}

#[test]
#[ignore = "slow"]
fn lost_data_and_a_lasting_outage_fail_and_no_report_calls_them_a_pass() {
    let sandbox = cases("reports");
    for (file, id, other_impact) in [("db.yml", "data-not-persisted", "outage"), ("web.yml", "not-restarted", "data")] {
        sandbox
            .write("ignored.yml", &format!("{}x-swarmlab: {{ ignore_all: {{ {id}: Known }} }}\n", sandbox.read(file)));
        for (arguments, status) in [
            (file.to_owned(), 1),
            (format!("{file} --fail-on none"), 0),
            (format!("{file} --fail-on {other_impact}"), 0),
            ("ignored.yml".to_owned(), 0),
        ] {
            let reports = "--json r.json --junit r.xml --sarif r.sarif --report r.html";
            let line = format!("drill {arguments} {ONE_HOST} --only host-reboot {reports}");
            sandbox.write("summary.md", "");
            let github = [("GITHUB_ACTIONS", "true"), ("GITHUB_STEP_SUMMARY", "summary.md")];
            let output = sandbox.run_with_env(&Vec::from_iter(line.split(' ')), &github, "");
            assert_eq!(output.status, Some(status), "{line}\n{}", output.stdout);
            for text in [&output.stdout, &sandbox.read("summary.md"), &sandbox.read("r.html")] {
                assert!(!text.contains("Passed"), "{line}\n{text}");
            }
            let json: Value = sandbox.read("r.json").parse().unwrap();
            assert!(json["passed"] == false && (json["status"] == "failed") == (status == 1), "{line}\n{json:#}");
            let sarif: Value = sandbox.read("r.sarif").parse().unwrap();
            let is_error = sarif["runs"][0]["results"].as_array().unwrap().iter().any(|it| it["level"] == "error");
            let junit = sandbox.read("r.xml");
            let has_failed = [is_error, junit.contains("<failure"), output.stdout.contains("::error ")];
            assert_eq!(has_failed, [status == 1; 3], "{line}");
            assert_eq!(junit.matches("<testcase").count(), junit.matches(" message=").count(), "{junit}");
        }
    }
}

#[test]
fn the_text_of_a_junit_failure_has_the_finding() {
    let sandbox = cases("junit");
    let (_, report) = drill(&sandbox, &format!("db.yml {ONE_HOST} --only update --junit r.xml"));
    let junit = sandbox.read("r.xml");
    let (_, text) = junit.split_once("<failure").unwrap().1.split_once('>').unwrap();
    let (message, _) = report["findings"][0]["message"].as_str().unwrap().split_once(':').unwrap();
    assert!(text.contains(message), "{junit}");
}

#[test]
#[ignore = "slow"]
fn a_bad_release_that_nobody_reverses_and_the_wait_for_a_pinned_node_pass() {
    let sandbox = cases("examples");
    sandbox.copy_in(&root().join("examples"), ".");
    for file in ["library/stack.yml", "assignment/solution.yml", "own-node.yml"] {
        let only = "--only broken-update,drain --seeds 1..1";
        let text = sandbox.ok(&format!("drill {file} {only} --verbose --json r.json"), "");
        assert!(text.starts_with("Passed") && text.contains("until rolled back"), "{text}");
        assert!(!text.contains("stays down"), "{text}");
        let report: Value = sandbox.read("r.json").parse().unwrap();
        let outcomes = report["results"]["broken-update"].as_array().unwrap().iter();
        assert!(outcomes.filter(|it| it["effect"] == "stays-down").all(|it| it["until"] == "rollback"), "{report:#}");
    }
}

#[test]
#[ignore = "slow"]
fn a_renamed_volume_fails_and_no_node_is_blamed() {
    let sandbox = cases("renamed");
    for (old, new) in [("rows", "records"), ("/srv/rows", "/srv/records")] {
        for (file, source) in [("old.yml", old), ("new.yml", new)] {
            let mount = format!(
                "    volumes: ['{source}:/var/lib/postgresql/data']\nvolumes: {{ rows: {{}}, records: {{}} }}\n"
            );
            sandbox.write(file, &(sandbox.read("db.yml") + &mount));
        }
        let output = sandbox.run(&format!("drill new.yml --from old.yml {ONE_HOST}"), "");
        let text = conclusion(&output.stdout);
        assert!(output.status == Some(1) && text.contains("data"), "{}", output.stdout);
        assert!(!text.contains("node") && !text.contains("network"), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn each_mark_in_the_grid_has_one_footnote() {
    let sandbox = cases("marks");
    sandbox.copy_in(&root().join("examples/library"), ".");
    sandbox.edit("stack.yml", "replicas: 2", "replicas: 1");
    let text = sandbox.ok("drill stack.yml --seeds 1..1 --only drain,update", "");
    let (_, grid) = text.split_once("WORST CASE").unwrap();
    for mark in ['*', '†'] {
        assert_eq!(grid.lines().filter(|line| line.starts_with(mark)).count(), 1, "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn a_limit_on_restarts_needs_a_window_and_the_patch_adds_one() {
    let sandbox = cases("attempts");
    let stack = sandbox.read("attempts.yml");
    for condition in ["any", "on-failure"] {
        sandbox.write("a.yml", &stack.replace("condition: any", &format!("condition: {condition}")));
        let (status, report) = drill(&sandbox, &format!("a.yml {ONE_HOST} --patch a.patch"));
        assert_eq!((status, ids(&report)), (1, vec!["web not-restarted".to_owned()]));
        git_apply(&sandbox, "a.patch");
        assert_eq!(drill(&sandbox, &format!("a.yml {ONE_HOST} --strict")).0, 0);

        let reboots = "stop m1; wait 30s; boot m1; wait 5m\n".repeat(5);
        let script = format!("put a.yml as a.yml\ndocker stack deploy -c a.yml a; wait 1m\n{reboots}docker service ls");
        assert!(sandbox.ok("shell --managers 1 --workers 0", &script).contains("1/1"));
    }
}

#[test]
fn a_server_that_survives_one_reboot_under_on_failure_still_needs_a_window() {
    let sandbox = cases("on-failure");
    let api = "image: 'python:3', command: python -m http.server 80, ports: ['80:80']";
    for (window, expected) in [("", 1), (", window: 2m", 0)] {
        let policy = format!("restart_policy: {{ condition: on-failure, max_attempts: 3{window} }}");
        sandbox.write("a.yml", &format!("services: {{ api: {{ {api}, deploy: {{ {policy} }} }} }}"));
        let (status, report) = drill(&sandbox, &format!("a.yml {ONE_HOST} --only host-reboot"));
        assert_eq!(status, expected, "{report:#}");
    }
}

#[test]
fn a_one_off_task_may_limit_its_attempts() {
    let sandbox = cases("one-off");
    let policy = "deploy: { restart_policy: { condition: on-failure, max_attempts: 3 } }";
    let tasks = format!(
        "  greet: {{ image: alpine, command: echo hello, {policy} }}\n  migrate: {{ image: shop/api, {policy} }}\n"
    );
    sandbox.write("a.yml", &(sandbox.read("attempts.yml").replace("max_attempts: 3", "max_attempts: 0") + &tasks));
    let (status, report) = drill(&sandbox, &format!("a.yml {ONE_HOST} --only host-reboot"));
    assert_eq!((status, ids(&report)), (0, vec![]));
}

#[test]
#[ignore = "slow"]
fn a_guessed_size_fails_no_stack() {
    let sandbox = cases("sizes");
    let stack = sandbox.read("own-node.yml");
    for (resources, nodes) in [
        ("reservations: { memory: 8G }", ""),
        ("reservations: { memory: 16G }", "--managers 1 --workers 0"),
        ("reservations: { cpus: '4' }, limits: { cpus: '32' }", "--managers 1 --workers 1"),
    ] {
        sandbox.write("a.yml", &stack.replace("reservations: { memory: 8G }", resources));
        let (status, report) = drill(&sandbox, &format!("a.yml {nodes} --only update"));
        assert_eq!(status, 0, "{resources}: {:#}", report["findings"]);
    }
}

#[test]
#[ignore = "slow"]
fn a_guessed_cluster_has_a_spare_node_and_a_given_one_is_taken_at_its_word() {
    let sandbox = cases("spare");
    let deploy = "replicas: 3\n      placement: { max_replicas_per_node: 1, constraints: [node.role == worker] }";
    sandbox.write(
        "a.yml",
        &sandbox.read("log-option.yml").replace("max-files", "max-file").replace("replicas: 2", deploy),
    );
    let run = |flags: &str| {
        let (status, report) = drill(&sandbox, &format!("a.yml --seeds 1..1 {flags}"));
        (status, ids(&report).join(", "))
    };
    assert_eq!(run("--only drain,update --strict"), (0, String::new()));
    assert_eq!(run("--only drain --workers 3"), (0, "web no-spare-capacity".to_owned()));
    assert_eq!(run("--only update --workers 3"), (1, "web update-stuck".to_owned()));
    sandbox.edit("a.yml", "replicas: 3", "replicas: 1");
    assert_eq!(run("--only drain --workers 1"), (1, "web no-capacity".to_owned()));
}

#[test]
fn what_the_user_has_stated_is_neither_a_guess_nor_untested() {
    let sandbox = cases("stated");
    let check = "healthcheck: { test: 'curl -f http://localhost:3000/health', interval: 5s }";
    let services = [
        format!("probed: {{ image: shop/a, ports: ['80:3000'], {check} }}"),
        format!("other: {{ image: shop/b, ports: ['81:3001'], {check} }}"),
        "grafana: { image: grafana/grafana-oss, volumes: ['boards:/var/lib/grafana'] }".to_owned(),
        "search: { image: qdrant/qdrant, volumes: ['index:/qdrant/storage'] }".to_owned(),
    ];
    sandbox
        .write("a.yml", &format!("services: {{ {} }}\nvolumes: {{ boards: {{}}, index: {{}} }}", services.join(", ")));
    let untested = |only: &str| {
        let (_, report) = drill(&sandbox, &format!("a.yml --managers 1 --workers 1 --seeds 1..1 --only {only}"));
        assert!(!report["caveats"].to_string().contains("--workers"), "{report:#}");
        Vec::from_iter(report["not_tested"].as_array().unwrap().iter().map(|it| it["service"].clone()))
    };
    assert_eq!(untested("quorum"), ["other", "search"]);
    assert_eq!(untested("drain"), ["other"]);
}

#[test]
fn a_patch_that_was_edited_is_backed_up() {
    let sandbox = cases("backup");
    let patch = || sandbox.run(&format!("drill web.yml {ONE_HOST} --only host-reboot --patch a.patch"), "");
    patch();
    patch();
    assert!(!sandbox.0.join("a.patch~").exists());
    let edited = sandbox.read("a.patch") + "My note\n";
    sandbox.write("a.patch", &edited);
    assert!(patch().stderr.contains("a.patch~"));
    assert_eq!(sandbox.read("a.patch~"), edited);
}
