//! What beginners do: a second swarm, Tab and Enter alone, commands without a pause, a misspelt image and an extra Enter.

use super::straying::{Student, assert_mentions, course_with};
use super::*;
use crate::support::sandbox::Sandbox;

/// The output of a lesson for the input of a case, on one line.
fn play_case(lesson: u8, case: &str, more: &str) -> String {
    let input = std::fs::read_to_string(root().join(format!("tests/cases/lessons/lesson{lesson}-{case}.txt"))).unwrap();
    let output = Sandbox::empty(case).run(&format!("learn {lesson} --plain --anew"), &(input + more)).stdout;
    output.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn in_pane(student: Student) -> Lab {
    let mut lab = Lab::new(student.timeline, Config::default(), Vec::new());
    lab.teach(student.presenter);
    // This also gives the student's terminal a width, so that Docker redraws its progress.
    [81, 80].into_iter().for_each(|width| lab.resize(width, 24));
    lab.pass(Duration::from_millis(100));
    lab
}

#[test]
#[ignore = "slow"]
fn a_second_swarm_is_named_and_leaving_it_leads_back() {
    let way_back =
        "docker swarm leave --force\ndocker swarm join --token $(ssh h1 docker swarm join-token -q worker) h1:2377\n\n";
    let output = play_case(2, "init-on-h2", way_back);
    assert_mentions(
        &output,
        &["h2 has started a second swarm", "`docker swarm leave --force` on h2", "h2 is now a worker"],
    );
    assert!(!output.contains("attempt failed"), "{output}");

    let output = play_case(1, "init-on-h1", "");
    let (_, goal) = output.rsplit_once("3/3").unwrap();
    assert_mentions(goal, &["h1 has started a second swarm", "three web containers"]);
}

#[test]
#[ignore = "slow"]
fn a_larger_second_swarm_is_not_taken_for_the_lessons() {
    let mut student = Student::at("02-init-join", "join");
    student.enter("on h2; docker swarm init; T=$(docker swarm join-token -q worker)");
    student.enter("on h3; docker swarm join --token $T h2:2377; wait 10s");
    assert_eq!(student.phase(), Phase::Task);
    assert_mentions(&student.enter("goal"), &["on h2, h3"]);
    student.enter("docker swarm leave --force; on h2; docker swarm leave --force; on h1");
    student.solve();
    assert!(student.grade().steps[1].done);
}

#[test]
fn the_first_swarm_on_the_wrong_host_and_one_between_steps_are_named() {
    let mut student = Student::at("02-init-join", "init");
    assert_mentions(&student.enter("on h3; docker swarm init"), &["started on h3", "`on h1`"]);
    student.enter("on h1; docker swarm init");
    assert_eq!(student.phase(), Phase::Done);
    assert_mentions(&student.enter("on h3; docker swarm leave --force; docker swarm init"), &["h3 has started"]);
    student.begin_step();
    assert_eq!(student.phase(), Phase::Task, "leaving a stray swarm is not a loss");
}

#[test]
fn tab_follows_the_hosts_of_the_suggestions() {
    let mut student = Student::at("02-init-join", "join");
    let tab = |student: &mut Student| {
        let offers =
            std::iter::from_fn(|| student.presenter.offer(&student.timeline).inspect(|line| drop(student.enter(line))));
        offers.take(10).map(|line| line.split(' ').take(3).collect::<Vec<_>>().join(" ")).collect::<Vec<_>>()
    };
    assert_eq!(tab(&mut student), ["TOKEN=$(docker swarm join-token", "on h2", "docker swarm join"]);
    student.enter("");
    student.begin_step();
    student.enter("on h3; docker node ls");
    assert_eq!(tab(&mut student), ["on h2", "docker node ls", "on h1", "docker node ls"]);
    assert_eq!(student.phase(), Phase::Done);
}

#[test]
#[ignore = "slow"]
fn a_challenge_lists_only_what_is_left() {
    let output = play_case(1, "challenge", "");
    assert_mentions(&output, &["at least 2 tasks of `shop` running (now 0).", "more than one node"]);
    assert!(!output.contains("no longer work"), "{output}");
}

#[test]
#[ignore = "slow"]
fn a_command_that_comes_too_early_is_told_to_wait() {
    let output = play_case(2, "hand-over", "wait 10s\ndocker node demote h3\nwait 30s\n");
    assert_mentions(&output, &["too early", "`wait 10s`", "You can change roles"]);
    let mut student = Student::at("02-init-join", "take-back");
    assert!(!student.enter("docker node demote h3").contains("too early"), "the last manager is never demoted");
}

#[test]
#[ignore = "slow"]
fn the_first_compose_file_of_lesson_16_starts_without_rejected_tasks() {
    let mut student = Student::at("16-stacks", "write");
    student.solve();
    let world = student.timeline.present().world();
    let tasks = swarmlab::internals::observe::View::tasks(&swarmlab::internals::observe::WorldView(world)).unwrap();
    assert!(tasks.iter().all(|task| task.error.is_empty()), "{tasks:?}");
}

#[test]
#[ignore = "slow"]
fn a_command_that_never_ends_shows_its_error_and_the_way_out() {
    let mut lab = in_pane(Student::at("01-orchestration", "order"));
    lab.enter("on m1");
    lab.enter("docker service create --name web --replicas 3 --publish 8010:80 ngnix:1.25");
    (0..20).for_each(|_| lab.pass(Duration::from_secs(1)));
    assert_mentions(lab.lesson_text().unwrap(), &["Ctrl-C", "ngnix"]);
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    lab.show(&mut buffer);
    assert!(!export::text(&buffer).contains("│o…"), "a progress line has wrapped");
    let control = crossterm::event::KeyModifiers::CONTROL;
    lab.key(&crossterm::event::KeyEvent::new(crossterm::event::KeyCode::Char('c'), control));
    assert_mentions(lab.lesson_text().unwrap(), &["`ngnix:1.25`", "`again`"]);
}

#[test]
fn a_response_ends_when_its_command_is_undone() {
    let mut lab = in_pane(Student::at("01-orchestration", "order"));
    for (line, is_named) in [("docker swarm init", true), ("undo", false)] {
        lab.enter(line);
        lab.pass(Duration::from_secs(10));
        let text = lab.lesson_text().unwrap().split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(text.contains("second swarm"), is_named, "{text}");
    }
}

#[test]
fn an_extra_enter_keeps_the_instructions() {
    let mut lab = in_pane(Student::at("01-orchestration", "visit"));
    let instructions = lab.lesson_text().unwrap().to_owned();
    lab.enter("");
    lab.pass(Duration::from_secs(10));
    assert_eq!(lab.lesson_text().unwrap(), instructions);
}

#[test]
fn a_command_at_the_confidence_question_asks_for_the_level() {
    let mut student = Student::before("01-orchestration", "power", None);
    for line in ["", "a"] {
        student.enter(line);
    }
    assert_mentions(&student.enter("docker rm -f web"), &["confidence", "3 (certain)"]);
    student.enter("3");
    assert_eq!(student.phase(), Phase::Ready);
}

#[test]
fn goals_are_sentences_with_whole_commands() {
    let goal = Student::at("09-lost-quorum", "two-die").enter("goal");
    assert_mentions(
        &goal,
        &["- Run `open http://w1:8010 --times 4`.\n", "- Wait until the swarm has no leader (now m1).\n"],
    );
}

#[test]
#[ignore = "slow"]
fn a_step_opens_its_view_and_an_old_attempt_keeps_its_text() {
    let sandbox = Sandbox::empty("step-view");
    sandbox.ok("learn 8 --record new.rec", "\n");
    assert_mentions(&sandbox.ok("shot new.rec --size 120x40", ""), &["[2 Raft]"]);

    let (course, sources) = course_with("10-");
    let old = swarmlab::internals::lesson::revision(course.find("rolling-update").unwrap().1, &sources, 4).unwrap();
    sandbox.write("old.rec", &solve(&old, None, 4, false).to_text());
    let resumed = sandbox.ok("learn 10 --record old.rec", "\na\n2\n");
    assert_mentions(&resumed, &["Step 5 of", "docker service update --detach", "immediately"]);
}

#[test]
fn a_response_does_not_outlast_what_it_describes() {
    let mut lab = in_pane(Student::at("02-init-join", "join"));
    let mut enter = |line: &str| {
        lab.enter(line);
        lab.pass(Duration::from_secs(10));
        lab.lesson_text().unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
    };
    assert_mentions(&enter("docker swarm join --token x h1:2377"), &["ran this on h1"]);
    assert!(!enter("on h2; docker info").contains("ran this on h1"));
}

#[test]
fn a_hint_after_a_mistake_stays_on_the_screen() {
    let student = Student::at("02-init-join", "join");
    let [mut untouched, mut mistaken] = [in_pane(student.clone()), in_pane(student)];
    mistaken.enter("docker swarm join --token x h1:2377");
    let texts = [&mut untouched, &mut mistaken].map(|lab| {
        lab.pass(Duration::from_secs(10));
        lab.enter("hint");
        lab.pass(Duration::from_secs(1));
        lab.lesson_text().unwrap().to_owned()
    });
    assert_mentions(&texts[1], &["Hint 1"]);
    assert_eq!(texts[0], texts[1]);
}

#[test]
#[ignore = "slow"]
fn the_quorum_of_two_is_not_shown_with_three_managers() {
    let mut student = Student::at("08-quorum", "decide");
    student.enter("boot m1");
    student.enter("docker service scale web=5");
    assert_eq!(student.phase(), Phase::Broken);
    student.enter("again");
    student.enter("docker service scale web=5");
    student.enter("");
    assert_ne!(student.phase(), Phase::Broken);
}

#[test]
#[ignore = "slow"]
fn lesson_5_requires_the_memory_that_the_service_needs() {
    let start = Student::at("05-spread-scale", "fit");
    for flags in ["1G", "0", "2900M", "1G --update-delay 20s"] {
        let mut student = start.clone();
        student.enter(&format!("docker service update --detach --reserve-memory {flags} big"));
        student.enter("wait 2m");
        assert_eq!(student.phase(), Phase::Task, "{flags}");
        assert_mentions(&student.enter("goal"), &["3 GB"]);
        student.solve();
    }
}

#[test]
#[ignore = "slow"]
fn an_attempt_at_revision_3_of_lesson_5_keeps_its_grade() {
    let sandbox = Sandbox::empty("small-reservation");
    let (course, mut sources) = course_with("05-");
    let archived = sources.get_mut("05-spread-scale/revisions/3.toml").unwrap();
    *archived = archived.replace("--reserve-memory 3GB", "--reserve-memory 1GB");
    let old = swarmlab::internals::lesson::revision(course.find("spread-scale").unwrap().1, &sources, 3).unwrap();
    let recording = solve(&old, None, 5, false).to_text();
    assert!(recording.contains("--reserve-memory 1GB"));
    sandbox.write("old.rec", &recording);
    sandbox.write("new.rec", &recording.replace("revision 3", "revision 4"));
    let points = |file: &str| sandbox.grades(file)[0]["points"].as_u64().unwrap();
    assert_eq!(points("old.rec"), 58);
    assert!(points("new.rec") < 58);
}

#[test]
#[ignore = "slow"]
fn time_runs_on_until_the_promoted_nodes_of_lesson_9_are_managers() {
    let mut lab = in_pane(Student::at("09-lost-quorum", "three-again"));
    for line in ["docker node rm m2 m3", "docker node promote w1 w2"] {
        lab.enter(line);
        for _ in 0..10 {
            lab.advance(std::time::Duration::from_secs(10), &|| true);
        }
    }
    assert_eq!(lab.lesson().unwrap().guide.flow.phase(), Phase::Done, "{:?}", lab.lesson_text());
}

#[test]
#[ignore = "slow"]
fn a_broken_release_fails_requests_unless_it_has_a_health_check() {
    let mut student = Student::before("11-rollback", "unready", None);
    let failed = |student: &Student| student.timeline.present().world().requests().failed;
    for is_harmful in [true, true, false] {
        student.begin_step();
        let before = failed(&student);
        let result = student.solve();
        assert_eq!(failed(&student) - before > 5, is_harmful, "{result}");
    }
    student.begin_step();
    student.enter("wait 1m");
    let goal = student.enter("goal");
    assert_mentions(&goal, &["shop/web:2.2"]);
    assert!(!goal.replace("shop/web:2.2", "").contains("web:2.2"), "{goal}");
}

#[test]
fn the_challenge_of_lesson_8_names_the_command_that_powers_on_a_host() {
    let (course, _) = course_with("08-");
    for words in course.find("quorum").unwrap().1.words.values() {
        assert_mentions(words.steps["odd-again"].text.source(), &["`boot "]);
    }
}
