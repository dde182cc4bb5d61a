//! The public syntax tree of the lab's shell. Each node has the byte span of its source.
//!
//! It is for inspection only; the interpreter uses a separate tree. Constructs without a node here appear as the
//! closest one, so that every command inside them can be found:
//!
//! | Construct | Appears as |
//! | --- | --- |
//! | subshell | [`CompoundKind::Group`] |
//! | function definition | [`CompoundKind::Group`], with the name as the word of its head |
//! | `case` | [`CompoundKind::If`] with empty conditions |
//! | `[[ .. ]]`, `(( .. ))` | the command `[[` or `let` with the operands |
//! | `${NAME:-WORD}` and the like | a [`PieceKind::Variable`] of the text in the braces, then any substitutions in it |
//! | output to descriptors 3 to 9 | a redirection of stderr |

use std::sync::Arc;

use crate::session::shell::{Span, Verb};

/// A sequence of commands separated by `;` or newlines.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct List {
    /// The and-or lists, in order.
    pub items: Vec<AndOr>,
    /// The source span.
    pub span: Span,
}

impl List {
    /// All commands, including those nested in compound commands but not those in substitutions.
    pub fn commands(&self) -> Vec<&Command> {
        let mut all = Vec::new();
        self.collect(&mut all);
        all
    }

    fn collect<'a>(&'a self, all: &mut Vec<&'a Command>) {
        for item in &self.items {
            for pipeline in std::iter::once(&item.first).chain(item.rest.iter().map(|(_, next)| next)) {
                for command in &pipeline.commands {
                    all.push(command);
                    if let Command::Compound(compound) = command {
                        compound.kind.lists().into_iter().for_each(|list| list.collect(all));
                    }
                }
            }
        }
    }
}

/// Pipelines joined by `&&` and `||`, which have equal precedence and associate to the left.
#[derive(Clone, Debug, PartialEq)]
pub struct AndOr {
    /// The pipeline that runs first.
    pub first: Pipeline,
    /// The remaining pipelines, each with its preceding operator.
    pub rest: Vec<(Connective, Pipeline)>,
    /// The source span.
    pub span: Span,
}

/// The operator between two pipelines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connective {
    /// `&&`: run the next pipeline if the last status was 0.
    And,
    /// `||`: run the next pipeline if the last status was not 0.
    Or,
}

/// Commands connected by pipes. The exit status is that of the last.
#[derive(Clone, Debug, PartialEq)]
pub struct Pipeline {
    /// At least one command. A lab command is always the only one.
    pub commands: Vec<Command>,
    /// Whether `!` negates the exit status.
    pub not: bool,
    /// Whether `time` reports the duration.
    pub timed: bool,
    /// The source span.
    pub span: Span,
}

/// One command.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// A program and its arguments.
    Simple(SimpleCommand),
    /// A parsed lab command.
    Verb(VerbCommand),
    /// A loop, conditional or group.
    Compound(Arc<Compound>),
}

impl Command {
    /// The source span.
    pub fn span(&self) -> Span {
        match self {
            Self::Simple(command) => command.span,
            Self::Verb(command) => command.span,
            Self::Compound(compound) => compound.head.span,
        }
    }
}

/// A compound command.
#[derive(Clone, Debug, PartialEq)]
pub struct Compound {
    /// The kind of command and its contents.
    pub kind: CompoundKind,
    /// The word list of a `for`, the trailing redirections and the source span.
    pub head: SimpleCommand,
}

/// The kinds of compound command.
#[derive(Clone, Debug, PartialEq)]
pub enum CompoundKind {
    /// `{ ..; }`
    Group(Arc<List>),
    /// `if A; then B; elif C; then D; else E; fi`
    If {
        /// Pairs of condition and body.
        arms: Vec<(Arc<List>, Arc<List>)>,
        /// The `else` branch.
        otherwise: Option<Arc<List>>,
    },
    /// `while A; do B; done`, `until A; do B; done`
    Loop {
        /// True for `until`, false for `while`.
        until: bool,
        /// The condition.
        test: Arc<List>,
        /// The loop body.
        body: Arc<List>,
    },
    /// `for NAME in WORDS; do A; done`
    For {
        /// The variable.
        name: String,
        /// The loop body.
        body: Arc<List>,
    },
}

