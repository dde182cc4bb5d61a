//! Bundled lessons stay true when the student strays from the suggested commands.

use super::*;
use swarmlab::internals::session::Stop;

/// The course with only the lesson in this folder, which loads much faster.
pub fn course_with(folder: &str) -> (Course, Sources) {
    let mut sources = sources();
    sources.retain(|path, _| !path.contains('/') || path.starts_with(folder));
    (Course::read("lessons", &sources).0, sources)
}

/// A student in plain mode.
#[derive(Clone)]
pub struct Student {
    pub timeline: Timeline,
    pub presenter: LessonPresenter,
    course: Arc<Course>,
}

impl Student {
    /// Follows the solutions up to a step, and stops before entering it.
    pub fn before(folder: &str, step: &str, id: Option<&str>) -> Self {
        let (course, _) = course_with(folder);
        let (_, entry) = course.find(folder).unwrap();
        let lesson = entry.lesson.clone().unwrap();
        let (timeline, guide) = Guide::open(&lesson, id.map(|id| personal_seed(id, &lesson.id)), None).unwrap();
        let mut presenter = LessonPresenter::new(guide, entry.words[&Locale::ENGLISH].clone(), Locale::ENGLISH, 1);
        presenter.resize(1_000);
        let mut student = Self { timeline, presenter, course: Arc::new(course) };
        for _ in 0..lesson.step(step).unwrap().0 {
            student.begin_step();
            student.solve();
        }
        student
    }

    pub fn at(folder: &str, step: &str) -> Self {
        let mut student = Self::before(folder, step, None);
        student.begin_step();
        student
    }

    /// Enters the next step, gives the expected answers and triggers the fault. Returns what the lesson then shows.
    pub fn begin_step(&mut self) -> String {
        self.presenter.guide.next(&mut self.timeline);
        while let Phase::Prediction(index) = self.phase() {
            let options = &self.presenter.guide.flow.step().unwrap().predictions[index].options;
            let expected = options.iter().position(|option| option.misconception.is_none()).unwrap();
            self.presenter.guide.answer(&mut self.timeline, expected, 3);
        }
        self.presenter.guide.release(&mut self.timeline);
        self.presenter.render_step(&self.timeline)
    }

    /// Types the solution and waits for the step to complete. Returns its result.
    pub fn solve(&mut self) -> String {
        let step = self.presenter.guide.flow.step().unwrap().clone();
        for line in &step.solution {
            self.enter(&self.presenter.guide.text(&self.timeline, line));
        }
        let until = self.timeline.now() + step.within;
        if self.phase() == Phase::Task {
            self.presenter.guide.work(&mut self.timeline, until);
        }
        assert_eq!(self.phase(), Phase::Done, "{}", self.enter("goal"));
        self.presenter.render_step(&self.timeline)
    }

    pub fn enter(&mut self, line: &str) -> String {
        enter(&mut self.timeline, &mut self.presenter, line)
    }

    /// Starts a command that does not end by itself, and lets it run for a minute.
    fn start(&mut self, line: &str) {
        let (guide, until) = (&mut self.presenter.guide, self.timeline.now() + Duration::from_minutes(1));
        guide.enter(&mut self.timeline, guide.learner, line).unwrap();
        assert_eq!(guide.run_terminal(&mut self.timeline, guide.learner, until), Stop::Reached);
    }

    pub fn phase(&self) -> Phase {
        self.presenter.guide.flow.phase()
    }

    fn step_id(&self) -> &str {
        &self.presenter.guide.flow.step().unwrap().id
    }

    /// Grades the recording, and checks that its replay agrees with what the student saw.
    pub fn grade(&self) -> Grade {
        let graded = grade(&self.course, "s1", &self.timeline.recording().to_text(), false);
        let seen = self.presenter.guide.flow.records.iter().map(|it| (it.done.is_some(), it.hints, it.assisted));
        let replayed = graded.steps.iter().map(|step| (step.done, step.hints, step.assisted));
        assert_eq!(replayed.collect::<Vec<_>>(), seen.collect::<Vec<_>>(), "{:?}", graded.outcome);
        graded
    }
}

