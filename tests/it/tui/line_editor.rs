//! The prompt's editing keys, and `<` right after a fault.

use super::{SIZES, press, render};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use serde_json::json;
use swarmlab::internals::engine::Duration;
use swarmlab::internals::session::{Session, Timeline};
use swarmlab::internals::swarm::world::WorldConfig;
use swarmlab::internals::tui::config::Config;
use swarmlab::internals::tui::{Lab, TerminalAction, export, keymap};

fn lab() -> Lab {
    let history = ["echo one", "echo two", "echo three"].map(str::to_owned).to_vec();
    let mut lab = Lab::new(Timeline::new(Session::new(&WorldConfig::swarm(1, 3, 3))), Config::default(), history);
    lab.resize(80, 24);
    lab.enter("docker service create -d --name web nginx");
    lab.pass(Duration::from_secs(20));
    lab
}

/// The line, with `^` at the cursor.
fn line(lab: &mut Lab) -> String {
    let draft = json!(lab.panes())["prompt"]["draft"].take();
    serde_json::from_value::<[String; 2]>(draft).unwrap().join("^")
}

fn key(name: &str) -> KeyEvent {
    match name.strip_prefix("alt-") {
        Some("backspace") => KeyEvent::new(KeyCode::Backspace, KeyModifiers::ALT),
        Some(plain) => KeyEvent::new(keymap::key(plain).unwrap().code, KeyModifiers::ALT),
        None => keymap::key(name).unwrap(),
    }
}

#[test]
fn editing_keys_act_as_in_readline() {
    let mut lab = lab();
    for (text, keys, expected) in [
        ("docker service scale w", "tab", "docker service scale web=^"),
        ("ls a/bc", "ctrl-left", "ls a/^bc"),
        ("ls a/bc", "home ctrl-right ctrl-right", "ls a^/bc"),
        ("ls a/bc", "alt-backspace", "ls a/^"),
        ("ls a/bc", "home alt-d", "^ a/bc"),
        ("ls a/bc", "ctrl-h", "ls a/b^"),
        ("ls a/bc", "ctrl-w home ctrl-y", "a/bc^ls "),
        ("ls ", "alt-.", "ls three^"),
        ("", "up up ctrl-c up", "echo three^"),
        ("", "ctrl-r t w x ctrl-h enter", "echo two^"),
        ("ls\npwd", "ctrl-j up up", "echo three^"),
        // Ctrl-C adds these blocks to the history, so they come last.
        ("один\nb\ncde", "up up up", "о^дин\nb\ncde"),
        ("ab\ncd", "left up down", "ab\nc^d"),
    ] {
        press(&mut lab, "ctrl-c");
        lab.paste(text);
        for name in keys.split(' ') {
            lab.key(&key(name));
        }
        assert_eq!(line(&mut lab), expected, "{text}: {keys}");
    }
    press(&mut lab, "ctrl-l");
    assert_eq!(json!(lab.panes())["output"], json!([]));
}

#[test]
fn no_alt_key_changes_the_lab_in_the_middle_of_a_line() {
    let mut lab = lab();
    let before = (lab.timeline().recording().to_text(), lab.speed(), lab.view());
    for letter in ' '..='~' {
        lab.paste("ls ");
        assert_eq!(lab.key(&KeyEvent::new(KeyCode::Char(letter), KeyModifiers::ALT)), TerminalAction::Nothing);
        assert_eq!((lab.timeline().recording().to_text(), lab.speed(), lab.view()), before, "{letter}");
    }
}

#[test]
fn a_long_block_scrolls_to_the_cursor() {
    let mut lab = lab();
    lab.paste(&(1..=40).map(|number| format!("echo <{number}>\n")).collect::<String>());
    press(&mut lab, &"up ".repeat(40));
    let screen = export::text(&render(&mut lab, SIZES[0]));
    assert!(screen.contains("<1>") && !screen.contains("<40>") && !screen.contains("1-0"), "{screen}");
}

#[test]
fn the_previous_key_event_is_found_at_any_time_after_a_fault() {
    for millis in [0, 1, 50, 300, 900] {
        let mut lab = lab();
        let killed = lab.timeline().now();
        lab.enter("kill w1");
        lab.pass(Duration::from_millis(millis));
        press(&mut lab, "esc < < <");
        assert!(lab.timeline().now() < killed, "{millis} ms");
    }
}

#[test]
fn modified_keys_do_the_same_in_the_russian_layout() {
    let start = lab();
    for (latin, russian) in "abcdefhknpuwy".chars().zip("фисвуарлтзгцн".chars()) {
        for modifiers in [KeyModifiers::CONTROL, KeyModifiers::ALT] {
            let [expected, actual] = [latin, russian].map(|letter| {
                let mut lab = Lab::new(start.timeline().clone(), Config::default(), vec!["echo old".to_owned()]);
                lab.resize(80, 24);
                lab.paste("echo one two three");
                press(&mut lab, "ctrl-w left left");
                lab.key(&KeyEvent::new(KeyCode::Char(letter), modifiers));
                line(&mut lab)
            });
            assert_eq!(actual, expected, "{modifiers:?} {latin}");
        }
    }
}
