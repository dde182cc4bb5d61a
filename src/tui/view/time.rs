//! The Time view: the timeline strip, the event list, and the causes and effects of the selected event.

use super::ViewContext;
use crate::engine::{EventId, Time};
use crate::i18n::t;
use crate::observe::why::event::causes;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::events::{Kind, sentence};
use crate::tui::history::HistoryEntry;
use crate::tui::pane::timeline;
use crate::tui::table::{below, indented, row};
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// Minimum width for showing the selected event's causes in a separate column.
const WIDE: u16 = 100;

/// Maximum number of causes shown beside the list.
const MAX_CAUSES: usize = 6;

/// Draws the Time view.
pub fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    // Leave at least half of the height to the events.
    let height = timeline::height(cx).min(area.height / 2);
    timeline::draw(cx, canvas, Rect { height, ..indented(area) });
    let rest = below(area, height);
    if area.width >= WIDE {
        let width = rest.width * 3 / 5;
        draw_events(cx, canvas, Rect { width, ..rest });
        draw_causes(cx, canvas, Rect { x: rest.x + width, width: rest.width - width, ..rest });
    } else {
        // Reserve one or two rows for the selected event's cause.
        let cause_rows = match rest.height {
            0..7 => 0,
            7..10 => 3,
            _ => 4,
        };
        draw_events(cx, canvas, Rect { height: rest.height - cause_rows, ..rest });
        draw_causes(cx, canvas, below(rest, rest.height - cause_rows));
    }
}

/// The marker of an event category.
fn mark(canvas: &Canvas<'_>, kind: Kind) -> (&'static str, StyleRole) {
    let glyphs = canvas.theme.glyphs;
    match kind {
        Kind::Fault => (glyphs.down, StyleRole::Bad),
        Kind::Repair => (glyphs.mended, StyleRole::Good),
        Kind::Election => (glyphs.leader, StyleRole::Leader),
        Kind::Trouble => ("!", StyleRole::Bad),
        Kind::Typed => (" ", StyleRole::Plain),
        Kind::Node | Kind::Service | Kind::Task | Kind::Other => (glyphs.none, StyleRole::Quiet),
    }
}

/// The index of the selected event in the filtered list.
fn selected(cx: &ViewContext<'_>) -> Option<usize> {
    let Some(Subject::Event(event)) = cx.selected else { return None };
    let history = cx.chronicle;
    match &history.chosen {
        Some(chosen) => chosen.iter().position(|index| history.events[*index as usize].event == *event),
        None => history.events.iter().position(|entry| entry.event == *event),
    }
}

/// Draws the event list, scrolled to the selection or else to the viewed time.
fn draw_events(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (labels, history, world) = (cx.words, cx.chronicle, cx.timeline.present().world());
    let count = history.count();
    let total = labels.render(&t!(ui_event_count, shown = count, total = history.events.len()));
    let mut title = vec![(labels.events, StyleRole::Plain), ("  ", StyleRole::Plain), (&*total, StyleRole::Quiet)];
    if let Some(filter) = cx.filter {
        title.extend([("  ", StyleRole::Plain), ("& ", StyleRole::Key), (&*filter.text, StyleRole::Differs)]);
    }
    let inside = indented(canvas.pane(area, &title, cx.focused));
    if count == 0 {
        canvas.row(inside, 0, &[(labels.no_events, StyleRole::Quiet)]);
        return;
    }
    let now = history.until(cx.timeline.now());
    let current = now.checked_sub(1).or(Some(0));
    let subject = |index: usize| Subject::Event(history.shown(index).map_or(EventId::ROOT, |entry| entry.event));
    // Size the time column for the latest timestamp.
    let last = history.shown(count - 1).map_or(0, |last| last.at.to_string().len());
    let time_width = u16::try_from(last).unwrap_or(u16::MAX).max(7);
    canvas.long_list(inside, (count, selected(cx), current), subject, |canvas, row, index| {
        let Some(HistoryEntry { event, at, kind, .. }) = history.shown(index).copied() else { return };
        let (glyph, marker_style) = mark(canvas, kind);
        let (text, _) = sentence(world, event, labels).unwrap_or_else(|| (labels.forgotten.to_owned(), None));
        // Events after the viewed time are dimmed.
        let future = index >= now;
        let timestamp = at.to_string();
        let cursor = Some(index) == current && cx.timeline.is_past();
        let (cursor, cursor_style) =
            if cursor { (canvas.theme.glyphs.current, StyleRole::Past) } else { (" ", StyleRole::Plain) };
        canvas.text_right(
            row.x + time_width,
            row.y,
            row.x,
            &timestamp,
            if future { StyleRole::Ghost } else { StyleRole::Quiet },
        );
        let x = canvas.text(row.x + time_width, row.y, row.right(), cursor, cursor_style);
        let x = canvas.text(x, row.y, row.right(), glyph, if future { StyleRole::Ghost } else { marker_style });
        let style = match kind {
            _ if future => StyleRole::Ghost,
            Kind::Fault | Kind::Typed => StyleRole::Strong,
            _ => StyleRole::Plain,
        };
        canvas.text(x + 1, row.y, row.right(), &text, style);
    });
}