#[track_caller]
pub fn assert_mentions(text: &str, parts: &[&str]) {
    assert!(parts.iter().all(|part| text.contains(part)), "expected {parts:?} in:\n{text}");
}

#[test]
#[ignore = "slow"]
fn the_input_that_destroys_the_swarm_does_not_pass_lesson_9() {
    let home = scratch_folder("destroyed-swarm");
    let class = home.join("class").display().to_string();
    let input = std::fs::read_to_string(root().join("tests/cases/lessons/lesson9-destroyed-swarm.txt")).unwrap();
    let record = format!("{class}/s1.rec");
    let args = ["learn", "9", "--plain", "--anew", "--lang", "en", "--student", "s1", "--record", &record];
    let output = run_with_input(&home, &args, &input);
    assert!(output.contains("Step 6 of") && !output.contains("Step 7 of"), "{output}");
    let graded = grade(&course_with("09-").0, "s1", &std::fs::read_to_string(record).unwrap(), true);
    assert_eq!(graded.outcome, Outcome::Open);
    assert_eq!(graded.steps.iter().filter(|step| step.done).count(), 5);
    assert_eq!(graded.steps[5].predictions[0].right, None, "the experiment did not take place");
}

#[test]
#[ignore = "slow"]
fn leaving_the_swarm_names_the_loss_and_slow_promotions_are_explained() {
    let mut student = Student::before("09-lost-quorum", "for-good", Some("s6"));
    student.begin_step();
    let failure = student.enter("docker swarm leave --force; docker swarm init");
    assert_eq!(student.phase(), Phase::Broken);
    assert_mentions(&failure, &["m1", "web", "`again`"]);
    assert_mentions(&student.enter("solution"), &["`again`", "--force-new-cluster"]);
    student.enter("again");
    student.enter("docker swarm init --force-new-cluster");
    student.enter("docker node ls");
    assert_eq!(student.grade().steps[5].predictions[0].right, Some(true));

    student.begin_step();
    for text in [student.enter("docker node promote w1 w2"), student.enter("goal")] {
        assert_mentions(&text, &["reconnect", "managers: w1, w2."]);
    }
    student.enter("wait 3m");
    assert!(!student.enter("goal").contains("reconnect"));
}

#[test]
#[ignore = "slow"]
fn a_late_load_test_fails_and_a_prompt_one_reports_its_own_figures() {
    let mut student = Student::at("19-scheduling-policies", "lose-one");
    student.enter("");
    student.enter("load http://m1:8080/ rate=10/s for=40s");
    assert_eq!(student.timeline.present().world().requests().failed, 0);
    assert_eq!(student.phase(), Phase::Broken);
    student.enter("again");
    let result = student.solve();
    let failed = student.timeline.present().world().requests().failed;
    assert!(failed > 0);
    assert_mentions(&result, &[&format!("{failed} of 400")]);
    // The figures are those of the step, whatever happens afterwards.
    student.enter("load http://m1:8080/ rate=10/s for=2s");
    assert_eq!(student.enter("task"), result);
}

#[test]
#[ignore = "slow"]
fn pruning_too_early_fails_the_step() {
    let mut student = Student::at("16-stacks", "tuesday");
    let failure = student.enter("docker stack deploy --detach=false --prune -c tuesday.yml shop; docker stack ps shop");
    assert_eq!(student.phase(), Phase::Broken);
    assert_mentions(&failure, &["shop_cache", "`again`"]);
    assert!(student.grade().steps[2].predictions.iter().all(|prediction| prediction.right.is_none()));
}

