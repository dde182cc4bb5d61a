//! A challenge counts as unaided only if the student has produced its answer.

use super::*;
use serde_json::Value;
use swarmlab::internals::lesson::grade::Grader;

/// A student in plain mode.
pub struct Student {
    timeline: Timeline,
    presenter: LessonPresenter,
}

impl Student {
    pub fn new(course: &Course, lesson: &str) -> Self {
        let (index, entry) = course.find(lesson).unwrap();
        let (timeline, guide) = Guide::open(entry.lesson.as_ref().unwrap(), None, None).unwrap();
        Self {
            timeline,
            presenter: LessonPresenter::new(guide, entry.words[&Locale::ENGLISH].clone(), Locale::ENGLISH, index + 1),
        }
    }

    /// Returns all that the screen shows in response, on one line.
    pub fn types(&mut self, line: &str) -> String {
        self.screen_after(line).split_whitespace().collect::<Vec<_>>().join(" ")
    }

    fn screen_after(&mut self, line: &str) -> String {
        let Self { timeline, presenter } = self;
        if let InputResult::Output(output) = presenter.handle_line(timeline, line) {
            return output;
        }
        let learner = presenter.guide.learner;
        let _ = presenter.guide.enter(timeline, learner, line);
        let until = timeline.now() + Duration::from_minutes(5);
        presenter.guide.run_terminal(timeline, learner, until);
        let printed: String = timeline.take_output(learner).into_iter().map(|chunk| chunk.text).collect();
        printed + &presenter.after(timeline)
    }

    pub fn phase(&self) -> Phase {
        self.presenter.guide.flow.phase()
    }

    /// Answers "a" and presses Enter, until a step is in progress or the lesson is over.
    pub fn goes_on(&mut self) {
        while !matches!(self.phase(), Phase::Task | Phase::Over) {
            assert_ne!(self.phase(), Phase::Broken);
            if let Phase::Prediction(_) = self.phase() {
                self.types("a");
            }
            self.types("");
        }
    }

    pub fn solves(&mut self) {
        let step = self.presenter.guide.flow.step().unwrap().clone();
        for line in &step.solution {
            self.types(&self.presenter.guide.text(&self.timeline, line));
        }
        let until = self.timeline.now() + step.within;
        self.presenter.guide.work(&mut self.timeline, until);
        assert_eq!(self.phase(), Phase::Done, "{}", step.id);
    }

    pub fn reaches(&mut self, step: &str) {
        self.goes_on();
        while self.presenter.guide.flow.step().unwrap().id != step {
            self.solves();
            self.goes_on();
        }
    }

    /// Types every command that the free kinds of help show, and waits.
    fn copies(&mut self) {
        let mut screen = String::new();
        for request in ["task", "goal", "hint", "hint", "hint", "hint", "why", "why web"] {
            screen += &self.screen_after(request);
        }
        let joined = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        let quoted = joined.split('`').skip(1).step_by(2);
        let commands = screen
            .lines()
            .map(str::trim)
            .chain(quoted)
            .filter(|text| ["docker ", "boot ", "on ", "wait "].iter().any(|start| text.starts_with(start)));
        for command in commands.chain(["wait 2m"]) {
            if self.phase() == Phase::Task {
                self.types(command);
            }
        }
    }

    fn grade(&self, course: &Course) -> Value {
        grade_of(course, &self.timeline.recording().to_text())
    }
}

fn grade_of(course: &Course, recording: &str) -> Value {
    let attempt = Grader::new(course, &sources()).grade("s1", recording);
    serde_json::from_str::<Value>(&marks::class_json(&[attempt], serde_json::json!([]))).unwrap()["grades"][0].take()
}

#[test]
#[ignore = "slow"]
fn copying_from_the_screen_completes_the_course_but_solves_few_challenges() {
    let course = course();
    let (mut unaided, mut challenges) = (0, 0);
    for entry in &course.lessons {
        let mut student = Student::new(&course, &entry.id);
        for step in &entry.lesson.as_ref().unwrap().steps {
            student.goes_on();
            if step.challenge {
                student.copies();
                if student.phase() == Phase::Done {
                    continue;
                }
                student.types("again");
                student.goes_on();
                student.types("solution");
            }
            student.solves();
        }
        let grade = student.grade(&course);
        assert_eq!(grade["state"], "passed", "{grade}");
        unaided += grade["unaided"].as_u64().unwrap();
        challenges += grade["challenges"].as_u64().unwrap();
    }
    println!("{unaided} of {challenges}");
    assert!(challenges >= 39 && unaided * 10 <= challenges, "{unaided} of {challenges}");
}

