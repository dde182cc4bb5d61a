//! User-defined scheduling scores: CEL expressions over `node` and `task`.
//!
//! Only checked integer arithmetic and the four basic IEEE 754 operations are available, so a score is the same on every
//! machine. Resources are doubles, so that `node.cpu_reserved / node.cpu` is not truncated to zero.

use super::syntax::{Kind, Node, visit_children};
use super::value::{Key, Value, double};
use super::{ConditionError, check, evaluate};
use crate::observe::Kind::{Double, Int, Labels, Text};
use crate::observe::{self, Field, Object};
use crate::swarm::scheduler::{MAX_SCORE_TERMS, ScoreInput, Scorer};
use std::sync::Arc;

/// `help policy` describes the fields, in each language.
const fn field(name: &'static str, kind: observe::Kind) -> Field {
    Field { name, kind, about: "" }
}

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
        field("tasks", Int),
        field("replicas", Int),
        field("zone_replicas", Int),
        field("failures", Int),
    ],
};

static TASK: Object =
    Object { name: "task", fields: &[field("service", Text), field("cpu", Double), field("memory", Double)] };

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
        ("node", "zone") => Value::Text(input.zone.into()),
        ("node", "labels") => {
            let labels = node.spec.labels.iter().map(|(key, value)| (key.as_str().into(), value.as_str().into()));
            Value::Labels(Arc::new(labels.collect()))
        }
        ("node", "cpu") => millicores(node.description.nano_cpus),
        ("node", "memory") => mebibytes(node.description.memory_bytes),
        ("node", "cpu_reserved") => millicores(input.reserved.nano_cpus),
        ("node", "memory_reserved") => mebibytes(input.reserved.memory_bytes),
        ("node", "cpu_used") => millicores(input.cpu_used),
        ("node", "tasks") => Value::Int(input.tasks.into()),
        ("node", "replicas") => Value::Int(input.replicas.into()),
        ("node", "zone_replicas") => Value::Int(input.zone_replicas.into()),
        ("node", "failures") => Value::Int(input.failures.into()),
        ("task", "service") => Value::Text(task.service_name.clone()),
        ("task", "cpu") => millicores(task.spec.reserved.nano_cpus),
        ("task", "memory") => mebibytes(task.spec.reserved.memory_bytes),
        _ => Value::Null,
    }
}

/// A checked score expression.
#[derive(Debug)]
pub(crate) struct Score {
    source: String,
    tree: Node,
    /// The fields that the source mentions, by variable. Only these are computed for each node.
    used: [(&'static str, Vec<Arc<str>>); 2],
}

impl Score {
    pub(crate) fn parse(source: &str) -> Result<Self, ConditionError> {
        let tree = check::check_score(source, &[(NODE.name, &NODE), (TASK.name, &TASK)]).map_err(reworded)?;
        check_parts(&tree)?;
        if matches!(&tree.kind, Kind::List(terms) if !(1..=MAX_SCORE_TERMS).contains(&terms.len())) {
            return Err(ConditionError { span: tree.span, message: wrong_length(), help: None });
        }
        let used = [&NODE, &TASK].map(|object| {
            let names = object.fields.iter().map(|field| field.name);
            (object.name, names.filter(|name| source.contains(name)).map(Arc::from).collect())
        });
        Ok(Self { source: source.trim().to_owned(), tree, used })
    }
}

/// Adapts the parser's messages, which are written for conditions.
fn reworded(mut error: ConditionError) -> ConditionError {
    error.message = error.message.replace("the condition", "the score").replace("of condition", "of score");
    if error.help.as_ref().is_some_and(|help| help.contains("raft.quorum")) {
        error.help = Some("a score is a CEL expression, such as node.cpu - node.cpu_reserved".into());
    }
    error
}

fn wrong_length() -> String {
    format!("a score must be a number, or a list of 1 to {MAX_SCORE_TERMS} numbers")
}

/// Rejects macros, which keeps the cost per node linear in the source, and constant parts that always fail. Returns
/// whether `node` is constant.
fn check_parts(node: &Node) -> Result<bool, ConditionError> {
    if let Kind::Macro { .. } = node.kind {
        let help = Some("test for a label with has(node.labels.KEY)".into());
        return Err(ConditionError {
            span: node.span,
            message: "a score cannot iterate over a list or map".into(),
            help,
        });
    }
    let mut parts = Vec::new();
    visit_children(node, &mut |part| parts.push(part));
    let mut constant = !matches!(node.kind, Kind::Local(_));
    for part in parts {
        constant &= check_parts(part)?;
    }
    match constant.then(|| evaluate::with_variables(node, Vec::new())) {
        Some(Err(message)) => Err(ConditionError { span: node.span, message, help: None }),
        _ => Ok(constant),
    }
}

impl Scorer for Score {
    fn source(&self) -> &str {
        &self.source
    }

    fn reads_zone_replicas(&self) -> bool {
        self.source.contains("zone_replicas")
    }

    fn reads_cpu_use(&self) -> bool {
        self.used[0].1.iter().any(|field| &**field == "cpu_used")
    }

    fn score(&self, input: &ScoreInput<'_>) -> Result<Vec<f64>, String> {
        let variables = self.used.iter().map(|(object, fields)| {
            let entries = fields.iter().map(|field| (Key::Text(field.clone()), read(object, field, input)));
            Value::Map(Arc::new(entries.collect()))
        });
        let finite = |value: &Value| match double(value) {
            number if number.is_finite() => Ok(number),
            _ => Err(format!("{} is not a finite number", value.display())),
        };
        match evaluate::with_variables(&self.tree, variables.collect())? {
            Value::List(terms) if (1..=MAX_SCORE_TERMS).contains(&terms.len()) => terms.iter().map(finite).collect(),
            Value::List(_) => Err(wrong_length()),
            value => Ok(vec![finite(&value)?]),
        }
    }
}
