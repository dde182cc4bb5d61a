//! The screens of built-in lessons show what their texts point at.

use super::live::Ui;
use crate::support::root;
use serde_json::json;

/// Plays a file of `tests/cases/lessons/screens`. A line is typed, unless it starts with `= `: then the rest of it must be
/// on the screen.
fn play(lesson: &str) {
    let script = std::fs::read_to_string(root().join(format!("tests/cases/lessons/screens/{lesson}.txt"))).unwrap();
    for size in [(80, 24), (120, 35)] {
        let mut ui = Ui::open(json!({ "lesson": { "name": lesson, "random": 0 } }), "en", size);
        for (number, line) in (1..).zip(script.lines()) {
            if let Some(expected) = line.strip_prefix("= ") {
                let screen = ui.screen();
                assert!(screen.contains(expected), "line {number}: {expected:?} is missing:\n{screen}");
            } else {
                ui.enter(line);
                ui.watch(60);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn lesson_3_shows_task_states_and_container_names() {
    play("services-tasks");
}

#[test]
#[ignore = "slow"]
fn lesson_11_shows_the_paused_update_and_the_failed_tasks() {
    play("rollback");
}

#[test]
#[ignore = "slow"]
fn lesson_13_opens_the_network_view() {
    play("routing-mesh");
}

#[test]
#[ignore = "slow"]
fn lesson_15_shows_the_password() {
    play("secrets-configs");
}

#[test]
#[ignore = "slow"]
fn lesson_18_shows_all_three_services() {
    play("bad-day");
}
