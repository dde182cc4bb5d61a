//! A presenter leaves the script at any stop, and returns with one key.

use super::live::Ui;
use crate::support::{bundled_scenarios, sample};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

/// None of these is a line of lesson 9, because typing the script's next line is no detour.
const CHANGES: [&str; 7] = [
    "kill w1",
    "kill m1",
    "partition m1",
    "sleep 10",
    "sudo docker node promote w1",
    "sudo docker service create --name extra nginx",
    "on w1; sudo docker swarm leave",
];
const OTHERS: [&str; 7] = ["undo", "seek 1s", "fork", "heal all", "seq 200", "docker events", "on w2"];

fn type_line(ui: &mut Ui, line: &str) {
    ui.input(json!({ "run": line }));
    ui.input(json!({ "fork": true }));
    ui.watch(2);
    let screen = ui.screen();
    assert!(!screen.contains("attempt failed"), "{screen}");
}

fn make_detour(ui: &mut Ui, random: &mut ChaCha8Rng) {
    type_line(ui, CHANGES[random.random_range(0..CHANGES.len())]);
    let screen = ui.screen();
    assert!(screen.lines().last().unwrap().contains("PgDn") && ui.picture()["isOnDetour"] == true, "{screen}");
    let lines = [CHANGES, OTHERS].concat();
    for _ in 0..random.random_range(0..3) {
        type_line(ui, lines[random.random_range(0..lines.len())]);
    }
    // In a demonstration, `undo` may have ended the detour.
    if ui.picture()["isOnDetour"] == false {
        type_line(ui, "wait 1s");
    }
}

/// Returns as a remote does in the terminal UI, or on the page.
fn go_back(ui: &mut Ui, random: &mut ChaCha8Rng) {
    if random.random() {
        ui.press("pagedown");
    } else {
        ui.input(json!("forward"));
    }
}

fn presented_lesson() -> Ui {
    let mut ui = Ui::open(json!({ "lesson": { "name": "9", "random": 0 } }), "en", (80, 24));
    ui.input(json!({ "picture": { "presenting": true } }));
    ui
}

/// The caption, the cluster and the time.
fn shown(ui: &mut Ui) -> Value {
    let panes = ui.input(json!({ "graphical": true }))["panes"].take();
    ui.input(json!({ "graphical": false }));
    let picture = &panes["picture"];
    json!([panes["lesson"], picture["slide"], picture["poll"], picture["cluster"], picture["timeline"]["now"]])
}

#[test]
#[ignore = "slow"]
fn every_stop_of_a_demonstration_is_the_same_after_a_detour() {
    let scenarios = bundled_scenarios().into_iter();
    let presented = scenarios.filter(|(path, _)| std::fs::read_to_string(path).unwrap().contains("\ncaption"));
    for (seed, (_, plan)) in sample((0..).zip(presented), 4) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let mut plain = Ui::open(json!({ "scenario": { "name": plan.name } }), "en", (80, 24));
        let mut ui = Ui::open(json!({ "scenario": { "name": plan.name } }), "en", (80, 24));
        for stop in 0..=plain.picture()["slide"]["total"].as_u64().unwrap() {
            make_detour(&mut ui, &mut random);
            go_back(&mut ui, &mut random);
            assert_eq!(shown(&mut ui), shown(&mut plain), "{}, stop {stop}", plan.name);
            for ui in [&mut plain, &mut ui] {
                ui.press("esc pagedown pagedown");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_stop_of_a_presented_lesson_is_the_same_after_a_detour() {
    for seed in sample(0..3, 3) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let plain = &mut presented_lesson();
        let ui = &mut presented_lesson();
        for stop in 0.. {
            let before = shown(plain);
            make_detour(ui, &mut random);
            go_back(ui, &mut random);
            assert_eq!(shown(ui), before, "seed {seed}, stop {stop}");
            assert_eq!(ui.recording().fingerprint, plain.recording().fingerprint);
            if before[0]["phase"] == "over" {
                break;
            }
            assert!(stop < 100);
            for ui in [&mut *plain, &mut *ui] {
                // The page has no pages to turn.
                ui.input(json!({ "graphical": true }));
                ui.input(json!("forward"));
                ui.watch(60);
                ui.input(json!({ "graphical": false }));
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn time_passes_at_a_stop_and_a_question_keeps_the_captions() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-quorum-loss" } }), "en", (80, 24));
    ui.press("pagedown pagedown pagedown pagedown");
    let stop = ui.screen();
    for (line, keys) in [("docker node promote w1", "esc pagedown"), ("hostname", "pagedown")] {
        ui.press("i");
        ui.enter(line);
        ui.press(keys);
        assert_eq!(ui.screen(), stop);
    }
    let start = ui.picture()["timeline"]["now"].as_f64().unwrap();
    ui.enter("wait 10s");
    ui.watch(5);
    let waited = ui.picture()["timeline"]["now"].as_f64().unwrap() - start;
    assert!((10_000.0..10_200.0).contains(&waited), "{waited}");
    ui.enter("undo");
    assert_eq!(ui.screen(), stop, "the script's own commands stay");
}

#[test]
#[ignore = "slow"]
fn a_command_that_begins_like_a_vote_is_not_counted() {
    let mut ui = presented_lesson();
    while ui.picture()["poll"].is_null() {
        ui.press("pagedown");
        ui.watch(60);
    }
    ui.press("b 5");
    let poll = ui.picture()["poll"].take();
    for line in ["curl -s w1:8010", "cat /etc/hostname", "boot w1"] {
        ui.enter(line);
        ui.watch(2);
        assert!(ui.recording().to_text().contains(&format!("\"{line}")), "{}", ui.screen());
        ui.press("pagedown");
        assert!(ui.screen().contains("b 5"), "{}", ui.screen());
        assert_eq!(ui.picture()["poll"], poll);
    }
}

#[test]
#[ignore = "slow"]
fn a_detour_from_the_title_does_not_run_the_first_step() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-rollback" } }), "en", (80, 24));
    type_line(&mut ui, "wait 5s");
    assert_eq!(ui.picture()["cluster"]["services"], json!([]));
}
