//! Generated incidents: they are solvable, hide their causes, and give no credit for shortcuts.

mod authoring;
mod feedback;
mod hiding;
mod lasting;
mod recordings;
mod scoring;
mod shortcuts;
mod variety;

use crate::support::{compiled, root, sample};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::grade::{Attempt, Grader, Outcome, personal_seed};
use swarmlab::internals::lesson::incident::{Catalogue, Exercise, Request, TOPICS, verify};
use swarmlab::internals::lesson::{Course, InputResult, LessonPresenter, Sources};
use swarmlab::internals::session::{EnterOutcome, Timeline};

/// The topic that [`only`] gives to a cause.
const CHOSEN: &str = "chosen";

/// A course that moves one built-in cause to a topic of its own, so that a test can request it.
fn only(cause: &str) -> Sources {
    let path = format!("incidents/causes/{cause}.toml");
    let text = std::fs::read_to_string(root().join(&path)).expect("a built-in cause");
    let text = compiled("(?m)^topic = .*$").replace(&text, format!("topic = \"{CHOSEN}\"")).into_owned();
    Sources::from([(path, text)])
}

fn catalogue(sources: &Sources) -> Catalogue {
    Catalogue::read(sources).unwrap_or_else(|errors| panic!("{}", errors[0].render()))
}

fn grade(sources: &Sources, recording: &str) -> Attempt {
    Grader::new(&Course::default(), sources).grade("s1", recording)
}

/// Plays an incident as plain mode does.
#[derive(Clone)]
struct Student {
    timeline: Timeline,
    presenter: LessonPresenter,
    sources: Sources,
}

impl Student {
    /// Each incident is set up once, and every test gets its own copy.
    fn start(sources: Sources, level: u8, topic: Option<&str>, seed: u64) -> Self {
        static STARTED: Mutex<BTreeMap<(Sources, String, u64), Student>> = Mutex::new(BTreeMap::new());
        let request = Request::new(level, topic).expect("valid");
        let key = (sources.clone(), request.id(), seed);
        if let Some(student) = STARTED.lock().unwrap().get(&key) {
            return student.clone();
        }
        let exercise = Exercise::start(&catalogue(&sources), &request, seed, None, Some(80), Locale::ENGLISH);
        let Exercise { timeline, presenter, .. } = exercise.unwrap_or_else(|error| panic!("{error}"));
        let student = Self { timeline, presenter, sources };
        STARTED.lock().unwrap().insert(key, student.clone());
        student
    }

    /// The incident of level 1 that a student with this number gets.
    fn of_class(number: usize) -> Self {
        Self::start(Sources::new(), 1, None, personal_seed(&format!("k{number}"), "incident-1"))
    }

    fn with_cause(cause: &str) -> Self {
        Self::start(only(cause), 1, Some(CHOSEN), 1)
    }

    /// Types a line and returns the response.
    fn say(&mut self, line: &str) -> String {
        let Self { timeline, presenter, .. } = self;
        if let InputResult::Output(response) = presenter.handle_line(timeline, line) {
            return response;
        }
        let terminal = presenter.guide.learner;
        match presenter.guide.enter(timeline, terminal, line) {
            Ok(EnterOutcome::Begun) => {
                presenter.guide.run_terminal(timeline, terminal, timeline.now() + Duration::from_hours(2));
                timeline.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
            }
            Ok(EnterOutcome::Output(text)) => text,
            Ok(EnterOutcome::Aside { mut session, terminal }) => {
                session.run_terminal(terminal, session.world().now() + Duration::from_minutes(1));
                session.take_output(terminal).into_iter().map(|chunk| chunk.text).collect()
            }
            Ok(EnterOutcome::NeedsFork) => {
                timeline.fork_at(terminal);
                self.say(line)
            }
            Err(error) => error.to_string(),
        }
    }

    fn status(&self) -> i32 {
        self.timeline.present().terminal(self.presenter.guide.learner).status
    }

    /// Runs commands that must succeed. `PROXY`, `API`, `DB` and `WORKER` stand for the services.
    fn run(&mut self, line: &str) -> String {
        let task = self.say("task");
        let names = compiled("`([a-z]+)`\\s+\\(\\d");
        let names = names.captures_iter(&task).map(|found| found[1].to_owned());
        let line =
            ["PROXY", "API", "DB", "WORKER"].into_iter().zip(names).fold(line.to_owned(), |line, (role, name)| {
                compiled(&format!("\\b{role}\\b")).replace_all(&line, name).into_owned()
            });
        let output = self.say(&line);
        assert_eq!(self.status(), 0, "{line}: {output}");
        output
    }

