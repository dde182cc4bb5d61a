//! Formats and wraps text for the screen.

use crate::engine::Duration;

/// Formats a duration, truncated to a readable precision.
pub fn round(span: Duration) -> String {
    let micros = span.as_nanos() / 1_000;
    let step = match micros.abs() {
        0..10_000 => 10,
        10_000..1_000_000 => 1_000,
        _ => 10_000,
    };
    Duration::from_micros(micros / step * step).to_string()
}

/// The offset of a line's text, after its indentation and any leading timestamp.
pub fn text_offset(line: &str) -> usize {
    let indent = line.len() - line.trim_start().len();
    let timestamp = line[indent..].split_once("  ").filter(|(timestamp, _)| {
        timestamp.ends_with('s') && timestamp.starts_with(|first: char| first == '-' || first.is_ascii_digit())
    });
    timestamp.map_or(indent, |(timestamp, text)| indent + timestamp.len() + 2 + text.len() - text.trim_start().len())
}

/// Word-wraps a line, aligning continuation lines with its text.
pub fn wrap_line(line: &str, width: usize) -> Vec<String> {
    crate::wrap::fill(line, width, text_offset(line).min(width / 3))
}

/// Wraps a line to at most `rows` rows. The last one takes all remaining text, so that drawing ends it in an ellipsis.
pub fn wrap_to_rows(line: &str, width: usize, rows: usize) -> Vec<String> {
    let mut lines = wrap_line(line, width);
    let tail = lines.split_off(lines.len().min(rows).saturating_sub(1)).join(" ");
    lines.push(tail);
    lines
}
