//! Lessons: the bundled solutions work, sessions can be resumed, and grades match what was done.

mod advice;
mod authoring;
mod between_steps;
mod challenges;
mod detours;
mod dialogue;
mod fair_marks;
mod gradebook;
mod grading;
mod guidance;
mod lms;
mod long_attempts;
mod pane;
mod partial_credit;
mod presenting;
mod recorded;
mod rolled_back;
mod roster;
mod russian;
mod setbacks;
mod shared_account;
mod spoilers;
mod straying;
mod students;
mod trials;
mod unaided;
mod verdicts;

use crate::support::scratch_folder;
use crate::support::{program, root, snapshot_settings};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::io::Write;
use std::path::Path;
use std::process::Stdio;
use std::sync::{Arc, LazyLock};
use swarmlab::internals::engine::{Duration, Time};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::grade::{Attempt, Grade, Grader, Outcome, class, marks, personal_seed};
use swarmlab::internals::lesson::progress::Progress;
use swarmlab::internals::lesson::trial::validate;
use swarmlab::internals::lesson::{
    Course, Guide, InputResult, Lesson, LessonPresenter, Line, Phase, Sources, draft, parse_lesson,
};
use swarmlab::internals::net::HostId;
use swarmlab::internals::session::{Recording, Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::messages::Messages;
use swarmlab::internals::tui::{Lab, export};

pub fn sources() -> Sources {
    fn collect(folder: &Path, prefix: &str, out: &mut Sources) {
        for entry in std::fs::read_dir(folder).expect("readable") {
            let path = entry.expect("readable").path();
            let name = format!("{prefix}{}", path.file_name().expect("a name").to_string_lossy());
            if path.is_dir() {
                collect(&path, &format!("{name}/"), out);
            } else {
                out.insert(name, std::fs::read_to_string(&path).expect("a text"));
            }
        }
    }
    let mut out = Sources::new();
    collect(&root().join("lessons"), "", &mut out);
    out
}

/// The bundled course, which is parsed once.
fn course() -> Course {
    static COURSE: LazyLock<Course> = LazyLock::new(|| {
        let (course, errors) = Course::read("lessons", &sources());
        let errors: String = errors.iter().map(|errors| errors.render()).collect();
        assert!(errors.is_empty(), "{errors}");
        course
    });
    COURSE.clone()
}

fn node_failure(course: &Course) -> Arc<Lesson> {
    course.find("node-failure").and_then(|(_, entry)| entry.lesson.clone()).expect("the lesson loads")
}

fn open_lesson(course: &Course, language: Locale, seed: Option<u64>) -> (Timeline, LessonPresenter) {
    let (index, entry) = course.find("node-failure").expect("the item exists");
    let (timeline, guide) = Guide::open(&node_failure(course), seed, None).expect("the lesson opens");
    (timeline, LessonPresenter::new(guide, entry.words[&language].clone(), language, index + 1))
}

/// Enters a line in plain mode and returns the lesson's response.
fn enter(timeline: &mut Timeline, presenter: &mut LessonPresenter, line: &str) -> String {
    if let InputResult::Output(output) = presenter.handle_line(timeline, line) {
        return output;
    }
    let learner = presenter.guide.learner;
    let _ = presenter.guide.enter(timeline, learner, line);
    let until = timeline.now() + Duration::from_minutes(30);
    presenter.guide.run_terminal(timeline, learner, until);
    timeline.take_output(learner);
    presenter.after(timeline)
}

/// Input that completes the first steps of the node failure lesson.
const FIRST_STEPS: [&str; 15] = [
    "",
    "docker service ps web",
    "",
    "b",
    "3",
    "c",
    "2",
    "",
    "wait 30s; docker service ls",
    "",
    "b",
    "1",
    "",
    "wait 40s; docker service ps web",
    "",
];

/// Grades a recording without the archived revisions.
fn grade(course: &Course, student: &str, text: &str, personal: bool) -> Grade {
    let sources = Sources::new();
    let mut grader = Grader::new(course, &sources);
    grader.personal = personal;
    grader.grade(student, text).grade
}

#[test]
#[ignore = "slow"]
fn every_bundled_solution_passes_its_checks() {
    let (course, sources) = (course(), sources());
    for entry in crate::support::sample(&course.lessons, 16) {
        let Some(lesson) = &entry.lesson else { continue };
        let problems = validate(lesson);
        let path = format!("{}/lesson.toml", entry.folder);
        let errors = swarmlab::internals::lesson::FileErrors::of(&path, &sources[&path], problems);
        assert!(errors.problems.is_empty(), "{}", errors.render());
        assert_eq!(entry.words.len(), Locale::all().count(), "{path}");
    }
}

#[test]
#[ignore = "slow"]
fn plain_mode_transcript_in_each_language() {
    let course = course();
    for language in Locale::all() {
        let (mut timeline, mut presenter) = open_lesson(&course, language, None);
        let mut output = presenter.greeting();
        for line in FIRST_STEPS.iter().chain(&["?", "hint", "docker service update --force --quiet web"]) {
            output += &format!("\n> {line}\n{}", enter(&mut timeline, &mut presenter, line));
        }
        assert!(output.lines().all(|line| line.chars().count() <= 78), "{output}");
        snapshot_settings().bind(|| insta::assert_snapshot!(format!("lesson_{}", language.code()), output));
    }
}

#[test]
#[ignore = "slow"]
fn again_and_undo_restart_a_step() {
    let course = course();
    let (mut timeline, mut presenter) = open_lesson(&course, Locale::ENGLISH, None);
    for line in &FIRST_STEPS[..8] {
        enter(&mut timeline, &mut presenter, line);
    }
    assert_eq!((presenter.guide.flow.step_index(), presenter.guide.flow.phase()), (Some(1), Phase::Task));
    enter(&mut timeline, &mut presenter, "hint");
    enter(&mut timeline, &mut presenter, "docker service rm web");
    enter(&mut timeline, &mut presenter, "wait 5m; docker service ls");
    assert_eq!(presenter.guide.flow.phase(), Phase::Broken);
    enter(&mut timeline, &mut presenter, "again");
    assert_eq!(presenter.guide.flow.record().map(|record| record.hints), Some(1), "used hints still count");
    let output = enter(&mut timeline, &mut presenter, "wait 30s; docker service ls");
    assert_eq!(presenter.guide.flow.phase(), Phase::Done, "{output}");
    // Undo also reverts the lesson's progress.
    enter(&mut timeline, &mut presenter, "undo");
    assert!(presenter.guide.flow.records[1].done.is_none());
    assert_eq!(presenter.guide.flow.phase(), Phase::Ready, "undo reverted the fault");
    enter(&mut timeline, &mut presenter, "");
    enter(&mut timeline, &mut presenter, "wait 30s; docker service ls");
    assert_eq!(presenter.guide.flow.phase(), Phase::Done);
    let graded = grade(&course, "ann", &timeline.recording().to_text(), false);
    assert_eq!((graded.outcome, graded.steps[1].done), (Outcome::Open, true));
}

#[test]
fn input_in_the_russian_keyboard_layout_is_recognised() {
    let course = course();
    let (mut timeline, mut presenter) = open_lesson(&course, Locale::RUSSIAN, None);
    enter(&mut timeline, &mut presenter, "");
    assert!(enter(&mut timeline, &mut presenter, "вщслук ыукмшсу зы цуи").contains("`docker service ps web`"));
    assert!(enter(&mut timeline, &mut presenter, "рште").starts_with("Подсказка 1"));
}

/// Plays the solutions of the first `steps` steps and returns the recording. If `assisted`, each solution is revealed
/// first.
fn solve(lesson: &Arc<Lesson>, seed: Option<u64>, steps: usize, assisted: bool) -> Recording {
    let (mut timeline, mut guide) = Guide::open(lesson, seed, None).expect("the lesson opens");
    for step in lesson.steps.iter().take(steps) {
        guide.next(&mut timeline);
        while let Phase::Prediction(_) = guide.flow.phase() {
            guide.answer(&mut timeline, 1, 3);
        }
        guide.release(&mut timeline);
        if assisted {
            guide.solution(&mut timeline);
        }
        let lines: Vec<Line> = step.solution.clone();
        for line in &lines {
            let text = guide.text(&timeline, line);
            let learner = guide.learner;
            guide.enter(&mut timeline, learner, &text).expect("the line parses");
            let until = timeline.now() + Duration::from_minutes(30);
            guide.run_terminal(&mut timeline, learner, until);
        }
        let until = timeline.now() + step.within;
        guide.work(&mut timeline, until);
        assert_eq!(guide.flow.phase(), Phase::Done, "{}", step.id);
        assert!(guide.flow.record().unwrap().resolved.iter().all(Option::is_some), "a prediction of {}", step.id);
    }
    if steps >= lesson.steps.len() {
        guide.next(&mut timeline);
    }
    timeline.recording()
}

#[test]
#[ignore = "slow"]
fn grades_reflect_completed_steps_and_reject_forgeries() {
    let course = course();
    let lesson = node_failure(&course);
    let graded = |text: &str| grade(&course, "ann", text, false);
    let (complete, half, helped) =
        (solve(&lesson, None, 99, false), solve(&lesson, None, 2, false), solve(&lesson, None, 99, true));
    let good = graded(&complete.to_text());
    assert_eq!((good.outcome.clone(), good.points), (Outcome::Passed, good.most));
    let open = graded(&half.to_text());
    assert_eq!((open.outcome.clone(), open.steps.iter().filter(|step| step.done).count()), (Outcome::Open, 2));
    let helped = graded(&helped.to_text());
    assert!(helped.outcome == Outcome::Passed && helped.points < good.points, "{helped:?}");

    // Edited, truncated and mislabelled recordings earn no points.
    let text = complete.to_text();
    let mut forged: Vec<(&str, String)> = vec![
        ("no fault", text.replace("kill w2", "note w2")),
        ("other lines", text.replace("--replicas 6", "--replicas 2")),
        ("cut off", text[..text.len() * 2 / 3].to_owned()),
        ("older", text.replace(&format!("revision {}", lesson.revision), "revision 0")),
        ("other lesson", text.replace("lesson: node-failure", "lesson: node-failures")),
        ("nothing", String::new()),
    ];
    let mut unreleased = half.clone();
    let mut inputs = (*unreleased.inputs).clone();
    inputs.retain(|entry| !format!("{entry:?}").contains("release"));
    unreleased.inputs = inputs.into();
    forged.push(("unreleased", unreleased.to_text()));
    for (forgery, text) in forged {
        let grade = graded(&text);
        assert!(matches!(grade.outcome, Outcome::Refused(_) | Outcome::Unknown(_)), "{forgery}: {grade:?}");
        assert_eq!(grade.points, 0, "{forgery}");
    }
}

#[test]
#[ignore = "slow"]
fn a_personal_seed_ties_a_recording_to_its_student() {
    let course = course();
    let lesson = node_failure(&course);
    let seed = personal_seed("ann", &lesson.id);
    let text = solve(&lesson, Some(seed), 2, false).to_text();
    assert_eq!(grade(&course, "ann", &text, true).outcome, Outcome::Open);
    assert!(matches!(grade(&course, "bob", &text, true).outcome, Outcome::Refused(_)));
}

#[test]
#[ignore = "slow"]
fn class_reports_in_every_format() {
    let course = course();
    let lesson = node_failure(&course);
    let graded = |student, recording: Recording| grade(&course, student, &recording.to_text(), false);
    let grades = [
        graded("ann", solve(&lesson, None, 99, false)),
        graded("bob", solve(&lesson, None, 3, true)),
        Attempt::unknown("eve", "cannot be read".to_owned()).grade,
    ];
    let grades = grades.map(Attempt::from);
    let page = |language: Locale, index: usize| class::pages(&course, &grades, language).remove(index).1;
    let pages = [page(Locale::ENGLISH, 0), page(Locale::RUSSIAN, 2)];
    snapshot_settings().bind(|| {
        insta::assert_snapshot!("grades_csv", marks::attempts_csv(&grades));
        insta::assert_snapshot!("grades_junit", marks::attempts_junit(&grades));
        insta::assert_snapshot!("grades_class", pages.join("\n"));
    });
    assert!(marks::class_json(&grades, serde_json::json!([])).contains("\"misconception\": \"swarm-rebalances\""));
}

#[test]
#[ignore = "slow"]
fn the_lesson_pane_in_the_terminal_ui() {
    let course = course();
    for (language, size) in [(Locale::ENGLISH, (80, 24)), (Locale::RUSSIAN, (80, 24)), (Locale::ENGLISH, (120, 40))] {
        let (_, entry) = course.find("node-failure").expect("the item exists");
        let (timeline, guide) = Guide::open(&node_failure(&course), None, Some(80)).expect("the lesson opens");
        let config = Config { words: Messages::for_locale(language), ..Config::default() };
        let mut lab = Lab::new(timeline, config, Vec::new());
        lab.resize(size.0, size.1);
        lab.teach(LessonPresenter::new(guide, entry.words[&language].clone(), language, 6));
        let mut screens = String::new();
        let mut draw = |lab: &mut Lab| {
            let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width: size.0, height: size.1 });
            lab.show(&mut buffer);
            screens += &export::text(&buffer);
            screens += "\n";
        };
        lab.pass(Duration::from_millis(100));
        // The introduction may need a second page.
        for _ in 0..3 {
            if lab.lesson().unwrap().guide.flow.phase() == Phase::Intro {
                lab.enter("");
            }
        }
        draw(&mut lab);
        lab.enter("docker service ps web");
        lab.pass(Duration::from_secs(3));
        draw(&mut lab);
        lab.enter("");
        draw(&mut lab);
        let name = format!("lesson_screen_{}_{}x{}", language.code(), size.0, size.1);
        snapshot_settings().bind(|| insta::assert_snapshot!(name, screens));
    }
}

