//! Finds mistakes that a condition shows without being evaluated, and the names that it expects a run to have.

use super::explain::text;
use super::syntax::{Function, Kind, Macro, Node, Operator, visit_children};
use super::value::Value;
use crate::observe::release::ReleaseState;
use crate::observe::{self, RELEASE, REQUESTS, Text, USAGE, nearest, roots};

/// A part of a condition that cannot mean what it says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mistake {
    /// What is wrong, and how to repair it.
    pub(crate) message: String,
    /// The value is right except for its letter case.
    pub(crate) is_wrong_case: bool,
}

/// What a name in a condition refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NameKind {
    Service,
    Task,
    Host,
    Network,
    Image,
    /// An image with its tag and without a digest.
    ImageName,
    /// A name that `resolve` looks up. One that is unknown on purpose is no mistake.
    Dns,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Match {
    Equals,
    Contains,
    StartsWith,
    EndsWith,
}

/// A test of a string against a literal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TextTest {
    how: Match,
    pub(crate) literal: Text,
}

impl TextTest {
    pub(crate) fn is_exact(&self) -> bool {
        self.how == Match::Equals
    }

    pub(crate) fn accepts(&self, value: &str) -> bool {
        match self.how {
            Match::Equals => value == &*self.literal,
            Match::Contains => value.contains(&*self.literal),
            Match::StartsWith => value.starts_with(&*self.literal),
            Match::EndsWith => value.ends_with(&*self.literal),
        }
    }
}

/// The types of the macro variables in scope, where they are known.
pub(super) type Locals<'a> = &'a [Option<observe::Kind>];

/// The name of an object type, and of one of its fields.
pub(super) type FieldName<'a> = (&'static str, &'a str);

