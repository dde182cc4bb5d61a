//! Patterns over the facts of an explanation. In an argument's value, `*` matches any text.

use std::sync::LazyLock;
use swarmlab::internals::observe::why::Fact;

/// A fact of this kind with at least these arguments: `fact!(task_status, task = "web.1")`.
macro_rules! fact {
    ($kind:ident $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::why::pattern::Pattern::new(stringify!($kind), &[$((stringify!($name), $value)),*])
    };
}
pub(super) use fact;

/// A condition on one line of an explanation.
#[derive(Clone, Debug)]
pub enum Pattern {
    Fact { kind: &'static str, arguments: Vec<(&'static str, String)>, parts: Vec<Pattern> },
    Mentions(String),
    At(String),
    All(Vec<Pattern>),
    Any(Vec<Pattern>),
    Not(Box<Pattern>),
    NextLine(Box<Pattern>),
}

static ENGLISH: LazyLock<String> = LazyLock::new(|| {
    let files = std::fs::read_dir(crate::support::root().join("locales/en")).expect("the English catalogue");
    files.flatten().map(|file| "\n".to_owned() + &std::fs::read_to_string(file.path()).expect("UTF-8")).collect()
});

impl Pattern {
    pub fn new(kind: &'static str, arguments: &[(&'static str, &str)]) -> Self {
        // A negated pattern with a misspelt kind would always pass.
        let is_message = ["why_", ""].iter().any(|prefix| ENGLISH.contains(&format!("\n{prefix}{kind} =")));
        assert!(is_message || ["link", "row"].contains(&kind), "no such kind of fact: {kind}");
        let arguments = arguments.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
        Self::Fact { kind, arguments, parts: Vec::new() }
    }

    /// Requires a fact nested in this one.
    pub fn of(mut self, part: Self) -> Self {
        let Self::Fact { parts, .. } = &mut self else { panic!("only a fact has parts") };
        parts.push(part);
        self
    }

    /// Requires another fact on the same line.
    pub fn and(self, other: Self) -> Self {
        Self::All(vec![self, other])
    }

    pub fn or(self, other: Self) -> Self {
        Self::Any(vec![self, other])
    }

    /// Requires a fact on the next line.
    pub fn then(self, next: Self) -> Self {
        self.and(Self::NextLine(Box::new(next)))
    }

    pub fn at(self, time: &str) -> Self {
        self.and(Self::At(time.to_owned()))
    }

    pub fn typed_on(self, host: &str) -> Self {
        self.and(fact!(typed_on, host = host))
    }

    /// Whether the first of these lines matches.
    pub fn matches(&self, lines: &[Fact]) -> bool {
        let Some(fact) = lines.first() else { return false };
        match self {
            Self::Fact { kind, arguments, parts } => {
                let has = |(name, value): &(&str, String)| {
                    fact.arguments.iter().any(|argument| argument.0 == *name && glob(value, &argument.1))
                };
                let within = |pattern: &Self| pattern.position(&fact.parts).is_some();
                (fact.kind == *kind && arguments.iter().all(has) && parts.iter().all(within)) || within(self)
            }
            Self::Mentions(text) => {
                fact.arguments.iter().any(|(_, value)| value.contains(text)) || self.position(&fact.parts).is_some()
            }
            Self::At(time) => fact.at.is_some_and(|at| glob(time, &at.to_string())),
            Self::All(patterns) => patterns.iter().all(|pattern| pattern.matches(lines)),
            Self::Any(patterns) => patterns.iter().any(|pattern| pattern.matches(lines)),
            Self::Not(pattern) => !pattern.matches(lines),
            Self::NextLine(pattern) => pattern.matches(&lines[1..]),
        }
    }

    /// The index of the first line that matches.
    pub fn position(&self, lines: &[Fact]) -> Option<usize> {
        (0..lines.len()).find(|index| self.matches(&lines[*index..]))
    }
}

impl std::ops::Not for Pattern {
    type Output = Self;

    fn not(self) -> Self {
        Self::Not(Box::new(self))
    }
}

fn glob(pattern: &str, text: &str) -> bool {
    let Some((prefix, pattern)) = pattern.split_once('*') else { return pattern == text };
    text.strip_prefix(prefix)
        .is_some_and(|rest| (0..=rest.len()).filter_map(|at| rest.get(at..)).any(|rest| glob(pattern, rest)))
}

/// The first fact of this kind within another.
pub fn find<'a>(fact: &'a Fact, kind: &str) -> Option<&'a Fact> {
    if fact.kind == kind { Some(fact) } else { fact.parts.iter().find_map(|part| find(part, kind)) }
}

pub fn command(node: &str, command: &str) -> Pattern {
    fact!(command, node = node, command = command)
}

pub fn fault(command: &str) -> Pattern {
    fact!(fault, command = command)
}

pub fn repair(command: &str) -> Pattern {
    fact!(repair, command = command)
}

/// The direct cause of the previous link.
pub fn because(cause: Pattern) -> Pattern {
    fact!(because).of(cause)
}

/// A contributing cause.
pub fn also(cause: Pattern) -> Pattern {
    fact!(also).or(fact!(also_fault)).and(cause)
}

/// The event that ended a problem.
pub fn until(event: Pattern) -> Pattern {
    fact!(until).of(event)
}

/// Part of a command or of a Docker error, in any argument.
pub fn mentions(text: &str) -> Pattern {
    Pattern::Mentions(text.to_owned())
}
