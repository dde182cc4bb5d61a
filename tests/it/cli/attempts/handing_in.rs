//! A student hands in one file for a lesson, and every way of getting it gives the best result that can be graded.

use super::{BEGIN, FINISH, LEARN, assert_passed, classroom, grade, last_line, screen};
use crate::support::root;
use crate::support::sandbox::Sandbox;

const ENTRY: &str = "data/swarmlab/lessons/own-scale.rec";
const LESSON_5: &str = "learn 5 --plain --student s1 --record s1.rec";

fn passed(name: &str) -> Sandbox {
    let sandbox = classroom(name);
    sandbox.ok(LEARN, &format!("{BEGIN}{FINISH}"));
    sandbox
}

fn lesson_5() -> String {
    std::fs::read_to_string(root().join("tests/cases/attempts/lesson5.txt")).unwrap()
}

/// The recordings and their backups in the working folder.
fn recordings(sandbox: &Sandbox) -> Vec<String> {
    let names = std::fs::read_dir(&sandbox.0).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    let mut names: Vec<String> = names.filter(|name| name.contains(".rec")).collect();
    names.sort();
    names
}

fn assert_names_file(output: &str, file: &str, score: &str) {
    assert!(last_line(output).ends_with(&format!(" {file}")), "{output}");
    assert!(output.trim_end().lines().nth_back(1).unwrap().contains(score), "{output}");
}

#[test]
#[ignore = "slow"]
fn a_branch_cannot_start_in_the_setup_of_a_lesson() {
    let sandbox = Sandbox::empty("hand-in-early-branch");
    let result = sandbox.run(LESSON_5, &(lesson_5() + "seek 20s\nfork\nkill w1\nundo\n"));
    assert_names_file(&result.stdout, "s1.rec", "58 of 58");
    assert!(!result.stderr.contains("`fork`"), "{}", result.stderr);
    assert!(!sandbox.read("s1.rec").contains("kill w1"));

    // The refusal names the earliest time that works.
    let seek = result.stderr.split('`').nth(1).unwrap();
    let output = sandbox.ok("learn 5 --plain --attempt 1", &format!("{seek}\nfork\n"));
    assert_names_file(&output, "s1.rec", "58 of 58");
    assert!(!output.contains("Another window"), "{output}");
    assert_eq!(grade(&sandbox, "data/swarmlab/lessons/spread-scale.rec").0, "open");
    assert_eq!(grade(&sandbox, "s1.rec"), ("passed".into(), 58));
    assert_eq!(recordings(&sandbox), ["s1.rec"]);
}

#[test]
#[ignore = "slow"]
fn the_terminal_ui_refuses_a_branch_in_the_setup() {
    let sandbox = classroom("hand-in-early-tui");
    sandbox.ok(LEARN, BEGIN);
    let before = sandbox.read("s1.rec");
    let terminal = screen(&sandbox, LEARN);
    terminal.wait_for_text("Ask for three");
    terminal.send("seek 1s\rfork\r");
    terminal.wait_for_text("cannot start before");
    assert_eq!(sandbox.read("s1.rec"), before);
}

#[test]
#[ignore = "slow"]
fn an_incident_has_one_file_and_never_suggests_a_fork_that_it_refuses() {
    let sandbox = Sandbox::empty("hand-in-incident");
    let line = "incident --student s1 --record s1.rec";
    let result = sandbox.run(line, "submit\nsubmit\nseek healthy\nfork\nkill w1\nwait 1s\n");
    assert!(result.stderr.contains("seek now") && !result.stderr.contains("`fork`"), "{}", result.stderr);
    assert_names_file(&result.stdout, "s1.rec", "0 of 100");
    sandbox.run(line, "docker node ls\n");
    assert_eq!(recordings(&sandbox), ["s1.rec"]);
}

#[test]
#[ignore = "slow"]
fn a_retake_replaces_the_file_only_with_a_result_that_is_as_good() {
    let sandbox = classroom("hand-in-retake");
    sandbox.ok(LEARN, &format!("{BEGIN}solution\n{FINISH}"));
    assert_names_file(&sandbox.ok(&format!("{LEARN} --anew"), BEGIN), "s1.rec", "7 of 12");
    assert_eq!(grade(&sandbox, "s1.rec").1, 7);
    let output = sandbox.ok("learn own-scale --student s1 --anew", &format!("{BEGIN}{FINISH}"));
    assert_names_file(&output, "s1.rec", "12 of 12");
    assert_passed(&sandbox, "s1.rec");
    assert_eq!(recordings(&sandbox), ["s1.rec"]);
}

