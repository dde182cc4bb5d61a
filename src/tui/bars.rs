//! The tab bar and the status line.

use super::canvas::{Canvas, columns, fitting};
use super::keymap::Action;
use super::lab::{Focus, Lab};
use super::table::below;
use super::theme::StyleRole;
use super::view::{SCHEDULER, VIEWS};
use super::{banner, popup, traffic};
use crate::i18n::t;
use crate::session::Pace;
use ratatui::layout::Rect;

/// Below this width, the seed and the event number are omitted.
const NARROW_WIDTH: u16 = 60;

/// Below this width, the hint about Ctrl-C takes the place of the leader.
const STANDARD_WIDTH: u16 = 80;

/// Columns reserved for the number of swarms and the seed.
const SUMMARY_WIDTH: u16 = 13;

/// Maximum height of a status message, in rows.
const MAX_MESSAGE_ROWS: u16 = 4;

/// The label and position of each view's tab.
pub fn tab_labels(lab: &Lab, area: Rect) -> Vec<(String, Rect)> {
    let mut x = area.x + 1;
    let full_width: u16 = VIEWS.iter().map(|view| columns((view.title)(lab.labels)) + 4).sum();
    let mut tabs = Vec::new();
    for (number, view) in (1..).zip(VIEWS).filter(|_| !lab.is_restricted()) {
        let label = match (view.title)(lab.labels) {
            title if number == lab.view + 1 => format!("[{number} {title}]"),
            _ if area.width < full_width + SUMMARY_WIDTH + 3 => format!(" {number} "),
            title => format!(" {number} {title} "),
        };
        let rect = Rect { x, width: columns(&label), height: 1, ..area };
        x = rect.right();
        tabs.push((label, rect));
    }
    tabs
}

/// Draws the tabs, the filter, the seed and the banner.
pub fn tabs(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let (mut x, end) = (area.x, area.right() - 1);
    for (number, (label, rect)) in tab_labels(lab, area).iter().enumerate() {
        x = canvas.text(
            rect.x,
            area.y,
            end,
            label,
            if number == lab.view { StyleRole::Focus } else { StyleRole::Plain },
        );
    }
    let seed = format!("  {} {}", lab.labels.seed, lab.timeline.recording().start.seed);
    let seed = if area.width >= NARROW_WIDTH { &*seed } else { "" };
    if lab.is_restricted() {
        canvas.text_right(end, area.y, x, seed, StyleRole::Quiet);
        return;
    }
    let filter = lab.filter.as_ref().map_or_else(String::new, |filter| format!(" & {}", filter.text));
    let start = (x + 1).saturating_add(columns(&filter)).min(end.saturating_sub(SUMMARY_WIDTH)).max(x + 1).min(end);
    let line = Rect { x: start, width: end - start, height: 1, ..area };
    let used = banner::draw_summary(lab, canvas, line, seed);
    canvas.text(x, area.y, used - 1, &filter, StyleRole::Differs);
    banner::draw(lab, &lab.view_context().assessments(), canvas, below(area, 1));
}

