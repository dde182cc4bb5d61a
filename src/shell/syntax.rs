//! The syntax tree. Nodes are shared, so that cloning or comparing a suspended interpreter is cheap.

use super::Span;
use std::sync::Arc;

/// Commands separated by `;`, `&` or newlines.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct List {
    pub items: Vec<Arc<Chain>>,
    pub span: Span,
}

impl List {
    /// Commands that run one after the other.
    pub(super) fn of(commands: Vec<Command>, span: Span) -> Arc<Self> {
        let chain = |command| {
            let pipeline = Pipeline { commands: vec![Arc::new(command)], span, ..Pipeline::default() };
            Arc::new(Chain { pipelines: vec![Arc::new(pipeline)], span, ..Chain::default() })
        };
        Arc::new(Self { items: commands.into_iter().map(chain).collect(), span })
    }

    /// One simple command whose words need no expansion. `text` is its source.
    pub(crate) fn of_words(words: Vec<String>, text: &str) -> Arc<Self> {
        let span = Span::new(0, text.len());
        let words = words.into_iter().map(|word| Word::of(PieceKind::Text(word), span)).collect();
        Self::of(vec![Command { words, text: text.into(), span, ..Command::default() }], span)
    }

    /// The commands of its own pipelines, without nested ones.
    pub(crate) fn top_level(&self) -> impl Iterator<Item = &Command> {
        self.items.iter().flat_map(|chain| &chain.pipelines).flat_map(|pipeline| &pipeline.commands).map(|c| &**c)
    }

    /// All commands in source order, including those inside compound commands but not those in substitutions.
    pub(crate) fn commands(&self) -> Vec<&Command> {
        let mut all = Vec::new();
        self.top_level().for_each(|command| command.collect(&mut all));
        all
    }
}

