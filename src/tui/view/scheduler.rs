//! The Scheduler view: the nodes with their scores, the tasks, and during a rerun both runs with their metrics.

mod gauges;
mod nodes;
mod tasks;

pub(in crate::tui) use gauges::{generic_usage, memory_percent, usage, uses_memory};
pub(in crate::tui) use tasks::{is_named, live_tasks, short_name};

use super::ViewContext;
use crate::i18n::t;
use crate::observe::decision::NodeScores;
use crate::scenario::compare::Metric;
use crate::tui::canvas::{Canvas, Subject, columns};
use crate::tui::comparison::Comparison;
use crate::tui::experiment::{SEEDS, SIDES};
use crate::tui::keymap::Action;
use crate::tui::questions::Question;
use crate::tui::scheduling::Scheduling;
use crate::tui::table::{below, indented, row};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use nodes::Side;
use ratatui::layout::Rect;

/// Minimum width for two panes side by side, and for percentages beside a pane's bars.
const WIDE: u16 = 56;

/// The width of a metric's value.
const VALUE_WIDTH: u16 = 9;

/// The rows that a question leaves to the panes.
const PANE_ROWS: u16 = 16;

/// The rows that the nodes of two runs leave to the panes below them, and that two queues leave to the metrics.
const LOWER_ROWS: u16 = 8;
const METRIC_ROWS: u16 = 5;

/// Draws the view from the context alone, without scores or a rerun.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    draw_with(cx, &Scheduling::default(), canvas, area);
}

pub(in crate::tui) fn draw_with(cx: &ViewContext<'_>, state: &Scheduling, canvas: &mut Canvas<'_>, area: Rect) {
    let task = state.task.as_deref();
    // A row shows one moment: that of the assignment of a selected task, or else the displayed time.
    let next = [0, 1].map(|side| {
        let scores = state.scores[side].as_ref()?;
        if cx.task.is_some() || scores.decided.is_none() {
            return None;
        }
        let world = state.comparison.as_ref().map_or(cx.world, |comparison| comparison.session(side).world());
        NodeScores::of_next_replica(world, scores.task)
    });
    let scores = [0, 1].map(|side| next[side].as_ref().or(state.scores[side].as_ref()));
    let Some(comparison) = &state.comparison else {
        let side = Side { label: "", session: cx.timeline.session(), task, scores: scores[0] };
        let height = side.rows(cx, area.width).min(area.height * 3 / 4).min(area.height.saturating_sub(3));
        nodes::draw(cx, &[side], 0, canvas, Rect { height, ..area });
        return tasks::draw(cx, task, canvas, below(area, height));
    };
    let area = match state.open_question(cx.timeline) {
        Some(question) => draw_question(cx, question, canvas, area),
        _ => area,
    };
    if area.width < WIDE {
        return draw_metrics(cx, comparison, canvas, area);
    }
    let sides = [0, 1].map(|it| Side { label: SIDES[it], session: comparison.session(it), task, scores: scores[it] });
    let wanted = sides[0].rows(cx, area.width / 2).max(sides[1].rows(cx, area.width / 2));
    let share = (area.height / 2).max(9).max(area.height.saturating_sub(LOWER_ROWS).min(14));
    let top = Rect { height: wanted.min(share).min(area.height.saturating_sub(3)), ..area };
    for (index, rect) in halves(top).into_iter().enumerate() {
        match sides[index].session.broken() {
            Some(error) => drop(canvas.row(rect, 1, &[(&error, StyleRole::Bad)])),
            // Only the session as it was typed has details to open.
            None if comparison.line(index).is_none() => nodes::draw(cx, &sides, index, canvas, rect),
            None => canvas.only_shows(|canvas| nodes::draw(cx, &sides, index, canvas, rect)),
        }
    }
    let bottom = below(area, top.height);
    let worlds = sides.map(|side| side.session.world());
    if worlds[0].env.scheduling.queue == worlds[1].env.scheduling.queue {
        let [left, right] = split(bottom, (bottom.width / 2).min(bottom.width.saturating_sub(50).max(16)));
        tasks::draw_pair(cx, task, worlds, canvas, left);
        return draw_metrics(cx, comparison, canvas, right);
    }
    let height = bottom.height - (bottom.height * 2 / 5).max(METRIC_ROWS).min(bottom.height / 2);
    for (index, rect) in halves(Rect { height, ..bottom }).into_iter().enumerate() {
        tasks::draw_queue(cx, SIDES[index], worlds[index], canvas, rect);
    }
    draw_metrics(cx, comparison, canvas, below(bottom, height));
}