/// Draws the status line: time, leader and key hints.
pub fn status(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let (labels, snapshot) = (lab.labels, &lab.snapshot);
    let speed = Pace::Steady(lab.shown_speed()).to_string();
    let speed = if speed.contains('.') { speed.replace("00x", "x") } else { speed };
    let speed = if lab.speed() == 0 && !lab.is_speed_chosen { String::new() } else { format!(" {speed}") };
    let (state, style) = match (lab.timeline.is_past(), lab.running, lab.speed() > 0) {
        (true, ..) => (labels.past, StyleRole::Past),
        (_, true, _) => (labels.runs, StyleRole::Good),
        (_, _, true) => (labels.command_runs, StyleRole::Busy),
        _ => (labels.paused, StyleRole::Waiting),
    };
    let event = if area.width < NARROW_WIDTH || lab.is_restricted() {
        String::new()
    } else {
        format!("{} {}  ", labels.event, snapshot.event)
    };
    let time = format!("  t={}  {event}", snapshot.at);
    let spans = [(" ", StyleRole::Plain), (state, style), (&*speed, style), (&*time, StyleRole::Plain)];
    let x = canvas.row(area, 0, &spans);
    if let Some(text) = &lab.status_message {
        if text.chars().count() <= usize::from(area.right().saturating_sub(x)) {
            canvas.text(x, area.y, area.right(), text, StyleRole::Strong);
            return;
        }
        // A message that does not fit beside the time replaces the status line.
        return message(canvas, area, text, StyleRole::Strong);
    }
    let interrupt = lab.is_command_running().then(|| labels.render(&t!(live_interrupt)));
    let is_crowded = interrupt.is_some() && area.width < STANDARD_WIDTH;
    // With several swarms, the view marks each leader.
    let leader = if lab.is_restricted() || is_crowded || lab.view_context().assessments().len() != 1 {
        String::new()
    } else if snapshot.raft.leader.is_empty() {
        labels.no_leader.to_owned()
    } else {
        format!("{} {}", labels.leader, snapshot.raft.leader)
    };
    let leader_style = if snapshot.raft.leader.is_empty() { StyleRole::Bad } else { StyleRole::Leader };
    let x = canvas.text(x, area.y, area.right(), &leader, leader_style);
    let mut hints = match lab.focus {
        Focus::Prompt => {
            let help = if lab.console.line.is_empty() { "?" } else { "F1" };
            vec![labels.to_keys.to_owned(), format!("{help} {}", labels.key_help)]
        }
        Focus::View => {
            let hint = |(action, about): &(Action, &str)| format!("{} {about}", lab.keymap.key_of(*action));
            let policy = labels.render(&t!(scheduler_hint));
            let view_hints = match lab.view {
                0 => [(Action::Faults, labels.key_fault), (Action::Open, labels.hint_open)],
                SCHEDULER => [(Action::Faults, labels.key_fault), (Action::Compare, &*policy)],
                3 => [(Action::Go, labels.key_go), (Action::Fork, labels.key_fork)],
                _ => [(Action::StepOn, labels.hint_step), (Action::Open, labels.hint_open)],
            };
            let pause = if lab.speed() > 0 { labels.hint_pause } else { labels.hint_run };
            let prompt = labels.prompt.to_lowercase();
            let common_hints = [(Action::Pause, pause), (Action::Prompt, &*prompt), (Action::Help, labels.key_help)];
            let mut hints: Vec<String> =
                view_hints.iter().filter(|_| !lab.is_restricted()).chain(&common_hints).map(hint).collect();
            if lab.view == SCHEDULER {
                // When space is short, keep the view's main key longer than the pause key.
                hints.swap(1, 2);
            }
            if let Some(switch) = (lab.view == 0 && lab.lesson.is_none() && !lab.timeline.is_past())
                .then(|| lab.traffic_switch())
                .flatten()
            {
                hints.insert(0, format!("{} {}", traffic::KEY, labels.render(&switch.label()).to_lowercase()));
            }
            hints
        }
    };
    hints.extend(interrupt.map(|hint| fitting([hint, "Ctrl-C".to_owned()], area.right().saturating_sub(x + 2))));
    // Drop hints from the front: the last one is the most needed.
    let available = usize::from(area.right().saturating_sub(x + 3));
    let mut hints: &[String] = &hints;
    while hints.len() > 1 && hints.iter().map(|hint| hint.chars().count() + 2).sum::<usize>() > available + 2 {
        hints = &hints[1..];
    }
    canvas.text_right(area.right() - 1, area.y, x + 1, &hints.join("  "), StyleRole::Quiet);
}

/// Draws a message on the last row, growing upwards if it wraps.
pub fn message(canvas: &mut Canvas<'_>, area: Rect, text: &str, style: StyleRole) {
    let lines = popup::wrap_line(text, usize::from(area.width.saturating_sub(2)));
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(MAX_MESSAGE_ROWS).min(area.bottom());
    let rect = Rect { y: area.bottom() - rows, height: rows, ..area };
    canvas.clear(rect);
    for (row, line) in (0..rows).zip(&lines) {
        canvas.row(rect, row, &[(" ", StyleRole::Plain), (line, style)]);
    }
}

/// Reports that the terminal is too small.
pub fn too_small(lab: &Lab, canvas: &mut Canvas<'_>, area: Rect) {
    let text = lab.labels.render(&t!(ui_too_small, width = area.width, height = area.height));
    for (row, line) in (0..area.height).zip(popup::wrap_line(&text, usize::from(area.width))) {
        canvas.row(area, row, &[(&line, StyleRole::Plain)]);
    }
}
