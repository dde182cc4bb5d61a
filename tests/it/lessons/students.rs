//! Students share an account and a class. An attempt, its answers and its grade belong to one of them.

use crate::support::root;
use crate::support::sandbox::Sandbox;
#[cfg(unix)]
use crate::support::terminal::Pty;
use serde_json::Value;

const LOOK: &str = "\ndocker node ls\n\n";
/// In a script, an option has the letter of its place in the lesson's file.
const WRONG: &str = "a\n2\n";
const RIGHT: &str = "b\n2\n";
const CREATE: &str = "docker service create -q --name web nginx:1.25\n\n";

fn course(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(&format!("students-{name}"));
    sandbox.copy_in(&root().join("tests/cases/students/lessons"), "lessons");
    sandbox
}

fn grade(sandbox: &Sandbox, file: &str) -> Value {
    sandbox.grades(file).remove(0)
}

fn remarks(grade: &Value) -> String {
    grade["remarks"].to_string()
}

#[test]
fn a_classmates_file_earns_nothing() {
    let sandbox = course("copy");
    sandbox.ok("learn one --student s1 --record class/s1.rec", LOOK);
    sandbox.write("class/s2.rec", &sandbox.read("class/s1.rec"));
    sandbox.ok("learn one --student s3-laptop --record class/s3.rec", LOOK);
    sandbox.ok("learn one --record class/s4.rec", LOOK);
    sandbox.write("roster.csv", "Username,Grade,Maximum grade\ns1,,100\ns2,,100\ns3,,100\ns4,,100\nTotal,,400\n");
    let grades = sandbox.grades("class --roster roster.csv --gradebook upload.csv");
    let states =
        Vec::from_iter(grades.iter().map(|it| (it["student"].as_str().unwrap(), it["state"].as_str().unwrap())));
    assert_eq!(states, [("s1", "passed"), ("s2", "refused"), ("s3", "passed"), ("s4", "passed")]);
    let warnings = sandbox.run("grade class --roster roster.csv", "").stderr;
    assert!(warnings.contains("s4.rec") && !warnings.contains("s1.rec"), "{warnings}");
    let upload = sandbox.read("upload.csv");
    assert!(upload.contains("\ns1,100") && !upload.contains("\ns2,100") && upload.contains("\nTotal,,400"), "{upload}");
}

#[test]
#[ignore = "slow"]
fn if_most_files_have_ids_on_the_roster_another_earns_no_grade() {
    let sandbox = course("most");
    sandbox.write("roster.csv", "Username,Grade\ns1,\ns2,\ns3,\ns4,\ns5,\n");
    let upload = || {
        let output = sandbox.run("grade class --roster roster.csv --gradebook upload.csv", "");
        (sandbox.read("upload.csv").replace("Username,Grade\n", "").replace('\n', " "), output.stderr)
    };
    sandbox.ok("learn one --record class/s2.rec", LOOK);
    sandbox.ok("learn one --student zz --record class/s3.rec", LOOK);
    for student in ["s1", "s4"] {
        sandbox.ok(&format!("learn one --student {student} --record class/{student}.rec"), LOOK);
    }
    assert_eq!(upload().0, "s1,10 s2,10 s3,10 s4,10 s5, ", "half of the files are not most");

    sandbox.ok("learn one --student s5-laptop --record class/s5.rec", LOOK);
    let (cells, messages) = upload();
    assert_eq!(cells, "s1,10 s2, s3, s4,10 s5,10 ");
    for student in ["s2", "s3"] {
        let note = messages.lines().find(|line| line.starts_with(&format!("upload.csv: {student}: ")));
        assert!(note.is_some_and(|note| note.contains("10 of 10")), "{messages}");
    }
    assert!(sandbox.grades("class --roster roster.csv").iter().all(|grade| grade["points"] == 10));

    sandbox.ok("learn one --student s2 --record class/s2-own.rec", "\n");
    assert_eq!(upload().0, "s1,10 s2,0 s3, s4,10 s5,10 ", "a better file without the id does not count");
}

#[test]
fn a_file_with_the_suggested_name_is_graded_under_its_id() {
    let sandbox = course("named");
    for (student, file) in [("s1", "s1-one.rec"), ("s2@example.org", "s2_example.org-one.rec")] {
        sandbox.ok(&format!("learn one --student {student} --record {file}"), LOOK);
        assert_eq!(grade(&sandbox, file)["student"], student);
    }
}

