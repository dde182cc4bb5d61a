//! A student's finished work cannot be lost: resuming by any route, second windows, branches, closed windows and full disks.
#![cfg(target_os = "linux")]
#![allow(clippy::disallowed_methods, reason = "a window is closed once its file has been written")]

mod handing_in;
mod retakes;

use crate::support::sandbox::Sandbox;
use crate::support::terminal::Pty;
use crate::support::{ProcessOutput, root, sample};
use std::io::Write;
use std::process::{Child, Command, Stdio};

const LEARN: &str = "learn own-scale --student s1 --record s1.rec";
const BEGIN: &str = "\na\n2\n";
const FINISH: &str = "docker service scale web=3\n\n";

/// A sandbox with a course of one lesson, which is worth 12 points.
fn classroom(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/compat/d94f01a/custom/lessons"), "lessons");
    sandbox
}

fn grade(sandbox: &Sandbox, file: &str) -> (String, u64) {
    let grade = &sandbox.grades(&format!("{file} --personal"))[0];
    (grade["state"].as_str().unwrap().to_owned(), grade["points"].as_u64().unwrap())
}

fn assert_passed(sandbox: &Sandbox, file: &str) {
    assert_eq!(grade(sandbox, file), ("passed".into(), 12), "{file}");
}

fn last_line(text: &str) -> &str {
    text.trim_end().lines().last().unwrap_or_default()
}

/// A shell script in which `$0` is the program.
fn script(sandbox: &Sandbox, text: &str) -> Command {
    let mut shell = Command::new("sh");
    shell.args(["-c", text, env!("CARGO_BIN_EXE_swarmlab")]).current_dir(&sandbox.0);
    shell.env("HOME", &sandbox.0).env("XDG_DATA_HOME", sandbox.0.join("data")).env("SWARMLAB_LANG", "en");
    shell
}

/// Starts the lesson in line mode, and leaves it open after `input`, whose last line is saved with `text` in it.
fn open_window(sandbox: &Sandbox, input: &str, text: &str) -> Child {
    let mut command = script(sandbox, &format!("exec \"$0\" {LEARN}"));
    let window = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    window.stdin.as_ref().unwrap().write_all(input.as_bytes()).unwrap();
    wait_for_file(sandbox, "data/swarmlab/lessons/own-scale.rec", text);
    window
}

fn wait_for_file(sandbox: &Sandbox, file: &str, text: &str) {
    let is_there = |_| {
        std::thread::sleep(std::time::Duration::from_millis(10));
        std::fs::read_to_string(sandbox.0.join(file)).is_ok_and(|content| content.contains(text))
    };
    assert!((0..12_000).any(is_there), "{file} never had {text}");
}

/// The terminal UI, with the data folder of [`Sandbox::run`].
fn screen(sandbox: &Sandbox, line: &str) -> Pty {
    Pty::start_in(&sandbox.0.join("data"), &sandbox.0, &line.split_whitespace().collect::<Vec<_>>())
}

#[test]
#[ignore = "slow"]
fn an_assignment_resumed_without_its_options_is_graded_as_finished() {
    let sandbox = Sandbox::empty("attempt-two-days");
    let day = |name: &str| std::fs::read_to_string(root().join("tests/cases/attempts").join(name)).unwrap();
    sandbox.run("learn 9 --plain --student s5 --record s5.rec", &day("lesson9-day1.txt"));
    let output = sandbox.ok("learn 9 --plain", &day("lesson9-day2.txt"));
    assert!(last_line(&output).ends_with("s5.rec"), "{output}");
    assert_eq!(grade(&sandbox, "s5.rec"), ("passed".into(), 76));
}

#[test]
#[ignore = "slow"]
fn the_start_menu_resumes_an_attempt_and_its_last_screen_names_the_file() {
    for (name, keys) in sample([("first", "\r"), ("saved", "/attempts s1\r"), ("file", "/recordings s1\r")], 2) {
        let sandbox = classroom(&format!("attempt-menu-{name}"));
        sandbox.ok(LEARN, BEGIN);
        let terminal = screen(&sandbox, "");
        terminal.wait_for_text("Start the course");
        // A file has the id.
        if name != "file" {
            terminal.send("\r");
            terminal.wait_for_text("without an id:");
            terminal.send("s1\r");
            terminal.wait_for_text("Continue the course: lesson 1, More replicas");
        }
        terminal.send(keys);
        terminal.wait_for_text("Ask for three");
        terminal.send("docker service scale web=3\r");
        terminal.wait_for_text("Three run");
        terminal.wait_for_text("converged");
        terminal.send("\r\r\r");
        terminal.wait_for_text("hand in is s1.rec");
        assert_eq!(terminal.exit_with("\x04"), 0);
        assert_passed(&sandbox, "s1.rec");
    }
}

