//! Tests for each row of tests/compat/f999f1b/README.md. The `web/` row is in `saved_work` and in
//! web/tests/compatibility.spec.ts.

use super::{
    STABLE, assert_answers, assert_compatible, assert_csv_rows, assert_flags, assert_grade_columns, assert_report,
};
use crate::support::sandbox::Sandbox;
use crate::support::{full_run, root};
use serde_json::Value;

/// The fixtures, with each attempt pointing at its file in the copy of `home/`.
fn fixtures(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("compat-f999f1b-{name}"));
    sandbox.copy_in(&root().join("tests/compat/f999f1b"), ".");
    let home = sandbox.0.join("home").display().to_string();
    for file in ["quorum.rec", "lost-quorum.rec", "rollback.rec", "rollback.rec~"] {
        sandbox.edit(&format!("data/swarmlab/lessons/{file}"), "@HOME@", &home);
    }
    sandbox
}

#[test]
fn a_project_runs_again_and_opens_without_its_folders() {
    let sandbox = fixtures("project");
    let hosts = "lead=192.168.56.20,node-a=192.168.56.21,node-b=192.168.56.22,spare";
    let command = format!("shell --share project --share notes:/srv/notes --hosts {hosts}");
    assert_answers(&sandbox, &command, &sandbox.read("shell/project.txt"), "project");
    for folder in ["project", "notes"] {
        std::fs::remove_dir_all(sandbox.0.join(folder)).unwrap();
    }
    assert_answers(&sandbox, "play shell/project.rec --plain", "", "project");
}

