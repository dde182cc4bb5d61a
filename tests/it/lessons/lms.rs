//! `grade --gradebook`: from an LMS's export back to its importer.
//!
//! The two importers here apply the rules that src/lesson/grade/export.rs lists. No real LMS takes part.

use super::gradebook::{WRONG_GUESS, class_of};
use crate::support::sandbox::Sandbox;
use std::collections::BTreeMap;

/// Answers the prediction and stops, for 2 of 12 points.
const UNFINISHED: &str = "\nb\n3\n";
const GRADE: &str = "--personal --timeout 600 --roster roster.csv --gradebook out.csv";

/// The grades that an import sets, in hundredths, by the LMS's number for the student.
type Imported = BTreeMap<u32, u32>;

/// Fails if the rows differ in length, as Moodle's reader does.
fn table(text: &str) -> Vec<Vec<String>> {
    let reader = csv::ReaderBuilder::new().has_headers(false).from_reader(text.as_bytes());
    reader.into_records().map(|row| row.unwrap().iter().map(str::to_owned).collect()).collect()
}

fn hundredths(number: &str) -> u32 {
    (number.parse::<f64>().unwrap() * 100.0).round() as u32
}

/// A Moodle site in one language.
struct Moodle {
    header: &'static str,
    /// The headers of the participant, the grade and the grade's date.
    required: [&'static str; 3],
    participant: &'static str,
    yes: &'static str,
    decimal_mark: &'static str,
}

const ENGLISH: Moodle = Moodle {
    header: "Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum Grade\",\"Grade can be changed\",\
             \"Last modified (grade)\",\"Feedback comments\"",
    required: ["Identifier", "Grade", "Last modified (grade)"],
    participant: "Participant ",
    yes: "Yes",
    decimal_mark: ".",
};
const RUSSIAN: Moodle = Moodle {
    header: "Идентификатор,\"Полное имя\",\"Адрес электронной почты\",Статус,Оценка,\"Максимальная оценка\",\
             \"Оценка может быть изменена\",\"Последнее изменение (оценка)\",Отзыв",
    required: ["Идентификатор", "Оценка", "Последнее изменение (оценка)"],
    participant: "Участник",
    yes: "Да",
    decimal_mark: ",",
};

impl Moodle {
    /// Each name occurs twice.
    fn worksheet(&self) -> String {
        let Self { header, participant, yes, decimal_mark, .. } = self;
        let mut text = format!("\u{feff}{header}\n");
        for n in 1..=30 {
            text += &format!("\"{participant}{}\",\"Student {}\",s{n}@example.org,-,", 100 + n, n % 15);
            text += &format!(",\"25{decimal_mark}00\",{yes},-,\"- a \"\"remark\"\",\nin two lines\"\n");
        }
        text
    }

