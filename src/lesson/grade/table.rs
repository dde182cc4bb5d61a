//! A CSV file whose cells can be filled in while every other byte stays as it is.

use crate::docker::compose::utf16;
use std::ops::Range;

/// The characters of the bytes 0x80 to 0xbf in Windows-1251. The Russian alphabet follows them.
const WINDOWS_1251: &str = "ЂЃ‚ѓ„…†‡€‰Љ‹ЊЌЋЏђ‘’“”•–—\u{98}™љ›њќћџ\u{a0}ЎўЈ¤Ґ¦§Ё©Є«¬\u{ad}®Ї°±Ііґµ¶·ё№є»јЅѕї";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encoding {
    Utf8,
    Utf16Le,
    Utf16Be,
    /// Assumed for whatever is not Unicode, so the caller must confirm it from the text.
    Windows1251,
}

/// A decoded file. The text includes the byte order mark and the original line endings.
#[derive(Debug)]
pub(super) struct Document {
    text: String,
    pub encoding: Encoding,
}

/// A row that is not blank.
#[derive(Clone, Debug)]
pub(super) struct Row {
    pub line: u64,
    /// Without surrounding spaces and invisible characters.
    pub cells: Vec<String>,
    /// Its offset in the document's text.
    start: usize,
    delimiter: u8,
}

impl Row {
    /// Empty if the row is shorter.
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }
}

/// The character of each byte.
fn windows_1251() -> Vec<char> {
    ('\0'..='\x7f').chain(WINDOWS_1251.chars()).chain('А'..='я').collect()
}

impl Document {
    /// `None` if the bytes are not text.
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let document = if let Some(text) = utf16(bytes).ok()? {
            let encoding = if bytes[0] == 0xff { Encoding::Utf16Le } else { Encoding::Utf16Be };
            Self { text: format!("\u{feff}{text}"), encoding }
        } else if let Ok(text) = String::from_utf8(bytes.to_vec()) {
            Self { text, encoding: Encoding::Utf8 }
        } else {
            let characters = windows_1251();
            let text = bytes.iter().map(|byte| characters[usize::from(*byte)]).collect();
            Self { text, encoding: Encoding::Windows1251 }
        };
        (!document.text.contains('\0')).then_some(document)
    }

    fn encode(&self, text: String) -> Vec<u8> {
        match self.encoding {
            Encoding::Utf8 => text.into_bytes(),
            Encoding::Utf16Le => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Encoding::Utf16Be => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            Encoding::Windows1251 => {
                let bytes: std::collections::BTreeMap<char, u8> = windows_1251().into_iter().zip(0..=u8::MAX).collect();
                text.chars().map(|character| bytes[&character]).collect()
            }
        }
    }

    /// The rows that contain a letter or a digit.
    pub fn rows(&self, delimiter: u8) -> Vec<Row> {
        let body = self.text.trim_start_matches('\u{feff}');
        let mark = self.text.len() - body.len();
        // The reader counts only line feeds. This replacement keeps every offset.
        let body = if body.contains('\n') { body.to_owned() } else { body.replace('\r', "\n") };
        let mut reader = csv::ReaderBuilder::new();
        let reader = reader.delimiter(delimiter).has_headers(false).flexible(true).from_reader(body.as_bytes());
        let clean =
            |cell: &str| cell.replace(['\u{feff}', '\u{200b}', '\u{1a}'], "").trim().trim_matches('"').to_owned();
        let mut rows = Vec::new();
        // A flexible reader cannot fail on valid UTF-8 in memory.
        for record in reader.into_records().flatten() {
            let Some(position) = record.position() else { continue };
            if !record.as_slice().contains(char::is_alphanumeric) {
                continue;
            }
            let offset = position.byte() as usize;
            let line_ends = body.as_bytes()[offset..].iter().take_while(|byte| matches!(**byte, b'\r' | b'\n'));
            rows.push(Row {
                line: position.line() + line_ends.clone().filter(|byte| **byte == b'\n').count() as u64,
                cells: record.iter().map(clean).collect(),
                start: mark + offset + line_ends.count(),
                delimiter,
            });
        }
        rows
    }

    /// The range of each cell of a row in the text, with its quotes. The `csv` crate reports only where a row starts.
    /// `None` if a quote is never closed.
    pub fn spans(&self, row: &Row) -> Option<Vec<Range<usize>>> {
        let bytes = self.text.trim_end_matches('\u{1a}').as_bytes();
        let mut spans = Vec::new();
        let mut start = row.start;
        loop {
            let mut end = start;
            // An escaped quote reads as two quoted parts in a row.
            while bytes.get(end) == Some(&b'"') {
                end += bytes[end + 1..].iter().position(|byte| *byte == b'"')? + 2;
            }
            end += bytes[end..].iter().take_while(|byte| ![row.delimiter, b'\r', b'\n'].contains(*byte)).count();
            spans.push(start..end);
            if bytes.get(end) != Some(&row.delimiter) {
                return Some(spans);
            }
            start = end + 1;
        }
    }

    /// The file with these numbers in one column. Each row must occur once, and must have [`Self::spans`].
    pub fn with_numbers(&self, column: usize, mut numbers: Vec<(&Row, String)>) -> Vec<u8> {
        numbers.sort_by_key(|(row, _)| row.start);
        let mut text = String::new();
        let mut copied = 0;
        for (row, number) in numbers {
            let spans = self.spans(row).expect("the quotes are closed");
            let last = spans.len() - 1;
            let span = spans.get(column).cloned().unwrap_or(spans[last].end..spans[last].end);
            let delimiter = char::from(row.delimiter);
            text.push_str(&self.text[copied..span.start]);
            text.extend(std::iter::repeat_n(delimiter, column.saturating_sub(last)));
            copied = span.end;
            let quote = if number.contains(delimiter) || self.text[span].starts_with('"') { "\"" } else { "" };
            text.extend([quote, number.as_str(), quote]);
        }
        text.push_str(&self.text[copied..]);
        self.encode(text)
    }
}
