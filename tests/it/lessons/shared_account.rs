//! Nobody becomes a student by accident: an id is typed, passed, or read from a file that the user names.
#![cfg(target_os = "linux")]

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{root, sample};
use std::collections::BTreeSet;
use swarmlab::internals::engine::Seed;

const ID_QUESTION: &str = "practise:";
const SAVED_WORK_QUESTION: &str = "without an id:";
const TASK: &str = "List the nodes.";

fn account(name: &str, course: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("account-{name}"));
    sandbox.copy_in(&root().join("tests/cases/students").join(course), "lessons");
    sandbox
}

fn at_terminal(sandbox: &Sandbox, line: &str) -> Pty {
    Pty::spawn(true, &sandbox.0.join("data"), &sandbox.0, &Vec::from_iter(line.split_whitespace()))
}

/// The content of each recording with this id, in the data folder or to hand in.
fn work_of(sandbox: &Sandbox, student: &str) -> BTreeSet<String> {
    let folders = ["data/swarmlab/lessons", "class", "."].map(|folder| std::fs::read_dir(sandbox.0.join(folder)));
    let files = folders.into_iter().flatten().flatten().flatten();
    let texts = files.filter_map(|file| std::fs::read_to_string(file.path()).ok());
    texts.filter(|text| text.contains(&format!("lesson: student {student}"))).collect()
}

fn work_and_progress(sandbox: &Sandbox, student: &str) -> (BTreeSet<String>, String) {
    (work_of(sandbox, student), sandbox.ok(&format!("learn --student {student}"), ""))
}

/// Types a line in a lesson or an incident, and waits until it has run.
fn echo(terminal: &Pty, word: &str) {
    terminal.send(&format!("echo {word} $((40+2))\r"));
    terminal.wait_for_text(&format!("{word} 42"));
}

#[test]
fn a_new_file_never_takes_over_a_classmates_attempt() {
    for is_script in [false, true] {
        let sandbox = account(&format!("file-{is_script}"), "lessons");
        sandbox.ok("learn one --student s1 --record s1.rec", "\n");
        let before = work_of(&sandbox, "s1");
        if is_script {
            sandbox.ok("learn one --record s2.rec", "\necho second\n");
        } else {
            let terminal = at_terminal(&sandbox, "learn one --record s2.rec");
            terminal.answer_id("");
            terminal.wait_for_text("There is one node.");
            echo(&terminal, "second");
            assert!(!terminal.text().contains("s1"), "{}", terminal.text());
            terminal.exit_with("\x04");
        }
        assert_eq!(work_of(&sandbox, "s1"), before);
        sandbox.ok("learn one --student s1", "docker node ls\n\n");
        assert_eq!(sandbox.grades("s1.rec")[0]["state"], "passed");
        assert!(sandbox.read("s2.rec").contains("echo second") && !sandbox.read("s2.rec").contains("student s1"));
    }
}

#[test]
#[ignore = "slow"]
fn a_solution_that_the_next_user_reads_costs_a_classmate_nothing() {
    let sandbox = account("solution", "maintenance");
    sandbox.ok("learn maintenance --student s2", "\na\n2\ndocker node update --availability drain w1\nwait 30s\n");
    let terminal = at_terminal(&sandbox, "learn maintenance --plain --record class/s3.rec");
    terminal.answer_id("");
    terminal.wait_for_text("four replicas");
    drop(terminal);
    let drain = "\na\n2\ndocker node update --availability drain w1\nwait 30s\n\n";
    let assisted = sandbox.ok("learn maintenance --record class/s3.rec", &format!("{drain}hint\nsolution\nsolution\n"));
    assert!(assisted.contains("docker node promote w1 w2"), "{assisted}");

    sandbox.ok("learn maintenance --student s2", "\ndocker node promote w1 w2\nwait 1m\n\n");
    assert!(!sandbox.ok("learn --student s2 --list", "").contains("s3.rec"));
    sandbox.ok("learn maintenance --student s2 --export s2.rec", "");
    let grade = sandbox.grades("s2.rec").remove(0);
    assert_eq!((&grade["points"], &grade["unaided"]), (&22.into(), &1.into()), "{grade}");
}

#[test]
fn a_script_on_a_shared_account_opens_an_attempt_only_with_its_id() {
    let sandbox = account("script", "lessons");
    sandbox.ok("learn one --student s1 --record s1.rec", "\n");
    sandbox.ok("learn one --student s2", "\n");
    let before = [work_of(&sandbox, "s1"), work_of(&sandbox, "s2")];
    assert_eq!(sandbox.run("learn --attempt 1", "echo stray\n").status, Some(2));
    sandbox.ok("learn one", "\necho stray\n");
    assert_eq!([work_of(&sandbox, "s1"), work_of(&sandbox, "s2")], before);
    sandbox.ok("learn one --record s1.rec", "echo named\n");
    assert!(sandbox.read("s1.rec").contains("echo named"));
}

#[test]
fn a_script_resumes_the_only_unfinished_attempt() {
    let sandbox = account("only", "lessons");
    sandbox.ok("learn one --student s1", "\ndocker node ls\n\n");
    sandbox.ok("learn one --student s2 --record s2.rec", "\n");
    let finished = work_of(&sandbox, "s1");
    sandbox.ok("learn one", "docker node ls\n\n");
    assert_eq!(sandbox.grades("s2.rec")[0]["state"], "passed");
    assert_eq!(work_of(&sandbox, "s1"), finished);
}

