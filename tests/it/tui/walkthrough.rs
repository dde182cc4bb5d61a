//! A new user's session, guided only by the help: create a service, kill the leader, step through the election, fork,
//! and save a scenario with the same fingerprint.

use crate::support::scratch_folder;
use crate::support::terminal::Pty;
use crate::support::{fingerprint, parse_scenario};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::observe::WorldView;
use swarmlab::internals::predicate::{Condition, Verdict};
use swarmlab::internals::scenario::built_in_images;
use swarmlab::internals::scenario::run::RunOptions;
use swarmlab::internals::scenario::write;
use swarmlab::internals::session::{Recording, Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{Lab, export, keymap};

/// The empty swarm of the start menu.
fn sandbox() -> Lab {
    let mut config = WorldConfig::swarm(0, 3, 3);
    config.catalogue = built_in_images();
    let mut lab = Lab::new(Timeline::new(Session::new(&config)), Config::default(), Vec::new());
    lab.resize(120, 40);
    lab
}

fn press(lab: &mut Lab, keys: &str) {
    for name in keys.split_whitespace() {
        lab.key(&keymap::key(name).unwrap_or_else(|| panic!("{name} is a key")));
    }
}

fn text(lab: &mut Lab) -> String {
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width: 120, height: 40 });
    lab.show(&mut buffer);
    export::text(&buffer)
}

#[track_caller]
fn assert_shows(lab: &mut Lab, expected: &str) {
    let text = text(lab);
    assert!(text.contains(expected), "{expected:?} is not on the screen\n{text}");
}

/// Advances time in frame-sized steps.
fn wait(lab: &mut Lab, seconds: i64) {
    for _ in 0..10 * seconds {
        lab.pass(Duration::from_millis(100));
    }
}

#[test]
#[ignore = "slow"]
fn from_the_help_to_a_scenario() {
    let mut lab = sandbox();
    press(&mut lab, "?");
    assert_shows(&mut lab, "inject a fault");
    assert_shows(&mut lab, "save x.toml");
    press(&mut lab, "esc");
    lab.enter("docker service create --name web --replicas 5 nginx");
    wait(&mut lab, 5);
    // A fault takes effect while the create command is still waiting.
    press(&mut lab, "esc f");
    assert_shows(&mut lab, "Cut the power");
    press(&mut lab, "enter enter");
    wait(&mut lab, 1);
    assert_shows(&mut lab, "powered off");
    // Other commands are queued until the create finishes.
    press(&mut lab, "l s");
    lab.enter("on m2");
    wait(&mut lab, 40);
    assert_shows(&mut lab, "m1");
    // Step backwards through the election. Each step shows its cause.
    press(&mut lab, "ctrl-c esc 4 <");
    let mut steps = Vec::new();
    while steps.last().is_none_or(|last: &String| !last.ends_with(" kill m1")) {
        steps.push(text(&mut lab).lines().last().unwrap_or_default().to_owned());
        press(&mut lab, "<");
        assert!(steps.len() < 12, "rewinding is stuck: {steps:#?}");
    }
    let steps = steps.join("\n");
    assert!(
        steps.contains("is elected leader for term 3") && steps.contains("starts an election for term 3"),
        "{steps}"
    );
    press(&mut lab, "end 2");
    assert_shows(&mut lab, "won the election for term 3");
    // Follow the causes from the election to the fault.
    press(&mut lab, "down right right c c c");
    assert_shows(&mut lab, "kill m1");
    // Fork here and compare the branches. The pending create continues in the new branch.
    press(&mut lab, "F i");
    lab.enter("kill w1");
    lab.enter("docker node ls");
    press(&mut lab, "esc space");
    wait(&mut lab, 20);
    press(&mut lab, "1 =");
    assert_shows(&mut lab, "Differences at");
    press(&mut lab, "esc i");
    let recording = lab.timeline().recording();
    let scenario = write::scenario(&recording, "by-hand").unwrap_or_else(|problem| panic!("{problem}"));
    let again = parse_scenario(&scenario).run(&RunOptions::default());
    assert_eq!(Some(fingerprint(again.session.world())), recording.fingerprint.map(|recorded| recorded.to_string()));
}