#[test]
#[ignore = "slow"]
fn hints_and_evidence_leave_a_challenge_unaided_and_why_keeps_the_repair() {
    let course = course();
    let mut student = Student::new(&course, "rollback");
    student.reaches("back-again");
    student.types("hint");
    student.types("note lesson: challenge-ends");
    for line in ["why", "why web", "echo why web > ask.sh; bash ask.sh", "ssh m1 why"] {
        let answer = student.types(line);
        assert!(answer.contains("Evidence:") && !answer.contains("service rollback"), "{line}: {answer}");
    }
    student.types("back");
    student.reaches("back-again");
    student.solves();
    assert!(student.types("why web").contains("Next:"));
    assert_eq!(student.grade(&course)["unaided"], 1);
}

/// Lesson 1 as an instructor may have written it, with the answer in the last hint.
fn course_with_a_telling_hint() -> Sources {
    let mut sources = sources();
    sources.retain(|path, _| path.starts_with("01-") || !path.contains('/'));
    let text = sources.get_mut("01-orchestration/en.toml").unwrap();
    *text = text.replace("create --help | grep replicas`", "create -d --replicas=2 -p 8020:80 --name shop nginx:1.25`");
    sources
}

#[test]
#[ignore = "slow"]
fn a_hint_with_the_answer_is_announced_and_counts_after_a_restart_but_costs_no_points() {
    let (course, _) = Course::read("lessons", &course_with_a_telling_hint());
    for (hints, unaided) in [(2, 1), (3, 0)] {
        let mut student = Student::new(&course, "1");
        student.reaches("own-service");
        let warned: Vec<bool> = (0..hints).map(|_| student.types("hint").contains("unaided")).collect();
        assert_eq!(warned, [false, true, false][..hints]);
        student.types("again");
        student.solves();
        let grade = student.grade(&course);
        assert_eq!((&grade["unaided"], &grade["points"]), (&unaided.into(), &grade["of"]));
    }
}

#[test]
#[ignore = "slow"]
fn check_reports_a_hint_with_the_answer() {
    for (guidance, status) in [("fading", 1), ("full", 0)] {
        let folder = scratch_folder(&format!("telling-hint-{guidance}"));
        for (path, text) in course_with_a_telling_hint() {
            let path = folder.join(path);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::write(path, text.replace("fading", guidance)).unwrap();
        }
        let output = program(&["check", folder.to_str().unwrap()]).output().unwrap();
        let errors = String::from_utf8(output.stderr).unwrap();
        assert!(errors.contains("hint 3 of challenge `own-service`"), "{errors}");
        assert_eq!(output.status.code(), Some(status), "{errors}");
    }
}

#[test]
fn the_introduction_does_not_show_the_first_solution() {
    assert!(!Student::new(&course(), "bad-day").types("solution").contains("iotd=3"));
}

#[test]
#[ignore = "slow"]
fn a_copied_attempt_of_an_earlier_release_keeps_its_points_but_is_not_unaided() {
    let recording = std::fs::read_to_string(root().join("tests/cases/classroom/copied-9.rec")).unwrap();
    let grade = grade_of(&course(), &recording);
    assert_eq!(["points", "unaided", "challenges"].map(|key| grade[key].as_u64().unwrap()), [76, 0, 1]);
}

#[test]
#[ignore = "slow"]
fn the_gradebook_takes_either_result() {
    let folder = scratch_folder("either-result");
    std::fs::copy(root().join("tests/cases/classroom/copied-9.rec"), folder.join("s.rec")).unwrap();
    let lesson = course().find("9").unwrap().1.lesson.clone().unwrap();
    std::fs::write(folder.join("t.rec"), solve(&lesson, None, 99, false).to_text()).unwrap();
    std::fs::write(folder.join("roster.csv"), "Username,Grade,Maximum grade\ns,,10\nt,,10\n").unwrap();
    for (score, copied) in [("points", "10.00"), ("unaided", "0.00")] {
        let arguments =
            ["grade", "s.rec", "t.rec", "--roster", "roster.csv", "--gradebook", "out.csv", "--score", score];
        assert!(program(&arguments).current_dir(&folder).output().unwrap().status.success());
        let written = std::fs::read_to_string(folder.join("out.csv")).unwrap();
        assert!(written.ends_with(&format!("s,{copied},10\nt,10.00,10\n")), "{written}");
    }
}
