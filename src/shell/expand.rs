//! Word expansion: braces, tildes, parameters, substitutions, arithmetic, field splitting and globs.
//!
//! A command substitution can take virtual time, so expansion must be resumable. It stops with [`Error::Suspended`], and
//! starts again once the output is known. Every value obtained so far is replayed from a [`Journal`], so side effects
//! such as `$((i++))` happen once.

mod array;
mod parameter;

use super::arithmetic::{self, Variables};
use super::limits::EXPANDED_BYTES;
use super::pattern::{self, Pattern};
use super::syntax::{Assignment, Condition, List, Mode, Piece, PieceKind, Redirect, Value, Word, is_declaration};
use super::text::name_length;
use super::tools::Failure;
use super::tools::regexp::{Regexp, Syntax};
use super::{Environment, System, braces, condition};
use std::ops::Range;
use std::sync::Arc;

/// The value of an expansion, or `None` if it is unset.
type Lookup = Result<Option<Arc<str>>, Error>;

/// The values that the expansion of one command has obtained, in order.
pub(crate) type Journal = Vec<Option<Arc<str>>>;

/// Why an expansion or an assignment stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Error {
    /// Run this list, append its output to the journal, and expand again.
    Suspended(Arc<List>),
    /// A subject and what is wrong with it. Bash abandons the line.
    Invalid(String, String),
    /// A required parameter is missing. A script exits.
    Unset(String, String),
    AmbiguousRedirect(String),
    NotModelled(String),
    TooLong,
    OutOfMemory,
    OutOfFuel,
}

/// How the later stages treat a part of a word.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Treatment {
    Quoted,
    /// Unquoted source text: a pattern, but not split.
    Literal,
    Split,
    /// The gap between two positional parameters or array elements.
    Boundary,
}

type Segments = Vec<(String, Treatment)>;

/// A field after splitting, with the ranges that were quoted.
#[derive(Default)]
struct Field {
    text: String,
    quoted: Vec<Range<usize>>,
    has_wildcard: bool,
}

impl Field {
    fn push(&mut self, text: &str, quoted: bool) {
        if quoted {
            self.quoted.push(self.text.len()..self.text.len() + text.len());
        } else {
            self.has_wildcard |= text.contains('*') || text.contains('?') || text.contains('[');
        }
        self.text += text;
    }

    fn pattern(&self) -> String {
        let (mut pattern, mut copied) = (String::new(), 0);
        for range in &self.quoted {
            pattern += &self.text[copied..range.start];
            pattern += &pattern::escape(&self.text[range.clone()]);
            copied = range.end;
        }
        pattern + &self.text[copied..]
    }
}

/// One attempt to expand the words of a command.
pub(crate) struct Expander<'a> {
    pub(super) env: &'a mut Environment,
    system: &'a mut dyn System,
    journal: &'a mut Journal,
    work: &'a mut usize,
    replayed: usize,
    bytes: usize,
    /// An error from a variable inside an arithmetic expression.
    failure: Option<Error>,
}

impl<'a> Expander<'a> {
    pub(crate) fn new(
        env: &'a mut Environment,
        system: &'a mut dyn System,
        journal: &'a mut Journal,
        work: &'a mut usize,
    ) -> Self {
        Self { env, system, journal, work, replayed: 0, bytes: 0, failure: None }
    }

    /// Replays the next journal entry, or computes and records it. `compute` must not use the journal.
    fn once(&mut self, compute: &dyn Fn(&mut Self) -> Lookup) -> Lookup {
        if self.replayed == self.journal.len() {
            let value = compute(self)?;
            self.journal.push(value);
        }
        self.replayed += 1;
        Ok(self.journal[self.replayed - 1].clone())
    }

    /// The output of commands that run in a subshell.
    pub(super) fn output_of(&mut self, list: &Arc<List>) -> Result<Arc<str>, Error> {
        Ok(self.once(&|_| Err(Error::Suspended(list.clone())))?.unwrap_or_default())
    }

