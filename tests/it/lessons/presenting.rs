//! A presentation remote is enough to give a lesson.

use super::*;
use crate::support::sample;
use crate::tui::live::Ui;
use serde_json::json;

#[test]
#[ignore = "slow"]
fn page_down_alone_finishes_every_lesson_in_both_interfaces() {
    let mut unfinished = Vec::new();
    for entry in sample(&course().lessons, 11) {
        for is_page in [false, true] {
            let mut ui = Ui::open(json!({ "lesson": { "name": entry.id, "random": 0 } }), "en", (120, 35));
            ui.input(json!({ "graphical": is_page }));
            ui.input(json!({ "picture": { "presenting": true } }));
            let is_over = (0..200).any(|_| {
                let mut reply = if is_page { ui.input(json!("forward")) } else { ui.press("pagedown") };
                for _ in 0..20 {
                    if reply["running"] == true {
                        reply = ui.watch(30);
                    }
                }
                reply.to_string().contains(if is_page { "Challenges solved unaided" } else { "Summary:" })
            });
            if !is_over {
                unfinished.push(format!("{} (on the page: {is_page})\n{}", entry.id, ui.screen()));
            }
        }
    }
    assert!(unfinished.is_empty(), "{}", unfinished.join("\n"));
}

#[test]
#[ignore = "slow"]
fn page_down_makes_no_prediction_for_a_student_with_an_id() {
    let mut ui =
        Ui::open(json!({ "lesson": { "name": "spread-scale", "student": "s1", "random": 0 } }), "en", (120, 35));
    ui.input(json!({ "picture": { "presenting": true } }));
    ui.press("pagedown pagedown pagedown pagedown pagedown");
    let graded = grade(&course(), "s1", &ui.recording().to_text(), true);
    assert!(graded.steps[0].predictions.is_empty());
}
