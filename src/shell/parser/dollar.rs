//! The syntax that starts with `$`: parameters, substitutions, arithmetic and ANSI-C quotes.

use super::words::Pieces;
use super::{End, Parsed, Parser};
use crate::i18n::t;
use crate::shell::syntax::{LENGTH, Modifier, PieceKind, Word};
use crate::shell::text::{Escapes, is_name, name_length, unescape, until_unescaped};
use crate::shell::{LocatedError, Span};
use std::sync::Arc;

/// How the characters of an operand are read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Quoting {
    Unquoted,
    Double,
    /// Like `Double`, and parentheses nest.
    Arithmetic,
    /// Like `Unquoted`, and parentheses nest.
    Regex,
    /// Like `Double`, and square brackets nest.
    Subscript,
}

/// Longer operators precede their prefixes.
const OPERATORS: [&str; 21] = [
    ":-", ":=", ":?", ":+", "-", "=", "?", "+", "##", "#", "%%", "%", "//", "/#", "/%", "/", "^^", "^", ",,", ",", ":",
];

impl Parser<'_> {
    /// Parses the `$(..)`, `$((..))` or backticks at the cursor as a word of their own.
    pub(super) fn substitution(&mut self) -> Parsed<Word> {
        let start = self.pos;
        let mut pieces = Pieces::default();
        if self.starts_with("`") {
            self.backtick(&mut pieces, false)?;
        } else {
            self.dollar(&mut pieces, false)?;
        }
        Ok(Word { pieces: pieces.done, span: self.since(start) })
    }

    pub(super) fn dollar(&mut self, pieces: &mut Pieces, quoted: bool) -> Parsed<()> {
        let start = self.pos;
        if self.starts_with("$[") {
            self.not_modelled(self.ahead(2), t!(syntax_old_arithmetic_help))?;
            self.pos += 1;
            return self.subscript().map(drop);
        }
        self.pos += 1;
        let kind = if self.eat("((") {
            PieceKind::Arithmetic(Arc::new(self.arithmetic(self.since(start))?))
        } else if self.eat("(") {
            PieceKind::Substitution(self.nested(End::Paren, self.since(start))?)
        } else if self.eat("{") {
            self.braced(self.since(start), quoted)?
        } else if !quoted && self.eat("'") {
            let open = self.since(start);
            let text = until_unescaped(self.rest(), '\'').map_or(self.rest(), |(text, _)| text);
            self.pos += text.len();
            self.close(open, "'")?;
            let text = unescape(text, Escapes::Format).0;
            pieces.text(text.split('\0').next().unwrap_or_default(), true, self.since(start));
            return Ok(());
        } else if !quoted && self.starts_with("\"") {
            return self.double_quoted(pieces);
        } else if let Some(name) = self.parameter_name(1) {
            PieceKind::Parameter(name, None)
        } else {
            pieces.text("$", quoted, self.since(start));
            return Ok(());
        };
        pieces.push(kind, quoted, self.since(start));
        Ok(())
    }

    fn parameter_name(&mut self, max_digits: usize) -> Option<String> {
        let rest = self.rest();
        let length = match self.peek()? {
            b'0'..=b'9' => rest.bytes().take(max_digits).take_while(u8::is_ascii_digit).count(),
            b'@' | b'*' | b'#' | b'?' | b'$' | b'!' | b'-' => 1,
            _ => name_length(rest),
        };
        self.pos += length;
        (length > 0).then(|| rest[..length].to_owned())
    }

    /// Parses an expression and the `))` after it.
    pub(super) fn arithmetic(&mut self, open: Span) -> Parsed<Word> {
        let word = self.operand(b")", Quoting::Arithmetic)?;
        self.close(open, "))").map_err(|error| error.help(t!(syntax_arithmetic_help)))?;
        Ok(word)
    }

    /// Parses what follows `${`.
    fn braced(&mut self, open: Span, quoted: bool) -> Parsed<PieceKind> {
        let mut operator = match self.peek_at(1) {
            Some(b'}') => None,
            _ if self.eat("#") => Some(LENGTH),
            _ if self.eat("!") => Some("!"),
            _ => None,
        };
        let name = self.parameter_name(usize::MAX).ok_or_else(|| self.expected(t!(syntax_parameter_name)))?;
        let subscript = if is_name(&name) { self.subscript()? } else { None };
        operator = operator.or_else(|| OPERATORS.into_iter().find(|operator| self.eat(operator)));
        let mut operands = Vec::new();
        match operator {
            None | Some(LENGTH | "!" | "^" | "^^" | "," | ",,") => {}
            Some(first @ (":" | "/" | "//" | "/#" | "/%")) => {
                let quoting = if first == ":" { Quoting::Arithmetic } else { Quoting::Unquoted };
                if first == "//" && self.starts_with("/") {
                    self.not_modelled(self.here(), t!(syntax_slash_help))?;
                }
                operands.push(self.operand(&[first.as_bytes()[0], b'}'], quoting)?);
                if self.eat(&first[..1]) {
                    operands.push(self.operand(b"}", quoting)?);
                }
            }
            Some(other) => {
                let double = quoted && !other.starts_with(['#', '%']);
                operands.push(self.operand(b"}", if double { Quoting::Double } else { Quoting::Unquoted })?);
            }
        }
        if self.peek().is_some_and(|byte| byte != b'}') {
            let span = open.to(self.here());
            if !self.starts_with("@") && !self.starts_with("~") && matches!(operator, None | Some(LENGTH)) {
                return Err(LocatedError::new(span, "bad substitution".into()).help(t!(syntax_forms_help)));
            }
            self.defer(LocatedError::new(span, t!(syntax_parameter_form)).help(t!(syntax_forms_help)))?;
            self.operand(b"}", Quoting::Double)?;
        }
        self.close(open, "}")?;
        if operator.is_none() && subscript.is_none() {
            return Ok(PieceKind::Parameter(name, None));
        }
        let modifier = Modifier { operator: operator.unwrap_or_default(), operands, subscript };
        Ok(PieceKind::Parameter(name, Some(Arc::new(modifier))))
    }

    /// Parses a word that may contain blanks, up to one of the bytes in `stop`.
    pub(super) fn operand(&mut self, stop: &[u8], quoting: Quoting) -> Parsed<Word> {
        let (start, mut pieces, mut parentheses) = (self.pos, Pieces::default(), 0_usize);
        let quoted = matches!(quoting, Quoting::Double | Quoting::Arithmetic | Quoting::Subscript);
        let [open, close] = if quoting == Quoting::Subscript { *b"[]" } else { *b"()" };
        self.descend(self.here())?;
        while let Some(byte) = self.peek().filter(|byte| parentheses > 0 || !stop.contains(byte)) {
            match byte {
                b'\'' if !quoted => self.single_quoted(&mut pieces)?,
                b'"' => self.double_quoted(&mut pieces)?,
                b'\\' if quoted => self.quoted_piece(&mut pieces, self.source.len(), b"\"\\$`}", None)?,
                b'\\' => self.backslash(&mut pieces)?,
                b'$' => self.dollar(&mut pieces, quoted)?,
                b'`' => self.backtick(&mut pieces, quoted)?,
                _ => {
                    if matches!(quoting, Quoting::Arithmetic | Quoting::Regex | Quoting::Subscript) {
                        parentheses =
                            (parentheses + usize::from(byte == open)).saturating_sub(usize::from(byte == close));
                    }
                    let span = self.here();
                    pieces.text(self.take_char(), quoted, span);
                }
            }
        }
        self.depth -= 1;
        Ok(Word { pieces: pieces.done, span: self.since(start) })
    }
}
