//! `swarmlab grade` on a real class: a roster, the downloads of learning management systems, and the manual's CI step.

use super::gradebook::{WRONG_GUESS, class_of, column};
use super::*;
use crate::support::sandbox::Sandbox;
use serde_json::{Value, json};

/// Recordings by s1 and s2, moved to these paths.
fn handed_in(name: &str, files: &[(&str, &str)]) -> Sandbox {
    let sandbox = class_of(name, &[("s1", "s1", WRONG_GUESS), ("s2", "s2", WRONG_GUESS)]);
    for (student, path) in files {
        sandbox.write(&format!("class/{path}"), &sandbox.read(&format!("c/{student}.rec")));
    }
    sandbox
}

fn results(sandbox: &Sandbox, arguments: &str) -> Vec<String> {
    let result = |grade: &Value| format!("{} {}", grade["student"], grade["state"]).replace('"', "");
    let mut results: Vec<String> = sandbox.grades(arguments).iter().map(result).collect();
    results.sort();
    results
}

#[test]
#[ignore = "slow"]
fn everyone_on_the_roster_has_a_row_and_every_skipped_file_a_reason() {
    let sandbox = handed_in("roster", &[("s1", "S1 .rec"), ("s2", "s2.rec.txt"), ("s2", "s2.rec~")]);
    for (file, text) in [("s3.zip", "PK"), ("._s1.rec", "x"), ("notes.txt", "x"), ("empty", ""), (".git/HEAD", "x")] {
        sandbox.write(&format!("class/{file}"), text);
    }
    sandbox.write("roster.txt", "\u{feff}s1\r\n\r\n S2 \r\ns3\r\ns4\r\n");
    let line = "grade class --roster roster.txt --personal --json g.json --students s.csv --junit g.xml --report pages";
    let output = sandbox.run(line, "");
    assert_eq!(output.status, Some(1), "{}", output.stderr);
    let report: Value = sandbox.read("g.json").parse().unwrap();
    let (grades, skipped) = (report["grades"].as_array().unwrap(), report["skipped"].as_array().unwrap());
    assert_eq!(column(grades, "student"), json!(["s1", "S2", "s3", "s4"]));
    assert_eq!(column(grades, "state"), json!(["passed", "passed", "missing", "missing"]));
    assert!(grades[2]["remarks"][0].as_str().unwrap().contains("s3.zip"));
    let reasons: std::collections::BTreeSet<_> = skipped.iter().map(|file| file["reason"].as_str()).collect();
    assert_eq!((skipped.len(), reasons.len(), output.stderr.matches(": skipped: ").count()), (6, 6, 6));
    assert!(output.stdout.lines().nth(2).unwrap().ends_with("s2.rec.txt,S2,0,0"), "{}", output.stdout);
    assert!(sandbox.read("s.csv").ends_with("s3,0,0,,,,skipped\ns4,0,0,,,,missing\n"));
    assert_eq!(sandbox.read("g.xml").matches("<failure").count(), 2);
    assert!(sandbox.read("pages/class.html").contains("s4"));
}

#[test]
#[ignore = "slow"]
fn downloads_are_matched_with_the_roster_of_the_same_system() {
    let systems = [
        (
            "First name,Last name,ID number,Email address\nAnn,Lee,s1,a@x.edu\nBob,Ray,s2,b@x.edu\nCy,Po,s3,c@x.edu\n",
            ["Ann Lee_101_assignsubmission_file/lab.rec", "Bob Ray_102_assignsubmission_file_s1.rec"],
        ),
        (
            "Student,ID,SIS Login ID\n  Points Possible,,\n\"Lee, Ann\",11,s1\n\"Ray, Bob\",12,s2\n\"Po, Cy\",13,s3\n",
            ["leeann_11_900001_lab.rec", "raybob_LATE_12_900002_s1-1.rec"],
        ),
        (
            "\"Last Name\"\t\"First Name\"\t\"Username\"\nLee\tAnn\ts1\nRay\tBob\ts2\nPo\tCy\ts3\n",
            ["Lab 9_s1_attempt_2026-03-01-10-15-00_lab.rec", "Lab 9_s2_attempt_2026-03-01-11-00-00_s1.rec"],
        ),
        (
            "identifier,github_username,github_id,name\ns1,ann-lee,1,\ns2,bob,2,\ns3,,,\n",
            ["lab-9-submissions/lab-9-ann-lee/lab.rec", "lab-9-submissions/lab-9-bob/work/s1.rec"],
        ),
        ("Class list;\n\nName;ID\nAnn;s1\nBob;s2\nCy;s3\n", ["s1/lesson9.rec", "s2/lesson9.rec"]),
    ];
    let sandbox = handed_in("roster-systems", &[]);
    for (index, (roster, [own, copy])) in crate::support::sample(&systems, 2).enumerate() {
        let utf16 = roster.encode_utf16().flat_map(u16::to_le_bytes);
        let bytes =
            if roster.contains('\t') { [0xff, 0xfe].into_iter().chain(utf16).collect() } else { Vec::from(*roster) };
        std::fs::write(sandbox.0.join("roster.csv"), bytes).unwrap();
        for file in [own, copy] {
            sandbox.write(&format!("{index}/{file}"), &sandbox.read("c/s1.rec"));
        }
        let found = results(&sandbox, &format!("{index} --personal --roster roster.csv"));
        assert_eq!(found, ["s1 passed", "s2 refused", "s3 missing"], "{roster}");
    }
}

