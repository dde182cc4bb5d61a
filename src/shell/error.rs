//! Source positions and syntax errors.

use crate::i18n::{Text, id, t};
use std::fmt;

/// A range of bytes in the text that was parsed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// The first byte.
    pub start: usize,
    /// One past the last byte.
    pub end: usize,
}

impl Span {
    /// The range from `start` up to `end`.
    pub fn new(start: usize, end: usize) -> Self {
        Self { start, end }
    }

    /// The smallest range that holds both.
    pub fn to(self, other: Self) -> Self {
        Self { start: self.start.min(other.start), end: self.end.max(other.end) }
    }

    /// The same range in a text that begins `by` bytes later.
    pub fn shifted(self, by: usize) -> Self {
        Self { start: self.start + by, end: self.end + by }
    }
}

/// The line and the column (both from 1, columns in characters) of a byte of `source`.
pub fn line_and_column(source: &str, byte: usize) -> (usize, usize) {
    let mut byte = byte.min(source.len());
    while !source.is_char_boundary(byte) {
        byte -= 1;
    }
    let before = &source[..byte];
    let line = before.matches('\n').count() + 1;
    let column = before.rsplit('\n').next().unwrap_or("").chars().count() + 1;
    (line, column)
}

/// A syntax error: its position, its cause and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShellError {
    /// The offending bytes.
    pub span: Span,
    /// What is wrong, in one sentence without a full stop.
    pub message: String,
    /// What was expected, or how to fix it.
    pub help: Option<String>,
    /// Whether more text could make it right: a prompt asks for another line then.
    pub incomplete: bool,
}

impl ShellError {
    pub(crate) fn new(span: Span, message: impl Into<String>) -> Self {
        Self { span, message: message.into(), help: None, incomplete: false }
    }

    /// Two to four lines for a terminal: the message with its column, the line, a mark under it, the help.
    ///
    /// ```
    /// use swarmlab::internals::session::shell::check_syntax;
    ///
    /// let source = "docker node ls &";
    /// let error = check_syntax(source).unwrap_err();
    /// assert_eq!(
    ///     error.render(source),
    ///     "column 16: background jobs (`&`) are not supported\n  \
    ///      docker node ls &\n                 ^\n  \
    ///      help: separate commands with `;` or a newline; `docker service create --detach` returns immediately\n"
    /// );
    /// ```
    pub fn render(&self, source: &str) -> String {
        self.located().report(source).line().to_string()
    }

    fn located(&self) -> LocatedError {
        let Self { span, message, help, incomplete } = self.clone();
        LocatedError { span, message: message.into(), help: help.map(Text::from), incomplete }
    }
}

impl fmt::Display for ShellError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.located().summary())
    }
}

impl std::error::Error for ShellError {}

/// An error at a position in a command or an expression, whose language is not chosen yet. [`ShellError`] is its
/// English form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocatedError {
    pub span: Span,
    pub message: Text,
    pub help: Option<Text>,
    /// Whether more text could make it right.
    pub incomplete: bool,
}

impl LocatedError {
    pub(crate) fn new(span: Span, message: Text) -> Self {
        Self { span, message, help: None, incomplete: false }
    }

    /// Whether a real shell would accept the syntax.
    pub(crate) fn is_unmodelled(&self) -> bool {
        self.message.mentions(id::syntax_not_modelled) || self.message.mentions(id::syntax_parameter_form)
    }

    pub(crate) fn help(mut self, help: Text) -> Self {
        self.help = Some(help);
        self
    }

    pub(crate) fn incomplete(mut self) -> Self {
        self.incomplete = true;
        self
    }

    /// The same error in a text that begins `by` bytes later.
    pub(crate) fn shifted(mut self, by: usize) -> Self {
        self.span = self.span.shifted(by);
        self
    }

    /// The message and the help in one line.
    pub(crate) fn summary(&self) -> Text {
        match &self.help {
            Some(help) => t!(syntax_summary, message = self.message, help),
            None => self.message.clone(),
        }
    }

    /// The lines of [`ShellError::render`], without a final newline.
    pub(crate) fn report(&self, source: &str) -> Text {
        if source.trim_end_matches('\n').contains('\n') {
            return self.report_from(source, 1);
        }
        let (_, column) = line_and_column(source, self.span.start);
        self.excerpt(source, t!(syntax_at_column, column, message = self.message))
    }

    /// The lines of [`ShellError::render_from`], without a final newline.
    pub(crate) fn report_from(&self, source: &str, first: usize) -> Text {
        let (line, column) = line_and_column(source, self.span.start);
        self.excerpt(source, t!(syntax_at_line, line = first + line - 1, column, message = self.message))
    }

    fn excerpt(&self, source: &str, heading: Text) -> Text {
        let (line, column) = line_and_column(source, self.span.start);
        let text = source.lines().nth(line - 1).unwrap_or("");
        let width = source
            .get(self.span.start..self.span.end.min(source.len()))
            .map_or(1, |s| s.split('\n').next().unwrap_or("").chars().count())
            .max(1);
        let mark = " ".repeat(column - 1) + &"^".repeat(width);
        let mut lines = vec![heading, text.into(), mark.into()];
        lines.extend(self.help.as_ref().map(|help| t!(syntax_help, help)));
        Text::Joined(lines, "\n  ")
    }
}

impl From<LocatedError> for ShellError {
    fn from(error: LocatedError) -> Self {
        let LocatedError { span, message, help, incomplete } = error;
        Self { span, message: message.to_string(), help: help.map(|help| help.to_string()), incomplete }
    }
}