#[test]
fn a_mistyped_id_is_told_where_the_work_is() {
    let sandbox = account("typo", "lessons");
    for student in ["alice", "bob", "carol", "dave", "ivanova"] {
        sandbox.ok(&format!("learn one --student {student}"), "\n");
    }
    for command in ["learn one", "learn", "learn --list", "learn --export a.rec", "incident --list"] {
        let output = sandbox.run(&format!("{command} --student Ivanvoa"), "");
        assert!((output.stdout + &output.stderr).contains("ivanova"), "{command}");
    }
    assert!(!sandbox.ok("learn two --student bob", "").contains("alice"));
}

#[test]
#[ignore = "slow"]
fn the_start_menu_shows_a_students_work_once_the_id_is_typed() {
    let sandbox = account("menu", "lessons");
    sandbox.ok("learn one --student s1", "\ndocker node ls\n\n");
    let terminal = at_terminal(&sandbox, "");
    terminal.wait_for_text("lesson 1, One");
    terminal.send("/attempts\r");
    terminal.wait_for_text(SAVED_WORK_QUESTION);
    terminal.send("S1\r");
    terminal.wait_for_text("Student: S1");
    terminal.send("/attempts");
    terminal.wait_for_text("Work of s1");
    assert!(!terminal.text().contains("10 of 10"), "{}", terminal.text());
    terminal.send("\r");
    terminal.wait_for_main_screen();
    terminal.send("s1\r");
    terminal.wait_for_text("lesson 2, Two");
    terminal.send("\r");
    terminal.wait_for_text("s1: ");
}

/// Each way to start, with the texts at which its user presses Enter, and then the one at which they close the window.
const ROUTES: [(&str, &[&str]); 10] = [
    ("learn one", &[ID_QUESTION, TASK, TASK]),
    ("learn two --plain", &[ID_QUESTION, TASK, TASK]),
    ("learn one --record class/new.rec", &[ID_QUESTION, TASK, TASK]),
    ("learn one --anew --plain", &[ID_QUESTION, TASK, TASK]),
    ("learn", &[ID_QUESTION, "only with that id", TASK, TASK]),
    ("", &["Lessons", SAVED_WORK_QUESTION, "Lessons"]),
    ("incident", &[ID_QUESTION, "Incident", "Incident"]),
    ("learn --list", &[SAVED_WORK_QUESTION, "only with that id"]),
    ("learn quiz --attempt 1", &[SAVED_WORK_QUESTION, "no attempt 1"]),
    ("learn quiz --export out.rec", &[SAVED_WORK_QUESTION, "no such saved"]),
];

fn press_only_enter(sandbox: &Sandbox, line: &str, texts: &[&str]) {
    let terminal = at_terminal(sandbox, line);
    let (last, earlier) = texts.split_last().unwrap();
    for text in earlier {
        terminal.wait_for_text(text);
        terminal.send("\r");
    }
    terminal.wait_for_text(last);
    // A lesson has handled the keys once it runs this line, which would also show in a classmate's attempt.
    if earlier.contains(last) && !line.is_empty() {
        echo(&terminal, "stray");
    }
    assert!(!terminal.text().contains("by-s"), "{}", terminal.text());
}

#[test]
#[ignore = "slow"]
fn of_three_students_the_one_who_only_presses_enter_changes_nothing_of_the_others() {
    for seed in sample([1, 2, 3, 4], 4) {
        let sandbox = account(&format!("turns-{seed}"), "lessons");
        let mut random = Seed(seed).stream("students", &0);
        let first_route = random.below(ROUTES.len() as u64) as usize;
        let mut typed = Vec::new();
        sandbox.ok("learn quiz --student s1 --record class/s1.rec", "\ndocker node ls\n\n");
        sandbox.ok("learn quiz --student s2", "\n");
        for turn in 0..ROUTES.len() {
            let student = ["s1", "s2"][random.below(2) as usize];
            let lesson = ["one", "two"][random.below(2) as usize];
            let word = format!("by-{student}-{turn}");
            let terminal = at_terminal(&sandbox, &format!("learn {lesson}"));
            terminal.answer_id(student);
            terminal.wait_for_text(&format!("{student}: "));
            echo(&terminal, &word);
            terminal.exit_with("\x04");
            typed.push((student, word));

            let before = ["s1", "s2"].map(|id| work_and_progress(&sandbox, id));
            let (line, texts) = ROUTES[(first_route + turn) % ROUTES.len()];
            press_only_enter(&sandbox, line, texts);
            sandbox.ok(&format!("learn {lesson}"), "\n\n");
            assert!(["s1", "s2"].map(|id| work_and_progress(&sandbox, id)) == before, "seed {seed}: {line}");
        }
        for (student, word) in typed {
            for owner in ["s1", "s2"] {
                let has_it = work_of(&sandbox, owner).iter().any(|text| text.contains(&word));
                assert_eq!(has_it, owner == student, "{word}");
            }
        }
    }
}
