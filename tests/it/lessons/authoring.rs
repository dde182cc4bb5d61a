//! Creating, checking and opening a course outside the repository.

use crate::support::scratch_folder;
use crate::support::{program, root};
use std::fs;
use std::path::Path;

/// Runs swarmlab in `home`, checks its exit status, and returns both output streams.
fn run(home: &Path, line: &str, status: i32) -> String {
    let mut command = program(&line.split(' ').collect::<Vec<_>>());
    command
        .current_dir(home)
        .env("HOME", home)
        .env("XDG_DATA_HOME", home)
        .env("APPDATA", home)
        .env("SWARMLAB_LANG", "en");
    let output = command.output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert_eq!(output.status.code(), Some(status), "{line}: {text}");
    text
}

#[test]
#[ignore = "slow"]
fn a_one_language_course_works_in_an_empty_folder() {
    for (code, title) in [("en", "Lesson title"), ("ru", "Название урока")] {
        let home = scratch_folder(&format!("author-{code}"));
        run(&home, &format!("lesson new first --lang {code}"), 0);
        run(&home, "lesson new second", 0);
        assert_eq!(fs::read_dir(home.join("lessons/02-second")).unwrap().count(), 2);
        let report = run(&home, "check lessons", 0);
        assert!(report.matches(": ok (1 step,").count() == 2 && !report.contains("warning"), "{report}");
        assert!(run(&home, "learn second", 0).contains(title));
        assert!(run(&home, "lesson new first", 2).contains("already exists"));
    }
}

#[test]
#[ignore = "slow"]
fn built_in_lessons_stay_reachable_beside_a_local_course() {
    let home = scratch_folder("author-built-in");
    run(&home, "lesson new first", 0);
    assert!(run(&home, "learn 2", 0).contains("Creating a swarm"));
    assert!(run(&home, "learn orchestration", 0).contains("`swarmlab learn orchestration`"));
    let list = run(&home, "learn", 0);
    assert!(list.contains("Lesson title") && list.contains("lost-quorum"), "{list}");
}

#[test]
fn errors_name_their_cause() {
    let home = scratch_folder("author-errors");
    assert!(run(&home, "lesson new Scale_Up", 2).contains("invalid id"));
    assert!(!home.join("lessons").exists());
    run(&home, "lesson new first", 0);
    fs::write(home.join("lessons/01-first/ru.toml"), b"title = \"\xd3\xf0\xee\xea\"").unwrap();
    let error = run(&home, "check lessons", 2);
    assert!(error.contains("ru.toml") && error.contains("UTF-8"), "{error}");
    fs::write(home.join("lessons/course.toml"), "[[lesson]]\nid = \"first\"\n").unwrap();
    for line in ["lesson new second", "learn first", "learn"] {
        assert!(run(&home, line, 2).contains("format = 1"), "{line}");
    }
}

#[test]
#[ignore = "slow"]
fn the_example_in_the_manual_passes_check() {
    let home = scratch_folder("author-manual");
    run(&home, "lesson new scale-up", 0);
    let manual = fs::read_to_string(root().join("docs/authoring.md")).unwrap();
    for (file, block) in ["lesson.toml", "en.toml"].iter().zip(manual.split("```toml").skip(1)) {
        fs::write(home.join("lessons/01-scale-up").join(file), block.split_once("```").unwrap().0).unwrap();
    }
    fs::copy(root().join("lessons/misconceptions.toml"), home.join("lessons/misconceptions.toml")).unwrap();
    run(&home, "check lessons", 0);
}
