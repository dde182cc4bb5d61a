//! User-defined scheduling scores: CEL expressions over `node` and `task`.
//!
//! Only checked integer arithmetic and the four basic IEEE 754 operations are available, so a score is the same on every
//! machine. Resources are doubles, so that `node.cpu_reserved / node.cpu` is not truncated to zero.

use super::parse::{error_at, reworded};
use super::syntax::{Kind, Node, Operator, visit_children};
use super::value::{Key, Value, double};
use super::{check, evaluate};
use crate::i18n::{self, t};
use crate::observe::Kind::{Double, Int, IntOrNull, Labels, Text};
use crate::observe::{self, Field, Object};
use crate::shell::LocatedError;
use crate::swarm::object::Generic;
use crate::swarm::scheduler::{CountBy, MAX_SCORE_TERMS, ScoreInput, Scorer};
use std::sync::Arc;

/// `help policy` describes the fields, in each language.
const fn field(name: &'static str, kind: observe::Kind) -> Field {
    Field { name, kind, about: "" }
}

/// The type of amounts by kind of generic resource, and of task counts by key. The checker leaves it to
/// [`check_parts`].
const BY_KIND: observe::Kind = IntOrNull;

static NODE: Object = Object {
    name: "node",
    fields: &[
        field("name", Text),
        field("role", Text),
        field("zone", Text),
        field("labels", Labels),
        field("cpu", Double),
        field("memory", Double),
        field("cpu_reserved", Double),
        field("memory_reserved", Double),
        field("cpu_used", Double),
        field("memory_used", Double),
        field("generic", BY_KIND),
        field("generic_reserved", BY_KIND),
        field("tasks", Int),
        field("replicas", Int),
        field("zone_replicas", Int),
        field("failures", Int),
        field("services", BY_KIND),
        field("tasks_with_label", BY_KIND),
    ],
};

static TASK: Object = Object {
    name: "task",
    fields: &[
        field("service", Text),
        field("labels", Labels),
        field("cpu", Double),
        field("memory", Double),
        field("generic", BY_KIND),
    ],
};

/// The variables, by their positions.
static VARIABLES: [&Object; 2] = [&NODE, &TASK];

/// Every field that a score can read, such as `node.cpu`.
pub(crate) fn variables() -> impl Iterator<Item = String> {
    let fields =
        |object: &'static Object| object.fields.iter().map(move |field| format!("{}.{}", object.name, field.name));
    fields(&NODE).chain(fields(&TASK))
}

fn read(object: &str, field: &str, input: &ScoreInput<'_>) -> Value {
    let millicores = |nano: i64| Value::Double(nano as f64 / 1e6);
    let mebibytes = |bytes: i64| Value::Double(bytes as f64 / f64::from(1 << 20));
    let ScoreInput { node, task, .. } = input;
    match (object, field) {
        ("node", "name") => Value::Text(node.description.hostname.clone()),
        ("node", "role") => Value::Text(node.role.as_str().into()),
        ("node", "zone") => Value::Text(input.zone().into()),
        ("node", "labels") => {
            let labels = node.spec.labels.iter().map(|(key, value)| (key.as_str().into(), value.as_str().into()));
            Value::Labels(Arc::new(labels.collect()))
        }
        ("node", "cpu") => millicores(node.description.nano_cpus),
        ("node", "memory") => mebibytes(node.description.memory_bytes),
        ("node", "cpu_reserved") => millicores(input.reserved.nano_cpus),
        ("node", "memory_reserved") => mebibytes(input.reserved.memory_bytes),
        ("node", "cpu_used") => millicores(input.used.nano_cpus),
        ("node", "memory_used") => mebibytes(input.used.memory_bytes),
        ("node", "tasks") => Value::Int(input.tasks.into()),
        ("node", "replicas") => Value::Int(input.replicas.into()),
        ("node", "zone_replicas") => Value::Int(input.zone_replicas.into()),
        ("node", "failures") => Value::Int(input.failures.into()),
        ("node", "services") => task_counts(CountBy::Name, input),
        ("node", "tasks_with_label") => task_counts(CountBy::Label, input),
        ("task", "labels") => {
            let labels = input.service.into_iter().flat_map(|service| service.spec.api.labels.iter());
            Value::Labels(Arc::new(labels.map(|(key, value)| (key.as_str().into(), value.as_str().into())).collect()))
        }
        ("task", "service") => Value::Text(task.service_name.clone()),
        ("task", "cpu") => millicores(task.spec.reserved.nano_cpus),
        ("task", "memory") => mebibytes(task.spec.reserved.memory_bytes),
        _ => Value::Null,
    }
}