#[test]
#[ignore = "slow"]
fn feedback_explains_the_approach_that_was_taken() {
    let mut forced = Student::at("06-node-failure", "spread-again");
    let mut scaled = forced.clone();
    scaled.enter("docker service scale web=9");
    scaled.enter("docker service scale web=6; wait 20s");
    assert_eq!(scaled.phase(), Phase::Done);
    assert!(forced.solve().contains("`--force`") && !scaled.enter("task").contains("`--force`"));
}

#[test]
fn a_step_does_not_complete_while_docker_run_is_attached() {
    let mut student = Student::at("01-orchestration", "run");
    student.start("docker run --name web --publish 8010:80 nginx:1.25");
    assert_eq!(student.phase(), Phase::Task);
    assert_mentions(&student.presenter.goal(&student.timeline), &["Ctrl-C"]);

    // Earlier releases completed the step here, and their recordings continue with the next one.
    let mut recorded = student.clone();
    let guide = &mut recorded.presenter.guide;
    guide.enter(&mut recorded.timeline, guide.teacher, "note lesson: next visit").unwrap();
    assert!(recorded.grade().steps[0].done);

    let (guide, until) = (&mut student.presenter.guide, student.timeline.now() + Duration::from_minutes(1));
    student.timeline.interrupt(guide.learner);
    guide.run_terminal(&mut student.timeline, guide.learner, until);
    assert_mentions(&student.presenter.after(&mut student.timeline), &["`--detach`", "`again`"]);
    assert!(!student.grade().steps[0].done);
    student.enter("again");
    student.solve();
}

#[test]
fn again_does_not_restore_a_blocked_command() {
    let mut student = Student::before("01-orchestration", "visit", None);
    student.start("docker logs --follow web");
    student.begin_step();
    student.enter("again");
    assert!(student.timeline.present().is_idle(student.presenter.guide.learner));
    student.solve();
}

#[test]
#[ignore = "slow"]
fn a_restart_policy_changes_the_result_of_the_reboot_and_not_its_solution() {
    let mut usual = Student::at("01-orchestration", "reboot");
    assert_mentions(&usual.enter("goal"), &["docker ps --all"]);
    assert_mentions(&usual.enter("wait 30s; docker ps"), &["`--all`"]);
    assert_mentions(&usual.solve(), &["Exited"]);

    let mut student = Student::at("01-orchestration", "run");
    student.enter("docker run -d --restart always --name web --publish 8010:80 nginx:1.25");
    let results = [(); 3].map(|()| {
        student.begin_step();
        student.solve()
    });
    assert_eq!(student.step_id(), "reboot");
    assert!(!results[2].contains("Exited") && results[2].contains("restart policy"), "{}", results[2]);
    assert_eq!(student.grade().steps[3].predictions[0].right, None);
}

#[test]
fn swapped_ports_are_pointed_out() {
    let mut student = Student::at("01-orchestration", "run");
    let feedback = student.enter("docker run -d --name web -p 80:8010 nginx:1.25");
    assert_mentions(&feedback, &["`--publish 80:8010`", "`--publish 8010:80`", "`again`"]);
    assert_mentions(&student.enter("solution"), &["`again`", "docker run -d"]);
    student.enter("again");
    student.solve();
    // The step introduces its command, so its solution is free.
    assert!(student.grade().steps[0].done && !student.grade().steps[0].assisted);
}

#[test]
fn the_pane_points_out_a_miss_and_keeps_the_instructions() {
    let Student { timeline, presenter, .. } = Student::at("01-orchestration", "run");
    let mut lab = Lab::new(timeline, Config::default(), Vec::new());
    lab.resize(160, 50);
    lab.teach(presenter);
    lab.pass(Duration::from_millis(100));
    lab.enter("docker run -d --name web --publish 80:8010 nginx:1.25");
    (0..20).for_each(|_| lab.pass(Duration::from_secs(1)));
    assert_mentions(lab.lesson_text().unwrap(), &["80:8010", "docker run -d"]);
}

