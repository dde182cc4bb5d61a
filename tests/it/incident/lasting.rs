//! A repair counts only if it survives new tasks and a deployment.

use super::{Outcome, Sources, Student, grade, result};
use crate::support::root;

/// Types a file of `tests/cases/incidents`, except its `submit`.
fn before_submitting(topic: &str, seed: u64) -> Student {
    let mut student = Student::start(Sources::new(), 1, Some(topic), seed);
    let lines = std::fs::read_to_string(root().join(format!("tests/cases/incidents/{topic}-{seed}.txt"))).unwrap();
    for line in lines.lines().filter(|line| *line != "submit") {
        student.say(line);
    }
    student
}

#[test]
#[ignore = "slow"]
fn a_rollback_does_not_resolve_a_broken_stack_file() {
    let mut student = before_submitting("updates", 32);
    assert!(student.say("check").contains("archive.yml"));
    assert_ne!(student.clone().submit().grade.outcome, Outcome::Passed);
    student.repair();
    assert_eq!(result(&student.submit()), (Outcome::Passed, 100));
}

#[test]
#[ignore = "slow"]
fn old_containers_do_not_hide_a_broken_spec() {
    let mut student = before_submitting("resources", 14);
    let tasks = student.say("docker service ps -q resizer");
    assert!(student.say("check").contains("replaced"));
    assert_eq!(student.say("docker service ps -q resizer"), tasks, "the trial ran on a copy");
    assert_ne!(student.submit().grade.outcome, Outcome::Passed);
}

#[test]
#[ignore = "slow"]
fn a_lowered_reservation_is_a_repair() {
    assert_eq!(result(&before_submitting("resources", 2).submit()), (Outcome::Passed, 100));
}

/// Release 0.8.0 recorded and graded these files, with revision 2 of the built-in causes. Never regenerate them.
#[test]
#[ignore = "slow"]
fn an_earlier_attempt_keeps_its_grade() {
    for (name, expected) in [("updates-32", 100), ("resources-14", 100), ("resources-2", 95)] {
        let recording = std::fs::read_to_string(root().join(format!("tests/cases/incidents/{name}.rec"))).unwrap();
        assert_eq!(result(&grade(&Sources::new(), &recording)), (Outcome::Passed, expected), "{name}");
    }
}