/// Visits every node, parents first.
pub(super) fn walk(node: &Node, visit: &mut dyn FnMut(&Node, Locals<'_>)) {
    fn descend(node: &Node, locals: &mut Vec<Option<observe::Kind>>, visit: &mut dyn FnMut(&Node, Locals<'_>)) {
        visit(node, locals);
        visit_children(node, &mut |child| match &node.kind {
            Kind::Macro { target, .. } if !std::ptr::eq(&**target, child) => {
                locals.push(element_type(target, locals));
                descend(child, locals, visit);
                locals.pop();
            }
            _ => descend(child, locals, visit),
        });
    }
    descend(node, &mut Vec::new(), visit);
}

pub(super) fn element_type(list: &Node, locals: Locals<'_>) -> Option<observe::Kind> {
    let (observe::Kind::List(object) | observe::Kind::Named(object)) = type_of(list, locals)? else { return None };
    Some(observe::Kind::Object(object))
}

fn type_of(node: &Node, locals: Locals<'_>) -> Option<observe::Kind> {
    match &node.kind {
        Kind::Root(root) => roots().iter().find(|doc| doc.root == *root).map(|doc| doc.kind),
        Kind::Local(index) => *locals.get(*index)?,
        Kind::Field(operand, field) => match type_of(operand, locals)? {
            observe::Kind::Object(object) => Some(object.field(field)?.kind),
            _ => None,
        },
        Kind::Index(list, _) => element_type(list, locals),
        Kind::Macro { kind: Macro::Filter, target: inner, .. } | Kind::Before(inner) => type_of(inner, locals),
        Kind::Call(Function::Requests, _) => Some(observe::Kind::Object(&REQUESTS)),
        Kind::Call(Function::Usage, _) => Some(observe::Kind::Object(&USAGE)),
        Kind::Literal(Value::Int(_))
        | Kind::Call(Function::Size | Function::Spread | Function::Int | Function::Live, _) => Some(observe::Kind::Int),
        Kind::Binary(Operator::Add | Operator::Subtract | Operator::Multiply | Operator::Divide, a, b) => {
            (is_int(a, locals) && is_int(b, locals)).then_some(observe::Kind::Int)
        }
        _ => None,
    }
}

fn is_int(node: &Node, locals: Locals<'_>) -> bool {
    matches!(type_of(node, locals), Some(observe::Kind::Int))
}

/// The field that `node` reads. The result of `answer` counts as one.
pub(super) fn field_name<'a>(node: &'a Node, locals: Locals<'_>) -> Option<FieldName<'a>> {
    match &node.kind {
        Kind::Call(Function::Answer, _) => Some(("answer", "")),
        Kind::Call(Function::Release, _) => Some(("service", RELEASE)),
        Kind::Field(operand, field) => match type_of(operand, locals)? {
            observe::Kind::Object(object) => Some((object.name, field)),
            _ => None,
        },
        _ => None,
    }
}

/// The field that `node` tests against string literals, with the tests.
pub(super) fn text_tests<'a>(node: &'a Node, locals: Locals<'_>) -> Option<(FieldName<'a>, Vec<TextTest>)> {
    let test = |how: Match, node: &Node| match &node.kind {
        Kind::Literal(Value::Text(literal)) => Some(TextTest { how, literal: literal.clone() }),
        _ => None,
    };
    let single = |field: &'a Node, how, literal| Some((field_name(field, locals)?, vec![test(how, literal)?]));
    let by_name = |list, name| match type_of(list, locals)? {
        observe::Kind::Named(object) => Some(((object.name, "name"), vec![test(Match::Equals, name)?])),
        _ => None,
    };
    match &node.kind {
        Kind::Binary(Operator::Equal | Operator::NotEqual, a, b) => {
            single(a, Match::Equals, b).or_else(|| single(b, Match::Equals, a))
        }
        Kind::Binary(Operator::In, a, b) => match &b.kind {
            Kind::List(items) => {
                Some((field_name(a, locals)?, items.iter().filter_map(|item| test(Match::Equals, item)).collect()))
            }
            _ => by_name(b, a),
        },
        Kind::Index(list, name) => by_name(list, name),
        Kind::Call(function, args) => match (function, &args[..]) {
            (Function::Contains, [field, part]) => single(field, Match::Contains, part),
            (Function::StartsWith, [field, part]) => single(field, Match::StartsWith, part),
            (Function::EndsWith, [field, part]) => single(field, Match::EndsWith, part),
            (Function::Resolve, [_, name]) => Some((("resolve", ""), vec![test(Match::Equals, name)?])),
            (Function::Live | Function::Release, [name]) => {
                Some((("service", "name"), vec![test(Match::Equals, name)?]))
            }
            _ => None,
        },
        _ => None,
    }
}

/// The values of a field that has a fixed set of them. They include the few that only real Docker reports.
#[rustfmt::skip]
pub(crate) fn fixed_values(field: FieldName<'_>) -> Option<&'static [&'static str]> {
    Some(match field {
        ("service", "mode") => &["replicated", "global", "replicated-job", "global-job"],
        ("service", RELEASE) => &ReleaseState::NAMES,
        ("update", "state") => &["", "updating", "paused", "completed", "rollback_started", "rollback_paused", "rollback_completed"],
        ("port", "protocol") => &["tcp", "udp", "sctp"],
        ("node", "role") => &["manager", "worker"],
        ("node", "status") => &["ready", "down", "unknown", "disconnected"],
        ("node", "availability") => &["active", "pause", "drain"],
        ("node", "reachability") => &["", "reachable", "unreachable", "unknown"],
        ("task", "desired") => &["accepted", "ready", "running", "complete", "shutdown", "remove"],
        ("task", "state") => &[
            "new", "pending", "assigned", "accepted", "preparing", "ready", "starting", "running", "complete", "shutdown",
            "failed", "rejected", "remove", "orphaned",
        ],
        ("member", "role") => &["leader", "candidate", "follower", "down"],
        ("container", "state") => &["created", "running", "paused", "restarting", "removing", "exited", "dead"],
        ("container", "health") => &["", "starting", "healthy", "unhealthy"],
        ("answer", _) => &["ok", "error", "empty", "refused", "timeout", "no route", "hangs", "reset", "unreachable"],
        _ => return None,
    })
}

pub(super) fn mistakes(tree: &Node, source: &str) -> Vec<Mistake> {
    let mut found = Vec::new();
    walk(tree, &mut |node, locals| {
        if let Some((field, tests)) = text_tests(node, locals)
            && let Some(values) = fixed_values(field)
        {
            let impossible = tests.iter().filter(|test| !values.iter().any(|value| test.accepts(value)));
            found.extend(impossible.map(|test| impossible_value(&text(node, source), field, test, values)));
        }
        if let Some((dividend, divisor)) = truncated_quotient(node, locals) {
            let (dividend, divisor) = (text(dividend, source), text(divisor, source));
            let fix =
                match dividend.strip_suffix(".failed").filter(|stats| divisor.strip_suffix(".total") == Some(stats)) {
                    Some(stats) => format!("use {stats}.success_rate"),
                    None => format!("write double({dividend}) / {divisor}"),
                };
            let message = format!("{dividend} / {divisor} divides integers, so it is rounded down; {fix}");
            found.push(Mistake { message, is_wrong_case: false });
        }
    });
    if is_always_true(tree, &[]) {
        let message = format!("{} is true of any value; tighten the bound", text(tree, source));
        found.push(Mistake { message, is_wrong_case: false });
    }
    found.dedup();
    found
}

/// Whether a condition only compares counts or rates with bounds outside their range.
fn is_always_true(node: &Node, locals: Locals<'_>) -> bool {
    let (a, operator, b) = match &node.kind {
        Kind::And(a, b) => return is_always_true(a, locals) && is_always_true(b, locals),
        Kind::Or(a, b) => return is_always_true(a, locals) || is_always_true(b, locals),
        Kind::Binary(operator, a, b) => (a, *operator, b),
        _ => return false,
    };
    let highest = match (&a.kind, field_name(a, locals)) {
        (_, Some((_, "success_rate"))) => 1.0,
        (Kind::Call(Function::Size | Function::Live, _), _) => f64::INFINITY,
        (_, Some(("service", "running" | "replicas"))) => f64::INFINITY,
        (_, Some((object, "failed" | "total"))) if object == REQUESTS.name => f64::INFINITY,
        _ => return false,
    };
    number(b).is_some_and(|bound| match operator {
        Operator::GreaterOrEqual => bound <= 0.0,
        Operator::LessOrEqual => bound >= highest,
        Operator::Less => bound > highest,
        _ => false,
    })
}

fn number(node: &Node) -> Option<f64> {
    match node.kind {
        Kind::Literal(Value::Int(number)) => Some(number as f64),
        Kind::Literal(Value::Double(number)) => Some(number),
        _ => None,
    }
}

/// The upper bounds that a condition puts on latencies, in seconds.
pub(super) fn latency_bounds(tree: &Node) -> Vec<f64> {
    let mut found = Vec::new();
    walk(tree, &mut |node, locals| {
        let (value, bound) = match &node.kind {
            Kind::Binary(Operator::Less | Operator::LessOrEqual, a, b) => (a, b),
            Kind::Binary(Operator::Greater | Operator::GreaterOrEqual, a, b) => (b, a),
            _ => return,
        };
        if field_name(value, locals).is_some_and(|(_, field)| field.starts_with("latency_")) {
            found.extend(number(bound));
        }
    });
    found
}

/// The host, if the whole condition is `raft.leader != HOST`.
pub(super) fn excluded_leader(tree: &Node) -> Option<Text> {
    let (field, tests) = text_tests(tree, &[]).filter(|_| matches!(tree.kind, Kind::Binary(Operator::NotEqual, ..)))?;
    tests.first().filter(|_| field == ("consensus", "leader")).map(|test| test.literal.clone())
}

fn impossible_value(comparison: &str, field: FieldName<'_>, test: &TextTest, values: &[&str]) -> Mistake {
    let sibling = ["state", "health", "status", "availability", "reachability", "role"]
        .into_iter()
        .find(|other| fixed_values((field.0, other)).is_some_and(|values| values.contains(&&*test.literal)));
    let is_wrong_case = values.contains(&test.literal.to_lowercase().as_str());
    let values = values.iter().copied().filter(|value| !value.is_empty());
    let fix = match (sibling, nearest(&test.literal, values.clone())) {
        _ if is_wrong_case => "the values of this field are in lower case".to_owned(),
        (Some(sibling), _) => format!("it is a value of the field `{sibling}`"),
        (_, Some(near)) => format!("did you mean {near:?}?"),
        _ => format!("use one of {}", values.collect::<Vec<_>>().join(", ")),
    };
    Mistake { message: format!("{:?} can never match in {comparison}; {fix}", test.literal), is_wrong_case }
}

/// The operands of an integer division, if `node` is one, or has one as an operand, whose fraction was meant to count.
fn truncated_quotient<'a>(node: &'a Node, locals: Locals<'_>) -> Option<(&'a Node, &'a Node)> {
    let quotient = |node: &'a Node| match &node.kind {
        Kind::Binary(Operator::Divide, a, b) if is_int(node, locals) => Some((&**a, &**b)),
        _ => None,
    };
    let is_fraction = |node: &Node| matches!(node.kind, Kind::Literal(Value::Double(number)) if number.fract() != 0.0);
    // `n / 2 * 2` rounds on purpose, whereas `part / whole * 100` is a percentage.
    let ratio = |node: &'a Node| quotient(node).filter(|(_, divisor)| !matches!(divisor.kind, Kind::Literal(_)));
    match &node.kind {
        Kind::Binary(Operator::Divide, a, _) => {
            quotient(node).filter(|_| field_name(a, locals) == Some((REQUESTS.name, "failed")))
        }
        Kind::Binary(Operator::Multiply, a, _) => ratio(a),
        Kind::Binary(_, a, b) if is_fraction(b) => quotient(a),
        Kind::Binary(_, a, b) if is_fraction(a) => quotient(b),
        Kind::Call(Function::Double, args) => ratio(args.first()?),
        _ => None,
    }
}

