//! The tree of a text of the lab's shell: plain data, each node with the bytes it was read from.
//!
//! It is for inspection; the interpreter has a tree of its own. Constructs without a node here appear as the nearest
//! one, so that every command inside them can be found:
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

/// Commands one after another: what is between `;` and line ends.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct List {
    /// The chains in their order.
    pub items: Vec<AndOr>,
    /// Where it stands.
    pub span: Span,
}

impl List {
    /// All programs and verbs in it, those inside of loops and the like included; not those of substitutions.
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

/// Pipelines joined by `&&` and `||`, which bind equally and to the left.
#[derive(Clone, Debug, PartialEq)]
pub struct AndOr {
    /// The pipeline that runs first.
    pub first: Pipeline,
    /// The others, each with what must have happened before.
    pub rest: Vec<(Connective, Pipeline)>,
    /// Where it stands.
    pub span: Span,
}

/// What joins two pipelines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connective {
    /// `&&`: go on if the last status was 0.
    And,
    /// `||`: go on if the last status was not 0.
    Or,
}

/// Commands whose outputs feed each other; its status is that of the last.
#[derive(Clone, Debug, PartialEq)]
pub struct Pipeline {
    /// At least one command; a verb stands alone.
    pub commands: Vec<Command>,
    /// `!` before it: its status means the opposite.
    pub not: bool,
    /// `time` before it: how long it took is told.
    pub timed: bool,
    /// Where it stands.
    pub span: Span,
}

/// One command.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// A program with its words, as in any shell.
    Simple(SimpleCommand),
    /// One of the lab's own verbs, already understood.
    Verb(VerbCommand),
    /// A loop, a choice or a group.
    Compound(Arc<Compound>),
}

impl Command {
    /// Where it stands.
    pub fn span(&self) -> Span {
        match self {
            Self::Simple(command) => command.span,
            Self::Verb(command) => command.span,
            Self::Compound(compound) => compound.head.span,
        }
    }
}

/// A command that is made of others.
#[derive(Clone, Debug, PartialEq)]
pub struct Compound {
    /// What of.
    pub kind: CompoundKind,
    /// The words that a `for` goes through, the redirects behind the whole, and where it stands.
    pub head: SimpleCommand,
}

/// The kinds of compound command.
#[derive(Clone, Debug, PartialEq)]
pub enum CompoundKind {
    /// `{ ..; }`
    Group(Arc<List>),
    /// `if A; then B; elif C; then D; else E; fi`
    If {
        /// Conditions, each with what follows if it holds.
        arms: Vec<(Arc<List>, Arc<List>)>,
        /// What follows if none does.
        otherwise: Option<Arc<List>>,
    },
    /// `while A; do B; done`, `until A; do B; done`
    Loop {
        /// It ends when the condition holds, rather than when it does not.
        until: bool,
        /// The condition.
        test: Arc<List>,
        /// What is repeated.
        body: Arc<List>,
    },
    /// `for NAME in WORDS; do A; done`
    For {
        /// The variable.
        name: String,
        /// What is repeated.
        body: Arc<List>,
    },
}

impl CompoundKind {
    /// `break` ends it.
    pub fn is_loop(&self) -> bool {
        matches!(self, Self::Loop { .. } | Self::For { .. })
    }

    /// Everything inside.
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

/// A line that started with a verb of the lab.
#[derive(Clone, Debug, PartialEq)]
pub struct VerbCommand {
    /// What it says.
    pub verb: Verb,
    /// The line as it was written.
    pub text: String,
    /// Where it stands.
    pub span: Span,
}

/// Assignments, words and redirects; without words it sets variables of the session.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SimpleCommand {
    /// `NAME=word` before the first word.
    pub assignments: Vec<Assignment>,
    /// The program and its arguments, not yet expanded.
    pub words: Vec<Word>,
    /// Redirects in their order.
    pub redirects: Vec<Redirect>,
    /// Where it stands.
    pub span: Span,
}

impl SimpleCommand {
    /// The program's name, if it is written plainly.
    pub fn name(&self) -> Option<&str> {
        self.words.first().and_then(Word::literal)
    }
}

/// `NAME=word`.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    /// The variable.
    pub name: String,
    /// Its value; never split.
    pub value: Word,
    /// Where it stands.
    pub span: Span,
}

/// A redirect of a command's input or output.
#[derive(Clone, Debug, PartialEq)]
pub struct Redirect {
    /// What goes where.
    pub kind: RedirectKind,
    /// Where it stands (for a here-document: its operator and delimiter).
    pub span: Span,
}

/// The kinds of redirect.
#[derive(Clone, Debug, PartialEq)]
pub enum RedirectKind {
    /// `> word`
    Out(Word),
    /// `>> word`
    Append(Word),
    /// `< word`
    In(Word),
    /// `<< DELIMITER`: its body, with the pieces that are expanded in it.
    Here(Word),
    /// `2>&1`
    ErrToOut,
    /// `>&2`
    OutToErr,
    /// `2> word`
    Err(Word),
    /// `2>> word`
    ErrAppend(Word),
    /// `&> word`: both.
    Both(Word),
}

/// A word: pieces written without a space between them.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Word {
    /// Its pieces; none only for the empty value of an assignment.
    pub pieces: Vec<Piece>,
    /// Where it stands.
    pub span: Span,
}

impl Word {
    /// The word's text if nothing in it is expanded.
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
    /// What it is.
    pub kind: PieceKind,
    /// Whether it stands in quotes, which keeps it from being split.
    pub quoted: bool,
    /// Where it stands.
    pub span: Span,
}

/// The kinds of piece.
#[derive(Clone, Debug, PartialEq)]
pub enum PieceKind {
    /// Text, with its quotes and backslashes already taken off.
    Text(String),
    /// `$NAME` or `${NAME}`
    Variable(String),
    /// `$?`
    Status,
    /// `$(list)` or `` `list` ``: what the commands print.
    Substitution(Arc<List>),
    /// `$((..))`
    Sum(String),
}
