//! Recordings of incidents: resuming, grading after the catalogue has changed, and edited or copied files.

use super::{Outcome, Sources, Student, catalogue, grade, only, result};
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, root, sample};
use swarmlab::internals::i18n::Locale;
use swarmlab::internals::lesson::grade::personal_seed;
use swarmlab::internals::lesson::incident::{Exercise, Request};

fn solved(mut student: Student) -> String {
    student.repair();
    student.name_causes();
    student.say("submit");
    student.recording()
}

fn without_fingerprint(recording: &str) -> String {
    compiled("(?m)^fingerprint = .*\n").replace(recording, "").into_owned()
}

/// The file was recorded with revision 1 of the built-in causes. Never regenerate it after a release.
#[test]
#[ignore = "slow"]
fn a_stored_recording_keeps_its_grade() {
    let recording = std::fs::read_to_string(root().join("tests/it/incident/revision-1.rec")).expect("readable");
    assert_eq!(result(&grade(&Sources::new(), &recording)), (Outcome::Passed, 100));
}

#[test]
#[ignore = "slow"]
fn causes_can_be_added_and_changed_in_a_new_revision() {
    let mut course = only("scaled-to-zero");
    let recording = solved(Student::start(course.clone(), 1, Some(super::CHOSEN), 3));
    let (path, original) = course.pop_first().expect("one file");
    let changed = original.replace("=0", "=1");

    course.insert(path.clone(), changed.clone());
    assert!(matches!(grade(&course, &recording).grade.outcome, Outcome::Unknown(_)));
    assert!(matches!(grade(&Sources::new(), &recording).grade.outcome, Outcome::Unknown(_)));

    course.insert(path.replace(".toml", ".1.toml"), original.replace("since = 1", "since = 1\nuntil = 2"));
    course.insert(path, changed.replace("since = 1", "since = 2"));
    course.extend(only("label-removed").into_iter().map(|(path, text)| (path, text.replace("since = 1", "since = 2"))));
    let attempt = grade(&course, &recording);
    assert_eq!(result(&attempt), (Outcome::Passed, 100));
    assert!(attempt.remarks.concat().contains("revision 1"), "{:?}", attempt.remarks);
}

#[test]
#[ignore = "slow"]
fn an_edited_recording_cannot_claim_another_incident() {
    let recording = solved(Student::start(Sources::new(), 1, None, 2));
    for (from, to) in
        sample([("incident-1 ", "incident-3 "), ("seed = 2", "seed = 4"), ("revision 3", "revision 99")], 2)
    {
        let edited = without_fingerprint(&recording).replace(from, to);
        assert_ne!(grade(&Sources::new(), &edited).grade.outcome, Outcome::Passed, "{to}");
    }
}

#[test]
#[ignore = "slow"]
fn editing_the_setup_or_the_notes_earns_nothing() {
    let mut student = Student::with_cause("scaled-to-zero");
    student.name_causes();
    student.end();
    // Another model's recording is replayed by time, so its events need not match.
    let recording = compiled("(?m)^model = .*$").replace(&student.recording(), "model = \"0.9\"").into_owned();
    // "true" in place of every command of the setup but the last, which names the course's revision.
    let count = recording.matches("encoded = ").count();
    let harmless = compiled("encoded = .*").replacen(&recording, count - 1, "encoded = \"dHJ1ZQ==\"").into_owned();
    let restored = recording.replace("note lesson: solution", "note lesson: restored");
    for edited in [harmless, restored] {
        assert_ne!(edited, recording);
        assert_eq!(result(&grade(&student.sources, &edited)), (Outcome::Open, 50));
    }
}

#[test]
#[ignore = "slow"]
fn students_get_different_incidents() {
    let (catalogue, request) = (catalogue(&Sources::new()), Request::new(1, None).expect("valid"));
    let causes = |student: usize| request.causes(&catalogue, personal_seed(&format!("s{student}"), &request.id()));
    let mut counts = std::collections::BTreeMap::<_, usize>::new();
    (0..1_000).for_each(|student| *counts.entry(causes(student).expect("generated")).or_default() += 1);
    // A copied answer can pass only where the cause is the same.
    assert!(counts.len() == catalogue.causes().len() && counts.values().all(|count| *count < 50), "{counts:?}");
}

#[test]
#[ignore = "slow"]
fn a_student_resumes_and_is_graded_from_the_command_line() {
    let request = Request::new(1, None).expect("valid");
    let seed = personal_seed("s1", &request.id());
    let exercise = Exercise::start(&catalogue(&Sources::new()), &request, seed, None, None, Locale::ENGLISH);
    let Exercise { timeline, presenter, .. } = exercise.expect("it starts");
    let (numbers, commands) = Student { timeline, presenter, sources: Sources::new() }.answer_key();
    let sandbox = Sandbox::empty("incident-resume");
    let line = "incident --plain --student s1 --record class/s1.rec";
    let first = sandbox.ok(line, &format!("hint\ndiagnose {}\n", numbers[0]));
    assert!(first.contains("swarmlab incident --student s1"), "{first}");
    assert_eq!(sandbox.run("why class/s1.rec quorum", "").status, Some(2));
    let input = format!("{}\nsubmit\n", commands.join("\n"));
    // The attempt remembers its student and its file.
    let last = sandbox.run("incident --lang ru", &input).stdout;
    assert_eq!(last.matches("class/s1.rec\n").count(), 2, "the debrief and the last line name the file: {last}");
    sandbox.run(
        "incident --plain --student s2 --record class/s2.rec",
        &format!("diagnose {}\n{input}submit\n", numbers[0]),
    );
    let grades = sandbox.grades("class --personal --report pages");
    assert_eq!((&grades[0]["state"], &grades[0]["points"]), (&"passed".into(), &95.into()), "{grades:?}");
    assert_eq!(grades[1]["state"], "open");
}