fn split(area: Rect, width: u16) -> [Rect; 2] {
    [Rect { width, ..area }, Rect { x: area.x + width, width: area.width - width, ..area }]
}

fn halves(area: Rect) -> [Rect; 2] {
    split(area, area.width / 2)
}

/// Draws a question and its setting as far as there is room, and returns the area below them.
fn draw_question(cx: &ViewContext<'_>, question: &Question, canvas: &mut Canvas<'_>, area: Rect) -> Rect {
    let mut lines = Vec::new();
    for (text, style) in [(&question.title, StyleRole::Key), (&question.setting, StyleRole::Plain)] {
        let wrapped = wrap_line(&cx.words.render(text), area.width.saturating_sub(2).into());
        if lines.len() + wrapped.len() > usize::from(area.height.saturating_sub(PANE_ROWS).max(1)) {
            break;
        }
        lines.extend(wrapped.into_iter().map(|line| (line, style)));
    }
    for (y, (line, style)) in (0..).zip(&lines) {
        canvas.row(indented(area), y, &[(line, *style)]);
    }
    below(area, lines.len() as u16)
}

/// Writes the number of hidden rows on the border below a list. Returns the next column.
fn hidden_rows(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, list: Rect, rows: usize) -> u16 {
    match rows.saturating_sub(list.height.into()) {
        0 => list.x,
        count => {
            let text = format!(" {} ", cx.words.render(&t!(ui_more_items, count)));
            canvas.text(list.x + 1, list.bottom(), list.right(), &text, StyleRole::Key)
        }
    }
}

/// Writes a note on the right of the border below a list, if it fits after column `x`.
fn draw_note(canvas: &mut Canvas<'_>, list: Rect, x: u16, note: &str, style: StyleRole) {
    let note = format!(" {note} ");
    if list.width > 0 && columns(&note) <= list.right().saturating_sub(x) {
        canvas.text_right(list.right(), list.bottom(), x, &note, style);
    }
}

fn draw_metrics(cx: &ViewContext<'_>, comparison: &Comparison, canvas: &mut Canvas<'_>, area: Rect) {
    let labels = cx.words;
    let inside =
        indented(canvas.pane(area, &[(&labels.render(&t!(scheduler_metrics_title)), StyleRole::Plain)], cx.focused));
    let draw = |canvas: &mut Canvas<'_>, line: Rect, [label, a, b]: [&str; 3], style: StyleRole| {
        let end = line.right().saturating_sub(1);
        let middle = end.saturating_sub(VALUE_WIDTH);
        let start = canvas.text_right(middle, line.y, line.x, a, style);
        canvas.text_right(end, line.y, middle + 1, b, style);
        canvas.text(line.x, line.y, start.saturating_sub(1), label, StyleRole::Plain);
    };
    draw(canvas, Rect { y: area.y, ..row(inside, 0) }, ["", " A ", " B "], StyleRole::Strong);
    let mut metrics = comparison.metrics();
    // The node tables already show the maximum load.
    metrics.retain(|(metric, values)| *metric != Metric::MaxLoad && *values != ["-", "-"]);
    if metrics.len() > usize::from(inside.height) {
        // The rows that fit are those that differ, and the waits of tasks and clients go before the use of resources.
        let is_wait = |metric| matches!(metric, Metric::PendingTime | Metric::LatencyP95);
        metrics.sort_by_key(|(metric, [a, b])| (a == b, !metric.is_harm(), !is_wait(*metric)));
    }
    let subjects: Vec<_> =
        metrics.iter().map(|(metric, _)| Subject::Other(labels.render(&metric.label()).into())).collect();
    canvas.unmarked_list(inside, &subjects, |canvas, line, index| {
        let [a, b] = &metrics[index].1;
        draw(canvas, line, [&subjects[index].name(), a, b], if a == b { StyleRole::Plain } else { StyleRole::Differs });
    });
    let x = hidden_rows(cx, canvas, inside, subjects.len());
    draw_note(
        canvas,
        inside,
        x,
        &labels.render(&t!(seeds_note, key = cx.keymap.key_of(Action::Seeds), count = SEEDS.count())),
        StyleRole::Key,
    );
}
