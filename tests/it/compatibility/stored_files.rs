//! Files and flags of released versions keep working, also after the model or a lesson changes.

mod earlier_rules;
mod release_2744995;
mod release_2a8c478;
mod release_2c2dd41;
mod release_2db997a;
mod release_34df059;
mod release_71a8730;
mod release_95e1152;
mod release_993ca13;
mod release_dde44de;
mod release_f45fd38;
mod release_f999f1b;
mod saved_work;

use crate::support::sandbox::Sandbox;
use crate::support::{bundled_scenarios, root};
use serde_json::{Value, json};
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::MODEL;

/// Keys whose values must not change. Other keys only have to be present.
#[rustfmt::skip]
const STABLE: &[&str] = &[
    "format", "scenario", "seed", "outcome", "verdict", "name", "runs", "held", "failed", "student", "lesson",
    "state", "points", "of", "id", "done", "assisted", "hints", "option", "sure", "right", "misconception",
];

fn assert_compatible(old: &Value, new: &Value, key: &str, is_stable: &dyn Fn(&str) -> bool) {
    match old {
        Value::Object(fields) => {
            for (key, old) in fields {
                assert_compatible(
                    old,
                    new.get(key).unwrap_or_else(|| panic!("{key} is missing in {new}")),
                    key,
                    is_stable,
                );
            }
        }
        Value::Array(items) if key == "story" && !items.is_empty() => {
            assert_compatible(&items[0], &new[0], key, is_stable)
        }
        Value::Array(items) if key == "remarks" => {
            // Another model may replay a recording by time, and says so (docs/compatibility.md, "Model versions").
            // So does an incident of an earlier revision (the same page, "Lesson revisions").
            let notices = [
                &format!("replayed with model {MODEL}"),
                "replayed by time",
                "earlier rules",
                "an earlier set of causes",
            ];
            let is_notice = |remark: &Value| notices.iter().any(|notice| remark.to_string().contains(notice));
            let others = new.as_array().unwrap().iter().filter(|remark| !is_notice(remark));
            assert_eq!(others.count(), items.iter().filter(|remark| !is_notice(remark)).count(), "{new}");
        }
        Value::Array(items) => {
            let count = new.as_array().unwrap().len();
            // A later model may state more of what it assumes.
            assert!(count == items.len() || (key == "assumptions" && count > items.len()), "{key}: {new}");
            items.iter().enumerate().for_each(|(index, old)| assert_compatible(old, &new[index], key, is_stable));
        }
        // Some fixtures were reformatted, which turned 2.0 into 2.
        Value::Number(old) if is_stable(key) && new.is_f64() => assert_eq!(old.as_f64(), new.as_f64(), "{key}"),
        _ if is_stable(key) => assert_eq!(old, new, "{key}"),
        _ => {}
    }
}

fn assert_json(sandbox: &Sandbox, command: &str, expected: &str) {
    let old = serde_json::from_str(&sandbox.read(&format!("expected/{expected}.json"))).unwrap();
    let new = serde_json::from_str(&sandbox.ok(&format!("{command} --json -"), "")).unwrap();
    assert_compatible(&old, &new, "", &|key| STABLE.contains(&key));
}

fn report(sandbox: &Sandbox, command: &str) -> Value {
    sandbox.ok(&format!("{command} --json -"), "").parse().unwrap()
}

fn policies(report: &Value) -> Vec<&str> {
    report["policies"].as_array().unwrap().iter().map(|policy| policy["name"].as_str().unwrap()).collect()
}

/// Compares a JSON report with the file of the same name in `expected/`.
fn assert_report(sandbox: &Sandbox, file: &str, is_stable: &dyn Fn(&str) -> bool) {
    let read = |file: &str| sandbox.read(file).parse::<Value>().unwrap();
    assert_compatible(&read(&format!("expected/{file}")), &read(file), "", is_stable);
}

