//! Wraps a lesson's paragraphs.

use unicode_width::UnicodeWidthStr;

/// Wraps text to `width` columns.
pub fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for (number, paragraph) in text.trim().split("\n\n").enumerate() {
        if number > 0 {
            lines.push(String::new());
        }
        let words: Vec<&str> = paragraph.split_whitespace().flat_map(|word| split_word(word, width)).collect();
        lines.extend(crate::wrap::fill(&words.join(" "), width, 0));
    }
    lines
}

/// Splits a word that is wider than `width`.
fn split_word(word: &str, width: usize) -> Vec<&str> {
    let (mut pieces, mut rest) = (Vec::new(), word);
    while rest.width() > width.max(1) {
        let fits = |at: &usize| rest[..*at].width() <= width.max(1);
        let end = rest.char_indices().map(|(at, _)| at).skip(1).take_while(fits).last().unwrap_or(rest.len());
        let (piece, more) = rest.split_at(end);
        pieces.push(piece);
        rest = more;
    }
    pieces.push(rest);
    pieces
}
