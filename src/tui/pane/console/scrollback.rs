//! Lays out command output for the prompt pane. Text wraps, but a wide table keeps one row per line.

use super::wide_table::WideTable;
use std::sync::Arc;
use unicode_width::UnicodeWidthStr;

/// Columns between tab stops.
const TAB: usize = 8;

/// Command output as screen rows.
#[derive(Debug, Default)]
pub(in crate::tui) struct Scrollback {
    pub rows: Vec<Row>,
    /// Each line as it was printed.
    pub lines: Vec<PrintedLine>,
}

/// A row of the screen.
#[derive(Clone, Debug)]
pub(in crate::tui) struct Row {
    pub text: String,
    /// The index of the printed line that it shows, or shows a part of.
    pub line: usize,
    /// Set if it belongs to a table that is wider than the pane.
    pub table: Option<Arc<WideTable>>,
}

#[derive(Debug)]
pub(in crate::tui) struct PrintedLine {
    pub text: String,
    pub is_table: bool,
    /// The row's cell under ERROR, and the screen column at which it ends.
    pub error: Option<(String, usize)>,
}

impl Scrollback {
    /// Reads the first `height` rows of a terminal screen.
    pub fn of(screen: &vt100::Screen, height: u16) -> Self {
        let width = screen.size().1.get();
        let mut lines: Vec<Vec<String>> = Vec::new();
        for (number, row) in (0..height).zip(screen.rows(0, width)) {
            match lines.last_mut() {
                Some(line) if screen.row_wrapped(number - 1) => line.push(row),
                _ => lines.push(vec![row]),
            }
        }
        Self::of_lines(&lines, width)
    }

    /// Lays out text that has no escape sequences.
    pub fn of_text<'a>(lines: impl Iterator<Item = &'a str>, width: u16) -> Self {
        let expand = |line: &str| {
            let (mut text, mut last_stop) = (String::new(), 0);
            // A carriage return starts the line again.
            for letter in line.trim_end().rsplit('\r').next().unwrap_or_default().chars() {
                match letter {
                    '\t' => {
                        text += &" ".repeat(TAB - text[last_stop..].width() % TAB);
                        last_stop = text.len();
                    }
                    _ if letter.is_control() => {}
                    _ => text.push(letter),
                }
            }
            wrapped(&text, width)
        };
        Self::of_lines(&lines.map(expand).collect::<Vec<_>>(), width)
    }

    /// Lays out lines, each of which is already split into rows.
    fn of_lines(lines: &[Vec<String>], width: u16) -> Self {
        let (mut output, mut rest) = (Self::default(), lines);
        while let Some(first) = rest.first() {
            let starts = column_starts(&first.concat());
            let body = rest[1..].iter().map(|line| line.concat()).take_while(|line| !is_header(line));
            let own_lines = std::iter::once(first.concat()).chain(body);
            let table: Vec<Vec<String>> = own_lines.map_while(|line| cells(&line, &starts)).collect();
            let (block, after) = rest.split_at(table.len().max(1));
            let first_line = output.lines.len();
            let errors = table.first().and_then(|head| error_column(head));
            output.lines.extend(block.iter().enumerate().map(|(number, line)| {
                let error = errors.filter(|column| number > 0 && !table[number][*column].is_empty());
                PrintedLine {
                    text: line.concat().trim_end().to_owned(),
                    is_table: !table.is_empty(),
                    error: error.map(|at| (table[number][at].clone(), starts[at] + table[number][at].width())),
                }
            }));
            if !table.is_empty() && block.iter().any(|line| line.len() > 1) {
                output.push_table(&table, first_line, usize::from(width));
            } else {
                for (line, rows) in (first_line..).zip(block) {
                    output.rows.extend(between_words(rows, width).iter().map(|row| Row {
                        text: row.trim_end().to_owned(),
                        line,
                        table: None,
                    }));
                }
            }
            rest = after;
        }
        output
    }

    fn push_table(&mut self, cells: &[Vec<String>], first_line: usize, width: usize) {
        let table = Arc::new(WideTable::of(cells));
        let is_wide = table.width() > width;
        let errors = error_column(&cells[0]);
        for (line, row) in (first_line..).zip(cells) {
            self.rows.push(Row { text: table.format(row), line, table: is_wide.then(|| table.clone()) });
            // An error is often the reason for running the command, so it must be readable without scrolling.
            if let Some(column) = errors
                && is_wide
                && line > first_line
                && !row[column].is_empty()
            {
                let error = crate::tui::text::wrap_line(&format!("  ERROR: {}", row[column]), width);
                self.rows.extend(error.into_iter().map(|text| Row { text, line, table: None }));
            }
        }
    }

    /// The width of the widest table.
    pub fn table_width(&self) -> usize {
        self.rows.iter().filter_map(|row| row.table.as_deref()).map(WideTable::width).max().unwrap_or(0)
    }

    /// The rows of a printed line.
    pub fn rows_of(&self, line: usize) -> std::ops::Range<usize> {
        self.rows.partition_point(|row| row.line < line)..self.rows.partition_point(|row| row.line <= line)
    }
}

