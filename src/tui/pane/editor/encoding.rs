//! Converts between a file's bytes and editable lines without losing anything.

use std::collections::{BTreeMap, BTreeSet};

const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// The first of Unicode's pictures of control characters, `␀`.
const CONTROL_PICTURES: u32 = 0x2400;

/// What is needed to turn edited lines back into the file's format.
#[derive(Debug)]
pub(super) struct Encoding {
    has_byte_order_mark: bool,
    /// Every line of the file ends in CR LF.
    crlf: bool,
    /// Characters that the file lacks, which stand for its control characters and invalid bytes.
    placeholders: BTreeMap<char, Vec<u8>>,
}

impl Encoding {
    /// Splits a file into lines. A final line break gives a final empty line.
    pub fn decode(content: &[u8]) -> (Self, Vec<String>) {
        let body = content.strip_prefix(BYTE_ORDER_MARK).unwrap_or(content);
        let breaks = body.iter().filter(|byte| **byte == b'\n').count();
        let crlf = breaks > 0 && body.windows(2).filter(|pair| *pair == b"\r\n").count() == breaks;
        let used: BTreeSet<char> = body.utf8_chunks().flat_map(|chunk| chunk.valid().chars()).collect();
        let mut private = ('\u{e000}'..=char::MAX).filter(|letter| !used.contains(letter));
        let mut assigned: BTreeMap<Vec<u8>, char> = BTreeMap::new();
        let mut placeholder = |bytes: &[u8]| {
            *assigned.entry(bytes.to_vec()).or_insert_with(|| {
                let picture = char::from_u32(CONTROL_PICTURES + u32::from(bytes[0]));
                let picture = picture.filter(|picture| bytes[0] < b' ' && !used.contains(picture));
                picture.or_else(|| private.next()).expect("an editable file is too small to use every character")
            })
        };
        let mut lines = Vec::new();
        for (number, line) in body.split(|byte| *byte == b'\n').enumerate() {
            let line = if crlf && number < breaks { &line[..line.len() - 1] } else { line };
            let mut text = String::new();
            for chunk in line.utf8_chunks() {
                text.extend(chunk.valid().chars().map(|letter| match letter.is_control() && letter != '\t' {
                    true => placeholder(letter.encode_utf8(&mut [0; 4]).as_bytes()),
                    false => letter,
                }));
                text.extend(chunk.invalid().chunks(1).map(&mut placeholder));
            }
            lines.push(text);
        }
        let placeholders = assigned.into_iter().map(|(bytes, letter)| (letter, bytes)).collect();
        (Self { has_byte_order_mark: body.len() < content.len(), crlf, placeholders }, lines)
    }

    pub fn encode(&self, lines: &[String]) -> Vec<u8> {
        let mut content = if self.has_byte_order_mark { BYTE_ORDER_MARK.to_vec() } else { Vec::new() };
        for letter in lines.join(if self.crlf { "\r\n" } else { "\n" }).chars() {
            match self.placeholders.get(&letter) {
                Some(bytes) => content.extend(bytes),
                None => content.extend(letter.encode_utf8(&mut [0; 4]).as_bytes()),
            }
        }
        content
    }
}
