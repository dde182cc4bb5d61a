//! A retake lowers neither the grade for points nor the one for unaided challenges.

use crate::support::root;
use crate::support::sandbox::Sandbox;

fn with_roster(name: &str) -> Sandbox {
    let sandbox = Sandbox::empty(name);
    sandbox.copy_in(&root().join("tests/compat/2db997a/rosters/moodle.csv"), "roster.csv");
    sandbox
}

/// The grades of s1 under `--score points` and `--score unaided`.
fn grades(sandbox: &Sandbox, files: &str) -> [String; 2] {
    ["points", "unaided"].map(|score| {
        let options = format!("--timeout 600 --roster roster.csv --score {score} --gradebook out.csv");
        sandbox.run(&format!("grade --personal {files} {options}"), "");
        sandbox.read("out.csv").lines().nth(1).unwrap().split(',').nth(4).unwrap().to_owned()
    })
}

#[test]
#[ignore = "slow"]
fn more_points_on_a_longer_revision_do_not_displace_a_full_score() {
    let sandbox = with_roster("retake-longer");
    sandbox.copy_in(&root().join("tests/compat/f999f1b/class/s1/s1-stacks.rec"), "s1.rec");
    let retake = include_str!("../../../cases/attempts/retake-16.txt");
    sandbox.ok("learn 16 --student s1 --record s1.rec --anew --plain", retake);
    sandbox.ok("learn 16 --attempt 1 --export s1-retake.rec", "");
    let retake = &sandbox.grades("s1-retake.rec")[0];
    assert!(retake["state"] == "passed" && retake["points"].as_u64() > Some(130), "{retake}");
    for files in ["s1.rec", "s1.rec s1-retake.rec"] {
        assert_eq!(grades(&sandbox, files), ["100.00", "100.00"], "{files}");
    }
}

#[test]
#[ignore = "slow"]
fn unscaled_grades_with_different_maxima_get_a_warning() {
    let sandbox = Sandbox::empty("retake-maxima");
    sandbox.copy_in(&root().join("tests/compat/f999f1b/class/s1/s1-stacks.rec"), "s1.rec");
    sandbox.copy_in(&root().join("tests/compat/2db997a/class/s2/lesson16.rec"), "s2.rec");
    sandbox.write("roster.csv", "Username,Grade\ns1,\ns2,\n");
    let result =
        sandbox.run("grade --personal s1.rec s2.rec --timeout 600 --roster roster.csv --gradebook out.csv", "");
    assert!(result.stderr.contains("130, 152"), "{}", result.stderr);
}

/// Takes the lesson, and types one line of `help` before the answer to each of its three challenges.
fn take(sandbox: &Sandbox, help: [&str; 3]) -> String {
    let mut script = String::from("\n");
    for (replicas, line) in (2..).zip(["true", "true"].iter().chain(&help)) {
        script += &format!("{line}\ndocker service scale web={replicas}\n\n");
    }
    sandbox.ok("learn own-guidance --student s1 --record s1.rec --anew", &script)
}

#[test]
#[ignore = "slow"]
fn the_best_result_under_each_score_survives_in_either_order() {
    let unaided = ["true", "true", "true"];
    let hinted = ["true", "hint", "hint"];
    let assisted = ["solution", "true", "true"];
    for (first, second, files, expected) in [
        (unaided, hinted, "s1.rec", ["100.00", "100.00"]),
        (["true", "true", "exit"], hinted, "s1.rec s1-unaided.rec", ["100.00", "66.67"]),
        // An answer that the first attempt has shown stays marked in the second.
        (hinted, unaided, "s1.rec", ["100.00", "33.33"]),
        (hinted, ["true", "true", "exit"], "s1.rec", ["100.00", "33.33"]),
        (assisted, hinted, "s1.rec", ["90.00", "66.67"]),
        (hinted, assisted, "s1.rec", ["100.00", "33.33"]),
    ] {
        let sandbox = with_roster("retake-orders");
        sandbox.copy_in(&root().join("tests/compat/2db997a/custom/lessons"), "lessons");
        let hint = "six replicas of `web`.\"\nhints = [\"";
        sandbox.edit("lessons/01-own-guidance/en.toml", hint, &format!("{hint}Run `docker service scale web=6`. "));
        take(&sandbox, first);
        let output = take(&sandbox, second);
        assert_eq!(output.contains("s1-unaided.rec"), files.contains("unaided"), "{output}");
        assert_eq!(grades(&sandbox, files), expected, "{first:?}, {second:?}");
    }
}