    /// Whether the real shell would be dash or BusyBox, which have neither arrays nor `/dev/tcp`.
    pub(super) fn is_plain_sh(&self) -> bool {
        self.env.is_sh && self.system.has_plain_sh()
    }

    fn spend(&mut self, work: usize) -> Result<(), Error> {
        *self.work += work;
        if *self.work > super::limits::WORK { Err(Error::OutOfFuel) } else { Ok(()) }
    }

    fn push(&mut self, out: &mut Segments, text: &str, treatment: Treatment) -> Result<(), Error> {
        self.count_segment(text)?;
        out.push((text.to_owned(), treatment));
        Ok(())
    }

    fn count_segment(&mut self, text: &str) -> Result<(), Error> {
        self.bytes += text.len().max(1);
        if self.bytes > EXPANDED_BYTES {
            return Err(Error::TooLong);
        }
        self.spend(64 + text.len())
    }

    /// `literal` is the treatment of unquoted text. In an `assignment`, a tilde also expands after `:`.
    fn segments(&mut self, word: &Word, literal: Treatment, assignment: bool) -> Result<Segments, Error> {
        let mut out = Segments::new();
        for (index, piece) in word.pieces.iter().enumerate() {
            let treatment = if piece.quoted { Treatment::Quoted } else { Treatment::Split };
            match &piece.kind {
                PieceKind::Text(text) if piece.quoted => self.push(&mut out, text, treatment)?,
                PieceKind::Text(text) => {
                    let value_start = assigned_name(word).filter(|_| !assignment).map(|name| name.len() + 1);
                    let mut copied = 0;
                    for (at, _) in text.match_indices('~') {
                        let starts = (index == 0 && at == value_start.unwrap_or(0))
                            || ((assignment || value_start.is_some()) && text[..at].ends_with(':'));
                        let rest = &text[at + 1..];
                        let ends = rest.starts_with(['/', ':']) || (rest.is_empty() && index + 1 == word.pieces.len());
                        if starts && ends {
                            let home = self.value("HOME")?;
                            self.push(&mut out, &text[copied..at], literal)?;
                            self.push(&mut out, home.as_deref().unwrap_or("~"), Treatment::Quoted)?;
                            copied = at + 1;
                        } else if starts
                            && let Some(user) = rest.split('/').next()
                            && (["+", "-", "root"].contains(&user) || user == self.system.user().0)
                        {
                            return Err(Error::NotModelled(format!("~{user}")));
                        }
                    }
                    self.push(&mut out, &text[copied..], literal)?;
                }
                PieceKind::Parameter(name, modifier) => {
                    self.parameter(name, modifier.as_deref(), treatment, &mut out)?
                }
                PieceKind::Substitution(list) => {
                    let output = self.output_of(list)?;
                    self.push(&mut out, output.trim_end_matches('\n'), treatment)?;
                }
                PieceKind::Arithmetic(word) => {
                    let value = self.arithmetic(word)?;
                    self.push(&mut out, &value.to_string(), treatment)?;
                }
            }
        }
        Ok(out)
    }

    /// Expands a word without splitting or globbing.
    pub(super) fn string(&mut self, word: &Word) -> Result<String, Error> {
        self.escaped(word, str::to_owned)
    }

    fn escaped(&mut self, word: &Word, escape: fn(&str) -> String) -> Result<String, Error> {
        let segments = self.segments(word, Treatment::Literal, false)?.into_iter();
        Ok(segments
            .map(|(text, treatment)| if treatment == Treatment::Quoted { escape(&text) } else { text })
            .collect())
    }

    fn pattern(&mut self, word: &Word) -> Result<Pattern, Error> {
        let text = self.escaped(word, pattern::escape)?;
        self.spend(64 * text.len())?;
        Ok(Pattern::new(&text))
    }

    /// Whether `text` matches the pattern that `word` expands to.
    pub(super) fn matches(&mut self, text: &str, word: &Word) -> Result<bool, Error> {
        self.pattern(word)?.matches(text, self.work)
    }