    fn import(&self, text: &str) -> Imported {
        let rows = table(text);
        let [id, grade, _] = self.required.map(|name| rows[0].iter().position(|header| header == name).unwrap());
        let mut imported = Imported::new();
        for row in rows[1..].iter().filter(|row| !row[grade].is_empty()) {
            let value = hundredths(&row[grade].replace(self.decimal_mark, "."));
            if value <= 2500 {
                imported.insert(row[id][self.participant.len()..].parse().unwrap(), value);
            }
        }
        imported
    }
}

/// Each student's `SIS User ID` is the next one's `ID`.
fn canvas_export() -> String {
    let mut text = String::from(
        "Student,ID,SIS User ID,SIS Login ID,Section,Lab 50 (76),Lab5 (77),Final Score (2026)\n\
         ,,,,,,Manual Posting,\n    Points Possible,,,,,10.00,25.00,(read only)\n",
    );
    for n in 1..=30 {
        text += &format!("\"{}, Student\",{},{},s{n},A,7.00,,70.00\n", n % 15, 100 + n, 101 + n);
    }
    text + "\"Student, Test\",999,,f00,A,,,\n"
}

fn canvas_import(text: &str) -> Imported {
    let rows = table(text);
    assert_eq!(rows[0][..5], ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"]);
    let grade = rows[0].iter().position(|header| header.ends_with("(77)")).unwrap();
    let mut imported = Imported::new();
    for row in &rows[1..] {
        if row[0].contains("Points Possible") {
            assert_eq!(row[grade], "25.00", "the import would change the assignment's maximum");
        } else if !["", "Manual Posting"].contains(&row[grade].as_str()) {
            imported.insert(row[1].parse().unwrap(), hundredths(&row[grade]));
        }
    }
    imported
}

#[test]
#[ignore = "slow"]
fn a_class_of_30_makes_the_round_trip_with_moodle_and_canvas() {
    let sandbox = class_of("lms-class", &[("last-year", "old", WRONG_GUESS), ("", "shared", WRONG_GUESS)]);
    let hand_in = |n: u32, name: &str, text: &str| {
        sandbox.write(&format!("moodle/Student {}_{}_assignsubmission_file/{name}", n % 15, 100 + n), text);
        sandbox.write(&format!("canvas/{}student_{}_9000{n}_{name}", n % 15, 100 + n), text);
    };
    let mut expected = Imported::new();
    for n in 1..=24 {
        let input = if n <= 20 { WRONG_GUESS } else { UNFINISHED };
        sandbox.ok(&format!("learn own-scale --anew --student s{n} --record c/s{n}.rec"), input);
        hand_in(n, "lab.rec", &sandbox.read(&format!("c/s{n}.rec")));
        expected.insert(100 + n, if n <= 20 { 2500 } else { 417 });
    }
    hand_in(25, "lab.rec", &sandbox.read("c/s10.rec"));
    hand_in(26, "lab.rec", &sandbox.read("c/old.rec"));
    hand_in(27, "lab.rec", &sandbox.read("c/shared.rec"));
    hand_in(28, "lab.rec", "damaged");
    hand_in(29, "lab.zip", "PK");

    let round_trip = |arguments: &str, roster: String, column: usize| {
        sandbox.write("roster.csv", &roster);
        let output = sandbox.run(&format!("grade {arguments} {GRADE} --students s.csv"), "");
        assert_eq!(output.status, Some(2), "one file is unreadable\n{}", output.stderr);
        assert!(output.stdout.contains("`--student s27"), "{}", output.stdout);
        let students = table(&sandbox.read("s.csv"));
        assert_eq!(students.len(), 31);
        for (n, state) in (24..).zip(["graded", "refused", "refused", "refused", "unreadable", "skipped", "missing"]) {
            let row = students.iter().find(|row| row[0].starts_with(&format!("s{n}"))).unwrap();
            assert_eq!(row.last().unwrap(), state, "s{n}");
            assert!(output.stderr.contains(&format!("out.csv: s{n}")), "{}", output.stderr);
        }
        let other_columns = |text: &str| {
            let mut rows = table(text);
            rows.iter_mut().for_each(|row| row[column].clear());
            rows
        };
        let written = sandbox.read("out.csv");
        assert_eq!(other_columns(&written), other_columns(&roster));
        assert_eq!(sandbox.read("roster.csv"), roster);
        written
    };
    for site in [ENGLISH, RUSSIAN] {
        assert_eq!(site.import(&round_trip("moodle", site.worksheet(), 4)), expected);
    }
    assert_eq!(canvas_import(&round_trip("canvas --column lab5", canvas_export(), 6)), expected);
}

fn one_student(name: &str) -> Sandbox {
    class_of(name, &[("s1", "s1", UNFINISHED)])
}

/// The gradebook, if one is written, and the messages.
fn fill(sandbox: &Sandbox, roster: impl AsRef<[u8]>, flags: &str) -> (Option<Vec<u8>>, String) {
    let _ = std::fs::remove_file(sandbox.0.join("out.csv"));
    std::fs::write(sandbox.0.join("roster.csv"), roster).unwrap();
    let output = sandbox.run(&format!("grade c {GRADE} {flags}"), "");
    let written = std::fs::read(sandbox.0.join("out.csv")).ok();
    assert_eq!(output.status, Some(if written.is_some() { 1 } else { 2 }), "{}", output.stderr);
    (written, output.stderr)
}

#[test]
#[ignore = "slow"]
fn only_the_bytes_of_the_grade_change() {
    let sandbox = one_student("lms-bytes");
    for (roster, flags, grade) in [
        ("\u{feff}id,Grade,Maximum grade\r\n\r\ns1,§,100\r\n", "", "16.67"),
        ("Title\rid;Grade;Maximum grade\rs1;§;5,00", "", "0,83"),
        ("id,Grade,Maximum grade\ns1,§,\"5,00000\"\n", "", "\"0,83\""),
        ("note,id,Grade\n\"=1+1,\"\"a\"\"\r\nb\",\"s1\",\"§\"\n", "", "2"),
        ("note,id,Grade\n5\" disk,s1,§\nagain,s1,§\n", "", "2"),
        ("id\tnote\tLab\ns1§\n", "--column lab", "\t\t2"),
        ("Student;ID;Lab (1);Final Score (2026)\nPoints Possible;;1.200,00;(read only)\nOne;s1;§;\n", "", "200,00"),
        ("Username,Lab Points Grade <Numeric MaxPoints:30 Weight:5>,End-of-Line Indicator\n#s1,§,#\n", "", "5.00"),
        ("A,B,C,D,E,F\nTeilnehmer/in7,s1,,§,60,\n", "--id-column b --column d", "10.00"),
    ] {
        let (written, messages) = fill(&sandbox, roster.replace('§', ""), flags);
        assert_eq!(String::from_utf8(written.expect(&messages)).unwrap(), roster.replace('§', grade));
    }
    for unit in [u16::to_le_bytes, u16::to_be_bytes] {
        let encoded = |grade: &str| -> Vec<u8> {
            format!("\u{feff}Логин\tОценка\r\ns1\t{grade}\r\n").encode_utf16().flat_map(unit).collect()
        };
        assert_eq!(fill(&sandbox, encoded(""), "").0, Some(encoded("2")));
    }
    for (encoding, roster) in [
        (encoding_rs::WINDOWS_1251, "Логин;ФИО;Оценка\r\ns1;Ёлкина Юлия «№1»;"),
        (encoding_rs::WINDOWS_1251, "Логин;Grade\r\ns1;"),
        (encoding_rs::WINDOWS_1252, "id;Name;Grade\r\ns1;José Müller;"),
    ] {
        let encoded = |grade: &str| encoding.encode(&format!("{roster}{grade}")).0.into_owned();
        assert_eq!(fill(&sandbox, encoded(""), "").0, Some(encoded("2")), "{roster}");
    }
}

#[test]
#[ignore = "slow"]
fn a_grade_that_is_not_written_is_reported() {
    let sandbox = one_student("lms-kept");
    for roster in [
        "id,Grade\ns1,9\n",
        "id,Grade\ns1,EX\n",
        "id,Grade\ns1,=A1\n",
        "id,Grade,Grade can be changed\ns1,,No\n",
        "Логин,Оценка,Оценка может быть изменена\ns1,,Нет\n",
        "Name,Grade\ns1,\ns1,\n",
        "id,Grade\ns2,\n",
    ] {
        let (written, messages) = fill(&sandbox, roster, "");
        assert_eq!(written.as_deref(), Some(roster.as_bytes()), "{roster}");
        assert!(messages.lines().any(|line| line.starts_with("out.csv: s1: ") && !line.contains("12")), "{messages}");
    }
    sandbox.write("c/One_5_assignsubmission_file/lab.rec", &sandbox.read("c/s1.rec"));
    let (_, messages) = fill(&sandbox, "Identifier,Username,Grade,Maximum Grade\nParticipant 6,s1,,10\n", "");
    assert!(messages.contains("One_5_"), "the worksheet is that of another assignment: {messages}");
}

#[test]
#[ignore = "slow"]
fn numbered_tickets_do_not_make_a_table_a_moodle_worksheet() {
    let roster = |grade: &str| format!("Ticket,id,Name,Grade,Year,Note\nA-101,s1,One,{grade},3,\nA-102,s2,Two,,3,\n");
    let (written, messages) = fill(&one_student("lms-own-table"), roster(""), "");
    assert_eq!(String::from_utf8(written.unwrap()).unwrap(), roster("2"), "{messages}");
}

#[test]
#[ignore = "slow"]
fn an_unclear_column_maximum_or_lesson_is_an_error() {
    let sandbox = one_student("lms-unclear");
    for (roster, flags, hint) in [
        ("s1\n", "", "--students"),
        ("id,Lab\ns1,\n", "", "--column"),
        ("id,Grade,Grade\ns1,,\n", "", "--column"),
        ("id,Grade\ns1,\n", "--id-column login", "login"),
        ("id,Grade,note\ns1,,\"open\ns2,,\n", "", "line 2"),
        ("id,Grade,Scale\ns1,,\"2\n3\n4\n5\"\n", "", "points"),
        ("id,Grade,Maximum Grade\ns1,,0.00\n", "", "0.00"),
        ("id,Grade,Maximum Grade\ns1,,10\ns2,,20\n", "", "line 3"),
        ("id;Grade;Maximum Grade\ns1;;1,000\n", "", "1,000"),
        ("id;Grade;Maximum Grade\ns1;;1.000.000\n", "", "line 2"),
        ("Student,ID,A (1),B (2)\nPoints Possible,,5,5\nOne,s1,,\n", "", "B (2)"),
        ("Student,ID,Total\nPoints Possible,,(read only)\nOne,s1,\n", "--column total", "read only"),
        ("id,Grade\ns1,\n", "--lesson other", "own-scale"),
    ] {
        let (written, messages) = fill(&sandbox, roster, flags);
        assert!(written.is_none() && messages.contains(hint), "{roster}: {messages}");
    }
    assert!(fill(&sandbox, b"id,Name,Grade\ns1,\xe9\0,\n", "").1.contains("UTF-8"));

    let sandbox = Sandbox::empty("lms-lessons");
    sandbox.ok("learn 5 --student s1 --record c/s1.rec", "\na\n2\n");
    sandbox.ok("learn 1 --student s2 --record c/s2.rec", "\n");
    let roster = "id,Grade\ns1,\ns2,\n";
    assert_eq!(fill(&sandbox, roster, "").0, None);
    assert_eq!(fill(&sandbox, roster, "--lesson 5").0.unwrap(), b"id,Grade\ns1,2\ns2,\n");
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn no_output_replaces_an_input() {
    let sandbox = one_student("lms-inputs");
    let roster = "id,Grade\ns1,\n";
    let recording = sandbox.read("c/s1.rec");
    sandbox.write("roster.csv", roster);
    for (target, link) in [("roster.csv", "class.html"), (".", "here")] {
        std::os::unix::fs::symlink(target, sandbox.0.join(link)).unwrap();
    }
    let status = |flags: &str| sandbox.run(&format!("grade c --roster roster.csv {flags}"), "").status;
    for flag in ["gradebook", "out", "students", "json", "junit"] {
        for path in ["roster.csv", "class.html", "here/roster.csv", "new/../roster.csv", "new/../c/s1.rec"] {
            assert_eq!(status(&format!("--{flag} {path}")), Some(2), "{flag} {path}");
        }
    }
    assert_eq!(status("--report ."), Some(2));
    assert_eq!(status("--gradebook a.csv --out here/a.csv"), Some(2));
    std::fs::hard_link(sandbox.0.join("roster.csv"), sandbox.0.join("hard.csv")).unwrap();
    assert_eq!(status("--gradebook hard.csv"), Some(1));
    assert_eq!(sandbox.read("hard.csv~"), roster, "the earlier content is kept");
    assert_eq!(sandbox.read("roster.csv"), roster);
    assert_eq!(sandbox.read("c/s1.rec"), recording);
}

#[test]
#[ignore = "slow"]
fn a_short_canvas_file_number_still_shows_who_uploaded_it() {
    let sandbox = one_student("lms-short");
    let recording = sandbox.read("c/s1.rec");
    sandbox.write("roster.csv", "Student,ID,SIS Login ID\n\"One, Student\",4,s1\n\"Two, Student\",5,s2\n");
    for (name, state) in [("onestudent_4_93_s1", "open"), ("twostudent_5_94_s1", "refused"), ("lab_5_2_s1", "open")] {
        sandbox.write(&format!("{name}.rec"), &recording);
        assert_eq!(sandbox.grades(&format!("{name}.rec --personal --roster roster.csv"))[0]["state"], state, "{name}");
    }
}
