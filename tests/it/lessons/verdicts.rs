//! Steps judge the result: the same effect gets the same verdict, and `check` tests that it does.

use super::unaided::Student;
use super::*;
use crate::support::sandbox::Sandbox;
use crate::support::{compiled, sample};

/// The names and texts of the files in a folder of tests/cases.
fn cases(folder: &str) -> Vec<(String, String)> {
    let files = std::fs::read_dir(root().join("tests/cases").join(folder)).unwrap().map(Result::unwrap);
    let mut cases: Vec<_> = files
        .map(|file| (file.file_name().into_string().unwrap(), std::fs::read_to_string(file.path()).unwrap()))
        .collect();
    cases.sort();
    cases
}

/// A file is named `LESSON.STEP-valid-...` or `LESSON.STEP-wrong-...`, and ends with its attempt at that step.
#[test]
#[ignore = "slow"]
fn valid_attempts_pass_and_wrong_ones_do_not() {
    let course = course();
    for (name, input) in cases("step-attempts") {
        let (lesson, step) = name.split('-').next().unwrap().split_once('.').unwrap();
        let sandbox = Sandbox::empty(&format!("verdict-{name}"));
        let screen = sandbox.run(&format!("learn {lesson} --student s7 --record s7.rec"), &input).stdout;
        let done = grade(&course, "s7", &sandbox.read("s7.rec"), true).steps.iter().filter(|step| step.done).count();
        assert_eq!(done + usize::from(name.contains("-wrong-")), step.parse::<usize>().unwrap(), "{name}\n{screen}");
    }
}

/// The first line of a file is a pattern for what the student must be told.
#[test]
#[ignore = "slow"]
fn the_final_lesson_passes_sound_files_and_says_what_weak_ones_cost() {
    for (name, file) in sample(cases("production-stack"), 4) {
        let mut student = Student::new(&course(), "production-stack");
        student.reaches("survive");
        student.types("docker stack rm shop; wait 30s; docker node update --label-add data=here w2");
        student.types("printf lion > password.txt; docker secret create password password.txt");
        student.types(&format!("cat > shop.yml <<'EOF'\n{file}EOF"));
        let screen = student.types("docker stack deploy -c shop.yml shop; wait 3m") + &student.types("goal");
        assert_eq!(student.phase() == Phase::Done, name.starts_with("sound"), "{name}: {screen}");
        assert!(compiled(&file.lines().next().unwrap()[2..]).is_match(&screen), "{name}: {screen}");
    }
}

#[test]
#[ignore = "slow"]
fn check_rewrites_solutions_and_only_warns_an_existing_course() {
    let sandbox = Sandbox::empty("rewritten-solutions");
    sandbox.ok("lesson new own", "");
    let file = "lessons/01-own/lesson.toml";
    for (name, text) in cases("word-matching") {
        sandbox.write(&format!("lessons/01-own/{name}"), &text);
    }
    let _ = std::fs::remove_file(sandbox.0.join("lessons/01-own/ru.toml"));
    let check = |status: i32| {
        let result = sandbox.run("check lessons", "");
        let output = result.stdout + &result.stderr;
        assert_eq!(result.status.map(|code| code.min(1)), Some(status), "{output}");
        output
    };
    let warnings = check(0);
    assert!(warnings.contains("refuses its solution") && warnings.contains("accepts its solution"), "{warnings}");

    sandbox.edit(file, "revision = 1", "revision = 1\nmatching = \"parsed\"");
    assert!(!check(0).contains("its solution"));

    sandbox.edit(file, "check =", "valid = [\"docker swarm join-token worker\"]\ncheck =");
    assert!(check(1).contains("is listed in `valid`"));
}
