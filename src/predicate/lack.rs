//! Describes the unmet parts of a condition in a structured, localisable form.
//!
//! A condition is split into its top-level `&&` operands.

use super::evaluate::Machine;
use super::syntax::{Function, Kind, Node, Operator, children};
use super::value::Value;
use super::{Verdict, evaluate};
use crate::observe::{Root, View};

/// An unmet part of a condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lack {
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
fn parts<'a>(node: &'a Node, out: &mut Vec<&'a Node>) {
    match &node.kind {
        Kind::And(a, b) => {
            parts(a, out);
            parts(b, out);
        }
        _ => out.push(node),
    }
}

/// The source text of the parts that have no generated description, so that the lesson must supply one.
pub(super) fn unspoken(tree: &Node, source: &str, riddle: bool) -> Vec<String> {
    let mut all = Vec::new();
    parts(tree, &mut all);
    let own = all.into_iter().filter(|part| told(part, riddle).is_none());
    own.map(|part| super::explain::text(part, source)).collect()
}

/// Whether all parts hold, ignoring those that require a command for which `left_out` is true.
pub(super) fn holds_without(tree: &Node, view: &dyn View, left_out: &dyn Fn(&str) -> bool) -> bool {
    let mut all = Vec::new();
    parts(tree, &mut all);
    all.into_iter().all(|part| {
        let mut asked = Vec::new();
        commands(part, &mut asked);
        asked.into_iter().any(left_out) || evaluate::verdict(part, view) == Verdict::True
    })
}

/// Collects the literal command texts, or their literal prefixes, that a part requires.
fn commands<'a>(node: &'a Node, out: &mut Vec<&'a str>) {
    fn first(node: &Node) -> Option<&str> {
        match &node.kind {
            Kind::Literal(Value::Text(text)) => Some(text),
            Kind::Binary(Operator::Add, a, _) => first(a),
            _ => None,
        }
    }
    if let Kind::Call(Function::Ran | Function::Refused | Function::Printed, args) = &node.kind {
        out.extend(args.first().and_then(first));
    }
    children(node, &mut |child| commands(child, out));
}

/// The part's recognised form, if it can be described automatically. In a challenge, commands are not revealed.
fn told(part: &Node, riddle: bool) -> Option<Form<'_>> {
    form(part).filter(|form| !(riddle && matches!(form, Form::Typed { .. })))
}

/// The parts that do not hold now.
pub(super) fn lacks(tree: &Node, source: &str, view: &dyn View, riddle: bool) -> Vec<Lack> {
    let mut all = Vec::new();
    parts(tree, &mut all);
    let (mut others, mut lacks) = (0, Vec::new());
    for part in all {
        let form = told(part, riddle);
        let place = others;
        others += usize::from(form.is_none());
        if evaluate::verdict(part, view) != Verdict::True {
            lacks.push(match form {
                Some(form) => form.told(view),
                None => Lack::Other { place, shown: super::explain::explain(part, source, view) },
            });
        }
    }
    lacks
}

/// A recognised form of a part, with the expressions that it compares.
enum Form<'a> {
    Typed { command: String, shows: Option<&'a Node>, well: Option<bool> },
    Value { of: String, seen: &'a Node, relation: Relation, wanted: Option<&'a Node> },
    Time { since: &'a Node, wanted: f64 },
}

impl Form<'_> {
    fn told(self, view: &dyn View) -> Lack {
        let plain = |node: &Node| Machine::new(view).value(node).ok().map(|value| value.plain());
        match self {
            Self::Typed { command, shows, well } => Lack::Typed { command, shows: shows.and_then(plain), well },
            Self::Value { of, seen, relation, wanted } => {
                let wanted = wanted.map_or_else(|| "true".into(), |node| plain(node).unwrap_or_default());
                Lack::Value { of, seen: plain(seen), relation, wanted }
            }
            Self::Time { since, wanted } => {
                let passed = match Machine::new(view).value(since) {
                    Ok(Value::Double(seconds)) => seconds,
                    _ => 0.0,
                };
                Lack::Time { passed: passed as u64, wanted: wanted.ceil() as u64 }
            }
        }
    }
}

fn form(node: &Node) -> Option<Form<'_>> {
    match &node.kind {
        Kind::Call(function, args) => called(*function, args),
        // For alternative commands, describe the first.
        Kind::Or(a, _) => form(a).filter(|first| matches!(first, Form::Typed { .. })),
        Kind::Binary(operator, a, b) => compared(*operator, a, b),
        Kind::Field(..) => Some(Form::Value { of: subject(node)?, seen: node, relation: Relation::Is, wanted: None }),
        _ => None,
    }
}

fn called(function: Function, args: &[Node]) -> Option<Form<'_>> {
    let well = match function {
        Function::Ran => Some(true),
        Function::Refused => Some(false),
        Function::Printed => None,
        Function::Contains | Function::StartsWith | Function::EndsWith => {
            let [seen, wanted] = args else { return None };
            return Some(Form::Value { of: subject(seen)?, seen, relation: Relation::Holds, wanted: Some(wanted) });
        }
        _ => return None,
    };
    let Kind::Literal(Value::Text(command)) = &args.first()?.kind else { return None };
    let shows = args.get(1).filter(|text| !matches!(&text.kind, Kind::Literal(Value::Text(text)) if text.is_empty()));
    Some(Form::Typed { command: command.to_string(), shows, well })
}

fn compared<'a>(operator: Operator, a: &'a Node, b: &'a Node) -> Option<Form<'a>> {
    if let (Kind::Binary(Operator::Subtract, now, then), Kind::Literal(Value::Double(wanted))) = (&a.kind, &b.kind)
        && matches!((&now.kind, &then.kind), (Kind::Root(Root::Time), Kind::Before(_)))
        && matches!(operator, Operator::Greater | Operator::GreaterOrEqual)
    {
        return Some(Form::Time { since: a, wanted: *wanted });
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
    Some(Form::Value { of: subject(a)?, seen: a, relation, wanted: Some(b) })
}

/// A display name for the value, such as `web running` or `raft leader`.
fn subject(node: &Node) -> Option<String> {
    match &node.kind {
        Kind::Field(of, field) => match &of.kind {
            Kind::Root(Root::Raft) => Some(format!("raft {field}")),
            Kind::Index(_, name) => match &name.kind {
                Kind::Literal(Value::Text(name)) => Some(format!("{name} {field}")),
                _ => None,
            },
            Kind::Field(..) => Some(format!("{} {field}", subject(of)?)),
            _ => None,
        },
        Kind::Call(Function::Size, args) => match args.first()?.kind {
            Kind::Field(..) => subject(&args[0]),
            _ => None,
        },
        Kind::Call(Function::Spread, args) => match &args.first()?.kind {
            Kind::Literal(Value::Text(service)) => Some(format!("{service} spread")),
            _ => None,
        },
        _ => None,
    }
}
