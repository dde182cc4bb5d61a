//! What students and presenters see: terminology, feedback, hints, votes and the end of a lesson.

use super::*;
use crossterm::event::KeyCode;

/// Lesson 6 after the first `lines` entries of `FIRST_STEPS`.
fn after(lines: usize, language: Locale) -> (Timeline, LessonPresenter) {
    let (mut timeline, mut presenter) = open_lesson(&course(), language, None);
    for line in &FIRST_STEPS[..lines] {
        enter(&mut timeline, &mut presenter, line);
    }
    (timeline, presenter)
}

fn small_lab(timeline: Timeline) -> Lab {
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(80, 24);
    lab
}

fn screen(lab: &mut Lab) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    lab.show(&mut buffer);
    export::text(&buffer)
}

#[test]
fn the_course_uses_its_glossary_and_links_to_docker() {
    let course = course();
    let glossary = std::fs::read_to_string(root().join("docs/glossary.md")).unwrap();
    let english = sources().into_iter().filter(|(path, _)| path.ends_with("/en.toml"));
    let english: String = english.map(|(_, text)| text.to_lowercase()).collect();
    for term in course.glossary.values() {
        let name = &term.name[&Locale::ENGLISH];
        assert!(english.contains(&name.to_lowercase()), "no lesson mentions {name}");
        let row = format!("| {name} | {} | {} |", term.about[&Locale::ENGLISH], term.name[&Locale::RUSSIAN]);
        assert!(glossary.contains(&row), "docs/glossary.md lacks {row}");
    }
    for entry in &course.lessons {
        for text in entry.words.values() {
            assert!(text.recap.iter().any(|line| line.contains("https://docs.docker.com/")), "{}", entry.id);
        }
    }
}

#[test]
fn each_explanation_follows_the_option_it_is_about() {
    let (mut timeline, mut presenter) = after(5, Locale::ENGLISH);
    presenter.resize(400);
    let [.., feedback] = ["a", "2", "", FIRST_STEPS[8]].map(|line| enter(&mut timeline, &mut presenter, line));
    let options = &presenter.words().predictions["the-number"].options;
    let expected = format!(
        "Result: 8/6\n{}\n\n  Your prediction (incorrect): 4/6\n{}\n",
        options["eight"].why, options["four"].why
    );
    assert!(feedback.contains(&expected), "{feedback}");
}

#[test]
fn cyrillic_letters_select_options() {
    let start = after(3, Locale::RUSSIAN);
    for (letter, option) in [("а", 0), ("б", 1), ("Б", 1), ("и", 1), ("с", 2)] {
        let (mut timeline, mut presenter) = start.clone();
        enter(&mut timeline, &mut presenter, letter);
        enter(&mut timeline, &mut presenter, "3");
        assert_eq!(presenter.guide.flow.records[1].answers[0].unwrap().option, option, "{letter}");
    }
}

#[test]
#[ignore = "slow"]
fn help_is_translated_and_starts_with_the_lesson_commands() {
    let output =
        run_with_input(&scratch_folder("lesson-help"), &["learn", "1", "--lang", "ru"], "\necho START\nhelp\n");
    let (_, help) = output.split_once("START").unwrap();
    assert!(help.find("hint").unwrap() < help.find("kill").unwrap() && help.contains("подсказк"), "{help}");
}

