//! Finds what a condition claims about the health of an application, as opposed to an outage that it expects.

use super::syntax::{Function, Kind, Macro, Node, Operator, visit_children};
use super::value::Value;
use crate::observe::Text;

/// A claim that an outage should be able to disprove.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Claim {
    /// Replicas, tasks or containers run, or a port answers.
    Runs,
    /// A service asks for replicas. That is no sign that they run, but it is easily mistaken for one.
    Desired,
    /// A bound on this field of `requests`, or of `load(STEP)`, that only a worse result can break.
    Traffic { step: Option<Text>, field: Text },
}

impl Claim {
    /// Whether it bounds the failed requests.
    pub(crate) fn limits_failures(&self) -> bool {
        matches!(self, Self::Traffic { field, .. } if !field.starts_with("latency"))
    }
}

/// The claims that a condition would make by being false.
pub(super) fn of_negation(tree: &Node) -> Vec<Claim> {
    let mut found = Vec::new();
    collect(tree, false, &mut found);
    found
}

/// The claims that a condition makes by being true.
pub(super) fn claims(tree: &Node) -> Vec<Claim> {
    let mut found = Vec::new();
    collect(tree, true, &mut found);
    found
}

/// The claim that a numeric expression makes when it is bounded from below, or else from above.
pub(super) fn of_bound(node: &Node, from_below: bool) -> Option<Claim> {
    measured(node).filter(|(_, is_better_higher)| *is_better_higher == from_below).map(|(claim, _)| claim)
}

/// Adds the claims that `node` makes by having the value `holds`.
fn collect(node: &Node, holds: bool, out: &mut Vec<Claim>) {
    match &node.kind {
        Kind::Not(inner) => collect(inner, !holds, out),
        Kind::And(..) | Kind::Or(..) => visit_children(node, &mut |child| collect(child, holds, out)),
        Kind::Conditional(_, then, otherwise) => [then, otherwise].into_iter().for_each(|arm| collect(arm, holds, out)),
        // `all` is true of an empty list, so its filters claim nothing.
        Kind::Macro { kind: Macro::All, body, .. } => collect(body, holds, out),
        Kind::Macro { .. } => visit_children(node, &mut |child| collect(child, holds, out)),
        Kind::Field(_, field) if &**field == "running" && holds => out.push(Claim::Runs),
        Kind::Binary(operator, a, b) => {
            let Some(operator) = (if holds { Some(*operator) } else { negated(*operator) }) else { return };
            let is_actual = |node| measured(node).is_some_and(|(claim, _)| claim != Claim::Desired);
            if is_actual(b) && !is_actual(a) {
                out.extend(compared(b, mirrored(operator), a));
            } else if !is_actual(b) {
                out.extend(compared(a, operator, b).or_else(|| compared(b, mirrored(operator), a)));
            }
        }
        _ => {}
    }
}

fn compared(node: &Node, operator: Operator, other: &Node) -> Option<Claim> {
    let is_zero = match other.kind {
        Kind::Literal(Value::Int(number)) => number == 0,
        Kind::Literal(Value::Double(number)) => number == 0.0,
        _ => false,
    };
    let is_text = |wanted: &str| matches!(&other.kind, Kind::Literal(Value::Text(text)) if &**text == wanted);
    match (&node.kind, operator) {
        (Kind::Field(_, field), Operator::Equal) if &**field == "state" => is_text("running").then_some(Claim::Runs),
        (Kind::Call(Function::Answer, _), Operator::Equal) => is_text("ok").then_some(Claim::Runs),
        (_, Operator::Greater | Operator::GreaterOrEqual) => of_bound(node, true),
        (_, Operator::Less | Operator::LessOrEqual) => of_bound(node, false),
        (_, Operator::Equal) => of_bound(node, !is_zero),
        (_, Operator::NotEqual) if is_zero => of_bound(node, true),
        _ => None,
    }
}

/// What a number measures, and whether it is better higher.
fn measured(node: &Node) -> Option<(Claim, bool)> {
    match &node.kind {
        Kind::Call(Function::Live, _) => Some((Claim::Runs, true)),
        Kind::Call(Function::Size, args) => claims(args.first()?).contains(&Claim::Runs).then_some((Claim::Runs, true)),
        Kind::Call(Function::Double, args) => measured(args.first()?),
        Kind::Binary(Operator::Multiply | Operator::Divide, a, _) => measured(a),
        Kind::Field(operand, field) => match &operand.kind {
            Kind::Call(Function::Requests, args) if !matches!(&**field, "total" | "retries") => {
                let step = match args.first().map(|step| &step.kind) {
                    Some(Kind::Literal(Value::Text(step))) => Some(step.clone()),
                    Some(_) => return None,
                    None => None,
                };
                Some((Claim::Traffic { step, field: field.clone() }, &**field == "success_rate"))
            }
            _ if &**field == "replicas" => Some((Claim::Desired, true)),
            _ => (&**field == "running").then_some((Claim::Runs, true)),
        },
        _ => None,
    }
}

pub(super) fn negated(operator: Operator) -> Option<Operator> {
    Some(match operator {
        Operator::Equal => Operator::NotEqual,
        Operator::NotEqual => Operator::Equal,
        Operator::Less => Operator::GreaterOrEqual,
        Operator::LessOrEqual => Operator::Greater,
        Operator::Greater => Operator::LessOrEqual,
        Operator::GreaterOrEqual => Operator::Less,
        _ => return None,
    })
}

/// The operator with its operands exchanged.
pub(super) fn mirrored(operator: Operator) -> Operator {
    match operator {
        Operator::Less => Operator::Greater,
        Operator::LessOrEqual => Operator::GreaterOrEqual,
        Operator::Greater => Operator::Less,
        Operator::GreaterOrEqual => Operator::LessOrEqual,
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use crate::predicate::Condition;

    fn claims_health(source: &str) -> bool {
        Condition::of_scenario(source).unwrap().claims().iter().any(|claim| *claim != super::Claim::Desired)
    }

    #[test]
    fn checks_that_an_outage_should_break_are_claims() {
        for source in [
            "services['web'].live == 3",
            "2 <= services['web'].running",
            "!(services['web'].live < 1)",
            "services.all(s, s.live == s.replicas)",
            "tasks.filter(t, t.state == 'running' && t.desired == 'running').size() > 1",
            "truth.containers.exists(c, c.running)",
            "answer('m1', 80) == 'ok'",
            "requests.failed == 0",
            "load('a').success_rate > 0.9",
            "requests.failed / requests.total < 0.01",
            "requests.latency_p99 < 0.2",
        ] {
            assert!(claims_health(source), "{source}");
        }
    }

    #[test]
    fn checks_that_expect_an_outage_or_ignore_it_are_not() {
        for source in [
            "services['web'].live == 0",
            "services['web'].running <= 4",
            "services['web'].replicas == 4",
            "!('web' in services)",
            "!tasks.exists(t, t.state == 'running' && t.node == 'm1')",
            "tasks.filter(t, t.state == 'running').all(t, t.node != 'm1')",
            "tasks.exists(t, t.desired == 'running' && t.state == 'pending')",
            "truth.containers.filter(c, !c.running).size() == 2",
            "services['a'].live == services['b'].live",
            "answer('m1', 80) != 'ok'",
            "requests.failed > 0 && requests.latency_p99 > 1 && requests.total > 0",
        ] {
            assert!(!claims_health(source), "{source}");
        }
    }
}
