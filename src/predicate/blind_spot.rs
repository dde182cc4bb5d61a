//! Evaluates `live` and `answer`, and finds the conditions that hold only because of what those two do not see.
//!
//! `live` counts a slot once however many containers run in it, and `answer` follows only the next backend.

use super::Condition;
use super::claims::negated;
use super::evaluate::{Evaluator, Result};
use super::syntax::{Function, Kind, Node, Operator, Range, visit_children};
use super::value::Value;
use crate::observe::serving::Request;
use crate::observe::{ObjectList, Root, Text, live};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum BlindSpotKind {
    /// A second container in a slot can break a bound on `live`.
    BoundedCount,
    /// The same for `live == N`, which usually means only that no replica is missing.
    ExactCount,
    /// `answer` would fail through another backend.
    OtherBackend,
}

/// The calls in one condition that have the same blind spot.
#[derive(Clone, Debug)]
pub(crate) struct BlindSpot {
    pub(crate) kind: BlindSpotKind,
    pub(super) calls: Vec<Range>,
}

impl Condition {
    pub(crate) fn blind_spots(&self) -> Vec<BlindSpot> {
        let mut found = BTreeMap::new();
        collect(&self.tree, true, BlindSpotKind::BoundedCount, &mut found);
        found.into_iter().map(|(kind, calls)| BlindSpot { kind, calls }).collect()
    }
}

/// `holds` is the value that the condition needs of `node`, and `count` the kind that a `live` in it has.
fn collect(node: &Node, mut holds: bool, mut count: BlindSpotKind, out: &mut BTreeMap<BlindSpotKind, Vec<Range>>) {
    match &node.kind {
        Kind::Call(Function::Live, _) => out.entry(count).or_default().push(node.span),
        Kind::Call(Function::Answer, _) => out.entry(BlindSpotKind::OtherBackend).or_default().push(node.span),
        Kind::Not(_) => holds = !holds,
        Kind::Binary(operator, ..) => {
            if let Some(opposite) = negated(*operator) {
                count = match if holds { *operator } else { opposite } {
                    Operator::Equal => BlindSpotKind::ExactCount,
                    _ => BlindSpotKind::BoundedCount,
                };
            }
        }
        _ => {}
    }
    visit_children(node, &mut |child| collect(child, holds, count, out));
}

impl Evaluator<'_> {
    pub(super) fn live(&mut self, call: &Node, service: &str) -> Result<u64> {
        let Some(counts) = self.index.and_then(|index| index.live.as_ref()) else {
            return self.count_live(service);
        };
        let surplus = if self.thorough_calls.contains(&call.span) { counts.surplus(service) } else { 0 };
        Ok(counts.replicas(self.view()?, service)? + surplus)
    }

    /// Counts live replicas without an index. A view that is not a world builds its containers once for all services.
    fn count_live(&mut self, service: &str) -> Result<u64> {
        let view = self.view()?;
        if view.as_world().is_none()
            && let Value::ObjectList(ObjectList::Containers(containers)) = self.root(Root::Containers)?
        {
            return live::replicas_among(&containers, view, service);
        }
        live::replicas(view, service)
    }

    pub(super) fn answer(&mut self, call: &Node, host: &str, port: Option<&Value>, path: Option<&str>) -> Result<Text> {
        let port = match port {
            Some(Value::Int(port)) => u16::try_from(*port).ok(),
            Some(Value::Uint(port)) => u16::try_from(*port).ok(),
            _ => None,
        };
        let port = port.filter(|port| *port > 0).ok_or("the port must be a number from 1 to 65535")?;
        if path.is_some_and(|path| !path.starts_with('/')) {
            return Err("the path must start with /".into());
        }
        if let Some((cache, world)) = &mut self.answers
            && let Some(host) = world.host_named(host)
        {
            let request = Request { host, port, path: path.map(Text::from) };
            let next = cache.answer(world, &request);
            if next == "ok" && self.thorough_calls.contains(&call.span) {
                return Ok(cache.worst_answer(world, &request).into());
            }
            return Ok(next.into());
        }
        self.view()?.answer(host, port, path)
    }
}