/// Checks that a JUnit report has the expected test cases, each with its outcome.
fn assert_test_cases(sandbox: &Sandbox, file: &str) {
    let case = crate::support::compiled(r#"<testcase name="([^"]*)"[^>]*>(?:<(failure|error|skipped))?"#);
    let cases = |file: &str| -> Vec<String> {
        let text = sandbox.read(file);
        case.captures_iter(&text)
            .map(|found| format!("{}: {}", &found[1], found.get(2).map_or("", |found| found.as_str())))
            .collect()
    };
    let (expected, actual) = (cases(&format!("expected/{file}")), cases(file));
    assert!(!expected.is_empty() && expected.iter().all(|case| actual.contains(case)), "{expected:#?}\n{actual:#?}");
}

/// Checks the first rows of a CSV file, allowing for new trailing columns.
fn assert_csv_rows(sandbox: &Sandbox, file: &str, count: usize) {
    let (expected, actual) = (sandbox.read(&format!("expected/{file}")), sandbox.read(file));
    assert_eq!(actual.lines().count(), expected.lines().count());
    for (expected, actual) in expected.lines().zip(actual.lines()).take(count) {
        assert!(format!("{actual},").starts_with(&format!("{expected},")), "{expected}\n{actual}");
    }
}

fn assert_state(sandbox: &Sandbox, recording: &str, name: &str) {
    sandbox.write("lab.rec", recording);
    let result = sandbox.run("play lab.rec --plain", &sandbox.read("questions.txt"));
    assert_eq!(result.stdout, sandbox.read(&format!("expected/state-{name}.txt")), "{}", result.stderr);
}

/// Runs a command that opens a lab, types `script`, and checks the answers to the questions about that lab.
fn assert_answers(sandbox: &Sandbox, command: &str, script: &str, lab: &str) {
    let questions = sandbox.read(&format!("shell/{lab}-questions.txt"));
    let output = sandbox.ok(command, &format!("{script}{questions}"));
    let answers: Vec<&str> = output.lines().filter(|line| line.starts_with("= ")).collect();
    assert_eq!(answers.join("\n") + "\n", sandbox.read(&format!("expected/state-{lab}.txt")), "{command}");
}

/// The state, the points and the unaided challenges of a recording.
fn result(sandbox: &Sandbox, file: &str) -> Value {
    let grade = &sandbox.grades(&format!("--personal {file}"))[0];
    json!([grade["state"], grade["points"], grade["unaided"]])
}

/// Writes the recording of each lab in `web/storage.json` to `LESSON.rec` or `free.rec`.
fn write_browser_labs(sandbox: &Sandbox) {
    let stored: Value = sandbox.read("web/storage.json").parse().unwrap();
    for (_, lab) in stored["localStorage"].as_object().unwrap().iter().filter(|(key, _)| key.contains(":lab:")) {
        let lab: Value = lab.as_str().unwrap().parse().unwrap();
        sandbox.write(&format!("{}.rec", lab["lesson"].as_str().unwrap_or("free")), lab["recording"].as_str().unwrap());
    }
}

fn assert_fields(sandbox: &Sandbox) {
    let reference = sandbox.ok("docs conditions", "");
    for field in sandbox.read("expected/fields.txt").lines() {
        assert!(reference.contains(&format!("| `{field}` |")), "{field}");
    }
}

#[test]
#[ignore = "slow"]
fn fingerprints_change_only_with_the_model_version() {
    let line = |(_, scenario): &(_, swarmlab::internals::scenario::Scenario)| {
        format!(
            "{} {}\n",
            scenario.name,
            scenario.run(&RunOptions { trace: false, ..RunOptions::default() }).session.fingerprint()
        )
    };
    let actual: String = bundled_scenarios().iter().map(line).collect();
    let file = format!("tests/fingerprints/{MODEL}.txt");
    assert!(
        std::fs::read_to_string(root().join(&file)).is_ok_and(|pinned| pinned == actual),
        "The fingerprints differ from {file}. If the model changed, raise MODEL and save the list below under the new \
         version. If only a scenario changed, update its line.\n{actual}"
    );
}

#[test]
#[ignore = "slow"]
fn every_released_lesson_revision_is_kept() {
    let released = [2, 4, 3, 3, 2, 3, 2, 2, 2, 3, 3, 2, 2, 3, 3, 2, 2, 2, 1, 1];
    let sources = crate::lessons::sources();
    let (course, _) = swarmlab::internals::lesson::Course::read("lessons", &sources);
    for (entry, first) in course.lessons.iter().zip(released) {
        for number in first..=entry.lesson.as_ref().unwrap().revision {
            assert!(
                swarmlab::internals::lesson::revision(entry, &sources, number).is_some(),
                "{}/revisions/{number}.toml",
                entry.folder
            );
        }
    }
}

#[test]
fn labs_open_with_the_same_state() {
    let sandbox = Sandbox::with_fixtures("compat-labs");
    for (file, name) in
        [("data/swarmlab/last.rec", "last"), ("shell/faults.rec", "faults"), ("shell/literal-ids.rec", "literal-ids")]
    {
        let original = sandbox.read(file);
        // Different latencies stand in for a changed model: no recorded event number matches any more.
        let slower = original.replace("api_latency = \"1ms\"", "api_latency = \"40ms\"").replace("500µs", "9ms");
        assert_ne!(slower, original);
        for text in [original, slower] {
            sandbox.write("lab.rec", &text);
            let result = sandbox.run("play lab.rec --plain", &sandbox.read("questions.txt"));
            assert_eq!(result.stdout, sandbox.read(&format!("expected/state-{name}.txt")), "{}", result.stderr);
            assert!(result.stderr.contains("0.1.0"), "the replay names the recorded model");
        }
    }
}

#[test]
#[ignore = "slow"]
fn recordings_keep_their_grades() {
    let sandbox = Sandbox::with_fixtures("compat-grades");
    assert_json(&sandbox, "grade class --personal --out grades.csv --junit grades.xml", "grades");
    sandbox.ok("check custom/lessons", "");
    sandbox.ok("grade custom/student-3.rec --personal --course custom/lessons --out grades-custom.csv", "");
    assert_grade_files(&sandbox, &["grades.csv", "grades-custom.csv"]);
}

/// Compares a CSV file of grades with the one in `expected/`, apart from virtual times and new columns.
fn assert_grade_columns(sandbox: &Sandbox, file: &str) {
    let columns = |file: &str| -> Vec<String> {
        let stable = |line: &str| {
            line.split(',')
                .take(14)
                .enumerate()
                .filter(|(column, _)| *column != 12)
                .map(|(_, cell)| format!("{cell},"))
                .collect()
        };
        sandbox.read(file).lines().map(stable).collect()
    };
    assert_eq!(columns(file), columns(&format!("expected/{file}")));
}

/// Compares CSV files of grades, and grades.xml, with those in `expected/`.
fn assert_grade_files(sandbox: &Sandbox, csv_files: &[&str]) {
    for file in csv_files {
        assert_grade_columns(sandbox, file);
    }
    let cases = |file: &str| {
        crate::support::compiled(r#" (time|classname)="[^"]*""#).replace_all(&sandbox.read(file), "").into_owned()
    };
    assert_eq!(cases("grades.xml"), cases("expected/grades.xml"));
}

#[test]
#[ignore = "slow"]
fn grades_survive_changed_timers_images_and_preludes() {
    let sandbox = Sandbox::with_fixtures("compat-changed");
    sandbox.copy_in(&root().join("lessons"), "lessons");
    sandbox.edit("lessons/04-desired-state/revisions/3.toml", "--name web --replicas 4", "--replicas 4 --name web");
    for (lesson, revision) in [("02-init-join", 4), ("04-desired-state", 3)] {
        let file = format!("lessons/{lesson}/revisions/{revision}.toml");
        let slower = "\n[cluster.network]\nlatency = \"30ms\"\n[cluster.daemon]\nheartbeat_period = \"12s\"\n\
                      [images.\"nginx:1.25\"]\npull = \"9s\"\nstart = \"2s\"\nlisten = [80]\n";
        sandbox.write(&file, &(sandbox.read(&file) + slower));
    }
    assert_json(&sandbox, "grade class --personal", "grades");
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn progress_and_configuration_are_kept_and_a_begun_lesson_resumes() {
    let sandbox = Sandbox::with_fixtures("compat-progress");
    let progress = || {
        swarmlab::internals::lesson::progress::Progress::parse(&sandbox.read("data/swarmlab/lessons/progress.toml"))
            .unwrap()
    };
    let before = progress();
    sandbox.edit("data/swarmlab/lessons/drain.rec", "--name web --replicas 6", "--replicas 6 --name web");
    let output = sandbox.ok("learn 7 --plain", "a\n2\n");
    assert!(output.contains("Step 2 of"), "{output}");
    let after = progress();
    assert_eq!((after.lessons["drain"].steps, after.lessons["drain"].model.as_str()), (1, MODEL));
    assert_eq!(after.lessons["init-join"], before.lessons["init-join"]);
    assert_eq!(sandbox.grades("data/swarmlab/lessons/drain.rec")[0]["points"], 12);
    let config = swarmlab::internals::tui::config::Config::parse(
        &sandbox.read("config/swarmlab/config.toml"),
        Default::default(),
    );
    assert!(config.unwrap().mouse);
}

#[test]
#[ignore = "slow"]
fn a_lesson_that_gained_steps_resumes_with_its_own_revision() {
    use swarmlab::internals::lesson::{Attempt, Claim, Course, revision};
    let sources = crate::lessons::sources();
    let (course, _) = Course::read("lessons", &sources);
    let entry = course.lessons.iter().find(|entry| entry.id == "stacks").unwrap();
    let start = Attempt::start(&revision(entry, &sources, 3).unwrap(), None, None, None).unwrap();
    let resumed = Attempt::reopen(&start.timeline.recording(), entry, &sources, Default::default()).unwrap();
    assert_eq!(Claim::of(&resumed.timeline.recording()).unwrap().1.revision, 3);
}

#[test]
#[ignore = "slow"]
fn scenarios_keep_their_verdicts_and_json_keys() {
    let sandbox = Sandbox::with_fixtures("compat-scenarios");
    for name in ["every-key", "kill-node", "lose-quorum", "saved", "update-rollback"] {
        assert_json(&sandbox, &format!("run scenarios/{name}.toml"), &format!("run-{name}"));
    }
    assert_json(&sandbox, "sweep scenarios/every-key.toml --seeds 1..3", "sweep");
}

#[test]
fn every_released_flag_exists() {
    assert_flags(&Sandbox::with_fixtures("compat-flags"));
}

fn assert_flags(sandbox: &Sandbox) {
    for line in sandbox.read("expected/flags.txt").lines() {
        let (command, flags) = line.split_once(':').unwrap();
        let help = sandbox.ok(&format!("{command} --help"), "");
        for flag in flags.split_whitespace() {
            assert!(help.split([' ', ',', '\n']).any(|word| word == flag), "{command} {flag}");
        }
    }
}
