//! The Time view: the timeline strip, the event list, and the causes and effects of the selected event.

use super::Scene;
use crate::engine::EventId;
use crate::i18n::t;
use crate::observe::why::event::causes;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::chronicle::Happened;
use crate::tui::events::{Kind, sentence};
use crate::tui::strip::{self, LANES, RULER};
use crate::tui::table::{below, indented, row};
use crate::tui::theme::Ink;
use ratatui::layout::Rect;

/// From this width on the selected event has a column of its own.
const WIDE: u16 = 100;

/// Maximum number of causes shown beside the list.
const STEPS: usize = 6;

/// Draws the Time view.
pub fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let lanes = u16::try_from(LANES.len()).unwrap_or(0) + if scene.other.is_some() { 2 } else { 0 };
    // Leave at least half of the height to the events.
    let height = (RULER + lanes).min(area.height / 2);
    strip::draw(scene, canvas, Rect { height, ..indented(area) }, &LANES);
    let rest = below(area, height);
    if area.width >= WIDE {
        let width = rest.width * 3 / 5;
        events(scene, canvas, Rect { width, ..rest });
        about(scene, canvas, Rect { x: rest.x + width, width: rest.width - width, ..rest });
    } else {
        // Reserve one or two rows for the selected event's cause.
        let room = match rest.height {
            0..7 => 0,
            7..10 => 3,
            _ => 4,
        };
        events(scene, canvas, Rect { height: rest.height - room, ..rest });
        about(scene, canvas, below(rest, rest.height - room));
    }
}

/// The marker of an event category.
fn mark(canvas: &Canvas<'_>, kind: Kind) -> (&'static str, Ink) {
    let glyphs = canvas.theme.glyphs;
    match kind {
        Kind::Fault => (glyphs.down, Ink::Bad),
        Kind::Repair => (glyphs.mended, Ink::Good),
        Kind::Election => (glyphs.leader, Ink::Leader),
        Kind::Trouble => ("!", Ink::Bad),
        Kind::Typed => (" ", Ink::Plain),
        Kind::Node | Kind::Service | Kind::Task | Kind::Other => (glyphs.none, Ink::Quiet),
    }
}

/// The index of the selected event in the filtered list.
fn selected(scene: &Scene<'_>) -> Option<usize> {
    let Some(Subject::Event(event)) = scene.selected else { return None };
    let chronicle = scene.chronicle;
    match &chronicle.chosen {
        Some(chosen) => chosen.iter().position(|place| chronicle.events[*place as usize].event == *event),
        None => chronicle.events.iter().position(|happened| happened.event == *event),
    }
}

/// Draws the event list, scrolled to the selection or else to the viewed time.
pub(super) fn events(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (words, chronicle, world) = (scene.words, scene.chronicle, scene.timeline.present().world());
    let count = chronicle.count();
    let total = words.render(&t!(ui_event_count, shown = count, total = chronicle.events.len()));
    let mut title = vec![(words.events, Ink::Plain), ("  ", Ink::Plain), (&*total, Ink::Quiet)];
    if let Some(filter) = scene.filter {
        title.extend([("  ", Ink::Plain), ("& ", Ink::Key), (&*filter.text, Ink::Differs)]);
    }
    let inside = indented(canvas.pane(area, &title, scene.focused));
    if count == 0 {
        canvas.row(inside, 0, &[(words.no_events, Ink::Quiet)]);
        return;
    }
    let now = chronicle.until(scene.timeline.now());
    let here = now.checked_sub(1).or(Some(0));
    let subject =
        |place: usize| Subject::Event(chronicle.shown(place).map_or(EventId::ROOT, |happened| happened.event));
    // Size the time column for the latest timestamp.
    let last = chronicle.shown(count - 1).map_or(0, |last| last.at.to_string().len());
    let moments = u16::try_from(last).unwrap_or(u16::MAX).max(7);
    canvas.long_list(inside, (count, selected(scene), here), subject, |canvas, row, place| {
        let Some(Happened { event, at, kind, .. }) = chronicle.shown(place).copied() else { return };
        let (glyph, own_ink) = mark(canvas, kind);
        let (text, _) = sentence(world, event, words).unwrap_or_else(|| (words.forgotten.to_owned(), None));
        // Events after the viewed time are dimmed.
        let future = place >= now;
        let moment = at.to_string();
        let stands = Some(place) == here && scene.timeline.is_past();
        let (stands, own) = if stands { (canvas.theme.glyphs.current, Ink::Past) } else { (" ", Ink::Plain) };
        canvas.text_right(row.x + moments, row.y, row.x, &moment, if future { Ink::Ghost } else { Ink::Quiet });
        let x = canvas.text(row.x + moments, row.y, row.right(), stands, own);
        let x = canvas.text(x, row.y, row.right(), glyph, if future { Ink::Ghost } else { own_ink });
        let ink = match kind {
            _ if future => Ink::Ghost,
            Kind::Fault | Kind::Typed => Ink::Strong,
            _ => Ink::Plain,
        };
        canvas.text(x + 1, row.y, row.right(), &text, ink);
    });
}

/// Draws the reason, causes and effects of the selected event, or else of the latest one.
fn about(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect) {
    let (words, chronicle, world) = (scene.words, scene.chronicle, scene.timeline.present().world());
    let inside = indented(canvas.pane(area, &[(words.because, Ink::Plain)], false));
    let place = selected(scene).or_else(|| chronicle.until(scene.timeline.now()).checked_sub(1));
    let Some(happened) = place.and_then(|place| chronicle.shown(place)) else { return };
    let said = |event: EventId| sentence(world, event, words);
    let mut lines: Vec<(String, Ink)> = Vec::new();
    let (text, why) = said(happened.event).unwrap_or_default();
    let steps = if inside.height <= 2 { 3 } else { STEPS };
    let mut causes: Vec<(String, Ink)> = causes(world, happened.event, steps)
        .iter()
        .skip(1)
        .map(|step| (format!("{} {}", step.at, words.render(&t!(ui_caused_by, cause = step.text))), Ink::Plain))
        .collect();
    if causes.is_empty() {
        let nothing = if happened.kind == Kind::Typed { words.typed_here } else { words.first_cause };
        causes.push((nothing.to_owned(), Ink::Quiet));
    }
    if inside.height <= 2 {
        // When space is short, the event's own reason comes before its causes.
        lines.extend(why.map(|why| (why, Ink::Plain)));
        lines.extend(causes);
    } else {
        lines.push((text, Ink::Strong));
        lines.extend(why.map(|why| (why, Ink::Plain)));
        lines.push((String::new(), Ink::Plain));
        lines.extend(causes);
        let effects = chronicle.events.iter().filter(|other| other.cause == happened.event);
        let effects: Vec<&Happened> = effects.filter(|other| other.event != happened.event).take(12).collect();
        if !effects.is_empty() {
            lines.push((String::new(), Ink::Plain));
            lines.push((words.led_to.to_owned(), Ink::Quiet));
        }
        for effect in effects {
            let text = said(effect.event).map_or_else(String::new, |(text, _)| text);
            let later = effect.at - happened.at;
            lines.push((format!("+{} {text}", super::super::detail::round(later)), Ink::Plain));
        }
    }
    let mut number = 0;
    for (line, ink) in lines {
        for piece in super::super::over::folded(&line, usize::from(inside.width)) {
            if number < inside.height {
                canvas.row(row(inside, number), 0, &[(&piece, ink)]);
                number += 1;
            }
        }
    }
}
