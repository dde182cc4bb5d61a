//! The lesson pane of the terminal UI keeps the task or the verdict in view, whatever the student types.

use super::straying::{Student, assert_mentions, course_with};
use super::*;
use crate::support::{compiled, full_run, sample};
use rand::seq::IndexedRandom;
use rand::{Rng, RngExt, SeedableRng};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::Attempt;
use swarmlab::internals::lesson::incident::{Catalogue, Exercise, Request};
use swarmlab::internals::tui::keymap;

const SMALL: (u16, u16) = (80, 24);
const LARGE: (u16, u16) = (120, 30);

/// A lesson in a terminal.
struct Window {
    lab: Lab,
    size: (u16, u16),
}

impl Window {
    fn new(timeline: Timeline, presenter: LessonPresenter, size: (u16, u16)) -> Self {
        let config = Config { words: Messages::for_locale(presenter.locale()), ..Config::default() };
        let mut lab = Lab::new(timeline, config, Vec::new());
        lab.teach(presenter);
        // This also gives the student's terminal a width.
        lab.resize(size.0 + 1, size.1);
        lab.resize(size.0, size.1);
        Self { lab, size }
    }

    fn at(folder: &str, step: &str, size: (u16, u16)) -> Self {
        let student = Student::at(folder, step);
        Self::new(student.timeline, student.presenter, size)
    }

    fn presenter(&self) -> &LessonPresenter {
        self.lab.lesson().unwrap()
    }

    fn phase(&self) -> Phase {
        self.presenter().guide.flow.phase()
    }

    fn press(&mut self, key: &str) {
        self.lab.key(&keymap::key(key).unwrap());
    }

    /// Enters a line, and watches for as long as time passes. A command that does not end is interrupted.
    fn enter(&mut self, line: &str) {
        self.lab.paste(line);
        self.press("enter");
        for round in 1..=400 {
            if self.lab.speed() == 0 {
                break;
            }
            if round % 100 == 0 {
                self.press("ctrl-c");
            }
            self.lab.pass(Duration::from_secs(2));
        }
    }

    fn screen(&mut self) -> String {
        let mut buffer = Buffer::empty(Rect::new(0, 0, self.size.0, self.size.1));
        self.lab.show(&mut buffer);
        export::text(&buffer)
    }

    fn last_row(&mut self) -> String {
        self.screen().lines().last().unwrap().to_owned()
    }

    /// Whether the last row says that Enter shows more.
    fn offers_page(&mut self) -> bool {
        let row = self.last_row();
        let offers = ["read on", "back to the lesson", "читать дальше", "вернуться к уроку"];
        offers.iter().any(|action| row.contains(&format!("Enter {action}")))
    }

    /// The first row of the question, the task or the verdict.
    fn subject(&self) -> String {
        let (presenter, timeline) = (self.presenter(), self.lab.timeline());
        let flow = &presenter.guide.flow;
        let state = presenter.clone().render_step(timeline);
        let text = match (flow.phase(), flow.step()) {
            (Phase::Task, Some(step)) => presenter.guide.text(timeline, &presenter.words().steps[&step.id].text),
            (Phase::Prediction(index), Some(step)) if state.contains("  a  ") => {
                presenter.words().predictions[&step.predictions[index].id].ask.clone()
            }
            _ => state,
        };
        let width = if self.size == SMALL { 42 } else { 46 };
        swarmlab::internals::wrap::paragraphs(text.lines().next().unwrap(), width).remove(0).replace('`', "")
    }

    /// The subject is on the screen, or what the last row offers leads there and changes nothing.
    #[track_caller]
    fn assert_subject_is_in_reach(&mut self, history: &[String]) {
        let inputs = self.lab.timeline().present().inputs().len();
        let mut screens = String::new();
        for _ in 0..20 {
            let screen = self.screen();
            if screen.contains(&self.subject()) {
                assert_eq!(self.lab.timeline().present().inputs().len(), inputs, "{history:?}");
                return;
            }
            screens += &screen;
            if self.offers_page() {
                self.press("enter");
            } else if compiled("task (first page|к началу)").is_match(&self.last_row()) {
                self.enter("task");
            } else {
                break;
            }
        }
        panic!("`{}` is out of reach after {history:#?}:\n{screens}", self.subject());
    }
}

const DISTRACTIONS: [&str; 21] = [
    "",
    "",
    "hint",
    "hint",
    "goal",
    "task",
    "solution",
    "help",
    "справка",
    "docker service update --help",
    "вщслук зы",
    "dokcer ps",
    "docker servce ls",
    "wait 30с",
    "z",
    "docker service ls",
    "docker service scale -d web=1",
    "kill w1",
    "kill m1",
    "undo",
    "recover",
];

