//! Describes the unmet parts of a condition in a structured, localisable form.
//!
//! A condition is split into its top-level `&&` operands.

use super::evaluate::Evaluator;
use super::groups::contains;
use super::query::{LIST_TASKS, Query};
use super::syntax::{Function, Kind, Node, Operator, visit_children};
use super::value::Value;
use super::{Verdict, evaluate};
use crate::observe::{Root, View};

/// An unmet part of a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UnmetCondition {
    /// No matching command has run with the required result and output.
    Typed {
        /// The command's words.
        command: String,
        /// Text that the output must contain.
        shows: Option<String>,
        /// Whether it must succeed (`true`) or fail (`false`). `None` accepts both.
        well: Option<bool>,
    },
    /// A value fails a comparison.
    Value {
        /// The object and field, such as `web running`.
        of: String,
        /// The current value, or `None` if it is unknown.
        seen: Option<String>,
        /// The required comparison.
        relation: Relation,
        /// The value to compare with. Empty for [`Relation::Any`] and [`Relation::Nothing`].
        wanted: String,
    },
    /// Not enough time has passed.
    Time {
        /// Seconds elapsed.
        passed: u64,
        /// Seconds required.
        wanted: u64,
    },
    /// Any other expression.
    Other {
        /// Its index among all such expressions in the condition, met or not.
        place: usize,
        /// Its source text, annotated with the current values.
        shown: String,
    },
}

/// A required comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// Equal.
    Is,
    /// Not equal.
    Not,
    /// Not empty.
    Any,
    /// Greater than.
    More,
    /// Greater than or equal.
    AtLeast,
    /// Less than or equal.
    AtMost,
    /// Contains the text.
    Holds,
    /// Empty.
    Nothing,
}

/// Collects the top-level `&&` operands.
fn conjuncts<'a>(node: &'a Node, out: &mut Vec<&'a Node>) {
    match &node.kind {
        Kind::And(a, b) => {
            conjuncts(a, out);
            conjuncts(b, out);
        }
        _ => out.push(node),
    }
}

/// The source text of the parts that have no generated description, so that the lesson must supply one.
pub(super) fn undescribed_parts(tree: &Node, source: &str, challenge: bool) -> Vec<String> {
    let mut all = Vec::new();
    conjuncts(tree, &mut all);
    let undescribed = all.into_iter().filter(|part| describable_form(part, challenge).is_none());
    undescribed.map(|part| super::explain::text(part, source)).collect()
}

fn is_trial(part: &Node) -> bool {
    contains(part, &|kind| matches!(kind, Kind::Call(Function::Query(Query::After), _)))
}

/// The parts that call `after`, each with its index among the [`undescribed_parts`].
pub(super) fn trial_parts(tree: &Node, challenge: bool) -> Vec<(usize, &Node)> {
    let mut all = Vec::new();
    conjuncts(tree, &mut all);
    all.retain(|part| describable_form(part, challenge).is_none());
    all.into_iter().enumerate().filter(|(_, part)| is_trial(part)).collect()
}

/// The tree with `true` in place of each part that calls `after`.
pub(super) fn without_trials(tree: &Node) -> Node {
    without_parts(tree, &is_trial)
}

/// The tree with `true` in place of each operand of its outer `&&` that is omitted.
pub(super) fn without_parts(tree: &Node, is_omitted: &dyn Fn(&Node) -> bool) -> Node {
    let kind = match &tree.kind {
        Kind::And(a, b) => Kind::And(Box::new(without_parts(a, is_omitted)), Box::new(without_parts(b, is_omitted))),
        _ if is_omitted(tree) => Kind::Literal(Value::Bool(true)),
        other => other.clone(),
    };
    Node { kind, span: tree.span }
}

/// Whether all parts hold, ignoring those that require a command for which `is_ignored` is true. `reads_lists` includes
/// the commands that a macro takes from a list.
pub(super) fn holds_without(
    tree: &Node,
    view: &dyn View,
    is_ignored: &dyn Fn(&str) -> bool,
    reads_lists: bool,
) -> bool {
    let mut all = Vec::new();
    conjuncts(tree, &mut all);
    all.into_iter().all(|part| {
        let mut required = RequiredCommands { reads_lists, variables: Vec::new(), found: Vec::new() };
        required.visit(part);
        required.found.into_iter().any(is_ignored) || evaluate::verdict(part, view) == Verdict::True
    })
}

