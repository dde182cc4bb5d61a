//! The sort keys of queue orders: CEL expressions over `task`.
//!
//! A key cannot read the time or the nodes, so it stays the same while a task waits.

use super::parse::{error_at, reworded};
use super::score::shows_condition;
use super::syntax::{Kind, Node, visit_children};
use super::value::{Key, Value, double};
use super::{check, evaluate};
use crate::engine::Duration;
use crate::i18n::{self, id, t};
use crate::observe::Kind::{Double, Labels, Text};
use crate::observe::{self, Field, Object};
use crate::shell::LocatedError;
use crate::swarm::object::{Service, Task};
use crate::swarm::scheduler::{MAX_SCORE_TERMS, SortKey};
use std::cell::Cell;
use std::sync::Arc;

/// `help queue` describes the fields, in each language.
const fn field(name: &'static str, kind: observe::Kind) -> Field {
    Field { name, kind, about: "" }
}

static TASK: Object = Object {
    name: "task",
    fields: &[
        field("arrival", Double),
        field("lifetime", Double),
        field("priority", Double),
        field("service", Text),
        field("labels", Labels),
        field("cpu", Double),
        field("memory", Double),
        field("gpus", Double),
    ],
};

/// Every field that a sort key can read, such as `task.cpu`.
pub(crate) fn variables() -> impl Iterator<Item = String> {
    TASK.fields.iter().map(|field| format!("task.{}", field.name))
}

fn number(text: &str) -> Option<f64> {
    text.parse::<f64>().ok().filter(|number| number.is_finite())
}

/// Parses a duration, or a number of seconds.
fn seconds(text: &str) -> Option<f64> {
    let seconds = number(text).or_else(|| Some(Duration::parse(text).ok()?.as_nanos() as f64 / 1e9));
    seconds.filter(|seconds| *seconds >= 0.0)
}

/// The argument of a task whose whole command is `sleep DURATION`, like a job of a workload.
fn sleep_seconds(task: &Task) -> Option<f64> {
    let container = &task.spec.api.container_spec;
    let words: Vec<&str> = container.command.iter().chain(&container.args).map(String::as_str).collect();
    let ["sleep", duration] = words[..] else { return None };
    seconds(duration)
}

fn read(field: &str, task: &Task, service: &Service) -> Result<Value, String> {
    let labels = &service.spec.api.labels;
    let invalid = |text: &str, expected: &str| format!("the label `{field}` must be {expected}, but it is {text:?}");
    Ok(match field {
        "arrival" => Value::Double(task.meta.created_at.nanos() as f64 / 1e9),
        "lifetime" => Value::Double(match labels.get(field) {
            Some(text) => seconds(text).ok_or_else(|| invalid(text, "a duration such as 90s"))?,
            None => sleep_seconds(task).unwrap_or(f64::INFINITY),
        }),
        "priority" => Value::Double(match labels.get(field) {
            Some(text) => number(text).ok_or_else(|| invalid(text, "a number"))?,
            None => 0.0,
        }),
        "service" => Value::Text(task.service_name.clone()),
        "labels" => {
            let labels = labels.iter().map(|(key, value)| (key.as_str().into(), value.as_str().into()));
            Value::Labels(Arc::new(labels.collect()))
        }
        "cpu" => Value::Double(task.spec.reserved.nano_cpus as f64 / 1e6),
        "memory" => Value::Double(task.spec.reserved.memory_bytes as f64 / f64::from(1 << 20)),
        "gpus" => {
            let requests = task.spec.generic.iter().filter(|request| request.kind.to_lowercase().contains("gpu"));
            Value::Double(requests.map(|request| request.amount).sum::<i64>() as f64)
        }
        _ => Value::Null,
    })
}

/// The value of a node that reads the task.
fn input_of(node: &Node, task: &Task, service: &Service) -> Option<Result<Value, String>> {
    match &node.kind {
        Kind::Field(of, field) if matches!(of.kind, Kind::Local(_)) => Some(read(field, task, service)),
        // The variable as a whole, as in `has(task.cpu)`.
        Kind::Local(_) => {
            let entry = |field: &Field| read(field.name, task, service).map(|it| (Key::Text(field.name.into()), it));
            let entries: Result<_, String> = TASK.fields.iter().map(entry).collect();
            Some(entries.map(|entries| Value::Map(Arc::new(entries))))
        }
        _ => None,
    }
}

fn wrong_length() -> i18n::Text {
    t!(cel_sort_key_length, limit = MAX_SCORE_TERMS)
}

fn first_macro(node: &Node) -> Option<&Node> {
    if let Kind::Macro { .. } = node.kind {
        return Some(node);
    }
    let mut parts = Vec::new();
    visit_children(node, &mut |part| parts.push(part));
    parts.into_iter().find_map(first_macro)
}

/// Adapts the parser's messages, which are written for conditions and scores.
fn adapted(mut error: LocatedError) -> LocatedError {
    let nouns = &[("the condition", "the sort key"), ("of condition", "of sort key"), ("a score", "a sort key")];
    error.message = reworded(error.message, nouns);
    let about_nodes = [id::cel_score_example, id::cel_counted_key_help, id::cel_score_macro_help];
    if error.help.as_ref().is_none_or(|help| shows_condition(help) || about_nodes.iter().any(|id| help.mentions(*id))) {
        error.help = Some(t!(cel_sort_key_example));
    }
    error
}

/// A checked sort key.
#[derive(Debug)]
pub(crate) struct OrderExpression {
    source: String,
    tree: Node,
}

impl OrderExpression {
    pub(crate) fn parse(source: &str) -> Result<Self, LocatedError> {
        let tree = check::check_score(source, &[(TASK.name, &TASK)]).map_err(adapted)?;
        if let Some(node) = first_macro(&tree) {
            let message = t!(cel_sort_key_macro);
            let help = Some(t!(cel_sort_key_macro_help));
            return Err(error_at(node.span, message, help));
        }
        if matches!(&tree.kind, Kind::List(terms) if !(1..=MAX_SCORE_TERMS).contains(&terms.len())) {
            return Err(error_at(tree.span, wrong_length(), None));
        }
        Ok(Self { source: source.trim().to_owned(), tree })
    }
}

impl SortKey for OrderExpression {
    fn source(&self) -> &str {
        &self.source
    }

    fn evaluate(&self, task: &Task, service: &Service) -> Result<[f64; MAX_SCORE_TERMS], String> {
        let invalid_label: Cell<Option<String>> = Cell::new(None);
        let value = evaluate::with_inputs(&self.tree, &|node| {
            Some(input_of(node, task, service)?.unwrap_or_else(|error| {
                invalid_label.set(Some(error));
                Value::Null
            }))
        });
        if let Some(error) = invalid_label.take() {
            return Err(error);
        }
        let value = value?;
        let terms = if let Value::List(terms) = &value { terms.as_slice() } else { std::slice::from_ref(&value) };
        if !(1..=MAX_SCORE_TERMS).contains(&terms.len()) {
            return Err(wrong_length().to_string());
        }
        if let Some(term) = terms.iter().find(|term| double(term).is_nan()) {
            return Err(format!("{} is not a number", term.display()));
        }
        Ok(std::array::from_fn(|index| terms.get(index).map_or(0.0, double)))
    }
}