#[test]
fn commands_typed_ahead_run_in_order() {
    let mut lab = sandbox();
    lab.enter("wait 5s");
    lab.enter("kill w1");
    lab.enter("echo later");
    wait(&mut lab, 1);
    let early = text(&mut lab);
    assert!(!early.contains("powered off"), "a fault does not overtake a wait: {early}");
    assert!(!early.contains("\nlater") && early.contains("echo later"), "{early}");
    wait(&mut lab, 6);
    let late = text(&mut lab);
    let at =
        |expected: &str| late.find(expected).unwrap_or_else(|| panic!("{expected:?} is not on the screen\n{late}"));
    assert!(at("$ wait 5s") < at("$ kill w1") && at("$ kill w1") < at("$ echo later"), "{late}");
    // Ctrl-C cancels both the running and the queued commands.
    lab.enter("wait 1m");
    lab.enter("echo never");
    press(&mut lab, "ctrl-c");
    wait(&mut lab, 1);
    let cancelled = text(&mut lab);
    assert!(cancelled.contains("not run: echo never") && !cancelled.contains("$ echo never"), "{cancelled}");
}

#[test]
#[ignore = "slow"]
#[cfg(unix)]
fn a_session_survives_resizing_and_saves_files() {
    let home = scratch_folder("newcomer");
    let terminal = Pty::start_in(&home, &home, &[]);
    terminal.wait_for_text("Swarm with 3 managers and 3 workers");
    terminal.wait_for_text("Lessons");
    terminal.send("\tj\r");
    terminal.wait_for_text("m3");
    terminal.send("docker service create --name web --replicas 2 nginx\r");
    terminal.wait_for_text("converged");
    terminal.send("kill m1\r");
    terminal.wait_for_text("powered off");
    for view in ["1", "2", "3", "4"] {
        terminal.send(&format!("\x1b{view}"));
        for (rows, columns) in [(18, 60), (12, 40), (3, 7), (60, 200), (30, 100)] {
            terminal.resize(rows, columns);
        }
        terminal.wait_for_text(&format!("[{view}"));
    }
    terminal.send("isave lab.toml\r");
    terminal.wait_for_text("Saved lab.toml");
    terminal.send("save lab.rec\r");
    terminal.wait_for_text("Saved lab.rec");
    assert_eq!(terminal.exit_with("\x1bq"), 0);
    // The recording was saved after the scenario, so it may be longer.
    let read = |name: &str| std::fs::read_to_string(home.join(name)).expect("the file exists");
    let recording = Recording::parse(&read("lab.rec")).expect("valid input");
    let scenario = parse_scenario(&read("lab.toml")).run(&RunOptions::default());
    assert!(scenario.session.world().now() <= recording.end.at);
    let result = std::process::Command::new(env!("CARGO_BIN_EXE_swarmlab"))
        .args(["run", "lab.toml"])
        .current_dir(&home)
        .output()
        .expect("it runs");
    let output = String::from_utf8_lossy(&result.stdout);
    assert!(result.status.success() && output.contains(&fingerprint(scenario.session.world())), "{output}");
}

#[test]
fn mistyped_commands_are_left_out_of_a_saved_scenario() {
    let mut lab = sandbox();
    for line in ["ave x", "", "docker service create --name web --replicas 3 --detach nginx", "wait 20s"] {
        lab.enter(line);
        wait(&mut lab, 3);
    }
    wait(&mut lab, 20);
    let scenario = write::scenario(&lab.timeline().recording(), "slips").unwrap_or_else(|problem| panic!("{problem}"));
    assert!(!scenario.contains("ave x") && scenario.contains("docker service create"), "{scenario}");
    let again = parse_scenario(&scenario).run(&RunOptions::default());
    let running = Condition::parse(r#"services["web"].running == 3"#).expect("a condition");
    assert_eq!(running.judge(&WorldView(again.session.world())), Verdict::True);
}