impl CompoundKind {
    /// Whether this is a `while`, `until` or `for` loop.
    pub fn is_loop(&self) -> bool {
        matches!(self, Self::Loop { .. } | Self::For { .. })
    }

    /// The nested command lists.
    pub fn lists(&self) -> Vec<&List> {
        match self {
            Self::Group(list) => vec![list],
            Self::If { arms, otherwise } => {
                let arms = arms.iter().flat_map(|(test, then)| [&**test, &**then]);
                arms.chain(otherwise.as_deref()).collect()
            }
            Self::Loop { test, body, .. } => vec![test, body],
            Self::For { body, .. } => vec![body],
        }
    }
}

/// A lab command, such as `kill w1`.
#[derive(Clone, Debug, PartialEq)]
pub struct VerbCommand {
    /// The parsed command.
    pub verb: Verb,
    /// The source text.
    pub text: String,
    /// The source span.
    pub span: Span,
}

/// Assignments, words and redirections. Without words, the assignments set session variables.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SimpleCommand {
    /// `NAME=word` before the first word.
    pub assignments: Vec<Assignment>,
    /// The program and its arguments, not yet expanded.
    pub words: Vec<Word>,
    /// The redirections, in order.
    pub redirects: Vec<Redirect>,
    /// The source span.
    pub span: Span,
}

impl SimpleCommand {
    /// The program's name, if it is a literal.
    pub fn name(&self) -> Option<&str> {
        self.words.first().and_then(Word::literal)
    }
}

/// `NAME=word`.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    /// The variable.
    pub name: String,
    /// The value, which is not subject to word splitting.
    pub value: Word,
    /// The source span.
    pub span: Span,
}

/// A redirection of a command's input or output.
#[derive(Clone, Debug, PartialEq)]
pub struct Redirect {
    /// The operator and its target.
    pub kind: RedirectKind,
    /// The source span. For a here-document, it covers the operator and delimiter.
    pub span: Span,
}

/// The kinds of redirection.
#[derive(Clone, Debug, PartialEq)]
pub enum RedirectKind {
    /// `> word`
    Out(Word),
    /// `>> word`
    Append(Word),
    /// `< word`
    In(Word),
    /// `<< DELIMITER`, with the here-document's body.
    Here(Word),
    /// `2>&1`
    ErrToOut,
    /// `>&2`
    OutToErr,
    /// `2> word`
    Err(Word),
    /// `2>> word`
    ErrAppend(Word),
    /// `&> word`: both stdout and stderr.
    Both(Word),
}

/// A shell word: adjacent pieces without whitespace between them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Word {
    /// The pieces. Empty only for an assignment's empty value.
    pub pieces: Vec<Piece>,
    /// The source span.
    pub span: Span,
}

impl Word {
    /// The word's text, if it contains no expansions.
    pub fn literal(&self) -> Option<&str> {
        match self.pieces.as_slice() {
            [Piece { kind: PieceKind::Text(text), .. }] => Some(text),
            _ => None,
        }
    }
}

/// A part of a word.
#[derive(Clone, Debug, PartialEq)]
pub struct Piece {
    /// The kind of piece and its content.
    pub kind: PieceKind,
    /// Whether it is quoted, which prevents word splitting.
    pub quoted: bool,
    /// The source span.
    pub span: Span,
}

/// The kinds of piece.
#[derive(Clone, Debug, PartialEq)]
pub enum PieceKind {
    /// Literal text, after quote removal.
    Text(String),
    /// `$NAME` or `${NAME}`
    Variable(String),
    /// `$?`
    Status,
    /// A command substitution: `$(list)` or `` `list` ``.
    Substitution(Arc<List>),
    /// An arithmetic expansion: `$((..))`.
    Sum(String),
}