/// Moves the breaks of a hard-wrapped line to its spaces. Only a word that is wider than the pane stays split.
fn between_words(rows: &[String], width: u16) -> Vec<String> {
    if rows.len() == 1 {
        return rows.to_vec();
    }
    let filled = crate::wrap::fill(rows.concat().trim_end(), width.into(), 0);
    filled.iter().flat_map(|row| wrapped(row, width)).collect()
}

/// Hard-wraps text to `width` columns.
pub(in crate::tui) fn wrapped(text: &str, width: u16) -> Vec<String> {
    let mut lines = vec![String::new()];
    let mut column = 0;
    for letter in text.chars() {
        let char_width = unicode_width::UnicodeWidthChar::width(letter).unwrap_or(0);
        if letter == '\n' || column + char_width > usize::from(width) {
            lines.push(String::new());
            column = 0;
        }
        if letter != '\n' {
            lines.last_mut().expect("there is one").push(letter);
            column += char_width;
        }
    }
    lines
}

/// Shortens the progress lines that would wrap. Docker redraws them by moving up one row per line.
pub(in crate::tui) fn clip_progress(text: &str, width: usize) -> String {
    const REDRAW: &str = "\x1b[2K\r";
    let clip = |(index, piece): (usize, &str)| match piece.split_once("\r\x1b[") {
        Some((line, rest)) if index > 0 && !line.contains('\n') && line.chars().count() > width => {
            format!("{}\r\x1b[{rest}", line.chars().take(width).collect::<String>())
        }
        _ => piece.to_owned(),
    };
    text.split(REDRAW).enumerate().map(clip).collect::<Vec<_>>().join(REDRAW)
}

fn error_column(head: &[String]) -> Option<usize> {
    head.iter().position(|heading| heading == "ERROR")
}

/// Where the columns of an upper-case table header start. Empty for any other line.
fn column_starts(line: &str) -> Vec<usize> {
    let bytes = line.as_bytes();
    if !bytes.first().is_some_and(u8::is_ascii_uppercase) || !line.is_ascii() || line.contains(char::is_lowercase) {
        return Vec::new();
    }
    (0..bytes.len()).filter(|at| *at == 0 || (bytes[*at] != b' ' && bytes[..*at].ends_with(b"  "))).collect()
}

/// Whether a line begins another table. Its columns may happen to line up with those of the table above it.
fn is_header(line: &str) -> bool {
    column_starts(line).len() > 1 && !line.contains(|letter: char| letter.is_ascii_digit())
}

/// Splits a line at the given columns, if it is a row of that table.
fn cells(line: &str, starts: &[usize]) -> Option<Vec<String>> {
    let second = *starts.get(1)?;
    let letters: Vec<char> = line.chars().collect();
    let aligned = |start: &usize| *start > letters.len() || letters[..*start].ends_with(&[' ', ' ']);
    if letters.len() <= second || !starts[1..].iter().all(aligned) {
        return None;
    }
    let ends = starts[1..].iter().copied().chain([letters.len()]);
    let cell = |(start, end): (&usize, usize)| letters.iter().take(end).skip(*start).collect::<String>();
    Some(starts.iter().zip(ends).map(|range| cell(range).trim_end().to_owned()).collect())
}
