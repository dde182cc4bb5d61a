//! `before(VALUE)`. A lesson keeps the whole state of its step's start, whereas a scenario keeps only the value.

use super::{CallExpr, Checked, Checker, PARSER_STACK, Type, error_at};
use crate::i18n::t;
use crate::observe::View;
use crate::predicate::evaluate::Evaluator;
use crate::predicate::groups::contains;
use crate::predicate::parse;
use crate::predicate::syntax::{Kind, Node, Range, Scope};
use crate::predicate::value::Value;

/// The tree of a valid condition, in which each `before` has the value that it has in `start`.
pub(in crate::predicate) fn resolved(source: &str, start: &dyn View) -> Option<Node> {
    stacker::grow(PARSER_STACK, || {
        let (tree, ranges) = parse::parse(source).ok()?;
        let mut checker =
            Checker { ranges: &ranges, source, locals: Vec::new(), scope: Scope::Period, start: Some(start) };
        Some(checker.expression(&tree).ok()?.0)
    })
}

/// Whether a value is complete in itself. Some fields of an object, such as `live`, are looked up when they are read.
fn is_plain(value_type: &Type) -> bool {
    match value_type {
        Type::List(element) => is_plain(element),
        other => matches!(other, Type::Any | Type::Bool | Type::Null | Type::Number | Type::Text),
    }
}

impl Checker<'_> {
    pub(super) fn before(&mut self, span: Range, call: &CallExpr) -> Checked {
        if !matches!(self.scope, Scope::Lesson | Scope::Period) {
            let help = t!(cel_before_scope_help);
            return Err(error_at(span, t!(cel_before_scope), Some(help)));
        }
        let (None, [argument]) = (&call.target, &call.args[..]) else {
            return Err(error_at(span, t!(cel_before_arguments), Some(t!(cel_use, form = "before(VALUE)"))));
        };
        let (node, value_type) = self.expression(argument)?;
        let depth = self.locals.len();
        let reads_outer_variable = contains(&node, &|kind| matches!(kind, Kind::Local(index) if *index < depth));
        if self.scope == Scope::Period && (reads_outer_variable || !is_plain(&value_type)) {
            let message = t!(cel_before_object);
            let help = t!(cel_before_object_help);
            return Err(error_at(span, message, Some(help)));
        }
        let Some(start) = self.start else {
            return Ok((Node { kind: Kind::Before(Box::new(node)), span }, value_type));
        };
        let mut evaluator = Evaluator::new(start);
        evaluator.locals = vec![Value::Null; depth];
        let value = evaluator.value(&node).map_err(|reason| format!("at {}, {reason}", start.now()));
        Ok((Node { kind: Kind::Earlier(value), span }, value_type))
    }
}
