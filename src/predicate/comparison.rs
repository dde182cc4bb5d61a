//! The comparisons of a condition, and how close their operands came to making them false.
//!
//! The evaluator records the operands while it computes a verdict, so a true condition is not evaluated twice.

use super::Condition;
use super::claims::{mirrored, negated};
use super::evaluate::Evaluator;
use super::explain::{is_literal, text};
use super::syntax::{Function, Kind, Macro, Node, Operator, Range, visit_children};
use super::value::{Value, double};
use crate::observe::{Root, Text, View};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// How a value must relate to its bound.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Comparator {
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
}

impl Comparator {
    fn of(operator: Operator) -> Option<Self> {
        Some(match operator {
            Operator::Equal => Self::Equal,
            Operator::NotEqual => Self::NotEqual,
            Operator::Less => Self::Less,
            Operator::LessOrEqual => Self::AtMost,
            Operator::Greater => Self::Greater,
            Operator::GreaterOrEqual => Self::AtLeast,
            _ => return None,
        })
    }

    pub(crate) fn symbol(self) -> &'static str {
        match self {
            Self::Equal => "==",
            Self::NotEqual => "!=",
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::Greater => ">",
            Self::AtLeast => ">=",
        }
    }

    /// The distance from the bound. Lower is worse.
    pub(crate) fn margin(self, Operands { value, bound }: Operands) -> f64 {
        match self {
            Self::Equal => -(value - bound).abs(),
            Self::NotEqual => (value - bound).abs(),
            Self::Less | Self::AtMost => bound - value,
            Self::Greater | Self::AtLeast => value - bound,
        }
    }

    /// Whether the value meets the bound.
    pub(crate) fn holds(self, operands: Operands) -> bool {
        let margin = self.margin(operands);
        match self {
            Self::Equal | Self::AtMost | Self::AtLeast => margin >= 0.0,
            Self::NotEqual | Self::Less | Self::Greater => margin > 0.0,
        }
    }

    /// Replaces `worst` if `seen` has a lower margin.
    pub(crate) fn keep_worst(self, worst: &mut Option<Operands>, seen: Operands) {
        if worst.is_none_or(|worst| self.margin(seen) < self.margin(worst)) {
            *worst = Some(seen);
        }
    }
}

/// The two sides of a comparison at one moment.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Operands {
    pub(crate) value: f64,
    pub(crate) bound: f64,
}

/// The loads whose statistics an expression reads.
#[derive(Clone, Debug)]
pub(crate) enum Loads {
    All,
    Steps(BTreeSet<Text>),
}

impl Loads {
    /// `None` if the expression reads no statistics, or computes the name of a step.
    fn of(node: &Node) -> Option<Self> {
        let mut steps = BTreeSet::new();
        let mut pending = vec![node];
        while let Some(node) = pending.pop() {
            if let Kind::Call(Function::Requests, args) = &node.kind {
                let Some(step) = args.first() else { return Some(Self::All) };
                let Kind::Literal(Value::Text(step)) = &step.kind else { return None };
                steps.insert(step.clone());
            }
            visit_children(node, &mut |child| pending.push(child));
        }
        (!steps.is_empty()).then_some(Self::Steps(steps))
    }

    /// The number of their requests that have completed.
    pub(crate) fn completed(&self, view: &dyn View) -> u64 {
        let total = |step: Option<&str>| view.requests(step).map_or(0, |stats| stats.total);
        match self {
            Self::All => total(None),
            Self::Steps(steps) => steps.iter().map(|step| total(Some(&**step))).sum(),
        }
    }
}

/// A comparison whose truth helps to make a condition true. Negations around it are folded into its comparator.
#[derive(Clone, Debug)]
pub(crate) struct Comparison {
    span: Range,
    /// The bound is the left operand, as in `2 <= x`.
    is_mirrored: bool,
    /// The source text of the bounded operand.
    pub(crate) expression: String,
    pub(crate) comparator: Comparator,
    /// It is part of an operand of `||`, so the condition can hold without it.
    pub(crate) is_alternative: bool,
    pub(crate) loads: Option<Loads>,
    /// The worst operands of the latest evaluation. `None` if it did not compare two finite numbers.
    pub(crate) operands: Option<Operands>,
}