/// Runs the program with `lines` on stdin and `home` as its data folder.
fn run_with_input(home: &Path, args: &[&str], lines: &str) -> String {
    let mut command = program(args);
    let mut child = command
        .env("XDG_DATA_HOME", home)
        .env("APPDATA", home)
        .env("HOME", home)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("the program starts");
    child.stdin.take().expect("a pipe").write_all(lines.as_bytes()).expect("stdin is open");
    String::from_utf8(child.wait_with_output().expect("the command finishes").stdout).expect("UTF-8")
}

#[test]
#[ignore = "slow"]
#[cfg(target_os = "linux")]
fn a_lesson_resumes_where_it_was_left() {
    let home = scratch_folder("lesson");
    let first = run_with_input(&home, &["learn", "6", "--lang", "en"], "\ndocker service ps web\n\n");
    assert!(first.contains("Step 2 of 9"), "{first}");
    let second = run_with_input(
        &home,
        &["learn", "node-failure", "--lang", "en"],
        "b\n2\nc\n2\n\nwait 30s; docker service ls\n",
    );
    assert!(second.starts_with("\nStep 2 of 9") && second.contains("8/6") && second.contains("Done."), "{second}");
    let list = run_with_input(&home, &["learn", "--lang", "en"], "");
    assert!(list.contains("Node failure") && list.contains("in progress"), "{list}");
    let saved = std::fs::read_to_string(home.join("swarmlab/lessons/progress.toml")).expect("the file exists");
    assert_eq!(Progress::parse(&saved).expect("valid input").lessons["node-failure"].steps, 2);
}

