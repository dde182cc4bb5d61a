//! Editable text with a cursor. reedline has the same type, but it does not compile to WebAssembly.

use ratatui::style::Style;
use ratatui::text::Span;
use std::ops::Range;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LineBuffer {
    text: String,
    /// A byte offset on a character boundary.
    cursor: usize,
}

impl From<&str> for LineBuffer {
    fn from(text: &str) -> Self {
        Self { text: text.to_owned(), cursor: text.len() }
    }
}

impl LineBuffer {
    pub fn text(&self) -> &str {
        &self.text
    }

    pub fn cursor(&self) -> usize {
        self.cursor
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    /// Moves to the last character boundary at or before `at`.
    pub fn move_to(&mut self, at: usize) {
        self.cursor = (0..=at.min(self.text.len())).rfind(|at| self.text.is_char_boundary(*at)).unwrap_or(0);
    }

    /// Replaces a range, and puts the cursor after the new text.
    pub fn replace_range(&mut self, range: Range<usize>, text: &str) {
        self.cursor = range.start + text.len();
        self.text.replace_range(range, text);
    }

    pub fn insert_str(&mut self, text: &str) {
        self.replace_range(self.cursor..self.cursor, text);
    }

    pub fn insert_char(&mut self, letter: char) {
        self.insert_str(letter.encode_utf8(&mut [0; 4]));
    }

    /// Deletes the text between the cursor and `at`.
    pub fn delete_to(&mut self, at: usize) {
        self.replace_range(self.cursor.min(at)..self.cursor.max(at), "");
    }

    pub fn clear(&mut self) {
        *self = Self::default();
    }

    pub fn line_start(&self) -> usize {
        self.text[..self.cursor].rfind('\n').map_or(0, |at| at + 1)
    }

    pub fn line_end(&self) -> usize {
        self.text[self.cursor..].find('\n').map_or(self.text.len(), |at| self.cursor + at)
    }

    /// The start of the grapheme before the cursor.
    pub fn left(&self) -> usize {
        let before = &self.text[..self.cursor];
        self.cursor
            - match before.chars().next_back() {
                // ratatui skips control characters.
                Some(last) if last.is_control() => last.len_utf8(),
                _ => Span::raw(before).styled_graphemes(Style::new()).last().map_or(0, |last| last.symbol.len()),
            }
    }

    /// The end of the grapheme after the cursor.
    pub fn right(&self) -> usize {
        let after = &self.text[self.cursor..];
        self.cursor
            + match after.chars().next() {
                Some(first) if first.is_control() => first.len_utf8(),
                _ => Span::raw(after).styled_graphemes(Style::new()).next().map_or(0, |first| first.symbol.len()),
            }
    }

    /// The start of the word before the cursor. As in a shell, only whitespace separates words.
    pub fn word_start(&self) -> usize {
        self.text[..self.cursor].trim_end().trim_end_matches(|c: char| !c.is_whitespace()).len()
    }

    /// The start of the letters and digits before the cursor, which readline's Alt keys take for a word.
    pub fn name_start(&self) -> usize {
        let before = self.text[..self.cursor].trim_end_matches(|c: char| !c.is_alphanumeric());
        before.trim_end_matches(char::is_alphanumeric).len()
    }

    /// The end of the letters and digits after the cursor.
    pub fn name_end(&self) -> usize {
        let after = self.text[self.cursor..].trim_start_matches(|c: char| !c.is_alphanumeric());
        self.text.len() - after.trim_start_matches(char::is_alphanumeric).len()
    }

    /// The cursor's column in the previous line, or the cursor itself in the first line.
    pub fn above(&self) -> usize {
        let Some(end) = self.line_start().checked_sub(1) else { return self.cursor };
        self.same_column(self.text[..end].rfind('\n').map_or(0, |at| at + 1))
    }

    /// The cursor's column in the next line, or the cursor itself in the last line.
    pub fn below(&self) -> usize {
        let end = self.line_end();
        if end == self.text.len() { self.cursor } else { self.same_column(end + 1) }
    }

    fn same_column(&self, line_start: usize) -> usize {
        let column = self.text[self.line_start()..self.cursor].chars().count();
        let letters = self.text[line_start..].chars().take_while(|letter| *letter != '\n');
        line_start + letters.take(column).map(char::len_utf8).sum::<usize>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deletes_whole_graphemes_and_newlines() {
        let mut line = LineBuffer::from("я\nи\u{306}");
        for rest in ["я\n", "я", "", ""] {
            line.delete_to(line.left());
            assert_eq!(line.text(), rest);
        }
        line.insert_str("и\u{306}\nя");
        line.move_to(1);
        for rest in ["\nя", "я", "", ""] {
            line.delete_to(line.right());
            assert_eq!(line.text(), rest);
        }
    }

    #[test]
    fn words_end_at_any_whitespace() {
        let mut line = LineBuffer::from("echo\u{a0}--имя ");
        line.move_to(line.word_start());
        line.delete_to(line.name_end());
        assert_eq!(line.text(), "echo\u{a0} ");
    }
}
