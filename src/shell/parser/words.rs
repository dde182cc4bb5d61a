//! Lexical syntax: blanks, comments, words, quotes and here-documents.

use super::{End, Parser};
use crate::i18n::t;
use crate::shell::syntax::{Piece, PieceKind, Word};
use crate::shell::text::until_unescaped;
use crate::shell::{LocatedError, Span};

/// The pieces of a word while it is being read.
#[derive(Default)]
pub(super) struct Pieces {
    pub done: Vec<Piece>,
}

impl Pieces {
    pub(super) fn text(&mut self, text: &str, quoted: bool, span: Span) {
        if let Some(Piece { kind: PieceKind::Text(last), quoted: q, span: s }) = self.done.last_mut()
            && *q == quoted
        {
            last.push_str(text);
            *s = s.to(span);
            return;
        }
        self.done.push(Piece { kind: PieceKind::Text(text.to_string()), quoted, span });
    }

    pub(super) fn push(&mut self, kind: PieceKind, quoted: bool, span: Span) {
        self.done.push(Piece { kind, quoted, span });
    }
}

impl<'a> Parser<'a> {
    /// Whether a byte ends an unquoted word.
    pub(super) fn ends_word(&self, byte: u8) -> bool {
        matches!(byte, b' ' | b'\t' | b';' | b'&' | b'|' | b'<' | b'>' | b'(' | b')') || self.ends_line(byte)
    }

    fn ends_line(&self, byte: u8) -> bool {
        byte == b'\n' || (byte == b'\r' && !self.grammar.keeps_cr)
    }

    /// Whether the cursor is at a backslash that continues a line with a CRLF ending.
    fn continues_crlf(&self) -> bool {
        !self.grammar.keeps_cr && self.starts_with("\\\r\n")
    }

    /// The byte `ahead` of the cursor.
    pub(super) fn peek_at(&self, ahead: usize) -> Option<u8> {
        self.source.as_bytes().get(self.pos + ahead).copied()
    }

    /// The byte at the cursor.
    pub(super) fn peek(&self) -> Option<u8> {
        self.peek_at(0)
    }

    pub(super) fn starts_with(&self, text: &str) -> bool {
        self.source.as_bytes()[self.pos..].starts_with(text.as_bytes())
    }

    /// The range of the character at the cursor (empty at the end).
    pub(super) fn here(&self) -> Span {
        let width = self.source.get(self.pos..).and_then(|s| s.chars().next()).map_or(0, char::len_utf8);
        Span::new(self.pos, self.pos + width)
    }