/// Takes a lesson, with random lines in each phase of each step.
fn stumble_through(mut window: Window, random: &mut impl Rng) {
    let lesson = window.presenter().guide.flow.lesson.clone();
    let mut history = Vec::new();
    let mut enter = |window: &mut Window, line: &str| {
        history.push(line.to_owned());
        window.enter(line);
        window.assert_subject_is_in_reach(&history[history.len().saturating_sub(8)..]);
    };
    for step in &lesson.steps {
        enter(&mut window, "next");
        assert_eq!(window.presenter().guide.flow.step().unwrap().id, step.id);
        // The lines are tried on a copy, so that every step is reached.
        let mut copy = Window::new(window.lab.timeline().clone(), window.presenter().clone(), window.size);
        for _ in 0..if full_run() { 8 } else { 4 } {
            let line = match copy.phase() {
                Phase::Prediction(_) if random.random_bool(0.7) => ["a", "b", "2"].choose(random),
                Phase::Ready if random.random_bool(0.7) => Some(&"next"),
                _ => DISTRACTIONS.choose(random),
            };
            enter(&mut copy, line.unwrap());
        }
        while let Phase::Prediction(_) = window.phase() {
            enter(&mut window, ["a", "b"].choose(random).unwrap());
            enter(&mut window, "2");
        }
        if window.phase() == Phase::Ready {
            enter(&mut window, "next");
        }
        enter(&mut window, ["hint", "help", "вщслук зы", "dokcer ps", "task"].choose(random).unwrap());
        let mut student = (window.lab.timeline().clone(), window.lab.take_lesson().unwrap());
        complete_step(&mut student.0, &mut student.1.guide);
        window = Window::new(student.0, student.1, window.size);
        assert_eq!(window.phase(), Phase::Done, "{}, {}", lesson.id, step.id);
        enter(&mut window, ["hint", "goal", "solution", "вщслук зы"].choose(random).unwrap());
    }
    enter(&mut window, "next");
    assert_eq!(window.phase(), Phase::Over);
}