impl Condition {
    /// The comparisons that may be numeric, in source order. Those that select elements, a branch or a time are left out.
    pub(crate) fn comparisons(&self) -> Vec<Comparison> {
        let mut found = Vec::new();
        self.collect_comparisons(&self.tree, true, &mut found);
        found
    }

    /// Whether the whole condition is one comparison.
    pub(crate) fn is_comparison(&self) -> bool {
        matches!(self.tree.kind, Kind::Binary(..))
    }

    pub(crate) fn loads(&self) -> Option<Loads> {
        Loads::of(&self.tree)
    }

    /// Adds the comparisons that give `node` the value `holds`.
    fn collect_comparisons(&self, node: &Node, holds: bool, out: &mut Vec<Comparison>) {
        match &node.kind {
            Kind::Not(inner) => self.collect_comparisons(inner, !holds, out),
            Kind::And(left, right) | Kind::Or(left, right) => {
                let first = out.len();
                self.collect_comparisons(left, holds, out);
                self.collect_comparisons(right, holds, out);
                if holds == matches!(node.kind, Kind::Or(..)) {
                    out[first..].iter_mut().for_each(|comparison| comparison.is_alternative = true);
                }
            }
            Kind::Conditional(_, then, otherwise) => {
                self.collect_comparisons(then, holds, out);
                self.collect_comparisons(otherwise, holds, out);
            }
            Kind::Macro { kind: Macro::All, body, .. } if holds => self.collect_comparisons(body, holds, out),
            Kind::Macro { kind: Macro::Exists, body, .. } if !holds => self.collect_comparisons(body, holds, out),
            _ => out.extend(self.comparison(node, holds)),
        }
    }

    fn comparison(&self, node: &Node, holds: bool) -> Option<Comparison> {
        let Kind::Binary(operator, left, right) = &node.kind else { return None };
        let is_excluded = |side: &Node| {
            matches!(side.kind, Kind::Root(Root::Time) | Kind::Literal(Value::Text(_) | Value::Bool(_) | Value::Null))
        };
        if is_excluded(left) || is_excluded(right) {
            return None;
        }
        let operator = if holds { *operator } else { negated(*operator)? };
        let is_mirrored = is_constant(left);
        Some(Comparison {
            span: node.span,
            is_mirrored,
            expression: text(if is_mirrored { right } else { left }, &self.source),
            comparator: Comparator::of(if is_mirrored { mirrored(operator) } else { operator })?,
            is_alternative: false,
            loads: Loads::of(node),
            operands: None,
        })
    }
}

/// Whether an expression is a literal, or arithmetic on literals.
fn is_constant(node: &Node) -> bool {
    match &node.kind {
        Kind::Binary(_, left, right) => is_constant(left) && is_constant(right),
        _ => is_literal(node),
    }
}

/// Records the operands of `node`, if it is one of `comparisons`.
pub(super) fn record(comparisons: &mut [Comparison], node: &Node, left: &Value, right: &Value) {
    let Some(comparison) = comparisons.iter_mut().find(|comparison| comparison.span == node.span) else { return };
    let mut seen = Operands { value: double(left), bound: double(right) };
    if comparison.is_mirrored {
        std::mem::swap(&mut seen.value, &mut seen.bound);
    }
    if seen.value.is_finite() && seen.bound.is_finite() {
        comparison.comparator.keep_worst(&mut comparison.operands, seen);
    }
}

/// Records the comparisons that a false operand of the outermost `&&` chain has short-circuited.
pub(super) fn record_skipped(evaluator: &mut Evaluator<'_>, node: &Node) {
    if let Kind::And(left, right) = &node.kind {
        record_skipped(evaluator, left);
        record_skipped(evaluator, right);
        return;
    }
    let is_skipped = |it: &Comparison| it.operands.is_none() && (node.span.0..node.span.1).contains(&it.span.0);
    if evaluator.comparisons.iter().any(is_skipped) {
        evaluator.verdict(node);
    }
}