    /// Expands the words of a command.
    pub(crate) fn arguments(&mut self, words: &[Word]) -> Result<Vec<String>, Error> {
        let declares = is_declaration(words);
        let mut out = Vec::new();
        for word in words {
            if let Some(text) = word.literal()
                && word.pieces[0].quoted
            {
                // The word is its own expansion, but counts towards the limits like any other.
                self.count_segment(text)?;
                self.spend(64 + text.len())?;
                out.push(text.to_owned());
                continue;
            }
            for word in braces::expand(word)?.as_deref().unwrap_or(std::slice::from_ref(word)) {
                if declares && assigned_name(word).is_some() {
                    out.push(self.string(word)?);
                    continue;
                }
                let segments = self.segments(word, Treatment::Literal, false)?;
                let ifs = self.value("IFS")?;
                let ifs = ifs.as_deref().unwrap_or(super::environment::DEFAULT_IFS);
                self.spend(segments.iter().map(|(text, _)| text.len() * (1 + ifs.len() / 8)).sum())?;
                for field in split(&segments, ifs) {
                    self.spend(64)?;
                    let count = out.len();
                    if field.has_wildcard && !self.env.options.noglob {
                        out.extend(pattern::glob(&field.pattern(), &self.env.dir, self.system, self.work)?);
                    }
                    if out.len() == count {
                        out.push(field.text);
                    }
                }
            }
        }
        Ok(out)
    }

    /// Expands the file name or the text of a redirection.
    pub(crate) fn target(&mut self, redirect: &Redirect) -> Result<String, Error> {
        if redirect.mode == Mode::Here {
            return self.string(&redirect.target);
        }
        let mut fields = self.arguments(std::slice::from_ref(&redirect.target))?;
        fields.pop().filter(|_| fields.is_empty()).ok_or_else(|| Error::AmbiguousRedirect(redirect.target.display()))
    }

    /// Performs an assignment and returns the new value.
    pub(crate) fn assign(&mut self, assignment: &Assignment) -> Result<String, Error> {
        let Value::Single(element) = &assignment.value else { return self.assign_array(assignment) };
        let new = self.segments(&element.word, Treatment::Literal, true)?;
        let name = self.reference(&assignment.name, element.subscript.as_ref())?;
        let mut segments = Segments::new();
        if assignment.append
            && let Some(old) = self.value(&name)?
        {
            self.push(&mut segments, &old, Treatment::Quoted)?;
        }
        segments.extend(new);
        let value: String = segments.into_iter().map(|(text, _)| text).collect();
        self.once(&|this| this.set(&name, &value).map(|()| None))?;
        Ok(value)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        if name == "SECONDS" {
            self.env.started = Some(self.system.now());
        }
        self.env.set(name, value)
    }

    pub(super) fn arithmetic(&mut self, word: &Word) -> Result<i64, Error> {
        let text = self.string(word)?;
        self.evaluate(&text)
    }

    pub(super) fn evaluate(&mut self, text: &str) -> Result<i64, Error> {
        self.spend(32 * text.len())?;
        let value = self.once(&|this| match arithmetic::evaluate_with(text, this) {
            Ok(value) => Ok(Some(value.to_string().into())),
            Err(why) => Err(this.failure.take().unwrap_or_else(|| Error::Invalid(text.trim().to_owned(), why))),
        })?;
        Ok(value.and_then(|value| value.parse().ok()).unwrap_or_default())
    }

