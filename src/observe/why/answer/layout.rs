//! Renders the lines of an explanation in one language, with a time column, aligned tables and word wrap.
//!
//! The legacy locale also keeps the line breaks of release 0.1.0, because a scenario may match on a whole line.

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
    let legacy = locale == Locale::LEGACY;
    let timed = |at: Option<Time>, text| {
        paragraph(&format!("  {:>12}  ", at.map(|at| at.to_string()).unwrap_or_default()), text, locale, width)
    };
    let rendered = lines.iter().map(|line| match line {
        Line::Heading(text) if legacy => text.render(locale) + "\n",
        Line::Note(text) | Line::Heading(text) => paragraph("", text, locale, width),
        Line::Verdicts { verdicts, .. } => verdicts.iter().map(|text| paragraph("", text, locale, width)).collect(),
        Line::Detail(text) => paragraph("  ", text, locale, width),
        Line::Quote(text) => paragraph("    | ", text, locale, width),
        Line::Command(line) if locale == BEFORE_MERGED_BOOTS => format!("    {}\n", with_boots_apart(line)),
        Line::Command(line) => format!("    {line}\n"),
        Line::Link { at, text } => timed(Some(*at), text),
        Line::Aside { at, text } => timed(*at, text),
        Line::Path(rows) if legacy => indented(&Text::table(rows.clone()).render(locale)),
        Line::Table(rows) | Line::Path(rows) => table(rows, locale, width),
        Line::Indented(lines) => indented(&render(lines, locale, if legacy { width } else { width - 2 })),
        Line::Blank => "\n".to_owned(),
    });
    rendered.collect()
}

const BEFORE_MERGED_BOOTS: Locale = Locale::of_release("en-2a8c478");

/// Writes `boot m2 m3` as `boot m2; boot m3`, which checks of that wording expect.
fn with_boots_apart(line: &str) -> String {
    let commands = line.split("; ").map(|command| match command.strip_prefix("boot ") {
        Some(hosts) => format!("boot {}", hosts.replace(' ', "; boot ")),
        None => command.to_owned(),
    });
    Vec::from_iter(commands).join("; ")
}

fn indented(text: &str) -> String {
    text.lines().map(|line| if line.is_empty() { "\n".to_owned() } else { format!("  {line}\n") }).collect()
}

/// Wraps text with a hanging indent. A command in backticks is never split, so that it can be copied.
fn paragraph(margin: &str, text: &Text, locale: Locale, width: usize) -> String {
    let (text, legacy) = (text.render(locale), locale == Locale::LEGACY);
    if legacy && (text.contains("$ ") || text.contains('\n')) {
        return format!("{margin}{text}\n");
    }
    let text = if legacy { text.replace(" at ", "\u{a0}at\u{a0}") } else { text };
    let mut quoted = false;
    let words = text.split(|letter| {
        quoted ^= letter == '`';
        letter == ' ' && !quoted
    });
    let hanging = margin.len() + 2;
    let (mut out, mut column) = (margin.to_owned(), margin.len());
    for (index, word) in words.enumerate() {
        let needed = if legacy { word.split(' ').next().unwrap_or(word).width() } else { word.width() };
        // Do not break before a command that is too long for any line.
        let can_fit = legacy || hanging + needed <= width || !word.contains('`');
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