pub(super) fn names(tree: &Node) -> Vec<(NameKind, TextTest)> {
    let mut found = Vec::new();
    walk(tree, &mut |node, locals| {
        let Some((field, tests)) = text_tests(node, locals) else { return };
        let kind = match field {
            ("service", "name") | ("task" | "container", "service") => NameKind::Service,
            ("task", "name") => NameKind::Task,
            ("node" | "host" | "member", "name") | ("task" | "container", "node") | ("consensus", "leader") => {
                NameKind::Host
            }
            ("network", "name") => NameKind::Network,
            ("resolve", _) => NameKind::Dns,
            (_, "image") => NameKind::Image,
            (_, "image_name") => NameKind::ImageName,
            _ => return,
        };
        for test in tests.into_iter().filter(|test| !test.literal.is_empty()) {
            if !found.contains(&(kind, test.clone())) {
                found.push((kind, test));
            }
        }
    });
    found
}

/// The source with `live` in place of each service's `running`, if it reads any.
pub(super) fn with_live_counts(tree: &Node, source: &str) -> Option<String> {
    const REPORTED: &str = "running";
    let mut starts = Vec::new();
    walk(tree, &mut |node, locals| {
        if field_name(node, locals) == Some(("service", REPORTED)) {
            let found = source.get(node.span.0..node.span.1).and_then(|text| text.rfind(REPORTED));
            starts.extend(found.map(|offset| node.span.0 + offset));
        }
    });
    starts.sort_unstable();
    starts.dedup();
    let mut rewritten = source.to_owned();
    starts.iter().rev().for_each(|start| rewritten.replace_range(*start..start + REPORTED.len(), "live"));
    (!starts.is_empty()).then_some(rewritten)
}