/// Collects the literal command texts, or their literal prefixes, that a part requires.
struct RequiredCommands<'a> {
    reads_lists: bool,
    /// The known values of each macro variable in scope, the outermost first.
    variables: Vec<Vec<&'a str>>,
    found: Vec<&'a str>,
}

impl<'a> RequiredCommands<'a> {
    fn prefixes(&self, node: &'a Node) -> Vec<&'a str> {
        match &node.kind {
            Kind::Literal(Value::Text(text)) => vec![&**text],
            Kind::Binary(Operator::Add, first, _) => self.prefixes(first),
            Kind::List(items) => items.iter().flat_map(|item| self.prefixes(item)).collect(),
            Kind::Local(index) if self.reads_lists => self.variables.get(*index).cloned().unwrap_or_default(),
            _ => Vec::new(),
        }
    }

    fn visit(&mut self, node: &'a Node) {
        match &node.kind {
            Kind::Call(Function::Ran | Function::Refused | Function::Printed, args) => {
                let commands = args.first().map(|command| self.prefixes(command));
                self.found.extend(commands.unwrap_or_default());
            }
            Kind::Call(Function::Query(Query::Listed), _) => self.found.push(LIST_TASKS),
            Kind::Macro { target, filter, body, .. } => {
                self.visit(target);
                self.variables.push(self.prefixes(target));
                filter.iter().chain([body]).for_each(|child| self.visit(child));
                self.variables.pop();
                return;
            }
            _ => {}
        }
        visit_children(node, &mut |child| self.visit(child));
    }
}

/// The part's recognised form, if it can be described automatically. In a challenge, commands are not revealed.
fn describable_form(part: &Node, challenge: bool) -> Option<Form<'_>> {
    if is_trial(part) {
        return None;
    }
    form(part).filter(|form| !(challenge && matches!(form, Form::Command { .. })))
}

/// The parts that do not hold now.
pub(super) fn unmet_parts(tree: &Node, source: &str, view: &dyn View, challenge: bool) -> Vec<UnmetCondition> {
    let mut all = Vec::new();
    conjuncts(tree, &mut all);
    let (mut others, mut unmet) = (0, Vec::new());
    for part in all {
        let form = describable_form(part, challenge);
        let index = others;
        others += usize::from(form.is_none());
        if evaluate::verdict(part, view) != Verdict::True {
            unmet.push(match form {
                Some(form) => form.into_unmet(view),
                None => UnmetCondition::Other { place: index, shown: super::explain::explain(part, source, view) },
            });
        }
    }
    unmet
}

/// A recognised form of a part, with the expressions that it compares.
enum Form<'a> {
    Command { command: String, output: Option<&'a Node>, succeeds: Option<bool> },
    Value { subject: String, actual: &'a Node, relation: Relation, expected: Option<&'a Node> },
    Time { since: &'a Node, expected: f64 },
}

impl Form<'_> {
    fn into_unmet(self, view: &dyn View) -> UnmetCondition {
        let plain = |node: &Node| Evaluator::new(view).value(node).ok().map(|value| value.plain());
        match self {
            Self::Command { command, output, succeeds } => {
                UnmetCondition::Typed { command, shows: output.and_then(plain), well: succeeds }
            }
            Self::Value { subject: of, actual, relation, expected } => {
                let expected = expected.map_or_else(|| "true".into(), |node| plain(node).unwrap_or_default());
                UnmetCondition::Value { of, seen: plain(actual), relation, wanted: expected }
            }
            Self::Time { since, expected } => {
                let elapsed = match Evaluator::new(view).value(since) {
                    Ok(Value::Double(seconds)) => seconds,
                    _ => 0.0,
                };
                UnmetCondition::Time { passed: elapsed as u64, wanted: expected.ceil() as u64 }
            }
        }
    }
}