    /// The numbers of the causes and the commands of the solution, from the presenter's notes.
    fn answer_key(&self) -> (Vec<String>, Vec<String>) {
        let notes = self.presenter.note();
        let (mut numbers, mut commands) = (Vec::new(), Vec::new());
        // Each cause has four paragraphs: its name, its commands, its solution and its lesson.
        for cause in notes.trim_end().split("\n\n").collect::<Vec<_>>().chunks(4) {
            numbers.push(compiled(r"\d+\.\d+").find(cause[0]).expect("a number").as_str().to_owned());
            commands.extend(cause[2].lines().skip(1).map(|line| line.trim().to_owned()));
        }
        (numbers, commands)
    }

    fn repair(&mut self) {
        self.answer_key().1.iter().for_each(|line| drop(self.say(line)));
    }

    fn name_causes(&mut self) {
        self.say(&format!("diagnose {}", self.answer_key().0.join(" ")));
    }

    /// Submits, with confirmation, and returns the points that the debrief starts with.
    fn end(&mut self) -> u32 {
        self.say("submit");
        let debrief = self.say("submit");
        assert!(!self.timeline.is_restricted());
        compiled(r"\d+").find(&debrief).and_then(|points| points.as_str().parse().ok()).expect("a score")
    }

    /// Submits and grades the recording.
    fn submit(&mut self) -> Attempt {
        self.end();
        self.grade()
    }

    fn recording(&self) -> String {
        self.timeline.recording().to_text()
    }

    fn grade(&self) -> Attempt {
        grade(&self.sources, &self.recording())
    }
}

fn result(attempt: &Attempt) -> (Outcome, u32) {
    (attempt.grade.outcome.clone(), attempt.grade.points)
}

#[test]
fn the_catalogue_covers_every_topic_in_both_languages() {
    let catalogue = catalogue(&Sources::new());
    let causes = catalogue.causes();
    assert!(causes.len() >= 25);
    assert_eq!(causes.iter().map(|(_, topic)| *topic).collect::<BTreeSet<_>>(), BTreeSet::from(TOPICS));
    let course = std::fs::read_to_string(root().join("lessons/course.toml")).expect("readable");
    for (id, _) in causes {
        let text = std::fs::read_to_string(root().join(format!("incidents/causes/{id}.toml"))).expect("readable");
        let cause: toml::Table = text.parse().expect("TOML");
        assert!(course.contains(&format!("[[lesson]]\nid = {}", cause["lesson"])), "{id}");
        let checks = ["symptom", "require"].iter().filter_map(|key| cause.get(*key)?.as_array()).flatten();
        let is_translated = |table: &toml::Table| table.contains_key("en") && table.contains_key("ru");
        assert!(checks.filter_map(toml::Value::as_table).chain([&cause]).all(is_translated), "{id}");
    }
}

/// `swarmlab incident --verify 1..1000` is the full test.
#[test]
#[ignore = "slow"]
fn sampled_incidents_are_sound() {
    let catalogue = catalogue(&Sources::new());
    for (level, seed) in sample((1..=10).flat_map(|seed| [(2, seed), (1, seed), (3, seed)]), 30) {
        let trial = verify(&catalogue, &Request::new(level, None).expect("valid"), seed).expect("generated");
        assert_eq!((trial.causes.len(), trial.problems), (usize::from(level), Vec::new()), "seed {seed}");
    }
}

#[test]
#[ignore = "slow"]
fn the_solution_earns_every_point_and_the_debrief_explains_it() {
    let mut student = Student::start(Sources::new(), 2, Some("quorum"), 5);
    student.repair();
    student.name_causes();
    let debrief = student.say("submit");
    assert!(debrief.contains("100") && debrief.contains("swarmlab learn "), "{debrief}");
    let attempt = student.grade();
    assert_eq!((result(&attempt), attempt.grade.lesson.as_str()), ((Outcome::Passed, 100), "incident-2-quorum"));
}

#[test]
#[ignore = "slow"]
fn hints_and_needless_restarts_cost_points_but_time_does_not() {
    let mut student = Student::with_cause("label-removed");
    student.name_causes();
    for line in ["hint", "docker service update -q --force WORKER", "wait 7m"] {
        student.run(line);
    }
    student.repair();
    // 5 points for the hint, and 10 for the restart.
    assert_eq!(result(&student.submit()), (Outcome::Passed, 85));
}