#[test]
#[ignore = "slow"]
fn a_retake_that_begins_like_the_version_in_the_file_is_resumed() {
    for resume in [LEARN, "learn own-scale --student s1"] {
        let sandbox = passed("hand-in-same-start");
        sandbox.ok(&format!("{LEARN} --anew"), BEGIN);
        sandbox.ok(resume, &format!("echo resumed\n{FINISH}"));
        assert_passed(&sandbox, ENTRY);
        let recording = sandbox.read(ENTRY);
        let (before, _) = recording.split_once("echo resumed").unwrap();
        assert!(!before.contains("service scale"), "{resume}");
    }
}

#[test]
#[ignore = "slow"]
fn save_and_a_new_record_file_get_the_best_version() {
    let sandbox = passed("hand-in-save");
    let result =
        sandbox.run("learn own-scale --student s1 --record s1-new.rec", &format!("{BEGIN}save s1-saved.rec\n"));
    assert!(result.stderr.contains("s1-saved.rec: passed, 12 of 12"), "{}", result.stderr);
    assert_passed(&sandbox, "s1-saved.rec");
    assert_passed(&sandbox, "s1-new.rec");
}

#[test]
#[ignore = "slow"]
fn a_deleted_or_damaged_file_gets_the_best_result_again() {
    let sandbox = passed("hand-in-restored");
    let whole = sandbox.read("s1.rec");
    std::fs::remove_file(sandbox.0.join("s1.rec")).unwrap();
    assert_names_file(&sandbox.ok(LEARN, ""), "s1.rec", "12 of 12");
    assert_eq!(sandbox.read("s1.rec"), whole);
    for length in [0, 9, whole.len() / 2, whole.find("[[input]]").unwrap(), whole.rfind("scale web=3").unwrap()] {
        sandbox.write("s1.rec", &whole[..length]);
        assert_names_file(&sandbox.ok(LEARN, ""), "s1.rec", "12 of 12");
        assert_passed(&sandbox, "s1.rec");
    }
    assert_eq!(sandbox.read("s1.rec~"), whole[..9]);
}

#[test]
#[ignore = "slow"]
fn the_next_lesson_has_its_own_file_and_cannot_take_the_last_one() {
    let sandbox = Sandbox::empty("hand-in-next");
    let output = sandbox.ok(LESSON_5, &lesson_5());
    assert!(output.contains("s1-node-failure.rec"), "{output}");
    let pass = sandbox.read("s1.rec");
    for input in ["\nsave s1.rec\n", "echo resumed\n"] {
        sandbox.run("learn 6 --student s1 --record s1.rec", input);
    }
    assert_eq!(sandbox.run("learn 6 --export s1.rec", "").status, Some(2));
    assert_eq!(sandbox.read("s1.rec"), pass);
    assert_eq!(recordings(&sandbox), ["s1-node-failure.rec", "s1.rec"]);
    assert!(sandbox.read("s1-node-failure.rec").contains("echo resumed"));
}

#[test]
#[ignore = "slow"]
fn neither_another_student_nor_a_lab_takes_the_file_or_its_result() {
    let sandbox = passed("hand-in-others");
    let pass = sandbox.read("s1.rec");
    sandbox.run("learn own-scale --student s2 --record s1.rec", &format!("{BEGIN}save s1.rec\n"));
    assert_eq!(grade(&sandbox, "s2-own-scale.rec"), ("open".into(), 2));
    assert_eq!(sandbox.run("learn --student s2 --export s1.rec", "").status, Some(2));
    sandbox.run("shell --record s1.rec", "echo lab\nsave s1.rec\n");
    assert!(sandbox.read("s1-2.rec").contains("echo lab"));
    assert_eq!(sandbox.read("s1.rec"), pass);
}

#[test]
#[ignore = "slow"]
fn students_without_ids_are_told_apart_by_their_files() {
    let sandbox = classroom("hand-in-no-ids");
    sandbox.ok("learn own-scale --record a.rec", &format!("{BEGIN}{FINISH}"));
    sandbox.ok("learn own-scale --record b.rec", BEGIN);
    assert_eq!(sandbox.grades("b.rec")[0]["points"], 2);
    let pass = sandbox.read("a.rec");
    std::fs::remove_dir_all(sandbox.0.join("data")).unwrap();
    sandbox.ok("learn own-scale --record a.rec", &format!("{BEGIN}echo other\n{FINISH}"));
    assert_eq!(sandbox.read("a.rec"), pass);
    assert_eq!(sandbox.grades("a-own-scale.rec")[0]["points"], 12);
}

