//! Whether the page shows the slide or the console, and where the console rests.

use crate::tui::live::Ui;
use serde_json::{Map, Value, json};

/// Like the page, this keeps each pane until a reply replaces it.
struct Page {
    ui: Ui,
    panes: Map<String, Value>,
}

impl Page {
    fn present(source: Value) -> Self {
        let mut page = Self { ui: Ui::open(source, "en", (100, 30)), panes: Map::new() };
        page.send(json!({ "graphical": true }));
        page.send(json!({ "picture": { "presenting": true } }));
        page
    }

    fn send(&mut self, input: Value) {
        if let Value::Object(changed) = self.ui.input(input)["panes"].take() {
            self.panes.extend(changed);
        }
    }

    fn shows_console(&self) -> bool {
        self.panes["presentation"]["showsConsole"] == true
    }
}

#[test]
#[ignore = "slow"]
fn either_key_of_a_remote_returns_from_the_console_to_the_same_slide() {
    let mut page = Page::present(json!({ "scenario": { "name": "demo-quorum-loss" } }));
    for _ in 0..4 {
        page.send(json!("forward"));
    }
    let slide = page.panes["picture"]["slide"].clone();
    let questions = [
        json!({ "console": true }),
        json!({ "type": "d" }),
        json!({ "paste": "docker node ls" }),
        json!({ "run": "seq 200" }),
        json!({ "run": "kill w1" }),
        json!({ "run": "wait 1m\nkill w1" }),
        json!({ "run": "seek 1s\nsave a.rec\nkill w1" }),
    ];
    for question in questions {
        for key in ["forward", "back"] {
            page.send(question.clone());
            assert!(page.shows_console() && page.panes["presentation"]["offersReturn"] == true, "{question}");
            page.send(json!(key));
            // The page reports a new width whenever the console appears or disappears.
            page.send(json!({ "columns": 0 }));
            page.send(json!({ "tick": 1000 }));
            assert_eq!(page.panes["presentation"]["showsSlide"], true, "{question}, {key}");
            assert_eq!(page.panes["picture"]["slide"], slide, "{question}, {key}");
        }
    }
}

#[test]
fn a_presented_sandbox_shows_its_console_for_typing_but_not_for_a_menu() {
    let mut page = Page::present(json!("sandbox"));
    page.send(json!({ "run": "kill w1" }));
    assert!(!page.shows_console());
    page.send(json!({ "type": "nano notes" }));
    assert!(page.shows_console());
    page.send(json!({ "press": "enter" }));
    page.send(json!({ "console": false }));
    assert!(page.shows_console(), "the editor is open");
}

#[test]
#[ignore = "slow"]
fn the_console_rests_at_the_evidence_until_the_next_command() {
    let mut page = Page::present(json!({ "lesson": { "name": "6", "random": 0 } }));
    for _ in 0..2 {
        page.send(json!("forward"));
        page.send(json!({ "tick": 1000 }));
    }
    assert_eq!(page.panes["anchor"], "evidence");
    page.send(json!({ "run": "wait 1s" }));
    assert_eq!(page.panes["anchor"], "end");
    page.send(json!({ "tick": 1000 }));
    assert_eq!(page.panes["anchor"], "command");
}
