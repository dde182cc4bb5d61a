//! Syntax that bash has and this shell lacks. It is parsed far enough to tell it from a syntax error.

use super::dollar::Quoting;
use super::{End, Parsed, Parser};
use crate::i18n::{Text, t};
use crate::shell::text::{is_name, name_length};
use crate::shell::{LocatedError, Span};

impl Parser<'_> {
    /// Fails with `error`, or marks the current command if the grammar defers such errors. The caller then skips the syntax.
    pub(super) fn defer(&mut self, error: LocatedError) -> Parsed<()> {
        if !self.grammar.defers_unsupported {
            return Err(error);
        }
        if self.unsupported.is_none() {
            self.unsupported = Some(self.source[error.span.start..error.span.end].into());
        }
        Ok(())
    }

    pub(super) fn not_modelled(&mut self, span: Span, help: Text) -> Parsed<()> {
        let message = t!(syntax_not_modelled, feature = self.source[span.start..span.end]);
        self.defer(LocatedError::new(span, message).help(help))
    }

    pub(super) fn at_process_substitution(&self) -> bool {
        self.starts_with("<(") || self.starts_with(">(")
    }

    pub(super) fn process_substitution(&mut self) -> Parsed<()> {
        let open = self.ahead(2);
        self.not_modelled(open, t!(syntax_process_substitution_help))?;
        self.pos = open.end;
        self.nested(End::Paren, open).map(drop)
    }

    /// Whether the cursor is at the parenthesis of a pattern such as `@(a|b)`.
    pub(super) fn at_extended_glob(&self) -> bool {
        self.has_extended_globs && self.starts_with("(") && self.source[..self.pos].ends_with(['?', '*', '+', '@', '!'])
    }

    pub(super) fn extended_glob(&mut self) -> Parsed<()> {
        let open = Span::new(self.pos - 1, self.pos + 1);
        self.not_modelled(open, t!(syntax_glob_help))?;
        self.pos = open.end;
        self.operand(b")", Quoting::Regex)?;
        self.close(open, ")")
    }

    /// Skips `coproc [NAME]`, if it is at the cursor.
    pub(super) fn coprocess(&mut self) -> Parsed<()> {
        if self.bare_word() != "coproc" {
            return Ok(());
        }
        self.not_modelled(self.ahead("coproc".len()), t!(syntax_compound_help))?;
        self.eat("coproc");
        self.skip_blanks();
        let name = self.bare_word();
        if is_name(name) && self.rest()[name.len()..].trim_start_matches(' ').starts_with(['{', '(']) {
            self.eat(name);
            self.skip_blanks();
        }
        Ok(())
    }

    /// Skips the `{NAME}` of `{NAME}> FILE`, if it is at the cursor.
    pub(super) fn named_descriptor(&mut self) -> Parsed<()> {
        let Some(inside) = self.rest().strip_prefix('{') else { return Ok(()) };
        let (name, rest) = inside.split_at(name_length(inside));
        if !name.is_empty() && (rest.starts_with("}>") || rest.starts_with("}<")) {
            self.not_modelled(self.ahead(name.len() + 3), t!(syntax_descriptor_help))?;
            self.pos += name.len() + 2;
        }
        Ok(())
    }
}