#[test]
fn the_pane_keeps_the_instructions_and_leaves_room_for_output() {
    let (timeline, presenter) = after(1, Locale::ENGLISH);
    let mut lab = small_lab(timeline);
    lab.teach(presenter);
    // The first tick wraps the text to the pane.
    lab.pass(Duration::from_millis(100));
    lab.enter("hint");
    let rendered = screen(&mut lab);
    for text in ["Hint 1 of 2", "List the tasks", "hint goal task solution again"] {
        assert!(rendered.contains(text), "{rendered}");
    }
    lab.enter("help");
    // The help covers the pane until Enter has turned its last page.
    assert!(screen(&mut lab).contains("  solution "));
    for _ in 0..10 {
        if screen(&mut lab).contains("Enter read on") {
            lab.enter("");
        }
    }
    lab.enter("");
    assert!(screen(&mut lab).contains("hint gives a hint"));
    lab.enter("docker service ps web");
    lab.pass(Duration::from_secs(3));
    let rendered = screen(&mut lab);
    assert!(rendered.contains("DESIRED STATE") && rendered.contains("Done."), "{rendered}");
}

#[test]
#[ignore = "slow"]
fn a_long_challenge_opens_with_its_notice_and_rests_on_its_task() {
    let course = course();
    let (index, entry) = course.find("production-stack").unwrap();
    let (mut timeline, guide) = Guide::open(entry.lesson.as_ref().unwrap(), None, None).unwrap();
    let mut presenter = LessonPresenter::new(guide, entry.words[&Locale::ENGLISH].clone(), Locale::ENGLISH, index + 1);
    for line in include_str!("../../cases/focus/21-first-steps.txt").lines() {
        enter(&mut timeline, &mut presenter, line);
    }
    let mut lab = small_lab(timeline);
    lab.teach(presenter);
    lab.pass(Duration::from_millis(100));
    let first = screen(&mut lab);
    assert!(first.contains("counts as assisted") && first.contains("nano shop.yml"), "{first}");
    lab.enter("");
    assert!(screen(&mut lab).contains("If any worker dies"));
    lab.enter("");
    let last = screen(&mut lab);
    assert!(last.contains("A good and a bad release") && last.contains("hint goal task"), "{last}");
}

#[test]
fn presenter_notes_show_the_answer_and_correctable_votes() {
    let (timeline, presenter) = after(3, Locale::ENGLISH);
    let mut lab = small_lab(timeline);
    lab.present(presenter);
    for key in "aab12cc".chars().map(KeyCode::Char).chain([KeyCode::Backspace]) {
        lab.key(&key.into());
    }
    let notes = lab.lesson_note().unwrap();
    for text in ["When will six replicas", "Answer: b.", "a 2   b 12   c 1"] {
        assert!(notes.contains(text), "{notes}");
    }
    lab.key(&KeyCode::Enter.into());
    assert_eq!(lab.lesson().unwrap().guide.flow.records[1].answers[0].unwrap().option, 1);
}

#[test]
fn enter_after_the_summary_requests_the_next_lesson() {
    let lesson = Arc::new(parse_lesson("lesson.toml", &draft::skeleton("short")).unwrap());
    let (mut timeline, guide) = Guide::open(&lesson, None, None).unwrap();
    let mut presenter = LessonPresenter::new(guide, Arc::default(), Locale::ENGLISH, 1);
    presenter.offer_next();
    for line in ["", "docker node ls", ""] {
        enter(&mut timeline, &mut presenter, line);
    }
    assert!(!presenter.next_requested());
    let mut lab = small_lab(timeline);
    lab.teach(presenter);
    assert_eq!(lab.enter(""), swarmlab::internals::tui::TerminalAction::Quit);
    assert!(lab.lesson().unwrap().next_requested());
}

#[test]
fn a_violated_rule_is_reported_before_the_next_command() {
    let text = draft::skeleton("short") + "never = 'ran(\"docker service ls\")'\n";
    let (mut timeline, guide) =
        Guide::open(&Arc::new(parse_lesson("lesson.toml", &text).unwrap()), None, None).unwrap();
    let mut presenter = LessonPresenter::new(guide, Arc::default(), Locale::ENGLISH, 1);
    enter(&mut timeline, &mut presenter, "");
    assert!(enter(&mut timeline, &mut presenter, "docker service ls").contains("`again`"));
    assert_eq!(presenter.guide.flow.phase(), Phase::Broken);
}
