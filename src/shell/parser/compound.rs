//! The grammar of compound commands and function definitions.

use super::dollar::Quoting;
use super::{End, Parsed, Parser};
use crate::i18n::t;
use crate::shell::condition::{is_binary, is_unary};
use crate::shell::syntax::{Command, Condition, Kind, List, PieceKind, Word};
use crate::shell::text::is_name;
use crate::shell::{LocatedError, Span};
use std::sync::Arc;

impl Parser<'_> {
    /// Whether `NAME()` is at the cursor.
    pub(super) fn at_function(&self) -> bool {
        let name = self.bare_word();
        let inside = self.rest()[name.len()..].trim_start_matches(' ').strip_prefix('(');
        inside.is_some_and(|rest| rest.trim_start_matches(' ').starts_with(')'))
            && !name.is_empty()
            && !name.contains(['=', '$', '"', '\'', '\\'])
    }

    /// Parses the compound command at the cursor, if there is one.
    pub(super) fn compound(&mut self, end: End) -> Parsed<Option<Command>> {
        let keyword = match self.bare_word() {
            word @ ("for" | "select" | "while" | "until" | "if" | "{" | "case" | "[[" | "function") => word,
            _ if self.starts_with("((") => "((",
            _ if self.starts_with("(") => "(",
            _ if self.at_function() => "",
            _ => return Ok(None),
        };
        let open = self.ahead(keyword.len());
        self.descend(open)?;
        self.pos = open.end;
        let mut words = Vec::new();
        let kind = match keyword {
            "{" => Kind::Group(self.block(end, open, &["}"])?.0),
            "(" => {
                let list = self.list(End::Paren, &[])?;
                if list.items.is_empty() && self.peek().is_some() {
                    return Err(LocatedError::new(self.here(), t!(syntax_no_command_before, word = ")")));
                }
                self.close(open, ")")?;
                Kind::Subshell(list)
            }
            "((" => {
                words.push(self.arithmetic(open)?);
                Kind::Arithmetic
            }
            "[[" => {
                let outer = std::mem::replace(&mut self.has_extended_globs, true);
                let condition = self.conditions(end, "||", &mut words)?;
                self.has_extended_globs = outer;
                self.close(open, "]]")?;
                Kind::Conditional(condition)
            }
            "if" => self.if_clause(end, open)?,
            "for" => self.for_clause(end, open, &mut words)?,
            "select" => {
                self.not_modelled(open, t!(syntax_compound_help))?;
                self.for_clause(end, open, &mut words)?
            }
            "case" => self.case_clause(end, open, &mut words)?,
            "while" | "until" => {
                let test = self.block(end, open, &["do"])?.0;
                Kind::Loop { until: keyword == "until", test, body: self.block(end, open, &["done"])?.0, step: None }
            }
            _ => self.function(end)?,
        };
        self.depth -= 1;
        let mut command = Command { kind, words, span: self.since(open.start), ..Command::default() };
        loop {
            self.skip_blanks();
            let Some(redirect) = self.redirect(end)? else { return Ok(Some(command)) };
            command.redirects.push(redirect);
            command.span.end = self.pos;
        }
    }

    fn function(&mut self, end: End) -> Parsed<Kind> {
        self.skip_blanks();
        let (name, parentheses) = (self.bare_word(), self.at_function());
        if name.is_empty() {
            return Err(self.expected(t!(syntax_function_name)));
        }
        if self.grammar.raw_line.is_some_and(|claim| claim(name, name, false) != Ok(None)) {
            return Err(self.reserved_name(name));
        }
        self.pos += self.rest().find(')').filter(|_| parentheses).map_or(name.len(), |at| at + 1);
        self.skip_lines();
        let body = self.compound(end)?.ok_or_else(|| self.expected("`{`".into()))?;
        Ok(Kind::Function { name: name.to_owned(), body: Arc::new(body) })
    }

    pub(super) fn reserved_name(&self, name: &str) -> LocatedError {
        LocatedError::new(self.ahead(name.len()), t!(syntax_reserved_name, name)).help(t!(syntax_reserved_name_help))
    }

    fn if_clause(&mut self, end: End, open: Span) -> Parsed<Kind> {
        let mut arms = Vec::new();
        loop {
            let test = self.block(end, open, &["then"])?.0;
            let (body, closer) = self.block(end, open, &["elif", "else", "fi"])?;
            arms.push((test, body));
            match closer {
                "else" => return Ok(Kind::If { arms, otherwise: Some(self.block(end, open, &["fi"])?.0) }),
                "fi" => return Ok(Kind::If { arms, otherwise: None }),
                _ => {}
            }
        }
    }

    fn for_clause(&mut self, end: End, open: Span, words: &mut Vec<Word>) -> Parsed<Kind> {
        self.skip_blanks();
        if self.eat("((") {
            return self.arithmetic_for(end, open);
        }
        let name = self.bare_word();
        if !is_name(name) {
            return Err(self.expected(t!(syntax_loop_variable)).help("for NAME in WORDS; do ..; done".into()));
        }
        self.pos += name.len();
        self.skip_lines();
        if self.bare_word() == "in" {
            self.keyword(end, open, "in")?;
            while self.at_word(end) {
                words.push(self.required_word(end)?);
            }
        } else {
            words.push(Word::of(PieceKind::Parameter("@".into(), None), open));
        }
        Ok(Kind::For { name: name.to_owned(), body: self.loop_body(end, open)? })
    }

    fn loop_body(&mut self, end: End, open: Span) -> Parsed<Arc<List>> {
        self.skip_blanks();
        self.eat(";");
        self.skip_lines();
        if self.bare_word() == "{" {
            self.pos += 1;
            return Ok(self.block(end, open, &["}"])?.0);
        }
        self.keyword(end, open, "do")?;
        Ok(self.block(end, open, &["done"])?.0)
    }

    /// Rewrites `for ((A; B; C))` as `((A))` and a loop on `((B))` with the step `((C))`.
    fn arithmetic_for(&mut self, end: End, span: Span) -> Parsed<Kind> {
        let mut part = |closer| {
            let mut word = self.operand(b";)", Quoting::Arithmetic)?;
            self.close(span, closer)?;
            if word.display().trim().is_empty() {
                word = Word::of(PieceKind::Text("1".into()), span);
            }
            Ok(Command { kind: Kind::Arithmetic, words: vec![word], span, ..Command::default() })
        };
        let (mut init, test, step) = (part(";")?, part(";")?, part("))")?);
        // An initial value of zero must not trigger `set -e`.
        init.words[0].pieces.extend(Word::of(PieceKind::Text(",1".into()), span).pieces);
        let test = List::of(vec![test], span);
        let step = Some(List::of(vec![step], span));
        let kind = Kind::Loop { until: false, test, step, body: self.loop_body(end, span)? };
        Ok(Kind::Group(List::of(vec![init, Command { kind, span, ..Command::default() }], span)))
    }

    fn case_clause(&mut self, end: End, open: Span, words: &mut Vec<Word>) -> Parsed<Kind> {
        words.push(self.required_word(end)?);
        self.keyword(end, open, "in")?;
        let mut arms = Vec::new();
        loop {
            self.skip_lines();
            if self.bare_word() == "esac" || self.at_end(end) {
                self.close(open, "esac")?;
                return Ok(Kind::Case(arms));
            }
            self.eat("(");
            let mut patterns = vec![self.required_word(end)?];
            while self.eat("|") {
                patterns.push(self.required_word(end)?);
            }
            if !self.eat(")") {
                return Err(self.expected(t!(syntax_pattern_end)));
            }
            arms.push((patterns, self.list(end, &["esac"])?));
            if let Some(operator) = [";;&", ";&"].into_iter().find(|operator| self.starts_with(operator)) {
                self.not_modelled(self.ahead(operator.len()), t!(syntax_case_end_help))?;
                self.eat(operator);
            } else {
                self.eat(";;");
            }
        }
    }

    /// Parses conditions joined by `operator`, which is `||` or `&&`.
    fn conditions(&mut self, end: End, operator: &str, words: &mut Vec<Word>) -> Parsed<Condition> {
        let (any, mut parts) = (operator == "||", Vec::new());
        loop {
            parts.push(if any { self.conditions(end, "&&", words)? } else { self.condition(end, words)? });
            self.skip_lines();
            if !self.eat(operator) {
                return Ok(if any { Condition::Any(parts) } else { Condition::All(parts) });
            }
        }
    }

    fn condition(&mut self, end: End, words: &mut Vec<Word>) -> Parsed<Condition> {
        self.skip_lines();
        let (first, open, index) = (self.bare_word(), self.here(), words.len());
        self.descend(open)?;
        let condition = if first == "!" {
            self.pos += 1;
            Condition::Not(Box::new(self.condition(end, words)?))
        } else if self.eat("(") {
            let inner = self.conditions(end, "||", words)?;
            self.close(open, ")")?;
            inner
        } else if is_unary(first) {
            self.pos += first.len();
            words.push(self.required_word(end)?);
            Condition::Unary(first.to_owned(), index)
        } else {
            words.push(self.required_word(end)?);
            let operator = if matches!(self.peek(), Some(b'<' | b'>')) { &self.rest()[..1] } else { self.bare_word() };
            if is_binary(operator) || operator == "=~" {
                self.pos += operator.len();
                self.skip_blanks();
                words.push(if operator == "=~" {
                    self.operand(b" \t\n)", Quoting::Regex)?
                } else {
                    self.required_word(end)?
                });
                Condition::Binary(index, operator.to_owned(), index + 1)
            } else {
                Condition::Unary("-n".into(), index)
            }
        };
        self.depth -= 1;
        Ok(condition)
    }

    /// Parses a word and the blanks around it.
    fn required_word(&mut self, end: End) -> Parsed<Word> {
        self.skip_blanks();
        if !self.at_word(end) || self.bare_word() == "]]" {
            return Err(self.expected(t!(syntax_word)));
        }
        let word = self.word(end)?;
        self.skip_blanks();
        Ok(word)
    }

    fn keyword(&mut self, end: End, open: Span, word: &str) -> Parsed<()> {
        self.skip_lines();
        if self.bare_word() != word && !self.at_end(end) {
            return Err(self.expected(format!("`{word}`").into()));
        }
        self.close(open, word)?;
        self.skip_blanks();
        Ok(())
    }

    /// Parses commands and the keyword that ends them.
    fn block(&mut self, end: End, open: Span, closers: &[&'static str]) -> Parsed<(Arc<List>, &'static str)> {
        let list = self.list(end, closers)?;
        let closer = *closers.iter().find(|word| **word == self.bare_word()).unwrap_or(&closers[closers.len() - 1]);
        let span = self.ahead(closer.len());
        self.close(open, closer)?;
        if list.items.is_empty() {
            return Err(LocatedError::new(span, t!(syntax_no_command_before, word = closer)));
        }
        Ok((list, closer))
    }

    /// Consumes the token that closes the construct at `open`.
    pub(super) fn close(&mut self, open: Span, closer: &str) -> Parsed<()> {
        if self.eat(closer) {
            return Ok(());
        }
        let word = &self.source[open.start..open.end];
        let error = LocatedError::new(open, t!(syntax_unterminated, word, closer));
        Err(if self.peek().is_none() { error.incomplete() } else { error })
    }
}