#[test]
#[ignore = "slow"]
fn the_column_of_ids_is_found_and_named() {
    let sandbox = handed_in("roster-columns", &[("s1", "s1.rec")]);
    sandbox.copy_in(&root().join("tests/cases/rosters"), ".");
    sandbox.write("single.csv", "# students\nNetID\ns1\n# joined late\ns2\n");
    sandbox.write("other.csv", "Name,Kennung\nOne,s1\nTwo,s2\n");
    for (roster, header) in [
        ("brightspace.csv", "Username"),
        ("netid.csv", "NetID"),
        ("single.csv", "NetID"),
        ("other.csv --id-column kennung", "Kennung"),
    ] {
        let arguments = format!("class --personal --roster {roster}");
        assert_eq!(results(&sandbox, &arguments), ["s1 passed", "s2 missing"], "{roster}");
        assert!(sandbox.run(&format!("grade {arguments}"), "").stderr.contains(header), "{roster}");
    }
}

#[test]
#[ignore = "slow"]
fn a_moodle_worksheet_gives_the_same_results_in_english_and_russian() {
    let files = [("s2", "A_101_assignsubmission_file/lab.rec"), ("s1", "B_102_assignsubmission_file/lab.rec")];
    let sandbox = handed_in("roster-languages", &files);
    for (header, word) in
        [("Identifier,Email address", "Participant "), ("Идентификатор,Адрес электронной почты", "Участник")]
    {
        let arguments = "class --personal --roster roster.csv";
        sandbox.write("roster.csv", &format!("{header}\n{word}101,s1@example.org\n{word}102,s2@example.org\n"));
        assert_eq!(results(&sandbox, arguments), ["s1@example.org refused", "s2@example.org refused"]);
        // This roster has none of the ids, so it cannot tell whose they are.
        sandbox.edit("roster.csv", ",s", ",mail");
        assert_eq!(results(&sandbox, arguments), ["mail1@example.org passed", "mail2@example.org passed"]);
        assert_eq!(sandbox.run(&format!("grade {arguments}"), "").stderr.matches("lab.rec").count(), 2);
    }
}

#[test]
#[ignore = "slow"]
fn an_id_outside_the_roster_is_refused_unless_it_only_adds_a_suffix() {
    let attempts =
        [("s1-k7", "s1/lab"), ("s20", "s2/lab"), ("s4-k7", "s3/lab")].map(|(id, file)| (id, file, WRONG_GUESS));
    let sandbox = class_of("roster-outsider", &attempts);
    sandbox.write("roster.txt", "s1\ns2\ns3\ns4\n");
    let found = results(&sandbox, "c --personal --roster roster.txt");
    assert_eq!(found, ["s1 passed", "s2 refused", "s3 refused", "s4 missing"]);
}

#[test]
#[ignore = "slow"]
fn without_a_roster_the_folder_or_the_download_names_the_student() {
    let sandbox =
        handed_in("roster-none", &[("s1", "s1/lesson9.rec"), ("s1", "s2/lesson9.rec"), ("s2", "week1/s2.rec")]);
    assert_eq!(results(&sandbox, "class --personal"), ["s1 passed", "s2 passed", "s2 refused"]);
    assert_eq!(results(&sandbox, "class/s1 class/s2"), ["s1 passed", "s2 passed"]);
    for name in ["ann-own-scale", "own-scale-2"] {
        sandbox.write(&format!("named/bob/{name}.rec"), &sandbox.read("c/s1.rec"));
    }
    assert_eq!(results(&sandbox, "named"), ["ann-own-scale passed", "bob passed"]);
    for folder in ["Ann Lee_1", "Ann Lee_2"] {
        sandbox.write(&format!("moodle/{folder}_assignsubmission_file_/lab.rec"), &sandbox.read("c/s1.rec"));
    }
    let grades = sandbox.grades("moodle");
    assert_eq!(column(&grades, "student"), json!(["Ann Lee (Participant 1)", "Ann Lee (Participant 2)"]));
    assert!(grades[0]["remarks"].to_string().contains("Participant 2"), "{grades:?}");
}