/// Pipelines joined by `&&` and `||`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Chain {
    pub pipelines: Vec<Arc<Pipeline>>,
    pub background: bool,
    /// After an expansion error, bash resumes at the next line.
    pub starts_line: bool,
    pub span: Span,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pipeline {
    /// `Some(true)` after `&&`, `Some(false)` after `||`.
    pub needs_success: Option<bool>,
    pub commands: Vec<Arc<Command>>,
    pub negated: bool,
    pub timed: bool,
    pub span: Span,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Command {
    pub kind: Kind,
    pub assignments: Vec<Assignment>,
    /// The arguments, the list of a `for`, the subject of a `case`, the operands of `((..))` and `[[..]]`, or the
    /// substitutions of a raw line.
    pub words: Vec<Word>,
    /// The arguments of `declare` and its relatives that have the form `NAME=(..)`. `words` has only their names.
    pub declared_arrays: Vec<Assignment>,
    pub redirects: Vec<Redirect>,
    /// Syntax in it that is not modelled. See `Grammar::defers_unsupported`.
    pub unsupported: Option<Arc<str>>,
    /// The source of a simple command or a raw line, on one line.
    pub text: Arc<str>,
    pub span: Span,
}

impl Command {
    fn collect<'a>(&'a self, all: &mut Vec<&'a Self>) {
        all.push(self);
        if let Kind::Function { body, .. } = &self.kind {
            body.collect(all);
        }
        self.lists().into_iter().flat_map(|list| list.top_level()).for_each(|command| command.collect(all));
    }

    /// The conditions and bodies of a compound command, in source order. A function's body is a command, and no list.
    pub(crate) fn lists(&self) -> Vec<&Arc<List>> {
        match &self.kind {
            Kind::Simple | Kind::Raw | Kind::Arithmetic | Kind::Conditional(_) | Kind::Function { .. } => Vec::new(),
            Kind::Group(body) | Kind::Subshell(body) | Kind::For { body, .. } => vec![body],
            Kind::If { arms, otherwise } => {
                arms.iter().flat_map(|(test, body)| [test, body]).chain(otherwise).collect()
            }
            Kind::Loop { test, body, step, .. } => [test, body].into_iter().chain(step).collect(),
            Kind::Case(arms) => arms.iter().map(|(_, body)| body).collect(),
        }
    }

    /// The words of a simple command, with `None` for each that needs expansion. Empty for other commands.
    pub fn literal_words(&self) -> Vec<Option<&str>> {
        self.words.iter().filter(|_| self.kind == Kind::Simple).map(Word::literal).collect()
    }

    /// The program that a simple command runs, unless its name needs expansion.
    pub(crate) fn name(&self) -> Option<&str> {
        self.words.first().filter(|_| self.kind == Kind::Simple)?.literal()
    }

    /// Whether it contains other commands.
    pub fn is_compound(&self) -> bool {
        !matches!(self.kind, Kind::Simple | Kind::Raw | Kind::Arithmetic | Kind::Conditional(_))
    }

    /// The command substitutions in its words and assignments.
    pub(crate) fn substitutions(&self) -> Vec<&List> {
        let values = self.assignments.iter().chain(&self.declared_arrays).flat_map(Assignment::words);
        self.words.iter().chain(values).flat_map(Word::substitutions).collect()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    #[default]
    Simple,
    /// A line in the owner's own syntax.
    Raw,
    Group(Arc<List>),
    Subshell(Arc<List>),
    If {
        arms: Vec<(Arc<List>, Arc<List>)>,
        otherwise: Option<Arc<List>>,
    },
    /// `while`, `until`, or with `step` the loop of `for ((..))`.
    Loop {
        until: bool,
        test: Arc<List>,
        body: Arc<List>,
        step: Option<Arc<List>>,
    },
    For {
        name: String,
        body: Arc<List>,
    },
    Case(Vec<(Vec<Word>, Arc<List>)>),
    Function {
        name: String,
        body: Arc<Command>,
    },
    Arithmetic,
    Conditional(Condition),
}

/// The expression in `[[..]]`. Operands are indexes into [`Command::words`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    Any(Vec<Condition>),
    All(Vec<Condition>),
    Not(Box<Condition>),
    Unary(String, usize),
    Binary(usize, String, usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    pub name: String,
    pub value: Value,
    /// `NAME+=VALUE`
    pub append: bool,
    pub span: Span,
}

impl Assignment {
    /// Its subscripts and values.
    pub(crate) fn words(&self) -> impl Iterator<Item = &Word> {
        let elements = match &self.value {
            Value::Single(element) => std::slice::from_ref(element),
            Value::Array(elements) => elements.as_slice(),
        };
        elements.iter().flat_map(|element| element.subscript.iter().chain([&element.word]))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// `NAME=WORD` or `NAME[SUBSCRIPT]=WORD`
    Single(Element),
    /// `NAME=(WORD [SUBSCRIPT]=WORD ..)`
    Array(Vec<Element>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Element {
    pub subscript: Option<Word>,
    pub word: Word,
}

/// Whether a command takes assignments as its arguments.
pub(super) fn is_declaration(words: &[Word]) -> bool {
    matches!(words.first().and_then(Word::literal), Some("export" | "local" | "readonly" | "declare" | "typeset"))
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Redirect {
    pub fd: usize,
    pub mode: Mode,
    pub target: Word,
    pub span: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    Read,
    /// With `both`, stderr goes to the file too.
    Write {
        append: bool,
        both: bool,
    },
    /// The target is the text to read.
    Here,
    /// The target is a descriptor number, or `-` to close.
    Duplicate,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Word {
    pub pieces: Vec<Piece>,
    pub span: Span,
}

impl Word {
    pub(crate) fn of(kind: PieceKind, span: Span) -> Self {
        Self { pieces: vec![Piece { kind, quoted: true, span }], span }
    }

    /// The text of a word that has no expansions.
    pub(crate) fn literal(&self) -> Option<&str> {
        match self.pieces.as_slice() {
            [Piece { kind: PieceKind::Text(text), .. }] => Some(text),
            _ => None,
        }
    }

    /// The command substitutions in it, including those in `${..}` and `$((..))`.
    pub(crate) fn substitutions(&self) -> Vec<&List> {
        let mut lists = Vec::new();
        for piece in &self.pieces {
            match &piece.kind {
                PieceKind::Text(_) | PieceKind::Parameter(_, None) => {}
                PieceKind::Parameter(_, Some(modifier)) => {
                    lists.extend(modifier.words().flat_map(Self::substitutions));
                }
                PieceKind::Substitution(list) => lists.push(&**list),
                PieceKind::Arithmetic(word) => lists.extend(word.substitutions()),
            }
        }
        lists
    }

    /// The word as error messages show it.
    pub(crate) fn display(&self) -> String {
        let show = |piece: &Piece| match &piece.kind {
            PieceKind::Text(text) => text.clone(),
            PieceKind::Parameter(name, _) => format!("${name}"),
            PieceKind::Arithmetic(word) => format!("$(({}))", word.display()),
            PieceKind::Substitution(_) => "$(...)".to_owned(),
        };
        self.pieces.iter().map(show).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    pub kind: PieceKind,
    pub quoted: bool,
    pub span: Span,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PieceKind {
    /// Text without its quotes and backslashes.
    Text(String),
    Parameter(String, Option<Arc<Modifier>>),
    Substitution(Arc<List>),
    Arithmetic(Arc<Word>),
}

/// The subscript, the operator and the operands in `${..}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Modifier {
    /// As written, such as `:-` or `##`; `LENGTH` for `${#NAME}` and `!` for `${!NAME}`. Empty if there is none.
    pub operator: &'static str,
    pub operands: Vec<Word>,
    pub subscript: Option<Word>,
}

impl Modifier {
    pub(crate) fn words(&self) -> impl Iterator<Item = &Word> {
        self.subscript.iter().chain(&self.operands)
    }
}

pub(crate) const LENGTH: &str = "length";