fn task_counts(by: CountBy, input: &ScoreInput<'_>) -> Value {
    let counts = input.neighbours.iter().flat_map(|tasks| tasks.counts(by));
    Value::Map(Arc::new(counts.map(|(key, count)| (Key::Text(key.into()), Value::Int(count))).collect()))
}

/// What tasks are counted by, if `node` is `node.services` or `node.tasks_with_label`.
fn counts_access(node: &Node) -> Option<CountBy> {
    match field_access(node)? {
        (_, "services") => Some(CountBy::Name),
        (_, "tasks_with_label") => Some(CountBy::Label),
        _ => None,
    }
}

fn reads_counts(node: &Node) -> bool {
    let mut found = counts_access(node).is_some();
    visit_children(node, &mut |child| found |= reads_counts(child));
    found
}

/// One entry of [`task_counts`], which is 0 if it is absent, or whether it is present. This avoids building the map. A
/// key that is not a string is left to the evaluator, which reports the error.
fn count_of(node: &Node, input: &ScoreInput<'_>) -> Option<Value> {
    let (Kind::Field(of, _) | Kind::Has(of, _) | Kind::Index(of, _) | Kind::Binary(Operator::In, _, of)) = &node.kind
    else {
        return None;
    };
    let by = counts_access(of)?;
    let key = match &node.kind {
        Kind::Field(_, key) | Kind::Has(_, key) => Value::Text(key.clone()),
        Kind::Index(_, key) | Kind::Binary(_, key, _) if !reads_counts(key) => {
            evaluate::with_inputs(key, &|part| input_of(part, input)).ok()?
        }
        _ => return None,
    };
    let Value::Text(key) = key else { return None };
    let count = input.neighbours.map_or(0, |tasks| tasks.count(by, &key));
    Some(if let Kind::Field(..) | Kind::Index(..) = node.kind { Value::Int(count) } else { Value::Bool(count > 0) })
}

/// The variable and field that a node such as `node.cpu` reads.
fn field_access(node: &Node) -> Option<(&'static Object, &str)> {
    let Kind::Field(of, field) = &node.kind else { return None };
    let Kind::Local(variable) = of.kind else { return None };
    Some((VARIABLES.get(variable)?, field))
}

/// The variable, field and kind that `node.generic.KIND` or `node.generic["KIND"]` reads.
fn generic_access(node: &Node) -> Option<(&'static Object, &str, &Arc<str>)> {
    let (of, kind) = match &node.kind {
        Kind::Field(of, kind) => (of, kind),
        Kind::Index(of, index) => match &index.kind {
            Kind::Literal(Value::Text(kind)) => (of, kind),
            _ => return None,
        },
        _ => return None,
    };
    field_access(of).filter(|(_, field)| field.starts_with("generic")).map(|(object, field)| (object, field, kind))
}

/// The value of a node that reads the input.
fn input_of(node: &Node, input: &ScoreInput<'_>) -> Option<Value> {
    if let Some((object, field)) = field_access(node) {
        return Some(read(object.name, field, input));
    }
    if let Some((object, field, kind)) = generic_access(node) {
        let units = match (object.name, field) {
            ("node", "generic") => Generic::total(&input.node.description.generic, kind),
            ("node", _) => Generic::total(input.generic_reserved, kind),
            _ => input.task.spec.generic.iter().filter(|it| it.kind == *kind).map(|request| request.amount).sum(),
        };
        return Some(Value::Double(units as f64));
    }
    if let Some(count) = count_of(node, input) {
        return Some(count);
    }
    // A variable as a whole, as in `has(node.cpu)`.
    let Kind::Local(variable) = node.kind else { return None };
    let object = VARIABLES.get(variable)?;
    let entries =
        object.fields.iter().map(|field| (Key::Text(field.name.into()), read(object.name, field.name, input)));
    Some(Value::Map(Arc::new(entries.collect())))
}

/// A checked score expression.
#[derive(Debug)]
pub(crate) struct Score {
    source: String,
    tree: Node,
    terms: Vec<String>,
    generic_kinds: Vec<Arc<str>>,
    reads_zone_replicas: bool,
}

