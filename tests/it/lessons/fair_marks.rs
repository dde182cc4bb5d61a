//! A student is warned before a mark is set, and no other attempt removes it.

use super::*;
use crate::support::sandbox::Sandbox;

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join(format!("tests/cases/classroom/{name}.txt"))).unwrap()
}

fn screen(sandbox: &Sandbox, command: &str, input: &str) -> String {
    let result = sandbox.run(command, input);
    (result.stdout + &result.stderr).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
#[ignore = "slow"]
fn the_first_screen_of_a_challenge_says_that_it_is_one() {
    let input = case("solution-before-warning");
    let input = input.trim_end().strip_suffix("solution").unwrap();
    let screen = screen(&Sandbox::empty("marks-warning"), "learn 6 --student s7", input);
    assert!(screen.split_once("Step 9 of 9").unwrap().1.contains("counts as assisted"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn why_does_not_answer_the_next_challenge() {
    let input = case("why-before-challenge");
    let input = format!("{}why\n", input.split_once("why\n").unwrap().0);
    let screen = screen(&Sandbox::empty("marks-why"), "learn 12 --student s7", &input);
    assert!(screen.contains("leaves the repair") && !screen.contains("--network-add"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn a_retake_keeps_the_mark() {
    let sandbox = Sandbox::empty("marks-retake");
    for attempt in ["first-attempt", "second-attempt"] {
        let screen = screen(&sandbox, "learn 12 --student s7 --anew --record s.rec", &case(attempt));
        assert!(screen.contains("solved unaided: 0 of 1"), "{attempt}: {screen}");
    }
    let other = screen(&sandbox, "learn 12 --student s7 --anew", &case("second-attempt"));
    assert!(other.contains("in another attempt"), "{other}");
}

#[test]
#[ignore = "slow"]
fn a_solution_that_is_shown_in_one_terminal_marks_the_other() {
    use std::io::{BufRead, BufReader};
    let sandbox = Sandbox::empty("marks-split");
    let input = case("first-attempt");
    let (start, answer) = input.split_once("solution\n").unwrap();
    sandbox.run("learn 12 --student s7", start);

    let mut command = program(&["learn", "12", "--student", "s7"]);
    command.current_dir(&sandbox.0).env("HOME", &sandbox.0).env("SWARMLAB_LANG", "en");
    command.env("XDG_DATA_HOME", sandbox.0.join("data")).env("APPDATA", sandbox.0.join("data"));
    let mut open = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut keyboard = open.stdin.take().unwrap();
    let mut lines = BufReader::new(open.stdout.take().unwrap()).lines().map(Result::unwrap);
    keyboard.write_all(b"echo opened\n").unwrap();
    assert!(lines.any(|line| line.contains("opened")));

    sandbox.run("learn 12 --student s7", "solution\n");
    keyboard.write_all(answer.as_bytes()).unwrap();
    drop(keyboard);
    let screen = lines.collect::<Vec<_>>().join(" ");
    open.wait().unwrap();
    assert!(screen.contains("solved unaided: 0 of 1"), "{screen}");
}

#[test]
#[ignore = "slow"]
fn only_an_attempt_without_an_id_is_announced_as_practice() {
    let sandbox = Sandbox::empty("marks-practice");
    assert!(screen(&sandbox, "learn 1", "").contains("This attempt is practice"));
    assert!(!screen(&sandbox, "learn 2 --student s7", "").contains("This attempt is practice"));
}

#[test]
#[ignore = "slow"]
fn the_missing_id_is_mentioned_only_on_the_first_and_the_last_screen() {
    let sandbox = Sandbox::empty("marks-id-once");
    let whole = std::fs::read_to_string(root().join("tests/cases/classroom/copied-9.txt")).unwrap();
    let (start, rest) = whole.split_at(whole.find("docker").unwrap());
    for (arguments, input) in [("learn 9", start), ("learn 9", rest), ("learn 9 --anew", &whole)] {
        let output = sandbox.run(arguments, input);
        let text = Vec::from_iter((output.stdout + &output.stderr).split_whitespace()).join(" ");
        assert_eq!(text.contains("Lesson 9 is complete"), input != start, "{text}");
        assert_eq!(text.matches("student id").count(), 1 + usize::from(input == whole), "{text}");
    }
}