#[cfg(test)]
mod tests {
    use super::NameKind;
    use crate::predicate::Condition;

    fn parse(source: &str) -> Condition {
        Condition::of_scenario(source).unwrap()
    }

    #[test]
    fn values_outside_a_fixed_set_and_rounded_ratios_are_mistakes() {
        for source in [
            "!tasks.exists(t, t.state == 'crashed')",
            "tasks.filter(t, t.node == 'w1').all(t, 'failed' != t.desired)",
            "nodes.all(n, n.status in ['ready', 'unreachable'])",
            "services['web'].update.state.startsWith('rolled')",
            "raft.members.all(m, m.role != 'manager')",
            "answer('m1', 80) != 'failed'",
            "requests.failed / requests.total < 0.01",
            "load('a').failed / load('a').total == 0",
            "0.5 > services['web'].live / services['web'].replicas",
            "requests.retries / requests.total * 100 < 5",
            "services['web'].live >= 0",
            "raft.quorum || requests.success_rate < 5",
        ] {
            assert_eq!(parse(source).mistakes().len(), 1, "{source}");
        }
    }

    #[test]
    fn labels_real_states_and_deliberate_rounding_are_not() {
        for source in [
            "nodes.all(n, n.labels.status != 'Retired' && n.reachability != '')",
            "!tasks.exists(t, t.state == 'orphaned' || t.error.contains('crashed'))",
            "services['web'].update.state.startsWith('rollback')",
            "raft.members.filter(m, m.up).size() > raft.members.size() / 2",
            "nodes.size() / 2 * 2 == nodes.size()",
            "requests.success_rate > 0.9 && requests.failed >= 0",
            "double(requests.failed) / requests.total < 0.01",
            "requests.failed * 100 / requests.total < 1",
        ] {
            assert_eq!(parse(source).mistakes(), [], "{source}");
        }
    }

    #[test]
    fn names_are_found_with_their_kinds() {
        let source = "'a' in services && services['b'].live > 0 && raft.leader != '' && tasks.all(t, t.node in ['c'] || t.error == 'x')";
        let names: Vec<_> =
            parse(source).names().into_iter().map(|(kind, test)| (kind, test.literal.to_string())).collect();
        assert_eq!(
            names,
            [(NameKind::Service, "a".into()), (NameKind::Service, "b".into()), (NameKind::Host, "c".into())]
        );
    }

    #[test]
    fn only_a_services_running_count_is_replaced() {
        let live = parse("services.all(s, s.running == 2) && truth.containers.all(c, c.running)").with_live_counts();
        assert_eq!(live.unwrap().source(), "services.all(s, s.live == 2) && truth.containers.all(c, c.running)");
        assert!(parse("tasks.all(t, t.state == 'running')").with_live_counts().is_none());
    }
}
