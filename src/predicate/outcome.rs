//! Recognises a condition that expects a release to fail, because it could not hold once that release had arrived.

use super::claims::negated;
use super::lint::{FieldName, Locals, NameKind, element_type, field_name, names, text_tests};
use super::syntax::{Function, Kind, Macro, Node, Operator};
use super::value::Value;
use crate::observe::release::ReleaseState;
use crate::swarm::daemon::image::tagged;
use crate::swarm::object::Task;

/// A service, and the image of its release.
#[derive(Clone, Copy)]
pub(crate) struct Arrival<'a> {
    pub(crate) service: &'a str,
    pub(crate) image: &'a str,
}

/// A release that did not arrive.
pub(crate) struct ReleaseFailure<'a> {
    pub(crate) release: Arrival<'a>,
    pub(crate) state: ReleaseState,
    pub(crate) earlier_image: &'a str,
    /// Its tasks that ended or could not start.
    pub(crate) tasks: &'a [Task],
    /// False once the status of the service is that of a later release.
    pub(crate) is_latest: bool,
    pub(crate) other_services: Vec<Arrival<'a>>,
}

pub(super) fn expects_failure(tree: &Node, failure: &ReleaseFailure<'_>) -> bool {
    let arrived = Premise { subject: failure.release, failure, has_arrived: true };
    let failed = Premise { has_arrived: false, ..arrived };
    // What is false either way is about something else.
    arrived.truth(tree, &[]) == Some(false) && failed.truth(tree, &[]) != Some(false)
}

/// What is assumed. A task, a container or a service in a list is the subject's, and all else is unknown.
#[derive(Clone, Copy)]
struct Premise<'a> {
    subject: Arrival<'a>,
    failure: &'a ReleaseFailure<'a>,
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

    /// The truth of a macro's body, unless another service's element can decide the macro the other way.
    fn of_element(&self, node: &Node, locals: Locals<'_>) -> Option<bool> {
        let truth = self.of_own_element(node, locals)?;
        let needs_every_element = truth == matches!(node.kind, Kind::Macro { kind: Macro::All, .. });
        if needs_every_element && self.has_arrived {
            let mut others = self.failure.other_services.iter().map(|other| Premise { subject: *other, ..*self });
            if others.any(|other| other.of_own_element(node, locals) == Some(!truth)) {
                return None;
            }
        }
        Some(truth)
    }

    /// The truth of a macro's body for the subject.
    fn of_own_element(&self, node: &Node, locals: Locals<'_>) -> Option<bool> {
        let Kind::Macro { target, body, .. } = &node.kind else { return None };
        if !matches!(target.kind, Kind::Macro { .. }) && self.names_other_service(target) {
            return None;
        }
        if matches!(target.kind, Kind::Macro { kind: Macro::Filter, .. })
            && self.of_own_element(target, locals) == Some(false)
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
        let values = match field {
            ("service", "name") | ("task" | "container", "service") => vec![self.subject.service.to_owned()],
            _ if self.names_other_service(node) => return None,
            ("service", "release") | ("update", _) if !self.failure.is_latest => return None,
            _ if self.has_arrived => values_after_arrival(field, self.subject.image),
            _ => values_after_failure(field, self.failure),
        };
        let first = accepts(values.first()?);
        values.iter().all(|value| accepts(value) == first).then_some(first)
    }

    fn names_other_service(&self, node: &Node) -> bool {
        names(node).iter().any(|(kind, name)| *kind == NameKind::Service && !name.accepts(self.subject.service))
    }
}

/// The values that a field can have once a release of this image has arrived. None are listed if it can have any.
fn values_after_arrival(field: FieldName<'_>, image: &str) -> Vec<String> {
    let values: &[&str] = match field {
        ("service", "release") => &[ReleaseState::Arrived.name()],
        ("update", "state") => &["completed"],
        ("update", "message") => &["update completed"],
        ("service" | "task" | "container", "image") => &[image],
        ("service" | "task" | "container", "image_name") => return vec![tagged(image)],
        ("task", "state") => &["running", "shutdown"],
        ("task", "error") => &[""],
        ("container", "health") => &["", "healthy"],
        _ => &[],
    };
    values.iter().map(|value| (*value).to_owned()).collect()
}

/// Those values, and the ones that this failure has caused.
fn values_after_failure(field: FieldName<'_>, failure: &ReleaseFailure<'_>) -> Vec<String> {
    let tasks = failure.tasks.iter();
    let mut values = match field {
        ("service", "release") => vec![failure.state.name().to_owned(), ReleaseState::UnderWay.name().to_owned()],
        (_, "image" | "image_name") => values_after_arrival(field, failure.earlier_image),
        // Without such a task, it is not known what held the release up.
        ("task", "state" | "error") if failure.tasks.is_empty() => return Vec::new(),
        ("task", "state") => tasks.map(|task| task.status.state.as_str().to_owned()).collect(),
        ("task", "error") => tasks.filter_map(|task| Some(task.status.err.as_deref()?.to_owned())).collect(),
        _ => return Vec::new(),
    };
    values.extend(values_after_arrival(field, failure.release.image));
    values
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
