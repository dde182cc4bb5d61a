//! Presentations: the transcript, steps without a time, and views.

use super::live::Ui;
use crate::support::{program, root};
use serde_json::{Value, json};
use swarmlab::internals::scenario::Scenario;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::session::Input;

const HEAD: &str = "format = 1\nname = \"own\"\nduration = \"1m\"\n[cluster]\nmanagers = 3\nworkers = 3\n";

fn own(steps: &str, size: (u16, u16)) -> Ui {
    Ui::open(
        json!({ "scenario": { "name": "own.toml", "files": { "own.toml": format!("{HEAD}{steps}") } } }),
        "en",
        size,
    )
}

/// Skips to the next stop, and returns its screen and the page's picture.
fn next(ui: &mut Ui) -> (String, Value) {
    ui.press("esc pagedown pagedown");
    (ui.screen(), ui.picture())
}

#[test]
fn each_command_has_its_own_prompt_and_output() {
    let run =
        "wait 2s\necho one\nX=two\necho $X; hostname\ndocker node ls -q | wc -l\ndocker service ps x\non w1\nhostname";
    let (_, picture) = next(&mut own(&format!("[[step]]\ncaption = 'A'\nrun = {run:?}"), (100, 30)));
    let transcript = picture["slide"]["transcript"].as_array().unwrap();
    let lines =
        |command: &Value| command["output"].as_array().unwrap().iter().map(|line| line[0].clone()).collect::<Value>();
    let outputs: Value = transcript.iter().map(lines).collect();
    assert_eq!(outputs, json!([[], ["one"], [], ["two", "m1"], ["6"], ["no such service: x"], [], ["w1"]]));
    assert_eq!([0, 6, 7].map(|index| transcript[index]["prompt"].clone()), ["m1 0s$ ", "m1 2s$ ", "w1 2s$ "]);
}

#[test]
#[ignore = "slow"]
fn neither_progress_nor_long_output_covers_the_cluster() {
    let steps = "[[step]]\ncaption = 'A'\nrun = 'docker service create --name web --replicas 6 nginx'\n\
                 [[step]]\ncaption = 'B'\nrun = 'wait 1s; seq 1001 1500'";
    for size in [(80, 24), (100, 30)] {
        let mut ui = own(steps, size);
        let (screen, _) = next(&mut ui);
        assert_eq!(
            ["overall progress", "verify:", "PAST"].map(|text| screen.matches(text).count()),
            [1, 1, 0],
            "{screen}"
        );
        let (screen, _) = next(&mut ui);
        assert!(["web.1", "web.6", "│B ", "│1500", "Hidden"].iter().all(|text| screen.contains(text)), "{screen}");
    }
}

#[test]
fn a_step_without_a_time_starts_when_the_previous_one_ends() {
    let text = format!(
        "{HEAD}[[step]]\nat = '5s'\nrun = 'wait 10s'\n[[step]]\nrun = 'true'\n[[step]]\nrun = 'wait 5m'\n\
         [[step]]\nrun = 'true'\n[[output]]\nstep = 4\nstatus = 0"
    );
    let outcome = Scenario::parse("own.toml", &text).unwrap().run(&RunOptions::default());
    let typed = outcome.session.inputs().iter().filter(|entry| matches!(entry.input, Input::Typed { .. }));
    assert_eq!(typed.map(|entry| entry.at.at.nanos() / 1_000_000).collect::<Vec<_>>(), [5_000, 15_000, 15_000]);
    assert!(!outcome.outputs[0].is_empty(), "a step that never started has no status");
    assert!(Scenario::parse("own.toml", &text.replace("at = '5s'", "at = '5s'\nevery = '20s'")).is_err());
}

#[test]
fn check_warns_about_captions_out_of_order_and_lesson_syntax() {
    let output = program(&["check", "tests/cases/lessons/own-demo.toml"]).current_dir(root()).output().unwrap();
    let warnings = String::from_utf8(output.stderr).unwrap();
    let lines: Vec<&str> = warnings.lines().filter_map(|line| line.split(':').nth(1)).collect();
    assert_eq!(lines, ["21", "11"], "{warnings}");
}

#[test]
#[ignore = "slow"]
fn the_partition_shows_the_uncommitted_entry_and_the_election() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-partition" } }), "en", (100, 30));
    let stops: Vec<(String, Value)> = (0..6).map(|_| next(&mut ui)).collect();
    let uncommitted = |stop: usize| {
        [0, 1, 2].map(|manager| {
            let entries = stops[stop].1["logs"]["managers"][manager]["entries"].as_array().unwrap();
            entries.iter().filter(|entry| entry[1] == false).count()
        })
    };
    assert_eq!([uncommitted(2), uncommitted(5)], [[1, 0, 0], [0, 0, 0]]);
    assert!(stops[2].0.contains(" .2.") && stops[2].0.contains("will be overwritten"), "{}", stops[2].0);
    assert!(stops[3].0.contains("won the election"), "{}", stops[3].0);
    assert!(stops[4].0.contains("[1 Cluster]") && stops[4].1["logs"].is_null());
}

#[test]
#[ignore = "slow"]
fn a_committed_entry_stays_committed_on_a_manager_that_is_off() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-quorum-loss" } }), "en", (110, 32));
    let stops: Vec<(String, Value)> = (0..3).map(|_| next(&mut ui)).collect();
    assert_eq!(stops[2].0.matches(" .2.").count(), 1, "{}", stops[2].0);
}

#[test]
#[ignore = "slow"]
fn a_log_that_ends_before_the_shown_entries_does_not_look_empty() {
    let mut ui = Ui::open(json!({ "scenario": { "name": "demo-quorum-loss" } }), "en", (110, 32));
    let stops: Vec<(String, Value)> = (0..6).map(|_| next(&mut ui)).collect();
    let row = |stop: usize| stops[stop].0.lines().find(|line| line.contains("✗ m3")).unwrap();
    let entries = row(2).matches('(').count();
    assert!(row(5).contains(&format!(" {entries} ")) && !row(5).contains('('), "{}", stops[5].0);
}

#[test]
fn a_step_is_announced_while_it_plays_and_its_error_wraps_between_words() {
    let step =
        "[[step]]\ncaption = 'Two managers fail. Commands fail too.'\nrun = 'kill m2 m3; wait 55s; docker node ls'";
    let mut ui = own(step, (80, 24));
    ui.press("esc pagedown");
    ui.watch(1);
    let screen = ui.screen();
    assert!(screen.contains("Two managers fail.") && !screen.contains("Commands fail"), "{screen}");
    for key in ["pagedown", "i"] {
        ui.press(key);
        let screen = ui.screen();
        let words = Vec::from_iter(screen.split([' ', '│', '┃', '\n']).filter(|word| !word.is_empty())).join(" ");
        let error = "does not have a leader. It's possible that too few managers are online. Make sure more than half";
        assert!(words.contains(error), "{screen}");
    }
}
