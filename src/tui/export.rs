//! Exports a drawn buffer as plain text, ANSI text, SVG or an asciinema recording.

use super::lab::Lab;
use crate::confidential::ConfidentialValues;
use crate::engine::{Duration, Time};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier, Style};
use std::fmt::Write;

/// The cells of a row, skipping those covered by a wide character.
fn row(buffer: &Buffer, y: u16) -> impl Iterator<Item = (u16, &Cell)> {
    let mut next = buffer.area.x;
    (buffer.area.left()..buffer.area.right()).filter_map(move |x| {
        let cell = &buffer[(x, y)];
        let covered = x < next;
        if !covered {
            next = x + u16::try_from(unicode_width::UnicodeWidthStr::width(cell.symbol())).unwrap_or(1).max(1);
        }
        (!covered).then_some((x, cell))
    })
}

/// Overwrites the confidential values on a screen, cell by cell.
pub(super) fn mask(buffer: &mut Buffer, values: &ConfidentialValues) {
    for y in buffer.area.top()..buffer.area.bottom() {
        let mut line = String::new();
        let mut columns = Vec::new();
        for (x, cell) in row(buffer, y) {
            columns.push((line.len(), x));
            line += cell.symbol();
        }
        for range in values.masked_ranges(&line) {
            for (_, x) in columns.iter().filter(|(offset, _)| range.contains(offset)) {
                buffer[(*x, y)].set_char('*');
            }
        }
    }
}

/// The buffer as plain text.
pub fn text(buffer: &Buffer) -> String {
    let mut out = String::new();
    for y in buffer.area.top()..buffer.area.bottom() {
        let line: String = row(buffer, y).map(|(_, cell)| cell.symbol()).collect();
        let _ = writeln!(out, "{}", line.trim_end());
    }
    out
}

/// Splits a row into runs of one style, as (first column, text, style).
fn style_runs(buffer: &Buffer, y: u16) -> Vec<(u16, String, Style)> {
    let mut runs: Vec<(u16, String, Style)> = Vec::new();
    for (x, cell) in row(buffer, y) {
        match runs.last_mut() {
            Some((_, text, style)) if *style == cell.style() => text.push_str(cell.symbol()),
            _ => runs.push((x, cell.symbol().to_owned(), cell.style())),
        }
    }
    runs
}

/// A colour's index in the 16-colour ANSI palette.
fn ansi_index(colour: Option<Color>) -> Option<usize> {
    const COLOURS: [Color; 16] = [
        Color::Black,
        Color::Red,
        Color::Green,
        Color::Yellow,
        Color::Blue,
        Color::Magenta,
        Color::Cyan,
        Color::Gray,
        Color::DarkGray,
        Color::LightRed,
        Color::LightGreen,
        Color::LightYellow,
        Color::LightBlue,
        Color::LightMagenta,
        Color::LightCyan,
        Color::White,
    ];
    colour.and_then(|colour| COLOURS.iter().position(|candidate| *candidate == colour))
}

/// The buffer as text with ANSI escape codes.
pub fn ansi(buffer: &Buffer) -> String {
    (buffer.area.top()..buffer.area.bottom()).map(|y| ansi_row(buffer, y) + "\n").collect()
}

fn ansi_row(buffer: &Buffer, y: u16) -> String {
    let mut out = String::new();
    for (_, text, style) in style_runs(buffer, y) {
        let mut codes = vec!["0".to_owned()];
        let modifiers =
            [(Modifier::BOLD, "1"), (Modifier::DIM, "2"), (Modifier::UNDERLINED, "4"), (Modifier::REVERSED, "7")];
        codes.extend(
            modifiers
                .iter()
                .filter(|(modifier, _)| style.add_modifier.contains(*modifier))
                .map(|(_, code)| (*code).to_owned()),
        );
        codes.extend(match style.fg {
            Some(Color::Rgb(red, green, blue)) => Some(format!("38;2;{red};{green};{blue}")),
            colour => ansi_index(colour).map(|index| if index < 8 { 30 + index } else { 82 + index }.to_string()),
        });
        let _ = write!(out, "\x1b[{}m{text}", codes.join(";"));
    }
    out + "\x1b[0m"
}

/// Frames per second of an asciinema recording.
const FRAME_RATE: i64 = 10;
const MAX_FRAMES: usize = (crate::engine::limits::MAX_CAST_DURATION.as_secs() * FRAME_RATE) as usize + 1;