#[test]
fn the_wrong_host_is_pointed_out_and_suggested_commands_get_no_comment() {
    let mut student = Student::at("05-spread-scale", "four");
    let create = "docker service create --name web --replicas 4 nginx:1.25";
    assert_mentions(&student.enter(&format!("on w1; {create}")), &["w1", "`on m1`"]);
    for line in ["on m1", "docker node ls", "docker service create -q --replicas=4 --name web nginx:1.25"] {
        assert_eq!(student.enter(line), "", "{line}");
    }
}

#[test]
fn a_request_to_the_wrong_port_is_pointed_out() {
    let mut student = Student::at("01-orchestration", "visit");
    assert_mentions(&student.enter("open http://h1:8001"), &["`http://h1:8001`", "`http://h1:8010`"]);
}

#[test]
#[ignore = "slow"]
fn the_solution_continues_from_what_is_already_done() {
    let mut student = Student::at("11-rollback", "twice");
    student.enter("docker service rollback web");
    assert_eq!(student.enter("solution").matches("docker service rollback web").count(), 1);
}

#[test]
#[ignore = "slow"]
fn again_undoes_a_loss_between_steps() {
    let start = Student::before("06-node-failure", "kill", None);
    let up_and_back = "docker service scale -d web=9; wait 20s; docker service scale -d web=6";
    for (damage, name) in [("docker service rm web", "web"), (up_and_back, "web"), ("kill w1", "w1")] {
        let mut student = start.clone();
        student.enter(damage);
        assert_mentions(&student.begin_step(), &[name, "`again`"]);
        assert_eq!(student.phase(), Phase::Broken, "{damage}");
        student.enter("again");
        assert_eq!((student.step_id(), student.phase()), ("kill", Phase::Ready), "the answers are kept");
        student.enter("");
        student.solve();
        assert!(student.grade().steps[1].done);
    }
}

#[test]
fn a_loss_in_the_line_that_completes_a_step_restarts_that_step() {
    let mut student = Student::at("06-node-failure", "look");
    student.enter("docker service ps web; wait 5s; docker service rm web");
    student.begin_step();
    assert_eq!(student.phase(), Phase::Broken);
    student.enter("again");
    assert_eq!((student.step_id(), student.phase()), ("look", Phase::Task));
}

#[test]
fn a_loss_before_the_first_step_is_undone() {
    let mut student = Student::before("06-node-failure", "look", None);
    student.enter("docker service rm web");
    student.begin_step();
    assert_eq!(student.phase(), Phase::Broken);
    student.enter("again");
    student.solve();
    assert!(student.grade().steps[0].done);
}

#[test]
#[ignore = "slow"]
fn back_leads_out_of_an_earlier_mistake_and_only_the_hint_counts() {
    let mut student = Student::before("01-orchestration", "visit", None);
    student.enter("docker stop web");
    student.begin_step();
    student.enter("hint");
    assert_mentions(&student.enter("solution"), &["`back`"]);
    student.enter("back");
    assert_eq!((student.step_id(), student.phase()), ("run", Phase::Task));
    student.solve();
    student.begin_step();
    student.solve();
    let graded = student.grade();
    assert_eq!((graded.steps[1].hints, graded.steps[1].assisted), (1, false));
}

#[test]
#[ignore = "slow"]
fn a_prediction_that_comes_out_otherwise_is_neither_scored_nor_explained() {
    let mut usual = Student::at("01-orchestration", "power");
    let mut student = usual.clone();
    let explanation = usual.solve();
    student.enter("on w1; docker run -d nginx:1.25");
    let result = student.solve();
    assert!(!result.contains(explanation.lines().next().unwrap()) && !result.contains("correct"), "{result}");
    assert_eq!(student.grade().steps[2].predictions[0].right, None);
    assert_eq!(usual.grade().steps[2].predictions[0].right, Some(true));
}