#[test]
#[ignore = "slow"]
fn ids_that_differ_in_case_or_spaces_are_one_student() {
    let sandbox = class_of("roster-spaces", &[("s10", "a", WRONG_GUESS), ("S10", "b", WRONG_GUESS)]);
    let mut spaced = program(&["learn", "own-scale", "--student", "S10 ", "--record", "c/c.rec"]);
    assert!(
        spaced
            .current_dir(&sandbox.0)
            .envs(["XDG_DATA_HOME", "APPDATA"].map(|name| (name, &sandbox.0)))
            .output()
            .unwrap()
            .status
            .success()
    );
    assert_eq!(column(&sandbox.grades("c --personal"), "student"), json!(["s10", "s10", "s10"]));
}

#[test]
#[ignore = "slow"]
fn an_unusable_roster_is_rejected_with_its_line() {
    let sandbox = handed_in("roster-errors", &[]);
    for (text, error) in [("", "no students"), ("a\nb,c\n", "line 2"), ("id,name\ns1,Ann\nS1,Bob\n", "line 3")] {
        sandbox.write("roster.csv", text);
        let output = sandbox.run("grade c --roster roster.csv", "");
        assert!(output.status == Some(2) && output.stderr.contains(error), "{text}: {}", output.stderr);
    }
    sandbox.write("roster.csv", "s1\n");
    assert_eq!(sandbox.run("grade c --roster roster.csv --out roster.csv", "").status, Some(2));
    assert!(sandbox.grades("c --roster roster.csv")[1]["remarks"].to_string().contains("not on the roster"));
}

#[test]
#[ignore = "slow"]
fn a_course_that_only_adds_incidents_grades_them() {
    let sandbox = Sandbox::empty("causes-only");
    let stored = root().join("tests/compat/dde44de/custom");
    sandbox.copy_in(&stored, "custom");
    sandbox.copy_in(&stored.join("lessons/incidents"), "causes/incidents");
    let incident = |course: &str| {
        let grades = sandbox.grades(&format!("custom --course {course}"));
        grades.into_iter().find(|grade| grade["lesson"].as_str().unwrap().starts_with("incident")).unwrap()
    };
    assert_eq!(incident("causes"), incident("custom/lessons"));
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn the_ci_step_of_the_manual_passes_only_the_students_own_finished_lesson() {
    let manual = std::fs::read_to_string(root().join("docs/reference/gradebooks.md")).unwrap();
    let step = manual.split_once("  run: |\n").unwrap().1.split_once("```").unwrap().0;
    let sandbox = Sandbox::empty("autograder");
    let passes = |student: &str| {
        let folder = Path::new(env!("CARGO_BIN_EXE_swarmlab")).parent().unwrap().display();
        let mut shell = std::process::Command::new("sh");
        shell.args(["-ec", &step.replace("s1", student)]).current_dir(&sandbox.0);
        shell.env_clear().env("PATH", format!("{folder}:/usr/bin:/bin"));
        shell.output().unwrap().status.success()
    };
    assert!(!passes("s1"), "nothing is handed in");
    let learn = "learn 5 --student S1 --record lesson5.rec";
    sandbox.ok(learn, "\n");
    assert!(!passes("s1"), "the lesson is only begun");

    let (course, _) = straying::course_with("05-");
    let mut input = String::new();
    for step in &course.find("5").unwrap().1.lesson.as_ref().unwrap().steps {
        input += &"a\n2\n".repeat(step.predictions.len());
        input.extend(step.solution.iter().map(|line| format!("{}\n", line.source())));
        input += "\n";
    }
    sandbox.ok(learn, &input);
    assert!(passes("s1"), "{}", sandbox.read("grades.csv"));
    assert!(!passes("s2"), "the file is a copy");
    sandbox.copy_in(&root().join("tests/compat/f45fd38/class/s4/lesson11.rec"), "lesson5.rec");
    assert!(!passes("s4"), "the file is that of another lesson");
}
