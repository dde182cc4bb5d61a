//! Diagnostics for input files, with the file, line, column and source text.
//!
//! All file errors are rendered here. Other modules detect them.

use std::fmt;

use miette::{Diagnostic, GraphicalReportHandler, GraphicalTheme, LabeledSpan, NamedSource, Severity, SourceCode};

use super::MAX_PROBLEMS_SHOWN;
use crate::session::shell;

/// A single diagnostic.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The byte range in the file.
    pub span: (usize, usize),
    /// The error message: one sentence without a full stop.
    pub message: String,
    /// The label below the highlighted text.
    pub label: String,
    /// A suggested fix.
    pub help: Option<String>,
    /// The span is a key that its table does not have.
    pub(crate) is_unknown_key: bool,
}

impl Problem {
    pub(crate) fn new(span: (usize, usize), message: impl Into<String>) -> Self {
        Self { span, message: message.into(), label: "here".into(), help: None, is_unknown_key: false }
    }

    pub(crate) fn label(mut self, label: impl Into<String>) -> Self {
        self.label = label.into();
        self
    }

    pub(crate) fn help(mut self, help: impl Into<String>) -> Self {
        self.help = Some(help.into());
        self
    }

    /// The 1-based line and column at which the span starts. Columns count characters.
    pub fn line_and_column(&self, source: &str) -> (usize, usize) {
        shell::line_and_column(source, self.span.0)
    }
}

/// All diagnostics for one file.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioErrors {
    /// The file's path as given.
    pub path: String,
    /// The file's content.
    pub source: String,
    /// At least one problem, in file order.
    pub problems: Vec<Problem>,
}

impl ScenarioErrors {
    /// Collects the problems that another reader found in a file.
    pub fn of(path: &str, source: &str, problems: Vec<Problem>) -> Self {
        Self::new(path, source, problems)
    }

    pub(crate) fn new(path: &str, source: &str, mut problems: Vec<Problem>) -> Self {
        for problem in &mut problems {
            let (start, end) = problem.span;
            let start = floor_boundary(source, start);
            problem.span = (start, floor_boundary(source, end).max(start));
        }
        problems.sort_by_key(|problem| problem.span);
        problems.dedup();
        Self { path: path.to_string(), source: source.to_string(), problems }
    }

    /// The first key of a `--vary` that is neither a variable nor a key of the file's top level.
    pub(crate) fn undeclared_axis<'a>(&self, overrides: &'a [super::Override]) -> Option<&'a str> {
        let unknown = self.problems.iter().filter(|problem| problem.is_unknown_key);
        let keys: Vec<&str> = unknown.map(|problem| &self.source[problem.span.0..problem.span.1]).collect();
        overrides.iter().filter_map(super::Override::plain_axis).find(|axis| keys.contains(axis))
    }

    /// Renders the diagnostics for a terminal, without colours.
    pub fn render(&self) -> String {
        self.render_with(GraphicalTheme::unicode_nocolor())
    }

    /// Renders the diagnostics for a terminal, with colours.
    pub fn render_coloured(&self) -> String {
        self.render_with(GraphicalTheme::unicode())
    }

    fn render_with(&self, theme: GraphicalTheme) -> String {
        let handler = GraphicalReportHandler::new_themed(theme).with_width(120).with_links(false).with_context_lines(1);
        let mut out = String::new();
        for problem in self.problems.iter().take(MAX_PROBLEMS_SHOWN) {
            let diagnostic = ProblemDiagnostic { problem, source: NamedSource::new(&self.path, self.source.clone()) };
            if handler.render_report(&mut out, &diagnostic).is_err() {
                out += &format!("{}: {}\n", self.path, problem.message);
            }
            out.push('\n');
        }
        let count = self.problems.len();
        if count > MAX_PROBLEMS_SHOWN {
            out += &format!("{}: and {} more problems\n", self.path, count - MAX_PROBLEMS_SHOWN);
        }
        out
    }
}

fn floor_boundary(source: &str, at: usize) -> usize {
    let mut at = at.min(source.len());
    while !source.is_char_boundary(at) {
        at -= 1;
    }
    at
}

/// Formats one line per problem: `file:line:column: message`.
impl fmt::Display for ScenarioErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, problem) in self.problems.iter().enumerate() {
            let (line, column) = problem.line_and_column(&self.source);
            let end = if index == 0 { "" } else { "\n" };
            write!(f, "{end}{}:{line}:{column}: {}", self.path, problem.message)?;
        }
        Ok(())
    }
}

impl std::error::Error for ScenarioErrors {}

/// Adapts a problem and its source to miette's `Diagnostic`.
#[derive(Debug)]
struct ProblemDiagnostic<'a> {
    problem: &'a Problem,
    source: NamedSource<String>,
}

impl fmt::Display for ProblemDiagnostic<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem.message)
    }
}

impl std::error::Error for ProblemDiagnostic<'_> {}

impl Diagnostic for ProblemDiagnostic<'_> {
    fn severity(&self) -> Option<Severity> {
        Some(Severity::Error)
    }

    fn help<'b>(&'b self) -> Option<Box<dyn fmt::Display + 'b>> {
        self.problem.help.as_ref().map(|help| Box::new(help) as Box<dyn fmt::Display>)
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        Some(&self.source)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        let (start, end) = self.problem.span;
        let label = LabeledSpan::new(Some(self.problem.label.clone()), start, end - start);
        Some(Box::new(std::iter::once(label)))
    }
}
