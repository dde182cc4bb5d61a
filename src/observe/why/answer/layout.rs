//! Renders the lines of an explanation in one language, with a time column, aligned tables and word wrap.

use crate::engine::Time;
use crate::i18n::{Locale, Text, aligned};
use crate::observe::why::base::explanation::{Explanation, Line};
use std::fmt;
use unicode_width::UnicodeWidthStr;

/// The terminal width that explanations are wrapped to.
pub(super) const WIDTH: usize = 80;
/// The width below which nested tables no longer fit.
const MIN_WIDTH: usize = 48;
/// The narrowest last column of a table that is wrapped in place.
const MIN_COLUMN: usize = 30;

impl Explanation {
    /// Renders the explanation for a terminal of 80 columns. Every line ends with a newline.
    pub fn render(&self, locale: Locale) -> String {
        self.render_for(locale, None)
    }

    /// Like [`Self::render`], for a terminal of this width.
    pub(crate) fn render_for(&self, locale: Locale, width: Option<u16>) -> String {
        render(&self.lines, locale, width.map_or(WIDTH, |width| usize::from(width).max(MIN_WIDTH)))
    }
}

impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.render(Locale::ENGLISH))
    }
}

fn render(lines: &[Line], locale: Locale, width: usize) -> String {
    let timed = |at: Option<Time>, text| {
        paragraph(&format!("  {:>12}  ", at.map(|at| at.to_string()).unwrap_or_default()), text, locale, width)
    };
    let rendered = lines.iter().map(|line| match line {
        Line::Note(text) | Line::Heading(text) => paragraph("", text, locale, width),
        Line::Verdicts { verdicts, .. } => verdicts.iter().map(|text| paragraph("", text, locale, width)).collect(),
        Line::Detail(text) => paragraph("  ", text, locale, width),
        Line::Quote(text) => paragraph("    | ", text, locale, width),
        Line::Command(line) => format!("    {line}\n"),
        Line::Link { at, text } => timed(Some(*at), text),
        Line::Aside { at, text } => timed(*at, text),
        Line::Table(rows) | Line::Path(rows) => table(rows, locale, width),
        Line::Indented(lines) => indented(&render(lines, locale, width - 2)),
        Line::Blank => "\n".to_owned(),
    });
    rendered.collect()
}

fn indented(text: &str) -> String {
    text.lines().map(|line| if line.is_empty() { "\n".to_owned() } else { format!("  {line}\n") }).collect()
}

/// Wraps text with a hanging indent. A command in backticks is never split, so that it can be copied.
fn paragraph(margin: &str, text: &Text, locale: Locale, width: usize) -> String {
    let text = text.render(locale);
    let mut quoted = false;
    let words = text.split(|letter| {
        quoted ^= letter == '`';
        letter == ' ' && !quoted
    });
    let hanging = margin.len() + 2;
    let (mut out, mut column) = (margin.to_owned(), margin.len());
    for (index, word) in words.enumerate() {
        let needed = word.width();
        // Do not break before a command that is too long for any line.
        let can_fit = hanging + needed <= width || !word.contains('`');
        if index > 0 && column + 1 + needed > width && can_fit {
            out += &format!("\n{:hanging$}", "");
            column = hanging;
        } else if index > 0 {
            out.push(' ');
            column += 1;
        }
        out += word;
        column += word.width();
    }
    out.replace('\u{a0}', " ") + "\n"
}

/// Aligns the columns and continues a long row below its last column, or near the margin if that column is too narrow.
fn table(rows: &[Vec<Text>], locale: Locale, width: usize) -> String {
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.iter().map(|cell| cell.render(locale)).collect()).collect();
    let leading = rows.first().map_or(0, |head| head.len().saturating_sub(1));
    let widest = |column: usize| rows.iter().map(|row| row[column].width()).max().unwrap_or(0);
    let last: usize = (0..leading).map(|column| widest(column) + 2).sum();
    let last = if last + MIN_COLUMN > width { 8 } else { last };
    let mut out = String::new();
    for mut rest in aligned(&rows).lines() {
        let mut indent = 2;
        while !rest.is_empty() {
            let (available, fixed) = (width - indent, last.saturating_sub(indent - 2));
            let mut spaces = rest.rmatch_indices(' ').map(|(at, _)| at);
            let space =
                spaces.find(|at| rest.width() > available && (fixed + 1..=available).contains(&rest[..*at].width()));
            let (line, remainder) = space.map_or((rest, ""), |at| (&rest[..at], &rest[at + 1..]));
            out += &format!("{:indent$}{}\n", "", line.trim_end());
            (rest, indent) = (remainder, last + 4);
        }
    }
    out
}
