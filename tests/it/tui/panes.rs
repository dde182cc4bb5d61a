//! The console and the editor of a graphical front end, which must behave like the terminal UI.

use super::press;
use serde_json::{Value, json};
use swarmlab::internals::session::{Input, MAX_EDIT_BYTES};
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::keymap::Action;
use swarmlab::internals::tui::{Lab, Sandbox};

fn sandbox() -> Lab {
    let mut lab = Lab::new(Sandbox::Swarm.start(), Config::default(), Vec::new());
    lab.act(Action::Pause);
    lab
}

pub(super) fn graphical(mut lab: Lab) -> Lab {
    lab.use_panes(true);
    lab
}

/// Lets time pass until the lab pauses.
fn finish(lab: &mut Lab) {
    for _ in 0..10_000 {
        if lab.speed() == 0 {
            return;
        }
        lab.advance(std::time::Duration::from_millis(10), &|| true);
    }
    panic!("the lab does not pause");
}

/// Applies an input in the page's format, and returns the panes once the lab has paused.
pub(super) fn send(lab: &mut Lab, input: Value) -> Value {
    lab.pane_input(serde_json::from_value(input).expect("a valid input"));
    finish(lab);
    json!(lab.panes())
}

fn output(panes: &Value) -> Vec<&str> {
    panes["output"].as_array().unwrap().iter().map(|line| line[0].as_str().unwrap()).collect()
}

#[test]
fn commands_and_edits_are_recorded_as_in_the_terminal_ui() {
    let (mut page, mut terminal) = (graphical(sandbox()), sandbox());
    for line in ["docker service create --name web nginx", "nano notes"] {
        send(&mut page, json!({ "run": line }));
        terminal.enter(line);
        finish(&mut terminal);
    }
    send(&mut page, json!({ "save": { "text": "привет\n", "close": true } }));
    terminal.paste("привет\n");
    press(&mut terminal, "ctrl-s ctrl-x");
    finish(&mut terminal);
    assert_eq!(page.timeline().recording().to_text(), terminal.timeline().recording().to_text());
}

#[test]
fn a_clicked_command_keeps_the_draft_and_enters_the_history() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "draft": ["echo я", "!"] }));
    let panes = send(&mut lab, json!({ "run": "docker node ls" }));
    assert_eq!(panes["prompt"]["draft"], json!(["echo я", "!"]));
    let table: Vec<&Value> = panes["output"].as_array().unwrap().iter().filter(|line| line[1] == true).collect();
    assert_eq!(table.len(), 7, "a header and six nodes, none of them wrapped");
    assert_eq!(send(&mut lab, json!({ "press": "up" }))["prompt"]["draft"][0], "docker node ls");
}

#[test]
fn no_key_at_the_prompt_becomes_a_hotkey() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "run": "wait 20s" }));
    let now = lab.timeline().now();
    for key in ["esc", "c", "space", "f1", "ctrl-s", "left", "esc", "up", "ctrl-u", "shift-tab", "down"] {
        send(&mut lab, json!({ "press": key }));
    }
    send(&mut lab, json!({ "type": "? q" }));
    assert_eq!(send(&mut lab, json!({ "press": "backspace" }))["prompt"]["draft"], json!(["? ", ""]));
    assert_eq!((lab.timeline().now(), lab.take_files().len()), (now, 0));
}

#[test]
fn a_completion_can_be_narrowed_and_chosen() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "insert": "docker s" }));
    send(&mut lab, json!({ "press": "tab" }));
    let menu = &send(&mut lab, json!({ "draft": ["docker sw", ""] }))["prompt"]["menu"];
    assert_eq!(menu["items"].as_array().map(Vec::len), Some(1));
    assert_eq!(send(&mut lab, json!({ "complete": 0 }))["prompt"]["draft"][0], "docker swarm ");
}

#[test]
fn changing_the_past_needs_an_answer() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "run": "wait 1m" }));
    send(&mut lab, json!({ "run": "seek 30s" }));
    for accepted in [false, true] {
        assert_eq!(send(&mut lab, json!({ "run": "kill w1" }))["prompt"]["fork"], "kill w1");
        assert_eq!(send(&mut lab, json!({ "fork": accepted }))["prompt"]["fork"], Value::Null);
        assert_eq!(lab.timeline().is_past(), !accepted);
    }
}

#[test]
fn the_editor_checks_unsaved_text_and_keeps_the_line_endings() {
    let mut lab = graphical(sandbox());
    lab.timeline_mut().put_file("stack.yml", b"services:\r\n  web:\r\n    image: nginx\r\n");
    let opened = send(&mut lab, json!({ "run": "nano stack.yml" }));
    assert_eq!(opened["editor"]["check"], "passed");
    let text = opened["editor"]["text"].as_str().unwrap().replace("image", "imag");
    let edited = send(&mut lab, json!({ "edit": text }));
    assert_eq!(edited["editor"]["check"]["failed"]["line"], 3);
    assert_eq!(edited["editor"]["modified"], true);
    assert_eq!(send(&mut lab, json!({ "save": { "text": text, "close": true } }))["editor"], Value::Null);
    assert_eq!(output(&send(&mut lab, json!({ "run": "cat stack.yml | wc -c" }))).last(), Some(&"36"));
}

#[test]
fn text_past_the_limit_is_not_saved_and_the_editor_stays_open() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "run": "nano large" }));
    for text in ["x".repeat(MAX_EDIT_BYTES + 1), "\n".repeat(30_000)] {
        assert!(send(&mut lab, json!({ "save": { "text": text, "close": true } }))["editor"]["message"].is_string());
    }
    assert!(!lab.timeline().present().inputs().iter().any(|entry| matches!(entry.input, Input::LocalFile { .. })));
}

#[test]
fn only_a_typed_command_is_marked_as_one() {
    let panes = send(&mut graphical(sandbox()), json!({ "run": "echo 'm1 5s$ x'" }));
    let marked: Vec<&Value> = panes["output"].as_array().unwrap().iter().filter(|line| !line[2].is_null()).collect();
    assert_eq!(marked, [&json!(["m1 0s$ echo 'm1 5s$ x'", false, "m1 0s$ ", null, false])]);
    assert_eq!(output(&panes).last(), Some(&"m1 5s$ x"));
}

#[test]
fn an_error_is_repeated_only_if_the_console_clips_it() {
    let mut lab = graphical(sandbox());
    for line in ["docker service create -d --name a --constraint node.id==0 nginx", "wait 2s", "docker service ps a"] {
        send(&mut lab, json!({ "run": line }));
    }
    let mut error = |columns: u16| {
        let panes = send(&mut lab, json!({ "columns": columns }));
        panes["output"].as_array().unwrap().last().unwrap()[3].clone()
    };
    assert!(error(40).as_str().unwrap().contains("no suitable node"));
    assert!(error(160).is_null());
}

#[test]
fn progress_is_redrawn_in_place_in_a_narrow_console() {
    let mut lab = graphical(sandbox());
    send(&mut lab, json!({ "columns": 40 }));
    let panes = send(&mut lab, json!({ "run": "docker service create --name web --replicas 3 nginx" }));
    assert_eq!(output(&panes).concat().matches("verify:").count(), 1);
}
