//! Recognises a condition that expects a release to fail, because it could not hold once that release had arrived.

use super::claims::negated;
use super::lint::{FieldName, Locals, NameKind, element_type, field_name, names, text_tests};
use super::syntax::{Function, Kind, Macro, Node, Operator};
use super::value::Value;
use crate::observe::release::ReleaseState;
use crate::swarm::daemon::image::tagged;

/// A service, and the image of its release.
#[derive(Clone, Copy)]
pub(crate) struct Arrival<'a> {
    pub(crate) service: &'a str,
    pub(crate) image: &'a str,
}

pub(super) fn expects_failure(tree: &Node, arrival: Arrival<'_>) -> bool {
    let [if_arrived, otherwise] = [true, false].map(|has_arrived| Premise { arrival, has_arrived }.truth(tree, &[]));
    // What is false either way is about another service.
    if_arrived == Some(false) && otherwise != Some(false)
}

/// What is assumed. Every task and container is the service's, and all else is unknown.
struct Premise<'a> {
    arrival: Arrival<'a>,
    has_arrived: bool,
}

impl Premise<'_> {
    /// `None` if the premise does not decide it.
    fn truth(&self, node: &Node, locals: Locals<'_>) -> Option<bool> {
        match &node.kind {
            Kind::Not(inner) => self.truth(inner, locals).map(|truth| !truth),
            Kind::And(a, b) => either(false, self.truth(a, locals), self.truth(b, locals)),
            Kind::Or(a, b) => either(true, self.truth(a, locals), self.truth(b, locals)),
            Kind::Macro { kind: Macro::All | Macro::Exists | Macro::ExistsOne, .. } => self.of_element(node, locals),
            Kind::Field(..) if field_name(node, locals) == Some(("container", "running")) => Some(true),
            Kind::Matches(field, pattern) => self.test(field, field_name(field, locals)?, |it| pattern.is_match(it)),
            Kind::Binary(operator, size, bound) if matches!(size.kind, Kind::Call(Function::Size, _)) => {
                self.of_count(size, *operator, bound, locals)
            }
            _ => {
                let (field, tests) = text_tests(node, locals)?;
                let is_equal = self.test(node, field, |value| tests.iter().any(|test| test.accepts(value)))?;
                Some(is_equal != matches!(node.kind, Kind::Binary(Operator::NotEqual, ..)))
            }
        }
    }

    /// The truth of a macro's body.
    fn of_element(&self, node: &Node, locals: Locals<'_>) -> Option<bool> {
        let Kind::Macro { target, body, .. } = &node.kind else { return None };
        if matches!(target.kind, Kind::Macro { kind: Macro::Filter, .. })
            && self.of_element(target, locals) == Some(false)
        {
            return Some(matches!(node.kind, Kind::Macro { kind: Macro::All, .. }));
        }
        self.truth(body, &[locals, &[element_type(target, locals)]].concat())
    }

    /// The truth of a comparison with the size of a filtered list, if the premise leaves that list empty.
    fn of_count(&self, size: &Node, operator: Operator, bound: &Node, locals: Locals<'_>) -> Option<bool> {
        let Kind::Call(_, arguments) = &size.kind else { return None };
        let list = arguments.first().filter(|list| matches!(list.kind, Kind::Macro { kind: Macro::Filter, .. }))?;
        let Kind::Literal(Value::Int(bound)) = bound.kind else { return None };
        if self.of_element(list, locals)? {
            return None;
        }
        holds_for_zero(operator, bound).or_else(|| holds_for_zero(negated(operator)?, bound).map(|truth| !truth))
    }

    /// The result of a test, within `node`, of a text field.
    fn test(&self, node: &Node, field: FieldName<'_>, accepts: impl Fn(&str) -> bool) -> Option<bool> {
        let Arrival { service, image } = self.arrival;
        let names_other = names(node).iter().any(|(kind, name)| *kind == NameKind::Service && !name.accepts(service));
        if names_other && !matches!(field.1, "name" | "service") {
            return None;
        }
        let tagged = tagged(image);
        let values: &[&str] = match field {
            ("service", "name") | ("task" | "container", "service") => &[service],
            _ if !self.has_arrived => return None,
            ("service", "release") => &[ReleaseState::Arrived.name()],
            ("update", "state") => &["completed"],
            ("update", "message") => &["update completed"],
            ("service" | "task" | "container", "image") => &[image],
            ("service" | "task" | "container", "image_name") => &[&tagged],
            ("task", "state") => &["running", "shutdown"],
            ("task", "error") => &[""],
            ("container", "health") => &["", "healthy"],
            _ => return None,
        };
        let first = accepts(values[0]);
        values.iter().all(|value| accepts(value) == first).then_some(first)
    }
}

/// `||` if `decisive` is true, and `&&` if it is false.
fn either(decisive: bool, a: Option<bool>, b: Option<bool>) -> Option<bool> {
    if a == Some(decisive) || b == Some(decisive) { Some(decisive) } else { a.and(b) }
}

fn holds_for_zero(operator: Operator, bound: i64) -> Option<bool> {
    match operator {
        Operator::Equal => Some(bound == 0),
        Operator::Less => Some(0 < bound),
        Operator::LessOrEqual => Some(0 <= bound),
        _ => None,
    }
}
