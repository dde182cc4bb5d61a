//! What keeps a class's grades meaningful: option order, abandoned commands, duplicates, identical histories and the table.

use super::*;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use swarmlab::internals::lesson::Attempt;
use swarmlab::internals::lesson::grade::Grader;

/// Lesson 6 for a student, after the first `lines` entries of `FIRST_STEPS`.
fn student_at(course: &Course, student: &str, lines: usize) -> (Timeline, LessonPresenter) {
    let Attempt { mut timeline, guide, .. } = Attempt::start(&node_failure(course), None, Some(student), None).unwrap();
    let text = course.find("node-failure").unwrap().1.words[&Locale::ENGLISH].clone();
    let mut presenter = LessonPresenter::new(guide, text, Locale::ENGLISH, 6);
    FIRST_STEPS[..lines].iter().for_each(|line| drop(enter(&mut timeline, &mut presenter, line)));
    (timeline, presenter)
}

/// The letter and text of each option on screen.
fn options(presenter: &mut LessonPresenter, timeline: &Timeline) -> Vec<(String, String)> {
    let option = crate::support::compiled(r"(?m)^  ([a-f])  (.*)$");
    option.captures_iter(&presenter.render_step(timeline)).map(|found| (found[1].into(), found[2].into())).collect()
}

#[test]
#[ignore = "slow"]
fn each_student_has_their_own_option_order_and_scripts_keep_their_letters() {
    let course = course();
    let prediction = node_failure(&course).steps[1].predictions[0].clone();
    let mut orders = BTreeSet::new();
    for student in ["s1", "s2", "s3", "s4", "s5", "s6"] {
        let (timeline, script) = student_at(&course, student, 3);
        let mut person = script.clone();
        person.interactive();
        let shown = options(&mut person, &timeline);
        assert_eq!(shown.iter().map(|(letter, _)| letter.as_str()).collect::<String>(), "abc");
        orders.insert(shown);
        for (is_script, mut presenter) in [(true, script), (false, person)] {
            for (letter, text) in options(&mut presenter, &timeline) {
                let (mut timeline, mut presenter) = (timeline.clone(), presenter.clone());
                enter(&mut timeline, &mut presenter, &letter);
                enter(&mut timeline, &mut presenter, "3");
                let chosen = presenter.guide.flow.records[1].answers[0].unwrap().option;
                assert_eq!(
                    presenter.words().predictions[&prediction.id].options[&prediction.options[chosen].id].text,
                    text
                );
                assert!(
                    !is_script || letter == swarmlab::internals::lesson::letter(chosen).to_string(),
                    "{student} {letter}"
                );
            }
        }
    }
    assert!(orders.len() >= 3, "{orders:?}");
}

fn graded(course: &Course, timeline: &Timeline) -> Value {
    let attempt = Grader::new(course, &sources()).grade("s1", &timeline.recording().to_text());
    marks::class_json(&[attempt], serde_json::json!([])).parse::<Value>().unwrap()["grades"][0].clone()
}

#[test]
#[ignore = "slow"]
fn commands_that_were_taken_back_stay_in_the_recording() {
    // With full guidance, a solution counts as assistance.
    let mut files = sources();
    files.values_mut().for_each(|text| *text = text.replace("guidance = \"fading\"\n", ""));
    let course = Course::read("lessons", &files).0;
    let (mut timeline, mut presenter) = student_at(&course, "s1", 8);
    let odd = "echo 'a; kill m1' %41% | cat";
    for line in ["docker swarm leave --force", "again", "docker service rm web", odd, "solution", "undo"] {
        enter(&mut timeline, &mut presenter, line);
    }
    let abandoned = json!(["docker swarm leave --force", "docker service rm web", odd]);
    let step = graded(&course, &timeline)["steps"][1].clone();
    assert_eq!((&step["abandoned"], &step["assisted"]), (&abandoned, &json!(true)));

    // Going back discards the notes themselves, and the lines of both steps.
    enter(&mut timeline, &mut presenter, "back");
    let steps = graded(&course, &timeline)["steps"].clone();
    assert_eq!((&steps[0]["abandoned"], &steps[1]["abandoned"]), (&json!(["docker service ps web"]), &abandoned));
}

#[test]
#[ignore = "slow"]
fn after_resuming_again_restarts_the_step_and_not_the_last_undo() {
    let (course, sources) = (course(), sources());
    let (mut timeline, mut presenter) = student_at(&course, "s1", 8);
    for line in ["docker network create -d overlay one", "docker network create -d overlay two", "undo"] {
        enter(&mut timeline, &mut presenter, line);
    }
    let entry = course.find("node-failure").unwrap().1;
    let Attempt { mut timeline, mut guide, .. } =
        Attempt::reopen(&timeline.recording(), entry, &sources, Default::default()).unwrap();
    guide.reset(&mut timeline).unwrap();
    assert_eq!(guide.flow.phase(), Phase::Task, "the fault stays in effect");
    let grade = graded(&course, &timeline);
    assert_eq!(grade["state"], "open", "{grade}");
    assert_eq!(grade["steps"][1]["abandoned"].as_array().unwrap().len(), 2);
}

