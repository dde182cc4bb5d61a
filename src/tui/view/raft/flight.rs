//! The pane of Raft messages in flight, named as in the Raft paper.

use super::{MemberRow, ViewContext, member_name};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::observe::entries::message_text;
use crate::swarm::world::event::{Body, Event, Packet};
use crate::tui::canvas::Canvas;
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
    let (labels, world) = (cx.words, cx.world);
    let in_flight = in_flight(cx);
    let count = labels.render(&t!(ui_message_count, count = in_flight.len()));
    let inside = indented(canvas.pane(
        area,
        &[(labels.flight, StyleRole::Plain), ("  ", StyleRole::Plain), (&count, StyleRole::Quiet)],
        false,
    ));
    let inside = canvas.fit_list(inside, in_flight.len());
    let (glyphs, now) = (canvas.theme.glyphs, world.now());
    for (number, (at, packet)) in (0..inside.height).zip(&in_flight) {
        let Body::Raft(message) = &packet.body else { continue };
        let remaining = *at - now;
        // Estimate the progress from the link's maximum latency.
        let link = world.env.net.link(packet.from, packet.to);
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
        let eta = format!("  {}", round(remaining));
        canvas.row(
            row(inside, number),
            0,
            &[
                (&ends, StyleRole::Strong),
                (&bar, StyleRole::Busy),
                (&eta, StyleRole::Quiet),
                ("  ", StyleRole::Plain),
                (&labels.render(&message_text(message)), StyleRole::Plain),
            ],
        );
    }
}