#[test]
fn a_roster_is_read_in_the_code_page_that_makes_its_header_known() {
    let sandbox = course("code-page");
    sandbox.ok("learn one --student s1 --record class/s1.rec", LOOK);
    for encoding in [encoding_rs::WINDOWS_1251, encoding_rs::IBM866, encoding_rs::KOI8_R] {
        for roster in ["ФИО\ns1\n", "ФИО,Grade\ns1,\n", "Имя;id\nAnn;s1\n"] {
            std::fs::write(sandbox.0.join("roster.csv"), encoding.encode(roster).0).unwrap();
            let grades = sandbox.grades("class --roster roster.csv");
            assert_eq!(Vec::from_iter(grades.iter().map(|it| &it["student"])), ["s1"], "{encoding:?}: {roster}");
        }
    }
}

#[test]
fn a_student_without_an_id_never_exports_a_classmates_attempt() {
    let sandbox = course("export");
    sandbox.ok("learn one --student s1", LOOK);
    let screen = sandbox.ok("learn one --anew", LOOK);
    assert_eq!(sandbox.run("learn one --export mine.rec", "").status, Some(2));
    let suggested = screen.split('`').find(|part| part.contains("--export")).expect("a command to export");
    sandbox.ok(suggested.trim_start_matches("swarmlab "), "");
    assert!(!sandbox.read(suggested.rsplit(' ').next().unwrap()).contains("student s1"));
}

#[test]
fn the_command_that_completes_a_step_is_counted() {
    let sandbox = course("count");
    sandbox.ok("learn quiz --student s1 --record s1.rec", &format!("{LOOK}{RIGHT}{CREATE}"));
    assert_eq!(grade(&sandbox, "s1.rec")["steps"][1]["commands"], 1);
}

#[test]
fn an_attempt_under_earlier_rules_is_named_as_one() {
    let sandbox = Sandbox::empty("students-rules");
    sandbox.copy_in(&root().join("tests/attempts/34df059/lessons"), "lessons");
    let typed = "\nregistry slow=40s; docker pull -q nginx && docker service create -d --name goal nginx\nwait 1m\n";
    sandbox.ok("learn any-means --plain --student s1 --record a.rec", typed);
    assert!(!remarks(&grade(&sandbox, "a.rec")).contains("1.11"));
    let edit = |line: &str| match line.split(' ').next() {
        Some("model") => "model = \"1.11\"\n".into(),
        Some("fingerprint") => "fingerprint = \"0000000000000000\"\n".into(),
        _ => format!("{line}\n"),
    };
    sandbox.write("b.rec", &sandbox.read("a.rec").lines().map(edit).collect::<String>());
    sandbox.ok("play --plain b.rec", "save s1.rec\n");
    assert!(remarks(&grade(&sandbox, "s1.rec")).contains("1.11"));
}

#[test]
fn the_rule_that_failed_an_attempt_is_on_its_page() {
    let sandbox = course("rule");
    sandbox.run(
        "learn quiz --student s1 --record s1.rec",
        &format!("{LOOK}{RIGHT}docker service create -d --name db redis\n"),
    );
    let grade = grade(&sandbox, "s1.rec --report pages");
    assert_eq!(grade["points"], 12);
    assert!(remarks(&grade).contains("in services") && remarks(&grade).contains("There is a database."), "{grade}");
    let pages = std::fs::read_dir(sandbox.0.join("pages")).unwrap().flatten();
    assert!(pages.filter_map(|page| std::fs::read_to_string(page.path()).ok()).any(|it| it.contains("in services")));
}

#[test]
fn only_a_right_first_answer_earns_the_points_of_a_graded_prediction() {
    let detours = ["", "again\n", "back\ndocker node ls\n\nANSWER", "undo\nback\nback\ndocker node ls\n\nANSWER"];
    let sandbox = course("first");
    for (index, detour) in detours.iter().enumerate() {
        for (first, second, points) in [(RIGHT, WRONG, 22), (WRONG, RIGHT, 20)] {
            let student = format!("s{index}-{points}");
            let typed = format!("{LOOK}{first}{}{CREATE}", detour.replace("ANSWER", second));
            let screen =
                sandbox.ok(&format!("learn quiz --student {student}"), &format!("{typed}save {student}-first.rec\n"));
            assert!(screen.contains(&format!("{points} of 22")), "{screen}");
            assert_eq!(grade(&sandbox, &format!("{student}-first.rec"))["points"], points, "{student}");

            let retake = format!("learn quiz --student {student} --anew --record {student}.rec");
            sandbox.ok(&retake, &format!("{LOOK}{second}{CREATE}"));
            assert_eq!(grade(&sandbox, &format!("{student}.rec"))["points"], points, "{student}");
            let best = format!("learn quiz --student {student} --attempt 1 --export {student}-retake.rec");
            sandbox.ok(&best, "");
            let retaken = grade(&sandbox, &format!("{student}-retake.rec"));
            assert_eq!(retaken["points"], points, "{student}");
            assert_eq!(retaken["steps"][1]["predictions"][0]["right"], first == RIGHT, "{retaken}");
        }
    }
}