/// An asciinema v2 recording from the viewed time to `until`, at `speed` virtual seconds per second. Each frame
/// contains only the changed rows.
pub fn asciicast(lab: &mut Lab, area: Rect, until: Option<Time>, speed: u16) -> String {
    let header = serde_json::json!({ "version": 2, "width": area.width, "height": area.height, "title": "swarmlab" });
    let mut out = format!("{header}\n");
    let end = lab.timeline().present().world().now();
    let until = until.unwrap_or(end);
    let slice = Duration::from_nanos(1_000_000_000 / FRAME_RATE) * i64::from(speed);
    let confidential = lab.timeline().present().confidential_values();
    let mut last: Option<Buffer> = None;
    for frame in 0..MAX_FRAMES {
        let mut buffer = Buffer::empty(area);
        lab.show_masked(&mut buffer, &confidential);
        let mut text = if last.is_none() { "\x1b[?25l\x1b[2J".to_owned() } else { String::new() };
        for y in area.top()..area.bottom() {
            let same = |last: &Buffer| (area.left()..area.right()).all(|x| last[(x, y)] == buffer[(x, y)]);
            if !last.as_ref().is_some_and(same) {
                let _ = write!(text, "\x1b[{};1H{}", y - area.top() + 1, ansi_row(&buffer, y));
            }
        }
        if !text.is_empty() {
            let tenths = frame as i64 * (10 / FRAME_RATE);
            let _ = writeln!(out, "[{}.{}, \"o\", {}]", tenths / 10, tenths % 10, serde_json::Value::from(text));
        }
        let now = lab.timeline().now();
        if now >= until {
            break;
        }
        lab.pass(slice.min(until - now));
        last = Some(buffer);
    }
    out
}

/// The width and height of a cell, in SVG units.
const CELL: (u16, u16) = (10, 19);
/// The dark and light themes, as (background, foreground, ANSI palette).
const THEMES: [(&str, &str, [&str; 16]); 2] = [
    (
        "#16181d",
        "#e6e6e6",
        [
            "#3a3f4b", "#ff7b72", "#7ee787", "#f0c674", "#79b8ff", "#d2a8ff", "#56d4dd", "#c9d1d9", "#8b949e",
            "#ffa198", "#a5f0b0", "#ffdf8e", "#a5d6ff", "#e2c5ff", "#9be9f0", "#ffffff",
        ],
    ),
    (
        "#ffffff",
        "#24292f",
        [
            "#24292f", "#b3261e", "#1a7f37", "#8a6100", "#0550ae", "#8250df", "#0b7285", "#57606a", "#6e7781",
            "#a40e26", "#116329", "#633c01", "#0969da", "#6639ba", "#1b7c83", "#24292f",
        ],
    ),
];

/// The buffer as an SVG image with a dark or light background.
pub fn svg(buffer: &Buffer, light: bool) -> String {
    let (area, (background, foreground, palette)) = (buffer.area, THEMES[usize::from(light)]);
    let (width, height) = (u32::from(area.width) * u32::from(CELL.0), u32::from(area.height) * u32::from(CELL.1));
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" \
         font-family=\"'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"16.6\">\n\
         <rect width=\"100%\" height=\"100%\" fill=\"{background}\"/>\n"
    );
    for y in area.top()..area.bottom() {
        for (x, text, style) in style_runs(buffer, y) {
            let colour_code = match style.fg {
                Some(Color::Rgb(red, green, blue)) => format!("#{red:02x}{green:02x}{blue:02x}"),
                colour => ansi_index(colour).map_or(foreground, |index| palette[index]).to_owned(),
            };
            let reversed = style.add_modifier.contains(Modifier::REVERSED);
            let (left, top) = (u32::from(x) * u32::from(CELL.0), u32::from(y) * u32::from(CELL.1));
            let columns = u32::try_from(unicode_width::UnicodeWidthStr::width(text.as_str())).unwrap_or(0);
            let length = columns * u32::from(CELL.0);
            if reversed {
                let cell_height = CELL.1;
                let _ = writeln!(
                    out,
                    "<rect x=\"{left}\" y=\"{top}\" width=\"{length}\" height=\"{cell_height}\" fill=\"{colour_code}\"/>"
                );
            }
            let bold = if style.add_modifier.contains(Modifier::BOLD) { " font-weight=\"bold\"" } else { "" };
            let dim = if style.add_modifier.contains(Modifier::DIM) { " opacity=\"0.55\"" } else { "" };
            let underline =
                if style.add_modifier.contains(Modifier::UNDERLINED) { " text-decoration=\"underline\"" } else { "" };
            let fill = if reversed { background } else { &colour_code };
            // Position each word separately, so that a fallback font cannot shift the rest of the row.
            let mut left = left;
            for word in text.split(' ') {
                let columns = u32::try_from(unicode_width::UnicodeWidthStr::width(word)).unwrap_or(0);
                if !word.is_empty() {
                    let word = word.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
                    let _ = writeln!(
                        out,
                        "<text x=\"{left}\" y=\"{}\" fill=\"{fill}\"{bold}{underline}{dim}>{word}</text>",
                        top + 15
                    );
                }
                left += (columns + 1) * u32::from(CELL.0);
            }
        }
    }
    out + "</svg>\n"
}
