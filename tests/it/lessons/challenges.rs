//! Every lesson ends with a challenge, and lesson 16's files can be written in the editor or by a script.

use super::*;
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

#[test]
fn every_lesson_ends_with_a_challenge_that_no_command_spelling_decides() {
    for entry in &course().lessons {
        let last = entry.lesson.as_ref().unwrap().steps.last().unwrap().clone();
        assert!(last.challenge && last.suggested.is_empty(), "{}", entry.id);
        assert!(
            !["ran(", "printed(", "refused("].iter().any(|call| last.check.source().contains(call)),
            "{}",
            entry.id
        );
    }
}

/// Lesson 16 from its step `write` on, which needs nothing from the earlier steps.
fn writing_steps() -> (Timeline, LessonPresenter) {
    let course = course();
    let entry = course.find("stacks").unwrap().1;
    let mut lesson = Lesson::clone(entry.lesson.as_ref().unwrap());
    let (first, _) = lesson.step("write").unwrap();
    lesson.steps.drain(..first);
    let (mut timeline, guide) = Guide::open(&Arc::new(lesson), None, Some(80)).unwrap();
    let mut presenter = LessonPresenter::new(guide, entry.words[&Locale::ENGLISH].clone(), Locale::ENGLISH, 16);
    enter(&mut timeline, &mut presenter, "");
    (timeline, presenter)
}

#[test]
#[ignore = "slow"]
fn a_stack_file_written_in_the_editor_completes_the_step() {
    let (timeline, presenter) = writing_steps();
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(80, 24);
    lab.teach(presenter);
    // The first tick wraps the text to the pane.
    lab.pass(Duration::from_millis(100));
    lab.enter("solution");
    let solution = lab.lesson_text().unwrap().to_owned();
    assert!(solution.contains("  nano blog.yml\n     services:\n       site:\n"), "{solution}");

    lab.enter("nano blog.yml");
    lab.pass(Duration::from_millis(100));
    let yaml =
        "services: {site: {image: 'nginx:1.27', ports: ['8030:80'], deploy: {replicas: 2}}, cache: {image: 'redis:7'}}";
    let control = ['s', 'x'].map(|key| KeyEvent::new(KeyCode::Char(key), KeyModifiers::CONTROL));
    for key in yaml.chars().map(|key| KeyCode::Char(key).into()).chain(control) {
        lab.key(&key);
    }
    lab.enter("docker stack deploy --detach=false -c blog.yml blog");
    (0..10).for_each(|_| lab.pass(Duration::from_secs(2)));
    assert_eq!(lab.lesson().unwrap().guide.flow.phase(), Phase::Done);
}

#[test]
#[ignore = "slow"]
fn the_plain_solution_can_be_pasted_and_manual_changes_do_not_repair_a_file() {
    let (mut timeline, mut presenter) = writing_steps();
    let solution = enter(&mut timeline, &mut presenter, "solution");
    enter(&mut timeline, &mut presenter, &solution[solution.find("  cat >").unwrap()..]);
    assert_eq!(presenter.guide.flow.phase(), Phase::Done, "{solution}");
    for line in [
        "",
        "sed -i -e 's/replica:/replicas:/' -e 's/^     networks/    networks/' wiki.yml",
        "docker stack deploy --detach=false -c wiki.yml wiki",
    ] {
        enter(&mut timeline, &mut presenter, line);
    }
    assert_eq!(presenter.guide.flow.phase(), Phase::Task, "app cannot reach db yet");
    enter(&mut timeline, &mut presenter, "docker service update -d --network-add wiki_back wiki_app");
    assert_eq!(presenter.guide.flow.phase(), Phase::Broken);
}

#[test]
#[ignore = "slow"]
fn the_banner_keeps_the_cause_to_itself_until_the_solution_is_opened() {
    let mut student = straying::Student::at("15-secrets-configs", "missing-secret");
    student.enter("wait 30s");
    let mut lab = Lab::new(student.timeline, Config::default(), Vec::new());
    lab.teach(student.presenter);
    let reveals = |lab: &mut Lab| {
        let cause = serde_json::json!(lab.diagram())["cluster"]["swarms"][0]["cause"].take();
        let menu = serde_json::json!(lab.diagram_menu(&swarmlab::internals::tui::DiagramSubject::Assessment));
        [cause, menu].map(|shown| shown.to_string().contains("db_password"))
    };
    assert_eq!(reveals(&mut lab), [false; 2]);
    lab.enter("solution");
    assert_eq!(reveals(&mut lab), [true; 2]);
}