#[test]
#[ignore = "slow"]
fn lesson_errors_have_a_position_and_a_reason() {
    let mut sources = sources();
    let mut corrupt = |file: &str, from: &str, to: &str| {
        let text = sources.get_mut(&format!("06-node-failure/{file}")).expect("the item exists");
        assert!(text.contains(from), "{file}: {from}");
        *text = text.replacen(from, to, 1);
    };
    corrupt("lesson.toml", "spread(\"web\")", "sprad(\"web\")");
    corrupt("lesson.toml", "swarm-rebalances", "swarm-rebalance");
    corrupt("lesson.toml", "kill w2", "kill w9");
    let (_, errors) = Course::read("lessons", &sources);
    let output: Vec<String> = errors.iter().map(ToString::to_string).collect();
    snapshot_settings().bind(|| insta::assert_snapshot!("lesson_errors", output.join("\n")));
}

#[test]
#[ignore = "slow"]
fn a_draft_can_be_played() {
    let mut session = Session::new(&WorldConfig::swarm(3, 1, 2));
    let terminal = session.open(HostId(0), None);
    for line in
        ["docker service create --detach --name web nginx", "docker service ls", "kill w1", "wait 40s; docker node ls"]
    {
        session.type_lines(terminal, line).expect("the line parses");
        session.run_terminal(terminal, Time::ZERO + Duration::from_minutes(9));
    }
    let recorded = draft::Draft::of_recording(&session.recording(), "drain").expect("something was done");
    for text in [draft::skeleton("drain"), recorded.text] {
        let mut sources = sources();
        sources.retain(|path, _| !path.starts_with("07-drain/"));
        let lesson = parse_lesson("lesson.toml", &text).unwrap_or_else(|errors| panic!("{}", errors.render()));
        for language in Locale::all() {
            sources.insert(format!("07-drain/{}.toml", language.code()), draft::placeholders(&lesson, language));
        }
        sources.insert("07-drain/lesson.toml".into(), text);
        let (course, errors) = Course::read("lessons", &sources);
        assert!(errors.is_empty(), "{}", errors[0].render());
        let (_, entry) = course.find("drain").expect("the course names it");
        let problems = validate(entry.lesson.as_ref().expect("the lesson loads"));
        assert!(problems.is_empty(), "{problems:?}");
    }
}

