//! The checked syntax tree of a condition: names are resolved, macros have their own nodes, and each node has a source
//! range.
//!
//! `check` builds it from the `cel` crate's tree, and `evaluate` interprets it.

use std::collections::BTreeSet;

use cel::common::ast::operators;
use regex::Regex;

use super::query::Query;
use super::value::Value;
use crate::observe::{Root, Text};

/// A range of bytes in the condition.
pub(super) type Range = (usize, usize);

/// Where an expression is written, which determines the functions that it may call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    Prompt,
    Lesson,
    Score,
    /// Recordings do not store step names, so `load(STEP)` must not be able to affect a run through `wait until`.
    Scenario,
    /// An expectation of a scenario that covers a period, so that `before` has a meaning.
    Period,
}

/// An expression with its source range.
#[derive(Clone, Debug)]
pub(super) struct Node {
    pub(super) kind: Kind,
    pub(super) span: Range,
}

/// The kinds of expression.
#[derive(Clone, Debug)]
pub(super) enum Kind {
    Literal(Value),
    Root(Root),
    /// A macro variable, by its index on the stack.
    Local(usize),
    Field(Box<Node>, Text),
    /// `has(x.field)`
    Has(Box<Node>, Text),
    Index(Box<Node>, Box<Node>),
    Not(Box<Node>),
    Negate(Box<Node>),
    And(Box<Node>, Box<Node>),
    Or(Box<Node>, Box<Node>),
    /// `condition ? then : otherwise`
    Conditional(Box<Node>, Box<Node>, Box<Node>),
    Binary(Operator, Box<Node>, Box<Node>),
    List(Vec<Node>),
    Map(Vec<(Node, Node)>),
    Macro {
        kind: Macro,
        target: Box<Node>,
        /// The filter of a three-argument `map`.
        filter: Option<Box<Node>>,
        body: Box<Node>,
    },
    /// `text.matches(pattern)`, with a precompiled pattern.
    Matches(Box<Node>, Regex),
    /// `before(value)`
    Before(Box<Node>),
    /// `before(value)` once its period has begun: the value, or why it was unknown.
    Earlier(Result<Value, String>),
    Call(Function, Vec<Node>),
}

/// Binary operators that always evaluate both operands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    In,
    Add,
    Subtract,
    Multiply,
    Divide,
    Modulo,
}

/// CEL's macros over lists and maps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Macro {
    All,
    Exists,
    ExistsOne,
    Filter,
    Map,
}

/// The built-in functions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Function {
    Size,
    Contains,
    StartsWith,
    EndsWith,
    Bool,
    Dyn,
    Int,
    Uint,
    Double,
    String,
    Min,
    Max,
    Abs,
    Spread,
    /// The field `live` of the service with this name.
    Live,
    /// Its field `release`.
    Release,
    Answer,
    Resolve,
    /// `requests` without an argument, `load(STEP)` with one.
    Requests,
    Usage,
    Capacity,
    Reserved,
    Ran,
    Refused,
    Printed,
    Kept,
    Query(Query),
}

impl Function {
    /// Whether the result depends only on the arguments.
    pub(super) fn is_pure(self) -> bool {
        use Function::*;
        matches!(
            self,
            Size | Contains | StartsWith | EndsWith | Bool | Dyn | Int | Uint | Double | String | Min | Max | Abs
        )
    }
}

/// The reference entry of a function or macro.
#[derive(Clone, Copy, Debug)]
pub struct FunctionDoc {
    /// The name.
    pub name: &'static str,
    /// The call syntax.
    pub form: &'static str,
    /// A description of the result.
    pub about: &'static str,
}

const fn doc(name: &'static str, form: &'static str, about: &'static str) -> FunctionDoc {
    FunctionDoc { name, form, about }
}