#[test]
fn any_answer_earns_the_points_of_another_prediction() {
    let sandbox = course("ungraded");
    sandbox.edit("lessons/03-quiz/lesson.toml", "graded = true\n", "");
    sandbox.ok("learn quiz --student s1 --record s1.rec", &format!("{LOOK}{WRONG}{CREATE}"));
    assert_eq!(grade(&sandbox, "s1.rec")["points"], 22);
}

#[test]
fn an_attempt_that_is_lost_ends_with_status_2() {
    let sandbox = course("lost");
    sandbox.write("data", "not a folder");
    for (command, typed, status) in [
        ("learn one", LOOK, 2),
        ("learn one --student s1", LOOK, 2),
        ("learn one", "", 0),
        ("learn one --record s.rec", LOOK, 0),
        ("learn one", "\ndocker node ls\n\nsave by-hand.rec\nexit\n", 0),
        ("learn one", "\nsave early.rec\ndocker service create -d nginx\n", 2),
        ("incident --seed 1", "docker service create -d nginx\n", 2),
        ("play --plain s.rec", "docker service create -d nginx\n", 0),
    ] {
        let output = sandbox.run(command, typed);
        assert_eq!(output.status, Some(status), "{command} {typed:?}\n{}{}", output.stdout, output.stderr);
    }
}

#[test]
fn the_course_list_shows_one_students_progress() {
    let sandbox = course("list");
    sandbox.ok("learn one --student s1", LOOK);
    sandbox.ok("learn two --student s2", LOOK);
    sandbox.ok("learn quiz --seed 5", LOOK);
    let begun = |student: &str| {
        let list = sandbox.ok(&format!("learn --student {student}"), "");
        let rows = list.lines().filter(|line| line.starts_with("  ") && !line.starts_with("   "));
        let rows = rows.map(|row| Vec::from_iter(row.split_whitespace())).filter(|row| row[0].parse::<u8>().is_ok());
        Vec::from_iter(rows.filter(|row| row.len() > 2).map(|row| row[1].to_owned()))
    };
    assert_eq!([begun("s1"), begun("s2"), begun("s3")], [vec!["One"], vec!["Two"], vec![]]);
}

#[cfg(unix)]
fn at_terminal(sandbox: &Sandbox, line: &str) -> Pty {
    Pty::spawn(true, &sandbox.0.join("data"), &sandbox.0, &Vec::from_iter(line.split(' ')))
}

#[test]
#[cfg(unix)]
fn the_next_student_at_a_terminal_is_asked_and_gets_nothing_of_the_last() {
    for mode in ["", " --plain"] {
        let sandbox = course(&format!("turns{}", mode.trim()));
        let turn = |line: &str, answer: Option<&str>, word: &str, recalled: &str| {
            let pty = at_terminal(&sandbox, &format!("{line}{mode}"));
            if let Some(id) = answer {
                pty.answer_id(id);
            }
            pty.wait_for_text("There is one node.");
            // The shell computes the sum, so that only its output has it.
            pty.send(&format!("\x1b[A\x05; echo {word} $((40+2))\r"));
            pty.send(&format!("\x15echo {word} $((40+3))\r"));
            pty.wait_for_text(&format!("{word} 43"));
            let screen = pty.text();
            let student = if ["first", "fourth"].contains(&word) { "s1: " } else { "s2: " };
            assert!(!mode.is_empty() || screen.contains(student), "{screen}");
            for other in ["first", "second"].iter().filter(|other| **other != word) {
                assert_eq!(screen.contains(other), *other == recalled, "{screen}");
            }
            if !mode.is_empty() {
                // Between two prompts, the terminal itself would take Ctrl-D.
                pty.wait_for_text(&format!("{word} 43\nm1 "));
            }
            pty.send("\x04");
            pty.wait_for_clean_exit();
        };
        turn("learn one --student s1", None, "first", "");
        turn("learn one --record s2.rec", Some("s2"), "second", "");
        turn("learn two", Some("s2"), "third", "second");
        turn("learn two --record s1.rec", Some("s1"), "fourth", "first");
        // A file says whose attempt it holds.
        turn("learn one --record s2.rec", None, "second", "");
        assert!(sandbox.read("s2.rec").contains("student s2") && !sandbox.read("s2.rec").contains("echo first"));
        assert!(sandbox.read("s1.rec").contains("student s1") && !sandbox.read("s1.rec").contains("echo third"));
    }
}
