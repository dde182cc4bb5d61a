//! What a lesson shows and says on the way: faded commands, feedback on mistakes, and the question for an id.

use super::unaided::Student;
use super::*;
use crate::support::full_run;

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join("tests/cases/classroom").join(name)).unwrap()
}

#[test]
#[ignore = "slow"]
fn a_known_command_is_shown_only_on_request_and_at_no_cost() {
    let home = scratch_folder("faded");
    let arguments = ["learn", "6", "--lang", "en"];
    assert!(!run_with_input(&home, &arguments, "\n").contains("service ps"));
    assert!(run_with_input(&home, &arguments, "solution\n").contains("service ps"));
    run_with_input(&home, &arguments, "docker service ps web\n");
    assert!(run_with_input(&home, &["learn", "--list", "--lang", "en"], "").contains("10 of 102"));
}

#[test]
fn feedback_names_only_the_words_that_are_the_reason() {
    let mut student = Student::new(&course(), "1");
    student.goes_on();
    let feedback = student.types("docker run -d --name web nginx:1.25 -p 8010:80");
    assert!(feedback.contains("`-p` before `nginx:1.25`") && !feedback.contains("--publish"), "{feedback}");
    let feedback = student.types("docker run -d --name web -p 8010:80 nginx");
    // The first line has taken the container's name, and the second is not blamed for its image.
    let (before, after) = feedback.split_once("`docker run -d --name web nginx:1.25 -p 8010:80`").expect(&feedback);
    assert!(after.contains("`again`") && !before.contains("nginx:1.25") && !after.contains("nginx:1.25"), "{feedback}");
    student.types("again");
    let feedback = student.types("docker run -d --name web -p 80:8010 nginx");
    assert!(feedback.contains("`--publish 8010:80`") && !feedback.contains("nginx:1.25"), "{feedback}");
}

#[test]
#[ignore = "slow"]
fn rebalancing_again_does_not_break_the_next_step() {
    let mut student = Student::new(&course(), "6");
    for line in case("rebalanced-6.txt").lines() {
        student.types(line);
    }
    assert_eq!(student.phase(), Phase::Done);
    student.reaches("data-back");
    student.solves();
}

#[test]
#[ignore = "slow"]
fn a_feature_that_swarm_lacks_solves_nothing() {
    let mut student = Student::new(&course(), "6");
    let bypass = "note lesson: extensions rebalance\nssh m1 rebalance every=5s; wait 1m";
    for line in case("not-swarm-6.txt").lines().chain(bypass.lines()) {
        student.types(line);
    }
    assert_eq!(student.phase(), Phase::Task);
    student.solves();
}

#[test]
#[ignore = "slow"]
fn a_failed_setup_is_reported_at_once() {
    let mut student = Student::new(&course(), "6");
    student.reaches("heal");
    student.solves();
    for line in ["docker service create -q --name notes --constraint node.role==manager nginx", "", "a", "1"] {
        student.types(line);
    }
    assert!(student.types("").contains("`back`"));
    student.types("back");
    student.reaches("left-behind");
}

#[test]
#[ignore = "slow"]
fn the_debrief_shows_the_moment_that_was_judged() {
    let arguments = ["incident", "--level", "2", "--student", "s1", "--lang", "en"];
    let output = run_with_input(&scratch_folder("debrief"), &arguments, &case("debrief.txt"));
    assert!(output.contains("Services: serving\n"), "{output}");
}

#[test]
#[ignore = "slow"]
fn solutions_and_predictions_hold_for_personal_seeds() {
    let course = course();
    for entry in crate::support::sample(&course.lessons, 16) {
        for student in 0..if full_run() { 50 } else { 1 } {
            let seed = personal_seed(&format!("s{student}"), &entry.id);
            println!("{} with seed {seed}", entry.id);
            solve(entry.lesson.as_ref().unwrap(), Some(seed), 99, false);
        }
    }
}

#[test]
#[ignore = "slow"]
fn lessons_with_a_broken_release_hold_when_the_updater_stops_one_more_task() {
    let mut sources = sources();
    for (path, text) in &mut sources {
        if path.ends_with("lesson.toml") {
            *text = text.replace("service create --", "service create --label swarmlab.update-race=worst --");
        } else if path.ends_with("broken.yml") {
            *text = text.replace("replicas: 3", "replicas: 3\n      labels: [swarmlab.update-race=worst]");
        }
    }
    let (course, _) = Course::read("lessons", &sources);
    for id in ["rollback", "stacks", "bad-day"] {
        solve(course.find(id).unwrap().1.lesson.as_ref().unwrap(), None, 99, false);
    }
}

#[test]
#[ignore = "slow"]
fn a_file_without_an_id_comes_with_a_warning() {
    let home = scratch_folder("without-id");
    for (file, id) in [("a.rec", &[][..]), ("b.rec", &["--student", "s"])] {
        let file = home.join(file);
        let arguments = [&["learn", "9", "--anew", "--lang", "en", "--record", file.to_str().unwrap()], id].concat();
        let output = run_with_input(&home, &arguments, &case("copied-9.txt"));
        assert!(output.contains("file to hand in") && output.contains("unaided: 1 of 1"), "{output}");
        assert_eq!(output.contains("no student id"), id.is_empty(), "{output}");
    }
}

#[test]
#[cfg(unix)]
#[ignore = "slow"]
fn a_student_types_their_id_for_each_run_and_someone_who_practises_is_asked_once() {
    for id in ["s17", ""] {
        let home = scratch_folder(&format!("asked-once-{id}"));
        for lesson in ["1", "2"] {
            let terminal = crate::support::terminal::Pty::start_in(
                &home,
                &home,
                &["learn", lesson, "--record", &format!("{lesson}.rec")],
            );
            if lesson == "1" || !id.is_empty() {
                terminal.answer_id(id);
            }
            terminal.wait_for_text("Press Enter");
            terminal.send("next\r");
            terminal.wait_for_text("Tab");
            terminal.exit_with("\x04");
            let recording = std::fs::read_to_string(home.join(format!("{lesson}.rec"))).unwrap();
            assert_eq!(recording.contains("student s17"), !id.is_empty());
        }
        if !id.is_empty() {
            let terminal = crate::support::terminal::Pty::start_in(&home, &home, &["incident", "--record", "i.rec"]);
            terminal.answer_id(id);
            terminal.wait_for_text("s17: ");
            terminal.send("echo $((6 * 700))\r");
            terminal.wait_for_text("4200");
            terminal.exit_with("\x04");
            assert!(std::fs::read_to_string(home.join("i.rec")).unwrap().contains("student s17"));
        }
    }
}
