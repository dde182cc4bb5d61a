//! The pane of Raft messages in flight, named as in the Raft paper.

use super::{Scene, Seat, called};
use crate::engine::{Duration, Time};
use crate::i18n::t;
use crate::observe::entries::message_text;
use crate::swarm::world::event::{Body, Event, Packet};
use crate::tui::canvas::Canvas;
use crate::tui::detail::round;
use crate::tui::table::{indented, row};
use crate::tui::theme::Ink;
use ratatui::layout::Rect;
use std::sync::Arc;

/// Width of a message's progress bar.
const WAY: usize = 5;

/// Draws the pane.
pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, seats: &[Seat<'_>]) {
    let (words, world) = (scene.words, scene.world);
    let raft = |event: &Event| match event {
        Event::Packet(packet) if matches!(packet.body, Body::Raft(_)) => Some(packet.clone()),
        _ => None,
    };
    let flying: Vec<(Time, Arc<Packet>)> = world.env.kernel.waiting(raft);
    let count = words.render(&t!(ui_message_count, count = flying.len()));
    let inside =
        indented(canvas.pane(area, &[(words.flight, Ink::Plain), ("  ", Ink::Plain), (&count, Ink::Quiet)], false));
    if flying.is_empty() {
        for (number, line) in (0..).zip(crate::tui::over::folded(words.nothing_flies, usize::from(inside.width))) {
            canvas.row(row(inside, number), 0, &[(&line, Ink::Quiet)]);
        }
        return;
    }
    let (glyphs, now) = (canvas.theme.glyphs, world.now());
    for (number, (at, packet)) in (0..inside.height).zip(&flying) {
        let Body::Raft(message) = &packet.body else { continue };
        let left = *at - now;
        // Estimate the progress from the link's maximum latency.
        let link = world.env.net.link(packet.from, packet.to);
        let whole = (link.latency + link.jitter).max(Duration::from_nanos(1));
        let gone =
            WAY - usize::try_from(left.min(whole).as_nanos() * WAY as i64 / whole.as_nanos()).unwrap_or(0).min(WAY);
        let way = format!("{}{}{}", glyphs.border[0].repeat(gone), glyphs.arrows[0], glyphs.none.repeat(WAY - gone));
        let ends = format!("{} {} {}  ", called(seats, message.from), glyphs.arrows[0], called(seats, message.to));
        let later = format!("  {}", round(left));
        canvas.row(
            row(inside, number),
            0,
            &[
                (&ends, Ink::Strong),
                (&way, Ink::Busy),
                (&later, Ink::Quiet),
                ("  ", Ink::Plain),
                (&words.render(&message_text(message)), Ink::Plain),
            ],
        );
    }
}