/// Types the solution, and repeats its last line if that came too early.
fn complete_step(timeline: &mut Timeline, guide: &mut Guide) {
    let step = guide.flow.step().unwrap().clone();
    for lines in [&step.solution[..], &step.solution[step.solution.len().saturating_sub(1)..]] {
        for line in lines {
            if guide.flow.phase() == Phase::Task {
                let text = guide.text(timeline, line);
                guide.enter(timeline, guide.learner, &text).unwrap();
                guide.run_terminal(timeline, guide.learner, timeline.now() + Duration::from_minutes(30));
                guide.settle(timeline);
            }
        }
        if guide.flow.phase() == Phase::Task {
            guide.work(timeline, timeline.now() + step.within);
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_task_or_the_verdict_is_in_reach_after_every_line() {
    let course = course();
    let cases = course.lessons.iter().enumerate().flat_map(|lesson| [(lesson, SMALL), (lesson, LARGE)]);
    for (seed, ((index, entry), size)) in sample(cases.enumerate(), 9) {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(seed as u64);
        let language = *[Locale::ENGLISH, Locale::RUSSIAN].choose(&mut random).unwrap();
        let (timeline, guide) = Guide::open(entry.lesson.as_ref().unwrap(), None, Some(80)).unwrap();
        let presenter = LessonPresenter::new(guide, entry.words[&language].clone(), language, index + 1);
        stumble_through(Window::new(timeline, presenter, size), &mut random);
    }
}

#[test]
#[ignore = "slow"]
fn a_hint_does_not_erase_a_failed_attempt() {
    let sandbox = crate::support::sandbox::Sandbox::empty("pane-failed");
    let start = std::fs::read_to_string(root().join("tests/cases/classroom/10-start.txt")).unwrap();
    sandbox.run("learn 10 --student s1 --anew --record s1.rec", &start);
    let recording = Recording::parse(&std::fs::read_to_string(sandbox.0.join("s1.rec")).unwrap()).unwrap();
    let (course, sources) = course_with("10-");
    let entry = course.find("rolling-update").unwrap().1;
    for size in [SMALL, LARGE] {
        let attempt = Attempt::reopen(&recording, entry, &sources, Locale::ENGLISH).unwrap();
        let presenter = LessonPresenter::new(attempt.guide, entry.words[&Locale::ENGLISH].clone(), Locale::ENGLISH, 10);
        let mut window = Window::new(attempt.timeline, presenter, size);
        window.enter("docker service update --image nginx:1.27 blog");
        window.enter("hint");
        assert_mentions(&window.screen(), &["Hint 1", "This attempt failed"]);
        window.enter("docker service update --update-order start-first --image nginx:1.27 blog");
        let screen = window.screen();
        assert!(screen.contains("This attempt failed") && !screen.contains("Hint 1"), "{screen}");
    }
}

#[test]
#[ignore = "slow"]
fn neither_goals_nor_advice_push_the_task_off_the_first_page() {
    let mut window = Window::at("06-node-failure", "kill", SMALL);
    window.enter("docker node ls");
    window.enter("");
    assert_mentions(&window.screen(), &[&window.subject()]);
    assert_mentions(window.lab.lesson_text().unwrap(), &["Still to do"]);
    window.enter("again");
    window.enter("boot w2");
    assert_mentions(&window.screen(), &[&window.subject(), "After boot w2"]);
    assert_mentions(&window.last_row(), &["again"]);
}

#[test]
fn a_reply_stands_above_the_command_to_copy_until_the_next_line() {
    let mut window = Window::at("01-orchestration", "run", SMALL);
    let task = window.lab.lesson_text().unwrap().to_owned();
    for (line, reply) in [("вщслук зы", "Russian layout"), ("hint", "Hint 1"), ("help", "Lesson commands")] {
        window.enter(line);
        assert_mentions(window.lab.lesson_text().unwrap(), &[reply, "  docker run -d"]);
        window.enter("docker ps");
        assert_eq!(window.lab.lesson_text().unwrap(), task);
    }
    window.enter("вщслук зы");
    assert_mentions(&window.screen(), &["Russian layout", "docker run -d"]);
}

#[test]
#[ignore = "slow"]
fn the_commands_of_a_solution_stay_until_they_are_typed() {
    let mut window = Window::at("02-init-join", "take-back", SMALL);
    window.enter("solution");
    window.enter("on h3");
    window.enter("docker node promote h1");
    let text = window.lab.lesson_text().unwrap();
    assert!(text.contains("docker node demote h3") && !text.contains("promote h1"), "{text}");
}

#[test]
#[ignore = "slow"]
fn only_task_lists_the_prohibitions_and_it_repeats_the_hints() {
    let mut window = Window::at("01-orchestration", "own-service", LARGE);
    window.enter("hint");
    assert!(!window.lab.lesson_text().unwrap().contains("Do not"));
    window.enter("docker service ls");
    assert!(!window.lab.lesson_text().unwrap().contains("Do not"));
    window.enter("task");
    assert_mentions(window.lab.lesson_text().unwrap(), &["`shop`", "Do not", "Hint 1"]);
}

#[test]
#[ignore = "slow"]
fn an_incident_keeps_its_report_and_the_hints_that_were_paid_for() {
    let (catalogue, request) = (Catalogue::read(&Sources::new()).unwrap(), Request::new(1, None).unwrap());
    let exercise = Exercise::start(&catalogue, &request, 1, None, Some(80), Locale::ENGLISH).unwrap();
    let mut window = Window::new(exercise.timeline, exercise.presenter, LARGE);
    let report = window.lab.lesson_text().unwrap().to_owned();
    window.enter("hint");
    assert!(window.lab.lesson_text().unwrap().ends_with(&report));
    let (_, hint) = window.lab.lesson_text().unwrap().split_once("): ").unwrap();
    let hint = hint[..20].to_owned();
    window.enter("docker service ls");
    let text = window.lab.lesson_text().unwrap();
    assert!(text.starts_with(&report) && text.contains(&hint), "{text}");
}

#[test]
fn enter_turns_the_pages_of_a_long_help_and_then_returns_to_the_lesson() {
    let mut window = Window::at("01-orchestration", "run", SMALL);
    window.enter("docker service update --help");
    assert_mentions(&window.last_row(), &["task back to the lesson"]);
    window.enter("task");
    assert_mentions(&window.screen(), &["docker run -d"]);

    window.enter("docker service update --help");
    let time = window.lab.timeline().now();
    let mut pages = window.screen();
    while window.last_row().contains("Enter read on") {
        window.press("enter");
        pages += &window.screen();
        assert!(pages.len() < 100_000);
    }
    assert_mentions(&pages, &["--args", "--force", "--update-order", "--workdir"]);
    assert!(window.offers_page() && !pages.contains("docker run -d"));
    window.press("enter");
    assert_mentions(&window.screen(), &["docker run -d"]);
    assert_eq!(window.lab.timeline().now(), time);
}

#[test]
#[ignore = "slow"]
fn the_first_page_after_a_wrong_prediction_has_the_result() {
    let mut student = Student::before("05-spread-scale", "four", None);
    for line in ["", "a", "2"] {
        student.enter(line);
    }
    student.solve();
    let question = student.presenter.words().predictions["does-m1-work"].ask.clone();
    let screen = Window::new(student.timeline, student.presenter, LARGE).screen();
    assert!(screen.split_once("Result:").is_some_and(|(_, rest)| rest.contains("(incorrect)")), "{screen}");
    assert!(!screen.contains(&question[..30]), "{screen}");
}

#[test]
fn a_cyrillic_letter_votes_as_it_answers() {
    let mut student = Student::before("05-spread-scale", "four", None);
    student.enter("");
    let mut lab = Lab::new(student.timeline, Config::default(), Vec::new());
    lab.present(student.presenter);
    for letter in ['б', 'б', 'а', 'и'] {
        lab.key(&crossterm::event::KeyCode::Char(letter).into());
    }
    assert_mentions(&lab.lesson_note().unwrap(), &["a 1   b 3"]);
}