    /// Takes the character at the cursor whole.
    pub(super) fn take_char(&mut self) -> &'a str {
        let span = self.here();
        self.pos = span.end;
        &self.source[span.start..span.end]
    }

    /// Skips blanks, continued lines and a comment; stops at a line's end.
    pub(super) fn skip_blanks(&mut self) {
        loop {
            match self.peek() {
                Some(b' ' | b'\t') => self.pos += 1,
                Some(b'\r') if !self.grammar.keeps_cr && matches!(self.peek_at(1), None | Some(b'\n')) => self.pos += 1,
                Some(b'\\') if self.continues_crlf() => self.pos += 3,
                Some(b'\\') if self.peek_at(1) == Some(b'\n') => self.pos += 2,
                Some(b'#') => {
                    while self.peek().is_some_and(|byte| !self.ends_line(byte)) {
                        self.pos += 1;
                    }
                }
                _ => return,
            }
        }
    }

    /// Skips the line's end at the cursor, and the here-documents that begin after it.
    pub(super) fn take_newline(&mut self) {
        self.pos = match self.here_documents {
            Some((newline, resume)) if newline == self.pos => resume,
            _ => self.pos + 1,
        };
    }

    /// Skips blanks, comments and line ends.
    pub(super) fn skip_lines(&mut self) {
        loop {
            self.skip_blanks();
            if self.peek() == Some(b'\n') {
                self.take_newline();
            } else {
                return;
            }
        }
    }

    /// Whether the cursor is at the end of the list being read.
    pub(super) fn at_end(&self, end: End) -> bool {
        matches!((end, self.peek()), (_, None) | (End::Paren, Some(b')')) | (End::Backtick, Some(b'`')))
    }

    /// Whether a word begins at the cursor.
    pub(super) fn at_word(&self, end: End) -> bool {
        !self.at_end(end) && self.peek().is_some_and(|byte| !self.ends_word(byte) || self.at_process_substitution())
    }

    /// One word; the cursor must be at its first character.
    pub(super) fn word(&mut self, end: End) -> Result<Word, LocatedError> {
        let start = self.pos;
        let mut pieces = Pieces::default();
        while let Some(byte) = self.peek() {
            match byte {
                b'<' | b'>' if self.at_process_substitution() => self.process_substitution()?,
                b'(' if self.at_extended_glob() => self.extended_glob()?,
                _ if self.ends_word(byte) || self.at_end(end) => break,
                b'\'' => self.single_quoted(&mut pieces)?,
                b'"' => self.double_quoted(&mut pieces)?,
                b'\\' => self.backslash(&mut pieces)?,
                b'$' => self.dollar(&mut pieces, false)?,
                b'`' => self.backtick(&mut pieces, false)?,
                _ => {
                    let from = self.pos;
                    while let Some(byte) = self.peek() {
                        if self.ends_word(byte) || matches!(byte, b'\'' | b'"' | b'\\' | b'$' | b'`') {
                            break;
                        }
                        self.pos += 1;
                    }
                    pieces.text(&self.source[from..self.pos], false, Span::new(from, self.pos));
                }
            }
        }
        Ok(Word { pieces: pieces.done, span: Span::new(start, self.pos) })
    }

    /// A quote that goes over the line on which a here-document was `announced` would swallow its body.
    fn not_across(&self, announced: Option<(usize, usize)>, start: usize) -> Result<(), LocatedError> {
        match announced {
            Some((newline, _)) if start < newline && newline < self.pos => {
                Err(LocatedError::new(Span::new(start, self.pos), t!(syntax_quote_across_document))
                    .help(t!(syntax_quote_across_document_help)))
            }
            _ => Ok(()),
        }
    }

    pub(super) fn backslash(&mut self, pieces: &mut Pieces) -> Result<(), LocatedError> {
        let start = self.pos;
        self.pos += if self.continues_crlf() { 2 } else { 1 };
        match self.peek() {
            None => Err(LocatedError::new(Span::new(start, self.pos), t!(syntax_backslash))
                .help(t!(syntax_backslash_help))
                .incomplete()),
            Some(b'\n') => {
                self.pos += 1;
                Ok(())
            }
            Some(_) => {
                let text = self.take_char();
                pieces.text(text, true, Span::new(start, self.pos));
                Ok(())
            }
        }
    }

    pub(super) fn single_quoted(&mut self, pieces: &mut Pieces) -> Result<(), LocatedError> {
        let start = self.pos;
        match self.source[start + 1..].find('\'') {
            None => Err(LocatedError::new(Span::new(start, start + 1), t!(syntax_single_quote))
                .help(t!(syntax_single_quote_help))
                .incomplete()),
            Some(length) => {
                self.pos = start + 1 + length + 1;
                self.not_across(self.here_documents, start)?;
                pieces.text(&self.source[start + 1..self.pos - 1], true, Span::new(start, self.pos));
                Ok(())
            }
        }
    }

    pub(super) fn double_quoted(&mut self, pieces: &mut Pieces) -> Result<(), LocatedError> {
        let (start, announced) = (self.pos, self.here_documents);
        self.pos += 1;
        // An empty pair of quotes is still a word, but "$@" may be none.
        if self.peek() != Some(b'$') {
            pieces.text("", true, Span::new(start, start + 1));
        }
        loop {
            match self.peek() {
                None => {
                    return Err(LocatedError::new(Span::new(start, start + 1), t!(syntax_double_quote))
                        .help(t!(syntax_double_quote_help))
                        .incomplete());
                }
                Some(b'"') => {
                    self.pos += 1;
                    self.not_across(announced, start)?;
                    if let Some(last) = pieces.done.last_mut()
                        && last.quoted
                        && matches!(last.kind, PieceKind::Text(_))
                    {
                        last.span.end = self.pos;
                    }
                    return Ok(());
                }
                Some(_) => self.quoted_piece(pieces, self.source.len(), b"\"\\$`", Some(b'"'))?,
            }
        }
    }

    /// One piece of a text in which only `\`, `$` and backticks mean something, up to `limit` or the byte `stop`.
    pub(super) fn quoted_piece(
        &mut self,
        pieces: &mut Pieces,
        limit: usize,
        escaped: &[u8],
        stop: Option<u8>,
    ) -> Result<(), LocatedError> {
        match self.peek() {
            Some(b'\\') => {
                let start = self.pos;
                self.pos += 1;
                match self.peek() {
                    Some(b'\n') => self.pos += 1,
                    Some(byte) if escaped.contains(&byte) => {
                        let text = self.take_char();
                        pieces.text(text, true, Span::new(start, self.pos));
                    }
                    _ => pieces.text("\\", true, Span::new(start, self.pos)),
                }
                Ok(())
            }
            Some(b'$') => self.dollar(pieces, true),
            Some(b'`') => self.backtick(pieces, true),
            _ => {
                let from = self.pos;
                while self.pos < limit {
                    match self.peek() {
                        Some(b'\\' | b'$' | b'`') => break,
                        byte if byte == stop => break,
                        _ => self.pos += 1,
                    }
                }
                pieces.text(&self.source[from..self.pos], true, Span::new(from, self.pos));
                Ok(())
            }
        }
    }

    pub(super) fn backtick(&mut self, pieces: &mut Pieces, quoted: bool) -> Result<(), LocatedError> {
        let start = self.pos;
        let open = Span::new(start, start + 1);
        let Some(length) = self.source[start + 1..].find('`') else {
            return Err(LocatedError::new(open, t!(syntax_backtick)).help(t!(syntax_backtick_help)).incomplete());
        };
        let inside = &self.source[start + 1..start + 1 + length];
        for (at, _) in inside.match_indices('\\') {
            let next = inside.as_bytes().get(at + 1).copied().unwrap_or(b'`');
            if b"`$\\".contains(&next) {
                let at = start + 1 + at;
                self.defer(
                    LocatedError::new(Span::new(at, at + 2), t!(syntax_backtick_escape))
                        .help(t!(syntax_backtick_escape_help)),
                )?;
                self.pos += 1;
                self.pos += until_unescaped(self.rest(), '`').map_or(self.rest().len(), |(text, _)| text.len());
                return self.close(open, "`");
            }
        }
        self.pos += 1;
        let list = self.nested(End::Backtick, open)?;
        pieces.push(PieceKind::Substitution(list), quoted, Span::new(start, self.pos));
        Ok(())
    }

    /// The here-document announced by `<<` or `<<-` at the cursor; leaves the cursor after its delimiter.
    pub(super) fn here_document(&mut self, end: End) -> Result<(Word, Span), LocatedError> {
        let start = self.pos;
        self.pos += 2;
        let strip = self.peek() == Some(b'-');
        if strip {
            self.pos += 1;
        }
        self.skip_blanks();
        if !self.at_word(end) {
            return Err(LocatedError::new(self.here(), t!(syntax_no_delimiter)).help(t!(syntax_no_delimiter_help)));
        }
        let delimiter_word = self.word(end)?;
        let span = Span::new(start, self.pos);
        let mut delimiter = String::new();
        for piece in &delimiter_word.pieces {
            match &piece.kind {
                PieceKind::Text(text) => delimiter.push_str(text),
                _ => {
                    return Err(LocatedError::new(delimiter_word.span, t!(syntax_invalid_delimiter))
                        .help(t!(syntax_invalid_delimiter_help)));
                }
            }
        }
        let raw = delimiter_word.pieces.iter().any(|piece| piece.quoted);
        // Where the bodies begin: after this line, or after the body that was announced on it before.
        let (newline, from) = match self.here_documents {
            Some((newline, resume)) if newline >= self.pos => (newline, resume),
            _ => match self.source[self.pos..].find('\n') {
                Some(length) => (self.pos + length, self.pos + length + 1),
                None => (self.source.len(), self.source.len()),
            },
        };
        let mut line = from;
        let body_end;
        loop {
            let rest = self.source.get(line..).unwrap_or("");
            if rest.is_empty() {
                return Err(LocatedError::new(span, t!(syntax_unterminated_document, delimiter))
                    .help(t!(syntax_unterminated_document_help, delimiter))
                    .incomplete());
            }
            let text = rest.split('\n').next().unwrap_or("");
            let bare = if self.grammar.keeps_cr { text } else { text.strip_suffix('\r').unwrap_or(text) };
            let bare = if strip { bare.trim_start_matches('\t') } else { bare };
            let next = (line + text.len() + 1).min(self.source.len());
            if bare == delimiter {
                body_end = line;
                self.here_documents = Some((newline, next));
                break;
            }
            line = next;
        }
        let (behind, announced) = (self.pos, self.here_documents);
        let pieces = self.here_body(Span::new(from, body_end), strip, raw)?;
        (self.pos, self.here_documents) = (behind, announced);
        Ok((Word { pieces, span: Span::new(from, body_end) }, span))
    }

    fn here_body(&mut self, body: Span, strip: bool, raw: bool) -> Result<Vec<Piece>, LocatedError> {
        let mut pieces = Pieces::default();
        let mut line = body.start;
        while line < body.end {
            let text = &self.source[line..body.end];
            let length = text.find('\n').map_or(text.len(), |at| at + 1);
            let end = line + length;
            self.pos = line;
            while strip && self.peek() == Some(b'\t') && self.pos < end {
                self.pos += 1;
            }
            if raw {
                pieces.text(&self.source[self.pos..end], true, Span::new(self.pos, end));
                line = end;
                continue;
            }
            while self.pos < end {
                self.quoted_piece(&mut pieces, end, b"\\$`", None)?;
            }
            if self.pos > body.end {
                return Err(LocatedError::new(Span::new(line, body.end), t!(syntax_substitution_across_document))
                    .help(t!(syntax_substitution_across_document_help)));
            }
            line = self.pos;
        }
        Ok(pieces.done)
    }
}