/// The events up to the viewed time with their indices, newest first. Typed lines are left to the console.
fn recent_events<'a>(cx: &'a ViewContext<'_>) -> impl Iterator<Item = (usize, &'a HistoryEntry)> {
    let history = cx.chronicle;
    let entries = (0..history.until(cx.timeline.now())).rev().filter_map(|index| Some((index, history.shown(index)?)));
    entries.filter(|(_, entry)| entry.kind != Kind::Typed)
}

/// Whether another view has events to show. A lesson has its own account of what happens.
pub(super) fn has_recent_events(cx: &ViewContext<'_>) -> bool {
    !cx.timeline.is_in_lesson() && recent_events(cx).next().is_some()
}

/// Draws the latest events in full, for another view.
pub(super) fn draw_recent_events(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    if area.is_empty() || !has_recent_events(cx) {
        return;
    }
    let labels = cx.words;
    let mut inside = canvas.pane(area, &[(labels.events, StyleRole::Plain)], cx.focused);
    let time = |at: Time| timeline::format_seconds((at - Time::ZERO).as_secs());
    let indent = "10m10s".len().max(time(cx.timeline.now()).len()) as u16 + 3;
    let mut earlier = 0;
    let mut free = usize::from(inside.height);
    let mut shown = Vec::new();
    for (index, entry) in recent_events(cx) {
        let text = sentence(cx.timeline.present().world(), entry.event, labels).map(|(text, _)| text);
        let lines = wrap_line(text.as_deref().unwrap_or(labels.forgotten), inside.width.saturating_sub(indent).into());
        if lines.len() > free && !shown.is_empty() {
            earlier = index + 1;
            break;
        }
        free = free.saturating_sub(lines.len());
        shown.push((entry, lines));
    }
    for (entry, lines) in shown.iter().rev() {
        let timestamp = format!("{:>1$} ", time(entry.at), usize::from(indent) - 3);
        canvas.row(inside, 0, &[(&timestamp, StyleRole::Quiet), mark(canvas, entry.kind)]);
        let style = if entry.kind == Kind::Fault { StyleRole::Strong } else { StyleRole::Plain };
        let text = Rect { x: inside.x + indent, width: inside.width.saturating_sub(indent), ..inside };
        let text = canvas.fit_list(text, lines.len());
        for (number, line) in (0..text.height).zip(lines) {
            canvas.row(text, number, &[(line, style)]);
        }
        canvas.subject(row(inside, 0), Subject::Event(entry.event));
        inside = below(inside, lines.len() as u16);
    }
    if earlier > 0 {
        canvas.footnote(area, &labels.render(&t!(screen_earlier_events, count = earlier)));
    }
}

/// Draws the reason, causes and effects of the selected event, or else of the latest one.
fn draw_causes(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (labels, history, world) = (cx.words, cx.chronicle, cx.timeline.present().world());
    let inside = indented(canvas.pane(area, &[(labels.because, StyleRole::Plain)], false));
    let index = selected(cx).or_else(|| history.until(cx.timeline.now()).checked_sub(1));
    let Some(entry) = index.and_then(|index| history.shown(index)) else { return };
    let describe = |event: EventId| sentence(world, event, labels);
    let mut lines: Vec<(String, StyleRole)> = Vec::new();
    let (text, reason) = describe(entry.event).unwrap_or_default();
    let steps = if inside.height <= 2 { 3 } else { MAX_CAUSES };
    let mut causes: Vec<(String, StyleRole)> = causes(world, entry.event, steps)
        .iter()
        .skip(1)
        .map(|step| (format!("{} {}", step.at, labels.render(&t!(ui_caused_by, cause = step.text))), StyleRole::Plain))
        .collect();
    if causes.is_empty() {
        let placeholder = if entry.kind == Kind::Typed { labels.typed_here } else { labels.first_cause };
        causes.push((placeholder.to_owned(), StyleRole::Quiet));
    }
    if inside.height <= 2 {
        // When space is short, the event's own reason comes before its causes.
        lines.extend(reason.map(|reason| (reason, StyleRole::Plain)));
        lines.extend(causes);
    } else {
        lines.push((text, StyleRole::Strong));
        lines.extend(reason.map(|reason| (reason, StyleRole::Plain)));
        lines.push((String::new(), StyleRole::Plain));
        lines.extend(causes);
        let effects = history.events.iter().filter(|other| other.cause == entry.event);
        let effects: Vec<&HistoryEntry> = effects.filter(|other| other.event != entry.event).take(12).collect();
        if !effects.is_empty() {
            lines.push((String::new(), StyleRole::Plain));
            lines.push((labels.led_to.to_owned(), StyleRole::Quiet));
        }
        for effect in effects {
            let text = describe(effect.event).map_or_else(String::new, |(text, _)| text);
            let delay = effect.at - entry.at;
            lines.push((format!("+{} {text}", super::super::text::round(delay)), StyleRole::Plain));
        }
    }
    let wrap = |(line, style): (String, StyleRole)| {
        wrap_line(&line, inside.width.into()).into_iter().map(move |piece| (piece, style))
    };
    let rows: Vec<_> = lines.into_iter().flat_map(wrap).collect();
    for (number, (piece, style)) in (0..inside.height).zip(&rows) {
        canvas.row(inside, number, &[(piece, *style)]);
    }
    if let count @ 1.. = rows.len().saturating_sub(inside.height.into()) {
        let keys = t!(screen_press, key = "Enter");
        canvas.footnote(area, &labels.render(&t!(screen_hidden, names = count.to_string(), keys)));
    }
}
