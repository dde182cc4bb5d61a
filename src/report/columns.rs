//! Lays out a table of long names and short values in 80 columns.

use super::text::escaped;
use crate::wrap;
use unicode_width::UnicodeWidthStr;

/// The columns of a report's text.
pub(super) const WIDTH: usize = 80;
const GAP: usize = 2;

/// A blank line and the table, whose first row is its heading. Each row has a name and then its values.
///
/// A name may run into empty cells. If it would reach a value, the values move to the next line. A name that is wider than
/// the table continues at column `indent`.
pub(super) fn table(rows: &[Vec<String>], indent: usize) -> String {
    let names: Vec<String> = rows.iter().map(|row| format!("  {}", escaped(&row[0]).replace('\n', " "))).collect();
    let values = aligned_values(rows);
    let longest = names.iter().map(|name| name.width()).max().unwrap_or(0);
    let name_width = longest.min(WIDTH.saturating_sub(values[0].width())).max(names[0].width());
    let mut out = String::from("\n");
    for (name, values) in names.iter().zip(&values) {
        let mut lines = wrap::fill(name, WIDTH, indent);
        if let Some(blanks) = values.find(|letter| letter != ' ') {
            let start = name_width + blanks;
            let last = lines.pop_if(|last| last.width() + GAP <= start).unwrap_or_default();
            lines.push(format!("{last}{}{}", " ".repeat(start - last.width()), values.trim()));
        }
        out += &(lines.join("\n") + "\n");
    }
    out
}

/// The values of each row, right-aligned in their columns.
fn aligned_values(rows: &[Vec<String>]) -> Vec<String> {
    let mut lines = vec![String::new(); rows.len()];
    for column in 1..rows[0].len() {
        let width = GAP + rows.iter().map(|row| row[column].width()).max().unwrap_or(0);
        for (line, row) in lines.iter_mut().zip(rows) {
            *line += &format!("{:>width$}", row[column]);
        }
    }
    lines
}
