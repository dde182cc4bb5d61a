//! Conditions on the observed state of a world, written in CEL.
//!
//! The `cel` crate parses the text, and names are then checked against the schema in
//! [`observe`](crate::observe::roots). A custom evaluator provides a step budget, a deterministic order, three-valued
//! logic (true, false, unknown) and explanations. It only reads a [`View`]. See docs/internals/architecture.md §5.
//!
//! There are two deliberate differences from CEL. `services`, `nodes`, `truth.hosts` and `raft.members` are lists that
//! can also be indexed by name, so macros iterate over their objects, whereas CEL maps yield keys. Missing data makes
//! the verdict unknown where CEL raises an error. As in CEL, `false && unknown` is false and `true || unknown` is true.
//!
//! ```
//! use swarmlab::internals::predicate::Condition;
//!
//! assert!(Condition::parse(r#"services["web"].running == 6 && nodes["w1"].status == "down""#).is_ok());
//!
//! let error = Condition::parse(r#"services["web"].runing == 6"#).unwrap_err();
//! assert_eq!(error.message, "a service has no field `runing`");
//! assert_eq!(error.help.as_deref(), Some("did you mean `running`?"));
//! ```

mod blind_spot;
mod check;
mod claims;
mod comparison;
mod dependency;
mod evaluate;
mod explain;
mod groups;
mod lack;
mod leaderless;
mod lint;
pub(crate) mod order;
mod outcome;
mod parse;
mod query;
mod resources;
pub(crate) mod score;
mod select;
mod spread;
mod subjects;
mod syntax;
mod topics;
mod traffic;
mod types;
mod vacuity;
mod value;
mod watch;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, OnceLock};
#[cfg(test)]
pub(crate) use syntax::FUNCTIONS;

use crate::observe::{Root, View};
use crate::shell::{LocatedError, ShellError};
use syntax::Scope;

pub(crate) use crate::observe::why::focus::{Focus, Subject};
pub(crate) use blind_spot::{BlindSpot, BlindSpotKind};
pub(crate) use claims::Claim;
pub(crate) use comparison::{Comparator, Comparison, Loads, Operands};
pub use lack::{Relation, UnmetCondition};
#[cfg(test)]
pub(crate) use lint::fixed_values;
pub(crate) use lint::{Mistake, NameKind, TextTest};
pub(crate) use outcome::{Arrival, ReleaseFailure};
pub use syntax::documentation;
pub(crate) use topics::Topics;
pub use watch::Watcher;
pub(crate) use watch::{ClauseWatcher, Quantity};

/// Maximum length of a condition, in bytes.
pub const MAX_CONDITION_BYTES: usize = 4096;

/// Maximum number of operators, dots and brackets in a condition.
pub const MAX_CONDITION_OPERATORS: usize = 400;

/// Maximum number of steps per evaluation. Exceeding it makes the verdict unknown.
pub const MAX_CONDITION_STEPS: u64 = 2_000_000;

/// A syntax or type error in a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConditionError {
    /// The byte range in the source.
    pub span: (usize, usize),
    /// The error message: one sentence without a full stop.
    pub message: String,
    /// What was expected, or the closest valid name.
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

impl From<LocatedError> for ConditionError {
    fn from(error: LocatedError) -> Self {
        let ShellError { span, message, help, .. } = error.into();
        Self { span: (span.start, span.end), message, help }
    }
}