/// Every function and macro, in the order of the documentation.
pub const FUNCTIONS: &[FunctionDoc] = &[
    doc("size", "x.size() or size(x)", "the number of elements or characters"),
    doc("exists", "list.exists(x, CONDITION)", "whether the condition holds for at least one element"),
    doc("all", "list.all(x, CONDITION)", "whether the condition holds for every element"),
    doc("exists_one", "list.exists_one(x, CONDITION)", "whether the condition holds for exactly one element"),
    doc("filter", "list.filter(x, CONDITION)", "the elements for which the condition holds"),
    doc(
        "map",
        "list.map(x, VALUE) or list.map(x, CONDITION, VALUE)",
        "a list with VALUE computed for each (matching) element",
    ),
    doc("has", "has(x.field)", "whether a field or label exists"),
    doc("contains", "text.contains(text)", "whether the string contains a substring"),
    doc("startsWith", "text.startsWith(text)", "whether the string starts with a prefix"),
    doc("endsWith", "text.endsWith(text)", "whether the string ends with a suffix"),
    doc("matches", "text.matches(pattern)", "whether a regular expression matches any part of the string"),
    doc("bool", "bool(x)", "converts a string such as \"true\" or \"0\" to a bool"),
    doc("dyn", "dyn(x)", "x itself, with type checks deferred until evaluation"),
    doc("int", "int(x)", "converts to a signed integer"),
    doc("uint", "uint(x)", "converts to an unsigned integer"),
    doc("double", "double(x)", "converts to a floating-point number"),
    doc("string", "string(x)", "converts to a string"),
    doc(
        "spread",
        "spread(SERVICE)",
        "the difference between the service's highest and lowest running task count on Ready, Active nodes, as \
         reported by the leader",
    ),
    doc(
        "answer",
        "answer(HOST, PORT) or answer(HOST, PORT, PATH)",
        "what the next external client would get: ok, error (status 400 or above), refused, timeout, no route, hangs, \
         reset or empty; the default path is `/`, or each route of a proxy; does not advance the load balancer",
    ),
    doc(
        "resolve",
        "resolve(TASK, NAME)",
        "the result of a DNS lookup inside a task such as web.1: the addresses, NXDOMAIN or SERVFAIL",
    ),
    doc(
        "usage",
        "usage(NAME)",
        "the CPU use and the queues of a host, service, task or container; unknown if its image has no CPU keys",
    ),
    doc(
        "capacity",
        "capacity(RESOURCE) or capacity(RESOURCE, NODE)",
        "the cores (`cpu`), MiB (`memory`) or units of a generic resource such as `gpu` that a node has; without a node, \
         the sum over the nodes that accept tasks or still run some",
    ),
    doc(
        "reserved",
        "reserved(RESOURCE) or reserved(RESOURCE, NODE)",
        "how much of that capacity is reserved by tasks that have a node and have not stopped",
    ),
    doc(
        "inspect",
        "inspect(KIND, NAME) or inspect(\"swarm\")",
        "a service, network, secret or config as `docker KIND inspect` prints it, or the swarm's `Spec`, `JoinTokens` and \
         `TLSInfo`; a key that Docker omits is unknown, so test it with `has`",
    ),
    doc("json", "json(x)", "a part of what `inspect` returns, as compact JSON text"),
    doc(
        "databases",
        "databases(SERVICE)",
        "the identity of the database that each running container of the service has open; it changes if the data is lost, and with each container if the data folder is unknown (declare `stateful` and `volumes` for the image)",
    ),
    doc("load", "load(STEP)", "`requests` for one named step; only in a scenario's expectations and measures"),
];

/// Additional functions that are available in lesson steps. A scenario has only `before`.
pub const STEP_FUNCTIONS: &[FunctionDoc] = &[
    doc(
        "before",
        "before(VALUE)",
        "the value at the start of the step; in a scenario's `always` or `eventually`, the value at `from`",
    ),
    doc("ran", "ran(COMMAND)", "whether a matching command has succeeded during the step"),
    doc(
        "refused",
        "refused(COMMAND, TEXT)",
        "whether a matching command has failed during the step with TEXT in its output",
    ),
    doc(
        "printed",
        "printed(COMMAND, TEXT)",
        "whether a matching command has printed TEXT during the step, whatever its exit status",
    ),
    doc(
        "latest",
        "latest(COMMAND)",
        "the position of the last successful match among the step's commands; 0 if there is none",
    ),
    doc(
        "started",
        "started(COMMAND)",
        "like `latest`, but a match also counts if it has failed, was interrupted or is still running",
    ),
    doc(
        "listed",
        "listed(SERVICE)",
        "whether `docker service ps`, `node ps` or `stack ps` has listed the service's tasks",
    ),
    doc(
        "rotated",
        "rotated(WHAT)",
        "whether the `worker` or `manager` join token, or the root `ca`, has changed during the step",
    ),
    doc("secret", "secret(NAME)", "the value of a secret"),
    doc(
        "after",
        "after(COMMANDS, VALUE)",
        "the value on a copy of the cluster that has run the commands; only in `check`",
    ),
    doc(
        "kept",
        "kept(ITEMS, EXCEPT)",
        "the rule behind a step's `keep` and `changes`, each given as one comma-separated string",
    ),
];

/// Additional functions that are available only in scheduling policies.
pub(super) const SCORE_FUNCTIONS: &[FunctionDoc] = &[
    doc("min", "min(A, B, ...) with two or more numbers", "the smallest number"),
    doc("max", "max(A, B, ...) with two or more numbers", "the largest number"),
    doc("abs", "abs(NUMBER)", "the absolute value"),
];