fn form(node: &Node) -> Option<Form<'_>> {
    match &node.kind {
        Kind::Call(function, args) => call_form(*function, args),
        // For alternative commands, describe the first.
        Kind::Or(a, _) => form(a).filter(|first| matches!(first, Form::Command { .. })),
        Kind::Binary(operator, a, b) => comparison_form(*operator, a, b),
        Kind::Field(..) => {
            Some(Form::Value { subject: subject(node)?, actual: node, relation: Relation::Is, expected: None })
        }
        _ => None,
    }
}

fn call_form(function: Function, args: &[Node]) -> Option<Form<'_>> {
    let succeeds = match function {
        Function::Ran => Some(true),
        Function::Refused => Some(false),
        Function::Printed => None,
        Function::Query(Query::Listed) => {
            let Kind::Literal(Value::Text(service)) = &args.first()?.kind else { return None };
            return Some(Form::Command {
                command: format!("{LIST_TASKS} {service}"),
                output: None,
                succeeds: Some(true),
            });
        }
        Function::Contains | Function::StartsWith | Function::EndsWith => {
            let [actual, expected] = args else { return None };
            return Some(Form::Value {
                subject: subject(actual)?,
                actual,
                relation: Relation::Holds,
                expected: Some(expected),
            });
        }
        _ => return None,
    };
    let Kind::Literal(Value::Text(command)) = &args.first()?.kind else { return None };
    let output = args.get(1).filter(|text| !matches!(&text.kind, Kind::Literal(Value::Text(text)) if text.is_empty()));
    Some(Form::Command { command: command.to_string(), output, succeeds })
}

fn comparison_form<'a>(operator: Operator, a: &'a Node, b: &'a Node) -> Option<Form<'a>> {
    if let (Kind::Binary(Operator::Subtract, now, then), Kind::Literal(Value::Double(expected))) = (&a.kind, &b.kind)
        && matches!((&now.kind, &then.kind), (Kind::Root(Root::Time), Kind::Before(_)))
        && matches!(operator, Operator::Greater | Operator::GreaterOrEqual)
    {
        return Some(Form::Time { since: a, expected: *expected });
    }
    let empty = matches!(&b.kind, Kind::Literal(Value::Text(text)) if text.is_empty());
    let relation = match operator {
        Operator::Equal if empty => Relation::Nothing,
        Operator::Equal => Relation::Is,
        Operator::NotEqual if empty => Relation::Any,
        Operator::NotEqual => Relation::Not,
        Operator::Greater => Relation::More,
        Operator::GreaterOrEqual => Relation::AtLeast,
        Operator::LessOrEqual => Relation::AtMost,
        _ => return None,
    };
    Some(Form::Value { subject: subject(a)?, actual: a, relation, expected: Some(b) })
}

/// A display name for the value, such as `web running` or `raft leader`.
fn subject(node: &Node) -> Option<String> {
    match &node.kind {
        Kind::Field(operand, field) => match &operand.kind {
            Kind::Root(Root::Raft) => Some(format!("raft {field}")),
            Kind::Index(_, name) => match &name.kind {
                Kind::Literal(Value::Text(name)) => Some(format!("{name} {field}")),
                _ => None,
            },
            Kind::Field(..) => Some(format!("{} {field}", subject(operand)?)),
            _ => None,
        },
        Kind::Call(Function::Size, args) => match args.first()?.kind {
            Kind::Field(..) => subject(&args[0]),
            _ => None,
        },
        Kind::Call(Function::Live, args) => match &args.first()?.kind {
            Kind::Literal(Value::Text(name)) => Some(format!("{name} live")),
            _ => None,
        },
        Kind::Call(Function::Release, args) => match &args.first()?.kind {
            Kind::Literal(Value::Text(name)) => Some(format!("{name} release")),
            _ => None,
        },
        Kind::Call(Function::Spread, args) => match &args.first()?.kind {
            Kind::Literal(Value::Text(service)) => Some(format!("{service} spread")),
            _ => None,
        },
        _ => None,
    }
}
