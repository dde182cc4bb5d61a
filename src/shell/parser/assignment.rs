//! The grammar of assignments, array literals and subscripts.

use super::dollar::Quoting;
use super::{End, Parsed, Parser};
use crate::i18n::t;
use crate::shell::Span;
use crate::shell::syntax::{Assignment, Element, Value, Word};
use crate::shell::text::{name_length, skip_subscript};

impl Parser<'_> {
    /// Whether `NAME=(` or `NAME+=(` is at the cursor.
    pub(super) fn at_array(&self) -> bool {
        let rest = &self.rest()[name_length(self.rest())..];
        rest.starts_with("=(") || rest.starts_with("+=(")
    }

    pub(super) fn assignment(&mut self, end: End) -> Parsed<Option<Assignment>> {
        let (name, rest) = self.rest().split_at(name_length(self.rest()));
        if name.is_empty() {
            return Ok(None);
        }
        let operator = skip_subscript(rest);
        let append = operator.starts_with("+=");
        if !append && !operator.starts_with('=') {
            return Ok(None);
        }
        let start = self.pos;
        self.pos += name.len();
        let subscript = self.subscript()?;
        self.close(self.since(start), if append { "+=" } else { "=" })?;
        let value = if subscript.is_none() && self.starts_with("(") {
            Value::Array(self.elements()?)
        } else {
            Value::Single(Element { subscript, word: self.word(end)? })
        };
        Ok(Some(Assignment { name: name.to_owned(), value, append, span: self.since(start) }))
    }

    /// Parses `[..]`, if it is at the cursor.
    pub(super) fn subscript(&mut self) -> Parsed<Option<Word>> {
        let open = self.here();
        if !self.eat("[") {
            return Ok(None);
        }
        self.check_arrays(open)?;
        let word = self.operand(b"]", Quoting::Subscript)?;
        self.close(open, "]")?;
        Ok(Some(word))
    }

    fn check_arrays(&mut self, span: Span) -> Parsed<()> {
        if self.grammar.is_basic {
            return self.not_modelled(span, t!(syntax_no_arrays_help));
        }
        Ok(())
    }

    fn elements(&mut self) -> Parsed<Vec<Element>> {
        let open = self.here();
        self.check_arrays(open)?;
        self.pos += 1;
        self.skip_lines();
        let mut elements = Vec::new();
        while self.at_word(End::Paren) {
            let mut subscript = None;
            if self.starts_with("[") && skip_subscript(self.rest()).starts_with('=') {
                subscript = self.subscript()?;
                self.close(open, "=")?;
            }
            elements.push(Element { subscript, word: self.word(End::Paren)? });
            self.skip_lines();
        }
        self.close(open, ")")?;
        Ok(elements)
    }
}