#[test]
fn the_start_menu_offers_lesson_1_to_a_newcomer() {
    let sandbox = Sandbox::empty("attempt-newcomer");
    let terminal = screen(&sandbox, "");
    terminal.wait_for_text("Lessons");
    terminal.send("\t\t\r");
    terminal.answer_id("");
    terminal.wait_for_text("1. Container orchestration");
}

#[test]
#[ignore = "slow"]
fn a_lesson_finished_without_a_file_gets_one_afterwards() {
    let sandbox = classroom("attempt-late-file");
    let output = sandbox.ok("learn own-scale --student s1", &format!("{BEGIN}{FINISH}"));
    let (_, export) = last_line(&output).trim_end_matches("`.").split_once("`swarmlab ").unwrap();
    sandbox.ok(LEARN, "");
    assert_passed(&sandbox, "s1.rec");

    sandbox.ok("learn own-scale --student s1 --anew", BEGIN);
    sandbox.ok(export, "");
    assert_passed(&sandbox, "s1-own-scale.rec");
    sandbox.ok("learn --attempt 1 --export s1-latest.rec", "");
    assert_eq!(grade(&sandbox, "s1-latest.rec"), ("open".into(), 2));
    assert_eq!(sandbox.run("learn --attempt 1 --export s1.rec", "").status, Some(2), "it holds a better result");
    assert_passed(&sandbox, "s1.rec");
}

#[test]
#[ignore = "slow"]
fn exporting_refuses_to_guess_or_to_overwrite() {
    let sandbox = classroom("attempt-export-errors");
    assert_eq!(sandbox.run("learn own-scale --export a.rec", "").status, Some(2));
    sandbox.ok("learn own-scale --student s1", BEGIN);
    sandbox.ok("learn own-scale --student s2", BEGIN);
    sandbox.write("notes.txt", "mine");
    for options in ["--export a.rec", "--attempt 3", "--attempt 1 --export notes.txt", "--attempt 1 --export a.toml"] {
        assert_eq!(sandbox.run(&format!("learn own-scale {options}"), "").status, Some(2), "{options}");
    }
    assert!(!sandbox.0.join("a.rec").exists() && sandbox.read("notes.txt") == "mine");
    sandbox.ok("learn own-scale --student s1 --export a.rec", "");
    assert_eq!(sandbox.grades("a.rec --personal")[0]["student"], "s1");
}

#[test]
#[ignore = "slow"]
fn a_forgotten_window_does_not_replace_a_finished_attempt() {
    for (name, last_input, versions) in [("leaves", "", 1), ("types", "echo forgotten\n", 2)] {
        let sandbox = classroom(&format!("attempt-window-{name}"));
        let window = open_window(&sandbox, BEGIN, "answer how-many");
        sandbox.ok(LEARN, FINISH);
        window.stdin.as_ref().unwrap().write_all(last_input.as_bytes()).unwrap();
        assert!(window.wait_with_output().unwrap().status.success());
        assert_passed(&sandbox, "s1.rec");
        assert_passed(&sandbox, "data/swarmlab/lessons/own-scale.rec");
        assert_eq!(sandbox.ok("learn --list", "").matches("own-scale  s1").count(), 1);
        let exists = |number: &usize| {
            sandbox.run(&format!("learn --attempt {number} --export {number}.rec"), "").status == Some(0)
        };
        assert_eq!((1..=3).filter(exists).count(), versions);
    }
}

