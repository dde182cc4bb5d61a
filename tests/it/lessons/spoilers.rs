//! Advice names the line that has spoilt a step, and hints lead to a short part of `--help`.

use super::advice::sitting;
use super::straying::{Student, assert_mentions, course_with};
use super::*;
use crate::support::{compiled, sample};

#[test]
#[ignore = "slow"]
fn the_advice_names_the_boot_and_no_files() {
    let (screen, _) = sitting("6-boot");
    assert_mentions(&screen, &["After `boot w2`", "`again`"]);
    assert!(!screen.rsplit_once("boot w2").unwrap().1.contains("files"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn harmless_changes_around_the_spoiler_are_not_blamed() {
    let mut student = Student::at("06-node-failure", "kill");
    let mut unasked = student.clone();
    let lines = ["echo a > before", "boot w2", "docker node update --label-add a=b w1", "docker node ls"];
    for line in lines {
        student.enter(line);
        // As when an attempt is resumed, nothing is known from the earlier lines.
        let learner = unasked.presenter.guide.learner;
        unasked.presenter.guide.enter(&mut unasked.timeline, learner, line).unwrap();
        let until = unasked.timeline.now() + Duration::from_minutes(1);
        unasked.presenter.guide.run_terminal(&mut unasked.timeline, learner, until);
    }
    for student in [&mut student, &mut unasked] {
        assert_mentions(&student.enter("goal"), &["After `boot w2`"]);
    }
}

/// Does what the advice implies: the step can be solved before the named line, and not after it.
#[test]
#[ignore = "slow"]
fn a_named_line_is_one_without_which_the_solution_works() {
    let course = course();
    let mut cases = Vec::new();
    for entry in &course.lessons {
        let steps = entry.lesson.as_ref().unwrap().steps.iter().filter(|step| step.fault.is_some());
        cases.extend(steps.map(|step| (entry.folder.clone(), step.id.clone())));
    }
    let mut named = 0;
    for (folder, step) in sample(cases, 5) {
        let mut student = Student::at(&folder, &step);
        student.enter("echo a > note");
        let mut before = student.clone();
        let screen = student.enter("heal all") + &student.enter("echo b > note");
        assert!(!screen.contains("`echo"), "{folder}, {step}: {screen}");
        if student.phase() == Phase::Task && screen.contains("After `heal all`") {
            named += 1;
            before.solve();
            assert_mentions(&student.enter("solution"), &["`again`"]);
        }
    }
    assert!(named > 0);
}

#[test]
#[ignore = "slow"]
fn a_line_that_spoils_a_later_step_is_named_at_once_and_there() {
    let mut student = Student::at("11-rollback", "bad");
    student.enter("docker service update --image shop/web:2 web");
    let screen = student.enter("docker service update --image shop/web:2.0 web");
    let named = compiled("`docker service update [^`]*`").find(&screen).expect(&screen).as_str().to_owned();
    student.begin_step();
    student.solve();
    student.begin_step();
    assert_mentions(&student.enter("goal"), &["`back`", &named]);
}

#[test]
#[ignore = "slow"]
fn a_student_who_is_one_scale_from_success_is_not_sent_back() {
    let mut student = Student::at("01-orchestration", "own-service");
    student.enter("docker service create --name shop --publish 8020:80 nginx:1.25");
    for line in ["goal", "", "solution"] {
        let response = student.enter(line);
        assert!(response.contains("Continue") && !compiled("no(t| longer) work").is_match(&response), "{response}");
    }
    student.enter("docker service scale shop=2; wait 10s");
    assert_eq!(student.phase(), Phase::Done);
    assert!(!student.grade().steps.last().unwrap().assisted);
}

#[test]
#[ignore = "slow"]
fn every_hint_that_points_to_help_has_a_search_that_finds_what_the_solution_needs() {
    let search = compiled(r"`(docker [a-z -]+) --help \| grep (?:-i |-A1 )?\w+`");
    let mut session = Session::new(&WorldConfig::machines(0, 1));
    let terminal = session.open(HostId(0), Some(78));
    let mut run = |line: &str| {
        session.type_lines(terminal, line).unwrap();
        session.run_terminal(terminal, session.world().now() + Duration::from_secs(1));
        String::from_iter(session.take_output(terminal).into_iter().map(|chunk| chunk.text))
    };
    let mut searches = 0;
    for entry in &course().lessons {
        for step in &entry.lesson.as_ref().unwrap().steps {
            let needed = Vec::from_iter(step.solution.iter().flat_map(|line| line.source().split([' ', '='])));
            for hint in entry.words.values().flat_map(|words| &words.steps[&step.id].hints).map(Line::source) {
                assert_eq!(search.find_iter(hint).count(), hint.matches("--help").count(), "{hint}");
                for found in search.captures_iter(hint) {
                    let line = found[0].trim_matches('`');
                    let output = run(line);
                    let names = compiled(r"(?m)^ +(?:-\w, )?([a-z-]+)");
                    let mut listed = names.captures_iter(&output).map(|name| name[1].to_owned());
                    assert!(listed.any(|name| needed.contains(&&*name)), "{hint}\n{output}");
                    assert!(output.lines().count() <= 6, "{hint}\n{output}");
                    // The values of a flag may stand in the row below it.
                    let fuller = run(&line.replace("grep -A1 ", "grep ").replace("grep ", "grep -A1 "));
                    for row in compiled(r#"(?m)^ +(--[a-z-]+).*\n {9,}(.*".*)"#).captures_iter(&fuller) {
                        assert!(!needed.contains(&&row[1]) || output.contains(&row[2]), "{hint}\n{output}");
                    }
                    searches += 1;
                }
            }
        }
    }
    assert!(searches >= 50, "{searches}");
}

#[test]
fn lesson_21_states_the_facts_about_its_images_in_every_language() {
    let (course, _) = course_with("21-");
    for words in course.find("production-stack").unwrap().1.words.values() {
        let step = &words.steps["survive"];
        assert_mentions(step.text.source(), &[" 80 ", "`curl`", "/var/lib/postgresql/data"]);
        assert!(step.missing.iter().all(|text| !text.source().contains(".release}")), "an internal state is shown");
    }
}
