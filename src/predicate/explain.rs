//! Explains the result of each clause of a condition, with the observed values.
//!
//! It descends through `&&`, `||`, `!` and `?:`, and shows each operand by its source text.

use super::evaluate::Evaluator;
use super::syntax::{Kind, Macro, Node};
use super::value::{Value, truncate};
use crate::observe::View;

/// Lists the clauses in order: `raft.quorum: true; services["web"].running == 6: false (5)`.
pub(super) fn explain(tree: &Node, source: &str, view: &dyn View) -> String {
    let mut parts = Vec::new();
    walk(tree, source, view, &mut parts);
    parts.join("; ")
}

fn walk(node: &Node, source: &str, view: &dyn View, out: &mut Vec<String>) {
    match &node.kind {
        Kind::And(a, b) | Kind::Or(a, b) => {
            walk(a, source, view, out);
            walk(b, source, view, out);
        }
        Kind::Not(a) => walk(a, source, view, out),
        Kind::Conditional(condition, then, otherwise) => {
            walk(condition, source, view, out);
            match Evaluator::new(view).bool(condition) {
                Ok(true) => walk(then, source, view, out),
                Ok(false) => walk(otherwise, source, view, out),
                Err(_) => {}
            }
        }
        _ => out.push(explain_clause(node, source, view)),
    }
}

/// The text of a node on one line.
pub(super) fn text(node: &Node, source: &str) -> String {
    let text = source.get(node.span.0..node.span.1).unwrap_or("");
    truncate(&text.split_whitespace().collect::<Vec<_>>().join(" "), 160)
}

fn explain_clause(node: &Node, source: &str, view: &dyn View) -> String {
    let clause = text(node, source);
    let value = match Evaluator::new(view).value(node) {
        Ok(value) => value,
        Err(reason) => return format!("{clause}: unknown ({reason})"),
    };
    let mut observed: Vec<String> = Vec::new();
    match &node.kind {
        Kind::Binary(_, a, b) => {
            for side in [a, b] {
                if !is_literal(side) {
                    observed.extend(Evaluator::new(view).value(side).ok().map(|value| value.display()));
                }
            }
        }
        Kind::Macro { kind: macro_kind, target, body, .. } => {
            observed.extend(deciding_elements(*macro_kind, target, body, view))
        }
        Kind::Call(_, args) => {
            for arg in args.iter().filter(|arg| !is_literal(arg)) {
                observed.extend(Evaluator::new(view).value(arg).ok().map(|value| value.display()));
            }
        }
        Kind::Matches(of, _) => observed.extend(Evaluator::new(view).value(of).ok().map(|value| value.display())),
        _ => {}
    }
    if observed.is_empty() {
        format!("{clause}: {}", value.display())
    } else {
        format!("{clause}: {} ({})", value.display(), observed.join(", "))
    }
}

/// Whether a node is a literal, whose source text already shows its value.
pub(super) fn is_literal(node: &Node) -> bool {
    match &node.kind {
        Kind::Literal(_) => true,
        Kind::Negate(a) => is_literal(a),
        Kind::List(nodes) => nodes.iter().all(is_literal),
        _ => false,
    }
}

/// Describes the elements that decided a macro: counterexamples of `all`, or witnesses of `exists`.
fn deciding_elements(macro_kind: Macro, target: &Node, body: &Node, view: &dyn View) -> Option<String> {
    let deciding_value = match macro_kind {
        Macro::All => false,
        Macro::Exists | Macro::ExistsOne => true,
        Macro::Filter | Macro::Map => return None,
    };
    let all = Evaluator::new(view).value(target).ok()?;
    let filter = Node {
        kind: Kind::Macro {
            kind: Macro::Filter,
            target: Box::new(target.clone()),
            filter: None,
            body: Box::new(if deciding_value {
                body.clone()
            } else {
                Node { kind: Kind::Not(Box::new(body.clone())), span: body.span }
            }),
        },
        span: body.span,
    };
    let total = match &all {
        Value::ObjectList(objects) | Value::StoredServices(objects) => format!("{} {}s", objects.len(), objects.noun()),
        Value::List(list) => format!("{} elements", list.len()),
        other => other.display(),
    };
    match Evaluator::new(view).value(&filter).ok()? {
        Value::List(list) if list.is_empty() && deciding_value => Some(format!("none of {total}")),
        Value::List(list) if list.is_empty() => Some(format!("all of {total}")),
        hits if deciding_value => Some(format!("true for {}", hits.display())),
        hits => Some(format!("false for {}", hits.display())),
    }
}