#[test]
#[ignore = "slow"]
fn progress_comes_from_the_attempts_and_from_the_progress_file() {
    let listed = |sandbox: &Sandbox| sandbox.ok("learn", "");
    let finished = passed("hand-in-progress");
    let done = listed(&finished);
    std::fs::remove_file(finished.0.join(ENTRY)).unwrap();
    assert_eq!(listed(&finished), done);

    let closed_early = classroom("hand-in-progress-early");
    closed_early.ok(LEARN, BEGIN);
    assert_ne!(listed(&closed_early), done);
    closed_early.ok(LEARN, "docker service scale web=3\n");
    assert_eq!(listed(&closed_early), done);
    std::fs::remove_file(closed_early.0.join("data/swarmlab/lessons/progress.toml")).unwrap();
    assert_eq!(listed(&closed_early), done);
}

#[test]
#[ignore = "slow"]
fn twenty_undone_changes_are_one_row_and_each_can_be_exported() {
    let sandbox = classroom("hand-in-folded");
    let changes: String = (0..20).map(|number| format!("touch file{number}\nundo\n")).collect();
    let result = sandbox.run(LEARN, &format!("{BEGIN}{changes}"));
    assert_eq!(result.stderr.lines().count(), 1, "{}", result.stderr);
    let list = sandbox.ok("learn --list", "");
    assert!(list.matches("own-scale").count() == 1 && list.contains("2-21"), "{list}");
    sandbox.ok("learn --attempt 21 --export first.rec", "");
    assert!(sandbox.read("first.rec").contains("typed = \"touch file0\""));
}

#[test]
#[ignore = "slow"]
fn a_damaged_entry_of_a_release_is_named_and_its_file_is_used() {
    let sandbox = Sandbox::empty("hand-in-damaged");
    for folder in ["data", "home"] {
        sandbox.copy_in(&root().join("tests/compat/f45fd38").join(folder), folder);
    }
    for name in ["spread-scale.rec~", "rollback.rec"] {
        let entry = format!("data/swarmlab/lessons/{name}");
        let whole = sandbox.read(&entry);
        // What is left of the second one still parses.
        let length = if name.ends_with('~') { 9_000 } else { whole.rfind("[[input]]").unwrap() };
        let cut = whole[..length].replace("@HOME@", &sandbox.0.join("home").display().to_string());
        sandbox.write(&entry, &cut);
    }
    let list = sandbox.run("learn --list", "");
    assert!(list.stdout.contains("58 of 58"), "{}", list.stdout);
    assert!(list.stderr.contains("spread-scale.rec~") && list.stderr.contains("rollback.rec"), "{}", list.stderr);
    assert!(sandbox.run("learn 5 --export e.rec", "").stderr.contains("spread-scale.rec~"));
    assert_eq!(sandbox.read("e.rec"), sandbox.read("home/s1.rec"));
    let output = sandbox.ok("learn 11", "echo resumed\n");
    assert!(output.contains("rollback.rec") && output.contains("Step 3 of"), "{output}");
    assert!(sandbox.read("home/s1-11.rec").contains("echo resumed"));
    assert_eq!(grade(&sandbox, "home/s1-11.rec").1, 22);
}

#[test]
#[ignore = "slow"]
fn every_kind_of_damage_to_an_entry_is_named() {
    let sandbox = passed("hand-in-kinds");
    let whole = sandbox.read(ENTRY);
    let still_parses = whole.as_bytes()[..whole.rfind("[[input]]").unwrap()].to_vec();
    let not_utf8 = [whole.as_bytes(), b"\xd0"].concat();
    for (content, has_summary) in [(still_parses, true), (not_utf8, true), (vec![0; 512], false), (Vec::new(), false)] {
        std::fs::write(sandbox.0.join(ENTRY), content).unwrap();
        let list = sandbox.run("learn --list", "");
        assert!(list.stderr.contains(ENTRY), "{}", list.stderr);
        assert_eq!(list.stdout.contains("12 of 12"), has_summary, "{}", list.stdout);
    }
    screen(&sandbox, "").wait_for_text("damaged");
}

