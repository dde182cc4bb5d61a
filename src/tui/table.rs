//! Table layout for views. Each column is as wide as its widest cell, and overflow is clipped on the right.

use super::canvas::Canvas;
use super::theme::StyleRole;
use ratatui::layout::Rect;
use unicode_width::UnicodeWidthStr;

/// Column widths.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Columns(Vec<u16>);

impl Columns {
    /// Computes the widths for these headers and rows.
    pub fn of<'c>(headers: &[&str], rows: impl IntoIterator<Item = &'c [String]>) -> Self {
        let mut widths: Vec<usize> = headers.iter().map(|head| head.width()).collect();
        for row in rows {
            for (width, cell) in widths.iter_mut().zip(row) {
                *width = (*width).max(cell.width());
            }
        }
        Self(widths.into_iter().map(|width| u16::try_from(width + 2).unwrap_or(u16::MAX)).collect())
    }

    /// Drops trailing columns that do not fit completely, since a truncated number would mislead.
    pub fn fit_to(mut self, width: u16) -> Self {
        let fits =
            |columns: &[u16]| columns.iter().fold(0, |sum: u16, column| sum.saturating_add(*column)) <= width + 2;
        while self.0.len() > 1 && !fits(&self.0) {
            self.0.pop();
        }
        self
    }

    /// Writes one row.
    pub fn draw<'c>(&self, canvas: &mut Canvas<'_>, area: Rect, cells: impl IntoIterator<Item = (&'c str, StyleRole)>) {
        let mut x = area.x;
        for ((cell, role), width) in cells.into_iter().zip(&self.0) {
            let end = x.saturating_add(*width).min(area.right());
            canvas.text(x, area.y, end, cell, role);
            x = end;
        }
    }

    /// Writes the header row.
    pub fn draw_headers(&self, canvas: &mut Canvas<'_>, area: Rect, headers: &[&str]) {
        self.draw(canvas, area, headers.iter().map(|head| (*head, StyleRole::Strong)));
    }
}

/// One row of an area, with zero height if it is out of range.
pub fn row(area: Rect, number: u16) -> Rect {
    Rect { y: area.y.saturating_add(number), height: u16::from(number < area.height), ..area }
}

/// The area without its first `rows` rows.
pub fn below(area: Rect, rows: u16) -> Rect {
    let rows = rows.min(area.height);
    Rect { y: area.y + rows, height: area.height - rows, ..area }
}

/// The area without its first column.
pub fn indented(area: Rect) -> Rect {
    Rect { x: area.x + u16::from(area.width > 0), width: area.width.saturating_sub(1), ..area }
}
