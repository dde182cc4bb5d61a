//! The pane of Raft messages in flight, named as in the Raft paper.

use super::{MemberRow, ViewContext, member_name};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::observe::entries::message_text;
use crate::swarm::world::event::{Body, Event, Packet};
use crate::tui::canvas::{Canvas, columns};
use crate::tui::table::{indented, row};
use crate::tui::text::round;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;
use std::sync::Arc;

/// Width of a message's progress bar.
const BAR_WIDTH: usize = 5;

/// The Raft messages on their way, with their arrival times.
pub(super) fn in_flight(cx: &ViewContext<'_>) -> Vec<(Time, Arc<Packet>)> {
    let raft = |event: &Event| match event {
        Event::Packet(packet) if matches!(packet.body, Body::Raft(_)) => Some(packet.clone()),
        _ => None,
    };
    cx.world.env.kernel.waiting(raft)
}

/// Draws the pane.
pub(super) fn draw(cx: &ViewContext<'_>, canvas: &mut Canvas<'_>, area: Rect, members: &[MemberRow<'_>]) {
    let labels = cx.words;
    let in_flight = in_flight(cx);
    let count = labels.render(&t!(ui_message_count, count = in_flight.len()));
    let inside = indented(canvas.pane(
        area,
        &[(labels.flight, StyleRole::Plain), ("  ", StyleRole::Plain), (&count, StyleRole::Quiet)],
        false,
    ));
    let lines = Vec::from_iter(in_flight.iter().filter_map(|(at, packet)| Line::of(cx, canvas, members, *at, packet)));
    // Where a row is too short for a message, its content goes below its path, if there are rows for that.
    let is_stacked =
        2 * lines.len() <= usize::from(inside.height) && lines.iter().any(|line| line.width() > inside.width);
    let inside = canvas.fit_list(inside, lines.len());
    for (number, line) in (0..inside.height).step_by(1 + usize::from(is_stacked)).zip(&lines) {
        let parts = line.parts();
        let (first, second) = parts.split_at(if is_stacked { 3 } else { parts.len() });
        canvas.row(row(inside, number), 0, first);
        if is_stacked {
            canvas.row(row(inside, number + 1), 0, second);
        }
    }
}

/// What is shown of one message.
struct Line {
    ends: String,
    bar: String,
    eta: String,
    content: String,
}

impl Line {
    fn of(
        cx: &ViewContext<'_>,
        canvas: &Canvas<'_>,
        members: &[MemberRow<'_>],
        at: Time,
        packet: &Packet,
    ) -> Option<Self> {
        let Body::Raft(message) = &packet.body else { return None };
        let (glyphs, remaining) = (canvas.theme.glyphs, at - cx.world.now());
        // Estimate the progress from the link's maximum latency.
        let link = cx.world.env.net.link(packet.from, packet.to);
        let max_latency = (link.latency + link.jitter).max(Duration::from_nanos(1));
        let travelled = BAR_WIDTH
            - usize::try_from(remaining.min(max_latency).as_nanos() * BAR_WIDTH as i64 / max_latency.as_nanos())
                .unwrap_or(0)
                .min(BAR_WIDTH);
        let bar = format!(
            "{}{}{}",
            glyphs.border[0].repeat(travelled),
            glyphs.arrows[0],
            glyphs.none.repeat(BAR_WIDTH - travelled)
        );
        let ends = format!(
            "{} {} {}  ",
            member_name(members, message.from),
            glyphs.arrows[0],
            member_name(members, message.to)
        );
        let content = cx.words.render(&message_text(message));
        Some(Self { ends, bar, eta: format!("  {}", round(remaining)), content })
    }

    fn parts(&self) -> [(&str, StyleRole); 5] {
        [
            (&self.ends, StyleRole::Strong),
            (&self.bar, StyleRole::Busy),
            (&self.eta, StyleRole::Quiet),
            ("  ", StyleRole::Plain),
            (&self.content, StyleRole::Plain),
        ]
    }

    fn width(&self) -> u16 {
        self.parts().iter().map(|(text, _)| columns(text)).sum()
    }
}