/// Students who share an account resume their own recordings, and a new attempt overwrites nothing.
#[test]
#[ignore = "slow"]
fn recordings_are_resumed_and_never_overwritten() {
    let home = scratch_folder("class");
    let recording_path = |student: &str| home.join(format!("class/{student}.rec")).display().to_string();
    let learn = |student: &str, extra_args: &[&str], lines: &str| {
        let record = recording_path(student);
        let args = ["learn", "6", "--lang", "en", "--student", student, "--record", &record];
        run_with_input(&home, &[&args, extra_args].concat(), lines)
    };
    learn("ann", &[], "\ndocker service ps web\n\n");
    learn("bob", &[], "\n");
    let ann = learn("ann", &[], "");
    assert!(ann.contains("Step 2 of 9"), "{ann}");
    let saved = std::fs::read_to_string(recording_path("ann")).expect("the item exists");
    let restarted = learn("ann", &["--anew"], "\n");
    assert!(restarted.contains("10 of 102") && restarted.contains("Step 1 of 9"), "{restarted}");
    assert_eq!(std::fs::read_to_string(recording_path("ann")).expect("the item exists"), saved);
    assert!(!Path::new(&recording_path("ann-2")).exists(), "a student has one file for a lesson");
    assert!(learn("ann", &[], "").contains("Step 1 of 9"), "the new attempt is kept too");
}
