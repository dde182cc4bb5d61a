//! The grammar of lists, pipelines, simple commands and redirections.
//!
//! The whole text is parsed before any of it runs, so a syntax error changes nothing.

mod assignment;
mod compound;
mod dollar;
mod unsupported;
mod words;

use super::limits::{SCRIPT_BYTES, SYNTAX_DEPTH};
use super::socket::TCP_PREFIX;
use super::syntax::{
    Chain, Command, Kind, List, Mode, Piece, PieceKind, Pipeline, Redirect, Value, Word, is_declaration,
};
use super::{LocatedError, Span};
use crate::i18n::{Text, t};
use std::sync::Arc;

/// Given the remaining source, its first word and whether a `)` would end it, returns the extent of a raw line.
pub(crate) type RawLine = fn(&str, &str, bool) -> Result<Option<RawExtent>, LocatedError>;

/// The part of a source that a raw line takes.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct RawExtent {
    pub length: usize,
    /// The substitutions in it that the shell has to run first.
    pub substitutions: Vec<Span>,
}

/// How an owner changes the grammar.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Grammar {
    /// Claims commands that have the owner's own syntax.
    pub raw_line: Option<RawLine>,
    /// Rejects `&` with this advice.
    pub no_background: Option<fn() -> Text>,
    /// Accepts syntax that bash has and this shell lacks. It is reported only if its command runs, and syntax errors after
    /// it are still found.
    pub defers_unsupported: bool,
    /// Refuses arrays, `/dev/tcp` and the commands that came with them, as the shell of model 1.5 did.
    pub is_basic: bool,
    /// Takes a carriage return for an ordinary character, as real shells do. Otherwise CRLF is read as LF.
    pub keeps_cr: bool,
}

impl PartialEq for Grammar {
    fn eq(&self, other: &Self) -> bool {
        self.raw_line.is_some() == other.raw_line.is_some()
            && self.no_background.is_some() == other.no_background.is_some()
            && self.defers_unsupported == other.defers_unsupported
            && self.is_basic == other.is_basic
            && self.keeps_cr == other.keeps_cr
    }
}

impl Eq for Grammar {}

/// What ends the list being parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum End {
    Input,
    Paren,
    Backtick,
}

type Parsed<T> = Result<T, LocatedError>;

struct Parser<'a> {
    source: &'a str,
    pos: usize,
    /// If the current line starts here-documents: where it ends, and where their bodies end.
    here_documents: Option<(usize, usize)>,
    grammar: Grammar,
    depth: usize,
    in_substitution: bool,
    /// Bash accepts patterns such as `@(a|b)` only in `[[..]]`, or after `shopt -s extglob`.
    has_extended_globs: bool,
    /// The first unsupported syntax in the current command.
    unsupported: Option<Arc<str>>,
}

const CLOSERS: &[&str] = &["then", "else", "elif", "fi", "do", "done", "esac", "}"];

/// Parses a script.
pub(crate) fn parse(source: &str, grammar: Grammar) -> Parsed<Arc<List>> {
    if source.len() > SCRIPT_BYTES {
        let message = t!(syntax_too_long, bytes = source.len(), limit = SCRIPT_BYTES);
        return Err(LocatedError::new(Span::default(), message));
    }
    if let Some(at) = source.find('\0') {
        return Err(LocatedError::new(Span::new(at, at + 1), t!(syntax_nul)));
    }
    Parser::new(source, grammar).list(End::Input, &[])
}

/// The length of the substitution at the start of `source`, which is `$(` or a backtick.
pub(crate) fn substitution_length(source: &str) -> Parsed<usize> {
    Ok(Parser::new(source, Grammar::default()).substitution()?.span.end)
}

fn ends_with_ampersand(chain: &Chain) -> bool {
    let last = chain.pipelines.last().and_then(|pipeline| pipeline.commands.last());
    last.is_some_and(|command| command.kind == Kind::Raw && command.text.ends_with('&'))
}