/// The functions as a table in Markdown.
pub fn documentation() -> String {
    let mut out = String::from("| Function | Result |\n| --- | --- |\n");
    let row = |function: &FunctionDoc| format!("| `{}` | {} |\n", function.form, function.about);
    out.extend(FUNCTIONS.iter().map(row));
    out += "\nOnly in lesson steps, except for `before`:\n\n| Function | Result |\n| --- | --- |\n";
    out.extend(STEP_FUNCTIONS.iter().map(row));
    out
}

/// Collects the roots that an expression reads.
pub(super) fn collect_roots(node: &Node, out: &mut BTreeSet<Root>) {
    match node.kind {
        Kind::Root(root) => _ = out.insert(root),
        Kind::Call(function, _) => out.extend(function.roots()),
        _ => {}
    }
    visit_children(node, &mut |child| collect_roots(child, out));
}

impl Function {
    /// The parts of the view whose changes can change its result, apart from those that its arguments read.
    pub(super) fn roots(self) -> &'static [Root] {
        match self {
            Self::Spread | Self::Capacity | Self::Reserved => &[Root::Services, Root::Nodes, Root::Tasks],
            Self::Live => &[Root::Services, Root::Containers],
            Self::Release => &[Root::Services, Root::Tasks],
            // CPU use changes between events too.
            Self::Usage => &[Root::Containers, Root::Time],
            Self::Answer | Self::Resolve => &[Root::Reach],
            Self::Ran | Self::Refused | Self::Printed => &[Root::Typed],
            Self::Kept => &[Root::Services, Root::Hosts, Root::Containers, Root::Typed],
            Self::Query(query) => query.roots(),
            _ => &[],
        }
    }
}

/// Visits a node's children from left to right.
pub(super) fn visit_children<'a>(node: &'a Node, visit: &mut dyn FnMut(&'a Node)) {
    match &node.kind {
        Kind::Literal(_) | Kind::Earlier(_) | Kind::Root(_) | Kind::Local(_) => {}
        Kind::Field(a, _)
        | Kind::Has(a, _)
        | Kind::Not(a)
        | Kind::Negate(a)
        | Kind::Matches(a, _)
        | Kind::Before(a) => {
            visit(a);
        }
        Kind::Index(a, b) | Kind::And(a, b) | Kind::Or(a, b) | Kind::Binary(_, a, b) => {
            visit(a);
            visit(b);
        }
        Kind::Conditional(a, b, c) => {
            visit(a);
            visit(b);
            visit(c);
        }
        Kind::List(list) | Kind::Call(_, list) => list.iter().for_each(visit),
        Kind::Map(entries) => entries.iter().for_each(|(key, value)| {
            visit(key);
            visit(value);
        }),
        Kind::Macro { target, filter, body, .. } => {
            visit(target);
            if let Some(filter) = filter {
                visit(filter);
            }
            visit(body);
        }
    }
}

pub(super) fn operator(name: &str) -> Option<Operator> {
    Some(match name {
        operators::EQUALS => Operator::Equal,
        operators::NOT_EQUALS => Operator::NotEqual,
        operators::LESS => Operator::Less,
        operators::LESS_EQUALS => Operator::LessOrEqual,
        operators::GREATER => Operator::Greater,
        operators::GREATER_EQUALS => Operator::GreaterOrEqual,
        operators::IN => Operator::In,
        operators::ADD => Operator::Add,
        operators::SUBSTRACT => Operator::Subtract,
        operators::MULTIPLY => Operator::Multiply,
        operators::DIVIDE => Operator::Divide,
        operators::MODULO => Operator::Modulo,
        _ => return None,
    })
}

pub(super) fn macro_named(name: &str) -> Option<Macro> {
    Some(match name {
        "all" => Macro::All,
        "exists" => Macro::Exists,
        "exists_one" | "existsOne" => Macro::ExistsOne,
        "filter" => Macro::Filter,
        "map" => Macro::Map,
        _ => return None,
    })
}

/// Whether a tree reads `requests` or `load(STEP)`.
pub(super) fn reads_requests(node: &Node) -> bool {
    let mut found = matches!(node.kind, Kind::Call(Function::Requests, _));
    visit_children(node, &mut |child| found |= reads_requests(child));
    found
}

/// The range of the first subexpression that reads the simulation's state.
pub(super) fn first_world_access(node: &Node) -> Option<Range> {
    use Function::{Answer, Capacity, Requests, Reserved, Resolve, Spread, Usage};
    let reads = matches!(
        node.kind,
        Kind::Root(_)
            | Kind::Call(Spread | Answer | Resolve | Requests | Usage | Capacity | Reserved | Function::Query(_), _)
    );
    let mut found = reads.then_some(node.span);
    visit_children(node, &mut |child| found = found.or_else(|| first_world_access(child)));
    found
}