/// A sandbox with a one-step course, in which each `(student, file, input)` has been recorded in `c`.
pub fn class_of(name: &str, attempts: &[(&str, &str, &str)]) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/compat/d94f01a/custom/lessons"), "lessons");
    for (student, file, input) in attempts {
        let student = if student.is_empty() { String::new() } else { format!("--student {student}") };
        sandbox.ok(&format!("learn own-scale --anew {student} --record c/{file}.rec"), input);
    }
    sandbox
}

pub const WRONG_GUESS: &str = "\nb\n3\ndocker service scale web=3\n\n";

pub fn column(grades: &[Value], key: &str) -> Value {
    grades.iter().map(|grade| grade[key].clone()).collect()
}

#[test]
#[ignore = "slow"]
fn every_format_counts_each_student_once() {
    let stray = "\nb\n3\ndocker service rm web\nagain\n";
    let own = "\na\n2\ndocker service ls\ndocker service scale web=3\n\n";
    let attempts = [("s1", "s1", stray), ("s1", "s1-2", WRONG_GUESS), ("s2", "s2", WRONG_GUESS), ("s3", "s3", own)];
    let sandbox = class_of("class-formats", &attempts);
    sandbox.write("c/s2 (1).rec", &sandbox.read("c/s2.rec"));
    for personal in crate::support::sample(["--personal", ""], 2) {
        let line =
            format!("grade c {personal} --json g.json --out g.csv --students s.csv --junit g.xml --report pages");
        assert_eq!(sandbox.run(&line, "").status, Some(1), "s1's first attempt is open");
        let report: Value = sandbox.read("g.json").parse().unwrap();
        let grades = report["grades"].as_array().unwrap();
        assert_eq!(column(grades, "file"), json!(["s1", "s1-2", "s2", "s2 (1)", "s3"]));
        assert_eq!(column(grades, "attempt"), json!([1, 2, 1, 1, 1]));
        assert_eq!(column(grades, "best"), json!([false, true, true, false, true]));
        assert_eq!(column(grades, "duplicate_of"), json!([null, null, null, "s2", null]));
        assert_eq!(column(grades, "same_history"), json!([[], ["s2"], ["s1"], [], []]));
        let remarks: Vec<usize> = grades.iter().map(|grade| grade["remarks"].as_array().unwrap().len()).collect();
        assert_eq!(remarks, [0, 1, 1, 1, 0], "a file named after its student needs no remark");
        let result = json!({"state": "passed", "points": 12, "of": 12, "attempts": 2, "file": "s1-2"});
        assert_eq!(
            report["students"][0],
            json!({"student": "s1", "passed": 1, "points": 12, "lessons": {"own-scale": result}})
        );

        let table = sandbox.read("s.csv");
        assert_eq!(
            table.lines().skip(1).collect::<Vec<_>>(),
            ["s1", "s2", "s3"].map(|id| format!("{id},1,12,12,12,passed,graded"))
        );
        assert!(sandbox.read("g.csv").lines().nth(1).unwrap().contains(",1,,,1,c"), "one abandoned command");
        assert_eq!(sandbox.read("g.xml").matches("<skipped").count(), 3);
        let page = sandbox.read("pages/class.html");
        assert!(page.contains("<td>2</td><td>2</td></tr>"), "two students hold the misconception: {page}");
        let own = sandbox.read("pages/student-s1-own-scale.html");
        assert!(own.contains("docker service rm web") && !(page + &own).contains('`'), "{own}");
    }
}

#[test]
#[ignore = "slow"]
fn students_with_a_shared_seed_are_not_taken_for_duplicates() {
    let sandbox = class_of("class-shared", &[("", "ann", WRONG_GUESS), ("", "ann-lee", WRONG_GUESS)]);
    sandbox.write("c/ann - Copy.rec", &sandbox.read("c/ann.rec"));
    sandbox.write("c/=bob.rec", "not a recording");
    let grades = sandbox.grades("c --students s.csv");
    assert_eq!(column(&grades, "file"), json!(["=bob", "ann", "ann - Copy", "ann-lee"]));
    assert_eq!(column(&grades, "duplicate_of"), json!([null, null, "ann", null]));
    assert_eq!(column(&grades, "same_history"), json!([[], ["ann-lee"], [], ["ann"]]));
    assert_eq!(sandbox.read("s.csv").lines().nth(1), Some("'=bob,0,0,,,,unreadable"));
    assert_eq!(sandbox.run("grade c --students c/ann.rec", "").status, Some(2));
}

#[test]
#[ignore = "slow"]
fn attempts_that_differ_only_in_a_request_are_no_duplicates() {
    let labelled =
        |value: &str| WRONG_GUESS.replace("scale web=3", &format!("update --replicas 3 --label-add a={value} web"));
    let sandbox = class_of("class-requests", &[("s1", "s1", &labelled("1")), ("s1", "s1-2", &labelled("2"))]);
    let grades = sandbox.grades("c");
    assert_eq!(grades[0]["fingerprint"], grades[1]["fingerprint"]);
    assert_eq!(column(&grades, "duplicate_of"), json!([null, null]));
}
