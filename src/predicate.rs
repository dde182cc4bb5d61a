//! Conditions over the picture of a world, written in CEL.
//!
//! The text is parsed by the `cel` crate; the rest is ours: names are checked against the table of
//! [`observe`](crate::observe::roots) when the text is read, and the tree is evaluated by a small machine of our own, which has a
//! budget of steps, a fixed order, three values (true, false, unknown), and can say what it saw. It reads a
//! [`View`] and changes nothing. It follows docs/architecture.md §5.
//!
//! Two things differ from CEL, on purpose: `services`, `nodes`, `truth.hosts` and `raft.members` are lists of objects that can
//! also be indexed by name, so that a macro over them is given the objects (CEL's own maps give their keys); and what cannot be
//! known makes the verdict unknown where CEL has an error. As in CEL, `false && unknown` is false and `true || unknown` is true.
//!
//! ```
//! use swarmlab::predicate::Condition;
//!
//! assert!(Condition::parse(r#"services["web"].running == 6 && nodes["w1"].status == "down""#).is_ok());
//!
//! let error = Condition::parse(r#"services["web"].runing == 6"#).unwrap_err();
//! assert_eq!(error.message, "a service has no field `runing`");
//! assert_eq!(error.help.as_deref(), Some("did you mean `running`?"));
//! ```

mod check;
mod evaluate;
mod explain;
mod groups;
mod lack;
mod parse;
pub(crate) mod score;
mod subjects;
mod syntax;
mod traffic;
mod types;
mod vacuity;
mod value;
mod watch;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use crate::observe::{Root, View};
use syntax::Scope;

pub use lack::{Lack, Relation};
pub(crate) use subjects::Subject;
pub use syntax::{FUNCTIONS, FunctionDoc, STEP_FUNCTIONS, documentation};
pub(crate) use watch::Quantity;
pub use watch::Watcher;

/// The longest condition, in bytes.
pub const MAX_CONDITION_BYTES: usize = 4096;

/// The most operators, dots and brackets in one condition.
pub const MAX_CONDITION_OPERATORS: usize = 400;

/// The most steps that judging a condition once may take; beyond them it is unknown.
pub const MAX_CONDITION_STEPS: u64 = 2_000_000;

/// A text that is not a condition: where, why, and how to mend it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConditionError {
    /// The offending bytes.
    pub span: (usize, usize),
    /// What is wrong, in one sentence without a full stop.
    pub message: String,
    /// What was expected, or the nearest name.
    pub help: Option<String>,
}

impl fmt::Display for ConditionError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.message)?;
        match &self.help {
            Some(help) => write!(f, " ({help})"),
            None => Ok(()),
        }
    }
}

impl std::error::Error for ConditionError {}

/// What a condition is at a moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It holds.
    True,
    /// It does not hold.
    False,
    /// It cannot be known.
    Unknown {
        /// Why not.
        reason: String,
    },
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::True => f.write_str("true"),
            Self::False => f.write_str("false"),
            Self::Unknown { reason } => write!(f, "unknown ({reason})"),
        }
    }
}

/// A condition that has been read and checked; cheap to clone.
#[derive(Clone)]
pub struct Condition {
    source: Arc<str>,
    tree: Arc<syntax::Node>,
    roots: BTreeSet<Root>,
    reads_requests: bool,
    aggregates: Arc<[groups::Aggregate]>,
}

impl fmt::Debug for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Condition").field(&self.source).finish()
    }
}

impl PartialEq for Condition {
    fn eq(&self, other: &Self) -> bool {
        self.source == other.source
    }
}

impl Condition {
    /// Reads a condition and checks every name in it that is not an object's.
    pub fn parse(source: &str) -> Result<Self, ConditionError> {
        Self::read(source, Scope::Prompt)
    }

    /// The same for a step of a lesson, which may also ask for what was before it and what was typed in it
    /// ([`STEP_FUNCTIONS`]).
    pub fn of_step(source: &str) -> Result<Self, ConditionError> {
        Self::read(source, Scope::Lesson)
    }

    /// The same for an expectation or measure of a scenario, which may also call `load(STEP)`.
    pub(crate) fn of_scenario(source: &str) -> Result<Self, ConditionError> {
        Self::read(source, Scope::Scenario)
    }

    fn read(source: &str, scope: Scope) -> Result<Self, ConditionError> {
        Ok(Self::new(source, check::checked(source, scope)?))
    }

    fn new(source: &str, tree: syntax::Node) -> Self {
        let mut roots = BTreeSet::new();
        syntax::roots(&tree, &mut roots);
        let (tree, mut aggregates) = (Arc::new(tree), Vec::new());
        groups::find_aggregates(&tree, 0, &mut aggregates);
        let reads_requests = syntax::reads_requests(&tree);
        Self { source: source.into(), reads_requests, tree, roots, aggregates: aggregates.into() }
    }

    /// The text it was read from.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// The parts of the picture that it reads.
    pub fn roots(&self) -> &BTreeSet<Root> {
        &self.roots
    }

    /// What it is now.
    pub fn judge(&self, view: &dyn View) -> Verdict {
        evaluate::verdict(&self.tree, view)
    }

    /// What each part of it is now, with the values it saw: `services["web"].running == 6: false (5)`.
    pub fn explain(&self, view: &dyn View) -> String {
        explain::explain(&self.tree, &self.source, view)
    }

    /// The objects that the false parts of the condition are about, without repeats.
    pub(crate) fn subjects(&self, view: &dyn View) -> Vec<Subject> {
        subjects::subjects(&self.tree, view)
    }

    /// Those of its parts that must hold and do not, for whoever tells them in words. `riddle`: the commands are to be found, so
    /// they are not named.
    pub fn lacks(&self, view: &dyn View, riddle: bool) -> Vec<Lack> {
        lack::lacks(&self.tree, &self.source, view, riddle)
    }

    /// The texts of its parts for which there are no words but an author's ([`Lack::Other`]), in their order.
    pub fn unspoken(&self, riddle: bool) -> Vec<String> {
        lack::unspoken(&self.tree, &self.source, riddle)
    }

    /// Whether all parts that must hold do so now, those left out that ask for a command of which `left_out` says so.
    pub fn holds_without(&self, view: &dyn View, left_out: &dyn Fn(&str) -> bool) -> bool {
        lack::holds_without(&self.tree, view, left_out)
    }
}

/// A value that is written into a text, such as the leader's name into the sentence of a lesson.
#[derive(Clone, Debug)]
pub struct Expression(Arc<syntax::Node>);

impl Expression {
    /// Reads it as the steps of a lesson do.
    pub fn of_step(source: &str) -> Result<Self, ConditionError> {
        Ok(Self(Arc::new(check::value(source, Scope::Lesson)?)))
    }

    /// How it is written now: a string without its quotes.
    ///
    /// # Errors
    /// Why it cannot be known.
    pub fn text(&self, view: &dyn View) -> Result<String, String> {
        evaluate::Machine::new(view).value(&self.0).map(|value| value.plain())
    }
}

#[cfg(test)]
mod tests;
