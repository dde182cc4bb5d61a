//! What a condition can know about services while the swarm has no leader.
//!
//! No service can be created or removed then, so the last committed store still lists them. Most of their fields are
//! unknown. A filter on such a field has no result, but the elements that it decides may be enough for a quantifier or a
//! count, as they would be in the equivalent `all` or `exists`.

use super::claims::mirrored;
use super::evaluate::{Evaluator, Result};
use super::syntax::{Function, Kind, Macro, Node, Operator};
use super::value::{Value, double, elements};
use crate::observe::{ObjectRef, live::NO_LEADER};

/// The fields that a service keeps for life. `live` needs only its name.
const IMMUTABLE_FIELDS: [&str; 3] = ["name", "id", "mode"];

/// A field of a [`Value::StoredService`].
pub(super) fn field(service: &ObjectRef, name: &str) -> Result<Value> {
    match service.get(name) {
        Some(value) if IMMUTABLE_FIELDS.contains(&name) => Ok(value.into()),
        _ => Err(NO_LEADER.into()),
    }
}

/// The fewest and the most elements that can pass some tests.
#[derive(Clone, Copy, Default)]
struct Bounds {
    least: u32,
    most: u32,
}

impl Bounds {
    /// The result of `count OPERATOR other`, if it is the same for every count.
    fn compare(self, operator: Operator, other: f64) -> Option<bool> {
        let mut results = (self.least..=self.most).map(|count| {
            let order = f64::from(count).partial_cmp(&other)?;
            Some(match operator {
                Operator::Equal => order.is_eq(),
                Operator::NotEqual => order.is_ne(),
                Operator::Less => order.is_lt(),
                Operator::LessOrEqual => order.is_le(),
                Operator::Greater => order.is_gt(),
                Operator::GreaterOrEqual => order.is_ge(),
                _ => return None,
            })
        });
        let first = results.next()??;
        results.all(|result| result == Some(first)).then_some(first)
    }
}

impl Evaluator<'_> {
    /// Decides a node that is unknown for lack of a leader, if the unknown elements cannot change its result.
    pub(super) fn decide_by_bounds(&mut self, node: &Node) -> Option<bool> {
        match &node.kind {
            Kind::Macro { kind: Macro::All, target, body, .. } => {
                self.bounds(target, vec![(body, false)])?.compare(Operator::Equal, 0.0)
            }
            Kind::Macro { kind: Macro::Exists, target, body, .. } => {
                self.bounds(target, vec![(body, true)])?.compare(Operator::Greater, 0.0)
            }
            Kind::Macro { kind: Macro::ExistsOne, target, body, .. } => {
                self.bounds(target, vec![(body, true)])?.compare(Operator::Equal, 1.0)
            }
            Kind::Binary(operator, left, right) => {
                let result = self.compare_size(left, *operator, right);
                result.or_else(|| self.compare_size(right, mirrored(*operator), left))
            }
            _ => None,
        }
    }

    fn compare_size(&mut self, size: &Node, operator: Operator, other: &Node) -> Option<bool> {
        let Kind::Call(Function::Size, arguments) = &size.kind else { return None };
        let bounds = self.bounds(arguments.first()?, Vec::new())?;
        bounds.compare(operator, double(&self.value(other).ok()?))
    }

    /// Counts the elements that pass the filters of `list`, and for which each of `tests` has its value.
    fn bounds<'n>(&mut self, mut list: &'n Node, mut tests: Vec<(&'n Node, bool)>) -> Option<Bounds> {
        while let Kind::Macro { kind: Macro::Filter, target, body, .. } = &list.kind {
            tests.push((body, true));
            list = target;
        }
        let mut bounds = Bounds::default();
        for element in elements(&self.value(list).ok()?)? {
            self.locals.push(element);
            let results: Vec<Result<bool>> = tests.iter().map(|(test, value)| Ok(self.bool(test)? == *value)).collect();
            self.locals.pop();
            bounds.least += u32::from(results.iter().all(|result| *result == Ok(true)));
            bounds.most += u32::from(!results.contains(&Ok(false)));
        }
        Some(bounds)
    }
}