#[test]
#[ignore = "slow"]
fn a_branch_keeps_the_finished_attempt_and_both_can_be_opened() {
    let sandbox = classroom("attempt-branch");
    let result = sandbox.run(LEARN, &format!("{BEGIN}{FINISH}undo\nundo\nundo\nwhich=branch\nsave s1.rec\n"));
    assert!(result.stderr.contains("12 of 12"), "{}", result.stderr);
    assert_passed(&sandbox, "s1.rec");
    assert!(sandbox.ok(LEARN, "echo is-$which\n").contains("is-branch"));
    assert_passed(&sandbox, "s1.rec");
    let list = sandbox.ok("learn own-scale --list", "");
    let finished = list.lines().rfind(|row| row.contains("passed")).unwrap().split(' ').next().unwrap();
    assert!(sandbox.ok(&format!("learn own-scale --attempt {finished}"), "").contains("is complete"));
}

#[test]
#[ignore = "slow"]
fn a_new_lab_and_an_undo_keep_the_earlier_labs() {
    let sandbox = Sandbox::empty("attempt-labs");
    sandbox.ok("--plain", "echo first > a\n");
    sandbox.ok("--plain", "echo second > a\nundo\necho third > a\n");
    let list = sandbox.ok("play --list", "");
    let content = |row: &str| sandbox.ok(&format!("play {} --plain", row.split("  ").next().unwrap()), "cat a\n");
    assert!(list.lines().next().unwrap().contains("last.rec  "), "{list}");
    // Typing in a lab makes it the last one, which renames the others.
    for (index, row) in list.lines().enumerate() {
        sandbox.write(&format!("{index}.rec"), &sandbox.read(row.split("  ").next().unwrap()));
    }
    let contents: Vec<String> = (0..list.lines().count()).map(|index| content(&format!("{index}.rec"))).collect();
    assert_eq!(contents, ["third\n", "second\n", "first\n"]);
}

#[test]
#[ignore = "slow"]
fn looking_at_a_students_file_changes_neither_it_nor_the_progress() {
    let (student, instructor) = (classroom("attempt-student"), classroom("attempt-instructor"));
    student.ok(LEARN, BEGIN);
    instructor.write("s1.rec", &student.read("s1.rec"));
    let terminal = screen(&instructor, "play s1.rec");
    terminal.wait_for_text("Ask for three");
    terminal.send("echo $((1234 * 2))\r");
    terminal.wait_for_text("2468");
    assert_eq!(terminal.exit_with("\x04"), 0);
    assert_eq!(instructor.read("s1.rec"), student.read("s1.rec"));
    assert!(!instructor.0.join("data/swarmlab/lessons/progress.toml").exists());
}

#[test]
#[ignore = "slow"]
fn a_lesson_closed_during_a_command_reopens_at_its_prompt() {
    let stuck = "docker service create --name stuck --constraint node.role==none nginx:1.25";
    let lines = [("create", stuck), ("wait", "wait 20m"), ("editor", "nano a.yml"), ("shell", "docker run -it alpine")];
    for (name, line) in sample(lines, 2) {
        let sandbox = classroom(&format!("attempt-closed-{name}"));
        sandbox.ok(LEARN, BEGIN);
        let terminal = screen(&sandbox, LEARN);
        terminal.wait_for_text("Ask for three");
        terminal.send(&format!("{line}\r"));
        wait_for_file(&sandbox, "data/swarmlab/lessons/own-scale.rec", line);
        terminal.send_signal("KILL");
        drop(terminal);

        let terminal = screen(&sandbox, LEARN);
        terminal.wait_for_text(&format!("`{}", &line[..8]));
        drop(terminal);
        let output = sandbox.ok(LEARN, &format!("echo $((1234 * 2))\n{FINISH}"));
        assert!(output.contains(&format!("`{}", &line[..8])) && output.contains("2468"), "{output}");
        assert_passed(&sandbox, "s1.rec");
    }
}

#[test]
#[ignore = "slow"]
fn a_full_disk_never_ends_with_saved() {
    let sandbox = classroom("attempt-full");
    for (line, input) in [("learn own-scale", BEGIN), ("incident --seed 1", "docker node ls\n")] {
        let text = format!("trap '' XFSZ; ulimit -f 0; printf '{input}' | \"$0\" {line} 2>&1");
        let result = ProcessOutput::from(script(&sandbox, &text).output().unwrap());
        assert!(last_line(&result.stdout).starts_with("Not saved"), "{}", result.stdout);
    }
}