impl Score {
    pub(crate) fn parse(source: &str) -> Result<Self, LocatedError> {
        let tree = check::check_score(source, &[(NODE.name, &NODE), (TASK.name, &TASK)]).map_err(adapted)?;
        let mut generic_kinds = Vec::new();
        check_parts(&tree, &mut generic_kinds)?;
        if matches!(&tree.kind, Kind::List(terms) if !(1..=MAX_SCORE_TERMS).contains(&terms.len())) {
            return Err(error_at(tree.span, wrong_length(), None));
        }
        let reads_zone_replicas = source.contains("zone_replicas");
        let terms = match &tree.kind {
            Kind::List(terms) => {
                terms.iter().map(|term| source.get(term.span.0..term.span.1).unwrap_or(source)).collect()
            }
            _ => vec![source],
        };
        let terms = terms.into_iter().map(|term| term.trim().to_owned()).collect();
        Ok(Self { source: source.trim().to_owned(), tree, terms, generic_kinds, reads_zone_replicas })
    }
}

/// Whether the parser's help gives a condition as its example.
pub(super) fn shows_condition(help: &i18n::Text) -> bool {
    help.mentions(i18n::id::cel_empty_help) || help.mentions(i18n::id::cel_example)
}

/// Adapts the parser's messages, which are written for conditions.
fn adapted(mut error: LocatedError) -> LocatedError {
    error.message = reworded(error.message, &[("the condition", "the score"), ("of condition", "of score")]);
    if error.help.as_ref().is_some_and(shows_condition) {
        error.help = Some(t!(cel_score_example));
    }
    error
}

fn wrong_length() -> i18n::Text {
    t!(cel_score_length, limit = MAX_SCORE_TERMS)
}

/// Rejects macros, which keeps the cost per node linear in the source, and constant parts that always fail. Returns
/// whether `node` is constant, and collects the kinds of generic resource that it reads.
fn check_parts(node: &Node, kinds: &mut Vec<Arc<str>>) -> Result<bool, LocatedError> {
    if let Some((_, _, kind)) = generic_access(node) {
        kinds.push(kind.clone());
        return Ok(false);
    }
    if let Some((object, field)) = field_access(node).filter(|(_, field)| field.starts_with("generic")) {
        let help = Some(t!(cel_no_resource_kind_help, owner = object.name, field));
        return Err(error_at(node.span, t!(cel_no_resource_kind, field), help));
    }
    // A key that fails is evaluated twice, so nested keys would take exponential time.
    if let Kind::Index(of, key) = &node.kind
        && counts_access(of).is_some()
        && reads_counts(key)
    {
        let help = Some(t!(cel_counted_key_help));
        return Err(error_at(key.span, t!(cel_counted_key), help));
    }
    if let Kind::Macro { .. } = node.kind {
        let help = Some(t!(cel_score_macro_help));
        return Err(error_at(node.span, t!(cel_score_macro), help));
    }
    let mut parts = Vec::new();
    visit_children(node, &mut |part| parts.push(part));
    let mut constant = !matches!(node.kind, Kind::Local(_));
    for part in parts {
        constant &= check_parts(part, kinds)?;
    }
    match constant.then(|| evaluate::with_variables(node, Vec::new())) {
        Some(Err(message)) => Err(error_at(node.span, message.into(), None)),
        _ => Ok(constant),
    }
}

impl Scorer for Score {
    fn source(&self) -> &str {
        &self.source
    }

    fn reads_zone_replicas(&self) -> bool {
        self.reads_zone_replicas
    }

    fn terms(&self) -> &[String] {
        &self.terms
    }

    fn reads_usage(&self) -> bool {
        self.source.contains("_used")
    }

    fn reads_neighbours(&self) -> bool {
        self.source.contains("services") || self.source.contains("tasks_with_label")
    }

    fn generic_kinds(&self) -> &[Arc<str>] {
        &self.generic_kinds
    }

    fn score(&self, input: &ScoreInput<'_>) -> Result<[Option<f64>; MAX_SCORE_TERMS], String> {
        let value = evaluate::with_inputs(&self.tree, &|node| input_of(node, input))?;
        let terms = if let Value::List(terms) = &value { terms.as_slice() } else { std::slice::from_ref(&value) };
        if !(1..=MAX_SCORE_TERMS).contains(&terms.len()) {
            return Err(wrong_length().to_string());
        }
        if let Some(term) = terms.iter().find(|term| !double(term).is_finite()) {
            return Err(format!("{} is not a finite number", term.display()));
        }
        Ok(std::array::from_fn(|index| terms.get(index).map(double)))
    }
}
