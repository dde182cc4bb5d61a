//! Detects a condition that is vacuously true: it holds only because there is nothing to check.

use super::evaluate::Evaluator;
use super::explain::text;
use super::groups::contains;
use super::syntax::{Function, Kind, Macro, Node, visit_children};
use super::value::Value;

pub(super) struct Vacuity<'a> {
    pub(super) evaluator: Evaluator<'a>,
    pub(super) source: &'a str,
    /// Whether a search of an empty list of cluster objects, as in `!tasks.exists(..)`, counts as vacuous. For a check
    /// at a single instant, it is an ordinary way to verify a removal.
    pub(super) flags_absence: bool,
}

impl Vacuity<'_> {
    /// Returns the reason if `node` evaluates to `value` only because data is missing.
    pub(super) fn reason(&mut self, node: &Node, value: bool) -> Option<String> {
        match &node.kind {
            Kind::Not(inner) => self.reason(inner, !value),
            // Both operands determine the result, so it is vacuous if either is.
            Kind::And(a, b) | Kind::Or(a, b) if value == matches!(node.kind, Kind::And(..)) => {
                self.reason(a, value).or_else(|| self.reason(b, value))
            }
            // One operand suffices, so the result is vacuous only if every deciding operand is.
            Kind::And(a, b) | Kind::Or(a, b) => {
                let mut reason = None;
                for side in [a, b] {
                    if self.evaluator.bool(side) == Ok(value) {
                        reason = Some(self.reason(side, value)?);
                    }
                }
                reason
            }
            Kind::Conditional(condition, then, otherwise) => {
                let chosen = if self.evaluator.bool(condition).ok()? { then } else { otherwise };
                self.reason(chosen, value)
            }
            Kind::Macro { kind: macro_kind @ (Macro::All | Macro::Exists), target, body, .. } => {
                if self.evaluator.has_empty_range(node) {
                    // `!all` and `exists` cannot hold for an empty list, so this is `all` or `!exists`.
                    let counts =
                        *macro_kind == Macro::All || self.flags_absence || !matches!(target.kind, Kind::Root(_));
                    return counts.then(|| self.describe_empty(target));
                }
                self.quantifier_reason(target, body, value)
            }
            _ => self.operand_reason(node),
        }
    }

    /// A quantifier is vacuous if its body is vacuous for every element that supports its value.
    fn quantifier_reason(&mut self, list: &Node, body: &Node, value: bool) -> Option<String> {
        if !contains(body, &|kind| matches!(kind, Kind::Macro { .. } | Kind::Call(Function::Requests, _))) {
            return None;
        }
        let mut reason = None;
        for element in self.evaluator.elements(list) {
            self.evaluator.locals.push(element);
            let found = (self.evaluator.bool(body) == Ok(value)).then(|| self.reason(body, value));
            self.evaluator.locals.pop();
            if let Some(found) = found {
                reason = Some(found?);
            }
        }
        reason
    }

    /// Looks among a comparison's operands for a statistic over zero requests, or a count over an empty list.
    fn operand_reason(&mut self, node: &Node) -> Option<String> {
        match &node.kind {
            Kind::Field(operand, field) if matches!(operand.kind, Kind::Call(Function::Requests, _)) => {
                let idle = &**field != "total" && self.evaluator.requests(None).is_ok_and(|stats| stats.total == 0);
                idle.then(|| "no request had completed".to_owned())
            }
            Kind::Call(Function::Size, args) if self.flags_absence => {
                let mut list = args.first()?;
                while let Kind::Macro { target, .. } = &list.kind {
                    list = target;
                }
                let searches = matches!(list.kind, Kind::Root(_)) && !std::ptr::eq(list, &args[0]);
                // The first test uses the index, which avoids scanning a list that has matches.
                let empty =
                    searches && self.evaluator.has_empty_range(node) && self.evaluator.elements(list).is_empty();
                empty.then(|| self.describe_empty(list))
            }
            Kind::Macro { kind: Macro::All, target, .. } => {
                self.evaluator.has_empty_range(node).then(|| self.describe_empty(target))
            }
            Kind::Earlier(Ok(Value::List(list))) if list.is_empty() => Some(self.describe_empty(node)),
            Kind::Macro { .. } => None,
            _ => {
                let mut reason = None;
                visit_children(node, &mut |child| reason = reason.take().or_else(|| self.operand_reason(child)));
                reason
            }
        }
    }

    fn describe_empty(&self, list: &Node) -> String {
        format!("{} was empty", text(list, self.source))
    }
}