#[test]
#[ignore = "slow"]
fn a_file_that_could_not_be_written_is_not_offered_and_catches_up_later() {
    let sandbox = classroom("attempt-lost-folder");
    sandbox.ok("learn own-scale --student s1 --record usb/s1.rec", BEGIN);
    std::fs::rename(sandbox.0.join("usb"), sandbox.0.join("away")).unwrap();
    let result = sandbox.run("learn own-scale", FINISH);
    assert_eq!(result.status, Some(2));
    assert!(last_line(&result.stdout).starts_with("Do not hand in usb/s1.rec"), "{}", result.stdout);
    std::fs::rename(sandbox.0.join("away"), sandbox.0.join("usb")).unwrap();
    sandbox.ok("learn own-scale", "");
    assert_passed(&sandbox, "usb/s1.rec");
}

#[test]
#[ignore = "slow"]
fn the_warning_stays_in_the_editor_until_saving_works_again() {
    let sandbox = Sandbox::empty("attempt-warning");
    // A folder in place of the file makes every write fail.
    sandbox.write("data/swarmlab/last.rec/in-the-way", "");
    let terminal = screen(&sandbox, "");
    terminal.wait_for_text("Lessons");
    terminal.send("/workers\r");
    terminal.wait_for_text("m3");
    terminal.send("nano x.txt\r");
    terminal.wait_for_text("/x.txt");
    terminal.send("typed\x13");
    terminal.wait_for_text("but the lab is not saved");
    assert!(terminal.text().contains("not saved automatically") && !terminal.text().contains("Saved x.txt"));
    std::fs::remove_dir_all(sandbox.0.join("data/swarmlab/last.rec")).unwrap();
    terminal.wait_for_text("Saved x.txt");
    assert!(!terminal.text().contains("not saved automatically"));
    assert!(sandbox.read("data/swarmlab/last.rec").contains("\"typed"));
}

#[test]
#[ignore = "slow"]
fn a_full_or_closed_standard_output_is_neither_a_panic_nor_a_success() {
    let sandbox = classroom("attempt-stdout");
    sandbox.ok(LEARN, &format!("{BEGIN}{FINISH}"));
    sandbox.ok("--plain", "echo a\n");
    sandbox.write("t.toml", "format = 1\nname = \"t\"\nduration = \"1s\"\n[cluster]\nmanagers = 1\nworkers = 0\n");
    sandbox.write("stack.yml", "services:\n  web:\n    image: nginx\n");
    sandbox.ok("sweep t.toml --seeds 1..1 --shard 1/1 --json shard.json", "");
    let lines = [
        "--help",
        "--version",
        "run --help",
        "completions bash",
        "man",
        "docs",
        "new --list",
        "run t.toml",
        "run t.toml --json -",
        "sweep t.toml --seeds 1..1",
        "merge shard.json",
        "check t.toml",
        "why t.toml",
        "shot t.toml",
        "drill stack.yml --managers 1 --workers 0 --only update --seeds 1..1",
        "shell -c hosts",
        "shell -c 'printf unfinished'",
        "play --list",
        "learn",
        "learn --list",
        "learn own-scale",
        "incident --list",
        "grade s1.rec",
    ];
    for line in lines {
        let run = |stdout: Stdio| {
            let mut command = script(&sandbox, &format!("exec \"$0\" {line}"));
            ProcessOutput::from(command.stdin(Stdio::null()).stdout(stdout).output().unwrap())
        };
        let full = run(std::fs::File::create("/dev/full").unwrap().into());
        assert_eq!((full.status, full.stderr.matches("cannot write").count()), (Some(2), 1), "{line}: {}", full.stderr);
        let closed = run(std::io::pipe().unwrap().1.into());
        // A drill may have findings.
        assert!(matches!(closed.status, Some(0 | 1)), "{line}: {}", closed.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn only_a_students_own_finished_attempt_is_mentioned() {
    let sandbox = classroom("attempts-others");
    sandbox.run("learn own-scale --student ann", &format!("{BEGIN}{FINISH}"));
    sandbox.run("learn own-scale --student s1", BEGIN);
    let notice = "finished this before";
    for options in ["--student s1", "--record other.rec"] {
        let screen = sandbox.run(&format!("learn own-scale {options}"), "").stdout;
        assert!(!screen.contains(notice), "{screen}");
    }
    assert!(sandbox.run("learn own-scale --student ann --anew", "").stdout.contains(notice));
}