#[test]
fn a_lab_with_its_own_queue_order_runs_again_and_opens() {
    let sandbox = fixtures("queue");
    let command = "shell --managers 1 --workers 0 --ties shuffled";
    assert_answers(&sandbox, command, &sandbox.read("shell/queue.txt"), "queue");
    assert_answers(&sandbox, "play shell/queue.rec --plain", "", "queue");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn saved_attempts_are_exported_and_resume() {
    let sandbox = fixtures("saved");
    for (lesson, points) in [(9, 76), (11, 126), (8, 20)] {
        sandbox.ok(&format!("learn {lesson} --export best-{lesson}.rec"), "");
        assert_eq!(sandbox.grades(&format!("best-{lesson}.rec"))[0]["points"], points);
    }
    assert!(sandbox.ok("learn 11", "ls\n").contains("notes.txt"));
    assert_eq!(sandbox.grades("home/s1-11.rec")[0]["points"], 126);
    sandbox.ok("learn 8", "echo resumed\n");
    assert!(sandbox.read("home/s1-8.rec").contains("echo resumed"));
    assert_eq!(sandbox.grades("home/s1-8.rec")[0]["points"], 20);
}

#[test]
fn the_last_lab_keeps_its_shared_folder() {
    let script = "ssh lead ls /vagrant\nssh node-a ls /vagrant\n";
    let output = fixtures("last").ok("play data/swarmlab/last.rec --plain", script);
    assert_eq!(output.matches("kept.txt").count(), 2, "{output}");
}

#[test]
#[ignore = "slow"]
fn a_class_keeps_its_grades() {
    let sandbox = fixtures("class");
    let reports = "--out grades.csv --json grades.json --students students.csv --timeout 600";
    let result = sandbox.run(&format!("grade class --personal --roster rosters/moodle.csv {reports}"), "");
    assert_eq!(result.status, Some(2), "one file is damaged\n{}", result.stderr);
    assert_csv_rows(&sandbox, "students.csv", usize::MAX);
    assert_grade_columns(&sandbox, "grades.csv");
    assert_report(&sandbox, "grades.json", &|key| STABLE.contains(&key) || ["submitter", "file"].contains(&key));
}

#[test]
#[ignore = "slow"]
fn gradebooks_keep_their_bytes() {
    let sandbox = fixtures("gradebooks");
    // One file of another lesson is enough to show that only lesson 9 counts.
    for other in ["s1/s1-incident-1", "s1/s1-stacks", "s2/lesson12", "s2/lesson14", "s2/lesson17"] {
        std::fs::remove_file(sandbox.0.join(format!("class/{other}.rec"))).unwrap();
    }
    let rosters: [(&str, &[&str]); 5] = [
        ("moodle.csv", &[]),
        ("moodle-ru-1251.csv", &[]),
        ("canvas.csv", &["--column", "Lab 9"]),
        ("brightspace.csv", &[]),
        ("own-utf16.tsv", &["--id-column", "Kennung", "--column", "Punkte"]),
    ];
    for (file, columns) in rosters {
        let line = format!("grade class --timeout 600 --lesson 9 --roster rosters/{file} --gradebook {file}");
        let arguments: Vec<&str> = line.split(' ').chain(columns.iter().copied()).collect();
        let result = sandbox.run_with(&arguments, "");
        let expected = std::fs::read(sandbox.0.join("expected/gradebooks").join(file)).unwrap();
        assert_eq!(std::fs::read(sandbox.0.join(file)).ok(), Some(expected), "{file}: {}", result.stderr);
    }
    let line = "grade home/s1-11.rec --timeout 600 --lesson 11 --roster canvas.csv --gradebook both.csv --column";
    let arguments: Vec<&str> = line.split(' ').chain(["Lab 11"]).collect();
    sandbox.run_with(&arguments, "");
    assert_eq!(sandbox.read("both.csv"), sandbox.read("canvas.csv").replace("s1,A,20.00,", "s1,A,20.00,30.00"));
}

#[test]
fn an_instructors_course_stays_valid() {
    let sandbox = fixtures("custom");
    sandbox.ok("check custom/lessons", "");
    sandbox.ok("grade custom/s7.rec --personal --course custom/lessons --out grades-custom.csv", "");
    assert_grade_columns(&sandbox, "grades-custom.csv");
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts_warnings_and_json_keys() {
    let sandbox = fixtures("scenarios");
    let runs = [
        ("slides.toml", "run-slides.json", 0),
        ("queue.toml", "run-queue.json", 0),
        ("totals.toml", "run-totals.json", 0),
        ("totals.toml --set accept=[]", "run-not-accepted.json", 1),
    ];
    for (arguments, report, status) in runs {
        let result = sandbox.run(&format!("run scenarios/{arguments} --json {report}"), "");
        assert_eq!(result.status, Some(status), "{arguments}: {}", result.stderr);
        assert_report(&sandbox, report, &|key| STABLE.contains(&key) || ["kind", "line"].contains(&key));
    }
    assert_eq!(sandbox.run("run scenarios/aimed.min.toml", "").status, Some(1));
}

#[test]
fn a_sweep_keeps_its_aimed_faults_and_json_keys() {
    let sandbox = fixtures("sweep");
    sandbox.ok("sweep scenarios/aimed.toml --seeds 1..6 --json sweep-aimed.json", "");
    assert_report(&sandbox, "sweep-aimed.json", &|key| key != "seed" && STABLE.contains(&key));
    let report: Value = sandbox.read("sweep-aimed.json").parse().unwrap();
    let moments = report["fault_moments"].as_object().unwrap();
    assert!(moments.iter().any(|(moment, count)| moment != "random delay" && count["fired"] != 0));
    if full_run() {
        sandbox.ok("sweep scenarios/aimed.toml --seeds 1..50", "");
        sandbox.ok("sweep scenarios/slides.toml --seeds 1..50", "");
    }
}

/// The policy and the service of each row of a table of tasks, sorted by policy and then by start time.
fn start_order(table: &str) -> Vec<(&str, &str)> {
    let mut rows: Vec<Vec<&str>> = table.lines().skip(1).map(|line| line.split(',').collect()).collect();
    rows.sort_by_key(|row| (row[1], row[10].parse::<f64>().unwrap() as u64));
    rows.iter().map(|row| (row[1], row[3])).collect()
}

#[test]
fn queue_orders_start_the_jobs_in_the_same_order() {
    let sandbox = fixtures("orders");
    let policies = "--policy swarm --policy swarm+first-come --policy swarm+shortest-first \
                    --policy swarm+queue=scenarios/smallest.cel";
    sandbox.ok(&format!("compare scenarios/queue.toml {policies} --seeds 1..1 --tasks tasks.csv"), "");
    assert_eq!(start_order(&sandbox.read("tasks.csv")), start_order(&sandbox.read("expected/queue-tasks.csv")));
}

#[test]
fn shards_merge_into_the_same_values() {
    let sandbox = fixtures("shards");
    sandbox.ok("merge shards/aimed-1.json shards/aimed-2.json --json sweep-aimed.json", "");
    assert_report(&sandbox, "sweep-aimed.json", &|key| key != "detail");
    sandbox.ok("merge shards/queue-1.json shards/queue-2.json --csv compare.csv --json compare.json", "");
    assert_csv_rows(&sandbox, "compare.csv", usize::MAX);
    assert_report(&sandbox, "compare.json", &|key| STABLE.contains(&key));
}

/// A drill's report without the parts that depend on timing or wording.
fn data_findings(report: &str) -> Value {
    let mut report: Value = report.parse().unwrap();
    report["findings"].as_array_mut().unwrap().retain(|finding| finding["impact"] == "data");
    report["assumptions"].as_array_mut().unwrap().clear();
    report
}

#[test]
#[ignore = "slow"]
fn a_drill_keeps_its_data_findings() {
    let sandbox = fixtures("drill");
    let result = sandbox.run("drill drill/data.yml --only drain --fail-on data --json drill.json", "");
    assert_eq!(result.status, Some(1), "{}", result.stderr);
    let expected = data_findings(&sandbox.read("expected/drill.json"));
    let actual = data_findings(&sandbox.read("drill.json"));
    let stable = ["stack", "passed", "nodes", "id", "impact", "service", "file", "line", "key"];
    assert_compatible(&expected, &actual, "", &|key| stable.contains(&key));
}

#[test]
fn every_released_flag_and_page_exists() {
    let sandbox = fixtures("flags");
    assert_flags(&sandbox);
    for page in sandbox.read("expected/pages.txt").lines() {
        sandbox.ok(&format!("docs {page}"), "");
    }
}
