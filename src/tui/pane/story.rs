//! The caption of the latest Break or Repair, below the banner of the lab that opens under traffic.

use crate::scenario::first_minute::Caption;
use crate::tui::canvas::Canvas;
use crate::tui::table::indented;
use crate::tui::text::wrap_line;
use crate::tui::theme::StyleRole;
use ratatui::layout::Rect;

/// The longest caption, with what is lost at the ends of its rows.
const COLUMNS: u16 = 250;

/// The rows of the caption before the first press, at 80 columns.
pub(in crate::tui) const INTRO_ROWS: u16 = 2;

/// Below this height, the hosts need every row.
const MIN_HEIGHT: u16 = 20;

/// The height does not depend on the text, so that a new caption does not move the view.
pub(in crate::tui) fn rows(screen: Rect) -> u16 {
    if screen.height < MIN_HEIGHT { 0 } else { COLUMNS.div_ceil(screen.width.max(1)).min(screen.height / 8) }
}

pub(in crate::tui) fn draw(caption: &Caption, canvas: &mut Canvas<'_>, area: Rect) {
    let mut lines = wrap_line(&caption.text.render(canvas.locale), area.width.saturating_sub(2).into());
    if lines.len() > usize::from(area.height) {
        lines.truncate(area.height.into());
        if let Some(last) = lines.last_mut() {
            *last += canvas.theme.glyphs.more;
        }
    }
    let role = if caption.button.is_some() { StyleRole::Strong } else { StyleRole::Plain };
    for (number, line) in (0..).zip(&lines) {
        canvas.row(indented(area), number, &[(line, role)]);
    }
}
