//! A trial tests the file that the student deployed, or says what was rolled back.

use crate::support::root;
use crate::support::sandbox::Sandbox;
use serde_json::Value;

fn classroom(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("rolled-back-{name}"));
    sandbox.copy_in(&root().join("tests/cases/classroom"), ".");
    sandbox
}

/// The screen of a sitting, and its grade.
fn sitting(sandbox: &Sandbox, lesson: &str, lines: &str) -> (String, Value) {
    let output = sandbox.run(&format!("learn {lesson} --student s1 --anew --record s1.rec"), lines);
    let screen = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    (screen, sandbox.grades("s1.rec").remove(0))
}

#[test]
#[ignore = "slow"]
fn a_file_that_swarm_rolled_back_earns_nothing_until_it_is_corrected() {
    let sandbox = classroom("notes");
    sandbox.copy_in(&root().join("examples/assignment"), ".");
    let lines = sandbox.read("notes-rolled-back.txt") + "goal\n";
    let (screen, grade) = sitting(&sandbox, "notes", &lines);
    assert!(screen.contains("was rolled back") && screen.contains("health check"), "{screen}");
    assert_eq!(grade["points"], 0, "{grade}");
    assert_eq!(grade["trials"][0]["files"][0]["content"], sandbox.read("unpinned.yml"), "{grade}");
    let corrected = "put solution.yml as stack.yml\ndocker stack deploy -c stack.yml notes\nwait 3m\n";
    assert_eq!(sitting(&sandbox, "notes", &(lines + corrected)).1["points"], 10);
}

#[test]
#[ignore = "slow"]
fn an_earlier_copy_of_the_assignment_keeps_its_grade_with_a_remark() {
    let sandbox = classroom("copy");
    sandbox.copy_in(&root().join("tests/compat/95e1152/assignment/lessons"), "lessons");
    let (_, grade) = sitting(&sandbox, "notes", &sandbox.read("notes-rolled-back.txt"));
    assert_eq!(grade["points"], 10, "{grade}");
    assert!(grade["remarks"].to_string().contains("rolled `notes_web` back"), "{grade}");
}

#[test]
#[ignore = "slow"]
fn the_production_stack_runs_no_trial_on_a_service_that_was_rolled_back() {
    let sandbox = classroom("21");
    let lines = sandbox.read("21-rolled-back.txt").replace("trial 8\nwhy", "goal");
    let (screen, _) = sitting(&sandbox, "21", &lines);
    let (_, last) = screen.rsplit_once("Updating service shop_app").unwrap();
    assert!(last.contains("shop_app was rolled back") && !last.contains("trials failed"), "{last}");
}

#[test]
#[ignore = "slow"]
fn a_stack_that_was_scaled_by_hand_is_not_defined_by_its_file() {
    let sandbox = classroom("16");
    let lines = sandbox.read("16-by-hand.txt");
    let done = "defines the whole application";
    assert!(!sitting(&sandbox, "16", &lines).0.contains(done));
    let corrected = "sed -i 's/  cache:/    deploy: { replicas: 2 }\\n  cache:/' blog.yml\n\
        docker stack deploy -c blog.yml blog\nwait 20s\n";
    assert!(sitting(&sandbox, "16", &(lines + corrected)).0.contains(done));
}