#[test]
#[ignore = "slow"]
fn a_version_that_does_not_earn_its_listed_result_is_not_exported() {
    let sandbox = classroom("hand-in-edited");
    sandbox.ok("learn own-scale --student s1", BEGIN);
    sandbox.ok("learn own-scale --student s1 --anew", &format!("\nb\n2\n{FINISH}"));
    sandbox.edit(ENTRY, "scale web=3", "scale web=1");
    assert!(sandbox.run("learn --export s1.rec", "").stderr.contains(ENTRY));
    assert_eq!(grade(&sandbox, "s1.rec"), ("open".into(), 2));
}

#[test]
#[ignore = "slow"]
fn the_list_offers_a_file_only_while_it_earns_the_listed_result() {
    let sandbox = classroom("hand-in-listed");
    sandbox.ok(LEARN, BEGIN);
    let older = sandbox.read("s1.rec");
    sandbox.ok(LEARN, FINISH);
    let whole = sandbox.read("s1.rec");
    let is_offered = || sandbox.ok("learn --list", "").split_whitespace().any(|word| word == "s1.rec");
    assert!(is_offered());
    for content in [&older, &whole[..whole.len() / 2], ""] {
        sandbox.write("s1.rec", content);
        assert!(!is_offered());
    }
}

#[test]
#[ignore = "slow"]
fn the_list_shows_a_better_result_from_another_computer() {
    let sandbox = classroom("hand-in-here");
    sandbox.ok(LEARN, BEGIN);
    let elsewhere = passed("hand-in-elsewhere");
    sandbox.write("s1.rec", &elsewhere.read("s1.rec"));
    let list = sandbox.ok("learn --list", "");
    let (saved, in_file) = list.split_once("s1.rec").unwrap();
    assert!(saved.contains(" 2 of 12") && in_file.contains("12 of 12"), "{list}");
    sandbox.ok("learn --export s1-best.rec", "");
    assert_passed(&sandbox, "s1-best.rec");
}

#[test]
#[ignore = "slow"]
fn the_list_does_not_credit_an_edited_pass_or_that_of_another_student() {
    let sandbox = classroom("hand-in-uncredited");
    sandbox.ok(LEARN, BEGIN);
    let elsewhere = passed("hand-in-uncredited-elsewhere");
    elsewhere.edit("s1.rec", "scale web=3", "scale web=1");
    elsewhere.ok("learn own-scale --student s2 --record s2.rec", &format!("{BEGIN}{FINISH}"));
    assert_passed(&elsewhere, "s2.rec");
    for file in ["s1.rec", "s2.rec"] {
        sandbox.write("s1.rec", &elsewhere.read(file));
        let list = sandbox.ok("learn --list", "");
        assert!(list.contains(" 2 of 12") && !list.contains("12 of 12"), "{file}: {list}");
    }
}

#[test]
#[ignore = "slow"]
fn a_student_resumes_in_their_own_file_although_a_copy_lies_beside_it() {
    let sandbox = classroom("hand-in-copy");
    sandbox.ok(LEARN, BEGIN);
    sandbox.write("s1-own-scale.rec", &sandbox.read("s1.rec"));
    sandbox.ok("learn own-scale --record s1.rec", FINISH);
    assert_passed(&sandbox, "s1.rec");
}

#[test]
#[ignore = "slow"]
fn the_list_names_the_file_that_has_the_best_result() {
    let sandbox = Sandbox::empty("hand-in-two-files");
    let first_step: String = lesson_5().split_inclusive('\n').take(5).collect();
    sandbox.ok("learn 5 --plain --record a.rec", &lesson_5());
    sandbox.ok("learn 5 --plain --record b.rec --anew", &first_step);
    let list = sandbox.ok("learn --list", "");
    assert!(list.lines().any(|row| row.contains("58 of 58") && row.contains("a.rec")), "{list}");
}

#[test]
#[ignore = "slow"]
fn an_export_names_a_better_attempt_without_an_id() {
    let sandbox = Sandbox::empty("hand-in-without-id");
    let first_step: String = lesson_5().split_inclusive('\n').take(5).collect();
    sandbox.ok("learn 5 --plain", &lesson_5());
    sandbox.ok(LESSON_5, &first_step);
    let result = sandbox.run("learn 5 --export e.rec", "");
    let output = result.stdout + &result.stderr;
    assert!(output.contains("12 of 58") && output.contains("58 of 58"), "{output}");
}
