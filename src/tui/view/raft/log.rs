//! The Raft log pane: each entry's state on each manager, and the leader's `matchIndex` and `nextIndex`.

use super::{Scene, Seat};
use crate::i18n::t;
use crate::observe::entries::{self, Held, held};
use crate::raft::Log;
use crate::tui::canvas::{Canvas, Subject};
use crate::tui::table::{below, indented, row};
use crate::tui::theme::Ink;
use ratatui::layout::Rect;

/// Width of the `matchIndex` and `nextIndex` columns.
const KNOWN: u16 = 13;

/// The rows needed without a border: the indexes, one per manager, and the description of an entry.
pub(super) fn rows(seats: &[Seat<'_>]) -> u16 {
    u16::try_from(seats.len() + 2).unwrap_or(u16::MAX)
}

/// Draws the log pane.
pub(super) fn draw(scene: &Scene<'_>, canvas: &mut Canvas<'_>, area: Rect, seats: &[Seat<'_>]) {
    let words = scene.words;
    let title = [(words.log, Ink::Plain), ("  ", Ink::Plain), (words.log_legend, Ink::Quiet)];
    let inside = indented(match area.height - rows(seats) {
        0 => area,
        1 => {
            canvas.row(indented(area), 0, &title);
            below(area, 1)
        }
        _ => canvas.pane(area, &title, false),
    });
    let last = seats.iter().filter_map(|seat| entries::log(seat.log_holder()?)).map(Log::last_index).max().unwrap_or(0);
    let highest =
        seats.iter().filter_map(|seat| entries::log(seat.log_holder()?)).map(Log::last_term).max().unwrap_or(0);
    let digits = |number: u64| u16::try_from(number.to_string().len()).unwrap_or(u16::MAX);
    let cell = (digits(last) + 1).max(digits(highest) + 3);
    let name = seats.iter().map(|seat| seat.name.chars().count()).max().unwrap_or(0);
    let indent = u16::try_from(name + 3).unwrap_or(u16::MAX).min(inside.width / 3);
    let has_leader = !scene.picture.raft.leader.is_empty();
    let known = if has_leader && inside.width > indent + KNOWN + 4 * cell { KNOWN } else { 0 };
    let room = u64::from(inside.width.saturating_sub(indent + known) / cell).max(1);
    let chosen = match scene.selected {
        Some(Subject::Entry(index)) => Some(*index),
        _ => None,
    };
    let end = chosen.map_or(last, |index| (index + room / 2).min(last)).max(room.min(last));
    let first = (end + 1).saturating_sub(room).max(1);
    let progress = crate::observe::Observed(scene.world).leader().map(|(_, manager)| &manager.raft);
    let column = |index: u64| inside.x + indent + u16::try_from(index - first).unwrap_or(0) * cell;
    for index in first..=end {
        let (x, number) = (column(index), index.to_string());
        canvas.text(x, inside.y, x + cell, &number, if Some(index) == chosen { Ink::Strong } else { Ink::Quiet });
    }
    if known > 0 {
        canvas.text(inside.right() - known + 1, inside.y, inside.right(), words.match_next, Ink::Strong);
    }
    let rows = inside.height.saturating_sub(2);
    for (number, seat) in (1..=rows).zip(seats) {
        let place = row(inside, number);
        let leads = seat.is_named(&scene.picture.raft.leader);
        let glyphs = canvas.theme.glyphs;
        let (mark, ink) = match (seat.up, leads) {
            (false, _) => (glyphs.down, Ink::Bad),
            (_, true) => (glyphs.leader, Ink::Leader),
            _ => (" ", Ink::Plain),
        };
        let x = canvas.text(place.x, place.y, place.x + indent, mark, ink);
        canvas.text(x + 1, place.y, place.x + indent, &seat.name, Ink::Plain);
        for index in first..=end {
            let (text, ink) = match seat.log_holder().and_then(|host| held(host, index)) {
                Some((term, Held::Applied)) => (format!("[{term}]"), Ink::Good),
                Some((term, Held::Committed)) => (format!("({term})"), Ink::Busy),
                Some((term, Held::Written)) => (format!(".{term}."), Ink::Waiting),
                Some((_, Held::Compacted)) => (format!(" {} ", glyphs.none), Ink::Quiet),
                None => continue,
            };
            canvas.text(column(index), place.y, column(index) + cell, &text, ink);
        }
        if let (1.., Some(progress)) = (known, progress.and_then(|raft| raft.progress_of(seat.id()))) {
            let text =
                if leads { words.leads.to_owned() } else { format!("{:>5} {:>5}", progress.matched, progress.next) };
            canvas.text(place.right() - known + 1, place.y, place.right(), &text, Ink::Plain);
        }
    }
    for index in first..=end {
        let place = Rect { x: column(index), y: inside.y, width: cell - 1, height: inside.height.saturating_sub(1) };
        canvas.subject(place, Subject::Entry(index));
    }
    let about = chosen.unwrap_or(last);
    let holders = seats.iter().filter_map(|seat| held(seat.log_holder()?, about)).count();
    let entry = seats.iter().filter_map(|seat| entries::log(seat.log_holder()?)).find_map(|log| log.entry(about));
    if let Some(entry) = entry.filter(|_| inside.height > 1) {
        let said = entries::summary(scene.world, entry);
        let line = words.render(&t!(
            ui_log_entry,
            index = about,
            count = holders,
            needed = seats.len() / 2 + 1,
            content = said
        ));
        canvas.row(row(inside, inside.height - 1), 0, &[(&line, Ink::Plain)]);
    }
}