impl<'a> Parser<'a> {
    fn new(source: &'a str, grammar: Grammar) -> Self {
        Self {
            source,
            pos: 0,
            here_documents: None,
            grammar,
            depth: 0,
            in_substitution: false,
            has_extended_globs: source.contains("extglob"),
            unsupported: None,
        }
    }

    fn rest(&self) -> &'a str {
        &self.source[self.pos..]
    }

    fn eat(&mut self, text: &str) -> bool {
        let found = self.starts_with(text);
        self.pos += if found { text.len() } else { 0 };
        found
    }

    fn since(&self, start: usize) -> Span {
        Span::new(start, self.pos)
    }

    fn ahead(&self, length: usize) -> Span {
        Span::new(self.pos, self.pos + length)
    }

    /// The plain word at the cursor, not consumed.
    fn bare_word(&self) -> &'a str {
        let rest = self.rest();
        &rest[..rest.bytes().position(|byte| byte == b'`' || self.ends_word(byte)).unwrap_or(rest.len())]
    }

    /// Enters a nested construct. The caller decrements `depth` when it leaves.
    fn descend(&mut self, open: Span) -> Parsed<()> {
        self.depth += 1;
        if self.depth > SYNTAX_DEPTH {
            return Err(LocatedError::new(open, t!(syntax_too_deep, limit = SYNTAX_DEPTH)));
        }
        Ok(())
    }

    fn expected(&self, what: Text) -> LocatedError {
        let error = |message: Text| LocatedError::new(self.here(), message);
        match self.peek() {
            None => error(t!(syntax_expected, what)).incomplete(),
            Some(b'\r') if !self.grammar.keeps_cr => error(t!(syntax_lone_cr)).help(t!(syntax_lone_cr_help)),
            Some(b')') => error(t!(syntax_unmatched_parenthesis)).help(t!(syntax_unmatched_parenthesis_help)),
            Some(b'(') => error(t!(syntax_unexpected_parenthesis)).help(t!(syntax_unexpected_parenthesis_help)),
            Some(_) => error(t!(syntax_expected, what)),
        }
    }

    /// Parses the inside of a command substitution, and its closing character.
    fn nested(&mut self, end: End, open: Span) -> Parsed<Arc<List>> {
        self.descend(open)?;
        let outer = std::mem::replace(&mut self.in_substitution, true);
        let mut list = self.list(end, &[])?;
        // `$(< FILE)` means `$(cat < FILE)`.
        if let [chain] = &list.items[..]
            && let command = &chain.pipelines[0].commands[0]
            && command.span == chain.span
            && command.text.starts_with('<')
            && command.words.is_empty()
            && command.redirects[0].mode == Mode::Read
        {
            let words = vec![Word::of(PieceKind::Text("cat".into()), open)];
            list = List::of(vec![Command { words, ..Command::clone(command) }], list.span);
        }
        self.in_substitution = outer;
        self.depth -= 1;
        if self.peek().is_none() {
            return Err(LocatedError::new(open, t!(syntax_unclosed_substitution))
                .help(t!(syntax_unclosed_substitution_help))
                .incomplete());
        }
        self.pos += 1;
        Ok(list)
    }

    fn list(&mut self, end: End, closers: &[&str]) -> Parsed<Arc<List>> {
        let start = self.pos;
        let mut items = Vec::new();
        let closed = |this: &Self| {
            this.at_end(end)
                || closers.contains(&this.bare_word())
                || (closers == ["esac"] && (this.starts_with(";;") || this.starts_with(";&")))
        };
        loop {
            self.skip_blanks();
            let starts_line = self.peek() == Some(b'\n');
            self.skip_lines();
            if closed(self) {
                return Ok(Arc::new(List { items, span: self.since(start) }));
            }
            let mut chain = Chain { starts_line, ..self.chain(end)? };
            match self.peek() {
                _ if closed(self) => {}
                _ if self.starts_with(";;") => {
                    return Err(LocatedError::new(self.ahead(2), t!(syntax_double_semicolon))
                        .help(t!(syntax_double_semicolon_help)));
                }
                Some(b';') => self.pos += 1,
                Some(b'\n') => {}
                // The owner has claimed the `&` that ends its command.
                Some(next) if next != b'&' && ends_with_ampersand(&chain) => {}
                Some(b'&') => {
                    if let Some(help) = self.grammar.no_background {
                        return Err(LocatedError::new(self.here(), t!(syntax_background)).help(help()));
                    }
                    self.pos += 1;
                    chain.background = true;
                }
                _ => return Err(self.expected(t!(syntax_separator))),
            }
            items.push(Arc::new(chain));
        }
    }

    fn chain(&mut self, end: End) -> Parsed<Chain> {
        let first = self.pipeline(end, None)?;
        let mut chain = Chain { span: first.span, pipelines: vec![Arc::new(first)], ..Chain::default() };
        loop {
            self.skip_blanks();
            let operator = self.ahead(2);
            let and = self.eat("&&");
            if !and && !self.eat("||") {
                return Ok(chain);
            }
            self.skip_lines();
            let next = Pipeline { needs_success: Some(and), ..self.pipeline(end, Some(operator))? };
            chain.span = chain.span.to(next.span);
            chain.pipelines.push(Arc::new(next));
        }
    }

    /// `after` is the operator that precedes the pipeline.
    fn pipeline(&mut self, end: End, mut after: Option<Span>) -> Parsed<Pipeline> {
        let mut pipeline = Pipeline::default();
        loop {
            match self.bare_word() {
                "!" => pipeline.negated = !pipeline.negated,
                "time" => pipeline.timed = true,
                _ => break,
            }
            self.pos += self.bare_word().len();
            self.skip_blanks();
        }
        if let Some(raw) = self.raw_line(end)? {
            return Ok(Pipeline { span: raw.span, commands: vec![Arc::new(raw)], ..pipeline });
        }
        let start = self.pos;
        loop {
            let outer = self.unsupported.take();
            self.coprocess()?;
            let mut command = match self.compound(end)? {
                Some(command) => command,
                None => self.simple(end, after)?,
            };
            command.unsupported = std::mem::replace(&mut self.unsupported, outer);
            pipeline.span = Span::new(start, command.span.end);
            self.skip_blanks();
            let span = self.here();
            let piped = !self.starts_with("||") && self.eat("|");
            if piped && self.eat("&") {
                let target = Word::of(PieceKind::Text("1".into()), span);
                command.redirects.push(Redirect { fd: 2, mode: Mode::Duplicate, target, span });
            }
            pipeline.commands.push(Arc::new(command));
            if !piped {
                return Ok(pipeline);
            }
            after = Some(span);
            self.skip_lines();
        }
    }

    fn raw_line(&mut self, end: End) -> Parsed<Option<Command>> {
        let Some(claim) = self.grammar.raw_line else { return Ok(None) };
        let word = self.bare_word();
        let Some(extent) = claim(self.rest(), word, end == End::Paren).transpose() else { return Ok(None) };
        if self.in_substitution {
            let message = t!(syntax_lab_command_in_substitution, word);
            return Err(LocatedError::new(self.ahead(word.len()), message).help(t!(syntax_own_line)));
        }
        if self.at_function() {
            return Err(self.reserved_name(word));
        }
        let extent = extent.map_err(|error| error.shifted(self.pos))?;
        let span = self.ahead(extent.length);
        let mut words = Vec::new();
        for substitution in extent.substitutions {
            self.pos = span.start + substitution.start;
            words.push(Word { span: substitution.shifted(span.start), ..self.substitution()? });
        }
        self.pos = span.end;
        Ok(Some(Command {
            kind: Kind::Raw,
            words,
            text: self.source[span.start..span.end].into(),
            span,
            ..Command::default()
        }))
    }

    fn simple(&mut self, end: End, after: Option<Span>) -> Parsed<Command> {
        let word = self.bare_word();
        if CLOSERS.contains(&word) {
            return Err(LocatedError::new(self.ahead(word.len()), t!(syntax_unexpected, word))
                .help("for NAME in WORDS; do ..; done, while ..; do ..; done, if ..; then ..; fi".into()));
        }
        let mut command = Command { span: self.ahead(0), ..Command::default() };
        while !self.at_end(end) {
            if let Some(redirect) = self.redirect(end)? {
                command.redirects.push(redirect);
            } else if !self.at_word(end) {
                break;
            } else if command.words.is_empty()
                && let Some(assignment) = self.assignment(end)?
            {
                command.assignments.push(assignment);
            } else if is_declaration(&command.words)
                && self.at_array()
                && let Some(array) = self.assignment(end)?
            {
                command.words.push(Word::of(PieceKind::Text(array.name.clone()), array.span));
                command.declared_arrays.push(array);
            } else {
                command.words.push(self.word(end)?);
            }
            command.span.end = self.pos;
            self.skip_blanks();
        }
        let text = &self.source[command.span.start..command.span.end];
        if text.is_empty() {
            return Err(self.missing_command(end, after));
        }
        let mut values = command.assignments.iter().map(|assignment| &assignment.value);
        if !command.words.is_empty()
            && !values.all(|value| matches!(value, Value::Single(it) if it.subscript.is_none()))
        {
            self.not_modelled(command.span, t!(syntax_array_help))?;
        }
        let lines: Vec<&str> = text.split("\\\n").flat_map(str::lines).map(str::trim).collect();
        Ok(Command { text: lines.join(" ").into(), ..command })
    }

    fn missing_command(&self, end: End, after: Option<Span>) -> LocatedError {
        if let Some(operator) = after {
            let text = &self.source[operator.start..operator.end];
            let error = LocatedError::new(operator, t!(syntax_no_command_after, text));
            return if self.peek().is_none() && end != End::Backtick { error.incomplete() } else { error };
        }
        match ["&&", "||", "&", "|", ";"].into_iter().find(|operator| self.starts_with(operator)) {
            Some(text) => LocatedError::new(self.ahead(text.len()), t!(syntax_no_command_before, word = text)),
            None => LocatedError { incomplete: false, ..self.expected(t!(syntax_command)) },
        }
    }

    fn redirect(&mut self, end: End) -> Parsed<Option<Redirect>> {
        const OPERATORS: [&str; 11] = ["&>>", "&>", "<<<", "<<", "<>", ">>", ">&", "<&", ">|", ">", "<"];
        if self.at_process_substitution() {
            return Ok(None);
        }
        let start = self.pos;
        self.named_descriptor()?;
        let (digits, rest) = self.rest().split_at(self.rest().bytes().take_while(u8::is_ascii_digit).count());
        let Some(operator) = OPERATORS.into_iter().find(|operator| rest.starts_with(operator)) else { return Ok(None) };
        let both = operator.starts_with('&');
        if both && !digits.is_empty() {
            return Ok(None);
        }
        if digits.len() > 1 {
            self.not_modelled(self.ahead(digits.len() + operator.len()), t!(syntax_descriptor_help))?;
        }
        let fd = digits.parse().unwrap_or(usize::from(!operator.starts_with('<')));
        self.pos += digits.len();
        let mode = match operator {
            "<<" => {
                let (target, span) = self.here_document(end)?;
                return Ok(Some(Redirect { fd, mode: Mode::Here, target, span }));
            }
            "<<<" => Mode::Here,
            "<" | "<>" => Mode::Read,
            ">&" | "<&" => Mode::Duplicate,
            _ => Mode::Write { append: operator.ends_with(">>"), both },
        };
        let operator_span = self.ahead(operator.len());
        self.pos += operator.len();
        self.skip_blanks();
        if !self.at_word(end) {
            return Err(LocatedError::new(self.here(), t!(syntax_no_file, operator)));
        }
        let mut target = self.word(end)?;
        // A socket is open in both directions, whatever the operator.
        if operator == "<>" && !target.display().starts_with(TCP_PREFIX) {
            self.not_modelled(operator_span, t!(syntax_redirection_help))?;
        }
        if mode == Mode::Here {
            target.pieces.push(Piece { kind: PieceKind::Text("\n".into()), quoted: true, span: self.ahead(0) });
        }
        Ok(Some(Redirect { fd, mode, target, span: self.since(start) }))
    }
}