    /// Evaluates `[[..]]`, expanding only the operands that it needs.
    pub(super) fn condition(&mut self, condition: &Condition, words: &[Word]) -> Result<bool, Error> {
        let not_modelled = |operator: &str| Error::NotModelled(format!("[[ {operator} ]]"));
        match condition {
            Condition::Any(parts) | Condition::All(parts) => {
                let decisive = matches!(condition, Condition::Any(_));
                for part in parts {
                    if self.condition(part, words)? == decisive {
                        return Ok(decisive);
                    }
                }
                Ok(!decisive)
            }
            Condition::Not(inner) => Ok(!self.condition(inner, words)?),
            Condition::Unary(operator, operand) => {
                let mut operand = self.string(&words[*operand])?;
                if operator == "-v" {
                    operand = self.resolve(&operand)?;
                }
                let holds = self.once(&|this| {
                    let holds = condition::unary(operator.as_bytes()[1].into(), &operand, this.env, this.system);
                    Ok(holds.ok_or_else(|| not_modelled(operator))?.then(Arc::default))
                })?;
                Ok(holds.is_some())
            }
            Condition::Binary(left, operator, right) => {
                let (left, right) = (self.string(&words[*left])?, &words[*right]);
                let order = match operator.as_str() {
                    "=" | "==" | "!=" => return Ok(self.matches(&left, right)? == (operator != "!=")),
                    "=~" => {
                        let pattern = self.escaped(right, regex::escape)?;
                        let regexp: Result<_, Failure> = Regexp::new(&pattern, Syntax::Extended, false, self.work);
                        return Ok(regexp.map_err(|_| not_modelled(&format!("=~ {pattern}")))?.is_match(&left));
                    }
                    "<" | ">" => left.cmp(&self.string(right)?),
                    _ if condition::compares_files(operator) => return Err(not_modelled(operator)),
                    _ => {
                        let right = self.string(right)?;
                        self.evaluate(&left)?.cmp(&self.evaluate(&right)?)
                    }
                };
                Ok(condition::satisfies(order, operator) == Some(true))
            }
        }
    }

    fn defer(&mut self, error: Error) -> String {
        self.failure = Some(error);
        String::new()
    }
}

impl Variables for Expander<'_> {
    fn load(&mut self, name: &str) -> Result<String, String> {
        let value =
            self.lookup(name).and_then(|value| self.required(name, value)).map_err(|error| self.defer(error))?;
        self.spend(64 + 32 * value.len()).map_err(|error| self.defer(error))?;
        Ok(value.to_string())
    }

    fn store(&mut self, name: &str, value: i64) -> Result<(), String> {
        self.set(name, &value.to_string()).map_err(|error| self.defer(error))
    }
}

/// The name in a word of the form `NAME=..`.
fn assigned_name(word: &Word) -> Option<&str> {
    let Piece { kind: PieceKind::Text(text), quoted: false, .. } = word.pieces.first()? else { return None };
    let (name, rest) = text.split_at(name_length(text));
    (!name.is_empty() && (rest.starts_with('=') || rest.starts_with("+="))).then_some(name)
}

/// Field splitting (POSIX, Shell Command Language, 2.6.5).
fn split(segments: &Segments, ifs: &str) -> Vec<Field> {
    let (mut fields, mut current) = (Vec::new(), None::<Field>);
    // Whether white space ended the last field. One other separator may follow it without making an empty field.
    let mut after_space = false;
    for (text, treatment) in segments {
        match treatment {
            Treatment::Boundary => fields.extend(current.take()),
            Treatment::Quoted | Treatment::Literal => {
                current.get_or_insert_default().push(text, *treatment == Treatment::Quoted)
            }
            Treatment::Split => {
                for part in text.split_inclusive(|c| ifs.contains(c)) {
                    let separator = part.chars().next_back().filter(|c| ifs.contains(*c));
                    let part = &part[..part.len() - separator.map_or(0, char::len_utf8)];
                    if !part.is_empty() {
                        current.get_or_insert_default().push(part, false);
                    }
                    let Some(separator) = separator else { break };
                    let space = separator.is_ascii_whitespace();
                    if current.is_some() || !space {
                        fields.extend(current.take().or_else(|| (!after_space).then(Field::default)));
                        after_space = space;
                    }
                }
            }
        }
    }
    fields.extend(current);
    fields
}
