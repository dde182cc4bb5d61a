//! A student who does literally what the screen says finishes the lesson, and pays only for commands that were shown.

use super::straying::{Student, assert_mentions};
use super::*;
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, sample};

/// The commands of a listing. A here-document belongs to its command.
fn listed_commands(listing: &str) -> Vec<String> {
    let text = Vec::from_iter(listing.lines().skip(1)).join("\n");
    let command = compiled(r"(?m)^.*<<.*\n(?s:.*?)^EOF$|^(?:.*\\\n)*.+$");
    command.find_iter(&text).map(|found| found.as_str().trim_start().to_owned()).collect()
}

/// The lines that a response to `solution` tells the student to type.
fn advised_lines(response: &str) -> Vec<String> {
    if let Some(found) = compiled(r"`back` (?:once|(\d+) times)").captures(response) {
        let times = found.get(1).map_or(1, |count| count.as_str().parse().unwrap());
        return vec!["back".to_owned(); times];
    }
    if response.contains("`again`") {
        return vec!["again".to_owned()];
    }
    if response.contains("Press Enter") {
        return vec![String::new()];
    }
    listed_commands(response)
}

/// Follows the screen to the end of the lesson.
fn follow_the_screen(student: &mut Student, mut screen: String) {
    for _ in 0..400 {
        let phase = student.phase();
        let lines = match phase {
            Phase::Over => return,
            Phase::Prediction(_) => vec!["a".to_owned(), "2".to_owned()],
            Phase::Done if screen.contains("no longer works") => vec!["again".to_owned()],
            Phase::Task | Phase::Broken => advised_lines(&student.enter("solution")),
            Phase::Intro | Phase::Ready | Phase::Done => vec![String::new()],
        };
        for line in lines {
            screen = student.enter(&line);
            if phase == Phase::Task && student.phase() == Phase::Done {
                break;
            }
        }
    }
    panic!("the advice leads nowhere:\n{screen}\n{}", student.enter("solution"));
}

#[test]
#[ignore = "slow"]
fn the_screen_leads_to_the_end_after_a_fault_was_repaired_too_early() {
    let course = Course::read("lessons", &sources()).0;
    let mut cases = Vec::new();
    for entry in &course.lessons {
        let steps = entry.lesson.as_ref().unwrap().steps.iter().filter(|step| step.fault.is_some());
        cases.extend(steps.map(|step| (entry.folder.clone(), step.id.clone())));
    }
    assert!(cases.len() >= 13);
    for (folder, step) in sample(cases, 6) {
        let mut student = Student::at(&folder, &step);
        let screen = student.enter("heal all");
        follow_the_screen(&mut student, screen);
        assert_eq!(student.grade().outcome, Outcome::Passed, "{folder}, {step}");
    }
}

#[test]
#[ignore = "slow"]
fn a_corrected_update_is_objected_to_at_once_and_can_be_taken_back_later() {
    let mut student = Student::at("11-rollback", "bad");
    student.enter("docker service update --image shop/web:2 web");
    let screen = student.enter("docker service update --image shop/web:2.0 web");
    assert_eq!(student.phase(), Phase::Done);
    assert_mentions(&screen, &["step 3", "`again`"]);
    follow_the_screen(&mut student.clone(), screen);

    student.begin_step();
    student.solve();
    student.begin_step();
    let screen = student.enter("docker service rollback web");
    assert_eq!(advised_lines(&screen), ["back", "back"]);
    follow_the_screen(&mut student, screen);
}

/// The screen and the grade after a file of `tests/cases/classroom`.
pub fn sitting(case: &str) -> (String, serde_json::Value) {
    let sandbox = Sandbox::empty(&format!("advice-{case}"));
    let lines = std::fs::read_to_string(root().join(format!("tests/cases/classroom/{case}.txt"))).unwrap();
    let (lesson, _) = case.split_once('-').unwrap();
    let output = sandbox.run(&format!("learn {lesson} --student s1 --anew --record s1.rec"), &lines);
    (Vec::from_iter(output.stdout.split_whitespace()).join(" "), sandbox.grades("s1.rec").remove(0))
}

#[test]
#[ignore = "slow"]
fn waiting_is_not_advised_after_the_host_was_booted() {
    for case in ["9-boot", "21-quick-boot"] {
        let (screen, _) = sitting(case);
        let (_, advice) = screen.rsplit_once("Still to do").unwrap();
        assert!(advice.contains("`again`") && !advice.contains("advance time"), "{case}: {advice}");
    }
}

#[test]
#[ignore = "slow"]
fn waiting_is_called_useless_only_where_the_solution_works_without_it() {
    let mut wrong = Vec::new();
    for entry in sample(&course().lessons, 4) {
        let lesson = entry.lesson.as_ref().unwrap();
        let mut student = Student::before(&entry.folder, &lesson.steps[0].id, None);
        for step in &lesson.steps {
            student.begin_step();
            let mut hasty = student.clone();
            for (index, line) in step.solution.iter().enumerate() {
                if hasty.phase() != Phase::Task {
                    break;
                }
                if line.source().starts_with("wait ") && hasty.enter("goal").contains("Waiting does not help") {
                    let mut copy = hasty.clone();
                    for line in &step.solution[index + 1..] {
                        copy.enter(&copy.presenter.guide.text(&copy.timeline, line));
                    }
                    let until = copy.timeline.now() + step.within;
                    copy.presenter.guide.work(&mut copy.timeline, until);
                    if copy.phase() != Phase::Done {
                        wrong.push(format!("{}, {}: {}", entry.folder, step.id, line.source()));
                    }
                }
                hasty.enter(&hasty.presenter.guide.text(&hasty.timeline, line));
            }
            student.solve();
        }
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
#[ignore = "slow"]
fn a_solution_that_cannot_work_costs_nothing_and_shows_no_answer() {
    let (screen, _) = sitting("11-typo");
    assert_eq!(advised_lines(screen.rsplit_once("Still to do").unwrap().1), ["back", "back"]);

    let (screen, grade) = sitting("11-forgotten-flag");
    let (_, advice) = screen.rsplit_once("Still to do").unwrap();
    assert_eq!(advised_lines(advice), ["back"]);
    let typed = std::fs::read_to_string(root().join("tests/cases/classroom/11-forgotten-flag.txt")).unwrap();
    for quoted in advice.split('`').filter(|part| part.contains("docker")) {
        assert!(typed.contains(quoted.trim_end_matches(" ...")), "not the student's own line: {advice}");
    }
    assert_eq!(grade["steps"][9]["assisted"], false, "{grade}");
}

#[test]
#[ignore = "slow"]
fn the_warning_stays_while_the_student_types_the_commands_of_the_step() {
    let mut student = Student::at("06-node-failure", "kill");
    for line in ["boot w2", "wait 30s", "docker node ls"] {
        assert_mentions(&student.enter(line), &["`again`"]);
    }
    student.enter("again");
    assert!(!student.enter("docker service ls").contains("`again`"));
}

#[test]
#[ignore = "slow"]
fn a_failed_challenge_is_not_told_to_continue_and_keeps_its_answer() {
    let last = course().find("5").unwrap().1.lesson.as_ref().unwrap().steps.last().unwrap().id.clone();
    let mut student = Student::at("05-spread-scale", &last);
    student.enter("docker service scale -d big=4");
    assert_eq!(student.phase(), Phase::Broken);
    let response = student.enter("solution");
    assert!(
        response.contains("`undo`") && !response.contains("docker") && !response.contains("Continue"),
        "{response}"
    );
    assert!(!student.grade().steps.last().unwrap().assisted);
}