/// The result of evaluating a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The condition holds.
    True,
    /// The condition does not hold.
    False,
    /// The condition cannot be evaluated.
    Unknown {
        /// Why evaluation failed.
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

/// A parsed and checked condition. It is cheap to clone.
#[derive(Clone)]
pub struct Condition {
    source: Arc<str>,
    tree: Arc<syntax::Node>,
    roots: BTreeSet<Root>,
    reads_requests: bool,
    reads_usage: bool,
    aggregates: Arc<[groups::Aggregate]>,
    /// The result of [`Self::with_live_counts`], which a sweep would otherwise parse for every seed.
    live: Arc<OnceLock<Option<Self>>>,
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
    /// Parses a condition and checks its variables, fields and functions. Object names are resolved at evaluation.
    pub fn parse(source: &str) -> Result<Self, ConditionError> {
        Ok(Self::of_wait(source)?)
    }

    /// Like [`Self::parse`], with an error that can be translated.
    pub(crate) fn of_wait(source: &str) -> Result<Self, LocatedError> {
        Ok(Self::new(source, check::check_condition(source, Scope::Prompt)?))
    }

    /// Parses the condition of a lesson step, which may also query the state at the step's start and the commands typed
    /// since ([`STEP_FUNCTIONS`]).
    pub fn of_step(source: &str) -> Result<Self, ConditionError> {
        Self::parse_in_scope(source, Scope::Lesson)
    }

    /// Parses the condition of a scenario's expectation or measure, which may also call `load(STEP)`.
    pub(crate) fn of_scenario(source: &str) -> Result<Self, ConditionError> {
        Self::parse_in_scope(source, Scope::Scenario)
    }

    /// Parses a scenario's `always` or `eventually`, which may also call `before`.
    pub(crate) fn of_period(source: &str) -> Result<Self, ConditionError> {
        Self::parse_in_scope(source, Scope::Period)
    }

    /// The condition for a period that begins with the state `start`. `None` unless it has an unresolved `before`.
    pub(crate) fn beginning_with(&self, start: &dyn View) -> Option<Self> {
        if self.is_timeless() {
            return None;
        }
        Some(Self::new(&self.source, check::before::resolved(&self.source, start)?))
    }

    fn parse_in_scope(source: &str, scope: Scope) -> Result<Self, ConditionError> {
        Ok(Self::new(source, check::check_condition(source, scope)?))
    }

    fn new(source: &str, tree: syntax::Node) -> Self {
        let mut roots = BTreeSet::new();
        syntax::collect_roots(&tree, &mut roots);
        let (tree, mut aggregates) = (Arc::new(tree), Vec::new());
        groups::find_aggregates(&tree, 0, &mut aggregates);
        let reads_requests = syntax::reads_requests(&tree);
        let reads_usage =
            groups::contains(&tree, &|kind| matches!(kind, syntax::Kind::Call(syntax::Function::Usage, _)));
        Self {
            source: source.into(),
            reads_requests,
            reads_usage,
            tree,
            roots,
            aggregates: aggregates.into(),
            live: Arc::default(),
        }
    }

    /// The source text.
    pub fn source(&self) -> &str {
        &self.source
    }

    /// The parts of the observed state that the condition reads.
    pub fn roots(&self) -> &BTreeSet<Root> {
        &self.roots
    }

    /// Evaluates the condition.
    pub fn judge(&self, view: &dyn View) -> Verdict {
        evaluate::verdict(&self.tree, view)
    }

    /// Explains the result of each clause with the observed values: `services["web"].running == 6: false (5)`.
    pub fn explain(&self, view: &dyn View) -> String {
        explain::explain(&self.tree, &self.source, view)
    }

    /// The parts that cannot mean what they say, such as `t.state == "crashed"`.
    pub(crate) fn mistakes(&self) -> Vec<Mistake> {
        lint::mistakes(&self.tree, &self.source)
    }

    /// The names that it expects a run to have.
    pub(crate) fn names(&self) -> Vec<(NameKind, TextTest)> {
        lint::names(&self.tree)
    }

    /// Whether it can hold after this failure of a release, and could not had the release arrived.
    pub(crate) fn expects_failure_of(&self, failure: &ReleaseFailure<'_>) -> bool {
        outcome::expects_failure(&self.tree, failure)
    }

    /// What it claims about the health of the application.
    pub(crate) fn claims(&self) -> Vec<Claim> {
        claims::claims(&self.tree)
    }

    /// The upper bounds that it puts on latencies, in seconds.
    pub(crate) fn latency_bounds(&self) -> Vec<f64> {
        lint::latency_bounds(&self.tree)
    }

    /// The host, if it says only that this host is not the leader.
    pub(crate) fn excluded_leader(&self) -> Option<crate::observe::Text> {
        lint::excluded_leader(&self.tree)
    }

    /// The same condition about the replicas that really run. `None` unless it reads a service's `running`.
    pub(crate) fn with_live_counts(&self) -> Option<Self> {
        self.live.get_or_init(|| Self::of_period(&lint::with_live_counts(&self.tree, &self.source)?).ok()).clone()
    }

    /// Whether it reads containers, requests or ports, which do not depend on what the managers report.
    pub(crate) fn reads_application(&self) -> bool {
        self.reads_requests || self.roots.contains(&Root::Containers) || self.roots.contains(&Root::Reach)
    }

    pub(crate) fn reads_requests(&self) -> bool {
        self.reads_requests
    }

    /// The objects that the false parts of the condition are about, without repeats.
    pub(crate) fn focus(&self, view: &dyn View) -> Focus {
        subjects::focus(&self.tree, view)
    }

    /// The [focus](Self::focus) of the `after` that ran these commands on a copy of `origin`.
    pub(crate) fn trial_focus(&self, commands: &str, origin: &dyn View, copy: &dyn View) -> Focus {
        subjects::trial_focus(&self.tree, commands, origin, copy)
    }

    /// Returns the required clauses that do not hold, for building hints. With `hide_commands`, the expected commands are not
    /// revealed.
    pub fn lacks(&self, view: &dyn View, hide_commands: bool) -> Vec<UnmetCondition> {
        lack::unmet_parts(&self.tree, &self.source, view, hide_commands)
    }

    /// Returns the source of the clauses that have no built-in description ([`UnmetCondition::Other`]), in order.
    pub fn unspoken(&self, hide_commands: bool) -> Vec<String> {
        lack::undescribed_parts(&self.tree, &self.source, hide_commands)
    }

    /// The required clauses that call `after`, each with its index among [`Self::unspoken`].
    pub(crate) fn trials(&self, hide_commands: bool) -> Vec<(usize, Self)> {
        let parts = lack::trial_parts(&self.tree, hide_commands);
        parts.into_iter().map(|(place, part)| (place, Self::new(&self.source, part.clone()))).collect()
    }

    /// The condition without its [trials](Self::trials).
    pub(crate) fn without_trials(&self) -> Self {
        Self::new(&self.source, lack::without_trials(&self.tree))
    }

    /// Whether all required clauses hold, ignoring those that require a command for which `ignore` returns true.
    pub fn holds_without(&self, view: &dyn View, ignore: &dyn Fn(&str) -> bool) -> bool {
        lack::holds_without(&self.tree, view, ignore, true)
    }

    /// Like [`Self::holds_without`], but overlooks a command that is taken from a list, as models before 1.10 did.
    pub(crate) fn holds_without_literal(&self, view: &dyn View, ignore: &dyn Fn(&str) -> bool) -> bool {
        lack::holds_without(&self.tree, view, ignore, false)
    }
}

/// An expression that is interpolated into text, such as the leader's name in a lesson.
#[derive(Clone, Debug)]
pub struct Expression(Arc<syntax::Node>);

impl Expression {
    /// Parses an expression in the scope of a lesson step.
    pub fn of_step(source: &str) -> Result<Self, ConditionError> {
        Ok(Self(Arc::new(check::check_value(source, Scope::Lesson)?)))
    }

    /// Evaluates the expression and formats the result. Strings are not quoted.
    ///
    /// # Errors
    ///
    /// Returns the reason if the value is unknown.
    pub fn text(&self, view: &dyn View) -> Result<String, String> {
        evaluate::Evaluator::new(view).value(&self.0).map(|value| value.plain())
    }
}

#[cfg(test)]
mod tests;
