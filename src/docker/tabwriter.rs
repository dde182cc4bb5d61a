//! Go's `text/tabwriter` with Docker's settings: minimum cell width 10, padding 3.
//!
//! cli.md §4.1. A row is cells joined by TAB; the last cell of a row is not padded.

use std::ops::Range;

const MIN_WIDTH: usize = 10;
const PADDING: usize = 3;

/// Lays out rows (cells separated by TAB, each row ended by a newline).
pub fn layout(text: &str) -> String {
    layout_with(text, MIN_WIDTH, PADDING)
}

/// Like [`layout`], with a custom minimum width and padding.
pub fn layout_with(text: &str, minimum: usize, padding: usize) -> String {
    // Each tab-terminated cell, with its length in characters and the width of its column.
    let mut cells: Vec<(&str, usize, usize)> = Vec::new();
    // For each line: its range in `cells`, and the text after its last tab.
    let mut rows: Vec<(Range<usize>, &str)> = Vec::new();
    for line in text.lines() {
        let (first, mut start, mut length) = (cells.len(), 0, 0);
        for (at, byte) in line.bytes().enumerate() {
            if byte == b'\t' {
                cells.push((&line[start..at], length, 0));
                (start, length) = (at + 1, 0);
            } else {
                length += usize::from(line.is_char_boundary(at));
            }
        }
        rows.push((first..cells.len(), &line[start..]));
    }
    for column in 0..rows.iter().map(|(row, _)| row.len()).max().unwrap_or(0) {
        for block in rows.split(|(row, _)| row.len() <= column) {
            let longest = block.iter().map(|(row, _)| cells[row.start + column].1).max().unwrap_or(0);
            for (row, _) in block {
                cells[row.start + column].2 = minimum.max(longest + padding);
            }
        }
    }
    let mut out = String::with_capacity(2 * text.len());
    for (row, last) in rows {
        for &(cell, length, width) in &cells[row] {
            out.push_str(cell);
            out.extend(std::iter::repeat_n(' ', width - length));
        }
        out.push_str(last);
        out.push('\n');
    }
    out
}

#[cfg(test)]
mod tests {
    use super::layout;

    #[test]
    fn matches_docker_headers() {
        assert_eq!(
            layout("ID\tNAME\tMODE\tREPLICAS\tIMAGE\tPORTS\n"),
            "ID        NAME      MODE      REPLICAS   IMAGE     PORTS\n"
        );
        assert_eq!(layout("NAME\tSERVICES\n"), "NAME      SERVICES\n");
        assert!(layout("NETWORK ID\tNAME\n0af2c4288be3\thost\n").starts_with("NETWORK ID     NAME\n"));
    }

    #[test]
    fn the_last_cell_is_not_padded_and_an_empty_one_leaves_the_padding_before_it() {
        assert_eq!(layout("A\tB\nlongest cell\t\n"), "A              B\nlongest cell   \n");
    }

    #[test]
    fn a_row_without_the_column_starts_a_new_block() {
        let long = "x".repeat(70);
        let expected = format!("{long}   1\na{}2\nbreak\nb         3\n", " ".repeat(72));
        assert_eq!(layout(&format!("{long}\t1\na\t2\nbreak\nb\t3\n")), expected);
    }

    #[test]
    fn widths_are_code_points() {
        assert_eq!(layout("“…”\tx\n"), "“…”       x\n");
    }
}
